/** Runs scripts of operations on a store in `stores`, and collects what their clients can see. */
import { check } from "../../../checks/analyses/check/check.ts";
import {
  atQuiescence,
  become,
  int,
  type Model,
  type Scenario,
  Schema as S,
  type Send,
  StoreVersion,
  vocabulary,
} from "../../../models/language/protocol.ts";

const state = S.Struct({ next: int(0, 99), seen: S.Array(S.String), revision: StoreVersion });
type Client = typeof state.Type;
const { model, observe, stores } = vocabulary({
  parameters: S.Struct({}),
  stores: {
    db: { key: S.String, value: int(0, 9), id: int(1, 9), history: 2, expiring: S.Literal("lock") },
  },
  roles: { reader: { state, durable: ["seen"] }, writer: { state } },
});
export const { db } = stores;

/** An operation, several at once, or a function of the revision of the client's last listing. */
type Step = Send | readonly Send[] | ((revision: number) => Send);

interface Scripts {
  readonly initial?: readonly (readonly [string, number])[];
  readonly reader: readonly Step[];
  readonly writer?: readonly Step[];
  /** What the reader sends when it restarts. */
  readonly restart?: readonly Send[];
}

const entriesText = (values: Iterable<readonly [string, number | undefined]>): string =>
  [...values].map(([key, value]) => `${key}=${value ?? "-"}`).join();

/** A client sends each step after the reply to the last. Events and breaks are no such replies. */
const rulesOf = (script: readonly Step[]) => {
  const note = (node: Client, text: string): Client => ({ ...node, seen: [...node.seen, text] });
  const proceed = (node: Client) => {
    const step = script[node.next];
    if (step === undefined) return become(node);
    const send = typeof step === "function" ? step(node.revision) : step;
    return become({ ...node, next: node.next + 1 }, ...[send].flat());
  };
  type Reply = { readonly operation: string; readonly id?: number };
  type Snapshot = { readonly values: ReadonlyMap<string, number>; readonly revision: number };
  const named =
    (name: string) =>
    (node: Client, { operation, id }: Reply) =>
      proceed(note(node, `${operation}${id ?? ""} ${name}`));
  const showing =
    (name: string) =>
    (node: Client, { values, revision }: Snapshot) =>
      proceed(note({ ...node, revision }, `${name}[${entriesText(values)}]`));
  const rules = {
    DbFound: named("found"),
    DbMissing: named("missing"),
    DbWritten: named("written"),
    DbDeleted: named("deleted"),
    DbConflict: named("conflict"),
    DbFailed: named("failed"),
    DbListed: showing(""),
    DbCommitted: showing("committed"),
    DbAborted: showing("aborted"),
    DbWatching: proceed,
    DbChanged: (node: Client, event: { changes: readonly { key: string; value?: number }[] }) =>
      become(note(node, entriesText(event.changes.map(({ key, value }) => [key, value])))),
    DbWatchBroken: (node: Client) => become(note(node, "broken")),
  };
  return { rules, start: () => [proceed({ next: 0, seen: [], revision: 0 })] };
};

/** Every list of what the reader has seen when a run ends, with `; ` between its items. */
export const endsOf = async (scripts: Scripts, scenario: Partial<Scenario> = {}) => {
  const [reader, writer] = [rulesOf(scripts.reader), rulesOf(scripts.writer ?? [])];
  const ends = new Set<string>();
  const seen = observe({ reader: (node, { up }) => (up ? node.seen.join("; ") : null) });
  const written: Model = model({
    name: "scripts",
    source: "a test",
    population: () => ({ reader: 1, writer: 1 }),
    initial: { db: () => scripts.initial ?? [], reader: reader.start, writer: writer.start },
    rules: {
      reader: {
        ...reader.rules,
        Restart: (node) =>
          become(
            { ...node, next: 99, seen: [...node.seen, "restart"] },
            ...(scripts.restart ?? []),
          ),
      },
      writer: writer.rules,
    },
    properties: {
      collects: atQuiescence(seen, ({ reader: [end] }) => ends.add(String(end)).size > 0),
    },
    scenarios: {},
  });
  const report = await check({ ...written, scenarios: { only: { parameters: {}, ...scenario } } });
  if (!["holds-within-bounds", "vacuous"].includes(report.verdict))
    throw new Error(JSON.stringify(report.problem ?? report.verdict));
  return [...ends].toSorted();
};
