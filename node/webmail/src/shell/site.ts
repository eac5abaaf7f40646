// The name and the logo of the site, which the node writes into the page.
const meta = (name: string) => document.querySelector<HTMLMetaElement>(`meta[name=${name}]`)?.content;

export const site = { name: meta('application-name') ?? location.hostname, logo: meta('logo') };
