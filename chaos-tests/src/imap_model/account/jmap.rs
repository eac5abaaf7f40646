//! The account as JMAP shows and changes it (RFC 8621). An email is all messages with one content that lack `\Deleted`.
//!
//! Invariant: a mailbox gets its id from the first claim that shows one, and no other mailbox ever has that id.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::{Account, Kind, Message, Span, is_below};
use crate::imap_model::command::{Change, Content, Flags};

/// Ids of mailboxes.
pub(crate) type Places = BTreeSet<String>;
/// Each email, with its keywords and its mailboxes.
pub(crate) type Emails = BTreeMap<Content, (Flags, Places)>;

/// A Mailbox object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Listed {
    pub(crate) id: String,
    pub(crate) is_level: bool,
    /// Emails, unread emails, threads and unread threads.
    pub(crate) counts: [usize; 4],
}

/// A change of an email's mailboxes.
#[derive(Clone, Debug, Default)]
pub(crate) struct PlaceChange {
    pub(crate) added: Places,
    pub(crate) removed: Places,
    /// The email leaves all that are not added.
    pub(crate) replaces: bool,
}

impl PlaceChange {
    fn leaves(&self, id: &str) -> bool {
        !self.added.contains(id) && (self.replaces || self.removed.contains(id))
    }
}

