// Topics: their tree, a search in it, and the latest messages.

import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { clock, counted } from "../format";
import { link, useKept, useSettled } from "../hooks";
import { siteNames, useLive } from "../live";
import { Action, Card, Field, Note, Private, Problem, Table, Unanswered } from "../parts";
import { BEGINNING, Excerpt, payloadOf } from "../payload";
import { Chosen } from "./chosen";
import { hasText } from "./filter";
import { useKnownTopics } from "./known";
import { Recorded } from "./recorded";
import { Tree } from "./tree";

export function TopicsPage({ topic }: { topic: string }): JSX.Element {
  const { overview, rights } = useLive();
  const [typedFilter, setFilter] = useKept<string>("filter");
  const [typedText, setText] = useState("");
  const [filter, text] = [useSettled(typedFilter) || "#", useSettled(typedText).trim()];
  const [typed, setTyped] = useState(topic);
  useLayoutEffect(() => setTyped(topic), [topic]);
  const chosen = useSettled(typed);
  // Listening carries each message over the lines, which may be metered.
  const [listens, setListens] = useState(rights.may_see_payloads && siteNames(overview).length === 1);
  const { topics, latest, gaps, missing, error } = useKnownTopics(filter, listens, text, true);
  const entries = [...topics].filter(([topic]) => hasText(topic, text));
  const messages = latest
    .filter((it) => hasText(it.topic ?? "", text))
    .map((it) => [
      <time>{clock(it.at_ms)}</time>,
      <a href={link("topics", it.topic)}>{it.topic}</a>,
      <Excerpt key={it.number} {...payloadOf(it, BEGINNING)} />,
    ]);
  return (
    <>
      <div class="columns">
        <Card
          title="Topics"
          aside={
            <small>
              {counted(entries.length, "topic")} {text ? "found" : "seen"}
            </small>
          }
        >
          <div class="row">
            <Field label="Search" value={typedText} set={setText} hint="A part of a topic" />
            <Field label="Filter" value={typedFilter ?? "#"} set={setFilter} hint="#" />
            <Action needs="may_see_payloads" run={async () => setListens(!listens)}>
              {listens ? "Pause" : "Subscribe"}
            </Action>
          </div>
          <Problem text={error} />
          {gaps.length > 0 && <Note>{gaps.join(" ")} A search or a filter finds others.</Note>}
          <Unanswered missing={missing} />
          {entries.length === 0 && (
            <Note>
              {text
                ? "No topic that is retained, recorded or was seen has this text."
                : "Nothing is published or retained here yet."}
            </Note>
          )}
          <div class="scrolls">
            <Tree entries={entries} prefix="" chosen={topic} isOpen={entries.length <= 60} />
          </div>
          {filter === "#" && (
            <Note>
              # leaves out the topics that begin with $.
              <button type="button" class="link" onClick={() => setFilter("$SYS/#")}>
                Show $SYS/#
              </button>
            </Note>
          )}
        </Card>
        <div class="page">
          <Chosen typed={typed} setTyped={setTyped} topics={topics} listens={listens} />
          <Card title="Latest messages">
            <Private needs="may_see_payloads">
              <Table
                columns={["Time", "Topic", "Payload"]}
                rows={messages}
                empty={listens ? "None has come yet." : "Subscribe to see them."}
              />
            </Private>
          </Card>
        </div>
      </div>
      {chosen && <Recorded key={chosen} topic={chosen} listens={listens} />}
    </>
  );
}
