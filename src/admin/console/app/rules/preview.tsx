// The rows that a statement makes of present messages.

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { call } from "../api";
import { bytes, counted, number } from "../format";
import { useRepeated, useSettled } from "../hooks";
import { siteNames, useLive } from "../live";
import { Action, Badge, Note, Problem, Table } from "../parts";
import { Excerpt, WHOLE } from "../payload";
import { SAMPLES_MAX, type SampleMessage, useSamples } from "../topics/samples";

interface Result {
  rows: object[] | null;
  row_count: number;
  failure: string | null;
}

interface Tested {
  mistake: string | null;
  filters: string[];
  results: Result[];
}

/** Returns the mistake of a statement if it has one, and the element that shows its rows. */
export function usePreview(typed: string): [string | null | undefined, JSX.Element] {
  const [listens, setListens] = useState(siteNames(useLive().overview).length === 1);
  const [filters, setFilters] = useState<string[]>([]);
  const sql = useSettled(typed);
  const { samples, error } = useSamples(filters, listens);
  const newest = useRef(samples);
  newest.current = samples;
  const tested = useRepeated(JSON.stringify([sql, samples.length]), 1500, async () => {
    const shown = newest.current;
    const tried = shown.filter((it) => !it.payload.isCut);
    const messages = tried.map(({ topic, payload, client, qos }) => ({ topic, payload: payload.text, client, qos }));
    const { mistake, filters, results } = await call<Tested>("POST", "rules/test", { sql, messages });
    // A statement that has only events is tried with any message.
    if (!mistake) setFilters(filters.length > 0 ? filters : ["#"]);
    return { mistake, pairs: mistake ? [] : shown.map((it) => [it, results[tried.indexOf(it)]] as const) };
  });
  const rows = tested.data?.pairs.map(([sample, result]) => [
    <>
      <b>{sample.topic}</b> {!sample.isLive && <small>retained</small>}
      <br />
      <Excerpt {...sample.payload} />
    </>,
    <Rows sample={sample} result={result} />,
  ]);
  const mistake = tested.data?.mistake;
  return [
    mistake,
    <div class="page">
      <Table
        columns={["Message", "Its rows"]}
        rows={rows ?? []}
        empty={mistake ? "Its rows appear here." : "No message has come for its FROM yet."}
      />
      {rows?.length === SAMPLES_MAX && (
        <Note>The preview follows {SAMPLES_MAX} topics. Narrow the FROM for others.</Note>
      )}
      <Problem text={tested.error?.message ?? error} />
      {!listens && (
        <div class="row">
          <Action run={async () => setListens(true)}>Listen to all sites</Action>
        </div>
      )}
    </div>,
  ];
}

function Rows({ sample: { payload }, result }: { sample: SampleMessage; result?: Result }): JSX.Element {
  if (!result) {
    return (
      <Note>
        Not tried: the console gets only the first {number(WHOLE)} bytes of its {bytes(payload.size)}. A saved rule gets
        all.
      </Note>
    );
  }
  const { rows, row_count, failure } = result;
  const fields = (row: object): JSX.Element[] =>
    Object.entries(row).map(([name, value]) => (
      <div key={name}>
        <Excerpt text={`${name}: ${JSON.stringify(value)}`} />
      </div>
    ));
  return (
    <>
      {failure && <span class="problem">{failure}</span>}
      {!failure && row_count === 0 && <Badge tone="plain">no row</Badge>}
      {rows?.map((row) => (
        <div class="result">{fields(row)}</div>
      ))}
      {rows && row_count > rows.length && <Note>and {counted(row_count - rows.length, "more row")}</Note>}
      {payload.text.includes("\ufffd") && (
        <Note>The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are.</Note>
      )}
    </>
  );
}
