/**
 * Decides whether a call of the model only compares and copies versions. It does if renaming the
 * versions in its input, in any way that keeps their order, renames its output alike. Symbolic
 * runs cover all such renamings (`follow.ts`). Where such a run loses track of a version, as in a
 * browser, some sample renamings can still refute the call, but nothing verifies it.
 */
import { equal } from "../../../models/language/protocol.ts";
import { firstFound } from "../../base/collections.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { firstDifference } from "../first-difference.ts";
import type { Instance } from "../instance.ts";
import { accepts } from "../schema/explain.ts";
import type { Shape } from "../schema/shape.ts";
import { type Follow, followVersions } from "./follow.ts";
import { VersionJudge } from "./judge.ts";
import { type Renaming, renameVersions, versionedStoresOf, versionsIn } from "./renaming.ts";
import { sampleRenamingsOf } from "./samples.ts";
import { markingOf, VersionTerms } from "./terms.ts";

export interface ShapedValue {
  readonly shape: Shape;
  readonly value: object;
}

/** A part of a call's result. Without a shape, no renaming may change it. */
export interface CallOutput {
  readonly name: string;
  readonly value: unknown;
  readonly shape?: Shape;
}

export interface VersionedCall {
  /** Names the function in a report, such as `holder.Found`. */
  readonly name: string;
  readonly inputs: readonly ShapedValue[];
  readonly run: (inputs: readonly object[], follow: Follow) => readonly CallOutput[];
  /** For a rule of a store, the latest versions. The rule may issue each of them plus 1. */
  readonly latest?: readonly number[];
}

/**
 * Describes how a call uses a version other than by comparing or copying it, or returns null.
 * @param unverified gets the call's name if no such use is found, but none is ruled out either.
 */
export const findVersionMisuse = (
  instance: Instance,
  call: VersionedCall,
  unverified?: Set<string>,
): string | null => {
  const versions = new Set(call.inputs.flatMap(({ shape, value }) => versionsIn(shape, value)));
  const outputsUnder = (rename: Renaming, follow: Follow = (written) => written) => {
    const inputs = call.inputs.map(({ shape, value }) => renameVersions(shape, value, rename));
    const outputs = attempt(() => call.run(inputs, follow));
    return outputs instanceof InvalidModel ? [{ name: "error", value: null }] : outputs;
  };

  const plain = outputsUnder((version) => version);
  const misuseUnder = (rename: Renaming, follow?: Follow): string | null => {
    const withIssued: Renaming = (version) => {
      if (versions.has(version) || !call.latest?.includes(version - 1)) return rename(version);
      return version === 1 ? 1 : rename(version - 1) + 1;
    };
    const misuse = misuseShownBy(plain, outputsUnder(rename, follow), withIssued);
    return misuse && `${call.name} ${misuse}`;
  };

  const stores = versionedStoresOf(instance).length;
  const marking = markingOf(stores);
  if (versions.size === 0) return misuseUnder(marking);

  const terms = new VersionTerms([...versions], stores);
  const runs: (readonly number[])[] = [[]];
  let isInDoubt = false;
  for (const guesses of runs) {
    const judge = new VersionJudge(terms, guesses);
    const differs =
      followVersions(instance, judge, (follow) => misuseUnder(marking, follow)) !== null;
    if (judge.isRefused || judge.isIncomplete || (differs && judge.dependence !== null))
      return `${call.name} ${judge.dependence === "two-stores" ? TWO_STORES : DEPENDS}`;
    isInDoubt ||= differs || judge.hasLostTrack;
    runs.push(...judge.branches);
  }
  if (!isInDoubt && !terms.hasSentinel) return null;

  // A difference counts only if the functions as written show it too, and not just their copies.
  const samples = isInDoubt ? sampleRenamingsOf(instance, call.name, versions.size) : [];
  const misuse = firstFound(samples, (rename) => misuseUnder(rename));
  if (misuse === null) unverified?.add(call.name);
  return misuse;
};

const TWO_STORES = "compares the versions of two stores; only compare those of one store";
const ONLY_COMPARE = "only compare versions with each other";
const DEPENDS = `depends on the number of a version; ${ONLY_COMPARE}, in fields of the schema StoreVersion`;

const namesOf = (outputs: readonly CallOutput[]): string => outputs.map(({ name }) => name).join();

const misuseShownBy = (
  plain: readonly CallOutput[],
  renamed: readonly CallOutput[],
  rename: Renaming,
): string | null => {
  if (namesOf(plain) !== namesOf(renamed)) return DEPENDS;
  return firstFound(plain, ({ name, shape, value }, at) => {
    const actual = renamed[at]!.value;
    if (shape === undefined) return equal(value, actual) ? null : DEPENDS;

    const expected = renameVersions(shape, value, rename);
    if (equal(expected, actual))
      return accepts(shape, actual) ? null : `returns a ${name} whose schema bounds a version`;
    const field = firstDifference(expected, actual, name) ?? name;
    return (
      `makes ${field} depend on the number of a version; ` +
      `keep a version in a field of the schema StoreVersion, and ${ONLY_COMPARE}`
    );
  });
};
