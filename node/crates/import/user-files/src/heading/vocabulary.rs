//! The headings that programs write in English, German, French, Spanish, Italian, Dutch and Portuguese, in that order.
//!
//! Commas separate the headings. They are compared by [`super::key`]. A heading with a word of [`PLACES`] or [`ADDRESS_WORDS`] is
//! listed without that word.

use super::{Field, WHOLE_ADDRESS};

#[rustfmt::skip]
pub(super) const FIELDS: &[(Field, &str)] = &[
    (Field::Owner, "user, user name, owner, owner id"),
    (Field::RowKey, "object id"),
    (Field::Members, "object members"),
    (Field::Uid, "vCard UID, object uid"),
    (Field::Identifier, "uid"),
    (Field::UserName, "login, login name, Benutzername, Anmeldename, nom d'utilisateur, nombre de usuario, nome utente, \
        gebruikersnaam, nome de usuário, nome de utilizador"),
    (Field::FullName, "name, full name, display name, cn, common name, Anzeigename, vollständiger Name, nom, nom complet, \
        nom à afficher, nom d'affichage, nombre, nombre completo, nombre para mostrar, nombre en pantalla, nome, nome completo, \
        nome visualizzato, naam, volledige naam, weergavenaam, nome para exibição, nome a apresentar"),
    (Field::Name(0), "last name, family name, surname, sn, Nachname, Familienname, nom de famille, apellidos, apellido, cognome, \
        achternaam, sobrenome, apelido"),
    (Field::Name(1), "first name, given name, Vorname, prénom, nombre de pila, voornaam, primeiro nome, nome próprio"),
    (Field::Name(2), "middle name, middle names, additional name, weitere Vornamen, deuxième prénom, segundo nombre, secondo nome, \
        middelste naam, tussenvoegsel, segundo nome, outros nomes/apelidos"),
    (Field::Name(3), "name prefix, prefix, Anrede, Titel, civilité, tratamiento, aanhef, tratamento"),
    (Field::Name(4), "name suffix, suffix, Namenszusatz, suffixe, sufijo, suffisso, titolo straniero, achtervoegsel, sufixo"),
    (Field::Nickname, "nickname, nick, alias, Spitzname, surnom, apodo, sobrenombre, soprannome, bijnaam, alcunha"),
    (Field::Email, "e-mail, e-mails, mail, e-mail address, mail address, e-mail value, primary e-mail, secondary e-mail, \
        second e-mail, E-Mail-Adresse, Mailadresse, primäre E-Mail-Adresse, sekundäre E-Mail-Adresse, courriel, \
        adresse de messagerie, adresse de courrier, adresse e-mail, adresse mail, adresse électronique, \
        adresse électronique principale, adresse électronique secondaire, correo, correo electrónico, dirección de correo, \
        dirección de correo electrónico, dirección de correo electrónico principal, dirección de correo electrónico secundaria, \
        posta elettronica, indirizzo posta elettronica, indirizzo e-mail, e-mail principale, e-mail primaria, e-mail secondaria, \
        e-mailadres, endereço de e-mail, correio eletrónico, endereço de correio eletrónico, endereço de correio electrónico"),
    (Field::EmailDisplayName, "e-mail display name, E-Mail: angezeigter Name, nom complet de l'adresse de messagerie, \
        nom complet de l'adresse de courrier, nom complet de l'adresse e-mail, nom complet de l'adresse mail, \
        nombre de pantalla de correo electrónico, nombre para mostrar del correo electrónico, nome visualizzato posta elettronica, \
        weergavenaam voor e-mail, e-mail weergegeven naam, nome para exibição do e-mail, \
        nome a apresentar para o correio eletrónico, nome a apresentar para o correio electrónico"),
    (Field::Member, "member, unique member"),
    (Field::Address, ADDRESS_WORDS),
    (Field::Phone(""), "phone, tel, telephone, phone number, phone value, primary phone, ISDN, Telefon, Telefonnummer, \
        Haupttelefon, Rufnummer, Durchwahl, numéro de téléphone, téléphone principal, tél. principal, RNIS, teléfono, \
        número de teléfono, teléfono principal, RDSI, numero di telefono, telefono principale, telefoon, telefoonnummer, \
        hoofdtelefoon, telefone, fone, número de telefone, telefone principal, RDIS"),
    (Field::Phone("WORK"), "telephone number, company main phone, Telefon Firma, téléphone société, \
        número de centralita de la organización, telefono principale società, hoofdtelefoon bedrijf"),
    (Field::Phone("CELL"), "mobile, mobile phone, mobile number, cell, cell phone, mobil, Mobiltelefon, Mobil-Tel.-Nr., Handy, \
        tél. mobile, téléphone mobile, portable, móvil, teléfono móvil, cellulare, numero cellulare, telefono mobile, mobiel, \
        mobiele telefoon, mobiel nummer, celular, telefone celular, telemóvel"),
    (Field::Phone("CAR"), "car phone, Autotelefon, téléphone (voiture), teléfono del coche, teléfono del automóvil, telefono auto, \
        autotelefoon, telefone do carro"),
    (Field::Phone("FAX"), "fax, fax number, facsimile telephone number, Faxnummer, télécopie, número de fax"),
    (Field::Phone("PAGER"), "pager, pager number, pager phone, Pagernummer, récepteur de radiomessagerie, buscapersonas, \
        localizador, cercapersone, numero cercapersone"),
    (Field::LabelledPhone, "assistant's phone, callback, radio phone, TTY/TDD phone, Telefon Assistent, Rückmeldung, \
        Telefon für Hörbehinderte, téléphone de l'assistant(e), rappel, radiotéléphone, téléphone TDD/TTY, teléfono del ayudante, \
        devolución de llamada, radioteléfono, teléfono TTY/TDD, telefono assistente, richiamata automatica, telefoon assistent, \
        terugbellen, radiotelefoon, teksttelefoon, telefone do assistente, retorno de chamada, tel. de resposta, radiotelefone, \
        telefone TTY/TDD"),
    (Field::Postal(0), "PO box, P.O. box, pob, post office box, Postfach, boîte postale, B.P., apartado postal, casella postale, \
        postbus, postbusnummer, caixa postal, apartado"),
    (Field::Postal(1), "extended address"),
    (Field::Postal(2), "street, Straße, rue, calle, via, straat, rua"),
    (Field::Postal(3), "city, l, locality, locality name, Ort, Stadt, ville, ciudad, città, plaats, woonplaats, cidade, localidade"),
    (Field::Postal(4), "state, county, province, region, st, Bundesland, Bundesland/Kanton, dép/région, département, provincia, \
        provincia o estado, provincie, estado, distrito"),
    (Field::Postal(5), "postal code, postcode, zip code, zip, Postleitzahl, PLZ, code postal, código postal, CAP, CEP"),
    (Field::Postal(6), "country, country/region, c, country name, Land, Land/Region, pays, pays/région, país, país o región, \
        paese, paese/area geografica, nazione, land/regio, país/região"),
    (Field::Postal(WHOLE_ADDRESS), "address formatted, postal address"),
    (Field::Organization(0), "company, company name, business name, organization, organisation, organization name, o, Firma, \
        société, entreprise, organización, compañía, società, organizzazione, azienda, bedrijf, organisatie, empresa, \
        nome da empresa, organização"),
    (Field::Organization(1), "department, organization department, ou, Abteilung, service, departamento, reparto, afdeling"),
    (Field::JobTitle, "job title, organization title, position, Arbeitstitel, fonction, puesto, posizione, qualifica, functie, cargo"),
    (Field::Title, "title, titre, título, titolo"),
    (Field::Office, "office, office location, office number, room, room number, physical delivery office name, Büro, Büronummer, \
        Raum, Raumnummer, Zimmer, bureau, numéro du bureau, oficina, ubicación de la oficina, despacho, ufficio, \
        ubicazione ufficio, kantoor, kantoorlocatie, kamer, escritório, sala, gabinete"),
    (Field::Url, "URL, web page, website, website value, homepage, personal web page, Webseite, page web, site web, página web, \
        webpagina"),
    (Field::Birthday, "birthday, bday, birth date, date of birth, Geburtstag, Geburtsdatum, anniversaire, date de naissance, \
        cumpleaños, fecha de nacimiento, compleanno, data di nascita, verjaardag, geboortedatum, aniversário, data de nascimento"),
    (Field::BirthPart(0), "birth year, Geburtsjahr, année de naissance, año de nacimiento, anno di nascita, geboortejaar"),
    (Field::BirthPart(1), "birth month, Geburtsmonat, mois, mes de nacimiento, mese di nascita, geboortemaand"),
    (Field::BirthPart(2), "jour, día de nacimiento, giorno di nascita, geboortedag"),
    (Field::Note, "note, notes, description, comment, Notizen, notas, notities, anotações"),
    (Field::Categories, "categories, category, Kategorien, categorías, categorie, categorieën"),
    (Field::Groups, "groups, group, Gruppen, Gruppe, groupes, groupe, grupos, grupo, gruppi, gruppo, groepen, groep"),
    (Field::Labels, "labels, group membership"),
    (Field::Label, "e-mail type, e-mail label, phone type, phone label, address type, address label, website type, website label, \
        relation type, relation label, event type, event label, custom field type, custom field label, E-Mail-Typ, \
        type de messagerie, type de courrier, type d'e-mail, tipo de correo electrónico, tipo posta elettronica, tipo de e-mail, \
        tipo de correio eletrónico, tipo de correio electrónico"),
    (Field::LabelledText, "relation value, event value, custom field value"),
    (Field::Setting, "priority, private, sensitivity, gender, Priorität, privat, Vertraulichkeit, Geschlecht, priorité, privé, \
        critère de diffusion, sexe, prioridad, privado, confidencialidad, género, sexo, priorità, privato, riservatezza, sesso, \
        prioriteit, gevoeligheid, geslacht, prioridade, sensibilidade, confidencialidade"),
    (Field::Derived, "dn, file as"),
    (Field::Password, "password, Passwort, Kennwort, mot de passe, contraseña, wachtwoord, senha, palavra-passe"),
];

