/** Shows how the text differs from the model's own: new lines are tinted, and old ones struck out. */
import type { Text } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";
import { hunksOf } from "../../../reports/explore/patch.ts";

/** A longer hunk is a new text rather than an edit, and its old lines would only be in the way. */
const MAX_LINES = 12;

export const changeMarks = (source: string) =>
  EditorView.decorations.compute(["doc"], ({ doc }) => Decoration.set(marksOf(source, doc), true));

const marksOf = (source: string, doc: Text) =>
  hunksOf(source, doc.toString()).flatMap(({ removed, newStart, added }) => {
    if (Math.max(removed.length, added.length) > MAX_LINES) return [];
    const startOf = (at: number): number => doc.line(Math.min(newStart + at + 1, doc.lines)).from;
    const old = Decoration.widget({ widget: new RemovedLines(removed), block: true, side: -1 });
    return [
      ...(removed.length === 0 ? [] : [old.range(startOf(0))]),
      ...added.flatMap((line, at) => (line.trim() === "" ? [] : ADDED.range(startOf(at)))),
    ];
  });

const ADDED = Decoration.line({ class: "added" });

class RemovedLines extends WidgetType {
  readonly text: string;

  constructor(lines: readonly string[]) {
    super();
    this.text = lines.join("\n");
  }

  override eq({ text }: RemovedLines): boolean {
    return text === this.text;
  }

  toDOM(): HTMLElement {
    const box = Object.assign(document.createElement("div"), { className: "removed" });
    for (const textContent of this.text.split("\n"))
      box.append(Object.assign(document.createElement("div"), { textContent }));
    return box;
  }
}
