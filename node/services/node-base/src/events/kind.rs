//! The kinds of events. `docs/admin/events.md` has a section for each; a test checks it against this list.

/// The machine-readable kind of an event. A name never changes its meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum EventKind {
    /// A node has started serving.
    NodeStarted,
    /// A node was asked to stop.
    NodeStops,
    /// A node does not respond to another node.
    NodeSilent,
    /// A silent node answers again.
    NodeBack,
    /// The clock of a node is wrong.
    ClockOff,
    /// The clock of a node is correct again.
    ClockRight,
    /// A machine has no data for the time zone of the cluster.
    TimeZoneMissing,
    /// A node has begun to hold the floating addresses.
    AddressTaken,
    /// A node cannot hold the floating addresses.
    AddressFailed,
    /// A background worker has panicked.
    WorkerFailed,
    /// Many passwords have been tried against one account.
    PasswordGuessing,
    /// A rate limit is holding back mail for other sites.
    MailHeld,
    /// The messages about a change of an event could not be sent in time.
    InvitationsDropped,
    /// An account is suspected of being stolen.
    AccountSuspected,
    /// A node could not reload its certificate, and keeps the old one.
    ReloadFailed,
    /// A node has reloaded its certificate for mail clients.
    NodeReloaded,
    /// A CA has issued a certificate that the cluster ordered.
    CertificateIssued,
    /// A certificate order has failed.
    CertificateFailed,
    /// The cluster has created or withdrawn DKIM keys, or different keys now sign for a domain.
    DkimChanged,
    /// A node does not use one of its sender addresses.
    SenderUnfit,
    /// A node cannot send mail through a smarthost, or reaches no MX host.
    RouteFailed,
    /// A node can send mail by that route again.
    RouteBack,
    /// A filter host returns no verdicts to a node.
    FilterFailed,
    /// A filter host returns verdicts again.
    FilterBack,
    /// A node cannot write the backup.
    BackupFailed,
    /// A node can write the backup again.
    BackupBack,
    /// The archived log of some groups has a gap.
    BackupGap,
    /// The directory has a newer key for a node.
    KeyRenewed,
    /// A node cannot renew its key, has a key that is no longer valid, or lacks the secrets of the cluster.
    KeyFailed,
    /// No node could decrypt the secrets of the cluster, so the secrets were replaced.
    SecretsLost,
    /// An administrator has changed something.
    AdminChange,
    /// A shelf has failed.
    ShelfFailed,
    /// I/O calls to a shelf have not returned.
    ShelfStalled,
    /// A shelf cannot be reached or read.
    ShelfLinkDown,
    /// A shelf is damaged, or has lost acknowledged writes.
    ShelfDamaged,
    /// A shelf has little or no free space.
    ShelfFull,
    /// A shelf has free space again.
    ShelfRoom,
    /// Groups have purged deleted mail before the end of its retention period, because their shelves are filling up.
    DeletedDropped,
    /// Undeliverable mail was removed before the end of its retention period, because it exceeded its size limit.
    UndeliverableDropped,
    /// A scrub has completed and found no damage.
    ShelfScrubbed,
    /// Damaged pieces were repaired from good copies.
    ShelfMended,
    /// A scrub found damaged pieces, and not all of them could be repaired.
    ShelfUnmended,
    /// A shelf is in use again, and leads no group yet.
    ShelfBack,
    /// A drained shelf is empty.
    ShelfEmpty,
    /// A shelf stays in use, but leads no group for now.
    ShelfSuspect,
    /// A shelf has completed its probation, and may lead.
    ShelfHealthy,
    /// A lost replica gets a successor.
    ReplicaPlanned,
    /// A successor has replaced its predecessor.
    GroupWhole,
    /// A group is added, or its number of replicas changes.
    SeatsChanged,
    /// An administrator has recovered a group from one replica.
    GroupRecovered,
    /// A site has become the standby, the primary or the former primary. The directory itself records this event.
    SiteRolesChanged,
    /// The cluster was bootstrapped from the backup of another cluster.
    ClusterRestored,
    /// The state of a replica differs from that of the majority of its group.
    CopyDiffers,
    /// No majority of a group's replicas has the same state.
    CopiesDiffer,
    /// So many shelves were lost at once that no replica is replaced.
    Losses,
    /// A rebalance has nothing more to move.
    Rebalanced,
    /// The move of an account to another group was stopped by an error.
    AccountMoveFailed,
    /// Since a restore or a recovery, the latest copy of a moved account is not the one that is served.
    AccountCopyLost,
    /// Since a restore or a recovery, groups have holds that the directory lacked.
    HoldRecovered,
    /// The cluster may use a higher level.
    LevelRaised,
}

