/** A message of a stepped program, which passes through the simulator without being parsed. */
import { inspect } from "node:util";
import { orNull } from "../../base/values.ts";

export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** A trace shows the message like that of any other node. */
  [inspect.custom](): unknown {
    return orNull((): unknown => JSON.parse(this.text)) ?? this.text;
  }
}
