/** A protocol whose requests say what its core outputs, and which remembers its inputs. */
import {
  type Answer,
  type Boot,
  type Core,
  type Input,
  type Output,
  output,
  type Protocol,
} from "../../../impl/core.ts";

export interface ToyTypes {
  readonly message: { readonly text: string };
  readonly record: string;
  readonly request: Partial<Output<ToyTypes>> & {
    /** Default: done. Null: none. */
    readonly answer?: Answer<string> | null;
    readonly view?: object;
    readonly throws?: string;
  };
  readonly result: string;
}

export class Toy implements Core<ToyTypes> {
  readonly boot: Boot<ToyTypes>;
  /** Such as `1 up`, `1: hello` and `timer tick`. */
  readonly inputs: string[] = [];
  #view: object = {};

  constructor(boot: Boot<ToyTypes>) {
    this.boot = boot;
  }

  take(input: Input<ToyTypes>): Output<ToyTypes> {
    if (input.kind === "request") return this.#obey(input.id, input.request);
    if (input.kind === "link") this.inputs.push(`${input.peer} ${input.up ? "up" : "down"}`);
    if (input.kind === "timer") this.inputs.push(`timer ${input.name}`);
    if (input.kind !== "message") return output();
    const { text } = input.message;
    this.inputs.push(`${input.from}: ${text}`);
    if (text === "postpone") return output({ timers: [{ name: "election", after: [1e9, 1e9] }] });
    return output({ records: text.startsWith("store") ? [text] : [] });
  }

  view(): object {
    return this.#view;
  }

  #obey(id: number, request: ToyTypes["request"]): Output<ToyTypes> {
    const { answer = { outcome: "done", result: "ok" }, events = [] } = request;
    if (request.throws !== undefined) throw new Error(request.throws);
    this.#view = request.view ?? this.#view;
    const answers = answer === null ? [] : [{ kind: "answer", id, ...answer } as const];
    return output({ ...request, events: [...events, ...answers] });
  }
}

const textOf = (json: unknown): string => {
  if (typeof json !== "string") throw new TypeError("expected a text");
  return json;
};

export const toy: Protocol<ToyTypes, Toy> = {
  name: "toy",
  links: "ordered",
  codecs: {
    message: { encode: ({ text }) => text, decode: (json) => ({ text: textOf(json) }) },
    record: { encode: (text) => text, decode: textOf },
    request: { encode: (request) => request, decode: (json) => json as ToyTypes["request"] },
  },
  start: (boot) => ({ core: new Toy(boot), output: output() }),
};
