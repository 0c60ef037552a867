// Line icons on a 24 by 24 grid.
import { svg } from "./dom.js";

const PATHS = {
  collections: "M4 6a8 3 0 0 0 16 0 8 3 0 0 0-16 0v12a8 3 0 0 0 16 0V6M4 12a8 3 0 0 0 16 0",
  graph: "M3 7a2.5 2.5 0 1 0 5 0 2.5 2.5 0 0 0-5 0M16 6a2.5 2.5 0 1 0 5 0 2.5 2.5 0 0 0-5 0M10 18a2.5 2.5 0 1 0 5 0 2.5 2.5 0 0 0-5 0M8 6.8l8-.6M6.8 9.1l4.4 6.8M17.4 8.2l-3.8 7.6",
  key: "M4 16a4 4 0 1 0 8 0 4 4 0 0 0-8 0M11 13l9-9M17 7l3 3M14 10l2 2",
  usage: "M4.5 19a9 9 0 1 1 15 0M12 14l4-5",
  backups: "M3 5h18v4H3zM5 9v11h14V9M10 13h4",
  jobs: "M3 12a9 9 0 1 0 18 0 9 9 0 0 0-18 0M12 7v5l3 2",
  nodes: "M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01",
  replication: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
  tenants: "M5 8a4 4 0 1 0 8 0 4 4 0 0 0-8 0M2 21a7 6 0 0 1 14 0M17 4.5a4 4 0 0 1 0 7M19 16a6 6 0 0 1 3 5",
  audit: "M5 3h10l4 4v14H5zM9 10h6M9 14h6M9 18h3",
  search: "M4 11a7 7 0 1 0 14 0 7 7 0 0 0-14 0M16 16l5 5",
  plot: "M4 4v16h16M9 15h.01M12 10h.01M16 13h.01M18 7h.01",
  upload: "M12 15V4M7 9l5-5 5 5M4 15v5h16v-5",
  plus: "M12 5v14M5 12h14",
  close: "M6 6l12 12M18 6 6 18",
  menu: "M4 6h16M4 12h16M4 18h16",
  theme: "M3 12a9 9 0 1 0 18 0 9 9 0 0 0-18 0M12 3v18M12 8h8M12 12h9M12 16h8",
  signOut: "M10 4H5v16h5M10 12h11M17 8l4 4-4 4",
  warning: "M12 4 2 20h20zM12 10v4M12 17h.01",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export function icon(name) {
  return svg("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, svg("path", { d: PATHS[name] }));
}
