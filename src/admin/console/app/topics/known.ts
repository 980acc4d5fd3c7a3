// The topics that are in use, with their last values.

import { useMemo, useState } from "preact/hooks";
import type { Missing, Records, Retained, TraceEvent } from "../answers";
import { call, path } from "../api";
import { number } from "../format";
import { useRepeated, useTrace } from "../hooks";
import { useLive } from "../live";
import { BEGINNING, type Payload, payloadOf } from "../payload";
import { hasText, isSystem, matches } from "./filter";
import { addPoint, type Point } from "./numbers";

export interface KnownTopic {
  payload?: Payload;
  atMs?: number;
  count: number;
  isRetained: boolean;
  isRecorded?: boolean;
  points: Point[];
}

/** The most topics that are kept. The one that was seen longest ago makes room. */
const TOPICS_MAX = 3000;
/** The most topics of an answer. */
const LIMIT = 1000;
const SYSTEM_OFF = "This node has no values below $SYS, because its sys_interval is 0.";

export interface Known {
  topics: Map<string, KnownTopic>;
  /** The latest publishes, the newest first. */
  latest: TraceEvent[];
  /** Whether the nodes have been asked for their busy topics. */
  isCounted: boolean;
  /** A sentence for each reason why topics are left out. */
  gaps: string[];
  missing?: Missing[];
  error: string;
}

interface Ranking {
  topics: { topic: string; count: number }[];
  unlisted_max: number;
}

/**
 * Follows the topics of a filter. With a `text`, it adds only topics that have it. Without `listens` it counts publishes now and
 * then, which a guest may do, and has no live values.
 */
export function useKnownTopics(filter: string | null, listens: boolean, text = "", withRecorded = false): Known {
  const { rights } = useLive();
  const own = useMemo(
    () => ({ topics: new Map<string, KnownTopic>(), latest: [] as TraceEvent[], hasForgotten: false }),
    [filter],
  );
  const [, setVersion] = useState(0);
  const entry = (topic: string): KnownTopic => {
    const found = own.topics.get(topic) ?? { count: 0, isRetained: false, points: [] };
    own.topics.delete(topic);
    if (own.topics.set(topic, found).size > TOPICS_MAX)
      own.hasForgotten = own.topics.delete(own.topics.keys().next().value ?? "");
    return found;
  };
  const setValue = (found: KnownTopic, payload: Payload, atMs: number): void =>
    addPoint(Object.assign(found, { payload, atMs }).points, payload, atMs);
  const key = filter && JSON.stringify([filter, text]);

  const retained = useRepeated(key, 30_000, async () => {
    const parameters = { filter: filter ?? "", text, limit: LIMIT };
    if (!rights.may_see_payloads) {
      const { topics, total } = await call<{ topics: string[]; total: number }>(
        "GET",
        path("retained/topics", parameters),
      );
      for (const topic of topics) entry(topic).isRetained = true;
      return total;
    }
    const asked = path("retained/messages", { ...parameters, payload: BEGINNING });
    const { messages, total } = await call<Retained>("GET", asked);
    for (const message of messages) {
      const found = Object.assign(entry(message.topic), { isRetained: true });
      if (found.count === 0 || !listens)
        setValue(found, payloadOf(message, BEGINNING), Date.now() - (message.age_ms ?? 0));
    }
    return total;
  });
  const recorded = useRepeated(withRecorded && rights.may_see_payloads ? key : null, 600_000, async () => {
    const { histories } = await call<{ histories: { name: string; declared: boolean }[] }>("GET", "histories");
    const parameters = { topic: filter ?? "", each_topic: "true", limit: LIMIT, payload: BEGINNING };
    let isPartial = false;
    for (const { name } of histories.filter((it) => it.declared)) {
      const { messages, next } = await call<Records>(
        "GET",
        path(`histories/${encodeURIComponent(name)}/messages`, parameters),
      );
      isPartial ||= next !== null;
      for (const message of messages.filter((it) => hasText(it.topic, text))) {
        const found = Object.assign(entry(message.topic), { isRecorded: true });
        if (!found.payload) setValue(found, payloadOf(message, BEGINNING), message.at_us / 1000);
      }
    }
    return { isPartial };
  });
  // These are neither retained, nor published while nobody subscribes.
  const system = useRepeated(filter && isSystem(filter) ? filter : null, 10_000, async () => {
    const { values, missing } = await call<{ values: Record<string, string>; missing: Missing[] }>(
      "GET",
      "system-topics?scope=cluster",
    );
    for (const [topic, text] of Object.entries(values)) {
      if (matches(filter ?? "", topic)) setValue(entry(topic), { text, size: text.length, isCut: false }, Date.now());
    }
    return { missing, isOff: !("$SYS/broker/version" in values) };
  });
  const counted = useRepeated(listens ? null : key, 5000, async () => {
    const asked = path("top-topics", { scope: "cluster", seconds: 2, limit: LIMIT });
    const { topics, unlisted_max } = (await call<{ by_messages: Ranking }>("GET", asked)).by_messages;
    for (const { topic, count } of topics)
      if (matches(filter ?? "", topic) && hasText(topic, text)) entry(topic).count += count;
    return { isPartial: unlisted_max > 0 };
  });
  const error = useTrace(listens && filter ? { topic: filter, payload: BEGINNING } : null, (events) => {
    const published = events.filter((it) => it.event === "published");
    for (const event of published) {
      const { topic = "", retain, payload_size } = event;
      if (!own.topics.has(topic) && !hasText(topic, text)) continue;
      const found = entry(topic);
      setValue(found, payloadOf(event, BEGINNING), Date.now());
      Object.assign(found, { count: found.count + 1, isRetained: retain ? payload_size !== 0 : found.isRetained });
    }
    const wanted = published.filter((it) => hasText(it.topic ?? "", text));
    own.latest = [...wanted.slice(-8).reverse(), ...own.latest].slice(0, 8);
    setVersion((version) => version + 1);
  });

  const total = retained.data ?? 0;
  const gaps = [
    total > LIMIT && `Of ${number(total)} retained topics, these are the first ${number(LIMIT)}.`,
    own.hasForgotten && `The page keeps the ${number(TOPICS_MAX)} topics that it has seen last.`,
    recorded.data?.isPartial && "Of the recorded topics, these are only those with the newest records.",
    counted.data?.isPartial && "Of the topics that are not retained, these are only the busiest.",
  ].filter((gap) => typeof gap === "string");
  return {
    ...own,
    isCounted: counted.data !== undefined,
    gaps,
    missing: system.data?.missing,
    error: (retained.error ?? system.error ?? recorded.error)?.message ?? (system.data?.isOff ? SYSTEM_OFF : error),
  };
}
