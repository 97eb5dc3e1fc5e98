/** All benchmark cases, in the order in which they run. */
import type { Case } from "./case.ts";
import { onBaseline, pinned, PROTOCOLS, withSpin } from "./protocol-cases.ts";
import { LOCAL_STATES, STRESS, STRESS_SMOKE } from "./stress-cases.ts";

/** Published state counts: by TLC for two-phase commit, by Stateright for Paxos. */
const TWO_PHASE_3 = {
  model: "two-phase",
  scenario: "rms-3",
  states: 288,
  generated: 1_146,
  depth: 11,
} as const;
const TWO_PHASE_7 = {
  model: "two-phase",
  scenario: "rms-7",
  states: 296_448,
  generated: 2_744_706,
  depth: 23,
} as const;
const TWO_PHASE_9 = {
  model: "two-phase",
  scenario: "rms-9",
  states: 10_340_352,
  generated: 123_558_402,
  depth: 29,
} as const;

export const SMALL: Case = {
  name: "TwoPhase 7",
  explorer: "engine",
  ...TWO_PHASE_7,
  when: "always",
};
export const MIDDLE: Case = {
  name: "TwoPhase 8",
  explorer: "engine",
  model: "two-phase",
  scenario: "rms-8",
  states: 1_745_408,
  generated: 18_507_778,
  depth: 26,
  when: "full",
};
export const LARGE: Case = { name: "TwoPhase 9", explorer: "engine", ...TWO_PHASE_9, when: "full" };
export const CEILING: Case = {
  name: "ceiling, TwoPhase 9",
  explorer: "ceiling",
  ...TWO_PHASE_9,
  when: "full",
};
export const SPIN_LARGE: Case = withSpin(LARGE, { name: "two-phase", size: 9 }).other;
export const PAXOS: Case = {
  name: "Paxos 3",
  explorer: "engine",
  model: "paxos",
  scenario: "clients-3",
  states: 1_194_428,
  generated: 2_420_477,
  depth: 28,
  when: "always",
};
export const PLAIN: Case = {
  name: "plain, TwoPhase 7",
  explorer: "plain",
  ...TWO_PHASE_7,
  when: "always",
};

/** A small model that replaces the larger two-phase commit benchmarks under `--smoke`. */
export const TINY: Case = { name: "TwoPhase 3", explorer: "engine", ...TWO_PHASE_3, when: "smoke" };
export const TINY_RAFT: Case = {
  name: "Raft, 1 term",
  explorer: "engine",
  model: "unreduced-raft",
  scenario: "one-term",
  states: 8_356,
  when: "smoke",
};
/** Smoke tests: a small benchmark for every explorer except SPIN. */
const SMOKE: readonly Case[] = [
  TINY,
  { ...TINY, name: "ceiling, TwoPhase 3", explorer: "ceiling" },
  { ...TINY, name: "plain, TwoPhase 3", explorer: "plain" },
  {
    ...PAXOS,
    name: "Paxos 1",
    scenario: "clients-1",
    states: 265,
    generated: 482,
    depth: 14,
    when: "smoke",
  },
  TINY_RAFT,
  pinned("PBFT, 1 view", "pbft", "one-view", "smoke"),
  onBaseline(TINY),
  ...STRESS_SMOKE,
];

export const CASES: readonly Case[] = [
  SMALL,
  MIDDLE,
  LARGE,
  CEILING,
  { name: "ceiling, TwoPhase 7", explorer: "ceiling", ...TWO_PHASE_7, when: "quick" },
  SPIN_LARGE,
  PAXOS,
  ...PROTOCOLS,
  PLAIN,
  ...STRESS,
  LOCAL_STATES,
  ...SMOKE,
];
