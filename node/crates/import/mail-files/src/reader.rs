//! Turns the records of any format into messages: assigns UIDs and UIDLs, validates keywords, and loads the content.
//!
//! A stored UID is kept if it is above that of the message before, and not above the last UID that the folder says it has assigned.
//! Any other message gets a UID that the old server has never used, so no client takes it for another message.

use std::io;
use std::path::PathBuf;

use mail_model::{FlagSet, InternalDate, Uid, UidValidity};

use crate::content::{Content, Extent};
use crate::flags::{KeywordCheck, StoredFlags};
use crate::problem::{Problem, Problems};

/// A message of a folder.
#[derive(Debug)]
pub struct Message {
    /// Strictly ascending within the folder.
    pub uid: Uid,
    /// Flags and keywords.
    pub flags: FlagSet,
    /// When the message was received.
    pub date: InternalDate,
    /// What the old POP3 server answered to UIDL. Only for the INBOX.
    pub uidl: Option<String>,
    /// The bytes.
    pub content: Content,
}

/// A message as its format stores it.
pub(crate) struct Record {
    pub(crate) uid: Option<Uid>,
    pub(crate) flags: StoredFlags,
    pub(crate) date: InternalDate,
    pub(crate) uidl: Option<String>,
    pub(crate) extent: Extent,
}

/// What a parser found next.
pub(crate) enum Step {
    Record(Record),
    /// A message that cannot be read. It uses up a UID, so that the others have the same UIDs once it is repaired.
    Unreadable(Option<Uid>, Problem),
    /// No message, but possibly problems.
    Skipped,
    End,
}

/// The parser of one format.
pub(crate) trait Records: Send {
    fn numbers(&self) -> Numbers;

    /// An error ends the folder.
    fn step(&mut self, problems: &mut Problems) -> io::Result<Step>;
}

/// What a folder stores about its numbers.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Numbers {
    pub(crate) validity: Option<UidValidity>,
    /// The highest UID that was ever assigned.
    pub(crate) last_uid: u32,
    pub(crate) uidl_format: Option<UidlFormat>,
}

/// How a POP3 server computes a UIDL that is not stored.
#[derive(Clone, Copy, Debug)]
pub(crate) enum UidlFormat {
    Uw,
    Dovecot,
}

impl Numbers {
    fn uidl(self, uid: Uid) -> Option<String> {
        let (validity, uid) = (self.validity?.get(), uid.get());
        Some(match self.uidl_format? {
            UidlFormat::Uw => format!("{validity:08x}{uid:08x}"),
            UidlFormat::Dovecot => format!("{uid:08x}{validity:08x}"),
        })
    }
}

/// Iterates over the messages of a folder, and goes on after a [`Problem`] wherever possible.
pub struct FolderReader {
    /// `None` after the end.
    records: Option<Box<dyn Records>>,
    path: PathBuf,
    is_inbox: bool,
    numbers: Numbers,
    previous_uid: Option<Uid>,
    renumbered_count: u64,
    keywords: KeywordCheck,
    problems: Problems,
}

impl FolderReader {
    pub(crate) fn new(records: Box<dyn Records>, path: PathBuf, is_inbox: bool, problems: Problems) -> Self {
        let mut numbers = records.numbers();
        if numbers.validity.is_none() {
            numbers.last_uid = 0;
        }
        Self {
            records: Some(records),
            path,
            is_inbox,
            numbers,
            previous_uid: None,
            renumbered_count: 0,
            keywords: KeywordCheck::default(),
            problems,
        }
    }

    /// `None` if the source stores no usable numbers. The UIDs then count from 1.
    #[must_use]
    pub fn uid_validity(&self) -> Option<UidValidity> {
        self.numbers.validity
    }

    /// After the last message, what the old server would show. Before that, a lower bound of it.
    #[must_use]
    pub fn uid_next(&self) -> Uid {
        Uid(Uid::MIN.0.saturating_add(self.numbers.last_uid))
    }

    /// `None` if the UIDs are used up.
    fn assign_uid(&mut self, stored: Option<Uid>) -> Option<Uid> {
        let stored = stored.filter(|_| self.numbers.validity.is_some());
        let is_usable = |uid: &Uid| Some(*uid) > self.previous_uid && uid.get() <= self.numbers.last_uid;
        let uid = stored.filter(is_usable).unwrap_or_else(|| self.uid_next());
        // The highest number is left for UIDNEXT.
        uid.next()?;
        self.renumbered_count += u64::from(stored.is_some_and(|stored| stored != uid));
        self.numbers.last_uid = self.numbers.last_uid.max(uid.get());
        self.previous_uid = Some(uid);
        Some(uid)
    }

    fn message(&mut self, record: Record) -> Result<Message, Problem> {
        let path = record.extent.source.path.clone();
        let offset = record.extent.ranges.first().map_or(0, |range| range.start);
        let loss = |detail: String| Problem::loss(&path, detail).at(offset);
        let uid = self.assign_uid(record.uid);
        let uid = uid.ok_or_else(|| loss("the folder has no UID left for the message".to_owned()))?;
        let uidl = self.is_inbox.then(|| record.uidl.or_else(|| self.numbers.uidl(uid)));
        Ok(Message {
            uid,
            content: Content::load(record.extent).map_err(|error| loss(error.to_string()))?,
            flags: self.keywords.validate(record.flags, &self.path, &mut self.problems),
            date: record.date,
            uidl: uidl.flatten(),
        })
    }

    fn end(&mut self) {
        self.records = None;
        if self.renumbered_count > 0 {
            let count = self.renumbered_count;
            let detail = format!("messages that got a new UID because the stored one is out of order: {count}");
            self.problems.push_back(Problem::note(&self.path, detail));
        }
    }
}

impl Iterator for FolderReader {
    type Item = Result<Message, Problem>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(problem) = self.problems.pop_front() {
                return Some(Err(problem));
            }
            match self.records.as_mut()?.step(&mut self.problems) {
                Ok(Step::Record(record)) => return Some(self.message(record)),
                Ok(Step::Unreadable(uid, problem)) => {
                    self.assign_uid(uid);
                    return Some(Err(problem));
                }
                Ok(Step::Skipped) => {}
                Ok(Step::End) => self.end(),
                Err(error) => {
                    let detail = format!("read the rest of the folder: {error}");
                    self.problems.push_back(Problem::loss(&self.path, detail));
                    self.end();
                }
            }
        }
    }
}
