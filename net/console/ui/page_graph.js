// Runs a Cypher statement, and shows its result as a drawing and as a table.
import { ApiError, unlessRefused } from "./api.js";
import { openDialog } from "./dialogs.js";
import { fill, h, refill } from "./dom.js";
import { count, milliseconds, plural, sentenceCase, shortened } from "./format.js";
import { checkbox, codeArea, field, form, input, submitButton } from "./forms.js";
import { graphExplorer } from "./graph_explorer.js";
import { isNode, isRelationship, valueText } from "./graph_values.js";
import { isObject, parseField, parseVerbatim } from "./json.js";
import { live } from "./live.js";
import { button, card, emptyState, jsonView, pageHeader, properties, table, tags, tiles } from "./widgets.js";

const FIRST_STATEMENT = "MATCH (n)\nOPTIONAL MATCH (n)-[r]->(m)\nRETURN n, r, m LIMIT 50";
const PAGE_ROWS = 50;
const CELL_CHARACTERS = 48;
const NAMES_MAX = 50;

/** @typedef {ReturnType<typeof graphExplorer>} Explorer */

/**
 * @param {string} column
 * @param {unknown} value
 * @param {Explorer} explorer
 */
function cell(column, value, explorer) {
  const text = typeof value === "string" ? value : valueText(value);
  const isEntity = isNode(value) || isRelationship(value);
  const isWhole = text.length <= CELL_CHARACTERS && !isObject(value) && !(Array.isArray(value) && value.some(isObject));
  if (isWhole) return value === null ? h("span", { class: "muted" }, text) : text;
  const open = () => {
    if (isEntity) explorer?.inspect(value, control);
    else openDialog(shortened(column, 60), typeof value === "string" ? h("pre", { tabindex: 0 }, value) : jsonView(value), "panel");
  };
  const control = button(shortened(text, CELL_CHARACTERS), open, { class: "link value" });
  return control;
}

/**
 * @param {Api.CypherResult} result
 * @param {Explorer} explorer
 */
function rowsCard({ columns, rows, execution_time_ms }, explorer) {
  const body = h("div");
  /** @type {import("./widgets.js").Column<unknown[]>[]} */
  const shown = columns.map((column, index) => [column, (row) => cell(column, row[index], explorer)]);

  /** @param {number} start */
  function show(start) {
    const end = Math.min(rows.length, start + PAGE_ROWS);
    const previous = button("Previous", () => show(start - PAGE_ROWS), { disabled: start === 0 });
    const next = button("Next", () => show(end), { disabled: end === rows.length });
    const footer = h("footer", {}, h("span", {}, `${count(start + 1)}–${count(end)} of ${count(rows.length)}`), previous, next);
    refill(body, () => [table(rows.slice(start, end), shown), rows.length > PAGE_ROWS && footer]);
  }

  if (rows.length > 0) show(0);
  else fill(body, emptyState("graph", "No rows", columns.length > 0 ? "Nothing matched the statement." : "The statement returns nothing."));
  return card("Rows", body, `${plural(rows.length, "row")} in ${milliseconds(Number(JSON.stringify(execution_time_ms)))}`);
}

/**
 * Shows the line that an error is in, and puts the editor's cursor there.
 * @param {HTMLTextAreaElement} editor
 * @param {string} query what was sent; the editor may have changed since
 * @param {{line: number, column: number}} position
 */
function pointAt(editor, query, { line, column }) {
  const lines = query.split("\n");
  // Columns count code points, and the editor counts UTF-16 units.
  const characters = [...(lines[line - 1] ?? "")];
  const [before, rest] = [characters.slice(0, column - 1), characters.slice(column - 1).join("")];
  const token = /^([\p{L}\p{N}_$]+|.)?/su.exec(rest)?.[0] ?? "";
  if (editor.value === query) {
    const start = [...lines.slice(0, line - 1), before.join("")].join("\n").length;
    editor.focus();
    // Nothing is selected, so that the next key replaces nothing.
    editor.setSelectionRange(start, start);
  }
  const lead = (before.length > 100 ? "…" : "") + before.slice(-100).join("");
  const excerpt = h("pre", {}, lead, h("mark", {}, token || " "), shortened(rest.slice(token.length), 100));
  return h("div", { class: "excerpt" }, h("small", {}, `Line ${line}, column ${column}`), excerpt);
}

