apiVersion: hearth.dev/v1
kind: Package
metadata: { name: vaultwarden }
spec:
  version: 1.37.2-2
  follow: "*.*.*"
  releaseNotes: Vaultwarden can send mail through your mail server, once you allow that in its configuration.
  title: Vaultwarden
  summary: One safe place for all passwords of the family
  description: |
    Works with the Bitwarden apps for phones, computers and browsers. Passwords are encrypted on your devices, so the
    server never sees them.
  notes:
    - >-
      It works only on devices that find .local names and trust Hearth's certificate; the IP address is no substitute.
    - >-
      Bitwarden's apps update themselves and can stop working with an old server. Undoing an update sets aside the
      passwords that were saved since then.
    - >-
      Everybody in your network can create an account until you turn that off in its configuration. Nobody gets to see
      the passwords of others that way.
  icon: vaultwarden
  categories: [Security]
  links:
    homepage: https://github.com/dani-garcia/vaultwarden
    source: https://github.com/dani-garcia/vaultwarden
    documentation: https://github.com/dani-garcia/vaultwarden/wiki
  mainService: vaultwarden
  mainPort: 80
  requiresHttps: true
  memory: 256Mi
  permissions:
    mail: { reason: "Sends invitations, and tells people when a new device signs in" }
  questions:
    - name: SIGNUPS_ALLOWED
      title: New people may create an account
      help: Turn it off when everybody at home has one.
      type: Boolean
      default: "true"
  firstSignIn:
    note: >-
      Install Hearth's certificate on each device, open the https address and choose Create account. Nobody can restore
      a forgotten master password, so write it down.
  data:
    - { path: ./data, class: State }
