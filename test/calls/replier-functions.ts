/**
 * Collects the pure functions of the replier (the callee of remote calls) in one namespace, so that
 * a mutation test can replace one of them.
 */
export * from '../../src/coordinator/rpc/rules/replier/admission.ts';
export * from '../../src/coordinator/rpc/rules/replier/execution.ts';
export * from '../../src/coordinator/rpc/rules/replier/leases.ts';
export * from '../../src/coordinator/rpc/rules/replier/resize.ts';
export * from '../../src/coordinator/rpc/rules/replier/recovery.ts';
export * from '../../src/coordinator/rpc/rules/replier/state.ts';
export * from '../../src/coordinator/rpc/rules/replier/table.ts';
