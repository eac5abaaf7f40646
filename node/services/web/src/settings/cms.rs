//! Signs a document with a TLS key, as CMS SignedData with the document embedded (RFC 5652).
//!
//! Invariant: the key signs only two attributes, which contain the document only as a hash. A visitor cannot pass such a
//! signature off as part of a TLS handshake.

use aws_lc_rs::digest::{self, digest};
use rustls::SignatureScheme;
use rustls::sign::CertifiedKey;
use x509_parser::parse_x509_certificate;
use yasna::models::ObjectIdentifier;
use yasna::{DERWriter, Tag, construct_der};

type Oid = &'static [u64];

const DATA: Oid = &[1, 2, 840, 113_549, 1, 7, 1];
const SIGNED_DATA: Oid = &[1, 2, 840, 113_549, 1, 7, 2];
const CONTENT_TYPE: Oid = &[1, 2, 840, 113_549, 1, 9, 3];
const MESSAGE_DIGEST: Oid = &[1, 2, 840, 113_549, 1, 9, 4];
const SHA_256: Oid = &[2, 16, 840, 1, 101, 3, 4, 2, 1];
const SHA_384: Oid = &[2, 16, 840, 1, 101, 3, 4, 2, 2];
const RSA: Oid = &[1, 2, 840, 113_549, 1, 1, 1];
const ECDSA_SHA_256: Oid = &[1, 2, 840, 10_045, 4, 3, 2];
const ECDSA_SHA_384: Oid = &[1, 2, 840, 10_045, 4, 3, 3];

/// The signature schemes for the key types that public CAs sign, each with its hash algorithm, the OID of that hash, and the OID
/// of the signature.
const SCHEMES: [(SignatureScheme, &digest::Algorithm, Oid, Oid); 3] = [
    (
        SignatureScheme::ECDSA_NISTP256_SHA256,
        &digest::SHA256,
        SHA_256,
        ECDSA_SHA_256,
    ),
    (
        SignatureScheme::ECDSA_NISTP384_SHA384,
        &digest::SHA384,
        SHA_384,
        ECDSA_SHA_384,
    ),
    (SignatureScheme::RSA_PKCS1_SHA256, &digest::SHA256, SHA_256, RSA),
];

/// Returns the document with its signature and the chain, in DER, or `None` for an unsupported key type.
pub fn sign(document: &[u8], key: &CertifiedKey) -> Option<Vec<u8>> {
    let try_scheme = |scheme: &'static (SignatureScheme, _, _, _)| Some((key.key.choose_scheme(&[scheme.0])?, *scheme));
    let (signer, (_, hash, hash_oid, signature_oid)) = SCHEMES.iter().find_map(try_scheme)?;
    let (_, certificate) = parse_x509_certificate(key.cert.first()?).ok()?;
    let attributes = [
        attribute(CONTENT_TYPE, |value| value.write_oid(&oid(DATA))),
        attribute(MESSAGE_DIGEST, |value| {
            value.write_bytes(digest(hash, document).as_ref())
        }),
    ];
    let signature = signer.sign(&construct_der(|out| write_set(out, &attributes))).ok()?;
    let signer_info = construct_der(|out| {
        out.write_sequence(|info| {
            info.next().write_u8(1);
            info.next().write_sequence(|id| {
                id.next().write_der(certificate.issuer().as_raw());
                id.next().write_bigint_bytes(certificate.raw_serial(), true);
            });
            info.next().write_der(&algorithm(hash_oid));
            info.next()
                .write_tagged_implicit(Tag::context(0), |out| write_set(out, &attributes));
            info.next().write_der(&algorithm(signature_oid));
            info.next().write_bytes(&signature);
        });
    });
    Some(content(SIGNED_DATA, |out| {
        out.write_sequence(|data| {
            data.next().write_u8(1);
            write_set(data.next(), &[algorithm(hash_oid)]);
            data.next().write_der(&content(DATA, |out| out.write_bytes(document)));
            data.next()
                .write_tagged_implicit(Tag::context(0), |out| write_set(out, &key.cert));
            write_set(data.next(), &[signer_info]);
        });
    }))
}

fn oid(numbers: Oid) -> ObjectIdentifier {
    ObjectIdentifier::from_slice(numbers)
}

/// Encodes a sequence that begins with an object identifier.
fn oid_sequence(name: Oid, write_rest: impl FnOnce(&mut yasna::DERWriterSeq<'_>)) -> Vec<u8> {
    construct_der(|out| {
        out.write_sequence(|parts| {
            parts.next().write_oid(&oid(name));
            write_rest(parts);
        });
    })
}

/// Encodes an algorithm identifier. Only RSA has a parameter, which is null (RFC 5754).
fn algorithm(name: Oid) -> Vec<u8> {
    oid_sequence(name, |parts| {
        if name == RSA {
            parts.next().write_null();
        }
    })
}

fn attribute(name: Oid, value: impl FnOnce(DERWriter<'_>)) -> Vec<u8> {
    oid_sequence(name, |parts| write_set(parts.next(), &[construct_der(value)]))
}

fn content(kind: Oid, value: impl FnOnce(DERWriter<'_>)) -> Vec<u8> {
    oid_sequence(kind, |parts| parts.next().write_tagged(Tag::context(0), value))
}

fn write_set(out: DERWriter<'_>, members: &[impl AsRef<[u8]>]) {
    out.write_set_of(|set| members.iter().for_each(|member| set.next().write_der(member.as_ref())));
}
