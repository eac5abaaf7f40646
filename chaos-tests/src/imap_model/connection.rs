//! Tracks one connection's state and pending command, and checks whether an untagged response is allowed now. `completion` checks
//! tagged responses.

use std::collections::BTreeMap;
use std::time::Duration;

use super::account::{Claim, Kind, Line, Precondition, Target};
use super::command::{Change, Command, Extensions, Flags, Items};
use super::history::History;
use super::response::{self, Code, EsearchData, Fetched, Response, Status};
use super::view::{Entry, View};
use super::{Breach, Rule, require};

/// A name that cannot be selected.
pub(super) const NO_MAILBOX: &[Kind] = &[Kind::Nothing, Kind::Level];

/// A command that waits for its answer.
pub struct Pending {
    pub tag: String,
    pub(super) command: Command,
    pub(super) begin: Line,
    /// The messages in the command's sequence set, as the session knew them when the command began.
    pub(super) target_entries: Vec<Entry>,
    /// How many messages had been removed from the view when the command began.
    pub(super) removed_count_before: usize,
    /// [`History::modseqs`] when the command began.
    pub(super) modseqs_before: BTreeMap<u32, u64>,
    /// The view that SELECT closes.
    pub(super) closed_view: Option<View>,
    /// The FETCH responses so far, each with its slot.
    pub(super) fetched: Vec<(usize, Fetched)>,
    /// The other responses that the completion needs.
    pub(super) received: Vec<Response>,
}

impl Pending {
    pub(super) fn uids(&self) -> Vec<u32> {
        self.target_entries.iter().filter_map(|entry| entry.uid).collect()
    }

    /// The FETCH responses about one message.
    pub(super) fn fetched(&self, entry: &Entry) -> impl DoubleEndedIterator<Item = &Fetched> {
        let slot = entry.slot;
        self.fetched
            .iter()
            .filter(move |(fetched_slot, _)| *fetched_slot == slot)
            .map(|(_, it)| it)
    }

    /// The untagged codes of this name.
    pub(super) fn codes(&self, name: &str) -> impl DoubleEndedIterator<Item = &Code> {
        self.received.iter().filter_map(move |response| match response {
            Response::Untagged(Status::Ok, code) if code.name == name => Some(code),
            _ => None,
        })
    }
}

/// The model of one connection.
#[derive(Default)]
pub struct Connection {
    label: String,
    command_count: usize,
    pub(super) is_greeted: bool,
    pub(super) has_received_bye: bool,
    pub(super) capabilities: Vec<String>,
    pub(super) extensions: Extensions,
    pub(super) view: Option<View>,
    /// The client deleted a mailbox while one was selected. The RFCs do not specify what is selected then.
    pub(super) may_be_deselected: bool,
    pub pending: Option<Pending>,
    /// Whether the last command ended in OK.
    pub(super) is_ok: bool,
}

impl Connection {
    /// `label` prefixes the connection's lines in the transcript.
    pub(super) fn new(label: String) -> Self {
        Self {
            label,
            ..Self::default()
        }
    }

    pub(super) fn is_idling(&self) -> bool {
        let mut responses = self.pending.iter().flat_map(|pending| &pending.received);
        responses.any(|response| matches!(response, Response::Continue))
    }

    pub(super) fn note(&self, time: Duration, text: &str, history: &mut History) {
        history.note(time, format!("{} {text}", self.label));
    }

    /// Records a command that the client is about to send. Returns its line, without the last CRLF.
    pub fn begin(&mut self, time: Duration, command: Command, history: &mut History) -> String {
        self.command_count += 1;
        let tag = format!("t{}", self.command_count);
        let line = format!("{tag} {}", command.text(self.extensions));
        self.note(time, &format!("C: {line}"), history);
        if history.in_flight > 0 {
            history.report.count("overlapping commands");
        }
        history.in_flight += usize::from(!matches!(command, Command::Idle));
        let view = self.view.as_ref();
        self.pending = Some(Pending {
            tag,
            begin: history.now(),
            target_entries: view
                .zip(command.set())
                .map_or(Vec::new(), |(view, set)| view.entries_in(set)),
            removed_count_before: view.map_or(0, |view| view.removed_uids.len()),
            modseqs_before: history.modseqs.clone(),
            closed_view: self.view.take_if(|_| matches!(command, Command::Select { .. })),
            command,
            fetched: Vec::new(),
            received: Vec::new(),
        });
        line
    }

    fn take_pending(&mut self, history: &mut History) -> Option<Pending> {
        let pending = self.pending.take()?;
        history.in_flight -= usize::from(!matches!(pending.command, Command::Idle));
        Some(pending)
    }

