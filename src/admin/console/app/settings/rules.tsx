// Sinks with their health and dead letters, and rules.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Sink, Sinks } from "../answers";
import { call } from "../api";
import { ago, counted, duration, number } from "../format";
import { usePolled } from "../hooks";
import { Action, Badge, Card, Facts, Note, Private, Table } from "../parts";
import { Statement } from "./statement";

interface Letter {
  reason: string;
  rule: string;
  row?: unknown;
  message?: { topic?: string; payload?: unknown };
}

export function RulesPage(): JSX.Element {
  const { data, refresh } = usePolled<Sinks>("sinks?scope=cluster");
  const rules = data?.rules.map((it) => [
    <b>{it.name}</b>,
    it.to.join(", "),
    number(it.matched),
    number(it.rows),
    number(it.failed),
  ]);
  return (
    <>
      <Card title="Write a rule">
        <Private>
          <Statement sinks={data?.sinks.map((sink) => sink.name) ?? []} saved={refresh} />
        </Private>
      </Card>
      <div class="columns">
        {data?.sinks.map((sink) => (
          <SinkCard key={sink.name} sink={sink} changed={refresh} />
        ))}
        <Card title="Rules">
          <Table
            columns={["Rule", "To", "#Matched", "#Rows", "#Failed"]}
            rows={rules ?? []}
            empty="There is no rule yet."
          />
        </Card>
      </div>
    </>
  );
}

function SinkCard({ sink, changed }: { sink: Sink; changed: () => void }): JSX.Element {
  const [letters, setLetters] = useState<Letter[]>([]);
  const act = (action: string) => async (): Promise<void> => {
    setLetters(
      (await call<{ letters: Letter[] }>("POST", `sinks/${encodeURIComponent(sink.name)}`, { action })).letters,
    );
    changed();
  };
  const state = !sink.kind ? (
    <Badge tone="warn">not configured</Badge>
  ) : sink.failing.length > 0 ? (
    <Badge tone="bad">failing</Badge>
  ) : (
    <Badge tone="good">ok</Badge>
  );
  const content = ({ row, message }: Letter): string =>
    JSON.stringify(row ?? { topic: message?.topic, payload: message?.payload }).slice(0, 400);
  return (
    <Card title={`Sink ${sink.name}`} aside={state}>
      <Facts
        of={[
          ["Target", sink.kind],
          ["Written", number(sink.written)],
          ["Waiting", sink.waiting > 0 ? `${number(sink.waiting)}, for ${duration(sink.oldest_ms)}` : "0"],
          ["Dead letters", number(sink.dead_letters)],
        ]}
      />
      {sink.last_error && (
        <Note>
          Last error, {ago(sink.last_error.at_ms)}: {sink.last_error.text}
        </Note>
      )}
      {sink.dead_letters > 0 && (
        <div class="row">
          <Action run={act("show")}>Show dead letters</Action>
          <Action run={act("retry")}>Retry them</Action>
          <Action confirm={`Drop ${counted(sink.dead_letters, "dead letter")} for good?`} run={act("discard")}>
            Discard them
          </Action>
        </div>
      )}
      {letters.length > 0 && (
        <Table
          columns={["Reason", "Content"]}
          rows={letters.map((it) => [it.reason, <code>{content(it)}</code>])}
          empty=""
        />
      )}
    </Card>
  );
}
