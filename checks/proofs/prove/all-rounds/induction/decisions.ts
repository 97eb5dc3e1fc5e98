/**
 * Reads an invariant as agreement: finds its *decisions*, and the pairs of them that conflict. Every
 * run that violates the invariant makes two conflicting decisions. For `always`, a decision is a value
 * that a node is observed with. For `consistent`, it is a fact.
 */
import { type Claim, equal, type Observed } from "../../../../../models/language/protocol.ts";
import { restatementOf } from "../../../../../models/language/restated-properties.ts";
import { cached, distinctBy } from "../../../../base/collections.ts";
import { plus, type Term } from "../../../../base/linear.ts";
import { asFacts } from "../../../../model/facts/held-facts.ts";
import { recorderOf } from "../../../../model/recorders.ts";
import { and, type Formula, ge, not } from "../../../solver/formula.ts";
import type { AbstractionTools } from "../../abstraction.ts";
import { holdersConditionOf } from "../../encoding/claim-goals.ts";
import { type ObservationPredicate, tabulatePredicate } from "../../encoding/predicate-table.ts";
import { decisionDiagramOf } from "../../encoding/tables.ts";
import type { FlowMessage, Party } from "../../flows/automaton.ts";
import { contentKey } from "../../flows/extraction/alphabet.ts";
import { OutsideFragment, refuseProperty } from "../../fragment.ts";
import type { FoldedCalls } from "../extraction/folded-calls.ts";
import type { FoldedAutomaton, FoldedEdge, FoldedLocation } from "../folded-automaton.ts";
import type { LabelKind, RoundLabel } from "../labels.ts";
import { classOfB, movedTo, type RoundInField, roundsWithin } from "../rounds/classes.ts";

const MAX_DECISIONS = 8;

interface HeldDecision {
  readonly kind: LabelKind;
  /**
   * The round that a fact names, such as the 3 of `{ round: 3, value: "a" }`. If there is none, the
   * decision has the round of the step that makes it.
   */
  readonly factRound: RoundInField | undefined;
}

/** Two decisions that together violate the invariant. The first has the lower or the same round. */
export type Conflict = readonly [LabelKind, LabelKind];

/**
 * Maps each conflicting decision to the keys of the messages that announce it. Both cases of the
 * induction must share one map, so that they give each step the same labels.
 */
type Announcements = ReadonlyMap<LabelKind, ReadonlySet<string>>;

const messageKeyOf = ({ receiver, type, payload }: FlowMessage): string =>
  `${receiver.name} ${type.tag} ${contentKey(payload)}`;

export class Decisions {
  /** Builds the condition that enough nodes hold a decision for it to count. */
  readonly isEnough: (holders: Term) => Formula;
  /** Whether a decision may need more than one holder. */
  readonly needsHolders: boolean;
  readonly #automaton: FoldedAutomaton;
  readonly #calls: FoldedCalls;
  readonly #name: string;
  readonly #property: FoldedAutomaton["family"]["model"]["properties"][string];

