/**
 * Determines which messages of traitors on a path are lies; the main search treats all as lies. The
 * path is rerun alongside a shadow of each traitor (a loyal node in its place), scheduled to send
 * as many of those messages as possible.
 */
import { distinctBy, getOrCreate } from "../../base/collections.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { isSameAction, type Action } from "../../semantics/actions.ts";
import { movesIn, type CostedMove } from "./moves.ts";
import { extendEnginePath, pathFrom, type Path } from "./path.ts";
import { distinctStarts } from "./starts.ts";
import { countingTables, type Tables } from "./tables.ts";

/**
 * To find out whether a traitor's message is a lie, the traitor is simulated as a loyal node, to
 * see if it could send the message. This is the most states explored for one message. The
 * scenario's limits do not apply to the simulated node, so it may have infinitely many states.
 */
const MAX_BEFORE_MESSAGE = 500;
/**
 * Limits the search that reruns a trace with each traitor also simulated as a loyal node, to find
 * out which messages are lies. After each action of the trace, at most this many candidate reruns
 * are kept. Before each action, about this many states are explored, or `MAX_BEFORE_MESSAGE` if the
 * action delivers a traitor's message.
 */
const MAX_BEFORE_OTHERS = 50;

/**
 * A partial rerun of a trace, and the state that it has reached. The rerun has extra steps in which
 * traitors follow the protocol, to show which of their messages are not lies.
 */
interface Prefix {
  readonly path: Path;
  readonly columns: readonly number[];
}

/**
 * Finds out which of the traitors' messages on a path are lies. It reruns the path while simulating
 * each traitor as a loyal node too: a message that this node also sends is no lie. A lie may be
 * replaced by a truthful message with the same effect. Returns the rerun with the fewest lies
 * found, or null if no rerun succeeds.
 */
export const withShadows = (tables: Tables, path: Path): Path | null =>
  new ShadowScheduler(countingTables(tables), path.traitors).interleave(path);

/** Returns an equivalent path with fewer lies if one is found; otherwise the path itself. */
export const withFewestLies = (tables: Tables, path: Path): Path => {
  if (liesIn(path) === 0) return path;
  const shadowed = withShadows(tables, path);
  return shadowed !== null && liesIn(shadowed) < liesIn(path) ? shadowed : path;
};

export const liesIn = ({ actions }: Path): number =>
  actions.filter(({ said }) => said === "lie").length;

/** Removes the steps of shadows (traitors' loyal copies), which serve only to identify lies. */
export const withoutShadows = ({ envelopes }: Tables, path: Path): Path => {
  const isFromTraitor = ({ kind, subject }: Action): boolean =>
    (kind === "deliver" || kind === "discard") && path.traitors.includes(envelopes.sender(subject));
  const actions = path.actions
    .filter(({ node }) => !path.traitors.includes(node))
    // A discarded lie is no shadow's message, and may be the step that makes a cycle fair.
    .filter(
      (action) => action.kind !== "discard" || action.said === "lie" || !isFromTraitor(action),
    )
    .map((action) => (isFromTraitor(action) ? { said: "truth" as const, ...action } : action));
  return { ...path, actions };
};

class ShadowScheduler {
  readonly #tables: Tables;
  readonly #traitors: readonly number[];
  /** Memo of transitions by state, since most states are expanded more than once. */
  readonly #moves = new Map<string, readonly CostedMove[]>();

  constructor(counting: Tables, traitors: readonly number[]) {
    this.#tables = counting;
    this.#traitors = traitors;
  }

  /**
   * Reruns a path, and inserts extra steps in which the traitors follow the protocol. A traitor's
   * message is no lie if such a step sends it, so the aim is to cover as many messages as possible.
   * Uses beam search, and returns null if no candidate reaches the end of the path.
   */
  interleave(path: Path): Path | null {
    let beam = this.#matchingStarts(path);
    for (const action of withoutShadows(this.#tables, path).actions) {
      const limit = action.said === undefined ? MAX_BEFORE_OTHERS : MAX_BEFORE_MESSAGE;
      const closure = this.#extendByShadowSteps(beam, limit);

      // `closure` has the candidate reruns (`beam`), and their extensions by steps in which
      // traitors follow the protocol. If there are too many, keep an extension only if it makes the
      // next action a truthful delivery. The steps of the other extensions can still be taken
      // later.
      const isKept = (prefix: Prefix, { said }: Action): boolean =>
        closure.length < limit || said === "truth" || beam.includes(prefix);
      const next = closure.flatMap((prefix) =>
        this.#matchingMoves(prefix, action)
          .filter((move) => isKept(prefix, move.action))
          .map((move) => extendPrefix(prefix, move)),
      );
      beam = cheapestPerState(next).slice(0, MAX_BEFORE_OTHERS);
    }
    return beam[0]?.path ?? null;
  }

  /**
   * Returns the initial candidates for a rerun of `path`: one path without actions for each
   * suitable initial state. The set of traitors and the loyal nodes' states must be as in `path`,
   * but the traitors may start in any of their initial states.
   */
  #matchingStarts(path: Path): readonly Prefix[] {
    const keyOf = ({ traitors, outcomes }: Pick<Path, "traitors" | "outcomes">): string =>
      JSON.stringify([traitors, toJson(outcomes.filter((_, node) => !traitors.includes(node)))]);
    const key = keyOf(path);
    return distinctStarts(this.#tables).flatMap((start, initial) =>
      keyOf(start) === key ? [{ path: pathFrom(start, initial, []), columns: start.columns }] : [],
    );
  }

