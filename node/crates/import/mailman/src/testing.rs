//! Writes the files of Mailman 2.1, for tests.

mod archive;
mod python;

use std::path::Path;

pub use archive::write_archive;
pub use python::Python;

/// Writes `lists/NAME/config.pck` and a public archive of `posts` posts below `var`. Returns the path of each old URL, such as
/// `/pipermail/NAME/2005-March/000001.html`, with the subject of its post. No two posts have the same subject.
///
/// # Errors
/// Fails if a file cannot be written.
pub fn write_var_dir(var: &Path, name: &str, domain: &str, posts: usize) -> std::io::Result<Vec<(String, String)>> {
    write(
        &var.join(format!("lists/{name}/config.pck")),
        &config_pck(name, domain, 1),
    )?;
    write_archive(&var.join("archives/private"), name, domain, posts)
}

/// The pickle of [`config`]. Mailman uses protocol 1.
#[must_use]
pub fn config_pck(name: &str, domain: &str, protocol: u8) -> Vec<u8> {
    Python::dict(config(name, domain)).pickle(protocol)
}

/// A discussion list, whose owner is `owner@DOMAIN`. Its members at `example.net` are `Ann`, `bob` (paused and moderated),
/// `gone` (disabled by bounces) and `rene` (digest). One more has an invalid address. All passwords contain `secret`.
#[must_use]
pub fn config(name: &str, domain: &str) -> Vec<(&'static str, Python)> {
    use Python::{Bool, Bytes, Float, Instance, Integer, Tuple, Unicode};
    let (text, dict) = (Python::text, Python::dict);
    let [ann, bob, gone, rene] = [
        "ann@example.net",
        "bob@example.net",
        "gone@example.net",
        "rene@example.net",
    ];
    let status = |status| Tuple(vec![Integer(status), Float(1_109_930_400.5)]);
    let bounces = |member| {
        let date = Tuple([2005, 3, 4].map(Integer).into());
        let state = dict(vec![
            ("member", text(member)),
            ("score", Float(2.0)),
            ("date", date),
            ("noticesleft", Integer(3)),
        ]);
        (member, Instance("Mailman.Bouncer", "_BounceInfo", Box::new(state)))
    };
    let footer = "_______________________________________________\n%(real_name)s mailing list\n%(real_name)s@%(host_name)s\n\
                  %(web_page_url)slistinfo%(cgiext)s/%(_internal_name)s\n";
    let mut config = vec![
        ("real_name", text(name)),
        ("host_name", text(domain)),
        ("owner", Python::texts(&[&format!("owner@{domain}")])),
        ("password", text("secret-hash")),
        ("description", Bytes(b"Caf\xe9 &#9786;".into())),
        ("subject_prefix", text(&format!("[{name}] "))),
        ("msg_footer", text(footer)),
        ("ban_list", Python::texts(&["^.*@spam\\.example$"])),
        (
            "members",
            dict(vec![
                (ann, text("Ann@example.net")),
                (bob, Integer(0)),
                (gone, Integer(0)),
                ("no address", Integer(0)),
            ]),
        ),
        ("digest_members", dict(vec![(rene, Integer(0))])),
        (
            "usernames",
            dict(vec![
                (ann, Unicode("Ann \u{141}ada".into())),
                (rene, Bytes(b"Ren\xe9 M\xfcller".into())),
            ]),
        ),
        ("user_options", dict(vec![(ann, Integer(256)), (bob, Integer(384))])),
        ("passwords", dict(vec![(ann, text("secret"))])),
        ("delivery_status", dict(vec![(bob, status(2)), (gone, status(4))])),
        ("bounce_info", dict(vec![bounces(bob), bounces(gone)])),
        ("bounce_score_threshold", Float(5.0)),
    ];
    config.extend(["advertised", "archive", "digestable", "bounce_processing"].map(|name| (name, Bool(true))));
    let numbers = [
        ("archive_private", 0),
        ("subscribe_policy", 1),
        ("generic_nonmember_action", 1),
        ("max_message_size", 40),
        ("max_num_recipients", 25),
        ("bounce_info_stale_after", 604_800),
    ];
    config.extend(numbers.map(|(name, number)| (name, Integer(number))));
    config
}

fn write(path: &Path, bytes: &[u8]) -> std::io::Result<()> {
    path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    std::fs::write(path, bytes)
}
