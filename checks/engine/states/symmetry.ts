/**
 * Symmetry: states that differ only in which of several interchangeable nodes is which count as
 * one. Of each such class the search keeps the state whose columns come first; all others are its
 * images under a permutation of the nodes.
 */
import {
  generatorsOf,
  type Permutation,
  permutationsOf,
  productsOf,
} from "../../model/permutations.ts";
import { grown } from "../../base/memory/byte-table.ts";
import { hashRow } from "../../base/memory/hash.ts";
import { Images, type ImageSources } from "./images.ts";
import type { Layout } from "../store/layout.ts";
import type { Arrivals } from "../store/store.ts";

/** In place of an image that is not known yet. */
const UNKNOWN = -1;

/** A permutation, and for each column of a state the column from which its value comes. */
interface Exchange {
  readonly permutation: Permutation;
  readonly source: Int32Array;
  readonly images: Images;
}

export class Symmetry {
  readonly #sources: ImageSources;
  readonly #exchanges: readonly Exchange[];
  /** By two permutations, the number of the one that does the first and then the second. */
  readonly #products: readonly Int32Array[];
  /**
   * For each column: the images of an id under all permutations, side by side. An image is an id of
   * the column to which it moves.
   */
  readonly #ids: Int32Array[];
  /** For each column, the number of ids whose images are known. */
  readonly #closed: Int32Array;
  /** Columns of the state that is being compared, and of its least image. */
  readonly #given: Int32Array;
  readonly #least: Int32Array;

  constructor(sources: ImageSources) {
    this.#sources = sources;
    const { instance } = sources;
    const count = instance.nodes.length + 2;
    this.#closed = new Int32Array(count);
    this.#given = new Int32Array(count);
    this.#least = new Int32Array(count);
    this.#exchanges = permutationsOf(instance).map((permutation) => {
      const source = new Int32Array(count).map((_, column) => column);
      permutation.forEach((to, from) => {
        source[to] = from;
      });
      return { permutation, source, images: new Images(sources, permutation) };
    });
    this.#products = productsOf(this.permutations);
    this.#ids = Array.from({ length: count }, () =>
      new Int32Array(64 * this.#exchanges.length).fill(UNKNOWN),
    );
  }

  get permutations(): readonly Permutation[] {
    return this.#exchanges.map(({ permutation }) => permutation);
  }

  /** The images under some permutations whose products are all others. */
  get generators(): readonly Images[] {
    return generatorsOf(this.#sources.instance).map(
      (generator) =>
        this.#exchanges.find(({ permutation }) => permutation.join() === generator.join())!.images,
    );
  }

  /** The images of an id of a column, by permutation. Each is an id of the column it moves to. */
  orbit(column: number, id: number): Int32Array {
    if (!this.#hasImages(column, id)) this.closeAll();
    const count = this.#exchanges.length;
    return this.#ids[column]!.subarray(id * count, (id + 1) * count);
  }

  /**
   * Interns the images of all new ids, if a column has any; they may be in other columns. Returns
   * whether it had.
   */
  close(column: number): boolean {
    if (this.#closed[column] === this.#sizeOf(column)) return false;
    this.closeAll();
    return true;
  }

  /** Interns the images of all ids that have none yet, and then those of the images. */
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

  /** Replaces each arriving row by the least of its images. */
  canonicalise({ items, pending }: Arrivals, layout: Layout): void {
    // phase: symmetry
    const { words, word, shift, mask } = layout;
    const given = this.#given;
    const count = given.length;
    for (let at = 0; at < pending; at++) {
      const base = at * (words + 2);
      for (let column = 0; column < count; column++)
        given[column] = (items[base + word[column]!]! >>> shift[column]!) & mask[column]!;
      if (!this.#findLeast()) continue;
      const least = this.#least;
      for (let w = 0; w < words; w++) items[base + w] = 0;
      for (let column = 0; column < count; column++)
        items[base + word[column]!]! |= least[column]! << shift[column]!;
      items[base + words] = hashRow(items, base, words);
    }
  }

  /** The representative of a state's class. */
  canonical(columns: readonly number[]): readonly number[] {
    this.closeAll();
    this.#given.set(columns);
    return [...(this.#findLeast() ? this.#least : columns)];
  }

  /** The state with its nodes exchanged. */
  image(columns: readonly number[], number: number): readonly number[] {
    this.closeAll();
    const { source } = this.#exchanges[number]!;
    const count = this.#exchanges.length;
    return Array.from(source, (from) => this.#ids[from]![columns[from]! * count + number]!);
  }

  /** The number of a permutation that turns one state into another; -1 if there is none. */
  between(from: readonly number[], to: readonly number[]): number {
    return this.#exchanges.findIndex((_, number) =>
      this.image(from, number).every((id, column) => id === to[column]),
    );
  }

  /** Finds the least image of `#given`. False if it is the state itself. */
  #findLeast(): boolean {
    const given = this.#given;
    const least = this.#least;
    const [columns, ids] = [given.length, this.#ids];
    const count = this.#exchanges.length;
    let isMoved = false;
    for (let number = 1; number < count; number++) {
      const { source } = this.#exchanges[number]!;
      const best = isMoved ? least : given;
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
        least[at] = ids[from]![given[from]! * count + number]!;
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
    const at = id * this.#exchanges.length;
    const known = this.#ids[column]!;
    return at < known.length && known[at] !== UNKNOWN;
  }

  /**
   * Interns the images of an id under all permutations, and enters the images of these too: each of
   * them is an image of the id itself.
   */
  #setImages(column: number, id: number): void {
    const all = Int32Array.from(this.#exchanges, ({ images }) => images.of(column, id));
    const count = all.length;
    this.#exchanges.forEach(({ permutation }, first) => {
      const [place, image] = [permutation[column] ?? column, all[first]!];
      // Several permutations may lead to one image, which has the same images whoever asks.
      if (this.#hasImages(place, image)) return;
      const end = (image + 1) * count;
      if (end > this.#ids[place]!.length) this.#ids[place] = grown(this.#ids[place]!, end, UNKNOWN);
      const begin = end - count;
      for (let second = 0; second < count; second++)
        this.#ids[place]![begin + second] = all[this.#products[first]![second]!]!;
    });
  }
}
