/** The margin that marks each line in which `--mutate` has made slips. A click plays one of them. */
import { RangeSet, StateField, type Text } from "@codemirror/state";
import { gutter, GutterMarker } from "@codemirror/view";
import { groupedBy } from "../../../base/collections.ts";
import type { MutantView } from "../../../reports/explore/document.ts";

export interface MarginSetup {
  /** The model's own text. The findings are true of no other, so any other has no marks. */
  readonly source: string;
  readonly mutants: readonly MutantView[];
  readonly onPick: (mutant: MutantView) => void;
}

export const mutantMargin = ({ source, mutants, onPick }: MarginSetup) => {
  if (mutants.length === 0) return [];
  const byLine = [...groupedBy(mutants, ({ line }) => line)];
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
    const violated = this.#mutants.find(({ isViolated }) => isViolated);
    const played = violated ?? this.#mutants[0];
    const mark = Object.assign(document.createElement("span"), {
      className: violated ? "is-needed" : "",
      textContent: violated ? "●" : "○",
      title: this.#mutants
        .map(({ change, finding }) => `If ${change}, the model ${finding}.`)
        .join("\n"),
    });
    mark.dataset["line"] = String(played?.line);
    mark.addEventListener("click", () => played && this.#onPick(played));
    return mark;
  }
}
