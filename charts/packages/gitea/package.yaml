apiVersion: hearth.dev/v1
kind: Package
metadata: { name: gitea }
spec:
  version: 1.27.2-8
  follow: "*.*.*-rootless"
  releaseNotes: >-
    Backups no longer restart Gitea.
    The package offers local network access as an optional permission, for an LDAP server.
  title: Gitea
  summary: Self-hosted Git service
  description: |
    Hosts Git repositories with issues, reviews and releases, much like GitHub, on your own server.
  restoreNotes:
    - >-
      Commits, issues and pull requests added since then disappear from Gitea. Push the missing branches and tags again
      from a clone that has them.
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
      - { name: ssh, containerPort: 2222, protocol: TCP, hostPort: 2222, need: Recommended, reason: Git over SSH }
    mail: { reason: Sends password reset emails }
    lan: { need: Optional, reason: Authenticates users against an LDAP server on your network }
  questions:
    - name: DISABLE_REGISTRATION
      title: Only the admin can create accounts
      help: Otherwise, anyone who can open Gitea can register.
      type: Boolean
      default: "true"
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: SECRET_KEY, bytes: 32 }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: Users can choose "Sign in with Hearth". Create any other accounts under Site Administration.
  backup: { mode: Freeze }
  data:
    - { path: ./data, class: State }
    - { path: ./config, class: State }
  translations:
    - en: Self-hosted Git service
      de: Selbst gehosteter Git-Dienst
      es: Servicio Git autoalojado
      fr: Service Git auto-hébergé
    - en: Hosts Git repositories with issues, reviews and releases, much like GitHub, on your own server.
      de: Verwaltet Git-Repositorys mit Issues, Reviews und Releases, ähnlich wie GitHub, auf deinem eigenen Server.
      es: Aloja repositorios Git con incidencias, revisiones y versiones, como GitHub, en tu propio servidor.
      fr: Héberge des dépôts Git avec tickets, revues et versions, un peu comme GitHub, sur votre propre serveur.
    - en: Only the admin can create accounts
      de: Nur der Administrator legt Konten an
      es: Solo el administrador crea cuentas
      fr: Seul l’administrateur crée des comptes
    - en: Otherwise, anyone who can open Gitea can register.
      de: Sonst dürfen sich alle registrieren, die Gitea öffnen können.
      es: Si no, puede registrarse cualquiera que pueda abrir Gitea.
      fr: Sinon, toute personne qui peut ouvrir Gitea peut s’inscrire.
    - en: Users can choose "Sign in with Hearth". Create any other accounts under Site Administration.
      de: Zum Anmelden wählt man die Schaltfläche mit „Hearth“. Konten für andere legst du in der Administration von Gitea an.
      es: Para entrar se elige el botón con «Hearth». Crea cuentas para otras personas en la administración del sitio.
      fr: Pour se connecter, on choisit le bouton avec « Hearth ». Créez des comptes pour les autres dans l’administration du site.
    - en: Git over SSH
      de: Git über SSH
      es: Git por SSH
      fr: Git via SSH
    - en: Sends password reset emails
      de: Verschickt Links zum Zurücksetzen eines Passworts
      es: Envía enlaces para restablecer una contraseña
      fr: Envoie des liens pour réinitialiser un mot de passe
    - en: Commits, issues and pull requests added since then disappear from Gitea. Push the missing branches and tags again from a clone that has them.
      de: Seitdem hinzugefügte Commits, Issues und Pull-Requests verschwinden aus Gitea. Pushe die fehlenden Branches und Tags erneut aus einem Klon, der sie enthält.
      es: Los commits, incidencias y pull requests añadidos desde entonces desaparecen de Gitea. Vuelve a subir las ramas y etiquetas que falten desde un clon que las tenga.
      fr: Les commits, tickets et demandes de fusion ajoutés depuis disparaissent de Gitea. Poussez de nouveau les branches et tags manquants depuis un clone qui les contient.
    - en: Authenticates users against an LDAP server on your network
      de: Authentifiziert Benutzer über einen LDAP-Server in deinem Netzwerk
      es: Autentica a los usuarios con un servidor LDAP de tu red
      fr: Authentifie les utilisateurs auprès d’un serveur LDAP de votre réseau
