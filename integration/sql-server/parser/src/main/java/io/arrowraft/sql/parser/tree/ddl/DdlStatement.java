package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.Statement;

/** A statement that defines or maintains databases, tables, indexes, views or stored programs. */
public sealed interface DdlStatement extends Statement
    permits CreateDatabase,
        AlterDatabase,
        DropDatabase,
        CreateTable,
        CreateTableLike,
        AlterTable,
        DropTables,
        RenameTables,
        TruncateTable,
        CreateIndex,
        DropIndex,
        CreateView,
        AlterView,
        RenameView,
        DropViews,
        AnalyzeTables,
        CallProcedure,
        PartitionCommand,
        StoredProgramDdl,
        OtherObjectDdl {
  <R> R accept(Visitor<R> visitor);

  /** An operation that is defined for every DDL statement. */
  interface Visitor<R> {
    R visitCreateDatabase(CreateDatabase statement);

    R visitAlterDatabase(AlterDatabase statement);

    R visitDropDatabase(DropDatabase statement);

    R visitCreateTable(CreateTable statement);

    R visitCreateTableLike(CreateTableLike statement);

    R visitAlterTable(AlterTable statement);

    R visitDropTables(DropTables statement);

    R visitRenameTables(RenameTables statement);

    R visitTruncateTable(TruncateTable statement);

    R visitCreateIndex(CreateIndex statement);

    R visitDropIndex(DropIndex statement);

    R visitCreateView(CreateView statement);

    R visitAlterView(AlterView statement);

    R visitRenameView(RenameView statement);

    R visitDropViews(DropViews statement);

    R visitAnalyzeTables(AnalyzeTables statement);

    R visitCallProcedure(CallProcedure statement);

    R visitPartitionCommand(PartitionCommand statement);

    R visitStoredProgramDdl(StoredProgramDdl statement);

    R visitOtherObjectDdl(OtherObjectDdl statement);
  }
}
