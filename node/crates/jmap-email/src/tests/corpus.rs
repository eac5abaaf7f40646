//! Real messages from `shared/corpus`, if it stands beside the workspace.

use std::path::Path;

use super::*;

#[test]
fn every_corpus_message_is_read_and_each_size_is_that_of_its_blob() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../../shared/corpus");
    let entries = |path: &Path| {
        std::fs::read_dir(path)
            .into_iter()
            .flatten()
            .map(|entry| entry.unwrap().path())
    };
    for path in entries(&root)
        .flat_map(|folder| entries(&folder))
        .filter(|path| path.is_file())
    {
        let message = std::fs::read(&path).unwrap();
        let (email, _) = read_chunks(b"Received: a\r\n", &message, &everything(), 1_000);
        for part in ["textBody", "htmlBody", "attachments"]
            .iter()
            .flat_map(|list| email[list].as_array().unwrap())
        {
            assert_eq!(part["size"], download(&message, part).len(), "{}", path.display());
        }
    }
}
