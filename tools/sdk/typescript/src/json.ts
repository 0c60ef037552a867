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

/** Like JSON.stringify, but writes bigints and typed arrays, and refuses NaN and infinity instead of writing null. */
export function stringifyJson(root: unknown): string {
  return JSON.stringify(root, (_, value) => {
    if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`${value} cannot be sent as JSON`);
    if (typeof value === "bigint") return JSON.rawJSON(value.toString());
    return ArrayBuffer.isView(value) ? Array.from(value as Float32Array) : value;
  });
}
