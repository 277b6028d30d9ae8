/**
 * Tags select tests within a file. Node's runner can only filter by title, so a tag is written at
 * the end of the title of a test or suite:
 *
 * - `@gate`: CI runs this test, although it does not run the whole file (test/gate.ts).
 * - `@mutants`: this test catches a mutant (test/mutants/catalogue.ts). CI runs it too.
 *   If the tests are slow, a suffix such as `@mutants-two` lets a mutant select only one of them.
 */
export type Tag = '@gate' | `@mutants${string}`;

/** The title suffix that tags only some of the tests that a loop generates. */
export const tagIf = (isTagged: boolean, tag: Tag): string => (isTagged ? ` ${tag}` : '');

export const withoutTags = (title: string): string => title.replaceAll(/ @(gate|mutants\S*)/g, '');
