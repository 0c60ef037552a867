// Numbers and times as people read them.
import { h } from "./dom.js";

const counts = new Intl.NumberFormat("en");
const sizes = new Intl.NumberFormat("en", { maximumSignificantDigits: 3, roundingPriority: "morePrecision", maximumFractionDigits: 0 });

/** @param {number} value beyond 2^53 it arrives as raw JSON, which is shown in full too */
export function count(value) {
  return counts.format(JSON.isRawJSON(value) ? BigInt(value.rawJSON) : value);
}

/**
 * @param {number} value
 * @param {string} noun
 * @param {string} [nouns]
 */
export function plural(value, noun, nouns = `${noun}s`) {
  return `${count(value)} ${value === 1 ? noun : nouns}`;
}

/** @param {number} value */
export function bytes(value) {
  const size = Number(JSON.stringify(value));
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
  const power = Math.floor(Math.log2(Math.max(size, 1)) / 10);
  return `${sizes.format(size / 1024 ** power)} ${units[power]}`;
}

/** @param {number} value */
export function milliseconds(value) {
  return `${sizes.format(value)} ms`;
}

/** @param {number} microseconds */
export function duration(microseconds) {
  const seconds = Number(JSON.stringify(microseconds)) / 1e6;
  if (seconds < 1) return milliseconds(seconds * 1000);
  if (seconds < 60) return `${sizes.format(seconds)} s`;
  return seconds < 3600 ? `${sizes.format(seconds / 60)} min` : `${sizes.format(seconds / 3600)} h`;
}

/** @param {string} word such as `in_progress` */
export function sentenceCase(word) {
  return word.charAt(0).toUpperCase() + word.slice(1).replaceAll("_", " ");
}

/**
 * Local time, with UTC as the tooltip.
 * @param {string | number | null | undefined} moment RFC 3339, or Unix seconds
 * @param {string} [otherwise]
 */
export function time(moment, otherwise = "–") {
  if (!moment) return h("span", { class: "muted" }, otherwise);
  const date = new Date(typeof moment === "number" ? moment * 1000 : moment);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return h("time", { datetime: date.toISOString(), title: date.toISOString() }, local.toISOString().slice(0, 19).replace("T", " "));
}

/**
 * @param {string} text
 * @param {number} most characters
 */
export function shortened(text, most) {
  return text.length > most ? text.slice(0, most) + "…" : text;
}
