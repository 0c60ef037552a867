// The queue of a collection's uploads. It goes on while other pages are shown, and ends with the session.
import { ApiError } from "./api.js";
import { isWanted, putFile } from "./document_files.js";

/** @import {Context} from "./pages.js" */
/** @import {PickedFile} from "./picked_files.js" */

/** A browser opens six connections to a node, and the pages need some. */
const IN_FLIGHT_MAX = 3;
const BACKOFF_SECONDS_MAX = 15;

/** @type {Record<string, string>} */
const WAITS = {
  QUEUE_FULL: "The node's queue is full. The upload continues when there is room.",
  CONCURRENCY_LIMIT: "Too many requests of this tenant are in flight. The upload continues when some have ended.",
  RATE_LIMIT_EXCEEDED: "The rate limit is reached. The upload continues when it allows.",
};

/**
 * @param {number} seconds
 * @param {AbortSignal} signal ends the wait early
 */
function sleep(seconds, signal) {
  return new Promise((resolve) => {
    const wake = () => {
      signal.removeEventListener("abort", wake);
      resolve(undefined);
    };
    signal.addEventListener("abort", wake);
    setTimeout(wake, seconds * 1000);
  });
}

/** What became of the files that were added since the queue was last idle. */
class Report {
  total = 0;
  stored = 0;
  unchanged = 0;
  cancelled = 0;
  /** @type {string[]} paths of files of other types */
  skipped = [];
  /** @type {{file: PickedFile, message: string}[]} */
  rejected = [];
  /** @type {{file: PickedFile, message: string}[]} */
  warnings = [];
  /** @type {PickedFile[]} files whose paths belong to documents with other content */
  existing = [];

  get done() {
    return this.stored + this.unchanged + this.cancelled + this.rejected.length + this.existing.length;
  }
}

/** Dispatches `change` whenever its state does, and `idle` when the last file is done. */
export class Uploads extends EventTarget {
  report = new Report();
  /** Chunks that the uploads gave the model to embed. Whoever sees the backlog empty sets it to 0. */
  chunksQueued = 0;
  /** @type {PickedFile[]} */
  #waiting = [];
  /** @type {Map<string, string>} each path in flight, with the reason why it waits for a retry, or "" */
  #inFlight = new Map();
  #stop = new AbortController();
  #put;

  /**
   * @param {Context} context
   * @param {string} collection
   */
  constructor({ api, sessionSignal }, collection) {
    super();
    this.#put = (/** @type {PickedFile} */ file) => putFile(api, collection, file);
    sessionSignal.addEventListener("abort", () => this.stop());
    window.addEventListener("beforeunload", (event) => this.isBusy && event.preventDefault(), { signal: sessionSignal });
  }

  get isBusy() {
    return this.#inFlight.size > 0;
  }

  get waitReason() {
    return [...this.#inFlight.values()].find(Boolean);
  }

  /** @param {PickedFile[]} files */
  add(files) {
    if (!this.isBusy) this.report = new Report();
    const paths = new Set();
    for (const file of files.toSorted((a, b) => a.path.localeCompare(b.path))) {
      if (!isWanted(file)) {
        this.report.skipped.push(file.path);
        continue;
      }
      ++this.report.total;
      if (paths.has(file.path)) this.report.rejected.push({ file, message: "Another of these files has the same path. Drop their folders instead." });
      else this.#waiting.push(file);
      paths.add(file.path);
    }
    this.#advance();
  }

  /** Sends the files again that were held back, to replace their documents. The rest of the report stays. */
  replaceExisting() {
    this.#waiting.push(...this.report.existing.splice(0).map((file) => ({ ...file, replace: true })));
    this.#advance();
  }

  /** Requests that were sent still finish. */
  stop() {
    this.report.cancelled += this.#waiting.splice(0).length;
    this.#stop.abort();
    this.#stop = new AbortController();
    this.#advance();
  }

  #advance() {
    while (this.#inFlight.size < IN_FLIGHT_MAX) {
      // Two versions of a file must arrive in order.
      const index = this.#waiting.findIndex((one) => !this.#inFlight.has(one.path));
      const [file] = index < 0 ? [] : this.#waiting.splice(index, 1);
      if (!file) break;
      this.#inFlight.set(file.path, "");
      void this.#upload(file).then(() => {
        this.#inFlight.delete(file.path);
        this.#advance();
        if (!this.isBusy) this.dispatchEvent(new Event("idle"));
      });
    }
    this.dispatchEvent(new Event("change"));
  }

  /** @param {PickedFile} file */
  async #upload(file) {
    const { report } = this;
    const { signal } = this.#stop;
    for (let backoff = 1; !signal.aborted; backoff = Math.min(2 * backoff, BACKOFF_SECONDS_MAX)) {
      try {
        const put = await this.#put(file);
        ++report[put.changed ? "stored" : "unchanged"];
        this.chunksQueued += put.changed ? put.chunks_to_embed : 0;
        for (const message of put.warnings ?? []) report.warnings.push({ file, message });
        return;
      } catch (error) {
        if (error instanceof ApiError && error.code === "CONFLICT" && !file.replace) {
          report.existing.push(file);
          return;
        }
        // The other files must not reach a new collection of that name.
        if (error instanceof ApiError && error.code === "COLLECTION_NOT_FOUND") this.stop();
        const reason = error instanceof ApiError && WAITS[error.code];
        if (!reason) {
          report.rejected.push({ file, message: error instanceof Error ? error.message : String(error) });
          return;
        }
        this.#inFlight.set(file.path, reason);
        this.dispatchEvent(new Event("change"));
        if (!signal.aborted) await sleep(Math.max(backoff, error.retryAfter), signal);
      }
    }
    ++report.cancelled;
  }
}

/** @type {WeakMap<AbortSignal, Map<string, Uploads>>} */
const sessions = new WeakMap();

/**
 * @param {Context} context
 * @param {Api.Collection} collection
 */
export function uploadsOf(context, { name, created_at: created }) {
  const queues = sessions.get(context.sessionSignal) ?? new Map();
  sessions.set(context.sessionSignal, queues);
  // A new collection does not inherit the report of a deleted one of the same name.
  const key = `${created} ${name}`;
  if (!queues.has(key)) queues.set(key, new Uploads(context, name));
  return /** @type {Uploads} */ (queues.get(key));
}
