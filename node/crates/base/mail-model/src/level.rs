//! Levels. A level is one number that fixes a cluster's behavior and its storage and wire formats, whichever releases are
//! running.
//!
//! A release supports all levels up to [`Level::MAX_SUPPORTED`]. The cluster's directory records which level is allowed, and each group
//! records in its own state which level is active. `docs/developer/levels.md` describes the lifecycle of a level.
//!
//! Invariants
//! - A level never changes once it is released. The next change takes the next number.
//! - A level whose release is a pre-release is a *draft*, and may still change. The name of the pre-release identifies the draft,
//!   and a build reads only its own.
//! - Level 0 is what release 66f3db8 does.

use std::fmt;

use minicbor::{Decode, Encode};

/// The number of a level.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Level(#[n(0)] pub u32);

/// The description of a level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelInfo {
    /// The first release that supports it.
    pub release: &'static str,
    /// What it changes, for the administrator who decides to activate it. Completes the sentence "it brings ...".
    pub summary: &'static str,
}

/// All levels, indexed by number.
const LEVELS: &[LevelInfo] = &[
    LevelInfo {
        release: "0.1.0",
        summary: "the original behaviour of a cluster",
    },
    LevelInfo {
        release: "0.2.0",
        summary: "no visible change: later levels build on it",
    },
    LevelInfo {
        release: "0.3.0",
        summary: "holdfast shelf drain --accept-risk, which may move replicas to shelves where they are less safe",
    },
    LevelInfo {
        release: "0.4.0",
        summary: "user-chosen special folders, deleting in full mailboxes, limits for each account, a time zone, \
                 send-as rights, and downgraded UTF-8 headers for older mail clients",
    },
    LevelInfo {
        release: "0.5.0",
        summary: "adding and removing nodes, shelves, replicas and groups, holdfast rebalance, cheaper replication, \
                 space for sent mail in full mailboxes, and limits on what deleted mail leaves behind",
    },
    LevelInfo {
        release: "0.6.0",
        summary: "node keys that are stored in the directory and renewed automatically, and TLS sessions that resume at any node",
    },
    LevelInfo {
        release: "0.7.0",
        summary: "a DNS zone and floating addresses, certificates that the cluster orders and renews by ACME, \
                 and announcements on the service page",
    },
    LevelInfo {
        release: "0.8.0",
        summary: "outbound mail, with its queue, bounces and DKIM keys, and aliases with external targets",
    },
    LevelInfo {
        release: "0.9.0",
        summary: "checks and filters for inbound mail, allow and deny lists, delivery to Junk, \
                 and CONDSTORE and QRESYNC for IMAP",
    },
    LevelInfo {
        release: "0.10.0",
        summary: "holdfast mailbox undelete, app passwords, SCRAM login, and METADATA for IMAP",
    },
    LevelInfo {
        release: "0.11.0",
        summary: "backups with an archive of the log, and restores from them",
    },
    LevelInfo {
        release: "0.12.0",
        summary: "keeping forwarded mail that cannot be delivered, personal lists for forwarded mail, capitals in forwarding \
                 targets, SRS addresses of at most 64 octets, and % and * in folder names",
    },
    LevelInfo {
        release: "0.13.0",
        summary: "holdfast account import, people's names, locked and expiring accounts, the last login, passwords that must \
                 be changed, replies for people who have moved, and expiry of Junk and Trash",
    },
    LevelInfo {
        release: "0.14.0",
        summary: "holdfast import, mailbox merge and migrate, and password hashes from other servers",
    },
    LevelInfo {
        release: "0.15.0",
        summary: "Sieve filters, vacation replies, and forwarding on the account page",
    },
    LevelInfo {
        release: "0.16.0",
        summary: "teams, phone numbers and rooms of persons, and the LDAP server",
    },
    LevelInfo {
        release: "0.17.0",
        summary: "web sessions, second factors, scopes and end dates of app passwords, and accounts from another directory",
    },
    LevelInfo {
        release: "0.18.0",
        summary: "mailing lists",
    },
    LevelInfo {
        release: "0.19.0",
        summary: "JMAP",
    },
    LevelInfo {
        release: "0.20.0",
        summary: "address books",
    },
    LevelInfo {
        release: "0.21.0",
        summary: "holdfast account move, classes of shelves, balancing by bytes, and the history that holdfast capacity shows",
    },
    LevelInfo {
        release: "0.22.0",
        summary: "up to 4,096 mail groups, and restores to up to 4,096 shelves",
    },
    LevelInfo {
        release: "0.23.0",
        summary: "restored folders in JMAP and webmail, conversations in the order of arrival, a separate limit for deleted \
                 drafts, holdfast export --superseded-in, and holdfast migrate server --sieve-port",
    },
    LevelInfo {
        release: "0.24.0",
        summary: "holdfast account rename, leave and secure, roles in mailing lists that belong to accounts, holds on scheduled \
                 mail, detection of stolen accounts, and stricter checks for LDAP sources and OpenID Connect",
    },
    LevelInfo {
        release: "0.25.0",
        summary: "more Sieve extensions, a keep that leaves spam in Junk, posts to lists from relay hosts, POSIX accounts in LDAP, \
                 and JMAP push subscriptions",
    },
    LevelInfo {
        release: "0.26.0",
        summary: "shared mailboxes, folders and address books, administrative roles, API tokens, the audit log, and password reset",
    },
    LevelInfo {
        release: "0.27.0",
        summary: "snoozed and muted conversations, languages for mailing lists, larger signatures, preferences that two devices can \
                 change at the same time, and stricter checks of changes to shared folders",
    },
    LevelInfo {
        release: "0.28.0",
        summary: "less work for each node in clusters with many nodes, groups or accounts",
    },
    LevelInfo {
        release: "0.29.0",
        summary: "calendars, invitations and rooms",
    },
    LevelInfo {
        release: "0.30.0",
        summary: "several sites, holds, DMARC and TLS reports, and passkeys",
    },
    LevelInfo {
        release: "1.0.0",
        summary: "more protection for the last copy of data, and more ways to recover from it",
    },
];

