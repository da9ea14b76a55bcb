#!/bin/bash
# A cheap imitation of how Claude Code or Codex, by its name, treats its sign-in. Both read the file again when a token is refused, renew in the last
# five minutes, and write by a rename. Claude Code renews under a lock and erases a sign-in whose renewal is refused; Codex does neither.
name=${0##*/}
if [ "$name" = claude ]; then
  file=$HOME/.claude/.credentials.json host=api.anthropic.com renew_at=https://platform.claude.com/v1/oauth/token
  passed='{"type": "result", "subtype": "success", "result": "Done."}'
  failed='{"type": "result", "subtype": "success", "is_error": true, "result": "Failed to authenticate."}'
else
  file=$HOME/.codex/auth.json host=chatgpt.com renew_at=${CODEX_REFRESH_TOKEN_URL_OVERRIDE:-https://auth.openai.com/oauth/token}
  passed='{"type": "turn.completed"}' failed='{"type": "turn.failed", "error": {"message": "'$renew_at'"}}'
fi

take() {
  access='' refresh='' end=0
  [[ $1 =~ \"access_?[tT]oken\":\ ?\"([^\"]*) ]] && access=${BASH_REMATCH[1]}
  [[ $1 =~ \"refresh_?[tT]oken\":\ ?\"([^\"]*) ]] && refresh=${BASH_REMATCH[1]}
  [[ $(base64 -d <<< "${access:4:32}") =~ [0-9]{10} ]] && end=${BASH_REMATCH[0]}
}

renew() (
  used=$access
  if [ "$name" = claude ]; then exec 9> "$file.lock" && flock 9; fi
  take "$(< "$file")"
  [ "$access" = "$used" ] && [ -n "$refresh" ] || exit
  answer=$(curl -s -d "refresh_token=$refresh" "$renew_at")
  echo "the renewal was answered" >&2 || exit
  take "$answer"
  if [ "$name" = claude ]; then
    printf '{"claudeAiOauth": {"accessToken": "%s", "refreshToken": "%s", "expiresAt": %s}}' "$access" "$refresh" $((end * 1000)) > "$file.$$"
  else
    [ -n "$access" ] || exit
    printf '{"auth_mode": "chatgpt", "tokens": %s}' "$answer" > "$file.$$"
  fi
  mv "$file.$$" "$file"
)

turn() { curl -sf -o /dev/null -H "Authorization: Bearer $access" "https://$host/turn"; }

take "$(< "$file")"
if ((end < EPOCHSECONDS + 300)); then renew; take "$(< "$file")"; fi
for _ in 1 ${EZ_TASK:+2}; do
  turn || { renew; take "$(< "$file")"; turn; } || { echo "$failed"; exit 1; }
  if [[ ${EZ_TASK:-} = dies* && $EZ_ATTEMPT = 1 ]]; then kill -9 $$; fi
done
echo "$passed"
