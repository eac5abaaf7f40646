//! Sender and subject of deleted messages, decoded for display.

use mail_message::{EnvelopeAddress, RawText, StructureReader, StructureRow, decode_text, fold};
use mail_model::LogIndex;

use crate::front::{Account, Freshness, StoreError};
use crate::limits::DETAILS_PER_QUERY;
use crate::query::GetStructures;

/// The decoded From and Subject of a message. This is untrusted input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SenderAndSubject {
    /// The From field, as in `Ann <ann@example.org>`.
    pub from: String,
    /// The Subject field.
    pub subject: String,
}

impl Account {
    /// For each body, whether its sender and subject contain these texts, ignoring case.
    pub(in crate::front) async fn match_headlines(
        &self,
        bodies: &[LogIndex],
        from: Option<&str>,
        subject: Option<&str>,
    ) -> Result<Vec<bool>, StoreError> {
        let [from, subject] = [from, subject].map(|text| text.map(fold));
        if from.is_none() && subject.is_none() {
            return Ok(vec![true; bodies.len()]);
        }
        let contains_text =
            |field: &str, part: &Option<String>| part.as_ref().is_none_or(|part| fold(field).contains(part));
        let is_match = |headline: SenderAndSubject| {
            contains_text(&headline.from, &from) && contains_text(&headline.subject, &subject)
        };
        self.headlines(bodies, is_match).await
    }

    /// Maps the sender and subject of each body through `map`, in order. Both are empty for a body that no longer exists.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn headlines<T>(
        &self,
        bodies: &[LogIndex],
        map: impl Fn(SenderAndSubject) -> T,
    ) -> Result<Vec<T>, StoreError> {
        let mut results = Vec::with_capacity(bodies.len());
        while results.len() < bodies.len() {
            let bodies: Vec<_> = bodies[results.len()..]
                .iter()
                .copied()
                .take(DETAILS_PER_QUERY)
                .collect();
            let query = GetStructures { bodies: bodies.clone() };
            for (body, row) in bodies.into_iter().zip(self.query(Freshness::Seen, query).await?) {
                let bytes = match row {
                    // The structure was too large to store.
                    Some(row) if row.bytes.is_empty() => {
                        let parse = async {
                            self.read_by_id(body)
                                .await?
                                .parse_structure(StructureReader::default())
                                .await
                        };
                        match Box::pin(parse).await {
                            Err(StoreError::Expunged) => None,
                            read => Some(read?),
                        }
                    }
                    row => row.map(|row| row.bytes),
                };
                results.push(map(bytes.as_deref().map(headline).transpose()?.unwrap_or_default()));
            }
            tokio::task::yield_now().await;
        }
        Ok(results)
    }

    /// Returns the sender and subject of an unreadable body. Both are empty if the message's structure was too large to store.
    pub async fn headline_if_known(&self, body: LogIndex) -> SenderAndSubject {
        let headlines = self.headlines(&[body], |headline| headline).await;
        headlines.ok().and_then(|mut one| one.pop()).unwrap_or_default()
    }
}

fn headline(row: &[u8]) -> Result<SenderAndSubject, StoreError> {
    let structure = StructureRow::decode(row)?.structure;
    let Some(envelope) = structure.envelope() else {
        return Ok(SenderAndSubject::default());
    };
    let from: Vec<_> = envelope.from.iter().map(format_address).collect();
    Ok(SenderAndSubject {
        from: from.join(", "),
        subject: text(envelope.subject.as_ref()),
    })
}

fn format_address(address: &EnvelopeAddress) -> String {
    let [name, mailbox, host] = [&address.name, &address.mailbox, &address.host].map(|part| text(part.as_ref()));
    let path = if host.is_empty() {
        mailbox
    } else {
        format!("{mailbox}@{host}")
    };
    if name.is_empty() {
        path
    } else {
        format!("{name} <{path}>")
    }
}

fn text(raw: Option<&RawText>) -> String {
    raw.map(|raw| decode_text(raw)).unwrap_or_default()
}
