package io.arrowraft.sql.command.control;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.KillStatement;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SessionRegistry;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;

/** {@code KILL [QUERY] 7}. Only an administrator can kill the session of another user. */
public record KillCommand(KillStatement statement, SessionRegistry registry) implements SqlCommand {

  @Override
  public StatementResult execute(StatementContext context) {
    long id = statement.sessionId();
    SqlUser user = context.session().user();
    ClientSession target =
        registry.all().stream()
            .filter(each -> each.id() == id)
            .findFirst()
            .orElseThrow(
                () ->
                    SqlError.UNKNOWN_SESSION.exception(
                        "This server has no session %d. SHOW PROCESSLIST lists its sessions.", id));
    if (!target.user().name().equals(user.name())) {
      user.require(Privilege.ADMIN, null, null);
    }
    if (statement.target() == KillStatement.Target.QUERY) {
      target.cancel();
    } else {
      target.kill();
    }
    return UpdateResult.NONE;
  }
}
