//! Reads users from CSV, as spreadsheets save it. This module is pure. No error quotes a password.

use std::collections::HashMap;

use rumormq::admin::view::UserChange;
use rumormq_access::acl::is_role_name;
use rumormq_machine::unit::Unit;

/// The headings of each column, in lower case and without spaces and underscores.
const USER_CSV_HEADINGS: [&[&str]; 4] =
    [&["name", "user", "username", "userid"], &["password"], &["roles", "role"], &["maxconnections"]];
const MISSING_CSV_HEADINGS_ERROR: &str =
    "its first row has to name the columns: name, and password, roles or max_connections";
const CSV_SEPARATORS: [char; 3] = [',', ';', '\t'];

/// Returns whether a text is CSV, and no password file.
pub(super) fn is_user_csv(text: &str) -> bool {
    text.lines().any(|line| {
        line.contains(CSV_SEPARATORS)
            && !line.contains(':')
            && !line.trim_start().starts_with('#')
            && !line.trim().is_empty()
    })
}

fn normalize_heading(heading: &str) -> String {
    heading.trim().to_lowercase().replace([' ', '_', '-', '"'], "")
}

/// Returns whether a row has the headings. A title or Excel's `sep=;` may stand above it.
fn has_headings<'a>(cells: impl Iterator<Item = &'a str>) -> bool {
    cells.filter(|it| USER_CSV_HEADINGS.concat().contains(&&*normalize_heading(it))).count() > 1
}

/// Returns the roles in a cell or a flag, such as `sensor, display`.
pub(super) fn roles_in(text: &str) -> Vec<String> {
    text.split([',', ';', '|', '\n']).map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned).collect()
}

/// Returns the users, and the headings of the columns that mean nothing here. `given` stands in for empty cells.
pub(super) fn parse_user_csv(
    text: &str,
    given: &UserChange,
) -> Result<(Vec<UserChange>, Vec<String>), String> {
    let first = text
        .split(['\r', '\n'])
        .find(|line| has_headings(line.split(CSV_SEPARATORS)))
        .ok_or(MISSING_CSV_HEADINGS_ERROR)?;
    let separator = CSV_SEPARATORS.into_iter().max_by_key(|it| first.matches(*it).count()).unwrap_or(',');
    // A file that is typed by hand has a blank after each separator, also in its headings.
    let unpadded = first.contains(&format!("{separator} ")).then(|| without_padding(text, separator));
    let text = unpadded.as_deref().unwrap_or(text);
    let reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator as u8)
        .from_reader(text.as_bytes());
    let rows = reader.into_records().collect::<Result<Vec<_>, _>>().map_err(|it| it.to_string())?;
    let mut rows = rows.iter().filter(|row| !row.as_slice().trim().is_empty());
    let headings = rows.find(|row| has_headings(row.iter())).ok_or(MISSING_CSV_HEADINGS_ERROR)?;
    let mut columns = [None; 4];
    for (column, names) in columns.iter_mut().zip(USER_CSV_HEADINGS) {
        let mut found = (0..headings.len()).filter(|at| names.contains(&&*normalize_heading(&headings[*at])));
        *column = found.next();
        if found.next().is_some() {
            return Err(format!("two columns may have the {}: rename one", names[0]));
        }
    }
    columns[0].ok_or(MISSING_CSV_HEADINGS_ERROR)?;
    let (mut users, mut lines) = (Vec::new(), HashMap::new());
    for row in rows {
        let line = row.position().map_or(0, csv::Position::line);
        let user = match row.iter().skip(headings.len()).all(str::is_empty) {
            true => user_of(columns.map(|at| at.and_then(|at| row.get(at)).unwrap_or_default()), given),
            false => Err(
                "it has more cells than the first row: put a cell that has the separator in quotation marks",
            ),
        };
        let user = user.map_err(|why| format!("line {line}: {why}"))?;
        if let Some(former) = lines.insert(user.name.clone(), line) {
            return Err(format!("lines {former} and {line} have the same name: remove one"));
        }
        users.push(user);
    }
    let unused =
        headings.iter().enumerate().filter(|(at, it)| !columns.contains(&Some(*at)) && !it.is_empty());
    if users.is_empty() {
        Err("it has no user".to_owned())
    } else {
        Ok((users, unused.map(|(_, it)| it.to_owned()).collect()))
    }
}

/// Removes the blanks that follow a separator, except within quotation marks.
fn without_padding(text: &str, separator: char) -> String {
    let (mut is_quoted, mut begins_cell, mut may_quote) = (false, false, true);
    let is_kept = |sign: &char| {
        if begins_cell && *sign == ' ' {
            return false;
        }
        let is_quote = *sign == '"' && (is_quoted || may_quote);
        is_quoted ^= is_quote;
        begins_cell = !is_quoted && *sign == separator;
        may_quote = begins_cell || is_quote || *sign == '\n';
        true
    };
    text.chars().filter(is_kept).collect()
}

fn user_of(
    [name, password, roles, limit]: [&str; 4],
    given: &UserChange,
) -> Result<UserChange, &'static str> {
    let is_rounded = |cell: &str| cell.contains("E+") && cell.replace(',', ".").parse::<f64>().is_ok();
    let (name, roles, limit) = (name.trim(), roles_in(roles), Some(limit.trim()).filter(|it| !it.is_empty()));
    match () {
        () if name.is_empty() => Err("it has no name"),
        () if password.contains('\n') || name.contains('\n') => {
            Err("a cell has a line end: close its quotation mark")
        }
        () if password.trim() != password => Err("the password begins or ends with a blank: remove it"),
        () if [name, password].into_iter().any(|it| is_rounded(it) || it == "#NAME?") => Err(
            "the spreadsheet has taken the name or the password for a number or a formula: format the column as text, and enter it again",
        ),
        () if !roles.iter().all(|role| is_role_name(role)) => {
            Err("a role's name has 1 to 64 letters, digits, and the characters . _ - : /")
        }
        () => {
            let limit = limit
                .map(|it| whole_number(it).ok_or("max_connections is a whole number, such as 2"))
                .transpose()?;
            Ok(UserChange::default().with(|user| {
                user.name = name.to_owned();
                user.password = (!password.is_empty()).then(|| password.to_owned());
                user.roles = Some(roles).filter(|it| !it.is_empty()).or_else(|| given.roles.clone());
                user.max_connections = limit.or(given.max_connections);
            }))
        }
    }
}

fn whole_number<T: TryFrom<u64>>(cell: &str) -> Option<T> {
    Unit::Count.parse(cell.strip_suffix(".0").unwrap_or(cell))?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn blanks_after_separators_are_padding_if_the_headings_have_them() {
        let text = "name, password, roles\nann, s\"t, \"sensor, display\"\nbob,  \"a, \"\"b\", \n";
        let (users, unused) = parse_user_csv(text, &UserChange::default()).unwrap();
        let passwords = Vec::from_iter(users.iter().map(|it| (&*it.name, it.password.as_deref())));
        assert_eq!((passwords, unused), (vec![("ann", Some("s\"t")), ("bob", Some("a, \"b"))], vec![]));
        assert_eq!(users[0].roles, Some(vec!["sensor".to_owned(), "display".to_owned()]));
        let refused = parse_user_csv("name,password\nann, secret\n", &UserChange::default()).err();
        assert!(refused.is_some_and(|it| it.contains("begins or ends with a blank")));
    }
}
