/** Reads the exports of a module: their signatures, and the doc comments that an editor shows. */
import assert from 'node:assert/strict';
import type { Node } from 'typescript/ast';
import * as ast from 'typescript/ast/is';
import {
  ModifierFlags,
  SymbolFlags,
  type Checker,
  type Project,
  type Symbol,
} from 'typescript/sync';

/** An export, or a member of an exported class or object type. */
export interface Declaration {
  readonly name: string;
  /** The name in the source, which differs from `name` if the export renames it. */
  readonly sourceName: string;
  /** Identifies the declaration, so an inherited member has the same location in every type. */
  readonly location: string;
  readonly kind: 'function' | 'method' | 'other';
  /** The signature of a function, the definition of a type, or the type of a property. May be ''. */
  readonly code: string;
  readonly isOptional: boolean;
  readonly text: string;
  readonly errors: readonly string[];
  readonly examples: readonly string[];
  readonly members: readonly Declaration[];
}

const nodeOf = (symbol: Symbol): Node =>
  symbol.declarations[0]?.resolve() ?? assert.fail(`${symbol.name} has no declaration`);

const listOf = (nodes: readonly Node[]): string =>
  Array.from(nodes, (node) => node.getText()).join(', ');

const typeParametersOf = (nodes?: readonly Node[]): string => (nodes ? `<${listOf(nodes)}>` : '');

/** Returns what follows the name in a function's signature, or null if `node` is not a function. */
const signatureOf = (node: Node): string | null => {
  if (ast.isVariableDeclaration(node))
    return node.initializer ? signatureOf(node.initializer) : null;
  const isFunction =
    ast.isArrowFunction(node) ||
    ast.isFunctionDeclaration(node) ||
    ast.isMethodDeclaration(node) ||
    ast.isMethodSignatureDeclaration(node) ||
    ast.isConstructorDeclaration(node);
  if (!isFunction) return null;
  const parameters = Array.from(node.parameters, ({ name, type, initializer, questionToken }) => {
    const shownName = ast.isIdentifier(name) ? name.text : 'options';
    if (type === undefined) return `${shownName} = ${initializer?.getText()}`;
    if (initializer && initializer.getText() !== '{}')
      return `${shownName}: ${type.getText()} = ${initializer.getText()}`;
    return `${shownName}${initializer || questionToken ? '?' : ''}: ${type.getText()}`;
  });
  const result = node.type ? `: ${node.type.getText()}` : '';
  return `${typeParametersOf(node.typeParameters)}(${parameters.join(', ')})${result}`;
};

const propertyTypeOf = (symbol: Symbol, checker: Checker): string => {
  const node = nodeOf(symbol);
  const isProperty = ast.isPropertySignatureDeclaration(node) || ast.isPropertyDeclaration(node);
  if (isProperty && node.type) return node.type.getText();
  return checker.typeToString(checker.getTypeOfSymbol(symbol)!).replaceAll('"', "'");
};

const tagsOf = (symbol: Symbol, checker: Checker, tag: string): string[] =>
  symbol.getJsDocTags(checker).flatMap(({ name, text = '' }) => (name === tag ? text : []));

