// A collection's configuration, and deleting it.
import { path } from "./api.js";
import { vectorSpaces } from "./collection.js";
import { confirmAction, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { count, plural, sentenceCase, time } from "./format.js";
import { uploadsOf } from "./uploads.js";
import { button, card, properties, table } from "./widgets.js";

const VECTOR_SOURCES = {
  automatic: "You, or else word hashes",
  model: "The provider's model",
  word_hashes: "Word hashes",
  client: "You",
  none: "No default vector",
};

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 */
function deleteCollection(context, collection) {
  const { name, vector_count: points } = collection;
  const action = async () => {
    await context.api.send("DELETE", path`/collections/${name}`);
    uploadsOf(context, collection).stop();
    location.hash = "#/collections";
    toast(`${name} was deleted`);
  };
  const consequence = `${name} and its ${plural(points, "point")} are deleted. For a limited time, "wagglectl collections restore" can undo this.`;
  confirmAction({ title: "Delete this collection?", consequence, verb: "Delete collection", typed: name, action });
}

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 */
export function settingsPage(context, collection) {
  const { who } = context;
  const { hnsw } = collection;
  const vectors = table(vectorSpaces(collection), [
    ["Name", (space) => space.name || h("span", { class: "muted" }, "Default vector")],
    ["Type", (space) => sentenceCase(space.type)],
    ["Metric", (space) => space.metric ?? "Dot"],
    ["Data type", (space) => space.datatype ?? "float32"],
    ["Dimension", (space) => (space.dimension ? count(space.dimension) : "–"), "number"],
  ]);
  const index = properties([
    ["HNSW m", count(hnsw.m)],
    ["ef_construction", count(hnsw.ef_construction)],
    ["ef_search", hnsw.ef_search ? count(hnsw.ef_search) : "Automatic"],
    ["Quantization", collection.quantization.type],
    ["Embedding provider", collection.embedding_provider],
    ["Vectors from", VECTOR_SOURCES[collection.vector_source]],
    ["Language", sentenceCase(collection.text_analysis.language)],
  ]);
  const storage = properties([
    ["Shards", count(collection.sharding.shard_count)],
    ["Write consistency factor", count(collection.write_consistency_factor)],
    ["Points", count(collection.vector_count)],
    ["Created", time(collection.created_at)],
    ["Updated", time(collection.updated_at)],
  ]);
  const deletion = h(
    "footer",
    {},
    h("span", {}, "Deletes the collection and all of its points."),
    button("Delete collection", () => deleteCollection(context, collection), { class: "danger" }),
  );
  return [
    card("Vectors", vectorSpaces(collection).length > 0 ? vectors : h("footer", {}, "None: its texts are found by their words alone.")),
    h("div", { class: "columns" }, card("Index", index), card("Storage", storage)),
    who.may("C", "delete_collection") && card("Delete", deletion),
  ];
}
