//! A signature in a header field, and its key: the parts that DKIM (RFC 6376, 8301, 8463) and ARC (RFC 8617) have in common.
//!
//! Invariant: a signature passes only if it covers From and the whole body. `l=` is ignored, since anybody could append to a body
//! whose end is not signed. A signature does not pass if a second Subject, To or similar field was added above the signed one.

use std::collections::{BTreeMap, HashMap};

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::signature::{ED25519, RSA_PKCS1_1024_8192_SHA256_FOR_LEGACY_USE_ONLY, UnparsedPublicKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use cluster_config::sending::{Algorithm, dkim_name, tag};
use dkim::canonical::{CRLF, Field, Form};
use mail_model::Domain;

use super::lookups::Lookups;
use super::outcome::{CheckResult, Outcome};

/// The SHA-256 hash of the body in each canonicalization that some signature needs.
pub(super) type BodyHashes = BTreeMap<Form, Vec<u8>>;

/// A field with the tags `a=`, `b=`, `d=` and `s=`.
pub(super) struct Signature<'a> {
    pub(super) field: Field<'a>,
    tags: &'a str,
    pub(super) domain: Domain,
    pub(super) selector: Domain,
}

/// The body hash that a signature claims. The claim is meaningful only after the header signature is verified.
pub(super) struct BodyClaim {
    pub(super) form: Form,
    hash: Vec<u8>,
}

impl<'a> Signature<'a> {
    /// Returns `None` if the field lacks a valid domain or selector.
    pub(super) fn parse(field: Field<'a>) -> Option<Self> {
        let tags = str::from_utf8(field.value).ok()?;
        let name = |of| Domain::new(&tag(tags, of)?).ok();
        Some(Self {
            field,
            tags,
            domain: name("d")?,
            selector: name("s")?,
        })
    }

    pub(super) fn tag(&self, name: &str) -> Option<String> {
        tag(self.tags, name)
    }

