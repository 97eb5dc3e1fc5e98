// Starts a throwaway etcd cluster of three members, and offers a fault for it.
import type { Fault } from "strategos/harness";
import { freePorts, sandbox } from "./local.ts";

export const startEtcd = async () => {
  const { start, until, stop } = sandbox("SIGKILL");
  const addresses = (await freePorts(6)).map((port) => `http://127.0.0.1:${port}`);
  const [urls, peers] = [addresses.slice(0, 3), addresses.slice(3)];
  const members = urls.map((url, at) =>
    start("etcd", [
      `--name=m${at}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peers[at]}`,
      `--initial-advertise-peer-urls=${peers[at]}`,
      `--initial-cluster=${peers.map((peer, id) => `m${id}=${peer}`).join(",")}`,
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
  return { urls, faults: { pause }, stop };
};
