// A part of a page that loads its data, with its loading and error states.
import { isRefusal } from "./api.js";
import { fill, h, refill } from "./dom.js";
import { errorState, loadingState } from "./widgets.js";

/** Milliseconds between polls while something runs, and of the cluster's state. */
export const POLL_BUSY = 1500;
export const POLL_IDLE = 5000;

/**
 * If a poll fails, the last data stays below the error. A hidden tab does not poll.
 * @template Data
 * @param {AbortSignal} signal ends the polling
 * @param {() => Promise<Data>} load
 * @param {(data: Data) => import("./dom.js").Content} render
 * @param {(data: Data) => number | false} [pollAfter] milliseconds
 */
export function live(signal, load, render, pollAfter) {
  const problem = h("div", { class: "problem" });
  const body = h("div", { class: "stack" }, loadingState());
  const element = h("div", { class: "stack" }, problem, body);
  let latest = 0;
  let timer = 0;
  let shown = "";
  /** @type {number | false} */
  let delay = false;

  /** @param {boolean} isPoll */
  async function update(isPoll) {
    const mine = ++latest;
    const isCurrent = () => mine === latest && !signal.aborted;
    clearTimeout(timer);
    if (!isPoll) element.setAttribute("aria-busy", "true");
    try {
      const data = await load();
      if (!isCurrent()) return;
      // Drawing the same again would only end the user's text selection.
      const text = pollAfter ? JSON.stringify(data) : "";
      if (!isPoll || text !== shown) refill(body, () => render(data));
      shown = text;
      delay = pollAfter?.(data) ?? false;
      fill(problem);
    } catch (error) {
      if (!isCurrent()) return;
      if (isRefusal(error)) delay = false;
      if (!isPoll) {
        fill(body);
        shown = "";
      }
      fill(problem, errorState(error, () => update(false)));
    }
    element.removeAttribute("aria-busy");
    schedule();
  }

  function schedule() {
    if (delay && !signal.aborted) timer = setTimeout(() => (document.hidden || signal.aborted ? schedule() : update(true)), delay);
  }

  void update(false);
  return { element, refresh: () => update(false) };
}
