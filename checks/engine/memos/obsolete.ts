/**
 * Messages that can never matter again, as the model claims them. They leave the inbox, so that two
 * states which differ only in such messages are one. The claims are verified against the rules, for
 * all local states and messages that a search has met.
 */
import { InvalidModel } from "../../base/errors.ts";
import { FieldMemo } from "../../base/memory/field-memo.ts";
import { applyRule, callModel } from "../../model/apply.ts";
import type { Instance, Message, Node } from "../../model/instance.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { print } from "../../model/schema/print.ts";
import type { StepMemo } from "./steps.ts";
import { asymmetry } from "../../model/reductions.ts";

interface Sources {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly steps: StepMemo;
}

/** A permutation of the nodes, with its effect on ids. */
interface Images {
  readonly permutation: readonly number[];
  localOf(node: number, local: number): number;
  envelopeOf(envelope: number): number;
}

/** The claim for one kind of message at one node. */
interface Claim {
  readonly node: Node;
  /** The number of the message's tag. */
  readonly tag: number;
  /** By local state and envelope. `taken`: obsolete by the claim, although its rule is enabled. */
  readonly answers: FieldMemo<"matters" | "obsolete" | "taken">;
}

/** A change of a node's local state, and the rule that made it. */
interface Change {
  readonly before: number;
  readonly after: number;
  readonly rule: string;
}

export class ObsoleteMessages {
  /** Whether any message was found obsolete. */
  hasDropped = false;
  readonly #sources: Sources;
  readonly #claims: readonly Claim[];
  /** Changes by joint steps, which the step memo does not keep, by node. */
  readonly #joint: readonly Map<string, Change>[];

  constructor(sources: Sources) {
    this.#sources = sources;
    const { nodes } = sources.instance;
    this.#claims = nodes.flatMap((node) =>
      node.receives.flatMap((message, tag) => this.#claimOf(node, message, tag)),
    );
    this.#joint = nodes.map(() => new Map());
    this.filters = nodes.map(({ index }) => this.#filterOf(index));
  }

  /** The filter by which the cells of a node drop messages; null if they drop none. */
  readonly filters: readonly (((local: number, envelope: number) => boolean) | null)[];

  #filterOf(node: number): ((local: number, envelope: number) => boolean) | null {
    const claims = this.#claims.filter((claim) => claim.node.index === node);
    if (claims.length === 0) return null;
    const answers = new Map(claims.map((claim) => [claim.tag, claim.answers]));
    const { tag } = this.#sources.envelopes;
    return (local, envelope) => answers.get(tag(envelope))?.answer(local, envelope) === "obsolete";
  }

