//! The phrases by which bounces are recognised. A table is a list of phrases in lower case, separated by `|`.

/// In the `From` field of a mail server.
pub(crate) const SERVERS: &str = "daemon|postmaster|post_master|mail delivery|mail deliver system|<>";

/// In the `From` field of a program that may or may not be a mail server.
pub(crate) const PROGRAMS: &str = "no-reply|noreply";

/// The start of a line that begins the returned message.
pub(crate) const RETURNED_STARTS: &str = "received:|return-path:|dkim-signature:|list-id:|content-type: message/rfc822|\
    content-type: text/rfc822|original message follows|message headers follow|below this line|included is a copy";

/// In a title or a ruled line above the returned message.
pub(crate) const RETURNED_TITLES: &str = "original message|original mail|copy of|unsent message|returned message|\
    message text follows|message header|header of|headers of|undelivered message|forwarded message";

/// The start of the subject of a vacation reply.
pub(crate) const VACATION_SUBJECTS: &str = "auto:|auto reply|auto-reply|autoreply|automatic reply|automatische antwort|\
    réponse automatique|out of office|out of the office|abwesen";

/// In the text of a vacation reply.
pub(crate) const VACATION: &str = "out of office|out of the office|on vacation|on holiday|i am away|i'm away|on leave";

/// In the subject of a delay warning.
pub(crate) const DELAY_SUBJECTS: &str = "delay|warning|deferred|success";

/// In the text of a delay warning or a success report.
pub(crate) const DELAY: &str = "warning only|only a warning|just a warning|warning message only|has been delayed|is delayed|\
    not yet been delivered|not been delivered yet|will be retried|will retry|will keep trying|will continue|still trying|\
    still being retried|not need to resend|not have to resend|successfully delivered|delivered successfully";

/// In the subject of a failure notice.
pub(crate) const FAILURE_SUBJECTS: &str = "undeliver|returned mail|failure|failed|not be delivered|not delivered|\
    error sending|unzustellbar|non remis|не доставлено|配信できません";

/// In the text of a failure notice, whatever the cause.
pub(crate) const FAILURE: &str = "not be delivered|not delivered|unable to deliver|able to deliver|not deliver|undeliver|\
    delivery failed|failed permanently|permanent error|permanent fail|fatal error|did not reach|delivery has failed|\
    failed to deliver|error has occurred|error occurred|given up|giving up|nicht zugestellt";

/// The address is unknown, closed or full.
pub(crate) const BAD_ADDRESS: &str = "user unknown|unknown user|no such user|no such mailbox|no such recipient|\
    no such address|unknown recipient|recipient unknown|invalid recipient|invalid mailbox|user not found|\
    recipient not found|mailbox not found|no mailbox|does not exist|doesn't exist|mailbox full|mailbox is full|\
    mailbox unavailable|account is blocked|user is unknown|user doesn't have|\
    over quota|quota exceeded|account is disabled|account has been disabled|host unknown|unknown host|\
    unrouteable address|address rejected: access denied";

/// The server objects to our address or host, or refuses before it has seen the recipient.
pub(crate) const BAD_SENDER: &str = "sender address|sender rejected|sender verif|sender domain|domain of sender|\
    sender denied|invalid sender|unknown sender|sender unknown|after mail from|reply to mail from|from address|\
    pipelined mail from|after initial connection|after ehlo|after helo|refused to talk|my name was rejected|\
    sender was rejected|open relay|spamhaus";

/// The reasons in our own DSNs that are not about the address.
pub(crate) const OWN_FAILURE: &str = "an administrator removed it|its mailbox could not be reached";

/// The server objects to the message or to us.
pub(crate) const POLICY: &str = "spam|junk|unsolicited|bulk|policy|policies|dmarc|dkim|spf|blocked|block list|blocklist|\
    blacklist|black list|dnsbl|rbl|banned|reputation|virus|malware|infected|content rejected|message content|attachment|\
    too large|too big|size limit|size exceeds|message size|reverse dns|rdns|ptr|helo command|your ip|client host|\
    rate limit|too many connections|too many recipients|too many messages|authenticat|unauthenticated|access denied|\
    security reasons|not allowed|not authorized|permission to post|mail rejected|message rejected|client ip|\
    invalid ip|end of data|reply to data|protocol violation";

/// Whether a phrase of `table` begins a word in `text`, which is in lower case.
pub(crate) fn has_any(text: &str, table: &str) -> bool {
    let begins_word = |(start, _): (usize, &str)| !text[..start].ends_with(|letter: char| letter.is_ascii_alphabetic());
    table
        .split('|')
        .any(|phrase| text.match_indices(phrase).any(begins_word))
}

/// Whether `text`, which is in lower case, starts with a phrase of `table`.
pub(crate) fn starts_with_any(text: &str, table: &str) -> bool {
    table.split('|').any(|phrase| text.starts_with(phrase))
}

/// Returns `text` as one line in lower case. Addresses and host names are left out, as `spam.example.org` gives no cause.
pub(crate) fn words(text: &str) -> String {
    let is_separator = |letter: char| letter.is_whitespace() || letter == '<';
    let text = text.replace("...", " ");
    let is_name = |word: &str| word.contains('@') || word.trim_end_matches('.').contains('.') && !word.contains("://");
    Vec::from_iter(
        text.split(is_separator)
            .filter(|word| !word.is_empty() && !is_name(word)),
    )
    .join(" ")
    .to_lowercase()
}
