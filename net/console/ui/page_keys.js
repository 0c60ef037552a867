// Local API keys: listing, creating, rotating and revoking them.
import { path } from "./api.js";
import { confirmAction, formDialog, openDialog, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { time } from "./format.js";
import { codeArea, field, input, select } from "./forms.js";
import { live } from "./live.js";
import { TenantNames } from "./tenants.js";
import { badge, button, copyButton, createButton, emptyState, pageHeader, rowButton, table, tags, warning } from "./widgets.js";

/** @import {Context} from "./pages.js" */

const DAY = 86_400;

/**
 * @param {string} secret
 * @param {import("./dom.js").Content} [remark]
 */
function showSecret(secret, remark) {
  const footer = h("footer", { class: "actions" }, copyButton(secret), button("Done", () => dialog.close(), { class: "primary" }));
  const body = [warning("Copy the key now. It is not shown again."), h("pre", { class: "secret" }, secret), remark && h("p", {}, remark), footer];
  const dialog = openDialog("Your new key", h("div", { class: "stack" }, body));
}

/**
 * @param {Context} context
 * @param {TenantNames} tenants
 * @param {() => unknown} refresh
 */
function createKey({ api, who, access, actingFor }, tenants, refresh) {
  const name = input({ required: true, maxlength: 128 });
  const permission = select([["READ_ONLY", "Read only"], ["READ_WRITE", "Read and write"], ["ADMIN", "Administer"]]);
  const lifetime = select([["7", "In 7 days"], ["30", "In 30 days"], ["90", "In 90 days"], ["365", "In a year"], ["", "Never"]], "90");
  const collections = codeArea({ rows: 2 });
  const tenant = input({ required: true, placeholder: "Name or ID" });
  const submit = async () => {
    await tenants.loaded;
    const permissions = [permission.value];
    const names = collections.value.split("\n").map((line) => line.trim()).filter(Boolean);
    if (names.length > 0 && permission.value === "ADMIN") throw new Error("A key that is limited to collections can read or write, but not administer");
    /** @type {{api_key: string}} */
    const created = await api.post("/auth/keys", {
      name: name.value,
      permissions,
      expires_in: lifetime.value ? Number(lifetime.value) * DAY : undefined,
      scopes: names.length > 0 ? names.map((collection) => ({ collection, permissions })) : undefined,
      tenant_id: actingFor ?? (tenant.value ? tenants.resolve(tenant.value.trim()) : undefined),
      operator: who.hubIssuesKeys || undefined,
    });
    showSecret(created.api_key);
    void refresh();
  };
  const body = [
    field("Name", name),
    h("div", { class: "row" }, field("Permission", permission), field("Expires", lifetime)),
    field("Collections", collections, "One name per line. Blank allows all."),
    access.has("tenants") && !actingFor && !who.hubIssuesKeys && field("Tenant", tenant, "A new UUID starts a new tenant."),
    who.hubIssuesKeys && warning("This key belongs to no tenant, so it can act for every tenant. HiveHub issues tenants' keys."),
  ];
  formDialog({ title: who.hubIssuesKeys ? "New operator key" : "New API key", body, verb: "Create", submit });
}

/**
 * @param {Context} context
 * @param {Api.Key} key
 * @param {() => unknown} refresh
 */
function keyActions({ api, who }, key, refresh) {
  const own = key.id === who.keyId ? " You are signed in with this key." : "";
  const rotate = async () => {
    /** @type {{new_token: string, grace_until: number}} */
    const rotated = await api.post(path`/auth/keys/${key.id}/rotate`);
    showSecret(rotated.new_token, ["The old key works until ", time(rotated.grace_until), "."]);
    // Without a grace period, another request with one's own key would end the session and take the new key off the screen.
    if (!own) void refresh();
  };
  const revoke = async () => {
    await api.send("DELETE", path`/auth/keys/${key.id}`);
    toast(`${key.name} was revoked`);
    void refresh();
  };
  const askRotate = () =>
    confirmAction({ title: "Rotate this key?", consequence: `${key.name} is replaced, and stops working after a grace period.${own}`, verb: "Rotate key", action: rotate });
  const askRevoke = () =>
    confirmAction({ title: "Revoke this key?", consequence: `${key.name} stops working at once, and so do the keys that it created.${own}`, verb: "Revoke key", action: revoke });
  return [
    who.may("T", "auth.keys.rotate") && key.rotation_status === "active" && rowButton("Rotate", key.name, askRotate),
    who.may("T", "auth.keys.revoke") && rowButton("Revoke", key.name, askRevoke, "danger"),
  ];
}

/** @param {Api.Key} key */
function rights({ permissions, scopes, allowed_functions: functions }) {
  const limits = [scopes && `Collections: ${scopes.map((scope) => scope.collection).join(", ")}`, functions && `Functions: ${functions.join(", ")}`];
  return [tags(permissions), ...limits.map((limit) => limit && h("small", { title: limit }, limit))];
}

/** @param {Context} context */
export function keysPage(context) {
  const { api, who, access, actingFor, signal } = context;
  const seesAll = access.has("tenants") && !actingFor;
  const tenants = new TenantNames(seesAll ? api : undefined);
  const fromHub = who.hubIssuesKeys && Boolean(who.tenant ?? actingFor);
  /** @type {(list: {keys: Api.Key[]}) => HTMLElement} */
  const render = ({ keys }) => {
    if (keys.length === 0 && fromHub) return emptyState("key", "HiveHub issues this tenant's keys", "Create and revoke them there.");
    if (keys.length === 0) return emptyState("key", "No API keys yet", "Create one for each program that uses this database.");
    const rows = table(keys, [
      ["Name", (key) => [h("strong", {}, key.name), h("small", {}, key.id === who.keyId ? `${key.id} (this session)` : key.id)], "text"],
      seesAll && ["Tenant", (key) => (key.tenant_id ? tenants.label(key.tenant_id) : "–")],
      ["Rights", rights],
      ["Status", (key) => badge(key.rotation_status)],
      ["Last used", (key) => time(key.last_used)],
      ["Expires", (key) => time(key.expires_at, "Never")],
      ["Actions", (key) => keyActions(context, key, view.refresh), "buttons"],
    ]);
    return h("div", {}, rows, h("footer", {}, "Each node knows only the uses that it has seen since it started."));
  };
  const view = live(signal, () => tenants.loaded.then(() => api.get("/auth/keys")), render);
  const create = !fromHub && who.may("T", "auth.keys.create") && createButton("New key", () => createKey(context, tenants, view.refresh));
  return [pageHeader("API keys", "Give each program its own key, with only the rights it needs.", create), h("div", { class: "card" }, view.element)];
}
