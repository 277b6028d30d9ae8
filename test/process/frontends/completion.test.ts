/** Tests how real shells complete partial flockstep command lines. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { COMPLETIONS } from '../../../src/frontends/cli/help/completion-scripts.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { tagIf } from '../../support/tags.ts';

/** Pairs of a partial command line and its expected completion. */
const LINES: readonly (readonly [string, string])[] = [
  ['flockstep ru', 'flockstep run'],
  ['flockstep run --carrier fre', 'flockstep run --carrier fresh-name'],
  ['flockstep run --workers 1 --retry-f', 'flockstep run --workers 1 --retry-failed'],
  ['flockstep run --input ca', 'flockstep run --input case.txt'],
  ['flockstep run --output fol', 'flockstep run --output folder/'],
  ['flockstep leases rel', 'flockstep leases release'],
  ['flockstep status fol', 'flockstep status folder/'],
  ['flockstep completion z', 'flockstep completion zsh'],
  ['flockstep explain E_NAT', 'flockstep explain E_NATIVE'],
  ['flockstep run --input x -- whoam', 'flockstep run --input x -- whoami'],
];

const BASH = `source "$1/script"
while read -r line; do
  COMP_WORDS=($line); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); COMPREPLY=()
  _flockstep
  found=$(printf '%s\\n' "\${COMPREPLY[@]}" | sort -u)
  if [[ -d "$found" ]]; then found=$found/; fi
  printf '%s\\n' "\${line% *} $found"
done <"$1/lines"`;

const FISH = `source $argv[1]/script
while read line
  set found (complete -C $line | string replace -r '\\t.*' '' | sort -u)
  echo (string replace -r ' [^ ]*$' '' -- $line) $found
end <$argv[1]/lines`;

/** Types each line, followed by Tab, into a zsh on its own pseudo-terminal. */
const ZSH = `zmodload zsh/zpty
zpty typed "zsh -f -i"
zpty -w typed "cd $1; autoload -Uz compinit; compinit -u -d $1/dump; source $1/script"
zpty -w typed "told() { print -r -- \\"\\$BUFFER\\" >>$1/told; BUFFER= }; zle -N told; bindkey '^T' told"
zpty -w typed "bindkey '^I' complete-word; setopt no_beep no_auto_list; touch $1/told"
until [[ -e $1/told ]]; do sleep 0.05; done
while read -r line; do zpty -w -n typed "$line"$'\\t\\x14'; done <$1/lines
for ((tries = 0; tries < 600; tries++)); do
  [[ $(wc -l <$1/told) -ge $(wc -l <$1/lines) ]] && break
  sleep 0.05
done
zpty -d typed
cat $1/told`;

const SHELLS = { bash: BASH, fish: FISH, zsh: ZSH } as const;

const completed = (context: TestContext, shell: keyof typeof SHELLS): string[] => {
  const folder = temporaryDirectory(context);
  mkdirSync(join(folder, 'folder'));
  writeFileSync(join(folder, 'case.txt'), '');
  writeFileSync(join(folder, 'script'), COMPLETIONS[shell]?.() ?? '');
  writeFileSync(join(folder, 'lines'), LINES.map(([line]) => `${line}\n`).join(''));
  const words = shell === 'fish' ? ['-N', '-c', SHELLS.fish] : ['-c', SHELLS[shell], shell];
  const { stdout, stderr } = spawnSync(shell, [...words, folder], {
    cwd: folder,
    encoding: 'utf8',
    timeout: 60_000,
    env: { ...process.env, HOME: folder, TERM: 'xterm' },
  });
  assert.equal(stderr, '');
  return stdout.trimEnd().split('\n');
};

for (const shell of ['bash', 'zsh', 'fish'] as const) {
  const isMissing = spawnSync(shell, ['-c', 'true']).status !== 0;
  test(
    `tab completion works in ${shell}${tagIf(shell === 'bash', '@gate')}`,
    { skip: isMissing ? `${shell} is not installed` : false },
    (context) => {
      const lines = completed(context, shell).map((line) => line.trimEnd());
      assert.deepEqual(
        lines,
        LINES.map(([, line]) => line),
      );
    },
  );
}
