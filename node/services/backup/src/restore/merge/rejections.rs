//! Names the rejection notices that the old site had not sent. Their recipients still believe that their mail has arrived.
//!
//! A lost vacation reply or notification hides no loss of mail, so it is not named.

use cluster_config::admin::LeftOut;
use cluster_directory::Read;
use mail_message::{ContentField, FieldReader};
use mailstore::record::{PendingReply, ReplyContent};

use super::{Merge, OldGroup};
use crate::limits::LEFT_OUT_NAMES_MAX;

impl Merge {
    pub(super) async fn unsent_rejections(&self, old: &OldGroup) -> anyhow::Result<Option<LeftOut>> {
        let mut names = Vec::new();
        let mut page = old.store.pending_replies(old.group, None).await?;
        while let Some(last) = page.last().map(|reply| reply.id) {
            for reply in &page {
                if let Some(name) = lost_rejection(reply, old.fork.time_ms)
                    && !self
                        .directory
                        .account_place(reply.account, Read::Fresh)
                        .await?
                        .is_erased
                {
                    names.push(name);
                }
            }
            page = old.store.pending_replies(old.group, Some(last)).await?;
        }
        let count = names.len() as u64;
        names.truncate(LEFT_OUT_NAMES_MAX);
        Ok((count > 0).then(|| LeftOut {
            kind: "rejection notice".to_owned(),
            count,
            names,
            reason: "a filter has rejected a message, and its sender may not have been told".to_owned(),
            needs_attention: true,
        }))
    }
}

/// Describes `reply` if it is a rejection notice from after the fork.
fn lost_rejection(reply: &PendingReply, fork_ms: u64) -> Option<String> {
    let ReplyContent::Message(message) = &reply.content else {
        return None;
    };
    let mut reader = FieldReader::new(&["Content-Type"], usize::MAX);
    reader.push(&message.bytes);
    let field = reader.finish().pop()?;
    let is_report = ContentField::parse(&field.name, &field.value)?
        .subtype
        .eq_ignore_ascii_case(b"report");
    (is_report && reply.id.queued_ms >= fork_ms).then(|| format!("one to {}", message.to))
}

#[cfg(test)]
mod tests {
    use mail_model::Mailbox;
    use mailstore::DeliveryKey;
    use mailstore::record::{PendingReplyId, ReplyMessage};
    use mailstore::testing::ANN;

    use super::*;

    #[test]
    fn only_rejections_of_the_lost_seconds_are_named() {
        let reply = |kind: &str| PendingReply {
            id: PendingReplyId {
                queued_ms: 20,
                key: DeliveryKey([0; 16]),
            },
            account: ANN,
            content: ReplyContent::Message(ReplyMessage {
                to: Mailbox::parse("zoe@example.net").unwrap(),
                bytes: format!("Content-Type: {kind}\r\n\r\n").into_bytes(),
            }),
        };
        let rejection = reply("multipart/report; report-type=disposition-notification");
        assert_eq!(lost_rejection(&rejection, 20).unwrap(), "one to zoe@example.net");
        assert_eq!(lost_rejection(&rejection, 21), None);
        assert_eq!(lost_rejection(&reply("text/plain"), 20), None);
    }
}
