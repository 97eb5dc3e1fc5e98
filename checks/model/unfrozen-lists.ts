/**
 * Lends a function of the model a state whose lists are not frozen. V8 runs `filter`, `every`, `with`
 * and the like up to ten times slower on a frozen array, which dominates a search that calls a rule
 * in hundreds of thousands of local states.
 *
 * Only the state's own lists are copied: the record and all items stay frozen. After each call, the
 * copies are compared with the originals, so a write is detected as it is on a frozen list.
 */

type Fields = Readonly<Record<string, unknown>>;

export class UnfrozenLists {
  /** The state that `#copy` equals; null during a call, which may write to the copy and throw. */
  #original: object | null = null;
  #copy: Fields = {};
  /** Each list of the state, with its unfrozen copy. */
  #lists: (readonly [readonly unknown[], readonly unknown[]])[] = [];

  /** Returns `call(state)`. If the call changes a list, it is repeated on the frozen state. */
  lend<T>(state: object, call: (state: object) => T): T {
    if (state !== this.#original) this.#copyLists(state as Fields);
    if (this.#lists.length === 0) return call(state);

    this.#original = null;
    const result = call(this.#copy);
    if (!this.#lists.every(isUnchanged)) return call(state);

    this.#original = state;
    return result;
  }

  #copyLists(state: Fields): void {
    let copy: Record<string, unknown> | undefined;
    this.#original = state;
    this.#lists = [];
    for (const name in state) {
      const list: unknown = state[name];
      if (!Array.isArray(list) || list.length < 2) continue;

      const unfrozen = [...(list as readonly unknown[])];
      (copy ??= { ...state })[name] = unfrozen;
      this.#lists.push([list, unfrozen]);
    }
    if (copy !== undefined) this.#copy = Object.freeze(copy);
  }
}

const isUnchanged = ([list, copy]: readonly [readonly unknown[], readonly unknown[]]): boolean => {
  if (copy.length !== list.length) return false;
  for (let at = 0; at < list.length; at++) if (copy[at] !== list[at]) return false;
  return true;
};
