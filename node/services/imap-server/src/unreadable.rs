//! Handles an unreadable message: the command reports it and continues with the others.

use imap_wire::response::{Code, Status, write_untagged};
use mail_session::channel::{Channel, Disconnected};
use mailstore::StoreError;
use mailstore::front::MailboxView;

/// Logs the error for the message at `position`, and warns the client that the response omits that message (RFC 9051, section
/// 7.1.2).
pub(super) async fn report(
    channel: &mut Channel,
    view: &MailboxView,
    position: usize,
    error: &StoreError,
) -> Result<(), Disconnected> {
    let uid = view.entries().get(position).map_or(0, |entry| entry.uid.get());
    let account = view.account().id();
    tracing::error!(%account, mailbox = %view.mailbox(), uid, %error, "failed to read a message");
    let text = format!("the message with UID {uid} is damaged and cannot be read");
    write_untagged(&mut channel.out, Status::No, Some(&Code::Corruption), &text);
    channel.flush_if_full().await
}
