// Says what flows to an island, or waits for it, and for how long.

import { brief, bytes, counted, duration, sum } from "../format";
import { isAway, type Live, reports, totalRate } from "../live";
import type { Island } from "./layout";

export interface Waiting {
  messages: number;
  oldestMs: number;
}

/** Returns the messages that have waited for a node of the island for more than a moment. */
export function waitingFor({ members, isAway: away }: Island, { overview }: Live): Waiting {
  const names = new Set(members.map((member) => member.name));
  const peers = reports(overview.nodes).map((report) =>
    report.stats.peers.filter((peer) => names.has(peer.node) && (away || peer.oldest_seconds > 2)),
  );
  return {
    messages: sum(peers.flat().map((peer) => peer.unacked)),
    oldestMs: 1000 * Math.max(0, ...peers.flat().map((peer) => peer.oldest_seconds)),
  };
}

/** Returns two short lines about an island. `pace` is the number of waiting messages that go in a second. */
export function describe(island: Island, live: Live, waiting: Waiting, pace: number): [string, string] {
  const { overview, rates } = live;
  const wait = `${counted(waiting.messages, "message")} ${waiting.messages === 1 ? "waits" : "wait"}`;
  if (island.isAway) {
    if (waiting.messages === 0) return ["No message waits", ""];
    const room = overview.nodes.map(
      ({ name, report }) => (1 - (report?.budget_used ?? 0)) / (rates.get(name)?.filling ?? 0),
    );
    const seconds = Math.min(...room);
    return [
      `${wait}, for ${duration(waiting.oldestMs)}`,
      seconds < 7 * 86_400 ? `There is room for ${duration(1000 * seconds)}` : "They go when it is back",
    ];
  }
  if (waiting.messages > 0)
    return [
      wait,
      pace > 0 ? `Caught up in ${duration((1000 * waiting.messages) / pace)}` : "The backlog is not shrinking",
    ];
  const received = totalRate(island.members, live, (it) => it.received);
  const clients = counted(sum(reports(island.members).map((it) => it.stats.connections)), "client");
  const own = received === undefined ? clients : `${clients} · ${brief(received)} messages/s`;
  const home = overview.nodes.filter(
    (node) => !isAway(node) && node.site === overview.nodes.find((it) => it.name === overview.node)?.site,
  );
  const line = reports(home)
    .flatMap((report) => report.sites)
    .find((site) => site.name === island.site && site.line)?.line;
  const carried = totalRate(home, live, (it) => it.lines.get(island.site) ?? 0);
  const rate = carried === undefined ? "" : ` · ${bytes(carried)}/s`;
  return [own, line ? `WAN link: ${duration(line.round_trip_ms)}${rate}` : ""];
}
