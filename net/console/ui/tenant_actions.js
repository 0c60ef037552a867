// What an operator does to a tenant: creating, renaming, limiting, suspending and resuming it.
import { path } from "./api.js";
import { attempt, confirmAction, formDialog } from "./dialogs.js";
import { h } from "./dom.js";
import { field, input } from "./forms.js";
import { nameOrId } from "./tenants.js";

/** @import {Client} from "./api.js" */

const MIB = 2 ** 20;

/** @type {{name: string, label: string, inForce: (quota: Api.Quota) => number | null | undefined, unit?: number}[]} */
const LIMITS = [
  { name: "vector_count", label: "Points", inForce: (quota) => quota.vectors.limit },
  { name: "storage_bytes", label: "Storage, MiB", inForce: (quota) => quota.storage.limit, unit: MIB },
  { name: "collection_count", label: "Collections", inForce: (quota) => quota.collections.limit },
  { name: "requests_per_month", label: "Requests per month", inForce: (quota) => quota.monthly.limit },
  { name: "requests_per_day", label: "Requests per day", inForce: (quota) => quota.rate_limits.requests_per_day },
  { name: "requests_per_hour", label: "Requests per hour", inForce: (quota) => quota.rate_limits.requests_per_hour },
  { name: "requests_per_minute", label: "Requests per minute", inForce: (quota) => quota.rate_limits.requests_per_minute },
  { name: "node_count", label: "Graph nodes", inForce: (quota) => quota.graph?.nodes.limit },
  { name: "relationship_count", label: "Graph relationships", inForce: (quota) => quota.graph?.relationships.limit },
  { name: "graph_storage_bytes", label: "Graph storage, MiB", inForce: (quota) => quota.graph?.storage.limit, unit: MIB },
];

/**
 * Only what the user changes is sent, so that the other limits keep following the plan or the defaults.
 * @param {Api.Quota} [quota] fills the fields
 */
function limitFields(quota) {
  const controls = LIMITS.map(({ name, label, inForce, unit = 1 }) => {
    const limit = (quota && inForce(quota)) ?? null;
    const shown = limit === null ? "" : String(Number((Number(JSON.stringify(limit)) / unit).toPrecision(unit === 1 ? 20 : 9)));
    const control = input({ type: "number", min: 0, step: unit === 1 ? 1 : "any", value: shown, placeholder: "Default" });
    return { name, label, unit, control };
  });
  const changes = () =>
    controls
      .filter(({ control }) => control.value !== control.defaultValue)
      .map(({ name, unit, control }) => /** @type {const} */ ([name, control.value === "" ? null : Math.round(control.valueAsNumber * unit)]));
  const body = [
    h("div", { class: "pairs" }, controls.map(({ label, control }) => field(label, control))),
    h("small", {}, "A blank limit follows the tenant's plan, or else the node's default."),
  ];
  return { body, changes };
}

/** @param {string | null} [value] */
function nameInput(value) {
  return input({ required: true, maxlength: 128, value: value ?? undefined });
}

/** @param {Client} api */
export function createTenant(api) {
  const name = nameInput();
  const limits = limitFields();
  const submit = async () => {
    const given = limits.changes();
    /** @type {Api.Tenant} */
    const created = await api.post("/cluster/tenants", { name: name.value.trim(), limits: given.length > 0 ? Object.fromEntries(given) : undefined });
    location.hash = path`#/tenants/${created.tenant_id}`;
  };
  formDialog({ title: "New tenant", body: [field("Name", name), ...limits.body], verb: "Create", submit });
}

/**
 * @param {Client} api
 * @param {Api.Tenant} tenant
 * @param {() => unknown} refresh
 */
export function renameTenant(api, tenant, refresh) {
  const name = nameInput(tenant.name);
  const submit = () => api.send("PATCH", path`/cluster/tenants/${tenant.tenant_id}`, { body: { name: name.value.trim() } }).then(refresh);
  formDialog({ title: "Rename this tenant", body: field("Name", name), verb: "Rename tenant", submit });
}

/**
 * @param {Client} api
 * @param {Api.TenantWithQuota} tenant
 * @param {() => unknown} refresh
 */
export function changeLimits(api, tenant, refresh) {
  const { body, changes } = limitFields(tenant.quota);
  const submit = async () => {
    const changed = changes();
    if (changed.length === 0) return;
    await api.send("PUT", path`/hub/tenant/${tenant.tenant_id}/quota`, { body: { limits: Object.fromEntries(changed) } });
    await refresh();
  };
  formDialog({ title: `Limits of ${nameOrId(tenant)}`, body, verb: "Save", submit });
}

/**
 * Suspend or Resume, whichever the tenant's state allows.
 * @param {Client} api
 * @param {Api.Tenant} tenant
 * @param {() => unknown} refresh
 * @returns {{verb: string, action: () => unknown, tone: "danger" | ""}}
 */
export function suspension(api, tenant, refresh) {
  const change = (/** @type {string} */ verb) => api.post(path`/hub/tenant/${tenant.tenant_id}/${verb}`).then(refresh);
  if (tenant.state === "suspended") return { verb: "Resume", action: () => attempt(() => change("resume")), tone: "" };
  const consequence = `All requests of tenant ${nameOrId(tenant)} are rejected until you resume it. Its data is kept.`;
  const action = () => confirmAction({ title: "Suspend this tenant?", consequence, verb: "Suspend tenant", action: () => change("suspend") });
  return { verb: "Suspend", action, tone: "danger" };
}
