"""The MQTT client and the node processes of the Python tests and benchmarks. It needs only the standard library."""
