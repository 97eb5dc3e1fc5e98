/** The number of a step in a summary, which leads to that step in the player below. */
import { createContext } from "preact";
import { useContext } from "preact/hooks";

export const ShowStep = createContext((_step: number): void => {});

export const StepLink = ({ step, time }: { readonly step: number; readonly time: string }) => {
  const show = useContext(ShowStep);
  return (
    <small>
      <button
        type="button"
        class="step-link"
        title={`show step ${step}`}
        onClick={() => show(step)}
      >
        {step}
      </button>{" "}
      {time}
    </small>
  );
};
