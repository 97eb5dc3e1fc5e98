import { defineConfig } from "vitest/config";

export default defineConfig(({ mode }) => ({
  test: {
    include: ["test/browser/*.browser.ts"],
    // `--mode ci` samples pages and screens: see `test/support/tiers.ts`.
    env: { STRATEGOS_TIER: mode === "ci" ? "ci" : "full" },
    pool: "forks",
    // Each test file launches its own browser, which consists of several processes.
    maxWorkers: 2,
    testTimeout: 60_000,
    hookTimeout: 60_000,
  },
}));
