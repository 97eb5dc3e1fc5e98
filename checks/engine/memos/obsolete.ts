/**
 * State-space reduction that drops messages which the model declares obsolete, so that states
 * differing only in such messages are merged. The declarations are verified against the rules, for
 * all local states and messages that the search has seen.
 *
 * A dropped message must stay obsolete. That is first tried for all pairs of a state and a message,
 * which is cheap. It fails for `call !== node.call`, since a reply to the next call would become
 * relevant, although no such reply can exist yet. Then only the real drops are followed.
 */
import { cached, distinctBy, range } from "../../base/collections.ts";
import { InvalidModel } from "../../base/errors.ts";
import type { MemoEntry, Journalled } from "../../base/journal.ts";
import { FieldMemo } from "../../model/functions/field-memo.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { callModel, callRule } from "../../model/apply.ts";
import type { MessageType, Node } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { isOutdatedReply } from "../../model/store-clients.ts";
import type { ObsoleteFilter } from "./inboxes.ts";
import type { StepSources } from "./steps.ts";
import { asymmetry } from "../../model/reductions.ts";

/** A permutation of the nodes, with its action on interned states and messages. */
interface Images {
  readonly permutation: readonly number[];
  localOf(node: number, local: number): number;
  envelopeOf(envelope: number): number;
}

/** The model's `obsolete` predicate for one message type at one node. */
interface Declaration {
  readonly node: Node;
  /** The index of the message type among those that the node receives. */
  readonly tag: number;
  /**
   * Caches the status of a message in a local state of its receiver:
   * - `matters`: the model does not declare the message obsolete;
   * - `obsolete`: the model declares that the message can never matter again;
   * - `taken`: the model declares so, but wrongly, since the message's rule accepts it.
   */
  readonly results: FieldMemo<"matters" | "obsolete" | "taken">;
}

/** A change of a node's local state, and the rule that made it. */
interface Change {
  readonly before: number;
  readonly after: number;
  readonly rule: string;
}

/** In a checkpoint's record, this value replaces the node to mark a dropped message. */
const DROP = -1;

export class ObsoleteMessages implements Journalled {
  /**
   * A callback through which checkpoints save each change of a node's state by a multi-node step or
   * by the passing of time. It receives `[node, state before, state after, ...code points of the
   * rule's name]`. For a dropped message, it receives `[DROP, local state, message]`.
   */
  onEntry: Journalled["onEntry"] = null;
  /** Whether any message was dropped as obsolete. */
  hasDropped = false;
  /** False after resuming a checkpoint that does not record which messages were dropped. */
  knowsAllDrops = true;
  /** For each node, the predicate that drops obsolete messages from its inbox; null if none. */
  readonly filters: readonly (ObsoleteFilter | null)[];
  readonly #sources: StepSources;
  readonly #declarations: readonly Declaration[];
  /**
   * For each node, the changes of its local state by multi-node steps and by the passing of time.
   * All other steps can be read from the memo of rule results.
   */
  readonly #otherChanges: readonly Map<string, Change>[];
  /** The pairs of a local state and a message that was dropped in it. */
  readonly #drops = new PairMap();

  constructor(sources: StepSources) {
    this.#sources = sources;
    const { nodes } = sources.instance;
    this.#declarations = nodes.flatMap((node) =>
      node.receives.flatMap((message, tag) => this.#declarationOf(node, message, tag)),
    );
    this.#otherChanges = nodes.map(() => new Map());
    this.filters = nodes.map(({ index }) => this.#filterOf(index));
  }

  #filterOf(index: number): ObsoleteFilter | null {
    const declarations = this.#declarations.filter(({ node }) => node.index === index);
    if (declarations.length === 0) return null;

    const results = new Map(
      declarations.map((declaration) => [declaration.tag, declaration.results]),
    );
    const { tag } = this.#sources.envelopes;
    return (local, envelope) => {
      if (results.get(tag(envelope))?.result(local, envelope) !== "obsolete") return false;
      this.#recordDrop(local, envelope);
      return true;
    };
  }

  #recordDrop(local: number, envelope: number): void {
    if (this.#drops.get(local, envelope) >= 0) return;
    this.#drops.set(local, envelope, 0);
    this.onEntry?.([DROP, local, envelope]);
  }

  /**
   * Records a change of a node's local state by a multi-node step or by the passing of time. The
   * check that obsolete messages stay obsolete needs all changes of the node.
   */
  recordChange(node: number, change: Change): void {
    if (this.filters[node] === null) return;

    const { before, after, rule } = change;
    const changes = this.#otherChanges[node]!;
    const key = `${before},${after}`;
    if (changes.get(key)?.rule === rule) return;
    changes.set(key, change);
    this.onEntry?.([node, before, after, ...Array.from(rule, (letter) => letter.codePointAt(0)!)]);
  }

