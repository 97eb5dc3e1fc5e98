/**
 * Recognises code that signs its messages by itself, and so rejects every lie. Calls of `node:crypto`
 * show that directly. For a library in JavaScript, or a stepped program, the messages show it: by the
 * name of a field, or by a *private* field, whose random-looking values no two senders ever share. The
 * digest of a block looks random too, but all who vote for the block send it.
 *
 * A field with the name of a digest, or deeper in the message, needs more evidence. It must be *keyed*:
 * two senders give it different values in messages that are otherwise equal.
 */
import { Buffer } from "node:buffer";
import { types } from "node:util";
import { signingHostsOf } from "../../builtins/crypto.ts";
import type { Run } from "../../kernel/interfaces.ts";
import { tally } from "../../kernel/marks.ts";
import type { ObservedNode } from "../../world/consensus-state.ts";
import { binaryLengthOf, openBranch, visitFields } from "./message-parts.ts";
import { IDEAL_SIGNATURE } from "./signatures.ts";

const SIGNING_CALL = "signing call";
const SIGNATURE_FIELD = "signature field";
/** These tallies end in the path of a field. */
const RANDOM_FIELD = "random field";
const SHARED_FIELD = "shared field";
const KEYED_FIELD = "keyed field";
const QUOTED_FIELD = "quoted field";

/** The first messages of each run suffice to show the layout. */
const MAX_MESSAGES = 100;
/** A signature that covers a message usually lies in its envelope. */
const MAX_DEPTH = 2;
const MIN_BYTES = 16;

const SIGNATURE_NAME = /(?:^|_)(?:sig|signature|h?mac|seal|authenticator)s?(?:\[\])?$/;
const DIGEST_NAME = /hash|digest|root|parent|prev|block/;
const CHANCE_NAME = /nonce|salt|key|(?:^|_)(?:uu)?ids?(?:\[\])?$/;
const IDEAL = /n\d+:[\da-f]{16}/;
const HEX = /^(?:0x)?[\da-f]{32,}$/i;
const BASE64_URL = /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)[\w-]{40,}$/;

interface RandomLeaf {
  readonly sender: string;
  readonly field: string;
  readonly depth: number;
  readonly text: string;
  /** Whether the leaf lies in the envelope, and its name suggests no digest. */
  readonly isLikely: boolean;
  /** The leaves of the message that do not look random, without the sender's identity. */
  readonly rest: string;
}

export class OwnSignatures {
  readonly #run: Run;
  readonly #sent: (readonly [sender: string, message: unknown])[] = [];
  readonly #senders = new Set<ObservedNode>();

  constructor(run: Run) {
    this.#run = run;
  }

  notice(sender: ObservedNode, message: unknown): void {
    this.#senders.add(sender);
    if (this.#sent.length < MAX_MESSAGES) this.#sent.push([sender.id, message]);
  }

  /** Tallies what the run has shown. Call it at the end of the run. */
  finish(): void {
    const run = this.#run;
    if (this.#senders.values().some(({ machine }) => signingHostsOf(run).has(machine)))
      tally(run, SIGNING_CALL);

    const leaves = this.#sent.flatMap(([sender, message]) => this.#randomLeavesOf(sender, message));
    this.#tallyPrivateFields(leaves.filter(({ isLikely }) => isLikely));
    this.#tallyKeyedFields(leaves);
  }

  /** Lists the random-looking leaves of a message, and tallies those that are named as signatures. */
  #randomLeavesOf(sender: string, message: unknown): RandomLeaf[] {
    const leaves: Omit<RandomLeaf, "rest">[] = [];
    const plain: string[] = [];
    visitFields(message, (name, value, path) => {
      const text = textOf(value);
      if (!text || IDEAL.test(text) || IDEAL.test(Buffer.from(text, "base64").toString())) return;

      const words = wordsOf(name);
      const isNamed = SIGNATURE_NAME.test(words);
      // A signature may have parts, such as `r` and `s`, beside short ones such as its signer.
      const isPart =
        text.length >= MIN_BYTES && path.some((key) => SIGNATURE_NAME.test(wordsOf(key)));
      if (isNamed || isPart) tally(this.#run, SIGNATURE_FIELD);

      const [field, depth] = [path.join("."), path.length];
      if (!looksRandom(value)) plain.push(`${field} ${text === sender ? "" : text}`);
      else if (isNamed || !CHANCE_NAME.test(words)) {
        const isLikely = depth <= MAX_DEPTH && (isNamed || !DIGEST_NAME.test(words));
        leaves.push({ sender, field, depth, text, isLikely });
      }
    });
    const rest = plain.join();
    return leaves.map((leaf) => ({ ...leaf, rest }));
  }

  #tallyPrivateFields(leaves: readonly RandomLeaf[]): void {
    const firstSenders = new Map<string, string>();
    for (const { sender, field, text } of leaves) {
      const first = firstSenders.getOrInsertComputed(`${field} ${text}`, () => sender);
      tally(this.#run, `${first === sender ? RANDOM_FIELD : SHARED_FIELD} ${field}`);
    }
  }

  /**
   * Tallies the fields that may be signatures, because two senders give them different values in
   * otherwise equal messages. A value that another node quotes is taken for a digest, unless it
   * lies deeper there, as a signature in a certificate does.
   */
  #tallyKeyedFields(leaves: readonly RandomLeaf[]): void {
    const byText = Map.groupBy(leaves, ({ text }) => text);
    const firstSenders = new Map<string, string>();
    for (const { sender, field, depth, text, rest } of leaves) {
      const isQuoted = byText
        .get(text)!
        .some((other) => other.sender !== sender && other.depth <= Math.max(depth, MAX_DEPTH));
      if (isQuoted) tally(this.#run, `${QUOTED_FIELD} ${field}`);
      else if (firstSenders.getOrInsertComputed(`${field} ${rest}`, () => sender) !== sender)
        tally(this.#run, `${KEYED_FIELD} ${field}`);
    }
  }
}

const wordsOf = (name: string): string =>
  name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase();

/** The text of a leaf that could be a signature; null for any other value. */
const textOf = (value: unknown): string | null => {
  if (openBranch(value) !== null) return null;
  if (types.isUint8Array(value)) return Buffer.from(value).toString("latin1");
  return ["string", "number", "bigint"].includes(typeof value) ? String(value) : null;
};

const looksRandom = (value: unknown): boolean =>
  (binaryLengthOf(value) ?? 0) >= MIN_BYTES ||
  (typeof value === "bigint" && HEX.test(String(value))) ||
  (typeof value === "string" && (HEX.test(value) || BASE64_URL.test(value)));

/**
 * Whether the tallies of a search show signatures of the code's own. Code that uses the ideal ones
 * may have other uses for cryptography, so it takes both a call and a private field.
 */
export const hasOwnSignatures = (marks: ReadonlyMap<string, number>): boolean => {
  const hasField = (sign: string, refutation: string): boolean =>
    marks
      .keys()
      .some((kind) => kind.startsWith(sign) && !marks.has(kind.replace(sign, refutation)));
  const hasPrivateField = hasField(RANDOM_FIELD, SHARED_FIELD);
  if (marks.has(IDEAL_SIGNATURE)) return marks.has(SIGNING_CALL) && hasPrivateField;
  return (
    marks.has(SIGNING_CALL) ||
    marks.has(SIGNATURE_FIELD) ||
    hasPrivateField ||
    hasField(KEYED_FIELD, QUOTED_FIELD)
  );
};
