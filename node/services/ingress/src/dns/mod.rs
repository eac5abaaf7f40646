//! The name server for the zone that a site delegates to its nodes (DESIGN D27). `zone` and `answer` hold the logic, without
//! sockets or a clock; `udp` and `tcp` do the I/O.
//!
//! Invariants
//! - The zone is built only right after a quorum of the system group has answered. A partitioned node therefore never reports all
//!   others as dead: it serves its last zone, and then SERVFAIL, except as a [last resort](last_resort).
//! - The [DNS lists](dnsbl) have no last resort: outdated rules are never served.
//! - No query waits for the directory, and none makes the node query another server.
//!
//! Must not know: what the TXT records of ACME are for, how a DKIM key signs.

mod answer;
mod dnsbl;
mod last_resort;
pub mod limits;
mod public;
mod tcp;
#[cfg(test)]
mod tests;
mod udp;
mod updater;
mod zone;

use std::net::IpAddr;
use std::sync::Arc;

use cluster_directory::{Directory, Part, Read, Unavailable};
use futures::future::BoxFuture;
use hickory_proto::op::{Message, ResponseCode};
use mail_model::{Domain, Level};
use membership::contact::Contact;
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

use self::dnsbl::View;
pub use self::dnsbl::{ListedRules, RuleSource};
use self::last_resort::LastResort;
pub use self::public::{Publisher, public_nodes};
pub use self::udp::DnsUdpSocket;
use self::udp::ReplyRateLimit;
use self::updater::{ServedZone, ZoneUpdater};
use self::zone::{Zone, ZoneInputs};

/// TXT records for the zone, as name and text. Each query sees the latest value. Names outside the zone are not served.
pub type Texts = watch::Receiver<Vec<(Domain, String)>>;

/// The site's rules and their expiry.
type ConfirmedRules = (Arc<dyn ListedRules>, Instant);

/// The authoritative name server of the cluster's zone. Cheap to clone.
#[derive(Clone)]
pub struct NameServer {
    origin: Domain,
    local: Arc<NodeContext>,
    directory: Directory,
    texts: Texts,
    rate_limit: ReplyRateLimit,
    last_resort: Arc<Mutex<LastResort>>,
    zone: ServedZone,
    rule_source: Arc<dyn RuleSource>,
    rules: watch::Sender<Option<ConfirmedRules>>,
}

impl NameServer {
    /// `None` if the cluster file names no zone.
    pub fn new(
        local: &Arc<NodeContext>,
        directory: &Directory,
        texts: Texts,
        rule_source: Arc<dyn RuleSource>,
    ) -> Option<Self> {
        Some(Self {
            origin: local.config.service.zone.clone()?,
            local: local.clone(),
            directory: directory.clone(),
            texts,
            rate_limit: ReplyRateLimit::default(),
            last_resort: Arc::default(),
            zone: watch::Sender::default(),
            rule_source,
            rules: watch::Sender::default(),
        })
    }

    /// Returns the reply to a query, and the maximum UDP size that its sender accepts.
    fn reply(&self, resolver: IpAddr, query: &[u8]) -> Option<(Message, usize)> {
        let (last_zone, now) = (self.zone.borrow().clone(), Instant::now());
        let rules = self.rules.borrow().clone().filter(|(_, expires_at)| now < *expires_at);
        let lists = self.local.config.service.dnsbl_from.as_ref().map(|networks| View {
            is_permitted: networks.contains(resolver),
            rules: rules.as_ref().map(|(rules, _)| &**rules as &dyn ListedRules),
            now_ms: now_ms(),
        });
        let reply_from = |zone: Option<&Zone>, lists: Option<View<'_>>| {
            answer::reply(&self.origin, zone, &self.texts.borrow(), lists, query)
        };
        let current = last_zone.as_ref().filter(|(_, expires_at)| now < *expires_at);
        let mut reply = reply_from(current.map(|(zone, _)| &**zone), lists)?;
        let without_rules = lists.map(|view| View { rules: None, ..view });
        // An outdated zone never denies a record, which may be newer than it.
        if reply.0.metadata.response_code == ResponseCode::ServFail
            && let Some(outdated) = last_zone
                .as_ref()
                .and_then(|(zone, _)| reply_from(Some(zone), without_rules))
            && let ([question], [_, ..]) = (&outdated.0.queries[..], &outdated.0.answers[..])
            && self.last_resort.lock().admits(resolver, question, now)
        {
            reply = outdated;
        }
        metrics::counter!("holdfast_dns_answers_total", "code" => answer::code_name(&reply.0)).increment(1);
        if lists.is_some() {
            dnsbl::count(&self.origin, &reply.0);
        }
        Some(reply)
    }

    /// The mail domains that lie in the zone, and the DKIM records.
    async fn read_domains_and_dkim(&self, level: Level) -> Result<(Vec<Domain>, Vec<(String, String)>), Unavailable> {
        let domains = self.directory.domain_names(Read::Fresh).await?;
        let dkim = if level >= Level::OUTBOUND_MAIL {
            dkim::records(&self.directory.dkim_keys(Read::Fresh).await?)
        } else {
            Vec::new()
        };
        Ok((domains, dkim))
    }

    /// Polls the quorum separately from the zone, so that loading many rules never lets the zone expire.
    async fn follow_rules(&self) {
        if self.local.config.service.dnsbl_from.is_none() {
            return;
        }
        let (mut contact, mut read_at) = (Contact::new(&self.local.replicator), None);
        loop {
            let Some(confirmed) = contact.next().await else {
                continue;
            };
            let last = self.rules.borrow().clone();
            let rules = match last {
                // After a gap, a recovered directory may repeat a token.
                Some((rules, expires_at)) if read_at == Some(confirmed.token) && Instant::now() < expires_at => {
                    Some(rules)
                }
                _ => self.rule_source.load(&self.directory).await,
            };
            if let Some(rules) = rules {
                read_at = Some(confirmed.token);
                self.rules.send_replace(Some((rules, confirmed.expires_at())));
            }
        }
    }

    async fn follow_zone(&self) {
        let mut contact = Contact::new(&self.local.replicator);
        let (mut domains, mut dkim, mut read_at) = (Vec::new(), Vec::new(), None);
        let mut read_version = None;
        let mut updater = ZoneUpdater::default();
        let outbound_routes = self.local.config.outbound_routes().unwrap_or_default();
        loop {
            let Some(confirmed) = contact.next().await else {
                continue;
            };
            let nodes = public_nodes(&confirmed.topology, &self.local.replicator.health());
            if read_at != Some(confirmed.token) {
                let Ok(version) = self.directory.version(&[Part::Domains, Part::Dkim], Read::Fresh).await else {
                    continue;
                };
                if version.is_none() || version != read_version {
                    let Ok(read) = self.read_domains_and_dkim(confirmed.topology.cluster.level).await else {
                        continue;
                    };
                    (domains, dkim) = read;
                }
                (read_at, read_version) = (Some(confirmed.token), version);
            }
            let inputs = ZoneInputs {
                origin: &self.origin,
                service: &self.local.config.service,
                nodes: &nodes,
                domains: &domains,
                dkim: &dkim,
                outbound_routes: &outbound_routes,
                report_address: self.local.config.reports.address.as_ref(),
                serial: confirmed.token.0,
                day: now_ms() / 86_400_000,
            };
            updater.update(&self.zone, &inputs, confirmed.expires_at());
        }
    }
}

impl Worker for NameServer {
    const NAME: &'static str = "zone";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(self.follow_zone(), self.follow_rules());
        })
    }
}
