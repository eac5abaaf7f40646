//! What the headings of a table and the attributes of LDIF mean, as IMP, Turba, Outlook, Google and Thunderbird write them.

/// The meaning of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Field {
    /// The user whose book has the row.
    Owner,
    /// Turba's key of the row, by which [`Self::Members`] names it.
    RowKey,
    Members,
    Uid,
    /// A UID only if it is long, and not a row number or a login name.
    Identifier,
    FullName,
    /// A component of `N`.
    Name(usize),
    Nickname,
    Email,
    /// The address of a member of a list.
    Member,
    /// IMP means a mail address by this, and others a postal one.
    Address,
    /// With its `TYPE`, or an empty one.
    Phone(&'static str),
    /// A component of `ADR`, or [`WHOLE_ADDRESS`].
    Postal(usize),
    /// The organization or the department.
    Organization(usize),
    JobTitle,
    /// The prefix of the name if another column has the job title.
    Title,
    Url,
    Birthday,
    /// The year, the month or the day.
    BirthPart(usize),
    Note,
    Categories,
    /// Google's categories, which may contain commas.
    Labels,
    /// The type of the other columns of its group.
    Label,
    /// Text that a program composes of other columns.
    Derived,
    Password,
    Other,
}

/// A postal address in one cell.
pub(super) const WHOLE_ADDRESS: usize = 7;

const FIELDS: &[(Field, &str)] = &[
    (Field::Owner, "user username owner ownerid"),
    (Field::RowKey, "objectid"),
    (Field::Members, "objectmembers"),
    (Field::Uid, "vcarduid objectuid"),
    (Field::Identifier, "uid"),
    (Field::FullName, "name fullname displayname cn commonname anzeigename"),
    (Field::Name(0), "lastname familyname surname sn nachname"),
    (Field::Name(1), "firstname givenname vorname"),
    (Field::Name(2), "middlename middlenames additionalname weiterevornamen"),
    (Field::Name(3), "nameprefix prefix anrede"),
    (Field::Name(4), "namesuffix suffix"),
    (Field::Nickname, "nickname nick alias spitzname"),
    (
        Field::Email,
        "email emails mail emailaddress mailaddress emailvalue primaryemail secondaryemail secondemail",
    ),
    (
        Field::Email,
        "emailadresse mailadresse primäreemailadresse sekundäreemailadresse",
    ),
    (Field::Member, "member uniquemember"),
    (Field::Address, "address adresse"),
    (
        Field::Phone(""),
        "phone tel telephone telefon phonenumber phonevalue primaryphone haupttelefon isdn",
    ),
    (Field::Phone("WORK"), "telephonenumber companymainphone telefonfirma"),
    (
        Field::Phone("CELL"),
        "mobile mobilephone mobilenumber cell cellphone mobiltelefon mobiltelnr handy",
    ),
    (Field::Phone("CAR"), "carphone autotelefon"),
    (Field::Phone("FAX"), "fax faxnumber faxnummer facsimiletelephonenumber"),
    (Field::Phone("PAGER"), "pager pagernumber pagernummer pagerphone"),
    (Field::Postal(0), "pobox pob addresspobox postfach postofficebox"),
    (Field::Postal(1), "addressextendedaddress"),
    (Field::Postal(2), "street streetaddress addressstreet straße strasse"),
    (Field::Postal(3), "city addresscity ort l locality localityname"),
    (
        Field::Postal(4),
        "state county province region addressregion st bundesland bundeslandkanton",
    ),
    (
        Field::Postal(5),
        "postalcode postcode zipcode zip addresspostalcode postleitzahl plz",
    ),
    (
        Field::Postal(6),
        "country countryregion addresscountry c countryname land landregion",
    ),
    (Field::Postal(WHOLE_ADDRESS), "addressformatted postaladdress"),
    (
        Field::Organization(0),
        "company organization organisation organizationname o firma",
    ),
    (Field::Organization(1), "department organizationdepartment ou abteilung"),
    (Field::JobTitle, "jobtitle organizationtitle position arbeitstitel"),
    (Field::Title, "title"),
    (
        Field::Url,
        "url webpage website websitevalue homepage personalwebpage webseite",
    ),
    (Field::Birthday, "birthday bday birthdate dateofbirth geburtstag"),
    (Field::BirthPart(0), "birthyear geburtsjahr"),
    (Field::BirthPart(1), "birthmonth geburtsmonat"),
    (Field::Note, "note notes description comment notizen"),
    (Field::Categories, "categories category kategorien"),
    (Field::Labels, "labels groupmembership"),
    (
        Field::Label,
        "emailtype emailtyp emaillabel phonetype phonelabel addresstype addresslabel websitetype websitelabel",
    ),
    (Field::Derived, "dn fileas emaildisplayname emailangezeigtername"),
];

