package io.arrowraft.bench.olap;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.apache.spark.sql.SparkSession;

/**
 * A database for CH-benCHmark, with the addresses at which each client reaches it.
 *
 * @param driverOptions the connection options of go-tpc
 * @param url the JDBC URL
 */
record ChDatabase(List<String> driverOptions, String url) {
  static final String NAMESPACE = "ch";

  /** The tables that the queries read. */
  static final List<String> TABLES =
      List.of(
          "warehouse",
          "district",
          "nation",
          "region",
          "supplier",
          "new_order",
          "item",
          "stock",
          "customer",
          "orders",
          "order_line");

  static ChDatabase arrowraft(int port) {
    return new ChDatabase(
        List.of("--port=" + port, "--db=" + NAMESPACE),
        "jdbc:mysql://127.0.0.1:%d/%s?user=root&createDatabaseIfNotExist=true&socketTimeout=%d"
            .formatted(port, NAMESPACE, SqlTarget.QUERY_TIMEOUT.toMillis()));
  }

  static ChDatabase postgres(PostgresServer server, int port) {
    return new ChDatabase(postgresOptions(port, "postgres"), server.url());
  }

  static List<String> postgresOptions(int port, String database) {
    return List.of(
        "--driver=postgres",
        "--port=" + port,
        "--user=postgres",
        "--db=" + database,
        "--conn-params=sslmode=disable");
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(url);
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Defines the tables of a namespace and the view of Q15 in a session. */
  static SparkTarget views(SparkSession session, String namespace, String view) {
    TABLES.forEach(table -> session.table(namespace + "." + table).createOrReplaceTempView(table));
    session.sql(view);
    return new SparkTarget(session);
  }
}
