//! Fills in the placeholders of a footer of Mailman 2: `%(name)s`, or `$name` and `${name}`.

/// The default footer, without its separator line.
const DEFAULT: [&str; 3] = [
    "%(real_name)s mailing list",
    "%(real_name)s@%(host_name)s",
    "%(web_page_url)slistinfo%(cgiext)s/%(_internal_name)s",
];

/// Whether `footer` is Mailman's default or empty.
pub(crate) fn is_default(footer: &str) -> bool {
    let lines = footer
        .lines()
        .map(str::trim)
        .filter(|line| !line.trim_matches(['_', '-']).is_empty());
    let name = |line: &str| line.replace(")s", "").replace(['%', '(', '$', '{', '}'], "");
    let lines: Vec<_> = lines.map(name).collect();
    lines.is_empty() || lines == DEFAULT.map(name)
}

/// Replaces the placeholders in `line`. Returns `None` if one is not among `values`.
pub(crate) fn fill(line: &str, has_dollars: bool, values: &[(&str, &str)]) -> Option<String> {
    let sign = if has_dollars { '$' } else { '%' };
    let (mut filled, mut rest) = (String::new(), line);
    while let Some((before, after)) = rest.split_once(sign) {
        filled.push_str(before);
        let placeholder = match after.chars().next() {
            Some('(') if !has_dollars => Some(after[1..].split_once(")s")?),
            Some('{') if has_dollars => Some(after[1..].split_once('}')?),
            Some('a'..='z' | '_') if has_dollars => Some(
                after.split_at(
                    after
                        .find(|c: char| !c.is_ascii_alphanumeric() && c != '_')
                        .unwrap_or(after.len()),
                ),
            ),
            _ => None,
        };
        if let Some((name, after)) = placeholder {
            filled.push_str(values.iter().find(|(known, _)| *known == name)?.1);
            rest = after;
        } else {
            filled.push(sign);
            rest = after.strip_prefix(sign).unwrap_or(after);
        }
    }
    Some(filled + rest)
}
