/** Reads the variables that a function closes over, through the V8 inspector. It runs no user code. */
import { Session } from "node:inspector";

/** Passes values to and from the inspector, which can name only globals. */
const BOX = "the function whose variables strategos reads";

interface Scope {
  readonly description: string;
  readonly object: Record<string, unknown>;
}

/**
 * The current values of those `names` that are variables in the function's enclosing scopes, other
 * than globals. Empty if the inspector is unavailable.
 */
export const closedOver = (of: object, names: Iterable<string>): ReadonlyMap<string, unknown> => {
  const scopes = scopesOf(of).filter(({ description }) => !/^(?:Global|With)/.test(description));
  const values = new Map<string, unknown>();
  for (const name of names) {
    const found = scopes.map(({ object }) => Object.getOwnPropertyDescriptor(object, name));
    const variable = found.find((descriptor) => descriptor !== undefined);
    if (variable !== undefined) values.set(name, variable.value);
  }
  return values;
};

/** A session on the same thread calls back before `post` returns. */
const scopesOf = (of: object): readonly Scope[] => {
  const box = { of, scopes: [] as ArrayLike<Scope> };
  const inBox = `globalThis[${JSON.stringify(BOX)}]`;
  let session: Session | undefined;
  Reflect.set(globalThis, BOX, box);
  try {
    const connected = (session = new Session());
    connected.connect();
    connected.post("Runtime.evaluate", { expression: `${inBox}.of` }, (_, evaluated) => {
      const objectId = evaluated?.result.objectId ?? "";
      connected.post("Runtime.getProperties", { objectId, ownProperties: true }, (_, found) => {
        const list = found?.internalProperties?.find(({ name }) => name === "[[Scopes]]");
        connected.post("Runtime.callFunctionOn", {
          objectId: list?.value?.objectId ?? "",
          functionDeclaration: `function () { ${inBox}.scopes = this; }`,
        });
      });
    });
  } catch {
    // Reports then show no variables.
  } finally {
    session?.disconnect();
    Reflect.deleteProperty(globalThis, BOX);
  }
  return Array.from(box.scopes);
};
