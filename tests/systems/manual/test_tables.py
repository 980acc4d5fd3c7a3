"""Checks the generated tables of the manual against the binary."""

import pytest
from tables import current_pages


@pytest.mark.needs("openssl")
def test_the_generated_tables_are_current(binary):
    stale = [page.name for page, text in current_pages(str(binary)).items() if page.read_text(encoding="utf-8") != text]
    assert not stale, f"run `tests/systems/manual/generate {binary} --write`"
