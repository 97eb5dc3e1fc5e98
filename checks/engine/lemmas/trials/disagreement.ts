import { locateRules } from "../../../base/host/host.ts";
import { print } from "../../../model/schema/print.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import { OutsideLocalGraphs } from "../graphs/support.ts";
import type { RealCall } from "./real-call.ts";

/** A rule, such as `replica.Vote`, and what it was called with; null for a node's start. */
export interface DisputedCall {
  readonly name: string;
  readonly input: RealCall | null;
}

/** The real model has contradicted its symbolic graphs, so that they prove nothing. */
export class Disagreement extends OutsideLocalGraphs {
  constructor({ name, input }: DisputedCall, difference: string) {
    const [place = null] = input === null ? [] : locateRules([input.rule]);
    const given =
      input === null
        ? ""
        : `, for the state ${print(toJson(input.state))} and the event ${print(toJson(input.event))}`;
    super(`lemmas misread ${name}${place === null ? "" : ` (${place})`}: ${difference}${given}`);
  }
}
