"""Checks the size of a scrape, and the time of a refusal."""

import gzip
import signal
from http.client import HTTPException

import pytest
from kit.nodes import until


@pytest.fixture
def nodes(cluster):
    cluster.start(*cluster.nodes)
    until("the nodes have converged", lambda: cluster.nodes[0].samples('cluster_state{state="converged"}', 20) == [1])
    return cluster.nodes


@pytest.mark.parametrize("path", ["/metrics", "/metrics?node=node2@127.0.0.1"])
def test_the_page_is_compressed_for_a_scraper_that_accepts_gzip(nodes, path):
    for accepted in ("gzip", "br, GZIP;q=0.5"):
        nodes[0].headers = {"Accept-Encoding": accepted}
        packed = nodes[0].fetch(path, 20)
        page = gzip.decompress(packed)
        print(f"{len(packed)} bytes in place of {len(page)}")
        assert b"\nrumormq_incarnation " in page
        assert len(packed) < len(page) / 4
    for refused in ("identity", "gzip;q=0", "gzipped"):
        nodes[0].headers = {"Accept-Encoding": refused}
        assert b"\nrumormq_incarnation " in nodes[0].fetch(path, 20)


@pytest.mark.timed
def test_a_frozen_member_is_refused_within_the_timeout_of_the_scrape(nodes):
    nodes[0].headers = {"X-Prometheus-Scrape-Timeout-Seconds": "2"}
    nodes[1].process.send_signal(signal.SIGSTOP)
    with pytest.raises(HTTPException, match="status 503"):
        nodes[0].fetch(f"/metrics?node={nodes[1].full_name}", 2)
