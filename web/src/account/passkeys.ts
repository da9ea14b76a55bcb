// The browser's half of WebAuthn.
import { post } from "../api/client";

// Browsers have them on https:// and localhost, and never at a bare IP address.
export function passkeysWork(): boolean {
  return "PublicKeyCredential" in window && "parseRequestOptionsFromJSON" in PublicKeyCredential && !/^[\d.]+$|^\[/.test(location.hostname);
}

function base64url(bytes: ArrayBuffer): string {
  return btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export async function addPasskey(label: string): Promise<void> {
  const options = await post<PublicKeyCredentialCreationOptionsJSON>("/v1/me/passkeys/options");
  const made = (await navigator.credentials.create({ publicKey: PublicKeyCredential.parseCreationOptionsFromJSON(options) })) as PublicKeyCredential;
  const answer = made.response as AuthenticatorAttestationResponse;
  await post("/v1/me/passkeys", { id: made.id, label, client_data: base64url(answer.clientDataJSON), authenticator_data: base64url(answer.getAuthenticatorData()) });
}

export async function showPasskey(target: "/v1/signin/passkey" | "/v1/me/mfa/passkey"): Promise<void> {
  const options = await post<PublicKeyCredentialRequestOptionsJSON>("/v1/signin/passkey/options");
  const shown = (await navigator.credentials.get({ publicKey: PublicKeyCredential.parseRequestOptionsFromJSON(options) })) as PublicKeyCredential;
  const answer = shown.response as AuthenticatorAssertionResponse;
  await post(target, {
    id: shown.id, client_data: base64url(answer.clientDataJSON), authenticator_data: base64url(answer.authenticatorData), signature: base64url(answer.signature),
  });
}
