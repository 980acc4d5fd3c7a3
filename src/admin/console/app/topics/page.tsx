// Topics: their tree, the receivers of one, and a way to publish and to listen.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Route, Search } from "../answers";
import { call, path } from "../api";
import { ago, clock, counted, indented } from "../format";
import { link, usePolled, useSettled } from "../hooks";
import { siteNames, useLive } from "../live";
import { Action, Badge, Card, Field, NodeLink, Note, Private, Problem, Table } from "../parts";
import { type KnownTopic, useKnownTopics } from "./known";
import { Tree } from "./tree";

export function TopicsPage({ topic }: { topic: string }): JSX.Element {
  const { overview, rights } = useLive();
  const [filter, setFilter] = useState("#");
  // Listening carries each message over the lines, which may be metered.
  const [listens, setListens] = useState(rights.may_change && siteNames(overview).length === 1);
  const { topics, latest, error } = useKnownTopics(useSettled(filter) || "#", listens);
  const messages = latest
    .slice(0, 8)
    .map((it) => [
      <time>{clock(it.at_ms)}</time>,
      <a href={link("topics", it.topic)}>{it.topic}</a>,
      <code>{it.payload?.slice(0, 200)}</code>,
    ]);
  return (
    <div class="columns">
      <Card title="Topics" aside={<small>{counted(topics.size, "topic")} seen</small>}>
        <div class="row">
          <Field label="Filter" value={filter} set={setFilter} hint="#" />
          <Action run={async () => setListens(!listens)}>{listens ? "Pause" : "Subscribe"}</Action>
        </div>
        <Problem text={error} />
        {topics.size === 0 && <Note>Nothing is published or retained here yet.</Note>}
        <Tree entries={[...topics]} prefix="" chosen={topic} isOpen={topics.size <= 60} />
      </Card>
      <div class="page">
        <Chosen chosen={topic} topics={topics} />
        <Card title="Latest messages">
          <Private>
            <Table
              columns={["Time", "Topic", "Payload"]}
              rows={messages}
              empty={listens ? "None has come yet." : "Subscribe to see them."}
            />
          </Private>
        </Card>
      </div>
    </div>
  );
}

function Chosen({ chosen, topics }: { chosen: string; topics: Map<string, KnownTopic> }): JSX.Element {
  const [typed, setTyped] = useState(chosen);
  const [payload, setPayload] = useState("");
  const [retain, setRetain] = useState(false);
  useEffect(() => setTyped(chosen), [chosen]);
  const topic = useSettled(typed);
  const known = topics.get(topic);
  const publish = async (): Promise<string> => {
    const { matched, acknowledged } = await call<{ matched: boolean; acknowledged: boolean }>("POST", "publish", {
      topic: typed,
      payload,
      qos: 1,
      retain,
    });
    return !acknowledged ? "Not acknowledged" : matched ? "Published" : "Published, but nobody subscribes";
  };
  const clear = async (): Promise<void> => {
    await call("DELETE", path("retained", { topic }));
    topics.delete(topic);
  };
  return (
    <Card title="One topic" aside={known?.atMs && <small>last value {ago(known.atMs)}</small>}>
      <Field label="Topic" value={typed} set={setTyped} hint="Choose one in the tree, or type it" />
      {known?.payload !== undefined && <pre>{indented(known.payload)}</pre>}
      {topic && <Receivers topic={topic} />}
      <Field label="Payload" value={payload} set={setPayload} lines={2} />
      <div class="row">
        <Action primary disabled={!typed} run={publish}>
          Publish
        </Action>
        <label class="check">
          <input type="checkbox" checked={retain} onChange={() => setRetain(!retain)} /> Retain
        </label>
        {known?.isRetained && (
          <Action confirm={`Clear the retained message of ${topic}?`} run={clear}>
            Clear the retained message
          </Action>
        )}
      </div>
    </Card>
  );
}

function Receivers({ topic }: { topic: string }): JSX.Element {
  const { data, error } = usePolled<{ matches: Route[]; away?: Route[] }>(path("match", { topic }));
  const found = usePolled<Search>(path("search", { text: topic, limit: 12 }), 10_000).data;
  const row =
    (isAway: boolean) =>
    ({ filter, nodes }: Route): JSX.Element[] => [
      <code>{filter}</code>,
      <span class="names">
        {nodes.map((name) => (
          <NodeLink key={name} name={name} />
        ))}
        {isAway && <Badge tone="warn">waits</Badge>}
      </span>,
    ];
  return (
    <>
      <h3>A publish would reach</h3>
      <Problem text={error?.message} />
      {data && (
        <Table
          columns={["Filter", "Through"]}
          rows={[...data.matches.map(row(false)), ...(data.away ?? []).map(row(true))]}
          empty="Nobody: no filter matches it."
        />
      )}
      <p class="names">
        {found?.clients.length ? <small>Clients:</small> : null}
        {found?.clients.map(({ client }) => (
          <a key={client} href={link("clients", client)}>
            {client}
          </a>
        ))}
        {found?.more && "and more"}
      </p>
    </>
  );
}
