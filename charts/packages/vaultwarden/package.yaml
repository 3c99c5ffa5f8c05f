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
  translations:
    - en: One safe place for all passwords of the family
      de: Ein sicherer Ort für alle Passwörter der Familie
      es: Un lugar seguro para todas las contraseñas de la familia
      fr: Un endroit sûr pour tous les mots de passe de la famille
    - en: Works with the Bitwarden apps for phones, computers and browsers. Passwords are encrypted on your devices, so the server never sees them.
      de: Funktioniert mit den Bitwarden-Apps für Handys, Computer und Browser. Passwörter werden auf deinen Geräten verschlüsselt, der Server sieht sie also nie.
      es: Funciona con las apps de Bitwarden para teléfonos, equipos y navegadores. Las contraseñas se cifran en tus dispositivos, así que el servidor nunca las ve.
      fr: Fonctionne avec les applis Bitwarden pour téléphones, ordinateurs et navigateurs. Les mots de passe sont chiffrés sur vos appareils, le serveur ne les voit donc jamais.
    - en: It works only on devices that find .local names and trust Hearth's certificate; the IP address is no substitute.
      de: Die App funktioniert nur auf Geräten, die .local-Namen finden und dem Zertifikat von Hearth vertrauen; die IP-Adresse ist kein Ersatz.
      es: Solo funciona en dispositivos que encuentran los nombres .local y confían en el certificado de Hearth; la dirección IP no sirve en su lugar.
      fr: L’appli ne fonctionne que sur les appareils qui trouvent les noms en .local et font confiance au certificat de Hearth ; l’adresse IP ne les remplace pas.
    - en: Bitwarden's apps update themselves and can stop working with an old server. Undoing an update sets aside the passwords that were saved since then.
      de: Die Apps von Bitwarden aktualisieren sich selbst und funktionieren mit einem alten Server eventuell nicht mehr. Machst du ein Update rückgängig, werden die seitdem gespeicherten Passwörter beiseitegelegt.
      es: Las apps de Bitwarden se actualizan solas y pueden dejar de funcionar con un servidor antiguo. Deshacer una actualización aparta las contraseñas guardadas desde entonces.
      fr: Les applis Bitwarden se mettent à jour toutes seules et peuvent cesser de fonctionner avec un ancien serveur. Annuler une mise à jour met de côté les mots de passe enregistrés depuis.
    - en: Everybody in your network can create an account until you turn that off in its configuration. Nobody gets to see the passwords of others that way.
      de: Alle in deinem Netzwerk können ein Konto anlegen, bis du das in der Konfiguration ausschaltest. Die Passwörter anderer sieht dadurch niemand.
      es: Cualquiera en tu red puede crear una cuenta hasta que lo desactives en su configuración. Nadie puede ver así las contraseñas de los demás.
      fr: Toute personne de votre réseau peut créer un compte tant que vous ne le désactivez pas dans la configuration. Personne ne voit ainsi les mots de passe des autres.
    - en: New people may create an account
      de: Neue Personen dürfen ein Konto anlegen
      es: Las personas nuevas pueden crear una cuenta
      fr: De nouvelles personnes peuvent créer un compte
    - en: Turn it off when everybody at home has one.
      de: Schalte das aus, wenn alle zu Hause eines haben.
      es: Desactívalo cuando todos en casa tengan una.
      fr: Désactivez cette option quand tout le monde à la maison en a un.
    - en: Install Hearth's certificate on each device, open the https address and choose Create account. Nobody can restore a forgotten master password, so write it down.
      de: Installiere das Zertifikat von Hearth auf jedem Gerät, öffne die https-Adresse und wähle Konto erstellen. Ein vergessenes Master-Passwort kann niemand wiederherstellen, also schreibe es auf.
      es: Instala el certificado de Hearth en cada dispositivo, abre la dirección https y elige Crear cuenta. Nadie puede recuperar una contraseña maestra olvidada, así que anótala.
      fr: Installez le certificat de Hearth sur chaque appareil, ouvrez l’adresse https et choisissez Créer un compte. Personne ne peut récupérer un mot de passe principal oublié, alors notez-le.
    - en: Sends invitations, and tells people when a new device signs in
      de: Verschickt Einladungen und meldet, wenn sich ein neues Gerät anmeldet
      es: Envía invitaciones y avisa cuando inicia sesión un dispositivo nuevo
      fr: Envoie des invitations et prévient quand un nouvel appareil se connecte
