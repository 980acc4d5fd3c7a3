// The latest messages of a few topics, with their whole payloads.

import { useMemo, useState } from "preact/hooks";
import type { Retained } from "../answers";
import { call, path } from "../api";
import { useRepeated, useTrace } from "../hooks";
import { type Payload, payloadOf, WHOLE } from "../payload";
import { matches } from "./filter";

export interface SampleMessage {
  topic: string;
  payload: Payload;
  client?: string;
  qos?: number;
  isLive: boolean;
}

/** The most topics. */
export const SAMPLES_MAX = 4;

/** Returns messages that the filters match, by topic. Live ones take the place of retained ones. */
export function useSamples(filters: string[], listens: boolean): { samples: SampleMessage[]; error: string } {
  const key = filters.length > 0 ? JSON.stringify(filters) : null;
  const kept = useMemo(() => new Map<string, SampleMessage>(), [key]);
  const [, setVersion] = useState(0);
  const keep = (sample: SampleMessage): void => {
    const isFull = !kept.has(sample.topic) && kept.size >= SAMPLES_MAX;
    const retained = [...kept.values()].findLast((it) => !it.isLive);
    if (isFull && !(sample.isLive && retained && kept.delete(retained.topic))) return;
    if (sample.isLive || !listens || !kept.get(sample.topic)?.isLive) kept.set(sample.topic, sample);
  };
  const retained = useRepeated(key, 5000, async () => {
    for (const filter of filters) {
      const asked = path("retained/messages", { filter, limit: SAMPLES_MAX, payload: WHOLE });
      for (const it of (await call<Retained>("GET", asked)).messages)
        keep({ topic: it.topic, qos: it.qos, payload: payloadOf(it, WHOLE), isLive: false });
    }
  });
  // A trace has one filter.
  const traced = filters.length > 1 ? "#" : filters[0];
  const error = useTrace(listens && traced ? { topic: traced, payload: WHOLE } : null, (events) => {
    for (const { event, topic = "", client, qos, ...rest } of events) {
      if (event === "published" && filters.some((filter) => matches(filter, topic)))
        keep({ topic, client, qos, payload: payloadOf(rest, WHOLE), isLive: true });
    }
    setVersion((version) => version + 1);
  });
  const samples = [...kept.values()].sort((one, other) => one.topic.localeCompare(other.topic));
  return { samples, error: retained.error?.message ?? error };
}
