//! `holdfast ca`: issues certificates for an existing cluster. The cluster stores its CA key encrypted. The recovery key decrypts
//! the CA key on the administrator's machine, and never leaves that machine.

use std::io::{IsTerminal, stdin};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use admin_api::GetAuthority;
use anyhow::{Context, anyhow, bail};
use clap::{Args, Subcommand};
use cluster_config::{BootstrapPlan, ClusterConfig, Inventory, Name, text, tls};
use mail_model::{ClusterId, NodeId};
use serde::Serialize;

use super::Global;
use crate::admin_client::AdminClient;
use crate::bootstrap;
use crate::bootstrap::{Authority, BootstrapError, Recipient, RecoveryKey};

/// Issue certificates of the cluster's own CA
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast ca issue --service --out new-service")]
pub(super) enum Ca {
    /// Issue a certificate with a new key; the recovery key is read from standard input
    #[command(after_help = "\
Certificates for mail clients are valid for 825 days, those of nodes and administrators for ten years. From level 5 on, all earlier keys of a node become invalid when it starts with the new certificate.

Examples:
  holdfast ca issue --node n2 --out new-n2 < recovery-key
  holdfast ca issue --service --out new-service
  holdfast ca issue --admin ann --out ann")]
    Issue(Issue),
}

#[derive(Args)]
pub(super) struct Issue {
    #[command(flatten)]
    recipient: RecipientArgs,
    /// Write the files into this directory, without overwriting
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Read the CA from this directory if no node answers: the state directory of a node, or a shelf
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
}

/// The recipient of the certificate.
#[derive(Args)]
#[group(required = true, multiple = false)]
struct RecipientArgs {
    /// For a node
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// For an administrator with this name
    #[arg(long, value_name = "NAME", value_parser = admin_name)]
    admin: Option<Name>,
    /// For mail clients, on all nodes
    #[arg(long)]
    service: bool,
}

/// The files that were written.
#[derive(Serialize)]
struct IssuedFiles {
    certificate: String,
    key: String,
    /// Human-readable instructions for installing the files.
    next: String,
}

fn admin_name(text: &str) -> Result<Name, String> {
    text.parse().map_err(|error| format!("{error}; {}", Name::ADVICE))
}

/// The cluster data needed to issue certificates.
pub(super) struct AuthorityData {
    cluster: ClusterId,
    /// The CA certificate, in PEM.
    pub(super) certificate: String,
    sealed_key: String,
    pub(super) inventory: Inventory,
    pub(super) plan: BootstrapPlan,
}

pub(super) fn run(global: &Global, ca: &Ca) -> anyhow::Result<()> {
    let Ca::Issue(issue) = ca;
    let config = global.cluster()?;
    let ca_data = AuthorityData::find(global, &config, issue.from.as_deref())?;
    let recipient = issue.recipient.find(&config, &ca_data)?;
    let paths = bootstrap::issue(&ca_data.authority()?, recipient, &issue.out, SystemTime::now())?;
    let (certificate, key) = (paths.chain.display().to_string(), paths.key.display().to_string());
    let instructions = next_step(&config, recipient);
    let text = format!("{certificate} and {key} were created\n{instructions}");
    global.report_done(
        &text,
        &IssuedFiles {
            certificate,
            key,
            next: instructions,
        },
    )
}

impl AuthorityData {
    /// Loads the data from `dir`, which must contain a plan. Without `dir`, loads it from any node that answers.
    pub(super) fn find(global: &Global, config: &ClusterConfig, dir: Option<&Path>) -> anyhow::Result<Self> {
        match dir {
            Some(dir) => Self::from_dir(dir),
            None => global.block_on(Self::from_cluster(config))?,
        }
    }