impl EventKind {
    /// All event kinds.
    pub const ALL: &[Self] = &[
        Self::NodeStarted,
        Self::NodeStops,
        Self::NodeSilent,
        Self::NodeBack,
        Self::ClockOff,
        Self::ClockRight,
        Self::TimeZoneMissing,
        Self::AddressTaken,
        Self::AddressFailed,
        Self::WorkerFailed,
        Self::PasswordGuessing,
        Self::MailHeld,
        Self::InvitationsDropped,
        Self::AccountSuspected,
        Self::ReloadFailed,
        Self::NodeReloaded,
        Self::CertificateIssued,
        Self::CertificateFailed,
        Self::DkimChanged,
        Self::SenderUnfit,
        Self::RouteFailed,
        Self::RouteBack,
        Self::FilterFailed,
        Self::FilterBack,
        Self::BackupFailed,
        Self::BackupBack,
        Self::BackupGap,
        Self::KeyRenewed,
        Self::KeyFailed,
        Self::SecretsLost,
        Self::AdminChange,
        Self::ShelfFailed,
        Self::ShelfStalled,
        Self::ShelfLinkDown,
        Self::ShelfDamaged,
        Self::ShelfFull,
        Self::ShelfRoom,
        Self::DeletedDropped,
        Self::UndeliverableDropped,
        Self::ShelfScrubbed,
        Self::ShelfMended,
        Self::ShelfUnmended,
        Self::ShelfBack,
        Self::ShelfEmpty,
        Self::ShelfSuspect,
        Self::ShelfHealthy,
        Self::ReplicaPlanned,
        Self::GroupWhole,
        Self::SeatsChanged,
        Self::GroupRecovered,
        Self::SiteRolesChanged,
        Self::ClusterRestored,
        Self::CopyDiffers,
        Self::CopiesDiffer,
        Self::Losses,
        Self::Rebalanced,
        Self::AccountMoveFailed,
        Self::AccountCopyLost,
        Self::HoldRecovered,
        Self::LevelRaised,
    ];

    /// Returns the machine-readable name of the kind.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::NodeStarted => "node-started",
            Self::NodeStops => "node-stops",
            Self::NodeSilent => "node-silent",
            Self::NodeBack => "node-back",
            Self::ClockOff => "clock-off",
            Self::ClockRight => "clock-right",
            Self::TimeZoneMissing => "time-zone-missing",
            Self::AddressTaken => "address-taken",
            Self::AddressFailed => "address-failed",
            Self::WorkerFailed => "worker-failed",
            Self::PasswordGuessing => "password-guessing",
            Self::MailHeld => "mail-held",
            Self::InvitationsDropped => "invitations-dropped",
            Self::AccountSuspected => "account-suspected",
            Self::ReloadFailed => "reload-failed",
            Self::NodeReloaded => "node-reloaded",
            Self::CertificateIssued => "certificate-issued",
            Self::CertificateFailed => "certificate-failed",
            Self::DkimChanged => "dkim-changed",
            Self::SenderUnfit => "sender-unfit",
            Self::RouteFailed => "route-failed",
            Self::RouteBack => "route-back",
            Self::FilterFailed => "filter-failed",
            Self::FilterBack => "filter-back",
            Self::BackupFailed => "backup-failed",
            Self::BackupBack => "backup-back",
            Self::BackupGap => "backup-gap",
            Self::KeyRenewed => "key-renewed",
            Self::KeyFailed => "key-failed",
            Self::SecretsLost => "secrets-lost",
            Self::AdminChange => "admin-change",
            Self::ShelfFailed => "shelf-failed",
            Self::ShelfStalled => "shelf-stalled",
            Self::ShelfLinkDown => "shelf-link-down",
            Self::ShelfDamaged => "shelf-damaged",
            Self::ShelfFull => "shelf-full",
            Self::ShelfRoom => "shelf-room",
            Self::DeletedDropped => "deleted-dropped",
            Self::UndeliverableDropped => "undeliverable-dropped",
            Self::ShelfScrubbed => "shelf-scrubbed",
            Self::ShelfMended => "shelf-mended",
            Self::ShelfUnmended => "shelf-unmended",
            Self::ShelfBack => "shelf-back",
            Self::ShelfEmpty => "shelf-empty",
            Self::ShelfSuspect => "shelf-suspect",
            Self::ShelfHealthy => "shelf-healthy",
            Self::ReplicaPlanned => "replica-planned",
            Self::GroupWhole => "group-whole",
            Self::SeatsChanged => "seats-changed",
            Self::GroupRecovered => "group-recovered",
            Self::SiteRolesChanged => "site-roles-changed",
            Self::ClusterRestored => "cluster-restored",
            Self::CopyDiffers => "copy-differs",
            Self::CopiesDiffer => "copies-differ",
            Self::Losses => "losses",
            Self::Rebalanced => "rebalanced",
            Self::AccountMoveFailed => "account-move-failed",
            Self::AccountCopyLost => "account-copy-lost",
            Self::HoldRecovered => "hold-recovered",
            Self::LevelRaised => "level-raised",
        }
    }

    /// Looks up a kind by its machine-readable name. Returns `None` for a kind of a newer release.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|kind| kind.as_str() == name)
    }

    /// Whether the event reports a problem.
    pub fn is_problem(self) -> bool {
        matches!(
            self,
            Self::NodeSilent
                | Self::ClockOff
                | Self::TimeZoneMissing
                | Self::AddressFailed
                | Self::WorkerFailed
                | Self::PasswordGuessing
                | Self::MailHeld
                | Self::InvitationsDropped
                | Self::AccountSuspected
                | Self::ReloadFailed
                | Self::CertificateFailed
                | Self::SenderUnfit
                | Self::RouteFailed
                | Self::FilterFailed
                | Self::BackupFailed
                | Self::BackupGap
                | Self::KeyFailed
                | Self::SecretsLost
                | Self::ShelfFailed
                | Self::ShelfStalled
                | Self::ShelfLinkDown
                | Self::ShelfDamaged
                | Self::ShelfFull
                | Self::DeletedDropped
                | Self::UndeliverableDropped
                | Self::ShelfMended
                | Self::ShelfUnmended
                | Self::ShelfSuspect
                | Self::CopyDiffers
                | Self::CopiesDiffer
                | Self::Losses
                | Self::AccountMoveFailed
                | Self::AccountCopyLost
                | Self::HoldRecovered
        )
    }
}
