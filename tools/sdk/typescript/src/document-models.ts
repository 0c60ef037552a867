// What the methods for documents take and return.
import type { Payload } from "./models.js";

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

export interface DocumentPut {
  id: string;
  status: "ready" | "pending";
  changed: boolean;
  chunks: number;
  chunksToEmbed: number;
}

/** The version that was put last. A list has no `chunksToEmbed`, `metadata` and `text`. */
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