    async fn from_cluster(config: &ClusterConfig) -> anyhow::Result<Self> {
        let client = AdminClient::new(config.clone())?;
        let authority = client.call_any(&GetAuthority {}).await?;
        let invalid_id = |text: &str| anyhow!("a node sent the invalid id {text:?}");
        let plan = BootstrapPlan::from_toml(&authority.founding_plan)?;
        Ok(Self {
            cluster: authority.cluster.parse().map_err(|_| invalid_id(&authority.cluster))?,
            certificate: read(&config.admin_authority())?,
            sealed_key: authority.sealed_key,
            inventory: authority.inventory.unwrap_or_else(|| Inventory::from_plan(&plan)),
            plan,
        })
    }

    fn from_dir(dir: &Path) -> anyhow::Result<Self> {
        let plan = BootstrapPlan::load(dir)?;
        Ok(Self {
            cluster: plan.cluster,
            certificate: read(&dir.join(tls::AUTHORITY_FILE))?,
            sealed_key: plan.sealed_authority_key.clone(),
            inventory: Inventory::load_or(dir, &plan)?,
            plan,
        })
    }

    /// The id of a node that the cluster file names.
    pub(super) fn node(&self, name: &str) -> Result<NodeId, BootstrapError> {
        self.inventory
            .node(name)
            .map(|node| node.id)
            .ok_or_else(|| BootstrapError::NotInCluster(name.to_owned()))
    }

    /// Decrypts the CA with the recovery key from standard input.
    pub(super) fn authority(&self) -> anyhow::Result<Authority> {
        let key = read_key()?.open(self.cluster, &self.sealed_key)?;
        Ok(Authority::restore(&self.certificate, &key)?)
    }
}

fn read(file: &Path) -> anyhow::Result<String> {
    text::read_file(file).with_context(|| format!("read {}", file.display()))
}

impl RecipientArgs {
    fn find<'a>(&'a self, config: &'a ClusterConfig, ca_data: &'a AuthorityData) -> anyhow::Result<Recipient<'a>> {
        if let Some(name) = &self.admin {
            return Ok(Recipient::Admin(name));
        }
        let Some(name) = &self.node else {
            return Ok(Recipient::Service(config));
        };
        let node = config.node(name).with_context(|| unknown_node_message(config, name))?;
        let id = ca_data.node(name)?;
        Ok(Recipient::Node(id, node, ca_data.inventory.key(id)))
    }
}

pub(super) fn unknown_node_message(config: &ClusterConfig, name: &str) -> String {
    let node_names: Vec<&str> = config.nodes.iter().map(|node| node.name.as_str()).collect();
    format!(
        "{} has no node {name}: it has {}",
        config.file.display(),
        node_names.join(", ")
    )
}

/// Reads one line. On a terminal, prompts without echo.
fn read_key() -> anyhow::Result<RecoveryKey> {
    let line = if stdin().is_terminal() {
        rpassword::prompt_password("recovery key: ").context("read the recovery key")?
    } else {
        text::read_nonblank_line(stdin().lock()).context("read the recovery key")?
    };
    if line.trim().is_empty() {
        bail!("no recovery key on standard input: holdfast init showed it once");
    }
    Ok(line.parse()?)
}

fn next_step(config: &ClusterConfig, recipient: Recipient<'_>) -> String {
    match recipient {
        Recipient::Node(_, node, _) => format!(
            "replace the certificate and key in {} of {} with these files, keeping the owner, then restart the node",
            node.state_dir.display(),
            node.name
        ),
        Recipient::Admin(name) => {
            format!("give {name} the directory, to be named as admin_dir in the cluster file there")
        }
        Recipient::Service(service_config) if service_config.service.certificate.is_some() => {
            "the cluster file names another certificate for mail clients: put both in its place, or take it out, then \
             restart the nodes one after the other"
                .to_owned()
        }
        Recipient::Service(_) => {
            let dirs = config
                .nodes
                .iter()
                .map(|node| format!("{} of {}", node.state_dir.display(), node.name));
            format!(
                "replace the certificate and key in {} with these files, keeping the owner, then systemctl reload each node",
                dirs.collect::<Vec<_>>().join(", ")
            )
        }
    }
}
