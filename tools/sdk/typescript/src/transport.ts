// Sends a call to the listed endpoints until it succeeds or must not be repeated.
import { setTimeout as sleep } from "node:timers/promises";

import * as errors from "./errors.js";
import { parseJson } from "./json.js";
import type { ClientOptions } from "./models.js";

// These share a status with transient errors, but waiting does not fix their cause.
const PERMANENT_CODES = new Set<string | null>(["AUTH_RATE_LIMIT", "BACKUP_DISABLED", "HUB_DISABLED"]);
const BACKOFF_FIRST_MS = 100;
const BACKOFF_MAX_MS = 2000;
const TIMER_MAX_MS = 2 ** 31 - 1;
const ERRORS_BY_STATUS: Record<number, typeof errors.WaggleError> = {
  401: errors.AuthenticationError,
  403: errors.PermissionDeniedError,
  404: errors.NotFoundError,
  408: errors.UnavailableError,
  409: errors.ConflictError,
  412: errors.ConflictError,
  429: errors.RateLimitError,
  502: errors.UnavailableError,
  503: errors.UnavailableError,
  504: errors.UnavailableError,
};

export const DEFAULTS = { timeoutMs: 35_000, retries: 10, maxRetryAfterMs: 60_000 };

export interface Call {
  method: string;
  target: string;
  body?: string | Uint8Array;
  /** Set if the call may write. */
  requestId?: string;
  /** If false, the call is repeated only when it had no effect. */
  idempotent?: boolean;
  /** Work that ran out of time would do so again, so DEADLINE_EXCEEDED is not retried. */
  deadlineIsFinal?: boolean;
  /** The response reports on each item, also with the status 422, which says that none has succeeded. */
  reportsItems?: boolean;
  headers?: Record<string, string>;
}

export class RawResponse {
  constructor(
    readonly status: number,
    /** Names are in lower case. */
    readonly headers: Record<string, string>,
    readonly bytes: Uint8Array,
  ) {}

  text(): string {
    return new TextDecoder().decode(this.bytes);
  }

  /** Integers from 2^53 on are bigints. */
  json(): unknown {
    try {
      return parseJson(this.text());
    } catch (cause) {
      const error = new errors.ProtocolError(`The response is not JSON: ${this.text().slice(0, 100)}`, { cause });
      throw Object.assign(error, { status: this.status });
    }
  }

  get stalenessMs(): number | null {
    const text = this.headers["x-waggle-staleness-ms"];
    return text ? Number(text) : null;
  }
}

/** The nodes that the user listed. Calls stay with one until it fails. */
export class Endpoints {
  readonly urls: string[];
  current = 0;

