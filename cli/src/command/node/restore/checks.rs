//! Prevents a mistyped name from locking out a healthy node: the restored node's new key replaces the old key as soon as the
//! restored node starts.

use std::fs;
use std::sync::Arc;

use anyhow::{bail, ensure};
use cluster_config::keys::KnownKeys;
use cluster_config::tls::{self, CertificateFiles};
use cluster_config::{ClusterConfig, Inventory, Listener, NodeConfig, SHELF_IDENTITY_FILE, ShelfDir};
use mail_model::NodeId;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::admin_client::format_admin_address;
use crate::bootstrap::LostNodeState;
use crate::command::ca::AuthorityData;
use crate::limits::CONNECT_TIMEOUT;

/// In CBOR, the first byte of a string of 16 bytes.
const ID_TAG: u8 = 0x50;

/// The name of the node that created a shelf. `None` if there is no shelf, or its node is not in the inventory.
///
/// The tool does not link the crate that decodes a shelf's identity file, so the tool searches the file for the node ids that it
/// knows. Either of the two copies in the file is enough.
fn owner<'i>(shelf: &ShelfDir, inventory: &'i Inventory) -> Option<&'i str> {
    let identity = fs::read(shelf.path.join(SHELF_IDENTITY_FILE)).ok()?;
    let contains_id = |id: NodeId| {
        let encoded = [&[ID_TAG], id.0.as_slice()].concat();
        identity.windows(encoded.len()).any(|part| part == encoded)
    };
    let node = inventory.nodes.iter().find(|node| contains_id(node.id))?;
    Some(&node.name)
}

/// Fails if a shelf path of `node` holds a shelf of another node.
pub(super) fn ensure_own_shelves(node: &NodeConfig, inventory: &Inventory) -> anyhow::Result<()> {
    let name = node.name.as_str();
    let path_and_owner = |shelf: &ShelfDir| Some((shelf.path.display().to_string(), owner(shelf, inventory)?));
    let owners = Vec::from_iter(node.shelves.iter().filter_map(path_and_owner));
    let Some((path, other_node)) = owners.iter().find(|(_, owner)| *owner != name) else {
        return Ok(());
    };
    if owners.iter().any(|(_, owner)| owner != other_node) {
        bail!("{path} is a shelf of {other_node}, not of {name}: mount the right disk there, and repeat this");
    }
    let paths = Vec::from_iter(owners.iter().map(|(path, _)| path.as_str())).join(", ");
    bail!(
        "the shelves on this machine ({paths}) are those of {other_node}, not of {name}. To restore this machine, run holdfast \
         node restore {other_node}. To make the files of {name} for another machine, add --out DIR"
    )
}

/// Fails if the node authenticates on its admin port. This needs no administrator certificate, which a new machine lacks.
pub(super) async fn ensure_not_running(node: &NodeConfig, id: NodeId, ca_data: &AuthorityData) -> anyhow::Result<()> {
    let Some(listener) = node.listeners.get(&Listener::Admin) else {
        return Ok(());
    };
    let known_keys = KnownKeys::default();
    known_keys.set(&ca_data.inventory.keys);
    let config = tls::anonymous_client_config(
        CertificateDer::from_pem_slice(ca_data.certificate.as_bytes())?,
        known_keys,
    )?;
    let handshake = async {
        let stream = TcpStream::connect((node.host.as_str(), listener.port)).await?;
        TlsConnector::from(Arc::new(config))
            .connect(tls::server_name(id), stream)
            .await
    };
    let is_answering = timeout(CONNECT_TIMEOUT, handshake)
        .await
        .is_ok_and(|stream| stream.is_ok());
    ensure!(
        !is_answering,
        "node {name} still answers at {}, and a restored {name} would lock it out. Check the name. If it is right, stop \
         {name} first, or add --accept-risk",
        format_admin_address(node),
        name = node.name
    );
    Ok(())
}

/// Fails if the state directory already has node files. The error names the node that owns the files, and says what to do.
pub(super) fn ensure_no_files(
    config: &ClusterConfig,
    lost: LostNodeState<'_>,
    inventory: &Inventory,
) -> anyhow::Result<()> {
    let existing = lost.conflicting_files(config);
    if existing.is_empty() {
        return Ok(());
    }
    let (name, dir) = (lost.node.name.as_str(), lost.state_dir.display());
    let files = Vec::from_iter(existing.iter().map(|path| path.display().to_string())).join(" ");
    let delete_advice = format!("delete these files, and repeat this: {files}");
    let chain = CertificateFiles::named(lost.state_dir, "node").read().ok();
    let id = chain.and_then(|(chain, _)| tls::peer_node(&chain).ok());
    let Some(owner_node) = inventory.nodes.iter().find(|node| Some(node.id) == id) else {
        bail!("{dir} has files that are not those of a node of this cluster. If nobody needs them, {delete_advice}");
    };
    let owner_node = owner_node.name.as_str();
    if owner_node == name {
        bail!(
            "{dir} has the files of {name} already: start the node. If they are damaged or out of date, {delete_advice}"
        );
    }
    let canonical_dir = fs::canonicalize(lost.state_dir).ok();
    let local_owner = config
        .node(owner_node)
        .filter(|node| fs::canonicalize(&node.state_dir).ok() == canonical_dir);
    let mut shelves = local_owner.into_iter().flat_map(|node| &node.shelves);
    ensure!(
        !shelves.any(|shelf| owner(shelf, inventory) == Some(owner_node)),
        "{dir} has the files of {owner_node}, not of {name}, and the shelves of {owner_node} are on this machine. To make the files of \
         {name} for another machine, name an empty directory with --out"
    );
    bail!(
        "{dir} has the files of {owner_node}, not of {name}. If they were made by mistake, stop holdfast-node@{owner_node} on this \
         machine, {delete_advice}"
    )
}
