/** Compares `validate` with an exhaustive search that shares no code with it, on random models. */
import { expect, it } from "vitest";
import { Random } from "../../checks/base/random.ts";
import { Feed } from "../../checks/validate/lines/feed.ts";
import { setupOf } from "../../checks/validate/lines/setup.ts";
import { LogInvariants } from "../../checks/validate/search/invariants.ts";
import { Moves } from "../../checks/validate/search/moves.ts";
import { ReachableLines } from "../../checks/validate/search/reachable-lines.ts";
import { LogSearch } from "../../checks/validate/search/search.ts";
import {
  become,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import { runs } from "../support/tiers.ts";
import { sourceOf, validateNodes } from "./logs.ts";

const IDS = ["node1", "node2", "node3"];
const [MESSAGES, TIMERS] = [
  ["A", "B"],
  ["T", "U"],
] as const;
const MAX_UNLOGGED = 2;

type State = { disk: number; memory: number };
type Message = { from: number; to: number; tag: string; x: number };
type Line = {
  on: string;
  from?: string;
  fields?: { x: number };
  state?: Partial<State>;
  sends?: { to: string; tag: string }[];
  discarded?: boolean;
  synced?: boolean;
};
type Draw = (count: number) => number;

/** A protocol as a table: the effect of each event in each state. */
const protocolOf = (draw: Draw) => {
  const effects = new Map<
    string,
    { state: State; sends: { by: number; tag: string; x: number }[] } | null
  >();
  for (const tag of [...MESSAGES, ...TIMERS])
    for (let key = 0; key < 12; key++) {
      const sends = Array.from({ length: draw(3) }, () => ({
        by: 1 + draw(2),
        tag: MESSAGES[draw(2)]!,
        x: draw(2),
      }));
      effects.set(
        tag + key,
        draw(4) === 0 ? null : { state: { disk: draw(3), memory: draw(2) }, sends },
      );
    }
  const fire = (self: number, { disk, memory }: State, tag: string, x: number) => {
    const effect = effects.get(tag + (4 * disk + 2 * memory + x));
    const sends = effect?.sends.map(({ by, ...rest }) => ({
      from: self,
      to: (self + by) % 3,
      ...rest,
    }));
    return effect ? { state: effect.state, sends: sends! } : null;
  };
  const initial = [0, 1].slice(0, 1 + draw(2)).map((disk) => ({ disk, memory: 0 }));
  const unlogged = [...MESSAGES, ...TIMERS].filter(() => draw(7) === 0);
  return { fire, initial, unlogged, network: (["bag", "set", "fifo"] as const)[draw(3)]! };
};
type Protocol = ReturnType<typeof protocolOf>;

const modelOf = ({ fire, initial, network }: Protocol): Model => {
  const fields = { x: int(0, 1) };
  const state = S.Struct({ disk: int(0, 2), memory: int(0, 1) });
  const { model } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: {
        state,
        durable: ["disk"],
        receives: { A: fields, B: fields },
        timers: { T: fields, U: fields },
      },
    },
  });
  const ruleOf =
    (tag: string) =>
    (before: State, { x }: { x: number }, { self }: { self: string }) => {
      const effect = fire(IDS.indexOf(self), before, tag, x);
      const sends = effect?.sends.map((send) => ({
        to: [IDS[send.to] as never],
        tag: send.tag,
        payload: { x: send.x },
      }));
      return effect && { state: effect.state, sends: sends! };
    };
  return model({
    name: "random",
    source: "a test",
    population: () => ({ node: 3 }),
    initial: { node: () => initial.map((start) => become(start)) },
    rules: { node: { A: ruleOf("A"), B: ruleOf("B"), T: ruleOf("T"), U: ruleOf("U") } },
    properties: {},
    scenarios: { only: { parameters: {}, network } },
  });
};

/** The messages in flight after the one at `at` is received. A queue loses those before it. */
const without = ({ network }: Protocol, flight: readonly Message[], at: number) => {
  const { from, to } = flight[at]!;
  const isGone = (one: Message, index: number) =>
    network === "fifo" ? index <= at && one.from === from && one.to === to : index === at;
  return network === "set" ? flight : flight.filter((one, index) => !isGone(one, index));
};

