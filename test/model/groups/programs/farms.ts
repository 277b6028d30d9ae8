/**
 * Test programs for task farms: one member hands out tasks and receives results from any sender,
 * while its workers leave one by one.
 */
import type { Communicator, MessageFilter, ReceivedMessage } from '../../../../src/index.ts';
import type { TestMember } from '../../../../src/testing/index.ts';
import { drawMs } from '../scenario.ts';
import { range, type Program, type Stage } from './stage.ts';

/**
 * How long all members must be waiting before a receive gives up on an answer from a member that
 * has finished.
 */
const ALL_IDLE_MS = 5_000;
/** The extra time that the members may need to detect that they are all waiting. */
const NOTICE_MS = 3_000;

interface Task {
  readonly number: number;
  readonly computeMs: number;
  /**
   * What the worker does with this task. `retires`: it answers, then leaves without being told to.
   * `deserts`: it leaves without answering.
   */
  readonly worker: 'stays' | 'retires' | 'deserts';
}

interface Result {
  readonly number: number;
  readonly value: number;
}

const valueOf = (number: number): number => number ** 3 + 1;

class Farm {
  private readonly stage: Stage;
  private readonly tasks: readonly Task[];
  /** If set, each receive has this deadline, and is retried when it expires. */
  private readonly deadlineMs: number | undefined;
  private readonly waiting: Task[];
  /** The task of each worker, by its id. */
  private readonly given = new Map<string, Task>();
  private readonly values: number[] = [];
  /** The times at which the last result was computed and at which a worker deserted. */
  private computedMs = 0;
  private desertedMs = 0;

  constructor(stage: Stage, tasks: readonly Task[]) {
    this.stage = stage;
    this.tasks = tasks;
    this.waiting = [...tasks];
    this.deadlineMs = stage.random.chance(0.3) ? 200 + drawMs(stage.random, 2_000) : undefined;
  }

  async run(size: number): Promise<void> {
    const { stage, tasks } = this;
    const members = await stage.start({ size });
    const boss = stage.random.pick(members);
    await Promise.all(
      members.map(async (member) => {
        await (member === boss ? this.lead(member) : this.work(member, boss.id));
        await stage.leave(member);
      }),
    );
    stage.expect('the results', this.values, range(tasks.length).map(valueOf));
  }

  private async work(member: TestMember, boss: string): Promise<void> {
    const { stage } = this;
    const world = member.communicator();
    for (;;) {
      const name = 'the receive of a task';
      const { data: task } = await stage.perform(
        name,
        this.receive<Task | null>(world, { from: boss }),
      );
      if (task === null) return;
      await stage.sleep(task.computeMs);
      if (task.worker === 'deserts') return void (this.desertedMs = stage.now);
      this.computedMs = stage.now;
      const result: Result = { number: task.number, value: valueOf(task.number) };
      await stage.perform('the send of a result', world.send(boss, 0, result));
      if (task.worker === 'retires') return;
    }
  }

  private async lead(member: TestMember): Promise<void> {
    const { stage, tasks, waiting, given, values } = this;
    // If a worker may desert, keep the idle workers until all results have arrived.
    const mayLoseTask = tasks.some(({ worker }) => worker === 'deserts');
    let world = member.communicator();
    const free = world.members.filter((id) => id !== member.id);
    const send = (id: string, task: Task | null): Promise<void> =>
      stage.perform('the send of a task', world.send(id, 0, task));
    for (;;) {
      for (const id of free.splice(0, mayLoseTask ? waiting.length : Infinity)) {
        const task = waiting.shift();
        if (task !== undefined) given.set(id, task);
        await send(id, task ?? null);
      }
      if (given.size === 0) break;
      const message = await this.receiveResult(member, world, mayLoseTask);
      if (message === null) {
        world = member.communicator();
        this.takeBack(world);
        continue;
      }
      const { sender = '', data } = message;
      const task = given.get(sender);
      given.delete(sender);
      stage.expect('the task of a result', data.number, task?.number);
      values[data.number] = data.value;
      if (task?.worker === 'stays') free.push(sender);
    }
    for (const id of free) await send(id, null);
  }

  /** Receives the next result, or returns null if no remaining member could send one. */
  private async receiveResult(
    member: TestMember,
    world: Communicator,
    mayLoseTask: boolean,
  ): Promise<ReceivedMessage<Result> | null> {
    const { stage } = this;
    const name = 'the receive of a result';
    const beganMs = stage.now;
    const receive = this.receive<Result>(world, {});
    const message = await (mayLoseTask
      ? stage.tolerate(name, 'view', receive)
      : stage.perform(name, receive));
    const hasOneLeft = stage.membersOf(member).length < world.size;
    const isLong = stage.now - beganMs > 2 * ALL_IDLE_MS;
    stage.reach('results after a worker has left', message !== null && hasOneLeft);
    stage.reach('results long after a worker has left', message !== null && hasOneLeft && isLong);
    stage.reach('tasks taken back from a deserter', message === null);
    return message;
  }

  private takeBack({ members }: Communicator): void {
    const { stage, given, waiting } = this;
    const idleMs = stage.now - this.computedMs;
    const dueMs = Math.max(this.computedMs, this.desertedMs) + ALL_IDLE_MS + NOTICE_MS;
    stage.demand(
      idleMs >= ALL_IDLE_MS && stage.now <= dueMs,
      `the receive has failed when all had been waiting for ${idleMs} ms`,
    );
    for (const [id, task] of given) {
      stage.demand(!members.includes(id), 'the receive has failed while a worker was computing');
      given.delete(id);
      waiting.push({ ...task, computeMs: 0, worker: 'stays' });
    }
  }

  private async receive<T>(
    world: Communicator,
    filter: MessageFilter,
  ): Promise<ReceivedMessage<T>> {
    const { stage, deadlineMs } = this;
    if (deadlineMs === undefined) return world.receive<T>(filter);
    for (;;) {
      const message = await stage.within(deadlineMs, (options) =>
        world.receive<T>(filter, options),
      );
      if (message !== null) return message;
    }
  }
}

const drawTasks = ({ random }: Stage, size: number): Task[] =>
  range(size + random.below(2 * size)).map((number) => ({
    number,
    computeMs: drawMs(random, 2_000),
    worker: 'stays',
  }));

const farm = (name: string, vary: (stage: Stage, tasks: Task[]) => Task[]): Program => ({
  name,
  run: (stage) => {
    const size = 3 + stage.random.below(3);
    return new Farm(stage, vary(stage, drawTasks(stage, size))).run(size);
  },
});

const withOne = ({ random }: Stage, tasks: Task[], fields: Partial<Task>): Task[] => {
  const chosen = random.pick(tasks);
  return tasks.map((task) => (task === chosen ? { ...task, ...fields } : task));
};

export const FARMS: readonly Program[] = [
  farm('a farm whose workers leave at different times', (stage, tasks) =>
    withOne(stage, tasks, { worker: stage.random.pick(['stays', 'retires']) }),
  ),
  farm('a farm with one long task', (stage, tasks) =>
    withOne(stage, tasks, { computeMs: ALL_IDLE_MS * (2.5 + stage.random.unit()) }),
  ),
  farm('a farm whose worker leaves its task unanswered', (stage, tasks) =>
    withOne(stage, tasks, { worker: 'deserts' }),
  ),
];
