/** The editor of one model: its choices and buttons, its text, and the result of the last run. */
import { useLayoutEffect, useState } from "preact/hooks";
import { fragmentOf } from "../../../analyses/play/link.ts";
import { withoutUndefined } from "../../../base/values.ts";
import type { ExplorePage, ModelView } from "../../../reports/explore/document.ts";
import { Choices } from "./choices.tsx";
import { readDraft, storeDraft } from "./drafts.ts";
import { editHashOf, type EditLink } from "./edit-link.ts";
import { RunResult } from "./run-result.tsx";
import { SaveAndShare } from "./save-and-share.tsx";
import { useCodeView } from "./use-code-view.ts";
import { useDraftRun } from "./use-draft-run.ts";

interface Props {
  readonly page: ExplorePage;
  readonly link: EditLink;
  /** Absent if a link shares a model that this page does not have. */
  readonly model: ModelView | undefined;
  readonly original: string;
  readonly draftKey: string;
}

export const Editor = ({ page, link, model, original, draftKey }: Props) => {
  const [{ text, isStored, original: base }, setDraft] = useState(() => ({
    text: original,
    original,
    ...readDraft(draftKey),
    isStored: true,
  }));
  const { host, view } = useCodeView(page.editor, text, (edited) => {
    const next = { text: edited, original };
    setDraft({ ...next, isStored: storeDraft(draftKey, next) });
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

  const draft = { file: `${link.model.replaceAll(/[^\w-]/g, "") || "model"}.ts`, text };
  // Without a scenario, a bug is checked in the one that it names.
  const { bug, scenario = bug === undefined ? model?.quickScenario : undefined } = link;
  const setting = { model: link.model, ...withoutUndefined({ scenario, bug }), moves: [] };
  const isStale =
    run !== null && (run.draft.text !== text || fragmentOf(run.link) !== fragmentOf(setting));
  const check = (): void => start("check", draft, setting);

  const error = run !== null && "error" in run && !isStale ? run.error : null;
  const showError = (): void =>
    error?.line ? view?.showError(error.line, error.message) : view?.clearError();
  useLayoutEffect(showError, [run?.kind]);

  const onKeyDown = (event: KeyboardEvent): void => {
    // The trace below would take the arrow keys for its steps.
    event.stopPropagation();
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) check();
  };

  return (
    <div class="editor">
      {link.code !== undefined && (
        <p class="notice">
          This code comes from a link. It runs only when you press Check or Play, in a sandbox
          without network. A saved copy has no sandbox, so read it before you run it in a terminal.{" "}
          {model && <a href={editHashOf({ model: model.name })}>{`Open your own ${model.name}`}</a>}
        </p>
      )}
      <Choices page={page} link={link} scenario={scenario} names={names ?? model} />
      <div class="editor-buttons">
        <button type="button" class="primary" title="Ctrl+Enter" onClick={check}>
          Check
        </button>
        <button type="button" onClick={() => start("play", draft, setting)}>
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
        <SaveAndShare draft={draft} link={setting} />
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
      <RunResult run={run} isStale={isStale} showError={showError} />
    </div>
  );
};

const UNCHANGED = "Change a rule, and press Check.";
const STORED = "Edited. This browser keeps your draft, for this host and port.";
const UNSTORED = "This browser cannot keep your draft. Save or share it before you leave.";
const OUTDATED = "The model has changed since you made this draft. Reset shows its new text.";
