/** Validates the argument of `vocabulary`, as far as the engine cannot do so with its line. */
import { expectThat, isRecord, refuse } from "./arguments.ts";
import type { Role, Vocabulary } from "./protocol-vocabulary.ts";
import { expectStores } from "./store.ts";

const EVENTS = { receives: "a message", timers: "a timer", requests: "a request" } as const;

export const expectVocabulary = (schemas: Vocabulary): void => {
  const call = "vocabulary({ roles: { node: { state: S.Struct({}) } } })";
  if (!isRecord(schemas) || !isRecord(schemas.roles)) refuse("a record of roles", call);
  for (const [name, role] of Object.entries(schemas.roles))
    if (isRecord(role)) expectDistinctTags(name, role, schemas.synchronous === true);
  expectStores(schemas);
};

/** A role has one rule for each tag, which could not tell two events of that name apart. */
const expectDistinctTags = (name: string, role: Role, isSynchronous: boolean): void => {
  const meanings = new Map<string, string>();
  if (role.durable !== undefined) meanings.set("Restart", "the rule for restarts");
  if (isSynchronous) meanings.set("Round", "the end of a round");
  for (const kind of ["receives", "timers", "requests"] as const)
    for (const tag of isRecord(role[kind]) ? Object.keys(role[kind]!) : []) {
      const earlier = meanings.get(tag);
      expectThat(
        earlier === undefined,
        `role ${name}: ${tag} is both ${earlier} and ${EVENTS[kind]}: ` +
          `write another name in ${kind}, with a rule of its own`,
      );
      meanings.set(tag, EVENTS[kind]);
    }
};
