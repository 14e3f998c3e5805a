package io.arrowraft.cli.architecture;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A library that only the modules that list it may use. */
enum Library {
  ARROW("Arrow", "org.apache.arrow"),
  GRPC("gRPC", "io.grpc"),
  JUNIT("JUnit", "org.junit"),
  PROTOBUF("Protobuf", "com.google.protobuf"),
  ROCKSDB("RocksDB", "org.rocksdb"),
  S3("S3", "software.amazon.awssdk"),
  SPARK("Spark", "org.apache.spark", "scala"),
  TINK("Tink", "com.google.crypto.tink");

  private final String title;
  private final List<String> prefixes;

  Library(String title, String... prefixes) {
    this.title = title;
    this.prefixes = List.of(prefixes);
  }

  /** Returns the library's name in the table of modules. */
  String title() {
    return title;
  }

  /** Returns the library of a Java package or of a Maven group, if its use is restricted. */
  static Optional<Library> of(String name) {
    return Arrays.stream(values()).filter(library -> library.contains(name)).findFirst();
  }

  private boolean contains(String name) {
    return prefixes.stream().anyMatch(prefix -> (name + ".").startsWith(prefix + "."));
  }
}
