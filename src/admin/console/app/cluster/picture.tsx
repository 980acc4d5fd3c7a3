// The picture of the cluster: islands, nodes, and the traffic between them.

import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Member } from "../answers";
import { brief, counted, nameParts, sum } from "../format";
import { link, useWidth } from "../hooks";
import { isAway, siteNames, stateOf, useLive } from "../live";
import { type Caption, fitted } from "./labels";
import { type Box, type Island, islandsOf, layOut } from "./layout";
import { Flow, Legend, Links } from "./links";
import type { Point } from "./shape";
import { describe, waitingFor } from "./waiting";

const GLIDE_MS = 700;

type Boxes = Map<string, Box>;

export function Picture(): JSX.Element {
  const [frame, width] = useWidth();
  const { overview } = useLive();
  const islands = useMemo(() => islandsOf(overview), [overview]);
  return (
    <div ref={frame} class="picture">
      {width > 0 && <Islands islands={islands} width={width} />}
      <Legend edges={islands.flatMap((island) => island.edges)} />
    </div>
  );
}

function Islands({ islands, width }: { islands: Island[]; width: number }): JSX.Element {
  const { rates } = useLive();
  const layout = useMemo(() => layOut(islands, width - 2), [islands, width]);
  const boxes = useGliding(layout.boxes);
  const home = layout.islands.find((island) => island.isHome);
  const sent = (from: Island, to: Island): number =>
    sum(
      from.members.map((it) => Math.max(...to.members.map((other) => rates.get(it.name)?.sent.get(other.name) ?? 0))),
    );
  return (
    <svg
      width={width}
      height={layout.height + 2}
      viewBox={`-1 -1 ${width} ${layout.height + 2}`}
      aria-label="The nodes and their links"
    >
      {home &&
        layout.islands
          .filter((island) => island !== home)
          .map((island) => (
            <Line
              key={island.id}
              from={boxes.get(home.id)}
              to={boxes.get(island.id)}
              isCut={island.isAway}
              isStopped={isStopped(island)}
              there={sent(home, island)}
              back={sent(island, home)}
            />
          ))}
      {layout.islands.map((island) => (
        <Shore key={island.id} island={island} box={boxes.get(island.id)} />
      ))}
      {layout.islands.map((island) => (
        <Links key={island.id} island={island} boxes={boxes} captions={layout.captions} />
      ))}
      {layout.islands.flatMap((island) =>
        island.members.map((member) => (
          <Node
            key={member.name}
            member={member}
            box={boxes.get(member.name)}
            caption={layout.captions.get(member.name)}
          />
        )),
      )}
    </svg>
  );
}

const isStopped = ({ members }: Island): boolean => members.every((member) => member.state === "stopped");

/** Moves the boxes to their new places, so that the eye can follow a cut and a heal. */
function useGliding(target: Boxes): Boxes {
  const shown = useRef(target);
  const [, setShare] = useState(1);
  useEffect(() => {
    const [from, began] = [shown.current, performance.now()];
    const time = matchMedia("(prefers-reduced-motion: reduce)").matches ? 1 : GLIDE_MS;
    let frame = requestAnimationFrame(function step(now) {
      const share = 1 - (1 - Math.min(1, Math.max(0, now - began) / time)) ** 3;
      const mix = (to: Box, was = to): Box => {
        const part = (side: keyof Box): number => was[side] + (to[side] - was[side]) * share;
        return { x: part("x"), y: part("y"), width: part("width"), height: part("height") };
      };
      shown.current = new Map([...target].map(([id, box]) => [id, mix(box, from.get(id))]));
      setShare(began + share);
      if (share < 1) frame = requestAnimationFrame(step);
    });
    return () => cancelAnimationFrame(frame);
  }, [JSON.stringify([...target])]);
  return shown.current;
}

function Shore({ island, box }: { island: Island; box?: Box }): JSX.Element | null {
  const live = useLive();
  const waiting = waitingFor(island, live);
  const trend = useRef({ at: 0, messages: 0, pace: 0 });
  const seconds = (performance.now() - trend.current.at) / 1000;
  if (seconds > 3)
    trend.current = {
      at: performance.now(),
      messages: waiting.messages,
      pace: (trend.current.messages - waiting.messages) / seconds,
    };
  if (!box) return null;
  const [first, second] = describe(island, live, waiting, trend.current.pace);
  const hasStopped = island.members.some((member) => member.state === "stopped");
  const state = !hasStopped ? "Unreachable" : isStopped(island) ? "Stopped" : "Unreachable or stopped";
  const side = island.isAway ? state : live.overview.nodes.some(isAway) ? "This side" : "The cluster";
  const hasSites = siteNames(live.overview).length > 1;
  const title = `${hasSites ? island.site : side}${hasSites && island.isAway ? `, ${state.toLowerCase()}` : ""} · ${counted(island.members.length, "node")}`;
  return (
    <g
      class={`island ${island.isAway ? `away ${isStopped(island) ? "warn" : "bad"}` : waiting.messages > 0 ? "behind" : ""}`}
      transform={`translate(${box.x} ${box.y})`}
    >
      <rect width={box.width} height={box.height} rx="11" />
      <text class="title" x="18" y="28">
        {title}
      </text>
      <text class={waiting.messages > 0 ? "lead" : undefined} x="18" y="47">
        {first}
      </text>
      <text x="18" y="64">
        {second}
      </text>
    </g>
  );
}

