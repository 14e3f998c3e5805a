package io.arrowraft.coprocessor.plan.function.text;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** TRIM, LTRIM and RTRIM(text[, characters]). Without characters they take spaces, and no tabs. */
public final class Trim extends RowFunction {
  private final boolean leading;
  private final boolean trailing;

  public Trim(String name, boolean leading, boolean trailing) {
    super(name);
    this.leading = leading;
    this.trailing = trailing;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() > 2
        ? Optional.empty()
        : Types.common(arguments).filter(DataType.STRING::equals);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    String unwanted = arguments.count() == 2 ? arguments.text(1).string() : " ";
    String text = arguments.text(0).string();
    int from = 0;
    int to = text.length();
    while (leading && from < to && unwanted.indexOf(text.codePointAt(from)) >= 0) {
      from = text.offsetByCodePoints(from, 1);
    }
    while (trailing && from < to && unwanted.indexOf(text.codePointBefore(to)) >= 0) {
      to = text.offsetByCodePoints(to, -1);
    }
    result.set(text.substring(from, to));
  }
}
