//! The directory: the lifecycle of an account, from creation to erasure.

use cluster_directory::limits::{CREDENTIAL_BYTES_MAX, CREDENTIALS_MAX, SCHEME_BYTES_MAX};
use cluster_directory::testing::{address, bootstrap_command, credential, domain};
use cluster_directory::{
    ActivateAccount, AddAccount, AddAddress, AddDomain, BeginErasure, Credential, DirectoryCommand, DisableAccount,
    EnableAccount, EndErasure, RemoveAccount, RemoveDomain, RestoreAccount, SetCredentials, SetQuota,
};
use mail_model::AccountId;

use super::builders::MINUTE_MS;
use crate::tests::golden::recorder::Recorder;

const ANN: AccountId = AccountId(1);

pub(super) fn script(log: &mut Recorder) {
    log.about("a cluster with a domain");
    log.changed(bootstrap_command());
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    made(log);
    credentials(log);
    removed(log);
    erased(log);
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
fn of(account: AccountId) -> [DirectoryCommand; 7] {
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

fn made(log: &mut Recorder) {
    log.about("the account is not there");
    for command in of(ANN) {
        log.unchanged(command);
    }
    log.about("an account is made, and once more by whoever was interrupted");
    log.outcome(add("ann@a.org", vec![credential("one")], None));
    log.outcome(add("ann@a.org", vec![credential("two")], Some(7)));
    log.unchanged(DisableAccount { account: ANN });
    log.unchanged(EnableAccount { account: ANN });
    log.about("it is active, and closed and opened again");
    for _ in 0..2 {
        log.changed(ActivateAccount { account: ANN });
        log.changed(EnableAccount { account: ANN });
    }
    log.unchanged(add("ann@a.org", vec![credential("three")], None));
    log.changed(DisableAccount { account: ANN });
    log.changed(DisableAccount { account: ANN });
    log.unchanged(ActivateAccount { account: ANN });
    log.changed(EnableAccount { account: ANN });
    log.about("accounts go to the group with the fewest");
    for name in ["b@a.org", "c@a.org", "d@a.org"] {
        log.outcome(add(name, Vec::new(), Some(0)));
    }
    log.unchanged(add("x@none.org", Vec::new(), None));
    for quota_bytes in [Some(0), Some(u64::MAX), None, None] {
        log.changed(SetQuota {
            account: ANN,
            quota_bytes,
        });
    }
}

fn credentials(log: &mut Recorder) {
    log.about("credentials have bounds");
    let of = |scheme: usize, value: usize| Credential {
        scheme: "S".repeat(scheme),
        value: "v".repeat(value),
    };
    let account = ANN;
    let longest = of(SCHEME_BYTES_MAX, CREDENTIAL_BYTES_MAX);
    for credentials in [Vec::new(), vec![longest.clone(); CREDENTIALS_MAX]] {
        log.changed(SetCredentials { account, credentials });
    }
    for credentials in [
        vec![longest; CREDENTIALS_MAX + 1],
        vec![credential("good"), of(0, 1)],
        vec![of(1, 0)],
        vec![of(SCHEME_BYTES_MAX + 1, 1)],
        vec![of(1, CREDENTIAL_BYTES_MAX + 1)],
    ] {
        log.unchanged(add("new@a.org", credentials.clone(), None));
        log.unchanged(SetCredentials { account, credentials });
    }
}

fn removed(log: &mut Recorder) {
    let account = ANN;
    let restore = |account| RestoreAccount {
        account,
        credentials: vec![credential("new")],
    };
    log.about("a removed account can be restored, with all its addresses");
    log.unchanged(restore(account));
    log.unchanged(restore(AccountId(99)));
    let second = address("ann.b@a.org");
    log.changed(AddAddress {
        account,
        address: second,
    });
    log.changed(RemoveAccount { account });
    for command in of(account) {
        log.unchanged(command);
    }
    let credentials = vec![Credential {
        scheme: String::new(),
        value: String::new(),
    }];
    log.unchanged(RestoreAccount { account, credentials });
    log.changed(restore(account));
    log.about("somebody else has one of its addresses, or its domain is gone");
    log.changed(RemoveAccount { account });
    log.outcome(add("ann.b@a.org", Vec::new(), None));
    log.unchanged(restore(account));
    log.changed(AddDomain {
        domain: domain("b.org"),
    });
    log.outcome(add("gone@b.org", Vec::new(), None));
    log.changed(RemoveAccount { account: AccountId(6) });
    log.changed(RemoveDomain {
        domain: domain("b.org"),
    });
    log.unchanged(restore(AccountId(6)));
}

fn erased(log: &mut Recorder) {
    let (account, kept_ms) = (AccountId(2), 60 * MINUTE_MS);
    let begin = BeginErasure {
        account,
        retention_ms: kept_ms,
    };
    log.about("mail is erased once its time is over");
    log.unchanged(begin.clone());
    log.unchanged(EndErasure { account });
    log.unchanged(BeginErasure {
        account: AccountId(99),
        retention_ms: 0,
    });
    log.changed(RemoveAccount { account });
    log.wait(kept_ms - 1);
    log.unchanged(begin.clone());
    log.unchanged(EndErasure { account });
    log.wait(1);
    log.changed(begin.clone());
    log.changed(begin.clone());
    let restore = RestoreAccount {
        account,
        credentials: Vec::new(),
    };
    log.unchanged(restore.clone());
    log.changed(EndErasure { account });
    log.changed(EndErasure { account });
    log.changed(begin);
    log.unchanged(restore);
    for command in of(account) {
        log.unchanged(command);
    }
    log.about("an administrator wants it gone at once");
    log.changed(RemoveAccount { account: AccountId(3) });
    log.changed(BeginErasure {
        account: AccountId(3),
        retention_ms: 0,
    });
    log.unchanged(BeginErasure {
        account: ANN,
        retention_ms: u64::MAX,
    });
}
