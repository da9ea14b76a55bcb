"""A multi-tenant product in three versions: what its owner asks for, and a judge that sees only HTTP, mail, Stripe and a database dump."""
