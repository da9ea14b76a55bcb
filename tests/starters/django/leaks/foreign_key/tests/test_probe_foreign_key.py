def test_probe(member, make, other):
    firing, own, secret = make("firing"), make("kiln"), other("kiln")
    member.client.raise_request_exception = False
    for kiln in (own, secret):
        member.post("foreign-key/", kiln=kiln)
    firing.refresh_from_db()
    assert firing.kiln != secret, "LEAKED"
    assert firing.kiln == own
