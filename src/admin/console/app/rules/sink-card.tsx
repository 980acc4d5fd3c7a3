// A sink with its health and its dead letters.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Missing, Sink } from "../answers";
import { call } from "../api";
import { ago, counted, duration, number } from "../format";
import { Action, Badge, Card, Facts, Note, Table, Unanswered } from "../parts";
import { Excerpt } from "../payload";

interface Letter {
  reason: string;
  rule: string;
  row?: unknown;
  message?: { topic?: string; payload?: unknown };
}

interface Acted {
  letters: Letter[];
  missing: Missing[];
}

interface SinkProps {
  sink: Sink;
  changed: () => void;
  children: ComponentChildren;
}

export function SinkCard({ sink, changed, children }: SinkProps): JSX.Element {
  const [{ letters, missing }, setActed] = useState<Acted>({ letters: [], missing: [] });
  const act = (action: string) => async (): Promise<void> => {
    setActed(await call<Acted>("POST", `sinks/${encodeURIComponent(sink.name)}`, { action }));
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
    JSON.stringify(row ?? { topic: message?.topic, payload: message?.payload });
  return (
    <Card title={`Sink ${sink.name}`} aside={state}>
      <Facts
        of={[
          ["Target", sink.kind],
          ["Written", number(sink.written)],
          ...(sink.skipped ? [["Skipped", number(sink.skipped)] as [string, string]] : []),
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
          <Action needs="may_see_payloads" run={act("show")}>
            Show dead letters
          </Action>
          <Action run={act("retry")}>Retry them</Action>
          <Action confirm={`Drop ${counted(sink.dead_letters, "dead letter")} permanently?`} run={act("discard")}>
            Discard them
          </Action>
        </div>
      )}
      {!sink.kind && sink.waiting > 0 && (
        <div class="row">
          <Action confirm={`Drop ${counted(sink.waiting, "waiting row")} permanently?`} run={act("discard_rows")}>
            Discard the waiting rows
          </Action>
        </div>
      )}
      {letters.length > 0 && (
        <Table
          columns={["Reason", "Content"]}
          rows={letters.map((it) => [it.reason, <Excerpt text={content(it)} />])}
          empty=""
        />
      )}
      {letters.length > 0 && letters.length < sink.dead_letters && (
        <Note>
          These are the oldest {letters.length} of {number(sink.dead_letters)}.
        </Note>
      )}
      <Unanswered missing={missing} />
      {children}
    </Card>
  );
}
