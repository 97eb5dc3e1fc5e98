/**
 * Queries V8's inspector for what JavaScript hides, such as a function's scopes and position. The
 * queries are synchronous, because a session on the same thread calls back before `post` returns.
 */
import { type Runtime, Session } from "node:inspector";
import { mainGlobal } from "./main-realm.ts";
import { runsOn } from "./platform-support.ts";

/**
 * Runs a query in a short-lived inspector session, since an attached debugger slows V8 down.
 * Returns null if the inspector is unavailable or the query throws.
 */
export const withInspector = <T>(query: (session: Session) => T): T | null => {
  // In Deno, `post` is asynchronous. Its callback would run after `disconnect`, and throw.
  if (runsOn("Deno")) return null;

  let session: Session | undefined;
  try {
    session = new Session();
    session.connect();
    return query(session);
  } catch {
    return null;
  } finally {
    session?.disconnect();
  }
};

const GLOBAL = "the value that strategos inspects";

/**
 * Stores a value in a temporary global variable, and passes an expression for it to `use`. The
 * inspector can refer to a value only through such an expression.
 */
export const asGlobal = (value: object, use: (expression: string) => void): void => {
  Reflect.set(mainGlobal, GLOBAL, value);
  try {
    use(`globalThis[${JSON.stringify(GLOBAL)}]`);
  } finally {
    Reflect.deleteProperty(mainGlobal, GLOBAL);
  }
};

/** An internal property of a function, such as `[[Scopes]]`. */
export const internalProperty = (session: Session, callable: object, name: string) => {
  let found: Runtime.RemoteObject | undefined;
  asGlobal(callable, (expression) =>
    session.post("Runtime.evaluate", { expression }, (_, evaluated) => {
      const objectId = evaluated?.result.objectId ?? "";
      session.post("Runtime.getProperties", { objectId, ownProperties: true }, (_, properties) => {
        found = properties?.internalProperties?.find((property) => property.name === name)?.value;
      });
    }),
  );
  return found;
};