    /// Checks a response.
    pub fn receive(&mut self, time: Duration, line: &str, history: &mut History) {
        self.note(time, &format!("S: {line}"), history);
        let outcome = self.check_response(line, history);
        history.record_breach(outcome);
    }

    fn check_response(&mut self, line: &str, history: &mut History) -> Result<(), Breach> {
        let response = required(
            response::parse(line),
            Rule::Form,
            "a response that these commands may get",
        )?;
        require!(!self.has_received_bye, Form, "a response follows BYE");
        if !std::mem::replace(&mut self.is_greeted, true) {
            require!(
                matches!(response, Response::Untagged(Status::Ok, _)),
                Form,
                "this is no greeting"
            );
            return Ok(());
        }
        match response {
            Response::Tagged(tag, status, code) => {
                let pending = self.take_pending(history).filter(|pending| pending.tag == tag);
                let pending = required(pending, Rule::Form, "a command with this tag")?;
                self.complete(pending, status, &code, history)
            }
            Response::Untagged(Status::Bye, code) => self.bye(&code, history),
            response => {
                let mut pending = self.pending.take();
                let outcome = match &mut pending {
                    // The view needs the UIDVALIDITY, which may come last.
                    Some(pending) if matches!(pending.command, Command::Select { .. }) => {
                        pending.received.push(response);
                        Ok(())
                    }
                    pending => self.untagged(response, pending.as_mut(), history),
                };
                self.pending = pending;
                outcome
            }
        }
    }

    /// A server may end a session if it cannot know the outcome of a command (DESIGN P6), or if the selected mailbox is deleted
    /// (RFC 2180, section 3.3).
    fn bye(&mut self, code: &Code, history: &mut History) -> Result<(), Breach> {
        self.has_received_bye = true;
        history.report.count("BYE");
        if code.name == "UNAVAILABLE" {
            require!(!history.is_fault_free, Answer, "the server gives up without a fault");
        } else if let Some(Pending {
            command: Command::Select { name, .. },
            begin,
            closed_view: closed,
            ..
        }) = &self.pending
        {
            let closed = closed.as_ref().map(|view| view.validity);
            history.claim(Rule::Names, *begin, None, Claim::Name(name.clone(), NO_MAILBOX, closed));
        } else {
            let view = required(self.view.as_ref(), Rule::Answer, "a reason for BYE")?;
            history.claim_by_now(Rule::Names, Claim::Deleted(view.validity));
        }
        Ok(())
    }

    pub(super) fn untagged(
        &mut self,
        response: Response,
        mut pending: Option<&mut Pending>,
        history: &mut History,
    ) -> Result<(), Breach> {
        let (extensions, command) = (self.extensions, pending.as_ref().map(|pending| &pending.command));
        let view = required(self.view.as_mut(), Rule::Form, "a selected mailbox");
        if matches!(response, Response::Expunge(_) | Response::Vanished(_)) {
            let is_allowed = command.is_some_and(|command| !command.forbids_renumbering(extensions));
            require!(is_allowed, ExpungeTime, "sequence numbers must not change now");
            let is_vanished = matches!(response, Response::Vanished(_));
            require!(
                is_vanished == extensions.qresync,
                Form,
                "VANISHED is for QRESYNC, EXPUNGE for all others"
            );
        }
        match &response {
            Response::Exists(count) => return view?.exists(*count, history),
            Response::Expunge(number) => return view?.expunge(*number, history),
            Response::Vanished(uids) => {
                let view = view?;
                return uids.iter().try_for_each(|uid| view.vanish(*uid, history));
            }
            Response::Recent(count) => {
                require!(!extensions.rev2, Form, "IMAP4rev2 has no RECENT");
                view?.recent_count = *count;
            }
            Response::Fetch(number, fetched) => {
                check_items(fetched, command, extensions)?;
                let slot = view?.fetch(*number, fetched, history)?;
                pending
                    .iter_mut()
                    .for_each(|it| it.fetched.push((slot, fetched.clone())));
                return Ok(());
            }
            Response::VanishedEarlier(uids) => {
                let view = view?;
                for uid in uids {
                    require!(
                        view.position(*uid).is_none(),
                        Numbers,
                        "the session still has UID {uid}"
                    );
                    view.forget(*uid);
                    view.claim_gone(Rule::Resync, *uid, history);
                }
            }
            Response::SearchResult(found, extended) => {
                let (Some(Command::Search { by_uid, key, .. }), Some(pending)) = (command, &pending) else {
                    return required(None, Rule::Form, "a SEARCH");
                };
                check_search_format(pending, found, extended.as_ref(), extensions)?;
                view?.check_search(key, *by_uid, found, history)?;
            }
            Response::Continue => require!(
                matches!(command, Some(Command::Idle)),
                Form,
                "the client waits for no +"
            ),
            Response::Untagged(status, _) => require!(*status == Status::Ok, Answer, "the server complains"),
            _ => {}
        }
        if let Some(pending) = pending {
            pending.received.push(response);
        }
        Ok(())
    }

