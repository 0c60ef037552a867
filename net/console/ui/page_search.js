// The search playground: by text, by vector, like a stored point, or hybrid.
import { path, root } from "./api.js";
import { collectionLink, isForTexts, spaceOptions, vectorOf, vectorSpaces } from "./collection.js";
import { fill, h } from "./dom.js";
import { filterField } from "./filter.js";
import { count, milliseconds, plural } from "./format.js";
import { checkbox, codeArea, field, form, input, optionalNumber, segmented, select, submitButton } from "./forms.js";
import { icon } from "./icons.js";
import { parseField } from "./json.js";
import { live } from "./live.js";
import { matcher } from "./matching_words.js";
import { passages, score, textOf } from "./passages.js";
import { loadPoint, openPoint, pointColumns } from "./point.js";
import { card, copyButton, emptyState, loadingState, table, tiles } from "./widgets.js";

/** @import {Context} from "./pages.js" */

/** @type {Record<string, string>} */
const PLANS = {
  scan: "Scan of the matching points",
  walk: "Graph search",
  walk_matches: "Graph search among the matches",
  walk_then_scan: "Graph search, then a scan",
};

const EXAMPLES = { dense: "[0.1, 0.2, …]", multi: "[[0.1, 0.2, …], [0.3, 0.4, …]]", sparse: '{"indices": [7, 90], "values": [0.5, 2]}' };

/** @param {Api.Trace} trace */
function explanation(trace) {
  const figures = tiles([
    ["Nodes visited", count(trace.visited_nodes)],
    ["Distances", count(trace.distances)],
    ["Filter checks", count(trace.payload_filter_evals)],
    ["ef", count(trace.ef_search)],
  ]);
  const segments = table(trace.runs, [
    ["Segment", (run) => count(trace.runs.indexOf(run) + 1)],
    ["Plan", (run) => PLANS[run.plan] ?? run.plan],
    ["Points", (run) => count(run.rows), "number"],
    ["Filter matches", (run) => (run.matches === null ? "Not counted" : count(run.matches)), "number"],
  ]);
  return card("Query plan", [figures, segments]);
}

/**
 * @param {string} route
 * @param {object} body
 * @param {Context} context
 */
function asCurl(route, body, { api, actingFor }) {
  const quoted = (/** @type {string} */ text) => `'${text.replaceAll("'", "'\\''")}'`;
  const url = new URL("." + route + (actingFor ? `?user_id=${encodeURIComponent(actingFor)}` : ""), root);
  const lines = [`curl ${quoted(url.href)}`, api.settings.token && '-H "Authorization: Bearer $WAGGLE_TOKEN"', `--json ${quoted(JSON.stringify(body))}`];
  const command = lines.filter(Boolean).join(" \\\n  ");
  return h("details", { class: "card padded" }, h("summary", {}, "This request with curl"), h("pre", { tabindex: 0 }, command), copyButton(command));
}

/**
 * The form's controls, and the request that they describe.
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {boolean} hasTexts
 */
