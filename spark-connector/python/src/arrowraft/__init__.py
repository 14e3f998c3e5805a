"""Read and write Arrowraft tables with SQL or PySpark.

Through an SQL server, which needs neither Java nor PySpark:

>>> import arrowraft
>>> connection = arrowraft.connect("127.0.0.1:4001")
>>> connection.execute("SELECT * FROM tpch.nation").fetch_arrow_table()

Through Spark:

>>> spark = arrowraft.session("127.0.0.1:2379")
>>> spark.read.format("tikv").load("tpch.nation").show()
"""

from arrowraft.connection import connect, sqlstate
from arrowraft.session import connector_jar, session

__all__ = ["connect", "connector_jar", "session", "sqlstate"]
