//! Logins of an account whose password a fake source checks.

use cluster_directory::testing::source_entry;
use cluster_directory::{AddAppPassword, SourceEntry, SyncAccount};
use futures::future::BoxFuture;
use mail_model::{GroupId, Secret};
use parking_lot::Mutex;

use super::*;
use crate::LoggedIn;
use crate::limits::{SOURCE_DENIAL_TTL, SUCCESS_CACHE_TTL};
use crate::testing::Cluster;

const HOUR: Duration = Duration::from_secs(3_600);

/// Gives the same answer about every password, or is down.
struct FakeSource {
    answer: Mutex<Option<SourceAnswer>>,
    offline_period: Duration,
    is_active_directory: bool,
}

impl PasswordSource for FakeSource {
    fn check_password<'a>(
        &'a self,
        _: &'a SourceEntry,
        _: &'a Secret,
    ) -> BoxFuture<'a, Result<SourceAnswer, Unavailable>> {
        Box::pin(async move {
            let reason = "down".to_owned();
            self.answer.lock().ok_or(Unavailable { reason })
        })
    }

    fn accepts_previous_password(&self) -> bool {
        self.is_active_directory
    }

    fn offline_period(&self) -> Duration {
        self.offline_period
    }
}

const DOWN: Option<SourceAnswer> = None;
const ACCEPTS: Option<SourceAnswer> = Some(SourceAnswer::Accepted { changed_ms: None });
const REFUSES: Option<SourceAnswer> = Some(SourceAnswer::Refused);
const REFUSES_WITHOUT_TIME: Option<SourceAnswer> = Some(SourceAnswer::RefusedWithoutTime);

fn accepts_since(changed_ms: u64) -> Option<SourceAnswer> {
    let changed_ms = Some(changed_ms);
    Some(SourceAnswer::Accepted { changed_ms })
}

struct Site(Cluster, Arc<FakeSource>);

impl Site {
    async fn new(level: Level, offline_period: Duration, is_active_directory: bool) -> Self {
        let cluster = Cluster::with_ann_at(level, "local").await;
        let source = Arc::new(FakeSource {
            answer: Mutex::default(),
            offline_period,
            is_active_directory,
        });
        cluster.authenticator.set_source(source.clone());
        let site = Self(cluster, source);
        site.set_log_time(now_ms());
        site.copy(|_| {}).await;
        site
    }

    async fn openldap() -> Self {
        Self::new(Level::SOURCE_STOPS, HOUR, false).await
    }

    fn set_log_time(&self, time_ms: u64) {
        let system = self.0.client.inner();
        system.replica(GroupId::SYSTEM, |replica| {
            (replica.now_ms, replica.tick_ms) = (time_ms, 1)
        });
    }

    async fn copy(&self, change: impl FnOnce(&mut SourceEntry)) {
        let mut entry = source_entry(&["ann@a.org"]);
        change(&mut entry);
        let command = SyncAccount {
            account: self.0.ann,
            entry: Some(entry),
            person: None,
        };
        self.0.change(command).await;
    }

    /// Tries `password` after the node has forgotten earlier answers.
    async fn log_in(&self, answer: Option<SourceAnswer>, password: &str) -> Result<LoggedIn, LoginError> {
        tokio::time::advance(SUCCESS_CACHE_TTL.max(SOURCE_DENIAL_TTL)).await;
        self.log_in_at_once(answer, password).await
    }

    async fn log_in_at_once(&self, answer: Option<SourceAnswer>, password: &str) -> Result<LoggedIn, LoginError> {
        *self.1.answer.lock() = answer;
        let outcome = self.0.log_in("ann", password).await;
        self.0.authenticator.wait_for_post_login_writes().await;
        outcome
    }

    async fn is_valid(&self, user: &LoggedIn) -> bool {
        self.0.authenticator.confirm(user, Read::Fresh).await.is_ok()
    }

    async fn add_app_password(&self, name: &str) -> String {
        let account = self
            .0
            .directory
            .account(self.0.ann, Read::Fresh)
            .await
            .unwrap()
            .unwrap();
        let (password, credentials) = self.0.authenticator.make_app_password(&account).await.unwrap();
        let command = AddAppPassword {
            account: self.0.ann,
            version: account.credential_version,
            name: name.to_owned(),
            credentials,
            scopes: None,
            expires_ms: None,
        };
        self.0.change(command).await;
        password.expose().to_owned()
    }
}

fn is_temporary<T>(outcome: Result<T, LoginError>) -> bool {
    matches!(outcome, Err(LoginError::Unavailable(_)))
}

#[tokio::test(start_paused = true)]
async fn known_password_outlasts_an_outage_until_the_source_refuses_it() {
    let site = Site::new(Level::SIGN_IN, HOUR, false).await;
    assert!(is_temporary(site.log_in(DOWN, "pencil").await));
    assert_eq!(site.log_in(REFUSES, "local").await, Err(LoginError::Denied));
    assert_eq!(site.log_in(ACCEPTS, "").await, Err(LoginError::Denied));
    let user = site.log_in(accepts_since(1), "pencil").await.unwrap();
    assert!(site.log_in(DOWN, "pencil").await.is_ok());
    assert_eq!(site.log_in(DOWN, "pen").await, Err(LoginError::Denied));

    assert_eq!(
        site.log_in(REFUSES_WITHOUT_TIME, "pencil").await,
        Err(LoginError::Denied)
    );
    assert!(is_temporary(site.log_in(DOWN, "pencil").await));
    assert!(!site.is_valid(&user).await);
}

