/** Finds the actions of one global state that a written step selects, or why there is none. */
import { COPY_FIELD } from "../../../models/language/counted-votes.ts";
import { equal } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import {
  attempt,
  catchError,
  InvalidModel,
  OutsideSchema,
  unlessThrows,
  UsageError,
} from "../../base/errors.ts";
import { shapesIn, structFields } from "../../model/schema/shape.ts";
import { inline } from "../../reports/trace/literal.ts";
import { type Action, isFault } from "../../semantics/actions.ts";
import type { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import {
  type GlobalState,
  Impossible,
  isSameGlobalState,
  NotEnabled,
} from "../../semantics/interpreter/world.ts";
import { deliverable } from "../../semantics/network/inbox.ts";
import { candidateActions, tryAction } from "../../semantics/traces/action-failure.ts";
import { actionOfStep, MAX_SENDS } from "../../semantics/traces/trace-actions.ts";
import { abridgeStep, stepOutlineOf } from "./abridge.ts";
import { fitsAnyOrder } from "./patterns.ts";
import {
  fullStepOf,
  isMessageStep,
  type ScriptStep,
  selectsStep,
  stepCode,
} from "./script-step.ts";

interface Candidate {
  readonly action: Action;
  readonly full: ScriptStep;
}

export class StepFinder {
  readonly #interpreter: Interpreter;
  readonly #world: GlobalState;
  #listed: readonly Candidate[] | undefined;
  #listedWithoutLies: readonly Candidate[] | undefined;

  constructor(interpreter: Interpreter, world: GlobalState) {
    this.#interpreter = interpreter;
    this.#world = world;
  }

  /** Lists the enabled actions, and those whose rule fails. */
  enabled(): readonly Action[] {
    return this.#distinct(this.#candidates).map(({ action }) => action);
  }

  /**
   * Like `enabled`, for an error message. Forgeries with signatures may be far too many to list, so
   * they are left out unless a step has needed their list.
   */
  suggestions(): readonly Action[] {
    const hasLies = this.#listed !== undefined || this.#interpreter.instance.signatures.isEmpty;
    return this.#distinct(hasLies ? this.#candidates : this.#withoutLies).map(
      ({ action }) => action,
    );
  }

  /**
   * Lists the deliveries and discards that involve no fault or traitor, and that have an effect.
   */
  deliveries(): readonly Action[] {
    const plain = this.#withoutLies.filter(
      ({ action, full }) => ["deliver", "discard"].includes(full.kind) && !isFault(action),
    );
    const hasEffect = (action: Action): boolean => {
      const next = tryAction(this.#interpreter, this.#world, action);
      if (next === null || next instanceof InvalidModel) return next !== null;
      return !isSameGlobalState(this.#interpreter.instance, this.#world, next);
    };
    return this.#distinct(plain)
      .map(({ action }) => action)
      .filter(hasEffect);
  }

  /** Returns the enabled actions that a step selects. */
  selectedBy(step: ScriptStep): readonly Action[] {
    if (!hasVariants(step)) {
      const action = catchError(Impossible, () => this.#onlyActionOf(step));
      return action instanceof Impossible || !this.#isEnabled(action) ? [] : [action];
    }

    // With optional fields, one value may be a part of another. Its exact form then selects it.
    const matches = this.#matches(step);
    const exact = matches.filter(({ full }) =>
      VALUES.every((read) => read(step) === undefined || equal(read(step), read(full))),
    );
    return (exact.length > 0 ? exact : matches).map(({ action }) => action);
  }

  /** Returns the shortest code that selects an action. */
  codeOf(action: Action): string {
    const { full } = this.#describe(action);
    const matches = hasVariants(full) ? this.#matches(stepOutlineOf(full)) : [];
    const rivals = matches.map((match) => match.full).filter((other) => !equal(other, full));
    return stepCode(abridgeStep(full, rivals));
  }

  /** Says why a step selects no enabled action. */
  whyNot(step: ScriptStep): string {
    if (step.kind === "forge") return this.#whyNotForged(step);
    const tried = catchError(Impossible, () => this.#attemptsAt(step));
    if (tried instanceof Impossible) return tried.message;
    if (tried.length === 0)
      return isMessageStep(step)
        ? `no such ${step.tag} is in flight`
        : `the scenario has no such step of ${step.node}`;

    const variants = hasVariants(step) ? this.#matches(withoutResult(step)) : [];
    if (variants.length > 0) return whyNoVariant(step, variants);
    return [...new Set(tried.map((action) => this.#refusalOf(action)))].slice(0, 3).join("; ");
  }

  get #candidates(): readonly Candidate[] {
    return (this.#listed ??= this.#list());
  }

  get #withoutLies(): readonly Candidate[] {
    return (this.#listedWithoutLies ??= this.#list([]));
  }

  #list(lies?: readonly number[]): readonly Candidate[] {
    const actions = candidateActions(this.#interpreter, this.#world, lies);
    return actions.map((action) => this.#describe(action));
  }

  /**
   * Returns candidates that include all that a step selects. A lie that is given whole is verified,
   * and only a pattern that leaves fields open needs the list of all forgeries.
   */
  #candidatesFor(step: ScriptStep): readonly Candidate[] {
    if (step.kind !== "forge") return this.#withoutLies;

    const { instance, envelopes } = this.#interpreter;
    const { tag = "", to, fields = {} } = step;
    const receivers = instance.nodes.filter(
      ({ id, tagNumber }) => (to ?? id) === id && tagNumber.has(tag),
    );
    const lies = receivers.flatMap(({ index, tagNumber }) =>
      this.#world.traitors.map((from) =>
        unlessThrows(OutsideSchema, () =>
          envelopes.intern(from, index, tagNumber.get(tag)!, fields),
        ),
      ),
    );
    if (!lies.every((lie) => lie !== null)) return this.#candidates;

    // With optional fields, a whole message is also a pattern of longer ones.
    const found = this.#list(lies).filter(({ action }) => action.said !== undefined);
    const mayBeLonger = lies.some((lie) =>
      shapesIn(envelopes.type(lie).shape)
        .flatMap(structFields)
        .some(({ name, optional }) => optional && name !== COPY_FIELD),
    );
    return found.length === 0 && mayBeLonger ? this.#candidates : found;
  }

  #describe(action: Action): Candidate {
    return { action, full: fullStepOf(this.#interpreter, this.#world, action) };
  }

  #isEnabled(action: Action): boolean {
    return tryAction(this.#interpreter, this.#world, action) !== null;
  }

  #matches(step: ScriptStep): readonly Candidate[] {
    // The interpreter lists a crash in mid-step only in the variant that sends nothing.
    const listed = { ...step, crashAfterSending: step.crashAfterSending && [] };
    const found = this.#candidatesFor(step).filter(({ full }) => selectsStep(listed, full));
    if (!step.crashAfterSending?.length) return this.#distinct(found);

    const variants = found.flatMap(({ action }) => this.#withSends(action));
    return this.#distinct(variants.filter(({ full }) => selectsStep(step, full)));
  }

  #withSends(action: Action): readonly Candidate[] {
    if (!this.#isEnabled(action)) return [];
    const { unsent } = this.#interpreter.take(this.#world, action);
    if (unsent.length > MAX_SENDS)
      throw new UsageError(`a step that sends ${unsent.length} messages cannot crash in mid-step`);
    return range(2 ** unsent.length).map((leaving) => this.#describe({ ...action, leaving }));
  }

  /** Keeps the enabled candidates, and only one of those that are equal, as copies of a message. */
  #distinct(candidates: readonly Candidate[]): readonly Candidate[] {
    const enabled = candidates.filter(({ action }) => this.#isEnabled(action));
    const byText = new Map(enabled.map((candidate) => [inline(candidate.full), candidate]));
    return [...byText.values()];
  }

  /** Converts a step without variants to its action. @throws Impossible */
  #onlyActionOf({ kind, node, partners = [], duration = 0, direction }: ScriptStep): Action {
    const { partitions, nodes, time } = this.#interpreter.instance;
    if (kind === "partition" || kind === "one-way") {
      const subject = partitions.findIndex((partition) => {
        const sideOf = (isInside: boolean) =>
          nodes
            .filter(({ index }) => partition.side.includes(index) === isInside)
            .map(({ id }) => id);
        const sides = kind === "partition" ? [sideOf(true), sideOf(false)] : [sideOf(true)];
        return partition.kind === kind && sides.some((side) => fitsAnyOrder(partners, side));
      });
      if (subject < 0) throw new Impossible("the scenario has no such partition");
      return { kind, node: -1, subject };
    }

    return actionOfStep(this.#interpreter, this.#world, {
      action: kind === "forge" ? "deliver" : kind,
      node: node ?? null,
      partners: partners.map((partner) => ({ node: partner })),
      duration,
      drift: (time?.resolution ?? 1) * (direction === "slow" ? -1 : 1),
    });
  }

  /** Lists the actions that a step may mean, enabled or not, without outcomes and faults. */
  #attemptsAt(step: ScriptStep): readonly Action[] {
    const { kind, node: id } = step;
    if (!hasVariants(step) || kind === "forge") return [this.#onlyActionOf(step)];

    const { nodes, joint } = this.#interpreter.instance;
    const inputKind = kind === "suspect" ? "timer" : kind;
    const actions = nodes.flatMap(({ index: node, inputs }): readonly Action[] => {
      const subjects = isMessageStep(step)
        ? [...this.#world.inboxes[node]!]
        : kind === "joint"
          ? [...joint.keys()].filter((at) => joint[at]!.node === node)
          : [...inputs.keys()].filter((at) => inputs[at]!.kind === inputKind);
      return subjects.map((subject) => ({ kind, node, subject }));
    });

    const plain = withoutResult(step);
    const found = actions.filter((action) => selectsStep(plain, this.#describe(action).full));
    if (found.length === 0 && kind === "restart")
      throw new Impossible(`the scenario has no budget for restart of ${id}`);
    return found;
  }

  #refusalOf(action: Action): string {
    const { envelopes } = this.#interpreter;
    const { full } = this.#describe(action);
    const inbox = this.#world.inboxes[action.node] ?? [];
    const isNext = (at: number): boolean => inbox[at] === action.subject;
    if (isMessageStep(full) && !deliverable(inbox, envelopes).some(isNext))
      return `${full.tag} from ${full.from} to ${full.to} waits behind another message`;

    const refusal = catchError(Impossible, () =>
      attempt(() => this.#interpreter.take(this.#world, action)),
    );
    if (refusal instanceof InvalidModel) return refusal.message;
    if (!(refusal instanceof Impossible)) return "the scenario does not allow it now";
    if (!(refusal instanceof NotEnabled)) return refusal.message;

    if (action.kind === "discard")
      return refusal.isDeclined
        ? "the network keeps a declined message in flight"
        : `the rule ${refusal.rule} accepts it`;
    return refusal.isDeclined ? `the rule ${refusal.rule} declines it` : refusal.message;
  }

  #whyNotForged({ from }: ScriptStep): string {
    const { nodes } = this.#interpreter.instance;
    const traitors = this.#world.traitors.map((index) => nodes[index]!.id);
    if (traitors.length === 0) return "the run has no traitors";
    if (from !== undefined && !traitors.some((id) => id === from)) return `${from} is no traitor`;
    return "its rule declines it, its receiver is out of reach, or the traitors lack a signature";
  }
}

/** The parts of a step that are patterns of the model's values. */
const VALUES: readonly ((step: ScriptStep) => unknown)[] = [
  ({ fields }) => fields,
  ({ state }) => state,
  ({ interrupted }) => interrupted?.state,
];

/** Whether a step runs a rule or acts on a message, so that it may select several actions. */
const hasVariants = (step: ScriptStep): boolean =>
  step.tag !== undefined || step.kind === "restart";

/** Returns a step without its outcome, its result and any fault during it. */
const withoutResult = (step: ScriptStep): ScriptStep => {
  const { kind, node, tag, from, to, fields, age, late, restarts, partners } = step;
  return { kind, node, tag, from, to, fields, age, late, restarts, partners };
};

/** Says why a step is not enabled although it would be without its outcome, result or fault. */
const whyNoVariant = ({ outcome, ...step }: ScriptStep, variants: readonly Candidate[]): string => {
  const offered = [...new Set(variants.flatMap(({ full }) => full.outcome ?? []))];
  if (outcome !== undefined && !offered.includes(outcome))
    return offered.length === 0
      ? "its rule does not choose here"
      : `its rule does not offer the outcome ${outcome} here, only ${offered.join(", ")}`;
  return (step.storeFault ?? step.crashAfterSending ?? step.interrupted) === undefined
    ? "it does not have this result"
    : "the scenario has no budget left for this fault, or the step cannot end in this way";
};
