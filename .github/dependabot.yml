version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      build-plugins:
        patterns: ["*-plugin"]
    ignore:
      # These must stay at the versions that Spark ships. Update them together with Spark.
      - dependency-name: "org.apache.spark:*"
      - dependency-name: "org.apache.arrow:*"
      - dependency-name: "org.apache.hadoop:*"
      - dependency-name: "org.apache.parquet:*"
      - dependency-name: "org.apache.logging.log4j:*"
      - dependency-name: "org.slf4j:*"
      - dependency-name: "org.rocksdb:*"
      - dependency-name: "com.google.protobuf:*"
      - dependency-name: "com.fasterxml.jackson.*"
      - dependency-name: "com.github.luben:*"
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: monthly
  - package-ecosystem: pip
    directories: [/.ci, /notebooks, /spark-connector/python, /integration/testing/clients/python]
    schedule:
      interval: monthly
  - package-ecosystem: gomod
    directories: [/integration/testing/clients/go]
    schedule:
      interval: monthly
  - package-ecosystem: cargo
    directories: [/integration/testing/clients/rust]
    schedule:
      interval: monthly
