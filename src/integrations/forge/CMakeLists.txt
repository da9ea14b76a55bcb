ez_module(forge DEPS base config telemetry security storage http secrets LIBS re2)
