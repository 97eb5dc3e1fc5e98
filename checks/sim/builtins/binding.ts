/** Node's native bindings. A patch there also reaches functions that were taken before a search. */
import process from "node:process";

type Binding = Readonly<Record<string, Function | undefined>>;

export const binding = (name: string): Binding => {
  const { noDeprecation } = process;
  // Under `--pending-deprecation` the user would be warned of our call.
  if (noDeprecation !== true) process.noDeprecation = true;
  try {
    return Reflect.apply(Reflect.get(process, "binding"), process, [name]);
  } finally {
    if (noDeprecation !== true) Reflect.deleteProperty(process, "noDeprecation");
  }
};
