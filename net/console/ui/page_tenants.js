// All tenants by usage.
import { path } from "./api.js";
import { fill, h } from "./dom.js";
import { bytes, count, duration, plural } from "./format.js";
import { field, input, select } from "./forms.js";
import { live } from "./live.js";
import { tenantPage } from "./page_tenant.js";
import { createTenant, suspension } from "./tenant_actions.js";
import { allTenants, nameOrId } from "./tenants.js";
import { badge, button, card, createButton, emptyState, pageHeader, quotaBar, rowButton, table, tiles } from "./widgets.js";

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
 * @returns {Promise<Row[]>}
 */
async function loadTenants(api) {
  /** @type {[Api.Tenant[], Api.Cost[]]} */
  const [tenants, costs] = await Promise.all([allTenants(api, "/cluster/tenants"), allTenants(api, "/cluster/costs")]);
  const costOf = new Map(costs.map((cost) => [cost.tenant_id, cost]));
  return tenants.map((tenant) => ({ ...NO_COST, ...costOf.get(tenant.tenant_id), ...tenant }));
}

/** @param {Api.Tenant} tenant */
function link(tenant) {
  const title = nameOrId(tenant);
  return [h("a", { class: "name whole-row", href: path`#/tenants/${tenant.tenant_id}`, title }, title), tenant.name && h("small", {}, tenant.tenant_id)];
}

/** @param {Api.Tenant} tenant */
function storage(tenant) {
  const { storage_used_bytes: used, storage_quota_bytes: quota } = tenant;
  const share = quota !== null && h("small", {}, h("span", { class: "gauge short" }, quotaBar(`Storage of ${nameOrId(tenant)}`, used, quota), `of ${bytes(quota)}`));
  return [bytes(used), share];
}

/**
 * @param {Context} context
 * @param {Api.Tenant} tenant
 * @param {() => unknown} refresh
 */
function tenantActions({ operatorApi: api, who, actFor }, tenant, refresh) {
  const { verb, action, tone } = suspension(api, tenant, refresh);
  const name = nameOrId(tenant);
  return [rowButton("Open", name, () => actFor(tenant.tenant_id)), who.may("O", "tenant.lifecycle") && rowButton(verb, name, action, tone)];
}

/** @param {Context} context */
export function tenantsPage(context) {
  const { operatorApi: api, who, segments: [chosen], signal } = context;
  if (chosen) return tenantPage(context, chosen);
  const find = input({ type: "search", placeholder: "Find by name or ID", "aria-label": "Find by name or ID" });
  const order = select(Object.keys(ORDERS).map((name) => [name, name]));
  const controls = [find, field("Sort by", order)];
  const list = h("div");
  /** @type {Row[]} */
  let tenants = [];

  function showList() {
    const size = ORDERS[order.value] ?? (() => 0);
    const wanted = find.value.trim().toLowerCase();
    const found = tenants.filter(({ tenant_id: id, name }) => id.includes(wanted) || name?.toLowerCase().includes(wanted)).sort((a, b) => size(b) - size(a));
    const rows = table(found.slice(0, ROWS_MAX), [
      ["Tenant", link, "text"],
      ["State", (tenant) => [badge(tenant.state), tenant.leader && h("small", {}, `Leader ${tenant.leader}`)]],
      ["Points", (tenant) => [count(tenant.vectors), h("small", {}, plural(tenant.collections, "collection"))], "number"],
      ["Storage", storage, "number"],
      ["CPU time", (tenant) => duration(tenant.total_cpu_us), "number"],
      ["Memory", (tenant) => bytes(tenant.memory_bytes), "number"],
      ["Disk", ({ disk_bytes: disk, offloaded_bytes: bucket }) => [bytes(disk), bucket > 0 && h("small", {}, `${bytes(bucket)} in bucket`)], "number"],
      ["Actions", (tenant) => tenantActions(context, tenant, view.refresh), "buttons"],
    ]);
    const rest = found.length > ROWS_MAX && h("footer", {}, `The largest ${ROWS_MAX} of ${plural(found.length, "tenant")}. Find the others by name or ID.`);
    fill(list, found.length > 0 ? [rows, rest] : emptyState("search", "No tenant has such a name or ID", "Try a shorter text."));
  }
  for (const control of [find, order]) control.addEventListener("input", showList);

  const create = who.ownsTenants && who.may("O", "tenant.create") && createButton("New tenant", () => createTenant(api));

  /** @param {Row[]} loaded */
  function render(loaded) {
    tenants = loaded;
    const hint = create ? "Create one, open it, and issue its keys." : "A tenant appears with its first write.";
    if (tenants.length === 0) return h("div", { class: "card" }, emptyState("tenants", "No tenants yet", hint));
    showList();
    const sum = (/** @type {"vectors" | "storage_used_bytes" | "offloaded_bytes"} */ name) => tenants.reduce((total, tenant) => total + tenant[name], 0);
    const suspended = tenants.filter((tenant) => tenant.state === "suspended").length;
    return [
      tiles([["Tenants", count(tenants.length)], ["Suspended", count(suspended)], ["Points", count(sum("vectors"))], ["Storage", bytes(sum("storage_used_bytes"))],
        ["In bucket", bytes(sum("offloaded_bytes"))]]),
      card("By usage", list, controls),
    ];
  }

  const view = live(signal, () => loadTenants(api), render);
  return [pageHeader("Tenants", "Choose a tenant for its limits and usage, or open it to act for it.", button("Refresh", view.refresh), create), view.element];
}
