//! The state of an account, and claims about it. A claim is what a response says about the state, or about a command's effect, at
//! one instant.
//!
//! Must not know: connections, and the order in which claims arrive.

pub(super) mod jmap;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;

use self::jmap::JmapClaim;
use super::command::{Change, Content, Flags};

/// A line of the transcript, as a point in time.
pub(super) type Line = usize;
/// The end of a command that got no answer.
pub(super) const NEVER: Line = Line::MAX;

/// The range of transcript lines from a command to its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Span {
    pub(super) begin: Line,
    pub(super) end: Line,
}

/// A message as a session knows it. EXISTS announces messages without their UIDs.
#[derive(Clone, Copy, Debug)]
pub(super) enum MessageRef {
    Uid(u32),
    /// The key under which the history records the UID, if the session ever learns it.
    Slot(usize),
}

/// What a mailbox name refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Nothing,
    /// Only a parent of other names: `\Noselect`.
    Level,
    Mailbox,
}

/// A statement about one message.
#[derive(Clone, Copy, Debug)]
pub(super) enum Fact {
    Exists,
    Flags(Flags),
    /// One flag, and whether it is set.
    Flag(Flags, bool),
    Is(Content),
    /// The UID refers to different content, or the message is gone.
    IsNot(Content),
}

/// The destination of new messages.
#[derive(Clone, Debug)]
pub(super) enum Target {
    /// The UIDVALIDITY and the new UIDs, as the answer gives them.
    Reported(u32, Vec<u32>),
    /// No answer came. A RENAME may have happened between the name lookup and the change.
    Named(String),
}

/// What must be true of a message for a STORE to take effect on it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Precondition {
    Anything,
    Flags(Flags),
    Gone,
}

/// A statement about the account. It identifies a mailbox by UIDVALIDITY wherever a RENAME must not matter.
#[derive(Clone, Debug)]
pub(super) enum Claim {
    /// A name is one of these kinds, or else the given mailbox is deleted.
    Name(String, &'static [Kind], Option<u32>),
    /// A name refers to a mailbox. `values` are as in STATUS. Its UIDNEXT is at most `uid_next_max`.
    Mailbox {
        name: String,
        validity: u32,
        values: BTreeMap<String, u64>,
        uid_next_max: u32,
    },
    /// All names that begin with `m`, each with its kind and whether it has children.
    List(BTreeMap<String, (Kind, bool)>),
    Deleted(u32),
    /// One of these messages is gone.
    Gone(u32, Vec<u32>),
    Message(u32, MessageRef, Fact),
    /// All messages of a mailbox, with the flags that the client knows.
    Snapshot {
        validity: u32,
        messages: Vec<(MessageRef, Option<Flags>)>,
        /// Expunged messages may be among them.
        may_include_expunged: bool,
        uid_next_min: u32,
    },
    /// A read that need not be true if this mailbox is deleted.
    UnlessDeleted(u32, Box<Claim>),
    Append(Target, Vec<(Content, Flags)>),
    Copy {
        validity: u32,
        requested_uids: Vec<u32>,
        /// The messages that existed, if the answer lists them.
        copied: Option<Vec<u32>>,
        target: Target,
        moves: bool,
    },
    Store(u32, Vec<(u32, Precondition)>, Change),
    /// A STORE that picks its messages by a condition, and whose answer never came.
    StoreSome(u32, Vec<u32>, Change),
    /// Expunges among these UIDs, or among all messages if `None`.
    Expunge(u32, Option<Vec<u32>>),
    Create(String),
    Delete(String),
    Rename(String, String),
    Jmap(JmapClaim),
}

impl Claim {
    /// Whether the claim can change the model: by a change of the account, or by revealing a UIDVALIDITY or an id.
    pub(super) fn has_successors(&self) -> bool {
        !matches!(
            self,
            Self::Name(..)
                | Self::Jmap(JmapClaim::Emails(_) | JmapClaim::Refused(..))
                | Self::List(_)
                | Self::Deleted(_)
                | Self::Gone(..)
                | Self::Message(..)
                | Self::Snapshot { .. }
                | Self::UnlessDeleted(..)
        )
    }

