// Modal dialogs and short notifications.
import { h } from "./dom.js";
import { field, form, input, submitButton } from "./forms.js";
import { icon } from "./icons.js";
import { button, errorState } from "./widgets.js";

/** @import {Content} from "./dom.js" */

/**
 * @param {string} title
 * @param {Content} content
 * @param {string} [className]
 */
export function openDialog(title, content, className) {
  const close = button(icon("close"), () => dialog.close(), { class: "quiet square", "aria-label": "Close" });
  const dialog = h("dialog", { class: className, "aria-label": title }, h("header", {}, h("h2", {}, title), close), content);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

/**
 * A form that closes when `submit` has succeeded. The focus starts in its first field, or else on Cancel.
 * @param {object} options
 * @param {string} options.title
 * @param {Content} options.body
 * @param {string} options.verb
 * @param {() => unknown} options.submit
 * @param {string} [options.tone]
 */
export function formDialog({ title, body, verb, submit, tone }) {
  const cancel = button("Cancel", () => dialog.close());
  const submitAndClose = async () => {
    try {
      await submit();
      dialog.close();
    } catch (error) {
      if (dialog.open) throw error;
      toast(errorState(error));
    }
  };
  const dialog = openDialog(title, form("stack", submitAndClose, body, [cancel, submitButton(verb, tone)]));
  const first = dialog.querySelector("input, select, textarea");
  (first instanceof HTMLElement ? first : cancel).focus();
}

/**
 * Asks before an action that is hard to undo.
 * @param {object} options
 * @param {string} options.title
 * @param {string} options.consequence
 * @param {string} options.verb
 * @param {() => unknown} options.action
 * @param {string} [options.typed] a name that the user must type
 */
export function confirmAction({ title, consequence, verb, action, typed }) {
  const name = input({ required: true });
  const submit = () => {
    if (typed !== undefined && name.value !== typed) throw new Error("The name does not match");
    return action();
  };
  const body = [h("p", {}, consequence), typed !== undefined && field("Type the name to confirm", name)];
  formDialog({ title, body, verb, submit, tone: "primary danger" });
}

export const toasts = h("div", { class: "toasts", "aria-live": "polite" });

/** @param {string | HTMLElement} message */
export function toast(message) {
  const element = typeof message === "string" ? h("div", { class: "toast" }, message) : message;
  toasts.append(element);
  setTimeout(() => element.remove(), typeof message === "string" ? 5000 : 15_000);
}

/**
 * Runs an action that has no form to show its error in.
 * @param {() => Promise<unknown>} action
 */
export function attempt(action) {
  return action().catch((error) => toast(errorState(error)));
}
