// What the methods for documents take and return.
import type { Filter, Payload, WriteOptions } from "./models.js";

export type DocumentStatus = "ready" | "pending" | "failed";

/** A text of up to 16 MiB, which the node cuts into chunks and embeds in the background. */
export interface NewDocument {
  id: string;
  text: string;
  metadata?: Payload;
  source?: string;
  /** The SHA-256 of the text by default. */
  hash?: string;
  syntax?: "markdown" | "plain";
}

/** A file's bytes, or a Blob or stream of them. `fs.openAsBlob` and `fs.createReadStream` take a path. */
export type FileContent = ArrayBuffer | ArrayBufferView | Blob | AsyncIterable<Uint8Array>;

export interface FileOptions extends WriteOptions {
  /** Replaces the stored metadata. */
  metadata?: Payload;
  source?: string;
  /** If false, an id that has other content throws ConflictError. */
  replace?: boolean;
}

export interface DocumentPut {
  id: string;
  status: "ready" | "pending";
  changed: boolean;
  chunks: number;
  chunksToEmbed: number;
  /** What the node could not read of a file, such as scanned pages. */
  warnings: string[];
}

/** The version that was put last. A list has no `chunksToEmbed` and `text`, and `metadata` only on request. */
export interface StoredDocument {
  id: string;
  status: DocumentStatus;
  /** Whether searches see this version or an earlier one. */
  searchable: boolean;
  hash: string;
  chunks: number;
  source?: string;
  error?: string;
  chunksToEmbed?: number;
  metadata?: Payload;
  text?: string;
}

export interface DocumentOptions {
  /** true by default. */
  withText?: boolean;
  /** Waits up to this long while the document is pending. */
  waitMs?: number;
}

export interface DocumentSelection {
  source?: string;
  status?: DocumentStatus;
  /** Selects by the metadata. */
  filter?: Filter;
  /** A member of the metadata. */
  orderBy?: string;
  descending?: boolean;
  withMetadata?: boolean;
}

export interface DocumentPage {
  documents: StoredDocument[];
  /** null only on the last page; any page can be shorter than the limit. */
  nextCursor: string | null;
}

export interface BacklogOptions {
  /** Waits up to this long while more than `untilChunks` chunks are left. */
  waitMs?: number;
  untilChunks?: number;
}

/** The documents and chunks that wait for the model, and the documents that have failed. */
export interface Backlog {
  documents: number;
  chunks: number;
  failed: number;
  /** Puts are refused while so many chunks wait. */
  chunksMax: number;
  /** Why it does not shrink. */
  stalled?: string;
}

export interface Reembedding {
  collection: string;
  /** Its documents, texts and other points. */
  total: number;
}
