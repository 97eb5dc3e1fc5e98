/** Turns the bytes of a log into parsed lines, as they arrive. */
import { isUtf8 } from "node:buffer";
import { LogParser } from "../../analyses/validate/input/log-parser.ts";
import type { ParsedLine } from "../../results/log.ts";
import { encodingOf } from "../files/text-file.ts";
import { assertText } from "../histories/history-bytes.ts";
import { inFile } from "../histories/history-file.ts";
import { type Decode, decoderOf, isUtf32 } from "../histories/history-text.ts";
import type { Warn } from "./log-files.ts";

export interface Reading {
  /** A name for `TextDecoder`. Default: any UTF. */
  readonly encoding?: string | undefined;
  readonly warn: Warn;
}

export class LogDecoder {
  readonly parser: LogParser;
  readonly #name: string;
  readonly #encoding: string | undefined;
  #decode: Decode | undefined;

  constructor(name: string, { encoding, warn }: Reading) {
    this.parser = new LogParser(name, warn);
    this.#name = name;
    this.#encoding = encoding;
  }

  /** The lines that these bytes complete. The first bytes decide the encoding. @throws UsageError */
  push(bytes: Buffer): ParsedLine[] {
    return this.parser.push(this.#textOf(bytes));
  }

  #textOf(bytes: Buffer): string {
    try {
      if (this.#decode === undefined) {
        assertText(bytes.toString("latin1", 0, 512));
        const isPlain = !isUtf32(bytes) && (this.#encoding ?? encodingOf(bytes)) === "utf-8";
        this.#decode = isPlain ? lenientUtf8() : decoderOf(bytes, this.#encoding);
      }
      // Never flushed: a character that is cut off belongs to a line that is.
      return this.#decode(bytes, false);
    } catch (error) {
      const { lines } = this.parser;
      throw inFile(lines === 0 ? this.#name : `${this.#name}, after line ${lines}`, error);
    }
  }
}

/**
 * Decodes UTF-8, and as Latin-1 what is not: another logger's encoding must not stop the check, and
 * a replacement character would make distinct strings equal.
 */
const lenientUtf8 = (): Decode => {
  let held: Buffer = Buffer.alloc(0);
  return (more) => {
    const all = held.length === 0 ? more : Buffer.concat([held, more]);
    const end = endOfCharacters(all);
    const bytes = all.subarray(0, end);
    held = all.subarray(end);
    if (isUtf8(bytes)) return bytes.toString();
    return bytes.toString("latin1").replaceAll(/[\x80-\xff]+/g, (run) => {
      const original = Buffer.from(run, "latin1");
      return isUtf8(original) ? original.toString() : run;
    });
  };
};

/** The offset of a last character that may continue in the next bytes; else the length. */
const endOfCharacters = (bytes: Buffer): number => {
  for (let at = bytes.length - 1; at >= bytes.length - 3 && bytes[at]! >= 0x80; at--)
    if (bytes[at]! >= 0xc0) return at;
  return bytes.length;
};
