// Logs an operator in and out, and sets its password. A token serves as well.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Rights } from "../answers";
import { call, type Refusal, token } from "../api";
import { Card, Field, Note, Problem } from "../parts";

interface LoginProps {
  rights?: Rights;
  error?: Refusal;
  /** Whether a login has ended without a logout. */
  hasEnded: boolean;
  changed: () => void;
}

/** Returns the name of the caller with its role, for the menu. */
export function caller({ operator, role, may_change }: Rights): string {
  return role ? `${operator} (${role})` : may_change ? "Admin" : "Guest: log in";
}

export function LoginPage({ rights, error, hasEnded, changed }: LoginProps): JSX.Element {
  const [typed, setTyped] = useState({ name: "", password: "", token: "", next: "" });
  const [said, setSaid] = useState<{ text?: string; problem?: string }>({});
  const field = (label: string, name: keyof typeof typed, autocomplete?: string): JSX.Element => (
    <Field
      label={label}
      type={name === "name" ? undefined : "password"}
      autocomplete={autocomplete}
      value={typed[name]}
      set={(value) => setTyped({ ...typed, [name]: value })}
    />
  );
  const submit = (work: () => Promise<unknown>, text?: string) => (event: Event) => {
    event.preventDefault();
    work().then(
      () => {
        setSaid({ text });
        setTyped({ name: "", password: "", token: "", next: "" });
        changed();
      },
      (refusal: Error) => setSaid({ problem: refusal.message }),
    );
  };
  const logIn = async (name: string, password: string): Promise<void> => {
    await call("POST", "login", { name, password });
    token.set("");
  };
  const setPassword = async (): Promise<void> => {
    await call("POST", "password", { password: typed.next, current: rights?.has_login ? typed.password : undefined });
    // The former login has ended with the former password.
    await logIn(rights?.operator ?? "", typed.next);
  };
  const logOut = async (): Promise<void> => (token.get() ? token.set("") : call("DELETE", "login"));
  return (
    <>
      <Card title={rights?.role ? caller(rights) : "Log in"}>
        <Problem text={hasEnded ? "Your login has ended." : undefined} />
        <Note>
          {rights?.may_change
            ? "You may make changes."
            : rights?.role
              ? `You may ${rights.may_publish ? "publish, but make no other changes" : "make no changes"}, and ${rights.may_see_payloads ? "see" : "see no"} payloads.`
              : "Payloads, the configuration and changes need an operator or the admin token."}
        </Note>
        {!rights?.role && (
          <form class="row" onSubmit={submit(() => logIn(typed.name, typed.password))}>
            {field("Name", "name", "username")}
            {field("Password", "password", "current-password")}
            <button type="submit" class="primary">
              Log in
            </button>
          </form>
        )}
        {!rights?.role && (
          <Note>
            To get a login, run <code>rumormq operators add NAME --role admin --password</code> on the node's machine,
            as root or as the node's account.
          </Note>
        )}
        {(rights?.has_login || rights?.has_token) && (
          <form class="row" onSubmit={submit(setPassword, "You have the new password.")}>
            {rights.has_login && field("Password", "password", "current-password")}
            {field("New password", "next", "new-password")}
            <button type="submit">Set the password</button>
          </form>
        )}
        {(rights?.has_login || token.get()) && (
          <div class="row">
            <button type="button" onClick={submit(logOut)}>
              {token.get() ? "Forget the token" : "Log out"}
            </button>
          </div>
        )}
        {said.text && <output>{said.text}</output>}
        <Problem text={said.problem} />
      </Card>
      <Card title="Token">
        <Note>An operator's API token, or a token of this node. It stays in this tab.</Note>
        <form class="row" onSubmit={submit(async () => token.set(typed.token))}>
          {field("Token", "token")}
          <button type="submit">Use it</button>
        </form>
        <Problem text={token.get() && (error?.message ?? (rights?.role ? undefined : rights?.reason))} />
      </Card>
    </>
  );
}
