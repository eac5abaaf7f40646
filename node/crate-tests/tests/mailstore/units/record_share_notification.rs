//! Tests of the module `mailstore::record::share_notification`.

use mailstore::record::ShareNotificationIds;

#[test]
fn only_the_latest_ids_that_were_not_removed_are_present() {
    let ids = (0..70).fold(ShareNotificationIds::default(), |ids, _| ids.with_next());
    assert_eq!(Vec::from_iter(ids.ascending()), Vec::from_iter(7..=70));
    let ids = [0, 6, 7, 70, 71, u64::MAX]
        .into_iter()
        .fold(ids, ShareNotificationIds::without);
    assert_eq!(Vec::from_iter(ids.ascending()), Vec::from_iter(8..=69));
}
