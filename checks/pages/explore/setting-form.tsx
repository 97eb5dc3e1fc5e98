/**
 * The form in which a player of the playground picks the model, scenario, bug, goal and parameters.
 */
import { fragmentOf, type PlayLink } from "../../analyses/play/link.ts";
import { sanitize } from "../../base/text.ts";
import type { ExplorePage, ModelView, PositionView } from "../../reports/explore/document.ts";
import { openingLink } from "./place.ts";
import { Select } from "./select.tsx";

interface Props {
  readonly page: ExplorePage;
  readonly link: PlayLink;
  readonly model: ModelView | undefined;
  readonly position: PositionView | null;
}

export const SettingForm = ({ page, link, model, position }: Props) => {
  const open = (next: PlayLink): void => location.assign(fragmentOf(next));
  /**
   * Selects another bug or goal. The moves played so far are kept, so that the player sees how far
   * they can be replayed after the change.
   */
  const change = (field: "bug" | "property", value: string): void => {
    const { [field]: _, ...rest } = link;
    // A bug may not show in the scenario in which the model has opened, so it brings its own.
    const opening = openingLink(page, link.model);
    const { scenario: named = opening.scenario, ...unplaced } = rest;
    if (field === "bug" && link.moves.length === 0 && named === opening.scenario)
      return open(value === "" ? { ...opening, ...unplaced } : { ...unplaced, bug: value });

    const scenario = field === "property" || link.moves.length > 0 ? position?.scenario : undefined;
    open({
      ...(scenario !== undefined && { scenario }),
      ...rest,
      ...(value !== "" && { [field]: value }),
    });
  };

  const { model: name, bug, property } = link;

  return (
    <section class="setting" aria-label="what to play">
      {page.module === null && (
        <label>
          model{" "}
          <select
            value={name}
            onChange={({ currentTarget: { value } }) => open(openingLink(page, value))}
          >
            {Array.from(
              Map.groupBy(page.models, ({ group }) => group),
              ([group, models]) => (
                <optgroup key={group} label={group}>
                  {models.map((entry) => (
                    <option key={entry.name}>{entry.name}</option>
                  ))}
                </optgroup>
              ),
            )}
          </select>
        </label>
      )}
      {model && (
        <>
          <Select
            label="scenario"
            value={link.scenario ?? position?.scenario ?? ""}
            options={model.scenarios.map((scenario) => [scenario, scenario])}
            pick={(scenario) => open({ model: name, scenario, ...(bug && { bug }), moves: [] })}
          />
          {model.bugs.length > 0 && (
            <Select
              label="bug"
              value={bug ?? ""}
              options={[["", "none"], ...model.bugs.map((bugName) => [bugName, bugName] as const)]}
              pick={(value) => change("bug", value)}
            />
          )}
          <Select
            label="goal"
            value={property ?? ""}
            options={[
              ["", bug === undefined ? "violate any property" : "show the bug"],
              ...model.properties.map(
                (goal) =>
                  [goal.name, `${goal.isWitness ? "meet" : "violate"} ${goal.name}`] as const,
              ),
            ]}
            pick={(value) => change("property", value)}
          />
          <details hidden={model.parameters.length === 0}>
            <summary>Parameters</summary>
            {model.parameters.map(({ name: parameter, range }) => (
              <label key={parameter} title={sanitize(range)}>
                {sanitize(parameter)}{" "}
                <input
                  size={Math.max(2, (position?.parameters[parameter] ?? "").length)}
                  value={link.parameters?.[parameter] ?? position?.parameters[parameter] ?? ""}
                  onChange={({ currentTarget: { value } }) =>
                    open({
                      ...link,
                      parameters: { ...link.parameters, [parameter]: value.trim() },
                      moves: [],
                    })
                  }
                />
              </label>
            ))}
          </details>
          <p class="faint">{model.summary}</p>
        </>
      )}
    </section>
  );
};
