/** Histories of simulated databases, in Jepsen's format. */
import { Random } from "../../../checks/base/random.ts";

export interface Simulation {
  readonly writes: "append" | "w";
  readonly transactions: number;
  /**
   * `serial` runs each transaction at its completion. `snapshots` reads at the invocation, and the
   * first committer wins. `stale` reads any of the last few committed states, and never aborts.
   */
  readonly store: "serial" | "snapshots" | "stale";
}

type Step = readonly [does: string, key: number, value: unknown];

const [CLIENTS, KEYS, WRITES_PER_KEY] = [10, 10, 32];

/** Ten clients make one to four steps at a time on ten keys. A key retires after 32 writes. */
export function* simulated({ writes, transactions, store }: Simulation): Generator<object> {
  const random = new Random(1);
  const active = Array.from({ length: KEYS }, (_, key) => ({ key, written: 0 }));
  /** For each key, its committed values with the number of their commit. */
  const logs = new Map<number, { readonly value: unknown; readonly commit: number }[]>();
  const logOf = (key: number) => logs.get(key) ?? logs.set(key, []).get(key)!;
  const pending = new Map<number, { readonly steps: readonly Step[]; readonly since: number }>();
  let [begun, commits, keys] = [0, 0, KEYS];

  const nextStep = (): Step => {
    const slot = active[random.below(KEYS)]!;
    if (slot.written === WRITES_PER_KEY) Object.assign(slot, { key: keys++, written: 0 });
    return random.below(2) === 0 ? ["r", slot.key, null] : [writes, slot.key, ++slot.written];
  };

  const complete = (steps: readonly Step[], since: number): object => {
    const isOvertaken = ([does, key]: Step) =>
      does !== "r" && (logOf(key).at(-1)?.commit ?? 0) > since;
    if (store === "snapshots" && steps.some(isOvertaken)) return { type: "fail", value: steps };
    const visible = { serial: commits, snapshots: since, stale: commits - random.below(20) }[store];
    const own = ++commits;
    const value = steps.map(([does, key, written]) => {
      if (does !== "r")
        return (logOf(key).push({ value: written, commit: own }), [does, key, written]);
      const isWritten = logOf(key).at(-1)?.commit === own;
      const seen = logOf(key).filter(({ commit }) => isWritten || commit <= visible);
      return [
        does,
        key,
        writes === "w" ? (seen.at(-1)?.value ?? null) : seen.map((element) => element.value),
      ];
    });
    return { type: "ok", value };
  };

  while (begun < transactions || pending.size > 0) {
    const process = random.below(CLIENTS);
    const call = pending.get(process);
    if (call !== undefined) {
      pending.delete(process);
      yield { ...complete(call.steps, call.since), f: "txn", process };
    } else if (begun < transactions) {
      const steps = Array.from({ length: 1 + random.below(4) }, nextStep);
      pending.set(process, { steps, since: commits });
      begun++;
      yield { type: "invoke", value: steps, f: "txn", process };
    }
  }
}
