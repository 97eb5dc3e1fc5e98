/** Tests `strategos node`: alone on its pipes, and as a cluster under `strategos test`. */
import { describe, it } from "vitest";
import { main, strategos, temporaryFolder } from "../cli/strategos.ts";
import { ended, start } from "../support/processes.ts";
import { runs } from "../support/tiers.ts";
import { eventually } from "./running.ts";

/** Starts n0, and returns the function that sends it a request and waits for the reply. */
const nodeIn = (cwd: string) => {
  const child = start(process.execPath, [main, "node", "raft"], { cwd });
  let [out, id] = ["", 0];
  const end = ended(child);
  child.stdout!.on("data", (text: string) => (out += text));
  const ask = async (body: object): Promise<Record<string, unknown>> => {
    const msg_id = ++id;
    child.stdin!.write(`${JSON.stringify({ src: "c1", dest: "n0", body: { ...body, msg_id } })}\n`);
    const reply = new RegExp(`.*"in_reply_to":${msg_id}\\b.*\n`);
    return JSON.parse((await eventually(() => reply.exec(out)))[0]).body;
  };
  return { child, ask, end };
};

const init = (...node_ids: string[]) => ({ type: "init", node_id: "n0", node_ids });

describe.concurrent("node", () => {
  it("keeps any JSON through a crash, and answers bad requests with errors", async ({ expect }) => {
    const [cwd, key, value] = [temporaryFolder(), ["k", 1], { a: null }];
    const first = nodeIn(cwd);
    expect(await first.ask({ type: "read", key })).toMatchObject({ code: 11 });
    await first.ask(init("n0"));
    await eventually(
      async () => (await first.ask({ type: "write", key, value })).type === "write_ok",
    );
    first.child.kill("SIGKILL");
    await first.end;

    const { child, ask, end } = nodeIn(cwd);
    await ask(init("n0"));
    child.stdin!.write("oops\n");
    const answer = (body: object) =>
      eventually(() =>
        ask(body).then((reply) => (reply.code === 0 || reply.code === 11 ? null : reply)),
      );
    expect(await answer({ type: "read", key })).toMatchObject({ type: "read_ok", value });
    expect(await answer({ type: "read", key: 1 })).toMatchObject({ code: 20 });
    expect(await answer({ type: "cas", key, from: 1, to: 2 })).toMatchObject({ code: 22 });
    expect(await ask({ type: "write", key })).toMatchObject({ code: 12 });
    expect(await ask({ type: "echo" })).toMatchObject({ code: 10 });
    child.stdin!.end();
    expect(await end).toMatchObject({ status: 0, err: expect.stringContaining("line 2 of") });

    const other = nodeIn(cwd);
    other.child.stdin!.end(JSON.stringify({ src: "c1", dest: "n0", body: init("n0", "n1") }));
    const { status, err } = await other.end;
    expect([status, err]).toEqual([
      2,
      expect.stringContaining("of an earlier run with other nodes"),
    ]);
  });

  it("refuses a write definitely while it knows no leader", async ({ expect }) => {
    const { child, ask, end } = nodeIn(temporaryFolder());
    await ask(init("n0", "n1", "n2"));
    expect(await ask({ type: "write", key: 1, value: 1 })).toMatchObject({ code: 11 });
    child.stdin!.end();
    expect((await end).status).toBe(0);
  });

  it.for(["raft", "multi-paxos"])("passes strategos test: %s", async (name, { expect }) => {
    const flags = `--node-count 3 --time-limit ${runs({ usual: 8, nightly: 120 })} --nemesis partition,crash,duplicate`;
    const [model, trace] = name === "raft" ? [["--model", "raft-open"], ["--trace"]] : [[], []];
    const program = ["--bin", process.execPath, "--", main, "node", name, ...trace];
    // By chance, the only partition of a short run may separate nodes that have nothing to say.
    const lenient = ["--recovery", "120", "--accepts", "ineffective-fault"];
    const args = ["test", ...flags.split(" "), ...lenient, ...model, ...program];
    const { status, out } = await strategos(args, { cwd: temporaryFolder() });
    expect(status, out).toBe(0);
  });
});
