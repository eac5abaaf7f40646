//! Log-in against the directory: by name and password, by SCRAM, or by a token.
//!
//! An attempt reads the local replica, waits for a permit and for the throttle's delay, and checks the proof. If the check fails,
//! it does a fresh read and checks again if the record has changed. Every denial takes the same steps, so timing does not reveal
//! whether a name exists. Tokens cannot be guessed, so the throttle does not count them.

use super::error::LoginError;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use cluster_config::OauthConfig;
use cluster_directory::{Account, AccountState, Credential, Directory, LoginRecord, Read, Unavailable};
use mail_model::{AccountId, Address, GroupId, Secret};
use net::client_network::ClientNetwork;
use node_base::clock::now_ms;

use super::errands::PostLoginWrites;
use super::issuer::Issuer;
use super::known::{Day, KnownClients};
use super::limits::{ATTEMPT_WAIT, DELAY_FIRST};
use super::password::{self, UnfitPassword};
use super::pool::{Busy, HashPool};
use super::proof::{Proof, Proved};
use super::scram::{Salt, ScramProof, ServerSignature, lacks_keys};
use super::scram_offer::ScramOffer;
use super::success_cache::SuccessCache;
use super::throttle::{Attempt, LoginTarget, Standing, Throttle};
use super::turns::{AttemptPermit, AttemptQueues};
use super::{app_password, credential};

/// An authenticated owner of an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedIn {
    /// The id of the account.
    pub account: AccountId,
    /// The mail group that holds it.
    pub group: GroupId,
    /// The account's primary address, whichever name the client used.
    pub address: Address,
    /// The version of the credentials that were verified.
    pub credential_version: u64,
    /// The id of the app password, if the client used one.
    pub(crate) app_password: Option<u64>,
}

/// Whether `account` still has the password of this version, and this app password if there is one.
pub(super) fn still_has(account: &Account, credential_version: u64, app_password: Option<u64>) -> bool {
    // A version newer than the record was verified on a later read than this one.
    credential_version >= account.credential_version
        && app_password.is_none_or(|id| account.app_passwords.iter().any(|app| app.id == id))
}

impl LoginError {
    /// Whether the same attempt would fail again: `AUTHENTICATIONFAILED` rather than `UNAVAILABLE`.
    #[must_use]
    pub fn is_permanent(&self) -> bool {
        matches!(
            self,
            Self::Denied | Self::Disabled | Self::BadToken(_) | Self::BadBinding
        )
    }
}

/// The metric labels for the outcomes of a log-in.
pub const LOGIN_OUTCOMES: [&str; 3] = ["accepted", "denied", "unavailable"];

/// Counts a log-in in the metrics.
pub fn counted<T>(outcome: Result<T, LoginError>) -> Result<T, LoginError> {
    let [accepted, denied, unavailable] = LOGIN_OUTCOMES;
    let label = match &outcome {
        Ok(_) => accepted,
        Err(error) if error.is_permanent() || *error == LoginError::Stopped => denied,
        Err(_) => unavailable,
    };
    metrics::counter!("holdfast_logins_total", "outcome" => label).increment(1);
    outcome
}

impl From<Busy> for LoginError {
    fn from(_: Busy) -> Self {
        Self::Busy
    }
}

/// Why credentials could not be created for a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MakeError {
    /// The password is not acceptable.
    #[error(transparent)]
    Unfit(#[from] UnfitPassword),
    /// Too many passwords are being checked.
    #[error("the server is busy checking passwords")]
    Busy,
    /// The system's random source failed.
    #[error("the system's random source failed")]
    NoRandomness,
}

/// Checks log-ins of one node. One per process, shared by all listeners.
pub struct Authenticator {
    directory: Directory,
    pool: Arc<HashPool>,
    pub(super) errands: PostLoginWrites,
    pub(super) scram: ScramOffer,
    issuer: Option<Issuer>,
    at_account: AttemptQueues<(ClientNetwork, LoginTarget)>,
    from_site: AttemptQueues<ClientNetwork>,
    hasher: RandomState,
    memory: Arc<Mutex<LoginState>>,
}

/// State from earlier attempts. Locked for look-ups only, never across an await.
struct LoginState {
    successes: SuccessCache,
    throttle: Throttle,
    known: KnownClients,
    guessed: BTreeMap<Address, IpAddr>,
}

