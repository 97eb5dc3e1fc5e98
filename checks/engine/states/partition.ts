/** An ordered partition of the nodes into blocks, as used to label a graph canonically. */
export class Partition {
  /** The nodes, block by block. */
  readonly order: Int32Array;
  /** For each node, the position in `order` at which its block begins. */
  readonly colours: Int32Array;
  /** The number of blocks. */
  size = 0;

  /** @param colours must be ascending, and each the index of the first node that has it. */
  constructor(colours: readonly number[]) {
    this.order = Int32Array.from(colours.keys());
    this.colours = Int32Array.from(colours);
    this.size = new Set(colours).size;
  }

  /** Whether each node has a block to itself. */
  get isDiscrete(): boolean {
    return this.size === this.order.length;
  }

  assign({ order, colours, size }: Partition): void {
    for (let at = 0; at < order.length; at++) {
      this.order[at] = order[at]!;
      this.colours[at] = colours[at]!;
    }
    this.size = size;
  }

  /** Returns the position after the block that begins at `start`. */
  endOf(start: number): number {
    const { order, colours } = this;
    let end = start + 1;
    while (end < order.length && colours[order[end]!] === start) end++;
    return end;
  }

  /**
   * Sorts each block by the nodes' keys, and splits it where they differ. Returns whether any block
   * was split. Insertion sort suits it, since a successor of a sorted state is almost sorted.
   */
  split(keys: Int32Array): boolean {
    // phase: symmetry
    const { order, colours, size } = this;
    for (let at = 1; at < order.length; at++) {
      const node = order[at]!;
      const start = colours[node]!;
      let to = at;
      for (; to > start && keys[order[to - 1]!]! > keys[node]!; to--) order[to] = order[to - 1]!;
      order[to] = node;
    }
    for (let at = 1; at < order.length; at++) {
      const node = order[at]!;
      const before = order[at - 1]!;
      if (colours[node] === at) continue;
      if (keys[node] === keys[before]) colours[node] = colours[before]!;
      else {
        colours[node] = at;
        this.size++;
      }
    }
    return this.size > size;
  }
}
