/** Random clients of a store. They only copy and compare versions, and most write forever. */
import {
  always,
  alwaysPossible,
  alwaysStep,
  become,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  int,
  type Model,
  type NodeId,
  oneOf,
  Schema as S,
  StoreVersion,
  vocabulary,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";

const EVENTS = ["Written", "Found", "Conflict", "Missing", "Deleted", "Failed", "Echo"] as const;
const REQUESTS = ["write", "write", "swap", "read", "delete", "echo"] as const;
const PHASES = [0, 1, 2];

/** What a client does after an event: it enters a phase, and sends one request. */
interface Reaction {
  readonly phase: number;
  readonly request: (typeof REQUESTS)[number];
  readonly keepsVersion: boolean;
}

export interface StoreSpec {
  readonly clients: number;
  /** For each event, the two reactions among which a client chooses. */
  readonly reactions: Readonly<Record<string, readonly [Reaction, Reaction | null]>>;
  /** The phase that each property is about. */
  readonly goals: readonly number[];
  /** Few models have an `alwaysPossible` property, since its replay is slow. */
  readonly asksIfPossible: boolean;
  readonly scenario: object;
}

export const randomStoreSpec = (prng: Prng): StoreSpec => {
  const reaction = (): Reaction => ({
    phase: prng.pick(PHASES),
    request: prng.pick(REQUESTS),
    keepsVersion: prng.chance(0.6),
  });
  const clients = prng.pick([1, 1, 2]);
  return {
    clients,
    reactions: Object.fromEntries(
      EVENTS.map((event) => [event, [reaction(), prng.chance(0.4) ? reaction() : null]]),
    ),
    goals: Array.from({ length: 4 }, () => prng.pick([1, 2])),
    asksIfPossible: prng.chance(0.1),
    scenario: prng.pick([
      {},
      clients > 1 ? { symmetric: true } : {},
      { faults: { lostReply: 1 } },
      { stronglyFair: ["Echo", "Echo:second", "Written:second"] },
    ]),
  };
};

const Client = S.Struct({ phase: int(0, 2), held: StoreVersion });
const { model, observe, stores, to } = vocabulary({
  parameters: S.Struct({}),
  stores: { store: { key: S.Literal("k"), value: S.Literal(1) } },
  roles: { client: { state: Client, receives: { Echo: { version: StoreVersion } } } },
});
const { store } = stores;
const phases = observe({ client: ({ phase }) => phase });

export const storeModelOf = ({
  clients,
  reactions,
  goals,
  asksIfPossible,
  scenario,
}: StoreSpec): Model => {
  const ruleOf =
    (event: string) =>
    (
      node: typeof Client.Type,
      { version = node.held }: { readonly from: NodeId; readonly version?: number },
      { self }: { readonly self: NodeId },
    ) => {
      const react = ({ phase, request, keepsVersion }: Reaction) => {
        const send = {
          write: () => store.write("k", 1),
          swap: () => (version > 0 ? store.compareAndSwap("k", version, 1) : store.read("k")),
          read: () => store.read("k"),
          delete: () => store.delete("k"),
          echo: () => to(self, "Echo", { version }),
        }[request];
        return become({ phase, held: keepsVersion ? version : node.held }, send());
      };
      const [first, second] = reactions[event]!;
      return oneOf({ first: react(first), second: second && react(second) });
    };
  const isReached =
    (goal: number) =>
    ({ client }: { readonly client: readonly number[] }) =>
      client.includes(goals[goal]!);

  return model({
    name: "store-clients",
    source: "a random model",
    population: () => ({ client: clients }),
    initial: { client: () => [become({ phase: 0, held: 0 }, store.write("k", 1))] },
    rules: {
      client: {
        ...Object.fromEntries(EVENTS.map((event) => [event, ruleOf(event)])),
        Echo: ruleOf("Echo"),
      },
    },
    properties: {
      avoids: always(phases, (seen) => !isReached(0)(seen)),
      grows: alwaysStep(observe({ client: ({ held }) => held }), (before, after) =>
        before.client.every((held, at) => held <= after.client[at]!),
      ),
      reaches: eventually(phases, isReached(1)),
      returns: infinitelyOften(phases, isReached(2)),
      stays: (asksIfPossible ? alwaysPossible : eventuallyAlways)(phases, isReached(3)),
    },
    scenarios: { one: { parameters: {}, ...scenario } },
  });
};
