/** Tests how bugs appear in a campaign's summary lines, metrics, notices and HTML report. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Bug } from '../../../src/jobs/reader/exploration/bugs.ts';
import type { FindingInput } from '../../../src/jobs/reader/exploration/campaign.ts';
import { BugNotices } from '../../../src/display/monitoring/bug-notices.ts';
import type { JobNotification } from '../../../src/display/monitoring/notify.ts';
import type { Campaign } from '../../../src/base/ports/exploration.ts';
import {
  BUGS_SHOWN,
  renderBugsSection,
  REPORT_BYTES_SHOWN,
  REPORTS_SHOWN,
  type BugFacts,
} from '../../../src/display/html/bugs.ts';
import {
  campaignBrief,
  campaignLines,
  findingsHint,
  formatBugTitle,
} from '../../../src/display/text/campaign.ts';
import { formatMetrics, NO_FIGURES } from '../../../src/display/text/metrics.ts';
import { parsePrometheus, valueOf } from '../../support/prometheus.ts';

const ID = '0123456789abcdef';
const RELEASED: Campaign = { edges: 9, kept: 2, discarded: 3, imported: 0, crashes: 51, hangs: 1 };
const GROUPED: Campaign = {
  ...RELEASED,
  bugs: 2,
  fixedBugs: 1,
  unreproduced: 3,
  discardedFindings: 120,
  unexamined: 4000,
  newestBug: { id: ID, title: 'SEGV in parse (app.c:12)' },
};
const MARKUP = '</pre><script>a&b</script><!-- data -->"\\\u001b[2J\u202e';

test('the exploration summary lists bugs, crashes and discarded findings', () => {
  assert.deepEqual(campaignLines(GROUPED).slice(2), [
    'found  2 bugs, 51 crashes (3 not reproduced), 1 hang; 1 bug fixed',
    '       120 redundant findings discarded (known code path, or enough examples of the same bug)',
    '       4000 crashes skipped as likely repeats (same coverage as a frequent bug)',
    'newest SEGV in parse (app.c:12)',
  ]);
  assert.equal(campaignBrief(GROUPED), '9 edges, 2 bugs, 51 crashes, 1 hang');
});

test('ungrouped crashes from an older release are not reported as "0 bugs"', () => {
  assert.match(campaignLines({ ...GROUPED, bugs: 4, places: 1 })[2] ?? '', /4 bugs at 1 place,/);
  assert.deepEqual(campaignLines(RELEASED).slice(2), ['found  51 crashes, 1 hang']);
  assert.equal(campaignBrief(RELEASED), '9 edges, 51 crashes, 1 hang');
  assert.equal(valueOf(metricsOf(RELEASED), 'flockstep_bugs', { state: 'open' }), undefined);
});

test('flockstep findings is suggested only if there are findings to list', () => {
  const none = { ...RELEASED, crashes: 0, hangs: 0 };
  assert.deepEqual(findingsHint(none, ['out']), []);
  for (const some of [{ crashes: 1 }, { hangs: 1 }, { fixedBugs: 1 }])
    assert.deepEqual(findingsHint({ ...none, ...some }, ['a b']), [
      "findings:         flockstep findings 'a b'",
    ]);
});

test('a bug title is one printable line, and truncation preserves its type and location', () => {
  assert.equal(formatBugTitle('a\u001b[2J\nb'), 'a?[2J?b');
  const long = formatBugTitle(`SEGV in ${'𝒳'.repeat(900)} (app.c:12)`);
  assert.match(long, /^SEGV in 𝒳+…𝒳+ \(app\.c:12\)$/u);
  assert.equal(Array.from(long).length, 160);
});

const metricsOf = (campaign: Campaign) =>
  parsePrometheus(
    formatMetrics({
      labels: { master: '0' },
      figures: NO_FIGURES,
      items: { items: 0, pending: 0, leased: 0, committing: 0, done: 0, failed: 0 },
      recent: null,
      campaign,
      proofAgeSeconds: null,
      exitStatus: null,
    }),
  );

test('metrics count bugs and escape the bug title in labels', () => {
  const samples = metricsOf({ ...GROUPED, newestBug: { id: ID, title: 'a"} 7\n\\' } });
  assert.deepEqual(
    [
      valueOf(samples, 'flockstep_bugs', { state: 'open' }),
      valueOf(samples, 'flockstep_bugs', { state: 'fixed' }),
      valueOf(samples, 'flockstep_unreproduced_crashes'),
      valueOf(samples, 'flockstep_discarded_findings'),
      valueOf(samples, 'flockstep_unexamined_crashes'),
      valueOf(samples, 'flockstep_newest_bug_info', { id: ID, title: 'a"} 7?\\' }),
    ],
    [2, 1, 3, 120, 4000, 1],
  );
});

test('bugs found while a notification is being sent are batched into the next one', async () => {
  const sent: JobNotification[] = [];
  let endFirst = (): void => undefined;
  const first = new Promise<void>((resolve) => (endFirst = resolve));
  const notices = new BugNotices((notice) => (sent.push(notice), first), 'out');
  const found = { done: 1, failed: 0, left: 2, campaign: GROUPED };
  notices.add({ ...found, count: 1 });
  await new Promise(setImmediate);
  notices.add({ ...found, count: 1 });
  notices.add({ ...found, count: 2 });
  await new Promise(setImmediate);
  assert.equal(sent.length, 1);
  endFirst();
  await notices.settled();
  assert.deepEqual(
    sent.map(({ message }) => message.split('\n')[0]),
    [
      `flockstep: new bug ${ID}: SEGV in parse (app.c:12)`,
      `flockstep: 3 new bugs; the latest is ${ID}: SEGV in parse (app.c:12)`,
    ],
  );
});

const bugOf = (more: Partial<Bug> = {}): Bug => {
  const smallest = {
    path: 'crashes/ab',
    bytes: 3,
    signal: 'SIGABRT',
    reportPath: 'bugs/r.txt',
    bug: ID,
  };
  return {
    id: ID,
    kind: 'crash',
    type: 'SEGV',
    frames: [{ function: 'parse', file: '/src/app.c', line: 12 }, { function: 'main' }],
    count: 1200,
    foundAt: 0,
    fixedAt: null,
    movedTo: [],
    inputs: [smallest as FindingInput],
    smallest: smallest as FindingInput,
    ...more,
  };
};

const reproducerOf = () => ({
  input: 'out/bugs/minimized',
  bytes: 2,
  isMinimized: true,
  command: './app out/bugs/minimized',
});

const sectionOf = (bugs: Bug[], readHead: BugFacts['readHead'] = () => Buffer.from('the stack')) =>
  renderBugsSection({ bugs, campaign: GROUPED, place: 'out', readHead, reproducerOf });

test('the HTML report lists open bugs first, each with details and a collapsible crash report', () => {
  const others = [
    { fixedAt: 1 },
    { movedTo: [ID] },
    { kind: 'hang', type: 'hang' },
    { kind: 'unreproduced' },
  ] as const;
  const html = sectionOf([...others.map((more) => bugOf({ ...more, frames: [] })), bugOf()]);
  assert.deepEqual(html.match(/(?<=<h3>)[^<]*/g), [
    'SEGV in parse (app.c:12)',
    'Not reproduced: SEGV',
    'hang',
    'Fixed: SEGV',
    'Moved: SEGV',
  ]);
  const [, open = ''] = html.split('<article');
  for (const fact of [ID, '>main<', 'SIGABRT', '1,200 times, first 19'])
    assert.ok(open.includes(fact), fact);
  assert.match(open, /minimized.*2 bytes.*reproduce.*\.\/app out\/bugs\/minimized/);
  assert.match(open, /<details><summary>Report<\/summary><pre>the stack<\/pre><\/details>/);
  assert.equal(sectionOf([]), '');
});

