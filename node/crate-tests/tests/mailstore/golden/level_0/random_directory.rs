//! A random history of the directory. It uses every command, with few names and the newest accounts, so that commands interact.

use cluster_directory::testing::{address, bootstrap_command, credential, domain};
use cluster_directory::{
    ActivateAccount, AddAccount, AddAddress, AddAlias, AddDomain, AddDomainAlias, AdvanceReplica, AppendEvents,
    BeginErasure, ChangeReply, DirectoryCommand, DisableAccount, DrainShelf, EnableAccount, EndErasure, Event,
    PolicyChange, RecoverFromReplica, RemoveAccount, RemoveAddress, RemoveAlias, RemoveDomain, RemoveDomainAlias,
    ReplaceReplica, RestoreAccount, RetireReplicas, SetCatchAll, SetCredentials, SetPolicy, SetQuota, Subject, Target,
};
use mail_model::{AccountId, Address, Domain, NodeId, ReplicaId, ShelfId};
use placement::Stage;

use super::builders::MINUTE_MS;
use super::rng::SplitMix64;
use crate::golden::recorder::Recorder;

const ENTRIES: usize = 3_000;

const DOMAINS: [&str; 3] = ["a.org", "b.org", "c.org"];
const LOCALS: [&str; 6] = ["ann", "ann+x", "bob", "carl", "info", "postmaster"];

pub(super) fn script(log: &mut Recorder) {
    log.describe("a seed decides what comes next");
    log.expect_changed(bootstrap_command());
    let mut generator = CommandGenerator {
        dice: SplitMix64(66),
        last_account: 1,
    };
    for _ in 0..ENTRIES {
        log.wait(generator.dice.below(MINUTE_MS));
        let command = generator.command();
        if let ChangeReply::AccountAdded { account, .. } = log.outcome(command) {
            generator.last_account = generator.last_account.max(account.0);
        }
    }
    log.describe("the directory goes on from one replica");
    log.expect_changed(RecoverFromReplica::of(ReplicaId(1)));
}

struct CommandGenerator {
    dice: SplitMix64,
    last_account: u64,
}

impl CommandGenerator {
    fn command(&mut self) -> DirectoryCommand {
        match self.dice.below(10) {
            0..3 => self.account_command(),
            3 => self.removed_account_command(),
            4 | 5 => self.address_command(),
            6 | 7 => self.name_command(),
            8 => self.domain_command(),
            _ => self.replica_command(),
        }
    }

    fn domain(&mut self) -> Domain {
        domain(self.dice.one_of(&DOMAINS))
    }

    fn address(&mut self) -> Address {
        let (local, domain) = (self.dice.one_of(&LOCALS), self.dice.one_of(&DOMAINS));
        address(&format!("{local}@{domain}"))
    }

    /// One of the newest accounts, or an account that does not exist yet.
    fn account(&mut self) -> AccountId {
        AccountId((self.last_account + 1).saturating_sub(self.dice.below(7)))
    }

    fn target(&mut self) -> Target {
        if self.dice.once_in(3) {
            Target::Account(self.account())
        } else {
            Target::Address(self.address())
        }
    }

    fn maybe_target(&mut self) -> Option<Target> {
        let target = self.target();
        (!self.dice.once_in(3)).then_some(target)
    }

    fn account_command(&mut self) -> DirectoryCommand {
        let account = self.account();
        let credentials = vec![credential(self.dice.one_of(&["one", "two"]))];
        let quota_bytes = self.dice.one_of(&[None, Some(0), Some(9)]);
        match self.dice.below(9) {
            0..3 => AddAccount {
                address: self.address(),
                credentials,
                quota_bytes,
            }
            .into(),
            3 | 4 => ActivateAccount { account }.into(),
            5 => DisableAccount { account }.into(),
            6 => EnableAccount { account }.into(),
            7 => SetCredentials { account, credentials }.into(),
            _ => SetQuota { account, quota_bytes }.into(),
        }
    }

    fn removed_account_command(&mut self) -> DirectoryCommand {
        let account = self.account();
        match self.dice.below(9) {
            0..4 => RemoveAccount { account }.into(),
            4..7 => {
                let credentials = vec![credential("new")];
                RestoreAccount { account, credentials }.into()
            }
            7 => {
                let kept_ms = self.dice.one_of(&[0, 10 * MINUTE_MS]);
                BeginErasure {
                    account,
                    retention_ms: kept_ms,
                }
                .into()
            }
            _ => EndErasure { account }.into(),
        }
    }

    fn address_command(&mut self) -> DirectoryCommand {
        let (account, address) = (self.account(), self.address());
        if self.dice.once_in(2) {
            AddAddress { account, address }.into()
        } else {
            RemoveAddress { account, address }.into()
        }
    }

    fn name_command(&mut self) -> DirectoryCommand {
        let address = self.address();
        let targets = (0..self.dice.below(4)).map(|_| self.target()).collect();
        match self.dice.below(7) {
            0..3 => AddAlias { address, targets }.into(),
            3 | 4 => RemoveAlias { address, targets }.into(),
            5 => SetCatchAll {
                domain: self.domain(),
                target: self.maybe_target(),
            }
            .into(),
            _ => SetPolicy {
                changes: vec![PolicyChange::Postmaster(self.maybe_target())],
            }
            .into(),
        }
    }

    fn domain_command(&mut self) -> DirectoryCommand {
        let (domain, of) = (self.domain(), self.domain());
        let alias = domain.clone();
        match self.dice.below(7) {
            0..3 => AddDomain { domain }.into(),
            3 => RemoveDomain { domain }.into(),
            4 => AddDomainAlias {
                alias,
                target_domain: of,
            }
            .into(),
            5 => RemoveDomainAlias { alias }.into(),
            _ => {
                let on = self.dice.once_in(2);
                let changes = vec![
                    PolicyChange::Detail { domain, on },
                    PolicyChange::DefaultDomain(Some(of)),
                ];
                SetPolicy { changes }.into()
            }
        }
    }

    fn replica_command(&mut self) -> DirectoryCommand {
        let replica = ReplicaId(1 + self.dice.below(24));
        let shelf = ShelfId([self.dice.one_of(&[0x11, 0x12, 0x13, 0x14]); 16]);
        match self.dice.below(10) {
            0..3 => ReplaceReplica { replica, shelf }.into(),
            3..6 => {
                let stage = self.dice.one_of(&[Stage::Planned, Stage::Joining, Stage::Member]);
                AdvanceReplica { replica, stage }.into()
            }
            6 | 7 => RetireReplicas {
                replicas: vec![replica],
                accept_data_loss: self.dice.once_in(8),
            }
            .into(),
            8 => DrainShelf {
                shelf,
                drained: self.dice.once_in(2),
                accept_risk: false,
            }
            .into(),
            _ => {
                let event = Event {
                    time_ms: self.dice.below(50),
                    node: NodeId([1; 16]),
                    kind: "drawn".to_owned(),
                    subject: Subject::Replica(replica),
                    text: "drawn by lot".to_owned(),
                    evidence: Vec::new(),
                };
                AppendEvents { events: vec![event] }.into()
            }
        }
    }
}