const describe = (symbol: Symbol, checker: Checker): Declaration => ({
  name: symbol.name,
  sourceName: symbol.name,
  location: `${symbol.declarations[0]?.path}:${symbol.declarations[0]?.index}`,
  kind: 'other',
  code: '',
  isOptional: (symbol.flags & SymbolFlags.Optional) !== 0,
  text: symbol.getDocumentationComment(checker),
  errors: tagsOf(symbol, checker, 'throws'),
  examples: tagsOf(symbol, checker, 'example').map((text) =>
    text.replaceAll(/^```.*$/gm, '').trim(),
  ),
  members: [],
});

/**
 * Whether a symbol appears in the reference. The tag `hidden` marks an option that only the CLI
 * needs but that, unlike an `internal` one, stays backward compatible. Members from the standard
 * library, such as `Error.stack`, are also omitted.
 */
const isPublic = (symbol: Symbol, checker: Checker): boolean => {
  if (/\/lib\.[\w.]+\.d\.ts$/.test(symbol.declarations[0]?.path ?? '')) return false;
  const node = nodeOf(symbol);
  const modifiers = 'modifierFlags' in node ? Number(node.modifierFlags) : 0;
  return (
    (modifiers & ModifierFlags.Private) === 0 &&
    !symbol.getJsDocTags(checker).some(({ name }) => name === 'internal' || name === 'hidden')
  );
};

const describeMember = (symbol: Symbol, checker: Checker): Declaration => {
  const member = describe(symbol, checker);
  const signature = signatureOf(nodeOf(symbol));
  if (signature === null) return { ...member, code: propertyTypeOf(symbol, checker) };
  const name = symbol.name.replace(/^__@(\w+)@\d+$/, '[Symbol.$1]').replace(/^__/, '');
  return { ...member, name, kind: 'method', code: `${name}${signature}` };
};

/**
 * Sorts members by source position, starting with the file that declares the most. The compiler's
 * own order of inherited members is unstable, because it depends on the order of all imports.
 */
const inSourceOrder = (members: readonly Symbol[]): Symbol[] => {
  const fileOf = ({ declarations }: Symbol): string => declarations[0]?.path ?? '';
  const indexOf = ({ declarations }: Symbol): number => declarations[0]?.index ?? 0;
  return [...new Set(members.map(fileOf))]
    .toSorted()
    .map((file) => members.filter((member) => fileOf(member) === file))
    .toSorted((a, b) => b.length - a.length)
    .flatMap((ofFile) => ofFile.toSorted((a, b) => indexOf(a) - indexOf(b)));
};

const describeExport = (name: string, symbol: Symbol, checker: Checker): Declaration => {
  const exported = { ...describe(symbol, checker), name };
  const node = nodeOf(symbol);
  const signature = signatureOf(node);
  if (signature !== null)
    return { ...exported, kind: 'function', code: `function ${name}${signature}` };
  if (ast.isVariableDeclaration(node)) return exported;
  const type = checker.getDeclaredTypeOfSymbol(symbol);
  const properties = type.isUnionType() ? [] : checker.getPropertiesOfType(type);
  if (ast.isTypeAliasDeclaration(node) && properties.length === 0) {
    // Spell out a union of literals, because its source may be an uninformative `keyof typeof …`.
    const parts = type.isUnionType() ? type.getTypes() : [type];
    const definition = parts.every((part) => part.isStringLiteralType())
      ? parts.map((part) => checker.typeToString(part)).join(' | ')
      : node.type.getFullText();
    return {
      ...exported,
      code: `type ${name}${typeParametersOf(node.typeParameters)} = ${definition}`,
    };
  }
  const constructors = [...symbol.getMembers().values()].filter(
    ({ flags }) => (flags & SymbolFlags.Constructor) !== 0,
  );
  const members = [...constructors, ...inSourceOrder(properties)].filter((member) =>
    isPublic(member, checker),
  );
  const isClass = ast.isClassDeclaration(node);
  const generic =
    isClass || ast.isInterfaceDeclaration(node) ? typeParametersOf(node.typeParameters) : '';
  return {
    ...exported,
    code: generic === '' ? '' : `${isClass ? 'class' : 'interface'} ${name}${generic} {}`,
    members: members.map((member) => describeMember(member, checker)),
  };
};

export const exportsOf = ({ program, checker }: Project, file: string): Declaration[] => {
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  assert.ok(module !== undefined, file);
  return checker.getExportsOfModule(module).flatMap((alias) => {
    const symbol = checker.getAliasedSymbol(alias);
    return isPublic(symbol, checker) ? describeExport(alias.name, symbol, checker) : [];
  });
};
