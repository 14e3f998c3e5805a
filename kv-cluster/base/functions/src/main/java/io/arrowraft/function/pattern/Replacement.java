package io.arrowraft.function.pattern;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import java.util.function.IntConsumer;

/**
 * Parses a replacement as Java does: {@code $1} and {@code ${name}} insert a group, and a backslash
 * escapes the next character.
 */
final class Replacement {
  private final Regex regex;
  private final Text template;
  private int at;

  Replacement(Regex regex, Text template) {
    this.regex = regex;
    this.template = template;
  }

  /**
   * Passes the literal bytes and the numbers of the groups to their consumers, in order.
   *
   * @throws EvaluationException if the replacement is invalid for the pattern
   */
  void expand(IntConsumer bytes, IntConsumer groups) {
    for (at = 0; at < template.length(); ) {
      byte next = take();
      if (next != '$') {
        bytes.accept(next == '\\' ? take() : next);
      } else {
        groups.accept(group());
      }
    }
  }

  private int group() {
    int start = at;
    int group = digit();
    if (take() == '{') {
      byte last;
      do {
        last = take();
      } while (last != '}');
      group = regex.group(template.slice(start + 1, at - 1).toString());
    } else {
      // Further digits belong to the number as long as such a group exists.
      for (; group >= 0 && digit() >= 0 && 10 * group + digit() <= regex.groups(); at++) {
        group = 10 * group + digit();
      }
    }
    if (group < 0 || group > regex.groups()) {
      throw invalid(start);
    }
    return group;
  }

  private int digit() {
    return at < template.length() ? "0123456789".indexOf(template.at(at)) : -1;
  }

  private byte take() {
    if (at == template.length()) {
      throw invalid(at);
    }
    return template.at(at++);
  }

  private EvaluationException invalid(int index) {
    return EvaluationError.INVALID_ARGUMENT.exception(
        "The replacement is invalid at position %d. Write $1 or ${name} for a group of the pattern, and \\$ or \\\\ for these characters.",
        template.slice(0, index).characters());
  }
}
