/**
 * Ten generals besiege a city: at least six must attack together, or the attackers are defeated.
 * Each general broadcasts its opinion and follows the majority, but a traitor may send different
 * opinions to different generals. In a simple show of hands one lie breaks agreement; with signed
 * messages the generals tolerate four traitors.
 *
 * Source    Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section 1: all
 *           generals communicate their opinions, and each loyal general follows the majority.
 * Network   synchronous rounds: a message arrives in the next round, its sender is authenticated,
 *           and a missing message is detected. A traitor may send anything to any node, or nothing,
 *           and never marches.
 * Left out  The relay rounds of the agreement protocol that distributes each opinion in `oral` and
 *           `signed`. Its guarantee is assumed: all loyal generals get the same count, whatever the
 *           traitors send. Runs with different counts are excluded if the protocol tolerates that
 *           many traitors: with oral messages fewer than a third of the generals, as `npx strategos
 *           bounds oral-messages --nodes 10 --traitors 0..4 --param m=3` computes; with signed
 *           messages any number, as `signed-messages` shows for up to six generals. With more
 *           traitors, every message of a traitor is accepted, as in a show of hands. One lie then
 *           represents all the lies that the relay rounds would require: 11 for four traitors.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";

const Parameters = S.Struct({
  /**
   * The way opinions are distributed: sent directly to every general (show of hands), or through a
   * Byzantine agreement protocol with oral or signed messages.
   */
  exchange: S.Literal("show-of-hands", "oral", "signed"),
  /** The number of traitors. With five of ten, too few loyal generals remain to win. */
  traitors: int(0, 5),
  nodes: int(3, 10),
  /**
   * The number of generals whose initial opinion is nondeterministic. Half of the rest favour an
   * attack, and half a retreat. Any general may be a traitor, so all combinations of loyal opinions
   * are covered if at most `2 * traitors` opinions are fixed.
   */
  undecided: int(1, 10),
  /**
   * Whether the exchange tolerates this many traitors, so all loyal generals get the same count.
   */
  alike: S.Boolean,
});
type Parameters = typeof Parameters.Type;

const GENERALS = 10;
type Given = Pick<Parameters, "exchange"> & Partial<Parameters>;

/**
 * The maximum number of traitors for which the exchange gives all loyal generals the same count.
 */
const maxTraitors = ({ exchange, nodes = GENERALS }: Given): number =>
  ({ "show-of-hands": 0, oral: Math.ceil(nodes / 3) - 1, signed: nodes })[exchange];

