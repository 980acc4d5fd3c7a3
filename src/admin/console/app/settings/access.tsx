// Access rules, users and bans.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { call, path } from "../api";
import { ago, duration } from "../format";
import { link, usePolled, useSettled } from "../hooks";
import { Action, Card, Field, Note, Problem, Table, Verdict } from "../parts";

interface Decision {
  action: string;
  allowed: boolean;
  reason: string;
  rule: string | null;
}
interface Ban {
  client: string | null;
  user: string | null;
  address: string | null;
  reason: string | null;
  since_ms: number;
  until_ms: number | null;
}

const SHOWN = 200;
const KINDS = ["client", "user", "address"] as const;

export function AccessPage(): JSX.Element {
  return (
    <>
      <Question />
      <div class="columns">
        <Users />
        <Bans />
      </div>
    </>
  );
}

function Question(): JSX.Element {
  const [asked, setAsked] = useState({ client: "", username: "", address: "", topic: "" });
  const settled = useSettled(asked);
  const { data, error } = usePolled<{ decisions: Decision[] }>(settled.topic ? path("access", settled) : null, 5000);
  const field = (label: string, name: keyof typeof asked): JSX.Element => (
    <Field label={label} value={asked[name]} set={(value) => setAsked({ ...asked, [name]: value })} />
  );
  return (
    <Card title="May this client do that?" aside={<a href={link("config")}>Change the rules</a>}>
      <div class="row">
        {field("Topic or filter", "topic")}
        {field("Client identifier", "client")}
        {field("User", "username")}
        {field("Address", "address")}
      </div>
      <Problem text={error?.message} />
      {data ? (
        <ul class="verdicts">
          {data.decisions.map(({ action, allowed, reason, rule }) => (
            <Verdict key={action} tone={allowed ? "good" : "bad"} text={`It may ${allowed ? "" : "not "}${action}:`}>
              {reason} {rule && <code>{rule}</code>}
            </Verdict>
          ))}
        </ul>
      ) : (
        <Note>Type a topic to see what this node's rules decide, and by which line.</Note>
      )}
    </Card>
  );
}

function Users(): JSX.Element {
  const { data, refresh } = usePolled<{ users: { name: string }[]; next: string | null }>(`users?limit=${SHOWN}`, 5000);
  const [name, setName] = useState("");
  const [password, setPassword] = useState("");
  const add = async (): Promise<void> => {
    await call("POST", "users", { name, password });
    setName("");
    setPassword("");
    refresh();
  };
  const remove = (name: string): JSX.Element => (
    <Action
      key={name}
      confirm={`Remove ${name}?`}
      run={() => call("DELETE", `users/${encodeURIComponent(name)}`).then(refresh)}
    >
      Remove
    </Action>
  );
  return (
    <Card title="Users on all nodes">
      <div class="row">
        <Field label="Name" value={name} set={setName} />
        <Field label="Password" type="password" value={password} set={setPassword} />
        <Action primary disabled={!name || !password} run={add}>
          Add
        </Action>
      </div>
      <Table
        columns={["User", "#Action"]}
        rows={data?.users.map(({ name }) => [name, remove(name)]) ?? []}
        empty="None was added. Users of password files are not listed."
      />
      {data?.next && (
        <Note>
          These are the first {SHOWN}: <code>rumormq users list</code> has all.
        </Note>
      )}
    </Card>
  );
}

function Bans(): JSX.Element {
  const { data, refresh } = usePolled<{ bans: Ban[]; next: string | null }>(`bans?limit=${SHOWN}`, 5000);
  const [kind, setKind] = useState<string>(KINDS[0]);
  const [target, setTarget] = useState("");
  const ban = async (): Promise<void> => {
    await call("POST", "bans", { [kind]: target });
    setTarget("");
    refresh();
  };
  const row = (it: Ban): (JSX.Element | string)[] => {
    const of = KINDS.find((kind) => it[kind] !== null) ?? "client";
    const time = it.until_ms
      ? `for ${duration(Math.max(0, it.until_ms - Date.now()))} more`
      : `since ${ago(it.since_ms)}`;
    return [
      `${of} ${it[of]}`,
      [time, it.reason].filter(Boolean).join(": "),
      <Action key={it[of]} run={() => call("DELETE", path("bans", { [of]: it[of] ?? "" })).then(refresh)}>
        Lift
      </Action>,
    ];
  };
  return (
    <Card title="Bans">
      <div class="row">
        <select aria-label="Kind of ban" value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
          {KINDS.map((kind) => (
            <option key={kind}>{kind}</option>
          ))}
        </select>
        <Field label="To be banned" value={target} set={setTarget} />
        <Action confirm={`Ban the ${kind} ${target} on all nodes?`} disabled={!target} run={ban}>
          Ban
        </Action>
      </div>
      <Table columns={["Banned", "Time", "#Action"]} rows={data?.bans.map(row) ?? []} empty="Nobody is banned." />
      {data?.next && (
        <Note>
          These are the first {SHOWN}: <code>rumormq bans</code> has all.
        </Note>
      )}
    </Card>
  );
}
