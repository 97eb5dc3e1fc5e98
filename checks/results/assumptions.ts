/**
 * What the verdict on a model can assume, as data: `assume("symmetry", "rules")` reads "the rules
 * are symmetric". The tables here give each kind its class (`caveats.ts`), its text, which completes
 * "assuming that", and its remedy. Scripts compare the texts, so they must not change.
 */
import { distinctBy } from "../base/collections.ts";
import {
  bound,
  type Caveat,
  type CaveatClass,
  type CaveatKind,
  detail,
  open,
  refuted,
} from "./caveats.ts";

interface Wording {
  readonly text: string;
  /** How to verify the assumption, or do without it. */
  readonly remedy: string;
}

const FINER_TIMING =
  "scale all durations up, as from 3 to 6, to try finer timing; if the design counts ticks, set discrete: true";
const VERIFY_FULLY = "check --verify-reductions verifies what is partly verified";
const SEARCH_INSTEAD = "--method search verifies it, at a smaller size";

/** Reports list their assumptions in the order of this table. */
const ASSUMPTIONS = {
  "unverified-reduction": detail((name: string) => ({
    text: `${name} changes no verdict (check verifies that)`,
    remedy: `check verifies ${name}; use smaller parameters if it does not finish`,
  })),
  recursion: open(() => ({
    text: "the rules follow the recursion that the model declares",
    remedy: "--method search checks the rules without the recursion, at a smaller size",
  })),
  "only-counting": open(() => ({ text: "nodes only count votes", remedy: VERIFY_FULLY })),
  // A rule that waits for a quorum but stores no vote fires only because the checker delivers all
  // votes at once. No replay with single votes can confirm its runs, so even a violation assumes this.
  "votes-as-guards": bound(() => ({
    text: "nodes only count votes, and count those in flight",
    remedy: "store each vote in the node's state, so that countsVotes can be verified",
  })),
  "run-with-single-votes": open((name: string) => ({
    text: `a run with single votes exercises ${name}`,
    remedy: VERIFY_FULLY,
  })),
  "strong-fairness": bound((events: string) => ({
    text: `fairness is strong for ${events}`,
    remedy: `make sure that your system cannot starve ${events}, or remove stronglyFair`,
  })),
  "late-crash-record": detail(() => ({
    text: "the history may record a crash as late as the restart",
    remedy: "let no property depend on when the history learns of a crash, or remove perfect",
  })),
  "inbox-of-broken-connection": detail(() => ({
    text: "inboxEmpty is false at the end of a broken connection until it has reconnected",
    remedy: "to judge a node with a broken connection, state the property without inboxEmpty",
  })),
  symmetry: open((functions: string) => ({
    text: `the ${functions} are symmetric`,
    remedy: VERIFY_FULLY,
  })),
  "compared-versions": open((functions: string) => ({
    text: `versions are only copied and compared in ${functions}`,
    remedy:
      "check verifies this in Node, if no version goes into a string, a record's key, a bound function or a class",
  })),
  "joint-step-stops": bound((tag: string) => ({
    text: `${tag} stops while a node cannot take part`,
    remedy: `to let the other nodes go on, replace the joint step ${tag} with messages`,
  })),

  "atomic-file-changes": bound((...changes: string[]) => ({
    text: `${changes.join(" and ")} ${changes.length === 1 ? "is" : "are"} atomic in a power loss`,
    remedy:
      "make sure that your file system makes these changes atomically, as one with a journal does",
  })),
  "uninterrupted-rule": open((rule: string) => ({
    text: `no crash falls between the file changes of ${rule}`,
    remedy: `make each file change of ${rule} by a file call, in a rule of one node`,
  })),
  "unrecorded-interruption": open((rule: string) => ({
    text: `the history records nothing of ${rule} if a crash interrupts it`,
    remedy: `split ${rule}, so that its file calls and what the history records are separate steps`,
  })),
  "threshold-signatures": bound(() => ({
    text: "certificates are threshold signatures",
    remedy:
      "if yours list their signatures, give the certificate its signers, so that traitors can take it apart",
  })),
  "counted-signers": bound((field: string) => ({
    text: `rules only count the signers in ${field}, up to the number of nodes`,
    remedy: `make sure that no rule reads who has signed ${field}`,
  })),
  "obsolete-not-in-flight": bound(() => ({
    text: "obsolete messages are no longer in flight",
    remedy: "remove obsolete from the model, so that those messages stay in flight",
  })),

  "pure-quantifiers": detail((property: string) => ({
    text: `the functions that ${property} passes to every and some have no side effects`,
    remedy: SEARCH_INSTEAD,
  })),
  "never-throws": detail((subject: string) => ({
    text: `${subject} never throws`,
    remedy: SEARCH_INSTEAD,
  })),
  "valid-recorders": detail(() => ({
    text: "no recorder of the history throws or leaves its schema",
    remedy: SEARCH_INSTEAD,
  })),

  "bounds-end-runs": bound(() => ({
    text: "runs end where a due timer would exceed caps or within",
    remedy: "raise caps or relax within, so that due timers can fire",
  })),
  "limit-ends-runs": bound((timer: string) => ({
    text: `runs end when ${timer} is due beyond its limit`,
    remedy: `raise the limit of ${timer}, or remove it and bound the state instead`,
  })),
  "time-unit": open((units: string) => ({ text: `time passes in ${units}`, remedy: FINER_TIMING })),
  "time-unit-matters": open((units: string, reader: string) => ({
    text: `time passes in ${units}, on which ${reader} may depend`,
    remedy: FINER_TIMING,
  })),
  "drift-steps": bound((step: string) => ({
    text: `clocks drift in steps of ${step}`,
    remedy: FINER_TIMING,
  })),
  "time-thresholds": open((unit: string) => ({
    text: `all thresholds are multiples of ${unit}`,
    remedy: VERIFY_FULLY,
  })),

  "single-votes": detail((reasons: string) => ({
    text: `votes arrive one by one (${reasons})`,
    remedy: "correct the rule or property for which the note says that countsVotes is not used",
  })),
  "lost-not-in-flight": detail((reasons: string) => ({
    text: `a lost message is no longer in flight (${reasons})`,
    remedy: "if a property must see a lost message in flight, record the message in the history",
  })),

  "connection-defaults": open(() => ({
    text: "connections behave as their defaults say",
    remedy: "state each field of connections in the scenario",
  })),
  "unnoticed-crash": open((roles: string, connection: string) => ({
    text: `a crash of ${roles} breaks no ${connection}`,
    remedy: "list the roles whose crash breaks connections in connections.of",
  })),
  "closes-first": open((roles: string) => ({
    text: `${roles} closes a broken connection before it reconnects`,
    remedy: "connections: { closesFirst: [] } also tries a reconnection before the close",
  })),
  "no-half-open": open(() => ({
    text: "both ends eventually notice a broken connection",
    remedy: "list the roles without keep-alive in connections.halfOpen",
  })),
  "no-read-after-close": open(() => ({
    text: "no message of a connection is handled after its Disconnected",
    remedy: "list the roles that queue their messages in connections.readsAfterClose",
  })),
  "no-rerouted-reply": open(() => ({
    text: "the reply to a message from a broken connection is lost",
    remedy: "connections: { reroutesReplies: true } sends such a reply on the new connection",
  })),
  "crash-resets-links": open(() => ({
    text: "a crash breaks connections, and loses the messages to its node",
    remedy:
      "set resetsLinks: true if a crash loses those messages, or else also check without disconnect",
  })),
  "few-broken-connections": open((limit: string) => ({
    text: `no node has more than ${limit} broken connections to one peer at once`,
    remedy: "give disconnect, crash and restart small budgets, so that fewer connections break",
  })),

  "inbox-order": open(() => ({
    text: "nodes read their messages in the fixed order",
    remedy: 'inboxOrder: "any" in the scenario tries every order, and "fixed" states this one',
  })),
  "turn-order": open(() => ({
    text: "nodes take their turns in the order in which their roles are declared",
    remedy: "let each property that observes several roles wait until all have taken their turn",
  })),
  "few-copies": open(() => ({
    text: "a few copies of a message have the effect of many",
    remedy: "let each node count or forward a message only once, however often a traitor sends it",
  })),

  "sampled-runs": open((property: string) => ({
    text: `${property} holds in all runs as in those that were simulated`,
    remedy: SEARCH_INSTEAD,
  })),
  "sampled-sizes": open((part: string) => ({
    text: `${part} acts at every size as at those that were sampled`,
    remedy: "write that function in the form that prove suggests, so that it needs no samples",
  })),
  "not-replayed": bound((reason: string) => ({
    text: `the rules allow the violation (${reason})`,
    remedy: "prove replays the run with more time, or with --assume for a smaller size",
  })),

  // The caller's `Checkpoints` object and the queue supply these two texts.
  "checkpoint-inputs": open((text: string) => ({
    text,
    remedy: "if an input may have changed, check again in an empty --checkpoint folder",
  })),
  "queue-inputs": open((text: string) => ({
    text,
    remedy: "if an input may have changed, check again without --queue",
  })),
} satisfies Record<string, CaveatKind<(...about: string[]) => Wording>>;