/// What Outlook writes for a [`Field::Setting`] that is not set.
pub(super) const DEFAULT_SETTINGS: &str = "normal, false, unspecified, falsch, aus, keine Angabe, normale, faux, non spécifié, \
    falso, sin especificar, no especificado, non specificato, normaal, onwaar, niet-gespecificeerd, niet opgegeven, \
    não especificado, não-especificado";

/// Words that say where a number or an address belongs, with the `TYPE` that they stand for.
#[rustfmt::skip]
pub(super) const PLACES: [(&str, &str); 3] = [
    ("HOME", "home, privat, domicile, privé, privée, personnel, domicilio, particular, personal, casa, abitazione, residenza, \
        thuis, huis, residencial, residência"),
    ("WORK", "business, work, office, geschäftlich, dienstlich, Arbeit, Büro, bureau, professionnel, professionnelle, travail, \
        trabajo, oficina, ufficio, lavoro, werk, zakelijk, comercial, empresa, trabalho"),
    ("OTHER", "other, weiteres/r, weiteres/e, weiteres, weiterer, weitere, autre, otro, otra, altro, altra, ander, andere, \
        anders, outro, outra"),
];

/// Words for an address, which may be a postal or a mail address.
pub(super) const ADDRESS_WORDS: &str = "address, Adresse, dirección, indirizzo, adres, endereço";

/// Articles and prepositions, in which the versions of a program differ.
pub(super) const IGNORED_WORDS: [&str; 16] = [
    "a", "d", "da", "de", "del", "dell", "di", "do", "du", "l", "la", "na", "o", "op", "para", "voor",
];

/// Parts of the headings of passwords and their hashes.
pub(super) const PASSWORD_WORDS: [&str; 12] = [
    "password",
    "passwort",
    "kennwort",
    "motpasse",
    "contrasena",
    "wachtwoord",
    "senha",
    "palavrapasse",
    "unicodepwd",
    "pwdhistory",
    "principalkey",
    "krbkey",
];

/// What Turba, Netscape and Thunderbird put before a name.
pub(super) const PREFIXES: [&str; 3] = ["object", "xmozilla", "mozilla"];
