/**
 * Infers the steps of the model `raft-open` from the states of a run, as a refinement mapping does.
 * The model then checks those steps like any log.
 *
 * The model's servers move lazily: a server catches up with its logged state only when an election
 * or a commit rests on it (`quorums.ts`), or when the state contradicts the model. So heartbeats,
 * lost elections, snapshots and writes that a crash loses need no steps. For example, "n1 commits
 * index 3" becomes: n1 replicates its log to n2, n2 syncs and acknowledges it, and n1 commits.
 */
import { cached } from "../../base/collections.ts";
import type { LogStep } from "../../results/log.ts";
import {
  chooseRaftQuorums,
  type QuorumParts,
  type RaftCommit,
  type RaftElection,
} from "./quorums.ts";
import { EMPTY_LOG_END, isAsUpToDate, type LogEnd, type RaftSample } from "./samples.ts";

/** Consecutive steps of the model, and what they stand for. */
export interface InferredSteps {
  readonly sample: RaftSample;
  /** What the node does, as a sentence without its subject. */
  readonly action: string;
  readonly steps: LogStep[];
}

/** The term of each entry of a log. */
type Terms = number[];

interface Leadership extends RaftElection {
  readonly log: Terms;
  /** The steps of its latest append. Its sends are added to them, since it may be deposed later. */
  outbox: LogStep[];
}

/** What the inference must know of a server in the model. */
interface Server {
  term: number;
  log: Terms;
  leads: Leadership | null;
  /** The latest election and the latest commit that rest on this server. */
  vote: RaftElection | null;
  kept: LogEnd;
}

const contains = (log: Terms, { index, term }: LogEnd): boolean =>
  index === 0 || log[index - 1] === term;

const entryText = ({ index, term }: LogEnd): string => `index ${index} of term ${term}`;

const logText = (end: LogEnd): string =>
  end.index === 0 ? "an empty log" : `a log up to ${entryText(end)}`;

export const inferRaftSteps = (samples: readonly RaftSample[]): readonly InferredSteps[] => {
  const quorums = chooseRaftQuorums(samples);
  const inference = new Inference();
  for (const sample of samples) inference.add(sample, quorums.get(sample));
  return inference.inferred;
};

