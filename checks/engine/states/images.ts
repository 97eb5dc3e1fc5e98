/** Applies one permutation of the nodes to interned states, inboxes and messages, memoised. */
import type { Instance } from "../../model/instance.ts";
import { type Permutation, imagesOfSets, permutedLink } from "../../model/permutations.ts";
import { enter, type Inbox } from "../../semantics/network/inbox.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { renamerOf } from "../../model/schema/rename.ts";
import { shapeOf } from "../../model/schema/read.ts";
import type { Shape } from "../../model/schema/shape.ts";
import type { CellTable } from "../memos/cells.ts";
import { moved, type Environment } from "../memos/environment.ts";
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

export class Images {
  readonly #sources: ImageSources;
  readonly permutation: Permutation;
  /** Memos for each node: inbox -> permuted inbox, and local state -> permuted local state. */
  readonly #inboxes: readonly Map<number, number>[];
  readonly #locals: readonly Map<number, number>[];
  readonly #envelopes = new Map<number, number>();
  readonly #histories = new Map<number, number>();
  /** For each set of traitors, the index of its image under the permutation. */
  readonly #coalitions: readonly number[];
  #historyShape: Shape | null = null;

  constructor(sources: ImageSources, permutation: Permutation) {
    const { nodes } = sources.instance;
    this.#sources = sources;
    this.permutation = permutation;
    this.#inboxes = nodes.map(() => new Map());
    this.#locals = nodes.map(() => new Map());
    this.#coalitions = imagesOfSets(sources.coalitions, permutation);
  }

  /** Applies the node permutation to one component of a state vector; returns the image's id. */
  of(column: number, id: number): number {
    const { cells, environment, history } = this.#sources;
    if (column === cells.length) {
      const { left, down, cut, known } = environment.value(id);
      return environment.intern({
        left,
        down: moved(down, (node) => this.permutation[node]!),
        cut: moved(cut, (link) => permutedLink(link, this.permutation)),
        known: known.map(this.#signedOf).toSorted((a, b) => a - b),
      });
    }
    if (column > cells.length) return history.isKept ? this.historyOf(id) : id;
    const [from, to] = [cells[column]!, cells[this.permutation[column]!]!];
    const coalition = this.#coalitions[from.coalition(id)]!;
    if (to.isStateless(coalition)) return to.intern(0, 0, false, coalition);
    const local = this.localOf(column, from.local(id));
    const inbox = this.#inboxOf(column, from.inbox(id));
    return to.intern(local, inbox, from.isUp(id), coalition);
  }

  readonly #signedOf = (known: number): number => {
    const { envelopes, instance } = this.#sources;
    const { schema, value } = envelopes.known(known);
    const signed = this.renamed(instance.signatures.shape(schema), value) as typeof value;
    return envelopes.internKnown(0, { schema, value: signed }, 0);
  };

  historyOf(id: number): number {
    const known = this.#histories.get(id);
    if (known !== undefined) return known;
    const { history, instance } = this.#sources;
    const { model, parameters } = instance;
    this.#historyShape ??= shapeOf(model.vocabulary.history!, parameters);
    const image = history.intern(this.renamed(this.#historyShape, history.value(id)));
    this.#histories.set(id, image);
    return image;
  }

  localOf(node: number, local: number): number {
    const known = this.#locals[node]!.get(local);
    if (known !== undefined) return known;
    const { steps, instance } = this.#sources;
    const state = this.renamed(instance.nodes[node]!.shape, steps.state(node, local));
    const image = steps.internState(this.permutation[node]!, state);
    this.#locals[node]!.set(local, image);
    return image;
  }

  #inboxOf(node: number, inbox: number): number {
    const known = this.#inboxes[node]!.get(inbox);
    if (known !== undefined) return known;
    const { cells, envelopes } = this.#sources;
    const to = this.permutation[node]!;
    const table = cells[node]!;
    let entered: Inbox = [];
    for (const envelope of [...table.envelopesIn(inbox)].map((one) => this.envelopeOf(one)))
      entered = enter(entered, envelope, envelopes);
    const image = cells[to]!.internInbox(entered);
    this.#inboxes[node]!.set(inbox, image);
    return image;
  }

  envelopeOf(envelope: number): number {
    const known = this.#envelopes.get(envelope);
    if (known !== undefined) return known;
    const { envelopes, instance } = this.#sources;
    const [receiver, tag] = [envelopes.receiver(envelope), envelopes.tag(envelope)];
    const { shape } = instance.nodes[receiver]!.receives[tag]!;
    const payload = this.renamed(shape, envelopes.payload(envelope));
    const sender = this.permutation[envelopes.sender(envelope)]!;
    const image = envelopes.intern(sender, this.permutation[receiver]!, tag, payload);
    this.#envelopes.set(envelope, image);
    return image;
  }

  renamed(shape: Shape, value: unknown): object {
    const { nodes, indexOf } = this.#sources.instance;
    const rename = (id: string): string => nodes[this.permutation[indexOf.get(id)!]!]!.id;
    return renamerOf(shape)(value, rename) as object;
  }
}
