// The messages of a topic that a history has recorded, and a plot of their numbers.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Match, Records } from "../answers";
import { call, path } from "../api";
import { dateAndClock, number } from "../format";
import { link, useKept, usePolled, useRepeated } from "../hooks";
import { Card, Choice, Note, Private, Problem, Table, Unanswered } from "../parts";
import { BEGINNING, Excerpt, payloadOf } from "../payload";
import { NUMBERS_MAX, numbersOf, type Point } from "./numbers";
import { Plots } from "./plots";

/** The most messages that are listed, and the most that the node gives for a plot. */
const LISTED_MAX = 10;
const PLOTTED_MAX = 10_000;
const DAY_MS = 86_400_000;
/** The time spans in minutes, with their titles. */
const SPANS: [string, string][] = [
  ["15", "15 min"],
  ["60", "1 h"],
  ["1440", "24 h"],
  ["10080", "7 days"],
];

/** The first and the last millisecond of a span. */
type Span = [number, number];

/** Shows nothing unless a history records the topic. */
export function Recorded({ topic, listens }: { topic: string; listens: boolean }): JSX.Element | null {
  const histories = usePolled<Match>(path("match", { topic }), 10_000).data?.histories?.map(({ name }) => name) ?? [];
  const [wanted, setHistory] = useState("");
  const [kept, setSpan] = useKept<string>("span");
  const [part, setPart] = useState<Span>();
  const [history, span] = [histories.includes(wanted) ? wanted : histories[0], kept ?? "15"];
  if (history === undefined) return null;
  return (
    <Card title="Recorded messages" aside={<code>{topic}</code>}>
      <Private needs="may_see_payloads">
        <div class="form">
          {histories.length > 1 && (
            <Choice label="History" value={history} set={setHistory} options={histories.map((it) => [it, it])} />
          )}
          <Choice
            label="Time span"
            value={span}
            set={(span) => {
              setSpan(span);
              setPart(undefined);
            }}
            options={SPANS}
          />
        </div>
        {part && (
          <Note>
            From {dateAndClock(part[0])} to {dateAndClock(part[1])}.
            <button type="button" class="link" onClick={() => setPart(undefined)}>
              Show the whole span
            </button>
          </Note>
        )}
        <Messages
          key={`${history} ${span} ${part}`}
          spanMs={Number(span) * 60_000}
          listens={listens && !part}
          {...{ history, topic, part, setPart }}
        />
        <Note>
          A client reads them with{" "}
          <code>
            $replay/{history}/{span}m/{topic}
          </code>
        </Note>
      </Private>
    </Card>
  );
}

interface MessagesProps {
  history: string;
  topic: string;
  spanMs: number;
  /** The span that was dragged. It replaces `spanMs`. */
  part?: Span;
  setPart: (part: Span) => void;
  listens: boolean;
}

function Messages({ history, topic, spanMs, part, setPart, listens }: MessagesProps): JSX.Element {
  // Each request reads the whole span on all nodes, also over lines that may be metered.
  const pauseMs = listens ? Math.min(spanMs / 180, 60_000) : DAY_MS;
  const { data, error } = useRepeated(String(listens), pauseMs, () =>
    read(history, topic, part?.[0] ?? Date.now() - spanMs, part?.[1]),
  );
  const plots = useMemo(() => data && plotsOf(data, setPart), [data]);
  const rows = (data?.messages ?? [])
    .slice(-LISTED_MAX)
    .map((it) => [
      <time>{dateAndClock(it.at_us / 1000)}</time>,
      it.client ? <a href={link("clients", it.client)}>{it.client}</a> : null,
      <Excerpt key={it.at_us} {...payloadOf(it, BEGINNING)} />,
    ]);
  return (
    <>
      <Problem text={error?.message} />
      <Unanswered missing={data?.missing} />
      {data?.gaps.map((it) => (
        <Problem
          key={it.until_us}
          text={`Records ${it.lost ? "are lost" : it.possible ? "may be lost" : "were deleted"} until ${dateAndClock(it.until_us / 1000)}.`}
        />
      ))}
      {plots}
      {data ? (
        <Table columns={["Time", "Client", "Payload"]} rows={rows.reverse()} empty="None was recorded in this time." />
      ) : (
        !error && <Note>Waiting for the answer…</Note>
      )}
    </>
  );
}

/** Returns the newest records since a time: enough for the list, or for a plot if they have numbers. */
async function read(history: string, topic: string, since_ms: number, until_ms?: number): Promise<Records> {
  const newest = (last: number): Promise<Records> =>
    call(
      "GET",
      path(`histories/${encodeURIComponent(history)}/messages`, {
        topic,
        since_ms,
        until_ms,
        last,
        payload: BEGINNING,
      }),
    );
  const listed = await newest(LISTED_MAX);
  const hasNumbers = listed.messages.some((it) => numbersOf(payloadOf(it, BEGINNING)).length > 0);
  return hasNumbers && listed.messages.length === LISTED_MAX ? newest(PLOTTED_MAX) : listed;
}

function plotsOf({ messages }: Records, setPart: (part: Span) => void): JSX.Element | null {
  const values = messages
    .map((it) => ({ at: it.at_us / 1e6, numbers: numbersOf(payloadOf(it, BEGINNING)) }))
    .filter(({ numbers }) => numbers.length > 0);
  if (values.length < 2) return null;
  const points = values.map(({ at, numbers }): Point => [at, Object.fromEntries(numbers.slice(0, NUMBERS_MAX))]);
  return (
    <>
      <Plots
        points={points}
        count={values.at(-1)?.numbers.length ?? 0}
        dragged={(from, to) => setPart([Math.floor(1000 * from), Math.ceil(1000 * to)])}
      />
      <Note>Drag across a plot to enlarge that time.</Note>
      {messages.length === PLOTTED_MAX && (
        <Note>
          The plot has only the newest {number(PLOTTED_MAX)} messages, since{" "}
          {dateAndClock((messages[0]?.at_us ?? 0) / 1000)}.
        </Note>
      )}
    </>
  );
}
