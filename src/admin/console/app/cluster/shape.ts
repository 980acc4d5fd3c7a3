// Finds the shape of a graph: a chain, a ring, or positions at which its links are about equally long. This module is pure.

export type Point = { x: number; y: number };

/** A chain or a ring has its nodes in their order. Any other sparse graph has a point from 0 to 1 for each node. */
export type Shape = { kind: "chain" | "ring"; order: number[] } | { kind: "free"; points: Point[] } | { kind: "dense" };

const ROUNDS = 150;

/** Returns the shape of a graph, which is given by the neighbours of each node. */
export function shapeOf(neighbours: number[][]): Shape {
  const count = neighbours.length;
  const ends = neighbours.flat().length;
  if (count < 4 || ends === 0 || ends > count * Math.min(8, 0.6 * (count - 1)) + 2) return { kind: "dense" };
  const hops = neighbours.map((_, from) => hopsFrom(from, neighbours));
  if (neighbours.every((own) => own.length <= 2) && hops[0]?.every(Number.isFinite)) {
    const end = neighbours.findIndex((own) => own.length === 1);
    const order: number[] = [];
    for (let at: number | undefined = Math.max(end, 0); at !== undefined;) {
      order.push(at);
      at = neighbours[at]?.find((next) => !order.includes(next));
    }
    return { kind: end < 0 ? "ring" : "chain", order };
  }
  // Parts without a link between them stand a little apart.
  const farthest = Math.max(...hops.flat().filter(Number.isFinite));
  const points = relaxed(hops.map((row) => row.map((it) => Math.min(it, farthest + 1))));
  return { kind: "free", points: upright(points, neighbours) };
}

function hopsFrom(from: number, neighbours: number[][]): number[] {
  const hops = new Map([[from, 0]]);
  for (const [node, far] of hops)
    for (const next of neighbours[node] ?? []) if (!hops.has(next)) hops.set(next, far + 1);
  return neighbours.map((_, node) => hops.get(node) ?? Infinity);
}

/** Returns points whose distances are near the hops between them (stress majorization). */
function relaxed(hops: number[][]): Point[] {
  // The hops from two nodes at the rim are the first coordinates, so that the graph does not begin folded.
  const rim = (far: number[]): number[] => hops[far.indexOf(Math.max(...far))] ?? [];
  const across = rim(hops[0] ?? []);
  const back = rim(across);
  const up = rim(across.map((it, node) => Math.min(it, back[node] ?? 0) + (it + (back[node] ?? 0)) / 4));
  const points = hops.map((_, node) => ({
    x: (across[node] ?? 0) + Math.cos(node) / 9,
    y: (up[node] ?? 0) + Math.sin(node) / 9,
  }));
  for (let round = 0; round < ROUNDS; round++)
    points.forEach((point, node) => {
      let [x, y, weights] = [0, 0, 0];
      points.forEach((other, at) => {
        const wanted = hops[node]?.[at];
        if (!wanted) return;
        const stretch = wanted / (Math.hypot(point.x - other.x, point.y - other.y) || 1);
        x += (other.x + (point.x - other.x) * stretch) / wanted ** 2;
        y += (other.y + (point.y - other.y) * stretch) / wanted ** 2;
        weights += 1 / wanted ** 2;
      });
      [point.x, point.y] = [x / weights, y / weights];
    });
  return points;
}

/** Turns the points so that most links are level or upright and the long side is level, and scales them to 0 to 1. */
function upright(points: Point[], neighbours: number[][]): Point[] {
  let [sin, cos] = [0, 0];
  points.forEach((from, node) => {
    for (const to of (neighbours[node] ?? []).flatMap((at) => points[at] ?? [])) {
      const angle = 4 * Math.atan2(to.y - from.y, to.x - from.x);
      [sin, cos] = [sin + Math.sin(angle), cos + Math.cos(angle)];
    }
  });
  const along = (angle: number): { span: number; shares: number[] } => {
    const all = points.map(({ x, y }) => x * Math.cos(angle) + y * Math.sin(angle));
    const [least, span] = [Math.min(...all), Math.max(...all) - Math.min(...all)];
    return { span, shares: all.map((it) => (span > 0.5 ? (it - least) / span : 0.5)) };
  };
  const angle = Math.atan2(sin, cos) / 4;
  const [one, other] = [along(angle), along(angle + Math.PI / 2)];
  const [xs, ys] = one.span * 1.05 > other.span ? [one, other] : [other, one];
  return xs.shares.map((x, node) => ({ x, y: ys.shares[node] ?? 0 }));
}
