/**
 * Groups the rule calls of the local graphs by their effect. The graphs cover every run, so an
 * effect that no group has, such as sending some message, occurs in no run.
 */

/** The calls of one rule that have the same kind of effect. */
export interface CallBranch {
  readonly rule: string;
  readonly isEnabled: boolean;
  /** The types of the messages that each of the calls sends. */
  readonly tags: readonly string[];
  /** The inputs of the first `MAX_CALLS` calls. */
  readonly calls: (readonly [node: number, local: number, event: number])[];
}

/**
 * The most calls that a branch stores. `discarded.ts` gives up after fewer calls, so it never
 * mistakes a truncated list for a complete list.
 */
const MAX_CALLS = 2 ** 13;

export class RuleBranches {
  readonly #branches = new Map<string, CallBranch>();
  /** Finds a branch without building its key, by the rule and then the number of an effect. */
  readonly #byEffect = new Map<string, Map<number, CallBranch>>();
  readonly #tagsOf: (output: number) => readonly string[];

  constructor(tagsOf: (output: number) => readonly string[]) {
    this.#tagsOf = tagsOf;
  }

  get all(): readonly CallBranch[] {
    return [...this.#branches.values()];
  }

  /** @param output the id of what the call sends; null if the rule is not enabled. */
  add(
    rule: string,
    call: CallBranch["calls"][number],
    output: number | null,
    changesState: boolean,
  ): void {
    const isEnabled = output !== null;
    const known = this.#byEffect.getOrInsertComputed(rule, () => new Map<number, CallBranch>());
    const { calls } = known.getOrInsertComputed(2 * (output ?? -1) + Number(changesState), () => {
      const tags = isEnabled ? [...new Set(this.#tagsOf(output))].toSorted() : [];
      const key = [rule, isEnabled, changesState, ...tags].join();
      return this.#branches.getOrInsertComputed(key, () => ({ rule, isEnabled, tags, calls: [] }));
    });
    if (calls.length < MAX_CALLS) calls.push(call);
  }
}
