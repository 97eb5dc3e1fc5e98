/**
 * broadcast-channel 7.4.0, without Web Locks: a tab that stalls during an election misses the others'
 * messages, and becomes a second leader (pubkey/broadcast-channel#385).
 */
import { world, type WorldFaults } from "strategos/sim";

const tabs = (faults: WorldFaults) =>
  world(
    (w) => {
      const leaders = new Set<string>();
      for (const name of ["tab1", "tab2", "tab3"])
        w.host(name, async (host) => {
          // These tabs are in a browser without `navigator.locks`, which Node has.
          Object.assign(globalThis, { navigator: {} });
          const { BroadcastChannel, createLeaderElection } =
            await host.import<typeof import("broadcast-channel")>("broadcast-channel");
          const channel = new BroadcastChannel("tabs", { type: "native" });
          // All tabs but one wait for ever, so the host's function does not await this.
          void createLeaderElection(channel)
            .awaitLeadership()
            .then(() => {
              host.note("leads");
              leaders.add(name);
            });
        });
      w.always("one leader", () => leaders.size <= 1);
      w.sometimes("a tab leads", () => leaders.size === 1);
    },
    { faults, duration: 1_000 },
  );

export default tabs({ pause: 1 });

export const withoutPause = tabs({});
