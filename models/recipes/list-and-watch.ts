/**
 * List and watch: a controller runs exactly the pods that a store such as Kubernetes' API or etcd
 * holds. It lists them, and watches for changes from the listing's revision. When the watch breaks
 * or the controller restarts, it lists again. Meanwhile, a user replaces one pod by another.
 *
 * Source    "Kubernetes API Concepts", section "Efficient detection of changes": the "list", the
 *           "watch" that follows it, and the recovery from "410 Gone".
 * Network   delays requests and events. A watch may break, and a request may time out. The
 *           controller may crash and restart, while its pods keep running.
 * Left out  Work queues: starting and stopping a pod is instant. Resuming a watch from its last
 *           event, which saves a listing. Status that the controller writes back.
 */
import {
  add,
  always,
  alwaysStep,
  atQuiescence,
  become,
  cite,
  empty,
  equal,
  eventuallyAlways,
  remove,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Pod = S.Literal("old", "new");
const { model, observe, rules, stores } = vocabulary({
  parameters: S.Struct({}),
  stores: { pods: { key: Pod, value: S.Literal("wanted") } },
  roles: {
    controller: { state: S.Struct({ running: S.ReadonlySet(Pod) }), durable: ["running"] },
    user: { state: S.Struct({}) },
  },
});
const { pods } = stores;

const controller = rules.controller({
  // A listing replaces all that the controller knew: a missed deletion shows only as an absent key.
  // The watch starts at the listing's revision, so that no change falls between the two.
  PodsListed: cite("list", (_, { values, revision }) =>
    become({ running: new Set(values.keys()) }, pods.watch({ after: revision })),
  ),
  PodsChanged: cite("watch", ({ running }, { changes: [{ key, value }] }) =>
    become({ running: value === undefined ? remove(running, key) : add(running, key) }),
  ),
  PodsWatchBroken: cite("410 Gone", (node) => become(node, pods.list())),
  PodsFailed: cite("list", (node) => become(node, pods.list())),
  Restart: cite("list", (node) => become(node, pods.list())),
});

// The user creates the new pod only once the old one is deleted, and repeats a request that fails.
const user = rules.user({
  PodsDeleted: cite("watch", (node) => become(node, pods.write("new", "wanted"))),
  PodsWritten: cite("watch", (node) => become(node)),
  // accepted mutant `pods.delete("old")`, `pods.write("new", "wanted")`: the user may give up
  PodsFailed: cite("watch", (node, { operation }) =>
    become(node, operation === "delete" ? pods.delete("old") : pods.write("new", "wanted")),
  ),
});

const names = observe({
  controller: ({ running }) => [...running].toSorted(),
  pods: ({ values }) => [...values.keys()].toSorted(),
});

export default model({
  name: "list-and-watch",
  source: "Kubernetes API Concepts",
  population: () => ({ controller: 1, user: 1 }),
  initial: {
    pods: () => [["old", "wanted"]],
    controller: () => [become({ running: empty }, pods.list())],
    user: () => [become({}, pods.delete("old"))],
  },
  rules: { controller, user },
  properties: {
    /** The controller starts the new pod. */
    replaces: sometimes(names, ({ controller }) => controller[0]!.includes("new")),
    /** The two pods never run together, since the store never held both. */
    "never-both": always(names, ({ controller }) => controller[0]!.length <= 1),
    /** The controller never goes back in time: once the new pod runs, it stays. */
    "never-back": alwaysStep(
      names,
      (before, after) =>
        !before.controller[0]!.includes("new") || after.controller[0]!.includes("new"),
    ),
    /** When nothing more happens, exactly the wanted pods run. */
    converges: atQuiescence(names, ({ controller, pods }) => equal(controller[0], pods[0])),
    /** In the end the wanted pods run. Unlike `converges`, this fails if a retry loops forever. */
    settles: eventuallyAlways(names, ({ controller, pods }) => equal(controller[0], pods[0])),
  },
  scenarios: {
    /** The watch breaks once, perhaps by a compaction, and one request times out. */
    "broken-watch": {
      parameters: {},
      faults: { brokenWatch: 1, lostReply: 1 },
      expect: { verdict: "holds-within-bounds", states: 1_317, generated: 2_850, depth: 15 },
    },
    /** The controller crashes, and misses the changes that are made while it is down. */
    restarts: {
      parameters: {},
      faults: { crash: { controller: 1 }, restart: 1 },
      expect: { verdict: "holds-within-bounds", states: 417, generated: 966, depth: 14 },
    },
    /**
     * A limit of the design: it needs consistent listings. One from a lagging cache, as with
     * `resourceVersion=0`, takes a restarted controller back in time.
     */
    "stale-listing": {
      parameters: {},
      faults: { crash: { controller: 1 }, restart: 1, staleList: 1 },
      expect: { verdict: "violated", property: "never-back", length: 9 },
    },
  },
  bugs: {
    /** The watch starts from now, and misses a change that was made since the listing. */
    "watches-from-now": {
      breaks: "converges",
      in: "broken-watch",
      length: 7,
      rules: {
        controller: {
          PodsListed: (_, { values }) => become({ running: new Set(values.keys()) }, pods.watch()),
        },
      },
    },
    /** The controller starts the listed pods, but stops a pod only on an event, which it missed. */
    "merges-the-listing": {
      breaks: "never-both",
      in: "restarts",
      length: 9,
      rules: {
        controller: {
          PodsListed: ({ running }, { values, revision }) =>
            become(
              { running: new Set([...running, ...values.keys()]) },
              pods.watch({ after: revision }),
            ),
        },
      },
    },
    /** After a broken watch, the controller opens a new one without listing again. */
    "does-not-list-again": {
      breaks: "converges",
      in: "broken-watch",
      length: 9,
      rules: { controller: { PodsWatchBroken: (node) => become(node, pods.watch()) } },
    },
  },
});
