// The only module that sends requests: to the public API of the node that served it.
import { isObject, parseResponse } from "./json.js";

/** The node's root, below whatever prefix a proxy adds. */
export const root = new URL("../", import.meta.url);

export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {string} code
   * @param {string} message
   * @param {string} [requestId]
   * @param {Record<string, unknown>} [details]
   * @param {number} [retryAfter] seconds
   */
  constructor(status, code, message, requestId = "", details = {}, retryAfter = 0) {
    super(message);
    this.status = status;
    this.code = code;
    this.requestId = requestId;
    this.details = details;
    this.retryAfter = retryAfter;
  }
}

/**
 * A template tag that makes each value one segment of a path.
 * @param {TemplateStringsArray} parts
 * @param {string[]} values
 */
export function path(parts, ...values) {
  // Browsers resolve these however they are encoded, which would address another route.
  const dots = values.find((value) => value === "." || value === "..");
  if (dots) throw new Error(`"${dots}" is not a valid name`);
  return String.raw({ raw: parts }, ...values.map(encodeURIComponent));
}

/** @param {Response} response */
async function errorOf(response) {
  const parsed = await response.json().catch(() => null);
  const body = isObject(parsed) ? parsed : {};
  const message = typeof body.message === "string" ? body.message : `The request failed with status ${response.status}`;
  const wait = response.headers.get("Retry-After");
  const advice = wait && response.status === 429 ? ` (retry in ${wait} s)` : "";
  const details = isObject(body.details) ? body.details : {};
  const requestId = response.headers.get("X-Correlation-ID") ?? "";
  return new ApiError(response.status, String(body.code ?? ""), message + advice, requestId, details, Number(wait) || 0);
}

/**
 * @typedef {object} Options
 * @property {Record<string, string | number | boolean | undefined>} [query]
 * @property {unknown} [body] a Blob is sent as it is, and anything else as JSON
 * @property {Record<string, string>} [headers]
 * @property {(text: string) => unknown} [parse]
 * @property {boolean} [outlivesPage] true by default for all but a GET, so that a change is never aborted
 */

export class Client {
  /**
   * @param {object} settings
   * @param {string} [settings.token] an API key, or the token of a login
   * @param {string} [settings.actingFor] the tenant that an operator acts for
   * @param {AbortSignal} [settings.signal] ends the reads of a page that was left
   * @param {(error: ApiError) => void} [settings.onUnauthenticated]
   */
  constructor(settings) {
    this.settings = settings;
  }

  /** @param {string} tenant */
  actingFor(tenant) {
    return new Client({ ...this.settings, actingFor: tenant });
  }

  /**
   * @param {string} method
   * @param {string} route
   * @param {Options} [options]
   */
  async fetch(method, route, { query, body, headers, outlivesPage = method !== "GET" } = {}) {
    const { token, actingFor, signal, onUnauthenticated } = this.settings;
    const url = new URL("." + route, root);
    for (const [name, value] of Object.entries({ ...query, user_id: actingFor }))
      if (value !== undefined) url.searchParams.set(name, String(value));
    const isFile = body instanceof Blob;
    const request = new Request(url, {
      method,
      headers: {
        ...headers,
        ...(token && { Authorization: `Bearer ${token}` }),
        ...(body !== undefined && { "Content-Type": isFile ? "application/octet-stream" : "application/json" }),
      },
      body: isFile ? body : JSON.stringify(body),
      cache: "no-store",
      redirect: "error",
      signal: outlivesPage ? undefined : signal,
    });
    const response = await fetch(request).catch(() => {
      throw new ApiError(0, "", "The node did not respond. Check that it is running and reachable.");
    });
    if (response.ok) return response;
    const error = await errorOf(response);
    if (error.status === 401) onUnauthenticated?.(error);
    throw error;
  }

  /**
   * @template T
   * @param {string} method
   * @param {string} route
   * @param {Options} [options]
   * @returns {Promise<T>}
   */
  async send(method, route, options = {}) {
    const response = await this.fetch(method, route, options);
    return /** @type {T} */ ((options.parse ?? parseResponse)(await response.text()));
  }

  /**
   * @template T
   * @param {string} route
   * @param {Options["query"]} [query]
   * @returns {Promise<T>}
   */
  get(route, query) {
    return this.send("GET", route, { query });
  }

  /**
   * @template T
   * @param {string} route
   * @param {unknown} [body]
   * @returns {Promise<T>}
   */
  post(route, body) {
    return this.send("POST", route, { body });
  }
}

/**
 * Whether the error says that this caller cannot use the route here, so that retrying is pointless.
 * @param {unknown} error
 */
export function isRefusal(error) {
  if (!(error instanceof ApiError)) return false;
  return [403, 404].includes(error.status) || error.code === "TENANT_REQUIRED" || error.code.endsWith("_DISABLED");
}

/**
 * For a part of a page that the key may lack the right to: undefined if it is refused.
 * @template T
 * @param {Promise<T>} request
 */
export function unlessRefused(request) {
  return request.catch((error) => {
    if (isRefusal(error)) return undefined;
    throw error;
  });
}
