//! Runs on three machines, exactly as written, every command of `docs/admin/manual-setup.md`, and those commands of
//! `docs/admin/operate.md` that name their host.
//!
//! The machines are namespaces on this host (`crate::machines`), with loop devices for disks. These are the only
//! differences from a real installation:
//! - The steps that the page marks as not in the test are skipped: packages, the compiler, the clock and LUKS.
//! - The CA is `pebble`, on the outside host. The cluster file gets its URL and its root instead of the public CA's URL.
//! - The programs are those that cargo built for the tests: `make tarball` finds them through its variable `BUILT`.
//! - `clients/rspamd.py` stands in for Rspamd, and Unbound resolves no names. `chaos filters` runs the real Rspamd with the
//!   page's settings.
//! - DNS is `/etc/hosts`. `outside` is an external host that no node's firewall knows.
//! - `chaos-tests/machines/bin` has stand-ins for `systemctl`, `journalctl`, `ssh` and `scp`. Its `systemctl` runs the unit's
//!   `ExecStart` with the unit's user, capabilities, limits and writable paths, waits for the ready notification, and restarts it
//!   as `Restart` says. It does not restart a killed node. Its `gzip` does not compress.

use std::path::Path;

use serde_json::Value;

use crate::machines::{Block, MachineSpec, OUTSIDE, World, blocks, should_skip};
use crate::pebble::Pebble;
use crate::process;

/// The machines that the page describes.
const MACHINES: [MachineSpec; 3] = [
    MachineSpec {
        name: "n1",
        address: "192.0.2.11",
        disks: 2,
    },
    MachineSpec {
        name: "n2",
        address: "192.0.2.12",
        disks: 2,
    },
    MachineSpec {
        name: "n3",
        address: "192.0.2.13",
        disks: 2,
    },
];
const ACCOUNT: &str = "ann@example.org";
/// The password and its confirmation, as typed.
const PASSWORD: &str = "all along the watchtower\nall along the watchtower\n";
/// Commands that may be skipped: they need a package server, a time server, the internet or device-mapper.
const SKIPPABLE_COMMANDS: [&str; 7] = ["apt-get", "chronyc", "curl", ".", "git", "cryptsetup", "clevis"];
/// The pages that are run on the machines, in this order.
pub const PAGES: [&str; 3] = [
    "docs/admin/manual-setup.md",
    "docs/admin/operate.md",
    "docs/admin/upgrade.md",
];
/// A clone of the repository, with only the parts that the installation needs.
const CLONE: &str =
    "mkdir holdfast && cd /source && cp -r --parents Makefile node/packaging docs *.md LICENSE ~/holdfast/";
/// Stands in for the filter packages.
const FILTER_STUBS: &str = r#"
printf '%s\n' server: 'chroot: ""' 'pidfile: ""' 'local-zone: "." static' >/etc/unbound/alone.conf
/usr/sbin/unbound -c /etc/unbound/alone.conf </dev/null
setsid -w python3 -B /source/chaos-tests/clients/rspamd.py </dev/null >/dev/null 2>&1
"#;
/// How the page names the public CA.
const PUBLIC_CA: &str = "directory = \"https://acme-v02.api.letsencrypt.org/directory\"";
/// The path on the machines of the trust anchor for the URL of `pebble`.
const PEBBLE_ROOT: &str = "/etc/pebble.pem";
/// Checks that outside hosts can reach only the ports for server-to-server SMTP, submission and IMAP over TLS.
const CHECK_PORTS: &str = r#"
for port in 25 465 993; do
    timeout 60 bash -c "true </dev/tcp/192.0.2.11/$port"
done
for port in 90 91 143; do
    if timeout 2 bash -c "true </dev/tcp/192.0.2.11/$port" 2>/dev/null; then
        echo "port $port is open to the world" >&2
        exit 1
    fi
done
"#;
/// Shows the privileges that the unit leaves the node, and the node's status notifications.
const INSPECT_NODE: &str = r#"
pid=$(cat /var/lib/holdfast/pid)
user=$(id -u holdfast)
grep -q "^Uid:\s*$user\s$user\s$user\s$user$" /proc/$pid/status
# CAP_NET_BIND_SERVICE is number 10.
grep -q "^CapEff:\s*0000000000000400$" /proc/$pid/status
grep -q "^CapBnd:\s*0000000000000400$" /proc/$pid/status
grep -q "^NoNewPrivs:\s*1$" /proc/$pid/status
grep -q "^overlay / overlay ro," /proc/$pid/mounts
cat /run/units/holdfast-node@$(hostname -s).service.said
"#;

