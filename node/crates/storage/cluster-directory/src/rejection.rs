//! The reasons for rejecting a command. A rejection is part of the reply, is the same on every replica, and is worded for an
//! administrator.

mod case;
mod command_error;
mod hold;
mod passkey;
mod posix;
mod share;
mod site;
#[cfg(test)]
mod tests;
mod wording;

use mail_model::{AccountId, Address, ClusterId, Domain, GroupId, Level, NodeId, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};

pub use self::case::CaseRejection;
pub(crate) use self::command_error::CommandError;
pub use self::hold::HoldRejection;
pub use self::passkey::PasskeyRejection;
pub use self::posix::PosixRejection;
pub use self::share::ShareRejection;
pub use self::site::SiteRejection;
use self::wording::{describe_stage, format_groups, groups_below_suffix};
use super::record::{AccountState, Stage, Target};

/// Why a command was rejected. A rejected command has no effect.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
pub enum Rejection {
    /// The bytes are not a command that this release supports.
    #[n(0)]
    #[error("the command cannot be read: {reason}")]
    Unreadable {
        /// The cause.
        #[n(0)]
        reason: String,
    },
    /// There is no cluster yet.
    #[n(1)]
    #[error("the cluster has not been bootstrapped yet; start its nodes once with the cluster file of `init`")]
    NotBootstrapped,
    /// The directory belongs to another cluster.
    #[n(2)]
    #[error("the directory belongs to cluster {cluster} already")]
    AlreadyBootstrapped {
        /// That cluster.
        #[n(0)]
        cluster: ClusterId,
    },
    /// The bootstrap data is inconsistent.
    #[n(3)]
    #[error("the cluster cannot be bootstrapped: {reason}")]
    InvalidBootstrap {
        /// The inconsistency.
        #[n(0)]
        reason: String,
    },
    /// A domain or domain alias of this name exists.
    #[n(4)]
    #[error("the domain {domain} exists already")]
    DomainExists {
        /// The domain name.
        #[n(0)]
        domain: Domain,
    },
    /// No domain of this name exists.
    #[n(5)]
    #[error("the domain {domain} is not one of this cluster")]
    NoSuchDomain {
        /// The name.
        #[n(0)]
        domain: Domain,
    },
    /// The command needs a real domain, not a domain alias.
    #[n(6)]
    #[error("{domain} is an alias of the domain {of}; use that one")]
    DomainIsAlias {
        /// The name.
        #[n(0)]
        domain: Domain,
        /// The real domain.
        #[n(1)]
        of: Domain,
    },
    /// The command needs a domain alias.
    #[n(7)]
    #[error("{domain} is a domain, not a domain alias")]
    DomainIsNotAlias {
        /// The name.
        #[n(0)]
        domain: Domain,
    },
    /// The domain still holds an address.
    #[n(8)]
    #[error("the domain {domain} still has addresses, {address} among them; remove them first")]
    DomainInUse {
        /// The domain.
        #[n(0)]
        domain: Domain,
        /// One of the remaining addresses.
        #[n(1)]
        address: Address,
    },
    /// The domain still has aliases.
    #[n(9)]
    #[error("{alias} is an alias of the domain {domain}; remove that first")]
    DomainHasAlias {
        /// The domain.
        #[n(0)]
        domain: Domain,
        /// One of the domain's aliases.
        #[n(1)]
        alias: Domain,
    },
    /// An account or alias already uses the address.
    #[n(10)]
    #[error("the address {address} is taken by {by}")]
    AddressTaken {
        /// The address.
        #[n(0)]
        address: Address,
        /// The current user of the address: "account 7" or "an alias".
        #[n(1)]
        by: String,
    },
    /// The account has no such address.
    #[n(11)]
    #[error("account {account} has no address {address}")]
    AddressNotOfAccount {
        /// The account.
        #[n(0)]
        account: AccountId,
        /// The address.
        #[n(1)]
        address: Address,
    },
    /// An account must have at least one address.
    #[n(12)]
    #[error("{address} is the last address of account {account}; add another one first, or remove the account")]
    LastAddress {
        /// The account.
        #[n(0)]
        account: AccountId,
        /// The address.
        #[n(1)]
        address: Address,
    },
    /// The target to remove is still referenced.
    #[n(13)]
    #[error("{what} is referenced by {by}; change that first")]
    StillReferenced {
        /// The target to remove.
        #[n(0)]
        what: Target,
        /// The referrer.
        #[n(1)]
        by: String,
    },
    /// No account has this id.
    #[n(14)]
    #[error("there is no account {account}")]
    NoSuchAccount {
        /// The id.
        #[n(0)]
        account: AccountId,
    },
    /// The account was removed.
    #[n(15)]
    #[error("account {account} has been removed")]
    AccountRemoved {
        /// The id.
        #[n(0)]
        account: AccountId,
    },
    /// The account's state does not allow the command.
    #[n(16)]
    #[error("account {account} is {state}")]
    WrongState {
        /// The account.
        #[n(0)]
        account: AccountId,
        /// The account's state.
        #[n(1)]
        state: AccountState,
    },
    /// No mail group can take an account.
    #[n(17)]
    #[error("the cluster has no mail group that could hold an account")]
    NoMailGroup,
    /// No alias has this address.
    #[n(18)]
    #[error("there is no alias {address}")]
    NoSuchAlias {
        /// The address.
        #[n(0)]
        address: Address,
    },
    /// The alias does not have this target.
    #[n(19)]
    #[error("the alias {address} has no target {target}")]
    TargetNotOfAlias {
        /// The alias.
        #[n(0)]
        address: Address,
        /// The target.
        #[n(1)]
        target: Target,
    },
    /// The target does not exist.
    #[n(20)]
    #[error("{target} does not exist in this cluster")]
    NoSuchTarget {
        /// The target.
        #[n(0)]
        target: Target,
    },
    /// The alias would form a mail loop.
    #[n(21)]
    #[error("{target} leads back to {address}")]
    Loop {
        /// The alias.
        #[n(0)]
        address: Address,
        /// The target.
        #[n(1)]
        target: Target,
    },
    /// The forwarding would form a mail loop.
    #[n(100)]
    #[error("{target} leads back to the account")]
    ForwardingLoop {
        /// The target.
        #[n(0)]
        target: Target,
    },
    /// A limit of the directory would be exceeded.
    #[n(22)]
    #[error("{what}: at most {limit}")]
    TooMany {
        /// The limited quantity.
        #[n(0)]
        what: String,
        /// The limit.
        #[n(1)]
        limit: u64,
    },
    /// A credential without a scheme or a value, or one that is too long.
    #[n(24)]
    #[error("a credential has a scheme of 1 to {scheme_max} octets and a value of 1 to {value_max}")]
    BadCredential {
        /// Maximum octets of the scheme.
        #[n(0)]
        scheme_max: u64,
        /// Maximum octets of the value.
        #[n(1)]
        value_max: u64,
    },
    /// An alias without targets would lose mail.
    #[n(25)]
    #[error("an alias needs at least one target")]
    NoTargets,
    /// No replica has this id.
    #[n(26)]
    #[error("there is no replica {replica}")]
    NoSuchReplica {
        /// The id.
        #[n(0)]
        replica: ReplicaId,
    },
    /// Only an administrator may retire the last good replicas.
    #[n(27)]
    #[error("group {group} would be left without a majority of good replicas")]
    NoMajorityLeft {
        /// The first such group.
        #[n(0)]
        group: GroupId,
    },
    /// No successor can be planned for the replica now.
    #[n(28)]
    #[error("replica {replica} cannot be replaced: {reason}")]
    NotReplaceable {
        /// The replica.
        #[n(0)]
        replica: ReplicaId,
        /// The reason.
        #[n(1)]
        reason: String,
    },
    /// The replica was retired before it reached the requested stage.
    #[n(29)]
    #[error("replica {replica} is retired")]
    ReplicaRetired {
        /// The replica.
        #[n(0)]
        replica: ReplicaId,
    },
    /// No shelf has this id.
    #[n(30)]
    #[error("there is no shelf {shelf}")]
    NoSuchShelf {
        /// The id.
        #[n(0)]
        shelf: ShelfId,
    },
    /// The account has not been removed.
    #[n(31)]
    #[error("account {account} is not removed")]
    NotRemoved {
        /// The account.
        #[n(0)]
        account: AccountId,
    },
    /// The retention period, in which the account can be restored, has not ended.
    #[n(32)]
    #[error("the mail of account {account} is still kept")]
    MailStillRetained {
        /// The account.
        #[n(0)]
        account: AccountId,
    },
    /// The account can no longer be restored.
    #[n(33)]
    #[error("the mail of account {account} is erased")]
    MailErased {
        /// The account.
        #[n(0)]
        account: AccountId,
    },
    /// The releases on some nodes do not support the level.
    #[n(34)]
    #[error("a newer release is needed on {}: the one there does not know this level{}", .nodes.join(", "), groups_below_suffix(.groups))]
    LevelUnsupported {
        /// The names of those nodes.
        #[n(0)]
        nodes: Vec<String>,
        /// Groups that are also still below the current level.
        #[cbor(n(1), skip_if = "Vec::is_empty")]
        groups: Vec<GroupId>,
    },
    /// Some groups are still below the cluster's current level.
    #[n(35)]
    #[error("the present level is not in force yet in {}", format_groups(.groups))]
    GroupsBelowLevel {
        /// Those groups.
        #[n(0)]
        groups: Vec<GroupId>,
    },
    /// Levels cannot be skipped.
    #[n(36)]
    #[error("the cluster is at level {level}, and can only be raised one level at a time")]
    NotTheNextLevel {
        /// The level of the cluster.
        #[n(0)]
        level: Level,
    },
    /// No node has this id.
    #[n(37)]
    #[error("there is no node {node}")]
    NoSuchNode {
        /// The id.
        #[n(0)]
        node: NodeId,
    },
    /// Another node or shelf has this name, id or address.
    #[n(70)]
    #[error("{what} belongs to {by} already")]
    MachineExists {
        /// What is already in use: the name, id or address.
        #[n(0)]
        what: String,
        /// The name of the node or shelf that uses it.
        #[n(1)]
        by: String,
    },
    /// The id of a removed node or shelf is never used again.
    #[n(71)]
    #[error("this id belongs to {name}, which was removed: to rejoin, it needs a new id and empty directories")]
    MachineRemoved {
        /// The last name of the removed node or shelf.
        #[n(0)]
        name: String,
    },
    /// A node or shelf is not empty.
    #[n(72)]
    #[error("{name} still holds replicas: drain it first")]
    HoldsReplicas {
        /// The name of the node or shelf.
        #[n(0)]
        name: String,
    },
    /// Every node must have a shelf.
    #[n(73)]
    #[error("node {name} would have no shelf: add one first, or remove the node")]
    NoShelfLeft {
        /// The name of the node.
        #[n(0)]
        name: String,
    },
    /// The sender has read a key or a secret that has changed since.
    #[n(74)]
    #[error("a key of a node or a secret has changed meanwhile")]
    KeysChanged,
    /// The order has advanced since the sender read it.
    #[n(75)]
    #[error("the certificate order has advanced meanwhile")]
    OrderChanged,
    /// The sender has read DKIM keys that have changed since.
    #[n(110)]
    #[error("the DKIM keys have changed meanwhile")]
    DkimChanged,
    /// Mail may still need the DNS records of a key pair.
    #[n(111)]
    #[error("a DKIM key signs, or has signed within the last seven days")]
    DkimKeyInUse,
    /// There is nothing to rotate.
    #[n(112)]
    #[error("the cluster has made no DKIM keys yet")]
    NoDkimKeys,
    /// The sender has read lists that have changed since.
    #[n(120)]
    #[error("the allow and deny lists have changed meanwhile")]
    ListsChanged,
    /// The list has no rule with this pattern.
    #[n(121)]
    #[error("the list has no rule for {pattern}")]
    NoSuchListRule {
        /// The pattern.
        #[n(0)]
        pattern: String,
    },
    /// The sender has checked a password that the account no longer has.
    #[n(130)]
    #[error("the password has changed meanwhile")]
    PasswordChanged,
    /// App password names must be unique within an account.
    #[n(131)]
    #[error("the account has an app password of this name already")]
    AppPasswordExists,
    /// The app password was removed, or never existed.
    #[n(132)]
    #[error("the account has no such app password")]
    NoSuchAppPassword,
    /// Another person has this uid or UUID.
    #[n(133)]
    #[error("account {account} already has this {what}")]
    PersonIdTaken {
        /// `uid` or `UUID`.
        #[n(0)]
        what: String,
        /// The other person's account, which may be removed.
        #[n(1)]
        account: AccountId,
    },
    /// A POSIX number or name cannot be used.
    #[n(430)]
    #[error("{0}")]
    Posix(#[n(0)] PosixRejection),
    /// A share or a shared account cannot be changed in this way.
    #[n(520)]
    #[error(transparent)]
    Share(#[n(0)] ShareRejection),
    /// A passkey cannot be changed or used in this way.
    #[n(970)]
    #[error(transparent)]
    Passkey(#[n(0)] PasskeyRejection),
    /// The sites or their roles cannot be changed in this way.
    #[n(850)]
    #[error(transparent)]
    Site(#[n(0)] SiteRejection),
    /// A hold cannot be changed in this way, or forbids the change.
    #[n(900)]
    #[error(transparent)]
    Hold(#[n(0)] HoldRejection),
    /// A case cannot be changed in this way, or forbids the change.
    #[n(930)]
    #[error(transparent)]
    Case(#[n(0)] CaseRejection),
    /// Another token has the name.
    #[n(570)]
    #[error("a token of this name exists already")]
    TokenExists,
    /// No token has the name or the hash.
    #[n(571)]
    #[error("there is no such token")]
    NoSuchToken,
    /// The audit log would retain next to nothing.
    #[n(572)]
    #[error("the audit log must retain at least one day, and {} KiB", crate::limits::AUDIT_BYTES_MIN >> 10)]
    AuditRetentionTooShort,
    /// The person has another UUID.
    #[n(134)]
    #[error("the UUID of a person cannot be changed")]
    UuidChanged,
    /// The step of an import or a migration does not fit the account's stage.
    #[n(135)]
    #[error("{}", describe_stage(*stage))]
    WrongStage {
        /// The account's stage.
        #[n(0)]
        stage: Option<Stage>,
    },
    /// The account has a move that has not ended.
    #[n(220)]
    #[error("the account is moving to group {to}: wait for that, or run holdfast account move --stop")]
    AccountIsMoving {
        /// The target.
        #[n(0)]
        to: GroupId,
    },
    /// The move is past its switch, and has not ended.
    #[n(221)]
    #[error("the account has already moved to group {to}, and its old copy has not been deleted yet")]
    AccountHasMoved {
        /// The target.
        #[n(0)]
        to: GroupId,
    },
    /// The move is not as the sender of the step has read it.
    #[n(222)]
    #[error("the move of the account has changed meanwhile")]
    MoveChanged,
    /// The account has no mailboxes yet.
    #[n(223)]
    #[error("the account is still being created")]
    AccountNotReady,
    /// No old server is recorded.
    #[n(136)]
    #[error("no old server is set: run holdfast migrate server first")]
    NoOldServer,
    /// Accounts still migrate from the old server.
    #[n(137)]
    #[error("accounts are still migrating: holdfast migrate status lists them")]
    OldServerInUse,
    /// No team has this name.
    #[n(160)]
    #[error("there is no team {name:?}: holdfast team list shows all")]
    NoSuchTeam {
        /// The name.
        #[n(0)]
        name: String,
    },
    /// A team would contain itself.
    #[n(161)]
    #[error("the team {nested:?} cannot be a member of {team:?}, which would then contain itself")]
    TeamLoop {
        /// The team that was to be changed.
        #[n(0)]
        team: String,
        /// The new member.
        #[n(1)]
        nested: String,
    },
    /// No application has this name.
    #[n(162)]
    #[error("there is no application {name:?}: holdfast ldap application list shows all")]
    NoSuchApplication {
        /// The name.
        #[n(0)]
        name: String,
    },
    /// An application has this name already.
    #[n(163)]
    #[error("the application {name:?} exists already: holdfast ldap application password gives it a new password")]
    ApplicationExists {
        /// The name.
        #[n(0)]
        name: String,
    },
    /// The name of a team or an application is not valid.
    #[n(164)]
    #[error("a name has 1 to {bytes_max} bytes, and no control characters")]
    BadEntryName {
        /// The limit.
        #[n(0)]
        bytes_max: u64,
    },
    /// The account has no second factor.
    #[n(170)]
    #[error("the account has no second factor")]
    NoSecondFactor,
    /// The account belongs to another subject of the same OpenID Connect issuer.
    #[n(340)]
    #[error("the account is bound to another subject of this issuer")]
    OtherOpenidSubject,
    /// The code was right, but it or a later one has been used.
    #[n(171)]
    #[error("the code has been used")]
    CodeUsed,
    /// No code is checked for a while.
    #[n(172)]
    #[error("too many codes were wrong")]
    TooManyWrongCodes {
        /// For how much longer, in milliseconds.
        #[n(0)]
        wait_ms: u64,
    },
    /// The account is linked to another directory server.
    #[n(173)]
    #[error("the account is copied from another directory server: change its password there")]
    PasswordAtSource,
    /// See [`AccountRecovery::is_allowed`](crate::AccountRecovery::is_allowed).
    #[n(590)]
    #[error("the password of this account cannot be reset by a link")]
    RecoveryNotAllowed,
    /// The link is wrong, used, replaced or expired.
    #[n(591)]
    #[error("the link has been used, or has expired")]
    InvalidRecoveryLink,
    /// The account is linked to another directory server, which decides on its primary address.
    #[n(300)]
    #[error("the account is copied from another directory server: change its addresses there")]
    AddressesAtSource,
    /// The account is not linked to another directory server.
    #[n(174)]
    #[error("the account is not copied from another directory server")]
    NotFromSource,
    /// The account is linked to another person.
    #[n(175)]
    #[error("the account belongs to another entry of the directory server")]
    OtherSourceEntry,
    /// Another node has begun the next term of the floating addresses.
    #[n(90)]
    #[error("the floating addresses have changed their holder meanwhile")]
    FloatingTermChanged,
    /// No group has this id.
    #[n(38)]
    #[error("there is no group {group}")]
    NoSuchGroup {
        /// The id.
        #[n(0)]
        group: GroupId,
    },
    /// No announcement has this number.
    #[n(85)]
    #[error("there is no announcement {number}")]
    NoSuchAnnouncement {
        /// The number.
        #[n(0)]
        number: u64,
    },
    /// The cluster cannot have so many groups or voters.
    #[n(50)]
    #[error("{reason}")]
    BadSeatGoal {
        /// The reason.
        #[n(0)]
        reason: String,
    },
    /// The cluster has no backup destination.
    #[n(150)]
    #[error("the cluster writes no backup; holdfast backup run --to PLACE sets one up")]
    NoBackup,
    /// The backup's rows have changed since the sender read them.
    #[n(151)]
    #[error("the backup has changed meanwhile; check its status, then retry")]
    BackupChanged,
    /// A number of the backup's schedule is out of its range.
    #[n(152)]
    #[error("the {what} must be from {least} to {most}")]
    BadBackupSchedule {
        /// The quantity.
        #[n(0)]
        what: String,
        /// The lowest allowed value.
        #[n(1)]
        least: u32,
        /// The highest allowed value.
        #[n(2)]
        most: u32,
    },
    /// The name of a class is not valid.
    #[n(200)]
    #[error("a class has up to {bytes_max} lower-case letters, digits and hyphens, and begins with a letter")]
    BadClassName {
        /// The limit.
        #[n(0)]
        bytes_max: u64,
    },
    /// Groups and domains can only get a class that some shelf has.
    #[n(201)]
    #[error("no shelf has the class {class}: holdfast class list shows all classes")]
    ClassWithoutShelf {
        /// The class.
        #[n(0)]
        class: String,
    },
    /// The default class of a domain needs a group.
    #[n(202)]
    #[error("new accounts of {domain} would go to the class {class}, and no group would be bound to it")]
    ClassWithoutGroup {
        /// The class.
        #[n(0)]
        class: String,
        /// The domain.
        #[n(1)]
        domain: Domain,
    },
    /// The group does not exist, is still forming, or is the system group.
    #[n(203)]
    #[error("group {group} is not an open mail group: holdfast status shows all groups")]
    NotAnOpenMailGroup {
        /// The id.
        #[n(0)]
        group: GroupId,
    },
    /// Groups lose voters only with an administrator's consent.
    #[n(51)]
    #[error("the cluster would survive fewer failures with fewer replicas")]
    FewerVoters,
    /// The rows do not allow this step now.
    #[n(52)]
    #[error("the seats of group {group} cannot be changed: {reason}")]
    BadSeatStep {
        /// The group.
        #[n(0)]
        group: GroupId,
        /// The reason.
        #[n(1)]
        reason: String,
    },
}

impl Rejection {
    pub(super) fn too_many(what: &str, limit: usize) -> Self {
        Self::TooMany {
            what: what.to_owned(),
            limit: limit as u64,
        }
    }
}
