// Documents, which the node embeds in the background, and changing the model of a collection.
import { createHash } from "node:crypto";
import { sendBatches, type Items } from "./batches.js";
import type * as models from "./document-models.js";
import { RateLimitError, UnavailableError, WaggleError, type ProtocolError } from "./errors.js";
import { stringifyJson } from "./json.js";
import type { BatchOptions, BatchResult, ClientOptions, Payload, WriteOptions } from "./models.js";
import { DEFAULTS, type Call, type RawResponse } from "./transport.js";
import { bytesOf, collectionPath, encode, pathSegment, read, refuseUnknown, requestIdOrNew, withParams } from "./wire.js";

const BATCH_BYTES_MAX = 1 << 20;
const POLL_MS = 10_000;
export const SELECTION_OPTIONS = ["source", "status", "filter", "orderBy", "descending", "withMetadata"];

/** The boundary is not random, because a repeated request id needs the same body. */
function formOf(metadata: Payload, file: Uint8Array) {
  const boundary = createHash("sha256").update(file).digest("hex");
  const part = (name: string) => `--${boundary}\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n`;
  const head = `${part("metadata")}${stringifyJson(metadata)}\r\n${part("file")}`;
  const body = Buffer.concat([Buffer.from(head), file, Buffer.from(`\r\n--${boundary}--\r\n`)]);
  return { body, headers: { "content-type": `multipart/form-data; boundary=${boundary}` } };
}

interface ReembeddingStep extends models.Reembedding {
  state: string;
  chunksToEmbed: number;
  cursor?: string;
  stalled?: string;
}

function wholeMs(waitMs: number): number {
  if (!(waitMs >= 0 && Number.isFinite(waitMs))) throw new TypeError("waitMs must be finite, and not negative");
  return Math.ceil(waitMs);
}

/** The requests on the documents of one collection. `Client` describes them. */
export class Documents {
  readonly #path: string;

  constructor(
    private readonly send: (call: Call) => Promise<RawResponse>,
    private readonly options: ClientOptions,
    private readonly collection: string,
  ) {
    this.#path = collectionPath(collection);
  }

  async put(document: models.NewDocument, options: WriteOptions): Promise<models.DocumentPut> {
    const requestId = requestIdOrNew(options.requestId);
    return this.#put({ method: "PUT", target: this.#pathOf(document.id), body: encode(document), requestId });
  }

  async putFile(id: string, content: models.FileContent, options: models.FileOptions): Promise<models.DocumentPut> {
    refuseUnknown(options, ["metadata", "source", "replace", "requestId"]);
    const { metadata, source, replace } = options;
    const target = withParams(`${this.#path}/files/${pathSegment(id)}`, { source, replace });
    const requestId = requestIdOrNew(options.requestId);
    const body = await bytesOf(content);
    // A string is refused because it could be the file's path as well as its text.
    if (!body) throw new TypeError("content must be bytes, a Blob or a stream; fs.openAsBlob makes one of a path");
    const sent = metadata ? formOf(metadata, body) : { body, headers: { "content-type": "application/octet-stream" } };
    return this.#put({ method: "PUT", target, requestId, ...sent });
  }

  putAll(documents: Items<models.NewDocument>, options: BatchOptions): Promise<BatchResult> {
    return sendBatches(documents, options, {
      bytesMax: BATCH_BYTES_MAX,
      send: (call) => this.#putWhenThereIsRoom(call),
      target: `${this.#path}/documents`,
      member: "documents",
    });
  }

