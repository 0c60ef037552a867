// All tenants by usage, with suspension and acting for one.
import { path } from "./api.js";
import { attempt, confirmAction } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { bytes, count, plural } from "./format.js";
import { field, input, select } from "./forms.js";
import { live } from "./live.js";
import { badge, button, card, emptyState, pageHeader, quotaBar, rowButton, table, tiles } from "./widgets.js";

/** @import {Context} from "./pages.js" */

const ROWS_MAX = 200;
const NO_COST = { total_cpu_us: 0, memory_bytes: 0, disk_bytes: 0 };

/** @typedef {Api.Tenant & Api.Cost} Row */

/** @type {Record<string, (tenant: Row) => number>} */
const ORDERS = {
  Storage: (tenant) => tenant.storage_used_bytes,
  "Share of quota": (tenant) => tenant.storage_used_bytes / (tenant.storage_quota_bytes ?? Infinity) || 0,
  Points: (tenant) => tenant.vectors,
  Collections: (tenant) => tenant.collections,
  "CPU time": (tenant) => tenant.total_cpu_us,
  Memory: (tenant) => tenant.memory_bytes,
  Disk: (tenant) => tenant.disk_bytes,
  "In bucket": (tenant) => tenant.offloaded_bytes,
};

/**
 * The API lists by id, so finding the largest takes all of them.
 * @param {import("./api.js").Client} api
 */
async function loadTenants(api) {
  /** @type {Row[]} */
  const all = [];
  /** @type {string | undefined} */
  let cursor;
  do {
    /** @type {[Api.Tenants, Api.Costs]} */
    const [page, costs] = await Promise.all([api.get("/cluster/tenants", { limit: 1000, cursor }), api.get("/cluster/costs", { limit: 1000, cursor })]);
    const costOf = new Map(costs.tenants.map((cost) => [cost.tenant_id, cost]));
    all.push(...page.tenants.map((tenant) => ({ ...NO_COST, ...costOf.get(tenant.tenant_id), ...tenant })));
    cursor = page.next_cursor;
  } while (cursor);
  return all;
}

/** @param {Api.Tenant} tenant */
function storage({ tenant_id: id, storage_used_bytes: used, storage_quota_bytes: quota }) {
  return quota === null ? bytes(used) : h("span", { class: "gauge" }, `${bytes(used)} of ${bytes(quota)}`, quotaBar(`Storage of ${id}`, used, quota));
}

/**
 * @param {Context} context
 * @param {Api.Tenant} tenant
 * @param {() => unknown} refresh
 */
function tenantActions({ operatorApi: api, who, actFor }, { tenant_id: id, state }, refresh) {
  const change = (/** @type {string} */ verb) => api.post(path`/hub/tenant/${id}/${verb}`).then(refresh);
  const consequence = `All requests of tenant ${id} are rejected until you resume it. Its data is kept.`;
  const suspend = () => confirmAction({ title: "Suspend this tenant?", consequence, verb: "Suspend tenant", action: () => change("suspend") });
  const lifecycle = state === "suspended" ? rowButton("Resume", id, () => attempt(() => change("resume"))) : rowButton("Suspend", id, suspend, "danger");
  return [rowButton("Open", id, () => actFor(id)), who.may("O", "tenant.lifecycle") && lifecycle];
}

/** @param {Context} context */
export function tenantsPage(context) {
  const find = input({ type: "search", placeholder: "Find by ID", "aria-label": "Find by ID" });
  const order = select(Object.keys(ORDERS).map((name) => [name, name]));
  const controls = [find, field("Sort by", order)];
  const list = h("div");
  /** @type {Row[]} */
  let tenants = [];

  function showList() {
    const size = ORDERS[order.value] ?? (() => 0);
    const found = tenants.filter((tenant) => tenant.tenant_id.includes(find.value.trim().toLowerCase())).sort((a, b) => size(b) - size(a));
    const rows = table(found.slice(0, ROWS_MAX), [
      ["Tenant", (tenant) => h("code", {}, tenant.tenant_id)],
      ["State", (tenant) => badge(tenant.state)],
      ["Leader", (tenant) => tenant.leader],
      ["Collections", (tenant) => count(tenant.collections), "number"],
      ["Points", (tenant) => count(tenant.vectors), "number"],
      ["Storage", storage, "number"],
      ["CPU time", (tenant) => `${count(Math.round(tenant.total_cpu_us / 1e6))} s`, "number"],
      ["Memory", (tenant) => bytes(tenant.memory_bytes), "number"],
      ["Disk", (tenant) => bytes(tenant.disk_bytes), "number"],
      ["In bucket", (tenant) => bytes(tenant.offloaded_bytes), "number"],
      ["Actions", (tenant) => tenantActions(context, tenant, view.refresh), "buttons"],
    ]);
    const rest = found.length > ROWS_MAX && h("footer", {}, `The largest ${ROWS_MAX} of ${plural(found.length, "tenant")}. Find the others by ID.`);
    fill(list, found.length > 0 ? [rows, rest] : emptyState("search", "No tenant has such an ID", "Try a shorter text."));
  }
  for (const control of [find, order]) control.addEventListener("input", showList);

  /** @param {Row[]} loaded */
  function render(loaded) {
    tenants = loaded;
    if (tenants.length === 0) return h("div", { class: "card" }, emptyState("tenants", "No tenants yet", "A tenant appears with its first write."));
    showList();
    const sum = (/** @type {"vectors" | "storage_used_bytes" | "offloaded_bytes"} */ name) => tenants.reduce((total, tenant) => total + tenant[name], 0);
    const suspended = tenants.filter((tenant) => tenant.state === "suspended").length;
    return [
      tiles([["Tenants", count(tenants.length)], ["Suspended", count(suspended)], ["Points", count(sum("vectors"))], ["Storage", bytes(sum("storage_used_bytes"))],
        ["In bucket", bytes(sum("offloaded_bytes"))]]),
      card("By usage", list, controls),
    ];
  }

  const view = live(context.signal, () => loadTenants(context.operatorApi), render);
  return [pageHeader("Tenants", "Open a tenant to see its collections, backups and usage.", button("Refresh", view.refresh)), view.element];
}