impl Authenticator {
    /// Creates an authenticator over `directory`, with empty caches.
    ///
    /// # Errors
    /// When the system's random source fails.
    pub fn new(directory: Directory) -> Result<Self, MakeError> {
        let memory = LoginState {
            successes: SuccessCache::new().ok_or(MakeError::NoRandomness)?,
            throttle: Throttle::default(),
            known: KnownClients::default(),
            guessed: BTreeMap::new(),
        };
        let pool = Arc::new(HashPool::for_this_machine());
        Ok(Self {
            errands: PostLoginWrites::new(directory.clone(), pool.clone()),
            scram: ScramOffer::default(),
            issuer: None,
            directory,
            pool,
            at_account: AttemptQueues::new(),
            from_site: AttemptQueues::new(),
            hasher: RandomState::new(),
            memory: Arc::new(Mutex::new(memory)),
        })
    }

    /// Sets the issuer whose tokens are accepted. `None` disables tokens.
    pub fn trust(&mut self, issuer: Option<OauthConfig>) {
        self.issuer = issuer.map(Issuer::new);
    }

    pub fn issuer(&self) -> Option<&Issuer> {
        self.issuer.as_ref()
    }

    /// Whether every active account can log in by SCRAM.
    pub fn offers_scram(&self) -> bool {
        self.scram.is_open()
    }

