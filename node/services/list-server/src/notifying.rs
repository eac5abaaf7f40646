//! Chooses the language of the mail that a list writes, and queues its notices.
//!
//! A notice that answers a request on a page has the language of that page. Any other has that of the recipient's account, else
//! the list's, else the site's. Mail that several members share has the list's, so a hand-out reads no account.

use delivery::MailReader;
use localization::Language;
use mail_model::{Address, Level, Mailbox};
use mailing_list::MemberKey;
use mailing_list::notice::{Notice, Notices};

use crate::limits::NOTICES_PER_ADDRESS_MAX;
use crate::txn::Txn;
use crate::{List, ListError};

impl List {
    /// Whether the list's group has [`Level::LANGUAGES`]. Below it the list writes English, as older nodes do.
    pub(crate) fn has_languages_level(&self) -> bool {
        self.context().store.level(self.account.group()) >= Level::LANGUAGES
    }

    /// The language of the mail that several members share, and of notices to people whose own language is not known.
    pub(crate) fn language(&self) -> Language {
        if !self.has_languages_level() {
            return Language::English;
        }
        self.settings.language().unwrap_or(self.context().languages.site)
    }

    /// Writes notices for `to`. `page_language` is that of the page on which they have asked for one.
    pub(crate) async fn notices_for(&self, to: &Mailbox, page_language: Option<Language>) -> Notices<'_> {
        let own = match (page_language, to.address()) {
            _ if !self.has_languages_level() => None,
            (None, Some(address)) => self.context().own_language(MailReader::Address(&address)).await,
            (page_language, _) => page_language,
        };
        Notices {
            links: &self.links,
            settings: &self.settings,
            language: own.unwrap_or_else(|| self.language()),
        }
    }

    /// Queues a notice that anybody may have caused, unless the address has had too many of this kind within `window_ms`.
    pub(crate) async fn notify_sparingly(
        &self,
        txn: &mut Txn,
        (kind, window_ms): (&str, u64),
        (to, page_language): (&Address, Option<Language>),
        write: impl FnOnce(Notices<'_>) -> Notice,
    ) -> Result<(), ListError> {
        let name = format!("{kind}/{}", MemberKey::of(to));
        let is_allowed = txn.count(&name, NOTICES_PER_ADDRESS_MAX, window_ms).await?;
        if let Some(to) = Mailbox::parse(&to.quoted()).filter(|_| is_allowed) {
            let notices = self.notices_for(&to, page_language).await;
            txn.notify(&to, write(notices), None);
        }
        Ok(())
    }
}
