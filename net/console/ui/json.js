// JSON whose numbers survive. A number that a double would change becomes a raw JSON value, which JSON.stringify writes as it came.

/**
 * Keeps the spelling of every number, such as 1.0: for text that a user wrote or will edit.
 * @param {string} text
 * @returns {unknown}
 */
export function parseVerbatim(text) {
  return JSON.parse(text, (_key, value, { source }) =>
    typeof value === "number" && source && source !== String(value) ? JSON.rawJSON(source) : value,
  );
}

/**
 * Keeps integers beyond 2^53. A reviver is slow on vectors, so it runs only if the text may have such an integer.
 * @param {string} text
 * @returns {unknown}
 */
export function parseResponse(text) {
  if (!/[:,[]\s*-?\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key, value, { source }) =>
    source && /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? JSON.rawJSON(source) : value,
  );
}

/**
 * The JSON in a form field, or undefined if the field is blank.
 * @param {string} label names the field in the error
 * @param {string} text
 */
export function parseField(label, text) {
  if (!text.trim()) return undefined;
  try {
    return parseVerbatim(text);
  } catch (error) {
    throw new Error(`${label} is not valid JSON: ${/** @type {Error} */ (error).message}`, { cause: error });
  }
}

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isObject(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !JSON.isRawJSON(value);
}

/**
 * A string as it is, and anything else as JSON.
 * @param {unknown} value
 */
export function asText(value) {
  return typeof value === "string" ? value : (JSON.stringify(value) ?? "");
}

/**
 * A member that users name. Unlike `object[name]`, it finds no inherited `constructor`.
 * @template T
 * @param {Record<string, T> | null | undefined} object
 * @param {string} name
 */
export function member(object, name) {
  return object && Object.hasOwn(object, name) ? object[name] : undefined;
}
