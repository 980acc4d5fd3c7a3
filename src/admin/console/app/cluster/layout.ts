// Places the nodes on islands: one for each site, and one more for its nodes that are unreachable or stopped. This module is pure.

import type { Link, Member, Overview } from "../answers";
import { byName, isAway, siteNames } from "../live";
import { edgesOf } from "./edges";
import { type Caption, placeCaptions } from "./labels";
import { type Point, type Shape, shapeOf } from "./shape";

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface Island {
  id: string;
  site: string;
  members: Member[];
  edges: Link[];
  shape: Shape;
  isAway: boolean;
  /** Whether the node that shows the picture is on it. */
  isHome: boolean;
}

export interface Layout {
  islands: Island[];
  /** The boxes of the islands and of the nodes, by their identifiers and names. That of a node has its centre. */
  boxes: Map<string, Box>;
  /** The captions of the nodes that have one, by their names. */
  captions: Map<string, Caption>;
  height: number;
}

/** The most nodes of an island that have their names beside them. */
export const NAMED_MAX = 8;
/** The most nodes of an island that has all its links drawn. */
export const GRAPH_MAX = 64;
const HEAD = 62;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

export function layOut(found: Island[], width: number): Layout {
  const islands = [...found];
  const gap = width < 600 ? 44 : 84;
  const columns = Math.max(
    1,
    Math.min(islands.length === 4 ? 2 : 3, islands.length, Math.floor((width + gap) / (260 + gap))),
  );
  if (columns === 3) islands.splice(1, 0, ...islands.splice(0, 1));
  const boxes = new Map<string, Box>();
  const captions = new Map<string, Caption>();
  let y = 0;
  for (let first = 0; first < islands.length; first += columns) {
    const row = islands.slice(first, first + columns);
    const weights = row.map((island): number => (island.members.length < 3 ? 1 : 1.45));
    const unit = (width - gap * (row.length - 1)) / weights.reduce((one, other) => one + other);
    const height = Math.max(...row.map((island, at) => heightFor(island, unit * (weights[at] ?? 1))));
    let x = 0;
    row.forEach((island, at) => {
      const box = { x, y, width: unit * (weights[at] ?? 1), height };
      boxes.set(island.id, box);
      const places = placesIn(box, island);
      const named = places.length > NAMED_MAX ? [] : places;
      const own = placeCaptions(
        box,
        named,
        named.map((_, place) => preferredSide(place, island)),
      );
      for (const [place, { name }] of island.members.entries()) {
        boxes.set(name, places[place] ?? box);
        if (own[place]) captions.set(name, own[place]);
      }
      x += box.width + gap;
    });
    y += height + gap;
  }
  return { islands, boxes, captions, height: y - gap };
}

/** A name is on the outside of the ring, where no link runs. */
function preferredSide(place: number, { members: { length: count }, shape }: Island): Caption["side"] {
  if (shape.kind === "chain") return "below";
  if (shape.kind === "free") return (shape.points[place]?.y ?? 1) < 0.35 ? "above" : "below";
  return count > 2 && 4 * Math.min(place, count - place) < count ? "above" : "below";
}

/** Returns the number of nodes in a row of a chain. */
function rowLength(count: number, width: number): number {
  const most = Math.max(2, Math.floor(width / (count > NAMED_MAX ? 100 : 135)));
  return Math.ceil(count / Math.ceil(count / most));
}

function heightFor({ members: { length: count }, shape, edges }: Island, width: number): number {
  if (shape.kind === "chain")
    return HEAD + 30 + Math.ceil(count / rowLength(count, width)) * (count > NAMED_MAX ? 70 : 115);
  if (count > NAMED_MAX) return count <= GRAPH_MAX && edges.length > 0 ? 460 : 330;
  return count < 3 ? 195 : count === 3 ? 330 : count < 7 ? 390 : 440;
}

/** Returns the islands. The members of a chain or a ring are in its order. */
export function islandsOf(overview: Overview): Island[] {
  const islands = siteNames(overview).flatMap((site) =>
    [false, true].map((away) => {
      const members = overview.nodes.filter((node) => node.site === site && isAway(node) === away);
      members.sort(byName);
      const isWhole = members.length === overview.nodes.filter((node) => node.site === site).length;
      const isHome = members.some((member) => member.name === overview.node);
      const edges = edgesOf(members);
      const shape: Shape = members.length > GRAPH_MAX ? { kind: "dense" } : shapeOf(neighboursOf(members, edges));
      const ordered = "order" in shape ? shape.order.flatMap((at) => members[at] ?? []) : members;
      const id = away && !isWhole ? `${site} away` : site;
      return { id, site, members: ordered, edges, shape, isAway: away, isHome };
    }),
  );
  return islands
    .filter((island) => island.members.length > 0)
    .sort((one, other) => Number(other.isHome) - Number(one.isHome));
}

