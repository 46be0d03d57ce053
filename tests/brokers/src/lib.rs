//! NATS, RabbitMQ and Kafka servers for the tests of the sync service's sinks.

mod broker;
mod kafka_cluster;
mod kafka_proxy;
mod nats_operator;

pub use broker::{Broker, KafkaMock, NatsServer, Published, RabbitMqServer};
pub use kafka_cluster::KafkaCluster;
pub use kafka_proxy::{KafkaProxy, ProduceFault};
