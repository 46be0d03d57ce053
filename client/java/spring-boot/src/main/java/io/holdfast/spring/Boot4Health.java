package io.holdfast.spring;

import io.holdfast.HoldfastClient;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the health indicator under Spring Boot 4. The health API's package differs between versions. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnProperty(name = "management.health.holdfast.enabled", matchIfMissing = true)
class Boot4Health {
  @Bean
  @ConditionalOnMissingBean(name = "holdfastHealthIndicator")
  HealthIndicator holdfastHealthIndicator(HoldfastClient client, HoldfastProperties properties) {
    var check = new HealthCheck(client.withTimeout(properties.healthTimeout()));
    return () -> check.failure().map(it -> Health.down().withDetail("error", it)).orElseGet(Health::up).build();
  }
}
