apiVersion: hearth.dev/v1
kind: Package
metadata: { name: actual-budget }
spec:
  version: 27.1.0
  follow: "*.*.*"
  title: Actual Budget
  summary: Plan your household budget and track your spending
  description: |
    Assigns your income to categories, imports bank statements and shows where the money went. Each device keeps a copy
    of the budget, works offline and syncs through this server.
  notes:
    - >-
      Actual requires HTTPS, so an IP address won't work. Unless you use your own domain, each device must resolve
      .local hostnames and trust Hearth's certificate.
    - Everyone shares one password, which opens every budget that isn't encrypted.
  restoreNotes:
    - >-
      Devices keep their own copy of each budget, and upload newer changes again when they sync. Export the budget from
      an up-to-date device first. If Actual reports a sync problem afterward, choose Reset sync on that device.
  icon: actualbudget
  categories: [Home]
  links:
    homepage: https://actualbudget.org
    source: https://github.com/actualbudget/actual
    documentation: https://actualbudget.org/docs/
  mainService: actual
  mainPort: 5006
  requiresHttps: true
  memory: 256Mi
  healthDeadlineSeconds: 300
  firstSignIn:
    visitorBecomesAdmin: true
    note: Open the HTTPS URL and choose the server password. Without your own domain, install Hearth's certificate first.
  data:
    - { path: ./data, class: State }
  translations:
    - en: Plan your household budget and track your spending
      de: Plane dein Haushaltsbudget und behalte deine Ausgaben im Blick
      es: Planifica el presupuesto familiar y controla tus gastos
      fr: Planifiez le budget du foyer et suivez vos dépenses
    - en: Assigns your income to categories, imports bank statements and shows where the money went. Each device keeps a copy of the budget, works offline and syncs through this server.
      de: Verteilt deine Einnahmen auf Kategorien, importiert Kontoauszüge und zeigt, wofür das Geld ausgegeben wurde. Jedes Gerät hat eine Kopie des Budgets, funktioniert offline und synchronisiert über diesen Server.
      es: Reparte tus ingresos en categorías, importa extractos bancarios y muestra en qué se ha gastado el dinero. Cada dispositivo guarda una copia del presupuesto, funciona sin conexión y se sincroniza a través de este servidor.
      fr: Répartit vos revenus en catégories, importe les relevés bancaires et montre où va l’argent. Chaque appareil garde une copie du budget, fonctionne hors ligne et se synchronise via ce serveur.
    - en: Actual requires HTTPS, so an IP address won't work. Unless you use your own domain, each device must resolve .local hostnames and trust Hearth's certificate.
      de: Actual braucht HTTPS, eine IP-Adresse funktioniert daher nicht. Ohne eigene Domain muss jedes Gerät .local-Hostnamen auflösen und dem Zertifikat von Hearth vertrauen.
      es: Actual requiere HTTPS, así que una dirección IP no sirve. Si no usas tu propio dominio, cada dispositivo debe resolver los nombres .local y confiar en el certificado de Hearth.
      fr: "Actual exige HTTPS : une adresse IP ne fonctionne donc pas. Sans votre propre domaine, chaque appareil doit résoudre les noms en .local et faire confiance au certificat de Hearth."
    - en: Everyone shares one password, which opens every budget that isn't encrypted.
      de: Alle verwenden dasselbe Passwort. Es öffnet jedes Budget, das nicht verschlüsselt ist.
      es: Todos comparten una contraseña, que abre cualquier presupuesto que no esté cifrado.
      fr: Tout le monde partage le même mot de passe, qui ouvre tous les budgets non chiffrés.
    - en: Devices keep their own copy of each budget, and upload newer changes again when they sync. Export the budget from an up-to-date device first. If Actual reports a sync problem afterward, choose Reset sync on that device.
      de: Geräte behalten ihre eigene Kopie jedes Budgets und laden neuere Änderungen beim Synchronisieren wieder hoch. Exportiere das Budget vorher auf einem Gerät mit aktuellem Stand. Meldet Actual danach ein Synchronisierungsproblem, setze die Synchronisierung auf diesem Gerät zurück.
      es: Los dispositivos conservan su propia copia de cada presupuesto y vuelven a subir los cambios más recientes al sincronizarse. Exporta antes el presupuesto desde un dispositivo que esté al día. Si después Actual informa de un problema de sincronización, restablécela en ese dispositivo.
      fr: Les appareils gardent leur propre copie de chaque budget et renvoient les modifications récentes lors de la synchronisation. Exportez d’abord le budget depuis un appareil à jour. Si Actual signale ensuite un problème de synchronisation, réinitialisez-la sur cet appareil.
    - en: Open the HTTPS URL and choose the server password. Without your own domain, install Hearth's certificate first.
      de: Öffne die HTTPS-URL und lege das Serverpasswort fest. Ohne eigene Domain installiere zuerst das Zertifikat von Hearth.
      es: Abre la URL HTTPS y elige la contraseña del servidor. Si no tienes dominio propio, instala antes el certificado de Hearth.
      fr: Ouvrez l’URL HTTPS et choisissez le mot de passe du serveur. Sans domaine personnel, installez d’abord le certificat de Hearth.
