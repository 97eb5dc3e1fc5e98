/**
 * The output of a protocol implementation for one input. The caller must fsync the records before
 * it sends the messages, so that no message reveals state that a crash could lose.
 */
export interface Output<Message extends Addressed, Record = never> {
  readonly records: readonly Record[];
  readonly messages: readonly Message[];
}

/** A message's receivers, as node numbers. Its other fields depend on the protocol. */
export interface Addressed {
  readonly to: readonly number[];
}

export const NOTHING: Output<never> = { records: [], messages: [] };

/** Builds an output that sends messages and writes no disk records. */
export const send = <Message extends Addressed>(
  ...messages: readonly Message[]
): Output<Message> => ({ records: [], messages });
