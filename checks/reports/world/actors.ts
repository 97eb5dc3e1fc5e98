/** Decides on whose behalf each step of a simulator trace runs: a request, connection or host. */
import { withoutConnection, WORK_LABELS } from "../../results/session-labels.ts";
import type { WorldStep } from "../../results/world-report.ts";

export interface Actor {
  /** Identifies the actor, and heads its column. */
  readonly title: string;
  /** The host that runs the actor's code. */
  readonly host: string;
}

/** What a step does on a connection to a real server. */
export interface SessionPart {
  /** The server and the number of the connection, as in `postgres #2`. */
  readonly connection: string;
  readonly client: string;
  readonly kind: "statement" | "work" | "reply";
  readonly text: string;
}

export const connectionName = (server: string | null, connection: number): string =>
  `${server} #${connection}`;

/** The label of a step's message or work, without the number of its connection. */
export const bareLabelOf = ({ session, message }: WorldStep): string =>
  withoutConnection(session?.connection, message?.tag ?? "");

export const sessionPartsOf = (steps: readonly WorldStep[]): readonly (SessionPart | null)[] => {
  const clients = new Map<string, string>();

  const parts = steps.map((step): SessionPart | null => {
    const { session, node, from } = step;
    if (session === undefined) return null;

    const { kind } = session;
    const connection = connectionName(kind === "reply" ? from : node, session.connection);
    if (kind === "statement") clients.set(connection, from!);
    const client = clients.get(connection);
    return client === undefined ? null : { connection, client, kind, text: bareLabelOf(step) };
  });

  // A write may hold several statements. The server runs the first on arrival, and each of the
  // others in a step of its own, so the arrival must not show them too early.
  for (const [at, { statement = 0, session }] of [...steps.entries()].toReversed()) {
    const [arrival, work] = [parts[statement - 1], parts[at]];
    if (!arrival || !work || session?.outcome !== "runs-next") continue;
    const end = arrival.text.lastIndexOf(`; ${work.text.slice(WORK_LABELS["runs-next"].length)}`);
    if (end < 0) continue;
    parts[statement - 1] = { ...arrival, text: arrival.text.slice(0, end) };
    parts[at] = { ...work, text: arrival.text.slice(end + "; ".length) };
  }
  return parts;
};

/**
 * The hosts that only answer, and neither print nor use a disk, such as remote objects. Calls to
 * them go in the callers' columns.
 */
export const respondersOf = (steps: readonly WorldStep[]): ReadonlySet<string | null> => {
  const responders = new Set(steps.flatMap(({ node, sends }) => (sends.length > 0 ? [node] : [])));
  for (const { event, node, from, sends, notes } of steps)
    if (
      event === "disk" ||
      notes.length > 0 ||
      (event !== "crash" && sends.some(({ to }) => to !== from))
    )
      responders.delete(node);
  return responders;
};

/** In a world with a real server: each step's request, or else its connection, or else null. */
export const sessionActors = (
  steps: readonly WorldStep[],
  parts: readonly (SessionPart | null)[],
): readonly (Actor | null)[] => {
  // A request that runs no known statement, such as a call to a payment provider, gets no column.
  const hosts = new Map(
    steps.flatMap(({ request }, at) =>
      request && parts[at] ? [[request.id, parts[at].client]] : [],
    ),
  );

  return steps.map(({ request }, at) => {
    const host = request && hosts.get(request.id);
    if (request && host) return { title: `request ${request.id}: ${request.text}`, host };
    return parts[at] ? connectionActor(parts[at].client, parts[at].connection) : null;
  });
};

export const connectionActor = (host: string, connection: string): Actor => ({
  title: `${host}'s connection ${connection}`,
  host,
});
