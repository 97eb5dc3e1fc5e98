#!/usr/bin/env node
/**
 * The smallest node. Workload: echo.
 *
 * Defect `shouts`: answers in capitals.
 */
import { defect, serve } from "./node.mjs";

serve({ echo: ({ echo }) => ({ echo: defect === "shouts" ? echo.toUpperCase() : echo }) });