    /// Fills in the UIDs that sessions have learned since the claim was made.
    pub(super) fn resolve(&mut self, uids: &[Option<u32>]) {
        let resolve = |message_ref: &mut MessageRef| {
            if let MessageRef::Slot(slot) = *message_ref {
                *message_ref = uids[slot].map_or(*message_ref, MessageRef::Uid);
            }
        };
        match self {
            Self::Message(_, message_ref, _) => resolve(message_ref),
            Self::Snapshot { messages, .. } => messages.iter_mut().for_each(|(message_ref, _)| resolve(message_ref)),
            Self::UnlessDeleted(_, claim) => claim.resolve(uids),
            _ => {}
        }
    }
}

#[derive(Clone, Copy, Hash)]
struct Message {
    uid: u32,
    content: Content,
    flags: Flags,
    /// The command that set `\Deleted`.
    marked_by: Option<Span>,
    /// The end of the last command that cleared `\Deleted`; 0 if none did.
    unmarked_at: Line,
}

impl Message {
    fn set_flags(&mut self, flags: Flags, command_span: Span) {
        self.flags = flags;
        if self.marked_by.is_some() && !flags.has(Flags::DELETED) {
            self.unmarked_at = command_span.end;
        }
        self.marked_by = flags
            .has(Flags::DELETED)
            .then_some(self.marked_by.unwrap_or(command_span));
    }
}

#[derive(Clone, Default, Hash)]
struct Mailbox {
    is_level: bool,
    former_names: BTreeSet<String>,
    /// Unknown until a response shows it.
    validity: Option<u32>,
    /// The MAILBOXID, also unknown until then.
    id: Option<String>,
    /// The highest UIDVALIDITY known when the mailbox was created (DESIGN M5).
    validity_floor: u32,
    last_uid: u32,
    messages: Vec<Message>,
}

impl Mailbox {
    fn get(&self, uid: u32) -> Option<&Message> {
        self.messages.iter().find(|message| message.uid == uid)
    }

    fn add(&mut self, messages: &[(Content, Flags)], command_span: Span) {
        for (content, flags) in messages.iter().copied() {
            self.last_uid += 1;
            self.messages.push(Message {
                uid: self.last_uid,
                content,
                flags,
                marked_by: flags.has(Flags::DELETED).then_some(command_span),
                unmarked_at: 0,
            });
        }
    }

    fn has_value(&self, item: &str, value: u64) -> bool {
        let count_with = |flag| self.messages.iter().filter(|message| message.flags.has(flag)).count();
        let count = match item {
            "MESSAGES" => self.messages.len(),
            "UNSEEN" => self.messages.len() - count_with(Flags::SEEN),
            "DELETED" => count_with(Flags::DELETED),
            "UIDNEXT" => self.last_uid as usize + 1,
            _ => return false,
        };
        count as u64 == value
    }

    fn has_fact(&self, uid: u32, fact: Fact) -> bool {
        self.get(uid).is_some_and(|message| match fact {
            Fact::Exists => true,
            Fact::Flags(flags) => message.flags == flags,
            Fact::Flag(flag, is_set) => message.flags.has(flag) == is_set,
            Fact::Is(content) => message.content == content,
            Fact::IsNot(content) => message.content != content,
        })
    }

    fn matches(&self, shown: &[(MessageRef, Option<Flags>)], may_include_expunged: bool) -> bool {
        let (mut found, mut without_uid) = (0, 0);
        for (which, flags) in shown {
            let MessageRef::Uid(uid) = which else {
                without_uid += 1;
                continue;
            };
            match self.get(*uid) {
                Some(message) if flags.is_none_or(|flags| flags == message.flags) => found += 1,
                None if may_include_expunged => {}
                _ => return false,
            }
        }
        let others = self.messages.len().saturating_sub(found);
        others == without_uid || may_include_expunged && others < without_uid
    }
}

/// The model's state of one account. Clones share unchanged mailboxes.
#[derive(Clone, Hash)]
pub(super) struct Account {
    mailboxes: BTreeMap<Rc<str>, Rc<Mailbox>>,
    /// Every UIDVALIDITY seen, including those of deleted mailboxes.
    validities: Rc<BTreeSet<u32>>,
    /// The same for the ids.
    ids: Rc<BTreeSet<String>>,
}

fn is_below(name: &str, parent: &str) -> bool {
    name.strip_prefix(parent).is_some_and(|rest| rest.starts_with('/'))
}

/// Returns all subsets of `items`.
fn subsets<T: Copy>(items: &[T]) -> Vec<Vec<T>> {
    items.iter().fold(vec![Vec::new()], |without, item| {
        let with = without.iter().map(|some| [some.as_slice(), &[*item]].concat());
        with.chain(without.iter().cloned()).collect()
    })
}

impl Account {
    /// A new account: its INBOX is empty.
    pub(super) fn new() -> Self {
        Self {
            mailboxes: BTreeMap::from([("INBOX".into(), Rc::default())]),
            validities: Rc::default(),
            ids: Rc::default(),
        }
    }