    fn memory(&self) -> MutexGuard<'_, LoginState> {
        lock(&self.memory)
    }

    /// Creates the credentials of a new password, for every scheme and with fresh salts.
    ///
    /// # Errors
    /// When the password is not acceptable, or cannot be hashed now.
    pub async fn make_credentials(&self, password: &Secret) -> Result<Vec<Credential>, MakeError> {
        let password = password::prepare(password);
        password::check(&password)?;
        // Only logged-in users and administrators set passwords.
        let made = self.pool.run(Standing::Known, move || credential::make(&password));
        made.await
            .map_err(|Busy| MakeError::Busy)?
            .ok_or(MakeError::NoRandomness)
    }

    /// Generates an app password and its credentials for an account.
    pub async fn make_app_password(&self, account: &Account) -> Result<(Secret, Vec<Credential>), MakeError> {
        let beside = account.credentials.clone();
        let made = self.pool.run(Standing::Known, move || app_password::make(&beside));
        made.await.map_err(|Busy| MakeError::Busy)
    }

    /// Logs in with the password or an app password of the account `name`: a full address, or a bare name in the default domain.
    /// `peer` is the client's address. Cancel safe.
    ///
    /// # Errors
    /// When the name or the password is wrong, the account is not active, or the check is temporarily impossible.
    pub async fn log_in(&self, name: &str, password: &Secret, peer: IpAddr) -> Result<LoggedIn, LoginError> {
        Ok(counted(self.attempt(name, &Proof::any(password), peer).await)?.0)
    }

    /// Like [`Self::log_in`], but rejects app passwords.
    pub async fn log_in_owner(&self, name: &str, password: &Secret, peer: IpAddr) -> Result<LoggedIn, LoginError> {
        Ok(counted(self.attempt(name, &Proof::own(password), peer).await)?.0)
    }

    /// The salt to send to a SCRAM client. Unknown names get one too.
    pub async fn salt(&self, name: &str) -> Result<Salt, Unavailable> {
        let name = name.trim();
        let record = self.directory.login_record(name, Read::Local).await?;
        // An account has the same salt under its bare name and its address, regardless of case. A fake salt must behave the same.
        let domain = self.directory.policy(Read::Local).await?.default_domain;
        let address = Address::new(name).ok().or_else(|| Address::of(name, domain?).ok());
        let spelled = address.map_or_else(|| name.to_owned(), |address| address.to_string());
        let invented = self.scram.invented_salt(&spelled.to_lowercase());
        Ok(record
            .and_then(|record| Salt::of(&record.credentials))
            .unwrap_or(invented))
    }

    /// [`Self::log_in`] by SCRAM. Returns the server's signature, too.
    pub async fn log_in_by_scram(
        &self,
        name: &str,
        proof: ScramProof,
        peer: IpAddr,
    ) -> Result<(LoggedIn, ServerSignature), LoginError> {
        let (user, proved) = counted(self.attempt(name, &Proof::Scram(proof), peer).await)?;
        Ok((user, proved.signature))
    }

    /// Logs in the account that a bearer token names. `claimed` is the name that the client sent with it, and may be empty.
    /// Cancel safe.
    pub async fn log_in_by_token(&self, claimed: &str, token: &Secret, peer: IpAddr) -> Result<LoggedIn, LoginError> {
        let attempt = async {
            let name = self.issuer().ok_or(LoginError::NoIssuerKeys)?.name_in(token).await?;
            let record = match self.named_by_token(&name, claimed.trim(), Read::Local).await {
                Ok(record) => record,
                Err(_) => self.named_by_token(&name, claimed.trim(), Read::Fresh).await?,
            };
            self.memory().known.note(record.account, peer, today());
            Ok(let_in(&record, None))
        };
        counted(attempt.await)
    }

    async fn named_by_token(&self, name: &str, claimed: &str, read: Read) -> Result<LoginRecord, LoginError> {
        let record = self.directory.login_record(name, read).await?;
        let record = record.ok_or_else(|| LoginError::BadToken(format!("no account is called {name}")))?;
        if !claimed.is_empty() && claimed != name {
            let other = self.directory.login_record(claimed, read).await?;
            if other.is_none_or(|other| other.account != record.account) {
                return Err(LoginError::BadToken(format!("it is for {name}")));
            }
        }
        ensure_active(record.state)?;
        Ok(record)
    }

    /// Returns the account of `user` if the same proof is still valid. With [`Read::Local`], only a denial causes a fresh read.
    pub async fn confirm(&self, user: &LoggedIn, read: Read) -> Result<Account, LoginError> {
        match self.account_of(user, read).await {
            Err(_) if read == Read::Local => self.account_of(user, Read::Fresh).await,
            outcome => outcome,
        }
    }

    async fn account_of(&self, user: &LoggedIn, read: Read) -> Result<Account, LoginError> {
        let account = self.directory.account(user.account, read).await?;
        let account = account.filter(|account| still_has(account, user.credential_version, user.app_password));
        let account = account.ok_or(LoginError::Denied)?;
        ensure_active(account.state).map(|()| account)
    }

    async fn attempt(&self, name: &str, proof: &Proof, peer: IpAddr) -> Result<(LoggedIn, Proved), LoginError> {
        // Phone keyboards append a space when they autocomplete a name.
        let name = name.trim();
        let local = self.directory.login_record(name, Read::Local).await?;
        let attempt = self.describe(name, proof, peer, local.as_ref());
        let is_repetition = self.memory().throttle.is_repetition(&attempt, now());
        let turns = tokio::time::timeout(ATTEMPT_WAIT, self.wait(&attempt, is_repetition));
        // Held to the end, so that the next attempt in the queue sees the outcome of this one.
        let _turns = turns.await.map_err(|_| LoginError::Busy)?;
        if self.memory().throttle.is_stopped(&attempt, now()) {
            return Err(LoginError::Stopped);
        }
        let standing = self.memory().throttle.standing(&attempt, now());
        let proved = match is_repetition {
            true => None,
            false => self.proves(local.as_ref(), proof, standing).await?,
        };
        let outcome = self.decide(name, proof, local.as_ref(), proved, standing).await;
        if matches!(outcome, Err(LoginError::Denied))
            && self.memory().throttle.failed(&attempt, now())
            && let Some(record) = local
        {
            tracing::warn!(account = %record.address, client = %peer, "somebody guesses the password of an account");
            self.memory().guessed.insert(record.address, peer);
        }
        let (record, proved) = outcome?;
        self.memory().known.note(record.account, peer, today());
        self.spawn_post_login_writes(&record, proof, proved);
        Ok((let_in(&record, proved.app_password), proved))
    }

    fn spawn_post_login_writes(&self, record: &LoginRecord, proof: &Proof, proved: Proved) {
        let mut apps = record.app_passwords.iter();
        if let Some(app) = apps.find(|app| Some(app.id) == proved.app_password) {
            if app.used_ms.is_none_or(|used_ms| day_of(used_ms) < today()) {
                self.errands.note_use(record.account, app.id);
            }
        } else if let Some(password) = proof.password()
            && self.scram.is_at_level()
            && lacks_keys(&record.credentials)
        {
            self.errands.make_keys(record, password.clone());
        }
    }

    fn describe(&self, name: &str, proof: &Proof, peer: IpAddr, record: Option<&LoginRecord>) -> Attempt {
        let name = self.hasher.hash_one(name.to_ascii_lowercase());
        let aim = version(record).map_or(LoginTarget::Unknown(name), |(account, version)| {
            LoginTarget::Account(account, version)
        });
        Attempt {
            networks: ClientNetwork::all_of(peer),
            aim,
            guess: self.hasher.hash_one((aim, name, proof)),
            is_known: record.is_some_and(|record| self.memory().known.knows(record.account, peer, today())),
        }
    }

    /// Waits until the password may be checked. A delay affects only attempts from the same network on the same account.
    async fn wait(
        &self,
        attempt: &Attempt,
        is_repetition: bool,
    ) -> (
        AttemptPermit<'_, (ClientNetwork, LoginTarget)>,
        Option<AttemptPermit<'_, ClientNetwork>>,
    ) {
        let [client, site, _] = attempt.networks;
        let at_account = self.at_account.take((client, attempt.aim)).await;
        let delay = match is_repetition {
            true => DELAY_FIRST,
            false => self.memory().throttle.delay(attempt, now()),
        };
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        match attempt.is_known || is_repetition {
            true => (at_account, None),
            false => (at_account, Some(self.from_site.take(site).await)),
        }
    }

    /// Restores the clients that [`Self::serialize_known_clients`] returned in an earlier process.
    pub(super) fn recall(&self, known_clients: &str) {
        self.memory().known = KnownClients::from_text(known_clients);
    }

    /// Serializes the addresses that accounts have logged in from, if they changed since the last call. Slow with many accounts.
    pub(super) fn known_clients(&self) -> Option<String> {
        let changed = {
            let known = &mut self.memory().known;
            std::mem::take(&mut known.is_changed).then(|| known.clone())
        };
        changed.map(|known| known.to_text(today()))
    }

    /// The accounts on which password guessing began since the last call, each with one client address.
    pub(super) fn take_guessed(&self) -> BTreeMap<Address, IpAddr> {
        std::mem::take(&mut self.memory().guessed)
    }

    async fn decide(
        &self,
        name: &str,
        proof: &Proof,
        local: Option<&LoginRecord>,
        proved: Option<Proved>,
        standing: Standing,
    ) -> Result<(LoginRecord, Proved), LoginError> {
        if let Some((record, proved)) = local.filter(|record| record.state == AccountState::Active).zip(proved) {
            return Ok((record.clone(), proved));
        }
        // The local replica denies the log-in, but it may be stale. Only a denial that ReadIndex confirms is permanent.
        let fresh = self.directory.login_record(name, Read::Fresh).await?;
        if let Proof::Scram(proof) = proof
            && let Some(salt) = fresh.as_ref().and_then(|record| Salt::of(&record.credentials))
            && salt != proof.salt
        {
            let reason = "the SCRAM client was sent the salt of an earlier password".to_owned();
            return Err(Unavailable { reason }.into());
        }
        let proved = match has_same_secrets(local, fresh.as_ref()) {
            true => proved,
            false => self.proves(fresh.as_ref(), proof, standing).await?,
        };
        let (record, proved) = fresh.zip(proved).ok_or(LoginError::Denied)?;
        ensure_active(record.state)?;
        Ok((record, proved))
    }

    async fn proves(
        &self,
        record: Option<&LoginRecord>,
        proof: &Proof,
        standing: Standing,
    ) -> Result<Option<Proved>, Busy> {
        let proved = record.and_then(|record| proof.check_quickly(record));
        match proof.password() {
            Some(password) if proved.is_none() => Ok(self
                .is_own_password(record, password, standing)
                .await?
                .then(Proved::default)),
            _ => Ok(proved),
        }
    }

    /// Whether `password` is the account's own password. Costs a hash even without a record. Identical concurrent attempts, such
    /// as a phone's connections after a restart, cost only one.
    async fn is_own_password(
        &self,
        record: Option<&LoginRecord>,
        password: &Arc<Secret>,
        standing: Standing,
    ) -> Result<bool, Busy> {
        let entry = record.map(|record| {
            let (account, version) = (record.account, record.credential_version);
            self.memory().successes.entry(account, version, password)
        });
        let (memory, asked) = (self.memory.clone(), now());
        let is_known =
            move |memory: &Mutex<LoginState>| entry.is_some_and(|entry| lock(memory).successes.knows(&entry, asked));
        if is_known(&memory) {
            return Ok(true);
        }
        let credentials = record.map(|record| record.credentials.clone()).unwrap_or_default();
        let password = password.clone();
        let check = move || {
            if is_known(&memory) {
                return true;
            }
            let is_right = credential::check(&credentials, &password);
            if let Some(entry) = entry.filter(|_| is_right) {
                lock(&memory).successes.remember(entry, asked);
            }
            is_right
        };
        self.pool.run(standing, check).await
    }
}

