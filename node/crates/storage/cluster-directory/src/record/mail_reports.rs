//! The sums of incoming DMARC and TLS reports. From [`mail_model::Level::MAIL_REPORTS`] on.
//!
//! They hold no free text of a report: only numbers, IP addresses, domain names, and words that we have chosen.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::IpAddr;

use mail_model::{AccountId, Domain, MailboxId};
use minicbor::{Decode, Encode};

/// The day since 1970, in UTC, of a time in milliseconds.
#[must_use]
pub fn report_day(time_ms: u64) -> u64 {
    time_ms / 86_400_000
}

/// Numbers of messages by their DMARC result. Each message is in one of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DmarcCounts {
    /// Passed by DKIM.
    #[n(0)]
    pub by_dkim: u64,
    /// Passed only by SPF.
    #[n(1)]
    pub by_spf: u64,
    /// Failed, and the receiver says that a forwarder or a mailing list has sent them.
    #[n(2)]
    pub forwarded: u64,
    /// Failed otherwise.
    #[n(3)]
    pub failed: u64,
}

impl DmarcCounts {
    /// The sum of both.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        Self {
            by_dkim: self.by_dkim.saturating_add(other.by_dkim),
            by_spf: self.by_spf.saturating_add(other.by_spf),
            forwarded: self.forwarded.saturating_add(other.forwarded),
            failed: self.failed.saturating_add(other.failed),
        }
    }

    /// The messages that have passed.
    #[must_use]
    pub fn passed(self) -> u64 {
        self.by_dkim.saturating_add(self.by_spf)
    }

    /// All messages.
    #[must_use]
    pub fn total(self) -> u64 {
        self.passed().saturating_add(self.forwarded).saturating_add(self.failed)
    }
}

/// The mail from one IP address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SourceSums {
    /// Its messages.
    #[n(0)]
    pub counts: DmarcCounts,
    /// Whether a node had this address when the report arrived.
    #[n(1)]
    pub is_own: bool,
    /// Another domain for which its mail has passed DKIM or SPF. That often names the provider.
    #[n(2)]
    pub other_domain: Option<Domain>,
}

impl SourceSums {
    /// The greatest is listed first: nodes, then sources with failures that seem genuine, then the largest.
    /// Forgers have many addresses, and must not hide the mail that `p=reject` would lose.
    #[must_use]
    pub fn rank(&self) -> (bool, bool, u64) {
        let counts = self.counts;
        let is_at_risk = counts.forwarded > 0 || (counts.failed > 0 && (self.is_own || counts.passed() > 0));
        (self.is_own, is_at_risk, counts.total())
    }
}

/// What reports say about one domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ReportSums {
    /// The number of DMARC reports.
    #[n(0)]
    pub dmarc_reports: u64,
    /// The mail from each source.
    #[n(1)]
    pub sources: BTreeMap<IpAddr, SourceSums>,
    /// The mail from sources that are not listed.
    #[n(2)]
    pub other_sources: DmarcCounts,
    /// The number of TLS reports.
    #[n(3)]
    pub tls_reports: u64,
    /// The sessions in which TLS has worked.
    #[n(4)]
    pub tls_succeeded: u64,
    /// The sessions in which it has failed.
    #[n(5)]
    pub tls_failed: u64,
    /// Failed sessions by result type (RFC 8460 section 4.3) and MX host. A session can be in several, or in none.
    #[n(6)]
    pub tls_failures: BTreeMap<(String, Option<Domain>), u64>,
}

impl ReportSums {
    /// Adds the mail of a source.
    pub fn add_source(&mut self, address: IpAddr, more: SourceSums) {
        let source = self.sources.entry(address).or_default();
        source.counts = source.counts.plus(more.counts);
        source.is_own |= more.is_own;
        source.other_domain = source.other_domain.take().or(more.other_domain);
    }

    /// Adds sessions that have failed for one cause.
    pub fn add_tls_failure(&mut self, cause: (String, Option<Domain>), sessions: u64) {
        let sum = self.tls_failures.entry(cause).or_default();
        *sum = sum.saturating_add(sessions);
    }

    /// Adds all of `more`.
    pub fn add(&mut self, more: Self) {
        self.dmarc_reports = self.dmarc_reports.saturating_add(more.dmarc_reports);
        self.other_sources = self.other_sources.plus(more.other_sources);
        self.tls_reports = self.tls_reports.saturating_add(more.tls_reports);
        self.tls_succeeded = self.tls_succeeded.saturating_add(more.tls_succeeded);
        self.tls_failed = self.tls_failed.saturating_add(more.tls_failed);
        for (address, source) in more.sources {
            self.add_source(address, source);
        }
        for (cause, sessions) in more.tls_failures {
            self.add_tls_failure(cause, sessions);
        }
    }

