/**
 * Words the warnings about results for the terminal. Each piece of advice becomes a complete command
 * on its own line. A step omits a notice that an earlier step of the same script has just printed.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { printable } from '../../base/strings/words.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import type { Report } from '../../jobs/reader/report-record.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { realPathOf } from '../../host/fs/paths.ts';
import { SessionNotes } from '../../host/process/session-notes.ts';
import { commandForAdvice, readRepeatableLine } from '../../library/api/status/command-line.ts';
import type { Parsed } from '../../library/options/parse.ts';
import type { Settings } from '../../library/options/settings.ts';
import type { NoticeFields } from '../../runner/plan/advice.ts';
import { onlyOption } from '../../runner/plan/notices.ts';

export class NoticeFormatter {
  private readonly parsed: Parsed;
  private readonly settings: Settings;
  /** The subjects of the notices that this session has seen, by job. */
  private readonly printed = new Map<string, string[]>();
  /** The notice about an earlier step that fails this one, which is kept for the run's last lines. */
  private upstreamVerdict: NoticeFields | undefined;
  private notes: SessionNotes<readonly string[]> | undefined;

  constructor(parsed: Parsed, settings: Settings) {
    this.parsed = parsed;
    this.settings = settings;
  }

  /** Returns the printable lines of a warning, or null if they appear elsewhere. */
  format(text: string, fields: NoticeFields): string | null {
    if (fields.isVerdict === true) this.upstreamVerdict = fields;
    if (fields.isVerdict === true || this.isRepeated(fields)) return null;
    return [text, ...this.remediesOf(fields)].map(printable).join('\n  ');
  }

  /** Adds the commands that settle the run's verdict to the report of the master that has it. */
  withRemedies(report: Report, { suggestions }: MasterOutcome): Report {
    if (report.error?.code !== 'E_OUTDATED' && report.error?.code !== 'E_EARLIER_FAILED')
      return report;
    const remedies = this.remediesOf(suggestions ? { suggestions } : (this.upstreamVerdict ?? {}));
    return remedies.length === 0 ? report : { ...report, error: { ...report.error, remedies } };
  }

  /** Turns a notice into E_OUTDATED, for a command that has no report. */
  outdatedError(text: string, fields: NoticeFields): FlockstepError {
    return new FlockstepError('E_OUTDATED', text, {
      details: { remedies: this.remediesOf(fields) },
    });
  }

  private remediesOf({ suggestions = [], remedies = [] }: NoticeFields): string[] {
    return [
      ...remedies,
      ...suggestions.map((each) => `${each.label}: ${commandForAdvice(this.typedLine, each)}`),
    ];
  }

  /** The user's command line with additional options. */
  commandWith(options: readonly string[]): string {
    return commandForAdvice(this.typedLine, { purpose: 'rerun', options, keepsOnly: true });
  }

  /** The command that retries the failed items. Undefined if a launcher must start the masters. */
  retryCommand(): string | undefined {
    const line = this.typedLine;
    if (line.command.name === 'master') return undefined;
    const options = ['--retry-failed', ...(this.settings.only ?? []).flatMap(onlyOption)];
    return printable(commandForAdvice(line, { purpose: 'rerun', options }));
  }

  /** In a batch job, the user has typed the `submit` command that the job has stored. */
  private get typedLine(): Parsed {
    const { parsed, settings } = this;
    if (parsed.values.allocation === undefined) return parsed;
    return (
      unlessFailing(() => readRepeatableLine(openCoordinationForReading(settings.dir), null)) ??
      parsed
    );
  }

  private isRepeated({ subject, earlierStep }: NoticeFields): boolean {
    if (subject === undefined) return false;
    const { dir, parent } = this.settings;
    const own = realPathOf(dir);
    this.notes ??= new SessionNotes('notices-1', own, parent ?? process.pid);
    const job = earlierStep ?? own;
    const inherited = earlierStep === undefined ? [] : (this.notes.take(job) ?? []);
    if (inherited.includes(subject)) return true;
    const subjects = [...(this.printed.get(job) ?? inherited), subject];
    this.printed.set(job, subjects);
    this.notes.leave(job, subjects);
    return false;
  }
}
