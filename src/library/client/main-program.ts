/** JavaScript hides the variables of a function, so `iterate` compares what they are likely to come from. */
import { hash } from 'node:crypto';
import type { MainProgram } from '../../coordinator/wire/channel.ts';
import type { AgentRequestOf } from '../../coordinator/wire/messages.ts';

type UsedValues = NonNullable<AgentRequestOf<'iterate'>['used']>;

/** The text of the step is left out of the main file, because `compareCode` decides about that. */
export const describeMainProgram = ({ words, source }: MainProgram, step: string): UsedValues => {
  const ofArguments = {
    name: 'the list of arguments',
    digest: hash('sha256', JSON.stringify(words)),
  };
  if (source === null) return [ofArguments];
  const compared = source.replace(step, '');
  return [ofArguments, { name: 'the main file', digest: hash('sha256', compared) }];
};