  restore([node, before, after, ...rule]: MemoEntry): void {
    if (node === DROP) return this.#recordDrop(before!, after!);
    this.recordChange(node!, {
      before: before!,
      after: after!,
      rule: String.fromCodePoint(...rule),
    });
  }

  /**
   * Verifies that obsolete messages are never handled, and stay obsolete.
   * @throws InvalidModel if a rule accepts an obsolete message, or a step makes it relevant again.
   * @throws NotReducible if an `obsolete` predicate distinguishes symmetric nodes.
   */
  verify(symmetry: { readonly generators: readonly Images[]; closeValues(): void } | null): void {
    if (this.#declarations.length === 0) return;

    const { envelopes, steps, instance } = this.#sources;
    // Under symmetry reduction, a message also stands for its variants with the nodes renamed.
    // Create those variants now, so that they are verified too. They do not exist yet if the
    // message was dropped before it reached an inbox.
    symmetry?.closeValues();
    const allEnvelopes = range(envelopes.size);
    let revival: InvalidModel | null = null;
    for (const declaration of this.#declarations) {
      const { node, tag, results } = declaration;
      const received = allEnvelopes.filter(
        (envelope) =>
          envelopes.receiver(envelope) === node.index && envelopes.tag(envelope) === tag,
      );
      const locals = range(steps.localCount(node.index));

      const asymmetric = symmetry?.generators.find(
        (images) => !this.#isInvariantUnder(declaration, images, locals, received),
      );
      if (asymmetric !== undefined)
        throw asymmetry(instance, `obsolete.${node.receives[tag]!.name}`, asymmetric.permutation);

      // The `obsolete` predicate and the rule cannot distinguish states or messages that differ
      // only in fields they have never read. So verify just one of each such group. If that makes
      // them read a new field, the groups split, and the loop repeats.
      let version: number;
      do {
        version = results.version;
        // If messages differ only in fields that the `obsolete` predicate and the rule have never
        // read, verify just one of them.
        const messages = distinctBy(received, results.rightClass);
        for (const local of distinctBy(locals, results.leftClass)) {
          const taken = messages.find((envelope) => results.result(local, envelope) === "taken");
          if (taken !== undefined)
            throw this.#refutationError(declaration, taken, local, "but its rule accepts it");
        }
        revival ??= this.#findRevival(declaration, messages);
      } while (results.version !== version);
    }

    if (revival === null) return;
    if (!this.knowsAllDrops) throw revival;
    this.#expectDropsStayObsolete(symmetry?.generators ?? []);
  }

  /**
   * For each of a node's predicates, returns a test of whether `verify` would reject a change between
   * two of `locals`, given by their indices. A negative id stands for no state. @throws InvalidModel
   */
  refutationTests(
    node: Node,
    locals: readonly number[],
    sent: readonly number[],
  ): readonly ((from: number, to: number) => boolean)[] {
    const { envelopes } = this.#sources;
    const own = this.#declarations.filter((declaration) => declaration.node === node);
    return own.map(({ tag, results }) => {
      const received = sent.filter(
        (message) => envelopes.receiver(message) === node.index && envelopes.tag(message) === tag,
      );
      for (;;) {
        const { version } = results;
        const messages = distinctBy(received, results.rightClass);
        const byClass = new Map<number, readonly string[]>();
        const statusesIn = (local: number) =>
          byClass.getOrInsertComputed(results.leftClass(local), () =>
            messages.map((message) => results.result(local, message)),
          );
        const rows = locals.map((local) => (local < 0 ? [] : statusesIn(local)));
        if (results.version === version) return (from, to) => isRefutedBy(rows[from]!, rows[to]!);
      }
    });
  }

  #declarationOf(node: Node, message: MessageType, tag: number): readonly Declaration[] {
    const { obsolete, rule, name } = message;
    if (obsolete === null) return [];

    const { envelopes, steps } = this.#sources;
    const results = new FieldMemo(steps.records[node.index]!, envelopes.events, (state, event) => {
      const place = {
        rule: `obsolete.${name}`,
        event: () => `${message.tag} ${print(toJson(event))}`,
      };
      const isObsolete = callModel(() => obsolete(state, event, node.context), place);
      if (!isObsolete) return "matters";

      this.hasDropped = true;
      if (isOutdatedReply(state, event, this.#sources.instance.model)) return "obsolete";
      const result = callRule(rule, state, event, node.context, { ...place, rule: name });
      return result === null ? "obsolete" : "taken";
    });
    return [{ node, tag, results }];
  }

  /** Whether an `obsolete` predicate is invariant under a permutation of the nodes. */
  #isInvariantUnder(
    { node: { index }, tag, results }: Declaration,
    images: Images,
    locals: readonly number[],
    messages: readonly number[],
  ): boolean {
    const { results: imageResults } = this.#declarations.find(
      (declaration) =>
        declaration.node.index === images.permutation[index] && declaration.tag === tag,
    )!;
    const stateOf = (local: number): number => images.localOf(index, local);
    const messageOf = (envelope: number): number => images.envelopeOf(envelope);

    let version: number;
    do {
      version = results.version + imageResults.version;
      const distinctLocals = distinctPairs(locals, results.leftClass, (id) =>
        imageResults.leftClass(stateOf(id)),
      );
      const distinctMessages = distinctPairs(messages, results.rightClass, (id) =>
        imageResults.rightClass(messageOf(id)),
      );
      for (const local of distinctLocals)
        for (const envelope of distinctMessages)
          if (
            results.result(local, envelope) !==
            imageResults.result(stateOf(local), messageOf(envelope))
          )
            return false;
    } while (results.version + imageResults.version !== version);
    return true;
  }

