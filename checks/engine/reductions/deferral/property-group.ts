/** Properties with one observation, evaluated on positions. Bit i of a mask stands for the i-th. */
import { ListInterner } from "../../../base/memory/list-interner.ts";
import { KINDS, type PropertyScope } from "../../../model/kinds.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { observedIn } from "../../evaluation/orbits.ts";
import type { ProjectedObservation } from "../../evaluation/projections.ts";
import { predicateOf } from "../../evaluation/property-monitor.ts";
import type { Tables } from "../../states/tables.ts";
import type { OwnMove, Position } from "./local-steps.ts";

export class PropertyGroup {
  readonly properties: readonly CheckedProperty[];
  readonly observed: ProjectedObservation;
  /** The properties that have no verdict yet. */
  readonly open: Record<PropertyScope, number> = {
    state: 0,
    final: 0,
    deadlock: 0,
    step: 0,
    run: 0,
  };
  readonly witnesses: number = 0;
  readonly #tuples = new ListInterner();
  readonly #results: number[] = [];

  constructor(tables: Tables, properties: readonly CheckedProperty[]) {
    const { observation } = properties[0]!.definition;
    this.properties = properties;
    this.observed = observedIn(tables, observation, properties.map(predicateOf));
    for (const [at, { definition }] of properties.entries()) {
      const { scope, isWitness } = KINDS[definition.kind];
      this.open[scope] |= 1 << at;
      if (isWitness) this.witnesses |= 1 << at;
    }
  }

  among(bits: number): readonly CheckedProperty[] {
    return this.properties.filter((_, at) => (bits & (1 << at)) !== 0);
  }

  /** The properties whose predicates hold in a state, or on a move from it. */
  holding(members: readonly Position[], move: OwnMove | null): number {
    const before = this.#idsOf(members, members[0]!);
    if (move === null)
      return (this.#results[this.#tuples.intern(before)] ??= this.observed.holding(before));
    const after = this.#idsOf(members, move.to);
    const tuple = this.#tuples.intern([...before, ...after]);
    return (this.#results[tuple] ??= this.observed.holding(before, after));
  }

  /** @param latest replaces the member of its node, and has the history value. */
  #idsOf(members: readonly Position[], latest: Position): readonly number[] {
    return this.observed.projections.map((projection) => {
      const member = projection.column === latest.node ? latest : members[projection.column];
      return projection.idOf(member?.cell ?? latest.history);
    });
  }
}
