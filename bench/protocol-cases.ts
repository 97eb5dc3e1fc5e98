/** Benchmark cases on the protocols that people check, in pairs whose ratio is a target. */
import type { Case } from "./case.ts";
import { MODELS, type ModelName } from "./models.ts";

/** A case, and the one that it is compared with. They run one after the other. */
export interface Pair {
  readonly own: Case;
  readonly other: Case;
}

/** A scenario that pins its number of states. */
export const pinned = (
  name: string,
  model: ModelName,
  scenario: string,
  when: Case["when"] = "full",
): Case => {
  const expected = MODELS[model].scenarios[scenario]?.expect;
  const states = expected?.verdict === "holds-within-bounds" ? expected.states : undefined;
  if (states === undefined) throw new Error(`${model} pins no number of states for ${scenario}`);
  return { name, explorer: "engine", model, scenario, states, when };
};

const cutAt = (states: number, of: Case): Case => ({
  ...of,
  options: { ...of.options, maxStates: states },
  states,
});

export const onBaseline = (of: Case): Case => ({
  ...of,
  name: `baseline, ${of.name}`,
  explorer: "baseline",
});

const withBaseline = (own: Case): Pair => ({ own, other: onBaseline(own) });

export const withSpin = (own: Case, promela: NonNullable<Case["promela"]>): Pair => ({
  own,
  other: { ...own, name: `SPIN, ${own.name}`, explorer: "spin", promela },
});

export const RAFT: Pair = withSpin(
  {
    name: "Raft",
    explorer: "engine",
    model: "unreduced-raft",
    scenario: "two-terms",
    states: 1_013_089,
    generated: 7_089_109,
    depth: 30,
    when: "always",
  },
  { name: "raft" },
);

export const MULTI_PAXOS: Pair = withSpin(
  {
    name: "Multi-Paxos",
    explorer: "engine",
    model: "unreduced-multi-paxos",
    scenario: "two-ballots",
    states: 589_351,
    generated: 1_820_710,
    depth: 23,
    when: "always",
  },
  { name: "multi-paxos", size: 2 },
);

export const CRASH_TOLERANT: readonly Pair[] = [
  pinned("ZAB", "zab", "three-servers"),
  pinned("Multi-Paxos, restarts", "multi-paxos", "told-restarts"),
  pinned("Kafka", "kafka", "three-replicas-two-elections"),
].map(withBaseline);

export const BYZANTINE: readonly Pair[] = [
  pinned("PBFT, 2 views", "pbft", "two-views", "always"),
  cutAt(600_000, pinned("PBFT, 3 views", "pbft", "three-views", "full, once")),
].map(withBaseline);

const THREE_TERMS = pinned("Raft, 3 terms", "raft", "three-terms", "full, once");

export const FIVE_SERVERS: Pair = withBaseline(
  cutAt(700_000, {
    ...THREE_TERMS,
    name: "Raft, 5 servers",
    options: { parameters: { servers: 5 } },
  }),
);

const reduced = (full: Case): Case => {
  const { states: _, ...of } = full;
  return { ...of, name: `${of.name}, reduced`, options: { reduce: true } };
};

export const REDUCED_RAFT: Pair = { own: reduced(THREE_TERMS), other: onBaseline(THREE_TERMS) };

const READ_INDEX: Case = {
  name: "Read index",
  explorer: "engine",
  model: "read-index",
  scenario: "three",
  states: 9_362_156,
  when: "full, once",
};

/** A model as users write them: it ignores stale messages, and declares none obsolete. */
export const STALE_MESSAGES: Pair = { own: reduced(READ_INDEX), other: READ_INDEX };

/** Two-phase commit with symmetry reduction. */
const twoPhase = (rms: number, states: number): Case => ({
  name: `TwoPhase ${rms}`,
  explorer: "engine",
  model: "two-phase",
  scenario: "rms-3",
  options: { parameters: { rms } },
  symmetric: true,
  states,
  when: "full",
});

const symmetric = (of: Case): Case => ({ ...of, name: `${of.name}, symmetric` });

export const TWELVE_MANAGERS: Case = symmetric(twoPhase(12, 6_656));

/** @param states the number of states without symmetry reduction */
const withoutSymmetry = (of: Case, states: number): Pair => ({
  own: symmetric(of),
  other: { ...of, symmetric: false, states },
});

/** Small searches, from 10,000 states up, in which symmetry reduction has the least to gain. */
export const SYMMETRIC: readonly Pair[] = [
  withoutSymmetry(twoPhase(6, 553), 50_816),
  withoutSymmetry(pinned("Raft, 2 terms", "raft", "two-terms"), 33_913),
  withoutSymmetry(pinned("Multi-Paxos, 2 ballots", "multi-paxos", "two-ballots"), 37_789),
  withoutSymmetry(pinned("ZAB, 2 servers", "zab", "two-servers"), 49_067),
  withoutSymmetry(pinned("Kafka, 1 election", "kafka", "three-replicas"), 104_076),
];

export const PROTOCOLS: readonly Case[] = [
  ...[
    RAFT,
    MULTI_PAXOS,
    ...CRASH_TOLERANT,
    ...BYZANTINE,
    FIVE_SERVERS,
    REDUCED_RAFT,
    STALE_MESSAGES,
    ...SYMMETRIC,
  ].flatMap(({ own, other }) => [own, other]),
  TWELVE_MANAGERS,
];
