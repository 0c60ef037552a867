// Draws a graph as SVG, and lets the pointer choose, drag, pan and zoom.
import { fill, h, svg } from "./dom.js";
import { count, shortened } from "./format.js";
import { bundles, RADIUS, shapeOf } from "./graph_layout.js";
import { captionOf } from "./graph_values.js";

/** @import {Place} from "./graph_layout.js" */
/** @import {Edge, GraphModel, Vertex} from "./graph_model.js" */
/** @import {Entity} from "./graph_values.js" */

const COLOURS = 8;
const MARGIN = 80;
const [WIDTH_MIN, WIDTH_MAX] = [150, 50_000];

/**
 * Nodes with the same labels have the same colour. Colours are given in order of appearance, so expanding changes none.
 * @param {Vertex[]} vertices
 * @param {Map<string, string>} colours by labels; new ones are added
 */
function colouring(vertices, colours) {
  /** @type {Map<string, {name: string, colour: string, members: Vertex[]}>} */
  const groups = new Map();
  for (const vertex of vertices) {
    const labels = vertex.node.labels.toSorted();
    const key = JSON.stringify(labels);
    if (labels.length > 0 && !colours.has(key) && colours.size < COLOURS) colours.set(key, `var(--series-${colours.size + 1})`);
    let [name, colour] = [labels.join(":"), colours.get(key)];
    if (!vertex.known) [name, colour] = ["(not in the result)", "var(--line)"];
    else if (labels.length === 0) [name, colour] = ["(no label)", "var(--series-none)"];
    else if (!colour) [name, colour] = ["(other labels)", "var(--series-other)"];
    if (!groups.get(colour)?.members.push(vertex)) groups.set(colour, { name, colour, members: [vertex] });
  }
  return [...groups.values()];
}

export class GraphCanvas {
  element = svg("svg", { role: "img", "aria-label": "Drawing of the result. The table has the same nodes and relationships." });
  legend = h("ul", { class: "graph-legend", "aria-label": "Legend" });
  #view = { x: 0, y: 0, width: 1, height: 1 };
  /** @type {Map<string, string>} */
  #colours = new Map();
  /** @type {Map<string, SVGGElement>} by element id */
  #shapes = new Map();
  /** @type {Map<Edge, () => void>} */
  #redraws = new Map();

