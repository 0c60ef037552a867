// The nodes, relationships and paths in a Cypher result, and how its values are written.
import { shortened } from "./format.js";
import { asText, isObject, member } from "./json.js";

/** @typedef {Api.GraphNode | Api.Relationship} Entity */

/**
 * JSON does not tell a node from a map that looks like one, so the whole shape is checked.
 * @param {unknown} value
 * @param {string} prefix
 * @returns {value is Record<string, unknown>}
 */
function isEntity(value, prefix) {
  return isObject(value) && isId(value.id) && value.element_id === prefix + asText(value.id) && isObject(value.properties);
}

/** @param {unknown} value */
function isId(value) {
  return /^\d+$/.test(JSON.stringify(value));
}

/**
 * @param {unknown} value
 * @returns {value is Api.GraphNode}
 */
export function isNode(value) {
  return isEntity(value, "n") && Array.isArray(value.labels) && value.labels.every((label) => typeof label === "string");
}

/**
 * @param {unknown} value
 * @returns {value is Api.Relationship}
 */
export function isRelationship(value) {
  return isEntity(value, "r") && typeof value.type === "string" && isId(value.start) && isId(value.end);
}

/**
 * @param {unknown} value
 * @returns {value is {nodes: Api.GraphNode[], relationships: Api.Relationship[]}}
 */
function isPath(value) {
  if (!isObject(value) || Object.keys(value).length !== 2) return false;
  const { nodes, relationships } = value;
  if (!Array.isArray(nodes) || !Array.isArray(relationships)) return false;
  return nodes.length === relationships.length + 1 && nodes.every(isNode) && relationships.every(isRelationship);
}

/**
 * @param {unknown} value
 * @returns {Generator<Entity>}
 */
export function* entitiesIn(value) {
  if (isNode(value) || isRelationship(value)) yield value;
  else if (Array.isArray(value) || isObject(value)) for (const part of Object.values(value)) yield* entitiesIn(part);
}

/** @param {Api.GraphNode} node */
export function captionOf({ properties, element_id }) {
  const usual = ["name", "title", "id", "_id"].map((name) => member(properties, name)).find((value) => value !== undefined);
  return asText(usual ?? Object.values(properties).find((value) => typeof value === "string") ?? element_id);
}

/** @param {Record<string, unknown>} members */
function mapText(members) {
  return `{${Object.entries(members).map(([name, value]) => `${name}: ${valueText(value)}`).join(", ")}}`;
}

/**
 * In Cypher's notation, for reading only: names are not quoted.
 * @param {unknown} value
 * @returns {string}
 */
export function valueText(value) {
  /** @type {(names: string[], entity: Entity) => string} */
  const inside = (names, { properties }) =>
    [names.map((name) => `:${name}`).join(""), Object.keys(properties).length > 0 && mapText(properties)].filter(Boolean).join(" ");
  if (isNode(value)) return `(${inside(value.labels, value)})`;
  if (isRelationship(value)) return `[${inside([value.type], value)}]`;
  if (isPath(value)) {
    const steps = value.nodes.map((node, index) => {
      const next = value.relationships[index];
      const link = next && (asText(next.start) === asText(node.id) ? `-[:${next.type}]->` : `<-[:${next.type}]-`);
      return `(${shortened(captionOf(node), 30)})${link ?? ""}`;
    });
    return steps.join("");
  }
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  return isObject(value) ? mapText(value) : JSON.stringify(value);
}
