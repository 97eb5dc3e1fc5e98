/**
 * Fischer's mutual exclusion. A process that finds the register free writes its id, waits for
 * `delay`, and enters if its id is still there. A write takes effect within `write`, so the protocol
 * is safe exactly if `delay` exceeds that.
 *
 * Source    Lamport, "A Fast Mutual Exclusion Algorithm" (1987).
 * Network   carries the writes, each within `write`. Reads are atomic.
 * Left out  Crashes, and clocks that drift.
 */
import {
  always,
  become,
  countdown,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Process = S.Struct({
  phase: S.Literal("idle", "writing", "waiting", "critical"),
  wait: countdown("delay"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ processes: int(1, 4), delay: int(0, 9), write: int(1, 9) }),
  roles: {
    register: { state: S.Struct({ owner: S.NullOr(NodeId) }), receives: { Write: {}, Clear: {} } },
    process: { state: Process, receives: { Written: {} }, requests: { Leave: {} } },
  },
});

const register = rules.register({
  Write: (_, { from }) => become({ owner: from }, to(from, "Written")),
  Clear: () => become({ owner: null }),
});
const process = rules.process({
  Written: (_, __, { parameters }) => become({ phase: "waiting", wait: parameters.delay }),
  Leave: (node, _, { nodes }) =>
    node.phase === "critical"
      ? become({ ...node, phase: "idle" }, to(nodes.register, "Clear"))
      : null,
});

const critical = observe({ process: ({ phase }) => phase === "critical" });

export default model({
  name: "fischer",
  source: "Lamport 1987",
  population: ({ processes }) => ({ register: 1, process: processes }),
  predicts: ({ delay, write }) => (delay > write ? "holds" : "violated"),
  grid: { delay: "1..4", write: "1..3" },
  initial: {
    register: () => [become({ owner: null })],
    process: () => [become({ phase: "idle", wait: 0 })],
  },
  rules: { register, process },
  joint: {
    FindFree: {
      role: "process",
      with: "register",
      when: ({ phase }) => phase === "idle",
      rule: (node, [register], { partners }) =>
        register!.owner === null
          ? {
              node: become({ ...node, phase: "writing" }, to(partners, "Write")),
              partners: [become(register!)],
            }
          : null,
    },
    ReadBack: {
      role: "process",
      with: "register",
      when: ({ phase, wait }) => phase === "waiting" && wait === 0,
      rule: (node, [register], _, { self }) => ({
        node: become({ ...node, phase: register!.owner === self ? "critical" : "idle" }),
        partners: [become(register!)],
      }),
    },
  },
  properties: {
    exclusive: always(critical, ({ process }) => process.filter(Boolean).length <= 1),
    enters: sometimes(critical, ({ process }) => process.includes(true)),
  },
  scenarios: {
    two: { parameters: { processes: 2, delay: 3, write: 2 }, network: "fifo", delay: "write" },
  },
});
