package io.arrowraft.sql.command.ddl;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterDatabase;
import io.arrowraft.sql.parser.tree.ddl.AlterView;
import io.arrowraft.sql.parser.tree.ddl.AnalyzeTables;
import io.arrowraft.sql.parser.tree.ddl.CallProcedure;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.CreateTableLike;
import io.arrowraft.sql.parser.tree.ddl.CreateView;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DropDatabase;
import io.arrowraft.sql.parser.tree.ddl.DropIndex;
import io.arrowraft.sql.parser.tree.ddl.DropTables;
import io.arrowraft.sql.parser.tree.ddl.DropViews;
import io.arrowraft.sql.parser.tree.ddl.PartitionCommand;
import io.arrowraft.sql.parser.tree.ddl.RenameView;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.TableLifetime;
import io.arrowraft.sql.parser.tree.ddl.TruncateTable;
import io.arrowraft.sql.parser.tree.ddl.ViewClauses;
import io.arrowraft.sql.parser.tree.ddl.ViewClauses.SchemaMode;
import io.arrowraft.sql.parser.tree.ddl.ViewClauses.ViewColumn;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.antlr.v4.runtime.tree.RuleNode;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.parser.AstBuilder;
import org.apache.spark.sql.catalyst.parser.ParserUtils;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AlterViewQueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AlterViewSchemaBindingContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AnalyzeContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CallContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CollationSpecContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CommentNamespaceContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CommentSpecContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CreateNamespaceContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CreateTableLikeContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.CreateViewContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DropIndexContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DropNamespaceContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DropTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DropTablePartitionsContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DropViewContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.ExpressionContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.FunctionArgumentContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.IdentifierCommentContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.IdentifierReferenceContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.MultipartIdentifierContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PartitionSpecContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PropertyListContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.QueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.RenameTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SchemaBindingContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SetNamespaceCollationContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SetNamespacePropertiesContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SetTablePropertiesContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.ShowPartitionsContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.StatementContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TruncateTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.UnsetNamespacePropertiesContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.UnsetTablePropertiesContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParserBaseVisitor;
import org.apache.spark.sql.catalyst.plans.logical.AnalyzeTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts Spark's statements about namespaces, views and whole tables to the nodes that both
 * dialects execute. For example, {@code DROP NAMESPACE shop} becomes a {@link DropDatabase} with
 * Spark's default, {@code RESTRICT}.
 *
 * <p>It reads the parse tree, because Catalyst has no plans for some of these statements, and does
 * not keep the text of their parts. As usual in ANTLR, an absent clause is null, and so is the
 * result for another statement.
 */
final class SparkDdlNodes extends SqlBaseParserBaseVisitor<DdlStatement> {
  /** Decodes names, strings and properties. */
  private final AstBuilder builder;

  private SparkDdlNodes(AstBuilder builder) {
    this.builder = builder;
  }

  /** Returns the node, or empty if the statement is of another kind. */
  static Optional<DdlStatement> of(StatementContext statement, AstBuilder builder) {
    return Optional.ofNullable(statement.accept(new SparkDdlNodes(builder)));
  }

  /** Returns a query as the client wrote it. */
  static SqlText textOf(QueryContext query) {
    return SqlText.parse(ParserUtils.source(query), Dialect.SPARK);
  }

  @Override
  public DdlStatement visitChildren(RuleNode otherStatement) {
    return null;
  }

  @Override
  public DdlStatement visitCreateNamespace(CreateNamespaceContext node) {
    rejectIfPresent(node.locationSpec(), "LOCATION");
    List<SchemaOption> options =
        new ArrayList<>(commentAndProperties(node.commentSpec(), node.propertyList()));
    node.collationSpec().forEach(clause -> options.add(collation(clause)));
    return new CreateDatabase(
        CreateMode.creating(node.EXISTS() != null), namespace(node.identifierReference()), options);
  }

  @Override
  public DdlStatement visitSetNamespaceProperties(SetNamespacePropertiesContext node) {
    return alterNamespace(node.identifierReference(), setProperties(node.propertyList()));
  }

  @Override
  public DdlStatement visitUnsetNamespaceProperties(UnsetNamespacePropertiesContext node) {
    return alterNamespace(node.identifierReference(), unsetProperties(node.propertyList()));
  }

  @Override
  public DdlStatement visitSetNamespaceCollation(SetNamespaceCollationContext node) {
    return alterNamespace(node.identifierReference(), List.of(collation(node.collationSpec())));
  }

  @Override
  public DdlStatement visitCommentNamespace(CommentNamespaceContext node) {
    SchemaOption comment =
        node.comment().NULL() != null
            ? new SchemaOption.UnsetProperty(TableSchema.COMMENT)
            : new CommentClause(builder.visitComment(node.comment()));
    return alterNamespace(node.identifierReference(), List.of(comment));
  }

  private AlterDatabase alterNamespace(
      IdentifierReferenceContext name, List<SchemaOption> options) {
    return new AlterDatabase(Optional.of(namespace(name)), options);
  }

