package io.arrowraft.kv.batch;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;

/**
 * Client metrics for request batching.
 *
 * @param requests number of requests in each batch sent
 * @param unaryFallbacks number of batched requests that had to be resent as unary calls
 * @param streams number of streams opened
 */
record BatchMeters(DistributionSummary requests, Counter unaryFallbacks, Counter streams) {
  static BatchMeters register(MeterRegistry registry) {
    return new BatchMeters(
        DistributionSummary.builder("arrowraft_client_batch_requests")
            .description("Number of requests per batch")
            .register(registry),
        Counter.builder("arrowraft_client_batch_alone_total")
            .description("Number of batched requests that were resent as unary calls")
            .register(registry),
        Counter.builder("arrowraft_client_batch_streams_total")
            .description("Number of batch streams opened")
            .register(registry));
  }
}
