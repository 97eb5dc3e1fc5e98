/**
 * Crashes between the system calls of one rule. A rule is atomic for other nodes, but its node may
 * stop after any call, with the durable fields that the call was given and before it sends anything.
 * If it loses power there, any of the write-backs that its role allows may have come first.
 */
import {
  equal,
  type FileCall,
  FileCallId,
  type Outcome,
  type WithDisk,
} from "../../../models/language/protocol.ts";
import type { DefectLocation } from "../../base/errors.ts";
import type { InterruptedRule } from "../../results/trace.ts";
import { applyRule, type Handler, insideSchema } from "../apply.ts";
import type { Instance, Node } from "../instance.ts";

type State = WithDisk<unknown, unknown> & Readonly<Record<string, unknown>>;

/** One way in which a rule may end in a crash. */
export interface FileCrash extends InterruptedRule {
  /** The state of the crashed node, valid but not canonical. */
  readonly state: object;
}

export interface FileUse {
  /** In a fixed order: by place in the rule, then by fault, then by number of write-backs. */
  readonly crashes: readonly FileCrash[];
  /** The kinds of the changes that the calls make. */
  readonly changes: readonly string[];
  /** Whether the rule changes files otherwise than by calls, so that no crash falls in between. */
  readonly isOpaque: boolean;
}

export const NO_FILE_USE: FileUse = { crashes: [], changes: [], isOpaque: false };

export const isInterruptible = ({ interruptedBy }: Node): boolean => interruptedBy.length > 0;

/** The same instance, in which no crash falls within a rule. */
export const withAtomicRules = (instance: Instance): Instance => ({
  ...instance,
  nodes: instance.nodes.map((node) => ({ ...node, interruptedBy: [] })),
});

/** The calls that led to a state since `start`, in order. */
export const callsTo = (state: object, start?: object): readonly FileCall[] => {
  const calls: FileCall[] = [];
  for (let { dirty } = state as State; dirty !== (start as State | undefined)?.dirty;) {
    const call = (dirty as { readonly [FileCallId]?: FileCall } | undefined)?.[FileCallId];
    if (call === undefined) break;
    calls.unshift(call);
    ({ dirty } = call.before);
  }
  return calls;
};

export const haveSameFiles = (one: object, other: object): boolean =>
  ["disk", "dirty"].every((field) => equal((one as State)[field], (other as State)[field]));

/** Runs a rule, and returns what its file calls imply. @throws InvalidModel */
export const fileUseOf = (node: Node, handler: Handler, state: object, event: object): FileUse => {
  if (!isInterruptible(node)) return NO_FILE_USE;
  const place = { rule: handler.name };
  const outcome = applyRule(handler.rule, state, event, node.context, place);
  if (outcome === null) return NO_FILE_USE;
  const calls = callsTo(outcome.state, state);
  const run = (from: object) => applyRule(handler.rule, from, event, node.context, place);
  // Earlier changes are written back before the rule runs, which saves trying them at each call.
  // That fails if the node is down until then, or if the rule looks at what is unsynced.
  const commutes =
    calls.length > 0 &&
    handler.tag !== "Restart" &&
    writeBacksOf(node, state as State, NOTHING).every((next) =>
      equal(textsOf(callsTo(run(next)?.state ?? next, next)), textsOf(calls)),
    );
  const earlier = commutes ? new Set((state as State).dirty) : NOTHING;
  return {
    crashes: crashesAt(pointsOf(node, state as State, calls, outcome), node, earlier, place),
    changes: calls.flatMap(({ before, after }) =>
      after.dirty.filter((one) => !before.dirty.includes(one)).map((one) => one.do),
    ),
    isOpaque:
      handler.tag !== "WriteBack" && !haveSameFiles(calls[0]?.before ?? outcome.state, state),
  };
};

const NOTHING: ReadonlySet<object> = new Set();

const textsOf = (calls: readonly FileCall[]): readonly string[] => calls.map(({ text }) => text);

/** The states after one write-back, by the role's own rule, which may forbid some. */
const writeBacksOf = (
  { inputs, context }: Node,
  state: State,
  skipped: ReadonlySet<object>,
): readonly State[] =>
  inputs.flatMap(({ tag, rule, payload, name }) => {
    const change = state.dirty[(payload as { readonly change: number }).change];
    if (tag !== "WriteBack" || change === undefined || skipped.has(change)) return [];
    const outcome = applyRule(rule, state, payload, context, { rule: name });
    const next = outcome?.state as State | undefined;
    return next === undefined ? [] : [next];
  });

type Point = Omit<FileCrash, "fault"> & { readonly state: State };

/** The places at which a crash differs from one before the rule, and from one after it. */
function* pointsOf(
  { durable }: Node,
  start: State,
  calls: readonly FileCall[],
  outcome: Outcome<object>,
): Generator<Point> {
  const kept = (from: object): State => ({
    ...start,
    ...Object.fromEntries(Object.entries(from).filter(([field]) => durable.includes(field))),
  });
  const texts = textsOf(calls);
  let last = start;
  for (const [at, call] of calls.entries()) {
    const given = kept(call.before);
    if (!equal(given, last)) yield { state: given, done: texts.slice(0, at), next: call.text };
    last = kept(call.after);
    const next = texts[at + 1] ?? null;
    if (next !== null || outcome.sends.length > 0 || !equal(last, kept(outcome.state)))
      yield { state: last, done: texts.slice(0, at + 1), next };
  }
}

/** Collects the distinct states that each fault leaves, each at its first place in the rule. */
const crashesAt = (
  points: Iterable<Point>,
  node: Node,
  earlier: ReadonlySet<object>,
  place: DefectLocation,
): readonly FileCrash[] => {
  const seen = new Set<string>();
  const isNew = (kind: string, state: object): boolean => {
    const key = kind + insideSchema("state", place, () => node.state.encode(state)).join();
    return !seen.has(key) && Boolean(seen.add(key));
  };
  /** The states after any number of write-backs, except those that an earlier place has had. */
  const writtenBack = (start: State): readonly State[] => {
    const found = isNew("running", start) ? [start] : [];
    for (const state of found)
      found.push(...writeBacksOf(node, state, earlier).filter((next) => isNew("running", next)));
    return found;
  };
  return [...points].flatMap((point) =>
    node.interruptedBy.flatMap((fault) => {
      const states =
        fault === "powerLoss" ? writtenBack(point.state).map(node.afterPowerLoss) : [point.state];
      return states.flatMap((state) => (isNew(fault, state) ? [{ ...point, fault, state }] : []));
    }),
  );
};
