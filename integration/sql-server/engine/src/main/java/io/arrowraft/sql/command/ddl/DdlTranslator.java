package io.arrowraft.sql.command.ddl;

import io.arrowraft.sql.command.ddl.apply.CreateAsSelect;
import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.command.ddl.apply.TemporaryStatements;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.command.ddl.maintenance.AnalyzeStatement;
import io.arrowraft.sql.command.ddl.maintenance.PartitionStatement;
import io.arrowraft.sql.command.ddl.maintenance.SystemProcedureCall;
import io.arrowraft.sql.command.ddl.table.AlterTableSteps;
import io.arrowraft.sql.command.ddl.table.MySqlElements;
import io.arrowraft.sql.command.ddl.table.NewTable;
import io.arrowraft.sql.command.ddl.view.ViewStatements;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterDatabase;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.AlterView;
import io.arrowraft.sql.parser.tree.ddl.AnalyzeTables;
import io.arrowraft.sql.parser.tree.ddl.CallProcedure;
import io.arrowraft.sql.parser.tree.ddl.CreateDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateIndex;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.CreateTableLike;
import io.arrowraft.sql.parser.tree.ddl.CreateView;
import io.arrowraft.sql.parser.tree.ddl.DdlKeywords;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DropDatabase;
import io.arrowraft.sql.parser.tree.ddl.DropIndex;
import io.arrowraft.sql.parser.tree.ddl.DropTables;
import io.arrowraft.sql.parser.tree.ddl.DropViews;
import io.arrowraft.sql.parser.tree.ddl.OtherObjectDdl;
import io.arrowraft.sql.parser.tree.ddl.PartitionCommand;
import io.arrowraft.sql.parser.tree.ddl.RenameTables;
import io.arrowraft.sql.parser.tree.ddl.RenameView;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.StoredProgramDdl;
import io.arrowraft.sql.parser.tree.ddl.TableLifetime;
import io.arrowraft.sql.parser.tree.ddl.TruncateTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates the syntax tree of a DDL statement to an executable statement. An unsupported feature
 * is rejected here, before the session commits its open transaction.
 */
final class DdlTranslator implements DdlStatement.Visitor<SchemaStatement> {
  /** Describe the clauses that are ignored. */
  private final List<String> warnings = new ArrayList<>();

  private DdlTranslator() {}

  static SchemaStatement of(DdlStatement tree) {
    return tree.accept(new DdlTranslator());
  }

  @Override
  public SchemaStatement visitCreateDatabase(CreateDatabase statement) {
    return withWarnings(NamespaceStatements.create(statement, options(statement.options())));
  }

  @Override
  public SchemaStatement visitAlterDatabase(AlterDatabase statement) {
    return withWarnings(NamespaceStatements.alter(statement, options(statement.options())));
  }

  @Override
  public SchemaStatement visitDropDatabase(DropDatabase statement) {
    return NamespaceStatements.drop(statement);
  }

  @Override
  public SchemaStatement visitCreateTable(CreateTable statement) {
    NewTable table =
        new NewTable(
            new MySqlElements(warnings::add).resolve(statement.elements()),
            options(statement.options()));
    SchemaStatement create =
        statement
            .asSelect()
            .map(select -> createAsSelect(statement, table, select))
            .orElseGet(() -> createEmpty(statement, table));
    return withLifetime(statement.lifetime(), statement.mode(), withWarnings(create));
  }

  private static SchemaStatement createEmpty(CreateTable statement, NewTable table) {
    return SchemaStatement.of(
        schemas ->
            schemas.create(
                statement.name().parts(),
                statement.mode(),
                name -> table.definition(name, schemas)));
  }

  private static SchemaStatement createAsSelect(
      CreateTable statement, NewTable table, CreateTable.AsSelect select) {
    if (select.onDuplicate() != CreateTable.OnDuplicate.FAIL) {
      throw UnsupportedDdl.feature("CREATE TABLE ... " + select.onDuplicate() + " SELECT");
    }
    return schemas ->
        new CreateAsSelect(schemas, select.query())
            .run(
                statement.name().parts(),
                statement.mode(),
                (name, plan) -> table.definition(name, plan, schemas));
  }

