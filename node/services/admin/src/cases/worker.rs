//! Runs the searches of approved cases, on the node that leads the directory. It searches one account at a time.
//!
//! Invariants
//! - Accounts are reported only after their copies are stored. The next leader repeats at most the last step, which adds no
//!   second copy.
//! - Each step begins with a fresh read of the case, the switch and the approver's permission.

use std::collections::BTreeMap;

use admin_api::{FailureCode, Permission, Scope};
use cluster_directory::{
    AccountState, Case, CaseReport, CaseState, CaseStep, CaseTarget, ChangeCases, Read, UnreadAccount,
};
use futures::future::BoxFuture;
use mail_model::GroupId;
use mailstore::Mailstore;
use node_base::worker::Worker;

use super::copies::Copies;
use super::criteria::Criteria;
use super::scan::{Scan, Stop, Unreadable};
use crate::audit::record_change;
use crate::caller::{Caller, Identity};
use crate::failure::ApiError;
use crate::limits::CASE_POLL_INTERVAL;
use crate::{CallContext, privileges};

/// The worker that searches for cases.
pub struct CaseWorker {
    pub(super) node: CallContext,
    /// The store that the worker searches and copies to.
    pub store: Mailstore,
}

/// What the steps of one case share, until one of them fails.
#[derive(Default)]
pub struct Run {
    /// The account for the copies, once it is open.
    pub copies: Option<Copies>,
    /// The groups that have not answered in this pass. Each of their accounts would wait for a timeout of its own.
    silent_groups: BTreeMap<GroupId, String>,
}

impl Worker for CaseWorker {
    const NAME: &'static str = "cases";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                tokio::time::sleep(CASE_POLL_INTERVAL).await;
                if let Err(error) = Box::pin(self.run_round()).await {
                    tracing::debug!(%error, "failed to list cases, will retry");
                }
            }
        })
    }
}

impl CaseWorker {
    /// A worker that acts with the privileges of `node`.
    pub fn new(node: CallContext) -> Self {
        let store = node.store.clone();
        Self { node, store }
    }

    fn is_leader(&self) -> bool {
        self.node.store.leads(GroupId::SYSTEM)
    }

    /// Runs each search until it ends or fails.
    pub async fn run_round(&self) -> Result<(), ApiError> {
        let directory = &self.node.directory;
        let (mut after, mut has_more) = (None, self.is_leader() && directory.has_cases(Read::Local).await?);
        while has_more {
            let page = directory.cases(after, Read::Local).await?;
            for case in &page.rows {
                if case.state == CaseState::Searching
                    && let Err(error) = self.run(&case.terms.name).await
                {
                    self.record_obstacle(&case.terms.name, error.to_string()).await?;
                }
            }
            (after, has_more) = (page.rows.last().map(|case| case.terms.name.clone()), page.has_more);
        }
        Ok(())
    }

    async fn run(&self, name: &str) -> Result<(), ApiError> {
        let mut run = Run::default();
        while self.is_leader() && Box::pin(self.step(name, &mut run)).await? {}
        Ok(())
    }

    async fn record_obstacle(&self, name: &str, error: String) -> Result<(), ApiError> {
        let case = self.node.directory.case(name, Read::Local).await?;
        // The first error is enough, and a lasting one must not fill the log.
        if let Some(case) = case.filter(|case| case.state == CaseState::Searching && case.progress.obstacle.is_none()) {
            tracing::warn!(case = name, error, "the search of a case has failed, will retry");
            self.change(&case, CaseStep::Stall(case.progress.version, error))
                .await?;
        }
        Ok(())
    }

    async fn change(&self, case: &Case, step: CaseStep) -> Result<(), ApiError> {
        self.node
            .directory
            .change(ChangeCases::Step(case.terms.name.clone(), step))
            .await?;
        Ok(())
    }

