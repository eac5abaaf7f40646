//! Finds the POP3 UIDL of each message in an IMAP inbox. No command relates the two, so this compares sizes and headers.
//!
//! A missing UIDL makes a POP3 client download a message again. A wrong one can make it skip or delete a message. So a message
//! that is in doubt gets none.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};

use mail_model::Uid;
use tokio::io::{AsyncRead, AsyncWrite};

use crate::error::Result;
use crate::limits::OLD_SERVER_HEADER_BATCH_MAX;
use crate::{ImapClient, Pop3Client, Pop3Message, RemoteMessage};

/// Header fields in which mbox servers keep their own state. One protocol may show them while the other hides them.
const STATE_FIELDS: &[&str] = &[
    "Content-Length",
    "Status",
    "X-IMAP",
    "X-IMAPbase",
    "X-Keywords",
    "X-Status",
    "X-UID",
    "X-UIDL",
];

type Pair<'a> = (&'a RemoteMessage, &'a Pop3Message);

/// Returns the UIDLs of the messages in `inbox`, which lists the folder that `imap` has open.
///
/// If both protocols list the same sizes in the same order, the messages are paired in that order. Otherwise all headers are
/// fetched and compared, and messages without exactly one counterpart are left out. No UIDL is returned twice.
///
/// # Errors
/// Fails if a connection fails, or if the server refuses the list of UIDLs or the headers over IMAP.
pub async fn match_uidls<A, B>(
    imap: &mut ImapClient<A>,
    pop3: &mut Pop3Client<B>,
    inbox: &[RemoteMessage],
) -> Result<HashMap<Uid, String>>
where
    A: AsyncRead + AsyncWrite + Unpin + Send,
    B: AsyncRead + AsyncWrite + Unpin + Send,
{
    let maildrop = pop3.list().await?;
    let sizes_agree = inbox
        .iter()
        .map(|message| message.size)
        .eq(maildrop.iter().map(|message| message.size));
    if sizes_agree || inbox.is_empty() || maildrop.is_empty() {
        return Ok(distinct_uidls(inbox.iter().zip(&maildrop).collect()));
    }
    let mut groups = Groups::default();
    for batch in inbox.chunks(OLD_SERVER_HEADER_BATCH_MAX) {
        let uids: Vec<Uid> = batch.iter().map(|message| message.uid).collect();
        for (uid, header) in imap.fetch_headers(&uids).await? {
            groups
                .of(&header)
                .imap
                .extend(batch.iter().find(|message| message.uid == uid));
        }
    }
    for batch in maildrop.chunks(OLD_SERVER_HEADER_BATCH_MAX) {
        let numbers: Vec<u32> = batch.iter().map(|message| message.number).collect();
        for (number, header) in pop3.headers(&numbers).await? {
            groups
                .of(&header)
                .pop3
                .extend(batch.iter().find(|message| message.number == number));
        }
    }
    Ok(distinct_uidls(
        groups.by_header.values().flat_map(Group::pairs).collect(),
    ))
}

/// Drops empty UIDLs. If the server gave several messages the same UIDL, the oldest keeps it.
fn distinct_uidls(mut pairs: Vec<Pair<'_>>) -> HashMap<Uid, String> {
    let mut seen = HashSet::new();
    pairs.sort_by_key(|(imap, _)| imap.uid);
    pairs.retain(|(_, pop3)| !pop3.uidl.is_empty() && seen.insert(&pop3.uidl));
    pairs.iter().map(|(imap, pop3)| (imap.uid, pop3.uidl.clone())).collect()
}

/// The messages of both protocols, grouped by a hash of their header.
#[derive(Default)]
struct Groups<'a> {
    /// Its key is random, so a sender cannot construct a collision.
    hasher: RandomState,
    by_header: HashMap<u64, Group<'a>>,
}

#[derive(Default)]
struct Group<'a> {
    imap: Vec<&'a RemoteMessage>,
    pop3: Vec<&'a Pop3Message>,
    /// Whether the header has any field. An empty header identifies nothing.
    has_fields: bool,
}

impl<'a> Groups<'a> {
    fn of(&mut self, header: &[u8]) -> &mut Group<'a> {
        let lines = comparable_lines(header);
        let group = self.by_header.entry(self.hasher.hash_one(&lines)).or_default();
        group.has_fields = !lines.is_empty();
        group
    }
}

impl<'a> Group<'a> {
    /// The pairs that are certain.
    fn pairs(&self) -> Vec<Pair<'a>> {
        match (self.imap.as_slice(), self.pop3.as_slice()) {
            _ if !self.has_fields => Vec::new(),
            ([imap], [pop3]) => vec![(imap, pop3)],
            _ => self.pairs_by_size(),
        }
    }

    fn pairs_by_size(&self) -> Vec<Pair<'a>> {
        let imap = by_size(self.imap.iter().map(|message| (message.size, *message)));
        let pop3 = by_size(self.pop3.iter().map(|message| (message.size, *message)));
        let common: Vec<_> = imap.keys().filter(|size| pop3.contains_key(size)).collect();
        // If each side has a size that the other lacks, they may count differently, and equal sizes prove nothing.
        if common.len() < imap.len().min(pop3.len()) {
            return Vec::new();
        }
        common
            .into_iter()
            .filter_map(|size| imap[size].zip(pop3[size]))
            .collect()
    }
}

/// Maps each size to the message that has it, or to `None` if several do.
fn by_size<T>(messages: impl Iterator<Item = (u64, T)>) -> HashMap<u64, Option<T>> {
    let mut map = HashMap::new();
    for (size, message) in messages {
        map.entry(size)
            .and_modify(|several| *several = None)
            .or_insert(Some(message));
    }
    map
}

/// The lines of a header, without line ends and without the server's state fields.
fn comparable_lines(header: &[u8]) -> Vec<&[u8]> {
    let lines = header
        .split(|byte| *byte == b'\n')
        .map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    let mut is_state_field = false;
    let is_comparable = |line: &&[u8]| {
        if !line[0].is_ascii_whitespace() {
            let name = line.split(|byte| *byte == b':').next().unwrap_or_default();
            is_state_field = STATE_FIELDS
                .iter()
                .any(|field| name.eq_ignore_ascii_case(field.as_bytes()));
        }
        !is_state_field
    };
    lines
        .take_while(|line| !line.is_empty())
        .filter(is_comparable)
        .collect()
}
