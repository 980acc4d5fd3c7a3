// The parts that all pages are made of.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Missing, Right } from "./answers";
import { shortName, someNames } from "./format";
import { link } from "./hooks";
import { stateOf, useLive } from "./live";

export type Tone = "good" | "warn" | "bad" | "plain";
type Children = { children: ComponentChildren };

export function Card({ title, aside, children }: { title: string; aside?: ComponentChildren } & Children): JSX.Element {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

export function Badge({ tone, children }: { tone: Tone } & Children): JSX.Element {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Note({ children }: Children): JSX.Element {
  return <p class="note">{children}</p>;
}

export function Problem({ text }: { text?: string | null }): JSX.Element | null {
  return text ? (
    <p class="problem" role="alert">
      {text}
    </p>
  ) : null;
}

/** A fact with the next step. */
export function Verdict({
  tone,
  text,
  children,
}: {
  tone: Tone;
  text: string;
  children?: ComponentChildren;
}): JSX.Element {
  return (
    <li class={`verdict ${tone}`}>
      <strong>{text}</strong> {children}
    </li>
  );
}

export function Facts({ large, of }: { large?: boolean; of: [string, ComponentChildren][] }): JSX.Element {
  return (
    <dl class={large ? "figures" : "facts"}>
      {of.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value ?? "–"}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A table that becomes a list on a narrow screen. The title of a column of numbers begins with `#`. */
export function Table({
  columns,
  rows,
  empty,
}: {
  columns: string[];
  rows: ComponentChildren[][];
  empty: string;
}): JSX.Element {
  if (rows.length === 0) return <Note>{empty}</Note>;
  const heads = columns.map((column) => ({
    title: column.replace(/^#/, ""),
    kind: column.startsWith("#") ? "number" : undefined,
  }));
  return (
    <table>
      <thead>
        <tr>
          {heads.map(({ title, kind }) => (
            <th key={title} class={kind}>
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr>
            {heads.map(({ title, kind }, at) => (
              <td key={title} class={kind} data-title={title}>
                <span class={hasShortWords(row[at]) ? "words" : undefined}>{row[at] ?? "–"}</span>
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Returns whether a cell is text that needs no break within a word, however long the other cells are. */
const hasShortWords = (cell: ComponentChildren): boolean => typeof cell === "string" && !/\S{23}/.test(cell);

interface InputProps {
  label: string;
  /** Tells it from other inputs of the page, if the label does not. */
  name?: string;
  value: string;
  set: (value: string) => void;
}

const idOf = (name: string): string => `field-${name.toLowerCase().replace(/\W+/g, "-")}`;

interface FieldProps extends InputProps {
  hint?: string;
  type?: "password";
  /** The meaning of the field for a password manager. */
  autocomplete?: string;
  lines?: number;
  isWide?: boolean;
}

export function Field({ label, name, value, set, hint, type, autocomplete, lines, isWide }: FieldProps): JSX.Element {
  const id = idOf(name ?? label);
  const common = {
    id,
    value,
    placeholder: hint,
    spellcheck: false,
    autocapitalize: "off",
    autocomplete: autocomplete ?? "off",
  } as const;
  const onInput = (event: Event): void => set((event.target as HTMLInputElement).value);
  return (
    <div class={isWide || lines ? "field wide" : "field"}>
      <label for={id}>{label}</label>
      {lines ? (
        <textarea {...common} rows={lines} onInput={onInput} />
      ) : type ? (
        <input {...common} type="password" onInput={onInput} />
      ) : (
        <input {...common} onInput={onInput} />
      )}
    </div>
  );
}

/** A choice among values, each with its title. */
export function Choice({
  label,
  name,
  value,
  set,
  options,
}: InputProps & { options: [string, string][] }): JSX.Element {
  const id = idOf(name ?? label);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} value={value} onInput={(event) => set(event.currentTarget.value)}>
        {options.every(([it]) => it !== value) && <option>{value}</option>}
        {options.map(([value, title]) => (
          <option key={value} value={value}>
            {title}
          </option>
        ))}
      </select>
    </div>
  );
}

interface ActionProps extends Children {
  /** Makes the change. Its result is shown if it is a text. */
  run: () => Promise<unknown>;
  /** The question before a change that cannot be taken back. */
  confirm?: string;
  /** The right that it takes, if that is not the one to make changes. */
  needs?: Right;
  primary?: boolean;
  disabled?: boolean;
}

/** A button that changes something. A caller without the right cannot press it. */
export function Action({ run, confirm, needs = "may_change", primary, disabled, children }: ActionProps): JSX.Element {
  const { rights } = useLive();
  const [state, setState] = useState<{ busy?: boolean; said?: string; error?: string }>({});
  const act = (): void => {
    if (confirm && !window.confirm(confirm)) return;
    setState({ busy: true });
    run().then(
      (said) => setState(typeof said === "string" ? { said } : {}),
      (error: Error) => setState({ error: error.message }),
    );
  };
  return (
    <>
      <button
        type="button"
        class={primary ? "primary" : confirm && "danger"}
        disabled={disabled || state.busy || !rights[needs]}
        onClick={act}
      >
        {children}
      </button>
      {state.busy && <output class="late">Waiting for the answer…</output>}
      {state.said && <output>{state.said}</output>}
      <Problem text={state.error} />
    </>
  );
}

/** Shows its content only to callers with a right. */
export function Private({ needs, children }: { needs: Right } & Children): ComponentChildren {
  const { rights } = useLive();
  if (rights[needs]) return children;
  if (rights.role)
    return <Note>{needs === "may_see_payloads" ? "You may see no payloads." : "Only an admin sees this."}</Note>;
  return (
    <Note>
      <a href={link("token")}>Log in</a> to see this.
    </Note>
  );
}

export function NodeLink({ name }: { name: string }): JSX.Element {
  return (
    <a class="unbroken" href={link("nodes", name)} title={name}>
      {shortName(name)}
    </a>
  );
}

/** Names the nodes whose part of an answer is missing. */
export function Unanswered({ missing }: { missing?: Missing[] }): JSX.Element | null {
  const { overview } = useLive();
  if (!missing?.length) return null;
  const groups = Map.groupBy(
    missing.map(({ node }) => node),
    (node) => {
      const member = overview.nodes.find(({ name }) => name === node);
      const state = member && stateOf(member, overview);
      return state === "unreachable" || state === "stopped" ? ` (${state})` : "";
    },
  );
  return <Note>No data from {[...groups].map(([state, nodes]) => someNames(nodes) + state).join("; ")}.</Note>;
}
