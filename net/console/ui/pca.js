// The first two principal components, by power iteration. The mean is subtracted implicitly, so sparse rows stay sparse.

/** @typedef {{values: Float64Array, columns?: Uint32Array}} Row without `columns` it is dense */

const ITERATIONS_MAX = 200;
const TOLERANCE = 1e-9;

/**
 * @param {Row} row
 * @param {Float64Array} vector
 */
function dot({ values, columns }, vector) {
  let sum = 0;
  for (let i = 0; i < values.length; ++i) sum += (values[i] ?? 0) * (vector[columns ? (columns[i] ?? 0) : i] ?? 0);
  return sum;
}

/**
 * @param {Float64Array} vector
 * @param {number} factor
 * @param {Row} row
 */
function addScaled(vector, factor, { values, columns }) {
  for (let i = 0; i < values.length; ++i) {
    const column = columns ? (columns[i] ?? 0) : i;
    vector[column] = (vector[column] ?? 0) + factor * (values[i] ?? 0);
  }
}

/** @param {Float64Array} values */
function squaredLength(values) {
  return dot({ values }, values);
}

/** @param {Float64Array} values zero stays zero */
function normalized(values) {
  const length = Math.sqrt(squaredLength(values));
  return length > 0 ? values.map((value) => value / length) : values;
}

/**
 * A multivector counts as the mean of its vectors. Sparse indices are renumbered without gaps.
 * @param {Api.AnyVector[]} vectors
 * @param {boolean} unitLength for the cosine metric, which ignores length
 */
function toRows(vectors, unitLength) {
  /** @type {Map<number, number>} */
  const renumbered = new Map();
  const columnOf = (/** @type {number} */ index) => renumbered.get(index) ?? renumbered.set(index, renumbered.size).size - 1;
  let width = 0;
  /** @type {Row[]} */
  const rows = vectors.map((vector) => {
    if (!Array.isArray(vector)) return { values: Float64Array.from(vector.values), columns: Uint32Array.from(vector.indices, columnOf) };
    const parts = /** @type {number[][]} */ (Array.isArray(vector[0]) ? vector : [vector]).map((part) => Float64Array.from(part));
    const values = new Float64Array(parts[0]?.length ?? 0);
    for (const part of parts) addScaled(values, 1 / parts.length, { values: unitLength ? normalized(part) : part });
    width = Math.max(width, values.length);
    return { values };
  });
  return { rows, width: Math.max(width, renumbered.size) };
}

/**
 * @param {Api.AnyVector[]} vectors of one kind
 * @param {boolean} unitLength
 * @param {() => Promise<void>} [pause] awaited after each iteration, so that the caller can stay responsive or throw
 * @returns {Promise<{coordinates: number[], explained: number}[]>} per component: each vector's position, and the share of the variance
 */
export async function principalComponents(vectors, unitLength, pause) {
  const { rows, width } = toRows(vectors, unitLength);
  const mean = new Float64Array(width);
  for (const row of rows) addScaled(mean, 1 / rows.length, row);
  const energy = rows.reduce((sum, row) => sum + squaredLength(row.values), 0);
  const total = energy - rows.length * squaredLength(mean);

  /** @param {Float64Array} axis */
  const project = (axis) => {
    const centre = dot({ values: mean }, axis);
    return rows.map((row) => dot(row, axis) - centre);
  };

  /** @type {Float64Array[]} */
  const axes = [];
  /** @param {Float64Array} vector */
  const orthonormal = (vector) => {
    const before = squaredLength(vector);
    for (const values of axes) addScaled(vector, -dot({ values }, vector), { values });
    // If only rounding errors remain, the data has no further direction.
    return squaredLength(vector) > 1e-20 * before ? normalized(vector) : vector.fill(0);
  };

  while (axes.length < 2) {
    // A fixed start gives the same picture every time.
    let axis = orthonormal(mean.map((_, i) => Math.sin((i + 1) * (i + 2 + axes.length) * 12.9898)));
    for (let iteration = 0, change = 1; iteration < ITERATIONS_MAX && change > TOLERANCE; ++iteration) {
      const product = new Float64Array(width);
      const weights = project(axis);
      rows.forEach((row, i) => addScaled(product, weights[i] ?? 0, row));
      addScaled(product, -weights.reduce((sum, weight) => sum + weight, 0), { values: mean });
      const next = orthonormal(product);
      change = squaredLength(next) - Math.abs(dot({ values: next }, axis));
      axis = next;
      await pause?.();
    }
    axes.push(axis);
  }

  return axes.map((axis) => {
    if (total <= 1e-13 * energy) return { coordinates: rows.map(() => 0), explained: 0 };
    const coordinates = project(axis);
    return { coordinates, explained: coordinates.reduce((sum, value) => sum + value * value, 0) / total };
  });
}
