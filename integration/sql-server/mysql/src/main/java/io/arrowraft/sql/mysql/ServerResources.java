package io.arrowraft.sql.mysql;

import io.arrowraft.config.Configuration;
import io.arrowraft.rpc.grpc.tls.ServerCertificate;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.mysql.wire.PacketMemoryPool;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The resources that all connections of a server share.
 *
 * @param certificate empty if TLS is disabled
 */
record ServerResources(
    SqlEngine engine,
    Optional<ServerCertificate> certificate,
    PasswordKey passwordKey,
    PacketMemoryPool memory,
    LongSupplier uptimeSeconds,
    LongAdder commands) {
  Configuration settings() {
    return engine.context().settings();
  }
}
