// Cuts a batch of texts into requests that the model finishes well within the deadline.

const LEVELS = [0, 1, 2, 3, 4, 5, 6];
const FIRST_LEVEL = 1;
const TEXT_WORK_MIN = 512;
const WANTED_SHARE = 1 / 3;

const budgetAt = (level: number) => 4096 * 4 ** level;

/** In bytes. A short text costs the model more than its length suggests. */
export function workOfText(encoded: string): number {
  return Math.max(Buffer.byteLength(encoded), TEXT_WORK_MIN);
}

/** The first `count` items, which have so much `work`. */
export interface Cut {
  level: number;
  count: number;
  work: number;
}

function cutAt(level: number, works: readonly number[]): Cut {
  const cut = { level, count: 0, work: 0 };
  for (const work of works) {
    if (cut.work && work && cut.work + work > budgetAt(level)) break;
    cut.count++;
    cut.work += work;
  }
  return cut;
}

/**
 * The work that one request may have, in one call.
 *
 * A repeated call must cut its requests as the first did, whatever their times were. So there are only a few budgets,
 * and if the node knows a request id with another body, the others are tried until it replays the request.
 */
export class TextBudget {
  #level = FIRST_LEVEL;
  #isRepeat = false;

  /** The different ways to cut the next request. The current budget's comes first. */
  cuts(works: readonly number[]): Cut[] {
    const distance = (level: number) => Math.abs(level - this.#level);
    const all = [...LEVELS].sort((a, b) => distance(a) - distance(b)).map((level) => cutAt(level, works));
    return all.filter((cut) => all.find(({ count }) => count === cut.count) === cut);
  }

  /** The request with this cut has been answered. */
  record({ level, work }: Cut, deadlineShare: number): void {
    this.#isRepeat ||= level !== this.#level;
    this.#level = level;
    const fits = (other: number) => budgetAt(other) * deadlineShare <= work * WANTED_SHARE;
    if (work && deadlineShare > WANTED_SHARE) {
      while (this.#level > 0 && !fits(this.#level)) this.#level--;
    } else if (!this.#isRepeat && 2 * work > budgetAt(level) && fits(level + 1)) {
      // The time of a replay, or of a request that is far from full, says little about the model.
      this.#level = Math.min(level + 1, LEVELS.length - 1);
    }
  }
}
