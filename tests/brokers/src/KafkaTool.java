import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java client, for kafka_cluster.rs. It reads one command a line, and ends each response with an empty line. */
public class KafkaTool {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0]);
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; System.out.println()) {
            var words = List.of(line.split(" "));
            try (var admin = Admin.create(config)) {
                switch (words.get(0)) {
                    case "brokers" -> System.out.println(admin.describeCluster().nodes().get().size());
                    case "create" -> create(admin, config, words.get(1), words.get(2), words.get(3), words.get(4));
                    case "quota" -> limit(admin, words.get(1), Double.parseDouble(words.get(2)));
                    case "produce" -> produce(config, words.get(1), words.subList(2, words.size()));
                    case "consume" -> consume(config, words.get(1));
                    default -> throw new IllegalArgumentException(line);
                }
            }
        }
    }

    /** Creates a topic, and waits until the leader of each partition serves it. */
    static void create(Admin admin, Map<String, Object> config, String name, String partitions, String replicas, String codec)
            throws Exception {
        var topic = new NewTopic(name, Integer.parseInt(partitions), Short.parseShort(replicas));
        admin.createTopics(List.of(topic.configs(Map.of("compression.type", codec)))).all().get();
        var all = IntStream.range(0, topic.numPartitions()).mapToObj(index -> new TopicPartition(name, index)).toList();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.endOffsets(all);
        }
    }

    static void limit(Admin admin, String user, double bytesPerSecond) throws Exception {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user));
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate)))).all().get();
    }

    /** Sends one message for each key, and prints the partitions that the default partitioner chose. */
    static void produce(Map<String, Object> config, String topic, List<String> keys) throws Exception {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            var sent = new ArrayList<Future<RecordMetadata>>();
            for (String key : keys) sent.add(producer.send(new ProducerRecord<>(topic, key, "{}")));
            for (var result : sent) System.out.println(result.get().partition());
        }
    }

    /** Prints the partition, key and value of every message. */
    static void consume(Map<String, Object> config, String topic) {
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            var partitions = consumer.partitionsFor(topic).stream().map(p -> new TopicPartition(topic, p.partition())).toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (var message : consumer.poll(Duration.ofMillis(200))) {
                    System.out.println(message.partition() + " " + message.key() + " " + message.value());
                }
            }
        }
    }
}