  /**
   * @param {GraphModel} model
   * @param {{choose: (entity: Entity) => void, expand: (vertex: Vertex) => void}} actions
   */
  constructor(model, actions) {
    this.model = model;
    this.actions = actions;
    this.#onDrag(this.element, (x, y) => this.#look({ ...this.#view, x: this.#view.x - x, y: this.#view.y - y }));
    this.element.addEventListener("wheel", (event) => {
      // A plain wheel scrolls the page. A pinch on a touchpad arrives with Ctrl.
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      this.zoom(1.01 ** -Math.max(-25, Math.min(25, event.deltaY)), this.#placeOf(event));
    }, { passive: false });
  }

  /** Draws the model as it is now, and shows all of it. */
  draw() {
    this.#shapes.clear();
    this.#redraws.clear();
    const groups = colouring([...this.model.vertices.values()], this.#colours);
    const edges = bundles([...this.model.edges.values()]).flatMap((bundle) => bundle.map((edge, index) => this.#edge(edge, index, bundle.length)));
    fill(this.element, edges, groups.flatMap(({ colour, members }) => members.map((vertex) => this.#vertex(vertex, colour))));
    fill(this.legend, groups.map(({ name, colour, members }) => {
      const swatch = h("span", { class: "swatch" });
      swatch.style.background = colour;
      return h("li", {}, swatch, h("span", { class: "label" }, shortened(name, 60)), h("small", {}, count(members.length)));
    }));
    this.fit();
  }

  /** @param {Entity | undefined} entity */
  highlight(entity) {
    for (const [key, shape] of this.#shapes) shape.classList.toggle("chosen", key === entity?.element_id);
  }

  fit() {
    const vertices = [...this.model.vertices.values()];
    const [xs, ys] = [vertices.map(({ x }) => x), vertices.map(({ y }) => y)];
    const [left, right, top, bottom] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
    const [width, height] = [right - left + 2 * MARGIN, Math.max(400, bottom - top + 2 * MARGIN)];
    this.#look({ x: (left + right - width) / 2, y: (top + bottom - height) / 2, width, height });
  }

  /**
   * @param {number} factor above 1 enlarges
   * @param {Place} [fixed] stays where it is on the screen
   */
  zoom(factor, fixed) {
    const { x, y, width, height } = this.#view;
    const at = fixed ?? { x: x + width / 2, y: y + height / 2 };
    const scale = Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, Math.max(width, height) / factor)) / Math.max(width, height);
    this.#look({ x: at.x - (at.x - x) * scale, y: at.y - (at.y - y) * scale, width: width * scale, height: height * scale });
  }

  /** @param {Place & {width: number, height: number}} view */
  #look(view) {
    this.#view = view;
    this.element.setAttribute("viewBox", `${view.x} ${view.y} ${view.width} ${view.height}`);
  }

  /** @param {MouseEvent} event */
  #placeOf(event) {
    return new DOMPoint(event.clientX, event.clientY).matrixTransform(this.element.getScreenCTM()?.inverse());
  }

  /**
   * @param {SVGElement} handle
   * @param {(x: number, y: number) => void} move by so much, in the drawing's units
   */
  #onDrag(handle, move) {
    /** @type {PointerEvent | undefined} */
    let last;
    handle.addEventListener("pointerdown", (event) => {
      if (event.button !== 0 || !event.isPrimary || event.target !== handle) return;
      last = event;
      handle.setPointerCapture(event.pointerId);
    });
    handle.addEventListener("pointermove", (event) => {
      if (event.pointerId !== last?.pointerId) return;
      const [before, now] = [this.#placeOf(last), this.#placeOf(event)];
      last = event;
      move(now.x - before.x, now.y - before.y);
    });
    handle.addEventListener("lostpointercapture", () => (last = undefined));
  }

  /**
   * @param {Vertex} vertex
   * @param {string} colour
   */
  #vertex(vertex, colour) {
    const circle = svg("circle", { r: RADIUS, onclick: () => this.actions.choose(vertex.node), ondblclick: () => this.actions.expand(vertex) });
    circle.style.fill = colour;
    const shape = svg("g", { class: "vertex" }, circle, svg("text", { y: RADIUS + 14 }, shortened(captionOf(vertex.node), 20)));
    const place = () => shape.setAttribute("transform", `translate(${vertex.x} ${vertex.y})`);
    place();
    this.#onDrag(circle, (x, y) => {
      Object.assign(vertex, { x: vertex.x + x, y: vertex.y + y, pinned: true });
      place();
      for (const edge of this.model.edgesAt(vertex)) this.#redraws.get(edge)?.();
    });
    this.#shapes.set(vertex.node.element_id, shape);
    return shape;
  }

  /**
   * @param {Edge} edge
   * @param {number} index in its bundle
   * @param {number} size of its bundle
   */
  #edge(edge, index, size) {
    const [target, line, head] = [svg("path", { class: "target" }), svg("path", { class: "line" }), svg("path", { class: "head" })];
    const label = svg("text", { dy: "0.35em" }, shortened(edge.relationship.type, 20));
    const redraw = () => {
      const paths = shapeOf(edge, index, size);
      for (const path of [target, line]) path.setAttribute("d", paths.line);
      head.setAttribute("d", paths.head);
      label.setAttribute("transform", paths.label);
    };
    redraw();
    const shape = svg("g", { class: "edge", onclick: () => this.actions.choose(edge.relationship) }, target, line, head, label);
    this.#redraws.set(edge, redraw);
    this.#shapes.set(edge.relationship.element_id, shape);
    return shape;
  }
}
