//! Answers the two questions that a help desk gets most: "why can I not log in?" and "where is my mail?".

use admin_api::{
    AccountItem, AccountRow, Call, ListDeleted, ListDeletedEvents, ListMailboxes, OutboundSettingsRow, Trace, UsageRow,
};
use inspect::amounts;

use super::account_actions::{
    EDIT, ENABLE, FORWARD, QUOTA, REMOVE_SECOND_FACTOR, RESET_PASSWORD, SIGN_OUT, STOP_OWN_FORWARDING, TRUST, UNLOCK,
};
use super::account_events::SECURE;
use super::action::AnyAction;
use super::refused_logins::RefusedLogins;
use super::view::{Note, Part, Section, Tone, counted, sentence};
use super::visit::Visit;
use crate::limits::CONSOLE_NEARLY_FULL_PERCENT;

/// What is known about an account.
pub(super) struct Case<'a> {
    pub(super) visit: &'a Visit,
    pub(super) address: &'a str,
    pub(super) account: &'a AccountRow,
    pub(super) items: &'a [AccountItem],
    /// Whether every kind of item could be read.
    pub(super) has_all_items: bool,
    /// `None` if the account's group does not answer.
    pub(super) usage: Option<&'a UsageRow>,
    pub(super) outbound: Option<&'a OutboundSettingsRow>,
}

