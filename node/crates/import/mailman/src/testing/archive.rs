//! Writes an mbox and pages with the structure that pipermail gives them.

use std::path::Path;

use jiff::civil::date;
use jiff::{SignedDuration, civil::DateTime};

use super::write;

/// The name in the header, the name on the page, and the local part.
const AUTHORS: [(&str, &str, &str); 3] = [
    ("Ann Lada", "Ann Lada", "ann"),
    ("=?iso-8859-1?q?Ren=E9_M=FCller?=", "Ren\u{e9} M\u{fc}ller", "rene"),
    ("Bob", "Bob", "bob"),
];

/// Writes `NAME/` and `NAME.mbox/NAME.mbox` in `private`, and returns what [`super::write_var_dir`] does.
///
/// The numbers have gaps. Threads have three posts. The first half of the pages link to the parent, as early versions did. Of
/// ten posts, the third has an attachment and the sixth has no Message-ID.
///
/// # Errors
/// Fails if a file cannot be written.
pub fn write_archive(private: &Path, name: &str, domain: &str, posts: usize) -> std::io::Result<Vec<(String, String)>> {
    let (mut mbox, mut urls) = (String::new(), Vec::new());
    for index in 0..posts {
        let post = Post::new(name, domain, index);
        mbox.push_str(&post.message());
        let path = format!(
            "{name}/{}/{:06}.html",
            post.local_time().strftime("%Y-%B"),
            index + index / 4 * 3
        );
        let latin_1: Vec<u8> = post
            .page(index < posts / 2)
            .chars()
            .map(|letter| letter as u8)
            .collect();
        write(&private.join(&path), &latin_1)?;
        write(&private.join(&path).with_file_name("thread.html"), b"<HTML></HTML>")?;
        urls.push((format!("/pipermail/{path}"), post.subject.clone()));
        if let Some(path) = &post.attachment {
            write(&private.join(path), b"1,2,3\n")?;
            urls.push((format!("/pipermail/{path}"), post.subject));
        }
    }
    write(&private.join(format!("{name}.mbox/{name}.mbox")), mbox.as_bytes())?;
    Ok(urls)
}

struct Post<'a> {
    name: &'a str,
    domain: &'a str,
    index: usize,
    id: Option<String>,
    parent: Option<String>,
    subject: String,
    utc: DateTime,
    attachment: Option<String>,
}

impl<'a> Post<'a> {
    fn new(name: &'a str, domain: &'a str, index: usize) -> Self {
        let id = |index| (index % 10 != 5).then(|| format!("{index}.{name}@example.net"));
        let parent = if index.is_multiple_of(3) { None } else { id(index - 1) };
        let subject = format!(
            "{}[{name}] Samples & results {index}.",
            if parent.is_some() { "Re: " } else { "" }
        );
        let utc = date(2005, 3, 30).at(9, 0, 0, 0) + SignedDuration::from_secs(index as i64 * 5003);
        let attachment = (index % 10 == 2).then(|| {
            format!(
                "{name}/attachments/{}/{index:08x}/attachment.csv",
                utc.strftime("%Y%m%d")
            )
        });
        Self {
            name,
            domain,
            index,
            id: id(index),
            parent,
            subject,
            utc,
            attachment,
        }
    }

    fn local_time(&self) -> DateTime {
        self.utc + SignedDuration::from_hours(1)
    }

    fn message(&self) -> String {
        let Self {
            name,
            domain,
            index,
            subject,
            ..
        } = self;
        let (author, _, local) = AUTHORS[index % 3];
        let field = |name, id: &Option<String>| id.as_ref().map(|id| format!("{name}: <{id}>\n")).unwrap_or_default();
        let ids = field("Message-ID", &self.id) + &field("In-Reply-To", &self.parent);
        let content = match self.attachment {
            None => format!("\nText of post {index}.\n"),
            Some(_) => format!(
                "MIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nText of post {index}.\n--b\n\
                 Content-Type: text/csv\nContent-Disposition: attachment; filename=results.csv\n\n1,2,3\n\n--b--\n"
            ),
        };
        let (received, sent) = (
            self.utc.strftime("%a %b %e %T %Y"),
            self.utc.strftime("%a, %d %b %Y %T +0000"),
        );
        format!(
            "From {local}@example.net  {received}\nFrom: {author} <{local}@example.net>\nTo: {name}@{domain}\nDate: {sent}\n\
             Subject: {subject}\n{ids}{content}\n"
        )
    }

    fn page(&self, is_early: bool) -> String {
        let Self {
            name, domain, index, ..
        } = self;
        let (_, author, local) = AUTHORS[index % 3];
        let link = if is_early {
            self.parent.clone()
        } else {
            self.id.as_ref().map(|id| format!("%3C{id}%3E"))
        };
        let link = link.unwrap_or_default().replace('@', "%40");
        let mailto = format!("mailto:{name}%40{domain}?Subject=Samples&In-Reply-To={link}");
        let subject = self.subject.trim_start_matches("Re: ").replace('&', "&amp;");
        let date = self.local_time().strftime("%a %b %e %T CET %Y");
        let url = self
            .attachment
            .as_ref()
            .map(|path| format!("http://{domain}/pipermail/{path}"));
        let attachment = url
            .map(|url| format!("URL: &lt;<A HREF=\"{url}\">{url}</A>&gt;\n"))
            .unwrap_or_default();
        format!(
            "<HTML>\n <HEAD>\n   <TITLE> {subject}\n   </TITLE>\n   <LINK REL=\"made\" HREF=\"{mailto}\">\n   \
             <META http-equiv=\"Content-Type\" content=\"text/html; charset=iso-8859-1\">\n </HEAD>\n <BODY>\n   \
             <H1>{subject}</H1>\n    <B>{author}</B> \n    <A HREF=\"{mailto}\"\n       TITLE=\"{subject}\">{local} at example.net\n       \
             </A><BR>\n    <I>{date}</I>\n    <HR>\n<!--beginarticle-->\n<PRE>Text of post {index}.\n{attachment}</PRE>\n\
             <!--endarticle-->\n</body></html>\n"
        )
    }
}
