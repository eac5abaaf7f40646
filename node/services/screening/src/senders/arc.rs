//! ARC (RFC 8617): checks whether a forwarder that the site lists saw the message pass DMARC before the forwarder changed the
//! message or the sender.
//!
//! Invariants
//! - A forwarder is trusted only if the whole chain is valid, and all later hops are listed too.
//! - A chain whose newest seal is not from a listed forwarder costs nothing: it is not verified, and has no result.

use dkim_canonical::{Field, Form};
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::Domain;

use super::limits::{ARC_SETS_MAX, KEY_LOOKUP_CONCURRENCY};
use super::lookups::Lookups;
use super::outcome::{CheckResult, Outcome};
use super::results::statements;
use super::signature::{BodyClaim, BodyHashes, Signature};

/// The header fields of an ARC set, in the order in which a seal covers them.
const SET_FIELDS: [&str; 3] = ["ARC-Authentication-Results", "ARC-Message-Signature", SEAL_FIELD];
const SEAL_FIELD: &str = "ARC-Seal";

/// The result of verifying an ARC chain.
#[derive(Clone, Debug)]
pub(super) struct Chain {
    pub(super) result: CheckResult,
    /// The domain of the newest seal.
    pub(super) forwarder: Domain,
    /// Whether listed forwarders attest that the author's domain has passed DMARC. This counts only if the chain passes.
    pub(super) attests_dmarc_pass: bool,
}

/// A chain that is verified except for the body hash.
pub(super) struct PendingChain {
    claim: Result<BodyClaim, CheckResult>,
    forwarder: Domain,
    attests_dmarc_pass: bool,
}

/// Checks the chain in `header`, if its newest seal is from one of `trusted_forwarders`.
pub(super) async fn begin(
    lookups: Lookups<'_>,
    header: &[Field<'_>],
    trusted_forwarders: &[Domain],
    author: Option<&Domain>,
    now_s: u64,
) -> Option<PendingChain> {
    let is_listed = |seal: &Signature<'_>| trusted_forwarders.contains(&seal.domain);
    let seals = header
        .iter()
        .filter(|field| !trusted_forwarders.is_empty() && field.has_name(SEAL_FIELD));
    let newest = seals.take(ARC_SETS_MAX + 1).max_by_key(|field| instance(field))?;
    let forwarder = Signature::parse(*newest).filter(is_listed)?.domain;
    let sets = sets(header).unwrap_or_default();
    let newest_first = sets.iter().rev();
    let attests_dmarc_pass = newest_first
        .take_while(|[.., seal]| Signature::parse(*seal).as_ref().is_some_and(is_listed))
        .any(|[results, ..]| author.is_some_and(|author| has_passed_dmarc(results.value, author)));
    Some(PendingChain {
        claim: verify(lookups, header, &sets, now_s).await,
        forwarder,
        attests_dmarc_pass,
    })
}

impl PendingChain {
    /// Returns the canonicalization in which the body hash is needed, or `None` if the chain has already failed.
    pub(super) fn form(&self) -> Option<Form> {
        Some(self.claim.as_ref().ok()?.form)
    }

    pub(super) fn finish(self, hashes: &BodyHashes) -> Chain {
        Chain {
            result: self.claim.map_or_else(|failure| failure, |claim| claim.check(hashes)),
            forwarder: self.forwarder,
            attests_dmarc_pass: self.attests_dmarc_pass,
        }
    }
}

/// Verifies the chain (section 5.2). The message signatures of older sets are not checked.
async fn verify(
    lookups: Lookups<'_>,
    header: &[Field<'_>],
    sets: &[[Field<'_>; 3]],
    now_s: u64,
) -> Result<BodyClaim, CheckResult> {
    let signature = sets.last().and_then(|[_, signature, _]| Signature::parse(*signature));
    let signature = signature.ok_or(BROKEN_CHAIN)?;
    let claim = signature.verify_header(lookups, header, false, now_s).await?;
    let seals = Vec::from_iter((1..=sets.len()).map(|count| verify_seal(lookups, &sets[..count])));
    stream::iter(seals)
        .buffered(KEY_LOOKUP_CONCURRENCY)
        .try_collect::<()>()
        .await?;
    Ok(claim)
}

/// Verifies the seal of the last of `sets`.
async fn verify_seal(lookups: Lookups<'_>, sets: &[[Field<'_>; 3]]) -> Result<(), CheckResult> {
    let (seal, covered_fields) = sets.as_flattened().split_last().ok_or(BROKEN_CHAIN)?;
    let seal = Signature::parse(*seal).ok_or(BROKEN_CHAIN)?;
    let expected_cv = if sets.len() == 1 { "none" } else { "pass" };
    if seal.tag("h").is_some() || !seal.tag("cv").is_some_and(|cv| cv.eq_ignore_ascii_case(expected_cv)) {
        return Err(BROKEN_CHAIN);
    }
    seal.verify(&seal.key(lookups, false).await?, covered_fields, Form::Relaxed)
}

const BROKEN_CHAIN: CheckResult = CheckResult {
    outcome: Outcome::Fail,
    reason: "the chain is broken or too long",
};

/// Returns the ARC sets, oldest first, or `None` unless every instance from 1 upward has each field exactly once.
fn sets<'a>(header: &[Field<'a>]) -> Option<Vec<[Field<'a>; 3]>> {
    let [results, signatures, seals] = SET_FIELDS.map(|name| {
        let matching = header.iter().filter(|field| field.has_name(name));
        let mut fields = Vec::from_iter(matching.take(ARC_SETS_MAX + 1).copied());
        fields.sort_by_cached_key(instance);
        fields
    });
    let is_complete = |fields: &&Vec<Field<'_>>| fields.iter().map(instance).eq((1..=seals.len()).map(Some));
    let is_chain = seals.len() <= ARC_SETS_MAX && [&results, &signatures, &seals].iter().all(is_complete);
    let set = |index: usize| [results[index], signatures[index], seals[index]];
    is_chain.then(|| (0..seals.len()).map(set).collect())
}

fn instance(field: &Field<'_>) -> Option<usize> {
    let tags = String::from_utf8_lossy(field.value);
    cluster_config::sending::tag(&tags, "i")?.parse().ok()
}

fn has_passed_dmarc(results: &[u8], author: &Domain) -> bool {
    let is_author = |word: &String| {
        let domain = word.strip_prefix("header.from=").map(Domain::new);
        domain.is_some_and(|domain| domain.as_ref() == Ok(author))
    };
    let is_pass = |words: &Vec<String>| words.first().is_some_and(|first| first == "dmarc=pass");
    let statements = statements(results);
    statements
        .iter()
        .any(|words| is_pass(words) && words.iter().any(is_author))
}
