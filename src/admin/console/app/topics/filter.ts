// Topic filters. This module is pure.

/** Returns the levels of a filter, without the prefix of a shared or an exclusive subscription. */
const levels = (filter: string): string[] => filter.replace(/^\$(share\/[^/]+|queue|exclusive)\//, "").split("/");

export const isSystem = (filter: string): boolean => levels(filter)[0] === "$SYS";
export const hasText = (topic: string, text: string): boolean => topic.toLowerCase().includes(text.toLowerCase());

export function matches(filter: string, topic: string): boolean {
  const [wanted, given] = [levels(filter), topic.split("/")];
  if (topic.startsWith("$") && /^[+#]/.test(wanted[0] ?? "")) return false;
  const end = wanted.indexOf("#");
  const fixed = end < 0 ? wanted : wanted.slice(0, end);
  return (
    (end < 0 ? given.length === fixed.length : given.length >= fixed.length) &&
    fixed.every((level, at) => level === "+" || level === given[at])
  );
}

/** Returns the topic that a filter misses most narrowly, if any is near. */
export function nearest(filter: string, topics: string[]): string | undefined {
  const miss = (topic: string): number => {
    const given = topic.split("/");
    const filled = levels(filter).map((level, at) =>
      level === "#" ? given.slice(at).join("/") : level === "+" ? (given[at] ?? "") : level,
    );
    return distance(filled.join("/").toLowerCase().slice(0, 100), topic.toLowerCase().slice(0, 100));
  };
  const [best] = topics.map((topic) => ({ topic, edits: miss(topic) })).sort((one, other) => one.edits - other.edits);
  return best && best.edits <= Math.max(2, filter.length / 2) ? best.topic : undefined;
}

/** Returns the number of characters to add, remove or change in one text to get the other. */
function distance(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (let line = 0; line < one.length; line++) {
    const next = [line + 1];
    for (let at = 0; at < other.length; at++) {
      next.push(
        Math.min((row[at] ?? 0) + Number(one[line] !== other[at]), (row[at + 1] ?? 0) + 1, (next[at] ?? 0) + 1),
      );
    }
    row = next;
  }
  return row.at(-1) ?? 0;
}
