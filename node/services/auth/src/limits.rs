//! Every bound of authentication, in one place, with the relations between them proved.

use std::time::Duration;

/// Memory of one Argon2id hash in KiB. OWASP's recommendation of 2024 (19 MiB, 2 passes, 1 lane): some 20 ms on one core,
/// so that two shared cores still check fifty log-ins a second beside their work, and 19 MiB per running check.
pub const ARGON2_MEMORY_KIB: u32 = 19_456;
/// Passes over that memory.
pub const ARGON2_PASSES: u32 = 2;
/// Lanes; one check runs on one core.
pub const ARGON2_LANES: u32 = 1;

/// Most memory that a hash from elsewhere may ask for, in KiB. One that asks for more does not count.
pub const ARGON2_MEMORY_KIB_MAX: u32 = 131_072;
/// Most passes that a hash from elsewhere may ask for.
pub const ARGON2_PASSES_MAX: u32 = 8;
/// Most lanes that a hash from elsewhere may ask for.
pub const ARGON2_LANES_MAX: u32 = 8;

/// PBKDF2 rounds of SCRAM keys made here. The client does them at each log-in. RFC 7677 section 4 asks for 4,096 at least.
pub const SCRAM_ITERATIONS: u32 = 60_000;
/// Most rounds that a client is asked for. Cyrus SASL, the library of mbsync and mutt, refuses more.
pub const SCRAM_ITERATIONS_ASKED_MAX: u32 = 65_536;
/// Fewest rounds of SCRAM keys from elsewhere that count (RFC 7677 section 4).
pub const SCRAM_ITERATIONS_MIN: u32 = 4_096;
/// Most rounds of SCRAM keys from elsewhere that count: bounds the time of one check.
pub const SCRAM_ITERATIONS_MAX: u32 = 1_000_000;
/// Bytes of a salt made here.
pub const SALT_BYTES: usize = 16;
/// Bytes of a salt from elsewhere.
pub const SALT_BYTES_MAX: usize = 64;

/// Longest message of a client in a SCRAM exchange, in bytes.
pub const SCRAM_MESSAGE_BYTES_MAX: usize = 8 << 10;
/// Random bytes that the server adds to a client's nonce.
pub const SCRAM_NONCE_BYTES: usize = 18;
/// How often a node looks again at the accounts that lack keys for SCRAM.
pub const SCRAM_LOOK_EVERY: Duration = Duration::from_secs(5);
/// The same at its start, until the directory answers.
pub const SCRAM_FIRST_LOOK_EVERY: Duration = Duration::from_millis(100);

/// Groups of four random letters in an app password: 92 bits, so that a fast hash protects it.
pub const APP_PASSWORD_GROUPS: usize = 5;
/// Accounts for which a node stores new keys, or the use of an app password, at once. Others wait for their next log-in.
pub const ERRANDS_AT_ONCE_MAX: usize = 16;

/// Seconds by which the clock of an issuer of tokens may differ.
pub const TOKEN_CLOCK_SLACK_S: u64 = 60;
/// How often a node fetches the issuer's keys. A key that the issuer withdraws counts for so long.
pub const ISSUER_KEYS_EVERY: Duration = Duration::from_secs(900);
/// The least time between two fetches, however many tokens name an unknown key.
pub const ISSUER_KEYS_AGAIN_AFTER: Duration = Duration::from_secs(10);
/// Time for one fetch, discovery included.
pub const ISSUER_KEYS_WITHIN: Duration = Duration::from_secs(8);
/// Largest discovery document or key set, in bytes.
pub const ISSUER_DOCUMENT_BYTES_MAX: usize = 512 << 10;
/// Keys of the issuer that a node tries for one token. Only tokens that name no key need more than one.
pub const ISSUER_KEYS_TRIED_MAX: usize = 8;

/// Hashes that are under way or wait, for people of each standing. Full means that a log-in is told to come again: with one
/// hash at a time the last of them would wait for some seven seconds.
pub const HASHES_QUEUED_MAX: usize = 256;
/// How long a log-in waits for its turn to be hashed.
pub const HASH_WAIT: Duration = Duration::from_secs(7);

