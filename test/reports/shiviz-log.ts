/**
 * Parses a log as ShiViz does: line 1 is the regular expression for events, line 2 the execution
 * delimiter, and the rest is the log. Rejects logs that ShiViz would refuse or draw incorrectly.
 */
export interface LogEvent {
  readonly event: string;
  readonly host: string;
  readonly clock: Readonly<Record<string, number>>;
}

/** The regular expression that ShiViz uses by default for a pasted log. */
export const DEFAULT_PARSER = String.raw`(?<event>.*)\n(?<host>\S*) (?<clock>{.*})`;

/** @throws Error if the ShiViz log is malformed or its vector clocks are inconsistent. */
export const readLog = (text: string): readonly LogEvent[] => {
  const [parser = "", delimiter, ...lines] = text.split("\n");
  if (delimiter !== "") throw new Error(`a delimiter: ${delimiter}`);
  const body = lines.join("\n");
  const events = parsed(parser, body);
  const again = events.map(({ event, host, line }) => `${event}\n${host} ${line}\n`).join("");
  if (again !== body) throw new Error("there are lines that belong to no event");
  expectClocks(events);
  return events.map(({ event, host, clock }) => ({ event, host, clock }));
};

/** Parses a whole text, header included, as ShiViz does when it is pasted. */
export const parsed = (
  parser: string,
  text: string,
): readonly (LogEvent & { readonly line: string })[] =>
  [...text.matchAll(new RegExp(parser, "gm"))].map(({ groups }) => {
    const { event = "", host = "", clock: line = "" } = groups ?? {};
    return { event, host, line, clock: JSON.parse(line) as LogEvent["clock"] };
  });

const expectClocks = (events: readonly LogEvent[]): void => {
  const known = new Map<string, LogEvent[]>();
  for (const event of events) {
    const { host, clock } = event;
    if (host === "" || host in {}) throw new Error(`a host that ShiViz cannot have: ${host}`);
    const own = [...(known.get(host) ?? []), event];
    if (clock[host] !== own.length)
      throw new Error(`${host} has a wrong clock at its event ${own.length}`);
    known.set(host, own);
  }
  for (const { host, clock } of events)
    for (const [other, count] of Object.entries(clock)) {
      if (!Number.isInteger(count) || count < 1) throw new Error(`no count: ${count}`);
      const own = other === host ? count - 1 : count;
      const heard = own === 0 ? {} : known.get(other)?.[own - 1]?.clock;
      if (heard === undefined) throw new Error(`${other} has no event ${count}`);
      if (!isWithin(heard, clock))
        throw new Error(`${host} has a clock that does not include that of ${other}`);
      if (other !== host && isWithin(clock, heard))
        throw new Error(`${host} and ${other} form a causal cycle`);
    }
};

/** Whether the event with clock `a` happened before the one with clock `b`, or is the same. */
export const isWithin = (a: LogEvent["clock"], b: LogEvent["clock"]): boolean =>
  Object.entries(a).every(([host, count]) => count <= (b[host] ?? 0));
