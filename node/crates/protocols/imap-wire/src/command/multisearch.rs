//! ESEARCH (MULTISEARCH, RFC 7377 2): a UID SEARCH in several mailboxes.

use super::Numbering;
use super::mailbox_filter::{Coverage, Filter, MailboxFacts, MailboxFilters};
use super::search::{self, ReturnOptions, Search};
use crate::path::{MailboxPath, SharedRoot};
use crate::refusal::{Parse, Refusal};
use crate::syntax::Cursor;

/// The arguments of ESEARCH.
#[derive(Clone, Debug, PartialEq)]
pub struct MultiSearch {
    /// The search in each mailbox. It returns UIDs, and always has RETURN options.
    pub search: Search,
    /// Whether the source options include, or default to, `selected`.
    pub includes_selected: bool,
    sources: MailboxFilters<()>,
}

impl MultiSearch {
    /// Whether a source option other than `selected` covers `mailbox`.
    #[must_use]
    pub fn covers(&self, mailbox: MailboxFacts<'_>) -> bool {
        !self.sources.covering(mailbox).is_empty()
    }

    /// What the source options may cover below `level`, which is the shared root or the level of an owner.
    #[must_use]
    pub fn coverage(&self, level: &MailboxPath) -> Coverage {
        self.sources.coverage(level)
    }

    /// The root of other accounts in the responses: `#shared` if the command has used it, and otherwise `configured`.
    #[must_use]
    pub fn shared_root(&self, configured: &SharedRoot) -> SharedRoot {
        self.sources.shared_root(configured)
    }
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<MultiSearch> {
    let mut sources = MailboxFilters::<()>::default();
    let (mut names_selected, mut names_others) = (false, false);
    if cursor.eat_word("IN ") {
        cursor.skip_blanks();
        // No scope option is defined, so a list of them is an error.
        cursor.nonempty_list(|cursor| {
            match Filter::read(cursor, ("subtree-one", Filter::SubtreeOne))? {
                (Filter::Selected, _) => names_selected = true,
                (filter, names) => {
                    names_others = true;
                    sources.add(filter, names, |_| {});
                }
            }
            Ok(())
        })?;
        cursor.space()?;
    }
    let returns = search::read_returns(cursor)?.unwrap_or(ReturnOptions::ALL);
    if returns.save && names_others {
        return Err(Refusal::bad("SAVE is only for a search of the selected mailbox alone"));
    }
    Ok(MultiSearch {
        search: search::read_program(cursor, Numbering::Uid, Some(returns))?,
        includes_selected: names_selected || !names_others,
        sources,
    })
}