/** The logs of a random run, in which a node may hold back its sends and then lose those steps. */
const logsOf = (protocol: Protocol, draw: Draw, restarts: boolean): Line[][] => {
  const nodes = IDS.map(() => {
    const state = protocol.initial[draw(protocol.initial.length)]!;
    return { state, lines: [] as Line[], unlogged: 0, durable: null as State | null };
  });
  const detail = draw(4);
  const shows = () => draw(3) < detail;
  let flight: readonly Message[] = [];
  for (let count = 4 + draw(14); count > 0; count--) {
    const at = flight.length > 0 && draw(3) > 0 ? draw(flight.length) : -1;
    const { to, from, tag, x } = flight[at] ?? {
      to: draw(3),
      from: -1,
      tag: TIMERS[draw(2)]!,
      x: draw(2),
    };
    const node = nodes[to]!;
    if (restarts && draw(8) === 0) node.durable ??= node.state;
    if (restarts && draw(node.durable === null ? 12 : 2) === 0) {
      [node.state, node.durable, node.unlogged] = [
        { disk: (node.durable ?? node.state).disk, memory: 0 },
        null,
        0,
      ];
      node.lines.push({ on: "Restart", ...(shows() && { state: node.state }) });
      continue;
    }
    const discarded = from >= 0 && draw(8) === 0;
    const effect = discarded ? null : protocol.fire(to, node.state, tag, x);
    if (effect === null && from < 0) continue;
    if (from >= 0) flight = without(protocol, flight, at);
    if (node.durable === null) flight = [...flight, ...(effect?.sends ?? [])];
    node.state = effect?.state ?? node.state;
    const isUnlogged =
      !discarded && (protocol.unlogged as string[]).includes(tag) && node.unlogged < MAX_UNLOGGED;
    node.unlogged = isUnlogged ? node.unlogged + 1 : 0;
    if (!isUnlogged)
      node.lines.push({
        on: tag,
        discarded,
        synced: node.durable === null && draw(4) === 0,
        ...(from >= 0 && shows() && { from: IDS[from]! }),
        ...(shows() && { fields: { x } }),
        ...(shows() && { state: draw(2) === 0 ? node.state : { disk: node.state.disk } }),
        sends: (effect?.sends ?? [])
          .filter(shows)
          .map((send) => ({ to: IDS[send.to]!, tag: send.tag })),
      });
  }
  return nodes.map(({ lines }) => lines);
};

const alter = (logs: Line[][], draw: Draw): void => {
  const lines = logs[draw(3)]!;
  const at = draw(lines.length + 1);
  const line = lines[at];
  if (line === undefined) return;
  const change = draw(5);
  if (change === 0) lines.splice(at, 1);
  else if (change === 1) lines.splice(draw(lines.length), 0, line);
  else if (change === 4) lines[at] = { ...line, synced: true };
  else if (change === 2 || line.on === "Restart") lines[at] = { ...line, state: { disk: draw(3) } };
  else lines[at] = { ...line, fields: { x: draw(2) } };
};

/** Tries every interleaving; null if there are too many. With `undoes`, lines before a restart may be skipped. */
const isExplained = (protocol: Protocol, logs: Line[][], undoes: boolean): boolean | null => {
  type Node = { state: State; next: number; unlogged: number };
  const seen = new Set<string>();
  const search = (nodes: Node[], flight: readonly Message[]): boolean => {
    if (nodes.every(({ next }, self) => next === logs[self]!.length)) return true;
    const texts = flight.map(({ from, to, tag, x }) => `${from}${to}${tag}${x}`);
    const sorted =
      protocol.network === "fifo"
        ? texts.toSorted((a, b) => parseInt(a) - parseInt(b))
        : texts.toSorted();
    const key = JSON.stringify([nodes, protocol.network === "set" ? [...new Set(sorted)] : sorted]);
    if (seen.has(key) || seen.add(key).size > 3_000) return false;
    return nodes.some(({ state, next, unlogged }, self) => {
      const lines = logs[self]!;
      const fits = ({ state: logged = {} }: Line, after: State) =>
        Object.entries(logged).every(([name, value]) => after[name as keyof State] === value);
      const restart = lines.findIndex(({ on }, at) => at >= next && on === "Restart");
      const fresh = { state: { disk: state.disk, memory: 0 }, next: restart + 1, unlogged: 0 };
      const mayUndo = undoes && !lines.slice(next, restart).some(({ synced }) => synced);
      if ((restart === next || (restart > next && mayUndo)) && fits(lines[restart]!, fresh.state))
        if (search(nodes.with(self, fresh), flight)) return true;
      const timers = TIMERS.flatMap((tag) => [0, 1].map((x) => ({ tag, x, from: -1, to: self })));
      return [...flight, ...timers].some(({ tag, x, from, to }, at) => {
        const effect = to === self && protocol.fire(self, state, tag, x);
        if (effect === false || (effect === null && from < 0)) return false;
        const left = from < 0 ? flight : without(protocol, flight, at);
        const line = lines[next];
        const own = line?.discarded === true ? null : effect;
        const [after, sends] = [own?.state ?? state, own?.sends ?? []];
        const rest = [...left, ...sends];
        const count = (all: { to: string; tag: string }[], one: { to: string; tag: string }) =>
          all.filter((other) => other.to === one.to && other.tag === one.tag).length;
        const named = sends.map((send) => ({ to: IDS[send.to]!, tag: send.tag }));
        const isLine =
          line?.on === tag &&
          (line.from ?? IDS[from]) === IDS[from] &&
          (line.fields?.x ?? x) === x &&
          fits(line, after) &&
          line.sends!.every((send) => count(line.sends!, send) <= count(named, send));
        if (isLine && search(nodes.with(self, { state: after, next: next + 1, unlogged: 0 }), rest))
          return true;
        const mayHide = (protocol.unlogged as string[]).includes(tag) && unlogged < MAX_UNLOGGED;
        const hidden = { state: effect?.state ?? state, next, unlogged: unlogged + 1 };
        return mayHide && search(nodes.with(self, hidden), [...left, ...(effect?.sends ?? [])]);
      });
    });
  };
  const { initial } = protocol;
  const starts = initial.flatMap((a) => initial.flatMap((b) => initial.map((c) => [a, b, c])));
  const isFound = starts.some((states) =>
    search(
      states.map((state) => ({ state, next: 0, unlogged: 0 })),
      [],
    ),
  );
  return isFound || (seen.size > 3_000 ? null : false);
};