/**
 * The outcomes of a verification that has not removed its assumption. The text follows that of the
 * assumption in parentheses, and the remedy, if any, replaces that of the assumption. An
 * outcome that leaves the question open does not change the assumption's class.
 */
const VERIFICATIONS = {
  "work-limit": open(() => ({
    text: "partly verified; check --verify-reductions verifies it fully",
    remedy: VERIFY_FULLY,
  })),
  "state-limit": open((states: string) => ({
    text: `partly verified, in ${states} states; check --verify-reductions verifies it fully`,
    remedy: VERIFY_FULLY,
  })),
  stopped: open((limit: string) => ({
    text: `its verification reached the ${limit} limit`,
    remedy: `raise the ${limit} limit, so that the assumption can be verified`,
  })),
  "invalid-model": open((message: string) => ({
    text: `otherwise the model is invalid: ${message}`,
    remedy: "widen the schema that the verdict names, so that the assumption can be verified",
  })),
  "witness-met": open((witnesses: string) => ({ text: `otherwise a run meets ${witnesses}` })),
  "other-inbox-order": refuted((failure: string) => ({
    text: `in another order, ${failure}`,
    remedy:
      'set inboxOrder: "any" in the scenario to see the run, or "fixed" if your nodes read in this order',
  })),
  "other-roles": refuted((roles: string, failure: string) => ({
    text: `with the roles in the order ${roles}, ${failure}`,
  })),
  violated: refuted((property: string, setting: string) => ({
    text: `without it ${property} is violated: see ${setting}`,
    remedy: `${property} needs it: make sure that your nodes behave so, and state it in ${setting}`,
  })),
} satisfies Record<string, CaveatKind<(...about: string[]) => Partial<Wording>>>;

