/**
 * Runs a model's rules, initial states and observations for a single node, in a system of one size.
 *
 * The node's sets of votes are *opaque*: they have no definite members, and the caller chooses the
 * result of each threshold test. Outcomes are reduced to a form without node ids, so that they can
 * be compared between sizes and become locations of the automaton.
 */
import {
  type Context,
  type NodeId,
  type Outcome,
  empty,
  equal,
} from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { InvalidModel } from "../../../base/errors.ts";
import { throwLocation } from "../../../base/host/host.ts";
import { variablesOf } from "../../../base/linear.ts";
import type { Fields } from "../../../base/values.ts";
import {
  applyRule,
  callModel,
  type NamedRule,
  requireOutcome,
  type AnyRule,
  type RuleResult,
} from "../../../model/apply.ts";
import { checkedState } from "../../../model/instance.ts";
import type { Input } from "../../../model/instance/inputs.ts";
import { type ObserveFunction, runObservationWithKey, type Seen } from "../../../model/observed.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import type { ConcreteMessage, LocalControl } from "../automaton.ts";
import type { Family, FamilyRole } from "../family.ts";
import { type ModelPart, OutsideFragment } from "../fragment.ts";
import { isVote } from "./messages.ts";
import { opaqueNodes } from "./opaque-nodes.ts";
import { knownVotesOf, type OpaqueCall, opaqueVotes } from "./opaque-votes.ts";

/**
 * An event on which to run a rule: a timer or request (`input`), the end of a synchronous round, a
 * message that the node sent to itself (`own`), or a message from another node.
 */
export type LocalEvent =
  | { readonly kind: "input"; readonly input: Input }
  | { readonly kind: "round" }
  | { readonly kind: "own"; readonly message: ConcreteMessage }
  | {
      readonly kind: "message";
      readonly message: ConcreteMessage;
      readonly sender: FamilyRole;
      /**
       * The votes of this message type that the receiver has already stored from the same sender.
       */
      readonly prior: readonly ConcreteMessage[];
    };

/**
 * The result of one rule call, with node ids removed so that it is comparable across system sizes.
 * `sent` lists this call's messages to other nodes, and `unread` its messages to the node itself.
 * `stores` says whether the rule has added the incoming vote to the node's state.
 */
export interface StepEffect extends Pick<
  LocalControl,
  "state" | "ownVotes" | "cleared" | "sent" | "unread"
> {
  readonly stores: boolean;
}

/**
 * Chooses the acting node (`self`) and the sender (`from`) by their indices among the nodes of
 * their roles. Negative indices count from the end.
 */
export interface NodePositions {
  readonly self: number;
  readonly from: number;
}

export const ruleFor = ({ node }: FamilyRole, event: LocalEvent): NamedRule => {
  if (event.kind === "round") return node.roundEnd!;
  return event.kind === "input" ? event.input : event.message.type;
};

export const payloadOf = (event: LocalEvent): object => {
  if (event.kind === "round") return {};
  return event.kind === "input" ? event.input.payload : event.message.payload;
};

/** Calls a function of the model, either natively or in the symbolic interpreter. */
export type Invoker = (call: {
  readonly kind: "initial" | "rule" | "observation";
  readonly role: FamilyRole;
  /** The id of the acting node, followed by the id of the message's sender if there is one. */
  readonly named: readonly NodeId[];
  readonly callee: Function;
  readonly given: readonly object[];
}) => unknown;

const invokeNatively: Invoker = ({ callee, given }) => Reflect.apply(callee, undefined, given);

interface Subject {
  readonly family: Family;
  readonly messages: readonly ConcreteMessage[];
  readonly invoke?: Invoker;
}

export class OpaqueRunner {
  readonly size: FaultSize;
  readonly parameters: Fields;
  readonly #family: Family;
  readonly #messages: readonly ConcreteMessage[];
  readonly #nodes: ReadonlyMap<FamilyRole, readonly NodeId[]>;
  readonly #roleOf: ReadonlyMap<NodeId, FamilyRole>;
  readonly #fields: ReadonlyMap<FamilyRole, ReadonlyMap<string | null, readonly ConcreteMessage[]>>;
  readonly #contexts = new Map<FamilyRole, Context>();
  readonly #positions: NodePositions;
  readonly #invoke: Invoker;
  /**
   * True if this runner hides the system's size from rules, as is needed to extract the automaton.
   * False if it passes real parameters and node lists, to compare results at a sample size.
   */
  readonly #isGeneric: boolean;
  /**
   * The first unsupported operation of the running call. It is recorded as well as thrown, since
   * the model's code may catch the exception.
   */
  #refusal: { readonly reason: string; readonly line: string | null } | null = null;

