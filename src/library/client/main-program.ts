/** JavaScript hides the variables of a function, so `iterate` compares what they are likely to come from. */
import { hash } from 'node:crypto';
import { shellWords } from '../../base/strings/words.ts';
import type { MainProgram } from '../../coordinator/wire/channel.ts';
import type { AgentRequestOf } from '../../coordinator/wire/messages.ts';

type UsedValues = NonNullable<AgentRequestOf<'iterate'>['used']>;

const TEXT_CHARACTERS_MAX = 80;

/** The text of the step is left out of the main file, because `compareCode` decides about that. */
export const describeMainProgram = ({ words, source }: MainProgram, step: string): UsedValues => {
  const text = words.length === 0 ? 'empty' : `\`${shellWords(words)}\``;
  const ofArguments = {
    name: 'the list of arguments',
    digest: hash('sha256', JSON.stringify(words)),
    ...(text.length <= TEXT_CHARACTERS_MAX && { text }),
  };
  if (source === null) return [ofArguments];
  const compared = source.replace(step, '');
  return [ofArguments, { name: 'the main file', digest: hash('sha256', compared) }];
};