    fn kind(&self, name: &str) -> Kind {
        match self.mailboxes.get(name) {
            None => Kind::Nothing,
            Some(mailbox) if mailbox.is_level => Kind::Level,
            Some(_) => Kind::Mailbox,
        }
    }

    fn has_children(&self, name: &str) -> bool {
        self.mailboxes.keys().any(|other| is_below(other, name))
    }

    fn get(&self, validity: u32) -> Option<&Mailbox> {
        let found = self
            .mailboxes
            .values()
            .find(|mailbox| mailbox.validity == Some(validity));
        found.map(Rc::as_ref)
    }

    fn get_mut(&mut self, validity: u32) -> Option<&mut Mailbox> {
        let found = self
            .mailboxes
            .values_mut()
            .find(|mailbox| mailbox.validity == Some(validity));
        found.map(Rc::make_mut)
    }

    fn is_deleted(&self, validity: u32) -> bool {
        self.validities.contains(&validity) && self.get(validity).is_none()
    }

    fn is_gone(&self, validity: u32, uid: u32) -> bool {
        let is_expunged = |mailbox: &Mailbox| uid <= mailbox.last_uid && mailbox.get(uid).is_none();
        self.get(validity).is_some_and(is_expunged) || self.is_deleted(validity)
    }

    /// Whether a read claim is true in the current state.
    pub(super) fn satisfies(&self, claim: &Claim) -> bool {
        match claim {
            Claim::Name(name, kinds, or_deleted) => {
                kinds.contains(&self.kind(name)) || or_deleted.is_some_and(|validity| self.is_deleted(validity))
            }
            Claim::Mailbox {
                name,
                validity,
                values,
                uid_next_max,
            } => self.mailboxes.get(name.as_str()).is_some_and(|mailbox| {
                mailbox.validity == Some(*validity)
                    && mailbox.last_uid < *uid_next_max
                    && values.iter().all(|(item, value)| mailbox.has_value(item, *value))
            }),
            Claim::List(listed) => {
                let names = self.mailboxes.keys().filter(|name| name.starts_with('m'));
                let all = names.map(|name| (&**name, (self.kind(name), self.has_children(name))));
                all.eq(listed.iter().map(|(name, listed_entry)| (name.as_str(), *listed_entry)))
            }
            Claim::Deleted(validity) => self.is_deleted(*validity),
            Claim::UnlessDeleted(validity, claim) => self.is_deleted(*validity) || self.satisfies(claim),
            Claim::Gone(validity, uids) => uids.iter().any(|uid| self.is_gone(*validity, *uid)),
            Claim::Message(_, MessageRef::Slot(_), _) => true,
            Claim::Message(validity, MessageRef::Uid(uid), fact) => {
                self.get(*validity).is_some_and(|mailbox| mailbox.has_fact(*uid, *fact))
                    || matches!(fact, Fact::IsNot(_)) && self.is_gone(*validity, *uid)
            }
            Claim::Snapshot {
                validity,
                messages,
                may_include_expunged,
                uid_next_min,
            } => self.get(*validity).is_some_and(|mailbox| {
                mailbox.last_uid + 1 >= *uid_next_min && mailbox.matches(messages, *may_include_expunged)
            }),
            Claim::Jmap(claim) => self.satisfies_jmap(claim),
            _ => false,
        }
    }

