//! Names the processes of a local cluster.

use std::fmt::{self, Display};
use std::str::FromStr;

/// The largest cluster, which keeps node numbers to one digit and all ports within 1000 of the base port.
pub const MAX_NODES: u8 = 9;

/// A node or a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Component {
    Node(u8),
    Order,
    Sync,
}

impl Component {
    pub const SERVICES: [Self; 2] = [Self::Order, Self::Sync];

    pub fn is_node(self) -> bool {
        matches!(self, Self::Node(_))
    }

    pub fn program(self) -> &'static str {
        match self {
            Self::Node(_) => "holdfast-node",
            Self::Order => "holdfast-order",
            Self::Sync => "holdfast-sync",
        }
    }

    pub fn dir_name(self) -> String {
        self.to_string().replace(' ', "-")
    }
}

impl Display for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(id) => write!(f, "node {id}"),
            Self::Order => f.write_str("order"),
            Self::Sync => f.write_str("sync"),
        }
    }
}

impl FromStr for Component {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match (text, text.parse()) {
            ("order", _) => Ok(Self::Order),
            ("sync", _) => Ok(Self::Sync),
            (_, Ok(id @ 1..=MAX_NODES)) => Ok(Self::Node(id)),
            _ => Err("expected a node's number, order or sync"),
        }
    }
}