  @Override
  public DdlStatement visitDropNamespace(DropNamespaceContext node) {
    return new DropDatabase(
        namespace(node.identifierReference()),
        node.EXISTS() != null,
        node.CASCADE() != null ? DropDatabase.Behavior.CASCADE : DropDatabase.Behavior.RESTRICT);
  }

  @Override
  public DdlStatement visitCreateView(CreateViewContext node) {
    if (node.TEMPORARY() != null) {
      throw SqlError.UNSUPPORTED.exception("Temporary views are not supported. Use a WITH clause.");
    }
    if (node.REPLACE() != null && node.EXISTS() != null) {
      throw SqlError.SYNTAX.exception(
          "A view cannot have both OR REPLACE and IF NOT EXISTS. Remove one.");
    }
    rejectIfPresent(node.PARTITIONED(), "PARTITIONED ON");
    rejectIfPresent(node.collationSpec(), "DEFAULT COLLATION of a view");
    CreateMode mode =
        node.REPLACE() != null
            ? CreateMode.CREATE_OR_REPLACE
            : CreateMode.creating(node.EXISTS() != null);
    List<ViewColumn> columns =
        node.identifierCommentList() == null
            ? List.of()
            : node.identifierCommentList().identifierComment().stream()
                .map(this::viewColumn)
                .toList();
    ViewClauses clauses =
        new ViewClauses(
            columns,
            commentAndProperties(node.commentSpec(), node.propertyList()),
            /* security= */ Optional.empty(),
            node.schemaBinding().stream().findFirst().map(SparkDdlNodes::schemaMode));
    return new CreateView(mode, name(node.identifierReference()), clauses, textOf(node.query()));
  }

  private ViewColumn viewColumn(IdentifierCommentContext column) {
    return new ViewColumn(
        builder.getIdentifierText(column.identifier()),
        Optional.ofNullable(column.commentSpec()).map(builder::visitCommentSpec));
  }

  private static SchemaMode schemaMode(SchemaBindingContext clause) {
    if (clause.EVOLUTION() != null) {
      return clause.TYPE() != null ? SchemaMode.TYPE_EVOLUTION : SchemaMode.EVOLUTION;
    }
    return clause.BINDING() != null ? SchemaMode.BINDING : SchemaMode.COMPENSATION;
  }

  @Override
  public DdlStatement visitAlterViewQuery(AlterViewQueryContext node) {
    return new AlterView(
        name(node.identifierReference()),
        viewChanges(List.of(), Optional.empty()),
        Optional.of(textOf(node.query())));
  }

  @Override
  public DdlStatement visitAlterViewSchemaBinding(AlterViewSchemaBindingContext node) {
    ViewClauses changes = viewChanges(List.of(), Optional.of(schemaMode(node.schemaBinding())));
    return new AlterView(name(node.identifierReference()), changes, /* query= */ Optional.empty());
  }

  @Override
  public DdlStatement visitSetTableProperties(SetTablePropertiesContext node) {
    return node.VIEW() == null
        ? null
        : alterViewProperties(node.identifierReference(), setProperties(node.propertyList()));
  }

  @Override
  public DdlStatement visitUnsetTableProperties(UnsetTablePropertiesContext node) {
    return node.VIEW() == null
        ? null
        : alterViewProperties(node.identifierReference(), unsetProperties(node.propertyList()));
  }

  private AlterView alterViewProperties(
      IdentifierReferenceContext view, List<SchemaOption> properties) {
    return new AlterView(
        name(view), viewChanges(properties, Optional.empty()), /* query= */ Optional.empty());
  }

  private static ViewClauses viewChanges(List<SchemaOption> properties, Optional<SchemaMode> mode) {
    return new ViewClauses(
        /* columns= */ List.of(), properties, /* security= */ Optional.empty(), mode);
  }

  @Override
  public DdlStatement visitRenameTable(RenameTableContext node) {
    return node.VIEW() == null ? null : new RenameView(name(node.from), name(node.to));
  }

  @Override
  public DdlStatement visitDropView(DropViewContext node) {
    return new DropViews(List.of(name(node.identifierReference())), node.EXISTS() != null);
  }

  @Override
  public DdlStatement visitCreateTableLike(CreateTableLikeContext node) {
    boolean endsWithSource = node.getStop().equals(node.source.getStop());
    if (!endsWithSource) {
      throw UnsupportedDdl.feature("CREATE TABLE ... LIKE with further clauses");
    }
    return new CreateTableLike(
        CreateMode.creating(node.EXISTS() != null),
        TableLifetime.PERMANENT,
        name(node.target),
        name(node.source));
  }

  @Override
  public DdlStatement visitDropTable(DropTableContext node) {
    return new DropTables(
        TableLifetime.PERMANENT, List.of(name(node.identifierReference())), node.EXISTS() != null);
  }

  @Override
  public DdlStatement visitDropIndex(DropIndexContext node) {
    return new DropIndex(
        name(node.identifierReference()),
        builder.getIdentifierText(node.identifier()),
        node.EXISTS() != null);
  }

