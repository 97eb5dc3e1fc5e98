/**
 * Encodes the messages that a node may receive. The *head* of a message has its small fields, and
 * its *envelope* is the sender and the head. A loyal sender is bound to its envelope. Of the other
 * fields, a receiver only knows that their signatures exist.
 */
import { picked } from "../../../base/values.ts";
import type { MessageType } from "../../../model/instance.ts";
import { type Codec, codecOf } from "../../../model/schema/codec.ts";
import { holdsMixedCertificate } from "../../../model/schema/counted-certificates.ts";
import {
  containsSignatures,
  type Field,
  isCertificate,
  type Shape,
  signedShapesIn,
  structFields,
} from "../../../model/schema/shape.ts";
import { ALWAYS, type Bdd } from "../guarded/bdd.ts";
import { GuardedRecord } from "../guarded/values.ts";
import { type BlockEncoder, collectsSignatures, MAX_BLOCK_VALUES } from "./blocks.ts";
import type { Digit, DigitAllocator } from "./digits.ts";
import { domainSizeOf } from "./encoding.ts";

export interface MessageLayout {
  readonly type: MessageType;
  /** The argument of the rule. */
  readonly event: GuardedRecord;
  /** What every such message satisfies. */
  readonly constraint: Bdd;
  readonly head: Codec;
  /** Whether a loyal sender must have sent the envelope. The first call settles that, so it must follow all rules. */
  readonly needsSender: () => boolean;
  readonly decode: (read: (digit: Digit) => number) => {
    readonly from: string;
    readonly payload: object;
  };
}

const structOf = (fields: readonly Field[]): Shape => ({ kind: "struct", fields });

const hasSingleVote = ({ shape }: Field): boolean =>
  !collectsSignatures(shape) && signedShapesIn(shape).some((part) => !isCertificate(part));

export const layOutMessage = (
  blocks: BlockEncoder,
  digits: DigitAllocator,
  type: MessageType,
): MessageLayout => {
  const { ids, run, instance } = blocks;
  const fields = structFields(type.shape);
  const head: Field[] = [];
  for (const field of fields) {
    const size = ids.length * domainSizeOf(structOf([...head, field]), ids.length);
    if (!hasSingleVote(field) && !collectsSignatures(field.shape) && size <= MAX_BLOCK_VALUES)
      head.push(field);
  }

  const sender: Field = { name: "from", shape: { kind: "node" }, optional: false };
  const envelope = blocks.requiredBlock(digits, structOf([sender, ...head]), ALWAYS);
  envelope.envelopeOf = type;
  // A certificate is mostly tested against the other fields, so those come first in the diagrams.
  const others = fields
    .filter((field) => !head.includes(field))
    .toSorted(
      (a, b) => Number(holdsMixedCertificate(a.shape)) - Number(holdsMixedCertificate(b.shape)),
    );
  const parts = [
    envelope.encoding,
    ...others.map((field) => blocks.anyValue(digits, structOf([field]), ALWAYS)),
  ];

  const all = Object.assign(
    {},
    ...parts.map(({ value }) => (value as GuardedRecord).fields),
  ) as Record<string, unknown>;
  let readsSender = false;
  let needsSender: boolean | undefined;
  const event = Object.defineProperty(picked(all, ...fields.map(({ name }) => name)), "from", {
    enumerable: true,
    get: () => ((readsSender = true), all["from"]),
  });

  // Leaving the sender out is always sound. It costs nothing if a signature already says as much, or
  // if a traitor could send the same to a rule that ignores who has.
  const isSelfEvident =
    fields.some(hasSingleVote) && head.every(({ shape }) => containsSignatures(shape));
  return {
    type,
    event: new GuardedRecord(event),
    constraint: run.bdd.all(blocks.constraints.splice(0)),
    head: codecOf(structOf(head), ids),
    needsSender: () => (needsSender ??= !isSelfEvident && (readsSender || instance.traitors === 0)),
    decode: (read) => {
      const { from, ...payload } = Object.assign({}, ...parts.map((part) => part.decode(read))) as {
        from: string;
      };
      return { from, payload };
    },
  };
};

/** Returns a text that only equal heads share. @throws OutsideSchema */
export const headKeyOf = ({ head }: MessageLayout, message: object): string =>
  head
    .encode(
      picked(
        message as Record<string, unknown>,
        ...structFields(head.shape).map(({ name }) => name),
      ),
    )
    .join();
