/**
 * Some mutants of Raft and PBFT are accepted because their harm is beyond the scenarios. These runs
 * show that harm, within the bounds that the models' comments name.
 */
import { describe, expect, it } from "vitest";
import { startRun } from "../../checks/index.ts";
import { sourceOfModel } from "../../checks/io/mutants/model-source.ts";
import { mutantOf } from "../../checks/model/mutant.ts";
import raft from "../../models/consensus/raft.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";
import pbft from "../../models/traitors/pbft.ts";
import type { Order } from "../../models/traitors/shared/replica.ts";

/** Starts a run of the accepted mutant that makes a change. Its steps name nodes by their numbers. */
const runOf = async (model: Model, change: string, parameters: Scenario["parameters"]) => {
  const source = await sourceOfModel(model);
  const site = source.sites.find(
    (one) => one.acceptances.length > 0 && one.change.startsWith(change),
  );
  if (site === undefined) throw new Error(`${model.name} accepts no mutant ${change}`);
  const mutant = await mutantOf(model, source, site);
  const run = startRun({ ...mutant, scenarios: { beyond: { parameters } } }, { goOn: true });
  const [role] = Object.keys(model.rules);
  return {
    run,
    request: (at: number, tag: string, fields = {}) => run.request(`${role}${at}`, tag, fields),
    expire: (at: number, tag: string, fields = {}) => run.expire(`${role}${at}`, tag, fields),
    deliver: (tag: string, from: number, to: number, fields = {}) =>
      run.deliver(tag, { from: `${role}${from}`, to: `${role}${to}`, fields }),
  };
};

describe("Raft with five servers", () => {
  const start = async (change: string) => {
    const steps = await runOf(raft, change, { servers: 5 });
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
    const replicate = (leader: number, follower: number): void => {
      expire(leader, "Replicate", { peer: `server${follower}` });
      deliver("AppendEntries", leader, follower);
    };
    return { ...steps, collect, campaign, replicate };
  };

  it("elects two leaders in a term if a server votes in an old term", async () => {
    const { run, collect, campaign, replicate } = await start("term !== node.term is always false");
    campaign(1, 1, [5]);
    campaign(2, 1, [3, 4]);
    campaign(3, 2, [2, 5]);
    replicate(3, 4); // Server 4 enters term 2 without a vote, and so forgets that of term 1.
    collect(1, 1, [4]);
    expect(run.violated).toEqual(["election-safety"]);
  });

  it("loses a committed entry if a leader counts an acknowledgement of an old term", async () => {
    const { run, request, deliver, campaign, replicate } = await start(
      'node.phase !== "leader" || term !== node.term is always false',
    );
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
    replicate(1, 4);
    deliver("Appended", 4, 1);
    deliver("Appended", 2, 1);
    deliver("RequestVote", 1, 3, { term: 3 });
    campaign(3, 4, [2, 5]);
    expect(run.violated).toEqual(["leader-completeness"]);
  });
});

describe("PBFT with three loyal replicas", () => {
  const start = async (change: string, parameters: object) => {
    const steps = await runOf(pbft, change, { nodes: 3, traitors: 0, ...parameters });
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

  it("loses agreement if commits of different views are counted together", async () => {
    const { run, deliver, propose, prepare, agree, changeView } = await start(
      'view !== node.view || node.phase !== "normal" || isObsolete(',
      { views: 4, slots: 1 },
    );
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
    expect(run.violated).toEqual(["agreement"]);
  });

  it("loses agreement if a replica goes back to an older checkpoint", async () => {
    const { run, deliver, propose, agree, changeView } = await start(
      "isStable(node, stable.slot) is always false",
      { views: 3, slots: 2, interval: 1 },
    );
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
    expect(run.violated).toEqual(["agreement"]);
  });
});
