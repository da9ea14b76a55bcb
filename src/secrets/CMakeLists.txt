ez_module(secrets TIER 4 DEPS base config telemetry security storage http LIBS argon2)
