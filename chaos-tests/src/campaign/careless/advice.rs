//! Finds the commands in the advice of `holdfast status` and `holdfast shelf explain`.

/// The commands on storage. Other advice, such as a restore of the whole cluster, needs things that the campaign lacks.
const TOPICS: [&str; 5] = ["shelf", "node", "group", "site", "plan"];

pub(super) fn accepts_risk(word: &str) -> bool {
    word.starts_with("--accept") || word == "--discard"
}

/// The commands that `text` advises, without the options that accept a risk or a loss. A command on a shelf that names none gets
/// `subject`, if that is a shelf.
pub fn commands_in(text: &str, subject: &str) -> Vec<String> {
    let mut commands = Vec::new();
    for rest in text.split("holdfast ").skip(1) {
        let clause = rest.split(['.', ',', ';', ':']).next().unwrap_or_default();
        let mut words = clause.split_whitespace();
        let (Some(topic), Some(verb)) = (words.next(), words.next()) else {
            continue;
        };
        // The names of a demo's nodes and shelves end with a digit.
        let is_argument = |word: &&str| word.starts_with("--") || word.ends_with(|last: char| last.is_ascii_digit());
        let mut command = vec![topic, verb];
        command.extend(words.take_while(is_argument).filter(|word| !accepts_risk(word)));
        if topic == "shelf" && verb != "list" && command.len() == 2 && subject.contains('/') {
            command.push(subject);
        }
        if TOPICS.contains(&topic) {
            commands.push(command.join(" "));
        }
    }
    commands
}
