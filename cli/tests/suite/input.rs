//! Files and values as people save and type them: the tool gives the same result, or names the cause.

use std::fs;

use cluster_config::tls::CertificateFiles;

use super::site::Site;

/// What the tool shows when it succeeds.
#[track_caller]
fn shown(site: &Site, arguments: &[&str]) -> String {
    let output = site.output(arguments);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// A text that was copied with its fence, and saved by PowerShell.
fn pasted(text: &str) -> Vec<u8> {
    let text = format!("\u{feff}```\n{text}```\n").replace('\n', "\r\n");
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn a_node_is_reached_with_files_that_were_pasted_on_windows() {
    let mut site = Site::new();
    site.node(0, Some((200, "{}")));
    for name in ["cluster.toml", "admin/ca.pem", "admin/admin.pem", "admin/admin.key"] {
        let file = site.path(name);
        fs::write(&file, pasted(&fs::read_to_string(&file).unwrap())).unwrap();
    }
    shown(&site, &["domain", "add", "a.b"]);
}

#[test]
fn a_chain_is_read_whole_in_every_form_and_other_files_are_named() {
    let site = Site::new();
    let [leaf, ca, key] =
        ["admin/admin.pem", "admin/ca.pem", "admin/admin.key"].map(|name| fs::read_to_string(site.path(name)).unwrap());
    let files = CertificateFiles::named(&site.path(""), "tried");
    let read = |chain: &[u8], key: &[u8]| {
        fs::write(&files.chain, chain).unwrap();
        fs::write(&files.key, key).unwrap();
        files.read()
    };
    let right = read(format!("{leaf}{ca}").as_bytes(), key.as_bytes()).unwrap();
    for chain in [
        format!("{leaf}\u{feff}{ca}").into_bytes(),
        format!("{}{ca}", leaf.trim_end()).into_bytes(),
        format!("{leaf}{ca}").replace('\n', " \n\u{a0} ").into_bytes(),
        [b"friendlyName: J\xfcrgen\n", leaf.as_bytes(), ca.as_bytes()].concat(),
        [&*right.0[0], &*right.0[1]].concat(),
    ] {
        assert_eq!(read(&chain, right.1.secret_der()).unwrap(), right);
    }
    for (chain, key, cause) in [
        (&*key, &*leaf, "swapped"),
        (&leaf, &key.replace("PRIVATE", "ENCRYPTED PRIVATE"), "passphrase"),
        (&leaf.replace("CERTIFICATE", "CERTIFICATE REQUEST"), &key, "a request"),
        (&leaf.replace("--", "\u{2014}"), &key, "a typographic dash"),
        (&leaf[..100], &key, "cut off"),
    ] {
        let error = read(chain.as_bytes(), key.as_bytes()).unwrap_err().to_string();
        assert!(error.contains(cause), "{cause}: {error}");
    }
    let export = "pkcs12 -export -in admin.pem -inkey admin.key -passout pass:x".split(' ');
    let mut openssl = std::process::Command::new("openssl");
    let bundle = openssl
        .current_dir(site.path("admin"))
        .args(export)
        .output()
        .unwrap()
        .stdout;
    for chain in [leaf.as_bytes(), &bundle] {
        let error = read(chain, &bundle).unwrap_err().to_string();
        assert!(error.contains("PKCS #12"), "{error}");
    }
}

#[test]
fn a_node_that_was_added_to_the_file_is_not_called_right_and_not_restored() {
    let site = Site::new();
    let more = "[[node]]\nname = 'n3'\nhost = '127.0.0.3'\nstate_dir = 'n3'\nshelf = [{ name = 'a', path = 'a ' }]\n";
    let file = site.path("cluster.toml");
    fs::write(&file, fs::read_to_string(&file).unwrap() + more).unwrap();
    let checked = shown(&site, &["config", "check"]);
    for words in ["differs from the cluster", "cannot be added", "/a \" has a blank"] {
        assert!(checked.contains(words), "{checked}");
    }
    let restored = site.run(&["node", "restore", "n3", "--from", site.path("n1").to_str().unwrap()]);
    restored.is(1, &["founded without node n3", "take it out of the cluster file"]);
}