impl Case<'_> {
    fn note(&self, tone: Tone, headline: &str, text: &str, remedy: &dyn AnyAction) -> Note {
        Note::new(tone, headline, text).buttons([self.visit.button(remedy, &[("address", self.address)])])
    }

    fn items(&self, kind: &str) -> Vec<&AccountItem> {
        self.items.iter().filter(|item| item.kind == kind).collect()
    }

    pub(super) fn login(&self, refused: &RefusedLogins) -> Section {
        let (visit, details) = (self.visit, &self.account.details);
        let mut obstacles = self.login_obstacles();
        obstacles.extend(refused.block());
        // A node that does not answer has an item, too.
        let is_signed_in = self
            .items("session")
            .iter()
            .any(|item| !item.detail.starts_with("unknown:"));
        let last_login = match details.last_login_ms {
            Some(time_ms) => format!("The last login was around {}.", visit.time(time_ms)),
            // Nodes store the time of a login with a delay.
            None if is_signed_in => "The owner is signed in.".to_owned(),
            None => "There has been no login yet.".to_owned(),
        };
        let text = format!(
            "{last_login} If it fails, the password is probably wrong, or an old one is saved in a mail client."
        );
        let all_well = obstacles
            .is_empty()
            .then(|| Note::new(Tone::Good, "Nothing prevents a login", &text));
        let of_account = [("address", self.address)];
        let reset = visit
            .button(&RESET_PASSWORD, &of_account)
            .filter(|_| details.source_dn.is_none());
        Section::new("Why can they not log in?")
            .half()
            .with_all(obstacles)
            .with_all(all_well)
            .with_all(self.login_remarks())
            .with_all(refused.parts(visit, self.address))
            .with(Part::buttons([reset, visit.button(&SIGN_OUT, &of_account)]))
    }

    fn login_obstacles(&self) -> Vec<Note> {
        let (details, bad) = (&self.account.details, Tone::Bad);
        let end = format!(
            "Its last day was {}. Mail still arrives.",
            details.end_date.as_deref().unwrap_or_default()
        );
        let is_blocked_at_source = details
            .source_status
            .as_deref()
            .is_some_and(|status| status != "active");
        let login_item = |name: &str| self.items("login").into_iter().find(|item| item.name == name);
        let notes = [
            (self.account.state == "creating").then(|| Note::new(bad, "The account is incomplete", "Add it again to finish it.")),
            (self.account.state == "disabled").then(|| self.note(bad, "The account is disabled", "Nobody can log in.", &ENABLE)),
            details.is_locked.then(|| self.note(bad, "The account is locked", "An administrator has locked it. Mail still arrives.", &UNLOCK)),
            details.is_expired.then(|| self.note(bad, "The account has expired", &end, &EDIT)),
            is_blocked_at_source.then(|| Note::new(bad, "Your organisation's directory blocks this person", "Enable them there.")),
            details.lacks_password.then(|| {
                Note::new(Tone::Warning, "The account has no password", "Only your organisation's sign-in or an app password works.")
            }),
            details.must_change_password.then(|| {
                let text = "Mail clients cannot log in until the owner has signed in to the account page and chosen a password.";
                Note::new(Tone::Warning, "The password must be changed first", text)
            }),
            login_item(AccountItem::MISSING_SECOND_FACTOR).map(|_| {
                let text = "Mail clients refuse the usual password. The owner has to set one up on the account page, and make app passwords.";
                Note::new(Tone::Warning, "The policy requires a second factor", text)
            }),
            login_item(AccountItem::WRONG_CODES).map(|item| Note::new(bad, "Too many codes of the second factor were wrong", &sentence(&item.detail))),
            self.usage.is_none().then(|| Note::new(bad, "The mailbox cannot be reached", "This is a problem of the cluster. Tell an operator.")),
        ];
        notes.into_iter().flatten().collect()
    }

    fn login_remarks(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.account.details.has_second_factor {
            let text = format!(
                "Mail clients need an app password, and refuse the usual one. The owner has {}.",
                counted(self.items("app_password").len(), "app password")
            );
            notes.push(self.note(Tone::Plain, "A second factor is on", &text, &REMOVE_SECOND_FACTOR));
        }
        let logins = self.items("login");
        if let Some(server) = logins.iter().find_map(|item| item.detail.strip_prefix("checked by ")) {
            notes.push(Note::new(
                Tone::Plain,
                &format!("The password is checked by {server}"),
                "It can only be changed there.",
            ));
        }
        notes
    }

    pub(super) fn mail(&self) -> Section {
        let (visit, of_account) = (self.visit, [("address", self.address)]);
        let findings = [self.delivery_obstacles(), self.diversions()].into_iter().flatten();
        let findings = Vec::from_iter(findings);
        let text = "It is neither forwarded nor filtered by the owner. Spam goes to Junk.";
        let all_well = findings
            .is_empty()
            .then(|| Note::new(Tone::Good, "New mail arrives in the inbox", text));
        Section::new("Where is their mail?")
            .half()
            .with_all(findings)
            .with_all(all_well)
            .with(Part::buttons([
                visit.link(&Trace::INFO, "Mail to them", "/trace", &[("to", self.address)]),
                visit.link(&Trace::INFO, "Mail from them", "/trace", &[("from", self.address)]),
                visit.link(&ListDeleted::INFO, "Deleted mail", "/accounts/deleted", &of_account),
                visit.link(
                    &ListDeletedEvents::INFO,
                    "Deleted events and contacts",
                    "/accounts/deleted-items",
                    &of_account,
                ),
                visit.link(&ListMailboxes::INFO, "Folders", "/accounts/folders", &of_account),
            ]))
    }

    fn delivery_obstacles(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        if self.account.state == "disabled" {
            notes.push(Note::new(Tone::Bad, "New mail is refused", "The account is disabled."));
        }
        if self.usage.is_some_and(|usage| usage.lacks_space) {
            let text = "The shelves that store this mailbox are full. Tell an operator.";
            notes.push(Note::new(Tone::Bad, "New mail cannot be stored", text));
        }
        if self.usage.is_none() || !self.has_all_items {
            notes.push(Note::new(
                Tone::Warning,
                "Not everything can be read",
                "Filters or forwarding may be missing here.",
            ));
        }
        if let Some(usage) = self.usage
            && let Some(limit_bytes) = usage.limit_bytes
            && usage.used_bytes.saturating_mul(100) >= limit_bytes.saturating_mul(CONSOLE_NEARLY_FULL_PERCENT)
        {
            let text = format!(
                "It has {} of {}. Mail that does not fit is not delivered.",
                amounts::bytes(usage.used_bytes),
                amounts::bytes(limit_bytes)
            );
            notes.push(if usage.used_bytes >= limit_bytes {
                self.note(Tone::Bad, "The mailbox is full", &text, &QUOTA)
            } else {
                self.note(Tone::Warning, "The mailbox is nearly full", &text, &QUOTA)
            });
        }
        for item in self
            .items("suspicion")
            .into_iter()
            .filter(|item| item.name != "trusted")
        {
            let text = format!("{} Its mail to other sites may be held.", sentence(&item.detail));
            let note = self.note(Tone::Bad, "The account may be stolen", &text, &SECURE);
            notes.push(note.buttons([self.visit.button(&TRUST, &[("address", self.address)])]));
        }
        if !self.items("queued_mail").is_empty() {
            notes.push(Note::new(
                Tone::Warning,
                "Mail that they have sent or forwarded is in the queue",
                "It is listed below.",
            ));
        }
        notes
    }

    /// What sends mail to another place than the inbox.
    fn diversions(&self) -> Vec<Note> {
        let mut notes = Vec::new();
        if let Some(row) = self.outbound.filter(|row| !row.forwarded_to.is_empty()) {
            let headline = format!("Mail is forwarded to {}", row.forwarded_to.join(", "));
            let copy = if row.keeps_copy {
                "A copy stays here."
            } else {
                "No copy stays here."
            };
            notes.push(self.note(
                Tone::Warning,
                &headline,
                &format!("An administrator has set this. {copy}"),
                &FORWARD,
            ));
        }
        for item in self.items("own_forwarding") {
            let headline = format!("The owner forwards mail to {}", item.name);
            notes.push(self.note(Tone::Warning, &headline, &sentence(&item.detail), &STOP_OWN_FORWARDING));
        }
        for item in self
            .items("script")
            .into_iter()
            .filter(|item| item.detail.starts_with("active"))
        {
            let text = format!(
                "It may move, forward or discard mail: {}. The trace says what it did with each message.",
                item.detail
            );
            notes.push(Note::new(
                Tone::Warning,
                &format!("The filter \"{}\" runs", item.name),
                &text,
            ));
        }
        let rules = self.items("spam_rule").len();
        if rules > 0 {
            let headline = format!("The owner has {} for senders", counted(rules, "rule"));
            notes.push(Note::new(
                Tone::Plain,
                &headline,
                "A rule can put mail into Junk or refuse it. They are listed below.",
            ));
        }
        notes
    }
}
