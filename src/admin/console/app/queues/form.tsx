// Appends a table [[queue]] to the cluster's configuration.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Config } from "../answers";
import { usePolled } from "../hooks";
import { Field, Note, Problem } from "../parts";
import { Change } from "../settings/change";

/** Each key with its label and its hint. */
const KEYS: [string, string, string][] = [
  ["name", "Name", "billing"],
  ["filter", "Topic filter", "shops/+/sales/#"],
  ["prefetch", "Prefetch", "adapts to each worker"],
  ["max_deliveries", "Most deliveries", "20"],
  ["ack_wait", "Time for a job", "no limit; such as 5m"],
  ["max_age", "Longest wait", "7d"],
  ["max_bytes", "Most bytes on a node", "half of the budget; such as 1GiB"],
];
const COUNTS = ["prefetch", "max_deliveries"];

export function QueueForm({ applied }: { applied: () => void }): JSX.Element {
  const { data, error, refresh } = usePolled<Config>("config", 5000);
  const [typed, setTyped] = useState<Record<string, string>>({});
  const lines = KEYS.flatMap(([key]) => {
    const value = typed[key]?.trim();
    // A string of JSON is one of TOML, too.
    return value ? [`${key} = ${COUNTS.includes(key) && /^\d+$/.test(value) ? value : JSON.stringify(value)}`] : [];
  });
  const before = data?.revision?.text.trimEnd();
  const text = `${before ? `${before}\n\n` : ""}[[queue]]\n${lines.join("\n")}\n`;
  return (
    <>
      <Problem text={error?.message} />
      <div class="form">
        {KEYS.map(([key, label, hint]) => (
          <Field
            key={key}
            label={label}
            hint={hint}
            value={typed[key] ?? ""}
            set={(value) => setTyped((all) => ({ ...all, [key]: value }))}
          />
        ))}
      </div>
      <Note>
        Workers subscribe to $jobs/{typed.name || "NAME"}/# with QoS 1. Change or remove a queue under Config.
      </Note>
      <Change
        to="config"
        body={{ text, base: data?.revision?.id ?? "" }}
        disabled={!data || !typed.name || !typed.filter}
        applied={() => {
          setTyped({});
          refresh();
          applied();
        }}
      />
    </>
  );
}
