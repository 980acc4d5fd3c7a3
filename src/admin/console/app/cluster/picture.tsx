// The picture of the cluster: islands, nodes, and the traffic between them.

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Member } from "../answers";
import { brief, counted, shortened, shortName, sum } from "../format";
import { link, useWidth } from "../hooks";
import { isAway, siteNames, useLive } from "../live";
import { type Box, type Caption, captionOf, type Island, layOut, NAMED_MAX } from "./layout";
import { describe, waitingFor } from "./waiting";

/** The most links with traffic that are drawn on an island with many nodes. */
const BUSIEST = 24;
const GLIDE_MS = 700;

type Boxes = Map<string, Box>;
type Point = { x: number; y: number };

export function Picture(): JSX.Element {
  const [frame, width] = useWidth();
  return (
    <div ref={frame} class="picture">
      {width > 0 && <Islands width={width} />}
    </div>
  );
}

function Islands({ width }: { width: number }): JSX.Element {
  const { overview, rates } = useLive();
  const layout = layOut(overview, width - 2);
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
              there={sent(home, island)}
              back={sent(island, home)}
            />
          ))}
      {layout.islands.map((island) => (
        <Shore key={island.id} island={island} box={boxes.get(island.id)} />
      ))}
      {layout.islands.map((island) => (
        <Links key={island.id} island={island} boxes={boxes} />
      ))}
      {layout.islands.flatMap(({ members }) =>
        members.map((member, place) => (
          <Node
            key={member.name}
            member={member}
            box={boxes.get(member.name)}
            caption={captionOf(place, members.length)}
          />
        )),
      )}
    </svg>
  );
}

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
  const state = island.members.every((member) => member.state === "stopped") ? "Stopped" : "Cut off";
  const side = island.isAway ? state : live.overview.nodes.some(isAway) ? "This side" : "The cluster";
  const hasSites = siteNames(live.overview).length > 1;
  const title = `${hasSites ? island.site : side}${hasSites && island.isAway ? `, ${state.toLowerCase()}` : ""} · ${counted(island.members.length, "node")}`;
  return (
    <g
      class={`island ${island.isAway ? "away" : waiting.messages > 0 ? "behind" : ""}`}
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
  there,
  back,
}: {
  from?: Box;
  to?: Box;
  isCut: boolean;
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
    <g class={isCut ? "line cut" : "line"}>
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

function Links({ island, boxes }: { island: Island; boxes: Boxes }): JSX.Element {
  const { rates } = useLive();
  const names = new Set(island.members.map((member) => member.name));
  const all = island.members.flatMap(({ name, report }) =>
    (report?.stats.peers ?? [])
      .filter((peer) => names.has(peer.node))
      .map((peer) => ({ name, peer, rate: rates.get(name)?.sent.get(peer.node) ?? 0 })),
  );
  const busiest = (): typeof all =>
    all
      .filter(({ rate }) => rate > 0)
      .sort((one, other) => other.peer.sent_total - one.peer.sent_total)
      .slice(0, BUSIEST);
  return (
    <g class={names.size > NAMED_MAX ? "links many" : "links"}>
      {(names.size > NAMED_MAX ? busiest() : all).map(({ name, peer, rate }) => {
        const [from, to] = [boxes.get(name), boxes.get(peer.node)];
        return (
          from &&
          to && (
            <g key={`${name} ${peer.node}`}>
              <line class={`wire ${peer.link}`} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
              {peer.link === "direct" && <Flow from={from} to={to} rate={rate} />}
            </g>
          )
        );
      })}
    </g>
  );
}

/** Dots that run along a link, the closer the more messages it carries. Each direction has its own side. */
function Flow({ from, to, rate }: { from: Point; to: Point; rate: number }): JSX.Element | null {
  if (rate <= 0) return null;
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

/** A node. A ring goes out from it when its routes change, so a new subscription is seen to reach one node after the other. */
function Node({ member, box, caption }: { member: Member; box?: Box; caption: Caption }): JSX.Element | null {
  const { overview, rates } = useLive();
  const { name, report, state } = member;
  const seen = useRef({ hash: report?.stats.routes_hash, changes: report?.changes, rings: 0, isSource: false });
  if (report && report.stats.routes_hash !== seen.current.hash) {
    seen.current = {
      hash: report.stats.routes_hash,
      changes: report.changes,
      rings: seen.current.rings + 1,
      isSource: report.changes !== seen.current.changes,
    };
  }
  if (!box) return null;
  const radius = box.width / 2;
  const nameY = caption === "above" ? -radius - 27 : radius + 20;
  const isTroubled =
    state !== "alive" ||
    member.silent ||
    report?.faults.length ||
    report?.stats.peers.some((peer) => peer.state === "alive" && peer.lag_ops > 0);
  const tone = isAway(member) ? "bad" : isTroubled ? "warn" : report ? "good" : "plain";
  const facts = report
    ? `${counted(report.stats.connections, "client")} · ${rates.has(name) ? brief(rates.get(name)?.received ?? 0) : "…"}/s`
    : state === "dead"
      ? "no contact"
      : state;
  return (
    <a href={link("nodes", name)} class={`node ${tone}`} data-name={name} data-state={state}>
      <title>{`${name}: ${facts}`}</title>{" "}
      <g transform={`translate(${box.x} ${box.y})`}>
        {seen.current.rings > 0 && (
          <circle key={seen.current.rings} class={seen.current.isSource ? "ring" : "ring later"} r={radius} />
        )}
        {name === overview.node && <circle class="self" r={radius + 4} />}
        <circle class="body" r={radius} />
        {caption ? (
          <>
            <circle class="core" r={radius * 0.36} />
            <text class="name" y={nameY}>
              {shortened(shortName(name), 20)}
            </text>
            <text y={nameY + 15}>{facts}</text>
          </>
        ) : (
          radius >= 9 && (
            <text class="number" y="3.500">
              {/\d{1,3}$/.exec(shortName(name))?.[0]}
            </text>
          )
        )}
      </g>
    </a>
  );
}
