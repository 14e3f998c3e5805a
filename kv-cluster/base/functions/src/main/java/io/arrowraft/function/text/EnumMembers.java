package io.arrowraft.function.text;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The members of an ENUM or SET type, which give the stored strings their numbers. */
public final class EnumMembers implements Prepared {
  /** A map entry with its key and number. */
  private static final long MEMBER_BYTES = 128;

  private final Map<Text, Integer> positions = new HashMap<>();

  private EnumMembers() {}

  /** Lists members with commas between them. A backslash escapes a comma or a backslash. */
  public static String encode(List<String> members) {
    return members.stream()
        .map(member -> member.replace("\\", "\\\\").replace(",", "\\,"))
        .collect(Collectors.joining(","));
  }

  /** Parses the result of {@link #encode}. */
  public static EnumMembers of(CallContext context, Text list) {
    EnumMembers members = new EnumMembers();
    for (int at = 0, position = 1; at <= list.length(); at++, position++) {
      context.reserve(MEMBER_BYTES);
      TextBuilder member = new TextBuilder(context, 0);
      for (; at < list.length() && list.at(at) != ','; at++) {
        at += list.at(at) == '\\' && at + 1 < list.length() ? 1 : 0;
        member.appendByte(list.at(at));
      }
      members.positions.putIfAbsent(member.build(), position);
    }
    return members;
  }

  @Override
  public long retainedBytes() {
    return MEMBER_BYTES * positions.size();
  }

  /** Returns the number of an ENUM value, or 0 if it is not a member. */
  @Scalar(value = "mysql.enum_number", sql = "($0 + 0)")
  public static long enumNumber(Text value, EnumMembers members) {
    return members.positions.getOrDefault(value, 0);
  }

  /** Returns the number of a SET value, which has a bit for each member. */
  @Scalar(value = "mysql.set_number", sql = "($0 + 0)")
  public static long setNumber(Text value, EnumMembers members) {
    long bits = 0;
    for (int start = 0, at = 0; at <= value.length(); at++) {
      if (at == value.length() || value.at(at) == ',') {
        long position = enumNumber(value.slice(start, at), members);
        bits |= position == 0 ? 0 : 1L << (position - 1);
        start = at + 1;
      }
    }
    return bits;
  }
}
