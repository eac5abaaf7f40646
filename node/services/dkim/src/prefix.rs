//! Finds our signatures in the prefix of a queued message, where they precede all other fields. Pure.

use cluster_config::sending::{Algorithm, Signatures, tag};

const FIELD_START: &[u8] = b"DKIM-Signature:";

/// The fields that this site has put before a message.
pub struct Prefix<'a> {
    signatures: Vec<&'a [u8]>,
    /// The fields below the signatures.
    pub rest: &'a [u8],
}

impl<'a> Prefix<'a> {
    /// Separates the leading signature fields, with their continuation lines, from what follows them.
    pub fn split(mut rest: &'a [u8]) -> Self {
        let mut signatures = Vec::new();
        while rest.starts_with(FIELD_START) {
            let ends_field = |pair: &[u8]| pair[0] == b'\n' && !matches!(pair[1], b' ' | b'\t');
            let field;
            (field, rest) = rest.split_at(rest.windows(2).position(ends_field).map_or(rest.len(), |end| end + 1));
            signatures.push(field);
        }
        Self { signatures, rest }
    }

    /// Whether the prefix starts with at least one signature field. Nothing is verified.
    pub fn is_signed(&self) -> bool {
        !self.signatures.is_empty()
    }

    /// The prefix without the signatures that are not `wanted`.
    pub fn with_signatures(&self, wanted: Signatures) -> Vec<u8> {
        let is_wanted = |field: &&[u8]| {
            let algorithm_tag = tag(&String::from_utf8_lossy(&field[FIELD_START.len()..]), "a").unwrap_or_default();
            let is_wanted_algorithm =
                |algorithm: Algorithm| wanted.includes(algorithm) && algorithm_tag.starts_with(algorithm.name());
            Algorithm::ALL.into_iter().any(is_wanted_algorithm)
        };
        let retained = self.signatures.iter().copied().filter(is_wanted);
        Vec::from_iter(retained.chain([self.rest])).concat()
    }
}
