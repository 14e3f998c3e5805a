package io.arrowraft.cli.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Enforces the allowed dependencies between modules, with one test per module. */
class DependencyRulesIT {
  private static final String GRPC = "io.grpc..";
  private static final String ROCKS = "org.rocksdb..";
  private static final String ARROW = "org.apache.arrow..";
  private static final String SPARK = "org.apache.spark..";
  private static final String PROTOBUF = "com.google.protobuf..";

  /** Maps each module's name to its root package. */
  private static final Map<String, String> MODULES = modules();

  private final JavaClasses classes = ProductionClasses.CLASSES;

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

  @Test
  void keysDependsOnlyOnJdk() {
    check("keys", List.of(), GRPC, ROCKS, ARROW, SPARK, PROTOBUF, "org.slf4j..", "io.micrometer..");
  }

  @Test
  void tableDependsOnlyOnKeys() {
    check("table", List.of("keys"), GRPC, ROCKS, ARROW, SPARK, "org.slf4j..", "io.micrometer..");
  }

  @Test
  void raftCoreDependsOnlyOnJdk() {
    check(
        "raft-core",
        List.of(),
        GRPC,
        ROCKS,
        ARROW,
        SPARK,
        PROTOBUF,
        "org.slf4j..",
        "io.micrometer..");
  }

  @Test
  void runtimeDependsOnlyOnKeys() {
    check("runtime", List.of("keys"), GRPC, ROCKS, ARROW, SPARK, PROTOBUF);
  }

  @Test
  void configDependsOnlyOnTheRuntime() {
    check("config", List.of("runtime"), GRPC, ROCKS, ARROW, SPARK, PROTOBUF);
  }

  @Test
  void rpcDependsOnlyOnRuntimeProtoAndKeys() {
    check("rpc", List.of("runtime", "proto", "keys"), ROCKS, ARROW, SPARK);
  }

