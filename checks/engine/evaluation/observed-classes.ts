/**
 * Lets permutations of the nodes act on observed values. An observed value has no schema, so the
 * node ids in it cannot be renamed. Instead, the observation's *input* (a local state or a history
 * value) is permuted and observed again.
 *
 * Two inputs are in one *class* if they are observed as equal under every permutation, so a
 * permutation maps classes to classes. If an observation reads only `term`, all local states with
 * the same term form one class. The classes are the states of a minimal Moore machine whose
 * letters are the generators of the symmetry group, and whose outputs are the observed values.
 */
import { ListInterner } from "../../base/memory/list-interner.ts";
import { charge, RULE_COST } from "../memos/work-meter.ts";
import type { Images } from "../symmetry/images.ts";
import type { Symmetry } from "../symmetry/symmetry.ts";
import { RENAMING_COST } from "../symmetry/verification.ts";
import { localIn, type Projection, STANDINGS, TRAITOR } from "./projections.ts";

/**
 * In `ObservedClasses.images`, means that the result of renaming the nodes in a state is not known.
 * The state had too many renamed variants to enumerate.
 */
export const UNKNOWN_IMAGE = -1;

/**
 * One of the variants (the orbit) that renaming the nodes produces from a node's state, or from a
 * value of the history variable. For example, swapping a and b turns "a voted for b" into "b voted
 * for a".
 */
interface OrbitMember {
  /**
   * Whose state this is: an index into the list of what the property reads, which is some nodes and
   * possibly the history variable.
   */
  readonly at: number;
  /**
   * The state, as one integer. For a node, `standingOf` packs it from the id of the local state and
   * the flags, such as `up`. For the history variable, it is the id of the value.
   */
  readonly input: number;
  /**
   * `images[g]` is what this state becomes when the nodes are renamed by generator g of the
   * symmetry group. It is an index into the list of all renamed variants (the orbit).
   */
  readonly images: number[];
}

/**
 * Groups a node's states into classes that a property cannot tell apart, even after any renaming of
 * the nodes. If the property reads only `term`, all states with the same term form one class. Each
 * node that the property reads has its own class numbers, and so has the history variable.
 */
export class ObservedClasses {
  /**
   * How each generator of the symmetry group permutes the nodes that the property reads.
   * `moves[g][i] === j` means that generator g renames the i-th of these nodes to the j-th.
   */
  readonly moves: readonly (readonly number[])[];
  /**
   * `values[i][c]` is the id of what the property reads, such as a term, from node i in a state of
   * class c. A class is a set of states that the property cannot tell apart. The history variable
   * counts as one more node.
   */
  readonly values: readonly number[][];
  /**
   * `inputs[i][c]` is an example of a state of node i in class c. A class is a set of states that
   * the property cannot tell apart. The history variable counts as one more node.
   */
  readonly inputs: readonly number[][];
  /**
   * How renaming the nodes acts on classes, the sets of a node's states that the property cannot
   * tell apart. Generator g of the symmetry group turns node i's states of class c into states of
   * class `images[g][i][c]`, which may be `UNKNOWN_IMAGE`. The history variable counts as one more
   * node.
   */
  readonly images: readonly (readonly number[][])[];
  /**
   * Translates class numbers between nodes, since each node numbers its classes separately. If
   * class c of node a is "term is 2", then `placements[a][c][b]` is node b's number for "term is
   * 2". `placements[a][c]` is null for a class such as "voted for node x": what that becomes at
   * node b also depends on how x is renamed.
   */
  readonly placements: readonly (readonly number[] | null)[][];
  readonly #symmetry: Symmetry;
  readonly #projections: readonly Projection[];
  /**
   * For each observed node (or the history variable), maps its states to their equivalence classes.
   */
  readonly #classByInput: readonly Map<number, number>[];
  /**
   * Maps a key from `#namesOf` to a class number. States share a key, and so a class, if the
   * property cannot tell them apart under any renaming of nodes. There is one map for each node
   * that the property reads, and for the history variable.
   */
  readonly #classByName: readonly Map<string, number>[];
  readonly #names = new ListInterner();

  /**
   * @param projections each extracts what a property reads, such as `term`, from one node or from
   * the history variable. A node's projection must accept the integer that `standingOf` packs from
   * the node's state and flags, not the id of a (state, inbox) pair.
   */
  constructor(symmetry: Symmetry, projections: readonly Projection[]) {
    const columns = projections.map(({ column }) => column);
    this.#symmetry = symmetry;
    this.#projections = projections;
    this.moves = symmetry.generators.map(({ permutation }) =>
      columns.map((column) => columns.indexOf(permutation[column] ?? column)),
    );
    this.values = columns.map(() => []);
    this.inputs = columns.map(() => []);
    this.placements = columns.map(() => []);
    this.images = symmetry.generators.map(() => columns.map(() => []));
    this.#classByInput = columns.map(() => new Map());
    this.#classByName = columns.map(() => new Map());
  }

