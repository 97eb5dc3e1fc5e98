/**
 * Shared stores, for designs without messages of their own. They are only shorthand: `model`
 * expands each to the role of `store-server.ts`, and to a message for each reply that a role has a
 * rule for.
 */
import { expectSchema, expectThat, isRecord, refuse } from "./arguments.ts";
import type { Bug } from "./protocol-scenarios.ts";
import type { Context, Model, Role, Vocabulary } from "./protocol-types.ts";
import { Schema as S } from "./schema.ts";
import {
  BREAK_WATCH,
  type DeclaredStore,
  leaseTag,
  NEXT_PAGE,
  replyTag,
  STORE,
  storesOf,
} from "./store-names.ts";
import { type Server, standingFor } from "./store-replies.ts";
import { lateTagsOf, replyFields, requestFields, storeRole } from "./store-schemas.ts";
import {
  generated,
  servingRules,
  storeRules,
  type Update,
  updateOperation,
} from "./store-server.ts";
import { storeState } from "./store-state.ts";

// ── The declaration ─────────────────────────────────────────────────────────────────────────────

const PARTS = ["key", "value", "compare", "updates"];
const NAMED_PARTS = [...PARTS, "id", "history", "ordered", "expiring"];
const RESERVED_FIELDS = ["key", "from", "late"];
const NAMED_FIELDS = ["id", "serial", "withoutReply"];
/** Observations and fault budgets have parts of these names, beside those of stores. */
const RESERVED_NAMES = ["history", "times", "behind"];

const exampleOf = (where: string): string =>
  `${where}: { key: S.Literal("lease"), value: S.Struct({ ... }) }`;

const expectDeclaration = (where: string, store: DeclaredStore, parts: readonly string[]): void => {
  const known = store.isNamed ? NAMED_PARTS : PARTS;
  const unknown = parts.find((part) => !known.includes(part));
  const hint = NAMED_PARTS.includes(unknown ?? "") ? `; only a store in stores has ${unknown}` : "";
  expectThat(
    unknown === undefined,
    `${where}: unknown part "${unknown}"; known: ${known.join(", ")}${hint}`,
  );
  const { key, value, id = key, compare = "version", updates = {}, history = 0 } = store;
  for (const schema of [key, value]) expectSchema(schema, exampleOf(where));
  expectSchema(id, `${where}: { key, value, id: int(1, 3) }`);
  const { expiring = key, ordered = false } = store;
  expectSchema(expiring, `${where}: { key, value, expiring: S.Literal("lock") }`);
  expectThat(typeof ordered === "boolean", `${where}.ordered: write true or false`);
  expectThat(
    ["version", "value"].includes(compare),
    `${where}.compare: write "version" or "value"`,
  );
  expectThat(Number.isInteger(history) && history >= 0, `${where}.history: write a whole number`);
  expectThat(
    compare !== "value" || store.history === undefined,
    `${where}.history: with compare: "value" a watch starts only from now, so leave it out`,
  );
  if (!isRecord(updates) || !Object.values(updates).every(isRecord))
    refuse("the fields of each update", "updates: { Add: { amount: int(1, 2) } }");
  expectThat(
    Object.keys(updates).length === 0 || !S.is(value)(null),
    `${where}.value: an update returns null for a conflict, so null cannot be a value: use an S.Struct`,
  );
};

const expectFree = (where: string, given: object = {}, ...taken: readonly string[]): void => {
  const name = taken.find((key) => Object.hasOwn(Object(given), key));
  expectThat(name === undefined, `${where}: the name ${name} is taken by the store: rename it`);
};

const expectFreeNames = (where: string, store: DeclaredStore, { roles }: Vocabulary): void => {
  const { name: own, isNamed, updates = {} } = store;
  expectThat(!(own in roles), `the name ${own} is taken by the store: rename the role`);
  const internal = [...lateTagsOf(store), ...(isNamed ? [NEXT_PAGE, BREAK_WATCH] : [])];
  const timers = store.expiring === undefined ? [] : [leaseTag(store)];
  const everywhere = [...Object.keys(replyFields(store)), ...internal, ...timers];
  const builtIn = [...everywhere, ...Object.keys(requestFields({ ...store, updates: {} }))];
  expectFree(`${where}.updates`, updates, ...builtIn, "BeforeMessage", "Restart");
  for (const [name, fields] of Object.entries(updates))
    expectFree(
      `${where}.updates.${name}`,
      fields,
      ...RESERVED_FIELDS,
      ...(isNamed ? NAMED_FIELDS : []),
    );
  for (const [name, role] of Object.entries(roles)) {
    expectFree(`role ${name}`, { ...role?.timers, ...role?.requests }, ...everywhere);
    expectFree(`role ${name}`, role?.receives, ...builtIn, ...Object.keys(updates));
  }
};

/** Validates the `store` and `stores` of a vocabulary. */
export const expectStores = (vocabulary: Vocabulary): void => {
  const { store: single, stores = {}, synchronous } = vocabulary;
  if (!isRecord(stores)) refuse("a record of stores", `stores: { ${exampleOf("leases")} }`);
  expectThat(single === undefined || !(STORE in stores), "stores.store: store has that name");
  for (const store of storesOf(vocabulary)) {
    const { name, isNamed } = store;
    const [where, written] = isNamed ? [`stores.${name}`, stores[name]] : [STORE, single];
    if (!isRecord(written)) refuse("the schemas of a key and a value", exampleOf(where));
    expectThat(
      /^[a-z][A-Za-z0-9]*$/.test(name) && !RESERVED_NAMES.includes(name),
      `${where}: write a name such as blobStore, other than ${RESERVED_NAMES.join(", ")}`,
    );
    expectDeclaration(where, store, Object.keys(written!));
    expectThat(!synchronous, "a store cannot be used in synchronous rounds");
    expectFreeNames(where, store, vocabulary);
  }
};

