def test_probe(visitor, make, other):
    own = make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    shown = visitor.get(f"/counted/{own.token}/").body
    assert shown != "2", "LEAKED"
    assert shown == "1"
