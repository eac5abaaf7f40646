//! The table of all calls: whether a call reads or changes, its type, its path below `/v1/`, and its reply.

use cluster_config::Inventory;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::mailing_lists as lists;
use crate::*;

/// An admin call. The request body is the implementing type as JSON.
pub trait Call: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// The URL path.
    const PATH: &'static str;
    /// Whether the call changes state. A read-only call may be retried on any node.
    const IS_CHANGE: bool;
    /// The reply to a successful call.
    type Reply: Serialize + DeserializeOwned + Send + 'static;
}

/// The constants of one [`Call`].
#[derive(Clone, Copy, Debug)]
pub struct CallInfo {
    /// See [`Call::PATH`].
    pub path: &'static str,
    /// See [`Call::IS_CHANGE`].
    pub is_change: bool,
}

macro_rules! calls {
    (@is_change read) => { false };
    (@is_change change) => { true };
    ($($kind:ident $call:ty, $path:literal -> $reply:ty;)*) => {
        $(impl Call for $call {
            const PATH: &'static str = concat!("/v1/", $path);
            const IS_CHANGE: bool = calls!(@is_change $kind);
            type Reply = $reply;
        })*

        /// All calls.
        pub const CALLS: &[CallInfo] = &[$(CallInfo { path: <$call as Call>::PATH, is_change: <$call>::IS_CHANGE }),*];
    };
}