export type AssumptionKind = keyof typeof ASSUMPTIONS;
type VerificationKind = keyof typeof VERIFICATIONS;

export const ASSUMPTION_KINDS = Object.keys(ASSUMPTIONS) as AssumptionKind[];
export const VERIFICATION_KINDS = Object.keys(VERIFICATIONS) as VerificationKind[];

export interface Assumption {
  readonly kind: AssumptionKind;
  /** The names and numbers that the text mentions. */
  readonly about: readonly string[];
  /** How an attempt to verify the assumption has ended; absent if none was made. */
  readonly verification?: { readonly kind: VerificationKind; readonly about: readonly string[] };
}

export const assume = <Kind extends AssumptionKind>(
  kind: Kind,
  ...about: Parameters<(typeof ASSUMPTIONS)[Kind]["word"]>
): Assumption => ({ kind, about });

export const withVerification = <Kind extends VerificationKind>(
  assumption: Assumption,
  kind: Kind,
  ...about: Parameters<(typeof VERIFICATIONS)[Kind]["word"]>
): Assumption => ({ ...assumption, verification: { kind, about } });

export const partlyVerified = (assumption: Assumption): Assumption =>
  withVerification(assumption, "work-limit");

const wordingOf = ({ kind, about, verification }: Assumption): Wording => {
  const wordAssumption: (...about: string[]) => Wording = ASSUMPTIONS[kind].word;
  const { text, remedy } = wordAssumption(...about);
  if (verification === undefined) return { text, remedy };

  const wordOutcome: (...about: string[]) => Partial<Wording> =
    VERIFICATIONS[verification.kind].word;
  const outcome = wordOutcome(...verification.about);
  return { text: `${text} (${outcome.text})`, remedy: outcome.remedy ?? remedy };
};

