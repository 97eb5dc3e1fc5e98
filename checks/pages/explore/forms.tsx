/**
 * Forms for the playground's moves that need further choices: the initial state, a node's turn in a
 * synchronous round, a crash in the middle of a step, and a traitor's forged message.
 */
import { useState } from "preact/hooks";
import { joinNameParts } from "../../analyses/play/moves.ts";
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import type { MoveView } from "../../reports/explore/document.ts";
import { Select } from "./select.tsx";

type Play = (move: string) => void;

/** With more options than this, a choice is a drop-down list. */
const MAX_RADIOS = 5;

export const ChoiceForm = ({ move, play }: { readonly move: MoveView; readonly play: Play }) => {
  const { head, label, kind, node, choices } = move;
  const [chosen, choose] = useState<readonly number[]>(choices.map(() => 0));
  const parts = choices.flatMap(({ options }, index) => options[chosen[index]!]!.parts);

  return (
    <div class="form">
      {choices.map((choice, index) => {
        const pick = (option: number): void => choose(chosen.with(index, option));
        const texts = choice.options.map((option) => option.label);
        return texts.length > MAX_RADIOS ? (
          <Select
            key={index}
            label={choice.label}
            value={String(chosen[index])}
            options={texts.map((text, option) => [String(option), text])}
            pick={(value) => pick(Number(value))}
          />
        ) : (
          <fieldset key={index}>
            <legend>{choice.label}</legend>
            {texts.map((text, option) => (
              <label key={option}>
                <input
                  type="radio"
                  name={`choice${index}`}
                  checked={option === chosen[index]}
                  onChange={() => pick(option)}
                />{" "}
                {text}
              </label>
            ))}
          </fieldset>
        );
      })}
      <button type="button" class="primary" onClick={() => play(joinNameParts([head, ...parts]))}>
        {kind === "start" ? "Start" : kind === "turn" ? `Send to ${node}` : label}
      </button>
    </div>
  );
};

/** Lists the sender, receiver, tag and payload fields of a forged message, as form fields. */
const fieldsOf = ({ message }: MoveView): readonly (readonly [label: string, value: string])[] => {
  const { from, to, tag, payload } = message!;
  const fields = Object.entries(isRecord(payload) ? payload : {});
  return [
    ["from", from],
    ["to", to],
    ["message", tag],
    ...fields.map(([name, value]) => [name, print(value)] as const),
  ];
};

/**
 * Lets the player pick one of a traitor's possible messages, field by field. Each drop-down list
 * offers only values that fit the fields above it. Changing a field keeps as many other fields as
 * possible.
 */
export const LieForm = ({
  moves,
  play,
}: {
  readonly moves: readonly MoveView[];
  readonly play: Play;
}) => {
  const [lie, choose] = useState(moves[0]!);
  const fields = fieldsOf(lie);
  let fitting = moves.map((move) => ({ move, values: fieldsOf(move).map(([, value]) => value) }));

  return (
    <div class="form">
      <h2>Compose a lie</h2>
      {fields.map(([label, value], index) => {
        const matchingAbove = fitting;
        fitting = matchingAbove.filter(({ values }) => values[index] === value);
        const options = [...new Set(matchingAbove.flatMap(({ values }) => values[index] ?? []))];
        const pick = (picked: string): void => {
          const sharedFieldCount = ({ values }: (typeof matchingAbove)[number]): number =>
            fields.filter(([, current], field) => current === values[field]).length;
          const candidates = matchingAbove.filter(({ values }) => values[index] === picked);
          choose(candidates.toSorted((a, b) => sharedFieldCount(b) - sharedFieldCount(a))[0]!.move);
        };
        return (
          <Select
            key={index}
            {...{ label, value, pick }}
            options={options.map((option) => [option, option])}
          />
        );
      })}
      <button type="button" class="primary" onClick={() => play(lie.head)}>
        Send
      </button>
    </div>
  );
};
