// What the pages of one collection share: its header and tabs, and what vectors it has.
import { path } from "./api.js";
import { attempt } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { bytes, plural } from "./format.js";
import { member } from "./json.js";
import { live } from "./live.js";
import { badge, emptyState, pageHeader } from "./widgets.js";

/** @import {Context} from "./pages.js" */

/**
 * @typedef {object} Tab
 * @property {string} name in the address
 * @property {string} title
 * @property {string[]} functions the key needs one of these
 * @property {(context: Context, collection: Api.Collection) => import("./dom.js").Content} render
 */

/** @typedef {Api.NamedVector & {name: string}} VectorSpace the default vector has the name "" */

/**
 * @param {Api.Collection} collection
 * @returns {VectorSpace[]}
 */
export function vectorSpaces({ dimension, metric, datatype, named_vectors }) {
  const named = Object.entries(named_vectors ?? {}).map(([name, space]) => ({ ...space, name }));
  return dimension > 0 ? [{ name: "", type: "dense", dimension, metric, datatype }, ...named] : named;
}

/**
 * It has a model, or no vectors at all.
 * @param {Api.Collection} collection
 */
export function isForTexts(collection) {
  return collection.vector_source === "model" || vectorSpaces(collection).length === 0;
}

/** @param {VectorSpace} space */
export function describeSpace({ name, type, dimension, metric }) {
  const shape = type === "sparse" ? "sparse" : `${type === "multi" ? "n × " : ""}${dimension} · ${metric?.toLowerCase()}`;
  return name ? `${name}: ${shape}` : shape;
}

/**
 * @param {VectorSpace[]} spaces
 * @returns {[string, string][]}
 */
export function spaceOptions(spaces) {
  return spaces.map((space) => [space.name, describeSpace({ ...space, name: space.name || "default" })]);
}

/**
 * @param {Api.Point} point
 * @param {string} name
 */
export function vectorOf(point, name) {
  if (name) return member(point.named_vectors, name);
  return point.vector?.length ? point.vector : undefined;
}

/**
 * @param {string} name
 * @param {string} [tab]
 */
export function collectionLink(name, tab = "") {
  return `#/collections/${encodeURIComponent(name)}${tab && "/"}${tab}`;
}

/**
 * @param {Context} context
 * @param {Tab[]} allTabs
 */
export function collectionFrame(context, allTabs) {
  const [name = "", tabName] = context.segments;
  const who = context.who.within(name);
  const tabs = allTabs.filter((tab) => tab.functions.some((one) => who.may("R", one)));
  const current = tabName ? tabs.find((tab) => tab.name === tabName) : tabs[0];
  /** @type {() => Promise<Api.Collection>} */
  const load = async () => context.api.get(path`/collections/${name}`);
  const header = h("div");
  /** @param {Api.Collection} collection */
  const showHeader = (collection) => {
    const summary = [plural(collection.vector_count, "point"), `${bytes(collection.size_bytes)} of data and index`, collection.description];
    fill(header, pageHeader(collection.name, summary.filter(Boolean).join(" · "), badge(collection.status)));
    return header;
  };
  const ofTab = { ...context, who, recount: () => attempt(() => load().then(showHeader, (error) => context.signal.aborted || Promise.reject(error))) };
  /** @param {Api.Collection} collection */
  const render = (collection) => [
    showHeader(collection),
    h(
      "nav",
      { class: "tabs", "aria-label": "Collection" },
      tabs.map((tab) => h("a", { href: collectionLink(name, tab.name), "aria-current": tab === current && "page" }, tab.title)),
    ),
    h("div", { class: "stack" }, current ? current.render(ofTab, collection) : emptyState("warning", "This page is not available", "Choose a tab.")),
  ];
  const view = live(context.signal, load, render);
  return [h("a", { class: "back", href: "#/collections" }, "← All collections"), view.element];
}
