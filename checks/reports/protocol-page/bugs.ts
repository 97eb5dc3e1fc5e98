/** Renders the bugs of a model, each with the property that it breaks and its counterexample. */
import type { Bug, Model } from "../../../models/language/protocol.ts";
import type { CheckReport } from "../../results/report.ts";
import { locateRules } from "../../base/host/locate.ts";
import { excerptsOf } from "../page/excerpts.ts";
import { listed } from "../text/listed.ts";
import { block, escaped, named, prose } from "../text/markdown.ts";
import { harmless } from "../text/terminal.ts";
import { amountText, counterexampleText, lengthText } from "./counterexample.ts";
import { linked, propertyLink } from "./links.ts";
import type { Protocol } from "./protocol.ts";
import { commentAbove } from "./source-comments.ts";

/** Paragraphs of Markdown. */
export const bugsText = (protocol: Protocol): readonly string[] =>
  Object.keys(protocol.model.bugs).length === 0
    ? []
    : [
        "## Bugs",
        [
          "Each is the model with one mistake in it, and breaks the property that it has to break.",
          "No other property is judged.",
        ].join(" "),
        ...Object.entries(protocol.model.bugs).flatMap(([name, bug]) =>
          bugText(protocol, name, bug),
        ),
      ];

const bugText = (protocol: Protocol, name: string, bug: Bug): readonly string[] => {
  const { model, source, bugs, commands } = protocol;
  const report = bugs.find((it) => it.bug === name);
  const comment = commentAbove(source, "bugs", name);
  const outcome = report === undefined ? expectedOf(bug, model) : outcomeOf(report, model);
  const choice = ["--bug", name];
  return [
    `### ${escaped(harmless(name))}`,
    ...(comment === null ? [] : [prose(comment)]),
    [...outcome, ...changesOf(bug)].join(" "),
    ...(report === undefined
      ? [block("sh", commands.of("check", model.name, ...choice)).join("\n")]
      : counterexampleText(protocol, report, choice)),
  ];
};

/** Returns sentences on a nightly bug, as the model expects it. */
const expectedOf = (bug: Bug, model: Model): readonly string[] => {
  const { breaks, in: scenario, length } = bug;
  const inRounds = model.vocabulary.synchronous === true;
  // A witness that is never met has no counterexample.
  const after = length === 0 ? "" : `, after ${amountText(length, inRounds)}`;
  return [
    `Breaks ${propertyLink(model, breaks)} in scenario ${named(scenario)}${after}.`,
    "The model expects that. The search takes long, and is left to `check --all --nightly`.",
  ];
};

const outcomeOf = (report: CheckReport, model: Model): readonly string[] => {
  const { counterexample, property, scenario, verdict } = report;
  if (verdict !== "violated" || property === null)
    return [`Its verdict is ${[verdict, ...report.vacuity].join(": ")}.`];
  const where = `Breaks ${propertyLink(model, property)} in scenario ${named(scenario)}`;
  return counterexample === null
    ? [`${where}.`]
    : [`${where}, ${lengthText(counterexample, model.vocabulary.synchronous === true)}.`];
};

/** Returns sentences on the rules, the quorum and the durable fields that a bug replaces. */
const changesOf = ({ rules = {}, joint = {}, durable = {}, quorum }: Bug): readonly string[] => {
  const replaced = Object.entries(rules).flatMap(([role, table]) =>
    Object.entries(table).flatMap(([tag, rule]) =>
      rule === undefined ? [] : [linked(named(`${role}.${tag}`), rule)],
    ),
  );
  const steps = Object.entries(joint).flatMap(([tag, { rule }]) =>
    rule === undefined ? [] : [linked(named(tag), rule)],
  );
  const lasting = Object.entries(durable).map(([role, fields]) => {
    const verb = fields.length > 1 ? "are" : "is";
    const some = fields.length === 0 ? "nothing" : `only ${listed(fields.map(named))}`;
    return `${some} of ${named(role)} ${verb} durable`;
  });
  return [
    ...(replaced.length + steps.length === 0
      ? []
      : [`It replaces ${listed([...replaced, ...steps])}.`]),
    ...(quorum === undefined ? [] : [quorumText(quorum)]),
    ...(lasting.length === 0 ? [] : [`In it, ${listed(lasting)}.`]),
  ];
};

/** Says which nodes are a quorum in a bug, by the expression that its function returns. */
const quorumText = (quorum: object): string => {
  const [place = null] = locateRules([quorum]);
  const text = place === null ? "" : (excerptsOf([place])[place]?.text ?? "");
  const [, returned] = /=>\s*([^{\s].*?),?$/.exec(text) ?? [];
  return returned === undefined
    ? `It has ${linked("another quorum", quorum)}.`
    : `In it, nodes are a quorum if ${linked(named(returned), quorum)}.`;
};
