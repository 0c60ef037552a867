// The parts that pages are made of. widgets.css styles them.
import { ApiError } from "./api.js";
import { h } from "./dom.js";
import { sentenceCase, shortened } from "./format.js";
import { icon } from "./icons.js";

/** @import {Attributes, Content} from "./dom.js" */
/** @import {IconName} from "./icons.js" */

/**
 * @param {string} title
 * @param {Content} description
 * @param {Content[]} actions
 */
export function pageHeader(title, description, ...actions) {
  return h(
    "header",
    { class: "page-header" },
    h("div", {}, h("h1", {}, title), h("p", { class: "muted" }, description)),
    h("div", { class: "actions" }, ...actions),
  );
}

/**
 * @param {string} title
 * @param {Content} body
 * @param {Content} [aside] stands opposite the title
 */
export function card(title, body, aside) {
  const header = h("header", {}, h("h2", {}, title), h("div", { class: "actions muted" }, aside));
  return h("section", { class: "card", "aria-label": title }, header, body);
}

/**
 * @param {Content} label
 * @param {() => unknown} onclick
 * @param {Attributes} [attributes]
 */
export function button(label, onclick, attributes = {}) {
  return h("button", { type: "button", onclick, ...attributes }, label);
}

/**
 * @param {string} label
 * @param {() => unknown} onclick
 */
export function createButton(label, onclick) {
  return button([icon("plus"), label], onclick, { class: "primary" });
}

/**
 * An action in a table's row. Its accessible name says which row.
 * @param {string} verb
 * @param {string} object
 * @param {() => unknown} onclick
 * @param {"danger" | ""} [tone]
 */
export function rowButton(verb, object, onclick, tone = "") {
  return button(verb, onclick, { class: `quiet ${tone}`, "aria-label": `${verb} ${object}` });
}

/**
 * @template Row
 * @typedef {[title: string, cell: (row: Row) => Content, kind?: "number" | "text" | "buttons"]} Column `text` is cut to fit
 */

/**
 * @template Row
 * @param {Row[]} rows
 * @param {(Column<Row> | false)[]} columns
 */
export function table(rows, columns) {
  const shown = columns.filter((column) => column !== false);
  const titles = shown.map(([title, , kind]) =>
    h("th", { scope: "col", class: kind }, h("span", { class: kind === "buttons" && "visually-hidden" }, shortened(title, 40))),
  );
  const lines = rows.map((row) => h("tr", {}, shown.map(([title, cell, kind]) => h("td", { class: kind, "data-title": title }, cell(row)))));
  return h("div", { class: "table" }, h("table", {}, h("thead", {}, h("tr", {}, titles)), h("tbody", {}, lines)));
}

/** @param {[name: string, value: Content][]} pairs */
export function properties(pairs) {
  return h("dl", { class: "properties" }, pairs.map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, value))));
}

/** @param {[name: string, value: Content, detail?: Content][]} figures */
export function tiles(figures) {
  const tile = figures.map(([name, value, detail]) =>
    h("div", {}, h("dt", {}, name), h("dd", { class: typeof value === "string" && value.length > 9 ? "figure long" : "figure" }, value), detail && h("dd", { class: "detail" }, detail)),
  );
  return h("dl", { class: "tiles" }, tile);
}

const TONES = {
  good: ["active", "ready", "healthy", "completed", "connected", "leader"],
  busy: ["running", "indexing", "creating", "joining", "syncing", "pending"],
  warn: ["degraded", "draining", "deprecated", "lagging", "paused", "suspended"],
  bad: ["down", "failed", "corrupt", "unhealthy", "disconnected", "quarantined", "differs"],
};

/** @param {string} state */
export function badge(state) {
  const tone = Object.entries(TONES).find(([, states]) => states.includes(state.toLowerCase()))?.[0] ?? "";
  return h("span", { class: `badge ${tone}` }, sentenceCase(state));
}

/** @param {string[]} words */
export function tags(words) {
  return h("span", { class: "tags" }, words.map((word) => h("span", { class: "tag" }, word)));
}

/**
 * @param {string} label
 * @param {number} fraction
 * @param {"meter" | "progressbar"} role
 * @param {string} [tone]
 */
export function bar(label, fraction, role, tone = "") {
  const percent = 100 * Math.min(1, Math.max(0, fraction || 0));
  const filled = h("span");
  filled.style.width = percent > 0 ? `max(3px, ${percent}%)` : "0";
  return h("span", { class: `bar ${tone}`, role, "aria-label": label, "aria-valuenow": Math.round(percent) }, filled);
}

/**
 * @param {string} label
 * @param {number} used
 * @param {number} limit
 */
export function quotaBar(label, used, limit) {
  const fraction = limit === 0 ? 1 : used / Number(JSON.stringify(limit));
  return bar(label, fraction, "meter", fraction >= 1 ? "bad" : fraction >= 0.8 ? "warn" : "");
}

/**
 * @param {IconName} picture
 * @param {string} title
 * @param {Content} hint
 */
export function emptyState(picture, title, hint) {
  return h("div", { class: "empty" }, icon(picture), h("strong", {}, title), h("p", { class: "muted" }, hint));
}

export function loadingState() {
  return h("div", { class: "loading", role: "status" }, h("span", { class: "spinner" }), "Loading…");
}

/**
 * @param {unknown} error
 * @param {() => unknown} [retry]
 */
export function errorState(error, retry) {
  const reference = error instanceof ApiError && error.code && h("small", {}, `${error.code} · request ${error.requestId}`);
  const message = h("div", {}, h("p", {}, error instanceof Error ? error.message : String(error)), reference);
  return h("div", { class: "notice bad", role: "alert" }, icon("warning"), message, retry && button("Retry", retry));
}

/** @param {string} message */
export function warning(message) {
  return h("div", { class: "notice warn", role: "status" }, icon("warning"), h("div", {}, h("p", {}, message)));
}

/**
 * Indented and coloured JSON.
 * @param {unknown} value
 */
export function jsonView(value) {
  const text = JSON.stringify(value, null, 2);
  if (text.length > 100_000) return h("pre", { tabindex: 0 }, text);
  // With one capture group, every second piece is a token.
  const pieces = text.split(/("(?:[^"\\]|\\.)*":?|-?\d[\d.eE+-]*|true|false|null)/).map((piece, index) => {
    if (index % 2 === 0) return piece;
    return h("span", { class: piece.endsWith(":") ? "json-key" : piece.startsWith('"') ? "json-string" : "json-literal" }, piece);
  });
  return h("pre", { tabindex: 0 }, pieces);
}

/** @param {string} text */
export function copyButton(text) {
  // Browsers offer the clipboard only over HTTPS and on loopback.
  if (!navigator.clipboard) return undefined;
  const copy = button("Copy", () =>
    navigator.clipboard.writeText(text).then(
      () => (copy.textContent = "Copied"),
      () => (copy.textContent = "Could not copy"),
    ),
  );
  return copy;
}
