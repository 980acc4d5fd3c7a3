// Places the labels of an island so that none covers another one or a node.

import { shortenedInMiddle } from "../format";
import type { Box } from "./layout";
import type { Point } from "./shape";

/** The two lines of text beside a node: their side, and the pixels that they may take across. */
export interface Caption {
  side: "above" | "below";
  width: number;
}

/** The distance of a caption from its node, and its height. */
const CAPTION_GAP = 6;
const CAPTION_HEIGHT = 33;
const CAPTION_WIDTH_MAX = 170;
/** The width below which a caption changes its side, if the other side has more room. */
const CAPTION_WIDTH_MIN = 60;
const MARGIN = 3;
/** The places on a link that are tried for its label, as shares of its length. */
const SHARES = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74];

/** The fonts of the texts, as `picture.css` sets them. */
const FONTS = { name: "600 13.5px", detail: "12.5px", link: "600 11px" };
type Font = keyof typeof FONTS;

const ruler = document.createElement("canvas").getContext("2d");
let family: string | undefined;

function widthOf(text: string, font: Font): number {
  if (!ruler) return 9 * text.length;
  family ??= getComputedStyle(document.body).fontFamily;
  ruler.font = `${FONTS[font]} ${family}`;
  // The page sets all digits as wide as a zero.
  return ruler.measureText(text.replace(/\d/g, "0")).width;
}

/** Returns the first of the texts that fits into the width, or else the last one without its middle. */
export function fitted(texts: string[], font: Font, width: number): string {
  const last = texts.at(-1) ?? "";
  const cut = Array.from({ length: Math.max(0, last.length - 3) }, (_, less) =>
    shortenedInMiddle(last, last.length - 1 - less),
  );
  return [...texts, ...cut].find((text) => widthOf(text, font) <= width) ?? "";
}

/** Returns the box of a node's caption. All boxes of nodes and labels are given by their centres. */
export function captionBox(node: Box, { side, width }: Caption): Box {
  const distance = node.height / 2 + CAPTION_GAP + CAPTION_HEIGHT / 2;
  return { x: node.x, y: node.y + (side === "above" ? -distance : distance), width, height: CAPTION_HEIGHT };
}

/** Returns a caption for each node, on its preferred side if that has room. `island` is given by its corner. */
export function placeCaptions(island: Box, nodes: Box[], preferred: Caption["side"][]): Caption[] {
  const sides = [...preferred];
  const room = (node: Box, side: Caption["side"]): number => {
    const own = captionBox(node, { side, width: 0 });
    const limits = nodes.flatMap((other, at) => {
      if (other === node) return [];
      const distance = Math.abs(other.x - node.x);
      return [
        isLevel(own, other) ? 2 * distance - other.width : Infinity,
        isLevel(own, captionBox(other, { side: sides[at] ?? "below", width: 0 })) ? distance : Infinity,
      ];
    });
    const inside = 2 * Math.min(node.x - island.x, island.x + island.width - node.x);
    return Math.max(0, Math.min(CAPTION_WIDTH_MAX, inside, ...limits) - 2 * MARGIN);
  };
  nodes.forEach((node, at) => {
    const side = sides[at] ?? "below";
    const opposite = side === "above" ? "below" : "above";
    if (room(node, side) < Math.min(CAPTION_WIDTH_MIN, room(node, opposite))) sides[at] = opposite;
  });
  return nodes.map((node, at) => ({ side: sides[at] ?? "below", width: room(node, sides[at] ?? "below") }));
}

/** Returns a place for the label of a link that is free of the `taken` boxes, if there is one. */
export function placeLinkLabel(text: string, from: Point, to: Point, taken: Box[]): Box | undefined {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const length = Math.hypot(dx, dy) || 1;
  const size = { width: widthOf(text, "link") + 2 * MARGIN, height: 14 };
  // A short link has no room for its label, which then stands beside it.
  const beside = [21, -21].map((distance) => ({
    x: from.x + dx / 2 - (dy * distance) / length,
    y: from.y + dy / 2 + (dx * distance) / length,
  }));
  return [...SHARES.map((share) => ({ x: from.x + dx * share, y: from.y + dy * share })), ...beside]
    .map((centre) => ({ ...centre, ...size }))
    .find((box) => !taken.some((other) => overlaps(box, other)));
}

const isLevel = (one: Box, other: Box): boolean => 2 * Math.abs(one.y - other.y) < one.height + other.height;
const overlaps = (one: Box, other: Box): boolean =>
  isLevel(one, other) && 2 * Math.abs(one.x - other.x) < one.width + other.width;
