//! CheckAccount: the consistency check of one account: counts, references, UID order, UIDNEXT, quota, modseq index,
//! tombstones, retained bodies, deleted mail, held data, names, metadata, objects, cards, events, snoozed and muted mail. Reads
//! all its rows in one view; for operators and tests, not for sessions.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, CollectionKind, Grantee, Level, LogIndex, MailboxId, SystemFlags, Uid};
use minicbor::{Decode, Encode};

use crate::actor::Grants;
use crate::key::collections::Home;
use crate::limits::FINDINGS_MAX;
use crate::query::GroupQuery;
use crate::query::check_collections::{check_collections, check_scheduling, check_subscriptions};
use crate::query::check_held::{check_held, check_held_mailboxes};
use crate::query::check_log::{blob_bodies, check_log, check_submissions};
use crate::query::check_threads::{check_mutes, check_snoozes};
use crate::record::{
    AccountRow, Amount, BareTombstoneRow, BodyRow, ColdRow, HotRow, MEMBER_RECORDS, MailboxRow, MetadataRow,
    ObjectKind, RetainedRow, TombstoneRow,
};
use crate::rows::{Failure, Rows, missing};
use crate::state::{
    Deletion, EXPUNGED, INBOX, TOP, account_row, active_script, all_collections, all_mailboxes, deleted_total,
    deletion_counters_row, entries, entry_value, full_names, keywords_row, metadata_row, object_value, objects,
    restored_sum,
};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Checks the consistency of one account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CheckAccount {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// What the check found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CheckReport {
    /// Mailboxes checked.
    #[n(0)]
    pub mailboxes: u32,
    /// Messages checked.
    #[n(1)]
    pub messages: u64,
    /// Descriptions of the inconsistencies; empty if there are none.
    #[n(2)]
    pub findings: Vec<String>,
    /// The account's references as (body, count). Summed over a group's accounts, they equal the bodies' reference counts.
    #[n(3)]
    pub references: Vec<(u64, u32)>,
}

impl CheckReport {
    pub(super) fn expect(&mut self, condition: bool, finding: impl FnOnce() -> String) {
        if !condition && self.findings.len() < FINDINGS_MAX {
            self.findings.push(finding());
        }
    }

    fn expect_valid_grants(&mut self, grants: Option<&Grants>, (id, account): (AccountId, &AccountRow)) {
        let Some(grants) = grants else { return };
        self.expect(account.has_had_grants, || {
            "there are grants, and the account does not say so".to_owned()
        });
        let has_empty = grants.is_empty() || grants.values().any(|rights| rights.is_empty());
        self.expect(!has_empty && !grants.contains_key(&Grantee::Account(id)), || {
            "a grant has no rights, or is for the owner".to_owned()
        });
    }
}

impl GroupQuery for CheckAccount {
    type Reply = CheckReport;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<CheckReport, Failure> {
        let account = account_row(rows, self.account)?;
        let mailboxes = all_mailboxes(rows, self.account)?;
        let mut check = Check {
            rows,
            account: self.account,
            report: CheckReport::default(),
            references: BTreeMap::new(),
            snoozed: 0,
        };
        for table in AccountTable::ALL {
            check.table(*table, &account, &mailboxes)?;
        }
        check.bodies()?;
        check.report.references = check.references.iter().map(|(body, count)| (body.0, *count)).collect();
        Ok(check.report)
    }
}

struct Check<'r, R> {
    rows: &'r R,
    account: AccountId,
    report: CheckReport,
    references: BTreeMap<LogIndex, u32>,
    /// The snoozed messages that are waiting, in the mailboxes checked so far.
    snoozed: usize,
}