  @Test
  void raftUsesGrpcOnlyInItsGrpcPackage() {
    check("raft", List.of("raft-core", "runtime", "proto", "rpc", "keys"), ROCKS, ARROW, SPARK);
    noClasses()
        .that(inModule("raft"))
        .and()
        .resideOutsideOfPackage("io.arrowraft.raft.grpc..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(GRPC, PROTOBUF, "io.arrowraft.proto..", "io.arrowraft.rpc.."))
        .check(classes);
  }

  @Test
  void storageConfinesRaftAndRocksDbToTheirPackages() {
    check("storage", List.of("runtime", "raft", "raft-core", "keys"), GRPC, ARROW, SPARK, PROTOBUF);
    noClasses()
        .that(inModule("storage"))
        .and()
        .resideOutsideOfPackage("io.arrowraft.storage.raftlog..")
        .should()
        .dependOnClassesThat(resideInAnyPackage("io.arrowraft.raft.."))
        .check(classes);
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft..")
        .and()
        .resideOutsideOfPackage("io.arrowraft.storage.rocks..")
        .should()
        .dependOnClassesThat(resideInAnyPackage(ROCKS))
        .check(classes);
  }

  @Test
  void pdClientDependsOnlyOnRpcLayer() {
    check("pd-client", List.of("proto", "rpc", "runtime", "keys"), ROCKS, ARROW, SPARK);
  }

  @Test
  void clientLayersDependOnlyOnTheLayersBelowThem() {
    List<String> below = new ArrayList<>(List.of("proto", "rpc", "runtime", "keys", "table"));
    check("client-types", below, ROCKS, ARROW, SPARK);
    below.addAll(List.of("client-types", "pd-client"));
    for (String layer : List.of("kv-client", "catalog", "client")) {
      check(layer, below, ROCKS, ARROW, SPARK);
      below.add(layer);
    }
  }

  @Test
  void keyValueClientDoesNotKnowTables() {
    noClasses()
        .that(inModule("kv-client"))
        .should()
        .dependOnClassesThat(inModule("table"))
        .check(classes);
  }

  @Test
  void hostedServicesJoinTheStoreAndTheCatalog() {
    check(
        "hosted",
        List.of(
            "server",
            "config",
            "catalog",
            "kv-client",
            "client-types",
            "pd-client",
            "rpc",
            "runtime",
            "keys",
            "table"),
        SPARK);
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
  void sqlServerUsesNoneOfTheConnectorsRulesAndWorkarounds() {
    noClasses()
        .that()
        .resideInAPackage("io.arrowraft.sql..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.arrowraft.spark.extensions..")
        .check(classes);
  }

  @Test
  void backupDependsOnlyOnClientSideModules() {
    check(
        "backup",
        List.of(
            "catalog",
            "kv-client",
            "client-types",
            "pd-client",
            "table",
            "proto",
            "rpc",
            "keys",
            "runtime"),
        ROCKS,
        ARROW,
        SPARK);
  }

  @Test
  void dashboardUsesTheClientAndThePlacementDriverOnly() {
    check(
        "dashboard",
        List.of(
            "catalog",
            "kv-client",
            "client-types",
            "config",
            "keys",
            "pd",
            "pd-client",
            "proto",
            "rpc",
            "runtime",
            "table"),
        ROCKS,
        ARROW,
        SPARK);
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

  @Test
  void tpchDependsOnlyOnClientAndTable() {
    check("tpch", List.of("client", "client-types", "table"), GRPC, ROCKS, ARROW);
  }

  @Test
  void coprocessorPlanDependsOnlyOnTableAndKeys() {
    check("coprocessor-plan", List.of("table", "keys"), GRPC, ROCKS, ARROW, SPARK);
  }

  @Test
  void coprocessorEngineDependsOnlyOnPlanTableAndKeys() {
    check("coprocessor-engine", List.of("coprocessor-plan", "table", "keys"), GRPC, ROCKS, SPARK);
  }

  @Test
  void coprocessorColumnarDependsOnlyOnEngineAndSharedModules() {
    check(
        "coprocessor-columnar",
        List.of("coprocessor-engine", "coprocessor-plan", "table", "runtime", "keys"),
        GRPC,
        ROCKS,
        SPARK);
  }

  @Test
  void coprocessorReadDependsOnlyOnClientSideModules() {
    check(
        "coprocessor-read",
        List.of(
            "kv-client",
            "client-types",
            "pd-client",
            "coprocessor-plan",
            "table",
            "runtime",
            "rpc",
            "proto",
            "keys"),
        ROCKS,
        SPARK);
  }

  @Test
  void serverDoesNotDependOnPlacementDriverOrClient() {
    check(
        "server",
        List.of(
            "config",
            "raft",
            "raft-core",
            "storage",
            "coprocessor-engine",
            "coprocessor-columnar",
            "coprocessor-plan",
            "table",
            "pd-client",
            "proto",
            "rpc",
            "runtime",
            "keys"),
        SPARK);
  }

  @Test
  void placementDriverDoesNotDependOnServerOrCoprocessor() {
    check(
        "pd",
        List.of("config", "raft", "raft-core", "storage", "proto", "rpc", "runtime", "keys"),
        ARROW,
        SPARK);
  }

  @Test
  void connectorDependsOnlyOnClientSideModules() {
    check(
        "spark-connector",
        List.of(
            "catalog",
            "kv-client",
            "client-types",
            "pd-client",
            "table",
            "coprocessor-engine",
            "coprocessor-plan",
            "coprocessor-read",
            "runtime",
            "keys",
            "rpc",
            "proto"),
        ROCKS);
  }

  @Test
  void sqlModulesDependOnlyOnClientSideModules() {
    List<String> allowed =
        List.of(
            "sql-engine",
            "spark-connector",
            "config",
            "catalog",
            "kv-client",
            "client-types",
            "pd-client",
            "table",
            "coprocessor-engine",
            "coprocessor-plan",
            "coprocessor-read",
            "runtime",
            "keys",
            "rpc",
            "proto");
    List.of("sql-engine", "sql-mysql", "sql-flight", "sql-replicate")
        .forEach(module -> check(module, allowed, ROCKS));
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
  void embeddedDoesNotDependOnSpark() {
    check(
        "embedded",
        List.of(
            "config",
            "server",
            "pd",
            "storage",
            "raft",
            "raft-core",
            "rpc",
            "hosted",
            "client",
            "catalog",
            "kv-client",
            "client-types",
            "pd-client",
            "runtime",
            "keys",
            "proto",
            "table",
            "coprocessor-engine"),
        SPARK);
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
        .allowEmptyShould(true)
        .check(classes);
  }

  @Test
  void everyClassBelongsToAModule() {
    List<String> unassigned = new ArrayList<>();
    classes.forEach(
        type -> {
          if (moduleOf(type.getPackageName()) == null) {
            unassigned.add(type.getName());
          }
        });
    assertThat(unassigned).isEmpty();
  }

  private void check(String module, List<String> allowedModules, String... forbiddenLibraries) {
    List<String> forbidden = new ArrayList<>(List.of(forbiddenLibraries));
    noClasses()
        .that(inModule(module))
        .should()
        .dependOnClassesThat(resideInAnyPackage(forbidden.toArray(String[]::new)))
        .check(classes);
    noClasses()
        .that(inModule(module))
        .should()
        .dependOnClassesThat(
            new DescribedPredicate<>("belong to a module that " + module + " must not depend on") {
              @Override
              public boolean test(JavaClass type) {
                String owner = moduleOf(type.getPackageName());
                return owner != null && !owner.equals(module) && !allowedModules.contains(owner);
              }
            })
        .check(classes);
  }

  private static DescribedPredicate<JavaClass> inModule(String module) {
    return new DescribedPredicate<>("belong to module " + module) {
      @Override
      public boolean test(JavaClass type) {
        return module.equals(moduleOf(type.getPackageName()));
      }
    };
  }

  /** Returns the module whose root package is the longest prefix of the given package. */
  private static String moduleOf(String packageName) {
    if (isIn(packageName, "io.arrowraft.rows")) {
      return "catalog";
    }
    if (packageName.matches("io\\.arrowraft\\.client\\.(data|error|layout|options)")) {
      return "client-types";
    }
    String found = null;
    for (Map.Entry<String, String> module : MODULES.entrySet()) {
      if (isIn(packageName, module.getValue())
          && (found == null || module.getValue().length() > MODULES.get(found).length())) {
        found = module.getKey();
      }
    }
    return found;
  }

  private static boolean isIn(String packageName, String prefix) {
    return packageName.equals(prefix) || packageName.startsWith(prefix + ".");
  }

  private static Map<String, String> modules() {
    Map<String, String> modules = new TreeMap<>();
    modules.put("proto", "io.arrowraft.proto");
    modules.put("keys", "io.arrowraft.keys");
    modules.put("table", "io.arrowraft.table");
    modules.put("runtime", "io.arrowraft.runtime");
    modules.put("config", "io.arrowraft.config");
    modules.put("rpc", "io.arrowraft.rpc");
    modules.put("raft-core", "io.arrowraft.raft.core");
    modules.put("raft", "io.arrowraft.raft");
    modules.put("storage", "io.arrowraft.storage");
    modules.put("pd-client", "io.arrowraft.pd.client");
    modules.put("kv-client", "io.arrowraft.kv");
    modules.put("catalog", "io.arrowraft.catalog");
    modules.put("hosted", "io.arrowraft.hosted");
    modules.put("client", "io.arrowraft.client");
    modules.put("backup", "io.arrowraft.backup");
    modules.put("server", "io.arrowraft.server");
    modules.put("pd", "io.arrowraft.pd");
    modules.put("coprocessor-plan", "io.arrowraft.coprocessor.plan");
    modules.put("coprocessor-engine", "io.arrowraft.coprocessor.engine");
    modules.put("coprocessor-columnar", "io.arrowraft.coprocessor.columnar");
    modules.put("coprocessor-read", "io.arrowraft.coprocessor.read");
    modules.put("spark-connector", "io.arrowraft.spark");
    modules.put("sql-engine", "io.arrowraft.sql");
    modules.put("sql-mysql", "io.arrowraft.sql.mysql");
    modules.put("sql-flight", "io.arrowraft.sql.flight");
    modules.put("sql-replicate", "io.arrowraft.sql.replicate");
    modules.put("embedded", "io.arrowraft.embedded");
    modules.put("dashboard", "io.arrowraft.dashboard");
    modules.put("tpch", "io.arrowraft.tpch");
    modules.put("cli", "io.arrowraft.cli");
    return modules;
  }
}
