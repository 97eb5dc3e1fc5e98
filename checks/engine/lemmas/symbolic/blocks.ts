/**
 * A *block* is a run of bits whose values are not all available: a vote needs its signature, and a
 * message its sender. A block may always be absent. `availability.ts` says what each value needs.
 */
import { multisetOf } from "../../../../models/language/counted-votes.ts";
import { distinctBy } from "../../../base/collections.ts";
import type { Fields } from "../../../base/values.ts";
import type { SignedValue } from "../../../model/byzantine/signatures.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import type { Instance, MessageType } from "../../../model/instance.ts";
import { signedFieldsOf } from "../../../model/schema/counted-certificates.ts";
import {
  containsSignatures,
  isSignedShape,
  type Shape,
  shapesIn,
  type SignedShape,
  type StructShape,
} from "../../../model/schema/shape.ts";
import { ALWAYS, type Bdd, NEVER } from "../guarded/bdd.ts";
import { mixedCertificateOf } from "../guarded/language.ts";
import type { GuardedRun } from "../guarded/run.ts";
import {
  type GuardedCase,
  type GuardedEntry,
  GuardedList,
  lift,
  type Rank,
} from "../guarded/values.ts";
import { type Digit, type DigitAllocator, whereCode } from "./digits.ts";
import {
  constantEncoding,
  domainSizeOf,
  type DigitEncoding,
  plainEncoding,
  rankerOf,
  smallDomainOf,
  structuralEncoding,
} from "./encoding.ts";
import type { SchemaContext } from "./fits.ts";
import { isMixedShape } from "./forgotten.ts";

export interface ValueBlock {
  /** The block's first bit, which is 0 if it is absent. */
  readonly presence: Digit;
  readonly width: number;
  readonly encoding: DigitEncoding;
  readonly values: readonly unknown[];
  /** For each value, all bits of the block. */
  readonly codes: readonly number[];
  /** The signed values that a value needs. */
  readonly signaturesOf: (value: unknown) => readonly SignedValue[];
  /** Set if the block has the sender and the head of a message. */
  envelopeOf?: MessageType;
}

/** The most values of a block, and of all blocks of one collection. */
export const MAX_BLOCK_VALUES = 2 ** 13;
const MAX_BLOCK_WIDTH = 30;

/** Whether a schema has a mixed certificate, or a set of signed values. */
export const collectsSignatures = (shape: Shape): boolean =>
  shapesIn(shape).some((part) => part.kind === "set" && containsSignatures(part));

/** The schema of the votes of a mixed certificate. */
export const voteShapeOf = ({ item, signed }: SignedShape & { kind: "set" }): StructShape => ({
  kind: "struct",
  signed,
  fields: [...signedFieldsOf(item), { name: "by", shape: { kind: "node" }, optional: false }],
});

/** Assigns variables of the decision diagrams to the values of schemas that contain signatures. */
export class BlockEncoder implements SchemaContext {
  readonly run: GuardedRun;
  readonly ids: readonly string[];
  readonly instance: Instance;
  /** The block of each level that belongs to one. */
  readonly blockAt = new Map<number, ValueBlock>();
  /** What the encoded values satisfy, such as that a certificate has a quorum. Callers take these out. */
  readonly constraints: Bdd[] = [];

  constructor(instance: Instance, run: GuardedRun) {
    this.instance = instance;
    this.run = run;
    this.ids = instance.setting.everyone;
  }

  /**
   * Lays out a block for some values of a schema.
   * @param fixed the fields in which all the values agree, and which need no bits.
   */
  block(
    digits: DigitAllocator,
    shape: Shape,
    values: readonly unknown[],
    fixed: readonly string[] = [],
  ): ValueBlock {
    const presence = digits.allocate(2);
    const encoding =
      values.length === 1
        ? constantEncoding(values[0])
        : structuralEncoding(this, digits, shape, ALWAYS, (part, _, name) =>
            name !== undefined && fixed.includes(name) && shape.kind === "struct"
              ? constantEncoding((values[0] as Fields)[name])
              : plainEncoding(this, digits, part),
          );
    const width = digits.next - presence.level;
    if (width > MAX_BLOCK_WIDTH) giveUp("it has too many values");

    const codes = values.map((value) => {
      let code = 1;
      const put = ({ level }: Digit, index: number, guard: Bdd): void => {
        if (guard !== NEVER) code |= index << (level - presence.level);
      };
      encoding.write(lift(value), ALWAYS, { run: this.run, ids: this.ids, put });
      return code;
    });
    const signaturesOf = (value: unknown) => this.instance.signatures.within(shape, value);
    const block = { presence, width, encoding, values, codes, signaturesOf };
    for (let level = presence.level; level < digits.next; level++) this.blockAt.set(level, block);
    return block;
  }

