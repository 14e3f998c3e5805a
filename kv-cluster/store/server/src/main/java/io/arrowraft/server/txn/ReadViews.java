package io.arrowraft.server.txn;

import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.server.grants.GrantGuard;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.HashSet;
import java.util.Optional;

/** Creates a {@link ReadView} from a request's context. */
public final class ReadViews {
  private ReadViews() {}

  /**
   * Returns the view for a read at {@code readTs}, or empty if the isolation level is unsupported.
   *
   * @param readTs the read timestamp; the maximum value means the latest data
   */
  public static Optional<ReadView> of(Context context, long readTs, GrantGuard grants) {
    return isolation(context)
        .map(
            isolation ->
                new ReadView(
                    readTs,
                    isolation,
                    new HashSet<>(context.getResolvedLocksList()),
                    new HashSet<>(context.getCommittedLocksList()),
                    grants.lockVerifier()));
  }

  private static Optional<ReadView.Isolation> isolation(Context context) {
    return switch (context.getIsolationLevel()) {
      case SI -> Optional.of(ReadView.Isolation.SNAPSHOT);
      case RC -> Optional.of(ReadView.Isolation.READ_COMMITTED);
      case RCCheckTS, UNRECOGNIZED -> Optional.empty();
    };
  }
}
