// A sample of a collection's vectors in two dimensions.
import { path } from "./api.js";
import { spaceOptions, vectorOf, vectorSpaces } from "./collection.js";
import { fill, h } from "./dom.js";
import { filterField } from "./filter.js";
import { count, plural } from "./format.js";
import { field, form, select, submitButton } from "./forms.js";
import { asText, member } from "./json.js";
import { live } from "./live.js";
import { principalComponents } from "./pca.js";
import { openPoint, payloadFields } from "./point.js";
import { scatterPlot } from "./scatter.js";
import { card, emptyState } from "./widgets.js";

/** Bounds what the browser downloads and holds. */
const NUMBERS_MAX = 4_000_000;

/**
 * Listing goes by id, which often follows the data's order. A slice is a hash of the id, so it samples the whole collection.
 * @param {import("./api.js").Client} api
 * @param {Api.Collection} collection
 * @param {object[]} conditions
 * @param {number} size
 */
async function loadSample(api, collection, conditions, size) {
  /** @type {(must: object[], query: object) => Promise<Api.Points>} */
  const list = (must, query) =>
    api.get(path`/collections/${collection.name}/vectors`, { ...query, filter: must.length > 0 ? JSON.stringify({ must }) : undefined });
  const { total } = await list(conditions, { limit: 1, include_vectors: false });
  const sliced = total > size ? [...conditions, { slice: { total: Math.ceil(total / size), index: 0 } }] : conditions;
  /** @type {Api.Point[]} */
  const points = [];
  /** @type {string | undefined} */
  let cursor = "";
  while (cursor !== undefined && points.length < size) {
    const page = await list(sliced, { limit: Math.min(500, size - points.length), cursor });
    points.push(...page.vectors);
    cursor = page.next_cursor;
  }
  return { points, total };
}

/**
 * Lets the browser draw and handle input about 20 times a second.
 * @param {AbortSignal} signal
 */
function pauses(signal) {
  let since = performance.now();
  return async () => {
    if (performance.now() - since < 50 || document.hidden) return;
    await new Promise((resume) => setTimeout(resume));
    signal.throwIfAborted();
    since = performance.now();
  };
}

/**
 * The first field whose values look like categories.
 * @param {Api.Point[]} points
 * @param {string[]} fields
 */
function categoricalField(points, fields) {
  return fields.slice(0, 50).find((name) => {
    const distinct = new Set(points.map((point) => asText(member(point.payload, name)))).size;
    return distinct > 1 && distinct <= 12;
  });
}

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 */
export function plotPage(context, collection) {
  const spaces = vectorSpaces(collection);
  const using = select(spaceOptions(spaces));
  const size = select([250, 1000, 2500, 5000].map((most) => [String(most), `Up to ${count(most)}`]), "1000");
  const filter = filterField(1);
  /** @type {string | undefined} */
  let colourField;

  async function load() {
    const space = spaces.find(({ name }) => name === using.value);
    const conditions = [filter.read(), space?.name && { has_vector: space.name }].filter((one) => typeof one === "object");
    const numbersEach = spaces.reduce((sum, { type, dimension = 100 }) => sum + dimension * (type === "multi" ? 32 : 1), 1);
    const sample = await loadSample(context.api, collection, conditions, Math.min(Number(size.value), Math.ceil(NUMBERS_MAX / numbersEach)));
    const points = sample.points.filter((point) => vectorOf(point, space?.name ?? ""));
    const vectors = points.map((point) => vectorOf(point, space?.name ?? "") ?? []);
    const components = await principalComponents(vectors, space?.metric?.toLowerCase() === "cosine", pauses(context.signal));
    return { points, total: sample.total, components };
  }

  /** @param {Awaited<ReturnType<typeof load>>} data */
  function render({ points, total, components: [first, second] }) {
    if (points.length < 2 || !first || !second)
      return h("div", { class: "card" }, emptyState("plot", "Too few points to plot", "A plot needs two points that have this vector and match the filter."));
    const dots = points.map((point, index) => ({ point, x: first.coordinates[index] ?? 0, y: second.coordinates[index] ?? 0 }));
    const fields = payloadFields(points).slice(0, 200);
    if (colourField === undefined || !fields.includes(colourField)) colourField = categoricalField(points, fields);
    const colourBy = select([["", "Nothing"], ...fields.map((name) => /** @type {[string, string]} */ ([`:${name}`, name]))], colourField && `:${colourField}`);
    const picture = h("div");
    const draw = () => {
      colourField = fields[colourBy.selectedIndex - 1];
      fill(picture, scatterPlot(dots, colourField, (id) => openPoint(context, collection, id, view.refresh)));
    };
    colourBy.addEventListener("change", draw);
    draw();
    const [across, up] = [first, second].map(({ explained }) => `${(100 * explained).toFixed(1)}%`);
    const caption = `${count(points.length)} of ${plural(total, "point")}. The horizontal axis explains ${across} of their variance, and the vertical axis ${up}.`;
    return card("Principal components", [picture, h("footer", { role: "status" }, caption)], field("Colour by", colourBy));
  }

  const view = live(context.signal, load, render);
  const controls = [spaces.length > 1 && field("Vector", using), field("Points", size), filter.element, submitButton("Plot", "")];
  const toolbar = form("toolbar", view.refresh, controls);
  for (const choice of [using, size]) choice.addEventListener("change", view.refresh);
  return [toolbar, view.element];
}
