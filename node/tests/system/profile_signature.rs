//! OpenSSL verifies the signature of a configuration profile.

use std::fs;
use std::process::Command;

use cluster_config::tls::CertificateFiles;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::sign::CertifiedKey;
use web::settings::cms::sign;

#[test]
fn openssl_verifies_each_key_type_and_detects_tampering() {
    let dir = tempfile::tempdir().unwrap();
    let openssl = |line: &str| {
        Command::new("openssl")
            .args(line.split(' '))
            .current_dir(&dir)
            .output()
            .unwrap()
    };
    let verified = |signed: &[u8]| {
        fs::write(dir.path().join("signed"), signed).unwrap();
        let output = openssl("cms -verify -inform DER -in signed -CAfile a.pem");
        output.status.success().then_some(output.stdout)
    };
    for kind in ["rsa:2048", "ec -pkeyopt group:P-256", "ec -pkeyopt group:P-384"] {
        openssl(&format!(
            "req -x509 -nodes -subj /CN=a -out a.pem -keyout a.key -newkey {kind}"
        ));
        let (chain, key) = CertificateFiles::named(dir.path(), "a").read().unwrap();
        let key = CertifiedKey::from_der(chain, key, &default_provider()).unwrap();
        let mut signed = sign(b"document", &key).unwrap();
        assert_eq!(verified(&signed).as_deref(), Some(b"document".as_slice()), "{kind}");
        let offset = signed.windows(8).position(|part| part == b"document").unwrap();
        signed[offset] = b'D';
        assert_eq!(verified(&signed), None, "{kind}");
    }
}
