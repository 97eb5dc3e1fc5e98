/**
 * Decides what the caveats of a pass do to it. A *caveat* is anything that qualifies a verdict: an
 * assumption, a warning or a note. Models, worlds, histories and logs each have a table of their
 * kinds of caveat, in which every kind declares its class:
 *
 *     "few-copies": open(() => "a few copies of a message have the effect of many"),
 *
 * `refusalsOf` reads the classes. So a pass rests only on what the user has written, and on bounds
 * that its report prints.
 */
import { distinctBy } from "../base/collections.ts";

/** What a pass becomes if it has a caveat of each class that the user has not accepted. */
const EFFECTS = {
  bound: "passed",
  detail: "passed",
  open: "incomplete",
  vacuous: "vacuous",
  refuted: "failed",
  mistake: "invalid",
} as const;

export type CaveatClass = keyof typeof EFFECTS;

/** An entry of a table of caveats: its class, and the function that words it. */
export interface CaveatKind<Word> {
  readonly class: CaveatClass;
  readonly word: Word;
}

const ofClass =
  (name: CaveatClass) =>
  <Word>(word: Word): CaveatKind<Word> => ({ class: name, word });

/** The user's own statement, or a fault that they did not ask for. The ending prints it. */
export const bound = ofClass("bound");
/** A fact that cannot hide a failure. Only `--verbose` prints it. */
export const detail = ofClass("detail");
/** A question that could hide a failure, and that was not decided. */
export const open = ofClass("open");
/** A sign that a property or a fault has tested nothing. */
export const vacuous = ofClass("vacuous");
/** An assumption without which a failing run is known. */
export const refuted = ofClass("refuted");
/** An error in the user's model or test. It cannot be accepted. */
export const mistake = ofClass("mistake");

/** A caveat of one report, in words. */
export interface Caveat {
  /** The name by which `accepts` lists it. */
  readonly kind: string;
  readonly class: CaveatClass;
  /** A clause that can follow "no violation was found, but". */
  readonly text: string;
  /** How to settle it without accepting it. */
  readonly remedy?: string | undefined;
}

/** The conclusions that a caveat can give to a pass. */
export const REFUSED_CONCLUSIONS = ["incomplete", "vacuous", "failed", "invalid"] as const;

/** A caveat that keeps a verdict from passing. */
export interface RefusedCaveat {
  /** The kind of caveat, by which `accepts` lists it. */
  readonly kind: string;
  /** What is left open or wrong. */
  readonly text: string;
  /** How to settle it, or to accept it. */
  readonly remedy: string;
  /** What the pass becomes. A stored document without this field means `incomplete`. */
  readonly conclusion?: (typeof REFUSED_CONCLUSIONS)[number];
}

/** The kinds of caveat that a user has accepted, and how they can accept more. */
export interface Acceptance {
  readonly accepts: readonly string[];
  /** Words the edit after which exactly these kinds are accepted: `add accepts: ["x"] to the world`. */
  readonly edit: (kinds: readonly string[]) => string;
}

/** The line of a model or a world that accepts these kinds. */
export const acceptsLine = (kinds: readonly string[]): string =>
  `accepts: [${kinds.map((kind) => `"${kind}"`).join(", ")}]`;

/**
 * Returns the field `refused` of a report: the caveats that keep its verdict from passing, the
 * gravest first. There is no field if the verdict stands.
 *
 * @param acceptance absent if only the caveats' own remedies can settle them.
 */
export const refusalsOf = (
  caveats: readonly Caveat[],
  acceptance?: Acceptance,
): { readonly refused?: readonly RefusedCaveat[] } => {
  const accepted = acceptance?.accepts ?? [];
  const unsettled = distinctBy(caveats, ({ text }) => text).flatMap((caveat) => {
    const conclusion = EFFECTS[caveat.class];
    const isAccepted = caveat.class !== "mistake" && accepted.includes(caveat.kind);
    return conclusion === "passed" || isAccepted ? [] : [{ ...caveat, conclusion }];
  });

  // The remedy of a refuted assumption is to state the narrower system, so it offers no acceptance.
  const offered = unsettled.filter(({ class: name }) => name === "open" || name === "vacuous");
  const edit = acceptance?.edit([...new Set([...accepted, ...offered.map(({ kind }) => kind)])]);
  const refused = unsettled.map((caveat): RefusedCaveat => {
    const { kind, text, conclusion } = caveat;
    const accept = edit !== undefined && offered.includes(caveat) && `to accept it, ${edit}`;
    return { kind, text, remedy: [caveat.remedy, accept].filter(Boolean).join("; "), conclusion };
  });

  const rankOf = ({ conclusion = "incomplete" }: RefusedCaveat) =>
    REFUSED_CONCLUSIONS.indexOf(conclusion);
  return refused.length === 0 ? {} : { refused: refused.toSorted((a, b) => rankOf(b) - rankOf(a)) };
};
