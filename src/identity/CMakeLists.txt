ez_module(identity TIER 4 DEPS base telemetry security storage http LIBS argon2 oath fido2)
