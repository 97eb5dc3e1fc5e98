/**
 * Guesses whether a model's mixed certificates need their counts. Counts multiply the states, so
 * they are kept only if a rule passes a certificate to `atLeast` with a threshold other than 1.
 *
 * A flow-insensitive analysis of the rules' text follows certificates through fields, variables and
 * helper functions. It chooses only how they are stored, and each choice is checked at run time. If
 * it misses a count, `merged-counts.ts` and `atLeast` refuse that count. If it finds one,
 * `certificate-size.ts` refuses a result that the extra members would change.
 */
import type { Bug, Model } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import { closedOver } from "../../base/host/host.ts";
import { writtenOf } from "../../base/values.ts";
import { builtInOf } from "../functions/syntax/built-ins.ts";
import { Sources } from "../functions/syntax/sources.ts";
import {
  type CallNode,
  calleeOf,
  childrenOf,
  descendantsOf,
  type FunctionSource,
  isFunctionNode,
  memberNameOf,
  type PatternNode,
  type Spread,
  type SyntaxNode,
} from "../functions/syntax/tree.ts";
import type { Node } from "../instance/node.ts";
import { holdsMixedCertificate } from "../schema/counted-certificates.ts";
import { bareShapes } from "../schema/members.ts";
import { type Shape, structFields } from "../schema/shape.ts";

const MAX_CALL_DEPTH = 6;
const SOURCES = new Sources();

/** Maps the function of each rule of a mutant to the function of the correct rule. */
const CORRECT_RULES = new WeakMap<object, unknown>();

/**
 * Makes the guess for a mutant read the correct rules, so that both store certificates alike. The
 * mutant's own text is rewritten with calls that hide, for example, the 1 of `atLeast(1, proof)`.
 */
export const inheritCertificateCounts = (mutant: Model, correct: Model): void => {
  for (const [role, rules] of Object.entries(mutant.rules))
    for (const [tag, rule] of Object.entries(rules))
      CORRECT_RULES.set(Object(writtenOf(rule)), writtenOf(correct.rules[role]?.[tag]));
};

export const seemsToCountInCertificates = (
  model: Model,
  bug: Bug | null,
  nodes: readonly Node[],
): boolean => {
  const rules = Object.keys(model.rules).flatMap((role) => {
    const node = nodes.find((candidate) => candidate.role === role);
    const ofRole = [model.rules[role], bug?.rules?.[role]].flatMap((of) =>
      Object.entries(of ?? {}),
    );
    return ofRole.map(([tag, rule]) => {
      const message = node?.receives.find((type) => type.tag === tag);
      const written = CORRECT_RULES.get(Object(writtenOf(rule))) ?? writtenOf(rule);
      return { written, given: [node?.shape, message?.shape].map(ifTracked) };
    });
  });
  return rules.some(
    ({ written, given }) =>
      given.some(Boolean) &&
      withHelpers(written).some(mayCount) &&
      hasCount(sourceOf(written), given, new Map(), 0),
  );
};

