// For `jmap_clients.py`: node with_jam.mjs HOST ADDRESS PASSWORD

import assert from "node:assert/strict";
import { once } from "node:events";
import { EventSource } from "eventsource";
import JamClient from "jmap-jam";

const [host, address, password] = process.argv.slice(2);
const jam = new JamClient({ sessionUrl: `https://${host}/.well-known/jmap`, bearerToken: btoa(`${address}:${password}`) });

// The library expects a browser's EventSource, which cannot send a token.
globalThis.EventSource = class extends EventSource {
  constructor(url) {
    super(url, { fetch: (input, init) => fetch(input, { ...init, headers: { ...init.headers, Authorization: jam.authHeader } }) });
  }
};

const accountId = await jam.getPrimaryAccount();
const [{ mailboxes, identities }] = await jam.requestMany((t) => ({
  mailboxes: t.Mailbox.get({ accountId }),
  identities: t.Identity.get({ accountId }),
}));
const mailbox = (role) => mailboxes.list.find((mailbox) => mailbox.role === role).id;

const events = await jam.connectEventSource({ types: ["EmailDelivery"], ping: 30 });
await once(events, "open");
const pushed = once(events, "state");

const draft = {
  mailboxIds: { [mailbox("sent")]: true },
  from: [{ email: address }],
  to: [{ email: address }],
  subject: "Grüße",
  bodyValues: { html: { value: "<p>A <b>telescope</b> has arrived.</p>" } },
  htmlBody: [{ partId: "html", type: "text/html" }],
};
const [{ sent }] = await jam.requestMany((t) => ({
  created: t.Email.set({ accountId, create: { draft } }),
  sent: t.EmailSubmission.set({ accountId, create: { send: { emailId: "#draft", identityId: identities.list[0].id } } }),
}));
assert.equal(sent.created.send.undoStatus, "final");

const [event] = await pushed;
assert.deepEqual(Object.keys(JSON.parse(event.data).changed[accountId]), ["EmailDelivery"]);
events.close();

const filter = { inMailbox: mailbox("inbox"), body: "telescope" };
const [{ emails, snippets }] = await jam.requestMany((t) => {
  const found = t.Email.query({ accountId, filter });
  const emails = t.Email.get({ accountId, ids: found.$ref("/ids"), fetchHTMLBodyValues: true });
  return { found, emails, snippets: t.SearchSnippet.get({ accountId, filter, emailIds: found.$ref("/ids") }) };
});
assert.deepEqual(emails.list.map((email) => [email.subject, email.preview]), [["Grüße", "A telescope has arrived."]]);
assert.equal(snippets.list[0].preview, "A <mark>telescope</mark> has arrived.");
const source = await jam.downloadBlob({ accountId, blobId: emails.list[0].blobId, mimeType: "message/rfc822", fileName: "mail.eml" });
assert.match(await source.text(), /^Received:/m);
