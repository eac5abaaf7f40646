//! Fetches whole messages and headers without setting `\Seen` (RFC 3501 section 6.4.5).

use std::collections::BTreeSet;

use mail_model::Uid;
use tokio::io::{AsyncRead, AsyncWrite};

use super::command::Command;
use super::messages::uid_in;
use super::response::{Data, HEADER_ITEM, MESSAGE_ITEM};
use super::value::Value;
use super::{ImapClient, Reply};
use crate::connection::{HeaderSink, Sink};
use crate::error::{ClientError, Result};
use crate::limits::OLD_SERVER_HEADER_BATCH_MAX;

/// The progress of a command that fetches messages or headers.
#[derive(Default)]
pub(super) struct BodyFetch {
    /// The requested UIDs that have not arrived yet.
    awaited: BTreeSet<Uid>,
    /// The sequence number and UID in the previous response, for a server that sends the UID separately.
    announced: Option<(u32, Uid)>,
}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Requests messages of the open folder, which [`Self::next_body`] then reads. Any other command discards the unread ones.
    ///
    /// # Errors
    /// Fails if the connection fails.
    pub async fn start_fetch(&mut self, uids: &[Uid]) -> Result<()> {
        self.request(uids, "(UID BODY.PEEK[])").await
    }

    /// Writes the next requested message to `sink`, and returns its UID. Returns `None` after the last one.
    ///
    /// The server chooses the order. Messages that it omits or answers with NIL are passed over. No UID is returned twice.
    ///
    /// # Errors
    /// [`ClientError::Refused`] if the server ends the command with NO; the messages before that are complete. After any other
    /// error, `sink` may hold part of a message.
    pub async fn next_body(&mut self, sink: &mut (dyn std::io::Write + Send)) -> Result<Option<Uid>> {
        self.next_item(MESSAGE_ITEM, sink).await
    }

    /// Returns the headers of those messages that still exist. A header is cut at
    /// [`OLD_SERVER_HEADER_BYTES_MAX`](crate::limits::OLD_SERVER_HEADER_BYTES_MAX).
    ///
    /// # Errors
    /// [`ClientError::Refused`] if the server cannot read one of them.
    pub async fn fetch_headers(&mut self, uids: &[Uid]) -> Result<Vec<(Uid, Vec<u8>)>> {
        let mut headers = Vec::new();
        for batch in uids.chunks(OLD_SERVER_HEADER_BATCH_MAX) {
            self.request(batch, "(UID BODY.PEEK[HEADER])").await?;
            let mut header = HeaderSink::default();
            while let Some(uid) = self.next_item(HEADER_ITEM, &mut header).await? {
                headers.push((uid, std::mem::take(&mut header.0)));
            }
        }
        Ok(headers)
    }

    async fn request(&mut self, uids: &[Uid], items: &str) -> Result<()> {
        self.discard_running().await?;
        self.fetch = BodyFetch {
            awaited: uids.iter().copied().collect(),
            announced: None,
        };
        let ascending: Vec<Uid> = self.fetch.awaited.iter().copied().collect();
        if ascending.is_empty() {
            return Ok(());
        }
        self.send(Command::new("UID FETCH").uids(&ascending).syntax(items))
            .await
    }

    async fn next_item(&mut self, item: &str, sink: &mut Sink<'_>) -> Result<Option<Uid>> {
        loop {
            match self.next_reply(sink).await? {
                Reply::Data(data) => {
                    if let Some(uid) = self.fetch.record(&data, item, sink)? {
                        return Ok(Some(uid));
                    }
                }
                Reply::Notice(_) => {}
                Reply::Continue => return Err(ClientError::protocol("unexpected continuation request")),
                Reply::Done => return Ok(None),
            }
        }
    }
}

impl BodyFetch {
    /// If the response has `item`, completes it in `sink` and returns the UID.
    fn record(&mut self, data: &Data, item: &str, sink: &mut Sink<'_>) -> Result<Option<Uid>> {
        let announced = self.announced.take();
        let Some((number, items)) = data.fetched()? else {
            return Ok(None);
        };
        let announced = announced.filter(|(earlier, _)| *earlier == number);
        let uid = uid_in(&items).or(announced.map(|(_, uid)| uid));
        self.announced = uid.map(|uid| (number, uid));

        match (data.streamed_item, items.get(item).and_then(Value::string)) {
            (None, None) => return Ok(None),
            (None, Some(quoted)) => sink.write_all(quoted)?,
            (Some(streamed), Some([])) if streamed == item => {}
            (Some(_), _) => return Err(ClientError::protocol("the server sent a part that was not requested")),
        }
        match uid {
            Some(uid) if self.awaited.remove(&uid) => Ok(Some(uid)),
            Some(uid) => Err(ClientError::protocol(format!(
                "UID {uid} came twice, or was not requested"
            ))),
            None => Err(ClientError::protocol("a message came without its UID")),
        }
    }
}
