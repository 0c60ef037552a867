// Cuts a write of any size into requests, and accounts for each item.
import { BatchError, ProtocolError, WaggleError } from "./errors.js";
import type { BatchOptions, BatchResult, CreatedCollection, Id, Point } from "./models.js";
import type { Call, RawResponse } from "./transport.js";
import { camelCased, checkedId, encode, requestIdOrNew, type SearchRow } from "./wire.js";

const BATCH_BYTES_MAX = 8 << 20;
// The node embeds a text within the request's deadline, so a request has at most 256 KiB of them.
const TEXT_WEIGHT = 32;

export type Items<T> = Iterable<T> | AsyncIterable<T>;
type Item = Id | Pick<Point, "id" | "text" | "vector">;
/** Encoded items by their index. */
type Batch = Map<number, string>;

interface ItemRow extends SearchRow {
  status: string;
  id?: string;
  error: string;
  error_type?: string;
  code?: string;
}

interface BatchRoute {
  send(call: Call): Promise<RawResponse>;
  target: string;
  /** Holds the items in a body, beside `members`. */
  member: "points" | "ids" | "documents";
  members?: object;
  bytesMax?: number;
}

/** A row for each item, and the collection that the request created. */
export function report(response: RawResponse, count: number): [ItemRow[], CreatedCollection | undefined] {
  const body = response.json() as { results?: ItemRow[]; documents?: ItemRow[]; created_collection?: object } | null;
  const rows = body?.results ?? body?.documents;
  const created = camelCased(body?.created_collection) as CreatedCollection | undefined;
  if (Array.isArray(rows) && rows.length === count) return [rows, created];
  const error = new ProtocolError(`The response does not report on each of the ${count} items`);
  throw Object.assign(error, { status: response.status });
}

/** An item that JSON cannot hold fails alone, as it would on the node. */
async function* batches(items: Items<Item>, size: number, route: BatchRoute, result: BatchResult): AsyncGenerator<Batch> {
  const { member, bytesMax = BATCH_BYTES_MAX } = route;
  let batch = new Map<number, string>();
  let bytes = 0;
  for await (const item of items) {
    const index = result.ids.push(null) - 1;
    let encoded: string;
    try {
      checkedId(typeof item === "object" ? (item.id ?? "") : item);
      encoded = encode(item);
    } catch (cause) {
      result.failures.push({ index, code: "VALIDATION_ERROR", message: (cause as Error).message });
      continue;
    }
    const isText = member === "points" && typeof item === "object" && item.text && !item.vector;
    const length = Buffer.byteLength(encoded) * (isText ? TEXT_WEIGHT : 1);
    if (batch.size && bytes + length > bytesMax) {
      yield batch;
      [batch, bytes] = [new Map<number, string>(), 0];
    }
    batch.set(index, encoded);
    bytes += length;
    if (batch.size >= size) {
      yield batch;
      [batch, bytes] = [new Map<number, string>(), 0];
    }
  }
  if (batch.size) yield batch;
}

function account(batch: Batch, rows: ItemRow[], deletes: boolean, result: BatchResult): void {
  for (const [position, index] of [...batch.keys()].entries()) {
    const row = rows[position] as ItemRow;
    const code = row.code ?? row.error_type?.toUpperCase() ?? null;
    if (row.status !== "error" && row.status !== "rejected") result.ids[index] = row.id ?? null;
    else if (code === "VECTOR_NOT_FOUND" && deletes && row.id) result.missing.push(row.id);
    else result.failures.push({ index, code, message: row.error });
  }
}

export async function sendBatches(
  items: Items<Item>,
  { batchSize = 500, requestId }: BatchOptions,
  route: BatchRoute,
): Promise<BatchResult> {
  if (!(batchSize >= 1)) throw new TypeError("batchSize must be at least 1");
  if (typeof items === "string") throw new TypeError("ids must be a list of ids, not one id");
  const callId = requestIdOrNew(requestId);
  const result: BatchResult = { ids: [], failures: [], missing: [], createdCollection: null };
  const opening = encode({ ...route.members, [route.member]: [] }).slice(0, -"]}".length);
  let number = 0;
  try {
    for await (const batch of batches(items, batchSize, route, result)) {
      const call = { method: "POST", target: route.target, body: `${opening}${[...batch.values()].join(",")}]}` };
      const response = await route.send({ ...call, requestId: `${callId}.${number++}`, reportsItems: true });
      const [rows, created] = report(response, batch.size);
      result.createdCollection ??= created ?? null;
      account(batch, rows, route.member === "ids", result);
    }
    result.failures.sort((a, b) => a.index - b.index);
    if (result.failures.length) throw new BatchError(result.failures, result.ids.length);
  } catch (error) {
    if (error instanceof WaggleError) {
      error.partial = result;
      error.requestId = callId;
      error.outcomeUnknown ||= error instanceof ProtocolError && (error.status ?? 0) < 300;
    }
    throw error;
  }
  return result;
}
