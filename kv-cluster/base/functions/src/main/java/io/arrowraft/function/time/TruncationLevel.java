package io.arrowraft.function.time;

import io.arrowraft.function.Prepared;
import io.arrowraft.function.Text;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The unit of Spark's {@code trunc} and {@code date_trunc}, which has aliases such as {@code 'MM'}.
 *
 * @param unit null for an unknown name
 */
public record TruncationLevel(@Nullable DateUnit unit) implements Prepared {
  public static TruncationLevel of(Text name) {
    String upperCase = name.excerpt().toUpperCase(Locale.ROOT);
    return new TruncationLevel(
        switch (upperCase) {
          case "DD" -> DateUnit.DAY;
          case "MM", "MON" -> DateUnit.MONTH;
          case "YY", "YYYY" -> DateUnit.YEAR;
          default ->
              DateUnit.named(upperCase).filter(unit -> unit.name().equals(upperCase)).orElse(null);
        });
  }
}
