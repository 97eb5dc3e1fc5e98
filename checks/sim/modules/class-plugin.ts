/**
 * Gives classes the semantics that `tsconfig.json` selects, where jiti's Babel has others or fails:
 * decorated fields, and fields that are assigned after the parameter properties.
 */
import type { AstNode, AstPath, Plugin } from "./babel.ts";

/** Cached results depend on the text of this file. */
export const CLASS_PLUGIN_URL = import.meta.url;

export interface ClassOptions {
  readonly emitDecoratorMetadata: boolean;
  readonly experimentalDecorators: boolean;
  readonly useDefineForClassFields: boolean;
}

/** The code that it emits uses `$module.decorate`. */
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
                node.body.push(...node.body.flatMap((member: AstNode) => decoration(t, member)));
                if (!options.useDefineForClassFields) assignFields(t, node);
              },
            },
          }),
      },
    },
  });

const adjustDecorator = (t: AstNode, { node }: AstPath, options: ClassOptions): void => {
  if (!options.experimentalDecorators && node.loc) {
    const message = "a decorator needs experimentalDecorators in tsconfig.json";
    throw Object.assign(new Error(`${message}; standard decorators are not supported`), {
      loc: node.loc.start,
    });
  }
  // jiti always adds `Reflect.metadata?.(...) || ((t) => t)`, whose result replaces the descriptor.
  const { expression } = node;
  if (!node.loc && t.isLogicalExpression(expression)) {
    expression.right = t.arrowFunctionExpression([], t.blockStatement([]));
    if (!options.emitDecoratorMetadata) node.expression = expression.right;
  }
  // Babel moves decorators above their class, whose lines they would push down.
  t.traverseFast(node, (part: AstNode) => void (part.loc = null));
};

/** Moves the decorators of a field into a static block. */
const decoration = (t: AstNode, field: AstNode): AstNode[] => {
  if (!t.isClassProperty(field) || !(field.decorators?.length > 0)) return [];
  const decorators = t.arrayExpression(field.decorators.map((one: AstNode) => one.expression));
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
 * Replaces the definition of each field by an assignment, which stays on its line. If the
 * constructor has parameter properties, it calls the assignments as private methods after those.
 */
const assignFields = (t: AstNode, body: AstNode): void => {
  const constructor = body.body.find((one: AstNode) =>
    t.isClassMethod(one, { kind: "constructor" }),
  );
  const isDeferred = constructor?.params.some((one: AstNode) => t.isTSParameterProperty(one));
  const calls: AstNode[] = [];
  const own = (key: AstNode, computed = false): AstNode =>
    t.memberExpression(t.thisExpression(), t.cloneNode(key), computed);
  body.body = body.body.flatMap((field: AstNode, index: number) => {
    const isPrivate = t.isClassPrivateProperty(field);
    if (!isPrivate && !t.isClassProperty(field)) return [field];
    if (!field.value) return isPrivate ? [field] : [];
    if (field.static || (isPrivate && !isDeferred)) return [field];
    const name = t.privateName(t.identifier(`$field${index}`));
    const target = own(field.key, field.computed || t.isLiteral(field.key));
    const assignment = t.assignmentExpression("=", target, field.value);
    if (!isDeferred) return [t.classPrivateProperty(name, assignment)];
    calls.push(t.expressionStatement(t.callExpression(own(name), [])));
    const block = t.blockStatement([t.expressionStatement(assignment)]);
    const method = t.classPrivateMethod("method", name, [], block);
    return isPrivate ? [t.classPrivateProperty(field.key), method] : [method];
  });
  const statements: AstNode[] = constructor?.body.body ?? [];
  const afterSuper = statements.findIndex((one) => t.isSuper(one.expression?.callee)) + 1;
  statements.splice(afterSuper, 0, ...calls);
};