impl Level {
    /// The initial level of a group.
    pub const FIRST: Self = Self(0);

    /// From this level on, the directory records that an administrator has accepted the risk of a drain.
    pub const RISKY_DRAINS: Self = Self(2);

    /// From this level on, mail groups follow the current rules for special folders, subscriptions, quota and account size, and
    /// mark messages that have a downgraded form. The directory stores a time zone, a policy for the `From` field, and send-as
    /// rights.
    pub const ACCOUNT_RULES: Self = Self(3);

    /// From this level on, a full account accepts a limited amount of sent mail, and the data left behind by deleted mail is
    /// bounded.
    pub const BOUNDED_DELETION_RECORDS: Self = Self(4);

    /// From this level on, groups share read confirmations and roll calls, and an APPEND can claim `\Recent` itself.
    pub const SHARED_FRAMES: Self = Self(4);

    /// From this level on, commands can change the nodes, shelves, seats and groups of a cluster, and control its rebalancing.
    pub const GROWTH: Self = Self(4);

    /// From this level on, the directory stores the keys of each node, and secrets that are sealed to them.
    pub const NODE_KEYS: Self = Self(5);

    /// From this level on, the directory stores public and floating addresses, certificates and their orders, and announcements.
    pub const SERVICE_ADDRESSES: Self = Self(6);

    /// From this level on, mail groups queue outbound mail. The directory stores DKIM keys, and aliases may have external
    /// targets.
    pub const OUTBOUND_MAIL: Self = Self(7);

    /// From this level on, a delivery may go to Junk, and a STORE may be conditional. The directory stores allow and deny lists.
    pub const SCREENING: Self = Self(8);

    /// From this level on, mail groups store the metadata that mail clients attach to an account or a mailbox (RFC 5464).
    pub const METADATA: Self = Self(9);

    /// From this level on, the directory stores app passwords.
    pub const APP_PASSWORDS: Self = Self(9);

    /// From this level on, mail groups retain expunged messages and removed folders, so that they can be restored.
    pub const UNDELETE: Self = Self(9);

    /// From this level on, the directory records where backups go, and groups retain their log until it is archived.
    pub const BACKUP: Self = Self(10);

    /// From this level on, mail groups retain undeliverable forwarded mail and the original senders of short SRS addresses. The
    /// directory preserves the case of external addresses, and reports through which accounts mail is forwarded.
    pub const FORWARDING: Self = Self(11);

    /// From this level on the name of a mailbox may contain `%` and `*`.
    pub const WILDCARD_NAMES: Self = Self(11);

    /// From this level on, the directory stores persons, login restrictions, last logins, moved addresses, and how long mail stays
    /// in Junk and Trash. An undeleted message gets a new save date.
    pub const PERSONS: Self = Self(12);