    /// Searches the next accounts. Returns false if there was nothing to do.
    pub async fn step(&self, name: &str, run: &mut Run) -> Result<bool, ApiError> {
        let directory = &self.node.directory;
        let targets = directory.case_targets(name, Read::Fresh).await?;
        let Some(targets) = targets.filter(|targets| targets.case.state == CaseState::Searching) else {
            return Ok(false);
        };
        let (case, version) = (&targets.case, targets.case.progress.version);
        if !directory.has_cases(Read::Local).await? {
            return Ok(false);
        }
        if !Box::pin(self.is_still_approved(case)).await? {
            self.change(case, CaseStep::Withdraw(version)).await?;
            let line = format!("case {name} needs a new approval: its approver has lost the permission");
            record_change(&self.node.local.journal, &self.node.caller.name, line);
            return Ok(false);
        }
        let mut copies = match run.copies.take() {
            Some(copies) => copies,
            None => Box::pin(self.open_copies(case)).await?,
        };
        let (criteria, mut report) = (Criteria::new(&case.terms.criteria), CaseReport::default());
        for target in &targets.accounts {
            let outcome = Box::pin(self.search(target, &criteria, &mut copies, &mut run.silent_groups)).await;
            let result = if outcome.is_ok() { "searched" } else { "failed" };
            metrics::counter!("holdfast_case_accounts_total", "result" => result).increment(1);
            match outcome {
                Ok(()) => report.searched.push(target.account),
                Err(Stop::Account(error)) => report.unread.push(UnreadAccount {
                    account: target.account,
                    address: target.address.clone(),
                    error,
                }),
                Err(Stop::Copies(error)) => return Err(error.into()),
            }
        }
        (report.through, report.copies) = (targets.through, copies.count().await?);
        self.change(case, CaseStep::Report(version, report)).await?;
        run.copies = Some(copies);
        if targets.through.is_none() {
            run.silent_groups.clear();
        }
        Ok(true)
    }

    async fn is_still_approved(&self, case: &Case) -> Result<bool, ApiError> {
        let Some((approver, _)) = &case.approval else {
            return Ok(false);
        };
        let mut caller = Caller::certificate(approver.name.clone());
        if let Some(person) = approver.account {
            caller.identity = Identity::Person { account: person.0 };
        }
        match privileges::of_caller(&self.node, &caller).await {
            Ok(privileges) => Ok(privileges.scope(Permission::Cases) == Some(&Scope::Cluster)),
            Err(error) if error.code() == FailureCode::Forbidden => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Opens the account that receives the copies of `case`.
    pub async fn open_copies(&self, case: &Case) -> Result<Copies, ApiError> {
        let missing = || ApiError::refused("the account for the copies does not exist");
        let id = case.account.ok_or_else(missing)?;
        let record = self
            .node
            .directory
            .account(id, Read::Local)
            .await?
            .ok_or_else(missing)?;
        let account = self.store.account(id, record.group);
        if record.state == AccountState::Creating {
            account.ensure(None).await?;
            self.change(case, CaseStep::Publish(case.progress.version)).await?;
        }
        Ok(Copies::open(account).await?)
    }

    async fn search(
        &self,
        target: &CaseTarget,
        criteria: &Criteria,
        copies: &mut Copies,
        silent_groups: &mut BTreeMap<GroupId, String>,
    ) -> Result<(), Stop> {
        let group = target.group.ok_or_else(|| Stop::Account("it was erased".to_owned()))?;
        if target.is_on_old_server {
            return Err(Stop::Account(
                "its mail is still on the old server, until holdfast migrate switch".to_owned(),
            ));
        }
        if let Some(error) = silent_groups.get(&group) {
            return Err(Stop::Account(error.clone()));
        }
        let scan = Scan {
            mail: &self.node.mail,
            criteria,
            account: self.store.account(target.account, group),
            copies: copies.of(target, self.node.mail.zone.now()),
            unreadable: Unreadable::default(),
        };
        let outcome = Box::pin(scan.run()).await;
        if matches!(outcome, Err(Stop::Account(_)))
            && let Err(error) = self.store.ping(group).await
        {
            silent_groups.insert(group, error.to_string());
        }
        outcome
    }
}
