/** Generates small models of a register whose clients end their writes without a response. */
import {
  become,
  int,
  linearizable,
  type Model,
  register,
  registerOf,
  Schema as S,
  type Scenario,
  vocabulary,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";

/** What may be recorded of a call without a response, from the weakest claim to the strongest. */
export const ENDINGS = ["nothing", "gaveUp", "failed"] as const;

interface ClientSpec {
  readonly clients: number;
  /** The step of a client that ends its write. */
  readonly endsOn: "Timeout" | "Restart" | "Refused";
  /** Whether the server applies a write that it refuses. */
  readonly appliesRefused: boolean;
  readonly scenario: Omit<Scenario, "parameters">;
}

export const randomClients = (prng: Prng): ClientSpec => {
  const endsOn = prng.pick(["Timeout", "Restart", "Refused"] as const);
  const crash = prng.pick(["crash", "crashMidStep"]);
  const faults = endsOn === "Restart" ? { [crash]: { client: 1 }, restart: 1 } : {};
  const network = prng.pick(["bag", "fifo"] as const);
  return {
    clients: prng.pick([1, 2]),
    endsOn,
    appliesRefused: prng.chance(0.5),
    scenario: { network, faults, limits: { Read: prng.pick([1, 2]) } },
  };
};

const calls = linearizable(register(0), registerOf(int(0, 1)));

const { model, to } = vocabulary({
  parameters: S.Struct({}),
  history: calls.history,
  roles: {
    client: {
      state: S.Struct({ phase: S.Literal("new", "writing", "done") }),
      durable: ["phase"],
      receives: { Stored: {}, Refused: {} },
      timers: { Timeout: {} },
      requests: { Write: {} },
    },
    server: {
      state: S.Struct({ value: int(0, 1) }),
      receives: { Put: {} },
      requests: { Read: {} },
    },
  },
});

const DONE = { phase: "done" } as const;
const end = ({ phase }: { readonly phase: string }) => (phase === "writing" ? become(DONE) : null);

/** Each client writes once; the server reads its own value. */
export const clientModelOf = (
  { clients, endsOn, appliesRefused, scenario }: ClientSpec,
  ending: (typeof ENDINGS)[number],
): Model =>
  model({
    name: "clients",
    source: "generated",
    population: () => ({ client: clients, server: 1 }),
    initial: { client: () => [become({ phase: "new" })], server: () => [become({ value: 0 })] },
    rules: {
      client: {
        Write: ({ phase }, _, { nodes }) =>
          phase === "new" ? become({ phase: "writing" }, to(nodes.server, "Put")) : null,
        Stored: end,
        Refused: end,
        Timeout: (node) => (endsOn === "Timeout" ? end(node) : null),
        Restart: (node) => end(node) ?? become(node),
      },
      server: {
        Put: (node, { from }) =>
          endsOn === "Refused"
            ? become(appliesRefused ? { value: 1 } : node, to(from, "Refused"))
            : become({ value: 1 }, to(from, "Stored")),
        Read: (node) => become(node),
      },
    },
    history: {
      initial: calls.initial,
      record: {
        client: (history, _, { tag, self }) => {
          if (tag === "Write") return calls.called(history, self, { do: "write", value: 1 });
          if (tag === "Stored") return calls.answered(history, self, null);
          return ending === "nothing" ? history : calls[ending](history, self);
        },
        server: {
          Read: (history, _, { self, after }) =>
            calls.answered(calls.called(history, self, { do: "read" }), self, after.value),
        },
      },
    },
    properties: { linearizable: calls.property },
    scenarios: { one: { parameters: {}, ...scenario } },
  } as Parameters<typeof model>[0]);
