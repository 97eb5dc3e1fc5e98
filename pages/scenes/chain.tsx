/**
 * Draws the runs of an impossibility proof side by side. A connector marks the node that cannot
 * distinguish two adjacent runs.
 */
import { Fragment } from "preact";
import type { ReadingView, SceneView } from "../../checks/reports/render/page-document.ts";
import type { Decision, Highlight } from "./highlight.ts";

interface Props {
  readonly chain: readonly SceneView[];
  readonly doubt: string | null;
  readonly highlight: Highlight;
}

/** Number of colours for the lines that connect indistinguishable runs; adjacent lines differ. */
const TIES = 3;
/**
 * Number of CSS grid rows above the nodes' received messages: the run's number, and its traitors.
 */
const ABOVE = 2;

export const Chain = ({ chain, doubt, highlight }: Props) => {
  const [first] = chain;
  const rows = first === undefined ? 0 : first.readings.length;
  return (
    <div
      class={highlight.isEmpty ? "chain" : "chain pointed"}
      style={{ "--scenes": chain.length, "--readers": rows }}
    >
      {chain.map((scene, at) => (
        <Fragment key={at}>
          <Scene scene={scene} number={at + 1} doubt={doubt} highlight={highlight} />
          {at + 1 === chain.length ? null : (
            <Tie scene={scene} number={at + 1} highlight={highlight} />
          )}
        </Fragment>
      ))}
    </div>
  );
};

interface SceneProps extends Pick<Props, "highlight"> {
  readonly scene: SceneView;
  readonly number: number;
}

const Scene = ({ scene, number, doubt, highlight }: SceneProps & Pick<Props, "doubt">) => {
  const { titles, givers, traitors, readings, lieCount, lies } = scene;
  const isMeant = givers.some((node) => highlight.mentions(number, node));
  const isLoyal = givers.every((node) => !traitors.includes(node));
  return (
    <section class="scene" aria-label={`scene ${number}`} style={{ gridColumn: number * 2 - 1 }}>
      <h2>{`scene ${number}`}</h2>
      <div class={`box who${isMeant ? " meant" : ""}`}>
        {titles.map((title, at) => (
          <p key={title} class={at === 0 && isLoyal ? "order" : "traitors"}>
            {title}
          </p>
        ))}
      </div>
      {readings.map((reading) => (
        <Reading
          key={reading.node}
          reading={reading}
          number={number}
          isTraitor={traitors.includes(reading.node)}
          highlight={highlight}
        />
      ))}
      <div class="said-lies">
        <p>
          <b>{lieCount}</b>
          {doubt === null ? null : <span class="faint">{`; ${doubt}`}</span>}
        </p>
        {lies.map((lie) => (
          <p key={lie}>{lie}</p>
        ))}
      </div>
    </section>
  );
};

interface ReadingProps extends Pick<Props, "highlight"> {
  readonly reading: ReadingView;
  readonly number: number;
  readonly isTraitor: boolean;
}

const Reading = ({ reading, number, isTraitor, highlight }: ReadingProps) => {
  const { node, lines, twin } = reading;
  const classes = [
    "box",
    ...(isTraitor ? ["traitor"] : []),
    ...(twin === null ? [] : ["tied", `tie-${Math.min(twin, number) % TIES}`]),
    ...(highlight.mentions(number, node) ? ["meant"] : []),
    ...(highlight.concludes(number, node) ? ["found"] : []),
  ];
  return (
    <div class={classes.join(" ")}>
      <h3>{isTraitor ? `${node} is a traitor` : lines === null ? node : `${node} reads`}</h3>
      {twin === null ? null : <p class="same">{`the same in scene ${twin}`}</p>}
      {lines === null ? null : (
        <ul class="lines">
          {lines.map((line, at) => (
            <li key={at}>{line}</li>
          ))}
        </ul>
      )}
      <Decisions decisions={highlight.decisionsOf(number, node)} />
    </div>
  );
};

const Decisions = ({ decisions }: { readonly decisions: readonly Decision[] }) => {
  const isClash = decisions.length > 1;
  if (decisions.length === 0) return null;
  return (
    <p class={isClash ? "decisions clash" : "decisions"}>
      {decisions.map(({ order, isKnown }) => (
        <span key={order} class={isKnown ? undefined : "to-come"}>{`decides ${order}`}</span>
      ))}
      {isClash ? (
        <b class={decisions.every(({ isKnown }) => isKnown) ? undefined : "to-come"}>
          contradiction
        </b>
      ) : null}
    </p>
  );
};

/**
 * The line that connects two runs that a node cannot distinguish. Hidden from screen readers, since
 * the text shown for that node says the same.
 */
const Tie = ({ scene: { readings }, number, highlight }: SceneProps) => {
  const at = readings.findIndex(({ twin }) => twin === number + 1);
  const { node } = readings[at] ?? { node: "" };
  const isMeant = highlight.mentions(number, node) && highlight.mentions(number + 1, node);
  return (
    <div
      class={`tie tie-${number % TIES}${isMeant ? " meant" : ""}`}
      style={{ gridColumn: number * 2, gridRow: at + 1 + ABOVE }}
      aria-hidden="true"
    >
      <span class="whose">{`${node} reads `}</span>the same
    </div>
  );
};
