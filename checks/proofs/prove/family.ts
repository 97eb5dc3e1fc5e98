/**
 * A model at all its sizes. A *size* is a triple: n nodes, t faults that the thresholds are set
 * for, and f faults that occur. This file expresses the model's node counts and thresholds as terms
 * in n and t, finds the sizes for which it is defined (its *domain*), and rejects declarations that
 * no proof supports. With both traitors and crashes, t and f count the traitors, and a size also has
 * c, the most loyal nodes that crash.
 */
import type { Model } from "../../../models/language/protocol.ts";
import {
  parseComparisons,
  parseQuantity,
  type Quantity,
  type Comparison,
  valueOfQuantity,
  type VariableNames,
} from "../../base/arithmetic.ts";
import { rewordUsageError, UsageError } from "../../base/errors.ts";
import {
  type Linear,
  plus,
  type Term,
  termText,
  times,
  valueOfTerm,
  variablesOf,
} from "../../base/linear.ts";
import { unknownName } from "../../base/names.ts";
import type { Fields } from "../../base/values.ts";
import { callModel } from "../../model/apply.ts";
import { traitorParametersOf, traitorRolesOf } from "../../model/byzantine/traitors.ts";
import { type Instance, instanceOf, instanceWithout, type Node } from "../../model/instance.ts";
import { leastValueOf, rangesOf, withDefaults } from "../../model/instance/parameters.ts";
import { roundingWarningsOf } from "../../model/instance/rounding.ts";
import {
  mentionsCrashes,
  sizeNamesOf,
  sizeParametersOf,
  thresholdTextsOf,
} from "../../model/instance/thresholds.ts";
import { REDUCTIONS } from "../../results/constants.ts";
import type { FamilyOptions, FaultSize, ProveReport } from "../../results/prove-report.ts";
import type { ModelWarning } from "../../results/warnings.ts";
import { type DomainClause, isMinimumOf, minimumClause, variablesIn } from "../solver/domain.ts";
import { and, eq, type Formula, ge, isTrue } from "../solver/formula.ts";
import { populationOf } from "../../analyses/suite/node-count.ts";
import { OutsideFragment } from "./fragment.ts";

type CrashKind = NonNullable<ProveReport["crashes"]>;

export interface FamilyRole {
  readonly name: string;
  /** The number of nodes of this role, faulty nodes included, as a term in n and t. */
  readonly size: Linear;
  /** A representative node of this role, which gives access to the role's rules and codecs. */
  readonly node: Node;
  /** The solver variable for the number of traitors in this role, or 0 if it can have none. */
  readonly traitors: Linear;
}

/** Whether a role has exactly one node at every size, so that its id reveals nothing about n. */
export const hasOneNode = ({ size }: FamilyRole): boolean =>
  variablesOf(size).length === 0 && size[""] === 1;

/**
 * The size around which each role's node count is fitted to a linear function of n and t. It is
 * large, so that a model's special cases for small systems do not distort the fit.
 */
const FITTING_SIZE = { n: 1000, t: 100 };

/** The instances of one model and scenario for all numbers of nodes (n) and faults (t, f). */
export class Family {
  readonly model: Model;
  /** The model at the size that its scenario specifies, with all state-space reductions off. */
  readonly instance: Instance;
  readonly faults: ProveReport["faults"];
  /** How the nodes crash that f or c counts; null if neither counts crashes. */
  readonly crashes: CrashKind | null;
  /** The model's parameter for c; undefined unless the scenario has both traitors and crashes. */
  readonly crashParameter: string | undefined;
  /** The source text of each threshold, such as "2t + 1", with the user's overrides applied. */
  readonly thresholdTexts: Readonly<Record<string, string>>;
  readonly thresholds: ReadonlyMap<string, Quantity>;
  readonly roles: readonly FamilyRole[];
  /**
   * The sizes for which the model is defined, as a formula in n (nodes), t (tolerated faults) and f
   * (actual faults).
   */
  readonly domain: Formula;
  readonly domainText: readonly string[];
  /**
   * The names of the parameters that depend on the system's size: n, t, the thresholds, and every
   * parameter whose default is computed from them.
   */
  readonly sized: ReadonlySet<string>;
  /** The minimum values of n and t that the schema of the model's parameters allows. */
  readonly minimum: { readonly n: number; readonly t: number };
  readonly #options: FamilyOptions;
  readonly #given: Fields;

