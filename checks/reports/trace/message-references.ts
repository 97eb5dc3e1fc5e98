/** Prints the fields of a long message once in a trace. Later it reads `Append {see step 3}`. */
import { nonBreaking, withPlainSpaces } from "../render/terminal.ts";
import { messageText } from "./message-text.ts";

/** Fields up to this length are repeated, since a reference would hardly be shorter. */
const MAX_REPEATED = 24;

export class MessageReferences {
  /** For the full text of a message, the reference to the place that shows it. */
  readonly #references = new Map<string, string>();
  /** The tag of each message that `textOf` has returned in full since the last `record`. */
  readonly #tags = new Map<string, string>();

  readonly #unabridged: string | null;

  /** @param unabridged a message whose fields matter, and are therefore always repeated. */
  constructor(unabridged?: Parameters<typeof messageText>[0] | null) {
    this.#unabridged = unabridged ? messageText(unabridged) : null;
  }

  readonly textOf: typeof messageText = (message) => {
    const text = messageText(message);
    if (text === this.#unabridged) return text;
    const reference = this.#references.get(text);
    if (reference === undefined) this.#tags.set(text, message.tag);
    return reference ?? text;
  };

  /**
   * Lets later messages refer to `place`, such as `step 3`, which shows `texts`. A place that shows
   * two messages with one tag is no target for them, since the reference would be ambiguous.
   */
  record(place: string, texts: readonly string[]): void {
    const shown = withPlainSpaces(texts.join("\n"));
    const printed = [...this.#tags.keys()].filter((text) => shown.includes(text));
    for (const [tag, [text, ...others]] of Map.groupBy(printed, (text) => this.#tags.get(text)!))
      if (others.length === 0 && text!.length > `${tag} `.length + MAX_REPEATED)
        this.#references.set(text!, nonBreaking(`${tag} {see ${place}}`));
    this.#tags.clear();
  }
}
