//! Says which access a command of the directory may have ended.

use cluster_directory::{
    AccountStep, ChangeApiToken, ChangeRoles, DirectoryCommand, LoginChange, Members, RecoveryStep, Role, RoleHolder,
    SendAs, Target, UpdateAccount,
};
use mail_model::{AccountId, Address, Grantee};

use super::DirectoryAccess;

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
        _ => return Vec::new(),
    };
    vec![subject]
}

fn subjects_of_update(update: UpdateAccount) -> Vec<Subject> {
    let account = update.account;
    let rules = update
        .login_changes
        .into_iter()
        .map(|change| Subject::LoginRule(account, change));
    let posix = update.person.and_then(|person| person.posix);
    let keys = posix.map(|posix| posix.remove_keys).unwrap_or_default();
    rules
        .chain(keys.into_iter().map(|line| Subject::SshKey(account, line)))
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
        }
    }
}
