/** `messages.jsonl`: a line for each message, written when it is delivered or lost. */
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { MAX_JOURNAL } from "../processes/limits.ts";
import { Lines } from "../processes/lines.ts";
import { CappedFile } from "../processes/logs.ts";
import { quoteLargeIntegers, shortenEntry, type WireMessage } from "./message.ts";
import type { JournalEntry } from "./report.ts";

/** A message in flight. Its line is passed on as it was printed, so that numbers survive. */
export interface PipeEnvelope extends Pick<JournalEntry, "from" | "to" | "sentAt"> {
  readonly line: string;
}

const NAME = "messages.jsonl";
/** The characters that are collected for one write. */
const BATCH = 65_536;

export class MessageJournal {
  readonly #file: CappedFile;
  readonly #onMessage: ((entry: JournalEntry) => void) | undefined;
  #batch = "";

  constructor(folder: string, onMessage?: (entry: JournalEntry) => void) {
    this.#file = new CappedFile(join(folder, NAME), MAX_JOURNAL);
    this.#onMessage = onMessage;
  }

  get warnings(): readonly string[] {
    const why = this.#file.whyCut;
    return why === null ? [] : [`${NAME} ${why}: later messages are only counted`];
  }

  add({ from, sentAt, line }: PipeEnvelope, receivedAt: number | null): void {
    if (this.#file.whyCut !== null) return;
    const text = `{"sentAt":${sentAt},"receivedAt":${receivedAt},"from":"${from}","message":${line}}\n`;
    this.#onMessage?.(shortenEntry(entryOf(text)));
    this.#batch += text;
    if (this.#batch.length > BATCH) this.#flush();
  }

  close(): void {
    this.#flush();
    this.#file.close();
  }

  #flush(): void {
    this.#file.write(Buffer.from(this.#batch));
    this.#batch = "";
  }
}

type JournalLine = Omit<JournalEntry, "to" | "body"> & { readonly message: WireMessage };

const entryOf = (text: string): JournalEntry => {
  const { message, ...rest }: JournalLine = JSON.parse(quoteLargeIntegers(text));
  return { ...rest, to: message.dest, body: message.body };
};

/** Visits the messages that were sent in a period; the others are not parsed. */
export const readJournal = async (
  folder: string,
  [from, to]: readonly [number, number],
  visit: (entry: JournalEntry) => void,
): Promise<void> => {
  const lines = new Lines(Infinity, (text) => {
    const sentAt = Number.parseFloat(text.slice('{"sentAt":'.length, 40));
    if (sentAt >= from && sentAt <= to) visit(entryOf(text));
  });
  for await (const chunk of createReadStream(join(folder, NAME))) lines.push(chunk as Buffer);
};
