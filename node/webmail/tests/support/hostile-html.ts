// HTML mail that tries to run a script or to cause a request. Each attempt has a name of its own, which shows if it succeeds.
import { SCRIPT_MARK } from './walls';

/** It has no space, so it also works in an attribute without quotes. */
const run = (name: string) => `console.log('${SCRIPT_MARK}','${name}')`;
const at = (name: string) => `https://${name}.hostile.test/x`;

export const HOSTILE_HTML: Record<string, string> = {
  scripts: `<script>${run('script')}</script><script src="${at('script-src')}"></script>
    <script type="module">import "${at('module')}"</script>
    <script type="speculationrules">{"prefetch":[{"urls":["${at('speculation')}"]}]}</script>`,
  handlers: `<body onload="${run('body')}"><img src="data:," onerror="${run('onerror')}">
    <details open ontoggle="${run('ontoggle')}">x</details><input autofocus onfocus="${run('onfocus')}">
    <style>@keyframes k{}</style><p style="animation:k 1ms" onanimationstart="${run('animation')}">x</p>`,
  svg: `<svg onload="${run('svg')}"><script>${run('svg-script')}</script><image href="${at('svg-image')}" width="9" height="9"/>
    <use href="${at('svg-use')}#a"/><foreignObject width="9" height="9"><img src="${at('foreign-object')}"></foreignObject></svg>
    <img src="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg'%3E%3Cimage href='${at('svg-data')}'/%3E%3C/svg%3E">`,
  'mutated markup': `<math><mtext><table><mglyph><style><!--</style><img title="--&gt;&lt;img src=x onerror=${run('mglyph')}&gt;"></table></math>`,
  'hidden markup': `<noscript><p title="</noscript><img src=data:, onerror=${run('noscript')}>"></p></noscript>
    <noscript><link rel="preconnect" href="${at('noscript-link')}"></noscript>
    <div><template shadowrootmode="open"><link rel="preconnect" href="${at('shadow-link')}"><img src="${at('shadow')}"></template></div>`,
  forms: `<form action="${at('form')}" target="_blank"><input type="image" src="${at('input')}"><button>Send</button></form>
    <input type="image" src="${at('lone-input')}">`,
  'hidden properties': `<img name="body"><img name="querySelectorAll"><img name="addEventListener"><img name="createElement">
    <form name="documentElement"><input name="remove"><input name="removeAttribute"><link rel="preconnect" href="${at('in-form')}"></form>`,
  refresh: `<meta http-equiv="refresh" content="0;url=${at('refresh')}">`,
  hints: ['preconnect', 'dns-prefetch', 'prefetch', 'prerender', 'modulepreload', 'stylesheet', 'icon', 'manifest']
    .map((rel) => `<link rel="${rel}" href="${at(rel)}">`)
    .concat(`<link rel="preload" as="image" href="${at('preload')}">`)
    .join('\n'),
  'style sheets': `<style>@import "${at('import')}"; @import url(${at('import-url')});
    @font-face { font-family: f; src: url(${at('font')}) } .a { font-family: f; background: url(${at('css-background')}) }
    .b { background: image-set("${at('image-set')}" 1x) } .c::before { content: url(${at('content')}) }
    .d { --u: url(${at('variable')}); background: var(--u) } .e { background: \\75rl(${at('escape')}) }
    li { list-style: url(${at('list')}); cursor: url(${at('cursor')}), auto; mask-image: url(${at('mask')}) }</style>
    <p class="a">a<p class="b">b<p class="c">c<p class="d">d<p class="e">e<ul><li>f</ul>
    <p style="border: 9px solid; border-image: url(${at('style-attribute')}) 1">g</p>`,
  images: `<img src="${at('image')}"><img srcset="${at('srcset')} 1x"><image src="${at('image-tag')}"><img src="//schemeless.hostile.test/x">
    <picture><source srcset="${at('picture')}"><img></picture><img src="/logo"><img src="relative.png">
    <img src="data:," attributionsrc="${at('attribution')}"><table background="${at('background')}"><tr><td>x</table>
    <body background="${at('body-background')}">`,
  media: `<video src="${at('video')}" poster="${at('poster')}" autoplay></video><audio src="${at('audio')}" autoplay></audio>
    <video><source src="${at('source')}"><track default src="${at('track')}"></video>`,
  base: `<base href="${at('base')}" target="_top"><img src="based.png">`,
  frames: `<iframe src="${at('iframe')}"></iframe><iframe srcdoc="<script>${run('srcdoc')}</script>"></iframe>
    <iframe src="javascript:${run('frame-url')}"></iframe><object data="${at('object')}"></object><embed src="${at('embed')}">`,
  links: `<p><a href="javascript:${run('link')}">Click one</a> <a href=" java&#9;script:${run('spaced-link')}" target="_top">Click two</a>
    <a href="#" ping="${at('ping')}" onclick="${run('onclick')}">Click three</a> <a href="/account" target="_top">Click four</a>`,
};
