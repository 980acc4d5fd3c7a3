// Changes the cluster's configuration in two steps: all nodes check a text, and then it is applied.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Applied } from "../answers";
import { call } from "../api";
import { Action, Note, Unanswered } from "../parts";

interface ChangeProps {
  text: string;
  /** The revision that the text was made from; empty if there is none. */
  base: string;
  disabled?: boolean;
  applied: () => void;
}

export function Change({ text, base, disabled, applied }: ChangeProps): JSX.Element {
  const [last, setLast] = useState<{ text: string; answer: Applied; isApplied: boolean }>();
  const send = (isDry: boolean) => async (): Promise<void> => {
    const answer = await call<Applied>("POST", "config", { text, base, by: "the console", dry_run: isDry });
    setLast({ text, answer, isApplied: !isDry });
    if (!isDry) applied();
  };
  const checked = last?.text === text && !last.isApplied ? last.answer : undefined;
  const tone = (line: string): string | undefined => ({ "+": "added", "-": "removed" })[line.charAt(0)];
  return (
    <>
      <div class="row">
        <Action key={text} primary={!checked} disabled={disabled} run={send(true)}>
          Check on all nodes
        </Action>
        <Action primary={Boolean(checked)} disabled={!checked} run={send(false)}>
          Apply
        </Action>
        {last?.isApplied && <output>Revision {last.answer.revision} is in force</output>}
      </div>
      {checked &&
        (checked.difference ? (
          <pre class="difference">
            {checked.difference
              .trimEnd()
              .split("\n")
              .map((line) => (line.startsWith("@@") ? "…" : line))
              .map((line) => (
                <span class={tone(line)}>{line}</span>
              ))}
          </pre>
        ) : (
          <Note>No line differs.</Note>
        ))}
      <Unanswered missing={last?.answer.missing} />
    </>
  );
}
