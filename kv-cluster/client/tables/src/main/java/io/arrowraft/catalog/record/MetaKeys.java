package io.arrowraft.catalog.record;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.TableName;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Key layout of table metadata and counters. Names cannot contain a slash, so the keys of one
 * namespace have a unique common prefix.
 */
public final class MetaKeys {
  private static final String ROOT = "m/arrowraft/";
  private static final String NAMESPACES = ROOT + "namespace/";
  private static final String TABLES = ROOT + "table/";
  private static final String VIEWS = ROOT + "view/";
  private static final String USERS = ROOT + "user/";
  private static final String JOBS = ROOT + "job/";
  private static final String ENDED = ROOT + "ended-job/";
  private static final String FILLS = ROOT + "fill/";
  private static final String RECLAIMS = ROOT + "reclaim/";
  private static final String DROPPED = ROOT + "dropped/";
  private static final String BACKUP_JOBS = ROOT + "backup/job/";

  private static final String SESSION_LEASES = ROOT + "session/lease/";
  private static final String SESSION_LOCKS = ROOT + "session/lock/";

  private MetaKeys() {}

  /** Returns the common prefix of all metadata keys. */
  public static Bytes all() {
    return Bytes.ofUtf8(ROOT);
  }

  /** Returns the key of the progress record of an unfinished backup restore. */
  public static Bytes restore() {
    return Bytes.ofUtf8(ROOT + "restore");
  }

  /** Returns the key that records the last successful backup. */
  public static Bytes lastBackup() {
    return Bytes.ofUtf8(ROOT + "backup/last");
  }

  /** Returns the key that records the progress of a running backup or restore. */
  public static Bytes backupJob(String kind, String location) {
    return Bytes.ofUtf8(BACKUP_JOBS + kind + "/" + location.replace('\n', ' '));
  }

  public static Bytes backupJobs() {
    return Bytes.ofUtf8(BACKUP_JOBS);
  }

  /** Returns the prefix of the binlog that the SQL servers write. Backups do not contain it. */
  public static Bytes binlog() {
    return Bytes.ofUtf8(ROOT + "binlog/");
  }

  public static Bytes namespace(String namespace) {
    return Bytes.ofUtf8(NAMESPACES + namespace);
  }

  public static Bytes namespaces() {
    return Bytes.ofUtf8(NAMESPACES);
  }

  public static String namespaceOf(Bytes key) {
    return text(key).substring(NAMESPACES.length());
  }

  public static Bytes table(TableName name) {
    return Bytes.ofUtf8(TABLES + name.namespace() + "/" + name.name());
  }

  public static Bytes tables() {
    return Bytes.ofUtf8(TABLES);
  }

  public static Bytes tables(String namespace) {
    return Bytes.ofUtf8(TABLES + namespace + "/");
  }

  public static TableName tableOf(Bytes key) {
    String[] parts = text(key).substring(TABLES.length()).split("/", 2);
    return new TableName(parts[0], parts[1]);
  }

  public static Bytes view(TableName name) {
    return Bytes.ofUtf8(VIEWS + name.namespace() + "/" + name.name());
  }

  public static Bytes views() {
    return Bytes.ofUtf8(VIEWS);
  }

  public static Bytes views(String namespace) {
    return Bytes.ofUtf8(VIEWS + namespace + "/");
  }

  public static TableName viewOf(Bytes key) {
    String[] parts = text(key).substring(VIEWS.length()).split("/", 2);
    return new TableName(parts[0], parts[1]);
  }

  /**
   * Returns the key that a transaction deletes if it creates a namespace, so that it conflicts with
   * one that creates the same name in another case. It never has a value.
   */
  public static Bytes nameGuard(String namespace) {
    return Bytes.ofUtf8(ROOT + "name-guard/" + folded(namespace));
  }

  /**
   * Returns the key that a transaction deletes if it gives a table or a view this name, changes the
   * table, or adds a foreign key to it. It never has a value.
   */
  public static Bytes nameGuard(TableName name) {
    return nameGuard(name.toString());
  }

  /** Returns equal strings exactly if {@link String#equalsIgnoreCase} holds. */
  private static String folded(String name) {
    int[] points =
        name.codePoints().map(Character::toUpperCase).map(Character::toLowerCase).toArray();
    return new String(points, 0, points.length);
  }

  /** Returns the key of the state of the replication from MySQL into a namespace. */
  public static Bytes replication(String namespace) {
    return Bytes.ofUtf8(ROOT + "replication/" + namespace);
  }

  public static Bytes replications() {
    return replication("");
  }

  /** Returns the key of the state of one table of a replication. */
  public static Bytes replicatedTable(String namespace, String table) {
    return Bytes.ofUtf8(ROOT + "replicated-table/" + namespace + "/" + table);
  }

  /** Returns the key of a {@link BackReference}. */
  public static Bytes backReference(TableName parent, TableName child) {
    return Bytes.ofUtf8(text(backReferences(parent)) + child);
  }

  public static Bytes backReferences(TableName parent) {
    return Bytes.ofUtf8(ROOT + "referenced/" + parent + "/");
  }

  static TableName childOf(Bytes backReference) {
    String text = text(backReference);
    return TableName.parse(text.substring(text.lastIndexOf('/') + 1));
  }

  /** Returns the key of a user, whose name may contain slashes. */
  public static Bytes user(String name) {
    return Bytes.ofUtf8(USERS + name);
  }

  public static Bytes users() {
    return Bytes.ofUtf8(USERS);
  }

