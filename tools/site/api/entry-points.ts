/** The modules that the API reference describes, one page each. */
export interface EntryPoint {
  /** What users import. */
  readonly name: string;
  /** Its page in `docs/api`. */
  readonly file: string;
  /** Completes the sentence "Import it to ...". */
  readonly purpose: string;
  /** As Markdown. */
  readonly introduction: string;
  /** The exports that come first in their categories. Their order is that of the categories. */
  readonly main: readonly string[];
  /**
   * Types that users meet through inference and cannot import. The key is their module: a path
   * from `dist` that starts with `./`, or a package.
   */
  readonly inferred?: Readonly<Record<string, readonly string[]>>;
  /** If present, every function needs an `@example`, and so does every method of these types. */
  readonly examplesFor?: readonly string[];
}

/** A module of `impl` that a guide tells users to build on. */
const supportModule = (
  name: string,
  purpose: string,
  guide = "[Running your own protocol](../learn/own-protocol.md)",
): EntryPoint => ({
  name: `strategos/impl/${name}`,
  file: `impl-${name}.md`,
  purpose,
  introduction: `${guide} is its guide.`,
  main: [],
});

export const ENTRY_POINTS: readonly EntryPoint[] = [
  {
    name: "strategos/model",
    file: "model.md",
    purpose: "write a model",
    introduction:
      "[Models](../design/models.md) teaches the language. Start here with [`vocabulary`](#vocabulary), " +
      "which returns [`rules`](#languagerules), [`to`](#languageto), " +
      "[`observe`](#languageobserve) and [`model`](#languagemodel).",
    main: [
      "vocabulary",
      "Language",
      "Definition",
      "int",
      "become",
      "always",
      "Scenario",
      "add",
      "StoreOperations",
      "signed",
      "linearizable",
      "fileSystem",
      "termAt",
      "logMapping",
      "Agreement",
    ],
    inferred: {
      "./models/language/protocol-types.js": ["Language", "Definition"],
      "./models/language/protocol-rules.js": ["PropertyOptions"],
      "./models/language/store-types.js": ["StoreOperations"],
    },
    examplesFor: ["Language", "StoreOperations"],
  },
  {
    name: "strategos/sim",
    file: "sim.md",
    purpose: "run async code on simulated hosts",
    introduction:
      "[Testing asynchronous code in the simulator](../code/simulator.md) is its guide. Start here with [`world`](#world).",
    main: ["world", "WorldBuilder", "simulate", "WorldOptions", "Host", "Postgres", "Disk"],
    examplesFor: ["WorldBuilder", "Host", "Disk", "Postgres", "Redis", "ServerHandle"],
  },
  {
    name: "strategos",
    file: "strategos.md",
    purpose: "run checks from a test or a program",
    introduction:
      "[Checks in tests and programs](../code/library.md) is its guide. Start here with [`check`](#check).",
    main: [
      "check",
      "CheckOptions",
      "CheckReport",
      "assertHolds",
      "assertViolates",
      "startRun",
      "checkAll",
      "simulate",
      "replay",
      "bounds",
      "prove",
      "conform",
      "validate",
      "checkHistory",
    ],
  },
  {
    name: "strategos/vitest",
    file: "vitest.md",
    purpose: "add matchers for models, worlds, logs and adapters to Vitest's `expect`",
    introduction: "[Matchers](../reference/matchers.md) shows them in tests.",
    main: ["Matchers"],
    inferred: { vitest: ["Matchers"] },
  },
  {
    name: "strategos/adapter",
    file: "adapter.md",
    purpose: "connect an implementation to its model",
    introduction: "[Adapters](../reference/adapters.md) is its guide.",
    main: ["Adapter", "AdapterOf", "adapt"],
  },
  {
    name: "strategos/harness",
    file: "harness.md",
    purpose: "test real servers under faults",
    introduction:
      "[Testing a real server](../code/real-servers.md) is its guide. " +
      "Start here with [`runWorkload`](#runworkload).",
    main: ["runWorkload", "RunOptions", "keyValue"],
  },
  supportModule("runtime", "run a protocol as a node, on TCP and a disk"),
  supportModule("core", "write a protocol that a node can run"),
  supportModule("codec", "validate a protocol's messages, records and options"),
  supportModule("replicated", "replicate a state machine with a consensus protocol"),
  supportModule("sessions", "apply a client's command only once, even if it is sent again"),
  supportModule(
    "trace",
    "log the steps of a protocol, for `strategos validate`",
    "[Validating the traces of a cluster](../code/cluster-traces.md)",
  ),
];
