/** The margin that marks each line that has slips. A mark and its click both stand for the first of them. */
import { RangeSet, StateField, type Text } from "@codemirror/state";
import { gutter, GutterMarker } from "@codemirror/view";
import type { MutantView } from "../../../reports/explore/document.ts";
import { sentenceOfSlip, symbolOfSlip } from "./slip-text.ts";

export interface MarginSetup {
  /** The model's own text. The findings are true of no other, so any other has no marks. */
  readonly source: string;
  readonly mutants: readonly MutantView[];
  readonly onPick: (mutant: MutantView) => void;
}

export const mutantMargin = ({ source, mutants, onPick }: MarginSetup) => {
  if (mutants.length === 0) return [];
  const byLine = [...Map.groupBy(mutants, ({ line }) => line)];
  const markersOf = (doc: Text) =>
    RangeSet.of(
      doc.toString() === source
        ? byLine.map(([line, ofLine]) => new Mark(ofLine, onPick).range(doc.line(line).from))
        : [],
      true,
    );
  const field = StateField.define({
    create: ({ doc }) => markersOf(doc),
    update: (markers, { docChanged, newDoc }) => (docChanged ? markersOf(newDoc) : markers),
  });
  return [field, gutter({ class: "cm-mutants", markers: ({ state }) => state.field(field) })];
};

class Mark extends GutterMarker {
  readonly #mutants: readonly MutantView[];
  readonly #onPick: MarginSetup["onPick"];

  constructor(mutants: readonly MutantView[], onPick: MarginSetup["onPick"]) {
    super();
    this.#mutants = mutants;
    this.#onPick = onPick;
  }

  override toDOM(): HTMLElement {
    const first = this.#mutants[0]!;
    const mark = Object.assign(document.createElement("span"), {
      className: first.run ? "is-needed" : "",
      textContent: symbolOfSlip(first),
      title: this.#mutants.map(sentenceOfSlip).join("\n"),
    });
    mark.dataset["line"] = String(first.line);
    mark.addEventListener("click", () => this.#onPick(first));
    return mark;
  }
}