  @Override
  public SchemaStatement visitCreateTableLike(CreateTableLike statement) {
    return withLifetime(
        statement.lifetime(),
        statement.mode(),
        SchemaStatement.of(
            schemas ->
                schemas.createLike(
                    statement.name().parts(), statement.mode(), statement.model().parts())));
  }

  private static SchemaStatement withLifetime(
      TableLifetime lifetime, CreateMode mode, SchemaStatement create) {
    if (lifetime == TableLifetime.PERMANENT) {
      return create;
    } else if (mode.replaces()) {
      throw UnsupportedDdl.feature("CREATE OR REPLACE TEMPORARY TABLE");
    }
    return TemporaryStatements.of(create);
  }

  @Override
  public SchemaStatement visitAlterTable(AlterTable statement) {
    return withWarnings(AlterTableSteps.of(statement, warnings::add));
  }

  @Override
  public SchemaStatement visitCreateIndex(CreateIndex statement) {
    return visitAlterTable(statement.asAlterTable());
  }

  @Override
  public SchemaStatement visitDropIndex(DropIndex statement) {
    return visitAlterTable(statement.asAlterTable());
  }

  @Override
  public SchemaStatement visitDropTables(DropTables statement) {
    SchemaStatement drop =
        SchemaStatement.of(
            schemas ->
                schemas.drop(
                    statement.names().stream().map(QualifiedName::parts).toList(),
                    statement.ifExists()));
    return statement.lifetime() == TableLifetime.TEMPORARY ? TemporaryStatements.of(drop) : drop;
  }

  @Override
  public SchemaStatement visitRenameTables(RenameTables statement) {
    return SchemaStatement.of(schemas -> schemas.renameAll(statement.steps()));
  }

  @Override
  public SchemaStatement visitTruncateTable(TruncateTable statement) {
    return SchemaStatement.of(schemas -> schemas.truncate(statement.name().parts()));
  }

  @Override
  public SchemaStatement visitCreateView(CreateView statement) {
    ViewStatements view =
        new ViewStatements(statement.clauses(), options(statement.clauses().options()));
    return SchemaStatement.of(
        schemas ->
            view.create(schemas, statement.name().parts(), statement.mode(), statement.query()));
  }

  @Override
  public SchemaStatement visitAlterView(AlterView statement) {
    ViewStatements view =
        new ViewStatements(statement.clauses(), options(statement.clauses().options()));
    return SchemaStatement.of(
        schemas -> view.alter(schemas, statement.name().parts(), statement.query()));
  }

  @Override
  public SchemaStatement visitRenameView(RenameView statement) {
    return SchemaStatement.of(schemas -> ViewStatements.rename(schemas, statement));
  }

  @Override
  public SchemaStatement visitDropViews(DropViews statement) {
    return SchemaStatement.of(schemas -> ViewStatements.drop(schemas, statement));
  }

  @Override
  public SchemaStatement visitAnalyzeTables(AnalyzeTables statement) {
    return new AnalyzeStatement(statement);
  }

  @Override
  public SchemaStatement visitCallProcedure(CallProcedure statement) {
    return SystemProcedureCall.of(statement);
  }

  @Override
  public SchemaStatement visitPartitionCommand(PartitionCommand statement) {
    return new PartitionStatement(statement);
  }

  @Override
  public SchemaStatement visitStoredProgramDdl(StoredProgramDdl statement) {
    throw UnsupportedDdl.feature(statement.verb() + " " + statement.kind());
  }

  @Override
  public SchemaStatement visitOtherObjectDdl(OtherObjectDdl statement) {
    if (statement.kind() == OtherObjectDdl.Kind.TEMPORARY_VIEW) {
      throw SqlError.UNSUPPORTED.exception("Temporary views are not supported. Use a WITH clause.");
    }
    throw UnsupportedDdl.feature(statement.verb() + " " + DdlKeywords.of(statement.kind()));
  }

  private DeclaredOptions options(List<SchemaOption> options) {
    return new DeclaredOptions(options, warnings::add);
  }

  private SchemaStatement withWarnings(SchemaStatement statement) {
    return schemas -> {
      warnings.forEach(schemas::warn);
      return statement.run(schemas);
    };
  }
}
