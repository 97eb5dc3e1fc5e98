/** Says which atoms a real run has emitted, and which gates are true after it. */
import type { Fields } from "../../../base/values.ts";
import type { Node } from "../../../model/instance.ts";
import type { EnvelopeTable } from "../../../semantics/network/envelopes.ts";
import { FALSE_WIRE, type Wire, type WireSource } from "./circuit.ts";
import { headKeyOf } from "./event-layout.ts";
import { certifiesName, signsName } from "./signing.ts";
import type { InterpretedModel } from "./symbolic-model.ts";
import type { AbstractedState } from "./symbolic-node.ts";

/** The atoms that a real run has emitted up to some step. It is immutable, so a run can go back. */
export class EmittedAtoms {
  readonly #sources: readonly WireSource[];
  readonly #traitors: ReadonlySet<number>;
  readonly #emitted: ReadonlySet<Wire>;
  readonly #gates = new Map<Wire, boolean>();

  constructor(
    sources: readonly WireSource[],
    traitors: ReadonlySet<number>,
    emitted: ReadonlySet<Wire> = new Set(),
  ) {
    this.#sources = sources;
    this.#traitors = traitors;
    this.#emitted = emitted;
  }

  with(wires: readonly Wire[]): EmittedAtoms {
    if (wires.every((wire) => this.#emitted.has(wire))) return this;
    return new EmittedAtoms(this.#sources, this.#traitors, new Set([...this.#emitted, ...wires]));
  }

  isTrue(wire: Wire): boolean {
    if (wire === FALSE_WIRE) return false;
    const source = this.#sources[wire]!;
    if (source.kind !== "gate")
      return source.kind === "traitor" ? this.#traitors.has(source.node) : this.#emitted.has(wire);

    let result = this.#gates.get(wire);
    if (result === undefined) {
      const { count, among } = source;
      let lacking = count;
      for (let at = 0; lacking > 0 && lacking <= among.length - at; at++)
        if (this.isTrue(among[at]!)) lacking--;
      this.#gates.set(wire, (result = lacking === 0));
    }
    return result;
  }
}

/**
 * Lists the atoms that a node's real state and its last messages show. Some may have been emitted
 * earlier. A signature that is only within a certificate is missed.
 */
export const wiresOfRealStep = (
  { shared, nodes }: InterpretedModel,
  node: Node,
  { real, state, stored }: AbstractedState & { readonly real: object },
  envelopes: EnvelopeTable,
  sends: readonly number[],
): readonly Wire[] => {
  const { circuit, audiences, instance } = shared;
  const { signatures } = instance;
  const { graph } = nodes[node.index]!;
  const signed = [
    ...signatures.within(node.shape, real),
    ...sends.flatMap((sent) =>
      signatures.within(envelopes.type(sent).shape, envelopes.event(sent)),
    ),
  ];
  const ofSignatures = signed.map((signature) =>
    ((signature.value as Fields)["by"] === node.id ? signsName : certifiesName)(
      signatures.keyOf(signature),
    ),
  );
  const ofVotes = Array.from(stored, ([slot, index]) =>
    graph.storesName(slot, index, graph.partsOf(state)),
  );

  const messages = sends.map((sent) => {
    const receiver = envelopes.receiver(sent);
    const message = nodes[receiver]!.graph.layout.messages[envelopes.tag(sent)]!;
    return { receiver, message, head: headKeyOf(message, envelopes.event(sent)) };
  });
  const ofSends = [
    ...Map.groupBy(messages, ({ message, head }) => `${message.type.name} ${head}`).values(),
  ].flatMap((same) =>
    audiences
      .of(node.index, same[0]!.message, same[0]!.head)
      .flatMap(([name, receivers]) =>
        receivers.every((index) => same.some(({ receiver }) => receiver === index)) ? [name] : [],
      ),
  );
  return [...ofSignatures, ...ofVotes, ...ofSends]
    .map((name) => circuit.find(node.index, name))
    .filter((wire) => wire !== FALSE_WIRE);
};
