//! Opens a folder for reading (RFC 3501 section 6.3.2, RFC 7162 section 3.1.8).

use mail_model::{ModSeq, Uid, UidValidity};
use tokio::io::{AsyncRead, AsyncWrite};

use super::command::Command;
use super::messages::uid_in;
use super::response::Status;
use super::{ImapClient, RemoteFolder, Reply};
use crate::connection::number;
use crate::error::{ClientError, Result};

/// The state of a folder at the time it was opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FolderState {
    /// The UIDVALIDITY.
    pub uid_validity: UidValidity,
    /// The lowest UID that the next message can get.
    pub uid_next: Uid,
    /// The number of messages.
    pub exists: u32,
    /// The HIGHESTMODSEQ, if the server keeps one for this folder.
    pub highest_modseq: Option<ModSeq>,
}

/// The numbers from the response codes of EXAMINE.
#[derive(Default)]
struct Codes {
    uid_validity: Option<UidValidity>,
    uid_next: Option<Uid>,
    highest_modseq: Option<ModSeq>,
}

impl Codes {
    fn record(&mut self, status: &Status) {
        if let Some(digits) = status.code("UIDVALIDITY") {
            self.uid_validity = number(digits).and_then(UidValidity::new);
        } else if let Some(digits) = status.code("UIDNEXT") {
            self.uid_next = number(digits).and_then(Uid::new);
        } else if let Some(digits) = status.code("HIGHESTMODSEQ") {
            let is_valid = |modseq: &ModSeq| (ModSeq(1)..=ModSeq::MAX).contains(modseq);
            self.highest_modseq = number(digits).map(ModSeq).filter(is_valid);
        }
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Opens `folder` read-only. The methods that read messages refer to it from then on.
    ///
    /// # Errors
    /// [`ClientError::Refused`] if the server cannot open the folder. No folder is open then.
    pub async fn examine(&mut self, folder: &RemoteFolder) -> Result<FolderState> {
        let mut command = Command::new("EXAMINE").string(&folder.wire_name);
        if self.offers("CONDSTORE") || self.offers("QRESYNC") {
            command = command.syntax("(CONDSTORE)");
        }
        let mut codes = Codes::default();
        self.exists = None;
        self.run(command, |reply| {
            if let Reply::Notice(status) = reply {
                codes.record(&status);
            }
            Ok(())
        })
        .await
        .inspect_err(|_| self.exists = None)?;

        let (Some(uid_validity), Some(exists)) = (codes.uid_validity, self.exists) else {
            return Err(ClientError::protocol("the folder has no valid UIDVALIDITY or EXISTS"));
        };
        let uid_next = match codes.uid_next {
            Some(uid_next) => uid_next,
            None => self.find_uid_next(folder, exists).await?,
        };
        self.uid_next = uid_next;
        Ok(FolderState {
            uid_validity,
            uid_next,
            exists,
            highest_modseq: codes.highest_modseq,
        })
    }

    /// Finds UIDNEXT where EXAMINE omits it. STATUS comes first, because it also counts messages that were expunged.
    async fn find_uid_next(&mut self, folder: &RemoteFolder, exists: u32) -> Result<Uid> {
        if let Some(uid_next) = self.status(folder).await?.uid_next {
            return Ok(uid_next);
        }
        if exists == 0 {
            return Ok(Uid::MIN);
        }
        let fetch = Command::new("UID FETCH").syntax("* (UID)");
        let mut last: Option<Uid> = None;
        self.run_for("FETCH", fetch, |data| {
            last = last.max(data.fetched()?.and_then(|(_, items)| uid_in(&items)));
            Ok(())
        })
        .await?;
        Ok(last.map_or(Uid::MIN, |last| last.next().unwrap_or(Uid::MAX)))
    }
}
