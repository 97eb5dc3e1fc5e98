/** Renders the reports of `prove` and `bounds --for-all` for a terminal. */
import { counted, nonEmptyTexts, listed, sanitize } from "../../base/text.ts";
import { print } from "../../model/schema/print.ts";
import { partText } from "../../proofs/prove/fragment.ts";
import { faultSizeText } from "../../proofs/prove/sizes.ts";
import type {
  FamilyReport,
  PropertyProof,
  PropertyResilience,
  ProveReport,
  ResilienceReport,
} from "../../results/prove-report.ts";
import type { CheckReport, Unexercised } from "../../results/report.ts";
import { secondsText } from "../render/numbers.ts";
import { roundingCaveat, roundingLines } from "../render/rounding-text.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { reproductionLines, summaryText } from "../render/summary-text.ts";
import {
  filledRows,
  type Row,
  type Summary,
  verdictSummary,
  type Wording,
} from "../render/summary.ts";
import { alignColumns, nonBreaking, paint, wrapText } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

const FAULTS: Readonly<Record<FamilyReport["faults"], string>> = {
  byzantine: "n nodes, of which f are traitors",
  crash: "n nodes, of which up to f crash between steps",
  "crash-mid-step": "n nodes, of which up to f crash, even while they send",
  none: "n nodes",
};

const NETWORKS: Readonly<Record<string, string>> = {
  any: "messages may be lost, repeated or reordered; any node may stop",
  bag: "no loss, any order",
  set: "no loss, any order, duplicates",
};

const AVAILABILITY_NOTE =
  "the nodes that do not fail can form each quorum on their own. This is arithmetic on the " +
  "thresholds, and no proof of liveness";

const SELECTION_ADVICE =
  "Select what to prove with --property or the model's proof.properties, and use check for the rest.";

const STAKES: typeof FAULTS = {
  byzantine: "n units of stake, of which f belong to traitors",
  crash: "n units of stake, of which up to f crash between steps",
  "crash-mid-step": "n units of stake, of which up to f crash, even while they send",
  none: "n units of stake",
};

const ANY_STAKE =
  "That covers any distribution of stake: n is the total, each validator has a fixed whole amount " +
  "of at least 1, and every threshold counts stake.";

const CRASHES = {
  crash: " and up to c others crash between steps",
  "crash-mid-step": " and up to c others crash, even while they send",
};

const NOT_ALLOWED = "The model's schema rejects these parameters; --assume can exclude them.";

/**
 * Renders the report of `prove`, with the counterexample if there is one.
 * @param again the commands that reproduce the counterexample.
 * @param isAllowed false if the violation needs parameters that the model's schema rejects.
 */
export const proveText = (
  report: ProveReport,
  again: readonly string[],
  isAllowed: boolean,
): string => {
  const { properties, violation } = report;
  const details = [
    ...propertyLines(
      properties.map((proof) => [proof.name, proof.kind, ...statusOf(report, proof)]),
    ),
    ...roundingLines(report),
  ];
  const summary = summaryOf(
    report,
    [...wordingOfProof(report), ...stakeWording(report), ...(isAllowed ? [] : [NOT_ALLOWED])],
    properties.some(({ status }) => status === "proved"),
  );
  return summaryText(summary, { details, sections: violationSections(report, violation, again) });
};

const violationSections = (
  { automaton }: FamilyReport,
  violation: CheckReport | null | undefined,
  again: readonly string[],
) => {
  if (!violation?.counterexample) return [];

  const captions = {
    title: "counterexample",
    end: paint("bad", `violates ${sanitize(violation.property!)}`),
  };
  const trace = traceText(
    sanitizeReport(violation.counterexample),
    captions,
    automaton!.synchronous,
  );
  return [trace, reproductionLines(again)];
};

/**
 * Renders the report of `bounds --for-all`: the condition, such as n > 3t, for each property.
 * @param again the commands that reproduce a violation under the declared resilience.
 */
export const resilienceText = (report: ResilienceReport, again: readonly string[]): string => {
  const details = propertyLines([
    ...rowsOf(report).map(
      (property) => [property.name, ...resilienceOf(report, property)] as const,
    ),
    ...report.witnesses.map((witness) => [witness.name, "", ...statusOf(report, witness)] as const),
  ]);
  const isAnyProved = report.properties.some(
    ({ status }) => status === "always" || status === "bounded",
  );
  return summaryText(summaryOf(report, wordingOfBound(report), isAnyProved), {
    details: [...details, ...roundingLines(report)],
    sections: violationSections(report, report.violation, again),
  });
};

