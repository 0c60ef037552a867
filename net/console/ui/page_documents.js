// A collection's documents: adding files, their progress, and the list.
import { path } from "./api.js";
import { collectionLink } from "./collection.js";
import { attempt, confirmAction, openDialog, toast } from "./dialogs.js";
import { FORMATS } from "./document_files.js";
import { backlogProgress, uploadProgress } from "./document_progress.js";
import { h } from "./dom.js";
import { count, shortened } from "./format.js";
import { field, form, input, select, submitButton } from "./forms.js";
import { icon } from "./icons.js";
import { live, POLL_BUSY, POLL_IDLE } from "./live.js";
import { dropZone } from "./picked_files.js";
import { uploadsOf } from "./uploads.js";
import { badge, button, card, emptyState, jsonView, rowButton, table } from "./widgets.js";

/** @import {Context} from "./pages.js" */

const PAGE_SIZE = 25;
const SHOWN_CHARACTERS_MAX = 200_000;

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {string} id
 */
function openDocument({ api, signal }, collection, id) {
  /** @param {Api.Document} found */
  const render = ({ metadata = {}, text = "" }) => [
    Object.keys(metadata).length > 0 && jsonView(metadata),
    h("p", { class: "prose" }, shortened(text, SHOWN_CHARACTERS_MAX)),
    text.length > SHOWN_CHARACTERS_MAX && h("small", {}, `The first ${count(SHOWN_CHARACTERS_MAX)} of ${count(text.length)} characters.`),
  ];
  openDialog(id, live(signal, async () => api.get(path`/collections/${collection.name}/documents/${id}`), render).element, "panel");
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {string} id
 * @param {() => void} onDeleted
 */
function deleteDocument({ api }, collection, id, onDeleted) {
  const action = async () => {
    await api.send("DELETE", path`/collections/${collection.name}/documents/${id}`);
    toast("The document was deleted");
    onDeleted();
  };
  const consequence = `${id} and its chunks are deleted from ${collection.name} for good.`;
  confirmAction({ title: "Delete this document?", consequence, verb: "Delete document", action });
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 * @param {() => boolean} isUploading
 * @param {() => void} onDeleted
 */
function documentList(context, collection, isUploading, onDeleted) {
  const { api, who, signal } = context;
  const status = select([["", "All"], ["ready", "Ready"], ["pending", "Pending"], ["failed", "Failed"]]);
  /** @type {string[]} the cursors that led to the page on screen */
  let cursors = [];
  /** @type {(next: string[]) => Promise<void>} */
  const turnTo = (next) => {
    cursors = next;
    return view.refresh();
  };
  status.addEventListener("change", () => turnTo([]));

  /** @param {Api.Document} one */
  const name = ({ id, status: state, error, searchable }) => [
    who.may("R", "get_vector") ? button(id, () => openDocument(context, collection, id), { class: "link" }) : id,
    error && h("small", { class: "fault" }, error),
    state !== "ready" && searchable && h("small", {}, "Searches see the earlier version"),
  ];

  /** @param {Api.Documents} page */
  function render({ documents, next_cursor: cursor }) {
    const current = cursors;
    const isOnlyPage = current.length === 0 && !cursor;
    if (documents.length === 0 && isOnlyPage)
      return status.value
        ? emptyState("search", `No document is ${status.value}`, "Choose another status.")
        : emptyState("audit", "No documents yet", "A document is a file or a long text, which the node cuts into passages to search.");
    const rows = table(documents, [
      ["Document", name],
      ["Status", (one) => badge(one.status)],
      ["Chunks", (one) => count(one.chunks), "number"],
      who.may("D", "delete_vector") && ["Actions", ({ id }) => rowButton("Delete", id, () => deleteDocument(context, collection, id, onDeleted), "danger"), "buttons"],
    ]);
    const pager = h(
      "footer",
      {},
      h("span", { role: "status" }, `Page ${count(current.length + 1)}`),
      button("Previous", () => turnTo(current.slice(0, -1)), { disabled: current.length === 0 }),
      button("Next", () => turnTo([...current, cursor ?? ""]), { disabled: !cursor }),
    );
    return h("div", { class: "documents" }, rows, !isOnlyPage && pager);
  }

  const load = () => api.get(path`/collections/${collection.name}/documents`, { limit: PAGE_SIZE, cursor: cursors.at(-1), status: status.value || undefined });
  /** @param {Api.Documents} page */
  const pollAfter = ({ documents }) => (isUploading() || documents.some((one) => one.status === "pending") ? POLL_BUSY : POLL_IDLE);
  const view = live(signal, load, render, pollAfter);
  return { element: card("Documents", view.element, field("Status", status)), refresh: view.refresh };
}

/** @param {Api.Collection} collection */
function askForm(collection) {
  const label = "Search these documents";
  const text = input({ type: "search", required: true, placeholder: label, "aria-label": label });
  const ask = () => (location.hash = `${collectionLink(collection.name, "search")}?${new URLSearchParams({ text: text.value })}`);
  return form("inline", ask, [text, submitButton([icon("search"), "Search"])]);
}

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 */
export function documentsPage(context, collection) {
  const { who, signal, recount, sessionSignal } = context;
  const uploads = uploadsOf(context, collection);
  const refreshDocuments = () => {
    void list.refresh();
    recount?.();
  };
  const refresh = () => {
    void backlog.refresh();
    refreshDocuments();
  };
  const list = documentList(context, collection, () => uploads.isBusy, refresh);
  const backlog = backlogProgress(context, collection, uploads, refreshDocuments);
  uploads.addEventListener("idle", refresh, { signal });

  /** @param {Promise<import("./picked_files.js").PickedFile[]>} picked */
  const upload = async (picked) => {
    const files = await picked;
    if (sessionSignal.aborted) return;
    if (files.length === 0) toast("There are no files to upload");
    else uploads.add(files);
  };
  const hint = `${FORMATS}. A file's path is its document's ID.`;
  return [
    who.may("W", "insert_text") && dropZone(signal, hint, (picked) => attempt(() => upload(picked))),
    uploadProgress(uploads, signal),
    backlog.element,
    who.may("R", "search") && who.may("R", "search_semantic") && askForm(collection),
    list.element,
  ];
}
