export { Client } from "./client.js";
export { Float } from "./cypher.js";
export type * from "./document-models.js";
export * from "./errors.js";
export { parseJson, stringifyJson } from "./json.js";
export type * from "./models.js";
export type * from "./tenant-models.js";
export { RawResponse } from "./transport.js";
export { pathSegment } from "./wire.js";
