// The tenant's collections, and making a new one.
import { collectionLink, describeSpace, vectorSpaces } from "./collection.js";
import { fill, h } from "./dom.js";
import { bytes, count, plural, time } from "./format.js";
import { input } from "./forms.js";
import { live } from "./live.js";
import { createCollection } from "./new_collection.js";
import { badge, card, createButton, emptyState, pageHeader, table, tags, tiles } from "./widgets.js";

/** @import {Client} from "./api.js" */

const ROWS_MAX = 500;

/** @param {Client} api */
async function loadCollections(api) {
  /** @type {Api.Collection[]} */
  const all = [];
  for (;;) {
    /** @type {Api.Collections} */
    const page = await api.get("/collections", { limit: 1000, offset: all.length });
    all.push(...page.collections);
    if (page.collections.length === 0 || all.length >= page.total) return all;
  }
}

/** @param {Api.Collection[]} collections */
function collectionTable(collections) {
  if (collections.length === 0) return emptyState("search", "No collection has such a name", "Try a shorter text.");
  const rows = table(collections.slice(0, ROWS_MAX), [
    ["Name", (one) => [h("a", { class: "name", href: collectionLink(one.name) }, one.name), h("small", {}, one.description)], "text"],
    ["Status", (one) => badge(one.status)],
    ["Vectors", (one) => tags(vectorSpaces(one).map(describeSpace))],
    ["Points", (one) => count(one.vector_count), "number"],
    ["Data and index", (one) => bytes(one.size_bytes), "number"],
    ["Created", (one) => time(one.created_at)],
  ]);
  return [rows, collections.length > ROWS_MAX && h("footer", {}, `The first ${ROWS_MAX} of ${plural(collections.length, "collection")}. Find the others by name.`)];
}

/** @param {Api.Collection[]} collections */
function overview(collections) {
  if (collections.length === 0)
    return h("div", { class: "card" }, emptyState("collections", "No collections yet", "Create one here and drop files into it, or write points through the API."));
  const list = h("div", {}, collectionTable(collections));
  const find = input({ type: "search", placeholder: "Find by name", "aria-label": "Find by name" });
  find.addEventListener("input", () => fill(list, collectionTable(collections.filter((one) => one.name.toLowerCase().includes(find.value.toLowerCase())))));
  return [
    tiles([
      ["Collections", count(collections.length)],
      ["Points", count(collections.reduce((sum, one) => sum + one.vector_count, 0))],
      ["Data and indexes", bytes(collections.reduce((sum, one) => sum + one.size_bytes, 0)), "Indexes do not count towards the storage quota"],
    ]),
    card("All collections", list, find),
  ];
}

/** @param {import("./pages.js").Context} context */
export function collectionsPage(context) {
  const { api, who, signal } = context;
  const create = who.may("C", "create_collection") && createButton("New collection", () => createCollection(context));
  return [pageHeader("Collections", "Add documents, and browse, search and plot your points.", create), live(signal, () => loadCollections(api), overview).element];
}
