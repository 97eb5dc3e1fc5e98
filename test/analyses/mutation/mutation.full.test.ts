import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { assertHolds, check, type CheckReport, type MutantReport } from "../../../checks/index.ts";
import { reported, root, strategosHere, temporaryFolder, write } from "../../cli/strategos.ts";
import { unwrapped } from "../../support/unwrapped.ts";
import countdown from "./countdown.ts";
import lock from "./lock.ts";

const sourceOf = (name: string): string =>
  readFileSync(join(root, "test/analyses/mutation", name), "utf8").replace(
    "../../../models/language/protocol.ts",
    "strategos/model",
  );

/** Writes the lock to a new folder, with some of its text replaced. */
const projectWith = (...edits: readonly (readonly [from: string, to: string])[]) => {
  const cwd = temporaryFolder();
  for (const name of ["lock.ts", "phases.ts"])
    write(
      cwd,
      name,
      edits.reduce((text, edit) => text.replace(...edit), sourceOf(name)),
    );
  return { cwd };
};

const MUTATE = ["check", "lock.ts", "--mutate"];

const mutationOf = async (project: { cwd: string }, ...flags: readonly string[]) =>
  (await reported<CheckReport>([...MUTATE, ...flags], project)).report.mutation!;

const withChange = (mutants: readonly MutantReport[], change: string): MutantReport =>
  mutants.find((mutant) => mutant.change === change)!;

describe("the mutants of a lock", async () => {
  const project = projectWith();
  const { mutants, unviolated } = await mutationOf(project);

  it.for([
    ["node.holder !== null is always false", { outcome: "violated", property: "exclusive" }],
    ["node.holder !== from is always false", { outcome: "unneeded" }],
    ["holder is not durable", { outcome: "violated-beyond", beyond: "crash: 1 and restart: 1" }],
    ["Granted is not sent", { outcome: "vacuous", reason: "finishes is never met" }],
    ["grants: node.grants + 1 is left out", { outcome: "unnoticed", rule: "Acquire" }],
    ['phase !== "idle" is always true', { outcome: "unneeded", id: "phases.ts:2a" }],
  ] as const)("%s", ([change, expected]) => {
    expect(withChange(mutants, change)).toMatchObject(expected);
  });

  it("names the property that none violates", () => {
    expect(unviolated).toEqual(["has-clients"]);
  });

  it("leaves out the code of properties", () => {
    expect(mutants.filter(({ change }) => change.includes("client."))).toEqual([]);
  });

  it.for([
    ["node.holder !== null is always false", "node.holder !== null", "false"],
    ["holder: from is left out", "holder: from", "holder: node.holder"],
    ["Release is not sent", ', to(nodes.server, "Release")', ""],
    ['phase: "done" is left out', 'phase: "done" }', "phase }"],
    ["holder: null is left out", "...node, holder: null", "...node"],
  ] as const)("checks the mutant that %s like the same edit by hand", async ([change, ...edit]) => {
    const outcomeOf = ({ verdict, property, states, generated }: CheckReport) =>
      [verdict, property, states, generated] as const;
    const args = ["check", "lock.ts", "--max-states", "2000"];
    const edited = await reported<CheckReport>(args, projectWith(edit));
    const { id } = withChange(mutants, change);
    const mutated = await reported<CheckReport>([...args, "--mutant", id], project);
    expect(outcomeOf(mutated.report)).toEqual(outcomeOf(edited.report));
  });

  it("ask for a property if one of them passes", async () => {
    const { id } = withChange(mutants, "grants: node.grants + 1 is left out");
    const args = ["check", "lock.ts", "--mutant", id, "--expect", "holds-within-bounds"];
    expect(unwrapped((await strategosHere(args, project)).out)).toMatch(
      /next +this mutant violates no checked property/,
    );
  });

  it("leave the model as it was", async () => {
    expect(readFileSync(join(project.cwd, "lock.ts"), "utf8")).toBe(`${sourceOf("lock.ts")}\n`);
    expect((await strategosHere(["check", "lock.ts"], project)).status).toBe(0);
  });

  it("have a run that replays by its path and from its file", async () => {
    const { id } = withChange(mutants, "node.holder !== null is always false");
    const { out, status } = await strategosHere(["check", "lock.ts", "--mutant", id], project);
    expect(status).toBe(1);
    expect(unwrapped(out)).toMatch(
      /faulty step \d: with the correct rules, server would not have taken this step/,
    );

    const saving = /npx strategos (replay .*)/.exec(out)![1]!.split(" ");
    expect((await strategosHere(saving, project)).status).toBe(0);
    expect((await strategosHere(["replay", "trace/trace.json"], project)).status).toBe(0);
    const onCorrectRules = ["replay", "trace/trace.json", "--model", "lock.ts"];
    expect((await strategosHere(onCorrectRules, project)).status).toBe(1);
  });

  it("are the same in the library, and in a file with a BOM and CRLF", async () => {
    const outcomesOf = (all: readonly MutantReport[]) =>
      all.map(({ id, outcome }) => [id, outcome]);
    const { mutation } = await check(lock, { mutate: true });
    expect(outcomesOf(mutation!.mutants)).toEqual(outcomesOf(mutants));

    const other = projectWith();
    write(other.cwd, "lock.ts", `\uFEFF${sourceOf("lock.ts").replaceAll("\n", "\r\n")}`);
    expect(outcomesOf((await mutationOf(other)).mutants)).toEqual(outcomesOf(mutants));
  });
});

