//! Locates pages of the documentation for use in messages.

use std::env;
use std::path::Path;

/// Refers to a page, such as `docs/admin/events.md`, in a message. Returns its full path if it was installed with this program.
#[must_use]
pub fn page(name: &str) -> String {
    page_for_program(&env::current_exe().unwrap_or_default(), name)
}

fn page_for_program(program: &Path, name: &str) -> String {
    let prefix = program.ancestors().nth(2);
    match prefix.map(|prefix| prefix.join("share/doc/holdfast").join(name)) {
        Some(installed) if installed.is_file() => installed.display().to_string(),
        _ => format!("{name} in Holdfast's repository"),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn page_reference_is_a_full_path_only_if_installed() {
        let prefix = tempfile::tempdir().unwrap();
        let program = prefix.path().join("bin/holdfast");
        assert_eq!(page_for_program(&program, "a.md"), "a.md in Holdfast's repository");
        let pages = prefix.path().join("share/doc/holdfast");
        fs::create_dir_all(&pages).unwrap();
        fs::write(pages.join("a.md"), "").unwrap();
        assert_eq!(Path::new(&page_for_program(&program, "a.md")), pages.join("a.md"));
    }
}
