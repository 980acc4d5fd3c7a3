// The numbers in payloads. This module is pure.

import type { Payload } from "../payload";

/** The numbers of one payload by their paths, and its time in seconds since 1970. */
export type Point = [at: number, numbers: Record<string, number>];

/** The most numbers of a payload that are plotted, and the most points of a topic. */
export const NUMBERS_MAX = 6;
const POINTS_MAX = 60;
const DEPTH_MAX = 8;

/** Returns the number that a payload is, perhaps before a unit, or the numbers of its JSON object. */
export function numbersOf({ text, isCut }: Payload): [string, number][] {
  if (isCut) return [];
  const [, plain] = /^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(text) ?? [];
  const within = (value: unknown, name: string, depth: number): [string, number][] => {
    if (typeof value === "number") return Number.isFinite(value) ? [[name, value]] : [];
    if (typeof value !== "object" || value === null || Array.isArray(value) || depth === DEPTH_MAX) return [];
    return Object.entries(value).flatMap(([key, inner]) => within(inner, `${name}.${key}`, depth + 1));
  };
  try {
    return within(plain ? Number(plain) : text.includes("{") && JSON.parse(text), "payload", 0);
  } catch {
    return [];
  }
}

/** Adds the numbers of a payload. Each second keeps its last ones. */
export function addPoint(points: Point[], payload: Payload, atMs: number): void {
  const [at, numbers] = [Math.floor(atMs / 1000), numbersOf(payload)];
  const last = points.at(-1)?.[0] ?? 0;
  if (numbers.length === 0 || at < last) return;
  if (at === last) points.pop();
  if (points.push([at, Object.fromEntries(numbers.slice(0, NUMBERS_MAX))]) > POINTS_MAX) points.shift();
}
