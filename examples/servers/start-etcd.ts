// Starts a throwaway etcd cluster of three members, and offers faults for it.
import { connect, createServer, type Socket } from "node:net";
import type { Fault } from "strategos/harness";
import { freePorts, sandbox } from "./local.ts";

const urlOf = (port: number | undefined): string => `http://127.0.0.1:${port}`;

export const startEtcd = async () => {
  const { start, until, stop } = sandbox("SIGKILL");
  const ports = await freePorts(9);
  const [urls, peers, proxies] = [ports.slice(0, 3).map(urlOf), ports.slice(3, 6), ports.slice(6)];

  // Members reach each other through proxies. A connection's first request names both its ends.
  let isolated: RegExp | null = null;
  const servers = proxies.map((port, at) =>
    createServer((caller) => {
      const callee = connect(peers[at]!, "127.0.0.1");
      let head = "";
      const forward = (from: Socket, to: Socket) =>
        from
          .setNoDelay()
          .on("data", (data) => {
            head ||= data.toString();
            if (isolated?.test(head)) to.destroy();
            else to.write(data);
          })
          .on("error", () => {})
          .on("close", () => to.destroy());
      forward(caller, callee);
      forward(callee, caller);
    })
      .listen(port, "127.0.0.1")
      .unref(),
  );

  const members = urls.map((url, at) =>
    start("etcd", [
      `--name=m${at}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${urlOf(peers[at])}`,
      `--initial-advertise-peer-urls=${urlOf(proxies[at])}`,
      `--initial-cluster=${proxies.map((port, id) => `m${id}=${urlOf(port)}`).join(",")}`,
      "--unsafe-no-fsync",
    ]),
  );
  for (const url of urls)
    await until(
      async () => (await fetch(`${url}/health`, { signal: AbortSignal.timeout(5000) })).ok,
    );

  const pause: Fault = (random) => {
    const at = random.below(members.length);
    members[at]!.kill("SIGSTOP");
    return { description: `m${at}`, heal: () => members[at]!.kill("SIGCONT") };
  };
  const isolate = (at: number) => {
    isolated = new RegExp(`:${proxies[at]}\\b`);
    return { description: `m${at}`, heal: () => (isolated = null) };
  };
  const partition: Fault = (random) => isolate(random.below(members.length));
  return {
    urls,
    isolate,
    faults: { pause, partition },
    stop: () => stop().then(() => servers.forEach((server) => server.close())),
  };
};
