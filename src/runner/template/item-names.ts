/** `--name`: names items after their columns. */
import { refuseUsage } from '../../base/errors/errors.ts';
import type { Parameters } from '../../base/records/items/item.ts';
import { valuesOf } from '../../base/records/items/values.ts';
import { escapeRawBytes } from '../../base/strings/bytes.ts';
import { truncateToJsonBytes } from '../../base/strings/error-text.ts';
import { replacementOf } from './expansion.ts';
import { forBaseName } from './base-names.ts';
import { parseCommand, type Argument } from './template.ts';

export const NAME_CHARACTERS_MAX = 4000;
const BYTES_SHOWN = 80;

const shown = (text: string): string => truncateToJsonBytes(text, BYTES_SHOWN, 'beginning');

export class ItemNames {
  private readonly template: string;
  private readonly parts: Argument;
  /** Maps each assigned name to its row, to detect duplicates. */
  private readonly rows = new Map<string, string>();

  constructor(template: string) {
    this.template = template;
    this.parts = parseCommand({ command: [template] }).flat();
  }

  /**
   * Expands the template for an item and reserves the name. `{}` expands to `defaultName`: the
   * item's values or its previous name. `row` identifies the item uniquely, and appears in error
   * messages. Throws E_USAGE.
   */
  take(defaultName: string, parameters: Parameters, row: string): string {
    const columns = valuesOf(parameters);
    const texts = this.parts.map((part) =>
      typeof part === 'string' ? part : this.replace(part.word, defaultName, columns),
    );
    const name = escapeRawBytes(texts.join(''));
    if (name.trim() === '') this.refuse(`the item "${shown(row)}" would have an empty name`);
    if (name.length > NAME_CHARACTERS_MAX)
      this.refuse(
        `the item "${shown(row)}" would have a name longer than ${NAME_CHARACTERS_MAX} characters`,
      );
    const first = this.rows.get(name) ?? row;
    if (first !== row)
      this.refuse(
        `the items "${shown(first)}" and "${shown(row)}" would both be named "${shown(name)}"; ` +
          'add a column that distinguishes them',
      );
    this.rows.set(name, row);
    return name;
  }

  private replace(word: string, defaultName: string, parameters: Parameters): string {
    const column = parameters.find(({ name }) => name === word);
    if (column !== undefined) return column.value;
    const given = { path: defaultName, id: '', out: null, from: [], parameters };
    const values = forBaseName(word, given);
    const [text] = word === 'id' || word === 'out' ? [] : (replacementOf(word, values) ?? []);
    const columns = parameters.map(({ name }) => name).join(', ');
    const hint =
      columns === ''
        ? 'these inputs have no columns, so use {} or take the inputs from --table'
        : `available columns: ${columns}`;
    return text ?? this.refuse(`unknown column "${word}"; ${hint}`);
  }

  private refuse(why: string): never {
    return refuseUsage(`--name ${shown(this.template)}: ${why}`);
  }
}
