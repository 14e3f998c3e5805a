package io.arrowraft.function.pattern;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import io.arrowraft.function.text.TextBuilder;

/** A cursor over the matches of a {@link Regex} in one text. Indexes count bytes. */
public final class RegexMatches {
  private final CallContext context;
  private final Regex regex;
  private final LinearPattern.Search search;
  private final Text text;

  RegexMatches(CallContext context, Regex regex, LinearPattern.Search search, Text text) {
    this.context = context;
    this.regex = regex;
    this.search = search;
    this.text = text;
  }

  /** Moves to the next match, and returns whether there is one. */
  public boolean next() {
    return search.find();
  }

  /** Skips the matches before the n-th one, and returns this cursor. */
  RegexMatches before(long occurrence) {
    long upcoming = 1;
    while (upcoming < occurrence && next()) {
      upcoming++;
    }
    return this;
  }

  public int start() {
    return search.start(0);
  }

  public int end() {
    return search.end(0);
  }

  /** Returns the text of a group, which is empty if the group is not part of the match. */
  public Text group(int group) {
    return search.start(group) < 0
        ? Text.EMPTY
        : text.slice(search.start(group), search.end(group));
  }

  /** Returns the whole text, with at most {@code limit} of the following matches replaced. */
  Text replace(Text template, int limit) {
    Replacement replacement = new Replacement(regex, template);
    TextBuilder result = new TextBuilder(context, text.length());
    int copied = 0;
    for (int count = 0; count < limit && next(); count++) {
      context.charge(template.length());
      result.append(text.slice(copied, start()));
      replacement.expand(result::appendByte, group -> result.append(group(group)));
      copied = end();
    }
    return result.append(text.slice(copied, text.length())).build();
  }

  /**
   * Returns the whole text, with all following matches replaced.
   *
   * @throws EvaluationException if there is a match and the replacement is invalid
   */
  public Text replaceAll(Text replacement) {
    return replace(replacement, Integer.MAX_VALUE);
  }
}