const General = S.Struct({
  opinion: S.Literal("attack", "retreat"),
  /** The votes for an attack that this general has counted, with its own, capped at a majority. */
  attackers: int(0, "nodes"),
  /** The generals whose votes are counted. It is kept only while the votes arrive. */
  voters: S.optional(S.ReadonlySet(NodeId)),
  decision: S.NullOr(S.Literal("march", "stay")),
});
type General = typeof General.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: Parameters,
  synchronous: true,
  roles: {
    general: {
      state: General,
      receives: { Attack: {} },
      ordered: "the first generals favour an attack, and the last a retreat",
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** The number of armies that must attack together: a strict majority, such as six of ten. */
const enough = ({ nodes }: Parameters): number => Math.floor(nodes / 2) + 1;

type Rules = ReturnType<typeof rules.general>;

/** A general broadcasts its opinion in round 0, and decides in round 1. */
const decide = (shouldMarch: (node: General, parameters: Parameters) => boolean): Rules["Round"] =>
  cite("1", (node, { round }, { peers, parameters }) => {
    // A general that sends no message counts as a vote against the attack.
    const sends = node.opinion === "attack" ? [to(peers, "Attack")] : [];
    if (round === 0) return become(node, ...sends);
    if (round > 1) return null;
    const decision = shouldMarch(node, parameters) ? "march" : "stay";
    // The voters are forgotten, so that states which differ only in them are equal.
    return become({ opinion: node.opinion, attackers: node.attackers, decision });
  });

const general = rules.general({
  Attack: cite("1", (node, { from, round }, { parameters }) => {
    const { voters = empty } = node;
    // A traitor may repeat its vote, so each general counts only once.
    if (round !== 1 || voters.has(from)) return null;
    const attackers = Math.min(node.attackers + 1, enough(parameters));
    return become({ ...node, attackers, voters: add(voters, from) });
  }),
  Round: decide(({ attackers }, parameters) => attackers >= enough(parameters)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const decisions = observe({
  general: ({ attackers, decision }, { parameters }) => ({
    decision,
    counted: decision === null ? null : attackers,
    enough: enough(parameters),
    alike: parameters.alike,
  }),
});
interface Decisions {
  readonly general: readonly {
    readonly decision: "march" | "stay" | null;
    readonly counted: number | null;
    readonly enough: number;
    readonly alike: boolean;
  }[];
}

const haveSameCount = ({ general }: Decisions): boolean =>
  new Set(general.flatMap(({ counted }) => counted ?? [])).size <= 1;
/** State constraint: stop exploring once two loyal generals have different counts. */
const untilTheyDiffer = within(decisions, haveSameCount);

/** Whether the assumed agreement protocol excludes this state, because the counts differ. */
const isRuledOut = (seen: Decisions): boolean => seen.general[0]!.alike && !haveSameCount(seen);

const countOf = ({ general }: Decisions, decision: "march" | "stay" | null): number =>
  general.filter((peer) => peer.decision === decision).length;

export default model({
  name: "ten-generals",
  source: "Lamport, Shostak & Pease 1982",
  defaults: {
    nodes: () => GENERALS,
    undecided: () => 1,
    alike: (given) => given.traitors <= maxTraitors(given),
  },
  population: ({ nodes }) => ({ general: nodes }),
  traitors: "traitors",
  predicts: (parameters) => {
    const { nodes, traitors } = parameters;
    if (traitors > 0 && nodes <= traitors + 1) return "n/a";
    const canWin = nodes - traitors >= enough(parameters);
    return canWin && traitors <= maxTraitors(parameters) ? "holds" : "violated";
  },
  initial: {
    general: ({ self, nodes, parameters }) => {
      const attack = become({ opinion: "attack", attackers: 1, decision: null });
      const retreat = become({ opinion: "retreat", attackers: 0, decision: null });
      const at = nodes.general.indexOf(self);
      const attackers = Math.ceil((parameters.nodes - parameters.undecided) / 2);
      if (at < attackers) return [attack];
      return at < attackers + parameters.undecided ? [attack, retreat] : [retreat];
    },
  },
  rules: { general },
  properties: {
    /** No loyal general marches unless a majority of all generals does. */
    "no-defeat": always(decisions, (seen) => {
      const marching = countOf(seen, "march");
      const most = marching + countOf(seen, null);
      return isRuledOut(seen) || marching === 0 || most >= seen.general[0]!.enough;
    }),
    /**
     * All loyal generals make the same decision. The decisions of traitors cannot be constrained.
     */
    agreement: always(
      decisions,
      (seen) => isRuledOut(seen) || countOf(seen, "march") === 0 || countOf(seen, "stay") === 0,
    ),
    "all-march": sometimes(decisions, (seen) => countOf(seen, "march") === seen.general.length),
    "all-stay": sometimes(decisions, (seen) => countOf(seen, "stay") === seen.general.length),
  },
  scenarios: {
    /**
     * A simple majority vote is often said to outvote one traitor, but one lie breaks agreement.
     * With `--property no-defeat`, one general marches alone.
     */
    "show-of-hands": {
      parameters: { exchange: "show-of-hands", traitors: 1 },
      within: untilTheyDiffer,
      expect: { verdict: "violated", property: "agreement", length: 9 },
    },
    "three-traitors-and-oral-messages": {
      parameters: { exchange: "oral", traitors: 3, undecided: 4 },
      within: untilTheyDiffer,
      expect: { verdict: "holds-within-bounds", states: 51_562 },
    },
    /** With four traitors, an attack succeeds only if all six loyal generals march. */
    "four-traitors-and-oral-messages": {
      parameters: { exchange: "oral", traitors: 4 },
      within: untilTheyDiffer,
      expect: { verdict: "violated", property: "no-defeat", length: 9 },
    },
    "four-traitors-and-signed-messages": {
      parameters: { exchange: "signed", traitors: 4, undecided: 2 },
      within: untilTheyDiffer,
      expect: { verdict: "holds-within-bounds", states: 28_924 },
    },
    /**
     * No lie is needed: six generals vote to attack, but the sixth is a traitor and stays behind.
     */
    "five-traitors": {
      parameters: { exchange: "signed", traitors: 5 },
      within: untilTheyDiffer,
      expect: { verdict: "violated", property: "no-defeat", length: 5 },
    },
  },
  bugs: {
    "follows-its-own-opinion": {
      breaks: "no-defeat",
      in: "three-traitors-and-oral-messages",
      length: 8,
      rules: { general: { Round: decide(({ opinion }) => opinion === "attack") } },
    },
  },
});