    /// Returns the states that may follow a claim by the command at `command_span`. Empty if the claim is not possible now.
    pub(super) fn successors(&self, claim: &Claim, command_span: Span) -> Vec<Self> {
        let to_vec = |state: Option<Self>| Vec::from_iter(state);
        match claim {
            Claim::Mailbox { name, validity, .. } => to_vec(
                self.learn_validity(name, *validity)
                    .filter(|next| next.satisfies(claim)),
            ),
            Claim::Append(target, messages) => self.add(target, messages, command_span),
            Claim::Copy {
                validity,
                requested_uids: named,
                copied,
                target,
                moves,
            } => {
                let Some(from) = self.get(*validity) else {
                    return Vec::new();
                };
                let found = named.iter().filter_map(|uid| from.get(*uid));
                let (uids, messages): (Vec<_>, Vec<_>) = found.map(|it| (it.uid, (it.content, it.flags))).unzip();
                if copied.as_ref().is_some_and(|copied| *copied != uids) {
                    return Vec::new();
                }
                let mut states = self.add(target, &messages, command_span);
                for from in states
                    .iter_mut()
                    .filter(|_| *moves)
                    .filter_map(|it| it.get_mut(*validity))
                {
                    from.messages.retain(|message| !uids.contains(&message.uid));
                }
                states
            }
            Claim::Store(validity, uids, change) => to_vec(self.store(*validity, uids, *change, command_span)),
            Claim::StoreSome(validity, uids, change) => {
                let uids: Vec<_> = uids.iter().map(|uid| (*uid, Precondition::Anything)).collect();
                let store = |some: Vec<_>| self.store(*validity, &some, *change, command_span);
                subsets(&uids).into_iter().filter_map(store).collect()
            }
            Claim::Expunge(validity, among) => self.expunge(*validity, among.as_deref(), command_span),
            Claim::Create(name) => to_vec(self.create(name)),
            Claim::Delete(name) => to_vec(self.delete(name)),
            Claim::Rename(from, to) => to_vec(self.rename(from, to, command_span)),
            Claim::Jmap(claim) => to_vec(self.jmap_successor(claim, command_span)),
            _ => Vec::new(),
        }
    }

    /// Records the first sighting of a mailbox's UIDVALIDITY. No other mailbox may ever have had that value.
    fn learn_validity(&self, name: &str, validity: u32) -> Option<Self> {
        let mailbox = self.mailboxes.get(name)?;
        let is_new = validity > mailbox.validity_floor && !self.validities.contains(&validity);
        let mut next = (is_new && mailbox.validity.is_none() && !mailbox.is_level).then(|| self.clone())?;
        let mailbox = Rc::make_mut(next.mailboxes.get_mut(name)?);
        (mailbox.validity, mailbox.validity_floor) = (Some(validity), 0);
        Rc::make_mut(&mut next.validities).insert(validity);
        Some(next)
    }

    fn add(&self, target: &Target, messages: &[(Content, Flags)], command_span: Span) -> Vec<Self> {
        let is_target = |name: &str, mailbox: &Mailbox| match target {
            Target::Reported(validity, uids) => {
                let next = (mailbox.last_uid + 1..).take(messages.len());
                mailbox.validity == Some(*validity) && next.eq(uids.iter().copied())
            }
            Target::Named(named) => !mailbox.is_level && (name == named || mailbox.former_names.contains(named)),
        };
        let targets = self.mailboxes.iter().filter(|(name, mailbox)| is_target(name, mailbox));
        let add = |(name, mailbox): (&Rc<str>, &Rc<Mailbox>)| {
            let (mut next, mut mailbox) = (self.clone(), mailbox.clone());
            Rc::make_mut(&mut mailbox).add(messages, command_span);
            next.mailboxes.insert(name.clone(), mailbox);
            next
        };
        targets.map(add).collect()
    }

    /// Expunged messages are skipped (RFC 2180, section 4.2).
    fn store(&self, validity: u32, uids: &[(u32, Precondition)], change: Change, command_span: Span) -> Option<Self> {
        let mut next = self.clone();
        for message in &mut next.get_mut(validity)?.messages {
            match uids.iter().find(|(uid, _)| *uid == message.uid) {
                None => {}
                Some((_, Precondition::Gone)) => return None,
                Some((_, Precondition::Flags(flags))) if *flags != message.flags => return None,
                Some(_) => message.set_flags(change.apply(message.flags), command_span),
            }
        }
        Some(next)
    }

