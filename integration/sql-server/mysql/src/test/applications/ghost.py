"""Installs Ghost, publishes posts, manages members, and prints what its API and pages return."""
import os
import re
import shutil
import tempfile
import time
from pathlib import Path

from web import START_TIMEOUT_SECONDS, Api, free_port, serve

HOME = Path.home() / ".cache/arrowraft-ci/ghost"
POSTS = [("Café Zebra 😀", ["Animals", "Food"], "2021-03-04"), ("adam's apples", ["food"], "2021-03-20"), ("Émile travels", [], "2022-07-01")]


def log_in(api):
    # Ghost shows a maintenance page while it creates its tables.
    deadline = time.monotonic() + START_TIMEOUT_SECONDS
    while api.browser.send("/")[0] == 503 and time.monotonic() < deadline:
        time.sleep(2)
    api.headers["Origin"] = api.browser.base
    api("authentication/setup/", "slug", setup=[{"name": "Ann", "email": "ann@example.com", "password": "a long passphrase", "blogTitle": "Blog"}])
    api("session/", username="ANN@example.com", password="a long passphrase")


def write(api):
    for title, tags, day in POSTS:
        post = {"title": title, "tags": tags, "status": "published", "published_at": day + "T10:00:00.000Z", "custom_excerpt": "Text"}
        post = api("posts/", "slug", posts=[post])["posts"][0]
    api.send(f"posts/{post['id']}/", "PUT", posts=[{"featured": True, "updated_at": post["updated_at"]}])
    api.send(f"posts/{post['id']}/copy/", "POST")
    for name, labels in ("Bea", ["VIP"]), ("carl", ["vip", "Trial"]), ("Dörte", []), ("BEA", []):
        api("members/", "email context", members=[{"name": name, "email": name.replace("ö", "o") + "@example.com", "labels": labels}])
    api("members/bulk/?filter=label:trial", "successful", "PUT", bulk={"action": "unsubscribe"})
    api("newsletters/?opt_in_existing=true", "opted_in_member_count", newsletters=[{"name": "Weekly"}])
    api("posts/bulk/?filter=tag:food", "successful", "PUT", bulk={"action": "addTag", "meta": {"tags": [{"name": "Menu"}]}})
    api("settings/", "", "PUT", settings=[{"key": "timezone", "value": "Europe/Berlin"}])


def read(api):
    for query in ("order=title+asc", "filter=tag:food%2Btag:-animals", "filter=title:~'CAFE'", "filter=featured:true%2Bstatus:published",
                  "filter=published_at:<'2022-01-01'", "order=published_at+desc&limit=2&page=2", "filter=authors:ann%2Bstatus:draft"):
        api("posts/?" + query, "title total")
    for query in "order=name+desc", "search=DOR", "filter=label:vip&order=email+asc", "filter=subscribed:false":
        api("members/?" + query, "email total")
    api("tags/?include=count.posts&order=count.posts+desc,name+asc", "name count")
    api("labels/?include=count.members&order=name+asc", "name count")
    api("users/?include=count.posts", "count")
    api("newsletters/?include=count.active_members,count.posts", "count")
    api("members/events/", "total")
    api("members/stats/count/", "total")
    api("stats/member_count/", "totals")
    for path in ("stats/mrr/", "stats/subscriptions/", "stats/referrers/", "stats/top-posts/", "stats/subscriber-count/", "actions/",
                 "tiers/", "links/", "search-index/posts/", "posts/export/", "members/upload/", "db/"):
        api(path)
    for page in "", "tag/food/", "author/ann/", "adams-apples/", "missing/", "rss/":
        status, text, _ = api.browser.send("/" + page)
        print(page, status, re.findall(r'gh-card-title[^>]*>(.*?)<', text), text.count("<item>"))


with tempfile.TemporaryDirectory() as directory:
    log, port = Path(directory, "log"), free_port()
    shutil.copytree(HOME / "content", Path(directory, "content"))
    for name in "host", "port", "user", "password", "database":
        os.environ["database__connection__" + name] = os.environ["MYSQL_" + name.upper()]
    os.environ.update(NODE_ENV="production", url=f"http://127.0.0.1:{port}", server__port=str(port),
                      paths__contentPath=f"{directory}/content", logging__transports='["stdout"]')
    # These settings keep all traffic on loopback.
    os.environ.update(privacy__useTinfoil="true", updateCheck__url="http://127.0.0.1:1", explore__update_url="",
                      mail__transport="stub", security__staffDeviceVerification="false")
    os.chdir(HOME)
    with serve(["node", "index.js"], port, log):
        admin = Api(port, "/ghost/api/admin/")
        log_in(admin)
        write(admin)
        read(admin)
        admin("members/?filter=label:vip", "successful", "DELETE")
        admin("posts/?filter=tag:food", "", "DELETE")
        admin("posts/", "total")
    print(*sorted(set(re.findall(r"\bER_\w+", log.read_text()))), sep="\n")