/// A change of one object. It names mailboxes by id, and a parent of `None` is the top level.
#[derive(Clone, Debug)]
pub(crate) enum Operation {
    AddEmail(Content, Flags, Places),
    UpdateEmail(Content, Change, PlaceChange),
    DestroyEmail(Content),
    /// The parent and the name.
    CreateMailbox(Option<String>, &'static str),
    RenameMailbox(String, &'static str),
    MoveMailbox(String, Option<String>),
    /// With `onDestroyRemoveEmails`.
    DestroyMailbox(String, bool),
}

/// A statement about the account in the terms of JMAP.
#[derive(Clone, Debug)]
pub(crate) enum JmapClaim {
    /// IMAP shows this MAILBOXID for a UIDVALIDITY.
    MailboxId(u32, String),
    /// INBOX and all mailboxes that clients have created, by their full names.
    Mailboxes(BTreeMap<String, Listed>),
    Emails(Emails),
    /// The operation would fail with this type of error.
    Refused(Operation, String),
    /// The operation takes effect. With `ifInState`, the read that returned that state is still true then.
    Done(Operation, Option<Box<JmapClaim>>),
}

const NOT_FOUND: &str = "notFound";
const INVALID: &str = "invalidProperties";

fn is_copy_of(message: &Message, content: Content) -> bool {
    message.content == content && !message.flags.has(Flags::DELETED)
}

/// An email is seen if all its copies are, and has any other flag that one of them has.
fn merge(one: Flags, other: Flags) -> Flags {
    Flags(((one.0 | other.0) & !Flags::SEEN.0) | (one.0 & other.0))
}

fn counts(emails: &Emails, id: &str) -> [usize; 4] {
    let select = |keep: &dyn Fn(Flags, &Places) -> bool| {
        let selected = emails.iter().filter(|(_, (flags, places))| keep(*flags, places));
        Vec::from_iter(selected.map(|(content, _)| *content))
    };
    let threads = |contents: &[Content]| BTreeSet::from_iter(contents.iter().map(|content| content.conversation()));
    let is_unread = |flags: Flags| !flags.has(Flags::SEEN) && !flags.has(Flags::DRAFT);
    let (here, unread) = (select(&|_, ids| ids.contains(id)), select(&|flags, _| is_unread(flags)));
    [
        here.len(),
        here.iter().filter(|content| unread.contains(content)).count(),
        threads(&here).len(),
        threads(&here).intersection(&threads(&unread)).count(),
    ]
}

impl Account {
    /// A mailbox whose id no client has seen has the empty one here.
    fn emails(&self) -> Emails {
        let mut emails = Emails::new();
        for mailbox in self.mailboxes.values() {
            for message in mailbox.messages.iter().filter(|it| !it.flags.has(Flags::DELETED)) {
                let (flags, places) = emails.entry(message.content).or_insert((message.flags, Places::new()));
                *flags = merge(*flags, message.flags);
                places.insert(mailbox.id.clone().unwrap_or_default());
            }
        }
        emails
    }

    fn name_of(&self, id: &str) -> Option<&str> {
        let mut mailboxes = self.mailboxes.iter();
        mailboxes.find_map(|(name, mailbox)| (mailbox.id.as_deref() == Some(id)).then_some(&**name))
    }

    /// The full name that an operation gives to a mailbox. `None` if it names a mailbox that does not exist.
    fn new_name(&self, operation: &Operation) -> Option<String> {
        let split = |id| self.name_of(id).map(|name| name.rsplit_once('/').unwrap_or(("", name)));
        let parent_name = |id: &Option<String>| id.as_ref().map_or(Some(""), |id| self.name_of(id));
        let (parent, leaf) = match operation {
            Operation::CreateMailbox(parent, leaf) => (parent_name(parent)?, *leaf),
            Operation::RenameMailbox(id, leaf) => (split(id)?.0, *leaf),
            Operation::MoveMailbox(id, parent) => (parent_name(parent)?, split(id)?.1),
            _ => return None,
        };
        Some(format!("{parent}/{leaf}").trim_start_matches('/').to_owned())
    }

    /// The types of all errors that apply to an operation. It succeeds if there is none.
    fn refusals(&self, operation: &Operation) -> Vec<&'static str> {
        let unfit_target = |id: &String| match self.name_of(id).map(|name| self.kind(name)) {
            Some(Kind::Mailbox) => None,
            Some(_) => Some("forbidden"),
            None => Some(INVALID),
        };
        let unless = |holds: bool, error| Vec::from_iter((!holds).then_some(error));
        match operation {
            Operation::AddEmail(_, _, places) => places.iter().filter_map(unfit_target).collect(),
            Operation::UpdateEmail(content, _, change) => {
                let mut errors = match self.emails().get(content) {
                    None => vec![NOT_FOUND],
                    Some((_, old)) => unless(
                        !change.added.is_empty() || !old.iter().all(|id| change.leaves(id)),
                        INVALID,
                    ),
                };
                errors.extend(change.added.iter().filter_map(unfit_target));
                errors
            }
            Operation::DestroyEmail(content) => unless(self.emails().contains_key(content), NOT_FOUND),
            Operation::CreateMailbox(..) => self.name_refusals(operation, None),
            Operation::RenameMailbox(id, _) | Operation::MoveMailbox(id, _) => match self.name_of(id) {
                None => vec![NOT_FOUND],
                from => self.name_refusals(operation, from),
            },
            Operation::DestroyMailbox(id, removes_emails) => match self.name_of(id) {
                None => vec![NOT_FOUND],
                Some(name) => {
                    let may_go = *removes_emails || self.emails().values().all(|(_, places)| !places.contains(id));
                    let has_child = unless(!self.has_children(name), "mailboxHasChild");
                    [has_child, unless(may_go, "mailboxHasEmail")].concat()
                }
            },
        }
    }

    fn name_refusals(&self, operation: &Operation, old_name: Option<&str>) -> Vec<&'static str> {
        match self.new_name(operation) {
            Some(name) if old_name == Some(name.as_str()) => Vec::new(),
            // `alreadyExists` has to name the other mailbox, which may be gone by then.
            Some(name) if self.kind(&name) != Kind::Nothing => vec!["alreadyExists", INVALID],
            Some(name) if old_name.is_none_or(|old_name| !is_below(&name, old_name)) => Vec::new(),
            _ => vec![INVALID],
        }
    }

    pub(super) fn satisfies_jmap(&self, claim: &JmapClaim) -> bool {
        match claim {
            JmapClaim::MailboxId(validity, id) => {
                self.is_deleted(*validity) || self.get(*validity).is_some_and(|it| it.id.as_ref() == Some(id))
            }
            JmapClaim::Mailboxes(listed) if listed.len() == self.mailboxes.len() => {
                let emails = self.emails();
                listed.iter().all(|(name, listed)| {
                    self.mailboxes.get(name.as_str()).is_some_and(|mailbox| {
                        (mailbox.id.as_ref(), mailbox.is_level) == (Some(&listed.id), listed.is_level)
                            && counts(&emails, &listed.id) == listed.counts
                    })
                })
            }
            JmapClaim::Emails(emails) => self.emails() == *emails,
            JmapClaim::Refused(operation, error) => self.refusals(operation).contains(&error.as_str()),
            JmapClaim::Mailboxes(_) | JmapClaim::Done(..) => false,
        }
    }

