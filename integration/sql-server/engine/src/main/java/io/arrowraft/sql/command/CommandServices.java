package io.arrowraft.sql.command;

import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.command.ddl.DdlCommands;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.session.SessionRegistry;

/** The parts of the engine that the commands of all sessions use. Thread-safe. */
public record CommandServices(
    PlannedStatements planned, DdlCommands ddl, SqlAccounts accounts, SessionRegistry sessions) {}
