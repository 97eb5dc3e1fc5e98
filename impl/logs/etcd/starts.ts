/** The events with which a node of etcd's Raft starts, bootstraps a cluster, or restarts. */
import type { LogStep } from "../../../models/language/protocol.ts";
import { type Event, type Id, stateOf } from "./event.ts";

const INCOMPLETE = "a trace must begin with a node's first start, on empty storage or a snapshot";

const configAt = (index: number, voters: readonly Id[], outgoing: readonly Id[] = []) => ({
  index,
  voters,
  outgoing,
});

export class Starts {
  /** How many entries of `Bootstrap` the application may still apply a second time. */
  repeats = 0;
  #hasStarted = false;
  /** The `InitState` of a start in progress. Its commit index is that of the snapshot. */
  #init: Event | null = null;
  /** The configurations of a `Bootstrap` that may be in progress; empty until it enters term 1. */
  #founding: readonly ReturnType<typeof configAt>[] | null = null;

  /** Returns null for an event of a running node. */
  steps(event: Event): readonly LogStep[] | null {
    const init = this.#init;
    if (event.name === "InitState") {
      this.#init = event;
      this.#founding = null;
      this.repeats = 0;
      return [];
    }
    if (init === null) {
      if (!this.#hasStarted) throw new Error(INCOMPLETE);
      return this.#bootstrap(event);
    }
    if (event.log !== init.log)
      throw new Error(`the last index changes from ${init.log} to ${event.log} during a start`);
    // The node has not loaded its term, vote and commit index yet.
    if (event.name === "ApplyConfChange") return [];
    if (event.name !== "BecomeFollower")
      throw new Error(`expected BecomeFollower after InitState, actual ${event.name}`);
    this.#init = null;
    return this.#hasStarted ? restart(init, event) : this.#first(event);
  }

  #first(event: Event): readonly LogStep[] {
    const { log: index, conf } = event;
    const { term, commit, snapshotTerm = term > 1 ? null : Math.min(index, 1) } = event.state;
    if (commit !== index || snapshotTerm === null) throw new Error(INCOMPLETE);
    this.#hasStarted = true;
    if (index === 0) this.#founding = [];
    const state = stateOf(event);
    const log = { snapshot: { index, term: snapshotTerm }, configs: [configAt(index, ...conf)] };
    const { votedFor } = state;
    return [{ initial: { ...log, term, votedFor, last: index, commit, synced: index }, state }];
  }

  /** `Bootstrap` commits an entry of term 1 for each founder, and applies them at once. */
  #bootstrap(event: Event): readonly LogStep[] | null {
    const known = this.#founding;
    const last = event.log;
    this.#founding = null;
    if (known === null || event.state.term !== 1) return null;
    const state = stateOf(event);
    if (known.length === 0) {
      if (event.name !== "BecomeFollower") return null;
      this.#founding = [configAt(0, [])];
      return [{ initial: { term: 1 }, state }];
    }
    if (event.name !== "ApplyConfChange") return null;
    const applied = known.length;
    const configs = [...known, configAt(applied, event.prop?.cc?.newconf ?? [])];
    if (applied < last) this.#founding = configs;
    this.repeats = applied;
    const log = { runs: [{ index: 1, term: 1 }], last, commit: last, synced: last };
    return [applied === 1 ? { initial: log, state } : { state }, { initial: { configs, applied } }];
  }
}

/** The trace shows no compaction, except in what a restart reads. */
const restart = (init: Event, event: Event): readonly LogStep[] => [
  { on: "Restart" },
  { on: "Recover", fields: { last: init.log, commit: event.state.commit } },
  ...(init.state.commit > 0 ? [{ on: "Compact", fields: { index: init.state.commit } }] : []),
  { state: stateOf(event), synced: true },
];
