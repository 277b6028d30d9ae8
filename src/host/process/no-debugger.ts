/**
 * The option that flockstep passes to every Node process that it starts.
 *
 * On SIGUSR1 Node opens a debugger on a loopback port, through which every user of the host can run
 * code. A signal listener prevents that only once the program's first line has run, and Node resets
 * an inherited signal mask before it installs its handler. With this option the debugger cannot
 * open at all, because Linux refuses to bind a TCP socket to a multicast address. Unlike
 * `--disable-sigusr1`, the option exists in Node 20 and does not leave the signal blocked.
 */
export const NO_DEBUGGER = '--inspect-port=[ff02::1]:0';
