//! Finds the leader of each partition of a sink's topic, and connects to those brokers.

use futures_util::future::{select_ok, try_join_all};
use rskafka::protocol::messages::{MetadataRequest, MetadataResponse};

use super::connection::{Connection, Security};
use crate::sinks::target::Target;

/// A broker that leads some of the topic's partitions.
pub struct Leader {
    /// The connection to the broker.
    pub connection: Connection,
    /// The indexes of the partitions that it leads.
    pub partitions: Vec<usize>,
}

/// Connects to every leader. `known` has the addresses of earlier leaders, for when none of the sink's own servers is reachable.
pub async fn connect(to: &Target, known: &[String]) -> Result<Vec<Leader>, String> {
    let security = Security::load(to)?;
    let metadata = match first_metadata(&to.servers, &security).await {
        Err(error) if known.iter().any(|address| !to.servers.contains(address)) => {
            first_metadata(known, &security).await.map_err(|_| error)?
        }
        result => result?,
    };
    let mut connecting = Vec::new();
    for (address, partitions) in assignments(&metadata, &to.name)? {
        connecting.push(connect_leader(address, partitions, &security));
    }
    try_join_all(connecting).await
}

async fn connect_leader(
    address: String,
    partitions: Vec<usize>,
    security: &Security,
) -> Result<Leader, String> {
    Ok(Leader { connection: Connection::open(&address, security).await?, partitions })
}

/// Queries all of `servers` concurrently, so that an unresponsive one delays nothing.
async fn first_metadata(servers: &[String], security: &Security) -> Result<MetadataResponse, String> {
    let mut requests = Vec::new();
    for address in servers {
        requests.push(Box::pin(metadata(address, security)));
    }
    Ok(select_ok(requests).await?.0)
}

async fn metadata(address: &str, security: &Security) -> Result<MetadataResponse, String> {
    let connection = Connection::open(address, security).await?;
    // A request that named the topic could make the broker create it, with settings that nobody chose.
    let all_topics = MetadataRequest { topics: None, allow_auto_topic_creation: None };
    let hint = if security.sasl.is_none() { "; a SASL listener needs USER:PASSWORD@" } else { "" };
    connection.request(all_topics).await.map_err(|error| format!("{error}{hint}"))
}

/// Returns each leader's address and partitions. Together they are the indexes from zero up to the topic's partition count.
fn assignments(metadata: &MetadataResponse, name: &str) -> Result<Vec<(String, Vec<usize>)>, String> {
    let topic = metadata.topics.iter().find(|topic| topic.name.0 == name);
    let topic = topic.ok_or_else(|| format!("there is no topic {name}, or the user may not describe it"))?;
    if topic.partitions.is_empty() {
        return Err(format!("the topic {name} has no partitions"));
    }
    let mut leaders: Vec<(String, Vec<usize>)> = Vec::new();
    for index in 0..topic.partitions.len() {
        let partition = topic.partitions.iter().find(|found| found.partition_index.0 == index as i32);
        let broker = partition
            .and_then(|partition| metadata.brokers.iter().find(|found| found.node_id == partition.leader_id))
            .ok_or_else(|| format!("partition {index} of the topic {name} has no leader"))?;
        let (host, port) = (broker.host.0.trim_matches(['[', ']']), broker.port.0);
        let address = if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") };
        match leaders.iter_mut().find(|(other, _)| *other == address) {
            Some((_, partitions)) => partitions.push(index),
            None => leaders.push((address, vec![index])),
        }
    }
    Ok(leaders)
}

#[cfg(test)]
mod tests {
    use rskafka::protocol::messages::{
        MetadataResponseBroker, MetadataResponsePartition, MetadataResponseTopic,
    };
    use rskafka::protocol::primitives::{Array, Int32, String_};

    use super::*;

    /// Two brokers, and a topic `t` with these pairs of partition and leader.
    fn cluster(partitions: &[(i32, i32)]) -> MetadataResponse {
        let broker = |(id, host): (i32, &str)| MetadataResponseBroker {
            node_id: Int32(id),
            host: String_(host.to_owned()),
            port: Int32(9092),
            rack: None,
        };
        let partition = |&(index, leader): &(i32, i32)| MetadataResponsePartition {
            error: None,
            partition_index: Int32(index),
            leader_id: Int32(leader),
            replica_nodes: Array(None),
            isr_nodes: Array(None),
        };
        let (name, partitions) = (String_("t".to_owned()), partitions.iter().map(partition).collect());
        MetadataResponse {
            throttle_time_ms: None,
            brokers: [(1, "a"), (2, "::1")].map(broker).into(),
            cluster_id: None,
            controller_id: None,
            topics: vec![MetadataResponseTopic { error: None, name, is_internal: None, partitions }],
        }
    }

    #[test]
    fn partitions_are_grouped_by_leader_in_whatever_order_they_are_listed() {
        assert_eq!(
            assignments(&cluster(&[(2, 1), (0, 1), (1, 2)]), "t").unwrap(),
            [("a:9092".to_owned(), vec![0, 2]), ("[::1]:9092".to_owned(), vec![1])]
        );
    }

    #[test]
    fn keys_are_not_spread_over_fewer_partitions_while_one_is_offline() {
        for partitions in [[(0, 1), (1, -1)], [(0, 1), (2, 1)]] {
            let error = assignments(&cluster(&partitions), "t").unwrap_err();
            assert_eq!(error, "partition 1 of the topic t has no leader");
        }
    }
}