  /** @param replace returns the parameters that rules see in place of the real parameters. */
  constructor(
    { family, messages, invoke = invokeNatively }: Subject,
    size: FaultSize,
    positions: NodePositions,
    replace?: (real: Fields, refuse: OpaqueCall["refuse"]) => Fields,
  ) {
    const real = family.parametersAt(size);
    this.size = size;
    this.parameters = replace?.(real, this.#refuse) ?? Object.freeze(real);
    this.#family = family;
    this.#messages = messages;
    this.#positions = positions;
    this.#invoke = invoke;
    this.#isGeneric = replace !== undefined;

    const idsOf = (role: FamilyRole, count: number): readonly NodeId[] =>
      Object.freeze(
        range(count).map((index) => `${role.name}${count === 1 ? "" : index + 1}` as NodeId),
      );
    this.#nodes = new Map(
      family.roles.map((role) => [role, idsOf(role, family.sizeOf(role, size))]),
    );
    this.#roleOf = new Map([...this.#nodes].flatMap(([role, ids]) => ids.map((id) => [id, role])));

    const votesOf = (role: FamilyRole) =>
      messages.filter(({ receiver, field }) => receiver === role && field !== null);
    this.#fields = new Map(
      family.roles.map((role) => [role, Map.groupBy(votesOf(role), ({ field }) => field)]),
    );
  }

  idsOf(role: FamilyRole): readonly NodeId[] {
    return this.#nodes.get(role)!;
  }

  /** Counts the nodes of a role. If `seenBy` is that same role, the acting node is left out. */
  count(role: FamilyRole, seenBy?: FamilyRole): number {
    return this.#nodes.get(role)!.length - Number(role === seenBy);
  }

  /**
   * Runs the model's `initial` function for a role. Returns each possible initial state with the
   * messages sent at the start, without node ids.
   * @throws OutsideFragment if the function does something that proofs do not support.
   */
  starts(role: FamilyRole): readonly StepEffect[] {
    const name = `initial.${role.name}`;
    const initial = this.#family.model.initial[role.name]!;
    const context = this.#contextOf(role);
    const place = { rule: name };
    return this.#runGuarded({ name, rule: initial }, () => {
      const call = { role, named: [context.self], callee: initial, given: [context] };
      const outcomes = callModel(() => this.#invoke({ kind: "initial", ...call }), place);
      if (!Array.isArray(outcomes) || outcomes.length === 0)
        throw new InvalidModel("expected a list of one outcome or more", place);
      const effects = outcomes.map((outcome) =>
        this.#effectOf(role, requireOutcome(outcome, place), name),
      );
      return effects.map((effect) => ({ ...effect, cleared: [] }));
    });
  }

  /**
   * Runs the rule for an event at a node in the local state `control`. Returns null if the rule is
   * not enabled.
   * @param ask decides each of the rule's threshold tests (`atLeast`), since the node's sets of
   * votes have no definite members here.
   * @throws OutsideFragment if the rule does something that proofs do not support.
   */
  step(control: LocalControl, event: LocalEvent, ask: OpaqueCall["ask"]): StepEffect | null {
    const namedRule = ruleFor(control.role, event);
    const context = this.#contextOf(control.role);
    const { self } = context;
    const from = event.kind === "message" ? this.#senderOf(event.sender, self) : self;
    const arrival = event.kind === "message" && { arrival: { ...event, by: from } };
    const eventFields = Object.freeze({
      ...("message" in event && { from }),
      ...payloadOf(event),
      ...(this.#family.instance.inRounds && { round: control.round }),
    });
    const state = this.#stateOf(control, { self, ask, refuse: this.#refuse, ...arrival });

    const call = { role: control.role, named: [self, from], callee: namedRule.rule };
    const rule: AnyRule = (...given) =>
      this.#invoke({ kind: "rule", ...call, given }) as RuleResult;
    return this.#runGuarded(namedRule, () => {
      const outcome = applyRule(rule, state, eventFields, context, { rule: namedRule.name });
      return outcome && this.#effectOf(control.role, outcome, namedRule.name);
    });
  }

  observe(
    control: LocalControl,
    up: boolean,
    observer: ObserveFunction,
    ask: OpaqueCall["ask"],
  ): Seen {
    const name = `observation of ${control.role.name}`;
    const refuse = this.#refuse;
    const context = {
      ...this.#contextOf(control.role),
      up,
      get inboxEmpty(): boolean {
        return refuse("it reads inboxEmpty");
      },
      get timely(): boolean {
        return refuse("it reads timely");
      },
    };

    const state = this.#stateOf(control, { self: context.self, ask, refuse });
    const call = {
      role: control.role,
      named: [context.self],
      callee: observer,
      given: [state, context],
    };
    return this.#runGuarded({ name, rule: observer }, () =>
      runObservationWithKey(() => this.#invoke({ kind: "observation", ...call }), { rule: name }),
    );
  }

  readonly #refuse = (reason: string): never => {
    const error = new Error(reason);
    const line = throwLocation(error);
    this.#refusal ??= { reason, line: line?.includes("models/language/") ? null : line };
    throw error;
  };

  #runGuarded<T>(part: ModelPart, call: () => T): T {
    this.#refusal = null;
    try {
      const result = call();
      if (this.#refusal === null) return result;
    } catch (error) {
      // The prover tries rules with vote counts that may be unreachable. So an error is reported as
      // "unsupported by proofs", and not as a defect of the model.
      if (this.#refusal === null && error instanceof InvalidModel)
        throw new OutsideFragment(part, `for some counts of votes, ${error.message}`);
      if (this.#refusal === null) throw error;
    }

    const { reason, line } = this.#refusal;
    throw new OutsideFragment(part, reason, line);
  }

  #contextOf(role: FamilyRole): Context {
    return this.#contexts.getOrInsertComputed(role, () => {
      const ids = this.#nodes.get(role)!;
      const self = ids.at(this.#positions.self % ids.length)!;
      const listOf = (
        members: readonly NodeId[],
        roles: readonly FamilyRole[],
      ): readonly NodeId[] =>
        this.#isGeneric && roles.some(({ size }) => variablesOf(size).length > 0)
          ? opaqueNodes(members, this.#refuse)
          : Object.freeze(members);
      return Object.freeze({
        nodes: Object.fromEntries(
          [...this.#nodes].map(([owner, members]) => [owner.name, listOf(members, [owner])]),
        ),
        everyone: listOf([...this.#roleOf.keys()], this.#family.roles),
        quorum: () => this.#refuse("it calls quorum; declare `thresholds`, and use atLeast"),
        parameters: this.parameters,
        self,
        peers: listOf(
          ids.filter((id) => id !== self),
          [role],
        ),
      });
    });
  }

  #senderOf(role: FamilyRole, self: NodeId): NodeId {
    const ids = this.#nodes.get(role)!;
    const position = this.#positions.from;
    return [position, position + 1]
      .map((index) => ids.at(index % ids.length)!)
      .find((id) => id !== self)!;
  }

  #stateOf({ role, state, ownVotes, cleared }: LocalControl, call: OpaqueCall): object {
    const sets = [...this.#fields.get(role)!].map(([field, messages]) => {
      const known = {
        field: field!,
        messages,
        isCleared: cleared.includes(field!),
        hasArrived: false,
      };
      return [
        field,
        opaqueVotes({ ...known, ownVotes: ownVotes.filter((vote) => vote.field === field) }, call),
      ];
    });
    return sets.length === 0 ? state : Object.freeze({ ...state, ...Object.fromEntries(sets) });
  }

  #effectOf(role: FamilyRole, { state, sends }: Outcome<object>, rule: string): StepEffect {
    const { self } = this.#contextOf(role);
    const fields = [...this.#fields.get(role)!].map(([field, messages]) => {
      const value = (state as Fields)[field!];
      const known = knownVotesOf(value);
      if (known?.field === field && !(known.isCleared && known.hasArrived)) return known;
      const members = known === undefined && value instanceof Set ? [...value] : [null];
      const ownVotes = members.map((member) =>
        messages.find((message) => isVote(member, message, self)),
      );
      if (ownVotes.includes(undefined))
        this.#refuse(`it refills ${field}; keep the votes, or empty the set and decline the rest`);
      return {
        field: field!,
        ownVotes: ownVotes as ConcreteMessage[],
        isCleared: true,
        hasArrived: false,
      };
    });

    const emptied = Object.fromEntries(fields.map(({ field }) => [field, empty]));
    const control = fields.length > 0 ? { ...state, ...emptied } : state;
    return {
      state: this.#isGeneric ? checkedState(role.node, control, { rule }) : control,
      ownVotes: this.#messages.filter((message) =>
        fields.some(({ ownVotes }) => ownVotes.includes(message)),
      ),
      cleared: fields.flatMap(({ field, isCleared }) => (isCleared ? [field] : [])),
      stores: fields.some(({ hasArrived }) => hasArrived),
      ...this.#broadcasts(role, sends),
    };
  }

  #broadcasts(sender: FamilyRole, sends: Outcome<object>["sends"]) {
    const receivers = new Map<ConcreteMessage, Set<NodeId>>();
    for (const { to, tag, payload } of sends)
      for (const [role, ids] of Map.groupBy(to, (id) => this.#roleOf.get(id))) {
        const type = role?.node.receives.find((candidate) => candidate.tag === tag);
        if (type === undefined) this.#refuse(`it sends ${tag} to a node that does not receive it`);
        const message = this.#messages.find(
          (candidate) => candidate.type === type && equal(candidate.payload, payload),
        );
        if (message === undefined) return this.#refuse(`it sends a ${tag} outside its schema`);

        const recipients = receivers.getOrInsertComputed(message, () => new Set());
        for (const id of ids) {
          if (recipients.has(id)) this.#refuse(`it sends ${message.name} twice`);
          recipients.add(id);
        }
      }

    const { self } = this.#contextOf(sender);
    const unread = this.#messages.filter((message) => receivers.get(message)?.has(self));
    for (const message of unread) receivers.get(message)!.delete(self);

    const sent = this.#messages.filter((message) => (receivers.get(message)?.size ?? 0) > 0);
    for (const message of sent)
      if (receivers.get(message)!.size < this.count(message.receiver, sender))
        this.#refuse(`it sends ${message.name} to some ${message.receiver.name} nodes only`);
    return { sent, unread };
  }
}
