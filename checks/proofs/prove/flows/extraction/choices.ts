/** Enumerates the execution paths of a function, by calling it once for each sequence of choices. */
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";

const MAX_PATHS = 2_000;

export interface Chooser {
  /** Returns one of the options. Each of the others is returned on another path. */
  readonly choose: <T>(options: readonly T[]) => T;
  /** Computes a value only once for all paths that have made the same choices so far. */
  readonly share: <T>(compute: () => T) => T;
}

export const mapPaths = <Result>(follow: (chooser: Chooser) => Result): readonly Result[] => {
  const results: Result[] = [];
  const shared = new Map<string, unknown>();
  const scripts: (readonly number[])[] = [[]];
  for (const script of scripts) {
    const taken: number[] = [];
    let shares = 0;
    const choose: Chooser["choose"] = (options) => {
      if (taken.length >= script.length)
        for (let at = 1; at < options.length; at++) scripts.push([...taken, at]);
      if (scripts.length > MAX_PATHS) giveUp("it tests too many thresholds");
      taken.push(script[taken.length] ?? 0);
      return options[taken.at(-1)!]!;
    };
    const share = <T>(compute: () => T) =>
      shared.getOrInsertComputed(`${shares++} ${taken.join()}`, compute) as T;
    results.push(follow({ choose, share }));
  }
  return results;
};
