//! Lists the messages of the open folder with their flags, dates and sizes (RFC 3501 sections 6.4.8 and 7.4.2).
//!
//! A server may spread the items of one message over several responses, and mix in news about other messages. So items are
//! collected by sequence number, and become messages only when the command has ended.

use jiff::fmt::strtime;
use mail_model::{FlagSet, InternalDate, Keyword, SystemFlags, Uid};
use tokio::io::{AsyncRead, AsyncWrite};

use super::command::Command;
use super::response::Data;
use super::value::Value;
use super::{ImapClient, Reply};
use crate::error::{ClientError, Result, ensure_at_most, printable};
use crate::limits::OLD_SERVER_MESSAGES_MAX;

/// A message on the old server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteMessage {
    /// The UID.
    pub uid: Uid,
    /// The flags that Holdfast can store.
    pub flags: FlagSet,
    /// The other flags, except `\Recent`.
    pub invalid_flags: Vec<String>,
    /// The INTERNALDATE, or the start of 1970 if the server has no valid one.
    pub date: InternalDate,
    /// The RFC822.SIZE in bytes. Exchange only estimates it.
    pub size: u64,
}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Lists the messages with a UID of at least `from`, in ascending order.
    ///
    /// # Errors
    /// Fails if the list may be incomplete, because a caller would take a missing message for an expunged one.
    pub async fn list_messages(&mut self, from: Uid) -> Result<Vec<RemoteMessage>> {
        let command = Command::new("UID FETCH").syntax(&format!("{from}:* (UID FLAGS INTERNALDATE RFC822.SIZE)"));
        let mut rows = Rows::default();
        let collect = |reply| match reply {
            Reply::Data(data) => rows.record(&data),
            _ => Ok(()),
        };
        match self.run(command, collect).await {
            // Some servers refuse `*` in an empty folder.
            Err(ClientError::Refused { .. }) if self.exists == Some(0) => Ok(Vec::new()),
            outcome => outcome.and_then(|()| rows.into_messages(from)),
        }
    }
}

/// What is known about each message so far, in ascending order of sequence numbers.
#[derive(Default)]
struct Rows(Vec<Row>);

#[derive(Default)]
struct Row {
    number: u32,
    uid: Option<Uid>,
    flags: Option<(FlagSet, Vec<String>)>,
    date: Option<InternalDate>,
    size: Option<u64>,
}

impl Rows {
    fn record(&mut self, data: &Data) -> Result<()> {
        if let Some((number, items)) = data.fetched()? {
            self.row(number).update(&items)?;
        } else if let Some(number) = data.number.filter(|_| data.is("EXPUNGE")) {
            self.0.retain(|row| row.number != number);
            for later in self.0.iter_mut().filter(|row| row.number > number) {
                later.number -= 1;
            }
        }
        ensure_at_most(self.0.len(), OLD_SERVER_MESSAGES_MAX, "messages in a folder")
    }

    fn row(&mut self, number: u32) -> &mut Row {
        let found = self.0.binary_search_by_key(&number, |row| row.number);
        if let Err(index) = found {
            self.0.insert(
                index,
                Row {
                    number,
                    ..Row::default()
                },
            );
        }
        &mut self.0[found.unwrap_or_else(|index| index)]
    }

    fn into_messages(mut self, from: Uid) -> Result<Vec<RemoteMessage>> {
        // `from:*` includes the last message even if its UID is lower.
        self.0.retain(|row| row.uid.map_or(row.is_answer(), |uid| uid >= from));
        // A message that arrived during the command may be known only by its flags.
        while self.0.pop_if(|row| !row.is_answer()).is_some() {}
        let messages: Option<Vec<_>> = self.0.into_iter().map(Row::into_message).collect();
        let mut messages = messages.ok_or_else(|| ClientError::protocol("a message lacks its UID, flags or size"))?;
        messages.sort_by_key(|message| message.uid);
        if messages.windows(2).any(|pair| pair[0].uid == pair[1].uid) {
            return Err(ClientError::protocol("two messages have the same UID"));
        }
        Ok(messages)
    }
}

impl Row {
    fn update(&mut self, items: &Value) -> Result<()> {
        if let Some(uid) = uid_in(items)
            && self.uid.replace(uid).is_some_and(|earlier| earlier != uid)
        {
            return Err(ClientError::protocol("one message has two UIDs"));
        }
        if let Some(flags) = items.get("FLAGS") {
            self.flags = Some(parse_flags(flags));
        }
        if let Some(date) = items.get("INTERNALDATE") {
            self.date = Some(parse_date(date).unwrap_or_default());
        }
        if let Some(size) = items.get("RFC822.SIZE") {
            self.size = Some(size.number().unwrap_or_default());
        }
        Ok(())
    }

    /// Whether the row has an item that a server sends only on request.
    fn is_answer(&self) -> bool {
        self.date.is_some() || self.size.is_some()
    }

    fn into_message(self) -> Option<RemoteMessage> {
        let (flags, invalid_flags) = self.flags?;
        Some(RemoteMessage {
            uid: self.uid?,
            flags,
            invalid_flags,
            date: self.date.unwrap_or_default(),
            size: self.size?,
        })
    }
}

/// The UID among the items of a FETCH response.
pub(super) fn uid_in(items: &Value) -> Option<Uid> {
    Uid::new(items.get("UID")?.number()?)
}

/// Returns the valid flags, and the names of the others.
fn parse_flags(list: &Value) -> (FlagSet, Vec<String>) {
    let (mut flags, mut invalid) = (FlagSet::default(), Vec::new());
    for wire_name in list
        .items()
        .iter()
        .filter(|flag| !flag.is("\\Recent"))
        .filter_map(Value::text)
    {
        let name = String::from_utf8_lossy(wire_name);
        if let Some(flag) = SystemFlags::by_name(&name) {
            flags.system |= flag;
        } else if let Ok(keyword) = Keyword::new(&name) {
            flags.add_keyword(keyword);
        } else {
            invalid.push(printable(wire_name));
        }
    }
    (flags, invalid)
}

fn parse_date(value: &Value) -> Option<InternalDate> {
    let time = strtime::parse("%d-%b-%Y %H:%M:%S %z", value.string()?.trim_ascii()).ok()?;
    Some(InternalDate {
        utc_seconds: time.to_timestamp().ok()?.as_second(),
        offset_minutes: i16::try_from(time.offset()?.seconds() / 60).ok()?,
    })
}
