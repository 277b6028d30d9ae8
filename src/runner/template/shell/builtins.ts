/**
 * The builtins, keywords and special variables of shells, taken from the manuals of bash, dash, zsh
 * and ksh.
 */

const names = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

const COMMON_BUILTINS = names(`
  . : [ alias bg bind break builtin caller cd chdir command compgen complete compopt continue
  declare dirs disown echo enable eval exec exit export false fc fg getopts hash help history jobs
  kill let local logout mapfile popd printf pushd pwd read readarray readonly return set shift
  shopt source suspend test times trap true type typeset ulimit umask unalias unset wait
  ! [[ ]] { } case coproc do done elif else esac fi for function if in select then time until while`);
const ZSH_AND_KSH_BUILTINS = names(`
  - autoload bindkey bye compadd disable emulate float foreach functions getln global integer limit
  nameref nocorrect noglob print private pushln r repeat sched setopt unfunction unhash unlimit
  unsetopt vared zcompile zformat zle zmodload zparseopts zregexparse zstyle`);

export const isZshOrKsh = (shell: string): boolean => /[zk]sh$/.test(shell);

export const isBuiltin = (name: string, shell: string): boolean =>
  COMMON_BUILTINS.has(name) || (isZshOrKsh(shell) && ZSH_AND_KSH_BUILTINS.has(name));

/** Builtins that take each argument as text or as the name of a file. */
export const TAKE_TEXT = names(': . cd chdir echo false hash popd pushd pwd set source true type');
/** Builtins that may evaluate their arguments as arithmetic, but never as commands. */
export const TAKE_NUMBERS = names('break continue exit getopts kill return shift unset wait');
/** Builtins that run the command that follows their options. */
export const RUN_COMMAND = names('- builtin command exec nocorrect noglob');
/** Builtins that declare variables, and accept assignments as arguments. */
export const DECLARE = names('declare export local readonly typeset');

/** Variables whose assigned values are evaluated as arithmetic. */
export const NUMERIC_VARIABLES = names(`
  BASHPID COLUMNS HISTCMD HISTSIZE LINENO LINES MAILCHECK OPTIND RANDOM SAVEHIST SECONDS SHLVL
  SRANDOM TMOUT`);
/** Variables whose value a shell expands or runs. */
export const CODE_VARIABLES = names('BASH_ALIASES BASH_ENV ENV PROMPT_COMMAND PS0 PS1 PS2 PS4');

/**
 * Variables that the shell itself sets from text in the script, such as a regex match or an
 * argument.
 */
export const SET_BY_SHELL = new RegExp(
  String.raw`^(?:_|(?:BASH|ZSH)_(?!VERSI)\w+|OPTARG|FUNCNAME|COMPREPLY|MATCH|match|reply|argv|` +
    String.raw`func\w*(?:stack|trace)|functions|commands|jobtexts|history)$`,
);
/** The variables that `cd` and `pushd` set. */
export const DIRECTORY_VARIABLES = names('DIRSTACK OLDPWD PWD dirstack');
/**
 * Commands that can print variable values or parts of the script even though their arguments
 * contain no `$name`. For example, `set` alone prints all variables.
 */
export const PRINT_STATE = names(`
  alias declare export hash history jobs local printenv readonly set trap typeset`);

/**
 * Matches the name of a command that evaluates an argument only when given a certain option, as in
 * `sh -c` or `printf -v`.
 */
export const EVALUATOR_BY_OPTION =
  /(?<![\w.-])(?:(?:r?ba|da|a|z|m?k)?sh|SHELL|BASH|compgen|export|mapfile|printf|readarray|readonly|test)(?![\w./-])/;
/** Matches a command that may evaluate its arguments. */
export const EVALUATOR =
  /(?<![\w.-])(?:eval|trap|alias|let|declare|typeset|local|read|unset|ssh)(?![\w./-])/;
