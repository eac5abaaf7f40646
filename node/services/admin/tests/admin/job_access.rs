//! When the access of a job's caller ends.

use std::time::Duration;

use admin::Caller;
use admin::internals::authorize::authorize;
use admin::internals::job_access::watch;
use admin::limits::JOB_ACCESS_CHECK_INTERVAL;
use admin::testing::{AdminNode, certificate};
use admin_api::{
    Call, CreateToken, Password, Permission, RevokeRole, RevokeToken, Role, RoleHolder, Scope, SecureAccount,
    StartRestore, Subject,
};
use futures::future::BoxFuture;
use tokio::time::timeout;

const ANN: &str = "ann@demo.test";

async fn start_job(admin: &AdminNode, caller: Caller) -> BoxFuture<'static, ()> {
    let mut node = admin.dispatcher.context().for_caller(caller);
    let subjects = Subject::Needs(StartRestore::INFO.permission).into();
    authorize(&mut node, &StartRestore::INFO, &subjects).await.unwrap();
    watch(&node).await.unwrap()
}

async fn continues(access: &mut BoxFuture<'static, ()>) -> bool {
    timeout(JOB_ACCESS_CHECK_INTERVAL * 3 / 2, access).await.is_err()
}

async fn ends(access: BoxFuture<'static, ()>) -> bool {
    timeout(Duration::from_secs(30), access).await.is_ok()
}

async fn create_token(admin: &AdminNode, creator: &Caller, name: &str) -> Caller {
    let call = CreateToken {
        name: name.to_owned(),
        permissions: vec![StartRestore::INFO.permission, Permission::Queue],
        ..CreateToken::default()
    };
    let secret = admin.dispatcher.call(creator, &call).await.unwrap().token.0;
    let caller = admin.dispatcher.authenticate(&secret, [192, 0, 2, 1].into()).await;
    caller.unwrap()
}

#[tokio::test]
async fn access_ends_with_the_token_although_a_new_one_has_its_name() {
    let admin = AdminNode::new().await;
    let mut revoked = start_job(&admin, create_token(&admin, &certificate(), "script").await).await;
    let mut other = start_job(&admin, create_token(&admin, &certificate(), "other").await).await;
    assert!(continues(&mut revoked).await);

    let name = "script".to_owned();
    admin.call(RevokeToken { name }).await;
    create_token(&admin, &certificate(), "script").await;
    assert!(ends(revoked).await);
    assert!(continues(&mut other).await);
}

#[tokio::test]
async fn access_of_a_person_and_of_their_token_ends_with_their_role() {
    let admin = AdminNode::new().await;
    let role = Role::Administrator;
    let ann = admin.person(ANN, &[(role, Scope::Cluster)]).await;
    let mut of_token = start_job(&admin, create_token(&admin, &ann, "script").await).await;
    let mut of_person = start_job(&admin, ann).await;
    let mut of_certificate = start_job(&admin, certificate()).await;
    assert!(continues(&mut of_token).await);
    assert!(continues(&mut of_person).await);

    let holder = RoleHolder::Account(ANN.to_owned());
    admin.call(RevokeRole { holder, role }).await;
    assert!(ends(of_token).await);
    assert!(ends(of_person).await);
    assert!(continues(&mut of_certificate).await);
}

#[tokio::test]
async fn access_of_a_person_ends_when_the_account_is_secured() {
    let admin = AdminNode::new().await;
    let ann = admin.person(ANN, &[(Role::Administrator, Scope::Cluster)]).await;
    let mut stolen = start_job(&admin, ann.clone()).await;
    assert!(continues(&mut stolen).await);

    admin
        .call(SecureAccount {
            address: ANN.to_owned(),
            password: Some(Password("a long and new password".to_owned())),
            must_change: false,
        })
        .await;
    assert!(ends(stolen).await);
    assert!(continues(&mut start_job(&admin, ann).await).await);
}
