package io.arrowraft.sql.mysql;

import io.arrowraft.config.Configuration;
import io.arrowraft.rpc.grpc.tls.ServerCertificate;
import io.arrowraft.sql.SqlEngine;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The resources that all connections of a server share.
 *
 * @param certificate empty if TLS is disabled
 * @param freeMemory the bytes that connections may still reserve
 */
record ServerResources(
    SqlEngine engine,
    Optional<ServerCertificate> certificate,
    PasswordKey passwordKey,
    AtomicLong freeMemory,
    LongSupplier uptimeSeconds,
    LongAdder commands) {
  Configuration settings() {
    return engine.context().settings();
  }
}
