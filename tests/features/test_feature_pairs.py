"""Every pair of features either works, with the data compared to a model, or is refused when it is configured."""

import contextlib
import itertools
import shutil

import pytest

from feature_deployment import Deployment, Tenant
from feature_table import FEATURES, REFUSED

CONFIGURATION_ERROR = 78


def options_of(names):
    return frozenset(option for name in names for option in FEATURES[name].options)


def refusals_of(names):
    return [message for options, message in REFUSED.items() if options <= options_of(names)]


def lacks_tenants(names):
    return "standalone" in names and not refusals_of(names) and any(FEATURES[name].tenant_request for name in names)


def pairs(wanted):
    """In both orders if both act. Pairs that can share a deployment are adjacent."""
    chosen = [pair for pair in itertools.combinations(FEATURES, 2) if wanted(pair)]
    chosen += [pair[::-1] for pair in chosen if all(FEATURES[name].scenario for name in pair)]
    chosen.sort(key=lambda pair: sorted(options_of(pair)))
    return pytest.mark.parametrize("names", chosen, ids="+".join)


class Deployments:
    """Keeps the last deployment for the next test, unless a test fails on it."""

    def __init__(self, directories):
        self.directories, self.current = directories, None

    @contextlib.contextmanager
    def use(self, options):
        if self.current and self.current.options != options:
            self.close()
        try:
            if not self.current:
                self.current = Deployment(self.directories.mktemp("pairs"), options)
                self.current.start()
            yield self.current
        except BaseException:
            if self.current:
                print(*(node.log_tail(20) for node in self.current.nodes), sep="\n\n")
            self.close()
            raise

    def close(self):
        if self.current:
            self.current.close()
            shutil.rmtree(self.current.directory)
        self.current = None


@pytest.fixture(scope="module")
def deployments(tmp_path_factory):
    with contextlib.closing(Deployments(tmp_path_factory)) as shared:
        yield shared


def combine(deployments, names):
    with deployments.use(options_of(names)) as deployment:
        tenant = Tenant(deployment, names)
        tenant.create()
        scenarios = {name: FEATURES[name].scenario(tenant) for name in names if FEATURES[name].scenario}
        for scenario in scenarios.values():
            next(scenario)
            tenant.write()
        acted = set()
        for name, scenario in scenarios.items():
            if "offloading" in names:  # The checks have brought it back.
                tenant.offload()
            with pytest.raises(StopIteration):
                scenario.send(acted)
            acted.add(name)
            tenant.check()
        tenant.write()
        tenant.client().seal("docs")
        tenant.check()
        tenant.clear()
        tenant.check_empty()


@pairs(refusals_of)
def test_a_node_refuses_to_start(tmp_path, names):
    with Deployment(tmp_path, options_of(names)) as deployment:
        node = deployment.node(deployment.options).spawn()
        assert node.wait() == CONFIGURATION_ERROR
        assert all(message in node.log_tail() for message in refusals_of(names))


@pairs(lacks_tenants)
def test_a_standalone_node_refuses(deployments, names):
    with deployments.use(options_of(names)) as deployment:
        method, path = FEATURES[names[1]].tenant_request
        refused = deployment.operator().request(method, path.format(id=deployment.hub.user("tenant")))
        assert refused.code == "CLUSTER_MODE_DISABLED", refused


@pytest.mark.parametrize(
    "without",
    [
        pytest.param({"cluster", "shared_backups"}, id="single node"),
        pytest.param({"tenant_databases", "shared_backups"}, id="cluster", marks=pytest.mark.full),
        pytest.param({"tenant_databases", "encryption"}, id="unencrypted cluster", marks=pytest.mark.full),
    ],
)
def test_all_at_once(deployments, without):
    combine(deployments, [name for name in FEATURES if not options_of([name]) & {"standalone", *without}])


@pytest.mark.full
@pairs(lambda names: not refusals_of(names) and not lacks_tenants(names))
def test_a_pair_works(deployments, names):
    combine(deployments, names)


@pytest.mark.full
@pytest.mark.parametrize("replaced", [1, 2, 3, 5, 9])
def test_a_distributed_snapshot_is_restored_at_the_quota(deployments, replaced):
    """One shard grows by what the other frees."""
    names = ["distributed", "snapshots", "quotas"]
    with deployments.use(options_of(names)) as deployment:
        tenant = Tenant(deployment, names)
        tenant.create()
        restoring, limiting = (FEATURES[name].scenario(tenant) for name in names[1:])
        next(restoring)
        next(limiting)
        client, path = tenant.client(), "/qdrant/collections/docs/points"
        client.ok("POST", f"{path}/delete", {"points": [point["id"] for point in tenant.points(1)[:replaced]]})
        client.ok("PUT", path, {"points": tenant.points(1001)[:replaced]})
        with pytest.raises(StopIteration):
            restoring.send(set())
        tenant.check()
