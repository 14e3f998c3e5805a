package io.arrowraft.function.assign;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.arrowraft.function.EvaluationError;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Converts to an {@code ENUM} or a {@code SET}. A string selects members by the column's collation.
 * A number is the position of a member of an ENUM, from 1, or has one bit for each member of a SET.
 */
final class MemberConverter implements ValueConverter {
  private static final Pattern DIGITS = Pattern.compile("\\d{1,20}");

  private final Target target;
  private final List<String> members;
  private final Map<ByteBuffer, Integer> positions = new HashMap<>();

  MemberConverter(Target target) {
    this.target = target;
    this.members = target.declared().members();
    for (int position = 0; position < members.size(); position++) {
      positions.putIfAbsent(key(members.get(position)), position);
    }
  }

  private ByteBuffer key(String member) {
    byte[] bytes = member.getBytes(UTF_8);
    return ByteBuffer.wrap(target.collation().map(rules -> rules.sortKey(bytes)).orElse(bytes));
  }

  @Override
  public Object implicitDefault() {
    return target.is("enum") ? members.get(0) : "";
  }

  @Override
  public Object replacementOfNull() {
    return "";
  }

  @Override
  public Object convert(Object value, Adjustments adjustments) {
    if (value instanceof Number || value instanceof Boolean) {
      return numbered(NumberConverter.decimalOf(value).toBigInteger(), adjustments);
    }
    String text =
        StringConverter.withoutTrailingSpaces(StringConverter.decode(value, target, adjustments));
    Integer position = positions.get(key(text));
    if (position != null) {
      return members.get(position);
    } else if (DIGITS.matcher(text).matches()) {
      // A dump has '0' for the invalid value of an ENUM.
      return text.equals("0") ? "" : numbered(new BigInteger(text), adjustments);
    }
    return target.is("enum") ? invalid(adjustments) : named(text, adjustments);
  }

  private String invalid(Adjustments adjustments) {
    adjustments.invalid(
        EvaluationError.DATA_TRUNCATED,
        EvaluationError.DATA_TRUNCATED,
        "%s: the value is not a member of its type".formatted(target.truncated()));
    return "";
  }

  private String numbered(BigInteger number, Adjustments adjustments) {
    if (target.is("enum")) {
      return number.signum() > 0 && number.compareTo(BigInteger.valueOf(members.size())) <= 0
          ? members.get(number.intValue() - 1)
          : invalid(adjustments);
    } else if (number.signum() < 0 || number.bitLength() > members.size()) {
      invalid(adjustments);
    }
    return joined(number.longValue());
  }

  private String named(String list, Adjustments adjustments) {
    long bits = 0;
    boolean valid = true;
    for (String name : list.split(",", -1)) {
      Integer position = positions.get(key(name));
      valid &= position != null;
      bits |= position == null ? 0 : 1L << position;
    }
    if (!valid && !list.isEmpty()) {
      invalid(adjustments);
    }
    return joined(bits);
  }

  private String joined(long bits) {
    return IntStream.range(0, members.size())
        .filter(position -> (bits >> position & 1) != 0)
        .mapToObj(members::get)
        .collect(Collectors.joining(","));
  }
}
