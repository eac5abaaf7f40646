//! The demo's notes on outgoing mail. With `--relay`, the demo first waits until outgoing mail can be signed.

use admin_api::{DkimReport, GetDkim, GetUpgrade};
use anyhow::bail;
use cluster_config::sending::{Signatures, dkim_name};
use cluster_config::{ClusterConfig, Listener};
use mail_model::Level;
use tokio::time::{Instant, sleep};

use super::accounts::DOMAIN;
use crate::admin_client::AdminClient;
use crate::limits::{DEMO_POLL_INTERVAL, DEMO_READY_TIMEOUT};
use crate::progress::Progress;

/// Returns the lines to show, after waiting for a DKIM key if one is needed.
pub(crate) async fn wait(client: &AdminClient, progress: &Progress) -> anyhow::Result<Vec<String>> {
    let config = client.config();
    let Some(outbound) = &config.outbound else {
        return Ok(vec![
            "no mail leaves for other sites; with --relay HOST:PORT it goes there".to_owned(),
        ]);
    };
    if client.call_any(&GetUpgrade {}).await?.allowed.level < Level::OUTBOUND_MAIL.0 {
        return Ok(vec![
            "no mail leaves for other sites before holdfast upgrade finish: an older release created this demo"
                .to_owned(),
        ]);
    }
    let route_line = match outbound.smarthosts.first() {
        Some(relay) => format!("mail for other sites goes to {}, port {}", relay.name(), relay.port),
        None => "mail for other sites leaves as the cluster file says".to_owned(),
    };
    let serves_keys = config.service.zone.as_ref().is_some_and(|zone| zone.as_str() == DOMAIN);
    if !serves_keys || config.signatures() == Signatures::None {
        return Ok(vec![route_line]);
    }
    progress.set_message("generating DKIM keys");
    let deadline = Instant::now() + DEMO_READY_TIMEOUT;
    loop {
        let report = client.call_any(&GetDkim {}).await.ok();
        match report.and_then(|report| key_line(config, &report)) {
            Some(key) => return Ok(vec![route_line, key]),
            None if Instant::now() >= deadline => bail!("no DKIM key signs for {DOMAIN}: see holdfast dkim show"),
            None => sleep(DEMO_POLL_INTERVAL).await,
        }
    }
}

/// Returns the command that fetches the signing key, once a key exists.
fn key_line(config: &ClusterConfig, report: &DkimReport) -> Option<String> {
    let selector = report
        .domains
        .iter()
        .find(|row| row.domain == DOMAIN)?
        .selectors
        .first()?;
    let name = dkim_name(selector, config.service.zone.as_ref()?);
    let mut servers = config.nodes.iter();
    let (node, binding) = servers.find_map(|node| Some((node, node.listeners.get(&Listener::Dns)?)))?;
    Some(format!(
        "  signed by DKIM: dig -p {} @{} {name} TXT",
        binding.port, node.host
    ))
}
