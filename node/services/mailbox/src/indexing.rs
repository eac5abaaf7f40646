//! What the index holds of a message: its words, sort and thread keys, header and preview. Any change of that needs a new
//! `CONTENT_VERSION` in `index/names.rs`.

use std::ops::Range;

use mail_index::limits::RECORD_BYTES_MAX;
use mail_index::{Builder, Column, Scope};
use mail_message::{HeaderCharset, HeaderFilter, Preview, Structure, StructureRow, TextReader};
use mailstore::query::Details;
use mailstore::{Account, StoreError};
use tokio::task::yield_now;

use crate::AddressField;
use crate::envelope::{address_texts, file_names, subject_text};
use crate::keys::{Key, Message};
use crate::limits::SEARCH_BYTES_PER_YIELD;
use crate::search::part_in;

/// Long fields that compress badly and that no message list shows.
const OMITTED_FIELDS: [&str; 15] = [
    "Received",
    "X-Received",
    "DKIM-Signature",
    "DomainKey-Signature",
    "ARC-Seal",
    "ARC-Message-Signature",
    "ARC-Authentication-Results",
    "Autocrypt",
    "X-Google-DKIM-Signature",
    "X-Google-Smtp-Source",
    "X-Gm-Message-State",
    "X-Gm-Gg",
    "X-Microsoft-Antispam-Message-Info",
    "X-MS-Exchange-AntiSpam-MessageData-0",
    "X-Forefront-Antispam-Report",
];

/// Whether the records of [`Column::Header`] have the fields of this name.
#[must_use]
pub fn has_header_field(name: &str) -> bool {
    !OMITTED_FIELDS.iter().any(|omitted| omitted.eq_ignore_ascii_case(name))
}

/// Adds a message to a segment. `body` is its body, if the caller has read that already.
///
/// An unreadable message is added without records and is never ruled out, so commands treat it as if it were not indexed.
///
/// # Errors
/// If the store is unavailable. The builder must then be discarded.
pub async fn add_message(
    builder: &mut Builder,
    account: &Account,
    details: &Details,
    body: Option<&[u8]>,
) -> Result<(), StoreError> {
    builder.begin_message(details.summary.uid.get());
    match add_content(builder, account, details, body).await {
        Err(error) if error.is_unreadable() || matches!(error, StoreError::Expunged) => {
            Scope::ALL.into_iter().for_each(|scope| builder.mark_incomplete(scope));
            Ok(())
        }
        result => result,
    }
}

async fn add_content(
    builder: &mut Builder,
    account: &Account,
    details: &Details,
    body: Option<&[u8]>,
) -> Result<(), StoreError> {
    let row = StructureRow::decode(&account.structure(&details.summary).await?)?;
    let mut extractor = Extractor::new(&row, details.cold.prefix.len() as u64);
    if let Some(body) = body {
        extractor.push(&details.cold.prefix, builder).await;
        extractor.push(body, builder).await;
    } else {
        let mut reader = account.read(details, extractor.text.range());
        while let Some(bytes) = reader.next().await? {
            extractor.push(&bytes, builder).await;
        }
    }
    extractor.finish(builder);
    add_envelope(builder, &row.structure);
    mark_raw_texts(builder, &row.structure);
    let (hot, structure, mut record) = (&details.summary.hot, Some(&row.structure), Vec::new());
    for key in Key::ALL {
        record.clear();
        key.write(&Message { hot, structure }, &mut record);
        builder.set_record(key.column(), &record);
    }
    Ok(())
}

fn add_envelope(builder: &mut Builder, structure: &Structure) {
    let charset = HeaderCharset::default();
    builder.add_text(Scope::Subject, &subject_text(structure, charset).unwrap_or_default());
    let Some(envelope) = structure.envelope() else { return };
    for field in AddressField::ALL {
        address_texts(envelope, field, charset).for_each(|text| builder.add_text(field.scope(), &text));
        if !envelope.has_all_addresses() {
            builder.mark_incomplete(field.scope());
        }
    }
}

/// The dictionaries have raw bytes of a header as IMAP reads them. Other searches also read them in the charset of the body, so no
/// lookup may rule out a message in which that gives another text.
fn mark_raw_texts(builder: &mut Builder, structure: &Structure) {
    let (of_imap, of_body) = (HeaderCharset::default(), HeaderCharset::of(structure, 0));
    let Some(envelope) = structure.envelope().filter(|_| of_body != of_imap) else {
        return;
    };
    if subject_text(structure, of_body) != subject_text(structure, of_imap) {
        builder.mark_incomplete(Scope::Subject);
    }
    for field in AddressField::ALL {
        if address_texts(envelope, field, of_body).ne(address_texts(envelope, field, of_imap)) {
            builder.mark_incomplete(field.scope());
        }
    }
    if file_names(structure, of_body).ne(file_names(structure, of_imap)) {
        builder.mark_incomplete(Scope::Header);
    }
}

/// Extracts the text, the header and the preview in one pass over a message.
struct Extractor {
    offset: u64,
    text: TextReader,
    header_range: Range<u64>,
    header_filter: HeaderFilter,
    /// Ends soon after [`RECORD_BYTES_MAX`], at which it is not stored.
    header: Vec<u8>,
    preview: Option<(Preview, Range<u64>)>,
    /// False if a fetch may parse the message again, and so get another preview.
    stores_preview: bool,
}

impl Extractor {
    fn new(row: &StructureRow, prefix_len: u64) -> Self {
        let structure = &row.structure;
        Self {
            offset: 0,
            text: TextReader::new(structure, prefix_len),
            header_range: structure.header_range(0, prefix_len).unwrap_or_default(),
            header_filter: HeaderFilter::new(&OMITTED_FIELDS, true),
            header: Vec::new(),
            preview: Preview::new(structure, prefix_len),
            stores_preview: !row.may_lack_encoding(),
        }
    }

    async fn push(&mut self, bytes: &[u8], builder: &mut Builder) {
        for (index, chunk) in bytes.chunks(SEARCH_BYTES_PER_YIELD).enumerate() {
            if index > 0 {
                yield_now().await;
            }
            self.text.push(chunk, builder);
            if self.header.len() <= RECORD_BYTES_MAX {
                let part = part_in(&self.header_range, chunk, self.offset);
                self.header_filter
                    .push(part, &mut |bytes| self.header.extend_from_slice(bytes));
            }
            if let Some((preview, range)) = &mut self.preview
                && preview.push(part_in(range, chunk, self.offset))
            {
                *range = 0..0;
            }
            self.offset += chunk.len() as u64;
        }
    }

    fn finish(mut self, builder: &mut Builder) {
        self.text.finish(builder);
        self.header_filter
            .finish(&mut |bytes| self.header.extend_from_slice(bytes));
        builder.set_record(Column::Header, &self.header);
        if self.stores_preview {
            let preview = self.preview.map(|(preview, _)| preview.finish());
            builder.set_record(Column::Preview, preview.unwrap_or_default().as_bytes());
        }
    }
}
