//! A PKCS #12 bundle in the place of a certificate or a key is refused, and the error names the format.

use std::fs;
use std::process::Command;

use cluster_config::tls::CertificateFiles;

#[test]
fn bundle_of_openssl_is_recognized() {
    let dir = tempfile::tempdir().unwrap();
    let files = CertificateFiles::named(dir.path(), "tried");
    let generated = rcgen::generate_simple_self_signed(["mail.demo.test".to_owned()]).unwrap();
    let leaf = generated.cert.pem();
    fs::write(&files.chain, &leaf).unwrap();
    fs::write(&files.key, generated.signing_key.serialize_pem()).unwrap();
    let mut openssl = Command::new("openssl");
    openssl.args(["pkcs12", "-export", "-passout", "pass:x"]);
    openssl.arg("-in").arg(&files.chain).arg("-inkey").arg(&files.key);
    let bundle = openssl.output().unwrap().stdout;
    fs::write(&files.key, &bundle).unwrap();
    for chain in [leaf.as_bytes(), &bundle] {
        fs::write(&files.chain, chain).unwrap();
        let error = files.read().unwrap_err().to_string();
        assert!(error.contains("PKCS #12"), "{error}");
    }
}
