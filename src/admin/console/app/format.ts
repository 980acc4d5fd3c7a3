// Numbers, times and names as people read them.

import type { Member } from "./answers";

const whole = new Intl.NumberFormat("en");
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const significant = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 5 });

export const sum = (numbers: number[]): number => numbers.reduce((total, number) => total + number, 0);
export const number = (value: number): string => whole.format(Math.round(value));
export const brief = (value: number): string =>
  compact.format(value < 10 ? Math.round(value * 10) / 10 : Math.round(value));
export const percent = (share: number): string => `${Math.round(100 * share)} %`;
export const precise = (value: number): string => significant.format(value);
export const shortened = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;
export const counted = (count: number, noun: string): string => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
export const bytes = (count: number): string =>
  count < 1000
    ? `${Math.round(count)} B`
    : `${brief(count).replace(/[A-Z]/, (unit) => ` ${{ K: "k", B: "G" }[unit] ?? unit}`)}B`;
export const clock = (ms: number): string => new Date(ms).toLocaleTimeString("en-GB");
export const dateAndClock = (ms: number): string => new Date(ms).toLocaleString("sv-SE");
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

let addresses = new Map<string, string | null>();

/** Remembers the addresses of the members, because all answers but the overview have only their names. */
export function noteAddresses(members: Member[]): void {
  addresses = new Map(members.map(({ name, address }) => [name, address]));
}

/**
 * Returns the name that an operator gave to a node, or else its host. Hosts often have the same name, so a node with a
 * generated name also gets a detail: its address, or the generated name if no address is known.
 */
export function nameParts(node: string): [label: string, detail?: string] {
  const [name = node, host = node] = node.split("@");
  if (/^n[0-9a-f]{8}$/.test(name)) return [host, addresses.get(node) ?? name];
  return [name === "rumormq" ? host : name];
}

/** Returns a name such as `node1` or `raspberrypi (192.0.2.7:7946)`. */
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