    /// Keeps the sources of the greatest [`SourceSums::rank`], and the largest causes of TLS failures. No total changes.
    pub fn trim(&mut self, sources_max: usize, tls_failures_max: usize) {
        if self.sources.len() > sources_max {
            let mut sources = Vec::from_iter(std::mem::take(&mut self.sources));
            sources.sort_by_key(|(_, source)| Reverse(source.rank()));
            for (_, source) in sources.split_off(sources_max) {
                self.other_sources = self.other_sources.plus(source.counts);
            }
            self.sources = sources.into_iter().collect();
        }
        if self.tls_failures.len() > tls_failures_max {
            let mut failures = Vec::from_iter(std::mem::take(&mut self.tls_failures));
            failures.sort_by_key(|(_, sessions)| Reverse(*sessions));
            self.tls_failures = failures.into_iter().take(tls_failures_max).collect();
        }
    }

    /// The mail from our own nodes.
    #[must_use]
    pub fn own_counts(&self) -> DmarcCounts {
        let own = self.sources.values().filter(|source| source.is_own);
        own.fold(DmarcCounts::default(), |sum, source| sum.plus(source.counts))
    }
}

/// What one reporter says about one domain and day.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportRow {
    /// The day since 1970.
    #[n(0)]
    pub day: u64,
    /// The domain that DKIM or SPF has confirmed for the sender of the reports. The name that a report claims is not kept.
    #[n(1)]
    pub reporter: Domain,
    /// Whether the reporter was past its probation when the first of these reports arrived.
    #[n(2)]
    pub is_established: bool,
    /// The sums.
    #[n(3)]
    pub sums: ReportSums,
}

/// The days on which the first and the latest report of a reporter have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct Reporter {
    #[n(0)]
    pub(crate) first_day: u64,
    #[n(1)]
    pub(crate) last_day: u64,
}

/// What has become of a message to the account for reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum ReportOutcome {
    /// Its numbers are in the sums. No other outcome changes a sum.
    #[n(0)]
    Counted,
    /// The same report was counted before.
    #[n(1)]
    Repeated,
    /// Neither DKIM nor SPF confirms the domain of its author.
    #[n(2)]
    Unconfirmed,
    /// It is about no domain of this cluster.
    #[n(3)]
    OtherDomain,
    /// It exceeds a limit, for example once it is decompressed.
    #[n(4)]
    TooLarge,
    /// It is damaged or incomplete.
    #[n(5)]
    Malformed,
    /// Its day has expired, or is in the future.
    #[n(6)]
    WrongDate,
    /// The space for the reports of that day was used up.
    #[n(7)]
    NoSpace,
    /// It contains no report.
    #[n(8)]
    NoReport,
}

impl ReportOutcome {
    /// All outcomes.
    pub const ALL: [Self; 9] = [
        Self::Counted,
        Self::Repeated,
        Self::Unconfirmed,
        Self::OtherDomain,
        Self::TooLarge,
        Self::Malformed,
        Self::WrongDate,
        Self::NoSpace,
        Self::NoReport,
    ];

    /// The name in JSON and in metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Counted => "counted",
            Self::Repeated => "repeated",
            Self::Unconfirmed => "unconfirmed",
            Self::OtherDomain => "other-domain",
            Self::TooLarge => "too-large",
            Self::Malformed => "malformed",
            Self::WrongDate => "wrong-date",
            Self::NoSpace => "no-space",
            Self::NoReport => "no-report",
        }
    }
}

/// The folders in which reports arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum ReportFolder {
    /// INBOX.
    #[n(0)]
    Inbox,
    /// Junk. Spam filters dislike the attachments of reports.
    #[n(1)]
    Junk,
}

/// A message in one of those folders.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportPosition {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// Its UIDVALIDITY.
    #[n(2)]
    pub uid_validity: u32,
    /// The message's UID; 0 before the first.
    #[n(3)]
    pub uid: u32,
}

/// What has arrived on one day.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct DailyIntake {
    /// The number of messages with each outcome.
    #[n(0)]
    pub outcomes: BTreeMap<ReportOutcome, u64>,
    /// The bytes that the reports of established reporters have taken.
    #[n(1)]
    pub established_bytes: u64,
    /// The same for the other reporters.
    #[n(2)]
    pub new_bytes: u64,
}

/// How far the account for reports has been read, and with what result.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ReportIntake {
    /// The last message that was read in each folder.
    #[n(0)]
    pub positions: BTreeMap<ReportFolder, ReportPosition>,
    /// By day since 1970.
    #[n(1)]
    pub days: BTreeMap<u64, DailyIntake>,
}

impl ReportIntake {
    /// The last UID that was read in the mailbox of `position`; 0 if `folder` was another mailbox then.
    #[must_use]
    pub fn last_uid(&self, folder: ReportFolder, position: ReportPosition) -> u32 {
        let mailbox = |at: &ReportPosition| (at.account, at.mailbox, at.uid_validity);
        let last = self.positions.get(&folder);
        last.filter(|last| mailbox(last) == mailbox(&position))
            .map_or(0, |last| last.uid)
    }
}
