/**
 * A history variable that compares the commands which state machines execute. It remembers only
 * the latest indexes, in blocks, so that neither its size nor the cost of a step grows with a log.
 */
import { list, Schema as S } from "../../language/protocol.ts";
import { Index } from "./run-length-log.ts";

/** A search has one command. In a log, it is any text that identifies one, such as a digest. */
export const Command = S.Literal("command");
type Command = typeof Command.Type;

export const Executed = S.Struct({
  /** The index before the first command. */
  after: Index,
  /** The first command that was executed at each index: in full blocks, and then the latest. */
  blocks: list(list(Command, 0), 0),
  latest: list(Command, 9),
  /** What was executed first at an index at which a server has executed something else. */
  conflict: S.NullOr(S.Struct({ index: Index, first: Command })),
});
type Executed = typeof Executed.Type;

export const NONE_EXECUTED: Executed = { after: 0, blocks: [], latest: [], conflict: null };

const [BLOCK, BLOCKS_MAX] = [64, 1_024];

export const withExecution = (executed: Executed, index: number, command: Command): Executed => {
  const { after, blocks, latest } = executed;
  const [at, count] = [index - after - 1, blocks.length * BLOCK + latest.length];
  if (at < 0) return executed;
  if (at < count) {
    const first = (blocks[Math.floor(at / BLOCK)] ?? latest)[at % BLOCK]!;
    return first === command ? executed : { ...executed, conflict: { index, first } };
  }
  // A server may start from a snapshot of commands that no recorded step has executed.
  if (at > count) return { ...executed, after: index - 1, blocks: [], latest: [command] };
  if (latest.length < BLOCK) return { ...executed, latest: [...latest, command] };
  const dropped = blocks.length < BLOCKS_MAX ? 0 : 1;
  const kept = [...blocks.slice(dropped), latest];
  return { ...executed, after: after + dropped * BLOCK, blocks: kept, latest: [command] };
};
