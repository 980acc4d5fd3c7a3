// One node: its numbers, its last hour, its links, and the hashes of its sets.

import type { JSX } from "preact";
import { brief, duration, number, shortened } from "../format";
import { usePolled } from "../hooks";
import { useLive } from "../live";
import { Card, Facts, NodeLink, Note, Table } from "../parts";
import { History } from "./history";
import { State } from "./page";

interface Head {
  seq: number;
  hash: string;
}
interface Members {
  members: { name: string; sets: Record<string, { head: Head | null; applied: Head | null }> }[];
}

export function NodePage({ name }: { name: string }): JSX.Element {
  const { overview, rates } = useLive();
  const sets = usePolled<Members>("cluster").data?.members.findLast((member) => member.name === name)?.sets ?? {};
  const member = overview.nodes.find((node) => node.name === name);
  if (!member)
    return (
      <Card title={name}>
        <Note>The cluster has no such node.</Note>
      </Card>
    );
  const { report } = member;
  const links = (report?.stats.peers ?? []).map((peer) => [
    <NodeLink name={peer.node} />,
    peer.via ? (
      <>
        through <NodeLink name={peer.via} />
      </>
    ) : (
      peer.link
    ),
    peer.rtt_ms === null ? undefined : duration(peer.rtt_ms),
    brief(rates.get(name)?.sent.get(peer.node) ?? 0),
    number(peer.unacked),
  ]);
  const hashes = Object.entries(sets).map(([set, { head, applied }]) => [
    set,
    applied?.seq,
    head?.seq,
    <code>{shortened(applied?.hash ?? "", 16)}</code>,
  ]);
  return (
    <>
      <Card title={name} aside={<State member={member} />}>
        {report ? (
          <Facts
            of={[
              ["Site", member.site],
              ["Version", report.stats.version],
              ["Running for", duration(1000 * report.stats.uptime_seconds)],
              ["Clients", number(report.stats.connections)],
              ["Sessions", number(report.stats.sessions)],
              ["Filters", number(report.stats.filters)],
              ["Budget for backlogs", `${Math.round(100 * report.budget_used)} % used`],
              ["Its copy is on", report.copy && <NodeLink name={report.copy} />],
              [
                "Dropped in the last hour",
                Object.entries(report.dropped)
                  .map(([why, count]) => `${number(count)} ${why}`)
                  .join(", ") || "nothing",
              ],
            ]}
          />
        ) : (
          <Note>It has not answered{member.silent && `: ${member.silent}`}.</Note>
        )}
      </Card>
      <History node={name} />
      <div class="columns">
        <Card title="Its busiest and troubled links">
          <Table columns={["To", "Link", "#Round trip", "#Sent/s", "#Waiting"]} rows={links} empty="None is known." />
        </Card>
        <Card title="Its changes, as they are applied here">
          <Table columns={["Set", "#Applied", "#Newest", "Hash"]} rows={hashes} empty="None is known." />
          {report && (
            <Note>
              Hash of all its routes: <code>{shortened(report.stats.routes_hash ?? "", 16)}</code>
            </Note>
          )}
        </Card>
      </div>
    </>
  );
}