  @Override
  public DdlStatement visitTruncateTable(TruncateTableContext node) {
    QualifiedName table = name(node.identifierReference());
    return node.partitionSpec() == null
        ? new TruncateTable(table)
        : new PartitionCommand(
            PartitionCommand.Kind.TRUNCATE, table, List.of(selector(node.partitionSpec())));
  }

  @Override
  public DdlStatement visitShowPartitions(ShowPartitionsContext node) {
    return new PartitionCommand(
        PartitionCommand.Kind.SHOW,
        name(node.identifierReference()),
        Stream.ofNullable(node.partitionSpec()).map(this::selector).toList());
  }

  @Override
  public DdlStatement visitDropTablePartitions(DropTablePartitionsContext node) {
    PartitionCommand.Kind kind =
        node.EXISTS() != null ? PartitionCommand.Kind.DROP_IF_EXISTS : PartitionCommand.Kind.DROP;
    return node.VIEW() != null
        ? null
        : new PartitionCommand(
            kind,
            name(node.identifierReference()),
            node.partitionSpec().stream().map(this::selector).toList());
  }

  private PartitionCommand.Selector selector(PartitionSpecContext partition) {
    List<PartitionCommand.ColumnValue> values = new ArrayList<>();
    CollectionConverters.asJava(builder.visitNonOptionalPartitionSpec(partition))
        .forEach(
            (column, value) ->
                values.add(new PartitionCommand.ColumnValue(column, Optional.ofNullable(value))));
    return new PartitionCommand.Selector(values);
  }

  @Override
  public DdlStatement visitAnalyze(AnalyzeContext node) {
    if (node.partitionSpec() != null) {
      throw UnsupportedDdl.feature("ANALYZE TABLE ... PARTITION");
    }
    LogicalPlan plan = builder.visitAnalyze(node);
    AnalyzeTables.Target target;
    if (plan instanceof AnalyzeTable table) {
      target = table.noScan() ? AnalyzeTables.Target.NO_SCAN : AnalyzeTables.Target.DEFAULT_COLUMNS;
    } else {
      target =
          node.ALL() != null
              ? AnalyzeTables.Target.ALL_COLUMNS
              : AnalyzeTables.Target.LISTED_COLUMNS;
    }
    List<String> columns =
        node.identifierSeq() == null
            ? List.of()
            : list(builder.visitIdentifierSeq(node.identifierSeq()));
    return new AnalyzeTables(
        List.of(name(node.identifierReference())), /* computeStatistics= */ true, target, columns);
  }

  @Override
  public DdlStatement visitCall(CallContext node) {
    return new CallProcedure(
        name(node.identifierReference()),
        node.functionArgument().stream().map(this::argument).toList());
  }

  private CallProcedure.Argument argument(FunctionArgumentContext argument) {
    var named = Optional.ofNullable(argument.namedArgumentExpression());
    ExpressionContext value = named.map(pair -> pair.value).orElseGet(argument::expression);
    if (value == null) {
      throw SqlError.UNSUPPORTED.exception(
          "A procedure cannot take a table as an argument. Pass its name as a string.");
    }
    Optional<String> constant =
        builder.expression(value) instanceof Literal literal && literal.value() != null
            ? Optional.of(literal.toString())
            : Optional.empty();
    return new CallProcedure.Argument(
        named.map(pair -> builder.getIdentifierText(pair.key).toLowerCase(Locale.ROOT)),
        ParserUtils.source(value),
        constant);
  }

  private List<SchemaOption> commentAndProperties(
      List<CommentSpecContext> comments, List<PropertyListContext> properties) {
    List<SchemaOption> options = new ArrayList<>();
    comments.forEach(comment -> options.add(new CommentClause(builder.visitCommentSpec(comment))));
    properties.forEach(clause -> options.addAll(setProperties(clause)));
    return options;
  }

  private List<SchemaOption> setProperties(PropertyListContext properties) {
    List<SchemaOption> options = new ArrayList<>();
    CollectionConverters.asJava(builder.visitPropertyKeyValues(properties))
        .forEach((key, value) -> options.add(new SchemaOption.SetProperty(key, value)));
    return options;
  }

  private List<SchemaOption> unsetProperties(PropertyListContext keys) {
    return list(builder.visitPropertyKeys(keys)).stream()
        .<SchemaOption>map(SchemaOption.UnsetProperty::new)
        .toList();
  }

  private CollateClause collation(CollationSpecContext clause) {
    return new CollateClause(builder.getIdentifierText(clause.identifier()));
  }

  private String namespace(IdentifierReferenceContext reference) {
    QualifiedName name = name(reference);
    if (name.parts().size() > 1) {
      throw UnsupportedDdl.feature("A qualified name of a namespace");
    }
    return name.last();
  }

  private QualifiedName name(IdentifierReferenceContext reference) {
    if (reference.multipartIdentifier() == null) {
      throw UnsupportedDdl.feature("IDENTIFIER in DDL");
    }
    return name(reference.multipartIdentifier());
  }

  private QualifiedName name(MultipartIdentifierContext name) {
    return new QualifiedName(list(builder.visitMultipartIdentifier(name)));
  }

  private static void rejectIfPresent(List<?> clauses, String description) {
    if (!clauses.isEmpty()) {
      throw UnsupportedDdl.feature(description);
    }
  }
}
