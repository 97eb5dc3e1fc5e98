/**
 * The web worker that runs the model checker for the playground; `checker.ts` is its client.
 * `tools/scripts/bundle-checker.mjs` bundles it with the catalogue of models.
 */
import type { PlayLink } from "../../analyses/play/link.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { validateParts } from "../../model/validation/parts.ts";
import { isModel } from "../../model/validation/validate.ts";
import type { DraftFile } from "../../reports/explore/document.ts";
import { checkDraft } from "../../reports/explore/draft-check.ts";
import {
  DRAFT_GLOBAL,
  evaluate,
  LINKED_MODULES_GLOBAL,
  type LinkedModule,
  type ProvidedPackages,
} from "../../reports/explore/linked.ts";
import { Session } from "../../reports/explore/session.ts";
import { sanitize } from "../../base/text.ts";
import type { Progress } from "../../results/check-options.ts";
import { loadDraft, locateDraftError } from "./editor/load-draft.ts";

export type GameQuestion = { readonly link: PlayLink } & (
  | { readonly ask: "position" }
  | { readonly ask: "outlook"; readonly length: "short" | "long" }
  | { readonly ask: "scenes"; readonly file: string }
);

/** The editor also asks for the `DraftNames` of its model, and for a `DraftResult`. */
export type Question = GameQuestion | { readonly link: PlayLink; readonly ask: "names" | "check" };

export type Answer<Ask extends GameQuestion["ask"]> = Awaited<ReturnType<Session[Ask]>>;

export type Reply = { readonly id: number } & (
  | { readonly answer: unknown }
  | {
      readonly problem: string;
      readonly line?: number | null;
      /** Set by the page, if the worker's heartbeat has stopped. */
      readonly isSilent?: true;
    }
);

/** A message to the worker. Without `question`, it cancels the earlier request with this `id`. */
export interface Request {
  readonly id: number;
  readonly question?: Question;
}

/**
 * Starts to answer the page's requests.
 *
 * @param provided a loader for each bundled module, such as `strategos/models/paxos`.
 */
export const serve = (provided: ProvidedPackages): void => {
  const linked = Reflect.get(self, LINKED_MODULES_GLOBAL) as readonly LinkedModule[] | undefined;
  const draft = Reflect.get(self, DRAFT_GLOBAL) as DraftFile | undefined;
  let userModule: Promise<object> | undefined;
  const fromCatalogue = (name: string) => provided[`strategos/models/${name}`]?.();
  const load = async (name: string) => {
    if (draft !== undefined) userModule ??= loadDraft(draft, linked ?? [], provided);
    else if (linked !== undefined) userModule ??= evaluate(linked, provided);
    const model = modelIn(await (userModule ?? fromCatalogue(name)));
    if (model !== undefined) return model;
    throw new UsageError(
      draft
        ? "the default export must be the result of model({ ... })"
        : `there is no model "${name}"`,
    );
  };

  const session = new Session(load);
  const running = new Map<number, AbortController>();

  const answerTo = async (
    id: number,
    question: Question,
    signal: AbortSignal,
  ): Promise<unknown> => {
    const { link } = question;
    switch (question.ask) {
      case "position":
        return session.position(link);
      case "outlook":
        return session.outlook(link, question.length, signal);
      case "scenes":
        return session.scenes(link, question.file, signal);
      case "names": {
        const model = await load(link.model);
        validateParts(model);
        return { scenarios: Object.keys(model.scenarios), bugs: Object.keys(model.bugs) };
      }
      case "check": {
        const model = await load(link.model);
        // The edit of a user's own model may be its fix, so only the catalogue counts as correct.
        const original = linked ? undefined : modelIn(await fromCatalogue(link.model));
        const observers = { signal, onProgress: progressSender(id) };
        return checkDraft(model, draft!, link, observers, original);
      }
    }
  };

  const reply = (message: Reply): void => {
    running.delete(message.id);
    postMessage(message);
  };

  addEventListener("message", ({ data: { id, question } }: MessageEvent<Request>) => {
    if (question === undefined) return running.get(id)?.abort();
    const controller = new AbortController();
    running.set(id, controller);
    answerTo(id, question, controller.signal).then(
      (answer) => reply({ id, answer }),
      (error: unknown) => {
        const problem = sanitize(problemOf(error));
        reply({ id, problem, ...(draft && locateDraftError(draft, error, problem)) });
      },
    );
  });

  // Send the page a heartbeat every second. The heartbeat stops if a rule of the model loops
  // forever, and the page then restarts this worker.
  setInterval(() => postMessage(null), 1_000);
};

const modelIn = (exports: object | undefined) => {
  const model: unknown = Object(exports).default ?? exports;
  return isModel(model) ? model : undefined;
};

const PROGRESS_SECONDS = 0.2;

/** Sends the page the number of states that a check has found, a few times a second. */
const progressSender = (id: number) => {
  let sentAt = 0;
  return ({ states, seconds }: Progress): void => {
    // The time starts again with each search of a check.
    if (Math.abs(seconds - sentAt) < PROGRESS_SECONDS) return;
    sentAt = seconds;
    postMessage({ id, states });
  };
};

const problemOf = (error: unknown): string => {
  if (error instanceof UsageError) return error.message;
  if (!(error instanceof InvalidModel)) return String(error);
  return `invalid model: ${[error.rule, error.field, error.message].filter(Boolean).join(": ")}`;
};
