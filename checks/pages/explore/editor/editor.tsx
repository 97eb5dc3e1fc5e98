/** The editor of one model: its choices and buttons, its text, and the result of the last run. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { fragmentOf } from "../../../analyses/play/link.ts";
import { withoutUndefined } from "../../../base/values.ts";
import type { ExplorePage, ModelView, MutantView } from "../../../reports/explore/document.ts";
import { patched } from "../../../reports/explore/patch.ts";
import { Choices } from "./choices.tsx";
import { readDraft, storeDraft } from "./drafts.ts";
import { editHashOf, type EditLink } from "./edit-link.ts";
import { Invitation, MutantChoice } from "./lesson.tsx";
import { RunResult } from "./run-result.tsx";
import { SaveAndShare } from "./save-and-share.tsx";
import { useCodeView } from "./use-code-view.ts";
import { useDraftRun } from "./use-draft-run.ts";

interface Props {
  readonly page: ExplorePage;
  readonly link: EditLink;
  /** Absent if a link shares a model that this page does not have. */
  readonly model: ModelView | undefined;
  /** The text that Reset restores: the one that the link shares, or else the model's own. */
  readonly original: string;
  /** The model's own text. */
  readonly source: string | undefined;
  readonly draftKey: string;
}

export const Editor = ({ page, link, model, original, source, draftKey }: Props) => {
  const [{ text, isStored, original: base }, setDraft] = useState(() => ({
    text: original,
    original,
    ...readDraft(draftKey),
    isStored: true,
  }));
  const { mutants = [] } = model ?? {};
  const latestPlay = useRef<((mutant: MutantView) => void) | null>(null);
  const { host, view } = useCodeView(page.editor, {
    text,
    source: source ?? original,
    mutants,
    onPick: (mutant) => latestPlay.current?.(mutant),
    onChange: (edited) => {
      const next = { text: edited, original };
      setDraft({ ...next, isStored: storeDraft(draftKey, next) });
    },
  });
  useLayoutEffect(() => {
    document.title = `Edit ${link.model} · Strategos`;
  }, []);
  // Another tab may have changed the draft, and the next key here would overwrite that work.
  useLayoutEffect(() => {
    const catchUp = (): void => {
      const stored = readDraft(draftKey);
      if (stored !== null && stored.text !== text) view?.replace(stored.text);
    };
    addEventListener("focus", catchUp);
    return () => removeEventListener("focus", catchUp);
  }, [view, text]);
  const { run, names, start, stop } = useDraftRun(page.checker);

  const file = `${link.model.replaceAll(/[^\w-]/g, "") || "model"}.ts`;
  const draft = { file, text, isEdited: text !== source };
  // Without a scenario, a bug is checked in the one that it names.
  const { bug, scenario = bug === undefined ? model?.editorScenario : undefined } = link;
  const setting = { model: link.model, ...withoutUndefined({ scenario, bug }), moves: [] };
  const isStale = run?.mutant
    ? draft.isEdited
    : run !== null && (run.draft.text !== text || fragmentOf(run.link) !== fragmentOf(setting));
  const check = (): void => start("check", { draft, link: setting });

  // The chosen scenario or bug might fail without any slip, so a mutant starts from one that passes.
  const playMutant = (mutant: MutantView): void => {
    const mutated = patched(text, mutant.patch);
    if (model === undefined || mutated === null) return;
    start("check", {
      draft: { file, text: mutated, isEdited: true, mutant: mutant.id },
      link: { model: model.name, scenario: model.editorScenario, moves: [] },
      mutant,
    });
  };
  latestPlay.current = playMutant;

  const mutant = isStale ? undefined : run?.mutant;
  const error = run !== null && "error" in run && !isStale ? run.error : null;
  const showError = (): void => void (error?.line && view?.showError(error.line, error.message));
  useLayoutEffect(() => {
    if (run === null || isStale) return;
    if (mutant) view?.showMutant(mutant.line, `In this run, ${mutant.change}.`);
    else if (error?.line) showError();
    else view?.showChanges();
  }, [run?.kind, run?.draft, mutant]);

  const onKeyDown = (event: KeyboardEvent): void => {
    // The trace below would take the arrow keys for its steps.
    event.stopPropagation();
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) check();
  };

  return (
    <div class="editor">
      <div class="workbench">
        {(link.code ?? link.patch) !== undefined && (
          <p class="notice">
            This code comes from a link. It runs only when you press Check or Play, in a sandbox
            without network. A saved copy has no sandbox, so read it before you run it in a
            terminal.{" "}
            {model && (
              <a href={editHashOf({ model: model.name })}>{`Open your own ${model.name}`}</a>
            )}
          </p>
        )}
        <Choices page={page} link={link} scenario={scenario} names={names ?? model} />
        <div class="editor-buttons">
          <button type="button" class="primary" title="Ctrl+Enter" onClick={check}>
            Check
          </button>
          <button type="button" onClick={() => start("play", { draft, link: setting })}>
            Play by hand
          </button>
          <button
            type="button"
            aria-disabled={run?.kind !== "running" && run?.kind !== "playing"}
            onClick={stop}
          >
            Stop
          </button>
          <button type="button" onClick={view?.find}>
            Find
          </button>
          <button type="button" onClick={view?.undo}>
            Undo
          </button>
          <button
            type="button"
            title="restore the original text; Undo brings yours back"
            aria-disabled={text === original}
            onClick={() => text === original || view?.replace(original)}
          >
            Reset
          </button>
          <SaveAndShare
            draft={draft}
            link={setting}
            source={page.module === null ? source : undefined}
          />
        </div>
        <div class="code" ref={host} onKeyDown={onKeyDown} />
        <p class={isStored && base === original ? "faint" : "notice"} aria-live="polite">
          {text === original
            ? UNCHANGED
            : !isStored
              ? UNSTORED
              : base === original
                ? STORED
                : OUTDATED}
        </p>
      </div>
      <RunResult run={run} isStale={isStale} showError={showError}>
        {mutants.length > 0 && !draft.isEdited && (
          <MutantChoice mutants={mutants} shown={mutant} play={playMutant} />
        )}
        {run === null && <Invitation page={page} model={model} isEdited={draft.isEdited} />}
      </RunResult>
    </div>
  );
};

const UNCHANGED = "Change a rule, and press Check.";
const STORED = "Edited. This browser keeps your draft, for this host and port.";
const UNSTORED = "This browser cannot keep your draft. Save or share it before you leave.";
const OUTDATED = "The model has changed since you made this draft. Reset shows its new text.";
