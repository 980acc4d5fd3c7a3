// Places the nodes on islands: one for each site, and one more for its nodes that are away. This module is pure.

import type { Member, Overview } from "../answers";
import { isAway, siteNames } from "../live";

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
  isAway: boolean;
  /** Whether the node that shows the picture is on it. */
  isHome: boolean;
}

export interface Layout {
  islands: Island[];
  /** The boxes of the islands and of the nodes, by their identifiers and names. That of a node has its centre. */
  boxes: Map<string, Box>;
  height: number;
}

/** The place of a node's name, if it has one. */
export type Caption = "above" | "below" | undefined;

/** The most nodes of an island that have their names beside them. */
export const NAMED_MAX = 8;
const HEAD = 62;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

export function layOut(overview: Overview, width: number): Layout {
  const islands = islandsOf(overview);
  const gap = width < 600 ? 44 : 84;
  const columns = Math.max(
    1,
    Math.min(islands.length === 4 ? 2 : 3, islands.length, Math.floor((width + gap) / (260 + gap))),
  );
  if (columns === 3) islands.splice(1, 0, ...islands.splice(0, 1));
  const boxes = new Map<string, Box>();
  let y = 0;
  for (let first = 0; first < islands.length; first += columns) {
    const row = islands.slice(first, first + columns);
    const weights = row.map((island): number => (island.members.length < 3 ? 1 : 1.45));
    const unit = (width - gap * (row.length - 1)) / weights.reduce((one, other) => one + other);
    const height = Math.max(...row.map(({ members }) => heightFor(members.length)));
    let x = 0;
    row.forEach((island, at) => {
      const box = { x, y, width: unit * (weights[at] ?? 1), height };
      boxes.set(island.id, box);
      for (const [place, member] of island.members.entries())
        boxes.set(member.name, placeIn(box, place, island.members.length));
      x += box.width + gap;
    });
    y += height + gap;
  }
  return { islands, boxes, height: y - gap };
}

/** A name is on the outside of the ring, where no link runs. */
export function captionOf(place: number, count: number): Caption {
  if (count > NAMED_MAX) return undefined;
  return count > 2 && 4 * Math.min(place, count - place) < count ? "above" : "below";
}

const heightFor = (count: number): number => (count < 3 ? 195 : count > 3 && count <= NAMED_MAX ? 390 : 330);

function islandsOf(overview: Overview): Island[] {
  const islands = siteNames(overview).flatMap((site) =>
    [false, true].map((away) => {
      const members = overview.nodes.filter((node) => node.site === site && isAway(node) === away);
      members.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
      const isWhole = members.length === overview.nodes.filter((node) => node.site === site).length;
      const isHome = members.some((member) => member.name === overview.node);
      return { id: away && !isWhole ? `${site} away` : site, site, members, isAway: away, isHome };
    }),
  );
  return islands
    .filter((island) => island.members.length > 0)
    .sort((one, other) => Number(other.isHome) - Number(one.isHome));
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
