/** The bundle of `agent`. */
import '../../../host/fs/hangs/install.ts';
import { agent } from '../commands/agent.ts';
import { answerWith } from '../run-command.ts';

export const answer = answerWith({ perform: agent });
