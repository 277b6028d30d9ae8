/**
 * Builds the targets with deliberately planted bugs, and records their crash reports for
 * unit/host/planted-bugs.test.ts. In addition to the packages that the tests need, this requires
 * rustup with nightly Rust, libgoogle-glog-dev, libabsl-dev and libglib2.0-dev.
 */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { CoverageBuild } from '../../src/runner/findings/options.ts';
import { CrashExaminer } from '../../src/host/fuzzing/crashes/examine.ts';
import { invocationOf } from '../../src/host/fuzzing/crashes/invocation.ts';
import { Processes } from '../../src/host/fuzzing/crashes/processes.ts';
import {
  BUILDS,
  nameOf,
  PLANTED,
  plantedIn,
  REPORTS,
  type PlantedBuild,
  type Recording,
} from './planted-bugs.ts';

const LIBRARIES: Readonly<Record<string, string>> = {
  'checks.c': '$(pkg-config --cflags --libs glib-2.0)',
  'checks.cc': '-D_GLIBCXX_ASSERTIONS -lglog -labsl_raw_logging_internal',
};

const record = async (planted: PlantedBuild, root: string): Promise<Recording> => {
  cpSync(join(PLANTED, planted.source), join(root, planted.source));
  execSync(`${nameOf(planted)} ${LIBRARIES[planted.source] ?? ''} -o app`, { cwd: root });
  const variables = ['AFL_CRASH_EXITCODE=101'];
  const build: CoverageBuild = {
    argv: [`${root}/app`, '@@'],
    digest: '',
    hangMs: 5_000,
    variables,
  };
  const examiner = new CrashExaminer(build, `${root}/examined`, new Processes());
  const crashes: Recording['crashes'] = {};
  const renamed = (text: string): string =>
    text.replaceAll(root, '/src').replaceAll(homedir(), '/user');
  try {
    for (const input of planted.only?.split(' ') ??
      plantedIn(planted).flatMap(({ inputs }) => inputs)) {
      writeFileSync(`${root}/input`, input);
      const { examined } = await examiner.examine(`${root}/input`);
      const { report, messages, ending } =
        examined?.evidence ?? assert.fail(`${nameOf(planted)} runs ${input} well`);
      crashes[input] = { report: renamed(report), messages: renamed(messages), ending };
    }
  } finally {
    await examiner.close();
  }
  return { traits: [...invocationOf(build, false).traits], crashes };
};

const recordings: Record<string, Recording> = {};
for (const planted of BUILDS) {
  const root = mkdtempSync(join(tmpdir(), 'planted-'));
  recordings[nameOf(planted)] = await record(planted, root).finally(() =>
    rmSync(root, { recursive: true }),
  );
}
writeFileSync(REPORTS, gzipSync(JSON.stringify(recordings, null, 1), { level: 9 }));
