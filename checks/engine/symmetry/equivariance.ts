/**
 * Verifies the premise of symmetry reduction, that a model's rules are equivariant: permuting the
 * nodes and then taking a step gives the same result as taking the step and then permuting. A rule
 * such as "reply to the node with the lowest id" fails this test.
 *
 * Whenever a memo runs a model function on a new input, the function is also run on the input's
 * image under each generator of the symmetry group. Those images are new inputs in turn, so every
 * memo is closed under the whole group, and the verification is exact. It calls rules as often as
 * an unreduced search would, which for joint steps of five nodes can cost ten times the search.
 *
 * A permutation may map a step to a step of a similar rule (see `action-groups.ts`). It suffices
 * that every enabled step has an enabled image: a permutation has finite order, so the two sets of
 * steps are then equal.
 */
import { equal, type Observed } from "../../../models/language/protocol.ts";
import { attempt, InvalidModel, OutsideSchema } from "../../base/errors.ts";
import type { Node } from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { textOf } from "../../model/observed.ts";
import { asymmetry } from "../../model/reductions.ts";
import { inputEvent, messageEvent, NONE } from "../../semantics/network/events.ts";
import { areSameSends } from "../../semantics/network/inbox.ts";
import type { JointEffect, JointMemo } from "../memos/joint-memo.ts";
import type { MemoSources } from "../memos/sources.ts";
import type { TimeMemo } from "../memos/time-memo.ts";
import type { CountedVoteStep, CountedVotes } from "../transitions/counted-votes.ts";
import { type ActionGroups, inputGroupsOf, jointGroupsOf } from "./action-groups.ts";
import type { Images } from "./images.ts";
import type { Symmetry } from "./symmetry.ts";

type Sources = MemoSources & {
  readonly joint: JointMemo;
  readonly time: TimeMemo;
  readonly lists: { readonly votes: CountedVotes };
};

/**
 * The groups of actions that a permutation of nodes may map to one another, such as `ProposeA` and
 * `ProposeB`: among each node's timers, requests and restarts, and among multi-node steps.
 */
interface InstanceGroups {
  readonly inputs: readonly ActionGroups[];
  readonly joint: ActionGroups;
}

/** A newly memoised call whose symmetry has yet to be verified. */
interface UnverifiedCall {
  /** Returns the name of the model function that was called, for error messages. */
  readonly name: () => string;
  /** Whether the call commutes with a permutation: permuted input gives the permuted result. */
  readonly commutes: (generator: CommutationCheck) => boolean;
}

/**
 * The number of rule calls for which a search fully verifies that permuting the nodes permutes the
 * result. After that, it tests only one call in `SAMPLING_INTERVAL`, and no longer verifies the
 * permuted calls recursively. A search with very many permutations would usually exceed this limit
 * anyway, so it starts sampling earlier, at `MAX_EXACT_IN_LARGE_GROUP`.
 */
const MAX_EXACT = 2 ** 21;
const MAX_EXACT_IN_LARGE_GROUP = 2 ** 18;
const SAMPLING_INTERVAL = 2 ** 4;

/**
 * Installs a listener on each memo of model functions. From then on, the search throws
 * `NotReducible` as soon as a function treats interchangeable nodes differently.
 */
