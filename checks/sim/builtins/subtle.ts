/** `crypto.subtle`: computed at once and delivered by an event. Secret keys are seeded. */
import { webcrypto } from "node:crypto";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";
import { deepStack } from "../kernel/log.ts";
import { ADVICE, refuseUnseeded } from "./crypto.ts";
import { promised } from "./deliver.ts";
import { bytesOf } from "./random.ts";
import { callSubtle, SubtleUnavailable } from "./subtle-thread.ts";

interface Rule {
  /** The position of the algorithm among the arguments. */
  readonly at: number;
  /** The algorithms whose result is determined by their input, or can be seeded. */
  readonly allowed: RegExp;
  readonly advice: string;
}

const RULES: Readonly<Record<string, Rule>> = {
  generateKey: { at: 0, allowed: /^(?:AES-|HMAC$)/i, advice: ADVICE.key },
  sign: { at: 0, allowed: /^(?:HMAC$|KMAC|Ed\d|RSASSA-)/i, advice: ADVICE.signature },
  encrypt: { at: 0, allowed: /^(?:AES|ChaCha20)-/i, advice: ADVICE.encryption },
  wrapKey: { at: 3, allowed: /^(?:AES|ChaCha20)-/i, advice: ADVICE.encryption },
  encapsulateBits: { at: 0, allowed: /^$/, advice: ADVICE.encryption },
  encapsulateKey: { at: 0, allowed: /^$/, advice: ADVICE.encryption },
};

const assertRepeatable = (life: Life, method: string, args: readonly unknown[]): void => {
  const rule = RULES[method];
  if (rule === undefined) return;
  const algorithm = args[rule.at];
  const name: unknown = Reflect.get(Object(algorithm), "name") ?? algorithm;
  if (typeof name === "string" && !rule.allowed.test(name))
    refuseUnseeded(life, `crypto.subtle.${method} with ${name}`, rule.advice);
};

/** Replaces a generated key by a seeded one with the same properties. */
const seeded = (life: Life, { algorithm, extractable, usages }: webcrypto.CryptoKey): unknown => {
  const bytes = bytesOf(life, Math.ceil(Reflect.get(algorithm, "length") / 8));
  return callSubtle("importKey", ["raw", bytes, algorithm, extractable, usages]);
};

const compute = (life: Life, method: string, args: readonly unknown[]): unknown => {
  try {
    const result = callSubtle(method, args);
    return method === "generateKey" ? seeded(life, result as webcrypto.CryptoKey) : result;
  } catch (error) {
    if (error instanceof SubtleUnavailable)
      life.run.report(error.message, life.machine.name, deepStack());
    throw error;
  }
};

export const patchSubtle = (patches: Patches): void => {
  const prototype: object = Object.getPrototypeOf(webcrypto.subtle);
  for (const method of Object.getOwnPropertyNames(prototype))
    if (method !== "constructor")
      patches.method(prototype, method, (life, ...args: unknown[]) => {
        assertRepeatable(life, method, args);
        return promised(life, `crypto.subtle.${method}`, () => compute(life, method, args));
      });
};