const rowsOf = ({ properties, availability }: ResilienceReport): readonly PropertyResilience[] =>
  availability === undefined
    ? properties
    : [...properties, { ...availability, reason: availability.reason ?? AVAILABILITY_NOTE }];

const namesWith = (
  properties: readonly { name: string; status: string }[],
  status: string,
): string =>
  listed(properties.flatMap((property) => (property.status === status ? [property.name] : [])));

/**
 * Whether a property's result depends on a model function that was only tested at sample sizes,
 * instead of analysed for all sizes. Such a result is not a proof.
 */
const isSampled = ({ sampled = [] }: FamilyReport, name: string): boolean =>
  sampled.some(({ property }) => property === null || property === name);

/**
 * Words a passing verdict that is not a proof, because some functions of the model were only tested
 * at sample sizes. Names each such function, with the reason.
 */
const sampledWording = ({ sampled = [] }: FamilyReport, statement: string): Wording => [
  `sampled: ${statement}, if the samples are typical`,
  "That is no proof, since part of the model was only compared at sample sizes.",
  ...new Set(sampled.map((part) => `${partText(part)}: ${part.reason}.`)),
];

const forAll = (condition: string | null): string => {
  if (condition === null) return "at every size";
  return `${/^\d*n\s*[>≥]/.test(condition) ? "for all" : "wherever"} ${nonBreaking(condition)}`;
};

const isPlural = (parameter: string): boolean => /^[a-z]+s$/.test(parameter);

/** Words what stays bounded at all sizes, as in ", for 4 views and 2 values". */
const extentText = ({ rounds = {}, unreachedRounds = {}, values }: FamilyReport): string => {
  const parts = Object.entries({ ...rounds, ...(values && { values }) }).map(([name, count]) => {
    const unreached = unreachedRounds[name]?.length ?? 0;
    if (!isPlural(name)) return `${name} = ${count}${unreached > 0 ? " (not all reached)" : ""}`;
    if (unreached > 0) return `only ${count - unreached} of ${count} ${name}`;
    return `${count} ${count === 1 ? name.slice(0, -1) : name}`;
  });
  return parts.length === 0 ? "" : `, for ${listed(parts.map(nonBreaking))}`;
};

/** Says what a pass covers besides its sizes, and what it does not. */
const extentSentences = ({ anyLeaders, searchedSizes, leftOut }: FamilyReport): readonly string[] =>
  nonEmptyTexts([
    anyLeaders && "The proof covers any schedule of leaders.",
    searchedSizes &&
      `A search has settled ${searchedSizes.map((size) => nonBreaking(faultSizeText(size))).join("; ")}. ` +
        "There, only the scenario's network and its order of leaders are covered.",
    leftOut && `Not proved: ${listed(leftOut)}. Use check, or try --property.`,
  ]);

/** Whether a verdict must name its properties, since it is not about the whole protocol. */
const isPartial = ({ rounds, leftOut }: FamilyReport): boolean => (rounds ?? leftOut) !== undefined;

const holdText = (properties: readonly { readonly name: string }[]): string =>
  `${listed(properties.map(({ name }) => name))} ${properties.length === 1 ? "holds" : "hold"}`;

const wordingOfProof = (report: ProveReport): Wording => {
  const { verdict, properties, condition, violation, sampled } = report;
  const proved = properties.filter(({ status }) => status === "proved");
  const extent = forAll(condition) + extentText(report);
  if (verdict === "proved") {
    if (proved.length === 0)
      return [
        `met: ${namesWith(properties, "met")}`,
        "No property that could be violated was selected.",
      ];
    const holding =
      proved.length === 1 || isPartial(report)
        ? holdText(proved)
        : `${proved.length} properties hold`;
    const statement = `${holding} ${extent}`;
    const wording: Wording = sampled ? sampledWording(report, statement) : [`proved: ${statement}`];
    return [...wording, ...extentSentences(report)];
  }

  if (verdict === "vacuous") return vacuityOf(properties, report.vacuity);
  if (verdict === "unknown")
    return [
      `unknown: ${namesWith(properties, "unknown")}`,
      "That is no proof, and no violation.",
      ...(proved.length > 0 && sampled === undefined
        ? [`But ${holdText(proved)} ${extent}.`, ...extentSentences(report), SELECTION_ADVICE]
        : []),
    ];

  const { name, sizes, reason, notReplayed } = properties.find(
    (property) => property.name === violation!.property,
  )!;
  const isMinimal =
    sampled === undefined &&
    reason === null &&
    properties.every((property) => property.status !== "unknown" && property.reason === null);
  const { counterexample } = violation!;
  return [
    `violated: ${name}, at ${faultSizeText(sizes[0]!)}`,
    ...nonEmptyTexts([
      isMinimal &&
        `No smaller size${condition === null ? "" : ` with ${nonBreaking(condition)}`} violates ${report.leftOut ? "a selected" : "a"} property${extentText(report)}.`,
      report.violationWithFaults &&
        `With t >= 1, it is violated at ${nonBreaking(faultSizeText(report.violationWithFaults))}.`,
      notReplayed !== undefined &&
        "The solver found it, but it was not replayed through the rules.",
      counterexample === null &&
        notReplayed === undefined &&
        "The solver's run was replayed through the rules; it is too long to show.",
      counterexample?.minimal === false &&
        "The run was replayed through the rules; it may not be minimal.",
    ]),
  ];
};