/// Attempts from one network at one account that are under way at once, delayed ones included. A limit of guesses can be passed by
/// that many. The same number of unknown clients of one site have their passwords checked at once.
pub const ATTEMPTS_AT_ONCE: usize = 8;
/// How long an attempt waits for its turn, its delay included. Then it is told to come again.
pub const ATTEMPT_WAIT: Duration = Duration::from_secs(14);

/// Successful log-ins that are remembered, so that the tenth connection of a mail program costs no hash.
pub const SUCCESSES_MAX: usize = 16_384;
/// How long they are.
pub const SUCCESS_AGE: Duration = Duration::from_secs(300);

/// Networks and accounts whose failures are counted, of each. When full, the less conspicuous half goes.
pub const METERS_MAX: usize = 16_384;
/// One failure is forgotten after each such time.
pub const FAILURE_DECAY: Duration = Duration::from_secs(30);
/// Failures that are counted for one network or account; more do not make it slower.
pub const FAILURES_MAX: u32 = 240;
/// Failures of an account that cost nothing: a mistyped password.
pub const ACCOUNT_FAILURES_FREE: u32 = 5;
/// Failures of a network that cost nothing: many people may share one address.
pub const NETWORK_FAILURES_FREE: u32 = 20;
/// The first delay; each further failure doubles it.
pub const DELAY_FIRST: Duration = Duration::from_millis(250);
/// Longest delay because of a network.
pub const NETWORK_DELAY_MAX: Duration = Duration::from_secs(8);
/// Longest delay because of an account. Strangers can cause it, so it only annoys.
pub const ACCOUNT_DELAY_MAX: Duration = Duration::from_secs(2);
/// Longest delay of somebody who has logged in from the same network lately.
pub const KNOWN_DELAY_MAX: Duration = Duration::from_secs(1);
/// Networks from which one account is remembered to have logged in.
pub const KNOWN_PER_ACCOUNT_MAX: usize = 32;
/// For how many days they are: longer than a holiday.
pub const KNOWN_DAYS: u64 = 30;
/// How often a node stores them, and reports accounts at which somebody guesses.
pub const LOGINS_NOTED_EVERY: Duration = Duration::from_secs(30);
/// The least time between two such reports: guessers must not fill the journal.
pub const GUESSING_TOLD_EVERY: Duration = Duration::from_secs(3_600);

/// Different wrong passwords in a day, from one network at one account.
pub const GUESSES_MAX: u32 = 30;
/// The same if that network or that account has had many failures.
pub const SUSPECT_GUESSES_MAX: u32 = 5;
/// The same if the owner logs in from there. High, since the stop hits the owner too, as at a webmail server.
pub const KNOWN_GUESSES_MAX: u32 = 1_000;
/// Failures of a network in a day that count as many.
pub const NETWORK_DAILY_FAILURES: u32 = 500;
/// Failures at an account in a day that count as many.
pub const ACCOUNT_DAILY_FAILURES: u32 = 300;
/// Each wider network may fail so many times as often as the narrower one.
pub const WIDER_FACTOR: u32 = 3;
/// How long these are counted, from the first one on.
pub const TALLY_AGE: Duration = Duration::from_secs(86_400);
/// Counts of each of the four kinds that a node keeps: 30 MiB in all.
pub const TALLIES_MAX: usize = 100_000;

/// Accounts whose sessions may have to end, looked at at once.
pub const ACCESS_CHECKS_MAX: usize = 16;
/// Sessions that one answer to an administrator lists. Log-ins wait while the node collects them.
pub const SESSIONS_LISTED_MAX: usize = 2_000;
/// Pause before another look at accounts that could not be looked at.
pub const ACCESS_RETRY: Duration = Duration::from_secs(1);

