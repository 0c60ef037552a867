// JSON that keeps 64-bit integers.

// TypeScript's library does not declare JSON's access to the source text yet.
declare const JSON: {
  parse(text: string, reviver?: (key: string, value: unknown, context: { source?: string }) => unknown): unknown;
  stringify(value: unknown, replacer: (key: string, value: unknown) => unknown): string;
  rawJSON(text: string): unknown;
};

/** Like JSON.parse, but an integer that a number cannot hold exactly becomes a bigint. */
export function parseJson(text: string): unknown {
  if (!/(?<![\d."])\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source = "" }) =>
    /^-?\d{16,}$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value,
  );
}

/** Whether JSON.stringify would drop the value's content, as that of a Blob, a Map or a promise. */
function isOpaque(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  if (value instanceof Blob || value instanceof ArrayBuffer || value instanceof Promise) return true;
  return Symbol.iterator in value || Symbol.asyncIterator in value || Symbol.asyncDispose in value;
}

/** Like JSON.stringify, but writes bigints and typed arrays, and refuses what that would write as `null` or `{}`. */
export function stringifyJson(root: unknown): string {
  return JSON.stringify(root, (_, value) => {
    if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`${value} cannot be sent as JSON`);
    if (typeof value === "bigint") return JSON.rawJSON(value.toString());
    if (ArrayBuffer.isView(value)) return Array.from(value as Float32Array);
    if (isOpaque(value)) throw new TypeError(`A value of type ${value.constructor.name} cannot be sent as JSON`);
    return value;
  });
}
