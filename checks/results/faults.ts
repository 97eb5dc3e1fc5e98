/**
 * The table of faults: their names, what they strike, how reports show them, and which parts inject
 * them. To add a fault, add its row: type errors then lead to the code that gives it an effect.
 * Imports nothing, so that `--help` and pages can read it.
 */

/** The parts that inject faults: into models, worlds, programs under `test`, and `cluster`. */
export type Injector = "checker" | "simulator" | "harness" | "cluster";

/** What one fault strikes. `sides` are the two groups of nodes between which links are cut. */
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
  /** The name in code and JSON: the key of its budget in a scenario or a world. */
  readonly key: string;
  /** Other names that commands accept. */
  readonly aliases?: readonly string[];
  readonly target: FaultTarget;
  /**
   * Its rank among the faults of each part that injects it. States, seeds and reports depend on that
   * order, so a new fault comes last.
   */
  readonly injectedBy: Readonly<Partial<Record<Injector, number>>>;
  /** The singular and the plural by which bounds count it. */
  readonly noun: readonly [one: string, many: string];
  /** Set if the node is down afterwards. */
  readonly stopsNode?: true;
  /** Set if it ends a fault: it has a budget, but is not counted, and a fair run takes it. */
  readonly isRecovery?: true;
  /** Set if the simulator takes its length from the menu of outages. */
  readonly isLasting?: true;
  /** The label of its button in the playground. */
  readonly button?: string;
  /** Set if it is a step of its own in the trace of a model, whose action is the fault's name. */
  readonly step?: FaultStep;
}

export interface FaultStep {
  /** The fairness class that takes a step with it: that of its timer, that of its node, or none. */
  readonly fairness: "timer" | "node" | "none";
  /** What its node does, or else the network. */
  readonly sentence: (words: StepWords) => string;
  /** Its note in a Mermaid diagram. Default: the sentence. */
  readonly note?: (words: StepWords) => string;
  /** Its character in a swimlane: on a lane, as the head of an arrow, or on the far side of a cut. */
  readonly mark: string;
  /** Its icon on a page; absent if the page draws a line or a lost message instead. */
  readonly glyph?: "cross" | "bolt" | "triangle" | "question" | "bars" | "hands" | "plus";
  /** The word beside that icon or line, given the tag of its message or timer. Default: the noun. */
  readonly label?: (tag: string) => string;
  /** What the stage says of its node. */
  readonly caption?: string;
}

/** The parts of a step, in words. */
export interface StepWords {
  /** Its message or timer. */
  readonly what: string;
  /** Its message with the sender. */
  readonly whose: string;
  /** The nodes that are cut off. */
  readonly side: string;
  /** The other end of a connection. */
  readonly partner: string;
  /** What happens to a clock. */
  readonly clock: string;
}

/** Each fault under the name that commands and traces show. */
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
    injectedBy: { checker: 1, harness: 6 },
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
    injectedBy: { checker: 2, harness: 5 },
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
  // Not one row with `clock-drift`: this budget is the time that clocks gain or lose, and that one
  // is a number of clocks.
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

/** The names of the faults whose rows have a given shape. */
export type FaultWith<Shape> = {
  [N in keyof Table]: Table[N] extends Shape ? N : never;
}[keyof Table];

/** The name of a fault that a part injects: `power-loss`. */
export type FaultOf<I extends Injector = Injector> = I extends Injector
  ? FaultWith<{ injectedBy: Record<I, number> }>
  : never;

/** The key of its budget: `powerLoss`. */
export type FaultKey<
  I extends Injector = Injector,
  T extends FaultTarget = FaultTarget,
> = Table[FaultOf<I> & FaultWith<{ target: T }>]["key"];

/** A fault that is an action in the trace of a model. */
export type FaultAction<T extends FaultTarget = FaultTarget> = FaultWith<{
  step: object;
  target: T;
}>;

/** A fault's row, with the optional fields that the table's own type lacks. */
export const faultRow = (name: keyof Table): FaultRow => FAULTS[name];

/** The names of the faults that a part injects, in its order. */
export const faultNames = <I extends Injector>(injector: I): readonly FaultOf<I>[] => {
  const rank = (name: keyof Table): number => faultRow(name).injectedBy[injector] ?? 0;
  return (Object.keys(FAULTS) as FaultOf<I>[])
    .filter((name) => rank(name) > 0)
    .toSorted((one, other) => rank(one) - rank(other));
};

/** The keys of their budgets, in the same order; if targets are given, of those that strike one. */
export const faultKeys = <I extends Injector, T extends FaultTarget = FaultTarget>(
  injector: I,
  ...targets: readonly T[]
): readonly FaultKey<I, T>[] =>
  faultNames(injector)
    .map(faultRow)
    .filter(({ target }) => targets.length === 0 || targets.some((one) => one === target))
    .map(({ key }) => key as FaultKey<I, T>);

/** Finds a fault of a part by its name or an alias, in kebab-case or camelCase. */
export const findFault = <I extends Injector>(
  typed: string,
  injector: I,
): FaultOf<I> | undefined => {
  const spelt = typed.replace(/(?<=[a-z])[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return faultNames(injector).find(
    (name) => name === spelt || faultRow(name).aliases?.includes(spelt),
  );
};

/** The faults that are actions in the trace of a model, in the checker's order. */
export const FAULT_ACTIONS = faultNames("checker").filter(
  (name): name is FaultAction => faultRow(name).step !== undefined,
);

const ROWS_OF_ACTIONS: ReadonlyMap<string, FaultRow> = new Map(
  FAULT_ACTIONS.map((name) => [name, FAULTS[name]]),
);

/** Whether a kind of action has a row: it is a fault, or a recovery. */
export const isFaultAction = (kind: string): kind is FaultAction => ROWS_OF_ACTIONS.has(kind);

/** Whether a kind of action has a row with this target. */
export const strikes = <T extends FaultTarget>(kind: string, target: T): kind is FaultAction<T> =>
  ROWS_OF_ACTIONS.get(kind)?.target === target;

/** Whether a kind of action takes its node down. */
export const stopsNode = (kind: string): kind is FaultWith<{ step: object; stopsNode: true }> =>
  ROWS_OF_ACTIONS.get(kind)?.stopsNode === true;

export const faultStep = (kind: FaultAction): FaultStep => FAULTS[kind].step;

/** The keys of the checker's faults that take a node down. */
export const CRASH_KEYS = faultNames("checker")
  .filter((name): name is FaultWith<{ stopsNode: true }> => faultRow(name).stopsNode === true)
  .map((name) => FAULTS[name].key);
