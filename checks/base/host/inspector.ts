/** Asks the V8 inspector about values. A session on the same thread calls back before `post` returns. */
import { type Runtime, Session } from "node:inspector";
import { mainGlobal } from "./main-realm.ts";

/** Connects only for one query, since a debugger slows V8 down. Null if it is unavailable or in use. */
export const withInspector = <T>(query: (session: Session) => T): T | null => {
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

/** The inspector can name only globals, so a value is made one while an expression for it is used. */
export const asGlobal = (value: object, use: (expression: string) => void): void => {
  Reflect.set(mainGlobal, GLOBAL, value);
  try {
    use(`globalThis[${JSON.stringify(GLOBAL)}]`);
  } finally {
    Reflect.deleteProperty(mainGlobal, GLOBAL);
  }
};

/** An internal property of a function, such as `[[Scopes]]`. */
export const internalProperty = (session: Session, of: object, name: string) => {
  let found: Runtime.RemoteObject | undefined;
  asGlobal(of, (expression) =>
    session.post("Runtime.evaluate", { expression }, (_, evaluated) => {
      const objectId = evaluated?.result.objectId ?? "";
      session.post("Runtime.getProperties", { objectId, ownProperties: true }, (_, properties) => {
        found = properties?.internalProperties?.find((one) => one.name === name)?.value;
      });
    }),
  );
  return found;
};
