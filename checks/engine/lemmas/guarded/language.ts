/** The functions of the modelling language, such as `add` and `atLeast`, on guarded values. */
import { COPY_FIELD } from "../../../../models/language/counted-votes.ts";
import { LABEL_SEPARATOR } from "../../../../models/language/one-of.ts";
import type { BuiltIn } from "../../../model/functions/syntax/built-ins.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { derivedList, guardedEntries, guardedField } from "./access.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { fieldNamesIn, whereEqual } from "./equality.ts";
import { extremeOf } from "./library.ts";
import { anyOf, countOf, asOneList, itemAt, setOfArray, withItem, withoutKey } from "./lists.ts";
import type { GuardedCalls } from "./methods.ts";
import { combine } from "./operators.ts";
import { newRecord, spreadInto } from "./records.ts";
import type { GuardedRun } from "./run.ts";
import {
  arrayOf,
  type GuardedCase,
  guardedCases,
  COPY_NUMBER,
  forbidChanges,
  type Definite,
  type Guarded,
  type GuardedEntry,
  GuardedFunction,
  GuardedList,
  GuardedRecord,
  isScalarValue,
  NOT_THERE,
  type MixedCertificate,
  isNullish,
} from "./values.ts";

export interface LanguageCalls extends GuardedCalls {
  /** Whether `contentsOf` keeps a member for each signer. */
  readonly keepsCounts: boolean;
}

type LanguageFunction = (calls: LanguageCalls, ...given: Guarded[]) => Guarded;

/** The language refuses such calls, or gives them a meaning that is not worth following. */
const unusual = (name: string): never => giveUp(`it calls ${name} in an unusual way`);

const collectionOf = (
  run: GuardedRun,
  value: Guarded,
  name: string,
  ...kinds: string[]
): GuardedList => {
  const list = asOneList(run, value);
  return kinds.includes(list.kind) ||
    !run.isPossible(run.where(value, (definite) => definite instanceof GuardedList))
    ? list
    : unusual(name);
};

/** Calls a function on each case of a set of votes. Unlike `guardedEntries`, it also reads merged votes. */
const onVotes = (
  run: GuardedRun,
  votes: Guarded,
  name: string,
  use: (set: GuardedList) => Guarded,
): Guarded =>
  run.each(votes, (set) =>
    set instanceof GuardedList && set.kind === "set"
      ? use(set)
      : run.fail(`call ${name} without a set`),
  );

const withoutVoter = (run: GuardedRun, vote: Guarded): GuardedRecord => {
  const fields = run.each(vote, (definite) =>
    typeof definite === "string"
      ? null
      : definite instanceof GuardedRecord
        ? definite
        : unusual("a function for votes"),
  );
  return spreadInto(run, newRecord(run), fields, ["by", COPY_FIELD]);
};

export const voterIn = (run: GuardedRun, vote: Guarded): Guarded =>
  run.each(vote, (definite) => {
    if (typeof definite === "string") return definite;
    const voter = definite instanceof GuardedRecord ? definite.fieldOf("by") : NOT_THERE;
    return guardedCases(voter).every(([, id]) => typeof id === "string")
      ? voter
      : giveUp("it counts the voters of votes without a field by");
  });

/** The fields of a record; null if it is none, or if they depend on the input. */
const fixedNamesOf = (run: GuardedRun, value: Definite): readonly string[] | null =>
  value instanceof GuardedRecord &&
  fieldNamesIn(value).every(
    (name) => !run.isPossible(run.where(value.fieldOf(name), (field) => field === NOT_THERE)),
  )
    ? fieldNamesIn(value)
    : null;

