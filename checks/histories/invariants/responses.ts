/** Checks the services without state: an echo, and a generator of unique ids. */
import type { Operation } from "../linearizability/history.ts";
import { byKey } from "../linearizability/values.ts";
import { shown, type Checker } from "./findings.ts";
import { identityOf, type Identity } from "./writes.ts";

export const echo: Checker<"wrong-echo"> = {
  anomalies: ["wrong-echo"],
  vacuity: "no call succeeded",
  check(operations, findings) {
    for (const operation of operations) {
      const [value, answer] = [operation.call["value"]!, operation.answer];
      if (answer === undefined) continue;
      findings.hasChecked = true;
      if (identityOf(answer) !== identityOf(value))
        findings.report("wrong-echo", () => [
          `${shown(value)} came back as ${shown(answer)}`,
          [operation],
        ]);
    }
  },
};

export const ids: Checker<"duplicate"> = {
  anomalies: ["duplicate"],
  vacuity: "fewer than two calls succeeded",
  check(operations, findings) {
    for (const part of byKey(operations)) {
      const owners = new Map<Identity, Operation>();
      for (const operation of part) {
        const { answer } = operation;
        if (answer === undefined) continue;
        if (owners.size > 0) findings.hasChecked = true;
        const owner = owners.get(identityOf(answer));
        if (owner === undefined) owners.set(identityOf(answer), operation);
        else
          findings.report("duplicate", () => [
            `the id ${shown(answer)} was generated twice`,
            [owner, operation],
          ]);
      }
    }
  },
};
