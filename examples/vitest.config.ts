// Without a configuration here, Vitest would use that of the repository.
import { defineConfig } from "vitest/config";

export default defineConfig({ test: { testTimeout: 60_000 } });