export const verifyEquivariance = (sources: Sources, symmetry: Symmetry): void => {
  const { instance, steps, joint, time, history } = sources;
  const { verification } = symmetry;
  const groups = {
    inputs: instance.nodes.map((node) => inputGroupsOf(instance, node, history.isKept)),
    joint: jointGroupsOf(instance),
  };
  const generators = symmetry.generators.map(
    (images) => new CommutationCheck(sources, images, groups),
  );

  const worklist: UnverifiedCall[] = [];
  const maxExact = verification.isGroupSmall ? MAX_EXACT : MAX_EXACT_IN_LARGE_GROUP;
  let isVerifying = false;
  const verify = (name: UnverifiedCall["name"], commutes: UnverifiedCall["commutes"]): void => {
    if (++verification.work.inputs > maxExact * verification.factor) {
      verification.sampled.add("rules");
      if (isVerifying || ++verification.work.skipped % SAMPLING_INTERVAL > 0) return;
    }

    // Verifying a call runs the model on permuted inputs, which calls `verify` again. Such nested
    // calls only add to the worklist, and the outermost call works through it.
    worklist.push({ name, commutes });
    if (isVerifying) return;
    isVerifying = true;
    try {
      for (let next = worklist.pop(); next !== undefined; next = worklist.pop())
        for (const generator of generators)
          if (!commutesWith(next, generator))
            throw asymmetry(instance, next.name(), generator.images.permutation);
    } finally {
      isVerifying = false;
    }
  };

  const nameOf = (node: number, event: number): string =>
    steps.handler(instance.nodes[node]!, event).name;
  steps.onInput = (node, local, event) =>
    verify(
      () => nameOf(node, event),
      (generator) => generator.preservesStep(node, local, event),
    );
  steps.scans.onInput = (node, local) =>
    verify(
      () => `a timer or request of ${instance.nodes[node]!.role}`,
      (generator) => generator.preservesScan(node, local),
    );
  sources.lists.votes.onInput = (node, local, cast, traitors) =>
    verify(
      () =>
        `${nameOf(node.index, messageEvent(cast[0]!))}, with its votes counted in a fixed order,`,
      (generator) => generator.preservesCounts(node, local, cast, traitors),
    );
  joint.guards.onInput = (jointIndex, local) =>
    verify(
      () => instance.joint[jointIndex]!.name,
      (generator) => generator.preservesGuard(jointIndex, local),
    );
  joint.onInput = (jointIndex, locals, effect) =>
    verify(
      () => instance.joint[jointIndex]!.name,
      (generator) => generator.preservesJoint(jointIndex, locals, effect),
    );
  time.onInput = (node, local) =>
    verify(
      () => `a deadline or an observed countdown of ${instance.nodes[node]!.role}`,
      ({ images }) =>
        equal(
          time.clock(node, local),
          time.clock(images.permutation[node]!, images.localOf(node, local)),
        ),
    );
  history.onInput = (before, step, after) =>
    verify(
      () =>
        typeof step === "number"
          ? `history.${nameOf(steps.node(step), steps.event(step))}`
          : `history.${step.step.name}`,
      (generator) => generator.preservesHistory(before, step, after),
    );
};

/**
 * Whether a memoised call commutes with a permutation. The original call succeeded, so a model
 * error on the permuted input counts as an asymmetry.
 */
const commutesWith = ({ commutes }: UnverifiedCall, generator: CommutationCheck): boolean => {
  try {
    return commutes(generator);
  } catch (error) {
    if (error instanceof InvalidModel || error instanceof OutsideSchema) return false;
    throw error;
  }
};

/**
 * Tests whether calls of a model's functions commute with one permutation of the nodes. Each
 * `preserves...` method reruns a call on the permuted input, and compares the results. Local
 * states, messages, steps and history values are all passed as intern ids.
 */
class CommutationCheck {
  readonly images: Images;
  readonly #sources: Sources;
  /**
   * Maps each node's timers, requests and restarts to their counterparts under the permutation.
   * Swapping nodes a and b maps a's `Ping {to: b}` to b's `Ping {to: a}`. `[node][input]` lists the
   * counterparts, as indices into the permuted node's `inputs`.
   */
  readonly #inputImages: readonly (readonly (readonly number[])[])[];
  /** The index of each multi-node step's image under the permutation; -1 if it has none. */
  readonly #jointImages: readonly number[];
  readonly #jointIndices: ReadonlyMap<JointStep, number>;
  readonly #groups: InstanceGroups;
  /** Scratch buffer for the local states on which a multi-node step is taken. */
  readonly #locals: Int32Array;

