//! The query for the OpenID Connect subjects of an account.

use mail_model::{AccountId, Level};

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Reply, Request};
use crate::record::OpenidBinding;

impl Directory {
    /// The bindings of an account, also of a removed one, oldest first. `None` at a level that cannot store any.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn openid_bindings(&self, id: AccountId, read: Read) -> Result<Option<Vec<OpenidBinding>>, Unavailable> {
        if self.level(read).await? < Level::OPENID_SUBJECTS {
            return Ok(None);
        }
        match self.query(&Request::OpenidBindings(id), read).await? {
            Reply::OpenidBindings(bindings) => Ok(Some(bindings)),
            other => Err(unexpected_reply(&other)),
        }
    }
}
