/**
 * Signed Messages, SM(m): Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section
 * 4. It tolerates m traitors among any number of generals, in synchronous rounds (`rounds.ts`).
 */
import { codecOf, NO_VALUES, Schema as S } from "../codec.ts";
import type { Protocol } from "../core.ts";
import { define } from "../define.ts";
import {
  decideRequests,
  type Order,
  ROUND_DEFAULTS,
  RoundOptions,
  Rounds,
  type RoundTypes,
} from "./rounds.ts";
import { Commander, Lieutenant, Message } from "./signed-messages/generals.ts";
import { generateKeys, type Keys, keysOf } from "./signed-messages/signed-orders.ts";

export { Commander, generateKeys, Lieutenant, type Message, type Order };

const Options = S.Struct({
  ...RoundOptions.fields,
  /** A unique name for this run, so that signed orders cannot be replayed in another. */
  campaign: S.String,
  /** This general's Ed25519 key, and that of each general, as PEM. They have no default. */
  privateKey: S.NonEmptyString,
  publicKeys: S.Array(S.String).pipe(S.minItems(1), S.maxItems(256)),
});
export type Options = typeof Options.Type;

type Node = Rounds<Message, Commander | Lieutenant>;

const codecs = { message: codecOf(Message), record: NO_VALUES, request: decideRequests };

export default (given: Partial<Options> = {}): Protocol<RoundTypes<Message>, Node> => {
  // Parsing is slow, so all starts share the keys.
  let keys: Keys | undefined;
  return define<Options, RoundTypes<Message>, Node>({
    name: "signed-messages",
    links: "reliable",
    isCrashStop: true,
    codecs,
    options: Options,
    defaults: { ...ROUND_DEFAULTS, campaign: "", privateKey: "", publicKeys: [] },
    core: (boot, options) =>
      new Rounds(boot, options, ({ self, size }) => {
        keys ??= keysOf(options);
        if (keys.generals.length !== size)
          throw new RangeError(`signed-messages: option publicKeys: expected ${size} keys`);
        return self === 0
          ? new Commander(keys, options.order)
          : new Lieutenant(self, keys, options.m);
      }),
  })(given);
};
