//! Reads certificate and key files: PEM in any encoding that [`text`] supports, or DER.
//!
//! Invariant: the error for a file of another format names that format and the command that converts it.

use std::fs::File;
use std::io;
use std::path::Path;

use rustls::pki_types::pem::{Error, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::text::{self, invalid};
use crate::tls::provider;

/// Markers of PEM sections, each with the message to show if that section is found instead of the wanted one.
const OTHER_SECTIONS: [(&str, &str); 5] = [
    (
        "CERTIFICATE REQUEST-----",
        "it is a request for a certificate; take the file that the CA sent back",
    ),
    (
        "BEGIN PKCS7-----",
        "it is a PKCS #7 bundle; openssl pkcs7 -print_certs -in FILE converts it",
    ),
    ("BEGIN OPENSSH", "it is a key for SSH"),
    (
        "PRIVATE KEY-----",
        "it has a private key only; are certificate and key swapped?",
    ),
    (
        "BEGIN CERTIFICATE-----",
        "it has a certificate only; are certificate and key swapped?",
    ),
];

/// All certificates of a file in their order, at least one.
pub(crate) fn certificates(file: &Path) -> io::Result<Vec<CertificateDer<'static>>> {
    let bytes = text::read_bytes(File::open(file)?)?;
    if let Some(chain) = der_chain(&bytes) {
        return Ok(chain);
    }
    let text = normalize_pem(&bytes)?;
    match CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>() {
        Ok(chain) if chain.is_empty() => Err(explain_pem_error(&text, &Error::NoItemsFound)),
        chain => chain.map_err(|error| explain_pem_error(&text, &error)),
    }
}

/// The first private key of a file.
pub(crate) fn key(file: &Path) -> io::Result<PrivateKeyDer<'static>> {
    let bytes = text::read_bytes(File::open(file)?)?;
    // `try_from` checks only the first bytes, and mistakes PKCS #12 for a key.
    if let Ok(key) = PrivateKeyDer::try_from(bytes.as_slice())
        && provider().key_provider.load_private_key(key.clone_key()).is_ok()
    {
        return Ok(key.clone_key());
    }
    let text = normalize_pem(&bytes)?;
    PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|error| {
        if text.contains("ENCRYPTED") {
            invalid("it has a passphrase; openssl pkey -in FILE writes the key without one")
        } else {
            explain_pem_error(&text, &error)
        }
    })
}

fn der_chain(mut bytes: &[u8]) -> Option<Vec<CertificateDer<'static>>> {
    let mut chain = Vec::new();
    loop {
        let (rest, _) = X509Certificate::from_der(bytes).ok()?;
        chain.push(bytes[..bytes.len() - rest.len()].to_vec().into());
        if rest.trim_ascii().is_empty() {
            return Some(chain);
        }
        bytes = rest;
    }
}

/// Returns the text with each marker at the start of a line. The PEM reader silently skips a section that begins anywhere else.
fn normalize_pem(bytes: &[u8]) -> io::Result<String> {
    let text = match (text::decode(bytes), String::from_utf8_lossy(bytes)) {
        (Ok(text), _) => text,
        // Comments between the sections may be in any encoding.
        (Err(_), lossy) if lossy.contains("-----BEGIN") && !lossy.starts_with('{') => lossy.into_owned(),
        // The tag of an ASN.1 sequence.
        (Err(_), _) if bytes.starts_with(&[0x30]) => {
            return Err(invalid(
                "it is a binary file of another kind; if it is PKCS #12 (.pfx, .p12), openssl pkcs12 -nodes -in FILE \
                 converts it",
            ));
        }
        (Err(error), _) => return Err(error),
    };
    // Concatenated files may have a byte-order mark or a missing line end at the join.
    let text = text
        .replace(text::is_invisible, "")
        .replace("----------BEGIN", "-----\n-----BEGIN");
    let lines = text.lines().map(|line| line.trim().replace('\u{a0}', " ") + "\n");
    Ok(lines.collect())
}

fn explain_pem_error(text: &str, error: &Error) -> io::Error {
    let other_section = OTHER_SECTIONS.iter().find(|(marker, _)| text.contains(marker));
    let mut marker_lines = text
        .lines()
        .filter(|line| line.contains("BEGIN ") || line.contains("END "));
    if let Some(character) = marker_lines.find_map(text::describe_lookalike) {
        return invalid(format!(
            "a BEGIN or END line contains {character}; copy the original file instead of pasting its text"
        ));
    }
    invalid(match error {
        Error::NoItemsFound
            if text
                .lines()
                .any(|line| line.find("-----BEGIN").is_some_and(|at| at > 0)) =>
        {
            "there is text before -----BEGIN on its line; copy the original file instead of pasting its text"
        }
        Error::NoItemsFound => other_section.map_or("there is none in it", |(_, what)| what),
        Error::MissingSectionEnd { .. } => {
            "no line begins with -----END; was it cut off, or has it lost its line ends?"
        }
        _ => "its PEM text is damaged; copy the original file instead of pasting its text",
    })
}
