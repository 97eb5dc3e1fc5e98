/** The encodings of all that a node's rules get. The nodes of a role mostly share them. */
import type { Instance, Node } from "../../../model/instance.ts";
import type { Diagrams } from "../guarded/bdd.ts";
import { GuardedRun } from "../guarded/run.ts";
import { BlockEncoder, type ValueBlock } from "./blocks.ts";
import { type Digit, DigitAllocator, FIRST_LEVELS } from "./digits.ts";
import { layOutMessage, type MessageLayout } from "./event-layout.ts";
import { NextState } from "./next-state.ts";
import { HeldSignatures } from "./signing.ts";
import { type Guesses, layOutState, type StateLayout } from "./state-layout.ts";

export interface NodeLayout {
  readonly state: StateLayout;
  /** The digits of the state before a step, in the form in which those after it are found. */
  readonly unchanged: NextState;
  /** In the order of the node's `receives`. */
  readonly messages: readonly MessageLayout[];
  /** A second message of each type that may be obsolete, which is in flight during a step. */
  readonly inFlight: readonly MessageLayout[];
  /** For each timer and request, a digit that chooses among its payloads. */
  readonly payloads: ReadonlyMap<string, Digit>;
  readonly blockAt: ReadonlyMap<number, ValueBlock>;
  /** The signed values of the state, and of each of `messages`. */
  readonly held: ReadonlyMap<StateLayout | MessageLayout, HeldSignatures>;
}

export const layOutNode = (
  instance: Instance,
  bdd: Diagrams,
  node: Node,
  guesses: Guesses,
): NodeLayout => {
  const blocks = new BlockEncoder(instance, new GuardedRun(bdd, FIRST_LEVELS.choice));
  const state = layOutState(blocks, node, guesses);
  const digits = new DigitAllocator(bdd, FIRST_LEVELS.event, FIRST_LEVELS.forgotten);
  const inputs = Map.groupBy(node.inputs, ({ tag }) => tag);
  const payloads = new Map(
    Array.from(inputs, ([tag, { length }]) => [tag, digits.allocate(length)]),
  );
  const messages = node.receives.map((type) => layOutMessage(blocks, digits, type));
  const inFlight = node.receives.flatMap((type) =>
    type.obsolete === null ? [] : [layOutMessage(blocks, digits, type)],
  );

  const held = new Map<StateLayout | MessageLayout, HeldSignatures>([
    [state, new HeldSignatures(blocks, instance, node.shape, state.encoding.value)],
    ...messages.map(
      (message) =>
        [message, new HeldSignatures(blocks, instance, message.type.shape, message.event)] as const,
    ),
  ]);
  const unchanged = new NextState(blocks, state, state.encoding.value);
  return { state, unchanged, messages, inFlight, payloads, blockAt: blocks.blockAt, held };
};
