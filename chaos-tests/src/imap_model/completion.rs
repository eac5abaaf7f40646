//! Checks a tagged response: which responses had to precede it, and what it claims about the account.
//!
//! Invariant: NO claims no change. Any effect of a rejected command is therefore a violation.

use std::collections::BTreeMap;
use std::time::Duration;

use super::account::jmap::JmapClaim;
use super::account::{Claim, Fact, Kind, MessageRef, Precondition, Target};
use super::command::{Cache, Change, Command, Extensions, Flags, Items};
use super::connection::{Connection, NO_MAILBOX, Pending, required};
use super::history::History;
use super::response::{Code, Response, Status};
use super::view::{Entry, Resync, View};
use super::{Breach, Rule, require};

/// Without faults, a client in IDLE is notified of a change within this time.
pub(super) const PUSH_TIMEOUT: Duration = Duration::from_secs(2);

impl Connection {
    pub(super) fn complete(
        &mut self,
        mut pending: Pending,
        status: Status,
        code: &Code,
        history: &mut History,
    ) -> Result<(), Breach> {
        self.is_ok = status == Status::Ok;
        match status {
            Status::Ok => {
                history.report.count(pending.command.name());
                self.check_ok(&mut pending, code, history)?;
            }
            Status::No => self.check_rejection(&pending, code, history)?,
            Status::Bad if self.may_be_deselected => (self.view, self.may_be_deselected) = (None, false),
            Status::Bad | Status::Bye => return required(None, Rule::Answer, "OK or NO"),
        }
        let Some(view) = &mut self.view else { return Ok(()) };
        // RFC 7162, section 3.2: HIGHESTMODSEQ takes precedence over the MODSEQ of messages.
        let mut codes = pending
            .codes("HIGHESTMODSEQ")
            .chain((code.name == "HIGHESTMODSEQ").then_some(code));
        let highest = codes.next_back().and_then(|code| code.number(0));
        let before = view.modseq;
        require!(
            highest.is_none_or(|modseq| modseq >= before),
            ModSeq,
            "HIGHESTMODSEQ falls from {before}"
        );
        let fetched = pending.fetched.iter().filter_map(|(_, fetched)| fetched.modseq);
        view.modseq = highest.unwrap_or_else(|| fetched.fold(before, u64::max));
        view.end_resync()
    }

    /// Each rejection must give a reason that was true while the command ran (RFC 5530).
    fn check_rejection(&self, pending: &Pending, code: &Code, history: &mut History) -> Result<(), Breach> {
        let validity = self.view.as_ref().map(|view| view.validity);
        let is_read_only = self.view.as_ref().is_some_and(|view| view.is_read_only);
        let name = |name: &String, kinds| Claim::Name(name.clone(), kinds, None);
        let reason = match (code.name.as_str(), &pending.command, validity) {
            ("UNAVAILABLE", ..) if !history.is_fault_free => {
                history.report.count("NO for a fault");
                return Ok(());
            }
            (_, command, _) if is_read_only && changes_selected(command) => return Ok(()),
            ("NONEXISTENT", Command::Select { name: mailbox, .. } | Command::Status(mailbox), _)
            | ("TRYCREATE", Command::Append(mailbox, _), _) => name(mailbox, NO_MAILBOX),
            ("TRYCREATE", Command::Copy { to, .. }, _) => Claim::Name(to.clone(), NO_MAILBOX, validity),
            ("NONEXISTENT", Command::Delete(mailbox) | Command::Rename(mailbox, _), _) => {
                name(mailbox, &[Kind::Nothing])
            }
            ("HASCHILDREN", Command::Delete(mailbox), _) => name(mailbox, &[Kind::Level]),
            ("ALREADYEXISTS", Command::Create(mailbox), _) => name(mailbox, &[Kind::Mailbox]),
            ("ALREADYEXISTS", Command::Rename(_, mailbox), _) => name(mailbox, &[Kind::Level, Kind::Mailbox]),
            ("EXPUNGEISSUED", Command::Copy { set, .. }, Some(validity)) if !set.by_uid => {
                Claim::Gone(validity, pending.uids())
            }
            // An expunged message can still be read (DESIGN M11), unless its mailbox is gone, too.
            ("EXPUNGEISSUED", Command::Fetch(..), Some(validity)) => Claim::Deleted(validity),
            _ => return required(None, Rule::Answer, "OK, or another reason"),
        };
        history.report.count("NO for a reason");
        history.claim(Rule::Answer, pending.begin, None, reason);
        Ok(())
    }

