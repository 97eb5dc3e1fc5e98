/**
 * The kinds of properties: where each is evaluated, and what decides it. To add a kind, extend
 * `Property` in the model language; type errors then lead to this table, and to all code that
 * checks, explains and reports it.
 */
import type { Property } from "../../models/language/protocol.ts";

export type Kind = Property["kind"];

/**
 * Where a property is evaluated:
 * - `state`: in every state;
 * - `final`: in quiescent states, where only a fault can change anything;
 * - `deadlock`: in states where no action is enabled, except faults;
 * - `step`: on transitions that change the observed values;
 * - `run`: on whole runs, after the state space has been explored.
 */
export type Asked = "state" | "final" | "deadlock" | "step" | "run";

interface KindRules {
  readonly asked: Asked;
  /** True for reachability goals, met where the predicate holds; others fail where it does not. */
  readonly isWitness: boolean;
  /** The models that support this kind; `without rounds` excludes synchronous models. */
  readonly judgedIn: "all" | "without rounds";
}

/**
 * The combinations that the engine supports: reachability goals only over all states, and
 * properties of whole runs only in asynchronous models.
 */
type Supported = KindRules &
  (
    | { readonly asked: "state" }
    | { readonly asked: "final" | "deadlock" | "step"; readonly isWitness: false }
    | { readonly asked: "run"; readonly isWitness: false; readonly judgedIn: "without rounds" }
  );

export const KINDS = {
  always: { asked: "state", isWitness: false, judgedIn: "all" },
  alwaysStep: { asked: "step", isWitness: false, judgedIn: "without rounds" },
  sometimes: { asked: "state", isWitness: true, judgedIn: "all" },
  atQuiescence: { asked: "final", isWitness: false, judgedIn: "all" },
  noDeadlock: { asked: "deadlock", isWitness: false, judgedIn: "without rounds" },
  alwaysPossible: { asked: "run", isWitness: false, judgedIn: "without rounds" },
  eventually: { asked: "run", isWitness: false, judgedIn: "without rounds" },
  infinitelyOften: { asked: "run", isWitness: false, judgedIn: "without rounds" },
  leadsTo: { asked: "run", isWitness: false, judgedIn: "without rounds" },
} as const satisfies Readonly<Record<Kind, Supported>>;

/** Whether a property kind is liveness: it has a goal that every fair run must reach. */
export const isLiveness = (kind: string): boolean =>
  kind !== "alwaysPossible" &&
  Object.entries(KINDS).some(([name, { asked }]) => name === kind && asked === "run");

/** Whether a property kind is a witness (reachability goal). Accepts kinds of other versions. */
export const asksForWitness = (kind: string): boolean =>
  Object.entries(KINDS).some(([name, { isWitness }]) => name === kind && isWitness);
