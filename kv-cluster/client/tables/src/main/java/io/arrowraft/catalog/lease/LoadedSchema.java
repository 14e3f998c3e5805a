package io.arrowraft.catalog.lease;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Map;
import java.util.Objects;

/**
 * A table schema and the timestamp interval in which it is known to have been current.
 *
 * @param first the earliest timestamp at which this version was observed
 * @param lease starts at the latest such timestamp; the version was also current in between
 * @param children the back-references at the start of the lease; empty for a historical read
 */
public record LoadedSchema(
    TableSchema schema,
    Timestamp first,
    SchemaLease lease,
    Map<TableName, BackReference> children) {
  public LoadedSchema {
    Objects.requireNonNull(schema, "schema");
  }

  /** Returns the latest timestamp at which this version was observed. */
  Timestamp last() {
    return lease.start();
  }

  /** Returns whether a read at {@code timestamp} may use this schema. */
  boolean isValidAt(Timestamp timestamp) {
    return timestamp.compareTo(first) >= 0 && timestamp.compareTo(lease.end()) <= 0;
  }

  boolean isSameVersion(LoadedSchema other) {
    return isVersion(other.schema);
  }

  boolean isVersion(TableSchema other) {
    return schema.isSameVersion(other);
  }

  /** Merges two observations of the same schema version. */
  LoadedSchema and(LoadedSchema other) {
    LoadedSchema later = last().compareTo(other.last()) >= 0 ? this : other;
    return new LoadedSchema(
        schema,
        first.compareTo(other.first) <= 0 ? first : other.first,
        later.lease,
        later.children);
  }
}
