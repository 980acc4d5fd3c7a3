// The numbers of a topic over time.

import type { JSX } from "preact";
import { Chart } from "../cluster/chart";
import { precise } from "../format";
import { Note } from "../parts";
import { NUMBERS_MAX, type Point } from "./numbers";

/** A chart for each number of the last point, whose payload has `count` numbers. */
export function Plots({
  points,
  count,
  dragged,
}: {
  points: Point[];
  count: number;
  dragged?: (from: number, to: number) => void;
}): JSX.Element {
  return (
    <>
      <div class="charts">
        {Object.keys(points.at(-1)?.[1] ?? {}).map((name) => (
          <Chart
            key={name}
            title={name}
            times={points.map(([at]) => at)}
            series={[{ name: "", colour: "accent", values: points.map(([, numbers]) => numbers[name] ?? null) }]}
            format={precise}
            isMeasured
            dragged={dragged}
          />
        ))}
      </div>
      {count > NUMBERS_MAX && (
        <Note>
          These are the first {NUMBERS_MAX} of its {count} numbers.
        </Note>
      )}
    </>
  );
}
