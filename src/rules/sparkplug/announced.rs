//! The names and types in a birth, which later messages may leave out.

use std::collections::HashMap;

use super::schema::{Metric, Parameter};
use super::value::is_sign_unknown;

/// The metrics of a birth, or the members of one of its templates.
#[derive(Debug, Default)]
pub(super) struct SparkplugBirthMetrics {
    names: HashMap<u64, String>,
    types: HashMap<String, u32>,
    parameter_types: HashMap<String, u32>,
    templates: HashMap<String, SparkplugBirthMetrics>,
}

impl SparkplugBirthMetrics {
    pub fn of(metrics: Vec<Metric>, parameters: Vec<Parameter>) -> SparkplugBirthMetrics {
        let parameter_types = parameters.into_iter().filter_map(|it| it.name.zip(it.r#type)).collect();
        let mut announced = SparkplugBirthMetrics { parameter_types, ..SparkplugBirthMetrics::default() };
        for Metric { name, alias, datatype, template_value, .. } in metrics {
            let Some(name) = name else { continue };
            announced.names.extend(alias.map(|alias| (alias, name.clone())));
            announced.templates.extend(
                template_value.map(|it| (name.clone(), SparkplugBirthMetrics::of(it.metrics, it.parameters))),
            );
            announced.types.extend(datatype.map(|datatype| (name, datatype)));
        }
        announced
    }

    /// Gives metrics the names and types that they lack. The names may take `room` bytes. Fails for a number that may be negative,
    /// and whose type stays unknown.
    pub fn complete(&self, metrics: &mut [Metric], room: &mut usize) -> Result<(), String> {
        let unknown = SparkplugBirthMetrics::default();
        for metric in metrics {
            if metric.name.as_ref().is_none_or(String::is_empty) {
                metric.name = metric.alias.and_then(|alias| self.names.get(&alias)).cloned();
                let added = metric.name.as_ref().map_or(0, String::len);
                *room = room.checked_sub(added).ok_or("the names of its metrics are too long")?;
            }
            let name = metric.name.as_deref().unwrap_or_default();
            metric.datatype = given_or_birth_datatype(metric.datatype, &self.types, name);
            if is_sign_unknown(metric) {
                return Err("a number may be negative, and has no type: set sparkplug_aware, and ask the device for a rebirth".to_owned());
            }
            if let Some(template) = &mut metric.template_value {
                let members = self.templates.get(name).unwrap_or(&unknown);
                members.complete(&mut template.metrics, room)?;
                for parameter in &mut template.parameters {
                    let name = parameter.name.as_deref().unwrap_or_default();
                    parameter.r#type =
                        given_or_birth_datatype(parameter.r#type, &members.parameter_types, name);
                }
            }
        }
        Ok(())
    }
}

/// Returns the type that was given, or else the announced one. Type 0 is *unknown*.
fn given_or_birth_datatype(given: Option<u32>, announced: &HashMap<String, u32>, name: &str) -> Option<u32> {
    given.filter(|it| *it != 0).or_else(|| announced.get(name).copied())
}
