// Background work of every kind, in one table.
import { path } from "./api.js";
import { confirmAction } from "./dialogs.js";
import { h } from "./dom.js";
import { count, sentenceCase, time } from "./format.js";
import { badge, bar, rowButton, table } from "./widgets.js";

/**
 * @typedef {object} JobRow
 * @property {string} title
 * @property {string} subject
 * @property {string} state
 * @property {number} [done]
 * @property {number} [total]
 * @property {string} [unit]
 * @property {string} [started]
 * @property {string} [problem]
 * @property {() => Promise<unknown>} [cancel]
 */

/**
 * @param {import("./pages.js").Context} context
 * @param {Api.Job} job a tenant's backup or restore
 * @returns {JobRow}
 */
export function tenantJobRow({ api, who }, job) {
  const trial = job.restore_result?.graph;
  const skipped = (job.restore_result?.collections_skipped ?? []).filter((name) => !trial || name !== ":graph");
  const problems = [job.error?.message, ...(job.restore_result?.errors ?? []), skipped.length > 0 && `Skipped, because they exist: ${skipped.join(", ")}`];
  if (trial) problems.push(trial.error ?? "The graph was verified, but not restored");
  return {
    title: sentenceCase(job.kind),
    subject: (job.restore_result?.collections_restored ?? job.collections).join(", "),
    state: job.state,
    done: job.progress.points_done,
    total: job.progress.points_total,
    unit: "points",
    started: job.created_at,
    problem: problems.filter(Boolean).join(". "),
    cancel: who.may("C", "backup.cancel") ? () => api.send("DELETE", path`/hub/jobs/${job.id}`) : undefined,
  };
}

/** @param {JobRow} job */
function progress({ title, state, done = 0, total, unit }) {
  if (!total) return h("span", { class: "muted" }, "–");
  const label = `Progress of ${title}`;
  if (state === "completed") return h("span", { class: "gauge" }, bar(label, 1, "progressbar", "good"), "100%");
  const amount = unit ? `${count(done)} of ${count(total)} ${unit}` : `${Math.floor((100 * done) / total)}%`;
  return h("span", { class: "gauge" }, bar(label, done / total, "progressbar"), amount);
}

/**
 * Running jobs come first, then the newest.
 * @param {JobRow[]} jobs
 * @param {() => unknown} refresh
 */
export function jobTable(jobs, refresh) {
  /** @param {JobRow} job */
  const cancelButton = ({ title, state, cancel }) => {
    if (state !== "running" || !cancel) return undefined;
    const action = () => cancel().then(refresh);
    return rowButton("Stop", title, () => confirmAction({ title: "Stop this job?", consequence: "A stopped job cannot be resumed.", verb: "Stop job", action }), "danger");
  };
  const rank = (/** @type {JobRow} */ job) => `${Number(job.state === "running")} ${job.started ?? ""}`;
  return table(jobs.toSorted((a, b) => rank(b).localeCompare(rank(a))), [
    ["Job", (job) => [h("strong", {}, job.title), h("small", {}, job.subject), job.problem && h("small", { class: "fault" }, job.problem)], "text"],
    ["State", (job) => badge(job.state)],
    ["Progress", progress],
    ["Started", (job) => time(job.started)],
    ["Actions", cancelButton, "buttons"],
  ]);
}
