/**
 * The table of all faults: their names, their targets, how reports show them, and which components
 * inject them. To add a fault, add its row: type errors then lead to the code that must give it an
 * effect. This file imports nothing, so that `--help` and the HTML pages can load it.
 */
import { grouped } from "../base/text.ts";

/**
 * A component that injects faults: the model checker, the simulator of real code, the harness of
 * the command `test`, or the command `cluster`.
 */
export type Injector = "checker" | "simulator" | "harness" | "cluster";

/** What a fault applies to. `sides` are the two groups of nodes that a partition separates. */
export type FaultTarget =
  | "node"
  | "message"
  | "timer"
  | "sides"
  | "connection"
  | "clock"
  | "disk"
  | "cluster";

interface FaultRow {
  /** The fault's name in code and JSON, such as `powerLoss` in `faults: { powerLoss: 1 }`. */
  readonly key: string;
  /** Other names for the fault that the command line accepts. */
  readonly aliases?: readonly string[];
  readonly target: FaultTarget;
  /**
   * The parts of the product that can inject the fault, such as the checker or the simulator. Each
   * maps to the fault's position (from 1) in that injector's list of faults. States, seeds and
   * reports depend on this order, so a new fault must come last.
   */
  readonly injectedBy: Readonly<Partial<Record<Injector, number>>>;
  /** The words by which reports count the fault, as in "1 crash" and "2 crashes". */
  readonly noun: readonly [singular: string, plural: string];
  /** Set if the fault leaves its node down, as a crash does. */
  readonly stopsNode?: true;
  /**
   * Set if the row describes a recovery from a fault, such as a restart. A recovery has a budget
   * too, but it does not count as a fault of a trace, and fairness requires it to happen.
   */
  readonly isRecovery?: true;
  /**
   * Set if the fault lasts for some time in the simulator, as a pause does. The durations to try
   * come from the option `outages`.
   */
  readonly isLasting?: true;
  /** The label of the button that injects the fault in the playground. */
  readonly button?: string;
  /**
   * Set if the fault is a separate step in a model's trace. The step's `action` is then the name of
   * the fault.
   */
  readonly step?: FaultStep;
}

/** How a fault that is a separate step of a trace affects fairness, and how reports show it. */
export interface FaultStep {
  /**
   * Weak fairness demands that a node or timer which stays enabled eventually takes a step. This
   * says for whom the fault counts as such a step: the affected timer and its node (`timer`), only
   * the node (`node`), or neither (`none`).
   */
  readonly fairness: "timer" | "node" | "none";
  /**
   * Describes the fault in a trace, such as "crashes". The text follows the name of the affected
   * node, or of the network.
   */
  readonly sentence: (words: StepWords) => string;
  /** Describes the fault in a note of a Mermaid diagram. Default: `sentence`. */
  readonly note?: (words: StepWords) => string;
  /**
   * The character that marks the fault in a text swimlane diagram: on the node's lane, as the head
   * of a message's arrow, or on the far side of a partition.
   */
  readonly mark: string;
  /**
   * The fault's icon on an HTML page; absent if the page draws a line or a lost message instead.
   */
  readonly glyph?: "cross" | "bolt" | "triangle" | "question" | "bars" | "hands" | "plus";
  /**
   * Returns the text beside the fault's icon or line on an HTML page, given the tag of the affected
   * message or timer. Default: the fault's singular `noun`.
   */
  readonly label?: (tag: string) => string;
  /** The caption of the affected node in the animation of a trace, such as "loses power". */
  readonly caption?: string;
}

/** The phrases from which the description of a fault step is assembled. */
export interface StepWords {
  /** The message or timer that the fault affects, such as `Vote`. */
  readonly what: string;
  /** The message that the fault affects, with its sender, such as `Vote from node1`. */
  readonly whose: string;
  /** The names of the nodes that a partition separates from the others. */
  readonly side: string;
  /** The name of the node at the other end of a broken connection. */
  readonly partner: string;
  /** The description of a clock drift: how much time the node's clock gains or loses. */
  readonly clock: string;
}

