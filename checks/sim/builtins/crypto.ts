/**
 * Makes `node:crypto` deterministic in hosts. Asynchronous functions such as `pbkdf2` are computed
 * synchronously, and call back in virtual time. Secret keys come from the host's seeded generator.
 * Functions that need OpenSSL's own generator, which cannot be seeded, end the search with advice.
 */
import crypto, { type KeyObject } from "node:crypto";
import { within } from "../kernel/context.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { type RefusalReason, unsupportedFeature } from "../kernel/refusal-reason.ts";
import { deliverFromThreadPool } from "./thread-pool.ts";
import { validateCallback } from "./errors.ts";
import { seededBytes } from "./random.ts";

type Done = (error: unknown, result?: unknown) => void;
type Compute = (incarnation: Incarnation, ...args: unknown[]) => unknown;

/** The workarounds that error messages suggest for crypto functions that cannot be seeded. */
export const UNSEEDED_ADVICE = {
  key: "generate the key once, outside of the world",
  signature: "sign with HMAC, Ed25519 or RSASSA-PKCS1-v1_5",
  encryption: "encrypt with AES",
};

const unseededMessage = (operation: string, advice: string): string =>
  `${operation} draws real random numbers, so its runs cannot be replayed: ${advice}`;

export const unseededFeature = (operation: string, advice: string): RefusalReason =>
  unsupportedFeature(unseededMessage(operation, advice));

const adviseKeyPair = (member: string): string =>
  `${UNSEEDED_ADVICE.key}, and give the host the option replace: { "node:crypto": { ${member} } }`;

const ADVICE_BY_KEY_PAIR_FUNCTION = {
  generateKeyPair: adviseKeyPair(
    "generateKeyPair: (...args) => args.at(-1)(null, keys.publicKey, keys.privateKey)",
  ),
  generateKeyPairSync: adviseKeyPair("generateKeyPairSync: () => keys"),
};

const ADVICE_BY_REFUSED_FUNCTION = {
  generatePrime: UNSEEDED_ADVICE.key,
  generatePrimeSync: UNSEEDED_ADVICE.key,
  publicEncrypt: UNSEEDED_ADVICE.encryption,
  encapsulate: UNSEEDED_ADVICE.encryption,
};

/** Node throws argument errors synchronously, but passes OpenSSL's errors to the callback. */
const isArgumentError = (error: unknown): boolean =>
  error instanceof TypeError || error instanceof RangeError;

/** Turns a synchronous crypto function into a function that calls back in a later step. */
const callbackFormOf =
  (name: string, compute: Compute) =>
  (incarnation: Incarnation, ...args: unknown[]): void => {
    const done = args.pop() as Done;
    validateCallback(done);
    const noError = name === "checkPrime" ? undefined : null;

    try {
      const result = compute(incarnation, ...args);
      deliverFromThreadPool(incarnation, `crypto.${name}`, () => done(noError, result));
    } catch (error) {
      if (isArgumentError(error)) throw error;
      deliverFromThreadPool(incarnation, `crypto.${name}`, () => done(error));
    }
  };

/** Returns a function of `node:crypto` that runs outside all hosts, where no patch affects it. */
const unpatched = (name: string): Compute => {
  const real: Real = Reflect.get(crypto, name);
  return (_, ...args) => within(null, () => real(...args));
};

/** Ends the search if signatures with this key are randomised, as with ECDSA and RSA-PSS. */
const assertRepeatable = (incarnation: Incarnation, key: unknown): void => {
  const { key: inner = key, padding } = Object(key) as { key?: unknown; padding?: number };
  const { asymmetricKeyType: type } =
    inner instanceof crypto.KeyObject ? inner : crypto.createPrivateKey(key as string);
  const isPss = padding === crypto.constants.RSA_PKCS1_PSS_PADDING;
  const operation = `a signature with ${isPss ? "PSS" : `a key of type ${type}`}`;

  if (isPss || !["rsa", "ed25519", "ed448", undefined].includes(type))
    incarnation.refuse(unseededFeature(operation, UNSEEDED_ADVICE.signature));
};

export const patchCrypto = (patches: Patches): void => {
  for (const name of ["pbkdf2", "scrypt", "hkdf", "checkPrime", "argon2"])
    patches.method(crypto, name, callbackFormOf(name, unpatched(`${name}Sync`)));
  for (const [name, advice] of Object.entries(ADVICE_BY_REFUSED_FUNCTION))
    patches.refuseCalls(crypto, [name], unseededFeature(`crypto.${name}`, advice));
  for (const [name, advice] of Object.entries(ADVICE_BY_KEY_PAIR_FUNCTION))
    patches.refuseCalls(crypto, [name], unseededMessage(`crypto.${name}`, advice));

  patchSignatures(patches);
  patchKeys(patches);
};

const createSigningHosts = () => new Set<Machine>();

/** The hosts that have computed or verified a signature or an HMAC. */
export const signingHostsOf = (run: Run): Set<Machine> => run.extension(createSigningHosts);

const patchSignatures = (patches: Patches): void => {
  const realSign = unpatched("sign");
  const sign: Compute = (incarnation, ...args) => {
    const signature = realSign(incarnation, ...args);
    assertRepeatable(incarnation, args[2]);
    return signature;
  };

  for (const [name, compute] of Object.entries({ sign, verify: unpatched("verify") }))
    patches.method(crypto, name, (incarnation, ...args: unknown[]) => {
      signingHostsOf(incarnation.run).add(incarnation.machine);
      const form = typeof args.at(-1) === "function" ? callbackFormOf(name, compute) : compute;
      return form(incarnation, ...args);
    });

  patches.wrap(crypto.Sign.prototype, "sign", (incarnation, real, ...args: unknown[]) => {
    signingHostsOf(incarnation.run).add(incarnation.machine);
    const signature = real(...args);
    assertRepeatable(incarnation, args[0]);
    return signature;
  });

  for (const [type, method] of Object.entries({ Hmac: "digest", Verify: "verify" }))
    patches.wrap(Reflect.get(crypto, type).prototype, method, ({ run, machine }, real, ...args) => {
      signingHostsOf(run).add(machine);
      return real(...args);
    });
};

/** Gets the prototype of private keys from an instance, since Node does not export their class. */
const privateKeyPrototype = (): object =>
  Object.getPrototypeOf(crypto.generateKeyPairSync("x25519").privateKey);

const patchKeys = (patches: Patches): void => {
  const generate = unpatched("generateKeySync");
  const generateSeededKey: Compute = (incarnation, ...args) => {
    // The real function validates the arguments and determines the size of the key.
    const realKey = generate(incarnation, ...args) as KeyObject;
    return crypto.createSecretKey(seededBytes(incarnation, realKey.symmetricKeySize!));
  };
  patches.method(crypto, "generateKeySync", generateSeededKey);
  patches.method(crypto, "generateKey", callbackFormOf("generateKey", generateSeededKey));

  patches.wrap(
    privateKeyPrototype(),
    "export",
    (incarnation, real, options?: { cipher?: string }) => {
      const exported = real(options);
      if (!options?.cipher) return exported;
      return incarnation.refuse(
        unseededFeature("an encrypted export of a key", "export it without a cipher"),
      );
    },
  );

  for (const name of ["DiffieHellman", "DiffieHellmanGroup", "ECDH"] as const) {
    const reason = unseededFeature(`generateKeys of ${name}`, UNSEEDED_ADVICE.key);
    patches.refuseCalls((crypto[name] as Function).prototype, ["generateKeys"], reason);
  }
};
