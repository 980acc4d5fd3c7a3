//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

use crate::*;

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("rule", rule), ("sparkplug", crate::sparkplug::fuzz)];

/// Reads a statement up to the first NUL, and runs it with the rest as the payload. Also reads the bytes as a stored row.
fn rule(data: &[u8]) {
    let _ = Row::decode(data);
    let (sql, payload) = data.split_at(data.iter().position(|byte| *byte == 0).unwrap_or(data.len()));
    let sql = String::from_utf8_lossy(sql);
    let _ = RowTemplate::parse(&sql);
    let Ok(statement) = Statement::parse(&sql) else { return };
    let _ = statement.futility(&sql, true);
    let input =
        RuleInput::new(statement.first_event(), payload.get(1..).unwrap_or_default(), &|name| name.into(), 0);
    let _ = statement.run(&input, &mut RowId::default, &mut |id, fields| {
        let row = Row { id, origin: RowOrigin::default(), fields, reason: None };
        assert_eq!(Row::decode(&row.encode()?), Some(row));
        Ok(())
    });
}

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