/** Follows `selectsVote` of the language, and gives up where that is ambiguous. */
const selects = (
  calls: GuardedCalls,
  selector: Definite,
  vote: Definite,
  takesValues: boolean,
): Guarded => {
  const { run } = calls;
  if (selector === undefined) return true;
  if (selector instanceof GuardedFunction || typeof selector === "function")
    return run.withoutEffects(() => calls.call(selector, [withoutVoter(run, vote)]));

  if (!(vote instanceof GuardedRecord)) return unusual("a function for votes");
  const whereMissing = (name: string): Bdd =>
    run.where(vote.fieldOf(name), (field) => field === NOT_THERE);
  const has = (name: string): boolean => {
    if (whereMissing(name) !== NEVER && whereMissing(name) !== ALWAYS)
      giveUp("it selects votes by an optional field; pass a function");
    return whereMissing(name) === NEVER;
  };
  const hasValue = takesValues && has("value");
  const isValue = hasValue ? whereEqual(run, vote.fieldOf("value"), selector) : NEVER;
  const names =
    isScalarValue(selector) || selector instanceof GuardedList
      ? []
      : (fixedNamesOf(run, selector) ?? unusual("a function for votes"));
  if (names.length === 0 || !names.every((name) => name !== "by" && has(name)))
    return hasValue ? run.boolean(isValue) : unusual("a function for votes");

  const mayBeValue = run.where(
    vote.fieldOf("value"),
    (value) => isNullish(value) || value instanceof GuardedRecord,
  );
  if (hasValue && !names.includes("value") && run.isPossible(mayBeValue))
    giveUp("it selects votes by a record that may mean their value; pass a function");
  const matches = names.map((name) =>
    whereEqual(run, vote.fieldOf(name), (selector as GuardedRecord).fieldOf(name)),
  );
  return run.boolean(run.bdd.or(isValue, run.bdd.all(matches)));
};

/** For each vote of a set, the inputs for which the set has it and the selector selects it. */
const selectedIn = (
  calls: GuardedCalls,
  { entries }: GuardedList,
  selector: Guarded,
  takesValues = true,
): readonly Bdd[] => {
  const { run } = calls;
  return entries.map(([guard, { value }]) => {
    const isSelected = run.under(guard, () =>
      run.each(selector, (definite) =>
        run.each(value, (vote) => selects(calls, definite, vote, takesValues)),
      ),
    );
    return run.bdd.and(guard, run.where(isSelected));
  });
};

/** For each node, the inputs for which it has one of the selected votes. */
const votersIn = (
  calls: GuardedCalls,
  set: GuardedList,
  selector: Guarded,
): ReadonlyMap<Definite, Bdd> => {
  const { run } = calls;
  const voters = new Map<Definite, Bdd>();
  const selected = selectedIn(calls, set, selector);
  for (const [at, [guard, { value }]] of guardedEntries(run, set).entries())
    for (const [is, id] of guardedCases(run.under(guard, () => voterIn(run, value))))
      voters.set(id, run.bdd.or(voters.get(id) ?? NEVER, run.bdd.and(selected[at]!, is)));
  return voters;
};

const reaches = (
  run: GuardedRun,
  threshold: Guarded,
  guards: readonly Bdd[],
  most = Infinity,
): Guarded =>
  run.each(threshold, (count) => {
    if (typeof count !== "number") return unusual("atLeast");
    if (count > most) giveUp("it counts in a certificate in which equal votes have merged");
    return run.boolean(run.bdd.atLeast(count, guards));
  });

const highest: LanguageFunction = (calls, votes, report, rank) => {
  const { run } = calls;
  const { bdd } = run;
  const apply = (guard: Bdd, callee: Guarded, given: () => Guarded): Guarded =>
    run.under(guard, () => run.withoutEffects(() => calls.call(callee, [given()])));
  if (
    ![report, rank].every(
      (callee) => callee instanceof GuardedFunction || typeof callee === "function",
    )
  )
    unusual("highest");

  return onVotes(run, votes, "highest", ({ entries }) => {
    const reports = entries.map(([guard, { value }]): GuardedCase<Guarded> => {
      const item = apply(guard, report, () => withoutVoter(run, value));
      const present = guardedCases(item).filter(([, one]) => !isNullish(one));
      return [bdd.and(guard, bdd.any(present.map(([is]) => is))), run.merge(present)];
    });
    const ranks = reports.map(([guard, item]): GuardedEntry => [
      guard,
      { value: apply(guard, rank, () => item) },
    ]);
    const top = extremeOf(run, new GuardedList("array", ranks), Math.max);
    const best = reports.map(([guard, item], at): GuardedCase<Guarded> => [
      bdd.and(guard, whereEqual(run, ranks[at]![1].value, top)),
      item,
    ]);
    const chosen = anyOf(
      run,
      best.filter(([guard]) => guard !== NEVER),
    );
    return run.select(
      run.where(chosen, (definite) => definite === undefined),
      null,
      chosen,
    );
  });
};

/** Returns a mixed certificate with the given contents of its votes. */
export const mixedCertificateOf = (
  contents: readonly GuardedEntry[],
  certificate: MixedCertificate,
): GuardedList => {
  const set = new GuardedList("set", [], false);
  set.certificate = certificate;
  set.entries = contents.map(([guard, item]) => {
    if (certificate.isMerged) return [guard, item];
    const member = new GuardedRecord({
      ...(item.value as GuardedRecord).fields,
      [COPY_FIELD]: COPY_NUMBER,
    });
    member.memberOf = set;
    return [guard, { ...item, value: member }];
  });
  return set;
};