/// Parts of the headings of passwords and their hashes.
const PASSWORD_WORDS: [&str; 7] = [
    "password",
    "passwort",
    "kennwort",
    "unicodepwd",
    "pwdhistory",
    "principalkey",
    "krbkey",
];

/// Words that say where a number or an address belongs, with the `TYPE` that they stand for.
const PLACES: [(&str, &str); 3] = [
    ("HOME", "home privat"),
    ("WORK", "business work geschäftlich dienstlich"),
    ("OTHER", "other weiteresr weiterese weiteres weiterer weitere"),
];

/// What Turba, Netscape and Thunderbird put before a name.
const PREFIXES: [&str; 3] = ["object", "xmozilla", "mozilla"];

/// One column, or one attribute.
#[derive(Clone, Debug)]
pub(super) struct Column {
    /// As the file has it.
    pub(super) heading: String,
    /// Its letters in lower case.
    pub(super) key: String,
    pub(super) field: Field,
    /// A `TYPE`, or an empty text.
    pub(super) place: &'static str,
    /// What the columns of one value have in common, such as `phone2` for `Phone 2 - Label`.
    pub(super) group: String,
}

fn field_of(key: &str) -> Option<Field> {
    let found = FIELDS
        .iter()
        .find(|(_, keys)| keys.split(' ').any(|known| known == key));
    found.map(|(field, _)| *field)
}

impl Column {
    pub(super) fn new(heading: &str) -> Self {
        let numbered = heading
            .to_lowercase()
            .replace(|letter: char| !letter.is_alphanumeric(), "");
        let key = numbered.replace(|letter: char| letter.is_ascii_digit(), "");
        let bare = PREFIXES
            .iter()
            .find_map(|prefix| key.strip_prefix(prefix))
            .unwrap_or(&key);
        let places = PLACES
            .into_iter()
            .flat_map(|(place, words)| words.split(' ').map(move |word| (place, word)));
        let mut places = places.filter(|(_, word)| bare.contains(word));
        let placed = || places.find_map(|(place, word)| Some((field_of(&bare.replacen(word, "", 1))?, place)));
        let (field, place) = match field_of(&key)
            .or_else(|| field_of(bare))
            .map(|field| (field, ""))
            .or_else(placed)
        {
            None if PASSWORD_WORDS.iter().any(|word| key.contains(word)) => (Field::Password, ""),
            // Outlook's "User 1" is a free column.
            Some((Field::Owner, place)) if key != numbered || !place.is_empty() => (Field::Other, ""),
            Some((Field::Address, place)) if !place.is_empty() => (Field::Postal(WHOLE_ADDRESS), place),
            found => found.unwrap_or((Field::Other, "")),
        };
        let group = numbered.trim_end_matches(char::is_alphabetic);
        let group = if group == numbered { "" } else { group };
        Self {
            heading: heading.to_owned(),
            group: group.to_owned(),
            key,
            field,
            place,
        }
    }

    /// Whether a program writes this value where nothing is set.
    pub(super) fn is_unset(&self, value: &str) -> bool {
        let unset: &[&str] = match &*self.key {
            "birthday" | "anniversary" | "geburtstag" | "jahrestag" | "objectbday" | "modifytimestamp" => {
                return value.chars().all(|letter| "0/.-Z".contains(letter));
            }
            "priority" | "sensitivity" | "priorität" | "vertraulichkeit" => &["normal"],
            "private" | "privat" => &["false", "falsch", "aus"],
            "gender" | "geschlecht" => &["unspecified", "keine angabe"],
            "objecttype" => &["object", "group"],
            "emailtype" | "emailtyp" => &["smtp"],
            _ => &[],
        };
        value.is_empty() || unset.iter().any(|text| value.eq_ignore_ascii_case(text))
    }
}

/// The program that writes these columns.
pub(super) fn source_of(columns: &[Column]) -> &'static str {
    let has = |keys: &str| {
        columns
            .iter()
            .any(|column| keys.split(' ').any(|key| key == column.key))
    };
    let signs = [
        ("CSV", "vcarduid"),
        ("Turba", "objectid objectemail cellphone freebusyurl"),
        ("Google", "emailvalue phonevalue groupmembership phoneticlastname"),
        ("Thunderbird", "primaryemail primäreemailadresse"),
        (
            "Outlook",
            "businessphone businessstreet emaildisplayname telefongeschäftlich emailangezeigtername",
        ),
    ];
    let has_email = columns.iter().any(|column| column.field == Field::Email);
    match signs.into_iter().find(|(_, keys)| has(keys)) {
        Some((source, _)) => source,
        None if has("address") && has("fullname") && !has_email => "IMP",
        None => "CSV",
    }
}
