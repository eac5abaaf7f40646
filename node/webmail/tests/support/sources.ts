// Reads webmail's own source, for the tests that check its conventions.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

export function sourceFiles(pattern: RegExp, directory = 'src'): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? sourceFiles(pattern, path) : pattern.test(path) ? [path] : [];
  });
}

/** All nodes of the syntax tree, each before its children. The name says whether the source has JSX. */
export function nodesOf(source: string, name = 'source.ts'): ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node) => {
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(ts.createSourceFile(name, source, ts.ScriptTarget.Latest, true));
  return nodes;
}

/** The text of a string or a template, with `{}` for each value. */
export function literalText(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join('{}');
}
