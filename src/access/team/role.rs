//! The roles of operators, and the rights that they give.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

/// The right that a request needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Right {
    /// None: the answer has no data of the cluster.
    None,
    /// To collect metrics.
    Metrics,
    /// To see nodes, clients and topics.
    Read,
    /// To see the configuration without its secrets, and the audit log.
    Inspect,
    /// To see payloads, and to trace.
    Payloads,
    /// To publish.
    Publish,
    /// To do everything else.
    Change,
}

/// The role of an operator. Each role has the rights of the roles before it.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
#[strum(serialize_all = "snake_case")]
pub enum Role {
    /// Sees the cluster, the audit log, and the configuration without its secrets.
    Viewer,
    /// Also publishes, to any topic.
    Publisher,
    /// May do everything.
    Admin,
}

/// The rights of an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OperatorRights {
    /// The role.
    pub role: Role,
    /// Whether the operator may see payloads and trace. An admin always may.
    #[serde(default)]
    pub payloads: bool,
}

/// The data that a caller without any credential may read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[non_exhaustive]
#[strum(serialize_all = "snake_case")]
pub enum GuestAccess {
    /// Nodes, clients, topics and metrics.
    Read,
    /// Only the metrics, and the list of nodes that have them.
    #[default]
    Metrics,
    /// Nothing.
    None,
}

impl Role {
    /// All roles.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name of the role.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the role with this name, in any letter case.
    pub fn named(name: &str) -> Option<Role> {
        Role::ALL.into_iter().find(|role| role.name().eq_ignore_ascii_case(name))
    }
}

impl OperatorRights {
    /// Returns whether these rights include one.
    pub fn include(self, right: Right) -> bool {
        match right {
            Right::None | Right::Metrics | Right::Read | Right::Inspect => true,
            Right::Payloads => self.payloads || self.role == Role::Admin,
            Right::Publish => self.role >= Role::Publisher,
            Right::Change => self.role == Role::Admin,
        }
    }
}

impl GuestAccess {
    /// All values, the widest first.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value as the setting `http_guests` has it.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns whether guests have a right.
    pub fn includes(self, right: Right) -> bool {
        match right {
            Right::None => true,
            Right::Metrics => self != GuestAccess::None,
            Right::Read => self == GuestAccess::Read,
            Right::Inspect | Right::Payloads | Right::Publish | Right::Change => false,
        }
    }
}
