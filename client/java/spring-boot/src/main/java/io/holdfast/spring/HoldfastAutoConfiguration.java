package io.holdfast.spring;

import io.holdfast.AsyncHoldfastClient;
import io.holdfast.ClientBuilder;
import io.holdfast.HoldfastClient;
import io.holdfast.TokenProvider;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Provides the clients, unless the application defines its own. A {@link TokenProvider} bean overrides the API key. */
@AutoConfiguration
@EnableConfigurationProperties(HoldfastProperties.class)
@Import(HealthConfiguration.class)
public class HoldfastAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  HoldfastClient holdfastClient(HoldfastProperties properties, ObjectProvider<TokenProvider> tokens) {
    ClientBuilder builder = HoldfastClient.builder();
    Optional.ofNullable(properties.endpoints()).ifPresent(it -> builder.endpoints(String.join(",", it)));
    text(properties.ca()).map(Path::of).ifPresent(builder::ca);
    text(properties.apiKeyFile()).map(Path::of).ifPresent(builder::apiKeyFile);
    text(properties.apiKey()).ifPresent(builder::apiKey);
    tokens.ifAvailable(builder::tokenProvider);
    Optional.ofNullable(properties.timeout()).ifPresent(builder::timeout);
    Optional.ofNullable(properties.attemptTimeout()).ifPresent(builder::attemptTimeout);
    Optional.ofNullable(properties.connectTimeout()).ifPresent(builder::connectTimeout);
    Optional.ofNullable(properties.coalesce()).ifPresent(builder::coalesce);
    return builder.build();
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  AsyncHoldfastClient asyncHoldfastClient(HoldfastClient client) {
    return client.async();
  }

  private static Optional<String> text(String value) {
    return Optional.ofNullable(value).filter(it -> !it.isEmpty());
  }
}
