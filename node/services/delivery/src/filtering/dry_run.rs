//! Runs a script on mail that is already stored, and says what a delivery would do. It carries out nothing and records nothing.
//!
//! A script sees what it would have seen at the delivery, with these differences:
//! - The envelope comes from the trace fields, or else from the header.
//! - A message is spam if it is in Junk now, because its owner may have corrected the filters.
//! - `duplicate` is always false. Otherwise each message would be a duplicate of itself.
//! - The scripts of the site and the settings of the account do not run.

use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster_directory::Read;
use mail_model::{FlagSet, InternalDate, Mailbox, MailboxId, MailboxName, SpecialUse};
use mailstore::front::Freshness;
use mailstore::query::{MailboxInfo, MailboxList};
use mailstore::{Account, StoreError};
use screening::RecordedResults;
use sieve::limits::STEPS_MAX;
use sieve::{ActionKind, Content, Facts, Failure, Folder, Message, Outcome, Program, RunOptions, Unreadable};

use super::{Postponed, Runner};
use crate::DeliveryContext;

/// A script with all that it needs to know of its account.
pub struct DryRun {
    program: Arc<Program>,
    /// Those that are the same for all messages. The recipient is the account's primary address.
    facts: Facts,
    mailboxes: MailboxList,
}

/// A message in a mailbox.
pub struct StoredMail<B> {
    /// The trace fields of its delivery.
    pub prefix: Vec<u8>,
    /// The start of what follows them: at least the header.
    pub start: B,
    /// The size of all that follows them.
    pub size: u64,
    /// When it has arrived, in the local time zone.
    pub date: InternalDate,
    /// Whether it is in Junk.
    pub is_junk: bool,
}

/// One thing that a delivery would do.
#[derive(Debug)]
pub enum Effect {
    /// Store the message where it would go without the script.
    Keep(FlagSet),
    /// Store it in this mailbox.
    File(MailboxId, FlagSet),
    /// Create this mailbox, and store it there.
    Create(MailboxName, FlagSet),
    /// An action that stores no copy.
    Other(ActionKind),
}

/// The result for one message.
#[derive(Debug)]
pub struct Effects {
    /// In the order of the script. No two of them store the message in the same place.
    pub list: Vec<Effect>,
    /// The commands that have failed or were skipped.
    pub failures: Vec<Failure>,
}

impl DryRun {
    /// Compiles `source`, and the scripts that it includes.
    ///
    /// # Errors
    /// `Forbidden` unless the user of `account` may read its scripts; see [`StoreError`].
    pub async fn new(context: &DeliveryContext, account: &Account, source: Vec<u8>) -> Result<Self, StoreError> {
        let scripts = context.filters.compile_alone(account, source).await?;
        let owner = context.directory.account(account.id(), Read::Local).await;
        let owner = owner.map_err(Postponed::from)?;
        let recipient = owner.and_then(|owner| owner.primary().map(|address| address.quoted()));
        let runner = Runner::new(context);
        let mut facts = Facts::new(None, recipient.unwrap_or_default(), context.zone.now());
        facts.why_no_header_edits = runner.why_no_header_edits(account.group(), b"");
        runner
            .add_account_facts(&scripts, account, Freshness::Seen, &mut facts)
            .await?;
        Ok(Self {
            program: scripts.program,
            facts,
            mailboxes: account.list(Freshness::Seen).await?,
        })
    }

    /// The account's Junk mailbox.
    #[must_use]
    pub fn junk_mailbox(&self) -> Option<MailboxId> {
        self.holder_of(SpecialUse::Junk).map(|info| info.id)
    }

