/** Checks drafts whose rules no longer fit their hint `obsolete`. */
import { expect, it } from "vitest";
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
});
