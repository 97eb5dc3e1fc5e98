/**
 * Keeps playground links from earlier releases working, for models with a shared store. The names
 * of moves have changed in three ways:
 * - A store fault was a separate move, such as `request LoseReply`. Its name is now appended to the
 *   name of the delivery that it affects.
 * - A client's restart count was a field of its messages, such as `incarnation: 1`. It is now the
 *   suffix `, after restart 1`.
 * - The duplicate of a call had the name of the original. It now has the suffix `, surplus`.
 *
 * `migrateTrace` does the same for stored traces.
 */
import type { Instance } from "../../model/instance.ts";
import { type StoreFault, storeFaultName } from "../../results/store-faults.ts";
import {
  announcedBy,
  declaresIncarnation,
  faultOfOperation,
} from "../../semantics/traces/store-migration.ts";
import { isStore } from "../../model/faults/store.ts";
import { assignCopies } from "../../semantics/traces/surplus-migration.ts";

const ANNOUNCEMENT =
  /^request (?:LoseReply \{effect: (\w+)\}|StaleRead \{behind: (\d+)\}|EndFaults) at store$/;
const OPERATION = /^deliver (\S+) .* to store(?:,|$)/;
/**
 * Matches the old field `incarnation` at the end of a message in a move's name, with the sender (if
 * given) and the receiver: `, incarnation: 1} from client1 to store`.
 */
const INCARNATION = /, incarnation: (\d+)\}( from \S+)?( to [^\s,;:]+)/g;
const ROUTE = /(?<route> from (?<from>\S+) to (?<to>[^\s,;:]+))(?:, after restart \d+)?/;
const TAG = /(?:deliver|discard|drop|duplicate|send) (\S+) /;

/**
 * Translates the move names of earlier releases to current names. Current names are unchanged.
 * @param canHappen returns whether a sequence of moves can be played from the start.
 */
export const migrateMoves = (
  instance: Instance,
  given: readonly string[],
  canHappen: (moves: readonly string[]) => boolean,
): readonly string[] => {
  const isStoreAt = (move: string, end: "from" | "to"): boolean =>
    isStore(instance.model, ROUTE.exec(move)?.groups?.[end] ?? "");
  const isOfStore = (move: string): boolean => isStoreAt(move, "from") || isStoreAt(move, "to");
  const kinds = {
    onSurplus: (move: string) =>
      isOfStore(move) ? move.replace(ROUTE, "$<route>, surplus") : null,
    isReply: (move: string) => move.startsWith("deliver ") && !isStoreAt(move, "to"),
  };
  const withCopies = (moves: readonly string[]): readonly string[] =>
    moves.some((move) => move.startsWith("duplicate ") && isOfStore(move))
      ? assignCopies(moves, kinds, canHappen)
      : moves;
  return withCopies(migrateAnnouncements(instance, given, (moves) => canHappen(withCopies(moves))));
};

const migrateAnnouncements = (
  instance: Instance,
  given: readonly string[],
  canHappen: (moves: readonly string[]) => boolean,
): readonly string[] => {
  if (instance.model.vocabulary.store === undefined) return given;
  const moves: string[] = [];
  let announced: StoreFault | null = null;

  for (const name of given) {
    const [announcement, effect, behind] = ANNOUNCEMENT.exec(name) ?? [];
    if (announcement !== undefined) {
      announced = announcedBy({ ...(effect && { effect }), ...(behind && { behind: +behind }) });
      continue;
    }

    const move = name
      .split("; ")
      .map((part) => renameIncarnation(instance, part))
      .join("; ");
    const fault = faultOfOperation(instance, announced, OPERATION.exec(move)?.[1] ?? "");
    const faulty = fault && `${move}, ${storeFaultName(fault)}`;
    const isInjected = faulty !== null && canHappen([...moves, faulty]);
    if (isInjected) announced = null;
    moves.push(isInjected ? faulty : move);
  }
  return moves;
};

const renameIncarnation = ({ model }: Instance, part: string): string =>
  declaresIncarnation(model, TAG.exec(part)?.[1] ?? "")
    ? part
    : part.replace(INCARNATION, (whole, count: string, from: string | undefined, to: string) => {
        if (from !== " from store" && to !== " to store") return whole;
        return from === undefined ? `}${to}` : `}${from}${to}, after restart ${count}`;
      });
