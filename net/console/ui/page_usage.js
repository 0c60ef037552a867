// What the tenant uses of its quotas and rate limits.
import { unlessRefused } from "./api.js";
import { h } from "./dom.js";
import { bytes, count, plural } from "./format.js";
import { live } from "./live.js";
import { quotaTiles, usageByDay } from "./usage.js";
import { bar, button, card, pageHeader, properties, quotaBar, table } from "./widgets.js";

/** @param {import("./api.js").Client} api */
async function loadUsage(api) {
  /** @type {[{quota: Api.Quota}, {stats: Api.Statistics} | undefined, {rate_limits: Api.Rates} | undefined]} */
  const [{ quota }, statistics, usage] = await Promise.all([
    api.get("/hub/usage/quota"),
    unlessRefused(api.get("/hub/usage/statistics")),
    unlessRefused(api.get("/cluster/usage")),
  ]);
  return { quota, stats: statistics?.stats, rates: usage?.rate_limits };
}

/** @param {Api.Rates} rates */
function rateLimits(rates) {
  /** @type {[string, Api.Limit][]} */
  const windows = [["Per minute", rates.requests_per_minute], ["Per hour", rates.requests_per_hour], ["Per day", rates.requests_per_day]];
  const rows = windows.map(([name, { used, limit }]) => {
    const use = limit === null ? "No limit" : h("span", { class: "gauge" }, `${count(used)} of ${count(limit)}`, quotaBar(name, used, limit));
    return /** @type {[string, import("./dom.js").Content]} */ ([name, use]);
  });
  return card("Request rate", properties(rows));
}

/** @param {Api.Statistics} stats */
function totals(stats) {
  const rows = properties([
    ["Requests", `${count(stats.api_requests)}, with ${plural(stats.search_count, "search", "searches")}`],
    ["Points", `${count(stats.vectors_inserted)} inserted, ${count(stats.vectors_deleted)} deleted`],
    ["Traffic", `${bytes(stats.bytes_in)} in, ${bytes(stats.bytes_out)} out`],
  ]);
  return card("All time", rows);
}

/**
 * @param {Api.Statistics} stats
 * @param {Api.Quota} quota
 */
function byCollection({ collections }, quota) {
  const inCollections = collections.reduce((sum, one) => sum + one.storage, 0);
  const total = Math.max(inCollections, quota.storage.used);
  const rows = table(collections.toSorted((a, b) => b.storage - a.storage), [
    ["Collection", (one) => one.name, "text"],
    ["Points", (one) => count(one.vectors), "number"],
    ["Storage, without index", (one) => h("span", { class: "gauge" }, bytes(one.storage), bar(`Share of ${one.name}`, one.storage / total, "meter")), "number"],
  ]);
  const copies = total > inCollections && h("footer", {}, `Backups and snapshots take the other ${bytes(total - inCollections)}.`);
  return (collections.length > 0 || copies) && card("Storage by collection", [collections.length > 0 && rows, copies]);
}

/** @param {import("./pages.js").Context} context */
export function usagePage({ api, signal }) {
  /** @type {(usage: Awaited<ReturnType<typeof loadUsage>>) => import("./dom.js").Content} */
  const render = ({ quota, stats, rates }) => [
    ...quotaTiles(quota),
    h("div", { class: "columns" }, rates && rateLimits(rates), stats && totals(stats)),
    stats && byCollection(stats, quota),
    usageByDay(signal, api),
  ];
  const view = live(signal, () => loadUsage(api), render);
  return [pageHeader("Usage", "What you use of your quotas. Months end in UTC.", button("Refresh", view.refresh)), view.element];
}