  /** @throws OutsideFragment */
  constructor(automaton: FoldedAutomaton, calls: FoldedCalls, name: string) {
    const { family, variables } = automaton;
    const written = family.model.properties[name]!;
    const restated = restatementOf(family.model, written);
    this.#automaton = automaton;
    this.#calls = calls;
    this.#name = name;
    this.#property = restated?.overFacts ?? written;

    const { claim } = this.#property;
    if (claim?.facts.holders === variables.fields.parameter)
      this.#refuse("its holders depend on the number of rounds");
    const hasHolders = claim && holdersConditionOf(family, name, claim);
    this.isEnough = (holders) => and(ge(holders, 1), hasHolders?.(holders) ?? []);
    this.needsHolders = (claim?.facts.holders ?? 1) !== 1;
    if (restated !== undefined && !automaton.edges.every(this.#recordsOnlyFacts))
      this.#refuse(
        "it reads the history variable, which may record a message that its receiver does not keep",
      );
  }

  /** @throws OutsideFragment if the invariant can be violated without conflicting decisions. */
  async findConflicts(tools: AbstractionTools): Promise<readonly Conflict[]> {
    const locations = [...new Set(this.#automaton.edges.map(({ to }) => to))];
    const held = locations.flatMap((location) =>
      this.#heldIn(location).map(({ kind }) => ({ kind, role: location.party.role })),
    );
    const columns = distinctBy(held, ({ kind }) => kind.index);
    if (columns.length > MAX_DECISIONS)
      this.#refuse(`it observes more than ${MAX_DECISIONS} values`);
    const { claim } = this.#property;
    return claim
      ? this.#conflictsOfFacts(
          claim,
          columns.map(({ kind }) => kind),
        )
      : this.#conflictsOfValues(columns, tools);
  }

  /**
   * Finds the *announcements*: messages without a round, such as `Decide(a)`, on which nodes decide.
   * Without traitors, some step sends an announcement before any arrives. That step counts as the
   * decision, so it needs a round. The steps that receive or relay the announcement do not count.
   */
  findAnnouncements(kinds: ReadonlySet<LabelKind>): Announcements {
    const found = new Map(Array.from(kinds, (kind) => [kind, new Set<string>()]));
    const { family, edges } = this.#automaton;
    for (const edge of family.faults === "byzantine" ? [] : edges)
      for (const { kind, factRound } of this.#madeOn(edge)) {
        const { event } = edge.step;
        if (
          !factRound &&
          event.kind === "message" &&
          roundsWithin(event.message.payload).length === 0
        )
          found.get(kind)?.add(messageKeyOf(event.message));
      }
    return found;
  }

  /** Lists the conflicting decisions that an edge makes. @throws OutsideFragment */
  labelsOf(
    edge: FoldedEdge,
    stepRound: RoundInField | undefined,
    announcements: Announcements,
  ): readonly RoundLabel[] {
    const { fields, first } = this.#automaton.variables;
    const { event, sends, part } = edge.step;
    const made = this.#madeOn(edge);
    return [...announcements].flatMap(([kind, keys]) => {
      const announces = ({ message }: { readonly message: FlowMessage }): boolean =>
        keys.size > 0 && keys.has(messageKeyOf(message));
      if (event.kind === "message" && announces(event)) return [];

      const rounds = sends.some(announces)
        ? [stepRound]
        : made.filter((held) => held.kind === kind).map(({ factRound }) => factRound ?? stepRound);
      return rounds.map((found) => {
        if (found && fields.minimumOf(found.field) >= first) return { kind, round: found.round };
        throw new OutsideFragment(part, "it decides without a round; add the round to its message");
      });
    });
  }

  #madeOn({ from, to }: FoldedEdge): readonly HeldDecision[] {
    const before = from ? this.#heldIn(from) : [];
    return this.#heldIn(to).filter(
      ({ kind, factRound }) =>
        !before.some((held) => held.kind === kind && held.factRound?.round === factRound?.round),
    );
  }

  #refuse(reason: string): never {
    return refuseProperty(this.#automaton.family.model, this.#name, reason);
  }

