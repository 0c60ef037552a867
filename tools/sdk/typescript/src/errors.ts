// The errors of the client. An argument that it refuses before sending anything throws a TypeError instead.
import type { BatchResult, ItemFailure, Position, SearchResult } from "./models.js";

export class WaggleError extends Error {
  override name = this.constructor.name;
  /** The node's stable error code, if it gave one. */
  code: string | null = null;
  status: number | null = null;
  details: Record<string, unknown> = {};
  /** How long the node asked to wait. */
  retryAfterMs: number | null = null;
  /** Identifies the last attempt in the node's log. */
  correlationId: string | null = null;
  /** Whether the write may have been applied. If so, repeat the call with `requestId`. */
  outcomeUnknown = false;
  requestId: string | null = null;
  /** What a batched write had done when it ended. */
  partial: BatchResult | null = null;
  /** Where a Cypher statement failed. */
  position: Position | null = null;
}

/** No endpoint responded. */
export class TransportError extends WaggleError {}
/** The response is a redirect, or is not what Waggle sends. */
export class ProtocolError extends WaggleError {}
/** A 4xx status that has no class of its own. */
export class InvalidRequestError extends WaggleError {}
/** 401: the key is missing, unknown, revoked or expired. */
export class AuthenticationError extends WaggleError {}
/** 403: the key may not do this, or the tenant is suspended. */
export class PermissionDeniedError extends WaggleError {}
/** 404: `code` says what is missing. */
export class NotFoundError extends WaggleError {}
/** 409 or 412: a name is taken, a request id was reused, `ifVersion` does not match, or a constraint fails. */
export class ConflictError extends WaggleError {}
/** 429 that ends by itself; see `retryAfterMs`. */
export class RateLimitError extends WaggleError {}
/** 429 that lasts until the tenant frees space or gets a higher quota. */
export class QuotaExceededError extends WaggleError {}
/** 408, 502, 503 or 504. */
export class UnavailableError extends WaggleError {}
/** Any other 5xx status, including a full disk. */
export class ServerError extends WaggleError {}

/** Some items failed. All others succeeded: see `partial` after a write, and `results` after a batch search. */
export class BatchError extends WaggleError {
  constructor(
    readonly failures: ItemFailure[],
    count: number,
    readonly results: (SearchResult | null)[] = [],
  ) {
    const first = failures[0];
    super(`${failures.length} of ${count} items failed${first ? `; item ${first.index}: ${first.message}` : ""}`);
  }
}