const contentsOf: LanguageFunction = ({ run, keepsCounts }, votes) =>
  onVotes(run, votes, "contentsOf", (set) => {
    const source = guardedEntries(run, set);
    const contents = source.map(([guard, { value, rank }], at): GuardedEntry => {
      const content = withoutVoter(run, value);
      // The signatures are verified on the votes, which must therefore stay as they are.
      forbidChanges(value);
      forbidChanges(content);
      return [guard, { value: content, rank: set.isOrdered ? () => [[ALWAYS, [0, at]]] : rank }];
    });
    return mixedCertificateOf(contents, { isMerged: !keepsCounts, source });
  });

/** The number of distinct votes in a certificate in which equal votes have merged. */
export const distinctVotesIn = (run: GuardedRun, { entries }: GuardedList): Guarded =>
  countOf(run, setOfArray(run, new GuardedList("array", entries, false)).entries);

/** The prototype of a result of `oneOf`, which is no plain record and so cannot be read. */
const CHOICE = { [Symbol.toStringTag]: "Choice" };
/** For each result of `oneOf`, any of its outcomes. */
const CHOICES = new WeakMap<object, Guarded>();

/** Replaces a result of `oneOf` by any of its outcomes. */
export const chosenOutcomeOf = (run: GuardedRun, result: Guarded): Guarded =>
  run.merge(
    guardedCases(result).map(([guard, one]) => [
      guard,
      (one instanceof GuardedRecord && CHOICES.get(one)) || one,
    ]),
  );

const oneOf: LanguageFunction = ({ run }, table) =>
  run.each(table, (outcomes) => {
    const labels = fixedNamesOf(run, outcomes) ?? unusual("oneOf");
    if (labels.some((label) => ["", "state"].includes(label) || label.includes(LABEL_SEPARATOR)))
      unusual("oneOf");
    const offered = labels.map((label): GuardedCase<Guarded> => {
      const outcome = chosenOutcomeOf(run, guardedField(run, outcomes as GuardedRecord, label));
      const isOutcome = run.where(
        outcome,
        (definite) =>
          definite instanceof GuardedRecord &&
          "sends" in definite.fields &&
          "state" in definite.fields,
      );
      run.fail(
        "pass oneOf a value that is no outcome",
        run.bdd.unless(
          run.where(outcome, (definite) => definite !== null),
          isOutcome,
        ),
      );
      return [isOutcome, outcome];
    });
    const choice = new GuardedRecord(Object.create(CHOICE) as object);
    CHOICES.set(choice, anyOf(run, offered));
    return run.select(run.bdd.any(offered.map(([guard]) => guard)), choice, null);
  });

const to: LanguageFunction = ({ run }, receivers, tag, payload) => {
  const list = run.each(receivers, (definite) => {
    if (typeof definite === "string") return arrayOf([definite]);
    return definite instanceof GuardedList && definite.kind === "array"
      ? definite
      : run.fail("send to no node");
  });
  const fields = run.each(payload, (definite) => {
    if (definite === undefined) return new GuardedRecord({});
    return definite === null || definite instanceof GuardedRecord
      ? definite
      : run.fail("send a message that is no record");
  });
  run.fail(
    "send a message without a name",
    run.where(tag, (definite) => typeof definite !== "string"),
  );
  return new GuardedRecord({ to: list, tag, payload: fields });
};

const become = (run: GuardedRun, { entries, isOrdered }: GuardedList): Guarded => {
  const [first, ...rest] = entries;
  if (first?.[0] !== ALWAYS) return unusual("become");
  const state = first[1].value;
  run.fail(
    "pass become no state",
    run.where(state, (definite) => definite === undefined),
  );
  for (const [guard, { value }] of rest)
    run.fail(
      "pass become a value that is no message",
      run.bdd.and(
        guard,
        run.where(
          value,
          (definite) => !(definite instanceof GuardedRecord && "to" in definite.fields),
        ),
      ),
    );
  return new GuardedRecord({ state, sends: new GuardedList("array", rest, isOrdered) });
};

/** Each function, with the least and the most arguments that it is followed with. */
const FUNCTIONS: Readonly<
  Record<Exclude<BuiltIn, "become" | "quorum">, readonly [number, number, LanguageFunction]>