const stakeWording = ({ stake, verdict, properties }: ProveReport): readonly string[] => {
  if (stake !== true) return [];
  if (verdict === "violated")
    return ["Only runs in which each validator has a stake of 1 were tried."];
  return verdict === "proved" && namesWith(properties, "proved") !== "" ? [ANY_STAKE] : [];
};

const vacuityOf = (
  witnesses: readonly PropertyProof[],
  vacuity: readonly string[] = [],
): Wording => {
  const unmet = namesWith(witnesses, "not-met");
  const reasons = nonEmptyTexts([unmet && `no run meets ${unmet}`, ...vacuity]);
  return reasons.length === 0
    ? ["vacuous: the model has no property"]
    : [
        `vacuous: ${reasons.join("; ")}`,
        "The other properties may hold only because too little happens.",
      ];
};

const wordingOfBound = (report: ResilienceReport): Wording => {
  const { verdict, condition, declared, properties, witnesses, given } = report;
  const holding = isPartial(report) ? holdText(properties) : "all properties hold";
  const sizes = forAll(nonEmptyTexts([condition, given]).join(", ") || null);
  const available = report.availability ? ", and quorums are available," : "";
  const bound = `${holding}${available} ${sizes}${extentText(report)}`;
  if (declared?.suffices === false)
    return [
      `violated: the declared resilience ${nonBreaking(declared.condition)} is not enough${extentText(report)}`,
      ...(declared.failures ?? []).map(
        ({ name, size }, index) =>
          `${index === 0 ? "Under it" : "With t >= 1"}, ${name} fails at ${nonBreaking(faultSizeText(size))}.`,
      ),
      ...nonEmptyTexts([condition && `But ${bound}.`]),
    ];
  if (verdict === "violated")
    return [
      `no bound: ${namesWith(properties, "unbounded")} can fail however many nodes there are${extentText(report)}`,
    ];
  if (verdict === "vacuous" && witnesses.length === 0 && !report.vacuity && condition !== null)
    return [`vacuous: the properties need ${condition}, which excludes ${given ?? "every size"}`];
  if (verdict === "vacuous") return vacuityOf(witnesses, report.vacuity);
  if (verdict === "unknown") {
    const undecided = namesWith([...rowsOf(report), ...witnesses], "unknown");
    return [
      `unknown: ${undecided || "the cross-check, a trigger or the declared resilience was not decided"}`,
    ];
  }

  const wording: Wording = report.sampled
    ? sampledWording(report, bound)
    : [bound, ...nonEmptyTexts([condition && tightnessText(report)])];
  return [
    ...wording,
    ...nonEmptyTexts([report.safetyOnly && "Progress was not examined, and may need more nodes."]),
    ...extentSentences(report),
  ];
};

/**
 * Names the property that fails with fewer nodes. If progress was not examined, the protocol may
 * need more nodes than the bound says.
 */
const tightnessText = (report: ResilienceReport): string => {
  const failing = rowsOf(report).find(
    ({ condition, fails }) => condition === report.condition && fails,
  );
  if (failing === undefined) return "That is not shown to be tight.";

  const claim = report.tight && !report.safetyOnly ? "That is tight" : "Fewer nodes are not enough";
  return `${claim}: ${failing.name} fails at ${failing.fails}.`;
};

const statusOf = (report: FamilyReport, proof: PropertyProof): readonly [string, string | null] => {
  const { name, status, sizes, reason, notReplayed } = proof;
  if (status === "proved" && isSampled(report, name)) return ["sampled", reason];
  const index = sizes.length === 0 ? "" : ` at ${sizes.map(faultSizeText).join(", and at ")}`;
  return [
    status.replace("-", " ") + index,
    nonEmptyTexts([notReplayed, reason]).join("; ") || null,
  ];
};

