"""Times, sizes and files of users, as people type and save them."""

import pytest
from kit.nodes import until
from operated import PASSWORD, table

USERS = f'name,password,roles\nj\u00fcrgen,{PASSWORD},"sensor, display"\n007,{PASSWORD},\n'
SAVED = {
    "plain": USERS.encode(),
    "excel": USERS.replace("\n", "\r\n").encode("utf-8-sig"),
    "semicolons": ("sep=;\n" + USERS.replace(",", ";").replace("name", "User Name") + ";;\n").encode(),
    "unicode-text": USERS.replace(", ", "|").replace(",", "\t").encode("utf-16"),
    "title": ("Users,,\n,,\n" + USERS).encode(),
}


@pytest.mark.parametrize("form", SAVED)
def test_a_spreadsheet_gives_the_same_users(site, form):
    node = site.node("a", f"--password-file={site.file('passwords', '')}")
    (file := site.directory / "users.csv").write_bytes(SAVED[form])
    node.run("users", "add", "--file", file)
    assert {it["name"]: sorted(it.get("roles", [])) for it in node.view("users")["users"]} == {"j\u00fcrgen": ["display", "sensor"], "007": []}
    node.client("j\u00fcrgen")


def test_a_refusal_names_its_cause(site):
    node = site.node("a", f"--password-file={site.file('passwords', '')}")
    for row, cause in ("ann,1.2E+15", "as text"), ("007,x", "lines 3 and 4"), ("ann,a,b,c", "quotation marks"):
        complaint = node.run("users", "add", "--file", site.file("users.csv", USERS + row), fails=True)
        assert cause in complaint and PASSWORD not in complaint
    (file := site.directory / "users.csv").write_bytes(USERS.encode("cp1252"))
    assert "save the file as UTF-8" in node.run("users", "add", "--file", file, fails=True)
    assert node.view("users")["users"] == []
    assert "blank" in node.run("users", "add", " dora", given=PASSWORD, fails=True)
    assert "blank" in node.ask("POST", "/api/v1/config", {"text": table("history", " a/#")})[1]


def test_times_and_sizes_are_taken_as_typed_and_as_printed(site):
    node = site.node("a")
    node.apply(table("history", "a/#") + "max_bytes = '1.5GiB'\nmax_age = '1w'")
    until("it records", lambda: node.view("match?topic=a")["histories"])
    node.publish("a/1", "one")
    (record,) = node.view("histories/x/messages?since=yesterday")["messages"]
    printed = node.run("history", "x", "--csv").splitlines()[1].split(",")[0].strip('"')
    for since in "2020-01-01", "2020-01-01 10:10:35", "1h30m", "1w", "-1h", "yesterday", str(record["at_us"]), printed:
        assert "one" in node.run("history", "x", "--since", since), since
    assert "ambiguous" in node.run("history", "x", "--since", "01/02/2027", fails=True)
