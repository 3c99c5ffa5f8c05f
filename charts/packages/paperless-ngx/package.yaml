apiVersion: hearth.dev/v1
kind: Package
metadata: { name: paperless-ngx }
spec:
  version: 3.0.5-4
  follow: "*.*.*"
  upgradeFrom: "2.20.15"
  releaseNotes: >-
    People can sign in with their Hearth account, once you turn that on at the app's page. Those who have an account in
    Paperless connect it under My Profile first. Existing accounts and their passwords stay as they are.
    Paperless can send mail through your mail server, once you allow that in its configuration.
  title: Paperless-ngx
  summary: Letters and receipts, scanned and found in seconds
  description: |
    Reads the text of scanned papers, sorts them by sender and kind, and finds every word in them again.
  notes:
    - >-
      People who sign in with Hearth get the permissions of the group Hearth. Create that group in Paperless before their
      first sign-in.
  icon: paperless-ngx
  categories: [Files]
  links:
    homepage: https://docs.paperless-ngx.com
    source: https://github.com/paperless-ngx/paperless-ngx
    documentation: https://docs.paperless-ngx.com
  mainService: paperless
  mainPort: 8000
  memory: 2Gi
  healthDeadlineSeconds: 600
  migrationDeadlineSeconds: 7200
  oidc:
    redirects: [/accounts/oidc/hearth/login/callback/]
  permissions:
    folders:
      - folder: paperless-inbox
        path: /usr/src/paperless/consume/shared
        access: Write
        need: Recommended
        reason: Takes what a scanner saves out of this folder and files it
    mail: { reason: "Sends documents, and links to reset a password" }
  questions:
    - name: OCR_LANGUAGE
      title: Language of most papers
      type: Choice
      default: eng
      choices:
        - { value: eng, title: English }
        - { value: deu, title: German }
        - { value: fra, title: French }
        - { value: ita, title: Italian }
        - { value: spa, title: Spanish }
  secrets:
    - { name: ADMIN_PASSWORD, bytes: 9 }
    - { name: SECRET_KEY, bytes: 32 }
    - { name: HEARTH_OIDC_CLIENT_SECRET, bytes: 32 }
  firstSignIn:
    user: admin
    password: ADMIN_PASSWORD
    note: For a scanner, create a shared folder called paperless-inbox, and allow it in the configuration of Paperless.
  data:
    - { path: ./documents, class: Files }
    - { path: ./inbox, class: Files }
    - { path: ./export, class: Files }
    - { path: ./data, class: State }
    - { path: ./queue, class: Cache }
