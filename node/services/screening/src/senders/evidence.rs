//! Runs the checks that need the message content, and holds the results of all checks.

use dkim_canonical::{Body, Field, Form, fields};
use futures::TryStreamExt;
use futures::future::join;
use mail_message::authors;
use mail_model::{Address, Domain};
use node_base::clock::now_ms;

use super::arc::{self, Chain};
use super::client::ClientChecks;
use super::dkim::{self, SignatureResult};
use super::dmarc::{self, Dmarc, Identifier, Method, Policy};
use super::limits::RECORD_LOOKUP_TIMEOUT;
use super::lookups::{Dns, Lookups};
use super::outcome::Outcome;
use super::reporting::is_report_or_reply;
use super::signature::{BodyHashes, SECOND_SUBJECT};
use crate::Content;

/// The results of all checks of one message.
#[derive(Clone, Debug)]
pub(super) struct Evidence {
    /// `None` if the client is not the sender's own host.
    pub(super) client: Option<ClientChecks>,
    pub(super) author: Author,
    /// The DKIM results. Signatures that pass come first.
    pub(super) signatures: Vec<SignatureResult>,
    /// `None` unless a listed forwarder has sealed the message.
    pub(super) chain: Option<Chain>,
    pub(super) dmarc: Dmarc,
}

/// The author according to the From field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Author {
    /// The first address in From, when all addresses have the same domain.
    Address(Address),
    /// From is missing, or names no domain, as in `From: Mail Delivery System`.
    Nobody,
    /// A mail client may show a domain that we have not checked. The text says why.
    Unclear(&'static str),
}

impl Author {
    fn from_header(content: &Content, header: &[Field<'_>]) -> Self {
        if content.is_header_truncated() {
            return Self::Unclear("the header is too large");
        }
        let from = match Vec::from_iter(header.iter().filter(|field| field.has_name("From")))[..] {
            [] => return Self::Nobody,
            [from] => from,
            _ => return Self::Unclear("there are several From fields"),
        };
        let readable = |author| match author {
            mail_message::Author::Address(address) => Some(address),
            mail_message::Author::NameOnly(_) | mail_message::Author::Unreadable(_) => None,
        };
        let authors = authors(&[b"From:", from.value].concat());
        if let [mail_message::Author::NameOnly(_)] = authors[..] {
            return Self::Nobody;
        }
        match &Vec::from_iter(authors.into_iter().filter_map(readable))[..] {
            [] => Self::Unclear("From is malformed"),
            [first, others @ ..] if others.iter().all(|other| other.domain() == first.domain()) => {
                Self::Address(first.clone())
            }
            _ => Self::Unclear("From has several domains"),
        }
    }

    pub(super) fn address(&self) -> Option<&Address> {
        match self {
            Self::Address(address) => Some(address),
            Self::Nobody | Self::Unclear(_) => None,
        }
    }

    pub(super) fn domain(&self) -> Option<&Domain> {
        self.address().map(Address::domain)
    }
}

impl Evidence {
    /// Checks a message. The `client` checks may still be running. `is_reported` says whether DMARC reports are sent.
    pub(super) async fn gather(
        dns: &dyn Dns,
        forwarders: &[Domain],
        client: impl Future<Output = Option<ClientChecks>>,
        content: &Content,
        is_reported: bool,
    ) -> Self {
        let header = fields(content.header());
        let author = Author::from_header(content, &header);
        let signature_checks = signatures(dns, forwarders, &author, &header, content);
        let (client, (signatures, chain)) = join(client, signature_checks).await;
        // As with a second From field, a second Subject would show the reader something that the domain has not signed.
        let author = if signatures
            .iter()
            .any(|signature_checks| signature_checks.result == SECOND_SUBJECT)
        {
            Author::Unclear(SECOND_SUBJECT.reason)
        } else {
            author
        };
        let is_reported = is_reported && client.is_some() && !is_report_or_reply(&header);
        let dmarc = dmarc(dns, &author, client.as_ref(), &signatures, is_reported).await;
        Self {
            client,
            author,
            signatures,
            chain,
            dmarc,
        }
    }

    /// Whether a signature of exactly this domain passes.
    pub(super) fn is_signed_by(&self, domain: &Domain) -> bool {
        let mut signatures = self.signatures.iter();
        signatures.any(|signature| signature.domain_if(Outcome::Pass) == Some(domain))
    }

