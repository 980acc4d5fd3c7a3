//! Files at and beyond their limits, given to a command that has 2 GB of memory.

use std::fs::File;
use std::io::{BufWriter, Write};
use std::process::{Command, Stdio};

use rumormq_access::password::PasswordVerifier;
use rumormq_machine::text_file::TextFileKind;
use support::certificates::Authority;
use support::directory::Directory;

const RUMORMQ: &str = env!("CARGO_BIN_EXE_rumormq");

/// Returns the command, with `FILE` in the arguments replaced by `file`.
fn capped(arguments: &str, file: &str) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", r#"ulimit -v 2000000 && exec "$0" "$@""#, RUMORMQ]);
    command.args(arguments.split(' ').map(|argument| argument.replace("FILE", file)));
    command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Runs the command while `input` is written to it again and again. Returns its exit code and all that it printed.
fn run(mut command: Command, input: &str) -> (Option<i32>, String) {
    let mut child = command.stdin(Stdio::piped()).spawn().expect("a process");
    let (mut pipe, input) = (child.stdin.take().expect("a pipe"), input.repeat(4096));
    let writer =
        std::thread::spawn(move || while !input.is_empty() && pipe.write_all(input.as_bytes()).is_ok() {});
    let output = child.wait_with_output().expect("a result");
    writer.join().expect("the pipe is closed");
    (output.status.code(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

#[track_caller]
fn is_refused(arguments: &str, file: &str, input: &str, reason: &str) {
    let (code, said) = run(capped(arguments, file), input);
    assert!(matches!(code, Some(1 | 2)) && said.contains(reason), "{arguments} {file}: {code:?} {said}");
}

#[test]
#[ignore = "slow"]
fn each_kind_of_file_is_refused_beyond_its_limit() {
    let files = Directory::new("huge");
    let huge = files.path("huge");
    File::create(&huge).and_then(|file| file.set_len(3 << 30)).expect("a file that takes no room");
    let authority = Authority::new();
    let identity = authority.server();
    let (certificate, key) = (identity.certificate.display(), identity.key.display());
    let tls = "check --mqtts 127.0.0.1:0 --tls-certificate-file";
    let clients = format!("{tls} {certificate} --tls-key-file {key} --tls-client-ca-file");
    let zero = "line 1 has a zero byte";
    for (arguments, limit, of_device) in [
        ("check --config FILE", "4 MiB", Some(zero)),
        ("check --password-file FILE", "384 MiB", Some(zero)),
        ("check --acl-file FILE", "128 MiB", Some(zero)),
        ("check --cookie-file FILE", "1 MiB", None),
        ("check --http-token-file FILE", "1 MiB", Some(zero)),
        ("check --jwt-key-file FILE", "1 MiB", None),
        (&format!("{tls} FILE --tls-key-file {key}"), "16 MiB", None),
        (&format!("{tls} {certificate} --tls-key-file FILE"), "16 MiB", None),
        (&format!("{clients} FILE"), "16 MiB", None),
        (&format!("{clients} {certificate} --tls-client-crl-file FILE"), "64 MiB", None),
        ("import emqx FILE", "384 MiB", Some(zero)),
        ("passwd FILE alice --delete", "384 MiB", Some(zero)),
    ] {
        let reason = format!("it has more than {limit}, the limit for");
        is_refused(arguments, &huge, "", &reason);
        is_refused(arguments, "/dev/zero", "", of_device.unwrap_or(&reason));
    }
    for file in [&huge, "/dev/zero"] {
        is_refused("import backup --check FILE", file, "", &format!("{file}: {zero}"));
    }
}

#[test]
#[ignore = "slow"]
fn an_endless_pipe_is_refused() {
    let files = Directory::new("endless");
    for (arguments, input, reason) in [
        ("check --config FILE", "# comment\n", "it has more than 4 MiB"),
        ("check --password-file FILE", "a:b\n", "it has more than 3000000 lines"),
        ("check --password-file FILE", "aaaa", "line 1 has more than 1 MiB"),
        ("check --acl-file FILE", "topic /////////\n", "it has more than 10000000 lines and topic levels"),
        ("check --jwt-key-file FILE", "{\"keys\":[", "it has more than 1 MiB"),
        ("import backup --check FILE", "aaaa", "line 1 is not the beginning of a backup"),
        (&format!("passwd {} alice", files.path("users")), "aaaa", "line 1 has more than 1 MiB"),
    ] {
        is_refused(arguments, "/dev/stdin", input, reason);
    }
}

#[test]
fn a_password_on_standard_input_is_read_like_a_file() {
    let files = Directory::new("piped-password");
    let (code, said) = run(capped("passwd FILE alice", &files.path("users")), "\u{FEFF}secret\r\n");
    assert_eq!(code, Some(0), "{said}");
    let written = std::fs::read_to_string(files.path("users")).expect("a password file");
    let verifier: PasswordVerifier = written.trim().trim_start_matches("alice:").parse().expect("a hash");
    assert!(verifier.matches(b"secret"));
}

#[test]
fn a_configuration_full_of_mistakes_is_not_read_to_its_end() {
    let files = Directory::new("mistakes");
    let keys: String = (0..1000).map(|number| format!("key{number} = 1\n")).collect();
    for start in ["", "[limits]\n", "[[bridge]]\n"] {
        let file = files.write("rumormq.toml", &format!("{start}{keys}"));
        let (code, said) = run(capped("check --config FILE", &file), "");
        assert_eq!((code, said.matches("is not a setting").count()), (Some(2), 100), "{start}");
    }
}

#[test]
#[ignore = "long: writes files of hundreds of megabytes, and takes minutes"]
fn long_files_at_their_limits_are_loaded() {
    let files = Directory::new("full");
    let loads = |arguments: &str, first: &str, count: usize, entry: &dyn Fn(usize) -> String| {
        let mut file = BufWriter::new(File::create(files.path("full")).expect("a file"));
        let mut texts = std::iter::once(first.to_owned()).chain((0..count).map(entry));
        texts
            .try_for_each(|text| file.write_all(text.as_bytes()))
            .and_then(|()| file.flush())
            .expect("written");
        let (code, said) = run(capped(arguments, &files.path("full")), "");
        assert_eq!(code, Some(0), "{arguments}: {said}");
    };
    let hash = PasswordVerifier::hash(b"secret").expect("hashed");
    let name_len = TextFileKind::PASSWORDS.max_len() / TextFileKind::MAX_USERS - hash.len() - 2;
    loads("check --password-file FILE", "", TextFileKind::MAX_USERS, &|number| {
        format!("{number:0name_len$}:{hash}\n")
    });
    let device = |number| {
        format!("user d{number}\ntopic write plant/d{number}/up/#\ntopic read plant/d{number}/down/#\n\n")
    };
    loads("check --acl-file FILE", "", 1_000_000, &device);
    let import = format!("import emqx FILE --password-file {}", files.path("users"));
    let user = |number| format!("{number:040},{number:064x},{number:016x}\n");
    loads(&import, "user_id,password_hash,salt\n", TextFileKind::MAX_USERS - 1, &user);
}
