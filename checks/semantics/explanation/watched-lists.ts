/** Records how a predicate reads the lists of observed values, one for each role. */

export interface ListReads {
  /** The roles whose lists were read at all. */
  readonly read: Set<string>;
  /** The roles whose lists were read beyond their last element: by index, or by an iterator. */
  readonly overrun: Set<string>;
}

/** The argument of a predicate, with lists that note their reads in `reads`. */
export const watched = (input: object, reads: ListReads): object =>
  Object.fromEntries(
    Object.entries(input).map(([role, list]) => [
      role,
      role === "history" ? list : watchedList(role, list as readonly unknown[], reads),
    ]),
  );

const watchedList = (role: string, list: readonly unknown[], { read, overrun }: ListReads) => {
  const at = (index: number): unknown => {
    if (list.at(index) === undefined) overrun.add(role);
    return list.at(index);
  };
  function* values(): Generator {
    yield* list;
    overrun.add(role);
  }
  return new Proxy(list, {
    get: (target, key) => {
      read.add(role);
      if (key === "at") return at;
      if (key === Symbol.iterator) return values;
      if (typeof key === "string" && Number(key) >= list.length) overrun.add(role);
      return Reflect.get(target, key) as unknown;
    },
  });
};
