// The cluster's members and its health.
import { path } from "./api.js";
import { attempt, confirmAction, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { bytes, count, plural } from "./format.js";
import { live, POLL_IDLE } from "./live.js";
import { SHORT_DEADLINE } from "./session.js";
import { badge, card, pageHeader, rowButton, table, tiles, warning } from "./widgets.js";

/** @import {Context} from "./pages.js" */

/** @param {import("./api.js").Client} api */
async function loadNodes(api) {
  const options = { headers: SHORT_DEADLINE };
  // An unhealthy node answers the second request with an error, and its members must still be shown.
  /** @type {[{nodes: Api.Node[]}, Api.Health | undefined]} */
  const [{ nodes }, health] = await Promise.all([api.get("/cluster/nodes"), api.send("GET", "/cluster/health", options).catch(() => undefined)]);
  return { nodes, health };
}

/**
 * @param {Context} context
 * @param {Api.Node} node
 * @param {() => unknown} refresh
 */
function drainButton({ operatorApi: api }, node, refresh) {
  if (node.status === "draining") return rowButton("End drain", `of ${node.name}`, () => attempt(() => api.post(path`/cluster/nodes/${node.id}/undrain`).then(refresh)));
  const action = async () => {
    /** @type {{status: string, shards_to_move: number}} */
    const drain = await api.post(path`/cluster/nodes/${node.id}/drain`);
    toast(drain.status === "removable" ? `${node.name} is drained` : `${node.name} is draining: ${plural(drain.shards_to_move, "replica")} to move`);
    await refresh();
  };
  const consequence = `${node.name} stops leading, and its replicas move to other nodes where there is room.`;
  return rowButton("Drain", node.name, () => confirmAction({ title: "Drain this node?", consequence, verb: "Drain node", action }));
}

/** @param {Context} context */
export function nodesPage(context) {
  /** @type {(data: Awaited<ReturnType<typeof loadNodes>>) => import("./dom.js").Content} */
  const render = ({ nodes, health }) => {
    const down = nodes.filter((node) => node.status === "down");
    const leader = nodes.find((node) => node.role === "leader" && node.status !== "down");
    // The route tells the health of the node that answers.
    const state = !leader ? "unhealthy" : down.length > 0 ? "degraded" : (health?.status ?? "unknown");
    const mayDrain = nodes.length > 1 && context.who.may("O", "cluster.nodes.drain");
    const members = table(nodes, [
      ["Node", (node) => [h("strong", {}, node.name), h("small", {}, `ID ${node.id}`)]],
      ["Status", (node) => badge(node.status)],
      ["Role", (node) => (node === leader ? "Leader" : "Follower")],
      ["Peer address", (node) => (node.address ? h("code", {}, `${node.address}:${node.grpc_port}`) : "–")],
      ["Version", (node) => node.metadata.version],
      ["Replicas", (node) => count(node.shard_count), "number"],
      ["Actions", (node) => mayDrain && drainButton(context, node, view.refresh), "buttons"],
    ]);
    return [
      !leader && warning("The cluster has no leader. It needs a majority of its nodes to accept changes."),
      tiles([
        ["Health", badge(state), health && health.hivehub_connection !== "disabled" && `HiveHub: ${health.hivehub_connection}`],
        ["Nodes up", `${nodes.length - down.length} of ${nodes.length}`],
        ["Tenants", health && leader ? count(health.tenant_count) : "–"],
        ["Stored data", health && leader ? bytes(Math.round(health.total_storage_gb * 1e9)) : "–"],
      ]),
      card("Members", members),
    ];
  };
  const view = live(context.signal, () => loadNodes(context.operatorApi), render, () => POLL_IDLE);
  return [pageHeader("Nodes", "The cluster's members. This page updates itself."), view.element];
}
