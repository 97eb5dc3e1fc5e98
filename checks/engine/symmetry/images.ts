/**
 * Applies permutations of the nodes to interned states and messages. The *image* of a value is the
 * value with all node ids renamed by the permutation. Images are computed and interned on demand,
 * and then memoised.
 */
import { PairMap } from "../../base/memory/pair-map.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { type Permutation, permutedLink } from "../../model/instance/permutations.ts";
import { asymmetry } from "../../model/reductions.ts";
import { holdsNode, renamerOf } from "../../model/schema/map-leaves.ts";
import type { Shape } from "../../model/schema/shape.ts";
import { bits, membersOf } from "../memos/environment.ts";
import type { MemoSources } from "../memos/sources.ts";
import { Mapping } from "./group.ts";

/**
 * The memos that all permutations share. Each `PairMap` maps (value id, permutation number) to the
 * id of the permuted value.
 */
export class ImageMemos {
  readonly columns: readonly PairMap[];
  readonly locals: readonly PairMap[];
  readonly inboxes: readonly PairMap[];
  readonly envelopes: PairMap = new PairMap();
  /**
   * For each node, whether its state, and each type of payload that it receives, can contain node
   * ids. If not, permutations can share memo entries. For example, all permutations that map node 0
   * to node 2 give the same result for node 0's state. For a message, only the new sender and
   * receiver matter.
   */
  readonly namesNodes: readonly { readonly state: boolean; readonly payloads: boolean[] }[];
  /** Maps a set of traitors, written as "0,2", to its index in the list of all such sets. */
  readonly coalitions: ReadonlyMap<string, number>;

  constructor({ instance: { nodes }, coalitions }: MemoSources) {
    this.columns = Array.from({ length: nodes.length + 2 }, () => new PairMap());
    this.locals = nodes.map(() => new PairMap());
    this.inboxes = nodes.map(() => new PairMap());
    this.namesNodes = nodes.map(({ shape, receives }) => ({
      state: holdsNode(shape),
      payloads: receives.map((message) => holdsNode(message.shape)),
    }));
    this.coalitions = new Map(coalitions.map((traitors, at) => [[...traitors].join(), at]));
  }
}

/**
 * Applies one permutation of the nodes to interned values. A method such as `localOf` takes the id
 * of a value, and returns the id of the permuted value, which it interns if necessary.
 */
export class Images extends Mapping {
  readonly #sources: MemoSources;
  readonly #memos: ImageMemos;
  /** Maps the index of a set of traitors to the index of the permuted set. Filled on demand. */
  readonly #coalitionImages: number[] = [];

  constructor(sources: MemoSources, memos: ImageMemos, permutation: Permutation, number: number) {
    super(memos.columns, permutation, number);
    this.#sources = sources;
    this.#memos = memos;
  }

  historyOf(id: number): number {
    return this.imageOf(this.permutation.length + 1, id);
  }

  protected onMemoMiss(column: number, id: number): number {
    const image = this.#permuteColumn(column, id);
    this.#memos.columns[column]!.set(id, this.number, image);
    return image;
  }

  /**
   * Permutes one component of a global state: the environment (budgets, links, crashes), the
   * history variable, or a node's local state and inbox. Takes and returns an interned id.
   */
  #permuteColumn(column: number, id: number): number {
    const { cells, environment, history } = this.#sources;
    if (column === cells.length) {
      const { left, down, paused, cut, known } = environment.value(id);
      return environment.intern({
        left,
        down: bits(membersOf(down).map((node) => this.permutation[node]!)),
        paused: bits(membersOf(paused).map((node) => this.permutation[node]!)),
        cut: bits(membersOf(cut).map((link) => permutedLink(link, this.permutation))),
        known: known.map((signed) => this.#signedOf(signed)).toSorted((a, b) => a - b),
      });
    }
    if (column > cells.length) return history.internPermuted(id, this.permutation);

    const from = cells[column]!;
    const to = cells[this.permutation[column]!]!;
    const coalition = this.#coalitionOf(from.coalition(id));
    if (to.isStateless(coalition)) return to.intern(0, 0, false, coalition);

    const local = this.localOf(column, from.local(id));
    const inbox = this.#inboxOf(column, from.inbox(id));
    const image = to.intern(local, inbox, from.isUp(id), coalition, from.hasStabilised(id));
    // `intern` drops the messages that the model's `obsolete` predicate accepts, and the original
    // inbox had no such message. If renaming the nodes has made a message obsolete, the predicate
    // is not symmetric.
    if (to.inbox(image) !== inbox)
      throw asymmetry(this.#sources.instance, "an obsolete predicate", this.permutation);
    return image;
  }

  #coalitionOf(coalition: number): number {
    return (this.#coalitionImages[coalition] ??= this.#memos.coalitions.get(
      Array.from(this.#sources.coalitions[coalition]!, (node) => this.permutation[node]!)
        .toSorted((a, b) => a - b)
        .join(),
    )!);
  }

