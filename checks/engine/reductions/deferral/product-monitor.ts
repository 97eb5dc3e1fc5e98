/**
 * Evaluates properties on the products of stored states. A liveness property holds if all runs end,
 * which `termination.ts` verifies, and its goal holds wherever a fair run may end.
 */
import { chunks, groupedBy } from "../../../base/collections.ts";
import { type CheckedProperty, propertyScope } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { Action } from "../../../semantics/actions.ts";
import { PropertyMonitor } from "../../evaluation/property-monitor.ts";
import { MAX_PREDICATES } from "../../evaluation/view.ts";
import { LimitBlockedActions } from "../../liveness/limit-blocked.ts";
import { isDeadlock } from "../../states/quiescence.ts";
import type { Tables } from "../../states/tables.ts";
import { FAULT, GATED, UNFAIR } from "../../store/entries.ts";
import type { Store } from "../../store/store.ts";
import type { LocalSteps, OwnMove, Position } from "./local-steps.ts";
import { chargeVisit, ObservedProducts, type Visits } from "./products.ts";
import { PropertyGroup } from "./property-group.ts";
import { endless } from "./termination.ts";

export class ProductMonitor extends PropertyMonitor {
  readonly visits: Visits = { all: 0, fresh: 0 };
  /** For each liveness property whose premise has not been met yet, a witness of that premise. */
  readonly untriggered: Set<CheckedProperty>;
  /** The first liveness property. */
  readonly liveness: CheckedProperty | undefined;
  readonly #tables: Tables;
  readonly #local: LocalSteps;
  readonly #groups: readonly PropertyGroup[];
  /** The flags of the actions that a run may end without; null if no property is about its end. */
  readonly #optional: number | null;
  readonly #blocked: LimitBlockedActions;
  /** Null after a verdict, since it may leave less to distinguish. */
  #products: Record<"states" | "steps", ObservedProducts | null> | null = null;
  #row = 0;
  #roots: readonly Position[] = [];
  /** The choices that the search for ends has completed or abandoned in this state. */
  #tried = 0;
  /** The members of the latest verdict, in the order in which their nodes spend budgets. */
  #settling: readonly Position[] = [];

  constructor(tables: Tables, properties: readonly CheckedProperty[], local: LocalSteps) {
    super(tables, []);
    const scopes = new Set(properties.map(propertyScope));
    const ofSteps = properties.filter((one) => propertyScope(one) === "step");
    this.untriggered = new Set(properties.flatMap(premiseOf));
    const ofStates = [...properties.filter((one) => !ofSteps.includes(one)), ...this.untriggered];
    this.liveness = properties.find((one) => propertyScope(one) === "run");
    this.#tables = tables;
    this.#local = local;
    this.#groups = [ofStates, ofSteps]
      .flatMap((some) => [...groupedBy(some, ({ definition }) => definition.observation).values()])
      .flatMap((sharing) => chunks(sharing, MAX_PREDICATES))
      .map((some) => new PropertyGroup(tables, some));
    const hasEnds = scopes.has("final") || scopes.has("deadlock");
    this.#optional = scopes.has("run") ? FAULT | UNFAIR : hasEnds ? FAULT : null;
    this.#blocked = new LimitBlockedActions(tables, true);
  }

