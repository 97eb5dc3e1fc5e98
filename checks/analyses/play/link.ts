/** The link to a moment of a play: a URL fragment that names a scenario and the moves so far. */
import { UsageError } from "../../base/errors.ts";

const VERSION = "1";

/** What is played. A field that is absent has the default that it has in `check`. */
export interface Setting {
  readonly model: string;
  readonly scenario?: string;
  readonly bug?: string;
  /** The only property to violate, or the `sometimes` property to meet. */
  readonly property?: string;
  /** Values as they are typed after `--param`. */
  readonly parameters?: Readonly<Record<string, string>>;
}

export interface PlayLink extends Setting {
  readonly moves: readonly string[];
}

/** Writes a fragment, with its `#`. It contains nothing that ends a link in a shell or a chat. */
export const fragmentOf = (link: PlayLink): string => {
  const { model, scenario, bug, property, parameters, moves } = link;
  const fields = [
    ...Object.entries({ v: VERSION, model, scenario, bug, property }),
    ...Object.entries(parameters ?? {}).map((pair) => ["param", pair.join("=")]),
    ...moves.map((move) => ["do", move]),
  ].filter((field): field is [string, string] => field[1] !== undefined);
  return `#${new URLSearchParams(fields).toString().replace(READABLE, decodeURIComponent)}`;
};

/** Colon, comma, semicolon and equals sign need no escaping in a value. */
const READABLE = /%(?:3A|2C|3B|3D)/g;

/** The fields after the `#` of a URL. */
export const linkFieldsOf = (url: string): URLSearchParams =>
  new URLSearchParams(/#(.*)/s.exec(url)?.[1]);

export const isLink = (url: string): boolean => linkFieldsOf(url).has("model");

/** @throws UsageError for a link of another version. */
export const linkIn = (url: string): PlayLink => {
  const fields = linkFieldsOf(url);
  const version = fields.get("v") ?? VERSION;
  if (version !== VERSION)
    throw new UsageError(`link: expected version ${VERSION}, actual "${version}"`);
  const named = ["scenario", "bug", "property"].filter((name) => fields.has(name));
  const parameters = fields.getAll("param").map((pair) => {
    const [name = "", ...value] = pair.split("=");
    return [name, value.join("=")];
  });
  return {
    model: fields.get("model") ?? "",
    ...Object.fromEntries(named.map((name) => [name, fields.get(name)])),
    ...(parameters.length > 0 && { parameters: Object.fromEntries(parameters) }),
    moves: fields.getAll("do"),
  };
};
