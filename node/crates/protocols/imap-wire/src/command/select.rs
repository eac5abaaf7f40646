//! SELECT and EXAMINE (RFC 3501 6.3.1, 6.3.2), with the parameters CONDSTORE and QRESYNC (RFC 7162 3.1.8, 3.2.5).

use mail_model::{ModSeq, UidValidity};

use crate::refusal::{Parse, Refusal, RefusalKind};
use crate::syntax::{Cursor, GivenName, NameUsage, SequenceSet, read_given_name, read_numbers};

/// The arguments of SELECT or EXAMINE.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Select {
    /// The mailbox to open.
    pub mailbox: GivenName,
    /// The parameter CONDSTORE.
    pub condstore: bool,
    /// The parameter QRESYNC.
    pub qresync: Option<Qresync>,
}

/// The client's cached state of a mailbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Qresync {
    /// The UIDVALIDITY that the client last saw.
    pub uid_validity: UidValidity,
    /// The client has every change up to this MODSEQ.
    pub modseq: ModSeq,
    /// The UIDs that the client asks about. `None` means all.
    pub uids: Option<SequenceSet>,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Select> {
    let mailbox = read_given_name(cursor, NameUsage::Existing).map_err(|refusal| Refusal {
        closes_mailbox: refusal.kind == RefusalKind::No,
        ..refusal
    })?;
    let mut select = Select {
        mailbox,
        condstore: false,
        qresync: None,
    };
    if cursor.has_more() {
        cursor.nonempty_list(|cursor| {
            if cursor.one_of(&[("CONDSTORE", false), ("QRESYNC", true)])? {
                select.qresync = Some(read_qresync(cursor)?);
            } else {
                select.condstore = true;
            }
            Ok(())
        })?;
    }
    Ok(select)
}

fn read_qresync(cursor: &mut Cursor<'_>) -> Parse<Qresync> {
    cursor.space()?;
    cursor.open()?;
    let uid_validity = UidValidity(cursor.nz_number("a UIDVALIDITY")?);
    cursor.space()?;
    let modseq = cursor.modseq()?;
    let mut uids = None;
    let mut has_more = cursor.has_more();
    if has_more && cursor.peek() != Some(b'(') {
        uids = Some(read_numbers(cursor)?);
        has_more = cursor.has_more();
    }
    if has_more {
        // Pairs of sequence numbers and UIDs. A server may use them to shorten its response (RFC 7162 3.2.5.2).
        cursor.open()?;
        read_numbers(cursor)?;
        cursor.space()?;
        read_numbers(cursor)?;
        cursor.close()?;
    }
    cursor.close()?;
    Ok(Qresync {
        uid_validity,
        modseq,
        uids,
    })
}
