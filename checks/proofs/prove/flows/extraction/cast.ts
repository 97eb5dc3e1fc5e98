/**
 * The nodes and the context that a rule sees in one symbolic call: the few nodes that it can name,
 * and any number of others.
 */
import { range } from "../../../../base/collections.ts";
import type { Fields } from "../../../../base/values.ts";
import type { Family } from "../../family.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import {
  type ListEntry,
  OpaqueList,
  OpaqueNode,
  type OpaqueNumber,
} from "../../symbolic/opaque.ts";
import { shiftedThresholdOf, unknownNumber } from "../../symbolic/rule-calls.ts";
import type { FlowEvent, FlowSend, NamedNode, Party, Threshold } from "../automaton.ts";

/** The leader of a round, if it is none of the nodes that the rule can name. */
export class UnnamedLeader extends OpaqueNode {
  readonly round: number;

  constructor({ role }: Party, round: number) {
    super(`leader ${round}`, role.name, false);
    this.round = round;
  }
}

/** Stands for `context.quorum`. The mark sends its calls to the oracle, which refuses them. */
const QUORUM = Object.assign(() => false, { [Symbol.for("strategos/built-in")]: "quorum" });

export class Cast {
  readonly family: Family;
  readonly parties: readonly Party[];
  /** The party of each node that the rule can name. */
  readonly named: ReadonlyMap<NamedNode, Party>;
  readonly context: Fields;
  /** Whether a rule has called `leaderOf` on several known nodes, which then lead in rotation. */
  rotatesLeaders = false;
  readonly #nodes: ReadonlyMap<NamedNode, OpaqueNode | string>;
  readonly #lists: ReadonlyMap<string, unknown>;
  readonly #thresholds = new WeakMap<OpaqueNumber, Threshold>();

  constructor(family: Family, parties: readonly Party[], named: ReadonlyMap<NamedNode, Party>) {
    this.family = family;
    this.parties = parties;
    this.named = named;
    this.#nodes = new Map(
      [...named].map(([name, { id, role }]) => [name, id ?? new OpaqueNode(name, role.name, true)]),
    );

    const ofRole = (name: string) => parties.filter(({ role }) => role.name === name);
    const roles = Object.keys(family.model.vocabulary.roles);
    this.#lists = new Map(roles.map((name) => [name, this.#listOf(ofRole(name))]));
    const ownRole = named.get("self")!.role.name;
    const unknown = [...family.sized].map((name) => [name, unknownNumber(name)]);
    this.context = {
      self: this.nodeOf("self"),
      nodes: Object.fromEntries(this.#lists),
      everyone: family.roles.length === 1 ? this.#lists.get(ownRole) : this.#listOf(parties),
      peers: this.#listOf(ofRole(ownRole), this.nodeOf("self")),
      quorum: QUORUM,
      parameters: { ...family.constants, ...Object.fromEntries(unknown) },
    };
  }

  nodeOf(name: NamedNode): unknown {
    return this.#nodes.get(name);
  }

  nameOf(node: unknown): NamedNode | undefined {
    for (const [name, known] of this.#nodes) if (known === node) return name;
    return undefined;
  }

  /** @throws UnsupportedOperation unless the number is a threshold plus a constant. */
  thresholdOf(value: OpaqueNumber): Threshold {
    return this.#thresholds.getOrInsertComputed(value, () =>
      shiftedThresholdOf(this.family, value),
    );
  }

  /** Returns the party whose nodes are exactly a symbolic list of the context. */
  partyOfList(list: unknown): Party | undefined {
    return this.parties.find(({ role }) => this.#lists.get(role.name) === list);
  }

  /** @throws UnsupportedOperation if the value is not one of the context's nodes. */
  recipientOf(node: unknown): { readonly party: Party; readonly to: FlowSend["to"][number] } {
    const party =
      this.parties.find(({ id, role }) =>
        node instanceof OpaqueNode ? role.name === node.role : id !== null && id === node,
      ) ?? giveUp("it sends to a node that it names itself; give a special node a role of its own");
    const to = node instanceof UnnamedLeader ? node.round : (this.nameOf(node) ?? "others");
    return { party, to };
  }

  #listOf(parties: readonly Party[], without?: unknown): unknown {
    const entries = parties
      .flatMap((party) => this.#entriesOf(party))
      .filter(({ value }) => value !== without);
    return parties.some(({ id }) => id === null)
      ? new OpaqueList(entries)
      : entries.map(({ value }) => value);
  }

  #entriesOf(party: Party): readonly ListEntry[] {
    const { id, name: role } = party;
    if (id !== null) return [{ value: id, count: 1 }];
    const named = [...this.named].filter(([, owner]) => owner === party);
    // A single entry would make all unnamed nodes equal. With two, code that compares them is
    // refused.
    const others = range(2).map((at) => new OpaqueNode(`${role} ${at}`, role, false));
    return [
      ...named.map(([name]) => ({ value: this.nodeOf(name), count: 1 })),
      ...others.map((value) => ({ value, count: `nodes like ${value.id}` })),
    ];
  }
}

/** Caches one `Cast` for each combination of a receiver's, a sender's and a signer's party. */
export class Casts {
  readonly #family: Family;
  readonly #parties: readonly Party[];
  readonly #known = new Map<string, Cast>();

  constructor(family: Family, parties: readonly Party[]) {
    this.#family = family;
    this.#parties = parties;
  }

  get rotatesLeaders(): boolean {
    return [...this.#known.values()].some((cast) => cast.rotatesLeaders);
  }

  of(receiver: Party, event: FlowEvent): Cast {
    const others = event.kind === "message" ? [event.from, event.by ?? event.from] : [];
    const nodes = [{ node: "self", party: receiver } as const, ...others];
    const key = nodes.map(({ node, party }) => `${node} ${party.name}`).join();
    return this.#known.getOrInsertComputed(key, () => {
      const named = new Map(nodes.map(({ node, party }) => [node, party]));
      return new Cast(this.#family, this.#parties, named);
    });
  }
}
