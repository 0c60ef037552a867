// A payload filter as JSON, with a dialog that writes the common conditions.
import { formDialog } from "./dialogs.js";
import { h } from "./dom.js";
import { codeArea, field, input, select } from "./forms.js";
import { isObject, parseField, parseVerbatim } from "./json.js";
import { button } from "./widgets.js";

/**
 * `7` and `true` are values, `"7"` is a string, and so is whatever is not JSON.
 * @param {string} text
 */
function valueOf(text) {
  try {
    return parseVerbatim(text);
  } catch {
    return text;
  }
}

/** @type {[label: string, clause: string, condition: (key: string, text: string) => object][]} */
const TESTS = [
  ["equals", "must", (key, text) => ({ key, match: { value: valueOf(text) } })],
  ["does not equal", "must_not", (key, text) => ({ key, match: { value: valueOf(text) } })],
  ["contains the text", "must", (key, substring) => ({ key, match: { substring } })],
  ["has the whole words", "must", (key, text) => ({ key, match: { text } })],
  ["is at least", "must", (key, text) => ({ key, range: { gte: valueOf(text) } })],
  ["is at most", "must", (key, text) => ({ key, range: { lte: valueOf(text) } })],
  ["is empty", "must", (key) => ({ is_empty: { key } })],
];

/** @param {HTMLTextAreaElement} area */
function readFilter(area) {
  const filter = parseField("The filter", area.value);
  if (filter === undefined || isObject(filter)) return filter;
  throw new Error("The filter must be a JSON object");
}

/** @param {HTMLTextAreaElement} area */
function addCondition(area) {
  const key = input({ required: true, placeholder: "city.name" });
  const test = select(TESTS.map(([label]) => [label, label]));
  const value = input();
  const submit = () => {
    const filter = readFilter(area) ?? {};
    for (const [label, clause, condition] of TESTS)
      if (label === test.value) filter[clause] = [filter[clause] ?? [], condition(key.value, value.value)].flat();
    area.value = JSON.stringify(filter);
  };
  const body = [h("div", { class: "row" }, field("Payload field", key), field("Test", test)), field("Value", value, "Put a number in double quotes to match it as a string.")];
  formDialog({ title: "Add a condition", body, verb: "Add", submit });
}

/** @param {number} rows */
export function filterField(rows) {
  const area = codeArea({ rows, placeholder: '{"must": [{"key": "kind", "match": {"value": "a"}}]}' });
  const element = field("Filter", area);
  element.classList.add("filter");
  area.before(button("Add condition", () => addCondition(area), { class: "link" }));
  return { element, area, read: () => readFilter(area) };
}