/** Matches `name(`, `module.name(` and `(0, module.name)(`, and a first argument of 1. */
const CALL = /([\w$]+)(?:\.([\w$]+))?\)?\(\s*(1,)?/g;

const callsOf = cached((caller: object) => {
  const calls = [...Function.prototype.toString.call(caller).matchAll(CALL)];
  const variables = closedOver(
    caller,
    calls.map(([, name]) => name!),
  );
  return calls.map(([, name, member, one]) => {
    const value = variables.get(name!);
    const callee: unknown = member === undefined ? value : Reflect.get(Object(value), member);
    return { callee, passesOne: one !== undefined };
  });
});

/** Lists a rule and the functions that it calls, directly or not, apart from the built-in ones. */
const withHelpers = (rule: unknown): readonly object[] => {
  const depths = new Map<object, number>(typeof rule === "function" ? [[rule, 0]] : []);
  for (const [caller, depth] of depths)
    for (const { callee } of depth < MAX_CALL_DEPTH ? callsOf(caller) : [])
      if (typeof callee === "function" && builtInOf(callee) === undefined && !depths.has(callee))
        depths.set(callee, depth + 1);
  return [...depths.keys()];
};

/** Whether a function counts any votes. This test spares most models loading the parser. */
const mayCount = (caller: object): boolean =>
  callsOf(caller).some(
    ({ callee, passesOne }) => builtInOf(Object(callee)) === "atLeast" && !passesOne,
  );

/** The schema of a value that holds a mixed certificate; undefined for any other value. */
type Tracked = Shape | undefined;
type Bindings = Map<string, Shape>;

const ifTracked = (shape: Tracked): Tracked =>
  shape && holdsMixedCertificate(shape) ? shape : undefined;

const sourceOf = (callee: unknown): FunctionSource | null =>
  typeof callee === "function" ? SOURCES.of(callee) : null;

/** Whether a function, or a helper to which it passes a certificate, counts in it. */
const hasCount = (
  source: FunctionSource | null,
  given: readonly Tracked[],
  bindings: Bindings,
  depth: number,
): boolean => {
  if (source === null || depth > MAX_CALL_DEPTH) return false;
  const parts = descendantsOf(source.node);
  const declarations = parts.flatMap((part) =>
    part.type === "VariableDeclaration" ? part.declarations : [],
  );
  source.node.params.forEach((pattern, at) => bind(pattern, given[at], bindings));
  for (const { id, init } of declarations) if (init) bind(id, trackedIn(init, bindings), bindings);

  const isCount = (call: CallNode): boolean => {
    const passed = call.arguments.map((argument) => trackedIn(argument, bindings));
    if (!passed.some(Boolean)) return false;

    const callee = calleeOf(call);
    const local = declarations.find(({ id }) => nameOf(id) && nameOf(id) === nameOf(callee))?.init;
    if (local && isFunctionNode(local))
      return hasCount({ ...source, node: local }, passed, new Map(bindings), depth + 1);

    const called = closureValueOf(callee, source);
    const builtIn = builtInOf(Object(called));
    if (builtIn === undefined) return hasCount(sourceOf(called), passed, new Map(), depth + 1);
    const threshold = call.arguments[0]!;
    const isOne = threshold.type === "NumericLiteral" && threshold.value === 1;
    return builtIn === "atLeast" && passed[1] !== undefined && !isOne;
  };
  return parts.some((part) => part.type === "CallExpression" && isCount(part));
};

const nameOf = (node: SyntaxNode): string | null =>
  node.type === "Identifier" ? node.name : memberNameOf(node);

const closureValueOf = (node: SyntaxNode, source: FunctionSource): unknown =>
  "object" in node
    ? Reflect.get(Object(closureValueOf(node.object, source)), nameOf(node) ?? "")
    : source.variables.get(nameOf(node) ?? "");

const fieldOf = (shape: Tracked, name: string | null): Tracked => {
  const fields = shape ? bareShapes(shape).flatMap(structFields) : [];
  return ifTracked(fields.find((field) => field.name === name)?.shape);
};

const bind = (pattern: PatternNode, shape: Tracked, bindings: Bindings): void => {
  if (shape === undefined) return;
  if (pattern.type === "Identifier") bindings.set(pattern.name, shape);
  if (pattern.type === "AssignmentPattern") bind(pattern.left, shape, bindings);
  if (pattern.type !== "ObjectPattern") return;
  for (const part of pattern.properties)
    if (part.type === "RestElement") bind(part.argument, shape, bindings);
    else bind(part.value, fieldOf(shape, memberNameOf(part)), bindings);
};

const trackedIn = (node: SyntaxNode | Spread, bindings: Bindings): Tracked => {
  const inAny = (parts: readonly (SyntaxNode | Spread)[]): Tracked =>
    parts.map((part) => trackedIn(part, bindings)).find(Boolean);
  if (node.type === "Identifier") return bindings.get(node.name);
  if ("object" in node) return fieldOf(trackedIn(node.object, bindings), memberNameOf(node));
  if (node.type === "ConditionalExpression") return inAny([node.consequent, node.alternate]);
  if (node.type === "CallExpression")
    return nameOf(calleeOf(node)) === "dropVotes" ? inAny(node.arguments) : undefined;
  const passesOn = ["LogicalExpression", "ObjectExpression", "SpreadElement"].includes(node.type);
  return passesOn ? inAny(childrenOf(node)) : undefined;
};