/** The line between two islands, or the place where it is cut. */
function Line({
  from,
  to,
  isCut,
  isStopped,
  there,
  back,
}: {
  from?: Box;
  to?: Box;
  isCut: boolean;
  isStopped: boolean;
  there: number;
  back: number;
}): JSX.Element | null {
  if (!from || !to) return null;
  const facing = (box: Box, other: Box): Point =>
    Math.abs(box.y - other.y) < box.height / 2
      ? { x: box.x + (other.x > box.x ? box.width : 0), y: box.y + box.height / 2 }
      : { x: box.x + box.width / 2, y: box.y + (other.y > box.y ? box.height : 0) };
  const [start, end] = [facing(from, to), facing(to, from)];
  const middle = `translate(${(start.x + end.x) / 2} ${(start.y + end.y) / 2})`;
  return (
    <g class={isCut ? `line cut ${isStopped ? "warn" : "bad"}` : "line"}>
      <line class="wire" x1={start.x} y1={start.y} x2={end.x} y2={end.y} />
      {isCut ? (
        <g transform={middle}>
          <circle r="13" />
          <path d="M-5-5l10 10M5-5l-10 10" />
        </g>
      ) : (
        <>
          <Flow from={start} to={end} rate={there} />
          <Flow from={end} to={start} rate={back} />
        </>
      )}
    </g>
  );
}

/** A node. A ring goes out from it when a report shows that its routes have changed. */
function Node({ member, box, caption }: { member: Member; box?: Box; caption?: Caption }): JSX.Element | null {
  const { overview, rates } = useLive();
  const { name, report } = member;
  const state = stateOf(member, overview);
  const seen = useRef({ hash: report?.stats.routes_hash, rings: 0 });
  if (report && report.stats.routes_hash !== seen.current.hash)
    seen.current = { hash: report.stats.routes_hash, rings: seen.current.rings + Number(!!seen.current.hash) };
  if (!box) return null;
  const radius = box.width / 2;
  const [label, detail] = nameParts(name);
  const nameY = caption?.side === "above" ? -radius - 26 : radius + 20;
  const isTroubled =
    state !== "alive" ||
    member.silent ||
    report?.faults.length ||
    overview.convergence.lags.some((lag) => lag.node === name);
  const lacksPath = overview.nodes.some((node) => node.report?.without_path.includes(name));
  const tone = state === "unreachable" || lacksPath ? "bad" : isTroubled ? "warn" : report ? "good" : "plain";
  const clients = report && state !== "unreachable" ? counted(report.stats.connections, "client") : undefined;
  const received = rates.get(name)?.received;
  const facts = clients && received !== undefined ? `${clients} · ${brief(received)}/s` : (clients ?? state);
  const details = detail ? [detail, detail.replace(/:\d+$/, "")] : [facts, clients ?? state];
  return (
    <a href={link("nodes", name)} class={`node ${tone}`} data-name={name} data-state={member.state}>
      <title>{`${name}${member.address ? ` (${member.address})` : ""}: ${facts}`}</title>{" "}
      <g transform={`translate(${box.x} ${box.y})`}>
        {seen.current.rings > 0 && <circle key={seen.current.rings} class="ring" r={radius} />}
        {name === overview.node && <circle class="self" r={radius + 4} />}
        <circle class="body" r={radius} />
        {caption ? (
          <>
            <circle class="core" r={radius * 0.36} />
            <text class="name" y={nameY}>
              {fitted([label], "name", caption.width)}
            </text>
            <text y={nameY + 15}>{fitted(details, "detail", caption.width)}</text>
          </>
        ) : (
          radius >= 9 && (
            <text class="number" y="3.500">
              {/\d{1,3}$/.exec(label)?.[0] ?? detail?.match(/\.(\d+):/)?.[1] ?? label.slice(0, 2)}
            </text>
          )
        )}
      </g>
    </a>
  );
}
