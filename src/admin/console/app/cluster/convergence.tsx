// The state of the cluster as the node computes it, with its reasons and the recent convergences.

import type { JSX } from "preact";
import type { Convergence } from "../answers";
import { counted, duration, moment, preciseDuration } from "../format";
import { useLive } from "../live";
import { Badge, Card, NodeLink, Note, Table, type Tone } from "../parts";

const TONES: Record<Convergence["state"], Tone> = { converged: "good", "catching up": "warn", partitioned: "bad" };
const NAMES_MAX = 12;
const LAGS_MAX = 6;

/** The state in large letters. It is unknown while the console has no answer from its node. */
export function ClusterState(): JSX.Element {
  const { overview, isCurrent } = useLive();
  const { state } = overview.convergence;
  return <span class={`cluster-state ${isCurrent ? TONES[state] : "plain"}`}>{isCurrent ? state : "unknown"}</span>;
}

export const timeInState = ({ seconds }: Convergence): string => duration(Math.max(1000, 1000 * seconds));

export function ConvergenceCard(): JSX.Element {
  const { overview, isCurrent } = useLive();
  const { convergence } = overview;
  const recent = convergence.recent.map(({ cause, ended_ms, seconds, partitioned_seconds }) => [
    <time>{moment(ended_ms)}</time>,
    cause === "heal" ? `the heal of a partition of ${preciseDuration(partitioned_seconds)}` : `a ${cause}`,
    preciseDuration(seconds),
  ]);
  return (
    <Card
      title="Convergence"
      aside={
        isCurrent && (
          <span>
            <Badge tone={TONES[convergence.state]}>{convergence.state}</Badge>{" "}
            <small>since {moment(convergence.since_ms)}</small>
          </span>
        )
      }
    >
      {isCurrent ? <Reasons {...convergence} /> : <Note>The state is unknown until the node answers.</Note>}
      <div class="recent">
        {recent.length > 0 && <h3>Recent convergences</h3>}
        <Table columns={["Ended", "After", "#Took"]} rows={recent} empty="No recent convergences." />
      </div>
    </Card>
  );
}

function Reasons({ state, unreachable, stopped, unanswered, lags }: Convergence): JSX.Element {
  const rows = lags.slice(0, LAGS_MAX).map(({ node, origin, table, changes, seconds }) => [
    <NodeLink name={node} />,
    <>
      lacks {counted(changes, "change")} of <NodeLink name={origin} />
    </>,
    `in ${table}`,
    duration(1000 * seconds),
  ]);
  return (
    <>
      {state === "converged" && (
        <p>No change is overdue{unanswered.length > 0 ? " on the nodes that have reported" : " on any node"}.</p>
      )}
      <Names title="Unreachable" nodes={unreachable} />
      <Names title="Stopped" nodes={stopped} />
      <Names title="No report" nodes={unanswered} />
      {rows.length > 0 && (
        <div class="lags">
          <Table columns={["Node", "Lag", "Table", "#For"]} rows={rows} empty="" />
          {lags.length > LAGS_MAX && <Note>{`These are the ${LAGS_MAX} oldest lags.`}</Note>}
        </div>
      )}
    </>
  );
}

function Names({ title, nodes }: { title: string; nodes: string[] }): JSX.Element | null {
  if (nodes.length === 0) return null;
  return (
    <p class="names">
      <b>{title}:</b>{" "}
      {nodes.slice(0, NAMES_MAX).map((name) => (
        <NodeLink key={name} name={name} />
      ))}
      {nodes.length > NAMES_MAX && `and ${counted(nodes.length - NAMES_MAX, "other")}`}
    </p>
  );
}
