/** Checks drafts whose rules no longer fit the model's `obsolete` or a scenario's `outOfReach`. */
import { expect, it } from "vitest";
import { witnessNotesAt } from "../../checks/pages/trace/diagram/notes.ts";
import { checkDraft } from "../../checks/reports/explore/draft-check.ts";
import paxos from "../../models/consensus/paxos.ts";
import type { Model } from "../../models/language/protocol.ts";

const SETTING = { model: "paxos", scenario: "two-ballots" };
const resultOf = (model: Model) => checkDraft(model, { file: "paxos.ts", text: "" }, SETTING, {});

it("shows the violation behind a wrong hint", async () => {
  const faulty = paxos.bugs["compares-with-what-it-accepted"]!.rules!["acceptor"];
  const acceptor = { ...paxos.rules["acceptor"], ...faulty };
  const { ending, page } = await resultOf({
    ...paxos,
    rules: { ...paxos.rules, acceptor },
  } as Model);

  expect(ending.status).toBe("FAIL");
  expect(ending.details.join()).toContain("This search ignored obsolete");
  expect(page).not.toBeNull();
});

it("does not pass with a wrong hint", async () => {
  const { ending } = await resultOf({ ...paxos, obsolete: { acceptor: () => true } });
  expect(ending.status).toBe("ERROR");
  expect(ending.details.join()).toContain("obsolete.acceptor");
  expect(ending.details.join()).toContain("A short search without obsolete found no violation");
});

it("says why a witness is violated, and does not draw it as a success", async () => {
  const scenario = { ...paxos.scenarios["two-ballots"]!, outOfReach: ["chooses-the-first"] };
  const { ending, page } = await resultOf({ ...paxos, scenarios: { "two-ballots": scenario } });
  const [view] = page!.traces;

  expect(ending.headline).toContain("chooses-the-first is violated");
  expect(ending.details[0]).toContain("the scenario lists it in outOfReach");
  expect(witnessNotesAt(view, view.steps.length)).toEqual([]);
  expect(witnessNotesAt({ ...view, isBad: false }, view.steps.length)).toHaveLength(1);
});
