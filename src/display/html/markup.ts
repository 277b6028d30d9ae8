/** Builds markup in which all text is escaped. */
import { printable } from '../../base/strings/words.ts';

export type Markup = { readonly html: string };
export type MarkupChild = Markup | string;

const escapeHtml = (text: string): string =>
  text
    .replaceAll(/[^\n\t]+/g, printable)
    .replaceAll(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/**
 * Creates an element. `opening` is the tag name, optionally followed by constant attributes, and is
 * not escaped.
 */
export const tag = (opening: string, ...children: readonly MarkupChild[]): Markup => {
  const inner = children.map((child) =>
    typeof child === 'string' ? escapeHtml(child) : child.html,
  );
  return { html: `<${opening}>${inner.join('')}</${opening.split(' ')[0]}>` };
};

/**
 * Renders the report's section on outdated and lost results from the messages in `texts`. Returns
 * '' if there are none.
 */
export const renderOutdatedSection = (texts: readonly string[]): string =>
  texts.length === 0
    ? ''
    : tag(
        'section id="outdated" aria-labelledby="outdated-title"',
        tag('h2 id="outdated-title"', 'Results that are not up to date'),
        ...texts.flatMap((text) => text.split('\n')).map((text) => tag('p', text)),
      ).html;