describe("a mutant that no property notices", () => {
  const WEAKENED = ["length <= 1", "length <= 2"] as const;

  it("shows the state that a weakened property lets pass, and keeps the exit status", async () => {
    const { status, out } = await strategosHere(MUTATE, projectWith(WEAKENED));
    expect(status).toBe(0);
    expect(unwrapped(out)).toMatch(/node.holder !== null is always false: it reaches a state with/);
    expect(unwrapped(out)).toMatch(/PASS.*no mutant was found to violate exclusive/);
  });

  it("is found if it only takes a node back to an earlier state", async () => {
    const starter = readFileSync(join(root, "checks/templates/models/lock.ts"), "utf8");
    const cwd = temporaryFolder();
    write(cwd, "lock.ts", starter.replace("Math.max(...old.store)", "1"));
    const { mutants } = await mutationOf({ cwd });
    expect(withChange(mutants, "lease < node.fence is always false").reason).toMatch(
      /^a step goes from store.fence = 2 .*to store.fence = 1/,
    );
  });

  it("is found if it lets a run end early, although a property checks progress", async () => {
    const outcomeOf = async (...flags: readonly string[]) => {
      const args = ["check", "two-phase-commit", "--scenario", "messages-repeat", "--mutate"];
      const { mutants } = (await reported<CheckReport>([...args, ...flags])).report.mutation!;
      return withChange(mutants, "Ack is not sent");
    };
    expect(await outcomeOf()).toMatchObject({
      outcome: "unnoticed",
      reason: "a run can end with coordinator.acknowledged = []",
    });
    expect(await outcomeOf("--property", "atomicity")).toMatchObject({ outcome: "progress" });
  });

  it("is annotated for GitHub, and refused by --strict unless a comment accepts it", async () => {
    const refused = await strategosHere(
      [...MUTATE, "--strict", "--format", "github"],
      projectWith(),
    );
    expect(refused.status).toBe(3);
    expect(refused.out).toMatch(/^::error file=.*lock.ts,line=32,title=mutant 32.::No property/m);

    const acceptedWith = (reason: string) =>
      projectWith(
        ...["      durable:", "const server =", "const client =", "export const isInside"].map(
          (code) => [code, `// accepted mutant: ${reason}\n${code}`] as const,
        ),
      );
    expect((await strategosHere([...MUTATE, "--strict"], acceptedWith("harmless"))).status).toBe(0);
    expect((await strategosHere([...MUTATE, "--strict"], acceptedWith(""))).status).toBe(3);
  });

  it.for([
    ["a", undefined],
    ["a, b", "why"],
  ] as const)(
    "gets its reason only from a comment that names it: %s",
    async ([letters, reason]) => {
      const line = 'to(from, "Granted"));';
      const project = projectWith([line, `${line} // accepted mutant ${letters}: why`]);
      const { mutants } = await mutationOf(project);
      expect(mutants.find(({ id }) => id === "32b")!.accepted).toBe(reason);
    },
  );

  it("is not accepted by a comment at the end of the block above it", async () => {
    const guard = "if (node.holder !== null) return null;";
    const block = "if (node.holder !== null) {\nreturn null;\n// accepted mutant: why\n}";
    const { mutants } = await mutationOf(projectWith([guard, block]));
    const mutant = withChange(mutants, "grants: node.grants + 1 is left out");
    expect([mutant.outcome, mutant.accepted]).toEqual(["unnoticed", undefined]);
  });

  it("fails a strict assertion", async () => {
    await expect(assertHolds(lock, { mutate: true, strict: true })).rejects.toThrow(
      /lines whose mutations no property notices/,
    );
  });
});

