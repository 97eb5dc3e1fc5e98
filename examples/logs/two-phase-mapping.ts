/**
 * A mapping for a log in other words: that of a two-phase commit in Java, github.com/lbinria/TwoPhase.
 * Its lines name an action of Lamport's TwoPhase specification, the variables that it updates, or both.
 *
 *     npx strategos validate two-phase-commit logs/two-phase.ndjson --mapping logs/two-phase-mapping.ts
 *
 * For more than four participants, add `--param participants=N`.
 */
import { logMapping } from "strategos/model";
import twoPhaseCommit from "strategos/models/two-phase-commit";

interface Update {
  readonly path: readonly string[];
  readonly args: readonly string[];
}

interface Line {
  readonly event?: string;
  readonly event_args?: readonly string[];
  readonly rmState?: readonly Update[];
  readonly tmPrepared?: readonly Update[];
  readonly msgs?: readonly { readonly args: readonly { readonly type: string }[] }[];
}

const ACTIONS: Readonly<Record<string, string>> = {
  prepared: "RMPrepare",
  committed: "RMRcvCommitMsg",
  aborted: "RMRcvAbortMsg",
  Commit: "TMCommit",
  Abort: "TMAbort",
};

/** A line without an action is known by its update. The lines that reset variables have neither. */
const actionOf = ({ event, rmState, tmPrepared, msgs }: Line): string =>
  event ??
  (tmPrepared?.[0]?.args.length === 1 ? "TMRcvPrepared" : undefined) ??
  ACTIONS[rmState?.[0]?.args[0] ?? msgs?.[0]?.args[0]?.type ?? ""] ??
  "";

/** `rm-0` is the model's `participant1`. */
const participant = (name: string | undefined) => name && `participant${Number(name.slice(3)) + 1}`;

export default logMapping(twoPhaseCommit, {
  // Participants send their vote again until they know the decision.
  scenario: "messages-repeat",
  parameters: { participants: 4 },
  // The program has no request to prepare, which the model's coordinator sends when it begins.
  unlogged: ["Begin"],
  // The program merges the logs of its nodes by their logical clocks.
  ordered: true,
  node: (line: Line) => {
    const action = actionOf(line);
    if (action === "") return null;
    if (action.startsWith("TM")) return "coordinator";
    const name = participant(line.event_args?.[0] ?? line.rmState?.[0]?.path[0]);
    if (name === undefined) throw new Error(`${action} does not name its participant`);
    return name;
  },
  steps: (line, { before }) => {
    const action = actionOf(line);
    switch (action) {
      case "RMPrepare":
        return before === undefined
          ? [{ on: "Prepare", from: "coordinator" }, { on: "VoteYes" }]
          : [{ state: { phase: "prepared" } }];
      case "TMRcvPrepared": {
        // A log without variables does not say whose vote it is.
        const from = participant(line.tmPrepared?.[0]?.args[0]);
        return [from === undefined ? { on: "Yes" } : { on: "Yes", from }];
      }
      case "TMCommit":
        // The model's coordinator has committed with the last vote.
        return [{ state: { phase: "committed" } }];
      case "TMAbort":
        return [{ on: "VoteTimeout" }];
      case "RMRcvCommitMsg":
        return [{ on: "Commit", from: "coordinator", state: { phase: "committed" } }];
      case "RMRcvAbortMsg":
        return [{ on: "Abort", from: "coordinator", state: { phase: "aborted" } }];
      default:
        throw new Error(`unknown action ${action}`);
    }
  },
});
