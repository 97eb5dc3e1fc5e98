/**
 * Applies permutations of the nodes to interned states and messages. An image is interned only when
 * it is asked for, and is then memoised.
 */
import { grown } from "../../base/memory/byte-table.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import type { Instance } from "../../model/instance.ts";
import { isInOrder } from "../../model/network-kinds.ts";
import { type Permutation, permutedLink } from "../../model/permutations.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { holdsNode, renamerOf } from "../../model/schema/rename.ts";
import { asymmetry } from "../../model/reductions.ts";
import type { Shape } from "../../model/schema/shape.ts";
import type { CellTable } from "../memos/cells.ts";
import { bits, membersOf, type Environment } from "../memos/environment.ts";
import type { History } from "../memos/ghost-state.ts";
import type { StepMemo } from "../memos/steps.ts";

export interface ImageSources {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly steps: StepMemo;
  readonly coalitions: readonly ReadonlySet<number>[];
  readonly cells: readonly CellTable[];
  readonly environment: Environment;
  readonly history: History;
}

/** The permutations that have been used so far. */
export class Group {
  readonly identity: Images;
  readonly #sources: ImageSources;
  readonly #memos: Memos;
  readonly #elements: Images[] = [];
  /**
   * A trie over the nodes in their new order. An entry is the offset of the next level or, on the
   * last level, an index into `#elements` plus 1; 0 if it is absent.
   */
  #trie: Int32Array;
  #top: number;
  readonly #transpositions: (Images | undefined)[];

