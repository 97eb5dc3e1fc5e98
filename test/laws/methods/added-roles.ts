/** Roles that can be added to any model, and that never communicate with its nodes. */
import {
  become,
  countdown,
  int,
  type Model,
  Schema as S,
  timeout,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { varied } from "../outcome.ts";
import type { Any } from "../table-models.ts";

interface AddedRole {
  readonly declared: Model["vocabulary"]["roles"][string];
  readonly initial: (context: Any) => readonly Any[];
  readonly rules: Model["rules"][string];
}

const withRole = (model: Model, name: string, { declared, initial, rules }: AddedRole): Model => ({
  ...model,
  vocabulary: { ...model.vocabulary, roles: { ...model.vocabulary.roles, [name]: declared } },
  population: (parameters) => ({ ...model.population(parameters), [name]: 1 }),
  initial: { ...model.initial, [name]: initial },
  rules: { ...model.rules, [name]: rules },
});

const PERIOD = 2;

const CLOCK: AddedRole = {
  declared: {
    state: S.Struct({ left: countdown(PERIOD), ticks: int(0, 2) }),
    timers: { Tick: {} },
  },
  initial: () => [become({ left: PERIOD, ticks: 0 })],
  rules: {
    Tick: timeout(
      ({ left }: Any) => left,
      ({ ticks }: Any) =>
        ticks < 2 ? become({ left: ticks === 0 ? PERIOD : 0, ticks: ticks + 1 }) : null,
    ),
  },
};

/** Adds a node whose timer `Tick` fires twice. The scenario skips the instants between two ticks. */
export const withClock = (model: Model): Model =>
  varied(withRole(model, "clock", CLOCK), { resolution: PERIOD, discrete: true });

const bystander = { state: S.Struct({ isDone: S.Boolean }), receives: { Unsent: {}, Note: {} } };
const { to } = vocabulary({ parameters: S.Struct({}), roles: { bystander } });

/** Adds a node with a constant field, a message that nobody sends, and a rule without effect. */
export const withBystander = (model: Model): Model =>
  withRole(model, "bystander", {
    declared: bystander,
    initial: ({ self }) => [become({ isDone: false }, to(self, "Note"))],
    rules: {
      Unsent: () => null,
      Note: (state) => become(state),
      ...(model.vocabulary.synchronous && { Round: () => null }),
    },
  });

/** Adds a node that may send itself an obsolete message. */
export const withObsoleteNote = (model: Model): Model => ({
  ...withRole(model, "bystander", {
    declared: bystander,
    initial: ({ self }) => [become({ isDone: false }), become({ isDone: false }, to(self, "Note"))],
    rules: { Unsent: () => null, Note: () => null },
  }),
  obsolete: { bystander: { Note: () => true } },
});
