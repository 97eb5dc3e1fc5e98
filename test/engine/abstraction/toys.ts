/** Synchronous toy models in which an abstraction joins states that differ in what matters. */
import {
  become,
  int,
  type Model,
  type Property,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Pass = signed({});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(1, 1), opensIn: int(1, 4) }),
  synchronous: true,
  roles: {
    spy: { state: S.Struct({}), receives: { Show: { pass: Pass } } },
    clerk: {
      state: S.Struct({ hasAnswered: S.Boolean }),
      receives: { Ask: { isPolite: S.Boolean } },
    },
    guard: {
      state: S.Struct({ heard: S.NullOr(S.Boolean), isOpen: S.Boolean }),
      receives: { Tell: { isPolite: S.Boolean }, Show: { pass: Pass } },
    },
  },
});

export { observe };

export const guards = observe({ guard: (guard) => guard });

/**
 * In round 0 a traitor may ask a clerk, who tells both guards how it was asked, and then forgets that.
 * A polite traitor gets a signed pass, which opens a guard's door in the round `opensIn` only.
 */
export const embassy = (properties: Readonly<Record<string, Property>>, opensIn = 1): Model =>
  model({
    name: "embassy",
    source: "this file",
    population: () => ({ spy: 1, clerk: 1, guard: 2 }),
    traitors: { spy: "traitors" },
    initial: {
      spy: () => [become({})],
      clerk: () => [become({ hasAnswered: false })],
      guard: () => [become({ heard: null, isOpen: false })],
    },
    rules: {
      spy: rules.spy({ Show: () => null, Round: () => null }),
      clerk: rules.clerk({
        Ask: ({ hasAnswered }, { from, round, isPolite }, { self, nodes }) =>
          hasAnswered || round > 0
            ? null
            : become(
                { hasAnswered: true },
                to(nodes.guard, "Tell", { isPolite }),
                to(isPolite ? [from] : [], "Show", { pass: { by: self } }),
              ),
        Round: (clerk, { round }) => (round < 4 ? become(clerk) : null),
      }),
      guard: rules.guard({
        Tell: (guard, { from, isPolite }, { nodes }) =>
          nodes.clerk.includes(from) ? become({ ...guard, heard: isPolite }) : null,
        Show: (guard, { round, pass }, { nodes, parameters }) =>
          round === parameters.opensIn && nodes.clerk.includes(pass.by)
            ? become({ ...guard, isOpen: true })
            : null,
        // Forgetting joins the states in which the traitor has a pass with those in which it has none.
        Round: (guard, { round }) => (round === 2 ? become({ ...guard, heard: null }) : null),
      }),
    },
    properties,
    scenarios: { one: { parameters: { traitors: 1, opensIn } } },
    bugs: {},
  });
