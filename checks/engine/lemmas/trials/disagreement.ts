import { locateRules } from "../../../base/host/host.ts";
import { print } from "../../../model/schema/print.ts";
import { toJson } from "../../../model/schema/to-json.ts";
import { OutsideLocalGraphs } from "../graphs/support.ts";
import type { RealCall } from "./real-call.ts";

/** A rule, such as `replica.Vote`, and what it was called with; null if no single input is at fault. */
export interface DisputedCall {
  readonly name: string;
  readonly input: RealCall | null;
}

/** The real model has contradicted its symbolic graphs, so that they prove nothing. */
export class Disagreement extends OutsideLocalGraphs {
  /** @param source the function to locate; by default the rule. */
  constructor(
    { name, input }: DisputedCall,
    difference: string,
    source: object | undefined = input?.rule,
  ) {
    const [place = null] = source === undefined ? [] : locateRules([source]);
    const given =
      input === null
        ? ""
        : `, for the state ${print(toJson(input.state))} and the event ${print(toJson(input.event))}`;
    super(
      `lemmas misread ${name}${place === null ? "" : ` (${place})`}: ${difference}${given}; write it in simpler JavaScript`,
    );
  }
}