export const assumptionText = (assumption: Assumption): string => wordingOf(assumption).text;

export const assumptionRemedy = (assumption: Assumption): string => wordingOf(assumption).remedy;

const classOf = ({ kind, verification }: Assumption): CaveatClass =>
  verification !== undefined && VERIFICATIONS[verification.kind].class === "refuted"
    ? "refuted"
    : ASSUMPTIONS[kind].class;

/** The assumptions that only random tests support. */
const SAMPLE_KINDS = new Set<AssumptionKind>(["recursion", "sampled-runs", "sampled-sizes"]);

/**
 * Returns a caveat for each assumption of a verdict. `assumed` only supplies their kinds, since it
 * also lists what other properties assume.
 */
export const caveatsOfAssumptions = ({
  assumptions = [],
  assumed = [],
}: AssumptionFields): readonly Caveat[] =>
  assumptions.map((text): Caveat => {
    const assumption = assumed.find((candidate) => assumptionText(candidate) === text);
    if (assumption === undefined)
      return { kind: UNNAMED, class: "open", text: `it is not verified that ${text}` };

    const { kind } = assumption;
    const basis = SAMPLE_KINDS.has(kind) ? "only a sample suggests" : "it is not verified";
    const lead = classOf(assumption) === "refuted" ? "only under the assumption" : basis;
    const remedy = assumptionRemedy(assumption);
    return { kind, class: classOf(assumption), text: `${lead} that ${text}`, remedy };
  });

/** The kind of an assumption of which a report has only the text. */
export const UNNAMED = "unnamed";

/** Whether an assumption cannot hide a failure, so that only `--verbose` prints it. */
export const isDetail = (assumption: Assumption): boolean => classOf(assumption) === "detail";

/** Removes duplicates and the members of `except`, and sorts the rest by kind. */
export const listAssumptions = (
  assumptions: readonly Assumption[],
  except: readonly Assumption[] = [],
): readonly Assumption[] => {
  const excluded = new Set(except.map(assumptionText));
  const rankOf = ({ kind }: Assumption): number => ASSUMPTION_KINDS.indexOf(kind);
  return distinctBy(assumptions, assumptionText)
    .filter((assumption) => !excluded.has(assumptionText(assumption)))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
};

interface AssumptionFields {
  readonly assumptions?: readonly string[];
  readonly assumed?: readonly Assumption[];
}

/** Adds assumptions to the verdict of a report, both as texts and as data. */
export const withAssumptions = <Report extends object>(
  report: Report & AssumptionFields,
  more: readonly Assumption[],
): Report & AssumptionFields => {
  if (more.length === 0) return report;
  return {
    ...report,
    assumptions: [...new Set([...(report.assumptions ?? []), ...more.map(assumptionText)])],
    assumed: distinctBy([...(report.assumed ?? []), ...more], assumptionText),
  };
};

/** Whether a pass by composition rests on random tests, of the rules or of a property. */
export const isSampledComposition = ({ assumed = [] }: AssumptionFields): boolean =>
  assumed.some(({ kind }) => kind === "recursion" || kind === "sampled-runs");
