//! Names the processes of a local cluster.

use std::fmt::{self, Display};
use std::str::FromStr;

/// The largest cluster, which keeps node numbers to one digit and all ports within 1000 of the base port.
pub const MAX_NODES: u8 = 9;

/// A node, a service, the store agent or its link, the back office or its pages' relay, or the sample chain's trade.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Component {
    /// The node with this number.
    Node(u8),
    /// The order service.
    Order,
    /// The sync service.
    Sync,
    /// The relay through which the agent reaches the nodes.
    Link,
    /// The store agent.
    Agent,
    /// The back office.
    Office,
    /// The relay through which a browser reaches the nodes' pages without a certificate warning.
    Pages,
    /// The sample chain's tills and web shop.
    Trade,
}

impl Component {
    pub(crate) const SERVICES: [Self; 2] = [Self::Order, Self::Sync];
    /// The components that `--agent` adds.
    pub(crate) const STORE: [Self; 2] = [Self::Link, Self::Agent];

    pub(crate) fn is_node(self) -> bool {
        matches!(self, Self::Node(_))
    }

    pub(crate) fn program(self) -> &'static str {
        match self {
            Self::Node(_) => "holdfast-node",
            Self::Order => "holdfast-order",
            Self::Sync => "holdfast-sync",
            Self::Link | Self::Office | Self::Pages | Self::Trade => "holdfast",
            Self::Agent => "holdfast-agent",
        }
    }

    /// The subcommand of a component that this executable runs itself.
    pub(crate) fn subcommand(self) -> Option<&'static [&'static str]> {
        match self {
            Self::Link => Some(&["dev", "relay"]),
            Self::Office => Some(&["office"]),
            Self::Pages => Some(&["dev", "pages"]),
            Self::Trade => Some(&["dev", "trade"]),
            Self::Node(_) | Self::Order | Self::Sync | Self::Agent => None,
        }
    }

    pub(crate) fn dir_name(self) -> String {
        self.to_string().replace(' ', "-")
    }
}

impl Display for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(id) => write!(f, "node {id}"),
            Self::Order => f.write_str("order"),
            Self::Sync => f.write_str("sync"),
            Self::Link => f.write_str("link"),
            Self::Agent => f.write_str("agent"),
            Self::Office => f.write_str("office"),
            Self::Pages => f.write_str("pages"),
            Self::Trade => f.write_str("trade"),
        }
    }
}

impl FromStr for Component {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match (text, text.parse()) {
            ("order", _) => Ok(Self::Order),
            ("sync", _) => Ok(Self::Sync),
            ("link", _) => Ok(Self::Link),
            ("agent", _) => Ok(Self::Agent),
            ("office", _) => Ok(Self::Office),
            ("pages", _) => Ok(Self::Pages),
            ("trade", _) => Ok(Self::Trade),
            (_, Ok(id @ 1..=MAX_NODES)) => Ok(Self::Node(id)),
            _ => Err("expected a node's number, agent, link, office, pages, trade, order or sync"),
        }
    }
}
