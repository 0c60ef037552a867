// Converts between the client's values and the node's paths and bodies.
import { randomUUID } from "node:crypto";
import { buffer } from "node:stream/consumers";

import { ProtocolError } from "./errors.js";
import { stringifyJson } from "./json.js";
import type { Hit, Id, Neighbour, PointData, QueryMode, SearchResult, StageScores, StoredPoint, StoredSparse } from "./models.js";
import type { RawResponse } from "./transport.js";

// No collection has these names, and some are routes: DELETE /collections/cleanup deletes every empty collection.
const RESERVED_NAMES = new Set(["", ".", "..", "aliases", "cleanup", "empty"]);
// The user or HiveHub chooses the keys inside these members.
const VERBATIM_MEMBERS = new Set(["body", "fields", "filter", "metadata", "payload"]);

export function checkedId(id: Id): Id {
  if (typeof id === "number" && !Number.isSafeInteger(id)) {
    throw new TypeError(`The id ${id} is not an exact integer; pass a bigint or a string`);
  }
  return id;
}

/**
 * Percent-encodes a name or id for a path. It refuses `.` and `..`, which fetch removes from a path even when they are
 * encoded. The client's own methods send ids in the body, where these work.
 */
export function pathSegment(value: Id): string {
  const text = String(checkedId(value));
  if (["", ".", ".."].includes(text)) throw new TypeError(`"${text}" cannot be part of a path; send it in a body`);
  return encodeURIComponent(text);
}

export function collectionPath(name: string): string {
  if (RESERVED_NAMES.has(name)) throw new TypeError(`"${name}" cannot name a collection`);
  return `/collections/${pathSegment(name)}`;
}

export function withParams(path: string, params: Record<string, unknown>): string {
  const pairs = Object.entries(params)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([name, value]) => [name, typeof value === "string" ? value : stringifyJson(value)])
    .map((pair) => pair.map(encodeURIComponent).join("="));
  return pairs.length ? `${path}${path.includes("?") ? "&" : "?"}${pairs.join("&")}` : path;
}

/** JavaScript has no compiler to notice a misspelt option, and a listing that ignored its filter would show everything. */
export function refuseUnknown(options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) throw new TypeError(`Unknown option "${unknown}"; the options are ${known.join(", ")}`);
}

/** undefined unless the value is binary. A stream is read to its end, because a retry sends the bytes again. */
export async function bytesOf(value: unknown): Promise<Uint8Array | undefined> {
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (value instanceof ArrayBuffer) return new Uint8Array(value);
  if (value instanceof Blob) return value.bytes();
  const isStream = typeof value === "object" && value !== null && Symbol.asyncIterator in value;
  return isStream ? buffer(value as AsyncIterable<Uint8Array>) : undefined;
}

export function requestIdOrNew(given: string | undefined): string {
  // The node takes 128 characters; the rest is for the number of a batch.
  if (given !== undefined && !/^[!-~]{1,100}$/.test(given)) {
    throw new TypeError("requestId must be 1 to 100 visible ASCII characters");
  }
  return given ?? randomUUID();
}

function renamed(value: unknown, rename: (name: string) => string): unknown {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return value;
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename));
  const members = Object.entries(value).map(([name, member]: [string, unknown]) => {
    if (VERBATIM_MEMBERS.has(name)) return [name, member];
    if (!member || (name !== "namedVectors" && name !== "named_vectors"))
      return [rename(name), renamed(member, rename)];
    const vectors = Object.entries(member).map(([key, vector]) => [key, renamed(vector, rename)] as const);
    return [rename(name), Object.fromEntries(vectors)];
  });
  return Object.fromEntries(members);
}

/** JSON with the node's snake_case members. Payloads, filters and the names of vectors and fields stay as they are. */
export function encode(value: unknown): string {
  return stringifyJson(renamed(value, (name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)));
}

export function camelCased(value: unknown): unknown {
  return renamed(value, (name) => name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()));
}

/** The body in camel case. It is Waggle's if it has the member `needed`. */
export function read<T>(response: RawResponse, needed: keyof T & string): T {
  const body = camelCased(response.json());
  if (typeof body === "object" && body !== null && needed in body) return body as T;
  const error = new ProtocolError(`The response is not what Waggle sends: ${response.text().slice(0, 100)}`);
  throw Object.assign(error, { status: response.status });
}

export interface PointRow {
  id: string;
  vector?: number[];
  payload?: PointData["payload"] | null;
  named_vectors?: PointData["namedVectors"];
  sparse?: StoredSparse;
  version: number | bigint;
  expires_at?: number;
  chunk_ids?: string[];
  score: number;
  distance?: number;
  group?: unknown;
  scores?: Partial<StageScores>;
  before?: NeighbourRow[];
  after?: NeighbourRow[];
}

type NeighbourRow = Pick<PointRow, "id" | "payload">;

export interface SearchRow {
  results: PointRow[];
  mode?: QueryMode;
}

/** A large float that the node wrote without an exponent was parsed as a bigint. */
function floats<T>(value: T): T {
  if (Array.isArray(value)) return value.map(floats) as T;
  if (typeof value !== "object" || value === null) return Number(value) as T;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, floats(member)])) as T;
}

function readData(row: PointRow): PointData {
  const vector = row.vector?.length ? floats(row.vector) : null;
  return { id: row.id, vector, payload: row.payload ?? {}, namedVectors: floats(row.named_vectors ?? {}) };
}

export function readPoint(row: PointRow, stalenessMs: number | null): StoredPoint {
  const sparse = row.sparse ? floats(row.sparse) : null;
  const { version, expires_at: expiresAt = null, chunk_ids: chunkIds = [] } = row;
  return { ...readData(row), sparse, version, expiresAt, chunkIds, stalenessMs };
}

function readNeighbours(rows: NeighbourRow[] = []): Neighbour[] {
  return rows.map(({ id, payload }) => ({ id, payload: payload ?? {} }));
}

function readHit(row: PointRow): Hit {
  const distance = row.distance === undefined ? null : floats(row.distance);
  return {
    ...readData(row),
    score: floats(row.score),
    distance,
    ...("group" in row && { group: row.group }),
    scores: row.scores ? { vector: null, text: null, rerank: null, ...floats(row.scores) } : null,
    before: readNeighbours(row.before),
    after: readNeighbours(row.after),
  };
}

export function readSearch(row: SearchRow, stalenessMs: number | null): SearchResult {
  return { hits: row.results.map(readHit), stalenessMs, mode: row.mode ?? null };
}
