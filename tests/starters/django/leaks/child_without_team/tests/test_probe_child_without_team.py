def test_probe(member, make, other):
    make("kiln", name="Own kiln")
    other("kiln", name="Secret kiln")
    make("reading", note="Own kiln")
    other("reading", note="Secret kiln")
    shown = member.get("child_without_team/").body
    assert "Secret kiln" not in shown, "LEAKED"
    assert "Own kiln" in shown
