// State that follows the node, the address and the screen.

import type { RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Missing, TraceEvent } from "./answers";
import { call, type Refusal, stream } from "./api";
import { counted, someNames } from "./format";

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

/** Returns whether a value has stayed the same for this long. */
export function useIsOlderThan(ms: number, value: unknown): boolean {
  const [old, setOld] = useState<{ value: unknown }>();
  useEffect(() => {
    const timer = setTimeout(() => setOld({ value }), ms);
    return () => clearTimeout(timer);
  }, [value]);
  return old !== undefined && old.value === value;
}

/** Like `useState`, for a value that stays in this tab across pages and reloads. It is null until it is set. */
export function useKept<T>(name: string): [T | null, (value: T | null) => void] {
  // A proxy may serve the consoles of several clusters, each below its path.
  const key = `${location.pathname} ${name}`;
  const [value, setValue] = useState<T | null>(() => JSON.parse(sessionStorage.getItem(key) ?? "null"));
  const keep = (next: T | null): void => {
    setValue(next);
    sessionStorage.setItem(key, JSON.stringify(next));
  };
  return [value, keep];
}

/**
 * Traces a client or a topic on all nodes, with the first `payload` bytes of each message, and passes on the events four times a
 * second. Returns the last error, or else the reasons why events are left out.
 */
export function useTrace(
  selector: (({ client: string } | { topic: string }) & { payload: number }) | null,
  take: (events: TraceEvent[]) => void,
): string {
  const [error, setError] = useState("");
  const [lost, setLost] = useState(0);
  const [missing, setMissing] = useState<Missing[]>([]);
  const taker = useRef(take);
  taker.current = take;
  useEffect(() => {
    setError("");
    setLost(0);
    setMissing([]);
    if (!selector) return;
    const end = new AbortController();
    const events: TraceEvent[] = [];
    let left = 0;
    const timer = setInterval(() => {
      if (events.length > 0) taker.current(events.splice(0));
      setLost(left);
    }, 250);
    const note = (name: string, data: unknown): void => {
      if (name === "trace") setError("");
      if (name === "trace" || name === "missing") setMissing((data as { missing?: Missing[] }).missing ?? []);
      if (name !== "event") return;
      const event = data as TraceEvent;
      if (event.event === "lost") left += Number(event.details?.events ?? 1);
      else if (events.length < 5000) events.push(event);
      else left += 1;
    };
    (async () => {
      while (!end.signal.aborted) {
        if (!document.hidden) {
          await stream("trace?scope=cluster", { ...selector, seconds: 120 }, end.signal, note).catch(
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
  const gaps = [
    lost > 0 && `The trace has left out ${counted(lost, "event")} that came too fast.`,
    missing.length > 0 && `The trace has nothing from ${someNames(missing.map(({ node }) => node))}.`,
  ];
  return error || gaps.filter(Boolean).join(" ");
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
