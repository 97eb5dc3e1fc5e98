/**
 * Two-phase commit of one transaction: Bernstein, Hadzilacos & Goodman, "Concurrency Control and
 * Recovery in Database Systems" (1987), section 7.4. The coordinator collects a vote from every
 * participant, logs its decision, and then announces it.
 *
 * Invariant: no two nodes decide differently. A commit needs every participant's yes, and a
 * participant that has voted yes is uncertain: it leaves the decision to the coordinator.
 *
 * Example: participant 1 votes yes, and the vote of participant 2 is lost. The coordinator times
 * out and aborts. Participant 1 has to wait for that decision: had the vote arrived, the
 * transaction would have committed.
 *
 * Node 0 coordinates, and takes the request `begin`; all other nodes are participants. The response
 * to every request is the outcome, once its node knows it. The coordinator repeats its messages
 * until all have responded, also after a restart. There is no cooperative termination protocol, so
 * an uncertain participant blocks while the coordinator is down.
 */
import { Positive, Schema as S, variant } from "../codec.ts";
import { define } from "../define.ts";
import { NOTHING } from "../step.ts";
import {
  AwaitOutcome,
  type Outcome,
  outcomeOf,
  type Founded,
  type Site,
  type SiteBoot,
  siteCodecs,
  type SiteCore,
  siteCore,
} from "./site.ts";
import {
  Coordinator,
  type CoordinatorRecord,
  Kind,
  LogRecord,
  Participant,
} from "./two-phase-commit/roles.ts";

export { Coordinator, Participant } from "./two-phase-commit/roles.ts";

const Request = S.Union(variant("begin", {}), variant("vote", { isYes: S.Boolean }), AwaitOutcome);

export interface TwoPhaseTypes {
  readonly message: { readonly kind: Kind };
  readonly record: LogRecord;
  readonly request: typeof Request.Type;
  readonly result: Outcome;
}

export interface TwoPhaseView {
  readonly role: "coordinator" | "participant";
  readonly phase: string;
  readonly yes?: readonly number[];
  readonly acknowledged?: readonly number[];
  readonly vote?: boolean | null;
}

const Options = S.Struct({
  /** Whether a participant votes yes at once, or waits for a `vote` request after the prepare. */
  votes: S.Literal("yes", "on-request"),
  /**
   * Whether a participant acknowledges a repeated commit again. In the model it does not, so after
   * a lost acknowledgement the coordinator repeats the commit for ever.
   */
  acknowledgesRepeats: S.Boolean,
  /** The milliseconds that the coordinator waits for votes, and a participant for the prepare. */
  voteTimeout: Positive,
  prepareTimeout: Positive,
  /** The milliseconds after which the coordinator repeats a message that has had no response. */
  retry: Positive,
});
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  votes: "yes",
  acknowledgesRepeats: true,
  voteTimeout: 1_000,
  prepareTimeout: 60_000,
  retry: 200,
};

type Role = (boot: SiteBoot<TwoPhaseTypes>, options: Options) => Site<TwoPhaseTypes, TwoPhaseView>;

const coordinator: Role = ({ group, records }, { voteTimeout, retry }) => {
  const site = Coordinator.recover(group.size - 1, records as readonly CoordinatorRecord[]);
  return {
    requests: { begin: () => site.begin(), outcome: () => NOTHING },
    timers: {
      "vote-timeout": {
        period: voteTimeout,
        runs: () => site.phase === "collecting",
        fire: () => site.voteTimeout(),
      },
      retry: {
        period: retry,
        runs: () => site.phase !== "idle" && !site.isForgettable,
        fire: () => site.retry(),
      },
    },
    receive: (from, { kind }) => site.receive(from, kind),
    result: () => outcomeOf(site.phase),
    view: () => ({
      role: "coordinator",
      phase: site.phase,
      yes: site.yes,
      acknowledged: site.acknowledged,
    }),
  };
};

const participant: Role = ({ records }, { votes, acknowledgesRepeats, prepareTimeout }) => {
  const site = Participant.recover(
    records.filter((record) => record !== "begin"),
    acknowledgesRepeats,
  );
  return {
    requests: {
      vote: ({ isYes }) => {
        const step = site.castVote(isYes);
        return step === NOTHING ? "not-asked" : step;
      },
      outcome: () => NOTHING,
    },
    timers: {
      "prepare-timeout": {
        period: prepareTimeout,
        runs: () => site.phase === "working",
        fire: () => site.prepareTimeout(),
      },
    },
    receive: (from, { kind }) => {
      const step = site.receive(from, kind);
      if (site.phase !== "asked" || votes === "on-request") return step;

      const { records: voted, messages } = site.castVote(true);
      return { records: [...step.records, ...voted], messages };
    },
    result: () => outcomeOf(site.phase),
    view: () => ({ role: "participant", phase: site.phase, vote: site.vote }),
  };
};

const codecs = siteCodecs<TwoPhaseTypes>({
  message: S.Struct({ kind: Kind }),
  record: LogRecord,
  request: Request,
});

export default define<Options, Founded<TwoPhaseTypes>, SiteCore<TwoPhaseTypes, TwoPhaseView>>({
  name: "two-phase-commit",
  links: "lossy",
  codecs,
  options: Options,
  defaults: DEFAULTS,
  core: (boot, options) =>
    siteCore(boot, (site: SiteBoot<TwoPhaseTypes>) =>
      (site.group.self === 0 ? coordinator : participant)(site, options),
    ),
});