test('the report escapes text from the target', () => {
  const tagsOf = (text: string) => {
    const bug = bugOf({ type: text, frames: [{ function: text, file: text }] });
    const html = sectionOf([bug], () => Buffer.from(text));
    assert.ok(!html.includes('\u001b') && !html.includes('\u202e') && !html.includes('a&b'));
    return html.match(/<[^>]*>/g);
  };
  assert.deepEqual(tagsOf(MARKUP), tagsOf('plain'));
});

test('the HTML report limits the bugs and crash reports shown, and states what was omitted', () => {
  const bugs = Array.from({ length: BUGS_SHOWN + 7 }, () => bugOf());
  const html = sectionOf(bugs, (_, bytesMax) => Buffer.alloc(bytesMax, 'x'));
  const countOf = (text: string): number => html.split(text).length - 1;
  assert.equal(countOf('<article'), BUGS_SHOWN);
  assert.equal(countOf(`<pre>${'x'.repeat(REPORT_BYTES_SHOWN)}</pre>`), REPORTS_SHOWN);
  assert.equal(countOf('the full report is <code>bugs/r.txt'), REPORTS_SHOWN);
  assert.equal(countOf('The crash report is omitted'), BUGS_SHOWN - REPORTS_SHOWN);
  assert.match(html, /7 more bugs are omitted; <code>flockstep findings out</);
  assert.match(
    sectionOf([bugOf()], () => null),
    /bugs\/r\.txt<\/code> cannot be read/,
  );
});