  /**
   * Returns the paths of `beam`, followed by their extensions by steps in which a traitor follows
   * the protocol as if it were loyal. Extends breadth-first, and stops at about `limit` paths.
   */
  #extendByShadowSteps(beam: readonly Prefix[], limit: number): readonly Prefix[] {
    const closure = [...beam];
    const keyOf = ({ path, columns }: Prefix): string => `${liesIn(path)} ${columns.join()}`;
    const seen = new Set(beam.map(keyOf));

    for (const prefix of closure) {
      if (closure.length >= limit) break;
      for (const move of this.#movesAfter(prefix)) {
        if (move.events > 0 || move.action.said === "lie") continue;
        const next = extendPrefix(prefix, move);
        if (!seen.has(keyOf(next))) closure.push(next);
        seen.add(keyOf(next));
      }
    }
    return closure;
  }

  /**
   * Returns the ways to take `action` at the end of `prefix`. The first is the action itself. If it
   * delivers a traitor's lie, the others deliver a truthful message that has the same effect on the
   * receiver.
   */
  #matchingMoves(prefix: Prefix, action: Action): readonly CostedMove[] {
    const moves = this.#movesAfter(prefix);
    const exact = moves.find((move) => isSameAction(move.action, action));
    if (exact?.action.said !== "lie") return exact === undefined ? [] : [exact];

    const { node } = action;
    const cells = this.#tables.cells[node]!;
    // Returns a key to test whether a lie and a truthful message have the same effect on their
    // receiver. The key has the receiver's new local state and its messages to itself. The rest of
    // the inbox would always differ: delivery removes the truthful message from it, whereas a lie
    // is forged on the spot.
    const effectOn = (cell: number): string => {
      const inbox = cells.messagesOf(cell);
      const { sender } = this.#tables.envelopes;
      return `${cells.local(cell)} ${inbox.filter((envelope) => sender(envelope) === node).join()}`;
    };
    const hasSameEffect = ({ columns }: CostedMove): boolean =>
      effectOn(columns[node]!) === effectOn(exact.columns[node]!) &&
      columns.every((column, at) => at === node || column === exact.columns[at]);
    const truths = moves.filter(
      (move) => move.action.node === node && move.action.said === "truth",
    );
    return [exact, ...truths.filter(hasSameEffect)];
  }

  #movesAfter({ columns }: Prefix): readonly CostedMove[] {
    return getOrCreate(this.#moves, columns.join(), () => {
      // Here traitors also run the model's rules, to show what they would send if loyal. They can
      // reach states that no real node does. So a rule that throws does not make the model invalid;
      // the state just gets no successors.
      const moves = attempt(() => movesIn(this.#tables, columns));
      return moves instanceof InvalidModel
        ? []
        : moves.map((move) => this.#markIfTruthful(move, columns));
    });
  }

  /**
   * Marks the delivery of a traitor's message as truthful if the traitor, simulated as a loyal
   * node, has sent that message too. This corrects the `countsVotes` reduction, which labels every
   * vote of a traitor as a lie.
   */
  #markIfTruthful(move: CostedMove, before: readonly number[]): CostedMove {
    const { kind, node, subject, said } = move.action;
    const { envelopes, cells, voteGroups } = this.#tables;
    if (kind !== "deliver" || !this.#traitors.includes(envelopes.sender(subject))) return move;

    const inbox = cells[node]!.messagesOf(before[node]!);
    const isSent = said === undefined || (inbox.includes(subject) && voteGroups.isCast(subject));
    return isSent ? { ...move, action: { ...move.action, said: "truth" } } : move;
  }
}

const extendPrefix = ({ path }: Prefix, move: CostedMove): Prefix => ({
  path: extendEnginePath(path, [move]),
  columns: move.columns,
});

/**
 * Of the paths that end in the same state, keeps the one with the fewest lies of traitors, and
 * among those the shortest. The result is sorted by the same criteria.
 */
const cheapestPerState = (prefixes: readonly Prefix[]): readonly Prefix[] => {
  const sorted = prefixes.toSorted(
    ({ path: a }, { path: b }) => liesIn(a) - liesIn(b) || a.actions.length - b.actions.length,
  );
  return distinctBy(sorted, ({ columns }) => columns.join());
};
