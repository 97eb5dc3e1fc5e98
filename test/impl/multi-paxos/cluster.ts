/** Three Multi-Paxos servers on a network that delivers immediately, except to isolated sites. */
import type { MultiPaxos } from "../../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Effects, Message } from "../../../impl/consensus/multi-paxos/values.ts";
import { Host } from "./host.ts";

const SITES = [1, 2, 3];

export class Cluster {
  readonly hosts: readonly Host[] = SITES.map((site) => new Host(site, SITES));
  /** Isolated servers: all their incoming and outgoing messages are dropped. */
  isolated: readonly number[] = [];
  /** The ids of the reads served by each server, in order. */
  readonly reads = new Map<number, number[]>(SITES.map((site) => [site, []]));

  host(site: number): Host {
    return this.hosts[site - 1]!;
  }

  /** Gives a server an input and delivers messages until quiescence. Returns all messages sent. */
  step(site: number, input: (core: MultiPaxos) => Effects): readonly Message[] {
    const sent: Message[] = [];
    const inputs = [{ site, input }];
    for (const next of inputs) {
      const { messages, reads } = this.host(next.site).step(next.input);
      this.reads.get(next.site)!.push(...reads);
      sent.push(...messages);
      for (const message of messages)
        for (const to of message.to)
          if (!this.isolated.includes(next.site) && !this.isolated.includes(to))
            inputs.push({ site: to, input: (core) => core.receive(next.site, message) });
    }
    return sent;
  }

  /** Makes a server the leader: expires all leases, then fires its leader timeout. */
  elect(site: number): void {
    for (const one of SITES) this.step(one, (core) => core.leaseTimeout());
    this.step(site, (core) => core.leaderTimeout());
  }

  submit(site: number, client: number, number: number): void {
    this.step(site, (core) => core.submit([{ client, number, command: "" }]));
  }
}
