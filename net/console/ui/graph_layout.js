// Where a graph's nodes go, and the curves between them. The layout is force-directed (Fruchterman and Reingold, 1991), and
// has no randomness, so a result always looks the same.

/** @import {Edge, Vertex} from "./graph_model.js" */
/** @typedef {{x: number, y: number}} Place */

export const RADIUS = 16;
const SPACING = 120;
/** Repulsion fades beyond this distance, or it would stretch the edges of a large graph. */
const REACH = 2.5 * SPACING;
const STEPS = 250;
/** Keeps unconnected parts together. It is weaker across, because the canvas is wide. */
const GRAVITY = { x: 0.3, y: 0.5 };
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

/**
 * @param {Place} from
 * @param {number} angle
 * @param {number} distance
 */
function moved({ x, y }, angle, distance) {
  return { x: x + distance * Math.cos(angle), y: y + distance * Math.sin(angle) };
}

/** @type {(from: Place, to: Place) => number} */
const direction = (from, to) => Math.atan2(to.y - from.y, to.x - from.x);

/**
 * The edges of each pair of nodes, whatever their direction.
 * @param {Edge[]} edges
 */
export function bundles(edges) {
  /** @type {Map<string, Edge[]>} */
  const byPair = new Map();
  for (const edge of edges) {
    const pair = [edge.from.node.element_id, edge.to.node.element_id].sort().join();
    if (!byPair.get(pair)?.push(edge)) byPair.set(pair, [edge]);
  }
  return [...byPair.values()];
}

/**
 * @param {Vertex[]} vertices
 * @param {Edge[]} edges
 * @param {Place} [origin] new vertices start in a spiral around it, and the others move only a little
 */
export function layOut(vertices, edges, origin) {
  const added = vertices.filter(({ x }) => Number.isNaN(x));
  if (added.length === 0) return;
  added.forEach((vertex, index) => Object.assign(vertex, moved(origin ?? { x: 0, y: 0 }, index * GOLDEN_ANGLE, (SPACING / 2) * Math.sqrt(index + 1))));
  const bodies = vertices.map((vertex) => ({ vertex, x: vertex.x, y: vertex.y, pushX: 0, pushY: 0 }));
  const bodyOf = new Map(bodies.map((body) => [body.vertex, body]));
  const springs = bundles(edges).map(([edge]) => [edge && bodyOf.get(edge.from), edge && bodyOf.get(edge.to)]);

  /** @type {(a: (typeof bodies)[0], b: (typeof bodies)[0], strength: number) => void} */
  const repel = (a, b, strength) => {
    const x = (a.x - b.x) * strength;
    const y = (a.y - b.y) * strength;
    a.pushX += x;
    a.pushY += y;
    b.pushX -= x;
    b.pushY -= y;
  };

  const firstStride = origin ? SPACING / 6 : (SPACING * Math.sqrt(bodies.length)) / 4;
  for (let step = 0; step < STEPS; step++) {
    for (const a of bodies) {
      a.pushX = -GRAVITY.x * a.x;
      a.pushY = -GRAVITY.y * a.y;
      for (const b of bodies) {
        if (b === a) break;
        const squared = (a.x - b.x) ** 2 + (a.y - b.y) ** 2 + 1;
        repel(a, b, SPACING ** 2 / squared / (1 + squared / REACH ** 2));
      }
    }
    for (const [a, b] of springs) if (a && b) repel(a, b, -Math.hypot(a.x - b.x, a.y - b.y) / SPACING);
    const stride = firstStride * (1 - step / STEPS) ** 2;
    for (const body of bodies) {
      const share = body.vertex.pinned ? 0 : Math.min(0.25, stride / Math.hypot(body.pushX, body.pushY));
      body.x += body.pushX * share;
      body.y += body.pushY * share;
    }
  }
  for (const { vertex, x, y } of bodies) Object.assign(vertex, { x, y });
}

/** @param {Place[]} places */
function coordinates(...places) {
  return places.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join(" ");
}

/**
 * @param {string} line
 * @param {Place} tip
 * @param {Place} behind a point that the arrow comes from
 * @param {Place} middle
 * @param {number} slope of the line at its middle
 */
function arrow(line, tip, behind, middle, slope) {
  const back = direction(tip, behind);
  const upright = Math.atan(Math.tan(slope));
  return {
    line,
    head: `M${coordinates(tip, moved(tip, back - 0.4, 10), moved(tip, back + 0.4, 10))}z`,
    label: `translate(${coordinates(middle)}) rotate(${((upright * 180) / Math.PI).toFixed(1)})`,
  };
}

/**
 * SVG paths for an edge's line and arrowhead, and the transform of its label. Parallel edges fan out, and loops nest.
 * @param {Edge} edge
 * @param {number} index in its bundle
 * @param {number} size of its bundle
 */
export function shapeOf({ from, to }, index, size) {
  if (from === to) {
    // The node's caption is below it.
    const angle = -Math.PI / 2;
    const reach = 70 + index * Math.min(34, 300 / size);
    const [out, back] = [moved(from, angle - 0.55, reach), moved(from, angle + 0.55, reach)];
    const tip = moved(from, angle + 0.55, RADIUS + 1);
    const line = `M${coordinates(moved(from, angle - 0.55, RADIUS))}C${coordinates(out, back, tip)}`;
    return arrow(line, tip, back, moved(from, angle, 0.64 * reach + 11), angle + Math.PI / 2);
  }
  const slope = direction(from, to);
  const side = from.node.element_id < to.node.element_id ? 1 : -1;
  const bend = side * (index - (size - 1) / 2) * Math.min(36, 400 / size);
  const control = moved({ x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 }, slope + Math.PI / 2, bend);
  const [start, tip] = [moved(from, direction(from, control), RADIUS), moved(to, direction(to, control), RADIUS + 1)];
  const middle = { x: (start.x + 2 * control.x + tip.x) / 4, y: (start.y + 2 * control.y + tip.y) / 4 };
  return arrow(`M${coordinates(start)}Q${coordinates(control, tip)}`, tip, control, middle, slope);
}
