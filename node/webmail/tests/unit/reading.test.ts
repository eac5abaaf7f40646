// What the reader concludes from a message: Outlook's history, kinds and names of files, signatures, and read receipts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { likelyType, viewKindOf } from '../../src/message/file-types';
import { foldingOf, historyStart } from '../../src/message/history';
import { PART_SUBJECT, type Part } from '../../src/message/message';
import { fileName } from '../../src/message/part-url';
import { plainBlocks } from '../../src/message/plain-blocks';
import { protectionOf } from '../../src/message/protection';
import { readReport, receiptRequestOf } from '../../src/message/receipts';
import { distinctNames } from '../../src/message/zip-names';
import { charsetOf } from '../../src/text/charset';
import { CHUNK_CHARACTERS_MAX, chunksOf } from '../../src/viewer/text-chunks';

const part = (type: string, name: string | null = null, more: Partial<Part> = {}) =>
  ({ type, name, size: 1_000, ...more }) as Part;

test('Outlook’s history is found in the common languages, with its separator', () => {
  for (const header of [
    '-----Original Message-----|From: Ann|Sent: Monday|To: Bob|Subject: x',
    '-----Ursprüngliche Nachricht-----|Von: Ann|Gesendet: Montag|An: Bob|Betreff: x',
    '________________________________|De\u00a0: Ann|Envoyé\u00a0: lundi|À\u00a0: Bob|Objet\u00a0: x',
    '-----Mensaje original-----|De: Ann|Enviado el: lunes|Para: Bob|Asunto: x',
    '-----Messaggio originale-----|Da: Ann|Inviato: lunedì|A: Bob|Oggetto: x',
    'De: Ann|Enviada em: segunda|Para: Bob|Assunto: x',
    '-----Oorspronkelijk bericht-----|Van: Ann|Verzonden: maandag|Aan: Bob|Onderwerp: x',
    'Od: Ann|Wysłano: poniedziałek|Do: Bob|Temat: x',
    '差出人: Ann|送信日時: 2026年|宛先: Bob|件名: x',
    '-----邮件原件-----|发件人：Ann|发送时间：2026年|收件人：Bob|主题：x',
    '\u200fمن: Ann|تم الإرسال: الاثنين|إلى: Bob|الموضوع: x',
    '*From:* Ann|*Sent:* Monday|*To:* Bob;|Cy|*Subject:* x',
  ]) {
    assert.equal(historyStart(`Yes.|Bob||${header}||Old text`.split('|')), 2, header);
  }
});

test('a forward, a message without text of its own, and a timetable are not history', () => {
  const header = 'From: Ann|Date: Monday|Subject: x|To: Bob';
  for (const text of [
    `Look|---------- Forwarded message ---------|${header}`,
    `|${header}`,
    'Go|From: Bonn|To: Rome|Date: 1 May',
  ])
    assert.equal(historyStart(text.split('|')), undefined, text);
  const folds = (subject: string) => Object.values(foldingOf(subject)).filter(Boolean).length;
  assert.deepEqual(['FW: a', 'WG: RE: a', '[EXT] TR : a', '转发：a', 'I: a'].map(folds), [0, 0, 0, 0, 0]);
  assert.deepEqual(['Report', 'RE: a', '[EXT] AW: WG: a', '答复: a', 'Odp: a'].map(folds), [1, 2, 2, 2, 2]);
});

test('plain history becomes a folded quote', () => {
  const text = 'Yes.\n\nFrom: Ann\nSent: Monday\nTo: Bob\nSubject: x\n\nOld\n> older';
  const kinds = (quotesHistory: boolean) =>
    plainBlocks(text, null, quotesHistory).map((block) =>
      block.kind === 'quote' && block.isTrailing ? 'folded' : block.kind,
    );
  assert.deepEqual(
    [kinds(true), kinds(false)],
    [
      ['text', 'folded'],
      ['text', 'quote'],
    ],
  );
});

test('the name decides about a file whose type says nothing', () => {
  const unknown = (name: string) => part('application/octet-stream', name);
  assert.deepEqual(
    ['a.PDF', 'a.PNG', 'a.svg', 'a.html', 'a.patch', 'a.eml', 'a.docx', 'a.ics'].map(unknown).map(viewKindOf),
    ['pdf', 'image', 'drawing', 'text', 'text', undefined, undefined, undefined],
  );
  assert.deepEqual([unknown('a.PNG'), part('image/png', 'a.pdf')].map(likelyType), ['image/png', 'image/png']);
  assert.equal(viewKindOf(part('text/calendar')), undefined);
});

test('an attached message is named after its subject', () => {
  const named = (subject?: string) => fileName(part('message/rfc822', null, { [PART_SUBJECT]: subject }));
  assert.deepEqual([named('Q1/Q2\u202e plan'), named()], ['Q1 Q2 plan.eml', 'Attached message.eml']);
});

