package io.arrowraft.cli.sql;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Field;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/**
 * Completes keywords, namespaces, tables, and the columns of the tables that the statement names.
 * It requests names from the server when they are first needed.
 */
final class SqlCompleter implements Completer {
  private static final CallOption TIMEOUT = CallOptions.timeout(5, TimeUnit.SECONDS);
  private static final List<String> KEYWORDS =
      List.of(
          """
          ADD ALL ALTER ANALYZE AND ARRAY AS ASC AUTO_INCREMENT BEGIN BETWEEN BIGINT BINARY BOOLEAN
          BY CASE CAST CHECK COLUMN COLUMNS COMMIT CONSTRAINT CREATE CROSS DATABASE DATABASES DATE
          DECIMAL DEFAULT DELETE DESC DESCRIBE DISTINCT DOUBLE DROP DUPLICATE ELSE END EXCEPT EXISTS
          EXPLAIN FALSE FLOAT FOR FOREIGN FROM FULL GRANT GRANTS GROUP HAVING IDENTIFIED IF IN INDEX
          INNER INSERT INT INTERSECT INTERVAL INTO IS JOIN KEY KILL LEFT LIKE LIMIT LOCKED NOT NOWAIT
          NULL OFFSET ON OR ORDER OUTER OVER PARTITION PRIMARY PROCESSLIST REFERENCES RELEASE RENAME
          REPLACE REVOKE RIGHT ROLLBACK SAVEPOINT SELECT SET SHOW SKIP START STATUS STRING TABLE
          TABLES THEN TIMESTAMP TO TRANSACTION TRUE TRUNCATE UNION UNIQUE UPDATE USE USER USING VALUES
          VARCHAR VARIABLES VARIANT VIEW WARNINGS WHEN WHERE WITH"""
              .split("\\s+"));

  private final SqlConnection connection;

  /** For each namespace that was needed, the columns by table. */
  private final Map<String, Map<String, List<String>>> tables = new HashMap<>();

  private List<String> namespaces;

  SqlCompleter(SqlConnection connection) {
    this.connection = connection;
  }

  /** Forgets the names, because a statement may have changed them. */
  void invalidate() {
    namespaces = null;
    tables.clear();
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    String before = line.line().substring(0, line.cursor() - line.wordCursor());
    boolean qualified = before.endsWith(".") && line.wordIndex() > 0;
    if (!qualified) {
      boolean lower = !line.word().equals(line.word().toUpperCase(Locale.ROOT));
      KEYWORDS.forEach(word -> candidates.add(new Candidate(lower ? lower(word) : word)));
    }
    try {
      Optional<String> qualifier =
          qualified ? namespace(line.words().get(line.wordIndex() - 1)) : Optional.empty();
      if (qualifier.isPresent()) {
        tables(qualifier.get()).keySet().forEach(name -> candidates.add(name(name, true)));
        return;
      }
      Optional<String> current = connection.state().database();
      columns(line.words(), current).forEach(name -> candidates.add(name(name, true)));
      if (!qualified) {
        namespaces().forEach(name -> candidates.add(name(name, false)));
        current.ifPresent(
            namespace -> tables(namespace).keySet().forEach(n -> candidates.add(name(n, true))));
      }
    } catch (SqlFailure | FlightRuntimeException unavailable) {
      // Keywords are still completed, and the next statement reports what is wrong.
      invalidate();
    }
  }

  private List<String> columns(List<String> words, Optional<String> current) {
    List<String> columns = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      String word = words.get(i);
      namespace(words.get(i - 1))
          .or(() -> current)
          .ifPresent(namespace -> columns.addAll(tables(namespace).getOrDefault(word, List.of())));
    }
    return columns;
  }

  private static Candidate name(String name, boolean appendSpace) {
    boolean plain =
        name.chars().allMatch(c -> c == '_' || (c < 0x80 && Character.isLetterOrDigit(c)));
    String shown = TerminalText.escape(name);
    return new Candidate(
        plain ? name : SqlConnection.quote(shown), shown, null, null, null, null, appendSpace);
  }

  private static String lower(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  private Optional<String> namespace(String word) {
    return namespaces().stream().filter(word::equalsIgnoreCase).findFirst();
  }

  private List<String> namespaces() {
    if (namespaces == null) {
      List<String> names = new ArrayList<>();
      connection
          .result(connection.client().getSchemas(null, null, TIMEOUT))
          .read(
              batch -> {
                for (int row = 0; row < batch.getRowCount(); row++) {
                  names.add(ArrowText.text(batch.getVector("db_schema_name"), row));
                }
              });
      namespaces = names;
    }
    return namespaces;
  }

  private Map<String, List<String>> tables(String namespace) {
    return tables.computeIfAbsent(
        namespace,
        unused -> {
          Map<String, List<String>> found = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
          String pattern = namespace.replace("\\", "\\\\").replace("%", "\\%").replace("_", "\\_");
          connection
              .result(connection.client().getTables(null, pattern, null, null, true, TIMEOUT))
              .read(batch -> addTables(batch, found));
          return found;
        });
  }

  private static void addTables(VectorSchemaRoot batch, Map<String, List<String>> found) {
    for (int row = 0; row < batch.getRowCount(); row++) {
      byte[] schema = (byte[]) batch.getVector("table_schema").getObject(row);
      try (ReadChannel in =
          new ReadChannel(Channels.newChannel(new ByteArrayInputStream(schema)))) {
        found.put(
            ArrowText.text(batch.getVector("table_name"), row),
            MessageSerializer.deserializeSchema(in).getFields().stream()
                .map(Field::getName)
                .toList());
      } catch (IOException corrupt) {
        throw new UncheckedIOException(corrupt);
      }
    }
  }
}
