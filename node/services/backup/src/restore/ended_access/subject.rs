//! Says which access a command of the directory may have ended.

use cluster_directory::{
    AccountStep, ChangeApiToken, ChangeRoles, CodeAttempt, DirectoryCommand, LoginChange, Members, PasskeyStep,
    RecoveryStep, Role, RoleHolder, SendAs, SuspicionChange, Target, UpdateAccount,
};
use mail_model::{AccountId, Address, Grantee};

use super::{DirectoryAccess, account_name};

/// Something to compare between the old directory and the live one.
pub(super) enum Subject {
    State(AccountId),
    LoginRule(AccountId, LoginChange),
    SshKey(AccountId, String),
    RecoveryAddress(AccountId),
    RecoveryCodes(AccountId),
    Token(String),
    Application(String),
    Share(AccountId, Grantee),
    SendAs(AccountId, SendAs),
    Role(RoleHolder, Role),
    /// These members of a team, or all.
    Team(String, Option<Members>),
    Forwarding(AccountId),
    /// These targets of an alias; all if the list is empty.
    Alias(Address, Vec<Target>),
    /// A change of an account or of the cluster that is only named. The list of lost calls is not enough, because a user or a node
    /// may have made the change, and because a call is recorded before it runs, which may have been before the fork.
    Unchecked(Option<AccountId>, &'static str),
}

pub(super) fn subjects_of(command: DirectoryCommand) -> Vec<Subject> {
    use DirectoryCommand as C;
    let subject = match command {
        C::UpdateAccount(update) => return subjects_of_update(update),
        C::ChangeAccounts(batch) => {
            let of_step = |step| match step {
                AccountStep::Update(update) => subjects_of_update(*update),
                _ => Vec::new(),
            };
            return batch.sequences.into_iter().flatten().flat_map(of_step).collect();
        }
        C::DisableAccount(command) => Subject::State(command.account),
        C::RemoveAccount(command) => Subject::State(command.account),
        C::ChangeAccountRecovery(command)
            if matches!(command.step, RecoveryStep::Remove | RecoveryStep::Verify { .. }) =>
        {
            Subject::RecoveryAddress(command.account)
        }
        C::SetRecoveryCodes(command) => Subject::RecoveryCodes(command.account),
        C::ChangeApiToken(ChangeApiToken::Revoke(name)) => Subject::Token(name),
        C::RemoveApplication(command) => Subject::Application(command.name),
        // With these two flags, the commands only follow the grants in the owner's group.
        C::SetShare(command) if !command.keeps_existing => Subject::Share(command.owner, command.grantee),
        C::RemoveShare(command) if !command.keeps_rights => Subject::Share(command.owner, command.grantee),
        C::SetSendAs(command) if !command.allowed => Subject::SendAs(command.account, command.right),
        C::ChangeRoles(ChangeRoles::Assign(assignment)) => Subject::Role(assignment.holder, assignment.role),
        C::ChangeRoles(ChangeRoles::Revoke(holder, role)) => Subject::Role(holder, role),
        C::ChangeTeam(command) => Subject::Team(command.name, Some(command.remove)),
        C::RemoveTeam(command) => Subject::Team(command.name, None),
        C::SetForwarding(command) => Subject::Forwarding(command.account),
        C::RemoveAlias(command) => Subject::Alias(command.address, command.targets),
        C::TryCode(command) if matches!(command.attempt, CodeAttempt::Recovery(_)) => {
            Subject::RecoveryCodes(command.account)
        }
        other => return Vec::from_iter(unchecked_subject(&other)),
    };
    vec![subject]
}

fn unchecked_subject(command: &DirectoryCommand) -> Option<Subject> {
    use DirectoryCommand as C;
    let (account, what) = match command {
        C::ChangePasskeys(it) if matches!(it.step, PasskeyStep::Add { .. }) => {
            (Some(it.account), "the second factor, by adding a passkey")
        }
        C::ChangeSuspicion(it) if matches!(it.change, SuspicionChange::Suspect { .. } | SuspicionChange::Secure) => {
            (Some(it.account), "the suspicion that it is stolen")
        }
        C::BindOpenidSubject(it) => (Some(it.account), "the OpenID Connect identity"),
        C::ResetOpenidSubjects(it) => (Some(it.account), "the OpenID Connect identity"),
        C::ConvertAccount(it) => (Some(it.account), "the kind of the account"),
        C::SetAllowance(it) => (Some(it.account), "the sending limit"),
        C::RemoveAddress(_) | C::RenameAccount(_) => (None, "the addresses of an account"),
        C::RemoveDomain(_) | C::RemoveDomainAlias(_) | C::SetCatchAll(_) => (None, "a domain"),
        C::SetApplication(_) => (None, "the password of an LDAP application"),
        C::SetPolicy(_) => (None, "the policy"),
        C::SetListRule(_) | C::RemoveListRule(_) => (None, "the rules that allow or block senders"),
        C::RemoveNode(_) | C::SetNodeKey(_) | C::SetSecret(_) => (None, "the nodes or their keys"),
        C::ChangeHolds(_) | C::ChangeCases(_) => (None, "a hold or a case"),
        C::BeginErasure(_) => (None, "a removed account, by erasing it"),
        _ => return None,
    };
    Some(Subject::Unchecked(account, what))
}

fn subjects_of_update(update: UpdateAccount) -> Vec<Subject> {
    let account = update.account;
    let rules = update
        .login_changes
        .into_iter()
        .map(|change| Subject::LoginRule(account, change));
    let hides = update
        .person
        .as_ref()
        .is_some_and(|person| person.is_hidden == Some(true));
    let posix = update.person.and_then(|person| person.posix);
    let keys = posix.map(|posix| posix.remove_keys).unwrap_or_default();
    rules
        .chain(keys.into_iter().map(|line| Subject::SshKey(account, line)))
        .chain(hides.then_some(Subject::Unchecked(Some(account), "its visibility in the directory")))
        .collect()
}

impl DirectoryAccess<'_> {
    pub(super) async fn end_subject(&mut self, subject: Subject) -> anyhow::Result<()> {
        match subject {
            Subject::State(account) => self.end_account(account).await,
            Subject::LoginRule(account, change) => self.end_logins(account, change).await,
            Subject::SshKey(account, line) => self.end_ssh_key(account, line).await,
            Subject::RecoveryAddress(account) => self.end_recovery_address(account).await,
            Subject::RecoveryCodes(account) => self.name_recovery_codes(account).await,
            Subject::Token(name) => self.end_token(name).await,
            Subject::Application(name) => self.end_application(name).await,
            Subject::Share(owner, grantee) => self.end_share(owner, grantee).await,
            Subject::SendAs(account, right) => self.end_send_as(account, right).await,
            Subject::Role(holder, role) => self.end_role(holder, role).await,
            Subject::Team(name, members) => self.end_memberships(name, members).await,
            Subject::Forwarding(account) => self.end_forwarding(account).await,
            Subject::Alias(address, targets) => self.end_alias_targets(address, &targets).await,
            Subject::Unchecked(account, what) => {
                let name = match account {
                    Some(id) => account_name(self.live, id).await?,
                    None => "cluster".to_owned(),
                };
                self.remaining
                    .push(format!("{name}: the old site may have changed {what}"));
                Ok(())
            }
        }
    }
}
