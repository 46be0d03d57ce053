//! Maps a record's key to a Kafka partition. Order per key depends on these mappings, so they must never change.

use murmur2::{KAFKA_SEED, murmur2};

/// The hash function that assigns keys to partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Partitioner {
    /// CRC-32, the default of librdkafka.
    #[default]
    Crc32,
    /// MurmurHash2 without its sign bit, the default of the Java client.
    Murmur2,
}

impl Partitioner {
    /// The partition of `key` in a topic that has `count` of them.
    pub fn partition(self, key: &[u8], count: usize) -> usize {
        let hash = match self {
            Self::Crc32 => crc32fast::hash(key),
            Self::Murmur2 => murmur2(key, KAFKA_SEED) & 0x7fff_ffff,
        };
        hash as usize % count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The partitions are those that the producer of kafka-clients 4.4.0 chose in a topic with seven.
    #[test]
    fn murmur2_agrees_with_the_java_producer() {
        let keys =
            ["a", "ab", "abc", "stock.S1.A", "stock.S1.AB", "stock.S1.ABC", "stock.K%C3%B6ln.A", "order.1"];
        assert_eq!(
            keys.map(|key| Partitioner::Murmur2.partition(key.as_bytes(), 7)),
            [5, 0, 4, 2, 1, 1, 0, 6]
        );
    }

    /// The number is the check value of CRC-32.
    #[test]
    fn the_default_is_the_whole_crc32() {
        assert_eq!(Partitioner::default().partition(b"123456789", 1000), 0xcbf4_3926 % 1000);
    }
}
