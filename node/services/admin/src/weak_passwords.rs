//! Refuses weak new passwords, if the cluster file has `refuse_weak_passwords`. The tool checks too, to warn before it sends one.

use admin_api::Password;
use cluster_config::{ClusterConfig, password_weakness};
use tokio::task::spawn_blocking;

use super::failure::ApiError;

/// Checks the new password of the account with this address.
pub(super) async fn check(config: &ClusterConfig, password: &Password, address: &str) -> Result<(), ApiError> {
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

#[cfg(test)]
mod tests {
    use cluster_config::demo::{DemoShape, cluster_file};

    use super::*;

    #[tokio::test]
    async fn weak_password_is_refused_only_if_the_cluster_file_says_so() {
        let shape = DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("cluster.toml");
        std::fs::write(&file, cluster_file(&shape).unwrap()).unwrap();
        let mut config = ClusterConfig::load(&file, cluster_config::SyntaxChecks::NONE).unwrap();
        let [weak, strong] = ["Ann.Kowalczyk1", "k7Qz-p2x"].map(|text| Password(text.to_owned()));
        let address = "ann.kowalczyk@a.org";
        check(&config, &weak, address).await.unwrap();

        config.refuse_weak_passwords = true;
        check(&config, &strong, address).await.unwrap();
        let refusal = check(&config, &weak, address).await.unwrap_err();
        assert_eq!(refusal.to_string(), "the password is common, or easy to guess");
    }
}
