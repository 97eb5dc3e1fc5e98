/** Finds all locations and edges of the automaton that has round classes in place of rounds. */
import { cached, distinctBy } from "../../../../base/collections.ts";
import { combinations } from "../../../../base/combinatorics.ts";
import type { Input } from "../../../../model/instance/inputs.ts";
import { payloadsOf } from "../../../../model/schema/domain.ts";
import type { FlowAutomaton, Party, VoteValue } from "../../flows/automaton.ts";
import { OfferedEvents } from "../../flows/extraction/offered-events.ts";
import { mayBetray } from "../../flows/parties.ts";
import { OutsideFragment } from "../../fragment.ts";
import type { FoldedEdge, FoldedLocation, FoldedModel, FoldedStep } from "../folded-automaton.ts";
import { isExactClass, isExactData } from "../rounds/classes.ts";
import type { FoldedCalls } from "./folded-calls.ts";

const MAX_LOCATIONS = 20_000;
const MAX_EDGES = 2_000_000;

type Draft = Omit<FoldedLocation, "index">;

/**
 * @param bounded the automaton for a fixed number of rounds. It only selects which leaders and
 * which of a node's own votes are tracked.
 * @throws OutsideFragment
 */
export const exploreFolded = async (
  model: FoldedModel,
  calls: FoldedCalls,
  bounded: FlowAutomaton,
  pause: () => Promise<void>,
): Promise<readonly FoldedEdge[]> => {
  const { parties, alphabet } = model;
  const events = new OfferedEvents(parties, alphabet, (party) => foldedInputsOf(model, party));
  const trackedVotesOf = cached((party: Party): readonly VoteValue[] => {
    const tracked = [
      ...bounded.locations.find((location) => location.party === party)!.ownVotes.keys(),
    ];
    return alphabet
      .voteSetsOf(party)
      .filter(({ field }) => tracked.some((set) => set.field === field))
      .flatMap(({ values }) => values.filter(({ contents }) => isExactData(contents)));
  });

  const locations = new Map<string, FoldedLocation>();
  const edges: FoldedEdge[] = [];
  const take = (from: FoldedLocation | null, before: Draft, step: FoldedStep): void => {
    if (!isEnabled(before, step)) return;
    const { party, leads } = before;
    const tracked = trackedVotesOf(party);
    const ownVotes = tracked.filter((value) => holdsAfter(before, step, value));
    const texts = { ...before.texts, ...step.writes.texts };
    const key = [
      party.name,
      leads,
      ownVotes.map((value) => tracked.indexOf(value)),
      ...Object.values(texts),
    ].join("\n");
    const to = locations.getOrInsertComputed(key, () => ({
      index: locations.size,
      party,
      state: { ...before.state, ...step.writes.state },
      texts,
      ownVotes,
      leads,
    }));
    edges.push({ from, to, step });
    events.offerSends(party, step.sends);
    if (locations.size > MAX_LOCATIONS || edges.length > MAX_EDGES)
      throw new OutsideFragment(
        step.part,
        `nodes have more than ${MAX_LOCATIONS} local states or ${MAX_EDGES} steps, not counting votes`,
      );
  };

  for (const party of parties) {
    if (alphabet.stateShapeOf(party.role).kind !== "struct")
      throw new OutsideFragment({ name: `role ${party.role.name}` }, "its state is no S.Struct");
    for (const step of calls.startsOf(party))
      for (const leads of leadershipsOf(model, bounded, party))
        take(null, { party, state: {}, texts: {}, ownVotes: [], leads }, step);
    events.offerLies(party);
  }

  // A step can add locations and events, so sweep until each location has seen each event.
  const seen = new Map<FoldedLocation, number>();
  for (let count = -1; count < edges.length;) {
    count = edges.length;
    for (const location of locations.values()) {
      await pause();
      const offered = events.of(location.party);
      for (let at = seen.get(location) ?? 0; at < offered.length; at++)
        for (const step of calls.stepsFrom(location, offered[at]!)) take(location, location, step);
      seen.set(location, offered.length);
    }
  }
  return edges;
};

const isEnabled = ({ leads, ownVotes }: Draft, step: FoldedStep): boolean =>
  !ownVotes.some((value) => step.lacksOwn.includes(value)) &&
  (leads === null || step.leads.every(([round, isLeader]) => leads.includes(round) === isLeader));

const holdsAfter = (
  { ownVotes }: Draft,
  { added, maybeDropped }: FoldedStep,
  value: VoteValue,
): boolean =>
  (ownVotes.includes(value) && !maybeDropped.includes(value)) ||
  added.some(({ vote, isOwn, isStored }) => isOwn && isStored && vote.value === value);

/**
 * Lists the sets of exact rounds that a node may lead, or only null if leaders are not tracked. A
 * protocol that tolerates a Byzantine leader does not rely on one leader per round.
 */
const leadershipsOf = (
  { variables }: FoldedModel,
  { steps }: FlowAutomaton,
  party: Party,
): readonly FoldedLocation["leads"][] => {
  const isLed = steps.some(({ leaders }) => leaders.some((lookup) => lookup.party === party));
  if (!isLed || mayBetray(party)) return [null];
  const choices = variables.classes.filter(isExactClass).map((round) => [[], [round]]);
  return Array.from(combinations(choices), (rounds) => rounds.flat());
};

const foldedInputsOf = (
  { variables: { fields, classes } }: FoldedModel,
  { node: { inputs } }: Party,
): readonly Input[] => [
  ...inputs.filter(({ kind }) => kind === "restart"),
  ...distinctBy(
    inputs.filter(({ kind }) => kind !== "restart"),
    ({ name }) => name,
  ).flatMap((input) =>
    payloadsOf(input.name, fields.foldShape(input.shape, classes), []).map((payload) => ({
      ...input,
      payload,
    })),
  ),
];
