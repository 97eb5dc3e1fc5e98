/** What leads a reader to the margin: an invitation, and a list of the slips for a keyboard. */
import type { ExplorePage, ModelView, MutantView } from "../../../reports/explore/document.ts";
import { Select } from "../select.tsx";
import { editHashOf } from "./edit-link.ts";

interface ChoiceProps {
  readonly mutants: readonly MutantView[];
  readonly shown: MutantView | undefined;
  readonly play: (mutant: MutantView) => void;
}

export const MutantChoice = ({ mutants, shown, play }: ChoiceProps) => (
  <div class="setting mutant-choice">
    <Select
      label="slip"
      value={shown?.id ?? ""}
      options={[
        ...(shown ? [] : [["", "none"] as const]),
        ...mutants.map(
          ({ id, line, change, isViolated }) =>
            [id, `${isViolated ? "●" : "○"} line ${line}: ${change}`] as const,
        ),
      ]}
      pick={(picked) => mutants.filter(({ id }) => id === picked).forEach(play)}
    />
    {shown?.isViolated === false && <p>{`--mutate found that this mutant ${shown.finding}.`}</p>}
    {shown?.isBeyondEditor && (
      <p>{`--mutate found that this mutant ${shown.finding}, which is too large to try here.`}</p>
    )}
  </div>
);

interface InvitationProps {
  readonly page: ExplorePage;
  readonly model: ModelView | undefined;
  readonly isEdited: boolean;
}

export const Invitation = ({ page, model, isEdited }: InvitationProps) => {
  const showpieces = page.models.filter(({ mutants }) => mutants.length > 0);
  const isShowpiece = showpieces.some((one) => one === model);
  const smaller = showpieces.find(({ name }) => name.startsWith(`${model?.name}-`));
  return (
    <div class="invitation">
      <h2>Why is this line needed?</h2>
      <p>Delete a line, and press Check. If it is missed, the run appears here.</p>
      {isShowpiece && isEdited && <p>The marks in the margin return when you press Reset.</p>}
      {isShowpiece && !isEdited && (
        <>
          <p>Or click a mark in the margin, to see the run with a slip in that line.</p>
          <p>
            <span class="is-needed">●</span> A slip in this line violates a property.
            <br />○ No slip in this line was found to violate one.
          </p>
          <p>Point at a mark to read what each slip does.</p>
        </>
      )}
      {smaller && (
        <p>
          Start with <EditorLink {...smaller} />, which has all its rules in one file, and marks the
          lines that are needed.
        </p>
      )}
      {!isShowpiece && !smaller && showpieces.length > 0 && (
        <p>
          These models mark the lines that are needed:{" "}
          {showpieces.map((one, at) => [at > 0 && ", ", <EditorLink {...one} />])}.
        </p>
      )}
    </div>
  );
};

const EditorLink = ({ name }: ModelView) => <a href={editHashOf({ model: name })}>{name}</a>;
