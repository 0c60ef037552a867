// A collection's points, page by page.
import { path } from "./api.js";
import { collectionLink } from "./collection.js";
import { h } from "./dom.js";
import { filterField } from "./filter.js";
import { count } from "./format.js";
import { form, input, submitButton } from "./forms.js";
import { live } from "./live.js";
import { addPoint } from "./new_point.js";
import { openPoint, pointColumns } from "./point.js";
import { button, card, emptyState, table } from "./widgets.js";

const PAGE_SIZE = 25;

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 */
export function pointsPage(context, collection) {
  const filter = filterField(1);
  /** @type {string | undefined} */
  let applied;
  const firstPage = { cursor: "", skipped: 0 };
  /** Where the page on screen starts, and the pages before it. */
  let start = firstPage;
  /** @type {(typeof start)[]} */
  let earlier = [];

  /** @type {(id: string) => void} */
  const open = (id) => openPoint(context, collection, id, view.refresh);

  /**
   * @param {typeof start} next
   * @param {typeof earlier} before
   * @returns {Promise<void>}
   */
  const turnTo = (next, before) => {
    [start, earlier] = [next, before];
    return view.refresh();
  };

  /** @param {Api.Points} page */
  function render({ vectors: points, total, next_cursor: cursor }) {
    const [current, before] = [start, earlier];
    if (points.length === 0 && before.length === 0)
      return applied
        ? emptyState("search", "No point matches the filter", "Values are case-sensitive, and a string does not match a number.")
        : emptyState("collections", "No points yet", [
            h("a", { href: collectionLink(collection.name, "documents") }, "Add files"),
            ", or write points through the API, an SDK or wagglectl import.",
          ]);
    const shown = current.skipped + points.length;
    const pager = h(
      "footer",
      {},
      h("span", { role: "status" }, points.length > 0 ? `${count(current.skipped + 1)}–${count(shown)} of ${count(total)}` : "No more points"),
      button("Previous", () => turnTo(before.at(-1) ?? firstPage, before.slice(0, -1)), { disabled: before.length === 0 }),
      button("Next", () => turnTo({ cursor: cursor ?? "", skipped: shown }, [...before, current]), { disabled: !cursor }),
    );
    return h("div", {}, table(points, pointColumns(points, 6, open)), pager);
  }

  const query = () => ({ limit: PAGE_SIZE, cursor: start.cursor, filter: applied, include_vectors: false });
  const view = live(context.signal, () => context.api.get(path`/collections/${collection.name}/vectors`, query()), render);
  const apply = () => {
    applied = JSON.stringify(filter.read());
    return turnTo(firstPage, []);
  };
  const id = input({ required: true, placeholder: "Open a point by ID", "aria-label": "Open a point by ID" });
  const lookUp = form("inline", () => open(id.value.trim()), [id, submitButton("Open", "")]);
  const add = context.who.may("W", "insert_vectors") && button("New point", () => addPoint(context, collection, view.refresh));
  return [form("toolbar", apply, [filter.element, submitButton("Apply", "")]), card("Points", view.element, h("div", { class: "actions" }, lookUp, add))];
}
