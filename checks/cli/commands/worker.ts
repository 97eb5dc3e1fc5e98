/** The command-line options of `worker`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import type { WorkerFlags } from "../actions/worker.ts";
import { queueOption } from "../options/queue-option.ts";
import { exampleText, wholeOnce } from "../options/shared.ts";

const note = `
It serves the catalogue and the given modules, and no other code. Start it in the same folder of the
same checkout as the command that has --queue: it refuses jobs for other sources. Ctrl-C hands its
jobs back (see docs/LARGE-CHECKS.md).

Workers and commands with --queue read their credentials from the environment:
  NATS_CREDS                 a credentials file, with a JWT and its seed
  NATS_NKEY                  a file with an NKey seed
  NATS_TOKEN                 a token
  NATS_USER, NATS_PASSWORD   a user and the password
  NATS_CA                    a file with the certificate of the server's authority; requires TLS
  NATS_CERT, NATS_KEY        files with a client certificate and its key
`;

export const addWorker = (program: Command, done: (status: number) => void): void => {
  program
    .command("worker")
    .description("run the jobs that check --all, bounds and simulate hand to a queue")
    .argument("[MODULE...]", "the paths of the modules whose models and worlds it may load")
    .addOption(
      queueOption(
        "the NATS server, with JetStream: nats://HOST[:PORT], or tls://HOST[:PORT] to require TLS",
      ).makeOptionMandatory(),
    )
    .option(
      "--jobs <N>",
      "run N jobs in parallel (default: the number of cores)",
      wholeOnce("--jobs", 1),
    )
    .addHelpText(
      "after",
      exampleText("strategos worker --queue nats://localhost models/*.ts", note),
    )
    .action(async (modules: readonly string[], flags: WorkerFlags) => {
      if (flags.queue.hasSettings)
        throw new UsageError(
          "--queue: size, lease and expiry are set by the command that hands out jobs",
        );
      const { runWorker } = await import("../actions/worker.ts");
      done(await runWorker(modules, flags));
    });
};
