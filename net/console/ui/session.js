// Who is signed in. The credential is kept in sessionStorage, so it ends with the tab.
import { ApiError, isRefusal } from "./api.js";

/** @typedef {{token?: string, isLogin?: boolean, actingFor?: string}} Session */

const STORAGE_KEY = "waggle.session";

/** A cluster without a leader makes most requests wait. That must not keep an operator from seeing the nodes. */
export const SHORT_DEADLINE = { "X-Request-Timeout-Ms": "5000" };

/** @returns {Session} */
export function loadSession() {
  return JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "{}");
}

/** @param {Session} session */
export function saveSession(session) {
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(session));
}

/** @typedef {"R" | "W" | "D" | "C" | "T" | "O"} PermissionClass */

/** @type {Record<string, string>} */
const CLASSES = { ADMIN: "RWDCTO", READ_WRITE: "RWDC", READ_ONLY: "R", read: "R", write: "W", delete: "D" };

/** @type {Record<string, string[]>} */
const FUNCTIONS = {
  create_collection: ["create_collection"],
  delete_collection: ["delete_collection", "restore_collection"],
  manage_api_keys: ["auth.keys.*"],
  view_logs: ["audit.read"],
};

/**
 * @param {string[]} patterns
 * @param {string} name
 */
function matches(patterns, name) {
  return patterns.some((pattern) => pattern === name || (pattern.endsWith(".*") && name.startsWith(pattern.slice(0, -1))));
}

/** What the node tells about a credential. It only hides what would be refused: the node decides each request. */
export class Identity {
  /**
   * @param {Session} session
   * @param {Api.Me} [me]
   * @param {Api.ValidKey} [key]
   */
  constructor(session, me, key) {
    this.name = !session.token ? "No authentication" : me?.username || key?.tenant_name || "API key";
    this.keyId = me?.key_id;
    this.tenant = (me ?? key)?.tenant_id ?? undefined;
    this.permissions = (me ?? key)?.permissions;
    this.functions = key?.allowed_functions ?? me?.allowed_functions;
    this.scopes = me?.scopes;
    /** @type {string[] | undefined} */
    this.scopePermissions = undefined;
    this.hubIssuesKeys = me?.kind === "hub_key";
    /** Whether tenants are created here, because no HiveHub does it. */
    this.ownsTenants = false;
  }

  /**
   * @param {PermissionClass} permissionClass
   * @param {string} name the route's function
   */
  may(permissionClass, name) {
    if (permissionClass === "O" && this.tenant) return false;
    if (this.functions && !matches(this.functions, name)) return false;
    if (this.scopes && name === "create_collection") return false;
    const allow = (/** @type {string[] | undefined} */ words) =>
      words?.some((word) => CLASSES[word]?.includes(permissionClass) || matches(FUNCTIONS[word] ?? [], name)) ?? true;
    return allow(this.permissions) && allow(this.scopePermissions);
  }

  /**
   * The same credential, with what its scope leaves it in one collection.
   * @param {string} collection
   */
  within(collection) {
    const scopePermissions = this.scopes?.find((scope) => scope.collection === collection)?.permissions;
    return /** @type {Identity} */ (Object.assign(Object.create(this), { scopePermissions }));
  }
}

/**
 * Throws if the node does not accept the credential. Neither route exists in every mode, and a key may lack the right to both.
 * @param {import("./api.js").Client} api
 * @param {Session} session
 */
export async function identify(api, session) {
  /** @param {unknown} error */
  const unknown = (error) => {
    if (!(error instanceof ApiError) || ["TENANT_SUSPENDED", "IP_DENIED", "ORIGIN_DENIED", "HUB_UNAVAILABLE"].includes(error.code)) throw error;
    if (isRefusal(error) || error.status >= 500) return undefined;
    throw error;
  };
  const options = { headers: SHORT_DEADLINE };
  /** @type {Api.Me | undefined} */
  const me = await api.send("GET", "/auth/me", options).catch(unknown);
  /** @type {Api.ValidKey | undefined} */
  const key = session.token && !session.isLogin ? await api.send("POST", "/hub/validate-key", options).catch(unknown) : undefined;
  const who = new Identity(session, me, key);
  if (me && !who.hubIssuesKeys && who.may("O", "cluster.health")) {
    /** @type {Api.Health | undefined} */
    const health = await api.send("GET", "/cluster/health", options).catch(unknown);
    who.hubIssuesKeys = health !== undefined && health.hivehub_connection !== "disabled" && health.hivehub_protocol !== "sdk";
    who.ownsTenants = health?.hivehub_connection === "disabled";
  }
  return who;
}
