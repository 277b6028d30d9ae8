/** Writes the pages of the TypeScript reference. */
import { format } from 'prettier';
import { pageLink } from '../../../support/page-links.ts';
import { PAGES, type Page } from './contents.ts';
import type { Declaration } from './declarations.ts';
import type { Entry } from './entries.ts';

const NOTICE =
  '<!-- Generated from the doc comments in src by `npm run generate:docs`. Do not edit. -->';

/**
 * Matches the path of a page or schema. Doc comments use paths within the package, because an
 * editor cannot follow a link.
 */
const PACKAGE_PATH = /\b(?:docs|schemas)\/[\w/-]+\.(?:md|json)(?:#[\w-]+)?/g;

const paragraphs = (parts: readonly string[]): string =>
  parts.filter((part) => part !== '').join('\n\n');
const codeBlock = (code: string): string => `\`\`\`ts\n${code}\n\`\`\``;
const inlineCode = (code: string): string =>
  code.includes('`') ? `\`\` ${code} \`\`` : `\`${code}\``;
const withoutRuleNumbers = (text: string): string => text.replaceAll(/\s\[P-\d+\]/g, '');

const prose = (text: string): string =>
  withoutRuleNumbers(text)
    .replaceAll(/(?<!\n)\n(?!\n|- ) */g, ' ')
    .replaceAll(/\((?=docs\/)/g, '(see ')
    .replaceAll(PACKAGE_PATH, pageLink)
    .trim();

const errorList = (errors: readonly string[]): string => {
  if (errors.length <= 1) return errors.map((error) => `**Errors:** ${prose(error)}`).join('');
  return `**Errors:**\n\n${errors.map((error) => `- ${prose(error)}`).join('\n')}`;
};

/** Prettier formats only whole statements, so a signature is formatted as an empty function. */
const formatCode = async (code: string, kind: Declaration['kind']): Promise<string> => {
  const prefix = kind === 'method' ? 'function ' : '';
  const body = kind === 'other' ? '' : ' {}';
  const formatted = await format(prefix + code + body, {
    parser: 'babel-ts',
    singleQuote: true,
    printWidth: 100,
  });
  return formatted.slice(prefix.length).replace(/( \{\})?\n$/, '');
};

class PageWriter {
  private readonly page: Page;
  private readonly entries: readonly Entry[];

  constructor(page: Page, entries: readonly Entry[]) {
    this.page = page;
    this.entries = entries;
  }

  async write(): Promise<string> {
    const index: string[] = [];
    const body: string[] = [];
    for (const { title, introduction = '', names } of this.page.sections) {
      const entries = this.entries.filter(({ name }) => names.includes(name));
      index.push(`- **${title}:** ${entries.map((entry) => this.link(entry)).join(', ')}`);
      body.push(`## ${title}`, introduction);
      for (const entry of entries) body.push(await this.entry(entry));
    }
    const { title, introduction } = this.page;
    return paragraphs([`# ${title}`, NOTICE, prose(introduction), index.join('\n'), ...body]);
  }

  private link({ name, page }: Entry): string {
    return `[\`${name}\`](${page === this.page.file ? '' : page}#${name.toLowerCase().replace('.', '')})`;
  }

  /** Renames each type to its exported name, and removes details that do not matter to callers. */
  private code({ code }: Declaration): string {
    return withoutRuleNumbers(code)
      .replaceAll(
        /\b[A-Z]\w+/g,
        (word) => this.entries.find(({ sourceName }) => sourceName === word)?.name ?? word,
      )
      .replaceAll(/readonly (?=\w+\??:)| \| undefined$/g, '');
  }

  private async entry(entry: Entry): Promise<string> {
    const words = new Set(
      [entry, ...entry.members].flatMap((each) => this.code(each).match(/\b[A-Z]\w+/g) ?? []),
    );
    const types = this.entries.filter(({ name }) => name !== entry.name && words.has(name));
    return paragraphs([
      `### \`${entry.name}\``,
      entry.code === '' ? '' : codeBlock(await formatCode(this.code(entry), entry.kind)),
      prose(entry.text),
      await this.members(entry),
      errorList(entry.errors),
      ...entry.examples.map(codeBlock),
      types.length === 0 ? '' : `Types: ${types.map((type) => this.link(type)).join(', ')}.`,
    ]);
  }

  /** A member that several types share is described under the first of them. */
  private async members(entry: Entry): Promise<string> {
    const firstWith = ({ location }: Declaration): Entry =>
      this.entries.find(({ members }) => members.some((member) => member.location === location))!;
    const lines: string[] = [];
    for (const owner of new Set(entry.members.map(firstWith))) {
      const members = entry.members
        .filter((member) => firstWith(member) === owner)
        .toSorted((a, b) => Number(a.isOptional) - Number(b.isOptional));
      const names = members.map(({ name }) => inlineCode(name)).join(', ');
      if (owner === entry) for (const member of members) lines.push(await this.member(member));
      else lines.push(`- ${names}: as in ${this.link(owner)}.`);
    }
    return lines.join('\n');
  }

  private async member(member: Declaration): Promise<string> {
    const code = this.code(member);
    const name = `**${inlineCode(member.name + (member.isOptional ? '?' : ''))}**`;
    const errors = member.errors.map((error) => `It throws ${error}`);
    const text = member.text === '' ? '' : `: ${[member.text, ...errors].map(prose).join(' ')}`;
    // A type with comments on its nested fields needs a multi-line code block.
    if (code.includes('/**')) {
      const block = codeBlock(await formatCode(`let ${member.name}: ${code}`, 'other'));
      return `- ${name}${text}\n\n${block.replaceAll(/^/gm, '  ')}\n`;
    }
    const line = inlineCode(code.replaceAll(/\s+/g, ' ').replaceAll(/^\| |;(?= \})/g, ''));
    return member.kind === 'method' ? `- **${line}**${text}` : `- ${name} (${line})${text}`;
  }
}

/** Returns the text of each page, by its name in docs/reference. */
export const apiPages = async (entries: readonly Entry[]): Promise<Map<string, string>> => {
  const pages = new Map<string, string>();
  for (const page of PAGES) pages.set(page.file, await new PageWriter(page, entries).write());
  return pages;
};
