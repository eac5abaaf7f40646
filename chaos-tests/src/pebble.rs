//! Sets up `pebble`, the test CA of Let's Encrypt. It runs only in the test's private network.

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};
use tempfile::TempDir;

/// The files of one `pebble`.
pub struct Pebble {
    dir: TempDir,
    address: &'static str,
}

impl Pebble {
    /// Configures `pebble` to listen at `address` and to validate challenges on port 80.
    pub fn new(address: &'static str) -> Self {
        let dir = tempfile::tempdir().expect("a directory");
        let pebble = Self { dir, address };
        let certificate = rcgen::generate_simple_self_signed([address.to_owned()]).expect("a certificate");
        let config = json!({ "pebble": {
            "listenAddress": format!("{address}:14000"),
            "managementListenAddress": format!("{address}:15000"),
            "certificate": pebble.root(),
            "privateKey": pebble.file("key.pem"),
            "httpPort": 80,
        }});
        for (path, text) in [
            (pebble.root(), certificate.cert.pem()),
            (pebble.file("key.pem"), certificate.signing_key.serialize_pem()),
            (pebble.file("config.json"), config.to_string()),
        ] {
            fs::write(path, text).expect("it can be written");
        }
        pebble
    }

    /// Makes `pebble` require an external account binding. Returns the lines for `[acme]`.
    pub fn require_account_binding(&self) -> String {
        const KEY: &str = "_3Rlc3Qga2V5IG9mIHRoZSBhY2NvdW50IGJpbmRpbmc";
        let (file, key_file) = (self.file("config.json"), self.file("eab.key"));
        let mut config: Value = serde_json::from_slice(&fs::read(&file).expect("it is there")).expect("JSON");
        config["pebble"]["externalAccountBindingRequired"] = true.into();
        config["pebble"]["externalAccountMACKeys"] = json!({ "site": KEY });
        fs::write(file, config.to_string()).expect("it can be written");
        fs::write(&key_file, KEY).expect("it can be written");
        format!("eab_key_id = 'site'\neab_key_file = {key_file:?}\n")
    }

    /// Returns shell commands that exec `pebble`, without its artificial delays and random rejections of valid requests.
    pub fn run(&self) -> String {
        let [config, log] = ["config.json", "log"].map(|name| self.file(name).display().to_string());
        format!("PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 exec pebble -config '{config}' </dev/null >'{log}' 2>&1")
    }

    /// Returns commands that wait until `pebble` listens, and write its issuing root to [`Self::issuer`].
    pub fn fetch_issuer(&self) -> String {
        let (address, root, issuer) = (self.address, self.root(), self.issuer());
        format!(
            "curl -sSf --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused --cacert '{}' -o '{}' https://{address}:15000/roots/0",
            root.display(),
            issuer.display()
        )
    }

    /// The URL of the ACME directory.
    pub fn directory(&self) -> String {
        format!("https://{}:14000/dir", self.address)
    }

    /// The trust anchor for the ACME directory URL.
    pub fn root(&self) -> PathBuf {
        self.file("root.pem")
    }

    /// The trust anchor for the certificates that `pebble` issues.
    pub fn issuer(&self) -> PathBuf {
        self.file("issuer.pem")
    }

    /// The number of certificates that `pebble` has issued.
    pub fn issued_count(&self) -> usize {
        let log = fs::read_to_string(self.file("log")).expect("it has run");
        log.matches("Issued certificate serial").count()
    }

    fn file(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }
}
