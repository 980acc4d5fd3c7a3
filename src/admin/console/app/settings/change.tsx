// Changes the cluster's configuration in two steps: all nodes check the result, and then it is applied.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Applied } from "../answers";
import { call } from "../api";
import { Action, Note, Problem, Unanswered } from "../parts";

interface ChangeProps {
  /** The path and the body of the request that makes the change. */
  to: string;
  body: object;
  disabled?: boolean;
  /** Forgets the draft, if there is one. */
  discard?: () => void;
  applied: () => void;
}

export function Change({ to, body, disabled, discard, applied }: ChangeProps): JSX.Element {
  const [last, setLast] = useState<{ text: string; answer: Applied; isApplied: boolean }>();
  const text = JSON.stringify(body);
  const send = (isDry: boolean) => async (): Promise<void> => {
    const answer = await call<Applied>("POST", to, { ...body, by: "the console", dry_run: isDry });
    setLast({ text, answer, isApplied: !isDry });
    if (!isDry) applied();
  };
  const checked = last?.text === text && !last.isApplied ? last.answer : undefined;
  return (
    <>
      <div class="row">
        <Action key={text} primary={!checked} disabled={disabled} run={send(true)}>
          Check on all nodes
        </Action>
        <Action key={`apply ${text}`} primary={Boolean(checked)} disabled={!checked} run={send(false)}>
          Apply
        </Action>
        {discard && (
          <button type="button" onClick={discard}>
            Discard the draft
          </button>
        )}
        {last?.isApplied && !discard && <output>Revision {last.answer.revision} is in force</output>}
      </div>
      <Problem text={checked?.removes.length ? `This removes ${checked.removes.join(", ")}.` : undefined} />
      <Problem text={checked?.deletes.length ? `This deletes ${checked.deletes.join("; ")}.` : undefined} />
      <Problem text={checked?.warnings.length ? `Warning: ${checked.warnings.join("; ")}.` : undefined} />
      {checked && <Difference text={checked.difference} />}
      <Unanswered missing={last?.answer.missing} />
    </>
  );
}

/** Shows a unified diff. */
export function Difference({ text }: { text: string }): JSX.Element {
  const tone = (line: string): string | undefined => ({ "+": "added", "-": "removed" })[line.charAt(0)];
  if (!text) return <Note>No line differs.</Note>;
  return (
    <pre class="difference">
      {text
        .trimEnd()
        .split("\n")
        .map((line) => (line.startsWith("@@") ? "…" : line))
        .map((line) => (
          <span class={tone(line)}>{line}</span>
        ))}
    </pre>
  );
}