    /// The state after a claim that changes the account, or that shows ids for the first time.
    pub(super) fn jmap_successor(&self, claim: &JmapClaim, command_span: Span) -> Option<Self> {
        let mut next = self.clone();
        match claim {
            JmapClaim::MailboxId(validity, id) => {
                let (name, _) = self.mailboxes.iter().find(|(_, it)| it.validity == Some(*validity))?;
                next.learn_id(name, id)?;
            }
            JmapClaim::Mailboxes(listed) => listed.iter().try_for_each(|(name, it)| next.learn_id(name, &it.id))?,
            JmapClaim::Done(operation, condition) => {
                let holds = condition.as_ref().is_none_or(|read| self.satisfies_jmap(read));
                (holds && self.refusals(operation).is_empty()).then_some(())?;
                return next.apply(operation, command_span);
            }
            JmapClaim::Emails(_) | JmapClaim::Refused(..) => return None,
        }
        next.satisfies_jmap(claim).then_some(next)
    }

    fn learn_id(&mut self, name: &str, id: &str) -> Option<()> {
        let mailbox = self.mailboxes.get_mut(name)?;
        if mailbox.id.is_none() {
            Rc::make_mut(&mut self.ids).insert(id.to_owned()).then_some(())?;
            Rc::make_mut(mailbox).id = Some(id.to_owned());
        }
        Some(())
    }

    fn apply(mut self, operation: &Operation, command_span: Span) -> Option<Self> {
        match operation {
            Operation::AddEmail(content, flags, places) => self.add_copies(*content, *flags, places, command_span),
            Operation::UpdateEmail(content, change, places) => self.update(*content, *change, places, command_span)?,
            Operation::DestroyEmail(content) => {
                for mailbox in self.mailboxes.values_mut().map(Rc::make_mut) {
                    mailbox.messages.retain(|message| !is_copy_of(message, *content));
                }
            }
            Operation::CreateMailbox(..) => return self.create(&self.new_name(operation)?),
            Operation::RenameMailbox(id, _) | Operation::MoveMailbox(id, _) => {
                let (from, to) = (self.name_of(id)?, self.new_name(operation)?);
                if from != to {
                    return self.rename(from, &to, command_span);
                }
            }
            Operation::DestroyMailbox(id, _) => return self.delete(self.name_of(id)?),
        }
        Some(self)
    }

    fn add_copies(&mut self, content: Content, flags: Flags, places: &Places, command_span: Span) {
        for mailbox in self.mailboxes.values_mut() {
            if mailbox.id.as_ref().is_some_and(|id| places.contains(id)) {
                Rc::make_mut(mailbox).add(&[(content, flags)], command_span);
            }
        }
    }

    /// If a copy leaves, the others take over the flags of the whole email, so that it loses none.
    fn update(&mut self, content: Content, change: Change, places: &PlaceChange, command_span: Span) -> Option<()> {
        let (merged, old_places) = self.emails().remove(&content)?;
        let loses_copy = old_places.iter().any(|id| places.leaves(id));
        for mailbox in self.mailboxes.values_mut().map(Rc::make_mut) {
            if places.leaves(mailbox.id.as_deref().unwrap_or_default()) {
                mailbox.messages.retain(|message| !is_copy_of(message, content));
            }
            for message in mailbox.messages.iter_mut().filter(|it| is_copy_of(it, content)) {
                let old_flags = if loses_copy { merged } else { message.flags };
                message.set_flags(change.apply(old_flags), command_span);
            }
        }
        self.add_copies(
            content,
            change.apply(merged),
            &(&places.added - &old_places),
            command_span,
        );
        Some(())
    }
}