const resilienceOf = (report: FamilyReport, property: PropertyResilience) => {
  const { name, status, condition, fails, reason } = property;
  const mark = isSampled(report, name) ? ", sampled" : "";
  const holds = {
    always: `every size${mark}`,
    bounded: `${condition}${mark}`,
    unbounded: "no bound",
    unknown: "unknown",
  }[status];
  return [holds, fails === null ? "" : `fails at ${fails}`, reason] as const;
};

/**
 * Renders a table of properties. The first three entries of a row are aligned in columns. The
 * fourth is an optional note, which goes on a line below the row.
 */
const propertyLines = (
  rows: readonly (readonly [string, string, string, string | null])[],
): readonly string[] =>
  alignColumns(rows.map((row) => row.slice(0, 3).map((cell) => sanitize(cell!)))).flatMap(
    (line, index) => {
      const note = rows[index]![3];
      return [`  ${line}`, ...(note === null ? [] : [wrapText("    ", sanitize(note))])];
    },
  );

const environmentOf = ({ faults, network, scenarioFaults }: FamilyReport): readonly string[] => {
  if (network === undefined) return ["synchronous rounds"];
  const ofScenario = `${network} network`;
  if (scenarioFaults !== undefined)
    return [
      network === "any" ? NETWORKS[network]! : ofScenario,
      `faults: ${scenarioFaults.join(", ")}`,
    ];
  return nonEmptyTexts([
    faults === "none" && network !== "any" && "no faults",
    NETWORKS[network] ?? ofScenario,
  ]);
};

const caveatRows = (report: FamilyReport): readonly Row[] => {
  const { assumptions, unreachedRounds = {}, unexercised = [], warnings = [] } = report;
  const unreached = Object.entries(unreachedRounds).map(([name, numbers]) => {
    const noun = isPlural(name) ? name.slice(0, -1) : "round";
    const subject =
      numbers.length === 1
        ? `${noun} ${numbers[0]} is`
        : `${noun}s ${listed(numbers.map(String))} are`;
    return `${subject} never reached, at any size`;
  });
  const namesOf = (kind: Unexercised["kind"]): string =>
    unexercised.flatMap((entry) => (entry.kind === kind ? [entry.name] : [])).join(", ");
  const notes = nonEmptyTexts([
    ...assumptions.map((assumption) => `the result assumes that ${assumption}`),
    namesOf("no-effect") && `never fired, or only without effect: ${namesOf("no-effect")}`,
    namesOf("unsent") && `never sent by a loyal node: ${namesOf("unsent")}`,
    namesOf("constant") && `never changed: ${namesOf("constant")}`,
  ]);
  return [
    ...[...unreached, ...warnings].map((text): Row => ["warning", text]),
    ...notes.map((text): Row => ["note", text]),
  ];
};

const summaryOf = (
  report: FamilyReport & Pick<ProveReport, "verdict">,
  wording: Wording,
  isAnyProved: boolean,
): Summary => {
  const {
    model,
    bug,
    faults,
    domain,
    thresholds,
    automaton,
    crossChecks,
    queries,
    seconds,
    stopped,
  } = report;

  const searched = crossChecks.map(
    ({ size, states, complete }) =>
      `${nonBreaking(faultSizeText(size))} (${complete ? "" : "the first "}${counted(states, "state")})`,
  );
  const constants = Object.entries(report.parameters).map(
    ([name, value]) => `${name} = ${print(value)}`,
  );

  return {
    title: model,
    subtitle: `${bug === null ? "" : ` with the bug ${bug}`}, scenario ${report.scenario} at all sizes`,
    bounds: [
      (report.stake ? STAKES[faults] : FAULTS[faults]) +
        (report.crashes ? CRASHES[report.crashes] : ""),
      ...[...domain, ...constants].map(nonBreaking),
      ...environmentOf(report),
    ],
    setting: filledRows([
      [
        "thresholds",
        Object.entries(thresholds)
          .map(([name, text]) => nonBreaking(`${name}: ${text}`))
          .join("; "),
      ],
    ]),
    ...verdictSummary(report.verdict, wording, roundingCaveat(report)),
    notes: isAnyProved ? caveatRows(report) : [],
    rows: filledRows([
      [
        "fragment",
        automaton &&
          `threshold automaton, ${counted(automaton.locations, "location")}, ${counted(automaton.moves, "move")}`,
      ],
      [
        "cross-check",
        isAnyProved &&
          (searched.length > 0
            ? `the search agrees at ${searched.join("; ")}`
            : stopped === null
              ? "none: the model allows no small size"
              : "not finished"),
      ],
      ["solver", `Z3, ${counted(queries, "query")}; ${secondsText(seconds)} in all`],
    ]),
  };
};
