/**
 * Symmetry reduction: states that differ only by a permutation of interchangeable nodes form an
 * orbit. The search stores one representative per orbit, the lexicographically smallest vector.
 */
import {
  generatorsOf,
  type Permutation,
  permutationsOf,
  productsOf,
} from "../../model/permutations.ts";
import { grown } from "../../base/memory/byte-table.ts";
import { Images, type ImageSources } from "./images.ts";

/** Sentinel for a permuted id that has not been computed yet. */
const UNKNOWN = -1;

/** A permutation of the nodes, with the source of each component of the permuted state vector. */
interface GroupElement {
  readonly permutation: Permutation;
  readonly source: Int32Array;
  readonly images: Images;
}

export class Symmetry {
  readonly #sources: ImageSources;
  readonly #elements: readonly GroupElement[];
  /** The group's multiplication table: `[a][b]` is the index of permutation `a` followed by `b`. */
  readonly #products: readonly Int32Array[];
  /**
   * For each component of the state vector, the images of each id under all node permutations,
   * stored contiguously. An image is an id of the component that the permutation maps this one to.
   */
  readonly #ids: Int32Array[];
  /** For each state-vector component, the number of ids whose permuted images are computed. */
  readonly #closed: Int32Array;
  /** Scratch buffers for the state being canonicalised, and for its smallest image so far. */
  readonly #given: Int32Array;
  readonly #smallest: Int32Array;

  constructor(sources: ImageSources) {
    this.#sources = sources;
    const { instance } = sources;
    const count = instance.nodes.length + 2;
    this.#closed = new Int32Array(count);
    this.#given = new Int32Array(count);
    this.#smallest = new Int32Array(count);
    this.#elements = permutationsOf(instance).map((permutation) => {
      const source = new Int32Array(count).map((_, column) => column);
      permutation.forEach((to, from) => {
        source[to] = from;
      });
      return { permutation, source, images: new Images(sources, permutation) };
    });
    this.#products = productsOf(this.permutations);
    this.#ids = Array.from({ length: count }, () =>
      new Int32Array(64 * this.#elements.length).fill(UNKNOWN),
    );
  }

  get permutations(): readonly Permutation[] {
    return this.#elements.map(({ permutation }) => permutation);
  }

  /** The generators of the symmetry group, as mappings on interned ids. */
  get generators(): readonly Images[] {
    return generatorsOf(this.#sources.instance).map(
      (generator) =>
        this.#elements.find(({ permutation }) => permutation.join() === generator.join())!.images,
    );
  }

  /**
   * Returns the images of a state component's value under all node permutations, each as an id of
   * the component that it moves to.
   */
  orbit(column: number, id: number): Int32Array {
    if (!this.#hasImages(column, id)) this.closeAll();
    const count = this.#elements.length;
    return this.#ids[column]!.subarray(id * count, (id + 1) * count);
  }

  /**
   * If a state-vector component has new ids, closes all intern tables under the symmetry group,
   * which may add ids to other components. Returns whether it had new ids.
   */
  close(column: number): boolean {
    if (this.#closed[column] === this.#sizeOf(column)) return false;
    this.closeAll();
    return true;
  }

  /** Closes the intern tables under the symmetry group, by interning images to a fixpoint. */
  closeAll(): void {
    let isClosed: boolean;
    do {
      isClosed = true;
      for (let column = 0; column < this.#closed.length; column++) {
        const size = this.#sizeOf(column);
        for (let id = this.#closed[column]!; id < size; id++)
          if (!this.#hasImages(column, id)) this.#setImages(column, id);
        if (this.#closed[column] !== size) isClosed = false;
        this.#closed[column] = size;
      }
    } while (!isClosed);
  }

  /** Replaces a state by its orbit representative; returns whether that is another state. */
  canonicalise(columns: Int32Array): boolean {
    // phase: symmetry
    for (let column = 0; column < columns.length; column++) {
      this.#given[column] = columns[column]!;
      if (columns[column]! >= this.#closed[column]!) this.closeAll();
    }
    if (!this.#findSmallest()) return false;
    for (let column = 0; column < columns.length; column++)
      columns[column] = this.#smallest[column]!;
    return true;
  }

  /** Returns the canonical representative of a state's orbit. */
  canonical(columns: readonly number[]): readonly number[] {
    this.closeAll();
    this.#given.set(columns);
    return [...(this.#findSmallest() ? this.#smallest : columns)];
  }

  /** Applies the permutation with the given index to a state. */
  image(columns: readonly number[], number: number): readonly number[] {
    this.closeAll();
    const { source } = this.#elements[number]!;
    const count = this.#elements.length;
    return Array.from(source, (from) => this.#ids[from]![columns[from]! * count + number]!);
  }

  /** Returns the index of a permutation that maps one state to another; -1 if there is none. */
  between(from: readonly number[], to: readonly number[]): number {
    return this.#elements.findIndex((_, number) =>
      this.image(from, number).every((id, column) => id === to[column]),
    );
  }

  /**
   * Finds the lexicographically smallest permutation of the state `#given` under the symmetry
   * group. Returns false if that is the state itself.
   */
  #findSmallest(): boolean {
    const given = this.#given;
    const smallest = this.#smallest;
    const [columns, ids] = [given.length, this.#ids];
    const count = this.#elements.length;
    let isMoved = false;
    for (let number = 1; number < count; number++) {
      const { source } = this.#elements[number]!;
      const best = isMoved ? smallest : given;
      let column = 0;
      let id = 0;
      for (; column < columns; column++) {
        const from = source[column]!;
        id = ids[from]![given[from]! * count + number]!;
        if (id !== best[column]) break;
      }
      if (column === columns || id > best[column]!) continue;
      for (let at = 0; at < columns; at++) {
        const from = source[at]!;
        smallest[at] = ids[from]![given[from]! * count + number]!;
      }
      isMoved = true;
    }
    return isMoved;
  }

  #sizeOf(column: number): number {
    const { cells, environment, history } = this.#sources;
    if (column < cells.length) return cells[column]!.size;
    return column === cells.length ? environment.size : history.size;
  }

  #hasImages(column: number, id: number): boolean {
    const at = id * this.#elements.length;
    const known = this.#ids[column]!;
    return at < known.length && known[at] !== UNKNOWN;
  }

  /**
   * Interns the orbit of an id, and fills in the images of all its members from the group's
   * multiplication table.
   */
  #setImages(column: number, id: number): void {
    const all = Int32Array.from(this.#elements, ({ images }) => images.of(column, id));
    const count = all.length;
    this.#elements.forEach(({ permutation }, first) => {
      const [place, image] = [permutation[column] ?? column, all[first]!];
      // Several permutations may map the value to the same id, whose table row is filled only once.
      if (this.#hasImages(place, image)) return;
      const end = (image + 1) * count;
      if (end > this.#ids[place]!.length) this.#ids[place] = grown(this.#ids[place]!, end, UNKNOWN);
      const begin = end - count;
      for (let second = 0; second < count; second++)
        this.#ids[place]![begin + second] = all[this.#products[first]![second]!]!;
    });
  }
}
