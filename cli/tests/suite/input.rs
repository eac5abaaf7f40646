//! Tests of input as people really save and type it. The tool must give the same result as for clean input, or name the cause of
//! the failure.

use std::fs;
use std::process::Command;

use admin_api::{AddShelf, Call};
use cluster_config::tls::CertificateFiles;
use cluster_config::{BootstrapPlan, INVENTORY_FILE, Inventory, RemovedNodeEntry};

use super::site::{Site, tool};

/// Runs the tool, which must succeed, and returns its output.
#[track_caller]
fn run_ok(site: &Site, arguments: &[&str]) -> String {
    let output = site.output(arguments);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Returns `text` as if it had been copied together with its Markdown code fence, and saved by PowerShell.
fn as_pasted_on_windows(text: &str) -> Vec<u8> {
    let text = format!("\u{feff}```\n{text}```\n").replace('\n', "\r\n");
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

#[test]
fn files_pasted_on_windows_are_accepted() {
    let mut site = Site::new();
    site.node(0, Some((200, "{}")));
    for name in ["cluster.toml", "admin/ca.pem", "admin/admin.pem", "admin/admin.key"] {
        let file = site.path(name);
        fs::write(&file, as_pasted_on_windows(&fs::read_to_string(&file).unwrap())).unwrap();
    }
    run_ok(&site, &["domain", "add", "a.b"]);
}

#[test]
fn certificate_chain_parses_in_every_form_and_other_files_fail() {
    let site = Site::new();
    let [leaf, ca, key] =
        ["admin/admin.pem", "admin/ca.pem", "admin/admin.key"].map(|name| fs::read_to_string(site.path(name)).unwrap());
    let files = CertificateFiles::named(&site.path(""), "tried");
    let read = |chain: &[u8], key: &[u8]| {
        fs::write(&files.chain, chain).unwrap();
        fs::write(&files.key, key).unwrap();
        files.read()
    };
    let expected_chain = read(format!("{leaf}{ca}").as_bytes(), key.as_bytes()).unwrap();
    for chain in [
        format!("{leaf}\u{feff}{ca}").into_bytes(),
        format!("{}{ca}", leaf.trim_end()).into_bytes(),
        format!("{leaf}{ca}").replace('\n', " \n\u{a0} ").into_bytes(),
        [b"friendlyName: J\xfcrgen\n", leaf.as_bytes(), ca.as_bytes()].concat(),
        [&*expected_chain.0[0], &*expected_chain.0[1]].concat(),
    ] {
        assert_eq!(read(&chain, expected_chain.1.secret_der()).unwrap(), expected_chain);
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
}

#[test]
fn node_only_in_the_cluster_file_is_flagged_and_not_restored() {
    let site = Site::new();
    let extra_node =
        "[[node]]\nname = 'n3'\nhost = '127.0.0.3'\nstate_dir = 'n3'\nshelf = [{ name = 'a', path = 'a ' }]\n";
    let file = site.path("cluster.toml");
    fs::write(&file, fs::read_to_string(&file).unwrap() + extra_node).unwrap();
    let check_output = run_ok(&site, &["config", "check"]);
    for expected_text in ["differs from the cluster", "holdfast node add n3", "/a \" has a blank"] {
        assert!(check_output.contains(expected_text), "{check_output}");
    }
    let restored = site.run(&["node", "restore", "n3", "--from", site.path("n1").to_str().unwrap()]);
    restored.assert_result(1, &["has no node n3", "holdfast node add n3"]);
}

/// A cluster in which the removal of n2 is recorded only in the administrator's inventory.
fn without_n2() -> Site {
    let site = Site::new();
    let mut inventory = Inventory::from_plan(&BootstrapPlan::load(&site.path("n1")).unwrap());
    let removed_node = inventory.nodes.remove(1);
    inventory.removed.push(RemovedNodeEntry {
        id: removed_node.id,
        name: removed_node.name,
        is_refused: false,
    });
    (inventory.is_as_founded, inventory.revision) = (false, (0, 1));
    fs::write(site.path("admin").join(INVENTORY_FILE), inventory.to_toml().unwrap()).unwrap();
    site
}

#[test]
fn a_node_that_was_removed_is_neither_restored_nor_restarted() {
    let site = without_n2();
    let restored = site.run(&["node", "restore", "n2", "--from", site.path("n2").to_str().unwrap()]);
    restored.assert_result(1, &["was removed or replaced"]);
    for line in [["node", "restart", "n2"], ["shelf", "add", "n2/b"]] {
        site.run(&line)
            .assert_result(1, &["node n2 was removed from the cluster"]);
    }
}

#[test]
fn config_check_omits_replica_counts_once_the_cluster_changed() {
    let site = without_n2();
    let node_output = run_ok(&site, &["config", "check"]);
    for node in ["n1", "n2"] {
        fs::remove_dir_all(site.path(node)).unwrap();
    }
    for check_output in [node_output, run_ok(&site, &["config", "check"])] {
        assert!(check_output.contains("node n2 was removed"), "{check_output}");
        assert!(
            !check_output.contains(" each") && !check_output.contains("survive"),
            "{check_output}"
        );
    }
}

#[test]
fn a_shelf_that_is_added_again_while_it_is_down_gets_a_warning() {
    let mut site = Site::new();
    let inventory = Inventory::from_plan(&BootstrapPlan::load(&site.path("n1")).unwrap());
    let name = &inventory.nodes[0].shelves[0].name;
    let report = serde_json::json!({
        "node": "n1", "name": name, "state": "link-down", "since_ms": 1,
        "means": "", "next": "", "advice": "", "evidence": [], "replicas": []
    });
    let (shelf, added) = (format!("n1/{name}"), serde_json::to_string(&inventory).unwrap());
    site.mock_node(0, move |path| {
        Some((
            200,
            if path == AddShelf::PATH {
                added.clone()
            } else {
                report.to_string()
            },
        ))
    });
    let output = site.output(&["shelf", "add", &shelf]);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && stderr.contains("is not healthy"), "{stderr}");
}

/// A cluster whose first node has two accounts, a removed account and an alias, and accepts every change.
fn site_with_accounts() -> Site {
    let mut site = Site::new();
    site.close(1);
    site.mock_node(0, |path| {
        let removed = r#"{"account":3,"addresses":["eve@a.b"],"removed_ms":1,"kept_until_ms":2}"#;
        let alias = r#"{"address":"all@a.b","targets":["ann@a.b","cy@a.b"]}"#;
        let rows = match path {
            "/v1/account/list" => {
                r#"{"account":1,"group":1,"state":"active","addresses":["ann@a.b"],"created_ms":1},
                {"account":2,"group":1,"state":"active","addresses":["\ufeffbob@a.b"],"created_ms":1}"#
            }
            "/v1/account/removed" => removed,
            "/v1/alias/list" => alias,
            "/v1/domain/list" | "/v1/events" => "",
            "/v1/account/removed/find" => return Some((200, removed.to_owned())),
            "/v1/alias/find" => return Some((200, alias.to_owned())),
            _ => return Some((200, "{}".to_owned())),
        };
        Some((200, format!(r#"{{"rows":[{rows}],"more":false}}"#)))
    });
    site
}

/// Runs bash in the directory of the cluster file, with the tool in its `PATH`. Returns the script's output.
fn bash(site: &Site, script: &str) -> String {
    let script = format!("PATH=$PWD:${{0%/*}}:$PATH\nexec 2>&1\n{script}");
    let mut bash = Command::new("bash");
    bash.current_dir(site.path("")).args(["-c", &script, tool()]);
    String::from_utf8(bash.output().unwrap().stdout).unwrap()
}

#[test]
fn undeliverable_address_cannot_be_added_but_can_be_removed() {
    let site = site_with_accounts();
    site.run(&["account", "add", "Jürgen@a.b"])
        .assert_result(1, &["SMTPUTF8"]);
    let shell_address = r"$'\xef\xbb\xbfbob@a.b'";
    site.run(&["account", "list"]).assert_result(0, &[shell_address]);
    let removed = bash(&site, &format!("holdfast account remove {shell_address}"));
    assert!(removed.starts_with("\u{feff}bob@a.b is removed"), "{removed}");
}

#[test]
fn tool_reports_how_a_value_was_interpreted() {
    let site = site_with_accounts();
    site.run(&["account", "quota", "ann@a.b", "500"])
        .assert_result(0, &["means 500 bytes"]);
    assert_eq!(
        bash(&site, "holdfast account quota ann@a.b 5368709120"),
        "ann@a.b has quota 5.0 GiB\n"
    );
    assert_eq!(
        run_ok(&site, &["alias", "add", "All@a.b", "cy@a.b"]),
        "All@a.b stands for ann@a.b cy@a.b\n"
    );
    assert_eq!(run_ok(&site, &["events", "--shelf", "shelf2"]), "");
    site.run(&["events", "--shelf", "n3/shelf2"])
        .assert_result(1, &["there is no shelf n3/shelf2"]);
}

#[test]
fn erase_asks_for_confirmation_only_on_a_terminal() {
    let site = site_with_accounts();
    assert!(run_ok(&site, &["account", "erase", "eve@a.b"]).contains("is being erased"));
    for (answer, option, expects_prompt, expects_erasure) in
        [("", "", true, false), ("y", "", true, true), ("", "--yes", false, true)]
    {
        let erase = format!("echo {answer} | script -qc 'holdfast account erase eve@a.b {option}' /dev/null");
        let output = bash(&site, &erase);
        assert_eq!(
            (output.contains("[y/N]"), output.contains("is being erased")),
            (expects_prompt, expects_erasure),
            "{output}"
        );
    }
}

#[test]
fn closing_a_case_asks_for_confirmation_only_on_a_terminal() {
    let site = site_with_accounts();
    assert!(run_ok(&site, &["case", "close", "tender"]).contains("is closed"));
    for (answer, option, expects_prompt, expects_closing) in
        [("", "", true, false), ("y", "", true, true), ("", "--yes", false, true)]
    {
        let close = format!("echo {answer} | script -qc 'holdfast case close tender {option}' /dev/null");
        let output = bash(&site, &close);
        assert_eq!(
            (output.contains("[y/N]"), output.contains("is closed")),
            (expects_prompt, expects_closing),
            "{output}"
        );
    }
}

#[test]
fn import_mail_gives_mbsync_the_passwords_of_a_pasted_list() {
    let site = Site::new();
    fs::write(site.path("logins"), as_pasted_on_windows("ann@a.b o\"l\\d new one\n\n")).unwrap();
    fs::write(site.path("mbsync"), "#!/bin/sh\ngrep -E '^(User|Pass)' \"$2\"\n").unwrap();
    let import = concat!(env!("CARGO_MANIFEST_DIR"), "/../node/packaging/import-mail");
    let mbsync_input = bash(
        &site,
        &format!("chmod +x mbsync && HOME=$PWD/n1 '{import}' localhost localhost <logins"),
    );
    let (warning, logins) = mbsync_input.split_once('\n').unwrap();
    assert!(warning.contains("password contains blanks: 1"), "{warning}");
    assert_eq!(
        logins,
        "User ann@a.b\nPass \"o\\\"l\\\\d\"\nUser ann@a.b\nPass \"new one\"\n"
    );
}

#[test]
fn import_mail_copies_only_the_folders_of_the_old_server_under_their_own_names() {
    let site = Site::new();
    fs::write(site.path("logins"), "ann@a.b old new\n").unwrap();
    let mbsync = r#"#!/bin/sh
        [ "$3" = --list ] && exec printf '%s\n' INBOX 'a*/"100%"'
        sed -n '/^Channel folder1/,$p' "$2" | grep -E '^(Far|Near|Group|Channel)'"#;
    fs::write(site.path("mbsync"), mbsync).unwrap();
    let import = concat!(env!("CARGO_MANIFEST_DIR"), "/../node/packaging/import-mail");
    let script = format!("chmod +x mbsync && HOME=$PWD/n1 '{import}' localhost localhost <logins 2>&1");
    let expected = [
        "Channel folder1",
        r#"Far ":old:INBOX""#,
        r#"Near ":new:INBOX""#,
        "Channel folder2",
        r#"Far ":old:a*/\"100%\"""#,
        r#"Near ":new:a*/\"100%\"""#,
        "Group mail",
        "Channel folder1",
        "Channel folder2",
    ];
    assert_eq!(Vec::from_iter(bash(&site, &script).lines()), expected);
}

#[test]
fn import_mail_gives_each_folder_state_files_of_its_own() {
    let site = Site::new();
    fs::write(site.path("logins"), "ann@a.b old new\n").unwrap();
    let mbsync = r#"#!/bin/sh
        [ "$3" = --list ] && exec printf '%s\n' 'Q1 5%' 'Q1 5_' a/b 'a!b' Work Work.new
        sed -n 's,^SyncState .*/,prefix ,p' "$2""#;
    fs::write(site.path("mbsync"), mbsync).unwrap();
    let import = concat!(env!("CARGO_MANIFEST_DIR"), "/../node/packaging/import-mail");
    let script = format!("chmod +x mbsync && HOME=$PWD/n1 '{import}' localhost localhost <logins 2>&1");
    let output = bash(&site, &script);
    let prefixes = Vec::from_iter(output.lines().map(|line| line.strip_prefix("prefix ").unwrap()));
    // Folders without a prefix keep using the state files of earlier runs.
    let has_prefix = Vec::from_iter(prefixes.iter().map(|prefix| !prefix.is_empty()));
    assert_eq!(has_prefix, [false, false, true, true, false, true]);
    assert_ne!(prefixes[2], prefixes[3]);
}

#[test]
fn bash_completes_the_names_of_the_cluster() {
    let site = site_with_accounts();
    // Each case has the command line up to the word being completed, that partial word, and the expected completions.
    for (line_start, word, completions) in [
        ("shelf explain ", "n2", "n2/shelf1 n2/shelf2"),
        ("events --shelf=", "n1", "n1/shelf1 n1/shelf2"),
        ("node restart n1 ", "", "n1 n2"),
        ("account quota ", "a", "ann@a.b"),
        ("account passwd ann", "@a", "@a.b"),
        ("account erase ", "", "eve@a.b"),
        ("alias remove ", "", "all@a.b"),
        ("trace ", "a", "ann@a.b all@a.b"),
        ("account add ", "a", ""),
        ("account ", "qu", "quota"),
    ] {
        let script = format!(
            "cd admin; . <(holdfast completion bash)
            COMP_LINE='holdfast --dir .. {line_start}{word}'; COMP_POINT=${{#COMP_LINE}}
            COMP_WORDS=(holdfast --dir .. {line_start} '{word}'); COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1))
            _holdfast holdfast '{word}'; echo -n ${{COMPREPLY[@]}}"
        );
        assert_eq!(bash(&site, &script), completions, "{line_start}{word}");
    }
}
