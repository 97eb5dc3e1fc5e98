/**
 * Presumed-abort commit of one transaction. Node 0 coordinates, and takes the request `begin`; all
 * other nodes are participants, which vote yes unless they have taken `give-up` or restarted. Every
 * request is answered with the outcome, once its node knows it. `services/bank.ts` runs any number
 * of transactions with the same roles.
 */
import { Positive, Schema as S, variant } from "../codec.ts";
import { define } from "../define.ts";
import { NOTHING } from "../step.ts";
import {
  COORDINATOR,
  Coordinator,
  CoordinatorRecord,
  Kind,
  Participant,
  ParticipantRecord,
} from "./presumed-abort/roles.ts";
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

export { Coordinator, Participant } from "./presumed-abort/roles.ts";

const Request = S.Union(variant("begin", {}), variant("give-up", {}), AwaitOutcome);

export interface PresumedAbortTypes {
  readonly message: { readonly kind: Kind };
  readonly record: CoordinatorRecord | ParticipantRecord;
  readonly request: typeof Request.Type;
  readonly result: Outcome;
}

export interface PresumedAbortView {
  readonly role: "coordinator" | "participant";
  readonly phase: string;
  /** The participants that have voted yes or, after a commit, have acknowledged it. */
  readonly responded?: readonly number[];
}

const Options = S.Struct({
  /** The milliseconds that the coordinator waits for votes, and a participant for the prepare. */
  voteTimeout: Positive,
  prepareTimeout: Positive,
  /** The milliseconds between the inquiries of an uncertain participant. */
  decisionTimeout: Positive,
  /** The milliseconds after which the coordinator repeats unanswered messages. */
  retry: Positive,
});
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  voteTimeout: 1_000,
  prepareTimeout: 60_000,
  decisionTimeout: 1_000,
  retry: 200,
};

type Role = (
  boot: SiteBoot<PresumedAbortTypes>,
  options: Options,
) => Site<PresumedAbortTypes, PresumedAbortView>;

const coordinator: Role = ({ group, isRestart, records }, { voteTimeout, retry }) => {
  const count = group.size - 1;
  const log = records as readonly CoordinatorRecord[];
  const site = isRestart ? Coordinator.recover(count, log) : new Coordinator(count);
  const isCollecting = () => site.phase === "collecting";
  // A coordinator that forgets the transaction after a commit must not presume abort to a client.
  const forgotten = isRestart && log.length === 0 ? "aborted" : "committed";
  return {
    requests: { begin: () => site.begin(), outcome: () => NOTHING },
    timers: {
      "vote-timeout": { period: voteTimeout, runs: isCollecting, fire: () => site.voteTimeout() },
      retry: {
        period: retry,
        runs: () => isCollecting() || site.phase === "committed",
        fire: () => site.retry(),
      },
    },
    receive: (from, { kind }) => site.receive(from, kind),
    link: () => (group.isConnected ? site.wake() : NOTHING),
    result: () => (site.phase === "forgotten" ? forgotten : outcomeOf(site.phase)),
    view: () => ({ role: "coordinator", phase: site.phase, responded: site.responded }),
  };
};

const participant: Role = ({ group, isRestart, records }, { prepareTimeout, decisionTimeout }) => {
  const { self } = group;
  const count = group.size - 1;
  const log = records as readonly ParticipantRecord[];
  const site = isRestart ? Participant.recover(self, count, log) : new Participant(self, count);
  return {
    requests: { "give-up": () => site.giveUp(), outcome: () => NOTHING },
    timers: {
      "prepare-timeout": {
        period: prepareTimeout,
        runs: () => site.phase === "working",
        fire: () => site.giveUp(),
      },
      "decision-timeout": {
        period: decisionTimeout,
        runs: () => site.phase === "ready",
        fire: () => site.wake(),
      },
    },
    receive: (from, { kind }) => site.receive(from, kind),
    link: () => (group.isConnected ? site.wake() : NOTHING),
    result: () => outcomeOf(site.phase),
    view: () => ({ role: "participant", phase: site.phase }),
  };
};

const codecs = siteCodecs<PresumedAbortTypes>({
  message: S.Struct({ kind: Kind }),
  record: S.Union(CoordinatorRecord, ParticipantRecord),
  request: Request,
});

export default define<
  Options,
  Founded<PresumedAbortTypes>,
  SiteCore<PresumedAbortTypes, PresumedAbortView>
>({
  name: "presumed-abort",
  links: "lossy",
  codecs,
  options: Options,
  defaults: DEFAULTS,
  core: (boot, options) =>
    siteCore(boot, (site: SiteBoot<PresumedAbortTypes>) =>
      (site.group.self === COORDINATOR ? coordinator : participant)(site, options),
    ),
});
