/** The votes and the message of ZooKeeper's Fast Leader Election. */
import { Natural, Schema as S, variant } from "../../codec.ts";

/**
 * A ZooKeeper transaction id: the epoch above 32 bits of a counter. JSON has no such integers, so
 * there it is hexadecimal text, as in ZooKeeper's logs.
 */
export const Zxid = S.transform(
  S.String.pipe(S.pattern(/^0x[\da-f]{1,21}$/, { description: "a zxid, such as 0x100000001" })),
  S.BigIntFromSelf,
  { decode: (text) => BigInt(text), encode: (zxid) => formatZxid(zxid) },
);
export type Zxid = typeof Zxid.Type;

export const formatZxid = (zxid: bigint): string => `0x${zxid.toString(16)}`;

/** The end of a server's log: the epoch of the last leader it followed, and its last zxid. */
export const LogEnd = S.Struct({ epoch: Natural, zxid: Zxid });
export type LogEnd = typeof LogEnd.Type;

const Vote = S.Struct({ leader: S.Union(Natural, S.Literal(-1)), ...LogEnd.fields });
export type Vote = typeof Vote.Type;

/** The empty vote, which a non-voting server holds until it receives a vote for some server. */
export const NO_VOTE: Vote = { leader: -1, epoch: 0, zxid: 0n };

export const Notification = variant("notification", {
  state: S.Literal("looking", "following", "leading", "observing"),
  round: Natural,
  vote: Vote,
});
export type Notification = typeof Notification.Type;
