/** What a method of a protocol's class returns: the part of an `Output` that most inputs need. */
import type { Addressed } from "./core.ts";

export interface Step<Message extends Addressed, Record = never> {
  readonly records: readonly Record[];
  readonly messages: readonly Message[];
}

export const NOTHING: Step<never> = { records: [], messages: [] };

/** Builds a step that sends messages and writes no disk records. */
export const send = <Message extends Addressed>(
  ...messages: readonly Message[]
): Step<Message> => ({ records: [], messages });
