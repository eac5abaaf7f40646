//! Keywords of a mailbox (DESIGN M7). They are case-insensitive, keep their first spelling, and are numbered in order of first
//! use.

use mail_model::{AccountId, Keyword, MailboxId};

use crate::key;
use crate::limits::{KEYWORDS_PER_MAILBOX, KEYWORDS_PER_MESSAGE};
use crate::record::{KeywordBits, KeywordsRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows};
use crate::state::AccountTxn;

/// Reads the keyword registry of a mailbox.
pub fn keywords_row(rows: &impl Rows, account: AccountId, mailbox: MailboxId) -> Result<KeywordsRow, Failure> {
    let row = rows.row("keywords row", &key::keywords(account, mailbox))?;
    Ok(row.unwrap_or_default())
}

impl AccountTxn<'_, '_, '_> {
    /// Returns the numbers of the `wanted` keywords, and registers those that are new.
    pub(crate) fn keyword_bits(&mut self, mailbox: MailboxId, wanted: &[Keyword]) -> Result<KeywordBits, Failure> {
        if wanted.len() > KEYWORDS_PER_MESSAGE {
            return Err(Rejection::Limit(LimitKind::KeywordsOfMessage).into());
        }
        let mut bits = KeywordBits::default();
        if wanted.is_empty() {
            return Ok(bits);
        }
        let mut row = keywords_row(self.buffer, self.account, mailbox)?;
        let previous_count = row.keywords.len();
        for keyword in wanted {
            // Decoding does not validate a keyword, and one that is not an atom must not reach a client.
            Keyword::at_level(keyword.as_str(), self.buffer.level()).map_err(|_| Rejection::Malformed)?;
            let number = row.keywords.iter().position(|registered| registered == keyword);
            let number = number.unwrap_or(row.keywords.len());
            if number >= KEYWORDS_PER_MAILBOX {
                return Err(Rejection::Limit(LimitKind::KeywordsOfMailbox).into());
            }
            if number == row.keywords.len() {
                row.keywords.push(keyword.clone());
            }
            bits.insert(number);
        }
        self.note_muted_keyword(mailbox, &row.keywords, &bits)?;
        if row.keywords.len() > previous_count {
            self.buffer.put(key::keywords(self.account, mailbox), &row);
        }
        Ok(bits)
    }
}

/// Returns the numbers of the `wanted` keywords that are already registered in the mailbox.
pub(crate) fn registered_bits(
    rows: &impl Rows,
    account: AccountId,
    mailbox: MailboxId,
    wanted: &[Keyword],
) -> Result<KeywordBits, Failure> {
    let mut bits = KeywordBits::default();
    if !wanted.is_empty() {
        let row = keywords_row(rows, account, mailbox)?;
        let numbers = row
            .keywords
            .iter()
            .enumerate()
            .filter(|(_, registered)| wanted.contains(registered));
        numbers.for_each(|(number, _)| bits.insert(number));
    }
    Ok(bits)
}
