/**
 * Makes `crypto.subtle` deterministic in simulated hosts. Each result is computed synchronously and
 * delivered in virtual time. Secret keys are generated from the run's seed. Any other randomised
 * algorithm ends the search as unsupported.
 */
import { webcrypto } from "node:crypto";
import { within } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { signingHostsOf, UNSEEDED_ADVICE, unseededFeature } from "./crypto.ts";
import { computeOnThreadPool } from "./thread-pool.ts";
import { seededBytes } from "./random.ts";
import { callSubtle } from "./subtle-thread.ts";

/**
 * The methods of `crypto.subtle` that may use randomness. `at` is the index of the argument that
 * names the algorithm, and `allowed` matches the algorithms that are deterministic or can be
 * seeded.
 */
const ALGORITHM_RULES: Readonly<Record<string, { at: number; allowed: RegExp; advice: string }>> = {
  generateKey: { at: 0, allowed: /^(?:AES-|HMAC$)/i, advice: UNSEEDED_ADVICE.key },
  sign: { at: 0, allowed: /^(?:HMAC$|KMAC|Ed\d|RSASSA-)/i, advice: UNSEEDED_ADVICE.signature },
  encrypt: { at: 0, allowed: /^(?:AES|ChaCha20)-/i, advice: UNSEEDED_ADVICE.encryption },
  wrapKey: { at: 3, allowed: /^(?:AES|ChaCha20)-/i, advice: UNSEEDED_ADVICE.encryption },
  encapsulateBits: { at: 0, allowed: /^$/, advice: UNSEEDED_ADVICE.encryption },
  encapsulateKey: { at: 0, allowed: /^$/, advice: UNSEEDED_ADVICE.encryption },
};

const assertRepeatable = (incarnation: Incarnation, method: string, args: unknown[]): void => {
  const rule = ALGORITHM_RULES[method];
  if (rule === undefined) return;

  const algorithm = args[rule.at];
  const name: unknown = Reflect.get(Object(algorithm), "name") ?? algorithm;
  if (typeof name === "string" && !rule.allowed.test(name))
    incarnation.refuse(unseededFeature(`crypto.subtle.${method} with ${name}`, rule.advice));
};

const compute = (incarnation: Incarnation, method: string, args: readonly unknown[]): unknown => {
  const result = callSubtle(incarnation, method, args);
  if (method !== "generateKey") return result;

  // Replace the randomly generated key by a seeded key with the same properties.
  const { algorithm, extractable, usages } = result as webcrypto.CryptoKey;
  const bytes = seededBytes(incarnation, Math.ceil(Reflect.get(algorithm, "length") / 8));
  return callSubtle(incarnation, "importKey", ["raw", bytes, algorithm, extractable, usages]);
};

export const patchSubtle = (patches: Patches): void => {
  const prototype: object = Object.getPrototypeOf(webcrypto.subtle);
  for (const method of Object.getOwnPropertyNames(prototype))
    if (method !== "constructor")
      patches.method(prototype, method, (incarnation, ...args: unknown[]) => {
        assertRepeatable(incarnation, method, args);
        if (method === "sign" || method === "verify")
          signingHostsOf(incarnation.run).add(incarnation.machine);
        const computeResult = (): unknown => compute(incarnation, method, args);
        // Real Node completes `importKey` without its thread pool, so the simulated call skips the
        // simulated thread pool too.
        return method === "importKey" && incarnation.run.compatibility.importsKeysAtOnce
          ? new Promise((resolve) => resolve(within(null, computeResult)))
          : computeOnThreadPool(incarnation, `crypto.subtle.${method}`, computeResult);
      });
};