  /**
   * Returns the class number of the state `input`. States share a class if the property cannot tell
   * them apart, even after any renaming of the nodes.
   * @param at the index of the node (or history variable) that has this state.
   */
  classOf(at: number, input: number): number {
    const known = this.#classByInput[at]!;
    // Reuse the class of an earlier state that agrees with this state in all fields that the
    // property has read so far, such as `term`. That is safe only if the property has already run
    // on all renamings of the earlier state, since a renaming might make it read further fields.
    // Only in a small symmetry group are all renamings certain to have been tried.
    const { isGroupSmall } = this.#symmetry.verification;
    const equivalent = isGroupSmall ? this.#projections[at]!.firstLike(input) : input;
    return known.get(input) ?? known.get(equivalent) ?? this.#classify(at, input);
  }

  /**
   * Finds the class of a state that is seen for the first time, and returns its number. A class is
   * a set of states that the property cannot tell apart. All variants of the state with renamed
   * nodes are classified at the same time.
   */
  #classify(at: number, input: number): number {
    const orbit = this.#orbitOf(at, input);
    if (orbit === null) return this.#intern({ at, input, images: [] }, null);

    const classes = this.#namesOf(orbit).map((name, index) => this.#intern(orbit[index]!, name));
    const placement: number[] = [];
    for (const [index, member] of orbit.entries()) placement[member.at] ??= classes[index]!;
    const isAnonymous = orbit.every((member, index) => placement[member.at] === classes[index]);

    for (const [index, member] of orbit.entries()) {
      this.placements[member.at]![classes[index]!] = isAnonymous ? placement : null;
      for (const [generator, image] of member.images.entries())
        this.images[generator]![member.at]![classes[index]!] = classes[image]!;
    }
    return classes[0]!;
  }

  /**
   * Lists, breadth first, all variants of the state `start` that renaming the nodes can produce.
   * Returns null if that exceeds the work allowed for verifying symmetry.
   * @param first the index of the node (or history variable) that has this state.
   */
  #orbitOf(first: number, start: number): readonly OrbitMember[] | null {
    const { generators, verification } = this.#symmetry;
    const orbit: OrbitMember[] = [{ at: first, input: start, images: [] }];
    const count = this.#projections.length;
    const indices = new Map([[start * count + first, 0]]);

    for (const member of orbit) {
      if (!verification.tryCharge("properties", orbit.length, RENAMING_COST)) return null;
      charge(RULE_COST);
      for (const [generator, images] of generators.entries()) {
        const at = this.moves[generator]![member.at]!;
        const input = imageOf(images, this.#projections[member.at]!.column, member.input);
        const key = input * count + at;
        if (!indices.has(key)) indices.set(key, orbit.push({ at, input, images: [] }) - 1);
        member.images.push(indices.get(key)!);
      }
    }
    return orbit;
  }

  /**
   * Returns a key for each state in `orbit`, the variants of one state under all renamings of
   * nodes. Two states get equal keys, even in separate calls, if the property cannot tell them
   * apart under any renaming.
   * This is Moore's minimisation of an automaton whose transitions are renamings. A state's first
   * label is the value that the property reads. Each round adds the labels of the state's
   * successors, until no more labels become distinct. The key also includes the set of all final
   * labels, which identifies the minimal automaton.
   */
  #namesOf(orbit: readonly OrbitMember[]): readonly string[] {
    let names = orbit.map(({ at, input }) =>
      this.#names.intern([-1, at, this.#projections[at]!.idOf(input)]),
    );

    for (;;) {
      const previous = names;
      names = orbit.map(({ images }, index) =>
        this.#names.intern([-2, previous[index]!, ...images.map((image) => previous[image]!)]),
      );
      const distinct = new Set(names);
      if (distinct.size > new Set(previous).size) continue;

      const machine = this.#names.intern([-3, ...[...distinct].toSorted((a, b) => a - b)]);
      return names.map((name) => `${machine} ${name}`);
    }
  }

  /**
   * Adds a state to its class, the set of states that the property cannot tell from it. Creates the
   * class if necessary, and returns its number.
   * @param name the class's key from `#namesOf`. Null if there were too many renamings of nodes to
   * compute a key; the value that the property reads is then used instead.
   */
  #intern({ at, input }: OrbitMember, name: string | null): number {
    const value = this.#projections[at]!.idOf(input);
    const classes = this.#classByName[at]!;
    const key = name ?? `${value}`;
    if (!classes.has(key)) {
      classes.set(key, this.values[at]!.push(value) - 1);
      this.inputs[at]!.push(input);
      this.placements[at]!.push(null);
      for (const images of this.images) images[at]!.push(UNKNOWN_IMAGE);
    }

    this.#classByInput[at]!.set(input, classes.get(key)!);
    return classes.get(key)!;
  }
}

/**
 * Renames the nodes inside one component of a global state, by the permutation in `images`. If
 * `column` is a node's index, `input` and the result are a node's state and flags, packed by
 * `standingOf`. Otherwise they are ids of values of the history variable.
 */
const imageOf = (images: Images, column: number, input: number): number => {
  if (column >= images.permutation.length) return images.historyOf(input);
  if (input === TRAITOR) return TRAITOR;
  const local = images.localOf(column, localIn(input));
  return STANDINGS * (local + 1) + (input % STANDINGS);
};
