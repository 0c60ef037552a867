// The tenant's backups: creating, restoring, verifying, downloading and deleting them.
import { path, unlessRefused } from "./api.js";
import { attempt, confirmAction, formDialog, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { bytes, count, plural, time } from "./format.js";
import { field, input, select } from "./forms.js";
import { jobTable, tenantJobRow } from "./jobs.js";
import { live, POLL_BUSY } from "./live.js";
import { badge, card, createButton, emptyState, pageHeader, rowButton, table, warning } from "./widgets.js";

/** @import {Client} from "./api.js" */
/** @import {Context} from "./pages.js" */

const AS_JOB = { Prefer: "respond-async" };
const RECENT_JOBS = 5;
const GRAPH = ":graph";

/** @param {string} name of a collection in a backup */
const label = (name) => (name === GRAPH ? "the graph" : name);

/** @param {Api.Backup} backup */
function contents({ collections }) {
  const hasGraph = collections.includes(GRAPH);
  return plural(collections.length - Number(hasGraph), "collection") + (hasGraph ? " and the graph" : "");
}

/** @param {Client} api */
async function loadBackups(api) {
  // The jobs come first: if none is running, the list that follows has their results.
  /** @type {{jobs: Api.Job[]} | undefined} */
  const recent = await unlessRefused(api.get("/hub/jobs"));
  /** @type {[{backups: Api.Backup[]}, {schedule: Api.Schedule | null} | undefined]} */
  const [{ backups }, plan] = await Promise.all([api.get("/hub/backups"), unlessRefused(api.get("/hub/backups/schedule"))]);
  const jobs = (recent?.jobs ?? []).toSorted((a, b) => b.created_at.localeCompare(a.created_at));
  return { backups, schedule: plan?.schedule, jobs: jobs.filter((job, index) => job.state === "running" || index < RECENT_JOBS) };
}

/**
 * @param {Client} api
 * @param {() => unknown} refresh
 */
function createBackup(api, refresh) {
  const name = input({ required: true });
  const kind = select([["native", "Full, native format"], ["incremental", "Incremental, native format"], ["json", "Full, JSON"]]);
  const submit = async () => {
    const body = { name: name.value, format: kind.value === "json" ? "json" : "native", mode: kind.value === "incremental" ? "incremental" : "full" };
    await api.send("POST", "/hub/backups", { body, headers: AS_JOB });
    await refresh();
  };
  const body = [field("Name", name), field("Kind", kind, "It covers all collections. Beyond the retention limit, the oldest backup is deleted, unless it is the last one of a collection.")];
  formDialog({ title: "New backup", body, verb: "Back up", submit });
}

/**
 * @param {Client} api
 * @param {Api.Backup} backup
 * @param {() => unknown} refresh
 */
function restoreBackup(api, backup, refresh) {
  const which = select([["", "All"], ...backup.collections.map((name) => /** @type {[string, string]} */ ([name, label(name)]))]);
  const existing = select([["skip", "Keep them, and restore only the missing ones"], ["suffix", "Keep them, and restore under new names"], ["overwrite", "Overwrite them"]]);
  const suffix = input({ required: true, value: "_restored" });
  const suffixField = field("Suffix of the new names", suffix, backup.collections.includes(GRAPH) && "The graph cannot have another name, so it is only verified.");
  const showSuffix = () => (suffixField.hidden = suffix.disabled = existing.value !== "suffix");
  existing.addEventListener("change", showSuffix);
  showSuffix();
  const chosen = () => (which.value ? [which.value] : backup.collections);
  /** @param {object} options */
  const restore = async (options) => {
    await api.send("POST", "/hub/backups/restore", { body: { backup_id: backup.id, collections: chosen(), ...options }, headers: AS_JOB });
    await refresh();
  };
  const submit = () => {
    if (existing.value !== "overwrite") return restore(existing.value === "suffix" ? { target_suffix: suffix.value } : {});
    const consequence = `Everything written to these collections since the backup is lost: ${chosen().map(label).join(", ")}.`;
    return confirmAction({ title: "Overwrite the collections?", consequence, verb: "Overwrite", action: () => restore({ overwrite: true }) });
  };
  const body = [h("p", {}, `${backup.name} holds ${backup.collections.map(label).join(", ")}.`), field("What to restore", which), field("Existing collections", existing), suffixField];
  formDialog({ title: "Restore a backup", body, verb: "Restore", submit });
}

/**
 * @param {Context} context
 * @param {Api.Backup} backup
 * @param {() => unknown} refresh
 */
function backupActions({ api, who }, backup, refresh) {
  const route = path`/hub/backups/${backup.id}`;
  const verify = async () => {
    toast(`Verifying ${backup.name}…`);
    /** @type {{verified: boolean}} */
    const { verified } = await api.post(`${route}/verify`).finally(refresh);
    if (!verified) throw new Error(`${backup.name} is damaged: its checksums do not match`);
    toast(`${backup.name} is intact`);
  };
  const download = async () => {
    toast(`Downloading ${backup.name}…`);
    const file = URL.createObjectURL(await (await api.fetch("GET", `${route}/download`, { outlivesPage: true })).blob());
    h("a", { href: file, download: backup.id + (backup.format === "native" ? ".wgb" : ".backup.gz") }).click();
    setTimeout(() => URL.revokeObjectURL(file), 60_000);
  };
  const remove = () =>
    confirmAction({
      title: "Delete this backup?",
      consequence: `${backup.name} and its copies are deleted for good.`,
      verb: "Delete backup",
      action: () => api.send("DELETE", route).then(refresh),
    });
  const usable = backup.status === "active";
  return [
    usable && who.may("C", "backup.restore") && rowButton("Restore", backup.name, () => restoreBackup(api, backup, refresh)),
    usable && who.may("R", "backup.verify") && rowButton("Verify", backup.name, () => attempt(verify)),
    usable && who.may("R", "backup.download") && rowButton("Download", backup.name, () => attempt(download)),
    backup.status !== "creating" && who.may("T", "backup.delete") && rowButton("Delete", backup.name, remove, "danger"),
  ];
}

/** @param {Api.Schedule} schedule */
function describeSchedule({ daily_at: at, every_hours: hours, next_at: next }) {
  return h("span", {}, at ? `Daily at ${at} UTC` : `Every ${plural(hours ?? 0, "hour")}`, ", next at ", time(next));
}

/** @param {Context} context */
export function backupsPage(context) {
  const { api, who, signal } = context;
  /** @type {(data: Awaited<ReturnType<typeof loadBackups>>) => import("./dom.js").Content} */
  const render = ({ backups, schedule, jobs }) => {
    const list = table(backups, [
      ["Name", (one) => [h("strong", {}, one.name), h("small", {}, `${one.kind}, ${one.format} · ${contents(one)}`)], "text"],
      ["Status", (one) => badge(one.status)],
      ["Created", (one) => time(one.created_at)],
      ["Points", (one) => count(one.vector_count), "number"],
      ["Size", (one) => bytes(one.size_bytes), "number"],
      ["Actions", (one) => backupActions(context, one, view.refresh), "buttons"],
    ]);
    const none = emptyState("backups", "No backups yet", "A backup is taken online, without stopping reads or writes.");
    return [
      schedule?.last?.error && warning(`The last scheduled backup failed: ${schedule.last.error.message}`),
      card("Stored backups", backups.length > 0 ? list : none, schedule ? describeSchedule(schedule) : schedule === null && "No schedule"),
      jobs.length > 0 && card("Recent jobs", jobTable(jobs.map((job) => tenantJobRow(context, job)), view.refresh)),
    ];
  };
  const view = live(signal, () => loadBackups(api), render, ({ jobs, backups }) =>
    (jobs.some((job) => job.state === "running") || backups.some((one) => one.status === "creating")) && POLL_BUSY,
  );
  const create = who.may("W", "backup.create") && createButton("New backup", () => createBackup(api, view.refresh));
  return [pageHeader("Backups", "Consistent copies of your collections.", create), view.element];
}