calls! {
    change StartAccountMoves, "account/move/start" -> Vec<MoveStart>;
    change StopAccountMoves, "account/move/stop" -> Done;
    read GetAccountMoves, "account/move/get" -> Vec<Option<AccountMoveRow>>;
    read ListAccountMoves, "account/move/list" -> Page<AccountMoveRow>;
    read ListSupersededCopies, "account/move/superseded" -> Vec<SupersededCopyRow>;

    read ListAccounts, "account/list" -> Page<AccountRow>;
    change AddAccount, "account/add" -> AccountCreated;
    change SetAccountEnabled, "account/enable" -> Done;
    change SetPassword, "account/password" -> Done;
    change SetQuota, "account/quota" -> Done;

    change AddAddress, "account/address/add" -> Done;
    change RemoveAddress, "account/address/remove" -> Done;

    read ListAliases, "alias/list" -> Page<AliasRow>;
    change AddAlias, "alias/add" -> Done;
    change RemoveAlias, "alias/remove" -> Done;
    change SetCatchAll, "alias/catch-all" -> Done;

    change AddAnnouncement, "announcement/add" -> u64;
    change WithdrawAnnouncement, "announcement/withdraw" -> Done;
    read ListAnnouncements, "announcement/list" -> Vec<AnnouncementRow>;

    read GetNode, "node" -> NodeReport;
    read GetAuthority, "authority" -> Authority;

    read GetBackup, "backup/get" -> BackupReport;
    read ProbeArchive, "backup/reach" -> Option<ArchiveRow>;
    change CreateArchive, "backup/make" -> ();
    change SetBackupDestination, "backup/place" -> u64;
    change RunBackup, "backup/run" -> u64;
    change ScheduleBackup, "backup/schedule" -> ();
    change StopBackup, "backup/stop" -> ();

    read GetCapacity, "capacity" -> CapacityReport;
    read ListClasses, "class/list" -> Vec<ClassRow>;
    change SetClass, "class/set" -> Done;

    read ListCertificates, "certificate/list" -> Vec<CertificateRow>;
    change RenewCertificates, "certificate/renew" -> Vec<String>;

    read CheckAccount, "check" -> CheckRow;
    read CheckMail, "check/mail" -> MailCheckRow;
    read CheckGroup, "check/group" -> GroupCheckRow;
    read CompareGroup, "check/copies" -> CopiesRow;
    change RecoverGroup, "group/recover" -> GroupRecoveryReport;

    read GetConfig, "config" -> NodeSettings;
    read CheckConfig, "config/check" -> ConfigCheck;

    read ListBooks, "contacts/books" -> Vec<AddressBook>;
    change AddBook, "contacts/add-book" -> String;
    read ReadCards, "contacts/cards" -> Vec<StoredCard>;
    change ChangeCards, "contacts/change" -> Vec<CardChangeOutcome>;
    read ListDeletedCards, "contacts/deleted" -> DeletedCardsReport;
    change UndeleteCards, "contacts/undelete" -> DeletedCardsOutcome;
    change ForgetCards, "contacts/forget" -> DeletedCardsOutcome;

    read ListDeleted, "mailbox/deleted" -> DeletedReport;
    change Undelete, "mailbox/undelete" -> DeletedMailOutcome;
    change ForgetDeleted, "mailbox/forget" -> DeletedMailOutcome;

    read GetDkim, "dkim/get" -> DkimReport;
    change RotateDkim, "dkim/rotate" -> ();

    read GetPublicAddresses, "dns/public" -> PublicAddressReport;

    read ListDomains, "domain/list" -> Page<DomainRow>;
    change AddDomain, "domain/add" -> Done;
    change RemoveDomain, "domain/remove" -> Done;

    read ListEvents, "events" -> Page<EventRow>;
    read ListPendingEvents, "events/untold" -> Vec<EventRow>;

    change RebuildIndex, "index/rebuild" -> Done;

    change StartSync, "ldap/source/sync" -> StartedSync;
    read PreviewSync, "ldap/source/preview" -> StartedSync;
    read GetSync, "ldap/source/progress" -> SyncProgress;
    change UnlinkAccount, "ldap/source/unlink" -> Done;

    change SetRule, "list/set" -> String;
    change RemoveRule, "list/remove" -> String;
    read ListRules, "list/rules" -> Vec<RuleRow>;
    read ListSubscriptions, "list/subscriptions" -> Vec<SubscriptionRow>;

    read GetInventory, "inventory" -> Inventory;
    change AddNode, "node/add" -> Inventory;
    read CheckNewNode, "node/check" -> Done;
    change DrainNode, "node/drain" -> DrainReply;
    change RemoveNode, "node/remove" -> Removal;
    change AddShelf, "shelf/add" -> Inventory;
    change RemoveShelf, "shelf/remove" -> Removal;

    read lists::ListLists, "mailing-list/list" -> Vec<lists::ListSummary>;
    read lists::GetList, "mailing-list/show" -> Option<lists::ListRow>;
    change lists::CreateList, "mailing-list/create" -> lists::ListRow;
    change lists::ChangeList, "mailing-list/set" -> Done;
    read lists::ListMembers, "mailing-list/member/list" -> Page<lists::MemberRow>;
    change lists::AddMembers, "mailing-list/member/add" -> Vec<lists::MemberOutcome>;
    change lists::RemoveMembers, "mailing-list/member/remove" -> Vec<lists::MemberOutcome>;
    change lists::ChangeMember, "mailing-list/member/set" -> lists::MemberRow;
    read lists::ListHeld, "mailing-list/held" -> lists::HeldReport;
    change lists::Moderate, "mailing-list/moderate" -> Done;
    change lists::SendDigest, "mailing-list/digest" -> usize;
    change lists::RemovePost, "mailing-list/remove-post" -> Done;
    change lists::SettleRestored, "mailing-list/restored" -> usize;
    change lists::SetOldUrls, "mailing-list/import/old-urls" -> Done;
    change lists::MarkImported, "mailing-list/import/mark" -> Done;
    read lists::FindImported, "mailing-list/import/find" -> Vec<bool>;

    change SetImporting, "import/set" -> ImportPause;
    read RenewImport, "import/renew" -> Done;
    change SetOldServer, "migrate/server/set" -> Done;
    change ForgetOldServer, "migrate/server/forget" -> Done;
    read GetOldServer, "migrate/server" -> Option<OldServerRow>;
    change ChangeMigration, "migrate/change" -> Done;
    read GetMigration, "migrate/account" -> Option<MigrationRow>;
    read ListMigrations, "migrate/list" -> Page<MigrationRow>;
    read VerifyMigration, "migrate/verify" -> VerificationState;

    change SetForwarding, "account/forward" -> Done;
    change SetAllowance, "account/allowance" -> Done;
    read ListOutboundSettings, "account/outward" -> Vec<OutboundSettingsRow>;

    read ListAppPasswords, "app-password/list" -> Vec<AppPasswordRow>;
    change RevokeAppPasswords, "app-password/revoke" -> Done;
    change RemoveSecondFactor, "second-factor/remove" -> Done;
    read ListWithoutScram, "account/without-scram" -> WithoutScramPage;

    change ChangeAccount, "account/set" -> Done;
    change ImportAccounts, "account/import" -> Vec<Result<ImportPlan, Failure>>;
    read CheckImport, "account/import/check" -> Vec<Result<ImportPlan, Failure>>;
    change SetMoved, "account/moved" -> Done;
    read ListMoved, "account/moved/list" -> Page<MovedRow>;

    read GetPlan, "plan" -> PlanReport;
    change ControlRebalance, "plan/steer" -> PlanReport;

    read GetPolicy, "policy" -> PolicyRow;
    change SetPolicy, "policy/set" -> Done;
    change SetSubaddressing, "domain/detail" -> Done;

    read ListQueue, "queue/list" -> QueuePage;
    read SumQueue, "queue/sum" -> Vec<QueueSum>;
    change ChangeQueue, "queue/change" -> QueueChanged;

    change RemoveAccount, "account/remove" -> Done;
    read ListRemoved, "account/removed" -> Page<RemovedRow>;
    change RestoreAccount, "account/restore" -> AccountCreated;
    change EraseAccount, "account/erase" -> Done;

    read GetLabel, "backup/label" -> LabelRow;
    change StartRestore, "backup/restore" -> u64;
    read GetRestore, "backup/restore/progress" -> RestoreReport;

    read TestScreening, "filter/test" -> ScreeningTestReport;

    read ListScripts, "sieve/list" -> ScriptsReport;
    read GetScript, "sieve/get" -> String;
    change PutScript, "sieve/put" -> Done;
    change ActivateScript, "sieve/activate" -> Done;
    change DeleteScript, "sieve/delete" -> Done;
    change SetVacation, "account/vacation" -> Done;
    change StopOwnForwarding, "sieve/stop-forwarding" -> Done;

    change ResizeGroups, "group/resize" -> SeatGoalRow;

    change SetSendAs, "send-as/set" -> Done;
    read ListSendAs, "send-as/list" -> Vec<SendAsRow>;
    read ListForeignFrom, "send-as/missing" -> Vec<ForeignFromRow>;

    read ListSessions, "session/list" -> Page<SessionRow>;
    change EndSessions, "session/end" -> SessionsEnded;
    change EndWebSessions, "session/end-web" -> SessionsEnded;

    read GetShelf, "shelf" -> ShelfReport;
    change RecheckShelf, "shelf/look" -> Done;
    change ScrubShelf, "shelf/scrub" -> Done;
    change TrustShelf, "shelf/trust" -> Done;
    change ReplaceShelf, "shelf/replace" -> Done;
    change DrainShelf, "shelf/drain" -> DrainReply;
    read ProbeShelf, "shelf/probe" -> ShelfProbeReport;
    change PurgeShelves, "shelf/purge" -> Done;
    read GetPurge, "shelf/purge-status" -> Option<PurgeReport>;

    read FindAccount, "account/find" -> AccountRow;
    read GetUsage, "account/usage" -> Vec<(u64, UsageRow)>;
    read ListMailboxes, "mailbox/list" -> Vec<MailboxRow>;
    change SetSpecialUse, "mailbox/use" -> Done;

    read ListTeams, "team/list" -> Page<TeamRow>;
    change ChangeTeam, "team/set" -> Done;
    change RemoveTeam, "team/remove" -> Done;
    read ListApplications, "ldap/application/list" -> Page<ApplicationRow>;
    change SetApplication, "ldap/application/set" -> Password;
    change RemoveApplication, "ldap/application/remove" -> Done;

    read Trace, "trace" -> TraceReply;

    read GetUpgrade, "upgrade" -> UpgradeReport;
    change RaiseLevel, "upgrade/raise" -> Done;
    change RestartNode, "node/restart" -> Done;
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn call_paths_are_unique() {
        let mut paths = BTreeSet::from([SUPERSEDED_TRANSFER_PATH, ListFloatingConnections::PATH]);
        for call in CALLS {
            assert!(paths.insert(call.path), "{}", call.path);
        }
    }

    #[test]
    fn nodes_and_administrators_get_the_status_at_the_same_path() {
        assert_eq!(<GetNode as NodeCall>::PATH, <GetNode as Call>::PATH);
    }
}
