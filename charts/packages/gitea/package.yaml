apiVersion: hearth.dev/v1
kind: Package
metadata: { name: gitea }
spec:
  version: 1.27.2-5
  follow: "*.*.*-rootless"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. Visitors cannot register,
    unless you allow it. Existing accounts and their passwords stay as they are. On a joined machine, Gitea shows that
    machine's address for SSH. Gitea can send mail through your mail server, once you allow that in its configuration.
  title: Gitea
  summary: Your own place for code and its history
  description: |
    Hosts Git repositories with issues, reviews and releases, much like GitHub, on your own server.
  notes:
    - Undoing an update also sets aside what was pushed since then.
  icon: gitea
  categories: [Development]
  links:
    homepage: https://about.gitea.com
    source: https://github.com/go-gitea/gitea
    documentation: https://docs.gitea.com
  mainService: gitea
  mainPort: 3000
  memory: 512Mi
  oidc:
    redirects: [/user/oauth2/Hearth/callback]
  permissions:
    ports:
      - { name: ssh, containerPort: 2222, protocol: TCP, hostPort: 2222, need: Recommended, reason: Git can use SSH keys instead of passwords }
    mail: { reason: Sends links to reset a password }
  questions:
    - name: DISABLE_REGISTRATION
      title: Only the administrator creates accounts
      help: Otherwise everybody who can open Gitea may register.
      type: Boolean
      default: "true"
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: SECRET_KEY, bytes: 32 }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: People choose "Sign in with Hearth". Create accounts for others under Site Administration.
  data:
    - { path: ./data, class: State }
    - { path: ./config, class: State }
  translations:
    - en: Your own place for code and its history
      de: Dein eigener Platz für Code und seine Geschichte
      es: Tu propio lugar para el código y su historial
      fr: Votre propre espace pour le code et son historique
    - en: Hosts Git repositories with issues, reviews and releases, much like GitHub, on your own server.
      de: Verwaltet Git-Repositorys mit Issues, Reviews und Releases, ähnlich wie GitHub, auf deinem eigenen Server.
      es: Aloja repositorios Git con incidencias, revisiones y versiones, como GitHub, en tu propio servidor.
      fr: Héberge des dépôts Git avec tickets, revues et versions, un peu comme GitHub, sur votre propre serveur.
    - en: Undoing an update also sets aside what was pushed since then.
      de: Machst du ein Update rückgängig, wird auch beiseitegelegt, was seitdem gepusht wurde.
      es: Deshacer una actualización también aparta lo que se ha subido desde entonces.
      fr: Annuler une mise à jour met aussi de côté ce qui a été poussé depuis.
    - en: Only the administrator creates accounts
      de: Nur der Administrator legt Konten an
      es: Solo el administrador crea cuentas
      fr: Seul l’administrateur crée des comptes
    - en: Otherwise everybody who can open Gitea may register.
      de: Sonst dürfen sich alle registrieren, die Gitea öffnen können.
      es: Si no, puede registrarse cualquiera que pueda abrir Gitea.
      fr: Sinon, toute personne qui peut ouvrir Gitea peut s’inscrire.
    - en: People choose "Sign in with Hearth". Create accounts for others under Site Administration.
      de: Zum Anmelden wählt man die Schaltfläche mit „Hearth“. Konten für andere legst du in der Administration von Gitea an.
      es: Para entrar se elige el botón con «Hearth». Crea cuentas para otras personas en la administración del sitio.
      fr: Pour se connecter, on choisit le bouton avec « Hearth ». Créez des comptes pour les autres dans l’administration du site.
    - en: Git can use SSH keys instead of passwords
      de: Git kann SSH-Schlüssel statt Passwörtern verwenden
      es: Git puede usar claves SSH en lugar de contraseñas
      fr: Git peut utiliser des clés SSH au lieu de mots de passe
    - en: Sends links to reset a password
      de: Verschickt Links zum Zurücksetzen eines Passworts
      es: Envía enlaces para restablecer una contraseña
      fr: Envoie des liens pour réinitialiser un mot de passe
