/** Bugs planted in the bank, which has no model: its random runs must detect them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { bank } from "../../../impl/services/bank.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { runs } from "../../support/tiers.ts";
import { runBank } from "../bank/random-run.ts";
import { InvariantViolation } from "../invariant-violation.ts";
import { copyImplementations, mutate, type Mutation } from "./defect.ts";
import { runOrder } from "./planted-bugs.ts";

const BUGS: readonly (Mutation & { readonly part: string; readonly knownRun?: number })[] = [
  {
    name: "forgotten-transaction-is-prepared-again",
    part: "participant.ts",
    find: `compareIds(id, this.#floor) < 0 ? forgotten :`,
    replace: `compareIds(id, this.#floor) < 0 && kind !== "prepare" && !this.#entries.has(keyOf(id)) ? forgotten :`,
  },
  {
    name: "abort-on-inquiry-is-not-logged",
    knownRun: 95,
    part: "participant.ts",
    find: `site.phase === "aborted") this.#log(`,
    replace: `site.phase === "aborted") this.#apply(`,
  },
  {
    name: "checkpoint-lacks-the-floor",
    part: "participant.ts",
    find: `balances, floor: this.#floor }`,
    replace: `balances, floor: [0, 0] }`,
  },
  {
    name: "bank-responds-before-the-fsync",
    part: "participant.ts",
    find: `{ records: [entry] }`,
    replace: `{ later: [entry] }`,
  },
  {
    name: "reserved-funds-are-spent",
    part: "accounts.ts",
    find: ` - payer.reserved`,
    replace: ``,
  },
  {
    name: "committed-credit-is-overlooked",
    knownRun: 24,
    part: "accounts.ts",
    find: ` + payer.expected`,
    replace: ``,
  },
  {
    name: "read-does-not-wait-for-commits",
    part: "coordinator.ts",
    find: `if (this.#transactions.size > 0) return;`,
    replace: `if (this.#open.some(({ site }) => site.phase === "collecting")) return;`,
  },
  {
    name: "late-balances-are-used",
    part: "coordinator.ts",
    find: ` || compareIds(id, read.id) !== 0`,
    replace: ``,
  },
  {
    name: "commit-is-sent-before-the-fsync",
    part: "coordinator.ts",
    find: `{ records: [{ kind, id }] }`,
    replace: `{ later: [{ kind, id }] }`,
  },
  {
    name: "floor-passes-a-recovered-commit",
    part: "coordinator.ts",
    find: `.toSorted(compareIds)`,
    replace: ``,
  },
  {
    name: "restarted-coordinator-repeats-a-forward",
    part: "forwarding.ts",
    find: `addressee !== incarnation`,
    replace: `addressee === NOBODY`,
  },
  {
    name: "late-forward-is-executed",
    part: "forwarding.ts",
    find: ` || number < sender.oldest`,
    replace: ``,
  },
  {
    name: "answer-of-an-earlier-incarnation-is-used",
    part: "forwarding.ts",
    find: `if (incarnation !== this.#incarnation) return;`,
    replace: ``,
  },
];

it("the bank passes random runs, in which requests end in every way", () => {
  const numbers = [...Array(runs({ usual: 20, nightly: 3_000 })).keys()];
  const ends = new Set(numbers.flatMap((run) => runBank(bank, prngOf(2, run))));
  for (const end of ["committed", "insufficient-funds", "balances", "refused", "unknown"])
    expect(ends).toContain(end);
});

const folder = temporaryFolder();

it.each(BUGS.map((bug) => [bug.name, bug] as const))(
  "the bank's simulation detects the planted bug: %s",
  async (name, bug) => {
    const services = join(folder, name, "services");
    copyImplementations(join(folder, name));
    const file = join(services, "bank", bug.part);
    writeFileSync(file, mutate(readFileSync(file, "utf8"), bug));
    const faulty: { bank: typeof bank } = await import(join(services, "bank.ts"));
    expect(() => {
      for (const run of runOrder(300, bug.knownRun)) runBank(faulty.bank, prngOf(1, run));
    }).toThrow(InvariantViolation);
  },
);
