// The state of the cluster, with the rates between two of its reports. All pages share it.

import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Member, Overview, Report, Rights } from "./answers";
import { shortName, sum } from "./format";

/** The rates of a node, each in a second. */
export interface Rates {
  received: number;
  delivered: number;
  /** Publishes by the node to which they go, if both reports have that node. */
  sent: Map<string, number>;
  /** Bytes in both directions by the site at the other end. */
  lines: Map<string, number>;
  /** The growth of the used share of the budget for backlogs. */
  filling: number;
  /** The processors that it keeps busy. */
  processors: number;
  /** The changes of routes between the two reports: a count, not a rate. */
  newChanges: number;
}

export interface Live {
  overview: Overview;
  rates: Map<string, Rates>;
}

interface Shared extends Live {
  rights: Rights;
  /** Whether the console's node still answers, so that the overview describes the present. */
  isCurrent: boolean;
}

export const LiveContext = createContext<Shared | null>(null);

export function useLive(): Shared {
  const live = useContext(LiveContext);
  if (!live) throw new Error("a page is shown before the first answer");
  return live;
}

export const isAway = (member: Member): boolean => member.state === "dead" || member.state === "stopped";
/** Returns the word for a member's state, as the console's node sees it. */
export function stateOf({ name, state }: Member, { node, nodes }: Overview): string {
  const own = nodes.find((member) => member.name === node)?.report?.convergence;
  return state === "dead" || own?.unreachable.includes(name) ? "unreachable" : state;
}
const collator = new Intl.Collator("en", { numeric: true });
export const byName = (one: Member, other: Member): number =>
  collator.compare(shortName(one.name), shortName(other.name));
/** Returns the sum of a rate over the members that report, or nothing until it is known for all of them. */
export function totalRate(members: Member[], { rates }: Live, of: (rates: Rates) => number): number | undefined {
  const reporting = members.filter((member) => member.report);
  const known = reporting.flatMap(({ name }) => rates.get(name) ?? []);
  return known.length > 0 && known.length === reporting.length ? sum(known.map(of)) : undefined;
}
export const reports = (members: Member[]): Report[] => members.flatMap((member) => member.report ?? []);
/** Returns the messages that wait on some nodes. Every figure of the console counts a message once for each receiver. */
export function waitingOn(all: Report[]): { clients: number; nodes: number; sinks: number; total: number } {
  const clients = sum(all.map((it) => it.stats.queued));
  const nodes = sum(all.flatMap((it) => it.stats.peers.map((peer) => peer.unacked)));
  const sinks = sum(all.map((it) => it.waiting_rows));
  return { clients, nodes, sinks, total: clients + nodes + sinks };
}
export const siteNames = (overview: Overview): string[] => [...new Set(overview.nodes.map((node) => node.site))].sort();

/** Returns the state after a new answer. A node whose report is the same keeps its rates. */
export function advance(former: Live | undefined, overview: Overview): Live {
  const earlier = new Map(former?.overview.nodes.map((node) => [node.name, node.report]));
  const rates = new Map<string, Rates>();
  for (const { name, report } of overview.nodes) {
    const before = earlier.get(name);
    if (!report || before?.stats.incarnation !== report.stats.incarnation) continue;
    const own =
      report.stats.uptime_seconds > before.stats.uptime_seconds ? between(before, report) : former?.rates.get(name);
    if (own) rates.set(name, own);
  }
  return { overview, rates };
}

function between(before: Report, now: Report): Rates {
  const seconds = now.stats.uptime_seconds - before.stats.uptime_seconds;
  const rate = (total: (report: Report) => number | undefined): number =>
    Math.max(0, (total(now) ?? 0) - (total(before) ?? Infinity)) / seconds;
  const sent = (to: string): number =>
    rate((report) => report.stats.peers.find((peer) => peer.node === to)?.sent_total);
  const line = (to: string): number =>
    rate((report) =>
      sum(report.sites.filter((site) => site.name === to).map((site) => site.sent_bytes + site.received_bytes)),
    );
  return {
    received: rate((report) => sum(report.stats.received_total)),
    delivered: rate((report) => sum(report.stats.delivered_total)),
    sent: new Map(
      now.stats.peers
        .filter((peer) => before.stats.peers.some((it) => it.node === peer.node))
        .map((peer) => [peer.node, sent(peer.node)]),
    ),
    lines: new Map(now.sites.map((site) => [site.name, line(site.name)])),
    processors: rate((report) => report.processor_seconds ?? undefined),
    filling: rate((report) => report.budget_used),
    newChanges: now.changes - before.changes,
  };
}
