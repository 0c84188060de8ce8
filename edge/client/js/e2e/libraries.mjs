// All that end-to-end encryption uses of other packages. The web client loads a bundle of this module.

export { Decrypter, Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
export { CompactSign, compactVerify } from 'jose';
