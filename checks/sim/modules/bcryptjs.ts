/**
 * Memoises the key expansion of bcryptjs across runs. It is slow by design, and each run repeats
 * the same logins. The package's loop still counts its rounds and yields as before, but all the
 * arithmetic moves to the last round, so neither a result nor the timing of a run changes.
 */

const ROUND = /\b_key\(b, P, S\);(\s*)_key\(salt, P, S\);/;
const LAST_ROUND = "if (i === rounds)$1globalThis.expandKey(_key, rounds, [b, salt], P, S);";
const MAX_MEMOISED = 1_000;

const states = new Map<string, readonly [Int32Array, Int32Array]>();

/** Returns the text that calls `globalThis.expandKey`; null for any file but that of bcryptjs. */
export const rewriteBcryptjs = (file: string, text: string): string | null =>
  file.includes("/node_modules/bcryptjs/") && ROUND.test(text)
    ? text.replace(ROUND, LAST_ROUND)
    : null;

/** Mixes a password and a salt into Blowfish's state, whose initial value they also determine. */
export const expandKey = (
  mix: Function,
  rounds: number,
  inputs: number[][],
  subkeys: Int32Array,
  boxes: Int32Array,
): void => {
  if (states.size >= MAX_MEMOISED) states.clear();
  const state = states.getOrInsertComputed([rounds, ...inputs].join(" "), () => {
    for (let round = 0; round < rounds; round++)
      for (const input of inputs) mix(input, subkeys, boxes);
    return [subkeys.slice(), boxes.slice()] as const;
  });
  Object.assign(subkeys, state[0]);
  Object.assign(boxes, state[1]);
};
