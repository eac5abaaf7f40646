//! Generates scripts over MIME parts, the environment, notifications and header edits.

use crate::sieve::generator::Generator;

const PART_FIELDS: &str = concat!(
    r#""content-type"|"Content-Disposition"|["content-disposition", "content-type"]|"#,
    r#""content-transfer-encoding"|"subject"|"x-part""#
);
const CONTENT_FIELDS: &str = r#""content-type"|"Content-Disposition"|["content-type", "content-disposition"]"#;

/// What is extracted from a field, with a comparison that is often true.
const CONTENT_TESTS: &str = concat!(
    r#":type FIELDS ["text", "attachment"]|:type FIELDS "multipart"|:subtype FIELDS ["plain", "pdf"]|:subtype FIELDS ""|"#,
    r#":contenttype :matches FIELDS "*/h*"|:contenttype FIELDS ["inline", "message/rfc822"]|"#,
    r#":param "charset" :contains FIELDS "8"|:param "name" FIELDS ""|:param "boundary" :matches FIELDS "?*"|"#,
    r#":param ["filename", "NAME"] :matches FIELDS ["*.pdf", "*.txt"]|:param "filename" :regex FIELDS "^[a-m].*[.]""#
);

impl Generator {
    /// A test with `:mime`.
    pub(crate) fn part_test(&mut self, allows_any_child: bool) -> String {
        let scope = allows_any_child.then_some(self.pick(":mime|:mime :anychild"));
        let (scope, (tags, keys)) = (scope.unwrap_or(":mime"), self.comparison());
        match self.below(8) {
            0 => format!("exists {scope} {}", self.pick(PART_FIELDS)),
            1 => format!("address {scope} {} {tags} \"from\" {keys}", self.pick(":all|:domain")),
            2 | 3 => format!("header {scope} {tags} {} {keys}", self.pick(PART_FIELDS)),
            _ => {
                let (test, fields) = (self.pick(CONTENT_TESTS), self.pick(CONTENT_FIELDS));
                format!("header {scope} {}", test.replace("FIELDS", fields))
            }
        }
    }

    /// A loop that appends to the variable `r`. It has inner loops and `:anychild` only if `is_deep`.
    pub(crate) fn part_loop(&mut self, is_deep: bool) -> String {
        let mut commands = r#"if string :regex "${r}" ".{60}" { break :name "outer"; }"#.to_owned();
        commands += &record(&self.part_test(is_deep));
        match self.below(6) {
            0 => commands += &format!("if {} {{ break; }}", self.part_test(is_deep)),
            1 | 2 => {
                let (first, modifier) = (self.pick("|:first 1|:first 7"), self.pick("|:upper|:lowerfirst"));
                let test = format!(
                    r#"string :comparator "i;octet" :value "gt" "${{t}}" "{}""#,
                    self.pick("|A|m|sof")
                );
                commands += &format!(
                    r#"if anyof (not exists :mime "content-type", header :mime :contenttype "content-type" "text/plain") {{
                    extracttext {first} {modifier} "t"; {} }}"#,
                    record(&test)
                );
            }
            3 | 4 if is_deep => {
                let (test, exit) = (self.part_test(true), self.pick(r#"|break;|break :name "outer";"#));
                let inner = r#"if string :regex "${r}" ".{60}" { break; }"#.to_owned() + &record(&self.part_test(true));
                commands += &format!("foreverypart {{ {inner} if {test} {{ {exit} }} }}");
            }
            _ => {}
        }
        format!("foreverypart :name \"outer\" {{ {commands} }}")
    }

    /// Commands that append the result of a test to the variable `r`. It is the same on any server.
    pub(crate) fn server_test(&mut self) -> String {
        let uri = self.pick(concat!(
            "mailto:a@c.test|MAILTO:a@c.test?subject=a%20b&body=c|mailto:a@c.test%2Cb@c.test|mailto:?to=a@c.test|",
            "mailto:nobody|mailto:a@c.test?subject=%zz|mailto:a b@c.test|xmpp:a@c.test|a@c.test"
        ));
        match self.below(4) {
            0 => record(&format!("valid_notify_method \"{uri}\"")),
            1 => {
                let (name, key) = (self.pick("online|Online|other"), self.pick("maybe|MAYBE|yes"));
                record(&format!("notify_method_capability \"{uri}\" \"{name}\" \"{key}\""))
            }
            2 => {
                let item = self.pick("name|version|location|phase|remote-ip|other");
                record(&format!("environment {} \"{item}\" \"?*\"", self.pick(":matches|:is")))
            }
            _ => {
                let (text, key) = (
                    self.pick("a b|a&b=c|~._-|ä/"),
                    self.pick("a%20b|*%26*%3D*|~._-|%C3%A4%2F"),
                );
                let test = format!(r#"string :comparator "i;octet" :matches "${{u}}" "{key}""#);
                format!(r#"set :encodeurl "u" "{text}"; {}"#, record(&test))
            }
        }
    }

    /// A `notify` to addresses that no other one has.
    pub(crate) fn notification(&mut self, number: usize) -> String {
        let (importance, word) = (self.pick(r#"|:importance "1"|:importance "3""#), self.word(false));
        let copy = self
            .pick("|&cc=copyN@c.test|&to=moreN@c.test&body=text")
            .replace('N', &number.to_string());
        let message = self.pick(r#"|:message "about W""#).replace('W', &word);
        format!("notify {importance} {message} \"mailto:n{number}@c.test?subject=new%20{word}{copy}\";")
    }

    /// An edit of the header, and tests that show its effect in the variable `r`.
    pub(crate) fn header_edit(&mut self) -> String {
        let (name, value) = (self.pick("X-Tag|x-tag|X-Score|Comments"), self.pick("one|two|3|zwölf"));
        let mut commands = match self.below(5) {
            0..=2 => format!("addheader {} \"{name}\" \"{value}\";", self.pick("|:last")),
            3 => format!(
                "deleteheader {} \"{name}\";",
                self.pick("|:index 1|:index 2|:index 1 :last")
            ),
            _ => format!(
                "deleteheader {} \"{name}\" \"{value}\";",
                self.pick("|:contains|:index 1 :is")
            ),
        };
        commands += &record(&format!("header :count \"eq\" \"{name}\" \"{}\"", self.below(3)));
        let index = self.pick("|:index 1|:index 1 :last|:index 2");
        commands + &record(&format!("header {index} \"{name}\" \"{value}\""))
    }
}

/// Appends the result of a test to the variable `r`, as a digit.
pub(crate) fn record(test: &str) -> String {
    format!("if {test} {{ set \"r\" \"${{r}}1\"; }} else {{ set \"r\" \"${{r}}0\"; }}\n")
}
