// The earlier revisions of the cluster's configuration: what each has changed, and a way back to it.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Revision } from "../answers";
import { counted, dateAndClock, shortened } from "../format";
import { usePolled } from "../hooks";
import { Badge, Problem, Table } from "../parts";
import { Change, Difference } from "./change";

/** The number of revisions whose changes the list shows, and the lines of each. */
const EXCERPTS_MAX = 20;
const LINES_MAX = 4;

/** Returns the author of a revision. A name that a caller has only stated is marked as such. */
export const authorOf = ({ by, operator }: Revision): string =>
  operator.startsWith("(") ? `${by} (name not verified, ${operator.slice(1)}` : by;

export function Revisions(): JSX.Element {
  const { data, error, refresh } = usePolled<{ revisions: Revision[]; in_force: string | null }>(
    "config/revisions",
    5000,
  );
  const [chosen, setChosen] = useState("");
  const compared = usePolled<{ difference: string }>(chosen ? `config/revisions/${chosen}` : null, 60_000);
  const row = (it: Revision, at: number): (JSX.Element | string)[] => [
    <>
      <button type="button" class="link unbroken" onClick={() => setChosen(it.id)}>
        {it.id}
      </button>{" "}
      {it.id === data?.in_force && <Badge tone="good">in force</Badge>}
    </>,
    <time>{dateAndClock(it.at_ms)}</time>,
    authorOf(it),
    <>
      {it.restores ? `restores ${it.restores}: ${it.changes}` : it.changes}
      {at < EXCERPTS_MAX && <FirstChanges key={it.id} id={it.id} />}
    </>,
  ];
  return (
    <>
      <Problem text={(error ?? compared.error)?.message} />
      <Table
        columns={["Revision", "Time", "By", "Changes"]}
        rows={data?.revisions.map(row) ?? []}
        empty="There is none yet."
      />
      {compared.data && (
        <>
          <h3>The changes of {chosen}</h3>
          <Difference text={compared.data.difference} />
          <h3>{chosen === data?.in_force ? "Undo them" : "Restore this revision"}</h3>
          <Change
            key={chosen}
            to="config/rollback"
            body={{ revision: chosen === data?.in_force ? undefined : chosen, base: data?.in_force }}
            applied={() => {
              setChosen("");
              refresh();
            }}
          />
        </>
      )}
    </>
  );
}

function FirstChanges({ id }: { id: string }): JSX.Element {
  const { data } = usePolled<{ difference: string }>(`config/revisions/${id}`, 3_600_000);
  const lines = data?.difference.split("\n").filter((line) => /^([-+])(?!\1\1)\s*\S/.test(line)) ?? [];
  return (
    <code class="difference">
      {lines.slice(0, LINES_MAX).map((line) => (
        <span class={line.startsWith("+") ? "added" : "removed"}>{shortened(line, 100)}</span>
      ))}
      {lines.length > LINES_MAX && `and ${counted(lines.length - LINES_MAX, "more line")}`}
    </code>
  );
}
