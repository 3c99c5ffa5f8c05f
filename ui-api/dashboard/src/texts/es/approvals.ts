import type { Translation } from '../translation';

export const approvals: Translation['approvals'] = {
  keeps: (minutes, count) => `Durante ${minutes} minutos no tendrás que repetirla, hasta ${count} aprobaciones más.`,
  kept: (count) =>
    count === 1
      ? 'La contraseña que escribiste vale para esta aprobación y ninguna más.'
      : `La contraseña que escribiste vale para esta aprobación y ${count - 1} más.`,
  forget: 'Olvidarla ahora',
  erasingAsks: 'Para borrar siempre hace falta.',
  preparing: 'Hearth lo está preparando y te pedirá aquí tu aprobación. Si cierras esto, te espera en Inicio.',
  relay: 'Permitir que un relé preste su dirección pública a tu hogar',
  ipv6: 'Permitir que se llegue a tu hogar por IPv6',
  unseenDisk:
    'Las apps y las carpetas compartidas pueden recibir todo lo que hay en un disco que Hearth no ve en este momento.',
  unseenBackups:
    'Todos los datos, con todas las cuentas y sus contraseñas, se copian en un disco que Hearth no ve en este momento.',
  titles: {
    Container: (name) => `Dar a ${name} derechos especiales en el servidor`,
    Folder: (name) => `Permitir que las apps y las carpetas compartidas usen la carpeta existente ${name}`,
    Exposure: (name) => `Poner ${name} en internet`,
    RemoteAccess: () => 'Permitir que los dispositivos lleguen a tu casa desde fuera',
    BackupSpace: (name) => `Recibir copias de ${name} por internet`,
    Import: (name) => `Permitir que Hearth lea ${name} para trasladarla`,
  },
};
