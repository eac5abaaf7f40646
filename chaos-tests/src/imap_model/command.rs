//! The commands that clients send, and their text.

use std::collections::BTreeMap;
use std::fmt;

/// What a client has enabled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Extensions {
    pub(super) rev2: bool,
    pub(super) condstore: bool,
    /// Only together with `condstore`.
    pub(super) qresync: bool,
}

impl Extensions {
    /// Returns the arguments of the ENABLE command for these extensions.
    pub(super) fn names(self) -> Vec<&'static str> {
        let all = [
            (self.rev2, "IMAP4rev2"),
            (self.condstore && !self.qresync, "CONDSTORE"),
            (self.qresync, "QRESYNC"),
        ];
        all.into_iter()
            .filter(|(is_enabled, _)| *is_enabled)
            .map(|(_, name)| name)
            .collect()
    }
}

/// A set of flags, one bit for each of [`Flags::NAMES`]. `\Recent` is not among them.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Flags(pub(super) u8);

impl Flags {
    pub(super) const NAMES: [&str; 6] = ["\\Seen", "\\Deleted", "\\Flagged", "\\Draft", "$One", "$Two"];
    pub const SEEN: Self = Self(1);
    pub const DELETED: Self = Self(2);
    pub(super) const DRAFT: Self = Self(8);

    pub(super) fn has(self, flag: Self) -> bool {
        self.0 & flag.0 != 0
    }

    pub(super) fn names(self) -> impl Iterator<Item = &'static str> {
        let named = Self::NAMES.into_iter().enumerate();
        named.filter_map(move |(bit, name)| self.has(Self(1 << bit)).then_some(name))
    }
}

impl fmt::Debug for Flags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({})", self.names().collect::<Vec<_>>().join(" "))
    }
}

/// What STORE does.
#[derive(Clone, Copy, Debug)]
pub enum Change {
    Add(Flags),
    Remove(Flags),
    Replace(Flags),
}

impl Change {
    pub(super) fn apply(self, old: Flags) -> Flags {
        match self {
            Self::Add(flags) => Flags(old.0 | flags.0),
            Self::Remove(flags) => Flags(old.0 & !flags.0),
            Self::Replace(flags) => flags,
        }
    }
}

/// The `X-Mailer` of a message that the server writes for a JMAP client.
pub(super) const COMPOSER: &str = "model";

/// Identifies the contents of a message. Each APPEND, and each new email, uses new contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Content(pub u32);

impl Content {
    pub(super) fn subject(self) -> String {
        format!("m{:03}x", self.0)
    }

    pub(super) fn with_subject(subject: &str) -> Option<Self> {
        Some(Self(subject.strip_prefix('m')?.strip_suffix('x')?.parse().ok()?))
    }

    /// The messages of a conversation form a thread.
    pub(super) fn conversation(self) -> u32 {
        self.0 / 3 % 5
    }

    /// The message id that its conversation refers to.
    pub(super) fn reference(self) -> String {
        format!("c{}@test", self.conversation())
    }

    pub(super) fn text(self) -> String {
        let (subject, reference) = (self.subject(), self.reference());
        format!("Subject: {subject}\r\nMessage-ID: <{subject}@test>\r\nReferences: <{reference}>\r\n\r\n{subject}\r\n")
    }

    /// Parses a message text. Returns `None` if no client has sent such a text.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (header, body) = text.split_once("\r\n\r\n")?;
        let field = |name| header.lines().find_map(|line| line.strip_prefix(name));
        let content = Self::with_subject(field("Subject: ")?)?;
        // The server may end the text with a soft line break of quoted-printable.
        let is_composed =
            field("X-Mailer: ") == Some(COMPOSER) && body.trim_end_matches(['=', '\r', '\n']) == content.subject();
        (is_composed || content.text() == text).then_some(content)
    }
}

/// A sequence set.
#[derive(Clone, Debug)]
pub struct Set {
    pub by_uid: bool,
    /// The ends of a range may be in either order. `None` is `*`.
    pub ranges: Vec<(u32, Option<u32>)>,
}

