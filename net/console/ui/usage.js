// A tenant's quotas and its usage by day, for its own page and for the operator's.
import { unlessRefused } from "./api.js";
import { h } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { live } from "./live.js";
import { bar, card, emptyState, quotaBar, table, tiles } from "./widgets.js";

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

/** @param {Api.Quota} quota */
export function quotaTiles(quota) {
  return [
    quota.plan && h("p", { class: "muted" }, "Plan: ", h("strong", {}, quota.plan)),
    tiles([
      quotaTile("Storage", quota.storage, bytes),
      quotaTile("Points", quota.vectors, count),
      quotaTile("Collections", quota.collections, count),
      quotaTile("Requests this month", quota.monthly, count),
    ]),
    quota.graph && graphTiles(quota.graph),
  ];
}

/** @param {Api.UsageHistory} history */
function daysCard({ from, to, days }) {
  const most = Math.max(...days.map((day) => day.api_requests));
  const requests = (/** @type {Api.UsageDay} */ { day, api_requests: sent }) =>
    h("span", { class: "gauge short" }, count(sent), bar(`Requests on ${day}`, sent / most, "meter"));
  const rows = table(days.toReversed(), [
    ["Day", (day) => day.day],
    ["Requests", requests, "number"],
    ["Searches", (day) => count(day.search_count), "number"],
    ["Inserted", (day) => count(day.vectors_inserted), "number"],
    ["Deleted", (day) => count(day.vectors_deleted), "number"],
    ["Traffic", (day) => bytes(day.bytes_in + day.bytes_out), "number"],
    ["CPU time", (day) => duration(day.total_cpu_us), "number"],
    ["Points held", (day) => count(day.vector_count), "number"],
    ["Storage held", (day) => bytes(day.storage_bytes), "number"],
  ]);
  return card("By day", days.length > 0 ? rows : emptyState("usage", "No usage", "Nothing was used or stored on these days."), `${from} to ${to}, UTC`);
}

/**
 * It loads by itself, so that its failure leaves the rest of the page.
 * @param {AbortSignal} signal
 * @param {import("./api.js").Client} api
 */
export function usageByDay(signal, api) {
  /** @type {() => Promise<Api.UsageHistory | undefined>} */
  const load = () => unlessRefused(api.get("/hub/usage/days"));
  return live(signal, load, (history) => history && daysCard(history)).element;
}
