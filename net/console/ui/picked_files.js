// The files that a user drops or chooses, with the paths that become their ids.
import { h } from "./dom.js";
import { icon } from "./icons.js";
import { button } from "./widgets.js";

/**
 * @typedef {object} PickedFile
 * @property {string} path from the folder that was picked, or else the file's name
 * @property {() => Promise<File>} open
 * @property {boolean} [replace] the user has agreed that it replaces a document with other content
 */

/** @param {string} name */
function isHidden(name) {
  return name.startsWith(".");
}

/**
 * @param {File} file
 * @returns {PickedFile[]} none if it is hidden in its folder
 */
function fromFile(file) {
  const path = file.webkitRelativePath || file.name;
  return path.split("/").slice(1).some(isHidden) ? [] : [{ path, open: async () => file }];
}

/**
 * @param {FileSystemEntry} entry
 * @returns {Promise<PickedFile[]>}
 */
async function fromEntry(entry) {
  if (entry.isFile) {
    const file = /** @type {FileSystemFileEntry} */ (entry);
    return [{ path: entry.fullPath.slice(1), open: () => new Promise((resolve, reject) => file.file(resolve, reject)) }];
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  /** @type {PickedFile[][]} */
  const found = [];
  // A browser lists a folder in batches, and ends with an empty one.
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const batch = await new Promise((resolve, reject) =>
      reader.readEntries(resolve, (cause) => reject(new Error(`The folder ${entry.fullPath.slice(1)} cannot be read: ${cause.message}`))),
    );
    if (batch.length === 0) return found.flat();
    for (const child of batch) if (!isHidden(child.name)) found.push(await fromEntry(child));
  }
}

/** @param {DataTransfer} transfer is readable only until the event's listener returns */
async function fromDrop(transfer) {
  const found = [...transfer.items].map(async (item) => {
    const [entry, file] = [item.webkitGetAsEntry(), item.getAsFile()];
    return entry ? fromEntry(entry) : file ? fromFile(file) : [];
  });
  return (await Promise.all(found)).flat();
}

/**
 * The whole window takes a drop, because the browser would leave the console to show a file that misses the zone.
 * @param {AbortSignal} signal ends that
 * @param {string} hint
 * @param {(files: Promise<PickedFile[]>) => unknown} onPick
 */
export function dropZone(signal, hint, onPick) {
  /** @type {(label: string, isFolder: boolean) => HTMLElement[]} */
  const chooser = (label, isFolder) => {
    const control = h("input", { type: "file", hidden: true, multiple: true, webkitdirectory: isFolder, "aria-label": label });
    control.addEventListener("change", () => {
      onPick(Promise.resolve([...(control.files ?? [])].flatMap(fromFile)));
      // Otherwise choosing the same file again, after an edit, is no change.
      control.value = "";
    });
    return [button(label, () => control.click()), control];
  };
  const zone = h(
    "div",
    { class: "drop-zone" },
    icon("upload"),
    h("div", {}, h("strong", {}, "Drop files or folders here"), h("p", { class: "muted" }, hint)),
    h("div", { class: "actions" }, chooser("Choose files", false), chooser("Choose a folder", true)),
  );
  /** @param {DragEvent} event */
  const onDrag = (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    zone.classList.toggle("over", event.type === "dragover");
    if (event.type === "drop") onPick(fromDrop(event.dataTransfer));
  };
  for (const type of /** @type {const} */ (["dragover", "dragleave", "drop"])) window.addEventListener(type, onDrag, { signal });
  return zone;
}
