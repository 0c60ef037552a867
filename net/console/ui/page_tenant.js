// One tenant, as an operator sees it: its limits, its usage by day, and the actions on it.
import { path } from "./api.js";
import { h } from "./dom.js";
import { count, time } from "./format.js";
import { live } from "./live.js";
import { changeLimits, renameTenant, suspension } from "./tenant_actions.js";
import { nameOrId } from "./tenants.js";
import { quotaTiles, usageByDay } from "./usage.js";
import { badge, button, card, pageHeader, properties } from "./widgets.js";

/** @param {number | null} limit */
const rate = (limit) => (limit === null ? "No limit" : count(limit));

/**
 * @param {import("./pages.js").Context} context
 * @param {string} id
 */
export function tenantPage({ operatorApi: api, who, actFor, signal }, id) {
  /** @type {(tenant: Api.TenantWithQuota) => import("./dom.js").Content} */
  const render = (tenant) => {
    const { verb, action, tone } = suspension(api, tenant, view.refresh);
    const rates = tenant.quota.rate_limits;
    document.title = `${nameOrId(tenant)} · Waggle`;
    return [
      pageHeader(
        nameOrId(tenant),
        h("code", {}, tenant.tenant_id),
        who.may("O", "tenant.rename") && button("Rename", () => renameTenant(api, tenant, view.refresh)),
        who.may("O", "tenant.quota") && button("Change limits", () => changeLimits(api, tenant, view.refresh)),
        who.may("O", "tenant.lifecycle") && button(verb, action, { class: tone }),
        button("Open", () => actFor(tenant.tenant_id), { class: "primary" }),
      ),
      ...quotaTiles(tenant.quota),
      h(
        "div",
        { class: "columns" },
        card("Tenant", properties([["State", badge(tenant.state)], ["Leader", tenant.leader], ["Created", time(tenant.created_at)]])),
        card("Rate limits", properties([
          ["Per minute", rate(rates.requests_per_minute)],
          ["Per hour", rate(rates.requests_per_hour)],
          ["Per day", rate(rates.requests_per_day)],
        ])),
      ),
      usageByDay(signal, api.actingFor(tenant.tenant_id)),
    ];
  };
  const view = live(signal, () => api.get(path`/cluster/tenants/${id}`), render);
  return [h("a", { class: "back", href: "#/tenants" }, "← All tenants"), view.element];
}
