//! Refuses weak new passwords, if the cluster file has `refuse_weak_passwords`. The tool checks too, to warn before it sends one.

use admin_api::Password;
use cluster_config::{ClusterConfig, password_weakness};
use tokio::task::spawn_blocking;

use super::failure::ApiError;

/// Checks the new password of the account with this address.
pub async fn check(config: &ClusterConfig, password: &Password, address: &str) -> Result<(), ApiError> {
    if !config.refuse_weak_passwords {
        return Ok(());
    }
    let (password, address) = (password.clone(), address.to_owned());
    let weakness = spawn_blocking(move || password_weakness(&password.0, &address)).await;
    match weakness.map_err(ApiError::unavailable)? {
        Some(weakness) => Err(ApiError::refused(format_args!("the password {weakness}"))),
        None => Ok(()),
    }
}
