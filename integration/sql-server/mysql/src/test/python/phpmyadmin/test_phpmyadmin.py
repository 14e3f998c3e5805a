"""Browses and edits a database through the pages of Debian's phpMyAdmin, which runs in PHP's own web server."""

import html
import json
import os
import re
import urllib.parse

import pytest
import web

DATABASE = os.environ["MYSQL_DATABASE"]

CONFIGURATION = """<?php
$cfg['blowfish_secret'] = str_repeat('x', 32);
$cfg['TempDir'] = __DIR__;
$cfg['VersionCheck'] = false;
$cfg['SendErrorReports'] = 'never';
$cfg['Servers'][1] = [
    'auth_type' => 'config',
    'host' => getenv('MYSQL_HOST'),
    'port' => getenv('MYSQL_PORT'),
    'user' => getenv('MYSQL_USER'),
    'password' => getenv('MYSQL_PASSWORD'),
];
"""


class Browser:
    def __init__(self, port):
        self.http = web.Browser(port)
        self.home = self.get("/")
        self.token = re.search(r'name="token" value="(\w+)"', self.home)[1]

    def request(self, route, query, form):
        status, text, _ = self.http.send("/index.php?" + urllib.parse.urlencode({"route": route, **query}), form)
        assert status == 200, text
        return text

    def get(self, route, **query):
        page = html.unescape(self.request(route, query, None))
        assert not re.findall(r"#\d{4} - .*|Error in processing request.*|(?:Warning|Notice)</strong> in .*", page)
        return page

    def submit(self, route, form):
        return self.request(route, {}, urllib.parse.urlencode({"db": DATABASE, "token": self.token, **form}))

    def post(self, route, form):
        response = self.submit(route, {"ajax_request": "true", **form})
        assert response.startswith("{"), response
        result = json.loads(response)
        assert result["success"], result["error"]
        return html.unescape(result.get("message", ""))

    def sql(self, statement):
        return self.post("/import", {"sql_query": statement})

    def table(self, route, table):
        return self.get(route, db=DATABASE, table=table)


@pytest.fixture(scope="module")
def browser(tmp_path_factory):
    directory = tmp_path_factory.mktemp("phpmyadmin")
    (directory / "config.php").write_text(CONFIGURATION)
    # The first definition of a constant wins, so this replaces the configuration in /etc.
    (directory / "prepend.php").write_text("<?php define('CONFIG_FILE', __DIR__ . '/config.php');")
    options = [f"-dauto_prepend_file={directory}/prepend.php", f"-dsession.save_path={directory}", "-dlog_errors=0"]
    port = web.free_port()
    with web.serve(["php", "-q", *options, "-S", f"127.0.0.1:{port}", "-t", "/usr/share/phpmyadmin"], port, directory / "log"):
        browser = Browser(port)
        browser.sql(
            """CREATE TABLE author (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) NOT NULL, born DATE);
            CREATE TABLE book (id INT PRIMARY KEY, author INT, FOREIGN KEY (author) REFERENCES author (id));
            INSERT INTO author (name) VALUES ('Austen'), ('Brontë');
            INSERT INTO book VALUES (1, 1)"""
        )
        yield browser


def test_shows_the_server_and_the_database(browser):
    assert "Arrowraft" in browser.home
    assert DATABASE in browser.get("/server/databases")
    assert "wait timeout" in browser.get("/server/variables")
    assert "utf8mb4_0900_ai_ci" in browser.get("/server/collations")
    assert "author" in browser.get("/database/structure", db=DATABASE)


def test_browses_a_table(browser):
    assert "Brontë" in browser.table("/sql", "author")
    assert "varchar(20)" in browser.table("/table/structure", "author")
    assert "book_ibfk_1" in browser.table("/table/relation", "book")
    for route in "/sql", "/table/change", "/table/search", "/table/operations":
        browser.table(route, "book")


def test_inserts_and_edits_a_row(browser):
    def save(name, extra):
        field = {"fields_name[multi_edit][0][0]": "name", "fields[multi_edit][0][0]": name}
        browser.post("/table/replace", {"table": "author", "goto": "index.php?route=/table/sql", "ajax_page_request": "1", **field, **extra})

    save("O'Brien", {"submit_type": "insert"})
    save("Eliot", {"submit_type": "save", "where_clause[0]": "`author`.`id` = 1", "clause_is_unique": "1"})
    rows = browser.table("/sql", "author")
    assert "O'Brien" in rows and "Eliot" in rows and "Austen" not in rows


def test_exports_a_database(browser):
    tables = {"table_select[]": "book", "table_structure[]": "book", "table_data[]": "book"}
    options = {"sql_structure_or_data": "structure_and_data", "sql_create_table": "1", "sql_backquotes": "1"}
    options |= {"sql_type": "INSERT", "sql_insert_syntax": "both", "sql_max_query_size": "50000", "filename_template": "dump"}
    dump = browser.submit("/export", {"export_type": "database", "what": "sql", "output_format": "sendit", **tables, **options})
    assert "CREATE TABLE `book`" in dump and "(1, 1)" in dump
