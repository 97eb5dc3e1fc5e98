/** Derives codecs from schemas, and has the schemas that many protocols share. */
import { Schema as S } from "../models/language/schema.ts";
import { decoderOf, encoderOf, SchemaMismatch } from "../models/language/schema-codec.ts";
import type { Codec } from "./core.ts";

/** The constructors for the schemas of your own protocol. They are those of `strategos/model`. */
export { S as Schema };

/** The longest text of an error: it quotes what arrived, which may be megabytes. */
const MESSAGE_LENGTH_MAX = 200;

/** Builds a codec. Both directions drop fields that the schema lacks, such as a message's `to`. */
export const codecOf = <Value, Json>(schema: S.Schema<Value, Json>): Codec<Value> => ({
  encode: namingField(encoderOf(schema)),
  decode: namingField(decoderOf(schema)),
});

/** Makes a conversion throw a short error that begins with the path of the offending field. */
const namingField =
  <Value>(convert: (input: unknown) => Value) =>
  (input: unknown): Value => {
    try {
      return convert(input);
    } catch (error) {
      if (!(error instanceof SchemaMismatch)) throw error;
      const { path, message } = error;
      const text = path.length === 0 ? message : `${path.map(String).join(".")}: ${message}`;
      // oxlint-disable-next-line preserve-caught-error -- The cause quotes the whole input.
      throw new TypeError(text.slice(0, MESSAGE_LENGTH_MAX));
    }
  };

/** A node number, term, index or count. */
export const Natural = S.Number.pipe(
  S.filter((value) => Number.isSafeInteger(value) && value >= 0, {
    description: "a whole number from 0",
  }),
);

/** Bytes, as base64 in JSON. */
export const Bytes = S.Uint8ArrayFromBase64;

/** A `Command`: text as it is, and bytes as `{ bytes: BASE64 }`, so that neither becomes the other. */
export const TextOrBytes = S.Union(
  S.String,
  S.transform(S.Struct({ bytes: Bytes }), S.Uint8ArrayFromSelf, {
    decode: ({ bytes }) => bytes,
    encode: (bytes) => ({ bytes }),
  }),
);

/** The schema of one alternative of a union that is distinguished by `kind`. */
export const variant = <const Kind extends string, Fields extends S.Struct.Fields>(
  kind: Kind,
  fields: Fields,
): S.Struct<{ kind: S.Literal<[Kind]> } & Fields> => S.Struct({ kind: S.Literal(kind), ...fields });

/** The codec of a protocol that has no records, or no requests. */
export const NO_VALUES: Codec<never> = codecOf(S.Never);

/** A text that fits in a frame, however much JSON inflates it. */
export const Text = S.String.pipe(S.maxLength(2 ** 20));

/** A duration in milliseconds, or a count, from 1. */
export const Positive = S.Int.pipe(S.between(1, 2 ** 31 - 1));

/**
 * Adds the defaults to the options of a protocol, and validates them.
 * @throws TypeError for an option that is unknown or wrong
 */
export const optionsOf = <Options extends object>(
  protocol: string,
  schema: S.Schema<Options>,
  defaults: NoInfer<Options>,
  given: Partial<NoInfer<Options>>,
): Options => {
  const defined = Object.entries(given).filter(([, value]) => value !== undefined);
  const decode = namingField(decoderOf(schema, { onExcessProperty: "error" }));
  try {
    return decode({ ...defaults, ...Object.fromEntries(defined) });
  } catch (cause) {
    throw new TypeError(`${protocol}: option ${(cause as Error).message}`, { cause });
  }
};
