// The audit log, newest first.
import { openDialog } from "./dialogs.js";
import { h } from "./dom.js";
import { plural, time } from "./format.js";
import { checkbox, field, form, input, submitButton } from "./forms.js";
import { live } from "./live.js";
import { TenantNames } from "./tenants.js";
import { button, emptyState, jsonView, pageHeader, table, warning } from "./widgets.js";

const PAGE_SIZE = 50;
const REQUESTS_PER_PAGE_MAX = 10;
const SHOWN_OF_ACTOR_ID = 12;

/**
 * The API cannot leave out public requests, so a page without them may take several.
 * @param {import("./api.js").Client} api
 * @param {Record<string, string | undefined>} query
 * @param {boolean} withPublic
 * @param {string | undefined} cursor
 */
async function loadEntries(api, query, withPublic, cursor) {
  /** @type {Api.AuditEntry[]} */
  const entries = [];
  let [complete, requests] = [true, 0];
  do {
    /** @type {Api.Audit} */
    const page = await api.get("/auth/audit", { ...query, limit: PAGE_SIZE, cursor });
    entries.push(...page.entries.filter((entry) => withPublic || entry.event !== "OPEN_PROBE"));
    complete &&= page.complete !== false;
    cursor = page.next_cursor;
  } while (cursor && entries.length < PAGE_SIZE / 2 && ++requests < REQUESTS_PER_PAGE_MAX);
  return { entries, complete, next: cursor };
}

/** @param {Api.AuditEntry} entry */
function outcome({ status, result }) {
  return h("span", { class: `badge ${status >= 500 ? "bad" : status >= 400 || !status ? "warn" : "good"}` }, [status, result].filter(Boolean).join(" "));
}

/**
 * An operator's change of a tenant has a name of its own. Other actions are only a class, such as `write`.
 * @param {Api.AuditEntry} entry
 */
function actionOf(entry) {
  return entry.action.includes(".") ? entry.action : entry.function || entry.event;
}

/**
 * The node matches whole ids, and the column shows a kind and the start of an id.
 * @param {string | undefined} text
 * @param {Set<string>} shownIds
 */
function wholeActor(text, shownIds) {
  const last = text?.split(/\s+/).at(-1);
  const [found, another] = [...shownIds].filter((id) => id.slice(0, SHOWN_OF_ACTOR_ID) === last);
  if (another) throw new Error(`"${last}" fits several actors; enter the whole ID`);
  return found ?? text;
}

/** @param {import("./pages.js").Context} context */
export function auditPage({ api, access, actingFor, signal }) {
  const seesAll = access.has("tenants") && !actingFor;
  const tenants = new TenantNames(seesAll ? api : undefined);
  /** @type {Set<string>} */
  const actorIds = new Set();
  const action = input({ placeholder: "delete" });
  const actor = input({ placeholder: "Key ID or kind" });
  const tenant = input({ placeholder: "Name or ID" });
  const [from, to] = [input({ type: "datetime-local" }), input({ type: "datetime-local" })];
  const withPublic = input();
  const utc = (/** @type {HTMLInputElement} */ control) => (control.value ? new Date(control.value).toISOString() : undefined);
  const typed = (/** @type {HTMLInputElement} */ control) => control.value.trim() || undefined;
  /** @type {Record<string, string | undefined>} */
  let query = {};
  /** @type {(string | undefined)[]} of the pages after the first, up to the one on screen */
  let cursors = [];

  /** @param {typeof cursors} next */
  const turnTo = (next) => {
    cursors = next;
    return view.refresh();
  };

  /** @type {(page: Awaited<ReturnType<typeof loadEntries>>) => import("./dom.js").Content} */
  const render = ({ entries, complete, next }) => {
    const current = cursors;
    for (const { actor: { id } } of entries) actorIds.add(id);
    const rows = table(entries, [
      ["Time", (entry) => button(time(entry.at), () => openDialog("Audit record", jsonView(entry), "panel"), { class: "link" })],
      ["Actor", ({ actor: { kind, id } }) => h("span", { title: id }, kind || "anonymous", " ", h("code", { class: "muted" }, id.slice(0, SHOWN_OF_ACTOR_ID)))],
      seesAll && ["Tenant", ({ tenant_id: id }) => id && tenants.label(id)],
      ["Action", (entry) => h("code", {}, actionOf(entry))],
      ["Target", (entry) => entry.target, "text"],
      ["Result", outcome],
      ["Address", (entry) => entry.client_ip],
    ]);
    const pager = h(
      "footer",
      {},
      h("span", { role: "status" }, `Page ${current.length + 1}: ${plural(entries.length, "record")}`),
      button("Newer", () => turnTo(current.slice(0, -1)), { disabled: current.length === 0 }),
      button("Older", () => turnTo([...current, next]), { disabled: !next }),
    );
    return [
      !complete && warning("A node did not respond, so its records are missing."),
      h("div", { class: "card" }, entries.length > 0 ? rows : emptyState("audit", "No records", "None on this page matches the filters."), pager),
    ];
  };

  const load = async () => (await Promise.all([loadEntries(api, query, withPublic.checked, cursors.at(-1)), tenants.loaded]))[0];
  const view = live(signal, load, render);
  const apply = async () => {
    await tenants.loaded;
    const whose = typed(tenant);
    query = { action: typed(action), actor: wholeActor(typed(actor), actorIds), tenant_id: whose && tenants.resolve(whose), from: utc(from), to: utc(to) };
    return turnTo([]);
  };
  const controls = [field("Action", action), field("Actor", actor), seesAll && field("Tenant", tenant), field("From", from), field("To", to)];
  const filters = form("toolbar even", apply, [...controls, submitButton("Apply", "")]);
  withPublic.addEventListener("change", () => filters.requestSubmit());
  return [
    pageHeader("Audit log", "Who did what, newest first.", seesAll && checkbox("Show probes and console files", withPublic)),
    filters,
    view.element,
  ];
}
