// The console's pages, and which of them a credential may use.
import { isRefusal } from "./api.js";
import { collectionFrame } from "./collection.js";
import { auditPage } from "./page_audit.js";
import { backupsPage } from "./page_backups.js";
import { collectionsPage } from "./page_collections.js";
import { documentsPage } from "./page_documents.js";
import { graphPage } from "./page_graph.js";
import { jobsPage } from "./page_jobs.js";
import { keysPage } from "./page_keys.js";
import { nodesPage } from "./page_nodes.js";
import { plotPage } from "./page_plot.js";
import { pointsPage } from "./page_points.js";
import { replicationPage } from "./page_replication.js";
import { searchPage } from "./page_search.js";
import { settingsPage } from "./page_settings.js";
import { tenantsPage } from "./page_tenants.js";
import { usagePage } from "./page_usage.js";
import { SHORT_DEADLINE } from "./session.js";

/** @import {Client} from "./api.js" */
/** @import {Content} from "./dom.js" */
/** @import {Identity, PermissionClass} from "./session.js" */

/**
 * @typedef {object} Context what a page is given
 * @property {Client} api acts for the tenant that an operator has opened
 * @property {Client} operatorApi acts for nobody
 * @property {Identity} who
 * @property {Set<Access>} access
 * @property {string | undefined} actingFor
 * @property {(tenant: string | undefined) => void} actFor
 * @property {string[]} segments of the address, after the page's name
 * @property {URLSearchParams} query
 * @property {AbortSignal} signal aborted when the page is left
 * @property {AbortSignal} sessionSignal aborted on signing out, and when an operator opens or leaves a tenant
 * @property {() => unknown} [recount] updates the header of a collection
 */

/** @satisfies {Record<string, [PermissionClass, name: string, route: string, body?: object]>} */
const PROBES = {
  collections: ["R", "list_collections", "/collections?limit=1"],
  graph: ["R", "execute_cypher", "/cypher", { query: "RETURN 1", read_only: true }],
  usage: ["R", "usage.quota", "/hub/usage/quota"],
  backups: ["R", "backup.list", "/hub/backups"],
  tenantJobs: ["R", "backup.jobs", "/hub/jobs"],
  keys: ["T", "auth.keys.list", "/auth/keys"],
  audit: ["T", "audit.read", "/auth/audit?limit=1"],
  nodes: ["O", "cluster.nodes", "/cluster/nodes"],
  groups: ["O", "cluster.shards", "/cluster/shard-distribution"],
  tenants: ["O", "cluster.tenants", "/cluster/tenants?limit=1"],
  clusterJobs: ["O", "cluster.migrations", "/cluster/migrations"],
};

/** @typedef {keyof typeof PROBES} Access */

/**
 * Asks the node, because its mode and a key's restrictions decide too. What the identity rules out is not asked, so that the
 * audit log gets no needless refusals. After any other failure the page is offered, and shows the error itself.
 * @param {Identity} who
 * @param {Client} api
 * @param {Client} operatorApi
 */
export async function probeAccess(who, api, operatorApi) {
  const probes = Object.entries(PROBES).map(async ([access, [permissionClass, name, route, body]]) => {
    if (!who.may(permissionClass, name)) return [];
    const request = (permissionClass === "O" ? operatorApi : api).send(body ? "POST" : "GET", route, { body, headers: SHORT_DEADLINE });
    return (await request.then(() => false, isRefusal)) ? [] : [/** @type {Access} */ (access)];
  });
  return new Set((await Promise.all(probes)).flat());
}

/** @type {import("./collection.js").Tab[]} */
const COLLECTION_TABS = [
  { name: "points", title: "Points", functions: ["list_vectors"], render: pointsPage },
  { name: "documents", title: "Documents", functions: ["list_vectors"], render: documentsPage },
  { name: "search", title: "Search", functions: ["search"], render: searchPage },
  { name: "plot", title: "Plot", functions: ["list_vectors"], render: plotPage },
  { name: "settings", title: "Settings", functions: ["get_collection_info"], render: settingsPage },
];

/** @param {Context} context */
function collectionsOrOne(context) {
  return context.segments.length > 0 ? collectionFrame(context, COLLECTION_TABS) : collectionsPage(context);
}

/**
 * @typedef {object} Page
 * @property {string} name in the address
 * @property {string} title
 * @property {string} section
 * @property {import("./icons.js").IconName} icon
 * @property {Access[]} needs any of these
 * @property {(context: Context) => Content} render
 */

/** @type {Page[]} */
export const PAGES = [
  { name: "collections", title: "Collections", section: "Data", icon: "collections", needs: ["collections"], render: collectionsOrOne },
  { name: "graph", title: "Graph", section: "Data", icon: "graph", needs: ["graph"], render: graphPage },
  { name: "backups", title: "Backups", section: "Data", icon: "backups", needs: ["backups"], render: backupsPage },
  { name: "usage", title: "Usage", section: "Data", icon: "usage", needs: ["usage"], render: usagePage },
  { name: "nodes", title: "Nodes", section: "Cluster", icon: "nodes", needs: ["nodes"], render: nodesPage },
  { name: "replication", title: "Replication", section: "Cluster", icon: "replication", needs: ["groups"], render: replicationPage },
  { name: "tenants", title: "Tenants", section: "Cluster", icon: "tenants", needs: ["tenants"], render: tenantsPage },
  { name: "jobs", title: "Jobs", section: "Manage", icon: "jobs", needs: ["tenantJobs", "clusterJobs"], render: jobsPage },
  { name: "keys", title: "API keys", section: "Manage", icon: "key", needs: ["keys"], render: keysPage },
  { name: "audit", title: "Audit log", section: "Manage", icon: "audit", needs: ["audit"], render: auditPage },
];
