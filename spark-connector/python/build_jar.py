"""Adds the connector's shaded jar, which Maven builds, and its license files to the wheel."""

from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class ConnectorJar(BuildHookInterface):
    def initialize(self, version, build_data):
        repository = Path(self.root, "../..").resolve()
        target = repository / "spark-connector/runtime/target"
        jars = sorted(target.glob("arrowraft-spark-runtime-*.jar"))
        if len(jars) != 1:
            raise SystemExit(
                f"Expected one shaded connector jar in {target}, but found {len(jars)}. "
                "Run `mvn -DskipTests -pl spark-connector -am clean package` in the checkout first."
            )
        included = build_data["force_include"]
        included[str(jars[0])] = "arrowraft/jars/arrowraft-spark-connector.jar"
        for file in (repository / "LICENSE", repository / "NOTICE", target / "THIRD-PARTY.txt"):
            included[str(file)] = f"arrowraft/licenses/{file.name}"
