// Requests to the node that has served the page.

/** The node has refused a request, or has not answered. */
export class Refusal extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

type Parameters = Record<string, string | number | undefined>;

/** The token stays in this tab, and only until that is closed. */
export const token = {
  get: (): string => sessionStorage.getItem("token") ?? "",
  set: (value: string): void => sessionStorage.setItem("token", value.trim()),
};

/** Returns a path with the parameters that have a value. */
export function path(start: string, parameters: Parameters): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== "");
  return `${start}?${new URLSearchParams(given.map(([name, value]) => [name, String(value)]))}`;
}

async function send(method: string, to: string, body?: unknown, signal?: AbortSignal): Promise<Response> {
  const headers: Record<string, string> = { "Content-Type": "application/json" };
  if (token.get()) headers.Authorization = `Bearer ${token.get()}`;
  const request = { method, headers, body: JSON.stringify(body), signal: signal ?? AbortSignal.timeout(30_000) };
  const response = await fetch(`api/v1/${to}`, request).catch(() => {
    throw new Refusal(0, "The console's node is unreachable.");
  });
  if (response.ok) return response;
  // An answer without the node's sentence is that of a proxy.
  const answer = await response.json().catch(() => undefined);
  if (answer?.error) throw new Refusal(response.status, answer.error);
  if (response.status >= 502) throw new Refusal(0, "The console's node is unreachable from its proxy.");
  throw new Refusal(response.status, `A proxy refuses this with status ${response.status}.`);
}

export async function call<T>(method: "GET" | "POST" | "PATCH" | "DELETE", to: string, body?: unknown): Promise<T> {
  return (await send(method, to, body)).json();
}

export const textOf = async (to: string): Promise<string> => (await send("GET", to)).text();

/** Passes on the server-sent events of a request, until they end or `signal` says so. */
export async function stream(
  to: string,
  body: unknown,
  signal: AbortSignal,
  take: (name: string, data: unknown) => void,
): Promise<void> {
  const reader = (await send("POST", to, body, signal)).body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let part = await reader?.read(); part && !part.done; part = await reader?.read()) {
    const events = (rest + part.value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) {
      const [, name, data] = /^event: (\w+)\ndata: (.*)$/s.exec(event) ?? [];
      if (name && data) take(name, JSON.parse(data));
    }
  }
}
