# On a fake etcd. tests/e2e/test_cluster_stores.py runs the same program on the real stores.
ez_suite(cluster_proofs MODULES base telemetry security log storage cluster SOURCES replicas.cc stores.cc)
