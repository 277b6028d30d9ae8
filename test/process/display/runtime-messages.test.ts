/**
 * Runs failing programs under real language runtimes, and checks that the summary shows each
 * program's own error message.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { openBrowser, openReport } from '../../support/browser.ts';
import { Shell } from '../pipeline-helpers.ts';
import { missingPrograms, programPath } from '../targets/support.ts';
import { tagIf } from '../../support/tags.ts';

interface Language {
  readonly needs: Readonly<Record<string, string>>;
  readonly file: string;
  readonly source: string;
  readonly build?: string;
  /** The item's value, `{}`, selects how the program fails. */
  readonly command: string;
  /** The expected message for each kind of failure. */
  readonly messages: Readonly<Record<string, RegExp>>;
}

const LANGUAGES: Readonly<Record<string, Language>> = {
  Fortran: {
    needs: { gfortran: 'gfortran' },
    file: 'p.f90',
    source: `program p
      character(9) :: how
      integer, pointer :: nowhere => null()
      call get_command_argument(1, how)
      if (how == 'open') open(10, file='mesh.dat', status='old')
      if (how == 'stop') error stop 'the mesh is empty'
      if (how == 'code') write(0, '(a)') 'no convergence'
      if (how == 'code') error stop 3
      nowhere = 1
    end`,
    build: 'gfortran -g -o p p.f90',
    command: './p {}',
    messages: {
      open: /^Fortran runtime error: Cannot open file 'mesh.dat'/,
      stop: /^ERROR STOP the mesh is empty$/,
      code: /^no convergence$/,
      crash: /^Program received signal SIGSEGV/,
    },
  },
  R: {
    needs: { Rscript: 'r-base-core' },
    file: 'p.R',
    source: `fit <- function(how) {
        if (how == "plain") stop("no samples", call. = FALSE)
        if (how == "open") readLines("counts.tsv")
        stop("the design matrix has fewer rows than the table of counts has columns")
      }
      main <- function() fit(commandArgs(TRUE))
      main()`,
    command: 'Rscript p.R {}',
    messages: {
      plain: /^Error: no samples$/,
      open: /^Error in file\(.*cannot open the connection$/,
      long: /^Error in fit.* : the design matrix has fewer rows/,
    },
  },
  Java: {
    needs: { javac: 'default-jdk-headless' },
    file: 'P.java',
    source: `public class P {
      static int depth() { return depth() + 1; }
      public static void main(String[] how) {
        if (how[0].equals("plain")) throw new IllegalStateException("no reads\\nin this lane");
        if (how[0].equals("deep")) depth();
        throw new RuntimeException("step failed", new java.io.IOException("disk is gone"));
      }
    }`,
    build: 'javac P.java',
    command: 'java P {}',
    messages: {
      plain: /^java.lang.IllegalStateException: no reads$/,
      deep: /^java.lang.StackOverflowError$/,
      nested: /^java.io.IOException: disk is gone$/,
    },
  },
  Rust: {
    needs: { rustc: 'rustc' },
    file: 'p.rs',
    source: `fn main() { panic!("bad {}", std::env::args().nth(1).unwrap().to_uppercase()) }`,
    build: 'rustc p.rs',
    command: 'RUST_BACKTRACE={} ./p $(echo {} | tr 01 ab)',
    messages: { 0: /^bad A\b/, 1: /^bad B\b/, full: /^bad FULL\b/ },
  },
  Node: {
    needs: {},
    file: 'p.cjs',
    source: `const how = process.argv[2];
      if (how === 'open') require('node:fs').readFileSync('config.json');
      if (how === 'text') throw 'no token';
      Promise.reject(new TypeError('bad row', { cause: new Error('inner') }));`,
    command: `'${process.execPath}' p.cjs {}`,
    messages: { open: /^Error: ENOENT/, text: /^no token$/, promise: /^TypeError: bad row$/ },
  },
  Python: {
    needs: { python3: 'python3' },
    file: 'p.py',
    source: [
      'import os, sys',
      'if sys.argv[1] == "crash": os.abort()',
      'if sys.argv[1] == "plain" or sys.version_info < (3, 11): raise KeyError(sys.argv[1][::-1])',
      'raise ExceptionGroup("tasks", [KeyError("puorg")])',
    ].join('\n'),
    command: 'python3 -X faulthandler p.py {}',
    messages: {
      plain: /^KeyError: 'nialp'$/,
      crash: /^Fatal Python error: Aborted$/,
      group: /^KeyError: 'puorg'$/,
    },
  },
};

for (const [name, { needs, file, source, build, command, messages }] of Object.entries(LANGUAGES))
  test(
    `${name}: the failure summary shows the program's own error message${tagIf(name === 'Node', '@gate')}`,
    { skip: missingPrograms(needs) },
    async (t) => {
      const shell = new Shell(t);
      shell.write(file, `${source}\n`);
      if (build !== undefined) execFileSync('sh', ['-c', build], { cwd: shell.path });
      const script = `ulimit -c 0; exec env ${command}`;
      const ways = Object.keys(messages);
      const { stderr } = await shell.expect(1, 'run --max-attempts 1', script, ':::', ...ways);
      for (const [way, message] of Object.entries(messages))
        assert.match(
          new RegExp(`^  ${way}: [^:]+: (.*)`, 'm').exec(stderr)?.[1] ?? stderr,
          message,
        );
    },
  );

const skip = missingPrograms({ chromium: 'chromium' });

test(
  "status and report show a failed item's error message, and results --columns last shows its final line @gate",
  { skip },
  async (t) => {
    const shell = new Shell(t);
    // The second item's output is too long for its record.
    const script = `seq {} >&2; printf 'Error: no sample {}\\nExecution halted\\n' >&2; exit 1`;
    const { stderr } = await shell.expect(1, 'run --max-attempts 1', script, ':::', '1', '50000');
    assert.match(stderr, /^ {2}\d+ and 1 like it: exit status 1: Error: no sample \d+$/m);
    const { stdout: column } = await shell.expect(0, 'results --csv --columns last');
    assert.deepEqual(column.split(/\r?\n/), ['last', 'Execution halted', 'Execution halted', '']);
    const { stdout: status } = await shell.expect(0, 'status --json');
    assert.equal(status.match(/"Error: no sample \d+"/g)?.length, 2);
    await shell.expect(0, 'report');
    const browser = await openBrowser(programPath('chromium'));
    t.after(() => browser.close());
    const page = await browser.newPage();
    await openReport(page, join(shell.path, 'report.html'));
    const causes = await page.locator('#causes .cause').allTextContents();
    assert.deepEqual(causes, ['exit status 1: Error: no sample N']);
  },
);
