/** The data of the page of `explore`, and the messages from its worker and its server. */
import type { PlayMove } from "../../analyses/play/moves.ts";
import type { Outlook } from "../../analyses/play/outlook.ts";
import type { TraceView } from "../render/page-document.ts";

export interface ExplorePage {
  readonly kind: "explore";
  readonly title: string;
  /** The script of the worker: the checker, the catalogue, and perhaps a user's model. */
  readonly checker: string;
  readonly models: readonly ModelView[];
  /** The file of a user's model, which is then the only one; null for the catalogue. */
  readonly module: string | null;
  /** The fragment to show if the URL has none; null for the first tour. */
  readonly start: string | null;
}

export interface ModelView {
  readonly name: string;
  readonly group: string;
  readonly summary: string;
  readonly scenarios: readonly string[];
  readonly bugs: readonly string[];
  readonly parameters: readonly { readonly name: string; readonly range: string }[];
  /** Each with the comment above it in the model, or null. */
  readonly properties: readonly {
    readonly name: string;
    readonly isWitness: boolean;
    readonly doc: string | null;
  }[];
}

/** Texts are escaped for display. Names of moves and of their parts are not: they go into links. */
export interface PositionView {
  readonly title: string;
  readonly scenario: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly bounds: readonly string[];
  /** The properties to violate or, if `seeks`, to meet. */
  readonly goals: readonly string[];
  readonly seeks: boolean;
  readonly notChecked: readonly string[];
  /** Whether the model can show why its decision rule works, or why none does. */
  readonly hasScenes: boolean;
  /** The moves of the link that were possible, and why the next is not. */
  readonly played: readonly string[];
  readonly refusal: string | null;
  readonly view: TraceView;
  /** Whether the run has reached a goal. */
  readonly isOver: boolean;
  readonly moves: readonly MoveView[];
}

export interface MoveView extends PlayMove {
  readonly label: string;
}

export interface OutlookView {
  readonly verdict: Outlook["verdict"];
  readonly sentence: string;
  /** What the sentence rests on: the properties that were checked, and any assumptions. */
  readonly details: string;
  /** The goal that can be reached; null if none is known. */
  readonly property: string | null;
  /** The moves that reach a goal; null if none are known. */
  readonly moves: readonly string[] | null;
  /** Whether a longer search may decide it. */
  readonly isCut: boolean;
}

// How the server of `explore` tells its page that the model has changed.

/** The name of the `meta` element with the id of a served page. A page in a file has none. */
export const BUILD_META = "build";

/** The path of a stream of server-sent events, each of which is a `Build`. */
export const CHANGES = "/changes";

export interface Build {
  /** Identifies the page that is served now. */
  readonly id: string;
  /** Why that page is out of date: the model is loading, or has failed to; null if it is current. */
  readonly failure: string | null;
}
