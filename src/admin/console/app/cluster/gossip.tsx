// The spread of changes: a matrix with a row for each node and a column for each origin, or a list of the troubled pairs.

import type { JSX } from "preact";
import { counted, number, rough, shortenedInMiddle, shortName } from "../format";
import { link, useWidth } from "../hooks";
import { byName, useLive } from "../live";
import { Badge, Card, NodeLink, Note, Table } from "../parts";
import { type Pair, type PairKind, pairOf, troubledPairs } from "./pairs";

/** The most nodes of a matrix, and of a matrix that shares its row of the page. */
const MATRIX_NODES_MAX = 32;
const HALF_WIDTH_NODES_MAX = 12;
/** The pixels for the names of the rows, and the least for a cell with a number. */
const NAME_WIDTH = 96;
const CELL_WIDTH_MIN = 26;
/** The pixels of a column from which its name is not turned. */
const LEVEL_NAME_WIDTH = 90;
const PAIRS_MAX = 10;

/** The sign of each kind of cell, its entry in the legend, and a sample of its number. */
const KINDS: Record<PairKind, [sign: string, legend?: string, sample?: string]> = {
  self: ["·"],
  confirmed: ["✓", "has all"],
  new: ["", "has new routes", "+1"],
  unconfirmed: ["○", "lacks none that it knows of"],
  transit: ["", "in transit", "1"],
  overdue: ["!", "overdue", "1"],
  unreachable: ["×", "unreachable"],
  stopped: ["–", "stopped"],
  unknown: ["?", "no report"],
};

export const needsFullWidth = (nodes: number): boolean => nodes > HALF_WIDTH_NODES_MAX && nodes <= MATRIX_NODES_MAX;

export function GossipCard(): JSX.Element {
  const { overview, isCurrent } = useLive();
  const [frame, width] = useWidth();
  const count = overview.nodes.length;
  const cellWidth = (width - NAME_WIDTH) / count;
  const content = (): JSX.Element => {
    if (!isCurrent) return <Note>The spread of changes is unknown until the node answers.</Note>;
    if (count < 2) return <Note>A single node has no peers to send its changes to.</Note>;
    const fits = count <= MATRIX_NODES_MAX && cellWidth >= CELL_WIDTH_MIN;
    return fits ? <Matrix cellWidth={cellWidth} /> : <TroubledPairs />;
  };
  return (
    <Card title="Gossip">
      <div ref={frame} class="gossip">
        {width > 0 && content()}
      </div>
    </Card>
  );
}

function Matrix({ cellWidth }: { cellWidth: number }): JSX.Element {
  const live = useLive();
  const members = live.overview.nodes.toSorted(
    (one, other) => one.site.localeCompare(other.site) || byName(one, other),
  );
  const rows = members.map((node) => ({ node, pairs: members.map((origin) => pairOf(node, origin, live)) }));
  // The kinds of a healthy cluster are always explained, so that the legend does not jump.
  const shown = new Set(["confirmed", "new", "transit", ...rows.flatMap(({ pairs }) => pairs.map((it) => it.kind))]);
  const label = (name: string): string => shortenedInMiddle(shortName(name).replace(/ \((.*)\)$/, " $1"), 13);
  const isDense = members.length > HALF_WIDTH_NODES_MAX;
  return (
    <>
      <table class={`matrix ${cellWidth < LEVEL_NAME_WIDTH ? "turned" : ""} ${isDense ? "dense" : ""}`}>
        <caption class="note">How many changes of the column's node the row's node lacks.</caption>
        <thead>
          <tr>
            <td />
            {members.map(({ name }) => (
              <th key={name} scope="col" title={name}>
                <span>{label(name)}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ node: { name }, pairs }) => (
            <tr key={name}>
              <th scope="row">
                <a href={link("nodes", name)} title={name}>
                  {label(name)}
                </a>
              </th>
              {pairs.map((pair) => (
                <td key={pair.origin.name} class={`pair ${pair.kind}`} title={explain(pair)}>
                  {pair.changes > 0 ? `${pair.kind === "new" ? "+" : ""}${rough(pair.changes)}` : KINDS[pair.kind][0]}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="pair-legend">
        {Object.entries(KINDS).map(
          ([kind, [sign, legend, sample]]) =>
            legend &&
            shown.has(kind) && (
              <span key={kind}>
                <span class={`pair ${kind}`}>{sample ?? sign}</span> {legend}
              </span>
            ),
        )}
      </p>
    </>
  );
}

function explain(pair: Pair): string | undefined {
  const [node, origin] = [shortName(pair.node.name), shortName(pair.origin.name)];
  const changes = counted(pair.changes, "change");
  switch (pair.kind) {
    case "self":
      return undefined;
    case "new":
      return pair.node === pair.origin
        ? `${origin} has just made ${changes} of routes`
        : `${node} has all changes of ${origin}, which has just made ${changes} of routes`;
    case "confirmed":
      return `${node} has all changes of ${origin}`;
    case "unconfirmed":
      return `${node} has all changes of ${origin} that it knows of`;
    case "transit":
      return `${node} lacks ${changes} of ${origin}, in transit`;
    case "overdue":
      return `${node} lacks ${changes} of ${origin}, overdue`;
    case "unreachable":
      return pair.changes > 0
        ? `${node} has not confirmed ${changes} of ${origin}: unreachable`
        : `${node} and ${origin}: unreachable`;
    case "stopped":
      return `${pair.node.state === "stopped" ? node : origin} is stopped`;
    case "unknown":
      return `No report from ${node}`;
  }
}

function TroubledPairs(): JSX.Element {
  const pairs = troubledPairs(useLive());
  const rows = pairs.slice(0, PAIRS_MAX).map(({ node, origin, kind, changes }) => [
    <NodeLink name={node.name} />,
    <>
      {changes > 0 ? `lacks ${counted(changes, "change")}` : "gets no changes"} of <NodeLink name={origin.name} />
    </>,
    <Badge tone={kind === "overdue" ? "warn" : "bad"}>{kind}</Badge>,
  ]);
  return (
    <>
      <Table columns={["Node", "Lag", "Reason"]} rows={rows} empty="No node is known to be behind another one." />
      {pairs.length > PAIRS_MAX && <Note>{`These are the worst ${PAIRS_MAX} of ${number(pairs.length)} pairs.`}</Note>}
    </>
  );
}