#[tokio::test(start_paused = true)]
async fn known_password_does_not_count_after_the_offline_period() {
    let site = Site::new(Level::SOURCE_STOPS, Duration::ZERO, false).await;
    site.log_in(ACCEPTS, "pencil").await.unwrap();
    assert!(is_temporary(site.log_in(DOWN, "pencil").await));
}

#[tokio::test(start_paused = true)]
async fn login_with_a_new_password_ends_those_with_the_old_one() {
    let site = Site::openldap().await;
    let old = site.log_in(ACCEPTS, "old").await.unwrap();
    let new = site.log_in(ACCEPTS, "new").await.unwrap();
    assert!(!site.is_valid(&old).await);
    // A server that lags accepts both for a while.
    assert_eq!(site.log_in(ACCEPTS, "old").await, Err(LoginError::Denied));
    assert!(site.is_valid(&new).await);
}

#[tokio::test(start_paused = true)]
async fn previous_password_of_active_directory_is_denied_after_each_reset() {
    let site = Site::new(Level::SOURCE_STOPS, HOUR, true).await;
    let changed_ms = now_ms() + 60_000;
    site.log_in(accepts_since(changed_ms), "first").await.unwrap();
    for (changed_ms, old, new) in [(changed_ms + 1, "first", "second"), (changed_ms + 2, "second", "third")] {
        let answer = accepts_since(changed_ms);
        assert_eq!(site.log_in(answer, old).await, Err(LoginError::Denied), "before a copy");
        site.copy(|entry| entry.password_changed_ms = Some(changed_ms)).await;
        assert_eq!(site.log_in(answer, old).await, Err(LoginError::Denied));
        assert!(site.log_in(answer, new).await.is_ok());
    }
}

#[tokio::test(start_paused = true)]
async fn previous_password_is_denied_when_the_owner_replaces_it_long_after_the_reset() {
    let site = Site::new(Level::SOURCE_STOPS, HOUR, true).await;
    let yesterday_ms = now_ms() - 86_400_000;
    site.set_log_time(yesterday_ms);
    site.log_in(ACCEPTS, "old").await.unwrap();
    site.copy(|entry| entry.reset_ms = Some(yesterday_ms + 60_000)).await;
    assert_eq!(
        site.log_in(accepts_since(now_ms()), "old").await,
        Err(LoginError::Denied)
    );
    assert!(site.log_in(accepts_since(yesterday_ms), "old").await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn password_that_is_set_again_at_openldap_works_at_once() {
    let site = Site::openldap().await;
    site.log_in(ACCEPTS, "pencil").await.unwrap();
    let changed_ms = now_ms() + 60_000;
    site.copy(|entry| entry.password_changed_ms = Some(changed_ms)).await;
    assert!(site.log_in(accepts_since(changed_ms), "pencil").await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn refusal_without_a_time_suspends_app_passwords_and_a_lockout_stops_nothing() {
    let site = Site::openldap().await;
    let user = site.log_in(ACCEPTS, "pencil").await.unwrap();
    let app = site.add_app_password("phone").await;
    for (answer, password) in [
        (Some(SourceAnswer::LockedOut), "pencil"),
        (REFUSES_WITHOUT_TIME, "guess"),
    ] {
        assert_eq!(site.log_in(answer, password).await, Err(LoginError::Denied));
        assert!(site.is_valid(&user).await && site.log_in(DOWN, &app).await.is_ok());
    }

    assert_eq!(
        site.log_in(REFUSES_WITHOUT_TIME, "pencil").await,
        Err(LoginError::Denied)
    );
    assert!(!site.is_valid(&user).await);
    assert_eq!(site.log_in(DOWN, &app).await, Err(LoginError::Disabled));
    site.log_in(ACCEPTS, "pencil").await.unwrap();
    assert!(site.log_in(DOWN, &app).await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn held_removal_suspends_what_began_before_it_until_the_person_is_back() {
    let site = Site::openldap().await;
    site.log_in(ACCEPTS, "pencil").await.unwrap();
    let app = site.add_app_password("phone").await;
    // This login is cached.
    let before = site.log_in(ACCEPTS, "pencil").await.unwrap();
    site.copy(|entry| entry.is_missing = true).await;

    assert!(!site.is_valid(&before).await);
    assert_eq!(site.log_in_at_once(REFUSES, "pencil").await, Err(LoginError::Denied));
    assert_eq!(site.log_in(DOWN, &app).await, Err(LoginError::Disabled));
    assert!(is_temporary(site.log_in(DOWN, "pencil").await));
    assert!(site.log_in(Some(SourceAnswer::Unidentified), "pencil").await.is_ok());
    let during = site.log_in(ACCEPTS, "pencil").await.unwrap();
    assert!(site.is_valid(&during).await);
    let new_app = site.add_app_password("tablet").await;
    assert!(site.log_in(DOWN, &new_app).await.is_ok());

    site.copy(|_| {}).await;
    assert!(site.is_valid(&before).await && site.is_valid(&during).await);
    assert!(site.log_in(DOWN, &app).await.is_ok());
}
