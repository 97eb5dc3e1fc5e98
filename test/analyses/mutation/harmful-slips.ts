/**
 * The slips in the catalogue's models whose harm shows only in a large scenario, or with a larger
 * parameter. Some have a script, since no search finds their run. Keys are as in `accepted-slips.ts`.
 */
import type { runOf } from "../../../checks/assertions/runs/start-run.ts";
import type { Order } from "../../../models/traitors/shared/replica.ts";
import type { SlipTable } from "./accepted-slips.ts";

type Run = Pick<ReturnType<typeof runOf>, "request" | "expire" | "deliver">;

export interface HarmfulSlip {
  readonly scenario: string;
  readonly parameters?: Readonly<Record<string, number>>;
  readonly property: string;
  readonly script?: (run: Run) => void;
}

/** The steps of a run, which name the nodes of a role by their numbers. */
const stepsOf = (run: Run, role: string) => ({
  request: (at: number, tag: string, fields = {}) => run.request(`${role}${at}`, tag, fields),
  expire: (at: number, tag: string, fields = {}) => run.expire(`${role}${at}`, tag, fields),
  deliver: (tag: string, from: number, to: number, fields = {}) =>
    run.deliver(tag, { from: `${role}${from}`, to: `${role}${to}`, fields }),
});

const raftStepsOf = (run: Run) => {
  const steps = stepsOf(run, "server");
  const { expire, deliver } = steps;
  const collect = (candidate: number, term: number, voters: readonly number[]): void => {
    for (const voter of voters) {
      deliver("RequestVote", candidate, voter, { term });
      deliver("Vote", voter, candidate, { term });
    }
  };
  const campaign = (candidate: number, term: number, voters: readonly number[]): void => {
    expire(candidate, "ElectionTimeout");
    collect(candidate, term, voters);
  };
  const replicate = (leader: number, follower: number, fields = {}): void => {
    expire(leader, "Replicate", { peer: `server${follower}` });
    deliver("AppendEntries", leader, follower, fields);
  };
  return { ...steps, collect, campaign, replicate };
};

const pbftStepsOf = (run: Run) => {
  const steps = stepsOf(run, "replica");
  const { request, expire, deliver } = steps;
  const propose = (primary: number, backup: number, order: Partial<Order>) => {
    request(primary, "Request", { request: order.request });
    deliver("PrePrepare", primary, backup, order);
  };
  const prepare = (from: number, to: number, vote: object) =>
    deliver("Prepare", from, to, { vote });
  /** Both replicas prepare and execute an order that they have accepted. */
  const agree = (one: number, other: number, order: object): void => {
    prepare(one, other, order);
    prepare(other, one, order);
    deliver("Commit", one, other, order);
    deliver("Commit", other, one, order);
  };
  /** @param timeouts the replicas whose timers expire, once for each view that they leave. */
  const changeView = (view: number, backup: number, timeouts: readonly number[]): void => {
    const primary = (view % 3) + 1;
    for (const replica of timeouts) expire(replica, "Timeout");
    deliver("ViewChange", backup, primary, { vote: { view } });
    deliver("NewView", primary, backup, { view });
  };
  return { ...steps, propose, prepare, agree, changeView };
};

const votesInOldTerm = (run: Run): void => {
  const { collect, campaign, replicate } = raftStepsOf(run);
  campaign(1, 1, [5]);
  campaign(2, 1, [3, 4]);
  campaign(3, 2, [2, 5]);
  replicate(3, 4); // Server 4 enters term 2 without a vote, and so forgets that of term 1.
  collect(1, 1, [4]);
};

const countsOldReply = (run: Run): void => {
  const { request, deliver, campaign, replicate } = raftStepsOf(run);
  campaign(1, 1, [2, 3]);
  request(1, "Command");
  request(1, "Command");
  replicate(1, 2); // The acknowledgement is delayed.
  campaign(3, 2, [4, 5]);
  request(3, "Command");
  replicate(3, 1);
  campaign(1, 3, [4, 5]);
  request(1, "Command");
  replicate(1, 4);
  deliver("Refused", 4, 1);
  replicate(1, 4, { prevIndex: 0 });
  deliver("Appended", 4, 1);
  deliver("Appended", 2, 1);
  deliver("RequestVote", 1, 3, { term: 3 });
  campaign(3, 4, [2, 5]);
};

