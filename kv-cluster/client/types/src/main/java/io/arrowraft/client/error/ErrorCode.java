package io.arrowraft.client.error;

/**
 * Identifies the cause of an error. The names are stable, so applications may compare and log them.
 */
public enum ErrorCode {
  /** No member of the placement driver responded. */
  PLACEMENT_UNREACHABLE(
      "Check that the placement driver is running and reachable at the configured addresses."),
  /** No store could serve a region before the deadline. */
  REGION_UNAVAILABLE("Check that a majority of the stores are running, then retry."),
  /** A read that is restricted to learners found no usable learner. */
  LEARNER_UNAVAILABLE(
      "Check that the table has learners (`ctl columnar`) and that their stores are running (`ctl"
          + " store`), or allow reads from other replicas."),
  /** Another transaction held a lock until the timeout. */
  LOCK_WAIT_TIMEOUT("Retry after the transaction that holds the lock has finished."),
  /** Another transaction holds a lock, and the call does not wait. */
  LOCK_NOT_AVAILABLE("Retry later, wait for the lock, or skip the locked rows."),
  /** Another transaction wrote a key after this transaction began. */
  WRITE_CONFLICT("Retry the whole transaction."),
  /** The transaction was rolled back to break a deadlock. */
  DEADLOCK(
      "Retry the whole transaction. To avoid deadlocks, lock keys in the same order in all"
          + " transactions."),
  /** The schema of a table changed during the operation. */
  SCHEMA_CHANGED("Retry the whole transaction so that it uses the current schema."),
  /** The transaction was rolled back, for example because its locks expired. */
  TRANSACTION_ABORTED("Retry the whole transaction."),
  /** Garbage collection has passed the timestamp. */
  TIMESTAMP_TOO_OLD(
      "Retry with a newer timestamp. For long reads, register a service safe point or increase"
          + " gc-life-time."),
  /** A store rejected requests until the deadline because it is overloaded. */
  SERVER_BUSY("Reduce the request rate or retry later."),
  /** A batch write made no progress within the stall timeout. */
  STALLED("Reduce the load, add stores, or increase the stall timeout."),
  /** The client has reached its limit of concurrent operations. */
  CLIENT_BUSY(
      "Wait for running operations to finish, or increase the limit in the client options."),
  /** A response exceeds the maximum message size. */
  RESPONSE_TOO_LARGE("Request fewer rows at a time."),
  /** A key exceeds the maximum length. */
  KEY_TOO_LONG("Use a shorter key."),
  /** A key has no bytes. */
  KEY_EMPTY("Use a key of at least one byte."),
  /** An inserted key, primary key or unique index key already exists. */
  KEY_EXISTS("Use a different key, or upsert to replace the existing value."),
  /** A value or a row exceeds the maximum size. */
  VALUE_TOO_LARGE("Split the value across several keys."),
  /** The writes of a transaction exceed the maximum size. */
  TRANSACTION_TOO_LARGE("Split the work into several transactions, or use a bulk load."),
  /** The transaction has already been committed or rolled back. */
  TRANSACTION_FINISHED("Begin a new transaction."),
  /** A later attempt of a task has taken over its part of a distributed transaction. */
  SHARE_TAKEN_OVER("Stop this attempt; a later attempt of the same task has taken over."),
  /** An argument is not valid for the call. */
  INVALID_ARGUMENT("Correct the arguments of the call."),
  /** The namespace does not exist. */
  UNKNOWN_NAMESPACE("Check the namespace name, or create the namespace."),
  /** The namespace still contains tables or views. */
  NAMESPACE_NOT_EMPTY("Drop the tables and views in the namespace first."),
  /** The table does not exist. */
  UNKNOWN_TABLE("Check the table name, or create the table."),
  /** A table or a view already has the name. */
  TABLE_EXISTS("Choose another name, or drop the table first."),
  /** The table or row has no such column. */
  UNKNOWN_COLUMN("Check the column name."),
  /** The index does not exist or is not readable yet. */
  UNKNOWN_INDEX("Check the index name, create the index, or wait until it has been built."),
  /** A schema change was rolled back. */
  SCHEMA_CHANGE_FAILED("Fix the reported problem, then resubmit the schema change."),
  /** No recorded schema change has the id. */
  UNKNOWN_SCHEMA_CHANGE(
      "Check the id, or inspect the table's schema to see whether the change was applied."),
  /** A value does not fit its column, a constraint or the requested Java type. */
  INVALID_VALUE("Use a value that is valid for the column, or omit it if the table generates it."),
  /** A row refers to a row that the parent table of its foreign key does not have. */
  NO_PARENT_ROW("Insert the row that the foreign key refers to first."),
  /** Rows that a foreign key refers to cannot be removed. */
  ROW_IS_REFERENCED("Delete or change the rows that refer to it first, or drop their foreign key."),
  /** The actions of foreign keys cascade through more than 15 levels. */
  CASCADE_TOO_DEEP("Delete or change the deepest rows first."),
  /** A foreign key does not fit its table or its parent table. */
  INVALID_FOREIGN_KEY("Give both tables the columns and keys that the foreign key needs."),
  /** A record class does not match the columns of its table. */
  RECORD_MISMATCH("Change the record class or the table so that they match."),
  /** A table definition or a schema change is not valid. */
  INVALID_SCHEMA("Correct the table schema."),
  /** A server rejected the request. */
  REQUEST_REFUSED("The server rejected the request; see the error message for the reason."),
  /** The role of the client's certificate, or the grants of its user, do not permit the request. */
  PERMISSION_DENIED("Obtain the grant, role or permission that the message names."),
  /** Stored data cannot be decoded or is inconsistent. */
  CORRUPT_DATA("Stop writing and check the stores for data corruption."),
  /** No id can be allocated, because the catalog has not been repaired after an unsafe recovery. */
  RECOVERY_INCOMPLETE("Wait for `arrowraft recover stores` to finish, or run it again."),
  /** The client has been closed. */
  CLIENT_CLOSED("Create a new client."),
  /** A write may or may not have taken effect. */
  OUTCOME_UNKNOWN("Read the data to find out whether the write took effect.");

  private final String remedy;

  ErrorCode(String remedy) {
    this.remedy = remedy;
  }

  /** Returns a suggested corrective action. */
  public String remedy() {
    return remedy;
  }
}
