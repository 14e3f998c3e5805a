package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.run;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.TableRecords.Change;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ReferenceServer;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicates definitions and changes of schemas that MySQL 8.4 would not accept as they are. */
@Tag("nightly")
class BinlogSchemasIT {
  /** Each paragraph has a title, and one statement on each further line. */
  private static final String SCRIPTS =
      """
      a key that its integer makes too long
      CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(768), w VARCHAR(767), KEY (v, id), UNIQUE (w, id))

      a key on a whole TINYTEXT
      CREATE TABLE t (a TINYTEXT, b TINYBLOB, KEY (a), UNIQUE (b))

      long comments
      CREATE TABLE t (a INT COMMENT '%1$s') COMMENT '%1$s'
      ALTER TABLE t COMMENT 'another %1$s'

      defaults that MySQL's types cannot hold
      CREATE TABLE t (a TIMESTAMP DEFAULT '2100-01-01', b VARCHAR(5) CHARSET latin1 DEFAULT 'λ', c VARCHAR(5) CHARSET latin1 DEFAULT '€')

      checks on columns that MySQL changes itself
      CREATE TABLE p (id INT AUTO_INCREMENT PRIMARY KEY, CHECK (id < 100))
      CREATE TABLE c (p INT, CHECK (p > 0), FOREIGN KEY (p) REFERENCES p (id) ON DELETE SET NULL)

      a foreign key whose columns are widened one after another
      CREATE TABLE p (id INT PRIMARY KEY)
      CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES p (id))
      ALTER TABLE p MODIFY id BIGINT
      CREATE TABLE d (p INT UNSIGNED, FOREIGN KEY (p) REFERENCES p (id))
      ALTER TABLE c MODIFY p BIGINT

      a foreign key to a key that needs a prefix
      CREATE TABLE p (url VARCHAR(1000) UNIQUE)
      CREATE TABLE c (url VARCHAR(100), FOREIGN KEY (url) REFERENCES p (url))

      a renamed column of a parent that is newer than its child
      SET foreign_key_checks = 0
      CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES p (id))
      CREATE TABLE p (id INT PRIMARY KEY, n INT)
      SET foreign_key_checks = 1
      ALTER TABLE p RENAME COLUMN id TO number, MODIFY n BIGINT

      renamed indexes of a foreign key, and a renamed operand of a generated column
      CREATE TABLE p (id INT, twice INT AS (id * 2) STORED, UNIQUE u (id))
      CREATE TABLE c (p INT, KEY k (p), FOREIGN KEY (p) REFERENCES p (id))
      INSERT INTO p (id) VALUES (1)
      ALTER TABLE c RENAME INDEX k TO l
      ALTER TABLE p RENAME INDEX u TO v
      ALTER TABLE p RENAME COLUMN id TO number

      a decimal with a larger scale than MySQL's
      SET arrowraft_dialect = 'spark'
      CREATE TABLE t (id INT PRIMARY KEY, d DECIMAL(38,35))
      INSERT INTO t VALUES (1, -123.00000000000000000000000000000000001), (2, 0.5)
      SET arrowraft_dialect = 'mysql'

      more fractional digits in a table without a key
      CREATE TABLE t (n INT, d DATETIME)
      SET arrowraft_dialect = 'spark'
      INSERT INTO t VALUES (1, TIMESTAMP_NTZ'2026-02-03 04:05:06.789')
      SET arrowraft_dialect = 'mysql'
      ALTER TABLE t MODIFY d DATETIME(6)
      UPDATE t SET n = 2

      added defaults in a table without a key
      CREATE TABLE t (n INT, u CHAR(36))
      INSERT INTO t (n) VALUES (1), (1)
      ALTER TABLE t ADD a DATETIME DEFAULT now(), ADD b TIMESTAMP(2) DEFAULT now(2), ADD c TEXT DEFAULT ('it''s \\\\ é'), ADD d VARCHAR(5) DEFAULT '😀', ADD e JSON DEFAULT ('{"a": 0.1}'), ADD f DOUBLE DEFAULT 0.30000000000000004, ALTER u SET DEFAULT (uuid())
      ALTER TABLE t ADD g INT FIRST
      UPDATE t SET n = 2 LIMIT 1

      types that change in place in a table without a key
      CREATE TABLE t (n INT, a FLOAT, b FLOAT(7,2), c BIT(13), d BIGINT, e YEAR, f BINARY(4), g ENUM('1','2'), h SET('a','b'), i ENUM('x','y'), j CHAR(3) CHARSET latin1, k DECIMAL(5,1), l TINYINT, m TIME)
      INSERT INTO t VALUES (1, 0.1, 12.34, 258, 65, 0, 'a', '1', 'a,b', 'y', 'é', -1.5, 7, '-01:00:00')
      ALTER TABLE t MODIFY a DOUBLE, MODIFY b DOUBLE, MODIFY c BIGINT, MODIFY d BIT(16), MODIFY e INT, MODIFY f VARBINARY(8), MODIFY g ENUM('2','1'), MODIFY h SET('z','a','b'), MODIFY i TEXT, MODIFY j VARCHAR(5), MODIFY k DECIMAL(9,3), MODIFY l TINYINT UNSIGNED, MODIFY m TIME(3)
      UPDATE t SET n = 2
      """
          .formatted("c".repeat(2_100));

