//! The domain of passkeys, and what administrators do with those of an account.

use admin_api::{
    Failure, GetAccountItems, GetPolicy, ListPasskeys, Password, PolicyChange, SecureAccount, SetPolicy, StepEffect,
};
use cluster_directory::Read;
use cluster_directory::testing::{add_passkey, enable_passkeys};
use mail_model::Level;

use super::*;

const ANN: &str = "ann@demo.test";

async fn set(admin: &AdminNode, change: PolicyChange) -> Result<(), Failure> {
    let call = SetPolicy { changes: vec![change] };
    admin.dispatcher.call(&certificate(), &call).await.map(drop)
}

fn on(domain: &str) -> PolicyChange {
    PolicyChange::Passkeys(Some(domain.to_owned()))
}

#[tokio::test]
async fn domain_of_passkeys_must_fit_the_names_and_never_changes_silently() {
    let old = AdminNode::at_level(Level::CALENDARS).await;
    assert_eq!(
        set(&old, on("localhost")).await.unwrap_err().code,
        FailureCode::NeedsUpgrade
    );

    let admin = AdminNode::new().await;
    assert!(!admin.call(GetPolicy {}).await.passkeys);
    admin
        .node
        .services
        .directory
        .change(enable_passkeys("a.org"))
        .await
        .unwrap();
    for (domain, expected) in [
        ("192.0.2.1", "browsers make no passkeys"),
        ("demo.test", "would not work at localhost"),
        ("localhost", "--replace-passkey-domain"),
    ] {
        let error = set(&admin, on(domain)).await.unwrap_err().error;
        assert!(error.contains(expected), "{error}");
    }
    let replacement = PolicyChange::ReplacePasskeyDomain("localhost".to_owned());
    set(&admin, replacement).await.unwrap();
    let mut renamed = admin.config.service.clone();
    renamed.names.reverse();
    let node = admin.dispatcher.context().for_caller(certificate());
    let conflict = admin::internals::passkeys::conflict_with(&node, &renamed)
        .await
        .unwrap();
    assert!(conflict.contains("would not work at mail.demo.test"), "{conflict}");

    set(&admin, PolicyChange::Passkeys(None)).await.unwrap();
    let policy = admin.call(GetPolicy {}).await;
    assert_eq!(
        (policy.passkeys, policy.passkey_domain.as_deref()),
        (false, Some("localhost"))
    );
    assert_eq!(policy.names_without_passkeys, ["mail.demo.test"]);
    assert_eq!(admin::internals::passkeys::conflict_with(&node, &renamed).await, None);
}

#[tokio::test]
async fn passkeys_are_listed_renamed_and_removed_and_none_survives_secure() {
    let admin = AdminNode::new().await;
    let (directory, account) = (&admin.node.services.directory, admin.account(ANN).await);
    let record = async || directory.account(account, Read::Fresh).await.unwrap().unwrap();
    directory.change(enable_passkeys("a.org")).await.unwrap();
    for (name, issued_ms) in [("phone", 1), ("key", 2)] {
        let command = add_passkey(account, record().await.credential_version, name, issued_ms);
        directory.change(command).await.unwrap();
    }
    let rename = |name: &str, new_name: &str| json!({"address": ANN, "name": name, "new_name": new_name});
    let remove = json!({"address": ANN, "name": "phone"});
    let calls = [
        (Some(FailureCode::Refused), "passkey/rename", rename("key", "phone")),
        (Some(FailureCode::Refused), "passkey/rename", rename("key", " ")),
        (None, "passkey/rename", rename("key", "unknown")),
        (None, "passkey/remove", remove.clone()),
        (Some(FailureCode::NotFound), "passkey/remove", remove),
    ];
    admin.expect(&certificate(), &calls).await;
    let address = || ANN.to_owned();
    let rows = admin.call(ListPasskeys { address: address() }).await;
    assert_eq!(Vec::from_iter(rows.iter().map(|row| row.name.as_str())), ["unknown"]);
    let items = admin.call(GetAccountItems { address: address() }).await.items;
    assert!(
        items
            .iter()
            .any(|item| item.kind == "passkey" && item.name == "unknown")
    );

    let secure = SecureAccount {
        address: address(),
        password: Some(Password("lantern gravel mitten orbit".to_owned())),
        must_change: false,
    };
    let steps = admin.call(secure).await.steps;
    let step_of = |kind: &str| steps.iter().find(|step| step.kind == kind).unwrap();
    assert!(step_of("passkey").text.starts_with("remove all passkeys: \"unknown\""));
    assert_eq!(step_of("second_factor").effect, StepEffect::Review);
    let record = record().await;
    assert!(record.passkeys().is_empty() && record.second_factor.is_some());
}
