// The warning about a forgotten attachment: its words, and which lines are the user's own.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mentionsAttachment } from '../../src/compose/attachment-words';
import { ownBlocks, type Surroundings } from '../../src/compose/own-lines';

test('an attachment is announced in each language', () => {
  const sentences = [
    'The report is ATTACHED.',
    'Anbei die Zahlen',
    'Ich habe die Datei angehängt.',
    'Voir la pièce jointe',
    'Veuillez trouver ci-joint le devis',
    'Te adjunto el informe',
    'Vedi l’allegato',
    'Segue em anexo',
    'Zie de bijlage',
    'W załączniku przesyłam umowę',
    'w zalaczeniu',
    '資料を添付します',
    'PDFをattachedしました',
    '请查收附件',
    'تجدون الملف بالمرفقات',
    'أرفقت لكم التقرير',
  ];
  for (const sentence of sentences) assert.ok(mentionsAttachment(sentence), sentence);
});

test('parts of words and of addresses announce nothing', () => {
  const sentences = [
    'The cultural attaché is unattached',
    'Die Klimaanlage und der Zusammenhang, mit Anhänger',
    'a joint venture and the annexation',
    'https://example.org/attachments/7 and attached@example.org',
    'رحلة مع الرفقاء',
    '',
  ];
  for (const sentence of sentences) assert.ok(!mentionsAttachment(sentence), sentence);
});

function own(body: string, surroundings: Partial<Surroundings> = {}): string {
  const lines = body.split('\n');
  const isOwn = ownBlocks(lines, { hasOriginal: true, signatures: ['Ann\nAttachments are scanned.'], ...surroundings });
  return lines.filter((line, index) => isOwn[index] && line).join('|');
}

test('the signature and the quotation are not the own text, but what is written between and below them is', () => {
  const body =
    'Yes.\n\n-- \nAnn\nAttachments are scanned.\n\nP.S. More\nOn Monday, Bo wrote:\n> See attached\nNo.\n> Or?';
  assert.equal(own(body, { quoteIntro: 'On Monday, Bo wrote:' }), 'Yes.|P.S. More|No.');
  assert.equal(own(body), 'Yes.|P.S. More|No.');
});

test('a signature that was edited lasts to the quotation', () => {
  assert.equal(own('Yes.\n-- \nAnnie\nAttachments are scanned.\n> Old\nNo.'), 'Yes.|No.');
});

test('what follows a line of two dashes is the own text of a sender without a signature', () => {
  assert.equal(own('Prices\n-- \nAnn\nSales', { signatures: [] }), 'Prices|-- |Ann|Sales');
  // A signature that is only a picture has no text.
  assert.equal(own('Prices\n-- \n', { signatures: ['', ''] }), 'Prices');
});

test('nothing of a forwarded message is the own text, in whatever language it was introduced', () => {
  assert.equal(own('FYI\n----- Forwarded message -----\nFrom: Bo\n\nSee attached'), 'FYI');
  assert.equal(own('FYI\n----- Weitergeleitete Nachricht -----\nSee attached'), 'FYI');
  assert.equal(own('One\n----------\nTwo'), 'One|----------|Two');
});

test("a quotation in a new message is the user's own", () => {
  assert.equal(own('It says:\n> Hello', { hasOriginal: false }), 'It says:|> Hello');
});
