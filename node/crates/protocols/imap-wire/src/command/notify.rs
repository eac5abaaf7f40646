//! NOTIFY (RFC 5465 3.1, 5, 6): the events that a client subscribes to, and for which mailboxes.

use super::fetch::{self, FetchItem};
use super::mailbox_filter::{Coverage, Filter, FilterNames, MailboxFacts, MailboxFilters};
use crate::path::{MailboxPath, SharedRoot};
use crate::refusal::{Parse, Refusal};
use crate::syntax::Cursor;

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
    groups: MailboxFilters<Events>,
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
    /// Returns the events of all event groups that cover `mailbox`. NONE in a group excludes it from all broader groups.
    #[must_use]
    pub fn events_of(&self, mailbox: MailboxFacts<'_>) -> Events {
        let mut events = Events::default();
        for group in self.groups.covering(mailbox) {
            events.add(group);
            if events.has_none {
                break;
            }
        }
        events
    }

    /// What the event groups may cover below `level`, which is the shared root or the level of an owner.
    #[must_use]
    pub fn coverage(&self, level: &MailboxPath) -> Coverage {
        self.groups.coverage(level)
    }

    /// The root of other accounts in the events: `#shared` if the command has used it, and otherwise `configured`.
    #[must_use]
    pub fn shared_root(&self, configured: &SharedRoot) -> SharedRoot {
        self.groups.shared_root(configured)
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
    let (filter, names) = Filter::read(cursor, ("selected-delayed", Filter::SelectedDelayed))?;
    cursor.space()?;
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

fn add_group(notify: &mut Notify, filter: Filter, names: FilterNames, parsed: ParsedGroup) -> Parse<()> {
    let ParsedGroup { events, items, .. } = parsed;
    if events.messages != parsed.expunges || (events.flags && !events.messages) {
        return Err(Refusal::bad(
            "MessageNew and MessageExpunge come together, and FlagChange needs both",
        ));
    }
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
        _ => notify.groups.add(filter, names, |group| group.add(events)),
    }
    notify.other_mailboxes.add(events);
    notify.server_metadata |= parsed.server_metadata;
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
