// JSON that keeps 64-bit integers. They pass through the built-in functions as strings with a random prefix.
import { randomUUID } from "node:crypto";

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Like JSON.parse, but an integer that a number cannot hold exactly becomes a bigint. */
export function parseJson(text: string): unknown {
  if (!/(?<![\d."])\d{16}/.test(text)) return JSON.parse(text);
  const prefix = randomUUID();
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${prefix}${token}"` : token,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === "string" && value.startsWith(prefix) ? BigInt(value.slice(prefix.length)) : value,
  );
}

/** Like JSON.stringify, but writes bigints and typed arrays, and refuses NaN and infinity instead of writing null. */
export function stringifyJson(root: unknown): string {
  let prefix: string | undefined;
  const text = JSON.stringify(root, (_, value: unknown) => {
    if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`${value} cannot be sent as JSON`);
    if (typeof value === "bigint") return (prefix ??= randomUUID()) + value.toString();
    return ArrayBuffer.isView(value) ? Array.from(value as Float32Array) : value;
  });
  return prefix ? text.replace(new RegExp(`"${prefix}(-?\\d+)"`, "g"), "$1") : text;
}