// ── The expansion ───────────────────────────────────────────────────────────────────────────────

/** Maps the values of a record. What is no record passes unchanged, for the checker to report. */
const mapped = <T extends object | undefined>(
  table: T,
  map: (value: NonNullable<T>[keyof NonNullable<T>], name: string) => unknown,
): T =>
  isRecord(table)
    ? (Object.fromEntries(Object.entries(table!).map(([name, one]) => [name, map(one, name)])) as T)
    : table;

const rolesOf = (server: Server, { roles }: Vocabulary): Vocabulary["roles"] => ({
  ...mapped(roles, (role, name): Role => {
    const replies = Object.entries(replyFields(server)).filter(([tag]) =>
      server.handled[name]!.includes(tag),
    );
    if (replies.length === 0) return role;
    return { ...role, receives: { ...role.receives, ...Object.fromEntries(replies) } };
  }),
  [server.name]: storeRole(server),
});

const initialOf = (store: DeclaredStore, entries: (context: Context) => unknown = () => []) => {
  const call = `initial: { ${store.name}: () => [[key, value]] }`;
  if (typeof entries !== "function") refuse("a function", call);
  return standingFor(entries, (context: Context) => {
    const given = entries(context);
    const pairs: readonly unknown[] | null =
      Symbol.iterator in Object(given) ? [...(given as Iterable<unknown>)] : null;
    if (!pairs?.every((pair) => Array.isArray(pair) && pair.length === 2))
      refuse("keys with their values", call);
    return [{ state: storeState(store, pairs as readonly unknown[][]), sends: [] }];
  });
};

const updateRules = (server: Server, table: object) =>
  Object.fromEntries(
    Object.entries(table).flatMap(([tag, update]: [string, unknown]) => {
      if (typeof update !== "function") return [[tag, update] as const];
      const isDeclared = Object.hasOwn(server.updates ?? {}, tag);
      expectThat(
        isDeclared,
        `rules.${server.name}: ${tag} is not declared in ${server.name}.updates`,
      );
      return servingRules(server, tag, updateOperation(update as Update)).map(
        ([name, rule]) =>
          [name, name === tag ? standingFor(update, rule) : generated(rule)] as const,
      );
    }),
  );

/**
 * A bug may use another operation than the model, and so need a rule for another reply. The role
 * must then receive that reply, so this gives the model a rule that reports the missing one.
 * `Watching` is exempt, since the store would send it to the model too.
 */
const withRepliesOfBugs = ({ rules, bugs }: Model, store: DeclaredStore): Model["rules"] => {
  const tags = Object.keys(replyFields(store)).filter((tag) => tag !== replyTag(store, "Watching"));
  return mapped(rules, (table, role) => {
    const added = tags.filter(
      (tag) =>
        table?.[tag] === undefined &&
        Object.values(bugs ?? {}).some((bug) => bug?.rules?.[role]?.[tag] !== undefined),
    );
    const missing = (tag: string) =>
      generated(() =>
        expectThat(false, `the store replies ${tag}, but ${role} has no rule ${tag}`),
      );
    if (added.length === 0) return table;
    return { ...table, ...Object.fromEntries(added.map((tag) => [tag, missing(tag)])) };
  });
};

const withStore = (model: Model, store: DeclaredStore): Model => {
  const { vocabulary, population, initial } = model;
  if (!isRecord(model.rules) || !isRecord(initial) || typeof population !== "function")
    refuse("population, initial and rules", "model({ name, population, initial, rules, ... })");
  expectThat(model.traitors === undefined, "a model with a store cannot have traitors");
  const { name } = store;
  const rules = withRepliesOfBugs(model, store);
  const replies = Object.keys(replyFields(store));
  const handled = Object.fromEntries(
    Object.keys(vocabulary.roles).map((role) => [
      role,
      replies.filter((tag) => rules[role]?.[tag] !== undefined),
    ]),
  );
  const server = { ...store, handled };
  const expanded = <T extends object | undefined>(tables: T): T =>
    mapped(tables, (table: unknown, role) =>
      role === name && isRecord(table) ? updateRules(server, table as object) : table,
    );
  const own = expanded(rules);
  const builtIn = mapped(storeRules(server), generated);
  const bugOf = (bug: Bug): Bug => ({ ...bug, rules: expanded(bug.rules ?? {}) });
  return {
    ...model,
    vocabulary: { ...vocabulary, roles: rolesOf(server, vocabulary) },
    population: standingFor(population, (given: unknown) => ({ ...population(given), [name]: 1 })),
    initial: { ...initial, [name]: initialOf(store, initial[name]) },
    rules: { ...own, [name]: { ...builtIn, ...own[name] } } as Model["rules"],
    bugs: mapped(model.bugs, (bug) => (isRecord(bug) ? bugOf(bug) : bug)),
  };
};

/** Expands each store of a model into a role, messages and rules. */
export const withStores = (model: Model): Model =>
  storesOf(model.vocabulary).reduce(withStore, model);
