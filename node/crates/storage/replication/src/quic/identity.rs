//! Peer identity. It comes only from the DNS name `<id>.node.holdfast` in the peer's certificate.
//!
//! Invariants
//! - Only certificates that rustls has verified against the cluster's CA get here.
//! - A certificate must name exactly one cluster member, and that member must be a node. Any other certificate has no identity.

use std::any::Any;

use mail_model::NodeId;
use rustls::pki_types::CertificateDer;
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

/// The suffix after the node id in a certificate's DNS name.
const NODE_NAME_SUFFIX: &str = ".node.holdfast";

/// The top-level domain reserved for cluster members: nodes and administrators.
const RESERVED_TLD: &str = "holdfast";

/// The name that the certificate of `node` must carry.
#[must_use]
pub fn server_name(node: NodeId) -> String {
    format!("{node}{NODE_NAME_SUFFIX}")
}

/// The node that a verified connection belongs to, from `quinn::Connection::peer_identity`.
pub(super) fn peer_of(identity: Option<Box<dyn Any>>) -> Option<NodeId> {
    node_of(chain_of(identity)?.first()?)
}

/// The certificate chain of a connection's peer identity.
pub(super) fn chain_of(identity: Option<Box<dyn Any>>) -> Option<Vec<CertificateDer<'static>>> {
    identity?.downcast().ok().map(|chain| *chain)
}

/// The one member of the cluster that a certificate names, if that is a node.
fn node_of(certificate: &CertificateDer<'_>) -> Option<NodeId> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    let names = certificate.subject_alternative_name().ok()??;
    let mut members = names.value.general_names.iter().filter_map(|name| match name {
        GeneralName::DNSName(name) if name.rsplit('.').next() == Some(RESERVED_TLD) => Some(*name),
        _ => None,
    });
    let member_name = members.next()?;
    if members.next().is_some() {
        return None;
    }
    member_name.strip_suffix(NODE_NAME_SUFFIX)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: &str = "00000000-0000-0000-0000-000000000001.node.holdfast";
    const TWO: &str = "00000000-0000-0000-0000-000000000002.node.holdfast";

    fn identity_for_names(names: &[&str]) -> Option<NodeId> {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let generated = rcgen::generate_simple_self_signed(names).expect("a certificate");
        node_of(generated.cert.der())
    }

    #[test]
    fn server_name_round_trips_to_the_node_id() {
        let node = NodeId([7; 16]);
        assert_eq!(identity_for_names(&[&server_name(node)]), Some(node));
    }

    #[test]
    fn other_names_beside_the_node_do_not_matter() {
        assert_eq!(
            identity_for_names(&["localhost", ONE]),
            Some(NodeId(1_u128.to_be_bytes()))
        );
    }

    #[test]
    fn certificate_must_name_exactly_one_node_and_no_administrator() {
        assert_eq!(identity_for_names(&["localhost"]), None);
        assert_eq!(identity_for_names(&["not-an-id.node.holdfast"]), None);
        assert_eq!(identity_for_names(&[ONE, TWO]), None);
        assert_eq!(identity_for_names(&["anna.admin.holdfast"]), None);
        assert_eq!(identity_for_names(&[ONE, "anna.admin.holdfast"]), None);
    }

    #[test]
    fn malformed_certificate_has_no_identity() {
        assert_eq!(node_of(&CertificateDer::from(vec![0x30, 0x82])), None);
        assert_eq!(peer_of(None), None);
        assert_eq!(peer_of(Some(Box::new("text"))), None);
    }
}