  /** @throws UsageError, OutsideFragment, InvalidModel */
  constructor(model: Model, given: FamilyOptions) {
    const options = withProofDefaults(model, given);
    this.model = model;
    this.#options = options;
    this.instance = instanceOf(model, { ...options, without: REDUCTIONS });

    const { scenario } = this.instance;
    const { n, t, c } = sizeParametersOf(model);
    const isByzantine = model.traitors !== undefined;
    this.crashes = crashesOf(this.instance, isByzantine ? c : t);
    this.crashParameter = this.crashes === null ? undefined : c;
    this.faults = isByzantine ? "byzantine" : (this.crashes ?? "none");

    const sizeParameters = [n, t, this.crashParameter].filter((name) => name !== undefined);
    for (const name of sizeParameters.filter((key) => options.parameters?.[key] !== undefined))
      throw new UsageError(`parameter ${name}: a proof covers all its values; use --assume`);
    this.#given = { ...scenario.parameters, ...options.parameters };
    refuseDeclarations(this.instance, n);

    this.thresholdTexts = this.#writtenThresholds();
    const parsed = Object.entries(this.thresholdTexts).map(([name, text]) => {
      const parse = () => parseQuantity(this.#refuseUnusedC(text), sizeNamesOf(model));
      return [name, rewordUsageError(parse, (message) => `threshold ${name}: ${message}`)] as const;
    });
    this.thresholds = new Map(parsed);

    this.sized = this.#sizedParameters(sizeParameters);
    this.roles = Object.keys(model.vocabulary.roles).flatMap((name, roleIndex) =>
      this.#fitRole(name, roleIndex),
    );
    this.minimum = { n: leastValueOf(model, n), t: leastValueOf(model, t) };
    const clauses = this.domainClauses([]);
    this.domain = and(clauses.map(({ formula }) => formula));
    this.domainText = clauses.filter(({ isListed }) => isListed).map(({ text }) => text);
  }

  /**
   * The names of the properties to decide. The default is all properties, except witnesses that the
   * scenario lists in `outOfReach`.
   */
  get properties(): readonly string[] {
    const { model, scenario } = this.instance;
    const isReachable = (name: string): boolean =>
      model.properties[name]!.kind !== "sometimes" || scenario.outOfReach?.includes(name) !== true;
    return [
      ...new Set(this.#options.properties ?? Object.keys(model.properties).filter(isReachable)),
    ];
  }

  /** The values of the parameters that are the same at every size. */
  get constants(): Fields {
    return Object.fromEntries(
      Object.entries(this.instance.parameters).filter(([name]) => !this.sized.has(name)),
    );
  }

  /** The faults for which the scenario has a budget, such as `crash`. */
  get faultNames(): readonly string[] {
    const { faults = {} } = this.model.scenarios[this.instance.scenarioName]!;
    return Object.entries(faults).flatMap(([name, budget]) => ((budget ?? 0) === 0 ? [] : [name]));
  }

  get mayCrash(): boolean {
    return this.crashes !== null;
  }

  /** Whether the network may deliver a message any number of times. */
  get mayDuplicate(): boolean {
    return this.instance.scenario.network === "set";
  }

  /** Whether sizes and thresholds are amounts of stake (see `stake.ts`). */
  get countsStake(): boolean {
    return this.#options.stake === true;
  }

  /** Adds c to a size, if this family's sizes have it. */
  withCrashes(size: FaultSize, c: number): FaultSize {
    return this.crashParameter === undefined ? size : { ...size, c };
  }

  get conditionNames(): VariableNames {
    return new Map([...sizeNamesOf(this.model), ["f", "f"]]);
  }

  /** Parses a condition on n, t and f. @throws UsageError */
  comparisons(text: string | undefined): readonly Comparison[] {
    return text === undefined
      ? []
      : parseComparisons(this.#refuseUnusedC(text), this.conditionNames);
  }

  /**
   * Parses a condition such as "n > 3t", and restricts it to the sizes for which the model is
   * defined.
   * @throws UsageError
   */
  condition(text: string | undefined): Formula {
    return and(this.domain, this.comparisons(text));
  }

  /**
   * Returns the constraints on n (nodes), t (tolerated faults) and f (actual faults) under which
   * the model is defined. For example, two nodes must be loyal, as in `check`. Reports always print
   * the constraints that have `isListed`. Others, such as those on a role's node count, are printed
   * only if they exclude a size that the user asked for.
   * @param written the user's condition, such as `n > 3t`. If it mentions f, reports do not take
   * `f <= t` for granted.
   */
  domainClauses(written: readonly Comparison[]): readonly ListedClause[] {
    const total = plus(...this.roles.map(({ size }) => size));
    const mayBetray = this.roles.filter(({ traitors }) => Object.keys(traitors).length > 0);
    const isByzantine = this.faults === "byzantine";
    const hasT = sizeParametersOf(this.model).t !== undefined;
    const { n, t } = this.minimum;

    const unlisted = { isListed: false };
    return [
      ...this.roles.map(({ size }) => ({ ...atLeastClause(size, 0), ...unlisted })),
      ...(isByzantine
        ? [{ ...atLeastClause(plus(...mayBetray.map(({ size }) => size)), "t"), ...unlisted }]
        : []),
      this.#faultClause(written),
      hasT
        ? atLeastClause(total, plus("t", isByzantine ? 2 : 1))
        : { formula: eq("t", 0), text: "t = 0", isPresumed: true, ...unlisted },
      {
        ...atLeastClause(total, 2),
        isPresumed: true,
        isListed: !isByzantine && (total[""] ?? 0) < 2,
        isReplacedBy: (comparison) => isMinimumOf("n", comparison),
      },
      { ...minimumClause("n", n, n <= 2), isListed: n > 2 },
      { ...minimumClause("t", t, false), isListed: t > 0 },
      ...this.#crashClauses(total),
    ];
  }

  /** Whether a size satisfies a formula in n, t and f. */
  static satisfies(size: FaultSize, condition: Formula): boolean {
    return isTrue(condition, (name) => size[name as keyof FaultSize] ?? 0);
  }

  /**
   * Returns the model's parameter values for n nodes, t tolerated faults and f actual faults. The
   * model has one parameter for both t and f. Thresholds such as 2t + 1 and other defaults are
   * computed with that parameter set to t. It is then changed to f, so that only f faults occur.
   */
  parametersAt(size: FaultSize): Fields {
    const { n, t } = sizeParametersOf(this.model);
    const thresholds = [...this.thresholds].map(([name, quantity]) => [
      name,
      valueOfQuantity(quantity, (variable) => size[variable as keyof FaultSize] ?? 0),
    ]);
    const sized = {
      ...Object.fromEntries(thresholds),
      [n]: size.n,
      ...(t && { [t]: size.t }),
      ...(this.crashParameter && { [this.crashParameter]: size.c ?? 0 }),
    };
    const designed = withDefaults(this.model, { ...this.#given, ...sized });
    return { ...designed, ...(t && this.faults !== "none" && { [t]: size.f }) };
  }

  /** Returns the parameters to override so that `check` runs the scenario at a given size. */
  overridesAt(size: FaultSize): Fields {
    const { n, t } = sizeParametersOf(this.model);
    const all = this.parametersAt(size);
    const sized = { ...this.#options.parameters, [n]: all[n], ...(t && { [t]: all[t] }) };
    const usual = withDefaults(this.model, { ...this.#given, ...sized });
    const others = Object.entries(all).filter(([name, value]) => value !== usual[name]);
    return { ...sized, ...Object.fromEntries(others) };
  }

  /** Returns the warnings about integer division that a check at this size would give. */
  roundingWarningsAt(size: FaultSize): readonly ModelWarning[] {
    const given = { ...this.#given, ...this.overridesAt(size) };
    return roundingWarningsOf(this.model, given, this.parametersAt(size));
  }

  /** Instantiates the model at a size, even if the schema of its parameters rejects that size. */
  instanceAt(size: FaultSize): Instance {
    return instanceWithout({ ...this.instance, parameters: this.parametersAt(size) }, REDUCTIONS);
  }

  /**
   * Returns the number of nodes of a role at a size.
   * @throws OutsideFragment if the model's `population` disagrees with the linear term `role.size`.
   */
  sizeOf(role: FamilyRole, size: FaultSize): number {
    const fitted = valueOfTerm(role.size, (name) => size[name as keyof FaultSize] ?? 0);
    if (fitted === populationOf(this.model, this.parametersAt(size), [role.name])) return fitted;
    const reason = `the number of ${role.name} nodes is not linear in n and t alone`;
    throw new OutsideFragment({ name: "population", rule: this.model.population }, reason);
  }

  #sizedParameters(size: readonly string[]): ReadonlySet<string> {
    const sized = new Set([...size, ...this.thresholds.keys()]);
    for (const [name, compute] of Object.entries(this.model.defaults ?? {})) {
      const get = (parameters: Fields, key: string): unknown => {
        if (sized.has(key)) sized.add(name);
        return parameters[key];
      };
      const recorder = new Proxy({ ...this.instance.parameters }, { get });
      if (this.#given[name] === undefined)
        callModel(() => compute(recorder), { rule: `defaults.${name}` });
    }
    return sized;
  }

  #writtenThresholds(): Record<string, string> {
    const declared = thresholdTextsOf(this.model);
    const replaced = this.#options.thresholds ?? {};
    for (const name of Object.keys(replaced).filter((key) => !Object.hasOwn(declared, key)))
      throw new UsageError(unknownName("threshold", name, Object.keys(declared)));

    const fixed = Object.keys(declared).flatMap((name) =>
      typeof this.#given[name] === "number" ? [[name, String(this.#given[name])] as const] : [],
    );
    const written: Record<string, string> = {};
    const all = { ...declared, ...Object.fromEntries(fixed), ...replaced };
    // A threshold may be an alias: its text is then the name of an earlier threshold.
    for (const [name, text] of Object.entries<string>(all))
      written[name] = Object.hasOwn(written, text) ? written[text]! : text;
    return written;
  }

  /** Returns a role with its number of nodes, or nothing if it has no node at any size. */
  #fitRole(name: string, roleIndex: number): readonly FamilyRole[] {
    const count = (n: number, t: number, c = 0): number =>
      populationOf(this.model, this.parametersAt({ n, t, f: t, c }), [name]);
    const { n, t } = FITTING_SIZE;
    if (count(n, t, t) !== count(n, t))
      throw new OutsideFragment(
        { name: "population", rule: this.model.population },
        `the number of ${name} nodes depends on ${this.crashParameter}`,
      );

    const perNode = count(n + 1, t) - count(n, t);
    const perFault = count(n, t + 1) - count(n, t);
    const constant = count(n, t) - perNode * n - perFault * t;
    const size = plus(times(perNode, "n"), times(perFault, "t"), constant);

    const node = this.instance.nodes.find(({ role }) => role === name);
    if (node === undefined && Object.keys(size).length === 0) return [];
    if (node === undefined)
      throw new OutsideFragment({ name: `role ${name}` }, "the scenario has no such node");

    const mayBetray =
      this.faults === "byzantine" && (traitorRolesOf(this.model)?.includes(name) ?? true);
    return [{ name, size, node, traitors: plus(mayBetray ? `traitors_${roleIndex}` : 0) }];
  }

  /** Returns a formula's text, unless it speaks of crashes that only another scenario has. */
  #refuseUnusedC(text: string): string {
    if (this.crashParameter !== undefined || !mentionsCrashes(this.model, text)) return text;
    throw new UsageError(
      `"${text}" counts crashes, but the scenario ${this.instance.scenarioName} has no budget ` +
        `"${sizeParametersOf(this.model).c}"; choose another with --scenario`,
    );
  }

  #crashClauses(total: Term): readonly ListedClause[] {
    if (this.crashParameter === undefined) return [];
    const least = leastValueOf(this.model, this.crashParameter);
    return [
      { ...atLeastClause(total, "c"), isPresumed: true },
      { ...minimumClause("c", least, false), isListed: least > 0 },
    ];
  }

  #faultClause(written: readonly Comparison[]): ListedClause {
    const hasF = (comparison: Comparison): boolean => variablesIn(comparison).includes("f");
    const usage = {
      isPresumed: !written.some(hasF),
      isReplacedBy: (comparison: Comparison) => hasF(comparison) && !isMinimumOf("f", comparison),
    };
    if (this.faults === "none")
      return { formula: eq("f", 0), text: "f = 0", isListed: false, ...usage };
    // The model has one parameter for both the tolerated faults (t) and the actual faults (f). If a
    // role's node count depends on it, as with 2t + 1 acceptors, lowering it to f would also remove
    // nodes. So such a model is defined only for f = t.
    return this.roles.some(({ size }) => "t" in size)
      ? { formula: eq("f", "t"), text: "f = t", isListed: true, ...usage }
      : { formula: ge("t", "f"), text: "f <= t", isListed: true, ...usage };
  }
}

interface ListedClause extends DomainClause {
  /** Whether reports always print this constraint when they say which sizes a proof covers. */
  readonly isListed: boolean;
}

const atLeastClause = (larger: Term, smaller: Term): ListedClause => ({
  formula: ge(larger, smaller),
  text: `${termText(larger)} >= ${termText(smaller)}`,
  isPresumed: false,
  isListed: true,
});

/**
 * Completes the options with the model's `proof`. A scenario or a bug that the user chooses keeps its
 * own number of rounds, and a bug is always tested against the property that it breaks.
 */
const withProofDefaults = ({ proof, bugs }: Model, options: FamilyOptions): FamilyOptions => {
  if (proof === undefined) return options;
  const { scenario, bug, parameters } = options;
  const breaks = bugs[bug ?? ""]?.breaks;
  const properties = options.properties ?? (breaks === undefined ? proof.properties : [breaks]);
  return {
    ...options,
    ...(properties && { properties }),
    parameters: { ...((scenario ?? bug) === undefined && proof.rounds), ...parameters },
  };
};

const refuseDeclarations = ({ model }: Instance, n: string): void => {
  const refuse = (name: string, reason: string, rule?: object): never => {
    throw new OutsideFragment({ name, ...(rule && { rule }) }, reason);
  };

  if (!rangesOf(model).some(({ name }) => name === n))
    refuse("population", "no one parameter counts the nodes", model.population);
  if (traitorParametersOf(model).length > 1) refuse("traitors", "it has several parameters");
  if (model.initially) refuse("initially", "initial states depend on each other");
  for (const [name, { rule }] of Object.entries(model.joint ?? {}))
    refuse(`joint.${name}`, "it changes several nodes at once", rule);
};

/** Returns the kind of crash whose budget is the parameter. A scenario may have further faults. */
const crashesOf = (
  { model, scenarioName }: Instance,
  parameter: string | undefined,
): CrashKind | null => {
  const { crash, crashMidStep } = model.scenarios[scenarioName]!.faults ?? {};
  if (parameter === undefined) return null;
  if (crash === parameter) return "crash";
  return crashMidStep === parameter ? "crash-mid-step" : null;
};
