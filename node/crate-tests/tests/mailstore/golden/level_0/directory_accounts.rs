//! The directory: the lifecycle of an account, from creation to erasure.

use cluster_directory::limits::{CREDENTIAL_BYTES_MAX, CREDENTIALS_MAX, SCHEME_BYTES_MAX};
use cluster_directory::testing::{address, bootstrap_command, credential, domain};
use cluster_directory::{
    ActivateAccount, AddAccount, AddAddress, AddDomain, BeginErasure, Credential, DirectoryCommand, DisableAccount,
    EnableAccount, EndErasure, RemoveAccount, RemoveDomain, RestoreAccount, SetCredentials, SetQuota,
};
use mail_model::AccountId;

use super::builders::MINUTE_MS;
use crate::golden::recorder::Recorder;

const ANN: AccountId = AccountId(1);

pub(super) fn script(log: &mut Recorder) {
    log.describe("a cluster with a domain");
    log.expect_changed(bootstrap_command());
    log.expect_changed(AddDomain {
        domain: domain("a.org"),
    });
    account_creation(log);
    credentials(log);
    account_removal(log);
    account_erasure(log);
}

fn add(name: &str, credentials: Vec<Credential>, quota_bytes: Option<u64>) -> AddAccount {
    let address = address(name);
    AddAccount {
        address,
        credentials,
        quota_bytes,
    }
}

/// Every command that applies to an existing account.
fn account_commands(account: AccountId) -> [DirectoryCommand; 7] {
    let credentials = Vec::new();
    [
        ActivateAccount { account }.into(),
        DisableAccount { account }.into(),
        EnableAccount { account }.into(),
        SetQuota {
            account,
            quota_bytes: Some(1),
        }
        .into(),
        SetCredentials { account, credentials }.into(),
        AddAddress {
            account,
            address: address("more@a.org"),
        }
        .into(),
        RemoveAccount { account }.into(),
    ]
}

fn account_creation(log: &mut Recorder) {
    log.describe("the account is not there");
    for command in account_commands(ANN) {
        log.expect_unchanged(command);
    }
    log.describe("an account is made, and once more by whoever was interrupted");
    log.outcome(add("ann@a.org", vec![credential("one")], None));
    log.outcome(add("ann@a.org", vec![credential("two")], Some(7)));
    log.expect_unchanged(DisableAccount { account: ANN });
    log.expect_unchanged(EnableAccount { account: ANN });
    log.describe("it is active, and closed and opened again");
    for _ in 0..2 {
        log.expect_changed(ActivateAccount { account: ANN });
        log.expect_changed(EnableAccount { account: ANN });
    }
    log.expect_unchanged(add("ann@a.org", vec![credential("three")], None));
    log.expect_changed(DisableAccount { account: ANN });
    log.expect_changed(DisableAccount { account: ANN });
    log.expect_unchanged(ActivateAccount { account: ANN });
    log.expect_changed(EnableAccount { account: ANN });
    log.describe("accounts go to the group with the fewest");
    for name in ["b@a.org", "c@a.org", "d@a.org"] {
        log.outcome(add(name, Vec::new(), Some(0)));
    }
    log.expect_unchanged(add("x@none.org", Vec::new(), None));
    for quota_bytes in [Some(0), Some(u64::MAX), None, None] {
        log.expect_changed(SetQuota {
            account: ANN,
            quota_bytes,
        });
    }
}

fn credentials(log: &mut Recorder) {
    log.describe("credentials have bounds");
    let credential_of_size = |scheme: usize, value: usize| Credential {
        scheme: "S".repeat(scheme),
        value: "v".repeat(value),
    };
    let account = ANN;
    let longest = credential_of_size(SCHEME_BYTES_MAX, CREDENTIAL_BYTES_MAX);
    for credentials in [Vec::new(), vec![longest.clone(); CREDENTIALS_MAX]] {
        log.expect_changed(SetCredentials { account, credentials });
    }
    for credentials in [
        vec![longest; CREDENTIALS_MAX + 1],
        vec![credential("good"), credential_of_size(0, 1)],
        vec![credential_of_size(1, 0)],
        vec![credential_of_size(SCHEME_BYTES_MAX + 1, 1)],
        vec![credential_of_size(1, CREDENTIAL_BYTES_MAX + 1)],
    ] {
        log.expect_unchanged(add("new@a.org", credentials.clone(), None));
        log.expect_unchanged(SetCredentials { account, credentials });
    }
}

fn account_removal(log: &mut Recorder) {
    let account = ANN;
    let restore = |account| RestoreAccount {
        account,
        credentials: vec![credential("new")],
    };
    log.describe("a removed account can be restored, with all its addresses");
    log.expect_unchanged(restore(account));
    log.expect_unchanged(restore(AccountId(99)));
    let second = address("ann.b@a.org");
    log.expect_changed(AddAddress {
        account,
        address: second,
    });
    log.expect_changed(RemoveAccount { account });
    for command in account_commands(account) {
        log.expect_unchanged(command);
    }
    let credentials = vec![Credential {
        scheme: String::new(),
        value: String::new(),
    }];
    log.expect_unchanged(RestoreAccount { account, credentials });
    log.expect_changed(restore(account));
    log.describe("somebody else has one of its addresses, or its domain is gone");
    log.expect_changed(RemoveAccount { account });
    log.outcome(add("ann.b@a.org", Vec::new(), None));
    log.expect_unchanged(restore(account));
    log.expect_changed(AddDomain {
        domain: domain("b.org"),
    });
    log.outcome(add("gone@b.org", Vec::new(), None));
    log.expect_changed(RemoveAccount { account: AccountId(6) });
    log.expect_changed(RemoveDomain {
        domain: domain("b.org"),
    });
    log.expect_unchanged(restore(AccountId(6)));
}

fn account_erasure(log: &mut Recorder) {
    let (account, kept_ms) = (AccountId(2), 60 * MINUTE_MS);
    let begin = BeginErasure {
        account,
        retention_ms: kept_ms,
    };
    log.describe("mail is erased once its time is over");
    log.expect_unchanged(begin.clone());
    log.expect_unchanged(EndErasure { account });
    log.expect_unchanged(BeginErasure {
        account: AccountId(99),
        retention_ms: 0,
    });
    log.expect_changed(RemoveAccount { account });
    log.wait(kept_ms - 1);
    log.expect_unchanged(begin.clone());
    log.expect_unchanged(EndErasure { account });
    log.wait(1);
    log.expect_changed(begin.clone());
    log.expect_changed(begin.clone());
    let restore = RestoreAccount {
        account,
        credentials: Vec::new(),
    };
    log.expect_unchanged(restore.clone());
    log.expect_changed(EndErasure { account });
    log.expect_changed(EndErasure { account });
    log.expect_changed(begin);
    log.expect_unchanged(restore);
    for command in account_commands(account) {
        log.expect_unchanged(command);
    }
    log.describe("an administrator wants it gone at once");
    log.expect_changed(RemoveAccount { account: AccountId(3) });
    log.expect_changed(BeginErasure {
        account: AccountId(3),
        retention_ms: 0,
    });
    log.expect_unchanged(BeginErasure {
        account: ANN,
        retention_ms: u64::MAX,
    });
}
