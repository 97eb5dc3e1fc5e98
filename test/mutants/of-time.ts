/** Mutants in time, and in connections that break. */
import type { Mutant } from "./mutant.ts";

const JUMPS: readonly string[] = ["test/semantics/time-jumps.test.ts"];
const CONNECTIONS: readonly string[] = ["test/semantics/network/connections.test.ts"];
const LATE: readonly string[] = ["test/semantics/network/late-messages.test.ts"];
const DENSE: readonly string[] = ["test/analyses/check/dense-time.full.test.ts"];
const TIMELY: readonly string[] = ["test/semantics/stabilisation.test.ts"];
const ZONES: readonly string[] = ["test/reference/zones.full.test.ts"];
const RANDOM: readonly string[] = ["test/fuzz/time.full.test.ts"];

export const TIME: readonly Mutant[] = [
  {
    name: "a-step-forgets-that-the-network-has-stabilised",
    class: "unsound verdict",
    file: "checks/engine/memos/cells.ts",
    find: "this.coalition(cell), this.hasStabilised(cell))",
    replace: "this.coalition(cell))",
    tests: TIMELY,
  },
  {
    name: "symmetry-forgets-that-the-network-has-stabilised",
    class: "unsound verdict",
    file: "checks/engine/symmetry/images.ts",
    find: ", from.hasStabilised(id))",
    replace: ")",
    tests: TIMELY,
  },
  {
    name: "time-jumps-over-what-a-property-observes-once-timely",
    class: "unsound verdict",
    file: "checks/model/standings.ts",
    find: ", isNetworkTimely(instance, true)]",
    replace: "]",
    tests: TIMELY,
  },
  {
    name: "time-jumps-over-what-a-property-observes",
    class: "unsound verdict",
    file: "checks/semantics/time/clock.ts",
    find: " || observableText(instance, node, later) !== seen",
    replace: "",
    tests: JUMPS,
  },
  {
    name: "time-jumps-over-a-strongly-fair-action",
    class: "wrong liveness verdict",
    file: "checks/model/instance/time.ts",
    find: "mayJump: stronglyFair.length === 0",
    replace: "mayJump: true",
    tests: JUMPS,
  },
  {
    name: "time-skips-instants-with-a-message-in-flight",
    class: "unsound verdict",
    file: "checks/semantics/time/passage.ts",
    find: "hasMessages ? 0 : clock.idle",
    replace: "clock.idle",
    tests: RANDOM,
  },
  {
    name: "time-waits-for-a-paused-node",
    class: "wrong fault semantics",
    file: "checks/semantics/time/passage.ts",
    find: "isUp && !paused.has(node) &&",
    replace: "isUp &&",
    tests: RANDOM,
  },
  {
    name: "slow-clock-keeps-time",
    class: "wrong fault semantics",
    file: "checks/engine/memos/time-memo.ts",
    find: "node === stoppedNode ? 0 : duration",
    replace: "duration",
    tests: RANDOM,
  },
  {
    name: "strict-bounds-count-as-closed",
    class: "unsound verdict",
    file: "checks/engine/reductions/digitization/constraints.ts",
    find: "probe.roundsUp === true ? [0] : [...fractionsOf(between, unit), unit]",
    replace: "[]",
    tests: ZONES,
  },
  {
    name: "a-first-countdown-counts-as-aligned",
    class: "unsound verdict",
    file: "checks/engine/reductions/digitization/aligned.ts",
    find: "if (needsWholeInstant && !isDueIn(node, before)) return false;",
    replace: "",
    tests: DENSE,
  },
  {
    name: "a-second-countdown-counts-as-aligned",
    class: "unsound verdict",
    file: "checks/engine/reductions/digitization/aligned.ts",
    find: "startsCountdown !== true ||",
    replace: "true ||",
    tests: DENSE,
  },
  {
    name: "countdowns-of-faulty-nodes-count-as-aligned",
    class: "unsound verdict",
    file: "checks/engine/reductions/digitization/aligned.ts",
    find: "if (hasFaultyNode || ",
    replace: "if (",
    tests: DENSE,
  },
  {
    name: "regions-forget-the-order-of-fractions",
    class: "unsound verdict",
    file: "checks/semantics/time/regions.ts",
    find: "left - unit + (fractions.length + 1) * tick",
    replace: "left - unit + Math.max(1, fractions.length) * tick",
    tests: ZONES,
  },
  {
    // After partial-order reduction has fallen back, the memos for whole units of time stand in for
    // the memos of clock regions, so the regions seem to confirm the pass.
    name: "regions-reuse-the-memos-of-a-reduced-search",
    class: "unsound verdict",
    file: "checks/analyses/check/time/dense-time.ts",
    find: "const regions = await",
    replace:
      "const regions = this.#task.options.reduce === false ? { tables, isRefuted: false } : await",
    tests: DENSE,
  },
  {
    name: "overdue-timer-stops-time",
    class: "unsound verdict",
    file: "checks/semantics/time/passage.ts",
    find: "(pool) => left[pool] !== 0",
    replace: "() => true",
    tests: DENSE,
  },
  {
    name: "crashing-node-sends-on-a-broken-connection",
    class: "wrong fault semantics",
    file: "checks/engine/transitions/fault-lists.ts",
    find: "this.#writer.sendsOverConnections(sentBeforeCrash, action, inbox)",
    replace: "sentBeforeCrash",
    tests: RANDOM,
  },
  {
    name: "every-end-closes-before-it-reconnects",
    class: "unsound verdict",
    file: "checks/semantics/network/inbox.ts",
    find: "(closesFirst ? 1 : maxBroken)",
    replace: "1",
    tests: LATE,
  },
  {
    name: "crash-breaks-no-connection",
    class: "wrong fault semantics",
    file: "checks/semantics/network/connections.ts",
    find: "if (isCrash && isUp)",
    replace: "if (false)",
    tests: LATE,
  },
  {
    name: "notice-is-a-sign-of-life",
    class: "unsound verdict",
    file: "checks/engine/transitions/detection.ts",
    find: " && isOrdinary(messages[at]!)",
    replace: "",
    tests: CONNECTIONS,
  },
];
