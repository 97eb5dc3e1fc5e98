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
import { hunksOf } from "../../../reports/explore/patch.ts";
import { tokenise } from "../../parts/tokens.ts";
import { changeMarks } from "./change-marks.ts";
import { type MarginSetup, mutantMargin } from "./mutant-margin.ts";

export type CodeView = ReturnType<typeof createCodeView>;

export interface CodeSetup extends MarginSetup {
  readonly text: string;
  /** Earlier texts that Undo brings back, the latest last. */
  readonly earlier: readonly string[];
  readonly onChange: (text: string) => void;
}

/** Tab is not bound, so that it moves the focus as it does elsewhere. */
export const createCodeView = (host: HTMLElement, setup: CodeSetup) => {
  const { text, earlier, source, onChange } = setup;
  // In a shadow root, CodeMirror needs no `<style>` element, which the page's policy would refuse.
  const root = host.attachShadow({ mode: "open" });
  const extensions = [
    lineNumbers(),
    mutantMargin(setup),
    changeMarks(source),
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
    notedLine,
    THEME,
  ];
  const [doc, ...later] = [...earlier, text];
  const state = later.reduce(
    (before, next) => before.update(replacementOf(before, next)).state,
    EditorState.create({ doc, extensions }),
  );
  const view = new EditorView({ state, root, parent: root });

  const startOf = (line: number): number =>
    view.state.doc.line(Math.min(line, view.state.doc.lines)).from;
  const changedLines = (): readonly number[] =>
    hunksOf(source, view.state.doc.toString()).map(({ newStart }) => newStart + 1);
  /** Scrolls to the first of some lines, unless the reader sees one of them already. */
  const reveal = (lines: readonly number[]): void => {
    const { top, bottom } = view.scrollDOM.getBoundingClientRect();
    const isSeen = (line: number): boolean => {
      const y = view.documentTop + view.lineBlockAt(startOf(line)).top;
      return y >= top && y <= bottom - LINE_ROOM;
    };
    const [first] = lines;
    if (first !== undefined && !lines.some(isSeen))
      view.dispatch({ effects: EditorView.scrollIntoView(startOf(first), { y: "center" }) });
  };
  const note = (line: number, kind: "error" | "mutant", message: string) =>
    setNotes.of([
      Decoration.line({ class: kind, attributes: { [`data-${kind}`]: message } }).range(
        startOf(line),
      ),
    ]);

  if (text !== source) reveal(changedLines());
  else view.dispatch({ effects: EditorView.scrollIntoView(rulesStartOf(text), { y: "start" }) });

  return {
    /** Replaces the whole text, as one step that can be undone. */
    replace: (insert: string): void => view.dispatch(replacementOf(view.state, insert)),
    /** Moves the cursor to a line, and shows a message below it until the next edit. */
    showError: (line: number, message: string): void => {
      const anchor = startOf(line);
      view.dispatch({
        selection: { anchor },
        effects: [note(line, "error", message), EditorView.scrollIntoView(anchor, { y: "center" })],
      });
      view.focus();
    },
    /** Shows below a line which slip is being played, until the next edit. */
    showMutant: (line: number, message: string): void => {
      view.dispatch({ effects: note(line, "mutant", message) });
      reveal([line]);
    },
    /** Removes any message, and brings an edited line into view. */
    showChanges: (): void => {
      view.dispatch({ effects: setNotes.of([]) });
      reveal(changedLines());
    },
    undo: (): void => void undo(view),
    find: (): void => void openSearchPanel(view),
    destroy: (): void => view.destroy(),
  };
};

const replacementOf = ({ doc }: EditorState, insert: string) => ({
  changes: { from: 0, to: doc.length, insert },
  annotations: isolateHistory.of("full"),
});

/** The pixels that a line needs, with what is shown above or below it. */
const LINE_ROOM = 60;

/** The position below the heading "Rules", or else that of the first table of rules, or else 0. */
const rulesStartOf = (text: string): number =>
  [/(?<=^\/\/ \W*Rules\b.*\n\n)/m, /^.*\brules\.\w+\(/m]
    .map((pattern) => text.search(pattern))
    .find((position) => position >= 0) ?? 0;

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

const setNotes = StateEffect.define<readonly Range<Decoration>[]>();

const notedLine = StateField.define({
  create: () => Decoration.none,
  update: (marks, { effects, docChanged }) => {
    for (const effect of effects) if (effect.is(setNotes)) return Decoration.set(effect.value);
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
  // The rest of a wrapped line is indented further than most lines begin.
  ".cm-line, .removed div": { padding: "0 2px 0 calc(6px + 8ch)", textIndent: "-8ch" },
  ".cm-mutants .cm-gutterElement": { width: "18px", textAlign: "center" },
  ".cm-mutants span": { display: "block", cursor: "pointer" },
  ".cm-mutants span:hover": { background: "var(--here)" },
  ".cm-mutants .is-needed": { color: "var(--bad)" },
  ".added": { background: "var(--here)" },
  ".removed": {
    whiteSpace: "pre-wrap",
    textDecoration: "line-through",
    color: "var(--bad)",
  },
  ".error, .mutant, .removed": {
    background: "var(--bad-paper)",
    boxShadow: "inset 3px 0 var(--bad)",
  },
  ".error::after, .mutant::after": {
    content: "attr(data-error) attr(data-mutant)",
    display: "block",
    textIndent: "0",
    color: "var(--bad)",
    fontWeight: "600",
  },
});
