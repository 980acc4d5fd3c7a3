use std::io::{self, Read};

use rumormq::admin::view::{AccessBackup, BackupPage, Encoded, RetainedBackup, SessionBackup};

use super::file::{BackupEntryCounts, BackupNodeCoverage, BackupReader, BackupSummary, BackupWriter};

/// A backup with the pages of [`written`], as it is stored. Later versions must accept its checksum.
const STORED: &str = r#"{"rumormq_backup":2,"exported_ms":7}
{"retained":[{"topic":"küche","message":"AQID"}]}
{"access":[{"key":"user/ann","value":"{}"}]}
{"sessions":[{"client":"a","session":"BA=="}],"messages":["BQ=="]}
{"rumormq_backup_end":{"missing":["n2"],"nodes":["n1"],"pages":3,"sha256":"c410a92b812ba12f6b837199fb01c5e734efcaf35fbc35f63fb4d6c6b59de493"}}
"#;

fn written(node: &str, missing: &str) -> String {
    let empty = BackupPage::default;
    let pages = [
        BackupPage {
            retained: vec![RetainedBackup { topic: "küche".into(), message: Encoded(vec![1, 2, 3]) }],
            ..empty()
        },
        BackupPage { access: vec![AccessBackup { key: "user/ann".into(), value: "{}".into() }], ..empty() },
        empty(),
        BackupPage {
            sessions: vec![SessionBackup { client: "a".into(), session: Encoded(vec![4]) }],
            messages: vec![Encoded(vec![5])],
            ..empty()
        },
    ];
    let mut file = Vec::new();
    let mut writer = BackupWriter::begin(&mut file, 7, super::BACKUP_VERSION_BASE).expect("written");
    pages.iter().for_each(|page| writer.add(page).expect("written"));
    writer
        .finish(BackupNodeCoverage { nodes: [node.into()].into(), missing: [missing.into()].into() })
        .expect("written");
    String::from_utf8(file).expect("text")
}

fn read(source: impl Read) -> Result<BackupSummary, String> {
    BackupReader::new(source).finish().map_err(|error| error.to_string())
}

fn format_1() -> String {
    STORED.replace(":2,", ":1,").split_inclusive('\n').take(4).collect()
}

#[test]
fn a_backup_is_read_however_it_was_saved_again() {
    assert_eq!(written("n1", "n2"), STORED);
    let windows = format!("\u{FEFF}{}\r\n", STORED.replace('\n', "\r\n"));
    for bytes in [
        STORED.into(),
        STORED.trim_end().into(),
        STORED.replace('\n', "\r").into(),
        STORED.replace('\n', " \n\n").into(),
        STORED.replace("\":", "\": ").replace('ü', "\\u00fc").into(),
        windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        windows.into_bytes(),
    ] {
        let summary = read(&bytes[..]).expect("a backup");
        assert_eq!(summary.entries, BackupEntryCounts { sessions: 1, retained: 1, access: 1 });
        assert_eq!(summary.coverage.note().as_deref(), Some("the sessions of n2 are not in the backup"));
        assert!(!summary.is_unchecked);
    }
}

#[test]
fn a_backup_that_is_cut_at_any_byte_is_refused() {
    for len in 0..STORED.trim_end().len() {
        assert!(read(&STORED.as_bytes()[..len]).is_err(), "{len} bytes");
    }
}

#[test]
fn faults_are_told_with_their_line() {
    let without = |line: usize| -> String {
        let lines = (1..).zip(STORED.split_inclusive('\n'));
        lines.filter(|(number, _)| *number != line).map(|(_, text)| text).collect()
    };
    for (text, expected) in [
        (String::new(), "line 1 is not the beginning of a backup"),
        (without(1), "line 1 is not the beginning of a backup"),
        (STORED.replace(":2,", ":5,"), "line 1 begins a backup of a newer version"),
        (without(5), "its end mark is missing after line 4"),
        (without(5) + STORED, "its end mark is missing after line 4"),
        (without(3), "its end mark in line 4 counts 3 pages, but it has 2"),
        (STORED.replace("AQID", "AQIE"), "does not fit the checksum in line 5"),
        (STORED.replace("user/ann", "user/bob"), "does not fit the checksum in line 5"),
        (STORED.replace("AQID", "A?ID"), "line 2 cannot be read at column"),
        (STORED.replace("\"access\"", "\"other\""), "line 3 does not belong there"),
        (STORED.to_owned() + &without(1), "line 6 does not belong there"),
        (format_1().trim_end_matches(['\n', '}']).to_owned(), "line 4 breaks off"),
    ] {
        let error = read(text.as_bytes()).expect_err(expected);
        assert!(error.contains(expected), "{error}, not {expected}");
    }
}

#[test]
fn format_1_is_read_and_known_to_be_unchecked() {
    let summary = read(format_1().as_bytes()).expect("a backup");
    assert!(summary.is_unchecked);
    assert_eq!(summary.entries, BackupEntryCounts { sessions: 1, retained: 1, access: 1 });
}

#[test]
fn joined_backups_complete_each_other() {
    let summary = read((written("n1", "n2") + &written("n2", "n1")).as_bytes()).expect("backups");
    assert_eq!((summary.entries.sessions, summary.coverage.note()), (2, None));
    assert_eq!(read((format_1() + &format_1() + STORED).as_bytes()).expect("backups").entries.sessions, 3);
}

#[test]
fn endless_input_is_refused() {
    let header = STORED.split_inclusive('\n').next().expect("a line").as_bytes();
    for (start, byte, expected) in [
        (&b""[..], b'a', "line 1 is not the beginning of a backup"),
        (b"", 0, "line 1 has a zero byte"),
        (header, 0, "line 2 has a zero byte"),
        (header, b'\n', "line 1002 follows 1000 empty lines"),
        (header, b',', "line 2 has more than 10000000 values, the limit for a page of a backup"),
    ] {
        let error = read(start.chain(io::repeat(byte))).expect_err(expected);
        assert!(error.starts_with(expected), "{error}, not {expected}");
    }
}