  /** Permutes a signed value that the traitors know. */
  #signedOf(known: number): number {
    const { envelopes, instance } = this.#sources;
    const { schema, value } = envelopes.known(known);
    const signed = this.renameNodes(instance.signatures.shape(schema), value) as typeof value;
    return envelopes.internKnown(0, { schema, value: signed }, 0);
  }

  localOf(node: number, local: number): number {
    const memo = this.#memos.locals[node]!;
    const key = this.#memos.namesNodes[node]!.state ? this.number : this.permutation[node]!;
    const known = memo.get(local, key);
    if (known >= 0) return known;

    const image = this.#sources.steps.internPermuted(node, local, this.permutation);
    memo.set(local, key, image);
    return image;
  }

  #inboxOf(node: number, inbox: number): number {
    const { cells } = this.#sources;
    const memo = this.#memos.inboxes[node]!;
    const known = memo.get(inbox, this.number);
    if (known >= 0) return known;

    const messages = this.#messagesOf(cells[node]!.inboxes.messages(inbox));
    const image = cells[this.permutation[node]!]!.inboxes.intern(messages);
    memo.set(inbox, this.number, image);
    return image;
  }

  /** Permutes the messages of an inbox, and restores their canonical order by insertion sort. */
  #messagesOf(inbox: Int32Array): readonly number[] {
    const image: number[] = [];
    for (let at = 0; at < inbox.length; at++) {
      const envelope = this.envelopeOf(inbox[at]!);
      let to = at;
      for (; to > 0 && this.#isAfter(image[to - 1]!, envelope); to--) image[to] = image[to - 1]!;
      image[to] = envelope;
    }
    return image;
  }

  /**
   * The comparison for sorting an inbox again after nodes were renamed: whether `first` belongs
   * after `second`. Messages are sorted by sender. If both have the same sender and type and their
   * channel is unordered, they are sorted by their encoded contents. Otherwise they keep their
   * order.
   */
  #isAfter(first: number, second: number): boolean {
    const { envelopes } = this.#sources;
    const bySender = envelopes.sender(first) - envelopes.sender(second);
    if (bySender !== 0) return bySender > 0;
    if (envelopes.tag(first) !== envelopes.tag(second) || isInOrder(envelopes.kind(first)))
      return false;
    return envelopes.compare(first, second) > 0;
  }

  envelopeOf(envelope: number): number {
    const { envelopes, instance } = this.#sources;
    const { permutation } = this;
    const tag = envelopes.tag(envelope);
    const sender = permutation[envelopes.sender(envelope)]!;
    const receiver = permutation[envelopes.receiver(envelope)]!;
    const namesNodes = this.#memos.namesNodes[receiver]!.payloads[tag]!;
    const key = namesNodes ? this.number : sender * permutation.length + receiver;
    const known = this.#memos.envelopes.get(envelope, key);
    if (known >= 0) return known;

    const { shape } = instance.nodes[receiver]!.receives[tag]!;
    const payload = this.renameNodes(shape, envelopes.payload(envelope));
    const image = envelopes.intern(sender, receiver, tag, payload, envelopes.round(envelope));
    this.#memos.envelopes.set(envelope, key, image);
    return image;
  }

  /** Returns a plain (not interned) value with all its node ids permuted. */
  renameNodes(shape: Shape, value: unknown): object {
    const { nodes, indexOf } = this.#sources.instance;
    const rename = (id: string): string => nodes[this.permutation[indexOf.get(id)!]!]!.id;
    return renamerOf(shape)(value, rename) as object;
  }
}
