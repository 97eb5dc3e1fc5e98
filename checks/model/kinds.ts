/**
 * The kinds of properties: what a claim of each is asked about, and what settles it. To add a kind,
 * add it to `Property` of the model language; the compiler then leads to this table, and from here
 * to all that judge, explain and report it.
 */
import type { Property } from "../../models/language/protocol.ts";

export type Kind = Property["kind"];

/**
 * The part of a run that a claim is evaluated on:
 * - `state`: every state;
 * - `final`: states in which nothing can happen any more, except a fault;
 * - `deadlock`: states in which no action is enabled, except faults;
 * - `step`: transitions that change what is observed;
 * - `run`: whole runs, once all states are found.
 */
export type Asked = "state" | "final" | "deadlock" | "step" | "run";

interface KindRules {
  readonly asked: Asked;
  /** A witness is met where its predicate is true; all others are violated where it is false. */
  readonly isWitness: boolean;
  /**
   * The models in which it can be judged; `without rounds` excludes those with synchronous rounds.
   */
  readonly judgedIn: "all" | "without rounds";
}

/**
 * The rules that the engine can follow. It looks for witnesses among all states only, and for the
 * runs of a model without rounds only.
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

/** Whether a kind is a liveness property, which waits for a goal that fair runs have to reach. */
export const isLiveness = (kind: string): boolean =>
  kind !== "alwaysPossible" &&
  Object.entries(KINDS).some(([name, { asked }]) => name === kind && asked === "run");

/** Whether a claim of a kind asks for a witness. Documents have kinds of other versions, too. */
export const asksForWitness = (kind: string): boolean =>
  Object.entries(KINDS).some(([name, { isWitness }]) => name === kind && isWitness);
