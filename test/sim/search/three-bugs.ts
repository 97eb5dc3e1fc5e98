/** A world with three independent failures, of which two are thrown by one helper. */
import { type Host, world } from "../../../checks/sim.ts";

/** Makes a call, and returns its duration in ms: 2 unless the search delays it. */
export const latency = async (host: Host): Promise<number> => {
  const start = Date.now();
  await host.remote("db", { ping() {} }).ping();
  return Date.now() - start;
};

const assertPrompt = (ms: number): void => {
  if (ms > 2) throw new Error(`a call took ${ms} ms`);
};

export default world((w) => {
  let first = 0;
  w.host("a", async (host) => {
    first = await latency(host);
    assertPrompt(await latency(host));
    assertPrompt(await latency(host));
  });
  w.always("prompt", () => first <= 2);
});