    fn check_ok(&mut self, pending: &mut Pending, code: &Code, history: &mut History) -> Result<(), Breach> {
        let begin = pending.begin;
        let mut change_names = |claim| {
            history.claim(Rule::Names, begin, None, claim);
        };
        match pending.command.clone() {
            Command::Login(_) => self.capabilities = code.arguments.clone(),
            Command::Enable(extensions) => {
                for name in extensions.names() {
                    let has_name = |names: &[String]| names.iter().any(|it| it.eq_ignore_ascii_case(name));
                    let mut responses = pending.received.iter();
                    let is_enabled = responses.any(|it| matches!(it, Response::Enabled(names) if has_name(names)));
                    require!(is_enabled && has_name(&self.capabilities), Answer, "{name} is missing");
                    history.report.count(name);
                }
                self.extensions = extensions;
            }
            Command::Select {
                name,
                is_read_only,
                cache,
            } => {
                let expected = if is_read_only { "READ-ONLY" } else { "READ-WRITE" };
                require!(code.name == expected, Answer, "{expected} is missing");
                self.select(pending, name, is_read_only, cache, history)?;
            }
            Command::Unselect => (self.view, self.may_be_deselected) = (None, false),
            Command::Close => {
                if let Some(view) = self.view.take().filter(|view| !view.is_read_only) {
                    history.claim(Rule::Change, begin, None, Claim::Expunge(view.validity, None));
                }
            }
            Command::Create(name) => change_names(Claim::Create(name)),
            Command::Rename(from, to) => change_names(Claim::Rename(from, to)),
            Command::Delete(name) => {
                change_names(Claim::Delete(name));
                self.may_be_deselected = self.view.is_some();
            }
            Command::List => check_list(pending, history)?,
            Command::Status(name) => self.status(pending, name, history)?,
            Command::Append(name, messages) => {
                let append_uid = code.number(0).zip(code.set(1)).filter(|_| code.name == "APPENDUID");
                let (validity, uids) = required(append_uid, Rule::Answer, "APPENDUID")?;
                let name_step = history.claim(Rule::Names, begin, None, mailbox_claim(name, validity, u32::MAX));
                let append = Claim::Append(Target::Reported(validity, uids), messages);
                let step = history.claim(Rule::Change, begin, Some(name_step), append);
                if let Some(view) = self.view.as_ref().filter(|view| view.validity == validity) {
                    claim_own_change_visible(view, pending, step, self.extensions, history);
                }
            }
            _ if self.view.is_some() => self.check_ok_in_mailbox(pending, code, history)?,
            _ => {}
        }
        Ok(())
    }

    fn check_ok_in_mailbox(&mut self, pending: &Pending, code: &Code, history: &mut History) -> Result<(), Breach> {
        let (begin, extensions) = (pending.begin, self.extensions);
        let view = required(self.view.as_mut(), Rule::Answer, "a selected mailbox")?;
        let is_allowed = !(view.is_read_only && changes_selected(&pending.command));
        require!(is_allowed, Answer, "EXAMINE allows no change");
        let mut fresh_since = None;
        let change = match &pending.command {
            Command::Noop => {
                fresh_since = Some(begin);
                if history.is_fault_free && !extensions.rev2 {
                    view.check_recent()?;
                }
                None
            }
            Command::Idle => {
                fresh_since = history
                    .is_fault_free
                    .then(|| history.first_line_within(PUSH_TIMEOUT).max(begin));
                None
            }
            Command::Expunge(set) => {
                fresh_since = Some(begin);
                let expunge = Claim::Expunge(view.validity, set.as_ref().map(|_| pending.uids()));
                Some(history.claim(Rule::Change, begin, None, expunge))
            }
            Command::Search { .. } => {
                let results = pending
                    .received
                    .iter()
                    .filter(|response| matches!(response, Response::SearchResult(..)));
                require!(results.count() == 1, Answer, "SEARCH has one result");
                None
            }
            Command::Fetch(_, items) => check_fetch(view, pending, *items, extensions.qresync, history)?,
            Command::Store { .. } => check_store(view, pending, code, history)?,
            Command::Copy { to, moves, .. } => check_copy(view, pending, to, *moves, code, history)?,
            _ => None,
        };
        if let Some(step) = change {
            claim_own_change_visible(view, pending, step, extensions, history);
        }
        if let Some(since) = fresh_since {
            history.claim(Rule::Fresh, since, None, view.snapshot(false, 0));
            view.fresh_since = since;
        }
        Ok(())
    }

