//! NOTIFY (RFC 5465 3.1, 5, 6): the events that a client subscribes to, and for which mailboxes.

use std::collections::BTreeMap;

use mail_model::MailboxName;

use super::fetch::{self, FetchItem};
use crate::refusal::{Parse, Refusal, RefusalKind};
use crate::syntax::{Cursor, NameUsage, read_mailbox};

/// The arguments of NOTIFY SET. The default is NOTIFY NONE.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notify {
    /// True for NOTIFY SET, which implies a NOOP even if it names no event.
    pub is_set: bool,
    /// Whether the response must include a STATUS for each watched mailbox.
    pub status: bool,
    /// `None` if the client wants no notifications for the selected mailbox.
    pub selected: Option<SelectedEvents>,
    /// The union of the events requested for all other mailboxes.
    pub other_mailboxes: Events,
    /// ServerMetadataChange
    pub server_metadata: bool,
    /// Whether the command names an unsupported event, and so must be rejected with BADEVENT.
    pub has_unknown_event: bool,
    mailboxes: BTreeMap<MailboxName, Events>,
    subtrees: BTreeMap<MailboxName, Events>,
    inboxes: Events,
    subscribed: Events,
    personal: Events,
}

/// Notification options for the selected mailbox, in addition to new and expunged messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SelectedEvents {
    /// SELECTED-DELAYED: expunges wait for a command that allows them.
    pub is_delayed: bool,
    /// FlagChange
    pub flags: bool,
    /// The items to fetch for each new message. May be empty.
    pub items: Vec<FetchItem>,
}

/// A set of mailbox events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Events {
    /// MessageNew and MessageExpunge, which are always requested together.
    pub messages: bool,
    /// FlagChange; only with `messages`.
    pub flags: bool,
    /// MailboxName
    pub names: bool,
    /// SubscriptionChange
    pub subscriptions: bool,
    /// MailboxMetadataChange
    pub metadata: bool,
    /// Whether an event group specifies NONE instead of events.
    has_none: bool,
}

impl Events {
    fn add(&mut self, other: Self) {
        self.messages |= other.messages;
        self.flags |= other.flags;
        self.names |= other.names;
        self.subscriptions |= other.subscriptions;
        self.metadata |= other.metadata;
        self.has_none |= other.has_none;
    }
}

impl Notify {
    /// Returns the events of all event groups that cover `name`. NONE in a group excludes the name from all broader groups.
    #[must_use]
    pub fn events_of(&self, name: &MailboxName, is_inbox: bool, is_subscribed: bool) -> Events {
        let ancestors = std::iter::successors(Some(name.clone()), MailboxName::parent);
        let narrowest_first = (self.mailboxes.get(name).into_iter())
            .chain(ancestors.filter_map(|ancestor| self.subtrees.get(&ancestor)))
            .chain(is_inbox.then_some(&self.inboxes))
            .chain(is_subscribed.then_some(&self.subscribed))
            .chain([&self.personal]);
        let mut events = Events::default();
        for group in narrowest_first {
            events.add(*group);
            if events.has_none {
                break;
            }
        }
        events
    }

    /// Whether an event group explicitly lists this name, or a subtree that contains it.
    #[must_use]
    pub fn lists_mailbox(&self, name: &MailboxName) -> bool {
        let mut ancestors = std::iter::successors(Some(name.clone()), MailboxName::parent);
        self.mailboxes.contains_key(name) || ancestors.any(|ancestor| self.subtrees.contains_key(&ancestor))
    }

    /// Whether the client asks for metadata changes.
    #[must_use]
    pub fn wants_metadata(&self) -> bool {
        self.server_metadata || self.other_mailboxes.metadata
    }

