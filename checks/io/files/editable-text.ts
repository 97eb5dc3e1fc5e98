/** Edits a user's text file without changing its encoding, its byte-order mark or any other byte. */
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { encodingOf } from "../../base/host/encoding.ts";
import { shownPath } from "../../base/host/paths.ts";
import { replaceFile } from "./atomic-files.ts";

/**
 * A file that is neither UTF-8 nor UTF-16 is read as Latin-1, which maps each byte to a character
 * and back. So it survives in any encoding, provided that an edit inserts only ASCII.
 */
export class EditableText {
  readonly file: string;
  readonly #encoding: "utf8" | "utf16le" | "latin1";
  readonly #isBigEndian: boolean;
  readonly #mark: string;
  #bytes: Buffer;

  constructor(file: string) {
    this.file = file;
    this.#bytes = readFileSync(file);

    const detected = this.#bytes.length % 2 === 0 ? encodingOf(this.#bytes) : "utf-8";
    this.#encoding = detected !== "utf-8" ? "utf16le" : isUtf8(this.#bytes) ? "utf8" : "latin1";
    this.#isBigEndian = detected === "utf-16be";
    this.#mark = BYTE_ORDER_MARK.exec(this.#decode())?.[0] ?? "";
  }

  /** The text as it was last read or written, without the byte-order mark. */
  get text(): string {
    return this.#decode().slice(this.#mark.length);
  }

  /** Replaces the text atomically. @throws Error if someone else has changed the file meanwhile */
  write(text: string): void {
    if (!readFileSync(this.file).equals(this.#bytes))
      throw new Error(`${shownPath(this.file)} changed during the run, so it was not updated`);

    const bytes = this.#swapIfBigEndian(Buffer.from(this.#mark + text, this.#encoding));
    replaceFile(this.file, bytes);
    this.#bytes = bytes;
  }

  #decode(): string {
    return this.#swapIfBigEndian(this.#bytes).toString(this.#encoding);
  }

  #swapIfBigEndian(bytes: Buffer): Buffer {
    return this.#isBigEndian ? Buffer.from(bytes).swap16() : bytes;
  }
}

/** The second form is the mark of UTF-8, as it appears in a file that is read as Latin-1. */
const BYTE_ORDER_MARK = /^(?:\ufeff|\xef\xbb\xbf)/;
