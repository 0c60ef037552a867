// What several pages need of tenants: their list, their names, and finding one by what a user typed.
import { h } from "./dom.js";
import { shortened } from "./format.js";

/** @import {Client} from "./api.js" */

/** How many characters of an id a narrow column shows. */
const SHORT_ID = 8;

/**
 * The rows of every page of a route that lists tenants.
 * @template Row
 * @param {Client} api
 * @param {string} route
 */
export async function allTenants(api, route) {
  /** @type {Row[]} */
  const all = [];
  /** @type {string | undefined} */
  let cursor;
  do {
    /** @type {{tenants: Row[], next_cursor?: string}} */
    const page = await api.get(route, { limit: 1000, cursor });
    all.push(...page.tenants);
    cursor = page.next_cursor;
  } while (cursor);
  return all;
}

/** @param {Pick<Api.Tenant, "tenant_id" | "name">} tenant */
export function nameOrId({ name, tenant_id: id }) {
  return name ?? id;
}

/** The tenants that a page knows of, for columns and fields that are too narrow for UUIDs. */
export class TenantNames {
  /** @type {Map<string, string | null>} */
  #names = new Map();

  /** @param {Client | undefined} api of an operator who sees all tenants */
  constructor(api) {
    /** @type {Promise<Api.Tenant[]>} */
    const listed = api ? allTenants(api, "/cluster/tenants") : Promise.resolve([]);
    // A page also works without names, so a failure leaves it with the ids.
    this.loaded = listed.then((tenants) => tenants.forEach(({ tenant_id: id, name }) => this.#names.set(id, name)), () => undefined);
  }

  /**
   * A name, or else the start of the id. `resolve` takes either.
   * @param {string} id
   */
  label(id) {
    const name = this.#names.get(id) ?? null;
    this.#names.set(id, name);
    return name ? h("span", { class: "tenant", title: `${name} (${id})` }, name) : h("code", { title: id }, id.slice(0, SHORT_ID));
  }

  /**
   * The UUID of the one tenant with this name, this UUID, or a UUID that starts so.
   * @param {string} text
   */
  resolve(text) {
    const lower = text.toLowerCase();
    if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(lower)) return lower;
    const [found, another] = [...this.#names].filter(([id, name]) => name === text || (text.length >= SHORT_ID && id.startsWith(lower)));
    if (!found) throw new Error(`No tenant has the name or ID "${shortened(text, 128)}"`);
    if (another) throw new Error(`"${text}" fits several tenants; enter the whole ID`);
    return found[0];
  }
}
