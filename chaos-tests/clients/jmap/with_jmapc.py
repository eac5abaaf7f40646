"""For `jmap_clients.py`: with_jmapc.py HOST ADDRESS PASSWORD"""

import pathlib
import sys
import tempfile

from jmapc import (
    Client,
    Comparator,
    Email,
    EmailAddress,
    EmailBodyPart,
    EmailBodyValue,
    EmailQueryFilterCondition,
    EmailSubmission,
    EventSourceConfig,
    Ref,
    methods,
)

ATTACHMENT = bytes(range(256)) * 100


def send(client: Client, address: str, roles: dict[str, str], work: pathlib.Path) -> None:
    (work / "data.bin").write_bytes(ATTACHMENT)
    blob = client.upload_blob(work / "data.bin")
    draft = Email(
        mail_from=[EmailAddress(name="Änne", email=address)],
        to=[EmailAddress(email=address)],
        subject="Grüße",
        keywords={"$draft": True},
        mailbox_ids={roles["drafts"]: True},
        body_values={"text": EmailBodyValue(value="A telescope has arrived.")},
        text_body=[EmailBodyPart(part_id="text", type="text/plain")],
        attachments=[EmailBodyPart(blob_id=blob.id, type=blob.type, name="data.bin")],
    )
    submission = EmailSubmission(email_id="#draft", identity_id=client.request(methods.IdentityGet()).data[0].id)
    filed = {"#send": {"keywords/$draft": None, "mailboxIds": {roles["sent"]: True}}}
    calls = [methods.EmailSet(create={"draft": draft}), methods.EmailSubmissionSet(create={"send": submission}, on_success_update_email=filed)]
    _, submitted, moved = (result.response for result in client.request(calls, raise_errors=True))
    assert submitted.created and moved.updated, (submitted, moved)


def main(host: str, address: str, password: str, work: pathlib.Path) -> None:
    # An id that the server does not know brings an event at once. So the stream is open before the message is sent.
    options = {"last_event_id": "none", "event_source_config": EventSourceConfig()}
    client = Client.create_with_password(host, address, password, **options)
    roles = {mailbox.role: mailbox.id for mailbox in client.request(methods.MailboxGet(ids=None)).data}
    events = client.events
    next(events)
    send(client, address, roles, work)
    assert next(events).data.changed[client.account_id].email
    condition = EmailQueryFilterCondition(in_mailbox=roles["inbox"], text="telescope")
    query = methods.EmailQuery(filter=condition, sort=[Comparator(property="receivedAt", is_ascending=False)], collapse_threads=True)
    calls = [query, methods.EmailGet(ids=Ref("/ids"), fetch_text_body_values=True)]
    [email] = client.request(calls, raise_errors=True)[1].response.data
    assert (email.subject, email.mail_from[0].name) == ("Grüße", "Änne"), email
    assert email.body_values[email.text_body[0].part_id].value.strip() == "A telescope has arrived.", email
    client.download_attachment(email.attachments[0], work / "back.bin")
    assert (work / "back.bin").read_bytes() == ATTACHMENT


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        main(*sys.argv[1:4], pathlib.Path(directory))