test('the names in an archive are safe and distinct', () => {
  assert.deepEqual(
    distinctNames([
      'a.txt',
      'A.TXT',
      'a (2).txt',
      'a.txt',
      '../x',
      '..',
      'C:\\y?.tar.gz',
      'nul.txt',
      'e\u0301',
      'é',
      '',
    ]),
    ['a.txt', 'A (2).TXT', 'a (2) (2).txt', 'a (3).txt', '_._x', '__', 'C__y_.tar.gz', '_nul.txt', 'é', 'é (2)', '_'],
  );
  const long = distinctNames(['1', '2'].map((end) => `${'日'.repeat(200)}${end}.pdf`));
  assert.ok(long[0] !== long[1] && long.every((name) => Buffer.byteLength(name) < 255 && name.endsWith('.pdf')));
});

test('a text file is read by its mark, its declaration or its bytes, and is cut without loss', () => {
  const [utf8, latin1] = [Buffer.from('Größe'), Buffer.from('Größe', 'latin1')];
  assert.equal(charsetOf(Buffer.from('\ufeffa', 'utf16le'), 'utf-8'), 'utf-16le');
  assert.equal(charsetOf(latin1, 'KOI8-R'), 'koi8-r');
  assert.equal(charsetOf(utf8.subarray(0, 3), 'us-ascii'), 'utf-8');
  assert.equal(charsetOf(latin1, 'x-unknown'), 'windows-1252');
  const text = `${'line\n'.repeat(9_000)}a${'😀'.repeat(30_000)}`;
  const chunks = chunksOf(text);
  assert.equal(chunks.join(''), text);
  assert.ok(chunks.every((chunk) => chunk.length <= CHUNK_CHARACTERS_MAX && !/\p{Surrogate}/u.test(chunk)));
});

test('signed and encrypted mail is recognised, and a signed attachment is not taken for it', () => {
  const of = (attachments: Part[], text = '', type = 'multipart/mixed') =>
    protectionOf(
      { attachments, 'header:Content-Type': type },
      { sections: text ? [{ kind: 'text', part: part('text/plain'), text }] : [] },
    );
  const smime = (kind: string, name = 'smime.p7m') =>
    part('application/x-pkcs7-mime', name, { 'header:Content-Type': `application/x-pkcs7-mime; ${kind}` });
  assert.equal(of([smime('smime-type=enveloped-data')]), 'smimeEncrypted');
  assert.equal(of([smime('smime-type="signed-data"')]), 'smimeOpaque');
  assert.equal(of([smime('')]), 'smimeUnknown');
  assert.equal(of([part('application/pkcs7-signature', 'smime.p7s')], 'Hi'), 'smimeSigned');
  assert.equal(of([part('application/pgp-signature', 'Signatur')], 'Hi', ' multipart/signed'), 'pgpSigned');
  assert.equal(of([part('application/pgp-encrypted', null, { size: 12 })]), 'pgpEncrypted');
  assert.equal(of([], 'Hi\n-----BEGIN PGP MESSAGE-----\n'), 'pgpEncrypted');
  assert.equal(of([], '-----BEGIN PGP SIGNED MESSAGE-----\n'), 'pgpSigned');
  const files = [
    smime('', 'bill.pdf.p7m'),
    part('application/pgp-signature', 'a.tar.sig'),
    part('application/pgp-encrypted'),
  ];
  assert.equal(of(files, '> -----BEGIN PGP SIGNED MESSAGE-----'), undefined);
});

test('a request for a receipt says if it goes to somebody other than the envelope sender', () => {
  const request = (to: string[], more = {}) =>
    receiptRequestOf({
      from: [{ name: null, email: 'ann@a.org' }],
      attachments: [],
      'header:Disposition-Notification-To:asAddresses': to.map((email) => ({ name: null, email })),
      'header:Disposition-Notification-Options': null,
      'header:Return-Path:all': [' <Ann@a.org>', ' <eve@b.org>'],
      ...more,
    });
  assert.deepEqual(request(['ann@A.org']), { addresses: ['ann@a.org'], goesElsewhere: false });
  assert.equal(request(['ann@a.org', 'eve@b.org'])?.goesElsewhere, true);
  assert.equal(request(['ann@a.org'], { 'header:Return-Path:all': [' <>'] })?.goesElsewhere, true);
  assert.equal(request([]), undefined);
  assert.equal(request(Array.from({ length: 9 }, (_, index) => `${index}@b.org`)), undefined);
  assert.equal(request(['ann@a.org'], { 'header:Disposition-Notification-Options': 'x=required,y' }), undefined);
  assert.equal(request(['ann@a.org'], { attachments: [part('message/disposition-notification')] }), undefined);
});

test('the report of a receipt gives its recipient and what happened', () => {
  const report =
    'Final-recipient: RFC822; bob@b.org\r\nDisposition: automatic-action/MDN-sent-automatically;\r\n Deleted/x\r\n';
  assert.deepEqual(readReport(report), { address: 'bob@b.org', outcome: 'deleted' });
  assert.equal(readReport('Disposition: x'), undefined);
});
