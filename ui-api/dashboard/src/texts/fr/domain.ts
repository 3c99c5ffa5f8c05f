import type { Translation } from '../translation';

export const domain: Translation['domain'] = {
  title: 'Votre propre domaine',
  lead: 'Avec un domaine, chaque appli reçoit une adresse sécurisée, reconnue par tous les téléphones et téléviseurs. Cela n’ouvre rien sur Internet.',
  add: 'Utiliser un domaine',
  manual: 'Comment en obtenir un',
  name: 'Domaine',
  nameHint: 'Par exemple maison.example.org. Les applis y reçoivent leur nom, comme photos.maison.example.org.',
  provider: 'Qui gère ses enregistrements DNS',
  providers: {
    desec: 'deSEC (aussi des noms gratuits en dedyn.io)',
    duckdns: 'Duck DNS (noms gratuits en duckdns.org)',
    cloudflare: 'Cloudflare',
    rfc2136: 'Votre propre serveur de noms (RFC 2136)',
  },
  token: 'Jeton',
  tokenHints: {
    desec: 'Créez-en un sous « Token Management ».',
    duckdns: 'Il figure en haut de votre page chez Duck DNS.',
    cloudflare: 'Créez-en un à partir du modèle « Edit zone DNS », pour cette zone seulement.',
    rfc2136: 'Le secret de la clé TSIG, pour hmac-sha256.',
  },
  server: 'Serveur de noms qui reçoit les mises à jour',
  keyName: 'Nom de la clé',
  terms:
    'Let’s Encrypt délivre le certificat et publie le nom du domaine. En continuant, vous acceptez ses conditions.',
  save: 'Enregistrer',
  change: 'Saisir à nouveau le jeton',
  again: 'Vérifier à nouveau',
  replace: 'Remplacer l’enregistrement',
  remove: 'Retirer',
  removeTitle: (name) => `Ne plus utiliser ${name} ?`,
  removeLead:
    'Ses adresses cessent de fonctionner et certaines applis redémarrent. L’enregistrement reste chez votre fournisseur tant que vous ne l’y supprimez pas.',
  failed: 'Cela n’a pas fonctionné',
  checks: {
    Record: 'Nom',
    Certificate: 'Certificat',
    Reachability: 'À la maison',
    RemoteRecord: 'Nom pour l’extérieur',
    PublicRecord: 'Sur Internet',
  },
  expected: (text) => `Attendu : ${text}`,
  results: { Passed: 'Fonctionne', Pending: 'En cours', Failed: 'A besoin de vous', Unknown: 'Inconnu' },
  see: 'Voyez ce qui a été trouvé et ce qu’il faut faire.',
};
