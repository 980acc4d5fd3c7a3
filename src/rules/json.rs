//! Reads JSON into values.

use std::fmt;

use serde::de::{DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::{ObjectFields, Value};

/// serde_json rounds whole numbers beyond 64 bits, such as those of SIM cards. None of them is smaller than this.
const JSON_BIG_INTEGER_MIN: f64 = i64::MAX as f64;

impl Value {
    /// Parses JSON, which nests at most 128 levels deep. Whole numbers of up to 38 digits stay exact.
    pub fn parse_json(bytes: &[u8]) -> Result<Value, serde_json::Error> {
        let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
        let mut deserializer = serde_json::Deserializer::from_slice(json);
        let value = JsonValueReader { unsearched: json }.deserialize(&mut deserializer)?;
        deserializer.end().map(|()| value)
    }
}

impl<'de> Deserialize<'de> for Value {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Value, D::Error> {
        JsonValueReader { unsearched: &[] }.deserialize(deserializer)
    }
}

struct JsonValueReader<'a> {
    /// The JSON after the last long number.
    unsearched: &'a [u8],
}

impl<'a> JsonValueReader<'a> {
    /// Returns the digits of the next number that serde_json gives as a float of at least [`JSON_BIG_INTEGER_MIN`].
    fn next_long_number(&mut self) -> Option<&'a str> {
        let mut is_in_text = false;
        loop {
            let length = match self.unsearched.first()? {
                b'\\' => 2,
                b'-' | b'0'..=b'9' if !is_in_text => {
                    self.unsearched.iter().take_while(|byte| b"0123456789+-.eE".contains(byte)).count()
                }
                _ => 1,
            };
            let token = str::from_utf8(self.unsearched.split_off(..length)?).unwrap_or_default();
            is_in_text ^= token == "\"";
            if token.parse().is_ok_and(|number: f64| number.abs() >= JSON_BIG_INTEGER_MIN)
                && token.parse::<u64>().is_err()
                && token.parse::<i64>().is_err()
            {
                return Some(token);
            }
        }
    }
}

impl<'de> DeserializeSeed<'de> for &mut JsonValueReader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for &mut JsonValueReader<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Value, E> {
        Ok(truth.into())
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(Value::Int(number.into()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Value, E> {
        Ok(number.into())
    }

    fn visit_f64<E>(self, number: f64) -> Result<Value, E> {
        let exact =
            (number.abs() >= JSON_BIG_INTEGER_MIN).then(|| self.next_long_number()?.parse().ok()).flatten();
        Ok(exact.map_or(Value::Float(number), Value::Int))
    }

    fn visit_str<E>(self, text: &str) -> Result<Value, E> {
        Ok(text.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<Value, A::Error> {
        std::iter::from_fn(|| elements.next_element_seed(&mut *self).transpose()).collect()
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut fields = ObjectFields::new();
        while let Some(name) = entries.next_key()? {
            fields.insert(name, entries.next_value_seed(&mut *self)?);
        }
        Ok(fields.into())
    }
}
