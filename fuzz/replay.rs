//! The test that each crate with fuzz targets includes in its module `fuzz`.

#[test]
fn what_was_found_before_does_no_harm() {
    let package = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
    let corpus =
        package.ancestors().map(|it| it.join("fuzz/corpus")).find(|it| it.is_dir()).expect("a corpus");
    for (name, run) in super::TARGETS {
        let files = std::fs::read_dir(corpus.join(name)).expect("a corpus");
        let files = Vec::from_iter(files.map(|it| it.expect("a file").path()));
        assert!(!files.is_empty(), "{name} has no corpus");
        for file in files {
            println!("{}", file.display());
            run(&std::fs::read(file).expect("a readable file"));
        }
    }
}
