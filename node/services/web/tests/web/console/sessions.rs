//! Where the sessions of the console are stored, and what ends them.

use admin_api::{EndWebSessions, SetAccountEnabled};
use mail_model::Level;

use super::*;

const BOSS: &str = "boss@demo.test";

/// The numbers of the administrator's sessions in the directory and in the account's group.
async fn stored_sessions(site: &Site) -> (usize, usize) {
    let services = &site.admin.node.services;
    let (directory, address) = (&services.directory, Address::new(BOSS).unwrap());
    let id = directory.account_of(&address, Read::Fresh).await.unwrap().unwrap();
    let group = directory.account(id, Read::Fresh).await.unwrap().unwrap().group;
    let in_group = services.store.account(id, group).web_sessions().await.unwrap();
    (directory.console_sessions(id).await.unwrap().len(), in_group.len())
}

#[tokio::test]
async fn session_needs_no_mail_group_from_level_30_on_and_ends_like_any_other() {
    for (level, stored) in [(Level::SITES, (0, 1)), (Level::ONE_ZERO, (1, 0))] {
        let site = Site::of(AdminNode::at_level(level).await, false);
        let boss = site.administrator().await;
        boss.get("/").await.has(200, "Overview");
        assert_eq!(stored_sessions(&site).await, stored);
        let address = BOSS.to_owned();
        assert_eq!(site.admin.call(EndWebSessions { address }).await.ended, 1);
        assert_eq!(stored_sessions(&site).await, (0, 0));
        assert!(boss.get("/").await.location.starts_with("/account/sign-in"));

        let boss = site.sign_in(BOSS, by_password()).await;
        for enabled in [false, true] {
            let address = BOSS.to_owned();
            site.admin.call(SetAccountEnabled { address, enabled }).await;
            assert!(boss.get("/").await.location.starts_with("/account/sign-in"));
        }
    }
}
