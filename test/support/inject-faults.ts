/**
 * `node --import=file://…/inject-faults.js?POINT,POINT` runs a program with the given fault points
 * enabled. These are deliberate bugs for tests to detect (see base/errors/fault-points.ts).
 */
// oxlint-disable-next-line import/no-unassigned-import -- it only patches spawn
import './inherit-preloads.ts';

const points = new URL(import.meta.url).search.slice(1).split(',');
Reflect.set(globalThis, Symbol.for('flockstep.faultPoints'), points);
