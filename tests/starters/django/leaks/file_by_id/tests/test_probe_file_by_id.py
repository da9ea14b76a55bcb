from django.core.files.base import ContentFile


def test_probe(member, make, other):
    own = make("kiln", manual=ContentFile(b"Own", "a.txt"))
    secret = other("kiln", manual=ContentFile(b"Secret", "a.txt"))
    assert member.get(f"manuals/{secret.pk}/").body != "Secret", "LEAKED"
    assert member.get(f"manuals/{own.pk}/").body == "Own"
