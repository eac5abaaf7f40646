//! mutt and neomutt, configured with only the server, the address and the password.

use std::fs;
use std::process::{Command, Output};

use super::{Endpoint, PASSWORD, Submitter, address, run, text};

/// The name of one of the two programs.
#[derive(Clone, Copy, Debug)]
pub struct Mutt(&'static str);

impl Mutt {
    /// Both mutt and neomutt.
    pub const ALL: [Self; 2] = [Self("mutt"), Self("neomutt")];

    /// The text of all messages in an account's INBOX, read at port 993, 143, 995 or 110.
    ///
    /// # Panics
    /// When mutt outputs no messages.
    #[must_use]
    pub fn read(self, endpoint: &Endpoint, standard_port: u16, account: u32) -> String {
        let scheme = match standard_port {
            993 => "imaps",
            143 => "imap",
            995 => "pops",
            _ => "pop",
        };
        let keys = "<tag-pattern>~A<enter><tag-prefix><pipe-message>cat >piped<enter><exit>";
        configure(
            endpoint,
            &format!("set imap_pass={PASSWORD} pop_pass={PASSWORD} wait_key=no\npush '{keys}'"),
        );
        // Without this directory, mutt asks whether to create it.
        fs::create_dir_all(endpoint.dir.join("Mail")).expect("a directory can be made");
        let url = format!(
            "{scheme}://{}@localhost:{}/",
            address(account),
            endpoint.port(standard_port)
        );
        // mutt reads mail only on a terminal.
        let mut script = Command::new("timeout");
        script.args([
            "120",
            "script",
            "-qec",
            &format!("{} -n -F muttrc -R -f {url}", self.0),
            "/dev/null",
        ]);
        let output = run(script
            .current_dir(&endpoint.dir)
            .env("HOME", &endpoint.dir)
            .env("TERM", "vt100"));
        let file = endpoint.dir.join("piped");
        let piped = fs::read(&file).unwrap_or_else(|_| panic!("{script:?}: {:?}", text(&output.stdout)));
        fs::remove_file(file).expect("the output file exists");
        text(&piped)
    }
}

impl Submitter for Mutt {
    fn submit(&self, endpoint: &Endpoint, standard_port: u16, (from, to): (u32, u32), subject: &str) -> Output {
        let scheme = if standard_port == 465 { "smtps" } else { "smtp" };
        let (user, port) = (address(from), endpoint.port(standard_port));
        configure(
            endpoint,
            &format!("set from={user} smtp_url={scheme}://{user}@localhost:{port} smtp_pass={PASSWORD}"),
        );
        let mut mutt = Command::new(self.0);
        mutt.current_dir(&endpoint.dir)
            .env("HOME", &endpoint.dir)
            .args(["-n", "-F", "muttrc"]);
        // neomutt refuses to send an empty message.
        mutt.stdin(fs::File::open(endpoint.write("body", "Hello.\n")).expect("the body file exists"));
        let output = mutt.args(["-s", subject, &address(to)]).output();
        output.unwrap_or_else(|error| panic!("{mutt:?}: {error}"))
    }
}

fn configure(endpoint: &Endpoint, lines: &str) {
    endpoint.write(
        "muttrc",
        &format!("set ssl_ca_certificates_file='{}'\n{lines}\n", endpoint.ca.display()),
    );
}