/** All faults, keyed by the name that commands and traces show. */
export const FAULTS = {
  crash: {
    key: "crash",
    aliases: ["kill"],
    target: "node",
    injectedBy: { checker: 3, simulator: 1, harness: 3, cluster: 1 },
    noun: ["crash", "crashes"],
    stopsNode: true,
    isLasting: true,
    button: "Crash",
    step: {
      fairness: "none",
      sentence: () => "crashes",
      mark: "✗",
      glyph: "cross",
      caption: "crashes",
    },
  },
  "crash-mid-step": {
    key: "crashMidStep",
    target: "node",
    injectedBy: { checker: 4 },
    noun: ["crash in the middle of a step", "crashes in the middle of a step"],
    stopsNode: true,
    button: "Crash mid-step",
  },
  "power-loss": {
    key: "powerLoss",
    target: "node",
    injectedBy: { checker: 5, simulator: 2, cluster: 2 },
    noun: ["power loss", "power losses"],
    stopsNode: true,
    isLasting: true,
    button: "Power loss",
    step: {
      fairness: "none",
      sentence: () => "loses power and its unsynced state",
      mark: "↯",
      glyph: "bolt",
      caption: "loses power",
    },
  },
  restart: {
    key: "restart",
    target: "node",
    injectedBy: { checker: 6, simulator: 3 },
    noun: ["restart", "restarts"],
    isRecovery: true,
    step: {
      fairness: "node",
      sentence: () => "restarts",
      mark: "▲",
      glyph: "triangle",
      caption: "restarts",
    },
  },
  pause: {
    key: "pause",
    target: "node",
    injectedBy: { checker: 12, simulator: 4, harness: 4, cluster: 3 },
    noun: ["pause", "pauses"],
    isLasting: true,
    button: "Pause a node",
    step: {
      fairness: "none",
      sentence: () => "pauses",
      mark: "‖",
      glyph: "bars",
      caption: "is paused",
    },
  },
  drop: {
    key: "drop",
    target: "message",
    injectedBy: { checker: 1, simulator: 13, harness: 6 },
    noun: ["lost message", "lost messages"],
    button: "Drop",
    step: {
      fairness: "none",
      sentence: ({ whose }) => `misses ${whose} (dropped by the network)`,
      mark: "×",
    },
  },
  duplicate: {
    key: "duplicate",
    target: "message",
    injectedBy: { checker: 2, simulator: 14, harness: 5 },
    isLasting: true,
    noun: ["duplicated message", "duplicated messages"],
    button: "Duplicate",
    step: {
      fairness: "none",
      sentence: ({ whose }) => `has a duplicate of ${whose} in flight`,
      note: ({ whose }) => `a duplicate of ${whose} is in flight`,
      mark: "+",
      glyph: "plus",
      label: (tag) => `copy of ${tag}`,
    },
  },
  partition: {
    key: "partition",
    target: "sides",
    injectedBy: { checker: 8, simulator: 5, harness: 1, cluster: 4 },
    noun: ["partition", "partitions"],
    isLasting: true,
    button: "Partition",
    step: {
      fairness: "none",
      sentence: ({ side }) => `partitions ${side} from all others`,
      note: ({ side }) => `${side} partitioned from all others`,
      mark: "░",
    },
  },
  "one-way": {
    key: "oneWay",
    target: "sides",
    injectedBy: { checker: 9, simulator: 6, harness: 2, cluster: 5 },
    noun: ["one-way partition", "one-way partitions"],
    isLasting: true,
    button: "One-way partition",
    step: {
      fairness: "none",
      sentence: ({ side }) => `blocks messages from ${side} to the others`,
      note: ({ side }) => `messages are blocked from ${side} to the others`,
      mark: "│",
    },
  },
  disconnect: {
    key: "disconnect",
    target: "connection",
    injectedBy: { checker: 10, simulator: 11 },
    noun: ["broken connection", "broken connections"],
    button: "Disconnect",
    step: {
      fairness: "none",
      sentence: ({ partner }) => `and ${partner} lose their connection`,
      mark: "×",
      label: () => "disconnect",
    },
  },
  suspect: {
    key: "suspect",
    target: "timer",
    injectedBy: { checker: 7 },
    noun: ["false suspicion", "false suspicions"],
    button: "False suspicion",
    step: {
      fairness: "timer",
      sentence: ({ what }) => `on expiry of ${what} (a false suspicion)`,
      mark: "?",
      glyph: "question",
      label: (tag) => `false ${tag}`,
    },
  },
  // `drift` and `clock-drift` are separate rows because their budgets differ: `drift` limits the
  // time that clocks gain or lose, and `clock-drift` limits the number of drifting clocks.
  drift: {
    key: "drift",
    aliases: ["clock-drift"],
    target: "clock",
    injectedBy: { checker: 11 },
    noun: ["unit of clock drift", "units of clock drift"],
    button: "Clock drift",
    step: { fairness: "none", sentence: ({ clock }) => clock, mark: "»", glyph: "hands" },
  },
  "clock-jump": {
    key: "clockJump",
    target: "clock",
    injectedBy: { simulator: 7 },
    noun: ["clock jump", "clock jumps"],
    isLasting: true,
  },
  "clock-drift": {
    key: "clockDrift",
    aliases: ["drift"],
    target: "clock",
    injectedBy: { simulator: 8 },
    noun: ["drifting clock", "drifting clocks"],
  },
  "slow-network": {
    key: "slowNetwork",
    target: "connection",
    injectedBy: { cluster: 6 },
    noun: ["slow link", "slow links"],
  },
  "slow-disk": {
    key: "slowDisk",
    target: "disk",
    injectedBy: { simulator: 9, cluster: 7 },
    noun: ["slow disk call", "slow disk calls"],
    isLasting: true,
  },
  "disk-error": {
    key: "diskError",
    target: "disk",
    injectedBy: { simulator: 10 },
    noun: ["disk error", "disk errors"],
  },
  "slow-statement": {
    key: "slowStatement",
    target: "node",
    injectedBy: { simulator: 12 },
    noun: ["slow statement", "slow statements"],
    isLasting: true,
  },
  membership: {
    key: "membership",
    target: "cluster",
    injectedBy: { cluster: 8 },
    noun: ["change of members", "changes of members"],
  },
  transfer: {
    key: "transfer",
    target: "cluster",
    injectedBy: { cluster: 9 },
    noun: ["transfer of leadership", "transfers of leadership"],
  },
} as const satisfies Record<string, FaultRow>;