  override started(store: Store): void {
    for (const group of this.#groups)
      for (const [bit, property] of group.properties.entries()) {
        const row = this.violatingStart(property, store);
        if (row < 0) continue;
        group.open.step &= ~(1 << bit);
        this.settled.set(property, { row, after: null });
      }
  }

  /** @throws NotReducible if a liveness property may be violated. */
  check(roots: readonly Position[], row: number): void {
    const local = this.#local;
    this.#row = row;
    this.#roots = roots;
    const { states, steps } = (this.#products ??= {
      states: this.#productsOf(({ state, run }) => state | run),
      steps: this.#productsOf(({ step }) => step),
    });
    states?.eachState(roots);
    steps?.eachStep(roots);
    this.#tried = 0;
    if (this.#seeksEnds) this.#findEnds([], roots[0]!.environment);
    if (this.liveness !== undefined && !roots.every((root) => local.endsLocally(root)))
      throw endless(this.liveness);
  }

  /** The local steps to the state, or the step, with which the last `check` has settled a property. */
  stepsToVerdict(): readonly Action[] {
    let { environment } = this.#roots[0]!;
    return this.#settling.flatMap((member) => {
      const root = this.#local.within(this.#roots[member.node]!, environment);
      environment = member.environment;
      return this.#local.stepsTo(root, member);
    });
  }

  get #seeksEnds(): boolean {
    return this.#groups.some(({ open }) => (open.final | open.deadlock | open.run) !== 0);
  }

  /** Enumerates what the groups see that have an open property of some scopes; null if none has. */
  #productsOf(openIn: (open: PropertyGroup["open"]) => number): ObservedProducts | null {
    const groups = this.#groups.filter(({ open }) => openIn(open) !== 0);
    const projections = groups.flatMap(({ observed }) => observed.projections);
    if (groups.length === 0) return null;
    const visit = (members: readonly Position[], move: OwnMove | null): boolean => {
      for (const group of groups) {
        const { state, step } = group.open;
        const differing = ~(group.holding(members, move) ^ group.witnesses);
        this.#settle(group, differing & (state | step), members, move);
      }
      return groups.some(({ open }) => openIn(open) !== 0);
    };
    return new ObservedProducts(this.#local, this.#roots.length, projections, this.visits, visit);
  }

  /** Extends a choice of positions in all ways in which the other nodes may come to rest. */
  #findEnds(members: Position[], environment: number): void {
    const root = this.#roots[members.length];
    if (root === undefined) return this.#checkEnd(members, environment);
    // An action with a gate may be disabled by what later nodes spend.
    const mustMove = ({ from, to, flags }: OwnMove): boolean =>
      to !== from && (flags & (this.#optional! | GATED)) === 0;
    const tried = this.#tried;
    for (const member of this.#local.closureOf(this.#local.within(root, environment))) {
      if (this.#local.movesOf(member).some(mustMove)) continue;
      members.push(member);
      this.#findEnds(members, member.environment);
      members.pop();
      if (!this.#seeksEnds) return;
    }
    if (this.#tried === tried) chargeVisit(++this.#tried);
  }

  #checkEnd(members: readonly Position[], environment: number): void {
    chargeVisit(++this.#tried);
    const columns = [...members.map(({ cell }) => cell), environment, members[0]!.history];
    const hasEffect = (move: OwnMove): boolean =>
      move.to !== move.from || this.#local.send(move, columns, Int32Array.from(columns));
    let isQuiescent = true;
    for (const member of members)
      for (const move of this.#local.movesOf(this.#local.within(member, environment))) {
        if ((move.flags & FAULT) !== 0 || !hasEffect(move)) continue;
        if ((move.flags & this.#optional!) === 0) return;
        isQuiescent = false;
      }
    this.sawQuiescence ||= isQuiescent;
    for (const group of this.#groups) {
      const { final, deadlock, run } = group.open;
      if ((run | (isQuiescent ? final | deadlock : 0)) === 0) continue;
      const failing = ~group.holding(members, null);
      for (const property of group.among(run)) {
        // A limit that ends a run leaves open whether the goal would last.
        const isCut =
          property.definition.kind === "eventuallyAlways" &&
          this.#blocked.actions(columns).length > 0;
        if (isCut || group.among(failing).includes(property))
          throw new NotReducible("reduce", `a run may end without the goal of ${property.name}`);
      }
      if (!isQuiescent) continue;
      const isStuck = (failing & deadlock) !== 0 && isDeadlock(this.#tables, columns);
      this.#settle(group, failing & (isStuck ? final | deadlock : final), members, null);
    }
  }

  #settle(
    group: PropertyGroup,
    bits: number,
    members: readonly Position[],
    move: OwnMove | null,
  ): void {
    if (bits === 0) return;
    this.#products = null;
    const others = members.filter(({ node }) => node !== move?.from.node);
    this.#settling = move === null ? others : [...others, move.from];
    // `after` only marks the violation of a step, which `ReducedSearch` finds again.
    for (const property of group.among(bits)) {
      group.open[propertyScope(property)] &= ~bits;
      if (this.untriggered.delete(property)) continue;
      this.settled.set(property, { row: this.#row, after: move === null ? null : [] });
    }
  }
}

/** The premise of `leadsTo` counts only where its goal is false: otherwise it holds trivially. */
const premiseOf = (property: CheckedProperty): readonly CheckedProperty[] => {
  const { definition } = property;
  if (!("due" in definition)) return [];
  const holds = (...seen: readonly object[]): boolean =>
    definition.due(...seen) && (definition.kind !== "leadsTo" || !definition.holds(...seen));
  return [
    { ...property, definition: { kind: "sometimes", observation: definition.observation, holds } },
  ];
};
