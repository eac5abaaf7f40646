//! Delivers mail at the primary site, kills that site, and later checks that mail.
//!
//! A merge assigns new UIDs, which the clients' ledger forbids. So this mail goes to accounts of its own, and the clients start
//! after the disaster.
//!
//! Invariant: a message may be missing only if the primary is destroyed, and acknowledged it after the time that
//! `holdfast site promote` reports.

use jiff::Timestamp;
use serde_json::Value;

use super::PrimaryLoss;
use crate::campaign::limits::{ACCOUNTS, DISASTER_ACCOUNTS};
use crate::campaign::world::user;
use crate::campaign::{Violation, message};
use crate::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use crate::process::{Cluster, PrivateNetwork, wait_for, wait_for_ok};

/// The node of site `a`, which is the primary at first.
pub(super) const PRIMARY_NODE: u16 = 1;
/// The node of site `b`.
pub(super) const STANDBY_NODE: u16 = 2;
/// The number of the message that the standby gets. The clients count from 1.
const EARLY_MESSAGE: u32 = u32::MAX - 1;
/// The number of the message that only the primary has.
const LATE_MESSAGE: u32 = u32::MAX;

/// A lost primary site.
pub(super) struct Disaster {
    pub(super) loss: PrimaryLoss,
    seed: u64,
    /// The numbers of the messages that must survive.
    required: Vec<u32>,
}

impl Disaster {
    /// Returns when the standby can be promoted.
    pub(super) fn inject(cluster: &mut Cluster, network: &PrivateNetwork, seed: u64, loss: PrimaryLoss) -> Self {
        let early_ms = deliver(cluster, &message::generate(seed, EARLY_MESSAGE));
        wait_for("the standby has caught up", || {
            let (status, _) = cluster.status();
            let has_all_groups = status["standby"]["groups_without_copy"].as_array()?.is_empty();
            (has_all_groups && status["standby"]["recovery_point_ms"].as_i64()? > early_ms).then_some(())
        });
        network.isolate(cluster.port(STANDBY_NODE, 900));
        let has_lag = loss != PrimaryLoss::WithoutLag;
        let late_ms = has_lag.then(|| deliver(cluster, &message::generate(seed, LATE_MESSAGE)));
        cluster.kill(PRIMARY_NODE);
        network.heal();
        let lost_after_ms = wait_for("the promotion only needs a confirmation", || {
            let output = cluster.tool(&["site", "promote", "b", "--json"]);
            serde_json::from_slice::<Value>(&output.stdout).ok()?["lost_after_ms"].as_i64()
        });
        let mut required = vec![EARLY_MESSAGE];
        if late_ms.is_some_and(|late_ms| loss != PrimaryLoss::Destroyed || late_ms < lost_after_ms) {
            required.push(LATE_MESSAGE);
        }
        Self { loss, seed, required }
    }

    /// Checks that each account has each required message once, and unchanged.
    pub(super) fn check_mail(&self, imap_port: u16) -> Result<(), Violation> {
        for address in addresses() {
            let inbox = retry_while_temporary(ClientError::is_temporary, || {
                let mut session = Imap::log_in_once(imap_port, &address, "demo")?;
                session.select("INBOX")?;
                session.fetch("1:*", "BODY.PEEK[]")
            });
            let inbox = inbox.map_err(|error| Violation(format!("reading all of {address}: {error}")))?;
            for &number in &self.required {
                let sent = message::generate(self.seed, number);
                let count = inbox.iter().filter(|row| row.octets.ends_with(&sent)).count();
                if count != 1 {
                    return Err(Violation(format!(
                        "{address} has the old primary's message {number} {count} times"
                    )));
                }
            }
        }
        Ok(())
    }
}

fn addresses() -> impl Iterator<Item = String> {
    (ACCOUNTS + 1..=ACCOUNTS + DISASTER_ACCOUNTS).map(user)
}

/// Returns the time of the last acknowledgement, in milliseconds since 1970.
fn deliver(cluster: &Cluster, bytes: &[u8]) -> i64 {
    let recipients = Vec::from_iter(addresses());
    wait_for_ok("the primary accepts a message", || -> Result<(), ClientError> {
        let mut session = Smtp::connect(cluster.port(PRIMARY_NODE, 24), SmtpProtocol::Lmtp)?;
        let outcomes = session.deliver("sender@campaign.example", &recipients, bytes);
        outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))
    });
    Timestamp::now().as_millisecond()
}
