// The tenant's collections, and making a new one.
import { collectionLink, describeSpace, vectorSpaces } from "./collection.js";
import { formDialog } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { bytes, count, plural, time } from "./format.js";
import { codeArea, field, input, optionalNumber, select } from "./forms.js";
import { parseField } from "./json.js";
import { live } from "./live.js";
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

/** @param {Client} api */
function createCollection(api) {
  const name = input({ required: true });
  const description = input();
  const dimension = input({ type: "number", min: 1, max: 65536, placeholder: "512" });
  const metric = select([["cosine", "Cosine"], ["euclidean", "Euclidean"], ["dot", "Dot product"], ["manhattan", "Manhattan"]]);
  const quantization = select([["none", "None"], ["sq8", "Scalar, 8 bits"], ["pq", "Product"], ["binary", "Binary"]]);
  const named = codeArea({ placeholder: '{"image": {"dimension": 512}, "words": {"type": "sparse"}}' });
  const submit = async () => {
    /** @type {Api.Collection} */
    const created = await api.post("/collections", {
      name: name.value,
      description: description.value,
      dimension: optionalNumber(dimension),
      metric: metric.value,
      quantization: { type: quantization.value },
      named_vectors: parseField("Named vectors", named.value),
    });
    location.hash = collectionLink(created.name);
  };
  const body = [
    field("Name", name),
    field("Description", description),
    h("div", { class: "row" }, field("Dimension", dimension), field("Metric", metric), field("Quantization", quantization)),
    field("Named vectors", named, "Optional JSON. With named vectors, a blank dimension means no default vector."),
  ];
  formDialog({ title: "New collection", body, verb: "Create", submit });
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
    return h("div", { class: "card" }, emptyState("collections", "No collections yet", "Create one here, or write points through the API."));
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
export function collectionsPage({ api, who, signal }) {
  const create = who.may("C", "create_collection") && createButton("New collection", () => createCollection(api));
  return [pageHeader("Collections", "Browse, search and plot your points.", create), live(signal, () => loadCollections(api), overview).element];
}
