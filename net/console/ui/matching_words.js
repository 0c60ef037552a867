// Finds a query's words in a passage. The node does not say which words matched, so this approximates its text analysis.

/** @typedef {{start: number, end: number, folded: string}} Word */

const UNSPACED = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]/u;
const segmenter = new Intl.Segmenter(undefined, { granularity: "word" });

/** Marking these in a question would bury the words that matter. */
const COMMON_ENGLISH = new Set(
  `a an and are as at be by can did do does for from had has have how i if in is it its my of on or s should t that the their them there
  they this to was we were what when where which who why will with you your`.split(/\s+/),
);

/**
 * @param {string} text
 * @param {number} start
 * @returns {Word}
 */
function wordAt(text, start) {
  const folded = text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").toLowerCase().replaceAll("ß", "ss");
  return { start, end: start + text.length, folded };
}

/** @param {string} text */
function wordsOf(text) {
  return [...text.matchAll(/[\p{L}\p{N}][\p{L}\p{M}\p{N}]*/gu)].flatMap(({ 0: run, index }) =>
    UNSPACED.test(run) ? [...segmenter.segment(run)].map((part) => wordAt(part.segment, index + part.index)) : [wordAt(run, index)],
  );
}

/** @param {string} word */
function englishStem(word) {
  const singular = word.replace(/(?<=..)ie[sd]$/, "y").replace(/(?<=..[^su])s$/, "");
  const base = singular.replace(/(?<=[aeiouy].*)(?<=...)(ing|(?<!e)ed)$|(?<=....)(ly|ment|ness)$|(?<=...[st])ion$/, "");
  return base.replace(/(?<=...)e$/, "").replace(/(?<=..)([bdglmnprt])\1$/, "$1");
}

/**
 * In a language other than English, two forms share four letters or more, and differ in at most the last three.
 * @param {string} language
 * @returns {(a: string, b: string) => boolean}
 */
function sameWordIn(language) {
  if (language === "none") return (a, b) => a === b;
  // The stem's patterns take quadratic time, and a long run of letters is no word.
  if (language === "english") return (a, b) => a === b || (a[0] === b[0] && a.length + b.length < 80 && englishStem(a) === englishStem(b));
  return (a, b) => {
    const shared = Math.max(4, a.length - 3, b.length - 3);
    return a === b || (!/\d/.test(a + b) && a.slice(0, shared) === b.slice(0, shared));
  };
}

/**
 * @param {string} query with the syntax of a text search: words, "a phrase" or a prefix*
 * @param {string} language
 * @returns {(text: string) => [start: number, end: number][]} the matches, in order and without overlaps
 */
export function matcher(query, language) {
  const isSame = sameWordIn(language);
  const quoted = /(?<=^|\s)"[^"]+"(?=\s|$)/g;
  const phrases = (query.match(quoted) ?? []).map(wordsOf).filter((phrase) => phrase.length > 0);
  const rest = query.replace(quoted, " ");
  const all = wordsOf(rest).map(({ folded, end }) => ({ folded, isPrefix: rest[end] === "*" }));
  const telling = all.filter(({ folded, isPrefix }) => isPrefix || language !== "english" || !COMMON_ENGLISH.has(folded));
  const terms = telling.length + phrases.length > 0 ? telling : all;
  /** @param {Word} word */
  const isTerm = (word) => terms.some(({ folded, isPrefix }) => (isPrefix ? word.folded.startsWith(folded) : isSame(word.folded, folded)));

  return (text) => {
    const words = wordsOf(text);
    /** @type {[number, number][]} */
    const matches = [];
    /** @type {(start: number, end: number) => void} */
    const mark = (start, end) => {
      const last = matches.at(-1);
      if (last && start <= last[1]) last[1] = Math.max(last[1], end);
      else matches.push([start, end]);
    };
    words.forEach((word, at) => {
      for (const phrase of phrases)
        if (phrase.every(({ folded }, step) => isSame(words[at + step]?.folded ?? "", folded))) mark(word.start, words[at + phrase.length - 1]?.end ?? word.end);
      if (isTerm(word)) return mark(word.start, word.end);
      // The parts of an identifier such as getUserName.
      for (const part of text.slice(word.start, word.end).matchAll(/[A-Z]+(?![a-z])|[A-Z]?[^A-Z]+/g)) {
        const start = word.start + part.index;
        if (part[0].length < word.end - word.start && isTerm(wordAt(part[0], start))) mark(start, start + part[0].length);
      }
    });
    return matches;
  };
}
