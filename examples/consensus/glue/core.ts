/**
 * Runs a core of `impl` on the transport and the storage of a consensus test. Cores keep no state
 * in their modules, so all nodes share one copy of the code, and a restart loads nothing.
 */
import type { ConsensusNode, NodeStorage } from "strategos/sim";
import type { Answer, Core, Event, Protocol, Timer, Types } from "../../../impl/core.ts";
import { Host } from "../../../impl/runtime/host.ts";
import { connections, datagrams } from "./transports.ts";

/** Cores number the nodes from 0, and the test names them from `n1`. */
export const numberOf = (id: string): number => Number(id.slice(1)) - 1;
export const idOf = (number: number): string => `n${number + 1}`;

/** A snapshot has two chunks, so that a fault can interrupt its transfer. */
export const chunksOf = (commands: readonly string[]): string[] =>
  [commands.slice(0, 1), commands.slice(1)].map((part) => JSON.stringify(part));
export const commandsIn = (chunks: readonly string[]): string[] =>
  chunks.flatMap((chunk) => JSON.parse(chunk));

/** @param spares the nodes that may join later. */
export function runCore<T extends Types, C extends Core<T>>(
  node: ConsensusNode,
  protocol: Pick<Protocol<T, C>, "links" | "start">,
  spares: readonly string[] = [],
) {
  const { records, append, compact } = openLog<T["record"]>(node.storage);
  const requests: ((answer: Answer<T["result"]>) => void)[] = [];
  let appliedIndex = 0;
  let view: object | undefined;

  const deliver = (event: Event<T["result"]>): void => {
    if (event.kind === "answer") return requests[event.id]!(event);
    appliedIndex = event.index;
    if (event.kind === "install") node.restore(commandsIn(event.chunks));
    else for (const command of event.commands) node.apply(String(command));
  };

  const self = numberOf(node.id);
  const boot = {
    self,
    peers: node.members.map(numberOf),
    incarnation: node.host.life + 1,
    records,
  };
  const host: Host<T, C> = new Host(protocol, boot, {
    now: () => performance.now(),
    schedule: (turn) => {
      view = undefined;
      void Promise.resolve().then(turn);
    },
    setTimer: namedTimers((name) => host.take({ kind: "timer", name })),
    send: (to, messages) => messages.forEach((message) => transport.send(idOf(to), message)),
    append,
    compact,
    deliver,
  });

  const link = (peer: string, up: boolean) => host.take({ kind: "link", peer: numberOf(peer), up });
  const transport = (protocol.links === "ordered" ? connections : datagrams)(node, {
    peers: [...node.members, ...spares].filter((id) => id !== node.id),
    link,
    receive: (from, message) => host.take({ kind: "message", from: numberOf(from), message }),
  });

  return {
    core: host.core,
    receive: transport.receive,
    link,
    /** The test asks after each step of any node, so the view is cached until the next input. */
    view: () => (view ??= host.core.view()) as ReturnType<C["view"]>,
    appliedIndex: () => appliedIndex,
    request: (request: T["request"]) =>
      new Promise<Answer<T["result"]>>((resolve) =>
        host.take({ kind: "request", id: requests.push(resolve) - 1, request }),
      ),
  };
}

/** A write-ahead log. Each append has its own key, and a checkpoint replaces those before it. */
function openLog<Entry>(storage: NodeStorage) {
  const checkpoint = storage.get<{ records: Entry[]; next: number }>("checkpoint");
  const records = checkpoint?.records ?? [];
  let next = checkpoint?.next ?? 0;
  for (let batch; (batch = storage.get<Entry[]>(`log ${next}`)); next++) records.push(...batch);

  return {
    records,
    append: (batch: readonly Entry[], synced: () => void) => {
      storage.set(`log ${next++}`, batch);
      synced();
    },
    compact: (all: readonly Entry[]) => storage.set("checkpoint", { records: all, next }),
  };
}

function namedTimers(fire: (name: string) => void) {
  const timers = new Map<string, NodeJS.Timeout>();
  return ({ name, after }: Timer): void => {
    clearTimeout(timers.get(name));
    if (after === null) return;

    const [min, max] = after;
    timers.set(name, setTimeout(fire, Math.round(min + Math.random() * (max - min)), name));
  };
}