type Table = typeof FAULTS;

/** The names of the faults whose rows in `FAULTS` extend `Shape`, such as `{ target: "node" }`. */
export type FaultWith<Shape> = {
  [N in keyof Table]: Table[N] extends Shape ? N : never;
}[keyof Table];

/** The name of a fault that the injector `I`, such as `"checker"`, supports: `power-loss`. */
export type FaultOf<I extends Injector = Injector> = I extends Injector
  ? FaultWith<{ injectedBy: Record<I, number> }>
  : never;

/**
 * The key under which a fault's budget is given, such as `powerLoss`, for the faults with target
 * `T` that the injector `I`, such as `"checker"`, supports.
 */
export type FaultKey<
  I extends Injector = Injector,
  T extends FaultTarget = FaultTarget,
> = Table[FaultOf<I> & FaultWith<{ target: T }>]["key"];

/** The name of a fault that appears as the `action` of a step in a model's trace. */
export type FaultAction<T extends FaultTarget = FaultTarget> = FaultWith<{
  step: object;
  target: T;
}>;

/** Returns a fault's row of `FAULTS`, widened to `FaultRow` so that optional fields can be read. */
export const faultRow = (name: keyof Table): FaultRow => FAULTS[name];

/**
 * Returns the names of the faults that an injector, such as the checker or the simulator, supports.
 * Their order is fixed by the numbers in `injectedBy`.
 */
export const faultNames = <I extends Injector>(injector: I): readonly FaultOf<I>[] => {
  const rank = (name: keyof Table): number => faultRow(name).injectedBy[injector] ?? 0;
  return (Object.keys(FAULTS) as FaultOf<I>[])
    .filter((name) => rank(name) > 0)
    .toSorted((a, b) => rank(a) - rank(b));
};

/**
 * Returns the budget keys (such as `powerLoss`) of the faults that `injector` supports, in the
 * order of `faultNames`.
 * @param targets if any are given, only faults with one of these targets are included.
 */
export const faultKeys = <I extends Injector, T extends FaultTarget = FaultTarget>(
  injector: I,
  ...targets: readonly T[]
): readonly FaultKey<I, T>[] =>
  faultNames(injector)
    .map(faultRow)
    .filter(({ target }) => targets.length === 0 || targets.some((wanted) => wanted === target))
    .map(({ key }) => key as FaultKey<I, T>);

/**
 * Looks up a fault that `injector` supports, by its name or an alias, in kebab-case or camelCase.
 */
export const findFault = <I extends Injector>(
  input: string,
  injector: I,
): FaultOf<I> | undefined => {
  const kebabCase = input.replace(/(?<=[a-z])[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return faultNames(injector).find(
    (name) => name === kebabCase || faultRow(name).aliases?.includes(kebabCase),
  );
};

/** The faults that are actions in the trace of a model, in the checker's order. */
export const FAULT_ACTIONS = faultNames("checker").filter(
  (name): name is FaultAction => faultRow(name).step !== undefined,
);

const ROWS_OF_ACTIONS: ReadonlyMap<string, FaultRow> = new Map(
  FAULT_ACTIONS.map((name) => [name, FAULTS[name]]),
);

/** Whether a kind of action is a fault, or a recovery with a budget such as `restart`. */
export const isFaultAction = (kind: string): kind is FaultAction => ROWS_OF_ACTIONS.has(kind);

/**
 * Whether a kind of action is a fault (or a restart) with the given target. For example, `drop` has
 * the target `message`.
 */
export const isFaultOn = <T extends FaultTarget>(kind: string, target: T): kind is FaultAction<T> =>
  ROWS_OF_ACTIONS.get(kind)?.target === target;

/** Whether a kind of action takes its node down. */
export const stopsNode = (kind: string): kind is FaultWith<{ step: object; stopsNode: true }> =>
  ROWS_OF_ACTIONS.get(kind)?.stopsNode === true;

export const faultStep = (kind: FaultAction): FaultStep => FAULTS[kind].step;

/** The budget keys of the model checker's faults that take a node down, such as `powerLoss`. */
export const CRASH_KEYS = faultNames("checker")
  .filter((name): name is FaultWith<{ stopsNode: true }> => faultRow(name).stopsNode === true)
  .map((name) => FAULTS[name].key);

/** Words a number of a world's faults, as in `2 crashes of server`. */
export const faultCountText = (
  key: FaultKey<"simulator">,
  count: number,
  hosts: string | null,
): string => {
  const { noun } = FAULTS[faultNames("simulator").find((name) => FAULTS[name].key === key)!];
  return `${grouped(count)} ${noun[count === 1 ? 0 : 1]}${hosts === null ? "" : ` of ${hosts}`}`;
};
