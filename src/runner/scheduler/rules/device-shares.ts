/**
 * Computes how commands share devices (GPUs). A command's `need` is a whole number of devices, or a
 * fraction of one. A device's `load` is the fraction of it that is in use, in millionths so that
 * sums are exact.
 */
const WHOLE = 1_000_000;

export const isFraction = (need: number): boolean => need > 0 && need < 1;

/**
 * The load that a command adds to each of its devices. It is rounded down, so that three thirds fit
 * on one device.
 */
export const loadOf = (need: number): number =>
  isFraction(need) ? Math.floor(need * WHOLE + 1e-6) : WHOLE;

/** The number of commands with this need that fit on `devices` devices. */
export const commandsOn = (devices: number, need: number): number =>
  isFraction(need) ? devices * Math.floor(WHOLE / loadOf(need)) : Math.floor(devices / need);

/**
 * Adds a command to the least loaded devices, and returns their positions in `loads`. Null, with
 * `loads` unchanged, if it does not fit.
 */
export const takeDevices = (loads: number[], need: number): number[] | null => {
  const load = loadOf(need);
  const chosen = [...loads.entries()]
    .filter(([, held]) => held + load <= WHOLE)
    .toSorted(([, a], [, b]) => a - b)
    .slice(0, Math.ceil(need));
  if (chosen.length < need) return null;
  for (const [position, held] of chosen) loads[position] = held + load;
  return chosen.map(([position]) => position);
};
