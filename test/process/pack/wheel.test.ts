/**
 * Tests the wheel in a fresh virtual environment, both on a simulated host without Node or a
 * compiler and on Slurm.
 */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { platformTag } from '../../tools/pack/platform-tag.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { bareHost, whyNoBareHost } from '../bare-host.ts';
import { missingSlurm, SlurmCluster } from '../slurm-cluster.ts';
import { sweepOnSlurm } from '../slurm-python.ts';
import { builtWheel, installCommand, whyNoWheel } from '../wheel-helpers.ts';

const onBareHost = bareHost({ hasPython: true });

/** Checks the wheel's files against its RECORD manifest, which pip does not do. */
const CHECK = `
import base64, csv, email, hashlib, sys, zipfile
wheel = zipfile.ZipFile(sys.argv[1])
info = wheel.namelist()[-1].removesuffix("RECORD")
*rows, own = csv.reader(wheel.read(info + "RECORD").decode().splitlines())
assert own == [info + "RECORD", "", ""]
assert [row[0] for row in rows] == wheel.namelist()[:-1]
for name, digest, size in rows:
    data = wheel.read(name)
    found = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")
    assert (digest, int(size)) == ("sha256=" + found, len(data)), name
licences = email.message_from_bytes(wheel.read(info + "METADATA")).get_all("License-File")
assert {"flockstep.txt", "node.txt", "fs-ext.txt"} <= set(licences)
assert all(wheel.read(info + "licenses/" + name) for name in licences)
assert "flockstep/py.typed" in wheel.namelist()
print(email.message_from_bytes(wheel.read(info + "WHEEL"))["Tag"], end="")
`;

/** Each master has one worker, and no call returns until both workers have begun one. */
const SWEEP = `
import glob, os, subprocess, time
import flockstep

def square(number):
    master = os.environ.get("MASTER", "first")
    open("began-" + master, "w").close()
    deadline = time.monotonic() + 90
    while len(glob.glob("began-*")) < 2 and time.monotonic() < deadline:
        time.sleep(0.05)
    return number * number, master

with flockstep.Executor("sweep", workers=1) as pool:
    results = pool.map(square, range(8))
    second = subprocess.Popen(["env", "MASTER=second", "sh", "sweep/join.sh", "--workers", "1"],
                              stdout=subprocess.DEVNULL)
    squares, masters = zip(*results)
print(*squares, *sorted(set(masters)), second.wait())
`;

const RANKS = `
from mpi4py import MPI

ranks = MPI.COMM_WORLD.gather(MPI.COMM_WORLD.rank)
if ranks:
    print(*ranks)
`;

test("the wheel's platform tag reflects the library versions that its binaries require", () => {
  const needs = { glibc: '2.28', glibcxx: '3.4.21', libraries: ['libstdc++.so.6'] };
  const tag = (more: object): string => platformTag({ ...needs, ...more }, 'aarch64');
  assert.equal(tag({}), 'manylinux_2_28_aarch64');
  assert.equal(tag({ glibcxx: '3.4.29' }), 'manylinux_2_34_aarch64');
  assert.equal(tag({ glibc: '2.3.4', glibcxx: null }), 'manylinux_2_17_aarch64');
  for (const more of [{ glibc: null }, { glibcxx: '3.4.99' }, { libraries: ['libatomic.so.1'] }])
    assert.equal(tag(more), 'linux_aarch64');
});

test(
  'the wheel works on a host without Node or a compiler @gate',
  { skip: whyNoBareHost() || whyNoWheel() },
  async (context) => {
    const root = temporaryDirectory(context);
    chmodSync(root, 0o777);
    const wheel = builtWheel();
    const venv = join(root, 'my venv');
    const path = `PATH=${venv}/bin:/usr/bin:/bin`;
    const succeeds = (...command: string[]): string => {
      const ended = onBareHost(root, path, ...command);
      assert.equal(ended.status, 0, `${command.join(' ')}\n${ended.stdout}${ended.stderr}`);
      return ended.stdout;
    };
    for (const tool of ['node', 'cc', 'make', 'flockstep'])
      assert.notEqual(onBareHost(root, path, tool, '--version').status, 0, tool);
    succeeds(...installCommand(wheel, venv));

    await context.test(
      'the wheel lists every file with its digest, and has its licences and a valid platform tag',
      () => {
        const tag = succeeds('python', '-c', CHECK, wheel);
        assert.match(tag, /^py3-none-(manylinux_2_\d+|linux)_\w+$/);
        assert.ok(basename(wheel).endsWith(`-${tag}.whl`));
        assert.ok(existsSync(join(venv, 'share/man/man1/flockstep.1')));
      },
    );

    await context.test('the installed wheel runs a parallel map with two masters', () => {
      writeFileSync(join(root, 'main.py'), SWEEP);
      assert.equal(succeeds('python', 'main.py'), '0 1 4 9 16 25 36 49 first second 0\n');
      succeeds('flockstep', 'verify', 'sweep');
    });

    await context.test("the installed wheel's command and its Lock exclude each other", () => {
      const program = `import flockstep, subprocess
with flockstep.Lock("a.lock"):
    print(subprocess.call("flockstep lock --deadline 0 a.lock -- true".split()))`;
      assert.equal(succeeds('python', '-c', program), '75\n');
      assert.equal(succeeds('flockstep', 'lock', 'a.lock', '--', 'echo', 'held'), 'held\n');
    });

    await context.test(
      'the installed wheel runs an mpi4py program without installing mpi4py',
      () => {
        assert.equal(succeeds('python', '-m', 'flockstep.mpi', '-n', '3', '-c', RANKS), '0 1 2\n');
        assert.match(
          onBareHost(root, path, 'python', '-c', RANKS).stderr,
          /No module named 'mpi4py'/,
        );
      },
    );

    await context.test(
      "the wheel's flockstep command preserves the exit status and the environment",
      () => {
        const command = ['flockstep', 'run', '--print', '--', 'env', '-u', '{}', ':::', 'X'];
        // Use `python -m`. If the installation path contains a space, the launcher script that pip
        // generates goes through sh, which drops variables whose names are not identifiers.
        const environment = succeeds('not.an-identifier=1', 'python', '-m', ...command);
        assert.match(environment, /^not\.an-identifier=1$/m);
        assert.doesNotMatch(environment, /LC_CTYPE/);
        assert.equal(onBareHost(root, path, 'flockstep', 'dance').status, 2);
      },
    );
  },
);

test(
  'on Slurm, Python calls keep running after their script exits, and later scripts can add and collect calls',
  { skip: missingSlurm() || whyNoWheel() },
  sweepOnSlurm,
);

test(
  'under srun, each task becomes a master of an mpi4py program',
  { skip: missingSlurm() || whyNoWheel() },
  async (context) => {
    const cluster = await SlurmCluster.start(context, 2);
    const [shell, ...words] = installCommand(builtWheel(), 'venv');
    assert.equal((await cluster.command(shell, words)).status, 0);
    const master = ['venv/bin/python', '-m', 'flockstep.mpi', '-n', '5', '-c', RANKS];
    const said = await cluster.command('srun', ['--quiet', '-N', '2', ...master]);
    assert.deepEqual(said, { status: 0, stdout: '0 1 2 3 4\n', stderr: '' });
    assert.doesNotMatch(readdirSync(cluster.root).join(), /flockstep-mpi/);
  },
);
