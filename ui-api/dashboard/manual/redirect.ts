/** Follows the link of a moved page. Unlike a refresh, this keeps the anchor of the old URL. */
const link = document.querySelector('a') as HTMLAnchorElement;
link.hash = location.hash || link.hash;
location.replace(link.href);

export {};
