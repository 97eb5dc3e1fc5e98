/** Adds the faults that can occur at a running node to its memoised list of transitions. */
import type { Node } from "../../model/instance.ts";
import { deliverable } from "../../semantics/network/inbox.ts";
import { InvalidModel } from "../../base/errors.ts";
import { actionOf } from "../../semantics/actions.ts";
import { noReasonOf } from "./detection.ts";
import type { ListWriter } from "./list-writer.ts";
import { stepFor, attempt, sending, writeOffer } from "./offers.ts";
import { inputEvent, NONE } from "../../semantics/network/events.ts";
import type { ListSources, Offer } from "./list-sources.ts";

/**
 * The maximum number of sends in a step that may crash half-way, since all subsets are explored.
 */
const MAX_SENDS = 12;

/** Writes the transitions for all faults at a node, in their fixed order. */
export const writeFaults = (
  sources: ListSources,
  writer: ListWriter,
  node: Node,
  cell: number,
  offers: readonly Offer[],
): void => {
  const at = { sources, writer, node, cell };
  writeMessageFaults(at);
  writeSuspicions(at);
  writeCrashes(at);
  writeMidSteps(at, offers);
};

/** Writes a mid-step crash variant of each action that the node can take. */
export const writeMidSteps = (at: At, offers: readonly Offer[]): void => {
  if (at.node.faults.crashMidStep < 0) return;
  for (const offer of offers) if (offer.step !== NONE) writeMidStep(at, offer);
};

interface At {
  readonly sources: ListSources;
  readonly writer: ListWriter;
  readonly node: Node;
  readonly cell: number;
}

const NOTHING: readonly number[] = [];

const writeMessageFaults = ({ sources, writer, node, cell }: At): void => {
  if (node.receives.every(({ drop, duplicate }) => drop < 0 && duplicate < 0)) return;
  const { envelopes, environment, coalitions } = sources;
  const cells = sources.cells[node.index]!;
  const traitors = coalitions[cells.coalition(cell)]!;
  const [inbox, local] = [cells.inbox(cell), cells.local(cell)];
  const list = cells.envelopesIn(inbox).slice();
  const changes = { drop: cells.inboxWithout, duplicate: cells.inboxTwice };
  for (const kind of ["drop", "duplicate"] as const)
    for (const place of deliverable(list, envelopes)) {
      const envelope = list[place]!;
      if (traitors.has(envelopes.sender(envelope))) continue;
      const pool = node.receives[envelopes.tag(envelope)]![kind];
      if (pool < 0) continue;
      writer.write({
        action: actionOf(kind, envelope),
        next: cells.next(cell, local, changes[kind](inbox, place)),
        step: NONE,
        gate: environment.gate({ spends: [pool] }),
        sends: NOTHING,
      });
    }
};

/** False suspicions: a failure detector's timer expires though its peer is reachable. */
const writeSuspicions = ({ sources, writer, node, cell }: At): void => {
  const inbox = sources.cells[node.index]!.inbox(cell);
  for (const [number, { detects, budget }] of node.inputs.entries()) {
    if (detects === null || detects.suspect < 0) continue;
    const spends = [detects.suspect, ...(budget < 0 ? [] : [budget])];
    const reason = noReasonOf(sources, node, cell, detects);
    if (reason === null) continue;
    const gate = { spends, ...reason };
    const result = stepFor(sources, node, cell, inputEvent(number), gate);
    if (result.step === NONE && !result.error) continue;
    const offer = { ...result, action: actionOf("suspect", number), inbox, gate };
    writeOffer(sources, writer, node, cell, offer);
  }
};

const writeCrashes = ({ sources, writer, node, cell }: At): void => {
  const { environment, steps } = sources;
  const cells = sources.cells[node.index]!;
  const local = cells.local(cell);
  const { crash, powerLoss } = node.faults;
  const write = (
    kind: "crash" | "power-loss",
    pool: number,
    left: number,
    error?: InvalidModel,
  ): void =>
    writer.write({
      action: actionOf(kind, 0),
      next: cells.next(cell, left, cells.inboxWhenDown(cells.inbox(cell)), false),
      step: NONE,
      gate: environment.gate({ spends: [pool], goesDown: node.index }, error),
      sends: NOTHING,
    });
  if (crash >= 0) write("crash", crash, local);
  if (powerLoss < 0) return;
  const left = attempt(() => steps.afterLoss(node, local));
  if (left instanceof InvalidModel) write("power-loss", powerLoss, local, left);
  else write("power-loss", powerLoss, left);
};

/** Writes one mid-step crash for each subset of the step's sends, in binary counting order. */
const writeMidStep = ({ sources, writer, node, cell }: At, offer: Offer): void => {
  const { steps, midSteps } = sources;
  const cells = sources.cells[node.index]!;
  const sends = steps.sends(offer.step);
  if (sends.length > MAX_SENDS)
    throw new InvalidModel(
      `one step sends ${sends.length} messages: a mid-step crash may send any subset of them, ` +
        `so at most ${MAX_SENDS} are supported`,
      { rule: steps.handler(node, steps.event(offer.step)).name },
    );
  const spends = [node.faults.crashMidStep, ...(offer.gate?.spends ?? [])];
  const gate = { ...offer.gate, spends, goesDown: node.index };
  const inbox = cells.inboxWhenDown(offer.inbox);
  const next = cells.next(cell, offer.local ?? steps.after(offer.step), inbox, false);
  for (let leaving = 0; leaving < 2 ** sends.length; leaving++) {
    const left = sends.filter((_, at) => (leaving & (1 << at)) !== 0);
    writer.write({
      action: midSteps.intern(offer.action, leaving),
      next,
      step: offer.step,
      ...sending(sources, node, cell, left, gate),
    });
  }
};
