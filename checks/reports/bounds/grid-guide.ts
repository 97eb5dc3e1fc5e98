/**
 * Explains the page of a parameter sweep to a newcomer. The protocol, its properties and its
 * parameters are described by the comments in the model's source, and the checker's terms here.
 */
import type { Model, NetworkKind } from "../../../models/language/protocol.ts";
import { capitalised, nonEmptyTexts } from "../../base/text.ts";
import { KINDS, type PropertyKind } from "../../model/kinds.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { networkOf, networkText } from "../check/bounds-text.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import {
  commentAbove,
  commentOfParameter,
  firstSentenceOf,
  headerCommentOf,
} from "../trace/source-comments.ts";
import type { Grid } from "./grid.ts";
import type { GridGuide, TermView } from "./page-data.ts";

/** @param source the text of the model's file. */
export const gridGuideOf = (grid: Grid, model: Model, source: string): GridGuide => {
  const { bug, cells } = grid;
  // List only the properties that decide the verdicts, since the others would seem to hold.
  const properties = Object.entries(model.properties).filter(
    ([name]) =>
      !cells.some(({ unchecked }) => unchecked?.includes(name)) &&
      (bug === null || model.bugs[bug]?.breaks === name),
  );
  const requirements = properties.filter(([, { kind }]) => !KINDS[kind].isWitness);
  const witnesses = properties.filter(([, { kind }]) => KINDS[kind].isWitness);
  const commentOn = (property: string) => commentAbove(source, "properties", property);

  return sanitizeDeep({
    summary: firstSentenceOf(headerCommentOf(source).summary),
    properties: requirements.map(([name, { kind }]) => ({
      name,
      meaning: withoutLabel(name, commentOn(name) ?? KIND_MEANINGS[kind]),
    })),
    modelTerms: [
      ...(bug === null ? [] : termIf(bug, commentAbove(source, "bugs", bug))),
      ...Object.keys(cells[0]?.parameters ?? {}).flatMap((name) =>
        termIf(name, commentOfParameter(source, name)),
      ),
      ...witnesses.map(([name, { kind }]) => ({
        name,
        meaning: nonEmptyTexts([commentOn(name), KIND_MEANINGS[kind]]).join(" "),
      })),
    ],
    checkerTerms: [...checkerTermsOf(grid, model), ...networkTermsOf(grid, model)],
  });
};

/** Drops a leading `IC1: ` from the comment on `ic1`, since the page shows the name beside it. */
const withoutLabel = (name: string, comment: string): string =>
  comment.toLowerCase().startsWith(`${name.toLowerCase()}: `)
    ? capitalised(comment.slice(name.length + 2))
    : comment;

const termIf = (name: string, meaning: string | null | false): readonly TermView[] =>
  meaning ? [{ name, meaning }] : [];

/** Generic descriptions by kind, for a property that has no comment in the model. */
const KIND_MEANINGS: Readonly<Record<PropertyKind, string>> = {
  always: "Must be true at every moment of every run.",
  alwaysStep: "Must be true of every change in every run.",
  refines: "Every run must also be a run of a simpler specification.",
  sometimes: "An outcome that some run should reach, to show that the protocol does something.",
  atQuiescence: "Must be true whenever the system has nothing left to do.",
  noDeadlock: "The system must not come to a halt before it has finished.",
  alwaysPossible: "Must remain possible, whatever has happened.",
  eventually: "Must become true sooner or later.",
  infinitelyOften: "Must be true again and again.",
  eventuallyAlways: "Must become true sooner or later, and stay true.",
  leadsTo: "Whenever one condition is true, another must follow sooner or later.",
  temporal: "A condition on the order of events in a whole run.",
};

const NETWORK_MEANINGS: Readonly<Record<NetworkKind, string>> = {
  bag: "Messages arrive in any order, and each at most once unless a fault duplicates it.",
  set: "Each message may arrive any number of times, in any order.",
  fifo: "Messages from one node to another arrive in order. One that is not accepted is lost.",
  queue: "Messages from one node to another arrive in order. Each waits until it is accepted.",
  latest: "A newer message replaces an older one of its kind between the same nodes.",
};

const networkTermsOf = ({ bug }: Grid, model: Model): readonly TermView[] => {
  const scenario = model.scenarios[chosenScenario(model, { bug: bug ?? undefined })]!;
  const network = networkOf(model, scenario);
  const kinds: readonly unknown[] =
    typeof network === "string" ? [network] : Object.values({ "*": "bag", ...network });
  return Object.entries(NETWORK_MEANINGS).flatMap(([kind, meaning]) =>
    termIf(networkText(kind as NetworkKind), kinds.includes(kind) && meaning),
  );
};

/** Defines only the terms that this grid shows. */
const checkerTermsOf = ({ cells, axes, unit }: Grid, model: Model): readonly TermView[] => {
  const methods = new Set(cells.map(({ method }) => method));
  const lengthText =
    unit === "message"
      ? "the messages that are read in it"
      : "its steps, such as a delivery, a timeout or a crash";

  return Object.entries({
    "model, checker":
      "The model is the protocol, written as rules. The checker is the program that tests it.",
    node: "One participant in the protocol, such as a computer.",
    run: "One way in which the protocol can unfold, from its start.",
    bounds: "The sizes, network and faults that were checked. A verdict says nothing about others.",
    "synchronous rounds":
      model.vocabulary.synchronous === true &&
      "All nodes act in step, and a message that is sent in one round arrives in the next.",
    "traitor, loyal":
      (axes.includes("traitors") || cells.some(({ traitors }) => traitors > 0)) &&
      "A traitor is a node that may send anything, or nothing. A loyal node follows the protocol.",
    lie:
      cells.some(({ lies }) => lies !== null) &&
      "A traitor lies when what it sends differs from what a loyal node would send.",
    strategy:
      cells.some(({ strategies }) => strategies !== null) &&
      "One choice of who the traitors are, how the run starts, and all that the traitors say.",
    "violated, counterexample":
      cells.some(({ verdict }) => verdict === "violated") &&
      "A property is violated if some run breaks it. That run is the counterexample, " +
        `and the cell counts ${lengthText}.`,
    "state, search":
      methods.has("search") &&
      "A state is a snapshot of all nodes and messages. A search visits the states that runs can reach.",
    "composition, recursive call":
      methods.has("composition") &&
      "This protocol runs smaller copies of itself, its recursive calls. Where a search would be " +
        "slow, the checker works out how each copy can end, and combines the results.",
    "decision vector":
      methods.has("composition") &&
      "One way in which a recursive call can end: a list of what each of its loyal nodes decides.",
    "abstraction, abstract state":
      methods.has("abstraction") &&
      "The checker searched a simplified protocol that can do all that the real one can. " +
        "One abstract state stands for many real states.",
    "lemmas, local state":
      methods.has("lemmas") &&
      "The checker listed the states of each node alone, and proved the properties from those.",
    solver:
      methods.has("proof") &&
      "A program that reasons about all runs with arithmetic, instead of trying them one by one.",
    theory:
      cells.some(({ expected }) => expected !== null) &&
      "The verdicts that the model's author expects. They do not influence the checks.",
  }).flatMap(([name, meaning]) => termIf(name, meaning));
};
