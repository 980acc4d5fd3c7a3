// The links of an island, with their transport, their loss, and the messages on them.

import type { JSX } from "preact";
import type { Link } from "../answers";
import { counted, duration, number, percent, shortName } from "../format";
import { type Live, useLive } from "../live";
import { edgeKey, LOSSY, trouble } from "./edges";
import { type Caption, captionBox, placeLinkLabel } from "./labels";
import { type Box, GRAPH_MAX, type Island, NAMED_MAX } from "./layout";
import type { Point } from "./shape";

/** The most directions of links that get dots in a dense graph with many nodes. */
const BUSIEST = 24;
/** The most links that have their loss written on them, in a sparse graph and in a dense one. */
const LABELS_MAX = 40;
const DENSE_LABELS_MAX = 6;

export function Links({
  island,
  boxes,
  captions,
}: {
  island: Island;
  boxes: Map<string, Box>;
  captions: Map<string, Caption>;
}): JSX.Element {
  const count = island.members.length;
  const isCrowded = count > NAMED_MAX && island.shape.kind === "dense";
  const flows = flowsOf(island, useLive()).slice(0, isCrowded ? BUSIEST : undefined);
  const worst = island.edges
    .filter((edge) => trouble(edge) >= LOSSY)
    .sort((one, other) => trouble(other) - trouble(one))
    .slice(0, LABELS_MAX);
  const labelled = worst.slice(0, count > 4 && island.shape.kind === "dense" ? DENSE_LABELS_MAX : undefined);
  const busy = new Set(flows.map(({ from, to }) => edgeKey(from, to)));
  const others = island.edges.filter(
    (edge) =>
      !labelled.includes(edge) && (count <= GRAPH_MAX || worst.includes(edge) || busy.has(edgeKey(edge.from, edge.to))),
  );
  const taken = island.members.flatMap(({ name }) => {
    const [box, caption] = [boxes.get(name), captions.get(name)];
    return box ? (caption ? [box, captionBox(box, caption)] : [box]) : [];
  });
  // The worst links choose first. A link without a free place keeps only its tooltip.
  const labels = labelled.flatMap((edge) => {
    const [from, to] = [boxes.get(edge.from), boxes.get(edge.to)];
    const box = from && to && placeLinkLabel(labelOf(edge), from, to, taken);
    if (box) taken.push(box);
    return box ? { edge, box } : [];
  });
  const draw = (edge: Link, isWorst: boolean): JSX.Element => (
    <Edge
      key={edgeKey(edge.from, edge.to)}
      edge={edge}
      from={boxes.get(edge.from)}
      to={boxes.get(edge.to)}
      isWorst={isWorst}
    />
  );
  return (
    <g class={isCrowded ? "links many" : "links"}>
      {others.map((edge) => draw(edge, false))}
      {flows.map(({ from, to, rate }) => (
        <Flow key={`${from} ${to}`} from={boxes.get(from)} to={boxes.get(to)} rate={rate} />
      ))}
      {labelled.map((edge) => draw(edge, true))}
      {labels.map(({ edge, box }) => (
        <text key={edgeKey(edge.from, edge.to)} class="link-label" x={box.x} y={box.y + 4}>
          {labelOf(edge)}
        </text>
      ))}
    </g>
  );
}

const labelOf = (edge: Link): string => (edge.silent ? "interrupted" : percent(edge.loss));

/** Returns the messages a second in each direction of a link, with those that it passes on, the busiest first. */
function flowsOf({ members, edges }: Island, { rates }: Live): { from: string; to: string; rate: number }[] {
  const linked = new Set(edges.map(({ from, to }) => edgeKey(from, to)));
  const flows = new Map<string, { from: string; to: string; rate: number; total: number }>();
  for (const { name, report } of members)
    for (const peer of report?.stats.peers ?? []) {
      const rate = rates.get(name)?.sent.get(peer.node) ?? 0;
      const through = report?.paths.find((path) => path.to === peer.node)?.through ?? (peer.via ? [peer.via] : []);
      let from = name;
      for (const to of rate > 0 ? [...through, peer.node] : []) {
        const before = flows.get(`${from} ${to}`) ?? { rate: 0, total: 0 };
        if (linked.has(edgeKey(from, to)))
          flows.set(`${from} ${to}`, { from, to, rate: before.rate + rate, total: before.total + peer.sent_total });
        from = to;
      }
    }
  return [...flows.values()].sort((one, other) => other.total - one.total);
}

function Edge({
  edge,
  from,
  to,
  isWorst,
}: {
  edge: Link;
  from?: Point;
  to?: Point;
  isWorst: boolean;
}): JSX.Element | null {
  if (!from || !to) return null;
  const state = edge.silent ? "silent" : edge.loss >= LOSSY ? "lossy" : "";
  const loss = edge.silent ? "interrupted" : `${percent(edge.loss)} loss`;
  return (
    <g class={`edge ${edge.transport === "quic" ? "quic" : "tcp"} ${state} ${isWorst ? "worst" : ""}`}>
      <title>{`${shortName(edge.from)} to ${shortName(edge.to)}: ${edge.transport.toUpperCase()}, ${duration(edge.rtt_ms)}, ${loss}`}</title>
      <line class="wire" x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
    </g>
  );
}

/** Dots that run along a link, the closer the more messages it carries. Each direction has its own side. */
export function Flow({ from, to, rate }: { from?: Point; to?: Point; rate: number }): JSX.Element | null {
  if (!from || !to || rate <= 0) return null;
  const scale = 4 / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  const [dx, dy] = [(from.y - to.y) * scale, (to.x - from.x) * scale];
  const spacing = rate < 3 ? 60 : rate < 100 ? 30 : rate < 3000 ? 15 : 7.5;
  return (
    <line
      class="flow"
      x1={from.x + dx}
      y1={from.y + dy}
      x2={to.x + dx}
      y2={to.y + dy}
      stroke-dasharray={`0 ${spacing}`}
    />
  );
}

/** Counts the links by their kind, and shows how each kind is drawn. */
export function Legend({ edges }: { edges: Link[] }): JSX.Element | null {
  if (edges.length === 0) return null;
  const highest = edges.reduce((most, edge) => Math.max(most, edge.loss), 0);
  const kinds: [string, string, (edge: Link) => boolean][] = [
    ["tcp", "TCP", (edge) => edge.transport !== "quic"],
    ["quic", "QUIC", (edge) => edge.transport === "quic"],
    ["lossy", `with loss, up to ${percent(highest)}`, (edge) => edge.loss >= LOSSY],
    ["silent", "interrupted", (edge) => edge.silent],
  ];
  return (
    <p class="link-legend">
      {counted(edges.length, "link")}:
      {kinds.map(
        ([kind, text, is]) =>
          edges.some(is) && <span key={kind} class={kind}>{`${number(edges.filter(is).length)} ${text}`}</span>,
      )}
    </p>
  );
}
