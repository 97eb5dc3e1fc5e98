/** Applies the option `blockList` of a TCP socket or server. */
import { type BlockList, isIPv6 } from "node:net";
import type { Endpoint } from "./endpoint.ts";
import { type Address, NO_PORT } from "./errors.ts";

/** @param owner a socket or server, on which Node's constructor has stored the option. */
export const isBlocked = (owner: object, { incarnation }: Endpoint, peer: Address): boolean => {
  const list: BlockList | undefined = Reflect.get(owner, "blockList");
  if (!list || peer.port === NO_PORT || !incarnation.run.compatibility.hasUndici) return false;
  return list.check(peer.address, isIPv6(peer.address) ? "ipv6" : "ipv4");
};
