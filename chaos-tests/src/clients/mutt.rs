//! mutt and neomutt, with nothing set but the server, the address and the password.

use std::fs;
use std::process::{Command, Output};

use super::{PASSWORD, Place, address};

/// The name of one of the two programs.
#[derive(Clone, Copy, Debug)]
pub struct Mutt(&'static str);

impl Mutt {
    /// Both of them.
    pub const ALL: [Self; 2] = [Self("mutt"), Self("neomutt")];

    /// Sends a message from one account to another, at port 465 or 587.
    ///
    /// # Panics
    /// When the program is missing.
    #[must_use]
    pub fn send(self, at: &Place, standard_port: u16, (from, to): (u32, u32), subject: &str) -> Output {
        let scheme = if standard_port == 465 { "smtps" } else { "smtp" };
        let (user, port, ca) = (address(from), at.port(standard_port), at.ca.display());
        let settings = format!(
            "set from={user} smtp_url={scheme}://{user}@localhost:{port} smtp_pass={PASSWORD}\n\
             set ssl_ca_certificates_file='{ca}'\n"
        );
        let file = at.dir.join("muttrc");
        fs::write(&file, settings).expect("a file can be written");
        let mut mutt = Command::new(self.0);
        mutt.env("HOME", &at.dir).args(["-n", "-F"]).arg(file);
        // neomutt refuses to send an empty message.
        let body = at.dir.join("body");
        fs::write(&body, "Hello.\n").expect("a file can be written");
        mutt.stdin(fs::File::open(body).expect("it is there"));
        let output = mutt.args(["-s", subject, &address(to)]).output();
        output.unwrap_or_else(|error| panic!("{mutt:?}: {error}"))
    }
}
