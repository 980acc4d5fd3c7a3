// The tree of topics, with the last value of each.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { counted, number, shortened } from "../format";
import { link } from "../hooks";
import type { KnownTopic } from "./known";

/** The number of branches that are shown below one level, and that each click adds. */
const BRANCHES = 100;

type Entry = [topic: string, known: KnownTopic];

interface TreeProps {
  entries: Entry[];
  /** The beginning that all their topics have. */
  prefix: string;
  chosen: string;
  /** Whether branches are open until they are closed. */
  isOpen: boolean;
}

export function Tree({ entries, prefix, chosen, isOpen }: TreeProps): JSX.Element {
  const [shown, setShown] = useState(BRANCHES);
  const levels = [...Map.groupBy(entries, ([topic]) => topic.slice(prefix.length).split("/", 1)[0] ?? "")];
  levels.sort(([one], [other]) => (one < other ? -1 : 1));
  return (
    <ul class="tree">
      {levels.slice(0, shown).map(([level, entries]) => (
        <Branch key={level} level={level} {...{ entries, prefix, chosen, isOpen }} />
      ))}
      {levels.length > shown && (
        <li>
          <button type="button" onClick={() => setShown(shown + BRANCHES)}>
            <small>and {number(levels.length - shown)} more</small>
          </button>
        </li>
      )}
    </ul>
  );
}

function Branch({ level, entries, prefix, chosen, isOpen }: TreeProps & { level: string }): JSX.Element {
  // A branch with a single topic is one line.
  const topic = (entries.length === 1 && entries[0]?.[0]) || prefix + level;
  const [wish, setWish] = useState<boolean>();
  const shows = wish ?? ((isOpen && prefix.length < 200) || chosen.startsWith(`${topic}/`));
  const own = entries.find(([name]) => name === topic)?.[1];
  const below = entries.filter(([name]) => name !== topic);
  const name = <b>{topic.slice(prefix.length) || "(empty)"}</b>;
  return (
    <li>
      {own && (
        <a href={link("topics", topic)} aria-current={topic === chosen}>
          {name}
          <code key={own.count} class={own.count > 0 ? "fresh" : undefined}>
            {shortened(own.payload?.text ?? "", 120)}
          </code>
          {own.isRetained ? <small>retained</small> : own.isRecorded && <small>recorded</small>}
        </a>
      )}
      {below.length > 0 && (
        <button type="button" aria-expanded={shows} onClick={() => setWish(!shows)}>
          {name}
          <small>{counted(below.length, "topic")}</small>
        </button>
      )}
      {below.length > 0 && shows && <Tree entries={below} prefix={`${topic}/`} chosen={chosen} isOpen={isOpen} />}
    </li>
  );
}
