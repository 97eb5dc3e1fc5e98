/**
 * Recognises code that signs its messages by itself, and so rejects every lie. Calls of `node:crypto`
 * show that directly. For a library in JavaScript, or a stepped program, the messages show it: by the
 * name of a field, or by a *private* field, whose random-looking values no two senders ever share. The
 * digest of a block looks random too, but all who vote for the block send it.
 */
import { Buffer } from "node:buffer";
import { types } from "node:util";
import { getOrCreate } from "../../../base/collections.ts";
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

/** The first messages of each run suffice to show the layout. */
const MAX_MESSAGES = 100;
/** A signature that covers a message lies in its envelope. */
const MAX_DEPTH = 2;
const MIN_BYTES = 16;

const SIGNATURE_NAME = /(?:^|_)(?:sig|signature|h?mac|seal|authenticator)s?(?:\[\])?$/;
const OTHER_NAME = /hash|digest|root|parent|prev|block|nonce|salt|key|(?:^|_)(?:uu)?ids?(?:\[\])?$/;
const IDEAL = /n\d+:[\da-f]{16}/;
const HEX = /^(?:0x)?[\da-f]{32,}$/i;
const BASE64_URL = /^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)[\w-]{40,}$/;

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

    const firstSenders = new Map<string, string>();
    for (const [sender, message] of this.#sent)
      visitFields(message, (name, value, path) => {
        const text = path.length > MAX_DEPTH ? null : textOf(value);
        if (!text || IDEAL.test(text) || IDEAL.test(Buffer.from(text, "base64").toString())) return;

        const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toLowerCase();
        if (SIGNATURE_NAME.test(words)) tally(run, SIGNATURE_FIELD);
        else if (OTHER_NAME.test(words)) return;
        if (!looksRandom(value)) return;

        const field = path.join(".");
        const first = getOrCreate(firstSenders, `${field} ${text}`, () => sender);
        tally(run, `${first === sender ? RANDOM_FIELD : SHARED_FIELD} ${field}`);
      });
  }
}

/** The text of a leaf that could be a signature; null for any other value. */
const textOf = (value: unknown): string | null => {
  if (openBranch(value) !== null) return null;
  if (types.isUint8Array(value)) return Buffer.from(value).toString("latin1");
  return ["string", "number", "bigint"].includes(typeof value) ? String(value) : null;
};

const looksRandom = (value: unknown): boolean =>
  (binaryLengthOf(value) ?? 0) >= MIN_BYTES ||
  (typeof value === "string" && (HEX.test(value) || BASE64_URL.test(value)));

/**
 * Whether the tallies of a search show signatures of the code's own. Code that uses the ideal ones
 * may have other uses for cryptography, so it takes both a call and a private field.
 */
export const hasOwnSignatures = (marks: ReadonlyMap<string, number>): boolean => {
  const hasPrivateField = marks
    .keys()
    .some(
      (kind) =>
        kind.startsWith(RANDOM_FIELD) && !marks.has(kind.replace(RANDOM_FIELD, SHARED_FIELD)),
    );
  return marks.has(IDEAL_SIGNATURE)
    ? marks.has(SIGNING_CALL) && hasPrivateField
    : marks.has(SIGNING_CALL) || marks.has(SIGNATURE_FIELD) || hasPrivateField;
};
