/**
 * Finds the messages that a rule declines with `null`, and accepts after its node has changed. Such
 * a message waits in the network, so the model has a buffer that the real code may lack.
 */
import type { Search } from "../../../engine/search/search.ts";
import { successors } from "../../../engine/states/successors.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import type { RuleReport, Unexercised } from "../../../results/report.ts";
import { messageEvent, NONE } from "../../../semantics/network/events.ts";
import { isUserRule } from "./activity.ts";

/** Declined messages are sought in only this many states, from the start of the search. */
const MAX_STATES = 20_000;
/** Successors are computed for at most this many combinations of a node's state and its inbox. */
const MAX_FOLLOWED = 500;

/**
 * Lists a message only if it is declined before some reachable step, and accepted after that step.
 * @param search a complete search that has skipped no step.
 */
export const waitingMessages = (
  search: Search,
  rules: readonly RuleReport[],
): readonly Unexercised[] => {
  const { instance } = search.tables;
  if (instance.inRounds) return [];

  const guarded = rules.filter(({ fired, declined }) => fired && declined > 0);
  const unsettled = new Set(guarded.map(({ rule }) => rule));
  const waiting: Unexercised[] = [];
  for (const { index, role, receives } of instance.nodes) {
    // On the other networks, the scenario itself asks for redelivery, discarding or a queue.
    const candidates = receives
      .filter(({ network }) => network === "bag" || network === "latest")
      .filter(({ name, tag }) => unsettled.has(name) && isUserRule(instance, role, tag));
    const tags = waitingTagsAt(search, index, new Set(candidates.map(({ tag }) => tag)));

    for (const { name, tag } of candidates)
      if (tags.has(tag) && unsettled.delete(name))
        waiting.push({ kind: "waiting-message", name: tag, of: role });
  }
  return waiting;
};

const waitingTagsAt = (
  { tables, found }: Search,
  node: number,
  candidates: ReadonlySet<string>,
): ReadonlySet<string> => {
  const { steps, envelopes } = tables;
  const cells = tables.cells[node]!;
  const tags = new Set<string>();
  const followed = new Set<number>();

  for (let row = 0; row < Math.min(found.size, MAX_STATES); row++) {
    if (tags.size === candidates.size || followed.size === MAX_FOLLOWED) break;
    const columns = found.columns(row);
    const cell = columns[node]!;
    if (followed.has(cell) || found.isOutside(row) || !cells.isUp(cell) || !cells.isLoyal(cell))
      continue;

    const declined = [...cells.messagesOf(cell)].filter(
      (envelope) =>
        envelopes.tag(envelope) < tables.instance.nodes[node]!.receives.length &&
        candidates.has(envelopes.type(envelope).tag) &&
        steps.cachedStep(node, cells.local(cell), messageEvent(envelope)) === NONE,
    );
    if (declined.length === 0) continue;

    followed.add(cell);
    for (const next of successors(tables, columns))
      for (const envelope of declined)
        if (takesEffect(tables, node, next.columns[node]!, envelope))
          tags.add(envelopes.type(envelope).tag);
  }
  return tags;
};

/** Whether a message is in a node's inbox, and its delivery would do more than discard it. */
const takesEffect = (tables: Tables, node: number, cell: number, envelope: number): boolean => {
  const { steps } = tables;
  const cells = tables.cells[node]!;
  if (!cells.isUp(cell) || !cells.messagesOf(cell).includes(envelope)) return false;

  return steps
    .siblings(steps.cachedStep(node, cells.local(cell), messageEvent(envelope)))
    .some((step) => steps.after(step) !== steps.before(step) || steps.sends(step).length > 0);
};
