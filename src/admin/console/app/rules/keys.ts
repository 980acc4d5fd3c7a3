// The keys of a sink that its form offers, and their values as typed text. This module is pure.

import type { Table } from "../answers";

export interface Key {
  name: string;
  label: string;
  /** A text by default. A list has commas between its texts, and pairs have a `Name: value` on each line. */
  type?: "list" | "number" | "flag" | "pairs";
  /** The values to choose from, beside the default. */
  choices?: string[];
  hint?: string;
}

export interface Kind {
  title: string;
  /** The keys that most sinks need. The first one names the target. */
  main: Key[];
  more: Key[];
}

/** A sink as it is being written. Keys that are not `typed` keep the values of `from`. */
export interface SinkDraft {
  from: Table | null;
  kind: string;
  typed: Record<string, string>;
}

const NAME: Key = { name: "name", label: "Name of the sink" };
const VALUE: Key = { name: "value", label: "Field to send instead of the row", hint: "payload" };
const HEADERS: Key = { name: "headers", label: "Headers", type: "pairs", hint: "Name: value" };
const USER: Key = { name: "username", label: "User" };
const PASSWORD: Key[] = [
  { name: "password_file", label: "Password: a file on each node" },
  { name: "password_env", label: "Password: or a variable" },
];
const TOKEN: Key[] = [
  { name: "token_file", label: "Token: a file on each node" },
  { name: "token_env", label: "Token: or a variable" },
];
const TLS: Key[] = [
  { name: "tls_ca_file", label: "TLS: file of authorities" },
  { name: "tls_certificate_file", label: "TLS: certificate file" },
  { name: "tls_key_file", label: "TLS: key file" },
];
const COMMON: Key[] = [
  { name: "topics", label: "Filters that need no rule", type: "list", hint: "farm/#" },
  { name: "site", label: "Site that reaches it", hint: "all" },
  { name: "dead_letters", label: "Topic for dead letters" },
  { name: "batch_rows", label: "Rows of a batch", type: "number" },
  { name: "batch_wait_ms", label: "Wait for a batch, in ms", type: "number" },
  { name: "timeout_secs", label: "Timeout, in s", type: "number", hint: "30" },
];

const POSTGRES: Kind = {
  title: "PostgreSQL",
  main: [
    { name: "postgres", label: "Address", hint: "postgres://iot@localhost/plant" },
    { name: "table", label: "Table", hint: "air" },
    ...PASSWORD,
  ],
  more: [
    { name: "update_on", label: "Update the row with the same", type: "list", hint: "room" },
    USER,
    ...TLS,
    ...COMMON,
  ],
};

/** The kinds of sinks, by the key that names the target. */
export const KINDS: Record<string, Kind> = {
  postgres: POSTGRES,
  influxdb: {
    title: "InfluxDB",
    main: [
      { name: "influxdb", label: "Address", hint: "http://localhost:8086" },
      { name: "database", label: "Database or bucket", hint: "plant" },
      { name: "version", label: "Version", type: "number", choices: ["1", "2", "3"] },
      { name: "org", label: "Organisation" },
      { name: "tags", label: "Fields that are tags", type: "list", hint: "room" },
      ...TOKEN,
    ],
    more: [
      { name: "measurement", label: "Measurement", hint: "the sink's name" },
      { name: "integers", label: "Fields that are whole numbers", type: "list" },
      { name: "time", label: "Field with the time", hint: "time" },
      USER,
      ...PASSWORD,
      ...TLS,
      ...COMMON,
    ],
  },
  kafka: {
    title: "Kafka",
    main: [
      { name: "kafka", label: "Brokers", type: "list", hint: "localhost:9092" },
      { name: "topic", label: "Topic in Kafka", hint: "air" },
    ],
    more: [
      { name: "key", label: "Key", hint: "the client identifier" },
      VALUE,
      { name: "compression", label: "Compression", choices: ["lz4", "none", "gzip", "snappy", "zstd"] },
      USER,
      ...PASSWORD,
      { name: "sasl", label: "SASL", choices: ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"] },
      { name: "tls", label: "TLS", type: "flag" },
      ...TLS,
      ...COMMON,
      HEADERS,
    ],
  },
  http: {
    title: "HTTP or ClickHouse",
    main: [
      { name: "http", label: "Address", hint: "https://example.org/readings" },
      { name: "format", label: "Format", choices: ["array", "lines", "row"] },
      ...TOKEN,
    ],
    more: [
      { name: "method", label: "Method", choices: ["POST", "PUT"] },
      VALUE,
      { name: "header_file", label: "File with secret headers" },
      USER,
      ...PASSWORD,
      ...TLS,
      ...COMMON,
      HEADERS,
    ],
  },
  republish: {
    title: "Another topic",
    main: [{ name: "republish", label: "New topic", hint: `rooms/\${room}` }],
    more: [
      VALUE,
      { name: "qos", label: "QoS", type: "number", choices: ["0", "1", "2"] },
      { name: "retain", label: "Retain", type: "flag" },
      { name: "keep_properties", label: "Keep the properties", type: "flag" },
      ...COMMON,
    ],
  },
};

/** Returns the keys of a draft's form. */
export function keysOf({ kind }: SinkDraft): Kind {
  const own = KINDS[kind] ?? POSTGRES;
  return { ...own, main: [NAME, ...own.main] };
}

/** Returns the draft of a saved sink, or of a new one. */
export function draftOf(from: Table | null): SinkDraft {
  return { from, kind: Object.keys(KINDS).find((kind) => from?.[kind] !== undefined) ?? "postgres", typed: {} };
}

/** Returns the text in the field of a key. */
export function textOf({ from, typed }: SinkDraft, name: string): string {
  const value = from?.[name] ?? "";
  if (typed[name] !== undefined || typeof value !== "object") return typed[name] ?? String(value);
  if (Array.isArray(value)) return value.join(", ");
  return Object.entries(value)
    .map(([name, value]) => `${name}: ${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join("\n");
}

/** Returns the table of a draft. A text that does not suit its key stays a text, so that the node says what is wrong. */
export function tableOf(draft: SinkDraft): Table {
  const table: Table = { name: "", ...draft.from };
  const { main, more } = keysOf(draft);
  for (const key of [...main, ...more]) {
    const text = draft.typed[key.name]?.trim();
    if (text) table[key.name] = parsed(key, text);
    else if (text === "") delete table[key.name];
  }
  return table;
}

function parsed({ type }: Key, text: string): unknown {
  const parts = (separator: string): string[] => text.split(separator).flatMap((part) => part.trim() || []);
  switch (type) {
    case "list":
      return parts(",");
    case "number":
      return /^\d+$/.test(text) ? Number(text) : text;
    case "flag":
      return text === "true";
    case "pairs":
      return Object.fromEntries(
        parts("\n").map(
          (line) =>
            /^([^:]*?)\s*(?::\s*(.*))?$/
              .exec(line)
              ?.slice(1, 3)
              .map((it) => it ?? "") ?? [],
        ),
      );
    default:
      return text;
  }
}
