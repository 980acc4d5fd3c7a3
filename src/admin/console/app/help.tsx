// The entries of the troubleshooting guide, to which findings link.

import { Lexer, type MarkedToken, type Token } from "marked";
import type { ComponentChild, JSX } from "preact";
import { textOf } from "./api";
import { link, useRepeated } from "./hooks";
import { Card, Problem, Table } from "./parts";

export function HelpPage({ anchor }: { anchor: string }): JSX.Element {
  const { data, error } = useRepeated("guide", 600_000, () => textOf("troubleshooting"));
  const entries = (data ?? "")
    .split(/^##+ /m)
    .slice(1)
    .map((entry) => {
      const title = entry.slice(0, entry.indexOf("\n"));
      return {
        title,
        text: entry.slice(title.length),
        anchor: title
          .toLowerCase()
          .replace(/[^\w -]/g, "")
          .replaceAll(" ", "-"),
      };
    });
  const chosen = entries.find((it) => it.anchor === anchor);
  return (
    <>
      {chosen && <Card title={chosen.title}>{shown(Lexer.lex(chosen.text))}</Card>}
      <Card title="Troubleshooting">
        <Problem text={error?.message} />
        <ul class="index">
          {entries.map((it) => (
            <li key={it.anchor}>
              <a href={link("help", it.anchor)}>{it.title}</a>
            </li>
          ))}
        </ul>
      </Card>
    </>
  );
}

const shown = (tokens: Token[]): ComponentChild[] => (tokens as MarkedToken[]).map(element);

function element(token: MarkedToken): ComponentChild {
  const inner = "tokens" in token && token.tokens ? shown(token.tokens) : "text" in token && token.text;
  switch (token.type) {
    case "paragraph":
      return <p>{inner}</p>;
    case "strong":
      return <b>{inner}</b>;
    case "em":
      return <i>{inner}</i>;
    case "codespan":
      return <code>{inner}</code>;
    case "code":
      return <pre>{inner}</pre>;
    case "list":
      return token.ordered ? <ol>{shown(token.items)}</ol> : <ul>{shown(token.items)}</ul>;
    case "list_item":
      return <li>{inner}</li>;
    case "table":
      return (
        <Table
          columns={token.header.map((it) => it.text)}
          rows={token.rows.map((row) => row.map((it) => shown(it.tokens)))}
          empty=""
        />
      );
    case "link":
      // The node has no other page of the manual.
      return token.href.startsWith("#") ? (
        <a href={link("help", token.href.slice(1))}>{inner}</a>
      ) : (
        <>
          {inner} (<code>{new URL(token.href, "file:///docs/guides/").pathname.slice(1)}</code>)
        </>
      );
    default:
      return inner;
  }
}