  public static String userOf(Bytes key) {
    return text(key).substring(USERS.length());
  }

  /** Returns the key of the counter that every change of a user increments. */
  public static Bytes usersVersion() {
    return Bytes.ofUtf8(ROOT + "counter/users-version");
  }

  /** Returns the key of the lease of an SQL session. */
  public static Bytes sessionLease(long id) {
    return Bytes.ofUtf8(SESSION_LEASES + HexFormat.of().toHexDigits(id));
  }

  public static Bytes sessionLeases() {
    return Bytes.ofUtf8(SESSION_LEASES);
  }

  /** Returns the key of a lock that an SQL session holds under its lease. */
  public static Bytes sessionLock(String name) {
    return Bytes.ofUtf8(SESSION_LOCKS + name);
  }

  public static Bytes sessionLocks() {
    return Bytes.ofUtf8(SESSION_LOCKS);
  }

  /** Returns the key range of all counters. */
  public static KeyRange counters() {
    return KeyRange.prefix(Bytes.ofUtf8(ROOT + "counter/").unsafeArray());
  }

  /** Returns a range that spans the counters and the schemas, which count columns and indexes. */
  public static KeyRange issuedIds() {
    return new KeyRange(counters().start(), endOf(tables()));
  }

  /** Returns the key of the timestamp of the last unsafe recovery whose counters were repaired. */
  public static Bytes repairedRecovery() {
    return Bytes.ofUtf8(ROOT + "counter/repaired-recovery");
  }

  public static Bytes tableIds() {
    return Bytes.ofUtf8(ROOT + "counter/table-id");
  }

  /** Returns the key whose versions record the table ids that stores have reserved for users. */
  public static Bytes tableIdReservations() {
    return Bytes.ofUtf8(ROOT + "table-id-reservation");
  }

  public static Bytes rowIds(long tableId) {
    return Bytes.ofUtf8(ROOT + "counter/row-id/" + tableId);
  }

  /** Returns the key of a table's planner statistics, which are deleted together with its rows. */
  public static Bytes statistics(long tableId) {
    return Bytes.ofUtf8(ROOT + "statistics/" + tableId);
  }

  /**
   * Returns the key that records the last batch that a stream wrote to a table. See {@link
   * StreamMarkers}.
   */
  public static Bytes streamMarker(long tableId, String stream) {
    return Bytes.ofUtf8(ROOT + "stream-marker/" + tableId + "/" + stream);
  }

  public static Bytes streamMarkers(long tableId) {
    return streamMarker(tableId, "");
  }

  public static String streamOf(Bytes markerKey) {
    return text(markerKey).substring(ROOT.length()).split("/", 3)[2];
  }

  /** Returns the key of an unfinished schema change. These keys sort by job id. */
  public static Bytes job(long id) {
    return Bytes.ofUtf8(JOBS + HexFormat.of().toHexDigits(id));
  }

  public static Bytes jobs() {
    return Bytes.ofUtf8(JOBS);
  }

  /**
   * Returns the key of the progress record for one row range that a schema change scans. The record
   * contains keys of rows, so its key names the table whose readers may see it.
   */
  public static Bytes fillPart(long tableId, long jobId, int part) {
    return Bytes.ofUtf8(text(fillParts(tableId, jobId)) + HexFormat.of().toHexDigits(part));
  }

  public static Bytes fillParts(long tableId, long jobId) {
    return Bytes.ofUtf8(text(fillParts(tableId)) + HexFormat.of().toHexDigits(jobId) + "/");
  }

  public static Bytes fillParts(long tableId) {
    return Bytes.ofUtf8(FILLS + tableId + "/");
  }

  /** Returns the prefix of the backfill progress records of all schema changes. */
  public static Bytes fillParts() {
    return Bytes.ofUtf8(FILLS);
  }

  /** Returns the key of the final record of a finished schema change. */
  public static Bytes endedJob(long id) {
    return Bytes.ofUtf8(ENDED + HexFormat.of().toHexDigits(id));
  }

  /** Returns the key of the delete-range task of a dropped table or index. */
  public static Bytes reclaim(long id) {
    return Bytes.ofUtf8(RECLAIMS + HexFormat.of().toHexDigits(id));
  }

  public static Bytes reclaims() {
    return Bytes.ofUtf8(RECLAIMS);
  }

  /** Returns the key that records the recent drop of a table with this name. */
  public static Bytes dropped(TableName name) {
    return Bytes.ofUtf8(DROPPED + name.namespace() + "/" + name.name());
  }

  public static Bytes droppedNames() {
    return Bytes.ofUtf8(DROPPED);
  }

  /** Extracts the id from the key of a job, a backfill part or a delete-range task. */
  public static long numberOf(Bytes key) {
    String text = text(key);
    return HexFormat.fromHexDigitsToLong(text.substring(text.lastIndexOf('/') + 1));
  }

  /**
   * Returns the exclusive upper bound of all keys that start with {@code prefix}. The last byte of
   * the prefix must not be 0xFF.
   */
  public static Bytes endOf(Bytes prefix) {
    byte[] end = Arrays.copyOf(prefix.unsafeArray(), prefix.length());
    end[end.length - 1]++;
    return Bytes.wrap(end);
  }

  private static String text(Bytes key) {
    return new String(key.unsafeArray(), java.nio.charset.StandardCharsets.UTF_8);
  }

  /** Returns the prefix of the records of completed jobs. */
  public static Bytes endedJobs() {
    return Bytes.ofUtf8(ENDED);
  }
}
