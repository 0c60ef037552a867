// Cuts a write of any size into requests, and accounts for each item.
import { BatchError, ProtocolError, WaggleError } from "./errors.js";
import type { BatchOptions, BatchResult, Chunking, Id, Point } from "./models.js";
import type { Call, RawResponse } from "./transport.js";
import { checkedId, collectionPath, encode, requestIdOrNew, type PointRow } from "./wire.js";

const BATCH_BYTES_MAX = 8 << 20;
const MEMBERS = { "/insert_vectors": "vectors", "/insert_texts": "texts", "/batch_delete": "ids" };

export type Items<T> = Iterable<T> | AsyncIterable<T>;
type Item = Id | { id?: Id };

interface ItemRow {
  status: string;
  id?: string;
  client_id?: string;
  error: string;
  error_type?: string;
  results: PointRow[];
}

export function itemRows(response: RawResponse, count: number): ItemRow[] {
  const rows = (response.json() as { results?: ItemRow[] } | null)?.results;
  if (Array.isArray(rows) && rows.length === count) return rows;
  const error = new ProtocolError(`The response does not report on each of the ${count} items`);
  throw Object.assign(error, { status: response.status });
}

/** Yields encoded items by their index. One that JSON cannot hold fails alone, as it would on the node. */
async function* batches(items: Items<Item>, size: number, result: BatchResult): AsyncGenerator<Map<number, string>> {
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
    const length = Buffer.byteLength(encoded);
    if (batch.size && bytes + length > BATCH_BYTES_MAX) {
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

export async function writeBatches(
  send: (call: Call) => Promise<RawResponse>,
  target: keyof typeof MEMBERS,
  collection: string,
  items: Items<Item>,
  options: BatchOptions,
): Promise<BatchResult> {
  return sendBatches(items, options, target === "/batch_delete", async (batch, requestId) => {
    const body = `{"collection":${encode(collection)},"${MEMBERS[target]}":[${[...batch.values()].join(",")}]}`;
    return itemRows(await send({ method: "POST", target, body, requestId }), batch.size);
  });
}

export async function writePoints(
  send: (call: Call) => Promise<RawResponse>,
  collection: string,
  points: Items<Point>,
  { batchSize, requestId, ...chunking }: BatchOptions & Chunking,
): Promise<BatchResult> {
  const target = `${collectionPath(collection)}/points`;
  const opening = encode({ ...chunking, points: [] }).slice(0, -"]}".length);
  const given: string[] = [];
  async function* noted() {
    for await (const point of points) {
      given.push(String(point.id));
      yield point;
    }
  }
  return sendBatches(noted(), { batchSize, requestId }, false, async (batch, batchId) => {
    const body = `${opening}${[...batch.values()].join(",")}]}`;
    const response = await send({ method: "POST", target, body, requestId: batchId });
    const reply = response.json() as { status?: string; ids?: string[] } | null;
    // The node does not repeat the ids of vectors that all have one.
    const ids = reply?.ids ?? [...batch.keys()].map((index) => given[index]);
    if (reply?.status !== "acknowledged" || ids.length !== batch.size) {
      const error = new ProtocolError(`The response does not acknowledge the ${batch.size} points`);
      throw Object.assign(error, { status: response.status });
    }
    return ids.map((id) => ({ status: "ok", id, error: "", results: [] }));
  });
}

async function sendBatches(
  items: Items<Item>,
  { batchSize = 500, requestId }: BatchOptions,
  deletes: boolean,
  send: (batch: Map<number, string>, requestId: string) => Promise<ItemRow[]>,
): Promise<BatchResult> {
  if (!(batchSize >= 1)) throw new TypeError("batchSize must be at least 1");
  if (typeof items === "string") throw new TypeError("ids must be a list of ids, not one id");
  const callId = requestIdOrNew(requestId);
  const result: BatchResult = { ids: [], failures: [], missing: [] };
  let number = 0;
  try {
    for await (const batch of batches(items, batchSize, result)) {
      const rows = await send(batch, `${callId}.${number++}`);
      for (const [position, index] of [...batch.keys()].entries()) {
        const row = rows[position] as ItemRow;
        const code = row.error_type?.toUpperCase() ?? null;
        if (row.status === "ok") result.ids[index] = row.id ?? row.client_id ?? null;
        else if (code === "VECTOR_NOT_FOUND" && deletes && row.id) result.missing.push(row.id);
        else result.failures.push({ index, code, message: row.error });
      }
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
