// Lists of addresses as people type and paste them, and mailto: URLs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distinct, formatAddress, isValidEmail, parseAddresses } from '../../src/compose/addresses';
import { parseMailto } from '../../src/compose/mailto';

const read = (list: string) => parseAddresses(list).map(({ name, email }) => (name ? `${name}|${email}` : email));

test('commas, semicolons, lines and spaces separate addresses', () => {
  const expected = ['a@x.org', 'b@x.org', 'c@x.org', 'd@x.org', 'e@x.org'];
  assert.deepEqual(read(' a@x.org, b@x.org;c@x.org\r\nd@x.org e@x.org,,\n'), expected);
});

test('names are read in the forms that mail clients and tables have', () => {
  assert.deepEqual(read('"Doe, Jane" <j@x.org>, Rick Roe <r@x.org>'), ['Doe, Jane|j@x.org', 'Rick Roe|r@x.org']);
  assert.deepEqual(read('Doe, Jane <j@x.org>; Roe, Rick <r@x.org>'), ['Doe, Jane|j@x.org', 'Roe, Rick|r@x.org']);
  assert.deepEqual(read('Jane Doe\tj@x.org\nr@x.org (Rick)'), ['Jane Doe|j@x.org', 'Rick|r@x.org']);
  assert.deepEqual(read("'Jane'<mailto:j@x.org> O'Neil <o@x.org>"), ['Jane|j@x.org', "O'Neil|o@x.org"]);
  assert.deepEqual(read('a@x.org Jane <j@x.org>'), ['a@x.org', 'Jane|j@x.org']);
  assert.deepEqual(read('j@x.org <j@x.org>'), ['j@x.org|j@x.org']);
});

test('what is no address is kept, to be corrected', () => {
  assert.deepEqual(read('bob, Jane <j@x.org>'), ['bob', 'Jane|j@x.org']);
  assert.deepEqual(read('john smith@x.org'), ['john smith@x.org']);
  assert.deepEqual(read('Jane Doe'), ['Jane Doe']);
  assert.deepEqual(read('Jane <>'), ['Jane']);
});

test('a formatted address reads back equal', () => {
  for (const name of [null, 'Jane Doe', 'Doe, Jane', 'J. "Jay" <Doe>', 'a\\b (c)', 'boss@x.org', 'Åsa 李']) {
    assert.deepEqual(parseAddresses(formatAddress({ name, email: 'j@x.org' })), [{ name, email: 'j@x.org' }]);
  }
});

test('only complete addresses are valid', () => {
  for (const email of ["o'neil+tag@x.org", 'åsa@bücher.example', '"a b"@x.org']) assert.ok(isValidEmail(email), email);
  for (const email of [
    '',
    'a',
    'a@x',
    'a@@x.org',
    'a..b@x.org',
    'a b@x.org',
    'a@x.org.',
    'a@-x.org',
    'a\u202e@x.org',
  ]) {
    assert.ok(!isValidEmail(email), email);
  }
});

test('letter case does not make another recipient', () => {
  assert.equal(distinct(parseAddresses('a@x.org, A@X.org, b@x.org'), [{ email: 'B@x.org' }]).length, 1);
});

test('a mailto URL gives recipients, subject, body and In-Reply-To, and nothing else', () => {
  const url =
    'MAILTO:a+b@x.org,c%40x.org?To=d@x.org&cc=e@x.org&bcc=f@x.org&subject=1+1%0D%0ABcc:%20x&body=caf%C3%A9%0D%0A100%' +
    '&In-Reply-To=%3C1@x.org%3E&from=boss@x.org&attach=/etc/passwd#top';
  const addresses = (...emails: string[]) => emails.map((email) => ({ name: null, email }));
  assert.deepEqual(parseMailto(url), {
    to: addresses('a+b@x.org', 'c@x.org', 'd@x.org'),
    cc: addresses('e@x.org'),
    bcc: addresses('f@x.org'),
    subject: '1+1 Bcc: x',
    body: 'café\n100%',
    inReplyTo: ['1@x.org'],
  });
  assert.deepEqual(parseMailto('https://x.org/?to=a@x.org').to, []);
});
