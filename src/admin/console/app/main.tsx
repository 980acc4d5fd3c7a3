// The frame of the console: the way to its pages, and the sentence that says whether all is well.

import { type JSX, render } from "preact";
import { useContext, useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Finding, Missing, Overview, Rights, SeenLosses } from "./answers";
import { call, type Refusal } from "./api";
import { ClientPage } from "./clients/client";
import { SearchPage } from "./clients/search";
import { NodePage } from "./cluster/node";
import { ClusterPage } from "./cluster/page";
import { EdgesPage } from "./edges/page";
import { noteMembers, shortName } from "./format";
import { HelpPage } from "./help";
import { link, useIsOlderThan, useRepeated, useRoute } from "./hooks";
import { advance, type Live, LiveContext } from "./live";
import { Action, Verdict } from "./parts";
import { QueuesPage } from "./queues/page";
import { RulesPage } from "./rules/page";
import { AccessPage } from "./settings/access";
import { ConfigPage } from "./settings/config";
import { caller, LoginPage } from "./team/login";
import { TeamPage } from "./team/page";
import { TopicsPage } from "./topics/page";

/** Each page of the menu with its title and the path of its icon. */
const MENU: [string, string, string][] = [
  [
    "",
    "Cluster",
    "M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8",
  ],
  ["clients", "Clients", "M7 7h10v10H7zM10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],
  ["topics", "Topics", "M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],
  ["rules", "Rules", "M4 5h16l-6 7v7l-4-2v-5z"],
  ["queues", "Queues", "M4 7v10M8 7v10M12 7v10M15 12h6M18 9l3 3-3 3"],
  ["edges", "Edges", "M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],
  ["access", "Access", "M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],
  ["config", "Config", "M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"],
  ["team", "Team", "M9 5a3 3 0 100 6 3 3 0 000-6M3 20a6 6 0 0112 0M16 5a3 3 0 010 6M18 15a6 6 0 013 5"],
];
/** The page that deals with a subject of findings. */
const PAGE_OF: Record<string, string> = {
  sinks: "rules",
  config: "config",
  bridges: "config",
  edges: "edges",
  queues: "queues",
};

/** The age from which an overview no longer counts as the present. A request to a lost node may take far longer to fail. */
const OVERVIEW_AGE_MAX_MS = 5000;

function Console(): JSX.Element {
  const [page, subject] = useRoute();
  const last = useRef<Live>(undefined);
  const main = useRef<HTMLElement>(null);
  const isRefused = useRef(false);
  const { data, error, refresh } = useRepeated(
    "overview",
    // Each refusal is an entry of the audit log.
    () => (isRefused.current ? 600_000 : 1000),
    async () => {
      const rights = await call<Rights>("GET", "rights").catch((refusal: Refusal) => {
        isRefused.current = refusal.status === 401 || refusal.status === 403;
        throw refusal;
      });
      isRefused.current = false;
      last.current = advance(last.current, await call<Overview>("GET", "overview?wait_ms=100"));
      noteMembers(last.current.overview.nodes);
      return { ...last.current, rights };
    },
  );
  const isOld = useIsOlderThan(OVERVIEW_AGE_MAX_MS, data);
  const live = useMemo(() => data && { ...data, isCurrent: !error && !isOld }, [data, error, isOld]);
  const rights = data?.rights;
  const [hadLogin, setHadLogin] = useState(false);
  useEffect(() => {
    if (rights?.has_login) setHadLogin(true);
  }, [rights]);
  const hasEnded = hadLogin && (rights ? !rights.has_login : error?.status === 401);
  useEffect(() => {
    // A guest may go on to another page.
    if (hasEnded) setHadLogin(false);
    if (live) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page, page === "topics" ? "" : subject]);
  useEffect(() => {
    document.title = `${error || live?.overview.findings.length ? "⚠ " : ""}${live?.overview.cluster ?? ""} · RumorMQ`;
  }, [live, error]);
  const asksForLogin = page === "token" || error?.status === 401 || hasEnded;
  return (
    <>
      <nav aria-label="Pages">
        <a class="brand" href="#/">
          RumorMQ{live && <small>seen from {shortName(live.overview.node)}</small>}
        </a>
        {MENU.map(([name, title, icon]) => (
          <a key={name} href={link(name)} aria-current={name === (page === "nodes" ? "" : page) ? "page" : undefined}>
            <svg viewBox="0 0 24 24" aria-hidden="true">
              <path d={icon} />
            </svg>
            {title}
          </a>
        ))}
        {rights && (
          <a class="rights" href={link("token")}>
            {caller(rights)}
          </a>
        )}
      </nav>
      <main ref={main} tabIndex={-1}>
        <LiveContext.Provider value={live ?? null}>
          <Banner error={error} isWhole={page === ""} />
        </LiveContext.Provider>
        {asksForLogin && (
          <div class="page">
            <LoginPage
              rights={rights}
              error={error}
              hasEnded={hasEnded}
              changed={() => {
                setHadLogin(false);
                refresh();
              }}
            />
          </div>
        )}
        {!asksForLogin && live && (
          <LiveContext.Provider value={live}>
            <div class={live.isCurrent ? "page" : "page stale"}>
              <Page page={page} subject={subject} />
            </div>
          </LiveContext.Provider>
        )}
      </main>
    </>
  );
}

function Page({ page, subject }: { page: string; subject: string }): JSX.Element {
  switch (page) {
    case "nodes":
      return <NodePage key={subject} name={subject} />;
    case "clients":
      return subject ? <ClientPage key={subject} id={subject} /> : <SearchPage />;
    case "topics":
      return <TopicsPage topic={subject} />;
    case "rules":
      return <RulesPage />;
    case "queues":
      return <QueuesPage name={subject} />;
    case "edges":
      return <EdgesPage />;
    case "access":
      return <AccessPage />;
    case "team":
      return <TeamPage />;
    case "help":
      return <HelpPage anchor={subject} />;
    case "config":
      return <ConfigPage />;
    default:
      return <ClusterPage />;
  }
}

function Banner({ error, isWhole }: { error?: Refusal; isWhole: boolean }): JSX.Element {
  const { overview, rights, isCurrent } = useContext(LiveContext) ?? {};
  // The button disappears with its finding, so the banner keeps the nodes that it missed.
  const [missed, setMissed] = useState<Missing[]>([]);
  const loss = overview?.findings.find((it) => it.help.endsWith("#a-loss-is-reported"));
  const clearLosses = async (): Promise<void> =>
    setMissed((await call<SeenLosses>("DELETE", "backlogs/losses?scope=cluster")).missing);
  const [worst, ...others] = isCurrent ? (overview?.findings ?? []) : [];
  const isWell = isCurrent && !worst && overview?.nodes.every((node) => node.report);
  const tone = worst?.critical || error?.status === 0 ? "bad" : worst ? "warn" : isWell ? "good" : "plain";
  const sentence =
    error?.status === 401
      ? "Log in to see this cluster."
      : (error?.message ?? (isCurrent ? overview?.summary : "Asking the node…"));
  const advice = (finding: Finding): JSX.Element => (
    <>
      {finding.advice.split("`").map((part, at) => (at % 2 ? <code>{part}</code> : part))}{" "}
      {finding.help && <a href={link("help", finding.help.split("#")[1])}>Help</a>}{" "}
      {PAGE_OF[finding.subject] && <a href={link(PAGE_OF[finding.subject] ?? "")}>Look into it</a>}
      {finding === loss && rights?.may_change && <Action run={clearLosses}>Clear on all nodes</Action>}
    </>
  );
  return (
    <header class={`banner ${tone} ${isWhole ? "" : "small"}`}>
      <h1 aria-live="polite">{sentence}</h1>
      {error?.status === 0 && <p>The data below is from before. Check the node, or open the console of another one.</p>}
      {worst && isWhole && <div>{advice(worst)}</div>}
      {missed.length > 0 && overview && isWhole && (
        <div role="alert">
          {missed.map(({ node, reason }) => (
            <p key={node}>{`The loss report was not cleared on ${shortName(node)}: ${reason}`}</p>
          ))}
          <button type="button" onClick={() => setMissed([])}>
            Dismiss
          </button>
        </div>
      )}
      {others.length > 0 && isWhole && (
        <details>
          <summary>{others.length} more</summary>
          <ul class="verdicts">
            {others.map((it) => (
              <Verdict tone={it.critical ? "bad" : "warn"} text={it.text}>
                {advice(it)}
              </Verdict>
            ))}
          </ul>
        </details>
      )}
    </header>
  );
}

render(<Console />, document.getElementById("console") ?? document.body);
