/** Makes a name that `Schema` lacks an error, which says what to write instead. */

/** Our spellings, with the names that `effect`, Zod and others have for them, in lower case. */
const SPELLINGS: Readonly<Record<string, readonly string[]>> = {
  "S.Boolean": ["boolean", "bool"],
  "S.String": ["string"],
  "S.Null": ["null"],
  "int(min, max)": ["number", "int", "integer", "natural", "nonnegativeint"],
  "int(min, max), or a countdown for a deadline": ["date"],
  'S.Literal("a", "b")': ["literal", "literals", "enum", "enums"],
  "S.Struct({ ... })": ["struct", "object", "taggedstruct", "class"],
  "S.Array(item)": ["array", "list"],
  "S.Tuple(A, B)": ["tuple"],
  "S.Union(A, B)": ["union", "discriminatedunion"],
  "S.NullOr(schema)": ["nullor", "nullable", "option", "optionfromself", "undefinedor"],
  "S.ReadonlySet(member)": ["readonlyset", "set", "hashset", "readonlysetfromself"],
  "S.ReadonlyMap({ key, value })": ["readonlymap", "map", "hashmap", "readonlymapfromself"],
  "S.Record({ key, value })": ["record"],
  "S.Struct({ ...A.fields, ...B.fields })": ["extend", "pick", "omit"],
  "S.optional(schema)": ["optionalwith", "optionalkey"],
  "S.between(min, max)": ["positive", "greaterthan", "greaterthanorequalto", "lessthanorequalto"],
};

/** Loaders, serialisers and test runners read these names of any object, and expect no error. */
const READ_BY_TOOLS = /^(?:then|default|toJSON|ast|asymmetricMatch|nodeType|tagName|[^a-zA-Z].*)$/;

/** Returns its argument, frozen, with a prototype that throws for every other name. */
export const refusingOtherNames = <Names extends object>(known: Names): Readonly<Names> => {
  const get = (plain: object, name: string | symbol): unknown => {
    if (typeof name === "symbol" || name in plain || READ_BY_TOOLS.test(name))
      return Reflect.get(plain, name);

    const meant = Object.keys(SPELLINGS).find((our) =>
      SPELLINGS[our]!.includes(name.toLowerCase()),
    );
    const remedy = meant ?? `one of ${Object.keys(known).join(", ")}`;
    throw new Error(`Schema has no ${name}; use ${remedy}`);
  };
  return Object.freeze(Object.setPrototypeOf(known, new Proxy({}, { get })));
};
