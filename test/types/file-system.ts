/** Type-level tests of the file system of models. */
import {
  become,
  fileSystem,
  int,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const fs = fileSystem(["lock", "data/old/log"], int(0, 3));
const node = { ...fs.initial({ lock: [1] }), step: 0 };

fs.fsyncDirectory(fs.fsyncDirectory(node, "."), "data/old").step.toFixed();

// @ts-expect-error a path that is not declared
fs.create(node, "lok");

// @ts-expect-error a directory without a declared file
fs.fsyncDirectory(node, "data");

// @ts-expect-error a block of the wrong type
fs.write(node, "lock", "one");

// @ts-expect-error a block may be torn
fs.read(node, "lock")?.[0]?.toFixed();

const state = S.Struct({ step: int(0, 1) });
const { rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { store: fs.role({ state, timers: { Next: {} } }) },
});

rules.store({
  Next: (own) => become({ ...fs.create(own, "lock"), step: 1 }),
  WriteBack: fs.writeBack,
});

// @ts-expect-error without this rule, a power loss would keep no unsynced change
rules.store({ Next: () => null });

vocabulary({
  parameters: S.Struct({}),
  // @ts-expect-error a durable field that does not exist
  roles: { store: fs.role({ state, durable: ["stop"] }) },
});
