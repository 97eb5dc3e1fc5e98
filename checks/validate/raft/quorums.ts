/**
 * Chooses the quorum on which each election and each commit of a run rests. The states do not show
 * which votes and acknowledgements were sent, so the choice is the most favourable one: it prefers
 * nodes that never lose the vote or the entry. A correct Raft always has a majority of those, and
 * may freely lose what it has not made durable. If there is none, the model rejects the run.
 */
import { EMPTY_LOG_END, isAsUpToDate, type LogEnd, type RaftSample } from "./samples.ts";

export interface RaftElection {
  readonly leader: string;
  readonly term: number;
  /** The end of the leader's log as a candidate. */
  readonly end: LogEnd;
}

export interface RaftCommit extends LogEnd {
  readonly leader: string;
}

/** What the model must do at a logged state. */
export interface QuorumParts {
  readonly acknowledges: RaftCommit[];
  readonly votesIn: RaftElection[];
  /** `quorum` may be too small. It omits the leader. */
  wins?: RaftElection & { readonly quorum: readonly string[] };
  /** `quorum` may be too small. It has the leader only if the leader's own copy counts. */
  commits?: RaftCommit & { readonly quorum: readonly string[] };
}

/** A state in which a node may have given its support. A lower rank is more favourable. */
interface Support {
  readonly sample: RaftSample;
  readonly rank: number;
}

type History = readonly RaftSample[];

export const chooseRaftQuorums = (samples: History): ReadonlyMap<RaftSample, QuorumParts> => {
  const histories = [...Map.groupBy(samples, ({ host }) => host).values()];
  const majority = (samples[0]!.members.length >> 1) + 1;
  const parts = new Map<RaftSample, QuorumParts>();
  const partsAt = (sample: RaftSample) =>
    parts.getOrInsertComputed(sample, (): QuorumParts => ({ acknowledges: [], votesIn: [] }));
  const choose = (count: number, supportOf: (history: History) => Support | null) =>
    histories
      .flatMap((history) => supportOf(history) ?? [])
      .toSorted((a, b) => a.rank - b.rank)
      .slice(0, count)
      .map(({ sample }) => sample);

  const elections: RaftElection[] = [];
  let committed = 0;
  for (const sample of samples) {
    const won = electionAt(sample, elections);
    if (won !== null) {
      const voters = choose(majority - 1, (history) => voteOf(history, won, sample.order));
      for (const voter of voters) partsAt(voter).votesIn.push(won);
      partsAt(sample).wins = { ...won, quorum: voters.map(({ host }) => host) };
      elections.push(won);
    }
    if (sample.commit <= committed) continue;

    const leader = sample.host;
    const led = elections.findLast((election) => election.leader === leader);
    // A commit index may rise entry by entry, through those of earlier terms.
    const index = Math.max(sample.commit, (led?.end.index ?? 0) + 1);
    const commit = { leader, term: led?.term ?? sample.term, index };
    const found = led ? choose(majority, (history) => copyOf(history, commit, sample.order)) : [];
    const isOfEarlierTerm = index > sample.commit && found.length < majority;
    const holders = isOfEarlierTerm ? [] : found;
    committed = isOfEarlierTerm ? sample.commit : index;
    for (const holder of holders)
      if (holder.host !== leader) partsAt(holder).acknowledges.push(commit);
    partsAt(sample).commits = {
      ...commit,
      index: committed,
      quorum: holders.map(({ host }) => host),
    };
  }
  return parts;
};

/** The election that a node has just won; null if there is none. */
const electionAt = (sample: RaftSample, earlier: readonly RaftElection[]): RaftElection | null => {
  const { host, term, isLeader, end, previous, isRecovered } = sample;
  if (!isLeader) return null;
  const ofTerm = earlier.filter((election) => election.term === term);
  if (ofTerm.some(({ leader }) => leader === host)) return null;

  // A deposed leader may store its new term before it gives up its role.
  const hasAppended = end.term === term && ofTerm.length === 0;
  if (previous?.isLeader && !isRecovered && !hasAppended) return null;
  return { leader: host, term, end: end.term === term ? (previous?.end ?? EMPTY_LOG_END) : end };
};

/** Finds the state before `order` in which a node may have voted in an election. */
const voteOf = (
  history: History,
  { leader, term, end }: RaftElection,
  order: number,
): Support | null => {
  if (history[0]!.host === leader) return null;
  const hasVoted = (sample: RaftSample) => sample.term === term && sample.votedFor === leader;
  const isSafeAt = (at: number) =>
    isAsUpToDate(end, history[at]!.end) &&
    history.slice(at + 1).every((later) => later.isTorn || later.term > term || hasVoted(later));

  const voted = history.findLastIndex((sample) => sample.order < order && hasVoted(sample));
  if (voted >= 0) return { sample: history[voted]!, rank: isSafeAt(voted) ? 0 : 2 };

  // One step may handle several messages, and so cast a vote and then leave its term.
  const at = history.findLastIndex((sample) => sample.order < order && sample.term <= term);
  const sample = history[at];
  if (sample === undefined || (history[at + 1]?.order ?? Infinity) > order) return null;
  return (sample.term < term || sample.votedFor === null) && isSafeAt(at)
    ? { sample, rank: 1 }
    : null;
};

/** Finds the state up to `order` in which a node may have acknowledged an entry in its term. */
const copyOf = (history: History, entry: LogEnd, order: number): Support | null => {
  const hasEntry = ({ end }: RaftSample) => isAsUpToDate(end, entry);
  const wasInTerm = ({ term, previous }: RaftSample) =>
    Math.min(term, previous?.term ?? 0) <= entry.term;
  const at = history.findLastIndex(
    (sample) => sample.order <= order && hasEntry(sample) && wasInTerm(sample),
  );
  if (at < 0) return null;
  return { sample: history[at]!, rank: history.slice(at).every(hasEntry) ? 0 : 1 };
};
