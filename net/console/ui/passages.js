// Search results as passages to read: each one's source, and its whole text with the query's words marked.
import { h } from "./dom.js";
import { shortened } from "./format.js";
import { asText, member } from "./json.js";
import { button } from "./widgets.js";

/** @typedef {(text: string) => [start: number, end: number][]} Matcher */

/** A text that is longer than any chunk scrolls in its own box. */
const LONG_CHARACTERS = 8000;

/** @param {Api.Point} point */
export function textOf(point) {
  const content = member(point.payload, "content");
  return typeof content === "string" ? content.replace(/^\s*\n/, "").trimEnd() : "";
}

/** @param {Api.Hit} hit */
export function score(hit) {
  const isTiny = hit.score !== 0 && Math.abs(hit.score) < 0.001;
  const stages = Object.entries(hit.scores ?? {}).map(([stage, value]) => `${stage} ${value}`);
  return h("span", { class: "score", title: stages.join(", ") || hit.score }, isTiny ? hit.score.toExponential(1) : hit.score.toFixed(4));
}

/**
 * @param {string} text
 * @param {Matcher} matches
 */
function marked(text, matches) {
  let at = 0;
  const pieces = matches(text).flatMap(([start, end]) => {
    const before = text.slice(at, start);
    at = end;
    return [before, h("mark", {}, text.slice(start, end))];
  });
  return [...pieces, text.slice(at)];
}

/**
 * @param {Api.Hit} hit
 * @param {Matcher} matches
 * @param {(id: string) => void} open
 */
function passage(hit, matches, open) {
  const fact = (/** @type {string} */ name) => shortened(asText(member(hit.payload, name) ?? ""), 300);
  // The node gives a long text this path.
  const filePath = fact("file_path") === "text_input" ? "" : fact("file_path");
  const file = (filePath || fact("parent_id") || hit.id).replaceAll("%23", "#");
  const title = fact("title") || file;
  // The lines of a file with pages are those of its extracted text, which nobody can look up.
  const place = fact("page") ? `Page ${fact("page_label") || fact("page")}` : fact("line") && `Line ${fact("line")}`;
  const source = [title !== file && file, place, fact("heading")].filter(Boolean).join(" · ");
  const text = textOf(hit);
  const isLong = text.length > LONG_CHARACTERS;
  const details = button("Point", () => open(hit.id), { class: "link", title: hit.id, "aria-label": `Point ${hit.id}` });
  return h(
    "li",
    {},
    h("header", {}, h("div", {}, h("h3", {}, title), source && h("p", { class: "source" }, source)), score(hit), details),
    text ? h("p", { class: isLong ? "prose long" : "prose", tabindex: isLong && 0 }, marked(text, matches)) : h("p", { class: "muted" }, "This point has no text."),
  );
}

/**
 * @param {Api.Hit[]} hits
 * @param {Matcher} matches
 * @param {(id: string) => void} open shows a point
 */
export function passages(hits, matches, open) {
  return h("ol", { class: "passages" }, hits.map((hit) => passage(hit, matches, open)));
}