function neighboursOf(members: Member[], edges: Link[]): number[][] {
  const places = new Map(members.map(({ name }, place) => [name, place]));
  return members.map(({ name }) =>
    edges
      .flatMap(({ from, to }) => (from === name ? (places.get(to) ?? []) : to === name ? (places.get(from) ?? []) : []))
      .sort((one, other) => one - other),
  );
}

/** Returns the places of an island's members. A chain winds through rows. */
function placesIn(box: Box, { members, shape, edges }: Island): Box[] {
  const count = members.length;
  const isNamed = count <= NAMED_MAX;
  const [side, top, bottom] = isNamed
    ? [box.width < 600 ? 68 : 88, shape.kind === "chain" ? 42 : 68, 68]
    : [36, 36, 34];
  const [width, height] = [box.width - 2 * side, box.height - HEAD - top - bottom];
  let points: Point[];
  if (shape.kind === "free") points = shape.points;
  else if (shape.kind === "chain") {
    const length = rowLength(count, box.width);
    const lastRow = Math.ceil(count / length) - 1;
    points = members.map((_, place) => {
      const [row, x] = [Math.floor(place / length), (place % length) / (length - 1)];
      return { x: row % 2 ? 1 - x : x, y: lastRow ? row / lastRow : 0.5 };
    });
  } else if (!isNamed && count <= GRAPH_MAX && edges.length > 0) points = evenRing(count, width / height);
  else return members.map((_, place) => placeIn(box, place, count));
  const centres = points.map(({ x, y }) => ({ x: box.x + side + x * width, y: box.y + HEAD + top + y * height }));
  const gaps = centres.flatMap((one, at) => centres.slice(0, at).map(({ x, y }) => Math.hypot(one.x - x, one.y - y)));
  const size = Math.max(10, Math.min(isNamed ? 32 : 26, 0.8 * Math.min(...gaps)));
  return centres.map((centre) => ({ ...centre, width: size, height: size }));
}

/** Returns points from 0 to 1 that have equal distances on an ellipse with this ratio of width to height. */
function evenRing(count: number, ratio: number): Point[] {
  const steps = Array.from({ length: 2000 }, (_, step) => (Math.PI * step) / 1000);
  let length = 0;
  const lengths = steps.map((angle) => {
    length += Math.hypot(ratio * Math.cos(angle), Math.sin(angle));
    return length;
  });
  return Array.from({ length: count }, (_, place) => {
    const angle = steps[lengths.findIndex((it) => it >= (length * place) / count)] ?? 0;
    return { x: (1 + Math.sin(angle)) / 2, y: (1 - Math.cos(angle)) / 2 };
  });
}

/** Few nodes stand on a ring, and many like the seeds of a sunflower. */
function placeIn(box: Box, place: number, count: number): Box {
  const isNamed = count <= NAMED_MAX;
  const ry = (box.height - HEAD) / 2 - (isNamed ? (count > 3 ? 68 : 52) : 22);
  const rx = Math.min(box.width / 2 - (isNamed ? 58 : 22), Math.max(ry, 70) * (isNamed ? 2.6 : 3.4));
  const angle = isNamed ? (count === 2 ? Math.PI : -Math.PI / 2) + (2 * Math.PI * place) / count : place * GOLDEN_ANGLE;
  const out = count === 1 ? 0 : isNamed ? (count === 2 ? 0.75 : 1) : Math.sqrt((place + 0.5) / count);
  const size = isNamed ? (count > 4 ? 32 : 44) : Math.min(26, Math.sqrt((rx * ry) / count) * 1.05);
  const lift = count === 3 ? ry * 0.22 : count < 3 ? -16 : isNamed ? 0 : -6;
  const y = box.y + HEAD + (box.height - HEAD) / 2 + lift + ry * out * Math.sin(angle);
  return { x: box.x + box.width / 2 + rx * out * Math.cos(angle), y, width: size, height: size };
}
