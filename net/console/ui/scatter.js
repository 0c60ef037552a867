// A scatter plot of points, coloured by a payload field. It works with the mouse and with the arrow keys.
import { fill, h, svg } from "./dom.js";
import { count, shortened } from "./format.js";
import { asText, member } from "./json.js";
import { button } from "./widgets.js";

const [WIDTH, HEIGHT, MARGIN] = [900, 470, 24];
const CATEGORIES_MAX = 8;

/** @typedef {{point: Api.Point, x: number, y: number}} Dot */

/**
 * One scale for both axes, so that distances on screen mean the same in every direction.
 * @param {Dot[]} dots
 */
function fitted(dots) {
  const [xs, ys] = [dots.map((dot) => dot.x), dots.map((dot) => dot.y)];
  const [left, right, bottom, top] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
  const unit = Math.max((right - left) / (WIDTH - 2 * MARGIN), (top - bottom) / (HEIGHT - 2 * MARGIN)) || 1;
  return dots.map(({ point, x, y }) => ({ point, x: WIDTH / 2 + (x - (left + right) / 2) / unit, y: HEIGHT / 2 - (y - (bottom + top) / 2) / unit }));
}

/**
 * A gradient for a field with many numbers, and otherwise a colour for each of the most frequent values.
 * @param {unknown[]} values
 * @returns {{groups: {label: string, colour: string, members: number[]}[], colours: string[], range?: number[]}}
 */
function colouring(values) {
  /** @type {Map<string | undefined, number[]>} */
  const byValue = new Map();
  values.forEach((value, index) => {
    const label = value === undefined || value === null ? undefined : asText(value);
    if (!byValue.get(label)?.push(index)) byValue.set(label, [index]);
  });
  const missing = byValue.get(undefined) ?? [];
  byValue.delete(undefined);
  const colours = values.map(() => "var(--series-none)");
  const numbers = values.filter((value) => typeof value === "number");
  const absent = missing.length > 0 ? [{ label: "(no value)", colour: "var(--series-none)", members: missing }] : [];
  if (byValue.size > CATEGORIES_MAX && numbers.length + missing.length === values.length) {
    const [least, most] = [Math.min(...numbers), Math.max(...numbers)];
    values.forEach((value, index) => {
      if (typeof value === "number") colours[index] = `color-mix(in oklab, var(--scale-low), var(--scale-high) ${(100 * (value - least)) / (most - least)}%)`;
    });
    return { groups: absent, colours, range: [least, most] };
  }
  const ranked = [...byValue].sort((a, b) => b[1].length - a[1].length || String(a[0]).localeCompare(String(b[0])));
  const groups = ranked.slice(0, CATEGORIES_MAX).map(([label = "", members], rank) => ({ label, colour: `var(--series-${rank + 1})`, members }));
  const others = ranked.slice(CATEGORIES_MAX).flatMap(([, members]) => members);
  if (others.length > 0) groups.push({ label: "(other values)", colour: "var(--series-other)", members: others });
  for (const { colour, members } of groups) for (const index of members) colours[index] = colour;
  return { groups: [...groups, ...absent], colours };
}

/**
 * @param {Dot[]} projected
 * @param {string | undefined} colourField
 * @param {(id: string) => void} open
 */
export function scatterPlot(projected, colourField, open) {
  const dots = fitted(projected).sort((a, b) => a.x - b.x);
  const { groups, colours, range } = colouring(dots.map(({ point }) => (colourField === undefined ? "All points" : member(point.payload, colourField))));
  const circles = dots.map(({ x, y }, index) => {
    const circle = svg("circle", { class: "dot", cx: x.toFixed(1), cy: y.toFixed(1), r: dots.length > 1500 ? 2.5 : 4 });
    circle.style.fill = colours[index] ?? "";
    return circle;
  });
  const ring = svg("circle", { class: "ring", r: 7, visibility: "hidden" });
  const label = "Plot of the points. The arrow keys choose a point, and Enter opens it.";
  const canvas = svg("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, tabindex: 0, role: "application", "aria-label": label }, circles, ring);
  const tip = h("div", { class: "tip", role: "status", hidden: true });
  const isShown = (/** @type {number} */ index) => !circles[index]?.classList.contains("off");
  let chosen = -1;

  /** @param {number} index */
  function choose(index) {
    const dot = dots[(chosen = index)];
    tip.hidden = !dot;
    ring.setAttribute("visibility", dot ? "visible" : "hidden");
    canvas.classList.toggle("pointing", Boolean(dot));
    if (!dot) return;
    ring.setAttribute("cx", String(dot.x));
    ring.setAttribute("cy", String(dot.y));
    const fields = Object.entries(dot.point.payload ?? {}).slice(0, 4);
    fill(tip, h("code", {}, dot.point.id), fields.map(([name, value]) => h("p", {}, h("span", { class: "muted" }, `${name} `), shortened(asText(value), 80))));
    tip.style.left = `${(100 * dot.x) / WIDTH}%`;
    tip.style.top = `${(100 * dot.y) / HEIGHT}%`;
    tip.style.translate = `${dot.x > WIDTH / 2 ? "calc(-100% - 12px)" : "12px"} ${dot.y > HEIGHT / 2 ? "-100%" : "0"}`;
  }

  /** @param {MouseEvent} event */
  function chooseNearest(event) {
    const at = new DOMPoint(event.clientX, event.clientY).matrixTransform(canvas.getScreenCTM()?.inverse());
    const distances = dots.map(({ x, y }, index) => (isShown(index) ? Math.hypot(x - at.x, y - at.y) : Infinity));
    choose(distances.indexOf(Math.min(14, ...distances)));
  }

  const openChosen = () => dots[chosen] && open(dots[chosen]?.point.id ?? "");
  canvas.addEventListener("pointermove", chooseNearest);
  for (const leaving of ["pointerleave", "blur"]) canvas.addEventListener(leaving, () => choose(-1));
  canvas.addEventListener("click", (event) => {
    chooseNearest(event);
    openChosen();
  });
  canvas.addEventListener("keydown", (event) => {
    if (event.key === "Enter") openChosen();
    else if (event.key === "ArrowRight") choose(dots.findIndex((_, index) => index > chosen && isShown(index)));
    else if (event.key === "ArrowLeft") choose(dots.findLastIndex((_, index) => (chosen < 0 || index < chosen) && isShown(index)));
    else return;
    event.preventDefault();
  });

  const entries = groups.map(({ label: text, colour, members }) => {
    const swatch = h("span", { class: "swatch" });
    swatch.style.background = colour;
    const toggle = () => {
      entry.ariaPressed = String(entry.ariaPressed !== "true");
      for (const index of members) circles[index]?.classList.toggle("off");
    };
    const content = [swatch, h("span", { class: "label" }, shortened(text, 60)), h("small", {}, count(members.length))];
    const entry = button(content, toggle, { class: "quiet", "aria-pressed": "true", title: "Show or hide" });
    return entry;
  });
  const gradient = range && h("div", { class: "gradient" }, range.map((end) => h("small", {}, String(end))));
  return h("div", { class: "scatter" }, h("div", { class: "canvas" }, canvas, tip), h("div", { class: "legend", role: "group", "aria-label": "Legend" }, gradient, entries));
}
