/** Tests which environment variables of a command are compared, and how they are stored. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPrivateFile } from '../../../src/host/fs/private-file.ts';
import { readSalt, variablesOf } from '../../../src/host/workers/command/variables.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const salt = (): Uint8Array => new Uint8Array(32);
const namesIn = (command: readonly string[], environment = {}): string =>
  variablesOf(command, environment, salt)
    .map(({ name }) => name)
    .join(' ');

test('a variable counts if the script reads it before setting it', () => {
  const cases = {
    'fit "$A" ${B:-1} $((C + 1)) >$D/log': '$C $A $B $D',
    'A=${A:-1}; B=2; echo $A $B': '$A',
    'for A in 1; do read B; export C=1; echo $A $B $C; done': '',
    'A=1 true; echo $A': '$A',
    "awk '{ print $NF }' $1 # $A": '',
    "B=1; xargs sh -c 'echo $A $B'": '$A',
    'md -T $TEMP $FLUX_LIMIT $PE_READS $LINES': '$TEMP $FLUX_LIMIT $PE_READS $LINES',
    'cat <<END\n$A\nEND': '$A',
  };
  for (const [script, names] of Object.entries(cases))
    assert.equal(namesIn(['sh', '-c', script]), names, script);
  assert.equal(namesIn(['env', 'A=1', 'sh', '-c', 'echo $A $B']), '$B');
  assert.equal(namesIn(['bash', '-c', 'f'], { 'BASH_FUNC_f%%': '() { echo $A\n}' }), '$A');
  assert.equal(namesIn(['echo', '$A']), '');
});

test('variables of the login, the scheduler and flockstep do not count', () => {
  const script = 'echo $HOME $TMPDIR $LOCAL_SCRATCH $SLURM_JOB_ID $OMP_NUM_THREADS $FLOCKSTEP_NAME';
  assert.equal(namesIn(['sh', '-c', script]), '');
});

test('a digest depends on the value and on a salt that only its owner can read', (t) => {
  const directory = temporaryDirectory(t);
  const digest = (value: string | undefined, job = 'one'): string | undefined =>
    variablesOf(['sh', '-c', 'echo $KEY'], { KEY: value }, () =>
      readSalt(join(directory, job), true),
    )[0]?.sha256;
  const unset = digest(undefined);
  assert.equal(existsSync(join(directory, 'one')), false);
  assert.equal(digest('1'), digest('1'));
  assert.equal(new Set([unset, digest(''), digest('1'), digest('2'), digest('1', 'two')]).size, 5);
  assert.equal(statSync(join(directory, 'one')).mode & 0o777, 0o600);
});

test('a salt is never replaced by another master', (t) => {
  const directory = temporaryDirectory(t);
  const path = join(directory, 'salt');
  const first = readSalt(path, true);
  createPrivateFile(path, salt());
  assert.deepEqual(readSalt(path, true), first);
  assert.deepEqual(readdirSync(directory), ['salt']);
});

test("a variable is not compared without access to the job's salt", () => {
  assert.deepEqual(
    variablesOf(['sh', '-c', 'echo $KEY'], { KEY: '1' }, () => null),
    [],
  );
});
