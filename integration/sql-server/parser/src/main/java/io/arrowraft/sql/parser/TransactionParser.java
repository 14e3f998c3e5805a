package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.command.TransactionStatement;
import io.arrowraft.sql.parser.tree.command.TransactionStatement.AccessMode;
import java.util.Optional;

/** Parses the statements about transactions and savepoints, after their first words. */
final class TransactionParser {

  private TransactionParser() {}

  static TransactionStatement begin(TokenCursor in) {
    skipOptionalNoun(in);
    return startTransaction(in);
  }

  static TransactionStatement startTransaction(TokenCursor in) {
    Optional<AccessMode> accessMode = Optional.empty();
    boolean consistentSnapshot = false;
    for (boolean more = !in.atEnd(); more; more = in.accept(",")) {
      if (in.accept("WITH", "CONSISTENT", "SNAPSHOT")) {
        consistentSnapshot = true;
      } else {
        AccessMode mode = accessMode(in);
        if (accessMode.orElse(mode) != mode) {
          throw in.error("a transaction cannot be both READ ONLY and READ WRITE");
        }
        accessMode = Optional.of(mode);
      }
    }
    return new TransactionStatement.Begin(accessMode, consistentSnapshot);
  }

  static AccessMode accessMode(TokenCursor in) {
    return CommandParts.acceptConstant(in, AccessMode.values())
        .orElseThrow(() -> in.error("expected READ ONLY or READ WRITE"));
  }

  static TransactionStatement commit(TokenCursor in) {
    skipOptionalNoun(in);
    return new TransactionStatement.Commit(chain(in));
  }

  static TransactionStatement rollback(TokenCursor in) {
    skipOptionalNoun(in);
    if (in.accept("TO")) {
      in.accept("SAVEPOINT");
      return new TransactionStatement.RollbackToSavepoint(in.identifier());
    }
    return new TransactionStatement.Rollback(chain(in));
  }

  static TransactionStatement savepoint(TokenCursor in) {
    return new TransactionStatement.CreateSavepoint(in.identifier());
  }

  static TransactionStatement releaseSavepoint(TokenCursor in) {
    return new TransactionStatement.ReleaseSavepoint(in.identifier());
  }

  private static void skipOptionalNoun(TokenCursor in) {
    in.acceptAny("WORK", "TRANSACTION");
  }

  /** Parses {@code [AND [NO] CHAIN] [NO RELEASE]}. */
  private static boolean chain(TokenCursor in) {
    boolean chain = !in.accept("AND", "NO", "CHAIN") && in.accept("AND", "CHAIN");
    in.accept("NO", "RELEASE");
    return chain;
  }
}
