/**
 * Passes environment variables through a shell without putting their values on a command line,
 * which every user of the host can read.
 *
 * dash drops variables whose names are not identifiers, such as functions exported by bash. Each of
 * them travels in a numbered variable instead, and `env -S` restores it. Where env lacks that
 * option, the shell is bash or BusyBox's, which drop nothing.
 */

/** Defines `flockstep_export NAME=VALUE...`, which must be called before `EXEC_ENV`. */
export const DEFINE_EXPORT = [
  'flockstep_export() { flockstep_count=0 flockstep_unset= flockstep_set= flockstep_option=--',
  'for flockstep_each do case ${flockstep_each%%=*} in ""|[0-9]*|*[!A-Za-z0-9_]*) ' +
    'flockstep_count=$((flockstep_count + 1))',
  'export "flockstep_$flockstep_count=$flockstep_each"',
  'flockstep_unset="$flockstep_unset -u flockstep_$flockstep_count"',
  'flockstep_set="$flockstep_set \\${flockstep_$flockstep_count}";; ' +
    '*) export "$flockstep_each";; esac; done',
  'if [ "$flockstep_set" ] && /usr/bin/env "-S/bin/sh -c :" 2>/dev/null',
  'then flockstep_option="-S$flockstep_unset -- $flockstep_set"; fi; }',
].join('; ');

/** Replaces the shell with the command that follows. */
export const EXEC_ENV = 'exec /usr/bin/env "$flockstep_option"';
