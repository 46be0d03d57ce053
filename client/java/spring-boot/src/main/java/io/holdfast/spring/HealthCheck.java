package io.holdfast.spring;

import io.holdfast.Consistency;
import io.holdfast.HoldfastClient;
import io.holdfast.error.HoldfastException;
import io.holdfast.model.StoreStatusesQuery;
import java.util.Optional;

/** Checks that the client's credentials are accepted and that the cluster has a quorum. */
record HealthCheck(HoldfastClient client) {
  Optional<String> failure() {
    try {
      // A linearizable read needs a quorum. This one is small, and a key that is limited to some stores may make it.
      client.withConsistency(Consistency.LINEARIZABLE).storeStatuses(StoreStatusesQuery.builder().limit(1).build()).page(null);
      return Optional.empty();
    } catch (HoldfastException error) {
      return Optional.of(error.getMessage());
    }
  }
}
