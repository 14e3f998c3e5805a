"""Installs Apache Airflow, lets its scheduler run two dependent workflows, and prints what its API returns."""
import os
import re
import sys
import tempfile
import time
from pathlib import Path

from web import START_TIMEOUT_SECONDS, Api, free_port, run, serve

DAGS = """
from airflow.sdk import Asset, Variable, dag, task

@dag(tags=["Café"], is_paused_upon_creation=False)
def produce():
    @task
    def numbers():
        return [1, int(Variable.get("factor"))]

    @task
    def double(n):
        return 2 * n

    @task(outlets=[Asset("total")])
    def total(values):
        return {"sum": sum(values)}

    total(double.expand(n=numbers()))

@dag(schedule=[Asset("total")], is_paused_upon_creation=False)
def consume():
    task(lambda: 1 / 0, task_id="divide")()

produce(), consume()
"""
RUN = "api/v2/dags/produce/dagRuns/first"
AIRFLOW = [sys.executable, "-m", "airflow"]


def use(api):
    api.headers["Authorization"] = "Bearer " + api.send("auth/token")[1]["access_token"]
    for _ in range(2):
        api("api/v2/variables", "key value", key="factor", value="20")
    api("api/v2/pools", "name open_slots", name="small", slots=2)
    api("api/v2/connections", "connection_id", connection_id="shop", conn_type="http", password="secret")
    api("api/v2/dags/produce/dagRuns", "state conf", dag_run_id="first", logical_date="2024-01-01T00:00:00Z", conf={"by": "😀"})
    deadline = time.monotonic() + START_TIMEOUT_SECONDS
    while not api.send("api/v2/dags/~/dagRuns?state=failed")[1]["total_entries"]:
        assert time.monotonic() < deadline, "The workflows did not complete"
        time.sleep(2)
    api("api/v2/dags/~/dagRuns?order_by=id", "dag_id state run_type")
    api(RUN + "/taskInstances?order_by=start_date", "total_entries")
    api(RUN + "/taskInstances/double/listMapped?order_by=map_index", "map_index state")
    api(RUN + "/taskInstances/total/xcomEntries/return_value", "value")
    api(RUN, "note", "PATCH", note="Checked")
    for query in "order_by=dag_id", "tags=Caf%C3%A9", "dag_id_pattern=PROD", "last_dag_run_state=failed", "has_asset_schedule=true":
        api("api/v2/dags?" + query, "dag_id")
    api("api/v2/assets/events", "source_task_id")
    api("api/v2/dagStats?dag_ids=produce", "stats")
    api("api/v2/pools?order_by=id", "name occupied_slots")
    api("ui/dags?order_by=dag_id", "dag_id state")
    api("ui/dashboard/dag_stats", "active_dag_count failed_dag_count")
    api("ui/dashboard/historical_metrics_data?start_date=2020-01-01T00:00:00Z", "dag_run_states task_instance_states")
    api("ui/grid/runs/produce", "run_id state")
    api("ui/grid/structure/produce", "id")
    api("ui/calendar/produce?granularity=daily", "date count")
    api("ui/next_run_assets/consume", "name")
    api("api/v2/dags/produce", method="DELETE")
    api("api/v2/dags/~/dagRuns", "dag_id")


with tempfile.TemporaryDirectory() as directory:
    port, health_port, logs = free_port(), free_port(), [Path(directory, "api.log"), Path(directory, "scheduler.log")]
    Path(directory, "dags").mkdir()
    Path(directory, "dags/shop.py").write_text(DAGS)
    os.environ.update(
        AIRFLOW_HOME=directory,
        AIRFLOW__DATABASE__SQL_ALCHEMY_CONN="mysql+mysqldb://{MYSQL_USER}:{MYSQL_PASSWORD}@{MYSQL_HOST}:{MYSQL_PORT}/{MYSQL_DATABASE}".format(**os.environ),
        AIRFLOW__API__BASE_URL=f"http://127.0.0.1:{port}",
        AIRFLOW__CORE__LOAD_EXAMPLES="False",
        AIRFLOW__CORE__PARALLELISM="2",
        AIRFLOW__CORE__SIMPLE_AUTH_MANAGER_ALL_ADMINS="True",
        AIRFLOW__SCHEDULER__ENABLE_HEALTH_CHECK="True",
        AIRFLOW__SCHEDULER__SCHEDULER_HEALTH_CHECK_SERVER_HOST="127.0.0.1",
        AIRFLOW__SCHEDULER__SCHEDULER_HEALTH_CHECK_SERVER_PORT=str(health_port),
        AIRFLOW__WORKERS__EXECUTION_API_TIMEOUT=str(START_TIMEOUT_SECONDS),
    )
    run(*AIRFLOW, "db", "migrate")
    run(*AIRFLOW, "dags", "reserialize")
    with (serve([*AIRFLOW, "api-server", "--host=127.0.0.1", f"--port={port}"], port, logs[0]),
          serve([*AIRFLOW, "scheduler", "--skip-serve-logs"], health_port, logs[1])):
        use(Api(port, "/"))
    cleaned = run(*AIRFLOW, "db", "clean", "--yes", "--clean-before-timestamp=2037-01-01")
    print(*sorted(set(re.findall(r"(?:MySQLdb|pymysql)[.\w]+\W+\d+", cleaned + "".join(log.read_text() for log in logs)))), sep="\n")
