// Cuts a write of any size into requests, and accounts for each item.
import { BatchError, ConflictError, ProtocolError, WaggleError } from "./errors.js";
import type { BatchOptions, BatchResult, Chunking, Id, Point } from "./models.js";
import { TextBudget, workOfText } from "./text-budget.js";
import type { Call, RawResponse } from "./transport.js";
import { checkedId, collectionPath, encode, requestIdOrNew, type PointRow } from "./wire.js";

const BATCH_BYTES_MAX = 8 << 20;
const MEMBERS = { "/insert_vectors": "vectors", "/insert_texts": "texts", "/batch_delete": "ids" };

export type Items<T> = Iterable<T> | AsyncIterable<T>;
type Item = Id | { id?: Id };
/** Encoded items by their index. */
type Batch = Map<number, string>;

interface ItemRow {
  status: string;
  id?: string;
  client_id?: string;
  error: string;
  error_type?: string;
  /** Of a rejected document. */
  code?: string;
  results: PointRow[];
}

interface BatchRoute {
  send(batch: Batch, requestId: string): Promise<RawResponse>;
  /** Gives a row for each item. */
  read(batch: Batch, response: RawResponse): ItemRow[];
  /** Whether the request embeds the item with this index. */
  isText?(index: number): boolean;
  deletes?: boolean;
  bytesMax?: number;
}

export function itemRows(response: RawResponse, count: number, member = "results"): ItemRow[] {
  const rows = (response.json() as Record<string, ItemRow[] | undefined> | null)?.[member];
  if (Array.isArray(rows) && rows.length === count) return rows;
  const error = new ProtocolError(`The response does not report on each of the ${count} items`);
  throw Object.assign(error, { status: response.status });
}

/** An item that JSON cannot hold fails alone, as it would on the node. */
async function* batches(items: Items<Item>, size: number, bytesMax: number, result: BatchResult): AsyncGenerator<Batch> {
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

export async function writeBatches(
  send: (call: Call) => Promise<RawResponse>,
  target: keyof typeof MEMBERS,
  collection: string,
  items: Items<Item>,
  options: BatchOptions,
): Promise<BatchResult> {
  return sendBatches(items, options, {
    deletes: target === "/batch_delete",
    isText: () => target === "/insert_texts",
    send(batch, requestId) {
      const body = `{"collection":${encode(collection)},"${MEMBERS[target]}":[${[...batch.values()].join(",")}]}`;
      return send({ method: "POST", target, body, requestId, reportsItems: true });
    },
    read: (batch, response) => itemRows(response, batch.size),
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
  const texts = new Set<number>();
  async function* noted() {
    for await (const point of points) {
      if (point.text && !point.vector) texts.add(given.length);
      given.push(String(point.id));
      yield point;
    }
  }
  const route: BatchRoute = {
    isText: (index) => texts.has(index),
    send: (batch, batchId) =>
      send({ method: "POST", target, body: `${opening}${[...batch.values()].join(",")}]}`, requestId: batchId }),
    read(batch, response) {
      const reply = response.json() as { status?: string; ids?: string[] } | null;
      // The node does not repeat the ids of vectors that all have one.
      const ids = reply?.ids ?? [...batch.keys()].map((index) => given[index]);
      if (reply?.status !== "acknowledged" || ids.length !== batch.size) {
        const error = new ProtocolError(`The response does not acknowledge the ${batch.size} points`);
        throw Object.assign(error, { status: response.status });
      }
      return ids.map((id) => ({ status: "ok", id, error: "", results: [] }));
    },
  };
  return sendBatches(noted(), { batchSize, requestId }, route);
}

/** Sends the first items, as many as the budget allows. */
async function sendPart(
  route: BatchRoute,
  rest: [number, string][],
  budget: TextBudget,
  requestId: string,
): Promise<[Batch, RawResponse]> {
  const works = rest.map(([index, encoded]) => (route.isText?.(index) ? workOfText(encoded) : 0));
  let conflict: unknown;
  for (const cut of budget.cuts(works)) {
    const part = new Map(rest.slice(0, cut.count));
    try {
      const response = await route.send(part, requestId);
      budget.record(cut, response.deadlineShare);
      return [part, response];
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error;
      conflict ??= error;
    }
  }
  throw conflict;
}

function account(part: Batch, rows: ItemRow[], deletes: boolean, result: BatchResult): void {
  for (const [position, index] of [...part.keys()].entries()) {
    const row = rows[position] as ItemRow;
    const code = row.error_type?.toUpperCase() ?? null;
    if (row.status === "ok") result.ids[index] = row.id ?? row.client_id ?? null;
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
  const result: BatchResult = { ids: [], failures: [], missing: [] };
  const budget = new TextBudget();
  let number = 0;
  try {
    for await (const batch of batches(items, batchSize, route.bytesMax ?? BATCH_BYTES_MAX, result)) {
      const rest = [...batch];
      while (rest.length) {
        const [part, response] = await sendPart(route, rest, budget, `${callId}.${number++}`);
        account(part, route.read(part, response), route.deletes ?? false, result);
        rest.splice(0, part.size);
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
