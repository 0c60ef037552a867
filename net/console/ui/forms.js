// Labelled controls, and forms that show why they failed.
import { fill, h } from "./dom.js";
import { errorState } from "./widgets.js";

/** @import {Attributes, Content} from "./dom.js" */

let fields = 0;

/**
 * @param {string} label
 * @param {HTMLElement} control
 * @param {Content} [hint]
 */
export function field(label, control, hint) {
  const id = (control.id = `field-${++fields}`);
  if (hint) control.setAttribute("aria-describedby", `${id}-hint`);
  return h("div", { class: "field" }, h("label", { for: id }, label), control, hint && h("small", { id: `${id}-hint` }, hint));
}

/** @param {Attributes} [attributes] */
export function input(attributes = {}) {
  return h("input", { autocomplete: "off", spellcheck: "false", ...attributes });
}

/**
 * @param {Attributes} attributes
 * @param {string} [text]
 */
export function codeArea(attributes, text) {
  return h("textarea", { rows: 3, spellcheck: "false", autocapitalize: "off", ...attributes }, text);
}

/**
 * @param {[value: string, label: string][]} options
 * @param {string} [chosen]
 */
export function select(options, chosen) {
  return h("select", {}, options.map(([value, label]) => h("option", { value, selected: value === chosen }, label)));
}

/**
 * @param {string} label
 * @param {HTMLInputElement} box
 */
export function checkbox(label, box) {
  box.type = "checkbox";
  return h("label", { class: "checkbox" }, box, label);
}

/**
 * Radio buttons that look like one switch.
 * @param {string} label
 * @param {[value: string, label: string][]} options
 * @param {string} chosen
 * @param {(value: string) => void} onChoice
 */
export function segmented(label, options, chosen, onChoice) {
  const name = `field-${++fields}`;
  const choices = options.map(([value, text]) =>
    h("label", {}, h("input", { type: "radio", name, checked: value === chosen, onchange: () => onChoice(value) }), text),
  );
  return h("div", { class: "segmented", role: "radiogroup", "aria-label": label }, choices);
}

/** @param {HTMLInputElement} control */
export function optionalNumber(control) {
  return control.value === "" ? undefined : control.valueAsNumber;
}

/**
 * @param {Content} label
 * @param {string} [tone]
 */
export function submitButton(label, tone = "primary") {
  return h("button", { type: "submit", class: tone }, label);
}

/**
 * Runs `submit` once at a time, also on Ctrl+Enter. If it throws, the form keeps its values and shows the error.
 * @param {string} className
 * @param {() => unknown} submit
 * @param {Content} body
 * @param {Content} [footer]
 */
export function form(className, submit, body, footer) {
  const problem = h("div", { class: "problem" });
  const element = h("form", { class: className }, body, problem, footer && h("footer", { class: "actions" }, footer));
  element.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (element.hasAttribute("aria-busy")) return;
    element.setAttribute("aria-busy", "true");
    fill(problem);
    try {
      await submit();
    } catch (error) {
      fill(problem, errorState(error));
    } finally {
      element.removeAttribute("aria-busy");
    }
  });
  element.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    element.requestSubmit();
  });
  return element;
}
