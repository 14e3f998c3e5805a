"""Installs Debian's WordPress, uses it over HTTP, and prints what a visitor and an author see."""
import json
import os
import re
import shutil
import tempfile
from pathlib import Path
from urllib.parse import urlencode

from web import Browser, free_port, serve

CONFIG = """<?php
define('DB_HOST', '{MYSQL_HOST}:{MYSQL_PORT}');
define('DB_NAME', '{MYSQL_DATABASE}');
define('DB_USER', '{MYSQL_USER}');
define('DB_PASSWORD', '{MYSQL_PASSWORD}');
define('DB_CHARSET', 'utf8mb4');
define('WP_CONTENT_DIR', '/var/lib/wordpress/wp-content');
define('WP_DEFAULT_THEME', 'twentytwentyone');
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
// The web server has one thread, so WordPress must not send requests to itself.
require_once ABSPATH . 'wp-includes/plugin.php';
add_filter('block_local_requests', '__return_true');
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
"""
POSTS = [
    ("Café Zebra", "Stripes and espresso 😀", "2021-03-04T10:00:00", "publish"),
    ("adam's apples", "A zebra eats 100% of them", "2021-03-20T10:00:00", "publish"),
    ("Émile travels", "From Zürich to Nice", "2022-07-01T10:00:00", "publish"),
    ("Unfinished zebra", "A draft has a zero date", None, "draft"),
]


def log_in(port, user, password):
    browser = Browser(port)
    browser.send("/wp-login.php")
    _, page, _ = browser.send("/wp-login.php", urlencode({"log": user, "pwd": password}))
    print("login", user, password, "Dashboard" in page)
    return browser


def write(author):
    headers = {"X-WP-Nonce": author.send("/wp-admin/admin-ajax.php?action=rest-nonce")[1], "Content-Type": "application/json"}

    def api(route, fields, method=None, **values):
        body = json.dumps(values) if values else None
        status, text, response = author.send("/?rest_route=/wp/v2/" + route, body, headers, method)
        result = json.loads(text)
        items = result if isinstance(result, list) else [result]
        print(route, status, response["X-WP-Total"], [[item.get(field) for field in fields.split()] for item in items])
        return result

    api("posts/1", "status", "DELETE")
    category = api("categories", "id slug", name="Animals")["id"]
    api("categories", "code", name="ANIMALS")
    tag = api("tags", "id slug", name="Crème")["id"]
    for title, content, date, status in POSTS:
        terms = {"categories": [category], "tags": [tag]} if "zebra" in (title + content).lower() else {}
        post = api("posts", "id slug status", title=title, content=content, status=status, **terms, **({"date": date} if date else {}))
    api(f"posts/{post['id']}", "slug date", status="publish", date="2023-01-01T00:00:00")
    api("comments", "id post status", post=post["id"], content="First")
    api("users", "id slug", username="Bea", email="bea@example.com", password="second secret", roles=["author"])
    api("users", "code", username="bea", email="other@example.com", password="second secret")
    for query in ("orderby=title&order=asc", "search=ZEBRA&orderby=relevance", "per_page=2&page=2", f"tags_exclude={tag}"):
        api("posts&" + query, "slug")
    api("categories", "slug count")
    api("users&search=BEA", "slug")


def read(visitor, author):
    for query in ("", "s=zebra", "s=cafe", "s=100%25", "s=zebra+-apples", "m=202103", "year=2022", "cat=2", "tag=creme", "author=1",
                  "name=emile-travels", "p=abc", "p=999", "paged=2", "feed=rss2"):
        status, page, _ = visitor.send("/?" + query)
        print(query, status, re.findall(r'<article id="post-(\d+)"', page), page.count("<item>"))
    for path in ("edit.php", "edit.php?s=zebra&m=202103", "edit.php?post_status=trash", "edit-comments.php", "users.php", "upload.php",
                 "edit-tags.php?taxonomy=category", "export.php", "options-general.php", "site-health.php?tab=debug"):
        status, page, _ = author.send("/wp-admin/" + path)
        print(path, status, re.findall(r'<tr id=.((?:post|comment|user|tag)-\d+)', page), re.findall(r'class="count">\((\d+)', page))


with tempfile.TemporaryDirectory() as directory:
    site, log, port = Path(directory, "site"), Path(directory, "log"), free_port()
    shutil.copytree("/usr/share/wordpress", site, ignore=shutil.ignore_patterns(".htaccess"), ignore_dangling_symlinks=True)
    (site / "wp-config.php").write_text(CONFIG.format(**os.environ))
    with serve(["php", "-dsendmail_path=true", "-dmax_execution_time=0", "-S", f"127.0.0.1:{port}", "-t", site], port, log):
        form = {"weblog_title": "Blog", "user_name": "Ann", "admin_email": "ann@example.com", "pw_weak": "1",
                "admin_password": "secret", "admin_password2": "secret"}
        assert "Success!" in Browser(port).send("/wp-admin/install.php?step=2", urlencode(form))[1], log.read_text()
        log_in(port, "Ann", "wrong")
        ann = log_in(port, "ANN", "secret")
        write(ann)
        log_in(port, "Bea@Example.com", "second secret")
        read(Browser(port), ann)
    print(*re.findall(r"WordPress database error.*|PHP Fatal.*", log.read_text()), sep="\n")
