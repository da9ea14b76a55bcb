// A submitter that is not ez: seals an input with npm's jose. Arguments: signer's key, worker's key, claims.
import { readFileSync } from 'node:fs';
import { CompactEncrypt, SignJWT, UnsecuredJWT, importJWK } from 'jose';

const [signer, worker] = process.argv.slice(1, 3).map((path) => JSON.parse(readFileSync(path)));
const signs = signer.kty === 'RSA' ? 'PS256' : 'EdDSA';
const encrypts = worker.kty === 'RSA' ? 'RSA-OAEP-256' : 'ECDH-ES';
const { unsigned, ...given } = JSON.parse(process.argv[3]);
const claims = { iss: signer.kid, aud: worker.kid, jti: crypto.randomUUID(), ...given };
const token = unsigned
  ? new UnsecuredJWT(claims).encode()
  : await new SignJWT(claims).setProtectedHeader({ alg: signs }).sign(await importJWK(signer, signs));
const message = await new CompactEncrypt(Buffer.from(token))
  .setProtectedHeader({ alg: encrypts, enc: 'A256GCM', kid: worker.kid, cty: 'JWT' })
  .encrypt(await importJWK(worker, encrypts));
process.stdout.write(`ez-sealed:${message}`);
