package io.arrowraft.sql.parser.tree;

import java.util.List;
import java.util.Optional;

/**
 * A name whose parts are separated by dots, such as {@code shop.orders} or {@code o.price}.
 *
 * @param parts at least one part, without quotes, in the case in which it was written
 */
public record QualifiedName(List<String> parts) {
  public QualifiedName {
    parts = List.copyOf(parts);
    if (parts.isEmpty()) {
      throw new IllegalArgumentException("A name requires at least one part");
    }
  }

  public static QualifiedName of(String... parts) {
    return new QualifiedName(List.of(parts));
  }

  /** Returns the last part: {@code orders} for {@code shop.orders}. */
  public String last() {
    return parts.get(parts.size() - 1);
  }

  /** Returns the parts before the last one: {@code shop} for {@code shop.orders}. */
  public Optional<QualifiedName> qualifier() {
    return parts.size() == 1
        ? Optional.empty()
        : Optional.of(new QualifiedName(parts.subList(0, parts.size() - 1)));
  }

  /** Returns the name without quotes, for messages. */
  @Override
  public String toString() {
    return String.join(".", parts);
  }
}
