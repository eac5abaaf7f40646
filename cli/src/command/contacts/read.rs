//! The options for reading a file of contacts, and the advice that names them.

use anyhow::anyhow;
use encoding_rs::Encoding;
use user_files::contacts::{self, ContactFile, ReadError, Remark};

use crate::command::date_order::DateOrderOption;
use crate::input_file;

/// How to read what a file leaves open.
#[derive(Clone, Copy, Default, clap::Args)]
pub(super) struct ReadOptions {
    /// The charset of text that is not UTF-8 or UTF-16, such as windows-1252
    #[arg(long, value_name = "NAME", value_parser = input_file::parse_encoding)]
    encoding: Option<&'static Encoding>,
    /// The order in a birthday such as 03/04/1970
    #[arg(long, value_name = "ORDER", ignore_case = true)]
    date_order: Option<DateOrderOption>,
}

pub(super) fn read(bytes: &[u8], options: ReadOptions) -> anyhow::Result<ContactFile> {
    let options = contacts::ReadOptions {
        encoding: options.encoding,
        date_order: options.date_order.map(Into::into),
        memory_bytes_max: None,
    };
    contacts::read(bytes, options).map_err(|error| match error {
        ReadError::UnknownCharset(unknown) => {
            let mut advice = format!("{unknown}. Use the option with which these words look right:");
            for (label, text) in unknown.samples() {
                advice += &format!("\n  --encoding {label:12}  {text}");
            }
            anyhow!(advice)
        }
        ReadError::Decode(error) => input_file::with_advice(error),
        other => other.into(),
    })
}

pub(super) fn describe(remark: &Remark) -> String {
    if remark.needs_date_order {
        format!("{}, or add --date-order dmy or mdy", remark.text)
    } else {
        remark.text.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_names_the_options() {
        let error = |bytes: &[u8]| read(bytes, ReadOptions::default()).err().unwrap().to_string();
        let start = "line 2 is not in UTF-8. Use the option with which these words look right:\n  --encoding windows-1252  Jürgen\n";
        assert!(error(b"name,email\nJ\xfcrgen,j@x").starts_with(start));
        assert!(error(b"\0\0\0").ends_with("add an option such as --encoding windows-1252)"));
        let file = read(b"name,birthday\nAnn,03/04/1970", ReadOptions::default()).unwrap();
        assert!(describe(&file.entries[0].remarks[0]).ends_with(", or add --date-order dmy or mdy"));
    }
}
