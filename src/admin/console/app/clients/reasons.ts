// Finds the reasons why a client gets no messages. This module is pure.

import type { Diagnosis, Overview } from "../answers";
import { ago, counted, duration, shortName, someNames } from "../format";
import { isAway } from "../live";
import type { Tone } from "../parts";
import { matches, nearest } from "../topics/filter";

export interface Reason {
  tone: Tone;
  text: string;
  advice: string;
}

/** The age from which a client counts as behind. */
const BEHIND_MS = 3000;
/** The beginning of a subscription to a queue or a history. */
const STORED = /^\$(jobs|replay|history|stream)\//;

/** `topic` is one that it should get, or empty. `used` has the topics in use once they are known, or a part of them. */
export function reasons(
  diagnosis: Diagnosis,
  overview: Overview,
  topic: string,
  used: string[] | undefined,
  isPart: boolean,
): Reason[] {
  const { client, away, subscriptions, incidents } = diagnosis;
  const last = incidents.find((incident) => incident.kind !== "denied");
  const lately = last ? `It was ${last.kind} ${ago(last.at_ms)}: ${last.reason}.` : "";
  if (!client && away) {
    return [
      {
        tone: "bad",
        text: "Its node is unreachable.",
        advice: `Its session is on ${shortName(away)}, which is unreachable from here. Messages with QoS 1 and 2 wait for it.`,
      },
    ];
  }
  if (!client)
    return [
      {
        tone: "bad",
        text: "It has no session.",
        advice: lately || "No node that answers has seen it lately: check its identifier and its network.",
      },
    ];

  const found: Reason[] = [];
  const add = (tone: Tone, text: string, advice: string): number => found.push({ tone, text, advice });
  const waiting = counted(client.queued + client.inflight, "message");
  if (!client.connected) add("warn", "It is not connected.", `${lately} Its session keeps ${waiting}.`);
  else if (diagnosis.oldest_ms > BEHIND_MS)
    add(
      "warn",
      "It is far behind.",
      `It has not acknowledged ${waiting}, the oldest for ${duration(diagnosis.oldest_ms)}. It reads too slowly, or hangs.`,
    );

  const refused = incidents.find(
    (it) =>
      it.kind === "denied" &&
      it.at_ms >= (client.connected_ms ?? 0) - 1000 &&
      !subscriptions.some(({ filter }) => it.reason.startsWith(`${filter}: `)),
  );
  if (refused)
    add(
      "bad",
      STORED.test(refused.reason) ? "A subscription was refused." : "The access rules have denied a subscription.",
      `${refused.reason}.`,
    );
  else if (subscriptions.length === 0)
    add("warn", "It has no subscription.", "It has to subscribe, and to do so again after each clean start.");
  if (diagnosis.topic_denied)
    add("bad", `The access rules deny it ${topic}.`, `The reason: ${diagnosis.topic_denied}.`);
  for (const { filter, denied } of topic ? [] : subscriptions.filter((it) => it.denied).slice(0, 3)) {
    add(
      "bad",
      `The access rules deny it ${/[+#]/.test(filter) ? "all or a part of " : ""}${filter}.`,
      `The reason: ${denied}.`,
    );
  }

  for (const { filter, doubt } of subscriptions.filter((it) => it.doubt).slice(0, 3))
    add("warn", `Its filter ${filter} may be a mistake.`, `The reason: ${doubt?.replaceAll("`", "")}.`);
  for (const denied of diagnosis.denied_publishes.slice(0, 3))
    add(
      "bad",
      `The sender ${denied.client} may not publish to ${denied.topic}.`,
      `It has last tried ${ago(denied.at_ms)}, and ${denied.reason}.`,
    );

  const gone = overview.nodes.filter(isAway).map((node) => node.name);
  if (gone.length > 0)
    add(
      "warn",
      "Some publishers may be on unreachable nodes.",
      `Messages from ${someNames(gone)} arrive when the partition ends.`,
    );

  const wanted = topic ? [topic] : used;
  const isComplete = subscriptions.length > 0 && subscriptions.length === client.subscriptions;
  const idle = subscriptions.filter(
    ({ filter, doubt }) => !doubt && !STORED.test(filter) && wanted?.every((one) => !matches(filter, one)),
  );
  if (topic && isComplete && idle.length === subscriptions.length)
    add("bad", `None of its filters matches ${topic}.`, "Letter case and each slash count.");
  const doubtful = topic ? [] : idle.filter((it) => !it.denied && !it.filter.startsWith("$SYS"));
  if (isPart && doubtful.length > 0)
    add(
      "plain",
      "There are too many topics to compare its filters with all.",
      "Type the topic that it is waiting for.",
    );
  for (const { filter } of isPart ? [] : doubtful.slice(0, 3)) {
    const near = nearest(filter, used ?? []);
    // Its topics may be in use beyond a cut.
    if (
      client.queued + client.inflight === 0 &&
      (near || (idle.length === subscriptions.length && gone.length === 0))
    ) {
      add(
        "warn",
        `Its filter ${filter} matches no topic in use.`,
        near
          ? `The nearest one is ${near}. Letter case and each slash count.`
          : "Nothing that it matches is retained, or was published while this page looked.",
      );
    }
  }
  if (found.length === 0 && !wanted)
    add("plain", "It is connected and keeps up.", "Its filters are being compared with the topics in use…");
  if (found.length === 0)
    add(
      "good",
      "Nothing is in its way.",
      `It is connected, keeps up, and may read ${topic || "what its filters match"}. No such publish was denied in the last ten minutes.`,
    );
  return found;
}
