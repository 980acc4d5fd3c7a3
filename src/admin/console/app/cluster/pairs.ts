// Joins the reports of two nodes, to say which changes of the origin the other node has. This module is pure.

import type { Member } from "../answers";
import { sum } from "../format";
import { type Live, stateOf } from "../live";

/**
 * - `new`: the origin has changed routes between its last two reports, and the node has them.
 * - `confirmed`: the node has confirmed all changes of the origin.
 * - `unconfirmed`: the node knows of no change that it lacks, and the origin gets no confirmations from it.
 * - `transit`, `overdue`: the node lacks changes. The cluster's state says which ones are overdue.
 */
export type PairKind =
  "self" | "new" | "confirmed" | "unconfirmed" | "transit" | "overdue" | "unreachable" | "stopped" | "unknown";

export interface Pair {
  node: Member;
  origin: Member;
  kind: PairKind;
  /** The changes that the node lacks, or the new ones if the kind is `new`. */
  changes: number;
}

export function pairOf(node: Member, origin: Member, { overview, rates }: Live): Pair {
  const pair = (kind: PairKind, changes = 0): Pair => ({ node, origin, kind, changes });
  const made = rates.get(origin.name)?.newChanges ?? 0;
  if (node === origin) return made > 0 ? pair("new", made) : pair("self");
  const overdue = overview.convergence.lags.filter((lag) => lag.node === node.name && lag.origin === origin.name);
  const lacking = Math.max(
    origin.report?.unconfirmed_changes[node.name] ?? 0,
    node.report?.stats.peers.find((peer) => peer.node === origin.name)?.lag_ops ?? 0,
    sum(overdue.map((lag) => lag.changes)),
  );
  const states = [stateOf(node, overview), stateOf(origin, overview)];
  if (states.includes("stopped")) return pair("stopped");
  if (states.includes("unreachable") || cannotReach(node, origin) || cannotReach(origin, node))
    return pair("unreachable", lacking);
  if (overdue.length > 0) return pair("overdue", lacking);
  if (lacking > 0) return pair("transit", lacking);
  // Other sites do not confirm changes.
  if (node.site !== origin.site || !origin.report) return pair(node.report ? "unconfirmed" : "unknown");
  return made > 0 ? pair("new", made) : pair("confirmed");
}

const cannotReach = (from: Member, to: Member): boolean =>
  from.report?.convergence.unreachable.includes(to.name) ?? false;

/**
 * Returns the pairs with overdue changes or a partition between them, the largest lag first. An unreachable node appears only
 * with the origins whose changes it lacks.
 */
export function troubledPairs(live: Live): Pair[] {
  const { nodes, convergence } = live.overview;
  const members = new Map(nodes.map((member) => [member.name, member]));
  // Only the pairs that a report names are examined, because their number grows with the square of the nodes.
  const named = [
    ...convergence.lags.map(({ node, origin }) => [node, origin] as const),
    ...nodes.flatMap(({ name, report }) =>
      (report?.convergence.unreachable ?? []).map((node) => [node, name] as const),
    ),
  ];
  const pairs = new Map<string, Pair>();
  for (const names of named) {
    const [node, origin] = names.map((name) => members.get(name));
    if (node && origin) pairs.set(names.join(" "), pairOf(node, origin, live));
  }
  return [...pairs.values()]
    .filter(
      ({ node, kind, changes }) =>
        kind === "overdue" || (kind === "unreachable" && (changes > 0 || stateOf(node, live.overview) !== kind)),
    )
    .sort((one, other) => other.changes - one.changes);
}
