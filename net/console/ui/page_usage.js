// What the tenant uses of its quotas and rate limits.
import { unlessRefused } from "./api.js";
import { h } from "./dom.js";
import { bytes, count } from "./format.js";
import { live } from "./live.js";
import { bar, button, card, pageHeader, properties, quotaBar, table, tiles } from "./widgets.js";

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

/**
 * @param {string} name
 * @param {Api.Limit} quota
 * @param {(value: number) => string} format
 * @returns {[string, string, import("./dom.js").Content]}
 */
function quotaTile(name, { used, limit }, format) {
  if (limit === null) return [name, format(used), "No limit"];
  return [name, format(used), [quotaBar(name, used, limit), `of ${format(limit)}${used >= limit ? ": limit reached" : ""}`]];
}

/** @param {Api.GraphQuota} graph */
function graphTiles({ nodes, relationships, storage }) {
  const relevant = [nodes, relationships, storage].some(({ used, limit }) => used > 0 || limit !== null);
  return relevant && tiles([
    quotaTile("Graph nodes", nodes, count),
    quotaTile("Graph relationships", relationships, count),
    quotaTile("Graph storage", storage, bytes),
  ]);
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
    ["Requests", `${count(stats.api_requests)}, with ${count(stats.search_count)} searches`],
    ["Points", `${count(stats.vectors_inserted)} inserted, ${count(stats.vectors_deleted)} deleted`],
    ["Traffic", `${bytes(stats.bytes_in)} in, ${bytes(stats.bytes_out)} out`],
  ]);
  return card("All time", rows);
}

/** @param {Api.Statistics} stats */
function byCollection({ collections }) {
  const total = collections.reduce((sum, one) => sum + one.storage, 0);
  const rows = table(collections.toSorted((a, b) => b.storage - a.storage), [
    ["Collection", (one) => one.name, "text"],
    ["Points", (one) => count(one.vectors), "number"],
    ["Storage, without index", (one) => h("span", { class: "gauge" }, bytes(one.storage), bar(`Share of ${one.name}`, one.storage / total, "meter")), "number"],
  ]);
  return collections.length > 0 && card("Storage by collection", rows);
}

/** @param {Awaited<ReturnType<typeof loadUsage>>} usage */
function render({ quota, stats, rates }) {
  return [
    tiles([
      quotaTile("Storage", quota.storage, bytes),
      quotaTile("Points", quota.vectors, count),
      quotaTile("Collections", quota.collections, count),
      quotaTile("Requests this month", quota.monthly, count),
    ]),
    quota.graph && graphTiles(quota.graph),
    h("div", { class: "columns" }, rates && rateLimits(rates), stats && totals(stats)),
    stats && byCollection(stats),
  ];
}

/** @param {import("./pages.js").Context} context */
export function usagePage({ api, signal }) {
  const view = live(signal, () => loadUsage(api), render);
  return [pageHeader("Usage", "What you use of your quotas. Months end in UTC.", button("Refresh", view.refresh)), view.element];
}