class Inference {
  readonly inferred: InferredSteps[] = [];
  readonly #leaderships: Leadership[] = [];
  #committed: Terms = [];
  readonly #serverOf = cached((_host: string): Server => ({
    term: 0,
    log: [],
    leads: null,
    vote: null,
    kept: EMPTY_LOG_END,
  }));

  add(sample: RaftSample, parts: QuorumParts | undefined): void {
    if (parts?.wins) this.#lead(sample, parts.wins);
    this.#append(sample);
    if (parts?.commits) this.#commit(sample, parts.commits);
    if (!sample.isTorn) {
      this.#showWrongVote(sample);
      this.#showWrongLog(sample);
    }

    const byTerm = (a: { term: number }, b: { term: number }) => a.term - b.term;
    for (const commit of parts?.acknowledges.toSorted(byTerm) ?? [])
      this.#acknowledge(sample, commit);
    for (const election of parts?.votesIn.toSorted(byTerm) ?? []) this.#vote(sample, election);
  }

  #emit(sample: RaftSample, action: string, steps: LogStep[]): LogStep[] {
    this.inferred.push({ sample, action, steps });
    return steps;
  }

  #lead(sample: RaftSample, election: NonNullable<QuorumParts["wins"]>): void {
    const { leader, term, end, quorum } = election;
    this.#moveLog(sample, end, `campaigns with ${logText(end)}`);
    const action = `leads term ${term} with the votes of ${[leader, ...quorum].join(", ")}`;
    const outbox = this.#emit(sample, action, [
      { on: "StepDown", fields: { term: term - 1 } },
      { on: "Campaign" },
      ...quorum.map((from) => ({ on: "Vote", from, fields: { term } })),
      { on: "Lead" },
    ]);

    const server = this.#serverOf(leader);
    server.term = term;
    server.vote = election;
    server.log = [...server.log];
    server.leads = { ...election, log: server.log, outbox };
    this.#leaderships.push(server.leads);
    this.#leaderships.sort((a, b) => a.term - b.term);
  }

  #vote(sample: RaftSample, election: RaftElection): void {
    const { leader, term, end } = election;
    this.#moveLog(sample, sample.end, `has ${logText(sample.end)}`);
    const action = `has ${logText(sample.end)}, and in term ${term} votes for ${leader}, who has ${logText(end)}`;
    const fields = { term, lastIndex: end.index, lastTerm: end.term };
    this.#emit(sample, action, [
      { on: "StepDown", fields: { term } },
      { on: "RequestVote", from: leader, fields, sends: [{ to: leader, tag: "Vote" }] },
    ]);

    const server = this.#serverOf(sample.host);
    server.term = term;
    server.vote = election;
    server.leads = null;
  }

  #append(sample: RaftSample): void {
    const { leads } = this.#serverOf(sample.host);
    const { index, term } = sample.end;
    if (leads?.term !== term) return;
    while (leads.log.length < index) {
      leads.log.push(term);
      leads.outbox = this.#emit(sample, `appends index ${leads.log.length}`, [{ on: "Append" }]);
    }
  }

  #acknowledge(sample: RaftSample, commit: RaftCommit): void {
    const { leader, term, index } = commit;
    const source = this.#leaderships.find((led) => led.term === term && led.leader === leader);
    // Without these steps, the model rejects the commit.
    if (source === undefined || !contains(source.log, commit)) return;

    this.#emit(sample, `stores ${entryText(commit)}`, [
      this.#replicate(source, sample.host, commit),
      { on: "Sync", fields: { index } },
      { on: "Acknowledge", fields: { peer: leader, index } },
    ]);
    this.#serverOf(sample.host).kept = commit;
  }

  #commit(sample: RaftSample, commit: NonNullable<QuorumParts["commits"]>): void {
    const { leader, term, index, quorum } = commit;
    const server = this.#serverOf(leader);
    const entry = { index, term: server.leads?.log[index - 1] ?? term };
    const copies = quorum.length > 0 ? `, with the copies on ${quorum.join(", ")}` : "";
    const action = sample.isLeader
      ? `commits ${entryText(entry)} as the leader of term ${term}${copies}`
      : `commits index ${index}, which no leader has committed`;
    this.#emit(sample, action, [
      ...quorum.map((from) =>
        from === leader
          ? { on: "Sync", fields: { index } }
          : { on: "Appended", from, fields: { term, index } },
      ),
      { on: "Commit", fields: { index } },
    ]);
    if (quorum.includes(leader)) server.kept = commit;
    this.#committed = server.leads?.log.slice(0, index) ?? [];
  }

  /** If a node has lost a term or vote that a quorum rests on, adds a step that the model rejects. */
  #showWrongVote(sample: RaftSample): void {
    const { host, term, votedFor, isRecovered } = sample;
    const { vote, kept } = this.#serverOf(host);
    const loses = isRecovered ? "restarts without" : "drops";
    if (term < Math.max(vote?.term ?? 0, kept.term))
      this.#emit(sample, `goes back to term ${term}`, [{ on: "StepDown", fields: { term } }]);
    else if (term === vote?.term && votedFor !== vote.leader)
      this.#emit(sample, `${loses} the vote that elected ${vote.leader} in term ${term}`, [
        { state: { term, votedFor } },
      ]);
  }

  /** If a node's log is one that Raft cannot reach, has the model compare it, and so reject it. */
  #showWrongLog(sample: RaftSample): void {
    const { host, term, isLeader, end, commit, isRecovered } = sample;
    const { kept, leads } = this.#serverOf(host);
    const show = (action: string, state: LogStep["state"] = { end }): void =>
      void this.#emit(sample, action, [{ state }]);

    const loses = isRecovered ? "restarts without" : "drops";
    if (!isAsUpToDate(end, kept))
      return show(`${loses} ${entryText(kept)}, on whose copy a commit rests`);
    if (isLeader && leads?.term === term && end.index < leads.log.length)
      return show(`${loses} index ${leads.log.length}, but still leads term ${term}`);
    if (end.index === 0) return;

    const log = this.#leaderships.find((led) => contains(led.log, end))?.log;
    if (log === undefined) return show(`has ${entryText(end)}, which no leader has appended`);

    const index = Math.min(commit, end.index);
    const entry = { index, term: log[index - 1] ?? 0 };
    if (!contains(this.#committed, entry))
      show(`commits ${entryText(entry)}, where a leader has committed another entry`, {
        end,
        commit,
      });
  }

  /** Gives a server the log that has a certain end, if steps of the model can. */
  #moveLog(sample: RaftSample, end: LogEnd, action: string): void {
    const { host } = sample;
    const server = this.#serverOf(host);
    const steps = this.#emit(sample, action, []);
    if (!contains(server.log, end)) {
      const source = this.#leaderships.find(
        ({ leader, term, log }) => leader !== host && term >= server.term && contains(log, end),
      );
      if (source !== undefined) steps.push(this.#replicate(source, host, end));
    } else if (end.index < server.log.length) {
      // Only a crash shortens a log of the model, and only by entries that are not synced.
      steps.push({ on: "Restart" }, { on: "Recover", fields: { last: end.index, commit: 0 } });
      server.log = server.log.slice(0, end.index);
      server.leads = null;
    }
    steps.push({ state: { end } });
  }

  /** Lets a leader send its log up to an entry, and returns the step that receives it. */
  #replicate({ leader, term, log, outbox }: Leadership, peer: string, end: LogEnd): LogStep {
    const range = { prevIndex: 0, count: end.index, commit: 0 };
    outbox.push({ on: "Replicate", fields: { peer, ...range } });

    const entries = log.slice(0, end.index);
    const server = this.#serverOf(peer);
    server.term = term;
    server.leads = null;
    if (!contains(server.log, end)) server.log = entries;

    const runs = [...new Set(entries)].map((of) => ({ index: entries.indexOf(of) + 1, term: of }));
    const fields = { term, ...range, prevTerm: 0, runs, configs: [] };
    return { on: "AppendEntries", from: leader, fields };
  }
}
