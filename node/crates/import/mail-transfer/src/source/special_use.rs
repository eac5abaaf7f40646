//! Infers the special use of folders from the names that mail clients give them, where the source declares none.

use mail_model::SpecialUse;

use super::{Problem, SourceFolder};

/// The names that Outlook, Apple Mail, Pine and the common webmail programs use, in lower case. An earlier name is preferred.
fn usual_names(special: SpecialUse) -> &'static str {
    match special {
        SpecialUse::Sent => {
            "sent|sent items|sent messages|sent mail|sent-mail|gesendet|gesendete elemente|gesendete objekte|envoyés|\
             éléments envoyés|enviados|elementos enviados|itens enviados|posta inviata|verzonden items"
        }
        SpecialUse::Trash => {
            "trash|deleted items|deleted messages|papierkorb|gelöschte elemente|gelöschte objekte|corbeille|\
             éléments supprimés|papelera|elementos eliminados|lixeira|itens excluídos|cestino|posta eliminata|prullenbak|\
             verwijderde items"
        }
        SpecialUse::Drafts => "drafts|draft|entwürfe|brouillons|borradores|rascunhos|bozze|concepten",
        SpecialUse::Junk => {
            "junk|spam|junk e-mail|junk email|junk mail|junk-e-mail|courrier indésirable|correo no deseado|\
             lixo eletrônico|posta indesiderata|ongewenste e-mail"
        }
        SpecialUse::Archive => "archive|archives|archiv",
        SpecialUse::Snoozed => "snoozed",
    }
}

/// The name of a folder at the top, or directly below the prefix that some servers show.
fn top_name(folder: &SourceFolder) -> Option<String> {
    match &folder.name[..] {
        [name] => Some(name.to_lowercase()),
        [prefix, name] if ["INBOX", "mail", "Mail"].contains(&prefix.as_str()) => Some(name.to_lowercase()),
        _ => None,
    }
}

/// Gives each use that no folder has to the folder with its most usual name. Returns a note for each.
pub fn infer(folders: &mut [SourceFolder]) -> Vec<Problem> {
    let mut notes = Vec::new();
    for special in SpecialUse::DEFAULTS {
        // In a new account, the folder with the default name has the use already.
        let has_use = |folder: &SourceFolder| folder.special_use == Some(special) || folder.name == [special.mailbox()];
        if folders.iter().any(has_use) {
            continue;
        }
        let free = folders
            .iter_mut()
            .filter(|folder| folder.special_use.is_none() && folder.view.is_none());
        let ranked = free.filter_map(|folder| {
            let name = top_name(folder)?;
            let rank = usual_names(special).split('|').position(|usual| usual == name)?;
            Some(((folder.name.len(), rank), folder))
        });
        if let Some((_, folder)) = ranked.min_by_key(|(rank, _)| *rank) {
            folder.special_use = Some(special);
            notes.push(Problem::Note(format!(
                "by its name, {:?} is the {} folder of the source",
                folder.name.join("/"),
                special.mailbox()
            )));
        }
    }
    notes
}