    /// Whether the client asks for anything besides the messages of the selected mailbox.
    #[must_use]
    pub fn wants_other_mailboxes(&self) -> bool {
        self.other_mailboxes.messages
            || self.other_mailboxes.names
            || self.other_mailboxes.subscriptions
            || self.wants_metadata()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Filter {
    Selected,
    SelectedDelayed,
    Inboxes,
    Personal,
    Subscribed,
    Subtree,
    Mailboxes,
}

const FILTERS: [(&str, Filter); 7] = [
    ("selected", Filter::Selected),
    ("selected-delayed", Filter::SelectedDelayed),
    ("inboxes", Filter::Inboxes),
    ("personal", Filter::Personal),
    ("subscribed", Filter::Subscribed),
    ("subtree", Filter::Subtree),
    ("mailboxes", Filter::Mailboxes),
];

/// The events of one group as parsed, before validation.
#[derive(Default)]
struct ParsedGroup {
    /// Here `messages` means MessageNew only.
    events: Events,
    expunges: bool,
    items: Vec<FetchItem>,
    server_metadata: bool,
    has_unknown: bool,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Notify> {
    let mut notify = Notify {
        is_set: cursor.one_of(&[("SET", true), ("NONE", false)])?,
        ..Notify::default()
    };
    if !notify.is_set {
        return Ok(notify);
    }
    cursor.space()?;
    notify.status = cursor.eat_word("STATUS ");
    cursor.skip_blanks();
    let mut selected_groups = 0;
    loop {
        let filter = read_group(cursor, &mut notify)?;
        selected_groups += usize::from(matches!(filter, Filter::Selected | Filter::SelectedDelayed));
        if selected_groups > 1 {
            return Err(Refusal::bad("only one group is about the selected mailbox"));
        }
        if !cursor.has_more() {
            return Ok(notify);
        }
    }
}

fn read_group(cursor: &mut Cursor<'_>, notify: &mut Notify) -> Parse<Filter> {
    cursor.open()?;
    let filter = cursor.one_of(&FILTERS)?;
    cursor.space()?;
    let mut names = Vec::new();
    if matches!(filter, Filter::Subtree | Filter::Mailboxes) {
        match cursor.peek() {
            Some(b'(') => cursor.nonempty_list(|cursor| add_name(cursor, &mut names))?,
            _ => add_name(cursor, &mut names)?,
        }
        cursor.space()?;
    }
    let mut parsed = ParsedGroup::default();
    if cursor.eat_word("NONE") {
        parsed.events.has_none = true;
    } else {
        cursor.nonempty_list(|cursor| read_event(cursor, &mut parsed))?;
    }
    cursor.close()?;
    notify.has_unknown_event |= parsed.has_unknown;
    if !parsed.has_unknown {
        add_group(notify, filter, names, parsed)?;
    }
    Ok(filter)
}

fn add_group(notify: &mut Notify, filter: Filter, names: Vec<MailboxName>, parsed: ParsedGroup) -> Parse<()> {
    let ParsedGroup { events, items, .. } = parsed;
    if events.messages != parsed.expunges || (events.flags && !events.messages) {
        return Err(Refusal::bad(
            "MessageNew and MessageExpunge come together, and FlagChange needs both",
        ));
    }
    let add_to = |events_by_name: &mut BTreeMap<MailboxName, Events>| {
        names
            .into_iter()
            .for_each(|name| events_by_name.entry(name).or_default().add(events));
    };
    match filter {
        Filter::Selected | Filter::SelectedDelayed => {
            if events.names || events.subscriptions || events.metadata || parsed.server_metadata {
                return Err(Refusal::bad("the selected mailbox has events of messages only"));
            }
            notify.selected = events.messages.then_some(SelectedEvents {
                is_delayed: filter == Filter::SelectedDelayed,
                flags: events.flags,
                items,
            });
            return Ok(());
        }
        _ if !items.is_empty() => return Err(Refusal::bad("only the selected mailbox has FETCH items")),
        Filter::Inboxes => notify.inboxes.add(events),
        Filter::Personal => notify.personal.add(events),
        Filter::Subscribed => notify.subscribed.add(events),
        Filter::Subtree => add_to(&mut notify.subtrees),
        Filter::Mailboxes => add_to(&mut notify.mailboxes),
    }
    notify.other_mailboxes.add(events);
    notify.server_metadata |= parsed.server_metadata;
    Ok(())
}

/// Parses a mailbox name and adds it to `names`. Skips a string that is not a valid mailbox name, such as `*`.
fn add_name(cursor: &mut Cursor<'_>, names: &mut Vec<MailboxName>) -> Parse<()> {
    match read_mailbox(cursor, NameUsage::Existing) {
        Err(refusal) if refusal.kind == RefusalKind::No => {}
        result => names.push(result?),
    }
    Ok(())
}

fn read_event(cursor: &mut Cursor<'_>, parsed: &mut ParsedGroup) -> Parse<()> {
    match cursor.atom("an event")?.to_ascii_uppercase().as_str() {
        "MESSAGENEW" => {
            parsed.events.messages = true;
            let mut lookahead = cursor.clone();
            if lookahead.has_more() && lookahead.open().is_ok() {
                parsed.items = fetch::read_list(&mut lookahead)?;
                *cursor = lookahead;
            }
        }
        "MESSAGEEXPUNGE" => parsed.expunges = true,
        "FLAGCHANGE" => parsed.events.flags = true,
        "MAILBOXNAME" => parsed.events.names = true,
        "SUBSCRIPTIONCHANGE" => parsed.events.subscriptions = true,
        "MAILBOXMETADATACHANGE" => parsed.events.metadata = true,
        "SERVERMETADATACHANGE" => parsed.server_metadata = true,
        _ => parsed.has_unknown = true,
    }
    Ok(())
}
