/** A controller keeps a cache of the pods, by listing them and then watching them. */
import {
  add,
  atQuiescence,
  become,
  empty,
  equal,
  int,
  remove,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Name = S.Literal("a", "b");
const { model, observe, rules, stores } = vocabulary({
  parameters: S.Struct({ controllers: int(1, 2) }),
  stores: { pods: { key: Name, value: S.Literal("running") } },
  roles: {
    controller: { state: S.Struct({ cache: S.ReadonlySet(Name) }), durable: [] },
    user: { state: S.Struct({}), requests: { Remove: {}, Create: {} } },
  },
});
const { pods } = stores;

const controller = rules.controller({
  PodsListed: (_, { values, revision }) =>
    become({ cache: new Set(values.keys()) }, pods.watch({ after: revision })),
  PodsChanged: ({ cache }, { changes: [{ key, value }] }) =>
    become({ cache: value === undefined ? remove(cache, key) : add(cache, key) }),
  PodsWatchBroken: (node) => become(node, pods.list()),
  PodsFailed: (node) => become(node, pods.list()),
  Restart: (node) => become(node, pods.list()),
});

const user = rules.user({
  Remove: (node) => become(node, pods.delete("a")),
  Create: (node) => become(node, pods.write("b", "running")),
  PodsDeleted: (node) => become(node),
  PodsWritten: (node) => become(node),
  PodsFailed: (node) => become(node),
});

const names = observe({
  controller: ({ cache }) => cache,
  pods: ({ values }) => new Set(values.keys()),
});
const once = { parameters: { controllers: 1 }, limits: { Remove: 1, Create: 1 } };
export default model({
  name: "controller",
  source: "the informers of Kubernetes",
  population: ({ controllers }) => ({ controller: controllers, user: 1 }),
  initial: {
    pods: () => [["a", "running"]],
    controller: () => [become({ cache: empty }, pods.list())],
    user: () => [become({})],
  },
  rules: { controller, user },
  properties: {
    converges: atQuiescence(names, (all) =>
      all.controller.every((cache) => equal(cache, all.pods[0])),
    ),
    "sees-b": sometimes(names, (all) => all.controller.some((cache) => cache.has("b"))),
  },
  scenarios: {
    calm: once,
    broken: { ...once, faults: { brokenWatch: 1 } },
    faulty: { ...once, faults: { brokenWatch: 1, staleList: 1, lostReply: 1 } },
    restarts: { ...once, faults: { crash: { controller: 1 }, restart: 1, pagedList: 1 } },
  },
  bugs: {
    "watches-from-now": {
      breaks: "converges",
      in: "calm",
      length: 9,
      rules: {
        controller: {
          PodsListed: (_, { values }) => become({ cache: new Set(values.keys()) }, pods.watch()),
        },
      },
    },
    "merges-the-listing": {
      breaks: "converges",
      in: "broken",
      length: 13,
      rules: {
        controller: {
          PodsListed: ({ cache }, { values, revision }) =>
            become(
              { cache: new Set([...cache, ...values.keys()]) },
              pods.watch({ after: revision }),
            ),
        },
      },
    },
  },
});
