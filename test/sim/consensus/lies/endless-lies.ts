/** Searches in which the watchdog terminates V8's execution. Call them through `callInChild`. */
import { simulate } from "../../../../checks/sim.ts";
import { type Glue, ibft } from "./ibft.ts";

/** Counts down to round 0, which a negative round never reaches. */
const countingDown: Glue["receive"] = (message) => {
  for (let round = message?.round; Number.isInteger(round) && round !== 0;)
    round = round < 0 ? round : 0;
  return message;
};

const hangingLiar: Glue["receive"] = (message, node) => {
  while (node.host.name === "n1-twin" && message.height === 2);
  return message;
};

export const searchEndlessLies = async () => {
  const stepTimeout = 2;
  const ofCorrect = await simulate(ibft({ receive: countingDown }), { runs: 20, stepTimeout });
  const replay = ofCorrect.schedule?.token ?? "";
  return {
    ofCorrect,
    replayed: await simulate(ibft({ receive: countingDown }), { replay, stepTimeout }),
    ofLiar: await simulate(ibft({ receive: hangingLiar }), { replay: "v5; 1", stepTimeout }),
  };
};
