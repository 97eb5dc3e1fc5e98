import type { Tour } from "./tour.ts";

const three = { model: "oral-messages", scenario: "three-generals-one-traitor" };
const four = { model: "oral-messages", scenario: "four-generals-one-traitor" };

export const generals: Tour = {
  name: "generals",
  title: "Three generals and four",
  stops: [
    {
      text:
        "The commander orders attack. Each lieutenant relays the order and obeys the majority; a tie means retreat. " +
        "You are lieutenant2, a traitor. Choose what you tell lieutenant1, so that it disobeys its loyal commander.",
      setting: three,
      moves: [
        "start; betray with lieutenant2; give commander {order: attack}",
        "turn commander",
        "turn lieutenant1",
      ],
      claim: { reaches: "ic2", steps: 1 },
      won: "You win. lieutenant1 has one attack and one retreat, and cannot tell which of the others lied.",
    },
    {
      text: "Now there are four.",
      setting: four,
      claim: "unreachable",
    },
  ],
};