  constructor(urls: string | readonly string[]) {
    this.urls = [urls].flat().map((text) => {
      if (!/^https?:\/\/[^/@?#\s]+(\/[^?#\s]*)?$/i.test(text)) {
        throw new TypeError("An endpoint must be an http or https URL without credentials, query or fragment");
      }
      return new URL(text).href.replace(/\/+$/, "");
    });
    if (!this.urls.length) throw new TypeError("Give at least one endpoint");
  }
}

export function checkOptions(options: ClientOptions): ClientOptions {
  const { apiKey, consistency = "strong", writeConcern = "majority" } = options;
  const { timeoutMs = 1, retries = 0, maxRetryAfterMs = 0 } = options;
  // fetch would quote an invalid key in its error.
  if (apiKey !== undefined && !/^[!-~]+$/.test(apiKey)) {
    throw new TypeError("apiKey must consist of visible ASCII characters");
  }
  // undefined is refused too: a tenant that the caller failed to find must not leave it with the operator's rights.
  if ("tenant" in options && !/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(options.tenant ?? "")) {
    throw new TypeError("tenant must be a tenant's UUID");
  }
  if (!/^(strong|eventual|bounded:\d+)$/.test(consistency)) {
    throw new TypeError("consistency must be strong, eventual or bounded:<milliseconds>");
  }
  if (!/^(majority|all|[1-9]\d*)$/.test(String(writeConcern))) {
    throw new TypeError("writeConcern must be majority, all or a number of replicas");
  }
  if (!(timeoutMs > 0 && timeoutMs <= TIMER_MAX_MS && retries >= 0 && maxRetryAfterMs >= 0)) {
    throw new TypeError("timeoutMs must be positive and below 2^31; retries and maxRetryAfterMs must not be negative");
  }
  return options;
}

function retryAfterMs(text = ""): number | null {
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return Number.isNaN(ms) ? null : Math.max(0, ms);
}

function errorOf(response: RawResponse): errors.WaggleError {
  const { status } = response;
  let body: { code?: unknown; message?: string; details?: Record<string, unknown>; request_id?: string };
  try {
    body = response.json() ?? {};
  } catch {
    body = {}; // A proxy's error page.
  }
  let kind = ERRORS_BY_STATUS[status] ?? (status < 500 ? errors.InvalidRequestError : errors.ServerError);
  let message = body.message ?? `HTTP ${status}: ${response.text().slice(0, 200)}`;
  if (body.code === "QUOTA_EXCEEDED") kind = errors.QuotaExceededError;
  if (status < 400) {
    kind = errors.ProtocolError;
    message = `HTTP ${status}: redirects are not followed; list the node itself as an endpoint`;
  }
  return Object.assign(new kind(message), {
    status,
    code: typeof body.code === "string" ? body.code : null,
    details: body.details ?? {},
    position: body.details?.position ?? null,
    retryAfterMs: retryAfterMs(response.headers["retry-after"]),
    correlationId: body.request_id ?? null,
  });
}

// Node.js has a code for each way in which a certificate can fail, and they have no common prefix.
const UNCONNECTED_CODES = /CERT|^UNABLE_TO_VERIFY_LEAF_SIGNATURE$|^UND_ERR_CONNECT_TIMEOUT$/;

/** Whether a failure of fetch, or its cause, shows that nothing was sent. */
function neverConnected(failure: unknown): boolean {
  if (failure instanceof AggregateError) return failure.errors.every(neverConnected);
  if (!(failure instanceof Error)) return false;
  const { syscall, code, cause } = failure as Error & { syscall?: string; code?: string };
  return (
    syscall === "connect" || syscall === "getaddrinfo" || UNCONNECTED_CODES.test(code ?? "") || neverConnected(cause)
  );
}

function headersOf(call: Call, options: ClientOptions, timeoutMs: number): Headers {
  const headers = new Headers({
    "content-type": "application/json",
    "x-request-timeout-ms": String(Math.ceil(timeoutMs)),
    "x-waggle-consistency": options.consistency ?? "strong",
  });
  if (options.apiKey) headers.set("authorization", `Bearer ${options.apiKey}`);
  if (options.tenant) headers.set("x-hivehub-user-id", options.tenant);
  if (call.requestId) headers.set("x-waggle-request-id", call.requestId);
  if (call.requestId && options.writeConcern) headers.set("x-waggle-write-concern", String(options.writeConcern));
  for (const [name, value] of Object.entries(call.headers ?? {})) headers.set(name, value);
  return headers;
}

async function attempt(url: string, init: RequestInit, timeoutMs: number, signal?: AbortSignal): Promise<RawResponse> {
  const controller = new AbortController();
  const abort = () => {
    controller.abort(new Error(`timed out after ${timeoutMs} ms`));
  };
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener("abort", abort);
  try {
    const response = await fetch(url, { ...init, signal: controller.signal });
    return new RawResponse(response.status, Object.fromEntries(response.headers), await response.bytes());
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/** All attempts have the same body and request id, so the node applies a write once. */
export async function send(call: Call, options: ClientOptions, endpoints: Endpoints): Promise<RawResponse> {
  const { timeoutMs = DEFAULTS.timeoutMs, retries = DEFAULTS.retries, signal } = options;
  const { maxRetryAfterMs = DEFAULTS.maxRetryAfterMs } = options;
  const headers = headersOf(call, options, timeoutMs);
  // A redirect would take the request to a host that the user did not list.
  const init: RequestInit = { method: call.method, body: call.body, headers, redirect: "manual" };
  let endpoint = endpoints.current;
  let outcomeUnknown = false;
  for (let retried = 0; ; retried++) {
    signal?.throwIfAborted();
    const url = endpoints.urls[endpoint] as string;
    let error: errors.WaggleError;
    let mayHaveRun: boolean;
    try {
      const response = await attempt(url + call.target, init, timeoutMs, signal);
      if (response.status < 300 || (call.reportsItems && response.status === 422)) return response;
      error = errorOf(response);
      mayHaveRun = response.status >= 500 && response.status !== 501;
    } catch (cause) {
      signal?.throwIfAborted();
      const reason = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
      error = new errors.TransportError(`No response from ${url}: ${String(reason)}`, { cause });
      mayHaveRun = !neverConnected(cause);
    }
    // A later refusal says nothing about an earlier attempt.
    outcomeUnknown ||= mayHaveRun && call.requestId !== undefined;
    error.outcomeUnknown = outcomeUnknown;
    error.requestId = call.requestId ?? null;
    const nodeFailed = error instanceof errors.TransportError || error instanceof errors.UnavailableError;
    const transient = (nodeFailed || error instanceof errors.RateLimitError) && !PERMANENT_CODES.has(error.code);
    if (nodeFailed && transient) endpoint = endpoints.current = (endpoint + 1) % endpoints.urls.length;
    const askedMs = error.retryAfterMs ?? 0;
    if (!transient || (mayHaveRun && call.idempotent === false)) throw error;
    if (call.deadlineIsFinal && error.code === "DEADLINE_EXCEEDED") throw error;
    if (retried >= retries || askedMs > maxRetryAfterMs) throw error;
    const backoffMs = Math.min(BACKOFF_MAX_MS, BACKOFF_FIRST_MS * 2 ** retried) * (0.5 + Math.random() / 2);
    // After an abort, the next round throws the signal's reason.
    await sleep(Math.min(TIMER_MAX_MS, askedMs + backoffMs), undefined, { signal }).catch(() => undefined);
  }
}
