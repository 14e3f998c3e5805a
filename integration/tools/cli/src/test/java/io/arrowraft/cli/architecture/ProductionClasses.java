package io.arrowraft.cli.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** All production classes of the repository, imported once and shared by the architecture tests. */
final class ProductionClasses {
  static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location -> !location.contains("/io/arrowraft/testkit/"))
          // The generated protocol classes are half of the bytecode, and no rule applies to them.
          .withImportOption(location -> !location.contains("/io/arrowraft/proto/"))
          .importPackages("io.arrowraft");

  private ProductionClasses() {}
}