    /// Verifies the signature over the fields that its `h=` tag names. `has_subdomain_identity` is true if the signature claims
    /// to sign for a subdomain.
    pub(super) async fn verify_header(
        &self,
        lookups: Lookups<'_>,
        header: &[Field<'_>],
        is_of_subdomain: bool,
        now_s: u64,
    ) -> Result<BodyClaim, CheckResult> {
        let names = self.tag("h").ok_or(MALFORMED)?.to_ascii_lowercase();
        if !names.split(':').any(|name| name == "from") {
            return Err(Outcome::PermError.because("From is not signed"));
        }
        let expires_s = self.tag("x").and_then(|time| time.parse::<u64>().ok());
        if expires_s.is_some_and(|expires_s| expires_s < now_s) {
            return Err(Outcome::PermError.because("the signature has expired"));
        }
        let (header_form, form) = forms(self.tag("c").as_deref()).ok_or(MALFORMED)?;
        let hash = base64_of(self.tag("bh")).ok_or(MALFORMED)?;
        let key = self.key(lookups, is_of_subdomain).await?;
        let others = header
            .iter()
            .filter(|field| !std::ptr::eq(field.value, self.field.value));
        self.verify(&key, &named(others, &names), header_form)?;
        check_repeated_fields(header, &names)?;
        Ok(BodyClaim { form, hash })
    }

    /// Verifies the signature over `fields`, followed by the signature's own field.
    pub(super) fn verify(&self, key: &Key, fields: &[Field<'_>], form: Form) -> Result<(), CheckResult> {
        let signature = base64_of(self.tag("b")).ok_or(MALFORMED)?;
        let value = self.without_signature();
        let own = Field {
            value: value.as_bytes(),
            ..self.field
        };
        let signed = Vec::from_iter(fields.iter().chain([&own]).map(|field| field.canonical(form))).concat();
        let signed = signed.strip_suffix(CRLF).unwrap_or(&signed);
        let verified = match key.algorithm {
            Algorithm::Rsa => UnparsedPublicKey::new(&RSA_PKCS1_1024_8192_SHA256_FOR_LEGACY_USE_ONLY, &key.public)
                .verify(signed, &signature),
            Algorithm::Ed25519 => {
                UnparsedPublicKey::new(&ED25519, &key.public).verify(digest(&SHA256, signed).as_ref(), &signature)
            }
        };
        verified.map_err(|_| Outcome::Fail.because("the signature does not match the header"))
    }

    /// Returns the field's value with an empty `b=` tag.
    fn without_signature(&self) -> String {
        let emptied = |tag: &'a str| match tag.split_once('=') {
            Some((name, _)) if name.trim() == "b" => &tag[..=name.len()],
            _ => tag,
        };
        Vec::from_iter(self.tags.split(';').map(emptied)).join(";")
    }

    /// Looks up the signature's public key (RFC 6376 section 6.1.2).
    pub(super) async fn key(&self, lookups: Lookups<'_>, is_of_subdomain: bool) -> Result<Key, CheckResult> {
        let flaw = |reason| Outcome::PermError.because(reason);
        let algorithm = match self.tag("a").ok_or(MALFORMED)?.to_ascii_lowercase().as_str() {
            "rsa-sha256" => Algorithm::Rsa,
            "ed25519-sha256" => Algorithm::Ed25519,
            _ => return Err(flaw("the algorithm is weak or unknown")),
        };
        let records = lookups.texts(&dkim_name(self.selector.as_str(), &self.domain)).await?;
        let is_key = |record: &&String| tag(record, "p").is_some() && tag(record, "v").is_none_or(|v| v == "DKIM1");
        let record = records.iter().find(is_key).ok_or(flaw("there is no key"))?;
        let lists = |name, wanted: &[&str]| {
            let list = tag(record, name)?.to_ascii_lowercase();
            Some(list.split(':').any(|item| wanted.contains(&item)))
        };
        let is_fit = lists("k", &[algorithm.name()]).unwrap_or(algorithm == Algorithm::Rsa)
            && lists("h", &["sha256"]).unwrap_or(true)
            && lists("s", &["*", "email"]).unwrap_or(true)
            && !(is_of_subdomain && lists("t", &["s"]).unwrap_or(false));
        match base64_of(tag(record, "p")) {
            None => Err(flaw("the key is malformed")),
            Some(public) if public.is_empty() => Err(flaw("the key is revoked")),
            Some(_) if !is_fit => Err(flaw("the key is not for such a signature")),
            // RFC 6376 section 3.6.1: a message signed with a testing key counts as unsigned. This is not applied to ARC, where
            // it would break the chain.
            Some(_) if self.field.is("DKIM-Signature") && lists("t", &["y"]).unwrap_or(false) => {
                Err(Outcome::Neutral.because("the key is for testing"))
            }
            Some(public) => Ok(Key { algorithm, public }),
        }
    }
}

/// A public key from the DNS.
pub(super) struct Key {
    algorithm: Algorithm,
    public: Vec<u8>,
}

impl BodyClaim {
    pub(super) fn check(&self, hashes: &BodyHashes) -> CheckResult {
        match hashes.get(&self.form) {
            Some(hash) if *hash == self.hash => Outcome::Pass.into(),
            Some(_) => Outcome::Fail.because("the signature does not match the body"),
            None => Outcome::TempError.because("the body could not be read"),
        }
    }
}

pub(super) const MALFORMED: CheckResult = CheckResult {
    outcome: Outcome::PermError,
    reason: "the signature is malformed",
};

/// The result if an unsigned second Subject appears above the signed Subject.
pub(super) const SECOND_SUBJECT: CheckResult = CheckResult {
    outcome: Outcome::PermError,
    reason: "a second Subject is not signed",
};

/// Header fields that may appear only once, and that determine what a reader sees.
const DISPLAYED: [&str; 7] = ["subject", "from", "to", "cc", "reply-to", "date", "content-type"];

/// Fails if a displayed field appears more often than it is signed. A signature covers the bottommost fields of a name, whereas
/// mail clients show the topmost (RFC 6376 section 8.15).
fn check_repeated_fields(header: &[Field<'_>], names: &str) -> Result<(), CheckResult> {
    let is_repeated = |name: &&str| {
        let signed = names.split(':').filter(|signed| signed == name).count();
        signed > 0 && header.iter().filter(|field| field.is(name)).count() > signed
    };
    match DISPLAYED.into_iter().find(is_repeated) {
        None => Ok(()),
        Some("subject") => Err(SECOND_SUBJECT),
        Some(_) => Err(Outcome::PermError.because("a repeated field is not signed")),
    }
}

/// Selects the fields for the lower-case names of `h=`. Of several fields with the same name, the bottommost is selected first
/// (RFC 6376 section 5.4.2).
fn named<'a>(header: impl Iterator<Item = &'a Field<'a>>, names: &str) -> Vec<Field<'a>> {
    let mut left: HashMap<_, Vec<_>> = HashMap::new();
    for field in header {
        let name = field.name.trim_ascii_end().to_ascii_lowercase();
        left.entry(name).or_default().push(*field);
    }
    let take = |name: &str| left.get_mut(name.as_bytes())?.pop();
    names.split(':').filter_map(take).collect()
}

/// Parses the header and body canonicalization from the tag `c=`.
fn forms(tag: Option<&str>) -> Option<(Form, Form)> {
    let tag = tag.unwrap_or("simple").to_ascii_lowercase();
    let (header, body) = tag.split_once('/').unwrap_or((&tag, "simple"));
    let form = |name| match name {
        "simple" => Some(Form::Simple),
        "relaxed" => Some(Form::Relaxed),
        _ => None,
    };
    form(header).zip(form(body))
}

fn base64_of(tag: Option<String>) -> Option<Vec<u8>> {
    STANDARD_NO_PAD.decode(tag?.trim_end_matches('=')).ok()
}
