package io.arrowraft.spark;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.ExtensionsMarker;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.write.WriteStatement;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.connector.catalog.CatalogPlugin;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TransactionalCatalogPlugin;
import org.apache.spark.sql.connector.catalog.transactions.Transaction;
import org.apache.spark.sql.connector.catalog.transactions.TransactionInfo;
import org.apache.spark.sql.connector.read.Scan;

/**
 * A {@link TikvCatalog} in which Spark 4.2 and later open a transaction for each write statement.
 * The statement reads this catalog's tables at its own timestamp and never from Spark's cache. This
 * is a separate class because Spark 4.1 cannot load it.
 */
public final class TransactionalTikvCatalog extends TikvCatalog
    implements TransactionalCatalogPlugin {
  @Override
  public Transaction beginTransaction(TransactionInfo info) {
    if (ExtensionsMarker.isMissingFrom(SparkSession.active())) {
      // Without the connector's analyzer rules, a time travel source would read the current rows.
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Catalog "
              + name()
              + " requires the connector's jar to be present when the session starts. Pass the jar"
              + " with --jars, or use "
              + TikvCatalog.class.getName()
              + " instead.");
    }
    WriteStatement statement = WriteStatement.inTransaction(QueryTimestamp.fresh(cluster()));
    TransactionScopedCatalog catalog = new TransactionScopedCatalog(cluster(), statement);
    catalog.initialize(name(), options());
    return new StatementTransaction(catalog, statement);
  }

  /**
   * The catalog as seen by one transaction. If the statement creates a staged table, that table
   * commits independently and Spark never closes the transaction. This is harmless because the
   * transaction holds no resources.
   */
  private static final class TransactionScopedCatalog extends TikvCatalog {
    private final TikvCluster connected;
    private final WriteStatement statement;

    TransactionScopedCatalog(TikvCluster connected, WriteStatement statement) {
      this.connected = connected;
      this.statement = statement;
    }

    @Override
    TikvCluster connect(ClusterLocation location) {
      return connected;
    }

    @Override
    public Table loadTable(Identifier identifier) throws NoSuchTableException {
      Table found = super.loadTable(identifier);
      return found instanceof TikvTable table ? table.within(statement) : found;
    }
  }

  private record StatementTransaction(CatalogPlugin catalog, WriteStatement statement)
      implements Transaction {
    @Override
    public void commit() {
      statement.commit();
    }

    @Override
    public void abort() {
      statement.abort();
    }

    /** Rejects cached scans, because they were read before this transaction began. */
    @Override
    public boolean registerScans(Scan[] scans) {
      return false;
    }

    @Override
    public void close() {
      statement.abort();
    }
  }
}
