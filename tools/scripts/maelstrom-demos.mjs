// Runs the demos of a Maelstrom checkout, unchanged, with `strategos test`, and fails if one gets
// another verdict than expected. It fetches nothing, and skips a demo whose tools are missing.
//
//   npm run build && node tools/scripts/maelstrom-demos.mjs FOLDER [PART_OF_A_NAME]
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join, resolve } from "node:path";

const SHORT = "--nodes 3 --time-limit 5";
const PARTITIONED = "--nodes 5 --time-limit 20 --rate 20 --fault partition";
/** With this seed, the one partition cuts n1 and n2 from the other three. */
const SPLIT = "--nodes 5 --time-limit 18 --rate 5 --fault partition --nemesis-interval 8 --seed 3";
/** How often a demo is run to show its bug, which may depend on who is elected. */
const ATTEMPTS = 12;

/** @type {[demo: string, workload: string, flags: string, verdict?: string][]} */
const DEMOS = [
  ["js/echo.js", "echo", SHORT],
  ["js/echo_minimal.js", "echo", SHORT],
  ["js/gossip.js", "broadcast", PARTITIONED],
  ["js/crdt_gset.js", "g-set", PARTITIONED],
  ["js/crdt_pn_counter.js", "g-counter", PARTITIONED],
  ["js/crdt_pn_counter.js", "pn-counter", PARTITIONED],
  ["js/single_key_txn.js", "txn-list-append", SHORT],
  ["js/multi_key_txn.js", "txn-list-append", SHORT],
  ["python/echo.py", "echo", SHORT],
  ["python/broadcast.py", "broadcast", PARTITIONED],
  ["python/raft.py", "lin-kv", "--nodes 3 --time-limit 15"],
  // A closure credits acknowledgements to the wrong peer, so a leader in a minority commits writes.
  ["python/raft.py", "lin-kv", SPLIT, "violated"],
  ["ruby/echo.rb", "echo", SHORT],
  ["ruby/echo_full.rb", "echo", SHORT],
  ["ruby/broadcast.rb", "broadcast", SHORT],
  // It sends each message only once.
  ["ruby/broadcast.rb", "broadcast", SPLIT, "violated"],
  ["ruby/g_set.rb", "g-set", PARTITIONED],
  ["ruby/pn_counter.rb", "pn-counter", PARTITIONED],
  ["ruby/lin_kv_proxy.rb", "lin-kv", SHORT],
  ["ruby/raft.rb", "lin-kv", PARTITIONED],
  ["ruby/datomic_list_append.rb", "txn-list-append", SHORT],
  ["go/cmd/maelstrom-echo/main.go", "echo", SHORT],
  ["c++/echo.cpp", "echo", SHORT],
];

const [checkout = "", part = ""] = process.argv.slice(2);
const demos = resolve(checkout, "demo");
const chosen = DEMOS.filter(([demo]) => demo.includes(part));
if (checkout === "" || !existsSync(demos) || chosen.length === 0) {
  console.error(
    "usage: node tools/scripts/maelstrom-demos.mjs MAELSTROM_CHECKOUT [PART_OF_A_NAME]",
  );
  process.exit(2);
}

const cli = join(import.meta.dirname, "../../dist/checks/cli/main.js");
const work = mkdtempSync(join(tmpdir(), "strategos-demos-"));
const env = { ...process.env, GOPROXY: "off", GOTOOLCHAIN: "local", PYTHONDONTWRITEBYTECODE: "1" };

/** @type {(folder: string, command: string, ...args: string[]) => boolean} */
const succeeds = (folder, command, ...args) =>
  spawnSync(command, args, { cwd: join(demos, folder), env }).status === 0;

/**
 * The command that runs a demo, after building it if need be; null if a tool or library is missing.
 * @param {string} demo
 */
const programOf = (demo) => {
  const [path, binary] = [join(demos, demo), join(work, `echo${extname(demo)}.bin`)];
  if (demo.endsWith(".go"))
    return succeeds("go", "go", "build", "-o", binary, path) ? [binary] : null;
  if (demo.endsWith(".cpp")) {
    const args = ["-std=c++17", "-o", binary, path, "maelstrom.cpp", "-lboost_json"];
    return succeeds("c++", "g++", ...args) ? [binary] : null;
  }
  const interpreter = { ".py": "python3", ".rb": "ruby" }[extname(demo)] ?? process.execPath;
  return succeeds(".", interpreter, "--version") ? [interpreter, path] : null;
};

/** @type {(args: string[], attempts: number) => { verdict: string, calls: { ok: number } }} */
const reportOf = (args, attempts) => {
  const command = [cli, "test", "--json", "--force", ...args];
  const ended = spawnSync(process.execPath, command, {
    env,
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  if (ended.stdout === "") throw new Error(ended.stderr);
  const report = JSON.parse(ended.stdout);
  return report.verdict === "violated" || attempts === 1 ? report : reportOf(args, attempts - 1);
};

console.log("| demo | workload | flags | calls that succeeded | verdict |\n|---|---|---|---|---|");
for (const [index, [demo, workload, flags, expected = "nothing-found"]] of chosen.entries()) {
  const row = `| ${demo} | ${workload} | ${flags} |`;
  const program = programOf(demo);
  if (program === null) {
    console.log(`${row} | skipped: it cannot be built or run here |`);
    continue;
  }
  const out = join(work, String(index));
  const args = ["-w", workload, ...flags.split(" "), "--out", out, "--bin", ...program];
  const { verdict, calls } = reportOf(args, expected === "violated" ? ATTEMPTS : 1);
  if (verdict !== expected) process.exitCode = 1;
  const surprise = verdict === expected ? "" : `, but expected ${expected}`;
  const page = verdict === "nothing-found" ? "" : `: ${join(out, "test.html")}`;
  console.log(`${row} ${calls.ok} | ${verdict}${surprise}${page} |`);
}
