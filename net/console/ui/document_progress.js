// How far a collection's documents are: the upload from this browser, and the node's backlog.
import { path } from "./api.js";
import { fill, h } from "./dom.js";
import { count, plural } from "./format.js";
import { live, POLL_BUSY, POLL_IDLE } from "./live.js";
import { bar, button, card, warning } from "./widgets.js";

/** @import {Uploads} from "./uploads.js" */

const NOTES_MAX = 100;

/** @param {Uploads["report"]} report */
function outcome({ stored, unchanged, existing, rejected, cancelled, skipped }) {
  /** @type {[number, string][]} */
  const others = [[unchanged, "unchanged"], [existing.length, "not replaced"], [rejected.length, "rejected"], [cancelled, "not sent"], [skipped.length, "skipped"]];
  return [`${plural(stored, "file")} stored`, ...others.filter(([number]) => number > 0).map(([number, word]) => `${count(number)} ${word}`)].join(", ");
}

/** @param {Uploads["report"]} report */
function notes({ existing, rejected, warnings, skipped }) {
  // The node's refusal of a file begins with its name, which the note shows already.
  /** @type {(name: string, message: string, tone: string) => HTMLElement} */
  const note = (name, message, tone) => h("li", { class: tone }, h("strong", {}, name), " ", h("span", {}, message.replace(`'${name}': `, "")));
  const shown = [
    ...rejected.slice(0, NOTES_MAX).map(({ file, message }) => note(file.path, message, "bad")),
    ...existing.slice(0, NOTES_MAX).map((file) => note(file.path, "A document with this path has other content", "warn")),
    ...warnings.slice(0, NOTES_MAX).map(({ file, message }) => note(file.path, message, "warn")),
    ...skipped.slice(0, NOTES_MAX).map((name) => note(name, "Skipped: not a document format", "")),
  ].slice(0, NOTES_MAX);
  const more = rejected.length + existing.length + warnings.length + skipped.length - shown.length;
  return [...shown, more > 0 && h("li", { class: "muted" }, `And ${count(more)} more`)];
}

/**
 * @param {Uploads} uploads
 * @param {AbortSignal} signal
 */
export function uploadProgress(uploads, signal) {
  // The buttons are not drawn again, or a click would be lost between two files.
  const stop = button("Stop", () => uploads.stop());
  const retry = button("Retry rejected files", () => uploads.add(uploads.report.rejected.map(({ file }) => file)));
  const replace = button("Replace documents", () => uploads.replaceExisting());
  const status = h("p", { role: "status" });
  const gauge = h("div", { class: "stack" });
  const list = h("ul", { class: "notes", tabindex: 0, "aria-label": "Notes on files" });
  const element = card("Upload", h("div", { class: "progress" }, status, gauge, list), [stop, replace, retry]);
  const show = () => {
    const { report, isBusy, waitReason } = uploads;
    element.hidden = report.total + report.skipped.length === 0;
    stop.hidden = !isBusy;
    replace.hidden = isBusy || report.existing.length === 0;
    retry.hidden = isBusy || report.rejected.length === 0;
    fill(status, isBusy ? `${count(report.done)} of ${plural(report.total, "file")} sent. Keep this browser tab open.` : outcome(report));
    fill(gauge, isBusy && bar("Upload", report.done / report.total, "progressbar"), waitReason && warning(waitReason));
    fill(list, notes(report));
  };
  uploads.addEventListener("change", show, { signal });
  show();
  return element;
}

/** @param {Api.Backlog & {total: number}} backlog */
function backlogState({ documents, chunks, failed, stalled, total }) {
  const failures = failed > 0 && warning(`${plural(failed, "document")} failed. Choose the status Failed to see why.`);
  if (chunks === 0) return failures;
  const left = h("p", { role: "status" }, `${plural(chunks, "chunk")} of ${plural(documents, "document")} left. The node continues if you leave.`);
  const gauge = bar("Embedding", 1 - chunks / total, "progressbar", stalled && "warn");
  return [card("Embedding", h("div", { class: "progress" }, left, gauge, stalled && warning(`Stalled: ${stalled}`))), failures];
}

/**
 * The node tells only what is left. The whole is what the uploads have queued, or else the most that was seen waiting.
 * @param {import("./pages.js").Context} context
 * @param {Api.Collection} collection
 * @param {Uploads} uploads
 * @param {() => void} onDrained
 */
export function backlogProgress({ api, signal }, collection, uploads, onDrained) {
  let total = 0;
  const load = async () => {
    const { isBusy, chunksQueued } = uploads;
    /** @type {Api.Backlog} */
    const backlog = await api.get(path`/collections/${collection.name}/backlog`);
    total = Math.max(total, chunksQueued, backlog.chunks);
    if (total > 0 && backlog.chunks === 0 && !isBusy) {
      total = 0;
      uploads.chunksQueued = Math.max(0, uploads.chunksQueued - chunksQueued);
      onDrained();
    }
    return { ...backlog, total };
  };
  const view = live(signal, load, backlogState, ({ chunks }) => (chunks > 0 || uploads.isBusy ? POLL_BUSY : POLL_IDLE));
  view.element.classList.add("backlog");
  return view;
}