const countsOldCommit = (run: Run): void => {
  const { deliver, propose, prepare, agree, changeView } = pbftStepsOf(run);
  propose(1, 3, { view: 0, request: "a" });
  prepare(3, 1, { view: 0 });
  changeView(1, 3, [2, 3]);
  propose(2, 3, { view: 1, request: "b" });
  prepare(3, 2, { view: 1 });
  changeView(2, 1, [1, 1, 3]);
  prepare(1, 3, { view: 2 });
  deliver("Commit", 1, 3, { view: 0 }); // Replica 3 executes a.
  changeView(3, 2, [1, 2, 2]);
  agree(1, 2, { view: 3, request: "b" });
};

const adoptsOldCheckpoint = (run: Run): void => {
  const { deliver, propose, agree, changeView } = pbftStepsOf(run);
  for (const slot of [1, 2]) {
    const order: Partial<Order> = { slot, request: "a" };
    propose(1, 3, order);
    agree(1, 3, order);
    deliver("Checkpoint", 1, 3, { vote: { slot } });
  }
  deliver("Checkpoint", 3, 1, { vote: { slot: 1 } });
  changeView(1, 1, [1, 2]);
  deliver("NewView", 2, 3); // Replica 3 now has neither a checkpoint nor a certificate of slot 2.
  changeView(2, 2, [2, 3]);
  propose(3, 2, { view: 2, request: "b" });
  deliver("Prepare", 2, 3, { vote: { view: 2 } });
  deliver("Prepare", 3, 2, { vote: { view: 2 } });
  deliver("Commit", 3, 2, { view: 2 });
};

const OLD_REPLY = {
  scenario: "five-sampled",
  property: "leader-completeness",
  script: countsOldReply,
};
const OLD_COMMIT = {
  scenario: "single-votes",
  parameters: { views: 4, requests: 2 },
  property: "agreement",
  script: countsOldCommit,
};
const OTHER_VIEW = { scenario: "two-views", parameters: { views: 3 }, property: "progress" };
const FEW_COMMITS = { scenario: "two-views", property: "agreement" };

export const HARMFUL_SLIPS: SlipTable<HarmfulSlip> = {
  "oral-messages": {
    "pathsOf: relays === 0 is always true": {
      scenario: "five-generals-two-relays",
      property: "ic2",
    },
  },
  raft: {
    "RequestVote: term !== node.term": {
      scenario: "five-sampled",
      property: "election-safety",
      script: votesInOldTerm,
    },
    'Appended: node.phase !== "leader" || term': OLD_REPLY,
    "Appended: term !== node.term": OLD_REPLY,
    "Vote: term !== node.term": { scenario: "untold-commits", property: "election-safety" },
    "advanceCommit: term === node.term": {
      scenario: "four-terms",
      property: "leader-completeness",
    },
    "AppendEntries: termAt(": { scenario: "three-commands", property: "state-machine-safety" },
  },
  "pbft-one-slot": {
    "accept: proposal.view !== node.view": OTHER_VIEW,
    "Commit: view !== node.view is": {
      scenario: "no-traitor",
      parameters: { views: 4 },
      property: "agreement",
    },
    "NewView: atLeast(1, changes, ({ view }) => view !== proposal.view) is always false": {
      scenario: "faulty-new-primary",
      parameters: { views: 3 },
      property: "agreement",
    },
  },
  pbft: {
    "execute: !atLeast(parameters.commit": FEW_COMMITS,
    "execute: atLeast(parameters.commit": FEW_COMMITS,
    "Commit: view !== node.view ||": OLD_COMMIT,
    "adoptCheckpoint: isStable(node, stable.slot) is always false": {
      scenario: "single-votes",
      parameters: { views: 3, slots: 2, requests: 2, interval: 1 },
      property: "agreement",
      script: adoptsOldCheckpoint,
    },
    "adoptCheckpoint: Stable is not sent": { scenario: "two-slots", property: "progress" },
    "ViewChange: node.phase": {
      scenario: "duplicates",
      parameters: { views: 2 },
      property: "gets-there",
    },
  },
};