/// Runs the pages, which restart the nodes in `restarted`, and checks the resulting cluster.
pub fn follow_pages(names: &[&str], restarted: &[&str]) {
    if should_skip() {
        return;
    }
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let pages = names.iter().map(|name| {
        let page = std::fs::read_to_string(source.join(name)).expect("the page is there");
        let blocks = blocks(&page).unwrap_or_else(|error| panic!("{name}: {error}"));
        assert!(!blocks.is_empty(), "{name} has no command that runs anywhere");
        (name, blocks)
    });
    let pages = Vec::from_iter(pages);
    let installation = Installation::begin(&source);
    let mut transcript = String::new();
    for (name, blocks) in &pages {
        for block in blocks {
            eprintln!("{name}, line {}", block.line);
            transcript.push_str(&installation.run_block(block));
        }
    }
    for expected in [
        "Recovery key",
        "survives now",
        "Subject: first light",
        "X-Holdfast-Filter: rspamd; pass",
    ] {
        assert!(
            transcript.contains(expected),
            "nothing showed {expected:?}:\n{transcript}"
        );
    }
    installation.check_confinement(restarted);
    installation.lose_a_machine();
}

/// The machines, with a public CA that all outside clients trust.
struct Installation {
    world: World,
    pebble: Pebble,
}

impl Installation {
    fn begin(source: &Path) -> Self {
        let world = World::start(&MACHINES, source, &process::directory());
        world.run_checked("n1", CLONE, "", &[]);
        let pebble = Pebble::new("192.0.2.1");
        world.run_checked(
            OUTSIDE,
            &format!("(trap '' HUP; {}) &\n{}", pebble.run(), pebble.fetch_issuer()),
            "",
            &[],
        );
        let root = std::fs::read_to_string(pebble.root()).expect("it was written");
        for machine in &MACHINES {
            world.run_checked(machine.name, FILTER_STUBS, "", &[]);
            world.run_checked(
                machine.name,
                &format!("install -m 644 /dev/stdin {PEBBLE_ROOT} <<END\n{root}END"),
                "",
                &[],
            );
        }
        Self { world, pebble }
    }

    /// Runs a block and returns its output.
    fn run_block(&self, block: &Block) -> String {
        if let Some(reason) = &block.skip_reason {
            let disallowed = block.disallowed_commands(&SKIPPABLE_COMMANDS);
            assert!(
                disallowed.is_empty(),
                "line {}: {reason} is no reason for {disallowed:?}",
                block.line
            );
            return String::new();
        }
        assert!(!block.hosts.is_empty(), "line {}: it runs nowhere", block.line);
        let private_ca = format!("directory = '{}'\nroot = '{PEBBLE_ROOT}'", self.pebble.directory());
        let text = block.text.replace(PUBLIC_CA, &private_ca);
        assert!(
            text.contains("[acme]") == text.contains(&private_ca),
            "line {}: another CA",
            block.line
        );
        let outputs = block.hosts.iter().map(|host| self.run_checked(host, &text));
        outputs.collect()
    }

    fn run_checked(&self, host: &str, commands: &str) -> String {
        let issuer_path = self.pebble.issuer().display().to_string();
        let node_env = [("BUILT", "/built")];
        let outside_env = [
            ("SSL_CERT_FILE", issuer_path.as_str()),
            ("CURL_CA_BUNDLE", issuer_path.as_str()),
        ];
        let variables: &[(&str, &str)] = if host == OUTSIDE { &outside_env } else { &node_env };
        self.world.run_checked(host, commands, PASSWORD, variables)
    }

    fn check_confinement(&self, restarted: &[&str]) {
        self.run_checked(OUTSIDE, CHECK_PORTS);
        for machine in &MACHINES {
            let output = self.run_checked(machine.name, INSPECT_NODE);
            assert!(
                output.contains("READY=1\n") && output.contains("WATCHDOG=1\n"),
                "{output}"
            );
            if restarted.contains(&machine.name) {
                assert!(output.contains("STOPPING=1\n"), "{output}");
            }
        }
    }

    /// After one machine is lost, a phone reads the same mail at another, and delivery still works.
    fn lose_a_machine(&self) {
        self.phone("192.0.2.11", "send before");
        let before = self.read("192.0.2.11");
        assert_eq!(subjects(&before), ["first light", "before"]);
        self.run_checked("n1", "kill -9 $(cat /var/lib/holdfast/pid)");
        assert_eq!(self.read("192.0.2.12"), before);
        self.phone("192.0.2.13", "send after");
        let swaks =
            format!("swaks --server n3.example.org --tls --from you@example.net --to {ACCOUNT} --h-Subject: again");
        self.run_checked(OUTSIDE, &swaks);
        let after = self.read("192.0.2.12");
        assert_eq!(after[..before.len()], before);
        assert_eq!(subjects(&after[before.len()..]), ["after", "again"]);
    }

    fn read(&self, address: &str) -> Vec<Value> {
        let lines = self.phone(address, "read");
        lines
            .lines()
            .map(|line| serde_json::from_str(line).expect("a line of JSON"))
            .collect()
    }

    fn phone(&self, address: &str, action: &str) -> String {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("clients/phone.py");
        let script = script.display();
        self.run_checked(
            OUTSIDE,
            &format!("python3 -B '{script}' {address} mail.example.org {ACCOUNT} {action}"),
        )
    }
}

fn subjects(messages: &[Value]) -> Vec<&str> {
    messages
        .iter()
        .filter_map(|message| message["subject"].as_str())
        .collect()
}
