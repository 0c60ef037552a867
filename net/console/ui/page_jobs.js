// Background work: the tenant's, and for an operator the cluster's.
import { unlessRefused } from "./api.js";
import { confirmAction } from "./dialogs.js";
import { jobTable, tenantJobRow } from "./jobs.js";
import { live, POLL_BUSY, POLL_IDLE } from "./live.js";
import { button, card, emptyState, pageHeader } from "./widgets.js";

/** @import {JobRow} from "./jobs.js" */
/** @import {Context} from "./pages.js" */

/**
 * @param {Context} context
 * @returns {Promise<JobRow[]>}
 */
async function loadTenantJobs(context) {
  const { api } = context;
  /** @type {[{jobs: Api.Job[]}, Api.Indexing | undefined]} */
  const [{ jobs }, indexing] = await Promise.all([api.get("/hub/jobs"), unlessRefused(api.get("/indexing/progress"))]);
  const builds = (indexing?.collections ?? []).filter((one) => one.status !== "completed");
  return [
    ...jobs.map((job) => tenantJobRow(context, job)),
    ...builds.map((one) => ({
      title: "Indexing",
      subject: one.collection_name,
      state: one.status === "indexing" ? "running" : one.status,
      done: one.progress,
      total: 1,
    })),
  ];
}

/**
 * @param {Api.Move} move
 * @param {Api.Node[]} nodes
 * @returns {JobRow}
 */
function moveRow(move, nodes) {
  const nameOf = (/** @type {string} */ id) => nodes.find((node) => node.id === id)?.name ?? `node ${id}`;
  const what = move.tenant_id ?? `Group ${move.shard_id}`;
  return {
    title: move.tenant_id ? "Tenant move" : "Replica move",
    subject: [what, move.from && `from ${nameOf(move.from)}`, move.to && `to ${nameOf(move.to)}`].filter(Boolean).join(" "),
    state: move.state,
    done: move.operations_done,
    total: move.operations_total,
    unit: "entries",
    started: move.started_at,
    problem: move.reason,
  };
}

/**
 * @param {Api.Rebalancing} rebalancing
 * @returns {JobRow}
 */
function rebalancingRow({ status, reason, shards_to_move = 0, shards_moved = 0, tenants_to_move = 0, tenants_moved = 0 }) {
  const [done, total] = [shards_moved + tenants_moved, shards_to_move + tenants_to_move];
  return { title: "Rebalancing", subject: "Replicas and tenants", state: status, done, total, unit: "moves", problem: reason };
}

/**
 * @param {Context} context
 * @returns {Promise<JobRow[]>}
 */
async function loadClusterJobs({ operatorApi: api, who }) {
  /** @type {[{migrations: Api.Move[]}, Api.Rebalancing | undefined, {jobs: Api.ClusterJob[]} | undefined, {nodes: Api.Node[]} | undefined]} */
  const [{ migrations }, rebalancing, backups, members] = await Promise.all([
    api.get("/cluster/migrations"),
    unlessRefused(api.get("/cluster/rebalance/status")),
    unlessRefused(api.get("/cluster/backups")),
    unlessRefused(api.get("/cluster/nodes")),
  ]);
  const backupRows = (backups?.jobs ?? []).map(({ kind, backup_id, state, progress, created_at, error }) => ({
    title: kind === "verify" ? "Cluster backup verification" : `Cluster ${kind}`,
    subject: backup_id,
    state,
    done: progress.tenants_done,
    total: progress.tenants_total,
    unit: "tenants",
    started: created_at,
    problem: error?.message ?? (progress.tenants_missing > 0 ? `Tenants missing: ${progress.tenants_missing}` : undefined),
    cancel: who.may("O", "cluster.backups.cancel") ? () => api.post("/cluster/backups/cancel") : undefined,
  }));
  return [
    ...backupRows,
    ...migrations.map((move) => moveRow(move, members?.nodes ?? [])),
    ...(rebalancing && rebalancing.status !== "idle" ? [rebalancingRow(rebalancing)] : []),
  ];
}

/**
 * @param {Context} context
 * @param {(context: Context) => Promise<JobRow[]>} load
 * @param {string} hint
 * @param {number | false} idlePoll
 */
function jobList(context, load, hint, idlePoll) {
  /** @type {(jobs: JobRow[]) => HTMLElement} */
  const render = (jobs) => (jobs.length > 0 ? jobTable(jobs, view.refresh) : emptyState("jobs", "No recent jobs", hint));
  const view = live(context.signal, () => load(context), render, (jobs) => (jobs.some((job) => job.state === "running") ? POLL_BUSY : idlePoll));
  return view;
}

/** @param {Context} context */
export function jobsPage(context) {
  const { access, who, operatorApi } = context;
  // A tenant's requests count against its quota, so its list is polled only while something runs.
  const own = access.has("tenantJobs") && jobList(context, loadTenantJobs, "Backups, restores and index builds appear here.", false);
  const cluster = access.has("clusterJobs") && jobList(context, loadClusterJobs, "Cluster backups, moves and rebalancing appear here.", POLL_IDLE);
  const refresh = () => Promise.all([own && own.refresh(), cluster && cluster.refresh()]);
  const backUp = () =>
    confirmAction({
      title: "Back up the cluster?",
      consequence: "This backs up all tenants with their keys and users. The oldest cluster backups beyond the retention limit are then deleted.",
      verb: "Start backup",
      action: () => operatorApi.post("/cluster/backups").then(refresh),
    });
  return [
    pageHeader("Jobs", "Running and recent background work.", button("Refresh", refresh)),
    own && card("Data jobs", own.element),
    cluster && card("Cluster jobs", cluster.element, who.may("O", "cluster.backups.create") && button("Back up cluster", backUp)),
  ];
}
