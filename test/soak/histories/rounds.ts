/** The computation of the `iterate` workload, whose result does not depend on the group's size. */
const TERMS = 12;
const MODULUS = 1_000_003;

export interface State {
  readonly round: number;
  readonly value: number;
}

export const shareOf = ({ value }: State, rank: number, size: number): number => {
  let sum = 0;
  for (let term = rank; term < TERMS; term += size) sum += (value * (term + 1) ** 2) % MODULUS;
  return sum;
};

export const nextState = ({ round }: State, total: number): State => ({
  round: round + 1,
  value: (total + round) % MODULUS,
});

export const valueAfter = (rounds: number): number => {
  let state = { round: 0, value: 1 };
  while (state.round < rounds) state = nextState(state, shareOf(state, 0, 1));
  return state.value;
};
