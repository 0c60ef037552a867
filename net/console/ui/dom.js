// Builds elements. A string always becomes a text node or an attribute's value, never markup.

/** @typedef {Node | string | null | undefined | false} Leaf */
/** @typedef {Leaf | Leaf[] | (Leaf | Leaf[])[]} Content */
/** @typedef {Record<string, string | number | boolean | undefined | ((event: never) => unknown)>} Attributes */

/**
 * @param {Element} element
 * @param {Content[]} content
 */
export function fill(element, ...content) {
  const nodes = document.createDocumentFragment();
  for (const leaf of content.flat(2)) if (leaf) nodes.append(leaf);
  element.replaceChildren(nodes);
}

/**
 * @template {Element} E
 * @param {E} element
 * @param {Attributes} attributes a function under `onclick` listens to `click`; `true` sets an attribute and `false` omits it
 * @param {Content[]} content
 */
function build(element, attributes, content) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), /** @type {EventListener} */ (value));
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : String(value));
  }
  fill(element, ...content);
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Attributes} [attributes]
 * @param {Content[]} content
 */
export function h(tag, attributes = {}, ...content) {
  return build(document.createElement(tag), attributes, content);
}

/**
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Attributes} [attributes]
 * @param {Content[]} content
 */
export function svg(tag, attributes = {}, ...content) {
  return build(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, content);
}

/**
 * Like `fill`, but the keyboard focus moves to the new control with the same label.
 * @param {Element} element
 * @param {() => Content} render called once the focus is known, since it may move the focused control
 */
export function refill(element, render) {
  /** @param {Element} control */
  const labelOf = (control) => control.getAttribute("aria-label") ?? control.textContent;
  const focused = element.contains(document.activeElement) ? document.activeElement : null;
  const scrolled = [...element.querySelectorAll(".table")].map((table) => table.scrollLeft);
  fill(element, render());
  element.querySelectorAll(".table").forEach((table, index) => (table.scrollLeft = scrolled[index] ?? 0));
  if (!focused) return;
  const successor = [...element.querySelectorAll(focused.tagName)].find((control) => labelOf(control) === labelOf(focused));
  if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
}
