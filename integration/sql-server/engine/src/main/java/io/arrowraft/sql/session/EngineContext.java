package io.arrowraft.sql.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.config.Configuration;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.sql.spi.EngineServices;
import io.micrometer.core.instrument.MeterRegistry;

/** The resources that all sessions of a server share. */
public record EngineContext(
    Configuration settings,
    ClusterLocation location,
    AsyncClient client,
    MeterRegistry meters,
    EngineServices services) {}
