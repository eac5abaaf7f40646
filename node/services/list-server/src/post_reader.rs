//! Reads a stored post for a digest or an mbox. Like a copy, it lacks the fields of other lists and the password in `Approved`.

use mail_message::HeaderFilter;
use mailing_list::PostHeader;
use mailing_list::limits::HEADER_BYTES_MAX;
use mailstore::front::BodyReader;
use mailstore::query::Details;

use crate::{List, ListError};

/// A post that is being read.
pub struct PostReader {
    reader: BodyReader,
    /// `None` after the last piece.
    filter: Option<HeaderFilter>,
}

impl List {
    /// Begins to read a post, without the trace fields of its delivery.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn post_reader(&self, details: &Details) -> Result<PostReader, ListError> {
        let start = details.cold.prefix.len() as u64;
        let head = self.account.read(details, start..start + HEADER_BYTES_MAX as u64);
        let names = PostHeader::read(&head.read_head(HEADER_BYTES_MAX).await?).list_field_names();
        Ok(PostReader {
            reader: self.account.read(details, start..u64::MAX),
            filter: Some(HeaderFilter::removing(&names)),
        })
    }
}

impl PostReader {
    /// The next bytes, which may be empty; `None` at the end.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, ListError> {
        let Some(mut filter) = self.filter.take() else {
            return Ok(None);
        };
        let mut piece = Vec::new();
        if let Some(bytes) = self.reader.next().await? {
            let body = filter.push_message(&bytes, &mut |kept| piece.extend_from_slice(kept));
            piece.extend_from_slice(body);
            self.filter = Some(filter);
        } else {
            filter.finish(&mut |kept| piece.extend_from_slice(kept));
        }
        Ok(Some(piece))
    }
}
