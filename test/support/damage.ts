/** The ways in which tests damage the bytes of a record. */
import { sealRecord } from '../../src/base/records/envelope.ts';

export type Damage = (good: Buffer) => Uint8Array;

export const truncated: Damage = (good) => good.subarray(0, Math.floor(good.length / 2));

export const flippedAt = (good: Buffer, ...offsets: number[]): Buffer => {
  const bytes = Buffer.from(good);
  for (const at of offsets) bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  return bytes;
};

export const flipped: Damage = (good) => flippedAt(good, Math.floor(good.length / 2));

/** Each of these makes a record fail its integrity check. */
export const BROKEN: Readonly<Record<string, Damage>> = {
  truncated,
  'a flipped byte': flipped,
  empty: () => Buffer.alloc(0),
  'a duplicate key': (good) => {
    const text = good.toString('utf8');
    const first = /^\{("[a-z]+":[^,}]+)/i.exec(text)?.[1] ?? '';
    return Buffer.from(text.replace('{', `{${first},`));
  },
};

export const ofAnotherVersion: Damage = (good) => {
  const body = JSON.parse(good.toString('utf8')) as { schema: string; digest?: string };
  delete body.digest;
  return sealRecord({ ...body, schema: body.schema.replace(/-v\d+$/, '-v99') });
};
