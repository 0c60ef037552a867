// The dialog that creates a collection.
import { unlessRefused } from "./api.js";
import { collectionLink, isForTexts } from "./collection.js";
import { formDialog } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { sentenceCase } from "./format.js";
import { codeArea, field, input, optionalNumber, select } from "./forms.js";
import { parseField } from "./json.js";

/** @import {Context} from "./pages.js" */

const LANGUAGES = `arabic armenian basque catalan danish dutch english finnish french german greek hindi hungarian indonesian irish italian korean
  lithuanian nepali norwegian portuguese romanian russian serbian spanish swedish tamil turkish yiddish none`.split(/\s+/);

/** @type {[value: string, label: string]} */
const WORDS_ALONE = ["none", "None: words alone"];

/**
 * The models, with the node's default selected. A default that is no model goes unnamed, and so keeps its dimension.
 * @param {Api.Provider[]} providers
 */
function providerOptions(providers) {
  const models = providers.filter(({ name }) => name !== "bm25");
  const hashesByDefault = providers.some((one) => one.default && one.name === "bm25");
  const unnamed = h("option", { value: "", selected: true }, `None: your own vectors, or ${hashesByDefault ? "word hashes" : "words"}`);
  return [
    ...models.map(({ name, default: selected }) => h("option", { value: name, selected }, name)),
    ...(models.some((one) => one.default) ? [] : [unnamed]),
    h("option", { value: WORDS_ALONE[0] }, WORDS_ALONE[1]),
    ...(hashesByDefault ? [] : [h("option", { value: "bm25" }, "None: word hashes")]),
  ];
}

/**
 * The choice of a provider. Until the node has listed them, or if the key may not ask, it offers only the default and none.
 * @param {Context} context
 * @param {HTMLInputElement} dimension is the model's, if there is one
 */
function modelChoice({ api, who }, dimension) {
  const control = select([["", "The node's default"], WORDS_ALONE]);
  const hint = h("span", {}, "A model lets you search texts by meaning.");
  /** @type {Api.Provider[]} */
  let providers = [];
  const hasModel = () => !["", "bm25", "none"].includes(control.value);
  const showDimension = () => {
    dimension.disabled = hasModel();
    if (hasModel()) dimension.value = "";
    const provider = providers.find((one) => one.name === (control.value || "bm25"));
    dimension.placeholder = control.value === "none" ? "No vectors" : String(provider?.dimension ?? "");
  };
  control.addEventListener("change", showDimension);

  async function load() {
    /** @type {{providers: Api.Provider[]} | undefined} */
    const stats = await unlessRefused(api.get("/stats"));
    if (!stats) return;
    providers = stats.providers;
    fill(control, providerOptions(providers));
    if (providers.every(({ name }) => name === "bm25")) hint.append(" This node has none: see embedding.providers_file.");
    showDimension();
  }
  if (who.may("R", "get_database_stats")) load().catch((error) => fill(hint, `The models could not be listed: ${error.message}`));
  return { element: field("Embedding model", control, hint), read: () => control.value || undefined };
}

/** @param {Context} context */
export function createCollection(context) {
  const name = input({ required: true });
  const description = input();
  const dimension = input({ type: "number", min: 1, max: 65536 });
  const model = modelChoice(context, dimension);
  const language = select(LANGUAGES.map((one) => [one, one === "none" ? "Other: no stemming" : sentenceCase(one)]), "english");
  const metric = select([["cosine", "Cosine"], ["euclidean", "Euclidean"], ["dot", "Dot product"], ["manhattan", "Manhattan"]]);
  const quantization = select([["none", "None"], ["sq8", "Scalar, 8 bits"], ["pq", "Product"], ["binary", "Binary"]]);
  const named = codeArea({ rows: 2, placeholder: '{"image": {"dimension": 512}, "words": {"type": "sparse"}}' });
  const submit = async () => {
    /** @type {Api.Collection} */
    const created = await context.api.post("/collections", {
      name: name.value,
      description: description.value,
      embedding_provider: model.read(),
      // A cluster refuses any choice, also of the default, until all its nodes are upgraded.
      text_analysis: language.value === "english" ? undefined : { language: language.value },
      dimension: optionalNumber(dimension),
      metric: metric.value,
      quantization: { type: quantization.value },
      named_vectors: parseField("Named vectors", named.value),
    });
    location.hash = collectionLink(created.name, isForTexts(created) && context.who.may("R", "list_vectors") ? "documents" : "");
  };
  const body = [
    field("Name", name),
    field("Description", description),
    model.element,
    field("Language", language, "A search by words finds their other forms in this language."),
    h("div", { class: "row" }, field("Dimension", dimension), field("Metric", metric), field("Quantization", quantization)),
    field("Named vectors", named, "Optional JSON. With named vectors, a blank dimension means no default vector."),
  ];
  formDialog({ title: "New collection", body, verb: "Create", submit });
}
