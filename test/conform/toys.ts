/**
 * A toy request-response protocol, its implementation, and helpers that inject bugs into
 * implementations.
 */
import { isDeepStrictEqual } from "node:util";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../impl/adapter.ts";
import {
  add,
  become,
  empty,
  NodeId,
  Schema as S,
  vocabulary,
  type Context,
  type Model,
} from "../../models/language/protocol.ts";
import { conform, type ConformOptions, type Difference } from "../../checks/index.ts";
import type { AsyncAdapter } from "../../checks/sim.ts";

const asking = vocabulary({
  parameters: S.Struct({}),
  roles: {
    asker: {
      state: S.Struct({
        phase: S.Literal("idle", "asking", "done", "gave-up"),
        got: S.ReadonlySet(NodeId),
      }),
      durable: ["phase"],
      receives: { Answer: { note: S.Literal("well", "ill") } },
      timers: { GiveUp: {} },
      requests: { Begin: {} },
    },
    answerer: { state: S.Struct({ answered: S.Boolean }), receives: { Ask: {} } },
  },
});

/**
 * Toy model: one node sends a request to all others, and waits until all have responded or it times
 * out.
 */
export const questions = (answerers: number, crashes = 0, restarts = 0): Model => {
  const { model, rules, to } = asking;
  return model({
    name: "questions",
    source: "a conversation",
    population: () => ({ asker: 1, answerer: answerers }),
    initial: {
      asker: () => [become({ phase: "idle", got: empty })],
      answerer: () => [become({ answered: false })],
    },
    rules: {
      asker: rules.asker({
        Begin: (node, _, { nodes }) =>
          node.phase === "idle"
            ? become({ ...node, phase: "asking" }, to(nodes.answerer, "Ask"))
            : null,
        Answer: (node, { from }, { nodes }) => {
          if (node.phase !== "asking") return null;
          const got = add(node.got, from);
          return become({ phase: got.size === nodes.answerer.length ? "done" : "asking", got });
        },
        GiveUp: (node) => (node.phase === "asking" ? become({ ...node, phase: "gave-up" }) : null),
      }),
      answerer: rules.answerer({
        Ask: (node, { from }) =>
          node.answered ? null : become({ answered: true }, to(from, "Answer", { note: "well" })),
      }),
    },
    properties: {},
    scenarios: { only: { parameters: {}, faults: { crash: crashes, restart: restarts } } },
    bugs: {},
  });
};

/**
 * An implementation structured differently from its model: it tracks missing responses, and logs
 * its phase.
 */
const asker: StartNode = (context) => runAsker(context, ["idle"]);

/** Starts the requesting node. @param written the log recovered from disk. */
const runAsker = (context: Context, written: readonly string[]): RunningNode => {
  const { nodes, self } = context;
  const missing = new Set(nodes["answerer"]);
  const log = [...written];
  const isAsking = (): boolean => log.at(-1) === "asking";
  const take = ({ tag, from }: NodeEvent) => {
    if (tag === "Begin" && log.length === 1) {
      log.push("asking");
      return [{ to: [...missing].toReversed(), tag: "Ask", payload: {} }];
    }
    if (tag === "GiveUp" && isAsking()) log.push("gave-up");
    if (tag === "Answer" && isAsking() && missing.delete(from!) && missing.size === 0)
      log.push("done");
    return [];
  };
  return {
    take,
    state: () => ({
      phase: log.at(-1),
      got: new Set(nodes["answerer"]!.filter((id) => id !== self && !missing.has(id))),
    }),
    restarted: () => runAsker(context, log),
  };
};

const answerer: StartNode = () => {
  let answered = false;
  return {
    take: ({ from }) => {
      if (answered) return [];
      answered = true;
      return [{ to: [from!], tag: "Answer", payload: { note: "well" } }];
    },
    state: () => ({ answered }),
  };
};

export const askers: Adapter = { roles: { asker, answerer } };

interface Note {
  readonly from: NodeEvent["from"];
  readonly note: unknown;
  readonly round: number;
}

/**
 * Implements a toy model: senders send one number each, and a receiver records the events for which
 * `takes` is true.
 */
export const meeting = (
  notes: readonly number[],
  takes: (event: NodeEvent, heard: readonly Note[]) => boolean,
): Adapter => ({
  roles: {
    speaker: ({ nodes, self }) => {
      let spoken = false;
      return {
        take: () => {
          if (spoken) return [];
          spoken = true;
          const note = notes[nodes["speaker"]!.indexOf(self)];
          return [{ to: nodes["listener"]!, tag: "Note", payload: { note } }];
        },
        state: () => ({ spoken }),
      };
    },
    listener: () => {
      const heard: Note[] = [];
      return {
        take: (event) => {
          const { kind, from, round, fields } = event;
          const note = { from, note: fields["note"], round };
          const isNew = !heard.some((old) => isDeepStrictEqual(old, note));
          if (kind === "message" && isNew && takes(event, heard)) heard.push(note);
          return [];
        },
        state: () => ({ heard }),
      };
    },
  },
});

type BuggyHandler = (good: RunningNode, event: NodeEvent, eventCount: number) => unknown;

/**
 * Injects a bug: replaces one role's event handler by `take`, which also receives the number of
 * earlier events.
 */
export const withBug = (
  adapter: Adapter,
  role: string,
  take: BuggyHandler,
  more: (good: RunningNode) => Partial<Record<keyof RunningNode, unknown>> = () => ({}),
): Adapter => {
  const start: StartNode = (context, initial) => {
    const good = (adapter.roles[role] as StartNode)(context, initial);
    let eventCount = 0;
    const spoilt = {
      ...good,
      take: (event: NodeEvent) => take(good, event, eventCount++),
      ...more(good),
    };
    // The cast lets tests return what the types forbid.
    return spoilt as RunningNode;
  };
  return { roles: { ...adapter.roles, [role]: start } };
};

/**
 * Runs a conformance test and returns where implementation and model differ, with each step of the
 * path as `node action tag`; null if they agree.
 */
export const differenceIn = async (
  model: Model,
  adapter: Adapter | AsyncAdapter,
  options: ConformOptions = {},
): Promise<(Omit<Difference, "path"> & { readonly path: readonly string[] }) | null> => {
  const { difference } = await conform(model, adapter, options);
  if (difference === null) return null;
  const path = difference.path.map(({ node, action, message }) =>
    [node, action, message?.tag].filter((word) => word !== undefined).join(" "),
  );
  return { ...difference, path };
};
