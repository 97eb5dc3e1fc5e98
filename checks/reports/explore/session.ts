/** Answers the questions of the page of `explore`. It runs in a worker, and so needs no Node. */
import type { Model } from "../../../models/language/protocol.ts";
import { Game } from "../../analyses/play/game.ts";
import { fragmentOf, type Link } from "../../analyses/play/link.ts";
import { outlookOf, type Outlook } from "../../analyses/play/outlook.ts";
import { scenes } from "../../analyses/scenes/scenes.ts";
import { commandLine } from "../../base/text.ts";
import { assignmentWords } from "../render/command-lines.ts";
import type { ScenesPage } from "../render/page-document.ts";
import { pageOfScenes } from "../scenes/scenes-page.ts";
import type { OutlookView, PositionView } from "./document.ts";
import { outlookView, positionView } from "./views.ts";

/** The states of the search after each move. A long search has ten times the states and the time. */
const MAX_STATES = 300_000;
const SECONDS = 10;

interface Current {
  readonly key: string;
  readonly game: Game;
  /**
   * The last counterexample, from the start. While a play follows it, it is not sought again: the
   * shortest lasso from each state of a cycle is another, so hints would never close one.
   */
  plan: {
    readonly property: string;
    readonly moves: readonly string[];
    readonly since: number;
  } | null;
}

/** Its methods throw `UsageError` for a link that does not fit its model, and `InvalidModel`. */
export class Session {
  readonly #load: (name: string) => Promise<Model>;
  readonly #seconds: number;
  #current: Current | null = null;

  constructor(load: (name: string) => Promise<Model>, seconds = SECONDS) {
    this.#load = load;
    this.#seconds = seconds;
  }

  async position(link: Link): Promise<PositionView> {
    const { game } = await this.#of(link);
    return positionView(game, game.play(link.moves));
  }

  async outlook(link: Link, length: "short" | "long", signal: AbortSignal): Promise<OutlookView> {
    const current = await this.#of(link);
    const { game, plan } = current;
    const position = game.play(link.moves);
    const { moves } = position;
    const isPlanned =
      plan !== null &&
      moves.length >= plan.since &&
      moves.every((one, at) => one === plan.moves[at]);
    const outlook: Outlook = isPlanned
      ? { verdict: "reachable", property: plan.property, moves: plan.moves.slice(moves.length) }
      : await outlookOf(game, position, { ...this.#limits(length === "long" ? 10 : 1), signal });
    if (!isPlanned && outlook.verdict === "reachable" && outlook.moves !== null) {
      const { property } = outlook;
      current.plan = { property, moves: [...moves, ...outlook.moves], since: moves.length };
    }
    return outlookView(game, outlook);
  }

  /** @param file how a command line names the model. */
  async scenes(link: Link, file: string, signal: AbortSignal): Promise<ScenesPage> {
    const { model, parameters } = (await this.#of(link)).game.instance;
    const report = await scenes(model, {
      parameters: { ...parameters },
      ...this.#limits(1),
      signal,
    });
    const given = Object.entries(parameters).map(([name, value]) => [name, String(value)] as const);
    return pageOfScenes(
      report,
      this.#limits(1),
      commandLine("scenes", file, ...assignmentWords(given)),
    );
  }

  #limits(factor: number) {
    return { maxStates: factor * MAX_STATES, timeout: factor * this.#seconds };
  }

  async #of(link: Link): Promise<Current> {
    const key = fragmentOf({ ...link, moves: [] });
    const model = await this.#load(link.model);
    if (this.#current?.key !== key)
      this.#current = { key, game: new Game(model, link), plan: null };
    return this.#current;
  }
}