  constructor(sources: ImageSources) {
    const { nodes } = sources.instance;
    this.#sources = sources;
    this.#memos = {
      columns: Array.from({ length: nodes.length + 2 }, () => new PairMap()),
      locals: nodes.map(() => new PairMap()),
      envelopes: new PairMap(),
      namesNodes: nodes.map(({ shape, receives }) => ({
        state: holdsNode(shape),
        payloads: receives.map((message) => holdsNode(message.shape)),
      })),
      coalitions: new Map(sources.coalitions.map((traitors, at) => [[...traitors].join(), at])),
    };
    this.#trie = new Int32Array(nodes.length);
    this.#top = nodes.length;
    this.#transpositions = Array.from({ length: nodes.length ** 2 });
    this.identity = this.sorting(Int32Array.from(nodes.keys()));
  }

  of(permutation: Permutation): Images {
    return this.sorting(Int32Array.from(permutation, (_, to) => permutation.indexOf(to)));
  }

  /** Returns the permutation that moves the nodes into the given order. */
  sorting(order: Int32Array): Images {
    // phase: symmetry
    let entry = 0;
    for (let at = 0; at < order.length; at++) {
      const slot = entry + order[at]!;
      entry = this.#trie[slot]!;
      if (entry === 0) entry = this.#add(slot, at === order.length - 1 ? order : null);
    }
    return this.#elements[entry - 1]!;
  }

  /** Returns the transposition of two nodes. */
  exchanging(one: number, other: number): Images {
    const { permutation } = this.identity;
    return (this.#transpositions[one * permutation.length + other] ??= this.of(
      permutation.with(one, other).with(other, one),
    ));
  }

  /** Fills a slot of the trie with a new level or, given a complete order, with its permutation. */
  #add(slot: number, order: Int32Array | null): number {
    if (order !== null) {
      const permutation = Array.from(order, (_, node) => order.indexOf(node));
      const images = new Images(this.#sources, this.#memos, permutation, this.#elements.length);
      return (this.#trie[slot] = this.#elements.push(images));
    }
    const level = this.#top;
    this.#top += this.#sources.cells.length;
    if (this.#top > this.#trie.length) this.#trie = grown(this.#trie, this.#top);
    return (this.#trie[slot] = level);
  }
}

/** Memos that all permutations share: (id, number of the permutation) -> id of the image. */
interface Memos {
  readonly columns: readonly PairMap[];
  readonly locals: readonly PairMap[];
  readonly envelopes: PairMap;
  /**
   * For each node, whether its states and the payloads that it receives can contain node ids. If
   * not, the images of the owner and the sender replace the permutation as the memo key.
   */
  readonly namesNodes: readonly {
    readonly state: boolean;
    readonly payloads: readonly boolean[];
  }[];
  /** Maps a set of traitors, as text, to its index. */
  readonly coalitions: ReadonlyMap<string, number>;
}

/** One permutation of the nodes, as a mapping on interned ids. */
export class Images {
  readonly permutation: Permutation;
  readonly #sources: ImageSources;
  readonly #memos: Memos;
  readonly #number: number;
  /** For each component of the state vector, the one that it moves to. */
  readonly #targets: readonly number[];
  /** For each set of traitors, the index of its image. */
  readonly #coalitions: number[] = [];

  constructor(sources: ImageSources, memos: Memos, permutation: Permutation, number: number) {
    this.#sources = sources;
    this.#memos = memos;
    this.permutation = permutation;
    this.#number = number;
    this.#targets = [...permutation, permutation.length, permutation.length + 1];
  }

  /** Writes the image of a state vector into another vector. */
  apply(columns: Int32Array, image: Int32Array): void {
    // phase: symmetry
    for (let column = 0; column < columns.length; column++)
      image[this.#targets[column]!] = this.of(column, columns[column]!);
  }

  /** Whether a state is its own image. */
  fixes(columns: Int32Array): boolean {
    // phase: symmetry
    for (let column = 0; column < columns.length; column++)
      if (columns[this.#targets[column]!] !== this.of(column, columns[column]!)) return false;
    return true;
  }

  historyOf(id: number): number {
    return this.of(this.permutation.length + 1, id);
  }

  /** Returns the image of one component of a state vector, as an id of the one that it moves to. */
  of(column: number, id: number): number {
    const memo = this.#memos.columns[column]!;
    const known = memo.get(id, this.#number);
    if (known >= 0) return known;
    const image = this.#derive(column, id);
    memo.set(id, this.#number, image);
    return image;
  }

  #derive(column: number, id: number): number {
    const { cells, environment, history } = this.#sources;
    if (column === cells.length) {
      const { left, down, cut, known } = environment.value(id);
      return environment.intern({
        left,
        down: bits(membersOf(down).map((node) => this.permutation[node]!)),
        cut: bits(membersOf(cut).map((link) => permutedLink(link, this.permutation))),
        known: known.map((signed) => this.#signedOf(signed)).toSorted((a, b) => a - b),
      });
    }
    if (column > cells.length) return history.internPermuted(id, this.permutation);
    const [from, to] = [cells[column]!, cells[this.permutation[column]!]!];
    const coalition = this.#coalitionOf(from.coalition(id));
    if (to.isStateless(coalition)) return to.intern(0, 0, false, coalition);
    const local = this.localOf(column, from.local(id));
    const inbox = to.internInbox(this.#inboxOf(from.envelopesIn(from.inbox(id))));
    const image = to.intern(local, inbox, from.isUp(id), coalition);
    // A message that is obsolete only at the other node would make the image a different state.
    if (to.inbox(image) !== inbox)
      throw asymmetry(this.#sources.instance, "an obsolete predicate", this.permutation);
    return image;
  }

  #coalitionOf(coalition: number): number {
    return (this.#coalitions[coalition] ??= this.#memos.coalitions.get(
      Array.from(this.#sources.coalitions[coalition]!, (node) => this.permutation[node]!)
        .toSorted((a, b) => a - b)
        .join(),
    )!);
  }

  #signedOf(known: number): number {
    const { envelopes, instance } = this.#sources;
    const { schema, value } = envelopes.known(known);
    const signed = this.renamed(instance.signatures.shape(schema), value) as typeof value;
    return envelopes.internKnown(0, { schema, value: signed }, 0);
  }

  localOf(node: number, local: number): number {
    const memo = this.#memos.locals[node]!;
    const key = this.#memos.namesNodes[node]!.state ? this.#number : this.permutation[node]!;
    const known = memo.get(local, key);
    if (known >= 0) return known;
    const image = this.#sources.steps.internPermuted(node, local, this.permutation);
    memo.set(local, key, image);
    return image;
  }

  /** Maps the messages of an inbox, and restores their canonical order by insertion sort. */
  #inboxOf(inbox: Int32Array): readonly number[] {
    const image: number[] = [];
    for (let at = 0; at < inbox.length; at++) {
      const envelope = this.envelopeOf(inbox[at]!);
      let to = at;
      for (; to > 0 && this.#isAfter(image[to - 1]!, envelope); to--) image[to] = image[to - 1]!;
      image[to] = envelope;
    }
    return image;
  }

  /** One sender's messages keep their order, except unordered ones of one type: bytes order those. */
  #isAfter(one: number, other: number): boolean {
    const { envelopes } = this.#sources;
    const bySender = envelopes.sender(one) - envelopes.sender(other);
    if (bySender !== 0) return bySender > 0;
    if (envelopes.tag(one) !== envelopes.tag(other) || isInOrder(envelopes.kind(one))) return false;
    return envelopes.compare(one, other) > 0;
  }

  envelopeOf(envelope: number): number {
    const { envelopes, instance } = this.#sources;
    const { permutation } = this;
    const tag = envelopes.tag(envelope);
    const sender = permutation[envelopes.sender(envelope)]!;
    const receiver = permutation[envelopes.receiver(envelope)]!;
    const namesNodes = this.#memos.namesNodes[receiver]!.payloads[tag]!;
    const key = namesNodes ? this.#number : sender * permutation.length + receiver;
    const known = this.#memos.envelopes.get(envelope, key);
    if (known >= 0) return known;
    const { shape } = instance.nodes[receiver]!.receives[tag]!;
    const payload = this.renamed(shape, envelopes.payload(envelope));
    const image = envelopes.intern(sender, receiver, tag, payload);
    this.#memos.envelopes.set(envelope, key, image);
    return image;
  }

  renamed(shape: Shape, value: unknown): object {
    const { nodes, indexOf } = this.#sources.instance;
    const rename = (id: string): string => nodes[this.permutation[indexOf.get(id)!]!]!.id;
    return renamerOf(shape)(value, rename) as object;
  }
}
