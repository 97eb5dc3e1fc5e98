/**
 * Payments by try-confirm-cancel. The nodes from 1 are branches, one for each deposit. Every other
 * node manages one transaction: it takes the request `begin`, and answers once all branches have
 * confirmed or cancelled. It repeats its decision until then, also after a restart.
 */
import { Natural, Positive, Schema as S, variant } from "../codec.ts";
import { define } from "../define.ts";
import { NOTHING, type Step } from "../step.ts";
import {
  AwaitOutcome,
  type Founded,
  type Site,
  type SiteBoot,
  siteCodecs,
  type SiteCore,
  siteCore,
} from "./site.ts";
import {
  Branch,
  type Call,
  CallContent,
  Manager,
  Phase,
  ReplyContent,
  Row,
} from "./try-confirm-cancel/roles.ts";

export { Branch, Manager } from "./try-confirm-cancel/roles.ts";

const Amounts = S.Array(Natural);

/** `amounts` has what each branch must pay, starting with node 1. */
const Request = S.Union(variant("begin", { amounts: Amounts }), AwaitOutcome);

const ManagerRecord = S.Struct({ phase: Phase, amounts: Amounts });

export interface TccTypes {
  readonly message: CallContent | ReplyContent;
  readonly record: typeof ManagerRecord.Type | Row;
  readonly request: typeof Request.Type;
  readonly result: "confirmed" | "cancelled";
}

export interface TccView {
  readonly role: "manager" | "branch";
  readonly phase?: Phase;
  readonly responded?: readonly number[];
  readonly available?: number;
  readonly reserved?: number;
  readonly spent?: number;
  /** A branch's status of each transaction, by the number of its manager. */
  readonly fence?: Readonly<Record<string, string | null>>;
}

const Options = S.Struct({
  /** The opening balance of each branch, starting with node 1. */
  deposits: Amounts.pipe(S.minItems(1)),
  /** The milliseconds that a manager waits for reservations. */
  tryTimeout: Positive,
  /** The milliseconds after which an unanswered decision is repeated. */
  retry: Positive,
});
export type Options = typeof Options.Type;

const DEFAULTS: Options = { deposits: [100, 100], tryTimeout: 1_000, retry: 200 };

type Role = (boot: SiteBoot<TccTypes>, options: Options) => Site<TccTypes, TccView>;

const isCall = (message: TccTypes["message"]): message is CallContent =>
  message.kind === "try" || message.kind === "confirm" || message.kind === "cancel";

const manager: Role = ({ group, records }, { deposits, tryTimeout, retry }) => {
  const transaction = String(group.self);
  const log = records.filter((record) => "phase" in record);
  let amounts = log[0]?.amounts ?? [];
  let site = Manager.recover(
    transaction,
    amounts,
    log.map(({ phase }) => phase),
  );
  const logged = ({ records: phases, messages }: Step<Call, Phase>) => ({
    records: phases.map((phase) => ({ phase, amounts })),
    messages,
  });
  const begin = (request: { readonly amounts: readonly number[] }) => {
    if (request.amounts.length !== deposits.length) return "not-one-amount-for-each-branch";
    if (site.phase !== "idle")
      return String(request.amounts) === String(amounts) ? NOTHING : "begun-with-other-amounts";
    amounts = request.amounts;
    site = new Manager(transaction, amounts);
    return logged(site.begin());
  };
  return {
    setup: ` as a manager of ${deposits.length} branches`,
    requests: { begin, outcome: () => NOTHING },
    timers: {
      "try-timeout": {
        period: tryTimeout,
        runs: () => site.phase === "trying",
        fire: () => logged(site.tryTimeout()),
      },
      retry: {
        period: retry,
        runs: () => site.phase === "confirming" || site.phase === "cancelling",
        fire: () => site.retry(),
      },
    },
    receive: (from, message) => (isCall(message) ? NOTHING : logged(site.receive(from, message))),
    result: () => (site.phase === "confirmed" || site.phase === "cancelled" ? site.phase : null),
    view: () => ({ role: "manager", phase: site.phase, responded: site.responded }),
  };
};

const branch: Role = ({ group, records }, { deposits }) => {
  const deposit = deposits[group.self - 1]!;
  const site = new Branch(
    deposit,
    records.filter((record) => "status" in record),
  );
  return {
    setup: ` as a branch with a deposit of ${deposit}`,
    requests: {},
    timers: {},
    receive: (from, message) =>
      isCall(message) && message.transaction === String(from)
        ? site.receive(from, message)
        : NOTHING,
    result: () => null,
    view: () => {
      const { available, reserved, spent } = site;
      const fence = Object.fromEntries(
        group.others.map((peer) => [peer, site.statusOf(String(peer))]),
      );
      return { role: "branch", available, reserved, spent, fence };
    },
  };
};

const codecs = siteCodecs<TccTypes>({
  message: S.Union(CallContent, ReplyContent),
  record: S.Union(ManagerRecord, Row),
  request: Request,
});

export default define<Options, Founded<TccTypes>, SiteCore<TccTypes, TccView>>({
  name: "try-confirm-cancel",
  links: "lossy",
  codecs,
  options: Options,
  defaults: DEFAULTS,
  core: (boot, options) =>
    siteCore(boot, (site: SiteBoot<TccTypes>) => {
      const { self, size } = site.group;
      const branches = options.deposits.length;
      if (size <= branches)
        throw new RangeError(`${branches} deposits need at least ${branches + 1} nodes`);
      return (self >= 1 && self <= branches ? branch : manager)(site, options);
    }),
});