fn lock(memory: &Mutex<LoginState>) -> MutexGuard<'_, LoginState> {
    // Only look-ups and counters: a panic cannot leave them inconsistent in a way that matters.
    memory.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The current time on tokio's clock, which tests can pause.
fn now() -> Instant {
    tokio::time::Instant::now().into_std()
}

fn today() -> Day {
    day_of(now_ms())
}

fn day_of(time_ms: u64) -> Day {
    time_ms / 86_400_000
}

/// The account and credential version that a password was checked against.
fn version(record: Option<&LoginRecord>) -> Option<(AccountId, u64)> {
    record.map(|record| (record.account, record.credential_version))
}

/// Whether every proof gives the same result against both records.
fn has_same_secrets(one: Option<&LoginRecord>, other: Option<&LoginRecord>) -> bool {
    let apps = |record: &LoginRecord| Vec::from_iter(record.app_passwords.iter().map(|app| app.id));
    let are_same =
        |(one, other): (&LoginRecord, &LoginRecord)| one.credentials == other.credentials && apps(one) == apps(other);
    version(one) == version(other) && one.zip(other).is_none_or(are_same)
}

fn ensure_active(state: AccountState) -> Result<(), LoginError> {
    match state {
        AccountState::Active => Ok(()),
        AccountState::Disabled => Err(LoginError::Disabled),
        AccountState::Creating => Err(LoginError::NotReady),
    }
}

