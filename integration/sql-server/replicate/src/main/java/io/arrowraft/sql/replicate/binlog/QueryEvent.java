package io.arrowraft.sql.replicate.binlog;

import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.replicate.source.SourcePosition;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses the event of a statement. The library omits the session's settings. */
final class QueryEvent {
  private static final int FIXED_BYTES = 13;
  private static final int LOAD_FIXED_BYTES = 26;
  private static final int LATIN1_SWEDISH_CI = 8;
  private static final Pattern MARIADB_COMMENT = Pattern.compile("/\\*(M!|!\\d{6})");

  private static final int THREAD_SPECIFIC_FLAG = 4;
  private static final int EXPLICIT_DEFAULTS_FLAG = 1 << 24;
  private static final int TOO_MANY_DATABASES = 254;

  private final boolean usesTemporaryTable;
  private final String database;
  private final String sql;
  private final Set<String> databases = new HashSet<>();
  private long modes;

  /** The id of a collation of the client's character set. */
  private int collation;

  /** Whether {@code explicit_defaults_for_timestamp} was off. */
  private boolean implicitDefaults;

  QueryEvent(RawEvent event, boolean mariaDb) {
    ByteBuffer body = event.buffer();
    int variables = event.type() == EventType.QUERY ? FIXED_BYTES : LOAD_FIXED_BYTES;
    int databaseAt = variables + (body.getShort(11) & 0xFFFF);
    int sqlAt = databaseAt + (body.get(8) & 0xFF) + 1;
    readVariables(body.position(variables).limit(databaseAt), mariaDb);
    database = new String(event.body(), databaseAt, sqlAt - databaseAt - 1, StandardCharsets.UTF_8);
    sql =
        new String(
            event.body(),
            sqlAt,
            event.body().length - sqlAt,
            collation == LATIN1_SWEDISH_CI
                ? Charset.forName("windows-1252")
                : StandardCharsets.UTF_8);
    // The servers set the flag for every DROP TABLE, but state in its text whether it is temporary.
    usesTemporaryTable = (event.flags() & THREAD_SPECIFIC_FLAG) != 0 && !sql.startsWith("DROP");
  }

  /** The variables have no lengths, but the servers write these before all others. */
  private void readVariables(ByteBuffer in, boolean mariaDb) {
    while (in.hasRemaining()) {
      switch (in.get()) {
        case 0 -> implicitDefaults = (in.getInt() & EXPLICIT_DEFAULTS_FLAG) == 0 && mariaDb;
        case 1 -> modes = in.getLong();
        case 3 -> in.getInt(); // The auto-increment settings.
        case 4 -> {
          collation = in.getShort() & 0xFFFF;
          in.getInt();
        }
        case 5, 6 -> skipString(in); // The time zone, and the catalog.
        case 7, 8 -> in.getShort(); // The locale, and the database's collation.
        case 11 -> skipString(skipString(in)); // The user and the host.
        case 12 -> readDatabases(in);
        case 13 -> in.get(new byte[3]); // The microseconds.
        case 16 -> implicitDefaults = in.get() == 0;
        default -> in.position(in.limit());
      }
    }
  }

  private static ByteBuffer skipString(ByteBuffer in) {
    return in.get(new byte[in.get() & 0xFF]);
  }

  private void readDatabases(ByteBuffer in) {
    int count = in.get() & 0xFF;
    for (int left = count == TOO_MANY_DATABASES ? 0 : count, start = in.position(); left > 0; ) {
      if (in.get() == 0) {
        databases.add(
            new String(in.array(), start, in.position() - start - 1, StandardCharsets.UTF_8));
        start = in.position();
        left--;
      }
    }
  }

  String sql() {
    return sql;
  }

  SourceEvent.Query toEvent(Optional<SourcePosition> after) {
    boolean utf8 =
        Set.of(33, 45, 46, 76, 83).contains(collation)
            || (collation >= 192 && collation <= 323 && (collation < 248 || collation > 250));
    boolean decoded = sql.chars().allMatch(c -> c < 0x80 || (utf8 && c != 0xFFFD));
    return new SourceEvent.Query(
        database,
        sql,
        modes,
        decoded
            && !usesTemporaryTable
            && !(implicitDefaults && sql.toUpperCase(Locale.ROOT).contains("TIMESTAMP"))
            && !MARIADB_COMMENT.matcher(sql).find(),
        databases,
        after);
  }
}
