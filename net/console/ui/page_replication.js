// Where each replication group has its replicas, and how far the followers lag.
import { unlessRefused } from "./api.js";
import { h } from "./dom.js";
import { count, milliseconds, time } from "./format.js";
import { live, POLL_IDLE } from "./live.js";
import { SHORT_DEADLINE } from "./session.js";
import { badge, card, emptyState, pageHeader, table, tiles } from "./widgets.js";

/** @typedef {{id: string, replicas: Api.Placement[], state: string}} Group */

/** @param {import("./api.js").Client} api */
async function loadPlacement(api) {
  /** @type {[{shard_to_node: Api.Placement[]}, {nodes: Api.Node[]} | undefined]} */
  const [distribution, members] = await Promise.all([api.get("/cluster/shard-distribution"), unlessRefused(api.get("/cluster/nodes"))]);
  return { placements: distribution.shard_to_node, nodes: members?.nodes ?? [] };
}

/**
 * @param {Api.Placement[]} placements
 * @param {(nodeId: string) => boolean} isDown
 * @returns {Group[]}
 */
function groupsOf(placements, isDown) {
  return [...new Set(placements.map((one) => one.shard_id))].map((id) => {
    const replicas = placements.filter((one) => one.shard_id === id);
    const up = replicas.filter((one) => !isDown(one.node_id));
    const available = 2 * up.length > replicas.length && up.some((one) => one.role === "leader");
    const whole = up.length === replicas.length && !replicas.some((one) => one.differs);
    return { id, replicas, state: !available ? "unhealthy" : whole ? "healthy" : "degraded" };
  });
}

/**
 * @param {Api.Node[]} nodes
 * @param {string} id
 */
function nameOf(nodes, id) {
  return nodes.find((node) => node.id === id)?.name ?? `Node ${id}`;
}

/** @param {Awaited<ReturnType<typeof loadPlacement>>} data */
function groupMatrix({ placements, nodes }) {
  const isDown = (/** @type {string} */ id) => nodes.some((node) => node.id === id && node.status === "down");
  const groups = groupsOf(placements, isDown);
  /** @type {(id: string) => import("./widgets.js").Column<Group>} */
  const nodeColumn = (id) => [
    nameOf(nodes, id),
    ({ replicas }) => {
      const replica = replicas.find((one) => one.node_id === id);
      return replica ? [badge(isDown(id) ? "down" : replica.role), replica.differs && badge("differs")] : h("span", { class: "muted" }, "–");
    },
  ];
  const nodeIds = new Set([...nodes.map((node) => node.id), ...placements.map((one) => one.node_id)]);
  const matrix = table(groups, [
    ["Group", (group) => h("strong", {}, group.id)],
    ["State", (group) => badge(group.state)],
    ...[...nodeIds].map(nodeColumn),
    ["Term", (group) => count(group.replicas[0]?.epoch ?? 0), "number"],
    ["Replicas compared", (group) => time(group.replicas[0]?.compared_at, "Not yet")],
  ]);
  const inState = (/** @type {string} */ state) => count(groups.filter((group) => group.state === state).length);
  return [
    tiles([["Groups", count(groups.length)], ["Replicas", count(placements.length)], ["Degraded", inState("degraded")], ["Without a leader", inState("unhealthy")]]),
    card("Replication groups", matrix),
  ];
}

/** @param {import("./api.js").Client} api */
async function loadLag(api) {
  /** @type {[{replicas: Api.Replica[]}, {nodes: Api.Node[]} | undefined]} */
  const [{ replicas }, members] = await Promise.all([
    api.send("GET", "/replication/replicas", { headers: SHORT_DEADLINE }),
    unlessRefused(api.get("/cluster/nodes")),
  ]);
  return { replicas, nodes: members?.nodes ?? [] };
}

/** @param {Awaited<ReturnType<typeof loadLag>>} data */
function lagTable({ replicas, nodes }) {
  if (replicas.length === 0) return emptyState("replication", "No followers", "This node holds the only copy of the data.");
  return table(replicas, [
    ["Follower", (replica) => h("strong", {}, nameOf(nodes, replica.id))],
    ["Status", (replica) => badge(replica.status)],
    ["Log position", (replica) => count(replica.offset), "number"],
    ["Entries behind", (replica) => count(replica.lag_operations), "number"],
    ["Last heard", (replica) => (replica.last_heartbeat ? `${milliseconds(replica.lag_ms)} ago` : "Never"), "number"],
  ]);
}

/** @param {import("./pages.js").Context} context */
export function replicationPage({ operatorApi: api, signal }) {
  // Only a leader knows the lag, so it loads apart from the groups, which show without one.
  const groups = live(signal, () => loadPlacement(api), groupMatrix, () => POLL_IDLE);
  const lag = live(signal, () => loadLag(api), lagTable, () => POLL_IDLE);
  const scope = h("span", {}, "For all groups, see the metric ", h("code", {}, "waggle_replica_lag_operations"));
  return [pageHeader("Replication", "Each group replicates its tenants with Raft. This page updates itself."), groups.element, card("Lag in group 0", lag.element, scope)];
}