  readonly #observerOf = cached((party: Party) => {
    const rule = this.#property.observation[party.role.name] as object | undefined;
    const mayBeDown = Object.keys(this.#automaton.family.instance.scenario.faults ?? {}).length > 0;
    return rule && this.#calls.observerOf(party, rule, mayBeDown);
  });

  readonly #heldIn = cached((location: FoldedLocation): readonly HeldDecision[] => {
    const observe = this.#observerOf(location.party);
    if (observe === undefined) return [];
    const { name: role } = location.party.role;
    const isFacts = this.#property.claim !== undefined;
    const seen = observe(location) as Observed;

    return (isFacts ? asFacts(seen, role) : [seen]).map((value) => {
      const [factRound, another] = roundsWithin(value);
      if (isFacts ? another : factRound)
        this.#refuse("it observes rounds; observe only values, or facts with one round");
      // A constant gets a round class only in a round field. In any other field, the holders of one
      // fact could be counted as holders of different facts.
      if (
        this.needsHolders &&
        !(factRound && this.#automaton.variables.fields.has(factRound.field))
      )
        this.#refuse("its facts have holders, but no round; name that field as in the messages");
      // The holders of a fact count together, whatever their roles.
      const isShared = isFacts && Object.keys(this.#property.observation).length > 1;
      const kind = this.#automaton.labels.of({
        sort: "decision",
        role: isShared ? "node" : role,
        ...(isFacts ? { verb: "holds", noun: "a fact" } : { verb: "makes", noun: "a decision" }),
        subject: value,
      });
      return { kind, factRound };
    });
  });

  readonly #recordsOnlyFacts = ({ step: { event }, to }: FoldedEdge): boolean => {
    if (event.kind === "start") return true;
    const { tag, payload } =
      event.kind === "input" ? event.input : { ...event.message, tag: event.message.type.tag };
    return (
      recorderOf(this.#automaton.family.model, to.party.role.name, tag) === undefined ||
      this.#heldIn(to).some(({ kind, factRound }) =>
        equal(factRound ? movedTo(factRound.round, kind.subject) : kind.subject, payload),
      )
    );
  };

  #conflictsOfFacts(
    { conflict, unique, never }: Claim,
    kinds: readonly LabelKind[],
  ): readonly Conflict[] {
    const mayPass = (rule: object | undefined, ...facts: readonly unknown[]): boolean =>
      rule !== undefined && this.#calls.mayPass({ name: `property ${this.#name}`, rule }, facts);
    const { distance, variables } = this.#automaton;
    const facts = kinds.flatMap(({ subject }) =>
      variables.classes.map((round) => movedTo(round, subject)),
    );
    if (facts.some((fact) => mayPass(unique, fact) || mayPass(never, fact)))
      this.#refuse(NO_AGREEMENT);

    return pairsOf(kinds).filter(([{ subject: first }, { subject }]) => {
      const second = movedTo(classOfB(distance), subject);
      return (
        !equal(first, second) &&
        (mayPass(conflict, first, second) || mayPass(conflict, second, first))
      );
    });
  }

  async #conflictsOfValues(
    columns: readonly { readonly kind: LabelKind; readonly role: Party["role"] }[],
    { solver, scope, deadline }: AbstractionTools,
  ): Promise<readonly Conflict[]> {
    const { observation, holds } = this.#property as {
      observation: object;
      holds: ObservationPredicate;
    };
    const request = {
      name: this.#name,
      roles: Object.keys(observation),
      predicate: holds,
      hit: false,
    };
    const values = columns.map(({ kind, role }) => ({ role, value: kind.subject as Observed }));
    const { table, samplingCause } = tabulatePredicate(this.#automaton, values, request, deadline);
    if (samplingCause) this.#refuse(samplingCause.reason);

    const isViolated = and(
      scope,
      decisionDiagramOf(
        table,
        columns.map(({ kind }) => nodesWith(kind)),
      ),
    );
    const starts = this.#automaton.edges.filter(({ from }) => from === null);
    const initial = new Set(starts.flatMap(({ to }) => this.#heldIn(to).map(({ kind }) => kind)));
    const kinds = columns.map(({ kind }) => kind).filter((kind) => !initial.has(kind));
    const conflicts: Conflict[] = [];
    for (const pair of pairsOf(kinds).filter(([one, other]) => one.index < other.index)) {
      const others = plus(...kinds.filter((kind) => !pair.includes(kind)).map(nodesWith));
      const title = `a violation of ${this.#name} by two decisions`;
      if (await solver.solve(and(isViolated, ge(0, others)), title))
        conflicts.push(pair, [pair[1], pair[0]]);
    }

    const hasNone = conflicts.map((pair) => not(and(pair.map((kind) => ge(nodesWith(kind), 1)))));
    const title = `a violation of ${this.#name} without conflicting decisions`;
    return (await solver.solve(and(isViolated, hasNone), title))
      ? this.#refuse(NO_AGREEMENT)
      : conflicts;
  }
}

const NO_AGREEMENT = "it forbids more than conflicting decisions, so it is no form of agreement";

const nodesWith = ({ index }: LabelKind): string => `nodes_${index}`;

const pairsOf = (kinds: readonly LabelKind[]): readonly Conflict[] =>
  kinds.flatMap((kind) => kinds.map((other) => [kind, other] as const));