  /** Records a change by a joint step: `verify` has to see every step of a node. */
  noteJoint(node: number, change: Change): void {
    if (this.#claims.length > 0) this.#joint[node]!.set(`${change.before},${change.after}`, change);
  }

  /**
   * @param generators of the group, in a symmetric search.
   * @throws InvalidModel if a rule takes an obsolete message, or a step makes it matter again.
   * @throws NotReducible if a claim tells symmetric nodes apart.
   */
  verify(generators: readonly Images[]): void {
    if (this.#claims.length === 0) return;
    const { envelopes, steps, instance } = this.#sources;
    // A message that was dropped as it was sent is in no inbox, so that it has no images yet.
    for (let envelope = 0; envelope < envelopes.size; envelope++)
      if (!envelopes.isKnown(envelope))
        for (const images of generators) images.envelopeOf(envelope);
    const all = Array.from({ length: envelopes.size }, (_, envelope) => envelope);
    for (const claim of this.#claims) {
      const { node, tag, answers } = claim;
      const own = all.filter(
        (one) => envelopes.receiver(one) === node.index && envelopes.tag(one) === tag,
      );
      const locals = Array.from({ length: steps.locals(node.index) }, (_, local) => local);
      const tellsApart = generators.find((images) => !this.#commutes(claim, images, locals, own));
      if (tellsApart !== undefined)
        throw asymmetry(instance, `obsolete.${node.receives[tag]!.name}`, tellsApart.permutation);
      let version: number;
      do {
        version = answers.version;
        // Members of a class differ in no field that was read: one of them stands for all.
        const messages = distinct(own, answers.rightClass);
        this.#expectDeclined(claim, locals, messages);
        this.#expectLasting(claim, messages);
      } while (answers.version !== version);
    }
  }

  #claimOf(node: Node, message: Message, tag: number): readonly Claim[] {
    const { obsolete, rule, name } = message;
    if (obsolete === null) return [];
    const { envelopes, steps } = this.#sources;
    const answers = new FieldMemo(
      (local) => steps.state(node.index, local),
      (envelope) => envelopes.event(envelope),
      print,
      (state, event) => {
        const place = { rule: `obsolete.${name}`, event: () => `${message.tag} ${print(event)}` };
        const isObsolete = callModel(() => obsolete(state, event, node.context), place);
        if (!isObsolete) return "matters";
        this.hasDropped = true;
        const answer = applyRule(rule, state, event, node.context, { ...place, rule: name });
        return answer === null ? "obsolete" : "taken";
      },
    );
    return [{ node, tag, answers }];
  }

  /** Whether a claim gives equal answers for states and messages, and for their images. */
  #commutes(
    { node: { index }, tag, answers }: Claim,
    images: Images,
    locals: readonly number[],
    messages: readonly number[],
  ): boolean {
    const { answers: others } = this.#claims.find(
      (one) => one.node.index === images.permutation[index] && one.tag === tag,
    )!;
    const stateOf = (local: number): number => images.localOf(index, local);
    const messageOf = (envelope: number): number => images.envelopeOf(envelope);
    let version: number;
    do {
      version = answers.version + others.version;
      const lefts = distinct(
        locals,
        (id) => `${answers.leftClass(id)} ${others.leftClass(stateOf(id))}`,
      );
      const rights = distinct(
        messages,
        (id) => `${answers.rightClass(id)} ${others.rightClass(messageOf(id))}`,
      );
      for (const local of lefts)
        for (const envelope of rights)
          if (
            answers.answer(local, envelope) !== others.answer(stateOf(local), messageOf(envelope))
          )
            return false;
    } while (answers.version + others.version !== version);
    return true;
  }

  #expectDeclined(claim: Claim, locals: readonly number[], messages: readonly number[]): void {
    const { answers } = claim;
    for (const local of distinct(locals, answers.leftClass))
      for (const envelope of messages)
        if (answers.answer(local, envelope) === "taken")
          throw this.#refuted(claim, envelope, local, "and its rule takes it");
  }

  #expectLasting(claim: Claim, messages: readonly number[]): void {
    const { node, answers } = claim;
    const seen = new Set<string>();
    for (const { before, after, rule } of this.#changesOf(node)) {
      const classes = `${answers.leftClass(before)},${answers.leftClass(after)}`;
      if (seen.has(classes)) continue;
      seen.add(classes);
      const revived = messages.find(
        (envelope) =>
          answers.answer(before, envelope) === "obsolete" &&
          answers.answer(after, envelope) !== "obsolete",
      );
      if (revived !== undefined)
        throw this.#refuted(claim, revived, before, `but no longer after ${rule}`);
    }
  }

  /** Every change of a node's local state, by restarts and losses of power too. */
  *#changesOf(node: Node): Generator<Change> {
    const { steps } = this.#sources;
    yield* this.#joint[node.index]!.values();
    for (let step = 0; step < steps.size; step++)
      if (steps.node(step) === node.index) {
        const rule = steps.handler(node, steps.event(step)).name;
        yield { before: steps.before(step), after: steps.after(step), rule };
      }
    if (node.faults.powerLoss < 0) return;
    for (let before = steps.locals(node.index) - 1; before >= 0; before--)
      yield { before, after: steps.afterLoss(node, before), rule: "a loss of power" };
  }

  #refuted({ node, tag }: Claim, envelope: number, local: number, why: string): InvalidModel {
    const { envelopes, steps } = this.#sources;
    const message = node.receives[tag]!;
    const state = print(steps.state(node.index, local));
    return new InvalidModel(`the message is obsolete in the state ${state}, ${why}`, {
      rule: `obsolete.${message.name}`,
      event: () => `${message.tag} ${print(envelopes.event(envelope))}`,
    });
  }
}

/** The first of each class. */
const distinct = (
  ids: readonly number[],
  classOf: (id: number) => number | string,
): readonly number[] => {
  const seen = new Set<number | string>();
  return ids.filter((id) => !seen.has(classOf(id)) && seen.add(classOf(id)));
};
