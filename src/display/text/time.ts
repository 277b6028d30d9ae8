/** Formats timestamps in the local time zone. */

const twoDigits = (number: number): string => String(number).padStart(2, '0');

export const dayText = (at: Date): string =>
  `${at.getFullYear()}-${twoDigits(at.getMonth() + 1)}-${twoDigits(at.getDate())}`;

export const clockText = (at: Date, hasSeconds = true): string =>
  `${twoDigits(at.getHours())}:${twoDigits(at.getMinutes())}${hasSeconds ? `:${twoDigits(at.getSeconds())}` : ''}`;

/** Formats a timestamp as "YYYY-MM-DD HH:MM:SS", which spreadsheets can parse. */
export const momentText = (milliseconds: number): string => {
  const at = new Date(milliseconds);
  return `${dayText(at)} ${clockText(at)}`;
};

/** Formats the local time zone's offset at the given time, for example "UTC+1". */
export const zoneText = (milliseconds: number): string => {
  const minutes = -new Date(milliseconds).getTimezoneOffset();
  const sign = minutes < 0 ? '−' : '+';
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return minutes === 0 ? 'UTC' : `UTC${sign}${hours}${rest === 0 ? '' : `:${twoDigits(rest)}`}`;
};
