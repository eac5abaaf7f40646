//! The refusal of weak passwords.

use admin::internals::weak_passwords::check;
use admin_api::Password;
use cluster_config::ClusterConfig;
use cluster_config::demo::{DemoShape, cluster_file};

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
