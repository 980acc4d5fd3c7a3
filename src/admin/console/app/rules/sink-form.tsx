// The form of a sink, with a test of its connection.

import type { JSX } from "preact";
import type { Edit } from "../answers";
import { call } from "../api";
import { shortName } from "../format";
import { Action, Choice, Field, Note } from "../parts";
import { type Key, KINDS, keysOf, type SinkDraft, tableOf, textOf } from "./keys";

export const editOf = (draft: SinkDraft): Edit => ({ list: "sink", from: draft.from, to: tableOf(draft) });

/** Returns whether a draft has a name and a target. */
export function isFilled(draft: SinkDraft): boolean {
  const table = tableOf(draft);
  return Boolean(table.name && table[draft.kind]);
}

export function SinkForm({ draft, set }: { draft: SinkDraft; set: (draft: SinkDraft) => void }): JSX.Element {
  const { main, more } = keysOf(draft);
  const field = ({ name, label, type, choices, hint }: Key): JSX.Element => {
    const common = {
      label,
      name: `${draft.from ? "saved" : "new"}-sink-${name}`,
      value: textOf(draft, name),
      set: (text: string) => set({ ...draft, typed: { ...draft.typed, [name]: text } }),
    };
    const options = type === "flag" ? ["true", "false"] : choices;
    return options ? (
      <Choice key={name} {...common} options={["", ...options].map((it) => [it, it || "default"])} />
    ) : (
      <Field key={name} {...common} hint={hint} lines={type === "pairs" ? 2 : undefined} isWide={name === draft.kind} />
    );
  };
  const test = async (): Promise<string> => {
    const { node, failure } = await call<{ node: string; failure: string | null }>(
      "POST",
      "config/test-sink",
      editOf(draft),
    );
    if (failure) throw new Error(`From ${shortName(node)}: ${failure}`);
    return draft.kind === "republish" ? "All nodes accept it" : `${shortName(node)} reaches it. No row was written.`;
  };
  return (
    <>
      <div class="form">
        {!draft.from && (
          <Choice
            label="Target"
            value={draft.kind}
            set={(kind) => set({ ...draft, kind })}
            options={Object.entries(KINDS).map(([kind, { title }]) => [kind, title])}
          />
        )}
        {/* The name of a saved sink is that of its backlog. */}
        {main.filter(({ name }) => name !== "name" || !draft.from).map(field)}
      </div>
      <details>
        <summary>More settings</summary>
        <div class="form">{more.map(field)}</div>
        <Note>A list has commas between its entries. Keys that are not here can be set under Config.</Note>
      </details>
      <div class="row">
        <Action key={JSON.stringify(draft)} disabled={!isFilled(draft)} run={test}>
          Test the connection
        </Action>
      </div>
    </>
  );
}
