// One topic: its value with a plot of its numbers, its receivers, and a way to publish.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Match, Route, Search } from "../answers";
import { call, path } from "../api";
import { ago, bytes, indented, number } from "../format";
import { link, usePolled, useSettled } from "../hooks";
import { useLive } from "../live";
import { Action, Badge, Card, Choice, Field, NodeLink, Note, Problem, Table } from "../parts";
import { BEGINNING, WHOLE } from "../payload";
import type { KnownTopic } from "./known";
import { addPoint, numbersOf, type Point } from "./numbers";
import { Plots } from "./plots";
import { useSamples } from "./samples";

interface ChosenProps {
  typed: string;
  setTyped: (typed: string) => void;
  topics: Map<string, KnownTopic>;
  listens: boolean;
}

export function Chosen({ typed, setTyped, topics, listens }: ChosenProps): JSX.Element {
  const [payload, setPayload] = useState("");
  const [retain, setRetain] = useState(false);
  const [qos, setQos] = useState("1");
  const topic = useSettled(typed);
  const known = topics.get(topic);
  const publish = async (): Promise<string> => {
    const { matched, acknowledged } = await call<{ matched: boolean; acknowledged: boolean }>("POST", "publish", {
      topic: typed,
      payload,
      qos: Number(qos),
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
      {topic && <Value key={topic} topic={topic} known={known} listens={listens} />}
      {topic && <Receivers key={`receivers of ${topic}`} topic={topic} />}
      <Field label="Payload" value={payload} set={setPayload} lines={2} />
      <div class="row">
        <Choice label="QoS" value={qos} set={setQos} options={["0", "1", "2"].map((it) => [it, it])} />
        <Action primary needs="may_publish" disabled={!typed} run={publish}>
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

function Value({ topic, known, listens }: { topic: string; known?: KnownTopic; listens: boolean }): JSX.Element {
  const { rights } = useLive();
  const [wantsWhole, setWantsWhole] = useState(false);
  const [own] = useState<Point[]>([]);
  // A topic that the tree lacks may have a retained message.
  const asks = rights.may_see_payloads && !/[+#]/.test(topic) && (wantsWhole || !known);
  const { samples, error } = useSamples(asks ? [topic] : [], listens && wantsWhole);
  const whole = samples[0];
  useEffect(() => {
    if (whole?.isLive) addPoint(own, whole.payload, Date.now());
  }, [whole]);
  const payload = whole?.payload ?? known?.payload;
  const points = own.length > 1 ? own : (known?.points ?? []);
  const count = payload ? numbersOf(payload).length : 0;
  return (
    <>
      {payload && <pre>{payload.isCut ? `${payload.text}…` : indented(payload.text)}</pre>}
      {payload?.isCut && (
        <div class="row actions">
          <Note>
            These are the first {number(whole ? WHOLE : BEGINNING)} bytes of {bytes(payload.size)}.
            {wantsWhole && !whole && " The next message comes whole."}
          </Note>
          {!wantsWhole && !whole && (
            <Action needs="may_see_payloads" run={async () => setWantsWhole(true)}>
              Get more of it
            </Action>
          )}
        </div>
      )}
      <Problem text={error} />
      {points.length > 1 ? (
        <Plots points={points} count={count} />
      ) : (
        count > 0 && known && <Note>A plot begins with its next value.</Note>
      )}
    </>
  );
}

function Receivers({ topic }: { topic: string }): JSX.Element {
  const { data, error } = usePolled<Match>(path("match", { topic }));
  const found = usePolled<Search>(path("search", { text: topic, limit: 12 }), 10_000).data;
  const histories = data?.histories ?? [];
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
          rows={[
            ...data.matches.map(row(false)),
            ...(data.away ?? []).map(row(true)),
            ...(data.queues ?? []).map(({ name, filter }) => [
              <code>{filter}</code>,
              <a href={link("queues", name)}>the queue {name}</a>,
            ]),
            ...histories.map(({ name, filter }) => [<code>{filter}</code>, `the history ${name}`]),
            ...(data.rules ?? []).map(({ name, filter, to }) => [
              <code>{filter}</code>,
              <a href={link("rules")}>
                the rule {name}, for {to.join(", ")}
              </a>,
            ]),
          ]}
          empty="Nobody: no subscription, queue, history or SQL rule matches it."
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
