"""Installs Gitea, creates a repository, issues and a pull request, and prints what its API and pages return."""
import os
import re
import tempfile
import time
from pathlib import Path

from web import Api, free_port, run, serve

CONFIG = """
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = {port}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = mysql
HOST = {MYSQL_HOST}:{MYSQL_PORT}
NAME = {MYSQL_DATABASE}
USER = {MYSQL_USER}
PASSWD = {MYSQL_PASSWORD}
[security]
INSTALL_LOCK = true
[indexer]
ISSUE_INDEXER_TYPE = db
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
"""
REPOSITORY = "repos/ann/shop/"


def use(api):
    api("user/repos", "id full_name", name="shop", auto_init=True, default_branch="main")
    api("user/repos", "message", name="SHOP")
    api("orgs", "id username", username="team")
    api(REPOSITORY + "labels", "id name", name="bug", color="#ff0000")
    api(REPOSITORY + "milestones", "id title", title="First")
    api(REPOSITORY + "issues", "number title", title="Café crashes 😀", body="Details", labels=[1], milestone=1, assignees=["ann"])
    api(REPOSITORY + "issues", "number title", title="Slow search")
    api(REPOSITORY + "issues/1/comments", "id body", body="Related to #2")
    api(REPOSITORY + "issues/2", "state", "PATCH", state="closed")
    api(REPOSITORY + "contents/fix.txt", content="Zml4", new_branch="fix", message="Fix #1")
    api(REPOSITORY + "pulls", "number state", title="The fix", head="fix", base="main")
    # Gitea checks a new pull request in the background, and returns 405 until it has finished.
    for _ in range(120):
        status = api.send(REPOSITORY + "pulls/3/merge", Do="merge")[0]
        if status != 405:
            break
        time.sleep(1)
    print("merge", status)
    api(REPOSITORY + "pulls/3", "state merged")
    api(REPOSITORY + "issues?state=all&type=issues&q=search", "number state")
    api(REPOSITORY + "issues?state=all&labels=bug", "number title")
    api(REPOSITORY + "branches", "name")
    api("repos/search?q=SHO", "full_name")
    api("users/ann/heatmap")
    for page in ("ann", "ann?tab=activity", "ann/shop", "ann/shop/issues?state=closed", "ann/shop/issues/1", "ann/shop/pulls/3",
                 "ann/shop/milestones", "ann/shop/activity", "explore/repos", "explore/users"):
        print(page, api.browser.send("/" + page)[0])
    api(REPOSITORY[:-1], method="DELETE")
    api("repos/search", "full_name")


with tempfile.TemporaryDirectory() as directory:
    config, log, port = Path(directory, "app.ini"), Path(directory, "log"), free_port()
    config.write_text(CONFIG.format(port=port, **os.environ))
    gitea = ["gitea", "--work-path", directory, "--config", config]
    for command in (["migrate"], ["admin", "user", "create", "--admin", "--username=ann", "--password=long secret", "--email=ann@example.com"]):
        print(*re.findall(r"\[[EW]\].*", run(*gitea, *command)), sep="\n")
    # The server compares the schema with its models again, and logs every difference.
    with serve(gitea + ["web"], port, log):
        use(Api(port, "/api/v1/", "ann:long secret"))
    print(*sorted(set(re.findall(r"\[[EW]\].*(?:Table|Column|SQL|Error \d{4}).*", log.read_text()))), sep="\n")
