// Writes the statement of a rule beside live messages, and shows its rows before it is saved.

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { Config } from "../answers";
import { call } from "../api";
import { usePolled, useRepeated, useSettled } from "../hooks";
import { siteNames, useLive } from "../live";
import { Action, Badge, Field, Note, Problem, Table } from "../parts";
import { useKnownTopics } from "../topics/known";
import { Change } from "./change";

interface Tested {
  mistake: string | null;
  filters: string[];
  results: { rows: object[] | null; failure: string | null }[];
}

const FIRST = `SELECT clientid, topic, payload\nFROM "#"`;

/** Returns a line for each field of a row. */
const fields = (row: object): string =>
  Object.entries(row)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
    .join("\n");

export function Statement({ sinks, saved }: { sinks: string[]; saved: () => void }): JSX.Element {
  const [listens, setListens] = useState(siteNames(useLive().overview).length === 1);
  const [typed, setTyped] = useState(FIRST);
  const [filter, setFilter] = useState("#");
  const sql = useSettled(typed);
  const { latest, topics } = useKnownTopics(filter, listens);
  const retained = [...topics]
    .filter(([, known]) => known.payload !== undefined)
    .map(([topic, { payload }]) => ({ topic, payload }));
  const live = latest.map(({ topic, payload, client, qos }) => ({ topic, payload, client, qos }));
  const messages = useRef<{ topic?: string; payload?: string }[]>([]);
  const newest = new Map((live.length > 0 ? live.toReversed() : retained).map((it) => [it.topic, it]));
  messages.current = [...newest.values()]
    .sort((one, other) => (one.topic ?? "").localeCompare(other.topic ?? ""))
    .slice(0, 4);
  const { data } = useRepeated(sql, 1500, async () => {
    const tried = messages.current;
    const tested = await call<Tested>("POST", "rules/test", { sql, messages: tried });
    if (!tested.mistake) setFilter(tested.filters.length === 1 ? (tested.filters[0] ?? "#") : "#");
    return { ...tested, tried };
  });
  const rows = data?.results.map(({ rows, failure }, at) => [
    <>
      <b>{data.tried[at]?.topic}</b>
      <br />
      <code>{data.tried[at]?.payload?.slice(0, 200)}</code>
    </>,
    failure ? (
      <span class="problem">{failure}</span>
    ) : rows?.length ? (
      rows.map((row) => <code class="result">{fields(row)}</code>)
    ) : (
      <Badge tone="plain">no row</Badge>
    ),
  ]);
  return (
    <div class="columns halves">
      <div class="page">
        <Field label="Statement" value={typed} set={setTyped} lines={7} />
        <Problem text={data?.mistake} />
        {!listens && (
          <div class="row">
            <Action run={async () => setListens(true)}>Listen to all sites</Action>
          </div>
        )}
        <Saving sql={typed} sinks={sinks} disabled={Boolean(data?.mistake)} saved={saved} />
      </div>
      <Table
        columns={[live.length > 0 ? "Live message" : "Retained message", "Its rows"]}
        rows={rows ?? []}
        empty={data?.mistake ? "Its rows appear here." : "No message has come for its FROM yet."}
      />
    </div>
  );
}

function Saving({
  sql,
  sinks,
  disabled,
  saved,
}: {
  sql: string;
  sinks: string[];
  disabled: boolean;
  saved: () => void;
}): JSX.Element {
  const { data, refresh } = usePolled<Config>("config", 5000);
  const [name, setName] = useState("");
  const [chosen, setChosen] = useState<string>();
  const to = chosen ?? sinks[0] ?? "";
  const quoted = sql.includes("''") || sql.endsWith("'") ? JSON.stringify(sql) : `'''\n${sql}'''`;
  const table = `[[rule]]\nname = ${JSON.stringify(name)}\nsql = ${quoted}\nto = ${JSON.stringify(to.split(/[\s,]+/).filter(Boolean))}\n`;
  const text = `${data?.revision?.text.trimEnd() ?? ""}\n\n${table}`.trimStart();
  return (
    <>
      <div class="row">
        <Field label="Name of the rule" value={name} set={setName} />
        <Field label="Its sinks" value={to} set={setChosen} />
      </div>
      {sinks.length === 0 && <Note>A rule needs a sink: add one under Config.</Note>}
      <Change
        text={text}
        base={data?.revision?.id ?? ""}
        disabled={disabled || !data || !name || !to}
        applied={() => {
          setName("");
          refresh();
          saved();
        }}
      />
    </>
  );
}
