/**
 * Shows why a fourth general helps. After `scenes` has proved that three generals cannot tolerate a
 * traitor, this replays the same lies among four generals, and records how they vote.
 */
import type { Model, Scenes } from "../../../models/language/protocol.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { allowedStarts, initialOutcomes } from "../../model/initial.ts";
import { instanceOf, type Instance } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { textOf } from "../../model/observed.ts";
import { sameJson, toJson, toJsonRecord } from "../../model/schema/to-json.ts";
import type { Case, Scene, ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import { forgeriesBy } from "../../semantics/adversary/signing.ts";
import type { StrategyMessage, Strategy } from "../../semantics/adversary/strategy.ts";
import { MAX_ROUNDS, RoundRun } from "../../semantics/rounds/run.ts";
import { orderText, votesBySender } from "./cases.ts";
import { liesToldIn, messagesSentIn, observedAfter, saidIn } from "./scene-run.ts";
import { observedNodes } from "./scene-table.ts";
import { scenes } from "./scenes.ts";

/**
 * The state limit of the search with four generals. It is low because the search only illustrates
 * the result for three, and the user has not asked for it.
 */
const MAX_STATES = 50_000;

export interface FourthGeneral {
  /** The report of `scenes` for the same model with four nodes. */
  readonly report: ScenesReport;
  /**
   * For each run of the impossibility proof for three nodes, the run of four nodes with the same
   * traitors, commander's order and lies.
   */
  readonly runs: readonly (Pick<Scene, "messages"> & Omit<Case, "runs">)[];
}

/**
 * Replays the runs of an impossibility proof for three nodes with four nodes.
 * @returns null unless the report has such a proof, and the model with four nodes is correct,
 * declares how its nodes vote, and allows the same lies.
 */
export const withFourthGeneral = async (
  model: Model,
  { chain, parameters: parametersOfThree }: ScenesReport,
  options: ScenesOptions,
): Promise<FourthGeneral | null> => {
  const declared = model.scenes;
  if (chain === null || parametersOfThree["nodes"] !== 3 || declared?.vote === undefined)
    return null;

  const { vote } = declared;
  const parameters = { ...parametersFromJson(model, parametersOfThree), nodes: 4 };
  const maxStates = Math.min(options.maxStates ?? MAX_STATES, MAX_STATES);
  try {
    const report = await scenes(model, { ...options, parameters, maxStates });
    if (report.cases === null) return null;

    const instance = instanceOf(model, { parameters });
    const runs = chain.flatMap((scene) => {
      const run = reproduceScene(instance, declared, scene);
      if (run === null) return [];
      const { traitors, order } = scene;
      return [{ traitors, order, messages: messagesSentIn(run), votes: votesIn(run, vote) }];
    });
    return runs.length === chain.length ? { report, runs } : null;
  } catch (error) {
    // The model may reject four nodes. That must not prevent the report for three nodes.
    if (error instanceof UsageError || error instanceof InvalidModel) return null;
    throw error;
  }
};

/**
 * Finds a run of `instance` with the traitors, commander's order and lies of a scene (a run of the
 * impossibility proof for three nodes); null if there is none. A scene does not record the
 * traitors' initial states, so every combination of initial states is tried.
 */
const reproduceScene = (instance: Instance, { order }: Scenes, scene: Scene): RoundRun | null => {
  const traitors = instance.nodes.flatMap(({ id, index }) =>
    scene.traitors.includes(id) ? [index] : [],
  );
  const [commander] = observedNodes(instance, order, "order");

  for (const outcomes of allowedStarts(instance, initialOutcomes(instance))) {
    const run = runWithLies(instance, { traitors, outcomes, said: [] }, scene);
    const isSame =
      run.hasEnded &&
      sameJson(toJson(liesToldIn(run)), toJson(scene.told)) &&
      (scene.order === null || orderText(observedAfter(run, order, commander!)) === scene.order);
    if (isSame) return run;
  }
  return null;
};

/**
 * Runs a model to its end. The traitors repeat the lies that they told in `scene`, a run of the
 * impossibility proof for three nodes, and otherwise send what loyal nodes would. Those honest
 * messages depend on the run so far. So each recursive call adds the messages for one more node's
 * step to `strategy`.
 */
const runWithLies = (instance: Instance, strategy: Strategy, scene: Scene, turns = 0): RoundRun => {
  const run = new RoundRun(instance, strategy).run(turns);
  if (run.hasEnded || run.round >= MAX_ROUNDS) return run;
  const said = [...strategy.said, ...nextTraitorMessages(run, scene)];
  return runWithLies(instance, { ...strategy, said }, scene, turns + 1);
};

/**
 * Returns the messages that the traitors send to the node that runs next: the lies that the scene
 * records for it, and otherwise what loyal nodes would send.
 */
const nextTraitorMessages = (run: RoundRun, { told }: Scene): readonly StrategyMessage[] => {
  const { instance, strategy, envelopes } = run;
  const { round, node: to, inbox, known } = run.next!;
  const forgeries = forgeriesBy(new Set(strategy.traitors), known, instance, instance.nodes[to]!);
  return strategy.traitors.flatMap((from) => {
    const sender = instance.nodes[from]!.id;
    const receiver = instance.nodes[to]!.id;
    const lies = told.filter(
      (lie) => lie.round === round && lie.from === sender && lie.to === receiver,
    );
    return forgeries.flatMap(({ tag, payload }) => {
      const envelope = envelopes.intern(from, to, tag, payload, round);
      const text = textOf(saidIn(run, envelope));
      const isSent = inbox.includes(envelope)
        ? !lies.some(({ truth }) => textOf(truth) === text)
        : lies.some(({ message }) => textOf(message) === text);
      return isSent ? [{ round, from, to, tag, payload }] : [];
    });
  });
};

const votesIn = (run: RoundRun, { counts, decides }: Required<Scenes>["vote"]): Case["votes"] =>
  Object.fromEntries(
    observedNodes(run.instance, counts, "vote.counts")
      .filter(({ index }) => run.snapshot.isLoyal(index))
      .map((node) => [
        node.id,
        {
          counts: toJsonRecord(votesBySender(observedAfter(run, counts, node))),
          decides: node.role in decides ? toJson(observedAfter(run, decides, node)) : null,
        },
      ]),
  );
