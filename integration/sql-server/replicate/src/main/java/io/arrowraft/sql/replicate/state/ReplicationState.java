package io.arrowraft.sql.replicate.state;

import io.arrowraft.sql.replicate.source.SourcePosition;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The record of a replication. Times are milliseconds on the placement driver's clock.
 *
 * @param source the URL, without a password
 * @param server the identity of the server that was last read
 * @param owner the timestamp at which the running process took over
 * @param file the creation time of the binlog file at the position, by the identity of its server;
 *     empty before the first file is read
 * @param collation the default of the source's database at the position
 * @param prepared the tables that each prepared XA transaction has changed
 * @param currentMillis the replica has all transactions that the source had committed by this time
 */
public record ReplicationState(
    String source,
    String database,
    String server,
    long owner,
    SourcePosition position,
    Map<String, Long> file,
    String collation,
    Map<String, Set<String>> prepared,
    long currentMillis,
    long updatedMillis) {
  /** A running process writes the record every second, unless it is applying one long change. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(5);

  public ReplicationState ownedBy(long newOwner, String newSource, String newServer) {
    return new ReplicationState(
        newSource,
        database,
        newServer,
        newOwner,
        position,
        file,
        collation,
        prepared,
        currentMillis,
        updatedMillis);
  }

  public ReplicationState at(SourcePosition reached, long newCurrentMillis, long nowMillis) {
    return new ReplicationState(
        source,
        database,
        server,
        owner,
        reached,
        file,
        collation,
        prepared,
        newCurrentMillis,
        nowMillis);
  }

  public ReplicationState inFile(String identity, long createdSeconds) {
    return new ReplicationState(
        source,
        database,
        server,
        owner,
        position,
        Map.of(identity, createdSeconds),
        collation,
        prepared,
        currentMillis,
        updatedMillis);
  }

  public ReplicationState with(String newCollation, Map<String, Set<String>> newPrepared) {
    return new ReplicationState(
        source,
        database,
        server,
        owner,
        position,
        file,
        newCollation,
        newPrepared,
        currentMillis,
        updatedMillis);
  }

  public boolean isAdvancing(long nowMillis) {
    return nowMillis - updatedMillis < SILENCE_MAX.toMillis();
  }

  /** Returns the lag at the last commit, or the age of the replica if it is not advancing. */
  public long lagMillis(long nowMillis) {
    return Math.max(0, (isAdvancing(nowMillis) ? updatedMillis : nowMillis) - currentMillis);
  }
}
