import { report, sendBatches, type Items } from "./batches.js";
import { cypherCall, readCypherResult } from "./cypher.js";
import type * as documents from "./document-models.js";
import { Documents, SELECTION_OPTIONS } from "./documents.js";
import { BatchError } from "./errors.js";
import { stringifyJson } from "./json.js";
import type * as models from "./models.js";
import { TenantMethods } from "./tenants.js";
import { checkOptions, Endpoints, send, type Call, type RawResponse } from "./transport.js";
import * as wire from "./wire.js";

const BATCH_QUERIES_MAX = 100;
const LIST_OPTIONS = ["filter", "includeVectors"];

/** A client of one node, or of several nodes of one cluster. */
export class Client extends TenantMethods {
  #endpoints: Endpoints;
  readonly #options: models.ClientOptions;
  readonly #send = (call: Call) => send(call, this.#options, this.#endpoints);

  constructor(endpoints: string | readonly string[], options: models.ClientOptions = {}) {
    super();
    this.#endpoints = new Endpoints(endpoints);
    this.#options = checkOptions({ ...options });
  }

  /** A client with another key or other options, which shares this one's choice of endpoint. */
  withOptions(options: models.ClientOptions): Client {
    const other = new Client(this.#endpoints.urls, { ...this.#options, ...options });
    other.#endpoints = this.#endpoints;
    return other;
  }

  /** Throws ConflictError if the name is taken. */
  async createCollection(name: string, config: models.CollectionConfig = {}): Promise<models.Collection> {
    return wire.camelCased(await this.#write("/collections", { ...config, name })) as models.Collection;
  }

  async getCollection(name: string): Promise<models.Collection> {
    return (await this.#describe(wire.collectionPath(name))) as models.Collection;
  }

  async listCollections(): Promise<models.Collection[]> {
    let found: models.Collection[] = [];
    for (;;) {
      const page = await this.#describe(`/collections?offset=${found.length}`);
      const { collections, total } = page as { collections: models.Collection[]; total: number };
      found = found.concat(collections);
      if (!collections.length || found.length >= total) return found;
    }
  }

  async deleteCollection(name: string, options: models.WriteOptions = {}): Promise<void> {
    const requestId = wire.requestIdOrNew(options.requestId);
    await this.#send({ method: "DELETE", target: wire.collectionPath(name), requestId });
  }

  /** Writes any number of vectors and texts, and creates a missing collection. Throws BatchError if some failed. */
  async upsertPoints(
    collection: string,
    points: Items<models.Point>,
    { batchSize, requestId, ...chunking }: models.BatchOptions & models.Chunking = {},
  ): Promise<models.BatchResult> {
    const [target, members] = [`${wire.collectionPath(collection)}/points`, { ...chunking, continueOnError: true }];
    return sendBatches(points, { batchSize, requestId }, { send: this.#send, target, member: "points", members });
  }

  /** Another name of `upsertPoints`. */
  upsert(...parameters: Parameters<Client["upsertPoints"]>): Promise<models.BatchResult> {
    return this.upsertPoints(...parameters);
  }

  /** Searches by words, by meaning or by both. */
  async query(collection: string, options: models.QueryOptions): Promise<models.SearchResult> {
    const response = await this.#read(`${wire.collectionPath(collection)}/query`, options);
    return wire.readSearch(response.json() as wire.SearchRow, response.stalenessMs);
  }

  /** Reads a point or a whole text. Throws NotFoundError if there is none. */
  async get(collection: string, id: models.Id): Promise<models.StoredPoint> {
    const response = await this.#read("/vector", { collection, id: wire.checkedId(id) });
    return wire.readPoint(response.json() as wire.PointRow, response.stalenessMs);
  }

  /** Replaces the given parts of a point. Throws ConflictError if `ifVersion` does not match. */
  async update(collection: string, id: models.Id, changes: models.Changes): Promise<models.StoredPoint> {
    const row = await this.#write("/update", { ...changes, collection, id: wire.checkedId(id) });
    return wire.readPoint(row as wire.PointRow, null);
  }

  /** Deletes points and texts. Ids that do not exist are no error, and are listed in `missing`. */
  delete(collection: string, ids: Items<models.Id>, options: models.BatchOptions = {}): Promise<models.BatchResult> {
    return sendBatches(ids, options, { send: this.#send, target: "/batch_delete", member: "ids", members: { collection } });
  }

  /** Returns the number of deleted points. */
  async deleteByFilter(collection: string, filter: models.Filter, options: models.WriteOptions = {}): Promise<number> {
    const target = `${wire.collectionPath(collection)}/vectors/delete_by_filter`;
    return ((await this.#write(target, { ...options, filter, withResults: false })) as { deleted: number }).deleted;
  }

  /** Reads one page of points, in the byte order of their ids. */
  async page(
    collection: string,
    options: models.ListOptions & { cursor?: string | null; limit?: number } = {},
  ): Promise<models.Page> {
    wire.refuseUnknown(options, [...LIST_OPTIONS, "cursor", "limit"]);
    const { cursor, limit = 100, filter, includeVectors = false } = options;
    // An empty cursor lets the node end a large first page early instead of refusing it.
    const params = { cursor: cursor ?? "", limit, filter, include_vectors: includeVectors };
    const target = wire.withParams(`${wire.collectionPath(collection)}/vectors`, params);
    const response = await this.#send({ method: "GET", target });
    const body = response.json() as { vectors: wire.PointRow[]; next_cursor?: string };
    const { stalenessMs } = response;
    const points = body.vectors.map((row) => wire.readPoint(row, stalenessMs));
    return { points, nextCursor: body.next_cursor ?? null, stalenessMs };
  }

  /** Yields all matching points, and reads a page at a time. */
  async *scroll(
    collection: string,
    options: models.ListOptions & { pageSize?: number } = {},
  ): AsyncGenerator<models.StoredPoint, void> {
    wire.refuseUnknown(options, [...LIST_OPTIONS, "pageSize"]);
    const { pageSize: limit, ...selection } = options;
    let cursor: string | null = "";
    while (cursor !== null) {
      const page: models.Page = await this.page(collection, { ...selection, limit, cursor });
      yield* page.points;
      cursor = page.nextCursor;
    }
  }

  /** Like `query`, for any number. Throws BatchError at the end if some failed. */
  async searchBatch(collection: string, queries: readonly models.QueryOptions[]): Promise<models.SearchResult[]> {
    const target = `${wire.collectionPath(collection)}/query/batch`;
    const results: (models.SearchResult | null)[] = [];
    const failures: models.ItemFailure[] = [];
    for (let start = 0; start < queries.length; start += BATCH_QUERIES_MAX) {
      const batch = queries.slice(start, start + BATCH_QUERIES_MAX);
      const body = wire.encode({ queries: batch });
      const response = await this.#send({ method: "POST", target, body, reportsItems: true });
      for (const row of report(response, batch.length)[0]) {
        const ok = row.status === "ok";
        if (!ok) failures.push({ index: results.length, code: row.code ?? null, message: row.error });
        results.push(ok ? wire.readSearch(row, response.stalenessMs) : null);
      }
    }
    if (failures.length) throw new BatchError(failures, results.length, results);
    return results as models.SearchResult[];
  }

  /** Returns when the text is durable, which can be before it is embedded. Waits while the backlog is full. */
  async putDocument(
    collection: string,
    document: documents.NewDocument,
    options: models.WriteOptions = {},
  ): Promise<documents.DocumentPut> {
    return this.#documents(collection).put(document, options);
  }

  /** Like `putDocument`, for any number. Throws BatchError at the end if some were rejected. */
  async putDocuments(
    collection: string,
    items: Items<documents.NewDocument>,
    options: models.BatchOptions = {},
  ): Promise<models.BatchResult> {
    return this.#documents(collection).putAll(items, options);
  }

  /** Like `putDocument`, for a file that the node reads; see `warnings`. The ending of `id` chooses the format. */
  async putFile(
    collection: string,
    id: string,
    content: documents.FileContent,
    options: documents.FileOptions = {},
  ): Promise<documents.DocumentPut> {
    return this.#documents(collection).putFile(id, content, options);
  }

  /** Merges `metadata` into the document's, where null removes a member. Returns the document without its text. */
  async patchDocument(
    collection: string,
    id: string,
    metadata: models.Payload,
    options: models.WriteOptions = {},
  ): Promise<documents.StoredDocument> {
    return this.#documents(collection).patch(id, metadata, options);
  }

  /** Throws NotFoundError if there is none. */
  async getDocument(
    collection: string,
    id: string,
    options: documents.DocumentOptions = {},
  ): Promise<documents.StoredDocument> {
    return this.#documents(collection).get(id, options);
  }

  /** Reads one page of documents, without their texts. */
  async pageDocuments(
    collection: string,
    options: documents.DocumentSelection & { cursor?: string | null; limit?: number } = {},
  ): Promise<documents.DocumentPage> {
    return this.#documents(collection).page(options);
  }

  /** Yields all matching documents without their texts, and reads a page at a time. */
  async *listDocuments(
    collection: string,
    options: documents.DocumentSelection & { pageSize?: number } = {},
  ): AsyncGenerator<documents.StoredDocument, void> {
    wire.refuseUnknown(options, [...SELECTION_OPTIONS, "pageSize"]);
    const { pageSize: limit, ...selection } = options;
    let cursor: string | null = "";
    while (cursor !== null) {
      const page: documents.DocumentPage = await this.pageDocuments(collection, { ...selection, limit, cursor });
      yield* page.documents;
      cursor = page.nextCursor;
    }
  }

  /** Deletes a document, with a pending version. Throws NotFoundError if there is none. */
  async deleteDocument(collection: string, id: string, options: models.WriteOptions = {}): Promise<void> {
    return this.#documents(collection).delete(id, options);
  }

  /** What waits for the model. */
  async backlog(collection: string, options: documents.BacklogOptions = {}): Promise<documents.Backlog> {
    return this.#documents(collection).backlog(options);
  }

  /** Returns when no document is pending; see `failed`. Throws UnavailableError if the embedding stays stalled. */
  async waitUntilEmbedded(collection: string): Promise<documents.Backlog> {
    return this.#documents(collection).waitForBacklog(0);
  }

  /** Embeds a collection again with another provider, while searches go on. Another call continues it. */
  async reembed(collection: string, provider: string): Promise<documents.Reembedding> {
    return this.#documents(collection).reembed(provider);
  }

  /** Runs one statement on the tenant's graph, as one transaction. An error in the statement has a `position`. */
  async cypher(
    query: string,
    params?: Record<string, unknown>,
    options: models.CypherOptions = {},
  ): Promise<models.CypherResult> {
    const call = cypherCall(query, params, options);
    return readCypherResult(await this.#send(call), call.requestId);
  }

  /** The tenant's metered usage. */
  async usage(): Promise<models.Usage> {
    return ((await this.#describe("/hub/usage/statistics")) as { stats: models.Usage }).stats;
  }

  /** The tenant's limits, and how much of each is used. */
  async quota(): Promise<models.Quota> {
    return ((await this.#describe("/hub/usage/quota")) as { quota: models.Quota }).quota;
  }

  /**
   * Calls any route, with the node's own member names. Encode names and ids in `path` with `pathSegment`.
   * Not every route honours request ids, so only GET, HEAD and `idempotent` calls are retried after an unknown outcome.
   */
  async request(method: string, path: string, options: models.RequestOptions = {}): Promise<RawResponse> {
    const { body, params = {}, headers, idempotent = false } = options;
    if (!path.startsWith("/") || /[#\\\s]|^[^?]*\/(\.|%2e){1,2}([/?]|$)/i.test(path)) {
      throw new TypeError("path must start with '/', and its names and ids must be encoded with pathSegment");
    }
    const reads = /^(GET|HEAD)$/i.test(method);
    if (reads && body !== undefined) throw new TypeError(`${method} takes no body`);
    // No route takes a JSON string, and one that takes a file would store its quotes.
    const isVerbatim = body === undefined || typeof body === "string";
    return this.#send({
      method: method.toUpperCase(),
      target: wire.withParams(path, params),
      body: isVerbatim ? body : ((await wire.bytesOf(body)) ?? stringifyJson(body)),
      requestId: reads ? undefined : wire.requestIdOrNew(options.requestId),
      idempotent: reads || idempotent,
      headers,
    });
  }

  protected override send(call: Call): Promise<RawResponse> {
    return this.#send(call);
  }

  #documents(collection: string): Documents {
    return new Documents(this.#send, this.#options, collection);
  }

  async #describe(target: string): Promise<unknown> {
    return wire.camelCased((await this.#send({ method: "GET", target })).json());
  }

  #read(target: string, body: object): Promise<RawResponse> {
    return this.#send({ method: "POST", target, body: wire.encode(body) });
  }

  async #write(target: string, members: models.WriteOptions & Record<string, unknown>): Promise<unknown> {
    const { requestId, ...body } = members;
    const call = { method: "POST", target, body: wire.encode(body), requestId: wire.requestIdOrNew(requestId) };
    return (await this.#send(call)).json();
  }
}