    /// RFC 3501, section 6.3.1; RFC 9051, section 6.3.2; RFC 7162, sections 3.1.2, 3.2.5 and 3.2.11.
    fn select(
        &mut self,
        pending: &mut Pending,
        name: String,
        is_read_only: bool,
        cache: Option<Cache>,
        history: &mut History,
    ) -> Result<(), Breach> {
        let (begin, extensions) = (pending.begin, self.extensions);
        let code = |name| required(pending.codes(name).next(), Rule::Answer, name);
        let number = |name| required(code(name)?.number::<u32>(0), Rule::Form, "a number");
        let (validity, uid_next) = (number("UIDVALIDITY")?, number("UIDNEXT")?);
        let mailbox_id = history.has_jmap.then(|| code("MAILBOXID")).transpose()?;
        let mailbox_id = mailbox_id.map(|code| code.arguments.concat().replace(['(', ')'], ""));
        let mut first_modseq = 0;
        if extensions.condstore {
            first_modseq = required(code("HIGHESTMODSEQ")?.number(0), Rule::Form, "a number")?;
            record_highest_modseq(pending, validity, first_modseq, history)?;
        }
        if pending.closed_view.is_some() && (extensions.rev2 || extensions.qresync) {
            code("CLOSED")?;
        }
        let has = |predicate: fn(&Response) -> bool| pending.received.iter().any(predicate);
        require!(has(|it| matches!(it, Response::Flags)), Answer, "FLAGS is missing");
        require!(
            extensions.rev2 || has(|it| matches!(it, Response::Recent(_))),
            Answer,
            "RECENT is missing"
        );
        require!(
            !extensions.rev2 || has(|it| matches!(it, Response::List(..))),
            Answer,
            "LIST is missing"
        );
        let exists = pending.received.iter().find_map(|response| match response {
            Response::Exists(count) => Some(*count as usize),
            _ => None,
        });
        let slots_end = history.slots.len() + required(exists, Rule::Answer, "EXISTS")?;
        let expected = cache
            .filter(|cache| cache.validity == validity)
            .map(|cache| cache.messages);
        if expected.is_some() {
            history.report.count("SELECT with a cache");
        }
        self.view = Some(View {
            name: name.clone(),
            validity,
            is_read_only,
            select_line: begin,
            fresh_since: begin,
            first_modseq,
            resync: expected.map(|expected| Resync { expected, slots_end }),
            ..View::default()
        });
        let name_step = history.claim(Rule::Fresh, begin, None, mailbox_claim(name, validity, uid_next));
        if let Some(id) = mailbox_id {
            let claim = Claim::Jmap(JmapClaim::MailboxId(validity, id));
            history.claim(Rule::Ids, begin, Some(name_step), claim);
        }
        for response in std::mem::take(&mut pending.received) {
            self.untagged(response, Some(pending), history)?;
        }
        if let Some(view) = &self.view {
            history.claim(Rule::Fresh, begin, Some(name_step), view.snapshot(false, uid_next));
        }
        Ok(())
    }

    fn status(&self, pending: &Pending, name: String, history: &mut History) -> Result<(), Breach> {
        let values = pending.received.iter().find_map(|response| match response {
            Response::Status(mailbox, values) if *mailbox == name => Some(values.clone()),
            _ => None,
        });
        let mut values = required(values, Rule::Answer, "STATUS")?;
        let validity = values.remove("UIDVALIDITY").and_then(|it| u32::try_from(it).ok());
        let validity = required(validity, Rule::Answer, "UIDVALIDITY")?;
        if self.extensions.condstore {
            let highest = required(values.remove("HIGHESTMODSEQ"), Rule::Answer, "HIGHESTMODSEQ")?;
            record_highest_modseq(pending, validity, highest, history)?;
        }
        require!(
            values.len() == 3 + usize::from(self.extensions.rev2),
            Answer,
            "the items are not those of the command"
        );
        let status = Claim::Mailbox {
            name,
            validity,
            values,
            uid_next_max: u32::MAX,
        };
        history.claim(Rule::Status, pending.begin, None, status);
        Ok(())
    }
}

fn changes_selected(command: &Command) -> bool {
    matches!(
        command,
        Command::Store { .. } | Command::Expunge(_) | Command::Copy { moves: true, .. }
    )
}

