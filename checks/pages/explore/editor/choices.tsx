/** The lists from which the user of the editor picks a model, a scenario and a bug. */
import type { DraftNames, ExplorePage } from "../../../reports/explore/document.ts";
import { Select } from "../select.tsx";
import { editHashOf, type EditLink } from "./edit-link.ts";

interface Props {
  readonly page: ExplorePage;
  readonly link: EditLink;
  /** The link's scenario, or else the default; undefined if the model's text decides. */
  readonly scenario: string | undefined;
  readonly names: DraftNames | undefined;
}

export const Choices = ({ page, link, scenario = "", names }: Props) => {
  const { model, bug = "" } = link;
  const change = (changes: Partial<EditLink>): void =>
    location.replace(editHashOf({ ...link, slip: undefined, ...changes }));

  return (
    <section class="setting" aria-label="what to check">
      {page.module === null && (
        <Select
          label="model"
          value={model}
          options={optionsOf([...page.models.map(({ name }) => name), model].toSorted(), "")}
          pick={(name) => location.assign(editHashOf({ model: name }))}
        />
      )}
      <Select
        label="scenario"
        value={scenario}
        options={optionsOf(
          [...(bug ? [""] : []), ...(names?.scenarios ?? []), scenario],
          bug ? "the bug's own" : "the first",
        )}
        pick={(name) => change({ scenario: name || undefined })}
      />
      <Select
        label="bug"
        value={bug}
        options={optionsOf(["", ...(names?.bugs ?? []), bug], "none")}
        // A bug may not show in the current scenario, so it brings its own.
        pick={(name) => change({ bug: name || undefined, scenario: undefined })}
      />
    </section>
  );
};

/** @param blank the text of the option without a name. */
const optionsOf = (names: readonly string[], blank: string) =>
  Array.from(new Set(names), (name) => [name, name || blank] as const);
