/**
 * A Babel plugin that compiles classes as TypeScript would under the user's `tsconfig.json`. The
 * Babel that comes with the TypeScript loader jiti differs or fails in two cases:
 * - fields with decorators;
 * - `useDefineForClassFields: false`, under which TypeScript assigns the fields in the constructor,
 *   after its parameter properties.
 */
import type { BabelNode } from "../../base/host/syntax.ts";
import { orNull } from "../../base/values.ts";
import type { AstPath, Plugin } from "./babel.ts";

/** The transform cache hashes this file, so that a change to the plugin invalidates its entries. */
export const CLASS_PLUGIN_URL = import.meta.url;

export interface ClassOptions {
  readonly emitDecoratorMetadata: boolean;
  readonly experimentalDecorators: boolean;
  readonly useDefineForClassFields: boolean;
}

/** Creates the plugin. Its output calls `$module.decorate`, which the module loader provides. */
export const classPlugin =
  (options: ClassOptions): Plugin =>
  ({ types: t }) => ({
    visitor: {
      Program: {
        enter: (program) =>
          program.traverse({
            Decorator: (path) => adjustDecorator(t, path, options),
            ClassBody: {
              exit: ({ node }) => {
                node.body.push(
                  ...node.body.flatMap((member: BabelNode) => extractFieldDecorators(t, member)),
                );
                if (!options.useDefineForClassFields) assignFields(t, node);
              },
            },
          }),
      },
    },
  });

const adjustDecorator = (t: BabelNode, { node }: AstPath, options: ClassOptions): void => {
  if (!options.experimentalDecorators && node.loc) {
    const message = "a decorator needs experimentalDecorators in tsconfig.json";
    throw Object.assign(new Error(`${message}; standard decorators are not supported`), {
      loc: node.loc.start,
    });
  }

  // The TypeScript loader jiti always adds the decorator `Reflect.metadata?.(...) || ((t) => t)`,
  // recognisable by its missing source location. Replace `(t) => t` by `() => {}`, since a
  // decorator's return value would overwrite the property's descriptor.
  const { expression } = node;
  if (!node.loc && t.isLogicalExpression(expression)) {
    expression.right = t.arrowFunctionExpression([], t.blockStatement([]));
    if (!options.emitDecoratorMetadata) node.expression = expression.right;
    else t.traverseFast(expression.left, (part: BabelNode) => deferTypeReference(t, part));
  }

  // Babel moves decorators above their class, which could push the class to later lines. Removing
  // their source locations makes Babel print them without line breaks, so the class keeps its line
  // numbers.
  t.traverseFast(node, (part: BabelNode) => void (part.loc = null));
};

/**
 * For a named type `T`, jiti's metadata is `typeof T === "undefined" ? Object : T`, which is wrong
 * for enums, and throws for a namespace of types. Turns it into `$module.designType(() => T)`.
 */
const deferTypeReference = (t: BabelNode, node: BabelNode): void => {
  if (!t.isConditionalExpression(node)) return;
  const callee = t.memberExpression(t.identifier("$module"), t.identifier("designType"));
  Object.assign(node, t.callExpression(callee, [t.arrowFunctionExpression([], node.alternate)]));
};

/**
 * Derives the decorator metadata of a named type from the value of that name, for projects without
 * a compiler. Returns null if the value is neither a class nor an enum.
 */
export const guessDesignType = (read: () => unknown): Function | null => {
  const value = orNull(read);
  if (typeof value === "function") return value;
  if (value === null || value === undefined) return null;

  // A numeric enum also maps its numbers back to their names.
  const members = Object.entries(typeof value === "object" ? value : { value })
    .filter(([key]) => Number.isNaN(Number(key)))
    .map(([, member]) => typeof member);
  if (members.every((type) => type === "number")) return Number;
  return members.every((type) => type === "string") ? String : null;
};

/** Removes the decorators of a class field, and returns a static block that applies them. */
const extractFieldDecorators = (t: BabelNode, field: BabelNode): BabelNode[] => {
  if (!t.isClassProperty(field) || !(field.decorators?.length > 0)) return [];

  const decorators = t.arrayExpression(
    field.decorators.map((decorator: BabelNode) => decorator.expression),
  );
  const self = t.thisExpression();
  const target = field.static ? self : t.memberExpression(self, t.identifier("prototype"));
  const isName = t.isIdentifier(field.key) && !field.computed;
  const key = isName ? t.stringLiteral(field.key.name) : t.cloneNode(field.key);
  const decorate = t.memberExpression(t.identifier("$module"), t.identifier("decorate"));

  field.decorators = null;
  const call = t.callExpression(decorate, [decorators, target, key]);
  return [t.staticBlock([t.expressionStatement(call)])];
};

/** Implements TypeScript's `__decorate` for a field. */
export const decorate = (decorators: readonly Function[], target: object, key: string): void => {
  let descriptor: PropertyDescriptor | undefined;
  for (const decorator of decorators.toReversed())
    descriptor = decorator?.(target, key, descriptor) || descriptor;
  if (descriptor !== undefined) Object.defineProperty(target, key, descriptor);
};

/**
 * Implements `useDefineForClassFields: false`: turns each field `x = 1` into `this.x = 1`. To keep
 * its line number, the assignment stays in place as the initialiser of a private dummy field. If
 * the constructor has parameter properties, which must be set first, the assignment becomes a
 * private method that the constructor calls.
 */
const assignFields = (t: BabelNode, body: BabelNode): void => {
  const constructor = body.body.find((member: BabelNode) =>
    t.isClassMethod(member, { kind: "constructor" }),
  );
  const isDeferred = constructor?.params.some((parameter: BabelNode) =>
    t.isTSParameterProperty(parameter),
  );
  const calls: BabelNode[] = [];
  const memberOfThis = (key: BabelNode, computed = false): BabelNode =>
    t.memberExpression(t.thisExpression(), t.cloneNode(key), computed);

  body.body = body.body.flatMap((field: BabelNode, index: number) => {
    const isPrivate = t.isClassPrivateProperty(field);
    if (!isPrivate && !t.isClassProperty(field)) return [field];
    if (!field.value) return isPrivate ? [field] : [];
    if (field.static || (isPrivate && !isDeferred)) return [field];

    const name = t.privateName(t.identifier(`$field${index}`));
    const target = memberOfThis(field.key, field.computed || t.isLiteral(field.key));
    const assignment = t.assignmentExpression("=", target, field.value);
    if (!isDeferred) return [t.classPrivateProperty(name, assignment)];

    calls.push(t.expressionStatement(t.callExpression(memberOfThis(name), [])));
    const block = t.blockStatement([t.expressionStatement(assignment)]);
    const method = t.classPrivateMethod("method", name, [], block);
    return isPrivate ? [t.classPrivateProperty(field.key), method] : [method];
  });

  const statements: BabelNode[] = constructor?.body.body ?? [];
  const afterSuper =
    statements.findIndex((statement) => t.isSuper(statement.expression?.callee)) + 1;
  statements.splice(afterSuper, 0, ...calls);
};
