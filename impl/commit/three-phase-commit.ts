/**
 * Three-phase commit of one transaction, for teaching. Node 0 coordinates, and takes the request
 * `begin`; all other nodes are participants, which vote yes unless they have taken `refuse`. Every
 * request is answered with the outcome, once its node knows it.
 *
 * A closed connection counts as the peer's crash, so a partition can break atomicity. A node that
 * restarts has lost its state, and takes no further part.
 */
import { Positive, Schema as S, variant } from "../codec.ts";
import { define } from "../define.ts";
import type { Group } from "../parts/group.ts";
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
import { Coordinator, Kind, Participant, type Phase } from "./three-phase-commit/roles.ts";

export { Coordinator, Participant } from "./three-phase-commit/roles.ts";

const Request = S.Union(variant("begin", {}), variant("refuse", {}), AwaitOutcome);

export interface ThreePhaseTypes {
  readonly message: { readonly kind: Kind };
  readonly record: never;
  readonly request: typeof Request.Type;
  readonly result: Outcome;
}

export interface ThreePhaseView {
  readonly role: "coordinator" | "participant" | "stopped";
  readonly phase: Phase;
  /** The coordinator, or the participant that has taken over. */
  readonly leader: number;
  /** The nodes for which a leader no longer waits in its present phase. */
  readonly heard: readonly number[];
}

const Options = S.Struct({
  /** The milliseconds from a closed connection until the peer's last messages must have arrived. */
  peerTimeout: Positive,
});
export type Options = typeof Options.Type;

type ThreePhaseSite = Site<ThreePhaseTypes, ThreePhaseView>;

/** What both roles share: the failure detector has a timer `peer-timeout:N` for each peer. */
const common = (site: Coordinator | Participant, group: Group, { peerTimeout }: Options) => {
  const stopped = new Set<number>();
  const timerOf = (peer: number) => ({
    period: peerTimeout,
    runs: () => stopped.has(peer) && site.awaits(peer),
    fire: () => site.stopped(peer),
  });
  return {
    timers: Object.fromEntries(group.others.map((peer) => [`peer-timeout:${peer}`, timerOf(peer)])),
    link: (peer, up) => {
      if (!up) stopped.add(peer);
      return NOTHING;
    },
    receive: (from, { kind }) => site.receive(from, kind),
    result: () => outcomeOf(site.phase),
  } satisfies Partial<ThreePhaseSite>;
};

const coordinator = (group: Group, options: Options): ThreePhaseSite => {
  const site = new Coordinator(group.size - 1);
  const isReady = () => group.isConnected || site.phase !== "initial";
  return {
    ...common(site, group, options),
    requests: { begin: () => (isReady() ? site.begin() : "not-connected"), outcome: () => NOTHING },
    view: () => ({ role: "coordinator", phase: site.phase, leader: 0, heard: site.heard }),
  };
};

const participant = (group: Group, options: Options): ThreePhaseSite => {
  const site = new Participant(group.self, group.size - 1);
  return {
    ...common(site, group, options),
    requests: { refuse: () => site.refuse(), outcome: () => NOTHING },
    view: () => ({
      role: "participant",
      phase: site.phase,
      leader: site.leader,
      heard: site.moved,
    }),
  };
};

const STOPPED: ThreePhaseSite = {
  requests: {},
  timers: {},
  receive: () => NOTHING,
  result: () => null,
  view: () => ({ role: "stopped", phase: "initial", leader: 0, heard: [] }),
};

const codecs = siteCodecs<ThreePhaseTypes>({
  message: S.Struct({ kind: Kind }),
  record: S.Never,
  request: Request,
});

export default define<Options, Founded<ThreePhaseTypes>, SiteCore<ThreePhaseTypes, ThreePhaseView>>(
  {
    name: "three-phase-commit",
    links: "reliable",
    codecs,
    options: Options,
    defaults: { peerTimeout: 200 },
    core: (boot, options) =>
      siteCore(boot, (site: SiteBoot<ThreePhaseTypes>) =>
        site.isRestart
          ? STOPPED
          : (site.group.self === 0 ? coordinator : participant)(site.group, options),
      ),
  },
);
