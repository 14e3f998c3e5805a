"""Builds the connector's shaded jar if necessary, and adds it and its license files to the wheel."""

import subprocess
from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class ConnectorJar(BuildHookInterface):
    def initialize(self, version, build_data):
        repository = Path(self.root, "../..").resolve()
        subprocess.run([repository / "integration/dist/build.sh", "connector"], check=True)
        target = repository / "spark-connector/runtime/target"
        jars = sorted(target.glob("arrowraft-spark-runtime-*.jar"))
        if len(jars) != 1:
            raise SystemExit(
                f"Expected one shaded connector jar in {target}, but found {len(jars)}. "
                "Delete that directory and retry."
            )
        included = build_data["force_include"]
        included[str(jars[0])] = "arrowraft/jars/arrowraft-spark-connector.jar"
        for file in (repository / "LICENSE", repository / "NOTICE", target / "THIRD-PARTY.txt"):
            included[str(file)] = f"arrowraft/licenses/{file.name}"
