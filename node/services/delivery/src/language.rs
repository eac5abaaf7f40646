//! Finds the language of a mail that the cluster writes to a person: the one that they have chosen, else that of their browser,
//! else the site's.
//!
//! Invariant: a lookup never fails, needs no quorum, and takes at most [`LANGUAGE_TIMEOUT`].

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster_directory::{Directory, Read};
use futures::future::BoxFuture;
use localization::Language;
use mail_model::{AccountId, Address, GroupId};
use mailstore::Mailstore;
use node_base::lock;
use parking_lot::Mutex;
use tokio::time::{Instant, timeout_at};

use crate::limits::{LANGUAGE_RETRY_DELAY, LANGUAGE_TIMEOUT};

/// Who gets a mail.
#[derive(Clone, Copy, Debug)]
pub enum MailReader<'a> {
    /// The owner of an account.
    Account(AccountId),
    /// The holder of an address, which may be at another site.
    Address(&'a Address),
}

/// The site's language, and the state of the lookups. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct Languages {
    /// The key `language` of the cluster file.
    pub site: Language,
    /// When each group last failed to answer in time. So a series of mails waits for such a group only once.
    timeouts: Arc<Mutex<BTreeMap<GroupId, Instant>>>,
}

impl Languages {
    /// For a site with this language.
    #[must_use]
    pub fn new(site: Language) -> Self {
        Self {
            site,
            timeouts: Arc::default(),
        }
    }

    /// The reader's own language. `None` if they have none, have no account here, or if it cannot be read now.
    pub(crate) fn of_reader<'a>(
        &'a self,
        directory: &'a Directory,
        store: &'a Mailstore,
        reader: MailReader<'a>,
    ) -> BoxFuture<'a, Option<Language>> {
        Box::pin(async move {
            let deadline = Instant::now() + LANGUAGE_TIMEOUT;
            let place = timeout_at(deadline, locate(directory, reader)).await.ok()??;
            self.of_account(store, place, deadline).await
        })
    }

    /// The languages of a report to the sender of a message. `None` stands for somebody who cannot have an account.
    pub(crate) fn of_sender<'a>(
        &'a self,
        directory: &'a Directory,
        store: &'a Mailstore,
        sender: Option<MailReader<'a>>,
    ) -> BoxFuture<'a, SenderLanguages> {
        Box::pin(async move {
            let deadline = Instant::now() + LANGUAGE_TIMEOUT;
            let Some(sender) = sender else {
                return SenderLanguages::with_english(self.site);
            };
            let Ok(Some(place)) = timeout_at(deadline, locate(directory, sender)).await else {
                return SenderLanguages::with_english(self.site);
            };
            SenderLanguages::only(self.of_account(store, place, deadline).await.unwrap_or(self.site))
        })
    }

    async fn of_account(
        &self,
        store: &Mailstore,
        (account, group): (AccountId, GroupId),
        deadline: Instant,
    ) -> Option<Language> {
        let last_timeout = lock(&self.timeouts).get(&group).copied();
        if last_timeout.is_some_and(|time| time.elapsed() < LANGUAGE_RETRY_DELAY) {
            return None;
        }
        let account = store.account(account, group);
        let Ok(answer) = timeout_at(deadline, account.languages()).await else {
            lock(&self.timeouts).insert(group, Instant::now());
            return None;
        };
        let languages = answer.ok()?;
        let mut tags = [languages.chosen, languages.browser].into_iter().flatten();
        tags.find_map(|tag| Language::from_tag(&tag))
    }
}

/// The languages in which a report to a sender is written, one after the other. A sender here gets their own. Any other sender may
/// not know the site's language, and gets English too.
#[derive(Clone, Debug)]
pub struct SenderLanguages(Vec<Language>);

impl SenderLanguages {
    pub(crate) fn only(language: Language) -> Self {
        Self(vec![language])
    }

    fn with_english(language: Language) -> Self {
        let mut languages = vec![language, Language::English];
        languages.dedup();
        Self(languages)
    }

    /// The value of Content-Language.
    pub(crate) fn tags(&self) -> String {
        self.join(", ", |language| language.tag().to_owned())
    }

    /// A subject in each of the languages.
    pub(crate) fn subject(&self, write: impl Fn(Language) -> String) -> String {
        self.join(" / ", write)
    }

    /// A text in each of the languages.
    pub(crate) fn join(&self, separator: &str, write: impl Fn(Language) -> String) -> String {
        Vec::from_iter(self.0.iter().copied().map(write)).join(separator)
    }
}

async fn locate(directory: &Directory, reader: MailReader<'_>) -> Option<(AccountId, GroupId)> {
    let account = match reader {
        MailReader::Account(account) => account,
        MailReader::Address(address) => directory.holder_of(address, Read::Local).await.ok()??,
    };
    let record = directory.account(account, Read::Local).await.ok()??;
    Some((account, record.group))
}