it("leaves a mutant undecided if the correct rules outgrow the limit", async () => {
  const args = ["check", "paxos", "--scenario", "two-ballots", "--mutate", "--max-states", "400"];
  const { status, report } = await reported<CheckReport>(args);
  expect([status, report.refused?.map(({ kind }) => kind)]).toEqual([3, ["undecided-mutant"]]);
  const { mutants } = report.mutation!;
  const outcomes = new Set(mutants.map(({ outcome }) => outcome));
  expect([...outcomes]).toContain("undecided");
  expect(
    [...outcomes].filter((name) => !/^(?:undecided|violated|vacuous|invalid)$/.test(name)),
  ).toEqual([]);
  expect(withChange(mutants, "atLeast(parameters.prepare, promises) is one short")).toMatchObject({
    outcome: "violated",
    property: "agreement",
  });
});

it("refuses a pass whose mutants were interrupted", async () => {
  const abort = new AbortController();
  const { states } = await check(lock);
  let searches = 0;
  const onProgress = (progress: { states: number }): void => {
    if (progress.states === states && ++searches > 1) abort.abort();
  };
  const report = await check(lock, {
    mutate: true,
    signal: abort.signal,
    onProgress,
  });
  expect(report.mutation!.skipped).toMatch(/interrupted/);
  expect(report.refused!.at(-1)!.text).toMatch(/mutants that were not checked/);
});

it("does not call a mutant vacuous because a property holds beyond expectation", async () => {
  const { mutation } = await check(countdown, { mutate: true });
  expect(withChange(mutation!.mutants, "left === 2 is always false").outcome).toBe("unnoticed");
});

it("checks no mutant of a model that fails", async () => {
  const failing = projectWith(["node.holder !== null", "false"]);
  const { status, report } = await reported<CheckReport>(MUTATE, failing);
  expect([status, report.mutation]).toEqual([1, undefined]);
});

it.for([
  [["--mutant", "1a"], "lock.ts has no mutant 1a; this lists its mutants: "],
  [["--mutate", "--expect", "violated"], "--mutate cannot be combined with --expect"],
  [["--mutate", "--all"], "--all cannot be combined with --mutate"],
  [["--mutant", "1a", "--checkpoint", "x"], "--mutant cannot be combined with --checkpoint"],
] as const)("refuses %j", async ([flags, message]) => {
  const { status, err } = await strategosHere(["check", "lock.ts", ...flags], projectWith());
  expect([status, err]).toEqual([2, expect.stringContaining(message)]);
});

it("refuses a scenario that is meant to fail, and names the others", async () => {
  const { status, err } = await strategosHere(["check", "oral-messages", "--mutate", "--strict"]);
  expect(status).toBe(2);
  expect(unwrapped(err)).toMatch(
    /three-generals-one-traitor is meant to fail; choose four-generals/,
  );
});

it("refuses a variant that its file does not export", async () => {
  const client = {
    ...lock.rules["client"],
    Granted: () => ({ state: { phase: "inside" }, sends: [] }),
  };
  const variant = { ...lock, rules: { ...lock.rules, client } };
  await expect(check(variant, { mutate: true })).rejects.toThrow(/export the model unchanged/);
});