const _: () = assert!(ARGON2_MEMORY_KIB <= ARGON2_MEMORY_KIB_MAX);
const _: () = assert!(ARGON2_PASSES <= ARGON2_PASSES_MAX && ARGON2_LANES <= ARGON2_LANES_MAX);
const _: () = assert!(SCRAM_ITERATIONS_MIN <= SCRAM_ITERATIONS && SCRAM_ITERATIONS <= SCRAM_ITERATIONS_ASKED_MAX);
const _: () = assert!(SCRAM_ITERATIONS_ASKED_MAX <= SCRAM_ITERATIONS_MAX);
// Who has waited for another one's fetch makes none of their own.
const _: () = assert!(ISSUER_KEYS_WITHIN.as_secs() < ISSUER_KEYS_AGAIN_AFTER.as_secs());
const _: () = assert!(SALT_BYTES <= SALT_BYTES_MAX);
const _: () =
    assert!(ACCOUNT_FAILURES_FREE < FAILURES_MAX && WIDER_FACTOR.pow(2) * NETWORK_FAILURES_FREE < FAILURES_MAX);
const _: () = assert!(DELAY_FIRST.as_millis() <= KNOWN_DELAY_MAX.as_millis());
const _: () = assert!(KNOWN_DELAY_MAX.as_millis() <= ACCOUNT_DELAY_MAX.as_millis());
const _: () = assert!(ACCOUNT_DELAY_MAX.as_millis() <= NETWORK_DELAY_MAX.as_millis());
// Clients give up on a silent server after thirty seconds at the earliest: the turn, the delay, two hashes and ReadIndex
// must fit.
const _: () = assert!(ATTEMPT_WAIT.as_secs() + 2 * HASH_WAIT.as_secs() < 30);
const _: () = assert!(NETWORK_DELAY_MAX.as_secs() < ATTEMPT_WAIT.as_secs());
const _: () = assert!(SUSPECT_GUESSES_MAX < GUESSES_MAX && GUESSES_MAX < KNOWN_GUESSES_MAX);

mail_model::limits_table!("node: auth":
    ARGON2_MEMORY_KIB, ARGON2_PASSES, ARGON2_LANES, ARGON2_MEMORY_KIB_MAX, ARGON2_PASSES_MAX, ARGON2_LANES_MAX,
    SCRAM_ITERATIONS, SCRAM_ITERATIONS_MIN, SCRAM_ITERATIONS_MAX, SALT_BYTES, SALT_BYTES_MAX, HASHES_QUEUED_MAX,
    HASH_WAIT, ATTEMPTS_AT_ONCE, ATTEMPT_WAIT, SUCCESSES_MAX, SUCCESS_AGE, METERS_MAX, FAILURE_DECAY, FAILURES_MAX, ACCOUNT_FAILURES_FREE,
    NETWORK_FAILURES_FREE, DELAY_FIRST, NETWORK_DELAY_MAX, ACCOUNT_DELAY_MAX, KNOWN_DELAY_MAX,
    KNOWN_PER_ACCOUNT_MAX, KNOWN_DAYS, LOGINS_NOTED_EVERY, GUESSING_TOLD_EVERY, GUESSES_MAX, SUSPECT_GUESSES_MAX, KNOWN_GUESSES_MAX,
    NETWORK_DAILY_FAILURES, ACCOUNT_DAILY_FAILURES, WIDER_FACTOR, TALLY_AGE, TALLIES_MAX,
    SCRAM_ITERATIONS_ASKED_MAX, SCRAM_MESSAGE_BYTES_MAX, SCRAM_NONCE_BYTES, SCRAM_LOOK_EVERY, SCRAM_FIRST_LOOK_EVERY,
    APP_PASSWORD_GROUPS, ERRANDS_AT_ONCE_MAX, TOKEN_CLOCK_SLACK_S, ISSUER_KEYS_EVERY, ISSUER_KEYS_AGAIN_AFTER, ISSUER_KEYS_WITHIN,
    ISSUER_DOCUMENT_BYTES_MAX, ISSUER_KEYS_TRIED_MAX,
    ACCESS_CHECKS_MAX, SESSIONS_LISTED_MAX, ACCESS_RETRY,
);
