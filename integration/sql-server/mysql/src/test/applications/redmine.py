"""Installs Debian's Redmine, tracks issues and time in two projects, and prints what its API and pages return."""
import os
import re
import shutil
import tempfile
from pathlib import Path
from urllib.parse import urlencode

from web import Api, Browser, free_port, run, serve

CONFIG = """
production:
  adapter: mysql2
  host: {MYSQL_HOST}
  port: {MYSQL_PORT}
  database: {MYSQL_DATABASE}
  username: {MYSQL_USER}
  password: "{MYSQL_PASSWORD}"
  encoding: utf8mb4
"""
SETUP = """
task :setup do
  Setting.rest_api_enabled = '1'
  User.find_by_login('admin').update!(must_change_passwd: false)
  IssueCustomField.create!(name: 'Cost', field_format: 'float', is_for_all: true, is_filter: true, trackers: Tracker.all)
end
"""


def write(api):
    api("projects.json", "id", project={"name": "Shop", "identifier": "shop"})
    api("projects.json", "id", project={"name": "Café", "identifier": "cafe", "parent_id": 1})
    api("projects.json", "errors", project={"name": "Copy", "identifier": "shop"})
    user = {"firstname": "Bea", "lastname": "Ångström", "password": "long secret"}
    bea = api("users.json", "id", user={"login": "bea", "mail": "bea@example.com", **user})["user"]["id"]
    api("users.json", "errors", user={"login": "BEA", "mail": "Bea@example.com", **user})
    api("projects/shop/memberships.json", "id", membership={"user_id": bea, "role_ids": [4]})
    api("projects/shop/versions.json", "id", version={"name": "1.0", "due_date": "2024-06-01"})
    for subject, cost, more in (("Checkout crashes 😀", "10.5", {"fixed_version_id": 1}), ("zebra prices", "9", {"parent_issue_id": 1}),
                                ("Émile's report", "", {"parent_issue_id": 1, "assigned_to_id": bea}), ("Menu", "100", {"project_id": 2})):
        api("issues.json", "id", issue={"project_id": 1, "subject": subject, "estimated_hours": 1.1, "start_date": "2024-03-01",
                                        "due_date": "2024-03-08", "custom_field_values": {"1": cost}, **more})
    api("issues/2/relations.json", "relation_type", relation={"issue_to_id": 3, "relation_type": "precedes"})
    api("issues/2.json", "", "PUT", issue={"status_id": 5, "notes": "Fixed 100% of it", "done_ratio": 100})
    api("issues/1/watchers.json", user_id=bea)
    for issue, hours, day in (2, 1.3, "2024-03-04"), (3, 0.1, "2024-04-01"):
        api("time_entries.json", "hours", time_entry={"issue_id": issue, "hours": hours, "spent_on": day, "activity_id": 9})
    for text in "First", "Second zebra":
        api("projects/shop/wiki/Start.json", "version", "PUT", wiki_page={"text": text})
    api("projects/shop/news.json", news={"title": "Opened", "description": "Today"})


def read(api):
    api("issues/1.json?include=children", "done_ratio due_date total_estimated_hours total_spent_hours")
    for query in ("status_id=*&sort=subject", "status_id=*&sort=cf_1:desc", "cf_1=%3E%3D10", "cf_1=!*", "subject=~EMILE", "child_id=*",
                  "status_id=*&sort=total_spent_hours:desc,id", "status_id=*&spent_time=%3E%3D1", "status_id=*&precedes=*",
                  "assigned_to_id=me", "watcher_id=me", "sort=parent,fixed_version,assigned_to", "due_date=%3E%3C2024-03-01|2024-03-10"):
        api("issues.json?" + query, "subject")
    api("search.json?q=ZEBRA", "total_count")
    api("time_entries.json?from=2024-03-15", "hours")
    api("projects.json", "name")


def browse(browser):
    token = re.search(r'name="authenticity_token" value="(.*?)"', browser.send("/login")[1])[1]
    browser.send("/login", urlencode({"username": "ADMIN", "password": "admin", "authenticity_token": token}))
    for path in ("my/page", "projects/shop", "projects/shop/roadmap", "versions/1", "projects/shop/issues/report", "issues/2", "activity",
                 "issues?set_filter=1&group_by=cf_1&t[]=estimated_hours&t[]=spent_hours&t[]=cf_1&c[]=last_notes&c[]=last_updated_by",
                 "time_entries/report?criteria[]=user&criteria[]=cf_1&columns=month", "issues/gantt?year=2024&month=3",
                 "issues/calendar?year=2024&month=3", "projects/shop/wiki/Start/history", "users", "workflows", "admin/projects"):
        status, page, _ = browser.send("/" + path)
        issues = re.findall(r'<tr id="issue-(\d+)', page)
        # This page sorts by the second of the last update, which depends on the speed of the run.
        print(path, status, sorted(issues) if path == "my/page" else issues, re.findall(r'class="(?:value|hours hours-\w+)">([\d.:]+)', page))


with tempfile.TemporaryDirectory() as directory:
    site, log, port = Path(directory, "site"), Path(directory, "log"), free_port()
    shutil.copytree("/usr/share/redmine", site, symlinks=True, ignore=shutil.ignore_patterns("instances", "Gemfile.lock"))
    (site / "instances/default/config").mkdir(parents=True)
    (site / "instances/default/config/database.yml").write_text(CONFIG.format(**os.environ))
    # Debian's Gemfile loads only the drivers of the instances that are configured in /etc.
    (site / "Gemfile.local").write_text('%w[mysql2 webrick].each { |name| gem name if dependencies.none? { _1.name == name } }')
    (site / "lib/tasks/setup.rake").write_text(SETUP)
    os.chdir(site)
    os.environ.update(RAILS_ENV="production", REDMINE_LANG="en", SECRET_KEY_BASE="secret", RAILS_LOG_TO_STDOUT="1")
    print("migrations:", run("bin/rake", "db:migrate").count(": migrated"))
    run("bin/rake", "redmine:load_default_data", "setup")
    with serve(["bin/rails", "server", "--using=webrick", "--binding=127.0.0.1", f"--port={port}"], port, log):
        admin = Api(port, "/", "admin:admin")
        write(admin)
        read(admin)
        read(Api(port, "/", "bea:long secret"))
        browse(Browser(port))
        admin("projects/shop.json", method="DELETE")
        admin("issues.json?status_id=*", "total_count")
    print(*re.findall(r"Mysql2::Error.*", log.read_text()), sep="\n")
