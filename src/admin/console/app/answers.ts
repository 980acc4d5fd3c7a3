// The answers of the HTTP API, as far as the console reads them. `/api/v1/openapi.json` describes all fields.

export type MemberState = "alive" | "suspect" | "dead" | "stopped" | "left";

export interface Missing {
  node: string;
  reason: string;
}

export interface Peer {
  node: string;
  state: MemberState;
  link: string;
  via: string | null;
  rtt_ms: number | null;
  lag_ops: number;
  unacked: number;
  oldest_seconds: number;
  sent_total: number;
}

export interface Stats {
  version: string;
  incarnation: number;
  uptime_seconds: number;
  routes_hash: string | null;
  connections: number;
  sessions: number;
  queued: number;
  filters: number;
  retained: number;
  received_total: number[];
  delivered_total: number[];
  peers: Peer[];
}

export interface Site {
  name: string;
  line: { holder: string; round_trip_ms: number } | null;
  backlog_messages: number;
  backlog_oldest_ms: number;
  sent_bytes: number;
  received_bytes: number;
}

export interface Link {
  from: string;
  to: string;
  transport: string;
  rtt_ms: number;
  loss: number;
  silent: boolean;
}

export interface Path {
  to: string;
  through: string[];
  rtt_ms: number;
}

export interface Convergence {
  state: "converged" | "catching up" | "partitioned";
  seconds: number;
  since_ms: number;
  unreachable: string[];
  stopped: string[];
  unanswered: string[];
  /** The overdue changes, the oldest first. */
  lags: { node: string; origin: string; table: string; changes: number; seconds: number }[];
  /** The newest first. */
  recent: { cause: "heal" | "join" | "change"; ended_ms: number; seconds: number; partitioned_seconds: number }[];
}

export interface Report {
  stats: Stats;
  processor_seconds: number | null;
  memory_bytes: number | null;
  listeners: [name: string, address: string][];
  waiting_rows: number;
  links: Link[] | null;
  paths: Path[];
  without_path: string[];
  changes: number;
  /** The node's own view. */
  convergence: Convergence;
  unconfirmed_changes: Record<string, number>;
  copy: string | null;
  sites: Site[];
  budget_used: number;
  dropped: Record<string, number>;
  bridges: Record<string, boolean>;
  revision: string | null;
  faults: string[];
}

export interface Member {
  name: string;
  /** `HOST:PORT`, if it is known. */
  address: string | null;
  site: string;
  state: MemberState;
  report: Report | null;
  silent: string | null;
}

export interface Finding {
  critical: boolean;
  subject: string;
  text: string;
  advice: string;
  /** Its entry in the manual. */
  help: string;
}

export interface SeenLosses {
  seen_losses: number;
  missing: Missing[];
}

export interface Overview {
  node: string;
  cluster: string;
  summary: string;
  findings: Finding[];
  convergence: Convergence;
  nodes: Member[];
  differences: { setting: string; values: [string, string[]][] }[];
}

export type Sample = [
  at: number,
  received: number,
  delivered: number,
  dropped: number,
  lost: number,
  clients: number,
  waiting: number,
];

export interface ClusterEvent {
  number: number;
  at_ms: number;
  kind: string;
  node: string | null;
  text: string;
}

export interface Client {
  client: string;
  node: string;
  username: string | null;
  connected: boolean;
  address: string | null;
  listener: string | null;
  protocol: string | null;
  keep_alive_secs: number | null;
  connected_ms: number | null;
  disconnected_ms: number | null;
  session_expiry_secs: number;
  subscriptions: number;
  inflight: number;
  queued: number;
  copy: string | null;
}

export interface Search {
  clients: Client[];
  more: boolean;
  away: [string, string][];
  missing: Missing[];
}

export interface Incident {
  at_ms: number;
  node: string;
  kind: "disconnected" | "refused" | "denied";
  reason: string;
}

export interface Diagnosis {
  client: Client | null;
  away: string | null;
  subscriptions: { filter: string; qos: number; denied: string | null; doubt: string | null }[];
  topic_denied: string | null;
  oldest_ms: number;
  incidents: Incident[];
  denied_publishes: { at_ms: number; client: string; topic: string; reason: string }[];
  missing: Missing[];
}

export interface Message {
  topic: string;
  qos: number;
  payload_size: number;
  payload: string;
  sparkplug?: string;
  age_ms: number | null;
}

export interface Retained {
  messages: Message[];
  total: number;
}

export interface Records {
  /** The oldest first. */
  messages: (Omit<Message, "age_ms"> & { at_us: number; client: string })[];
  next: string | null;
  gaps: { until_us: number; lost: boolean; possible: boolean }[];
  missing: Missing[];
}

export interface TraceEvent {
  node: string;
  number: number;
  at_ms: number;
  event: string;
  client?: string;
  packet?: string;
  topic?: string;
  qos?: number;
  retain?: boolean;
  payload?: string;
  payload_size?: number;
  reasons?: string[];
  filters?: string[];
  details?: Record<string, string>;
}

export interface Route {
  filter: string;
  nodes: string[];
}

export interface Match {
  matches: Route[];
  away?: Route[];
  queues?: { name: string; filter: string }[];
  histories?: { name: string; filter: string }[];
  rules?: { name: string; filter: string; to: string[] }[];
}

export interface Sink {
  name: string;
  kind: string | null;
  failing: string[];
  written: number;
  skipped?: number;
  waiting: number;
  oldest_ms: number;
  dead_letters: number;
  last_error: { at_ms: number; text: string } | null;
}

export interface Sinks {
  sinks: Sink[];
  rules: { name: string; to: string[]; matched: number; rows: number; failed: number }[];
  missing: Missing[];
}

/** A table of the configuration. */
export type Table = Record<string, unknown>;
export type Rule = { name: string; sql: string; to: string[] };

export interface Tables {
  rules: Rule[];
  sinks: Table[];
  own_rules: Rule[];
}

export interface Edit {
  list: "rule" | "sink";
  from: Table | null;
  to?: Table;
}

export interface Revision {
  id: string;
  at_ms: number;
  by: string;
  operator: string;
  changes: string;
  restores: string | null;
  node: string;
  text: string;
}

export interface Config {
  revision: Revision | null;
  lost: Revision[];
  overridden: string[];
}

export interface Applied {
  revision: string | null;
  difference: string;
  removes: string[];
  deletes: string[];
  warnings: string[];
  missing: Missing[];
}

export type Right = "may_inspect" | "may_see_payloads" | "may_publish" | "may_change";

export interface Rights {
  may_change: boolean;
  reason: string | null;
  may_inspect: boolean;
  may_see_payloads: boolean;
  may_publish: boolean;
  operator: string;
  role: string | null;
  has_login: boolean;
  has_token: boolean;
}

export interface Edge {
  name: string;
  grant: string;
  state: "new" | "connected" | "away";
  since_ms: number | null;
  node: string | null;
  version: string | null;
  waiting_down: number;
  waiting_up: number | null;
  fault: string | null;
}

export interface Edges {
  edges: Edge[];
  missing: Missing[];
}

export interface Queue {
  name: string;
  filter: string;
  declared: boolean;
  workers: number;
  waiting: number;
  oldest_ms: number;
  in_flight: number;
  dead_letters: number;
  stuck_ms: number | null;
  stuck_worker: string | null;
}

export interface Queues {
  queues: Queue[];
  missing: Missing[];
}

export interface QueueActed {
  count: number;
  jobs?: (Message & { deliveries: number; reason: string | null })[];
  missing: Missing[];
}
