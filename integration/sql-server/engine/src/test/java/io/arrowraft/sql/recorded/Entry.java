package io.arrowraft.sql.recorded;

import java.util.List;

/** A paragraph of a recording. */
sealed interface Entry permits Entry.Comment, Entry.Include, Entry.Connect, RecordedCase {
  /** Returns the paragraph as it is written in the file. */
  List<String> lines();

  static Entry parse(List<String> lines) {
    String first = lines.get(0);
    if (lines.stream().allMatch(line -> line.startsWith("#"))) {
      return new Comment(lines);
    } else if (lines.size() == 1 && first.startsWith(Include.KEYWORD)) {
      return new Include(first.substring(Include.KEYWORD.length()));
    } else if (lines.size() == 1 && first.startsWith(Connect.KEYWORD)) {
      return new Connect(first.substring(Connect.KEYWORD.length()));
    }
    return RecordedCase.parse(lines);
  }

  record Comment(List<String> lines) implements Entry {}

  /** Runs another recording of the same directory, which creates shared tables. */
  record Include(String file) implements Entry {
    private static final String KEYWORD = "include ";

    @Override
    public List<String> lines() {
      return List.of(KEYWORD + file);
    }
  }

  /** Replaces the session with a new one in a database, which is created if it does not exist. */
  record Connect(String database) implements Entry {
    private static final String KEYWORD = "connect ";

    @Override
    public List<String> lines() {
      return List.of(KEYWORD + database);
    }
  }
}