describe("other ways to write a rule", () => {
  const GUARD = "if (node.holder !== null) return null;";
  const mutantsWith = async (...edits: readonly (readonly [string, string])[]) =>
    (await mutationOf(projectWith(...edits))).mutants;

  it("keeps the value of an operand that is no truth value", async () => {
    const guard = "if (((node.grants >= 0 && node.holder) || null) !== null) return null;";
    const holds = 'if (typeof (node.grants >= 0 && node.holder) === "boolean") throw new Error();';
    const mutants = await mutantsWith([GUARD, guard + holds]);
    expect(withChange(mutants, "Granted is not sent").outcome).toBe("vacuous");
  });

  it("makes no slip that could keep a loop from ending", async () => {
    const loop = "let turns = 0; while (true) { if (++turns > 2) break; }";
    const mutants = await mutantsWith([GUARD, loop + GUARD]);
    expect(mutants.filter(({ change }) => change.includes("turns"))).toEqual([]);
  });

  it("calls a mutant invalid if its file throws while it loads", async () => {
    const helper =
      "const positive = (n: number) => { if (n < 1) throw new Error(); }; positive(1);";
    const mutants = await mutantsWith(
      ["const server =", `${helper} const server =`],
      [GUARD, `positive(1); ${GUARD}`],
    );
    expect(withChange(mutants, "n < 1 has <= for <").outcome).toBe("invalid");
  });

  it.for(["[1, 2].length === 3", "3 <= [1, 2].length", "2 * [1, 2].length > 5"])(
    "makes %s one short",
    async (test) => {
      const mutants = await mutantsWith([GUARD, `if (${test}) return null; ${GUARD}`]);
      expect(withChange(mutants, `${test} is one short`).outcome).toBe("vacuous");
    },
  );

  it("forgets an update of a spread of a variable that is named value", async () => {
    const edit = "const value = node; return become({ ...value, holder: null });";
    const mutants = await mutantsWith(["return become({ ...node, holder: null });", edit]);
    expect(withChange(mutants, "holder: null is left out").outcome).toBe("vacuous");
  });

  it("is undecided, and not unneeded, if it outgrows a trial", async () => {
    // Only a duplicate reaches the guard. Without it, the server then sends for ever.
    const flood = 'if (node.holder !== from) return become(node, to([self, self], "Release"));';
    const mutants = await mutantsWith(
      ["Release: (node, { from })", "Release: (node, { from }, { self })"],
      [
        "if (node.holder !== from) return become(node);",
        `if (!(node.holder === from)) return null; ${flood}`,
      ],
    );
    expect(withChange(mutants, "!(node.holder === from) is always false")).toMatchObject({
      outcome: "undecided",
      beyond: "duplicate: 1",
    });
  });

  it.for([
    ["node.grants >= 2", "has 2 - 1 for 2"],
    ["2 <= node.grants", "has 2 - 1 for 2"],
    ["!(node.grants < LIMIT)", "has LIMIT - 1 for LIMIT"],
  ] as const)("gives up one grant early at %s", async ([test, change]) => {
    const mutants = await mutantsWith(
      ["const server =", "const LIMIT = 2; const server ="],
      [GUARD, `if (${test}) return null; ${GUARD}`],
    );
    expect(mutants.find((mutant) => mutant.change.endsWith(change))!.outcome).toBe("vacuous");
  });

  it("says that a durable field was not tested if no node restarts", async () => {
    const project = projectWith();
    // The limit leaves no room for the trial with a restart.
    const { out } = await strategosHere([...MUTATE, "--max-states", "40"], project);
    expect(unwrapped(out)).toMatch(/Not put to the test:.*holder is not durable: no node restarts/);
  });

  it("forgets to set an optional field", async () => {
    const mutants = await mutantsWith(
      ["grants: int(0, 9) }", "grants: int(0, 9), busy: S.optional(S.Literal(true)) }"],
      ['"grants"]', '"grants", "busy"]'],
      [GUARD, "if (node.busy) return null;"],
      ["grants + 1 }", "grants + 1, busy: true }"],
      ["{ ...node, holder: null }", "{ grants: node.grants, holder: null }"],
    );
    expect(withChange(mutants, "busy: true is left out").outcome).toBe("violated");
  });

  it("has no mutant for a field that a rule only copies from its state", async () => {
    const mutants = await mutantsWith([
      '(phase === "waiting" ? become({ phase: "inside" }) : null)',
      'become(phase === "waiting" ? { phase: "inside" } : { phase })',
    ]);
    expect(withChange(mutants, "phase is left out")).toBeUndefined();
  });

  it("forgets an update of a state that is built in a variable", async () => {
    const state = "{ holder: from, grants: node.grants + 1 }";
    const mutants = await mutantsWith([
      `return become(${state}`,
      `const next = ${state}; return become(next`,
    ]);
    expect(withChange(mutants, "holder: from is left out").outcome).toBe("violated");
  });
});

/** Writes a model as `lock.ts` of a new project. */
const projectOf = (text: string) => {
  const cwd = temporaryFolder();
  write(
    cwd,
    "lock.ts",
    'import { always, become, int, Schema as S, vocabulary } from "strategos/model";',
    text,
  );
  return { cwd };
};

it.for([
  "small: { limits: { Buy: 2 } }, large: { limits: { Buy: 6 } }",
  "large: { limits: { Buy: 6 } }, small: { limits: { Buy: 2 } }",
])("keeps a mutant unnoticed although it overflows in the larger of %s", async (scenarios) => {
  const project = projectOf(`
    const { model, observe } = vocabulary({
      roles: { shop: { state: S.Struct({ sold: int(0, 4) }), requests: { Buy: {} } } },
    });
    export default model({
      name: "shop",
      population: () => ({ shop: 1 }),
      initial: { shop: () => [become({ sold: 0 })] },
      rules: { shop: { Buy: ({ sold }) => (sold === 1 ? null : become({ sold: sold + 1 })) } },
      properties: { weak: always(observe({ shop: (n) => n.sold }), ({ shop }) => shop[0] < 9) },
      scenarios: { ${scenarios} },
    });`);
  const { mutants } = await mutationOf(project);
  expect(withChange(mutants, "sold === 1 is always false").outcome).toBe("unnoticed");
});

