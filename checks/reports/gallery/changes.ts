/** The parts of a model that a famous bug is about, faulty and mended. */
import type { Bug, Model } from "../../../models/language/protocol.ts";
import { locateRules } from "../../base/host/locate.ts";
import { print } from "../../model/schema/print.ts";
import { excerptsOf } from "../page/excerpts.ts";
import type { FamousBug as Schema } from "../documents/gallery-document.ts";
import { boundsOf } from "../text/bounds-text.ts";

export type FamousBug = typeof Schema.Type;

/** One part of a model, with its mistake and without. */
export interface Change {
  /** `acceptor.Accept`, `quorum`, `scenario`. */
  readonly part: string;
  readonly faulty: Passage;
  readonly mended: Passage;
}

export interface Passage {
  /** `models/consensus/paxos.ts:88`; null for a text that is no excerpt of a source. */
  readonly source: string | null;
  readonly text: string;
}

/**
 * Returns what a bug of the model replaces, or the scenario in which the protocol fails beside a
 * similar one in which it does not.
 * @param sound the model of that other scenario.
 */
export const changesOf = (
  model: Model,
  shown: FamousBug["shown"],
  sound: Model = model,
): readonly Change[] =>
  "bug" in shown
    ? changesOfBug(model, model.bugs[shown.bug]!)
    : [
        {
          part: "scenario",
          faulty: scenarioText(model, shown.fails, [sound, shown.holds]),
          mended: scenarioText(sound, shown.holds, [model, shown.fails]),
        },
      ];

/** Returns the headings of the faulty part and of the mended one. */
export const titlesOf = (
  { part }: Change,
  { model, shown }: FamousBug,
): readonly [faulty: string, mended: string] =>
  "bug" in shown
    ? [`${part} with the bug`, `${part} without it`]
    : [`${model} fails in this scenario`, `${shown.of ?? model} holds in this one`];

const changesOfBug = (model: Model, bug: Bug): readonly Change[] => {
  const [faulty, mended] = [functionsOf(bug), functionsOf(model)];
  const replaced = Object.keys(faulty).map((part) => ({
    part,
    faulty: passageOf(faulty[part]),
    mended: passageOf(mended[part]),
  }));
  const forgotten = Object.entries(bug.durable ?? {}).map(([role, fields]) => ({
    part: `${role}.durable`,
    faulty: plain(print(fields)),
    mended: plain(print(model.vocabulary.roles[role]?.durable ?? [])),
  }));
  return [...replaced, ...forgotten];
};

type Functions = Readonly<Record<string, object | undefined>>;

const functionsOf = ({ rules = {}, joint = {}, quorum }: Bug | Model): Functions => ({
  ...Object.fromEntries(
    Object.entries(rules).flatMap(([role, table]) =>
      Object.entries(table).map(([tag, rule]) => [`${role}.${tag}`, rule]),
    ),
  ),
  ...Object.fromEntries(Object.entries(joint).map(([tag, { rule }]) => [tag, rule])),
  ...(quorum && { quorum }),
});

const passageOf = (written: object = {}): Passage => {
  const [source = null] = locateRules([written]);
  const excerpt = source === null ? undefined : excerptsOf([source])[source];
  return { source, text: uncited(excerpt?.text ?? "") };
};

/**
 * Takes a rule out of `cite("5.3", rule)`. Faulty rules cite nothing, so that the mended one beside
 * them differs in what matters only.
 */
const uncited = (text: string): string => {
  const cited = /\bcite\(\s*"[^"]*",\s*/;
  return cited.test(text) ? text.replace(cited, "").replace(/,?\s*\)(,?)$/, "$1") : text;
};

const plain = (text: string): Passage => ({ source: null, text });

/** The bounds of a scenario, and the parameters in which it differs from the other one. */
const scenarioText = (
  model: Model,
  name: string,
  [other, otherName]: readonly [Model, string],
): Passage => {
  const others = parametersIn(other, otherName);
  const own = [...parametersIn(model, name)].filter(
    ([parameter, value]) => others.has(parameter) && print(others.get(parameter)) !== print(value),
  );
  const lines = [
    ...own.map(([parameter, value]) => `${parameter} = ${print(value)}`),
    ...boundsOf(model, name),
  ];
  return plain([`${name}:`, ...lines.map((line) => `  ${line}`)].join("\n"));
};

const parametersIn = ({ scenarios }: Model, name: string): ReadonlyMap<string, unknown> =>
  new Map(Object.entries(scenarios[name]?.parameters ?? {}));
