//! Compares the results of generated searches with those of Debian's slapd, which has the same entries.
//!
//! These differences are known, and the test avoids them.
//!
//! | case | here | slapd 2.5 |
//! |---|---|---|
//! | `~=` on text | ignores accents and doubled letters | compares metaphone codes |
//! | `entryUUID` and the timestamps of the base and the `ou` entries | absent | present |
//! | a rule for text on a telephone number | Undefined | applied |
//! | `(entryUUID:=...)` | the same as `=` | matches nothing |
//! | substrings of `homeDirectory` and `loginShell`, and the order of `shadowExpire` | applied | Undefined |

use std::collections::BTreeMap;
use std::fs;
use std::io::{Read, Write};
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use bytes::BytesMut;
use ldap_tree::{Dn, Viewer};
use ldap_wire::Scope;
use ldap_wire::testing::{self, Reply};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use crate::ldap_tree::site::{BASE, PEOPLE, build, request, run};
use crate::ldap_tree::slapd_data::{self, pick};

const PROGRAM: &str = "/usr/sbin/slapd";
/// Debian's slapd comes without the schema of SSH keys.
const SSH_SCHEMA: &str = "attributetype ( 1.3.6.1.4.1.24552.500.1.1.1.13 NAME 'sshPublicKey' EQUALITY octetStringMatch \
    SYNTAX 1.3.6.1.4.1.1466.115.121.1.40 )\n\
    objectclass ( 1.3.6.1.4.1.24552.500.1.1.2.0 NAME 'ldapPublicKey' SUP top AUXILIARY MAY sshPublicKey )\n";

/// A process that ends with the test.
struct KillOnDrop(Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Slapd {
    stream: UnixStream,
    _process: KillOnDrop,
    _dir: tempfile::TempDir,
}

impl Slapd {
    fn start(ldif: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let (config, socket) = (dir.path().join("slapd.conf"), dir.path().join("socket"));
        let schemas =
            ["core", "cosine", "inetorgperson", "nis"].map(|name| format!("include /etc/ldap/schema/{name}.schema\n"));
        let database = format!(
            "database mdb\ndbnosync\nsuffix {BASE}\ndirectory {}\n",
            dir.path().display()
        );
        let modules = "modulepath /usr/lib/ldap\nmoduleload back_mdb\nmoduleload memberof\n";
        fs::write(&config, schemas.concat() + SSH_SCHEMA + modules + &database).unwrap();
        fs::write(dir.path().join("ldif"), ldif).unwrap();
        // `-s` skips the schema check, which rejects the addresses of teams.
        let added = Command::new(PROGRAM)
            .args(["-T", "add", "-s", "-f"])
            .arg(&config)
            .arg("-l")
            .arg(dir.path().join("ldif"))
            .output();
        let added = added.expect("run slapd; `.ci/packages test` installs it");
        assert!(added.status.success(), "{}", String::from_utf8_lossy(&added.stderr));
        let url = format!("ldapi://{}", socket.to_str().unwrap().replace('/', "%2F"));
        let process = Command::new(PROGRAM)
            .args(["-d", "0", "-h", &url, "-f"])
            .arg(&config)
            .spawn();
        let mut process = KillOnDrop(process.unwrap());
        Self {
            stream: connect(&socket, &mut process.0),
            _process: process,
            _dir: dir,
        }
    }

    fn ask(&mut self, request: &[u8]) -> Reply {
        self.stream.write_all(request).unwrap();
        let (mut reply, mut input, mut buffer) = (Reply::default(), BytesMut::new(), [0; 16 << 10]);
        while !reply.consume(&mut input) {
            let length = self.stream.read(&mut buffer).unwrap();
            assert!(length > 0, "slapd closed the connection");
            input.extend_from_slice(&buffer[..length]);
        }
        reply
    }
}

fn connect(socket: &Path, process: &mut Child) -> UnixStream {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        if let Ok(stream) = UnixStream::connect(socket) {
            return stream;
        }
        assert!(
            process.try_wait().unwrap().is_none() && Instant::now() < deadline,
            "slapd did not start"
        );
        std::thread::sleep(Duration::from_millis(10));
    }
}

type Entries = BTreeMap<String, BTreeMap<String, Vec<String>>>;

/// The entries without their order. With `leaves_only`, only persons and teams.
fn entries(reply: Reply, leaves_only: bool) -> Entries {
    let entries = reply
        .entries
        .into_iter()
        .filter(|entry| !leaves_only || entry.dn.matches(',').count() > 2);
    let sorted = entries.map(|mut entry| {
        entry.attributes.values_mut().for_each(|values| values.sort());
        (Dn::parse(&entry.dn).unwrap().to_string(), entry.attributes)
    });
    sorted.collect()
}

#[test]
fn generated_searches_find_the_same_entries_as_slapd() {
    let mut rng = StdRng::seed_from_u64(4_511);
    let site = slapd_data::site(&mut rng);
    let records = slapd_data::records(&site);
    let (tree, mut slapd) = (build(&site), Slapd::start(&slapd_data::ldif(&records)));
    let mut both = |base: &str, scope, filter: &str, attributes: &[&str]| {
        let ours = run(&tree, &request(base, scope, filter, attributes), Viewer::Application).0;
        let theirs = slapd.ask(&testing::search(1, base, scope, filter, attributes, &[]));
        let leaves_only = format!("{filter}{attributes:?}").contains("entryUUID") || filter.contains("Timestamp");
        [ours, theirs].map(|reply| (reply.code, reply.matched_dn.clone(), entries(reply, leaves_only)))
    };
    for attributes in [
        &["*"][..],
        &["name"],
        &[
            "entryUUID",
            "entryDN",
            "memberOf",
            "createTimestamp",
            "modifyTimestamp",
            "hasSubordinates",
        ],
    ] {
        let [ours, theirs] = both(BASE, Scope::Subtree, "(objectClass=*)", attributes);
        assert_eq!(ours, theirs);
    }
    let (mut differences, mut selective) = (Vec::new(), 0);
    for _ in 0..3_000 {
        let filter = slapd_data::filter(&mut rng, &records, 3);
        let (base, scope) = if rng.random_bool(0.8) {
            (BASE, Scope::Subtree)
        } else {
            (
                pick(
                    &mut rng,
                    &[
                        BASE,
                        PEOPLE,
                        "cn=STAFF,ou=teams,dc=lab,dc=test",
                        "cn=x,ou=teams,dc=lab,dc=test",
                        "o=x",
                    ],
                ),
                *[Scope::Base, Scope::OneLevel, Scope::Subtree, Scope::Descendants]
                    .choose(&mut rng)
                    .unwrap(),
            )
        };
        // slapd ignores an initial part of only a space in `mail`, but not in other attributes.
        if filter.contains("(mail= *") {
            continue;
        }
        let [ours, theirs] = both(base, scope, &filter, &["1.1"]);
        selective += usize::from((1..site.persons.len()).contains(&theirs.2.len()));
        if ours != theirs {
            let counts = (ours.0, ours.2.len(), theirs.0, theirs.2.len());
            differences.push(format!("{filter} in {scope:?} of {base}: {counts:?}"));
        }
    }
    differences.sort_by_key(String::len);
    assert!(
        differences.is_empty(),
        "{} differences:\n{}",
        differences.len(),
        differences[..differences.len().min(50)].join("\n")
    );
    assert!(
        selective >= 1_000,
        "only {selective} filters select some entries but not all"
    );
}