impl Set {
    /// `last` is the highest number in use.
    pub(super) fn has(&self, number: u32, last: u32) -> bool {
        self.ranges.iter().any(|(from, to)| {
            let to = to.unwrap_or(last);
            (to.min(*from)..=to.max(*from)).contains(&number)
        })
    }
}

impl fmt::Display for Set {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ranges = self.ranges.iter().map(|range| match *range {
            (from, None) => format!("{from}:*"),
            (from, Some(to)) if from == to => from.to_string(),
            (from, Some(to)) => format!("{from}:{to}"),
        });
        f.write_str(&ranges.collect::<Vec<_>>().join(","))
    }
}

/// What FETCH asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Items {
    Uid,
    Flags,
    /// Flags and the whole message.
    Peek,
    /// The same with EMAILID and THREADID.
    Ids,
    /// Flags and the whole message, and sets `\Seen`.
    Body,
    /// Flags, with CHANGEDSINCE.
    ChangedSince(u64),
}

/// What SEARCH looks for.
#[derive(Clone, Debug)]
pub enum Key {
    Within(Set),
    /// One flag, and whether a message has to have it.
    Flag(Flags, bool),
    Subject(Content),
}

/// What a QRESYNC client caches about a mailbox between sessions.
#[derive(Clone, Debug)]
pub struct Cache {
    pub(super) validity: u32,
    pub(super) modseq: u64,
    /// By UID, with the flags that the client knows.
    pub(super) messages: BTreeMap<u32, Option<Flags>>,
}

#[derive(Clone, Debug)]
pub enum Command {
    Login(String),
    Enable(Extensions),
    Select {
        name: String,
        is_read_only: bool,
        cache: Option<Cache>,
    },
    Close,
    Unselect,
    Noop,
    Idle,
    Append(String, Vec<(Content, Flags)>),
    Fetch(Set, Items),
    Store {
        set: Set,
        change: Change,
        is_silent: bool,
        unchanged_since: Option<u64>,
    },
    Search {
        by_uid: bool,
        key: Key,
        is_extended: bool,
    },
    Copy {
        set: Set,
        to: String,
        moves: bool,
    },
    Expunge(Option<Set>),
    Status(String),
    /// Lists the mailboxes that clients have created. Their names begin with `m`.
    List,
    Create(String),
    Delete(String),
    Rename(String, String),
}

