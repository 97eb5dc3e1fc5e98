/** Renders a model's seeded bugs, each with the property that it violates and a counterexample. */
import { locateRules } from "../../../checks/base/host/locate.ts";
import { listed, sanitize } from "../../../checks/base/text.ts";
import { block, escapeMarkdown, nameCode, prose } from "../../../checks/reports/render/markdown.ts";
import { excerptsOf } from "../../../checks/reports/trace/excerpts.ts";
import { commentAbove } from "../../../checks/reports/trace/source-comments.ts";
import type { CheckReport } from "../../../checks/results/report.ts";
import type { Bug, Model } from "../../../models/language/protocol.ts";
import { amountText, counterexampleText, lengthText } from "./counterexample.ts";
import { linked, propertyLink } from "./links.ts";
import type { Protocol } from "./protocol.ts";

/** Returns the "Bugs" section as Markdown paragraphs. */
export const bugsText = (protocol: Protocol): readonly string[] =>
  Object.keys(protocol.model.bugs).length === 0
    ? []
    : [
        "## Bugs",
        ...Object.entries(protocol.model.bugs).flatMap(([name, bug]) =>
          bugText(protocol, name, bug),
        ),
      ];

const bugText = (protocol: Protocol, name: string, bug: Bug): readonly string[] => {
  const { model, source, bugs, commands } = protocol;
  const report = bugs.find((it) => it.bug === name);
  const comment = commentAbove(source, "bugs", name);
  const outcome = report === undefined ? expectedOf(bug, model) : outcomeOf(report, model);
  const flaws = (report?.adversary?.flaws ?? []).map(
    (flaw) => `With this bug, ${escapeMarkdown(flaw)}.`,
  );
  const choice = ["--bug", name];
  return [
    `### ${escapeMarkdown(sanitize(name))}`,
    ...(comment === null ? [] : [prose(comment)]),
    [...outcome, ...changesOf(bug), ...flaws].join(" "),
    ...(report === undefined
      ? [block("sh", commands.of("check", model.name, ...choice)).join("\n")]
      : counterexampleText(protocol, report, choice)),
  ];
};

/** Describes the expected result of a bug that is checked only nightly, without running it. */
const expectedOf = (bug: Bug, model: Model): readonly string[] => {
  const { breaks, in: scenario, length = 0 } = bug;
  const inRounds = model.vocabulary.synchronous === true;
  // An unreachable `sometimes` property has no counterexample, so its length is 0.
  const after = length === 0 ? "" : `, after ${amountText(length, inRounds)}`;
  return [
    `Violates ${propertyLink(model, breaks)} in scenario ${nameCode(scenario)}${after}.`,
    "This is the expected result. The search is slow, so only `check --all --nightly` runs it.",
  ];
};

const outcomeOf = (report: CheckReport, model: Model): readonly string[] => {
  const { counterexample, property, scenario, verdict } = report;
  if (verdict !== "violated" || property === null)
    return [`Its verdict is ${[verdict, ...report.vacuity].join(": ")}.`];
  const where = `Violates ${propertyLink(model, property)} in scenario ${nameCode(scenario)}`;
  return counterexample === null
    ? [`${where}.`]
    : [`${where}, ${lengthText(counterexample, model.vocabulary.synchronous === true)}.`];
};

/** Describes the rules, quorum function and durable fields that a bug replaces. */
const changesOf = ({ rules = {}, joint = {}, durable = {}, quorum }: Bug): readonly string[] => {
  const replaced = Object.entries(rules).flatMap(([role, table]) =>
    Object.entries(table).flatMap(([tag, rule]) =>
      rule === undefined ? [] : [linked(nameCode(`${role}.${tag}`), rule)],
    ),
  );
  const steps = Object.entries(joint).flatMap(([tag, { rule }]) =>
    rule === undefined ? [] : [linked(nameCode(tag), rule)],
  );
  const durableClauses = Object.entries(durable).map(([role, fields]) => {
    const verb = fields.length > 1 ? "are" : "is";
    const some = fields.length === 0 ? "nothing" : `only ${listed(fields.map(nameCode))}`;
    return `${some} of ${nameCode(role)} ${verb} durable`;
  });
  return [
    ...(replaced.length + steps.length === 0
      ? []
      : [`The bug replaces ${listed([...replaced, ...steps])}.`]),
    ...(quorum === undefined ? [] : [quorumText(quorum)]),
    ...(durableClauses.length === 0 ? [] : [`With this bug, ${listed(durableClauses)}.`]),
  ];
};

/** Describes a bug's quorum function by quoting the expression that it returns. */
const quorumText = (quorum: object): string => {
  const [place = null] = locateRules([quorum]);
  const text = place === null ? "" : (excerptsOf([place])[place]?.text ?? "");
  const [, returned] = /=>\s*([^{\s].*?),?$/.exec(text) ?? [];
  return returned === undefined
    ? `The bug uses ${linked("another quorum", quorum)}.`
    : `With this bug, a set of nodes is a quorum if ${linked(nameCode(returned), quorum)}.`;
};
