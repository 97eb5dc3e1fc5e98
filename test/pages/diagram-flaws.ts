/** Finds collisions in a sequence diagram, from its coordinates alone. */
import { type Box, overlap, type Point } from "../../checks/pages/stage/boxes.ts";
import type { Diagram } from "../../checks/pages/trace/diagram/geometry.ts";
import { xOf } from "../../checks/pages/trace/diagram/places.ts";
import { symbolOf } from "../../checks/pages/trace/diagram/symbols.ts";

const DIAMETERS = { dot: 10, square: 10, clock: 14, fault: 18, joint: 12, break: 12 };

const squareAt = ({ x, y }: Point, size: number): Box => ({ x, y, width: size, height: size });

const boundsOf = (a: Point, b: Point): Box => ({
  x: (a.x + b.x) / 2,
  y: (a.y + b.y) / 2,
  width: Math.abs(a.x - b.x) + 1,
  height: Math.abs(a.y - b.y) + 1,
});

const symbolsIn = (diagram: Diagram) =>
  diagram.rows.flatMap(({ step, number, y }) => {
    if (step === null) return [];
    const { shape } = symbolOf(step);
    if (shape === "none" || shape === "cut" || shape === "heal") return [];
    return [step, ...step.partners].map(({ node }) => ({
      node,
      number,
      box: squareAt({ x: xOf(node, diagram), y }, DIAMETERS[shape]),
    }));
  });

/** Lists the arrows that touch a symbol other than those of their own send and delivery. */
export const bystandersHitIn = (diagram: Diagram): readonly string[] => {
  const symbols = symbolsIn(diagram);
  return diagram.arrows.flatMap(({ flight: { tag, from, to, sent, ended }, points }) => {
    const segments = points.slice(1).map((point, index) => boundsOf(points[index]!, point));
    return symbols
      .filter(({ node, number }) => !(node === from && number === sent))
      .filter(({ node, number }) => !(node === to && number === ended))
      .filter(({ box }) => segments.some((segment) => overlap(segment, box)))
      .map(({ number }) => `${tag} touches step ${number}`);
  });
};

/** Lists the labels that leave the diagram, or cover an arrowhead, a symbol or another label. */
export const misplacedLabelsIn = (diagram: Diagram): readonly string[] => {
  const obstacles = [
    ...symbolsIn(diagram).map(({ box }) => box),
    ...diagram.arrows.map(({ points }) => ({ ...points.at(-1)!, width: 16, height: 10 })),
  ];
  return diagram.labels.flatMap(({ lines, left, width, height, y }) => {
    const box = { x: left + width / 2, y, width, height };
    const covers = obstacles.some((obstacle) => overlap(obstacle, box));
    obstacles.push(box);
    const isOutside = left < 0 || left + width > diagram.width || y > diagram.height;
    return covers || isOutside ? [lines.join(" ")] : [];
  });
};