    /// Returns the steps that the script has taken, and its effects. Those are `None` if it has tried to read beyond
    /// [`StoredMail::start`]. Blocks.
    #[must_use]
    pub fn run<B: AsRef<[u8]> + Clone + Send + Sync + 'static>(&self, mail: &StoredMail<B>) -> (u64, Option<Effects>) {
        let needs_more = Arc::new(AtomicBool::new(false));
        let (start, lacks_bytes) = (mail.start.clone(), needs_more.clone());
        let content = Content::new(mail.start.as_ref(), mail.size, move |range, on_chunk| {
            let Some(bytes) = start.as_ref().get(range.start as usize..range.end as usize) else {
                lacks_bytes.store(true, Ordering::Relaxed);
                return Err(Unreadable);
            };
            let _: ControlFlow<()> = on_chunk(bytes);
            Ok(())
        });
        let message = Message::new(&mail.prefix, &content);
        let results = RecordedResults::read(&mail.prefix, None);
        let mut facts = self.facts.clone();
        facts.sender = sender_of(&message);
        if let Some(recipient) = recipient_of(&mail.prefix, &message) {
            facts.recipient = recipient;
        }
        facts.now = mail.date;
        facts.has_virus = results.has_virus;
        facts.spam_percent = if mail.is_junk {
            Some(100)
        } else {
            results.spam_percent.map(|percent| percent.min(99))
        };
        let outcome = self.program.run(&message, &facts, RunOptions::default());
        let is_out_of_steps = outcome.failures.iter().any(|failure| failure.is_out_of_steps);
        let steps = if is_out_of_steps { STEPS_MAX } else { outcome.steps };
        let is_complete = !needs_more.load(Ordering::Relaxed);
        (steps, is_complete.then(|| self.effects(outcome)))
    }

    /// Follows the group's rules: a mailbox gets the first copy only, and a copy without a mailbox is kept.
    fn effects(&self, outcome: Outcome) -> Effects {
        let (mut list, mut failures, mut unfiled) = (Vec::new(), outcome.failures, None);
        failures.extend(outcome.skipped);
        for action in outcome.actions {
            let effect = match action.kind {
                ActionKind::ImplicitKeep(flags) | ActionKind::Keep(flags) => Some(Effect::Keep(flags)),
                ActionKind::LegacyKeep(flags) => {
                    let inbox = self.mailboxes.by_name("INBOX");
                    inbox.map(|inbox| Effect::File(inbox.id, flags))
                }
                ActionKind::FileInto(folder, flags) => {
                    let filing = self.filing(&folder, &flags);
                    if filing.is_none() {
                        failures.extend(action.source.map(|at| Failure {
                            at,
                            cause: format!("there is no folder \"{}\" that takes mail", folder.name),
                            is_out_of_steps: false,
                        }));
                        unfiled = Some(Effect::Keep(flags));
                    }
                    filing
                }
                kind => Some(Effect::Other(kind)),
            };
            add_once(&mut list, effect);
        }
        add_once(&mut list, unfiled);
        Effects { list, failures }
    }

    /// `None` if the folder takes no mail.
    fn filing(&self, folder: &Folder, flags: &FlagSet) -> Option<Effect> {
        let (list, names) = (&self.mailboxes, Folder::spellings(&folder.name));
        let selectable = |name: &MailboxName| list.by_name(name.as_str()).filter(|info| !info.no_select);
        let by_use = folder.special_use.and_then(|special| self.holder_of(special));
        if let Some(info) = by_use.or_else(|| names.iter().find_map(selectable)) {
            let is_ordinary = list.restored_top(&info.name).is_none();
            return is_ordinary.then(|| Effect::File(info.id, flags.clone()));
        }
        // The spelling with the fewest missing levels below a folder that exists is created, or else the first.
        let missing_levels = |name: &&MailboxName| {
            let mut ancestors = std::iter::successors(name.parent(), MailboxName::parent);
            let nearest = ancestors.position(|ancestor| list.by_name(ancestor.as_str()).is_some());
            nearest.unwrap_or(usize::MAX)
        };
        let name = names.iter().min_by_key(missing_levels)?;
        let is_created = folder.creates && list.restored_top(name.as_str()).is_none();
        is_created.then(|| Effect::Create(name.clone(), flags.clone()))
    }

    fn holder_of(&self, special: SpecialUse) -> Option<&MailboxInfo> {
        let has_use = |info: &&MailboxInfo| self.mailboxes.uses_of(info).any(|other| other == special);
        self.mailboxes.mailboxes.iter().find(has_use)
    }
}

fn add_once(list: &mut Vec<Effect>, effect: Option<Effect>) {
    let Some(effect) = effect else { return };
    let has_same_place = |other: &Effect| match (other, &effect) {
        (Effect::Keep(_), Effect::Keep(_)) => true,
        (Effect::File(one, _), Effect::File(two, _)) => one == two,
        (Effect::Create(one, _), Effect::Create(two, _)) => one == two,
        _ => false,
    };
    if !list.iter().any(has_same_place) {
        list.push(effect);
    }
}

/// The envelope sender. Sent mail and some imported mail have no Return-Path.
fn sender_of(message: &Message<'_>) -> Option<Mailbox> {
    match message.values("Return-Path").next() {
        Some(path) => Mailbox::parse(path.trim_matches(['<', '>'])),
        None => Mailbox::parse(&message.first_address("From")?),
    }
}

/// The envelope recipient. Only the Received field has an alias, and it names a recipient only if there was no other. After a
/// redirect, which adds a second Delivered-To, it names the first recipient.
fn recipient_of(prefix: &[u8], message: &Message<'_>) -> Option<String> {
    let no_content = Content::from_bytes(b"");
    let trace = Message::new(prefix, &no_content);
    let is_redirected = trace.values("Delivered-To").nth(1).is_some();
    let received = trace.values("Received").next().filter(|_| !is_redirected);
    let named = received.and_then(|field| field.split_once(" for <")?.1.rsplit_once(">;"));
    match named {
        Some((recipient, _)) => Some(recipient.to_owned()),
        None => message.first_address("Delivered-To"),
    }
}