  /** Computes the position of a block's value in a set of a state. */
  ranksOf(
    { presence, width, values, codes }: ValueBlock,
    rankOf: (real: unknown) => Rank,
  ): () => readonly GuardedCase<Rank>[] {
    let ranks: readonly GuardedCase<Rank>[] | undefined;
    return () =>
      (ranks ??= values.map((value, at) => [
        whereCode(this.run.bdd, presence.level, width, codes[at]!),
        rankOf(value),
      ]));
  }

  /** Lays out a block that is present wherever `active` is true. */
  requiredBlock(digits: DigitAllocator, shape: Shape, active: Bdd): ValueBlock {
    const { bdd } = this.run;
    const block = this.block(digits, shape, smallDomainOf(shape, this.ids, MAX_BLOCK_VALUES));
    this.constraints.push(bdd.or(bdd.not(active), block.presence.guards[1]!));

    const { encoding } = block;
    // Decoding needs no presence bit, but a caller may use `read` to learn which bits the block has.
    const decode: DigitEncoding["decode"] = (read) => {
      read(block.presence);
      return encoding.decode(read);
    };
    return Object.assign(block, { encoding: { ...encoding, decode } });
  }

  /** Encodes any value of a schema whose signatures exist. Writing such a value records nothing. */
  anyValue(digits: DigitAllocator, shape: Shape, active: Bdd): DigitEncoding {
    return { ...this.#anyValue(digits, shape, active), write: () => {} };
  }

  #anyValue(digits: DigitAllocator, shape: Shape, active: Bdd): DigitEncoding {
    if (!containsSignatures(shape)) return plainEncoding(this, digits, shape);
    if (isMixedShape(shape)) return this.#mixedCertificate(digits, shape, active);
    const isSmall =
      !collectsSignatures(shape) && domainSizeOf(shape, this.ids.length) <= MAX_BLOCK_VALUES;
    if (isSmall || isSignedShape(shape)) return this.requiredBlock(digits, shape, active).encoding;
    if (shape.kind === "set") return this.#setOfSigned(digits, shape.item);
    if (shape.kind === "map" && containsSignatures(shape.key))
      return giveUp("it has a map with signed keys");
    return structuralEncoding(this, digits, shape, active, (part, isActive) =>
      this.#anyValue(digits, part, isActive),
    );
  }

  /** A traitor may put several votes of one signer into a set, so each value gets a block. */
  #setOfSigned(digits: DigitAllocator, item: Shape): DigitEncoding {
    const rankOf = rankerOf(item, this.ids);
    const signerOf = (value: unknown): number => this.ids.indexOf(Object(value).by as string);
    const values = smallDomainOf(item, this.ids, MAX_BLOCK_VALUES).toSorted(
      (a, b) => signerOf(a) - signerOf(b),
    );
    const blocks = values.map((value) => this.block(digits, item, [value]));
    return {
      value: new GuardedList(
        "set",
        blocks.map((block) => this.entryOf(block, rankOf)),
        false,
      ),
      write: () => {},
      decode: (read) => new Set(presentValuesOf(blocks, read)),
    };
  }

  entryOf(block: ValueBlock, rankOf: (real: unknown) => Rank): GuardedEntry {
    return [
      block.presence.guards[1]!,
      { value: block.encoding.value, rank: this.ranksOf(block, rankOf) },
    ];
  }

  /** A mixed certificate has one block for each possible signer. */
  #mixedCertificate(
    digits: DigitAllocator,
    shape: SignedShape & { kind: "set" },
    active: Bdd,
  ): DigitEncoding {
    const { bdd } = this.run;
    const { signatures } = this.instance;
    const vote = voteShapeOf(shape);
    const content: Shape = { kind: "struct", fields: signedFieldsOf(vote) };
    const rankOf = rankerOf(content, this.ids);
    const values = smallDomainOf(content, this.ids, MAX_BLOCK_VALUES / this.ids.length);
    const blocks = this.ids.map((by) =>
      Object.assign(this.block(digits, content, values), {
        signaturesOf: (value: unknown) => signatures.within(vote, { ...(value as object), by }),
      }),
    );

    const entries = blocks.map((block, signer) =>
      this.entryOf(block, (real) => [...rankOf(real), signer]),
    );
    const hasQuorum = bdd.atLeast(
      shape.needed!,
      entries.map(([guard]) => guard),
    );
    this.constraints.push(bdd.or(bdd.not(active), hasQuorum));
    return {
      value: mixedCertificateOf(entries, {
        isMerged: !signatures.keepsCounts,
        source: signatures.schemaOf(shape),
      }),
      write: () => {},
      decode: (read) => {
        const contents = presentValuesOf(blocks, read) as readonly object[];
        return signatures.keepsCounts
          ? multisetOf(contents)
          : new Set(distinctBy(contents, (candidate) => rankOf(candidate).join()));
      },
    };
  }
}

export const presentValuesOf = (
  blocks: readonly ValueBlock[],
  read: (digit: Digit) => number,
): readonly unknown[] =>
  blocks.flatMap(({ presence, encoding }) => (read(presence) === 1 ? [encoding.decode(read)] : []));
