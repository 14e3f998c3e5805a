package io.arrowraft.client.table.schema;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Keys of definitions and counters. Names hold no slash, so keys of one namespace share a prefix
 * that no other key has.
 */
public final class MetaKeys {
  private static final String ROOT = "m/arrowraft/";
  private static final String NAMESPACES = ROOT + "namespace/";
  private static final String TABLES = ROOT + "table/";
  private static final String JOBS = ROOT + "job/";
  private static final String ENDED = ROOT + "ended-job/";
  private static final String FILLS = ROOT + "fill/";
  private static final String RECLAIMS = ROOT + "reclaim/";
  private static final String DROPPED = ROOT + "dropped/";

  private MetaKeys() {}

  /** What all of these keys begin with. */
  public static Bytes all() {
    return Bytes.ofUtf8(ROOT);
  }

  /** How far the restore of a backup is that has not ended. */
  public static Bytes restore() {
    return Bytes.ofUtf8(ROOT + "restore");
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

  public static Bytes tableIds() {
    return Bytes.ofUtf8(ROOT + "counter/table-id");
  }

  public static Bytes rowIds(long tableId) {
    return Bytes.ofUtf8(ROOT + "counter/row-id/" + tableId);
  }

  /** What planners have found out about a table's rows; removed when these are destroyed. */
  public static Bytes statistics(long tableId) {
    return Bytes.ofUtf8(ROOT + "statistics/" + tableId);
  }

  /** The marker of the last batch that a stream has written to a table: {@link StreamMarkers}. */
  public static Bytes streamMarker(long tableId, String stream) {
    return Bytes.ofUtf8(ROOT + "stream-marker/" + tableId + "/" + stream);
  }

  static Bytes streamMarkers(long tableId) {
    return streamMarker(tableId, "");
  }

  static String streamOf(Bytes markerKey) {
    return text(markerKey).substring(ROOT.length()).split("/", 3)[2];
  }

  /** Where earlier releases stored a stream's marker, without reference to a table. */
  public static Bytes legacyStreamMarker(String stream) {
    return Bytes.ofUtf8(ROOT + "stream/" + stream);
  }

  /** The numbers of schema changes. */
  public static Bytes jobIds() {
    return Bytes.ofUtf8(ROOT + "counter/job-id");
  }

  /** A schema change that has not ended; keys order as the numbers do. */
  public static Bytes job(long id) {
    return Bytes.ofUtf8(JOBS + HexFormat.of().toHexDigits(id));
  }

  public static Bytes jobs() {
    return Bytes.ofUtf8(JOBS);
  }

  /** How far a part of the rows is that an index is filled from. */
  public static Bytes fillPart(long jobId, int part) {
    return Bytes.ofUtf8(
        FILLS + HexFormat.of().toHexDigits(jobId) + "/" + HexFormat.of().toHexDigits(part));
  }

  public static Bytes fillParts(long jobId) {
    return Bytes.ofUtf8(FILLS + HexFormat.of().toHexDigits(jobId) + "/");
  }

  /** Of all schema changes. */
  public static Bytes fillParts() {
    return Bytes.ofUtf8(FILLS);
  }

  /** How a schema change ended. */
  public static Bytes endedJob(long id) {
    return Bytes.ofUtf8(ENDED + HexFormat.of().toHexDigits(id));
  }

  /** Keys of a dropped table or index that are to be deleted. */
  public static Bytes reclaim(long id) {
    return Bytes.ofUtf8(RECLAIMS + HexFormat.of().toHexDigits(id));
  }

  public static Bytes reclaims() {
    return Bytes.ofUtf8(RECLAIMS);
  }

  /** That a table of this name was dropped not long ago. */
  public static Bytes dropped(TableName name) {
    return Bytes.ofUtf8(DROPPED + name.namespace() + "/" + name.name());
  }

  public static Bytes droppedNames() {
    return Bytes.ofUtf8(DROPPED);
  }

  /** The number in the key of a job, of a part of a filling, or of a range to reclaim. */
  public static long numberOf(Bytes key) {
    String text = text(key);
    return HexFormat.fromHexDigitsToLong(text.substring(text.lastIndexOf('/') + 1));
  }

  /** The first key after all that begin with {@code prefix}, whose last byte is not 0xFF. */
  public static Bytes endOf(Bytes prefix) {
    byte[] end = Arrays.copyOf(prefix.unsafeArray(), prefix.length());
    end[end.length - 1]++;
    return Bytes.wrap(end);
  }

  private static String text(Bytes key) {
    return new String(key.unsafeArray(), java.nio.charset.StandardCharsets.UTF_8);
  }

  /** The prefix of the records of completed jobs. */
  public static Bytes endedJobs() {
    return Bytes.ofUtf8(ENDED);
  }
}
