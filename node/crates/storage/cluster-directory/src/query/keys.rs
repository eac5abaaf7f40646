//! A secret, and the keys of all nodes at the same moment.

use std::collections::BTreeMap;

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use crate::key;
use crate::limits::LIFETIME_NODES_MAX;
use crate::record::{Node, NodeKey, SealedSecret, SecretName};
use crate::rows::{self, Rows};

/// A secret and the keys of all nodes, read from one view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Keyring {
    /// The nodes that have registered a key.
    #[n(0)]
    pub keys: BTreeMap<NodeId, NodeKey>,
    /// The secret; `None` until a node has created it.
    #[n(1)]
    pub secret: Option<SealedSecret>,
}

pub(super) fn keyring(rows: &dyn Rows, name: SecretName) -> Result<Keyring, ShelfError> {
    let nodes = rows::list::<Node>(rows, &KeyRange::prefix(key::NODES), LIFETIME_NODES_MAX)?;
    let keys = nodes
        .into_iter()
        .filter_map(|(row, node)| Some((NodeId(key::last_id(&row)?), node.key?)));
    Ok(Keyring {
        keys: keys.collect(),
        secret: rows::read(rows, &key::secret(name))?,
    })
}
