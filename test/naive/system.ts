/** The nodes of a scenario, their rules and their messages: what both kinds of run have in common. */
import {
  type Context,
  type Model,
  type NodeId,
  type Observation,
  type Outcome,
  type Scenario,
  Schema as S,
  type Setting,
  type Tags,
} from "../../models/language/protocol.ts";
import { treeOf } from "../../models/language/schema-tree.ts";
import { keyOf, product, subsets } from "./closure.ts";
import { type Signature, valuesOf } from "./values.ts";

export type InboxOrder = "fixed" | "any";

interface Content {
  readonly tag: string;
  readonly payload: object;
  readonly signatures: readonly Signature[];
}

/** `content` is an index into all that the receiver's schemas allow, in the order of declaration. */
export type Message = readonly [from: NodeId, to: NodeId, content: number];

/** The state of each loyal node. Every other node is a traitor. */
export type Locals = Readonly<Record<NodeId, object>>;

/** What a rule that fires does. */
interface Effect {
  readonly local: object;
  readonly sent: readonly Message[];
}

/** Sorts messages, so that equal bags are equal lists. Those of one link are in the fixed order. */
export const bagOf = (messages: readonly Message[]): readonly Message[] =>
  messages.toSorted((a, b) => a[0].localeCompare(b[0]) || a[1].localeCompare(b[1]) || a[2] - b[2]);

export class System {
  readonly model: Model;
  readonly scenario: Scenario;
  readonly everyone: readonly NodeId[];
  readonly inboxOrder: InboxOrder;
  /** Whether a traitor was kept from causing more copies of a message than the exploration allows. */
  isCut = false;
  readonly #copies: number;
  readonly #setting: Setting;
  readonly #roles = new Map<NodeId, string>();
  readonly #contents = new Map<NodeId, readonly Content[]>();

  constructor(model: Model, scenario: Scenario, inboxOrder: InboxOrder, copies: number) {
    this.model = model;
    this.scenario = scenario;
    this.inboxOrder = inboxOrder;
    this.#copies = copies;

    const { parameters } = scenario;
    const population = model.population(parameters);
    const nodes: Record<string, NodeId[]> = {};
    for (const role of Object.keys(model.vocabulary.roles)) {
      const length = population[role]!;
      const nameOf = (at: number) => (length === 1 ? role : `${role}${at + 1}`) as NodeId;
      nodes[role] = Array.from({ length }, (_, at) => nameOf(at));
      for (const node of nodes[role]) this.#roles.set(node, role);
    }
    this.everyone = [...this.#roles.keys()];

    const quorum: Setting["quorum"] = (members, of) => {
      const [voters, all] = [new Set(members), [...of]];
      return 2 * all.filter((node) => voters.has(node)).length > all.length;
    };
    this.#setting = { nodes, everyone: this.everyone, parameters, quorum };
    for (const node of this.everyone)
      this.#contents.set(node, this.eventsOf(this.roleOf(node).receives));
  }

  roleOf(node: NodeId) {
    return this.model.vocabulary.roles[this.#roles.get(node)!]!;
  }

  /** Every tag, with every value of its fields. */
  eventsOf(tags: Tags = {}): readonly Content[] {
    return Object.entries(tags).flatMap(([tag, fields]) =>
      valuesOf(treeOf(S.Struct(fields)), this.#setting).map(({ value, signatures }) => ({
        tag,
        payload: value as object,
        signatures,
      })),
    );
  }

  /** Every set of nodes that may be the traitors. */
  coalitions(): readonly (readonly NodeId[])[] {
    const { traitors = {} } = this.model;
    const groups =
      typeof traitors === "string"
        ? [[this.everyone, traitors] as const]
        : Object.entries(traitors).map(
            ([role, name]) => [this.#setting.nodes[role]!, name] as const,
          );
    const sizes = this.scenario.parameters as Record<string, number>;
    const choices = groups.map(([nodes, name]) =>
      subsets(nodes).filter(({ length }) => length === sizes[name]),
    );
    return product(choices).map((parts) => parts.flat());
  }

  /** Every way in which the loyal nodes can start. */
  starts(traitors: readonly NodeId[]): readonly { locals: Locals; sent: readonly Message[] }[] {
    const loyal = this.everyone.filter((node) => !traitors.includes(node));
    const choices = loyal.map((node) =>
      this.model.initial[this.#roles.get(node)!]!(this.#contextOf(node)).map((outcome) =>
        this.#effectOf(node, outcome),
      ),
    );
    return product(choices).map((effects) => ({
      locals: Object.fromEntries(loyal.map((node, at) => [node, effects[at]!.local])),
      sent: bagOf(effects.flatMap(({ sent }) => sent)),
    }));
  }

  /** Runs a rule; null if it declines. */
  fire(node: NodeId, local: object, tag: string, event: object): Effect | null {
    const rule = this.model.rules[this.#roles.get(node)!]![tag];
    const outcome = rule?.(local, event, this.#contextOf(node)) ?? null;
    return outcome && this.#effectOf(node, outcome);
  }

  /** Runs the rule of a message, with further fields in its event. */
  deliver([from, to, content]: Message, local: object, more: object = {}): Effect | null {
    const { tag, payload } = this.#contents.get(to)![content]!;
    return this.fire(to, local, tag, { ...payload, from, ...more });
  }

  /** Every well-typed message from a traitor that needs no signature which the traitors lack. */
  forgeries(from: NodeId, to: NodeId, locals: Locals, known: ReadonlySet<string>): Message[] {
    return this.#contents
      .get(to)!
      .flatMap(({ signatures }, content): Message[] =>
        signatures.every(({ by, key }) => !(by in locals) || known.has(key))
          ? [[from, to, content]]
          : [],
      );
  }

  /** Adds the signatures in those of the messages that go to traitors. */
  learn(known: ReadonlySet<string>, messages: readonly Message[], locals: Locals): Set<string> {
    const learnt = messages
      .filter(([, to]) => !(to in locals))
      .flatMap(([, to, content]) => this.#contents.get(to)![content]!.signatures);
    return new Set([...known, ...learnt.map(({ key }) => key)]);
  }

  /**
   * Whether a traitor's message is left out, since it would cause too many copies of what it makes
   * the receiver send. That removes runs and adds none, so every violation is real.
   */
  cuts(sent: readonly Message[], all: readonly Message[]): boolean {
    const isOver = sent.some(
      (message) => all.filter((other) => other.join() === message.join()).length > this.#copies,
    );
    this.isCut ||= isOver;
    return isOver;
  }

  /** What a property sees: for each role, a list of its loyal nodes. */
  observe(observation: Observation, locals: Locals): object {
    const lists = Object.entries(observation).map(([role, view]) => [
      role,
      this.#setting.nodes[role]!.filter((node) => node in locals).map((node) =>
        view!(locals[node] as never, this.#contextOf(node) as never),
      ),
    ]);
    return Object.fromEntries(lists) as object;
  }

  #contextOf(self: NodeId): Context {
    const peers = this.#setting.nodes[this.#roles.get(self)!]!.filter((node) => node !== self);
    return { ...this.#setting, self, peers };
  }

  #effectOf(from: NodeId, { state, sends }: Outcome<object>): Effect {
    const sent = sends.flatMap(({ to: receivers, tag, payload }) =>
      receivers.map((to): Message => {
        const key = keyOf(payload);
        const content = this.#contents
          .get(to)!
          .findIndex((other) => other.tag === tag && keyOf(other.payload) === key);
        if (content === -1) throw new Error(`${to} does not receive ${tag} ${key}`);
        return [from, to, content];
      }),
    );
    return { local: state, sent };
  }
}
