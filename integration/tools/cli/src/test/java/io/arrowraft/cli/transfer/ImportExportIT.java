package io.arrowraft.cli.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.cli.ArrowraftCommand;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.flight.FlightSqlServer;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code arrowraft import} and {@code arrowraft export} against a server in this JVM. */
class ImportExportIT {
  private static final FlightSqlServer SERVER = FlightSqlServer.start(SqlFixture.engine());
  private static final String ALL_TYPES =
      """
      (id INT PRIMARY KEY, bo BOOLEAN, ti TINYINT, sm SMALLINT, bi BIGINT, fl FLOAT, db DOUBLE,
       de DECIMAL(38, 10), st STRING, bn BINARY, da DATE, ts TIMESTAMP, tn TIMESTAMP_NTZ,
       ym INTERVAL YEAR TO MONTH, dt INTERVAL DAY TO SECOND, ar ARRAY<STRING>, ma MAP<INT, DOUBLE>,
       su STRUCT<a: TIMESTAMP, b: ARRAY<TINYINT>>, va VARIANT)""";

  private final TestSession sql =
      SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace());

  @TempDir private Path directory;

  @AfterEach
  void closeSession() {
    sql.close();
  }

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  /** Runs a command on a file in the directory, and returns its output. */
  private String run(int code, String command, String file, String... options) {
    List<String> words =
        new ArrayList<>(
            List.of(
                command,
                directory.resolve(file).toString(),
                "--port=" + SERVER.port(),
                "-D",
                sql.namespace()));
    words.addAll(List.of(options));
    String[] arguments = words.toArray(String[]::new);
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output);
    int actual = ArrowraftCommand.commandLine(arguments).setOut(out).setErr(out).execute(arguments);
    assertThat(actual).as("%s", output).isEqualTo(code);
    return output.toString();
  }

  private String importText(int code, String file, String text, String... options)
      throws IOException {
    Files.writeString(directory.resolve(file), text);
    return run(
        code,
        "import",
        file,
        Stream.concat(Stream.of("--table=t"), Stream.of(options)).toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"all.csv", "all.jsonl", "all.parquet"})
  void everyTypeSurvivesARoundTrip(String file) {
    sql.run(
        "CREATE TABLE t " + ALL_TYPES,
        "CREATE TABLE copy " + ALL_TYPES,
        """
        INSERT INTO t VALUES (1, true, -128, 32767, 9223372036854775807, 1.1, 1e-300,
          1234567890123456789012345678.0123456789, ' a,"b"\\r\\n#\\\\é ', X'00FF', DATE '0001-01-01',
          TIMESTAMP '1969-12-31 23:59:59.999999Z', TIMESTAMP_NTZ '9999-12-31 23:59:59.000001',
          INTERVAL '-1-2' YEAR TO MONTH, INTERVAL '3 04:05:06.000007' DAY TO SECOND, array('', NULL),
          map(1, 0.5D), named_struct('a', TIMESTAMP '2024-01-02 03:04:05.678901Z', 'b', array(1Y)),
          parse_json('{"k":[1,"x",null]}'))""",
        "INSERT INTO t (id, fl, db, st, bn, ar, va) VALUES (2, float('-inf'), double('NaN'), '', X'', array(), parse_json('\"s\"'))",
        "INSERT INTO t (id, st) VALUES (3, NULL), (4, '\"\"'), (5, 'a\"b'), (6, '\\r')");
    assertThat(run(0, "export", file, "--table=t")).contains("Exported 6 rows");
    assertThat(run(0, "import", file, "--table=" + sql.namespace() + ".copy"))
        .contains("Imported 6 rows");
    List<String> expected = sql.rows("SELECT *, hex(bn) FROM t ORDER BY id");
    assertThat(sql.rows("SELECT *, hex(bn) FROM copy ORDER BY id")).isEqualTo(expected);
    if (file.endsWith("parquet")) {
      assertThat(run(0, "import", file, "--table=created")).containsPattern("va +VARIANT");
      assertThat(sql.rows("SELECT *, hex(bn) FROM created ORDER BY id")).isEqualTo(expected);
    }
  }

  @Test
  void variantsSurviveParquetAndAreRejectedWhereTextWouldChangeThem() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, v VARIANT, a ARRAY<VARIANT>)",
        """
        INSERT INTO t VALUES (1, to_variant_object(named_struct('d', DATE '2024-01-02')), NULL),
          (2, parse_json('null'), NULL), (3, NULL, array(CAST(NULL AS VARIANT))),
          (4, NULL, array(parse_json('null')))""");
    String described = "SELECT id, schema_of_variant(v), a[0] IS NULL FROM %s ORDER BY id";
    run(0, "export", "v.parquet", "--table=t");
    run(0, "import", "v.parquet", "--table=copy");
    assertThat(sql.rows(described.formatted("copy"))).isEqualTo(sql.rows(described.formatted("t")));

    String row = "--query=SELECT * FROM t WHERE id = ";
    assertThat(run(1, "export", "v.csv", row + 1)).contains("A VARIANT contains a DATE");
    assertThat(run(1, "export", "v.jsonl", row + 2)).contains("contains JSON's null");
    assertThat(run(1, "export", "v.jsonl", row + 3)).contains("contains SQL's NULL");
    run(0, "export", "v.csv", row + 2);
    run(0, "export", "v.jsonl", row + 4);
    sql.run("DELETE FROM copy WHERE id IN (2, 4)");
    run(0, "import", "v.csv", "--table=copy");
    run(0, "import", "v.jsonl", "--table=copy");
    assertThat(sql.rows(described.formatted("copy"))).isEqualTo(sql.rows(described.formatted("t")));
  }

  @Test
  void infersColumnsFromTheWholeCsvFile() throws IOException {
    String text = "\uFEFFid,price,day,note\r\n1,2,2024-01-02,7\r\n\r\n2,2.5,,\"a\r\nb\"\r\n";
    assertThat(importText(0, "a.csv", text, "--dry-run")).contains("Parsed 2 rows");
    sql.fails(SqlError.UNKNOWN_TABLE, "SELECT * FROM t");
    assertThat(importText(0, "a.csv", text, "--primary-key=id"))
        .containsPattern("id +BIGINT\\s+price +DOUBLE\\s+day +DATE\\s+note +STRING");
    importText(0, "b.tsv", "3\t1\t\t\n", "--no-header");
    importText(0, "c.csv", "id,note\r\n4,\"🐁\"");
    assertThat(sql.rows("SELECT * FROM t ORDER BY id"))
        .containsExactly(
            "1|2.0|2024-01-02|7", "2|2.5|NULL|a\r\nb", "3|1.0|NULL|NULL", "4|NULL|NULL|🐁");
  }

  @Test
  void infersColumnsFromJsonInTheOrderOfTheirFirstOccurrence() throws IOException {
    importText(0, "a.jsonl", "{\"z\":1,\"n\":null}\n\n{\"z\":1.5,\"a\":[{\"x\":true}]}\n");
    assertThat(sql.rows("SELECT * FROM t ORDER BY z"))
        .containsExactly("1.0|NULL|NULL", "1.5|NULL|[{true}]");
    assertThat(importText(1, "b.jsonl", "{}\n{\"a\":[{\"y\":1}]}")).contains("line 2", "a.y");
  }

  @Test
  void anEmptyLineIsNullInAFileWithOneColumn() throws IOException {
    sql.run(
        "CREATE TABLE t (s STRING)",
        "CREATE TABLE u (s STRING)",
        "INSERT INTO u VALUES (NULL), (''), ('#'), (NULL)");
    run(0, "export", "a.csv", "--table=u");
    run(0, "import", "a.csv", "--table=t");
    assertThat(sql.rows("SELECT * FROM t ORDER BY s")).containsExactly("NULL", "NULL", "", "#");
  }

  @Test
  void reportsTheLineOfABadRowAndImportsNothing() throws IOException {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(3))");
    String start = "id,s\n1,\"a\nb\"\n\n";
    assertThat(importText(1, "a.csv", start + "x,c\n"))
        .contains("line 5", "'x'", "Nothing was imported");
    assertThat(importText(1, "a.csv", start + "2,c,d\n")).contains("line 5", "3 fields");
    assertThat(importText(1, "a.csv", start + "2,\"c\"d\n")).contains("line 5", "quotes");
    assertThat(importText(1, "a.csv", start + "2,\"c\n")).contains("line 5", "quotes");
    assertThat(importText(1, "a.csv", start + "2,long\n3,c\n")).contains("line 5", "1406");
    assertThat(importText(1, "a.csv", start + "1,c\n")).contains("line 5", "Duplicate entry '1'");
    assertThat(importText(1, "a.csv", "id,other\n")).contains("line 1", "no column 'other'");
    assertThat(importText(1, "a.jsonl", "{\"id\":1}\n{\"id\":1.5}"))
        .contains("line 2", "Column id");
    assertThat(importText(1, "a.jsonl", "{\"id\":1}\n{\"id\":2"))
        .contains("line 2", "Invalid JSON");
    assertThat(importText(1, "a.jsonl", "{\"id\":1} {\"id\":2}")).contains("line 1");
    Files.writeString(directory.resolve("a.csv"), start + "2,é\n", ISO_8859_1);
    assertThat(run(1, "import", "a.csv", "--table=t")).contains("line 5", "UTF-8");
    assertThat(sql.rows("SELECT * FROM t")).isEmpty();
  }

  @Test
  void importsNothingIfEitherSideFailsAfterSeveralBatches() throws IOException {
    sql.run("CREATE TABLE t (id INT NOT NULL, s STRING)");
    String rows = ("1," + "x".repeat(10_000) + "\n").repeat(300);
    assertThat(importText(1, "a.csv", "id,s\n" + rows + "bad,\n")).contains("line 302");
    assertThat(importText(1, "a.csv", "id,s\n,\n" + rows.repeat(5))).contains("line 2", "NULL");
    assertThat(sql.rows("SELECT count(*) FROM t")).containsExactly("0");
  }

  @Test
  void readsTheNanosecondTimestampsOfOtherParquetWriters() throws IOException {
    MessageType type =
        MessageTypeParser.parseMessageType(
            "message m { optional int64 at (TIMESTAMP(NANOS,false)); }");
    for (long nanos : new long[] {1_000, 1_001}) {
      try (ParquetWriter<Group> writer =
          ExampleParquetWriter.builder(new LocalOutputFile(directory.resolve(nanos + ".parquet")))
              .withType(type)
              .build()) {
        writer.write(new SimpleGroup(type).append("at", nanos));
      }
    }
    run(0, "import", "1000.parquet", "--table=t");
    assertThat(run(1, "import", "1001.parquet", "--table=t")).contains("row 1", "microsecond");
    assertThat(sql.rows("SELECT * FROM t")).containsExactly("1970-01-01 00:00:00.000001");
  }

  @Test
  void aFailedExportLeavesTheDirectoryAndTheTableAsTheyWere() throws IOException {
    sql.run("CREATE TABLE t (id INT)", "INSERT INTO t VALUES (1), (0)");
    Path file = Files.writeString(directory.resolve("a.csv"), "old");
    assertThat(run(1, "export", "a.csv", "--table=t")).contains("--overwrite");
    run(1, "export", "a.csv", "--overwrite", "--query=SELECT 9223372036854775807 + id FROM t");
    run(1, "export", "b.parquet", "--query=DELETE FROM t");
    assertThat(directory.toFile().list()).containsExactly("a.csv");
    assertThat(file).hasContent("old");
    run(0, "export", "a.csv", "--overwrite", "--query=SELECT count(*) AS n FROM t");
    assertThat(file).hasContent("n\n2\n");
  }
}