  private static LoggedDatabase db;
  private final String name = SqlFixture.newNamespace();
  private MySqlReplica replica;

  @BeforeAll
  static void startWriter() throws SQLException {
    db = new LoggedDatabase();
    db.setBinlog("ON");
  }

  @AfterAll
  static void stopWriter() throws SQLException {
    db.close();
  }

  @BeforeEach
  void startReplica() throws Exception {
    replica = new MySqlReplica();
    replica.startAfter(db.position().gtids());
    run(db.sql, "USE " + name, "ALTER DATABASE " + name + " BINLOG = ON WITH DATA");
  }

  @AfterEach
  void stopReplica() throws SQLException {
    if (replica != null) {
      replica.close();
    }
  }

  static Stream<Arguments> scripts() {
    return Stream.of(SCRIPTS.split("\n\n"))
        .map(script -> Arguments.of((Object[]) script.split("\n", 2)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scripts")
  void replicates(String title, String statements) throws Exception {
    run(db.sql, statements.split("\n"));
    replica.assertEqualTo(db.sql);
  }

  @Test
  void dumpHasTheValuesOfColumnsThatSparkGenerates() throws Exception {
    run(
        replica.sql,
        "STOP REPLICA",
        "RESET BINARY LOGS AND GTIDS",
        "DROP DATABASE IF EXISTS " + name);
    run(
        db.sql,
        "SET arrowraft_dialect = 'spark'",
        "CREATE TABLE t (id INT PRIMARY KEY, n STRING, u STRING GENERATED ALWAYS AS (upper(n)), s STRING GENERATED ALWAYS AS (cast(id AS STRING)))",
        "SET arrowraft_dialect = 'mysql'",
        "INSERT INTO t (id, n) VALUES (1, 'straße')");
    List<String> login =
        List.of("--host=127.0.0.1", "--user=root", "--default-character-set=utf8mb4");
    List<String> source =
        List.of(
            "--port=" + LoggedDatabase.port(),
            "--single-transaction",
            "--source-data=2",
            "--log-error=target/dump-warnings",
            "--databases",
            name);
    String dump =
        Program.of(ReferenceServer.mysqlProgram("mysqldump"))
            .withArguments(Stream.concat(login.stream(), source.stream()).toList())
            .run()
            .success();
    Program.of(ReferenceServer.mysqlProgram("mysql"))
        .withArguments(
            Stream.concat(
                    login.stream(), Stream.of("--port=" + ReferenceServer.mysqlReplica().port()))
                .toList())
        .withInput(dump)
        .run()
        .success();
    run(replica.sql, "START REPLICA");
    run(
        db.sql,
        "ALTER TABLE t RENAME COLUMN n TO street",
        "INSERT INTO t (id, street) VALUES (2, 'maß')");
    replica.assertEqualTo(db.sql);
  }

  @Test
  void conversionToLatin1OmitsOnlyTheRowsThatDoNotFit() throws Exception {
    run(
        db.sql,
        "CREATE TABLE t (id INT PRIMARY KEY, v VARCHAR(5))",
        "INSERT INTO t VALUES (1, 'é'), (2, 'λ')",
        "ALTER TABLE t MODIFY v VARCHAR(5) CHARSET latin1");
    replica.skipGap(db.sql, "a character that latin1 lacks");
    run(db.sql, "UPDATE t SET v = 'l' WHERE id = 2");
    replica.skipGap(db.sql, "a character that latin1 lacks");
    replica.assertEqualTo(db.sql);
  }

  @Test
  void turningADatabaseOnAgainWithDataReplacesItsTables() throws Exception {
    run(
        db.sql,
        "CREATE TABLE kept (id INT PRIMARY KEY)",
        "CREATE TABLE dropped (id INT)",
        "ALTER DATABASE " + name + " BINLOG = OFF",
        "INSERT INTO kept VALUES (1)",
        "DROP TABLE dropped",
        "ALTER DATABASE " + name + " BINLOG = ON WITH DATA");
    replica.skipGap(db.sql, "was off");
    replica.assertEqualTo(db.sql);
  }

  /** The replication from MySQL applies a {@code RENAME TABLE} of several tables in this way. */
  @Test
  void tablesExchangeTheirNamesInOneCommit() throws Exception {
    run(db.sql, "CREATE TABLE a AS SELECT 1 AS x", "CREATE TABLE b AS SELECT 2 AS y");
    AsyncClient client = SqlFixture.engine().context().client();
    client.transact(
        transaction -> {
          for (String rename : List.of("a c", "b a", "c b")) {
            String[] names = rename.split(" ", -1);
            TableSchema table =
                client.await(client.tables().schema(transaction, new TableName(name, names[0])));
            Change change =
                Change.update(table, SchemaStep.renamed(table, new TableName(name, names[1])));
            client.await(
                client.tables().records().write(transaction, List.of(change), NameMatching.EXACT));
          }
          return null;
        });
    replica.assertEqualTo(db.sql);
  }
}
