//! The websites and programs that bind to LDAP.

use admin_api::{ApplicationRow, Done, ListApplications, Page, Password, RemoveApplication, SetApplication};
use aws_lc_rs::digest::{SHA256, digest};
use cluster_config::generate_password;
use cluster_directory::text::entry_name;
use cluster_directory::{
    Application, Read, RemoveApplication as RemoveFromDirectory, SetApplication as SetInDirectory,
};
use uuid::Uuid;

use super::CallContext;
use super::failure::ApiError;
use super::limits::APPLICATION_PASSWORD_GROUPS;

pub(super) async fn list(node: CallContext, call: ListApplications) -> Result<Page<ApplicationRow>, ApiError> {
    let page = node.directory.applications(call.after, Read::Fresh).await?;
    let row = |Application { name, created_ms, .. }| ApplicationRow { name, created_ms };
    Ok(Page {
        rows: page.rows.into_iter().map(row).collect(),
        more: page.has_more,
    })
}

pub(super) async fn set(node: CallContext, call: SetApplication) -> Result<Password, ApiError> {
    let password = generate_password(APPLICATION_PASSWORD_GROUPS, |end| rand::random_range(..end));
    let mut command = SetInDirectory {
        name: entry_name(&call.name)?,
        new_uuid: call.is_new.then(|| Uuid::new_v4().into_bytes()),
        password_sha256: [0; 32],
    };
    command
        .password_sha256
        .copy_from_slice(digest(&SHA256, password.as_bytes()).as_ref());
    node.directory.change(command).await?;
    tracing::info!(application = call.name, "password of an application set");
    Ok(Password(password))
}

pub(super) async fn remove(node: CallContext, call: RemoveApplication) -> Result<Done, ApiError> {
    let name = entry_name(&call.name)?;
    node.directory.change(RemoveFromDirectory { name }).await?;
    tracing::info!(application = call.name, "application removed");
    Ok(Done {})
}
