package io.holdfast.spring;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** The {@code holdfast.*} properties. An absent one keeps the default of {@code ClientBuilder}. */
@ConfigurationProperties("holdfast")
public record HoldfastProperties(List<String> endpoints, String ca, String apiKey, String apiKeyFile,
    Duration timeout, Duration attemptTimeout, Duration connectTimeout, Duration healthTimeout, Boolean coalesce) {
  /** Outlasts an election, without holding up a health probe for long. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(3);

  public HoldfastProperties {
    healthTimeout = Objects.requireNonNullElse(healthTimeout, HEALTH_TIMEOUT);
  }

  /** Leaves out the API key. */
  @Override
  public String toString() {
    return "HoldfastProperties[endpoints=" + endpoints + "]";
  }
}
