// The request and the result of a Cypher statement.
import { ProtocolError } from "./errors.js";
import type { Counters, CypherOptions, CypherResult } from "./models.js";
import type { Call, RawResponse } from "./transport.js";
import { camelCased, requestIdOrNew } from "./wire.js";

const DEPTH_MAX = 200;

/** A Cypher parameter that is a float even if it is whole. A plain whole number is sent as an integer. */
export class Float {
  constructor(readonly value: number) {}
}

function floatText(value: number): string {
  if (!Number.isFinite(value)) throw new TypeError(`${value} cannot be sent as JSON`);
  const text = Object.is(value, -0) ? "-0" : String(value);
  return /[.e]/.test(text) ? text : `${text}.0`;
}

function numberText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (Number.isInteger(value) && Math.abs(value) <= 2 ** 63) {
    throw new TypeError(`The parameter ${value} is not an exact integer; pass a bigint or a Float`);
  }
  return floatText(value);
}

function objectText(value: object, depth: number): string {
  if (depth > DEPTH_MAX) throw new TypeError("A parameter contains itself, or is nested too deeply");
  if (value instanceof Float) return floatText(value.value);
  if (value instanceof Float32Array || value instanceof Float64Array) return `[${Array.from(value, floatText).join()}]`;
  if (Array.isArray(value) || value instanceof Set || (ArrayBuffer.isView(value) && Symbol.iterator in value)) {
    return `[${Array.from(value as Iterable<unknown>, (item) => valueText(item, depth + 1)).join()}]`;
  }
  if ("toJSON" in value && typeof value.toJSON === "function") {
    return valueText((value as { toJSON(): unknown }).toJSON(), depth + 1);
  }
  const members = (value instanceof Map ? [...value] : Object.entries(value)) as [unknown, unknown][];
  const texts = members
    .filter(([, member]) => member !== undefined)
    .map(([name, member]) => `${JSON.stringify(String(name))}:${valueText(member, depth + 1)}`);
  return `{${texts.join()}}`;
}

/** JSON that tells integers from floats, as Cypher does. */
function valueText(value: unknown, depth: number): string {
  if (value === null || value === undefined) return "null";
  if (typeof value === "object") return objectText(value, depth);
  if (typeof value === "number") return numberText(value);
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "string" || typeof value === "boolean") return JSON.stringify(value);
  throw new TypeError(`A ${typeof value} cannot be a parameter`);
}

export function cypherCall(query: string, params: object | undefined, options: CypherOptions): Call {
  const { timeoutMs, readOnly = false } = options;
  if (timeoutMs !== undefined && !(timeoutMs > 0 && Number.isFinite(timeoutMs))) {
    throw new TypeError("timeoutMs must be positive and finite");
  }
  const body = { query, params, timeout_ms: timeoutMs && Math.ceil(timeoutMs), read_only: readOnly || undefined };
  const requestId = readOnly ? undefined : requestIdOrNew(options.requestId);
  return { method: "POST", target: "/cypher", body: valueText(body, 0), requestId, deadlineIsFinal: true };
}

export function readCypherResult(response: RawResponse, requestId: string | undefined): CypherResult {
  let cause: unknown;
  try {
    const { columns, rows, stats } = response.json() as Partial<CypherResult> & { stats?: object };
    if (columns && rows && stats) return { columns, rows, counters: camelCased(stats) as Counters };
  } catch (error) {
    cause = error;
  }
  const message = `The response is not a statement's result: ${response.text().slice(0, 100)}`;
  const facts = { status: response.status, outcomeUnknown: requestId !== undefined, requestId: requestId ?? null };
  throw Object.assign(new ProtocolError(message, { cause }), facts);
}
