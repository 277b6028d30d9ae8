/**
 * Runs the contract tests (ports-contract.ts) against the simulated files, locks and clocks, both
 * without faults and with faults that must stay invisible to callers.
 */
import {
  drawFaultPlan,
  SeededRandom,
  simulate,
  type WorldOptions,
} from '../../../src/testing/sim/index.ts';
import { portsContract, type ContractFactory } from '../ports-contract.ts';
import { seeds } from '../../support/long.ts';

const simulated =
  (options: WorldOptions): ContractFactory =>
  (body) =>
    simulate({ clients: 2, ...options }, async (world) => {
      const first = world.createMaster({ client: 0 }).ports;
      const second = world.createMaster({ client: (options.clients ?? 2) - 1 }).ports;
      await body({ first, second });
    });

portsContract('two clients', simulated({ seed: 'contract' }));
portsContract('one client', simulated({ seed: 'contract', clients: 1 }));
portsContract('skewed clocks', simulated({ seed: 'contract', skewedClocks: true }));
for (const seed of seeds(8, 8, 0)) {
  const faults = {
    ...drawFaultPlan(new SeededRandom(seed), { visibilityMsMax: 1_500 }),
    // Disable these faults, because they also affect a master's reads of its own state file, which
    // the contract tests expect to be exact.
    tornReads: { probability: 0, budget: 0 },
    staleReads: { probability: 0, budget: 0 },
  };
  portsContract(`drawn faults ${seed}`, simulated({ seed, faults }));
}
