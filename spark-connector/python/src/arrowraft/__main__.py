"""Prints the path of the connector jar, for `spark-submit --jars $(python -m arrowraft)`."""

from arrowraft.session import connector_jar

print(connector_jar())