  /** Finds a change of the receiver that makes one of the messages relevant again. */
  #findRevival(declaration: Declaration, messages: readonly number[]): InvalidModel | null {
    const { node, results } = declaration;
    const seen = new PairMap();
    let revival: InvalidModel | null = null;
    this.#forEachChange(node, (before, after, rule) => {
      const from = results.leftClass(before);
      const to = results.leftClass(after);
      if (from === to || seen.get(from, to) >= 0) return;
      seen.set(from, to, 1);

      const revived = messages.find(
        (envelope) =>
          results.result(before, envelope) === "obsolete" &&
          results.result(after, envelope) !== "obsolete",
      );
      if (revived !== undefined) revival ??= this.#revivalError(declaration, revived, before, rule);
    });
    return revival;
  }

  /** Follows each dropped message through all later states of its receiver. @throws InvalidModel */
  #expectDropsStayObsolete(generators: readonly Images[]): void {
    const { envelopes } = this.#sources;
    const changesOf = cached((node: Node) => {
      const changes: Change[][] = [];
      this.#forEachChange(node, (before, after, rule) => {
        (changes[before] ??= []).push({ before, after, rule });
      });
      return changes;
    });

    const seen = new PairMap();
    const pending = [...this.#drops.keys()];
    for (let pair = pending.pop(); pair !== undefined; pair = pending.pop()) {
      const [local, envelope] = pair;
      if (seen.get(local, envelope) >= 0) continue;
      seen.set(local, envelope, 0);

      const declaration = this.#declarations.find(
        ({ node, tag }) =>
          node.index === envelopes.receiver(envelope) && tag === envelopes.tag(envelope),
      )!;
      for (const images of generators)
        pending.push([images.localOf(declaration.node.index, local), images.envelopeOf(envelope)]);
      for (const { after, rule } of changesOf(declaration.node)[local] ?? []) {
        if (declaration.results.result(after, envelope) !== "obsolete")
          throw this.#revivalError(declaration, envelope, local, rule);
        pending.push([after, envelope]);
      }
    }
  }

  #revivalError(declaration: Declaration, envelope: number, local: number, rule: string) {
    return this.#refutationError(declaration, envelope, local, `but no longer after ${rule}`);
  }

  /** Visits every change of a node's local state, including restarts and power losses. */
  #forEachChange(node: Node, visit: (before: number, after: number, rule: string) => void): void {
    const { steps } = this.#sources;
    for (const { before, after, rule } of this.#otherChanges[node.index]!.values())
      visit(before, after, rule);

    for (let step = 0; step < steps.size; step++)
      if (steps.node(step) === node.index) {
        const rule = steps.handler(node, steps.event(step)).name;
        visit(steps.before(step), steps.after(step), rule);
        for (const { local } of steps.fileUse(step).crashes)
          visit(steps.before(step), local, `a crash within ${rule}`);
      }

    if (node.faults.powerLoss < 0) return;
    for (let before = steps.localCount(node.index) - 1; before >= 0; before--)
      visit(before, steps.afterPowerLoss(node, before), "a power loss");
  }

  #refutationError(
    { node, tag }: Declaration,
    envelope: number,
    local: number,
    reason: string,
  ): InvalidModel {
    const { envelopes, steps } = this.#sources;
    const message = node.receives[tag]!;
    const state = print(toJson(steps.state(node.index, local)));
    return new InvalidModel(`the message is obsolete in the state ${state}, ${reason}`, {
      rule: `obsolete.${message.name}`,
      event: () => `${message.tag} ${print(toJson(envelopes.event(envelope)))}`,
    });
  }
}

/** Whether a change of some messages' statuses lets a rule accept an obsolete one, or revives one. */
const isRefutedBy = (before: readonly string[], after: readonly string[]): boolean =>
  before !== after &&
  after.some((now, at) => now === "taken" || (now === "matters" && before[at] === "obsolete"));

/** Deduplicates ids by the pair of keys `(first(id), second(id))`, keeping the earliest id. */
const distinctPairs = (
  ids: readonly number[],
  first: (id: number) => number,
  second: (id: number) => number,
): readonly number[] => {
  const firsts = new PairMap();
  return ids.filter((id) => firsts.intern(first(id), second(id), id) === id);
};