    /// Removes only messages with `\Deleted`. Such messages may stay if the command that marked them had not ended when this
    /// EXPUNGE began. The messages that one such command marked are removed together or stay together. The exception is a message
    /// that lost an earlier `\Deleted` mark meanwhile: the EXPUNGE may remove it because of that earlier mark.
    fn expunge(&self, validity: u32, among: Option<&[u32]>, command_span: Span) -> Vec<Self> {
        let Some(mailbox) = self.get(validity) else {
            return Vec::new();
        };
        let is_named = |message: &Message| among.is_none_or(|uids| uids.contains(&message.uid));
        let mark = |message: &Message| {
            let independent_uid = (message.unmarked_at > command_span.begin).then_some(message.uid);
            Some((message.marked_by.filter(|_| is_named(message))?, independent_uid))
        };
        let marks = mailbox.messages.iter().filter_map(mark);
        let overlapping: BTreeSet<_> = marks.filter(|(mark, _)| mark.end > command_span.begin).collect();
        let expunge = |spared: Vec<_>| {
            let mut next = self.clone();
            let stays = |message: &Message| mark(message).is_none_or(|mark| spared.contains(&mark));
            next.get_mut(validity)?.messages.retain(stays);
            Some(next)
        };
        let choices = subsets(&Vec::from_iter(overlapping));
        choices.into_iter().filter_map(expunge).collect()
    }

    fn new_mailbox(&self) -> Mailbox {
        Mailbox {
            validity_floor: self.validities.last().copied().unwrap_or(0),
            ..Mailbox::default()
        }
    }

    /// Creates a name and any missing parents (RFC 3501, section 6.3.3).
    fn create_with_parents(&mut self, name: &str) {
        let new = Rc::new(self.new_mailbox());
        for end in name.match_indices('/').map(|(at, _)| at).chain([name.len()]) {
            self.mailboxes.entry(name[..end].into()).or_insert_with(|| new.clone());
        }
    }

    /// Removes `\Noselect` names that no longer have children.
    fn prune(&mut self) {
        let names: Vec<_> = self.mailboxes.keys().rev().cloned().collect();
        for name in names {
            if self.kind(&name) == Kind::Level && !self.has_children(&name) {
                self.mailboxes.remove(&name);
            }
        }
    }

    fn create(&self, name: &str) -> Option<Self> {
        let mut next = (self.kind(name) != Kind::Mailbox).then(|| self.clone())?;
        next.create_with_parents(name);
        Rc::make_mut(next.mailboxes.get_mut(name)?).is_level = false;
        Some(next)
    }

    fn delete(&self, name: &str) -> Option<Self> {
        let mut next = (self.kind(name) == Kind::Mailbox).then(|| self.clone())?;
        let level = Mailbox {
            is_level: true,
            ..self.new_mailbox()
        };
        next.mailboxes.insert(name.into(), Rc::new(level));
        next.prune();
        Some(next)
    }

    /// RFC 3501, section 6.3.5: children are renamed too. Renaming INBOX moves its messages, and INBOX remains.
    fn rename(&self, from: &str, to: &str, command_span: Span) -> Option<Self> {
        let is_possible = self.kind(from) != Kind::Nothing && self.kind(to) == Kind::Nothing;
        let mut next = is_possible.then(|| self.clone())?;
        next.create_with_parents(to);
        if from == "INBOX" {
            let moved_messages = std::mem::take(&mut Rc::make_mut(next.mailboxes.get_mut(from)?).messages);
            let messages: Vec<_> = moved_messages
                .iter()
                .map(|message| (message.content, message.flags))
                .collect();
            Rc::make_mut(next.mailboxes.get_mut(to)?).add(&messages, command_span);
            return Some(next);
        }
        for name in self
            .mailboxes
            .keys()
            .filter(|name| &***name == from || is_below(name, from))
        {
            let mut mailbox = next.mailboxes.remove(name)?;
            Rc::make_mut(&mut mailbox).former_names.insert(name.to_string());
            next.mailboxes.insert(name.replacen(from, to, 1).into(), mailbox);
        }
        next.prune();
        Some(next)
    }
}

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, mailbox) in &self.mailboxes {
            let (kind, validity, next) = (self.kind(name), mailbox.validity, mailbox.last_uid + 1);
            write!(f, "\n  {name}: {kind:?}, UIDVALIDITY {validity:?}, UIDNEXT {next}")?;
            mailbox.id.iter().try_for_each(|id| write!(f, ", id {id}"))?;
            for message in &mailbox.messages {
                write!(f, "\n    UID {} {:?} {:?}", message.uid, message.content, message.flags)?;
            }
        }
        Ok(())
    }
}