describe("a mutant that violates a property only beyond its limit of states", () => {
  // Without the guard, 7,000 purchases violate the property, and two bulk purchases overflow.
  const shop = () =>
    projectOf(`
      const { model, observe } = vocabulary({
        roles: { shop: { state: S.Struct({ sold: int(0, 9000) }), requests: { Buy: {}, Bulk: {} } } },
      });
      const sell = (sold, count) => (sold !== 0 ? null : become({ sold: sold + count }));
      export default model({
        name: "shop",
        population: () => ({ shop: 1 }),
        initial: { shop: () => [become({ sold: 0 })] },
        rules: { shop: { Buy: ({ sold }) => sell(sold, 1), Bulk: ({ sold }) => sell(sold, 5000) } },
        properties: { few: always(observe({ shop: (n) => n.sold }), ({ shop }) => shop[0] < 7000) },
        scenarios: { small: { limits: { Bulk: 0 } }, bulk: { limits: { Buy: 0, Bulk: 2 } } },
      });`);

  it("is not excused by an overflow in another scenario", async () => {
    const { mutants } = await mutationOf(shop());
    expect(withChange(mutants, "sold !== 0 is always false")).toMatchObject({
      outcome: "violated-beyond",
      reason: "its search of small did not finish",
    });
  });

  it("is not said to need a trial's bound", async () => {
    const out = unwrapped((await strategosHere([...MUTATE, "--scenario", "small"], shop())).out);
    expect(out).toContain("Needed with Bulk: 1, and undecided without that");
    expect(out).not.toContain("only with");
  });
});

it("takes the condition from a write that expires", async () => {
  const project = projectOf(`
    const key = S.Literal("lock");
    const { model, observe, stores } = vocabulary({
      stores: { etcd: { key, value: S.Boolean, expiring: key } },
      roles: { client: { state: S.Struct({ holds: S.Boolean }), requests: { Lock: {} } } },
    });
    const client = {
      Lock: (node) => become(node, stores.etcd.putIfAbsent("lock", true, { expires: true })),
      EtcdWritten: () => become({ holds: true }),
      EtcdConflict: (node) => become(node),
    };
    const holders = observe({ client: ({ holds }) => holds });
    export default model({
      name: "lock",
      population: () => ({ client: 2 }),
      initial: { etcd: () => [], client: () => [become({ holds: false })] },
      rules: { client },
      properties: { exclusive: always(holders, ({ client }) => client.includes(false)) },
      scenarios: { two: { limits: { Lock: 2, EtcdLease: 0 } } },
    });`);
  const { mutants } = await mutationOf(project);
  expect(withChange(mutants, "stores.etcd.putIfAbsent has no condition").outcome).toBe("violated");
});

it("mutates a rule that counts in a certificate, although the first scenario lacks its role", async () => {
  const project = projectOf(`
    import { add, atLeast, contentsOf, empty, mixedCertificate, signed } from "strategos/model";
    const Vote = signed({ value: int(0, 1) });
    const { model, observe, to } = vocabulary({
      parameters: S.Struct({ judges: int(0, 1) }),
      roles: {
        voter: { state: S.Struct({}), requests: { Cast: {} } },
        judge: {
          state: S.Struct({ agrees: S.Boolean }),
          receives: { Show: { proof: mixedCertificate(Vote, 1) } },
        },
      },
    });
    const Cast = (node, _, { self, nodes }) => {
      const proof = contentsOf(add(empty, { value: 1, by: self }));
      return become(node, to(nodes.judge, "Show", { proof }));
    };
    const Show = (node, { proof }) => become({ ...node, agrees: !atLeast(2, proof, { value: 1 }) });
    export default model({
      name: "court",
      countsInCertificates: true,
      population: ({ judges }) => ({ voter: 1, judge: judges }),
      initial: { voter: () => [become({})], judge: () => [become({ agrees: false })] },
      rules: { voter: { Cast }, judge: { Show } },
      properties: { few: always(observe({ judge: (n) => n.agrees }), ({ judge }) => judge.length < 2) },
      scenarios: {
        small: { parameters: { judges: 0 }, limits: { Cast: 1 } },
        full: { parameters: { judges: 1 }, limits: { Cast: 1 } },
      },
    });`);
  const { mutants } = await mutationOf(project);
  expect(mutants).toContainEqual(expect.objectContaining({ rule: "Show", outcome: "unnoticed" }));
});
