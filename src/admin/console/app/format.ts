// Numbers, times and names as people read them.

import type { Member } from "./answers";

const whole = new Intl.NumberFormat("en");
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const coarse = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 0 });
const significant = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 5 });

export const sum = (numbers: number[]): number => numbers.reduce((total, number) => total + number, 0);
export const number = (value: number): string => whole.format(Math.round(value));
export const brief = (value: number): string =>
  compact.format(value < 10 ? Math.round(value * 10) / 10 : Math.round(value));
export const briefIfKnown = (value?: number): string | undefined => (value === undefined ? undefined : brief(value));
export const rough = (value: number): string => coarse.format(value);
export const percent = (share: number): string => `${Math.round(100 * share)} %`;
export const precise = (value: number): string => significant.format(value);
export const shortened = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;
/** Keeps both ends of a text, because names of hosts often differ only at their end. */
export const shortenedInMiddle = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, Math.floor((most - 1) / 2))}…${text.slice(-Math.ceil((most - 1) / 2))}` : text;
export const counted = (count: number, noun: string): string => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
export const bytes = (count: number): string =>
  count < 1000
    ? `${Math.round(count)} B`
    : `${brief(count).replace(/[A-Z]/, (unit) => ` ${{ K: "k", B: "G" }[unit] ?? unit}`)}B`;
export const clock = (ms: number): string => new Date(ms).toLocaleTimeString("en-GB");
export const dateAndClock = (ms: number): string => new Date(ms).toLocaleString("sv-SE");
/** Returns the time of day, with the date unless that is today. */
export const moment = (ms: number): string =>
  new Date(ms).toDateString() === new Date().toDateString() ? clock(ms) : dateAndClock(ms);
export const ago = (ms: number): string => `${duration(Math.max(1000, Date.now() - ms))} ago`;

export function duration(ms: number): string {
  const units: [number, string][] = [
    [86_400_000, "days"],
    [3_600_000, "h"],
    [60_000, "min"],
    [500, "s"],
  ];
  const [size, unit] = units.find(([size]) => ms >= 2 * size) ?? [1, "ms"];
  return `${brief(unit === "s" ? Math.round(ms / 1000) : unit === "ms" ? ms : Math.round(ms / size))} ${unit}`;
}

/** Like `duration`, for a measured time: it keeps the seconds for ten minutes, and their tenths for ten seconds. */
export const preciseDuration = (seconds: number): string =>
  seconds >= 1 && seconds < 600 ? `${brief(seconds)} s` : duration(1000 * seconds);

const GENERATED_NAME = /^n[0-9a-f]{8}$/;
let membersByLabel = new Map<string, Member[]>();

/** Remembers the members, because all answers but the overview have only their names. */
export function noteMembers(members: Member[]): void {
  membersByLabel = Map.groupBy(members, ({ name }) => labelOf(name));
}

/** Returns the name that an operator gave to a node, or else its host. */
function labelOf(node: string): string {
  const [name = node, host = node] = node.split("@");
  return GENERATED_NAME.test(name) || name === "rumormq" ? host : name;
}

/**
 * Returns the label of a node, and a detail if another member has the same label. The detail is the node's address if its
 * name is generated and that address is its alone, or else the other part of its name.
 */
export function nameParts(node: string): [label: string, detail?: string] {
  const label = labelOf(node);
  const namesakes = membersByLabel.get(label) ?? [];
  if (namesakes.every((member) => member.name === node)) return [label];
  const [name = node, host = node] = node.split("@");
  if (label === name) return [label, host];
  const address = namesakes.find((member) => member.name === node)?.address;
  return [label, address && namesakes.filter((member) => member.address === address).length === 1 ? address : name];
}

/** Returns a name such as `node1`, `raspberrypi` or, among several of them, `raspberrypi (192.0.2.7:7946)`. */
export function shortName(node: string): string {
  const [label, detail] = nameParts(node);
  return detail ? `${label} (${detail})` : label;
}

/** Returns the short names of the first nodes, and the number of the others. */
export function someNames(nodes: string[]): string {
  const first = nodes.slice(0, 5).map(shortName).join(", ");
  return nodes.length > 5 ? `${first} and ${counted(nodes.length - 5, "other")}` : first;
}

/** Returns a payload with indented lines if it is a JSON object. Numbers keep their digits. */
export function indented(payload: string): string {
  try {
    const isExact = !/\d{16}/.test(payload);
    return payload.startsWith("{") && isExact ? JSON.stringify(JSON.parse(payload), null, 2) : payload;
  } catch {
    return payload;
  }
}
