// The drawing of a result, beside the properties of what is chosen in it. A node can be expanded by its neighbours.
import { attempt, toast } from "./dialogs.js";
import { fill, h, refill } from "./dom.js";
import { count, plural, shortened } from "./format.js";
import { GraphCanvas } from "./graph_canvas.js";
import { layOut } from "./graph_layout.js";
import { GraphModel, NODES_MAX, RELATIONSHIPS_MAX } from "./graph_model.js";
import { captionOf, entitiesIn, isNode, valueText } from "./graph_values.js";
import { icon } from "./icons.js";
import { parseVerbatim } from "./json.js";
import { button, card, tags } from "./widgets.js";

/** @import {Vertex} from "./graph_model.js" */
/** @import {Entity} from "./graph_values.js" */

const EXPANSION_MAX = 50;
const NEIGHBOURS = `MATCH (n) WHERE id(n) = $id
OPTIONAL MATCH (n)-[r]-(m) WHERE NOT id(r) IN $drawn
RETURN n, r, m LIMIT ${EXPANSION_MAX}`;

/**
 * Undefined if the rows have nothing to draw. `inspect` shows an entity's properties, and moves the focus to them.
 * @param {import("./api.js").Client} api
 * @param {unknown[][]} rows
 */
export function graphExplorer(api, rows) {
  const model = new GraphModel();
  model.add(entitiesIn(rows));
  if (model.vertices.size === 0) return undefined;
  const canvas = new GraphCanvas(model, { choose, expand });
  const details = h("section", { class: "graph-details", "aria-label": "Properties", tabindex: -1 });
  const caption = h("footer", { role: "status" });
  /** @type {Entity | undefined} */
  let chosen;
  /** @type {HTMLElement | undefined} */
  let opener;

  /** @param {Vertex} [origin] */
  function draw(origin) {
    layOut([...model.vertices.values()], [...model.edges.values()], origin);
    canvas.draw();
    const limits = ` The drawing is incomplete: it holds at most ${count(NODES_MAX)} nodes and ${count(RELATIONSHIPS_MAX)} relationships.`;
    fill(caption, `${plural(model.vertices.size, "node")} and ${plural(model.edges.size, "relationship")}.`, model.incomplete && limits);
    choose(chosen);
  }

  /** @param {Vertex} vertex */
  function expand(vertex) {
    return attempt(async () => {
      const params = { id: vertex.node.id, drawn: model.edgesAt(vertex).map(({ relationship }) => relationship.id) };
      const body = { query: NEIGHBOURS, params, read_only: true };
      /** @type {Api.CypherResult} */
      const found = await api.send("POST", "/cypher", { body, parse: parseVerbatim, outlivesPage: false });
      if (found.rows.length === 0) toast("This node no longer exists");
      else if (found.rows[0]?.[1] === null) toast("This node has no further relationships");
      else if (found.rows.length === EXPANSION_MAX) toast(`Read ${EXPANSION_MAX} relationships. Expand the node again for more`);
      model.add(entitiesIn(found.rows));
      vertex.pinned = true;
      draw(vertex);
    });
  }

  /**
   * @param {string} text
   * @param {Entity} entity
   */
  function link(text, entity) {
    const follow = () => {
      choose(entity);
      details.focus();
    };
    return button(shortened(text, 30), follow, { class: "link" });
  }

  /** @param {import("./graph_model.js").Edge} edge */
  function connection({ relationship, from, to }) {
    const [start, end] = [from, to].map(({ node }) => link(captionOf(node), node));
    return h("li", {}, start, " – ", link(relationship.type, relationship), " → ", end);
  }

  function close() {
    choose(undefined);
    opener?.focus();
    opener = undefined;
  }

  /** @param {Entity} entity */
  function describe(entity) {
    const [vertex, edge] = [model.vertices.get(entity.element_id), model.edges.get(entity.element_id)];
    const current = vertex?.node ?? entity;
    const heading = h("h3", {}, `${isNode(current) ? "Node" : "Relationship"} ${valueText(current.id)}`);
    const properties = Object.entries(current.properties).map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, valueText(value))));
    const connections = vertex ? model.edgesAt(vertex) : edge ? [edge] : [];
    return [
      h("header", {}, heading, button(icon("close"), close, { class: "quiet square", "aria-label": "Close" })),
      tags(isNode(current) ? current.labels : [current.type]),
      h("dl", {}, properties),
      vertex?.known === false && h("p", { class: "muted" }, "The result has only this node's ID. Expand it to read the rest."),
      vertex && button("Expand", () => expand(vertex)),
      connections.length > 0 && h("ul", { "aria-label": "Relationships in the drawing" }, connections.map(connection)),
    ];
  }

  /** @param {Entity | undefined} entity */
  function choose(entity) {
    chosen = entity;
    canvas.highlight(entity);
    const hint = "Click a node or a relationship for its properties. Double-click a node for its neighbours. Ctrl and the wheel zoom.";
    refill(details, () => (entity ? describe(entity) : h("p", { class: "muted" }, hint)));
  }

  /**
   * @param {Entity} entity
   * @param {HTMLElement} control gets the focus back
   */
  function inspect(entity, control) {
    opener = control;
    choose(entity);
    details.focus();
  }

  details.addEventListener("keydown", (event) => event.key === "Escape" && close());
  draw();
  const controls = [button("Zoom in", () => canvas.zoom(1.4)), button("Zoom out", () => canvas.zoom(1 / 1.4)), button("Fit", () => canvas.fit())];
  const body = h("div", { class: "graph" }, canvas.element, h("div", { class: "graph-side" }, canvas.legend, details));
  return { element: card("Drawing", [body, caption], controls), inspect };
}
