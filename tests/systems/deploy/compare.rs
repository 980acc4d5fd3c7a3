//! `benches/compare`, which puts the same load on several brokers, `benches/growth` and `benches/cluster`.

use support::needs::has_program;

use std::process::Command;

#[test]
#[ignore = "needs python3"]
fn brokers_are_compared() {
    if !has_program("python3") {
        return;
    }
    let rumormq = env!("CARGO_BIN_EXE_rumormq");
    let other = format!(
        "other={rumormq} run --in-memory --mqtt 127.0.0.1:{{port}} --http 127.0.0.1:{{other}} --cluster 127.0.0.1:0"
    );
    let compared = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/benches/compare"))
        .args(["--rumormq", rumormq, "--only", "rumormq", "--broker", &other])
        .args(["--runs", "1", "--duration", "200ms", "--scenario", "pairs-1", "--scenario", "slow"])
        .output()
        .expect("it starts");
    let (table, error) =
        (String::from_utf8_lossy(&compared.stdout), String::from_utf8_lossy(&compared.stderr));
    let (rates, costs) = table.split_once("\n\n").unwrap_or_else(|| panic!("two tables: {table}{error}"));
    let lines: Vec<&str> = rates.lines().collect();
    assert_eq!(lines.first(), Some(&"| | rumormq | other |"), "{error}");
    assert_eq!(lines.len(), 5, "deliveries and two latencies: {table}");
    for line in &lines[2..] {
        let cells: Vec<&str> = line.split('|').skip(2).take(2).map(str::trim).collect();
        let is_measured = |cell: &&str| cell.replace(',', "").parse::<u64>().is_ok_and(|median| median > 0);
        assert!(cells.iter().all(is_measured), "{line}");
    }
    let busy = costs.lines().find(|row| row.starts_with("| 10 pairs, QoS 1 |")).expect("a row");
    let micros: Vec<f64> =
        busy.split('|').skip(2).take(2).filter_map(|cell| cell.trim().parse().ok()).collect();
    assert!(micros.len() == 2 && micros.iter().all(|micros| *micros > 0.0), "{costs}");
}

#[test]
#[ignore = "needs python3"]
fn costs_are_drawn_over_sizes() {
    if !has_program("python3") {
        return;
    }
    let picture = std::env::temp_dir().join(format!("growth-{}.svg", std::process::id()));
    let measured = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/benches/growth"))
        .args(["--rumormq", env!("CARGO_BIN_EXE_rumormq"), "--duration", "2"])
        .args(["--series", "fan-out", "--most", "10", "--svg"])
        .arg(&picture)
        .output()
        .expect("it starts");
    let table = String::from_utf8_lossy(&measured.stdout).into_owned();
    let row = table.lines().last().expect("a row");
    assert_eq!(row.matches(" µs").count(), 2, "{table}{}", String::from_utf8_lossy(&measured.stderr));
    let drawn = std::fs::read_to_string(&picture).expect("a picture");
    let _ = std::fs::remove_file(&picture);
    assert_eq!(drawn.matches("<circle").count(), 2, "{drawn}");
}

#[test]
#[ignore = "needs python3"]
fn clusters_are_measured() {
    if !has_program("python3") {
        return;
    }
    let measured = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/benches/cluster"))
        .args(["--rumormq", env!("CARGO_BIN_EXE_rumormq"), "--runs", "1", "--duration", "1"])
        .args(["--part", "members", "--nodes", "2", "--part", "routes", "--routes", "2500"])
        .output()
        .expect("it starts");
    let table = String::from_utf8_lossy(&measured.stdout);
    assert!(measured.status.success(), "{table}{}", String::from_utf8_lossy(&measured.stderr));
    for figure in ["% of a processor", "SUBACK", "a crash is known", "has 2,500 routes"] {
        let median = table.lines().find(|row| row.contains(figure)).and_then(|row| row.split('|').nth(2));
        let median: Option<f64> = median.and_then(|cell| cell.trim().replace(',', "").parse().ok());
        assert!(median > Some(0.0), "{figure}: {table}");
    }
}
