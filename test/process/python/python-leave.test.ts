/** Tests closing a Python member while one of its remote procedures is still running. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { temporaryDirectory } from '../../support/fs.ts';
import { cleanEnvironment, CLI } from '../../support/processes.ts';
import { PACKAGE_PATH } from '../../support/python.ts';
import { missingPrograms } from '../targets/support.ts';

const skip = missingPrograms({ python3: 'python3' });

const PROGRAM = `
import threading, time
from concurrent.futures import ThreadPoolExecutor
from flockstep import Journal, Master

started = threading.Event()

def decide(state, arguments, source):
    started.set()
    time.sleep(0.3)
    return state, state + 1

def join(rank):
    return Master("job", "out", create=True, size=2, rank=rank, serve={"take": Journal(0, decide)})

with ThreadPoolExecutor() as pool:
    callee, caller = pool.map(join, range(2))
    with caller:
        answer = pool.submit(caller.call, 0, "take", {})
        started.wait()
        callee.close()
        print(answer.result()["outcome"])
`;

test(
  'P-260: closing a Python member lets a journaled RPC call in progress finish',
  { skip },
  (context) => {
    const { stdout, stderr } = spawnSync('python3', ['-Bc', PROGRAM], {
      cwd: temporaryDirectory(context),
      env: { ...cleanEnvironment, FLOCKSTEP: CLI, PYTHONPATH: PACKAGE_PATH },
      encoding: 'utf8',
    });
    assert.equal(stdout, 'replied\n', stderr);
  },
);