impl<R: Rows> Check<'_, R> {
    fn table(
        &mut self,
        table: AccountTable,
        account: &AccountRow,
        mailboxes: &BTreeMap<MailboxId, MailboxRow>,
    ) -> Result<(), Failure> {
        use AccountTable as T;
        match table {
            T::Account => self.totals(account, mailboxes),
            T::Mailbox => mailboxes.values().try_for_each(|row| self.mailbox(account, row))?,
            T::Name => self.names(account, mailboxes)?,
            T::RetainedBody => self.retained(account)?,
            T::BodylessTombstone => self.bare_tombstones()?,
            T::Entry => self.metadata(mailboxes)?,
            T::Deletion => self.deleted(mailboxes)?,
            T::Object => self.objects(account)?,
            T::Remembered => self.remembered(account)?,
            T::ChangeLog => check_log(self.rows, (self.account, account), &mut self.report)?,
            T::Blob => self.count_references(blob_bodies(self.rows, self.account)?),
            T::Submission => {
                let bodies = check_submissions(self.rows, (self.account, account), &mut self.report)?;
                self.count_references(bodies);
            }
            T::Book => self.collections(account, CollectionKind::Books)?,
            T::Calendar => self.collections(account, CollectionKind::Calendars)?,
            T::CalendarFetch => check_subscriptions(self.rows, self.account, &mut self.report)?,
            T::Scheduling => {
                let bodies = check_scheduling(self.rows, self.account, &mut self.report)?;
                self.count_references(bodies);
            }
            T::Snoozed => check_snoozes(self.rows, (self.account, account), self.snoozed, &mut self.report)?,
            T::MutedThread => check_mutes(self.rows, (self.account, account), mailboxes, &mut self.report)?,
            T::Held => {
                let bodies = check_held(self.rows, (self.account, account), &mut self.report)?;
                self.count_references(bodies);
            }
            T::HeldMailbox => check_held_mailboxes(self.rows, self.account, mailboxes, &mut self.report)?,
            // Left by a move. `CheckBodies` counts their references.
            T::MovedBody | T::ChangedKey => {}
            // Checked together with one of the tables above.
            T::Subscription
            | T::Card
            | T::CardPlace
            | T::CardUid
            | T::ContactLog
            | T::DeletedCard
            | T::CardData
            | T::Event
            | T::EventPlace
            | T::EventUid
            | T::CalendarLog
            | T::DeletedEvent
            | T::EventData
            | T::EventSpan
            | T::ScheduleOutbox
            | T::ScheduleOutboxText
            | T::ScheduleIncoming
            | T::EmailCopy
            | T::MutedMessage
            | T::SubmissionDue
            | T::Hot
            | T::Cold
            | T::Change
            | T::Tombstone
            | T::Keywords
            | T::Uidl
            | T::TombstoneTotal
            | T::EntryValue
            | T::ObjectValue
            | T::Metadata
            | T::HeldTotal
            | T::DeletedMessage
            | T::DeletedTotal => {}
            // No other row has to agree with these.
            T::DeletedEntries | T::DeletedEventEntries | T::ReaderSettings => {}
            T::SendingActivity | T::KnownRecipients | T::PushSubscription => {}
            T::Thread | T::Reply | T::Maildrop | T::Delivery | T::ListSchedule => {}
        }
        Ok(())
    }

    fn collections(&mut self, account: &AccountRow, kind: CollectionKind) -> Result<(), Failure> {
        let (home, report) = (Home::new(self.account, kind), &mut self.report);
        check_collections(self.rows, (home, account.head(kind)), report)?;
        for row in all_collections(self.rows, home)? {
            report.expect_valid_grants(row.grants.as_ref(), (self.account, account));
        }
        Ok(())
    }

    fn count_references(&mut self, bodies: Vec<LogIndex>) {
        for body in bodies {
            *self.references.entry(body).or_default() += 1;
        }
    }

    fn totals(&mut self, account: &AccountRow, mailboxes: &BTreeMap<MailboxId, MailboxRow>) {
        let messages: u64 = mailboxes.values().map(|row| u64::from(row.messages)).sum();
        let bytes: u64 = mailboxes.values().map(|row| row.bytes).sum();
        let report = &mut self.report;
        report.expect(account.messages == messages, || {
            format!("account counts {} messages, its mailboxes {messages}", account.messages)
        });
        report.expect(account.used_bytes == bytes, || {
            format!("account counts {} bytes, its mailboxes {bytes}", account.used_bytes)
        });
        let overdraft = account.overdraft.unwrap_or_default();
        let overdraft = overdraft.plus(account.sent_over_quota.unwrap_or_default());
        report.expect(overdraft.is_within(account.usage()), || {
            "the overdraft is more than the account holds".to_owned()
        });
        let (counted, restored) = (account.restores.unwrap_or_default().total, restored_sum(mailboxes));
        report.expect(counted == restored, || {
            format!("account counts {counted:?} as restored, there are {restored:?}")
        });
        for row in mailboxes.values() {
            report.expect_valid_grants(row.grants.as_ref(), (self.account, account));
        }
        let mut chosen = BTreeSet::new();
        for special in mailboxes.values().flat_map(|row| row.chosen_uses.iter().flatten()) {
            report.expect(chosen.insert(special), || {
                format!("two mailboxes are chosen for {}", special.attribute())
            });
        }
    }

    fn names(&mut self, account: &AccountRow, mailboxes: &BTreeMap<MailboxId, MailboxRow>) -> Result<(), Failure> {
        let report = &mut self.report;
        report.mailboxes = account.mailboxes;
        report.expect(mailboxes.contains_key(&INBOX), || "there is no INBOX".to_owned());
        report.expect(account.mailboxes as usize == mailboxes.len(), || {
            format!(
                "account counts {} mailboxes, there are {}",
                account.mailboxes,
                mailboxes.len()
            )
        });
        let named = full_names(mailboxes);
        report.expect(named.len() == mailboxes.len(), || {
            "a mailbox has a broken chain of parents".to_owned()
        });
        let mut uid_validities = BTreeSet::new();
        for row in mailboxes.values() {
            let name_key = key::name(self.account, row.parent, &row.leaf);
            let named: Option<MailboxId> = self.rows.row("name row", &name_key)?;
            report.expect(named == Some(row.id), || {
                format!("mailbox {} is missing from the name index", row.id)
            });
            report.expect(row.id != TOP && row.id <= account.mailbox_id, || {
                format!("mailbox {} has an id that was never assigned", row.id)
            });
            let is_imported = row.imported.is_some();
            report.expect(is_imported || uid_validities.insert(row.uid_validity), || {
                format!("mailbox {} shares its UIDVALIDITY", row.id)
            });
            report.expect(is_imported || row.uid_validity.get() <= account.uid_validity, || {
                format!("mailbox {} has a UIDVALIDITY that was never assigned", row.id)
            });
        }
        let names = self.rows.rows(&key::names(self.account), usize::MAX)?.len();
        report.expect(names == mailboxes.len(), || {
            format!("{names} names for {} mailboxes", mailboxes.len())
        });
        let subscriptions = self.rows.rows(&key::subscriptions(self.account), usize::MAX)?.len();
        report.expect(account.subscriptions as usize == subscriptions, || {
            format!(
                "account counts {} subscriptions, there are {subscriptions}",
                account.subscriptions
            )
        });
        Ok(())
    }

    fn objects(&mut self, account_row: &AccountRow) -> Result<(), Failure> {
        let (rows, account, mut count, mut members) = (self.rows, self.account, 0, 0);
        for kind in ObjectKind::ALL {
            for (name, row) in objects(rows, account, kind)? {
                let bytes = object_value(rows, account, kind, &name)?.map(|value| value.0.len() as u64);
                self.report.expect(bytes == Some(row.bytes), || {
                    format!("the object {kind:?} {name:?} has no value, or a wrong size")
                });
                count += 1;
                members += u32::from(kind == ObjectKind::ListRecord && name.starts_with(MEMBER_RECORDS));
            }
        }
        let counted = account_row.list.unwrap_or_default().members;
        self.report.expect(counted == members, || {
            format!("the list counts {counted} members, there are {members}")
        });
        let values = rows.rows(&key::table_of_account(AccountTable::ObjectValue, account), usize::MAX)?;
        self.report.expect(values.len() == count, || {
            format!("{} values for {count} objects", values.len())
        });
        if let Some(name) = active_script(rows, account)? {
            let exists = object_value(rows, account, ObjectKind::Script, &name)?.is_some();
            self.report
                .expect(exists, || format!("the active script {name:?} is missing"));
        }
        Ok(())
    }

    fn remembered(&mut self, account: &AccountRow) -> Result<(), Failure> {
        let range = key::table_of_account(AccountTable::Remembered, self.account);
        let (counted, found) = (
            account.remembered.unwrap_or(0),
            self.rows.rows(&range, usize::MAX)?.len(),
        );
        self.report.expect(counted as usize == found, || {
            format!("account counts {counted} remembered ids, there are {found}")
        });
        Ok(())
    }

    fn metadata(&mut self, mailboxes: &BTreeMap<MailboxId, MailboxRow>) -> Result<(), Failure> {
        let mut sums = MetadataRow::default();
        for (mailbox, name, row) in entries(self.rows, self.account, None)? {
            let value = entry_value(self.rows, self.account, mailbox, &name)?;
            let bytes = value.map(|value| (name.as_str().len() + value.0.len()) as u64);
            self.report.expect(bytes == Some(row.bytes), || {
                format!("an entry of mailbox {mailbox} has no value, or a wrong size")
            });
            self.report
                .expect(mailbox == TOP || mailboxes.contains_key(&mailbox), || {
                    format!("mailbox {mailbox} is gone and has an entry")
                });
            sums.entries += 1;
            sums.bytes += row.bytes;
        }
        let counted = metadata_row(self.rows, self.account)?;
        let values = self.rows.rows(&key::entry_values(self.account), usize::MAX)?.len() as u64;
        self.report.expect(counted == sums && values == sums.entries, || {
            format!("account counts {counted:?}, there are {sums:?} and {values} values")
        });
        Ok(())
    }

    fn mailbox(&mut self, account: &AccountRow, row: &MailboxRow) -> Result<(), Failure> {
        let mailbox = row.id;
        let mut counted = (0_u32, 0_u32, 0_u32, 0_u64);
        let mut changes = BTreeSet::new();
        let keywords = keywords_row(self.rows, self.account, mailbox)?.keywords.len();
        for (row_key, bytes) in self
            .rows
            .rows(&key::hot_rows_from(self.account, mailbox, 0), usize::MAX)?
        {
            let uid = key::uid_of(&row_key).ok_or_else(|| missing("uid of a hot row"))?;
            let hot = HotRow::from_bytes(&bytes)?;
            counted.0 += 1;
            counted.1 += u32::from(!hot.flags.contains(SystemFlags::SEEN));
            counted.2 += u32::from(hot.flags.contains(SystemFlags::DELETED));
            counted.3 += u64::from(hot.size);
            changes.insert((hot.modseq, uid, false));
            self.message(row, uid, &hot, keywords)?;
        }
        for (row_key, bytes) in self.rows.rows(&key::tombstones(self.account, mailbox), usize::MAX)? {
            let uid = key::uid_of(&row_key).ok_or_else(|| missing("uid of a tombstone"))?;
            let tombstone: TombstoneRow = codec::decode("tombstone", &bytes)?;
            changes.insert((tombstone.modseq, uid, true));
            self.tombstone(row, uid, &tombstone)?;
        }
        self.report.messages += u64::from(counted.0);
        let report = &mut self.report;
        report.expect(counted == (row.messages, row.unseen, row.deleted, row.bytes), || {
            let row = (row.messages, row.unseen, row.deleted, row.bytes);
            format!("mailbox {mailbox} counts (messages, unseen, deleted, bytes) {row:?}, there are {counted:?}")
        });
        report.expect(row.first_recent <= row.uid_next, || {
            format!("mailbox {mailbox}: recent beyond UIDNEXT")
        });
        report.expect(row.uid_next <= row.next_uid(), || {
            format!("mailbox {mailbox} would assign a UID below UIDNEXT")
        });
        report.expect(row.highest_modseq <= account.modseq, || {
            format!("mailbox {mailbox} has a modseq beyond its account's")
        });
        let highest = changes.last().map(|(modseq, _, _)| *modseq);
        report.expect(highest.is_none_or(|highest| highest <= row.highest_modseq), || {
            format!("mailbox {mailbox} has a change beyond its highest modseq")
        });
        self.changes(mailbox, &changes)
    }

    fn message(&mut self, row: &MailboxRow, uid: Uid, hot: &HotRow, keywords: usize) -> Result<(), Failure> {
        let mailbox = row.id;
        let cold: Option<ColdRow> = self.rows.row("cold row", &key::cold(self.account, mailbox, uid))?;
        let body: Option<BodyRow> = self.rows.row("body row", &key::body(hot.body))?;
        let uidl = cold
            .as_ref()
            .and_then(|cold| cold.pop3.as_ref())
            .map(|pop3| pop3.uidl.clone());
        let snooze = cold.as_ref().and_then(|cold| cold.snooze);
        self.snoozed += usize::from(snooze.is_some_and(|snooze| snooze.is_pending()));
        let is_uidl_indexed = match &uidl {
            Some(uidl) => self.rows.row("uidl row", &key::uidl(self.account, mailbox, uidl))? == Some(uid),
            None => !hot.has_pop3_identity,
        };
        *self.references.entry(hot.body).or_default() += 1;
        let report = &mut self.report;
        let name = || format!("message {uid} of mailbox {mailbox}");
        report.expect(u64::from(uid.get()) < row.uid_next, || {
            format!("{} is beyond UIDNEXT", name())
        });
        report.expect(hot.created_modseq <= hot.modseq, || {
            format!("{} has a modseq below its creation modseq", name())
        });
        report.expect(hot.keywords.iter().all(|number| number < keywords), || {
            format!("{} has a keyword that is not registered in its mailbox", name())
        });
        report.expect(is_uidl_indexed, || format!("{} is missing from the UIDL index", name()));
        let size = cold
            .as_ref()
            .zip(body)
            .map(|(cold, body)| cold.prefix.len() as u64 + body.facts.size);
        report.expect(cold.is_some(), || format!("{} has no cold row", name()));
        report.expect(size.is_none_or(|size| size == u64::from(hot.size)), || {
            format!("{} has a wrong size", name())
        });
        Ok(())
    }

    fn tombstone(&mut self, row: &MailboxRow, uid: Uid, tombstone: &TombstoneRow) -> Result<(), Failure> {
        let is_live = self.rows.bytes(&key::hot(self.account, row.id, uid))?.is_some();
        if tombstone.retained.is_some() {
            *self.references.entry(tombstone.body).or_default() += 1;
        }
        let report = &mut self.report;
        report.expect(!is_live, || {
            format!("message {uid} of mailbox {} is both live and expunged", row.id)
        });
        report.expect(u64::from(uid.get()) < row.uid_next, || {
            format!("tombstone {uid} of mailbox {} is beyond UIDNEXT", row.id)
        });
        Ok(())
    }

    fn changes(
        &mut self,
        mailbox: MailboxId,
        expected: &BTreeSet<(mail_model::ModSeq, Uid, bool)>,
    ) -> Result<(), Failure> {
        let mut found = BTreeSet::new();
        let range = key::changes(self.account, mailbox, mail_model::ModSeq(0), 0);
        for (row_key, change_kind) in self.rows.rows(&range, usize::MAX)? {
            let (modseq, uid) = key::change_of(&row_key).ok_or_else(|| missing("position of a change"))?;
            found.insert((modseq, uid, change_kind == EXPUNGED));
        }
        self.report.expect(found == *expected, || {
            format!("the changes of mailbox {mailbox} do not match its messages")
        });
        Ok(())
    }

    fn retained(&mut self, account: &AccountRow) -> Result<(), Failure> {
        let mut sum = 0;
        for (row_key, bytes) in self
            .rows
            .rows(&key::retained_since(self.account, mail_model::ModSeq(0)), usize::MAX)?
        {
            let (modseq, mailbox, uid) = key::retained_of(&row_key).ok_or_else(|| missing("name of a kept message"))?;
            sum += codec::decode::<RetainedRow>("kept row", &bytes)?.bytes;
            let tombstone: Option<TombstoneRow> = self
                .rows
                .row("tombstone", &key::tombstone(self.account, mailbox, uid))?;
            let is_retained = tombstone.is_some_and(|row| row.retained.is_some() && row.modseq == modseq);
            let is_in_range = account.retained.is_some_and(|total| total.since <= modseq);
            self.report.expect(is_retained && is_in_range, || {
                format!("message {uid} of mailbox {mailbox} is wrongly listed as retained")
            });
        }
        let counted = account.retained.map_or(0, |total| total.bytes);
        self.report.expect(counted == sum, || {
            format!("account counts {counted} retained bytes, there are {sum}")
        });
        Ok(())
    }

    fn bare_tombstones(&mut self) -> Result<(), Failure> {
        let counters = deletion_counters_row(self.rows, self.account)?;
        for (row_key, bytes) in self
            .rows
            .rows(&key::bare_tombstones(self.account, 0..u64::MAX), usize::MAX)?
        {
            let number = key::bare_tombstone_of(&row_key).ok_or_else(|| missing("number of a bare row"))?;
            let BareTombstoneRow { mailbox, uid } = codec::decode("bare row", &bytes)?;
            let tombstone: Option<TombstoneRow> = self
                .rows
                .row("tombstone", &key::tombstone(self.account, mailbox, uid))?;
            let is_bare =
                tombstone.is_some_and(|row| row.retained.is_none() && row.bare_tombstone_number == Some(number));
            let is_in_range = (counters.bare_from..counters.bare_next).contains(&number);
            self.report.expect(is_bare && is_in_range, || {
                format!("tombstone {uid} of mailbox {mailbox} is wrongly numbered")
            });
        }
        Ok(())
    }

    fn deleted(&mut self, mailboxes: &BTreeMap<MailboxId, MailboxRow>) -> Result<(), Failure> {
        let total = deleted_total(self.rows, self.account)?;
        let [mut mail, mut deletions, mut draft_charge] = [Amount::default(); 3];
        for deletion in Deletion::list_since(self.rows, self.account, mail_model::ModSeq(0), usize::MAX)? {
            let (modseq, row) = (deletion.modseq, &deletion.row);
            let (mut found, mut drafts, mut is_intact) = (Amount::default(), Amount::default(), true);
            for (uid, hot) in deletion.messages(self.rows, 0, usize::MAX)? {
                *self.references.entry(hot.body).or_default() += 1;
                found = found.plus(Amount::of(&hot));
                if row.is_draft(&hot) {
                    drafts = drafts.plus(Amount::of(&hot));
                    is_intact &= row.drafts.is_some_and(|drafts| uid.get() >= drafts.from_uid);
                }
                let cold = key::cold(self.account, row.location.mailbox, uid);
                is_intact &= !row.is_mailbox_deletion || self.rows.bytes(&cold)?.is_some();
                is_intact &= uid.get() >= row.from_uid && deletion.keywords(&hot).len() == hot.keywords.len();
            }
            let age = key::undelete::deletion_age(row.deleted_ms, self.account, modseq);
            let mut is_indexed = total.since <= modseq && self.rows.bytes(&age)?.is_some();
            if let Some(counted) = row.drafts {
                let age = key::undelete::deleted_draft_age(row.deleted_ms, self.account, modseq);
                is_intact &= counted.remaining == drafts;
                is_indexed &= self.rows.bytes(&age)?.is_some() == row.has_drafts()
                    && (!row.has_drafts() || total.drafts.is_some_and(|total| total.since <= modseq));
                draft_charge = draft_charge.plus(row.draft_charge());
            }
            let report = &mut self.report;
            report.expect(is_intact && found == row.remaining, || {
                format!("deletion {modseq} does not have the messages that it counts")
            });
            report.expect(is_indexed, || format!("deletion {modseq} would never be purged"));
            report.expect(
                !row.is_mailbox_deletion || !mailboxes.contains_key(&row.location.mailbox),
                || format!("mailbox {} is both live and deleted", row.location.mailbox),
            );
            (mail, deletions) = (mail.plus(found), deletions.plus(row.row_charge()));
        }
        self.report
            .expect((total.mail, total.deletions) == (mail, deletions), || {
                format!("account counts {:?} as deleted, there are {mail:?}", total.mail)
            });
        self.report.expect(total.draft_charge() == draft_charge, || {
            format!(
                "account counts {:?} as deleted drafts, there are {draft_charge:?}",
                total.draft_charge()
            )
        });
        Ok(())
    }

    fn bodies(&mut self) -> Result<(), Failure> {
        for (body, count) in &self.references {
            let row: Option<BodyRow> = self.rows.row("body row", &key::body(*body))?;
            let structure = self.rows.bytes(&key::structure(*body))?;
            // Other accounts of the group may share the body.
            let has_enough_references = row.is_some_and(|row| row.references >= *count);
            self.report.expect(has_enough_references, || {
                format!("body {body} has fewer references than messages")
            });
            self.report
                .expect(structure.is_some(), || format!("body {body} has no structure"));
        }
        Ok(())
    }
}
