ez_module(forge DEPS base config telemetry security http)
