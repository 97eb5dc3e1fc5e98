/**
 * A scheduler places tasks of different sizes on machines, which may fail and be repaired.
 * After every event it sorts the waiting tasks by size, and gives each the emptiest machine that suits it.
 * No machine is overloaded, and two tasks of one service never share a machine.
 */
import {
  always,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const MachineId = int(0, "machines - 1");
const TaskId = int(0, "tasks - 1");
const Machine = S.Struct({ id: MachineId, capacity: int(3, 4), up: S.Boolean });
const Task = S.Struct({
  id: TaskId,
  service: int(0, 3),
  size: int(1, 3),
  wanted: S.Boolean,
  on: S.NullOr(MachineId),
});
const Tables = S.Struct({ machines: S.Array(Machine), tasks: S.Array(Task) });
type Tables = typeof Tables.Type;
type Tasks = Tables["tasks"];

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ machines: int(1, 6), tasks: int(1, 10) }),
  roles: {
    scheduler: {
      state: Tables,
      requests: { Start: { task: TaskId }, Stop: { task: TaskId } },
      timers: { Fail: { machine: MachineId }, Repair: { machine: MachineId } },
    },
  },
});

const tasksOn = (tasks: Tasks, machine: number) => tasks.filter(({ on }) => on === machine);
const load = (tasks: Tasks) => tasks.reduce((sum, { size }) => sum + size, 0);
const update = <Row>(rows: readonly Row[], id: number, change: Partial<Row>) =>
  rows.with(id, { ...rows[id]!, ...change });

function schedule({ machines, tasks }: Tables) {
  const waiting = tasks.filter(({ wanted, on }) => wanted && on === null);
  for (const task of waiting.toSorted((a, b) => b.size - a.size || a.id - b.id)) {
    const [best] = machines
      .filter(
        ({ id, up }) => up && tasksOn(tasks, id).every(({ service }) => service !== task.service),
      )
      .map(({ id, capacity }) => ({ id, free: capacity - load(tasksOn(tasks, id)) }))
      .filter(({ free }) => free >= task.size)
      .toSorted((a, b) => b.free - a.free || a.id - b.id);
    if (best) tasks = update(tasks, task.id, { on: best.id });
  }
  return become({ machines, tasks });
}

const scheduler = rules.scheduler({
  Start: ({ machines, tasks }, { task }) =>
    tasks[task]!.wanted
      ? null
      : schedule({ machines, tasks: update(tasks, task, { wanted: true }) }),
  Stop: ({ machines, tasks }, { task }) =>
    tasks[task]!.wanted
      ? schedule({ machines, tasks: update(tasks, task, { wanted: false, on: null }) })
      : null,
  Fail: ({ machines, tasks }, { machine }) => {
    if (!machines[machine]!.up) return null;
    const evicted = tasks.map((task) => (task.on === machine ? { ...task, on: null } : task));
    return schedule({ machines: update(machines, machine, { up: false }), tasks: evicted });
  },
  Repair: ({ machines, tasks }, { machine }) =>
    machines[machine]!.up
      ? null
      : schedule({ machines: update(machines, machine, { up: true }), tasks }),
});

const usage = observe({
  scheduler: ({ machines, tasks }) =>
    machines.map(({ id, capacity, up }) => ({
      free: (up ? capacity : 0) - load(tasksOn(tasks, id)),
      services: tasksOn(tasks, id).map(({ service }) => service),
    })),
});

export default model({
  name: "placement",
  population: () => ({ scheduler: 1 }),
  initial: {
    scheduler: ({ parameters: { machines, tasks } }) => [
      become({
        machines: Array.from({ length: machines }, (_, id) => ({
          id,
          capacity: 3 + (id % 2),
          up: true,
        })),
        tasks: Array.from({ length: tasks }, (_, id) => ({
          id,
          service: id % 4,
          size: 1 + (id % 3),
          wanted: false,
          on: null,
        })),
      }),
    ],
  },
  rules: { scheduler },
  properties: {
    fits: always(usage, ({ scheduler }) => scheduler.flat().every(({ free }) => free >= 0)),
    spread: always(usage, ({ scheduler }) =>
      scheduler.flat().every(({ services }) => new Set(services).size === services.length),
    ),
    shares: sometimes(usage, ({ scheduler }) =>
      scheduler.flat().some(({ services }) => services.length > 1),
    ),
  },
  scenarios: {
    tiny: { parameters: { machines: 3, tasks: 5 }, limits: { Fail: 1 } },
    small: { parameters: { machines: 4, tasks: 7 }, limits: { Fail: 1 } },
    full: { parameters: { machines: 5, tasks: 8 }, limits: { Fail: 1 } },
  },
});