/** @param {import("./api.js").Client} api */
async function loadContents(api) {
  /** @type {[Api.GraphStats | undefined, {labels: Api.Counted[]} | undefined, {types: Api.Counted[]} | undefined]} */
  const [stats, labels, types] = await Promise.all([
    unlessRefused(api.get("/graph/stats")),
    unlessRefused(api.get("/schema/labels")),
    unlessRefused(api.get("/schema/rel_types")),
  ]);
  return { stats, labels: labels?.labels, types: types?.types };
}

/** @param {Awaited<ReturnType<typeof loadContents>>} contents */
function contentsCard({ stats, labels, types }) {
  /** @param {Api.Counted[]} names */
  const mostFrequent = (names) => {
    const shown = names.toSorted((a, b) => b.count - a.count).slice(0, NAMES_MAX).map((one) => `${shortened(one.name, 30)} ${count(one.count)}`);
    return names.length === 0 ? "None" : tags(names.length > NAMES_MAX ? [...shown, `${count(names.length - NAMES_MAX)} more`] : shown);
  };
  /** @type {[string, import("./dom.js").Content][]} */
  const lines = [["Labels", labels && mostFrequent(labels)], ["Relationship types", types && mostFrequent(types)]];
  const size = stats && `${plural(stats.node_count, "node")}, ${plural(stats.relationship_count, "relationship")}`;
  return (stats || labels || types) && card("In this graph", properties(lines.filter(([, names]) => names)), size);
}

/** @param {import("./pages.js").Context} context */
export function graphPage({ api, who, signal }) {
  const statement = codeArea({ class: "statement", rows: 4, required: true }, FIRST_STATEMENT);
  const parameters = codeArea({ class: "statement", rows: 4, placeholder: '{"name": "Ada"}' });
  const writes = input();
  const mayWrite = who.may("W", "execute_cypher") || who.may("D", "execute_cypher");
  const [excerpt, outcome] = [h("div", { class: "stack" }), h("div", { class: "stack" })];
  const announcement = h("p", { class: "visually-hidden", role: "status" });
  const contents = live(signal, () => loadContents(api), contentsCard);

  /** @param {Api.CypherResult} result */
  function show(result) {
    const changes = Object.entries(result.stats).filter(([, amount]) => amount > 0);
    const explorer = graphExplorer(api, result.rows);
    const counters = changes.length > 0 && tiles(changes.map(([name, amount]) => [sentenceCase(name), count(amount)]));
    fill(outcome, counters, explorer?.element, (result.columns.length > 0 || !counters) && rowsCard(result, explorer));
    fill(announcement, [plural(result.rows.length, "row"), ...changes.map(([name, amount]) => `${sentenceCase(name)}: ${amount}`)].join(". "));
    if (counters) void contents.refresh();
  }

  async function run() {
    for (const part of [excerpt, outcome, announcement]) fill(part);
    const body = { query: statement.value, params: parseField("Parameters", parameters.value), read_only: !writes.checked };
    if (body.params !== undefined && !isObject(body.params)) throw new Error('Parameters must be a JSON object, such as {"name": "Ada"}');
    try {
      show(await api.send("POST", "/cypher", { body, parse: parseVerbatim, outlivesPage: !body.read_only }));
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      const { position, reason, batches_committed } = /** @type {Api.CypherDetails} */ (error.details);
      if (position) fill(excerpt, pointAt(statement, body.query, position));
      if (batches_committed) void contents.refresh();
      if (reason === "read_only") error.message = `This statement writes. ${mayWrite ? 'Select "Allow writes" to run it.' : "Your key can only read."}`;
      if (!body.read_only && (error.status === 0 || error.status >= 500)) error.message += " The statement may have been applied.";
      throw error;
    }
  }

  const fields = h("div", { class: "editor" }, field("Statement", statement), field("Parameters", parameters));
  const actions = [submitButton("Run"), mayWrite && checkbox("Allow writes", writes), h("small", {}, "Ctrl+Enter runs the statement")];
  const editor = form("card padded stack", run, [fields, excerpt], actions);
  return [pageHeader("Graph", "Query your property graph with Cypher."), editor, announcement, outcome, contents.element];
}
