package io.arrowraft.kv.coprocessor;

import java.io.Serializable;

/**
 * Identifies the query to which a coprocessor request belongs. The stores list and cancel queries
 * by it.
 *
 * @param id unique among all clients; 0 lets the stores use the read timestamp
 * @param caller describes who runs the query; empty for the client's application name
 */
public record QueryTag(long id, String caller) implements Serializable {
  /** The tag of a read that belongs to no larger query. */
  public static final QueryTag NONE = new QueryTag(0, "");

  private static final int NAME_CHARS_MAX = 64;

  /**
   * Formats a caller, for example {@code sql:alice (connection 7)}. Tools group callers by the part
   * before the parenthesis.
   */
  public static String caller(String kind, String name, String session) {
    return kind + ":" + abbreviated(name) + " (" + session + ")";
  }

  /** Shortens a name that a user has chosen, so that the caller stays within the stores' limit. */
  public static String abbreviated(String name) {
    return name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX);
  }
}