fn let_in(record: &LoginRecord, app_password: Option<u64>) -> LoggedIn {
    LoggedIn {
        account: record.account,
        group: record.group,
        address: record.address.clone(),
        credential_version: record.credential_version,
        app_password,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use cluster_directory::testing::address;
    use cluster_directory::{DisableAccount, EnableAccount, RemoveAccount, SetCredentials};
    use replication::testing::Fault;

    use super::super::limits::{
        ACCOUNT_DELAY_MAX, ACCOUNT_FAILURES_FREE, ATTEMPTS_AT_ONCE, GUESSES_MAX, KNOWN_DELAY_MAX, NETWORK_DELAY_MAX,
        NETWORK_FAILURES_FREE,
    };
    use super::super::testing::{Cluster, HOME, TRAIN, another_guess, secret};
    use super::*;

    #[tokio::test]
    async fn the_right_password_lets_in_by_every_name() {
        let cluster = Cluster::with_ann("pencil").await;
        for name in ["ann", "ANN@a.org", "ann@a.org", "ann@a.org ", "\u{a0}ann"] {
            let logged_in = cluster.log_in(name, "pencil").await.expect("let in");
            assert_eq!(
                (logged_in.account, logged_in.address),
                (cluster.ann, address("ann@a.org")),
                "{name}"
            );
        }
        for (name, password) in [("ann", "Pencil"), ("bob", "pencil"), ("", "pencil"), ("ann", "")] {
            let error = cluster.log_in(name, password).await.expect_err("kept out");
            assert!(error == LoginError::Denied && error.is_permanent(), "{name} {password}");
        }
    }

    #[tokio::test]
    async fn without_a_leader_the_right_password_lets_in_and_a_wrong_one_is_a_temporary_no() {
        let cluster = Cluster::with_ann("pencil").await;
        cluster.client.set(GroupId::SYSTEM, Fault::NoLeader);
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
        for (name, password) in [("ann", "wrong"), ("bob", "pencil")] {
            let error = cluster.log_in(name, password).await.expect_err("kept out");
            assert!(
                matches!(error, LoginError::Unavailable(_)) && !error.is_permanent(),
                "{name}"
            );
        }
        cluster.client.heal();
        assert_eq!(cluster.log_in("ann", "wrong").await, Err(LoginError::Denied));
    }

    #[tokio::test]
    async fn a_new_password_counts_before_the_local_replica_has_it() {
        let cluster = Cluster::with_ann("old").await;
        assert!(cluster.log_in("ann", "old").await.is_ok());
        cluster.client.inner().freeze_local_replica(GroupId::SYSTEM);
        cluster.set_password("new").await;
        assert!(cluster.log_in("ann", "new").await.is_ok());
        cluster.client.inner().thaw_local_replica(GroupId::SYSTEM);
        assert!(cluster.log_in("ann", "new").await.is_ok());
        assert_eq!(
            cluster.log_in("ann", "old").await,
            Err(LoginError::Denied),
            "not even from the cache"
        );
    }

    #[tokio::test]
    async fn a_disabled_account_is_told_to_those_only_who_know_its_password() {
        let cluster = Cluster::with_ann("pencil").await;
        let account = cluster.ann;
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
        cluster.change(DisableAccount { account }).await;
        assert_eq!(cluster.log_in("ann", "pencil").await, Err(LoginError::Disabled));
        assert_eq!(cluster.log_in("ann", "wrong").await, Err(LoginError::Denied));
        cluster.client.inner().freeze_local_replica(GroupId::SYSTEM);
        cluster.change(EnableAccount { account }).await;
        assert!(
            cluster.log_in("ann", "pencil").await.is_ok(),
            "the local replica's no is asked about"
        );
        cluster.client.inner().thaw_local_replica(GroupId::SYSTEM);
        cluster.change(RemoveAccount { account }).await;
        assert_eq!(cluster.log_in("ann", "pencil").await, Err(LoginError::Denied));
    }

    #[tokio::test]
    async fn an_account_without_a_password_lets_nobody_in() {
        let cluster = Cluster::with_ann("pencil").await;
        let (account, credentials) = (cluster.ann, Vec::new());
        cluster.change(SetCredentials { account, credentials }).await;
        assert_eq!(cluster.log_in("ann", "pencil").await, Err(LoginError::Denied));
        assert_eq!(cluster.log_in("ann", "").await, Err(LoginError::Denied));
    }

    #[tokio::test]
    async fn an_account_that_is_being_made_is_a_temporary_no() {
        let cluster = Cluster::with_ann("pencil").await;
        cluster.add_unfinished("bob@a.org", "pencil").await;
        let error = cluster.log_in("bob", "pencil").await.expect_err("not yet");
        assert!(error == LoginError::NotReady && !error.is_permanent());
    }

    #[tokio::test(start_paused = true)]
    async fn failures_slow_down_and_do_not_lock_the_owner_out() {
        let cluster = Cluster::with_ann("pencil").await;
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
        let timed = async |password: &str, from| {
            let start = tokio::time::Instant::now();
            let outcome = cluster.authenticator.log_in("ann", &secret(password), from).await;
            (outcome.is_ok(), start.elapsed())
        };
        for number in 0..=ACCOUNT_FAILURES_FREE {
            assert!(!timed(&number.to_string(), TRAIN).await.0);
        }
        let (let_in, took) = timed("pencil", TRAIN).await;
        assert!(let_in && took >= DELAY_FIRST, "{took:?}");
        for number in 10..30 {
            timed(&number.to_string(), TRAIN).await;
        }
        let (let_in, took) = timed("pencil", HOME).await;
        assert!(let_in && took <= ACCOUNT_DELAY_MAX, "{took:?}");
    }

    /// Guesses over and over until `until`, and counts those that were answered with yes or no.
    async fn guess(cluster: &Cluster, from: IpAddr, until: tokio::time::Instant) -> u64 {
        let mut answered = 0;
        while tokio::time::Instant::now() < until {
            let outcome = cluster.authenticator.log_in("ann", &another_guess(), from).await;
            answered += u64::from(outcome == Err(LoginError::Denied));
        }
        answered
    }

    #[tokio::test(start_paused = true)]
    async fn guessing_in_parallel_gains_little_and_neither_keeps_the_owner_out_nor_who_comes_from_elsewhere() {
        const NETWORKS: u8 = 2;
        const PARALLEL: usize = 64;
        // Measured on the paused test clock.
        const TICK: Duration = Duration::from_millis(10);
        let cluster = Cluster::with_ann("pencil").await;
        assert!(cluster.log_in("ann", "pencil").await.is_ok());
        let seconds = 20;
        let until = tokio::time::Instant::now() + Duration::from_secs(seconds);
        let networks = (0..NETWORKS).map(|number| {
            let from = IpAddr::from([203, 0, 113, number]);
            futures::future::join_all((0..PARALLEL).map(|_| guess(&cluster, from, until)))
        });
        let owner = async {
            while tokio::time::Instant::now() < until {
                for (from, most) in [(HOME, KNOWN_DELAY_MAX), (TRAIN, ACCOUNT_DELAY_MAX)] {
                    let begun = tokio::time::Instant::now();
                    let outcome = cluster.authenticator.log_in("ann", &secret("pencil"), from).await;
                    assert!(
                        outcome.is_ok() && begun.elapsed() <= most + TICK,
                        "{:?}",
                        begun.elapsed()
                    );
                }
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        };
        let (answered, ()) = tokio::join!(futures::future::join_all(networks), owner);
        let at_once = ATTEMPTS_AT_ONCE as u64;
        let steady = at_once * (seconds / NETWORK_DELAY_MAX.as_secs() + 1);
        for answered in answered {
            let answered: u64 = answered.iter().sum();
            let most = u64::from(NETWORK_FAILURES_FREE) + 2 * at_once + steady;
            assert!(
                answered <= most,
                "{answered} guesses in {seconds} s, where {most} are allowed"
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_newcomer_gets_in_beside_a_guesser_behind_the_same_address() {
        let cluster = Cluster::with_ann("pencil").await;
        let account = cluster.add_unfinished("bob@a.org", "pen").await;
        cluster.change(cluster_directory::ActivateAccount { account }).await;
        let until = tokio::time::Instant::now() + Duration::from_secs(600);
        let guessers = futures::future::join_all((0..64).map(|_| guess(&cluster, HOME, until)));
        let newcomer = async {
            tokio::time::sleep(Duration::from_secs(60)).await;
            cluster.log_in("bob", "pen").await
        };
        let (answered, newcomer) = tokio::join!(guessers, newcomer);
        assert_eq!(newcomer.map(|user| user.account), Ok(account));
        assert!(answered.iter().sum::<u64>() < u64::from(GUESSES_MAX) + ATTEMPTS_AT_ONCE as u64);
    }

    #[tokio::test(start_paused = true)]
    async fn ten_phones_with_an_old_password_slow_nobody_and_get_in_if_it_is_set_again() {
        let cluster = Cluster::with_ann("new").await;
        for _ in 0..100 {
            let phones = futures::future::join_all((0..10).map(|_| cluster.log_in("ann", "old")));
            assert_eq!(phones.await, vec![Err(LoginError::Denied); 10]);
        }
        let begun = tokio::time::Instant::now();
        assert!(cluster.log_in("ann", "new").await.is_ok() && begun.elapsed().is_zero());
        assert!(cluster.authenticator.take_guessed().is_empty());
        cluster.client.inner().freeze_local_replica(GroupId::SYSTEM);
        cluster.set_password("old").await;
        assert!(cluster.log_in("ann", "old").await.is_ok());
    }

    #[tokio::test]
    async fn unfit_passwords_are_not_made() {
        let cluster = Cluster::with_ann("pencil").await;
        let made = cluster.authenticator.make_credentials(&secret("")).await;
        assert_eq!(made, Err(MakeError::Unfit(UnfitPassword::Empty)));
    }

    #[tokio::test]
    async fn a_password_typed_on_another_keyboard_is_the_same() {
        let cluster = Cluster::with_ann("gr\u{fc}n").await;
        assert!(cluster.log_in("ann", "gru\u{308}n").await.is_ok());
    }
}
