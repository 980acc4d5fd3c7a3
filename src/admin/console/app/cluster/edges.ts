// Joins the reports of both ends of each link. This module is pure.

import type { Link, Member } from "../answers";

/** The share of lost packets from which a link is shown as lossy. */
export const LOSSY = 0.01;

export const edgeKey = (one: string, other: string): string => (one < other ? `${one} ${other}` : `${other} ${one}`);

/** Returns how bad a link is. */
export const trouble = (link: Link): number => link.loss + Number(link.silent);

/** Returns each link between these members once, as its worse end sees it. */
export function edgesOf(members: Member[]): Link[] {
  const names = new Set(members.map((member) => member.name));
  const edges = new Map<string, Link>();
  for (const link of members.flatMap(({ report }) => report?.links ?? [])) {
    const key = edgeKey(link.from, link.to);
    const other = edges.get(key);
    if (names.has(link.to) && (!other || trouble(link) > trouble(other))) edges.set(key, link);
  }
  return [...edges.values()];
}