impl Command {
    /// Returns the command's name, without the UID prefix.
    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Login(_) => "LOGIN",
            Self::Enable(_) => "ENABLE",
            Self::Select { is_read_only: true, .. } => "EXAMINE",
            Self::Select { .. } => "SELECT",
            Self::Close => "CLOSE",
            Self::Unselect => "UNSELECT",
            Self::Noop => "NOOP",
            Self::Idle => "IDLE",
            Self::Append(..) => "APPEND",
            Self::Fetch(..) => "FETCH",
            Self::Store { .. } => "STORE",
            Self::Search { .. } => "SEARCH",
            Self::Copy { moves: true, .. } => "MOVE",
            Self::Copy { .. } => "COPY",
            Self::Expunge(_) => "EXPUNGE",
            Self::Status(_) => "STATUS",
            Self::List => "LIST",
            Self::Create(_) => "CREATE",
            Self::Delete(_) => "DELETE",
            Self::Rename(..) => "RENAME",
        }
    }

    /// Returns the messages that the command works on.
    pub(super) fn set(&self) -> Option<&Set> {
        match self {
            Self::Fetch(set, _) | Self::Store { set, .. } | Self::Copy { set, .. } => Some(set),
            Self::Expunge(set) => set.as_ref(),
            _ => None,
        }
    }

    pub(super) fn is_by_uid(&self) -> bool {
        matches!(self, Self::Search { by_uid: true, .. }) || self.set().is_some_and(|set| set.by_uid)
    }

    /// Whether sequence numbers must not change while the command runs (RFC 3501, section 7.4.1; RFC 7162, section 3.2.10.2).
    pub(super) fn forbids_renumbering(&self, extensions: Extensions) -> bool {
        match self {
            Self::Search {
                key: Key::Within(set), ..
            } if extensions.qresync && !set.by_uid => true,
            Self::Fetch(..) | Self::Store { .. } | Self::Search { .. } => !self.is_by_uid(),
            _ => false,
        }
    }

    /// Returns the command text without tag and line ending.
    pub(super) fn text(&self, extensions: Extensions) -> String {
        let uid = if self.is_by_uid() { "UID " } else { "" };
        let text = format!("{uid}{} {}", self.name(), self.arguments(extensions));
        text.trim_end_matches(' ').to_owned()
    }

    fn arguments(&self, extensions: Extensions) -> String {
        let text_if = |is: bool, text: &'static str| if is { text } else { "" };
        match self {
            Self::Close | Self::Unselect | Self::Noop | Self::Idle | Self::Expunge(None) => String::new(),
            Self::Login(user) => format!("{user} demo"),
            Self::Enable(extensions) => extensions.names().join(" "),
            Self::Select { name, cache: None, .. } | Self::Create(name) | Self::Delete(name) => name.clone(),
            Self::Select {
                name,
                cache: Some(cache),
                ..
            } => format!("{name} (QRESYNC ({} {}))", cache.validity, cache.modseq),
            Self::Append(name, messages) => messages.iter().fold(name.clone(), |line, (content, flags)| {
                let text = content.text();
                format!("{line} {flags:?} {{{}+}}\r\n{text}", text.len())
            }),
            Self::Fetch(set, items) => {
                let modseq = text_if(extensions.condstore, " MODSEQ");
                match items {
                    Items::Uid => format!("{set} (UID)"),
                    Items::Flags => format!("{set} (FLAGS{modseq})"),
                    Items::Peek => format!("{set} (FLAGS{modseq} BODY.PEEK[])"),
                    Items::Ids => format!("{set} (FLAGS{modseq} BODY.PEEK[] EMAILID THREADID)"),
                    Items::Body => format!("{set} (FLAGS{modseq} BODY[])"),
                    Items::ChangedSince(since) => {
                        let vanished = text_if(extensions.qresync, " VANISHED");
                        format!("{set} (FLAGS) (CHANGEDSINCE {since}{vanished})")
                    }
                }
            }
            Self::Store {
                set,
                change,
                is_silent,
                unchanged_since,
            } => {
                let condition = unchanged_since.map_or(String::new(), |since| format!(" (UNCHANGEDSINCE {since})"));
                let (sign, flags) = match change {
                    Change::Add(flags) => ("+", flags),
                    Change::Remove(flags) => ("-", flags),
                    Change::Replace(flags) => ("", flags),
                };
                format!(
                    "{set}{condition} {sign}FLAGS{} {flags:?}",
                    text_if(*is_silent, ".SILENT")
                )
            }
            Self::Search { key, is_extended, .. } => {
                format!("{}{}", text_if(*is_extended, "RETURN (MIN MAX COUNT ALL) "), key.text())
            }
            Self::Copy { set, to, .. } => format!("{set} {to}"),
            Self::Expunge(Some(set)) => set.to_string(),
            Self::Status(name) => {
                let (deleted, modseq) = (
                    text_if(extensions.rev2, " DELETED"),
                    text_if(extensions.condstore, " HIGHESTMODSEQ"),
                );
                format!("{name} (MESSAGES UIDNEXT UIDVALIDITY UNSEEN{deleted}{modseq})")
            }
            Self::List => "\"\" m*".to_owned(),
            Self::Rename(from, to) => format!("{from} {to}"),
        }
    }
}

impl Key {
    fn text(&self) -> String {
        match self {
            Self::Within(set) if set.by_uid => format!("UID {set}"),
            Self::Within(set) => set.to_string(),
            Self::Flag(flag, is_wanted) => {
                let (name, not) = (flag.names().collect::<String>(), if *is_wanted { "" } else { "UN" });
                match name.strip_prefix('\\') {
                    Some(system) => format!("{not}{}", system.to_ascii_uppercase()),
                    None => format!("{not}KEYWORD {name}"),
                }
            }
            Self::Subject(content) => format!("SUBJECT {}", content.subject()),
        }
    }
}
