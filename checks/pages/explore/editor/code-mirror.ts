/**
 * Sets up CodeMirror. `tools/scripts/bundle-checker.mjs` makes this a script of its own, which the
 * playground embeds in compressed form, and runs only when the editor opens.
 */
import { defaultKeymap, history, historyKeymap, isolateHistory, undo } from "@codemirror/commands";
import { openSearchPanel, search, searchKeymap } from "@codemirror/search";
import { EditorState, type Range, StateEffect, StateField } from "@codemirror/state";
import {
  Decoration,
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { tokenise } from "../../parts/tokens.ts";

export type CodeView = ReturnType<typeof createCodeView>;

/** Tab is not bound, so that it moves the focus as it does elsewhere. */
export const createCodeView = (
  host: HTMLElement,
  text: string,
  onChange: (text: string) => void,
) => {
  // In a shadow root, CodeMirror needs no `<style>` element, which the page's policy would refuse.
  const root = host.attachShadow({ mode: "open" });
  const extensions = [
    lineNumbers(),
    history(),
    search({
      top: true,
      scrollToMatch: (range) => EditorView.scrollIntoView(range, { y: "center" }),
    }),
    highlightSpecialChars(),
    // The page starts a check on Mod-Enter.
    keymap.of([
      { key: "Mod-Enter", run: () => true },
      ...defaultKeymap,
      ...historyKeymap,
      ...searchKeymap,
    ]),
    EditorState.languageData.of(() => [{ commentTokens: { line: "//" } }]),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ "aria-label": "the model's source", tabindex: "0" }),
    EditorView.decorations.of(highlightsOf),
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) onChange(state.doc.toString());
    }),
    errorLine,
    THEME,
  ];
  const view = new EditorView({ doc: text, root, parent: root, extensions });

  return {
    /** Replaces the whole text, as one step that can be undone. */
    replace: (insert: string): void =>
      view.dispatch({
        changes: { from: 0, to: view.state.doc.length, insert },
        annotations: isolateHistory.of("full"),
      }),
    /** Moves the cursor to a line, and shows a message below it until the next edit. */
    showError: (line: number, message: string): void => {
      const { from } = view.state.doc.line(Math.min(line, view.state.doc.lines));
      const mark = Decoration.line({ class: "error", attributes: { "data-error": message } });
      view.dispatch({
        selection: { anchor: from },
        effects: [
          setErrors.of([mark.range(from)]),
          EditorView.scrollIntoView(from, { y: "center" }),
        ],
      });
      view.focus();
    },
    clearError: (): void => view.dispatch({ effects: setErrors.of([]) }),
    undo: (): void => void undo(view),
    find: (): void => void openSearchPanel(view),
    destroy: (): void => view.destroy(),
  };
};

/** Longer lines are not highlighted, since the tokeniser can take quadratic time. */
const MAX_HIGHLIGHTED = 500;

/** Highlights the visible lines as reports highlight their excerpts. */
const highlightsOf = ({ state: { doc }, viewport }: EditorView) => {
  const marks: Range<Decoration>[] = [];
  const last = doc.lineAt(viewport.to).number;
  for (let number = doc.lineAt(viewport.from).number; number <= last; number++) {
    const line = doc.line(number);
    let { from } = line;
    for (const { kind, text } of line.length > MAX_HIGHLIGHTED ? [] : tokenise(line.text)) {
      if (kind !== "plain")
        marks.push(Decoration.mark({ class: kind }).range(from, from + text.length));
      from += text.length;
    }
  }
  return Decoration.set(marks);
};

const setErrors = StateEffect.define<readonly Range<Decoration>[]>();

const errorLine = StateField.define({
  create: () => Decoration.none,
  update: (marks, { effects, docChanged }) => {
    for (const effect of effects) if (effect.is(setErrors)) return Decoration.set(effect.value);
    return docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** The colours are the page's variables, so they follow its light or dark scheme. */
const THEME = EditorView.theme({
  "&": { height: "100%" },
  "&.cm-focused": { outline: "2px solid var(--accent)" },
  ".cm-scroller": { fontFamily: "var(--mono)", overflow: "auto" },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-gutters, .cm-panels": {
    background: "var(--card)",
    color: "var(--faint)",
    borderColor: "var(--line)",
  },
  ".cm-button, .cm-textfield, .cm-search [name=close]": {
    background: "var(--paper)",
    color: "var(--ink)",
    fontSize: "inherit",
  },
  ".cm-searchMatch": { background: "var(--fault-paper)", outline: "1px solid var(--fault)" },
  ".cm-searchMatch-selected": { outlineWidth: "3px" },
  ".comment": { color: "var(--faint)" },
  ".keyword": { color: "var(--lie)" },
  ".string": { color: "var(--good)" },
  ".error": { background: "var(--bad-paper)", boxShadow: "inset 3px 0 var(--bad)" },
  ".error::after": {
    content: "attr(data-error)",
    display: "block",
    color: "var(--bad)",
    fontWeight: "600",
  },
});