  async patch(id: string, metadata: Payload, options: WriteOptions): Promise<models.StoredDocument> {
    const requestId = requestIdOrNew(options.requestId);
    const call = { method: "PATCH", target: this.#pathOf(id), body: encode({ metadata }), requestId };
    return read<models.StoredDocument>(await this.send(call), "status");
  }

  async get(id: string, { withText = true, waitMs = 0 }: models.DocumentOptions): Promise<models.StoredDocument> {
    const target = withParams(this.#pathOf(id), { with_text: withText, wait_ms: wholeMs(waitMs) });
    return read<models.StoredDocument>(await this.send({ method: "GET", target }), "status");
  }

  async page(
    options: models.DocumentSelection & { cursor?: string | null; limit?: number },
  ): Promise<models.DocumentPage> {
    refuseUnknown(options, [...SELECTION_OPTIONS, "cursor", "limit"]);
    const { cursor, limit = 100, source, status, filter, orderBy, descending, withMetadata } = options;
    const direction = descending ? "desc" : undefined;
    const params = { cursor, limit, source, status, filter, order_by: orderBy, direction, with_metadata: withMetadata };
    const target = withParams(`${this.#path}/documents`, params);
    const response = await this.send({ method: "GET", target });
    const page = read<{ documents: models.StoredDocument[]; nextCursor?: string | null }>(response, "documents");
    return { documents: page.documents, nextCursor: page.nextCursor ?? null };
  }

  async delete(id: string, options: WriteOptions): Promise<void> {
    await this.send({ method: "DELETE", target: this.#pathOf(id), requestId: requestIdOrNew(options.requestId) });
  }

  async backlog({ waitMs = 0, untilChunks = 0 }: models.BacklogOptions): Promise<models.Backlog> {
    const target = withParams(`${this.#path}/backlog`, { wait_ms: wholeMs(waitMs), until_chunks: untilChunks });
    return read<models.Backlog>(await this.send({ method: "GET", target }), "chunksMax");
  }

  async waitForBacklog(untilChunks: number): Promise<models.Backlog> {
    const watch = this.#stallWatch();
    for (;;) {
      const waiting = await this.backlog({ waitMs: POLL_MS, untilChunks });
      if (waiting.chunks <= untilChunks) return waiting;
      watch(waiting.chunks, waiting.stalled);
    }
  }

  async reembed(embeddingProvider: string): Promise<models.Reembedding> {
    const watch = this.#stallWatch();
    const target = `${this.#path}/reembed`;
    let cursor: string | undefined;
    for (;;) {
      const body = encode({ embeddingProvider, cursor });
      const response = await this.send({ method: "POST", target, body, requestId: requestIdOrNew(undefined) });
      const step = read<ReembeddingStep>(response, "state");
      if (step.state === "completed") return { collection: step.collection, total: step.total };
      watch(step.chunksToEmbed, step.stalled);
      cursor = step.cursor;
    }
  }

  #pathOf(id: string): string {
    return `${this.#path}/documents/${pathSegment(id)}`;
  }

  /** Ends a wait when more than `retries` answers in a row are stalled and show no progress. */
  #stallWatch(): (chunks: number, stalled?: string) => void {
    let [stalls, before] = [0, 0];
    return (chunks, stalled = "") => {
      stalls = stalled && chunks >= before ? stalls + 1 : 0;
      before = chunks;
      if (stalls > (this.options.retries ?? DEFAULTS.retries)) {
        throw new UnavailableError(`The embedding of collection "${this.collection}" is stalled: ${stalled}`);
      }
    };
  }

  #isWaitedFor(error: unknown): error is RateLimitError {
    if (!(error instanceof RateLimitError) || error.code !== "QUEUE_FULL") return false;
    return (error.retryAfterMs ?? 0) <= (this.options.maxRetryAfterMs ?? DEFAULTS.maxRetryAfterMs);
  }

  async #put(call: Call): Promise<models.DocumentPut> {
    const response = await this.#putWhenThereIsRoom(call);
    try {
      const put = read<Omit<models.DocumentPut, "warnings">>(response, "status");
      return { warnings: [], ...put };
    } catch (error) {
      throw Object.assign(error as ProtocolError, { outcomeUnknown: true, requestId: call.requestId });
    }
  }

  async #putWhenThereIsRoom(call: Call): Promise<RawResponse> {
    let outcomeUnknown = false;
    let hadRoom = false;
    try {
      for (;;) {
        try {
          return await this.send(call);
        } catch (refusal) {
          if (!this.#isWaitedFor(refusal)) throw refusal;
          outcomeUnknown ||= refusal.outcomeUnknown;
          const { chunks, chunksMax } = await this.backlog({});
          const enough = Math.floor((chunksMax * 3) / 4);
          // The backlog may have just shrunk. If it has room twice, another queue is full.
          if (hadRoom && chunks <= enough) throw refusal;
          hadRoom = chunks <= enough;
          if (!hadRoom) await this.waitForBacklog(enough);
        }
      }
    } catch (error) {
      if (error instanceof WaggleError) {
        error.outcomeUnknown ||= outcomeUnknown;
        error.requestId = call.requestId ?? null;
      }
      throw error;
    }
  }
}
