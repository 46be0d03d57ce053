//! Builds one table of all performance targets from the JSON results in a directory, including those of earlier runs.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::{LARGE_GROWTH, table};
use crate::failure::{During, Result};
use crate::parts::{Part, Ratio};

/// Renders the table from the results in `directory`.
///
/// # Errors
/// Fails if a result file exists but cannot be parsed.
pub fn block(directory: &Path) -> Result<String> {
    let mut goals = Vec::new();
    for part in Part::all().into_iter().map(Part::name).chain([LARGE_GROWTH]) {
        let file = directory.join(format!("{part}.json"));
        if file.exists() {
            let text = fs::read_to_string(&file).during(file.display())?;
            goals.extend(of_part(part, &text).during(file.display())?);
        }
    }
    Ok(table::ratios(&goals))
}

fn of_part(part: &str, text: &str) -> serde_json::Result<Vec<Ratio>> {
    let results: Value = serde_json::from_str(text)?;
    let ratios: Vec<Ratio> = serde_json::from_value(results["figures"]["ratios"].clone())?;
    let goals = ratios.into_iter().filter(|ratio| ratio.goal.is_some());
    Ok(goals.map(|ratio| Ratio { name: format!("{part}: {}", ratio.name), ..ratio }).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goals_table_omits_ratios_without_a_goal_and_marks_misses() {
        let text = r#"{"figures": {"ratios": [
            {"name": "a / b", "spread": {"min": 1, "median": 2, "max": 4}, "goal": {"atLeast": 3}},
            {"name": "b / a", "spread": {"min": 1, "median": 1, "max": 1}, "goal": null}]}}"#;
        let table = table::ratios(&of_part("hot", text).unwrap());
        let rows: Vec<&str> = table.lines().skip(2).collect();
        assert_eq!(rows, ["| hot: a / b | 1.00 |   2.00 | 4.00 | ≥ 3.00 | **missed** |"]);
        assert!(of_part("hot", "{}").is_err());
    }
}