fn mailbox_claim(name: String, validity: u32, uid_next_max: u32) -> Claim {
    Claim::Mailbox {
        name,
        validity,
        values: BTreeMap::new(),
        uid_next_max,
    }
}

/// Claims that a session shows its own change before the tagged response, which must hold in a run without faults. If the mailbox
/// is deleted meanwhile, BYE follows the tagged response.
fn claim_own_change_visible(
    view: &View,
    pending: &Pending,
    step: usize,
    extensions: Extensions,
    history: &mut History,
) {
    if history.is_fault_free {
        let snapshot = view.snapshot(pending.command.forbids_renumbering(extensions), 0);
        let claim = Claim::UnlessDeleted(view.validity, Box::new(snapshot));
        history.claim(Rule::Fresh, pending.begin, Some(step), claim);
    }
}

fn record_highest_modseq(pending: &Pending, validity: u32, highest: u64, history: &mut History) -> Result<(), Breach> {
    let before = pending.modseqs_before.get(&validity).copied().unwrap_or(0);
    require!(
        highest >= before,
        ModSeq,
        "a client had seen MODSEQ {before} before this command began"
    );
    let highest_seen = history.modseqs.entry(validity).or_default();
    *highest_seen = highest.max(*highest_seen);
    Ok(())
}

fn check_list(pending: &Pending, history: &mut History) -> Result<(), Breach> {
    let mut listed = BTreeMap::new();
    for response in &pending.received {
        let Response::List(name, attributes) = response else {
            continue;
        };
        let has = |attribute: &str| attributes.iter().any(|it| it == attribute);
        let kind = if has("\\NOSELECT") || has("\\NONEXISTENT") {
            Kind::Level
        } else {
            Kind::Mailbox
        };
        let is_new = listed.insert(name.clone(), (kind, has("\\HASCHILDREN"))).is_none();
        require!(is_new, Names, "{name} is listed twice");
    }
    history.claim(Rule::Names, pending.begin, None, Claim::List(listed));
    Ok(())
}

/// Checks a completed FETCH. Returns the step that sets `\Seen`, if there is one.
fn check_fetch(
    view: &View,
    pending: &Pending,
    items: Items,
    qresync: bool,
    history: &mut History,
) -> Result<Option<usize>, Breach> {
    let mut unseen = Vec::new();
    for entry in &pending.target_entries {
        let answer = pending.fetched(entry).find(|fetched| match items {
            Items::Uid => fetched.uid.is_some(),
            Items::Flags | Items::ChangedSince(_) => fetched.flags.is_some(),
            Items::Ids => fetched.content.is_some() && fetched.email_id.is_some() && fetched.thread_id.is_some(),
            Items::Peek | Items::Body => fetched.flags.is_some() && fetched.content.is_some(),
        });
        match (items, answer, entry.uid) {
            (Items::ChangedSince(since), None, Some(uid)) => {
                let has_changed = entry.version.is_some_and(|(modseq, _)| modseq > since);
                if has_changed {
                    view.claim_gone(Rule::Resync, uid, history);
                }
            }
            (_, None, _) => return required(None, Rule::Answer, "these items of every named message"),
            (Items::Body, Some(answer), Some(uid)) if answer.flags.is_some_and(|flags| !flags.has(Flags::SEEN)) => {
                unseen.push((uid, Precondition::Anything));
            }
            _ => {}
        }
    }
    if qresync && matches!(items, Items::ChangedSince(_)) {
        for uid in &view.removed_uids[..pending.removed_count_before] {
            let mut responses = pending.received.iter();
            let is_reported = responses.any(|it| matches!(it, Response::VanishedEarlier(uids) if uids.contains(uid)));
            require!(is_reported, Resync, "UID {uid} has vanished since");
        }
    }
    let seen = (!unseen.is_empty() && !view.is_read_only).then_some(unseen);
    let claim = seen.map(|uids| Claim::Store(view.validity, uids, Change::Add(Flags::SEEN)));
    Ok(claim.map(|claim| history.claim(Rule::Change, pending.begin, None, claim)))
}

