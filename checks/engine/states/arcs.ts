import { mix } from "../../base/memory/hash.ts";

/**
 * Adds to each node's sum a hash of how a list of arcs relates it to nodes of each colour. The list
 * has its end offset, then for each arc `from << 16 | to` and a hash.
 */
export const addArcs = (
  arcs: Int32Array,
  start: number,
  colours: Int32Array,
  sums: Int32Array,
): void => {
  for (let at = start + 1, end = arcs[start]!; at < end; at += 2) {
    const from = arcs[at]! >>> 16;
    const to = arcs[at]! & 0xffff;
    sums[from]! += mix(arcs[at + 1]!, colours[to]!);
    sums[to]! += mix(arcs[at + 1]!, ~colours[from]!);
  }
};
