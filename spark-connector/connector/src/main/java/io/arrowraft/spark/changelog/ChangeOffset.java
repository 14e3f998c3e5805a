package io.arrowraft.spark.changelog;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.error.TikvException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.connector.read.streaming.Offset;

/**
 * Position of a change stream: the version up to which all commits have been read, with the ids of
 * the table and the cluster. It is serialized as {@code {"version":7,"cluster":"81","table":5}}.
 * Earlier releases wrote only the version, which does not identify a table.
 *
 * <p>While a table stream reads the rows that exist at the version, its offset also has {@code
 * "key"}: the first key that it has not read, in hexadecimal.
 */
final class ChangeOffset extends Offset {
  /**
   * The offset that precedes all commits. A micro-batch that starts here reads the rows that exist
   * at its end offset.
   */
  static final ChangeOffset BEFORE_ROWS = new ChangeOffset(0, "", 0);

  private static final Pattern TEXT =
      Pattern.compile(
          "(\\d{1,18})|\\{\"version\":(\\d{1,18}),\"cluster\":\"(\\d+)\",\"table\":(\\d{1,18})"
              + "(?:,\"key\":\"((?:[0-9a-f][0-9a-f])++)\")?}");

  private final long version;
  private final String cluster;
  private final long tableId;
  private final Optional<Bytes> key;

  /**
   * Creates an offset.
   *
   * @param tableId the table's id at the version, or its first id if it is created later
   */
  ChangeOffset(long version, String cluster, long tableId) {
    this(version, cluster, tableId, Optional.empty());
  }

  private ChangeOffset(long version, String cluster, long tableId, Optional<Bytes> key) {
    this.key = key;
    this.version = version;
    this.cluster = cluster;
    this.tableId = tableId;
  }

  static ChangeOffset parse(String json) {
    Matcher text = TEXT.matcher(json.trim());
    if (!text.matches()) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "The checkpoint has the offset '"
              + json
              + "', which is not an offset of a change stream. Use a new checkpoint.");
    }
    return text.group(1) != null
        ? new ChangeOffset(Long.parseLong(text.group(1)), "", 0)
        : new ChangeOffset(
            Long.parseLong(text.group(2)),
            text.group(3),
            Long.parseLong(text.group(4)),
            Optional.ofNullable(text.group(5)).map(Bytes::ofHex));
  }

  long version() {
    return version;
  }

  String cluster() {
    return cluster;
  }

  long tableId() {
    return tableId;
  }

  /** Returns the first of the existing rows that is still to be read; empty if there is none. */
  Optional<Bytes> key() {
    return key;
  }

  ChangeOffset withKey(Optional<Bytes> next) {
    return new ChangeOffset(version, cluster, tableId, next);
  }

  /** Returns whether a micro-batch that starts here reads existing rows instead of changes. */
  boolean isInSnapshot() {
    return isBeforeRows() || key.isPresent();
  }

  boolean isBeforeRows() {
    return version == 0;
  }

  boolean hasTableId() {
    return tableId != 0;
  }

  @Override
  public String json() {
    return hasTableId()
        ? "{\"version\":"
            + version
            + ",\"cluster\":\""
            + cluster
            + "\",\"table\":"
            + tableId
            + key.map(next -> ",\"key\":\"" + HexFormat.of().formatHex(next.toByteArray()) + "\"")
                .orElse("")
            + "}"
        : Long.toString(version);
  }
}