function searchControls({ api, who, query }, collection, hasTexts) {
  const spaces = vectorSpaces(collection);
  const sparseSpaces = spaces.filter((space) => space.type === "sparse");
  /** @type {[mode: string, label: string, name: string][]} */
  const allModes = [["text", "Text", "search_semantic"], ["vector", "Vector", "search"], ["like", "Similar", "search"], ["hybrid", "Hybrid", "search_hybrid"]];
  const modes = allModes.filter(([one, , name]) => who.may("R", name) && (one === "text" || spaces.length > 0));
  const hasModel = collection.vector_source === "model";
  const firstMode = modes.find(([one]) => hasTexts || one !== "text")?.[0] ?? "text";
  let mode = query.has("like") ? "like" : firstMode;
  const hasText = () => mode === "text" || mode === "hybrid";

  const using = select(spaceOptions(spaces), query.get("using") ?? "");
  const sparseUsing = select(spaceOptions(sparseSpaces));
  const text = input({ type: "search", placeholder: 'words, "a phrase" or a prefix*' });
  const like = input({ required: true, value: query.get("like") ?? "" });
  const vector = codeArea({});
  const sparse = codeArea({ rows: 2, placeholder: EXAMPLES.sparse });
  const filter = filterField(3);
  const limit = input({ type: "number", min: 1, value: 10, required: true });
  const threshold = input({ type: "number", step: "any", placeholder: "None" });
  const ef = input({ type: "number", min: 1, placeholder: String(collection.hnsw.ef_search || "Auto") });
  const matchBy = select([["", "Words and meaning"], ["semantic", "Meaning"], ["keyword", "Words"]]);
  const groupBy = input({ placeholder: "None", title: "A payload field. parent_id gives one result per document." });
  const diversity = input({ type: "number", min: 0, max: 1, step: "any", placeholder: "0 to 1" });
  const [exact, explain, rerank] = [input(), input(), input()];
  const addressed = Object.entries({ text, match: matchBy, filter: filter.area, limit, threshold, ef, group_by: groupBy, diversity });
  const switches = Object.entries({ rerank, exact });
  for (const [name, control] of addressed) control.value = query.get(name) ?? control.value;
  for (const [name, control] of switches) control.checked = query.has(name);
  /** The address of a search by text, from which a reload or Back runs it again. Vectors are too long for one. */
  function address() {
    if (mode !== "text") return collectionLink(collection.name, "search");
    const given = addressed.filter(([, control]) => control.value).map(([name, control]) => [name, control.value]);
    const checked = switches.filter(([, control]) => control.checked).map(([name]) => [name, "on"]);
    return `${collectionLink(collection.name, "search")}?${new URLSearchParams([...given, ...checked])}`;
  }
  const explains = () => explain.checked && !explain.disabled;
  const explainBox = checkbox("Explain", explain);
  const thresholdField = field("Min. score", threshold);

  /** @type {[HTMLElement, () => boolean][]} */
  const conditional = [
    [field("Query text", text), hasText],
    [field("Match by", matchBy), () => mode === "text" && hasModel],
    [field("Point ID", like), () => mode === "like"],
    [field("Compare with", using), () => mode !== "text" && spaces.length > 1],
    [field("Query vector", vector), () => mode === "vector" || mode === "hybrid"],
    [field("Sparse vector", sparseUsing), () => mode === "hybrid" && sparseSpaces.length > 1],
    [field("Sparse query", sparse, "Takes the place of the text's words."), () => mode === "hybrid" && sparseSpaces.length > 0],
  ];

  function showMode() {
    for (const [element, isShown] of conditional) element.hidden = !isShown();
    like.disabled = mode !== "like";
    text.required = mode === "text";
    vector.required = mode === "vector" || (mode === "hybrid" && !hasModel);
    const example = EXAMPLES[spaces.find((space) => space.name === using.value)?.type ?? "dense"];
    vector.placeholder = vector.required ? example : `Optional: ${example}`;
    explain.disabled = hasText() || using.value !== "" || !who.may("R", "explain_search");
    explainBox.title = explain.disabled ? "Only a search of the default vector can be explained" : "";
    rerank.disabled = !hasText();
    const reranks = hasText() && rerank.checked;
    // A fusing query bounds the vector score of every result.
    const fuses = mode === "hybrid" || (mode === "text" && hasModel && matchBy.value === "");
    /** @type {HTMLElement} */ (thresholdField.firstChild).textContent = reranks ? "Min. rerank score" : fuses ? "Min. vector score" : "Min. score";
    groupBy.disabled = diversity.disabled = explains();
  }
  explain.addEventListener("change", showMode);
  using.addEventListener("change", showMode);
  matchBy.addEventListener("change", showMode);
  rerank.addEventListener("change", showMode);
  showMode();

  async function queryVector() {
    if (mode !== "like") return parseField("The query vector", vector.value);
    const stored = vectorOf(await loadPoint(api, collection, like.value.trim()), using.value);
    if (!stored) throw new Error(`Point ${like.value} has no ${using.value || "default"} vector`);
    return stored;
  }

  /** @returns {Promise<[route: string, body: object]>} */
  async function request() {
    const base = path`/collections/${collection.name}`;
    const options = { limit: limit.valueAsNumber, filter: filter.read(), threshold: optionalNumber(threshold) };
    const accuracy = { ef: optionalNumber(ef), exact: exact.checked || undefined };
    const given = mode === "text" ? undefined : await queryVector();
    const dense = given === undefined ? {} : { vector: given, using: using.value || undefined };
    if (explains()) return [`${base}/explain`, { ...dense, ...options, params: accuracy }];
    const terms = mode === "hybrid" ? parseField("The sparse query", sparse.value) : undefined;
    const words = hasText() ? { text: text.value || undefined, rerank: rerank.checked || undefined } : {};
    const body = { ...words, ...dense, sparse_using: terms === undefined ? undefined : sparseUsing.value, ...options };
    const ranking = mode === "hybrid" ? "hybrid" : mode === "text" ? matchBy.value || undefined : undefined;
    const choice = { group_by: groupBy.value.trim() || undefined, diversity: optionalNumber(diversity) };
    return [`${base}/query`, { ...body, sparse: terms, mode: ranking, ...choice, ...accuracy }];
  }

  const elements = [
    segmented("Search by", modes.map(([value, label]) => [value, label]), mode, (chosen) => {
      mode = chosen;
      showMode();
    }),
    ...conditional.map(([element]) => element),
    filter.element,
    h("div", { class: "row" }, field("Limit", limit), thresholdField, field("ef", ef)),
    h("div", { class: "row" }, field("Group by", groupBy), field("Diversity", diversity)),
    h("div", { class: "actions" }, checkbox("Rerank", rerank), checkbox("Exact", exact), explainBox),
  ];
  return { elements, request, address, queryText: () => (hasText() ? text.value : ""), groupKey: () => (groupBy.disabled ? "" : groupBy.value.trim()) };
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {boolean} hasTexts
 */
function playground(context, collection, hasTexts) {
  const controls = searchControls(context, collection, hasTexts);
  const idle = () => h("div", { class: "card" }, emptyState("search", "Run a search", "The results appear here. Ctrl+Enter searches from any field."));
  const output = h("div", { class: "stack" }, idle());

  let view = "passages";
  let isFromAddress = context.query.has("like") || context.query.has("text");

  /**
   * @param {Api.Found} found
   * @param {string} queryText
   * @param {string} groupKey
   */
  function results({ results: hits, duration_ms: duration, trace }, queryText, groupKey) {
    const grouping = groupKey && `, and has the field "${groupKey}" to group by`;
    const open = (/** @type {string} */ id) => openPoint(context, collection, id, () => panel.requestSubmit());
    const isReadable = hits.some(textOf);
    const body = h("div");
    const show = (/** @type {string} */ chosen) => {
      view = chosen;
      if (hits.length === 0) fill(body, emptyState("search", "No results", `No point matches the query, the filter and the minimum score${grouping}.`));
      else if (isReadable && view === "passages") fill(body, passages(hits, matcher(queryText, collection.text_analysis.language), open));
      else fill(body, table(hits, [["Score", score], ...pointColumns(hits, 4, open)]));
    };
    show(view);
    const summary = h("span", { role: "status" }, `${plural(hits.length, "result")} in ${milliseconds(duration ?? trace?.total_ms ?? 0)}`);
    const views = isReadable && segmented("Show as", [["passages", "Passages"], ["table", "Table"]], view, show);
    return [card("Results", body, [summary, views]), trace && explanation(trace)];
  }

  async function search() {
    fill(output, h("div", { class: "card" }, loadingState()));
    try {
      const [queryText, groupKey] = [controls.queryText(), controls.groupKey()];
      const [route, body] = await controls.request();
      // The search that the address has started must not stand in the history twice.
      if (isFromAddress) isFromAddress = false;
      else if (!context.signal.aborted && location.hash !== controls.address()) history.pushState(null, "", controls.address());
      fill(output, results(await context.api.post(route, body), queryText, groupKey), asCurl(route, body, context));
      // In a narrow window the results are below the form, out of sight.
      if (output.offsetTop > panel.offsetTop) output.scrollIntoView();
    } catch (error) {
      fill(output, idle());
      throw error;
    }
  }

  const panel = form("card padded stack", search, controls.elements, submitButton([icon("search"), "Search"]));
  // A form submits only once it is in the document.
  if (isFromAddress) queueMicrotask(() => panel.requestSubmit());
  return h("div", { class: "playground" }, panel, output);
}

/**
 * Whether the search opens on Text. Without a model, the first point tells.
 * @param {Context} context
 * @param {Api.Collection} collection
 */
async function holdsTexts({ api, who, query }, collection) {
  if (query.has("text") || isForTexts(collection)) return true;
  if (query.has("like") || !who.may("R", "list_vectors")) return false;
  /** @type {Api.Points | undefined} */
  const page = await api.get(path`/collections/${collection.name}/vectors`, { limit: 1, include_vectors: false }).catch(() => undefined);
  return page?.vectors.every(textOf) ?? false;
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 */
export function searchPage(context, collection) {
  return live(context.signal, () => holdsTexts(context, collection), (hasTexts) => playground(context, collection, hasTexts)).element;
}