/** The same logs in other words: crashes are logged, and states get steps of their own. */
const reworded = (lines: readonly Line[], draw: Draw): readonly object[] =>
  lines.flatMap((line) => {
    const { state, synced, ...step } = line;
    const crash = line.on === "Restart" && draw(2) === 0 ? [{ on: "Crash" }] : [];
    return [...crash, draw(2) === 0 ? line : { steps: [step], state, synced }];
  });

it.each([
  ["without restarts", false],
  ["with restarts", true],
])(
  "explains a log %s exactly if some interleaving does",
  async (_, restarts) => {
    const counts = { explained: 0, rejected: 0, open: 0 };
    const seeds = runs({ usual: 200, nightly: 20_000 });
    for (let seed = 1; seed <= seeds; seed++) {
      const random = new Random(seed);
      const draw: Draw = (count) => random.below(count);
      const protocol = protocolOf(draw);
      const logs = logsOf(protocol, draw, restarts);
      const changes = draw(3);
      for (let count = 0; count < changes; count++) alter(logs, draw);
      const named = Object.fromEntries(IDS.map((id, at) => [id, reworded(logs[at]!, draw)]));
      const answerOf = async (window: number) => {
        const options = {
          unlogged: protocol.unlogged,
          maxUnlogged: MAX_UNLOGGED,
          maxStates: runs({ usual: 2_000, nightly: 20_000 }),
          window,
        };
        const { verdict } = await validateNodes(modelOf(protocol), named, options);
        return verdict === "budget-exceeded"
          ? null
          : verdict === "explained" || verdict === "vacuous";
      };
      const answer = await answerOf(1_000);
      const context = JSON.stringify({ seed, ...protocol, named });
      // Undone lines must be explained too, which the exhaustive search does not ask.
      if (answer === true || (await answerOf(2)) === true)
        expect(isExplained(protocol, logs, true), context).not.toBe(false);
      if (answer === false)
        expect(changes === 0 || isExplained(protocol, logs, false), context).not.toBe(true);
      counts[answer === null ? "open" : answer ? "explained" : "rejected"]++;
    }
    expect(Math.min(counts.explained, counts.rejected), JSON.stringify(counts)).toBeGreaterThan(
      seeds / 10,
    );
    expect(counts.open, JSON.stringify(counts)).toBeLessThan(seeds / 10);
  },
  3_600_000,
);

/** Computes the reachable lines at once. `validate` does so only for logs too long to compare. */
const analyse = async (protocol: Protocol, logs: readonly (readonly object[])[]) => {
  const options = { unlogged: protocol.unlogged, maxUnlogged: MAX_UNLOGGED };
  const setup = setupOf(modelOf(protocol), "only", options, false);
  const lines = IDS.flatMap((node, at) => logs[at]!.map((line) => ({ node, ...line })));
  const feed = new Feed(setup, [sourceOf("all", lines)], false);
  await feed.read(() => 0, []);
  feed.markEnds();

  const limits = { maxCalls: 2_000, onSettled: () => {} };
  const search = new LogSearch(setup, feed.logs, new LogInvariants(setup, undefined), limits);
  const reachable = new ReachableLines(
    search.parts,
    new Moves(search.parts, () => {}).starts.flat(),
  );
  reachable.advance(Infinity);
  return { search, reachable };
};

it("refutes no line that some interleaving explains", async () => {
  const seeds = runs({ usual: 300, nightly: 20_000 });
  let refuted = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new Random(seed);
    const draw: Draw = (count) => random.below(count);
    const protocol = protocolOf(draw);
    const logs = logsOf(protocol, draw, seed % 2 === 0);
    const changes = draw(3);
    for (let count = 0; count < changes; count++) alter(logs, draw);

    const { search, reachable } = await analyse(
      protocol,
      logs.map((lines) => reworded(lines, draw)),
    );
    const isRefuted = search.parts.logs.some(
      (log, node) => log.length > 0 && reachable.refutes(node, log.at(log.length - 1)!),
    );
    if (!isRefuted) continue;
    refuted++;
    while (search.outcome === null) search.advance();
    expect(search.outcome, `seed ${seed}`).not.toBe("explained");
    expect(changes === 0 || isExplained(protocol, logs, false), `seed ${seed}`).not.toBe(true);
  }
  expect(refuted).toBeGreaterThan(seeds / 20);
}, 3_600_000);