    /// Returns the SPF result, if SPF was checked for exactly this domain.
    pub(super) fn spf_outcome_for(&self, domain: &Domain) -> Option<Outcome> {
        let client = self.client.as_ref()?;
        (client.spf_identity.domain() == Some(domain)).then_some(client.spf.outcome)
    }

    /// Returns the listed forwarder that attests a DMARC pass, if its chain has this result.
    pub(super) fn attesting_forwarder(&self, outcome: Outcome) -> Option<&Domain> {
        let chain = self.chain.as_ref()?;
        (chain.attests_dmarc_pass && chain.result.outcome == outcome).then_some(&chain.forwarder)
    }
}

async fn signatures(
    dns: &dyn Dns,
    forwarders: &[Domain],
    author: &Author,
    header: &[Field<'_>],
    content: &Content,
) -> (Vec<SignatureResult>, Option<Chain>) {
    if content.is_header_truncated() {
        return (Vec::new(), None);
    }
    let (lookups, now_s) = (Lookups::new(dns, RECORD_LOOKUP_TIMEOUT), now_ms() / 1_000);
    let chain = arc::begin(lookups, header, forwarders, author.domain(), now_s);
    let (pending, chain) = join(dkim::begin(lookups, header, now_s), chain).await;
    let is_needed = |form: &Form| {
        pending.iter().any(|check| check.form() == Some(*form)) || chain.iter().any(|check| check.form() == Some(*form))
    };
    let forms = Vec::from_iter([Form::Simple, Form::Relaxed].into_iter().filter(is_needed));
    let hashes = body_hashes(content, forms).await.unwrap_or_else(|error| {
        tracing::warn!(%error, "failed to reread a message to verify its signatures");
        BodyHashes::new()
    });
    let mut signatures = Vec::from_iter(pending.into_iter().map(|pending| pending.finish(&hashes)));
    signatures.sort_by_cached_key(|signature| (signature.result.outcome != Outcome::Pass, signature.signer.clone()));
    (signatures, chain.map(|chain| chain.finish(&hashes)))
}

/// Computes the body hashes. Reads the body once, however many signatures there are, and not at all if there is no signature.
async fn body_hashes(content: &Content, forms: Vec<Form>) -> std::io::Result<BodyHashes> {
    if forms.is_empty() {
        return Ok(BodyHashes::new());
    }
    let mut bodies = Vec::from_iter(forms.into_iter().map(|form| (form, Body::new(form))));
    let mut chunks = content.chunks(content.header().len());
    while let Some(chunk) = chunks.try_next().await? {
        bodies.iter_mut().for_each(|(_, body)| body.push(&chunk));
    }
    Ok(bodies.into_iter().map(|(form, body)| (form, body.finish())).collect())
}

async fn dmarc(
    dns: &dyn Dns,
    author: &Author,
    client: Option<&ClientChecks>,
    signatures: &[SignatureResult],
    is_reported: bool,
) -> Dmarc {
    let author = match author {
        Author::Address(address) => address.domain(),
        Author::Nobody => return Dmarc::without_policy(Outcome::None.with_reason("From has no domain")),
        Author::Unclear(reason) => return Dmarc::without_policy(Outcome::PermError.with_reason(reason)),
    };
    let spf = client.and_then(|client| Some((client.spf_identity.domain()?, Method::Spf, client.spf.outcome, true)));
    let dkim = signatures.iter().filter_map(|signature| {
        let (domain, _) = signature.signer.as_ref()?;
        Some((
            domain,
            Method::Dkim,
            signature.result.outcome,
            signature.covers_addressees,
        ))
    });
    let identifiers = Vec::from_iter(
        dkim.chain(spf)
            .filter_map(|(domain, method, outcome, covers_addressees)| {
                matches!(outcome, Outcome::Pass | Outcome::TempError).then_some(Identifier {
                    domain,
                    method,
                    is_confirmed: outcome == Outcome::Pass,
                    covers_addressees,
                })
            }),
    );
    let dmarc = dmarc::check(
        Lookups::new(dns, RECORD_LOOKUP_TIMEOUT),
        author,
        &identifiers,
        is_reported,
    )
    .await;
    // Behind a relay no policy applies, because SPF might have passed for the original client.
    match (client, dmarc.result.outcome) {
        (None, Outcome::Fail) => Dmarc {
            result: Outcome::None.with_reason("SPF cannot be checked behind a relay"),
            policy: Policy::None,
            ..dmarc
        },
        (None, Outcome::TempError) => Dmarc {
            policy: Policy::None,
            ..dmarc
        },
        _ => dmarc,
    }
}
