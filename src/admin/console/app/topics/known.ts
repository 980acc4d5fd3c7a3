// The topics that are in use, with their last values.

import { useRef, useState } from "preact/hooks";
import type { Message, TraceEvent } from "../answers";
import { call, path } from "../api";
import { useRepeated, useTrace } from "../hooks";
import { useLive } from "../live";
import { matches } from "./filter";

export interface KnownTopic {
  payload?: string;
  atMs?: number;
  count: number;
  isRetained: boolean;
}

/** The most topics that are kept. The one that was seen first makes room. */
export const TOPICS_MAX = 3000;

export interface Known {
  topics: Map<string, KnownTopic>;
  /** The latest publishes, the newest first. */
  latest: TraceEvent[];
  /** Whether the nodes have been asked for their busy topics. */
  isCounted: boolean;
  error: string;
}

/** Follows the topics of a filter. Without `listens` it counts publishes now and then, which a guest may do, and has no live values. */
export function useKnownTopics(filter: string | null, listens: boolean): Known {
  const { rights } = useLive();
  const known = useRef({ filter, topics: new Map<string, KnownTopic>(), latest: [] as TraceEvent[] });
  if (known.current.filter !== filter) known.current = { filter, topics: new Map(), latest: [] };
  const own = known.current;
  const [, setVersion] = useState(0);
  const entry = (topic: string): KnownTopic => {
    const found = own.topics.get(topic) ?? { count: 0, isRetained: false };
    if (own.topics.set(topic, found).size > TOPICS_MAX) own.topics.delete(own.topics.keys().next().value ?? "");
    return found;
  };
  const retained = useRepeated(filter, 30_000, async () => {
    const parameters = { filter: filter ?? "", limit: 1000 };
    const messages: Partial<Message>[] = rights.may_change
      ? (await call<{ messages: Message[] }>("GET", path("retained/messages", parameters))).messages
      : (await call<{ retained: { topic: string }[] }>("GET", path("retained", parameters))).retained;
    for (const { topic = "", payload, age_ms } of messages) {
      const found = Object.assign(entry(topic), { isRetained: true });
      if (found.count === 0 || !listens)
        Object.assign(found, { payload, atMs: typeof age_ms === "number" ? Date.now() - age_ms : undefined });
    }
  });
  const counted = useRepeated(listens ? null : filter, 5000, async () => {
    const { by_messages } = await call<{ by_messages: { topics: { topic: string; count: number }[] } }>(
      "GET",
      "top-topics?scope=cluster&seconds=2&limit=1000",
    );
    for (const { topic, count } of by_messages.topics) if (matches(filter ?? "", topic)) entry(topic).count += count;
    return true;
  });
  const error = useTrace(listens && filter ? { topic: filter } : null, (events) => {
    const published = events.filter((it) => it.event === "published");
    for (const { topic = "", payload = "", retain } of published) {
      const found = entry(topic);
      Object.assign(found, {
        payload,
        atMs: Date.now(),
        count: found.count + 1,
        isRetained: retain ? payload !== "" : found.isRetained,
      });
    }
    own.latest = [...published.slice(-20).reverse(), ...own.latest].slice(0, 20);
    setVersion((version) => version + 1);
  });
  return { ...own, isCounted: counted.data === true, error: retained.error?.message ?? error };
}
