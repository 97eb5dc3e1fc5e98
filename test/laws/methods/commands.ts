/** Runs the commands other than `check` on one scenario, and extracts what their reports claim. */
import {
  bounds,
  type CheckOptions,
  type CheckReport,
  prove,
  scenes,
} from "../../../checks/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import type { Claims } from "../claims.ts";
import { scenarioOf } from "../outcome.ts";

const sizeOf = (model: Model) =>
  scenarioOf(model).parameters as { nodes: number; traitors?: number; faults?: number };

export const claimsOfScenes = async (model: Model): Promise<Claims> => {
  const report = await scenes(model);
  const status = report.verdict === "violated" ? "violated" : "not-met";
  const properties = report.failing.map(
    (name) => ({ name, kind: model.properties[name]!.kind, status }) as const,
  );
  const { verdict, states, assumptions = [], vacuity = [], notChecked } = report;
  if (notChecked === undefined || verdict === "violated" || verdict === "budget-exceeded")
    return { verdict, states, properties, assumptions, vacuity };

  // The report says that its verdict leaves out the liveness properties, so it decides only the others.
  const passed = Object.entries(verdict === "vacuous" ? {} : model.properties)
    .filter(([name]) => !notChecked.includes(name))
    .map(
      ([name, { kind }]) =>
        ({ name, kind, status: kind === "sometimes" ? "met" : "holds" }) as const,
    );
  return {
    verdict: "budget-exceeded",
    states,
    properties: [...properties, ...passed],
    assumptions,
  };
};

/** Checks a grid whose only cell has the size of the scenario. */
export const claimsOfBounds = async (model: Model, options: CheckOptions): Promise<Claims> => {
  const { nodes, traitors, faults = traitors } = sizeOf(model);
  const reports: CheckReport[] = [];
  const { cells } = await bounds(model, {
    onReport: (report) => void reports.push(report),
    nodes,
    ...(faults !== undefined && {
      axes: { [traitors === undefined ? "faults" : "traitors"]: faults },
    }),
    ...(options.fastest && { fastest: true }),
  });

  const { verdict, method, property: name, assumptions = [] } = cells[0]!;
  const [report] = reports;
  return {
    ...(method === "proof"
      ? { vacuity: report!.vacuity, warnings: report!.warnings, isProvedCell: true }
      : report),
    verdict: verdict === "n/a" ? "budget-exceeded" : verdict,
    properties:
      name === null ? [] : [{ name, kind: model.properties[name]!.kind, status: "violated" }],
    assumptions,
    ...(method !== null && { method }),
  };
};

const VERDICT_OF_PROOF = {
  proved: "holds-within-bounds",
  violated: "violated",
  vacuous: "vacuous",
  unknown: "budget-exceeded",
} as const;

/** Proves a model under a condition that only the size of the scenario satisfies. */
export const claimsOfProof = async (model: Model): Promise<Claims> => {
  const { nodes, faults } = sizeOf(model);
  const assume = `n = ${nodes}${faults === undefined ? "" : `, t = ${faults}, f = ${faults}`}`;
  const report = await prove(model, { assume, bounded: true });
  const {
    verdict,
    properties,
    assumptions,
    vacuity = [],
    warnings = [],
    unexercised = [],
  } = report;
  return {
    method: "proof",
    verdict: VERDICT_OF_PROOF[verdict],
    properties: properties.map(({ name, kind, status }) => ({
      name,
      kind,
      status: status === "proved" ? "holds" : status,
    })),
    assumptions,
    vacuity,
    warnings,
    unexercised,
    // Only flows cover every network.
    isByFlows: report.network === "any",
    hasIntegerDivision: report.rounding !== undefined,
    isBySolver: report.queries > 0 && report.searchedSizes === undefined,
  };
};
