// The last hour of the cluster, or of one node.

import type { JSX } from "preact";
import type { Sample } from "../answers";
import { call } from "../api";
import { brief, sum } from "../format";
import { useRepeated } from "../hooks";
import { reports, useLive, waitingOn } from "../live";
import { Card, Note } from "../parts";
import { Chart } from "./chart";

const STEP = 10;
const HOUR = 3600;

/** The samples of each node. They stay while it is unreachable, and only newer ones are requested. */
const known = new Map<string, Sample[]>();

async function update(): Promise<Map<string, Sample[]>> {
  const newest = (): number[] => [...known.values()].map((samples) => samples.at(-1)?.[0] ?? 0);
  const after = known.size > 0 ? Math.min(...newest()) : 0;
  const { nodes } = await call<{ nodes: Record<string, Sample[]> }>("GET", `history?scope=cluster&after=${after}`);
  for (const [node, samples] of Object.entries(nodes)) {
    const older = known.get(node)?.filter(([at]) => at < (samples[0]?.[0] ?? Infinity)) ?? [];
    known.set(node, [...older, ...samples]);
  }
  const oldest = Math.max(...newest()) - HOUR;
  for (const [node, samples] of known) {
    const recent = samples.filter(([at]) => at > oldest);
    if (recent.length > 0) known.set(node, recent);
    else known.delete(node);
  }
  return known;
}

export function History({ node }: { node?: string }): JSX.Element {
  // The nodes take their samples at the multiples of a step.
  useRepeated("history", () => 1000 * STEP - ((Date.now() - 500) % (1000 * STEP)), update);
  const samples = node ? (known.get(node) ?? []) : [...known.values()].flat();
  const steps = [...Map.groupBy(samples, ([at]) => at)].sort(([one], [other]) => one - other);
  const times = steps.map(([at]) => at);
  const total = (field: 1 | 2 | 3 | 4 | 5 | 6, seconds = 1): number[] =>
    steps.map(([, all]) => sum(all.map((it) => it[field])) / seconds);
  // The curve ends with the present figure, which the rest of the page has, too.
  const waiting = waitingOn(reports(useLive().overview.nodes.filter(({ name }) => !node || name === node))).total;
  return (
    <Card title="The last hour">
      {times.length < 2 ? (
        <Note>The curves begin within 20 seconds.</Note>
      ) : (
        <div class="charts">
          <Chart
            title="Messages a second"
            times={times}
            format={brief}
            series={[
              { name: "in", colour: "accent", values: total(1, STEP) },
              { name: "out", colour: "second", values: total(2, STEP) },
            ]}
          />
          <Chart
            title="Clients"
            times={times}
            format={brief}
            series={[{ name: "connected", colour: "accent", values: total(5) }]}
          />
          <Chart
            title="Backlogs"
            times={[...times, (times.at(-1) ?? 0) + STEP / 2]}
            format={brief}
            series={[{ name: "waiting", colour: "second", values: [...total(6), waiting] }]}
          />
          <Chart
            title="Losses in 10 s"
            times={times}
            format={brief}
            series={[
              { name: "dropped", colour: "warn", values: total(3) },
              { name: "lost", colour: "bad", values: total(4) },
            ]}
          />
        </div>
      )}
    </Card>
  );
}
