from apps.bookings.models import Booking
from apps.bookings.views import Book
from apps.core.generic import crud

NAV = [(20, "Bookings", "booking_list")]
urlpatterns = crud(
    "t/<team>/bookings/", Booking, "lesson", columns="lesson created_by", new=Book, detail=None, edit=None, remove=None
)
