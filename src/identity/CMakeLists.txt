ez_module(identity TIER 5 DEPS base telemetry security storage http LIBS argon2 oath fido2)
