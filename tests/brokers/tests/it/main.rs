//! End-to-end tests that need NATS, RabbitMQ, kcat or Kafka.

mod sync;
