/**
 * Symmetry reduction: states that differ only by a permutation of interchangeable nodes form an
 * orbit, of which the search stores one representative. The group is never enumerated.
 */
import {
  countPermutations,
  expectSymmetric,
  generatorsOf,
  symmetryClasses,
  type Permutation,
} from "../../model/permutations.ts";
import { Group, type Images, type ImageSources } from "./images.ts";
import { Labelling } from "./labelling.ts";
import { RENAMING, Verification } from "./verification.ts";

export class Symmetry {
  /** The number of permutations. */
  readonly order: number;
  /** The generators of the symmetry group, as mappings on interned ids. */
  readonly generators: readonly Images[];
  readonly verification: Verification;
  readonly #sources: ImageSources;
  readonly #group: Group;
  readonly #labelling: Labelling;

  /** @throws UsageError if the scenario has no symmetry. */
  constructor(sources: ImageSources) {
    const { instance } = sources;
    expectSymmetric(instance);
    this.#sources = sources;
    this.order = countPermutations(symmetryClasses(instance));
    this.verification = new Verification(this.order);
    this.#group = new Group(sources);
    this.generators = generatorsOf(instance).map((generator) => this.#group.of(generator));
    this.#labelling = new Labelling(sources, this.#group);
  }

  /**
   * Replaces a state by its orbit representative, whose ids may be new. Returns false only if the
   * state is unchanged.
   */
  canonicalise(columns: Int32Array): boolean {
    // phase: symmetry
    if (this.#labelling.of(columns) === this.#group.identity) return false;
    const { image } = this.#labelling;
    for (let column = 0; column < image.length; column++) columns[column] = image[column]!;
    return true;
  }

  /** Returns the canonical representative of a state's orbit. */
  canonical(columns: readonly number[]): readonly number[] {
    const vector = Int32Array.from(columns);
    this.canonicalise(vector);
    return Array.from(vector);
  }

  /** Applies a permutation to a state. */
  image(columns: readonly number[], permutation: Permutation): readonly number[] {
    const image = new Int32Array(columns.length);
    this.#group.of(permutation).apply(Int32Array.from(columns), image);
    return Array.from(image);
  }

  /** Returns a permutation that maps one state to another of the same orbit. */
  between(from: readonly number[], to: readonly number[]): Permutation {
    const [one, other] = [from, to].map(
      (columns) => this.#labelling.of(Int32Array.from(columns)).permutation,
    );
    return one!.map((place) => other!.indexOf(place));
  }

  /**
   * Interns the orbits of all local states and messages, as far as the verification allows. A check
   * of all interned values then covers the states that the representatives stand for.
   */
  closeValues(): void {
    const { instance, steps, envelopes } = this.#sources;
    const total = (): number =>
      instance.nodes.reduce((sum, { index }) => sum + steps.locals(index), envelopes.size);
    const first = total();
    const admits = (): boolean => this.verification.admits("rules", total() - first, RENAMING);
    for (let envelope = 0; envelope < envelopes.size && admits(); envelope++)
      if (!envelopes.isKnown(envelope))
        for (const images of this.generators) images.envelopeOf(envelope);
    const closed = instance.nodes.map(() => 0);
    const isOpen = (count: number, node: number): boolean => count < steps.locals(node);
    for (
      let node = closed.findIndex(isOpen);
      node >= 0 && admits();
      node = closed.findIndex(isOpen)
    ) {
      for (const images of this.generators) images.localOf(node, closed[node]!);
      closed[node]!++;
    }
  }
}
