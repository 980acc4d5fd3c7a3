use std::path::PathBuf;

use super::*;

const TEXT: &str = "# für Ölmühle №1 🦀\n\nuser alice\n";

fn utf_16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(bytes).collect()
}

/// A pipe that gives one byte at a time.
struct Trickle<'a>(&'a [u8]);

impl Read for Trickle<'_> {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        self.0.read(&mut to[..1])
    }
}

/// A file that is removed at the end of a test.
struct Scratch(PathBuf);

impl Scratch {
    fn new(name: &str, content: &[u8]) -> Scratch {
        let path = std::env::temp_dir().join(format!("rumormq-{}-{name}", std::process::id()));
        std::fs::write(&path, content).expect("a file");
        Scratch(path)
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.0);
    }
}

fn all_lines(source: impl Read) -> Vec<String> {
    let mut lines = TextLines::new(source);
    std::iter::from_fn(|| lines.next_line(TextFileKind::LINE).expect("text")).collect()
}

#[test]
fn text_is_decoded_from_every_supported_encoding_wherever_its_pieces_end() {
    let marked = format!("\u{FEFF}{TEXT}");
    let windows = marked.replace('\n', "\r\n");
    for bytes in [
        TEXT.into(),
        marked.clone().into_bytes(),
        windows.clone().into_bytes(),
        TEXT.replace('\n', "\r").into_bytes(),
        utf_16(&windows, u16::to_le_bytes),
        utf_16(&windows, u16::to_be_bytes),
    ] {
        assert_eq!(decode(&bytes[..]).expect("text"), TEXT, "{bytes:02X?}");
        assert_eq!(decode(Trickle(&bytes)).expect("text"), TEXT, "{bytes:02X?}");
        assert_eq!(all_lines(&bytes[..]), TEXT.lines().collect::<Vec<_>>(), "{bytes:02X?}");
        assert_eq!(all_lines(Trickle(&bytes)), TEXT.lines().collect::<Vec<_>>(), "{bytes:02X?}");
    }
    assert_eq!(decode(format!("{marked}{marked}").as_bytes()).expect("text"), format!("{TEXT}{TEXT}"));
    for short in ["", "a", "\n", "a\u{FEFF}\nb"] {
        assert_eq!(decode(Trickle(short.as_bytes())).expect("text"), short);
        assert_eq!(all_lines(short.as_bytes()), short.lines().collect::<Vec<_>>());
    }
}

#[test]
fn undecodable_bytes_are_explained_with_their_line_and_stay_a_secret_unless_they_have_a_mark() {
    let odd = [utf_16("\u{FEFF}a\nb", u16::to_le_bytes), vec![b'c']].concat();
    for (bytes, expected) in [
        // "Küche" in windows-1252.
        (&b"a\r\nb\r\nK\xFCche\r\n"[..], "line 3 is not UTF-8: save the file as UTF-8"),
        (b"a\nb\xC3", "line 2 is not UTF-8"),
        (b"a\nb\0c", "line 2 has a zero byte: this is not a text file"),
        (b"\x1F\x8B\x08\x08\n\xFC\0", "line 2 has a zero byte: this is not a text file"),
        (b"\xFF\xFEa\0\n\0\0\xDCb\0", "line 2 is not valid UTF-16"),
        (b"\xFF\xFEa\0\n\0\0\xD8", "line 2 is not valid UTF-16"),
        (&odd, "line 2 is not valid UTF-16"),
    ] {
        let file = Scratch::new("undecodable", bytes);
        let reason = read(&file.0, TextFileKind::CONFIGURATION).expect_err(expected);
        assert!(reason.to_string().starts_with(expected), "{reason}, not {expected}");
        let secret = read_bytes(&file.0, TextFileKind::SECRET).ok();
        assert_eq!(secret.as_deref(), (!bytes.starts_with(b"\xFF\xFE")).then_some(bytes));
        assert_eq!(read_bytes(&file.0, TextFileKind::CONFIGURATION).is_err(), bytes.contains(&0));
    }
}

#[test]
fn utf_16_without_a_mark_is_refused_unless_it_is_a_payload() {
    for bytes in [utf_16("secret", u16::to_le_bytes), utf_16("pw", u16::to_be_bytes)] {
        let file = Scratch::new("unmarked", &bytes);
        for error in [read(&file.0, TextFileKind::ACL).unwrap_err(), read_first_line(&file.0).unwrap_err()] {
            assert!(error.to_string().contains("UTF-16 without a byte-order mark"), "{error}");
        }
        assert_eq!(read_bytes(&file.0, TextFileKind::PAYLOAD).expect("any bytes"), bytes);
    }
}

#[test]
fn the_lines_before_an_error_are_read() {
    let mut lines = TextLines::new(&b"a\nb\0"[..]);
    assert_eq!(lines.next_line(TextFileKind::LINE).expect("text").as_deref(), Some("a"));
    assert!(
        lines
            .next_line(TextFileKind::LINE)
            .expect_err("no text")
            .to_string()
            .starts_with("line 2 has a zero")
    );
}

#[test]
fn a_file_is_read_up_to_its_limit_and_no_further() {
    let full = Scratch::new("full", &vec![b'a'; 1 << 20]);
    assert_eq!(read(&full.0, TextFileKind::SECRET).expect("it fits").len(), 1 << 20);
    assert_eq!(read_bytes(&full.0, TextFileKind::SECRET).expect("it fits").len(), 1 << 20);
    let long = Scratch::new("long", &vec![b'a'; (1 << 20) + 1]);
    let expected = "it has more than 1 MiB, the limit for a file with a secret";
    assert_eq!(read(&long.0, TextFileKind::SECRET).expect_err("too long").to_string(), expected);
    assert_eq!(read_bytes(&long.0, TextFileKind::SECRET).expect_err("too long").to_string(), expected);
    assert_eq!(read_first_line(Path::new("/dev/zero")).expect_err("endless").to_string(), expected);
}

#[test]
fn entries_and_lines_have_limits() {
    let error = |content: &[u8]| {
        let file = Scratch::new("entries", content);
        read(&file.0, TextFileKind::ACL).expect_err("beyond a limit").to_string()
    };
    let line = format!("topic {}\n", "/".repeat(99_999));
    assert!(TextFileKind::ACL.check(&line.repeat(100)).is_ok());
    assert_eq!(
        error(line.repeat(101).as_bytes()),
        "it has more than 10000000 lines and topic levels, the limit for an ACL file"
    );
    let long = format!("#\n{}\n", "a".repeat((1 << 20) + 1));
    assert_eq!(error(long.as_bytes()), "line 2 has more than 1 MiB, the limit for an ACL file");
}

#[test]
fn an_endless_line_is_refused() {
    let mut lines = TextLines::new(b"first\n".chain(io::repeat(b'a')));
    assert_eq!(lines.next_line(TextFileKind::LINE).expect("a line").as_deref(), Some("first"));
    let error = lines.next_line(TextFileKind::LINE).expect_err("endless").to_string();
    assert_eq!(error, "line 2 has more than 1 MiB, the limit for such a line");
}