    /// Withdraws a command that has no effect because the client cut the connection before sending all of it.
    pub(super) fn withdraw(&mut self, history: &mut History) {
        self.take_pending(history);
    }

    /// Records the end of the connection. A command without an answer may still take effect.
    pub fn end(&mut self, history: &mut History) {
        let Some(pending) = self.take_pending(history) else {
            return;
        };
        let (begin, uids) = (pending.begin, pending.uids());
        let writable = self.view.as_ref().filter(|view| !view.is_read_only);
        let claim = match (pending.command, writable.map(|view| view.validity), &self.view) {
            (Command::Append(name, messages), ..) => Claim::Append(Target::Named(name), messages),
            (Command::Create(name), ..) => Claim::Create(name),
            (Command::Delete(name), ..) => Claim::Delete(name),
            (Command::Rename(from, to), ..) => Claim::Rename(from, to),
            (Command::Copy { to, moves, .. }, _, Some(view)) if !(moves && view.is_read_only) => Claim::Copy {
                validity: view.validity,
                requested_uids: uids,
                copied: None,
                target: Target::Named(to),
                moves,
            },
            (
                Command::Store {
                    change,
                    unchanged_since,
                    ..
                },
                Some(validity),
                _,
            ) => match unchanged_since {
                Some(_) => Claim::StoreSome(validity, uids, change),
                None => Claim::Store(
                    validity,
                    uids.iter().map(|uid| (*uid, Precondition::Anything)).collect(),
                    change,
                ),
            },
            (Command::Fetch(_, Items::Body), Some(validity), _) => {
                Claim::StoreSome(validity, uids, Change::Add(Flags::SEEN))
            }
            (Command::Expunge(set), Some(validity), _) => Claim::Expunge(validity, set.map(|_| uids)),
            (Command::Close, Some(validity), _) => Claim::Expunge(validity, None),
            _ => return,
        };
        history.allow_unanswered_change(begin, claim);
    }
}

/// Returns `value`, or a breach of `rule` if it is `None`. `what` describes the missing value.
pub(super) fn required<T>(value: Option<T>, rule: Rule, what: &str) -> Result<T, Breach> {
    value.ok_or_else(|| Breach {
        rule,
        what: format!("the model expects {what}"),
    })
}

/// RFC 3501, section 6.4.8; RFC 9051, section 7.5.2; RFC 7162, section 3.1.
fn check_items(fetched: &Fetched, command: Option<&Command>, extensions: Extensions) -> Result<(), Breach> {
    let is_requested = matches!(command, Some(Command::Fetch(..) | Command::Store { .. }));
    let needs_uid =
        command.is_some_and(Command::is_by_uid) || !is_requested && (extensions.rev2 || extensions.condstore);
    require!(fetched.uid.is_some() || !needs_uid, Form, "the UID is missing");
    let needs_modseq = extensions.condstore && fetched.flags.is_some();
    require!(
        fetched.modseq.is_some() == needs_modseq,
        Form,
        "MODSEQ comes with the flags under CONDSTORE only"
    );
    require!(
        !(fetched.is_recent && extensions.rev2),
        Form,
        "IMAP4rev2 has no \\Recent"
    );
    Ok(())
}

/// RFC 4731, section 3.1; RFC 9051, section 6.4.4.
fn check_search_format(
    pending: &Pending,
    found: &[u32],
    extended: Option<&EsearchData>,
    extensions: Extensions,
) -> Result<(), Breach> {
    let is_extended = matches!(pending.command, Command::Search { is_extended: true, .. });
    let expects_extended = is_extended || extensions.rev2;
    require!(
        extended.is_some() == expects_extended,
        Form,
        "ESEARCH is for RETURN and IMAP4rev2 only"
    );
    let Some(extended) = extended else { return Ok(()) };
    let matches_command = extended.tag == pending.tag && extended.by_uid == pending.command.is_by_uid();
    require!(matches_command, Form, "TAG or UID do not fit the command");
    let summary = (
        found.iter().min().copied(),
        found.iter().max().copied(),
        u32::try_from(found.len()).ok(),
    );
    let agrees = (extended.min, extended.max, extended.count) == summary;
    require!(
        agrees || !is_extended,
        Search,
        "MIN, MAX and COUNT do not agree with ALL"
    );
    Ok(())
}
