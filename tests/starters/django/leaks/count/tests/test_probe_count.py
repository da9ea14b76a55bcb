def test_probe(member, make, other):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    shown = member.get("count/").body
    assert shown != "2", "LEAKED"
    assert shown == "1"
