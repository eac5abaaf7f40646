// Writes the rules as a Sieve script (RFC 5228), and reads them back from its comments. No I/O.
//
// A script counts as edited if it differs from what its rules give. So the text for existing rules must never change.
//
// The script does not require `variables` or `encoded-character`, which leaves `${` without a meaning. JSON has no line
// breaks, so nothing ends a `#` comment early.
import { isRule, type Condition, type Rule, type RuleSet } from './rule';

export const SCRIPT_NAME = 'webmail';

const HEADING =
  '# The filter rules of webmail, format 1. After a change to this text, its rule editor leaves it alone.';
const RULE_PREFIX = '# webmail rule: ';
const INCLUDE_PREFIX = '# webmail include: ';
/** Only mail that is bound for Junk has this score. */
const NOT_JUNK = 'not spamtest "10"';
const HEADERS = { from: '"From"', to: '["To", "Cc"]', subject: '"Subject"', list: '"List-Id"' };

/** Notes that the script needs an extension, and returns `code`. */
type Require = (extension: string, code: string) => string;

function quoted(value: string): string {
  // A lone surrogate would not survive the upload.
  const printable = value.replace(/\p{Control}/gu, ' ').replace(/\p{Surrogate}/gu, '\ufffd');
  return `"${printable.replace(/["\\]/g, '\\$&')}"`;
}

export function writeScript({ includes, rules }: RuleSet): string {
  const extensions = new Set<string>();
  const require: Require = (extension, code) => {
    extensions.add(extension);
    return code;
  };
  const blocks = [
    ...includes.map((name) => [
      INCLUDE_PREFIX + JSON.stringify(name),
      require('include', `include :personal :once :optional ${quoted(name)};`),
    ]),
    ...rules.map((rule) => [RULE_PREFIX + JSON.stringify(rule), ...(rule.isOn ? ruleLines(rule, require) : [])]),
  ];
  const requirement = extensions.size > 0 ? [`require [${[...extensions].sort().map(quoted).join(', ')}];`] : [];
  return [[HEADING, ...requirement], ...blocks].map((lines) => `${lines.join('\r\n')}\r\n`).join('\r\n');
}

function ruleLines(rule: Rule, require: Require): string[] {
  const tests = rule.conditions.map((condition) => testOf(condition, require));
  const all = [
    ...(rule.includesJunk ? [] : [require('spamtest', NOT_JUNK)]),
    ...(rule.match === 'any' && tests.length > 1 ? [`anyof(${tests.join(', ')})`] : tests),
  ];
  const test = all.length > 1 ? `allof(${all.join(',\r\n         ')})` : (all[0] ?? 'true');
  return [`if ${test} {`, ...actionsOf(rule, require).map((action) => `    ${action};`), '}'];
}

function testOf({ field, header = '', operator, value }: Condition, require: Require): string {
  if (field === 'size') return `size :${operator} ${Number(value) * 1000}`;
  const [not, key] = [operator === 'lacks' ? 'not ' : '', quoted(value)];
  if (field === 'body') return require('body', `${not}body :text :contains ${key}`);
  const names = field === 'header' ? quoted(header) : HEADERS[field];
  if (operator !== 'is') return `${not}header :contains ${names} ${key}`;
  // These headers have a name beside the address or the id that the user means.
  if (field === 'from' || field === 'to') return `address :is ${names} ${key}`;
  if (field === 'list') return `anyof(header :is ${names} ${key}, header :contains ${names} ${quoted(`<${value}>`)})`;
  return `header :is ${names} ${key}`;
}

function actionsOf({ moveTo, marksRead, flags, label, forwardTo, stops }: Rule, require: Require): string[] {
  const keywords = [marksRead && '\\Seen', flags && '\\Flagged', label].flatMap((keyword) => keyword || []);
  const actions = keywords.map((keyword) => require('imap4flags', `addflag ${quoted(keyword)}`));
  if (forwardTo) actions.push(require('copy', `redirect :copy ${quoted(forwardTo)}`));
  if (moveTo === 'trash') {
    const tags = `${require('special-use', ':specialuse "\\\\Trash"')} ${require('mailbox', ':create')}`;
    actions.push(require('fileinto', `fileinto ${tags} "Trash"`));
  } else if (moveTo) actions.push(require('fileinto', `fileinto ${quoted(moveTo.path)}`));
  // After a move, a later rule would make a second copy, and its flags would miss the first one.
  if (moveTo ?? stops) actions.push('stop');
  return actions;
}

/** `undefined` if the script has no rules that can be read. */
export function readScript(source: string): { ruleSet: RuleSet; isEdited: boolean } | undefined {
  const lines = source.split(/\r?\n/);
  const valuesAfter = (prefix: string) =>
    lines.filter((line) => line.startsWith(prefix)).map((line) => parseJson(line.slice(prefix.length)));
  const [includes, rules] = [valuesAfter(INCLUDE_PREFIX), valuesAfter(RULE_PREFIX)];
  if (!lines.includes(HEADING) || !includes.every((name) => typeof name === 'string') || !rules.every(isRule))
    return undefined;
  const ruleSet = { includes, rules };
  return { ruleSet, isEdited: writeScript(ruleSet).trimEnd() !== lines.join('\r\n').trimEnd() };
}

function parseJson(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** Whether another script includes that of the rules. They must then not include it in turn. */
export function includesRules(source: string): boolean {
  // Strings and comments are tokens too, so that the word `include` within them does not count.
  const tokens = source.match(/"(?:[^"\\]|\\.)*"|#[^\n]*|\/\*.*?\*\/|[\w:]+|;/gs) ?? [];
  const code = tokens.filter((token) => !/^[#/]/.test(token)).map((token) => token.replace(/\s/g, '_'));
  return new RegExp(`(^| )include( :(personal|once|optional))* "${SCRIPT_NAME}" ;`, 'i').test(code.join(' '));
}
