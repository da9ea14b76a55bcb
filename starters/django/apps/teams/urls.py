from django.urls import path

from apps.teams import settings_views, views

NAV = [(900, "Members", "members"), (920, "Settings", "team_general")]
urlpatterns = [
    path("teams/new/", views.NewTeam.as_view(), name="team_new"),
    path("t/<team>/team-settings/", settings_views.general, name="team_general"),
    path("t/<team>/team-settings/delete/", settings_views.delete, name="team_erase"),
    path("t/<team>/members/", views.members, name="members"),
    path("t/<team>/members/<int:membership>/role/", views.change_role, name="member_role"),
    path("t/<team>/members/<int:membership>/remove/", views.remove, name="member_remove"),
    path("t/<team>/leave/", views.leave, name="team_leave"),
    path("t/<team>/invitations/<int:invitation>/revoke/", views.revoke, name="invitation_revoke"),
    path("invitations/<slug:token>/", views.accept, name="invitation_accept"),
]
