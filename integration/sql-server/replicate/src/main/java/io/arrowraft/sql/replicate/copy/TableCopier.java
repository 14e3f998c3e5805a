package io.arrowraft.sql.replicate.copy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.SourceValues;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.source.SourceSnapshot;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Copies tables from a snapshot. Thread-safe. */
record TableCopier(
    AsyncClient client,
    SourceSchemas schemas,
    SourceSnapshot snapshot,
    ExecutorService threads,
    int partsMax,
    AtomicLong rowsDone) {
  private static final long PART_ROWS_MIN = 50_000;
  private static final long BUFFER_BYTES = 16 << 20;
  private static final Duration SEAL_TIMEOUT = Duration.ofHours(12);

  CopiedTable copy(TableName target, long estimatedRows) {
    Set<String> widened = new TreeSet<>();
    while (true) {
      try {
        SourceTable table =
            snapshot.read(server -> schemas.describe(server, target.name(), widened));
        return copy(target, table, estimatedRows);
      } catch (TableException problem) {
        if (problem.unsignedColumn().filter(widened::add).isEmpty()) {
          return new CopiedTable(target.name(), null, null, problem.getMessage());
        }
      } catch (InvalidRequestException rejected) {
        if (!Set.of(
                ErrorCode.KEY_EXISTS,
                ErrorCode.INVALID_VALUE,
                ErrorCode.KEY_TOO_LONG,
                ErrorCode.VALUE_TOO_LARGE,
                ErrorCode.INVALID_SCHEMA)
            .contains(rejected.code())) {
          throw rejected;
        }
        return new CopiedTable(
            target.name(),
            null,
            null,
            rejected.code() == ErrorCode.KEY_EXISTS
                ? "two rows have keys that are equal in the replica. Give the keys a collation that its SHOW COLLATION lists"
                : rejected.getMessage());
      } catch (SourceException failure) {
        if (!failure.isUnreadableTable() && !failure.isChangedTable()) {
          throw failure;
        }
        return new CopiedTable(
            target.name(), null, null, failure.isChangedTable() ? null : failure.getMessage());
      }
    }
  }

  private CopiedTable copy(TableName target, SourceTable table, long estimatedRows) {
    TableStage stage =
        client.await(client.tables().stages().stage(withoutRules(target, table.schema())));
    boolean sealed = false;
    try {
      SourceValues values = schemas.valuesOf(table);
      List<CompletableFuture<List<Long>>> parts =
          conditions(table.schema(), estimatedRows).stream()
              .map(
                  condition ->
                      CompletableFuture.supplyAsync(
                          () -> snapshot.read(server -> write(server, values, condition, stage)),
                          threads))
              .toList();
      // Every part ends when its connection is closed.
      CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new)).join();
      client.await(
          stage.seal(parts.stream().flatMap(part -> part.join().stream()).toList()), SEAL_TIMEOUT);
      sealed = true;
      return new CopiedTable(target.name(), table.at(stage.schema().tableId()), stage, null);
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    } finally {
      if (!sealed) {
        client.await(stage.release());
      }
    }
  }

  /** Returns a definition with the same column and index ids, which accepts the source's values. */
  private static TableDefinition withoutRules(TableName name, TableSchema schema) {
    return new TableDefinition(
        name,
        schema.columns().stream()
            .map(
                column ->
                    column.withGenerator(
                        column.generator().filter(ColumnGenerator.Identity.class::isInstance)))
            .map(TableDefinition.ColumnDefinition::of)
            .toList(),
        schema.primaryKeyColumns().stream().map(Column::name).toList(),
        schema.indexes().stream()
            .map(
                index ->
                    new TableDefinition.IndexDefinition(
                        index.name(), index.unique(), index.partsIn(schema)))
            .toList(),
        schema.autoId(),
        schema.properties(),
        List.of());
  }

  /** Divides a large table into equal ranges of its first key column, if that is an integer. */
  private List<String> conditions(TableSchema schema, long estimatedRows) {
    long parts = Math.min(partsMax, estimatedRows / PART_ROWS_MIN);
    Optional<Column> first =
        schema.primaryKeyColumns().stream()
            .findFirst()
            .filter(column -> column.type().isInteger() && DeclaredType.of(column).isNumber());
    if (parts < 2 || first.isEmpty()) {
      return List.of("TRUE");
    }
    String column = SqlQuoting.identifier(first.get().name());
    List<String> ends =
        snapshot.read(
            server ->
                server
                    .query(
                        "SELECT ifnull(min(%1$s), 0), ifnull(max(%1$s), 0) FROM %2$s"
                            .formatted(column, server.qualified(schema.name())))
                    .get(0));
    BigInteger low = new BigInteger(ends.get(0));
    BigInteger width =
        new BigInteger(ends.get(1))
            .subtract(low)
            .divide(BigInteger.valueOf(parts))
            .add(BigInteger.ONE);
    return Stream.iterate(low, width::add)
        .limit(parts)
        .map(start -> "%1$s >= %2$s AND %1$s < %3$s".formatted(column, start, start.add(width)))
        .toList();
  }

  private List<Long> write(
      SourceServer server, SourceValues values, String condition, TableStage stage) {
    StageWriter writer = client.tables().stages().stageWriter(stage.state(), BUFFER_BYTES);
    values.select(
        server,
        condition,
        row -> {
          CompletableFuture<Void> added = writer.add(row);
          if (!added.isDone() || added.isCompletedExceptionally()) {
            client.await(added);
          }
          rowsDone.incrementAndGet();
        });
    return client.await(writer.finish());
  }
}
