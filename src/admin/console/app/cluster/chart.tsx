// A chart of values over time.

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { dateAndClock } from "../format";
import { useWidth } from "../hooks";

export interface Series {
  name: string;
  colour: "accent" | "second" | "warn" | "bad";
  values: (number | null)[];
}

interface ChartProps {
  title: string;
  times: number[];
  series: Series[];
  format: (value: number) => string;
  /** Whether the values are measured, and not counted, so that the axis need not begin at 0. */
  isMeasured?: boolean;
  /** Gets the times of a span that is dragged. Such a chart is large. */
  dragged?: (from: number, to: number) => void;
}

const TICK_SECONDS = [1, 2, 5, 10, 15, 30];
const TICK_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 4320, 10_080];
const token = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/** Returns the time of day, or the date at midnight. */
function tickLabel(at: number): string {
  const date = new Date(1000 * at);
  const time = date.toLocaleTimeString("en-GB", { timeStyle: at % 60 ? "medium" : "short" });
  return time === "00:00" ? date.toLocaleDateString("en-GB", { day: "numeric", month: "short" }) : time;
}

export function Chart({ title, times, series, format, isMeasured, dragged }: ChartProps): JSX.Element {
  const [frame, width] = useWidth();
  const plot = useRef<uPlot>(undefined);
  const [pointed, setPointed] = useState<number | null>(null);
  const data: uPlot.AlignedData = [times, ...series.map(({ values }) => values)];
  useEffect(() => {
    if (!frame.current || width === 0) return;
    const axis = { stroke: () => token("muted"), font: `11px ${token("font")}`, ticks: { show: false } };
    const chart: uPlot = new uPlot(
      {
        width,
        height: frame.current.clientHeight,
        legend: { show: false },
        padding: [14, 18, 0, 0],
        cursor: { y: false, drag: { x: !!dragged, setScale: false, dist: 5 }, points: dragged ? {} : { show: false } },
        scales: {
          x: { range: (_, first, last) => [Math.min(first, last - (dragged ? 2 : 60)), last] },
          y: isMeasured ? {} : { range: (_, __, most) => [0, Math.max(4, most * 1.15)] },
        },
        axes: [
          {
            ...axis,
            size: 22,
            space: 60,
            incrs: [...(dragged ? TICK_SECONDS : []), ...TICK_MINUTES.map((minutes) => 60 * minutes)],
            grid: { show: false },
            values: (_, ticks) => ticks.map(tickLabel),
          },
          {
            ...axis,
            size: isMeasured ? 52 : 40,
            space: isMeasured ? 20 : 28,
            grid: { stroke: () => token("line"), width: 1 },
            values: (_, ticks) => ticks.map(format),
          },
        ],
        series: [
          {},
          ...series.map(({ colour }, at) => ({
            stroke: ({ data }: uPlot) => token(Array.from(data[at + 1] ?? []).some(Boolean) ? colour : "muted"),
            fill: () => `color-mix(in srgb, ${token(colour)} ${isMeasured ? 0 : 10}%, transparent)`,
            width: 1.75,
            spanGaps: true,
            points: { show: false },
          })),
        ],
        hooks: {
          setCursor: [({ cursor }) => setPointed(cursor.idx ?? null)],
          setSelect: [
            ({ select: { left, width } }) =>
              width > 0 && dragged?.(chart.posToVal(left, "x"), chart.posToVal(left + width, "x")),
          ],
        },
      },
      data,
      frame.current,
    );
    plot.current = chart;
    return () => chart.destroy();
  }, [width]);
  useEffect(() => plot.current?.setData(data), [times, series]);
  const shown = ({ values }: Series): string => {
    const value = pointed === null ? values.findLast((value) => value !== null) : values[pointed];
    return value === null || value === undefined ? "–" : format(value);
  };
  const highest = series.map(
    ({ name, values }) =>
      `${name || title} at most ${format(values.some((it) => it !== null) ? Math.max(...values.filter((it) => it !== null)) : 0)}`,
  );
  return (
    <figure class={dragged ? "chart large" : "chart"}>
      <figcaption>
        <h3>{title}</h3>
        {series.map((one) => (
          <span key={one.name} class={`key ${one.values.some(Boolean) ? one.colour : "plain"}`}>
            <b>{shown(one)}</b> {one.name}
          </span>
        ))}
        {dragged && <time>{dateAndClock(1000 * (times.at(pointed ?? -1) ?? 0))}</time>}
      </figcaption>
      <div ref={frame} role="img" aria-label={highest.join(", ")} />
    </figure>
  );
}