/// Checks a completed STORE (RFC 3501, section 6.4.6; RFC 7162, section 3.1.3).
fn check_store(
    view: &mut View,
    pending: &Pending,
    code: &Code,
    history: &mut History,
) -> Result<Option<usize>, Breach> {
    let Command::Store {
        ref set,
        change,
        is_silent,
        unchanged_since,
    } = pending.command
    else {
        return Ok(None);
    };
    let mut modified = Vec::new();
    if code.name == "MODIFIED" {
        history.report.count("MODIFIED");
        for number in required(
            code.set(0).filter(|_| unchanged_since.is_some()),
            Rule::Form,
            "no MODIFIED",
        )? {
            let by_number = || view.entries.get(number as usize - 1)?.uid;
            let uid = if set.by_uid { Some(number) } else { by_number() };
            modified.push(required(
                uid.filter(|uid| pending.uids().contains(uid)),
                Rule::Conditional,
                "only named messages",
            )?);
        }
    } else if code.name == "EXPUNGEISSUED" {
        history.claim_by_now(Rule::Answer, Claim::Gone(view.validity, pending.uids()));
    }
    let mut stored = Vec::new();
    for entry in &pending.target_entries {
        let Some(uid) = entry.uid else { continue };
        let reported = pending.fetched(entry).rfind(|fetched| fetched.flags.is_some());
        if reported.is_none() && history.is_fault_free && (!is_silent || unchanged_since.is_some()) {
            view.claim_gone(Rule::Answer, uid, history);
        }
        if modified.contains(&uid) {
            if reported.is_some_and(|reported| reported.modseq <= unchanged_since) {
                view.claim_gone(Rule::Conditional, uid, history);
            }
            continue;
        }
        stored.push((uid, precondition(entry, unchanged_since)));
        if let Some(index) = view.position(uid).filter(|_| is_silent && reported.is_none()) {
            let entry = &mut view.entries[index];
            (entry.flags, entry.is_assumed) = (entry.flags.map(|flags| change.apply(flags)), true);
        }
    }
    let rule = unchanged_since.map_or(Rule::Change, |_| Rule::Conditional);
    let claim = (!stored.is_empty()).then_some(Claim::Store(view.validity, stored, change));
    Ok(claim.map(|claim| history.claim(rule, pending.begin, None, claim)))
}

/// Returns the precondition that held for a message that a STORE changed.
fn precondition(entry: &Entry, unchanged_since: Option<u64>) -> Precondition {
    match entry.version.zip(unchanged_since) {
        Some(((modseq, _), since)) if modseq > since => Precondition::Gone,
        Some(((modseq, flags), since)) if modseq == since => Precondition::Flags(flags),
        _ => Precondition::Anything,
    }
}

/// Checks a completed COPY or MOVE (RFC 4315, section 3; RFC 6851). Returns its step if the command has changed the selected
/// mailbox.
fn check_copy(
    view: &View,
    pending: &Pending,
    to: &str,
    moves: bool,
    code: &Code,
    history: &mut History,
) -> Result<Option<usize>, Breach> {
    let begin = pending.begin;
    let copy_uid = if moves {
        pending.codes("COPYUID").next()
    } else {
        Some(code).filter(|code| code.name == "COPYUID")
    };
    let read = |code: &Code| Some((code.number::<u32>(0)?, code.set(1)?, code.set(2)?));
    let copy_uid = copy_uid
        .map(|code| required(read(code), Rule::Form, "three parts of COPYUID"))
        .transpose()?;
    let is_copied = |uid: &u32| copy_uid.as_ref().is_some_and(|(_, copied, _)| copied.contains(uid));
    for uid in pending.uids().into_iter().filter(|uid| !is_copied(uid)) {
        view.claim_gone(Rule::Change, uid, history);
        // A deviation listed in rfc-index.md (RFC 2180, section 4.4.1): COPY may skip a message only if its expunge overlaps the
        // COPY.
        if !pending.command.is_by_uid() {
            let exists = Claim::Message(view.validity, MessageRef::Uid(uid), Fact::Exists);
            history.claim(Rule::Change, begin, None, exists);
        }
    }
    let Some((validity, copied, uids)) = copy_uid else {
        history.claim(
            Rule::Names,
            begin,
            None,
            Claim::Name(to.to_owned(), &[Kind::Mailbox], None),
        );
        return Ok(None);
    };
    let name_step = history.claim(
        Rule::Names,
        begin,
        None,
        mailbox_claim(to.to_owned(), validity, u32::MAX),
    );
    let copy = Claim::Copy {
        validity: view.validity,
        requested_uids: pending.uids(),
        copied: Some(copied),
        target: Target::Reported(validity, uids),
        moves,
    };
    let step = history.claim(Rule::Change, begin, Some(name_step), copy);
    Ok((moves || validity == view.validity).then_some(step))
}
