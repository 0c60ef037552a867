// Points in a table, and one point in a side panel.
import { ApiError } from "./api.js";
import { collectionLink, describeSpace, vectorOf, vectorSpaces } from "./collection.js";
import { closeDialogs, confirmAction, formDialog, openDialog, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { shortened } from "./format.js";
import { codeArea, field } from "./forms.js";
import { asText, isObject, member, parseField, parseVerbatim } from "./json.js";
import { live } from "./live.js";
import { button, copyButton, jsonView } from "./widgets.js";

/** @import {Context} from "./pages.js" */

/**
 * The payloads' top-level fields, the most frequent first.
 * @param {Api.Point[]} points
 */
export function payloadFields(points) {
  /** @type {Map<string, number>} */
  const uses = new Map();
  for (const point of points) for (const name of Object.keys(point.payload ?? {})) uses.set(name, (uses.get(name) ?? 0) + 1);
  return [...uses].sort((a, b) => b[1] - a[1]).map(([name]) => name);
}

/**
 * The id, which opens the point, and the most frequent payload fields.
 * @param {Api.Point[]} points
 * @param {number} fieldsMax
 * @param {(id: string) => void} open
 * @returns {import("./widgets.js").Column<Api.Point>[]}
 */
export function pointColumns(points, fieldsMax, open) {
  /** @type {(name: string) => import("./widgets.js").Column<Api.Point>} */
  const column = (name) => {
    const textOf = (/** @type {Api.Point} */ point) => shortened(asText(member(point.payload, name)), 300);
    const isLong = points.some((point) => textOf(point).length > 24);
    return [name, (point) => h("span", { title: isLong && textOf(point) }, textOf(point)), isLong ? "text" : undefined];
  };
  return [
    ["ID", ({ id }) => button(id, () => open(id), { class: "link id", "aria-label": `Point ${id}` })],
    ...payloadFields(points).slice(0, fieldsMax).map(column),
  ];
}

/**
 * The id is in the body, because a path cannot hold the ids `.` and `..`.
 * @param {import("./api.js").Client} api
 * @param {Api.Collection} collection
 * @param {string} id
 * @returns {Promise<Api.Point>}
 */
export function loadPoint(api, collection, id) {
  return api.send("POST", "/vector", { body: { collection: collection.name, id }, parse: parseVerbatim });
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {Api.Point} point
 * @param {() => void} onSaved
 */
function editPayload({ api }, collection, point, onSaved) {
  let edited = point;
  const shown = () => JSON.stringify(edited.payload ?? {}, null, 2);
  const area = codeArea({ rows: 14, required: true }, shown());
  const submit = async () => {
    const payload = parseField("The payload", area.value);
    if (!isObject(payload)) throw new Error("The payload must be a JSON object");
    // The node keeps a text that the payload does not name.
    const removed = typeof member(edited.payload, "content") === "string" && !("content" in payload) ? { content: null } : {};
    try {
      await api.post("/update", { collection: collection.name, id: point.id, payload: { ...payload, ...removed }, if_version: edited.version });
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== "PRECONDITION_FAILED") throw error;
      edited = await loadPoint(api, collection, point.id);
      area.value = shown();
      onSaved();
      throw new Error("The point has changed meanwhile. This is its new payload: make your edit again.", { cause: error });
    }
    onSaved();
  };
  formDialog({ title: "Edit payload", body: field("Payload", area, "Replaces the whole payload, unless the point has changed meanwhile."), verb: "Save", submit });
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {string} id
 * @param {() => void} onDeleted
 */
function deletePoint({ api, recount }, collection, id, onDeleted) {
  const action = async () => {
    await api.post("/delete", { collection: collection.name, id });
    closeDialogs();
    toast("The point was deleted");
    recount?.();
    onDeleted();
  };
  confirmAction({ title: "Delete this point?", consequence: `Point ${id} is deleted from ${collection.name} for good.`, verb: "Delete point", action });
}

/**
 * @param {string} title
 * @param {HTMLElement} view
 * @param {unknown} value
 */
function section(title, view, value) {
  return h("section", { class: "part" }, h("header", {}, h("h3", {}, title), copyButton(JSON.stringify(value))), view);
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {string} id
 * @param {() => void} onChange
 */
export function openPoint(context, collection, id, onChange) {
  const { api, who, signal } = context;
  const onSaved = () => {
    void view.refresh();
    onChange();
  };
  /** @param {Api.Point} point */
  const render = (point) => {
    const vectors = vectorSpaces(collection).flatMap((space) => {
      const vector = vectorOf(point, space.name);
      return vector ? [{ name: space.name, label: describeSpace(space), vector }] : [];
    });
    const similar = vectors[0] && `${collectionLink(collection.name, "search")}?${new URLSearchParams({ like: id, using: vectors[0].name })}`;
    // Changing or deleting one chunk would fail its document.
    const isChunk = ["parent_id", "chunk_index", "line", "offset"].every((name) => member(point.payload, name) !== undefined);
    return [
      h(
        "div",
        { class: "actions" },
        who.may("R", "search") && similar && h("a", { class: "button", href: similar, onclick: closeDialogs }, "Find similar"),
        isChunk && h("a", { class: "button", href: collectionLink(collection.name, "documents"), onclick: closeDialogs }, "Show documents"),
        !isChunk && who.may("W", "update_vector") && button("Edit payload", () => editPayload(context, collection, point, onSaved)),
        !isChunk && who.may("D", "delete_vector") && button("Delete", () => deletePoint(context, collection, id, onChange), { class: "danger" }),
      ),
      section("Payload", jsonView(point.payload ?? {}), point.payload ?? {}),
      vectors.map(({ label, vector }) =>
        section(`Vector (${label})`, h("pre", { class: "vector", tabindex: 0 }, shortened(JSON.stringify(vector).replaceAll(",", ", "), 20_000)), vector),
      ),
    ];
  };
  const view = live(signal, () => loadPoint(api, collection, id), render);
  openDialog(`Point ${id}`, view.element, "panel");
}
