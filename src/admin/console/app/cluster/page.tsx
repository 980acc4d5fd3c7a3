// The first page: the cluster now, its convergence, its last hour, its nodes and its events.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ClusterEvent, Member } from "../answers";
import { briefIfKnown, clock, number, shortName, sum } from "../format";
import { usePolled } from "../hooks";
import { byName, isAway, reports, siteNames, stateOf, totalRate, useLive, waitingOn } from "../live";
import { Badge, Card, Facts, NodeLink, Table } from "../parts";
import { ClusterState, ConvergenceCard, timeInState } from "./convergence";
import { GossipCard, needsFullWidth } from "./gossip";
import { History } from "./history";
import { Picture } from "./picture";

export function ClusterPage(): JSX.Element {
  const live = useLive();
  const { overview } = live;
  const stats = reports(overview.nodes).map((report) => report.stats);
  // Like the state beside it, the figure counts a node as unreachable if any member cannot reach it.
  const states = overview.nodes.map((member) =>
    overview.convergence.unreachable.includes(member.name) ? "unreachable" : stateOf(member, overview),
  );
  const reachable = states.filter((state) => state !== "unreachable" && state !== "stopped").length;
  const rate = (of: "received" | "delivered"): string | undefined =>
    briefIfKnown(totalRate(overview.nodes, live, (rates) => rates[of]));
  const waiting = waitingOn(reports(overview.nodes));
  const parts = (["nodes", "clients", "sinks"] as const).filter((part) => waiting[part] > 0);
  return (
    <>
      <Facts
        large
        of={[
          [live.isCurrent ? `State, for ${timeInState(overview.convergence)}` : "State", <ClusterState />],
          [
            "Nodes reachable",
            <span
              class={states.includes("unreachable") ? "problem" : undefined}
            >{`${reachable} of ${states.length}`}</span>,
          ],
          ["Clients", stats.length > 0 ? number(sum(stats.map((it) => it.connections))) : undefined],
          ["Received a second", rate("received")],
          ["Delivered a second", rate("delivered")],
          [
            parts.length === 1 ? `Waiting for ${parts[0]}` : "Waiting",
            <>
              {number(waiting.total)}{" "}
              {parts.length > 1 && (
                <small>{parts.map((part) => `${number(waiting[part])} for ${part}`).join(", ")}</small>
              )}
            </>,
          ],
        ]}
      />
      <Picture />
      <div class={needsFullWidth(states.length) ? "columns stacked" : "columns"}>
        <ConvergenceCard />
        <GossipCard />
      </div>
      <History />
      <div class="columns">
        <Nodes />
        <Events />
      </div>
    </>
  );
}

export function State({ member }: { member: Member }): JSX.Element {
  const state = stateOf(member, useLive().overview);
  return <Badge tone={state === "unreachable" ? "bad" : state === "alive" ? "good" : "warn"}>{state}</Badge>;
}

function Nodes(): JSX.Element {
  const { overview, rates } = useLive();
  const hasSites = siteNames(overview).length > 1;
  const order = (one: Member, other: Member): number =>
    Number(isAway(other)) - Number(isAway(one)) || byName(one, other);
  const row = (member: Member): (JSX.Element | string | undefined)[] => {
    const [stats, own] = [member.report?.stats, rates.get(member.name)];
    return [
      <>
        <NodeLink name={member.name} /> {hasSites && <small>{member.site}</small>}
      </>,
      <State member={member} />,
      stats && number(stats.connections),
      briefIfKnown(own?.received),
      briefIfKnown(own?.delivered),
      member.report ? number(waitingOn([member.report]).total) : undefined,
    ];
  };
  return (
    <Card title="Nodes">
      <Table
        columns={["Node", "State", "#Clients", "#In/s", "#Out/s", "#Waiting"]}
        rows={overview.nodes.toSorted(order).map(row)}
        empty=""
      />
    </Card>
  );
}

function Events(): JSX.Element {
  const events = usePolled<{ events: ClusterEvent[] }>("events").data?.events ?? [];
  const [showsAll, setShowsAll] = useState(false);
  const rows = events
    .slice(showsAll ? 0 : -10)
    .reverse()
    .map((it) => [
      <time>{clock(it.at_ms)}</time>,
      <>
        {it.node && <b>{shortName(it.node)}</b>} {it.text}
      </>,
    ]);
  return (
    <Card
      title="Events"
      aside={
        events.length > 10 && (
          <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? "Show the latest 10" : `Show all ${events.length}`}
          </button>
        )
      }
    >
      <Table columns={["Time", "Event"]} rows={rows} empty="Nothing has happened yet." />
    </Card>
  );
}
