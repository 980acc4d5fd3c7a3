// One node: its numbers, its last hour, its links, and the hashes of its sets.

import type { JSX } from "preact";
import { briefIfKnown, bytes, duration, number, percent, shortened, someNames } from "../format";
import { usePolled } from "../hooks";
import { stateOf, useLive } from "../live";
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
  const [{ report }, own] = [member, rates.get(name)];
  const state = stateOf(member, overview);
  const links = (report?.links ?? []).map((link) => [
    <NodeLink name={link.to} />,
    link.transport.toUpperCase(),
    duration(link.rtt_ms),
    link.silent ? "interrupted" : percent(link.loss),
  ]);
  const paths = (report?.stats.peers ?? []).map((peer) => {
    const path = report?.paths.find((it) => it.to === peer.node);
    const [through, ms] = [path?.through ?? (peer.via ? [peer.via] : []), path?.rtt_ms ?? peer.rtt_ms];
    return [
      <NodeLink name={peer.node} />,
      through.length > 0 ? `through ${someNames(through)}` : peer.link,
      ms === null ? undefined : duration(ms),
      briefIfKnown(own?.sent.get(peer.node)),
      number(peer.unacked),
    ];
  });
  const hashes = Object.entries(sets).map(([set, { head, applied }]) => [
    set,
    applied?.seq,
    head?.seq,
    <code>{shortened(applied?.hash ?? "", 16)}</code>,
  ]);
  return (
    <>
      <Card title={member.address ? `${name} (${member.address})` : name} aside={<State member={member} />}>
        {report ? (
          <Facts
            of={[
              ["Site", member.site],
              ["Version", report.stats.version],
              ["Running for", duration(1000 * report.stats.uptime_seconds)],
              [
                "Processor",
                report.processor_seconds === null || !own ? undefined : `${percent(own.processors)} of one`,
              ],
              ["Memory", report.memory_bytes === null ? undefined : bytes(report.memory_bytes)],
              ["Clients", number(report.stats.connections)],
              ["Sessions", number(report.stats.sessions)],
              ["Filters", number(report.stats.filters)],
              ["Budget for backlogs", `${Math.round(100 * report.budget_used)} % used`],
              ["Its replica is on", report.copy && <NodeLink name={report.copy} />],
              [
                "Dropped in the last hour",
                Object.entries(report.dropped)
                  .map(([why, count]) => `${number(count)} ${why}`)
                  .join(", ") || "nothing",
              ],
            ]}
          />
        ) : (
          <Note>
            {state === "unreachable" || state === "stopped"
              ? `It is ${state}.`
              : `No report${member.silent ? `: ${member.silent}` : ""}.`}
          </Note>
        )}
      </Card>
      <History node={name} />
      <div class="columns">
        <Card title="Its listeners">
          <Table columns={["Listener", "Address"]} rows={report?.listeners ?? []} empty="None is known." />
        </Card>
        <Card title="Its links">
          <Table columns={["To", "Transport", "#Round trip", "#Loss"]} rows={links} empty="None is known." />
        </Card>
        <Card title="Its busiest and troubled paths">
          <Table columns={["To", "Path", "#Round trip", "#Sent/s", "#Waiting"]} rows={paths} empty="None is known." />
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
