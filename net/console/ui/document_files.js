// Puts one file as a document, under the id that `wagglectl import` gives it. The browser decodes texts, and the node extracts the rest.
import { path } from "./api.js";

/** @import {PickedFile} from "./picked_files.js" */

const MARKDOWN = /\.(md|markdown|mdx|adoc)$/i;
const PLAIN = /\.(txt|text|rst)$/i;
const EXTRACTED = /\.(pdf|doc[xm]|ppt[xm]|xls[xm]|od[tps]|rtf|epub|eml|msg|ipynb|tiff?|html?|xhtml)$/i;
const TEXT_BYTES_MAX = 16 * 2 ** 20;

export const FORMATS = "PDF, Office, mail, EPUB, HTML, Markdown and text";

/**
 * A file of another type is read as plain text only if it was picked by itself, not with its folder.
 * @param {PickedFile} picked
 */
export function isWanted({ path: name }) {
  return !name.includes("/") || [MARKDOWN, PLAIN, EXTRACTED].some((ending) => ending.test(name));
}

/**
 * @param {Uint8Array} bytes
 * @returns {{text: string, warnings: string[]}}
 */
function decode(bytes) {
  const mark = String.fromCharCode(...bytes.subarray(0, 2));
  const encoding = mark === "\xff\xfe" ? "utf-16le" : mark === "\xfe\xff" ? "utf-16be" : "utf-8";
  try {
    return { text: new TextDecoder(encoding, { fatal: encoding === "utf-8" }).decode(bytes), warnings: [] };
  } catch {
    return { text: new TextDecoder("windows-1252").decode(bytes), warnings: ["The text is not UTF-8, and was read as Windows-1252"] };
  }
}

/**
 * The `title` of YAML front matter, if it takes one line.
 * @param {string} text
 */
function titleOf(text) {
  const matter = /^---\r?\n(.*?)\n---/s.exec(text.slice(0, 8192))?.[1] ?? "";
  const found = /^title: +(?:"([^"\\\n]+)"|'([^'\n]+)'|([^\s"'>|[{&*!#].*?))(?: +#.*)? *$/m.exec(matter);
  return found?.slice(1).find(Boolean);
}

/**
 * @param {import("./api.js").Client} api
 * @param {string} collection
 * @param {PickedFile} picked
 * @returns {Promise<Api.DocumentPut>}
 */
export async function putFile(api, collection, { path: name, open, replace = false }) {
  const id = name.replaceAll("#", "%23");
  const file = await open();
  if (EXTRACTED.test(name)) return api.send("PUT", path`/collections/${collection}/files/${id}`, { query: { replace }, body: file });
  if (file.size > TEXT_BYTES_MAX) throw new Error("A document has at most 16 MiB of text. Split the file.");
  const { text, warnings } = decode(new Uint8Array(await file.arrayBuffer()));
  if (text.includes("\0")) throw new Error(`This is not a text file. The console reads ${FORMATS}.`);
  if (!text.trim()) throw new Error("The file is empty");
  const isMarkdown = MARKDOWN.test(name);
  const body = { text, syntax: isMarkdown ? "markdown" : "plain", metadata_patch: { file_path: name, title: isMarkdown ? (titleOf(text) ?? null) : undefined } };
  /** @type {Api.DocumentPut} */
  const put = await api.send("PUT", path`/collections/${collection}/documents/${id}`, { query: { replace }, body });
  return { ...put, warnings };
}
