// The header of a reply, and the times for sending later.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddresses } from '../../src/compose/addresses';
import * as fields from '../../src/compose/reply-fields';
import { presetTimes } from '../../src/compose/send-times';

const own = [{ email: 'me@x.org' }, { email: 'info@x.org' }];

function header(lists: Partial<Record<'from' | 'replyTo' | 'to' | 'cc', string>>): fields.Header {
  const parse = (list?: string) => (list ? parseAddresses(list) : null);
  const [from, replyTo, to, cc] = [parse(lists.from), parse(lists.replyTo), parse(lists.to), parse(lists.cc)];
  return { from, replyTo, to, cc, bcc: null, subject: null, messageId: null, inReplyTo: null, references: null };
}

function recipients(lists: Parameters<typeof header>[0], toAll: boolean): string[] {
  const { to, cc } = fields.replyRecipients(header(lists), own, toAll);
  return [to, cc].map((list) => list.map(({ email }) => email).join(' '));
}

test('a reply goes to Reply-To, and a reply to all also to the others but oneself', () => {
  const lists = {
    from: 'a@y.org',
    replyTo: 'list@y.org',
    to: 'ME@x.org, list@y.org, b@y.org',
    cc: 'info@x.org, c@y.org',
  };
  assert.deepEqual(recipients(lists, false), ['list@y.org', '']);
  assert.deepEqual(recipients(lists, true), ['list@y.org', 'b@y.org c@y.org']);
});

test("a reply to one's own message goes to its recipients", () => {
  const lists = { from: 'me@x.org', replyTo: 'home@y.org', to: 'a@y.org, b@y.org', cc: 'c@y.org' };
  assert.deepEqual(recipients(lists, false), ['a@y.org b@y.org', '']);
  assert.deepEqual(recipients(lists, true), ['a@y.org b@y.org', 'c@y.org']);
  assert.deepEqual(recipients({ from: 'me@x.org', to: 'me@x.org' }, true), ['me@x.org', '']);
});

test("an address of one's own with a tag is one's own", () => {
  const lists = { from: 'a+x@y.org', to: 'Me+shop@x.org, b+me@x.org', cc: 'info+a+b@x.org, me+shop@y.org' };
  assert.deepEqual(recipients(lists, true), ['a+x@y.org', 'b+me@x.org me+shop@y.org']);
  assert.deepEqual(recipients({ from: 'me+shop@x.org', to: 'a@y.org' }, false), ['a@y.org', '']);
  const tagged = [...own, { email: 'info+shop@x.org' }];
  assert.equal(fields.replyIdentity(header({ from: 'a@y.org', to: 'info+shop@x.org' }), tagged), tagged[2]);
  assert.equal(fields.replyIdentity(header({ from: 'a@y.org', to: 'info+news@x.org' }), tagged), tagged[1]);
});

test('a reply to a web form that sends as the user goes to the visitor', () => {
  assert.deepEqual(recipients({ from: 'info@x.org', replyTo: 'v@y.org', to: 'me@x.org' }, false), ['v@y.org', '']);
});

test('a reply is from the address that the message was sent to', () => {
  assert.equal(fields.replyIdentity(header({ from: 'a@y.org', to: 'Info@x.org', cc: 'me@x.org' }), own), own[1]);
  assert.equal(fields.replyIdentity(header({ from: 'a@y.org', to: 'list@y.org' }), own), undefined);
});

test('prefixes of subjects do not pile up', () => {
  assert.equal(fields.replySubject('RE: AW:Re[2]: Fwd: Plan'), 'Re: Fwd: Plan');
  assert.equal(fields.forwardSubject('FW: Re: Plan'), 'Fwd: Re: Plan');
  // Roundcube's reports 4981 and 7929: Outlook has them in its own language.
  assert.equal(fields.replySubject('Odp: Antw: 回复：رد: Result: Plan'), 'Re: Result: Plan');
  assert.equal(fields.forwardSubject('WG: TR : Plan'), 'Fwd: Plan');
});

test('References keeps the first id and the latest, and none that the server would refuse', () => {
  const references = Array.from({ length: 50 }, (_, index) => `${index}@y`);
  const after = fields.referencesAfter({ ...header({}), references: [...references, 'a b'], messageId: ['last@y'] });
  assert.deepEqual([after.length, after[0], ...after.slice(-2)], [20, '0@y', '49@y', 'last@y']);
  assert.deepEqual(fields.referencesAfter({ ...header({}), inReplyTo: ['1@y'], messageId: ['2@y'] }), ['1@y', '2@y']);
});

test('the offered times are in the future, and none is offered twice', () => {
  const offered = (now: Date) => presetTimes(now).map(([name, time]) => `${name} ${time.getDate()} ${time.getHours()}`);
  assert.deepEqual(offered(new Date(2027, 0, 4, 9)), ['evening 4 18', 'tomorrow 5 8', 'monday 11 8']);
  assert.deepEqual(offered(new Date(2027, 0, 31, 23)), ['tomorrow 1 8']);
});
