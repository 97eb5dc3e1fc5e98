/**
 * Non-blocking atomic commitment with a failure detector, to compare temporal formulas with TLC.
 *
 * Source    Guerraoui, "On the hardness of failure-sensitive agreement problems" (2001), as Tran,
 *           Konnov and Widder specify it in TLA+ Examples, specifications/nbacg_guer01. Its
 *           manifest has the verdict, the 24,922 states and the depth.
 * Network   is a node that counts votes, as the specification does. A process that crashes before
 *           it votes may still have reached others.
 * Left out  The stuttering steps of the specification, so fewer transitions are generated.
 */
import { become, int, Schema as S, temporal, vocabulary } from "../../models/language/protocol.ts";

const Count = int(0, "processes");
const Vote = S.Literal("yes", "no");
const Process = S.Struct({
  phase: S.Literal("yes", "no", "sent", "aborted", "committed", "crashed"),
  suspects: S.Boolean,
  yes: Count,
  no: Count,
});
const Tally = S.Struct({ yes: Count, no: Count });

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ processes: int(1, 4) }),
  roles: {
    process: { state: Process, timers: { Abort: {}, Commit: {} } },
    network: { state: S.Struct({ sent: Tally, ofCrashed: Tally }) },
  },
});

type Process = typeof Process.Type;
type Tally = typeof Tally.Type;

const isVoting = ({ phase }: Process): boolean => phase === "yes" || phase === "no";
const counted = (tally: Tally, { phase }: Process): Tally =>
  phase === "yes" || phase === "no" ? { ...tally, [phase]: tally[phase] + 1 } : tally;

const process = rules.process({
  Abort: (node) =>
    (isVoting(node) && node.suspects) || (node.phase === "sent" && node.no > 0)
      ? become({ ...node, phase: "aborted" })
      : null,
  Commit: (node, _, { parameters }) =>
    node.phase === "sent" && node.no === 0 && node.yes === parameters.processes
      ? become({ ...node, phase: "committed" })
      : null,
});

const status = observe({ process: ({ phase, suspects }) => ({ phase, suspects }) });
type Seen = { readonly process: readonly Pick<Process, "phase" | "suspects">[] };
const some =
  (wanted: Process["phase"]) =>
  (seen: Seen): boolean =>
    seen.process.some(({ phase }) => phase === wanted);
const [commit, abort] = [some("committed"), some("aborted")];

export default model({
  name: "non-blocking-commit",
  source: "Guerraoui 2001",
  population: ({ processes }) => ({ process: processes, network: 1 }),
  initial: {
    process: () =>
      Vote.literals.flatMap((phase) =>
        [false, true].map((suspects) => become({ phase, suspects, yes: 0, no: 0 })),
      ),
    network: () => [become({ sent: { yes: 0, no: 0 }, ofCrashed: { yes: 0, no: 0 } })],
  },
  rules: { process, network: {} },
  joint: {
    Send: {
      role: "process",
      with: "network",
      when: (node) => isVoting(node) && !node.suspects,
      rule: (node, [network]) => ({
        node: become({ ...node, phase: "sent" }),
        partners: [become({ ...network!, sent: counted(network!.sent, node) })],
      }),
    },
    Receive: {
      role: "process",
      with: "network",
      fields: { vote: Vote },
      when: ({ phase }) => phase === "sent",
      rule: (node, [network], { vote }) =>
        node[vote] < network!.sent[vote] + network!.ofCrashed[vote]
          ? { node: become({ ...node, [vote]: node[vote] + 1 }), partners: [become(network!)] }
          : null,
    },
    Crash: {
      role: "process",
      with: "network",
      when: ({ phase }) => phase !== "crashed",
      rule: (node, [network]) => ({
        node: become({ ...node, phase: "crashed" }),
        partners: [become({ ...network!, ofCrashed: counted(network!.ofCrashed, node) })],
      }),
    },
  },
  properties: {
    agreement: temporal(status, "[]!(commit && abort)", { commit, abort }),
    "abort-validity": temporal(status, "veto => []!commit", { veto: some("no"), commit }),
    "commit-validity": temporal(status, "willing => []!abort", {
      willing: (seen) => seen.process.every(({ phase, suspects }) => phase === "yes" && !suspects),
      abort,
    }),
    termination: temporal(status, "[]calm => <>decided", {
      calm: (seen) => seen.process.every(({ phase, suspects }) => phase !== "crashed" && !suspects),
      decided: (seen) =>
        seen.process.every(({ phase }) => phase === "committed" || phase === "aborted"),
    }),
  },
  scenarios: { three: { parameters: { processes: 3 }, unfair: ["Crash"] } },
  bugs: {
    "commits-on-a-majority": {
      breaks: "abort-validity",
      in: "three",
      length: 5,
      rules: {
        process: {
          Commit: (node, _, { parameters }) =>
            node.phase === "sent" && 2 * node.yes > parameters.processes
              ? become({ ...node, phase: "committed" })
              : null,
        },
      },
    },
  },
});
