package io.arrowraft.storage.engine;

import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Thrown when stored data is corrupt. Identifies the affected key range or Raft group if known. If
 * that identifies a replica, the replica stops serving and is replaced. Otherwise, all data on the
 * node is suspect.
 */
public final class CorruptDataException extends EngineException {
  private static final long serialVersionUID = 1L;

  private final transient Optional<CorruptRange> corruptRange;
  private final boolean grouped;
  private final long group;

  /**
   * The location of corrupt data.
   *
   * @param start first key of the corrupt range, or the exact key if known
   * @param end exclusive end of the range; empty for the end of the column family
   */
  public record CorruptRange(ColumnFamily family, byte[] start, byte[] end) {
    @Override
    public String toString() {
      HexFormat hex = HexFormat.of().withUpperCase();
      return family + "[" + hex.formatHex(start) + ", " + hex.formatHex(end) + ")";
    }
  }

  private CorruptDataException(
      String message,
      Throwable cause,
      boolean grouped,
      long group,
      Optional<CorruptRange> corruptRange) {
    super(Kind.CORRUPTION, message, cause);
    this.grouped = grouped;
    this.group = group;
    this.corruptRange = corruptRange;
  }

  /** Creates an exception for corruption that cannot be attributed to a key range. */
  public static CorruptDataException withoutLocation(String message, Throwable cause) {
    return new CorruptDataException(message, cause, false, 0, Optional.empty());
  }

  /** Creates an exception for corruption found while reading the given key range. */
  public static CorruptDataException at(
      CorruptRange corruptRange, String message, Throwable cause) {
    return new CorruptDataException(
        message + ", at " + corruptRange, cause, false, 0, Optional.of(corruptRange));
  }

  /**
   * Creates an exception for corruption in the log of a Raft group. The group id is the region id.
   */
  public static CorruptDataException ofGroup(long groupId, String message) {
    return ofGroup(groupId, message, null);
  }

  /** Creates an exception for Raft log corruption detected by the underlying engine. */
  public static CorruptDataException ofGroup(long groupId, String message, Throwable cause) {
    return new CorruptDataException(message, cause, true, groupId, Optional.empty());
  }

  /**
   * Returns the Raft group whose log is corrupt, or empty if it is unknown or no log is affected.
   */
  public OptionalLong group() {
    return grouped ? OptionalLong.of(group) : OptionalLong.empty();
  }

  /** Returns the unreadable key range, or empty if it is unknown. */
  public Optional<CorruptRange> corruptRange() {
    return corruptRange == null ? Optional.empty() : corruptRange;
  }
}