    /// From this level on, a mailbox can take the UIDVALIDITY and UIDs of another server. The directory stores which accounts are
    /// being imported or migrated, and the old server of a migration.
    pub const IMPORT: Self = Self(13);
    /// From this level on, mail groups store Sieve scripts, and a delivery carries out the actions of its recipient's scripts.
    pub const SIEVE: Self = Self(14);
    /// From this level on, the directory stores teams, LDAP applications, and the contact details of persons.
    pub const LDAP: Self = Self(15);
    /// From this level on, mail groups store web sessions. The directory stores second factors, the scopes and end dates of app
    /// passwords, and the links to another directory server.
    pub const SIGN_IN: Self = Self(16);
    /// From this level on, an account can be a mailing list. Its group stores members, settings and the state of each post.
    pub const MAILING_LISTS: Self = Self(17);

    /// From this level on, an account can have a change log, uploaded blobs, identities and scheduled submissions.
    pub const JMAP: Self = Self(18);

    /// From this level on, an account can have address books.
    pub const CONTACTS: Self = Self(19);

    /// From this level on, an account can move to another mail group.
    pub const ACCOUNT_MOVES: Self = Self(20);

    /// From this level on, the directory stores the sizes of groups and shelves, their history, and classes of shelves.
    pub const CAPACITY: Self = Self(20);

    /// From this level on, a cluster can have more than 1,023 mail groups, and can start with more than 1,024 shelves.
    pub const LARGE_CLUSTERS: Self = Self(21);

    /// From this level on, deleted drafts have a limit of their own.
    pub const DELETED_DRAFTS: Self = Self(22);

    /// From this level on, the EMAILIDs of new messages sort in the order of arrival.
    pub const ORDERED_EMAIL_IDS: Self = Self(22);

    /// From this level on, mail groups can list the bodies that no mailbox refers to, and read the superseded copies of moved accounts.
    pub const RETAINED_DATA_QUERIES: Self = Self(22);

    /// From this level on, the directory stores the ManageSieve port of the old server of a migration.
    pub const OLD_SERVER_SIEVE_PORT: Self = Self(22);

    /// From this level on, JMAP shows the restored folders that IMAP shows.
    pub const RESTORED_FOLDERS_IN_JMAP: Self = Self(22);

    /// From this level on, an account can be renamed, and the directory lists everything that refers to an account.
    pub const ACCOUNT_ITEMS: Self = Self(23);

    /// From this level on, the roles in a mailing list belong to account ids.
    pub const LIST_ROLES_BY_ACCOUNT: Self = Self(23);

    /// From this level on, scheduled mail can be listed for a whole group, and held.
    pub const SCHEDULED_MAIL_HOLDS: Self = Self(23);

    /// From this level on, mail groups remember the recipients of an account, and the directory marks suspected accounts.
    pub const THEFT_DETECTION: Self = Self(23);

    /// From this level on, a group reports the free space of an account's undelete, so that administrators can remove messages.
    pub const MESSAGE_REMOVAL: Self = Self(23);

    /// From this level on, a reset or a held removal at the LDAP source stops the access of its account.
    pub const SOURCE_STOPS: Self = Self(23);

    /// From this level on, an account is bound to its OpenID Connect subject.
    pub const OPENID_SUBJECTS: Self = Self(23);

    /// From this level on, a Sieve script that is saved has more extensions, and its `keep` stores in the default folder.
    pub const SIEVE_EXTENSIONS: Self = Self(24);

    /// From this level on, a mailing list can accept posts from relay hosts, holds posts that are requests to leave, and has
    /// command addresses with a `+`, and under its aliases.
    pub const LIST_RELAY_POSTS: Self = Self(24);

    /// From this level on, the directory stores the POSIX attributes and SSH keys of persons and teams, and when they were modified.
    pub const POSIX_ACCOUNTS: Self = Self(24);

    /// From this level on, an imported password hash can be of the schemes CRAM-MD5 and SCRAM.
    pub const SASL_HASHES: Self = Self(24);

    /// From this level on, an account remembers which imported cards were deleted, and address books store dead WebDAV properties.
    pub const CONTACT_HISTORY: Self = Self(24);

    /// From this level on, an account can have JMAP push subscriptions.
    pub const PUSH_SUBSCRIPTIONS: Self = Self(24);

    /// From this level on, a JMAP submission records which recipients its attempts have reached.
    pub const SUBMISSION_PROGRESS: Self = Self(24);

    /// From this level on, an account, a folder or an address book can be shared, and a command can name who asks for it.
    pub const SHARING: Self = Self(25);

    /// From this level on, the directory stores administrative roles and API tokens.
    pub const ADMIN_ROLES: Self = Self(25);

    /// From this level on, admin calls are recorded in the audit log.
    pub const AUDIT_LOG: Self = Self(25);

