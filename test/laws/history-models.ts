/** Random models whose recorders grow, read, swap, clear and overflow the history's fields. */
import {
  add,
  always,
  empty,
  int,
  type Model,
  Schema as S,
  sometimes,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { messageModelOf, randomMessages } from "./message-models.ts";
import type { Any } from "./table-models.ts";

/** Each returns the fields that it changes. `x` is a digit of the node's state. */
const RECORDERS: Record<string, (history: Any, x: number) => object> = {
  addsToA: ({ a }, x) => ({ a: add(a, x) }),
  addsToB: ({ b }, x) => ({ b: add(b, x) }),
  addsTwice: ({ a }, x) => ({ a: add(add(a, x), 2 - x) }),
  copiesB: ({ a, b }, x) => ({ a: add(a, x), b: new Set([...b, x]) }),
  addsSize: ({ a, b }) => ({ a: add(a, b.size % 3) }),
  addsIfKnown: ({ a, b }, x) => ({ a: add(b, x) === b ? add(a, x) : a }),
  notesRepeat: ({ a, b }, x) => {
    const more = add(b, x);
    return { a: more === b ? add(a, x) : a, b: more };
  },
  swaps: ({ a, b }) => ({ a: b, b: a }),
  clears: () => ({ a: empty }),
  failsByElement: ({ b }, x) => ({ b: add(b, x + 1) }),
  failsByCount: ({ count }) => ({ count: count + 1 }),
};

const propertiesOver = (observe: Any) => {
  const one = observe({ history: ({ a }: Any) => a, node: ({ z }: Any) => z });
  const both = observe({ history: ({ a, b }: Any) => ({ a, b }) });
  return [0, 1, 2].flatMap((x) =>
    Object.entries({
      few: always(one, ({ history }: Any) => history.size <= x),
      only: sometimes(one, ({ history }: Any) => history.size === 1 && history.has(x)),
      justified: always(one, ({ history, node }: Any) => node[0] !== x || history.has(x)),
      subset: always(both, ({ history: { a, b } }: Any) => !a.has(x) || b.has(x)),
      unread: always(one, ({ node }: Any) => node[0] <= x),
    }).map(([name, property]) => [`${name}-${x}`, property] as const),
  );
};

export const randomHistories = (prng: Prng) => ({
  ...randomMessages(prng),
  nodes: 2,
  recorders: ["A", "B", "M", "N"].map((tag) => ({
    tag,
    kind: prng.pick(prng.chance(0.5) ? ["addsToA", "addsToB"] : Object.keys(RECORDERS)),
    field: prng.pick(["seen", "y", "z"]),
  })),
  property: prng.below(15),
});

export const historyModelOf = (spec: ReturnType<typeof randomHistories>): Model => {
  // Lemmas need not find a failure that comes after the violation of another invariant.
  const mayFail = spec.recorders.some(({ kind }) => kind.startsWith("fails"));
  const model = messageModelOf(spec, (observe) =>
    Object.fromEntries(propertiesOver(observe).filter((_, at) => !mayFail || at === spec.property)),
  );
  const recorders = spec.recorders.map(({ tag, kind, field }) => [
    tag,
    (history: Any, _: Any, { after }: Any) => ({
      ...history,
      ...RECORDERS[kind]!(history, after[field]),
    }),
  ]);
  const digits = S.ReadonlySet(int(0, 2));
  return {
    ...model,
    vocabulary: {
      ...model.vocabulary,
      history: S.Struct({ a: digits, b: digits, count: int(0, 2) }),
    },
    history: {
      initial: { a: empty, b: empty, count: 0 },
      record: { node: Object.fromEntries(recorders) },
    },
  };
};
