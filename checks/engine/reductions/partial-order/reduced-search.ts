/**
 * The search with partial-order reduction. It infers optimistically which messages are dead or
 * confluent, verifies those claims as it learns more, and starts again if one is refuted. A search
 * that ends with all claims verified has the results of the full one.
 */
import type { Platform } from "../../../base/host/host.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { Action } from "../../../semantics/actions.ts";
import type { Observer } from "../../memos/observer.ts";
import { CheckingSearch } from "../../search/checking-search.ts";
import type { SearchLimits } from "../../search/limits.ts";
import { successors, type Path } from "../../states/path.ts";
import type { Tables } from "../../states/tables.ts";
import { applicabilityOf, type Applicability } from "./applicability.ts";
import { Claims } from "./claims.ts";
import { CommutingDeliveries } from "./commuting-deliveries.ts";
import { deadMessagesIn } from "./dead-messages.ts";
import { playActions } from "./plain-path.ts";
import { Probe } from "./probe.ts";
import { Divergent, UrgentSteps, type UrgentSources } from "./urgent-steps.ts";

/** Claims are verified at this many states, whenever their number has doubled, and at the end. */
const FIRST_VERIFIED = 2 ** 8;

/** Thrown to abandon a search that relied on a refuted claim. */
class Refuted extends Error {}

/** What all attempts at a search share. */
interface Inferred extends UrgentSources {
  readonly applicability: Applicability;
  readonly probe: Probe;
}

/**
 * Searches with the reductions that `applicabilityOf` allows.
 * @param run runs one attempt at the search.
 * @throws NotReducible if an observation turns out to depend on `inboxEmpty`.
 */
export const searchReduced = async (
  tables: Tables,
  properties: readonly CheckedProperty[],
  { limits, host }: { readonly limits: SearchLimits; readonly host: Platform },
  run: (search: CheckingSearch) => Promise<void>,
): Promise<ReducedSearch> => {
  let inferred = inferredFor(tables, properties, applicabilityOf(tables.instance, properties));
  const since = host.now();
  // Each attempt but the last withdraws a claim for good, and `Claims` bounds their total cost.
  for (;;) {
    const search = new ReducedSearch(inferred, properties, limits, host, host.now() - since);
    try {
      await run(search);
      if (search.stopped === null || search.monitor.hasSeenEnough) verify(inferred, search.states);
      assertInboxUnread(inferred);
      return search;
    } catch (error) {
      if (error instanceof Divergent)
        inferred = inferredFor(tables, properties, convergent(inferred.applicability));
      else if (!(error instanceof Refuted)) throw error;
    }
  }
};

/** Gives up commuting deliveries, the usual cause of divergence. @throws NotReducible if it was not. */
const convergent = ({ messages, fallbacks }: Applicability): Applicability => {
  const reason = "messages keep causing each other";
  if (messages.commutingDeliveries.size === 0) throw new NotReducible("reduce", reason);
  return {
    messages: { ...messages, commutingDeliveries: new Set() },
    fallbacks: [...fallbacks, { reduction: "commutingDeliveries", property: null, reason }],
  };
};

const inferredFor = (
  tables: Tables,
  properties: readonly CheckedProperty[],
  applicability: Applicability,
): Inferred => {
  const { deadMessages, commutingDeliveries, eagerSends: eager } = applicability.messages;
  const { within } = tables.instance.scenario;
  const observers = [
    ...properties.map(({ definition }) => definition),
    ...(within ? [within] : []),
  ];
  const probe = new Probe(tables, observers);
  const dead = new Claims(tables, deadMessagesIn(tables, probe), deadMessages);
  const confluent = new Claims(tables, new CommutingDeliveries(tables, probe), commutingDeliveries);
  return { tables, applicability, probe, dead, confluent, eager };
};

/** @throws Refuted or NotReducible unless the search so far is sound. */
const verify = (inferred: Inferred, states: number): void => {
  const verified = [inferred.dead, inferred.confluent].map((claims) => claims.verify(states));
  assertInboxUnread(inferred);
  if (verified.includes(false)) throw new Refuted();
};

const assertInboxUnread = ({ tables, probe }: Inferred): void => {
  if (tables.observed.dependsOnInbox || probe.tables.observed.dependsOnInbox)
    throw new NotReducible("reduce", "an observation reads inboxEmpty");
};

const verifierOf = (inferred: Inferred): Observer => {
  let next = FIRST_VERIFIED;
  return {
    found: ({ size }) => {
      if (size < next) return;
      next = 2 * size;
      verify(inferred, size);
    },
  };
};

export class ReducedSearch extends CheckingSearch {
  readonly applicability: Applicability;
  readonly #urgent: UrgentSteps;
  readonly #earlier: number;

  /** @param earlier the seconds that abandoned attempts have taken. */
  constructor(
    inferred: Inferred,
    properties: readonly CheckedProperty[],
    limits: SearchLimits,
    host: Platform,
    earlier: number,
  ) {
    const { tables, dead, confluent } = inferred;
    const urgent = new UrgentSteps(inferred);
    for (const each of [dead, confluent, tables.steps.coverage]) each.clear();
    const rest = { ...limits, timeout: limits.timeout - earlier };
    super(tables.instance, properties, rest, host, [verifierOf(inferred)], { ...tables, urgent });
    this.applicability = inferred.applicability;
    this.#urgent = urgent;
    this.#earlier = earlier;
  }

  override get seconds(): number {
    return this.#earlier + super.seconds;
  }

  /** Returns a path of the unreduced model, with the urgent steps; dead messages stay in flight. */
  override pathTo(row: number): Path {
    const { found, tables } = this;
    const [initial = row, ...rest] = found.rowsTo(row);
    const start = found.starts[initial]!;
    const actions: Action[] = [];
    let here = start.columns;
    for (const next of rest) {
      const step = this.#stepTo(here, next);
      actions.push(...step.actions);
      here = step.columns;
    }
    return playActions(tables, start, initial, actions);
  }

  /** Finds a transition that leads, with its urgent steps, to the orbit of a stored state. */
  #stepTo(from: readonly number[], row: number) {
    for (const { action, columns } of successors(this.tables, from)) {
      const [actions, settled] = [[action], Int32Array.from(columns)];
      this.#urgent.onAction = (urgent) => actions.push(urgent);
      this.#urgent.settle(settled, Int32Array.from(from), Infinity);
      this.#urgent.onAction = null;
      if (this.found.rowOf([...settled]) === row) return { actions, columns: [...settled] };
    }
    // Under symmetry, claims that were left unverified at a limit may differ within an orbit.
    throw new NotReducible("reduce", "a path of the reduced search could not be reconstructed");
  }
}