  constructor(sources: Sources, images: Images, groups: InstanceGroups) {
    this.#sources = sources;
    this.#groups = groups;
    this.images = images;
    const { nodes, joint } = sources.instance;
    const { permutation } = images;
    this.#locals = new Int32Array(nodes.length);

    this.#inputImages = nodes.map(({ index, inputs }) => {
      const targetInputs = nodes[permutation[index]!]!.inputs;
      const byKey = Map.groupBy([...targetInputs.keys()], (at) =>
        keyOf(targetInputs[at]!.tag, targetInputs[at]!.payload),
      );
      return inputs.map(
        ({ tag, shape, payload }) =>
          byKey.get(keyOf(tag, images.renameNodes(shape, payload))) ?? [],
      );
    });

    const indexByKey = new Map(
      joint.map(({ tag, node, partners, payload }, at) => [
        keyOf(tag, [node, new Set(partners), payload]),
        at,
      ]),
    );
    this.#jointIndices = new Map(joint.map((step, at) => [step, at]));
    this.#jointImages = joint.map(({ tag, nodes, shape, payload }) => {
      const [node, ...partners] = nodes.map((participant) => permutation[participant]!);
      const key = keyOf(tag, [node, new Set(partners), images.renameNodes(shape, payload)]);
      return indexByKey.get(key) ?? -1;
    });
  }

  /**
   * Whether a node's step commutes with the permutation: the permuted node, given the permuted
   * state and event, has a step with the permuted result.
   */
  preservesStep(node: number, local: number, event: number): boolean {
    const { steps } = this.#sources;
    const step = steps.firstStep(node, local, event);
    const candidates = this.#imagesBySameRule(node, local, event);
    // A disabled rule must stay disabled when the nodes are permuted. The exception is a group of
    // rules such as `ProposeA` and `ProposeB`, which a permutation may swap. `#imagesByGroup` runs
    // them all in the permuted state, and each of those calls is verified in turn.
    if (step === NONE)
      return candidates.includes(NONE) || this.#imagesByGroup(node, local, event).length > 1;

    // Labels are not compared, since a label may name a node.
    return steps.siblings(step).every((outcome) => {
      const hasImage = (first: number): boolean =>
        steps.siblings(first).some((image) => this.#isImage(outcome, image));
      return candidates.some(hasImage) || this.#imagesByGroup(node, local, event).some(hasImage);
    });
  }

  /**
   * Whether the payloads that a scan has found rejected stay so when the nodes are permuted. It is
   * enough to run the candidates of both states, since each of those calls is verified in turn: a
   * payload that only the permuted state accepts leads back, after a cycle of the permutation, to
   * one that this state accepts. A call may fail, since a spent limit can make it unreachable.
   */
  preservesScan(node: number, local: number): boolean {
    const { steps } = this.#sources;
    const failuresIn = (at: number, state: number): number =>
      steps
        .candidateInputs(at, state)
        .map((input) => attempt(() => steps.firstStep(at, state, inputEvent(input))))
        .filter((step) => step instanceof InvalidModel).length;
    return (
      failuresIn(node, local) ===
      failuresIn(this.images.permutation[node]!, this.images.localOf(node, local))
    );
  }

  /**
   * Repeats a rule call with the nodes permuted. For a swap of a and b, "a receives a vote from b"
   * becomes "b receives a vote from a", in a's state with the two names swapped. Returns the ids of
   * the resulting steps, each the first of its `siblings`, with `NONE` if the rule is disabled.
   */
  #imagesBySameRule(node: number, local: number, event: number): readonly number[] {
    const { steps } = this.#sources;
    const targetNode = this.images.permutation[node]!;
    const before = this.images.localOf(node, local);
    return (event & 1) === 0
      ? [steps.outcomesOnLie(targetNode, before, this.images.envelopeOf(event >> 1))[0] ?? NONE]
      : this.#inputImages[node]![event >> 1]!.map((at) =>
          steps.firstStep(targetNode, before, inputEvent(at)),
        );
  }

  /**
   * Permuting the nodes may turn a timer or request such as `ProposeA` into a sibling such as
   * `ProposeB`. This runs the event and all its siblings on the permuted node and state. Returns
   * the ids of the steps, with `NONE` for disabled rules; empty if the event is a message.
   */
  #imagesByGroup(node: number, local: number, event: number): readonly number[] {
    const image = (event & 1) === 0 ? undefined : this.#inputImages[node]![event >> 1]![0];
    if (image === undefined) return [];
    const targetNode = this.images.permutation[node]!;
    const before = this.images.localOf(node, local);
    return this.#groups.inputs[targetNode]![image]!.map((at) =>
      this.#sources.steps.firstStep(targetNode, before, inputEvent(at)),
    );
  }

  /** Whether the effects of the step `image` are exactly the permuted effects of `step`. */
  #isImage(step: number, image: number): boolean {
    const { steps } = this.#sources;
    return (
      image !== NONE &&
      steps.after(image) === this.images.localOf(steps.node(step), steps.after(step)) &&
      this.#sendsImages(steps.sends(step), steps.sends(image)) &&
      this.#preservesFileCrashes(steps.node(step), step, image)
    );
  }

  /**
   * Whether the states that a crash between the file system calls of the step `image` can leave are
   * exactly the permutations of the states that such a crash in `step` can leave.
   */
  #preservesFileCrashes(node: number, step: number, image: number): boolean {
    const { steps } = this.#sources;
    const { crashes } = steps.fileUse(step);
    const imageCrashes = steps.fileUse(image).crashes;
    if (crashes.length === 0 || crashes.length !== imageCrashes.length)
      return crashes.length === imageCrashes.length;

    const keys = new Set(imageCrashes.map(({ fault, local }) => fault + local));
    return crashes.every(({ fault, local }) => keys.has(fault + this.images.localOf(node, local)));
  }

  /**
   * Whether delivering a set of votes in one step (`countsVotes`) commutes with the permutation.
   * This needs its own test, because the votes are passed to the rule in the order of their
   * senders, and the permutation changes that order.
   */
  preservesCounts(
    node: Node,
    local: number,
    cast: readonly number[],
    traitors: readonly number[],
  ): boolean {
    const { instance, voteGroups, lists, steps, history } = this.#sources;
    const { permutation } = this.images;
    const permutedTraitors = traitors
      .map((traitor) => permutation[traitor]!)
      .toSorted((a, b) => a - b);
    const votes = cast
      .map((vote) => this.images.envelopeOf(vote))
      .toSorted(this.#sources.envelopes.compare);

    const { counted } = lists.votes.voteStepsOf(node, local, cast, traitors);
    const images = lists.votes.voteStepsOf(
      instance.nodes[permutation[node.index]!]!,
      this.images.localOf(node.index, local),
      voteGroups.matching(votes[0]!, votes, permutedTraitors),
      permutedTraitors,
    ).counted;

    const isImage = ({ step, local: after }: CountedVoteStep, at: number): boolean =>
      images[at]!.local === this.images.localOf(node.index, after) &&
      this.#sendsImages(steps.sends(step), steps.sends(images[at]!.step)) &&
      (!history.hasRecorder(step) ||
        steps.siblings(images[at]!.step)[0] ===
          this.#imagesBySameRule(node.index, steps.before(step), steps.event(step))[0]);
    return counted.length === images.length && counted.every(isImage);
  }

  /**
   * Whether permuting the nodes preserves whether a node may initiate a joint (multi-node) step.
   *
   * A permutation may swap sibling steps, such as `ProposeA` and `ProposeB`. So it is enough that
   * the node may initiate some sibling both before and after permuting. `preservesJoint` then
   * compares the siblings' effects.
   */
  preservesGuard(jointIndex: number, local: number): boolean {
    const { instance, joint } = this.#sources;
    const image = this.#jointImages[jointIndex]!;
    if (image < 0) return false;

    const permutedLocal = this.images.localOf(instance.joint[jointIndex]!.node, local);
    return (
      joint.guards.cannotInitiate(jointIndex, local) ===
        joint.guards.cannotInitiate(image, permutedLocal) ||
      (this.#firstUnblocked(jointIndex, local) !== undefined &&
        this.#firstUnblocked(image, permutedLocal) !== undefined)
    );
  }

  /**
   * Returns the first joint (multi-node) step that a node in state `local` may initiate. The
   * candidates are the given step, and the steps into which permuting the nodes may turn it.
   */
  #firstUnblocked(jointIndex: number, local: number): number | undefined {
    const { guards } = this.#sources.joint;
    return this.#groups.joint[jointIndex]!.find((member) => !guards.cannotInitiate(member, local));
  }

  /**
   * Whether a joint (multi-node) step commutes with the permutation: the permuted nodes have a step
   * with the permuted effect.
   * @param before the local states of the step's nodes.
   * @param effect the step's result; null if it is disabled.
   */
  preservesJoint(
    jointIndex: number,
    before: readonly number[],
    effect: JointEffect | null,
  ): boolean {
    const { joint } = this.#sources;
    const image = this.#jointImages[jointIndex]!;
    if (image < 0) return false;

    const group = this.#groups.joint[image]!;
    const isFirst = this.#firstUnblocked(jointIndex, before[0]!) === jointIndex;
    if (!isFirst && effect === null) return true;

    const locals = this.#permuteLocals(jointIndex, before);
    // A permutation may swap the steps in `group`, such as `ProposeA` and `ProposeB`, so all of
    // them must be verified in the permuted states. Running them there is enough, since every newly
    // memoised call is queued for verification. `isFirst` ensures that this happens once per group.
    if (isFirst) for (const member of group) joint.take(member, locals);
    if (effect === null) return true;

    const isImage = (member: number): boolean =>
      this.#isJointImage(effect, joint.take(member, locals));
    return isImage(image) || group.some(isImage);
  }

  #isJointImage({ step, after, sends }: JointEffect, image: JointEffect | null): boolean {
    if (image === null) return false;
    const isImage = (node: number, at: number): boolean =>
      image.after[image.step.nodes.indexOf(this.images.permutation[node]!)] ===
      this.images.localOf(node, after[at]!);
    return step.nodes.every(isImage) && this.#sendsImages(sends, image.sends);
  }

  /**
   * A step has changed the history variable from `before` to `after`. Returns whether the same
   * holds with the nodes permuted in the step and in both values. Several steps may qualify as the
   * permuted step, since they have equal effects on the nodes. It is enough that one of them gives
   * the right history.
   */
  preservesHistory(before: number, step: number | JointEffect, after: number): boolean {
    const from = this.images.historyOf(before);
    const to = this.images.historyOf(after);
    return typeof step === "number"
      ? this.#preservesStepHistory(from, step, to)
      : this.#preservesJointHistory(from, step, to);
  }

  #preservesStepHistory(from: number, step: number, to: number): boolean {
    const { history, steps } = this.#sources;
    const node = steps.node(step);
    const local = steps.before(step);
    const event = steps.event(step);

    const group = (event & 1) === 0 ? [] : this.#groups.inputs[node]![event >> 1]!;
    const mayChangeHistory = (at: number): boolean =>
      steps.outcomes(node, local, inputEvent(at)).some((member) => history.mayChange(member));
    const outcomesOf = (firsts: readonly number[]) =>
      firsts.flatMap((first) => steps.siblings(first));
    // A permutation may swap the rules in `group`, such as `ProposeA` and `ProposeB`, so all their
    // updates of the permuted history variable must be verified. Running the updates queues them
    // for that. Do this once per group, for its first rule that may change the variable.
    if (group.find(mayChangeHistory) === event >> 1)
      for (const image of outcomesOf(this.#imagesByGroup(node, local, event)))
        history.after(from, image);
    // A permutation may also swap the outcomes of a choice, so queue their updates too.
    const images = outcomesOf(this.#imagesBySameRule(node, local, event));
    for (const image of images) if (steps.choice(image) !== undefined) history.after(from, image);

    const isImage = (image: number): boolean =>
      this.#isImage(step, image) && history.after(from, image) === to;
    return (
      images.some(isImage) || outcomesOf(this.#imagesByGroup(node, local, event)).some(isImage)
    );
  }

  #preservesJointHistory(from: number, effect: JointEffect, to: number): boolean {
    const { history, joint } = this.#sources;
    const jointIndex = this.#jointIndices.get(effect.step)!;
    for (const [at, node] of effect.step.nodes.entries()) this.#locals[node] = effect.before[at]!;
    const first = this.#groups.joint[jointIndex]!.find(
      (member) => joint.take(member, this.#locals) !== null,
    );

    const locals = this.#permuteLocals(jointIndex, effect.before);
    const image = this.#jointImages[jointIndex]!;
    const group = this.#groups.joint[image] ?? [];
    // A permutation may swap the steps in `group`, such as `ProposeA` and `ProposeB`, so all their
    // updates of the permuted history variable must be verified. Running the updates queues them
    // for that. Do this once per group, for its first enabled step.
    for (const member of first === jointIndex ? group : []) {
      const memberEffect = joint.take(member, locals);
      if (memberEffect !== null) history.afterJoint(from, memberEffect);
    }

    const isImage = (member: number): boolean => {
      const memberEffect = joint.take(member, locals);
      return (
        this.#isJointImage(effect, memberEffect) && history.afterJoint(from, memberEffect!) === to
      );
    };
    return image >= 0 && (isImage(image) || group.some(isImage));
  }

  /**
   * Applies the permutation to the states of the nodes that take part in a multi-node step. Returns
   * the permuted states by node index, in a buffer that the next call overwrites.
   */
  #permuteLocals(jointIndex: number, before: readonly number[]): Int32Array {
    const { nodes } = this.#sources.instance.joint[jointIndex]!;
    for (let at = 0; at < nodes.length; at++) {
      const node = nodes[at]!;
      this.#locals[this.images.permutation[node]!] = this.images.localOf(node, before[at]!);
    }
    return this.#locals;
  }

  /** Whether permuting the messages in `sends` gives the messages in `expected`. */
  #sendsImages(sends: readonly number[], expected: readonly number[]): boolean {
    if (sends.length === 0) return expected.length === 0;
    const images = sends.map((envelope) => this.images.envelopeOf(envelope));
    return areSameSends(images, expected, this.#sources.envelopes);
  }
}

const keyOf = (tag: string, value: unknown): string => `${tag} ${textOf(value as Observed)}`;
