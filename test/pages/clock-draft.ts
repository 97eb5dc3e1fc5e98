/** A small model for tests of the editor, as text and as a link. */

export const CLOCK = `import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { clock: { state: S.Struct({ hour: int(0, 3) }), requests: { Tick: {} } } },
});
const clock = rules.clock({
  Tick: ({ hour }) => {
    return hour < 3 ? become({ hour: hour + 1 }) : null;
  },
});
export default model({
  name: "clock",
  source: "时钟",
  population: () => ({ clock: 1 }),
  initial: { clock: () => [become({ hour: 0 })] },
  rules: { clock },
  properties: {
    early: always(observe({ clock: ({ hour }) => hour }), (seen) => seen.clock[0]! < 2),
  },
  scenarios: {
    day: { parameters: {} },
  },
  bugs: {},
});
`;

/** A link of version 1 with that text. Such links are in use, so this one must never be rewritten. */
export const CLOCK_LINK =
  "#edit=clock&v=1&scenario=day&code=H4sIAAAAAAACA11SS07DMBDd9xRDV6mwoMAu_A5RdoiF6w5g4dhhbANVlUuwYcktOBISt2A8DqWgSJH9PO_jl9iuD5RgA9o963VUsEQTOlRgfVKwMPfYadARFgqegtHL7DStYYBbCh1MYyKd8C7Ewy6s0E1PJyb4WORkryAsI9ITy1F2GJl3viPTbCYAvSbdYUKKLSwOFomySc1mmCk-o8CkltWMC-ahLGJiv91BuA-Z2pK2mSs4mQEzgfAxY0xCvbLCHEAeNRlmPyFFlANJtAPZSaLKGKVZD84voOCcB1MmX_EzOIHLsa1tDDnZh6PCasFn506ZOLrii1S9wludXaoNiaHnAlqYSoJpuXdkGVOgz7ePr9d3wfrQc2nJBs_ZJFOz7aX4lRnrbbLa7TRWJ6__xZzz_E2JBfXyW0LFego9UrJyIBdHTW7djv9IM37UX_-_XY1LBU1E9AKVRW34en6zx90dS15xiwa9Jhu2Ziu9LoF2f4zNUGfltcx3AtVWvwG5CDjswQIAAA";
