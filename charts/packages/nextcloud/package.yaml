apiVersion: hearth.dev/v1
kind: Package
metadata: { name: nextcloud }
spec:
  version: 34.0.3-5
  follow: "*.*.*"
  upgradeFrom: "33"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. They get the Nextcloud account
    of the same name. While the sign-in is on, Nextcloud may call addresses in your home, unless its settings forbid that.
    Nextcloud can send mail through your mail server, once you allow that in its configuration.
  title: Nextcloud
  summary: Files, calendars and contacts for the whole family
  description: |
    Keeps files in step between computers and phones, and shares folders, calendars and address books. Many further
    apps, such as notes and recipes, can be added inside Nextcloud.
  notes:
    - >-
      Pause the sync apps of your devices before you undo an update: they may delete their copies of files that were
      added since then.
    - >-
      While the sign-in with Hearth is on, people with an account in Nextcloud can make it call addresses in your home,
      which it otherwise refuses.
  icon: nextcloud
  categories: [Files]
  links:
    homepage: https://nextcloud.com
    source: https://github.com/nextcloud/server
    documentation: https://docs.nextcloud.com
  mainService: nextcloud
  mainPort: 80
  memory: 1Gi
  healthDeadlineSeconds: 900
  migrationDeadlineSeconds: 7200
  oidc:
    redirects: [/apps/user_oidc/code, /index.php/apps/user_oidc/code]
  permissions:
    mail: { reason: "Sends invitations, notices of shared files, and links to reset a password" }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: DB_PASSWORD }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: People choose "Login with Hearth". Create accounts for others under Accounts.
  data:
    - { path: ./files, class: Files }
    - { path: ./html, class: State }
    - { path: ./database, class: State }
    - { path: ./locks, class: Cache }
  neededFiles: [./files/.ncdata]
  # The database is the index of the files, and goes back without them.
  hooks:
    - { on: afterRestore, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
    - { on: afterRollback, service: nextcloud, user: www-data, command: [php, /var/www/html/occ, "files:scan", --all] }