    /// From this level on, the directory stores the history of mail traffic and used space.
    pub const STATISTICS: Self = Self(25);

    /// From this level on, an account can have a recovery address, by which a forgotten password is reset.
    pub const PASSWORD_RESET: Self = Self(25);

    /// From this level on, mail can be snoozed, and new mail of a muted conversation skips the inbox.
    pub const SNOOZE: Self = Self(26);

    /// From this level on, a mailing list can have a language, and writes to people in theirs.
    pub const LANGUAGES: Self = Self(26);

    /// From this level on, `apply` checks special names and hidden children when a person changes the folders of another.
    pub const SHARED_FOLDER_CHECKS: Self = Self(26);

    /// From this level on, a change of metadata can require that the entries have not changed since they were read.
    pub const CONDITIONAL_METADATA: Self = Self(26);

    /// From this level on, the settings of a JMAP identity have a higher limit, so that a signature can embed a picture.
    pub const LARGE_IDENTITIES: Self = Self(26);

    /// From this level on, the directory counts the changes to each of its parts, so that nodes reread only what has changed.
    pub const DIRECTORY_VERSIONS: Self = Self(27);

    /// From this level on, a node of a large cluster watches only a few others, and tells all nodes when one of them is late.
    pub const BOUNDED_PROBES: Self = Self(27);

    /// From this level on, one command creates or changes many accounts, one query reads many, and the directory lists the
    /// persons who changed last.
    pub const ACCOUNT_BATCHES: Self = Self(27);

    /// From this level on, an account can have calendars, and mail groups record the invitations that it sends and receives.
    pub const CALENDARS: Self = Self(28);

    /// From this level on, the directory records the site of each node, and which site is a standby.
    pub const SITES: Self = Self(29);

    /// From this level on, an account can be under a hold, which keeps what it deletes, and the directory records cases.
    pub const HOLDS: Self = Self(29);

    /// From this level on, the cluster stores the sums of DMARC and TLS reports.
    pub const MAIL_REPORTS: Self = Self(29);

    /// From this level on, an account can have passkeys.
    pub const PASSKEYS: Self = Self(29);

    /// The level of every format that is new in release 1.0.0. It is a draft until that release.
    pub const ONE_ZERO: Self = Self(30);

    /// The highest level that this release supports.
    #[expect(clippy::cast_possible_truncation, reason = "a short list")]
    pub const MAX_SUPPORTED: Self = Self(LEVELS.len() as u32 - 1);

    /// The description of the level. `None` if it is newer than this release.
    #[must_use]
    pub fn info(self) -> Option<&'static LevelInfo> {
        LEVELS.get(usize::try_from(self.0).ok()?)
    }

    /// Whether this build has only a draft of the level.
    #[must_use]
    pub fn is_draft(self) -> bool {
        LevelMark::of(self).is_draft()
    }

    /// The next level.
    #[must_use]
    pub fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }

    /// Whether this is the first level, which is omitted when stored or sent.
    #[must_use]
    pub fn is_first(&self) -> bool {
        *self == Self::FIRST
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A level with the release that it requires, so that an older release can report which one to install.
///
/// Ordered by the level.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct LevelMark {
    /// The level.
    #[n(0)]
    pub level: Level,
    /// The first release that supports it. Empty for the first level.
    #[n(1)]
    pub release: String,
}

impl LevelMark {
    /// Creates the mark for `level`. The release is empty if this release does not know the level.
    #[must_use]
    pub fn of(level: Level) -> Self {
        let level_info = level.info().filter(|_| !level.is_first());
        Self {
            level,
            release: level_info.map_or_else(String::new, |info| info.release.to_owned()),
        }
    }

    /// Whether the mark names a draft of its level, which is so if its release is a pre-release.
    #[must_use]
    pub fn is_draft(&self) -> bool {
        self.release.contains('-')
    }

    /// Whether this build can read data with this mark, if it supports the levels up to `max_level`. A draft is compatible neither
    /// with another draft nor with the released level.
    #[must_use]
    pub fn is_supported(&self, max_level: Level) -> bool {
        let involves_draft = self.is_draft() || self.level.is_draft();
        self.level <= max_level && (!involves_draft || *self == Self::of(self.level))
    }
}

impl fmt::Display for LevelMark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.release.as_str() {
            "" => write!(f, "level {}", self.level),
            program if self.is_draft() => write!(
                f,
                "a draft of level {}, which needs exactly holdfast {program}",
                self.level
            ),
            program => write!(f, "level {}, which needs holdfast {program} or later", self.level),
        }
    }
}
