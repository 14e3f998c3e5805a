package io.arrowraft.runtime.rpc;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The protocol version that a node supports. The major and minor numbers identify the TiKV release
 * that the node is compatible with, as seen by clients. The patch number increases when the
 * internal protocol between nodes changes.
 */
public record ProtocolVersion(int major, int minor, int patch)
    implements Comparable<ProtocolVersion> {
  /** The version of this release. */
  public static final ProtocolVersion CURRENT = new ProtocolVersion(6, 5, 3);

  /** The version of the first release, assumed for nodes that report no version. */
  public static final ProtocolVersion FIRST = new ProtocolVersion(6, 5, 0);

  /**
   * The first version in which nodes send their cluster ID with each call ({@link
   * ClusterIdentity}).
   */
  public static final ProtocolVersion SENDS_CLUSTER_ID = new ProtocolVersion(6, 5, 1);

  /** The first version in which stores keep the records that a lost placement driver needs. */
  public static final ProtocolVersion KEEPS_RECOVERY_RECORDS = new ProtocolVersion(6, 5, 3);

  private static final Pattern FORM = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6}).*");

  private static final Comparator<ProtocolVersion> ORDER =
      Comparator.comparingInt(ProtocolVersion::major)
          .thenComparingInt(ProtocolVersion::minor)
          .thenComparingInt(ProtocolVersion::patch);

  /** Parses the version at the start of {@code text}. Returns {@link #FIRST} if there is none. */
  public static ProtocolVersion parse(String text) {
    Matcher parts = FORM.matcher(text);
    return parts.matches()
        ? new ProtocolVersion(
            Integer.parseInt(parts.group(1)),
            Integer.parseInt(parts.group(2)),
            Integer.parseInt(parts.group(3)))
        : FIRST;
  }

  public boolean isAtLeast(ProtocolVersion other) {
    return compareTo(other) >= 0;
  }

  @Override
  public int compareTo(ProtocolVersion other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
