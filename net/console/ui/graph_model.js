// The part of a graph that is drawn: what a result had, and what was added by expanding nodes.
import { isNode } from "./graph_values.js";
import { asText } from "./json.js";

/** The layout compares every pair of nodes in each step, and more would not be legible anyway. */
export const [NODES_MAX, RELATIONSHIPS_MAX] = [300, 1000];

/**
 * @typedef {object} Vertex
 * @property {Api.GraphNode} node
 * @property {boolean} known false if only a relationship has named it, so that it has no labels and properties yet
 * @property {number} x NaN until it is laid out
 * @property {number} y
 * @property {boolean} pinned the layout leaves it where it is
 */

/** @typedef {{relationship: Api.Relationship, from: Vertex, to: Vertex}} Edge */

export class GraphModel {
  /** @type {Map<string, Vertex>} by element id */
  vertices = new Map();
  /** @type {Map<string, Edge>} by element id */
  edges = new Map();
  /** Whether something was left out because of the limits. */
  incomplete = false;

  /** @param {Iterable<import("./graph_values.js").Entity>} entities */
  add(entities) {
    for (const entity of entities) {
      if (isNode(entity)) this.#addNode(entity);
      else this.#addRelationship(entity);
    }
  }

  /** @param {Vertex} vertex */
  edgesAt(vertex) {
    return [...this.edges.values()].filter(({ from, to }) => from === vertex || to === vertex);
  }

  /** @param {Api.GraphNode} node */
  #addNode(node) {
    if (this.vertices.has(node.element_id) || this.vertices.size < NODES_MAX) Object.assign(this.#vertex(node.id), { node, known: true });
    else this.incomplete = true;
  }

  /** @param {Api.Relationship} relationship */
  #addRelationship(relationship) {
    const { element_id, start, end } = relationship;
    if (this.edges.has(element_id)) return;
    const absent = new Set([start, end].map((id) => `n${asText(id)}`).filter((key) => !this.vertices.has(key)));
    if (this.edges.size >= RELATIONSHIPS_MAX || this.vertices.size + absent.size > NODES_MAX) this.incomplete = true;
    else this.edges.set(element_id, { relationship, from: this.#vertex(start), to: this.#vertex(end) });
  }

  /** @param {Api.GraphId} id */
  #vertex(id) {
    const key = `n${asText(id)}`;
    const vertex = this.vertices.get(key) ?? { node: { id, element_id: key, labels: [], properties: {} }, known: false, x: NaN, y: NaN, pinned: false };
    this.vertices.set(key, vertex);
    return vertex;
  }
}
