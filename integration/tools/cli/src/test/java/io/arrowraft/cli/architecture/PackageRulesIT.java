package io.arrowraft.cli.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Enforces the boundaries within modules. {@link ModuleRulesIT} enforces the ones between them. */
class PackageRulesIT {
  private final JavaClasses classes = ProductionClasses.CLASSES;

  /** Every command is validated before it is replicated. */
  @Test
  void onlyCommandProposalsClassProposesToRaftGroups() {
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft.server..")
        .and()
        .doNotHaveSimpleName("CommandProposals")
        .should()
        .callMethodWhere(
            describe(
                "RaftGroup.propose",
                call ->
                    call.getTargetOwner().getSimpleName().equals("RaftGroup")
                        && call.getName().startsWith("propose")))
        .check(classes);
  }

  /** The simulator replaces the transport. */
  @Test
  void raftUsesGrpcOnlyInItsGrpcPackage() {
    noClasses()
        .that()
        .resideInAnyPackage("io.arrowraft.raft..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.raft.grpc..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "io.grpc..", "com.google.protobuf..", "io.arrowraft.proto..", "io.arrowraft.rpc.."))
        .check(classes);
  }

  /** MVCC and transaction commands are independent of replication. */
  @Test
  void storageUsesRaftOnlyForTheRaftLog() {
    noClasses()
        .that()
        .resideInAnyPackage("io.arrowraft.storage..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.storage.raftlog..")
        .should()
        .dependOnClassesThat(resideInAnyPackage("io.arrowraft.raft.."))
        .check(classes);
  }

  /** The simulator replaces the storage engine. */
  @Test
  void onlyTheRocksPackageUsesRocksDb() {
    noClasses()
        .that()
        .resideInAnyPackage("io.arrowraft..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.storage.rocks..")
        .should()
        .dependOnClassesThat(resideInAnyPackage("org.rocksdb.."))
        .check(classes);
  }

  /** The other routes run without a Spark application, and need only the planner. */
  @Test
  void onlyTheSparkRouteUsesTheConnector() {
    noClasses()
        .that()
        .resideInAnyPackage("io.arrowraft.sql..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.sql.execute.route.spark..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("io.arrowraft.spark..")
                .and(DescribedPredicate.not(resideInAnyPackage("io.arrowraft.spark.planner.."))))
        .check(classes);
  }

  /** The stages pass plans to each other, and the packages that they share know none of them. */
  @Test
  void stagesOfAStatementDependOnEachOtherInOneDirection() {
    layeredArchitecture()
        .consideringOnlyDependenciesInLayers()
        .layer("command")
        .definedBy("io.arrowraft.sql.command..")
        .layer("execute")
        .definedBy("io.arrowraft.sql.execute..")
        .layer("prepare")
        .definedBy("io.arrowraft.sql.prepare..")
        .layer("bind")
        .definedBy("io.arrowraft.sql.bind..")
        .layer("optimize")
        .definedBy("io.arrowraft.sql.optimize..")
        .layer("shared")
        .definedBy(
            "io.arrowraft.sql.plan..",
            "io.arrowraft.sql.catalog..",
            "io.arrowraft.sql.expression..",
            "io.arrowraft.sql.session..")
        .whereLayer("execute")
        .mayOnlyAccessLayers("prepare", "optimize", "shared")
        .whereLayer("prepare")
        .mayOnlyAccessLayers("bind", "optimize", "shared")
        .whereLayer("bind")
        .mayOnlyAccessLayers("optimize", "shared")
        .whereLayer("optimize")
        .mayOnlyAccessLayers("shared")
        .whereLayer("shared")
        .mayNotAccessAnyLayer()
        .check(classes);
  }

  /** All other code works with the syntax tree, so there is only one grammar. */
  @Test
  void onlyTheParserSeesTokens() {
    noClasses()
        .that()
        .resideInAnyPackage("io.arrowraft..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.sql.parser..")
        .should()
        .dependOnClassesThat(
            HasName.Predicates.nameMatching(
                "io\\.arrowraft\\.sql\\.parser\\.(\\w+\\.)?(Token|TokenCursor|Lexer)\\b.*"))
        .check(classes);
  }

  @Test
  void noOtherModuleUsesTheClientsInternalPackages() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.arrowraft.client..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.arrowraft.client.internal..")
        .check(classes);
  }

  @Test
  void internalClientDoesNotDependOnBlockingApi() {
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft.client.internal..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.arrowraft.client")
        .check(classes);
  }

  /** A Spark session substitutes variables in SQL text, and runs any statement that it finds. */
  @Test
  void sqlServerPassesNoTextToSparkSessions() {
    Set<String> parsing =
        Set.of(
            "sql", "sqlParser", "expr", "selectExpr", "filter", "where", "table", "executeCommand");
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft.sql..")
        .and()
        .doNotHaveFullyQualifiedName("io.arrowraft.sql.execute.route.ExternalAccess")
        .should()
        .accessTargetWhere(
            describe(
                "parses text in a Spark session",
                access ->
                    parsing.contains(access.getName())
                        && access
                            .getTargetOwner()
                            .getName()
                            .matches(
                                "org\\.apache\\.spark\\.sql\\.(classic\\.|internal\\.)?"
                                    + "(SparkSession|SQLContext|SessionState|Dataset|functions)\\$?")))
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching("org\\.apache\\.spark\\..*\\.(SparkSqlParser|VariableSubstitution)")
        .check(classes);
  }

  @Test
  void mvccTxnAndPlanDoNotDependOnLoggingOrMetrics() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.arrowraft.storage.mvcc..",
            "io.arrowraft.storage.txn..",
            "io.arrowraft.coprocessor.plan..")
        .should()
        .dependOnClassesThat(resideInAnyPackage("org.slf4j..", "io.micrometer.."))
        .check(classes);
  }

  @Test
  void connectorReadPathDoesNotConvertToRows() {
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft.spark.planner.columnar..")
        .or()
        .resideInAPackage("io.arrowraft.coprocessor.read..")
        .should()
        .dependOnClassesThat()
        .haveNameMatching("org\\.apache\\.spark\\.sql\\.catalyst\\.expressions\\.UnsafeRow")
        .orShould()
        .callMethodWhere(JavaCall.Predicates.target(HasName.Predicates.name("getObject")))
        .check(classes);
  }
}
