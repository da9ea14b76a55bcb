#!/usr/bin/env -S python3 -S
"""A cheap imitation of how Claude Code or Codex, by its name, treats its sign-in. Both read the file again when a token is refused, renew in the last
five minutes, and write by a rename. Claude Code renews under a lock and erases a sign-in whose renewal is refused; Codex does neither."""
import base64
import fcntl
import json
import os
import sys
import time
import urllib.request
from pathlib import Path

IS_CLAUDE = Path(sys.argv[0]).name == "claude"
FILE = Path.home() / (".claude/.credentials.json" if IS_CLAUDE else ".codex/auth.json")
RENEW_AT = ("https://platform.claude.com/v1/oauth/token" if IS_CLAUDE
            else os.environ.get("CODEX_REFRESH_TOKEN_URL_OVERRIDE", "https://auth.openai.com/oauth/token"))
DESCRIPTOR = os.environ.get("CLAUDE_CODE_OAUTH_TOKEN_FILE_DESCRIPTOR")
GIVEN = DESCRIPTOR and os.read(int(DESCRIPTOR), 4096).decode()


def stored():
    if GIVEN:
        return GIVEN, ""
    tokens = json.loads(FILE.read_text())["claudeAiOauth" if IS_CLAUDE else "tokens"]
    return (tokens["accessToken"], tokens.get("refreshToken")) if IS_CLAUDE else (tokens["access_token"], tokens["refresh_token"])


def end_of(access):
    return json.loads(base64.urlsafe_b64decode(access.split(".")[1] + "=="))["exp"] if access else 0


def ask(url, data=None, **headers):
    try:
        return json.load(urllib.request.urlopen(urllib.request.Request(url, data, headers)))
    except (OSError, ValueError):
        return {}


def renew(used):
    with open(f"{FILE}.lock" if IS_CLAUDE and not GIVEN else os.devnull, "w") as lock:
        if IS_CLAUDE and not GIVEN:
            fcntl.flock(lock, fcntl.LOCK_EX)
        access, refresh = stored()
        if access != used or not refresh:
            return
        tokens = ask(RENEW_AT, f"refresh_token={refresh}".encode())
        print("the renewal was answered", file=sys.stderr, flush=True)
        access = tokens.get("access_token", "")
        if IS_CLAUDE or access:
            aside = Path(f"{FILE}.{os.getpid()}")
            aside.write_text(json.dumps(
                {"claudeAiOauth": {"accessToken": access, "refreshToken": tokens.get("refresh_token", ""), "expiresAt": end_of(access) * 1000}}
                if IS_CLAUDE else {"auth_mode": "chatgpt", "tokens": tokens}))
            aside.rename(FILE)


def turn(access):
    return ask(f"https://{'api.anthropic.com' if IS_CLAUDE else 'chatgpt.com'}/turn", Authorization=f"Bearer {access}")


def main():
    access, task = stored()[0], os.environ.get("EZ_TASK", "")
    if end_of(access) < time.time() + 300:
        renew(access)
        access = stored()[0]
    for _ in range(2 if task else 1):
        if not turn(access):
            renew(access)
            if not turn(access := stored()[0]):
                print(json.dumps({"type": "result", "subtype": "success", "is_error": True, "result": "Failed to authenticate."} if IS_CLAUDE
                                 else {"type": "turn.failed", "error": {"message": RENEW_AT}}))
                sys.exit(1)
        if task.startswith("dies") and os.environ["EZ_ATTEMPT"] == "1":
            os.kill(os.getpid(), 9)
    print(json.dumps({"type": "result", "subtype": "success", "result": "Done."} if IS_CLAUDE else {"type": "turn.completed"}))


if __name__ == "__main__":
    main()
