// State that follows the node, the address and the screen.

import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { TraceEvent } from "./answers";
import { call, type Refusal, stream } from "./api";

export interface Polled<T> {
  data?: T;
  error?: Refusal;
  refresh: () => void;
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Does some work again and again while the page is visible. It begins anew when `key` changes, and rests without one. */
export function useRepeated<T>(
  key: string | null,
  pauseMs: number | (() => number),
  work: () => Promise<T>,
): Polled<T> {
  const [state, setState] = useState<{ data?: T; error?: Refusal }>({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    let isWanted = key !== null;
    (async () => {
      while (isWanted) {
        if (!document.hidden) {
          await work().then(
            (data) => isWanted && setState({ data }),
            (error: Refusal) =>
              isWanted && setState((former) => ({ data: error.status ? undefined : former.data, error })),
          );
        }
        await sleep(document.hidden ? 500 : typeof pauseMs === "number" ? pauseMs : pauseMs());
      }
    })();
    return () => {
      isWanted = false;
    };
  }, [key, round]);
  return { ...(key === null ? {} : state), refresh: () => setRound((round) => round + 1) };
}

/** Requests a path again and again. */
export function usePolled<T>(to: string | null, pauseMs = 2000): Polled<T> {
  return useRepeated(to, pauseMs, () => call<T>("GET", to ?? ""));
}

/** Returns a value once it has not changed for a moment, so that typing sends few requests. */
export function useSettled<T>(value: T): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), 250);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

/** Traces a client or a topic on all nodes, and passes on the events four times a second. Returns the last error. */
export function useTrace(
  selector: { client: string } | { topic: string } | null,
  take: (events: TraceEvent[]) => void,
): string {
  const [error, setError] = useState("");
  useEffect(() => {
    setError("");
    if (!selector) return;
    const end = new AbortController();
    const events: TraceEvent[] = [];
    const timer = setInterval(() => events.length > 0 && take(events.splice(0)), 250);
    const note = (name: string, data: unknown): void => {
      if (name === "trace") setError("");
      if (name === "event" && events.length < 5000) events.push(data as TraceEvent);
    };
    (async () => {
      while (!end.signal.aborted) {
        if (!document.hidden) {
          await stream("trace?scope=cluster", { ...selector, payload: 1000, seconds: 120 }, end.signal, note).catch(
            async (error: Error) => {
              if (!end.signal.aborted) setError(error.message);
              await sleep(3000);
            },
          );
        }
        await sleep(200);
      }
    })();
    return () => {
      end.abort();
      clearInterval(timer);
    };
  }, [JSON.stringify(selector)]);
  return error;
}

/** Returns the page and its subject, which the address has as `#/page/subject`. */
export function useRoute(): [string, string] {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => addEventListener("hashchange", () => setHash(location.hash)), []);
  const [, page = "", subject = ""] = /^#\/([a-z]*)\/?(.*)$/s.exec(hash) ?? [];
  try {
    return [page, decodeURIComponent(subject)];
  } catch {
    return [page, subject];
  }
}

export const link = (page: string, subject = ""): string => `#/${page}${subject && `/${encodeURIComponent(subject)}`}`;

/** Returns a reference for an element, and the width of that element. */
export function useWidth(): [RefObject<HTMLDivElement | null>, number] {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    if (element.current) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}
