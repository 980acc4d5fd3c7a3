//! The messages of Sparkplug B in Protocol Buffers, by chapter 6 of the specification 3.0. The alternatives for a value are
//! plain fields here, which have the same encoding.

use base64::prelude::{BASE64_STANDARD, Engine};
use serde::{Serialize, Serializer};

use super::value::{serialize_data_set, serialize_with_values};

/// Declares messages. Fields that a message lacks are left out of its JSON.
macro_rules! messages {
    ($($name:ident { $($(#[$more:meta])* $field:ident: $kind:ty = ($($encoding:tt)*),)* })*) => {$(
        #[derive(Clone, PartialEq, prost::Message, Serialize)]
        pub(super) struct $name {
            $(#[prost($($encoding)*)] #[serde(skip_serializing_if = "is_default_value")] $(#[$more])* pub $field: $kind,)*
        }
    )*};
}

/// The whole message. Its JSON always has `metrics`.
#[derive(Clone, PartialEq, prost::Message, Serialize)]
pub(super) struct SparkplugPayload {
    #[prost(uint64, optional, tag = "1")]
    #[serde(skip_serializing_if = "is_default_value")]
    pub timestamp: Option<u64>,
    #[prost(message, repeated, tag = "2")]
    #[serde(serialize_with = "serialize_with_values")]
    pub metrics: Vec<Metric>,
    #[prost(uint64, optional, tag = "3")]
    #[serde(skip_serializing_if = "is_default_value")]
    pub seq: Option<u64>,
    #[prost(string, optional, tag = "4")]
    #[serde(skip_serializing_if = "is_default_value")]
    pub uuid: Option<String>,
    #[prost(bytes = "vec", optional, tag = "5")]
    #[serde(skip_serializing_if = "is_default_value", serialize_with = "as_base64")]
    pub body: Option<Vec<u8>>,
}

messages! {
    Metric {
        name: Option<String> = (string, optional, tag = "1"),
        alias: Option<u64> = (uint64, optional, tag = "2"),
        timestamp: Option<u64> = (uint64, optional, tag = "3"),
        datatype: Option<u32> = (uint32, optional, tag = "4"),
        is_historical: Option<bool> = (bool, optional, tag = "5"),
        is_transient: Option<bool> = (bool, optional, tag = "6"),
        is_null: Option<bool> = (bool, optional, tag = "7"),
        metadata: Option<Box<MetaData>> = (message, optional, boxed, tag = "8"),
        properties: Option<Box<PropertySet>> = (message, optional, boxed, tag = "9"),
        int_value: Option<u32> = (uint32, optional, tag = "10"),
        long_value: Option<u64> = (uint64, optional, tag = "11"),
        float_value: Option<f32> = (float, optional, tag = "12"),
        double_value: Option<f64> = (double, optional, tag = "13"),
        boolean_value: Option<bool> = (bool, optional, tag = "14"),
        string_value: Option<String> = (string, optional, tag = "15"),
        #[serde(serialize_with = "as_base64")] bytes_value: Option<Vec<u8>> = (bytes = "vec", optional, tag = "16"),
        #[serde(serialize_with = "serialize_data_set")] dataset_value: Option<Box<DataSet>> = (message, optional, boxed, tag = "17"),
        template_value: Option<Box<Template>> = (message, optional, boxed, tag = "18"),
    }
    MetaData {
        is_multi_part: Option<bool> = (bool, optional, tag = "1"),
        content_type: Option<String> = (string, optional, tag = "2"),
        size: Option<u64> = (uint64, optional, tag = "3"),
        seq: Option<u64> = (uint64, optional, tag = "4"),
        file_name: Option<String> = (string, optional, tag = "5"),
        file_type: Option<String> = (string, optional, tag = "6"),
        md5: Option<String> = (string, optional, tag = "7"),
        description: Option<String> = (string, optional, tag = "8"),
    }
    PropertySet {
        keys: Vec<String> = (string, repeated, tag = "1"),
        #[serde(serialize_with = "serialize_with_values")] values: Vec<PropertyValue> = (message, repeated, tag = "2"),
    }
    PropertySetList {
        propertyset: Vec<PropertySet> = (message, repeated, tag = "1"),
    }
    PropertyValue {
        r#type: Option<u32> = (uint32, optional, tag = "1"),
        is_null: Option<bool> = (bool, optional, tag = "2"),
        int_value: Option<u32> = (uint32, optional, tag = "3"),
        long_value: Option<u64> = (uint64, optional, tag = "4"),
        float_value: Option<f32> = (float, optional, tag = "5"),
        double_value: Option<f64> = (double, optional, tag = "6"),
        boolean_value: Option<bool> = (bool, optional, tag = "7"),
        string_value: Option<String> = (string, optional, tag = "8"),
        propertyset_value: Option<Box<PropertySet>> = (message, optional, boxed, tag = "9"),
        propertysets_value: Option<Box<PropertySetList>> = (message, optional, boxed, tag = "10"),
    }
    DataSet {
        num_of_columns: Option<u64> = (uint64, optional, tag = "1"),
        columns: Vec<String> = (string, repeated, tag = "2"),
        types: Vec<u32> = (uint32, repeated, tag = "3"),
        #[serde(skip)] rows: Vec<DataSetRow> = (message, repeated, tag = "4"),
    }
    DataSetRow {
        elements: Vec<DataSetValue> = (message, repeated, tag = "1"),
    }
    DataSetValue {
        int_value: Option<u32> = (uint32, optional, tag = "1"),
        long_value: Option<u64> = (uint64, optional, tag = "2"),
        float_value: Option<f32> = (float, optional, tag = "3"),
        double_value: Option<f64> = (double, optional, tag = "4"),
        boolean_value: Option<bool> = (bool, optional, tag = "5"),
        string_value: Option<String> = (string, optional, tag = "6"),
    }
    Template {
        version: Option<String> = (string, optional, tag = "1"),
        #[serde(serialize_with = "serialize_with_values")] metrics: Vec<Metric> = (message, repeated, tag = "2"),
        #[serde(serialize_with = "serialize_with_values")] parameters: Vec<Parameter> = (message, repeated, tag = "3"),
        template_ref: Option<String> = (string, optional, tag = "4"),
        is_definition: Option<bool> = (bool, optional, tag = "5"),
    }
    Parameter {
        name: Option<String> = (string, optional, tag = "1"),
        r#type: Option<u32> = (uint32, optional, tag = "2"),
        int_value: Option<u32> = (uint32, optional, tag = "3"),
        long_value: Option<u64> = (uint64, optional, tag = "4"),
        float_value: Option<f32> = (float, optional, tag = "5"),
        double_value: Option<f64> = (double, optional, tag = "6"),
        boolean_value: Option<bool> = (bool, optional, tag = "7"),
        string_value: Option<String> = (string, optional, tag = "8"),
    }
}

fn is_default_value<T: Default + PartialEq>(field: &T) -> bool {
    *field == T::default()
}

fn as_base64<S: Serializer>(bytes: &Option<Vec<u8>>, to: S) -> Result<S::Ok, S::Error> {
    bytes.as_ref().map(|bytes| BASE64_STANDARD.encode(bytes)).serialize(to)
}
