package io.arrowraft.catalog.label;

/**
 * Describes a key or a key range.
 *
 * @param text a short description without user data, such as {@code shop.orders, index by_date}
 * @param table the name of the first table in the range; null if there is none, or it is unknown
 * @param index the index that contains the whole range; otherwise null
 * @param key the decoded key at which the range starts; null if keys are hidden, or if the range
 *     starts with the first key of the table or index
 */
public record KeyLabel(String text, String table, String index, String key) {
  @Override
  public String toString() {
    return key == null ? text : text + " from " + key;
  }
}
