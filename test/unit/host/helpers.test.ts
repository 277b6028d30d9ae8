/** Tests which files count as the helpers of a command's scripts. */
import assert from 'node:assert/strict';
import { chmodSync, symlinkSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { findHelpers } from '../../../src/host/workers/command/helpers.ts';
import { programFiles } from '../../../src/host/workers/command/programs.ts';
import { put } from '../support/inputs.ts';
import { enterNewDirectory } from '../support/line.ts';

type Files = Readonly<Record<string, string>>;
type Options = Partial<Parameters<typeof findHelpers>[1]>;

const empty = (names: string): Files =>
  Object.fromEntries(names.split(' ').map((name) => [name, '']));

/** Creates a project, and returns a function that lists the files that a command line uses. */
const projectWith = (t: TestContext, files: Files) => {
  put(enterNewDirectory(t), files);
  for (const name of Object.keys(files)) chmodSync(name, 0o755);
  return async (line: string | string[], options: Options = {}): Promise<string> => {
    const command = typeof line === 'string' ? line.split(' ') : line;
    const { names } = await findHelpers(command, { environment: {}, ...options }, 100);
    return names.toSorted().join(' ');
  };
};

test('Python imports are followed through packages, relative imports and functions', async (t) => {
  const usedBy = projectWith(t, {
    'bin/fit.py': 'import os, a as b\nfrom lib import (\n  one,\n  two)\ndef f():\n  import late\n',
    'bin/a.py': 'import fit',
    'bin/lib/one.py': 'from .deep.three import x; from . import four',
    'bin/lib/deep/three.py': 'from ..five import *',
    ...empty('bin/late.py bin/lib/__init__.py bin/lib/two.py bin/lib/four.py bin/lib/five.py'),
    ...empty('a.py bin/lib/unused.py'),
  });
  assert.equal(
    await usedBy('python3 bin/fit.py'),
    'bin/a.py bin/fit.py bin/late.py bin/lib/__init__.py bin/lib/deep/three.py bin/lib/five.py ' +
      'bin/lib/four.py bin/lib/one.py bin/lib/two.py',
  );
});

test('modules are found through -m, sys.path, PYTHONPATH, a link and --workdir', async (t) => {
  const usedBy = projectWith(t, {
    'bin/up.py':
      'ROOT = Path(__file__).resolve().parent.parent\n' +
      'sys.path.insert(0, str(ROOT / "src"))\nimport model',
    'tool/__main__.py': 'import tool.core',
    'plain.py': 'import model, flockstep',
    'src/main.py': 'import model',
    ...empty('src/model.py src/flockstep/__init__.py tool/core.py'),
  });
  symlinkSync('src/main.py', 'link.py');
  assert.equal(await usedBy('python3 bin/up.py'), 'bin/up.py src/model.py');
  assert.equal(await usedBy('python3 -u -m tool'), 'tool/__main__.py tool/core.py');
  const environment = { PYTHONPATH: `${process.cwd()}/src` };
  assert.equal(await usedBy('python3 plain.py', { environment }), 'plain.py src/model.py');
  assert.equal(await usedBy('python3 link.py'), 'link.py src/model.py');
  assert.equal(await usedBy('python3 main.py', { workdir: 'src' }), 'src/main.py src/model.py');
});

test('files that a script runs or sources are followed across languages', async (t) => {
  const usedBy = projectWith(t, {
    'bin/all.sh': [
      'here=$(dirname "$0")',
      '. "$here/settings"',
      'TOOL=tools/count',
      'n=$(LC_ALL=C $TOOL data.txt)',
      'conda run -n x python3 "$here"/call.py',
    ].join('\n'),
    'bin/call.py': 'subprocess.run([sys.executable, "next.py"])\nos.system("Rscript plot.R")',
    'plot.R': 'source(file.path("R", "theme.R"))',
    'tools/count': '#!/usr/bin/env node\nrequire("./util")',
    ...empty('bin/settings next.py R/theme.R tools/util.js data.txt'),
  });
  assert.equal(
    await usedBy('sh bin/all.sh'),
    'R/theme.R bin/all.sh bin/call.py bin/settings next.py plot.R tools/count tools/util.js',
  );
});

test('a name in a comment, a string or a message is no helper', async (t) => {
  const usedBy = projectWith(t, {
    'a.sh':
      '# python3 x.py\necho "next, run x.py" x.py\ncat <<END\npython3 x.py\nEND\nsh "$1"/y.sh',
    'a.py': '"""\nimport x\n"""\n# import x\nprint("see x.py; import x")\nimport b',
    'b.py': 'if __name__ == "__main__":\n  import x',
    'a.R': '# source("x.R")',
    ...empty('x.py x.R y.sh'),
  });
  assert.equal(await usedBy('sh a.sh'), 'a.sh');
  assert.equal(await usedBy('python3 a.py'), 'a.py b.py');
  assert.equal(await usedBy('Rscript a.R'), 'a.R');
});

const DISPATCHERS: Files = {
  'case.sh': 'step=$1; shift\ncase $step in\n  one|uno) ./a.py ;;\n  two) ./b.py ;;\nesac',
  'if.sh': 'if [ "$1" = two ]; then ./b.py; elif [ "$1" = one ]; then ./a.py; else ./b.py; fi',
  'named.sh': 'inner() { ./a.py; }\none() { inner; }\nfunction two { ./b.py; }\n"$@"',
  'called.sh': 'f() { ./a.py; }\ng() { ./b.py; }\ncase $1 in one) f ;; two) g ;; esac',
  'if.py': 'if args.step == "one":\n  import a\nelif args.step in ("two", "dos"):\n  import b',
  'main.sh': 'main() {\n  case "$1" in one) ./a.py ;; *) ./b.py ;; esac\n}\nmain "$@"\n',
  'prefix.sh': 'step=$1; shift\ndo_one() { ./a.py; }\ndo_two() { ./b.py; }\n"do_$step" "$@"',
  'match.py':
    'step, rest = sys.argv[1:3]\nmatch step:\n  case "one":\n    import a\n  case _:\n    import b',
};

test("only a dispatcher's selected branch counts, or all if the item selects it", async (t) => {
  const usedBy = projectWith(t, { ...DISPATCHERS, ...empty('a.py b.py') });
  for (const name of Object.keys(DISPATCHERS)) {
    assert.equal(await usedBy(`./${name} one {}`), `a.py ${name}`);
    assert.equal(await usedBy(`./${name} {}`), `a.py b.py ${name}`);
  }
});

/** Each of these runs both `a.py` and `b.py`, or may do so, when it is given `one {}`. */
const NO_DISPATCHERS: Files = {
  'self.sh': 'case $1 in one) "$0" x; bash "$0" y ;; x) ./a.py ;; y) ./b.py ;; esac',
  'falls.sh': 'case $1 in one) ./a.py ;& two) ./b.py ;; esac',
  'options.sh': 'while [ $# -gt 0 ]; do case $1 in one) ./a.py ;; *) ./b.py ;; esac; shift; done',
  'shifts.sh': 'case $1 in one) ./a.py ;; esac; shift; case $1 in two) ./b.py ;; esac',
  'loop.sh': 'for s in one two; do case $s in one) ./a.py ;; two) ./b.py ;; esac; done',
  'inner.sh': 'f() { case $1 in one) ./a.py ;; two) ./b.py ;; esac; }\nf "$1"; f two',
  'and.sh': 'if [ "$1" = one ] && [ -f x ]; then ./a.py; else ./b.py; fi',
  'not.sh': 'if ! [ "$1" = one ]; then ./a.py; else ./b.py; fi',
  'twice.sh': 'if [ $1 = one ]; then ./a.py; fi; if [ $1 = two ]; then :; else ./b.py; fi',
  'glob.sh': 'case $1 in one) ./a.py ;; esac; case $1 in o*) ./b.py ;; esac',
  'computed.sh': 'by_a() { ./a.py; }\nby_b() { ./b.py; }\ncase $1 in one) "by_$2" ;; *) ;; esac',
  'factory.py': 'def make(name):\n  if name == "one":\n    import a\n  else:\n    import b',
  'twice.py':
    'if args.step == "one":\n  import a\nif args.step == "two":\n  pass\nelse:\n  import b',
};

test('a branch is skipped only if an argument is certain to rule it out', async (t) => {
  const usedBy = projectWith(t, { ...NO_DISPATCHERS, ...empty('a.py b.py') });
  for (const name of Object.keys(NO_DISPATCHERS))
    assert.equal(await usedBy(`./${name} one {}`), ['a.py', 'b.py', name].toSorted().join(' '));
});

test('a step is selected by its own argument, also through a wrapper', async (t) => {
  const wrapper = { 'w.sh': 'exec python3 if.py "$@"' };
  const usedBy = projectWith(t, { ...DISPATCHERS, ...wrapper, ...empty('a.py b.py') });
  assert.equal(await usedBy('./if.py {} --step=one'), 'a.py if.py');
  assert.equal(await usedBy('./if.py --step {} --baseline one'), 'a.py b.py if.py');
  assert.equal(await usedBy('./case.sh {} data/one'), 'a.py b.py case.sh');
  assert.equal(await usedBy('sh w.sh one {}'), 'a.py if.py w.sh');
});

/** Each of these uses `lib/a.py`. */
const SHELL_IDIOMS = [
  'root=$(cd "$(dirname "$0")/.." && pwd); python3 "$root/lib/a.py"',
  'here=$(cd "$(dirname "$0")" && pwd); cd "$1"; python3 "$here/../lib/a.py"',
  '(cd bin && true); (cd lib && ./a.py)',
  'pushd bin; popd; cd bin; cd -; cd lib; ./a.py',
  'RUN="python3 lib/a.py"; $RUN data',
  'eval "python3 lib/a.py data"',
  'if [ -f x ]; then FIT=lib/a.py; else FIT=other.py; fi; python3 $FIT',
  'export PATH=$PWD/lib:$PATH; a.py',
  'PYTHONPATH=lib python3 -c "import a"',
  'cd lib; python3 -W ignore -um a',
  'python3 - "$1" <<END\nfrom lib.a import fit\nEND',
  'python3 <lib/a.py',
  'cp lib/a.py "$out"/lib/a.py; ln -s lib/a.py; python3 lib/a.py # $0',
];

test('the usual ways in which a shell script reaches a file are followed', async (t) => {
  const scripts = Object.fromEntries(SHELL_IDIOMS.map((text, at) => [`bin/${at}.job`, text]));
  const usedBy = projectWith(t, { ...scripts, 'lib/a.py': '' });
  for (const [name, text] of Object.entries(scripts))
    assert.equal(await usedBy(`env N={} bash -eo pipefail ${name}`), `${name} lib/a.py`, text);
});

test('the usual ways in which Python reaches a file are followed', async (t) => {
  const usedBy = projectWith(t, {
    'paths.py': 'import sys\nsys.path.insert(0, "src")',
    'fit.py': [
      'import paths, model, fast, données',
      'shutil.copy("paths.py", os.path.join(out, "paths.py"))',
      'shutil.copy("données.py", f"{out}/données.py")',
      'done = run(["Rscript", os.path.join("R", "plot.R")])',
      'subprocess.call([Path(__file__).parent / "bin" / "x.sh"])',
    ].join('\n'),
    ...empty('src/model.py fast.cpython-312.so faster.so données.py R/plot.R bin/x.sh'),
  });
  assert.equal(
    await usedBy('python3 fit.py'),
    'R/plot.R bin/x.sh données.py fast.cpython-312.so fit.py paths.py src/model.py',
  );
});

test('helpers are found for inline code, and for a program outside --workdir', async (t) => {
  const usedBy = projectWith(t, { solve: '#!/usr/bin/python3\nimport a', ...empty('a.py a.R') });
  assert.equal(await usedBy(['python3', '-c', 'from a import f; f("{}")']), 'a.py');
  assert.equal(await usedBy(['Rscript', '-e', 'source("a.R")']), 'a.R');
  assert.equal(await usedBy('./solve', { workdir: '{}' }), 'a.py solve');
});

test('long and odd scripts are searched to their end', async (t) => {
  const lines = (count: number, line: (at: number) => string): string =>
    `${Array.from({ length: count }, (_, at) => line(at)).join('\n')}\n./last.sh`;
  const scripts = {
    'cd.sh': lines(1000, (at) => `cd ${at}; (true | true); cd ..`),
    'calls.sh': lines(2000, (at) => `./step.sh ${at}`),
    'documents.sh': lines(5000, () => 'cat <<END\nx\nEND'),
    'doubles.sh': lines(100, () => 'A=x$A$A'),
  };
  const others = { 'deep.sh': '$('.repeat(50_000), 'last.sh': './a.py' };
  const usedBy = projectWith(t, { ...scripts, ...others, ...empty('step.sh a.py') });
  for (const name of Object.keys(scripts)) assert.match(await usedBy(`sh ${name}`), /^a\.py /);
  assert.equal(await usedBy('sh deep.sh'), 'deep.sh');
});

test('a file that the command line writes or declares is none of its programs', async (t) => {
  projectWith(t, { prog: '\x7fELF', 'run.sh': '. ./conf.sh', ...empty('gen.py model.py conf.sh') });
  const localIn = async (command: string[], makes: string[] = []): Promise<string[]> =>
    [...(await programFiles(command, undefined, { makes }))]
      .filter(([word, file]) => word === file)
      .map(([word]) => word);
  assert.deepEqual(await localIn(['sh', '-c', 'cc -o prog p.c && ./prog']), []);
  assert.deepEqual(await localIn(['./gen.py', '-o', 'model.py']), ['./gen.py']);
  assert.deepEqual(await localIn(['./run.sh'], ['conf.sh']), ['./run.sh']);
});

test('a number among the arguments does not decide the test of a switch', async (t) => {
  const usedBy = projectWith(t, {
    'run.sh': 'if [ "$DRY" = 1 ]; then true; else ./a.py; fi',
    'a.py': '',
  });
  assert.equal(await usedBy('./run.sh --threads 1'), 'a.py run.sh');
});

test('code that the command writes is no helper, but code that it copies elsewhere is', async (t) => {
  const usedBy = projectWith(t, {
    'make.sh': 'gen >one.sh; sh one.sh; cc -o two two.c; ./two; cp kept.sh "$1"; ./kept.sh',
    'make.py':
      'target = Path("gen") / "three.py"\ntarget.write_text(code)\nopen("four.py", "w")\n' +
      'shutil.copy("kept.py", out)\nimport gen.three, four, kept',
    two: '\x7fELF',
    ...empty('one.sh gen/three.py four.py kept.sh kept.py'),
  });
  assert.equal(await usedBy('sh make.sh'), 'kept.sh make.sh');
  assert.equal(await usedBy('python3 make.py'), 'kept.py make.py');
});

test("installed software and the shell's startup files are no helpers", async (t) => {
  const usedBy = projectWith(t, {
    'run.sh': '. ~/.bashrc; . venv/bin/activate; /bin/sh -c true; zcat x; python3 a.py',
    'a.py': 'import numpy',
    ...empty('.bashrc venv/pyvenv.cfg venv/bin/activate site-packages/numpy.py'),
  });
  const environment = { HOME: process.cwd(), PATH: '/usr/bin:/bin', PYTHONPATH: 'site-packages' };
  assert.equal(await usedBy('sh run.sh', { environment }), 'a.py run.sh');
});

test('the nearest helpers of a large project fit into the record of its programs', async (t) => {
  const names = Array.from({ length: 300 }, (_, index) => `m${index}`);
  projectWith(t, {
    'main.py': 'import far, near',
    'far.py': `import ${names.join(', ')}`,
    ...empty(['near', ...names].map((name) => `${name}.py`).join(' ')),
  });
  const files = await programFiles(['python3', 'main.py']);
  assert.ok(files.has('near.py') && files.size > 200 && files.size < 256, `${files.size} files`);
});