> = {
  add: [2, 2, ({ run }, set, value) => withItem(run, frozen(run, set, "add", "set"), { value })],
  put: [
    3,
    3,
    ({ run }, map, key, value) => {
      // An absent map, as in an optional field, counts as empty.
      const present = run.select(run.where(map, isNullish), new GuardedList("map", []), map);
      return withItem(run, collectionOf(run, present, "put", "map"), { key, value });
    },
  ],
  remove: [
    2,
    2,
    ({ run }, list, key) => withoutKey(run, collectionOf(run, list, "remove", "set", "map"), key),
  ],
  equal: [2, 2, ({ run }, one, other) => run.boolean(whereEqual(run, one, other))],
  atLeast: [
    2,
    3,
    (calls, threshold, votes, selector) =>
      onVotes(calls.run, votes, "atLeast", (set) =>
        reaches(
          calls.run,
          threshold,
          selectedIn(calls, set, selector),
          set.certificate?.isMerged ? 1 : Infinity,
        ),
      ),
  ],
  atLeastVoters: [
    2,
    3,
    (calls, threshold, votes, selector) =>
      onVotes(calls.run, votes, "atLeastVoters", (set) =>
        reaches(calls.run, threshold, [...votersIn(calls, set, selector).values()]),
      ),
  ],
  hasVoted: [
    2,
    3,
    (calls, votes, node, selector) =>
      onVotes(calls.run, votes, "hasVoted", (set) => {
        const voters = votersIn(calls, set, selector);
        return calls.run.each(node, (id) =>
          typeof id === "string"
            ? calls.run.boolean(voters.get(id) ?? NEVER)
            : calls.run.fail("call hasVoted without a node"),
        );
      }),
  ],
  dropVotes: [
    2,
    2,
    (calls, votes, pattern) =>
      onVotes(calls.run, votes, "dropVotes", (set) => {
        if (guardedCases(pattern).some(([, one]) => isScalarValue(one))) unusual("dropVotes");
        const dropped = selectedIn(calls, set, pattern, false);
        const kept = guardedEntries(calls.run, set).map(([guard, item], at): GuardedEntry => [
          calls.run.bdd.unless(guard, dropped[at]!),
          item,
        ]);
        return derivedList(set, "set", kept);
      }),
  ],
  leaderOf: [
    2,
    2,
    ({ run }, round, nodes) => {
      const leader = (at: Definite, list: Definite): Guarded => {
        if (!(list instanceof GuardedList && list.kind === "array")) return NOT_THERE;
        if (typeof at !== "number" || !Number.isInteger(at) || at < 0) return undefined;
        return run.merge(
          guardedCases(countOf(run, list.entries)).map(([guard, length]) => [
            guard,
            itemAt(run, list, at % (length as number)),
          ]),
        );
      };
      const node = combine(run, round, nodes, leader, "leaderOf");
      return run.each(node, (id) => id ?? run.fail("call leaderOf without a round or a node"));
    },
  ],
  highest: [3, 4, highest],
  contentsOf: [1, 1, contentsOf],
  oneOf: [1, 1, oneOf],
  to: [2, 3, to],
};

/** `add` may return its very argument, so a later change of that would change the result too. */
const frozen = (run: GuardedRun, value: Guarded, name: string, kind: string): GuardedList => {
  for (const [, one] of guardedCases(value)) if (one instanceof GuardedList) one.creation = null;
  return collectionOf(run, value, name, kind);
};

export const languageFunctionOf = (calls: LanguageCalls, name: BuiltIn): GuardedFunction => {
  if (name === "quorum") return unusual(name);
  if (name === "become")
    return new GuardedFunction(
      ([given]) => become(calls.run, given as GuardedList),
      Infinity,
      true,
    );
  const [least, most, implementation] = FUNCTIONS[name];
  return new GuardedFunction((passed) => {
    const given = name === "add" || name === "remove" ? withoutPosition(passed) : passed;
    return given.length < least || given.length > most
      ? unusual(name)
      : implementation(calls, ...given);
  });
};

/** Drops the index and the array that `list.reduce(add, empty)` passes too, as `expectNoMore` allows. */
const withoutPosition = (given: readonly Guarded[]): readonly Guarded[] => {
  const [, , index, array] = given;
  const isFromReduce =
    given.length === 4 &&
    guardedCases(index).every(([, value]) => typeof value === "number") &&
    array instanceof GuardedList &&
    array.kind === "array";
  return isFromReduce ? given.slice(0, 2) : given;
};
