//! Uploads a message whose header a recipient's scripts have edited, for the command that delivers the original.

use mail_model::GroupId;

use super::{Body, BodyWriter, StoreError};
use crate::command::EditedMessage;

impl BodyWriter {
    /// Like [`Self::finish`], but also uploads a short message. `group` is the writer's only group.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn finish_as_upload(self, group: GroupId) -> Result<Body, StoreError> {
        let mut body = self.finish().await?;
        if let Some((_, upload)) = body.make_upload(group) {
            upload.await?;
        }
        Ok(body)
    }
}

impl Body {
    /// Describes the upload in `group` for a recipient with the trace fields `prefix`. The result has no redirects.
    ///
    /// # Errors
    /// If the body was not written for that group.
    pub fn as_edited_message(&self, group: GroupId, prefix: &[u8]) -> Result<EditedMessage, StoreError> {
        Ok(EditedMessage {
            source: self.source(group)?.0,
            thread_keys: self.thread_keys.clone(),
            downgraded_size: self.downgraded_size(prefix),
            local_redirects: None,
            remote_redirects: None,
        })
    }
}
