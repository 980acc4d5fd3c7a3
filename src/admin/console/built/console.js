/*! This script includes Preact, uPlot and Marked.

The MIT License (MIT)

Copyright (c) 2015-present Jason Miller

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.
The MIT License (MIT)

Copyright (c) 2022 Leon Sorokin

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.# License information

## Contribution License Agreement

If you contribute code to this project, you are implicitly allowing your code
to be distributed under the MIT license. You are also implicitly verifying that
all code is your original work. `</legalese>`

## Marked

Copyright (c) 2018+, MarkedJS (https://github.com/markedjs/)
Copyright (c) 2011-2018, Christopher Jeffrey (https://github.com/chjj/)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.

## Markdown

Copyright © 2004, John Gruber
http://daringfireball.net/
All rights reserved.

Redistribution and use in source and binary forms, with or without modification, are permitted provided that the following conditions are met:

* Redistributions of source code must retain the above copyright notice, this list of conditions and the following disclaimer.
* Redistributions in binary form must reproduce the above copyright notice, this list of conditions and the following disclaimer in the documentation and/or other materials provided with the distribution.
* Neither the name “Markdown” nor the names of its contributors may be used to endorse or promote products derived from this software without specific prior written permission.

This software is provided by the copyright holders and contributors “as is” and any express or implied warranties, including, but not limited to, the implied warranties of merchantability and fitness for a particular purpose are disclaimed. In no event shall the copyright owner or contributors be liable for any direct, indirect, incidental, special, exemplary, or consequential damages (including, but not limited to, procurement of substitute goods or services; loss of use, data, or profits; or business interruption) however caused and on any theory of liability, whether in contract, strict liability, or tort (including negligence or otherwise) arising in any way out of the use of this software, even if advised of the possibility of such damage. */
var Ce,lc,rh,ls,Hi,go,ac,po,cc,Xi,Wi,uc,Ar=Symbol.for("pv"),bo={},_o=[],oh=/^m(i|n|o|s|text|space)$/,pc=Array.isArray,fc=_o.slice,Ss=Object.assign;function vs(e){e&&e.parentNode&&e.remove()}function fo(e,t,s,n,r){var o={type:e,props:t,key:s,ref:n,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Ar,__v:r||++lc,__i:-1,__u:0};return!r&&Ce.vnode&&Ce.vnode(o),o}function z(e){return e.children}function ho(e,t){this.props=e,this.context=t,this.__g=0}function Ts(e,t){if(t!=null){for(var s;t<e.__k.length;t++)if((s=e.__k[t])&&s.__e)return s.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Ts(e.__,e.__i+1)}function Ji(e){(8&e.__g||(e.__g|=8,ls.push(e),go++))&&Hi==Ce.debounceRendering||((Hi=Ce.debounceRendering)||queueMicrotask)(dc)}function dc(){
try{for(var e,t,s,n,r,o,i,l=1;ls.length;)if(Ce.__k&&Ce.__k(),ls.length>l&&ls.sort(ac),e=ls.shift(),l=ls.length,e&&8&e.__g&&(r=e.__P)&&(n=(t=e.__v).__e,o=[],i=[],(s=Ss({constructor:Ar},t)).__v=t.__v+1,
Ce.vnode&&Ce.vnode(s),qi(r,s,t,e.__n,r.namespaceURI,32&t.__u?[n]:null,o,n||Ts(t),32&t.__u,i),s.__v=t.__v,s.__.__k[s.__i]=s,bc(o,s,i),t.__=t.__e=null,s.__e!=n))for(;(s=s.__)&&s.__c&&!s.props.__P;)s.__e=
null,s.__k.some(function(c){return c&&(s.__e=c.__e)})}finally{(go=ls.length)&&(Hi||queueMicrotask)(dc)}}function hc(e,t,s,n,r,o,i,l,c,u,p){var f,g,m,_,y,b,x,v=n.__k||_o;for(pc(t)||(t=[t]),c=ih(s,t,v,c,
b=t.length),f=0;f<b;f++)(m=s.__k[f])!=null&&(g=~m.__i&&v[m.__i]||bo,m.__i=f,x=qi(e,m,g,r,o,i,l,c,u,p),_=m.__e,(g.ref!=m.ref||8&g.__u)&&(g.ref&&Gi(g.ref,null,m,g),m.ref&&p.push(m.ref,m.__c||_,m)),y=y||
_,!(4&m.__u)||m.__v&&c&&c==g.__e&&typeof m.type=="function"?typeof m.type=="function"&&x!==void 0?c=x:_&&(c=_.nextSibling):c=mc(m,c,e,!g.__v),g.__&&(g.__=g.__e=null),m.__u&=-21);return s.__e=y,c}function ih(e,t,s,n,r){
var o,i,l,c,u,p,f,g,m,_=s.length,y=_,b=0,x=0,v=e.__k=Array(r);for(o=0;o<r;o++)(i=t[o])!=null&&typeof i!="boolean"&&typeof i!="function"?(typeof i!="object"||i.constructor===String?i=v[o]=fo(null,i):pc(
i)?i=v[o]=fo(z,{children:i}):i.constructor===Ar&&i.__b?i=v[o]=fo(i.type,i.props,i.key,i.ref,i.__v):v[o]=i,c=o+b,i.__=e,i.__b=e.__b+1,l=null,~(u=i.__i=lh(i,s,c,y))&&(y--,(l=s[u])&&(l.__u|=2)),l&&l.__v?
(i.__u|=16,u==c-1?b--:u==c+1?b++:u!=c&&(u>c?b--:b++,x=1)):(~u||(r>_?b--:r<_&&b++),typeof i.type!="function"&&(i.__u|=4))):v[o]=null;if(x){for(p=[],f=[],o=0;o<r;o++)if((i=v[o])&&16&i.__u){for(b=0,g=p.length;b<
g;)p[m=b+g>>1]<i.__i?b=m+1:g=m;p[b]=i.__i,f[o]=b+1}for(b=p.length;o--;)f[o]&&(f[o]==b?b--:v[o].__u|=4)}if(y)for(o=0;o<_;o++)!(l=s[o])||2&l.__u||(l.__e==n&&(n=Ts(l)),Ui(l,l));return n}function mc(e,t,s,n){
var r,o,i,l,c;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(o=0;o<r.length;o++)(i=r[o])&&(i.__=e,t=mc(i,t,s,!1));return t}for(t&&!t.parentNode&&(t=Ts(e))&&!t.parentNode&&(t=null),
l=e.__e,c=t;c&&c.nodeType==8;)c=c.nextSibling;for(l!=c&&(!n&&s.moveBefore&&l.parentNode?s.moveBefore(l,t):s.insertBefore(l,t||null)),t=l;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function lh(e,t,s,n){var r,o=e.key,i=e.type,l=t[s],c=l&&!(2&l.__u);if(l===null&&o==null||c&&o==l.key&&i==l.type)return s;if(n>(c?1:0)){for(r=s-1;r>=0;r--)if((l=t[r])&&!(2&l.__u)&&o==l.key&&i==l.type)return r;
for(r=s+1;r<t.length;r++)if((l=t[r])&&!(2&l.__u)&&o==l.key&&i==l.type)return r}return-1}function ic(e,t,s){s==null&&(s=""),t[0]=="-"?e.setProperty(t,s):e[t]=s}function uo(e,t,s,n,r){var o,i;if(t=="sty\
le")if(typeof s=="string")e.style.cssText=s;else{if(typeof n=="string"&&(e.style.cssText=n=""),n)for(t in n)s&&t in s||ic(e.style,t);if(s)for(t in s)n&&s[t]===n[t]||ic(e.style,t,s[t])}else if(t[0]=="o"&&
t[1]=="n")typeof s!="function"&&(s=null),(e.__e||(e.__e={}))[t]=s,s&&typeof n=="function"||(i=Wi[t]||(Wi[t]=ah(t)),(e.__a||(e.__a={}))[t]=Xi,o=t!=(t=t.replace(cc,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
s?e.addEventListener(t,i,o):e.removeEventListener(t,i,o));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=s??"")}catch{}if(typeof s=="function")return;s==null||s===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&s==1?"":s)}}function ah(e){return function(t){var s=this.__e;if(s){if(s=s[e],t[po]==null)t[po]=Xi++;else if(t[po]<this.__a[e])return;return s(Ce.event?
Ce.event(t):t)}}}function qi(e,t,s,n,r,o,i,l,c,u){var p,f,g,m,_,y,b,x,v,C,T,E,P,O,F,D,L,A,V=t.type;if(t.constructor!==Ar)return null;128&s.__u&&(c=32&s.__u,p=s.__c.__z)&&(t.__u|=c,f=o=[],p.nodeType==8?
l=mo(p,o):o.push(p),l=o[0]||l),(p=Ce.__b)&&p(t);e:if(typeof V=="function"){g=i.length;try{if(x=t.props,v=(p=V.prototype)&&p.render,C=(p=V.contextType)&&n[p.__c],T=p?C?C.props.value:p.__:n,(m=s.__c)?(t.
__c=m,2&m.__g&&(m.__g|=1)):(v?t.__c=m=new V(x,T):(t.__c=m=new ho(x,T),m.constructor=V,m.render=uh),C&&C.sub(m),m.state||(m.state={}),m.__n=n,m.__g|=8,m.__h=[],m.__k=[]),v&&(m.__s||(m.__s=m.state),V.getDerivedStateFromProps&&
(m.__s==m.state&&(m.__s=Ss({},m.__s)),Ss(m.__s,V.getDerivedStateFromProps(x,m.__s)))),_=m.props,y=m.state,m.__v=t,s.__c){if(x!==_&&v&&!V.getDerivedStateFromProps&&m.componentWillReceiveProps&&m.componentWillReceiveProps(
x,T),t.__v==s.__v&&!(8&m.__g)||!(4&m.__g)&&m.shouldComponentUpdate&&m.shouldComponentUpdate(x,m.__s,T)===!1){t.__v!=s.__v&&(m.props=x,m.state=m.__s,m.__g&=-9),t.__e=s.__e,t.__k=s.__k,t.__k.some(function(R){
R&&(R.__=t)}),_o.push.apply(m.__h,m.__k),m.__k=[],m.__h.length&&i.push(m),l=Ts(s);break e}m.componentWillUpdate&&m.componentWillUpdate(x,m.__s,T),v&&m.componentDidUpdate&&m.__h.push(function(){m.componentDidUpdate(
_,y,b)})}else v&&!V.getDerivedStateFromProps&&m.componentWillMount&&m.componentWillMount(),v&&m.componentDidMount&&m.__h.push(m.componentDidMount);m.context=T,m.props=x,m.__P=e,m.__g&=-5,E=Ce.__r,P=v?
1:25;do m.__g&=-9,E&&E(t),p=m.render(m.props,m.state=m.__s,m.context);while(8&m.__g&&--P);v&&(_o.push.apply(m.__h,m.__k),m.__k=[]),m.state=m.__s,m.getChildContext&&(n=Ss({},n,m.getChildContext())),v&&
s.__c&&m.getSnapshotBeforeUpdate&&(b=m.getSnapshotBeforeUpdate(_,y)),O=p&&p.type===z&&p.key==null?p.props.children:p,x.__P&&(p=l,r=(e=x.__P).namespaceURI,c=o=null,s.props&&s.props.__P!=e&&(s.__k.some(
function(R){R&&Ui(R,R)}),s.__k=null),l=s.__k&&Ts(s,0)),l=hc(e,O,t,s,n,r,o,i,l,c,u),x.__P&&(t.__e=null,l=p),t.__u&=-161,f&&f.some(vs),m.__h.length&&i.push(m),1&m.__g&&(m.__g&=-4)}catch(R){if(i.length=g,
t.__v=null,c||o)if(R&&R.then){if(t.__u|=128|c,o){for(~(L=o.indexOf(l||void 0))||(L=o.length);(A=o[L-1])&&A.nodeType==8;)L--;for(;L<o.length;L++)if(A=o[L])if(o[L]=null,F){if(A==D)break}else{if(A.nodeType!=
8)break;A.data.startsWith("$s")&&(D=mo(F=A))}}if(!F){for(;l&&l.nodeType==8&&l.nextSibling;)l=l.nextSibling;F=l}(p=mo(F=t.__c.__z||(t.__c.__z=F)))?(t.__e=F,l=p):t.__e=l,l=l&&l.nextSibling}else o&&o.some(
vs);else t.__e=s.__e;t.__k||(t.__k=s.__k||[]),t.__k.some(function(J){J&&(J.__=t)}),R&&R.then||gc(t),(p=s.__c)&&p.__v!=t&&((t.__c=p).__v=t),Ce.__e(R,t,s)}}else l=t.__e=ch(s.__e,t,s,n,r,o,i,c,u,e);return(p=
Ce.diffed)&&p(t),l}function mo(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var s=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))s++;else if(e.data.startsWith("/$s")&&!--s)return e}
t&&t.push(e)}}function gc(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(gc))}function bc(e,t,s){for(var n=0;n<s.length;)Gi(s[n++],s[n++],s[n++]);Ce.__c&&Ce.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=
[],e.some(function(o){o.call(r)})}catch(o){Ce.__e(o,r.__v)}})}function ch(e,t,s,n,r,o,i,l,c,u){var p,f,g,m,_,y,b,x,v=s.props||bo,C=t.props,T=t.type;if(T=="svg"?r="http://www.w3.org/2000/svg":T=="math"?
r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),o){for(p=0;p<o.length;p++)if((_=o[p])&&(T?_.localName==T:_.nodeType==3)){e=_,o[p]=null;break}}if(!e){if(x=u.ownerDocument||
document,!T)return x.createTextNode(C);e=x.createElementNS(r,T,C.is?C:u),l&&(Ce.__m&&Ce.__m(t,o),l=!1),o=null}if(T){if(u=T=="template"&&e.content||e,o=T=="textarea"&&C.defaultValue!=null?null:o&&fc.call(
u.childNodes),!l&&o)for(v={},p=0;p<e.attributes.length;p++)v[(_=e.attributes[p]).name]=_.value;for(p in v)_=v[p],p=="dangerouslySetInnerHTML"?g=_:p=="children"||p in C||p=="value"&&"defaultValue"in C||
p=="checked"&&"defaultChecked"in C||uo(e,p,null,_,r);for(p in C)_=C[p],p=="children"?m=_:p=="dangerouslySetInnerHTML"?f=_:p=="value"?y=_:p=="checked"?b=_:l&&typeof _!="function"||v[p]===_||uo(e,p,_,v[p],
r);f?(l||g&&(f.__html==g.__html||f.__html==e.innerHTML)||(e.innerHTML=f.__html),t.__k=[]):(g&&(e.textContent=""),(T=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&oh.test(T))&&(r="http://w\
ww.w3.org/1999/xhtml"),hc(u,m,t,s,n,r,o,i,o?o[0]:s.__k&&Ts(s,0),l,c),o&&o.some(vs)),l&&T!="textarea"||(p="value",T=="progress"&&y==null?e.removeAttribute(p):y==null||y===e[p]&&(T!="progress"||y)||uo(e,
p,y,v[p],r),p="checked",b!=null&&b!=e[p]&&uo(e,p,b,v[p],r))}else v===C||l&&e.data==C||(e.data=C);return e}function Gi(e,t,s,n){try{typeof e=="function"?t?t.__x=e(t)||1:n&&(n=n.__c||n.__e)&&(t=n.__x)&&
(n.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){Ce.__e(r,s)}}function Ui(e,t,s){var n,r,o,i;if(Ce.unmount&&Ce.unmount(e),!(n=e.ref)||n.current&&n.current!=e.__e||Gi(n,null,t,e),n=e.
__c){if(n.componentWillUnmount)try{n.componentWillUnmount()}catch(l){Ce.__e(l,t)}n.__P=n.__n=null}if(n=e.__k)for(i=0;i<n.length;i++)n[i]&&Ui(n[i],t,typeof e.type!="function"||s&&!e.props.__P);s||((n=e.
__c)&&(n=n.__z)&&(r=mo(n,o=[]))&&(n==e.__e&&o.some(vs),vs(r),vs(n)),vs(e.__e)),e.__e=e.__c=e.__=null}function uh(e,t,s){return this.constructor(e,s)}function _c(e,t){var s,n,r,o;Ce.__&&Ce.__(e,t),t.nodeType==
9&&(t=t.documentElement),n=(s=e&&32&e.__u)?null:t.__k,t.__k=fo(z,{children:[e]}),r=[],o=[],qi(t,t.__k,n||bo,bo,t.namespaceURI,n?null:t.firstChild?fc.call(t.childNodes):null,r,n?n.__e:t.firstChild,s,o),
bc(r,t.__k,o),t.__k.props.children=null}function kc(e){function t(s){var n,r;return this.getChildContext||(n=new Set,(r={})[t.__c]=this,this.getChildContext=function(){return r},this.shouldComponentUpdate=function(o){this.props.value!=o.value&&
n.forEach(function(i){i.__g|=4,Ji(i)})},this.sub=function(o){n.add(o);var i=o.componentWillUnmount;o.componentWillUnmount=function(){n.delete(o),i&&i.call(o)}}),s.children}return t.__c="__cC"+uc++,t.__=
e,t.Provider=(t.Consumer=function(s,n){return s.children(n)}).contextType=t,t}Ce={__e:function(e,t,s,n){for(var r,o,i;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((i=(o=r.constructor)&&o.getDerivedStateFromError)&&r.setState(o.getDerivedStateFromError(e)),r.componentDidCatch&&
(r.componentDidCatch(e,n||{}),i=1),i&&8&r.__g)return void(r.__g|=2)}catch(l){e=l}}throw go=0,e}},lc=0,rh=function(e){return e!=null&&e.constructor===Ar},ho.prototype.setState=function(e,t){var s=this.
__s;s&&s!=this.state||(s=this.__s=Ss({},this.state)),typeof e=="function"&&(e=e(Ss({},s),this.props)),e&&(Ss(s,e),this.__v&&(t&&this.__k.push(t),Ji(this)))},ho.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Ji(this))},ho.prototype.render=z,ls=[],go=0,ac=function(e,t){return e.__v.__b-t.__v.__b},po=Symbol(),cc=/(PointerCapture)$|Capture$/i,Xi=0,Wi={},uc=0;var Mc,Ht,wc,Vi=Object.is,ko=0,Cc=[],wo=[],kt=Ce,yc=kt.__r,xc=kt.diffed,vc=kt.__c,Sc=kt.unmount;function Rr(e){var t=Mc++;kt.__h&&kt.__h(Ht,t,ko||e),ko=0;var s=Ht.__H||(Ht.__H={__:[],__h:[]});return s.
__[t]||(s.__[t]={})}function W(e){return ko=1,ph(Ac,e)}function ph(e,t,s){var n,r=Rr(2);return r.t=e,r.__c||(r.__=[s?s(t):Ac(void 0,t),function(o){var i=(r.__N||r.__)[0],l=r.t(i,o);Vi(i,l)||(r.__N=[l,
r.__[1]],r.__c.setState({}))}],r.__c=Ht,Ht.__f||(Ht.__f=!0,Ht.shouldComponentUpdate=(n=Ht.shouldComponentUpdate,function(o,i,l){var c=this.__H;if(!c)return!0;var u=!1,p=this.props!=o;if(c.__.some(function(g){
g.__N&&(u=!0,Vi(g.__[0],g.__N[0])||(p=!0))}),n){var f=n.call(this,o,i,l);return u?f||p:f}return!u||p}))),r.__}function Pt(e,t){var s=Rr(3);!kt.__s&&Ki(s.__H,t)&&(s.__P=!0,s.__=e,s.u=t,Ht.__H.__h.push(
s))}function yo(e,t){var s=Rr(4);!kt.__s&&Ki(s.__H,t)&&(s.__P=!1,s.__=e,s.u=t,Ht.__h.push(s))}function Wt(e){return ko=5,hn(function(){return{current:e}},[])}function hn(e,t){var s=Rr(7);return Ki(s.__H,t)&&(s.__=e(),s.__H=t),s.__}function xo(e){var t=Ht.context[e.__c],s=Rr(9);return s.c=e,t?(s.__==null&&(s.__=!0,t.sub(Ht)),t.props.value):e.__}function Ec(e){for(var t,s=[],n=function(){try{$r(t)}catch(r){e?kt.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},s.push(t))}};t=wo.shift();)n();wo=s}function fh(){var e;do for(Ec(1);e=Cc.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some($r),t.__h.some(ji),t.__h=[]}catch(s){t.__h=[],kt.__e(s,e.__v)}}while(wo.length)}kt.__k=Ec,kt.__r=function(e){yc&&yc(e);var t=e.__c,s=t.__H;s&&(Ht==t?t.__h=[]:(s.
__h.some($r),s.__h.some(ji)),s.__h=[],s.__.some(function(n){n.__N&&(n.__=n.__N),n.u=n.__N=void 0})),Ht=t,Mc=0},kt.diffed=function(e){xc&&xc(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Pc(Cc.push(t)),t.
__H.__.some(function(s){s.u&&(s.__H=s.u)})),Ht=null},kt.__c=function(e,t){t.some(function(s){try{s.__h.some($r),s.__h=s.__h.filter(function(n){return!n.__||ji(n)})}catch(n){s.__h=[function(){throw n}]}}),
vc&&vc(e,t)},kt.unmount=function(e){Sc&&Sc(e);var t,s,n=e.__c;n&&n.__H&&(n.__H.__.some(function(r){try{if(r.__P&&r.__c){if(s===void 0){for(s=e.__;s&&(!s.__c||!s.__c.__P);)s=s.__;s=s&&s.__c}r.__P=s,Pc(
wo.push(r))}else $r(r)}catch(o){t=o}}),n.__H=void 0,t&&kt.__e(t,n.__v))};var Tc=typeof requestAnimationFrame=="function";function dh(e){var t=function(){clearTimeout(s),Tc&&cancelAnimationFrame(n),setTimeout(
e)},s=setTimeout(t,35),n=Tc&&requestAnimationFrame(t)}function Pc(e){e!=1&&wc==kt.requestAnimationFrame||((wc=kt.requestAnimationFrame)||dh)(fh)}function $r(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function ji(e){e.__c=e.__()}function Ki(e,t){return!e||e.length!=t.length||t.some(function(s,n){return!Vi(s,e[n])})}function Ac(e,t){return typeof t=="function"?t(e):t}var er=class extends Error{constructor(s,n){super(n);this.status=s}status},In={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function Ye(e,t){let s=Object.
entries(t).filter(([,n])=>n!==void 0&&n!=="");return`${e}?${new URLSearchParams(s.map(([n,r])=>[n,String(r)]))}`}async function Qi(e,t,s,n){let r={"Content-Type":"application/json"};In.get()&&(r.Authorization=
`Bearer ${In.get()}`);let o={method:e,headers:r,body:JSON.stringify(s),signal:n??AbortSignal.timeout(3e4)},i=await fetch(`api/v1/${t}`,o).catch(()=>{throw new er(0,"The console's node is unreachable.")});
if(i.ok)return i;let l=await i.json().catch(()=>{});throw l?.error?new er(i.status,l.error):i.status>=502?new er(0,"The console's node is unreachable from its proxy."):new er(i.status,`A proxy refuses\
 this with status ${i.status}.`)}async function re(e,t,s){return(await Qi(e,t,s)).json()}var $c=async e=>(await Qi("GET",e)).text();async function Rc(e,t,s,n){let r=(await Qi("POST",e,t,s)).body?.pipeThrough(
new TextDecoderStream).getReader(),o="";for(let i=await r?.read();i&&!i.done;i=await r?.read()){let l=(o+i.value).split(`

`);o=l.pop()??"";for(let c of l){let[,u,p]=/^event: (\w+)\ndata: (.*)$/s.exec(c)??[];u&&p&&n(u,JSON.parse(p))}}}var hh=new Intl.NumberFormat("en"),mh=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),gh=new Intl.NumberFormat("en",{notation:"compact",maximumFractionDigits:0}),bh=new Intl.
NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),rt=e=>e.reduce((t,s)=>t+s,0),K=e=>hh.format(Math.round(e)),tn=e=>mh.format(e<10?Math.round(e*10)/10:Math.round(e)),tr=e=>e===void 0?void 0:
tn(e),Nc=e=>gh.format(e),Ps=e=>`${Math.round(100*e)} %`,Lc=e=>bh.format(e),Un=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:e,vo=(e,t)=>e.length>t?`${e.slice(0,Math.floor((t-1)/2))}\u2026${e.slice(-Math.ceil(
(t-1)/2))}`:e,Ee=(e,t)=>`${K(e)} ${t}${e===1?"":"s"}`,Sn=e=>e<1e3?`${Math.round(e)} B`:`${tn(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,as=e=>new Date(e).toLocaleTimeString("en-GB"),nn=e=>new Date(
e).toLocaleString("sv-SE"),Yi=e=>new Date(e).toDateString()===new Date().toDateString()?as(e):nn(e),Lt=e=>`${Ae(Math.max(1e3,Date.now()-e))} ago`;function Ae(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"\
min"],[500,"s"]],[s,n]=t.find(([r])=>e>=2*r)??[1,"ms"];return`${tn(n==="s"?Math.round(e/1e3):n==="ms"?e:Math.round(e/s))} ${n}`}var Zi=e=>e>=1&&e<600?`${tn(e)} s`:Ae(1e3*e),_h=/^n[0-9a-f]{8}$/,Oc=new Map;
function Ic(e){Oc=Map.groupBy(e,({name:t})=>Dc(t))}function Dc(e){let[t=e,s=e]=e.split("@");return _h.test(t)||t==="rumormq"?s:t}function el(e){let t=Dc(e),s=Oc.get(t)??[];if(s.every(i=>i.name===e))return[
t];let[n=e,r=e]=e.split("@");if(t===n)return[t,r];let o=s.find(i=>i.name===e)?.address;return[t,o&&s.filter(i=>i.address===o).length===1?o:n]}function Ze(e){let[t,s]=el(e);return s?`${t} (${s})`:t}function Dn(e){
let t=e.slice(0,5).map(Ze).join(", ");return e.length>5?`${t} and ${Ee(e.length-5,"other")}`:t}function Bc(e){try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,
2):e}catch{return e}}var tl=e=>new Promise(t=>setTimeout(t,e));function wt(e,t,s){let[n,r]=W({}),[o,i]=W(0);return Pt(()=>{let l=e!==null;return(async()=>{for(;l;)document.hidden||await s().then(c=>l&&r({data:c}),c=>l&&r(
u=>({data:c.status?void 0:u.data,error:c}))),await tl(document.hidden?500:typeof t=="number"?t:t())})(),()=>{l=!1}},[e,o]),{...e===null?{}:n,refresh:()=>i(l=>l+1)}}function _e(e,t=2e3){return wt(e,t,()=>re(
"GET",e??""))}function Ot(e){let[t,s]=W(e);return Pt(()=>{let n=setTimeout(()=>s(e),250);return()=>clearTimeout(n)},[e]),t}function Fc(e,t){let[s,n]=W();return Pt(()=>{let r=setTimeout(()=>n({value:t}),
e);return()=>clearTimeout(r)},[t]),s!==void 0&&s.value===t}function Vn(e){let t=`${location.pathname} ${e}`,[s,n]=W(()=>JSON.parse(sessionStorage.getItem(t)??"null"));return[s,o=>{n(o),sessionStorage.
setItem(t,JSON.stringify(o))}]}function nr(e,t){let[s,n]=W(""),[r,o]=W(0),[i,l]=W([]),c=Wt(t);c.current=t,Pt(()=>{if(n(""),o(0),l([]),!e)return;let p=new AbortController,f=[],g=0,m=setInterval(()=>{f.
length>0&&c.current(f.splice(0)),o(g)},250),_=(y,b)=>{if(y==="trace"&&n(""),(y==="trace"||y==="missing")&&l(b.missing??[]),y!=="event")return;let x=b;x.event==="lost"?g+=Number(x.details?.events??1):f.
length<5e3?f.push(x):g+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await Rc("trace?scope=cluster",{...e,seconds:120},p.signal,_).catch(async y=>{p.signal.aborted||n(y.message),await tl(
3e3)}),await tl(200)})(),()=>{p.abort(),clearInterval(m)}},[JSON.stringify(e)]);let u=[r>0&&`The trace has left out ${Ee(r,"event")} that came too fast.`,i.length>0&&`The trace has nothing from ${Dn(i.
map(({node:p})=>p))}.`];return s||u.filter(Boolean).join(" ")}function zc(){let[e,t]=W(location.hash);yo(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[,s="",n=""]=/^#\/([a-z]*)\/?(.*)$/s.
exec(e)??[];try{return[s,decodeURIComponent(n)]}catch{return[s,n]}}var be=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function sr(){let e=Wt(null),[t,s]=W(0);return Pt(()=>{let n=new ResizeObserver(
([r])=>s(Math.floor(r?.contentRect.width??0)));return e.current&&n.observe(e.current),()=>n.disconnect()},[]),[e,t]}var Nr=kc(null);function fe(){let e=xo(Nr);if(!e)throw new Error("a page is shown before the first answer");return e}var Tn=e=>e.state==="dead"||e.state==="stopped";function sn({name:e,state:t},{node:s,
nodes:n}){let r=n.find(o=>o.name===s)?.report?.convergence;return t==="dead"||r?.unreachable.includes(e)?"unreachable":t}var kh=new Intl.Collator("en",{numeric:!0}),rr=(e,t)=>kh.compare(Ze(e.name),Ze(
t.name));function Lr(e,{rates:t},s){let n=e.filter(o=>o.report),r=n.flatMap(({name:o})=>t.get(o)??[]);return r.length>0&&r.length===n.length?rt(r.map(s)):void 0}var jn=e=>e.flatMap(t=>t.report??[]);function Or(e){
let t=rt(e.map(r=>r.stats.queued)),s=rt(e.flatMap(r=>r.stats.peers.map(o=>o.unacked))),n=rt(e.map(r=>r.waiting_rows));return{clients:t,nodes:s,sinks:n,total:t+s+n}}var Bn=e=>[...new Set(e.nodes.map(t=>t.
site))].sort();function Hc(e,t){let s=new Map(e?.overview.nodes.map(r=>[r.name,r.report])),n=new Map;for(let{name:r,report:o}of t.nodes){let i=s.get(r);if(!o||i?.stats.incarnation!==o.stats.incarnation)
continue;let l=o.stats.uptime_seconds>i.stats.uptime_seconds?wh(i,o):e?.rates.get(r);l&&n.set(r,l)}return{overview:t,rates:n}}function wh(e,t){let s=t.stats.uptime_seconds-e.stats.uptime_seconds,n=i=>Math.
max(0,(i(t)??0)-(i(e)??1/0))/s,r=i=>n(l=>l.stats.peers.find(c=>c.node===i)?.sent_total),o=i=>n(l=>rt(l.sites.filter(c=>c.name===i).map(c=>c.sent_bytes+c.received_bytes)));return{received:n(i=>rt(i.stats.
received_total)),delivered:n(i=>rt(i.stats.delivered_total)),sent:new Map(t.stats.peers.filter(i=>e.stats.peers.some(l=>l.node===i.node)).map(i=>[i.node,r(i.node)])),lines:new Map(t.sites.map(i=>[i.name,
o(i.name)])),processors:n(i=>i.processor_seconds??void 0),filling:n(i=>i.budget_used),newChanges:t.changes-e.changes}}var yh=Symbol.for("pv"),xh=0;function a(e,t,s,n,r,o){t||(t={});var i,l,c=t;if("ref"in c&&typeof e!="function")for(l in c={},t)l=="ref"?i=t[l]:c[l]=t[l];var u={type:e,props:c,key:s,ref:i,__k:null,__:null,__b:0,__e:null,__c:null,constructor:yh,
__v:--xh,__i:-1,__u:0};return(r||o)&&(u.__source=r,u.__self=o),Ce.vnode&&Ce.vnode(u),u}function Y({title:e,aside:t,children:s}){return a("section",{class:"card",children:[a("header",{children:[a("h2",{children:e}),t]}),s]})}function ke({tone:e,children:t}){return a("span",{class:`badge ${e}`,
children:t})}function H({children:e}){return a("p",{class:"note",children:e})}function le({text:e}){return e?a("p",{class:"problem",role:"alert",children:e}):null}function cs({tone:e,text:t,children:s}){
return a("li",{class:`verdict ${e}`,children:[a("strong",{children:t})," ",s]})}function Fn({large:e,of:t}){return a("dl",{class:e?"figures":"facts",children:t.map(([s,n])=>a("div",{children:[a("dt",{
children:s}),a("dd",{children:n??"\u2013"})]},s))})}function te({columns:e,rows:t,empty:s}){if(t.length===0)return a(H,{children:s});let n=e.map(r=>({title:r.replace(/^#/,""),kind:r.startsWith("#")?"n\
umber":void 0}));return a("table",{children:[a("thead",{children:a("tr",{children:n.map(({title:r,kind:o})=>a("th",{class:o,children:r},r))})}),a("tbody",{children:t.map(r=>a("tr",{children:n.map(({title:o,
kind:i},l)=>a("td",{class:i,"data-title":o,children:a("span",{class:vh(r[l])?"words":void 0,children:r[l]??"\u2013"})},o))}))})]})}var vh=e=>typeof e=="string"&&!/\S{23}/.test(e),Wc=e=>`field-${e.toLowerCase().
replace(/\W+/g,"-")}`;function xe({label:e,name:t,value:s,set:n,hint:r,type:o,autocomplete:i,lines:l,isWide:c}){let u=Wc(t??e),p={id:u,value:s,placeholder:r,spellcheck:!1,autocapitalize:"off",autocomplete:i??
"off"},f=g=>n(g.target.value);return a("div",{class:c||l?"field wide":"field",children:[a("label",{for:u,children:e}),l?a("textarea",{...p,rows:l,onInput:f}):o?a("input",{...p,type:"password",onInput:f}):
a("input",{...p,onInput:f})]})}function Pn({label:e,name:t,value:s,set:n,options:r}){let o=Wc(t??e);return a("div",{class:"field",children:[a("label",{for:o,children:e}),a("select",{id:o,value:s,onInput:i=>n(
i.currentTarget.value),children:[r.every(([i])=>i!==s)&&a("option",{children:s}),r.map(([i,l])=>a("option",{value:i,children:l},i))]})]})}function pe({run:e,confirm:t,needs:s="may_change",primary:n,disabled:r,
children:o}){let{rights:i}=fe(),[l,c]=W({}),u=()=>{t&&!window.confirm(t)||(c({busy:!0}),e().then(p=>c(typeof p=="string"?{said:p}:{}),p=>c({error:p.message})))};return a(z,{children:[a("button",{type:"\
button",class:n?"primary":t&&"danger",disabled:r||l.busy||!i[s],onClick:u,children:o}),l.busy&&a("output",{class:"late",children:"Waiting for the answer\u2026"}),l.said&&a("output",{children:l.said}),
a(le,{text:l.error})]})}function Mt({needs:e,children:t}){let{rights:s}=fe();return s[e]?t:s.role?a(H,{children:e==="may_see_payloads"?"You may see no payloads.":"Only an admin sees this."}):a(H,{children:[
a("a",{href:be("token"),children:"Log in"})," to see this."]})}function Ne({name:e}){return a("a",{class:"unbroken",href:be("nodes",e),title:e,children:Ze(e)})}function at({missing:e}){let{overview:t}=fe();
if(!e?.length)return null;let s=Map.groupBy(e.map(({node:n})=>n),n=>{let r=t.nodes.find(({name:i})=>i===n),o=r&&sn(r,t);return o==="unreachable"||o==="stopped"?` (${o})`:""});return a(H,{children:["No\
 data from ",[...s].map(([n,r])=>Dn(r)+n).join("; "),"."]})}var ct=1e3,Kn=65536,Jc=200;function yt(e,t){let s=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:s,isCut:s>t}}function Vt({text:e,size:t,isCut:s}){let[n,r]=W(!1),o=e.
length>Jc;return a(z,{children:[a("code",{children:n?e:Un(e,Jc)}),s&&t&&(n||!o)&&a("small",{children:[" \u2026 truncated: the whole payload has ",Sn(t)]}),o&&a("button",{type:"button",class:"link","ar\
ia-expanded":n,onClick:()=>r(!n),children:n?"less":t?`more of ${Sn(t)}`:"more"})]})}var nl=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),Xc=e=>nl(e)[0]==="$SYS",us=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function Ms(e,t){let[s,n]=[nl(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(s[0]??""))return!1;let r=s.indexOf("#"),o=r<0?s:s.slice(0,r);return(r<0?n.length===o.length:n.length>=o.length)&&o.every((i,l)=>i==="+"||i===n[l])}function qc(e,t){let s=r=>{
let o=r.split("/"),i=nl(e).map((l,c)=>l==="#"?o.slice(c).join("/"):l==="+"?o[c]??"":l);return Sh(i.join("/").toLowerCase().slice(0,100),r.toLowerCase().slice(0,100))},[n]=t.map(r=>({topic:r,edits:s(r)})).
sort((r,o)=>r.edits-o.edits);return n&&n.edits<=Math.max(2,e.length/2)?n.topic:void 0}function Sh(e,t){let s=Array.from({length:t.length+1},(n,r)=>r);for(let n=0;n<e.length;n++){let r=[n+1];for(let o=0;o<
t.length;o++)r.push(Math.min((s[o]??0)+ +(e[n]!==t[o]),(s[o+1]??0)+1,(r[o]??0)+1));s=r}return s.at(-1)??0}function or({text:e,isCut:t}){if(t)return[];let[,s]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],n=(r,o,i)=>typeof r=="number"?Number.isFinite(r)?[[o,r]]:[]:typeof r!="objec\
t"||r===null||Array.isArray(r)||i===8?[]:Object.entries(r).flatMap(([l,c])=>n(c,`${o}.${l}`,i+1));try{return n(s?Number(s):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function So(e,t,s){
let[n,r]=[Math.floor(s/1e3),or(t)],o=e.at(-1)?.[0]??0;r.length===0||n<o||(n===o&&e.pop(),e.push([n,Object.fromEntries(r.slice(0,6))])>60&&e.shift())}var Gc=3e3,Ir=1e3,Th="This node has no values below $SYS, because its sys_interval is 0.";function To(e,t,s="",n=!1){let{rights:r}=fe(),o=hn(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,i]=W(
0),l=x=>{let v=o.topics.get(x)??{count:0,isRetained:!1,points:[]};return o.topics.delete(x),o.topics.set(x,v).size>Gc&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),v},c=(x,v,C)=>So(
Object.assign(x,{payload:v,atMs:C}).points,v,C),u=e&&JSON.stringify([e,s]),p=wt(u,3e4,async()=>{let x={filter:e??"",text:s,limit:Ir};if(!r.may_see_payloads){let{topics:E,total:P}=await re("GET",Ye("re\
tained/topics",x));for(let O of E)l(O).isRetained=!0;return P}let v=Ye("retained/messages",{...x,payload:ct}),{messages:C,total:T}=await re("GET",v);for(let E of C){let P=Object.assign(l(E.topic),{isRetained:!0});
(P.count===0||!t)&&c(P,yt(E,ct),Date.now()-(E.age_ms??0))}return T}),f=wt(n&&r.may_see_payloads?u:null,6e5,async()=>{let{histories:x}=await re("GET","histories"),v={topic:e??"",each_topic:"true",limit:Ir,
payload:ct},C=!1;for(let{name:T}of x.filter(E=>E.declared)){let{messages:E,next:P}=await re("GET",Ye(`histories/${encodeURIComponent(T)}/messages`,v));C||=P!==null;for(let O of E.filter(F=>us(F.topic,
s))){let F=Object.assign(l(O.topic),{isRecorded:!0});F.payload||c(F,yt(O,ct),O.at_us/1e3)}}return{isPartial:C}}),g=wt(e&&Xc(e)?e:null,1e4,async()=>{let{values:x,missing:v}=await re("GET","system-topic\
s?scope=cluster");for(let[C,T]of Object.entries(x))Ms(e??"",C)&&c(l(C),{text:T,size:T.length,isCut:!1},Date.now());return{missing:v,isOff:!("$SYS/broker/version"in x)}}),m=wt(t?null:u,5e3,async()=>{let x=Ye(
"top-topics",{scope:"cluster",seconds:2,limit:Ir}),{topics:v,unlisted_max:C}=(await re("GET",x)).by_messages;for(let{topic:T,count:E}of v)Ms(e??"",T)&&us(T,s)&&(l(T).count+=E);return{isPartial:C>0}}),
_=nr(t&&e?{topic:e,payload:ct}:null,x=>{let v=x.filter(T=>T.event==="published");for(let T of v){let{topic:E="",retain:P,payload_size:O}=T;if(!o.topics.has(E)&&!us(E,s))continue;let F=l(E);c(F,yt(T,ct),
Date.now()),Object.assign(F,{count:F.count+1,isRetained:P?O!==0:F.isRetained})}let C=v.filter(T=>us(T.topic??"",s));o.latest=[...C.slice(-8).reverse(),...o.latest].slice(0,8),i(T=>T+1)}),y=p.data??0,b=[
y>Ir&&`Of ${K(y)} retained topics, these are the first ${K(Ir)}.`,o.hasForgotten&&`The page keeps the ${K(Gc)} topics that it has seen last.`,f.data?.isPartial&&"Of the recorded topics, these are only\
 those with the newest records.",m.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(x=>typeof x=="string");return{...o,isCounted:m.data!==void 0,gaps:b,missing:g.
data?.missing,error:(p.error??g.error??f.error)?.message??(g.data?.isOff?Th:_)}}var Ph=3e3,Uc=/^\$(jobs|replay|history|stream)\//;function Vc(e,t,s,n,r){let{client:o,away:i,subscriptions:l,incidents:c}=e,u=c.find(T=>T.kind!=="denied"),p=u?`It was ${u.kind} ${Lt(u.at_ms)}: ${u.reason}\
.`:"";if(!o&&i)return[{tone:"bad",text:"Its node is unreachable.",advice:`Its session is on ${Ze(i)}, which is unreachable from here. Messages with QoS 1 and 2 wait for it.`}];if(!o)return[{tone:"bad",
text:"It has no session.",advice:p||"No node that answers has seen it lately: check its identifier and its network."}];let f=[],g=(T,E,P)=>f.push({tone:T,text:E,advice:P}),m=Ee(o.queued+o.inflight,"me\
ssage");o.connected?e.oldest_ms>Ph&&g("warn","It is far behind.",`It has not acknowledged ${m}, the oldest for ${Ae(e.oldest_ms)}. It reads too slowly, or hangs.`):g("warn","It is not connected.",`${p}\
 Its session keeps ${m}.`);let _=c.find(T=>T.kind==="denied"&&T.at_ms>=(o.connected_ms??0)-1e3&&!l.some(({filter:E})=>T.reason.startsWith(`${E}: `)));_?g("bad",Uc.test(_.reason)?"A subscription was re\
fused.":"The access rules have denied a subscription.",`${_.reason}.`):l.length===0&&g("warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&
g("bad",`The access rules deny it ${s}.`,`The reason: ${e.topic_denied}.`);for(let{filter:T,denied:E}of s?[]:l.filter(P=>P.denied).slice(0,3))g("bad",`The access rules deny it ${/[+#]/.test(T)?"all or\
 a part of ":""}${T}.`,`The reason: ${E}.`);for(let{filter:T,doubt:E}of l.filter(P=>P.doubt).slice(0,3))g("warn",`Its filter ${T} may be a mistake.`,`The reason: ${E?.replaceAll("`","")}.`);for(let T of e.
denied_publishes.slice(0,3))g("bad",`The sender ${T.client} may not publish to ${T.topic}.`,`It has last tried ${Lt(T.at_ms)}, and ${T.reason}.`);let y=t.nodes.filter(Tn).map(T=>T.name);y.length>0&&g(
"warn","Some publishers may be on unreachable nodes.",`Messages from ${Dn(y)} arrive when the partition ends.`);let b=s?[s]:n,x=l.length>0&&l.length===o.subscriptions,v=l.filter(({filter:T,doubt:E})=>!E&&
!Uc.test(T)&&b?.every(P=>!Ms(T,P)));s&&x&&v.length===l.length&&g("bad",`None of its filters matches ${s}.`,"Letter case and each slash count.");let C=s?[]:v.filter(T=>!T.denied&&!T.filter.startsWith("\
$SYS"));r&&C.length>0&&g("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:T}of r?[]:C.slice(0,3)){let E=qc(T,n??[]);o.queued+
o.inflight===0&&(E||v.length===l.length&&y.length===0)&&g("warn",`Its filter ${T} matches no topic in use.`,E?`The nearest one is ${E}. Letter case and each slash count.`:"Nothing that it matches is r\
etained, or was published while this page looked.")}return f.length===0&&!b&&g("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),f.length===0&&g("g\
ood","Nothing is in its way.",`It is connected, keeps up, and may read ${s||"what its filters match"}. No such publish was denied in the last ten minutes.`),f}var sl=50,jc="";function Kc(){let[e,t]=W(jc);jc=e;let s=Ot(e),{data:n,error:r}=_e(Ye("search",{text:s,limit:sl}),5e3),o=c=>a("a",{href:be("clients",c),children:c}),i=n?.clients.map(c=>[o(c.client),a(rl,
{client:c}),c.username,c.address,a(Ne,{name:c.node}),K(c.subscriptions),K(c.queued+c.inflight)]),l=n?.away.map(([c,u])=>[o(c),a(ke,{tone:"bad",children:"node unreachable"}),void 0,void 0,a(Ne,{name:u})]);
return a(Y,{title:"Clients",children:[a(xe,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),a(le,{text:r?.message}),n&&a(te,{columns:["Client","State","User","Addres\
s","Node","#Filters","#Waiting"],rows:[...l??[],...i??[]],empty:s?"No session matches.":"No client has a session."}),(n?.more||l?.length===sl)&&a(H,{children:["These are the first ",sl,". Type more to\
 find others."]}),s&&!n?.clients.some(c=>c.client===s)&&a(H,{children:["A client that is refused or gone has no session:"," ",a("a",{href:be("clients",s),children:["see what is known of \u201C",s,"\u201D"]}),
"."]}),a(at,{missing:n?.missing})]})}function rl({client:e}){return a(ke,{tone:e.connected?"good":"plain",children:e.connected?"connected":"offline"})}var Mh=2048,ol=20,Po=e=>`clients/${encodeURIComponent(e)}`;function Qc({id:e}){let{overview:t}=fe(),[s,n]=W(""),r=Ot(s),{data:o,error:i,refresh:l}=_e(Ye(`${Po(e)}/diagnosis`,{topic:r})),{topics:c,isCounted:u,
gaps:p}=To(o?.subscriptions.length?"#":null,!1);if(!o)return a(Y,{title:e,children:a(le,{text:i?.message})});let{client:f}=o,g=(y,b,x)=>async()=>(await re(y,b,x),l(),"Done"),m=o.subscriptions.map(y=>[
a("code",{children:y.filter}),y.qos,y.denied?a(ke,{tone:"bad",children:/[+#]/.test(y.filter)?"denied, or in part":"denied"}):a(ke,{tone:"good",children:"allowed"})]),_=o.incidents.map(y=>[a("time",{children:as(
y.at_ms)}),a(z,{children:[a("b",{children:[y.kind,":"]})," ",y.reason]}),a(Ne,{name:y.node})]);return a(z,{children:[a(Y,{title:e,aside:a("div",{class:"row actions",children:[f&&a(rl,{client:f}),a(pe,
{disabled:!f?.connected,run:g("DELETE",`${Po(e)}?scope=cluster&session=keep`),children:"Disconnect"}),a(pe,{disabled:!f,confirm:`End the session of ${e}? Its messages are dropped.`,run:g("DELETE",`${Po(
e)}?scope=cluster`),children:"End the session"}),a(pe,{confirm:`Ban ${e} on all nodes?`,run:g("POST","bans",{client:e}),children:"Ban"})]}),children:[f&&a(Ch,{client:f}),a("ul",{class:"verdicts",children:Vc(
o,t,r,u?[...c.keys()]:void 0,p.length>0).map(({tone:y,text:b,advice:x})=>a(cs,{tone:y,text:b,children:x},b))}),a("div",{class:"question",children:a(xe,{label:"Should it get this topic?",value:s,set:n,
hint:"Type the topic that it is waiting for"})}),a(at,{missing:o.missing})]}),a("div",{class:"columns",children:[a("div",{class:"page",children:[a(Y,{title:"Subscriptions",children:[a(te,{columns:["Fi\
lter","QoS","Access"],rows:m,empty:"None is known."}),f&&f.subscriptions>m.length&&a(H,{children:["These are the first ",m.length," of ",K(f.subscriptions),"."]})]}),a(Y,{title:"Latest disconnects and\
 refusals",children:a(te,{columns:["Time","Reason","Node"],rows:_,empty:"None lately."})})]}),a(Y,{title:"Backlog",aside:f&&a("small",{children:[K(f.inflight)," sent, ",K(f.queued)," queued"]}),children:a(
Mt,{needs:"may_see_payloads",children:o.away?a(H,{children:"Its node cannot be asked."}):a(Eh,{id:e,count:f?f.inflight+f.queued:0})})})]}),a(Ah,{id:e})]})}function Ch({client:e}){return a(Fn,{of:[["No\
de",a(Ne,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&
Lt(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Ae(1e3*e.session_expiry_secs):"while connected"],["Replica on",e.copy&&a(Ne,{name:e.copy})]]})}function Eh({id:e,count:t}){
let n=(_e(`${Po(e)}/messages`,3e3).data?.messages??[]).map(r=>[a("a",{href:be("topics",r.topic),children:r.topic}),a(Vt,{...yt(r,Mh)}),r.age_ms===null?void 0:Ae(r.age_ms)]);return a(z,{children:[a(te,
{columns:["Topic","Payload","#Age"],rows:n,empty:"No message waits."}),n.length>0&&t>n.length&&a(H,{children:["These are the oldest ",n.length," of ",K(t),"."]})]})}function Ah({id:e}){let[t,s]=W([]),
[n,r]=W(!1),o=nr(n||!fe().rights.may_see_payloads?null:{client:e,payload:ct},c=>s(u=>[...c.filter(p=>p.event!=="found").reverse(),...u].slice(0,ol))),i=c=>[c.topic,c.filters,c.reasons,c.details?.why].
flat().filter(Boolean).join(" "),l=t.map(c=>[a("time",{children:as(c.at_ms)}),a("b",{class:"word",children:[c.event.replace("_"," ")," ",c.packet]}),a(z,{children:[a("code",{children:i(c)})," ",c.payload&&
a(Vt,{...yt(c,ct)},c.number)]})]);return a(Y,{title:"Live trace",aside:a(pe,{needs:"may_see_payloads",run:async()=>r(!n),children:n?"Go on":"Pause"}),children:a(Mt,{needs:"may_see_payloads",children:[
a(le,{text:o}),a(te,{columns:["Time","Event","Details"],rows:l,empty:"Nothing has happened yet."}),l.length===ol&&a(H,{children:["These are the latest ",ol,": ",a("code",{children:"rumormq trace"})," \
prints all."]})]})})}var $h="uplot",Rh="u-hz",Nh="u-vt",Lh="u-title",Oh="u-wrap",Ih="u-under",Dh="u-over",Bh="u-axis",As="u-off",Fh="u-select",zh="u-cursor-x",Hh="u-cursor-y",Wh="u-cursor-pt",Jh="u-legend",Xh="u-live",qh="\
u-inline",Gh="u-series",Uh="u-marker",Yc="u-label",Vh="u-value",Br="width",Fr="height";var Zc="bottom",ir="left",il="right",vl="#000",eu=vl+"0",ll="mousemove",tu="mousedown",al="mouseup",nu="mouseenter",su="mouseleave",ru="dblclick",jh="resize",Kh="scroll",ou="change",$o="dppxchange",Sl="\
--",dr=typeof window<"u",dl=dr?document:null,ar=dr?window:null,Qh=dr?navigator:null,$e,Mo;function hl(){let e=devicePixelRatio;$e!=e&&($e=e,Mo&&gl(ou,Mo,hl),Mo=matchMedia(`(min-resolution: ${$e-.001}d\
ppx) and (max-resolution: ${$e+.001}dppx)`),$s(ou,Mo,hl),ar.dispatchEvent(new CustomEvent($o)))}function rn(e,t){if(t!=null){let s=e.classList;!s.contains(t)&&s.add(t)}}function ml(e,t){let s=e.classList;
s.contains(t)&&s.remove(t)}function Ve(e,t,s){e.style[t]=s+"px"}function Mn(e,t,s,n){let r=dl.createElement(e);return t!=null&&rn(r,t),s?.insertBefore(r,n),r}function mn(e,t){return Mn("div",e,t)}var iu=new WeakMap;
function zn(e,t,s,n,r){let o="translate("+t+"px,"+s+"px)",i=iu.get(e);o!=i&&(e.style.transform=o,iu.set(e,o),t<0||s<0||t>n||s>r?rn(e,As):ml(e,As))}var lu=new WeakMap;function au(e,t,s){let n=t+s,r=lu.
get(e);n!=r&&(lu.set(e,n),e.style.background=t,e.style.borderColor=s)}var cu=new WeakMap;function uu(e,t,s,n){let r=t+""+s,o=cu.get(e);r!=o&&(cu.set(e,r),e.style.height=s+"px",e.style.width=t+"px",e.style.
marginLeft=n?-t/2+"px":0,e.style.marginTop=n?-s/2+"px":0)}var Tl={passive:!0},Yh={...Tl,capture:!0};function $s(e,t,s,n){t.addEventListener(e,s,n?Yh:Tl)}function gl(e,t,s,n){t.removeEventListener(e,s,
Tl)}dr&&hl();function Cn(e,t,s,n){let r;s=s||0,n=n||t.length-1;let o=n<=2147483647;for(;n-s>1;)r=o?s+n>>1:on((s+n)/2),t[r]<e?s=r:n=r;return e-t[s]<=t[n]-e?s:n}function Bu(e){return(s,n,r)=>{let o=-1,i=-1;
for(let l=n;l<=r;l++)if(e(s[l])){o=l;break}for(let l=r;l>=n;l--)if(e(s[l])){i=l;break}return[o,i]}}var Fu=e=>e!=null,zu=e=>e!=null&&e>0,Lo=Bu(Fu),Zh=Bu(zu);function em(e,t,s,n=0,r=!1){let o=r?Zh:Lo,i=r?
zu:Fu;[t,s]=o(e,t,s);let l=e[t],c=e[t];if(t>-1)if(n==1)l=e[t],c=e[s];else if(n==-1)l=e[s],c=e[t];else for(let u=t;u<=s;u++){let p=e[u];i(p)&&(p<l?l=p:p>c&&(c=p))}return[l??Fe,c??-Fe]}function Oo(e,t,s,n){
let r=du(e),o=du(t);e==t&&(r==-1?(e*=s,t/=s):(e/=s,t*=s));let i=s==10?Qn:Hu,l=r==1?on:gn,c=o==1?gn:on,u=l(i(pt(e))),p=c(i(pt(t))),f=cr(s,u),g=cr(s,p);return s==10&&(u<0&&(f=ze(f,-u)),p<0&&(g=ze(g,-p))),
n||s==2?(e=f*r,t=g*o):(e=qu(e,f),t=Io(t,g)),[e,t]}function Pl(e,t,s,n){let r=Oo(e,t,s,n);return e==0&&(r[0]=0),t==0&&(r[1]=0),r}var Ml=.1,pu={mode:3,pad:Ml},Hr={pad:0,soft:null,mode:0},tm={min:Hr,max:Hr};
function Ro(e,t,s,n){return Do(s)?fu(e,t,s):(Hr.pad=s,Hr.soft=n?0:null,Hr.mode=n?3:0,fu(e,t,tm))}function Te(e,t){return e??t}function nm(e,t,s){for(t=Te(t,0),s=Te(s,e.length-1);t<=s;){if(e[t]!=null)return!0;
t++}return!1}function fu(e,t,s){let n=s.min,r=s.max,o=Te(n.pad,0),i=Te(r.pad,0),l=Te(n.hard,-Fe),c=Te(r.hard,Fe),u=Te(n.soft,Fe),p=Te(r.soft,-Fe),f=Te(n.mode,0),g=Te(r.mode,0),m=t-e,_=Qn(m),y=Jt(pt(e),
pt(t)),b=Qn(y),x=pt(b-_);(m<1e-24||x>10)&&(m=0,(e==0||t==0)&&(m=1e-24,f==2&&u!=Fe&&(o=0),g==2&&p!=-Fe&&(i=0)));let v=m||y||1e3,C=Qn(v),T=cr(10,on(C)),E=v*(m==0?e==0?.1:1:o),P=ze(qu(e-E,T/10),24),O=e>=
u&&(f==1||f==3&&P<=u||f==2&&P>=u)?u:Fe,F=Jt(l,P<O&&e>=O?O:En(O,P)),D=v*(m==0?t==0?.1:1:i),L=ze(Io(t+D,T/10),24),A=t<=p&&(g==1||g==3&&L>=p||g==2&&L<=p)?p:-Fe,V=En(c,L>A&&t<=A?A:Jt(A,L));return F==V&&F==
0&&(V=100),[F,V]}var sm=new Intl.NumberFormat(dr?Qh.language:"en-US"),Cl=e=>sm.format(e),ln=Math,Ao=ln.PI,pt=ln.abs,on=ln.floor,ut=ln.round,gn=ln.ceil,En=ln.min,Jt=ln.max,cr=ln.pow,du=ln.sign,Qn=ln.log10,
Hu=ln.log2,rm=(e,t=1)=>ln.sinh(e)*t,cl=(e,t=1)=>ln.asinh(e/t),Fe=1/0;function hu(e){return(Qn((e^e>>31)-(e>>31))|0)+1}function bl(e,t,s){return En(Jt(e,t),s)}function Wu(e){return typeof e=="function"}
function we(e){return Wu(e)?e:()=>e}var om=()=>{},Ju=e=>e,Xu=(e,t)=>t,im=e=>null,mu=e=>!0,gu=(e,t)=>e==t,lm=/\.\d*?(?=9{6,}|0{6,})/gm,Rs=e=>{if(Uu(e)||fs.has(e))return e;let t=`${e}`,s=t.match(lm);if(s==
null)return e;let n=s[0].length-1;if(t.indexOf("e-")!=-1){let[r,o]=t.split("e");return+`${Rs(r)}e${o}`}return ze(e,n)};function Cs(e,t){return Rs(ze(Rs(e/t))*t)}function Io(e,t){return Rs(gn(Rs(e/t))*
t)}function qu(e,t){return Rs(on(Rs(e/t))*t)}function ze(e,t=0){if(Uu(e))return e;let s=10**t,n=e*s*(1+Number.EPSILON);return ut(n)/s}var fs=new Map;function Gu(e){return((""+e).split(".")[1]||"").length}
function Jr(e,t,s,n){let r=[],o=n.map(Gu);for(let i=t;i<s;i++){let l=pt(i),c=ze(cr(e,i),l);for(let u=0;u<n.length;u++){let p=e==10?+`${n[u]}e${i}`:n[u]*c,f=(i>=0?0:l)+(i>=o[u]?0:o[u]),g=e==10?p:ze(p,f);
r.push(g),fs.set(g,f)}}return r}var Wr={},El=[],ur=[null,null],ps=Array.isArray,Uu=Number.isInteger,am=e=>e===void 0;function bu(e){return typeof e=="string"}function Do(e){let t=!1;if(e!=null){let s=e.
constructor;t=s==null||s==Object}return t}function cm(e){return e!=null&&typeof e=="object"}var um=Object.getPrototypeOf(Uint8Array),Vu="__proto__";function pr(e,t=Do){let s;if(ps(e)){let n=e.find(r=>r!=
null);if(ps(n)||t(n)){s=Array(e.length);for(let r=0;r<e.length;r++)s[r]=pr(e[r],t)}else s=e.slice()}else if(e instanceof um)s=e.slice();else if(t(e)){s={};for(let n in e)n!=Vu&&(s[n]=pr(e[n],t))}else s=
e;return s}function lt(e){let t=arguments;for(let s=1;s<t.length;s++){let n=t[s];for(let r in n)r!=Vu&&(Do(e[r])?lt(e[r],pr(n[r])):e[r]=pr(n[r]))}return e}var pm=0,fm=1,dm=2;function hm(e,t,s){for(let n=0,
r,o=-1;n<t.length;n++){let i=t[n];if(i>o){for(r=i-1;r>=0&&e[r]==null;)e[r--]=null;for(r=i+1;r<s&&e[r]==null;)e[o=r++]=null}}}function mm(e,t){if(_m(e)){let i=e[0].slice();for(let l=1;l<e.length;l++)i.
push(...e[l].slice(1));return km(i[0])||(i=bm(i)),i}let s=new Set;for(let i=0;i<e.length;i++){let c=e[i][0],u=c.length;for(let p=0;p<u;p++)s.add(c[p])}let n=[Array.from(s).sort((i,l)=>i-l)],r=n[0].length,
o=new Map;for(let i=0;i<r;i++)o.set(n[0][i],i);for(let i=0;i<e.length;i++){let l=e[i],c=l[0];for(let u=1;u<l.length;u++){let p=l[u],f=Array(r).fill(void 0),g=t?t[i][u]:fm,m=[];for(let _=0;_<p.length;_++){
let y=p[_],b=o.get(c[_]);y===null?g!=pm&&(f[b]=y,g==dm&&m.push(b)):f[b]=y}hm(f,m,r),n.push(f)}}return n}var gm=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function bm(e){let t=e[0],
s=t.length,n=Array(s);for(let o=0;o<n.length;o++)n[o]=o;n.sort((o,i)=>t[o]-t[i]);let r=[];for(let o=0;o<e.length;o++){let i=e[o],l=Array(s);for(let c=0;c<s;c++)l[c]=i[n[c]];r.push(l)}return r}function _m(e){
let t=e[0][0],s=t.length;for(let n=1;n<e.length;n++){let r=e[n][0];if(r.length!=s)return!1;if(r!=t){for(let o=0;o<s;o++)if(r[o]!=t[o])return!1}}return!0}function km(e,t=100){let s=e.length;if(s<=1)return!0;
let n=0,r=s-1;for(;n<=r&&e[n]==null;)n++;for(;r>=n&&e[r]==null;)r--;if(r<=n)return!0;let o=Jt(1,on((r-n+1)/t));for(let i=e[n],l=n+o;l<=r;l+=o){let c=e[l];if(c!=null){if(c<=i)return!1;i=c}}return!0}var ju=[
"January","February","March","April","May","June","July","August","September","October","November","December"],Ku=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function Qu(e){
return e.slice(0,3)}var wm=Ku.map(Qu),ym=ju.map(Qu),xm={MMMM:ju,MMM:ym,WWWW:Ku,WWW:wm};function Dr(e){return(e<10?"0":"")+e}function vm(e){return(e<10?"00":e<100?"0":"")+e}var Sm={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Dr(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Dr(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Dr(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Dr(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Dr(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>vm(e.getMilliseconds())};function Al(e,t){t=t||xm;let s=[],n=/\{([a-z]+)\}|[^{]+/gi,
r;for(;r=n.exec(e);)s.push(r[0][0]=="{"?Sm[r[1]]:r[0]);return o=>{let i="";for(let l=0;l<s.length;l++)i+=typeof s[l]=="string"?s[l]:s[l](o,t);return i}}var Tm=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Pm(e,t){let s;return t=="UTC"||t=="Etc/UTC"?s=new Date(+e+e.getTimezoneOffset()*6e4):t==Tm?s=e:(s=new Date(e.toLocaleString("en-US",{timeZone:t})),s.setMilliseconds(e.getMilliseconds())),
s}var Yu=e=>e%1==0,No=[1,2,2.5,5],Mm=Jr(10,-32,0,No),Zu=Jr(10,0,32,No),Cm=Zu.filter(Yu),Es=Mm.concat(Zu),$l=`
`,ep="{YYYY}",_u=$l+ep,tp="{M}/{D}",zr=$l+tp,Co=zr+"/{YY}",np="{aa}",Em="{h}:{mm}",lr=Em+np,ku=$l+lr,wu=":{ss}",Re=null;function sp(e){let t=e*1e3,s=t*60,n=s*60,r=n*24,o=r*30,i=r*365,c=(e==1?Jr(10,0,3,
No).filter(Yu):Jr(10,-3,0,No)).concat([t,t*5,t*10,t*15,t*30,s,s*5,s*10,s*15,s*30,n,n*2,n*3,n*4,n*6,n*8,n*12,r,r*2,r*3,r*4,r*5,r*6,r*7,r*8,r*9,r*10,r*15,o,o*2,o*3,o*4,o*6,i,i*2,i*5,i*10,i*25,i*50,i*100]),
u=[[i,ep,Re,Re,Re,Re,Re,Re,1],[r*28,"{MMM}",_u,Re,Re,Re,Re,Re,1],[r,tp,_u,Re,Re,Re,Re,Re,1],[n,"{h}"+np,Co,Re,zr,Re,Re,Re,1],[s,lr,Co,Re,zr,Re,Re,Re,1],[t,wu,Co+" "+lr,Re,zr+" "+lr,Re,ku,Re,1],[e,wu+"\
.{fff}",Co+" "+lr,Re,zr+" "+lr,Re,ku,Re,1]];function p(f){return(g,m,_,y,b,x)=>{let v=[],C=b>=i,T=b>=o&&b<i,E=f(_),P=ze(E*e,3),O=ul(E.getFullYear(),C?0:E.getMonth(),T||C?1:E.getDate()),F=ze(O*e,3);if(T||
C){let D=T?b/o:0,L=C?b/i:0,A=P==F?P:ze(ul(O.getFullYear()+L,O.getMonth()+D,1)*e,3),V=new Date(ut(A/e)),R=V.getFullYear(),J=V.getMonth();for(let G=0;A<=y;G++){let oe=ul(R+L*G,J+D*G,1),B=oe-f(ze(oe*e,3));
A=ze((+oe+B)*e,3),A<=y&&v.push(A)}}else{let D=b>=r?r:b,L=on(_)-on(P),A=F+L+Io(P-F,D);v.push(A);let V=f(A),R=V.getHours()+V.getMinutes()/s+V.getSeconds()/n,J=b/n,G=g.axes[m]._space,oe=x/G;for(;A=ze(A+b,
e==1?0:3),!(A>y);)if(J>1){let B=on(ze(R+J,6))%24,me=f(A).getHours()-B;me>1&&(me=-1),A-=me*n,R=(R+J)%24;let ue=v[v.length-1];ze((A-ue)/b,3)*oe>=.7&&v.push(A)}else v.push(A)}return v}}return[c,u,p]}var[
Am,$m,Rm]=sp(1),[Nm,Lm,Om]=sp(.001);Jr(2,-53,53,[1]);function yu(e,t){return e.map(s=>s.map((n,r)=>r==0||r==8||n==null?n:t(r==1||s[8]==0?n:s[1]+n)))}function xu(e,t){return(s,n,r,o,i)=>{let l=t.find(_=>i>=
_[0])||t[t.length-1],c,u,p,f,g,m;return n.map(_=>{let y=e(_),b=y.getFullYear(),x=y.getMonth(),v=y.getDate(),C=y.getHours(),T=y.getMinutes(),E=y.getSeconds(),P=b!=c&&l[2]||x!=u&&l[3]||v!=p&&l[4]||C!=f&&
l[5]||T!=g&&l[6]||E!=m&&l[7]||l[1];return c=b,u=x,p=v,f=C,g=T,m=E,P(y)})}}function Im(e,t){let s=Al(t);return(n,r,o,i,l)=>r.map(c=>s(e(c)))}function ul(e,t,s){return new Date(e,t,s)}function vu(e,t){return t(
e)}var Dm="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Su(e,t){return(s,n,r,o)=>o==null?Sl:t(e(n))}function Bm(e,t){let s=e.series[t];return s.width?s.stroke(e,t):s.points.width?s.points.stroke(e,t):null}
function Fm(e,t){return e.series[t].fill(e,t)}var zm={show:!0,live:!0,isolate:!1,mount:om,markers:{show:!0,width:2,stroke:Bm,fill:Fm,dash:"solid"},idx:null,idxs:null,values:[]};function Hm(e,t){let s=e.
cursor.points,n=mn(),r=s.size(e,t);Ve(n,Br,r),Ve(n,Fr,r);let o=r/-2;Ve(n,"marginLeft",o),Ve(n,"marginTop",o);let i=s.width(e,t,r);return i&&Ve(n,"borderWidth",i),n}function Wm(e,t){let s=e.series[t].points;
return s._fill||s._stroke}function Jm(e,t){let s=e.series[t].points;return s._stroke||s._fill}function Xm(e,t){return e.series[t].points.size}var pl=[0,0];function qm(e,t,s){return pl[0]=t,pl[1]=s,pl}
function Eo(e,t,s,n=!0){return r=>{r.button==0&&(!n||r.target==t)&&s(r)}}function fl(e,t,s,n=!0){return r=>{(!n||r.target==t)&&s(r)}}var Gm={show:!0,x:!0,y:!0,lock:!1,move:qm,points:{one:!1,show:Hm,size:Xm,
width:0,stroke:Jm,fill:Wm},bind:{mousedown:Eo,mouseup:Eo,click:Eo,dblclick:Eo,mousemove:fl,mouseleave:fl,mouseenter:fl},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),t.
stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,s,n,r)=>n-r,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},rp={show:!0,stroke:"\
rgba(0,0,0,0.07)",width:2},Rl=lt({},rp,{filter:Xu}),op=lt({},Rl,{size:10}),ip=lt({},rp,{show:!1}),Nl='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-seri\
f, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',lp="bold "+Nl,ap=1.5,Tu={show:!0,scale:"x",stroke:vl,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:lp,
side:2,grid:Rl,ticks:op,border:ip,font:Nl,lineGap:ap,rotate:0},Um="Value",Vm="Time",Pu={show:!0,scale:"x",auto:!1,sorted:1,min:Fe,max:-Fe,idxs:[]};function jm(e,t,s,n,r){return t.map(o=>o==null?"":Cl(
o))}function Km(e,t,s,n,r,o,i){let l=[],c=fs.get(r)||0;s=i?s:ze(Io(s,r),c);for(let u=s;u<=n;u=ze(u+r,c))l.push(Object.is(u,-0)?0:u);return l}function _l(e,t,s,n,r,o,i){let l=[],c=e.scales[e.axes[t].scale].
log,u=c==10?Qn:Hu,p=on(u(s));r=cr(c,p),c==10&&(r=Es[Cn(r,Es)]);let f=s,g=r*c;c==10&&(g=Es[Cn(g,Es)]);do l.push(f),f=f+r,c==10&&!fs.has(f)&&(f=ze(f,fs.get(r))),f>=g&&(r=f,g=r*c,c==10&&(g=Es[Cn(g,Es)]));while(f<=
n);return l}function Qm(e,t,s,n,r,o,i){let c=e.scales[e.axes[t].scale].asinh,u=n>c?_l(e,t,Jt(c,s),n,r):[c],p=n>=0&&s<=0?[0]:[];return(s<-c?_l(e,t,Jt(c,-n),-s,r):[c]).reverse().map(g=>-g).concat(p,u)}var cp=/./,
Ym=/[12357]/,Zm=/[125]/,Mu=/1/,kl=(e,t,s,n)=>e.map((r,o)=>t==4&&r==0||o%n==0&&s.test(r.toExponential()[r<0?1:0])?r:null);function eg(e,t,s,n,r){let o=e.axes[s],i=o.scale,l=e.scales[i],c=e.valToPos,u=o.
_space,p=c(10,i),f=c(9,i)-p>=u?cp:c(7,i)-p>=u?Ym:c(5,i)-p>=u?Zm:Mu;if(f==Mu){let g=pt(c(1,i)-p);if(g<u)return kl(t.slice().reverse(),l.distr,f,gn(u/g)).reverse()}return kl(t,l.distr,f,1)}function tg(e,t,s,n,r){
let o=e.axes[s],i=o.scale,l=o._space,c=e.valToPos,u=pt(c(1,i)-c(2,i));return u<l?kl(t.slice().reverse(),3,cp,gn(l/u)).reverse():t}function ng(e,t,s,n){return n==null?Sl:t==null?"":Cl(t)}var Cu={show:!0,
scale:"y",stroke:vl,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:lp,side:3,grid:Rl,ticks:op,border:ip,font:Nl,lineGap:ap,rotate:0};function sg(e,t){let s=3+(e||1)*2;return ze(s*t,
3)}function rg(e,t){let{scale:s,idxs:n}=e.series[0],r=e._data[0],o=e.valToPos(r[n[0]],s,!0),i=e.valToPos(r[n[1]],s,!0),l=pt(i-o),c=e.series[t],u=l/(c.points.space*$e);return n[1]-n[0]<=u}var Eu={scale:null,
auto:!0,sorted:0,min:Fe,max:-Fe},up=(e,t,s,n,r)=>r,Au={show:!0,auto:!0,sorted:0,gaps:up,alpha:1,facets:[lt({},Eu,{scale:"x"}),lt({},Eu,{scale:"y"})]},$u={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:up,alpha:1,points:{show:rg,filter:null},values:null,min:Fe,max:-Fe,idxs:[],path:null,clip:null};function og(e,t,s,n,r){return s/10}var pp={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},ig=lt({},pp,{time:!1,ori:1}),Ru={};function fp(e,t){let s=Ru[e];return s||(s={key:e,plots:[],sub(n){s.plots.push(n)},unsub(n){s.plots=s.plots.filter(r=>r!=n)},pub(n,r,o,i,l,c,u){for(let p=0;p<
s.plots.length;p++)s.plots[p]!=r&&s.plots[p].pub(n,r,o,i,l,c,u)}},e!=null&&(Ru[e]=s)),s}var fr=1,wl=2;function Ns(e,t,s){let n=e.mode,r=e.series[t],o=n==2?e._data[t]:e._data,i=e.scales,l=e.bbox,c=o[0],
u=n==2?o[1]:o[t],p=n==2?i[r.facets[0].scale]:i[e.series[0].scale],f=n==2?i[r.facets[1].scale]:i[r.scale],g=l.left,m=l.top,_=l.width,y=l.height,b=e.valToPosH,x=e.valToPosV;return p.ori==0?s(r,c,u,p,f,b,
x,g,m,_,y,Fo,hr,Ho,hp,gp):s(r,c,u,p,f,x,b,m,g,y,_,zo,mr,Il,mp,bp)}function Ll(e,t){let s=0,n=0,r=Te(e.bands,El);for(let o=0;o<r.length;o++){let i=r[o];i.series[0]==t?s=i.dir:i.series[1]==t&&(i.dir==1?
n|=1:n|=2)}return[s,n==1?-1:n==2?1:n==3?2:0]}function lg(e,t,s,n,r){let o=e.mode,i=e.series[t],l=o==2?i.facets[1].scale:i.scale,c=e.scales[l];return r==-1?c.min:r==1?c.max:c.distr==3?c.dir==1?c.min:c.
max:0}function Yn(e,t,s,n,r,o){return Ns(e,t,(i,l,c,u,p,f,g,m,_,y,b)=>{let x=i.pxRound,v=u.dir*(u.ori==0?1:-1),C=u.ori==0?hr:mr,T,E;v==1?(T=s,E=n):(T=n,E=s);let P=x(f(l[T],u,y,m)),O=x(g(c[T],p,b,_)),F=x(
f(l[E],u,y,m)),D=x(g(o==1?p.max:p.min,p,b,_)),L=new Path2D(r);return C(L,F,D),C(L,P,D),C(L,P,O),L})}function Bo(e,t,s,n,r,o){let i=null;if(e.length>0){i=new Path2D;let l=t==0?Ho:Il,c=s;for(let f=0;f<e.
length;f++){let g=e[f];if(g[1]>g[0]){let m=g[0]-c;m>0&&l(i,c,n,m,n+o),c=g[1]}}let u=s+r-c,p=10;u>0&&l(i,c,n-p/2,u,n+o+p)}return i}function ag(e,t,s){let n=e[e.length-1];n&&n[0]==t?n[1]=s:e.push([t,s])}
function Ol(e,t,s,n,r,o,i){let l=[],c=e.length;for(let u=r==1?s:n;u>=s&&u<=n;u+=r)if(t[u]===null){let f=u,g=u;if(r==1)for(;++u<=n&&t[u]===null;)g=u;else for(;--u>=s&&t[u]===null;)g=u;let m=o(e[f]),_=g==
f?m:o(e[g]),y=f-r;m=i<=0&&y>=0&&y<c?o(e[y]):m;let x=g+r;_=i>=0&&x>=0&&x<c?o(e[x]):_,_>=m&&l.push([m,_])}return l}function Nu(e){return e==0?Ju:e==1?ut:t=>Cs(t,e)}function dp(e){let t=e==0?Fo:zo,s=e==0?
(r,o,i,l,c,u)=>{r.arcTo(o,i,l,c,u)}:(r,o,i,l,c,u)=>{r.arcTo(i,o,c,l,u)},n=e==0?(r,o,i,l,c)=>{r.rect(o,i,l,c)}:(r,o,i,l,c)=>{r.rect(i,o,c,l)};return(r,o,i,l,c,u=0,p=0)=>{u==0&&p==0?n(r,o,i,l,c):(u=En(u,
l/2,c/2),p=En(p,l/2,c/2),t(r,o+u,i),s(r,o+l,i,o+l,i+c,u),s(r,o+l,i+c,o,i+c,p),s(r,o,i+c,o,i,p),s(r,o,i,o+l,i,u),r.closePath())}}var Fo=(e,t,s)=>{e.moveTo(t,s)},zo=(e,t,s)=>{e.moveTo(s,t)},hr=(e,t,s)=>{
e.lineTo(t,s)},mr=(e,t,s)=>{e.lineTo(s,t)},Ho=dp(0),Il=dp(1),hp=(e,t,s,n,r,o)=>{e.arc(t,s,n,r,o)},mp=(e,t,s,n,r,o)=>{e.arc(s,t,n,r,o)},gp=(e,t,s,n,r,o,i)=>{e.bezierCurveTo(t,s,n,r,o,i)},bp=(e,t,s,n,r,o,i)=>{
e.bezierCurveTo(s,t,r,n,i,o)};function _p(e){return(t,s,n,r,o)=>Ns(t,s,(i,l,c,u,p,f,g,m,_,y,b)=>{let{pxRound:x,points:v}=i,C,T;u.ori==0?(C=Fo,T=hp):(C=zo,T=mp);let E=ze(v.width*$e,3),P=(v.size-v.width)/
2*$e,O=ze(P*2,3),F=new Path2D,D=new Path2D,{left:L,top:A,width:V,height:R}=t.bbox;Ho(D,L-O,A-O,V+O*2,R+O*2);let J=G=>{if(c[G]!=null){let oe=x(f(l[G],u,y,m)),B=x(g(c[G],p,b,_));C(F,oe+P,B),T(F,oe,B,P,0,
Ao*2)}};if(o)o.forEach(J);else for(let G=n;G<=r;G++)J(G);return{stroke:E>0?F:null,fill:F,clip:D,flags:fr|wl}})}function kp(e){return(t,s,n,r,o,i)=>{n!=r&&(o!=n&&i!=n&&e(t,s,n),o!=r&&i!=r&&e(t,s,r),e(t,
s,i))}}var cg=kp(hr),ug=kp(mr);function wp(e){let t=Te(e?.alignGaps,0);return(s,n,r,o)=>Ns(s,n,(i,l,c,u,p,f,g,m,_,y,b)=>{[r,o]=Lo(c,r,o);let x=i.pxRound,v=R=>x(f(R,u,y,m)),C=R=>x(g(R,p,b,_)),T,E;u.ori==
0?(T=hr,E=cg):(T=mr,E=ug);let P=u.dir*(u.ori==0?1:-1),O={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:fr},F=O.stroke,D=!1;if(o-r>=y*4){let R=Q=>s.posToVal(Q,u.key,!0),J=null,G=null,
oe,B,Xe,ie=v(l[P==1?r:o]),me=v(l[r]),ue=v(l[o]),de=R(P==1?me+1:ue-1);for(let Q=P==1?r:o;Q>=r&&Q<=o;Q+=P){let We=l[Q],Be=(P==1?We<de:We>de)?ie:v(We),ve=c[Q];Be==ie?ve!=null?(B=ve,J==null?(T(F,Be,C(B)),
oe=J=G=B):B<J?J=B:B>G&&(G=B)):ve===null&&(D=!0):(J!=null&&E(F,ie,C(J),C(G),C(oe),C(B)),ve!=null?(B=ve,T(F,Be,C(B)),J=G=oe=B):(J=G=null,ve===null&&(D=!0)),ie=Be,de=R(ie+P))}J!=null&&J!=G&&Xe!=ie&&E(F,ie,
C(J),C(G),C(oe),C(B))}else for(let R=P==1?r:o;R>=r&&R<=o;R+=P){let J=c[R];J===null?D=!0:J!=null&&T(F,v(l[R]),C(J))}let[A,V]=Ll(s,n);if(i.fill!=null||A!=0){let R=O.fill=new Path2D(F),J=i.fillTo(s,n,i.min,
i.max,A),G=C(J),oe=v(l[r]),B=v(l[o]);P==-1&&([B,oe]=[oe,B]),T(R,B,G),T(R,oe,G)}if(!i.spanGaps){let R=[];D&&R.push(...Ol(l,c,r,o,P,v,t)),O.gaps=R=i.gaps(s,n,r,o,R),O.clip=Bo(R,u.ori,m,_,y,b)}return V!=
0&&(O.band=V==2?[Yn(s,n,r,o,F,-1),Yn(s,n,r,o,F,1)]:Yn(s,n,r,o,F,V)),O})}function pg(e){let t=Te(e.align,1),s=Te(e.ascDesc,!1),n=Te(e.alignGaps,0),r=Te(e.extend,!1);return(o,i,l,c)=>Ns(o,i,(u,p,f,g,m,_,y,b,x,v,C)=>{
[l,c]=Lo(f,l,c);let T=u.pxRound,{left:E,width:P}=o.bbox,O=me=>T(_(me,g,v,b)),F=me=>T(y(me,m,C,x)),D=g.ori==0?hr:mr,L={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:fr},A=L.stroke,V=g.
dir*(g.ori==0?1:-1),R=F(f[V==1?l:c]),J=O(p[V==1?l:c]),G=J,oe=J;r&&t==-1&&(oe=E,D(A,oe,R)),D(A,J,R);for(let me=V==1?l:c;me>=l&&me<=c;me+=V){let ue=f[me];if(ue==null)continue;let de=O(p[me]),Q=F(ue);t==
1?D(A,de,R):D(A,G,Q),D(A,de,Q),R=Q,G=de}let B=G;r&&t==1&&(B=E+P,D(A,B,R));let[Xe,ie]=Ll(o,i);if(u.fill!=null||Xe!=0){let me=L.fill=new Path2D(A),ue=u.fillTo(o,i,u.min,u.max,Xe),de=F(ue);D(me,B,de),D(me,
oe,de)}if(!u.spanGaps){let me=[];me.push(...Ol(p,f,l,c,V,O,n));let ue=u.width*$e/2,de=s||t==1?ue:-ue,Q=s||t==-1?-ue:ue;me.forEach(We=>{We[0]+=de,We[1]+=Q}),L.gaps=me=u.gaps(o,i,l,c,me),L.clip=Bo(me,g.
ori,b,x,v,C)}return ie!=0&&(L.band=ie==2?[Yn(o,i,l,c,A,-1),Yn(o,i,l,c,A,1)]:Yn(o,i,l,c,A,ie)),L})}function Lu(e,t,s,n,r,o,i=Fe){if(e.length>1){let l=null;for(let c=0,u=1/0;c<e.length;c++)if(t[c]!==void 0){
if(l!=null){let p=pt(e[c]-e[l]);p<u&&(u=p,i=pt(s(e[c],n,r,o)-s(e[l],n,r,o)))}l=c}}return i}function fg(e){e=e||Wr;let t=Te(e.size,[.6,Fe,1]),s=e.align||0,n=e.gap||0,r=e.radius;r=r==null?[0,0]:typeof r==
"number"?[r,0]:r;let o=we(r),i=1-t[0],l=Te(t[1],Fe),c=Te(t[2],1),u=Te(e.disp,Wr),p=Te(e.each,m=>{}),{fill:f,stroke:g}=u;return(m,_,y,b)=>Ns(m,_,(x,v,C,T,E,P,O,F,D,L,A)=>{let V=x.pxRound,R=s,J=n*$e,G=l*
$e,oe=c*$e,B,Xe;T.ori==0?[B,Xe]=o(m,_):[Xe,B]=o(m,_);let ie=T.dir*(T.ori==0?1:-1),me=T.ori==0?Ho:Il,ue=T.ori==0?p:(X,he,Pe,Qe,Oe,At,et)=>{p(X,he,Pe,Oe,Qe,et,At)},de=Te(m.bands,El).find(X=>X.series[0]==
_),Q=de!=null?de.dir:0,We=x.fillTo(m,_,x.min,x.max,Q),ft=V(O(We,E,A,D)),Be,ve,Kt,ot=L,ne=V(x.width*$e),xt=!1,Ke=null,Dt=null,_n=null,kn=null;f!=null&&(ne==0||g!=null)&&(xt=!0,Ke=f.values(m,_,y,b),Dt=new Map,
new Set(Ke).forEach(X=>{X!=null&&Dt.set(X,new Path2D)}),ne>0&&(_n=g.values(m,_,y,b),kn=new Map,new Set(_n).forEach(X=>{X!=null&&kn.set(X,new Path2D)})));let{x0:wn,size:Jn}=u;if(wn!=null&&Jn!=null){R=1,
v=wn.values(m,_,y,b),wn.unit==2&&(v=v.map(Pe=>m.posToVal(F+Pe*L,T.key,!0)));let X=Jn.values(m,_,y,b);Jn.unit==2?ve=X[0]*L:ve=P(X[0],T,L,F)-P(0,T,L,F),ot=Lu(v,C,P,T,L,F,ot),Kt=ot-ve+J}else ot=Lu(v,C,P,
T,L,F,ot),Kt=ot*i+J,ve=ot-Kt;Kt<1&&(Kt=0),ne>=ve/2&&(ne=0),Kt<5&&(V=Ju);let cn=Kt>0,qt=ot-Kt-(cn?ne:0);ve=V(bl(qt,oe,G)),Be=(R==0?ve/2:R==ie?0:ve)-R*ie*((R==0?J/2:0)+(cn?ne/2:0));let Le={stroke:null,fill:null,
clip:null,band:null,gaps:null,flags:0},Gt=xt?null:new Path2D,Qt=null;if(de!=null)Qt=m.data[de.series[1]];else{let{y0:X,y1:he}=u;X!=null&&he!=null&&(C=he.values(m,_,y,b),Qt=X.values(m,_,y,b))}let Xn=B*
ve,ae=Xe*ve;for(let X=ie==1?y:b;X>=y&&X<=b;X+=ie){let he=C[X];if(he==null)continue;if(Qt!=null){let vt=Qt[X]??0;if(he-vt==0)continue;ft=O(vt,E,A,D)}let Pe=T.distr!=2||u!=null?v[X]:X,Qe=P(Pe,T,L,F),Oe=O(
Te(he,We),E,A,D),At=V(Qe-Be),et=V(Jt(Oe,ft)),Ie=V(En(Oe,ft)),tt=et-Ie;if(he!=null){let vt=he<0?ae:Xn,$t=he<0?Xn:ae;xt?(ne>0&&_n[X]!=null&&me(kn.get(_n[X]),At,Ie+on(ne/2),ve,Jt(0,tt-ne),vt,$t),Ke[X]!=null&&
me(Dt.get(Ke[X]),At,Ie+on(ne/2),ve,Jt(0,tt-ne),vt,$t)):me(Gt,At,Ie+on(ne/2),ve,Jt(0,tt-ne),vt,$t),ue(m,_,X,At-ne/2,Ie,ve+ne,tt)}}return ne>0?Le.stroke=xt?kn:Gt:xt||(Le._fill=x.width==0?x._fill:x._stroke??
x._fill,Le.width=0),Le.fill=xt?Dt:Gt,Le})}function dg(e,t){let s=Te(t?.alignGaps,0);return(n,r,o,i)=>Ns(n,r,(l,c,u,p,f,g,m,_,y,b,x)=>{[o,i]=Lo(u,o,i);let v=l.pxRound,C=B=>v(g(B,p,b,_)),T=B=>v(m(B,f,x,
y)),E,P,O;p.ori==0?(E=Fo,O=hr,P=gp):(E=zo,O=mr,P=bp);let F=p.dir*(p.ori==0?1:-1),D=C(c[F==1?o:i]),L=D,A=[],V=[];for(let B=F==1?o:i;B>=o&&B<=i;B+=F)if(u[B]!=null){let ie=c[B],me=C(ie);A.push(L=me),V.push(
T(u[B]))}let R={stroke:e(A,V,E,O,P,v),fill:null,clip:null,band:null,gaps:null,flags:fr},J=R.stroke,[G,oe]=Ll(n,r);if(l.fill!=null||G!=0){let B=R.fill=new Path2D(J),Xe=l.fillTo(n,r,l.min,l.max,G),ie=T(
Xe);O(B,L,ie),O(B,D,ie)}if(!l.spanGaps){let B=[];B.push(...Ol(c,u,o,i,F,C,s)),R.gaps=B=l.gaps(n,r,o,i,B),R.clip=Bo(B,p.ori,_,y,b,x)}return oe!=0&&(R.band=oe==2?[Yn(n,r,o,i,J,-1),Yn(n,r,o,i,J,1)]:Yn(n,
r,o,i,J,oe)),R})}function hg(e){return dg(mg,e)}function mg(e,t,s,n,r,o){let i=e.length;if(i<2)return null;let l=new Path2D;if(s(l,e[0],t[0]),i==2)n(l,e[1],t[1]);else{let c=Array(i),u=Array(i-1),p=Array(
i-1),f=Array(i-1);for(let g=0;g<i-1;g++)p[g]=t[g+1]-t[g],f[g]=e[g+1]-e[g],u[g]=p[g]/f[g];c[0]=u[0];for(let g=1;g<i-1;g++)u[g]===0||u[g-1]===0||u[g-1]>0!=u[g]>0?c[g]=0:(c[g]=3*(f[g-1]+f[g])/((2*f[g]+f[g-
1])/u[g-1]+(f[g]+2*f[g-1])/u[g]),isFinite(c[g])||(c[g]=0));c[i-1]=u[i-2];for(let g=0;g<i-1;g++)r(l,e[g]+f[g]/3,t[g]+c[g]*f[g]/3,e[g+1]-f[g]/3,t[g+1]-c[g+1]*f[g]/3,e[g+1],t[g+1])}return l}var yl=new Set;
function Ou(){for(let e of yl)e.syncRect(!0)}dr&&($s(jh,ar,Ou),$s(Kh,ar,Ou,!0),$s($o,ar,()=>{Ct.pxRatio=$e}));var gg=wp(),bg=_p();function Iu(e,t,s,n){return(n?[e[0],e[1]].concat(e.slice(2)):[e[0]].concat(
e.slice(1))).map((o,i)=>xl(o,i,t,s))}function _g(e,t){return e.map((s,n)=>n==0?{}:lt({},t,s))}function xl(e,t,s,n){return lt({},t==0?s:n,e)}function yp(e,t,s){return t==null?ur:[t,s]}var kg=yp;function wg(e,t,s){
return t==null?ur:Ro(t,s,Ml,!0)}function xp(e,t,s,n){return t==null?ur:Oo(t,s,e.scales[n].log,!1)}var yg=xp;function vp(e,t,s,n){return t==null?ur:Pl(t,s,e.scales[n].log,!1)}var xg=vp;function vg(e,t,s,n,r){
let o=Jt(hu(e),hu(t)),i=t-e,l=Cn(r/n*i,s);do{let c=s[l],u=n*c/i;if(u>=r&&o+(c<5?fs.get(c):0)<=17)return[c,u]}while(++l<s.length);return[0,0]}function Du(e){let t,s;return e=e.replace(/(\d+)px/,(n,r)=>(t=
ut((s=+r)*$e))+"px"),[e,t,s]}function Sg(e){e.show&&[e.font,e.labelFont].forEach(t=>{let s=ze(t[2]*$e,1);t[0]=t[0].replace(/[0-9.]+px/,s+"px"),t[1]=s})}function Ct(e,t,s){let n={mode:Te(e.mode,1)},r=n.
mode;function o(d,h,k,w){let S=h.valToPct(d);return w+k*(h.dir==-1?1-S:S)}function i(d,h,k,w){let S=h.valToPct(d);return w+k*(h.dir==-1?S:1-S)}function l(d,h,k,w){return h.ori==0?o(d,h,k,w):i(d,h,k,w)}
n.valToPosH=o,n.valToPosV=i;let c=!1;n.status=0;let u=n.root=mn($h);if(e.id!=null&&(u.id=e.id),rn(u,e.class),e.title){let d=mn(Lh,u);d.textContent=e.title}let p=Mn("canvas"),f=n.ctx=p.getContext("2d"),
g=mn(Oh,u);$s("click",g,d=>{d.target===_&&(qe!=js||je!=Ks)&&Tt.click(n,d)},!0);let m=n.under=mn(Ih,g);g.appendChild(p);let _=n.over=mn(Dh,g);e=pr(e);let y=+Te(e.pxAlign,1),b=Nu(y);(e.plugins||[]).forEach(
d=>{d.opts&&(e=d.opts(n,e)||e)});let x=e.ms||.001,v=n.series=r==1?Iu(e.series||[],Pu,$u,!1):_g(e.series||[null],Au),C=n.axes=Iu(e.axes||[],Tu,Cu,!0),T=n.scales={},E=n.bands=e.bands||[];E.forEach(d=>{d.
fill=we(d.fill||null),d.dir=Te(d.dir,-1)});let P=r==2?v[1].facets[0].scale:v[0].scale,O={axes:Jd,series:Bd},F=(e.drawOrder||["axes","series"]).map(d=>O[d]);function D(d){let h=d.distr==3?k=>Qn(k>0?k:d.
clamp(n,k,d.min,d.max,d.key)):d.distr==4?k=>cl(k,d.asinh):d.distr==100?k=>d.fwd(k):k=>k;return k=>{let w=h(k),{_min:S,_max:M}=d,$=M-S;return(w-S)/$}}function L(d){let h=T[d];if(h==null){let k=(e.scales||
Wr)[d]||Wr;if(k.from!=null){L(k.from);let w=lt({},T[k.from],k,{key:d});w.valToPct=D(w),T[d]=w}else{h=T[d]=lt({},d==P?pp:ig,k),h.key=d;let w=h.time,S=h.range,M=ps(S);if((d!=P||r==2&&!w)&&(M&&(S[0]==null||
S[1]==null)&&(S={min:S[0]==null?pu:{mode:1,hard:S[0],soft:S[0]},max:S[1]==null?pu:{mode:1,hard:S[1],soft:S[1]}},M=!1),!M&&Do(S))){let $=S;S=(N,I,q)=>I==null?ur:Ro(I,q,$)}h.range=we(S||(w?kg:d==P?h.distr==
3?yg:h.distr==4?xg:yp:h.distr==3?xp:h.distr==4?vp:wg)),h.auto=we(M?!1:h.auto),h.clamp=we(h.clamp||og),h._min=h._max=null,h.valToPct=D(h)}}}L("x"),L("y"),r==1&&v.forEach(d=>{L(d.scale)}),C.forEach(d=>{
L(d.scale)});for(let d in e.scales)L(d);let A=T[P],V=A.distr,R,J;A.ori==0?(rn(u,Rh),R=o,J=i):(rn(u,Nh),R=i,J=o);let G={};for(let d in T){let h=T[d];(h.min!=null||h.max!=null)&&(G[d]={min:h.min,max:h.max},
h.min=h.max=null)}let oe=e.tzDate||(d=>new Date(ut(d/x))),B=e.fmtDate||Al,Xe=x==1?Rm(oe):Om(oe),ie=xu(oe,yu(x==1?$m:Lm,B)),me=Su(oe,vu(Dm,B)),ue=[],de=n.legend=lt({},zm,e.legend),Q=n.cursor=lt({},Gm,{
drag:{y:r==2}},e.cursor),We=de.show,ft=Q.show,Be=de.markers;de.idxs=ue,Be.width=we(Be.width),Be.dash=we(Be.dash),Be.stroke=we(Be.stroke),Be.fill=we(Be.fill);let ve,Kt,ot,ne=[],xt=[],Ke,Dt=!1,_n={};if(de.
live){let d=v[1]?v[1].values:null;Dt=d!=null,Ke=Dt?d(n,1,0):{_:0};for(let h in Ke)_n[h]=Sl}if(We)if(ve=Mn("table",Jh,u),ot=Mn("tbody",null,ve),de.mount(n,ve),Dt){Kt=Mn("thead",null,ve,ot);let d=Mn("tr",
null,Kt);Mn("th",null,d);for(var kn in Ke)Mn("th",Yc,d).textContent=kn}else rn(ve,qh),de.live&&rn(ve,Xh);let wn={show:!0},Jn={show:!1};function cn(d,h){if(h==0&&(Dt||!de.live||r==2))return ur;let k=[],
w=Mn("tr",Gh,ot,ot.childNodes[h]);rn(w,d.class),d.show||rn(w,As);let S=Mn("th",null,w);if(Be.show){let N=mn(Uh,S);if(h>0){let I=Be.width(n,h);I&&(N.style.border=I+"px "+Be.dash(n,h)+" "+Be.stroke(n,h)),
N.style.background=Be.fill(n,h)}}let M=mn(Yc,S);d.label instanceof HTMLElement?M.appendChild(d.label):M.textContent=d.label,h>0&&(Be.show||(M.style.color=d.width>0?Be.stroke(n,h):Be.fill(n,h)),Le("cli\
ck",S,N=>{if(Q._lock)return;_s(N);let I=v.indexOf(d);if((N.ctrlKey||N.metaKey)!=de.isolate){let q=v.some((U,j)=>j>0&&j!=I&&U.show);v.forEach((U,j)=>{j>0&&Rn(j,q?j==I?wn:Jn:wn,!0,it.setSeries)})}else Rn(
I,{show:!d.show},!0,it.setSeries)},!1),zs&&Le(nu,S,N=>{Q._lock||(_s(N),Rn(v.indexOf(d),Ys,!0,it.setSeries))},!1));for(var $ in Ke){let N=Mn("td",Vh,w);N.textContent="--",k.push(N)}return[w,k]}let qt=new Map;
function Le(d,h,k,w=!0){let S=qt.get(h)||{},M=Q.bind[d](n,h,k,w);M&&($s(d,h,S[d]=M),qt.set(h,S))}function Gt(d,h,k){let w=qt.get(h)||{};for(let S in w)(d==null||S==d)&&(gl(S,h,w[S]),delete w[S]);d==null&&
qt.delete(h)}let Qt=0,Xn=0,ae=0,X=0,he=0,Pe=0,Qe=he,Oe=Pe,At=ae,et=X,Ie=0,tt=0,vt=0,$t=0;n.bbox={};let qn=!1,Rt=!1,Fs=!1,bs=!1,no=!1,un=!1;function ki(d,h,k){(k||d!=n.width||h!=n.height)&&Aa(d,h),qs(!1),
Fs=!0,Rt=!0,Gs()}function Aa(d,h){n.width=Qt=ae=d,n.height=Xn=X=h,he=Pe=0,$d(),Rd();let k=n.bbox;Ie=k.left=Cs(he*$e,.5),tt=k.top=Cs(Pe*$e,.5),vt=k.width=Cs(ae*$e,.5),$t=k.height=Cs(X*$e,.5)}let Cd=3;function Ed(){
let d=!1,h=0;for(;!d;){h++;let k=Hd(h),w=Wd(h);d=h==Cd||k&&w,d||(Aa(n.width,n.height),Rt=!0)}}function Ad({width:d,height:h}){ki(d,h)}n.setSize=Ad;function $d(){let d=!1,h=!1,k=!1,w=!1;C.forEach((S,M)=>{
if(S.show&&S._show){let{side:$,_size:N}=S,I=$%2,q=S.label!=null?S.labelSize:0,U=N+q;U>0&&(I?(ae-=U,$==3?(he+=U,w=!0):k=!0):(X-=U,$==0?(Pe+=U,d=!0):h=!0))}}),ks[0]=d,ks[1]=k,ks[2]=h,ks[3]=w,ae-=ns[1]+ns[3],
he+=ns[3],X-=ns[2]+ns[0],Pe+=ns[0]}function Rd(){let d=he+ae,h=Pe+X,k=he,w=Pe;function S(M,$){switch(M){case 1:return d+=$,d-$;case 2:return h+=$,h-$;case 3:return k-=$,k+$;case 0:return w-=$,w+$}}C.forEach(
(M,$)=>{if(M.show&&M._show){let N=M.side;M._pos=S(N,M._size),M.label!=null&&(M._lpos=S(N,M.labelSize))}})}if(Q.dataIdx==null){let d=Q.hover,h=d.skip=new Set(d.skip??[]);h.add(void 0);let k=d.prox=we(d.
prox),w=d.bias??=0;Q.dataIdx=(S,M,$,N)=>{if(M==0)return $;let I=$,q=k(S,M,$,N)??Fe,U=q>=0&&q<Fe,j=A.ori==0?ae:X,ce=Q.left,Me=t[0],Se=t[M];if(h.has(Se[$])){I=null;let ge=null,se=null,ee;if(w==0||w==-1)
for(ee=$;ge==null&&ee-- >0;)h.has(Se[ee])||(ge=ee);if(w==0||w==1)for(ee=$;se==null&&ee++<Se.length;)h.has(Se[ee])||(se=ee);if(ge!=null||se!=null)if(U){let Ue=ge==null?-1/0:R(Me[ge],A,j,0),nt=se==null?
1/0:R(Me[se],A,j,0),_t=ce-Ue,De=nt-ce;_t<=De?_t<=q&&(I=ge):De<=q&&(I=se)}else I=se==null?ge:ge==null?se:$-ge<=se-$?ge:se}else U&&pt(ce-R(Me[$],A,j,0))>q&&(I=null);return I}}let _s=d=>{Q.event=d};Q.idxs=
ue,Q._lock=!1;let Nt=Q.points;Nt.show=we(Nt.show),Nt.size=we(Nt.size),Nt.stroke=we(Nt.stroke),Nt.width=we(Nt.width),Nt.fill=we(Nt.fill);let $n=n.focus=lt({},e.focus||{alpha:.3},Q.focus),zs=$n.prox>=0,
Hs=zs&&Nt.one,pn=[],Ws=[],Js=[];function $a(d,h){let k=Nt.show(n,h);if(k instanceof HTMLElement)return rn(k,Wh),rn(k,d.class),zn(k,-10,-10,ae,X),_.insertBefore(k,pn[h]),k}function Ra(d,h){if(r==1||h>0){
let k=r==1&&T[d.scale].time,w=d.value;d.value=k?bu(w)?Su(oe,vu(w,B)):w||me:w||ng,d.label=d.label||(k?Vm:Um)}if(Hs||h>0){d.width=d.width==null?1:d.width,d.paths=d.paths||gg||im,d.fillTo=we(d.fillTo||lg),
d.pxAlign=+Te(d.pxAlign,y),d.pxRound=Nu(d.pxAlign),d.stroke=we(d.stroke||null),d.fill=we(d.fill||null),d._stroke=d._fill=d._paths=d._focus=null;let k=sg(Jt(1,d.width),1),w=d.points=lt({},{size:k,width:Jt(
1,k*.2),stroke:d.stroke,space:k*2,paths:bg,_stroke:null,_fill:null},d.points);w.show=we(w.show),w.filter=we(w.filter),w.fill=we(w.fill),w.stroke=we(w.stroke),w.paths=we(w.paths),w.pxAlign=d.pxAlign}if(We){
let k=cn(d,h);ne.splice(h,0,k[0]),xt.splice(h,0,k[1]),de.values.push(null)}if(ft){ue.splice(h,0,null);let k=null;Hs?h==0&&(k=$a(d,h)):h>0&&(k=$a(d,h)),pn.splice(h,0,k),Ws.splice(h,0,0),Js.splice(h,0,0)}
bt("addSeries",h)}function Nd(d,h){h=h??v.length,d=r==1?xl(d,h,Pu,$u):xl(d,h,{},Au),v.splice(h,0,d),Ra(v[h],h)}n.addSeries=Nd;function Ld(d){if(v.splice(d,1),We){de.values.splice(d,1),xt.splice(d,1);let h=ne.
splice(d,1)[0];Gt(null,h.firstChild),h.remove()}ft&&(ue.splice(d,1),pn.splice(d,1)[0].remove(),Ws.splice(d,1),Js.splice(d,1)),bt("delSeries",d)}n.delSeries=Ld;let ks=[!1,!1,!1,!1];function Od(d,h){if(d.
_show=d.show,d.show){let k=d.side%2,w=T[d.scale];w==null&&(d.scale=k?v[1].scale:P,w=T[d.scale]);let S=w.time;d.size=we(d.size),d.space=we(d.space),d.rotate=we(d.rotate),ps(d.incrs)&&d.incrs.forEach($=>{
!fs.has($)&&fs.set($,Gu($))}),d.incrs=we(d.incrs||(w.distr==2?Cm:S?x==1?Am:Nm:Es)),d.splits=we(d.splits||(S&&w.distr==1?Xe:w.distr==3?_l:w.distr==4?Qm:Km)),d.stroke=we(d.stroke),d.grid.stroke=we(d.grid.
stroke),d.ticks.stroke=we(d.ticks.stroke),d.border.stroke=we(d.border.stroke);let M=d.values;d.values=ps(M)&&!ps(M[0])?we(M):S?ps(M)?xu(oe,yu(M,B)):bu(M)?Im(oe,M):M||ie:M||jm,d.filter=we(d.filter||(w.
distr>=3&&w.log==10?eg:w.distr==3&&w.log==2?tg:Xu)),d.font=Du(d.font),d.labelFont=Du(d.labelFont),d._size=d.size(n,null,h,0),d._space=d._rotate=d._incrs=d._found=d._splits=d._values=null,d._size>0&&(ks[h]=
!0,d._el=mn(Bh,g))}}function vr(d,h,k,w){let[S,M,$,N]=k,I=h%2,q=0;return I==0&&(N||M)&&(q=h==0&&!S||h==2&&!$?ut(Tu.size/3):0),I==1&&(S||$)&&(q=h==1&&!M||h==3&&!N?ut(Cu.size/2):0),q}let Na=n.padding=(e.
padding||[vr,vr,vr,vr]).map(d=>we(Te(d,vr))),ns=n._padding=Na.map((d,h)=>d(n,h,ks,0)),St,dt=null,ht=null,so=r==1?v[0].idxs:null,yn=null,Sr=!1;function La(d,h){if(t=d??[],n.data=n._data=t,r==2){St=0;for(let k=1;k<
v.length;k++)St+=t[k][0].length}else{t.length==0&&(n.data=n._data=t=[[]]),yn=t[0],St=yn.length;let k=t;if(V==2){k=t.slice();let w=k[0]=Array(St);for(let S=0;S<St;S++)w[S]=S}n._data=t=k}if(qs(!0),bt("s\
etData"),V==2&&(Fs=!0),h!==!1){let k=A;k.auto(n,Sr)?wi():rs(P,k.min,k.max),bs=bs||Q.left>=0,un=!0,Gs()}}n.setData=La;function wi(){Sr=!0;let d,h;r==1&&(St>0?(dt=so[0]=0,ht=so[1]=St-1,d=t[0][dt],h=t[0][ht],
V==2?(d=dt,h=ht):d==h&&(V==3?[d,h]=Oo(d,d,A.log,!1):V==4?[d,h]=Pl(d,d,A.log,!1):A.time?h=d+ut(86400/x):[d,h]=Ro(d,h,Ml,!0))):(dt=so[0]=d=null,ht=so[1]=h=null)),rs(P,d,h)}let ro,Xs,yi,xi,vi,Si,Ti,Pi,Mi,
Ut;function Oa(d,h,k,w,S,M){d??=eu,k??=El,w??="butt",S??=eu,M??="round",d!=ro&&(f.strokeStyle=ro=d),S!=Xs&&(f.fillStyle=Xs=S),h!=yi&&(f.lineWidth=yi=h),M!=vi&&(f.lineJoin=vi=M),w!=Si&&(f.lineCap=Si=w),
k!=xi&&f.setLineDash(xi=k)}function Ia(d,h,k,w){h!=Xs&&(f.fillStyle=Xs=h),d!=Ti&&(f.font=Ti=d),k!=Pi&&(f.textAlign=Pi=k),w!=Mi&&(f.textBaseline=Mi=w)}function Ci(d,h,k,w,S=0){if(w.length>0&&d.auto(n,Sr)&&
(h==null||h.min==null)){let M=Te(dt,0),$=Te(ht,w.length-1),N=k.min==null?em(w,M,$,S,d.distr==3):[k.min,k.max];d.min=En(d.min,k.min=N[0]),d.max=Jt(d.max,k.max=N[1])}}let Da={min:null,max:null};function Id(){
for(let w in T){let S=T[w];G[w]==null&&(S.min==null||G[P]!=null&&S.auto(n,Sr))&&(G[w]=Da)}for(let w in T){let S=T[w];G[w]==null&&S.from!=null&&G[S.from]!=null&&(G[w]=Da)}G[P]!=null&&qs(!0);let d={};for(let w in G){
let S=G[w];if(S!=null){let M=d[w]=pr(T[w],cm);if(S.min!=null)lt(M,S);else if(w!=P||r==2)if(St==0&&M.from==null){let $=M.range(n,null,null,w);M.min=$[0],M.max=$[1]}else M.min=Fe,M.max=-Fe}}if(St>0){v.forEach(
(w,S)=>{if(r==1){let M=w.scale,$=G[M];if($==null)return;let N=d[M];if(S==0){let I=N.range(n,N.min,N.max,M);N.min=I[0],N.max=I[1],dt=Cn(N.min,t[0]),ht=Cn(N.max,t[0]),ht-dt>1&&(t[0][dt]<N.min&&dt++,t[0][ht]>
N.max&&ht--),w.min=yn[dt],w.max=yn[ht]}else w.show&&w.auto&&Ci(N,$,w,t[S],w.sorted);w.idxs[0]=dt,w.idxs[1]=ht}else if(S>0&&w.show&&w.auto){let[M,$]=w.facets,N=M.scale,I=$.scale,[q,U]=t[S],j=d[N],ce=d[I];
j!=null&&Ci(j,G[N],M,q,M.sorted),ce!=null&&Ci(ce,G[I],$,U,$.sorted),w.min=$.min,w.max=$.max}});for(let w in d){let S=d[w],M=G[w];if(S.from==null&&(M==null||M.min==null)){let $=S.range(n,S.min==Fe?null:
S.min,S.max==-Fe?null:S.max,w);S.min=$[0],S.max=$[1]}}}for(let w in d){let S=d[w];if(S.from!=null){let M=d[S.from];if(M.min==null)S.min=S.max=null;else{let $=S.range(n,M.min,M.max,w);S.min=$[0],S.max=
$[1]}}}let h={},k=!1;for(let w in d){let S=d[w],M=T[w];if(M.min!=S.min||M.max!=S.max){M.min=S.min,M.max=S.max;let $=M.distr;M._min=$==3?Qn(M.min):$==4?cl(M.min,M.asinh):$==100?M.fwd(M.min):M.min,M._max=
$==3?Qn(M.max):$==4?cl(M.max,M.asinh):$==100?M.fwd(M.max):M.max,h[w]=k=!0}}if(k){v.forEach((w,S)=>{r==2?S>0&&h.y&&(w._paths=null):h[w.scale]&&(w._paths=null)});for(let w in h)Fs=!0,bt("setScale",w);ft&&
Q.left>=0&&(bs=un=!0)}for(let w in G)G[w]=null}function Dd(d){let h=bl(dt-1,0,St-1),k=bl(ht+1,0,St-1);for(;d[h]==null&&h>0;)h--;for(;d[k]==null&&k<St-1;)k++;return[h,k]}function Bd(){if(St>0){let d=v.
some(h=>h._focus)&&Ut!=$n.alpha;d&&(f.globalAlpha=Ut=$n.alpha),v.forEach((h,k)=>{if(k>0&&h.show&&(Ba(k,!1),Ba(k,!0),h._paths==null)){let w=Ut;Ut!=h.alpha&&(f.globalAlpha=Ut=h.alpha);let S=r==2?[0,t[k][0].
length-1]:Dd(t[k]);h._paths=h.paths(n,k,S[0],S[1]),Ut!=w&&(f.globalAlpha=Ut=w)}}),v.forEach((h,k)=>{if(k>0&&h.show){let w=Ut;Ut!=h.alpha&&(f.globalAlpha=Ut=h.alpha),h._paths!=null&&Fa(k,!1);{let S=h._paths!=
null?h._paths.gaps:null,M=h.points.show(n,k,dt,ht,S),$=h.points.filter(n,k,M,S);(M||$)&&(h.points._paths=h.points.paths(n,k,dt,ht,$),Fa(k,!0))}Ut!=w&&(f.globalAlpha=Ut=w),bt("drawSeries",k)}}),d&&(f.globalAlpha=
Ut=1)}}function Ba(d,h){let k=h?v[d].points:v[d];k._stroke=k.stroke(n,d),k._fill=k.fill(n,d)}function Fa(d,h){let k=h?v[d].points:v[d],{stroke:w,fill:S,clip:M,flags:$,_stroke:N=k._stroke,_fill:I=k._fill,
_width:q=k.width}=k._paths;q=ze(q*$e,3);let U=null,j=q%2/2;h&&I==null&&(I=q>0?"#fff":N);let ce=k.pxAlign==1&&j>0;if(ce&&f.translate(j,j),!h){let Me=Ie-q/2,Se=tt-q/2,ge=vt+q,se=$t+q;U=new Path2D,U.rect(
Me,Se,ge,se)}h?Ei(N,q,k.dash,k.cap,I,w,S,$,M):Fd(d,N,q,k.dash,k.cap,I,w,S,$,U,M),ce&&f.translate(-j,-j)}function Fd(d,h,k,w,S,M,$,N,I,q,U){let j=!1;I!=0&&E.forEach((ce,Me)=>{if(ce.series[0]==d){let Se=v[ce.
series[1]],ge=t[ce.series[1]],se=(Se._paths||Wr).band;ps(se)&&(se=ce.dir==1?se[0]:se[1]);let ee,Ue=null;Se.show&&se&&nm(ge,dt,ht)?(Ue=ce.fill(n,Me)||M,ee=Se._paths.clip):se=null,Ei(h,k,w,S,Ue,$,N,I,q,
U,ee,se),j=!0}}),j||Ei(h,k,w,S,M,$,N,I,q,U)}let za=fr|wl;function Ei(d,h,k,w,S,M,$,N,I,q,U,j){Oa(d,h,k,w,S),(I||q||j)&&(f.save(),I&&f.clip(I),q&&f.clip(q)),j?(N&za)==za?(f.clip(j),U&&f.clip(U),io(S,$),
oo(d,M,h)):N&wl?(io(S,$),f.clip(j),oo(d,M,h)):N&fr&&(f.save(),f.clip(j),U&&f.clip(U),io(S,$),f.restore(),oo(d,M,h)):(io(S,$),oo(d,M,h)),(I||q||j)&&f.restore()}function oo(d,h,k){k>0&&(h instanceof Map?
h.forEach((w,S)=>{f.strokeStyle=ro=S,f.stroke(w)}):h!=null&&d&&f.stroke(h))}function io(d,h){h instanceof Map?h.forEach((k,w)=>{f.fillStyle=Xs=w,f.fill(k)}):h!=null&&d&&f.fill(h)}function zd(d,h,k,w){
let S=C[d],M;if(w<=0)M=[0,0];else{let $=S._space=S.space(n,d,h,k,w),N=S._incrs=S.incrs(n,d,h,k,w,$);M=vg(h,k,N,w,$)}return S._found=M}function Ai(d,h,k,w,S,M,$,N,I,q){let U=$%2/2;y==1&&f.translate(U,U),
Oa(N,$,I,q,N),f.beginPath();let j,ce,Me,Se,ge=S+(w==0||w==3?-M:M);k==0?(ce=S,Se=ge):(j=S,Me=ge);for(let se=0;se<d.length;se++)h[se]!=null&&(k==0?j=Me=d[se]:ce=Se=d[se],f.moveTo(j,ce),f.lineTo(Me,Se));
f.stroke(),y==1&&f.translate(-U,-U)}function Hd(d){let h=!0;return C.forEach((k,w)=>{if(!k.show)return;let S=T[k.scale];if(S.min==null){k._show&&(h=!1,k._show=!1,qs(!1));return}else k._show||(h=!1,k._show=
!0,qs(!1));let M=k.side,$=M%2,{min:N,max:I}=S,[q,U]=zd(w,N,I,$==0?ae:X);if(U==0)return;let j=S.distr==2,ce=k._splits=k.splits(n,w,N,I,q,U,j),Me=S.distr==2?ce.map(ee=>yn[ee]):ce,Se=S.distr==2?yn[ce[1]]-
yn[ce[0]]:q,ge=k._values=k.values(n,k.filter(n,Me,w,U,Se),w,U,Se);k._rotate=M==2?k.rotate(n,ge,w,U):0;let se=k._size;k._size=gn(k.size(n,ge,w,d)),se!=null&&k._size!=se&&(h=!1)}),h}function Wd(d){let h=!0;
return Na.forEach((k,w)=>{let S=k(n,w,ks,d);S!=ns[w]&&(h=!1),ns[w]=S}),h}function Jd(){for(let d=0;d<C.length;d++){let h=C[d];if(!h.show||!h._show)continue;let k=h.side,w=k%2,S,M,$=h.stroke(n,d),N=k==
0||k==3?-1:1,[I,q]=h._found;if(h.label!=null){let Ft=h.labelGap*N,en=ut((h._lpos+Ft)*$e);Ia(h.labelFont[0],$,"center",k==2?"top":Zc),f.save(),w==1?(S=M=0,f.translate(en,ut(tt+$t/2)),f.rotate((k==3?-Ao:
Ao)/2)):(S=ut(Ie+vt/2),M=en);let xs=Wu(h.label)?h.label(n,d,I,q):h.label;f.fillText(xs,S,M),f.restore()}if(q==0)continue;let U=T[h.scale],j=w==0?vt:$t,ce=w==0?Ie:tt,Me=h._splits,Se=U.distr==2?Me.map(Ft=>yn[Ft]):
Me,ge=U.distr==2?yn[Me[1]]-yn[Me[0]]:I,se=h.ticks,ee=h.border,Ue=se.show?se.size:0,nt=ut(Ue*$e),_t=ut((h.alignTo==2?h._size-Ue-h.gap:h.gap)*$e),De=h._rotate*-Ao/180,st=b(h._pos*$e),Yt=(nt+_t)*N,Bt=st+
Yt;M=w==0?Bt:0,S=w==1?Bt:0;let fn=h.font[0],xn=h.align==1?ir:h.align==2?il:De>0?ir:De<0?il:w==0?"center":k==3?il:ir,Ln=De||w==1?"middle":k==2?"top":Zc;Ia(fn,$,xn,Ln);let Zt=h.font[1]*h.lineGap,dn=Me.map(
Ft=>b(l(Ft,U,j,ce))),vn=h._values;for(let Ft=0;Ft<vn.length;Ft++){let en=vn[Ft];if(en!=null){w==0?S=dn[Ft]:M=dn[Ft],en=""+en;let xs=en.indexOf(`
`)==-1?[en]:en.split(/\n/gm);for(let zt=0;zt<xs.length;zt++){let oc=xs[zt];De?(f.save(),f.translate(S,M+zt*Zt),f.rotate(De),f.fillText(oc,0,0),f.restore()):f.fillText(oc,S,M+zt*Zt)}}}se.show&&Ai(dn,se.
filter(n,Se,d,q,ge),w,k,st,nt,ze(se.width*$e,3),se.stroke(n,d),se.dash,se.cap);let On=h.grid;On.show&&Ai(dn,On.filter(n,Se,d,q,ge),w,w==0?2:1,w==0?tt:Ie,w==0?$t:vt,ze(On.width*$e,3),On.stroke(n,d),On.
dash,On.cap),ee.show&&Ai([st],[1],w==0?1:0,w==0?1:2,w==1?tt:Ie,w==1?$t:vt,ze(ee.width*$e,3),ee.stroke(n,d),ee.dash,ee.cap)}bt("drawAxes")}function qs(d){v.forEach((h,k)=>{k>0&&(h._paths=null,d&&(r==1?
(h.min=null,h.max=null):h.facets.forEach(w=>{w.min=null,w.max=null})))})}let lo=!1,$i=!1,Tr=[];function Xd(){$i=!1;for(let d=0;d<Tr.length;d++)bt(...Tr[d]);Tr.length=0}function Gs(){lo||(gm(Ha),lo=!0)}
function qd(d,h=!1){lo=!0,$i=h,d(n),Ha(),h&&Tr.length>0&&queueMicrotask(Xd)}n.batch=qd;function Ha(){if(qn&&(Id(),qn=!1),Fs&&(Ed(),Fs=!1),Rt){if(Ve(m,ir,he),Ve(m,"top",Pe),Ve(m,Br,ae),Ve(m,Fr,X),Ve(_,
ir,he),Ve(_,"top",Pe),Ve(_,Br,ae),Ve(_,Fr,X),Ve(g,Br,Qt),Ve(g,Fr,Xn),p.width=ut(Qt*$e),p.height=ut(Xn*$e),C.forEach(({_el:d,_show:h,_size:k,_pos:w,side:S})=>{if(d!=null)if(h){let M=S===3||S===0?k:0,$=S%
2==1;Ve(d,$?"left":"top",w-M),Ve(d,$?"width":"height",k),Ve(d,$?"top":"left",$?Pe:he),Ve(d,$?"height":"width",$?X:ae),ml(d,As)}else rn(d,As)}),ro=Xs=yi=vi=Si=Ti=Pi=Mi=xi=null,Ut=1,Cr(!0),he!=Qe||Pe!=Oe||
ae!=At||X!=et){qs(!1);let d=ae/At,h=X/et;if(ft&&!bs&&Q.left>=0){Q.left*=d,Q.top*=h,Us&&zn(Us,ut(Q.left),0,ae,X),Vs&&zn(Vs,0,ut(Q.top),ae,X);for(let k=0;k<pn.length;k++){let w=pn[k];w!=null&&(Ws[k]*=d,
Js[k]*=h,zn(w,gn(Ws[k]),gn(Js[k]),ae,X))}}if(Ge.show&&!no&&Ge.left>=0&&Ge.width>0){Ge.left*=d,Ge.width*=d,Ge.top*=h,Ge.height*=h;for(let k in Di)Ve(Qs,k,Ge[k])}Qe=he,Oe=Pe,At=ae,et=X}bt("setSize"),Rt=
!1}Qt>0&&Xn>0&&(f.clearRect(0,0,p.width,p.height),bt("drawClear"),F.forEach(d=>d()),bt("draw")),Ge.show&&no&&(ao(Ge),no=!1),ft&&bs&&(ys(null,!0,!1),bs=!1),de.show&&de.live&&un&&(Oi(),un=!1),c||(c=!0,n.
status=1,bt("ready")),Sr=!1,lo=!1}n.redraw=(d,h)=>{Fs=h||!1,d!==!1?rs(P,A.min,A.max):Gs()};function Ri(d,h){let k=T[d];if(k.from==null){if(St==0){let w=k.range(n,h.min,h.max,d);h.min=w[0],h.max=w[1]}if(h.
min>h.max){let w=h.min;h.min=h.max,h.max=w}if(St>1&&h.min!=null&&h.max!=null&&h.max-h.min<1e-16)return;d==P&&k.distr==2&&St>0&&(h.min=Cn(h.min,t[0]),h.max=Cn(h.max,t[0]),h.min==h.max&&h.max++),G[d]=h,
qn=!0,Gs()}}n.setScale=Ri;let Ni,Li,Us,Vs,Wa,Ja,js,Ks,Xa,qa,qe,je,ss=!1,Tt=Q.drag,mt=Tt.x,gt=Tt.y;ft&&(Q.x&&(Ni=mn(zh,_)),Q.y&&(Li=mn(Hh,_)),A.ori==0?(Us=Ni,Vs=Li):(Us=Li,Vs=Ni),qe=Q.left,je=Q.top);let Ge=n.
select=lt({show:!0,over:!0,left:0,width:0,top:0,height:0},e.select),Qs=Ge.show?mn(Fh,Ge.over?_:m):null;function ao(d,h){if(Ge.show){for(let k in d)Ge[k]=d[k],k in Di&&Ve(Qs,k,d[k]);h!==!1&&bt("setSele\
ct")}}n.setSelect=ao;function Gd(d){if(v[d].show)We&&ml(ne[d],As);else if(We&&rn(ne[d],As),ft){let k=Hs?pn[0]:pn[d];k!=null&&zn(k,-10,-10,ae,X)}}function rs(d,h,k){Ri(d,{min:h,max:k})}function Rn(d,h,k,w){
h.focus!=null&&Qd(d),h.show!=null&&v.forEach((S,M)=>{M>0&&(d==M||d==null)&&(S.show=h.show,Gd(M),r==2?(rs(S.facets[0].scale,null,null),rs(S.facets[1].scale,null,null)):rs(S.scale,null,null),Gs())}),k!==
!1&&bt("setSeries",d,h),w&&Er("setSeries",n,d,h)}n.setSeries=Rn;function Ud(d,h){lt(E[d],h)}function Vd(d,h){d.fill=we(d.fill||null),d.dir=Te(d.dir,-1),h=h??E.length,E.splice(h,0,d)}function jd(d){d==
null?E.length=0:E.splice(d,1)}n.addBand=Vd,n.setBand=Ud,n.delBand=jd;function Kd(d,h){v[d].alpha=h,ft&&pn[d]!=null&&(pn[d].style.opacity=h),We&&ne[d]&&(ne[d].style.opacity=h)}let Gn,os,ws,Ys={focus:!0};
function Qd(d){if(d!=ws){let h=d==null,k=$n.alpha!=1;v.forEach((w,S)=>{if(r==1||S>0){let M=h||S==0||S==d;w._focus=h?null:M,k&&Kd(S,M?1:$n.alpha)}}),ws=d,k&&Gs()}}We&&zs&&Le(su,ve,d=>{Q._lock||(_s(d),ws!=
null&&Rn(null,Ys,!0,it.setSeries))});function Nn(d,h,k){let w=T[h];k&&(d=d/$e-(w.ori==1?Pe:he));let S=ae;w.ori==1&&(S=X,d=S-d),w.dir==-1&&(d=S-d);let M=w._min,$=w._max,N=d/S,I=M+($-M)*N,q=w.distr;return q==
3?cr(10,I):q==4?rm(I,w.asinh):q==100?w.bwd(I):I}function Yd(d,h){let k=Nn(d,P,h);return Cn(k,t[0],dt,ht)}n.valToIdx=d=>Cn(d,t[0]),n.posToIdx=Yd,n.posToVal=Nn,n.valToPos=(d,h,k)=>T[h].ori==0?o(d,T[h],k?
vt:ae,k?Ie:0):i(d,T[h],k?$t:X,k?tt:0),n.setCursor=(d,h,k)=>{qe=d.left,je=d.top,ys(null,h,k)};function Ga(d,h){Ve(Qs,ir,Ge.left=d),Ve(Qs,Br,Ge.width=h)}function Ua(d,h){Ve(Qs,"top",Ge.top=d),Ve(Qs,Fr,Ge.
height=h)}let Pr=A.ori==0?Ga:Ua,Mr=A.ori==1?Ga:Ua;function Zd(){if(We&&de.live)for(let d=r==2?1:0;d<v.length;d++){if(d==0&&Dt)continue;let h=de.values[d],k=0;for(let w in h)xt[d][k++].firstChild.nodeValue=
h[w]}}function Oi(d,h){if(d!=null&&(d.idxs?d.idxs.forEach((k,w)=>{ue[w]=k}):am(d.idx)||ue.fill(d.idx),de.idx=ue[0]),We&&de.live){for(let k=0;k<v.length;k++)(k>0||r==1&&!Dt)&&eh(k,ue[k]);Zd()}un=!1,h!==
!1&&bt("setLegend")}n.setLegend=Oi;function eh(d,h){let k=v[d],w=d==0&&V==2?yn:t[d],S;Dt?S=k.values(n,d,h)??_n:(S=k.value(n,h==null?null:w[h],d,h),S=S==null?_n:{_:S}),de.values[d]=S}function ys(d,h,k){
Xa=qe,qa=je,[qe,je]=Q.move(n,qe,je),Q.left=qe,Q.top=je,ft&&(Us&&zn(Us,ut(qe),0,ae,X),Vs&&zn(Vs,0,ut(je),ae,X));let w,S=dt>ht;Gn=Fe,os=null;let M=A.ori==0?ae:X,$=A.ori==1?ae:X;if(qe<0||St==0||S){w=Q.idx=
null;for(let N=0;N<v.length;N++){let I=pn[N];I!=null&&zn(I,-10,-10,ae,X)}zs&&Rn(null,Ys,!0,d==null&&it.setSeries),de.live&&(ue.fill(w),un=!0)}else{let N,I,q;r==1&&(N=A.ori==0?qe:je,I=Nn(N,P),w=Q.idx=Cn(
I,t[0],dt,ht),q=R(t[0][w],A,M,0));let U=-10,j=-10,ce=0,Me=0,Se=!0,ge="",se="";for(let ee=r==2?1:0;ee<v.length;ee++){let Ue=v[ee],nt=ue[ee],_t=nt==null?null:r==1?t[ee][nt]:t[ee][1][nt],De=Q.dataIdx(n,ee,
w,I),st=De==null?null:r==1?t[ee][De]:t[ee][1][De];if(un=un||st!=_t||De!=nt,ue[ee]=De,ee>0&&Ue.show){let Yt=De==null?-10:De==w?q:R(r==1?t[0][De]:t[ee][0][De],A,M,0),Bt=st==null?-10:J(st,r==1?T[Ue.scale]:
T[Ue.facets[1].scale],$,0);if(zs&&st!=null){let fn=A.ori==1?qe:je,xn=pt($n.dist(n,ee,De,Bt,fn));if(xn<Gn){let Ln=$n.bias;if(Ln!=0){let Zt=Nn(fn,Ue.scale),dn=st>=0?1:-1,vn=Zt>=0?1:-1;vn==dn&&(vn==1?Ln==
1?st>=Zt:st<=Zt:Ln==1?st<=Zt:st>=Zt)&&(Gn=xn,os=ee)}else Gn=xn,os=ee}}if(un||Hs){let fn,xn;A.ori==0?(fn=Yt,xn=Bt):(fn=Bt,xn=Yt);let Ln,Zt,dn,vn,On,Ft,en=!0,xs=Nt.bbox;if(xs!=null){en=!1;let zt=xs(n,ee);
dn=zt.left,vn=zt.top,Ln=zt.width,Zt=zt.height}else dn=fn,vn=xn,Ln=Zt=Nt.size(n,ee);if(Ft=Nt.fill(n,ee),On=Nt.stroke(n,ee),Hs)ee==os&&Gn<=$n.prox&&(U=dn,j=vn,ce=Ln,Me=Zt,Se=en,ge=Ft,se=On);else{let zt=pn[ee];
zt!=null&&(Ws[ee]=dn,Js[ee]=vn,uu(zt,Ln,Zt,en),au(zt,Ft,On),zn(zt,gn(dn),gn(vn),ae,X))}}}}if(Hs){let ee=$n.prox,Ue=ws==null?Gn<=ee:Gn>ee||os!=ws;if(un||Ue){let nt=pn[0];nt!=null&&(Ws[0]=U,Js[0]=j,uu(nt,
ce,Me,Se),au(nt,ge,se),zn(nt,gn(U),gn(j),ae,X))}}}if(Ge.show&&ss)if(d!=null){let[N,I]=it.scales,[q,U]=it.match,[j,ce]=d.cursor.sync.scales,Me=d.cursor.drag;if(mt=Me._x,gt=Me._y,mt||gt){let{left:Se,top:ge,
width:se,height:ee}=d.select,Ue=d.scales[j].ori,nt=d.posToVal,_t,De,st,Yt,Bt,fn=N!=null&&q(N,j),xn=I!=null&&U(I,ce);fn&&mt?(Ue==0?(_t=Se,De=se):(_t=ge,De=ee),st=T[N],Yt=R(nt(_t,j),st,M,0),Bt=R(nt(_t+De,
j),st,M,0),Pr(En(Yt,Bt),pt(Bt-Yt))):Pr(0,M),xn&&gt?(Ue==1?(_t=Se,De=se):(_t=ge,De=ee),st=T[I],Yt=J(nt(_t,ce),st,$,0),Bt=J(nt(_t+De,ce),st,$,0),Mr(En(Yt,Bt),pt(Bt-Yt))):Mr(0,$)}else Bi()}else{let N=pt(
Xa-Wa),I=pt(qa-Ja);if(A.ori==1){let ce=N;N=I,I=ce}mt=Tt.x&&N>=Tt.dist,gt=Tt.y&&I>=Tt.dist;let q=Tt.uni;q!=null?mt&&gt&&(mt=N>=q,gt=I>=q,!mt&&!gt&&(I>N?gt=!0:mt=!0)):Tt.x&&Tt.y&&(mt||gt)&&(mt=gt=!0);let U,
j;mt&&(A.ori==0?(U=js,j=qe):(U=Ks,j=je),Pr(En(U,j),pt(j-U)),gt||Mr(0,$)),gt&&(A.ori==1?(U=js,j=qe):(U=Ks,j=je),Mr(En(U,j),pt(j-U)),mt||Pr(0,M)),!mt&&!gt&&(Pr(0,0),Mr(0,0))}if(Tt._x=mt,Tt._y=gt,d==null){
if(k){if(rc!=null){let[N,I]=it.scales;it.values[0]=N!=null?Nn(A.ori==0?qe:je,N):null,it.values[1]=I!=null?Nn(A.ori==1?qe:je,I):null}Er(ll,n,qe,je,ae,X,w)}if(zs){let N=k&&it.setSeries,I=$n.prox;ws==null?
Gn<=I&&Rn(os,Ys,!0,N):Gn>I?Rn(null,Ys,!0,N):os!=ws&&Rn(os,Ys,!0,N)}}un&&(de.idx=w,Oi()),h!==!1&&bt("setCursor")}let is=null;Object.defineProperty(n,"rect",{get(){return is==null&&Cr(!1),is}});function Cr(d=!1){
d?is=null:(is=_.getBoundingClientRect(),bt("syncRect",is))}function Va(d,h,k,w,S,M,$){Q._lock||ss&&d!=null&&d.movementX==0&&d.movementY==0||(Ii(d,h,k,w,S,M,$,!1,d!=null),d!=null?ys(null,!0,!0):ys(h,!0,
!1))}function Ii(d,h,k,w,S,M,$,N,I){if(is==null&&Cr(!1),_s(d),d!=null)k=d.clientX-is.left,w=d.clientY-is.top;else{if(k<0||w<0){qe=-10,je=-10;return}let[q,U]=it.scales,j=h.cursor.sync,[ce,Me]=j.values,
[Se,ge]=j.scales,[se,ee]=it.match,Ue=h.axes[0].side%2==1,nt=A.ori==0?ae:X,_t=A.ori==1?ae:X,De=Ue?M:S,st=Ue?S:M,Yt=Ue?w:k,Bt=Ue?k:w;if(Se!=null?k=se(q,Se)?l(ce,T[q],nt,0):-10:k=nt*(Yt/De),ge!=null?w=ee(
U,ge)?l(Me,T[U],_t,0):-10:w=_t*(Bt/st),A.ori==1){let fn=k;k=w,w=fn}}I&&(h==null||h.cursor.event.type==ll)&&((k<=1||k>=ae-1)&&(k=Cs(k,ae)),(w<=1||w>=X-1)&&(w=Cs(w,X))),N?(Wa=k,Ja=w,[js,Ks]=Q.move(n,k,w)):
(qe=k,je=w)}let Di={width:0,height:0,left:0,top:0};function Bi(){ao(Di,!1)}let ja,Ka,Qa,Ya;function Za(d,h,k,w,S,M,$){ss=!0,mt=gt=Tt._x=Tt._y=!1,Ii(d,h,k,w,S,M,$,!0,!1),d!=null&&(Le(al,dl,ec,!1),Er(tu,
n,js,Ks,ae,X,null));let{left:N,top:I,width:q,height:U}=Ge;ja=N,Ka=I,Qa=q,Ya=U}function ec(d,h,k,w,S,M,$){ss=Tt._x=Tt._y=!1,Ii(d,h,k,w,S,M,$,!1,!0);let{left:N,top:I,width:q,height:U}=Ge,j=q>0||U>0,ce=ja!=
N||Ka!=I||Qa!=q||Ya!=U;if(j&&ce&&ao(Ge),Tt.setScale&&j&&ce){let Me=N,Se=q,ge=I,se=U;if(A.ori==1&&(Me=I,Se=U,ge=N,se=q),mt&&rs(P,Nn(Me,P),Nn(Me+Se,P)),gt)for(let ee in T){let Ue=T[ee];ee!=P&&Ue.from==null&&
Ue.min!=Fe&&rs(ee,Nn(ge+se,ee),Nn(ge,ee))}Bi()}else Q.lock&&(Q._lock=!Q._lock,ys(h,!0,d!=null));d!=null&&(Gt(al,dl),Er(al,n,qe,je,ae,X,null))}function th(d,h,k,w,S,M,$){if(Q._lock)return;_s(d);let N=ss;
if(ss){let I=!0,q=!0,U=10,j,ce;A.ori==0?(j=mt,ce=gt):(j=gt,ce=mt),j&&ce&&(I=qe<=U||qe>=ae-U,q=je<=U||je>=X-U),j&&I&&(qe=qe<js?0:ae),ce&&q&&(je=je<Ks?0:X),ys(null,!0,!0),ss=!1}qe=-10,je=-10,ue.fill(null),
ys(null,!0,!0),N&&(ss=N)}function tc(d,h,k,w,S,M,$){Q._lock||(_s(d),wi(),Bi(),d!=null&&Er(ru,n,qe,je,ae,X,null))}function nc(){C.forEach(Sg),ki(n.width,n.height,!0)}$s($o,ar,nc);let Zs={};Zs.mousedown=
Za,Zs.mousemove=Va,Zs.mouseup=ec,Zs.dblclick=tc,Zs.setSeries=(d,h,k,w)=>{let S=it.match[2];k=S(n,h,k),k!=-1&&Rn(k,w,!0,!1)},ft&&(Le(tu,_,Za),Le(ll,_,Va),Le(nu,_,d=>{_s(d),Cr(!1)}),Le(su,_,th),Le(ru,_,
tc),yl.add(n),n.syncRect=Cr);let co=n.hooks=e.hooks||{};function bt(d,h,k){$i?Tr.push([d,h,k]):d in co&&co[d].forEach(w=>{w.call(null,n,h,k)})}(e.plugins||[]).forEach(d=>{for(let h in d.hooks)co[h]=(co[h]||
[]).concat(d.hooks[h])});let sc=(d,h,k)=>k,it=lt({key:null,setSeries:!1,filters:{pub:mu,sub:mu},scales:[P,v[1]?v[1].scale:null],match:[gu,gu,sc],values:[null,null]},Q.sync);it.match.length==2&&it.match.
push(sc),Q.sync=it;let rc=it.key,Fi=fp(rc);function Er(d,h,k,w,S,M,$){it.filters.pub(d,h,k,w,S,M,$)&&Fi.pub(d,h,k,w,S,M,$)}Fi.sub(n);function nh(d,h,k,w,S,M,$){it.filters.sub(d,h,k,w,S,M,$)&&Zs[d](null,
h,k,w,S,M,$)}n.pub=nh;function sh(){Fi.unsub(n),yl.delete(n),qt.clear(),gl($o,ar,nc),u.remove(),ve?.remove(),bt("destroy")}n.destroy=sh;function zi(){bt("init",e,t),La(t||e.data,!1),G[P]?Ri(P,G[P]):wi(),
no=Ge.show&&(Ge.width>0||Ge.height>0),bs=un=!0,ki(e.width,e.height)}return v.forEach(Ra),C.forEach(Od),s?s instanceof HTMLElement?(s.appendChild(u),zi()):s(n,zi):zi(),n}Ct.assign=lt;Ct.fmtNum=Cl;Ct.rangeNum=
Ro;Ct.rangeLog=Oo;Ct.rangeAsinh=Pl;Ct.orient=Ns;Ct.pxRatio=$e;Ct.join=mm;Ct.fmtDate=Al,Ct.tzDate=Pm;Ct.sync=fp;{Ct.addGap=ag,Ct.clipGaps=Bo;let e=Ct.paths={points:_p};e.linear=wp,e.stepped=pg,e.bars=fg,
e.spline=hg}var Tg=[1,2,5,10,15,30],Pg=[1,2,5,10,15,30,60,120,180,360,720,1440,2880,4320,10080],Xr=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function Mg(e){let t=new Date(1e3*e),s=t.
toLocaleTimeString("en-GB",{timeStyle:e%60?"medium":"short"});return s==="00:00"?t.toLocaleDateString("en-GB",{day:"numeric",month:"short"}):s}function Ls({title:e,times:t,series:s,format:n,isMeasured:r,
dragged:o}){let[i,l]=sr(),c=Wt(void 0),[u,p]=W(null),f=[t,...s.map(({values:_})=>_)];Pt(()=>{if(!i.current||l===0)return;let _={stroke:()=>Xr("muted"),font:`11px ${Xr("font")}`,ticks:{show:!1}},y=new Ct(
{width:l,height:i.current.clientHeight,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!!o,setScale:!1,dist:5},points:o?{}:{show:!1}},scales:{x:{range:(b,x,v)=>[Math.min(x,v-(o?2:60)),v]},y:r?
{}:{range:(b,x,v)=>[0,Math.max(4,v*1.15)]}},axes:[{..._,size:22,space:60,incrs:[...o?Tg:[],...Pg.map(b=>60*b)],grid:{show:!1},values:(b,x)=>x.map(Mg)},{..._,size:r?52:40,space:r?20:28,grid:{stroke:()=>Xr(
"line"),width:1},values:(b,x)=>x.map(n)}],series:[{},...s.map(({colour:b},x)=>({stroke:({data:v})=>Xr(Array.from(v[x+1]??[]).some(Boolean)?b:"muted"),fill:()=>`color-mix(in srgb, ${Xr(b)} ${r?0:10}%, \
transparent)`,width:1.75,spanGaps:!0,points:{show:!1}}))],hooks:{setCursor:[({cursor:b})=>p(b.idx??null)],setSelect:[({select:{left:b,width:x}})=>x>0&&o?.(y.posToVal(b,"x"),y.posToVal(b+x,"x"))]}},f,i.
current);return c.current=y,()=>y.destroy()},[l]),Pt(()=>c.current?.setData(f),[t,s]);let g=({values:_})=>{let y=u===null?_.findLast(b=>b!==null):_[u];return y==null?"\u2013":n(y)},m=s.map(({name:_,values:y})=>`${_||
e} at most ${n(y.some(b=>b!==null)?Math.max(...y.filter(b=>b!==null)):0)}`);return a("figure",{class:o?"chart large":"chart",children:[a("figcaption",{children:[a("h3",{children:e}),s.map(_=>a("span",
{class:`key ${_.values.some(Boolean)?_.colour:"plain"}`,children:[a("b",{children:g(_)})," ",_.name]},_.name)),o&&a("time",{children:nn(1e3*(t.at(u??-1)??0))})]}),a("div",{ref:i,role:"img","aria-label":m.
join(", ")})]})}var qr=10,Cg=3600,Hn=new Map;async function Eg(){let e=()=>[...Hn.values()].map(r=>r.at(-1)?.[0]??0),t=Hn.size>0?Math.min(...e()):0,{nodes:s}=await re("GET",`history?scope=cluster&after=${t}`);for(let[
r,o]of Object.entries(s)){let i=Hn.get(r)?.filter(([l])=>l<(o[0]?.[0]??1/0))??[];Hn.set(r,[...i,...o])}let n=Math.max(...e())-Cg;for(let[r,o]of Hn){let i=o.filter(([l])=>l>n);i.length>0?Hn.set(r,i):Hn.
delete(r)}return Hn}function Wo({node:e}){wt("history",()=>1e3*qr-(Date.now()-500)%(1e3*qr),Eg);let t=e?Hn.get(e)??[]:[...Hn.values()].flat(),s=[...Map.groupBy(t,([i])=>i)].sort(([i],[l])=>i-l),n=s.map(
([i])=>i),r=(i,l=1)=>s.map(([,c])=>rt(c.map(u=>u[i]))/l),o=Or(jn(fe().overview.nodes.filter(({name:i})=>!e||i===e))).total;return a(Y,{title:"The last hour",children:n.length<2?a(H,{children:"The curv\
es begin within 20 seconds."}):a("div",{class:"charts",children:[a(Ls,{title:"Messages a second",times:n,format:tn,series:[{name:"in",colour:"accent",values:r(1,qr)},{name:"out",colour:"second",values:r(
2,qr)}]}),a(Ls,{title:"Clients",times:n,format:tn,series:[{name:"connected",colour:"accent",values:r(5)}]}),a(Ls,{title:"Backlogs",times:[...n,(n.at(-1)??0)+qr/2],format:tn,series:[{name:"waiting",colour:"\
second",values:[...r(6),o]}]}),a(Ls,{title:"Losses in 10 s",times:n,format:tn,series:[{name:"dropped",colour:"warn",values:r(3)},{name:"lost",colour:"bad",values:r(4)}]})]})})}var Sp={converged:"good","catching up":"warn",partitioned:"bad"},Dl=12,Bl=6;function Tp(){let{overview:e,isCurrent:t}=fe(),{state:s}=e.convergence;return a("span",{class:`cluster-state ${t?Sp[s]:"plai\
n"}`,children:t?s:"unknown"})}var Pp=({seconds:e})=>Ae(Math.max(1e3,1e3*e));function Mp(){let{overview:e,isCurrent:t}=fe(),{convergence:s}=e,n=s.recent.map(({cause:r,ended_ms:o,seconds:i,partitioned_seconds:l})=>[
a("time",{children:Yi(o)}),r==="heal"?`the heal of a partition of ${Zi(l)}`:`a ${r}`,Zi(i)]);return a(Y,{title:"Convergence",aside:t&&a("span",{children:[a(ke,{tone:Sp[s.state],children:s.state})," ",
a("small",{children:["since ",Yi(s.since_ms)]})]}),children:[t?a(Ag,{...s}):a(H,{children:"The state is unknown until the node answers."}),a("div",{class:"recent",children:[n.length>0&&a("h3",{children:"\
Recent convergences"}),a(te,{columns:["Ended","After","#Took"],rows:n,empty:"No recent convergences."})]})]})}function Ag({state:e,unreachable:t,stopped:s,unanswered:n,lags:r}){let o=r.slice(0,Bl).map(
({node:i,origin:l,table:c,changes:u,seconds:p})=>[a(Ne,{name:i}),a(z,{children:["lacks ",Ee(u,"change")," of ",a(Ne,{name:l})]}),`in ${c}`,Ae(1e3*p)]);return a(z,{children:[e==="converged"&&a("p",{children:[
"No change is overdue",n.length>0?" on the nodes that have reported":" on any node","."]}),a(Fl,{title:"Unreachable",nodes:t}),a(Fl,{title:"Stopped",nodes:s}),a(Fl,{title:"No report",nodes:n}),o.length>
0&&a("div",{class:"lags",children:[a(te,{columns:["Node","Lag","Table","#For"],rows:o,empty:""}),r.length>Bl&&a(H,{children:`These are the ${Bl} oldest lags.`})]})]})}function Fl({title:e,nodes:t}){return t.
length===0?null:a("p",{class:"names",children:[a("b",{children:[e,":"]})," ",t.slice(0,Dl).map(s=>a(Ne,{name:s},s)),t.length>Dl&&`and ${Ee(t.length-Dl,"other")}`]})}function zl(e,t,{overview:s,rates:n}){let r=(u,p=0)=>({node:e,origin:t,kind:u,changes:p}),o=n.get(t.name)?.newChanges??0;if(e===t)return o>0?r("new",o):r("self");let i=s.convergence.lags.filter(u=>u.node===
e.name&&u.origin===t.name),l=Math.max(t.report?.unconfirmed_changes?.[e.name]??0,e.report?.stats.peers.find(u=>u.node===t.name)?.lag_ops??0,rt(i.map(u=>u.changes))),c=[sn(e,s),sn(t,s)];return c.includes(
"stopped")?r("stopped"):c.includes("unreachable")||Cp(e,t)||Cp(t,e)?r("unreachable",l):i.length>0?r("overdue",l):l>0?r("transit",l):e.site!==t.site||!t.report?.convergence?r(e.report?"unconfirmed":"un\
known"):o>0?r("new",o):r("confirmed")}var Cp=(e,t)=>e.report?.convergence?.unreachable.includes(t.name)??!1;function Ep(e){let{nodes:t,convergence:s}=e.overview,n=new Map(t.map(i=>[i.name,i])),r=[...s.
lags.map(({node:i,origin:l})=>[i,l]),...t.flatMap(({name:i,report:l})=>(l?.convergence?.unreachable??[]).map(c=>[c,i]))],o=new Map;for(let i of r){let[l,c]=i.map(u=>n.get(u));l&&c&&o.set(i.join(" "),zl(
l,c,e))}return[...o.values()].filter(({node:i,kind:l,changes:c})=>l==="overdue"||l==="unreachable"&&(c>0||sn(i,e.overview)!==l)).sort((i,l)=>l.changes-i.changes)}var $p=32,Rp=12,$g=96,Rg=26,Ng=90,Hl=10,Ap={self:["\xB7"],confirmed:["\u2713","has all"],new:["","has new routes","+1"],unconfirmed:["\u25CB","lacks none that it knows of"],transit:["","in transit","1"],
overdue:["!","overdue","1"],unreachable:["\xD7","unreachable"],stopped:["\u2013","stopped"],unknown:["?","no report"]},Np=e=>e>Rp&&e<=$p;function Lp(){let{overview:e,isCurrent:t}=fe(),[s,n]=sr(),r=e.nodes.
length,o=(n-$g)/r,i=()=>t?r<2?a(H,{children:"A single node has no peers to send its changes to."}):r<=$p&&o>=Rg?a(Lg,{cellWidth:o}):a(Ig,{}):a(H,{children:"The spread of changes is unknown until the n\
ode answers."});return a(Y,{title:"Gossip",children:a("div",{ref:s,class:"gossip",children:n>0&&i()})})}function Lg({cellWidth:e}){let t=fe(),s=t.overview.nodes.toSorted((l,c)=>l.site.localeCompare(c.
site)||rr(l,c)),n=s.map(l=>({node:l,pairs:s.map(c=>zl(l,c,t))})),r=new Set(["confirmed","new","transit",...n.flatMap(({pairs:l})=>l.map(c=>c.kind))]),o=l=>vo(Ze(l).replace(/ \((.*)\)$/," $1"),13),i=s.
length>Rp;return a(z,{children:[a("table",{class:`matrix ${e<Ng?"turned":""} ${i?"dense":""}`,children:[a("caption",{class:"note",children:"How many changes of the column's node the row's node lacks."}),
a("thead",{children:a("tr",{children:[a("td",{}),s.map(({name:l})=>a("th",{scope:"col",title:l,children:a("span",{children:o(l)})},l))]})}),a("tbody",{children:n.map(({node:{name:l},pairs:c})=>a("tr",
{children:[a("th",{scope:"row",children:a("a",{href:be("nodes",l),title:l,children:o(l)})}),c.map(u=>a("td",{class:`pair ${u.kind}`,title:Og(u),children:u.changes>0?`${u.kind==="new"?"+":""}${Nc(u.changes)}`:
Ap[u.kind][0]},u.origin.name))]},l))})]}),a("p",{class:"pair-legend",children:Object.entries(Ap).map(([l,[c,u,p]])=>u&&r.has(l)&&a("span",{children:[a("span",{class:`pair ${l}`,children:p??c})," ",u]},
l))})]})}function Og(e){let[t,s]=[Ze(e.node.name),Ze(e.origin.name)],n=Ee(e.changes,"change");switch(e.kind){case"self":return;case"new":return e.node===e.origin?`${s} has just made ${n} of routes`:`${t}\
 has all changes of ${s}, which has just made ${n} of routes`;case"confirmed":return`${t} has all changes of ${s}`;case"unconfirmed":return`${t} has all changes of ${s} that it knows of`;case"transit":
return`${t} lacks ${n} of ${s}, in transit`;case"overdue":return`${t} lacks ${n} of ${s}, overdue`;case"unreachable":return e.changes>0?`${t} has not confirmed ${n} of ${s}: unreachable`:`${t} and ${s}\
: unreachable`;case"stopped":return`${e.node.state==="stopped"?t:s} is stopped`;case"unknown":return`No report from ${t}`}}function Ig(){let e=Ep(fe()),t=e.slice(0,Hl).map(({node:s,origin:n,kind:r,changes:o})=>[
a(Ne,{name:s.name}),a(z,{children:[o>0?`lacks ${Ee(o,"change")}`:"gets no changes"," of ",a(Ne,{name:n.name})]}),a(ke,{tone:r==="overdue"?"warn":"bad",children:r})]);return a(z,{children:[a(te,{columns:[
"Node","Lag","Reason"],rows:t,empty:"No node is known to be behind another one."}),e.length>Hl&&a(H,{children:`These are the worst ${Hl} of ${K(e.length)} pairs.`})]})}var Dg=6,Op=33,Bg=170,Fg=60,Dp=3,zg=[.5,.42,.58,.34,.66,.26,.74],Hg={name:"600 13.5px",detail:"12.5px",link:"600 11px"},Wl=document.createElement("canvas").getContext("2d"),Ip;function Bp(e,t){return Wl?
(Ip??=getComputedStyle(document.body).fontFamily,Wl.font=`${Hg[t]} ${Ip}`,Wl.measureText(e.replace(/\d/g,"0")).width):9*e.length}function Xl(e,t,s){let n=e.at(-1)??"",r=Array.from({length:Math.max(0,n.
length-3)},(o,i)=>vo(n,n.length-1-i));return[...e,...r].find(o=>Bp(o,t)<=s)??""}function Jo(e,{side:t,width:s}){let n=e.height/2+Dg+Op/2;return{x:e.x,y:e.y+(t==="above"?-n:n),width:s,height:Op}}function Fp(e,t,s){
let n=[...s],r=(o,i)=>{let l=Jo(o,{side:i,width:0}),c=t.flatMap((p,f)=>{if(p===o)return[];let g=Math.abs(p.x-o.x);return[Jl(l,p)?2*g-p.width:1/0,Jl(l,Jo(p,{side:n[f]??"below",width:0}))?g:1/0]}),u=2*Math.
min(o.x-e.x,e.x+e.width-o.x);return Math.max(0,Math.min(Bg,u,...c)-2*Dp)};return t.forEach((o,i)=>{let l=n[i]??"below",c=l==="above"?"below":"above";r(o,l)<Math.min(Fg,r(o,c))&&(n[i]=c)}),t.map((o,i)=>({
side:n[i]??"below",width:r(o,n[i]??"below")}))}function zp(e,t,s,n){let[r,o]=[s.x-t.x,s.y-t.y],i=Math.hypot(r,o)||1,l={width:Bp(e,"link")+2*Dp,height:14},c=[21,-21].map(u=>({x:t.x+r/2-o*u/i,y:t.y+o/2+
r*u/i}));return[...zg.map(u=>({x:t.x+r*u,y:t.y+o*u})),...c].map(u=>({...u,...l})).find(u=>!n.some(p=>Wg(u,p)))}var Jl=(e,t)=>2*Math.abs(e.y-t.y)<e.height+t.height,Wg=(e,t)=>Jl(e,t)&&2*Math.abs(e.x-t.x)<
e.width+t.width;var ds=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,gr=e=>e.loss+Number(e.silent);function Hp(e){let t=new Set(e.map(n=>n.name)),s=new Map;for(let n of e.flatMap(({report:r})=>r?.links??[])){let r=ds(n.from,n.to),
o=s.get(r);t.has(n.to)&&(!o||gr(n)>gr(o))&&s.set(r,n)}return[...s.values()]}function Wp(e){let t=e.length,s=e.flat().length;if(t<4||s===0||s>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let n=e.map((i,l)=>Jg(l,e));if(e.every(i=>i.length<=2)&&n[0]?.every(Number.isFinite)){let i=e.
findIndex(c=>c.length===1),l=[];for(let c=Math.max(i,0);c!==void 0;)l.push(c),c=e[c]?.find(u=>!l.includes(u));return{kind:i<0?"ring":"chain",order:l}}let r=Math.max(...n.flat().filter(Number.isFinite)),
o=Xg(n.map(i=>i.map(l=>Math.min(l,r+1))));return{kind:"free",points:qg(o,e)}}function Jg(e,t){let s=new Map([[e,0]]);for(let[n,r]of s)for(let o of t[n]??[])s.has(o)||s.set(o,r+1);return t.map((n,r)=>s.
get(r)??1/0)}function Xg(e){let t=i=>e[i.indexOf(Math.max(...i))]??[],s=t(e[0]??[]),n=t(s),r=t(s.map((i,l)=>Math.min(i,n[l]??0)+(i+(n[l]??0))/4)),o=e.map((i,l)=>({x:(s[l]??0)+Math.cos(l)/9,y:(r[l]??0)+
Math.sin(l)/9}));for(let i=0;i<150;i++)o.forEach((l,c)=>{let[u,p,f]=[0,0,0];o.forEach((g,m)=>{let _=e[c]?.[m];if(!_)return;let y=_/(Math.hypot(l.x-g.x,l.y-g.y)||1);u+=(g.x+(l.x-g.x)*y)/_**2,p+=(g.y+(l.
y-g.y)*y)/_**2,f+=1/_**2}),[l.x,l.y]=[u/f,p/f]});return o}function qg(e,t){let[s,n]=[0,0];e.forEach((p,f)=>{for(let g of(t[f]??[]).flatMap(m=>e[m]??[])){let m=4*Math.atan2(g.y-p.y,g.x-p.x);[s,n]=[s+Math.
sin(m),n+Math.cos(m)]}});let r=p=>{let f=e.map(({x:_,y})=>_*Math.cos(p)+y*Math.sin(p)),[g,m]=[Math.min(...f),Math.max(...f)-Math.min(...f)];return{span:m,shares:f.map(_=>m>.5?(_-g)/m:.5)}},o=Math.atan2(
s,n)/4,[i,l]=[r(o),r(o+Math.PI/2)],[c,u]=i.span*1.05>l.span?[i,l]:[l,i];return c.shares.map((p,f)=>({x:p,y:u.shares[f]??0}))}var hs=8,Gr=64,br=62,Gg=Math.PI*(3-Math.sqrt(5));function Jp(e,t){let s=[...e],n=t<600?44:84,r=Math.max(1,Math.min(s.length===4?2:3,s.length,Math.floor((t+n)/(260+n))));r===3&&s.splice(1,0,...s.splice(
0,1));let o=new Map,i=new Map,l=0;for(let c=0;c<s.length;c+=r){let u=s.slice(c,c+r),p=u.map(_=>_.members.length<3?1:1.45),f=(t-n*(u.length-1))/p.reduce((_,y)=>_+y),g=Math.max(...u.map((_,y)=>Vg(_,f*(p[y]??
1)))),m=0;u.forEach((_,y)=>{let b={x:m,y:l,width:f*(p[y]??1),height:g};o.set(_.id,b);let x=Kg(b,_),v=x.length>hs?[]:x,C=Fp(b,v,v.map((T,E)=>Ug(E,_)));for(let[T,{name:E}]of _.members.entries())o.set(E,
x[T]??b),C[T]&&i.set(E,C[T]);m+=b.width+n}),l+=g+n}return{islands:s,boxes:o,captions:i,height:l-n}}function Ug(e,{members:{length:t},shape:s}){return s.kind==="chain"?"below":s.kind==="free"?(s.points[e]?.
y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function Xp(e,t){let s=Math.max(2,Math.floor(t/(e>hs?100:135)));return Math.ceil(e/Math.ceil(e/s))}function Vg({members:{length:e},shape:t,
edges:s},n){return t.kind==="chain"?br+30+Math.ceil(e/Xp(e,n))*(e>hs?70:115):e>hs?e<=Gr&&s.length>0?460:330:e<3?195:e===3?330:e<7?390:440}function qp(e){return Bn(e).flatMap(s=>[!1,!0].map(n=>{let r=e.
nodes.filter(f=>f.site===s&&Tn(f)===n);r.sort(rr);let o=r.length===e.nodes.filter(f=>f.site===s).length,i=r.some(f=>f.name===e.node),l=Hp(r),c=r.length>Gr?{kind:"dense"}:Wp(jg(r,l)),u="order"in c?c.order.
flatMap(f=>r[f]??[]):r;return{id:n&&!o?`${s} away`:s,site:s,members:u,edges:l,shape:c,isAway:n,isHome:i}})).filter(s=>s.members.length>0).sort((s,n)=>Number(n.isHome)-Number(s.isHome))}function jg(e,t){
let s=new Map(e.map(({name:n},r)=>[n,r]));return e.map(({name:n})=>t.flatMap(({from:r,to:o})=>r===n?s.get(o)??[]:o===n?s.get(r)??[]:[]).sort((r,o)=>r-o))}function Kg(e,{members:t,shape:s,edges:n}){let r=t.
length,o=r<=hs,[i,l,c]=o?[e.width<600?68:88,s.kind==="chain"?42:68,68]:[36,36,34],[u,p]=[e.width-2*i,e.height-br-l-c],f;if(s.kind==="free")f=s.points;else if(s.kind==="chain"){let y=Xp(r,e.width),b=Math.
ceil(r/y)-1;f=t.map((x,v)=>{let[C,T]=[Math.floor(v/y),v%y/(y-1)];return{x:C%2?1-T:T,y:b?C/b:.5}})}else if(!o&&r<=Gr&&n.length>0)f=Qg(r,u/p);else return t.map((y,b)=>Yg(e,b,r));let g=f.map(({x:y,y:b})=>({
x:e.x+i+y*u,y:e.y+br+l+b*p})),m=g.flatMap((y,b)=>g.slice(0,b).map(({x,y:v})=>Math.hypot(y.x-x,y.y-v))),_=Math.max(10,Math.min(o?32:26,.8*Math.min(...m)));return g.map(y=>({...y,width:_,height:_}))}function Qg(e,t){
let s=Array.from({length:2e3},(o,i)=>Math.PI*i/1e3),n=0,r=s.map(o=>(n+=Math.hypot(t*Math.cos(o),Math.sin(o)),n));return Array.from({length:e},(o,i)=>{let l=s[r.findIndex(c=>c>=n*i/e)]??0;return{x:(1+Math.
sin(l))/2,y:(1-Math.cos(l))/2}})}function Yg(e,t,s){let n=s<=hs,r=(e.height-br)/2-(n?s>3?68:52:22),o=Math.min(e.width/2-(n?58:22),Math.max(r,70)*(n?2.6:3.4)),i=n?(s===2?Math.PI:-Math.PI/2)+2*Math.PI*t/
s:t*Gg,l=s===1?0:n?s===2?.75:1:Math.sqrt((t+.5)/s),c=n?s>4?32:44:Math.min(26,Math.sqrt(o*r/s)*1.05),u=s===3?r*.22:s<3?-16:n?0:-6,p=e.y+br+(e.height-br)/2+u+r*l*Math.sin(i);return{x:e.x+e.width/2+o*l*Math.
cos(i),y:p,width:c,height:c}}var Zg=24,e0=40,t0=6;function Up({island:e,boxes:t,captions:s}){let n=e.members.length,r=n>hs&&e.shape.kind==="dense",o=n0(e,fe()).slice(0,r?Zg:void 0),i=e.edges.filter(m=>gr(m)>=.01).sort((m,_)=>gr(_)-
gr(m)).slice(0,e0),l=i.slice(0,n>4&&e.shape.kind==="dense"?t0:void 0),c=new Set(o.map(({from:m,to:_})=>ds(m,_))),u=e.edges.filter(m=>!l.includes(m)&&(n<=Gr||i.includes(m)||c.has(ds(m.from,m.to)))),p=e.
members.flatMap(({name:m})=>{let[_,y]=[t.get(m),s.get(m)];return _?y?[_,Jo(_,y)]:[_]:[]}),f=l.flatMap(m=>{let[_,y]=[t.get(m.from),t.get(m.to)],b=_&&y&&zp(Gp(m),_,y,p);return b&&p.push(b),b?{edge:m,box:b}:
[]}),g=(m,_)=>a(s0,{edge:m,from:t.get(m.from),to:t.get(m.to),isWorst:_},ds(m.from,m.to));return a("g",{class:r?"links many":"links",children:[u.map(m=>g(m,!1)),o.map(({from:m,to:_,rate:y})=>a(Xo,{from:t.
get(m),to:t.get(_),rate:y},`${m} ${_}`)),l.map(m=>g(m,!0)),f.map(({edge:m,box:_})=>a("text",{class:"link-label",x:_.x,y:_.y+4,children:Gp(m)},ds(m.from,m.to)))]})}var Gp=e=>e.silent?"interrupted":Ps(e.
loss);function n0({members:e,edges:t},{rates:s}){let n=new Set(t.map(({from:o,to:i})=>ds(o,i))),r=new Map;for(let{name:o,report:i}of e)for(let l of i?.stats.peers??[]){let c=s.get(o)?.sent.get(l.node)??
0,u=i?.paths.find(f=>f.to===l.node)?.through??(l.via?[l.via]:[]),p=o;for(let f of c>0?[...u,l.node]:[]){let g=r.get(`${p} ${f}`)??{rate:0,total:0};n.has(ds(p,f))&&r.set(`${p} ${f}`,{from:p,to:f,rate:g.
rate+c,total:g.total+l.sent_total}),p=f}}return[...r.values()].sort((o,i)=>i.total-o.total)}function s0({edge:e,from:t,to:s,isWorst:n}){if(!t||!s)return null;let r=e.silent?"silent":e.loss>=.01?"lossy":
"",o=e.silent?"interrupted":`${Ps(e.loss)} loss`;return a("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${r} ${n?"worst":""}`,children:[a("title",{children:`${Ze(e.from)} to ${Ze(e.to)}: ${e.transport.
toUpperCase()}, ${Ae(e.rtt_ms)}, ${o}`}),a("line",{class:"wire",x1:t.x,y1:t.y,x2:s.x,y2:s.y})]})}function Xo({from:e,to:t,rate:s}){if(!e||!t||s<=0)return null;let n=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),
[r,o]=[(e.y-t.y)*n,(t.x-e.x)*n],i=s<3?60:s<100?30:s<3e3?15:7.5;return a("line",{class:"flow",x1:e.x+r,y1:e.y+o,x2:t.x+r,y2:t.y+o,"stroke-dasharray":`0 ${i}`})}function Vp({edges:e}){if(e.length===0)return null;
let t=e.reduce((n,r)=>Math.max(n,r.loss),0),s=[["tcp","TCP",n=>n.transport!=="quic"],["quic","QUIC",n=>n.transport==="quic"],["lossy",`with loss, up to ${Ps(t)}`,n=>n.loss>=.01],["silent","interrupted",
n=>n.silent]];return a("p",{class:"link-legend",children:[Ee(e.length,"link"),":",s.map(([n,r,o])=>e.some(o)&&a("span",{class:n,children:`${K(e.filter(o).length)} ${r}`},n))]})}function jp({members:e,isAway:t},{overview:s}){let n=new Set(e.map(o=>o.name)),r=jn(s.nodes).map(o=>o.stats.peers.filter(i=>n.has(i.node)&&(t||i.oldest_seconds>2)));return{messages:rt(r.flat().map(o=>o.
unacked)),oldestMs:1e3*Math.max(0,...r.flat().map(o=>o.oldest_seconds))}}function Kp(e,t,s,n){let{overview:r,rates:o}=t,i=`${Ee(s.messages,"message")} ${s.messages===1?"waits":"wait"}`;if(e.isAway){if(s.
messages===0)return["No message waits",""];let _=r.nodes.map(({name:b,report:x})=>(1-(x?.budget_used??0))/(o.get(b)?.filling??0)),y=Math.min(..._);return[`${i}, for ${Ae(s.oldestMs)}`,y<7*86400?`There\
 is room for ${Ae(1e3*y)}`:"They go when it is back"]}if(s.messages>0)return[i,n>0?`Caught up in ${Ae(1e3*s.messages/n)}`:"The backlog is not shrinking"];let l=Lr(e.members,t,_=>_.received),c=Ee(rt(jn(
e.members).map(_=>_.stats.connections)),"client"),u=l===void 0?c:`${c} \xB7 ${tn(l)} messages/s`,p=r.nodes.filter(_=>!Tn(_)&&_.site===r.nodes.find(y=>y.name===r.node)?.site),f=jn(p).flatMap(_=>_.sites).
find(_=>_.name===e.site&&_.line)?.line,g=Lr(p,t,_=>_.lines.get(e.site)??0),m=g===void 0?"":` \xB7 ${Sn(g)}/s`;return[u,f?`WAN link: ${Ae(f.round_trip_ms)}${m}`:""]}var r0=700;function Qp(){let[e,t]=sr(),{overview:s}=fe(),n=hn(()=>qp(s),[s]);return a("div",{ref:e,class:"picture",children:[t>0&&a(o0,{islands:n,width:t}),a(Vp,{edges:n.flatMap(r=>r.edges)})]})}function o0({
islands:e,width:t}){let{rates:s}=fe(),n=hn(()=>Jp(e,t-2),[e,t]),r=i0(n.boxes),o=n.islands.find(l=>l.isHome),i=(l,c)=>rt(l.members.map(u=>Math.max(...c.members.map(p=>s.get(u.name)?.sent.get(p.name)??0))));
return a("svg",{width:t,height:n.height+2,viewBox:`-1 -1 ${t} ${n.height+2}`,"aria-label":"The nodes and their links",children:[o&&n.islands.filter(l=>l!==o).map(l=>a(a0,{from:r.get(o.id),to:r.get(l.id),
isCut:l.isAway,isStopped:Gl(l),there:i(o,l),back:i(l,o)},l.id)),n.islands.map(l=>a(l0,{island:l,box:r.get(l.id)},l.id)),n.islands.map(l=>a(Up,{island:l,boxes:r,captions:n.captions},l.id)),n.islands.flatMap(
l=>l.members.map(c=>a(c0,{member:c,box:r.get(c.name),caption:n.captions.get(c.name)},c.name)))]})}var Gl=({members:e})=>e.every(t=>t.state==="stopped");function i0(e){let t=Wt(e),[,s]=W(1);return Pt(()=>{
let[n,r]=[t.current,performance.now()],o=matchMedia("(prefers-reduced-motion: reduce)").matches?1:r0,i=requestAnimationFrame(function l(c){let u=1-(1-Math.min(1,Math.max(0,c-r)/o))**3,p=(f,g=f)=>{let m=_=>g[_]+
(f[_]-g[_])*u;return{x:m("x"),y:m("y"),width:m("width"),height:m("height")}};t.current=new Map([...e].map(([f,g])=>[f,p(g,n.get(f))])),s(r+u),u<1&&(i=requestAnimationFrame(l))});return()=>cancelAnimationFrame(
i)},[JSON.stringify([...e])]),t.current}function l0({island:e,box:t}){let s=fe(),n=jp(e,s),r=Wt({at:0,messages:0,pace:0}),o=(performance.now()-r.current.at)/1e3;if(o>3&&(r.current={at:performance.now(),
messages:n.messages,pace:(r.current.messages-n.messages)/o}),!t)return null;let[i,l]=Kp(e,s,n,r.current.pace),u=e.members.some(m=>m.state==="stopped")?Gl(e)?"Stopped":"Unreachable or stopped":"Unreach\
able",p=e.isAway?u:s.overview.nodes.some(Tn)?"This side":"The cluster",f=Bn(s.overview).length>1,g=`${f?e.site:p}${f&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${Ee(e.members.length,"node")}`;return a(
"g",{class:`island ${e.isAway?`away ${Gl(e)?"warn":"bad"}`:n.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[a("rect",{width:t.width,height:t.height,rx:"11"}),a("text",{class:"\
title",x:"18",y:"28",children:g}),a("text",{class:n.messages>0?"lead":void 0,x:"18",y:"47",children:i}),a("text",{x:"18",y:"64",children:l})]})}function a0({from:e,to:t,isCut:s,isStopped:n,there:r,back:o}){
if(!e||!t)return null;let i=(p,f)=>Math.abs(p.y-f.y)<p.height/2?{x:p.x+(f.x>p.x?p.width:0),y:p.y+p.height/2}:{x:p.x+p.width/2,y:p.y+(f.y>p.y?p.height:0)},[l,c]=[i(e,t),i(t,e)],u=`translate(${(l.x+c.x)/
2} ${(l.y+c.y)/2})`;return a("g",{class:s?`line cut ${n?"warn":"bad"}`:"line",children:[a("line",{class:"wire",x1:l.x,y1:l.y,x2:c.x,y2:c.y}),s?a("g",{transform:u,children:[a("circle",{r:"13"}),a("path",
{d:"M-5-5l10 10M5-5l-10 10"})]}):a(z,{children:[a(Xo,{from:l,to:c,rate:r}),a(Xo,{from:c,to:l,rate:o})]})]})}function c0({member:e,box:t,caption:s}){let{overview:n,rates:r}=fe(),{name:o,report:i}=e,l=sn(
e,n),c=Wt({hash:i?.stats.routes_hash,rings:0});if(i&&i.stats.routes_hash!==c.current.hash&&(c.current={hash:i.stats.routes_hash,rings:c.current.rings+ +!!c.current.hash}),!t)return null;let u=t.width/
2,[p,f]=el(o),g=s?.side==="above"?-u-26:u+20,m=l!=="alive"||e.silent||i?.faults.length||n.convergence.lags.some(T=>T.node===o),_=n.nodes.some(T=>T.report?.without_path.includes(o)),y=l==="unreachable"||
_?"bad":m?"warn":i?"good":"plain",b=i&&l!=="unreachable"?Ee(i.stats.connections,"client"):void 0,x=r.get(o)?.received,v=b&&x!==void 0?`${b} \xB7 ${tn(x)}/s`:b??l,C=f?[f,f.replace(/:\d+$/,"")]:[v,b??l];
return a("a",{href:be("nodes",o),class:`node ${y}`,"data-name":o,"data-state":e.state,children:[a("title",{children:`${o}${e.address?` (${e.address})`:""}: ${v}`})," ",a("g",{transform:`translate(${t.
x} ${t.y})`,children:[c.current.rings>0&&a("circle",{class:"ring",r:u},c.current.rings),o===n.node&&a("circle",{class:"self",r:u+4}),a("circle",{class:"body",r:u}),s?a(z,{children:[a("circle",{class:"\
core",r:u*.36}),a("text",{class:"name",y:g,children:Xl([p],"name",s.width)}),a("text",{y:g+15,children:Xl(C,"detail",s.width)})]}):u>=9&&a("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(p)?.[0]??
f?.match(/\.(\d+):/)?.[1]??p.slice(0,2)})]})]})}function Yp(){let e=fe(),{overview:t}=e,s=jn(t.nodes).map(c=>c.stats),n=t.nodes.map(c=>t.convergence.unreachable.includes(c.name)?"unreachable":sn(c,t)),r=n.filter(c=>c!=="unreachable"&&c!=="stopped").
length,o=c=>tr(Lr(t.nodes,e,u=>u[c])),i=Or(jn(t.nodes)),l=["nodes","clients","sinks"].filter(c=>i[c]>0);return a(z,{children:[a(Fn,{large:!0,of:[[e.isCurrent?`State, for ${Pp(t.convergence)}`:"State",
a(Tp,{})],["Nodes reachable",a("span",{class:n.includes("unreachable")?"problem":void 0,children:`${r} of ${n.length}`})],["Clients",s.length>0?K(rt(s.map(c=>c.connections))):void 0],["Received a seco\
nd",o("received")],["Delivered a second",o("delivered")],[l.length===1?`Waiting for ${l[0]}`:"Waiting",a(z,{children:[K(i.total)," ",l.length>1&&a("small",{children:l.map(c=>`${K(i[c])} for ${c}`).join(
", ")})]})]]}),a(Qp,{}),a("div",{class:Np(n.length)?"columns stacked":"columns",children:[a(Mp,{}),a(Lp,{})]}),a(Wo,{}),a("div",{class:"columns",children:[a(u0,{}),a(p0,{})]})]})}function Ul({member:e}){
let t=sn(e,fe().overview);return a(ke,{tone:t==="unreachable"?"bad":t==="alive"?"good":"warn",children:t})}function u0(){let{overview:e,rates:t}=fe(),s=Bn(e).length>1,n=(o,i)=>Number(Tn(i))-Number(Tn(
o))||rr(o,i),r=o=>{let[i,l]=[o.report?.stats,t.get(o.name)];return[a(z,{children:[a(Ne,{name:o.name})," ",s&&a("small",{children:o.site})]}),a(Ul,{member:o}),i&&K(i.connections),tr(l?.received),tr(l?.
delivered),o.report?K(Or([o.report]).total):void 0]};return a(Y,{title:"Nodes",children:a(te,{columns:["Node","State","#Clients","#In/s","#Out/s","#Waiting"],rows:e.nodes.toSorted(n).map(r),empty:""})})}
function p0(){let e=_e("events").data?.events??[],[t,s]=W(!1),n=e.slice(t?0:-10).reverse().map(r=>[a("time",{children:as(r.at_ms)}),a(z,{children:[r.node&&a("b",{children:Ze(r.node)})," ",r.text]})]);
return a(Y,{title:"Events",aside:e.length>10&&a("button",{type:"button",class:"link",onClick:()=>s(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:a(te,{columns:["Time","Event"],
rows:n,empty:"Nothing has happened yet."})})}function Zp({name:e}){let{overview:t,rates:s}=fe(),n=_e("cluster").data?.members.findLast(f=>f.name===e)?.sets??{},r=t.nodes.find(f=>f.name===e);if(!r)return a(Y,{title:e,children:a(H,{children:"The c\
luster has no such node."})});let[{report:o},i]=[r,s.get(e)],l=sn(r,t),c=(o?.links??[]).map(f=>[a(Ne,{name:f.to}),f.transport.toUpperCase(),Ae(f.rtt_ms),f.silent?"interrupted":Ps(f.loss)]),u=(o?.stats.
peers??[]).map(f=>{let g=o?.paths.find(y=>y.to===f.node),[m,_]=[g?.through??(f.via?[f.via]:[]),g?.rtt_ms??f.rtt_ms];return[a(Ne,{name:f.node}),m.length>0?`through ${Dn(m)}`:f.link,_===null?void 0:Ae(_),
tr(i?.sent.get(f.node)),K(f.unacked)]}),p=Object.entries(n).map(([f,{head:g,applied:m}])=>[f,m?.seq,g?.seq,a("code",{children:Un(m?.hash??"",16)})]);return a(z,{children:[a(Y,{title:r.address?`${e} (${r.
address})`:e,aside:a(Ul,{member:r}),children:o?a(Fn,{of:[["Site",r.site],["Version",o.stats.version],["Running for",Ae(1e3*o.stats.uptime_seconds)],["Processor",o.processor_seconds===null||!i?void 0:`${Ps(
i.processors)} of one`],["Memory",o.memory_bytes===null?void 0:Sn(o.memory_bytes)],["Clients",K(o.stats.connections)],["Sessions",K(o.stats.sessions)],["Filters",K(o.stats.filters)],["Budget for backl\
ogs",`${Math.round(100*o.budget_used)} % used`],["Its replica is on",o.copy&&a(Ne,{name:o.copy})],["Dropped in the last hour",Object.entries(o.dropped).map(([f,g])=>`${K(g)} ${f}`).join(", ")||"nothin\
g"]]}):a(H,{children:l==="unreachable"||l==="stopped"?`It is ${l}.`:`No report${r.silent?`: ${r.silent}`:""}.`})}),a(Wo,{node:e}),a("div",{class:"columns",children:[a(Y,{title:"Its listeners",children:a(
te,{columns:["Listener","Address"],rows:o?.listeners??[],empty:"None is known."})}),a(Y,{title:"Its links",children:a(te,{columns:["To","Transport","#Round trip","#Loss"],rows:c,empty:"None is known."})}),
a(Y,{title:"Its busiest and troubled paths",children:a(te,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:u,empty:"None is known."})}),a(Y,{title:"Its changes, as they are applied here",
children:[a(te,{columns:["Set","#Applied","#Newest","Hash"],rows:p,empty:"None is known."}),o&&a(H,{children:["Hash of all its routes: ",a("code",{children:Un(o.stats.routes_hash??"",16)})]})]})]})]})}var Vl=50,f0={away:1,connected:2,new:3},ef={away:"offline",connected:"connected",new:"new"},tf=e=>e.waiting_down+(e.waiting_up??0);function d0(e,t){let s=r=>r.fault?0:f0[r.state],n=e.state==="away"?(e.
since_ms??0)-(t.since_ms??0):tf(t)-tf(e);return s(e)-s(t)||n}function nf(){let[e,t]=W(""),{data:s,error:n}=_e("edges",5e3),r=s?.edges??[],o=u=>K(r.filter(p=>p.state===u).length),i=new Map;for(let{version:u}of r)
u&&i.set(u,(i.get(u)??0)+1);let l=[...i].sort((u,p)=>p[1]-u[1]).slice(0,4),c=r.filter(u=>[u.name,u.grant,u.state,ef[u.state],u.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(d0);return a(
Y,{title:"Edges",children:[a(le,{text:n?.message}),r.length>0&&a(z,{children:[a(Fn,{large:!0,of:[["Connected",o("connected")],["Offline",o("away")],["Not enrolled",o("new")],["Waiting on edges",K(rt(r.
map(u=>u.waiting_up??0)))],["Waiting for edges",K(rt(r.map(u=>u.waiting_down)))]]}),a(H,{children:["Versions: ",l.map(([u,p])=>`${u} on ${K(p)}`).join(", ")||"none known","."]}),a(xe,{label:"Search",value:e,
set:t,hint:"A name, a grant, a state or a version"})]}),s&&a(te,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:c.slice(0,Vl).map(u=>[a("a",{href:be("clients",
`$edge/${u.name}`),children:u.name}),a(ke,{tone:u.fault?"bad":u.state==="connected"?"good":u.state==="away"?"warn":"plain",children:u.fault??ef[u.state]}),u.since_ms===null?void 0:Ae(Math.max(1e3,Date.
now()-u.since_ms)),u.grant,u.version,u.node&&a(Ne,{name:u.node}),u.waiting_up===null?void 0:K(u.waiting_up),K(u.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumormq edges \
add makes an enrolment token for a new edge."}),c.length>Vl&&a(H,{children:["These are the ",Vl," most urgent of ",K(c.length),". Search to find others."]}),a(at,{missing:s?.missing})]})}function ra(){return{async:!1,breaks:!1,extensions:null,gfm:!0,hooks:null,pedantic:!1,renderer:null,silent:!1,tokenizer:null,walkTokens:null}}var es=ra();function Ef(e){es=e}var kr={exec:()=>null};function Os(e){
let t=[];return s=>{let n=Math.max(0,Math.min(3,s-1)),r=t[n];return r||(r=e(n),t[n]=r),r}}var Af=/(^|[^\[])\^/g;function Z(e,t=""){let s=typeof e=="string"?e:e.source,n={replace:(r,o)=>{let i=typeof o==
"string"?o:o.source;return i=i.replace(Af,"$1"),s=s.replace(r,i),n},getRegex:()=>new RegExp(s,t)};return n}var Zl=((e="")=>{try{return!!new RegExp("(?<=1)(?<!1)"+e)}catch{return!1}})(),$f=/(?!-[ \t])(?:\|[ \t]*)?:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*(?:\|[ \t]*)?/,
Rf=Z(/^ *([^\n ][^\n]*)\n {0,3}(delimiter)/).replace("delimiter",$f).getRegex(),jl=/\[[\t\fxX\p{Z}]\]/u,Nf={codeRemoveIndent:/^(?: {0,3}\t| {1,4})/gm,codeTrailingBlankLine:/\n[ \t]+$/,listInterruptsParagraph:/^ {0,3}(?:[*+-]|0{0,8}1[.)])[ \t]+[^ \t\n]/,
indentCodeCompensation:/^( {1,3})(?:`{3}|~{3})/,beginningSpace:/^[ \t]{1,3}/,endingHash:/#$/,startingSpaceChar:/^ /,endingSpaceChar:/ $/,endingSpaceTabChar:/[ \t]$/,nonSpaceChar:/[^ ]/,newLineCharGlobal:/\n/g,
tabCharGlobal:/\t/g,leadingSpaceTab:/^[ \t]+/,leadingSpaceTabGlobal:/^[ \t]+/gm,multipleSpaceGlobal:/\s+/g,multipleSpaceTabGlobal:/[ \t\r\n]+/g,blankLine:/^[ \t]*$/,doubleBlankLine:/\n[ \t]*\n[ \t]*$/,
textIndentedContinuation:/^(?:\n(?: {4}| {0,3}\t)[ \t]*[^ \t\n][^\n]*)+/,blockquoteStart:/^ {0,3}>/,blockquoteSetextReplace:/\n {0,3}((?:=+|-+)[ \t]*)(?=\n|$)/g,blockquoteSetextReplace2:/^ {0,3}>[ \t]?/gm,
blockquoteMarkerWhitespace:/^( {0,3}>)(\t[ \t]*)/gm,blockquoteFenceOpen:/^ {0,3}(`{3,}(?=[^`]*$)|~{3,})/,blockquoteFenceClose:/^ {0,3}(`{3,}|~{3,})[ \t]*$/,blockquoteListItemStart:/^ {0,3}(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)/,
nestedBlockMarker:/^ {0,3}(?:(?:[*+-]|\d{1,9}[.)])(?: |$)|> ?)/,onlyMarkers:/^[-*+>\d.) \t]*[-*+>.)][ \t]*$/,listSetextUnderline:/^ {0,3}(?:=+|-+)[ \t]*$/,setextContinuationIndent:/\n[ \t]+/g,listReplaceNesting:/^ {1,4}(?=( {4})*[^ ])/g,
listIsTask:Z(/^marker[ \t]+\S/,"u").replace("marker",jl).getRegex(),listReplaceTask:Z(/^marker[ \t]+/,"u").replace("marker",jl).getRegex(),listTaskCheckbox:jl,anyLine:/\n.*\n/,hrefBrackets:/^<([^\n]*)>$/,
tableHeader:Z(/^header(?:\n|$)/).replace("header",Rf).getRegex(),tableDelimiter:/[:|]/,tableDelimiterRow:Z(/^(?=[- \t]*[:|])[ \t]*delimiter$/).replace("delimiter",$f).getRegex(),tableContent:/[^ \t\r\n]/,
tableRowBlankLine:/\n[ \t]*$/,tableAlignChars:/^\||\|[ \t]*$/g,tableAlignRight:/^[ \t]*-+:[ \t]*$/,tableAlignCenter:/^[ \t]*:-+:[ \t]*$/,tableAlignLeft:/^[ \t]*:-+[ \t]*$/,startATag:/^<a /i,endATag:/^<\/a>/i,
startPreScriptTag:/^<(pre|code|kbd|script)(\s|>)/i,endPreScriptTag:/^<\/(pre|code|kbd|script)(\s|>)/i,startAngleBracket:/^</,endAngleBracket:/>$/,pedanticHrefTitle:/^([^'"]*[^\s])\s+(['"])(.*)\2/,unicodeAlphaNumeric:/[\p{L}\p{N}\p{M}\p{Cf}]/u,
backtickRunOrEscape:/`+|\\([\p{P}\p{S}])/gu,numericCharacterReference:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));/,numericCharacterReferenceOrAmpersand:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,
escapeTest:/[&<>"']/,escapeReplace:/[&<>"']/g,escapeTestNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/,escapeReplaceNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,caret:Af,
percentDecode:/%25/g,unchangedUrl:/^[\w\-.!~*'();/?:@&=+$,#%]*$/,findPipe:/\|/g,splitPipe:/ \|/,slashPipe:/\\\|/g,carriageReturn:/\r\n|\r/g,spaceLine:/^ +$/gm,notSpaceStart:/^\S*/,endingNewline:/\n$/,
listItemRegex:e=>new RegExp(`^( {0,3}${e})((?:[	 ][^\\n]*)?(?:\\n|$))`),nextBulletRegex:Os(e=>new RegExp(`^ {0,${e}}(?:[*+-]|\\d{1,9}[.)])((?:[ 	][^\\n]*)?(?:\\n|$))`)),hrRegex:Os(e=>new RegExp(`^ {0,${e}\
}((?:-[ 	]*){3,}|(?:_[ 	]*){3,}|(?:\\*[ 	]*){3,})(?:\\n+|$)`)),fencesBeginRegex:Os(e=>new RegExp(`^ {0,${e}}(?:\`{3,}(?=[^\`\\n]*(?:\\n|$))|~~~)`)),headingBeginRegex:Os(e=>new RegExp(`^ {0,${e}}#{1,6}\
(?:[ \\t\\n]|$)`)),pedanticHeadingBeginRegex:Os(e=>new RegExp(`^ {0,${e}}#`)),htmlBeginRegex:Os(e=>new RegExp(`^ {0,${e}}(?:</?(?:${oa})(?:[ \\t]+|\\n|$|/?>)|<(?:(?:script|pre|style|textarea)(?:[\\s>]|$)\
|!--)|<\\?|<![A-Za-z]|<!\\[CDATA\\[)`,"i")),blockquoteBeginRegex:Os(e=>new RegExp(`^ {0,${e}}>`)),nestedContainerMarkers:/^(?: {0,3}(?:(?:[*+-]|\d{1,9}[.)])[ \t]+|>[ \t]?))+/,nestedListMarkerSpace:/^([*+-]|\d{1,9}[.)])[ \t]+/,
listTextInterrupt:/^(?:[><]|#{1,6}(?:[ \t]|$)|```|~~~|(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)|(?:=+|-+)[ \t]*$|(?:[-*_][ \t]*){3,}$)|\|/,orderedListText:/^ {0,3}\d{1,9}[.)][ \t]+[^ \t\n]/},h0=/^(?:[ \t]*(?:\n|$))+/,
m0=/^((?: {4}| {0,3}\t)[^\n]+(?:\n(?:[ \t]*(?:\n|$))*)?)+/,g0=/^ {0,3}(`{3,}(?=[^`\n]*(?:\n|$))|~{3,})([^\n]*)(?:\n|$)(?:|([\s\S]*?)(?:\n|$))(?: {0,3}(?:(?=`)\1`*|(?=~)\1~*)[ \t]*(?=\n|$)|$)/,oi=/^ {0,3}((?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/,
b0=/^ {0,3}(#{1,6})(?=[ \t\n]|$)([^\n]*)(?:\n+|$)/,gs=/ {0,3}#{1,6}(?:[ \t\n]|$)/,Lf=/ {0,3}(?:[*+-]|\d{1,9}[.)])/,oa="address|article|aside|base|basefont|blockquote|body|caption|center|col|colgroup|d\
d|details|dialog|dir|div|dl|dt|fieldset|figcaption|figure|footer|form|frame|frameset|h[1-6]|head|header|hr|html|iframe|legend|li|link|main|menu|menuitem|meta|nav|noframes|ol|optgroup|option|p|param|se\
arch|section|summary|table|tbody|td|tfoot|th|thead|title|tr|track|ul",ia=Z(" {0,3}(?:</?(?:tag)(?:[ \\t]+|\\n|/?>)|<(?:(?:script|pre|style|textarea)(?:[\\s>]|$)|!--)|<\\?|<![A-Za-z]|<!\\[CDATA\\[)").replace(
"tag",oa).getRegex(),Of=/^(?!bull |blockCode|fences|blockquote|heading|html)((?:lineChar|\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html))+?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,wr=(e,t,s=Nf.
listInterruptsParagraph)=>Z(e).replace(/listInterrupt/g,s).replace(/bull/g,Lf).replace(/blockCode/g,/(?: {4}| {0,3}\t)/).replace(/fences/g,/ {0,3}(?:`{3,}(?=[^`\n]*(?:\n|$))|~{3,})/).replace(/blockquote/g,
/ {0,3}>/).replace(/heading/g,t).replace(/hr/g,/ {0,3}(?:(?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/).replace(/html/g,ia).getRegex(),_0=wr(Z(Of).replace("lineChar",/[^\n]/).getRegex(),
gs),k0=/^(?!listInterrupt|fences|blockquote|heading|html)((?:[^\n]|\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html))+?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,w0=/^(?:bull |blockCode)/,y0=/^(?:[ \t]*(?:\n|$)|listInterrupt|fences|blockquote|heading|hr|html)/,
x0=/\n(?:[ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html)/,ye={...Nf,lheadingStartBlocker:wr(w0,gs),lheadingLineInterrupt:wr(y0,gs),lheadingContInterrupt:wr(x0,gs)},If=/^([^\n]+(?:\n(?!hr|heading|lheading|blockquote|fences|list|html|table|[ \t]+\n)[^\n]+)*)/,
v0=/^[^\n]+/,la=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\\n]|\n(?![ \t]*\n))+/,S0=Z(/^ {0,3}\[(label)\]:[ \t]*(?:\n[ \t]*)?([^<\x00-\x20\x7f][^\x00-\x20\x7f]*|<(?:\\.|[^\n<>\\])*>)(?:(?:[ \t]+(?:\n[ \t]*)?|[ \t]*\n[ \t]*)(title))?[ \t]*(?:\n+|$)/).
replace("label",la).replace("title",/(?:"(?:\\[^\n]|\\(?=\n)|[^"\\\n]|\n(?![ \t]*\n))*"|'(?:\\[^\n]|\\(?=\n)|[^'\\\n]|\n(?![ \t]*\n))*'|\((?:\\[^\n]|\\(?=\n)|[^()\\\n]|\n(?![ \t]*\n))*\))/).getRegex(),
T0=Z(/^(bull)([ \t][^\n]*?)?(?:\n|$)/).replace(/bull/g,Lf).getRegex(),aa=/<!--(?:-?>|[\s\S]*?(?:-->|$))/,Df=/[ \t]+[a-zA-Z:_][\w.:-]*(?:[ \t]*=[ \t]*"[^"\n]*"|[ \t]*=[ \t]*'[^'\n]*'|[ \t]*=[ \t]*[^\s"'=<>`]+)?/,
P0=Z("^ {0,3}(?:<(script|pre|style|textarea)(?:[\\s>]|$)[\\s\\S]*?(?:</(?:script|pre|style|textarea)>[^\\n]*\\n*|$)|comment[^\\n]*(\\n+|$)|<(?=\\?)[\\s\\S]*?(?:\\?>[^\\n]*\\n*|$)|<![A-Z][\\s\\S]*?(?:>[^\\n]*\\n*|$)|<!\
\\[CDATA\\[[\\s\\S]*?(?:\\]\\]>[^\\n]*\\n*|$)|</?(tag)(?:[ \\t]+|\\n|/?>|$)[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|<(?!(?:script|pre|style|textarea)(?![a-z0-9-]))([a-z][a-z0-9-]*)(?:attribute)*?[ \\t]*/?>(?=[ \\t]*(?:\\n|$))\
[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|</[a-z][a-z0-9-]*[ \\t]*>(?=[ \\t]*(?:\\n|$))[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$))","i").replace("comment",aa).replace("tag",oa).replace("attribute",Df).getRegex(),ii=(e,t=gs,s=!1)=>Z(
If).replace("hr",oi).replace("heading",t).replace("|lheading","").replace(s?"table":"|table",s?ye.tableHeader:"").replace("blockquote"," {0,3}>").replace("fences"," {0,3}(?:`{3,}(?=[^`\\n]*(?:\\n|$))|~~\
~)[^\\n]*(?:\\n|$)").replace("list",e).replace("html",ia).getRegex(),Bf=ii(ye.listInterruptsParagraph),Ff=ii(ye.listInterruptsParagraph,gs,!0);function M0(e){return e===Ff?Bf:e}var ca=/ {0,3}(?:[*+-]|\d{1,9}[.)])(?:[ \t]|\n|$)/,
C0=ii(ca),sf=/ {0,3}> ?(?:(?!blank)(paragraph)|[^\n]*)(?:\n|$)/,zf=e=>Z(/^(first)(?:next)*/).replace("first",Z(sf).replace("blank",/[ \t]*(?:\n|$)| {4}/).getRegex()).replace("next",Z(sf).replace("blan\
k",/[ \t]*(?:\n|$)/).getRegex()).replace(/paragraph/g,e).getRegex(),E0=zf(C0),ua={blockquote:E0,code:m0,def:S0,fences:g0,heading:b0,hr:oi,html:P0,lheading:_0,lheadingAfterDef:wr(k0,gs),list:T0,newline:h0,
paragraph:Bf,table:kr,text:v0},A0=Z(/ {0,3}<(?:(?!(?:script|pre|style|textarea)(?![a-z0-9-]))[a-z][a-z0-9-]*(?:attribute)*?[ \t]*\/?|\/[a-z][a-z0-9-]*[ \t]*)>[ \t]*(?:\n|$)/,"i").replace("attribute",Df).
getRegex(),$0=Z(/^header(?:\n((?:(?![ \t]*\n|hr|heading|blockquote|code|fences|list|html|tagLine)[^\n]*(?:\n|$))*)\n*|$)/,"i").replace("header",Rf).replace("hr",oi).replace("heading",gs).replace("bloc\
kquote"," {0,3}>").replace("code","(?: {4}| {0,3}	)[^\\n]").replace("fences"," {0,3}(?:`{3,}(?=[^`\\n]*(?:\\n|$))|~~~)[^\\n]*(?:\\n|$)").replace("list",ca).replace("html",ia).replace("tagLine",A0).getRegex(),
R0={...ua,table:$0,paragraph:Ff},Hf=/ {0,3}#{1,6}(?:\s|$)/,N0=wr(Z(Of).replace("lineChar",/./).getRegex(),Hf,/bull /),L0={...ua,blockquote:zf(ii(ca,Hf)),html:Z(`^ *(?:comment(?: *\\n|\\s*$)|<(tag)[\\s\\S]\
+?</\\1>(?: *\\n{2,}|\\s*$)|<tag(?:"[^"]*"|'[^']*'|\\s[^'"/>\\s]*)*?/?>(?: *\\n{2,}|\\s*$))`).replace("comment",aa).replace(/tag/g,"(?!(?:a|em|strong|small|s|cite|q|dfn|abbr|data|time|code|var|samp|kb\
d|sub|sup|i|b|u|mark|ruby|rt|rp|bdi|bdo|span|br|wbr|ins|del|img)\\b)\\w+(?!:|[^\\w\\s@]*@)\\b").getRegex(),def:/^ *\[([^\]]+)\]: *<?([^\s>]+)>?(?: +(["(][^\n]+[")]))? *(?:\n+|$)/,heading:/^(#{1,6})(.*)(?:\n+|$)/,
fences:kr,lheading:/^(.+?)\n {0,3}(=+|-+) *(?:\n+|$)/,paragraph:Z(If).replace("hr",oi).replace("heading",` *#{1,6} *[^
]`).replace("|table","").replace("blockquote"," {0,3}>").replace("|fences","").replace("|list","").replace("|html","").replace("lheading",N0).getRegex()},O0=/^\\([!"#$%&'()*+,\-./:;<=>?@\[\]\\^_`{|}~])/,
I0=/^(`+)([^`]|[^`][\s\S]*?[^`])\1(?!`)/,Wf=/^( {2,}|\\)\n(?![ \t\n]*$)[ \t]*/,D0=/^(`+|[^`])(?:(?= {2,}\n)|[\s\S]*?(?:(?=[\\<!\[`*_]|\b_|$)|[^ ](?= {2,}\n)))/,ts=/[\p{P}\p{S}]/u,yr=/[\s\p{P}\p{S}]/u,
xr=/[^\s\p{P}\p{S}]/u,B0=Z(/^((?![*_])punctSpace)/,"u").replace(/punctSpace/g,yr).getRegex(),F0=/[\p{Pi}\p{Ps}"']/u,Jf=/(?!~)[\p{P}\p{S}]/u,z0=/(?!~)[\s\p{P}\p{S}]/u,H0=/(?:[^\s\p{P}\p{S}]|~)/u,W0=Z(/link|precode-code|html/,
"g").replace("link",/\[(?:[^\[\]`]|(?<a>`+)[^`]+\k<a>(?!`))*?\]\((?:\\[\s\S]|[^\\\(\)]|\((?:\\[\s\S]|[^\\\(\)])*\))*\)/).replace("precode-",Zl?"(?<!`)()":"(^^|[^`])").replace("code",/(?<b>`+)[^`]+\k<b>(?!`)/).
replace("html",/<(?! )(?:[^<>]*?>|(?=[^<>]*<))/).getRegex(),Xf=/^(?:\*+(?:((?!\*)punct)|([^\s*]))?)|^_+(?:((?!_)punct)|([^\s_]))?/,J0=Z(Xf,"u").replace(/punct/g,ts).getRegex(),X0=Z(Xf,"u").replace(/punct/g,
Jf).getRegex(),q0=/^(?:\*+(?:((?!\*)(?!openQuote)punct)|([^\s*]))?)|^_+(?:((?!_)(?!openQuote)punct)|([^\s_]))?/,G0=Z(q0,"u").replace(/openQuote/g,F0).replace(/punct/g,ts).getRegex(),qf="^[^_*]*?__[^_*\
]*?\\*[^_*]*?(?=__)|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)punctSpace(\\*+)(?=notPunctSpace)|[\\s](\\*+)(?!\\*)(?=punct)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|not\
PunctSpace(\\*+)(?=notPunctSpace)",U0=Z(qf,"gu").replace(/notPunctSpace/g,xr).replace(/punctSpace/g,yr).replace(/punct/g,ts).getRegex(),V0=Z(qf,"gu").replace(/\(\?=\[\\s\]\|\$\)/g,"(?=~*(?:[\\s]|$))").
replace(/\(\?=punctSpace\|\$\)/g,"(?=~*(?:punctSpace|$))").replace(/\(\?=notPunctSpace\)/g,`(?=~*${xr.source})`).replace(/\(\?=punct\)/g,"(?=~*punct)").replace(/notPunctSpace/g,H0).replace(/punctSpace/g,
z0).replace(/punct/g,Jf).getRegex(),j0="^[^_*]*?__[^_*]*?\\*[^_*]*?(?=__)|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)[\\s](\\*+)(?=notPunctSpace)|[\\s](\\*+)(?!\
\\*)(?=punct)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|(?:(?!\\*)punct|notPunctSpace)(\\*+)(?!\\*)(?=notPunctSpace)",K0=Z(j0,"gu").replace(/notPunctSpace/g,xr).replace(/punctSpace/g,yr).replace(/punct/g,ts).
getRegex(),Q0=Z("^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|notPunctSpace(_+)(?!_)(?=punctSpace|$)|(?!_)punctSpace(_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punc\
t(_+)(?!_)(?=punct)","gu").replace(/notPunctSpace/g,xr).replace(/punctSpace/g,yr).replace(/punct/g,ts).getRegex(),Y0="^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|notPunc\
tSpace(_+)(?!_)(?=punctSpace|$)|(?!_)[\\s](_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punct(_+)(?!_)(?=punct)|(?:(?!_)punct|notPunctSpace)(_+)(?!_)(?=notPunctSpace)",Z0=Z(Y0,"gu").replace(/notPunctSpace/g,
xr).replace(/punctSpace/g,yr).replace(/punct/g,ts).getRegex(),eb=Z(/^~~?(?:((?!~)punct)|[^\s~])/,"u").replace(/punct/g,ts).getRegex(),tb="^[^~]+(?=[^~])|(?!~)punct(~~?)(?=[\\s]|$)|notPunctSpace(~~?)(?!\
~)(?=punctSpace|$)|(?!~)punctSpace(~~?)(?=notPunctSpace)|[\\s](~~?)(?!~)(?=punct)|(?!~)punct(~~?)(?!~)(?=punct)|notPunctSpace(~~?)(?=notPunctSpace)",nb=Z(tb,"gu").replace(/notPunctSpace/g,xr).replace(
/punctSpace/g,yr).replace(/punct/g,ts).getRegex(),sb=/\\([!"#$%&'()*+,\-./:;<=>?@\[\]\\^_`{|}~])/g,rb=Z(/(`+)(?:[^`]|[^`][\s\S]*?[^`])\1(?!`)|`+|\\(punct)/,"gu").replace(/punct/g,ts).getRegex(),ob=Z(/^<(scheme:[^ \x00-\x1f<>]*|email)>/).
replace("scheme",/[a-zA-Z][a-zA-Z0-9+.-]{1,31}/).replace("email",/[a-zA-Z0-9.!#$%&'*+/=?^_`{|}~-]+(@)[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)+(?![-_])/).
getRegex(),ib=Z(aa).replace("(?:-->|$)","-->").getRegex(),lb=Z("^comment|^</[a-zA-Z][a-zA-Z0-9-]*\\s*>|^<[a-zA-Z][a-zA-Z0-9-]*(?:attribute)*?\\s*/?>|^<\\?[\\s\\S]*?\\?>|^<![a-zA-Z][\\s\\S]*?>|^<!\\[CDATA\\[[\\s\\\
S]*?\\]\\]>").replace("comment",ib).replace("attribute",/\s+[a-zA-Z:_][\w.:-]*(?:\s*=\s*"[^"]*"|\s*=\s*'[^']*'|\s*=\s*[^\s"'=<>`]+)?/).getRegex(),Gf=/\[(?:\\[\s\S]|[^\[\]\\])*\]/,Zo=Z(/(?:\[(?:brackets|\\[\s\S]|[^\[\]\\])*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\])|[^\[\]\\`])*?/).
replace("brackets",Gf).getRegex(),li=/\\[^ \t\n\x00-\x1f]|\\(?=[ \t\n])|[^ \t\n\x00-\x1f\\()]/,ab=Z(/\((?:char)*\)/).replace("char",li).getRegex(),cb=Z(/\((?:char|p1)*\)/).replace("char",li).replace("\
p1",ab).getRegex(),ub=Z(/\((?:char|p2)*\)/).replace("char",li).replace("p2",cb).getRegex(),pb=Z(/(?!<)(?:char|p3)+/).replace("char",li).replace("p3",ub).getRegex(),fb=Z(/^!?\[(label)\]\([ \t\n]*(href)(?:(?:[ \t]+(?:\n[ \t]*)?|\n[ \t]*)(title))?[ \t\n]*\)/).
replace("label",Zo).replace("href",Z(/<(?:\\.|[^\n<>\\])*>|bareHref|(?=\))/).replace("bareHref",pb).getRegex()).replace("title",/"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|\((?:\\[\s\S]|[^()\\])*\)/).
getRegex(),db=Z(/^!?\[(label)\]\[(ref)\]/).replace("label",Zo).replace("ref",la).getRegex(),hb=Z(/^!?\[(ref)\](?:\[\])?/).replace("ref",la).getRegex(),rf=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\]){1,999}/,mb=Z(
/(?:[^\[\]\\`]*(?:\[(?:brackets|\\[\s\S]|[^\[\]\\])*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\]))){0,999}?[^\[\]\\`]*?/).replace("brackets",Gf).getRegex(),gb=Z("reflink|nolink(?!\\()","g").replace("refl\
ink",Z(/^!?\[(label)\]\[(ref)\]/).replace("label",mb).replace("ref",rf).getRegex()).replace("nolink",Z(/^!?\[(ref)\](?:\[\])?/).replace("ref",rf).getRegex()).getRegex(),pa=/[hH][tT][tT][pP][sS]?|[fF][tT][pP]/,
bb=/(?:[\w-]|\\[-_])/,_b=/\\?\.(?=[a-zA-Z0-9])/,fa=Z(/(?:char+dot)+char*[a-zA-Z0-9](?!char|dot)/).replace(/char/g,bb).replace(/dot/g,_b).getRegex(),kb=Z(/(?:[A-Za-z0-9._+-]|\\[._+-])+(@)domain/).replace(
"domain",fa).getRegex(),wb=Z(/(?:mailto:email|xmpp:email(?:\/[A-Za-z0-9@.]+)?)/).replace(/email/g,/(?:[A-Za-z0-9._+-]|\\[._+-])+@domain/).replace(/domain/g,fa).getRegex(),da={anyPunctuation:sb,anyPunctuationOutsideCode:rb,
autolink:ob,blockSkip:W0,br:Wf,code:I0,del:kr,delLDelim:kr,delRDelim:kr,emStrongLDelim:J0,emStrongRDelimAst:U0,emStrongRDelimUnd:Q0,escape:O0,link:fb,nolink:hb,punctuation:B0,reflink:db,reflinkSearch:gb,
tag:lb,text:D0,url:kr},yb={...da,emStrongLDelim:G0,emStrongRDelimAst:K0,emStrongRDelimUnd:Z0,link:Z(/^!?\[(label)\]\((.*?)\)/).replace("label",Zo).getRegex(),reflink:Z(/^!?\[(label)\]\s*\[([^\]]*)\]/).
replace("label",Zo).getRegex()},xb=/(?:[\w-]+\.){0,10}?[a-zA-Z0-9-]*_(?:[\w-]*\.[\w-]+|[\w-]+|(?=[^\s<]))(?!\.?[\w-])/;function Uf(e){return Z(/^(?:emailHead[^a-zA-Z0-9](?=emailProtocol)|(`+|~+|[^`~])(?:(?=[`~])|(?= {2,}\n)|emailAhead[\s\S]*?(?:(?=[\\<!\[`*~_]|\b_|protocolStart(?:protocol):\/\/|wwwStart|$)|[^ ](?= {2,}\n)|[^a-zA-Z0-9](?=emailProtocol)emailTail)))/).
replace("emailHead",e?/[A-Za-z0-9.+-]+(?=@)|/:"").replace("emailAhead",e?/(?=[a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-]+@)|/:"").replace("emailTail",e?/|[^a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-](?=[a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-]+@)/:
"").replace("protocolStart",Zl?"(?<![a-zA-Z])":"").replace("protocol",pa).replace(/emailProtocol/g,/(?:mailto|xmpp):/).replace("wwwStart",Zl?"(?<![^\\s*_~(])www\\.":"www\\.").getRegex()}function Vf(e){
return Z(e).replace(/\{2,\}/g,"*").getRegex()}var jr={...da,emStrongRDelimAst:V0,emStrongLDelim:X0,delLDelim:eb,delRDelim:nb,url:Z(/^emailProtocol|^((?:protocol):\/\/|www\.)(?!invalidDomain)(?:[a-zA-Z0-9\-]+\.?)+[^\s<]*|^email/).
replace("invalidDomain",xb).replace("emailProtocol",wb).replace("protocol",pa).replace("email",kb).getRegex(),del:/^(~~?)(?=[^\s~])((?:\\[\s\S]|[^\\])*?(?:\\[\s\S]|[^\s~\\]))\1(?=[^~]|$)/,text:Uf(!0)},
jf={...jr,br:Z(Wf).replace("{2,}","*").getRegex(),text:Vf(jr.text)},ea={bare:Z(/(^|[^A-Za-z0-9._+\\-]|\\(?![._+-]))(?:[A-Za-z0-9._+-]|\\[._+-])+(?=@domain)/,"g").replace("domain",fa).getRegex(),urlStart:Z(
/^(?:(?:protocol):\/\/|www\.[a-zA-Z0-9-]|(?:mailto|xmpp):)/).replace("protocol",pa).getRegex(),text:Uf(!1)},vb={...ea,text:Vf(ea.text)};function Sb(e){if(e.url===jr.url){if(e.text===jr.text)return ea;
if(e.text===jf.text)return vb}}var Ds={normal:ua,gfm:R0,pedantic:L0},jt={normal:da,gfm:jr,breaks:jf,pedantic:yb},Tb={"&":"&amp;","<":"&lt;",">":"&gt;",'"':"&quot;","'":"&#39;"},of=e=>Tb[e];function Xt(e,t){
if(t){if(ye.escapeTest.test(e))return e.replace(ye.escapeReplace,of)}else if(ye.escapeTestNoEncode.test(e))return e.replace(ye.escapeReplaceNoEncode,of);return e}function Pb(e){return ye.numericCharacterReference.
test(e)?e.replace(ye.numericCharacterReferenceOrAmpersand,(t,s,n)=>{if(s===void 0&&n===void 0)return"&amp;";let r=s===void 0?Number.parseInt(n,16):Number.parseInt(s,10);return r===0||r>1114111||r>=55296&&
r<=57343?"\uFFFD":r===38?"&amp;":String.fromCodePoint(r)}):e}function lf(e){if(ye.unchangedUrl.test(e))return e;try{e=encodeURI(e).replace(ye.percentDecode,"%")}catch{return null}return e}function Mb(e){
let t=[],s=0;for(let n=e.indexOf("|");n!==-1;n=e.indexOf("|",n+1)){let r=n;for(;r>s&&e[r-1]==="\\";)r--;(n-r)%2||(t.push(e.slice(s,n)),s=n+1)}return t.push(e.slice(s)),t}function ta(e,t){let s=e.includes(
"\\|"),n=s?Mb(e):e.split("|");if(ye.tableContent.test(n[0])||n.shift(),n.length>0&&!ye.tableContent.test(n[n.length-1])&&n.pop(),t)for(n.length>t&&(n.length=t);n.length<t;)n.push("");for(let r=0;r<n.length;r++){
let o=n[r],i=o.search(ye.tableContent);if(i===-1){n[r]="";continue}let l=o.length;for(;!ye.tableContent.test(o[l-1]);)l--;let c=o.slice(i,l);n[r]=s?c.replace(ye.slashPipe,"|"):c}return n}function An(e,t){
let s=e.length;for(;s>0&&e[s-1]===t;)s--;return e.slice(0,s)}function _r(e){let t=e.length;for(;t>0;){let s=e.charCodeAt(t-1);if(s!==32&&s!==9&&s!==10)break;t--}return e.slice(0,t)}function af(e){let t=e.
length;for(;t>0;){let n=e.charCodeAt(t-1);if(n!==32&&n!==9&&n!==10)break;t--}let s=e.indexOf(`
`,t);return s===-1?e:t===0?"":e.indexOf(`
`,s+1)===-1?e:e.slice(0,s)}function ei(e,t=!1){let s=t?ye.multipleSpaceGlobal:ye.multipleSpaceTabGlobal,n=e.trim().replace(s," ").toLowerCase();return n.includes("\u0131")?n.split("\u0131").map(r=>r.toUpperCase().
toLowerCase()).join("\u0131"):n.toUpperCase().toLowerCase()}function cf(e,t){if(e.indexOf(t[0])===-1&&e.indexOf(t[1])===-1)return-1;let s=0;for(let n=0;n<e.length;n++)if(e[n]==="\\")n++;else if(e[n]===
t[0])s++;else if(e[n]===t[1]&&(s--,s<0))return n;return s>0?-2:-1}var Cb=`?!.,:*_'"~`;function Eb(e){return e>=48&&e<=57||e>=65&&e<=90||e>=97&&e<=122}function uf(e,t,s,n){let r=0;for(let o=0;o<t;o++)e[o]===
s?r--:e[o]===n&&r++;return r}function Ab(e){let t=e.length,s,n;for(;t>0;){let r=e[t-1];if(r===")"){if(s??=uf(e,t,"(",")"),s<=0)break;s--,t--}else if(r==="]"){if(n??=uf(e,t,"[","]"),n<=0)break;n--,t--}else if(r===
";"){let o=t-2;for(;o>=0&&Eb(e.charCodeAt(o));)o--;t=o>=0&&o<t-2&&e[o]==="&"?o:t-1}else if(Cb.includes(r))t--;else break}return t}var Zn=new WeakMap,ha=0;function ma(e){let t={"*":-1,_:-1},s=-1,n=e.length;
for(let r=0;r<n;r++){let o=e[r];if(o!=="*"&&o!=="_"&&o!=="~")continue;let i=r===0?`
`:e[r-1],l=r+1;for(;l<n&&e[l]===o;)l++;i!==" "&&i!=="	"&&i!==`
`&&i!=="\r"&&i!=="\f"&&(o==="~"?s=r:t[o]=r),r=l-1}return{maskedSrc:e,lastPossibleEmStrongCloserIndex:t,lastPossibleDelCloserIndex:s}}function pf(e){let t={"*":[],_:[]},s={"*":[],_:[]},n=e.length;for(let o=0;o<
n;o++){let i=e[o];if(i!=="*"&&i!=="_")continue;let l=o===0?`
`:e[o-1],c=o+1;for(;c<n&&e[c]===i;)c++;l!==" "&&l!=="	"&&l!==`
`&&l!=="\r"&&l!=="\f"&&(t[i].push(o),s[i].push(c-o)),o=c-1}let r={"*":[],_:[]};for(let o of["*","_"]){let i=s[o],l=new Array(i.length),c=0;for(let u=i.length-1;u>=0;u--)c+=i[u],l[u]=c;r[o]=l}return{closerRunStarts:t,
closerCharSuffix:r}}function $b(e,t,s,n){let r=t===void 0?{}:ma(t);s&&(r.tag=s),n&&(r.code=n,ha++);let o=Zn.get(e);o?o.push(r):Zn.set(e,[r])}function Rb(e){let t=Zn.get(e);t&&(t.pop()?.code&&ha--,t.length===
0&&Zn.delete(e))}function Kf(e,t,s){let n=Zn.get(e)?.at(-1);return n?.maskedSrc===t?n.lastPossibleEmStrongCloserIndex[s]:ma(t).lastPossibleEmStrongCloserIndex[s]}function Nb(e,t,s,n){let r=Zn.get(e)?.
at(-1),o;r&&r.maskedSrc===t?(r.closerRunIndex||(r.closerRunIndex=pf(t)),o=r.closerRunIndex):o=pf(t);let i=o.closerRunStarts[s],l=0,c=i.length;for(;l<c;){let u=l+c>>>1;i[u]<n?l=u+1:c=u}return l<i.length?
o.closerCharSuffix[s][l]:0}function Qf(e,t){let s=Zn.get(e)?.at(-1);return s?.maskedSrc===t?s.lastPossibleDelCloserIndex:ma(t).lastPossibleDelCloserIndex}function Yf(e,t){let s=Zn.get(e)?.at(-1)?.tag;
return s&&s.currentSrc===t?s:void 0}function ga(e,t){let s=e.lastGt??=e.src.lastIndexOf(">");if(s<=t)return!1;let n=e.src,r=n.charCodeAt(t+1);return r===63?(e.lastPiEnd??=n.lastIndexOf("?>"))>=t+2:r===
33?n.charCodeAt(t+2)===45&&n.charCodeAt(t+3)===45?(e.lastCommentEnd??=n.lastIndexOf("-->"))>=t+2:n.startsWith("<![CDATA[",t)?(e.lastCdataEnd??=n.lastIndexOf("]]>"))>=t+9:s>=t+3:!0}function Lb(e,t){if(ha===
0)return;let s=Zn.get(e)?.at(-1)?.code;return s&&s.currentSrc===t?s:void 0}function ba(e,t){let s=t;for(;e.charCodeAt(s)===96;)s++;return s-t}function Zf(e,t,s){for(;(t=e.indexOf("`",t))!==-1;){let n=ba(
e,t);if(n===s)return t;t+=n}return-1}function ti(e,t=0){let s=t,n="";for(let r of e)if(r==="	"){let o=4-s%4;n+=" ".repeat(o),s+=o}else n+=r,s++;return n}function ed(e,t,s){let n=s.blockquoteFenceClose.
exec(e)?.[1];return n&&n[0]===t[0]&&n.length>=t.length}function Ob(e,t){let s=0,n=0;for(;e[n]===" "||e[n]==="	";){let r=e[n]==="	"?4-s%4:1;if(s+r>t)return s<t?" ".repeat(s+r-t)+e.slice(n+1):e.slice(n);
s+=r,n++}return e.slice(n)}function Ib(e){let t="",s=0;for(let n=0;n<e.length;n++){let r=e[n],o="",i=0,l=0,c=0,u=0,p=0;for(;p<r.length&&c<u+4;p++)if(r[p]===" "||r[p]==="	")c+=r[p]===" "?1:4-c%4;else if(r[p]===
">"&&(!t||i<s))o+=" ".repeat(c-o.length)+">",c++,i++,l=p+1,u=c+ +(r[l]===" "||r[l]==="	");else break;i!==s&&(t="");let f=i?o+" ".repeat(c-o.length)+r.slice(p):r,g=f.slice(u);if(t){if(!ed(g,t,ye)){r[l]===
"	"&&o.length%4!==3&&(o+=" ".repeat(4-o.length%4),l++),e[n]=o+r.slice(l);continue}t=""}else{if(ye.blockquoteListItemStart.test(g))break;t=ye.blockquoteFenceOpen.exec(g)?.[1]??"",s=i}e[n]=f}}var _a=jt.
normal.tag,td=jt.normal.autolink,nd=jt.normal.code,ff=jt.normal.anyPunctuationOutsideCode;function sd(e,t,s,n){if(s===nd){let o=ba(e,t);if(!n.has(o)){let i=Zf(e,t+o,o);if(i!==-1)return i+o-1;n.add(o)}
return t+o-1}let r=s.exec(e.slice(t));return r?t+r[0].length-1:t}function Db(e,t){if(!e.includes("\\")||!e.includes("\\[")&&!e.includes("\\]"))return e;let s="",n=0,r;for(let o=0;o<e.length;o++){if(e[o]===
"\\"&&e[o+1]!==void 0){(e[o+1]==="["||e[o+1]==="]")&&(s+=e.slice(n,o)+e[o+1],n=o+2),o++;continue}e[o]==="`"&&(o=sd(e,o,t.inline.code,r??=new Set))}return n===0?e:s+e.slice(n)}function df(e,t,s,n,r){let o=t.
href,i=t.title||null,l=Db(e[1],r),c=e[0].charAt(0)==="!",u=n.state.inLink,p=n.state.linkEmitted,f=n.state.inRawBlock;n.state.inLink=!0,n.state.linkEmitted=!1;let g,m=!1,_=!1;try{g=n.inlineTokens(e[1]),
m=n.state.linkEmitted,_=!0}finally{n.state.linkEmitted=p,n.state.inLink=u,(c||!_)&&(n.state.inRawBlock=f)}if(!c){if(m){n.state.inRawBlock=f;return}n.state.linkEmitted=!0}return{type:c?"image":"link",raw:s,
href:o,title:i,text:l,tokens:g}}function Bb(e,t,s,n){let r=s.other.indentCodeCompensation.exec(e);if(r===null)return t;let o=r[1].length;return t.split(`
`).map(i=>{let l=s.other.beginningSpace.exec(i);if(l===null)return i;let[c]=l,u=c.indexOf("	");if(u!==-1&&u<o){if(n)return" ".repeat(4-o)+i.slice(u+1);if(e[o]==="~")return i}return i.slice(Math.min(c.
length,o))}).join(`
`)}function qo(e,t,s){return e.includes("	")?e.replace(s.leadingSpaceTab,n=>ti(n,t)):e}function Go(e){let t=e.indexOf(`
`);return t<0?e:e.slice(0,t)}function Uo(e,t,s){let n=t.listTextInterrupt.exec(e);return!n||s&&n[0]==="|"}function hf(e,t,{other:s}){if(e==="?")return e;if(e)return ed(t,e,s)?"":e;let n=0;for(;n<3&&t[n]===
" ";)n++;return t[n]==="<"||t[n]===">"||s.blockquoteListItemStart.test(t)?"?":t[n]!=="`"&&t[n]!=="~"?"":s.blockquoteFenceOpen.exec(t)?.[1]??""}function Fb(e,t,s,n,r){let o=s.split(`
`),i=0,l=0;for(let c of e){if(!t.startsWith(c.raw,i))return;let u=l,p=c.raw.split(`
`);if(i+=c.raw.length,l+=p.length-1,c.type!=="code"||c.codeBlockStyle==="indented")continue;let f=p.at(-1)?p:p.slice(0,-1),g=r.blockquoteFenceOpen.exec(f[0])?.[1],m=r.blockquoteFenceClose.exec(f.at(-1))?.[1];
if(!g)continue;let _=r.indentCodeCompensation.exec(c.raw)?.[1].length??0,y=o.slice(u+1,u+f.length-(m?.[0]===g[0]&&m.length>=g.length?1:0));if(!y.some(x=>x.includes("	")))continue;let b=y.map(x=>Ob(x,n+
_)).join(`
`);c.text=!b||b.endsWith(`
`)?b+`
`:b}}function mf(e,t,s){let n=e,r=0,o=e.startsWith(" >")?1:0,i=!0,l;for(;!t.test(n)&&(l=s.other.nestedBlockMarker.exec(n));){let u=e.length-n.length+l[0].search(s.other.nonSpaceChar);i&&(r+=u-o,o=u),i=
e[u]!==">",n=n.slice(l[0].length),i||(o=e.length-n.length)}let c=e.search(s.other.nonSpaceChar);return c>1&&e[c]===">"?[n,-1]:[n,i?r+e.length-n.length+n.search(s.other.nonSpaceChar)-o:r]}function gf(e,t){
return t.orderedListText.test(e)&&!t.listInterruptsParagraph.test(e)}function zb(e,t,s){let n="",r;for(;r=s.other.nestedListMarkerSpace.exec(e);){let o=ti(r[0],t);if(n+=o,t+=o.length,e=e.slice(r[0].length),
o.length-r[1].length>4)break}return n+e}function bf(e,t,s,n,r){if(!t.includes("<"))return!1;let o=n.inline.tag===_a,i=n.inline.autolink===td,l=o||i?Yf(r,e)??{src:e,currentSrc:e}:void 0,c=l?l.src.length-
e.length:0,u=l?l.lastGt??=l.src.lastIndexOf(">"):0;if(o&&i&&u<=c+s)return!1;let p;for(let f=0;f<t.length;f++){if(t[f]==="\\"){f++;continue}if(t[f]==="`"){f=sd(t,f,n.inline.code,p??=new Set);continue}if(t[f]!==
"<")continue;let g=c+s+f;if(o&&i&&u<=g)return!1;let m=e.slice(s+f),_=(!o||ga(l,g)?n.inline.tag.exec(m):null)||(!i||u>g?n.inline.autolink.exec(m):null);if(_){if(_[0].length>t.length-f)return!0;f+=_[0].
length-1}}return!1}function ni(e){if(!e)return!1;let t=e.length-1;for(;t>=0&&e[t].type==="space";){if(e[t].raw.includes(`
`))return!1;t--}let s=e[t];return!s||s.raw.endsWith(`
`)?!1:s.type==="paragraph"||s.type==="text"||s.type==="def"?!0:s.type==="list"?ni(s.items.at(-1)?.tokens):s.type==="blockquote"?ni(s.tokens):!1}var _f=new WeakMap;function kf(e,t){if(e.ahead&&(e.ahead.
left-=t)<0)throw new Error}function Hb(e,t,s,n){let{state:r,inlineQueue:o,tokens:i}=e,{links:l}=i;s.left-=t.length,s.depth++,e.state={...r,top:!1,lineColumn:n,ahead:s},e.inlineQueue=[],i.links=Object.
create(null);try{return ni(e.blockTokens(t,[]))}catch{return!0}finally{e.state=r,e.inlineQueue=o,i.links=l,s.depth--}}function wf(e,t){return e.includes("	")&&e.split(`
`).some(s=>t.tableDelimiterRow.test(s.trimStart().replace(t.nestedContainerMarkers,"")))}function Vo(e,t){return t?.lineColumn?.(e.length-e.indexOf(`
`)-1)===-1}function jo(e,t){if(!e||!t.other.tableDelimiter.test(e[2]))return;let s=ta(e[1]),n=ta(e[2]);if(s.length===n.length)return[s,n]}var Wb=new Set(["code","heading","hr","html","table"]),It=class rd{options;rules;lexer;constructor(t){
this.options=t||es}space(t){let s=this.rules.block.newline.exec(t);if(s&&s[0].length>0)return{type:"space",raw:s[0]}}code(t){let s=this.lexer?.state.lastToken?.type;if(!this.options.pedantic&&(s==="de\
f"||this.options.gfm&&(s==="paragraph"||s==="text")))return;let n=this.rules.block.code.exec(t);if(n){let r=this.options.pedantic?n[0]:af(n[0]).replace(this.rules.other.codeTrailingBlankLine,""),o=r.replace(
this.rules.other.codeRemoveIndent,"");return{type:"code",raw:r,codeBlockStyle:"indented",text:o}}}fences(t){let s=this.rules.block.fences.exec(t);if(s){let n=s[0],r=Bb(n,s[3]||"",this.rules,this.lexer.
state.top&&!this.lexer.state.inBlockquote);s[3]!==void 0&&(r===""||r.endsWith(`
`))&&(r+=`
`);let o=s[2];if(o){let i=0,l=o.length;for(;i<l&&(o[i]===" "||o[i]==="	");)i++;for(;l>i&&(o[l-1]===" "||o[l-1]==="	");)l--;o=o.slice(i,l).replace(this.rules.inline.anyPunctuation,"$1")}return{type:"co\
de",raw:n,lang:o,text:r}}}heading(t){let s=this.rules.block.heading.exec(t);if(s){let n;if(this.options.pedantic)n=s[2].trim(),this.rules.other.endingHash.test(n)&&(n=An(n,"#").trim());else{if(n=_r(s[2]),
this.rules.other.endingHash.test(n)){let r=An(n,"#");(!r||this.rules.other.endingSpaceTabChar.test(r))&&(n=_r(r))}n=n.replace(this.rules.other.leadingSpaceTab,"")}return{type:"heading",raw:An(s[0],`
`),depth:s[1].length,text:n,tokens:this.lexer.inline(n)}}}hr(t){let s=this.rules.block.hr.exec(t);if(s)return{type:"hr",raw:An(s[0],`
`)}}blockquote(t){let s=this.rules.block.blockquote.exec(t);if(s){let n=An(s[0],`
`).split(`
`),r=n.length,o=[],i=[],{pedantic:l,gfm:c}=this.options,u=c&&!l,{state:p}=this.lexer,{other:f}=this.rules,{top:g,lineColumn:m,inBlockquote:_,lastToken:y}=p,b=s[0].includes("	"),x=m&&b?new Map:void 0,v=0,
C=0,T=0,E,P="";kf(p,s[0].length),p.inBlockquote=!0,p.lineColumn=x&&(O=>x.get(v-1-O)??0);try{for(;C<r;){let O=E?r:C;for(;O<r&&!f.blockquoteStart.test(n[O])&&!(O>C&&u&&f.tableDelimiterRow.test(n[O]));)O++;
for(;O<r&&f.blockquoteStart.test(n[O]);)O++;let F=n.slice(C,O);b&&!E&&g&&!_&&Ib(F);let D=T;for(let R=0;R<F.length;R++){let J=F[R];if(J[0]===">"||f.blockquoteStart.test(J)){let G=J.indexOf(">")+1;J=J.slice(
G);let oe=J[0]===" "||J[0]==="	";if(b){let B=(m?.(t.length-D)??0)+G;J[0]==="	"&&E?.type!=="blockquote"&&(J=qo(J,B,f)),x?.set(v,B+Number(oe))}oe&&(J=J.slice(1))}else!E&&R&&f.listSetextUnderline.test(J)?
J="    "+J.trimStart():E?.type==="list"&&u&&f.tableDelimiterRow.test(J)&&(J=J.trimStart());D+=n[C+R].length+1,v+=J.length+1,F[R]=J}let L=F.join(`
`);if(E){let R=E.raw+P,J=R+`
`+L;p.lastToken=i.at(-1),p.top=g;let G=this[E.type](J);i.push(G);let oe=G.raw.slice(R.length).split(`
`).length-1;if(E.type==="blockquote"){J.slice(G.raw.length)===`
`&&(oe=F.length);let B=o.pop();o.push(B.slice(0,Math.max(0,B.length-P.length-E.text.length))+G.text)}for(let B=0;B<oe;B++){let Xe=n[C++];T+=Xe.length+1,E.type==="list"&&o.push(f.blockquoteStart.test(Xe)?
F[B]:Xe)}if(E=void 0,C===r||!f.blockquoteStart.test(n[C]))break;continue}if(C=O,T=D,o.push(L),p.top=!0,p.lastToken=y,this.lexer.blockTokens(L,i,!0),O===r)break;let A=i.length-1;if(P="",!l)for(;i[A]?.type===
"space";)P=i[A--].raw+P;let V=i[A]?.type;if(Wb.has(V)||V==="list"&&!l&&!ni(i[A].items.at(-1)?.tokens))break;(V==="blockquote"||V==="list")&&(E=i[A],i.length=A)}}finally{p.lineColumn=m,p.top=g,p.inBlockquote=
_,p.lastToken=y}return{type:"blockquote",raw:t.slice(0,T-1),tokens:i,text:o.join(`
`)}}}list(t){let{block:s,other:n}=this.rules,r=s.list.exec(t);if(r){let{state:o,inlineQueue:i}=this.lexer,{pedantic:l,gfm:c}=this.options,u=c&&!l,p=o.lastToken?.type;if(!l&&(p==="text"||p==="def")&&!n.
listInterruptsParagraph.test(t))return;let f=t,g=r[1].trim(),m=g.length>1,_={type:"list",raw:"",ordered:m,start:m?+g.slice(0,-1):"",loose:!1,items:[]},y=n.listItemRegex(m?"\\d{1,9}\\"+g.slice(-1):l?"[\
*+-]":"\\"+g),{lineColumn:b,top:x,ahead:v}=o,C=[],T=!1,E=!this.options.pedantic&&this.fences===rd.prototype.fences&&!this.options.extensions?.block?.length,P=[];for(;t&&(r=y.exec(t))&&!s.hr.test(t);){
let D="",L,A=0,V=!1,R=b?.(t.length)??0,J=t;t=t.slice(r[0].length);let G=Go(r[2]),oe=r[1].length,B=l?ti(G,oe):qo(G,R+oe,n),Xe=n.blankLine.test(B),ie=Xe?Go(t):"",me=Xe?1:B.search(n.nonSpaceChar);me>4&&(me=
1);let ue=l?2:oe+me;if(l?D=B.replace(n.leadingSpaceTab,""):Xe||(B=B.slice(me),o.top&&!o.inBlockquote&&B.includes("	")&&(B=zb(B,ue,this.rules)),D=B),Xe&&n.blankLine.test(ie))do t=t.slice(ie.length+1),ie=
Go(t);while(t&&n.blankLine.test(ie));else if(t){let Q=n.nextBulletRegex(ue),We=n.hrRegex(ue),ft=n.fencesBeginRegex(ue),Be=(l?n.pedanticHeadingBeginRegex:n.headingBeginRegex)(ue),ve=n.htmlBeginRegex(ue),
Kt=n.blockquoteBeginRegex(ue),ot=!1,ne=l?-2:-1,xt=0,Ke=0,Dt=!1,_n=!0,kn=0,wn="";for(;t;){let Jn=Go(t);if(ie=l?Jn.replace(n.listReplaceNesting,"  "):Jn,Q.test(ie)||Kt.test(ie)||ft.test(ie)||Be.test(ie)||
ve.test(ie)||We.test(ie))break;let cn=l?ie:qo(ie,0,n),qt=cn.search(n.nonSpaceChar);if(qt>=ue||n.blankLine.test(ie))D+=`
`+cn.slice(ue),ot=!1;else{if(Xe)break;let Le=u&&n.tableDelimiterRow.test(ie);if(!l&&!ot){let he=!1,Pe="";for(let Qe of D.slice(kn).split(`
`)){if(wn=hf(wn,Qe,this.rules),ne===-2)continue;let Oe=Qe.search(n.nonSpaceChar),At=(ne===-1||Ke<0)&&!_n;if(_n=Oe<0,kn+=Qe.length+1,Pe&&(Oe<0||Oe>=ne)){Pe=hf(Pe,Qe.slice(ne),this.rules);continue}if(Pe=
"",Le&&Oe<0&&ne>0&&!xt){he=!0;continue}if(he&&Oe>=ne+4)continue;if(he=!1,Oe<0){ne=-1;continue}let et=Qe.slice(Oe);if(Le&&(Ke=-1),ne>=0){let Rt=Ke>=0?Ke:ne;if(Oe>=Rt+4||Uo(et,n,Le)||Le&&n.blockquoteListItemStart.
test(et)&&!n.listInterruptsParagraph.test(et)||Oe>=ne&&Ke===ne&&gf(et,n)||Dt&&Oe>=Rt&&et[0]===">"&&gf(et.replace(n.blockquoteSetextReplace2,""),n))continue}ne=-1;let Ie=Le?ti(Qe,R+ue):Qe,[tt,vt]=Ie.includes(
"	")?[Ie,Oe]:mf(Ie,We,this.rules),$t=tt.search(n.nonSpaceChar);if($t<0)continue;let qn=tt.slice($t);if($t<4&&Uo(qn,n,Le)){ne=Ie.length-qn.length;let Rt=Ie.indexOf(">");Le&&Rt>=0&&Rt<ne&&(ne=Rt),xt=tt===
Ie?ne+4:0,Ke=vt,Dt=Rt===vt&&Ie.lastIndexOf(">",ne)===Rt,(At&&et[0]!==">"&&!n.listInterruptsParagraph.test(et)||s.def.test(qn)||Le&&(Ie.includes("|")||Ie.includes(">")))&&(Ke=-1)}else if(Le&&tt!==Ie&&!n.
blockquoteStart.test(Ie)){if(qn[0]==="<"){let Rt=tt+D.slice(kn-1);s.html.exec(Rt)?.[0]===Rt&&(Pe="?")}else Pe=n.blockquoteFenceOpen.exec(tt)?.[1]??"";ne=Ie.length-tt.length,xt=0,he=!0}else $t<4&&"`~<".
includes(qn[0])&&(ne=-2)}if(Pe||wn&&wn!=="?")break;if(n.onlyMarkers.test(B)&&(v?v.depth<2:Jb(this))){let Qe=_r(D),Oe=2*D.length+100,At=v?0:_f.get(i)??2e4,et=v??{left:Oe+At-A,depth:0};if(Qe.length<=et.
left){let Ie=Hb(this.lexer,Qe,et,L||Le||u&&wf(Qe,n)?tt=>L?.has(Qe.length-tt)?-1:R+ue:void 0);if(v||(A=Oe-Math.max(et.left-At,0),et.left<At&&_f.set(i,Math.max(et.left,0))),!Ie){V=!!Le&&Qe.includes("	");
break}}}he&&(ne=-1)}let Gt=B;if(!l&&!D.includes(`
`)&&!B.includes("	")&&([Gt]=mf(B,We,this.rules),n.blankLine.test(Gt)))break;let Qt=!ot&&Gt.replace(n.tabCharGlobal,"    ").search(n.nonSpaceChar)>=4;if(!ot){if(Qt&&ne<0||ft.test(Gt)||Be.test(Gt)||ve.test(
Gt)||We.test(Gt))break;if(!l){let he=B.replace(n.nestedContainerMarkers,"");if(s.fences.test(he)||s.heading.test(he)||s.hr.test(he))break}}let Xn=!l&&n.listSetextUnderline.test(ie)&&(Qt||ot||!ie.includes(
"	")&&s.lheading.test(`${B}
${ie}`)),ae=cn.slice(qt),X=Xn?" ".repeat(Qt?xt:ne>=0&&!xt?0:4)+ie.trimStart():ie;if(Le)(L??=new Set).add(D.length+1),X=ie.trimStart();else if(ne>=0&&!xt&&Ke>=0&&qt>=4&&Ke+4<=qt+ue)X=!c&&ne>Ke&&Uo(ae,n)?
ae:" ".repeat(Math.max(Ke+4,ne>Ke?qt:0))+ae;else{let he=!l&&!ot&&cn.startsWith("    ")?s.list.exec(B):null;if(he?.[2]){let Pe=he[1].length,Qe=qo(he[2],Pe,n),Oe=Qe.search(n.nonSpaceChar);Oe>0&&Oe<=4&&!n.
nestedBlockMarker.test(Qe.slice(Oe))&&qt>=Pe+Oe&&n.listInterruptsParagraph.test(cn.slice(Pe+Oe))&&(X=`    ${cn}`)}Uo(ae,n)||(Ke=-1)}D+=`
`+X,kn=D.length+1,ot=!0}Xe=n.blankLine.test(ie),t=t.slice(Jn.length+1),B=cn.slice(ue)}}let de=J.slice(0,J.length-t.length);if(_.loose||(_.loose=T,T=n.doubleBlankLine.test(de)),L||V||u&&wf(D,n)){let Q=_.
items.length;C[Q]=We=>L?.has(_.items[Q].text.length-We)?-1:R+ue}_.items.push({type:"list_item",raw:de,task:!!c&&n.listIsTask.test(D),loose:!1,text:D,tokens:[]}),E&&P.push(ue)}let O=_.items.at(-1);if(O)
O.raw=_r(O.raw),O.text=_r(O.text);else return;if(_.raw=_r(f.slice(0,f.length-t.length)),v&&t)return _;let F=[];for(let D=v?_.items.length-1:0;D<_.items.length;D++){let L=_.items[D];o.top=!1,F.push(i.length),
o.lineColumn=C[D];try{kf(o,L.text.length),L.tokens=this.lexer.blockTokens(L.text,[])}finally{o.lineColumn=b,o.top=x}if(v)return _;if(E&&L.raw.includes("	")&&L.tokens.some(A=>A.type==="code")&&Fb(L.tokens,
L.text,L.raw,P[D],n),!_.loose){for(let A of L.tokens)if(A.type==="space"&&n.anyLine.test(A.raw)){_.loose=!0;break}}}for(let D=0;D<_.items.length;D++){let L=_.items[D],A=L.tokens[0];if(L.task&&(A?.type===
"text"||A?.type==="paragraph")){L.text=L.text.replace(n.listReplaceTask,""),A.raw=A.raw.replace(n.listReplaceTask,""),A.text=A.text.replace(n.listReplaceTask,"");for(let R=F[D];R<i.length;R++)if(i[R].
tokens===A.tokens){i[R].src=i[R].src.replace(n.listReplaceTask,"");break}let V=n.listTaskCheckbox.exec(L.raw);if(V){let R={type:"checkbox",raw:V[0]+" ",checked:V[0][1]==="x"||V[0][1]==="X"};L.checked=
R.checked,_.loose?A.tokens?(A.raw=R.raw+A.raw,A.text=R.raw+A.text,A.tokens.unshift(R)):L.tokens.unshift({type:"paragraph",raw:R.raw,text:R.raw,tokens:[R]}):L.tokens.unshift(R)}}else L.task&&(L.task=!1);
if(_.loose){L.loose=!0;for(let V of L.tokens)V.type==="text"&&(V.type="paragraph")}}return _}}html(t){let s=this.rules.block.html.exec(t);if(s){let n=this.lexer.state.lastToken?.type;if(!this.options.
pedantic&&(n==="paragraph"||n==="text"||n==="def")&&!this.rules.other.htmlBeginRegex(4).test(t))return;let r=af(s[0]),o=r===s[0]?r:r+`
`;return{type:"html",block:!0,raw:r,pre:s[1]==="pre"||s[1]==="script"||s[1]==="style",text:o}}}def(t){let s=this.rules.block.def.exec(t);if(s){if(!this.rules.other.startAngleBracket.test(s[2])&&cf(s[2],
"()")!==-1)return;let n=ei(s[1],this.options.pedantic),r=s[2]?s[2].replace(this.rules.other.hrefBrackets,"$1").replace(this.rules.inline.anyPunctuation,"$1"):"",o=s[3]?s[3].substring(1,s[3].length-1).
replace(this.rules.inline.anyPunctuation,"$1"):s[3];return{type:"def",tag:n,raw:An(s[0],`
`),href:r,title:o}}}table(t){let{block:s,other:n}=this.rules,r;if(this.options.gfm&&!this.options.pedantic){let f=t.includes(`
`)&&n.tableHeader.exec(t);if(!f)return;if(r=jo(f,this.rules),!r||Vo(t,this.lexer?.state)){this.lexer&&(this.lexer.state.rejectedTable=f[0]);return}}let o=s.table.exec(t);if(!o||(r??=jo(o,this.rules),!r))
return;let[i,l]=r,c=o[3]&&n.tableContent.test(o[3])?o[3].replace(n.tableRowBlankLine,"").split(`
`):[],u=l.map(f=>n.tableAlignRight.test(f)?"right":n.tableAlignCenter.test(f)?"center":n.tableAlignLeft.test(f)?"left":null),p=(f,g)=>f.map((m,_)=>({text:m,tokens:this.lexer.inline(m),header:g,align:u[_]}));
return{type:"table",raw:An(o[0],`
`),header:p(i,!0),align:u,rows:c.map(f=>p(ta(f,i.length),!1))}}lheading(t){let{block:s,other:n}=this.rules,r=(!this.options.pedantic&&this.lexer?.state.lastToken?.type==="def"?s.lheadingAfterDef:s.lheading).
exec(t);if(r){if(this.options.gfm&&!this.options.pedantic&&n.tableDelimiter.test(r[1]))for(let i=0,l;(l=r[1].indexOf(`
`,i))>=0;i=l+1){let c=n.tableHeader.exec(r[1].slice(i));if(c&&!Vo(t.slice(i),this.lexer?.state)){if(jo(c,this.rules)){this.lexer&&(this.lexer.state.lheadingTableStop=t.length-i);return}break}}let o=r[1].
trim();return!this.options.pedantic&&o.includes(`
`)&&(o=o.replace(n.setextContinuationIndent,`
`)),{type:"heading",raw:An(r[0],`
`),depth:r[2].charAt(0)==="="?1:2,text:o,tokens:this.lexer.inline(o)}}}paragraph(t){let{block:s,other:n}=this.rules,r=this.lexer.state.rejectedTable,o=(r&&t.startsWith(r)?M0(s.paragraph):s.paragraph).
exec(t);if(o){let i=o[1].endsWith(`
`)?o[1].slice(0,-1):o[1],l=i.indexOf(`
`)===-1&&i.charCodeAt(0)>32?i:i.replace(n.leadingSpaceTabGlobal,"");return{type:"paragraph",raw:o[0],text:l,tokens:this.lexer.inline(l)}}}text(t){let{block:s,other:n}=this.rules,r=s.text.exec(t);if(r){
let o=this.lexer?.state,i=this.options.gfm&&!this.options.pedantic,l=n.textIndentedContinuation.exec(t.slice(r[0].length))?.[0]??"",c=r[0]+l;if(l&&i){let p=c.lastIndexOf(`
`),f=t.slice(p+1);jo(n.tableHeader.exec(f),this.rules)&&!Vo(f,o)&&(c=c.slice(0,p))}let u=c;return i&&(l||Vo(t,o)||o?.lastToken?.type==="text"&&(o.inBlockquote||s.code.test(c)))?u=c.replace(n.leadingSpaceTabGlobal,
""):l&&(u=r[0]+l.replace(n.codeRemoveIndent,"")),{type:"text",raw:c,text:u,tokens:this.lexer.inline(u)}}}escape(t){if(t.charCodeAt(0)!==92)return;let s=this.rules.inline.escape.exec(t);if(s)return{type:"\
escape",raw:s[0],text:s[1]}}tag(t){if(t.charCodeAt(0)!==60)return;if(this.rules.inline.tag===_a){let n=Yf(this,t);if(n&&!ga(n,n.src.length-t.length))return}let s=this.rules.inline.tag.exec(t);if(s)return!this.
lexer.state.inLink&&this.rules.other.startATag.test(s[0])?this.lexer.state.inLink=!0:this.lexer.state.inLink&&this.rules.other.endATag.test(s[0])&&(this.lexer.state.inLink=!1),!this.lexer.state.inRawBlock&&
this.rules.other.startPreScriptTag.test(s[0])?this.lexer.state.inRawBlock=!0:this.lexer.state.inRawBlock&&this.rules.other.endPreScriptTag.test(s[0])&&(this.lexer.state.inRawBlock=!1),{type:"html",raw:s[0],
inLink:this.lexer.state.inLink,inRawBlock:this.lexer.state.inRawBlock,block:!1,text:s[0]}}link(t){if(this.lexer.state.linkParenPossible===!1)return;let s=t.charCodeAt(0);if(s!==91&&s!==33)return;let n=this.
rules.inline.link.exec(t);if(n){let r=n[0].charAt(0)==="!"?2:1;if(!this.options.pedantic&&bf(t,n[1],r,this.rules,this))return;let o=n[2];if(!this.options.pedantic&&this.rules.other.startAngleBracket.test(
o)){if(!this.rules.other.endAngleBracket.test(o))return;let u=An(o.slice(0,-1),"\\");if((o.length-u.length)%2===0)return}else{let u=cf(n[2],"()");if(u===-2)return;if(u>-1){let p=(n[0].charAt(0)==="!"?
5:4)+n[1].length+u;n[2]=n[2].substring(0,u),n[0]=n[0].substring(0,p).trim(),n[3]=""}}let i=An(n[0].slice(0,-1),"\\");if((n[0].length-i.length)%2===0)return;let l=n[2],c="";if(this.options.pedantic){let u=this.
rules.other.pedanticHrefTitle.exec(l);u&&(l=u[1],c=u[3])}else c=n[3]?n[3].slice(1,-1):"";return this.options.pedantic&&(l=l.trim()),this.rules.other.startAngleBracket.test(l)&&(this.options.pedantic&&
!this.rules.other.endAngleBracket.test(o.trim())?l=l.slice(1):l=l.slice(1,-1)),df(n,{href:l&&l.replace(this.rules.inline.anyPunctuation,"$1"),title:c&&c.replace(this.rules.inline.anyPunctuation,"$1")},
n[0],this.lexer,this.rules)}}reflink(t,s){let n=t.charCodeAt(0);if(n!==91&&n!==33)return;let r;if((r=this.rules.inline.reflink.exec(t))||(r=this.rules.inline.nolink.exec(t))){let o=r[0].charAt(0)==="!"?
2:1;if(!this.options.pedantic&&bf(t,r[1],o,this.rules,this))return;let i=s[ei(r[2]||r[1],this.options.pedantic)];if(!i){let l=r[0].charAt(0);return this.lexer.state.inRawBlock?{type:"text",raw:l,text:l,
escaped:!0}:{type:"text",raw:l,text:l}}return df(r,i,r[0],this.lexer,this.rules)}}emStrong(t,s,n=""){let r=t[0];if(r!=="*"&&r!=="_")return;let o=s.length-t.length,i=Kf(this,s,r);if(i<=o)return;let l=this.
rules.inline.emStrongLDelim.exec(t);if(!l||!l[1]&&!l[2]&&!l[3]&&!l[4])return;let c=n===r,u=o;for(;!this.options.pedantic&&u>0&&s[u-1]===r;)u--;let p=[...s.slice(Math.max(0,u-2),u)].at(-1)??"",f=p==="*"||
p==="_"||this.rules.inline.punctuation.test(p);u<o&&(n=p);let g=u<o?f:n==="*"||n==="_"||this.rules.inline.punctuation.test(n);if(l[4]&&this.rules.other.unicodeAlphaNumeric.test(n))return;let m=l[1]||l[3]||
"";if(!m||!n||g){let _=[...l[0]].length-1,y,b,x=_,v=0,C=0,T=0,E=0,P=r==="*"?"_":"*",O=o-u+_,F=!this.options.pedantic&&!!p.trim()&&(!!m||r==="*"&&!f),D=r==="*"?this.rules.inline.emStrongRDelimAst:this.
rules.inline.emStrongRDelimUnd,L=o+_;if(i<L)return;s=s.slice(-1*t.length+_);let A=i-L;for(D.lastIndex=0;(l=D.exec(s))!==null&&!(l.index>A);){if(y=l[1]||l[2]||l[3]||l[4]||l[5]||l[6],!y)continue;b=[...y].
length;let V=b>x-_,R=b<=C&&!!((T+b)%3||!(T%3||b%3));if(R){for(;E<l.index&&s[E]!==P;)E++;R=E>=l.index}if(l[3]||l[4]){x+=b;continue}else if((l[5]||l[6]||F&&V)&&O%3&&!((O+b)%3)){if(c&&(l[5]||l[6]))break;
R?(v-=b,C-=b):(v+=b,!this.options.pedantic&&(l[5]||l[6])&&(C+=b,T=b));continue}if(R&&x<=b){if(b!==C||D.lastIndex>A)break;C=0,v-=b,A=s.indexOf(r,D.lastIndex);continue}if(x-=b,V&&(C=0),x>0)continue;b=Math.
min(b,b+x+v);let J=[...l[0]][0].length,G=t.slice(0,_+l.index+J+b);if(Math.min(_,b)%2){let B=G.slice(1,-1);return{type:"em",raw:G,text:B,tokens:this.lexer.inlineTokens(B)}}let oe=G.slice(2,-2);return{type:"\
strong",raw:G,text:oe,tokens:this.lexer.inlineTokens(oe)}}}}codespan(t){if(t.charCodeAt(0)!==96)return;let s=this.rules.inline.code===nd?Lb(this,t):void 0,n=s?ba(t,0):0;if(s?.unclosed?.has(n))return;let r=this.
rules.inline.code.exec(t);if(!r){s&&(s.unclosed??=new Set).add(n);return}let o=r[2].replace(this.rules.other.newLineCharGlobal," "),i=this.rules.other.nonSpaceChar.test(o),l=this.rules.other.startingSpaceChar.
test(o)&&this.rules.other.endingSpaceChar.test(o);return i&&l&&(o=o.substring(1,o.length-1)),{type:"codespan",raw:r[0],text:o}}br(t){let s=t.charCodeAt(0);if(s!==32&&s!==92&&s!==10)return;let n=this.rules.
inline.br.exec(t);if(n)return{type:"br",raw:n[0]}}del(t,s,n=""){if(t.charCodeAt(0)!==126)return;let r=s.length-t.length,o=Qf(this,s);if(o<=r)return;let i=this.rules.inline.delLDelim.exec(t);if(i&&(!i[1]||
!n||n==="*"||n==="_"||r>0&&s[r-1]==="_"||this.rules.inline.punctuation.test(n))){let l=[...i[0]].length-1,c,u,p=l,f=this.rules.inline.delRDelim,g=r+l;if(o<g)return;s=s.slice(-1*t.length+l);let m=o-g;for(f.
lastIndex=0;(i=f.exec(s))!==null&&!(i.index>m);){if(c=i[1]||i[2]||i[3]||i[4]||i[5]||i[6],!c||(u=[...c].length,u!==l))continue;if(i[3]||i[4]){p+=u;continue}if(p-=u,p>0)continue;u=Math.min(u,u+p);let _=[
...i[0]][0].length,y=t.slice(0,l+i.index+_+u),b=y.slice(l,-l);return{type:"del",raw:y,text:b,tokens:this.lexer.inlineTokens(b)}}}}autolink(t){if(t.charCodeAt(0)!==60)return;let s=this.rules.inline.autolink.
exec(t);if(s){let n,r;return s[2]==="@"?(n=s[1],r="mailto:"+n):(n=s[1],r=n),{type:"link",raw:s[0],text:n,href:r,autolink:!0,tokens:[{type:"text",raw:n,text:n}]}}}url(t){let s;if(s=this.rules.inline.url.
exec(t)){let n=s[2]==="@",r=n?s[0]:s[0].slice(0,Ab(s[0])),o=!s[1]&&r.includes("\\")?r.replace(this.rules.inline.anyPunctuation,"$1"):r,i=o;return n?i="mailto:"+o:s[1]==="www."&&(i="http://"+o),{type:"\
link",raw:r,text:o,href:i,autolink:!0,tokens:[{type:"text",raw:o,text:o}]}}}inlineText(t){return od(t,this.rules.inline.text,this.lexer.state.inRawBlock)}},{prototype:an}=It,na={space:an.space,code:an.
code,fences:an.fences,heading:an.heading,hr:an.hr,blockquote:an.blockquote,list:an.list,html:an.html,def:an.def,table:an.table,lheading:an.lheading,paragraph:an.paragraph,text:an.text},si={};function Jb(e){
let{lexer:t}=e,s=t.options?.extensions;if(t.tokenizer!==e||s?.block?.length||s?.startBlock?.length||t.blockTokens!==si.blockTokens||t.inline!==si.inline)return!1;for(let n in na){let r=n;if(e[r]!==na[r])
return!1}return!0}function od(e,t,s){let n=t.exec(e);if(n)return{type:"text",raw:n[0],text:s?n[0]:Pb(n[0]),escaped:s}}var yf=9,xf=10,Ur=32,vf=33,Xb=35,Vr=42,qb=43,Sf=45,Gb=48,Ub=57,Ko=60,Vb=62,jb=70,Kb=72,
Qo=91,Tf=92,Kl=95,Pf=96,Qb=102,Yb=104,Zb=109,e_=119,t_=120,Yo=126,n_={...Ds.normal},s_={...Ds.gfm},r_={...Ds.pedantic},o_={...jt.normal},i_={...jt.gfm},l_={...jt.breaks},a_={...jt.pedantic},c_=jt.normal.
blockSkip,Je={...na,emStrong:It.prototype.emStrong,del:It.prototype.del,escape:It.prototype.escape,tag:It.prototype.tag,link:It.prototype.link,reflink:It.prototype.reflink,codespan:It.prototype.codespan,
br:It.prototype.br,autolink:It.prototype.autolink,url:It.prototype.url,inlineText:It.prototype.inlineText};function u_(e){if(!e)return!1;for(let t in e)if(Object.hasOwn(e,t))return!0;return!1}function p_(e){
let{backtickRunOrEscape:t}=ye,s=new Set,n="",r=0,o;for(t.lastIndex=0;o=t.exec(e);){let i=o.index,l=o[0].length;if(o[1])n+=e.slice(r,i)+"+".repeat(l),r=i+l;else if(!s.has(l)){let c=Zf(e,i+l,l);c===-1?s.
add(l):(n+=e.slice(r,i+l)+e.slice(i+l,c).replaceAll("`","+"),r=c,t.lastIndex=c+l)}}return n+e.slice(r)}var Ql=new WeakSet;function Mf(e,t,s){let n=s||es,r=n.tokenizer;if(t&&e.includes("\r")&&(e=e.replace(
ye.carriageReturn,`
`)),!r&&!n.extensions&&!n.hooks?.emStrongMask){let u=new Et(s);return t?u.inlineTokens(e):u.lex(e)}let o=r?.lexer,i=r?.options,l=r?.rules,c=new Et(s);Ql.add(c);try{return t?c.inlineTokens(e):c.lex(e)}finally{
Ql.delete(c),r&&o&&i&&l&&Ql.has(o)&&(r.lexer=o,r.options=i,r.rules=l)}}var Et=class{tokens;options;state;inlineQueue;tokenizer;#e;#t=!1;constructor(e){this.tokens=[],this.tokens.links=Object.create(null),
this.options=e||es,this.options.tokenizer=this.options.tokenizer||new It,this.tokenizer=this.options.tokenizer,this.tokenizer.options=this.options,this.tokenizer.lexer=this,this.inlineQueue=[],this.state=
{inLink:!1,inRawBlock:!1,linkEmitted:!1,linkParenPossible:!0,top:!0,inBlockquote:!1};let t={other:ye,block:Ds.normal,inline:jt.normal};this.options.pedantic?(t.block=Ds.pedantic,t.inline=jt.pedantic):
this.options.gfm&&(t.block=Ds.gfm,this.options.breaks?t.inline=jt.breaks:t.inline=jt.gfm),this.tokenizer.rules=t}#n(e,t){let s=e===this.#e?this.#t:e.raw.endsWith(`
`);e.raw+=(s?"":`
`)+t,this.#e=e,this.#t=t.length>0?t.endsWith(`
`):!0}static get rules(){return{block:Ds,inline:jt}}static lex(e,t){return Mf(e,!1,t)}static lexInline(e,t){return Mf(e,!0,t)}lex(e){e.includes("\r")&&(e=e.replace(ye.carriageReturn,`
`)),this.blockTokens(e,this.tokens);for(let t=0;t<this.inlineQueue.length;t++){let s=this.inlineQueue[t];this.state.inRawBlock=!1,this.state.inLink=!1,this.inlineTokens(s.src,s.tokens)}return this.inlineQueue=
[],this.tokens}blockTokens(e,t=[],s=!1){let n=this.tokenizer;n.lexer=this;let r=this.state.lastToken,o=this.state.top,i=this.options.pedantic;i&&(e=e.replace(ye.tabCharGlobal,"    ").replace(ye.spaceLine,
""));let l=!1,c=0,u=1/0,p,f=this.options.gfm&&!i,g=f&&n.paragraph===Je.paragraph,m=n.rules.block,_=i?r_:this.options.gfm?s_:n_,y=m.newline===_.newline&&m.code===_.code&&m.fences===_.fences&&m.heading===
_.heading&&m.hr===_.hr&&m.blockquote===_.blockquote&&m.list===_.list&&m.html===_.html&&m.def===_.def&&m.table===_.table&&m.lheading===_.lheading&&m.lheadingAfterDef===_.lheadingAfterDef&&m.text===_.text&&
n.space===Je.space&&n.code===Je.code&&n.fences===Je.fences&&n.heading===Je.heading&&n.hr===Je.hr&&n.blockquote===Je.blockquote&&n.list===Je.list&&n.html===Je.html&&n.def===Je.def&&n.table===Je.table&&
n.lheading===Je.lheading;for(;e;){if(e.length<u)u=e.length;else{this.#s(e.charCodeAt(0));break}this.state.lastToken=t.at(-1);let b;if(this.options.extensions?.block?.some(P=>(b=P.call({lexer:this},e,t))?
(e=e.substring(b.raw.length),t.push(b),l=!1,!0):!1))continue;let x=0,v=0,C=0;if(y)if(v=e.charCodeAt(0),v===Ur){for(x=1;x<4&&e.charCodeAt(x)===Ur;)x++;C=x<4?e.charCodeAt(x):Ur}else C=v;if((!y||v===xf||
v===Ur||v===yf)&&(b=n.space(e))){e=e.substring(b.raw.length);let P=t.at(-1);b.raw.length===1&&P!==void 0?(P.raw+=b.raw,P===this.#e&&(this.#t=b.raw===`
`)):(t.push(b),l=!1);continue}if((!y||x===4||C===yf)&&(b=n.code(e))){e=e.substring(b.raw.length);let P=t.at(-1);P?.type==="paragraph"||P?.type==="text"?(this.#n(P,b.raw),P.text+=`
`+An(b.text,`
`).replace(ye.leadingSpaceTabGlobal,""),this.inlineQueue.at(-1).src=P.text,l&&b.raw.includes(`
`)&&ye.lheadingContInterrupt.test(b.raw)&&(l=!1)):(t.push(b),l=!1);continue}if((!y||!i&&x<4&&(C===Pf||C===Yo))&&(b=n.fences(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||x<4&&C===Xb)&&
(b=n.heading(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||x<4&&(C===Sf||C===Kl||C===Vr))&&(b=n.hr(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||x<4&&C===Vb)&&(b=
n.blockquote(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||x<4&&(C===Vr||C===qb||C===Sf||C>=Gb&&C<=Ub))&&(b=n.list(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||(i?
x===4||C===Ko:x<4&&C===Ko))&&(b=n.html(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if((!y||(i?x===4||C===Qo:x<4&&C===Qo))&&(b=n.def(e))){e=e.substring(b.raw.length);let P=t.at(-1);P?.type===
"paragraph"||P?.type==="text"?(this.#n(P,b.raw),P.text+=`
`+b.raw.replace(ye.leadingSpaceTabGlobal,""),this.inlineQueue.at(-1).src=P.text,l&&b.raw.includes(`
`)&&ye.lheadingContInterrupt.test(b.raw)&&(l=!1)):(this.tokens.links[b.tag]||(this.tokens.links[b.tag]={href:b.href,title:b.title}),t.push(b),l=!1);continue}let T;if((!y||f&&(T=e.indexOf(`
`)!==-1))&&(b=n.table(e))){e=e.substring(b.raw.length),t.push(b),l=!1;continue}if(l&&e.length<c&&(l=!1,c=0),!l&&(!y||(T??e.indexOf(`
`)!==-1))){if(b=n.lheading(e)){e=e.substring(b.raw.length),t.push(b),c=0;continue}this.state.lheadingTableStop?(c=this.state.lheadingTableStop,this.state.lheadingTableStop=void 0):c=0}let E=e;if(this.
options.extensions?.startBlock){let P=1/0,O=e.slice(1),F;this.options.extensions.startBlock.forEach(D=>{F=D.call({lexer:this},O),typeof F=="number"&&F>=0&&(P=Math.min(P,F))}),P<1/0&&P>=0&&(E=e.substring(
0,P+1))}if(this.state.top&&(b=n.paragraph(E))){let P=t.at(-1);(s||P===p&&g)&&P?.type==="paragraph"?(this.#n(P,b.raw),P.text+=`
`+b.text,this.inlineQueue.pop(),this.inlineQueue.at(-1).src=P.text,p=P):(t.push(b),p=b),s=E.length!==e.length,e=e.substring(b.raw.length),l=!1;continue}if(b=n.text(e)){e=e.substring(b.raw.length),e.indexOf(
`
`,1)!==-1&&!i&&y&&n.text===Je.text&&(l?ye.lheadingLineInterrupt.test(b.raw)&&(l=!1):!ye.lheadingStartBlocker.test(b.raw)&&!ye.lheadingLineInterrupt.test(b.raw)&&(l=!0));let P=t.at(-1);P?.type==="text"?
(this.#n(P,b.raw),P.text+=`
`+b.text,this.inlineQueue.pop(),this.inlineQueue.at(-1).src=P.text):t.push(b);continue}if(e){this.#s(e.charCodeAt(0));break}}return this.state.top=o,this.state.rejectedTable=void 0,this.state.lastToken=
r,t}inline(e,t=[]){return this.inlineQueue.push({src:e,tokens:t}),t}#o(e){if(!e.includes("["))return!1;let t=this.tokenizer.rules.inline.link;for(let s of e.matchAll(this.tokenizer.rules.inline.blockSkip))
if(t.test(s[0])&&e.charAt(s.index-1)!=="!")return!0;for(let s of e.matchAll(this.tokenizer.rules.inline.reflinkSearch)){let n=s[0],r=n.lastIndexOf("[");if(!(n.charAt(0)==="!"||!Object.hasOwn(this.tokens.
links,ei(n.slice(r+1,-1),this.options.pedantic)))&&!(r>1&&this.#o(n.slice(1,r-1))))return!0}return!1}inlineTokens(e,t=[]){this.tokenizer.lexer=this;let s=this.state.linkParenPossible;this.state.linkParenPossible=
e.includes(")");try{return this.#l(e,t)}finally{this.state.linkParenPossible=s}}#l(e,t){let s=e.includes("*")||e.includes("_")||e.includes("~"),n=e.indexOf("<"),r=n!==-1&&e.indexOf("<",n+1)!==-1?{src:e,
currentSrc:e}:void 0,o=e.includes("\\`")?{currentSrc:e}:void 0,i=this.tokenizer,l=i.emStrong===Je.emStrong&&i.del===Je.del,c=l&&i.escape===Je.escape&&i.tag===Je.tag&&i.link===Je.link&&i.reflink===Je.reflink&&
i.codespan===Je.codespan&&i.br===Je.br&&i.autolink===Je.autolink,u=i.rules.inline,p=this.options.pedantic?a_:this.options.gfm?this.options.breaks?l_:i_:o_,f=c&&u.escape===p.escape&&u.tag===p.tag&&u.link===
p.link&&u.reflink===p.reflink&&u.nolink===p.nolink&&u.emStrongLDelim===p.emStrongLDelim&&u.code===p.code&&u.br===p.br&&u.delLDelim===p.delLDelim&&u.autolink===p.autolink,g=s||this.options.hooks?.emStrongMask||
!l||u.emStrongLDelim!==p.emStrongLDelim||u.delLDelim!==p.delLDelim?this.#c(e,o!==void 0,r):e;if(!s&&!r&&!o)return this.#i(e,g,t,!1,f);let m=s&&f&&!this.options.extensions?.inline?.length&&i.url===Je.url&&
i.inlineText===Je.inlineText;$b(i,s?g:void 0,r,o);try{return this.#i(e,g,t,m,f,r,o)}finally{Rb(i)}}#r(e,t){let s=e.at(-1);s?.type==="text"&&!!s.escaped===this.state.inRawBlock?(s.raw+=t,s.text+=t):e.push(
{type:"text",raw:t,text:t,escaped:this.state.inRawBlock})}#i(e,t,s,n,r,o,i){let l=this.tokenizer,c=l.url===Je.url&&l.inlineText===Je.inlineText&&Sb(l.rules.inline),u=e.length,p=c&&e.includes("@")?e.matchAll(
c.bare):void 0,f=p?.next().value,g=!1,m="",_=1/0,y=-1;for(;e;){if(o&&(o.currentSrc=e),i&&(i.currentSrc=e),e.length<_)_=e.length;else{this.#s(e.charCodeAt(0));break}g||(m=""),g=!1;let b;if(this.options.
extensions?.inline?.some(E=>(b=E.call({lexer:this},e,s))?(e=e.substring(b.raw.length),s.push(b),!0):!1))continue;let x=e.charCodeAt(0);if((!r||x===Tf)&&(b=l.escape(e))){e=e.substring(b.raw.length),s.push(
b);continue}if((!r||x===Ko)&&(b=l.tag(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||x===Qo||x===vf)&&(b=l.link(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||x===Qo||x===vf)&&
(b=l.reflink(e,this.tokens.links))){e=e.substring(b.raw.length);let E=s.at(-1);b.type==="text"&&E?.type==="text"&&!!E.escaped==!!b.escaped?(E.raw+=b.raw,E.text+=b.text):s.push(b);continue}if(n&&(x===Vr||
x===Kl)){let E=x===Vr?"*":"_",P=t.length-e.length,O=Kf(l,t,E);if(O<=P||P>=y){let F=!1;if(E==="_"&&p&&!this.state.inLink){for(;f&&f.index+f[0].length<=P;)f=p.next().value;F=!!f&&f.index+f[1].length<=P}
if(!F){let D=1;for(;D<e.length&&e.charCodeAt(D)===x;)D++;if(O<=P){this.#r(s,e.substring(0,D)),e=e.substring(D),m=E,g=!0;continue}if(y=P+D,D>2){let L=Nb(l,t,E,P+D),A=D-L;if(A>0){this.#r(s,e.slice(0,A)),
e=e.slice(A),E!=="_"&&(m=E),g=!0;continue}}}}}else if(n&&x===Yo){let E=t.length-e.length;if(Qf(l,t)<=E){let P=1;for(;P<e.length&&e.charCodeAt(P)===Yo;)P++;this.#r(s,e.substring(0,P)),e=e.substring(P),
m="~",g=!0;continue}}if((!r||x===Vr||x===Kl)&&(b=l.emStrong(e,t,m))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||x===Pf)&&(b=l.codespan(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||
x===Ur||x===Tf||x===xf)&&(b=l.br(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||x===Yo)&&(b=l.del(e,t,m))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||x===Ko)&&(b=l.autolink(e))){
e=e.substring(b.raw.length),s.push(b);continue}let v=1/0,C=1/0;if(p&&!this.state.inLink){let E=u-e.length;for(;f&&f.index+f[0].length<=E;)f=p.next().value;f&&(v=f.index+f[1].length-E,C=f.index+f[0].length-
E)}if(!this.state.inLink&&(!c||v<=0||(x===Yb||x===Kb||x===Qb||x===jb||x===e_||x===Zb||x===t_)&&c.urlStart.test(e))&&(b=l.url(e))){e=e.substring(b.raw.length),s.push(b);continue}let T=e;if(this.options.
extensions?.startInline){let E=1/0,P=e.slice(1),O;this.options.extensions.startInline.forEach(F=>{O=F.call({lexer:this},P),typeof O=="number"&&O>=0&&(E=Math.min(E,O))}),E<1/0&&E>=0&&(T=e.substring(0,E+
1))}if(v>0&&C<T.length&&(T=T.slice(0,v)),b=c?od(T,c.text,this.state.inRawBlock):l.inlineText(T),b){if(e=e.substring(b.raw.length),b.raw.slice(-1)!=="_"){let P=b.raw,O=P.charCodeAt(P.length-1);m=O>=56320&&
O<=57343&&P.length>=2&&P.charCodeAt(P.length-2)>=55296&&P.charCodeAt(P.length-2)<=56319?P.slice(-2):P.slice(-1)}g=!0;let E=s.at(-1);E?.type==="text"&&!!E.escaped==!!b.escaped?(E.raw+=b.raw,E.text+=b.text):
s.push(b);continue}if(e){this.#s(e.charCodeAt(0));break}}return s}#a(e,t,s){let{blockSkip:n,tag:r,autolink:o}=this.tokenizer.rules.inline,i=r===_a,l=o===td,c=s&&e!==t,u="",p=0,f;for(n.lastIndex=0;f=n.
exec(e);){let g=f.index+(f[2]?f[2].length:0),m=f.index+f[0].length,_=f.groups?.b;if(_&&t[m-_.length-1]==="`"){n.lastIndex=g+_.length;continue}if(e.charAt(g)==="<"){let y=!i||!s||ga(s,g),b=!l||!s||f[0]!==
"<"||c&&(s.lastGt??=t.lastIndexOf(">"))>g;if(!y&&!b){n.lastIndex=g+1;continue}let x=t.slice(g),v=y&&r.exec(x)||b&&o.exec(x);if(!v){n.lastIndex=g+1;continue}m=g+v[0].length,n.lastIndex=m}u+=e.slice(p,g)+
"["+"a".repeat(m-g-2)+"]",p=m}return u+e.slice(p)}#c(e,t,s){let n=e;if(u_(this.tokens.links)&&e.includes("[")){let i=this.tokenizer.rules.inline.reflinkSearch,l=c=>{let u="",p=0,f,g=i.lastIndex;for(i.
lastIndex=0;f=i.exec(c);){let m=f[0],_=f.index+(m.charAt(0)==="!"?1:0),y=0;for(;c[_-y-1]==="\\";)y++;if(y%2===1){i.lastIndex=_+1;continue}let b=m.lastIndexOf("[");if(!Object.hasOwn(this.tokens.links,ei(
m.slice(b+1,-1),this.options.pedantic)))continue;let x="["+"a".repeat(m.length-2)+"]";if(b>1&&m.charAt(0)!=="!"){let v=m.slice(1,b-1),C=i.lastIndex;i.lastIndex=0;let T=this.#o(v);i.lastIndex=C,T&&(x="\
["+l(v)+"]["+"a".repeat(m.length-b-2)+"]",i.lastIndex=C)}u+=c.slice(p,f.index)+x,p=f.index+m.length}return i.lastIndex=g,u+c.slice(p)};n=l(n)}let r=this.tokenizer.rules.inline,{anyPunctuationOutsideCode:o}=r;
return t&&o===ff?n=p_(n):(o!==ff||n.includes("\\")||n.includes("`"))&&(n=n.replace(o,(i,l,c)=>c?"+".repeat(i.length):l?l+i.slice(l.length,-l.length).replaceAll("`","+")+l:i)),(r.blockSkip!==c_||n.includes(
"[")||n.includes("`")||n.includes("<"))&&(n=this.#a(n,e,s)),n=this.options.hooks?.emStrongMask?.call({lexer:this},n)??n,n}#s(e){let t="Infinite loop on byte: "+e;if(this.options.silent)console.error(t);else
throw new Error(t)}};si.blockTokens=Et.prototype.blockTokens;si.inline=Et.prototype.inline;function sa(e,t=!1){let s;for(let n=0;n<e.length;n++){let r=e[n],o=r;if(r.type==="codespan"||r.type==="escape"||
t&&r.type==="text"){let i=Xt(r.text,!0);i!==r.text&&(o={...r,text:i})}else if(r.type==="link"&&r.autolink){let i=Xt(r.text,!0),l=r.tokens,c=l&&(l.length===1&&l[0].type==="text"&&l[0].text===r.text?i!==
r.text?[{...l[0],text:i}]:l:sa(l,!0));(i!==r.text||c!==l)&&(o=c!==l?{...r,text:i,tokens:c}:{...r,text:i})}else if("tokens"in r&&r.tokens){let i=sa(r.tokens,t);i!==r.tokens&&(o={...r,tokens:i})}o!==r?(s||
(s=e.slice(0,n)),s.push(o)):s&&s.push(r)}return s||e}var ri=class{options;parser;constructor(e){this.options=e||es}space(e){return""}code({text:e,lang:t,escaped:s}){let n=(t||"").trim().match(ye.notSpaceStart)?.[0],
r=e?e.replace(ye.endingNewline,"")+`
`:"";return n?'<pre><code class="language-'+Xt(n)+'">'+(s?r:Xt(r,!0))+`</code></pre>
`:"<pre><code>"+(s?r:Xt(r,!0))+`</code></pre>
`}blockquote({tokens:e}){return`<blockquote>
${this.parser.parse(e)}</blockquote>
`}html({text:e}){return e}def(e){return""}heading({tokens:e,depth:t}){return`<h${t}>${this.parser.parseInline(e)}</h${t}>
`}hr(e){return`<hr>
`}list(e){let t=e.ordered,s=e.start,n="";for(let i=0;i<e.items.length;i++){let l=e.items[i];n+=this.listitem(l)}let r=t?"ol":"ul",o=t&&s!==1?' start="'+s+'"':"";return"<"+r+o+`>
`+n+"</"+r+`>
`}listitem(e){return`<li>${this.parser.parse(e.tokens)}</li>
`}checkbox({checked:e}){return"<input "+(e?'checked="" ':"")+'disabled="" type="checkbox"> '}paragraph({tokens:e}){return`<p>${this.parser.parseInline(e)}</p>
`}table(e){let t="",s="";for(let r=0;r<e.header.length;r++)s+=this.tablecell(e.header[r]);t+=this.tablerow({text:s});let n="";for(let r=0;r<e.rows.length;r++){let o=e.rows[r];s="";for(let i=0;i<o.length;i++)
s+=this.tablecell(o[i]);n+=this.tablerow({text:s})}return n&&(n=`<tbody>${n}</tbody>`),`<table>
<thead>
`+t+`</thead>
`+n+`</table>
`}tablerow({text:e}){return`<tr>
${e}</tr>
`}tablecell(e){let t=this.parser.parseInline(e.tokens),s=e.header?"th":"td";return(e.align?`<${s} align="${e.align}">`:`<${s}>`)+t+`</${s}>
`}strong({tokens:e}){return`<strong>${this.parser.parseInline(e)}</strong>`}em({tokens:e}){return`<em>${this.parser.parseInline(e)}</em>`}codespan({text:e}){return`<code>${Xt(e,!0)}</code>`}br(e){return"\
<br>"}del({tokens:e}){return`<del>${this.parser.parseInline(e)}</del>`}link({href:e,title:t,text:s,tokens:n,autolink:r}){let o=r?Xt(s,!0):this.parser.parseInline(n),i=lf(e);if(i===null)return o;e=Xt(i,
r);let l='<a href="'+e+'"';return t&&(l+=' title="'+Xt(t)+'"'),l+=">"+o+"</a>",l}image({href:e,title:t,text:s,tokens:n}){n&&(s=this.parser.parseInline(sa(n),this.parser.textRenderer));let r=lf(e);if(r===
null)return Xt(s);e=r;let o=`<img src="${Xt(e)}" alt="${Xt(s)}"`;return t&&(o+=` title="${Xt(t)}"`),o+=">",o}text(e){return"tokens"in e&&e.tokens?this.parser.parseInline(e.tokens):"escaped"in e&&e.escaped?
e.text:Xt(e.text)}},ka=class{parser;strong({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}em({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}codespan({text:e}){return e}del({
text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}html({text:e}){return e}text({text:e}){return e}link({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}image({text:e,tokens:t}){
return t?this.parser.parseInline(t,this):e}br(){return`
`}checkbox({raw:e}){return e}},Yl=new WeakSet;function Cf(e,t,s){let n=(s||es).renderer,r=n?.parser,o=n?.options,i=new bn(s);if(!n)return t?i.parseInline(e):i.parse(e);Yl.add(i);try{return t?i.parseInline(
e):i.parse(e)}finally{Yl.delete(i),r&&o&&Yl.has(r)&&(n.parser=r,n.options=o)}}var bn=class{options;renderer;textRenderer;constructor(e){this.options=e||es,this.options.renderer=this.options.renderer||
new ri,this.renderer=this.options.renderer,this.renderer.options=this.options,this.renderer.parser=this,this.textRenderer=new ka,this.textRenderer.parser=this}static parse(e,t){return Cf(e,!1,t)}static parseInline(e,t){
return Cf(e,!0,t)}parse(e){this.renderer.parser=this;let t=this.options.extensions?.renderers,s="";for(let n=0;n<e.length;n++){let r=e[n];if(t&&Object.hasOwn(t,r.type)&&t[r.type]){let i=r,l=t[i.type].
call({parser:this},i);if(l!==!1||!["space","hr","heading","code","table","blockquote","list","checkbox","html","def","paragraph","text"].includes(i.type)){s+=l===!1?"":l??"";continue}}let o=r;switch(o.
type){case"space":{s+=this.renderer.space(o);break}case"hr":{s+=this.renderer.hr(o);break}case"heading":{s+=this.renderer.heading(o);break}case"code":{s+=this.renderer.code(o);break}case"table":{s+=this.
renderer.table(o);break}case"blockquote":{s+=this.renderer.blockquote(o);break}case"list":{s+=this.renderer.list(o);break}case"checkbox":{s+=this.renderer.checkbox(o);break}case"html":{s+=this.renderer.
html(o);break}case"def":{s+=this.renderer.def(o);break}case"paragraph":{s+=this.renderer.paragraph(o);break}case"text":{s+=this.renderer.text(o);break}default:{let i='Token with "'+o.type+'" type was \
not found.';if(this.options.silent)return console.error(i),"";throw new Error(i)}}}return s}parseInline(e,t=this.renderer){t.parser=this;let s=this.options.extensions?.renderers,n="";for(let r=0;r<e.length;r++){
let o=e[r];if(s&&Object.hasOwn(s,o.type)&&s[o.type]){let l=s[o.type].call({parser:this},o);if(l!==!1||!["escape","html","link","image","checkbox","strong","em","codespan","br","del","text"].includes(o.
type)){n+=l===!1?"":l??"";continue}}let i=o;switch(i.type){case"escape":{n+=t.text(i);break}case"html":{n+=t.html(i);break}case"link":{n+=t.link(i);break}case"image":{n+=t.image(i);break}case"checkbox":{
n+=t.checkbox(i);break}case"strong":{n+=t.strong(i);break}case"em":{n+=t.em(i);break}case"codespan":{n+=t.codespan(i);break}case"br":{n+=t.br(i);break}case"del":{n+=t.del(i);break}case"text":{n+=t.text(
i);break}default:{let l='Token with "'+i.type+'" type was not found.';if(this.options.silent)return console.error(l),"";throw new Error(l)}}}return n}},Is=class{options;block;constructor(e){this.options=
e||es}static passThroughHooks=new Set(["preprocess","postprocess","processAllTokens","emStrongMask"]);static passThroughHooksRespectAsync=new Set(["preprocess","postprocess","processAllTokens"]);preprocess(e){
return e}postprocess(e){return e}processAllTokens(e){return e}emStrongMask(e){return e}provideLexer(e=this.block){return e?Et.lex:Et.lexInline}provideParser(e=this.block){return e?bn.parse:bn.parseInline}},
f_=new Set(["options","parser"]),d_=new Set(["options","rules","lexer"]),h_=new Set(["options","block"]);function ms(e,t){if(Array.isArray(t))for(let s=0;s<t.length;s++)e.push(t[s]);else e.push(t)}var m_=class{#e=0;defaults=ra();options=this.
setOptions;parse=this.#t(!0);parseInline=this.#t(!1);Parser=bn;Renderer=ri;TextRenderer=ka;Lexer=Et;Tokenizer=It;Hooks=Is;constructor(...e){this.use(...e)}walkTokens(e,t){return this.walkTokensWithExtensions(
e,t,this.defaults.extensions)}walkTokensWithExtensions(e,t,s){let n=[];for(let r of e)switch(ms(n,t.call(this,r)),r.type){case"table":{let o=r;for(let i of o.header)ms(n,this.walkTokensWithExtensions(
i.tokens,t,s));for(let i of o.rows)for(let l of i)ms(n,this.walkTokensWithExtensions(l.tokens,t,s));break}case"list":{let o=r;ms(n,this.walkTokensWithExtensions(o.items,t,s));break}default:{let o=r,i=s?.
childTokens&&Object.hasOwn(s.childTokens,o.type)?s.childTokens[o.type]:void 0;i?i.forEach(l=>{if(o[l]){let c=o[l].flat(1/0);ms(n,this.walkTokensWithExtensions(c,t,s))}}):o.tokens&&ms(n,this.walkTokensWithExtensions(
o.tokens,t,s))}}return n}use(...e){return e.forEach(t=>{let s={...t};if(s.async=this.defaults.async||s.async||!1,t.extensions){let n=this.defaults.extensions||{renderers:Object.create(null),childTokens:Object.
create(null)};t.extensions.forEach(r=>{if(!r.name)throw new Error("extension name required");if("renderer"in r&&r.renderer){let o=r.renderer,i=n.renderers[r.name];i?n.renderers[r.name]=function(...l){
let c=o.apply(this,l);return c===!1&&(c=i.apply(this,l)),c}:n.renderers[r.name]=o}if("tokenizer"in r&&r.tokenizer){if(!r.level||r.level!=="block"&&r.level!=="inline")throw new Error("extension level m\
ust be 'block' or 'inline'");let o=n[r.level];o?o.unshift(r.tokenizer):n[r.level]=[r.tokenizer],r.start&&(r.level==="block"?n.startBlock?n.startBlock.push(r.start):n.startBlock=[r.start]:r.level==="in\
line"&&(n.startInline?n.startInline.push(r.start):n.startInline=[r.start]))}"childTokens"in r&&r.childTokens&&(n.childTokens[r.name]=r.childTokens)}),s.extensions=n}else"extensions"in s&&delete s.extensions;
if(t.renderer){let n=this.defaults.renderer||new ri(this.defaults);for(let r in t.renderer){if(!(r in n)||r in Object.prototype)throw new Error(`renderer '${r}' does not exist`);if(f_.has(r))continue;
let o=r,i=t.renderer[o];if(i===void 0)continue;let l=n[o];n[o]=(...c)=>{let u=i.apply(n,c);return u===!1&&(u=l.apply(n,c)),u===!1?"":u??""}}s.renderer=n}else"renderer"in s&&delete s.renderer;if(t.tokenizer){
let n=this.defaults.tokenizer||new It(this.defaults);for(let r in t.tokenizer){if(!(r in n)||r in Object.prototype)throw new Error(`tokenizer '${r}' does not exist`);if(d_.has(r))continue;let o=r,i=t.
tokenizer[o];if(i===void 0)continue;let l=n[o];n[o]=(...c)=>{let u=i.apply(n,c);return u===!1&&(u=l.apply(n,c)),u}}s.tokenizer=n}else"tokenizer"in s&&delete s.tokenizer;if(t.hooks){let n=this.defaults.
hooks||new Is;for(let r in t.hooks){if(!(r in n)||r in Object.prototype)throw new Error(`hook '${r}' does not exist`);if(h_.has(r))continue;let o=r,i=t.hooks[o];if(i===void 0)continue;let l=n[o];if(Is.
passThroughHooks.has(r)){let c=Is.passThroughHooksRespectAsync.has(r);n[o]=function(u){let p=(this&&typeof this=="object"?"options"in this&&this.options?this:"lexer"in this?this.lexer?.options?.hooks:
void 0:void 0)??n;if(c&&p.options.async)return(async()=>{let g=await i.call(p,u);return l.call(p,g)})();let f=i.call(p,u);return l.call(p,f)}}else n[o]=function(...c){let u=this&&typeof this=="object"&&
this.options?this:n;if(u.options.async)return(async()=>{let f=await i.apply(u,c);return f===!1&&(f=await l.apply(u,c)),f})();let p=i.apply(u,c);return p===!1&&(p=l.apply(u,c)),p}}s.hooks=n}else"hooks"in
s&&delete s.hooks;if(t.walkTokens){let n=this.defaults.walkTokens,r=t.walkTokens;s.walkTokens=function(o){let i=[];return ms(i,r.call(this,o)),n&&ms(i,n.call(this,o)),i}}else"walkTokens"in s&&delete s.
walkTokens;this.defaults={...this.defaults,...s}}),this}setOptions(e){return this.defaults={...this.defaults,...e},this}lexer(e,t){return Et.lex(e,t??this.defaults)}parser(e,t){return bn.parse(e,t??this.
defaults)}#t(e){return(t,s)=>{let n={...s},r={...this.defaults,...n},o=this.#n(!!r.silent,!!r.async);if(this.defaults.async===!0&&n.async===!1)return o(new Error("marked(): The async option was set to\
 true by an extension. Remove async: false from the parse options object to return a Promise."));if(typeof t>"u"||t===null)return o(new Error("marked(): input parameter is undefined or null"));if(typeof t!=
"string")return o(new Error("marked(): input parameter is of type "+Object.prototype.toString.call(t)+", string expected"));if(r.hooks&&((r.async||this.#e||r.hooks!==this.defaults.hooks)&&Object.getPrototypeOf(
r.hooks)===Is.prototype&&(r.hooks=Object.assign(Object.create(Is.prototype),r.hooks)),r.hooks.options=r,r.hooks.block=e),r.async)return(async()=>{let l=r.hooks?await r.hooks.preprocess(t):t,c=await(r.
hooks?await r.hooks.provideLexer(e):e?Et.lex:Et.lexInline)(l,r),u=r.hooks?await r.hooks.processAllTokens(c):c;r.walkTokens&&await Promise.all(this.walkTokensWithExtensions(u,r.walkTokens,r.extensions));
let p=await(r.hooks?await r.hooks.provideParser(e):e?bn.parse:bn.parseInline)(u,r);return r.hooks?await r.hooks.postprocess(p):p})().catch(o);let i=r.hooks;try{i&&(this.#e++,t=i.preprocess(t));let l=(r.
hooks?r.hooks.provideLexer(e):e?Et.lex:Et.lexInline)(t,r);r.hooks&&(l=r.hooks.processAllTokens(l)),r.walkTokens&&this.walkTokensWithExtensions(l,r.walkTokens,r.extensions);let c=(r.hooks?r.hooks.provideParser(
e):e?bn.parse:bn.parseInline)(l,r);return r.hooks&&(c=r.hooks.postprocess(c)),c}catch(l){return o(l)}finally{i&&this.#e--}}}#n(e,t){return s=>{let n=s instanceof Error?s:new Error(String(s)),r=n.message+
`
Please report this to https://github.com/markedjs/marked.`;if(e){let o="<p>An error occurred:</p><pre>"+Xt(r,!0)+"</pre>";return t?Promise.resolve(o):o}try{n.message=r}catch{}if(t)return Promise.reject(
n);throw n}}},Bs=new m_;function He(e,t){return Bs.parse(e,t)}function g_(e,t){return Bs.parseInline(e,t)}He.options=He.setOptions=function(e){return Bs.setOptions(e),He.defaults=Bs.defaults,Ef(He.defaults),
He};He.getDefaults=ra;He.defaults=es;function b_(...e){return Bs.use(...e),He.defaults=Bs.defaults,Ef(He.defaults),He}He.use=b_;He.walkTokens=function(e,t){return Bs.walkTokens(e,t)};He.parseInline=g_;
He.Parser=bn;He.parser=bn.parse;He.Renderer=ri;He.TextRenderer=ka;He.Lexer=Et;He.lexer=Et.lex;He.Tokenizer=It;He.Hooks=Is;He.parse=He;var Ly=He.options,Oy=He.setOptions,Iy=He.walkTokens,Dy=He.parseInline;var By=bn.parse,Fy=Et.lex;function id({anchor:e}){let{data:t,error:s}=wt("guide",6e5,()=>$c("troubleshooting")),n=(t??"").split(/^##+ /m).slice(1).map(o=>{let i=o.slice(0,o.indexOf(`
`));return{title:i,text:o.slice(i.length),anchor:i.toLowerCase().replace(/[^\w -]/g,"").replaceAll(" ","-")}}),r=n.find(o=>o.anchor===e);return a(z,{children:[r&&a(Y,{title:r.title,children:Kr(Et.lex(
r.text))}),a(Y,{title:"Troubleshooting",children:[a(le,{text:s?.message}),a("ul",{class:"index",children:n.map(o=>a("li",{children:a("a",{href:be("help",o.anchor),children:o.title})},o.anchor))})]})]})}
var Kr=e=>e.map(__);function __(e){let t="tokens"in e&&e.tokens?Kr(e.tokens):"text"in e&&e.text;switch(e.type){case"paragraph":return a("p",{children:t});case"strong":return a("b",{children:t});case"e\
m":return a("i",{children:t});case"codespan":return a("code",{children:t});case"code":return a("pre",{children:t});case"list":return e.ordered?a("ol",{children:Kr(e.items)}):a("ul",{children:Kr(e.items)});case"\
list_item":return a("li",{children:t});case"table":return a(te,{columns:e.header.map(s=>s.text),rows:e.rows.map(s=>s.map(n=>Kr(n.tokens))),empty:""});case"link":return e.href.startsWith("#")?a("a",{href:be(
"help",e.href.slice(1)),children:t}):a(z,{children:[t," (",a("code",{children:new URL(e.href,"file:///docs/guides/").pathname.slice(1)}),")"]});default:return t}}function Wn({to:e,body:t,disabled:s,discard:n,applied:r}){let[o,i]=W(),l=JSON.stringify(t),c=p=>async()=>{let f=await re("POST",e,{...t,by:"the console",dry_run:p});i({text:l,answer:f,isApplied:!p}),p||
r()},u=o?.text===l&&!o.isApplied?o.answer:void 0;return a(z,{children:[a("div",{class:"row",children:[a(pe,{primary:!u,disabled:s,run:c(!0),children:"Check on all nodes"},l),a(pe,{primary:!!u,disabled:!u,
run:c(!1),children:"Apply"},`apply ${l}`),n&&a("button",{type:"button",onClick:n,children:"Discard the draft"}),o?.isApplied&&!n&&a("output",{children:["Revision ",o.answer.revision," is in force"]})]}),
a(le,{text:u?.removes.length?`This removes ${u.removes.join(", ")}.`:void 0}),a(le,{text:u?.deletes.length?`This deletes ${u.deletes.join("; ")}.`:void 0}),a(le,{text:u?.warnings.length?`Warning: ${u.
warnings.join("; ")}.`:void 0}),u&&a(wa,{text:u.difference}),a(at,{missing:o?.answer.missing})]})}function wa({text:e}){let t=s=>({"+":"added","-":"removed"})[s.charAt(0)];return e?a("pre",{class:"dif\
ference",children:e.trimEnd().split(`
`).map(s=>s.startsWith("@@")?"\u2026":s).map(s=>a("span",{class:t(s),children:s}))}):a(H,{children:"No line differs."})}var ld=[["name","Name","billing"],["filter","Topic filter","shops/+/sales/#"],["prefetch","Prefetch","adapts to each worker"],["max_deliveries","Most deliveries","20"],["ack_wait","Time for a job","no\
 limit; such as 5m"],["max_age","Longest wait","7d"],["max_bytes","Most bytes on a node","half of the budget; such as 1GiB"]],k_=["prefetch","max_deliveries"];function ad({applied:e}){let{data:t,error:s,
refresh:n}=_e("config",5e3),[r,o]=W({}),i=ld.flatMap(([u])=>{let p=r[u]?.trim();return p?[`${u} = ${k_.includes(u)&&/^\d+$/.test(p)?p:JSON.stringify(p)}`]:[]}),l=t?.revision?.text.trimEnd(),c=`${l?`${l}\


`:""}[[queue]]
${i.join(`
`)}
`;return a(z,{children:[a(le,{text:s?.message}),a("div",{class:"form",children:ld.map(([u,p,f])=>a(xe,{label:p,hint:f,value:r[u]??"",set:g=>o(m=>({...m,[u]:g}))},u))}),a(H,{children:["Workers subscrib\
e to $jobs/",r.name||"NAME","/# with QoS 1. Change or remove a queue under Config."]}),a(Wn,{to:"config",body:{text:c,base:t?.revision?.id??""},disabled:!t||!r.name||!r.filter,applied:()=>{o({}),n(),e()}})]})}var w_=2048;function cd({name:e}){let{data:t,error:s,refresh:n}=_e("queues"),r=t?.queues.find(o=>o.name===e||t.queues.length===1);return a(z,{children:[a(Y,{title:"Queues",children:[a(le,{text:s?.message}),
t&&a(te,{columns:["Queue","State","Filter","#Workers","#Waiting","Oldest","#In flight","#Dead letters"],rows:t.queues.map(o=>[a("a",{href:be("queues",o.name),children:o.name}),a(y_,{queue:o}),o.filter,
K(o.workers),K(o.waiting),o.waiting>0?Ae(o.oldest_ms):void 0,K(o.in_flight),K(o.dead_letters)]),empty:"No queue is declared."}),a(at,{missing:t?.missing})]}),r&&a(x_,{queue:r,changed:n},r.name),a(Y,{title:"\
Declare a queue",children:a(Mt,{needs:"may_change",children:a(ad,{applied:n})})})]})}function y_({queue:e}){return e.stuck_ms!==null?a(ke,{tone:"bad",children:["stuck for ",Ae(e.stuck_ms)]}):e.dead_letters>
0?a(ke,{tone:"warn",children:"dead letters"}):e.declared?e.workers>0?a(ke,{tone:"good",children:"ok"}):a(ke,{tone:"plain",children:"no worker"}):a(ke,{tone:"warn",children:"no longer collects"})}function x_({
queue:e,changed:t}){let[s,n]=W(),r=l=>async()=>{let c=`queues/${encodeURIComponent(e.name)}`;n(await(l?re("POST",c,{action:l}):re("DELETE",c))),t()},o=s?.jobs??[],i=e.declared?"all jobs":"all jobs and\
 dead letters";return a(Y,{title:`Queue ${e.name}`,children:[e.stuck_worker!==null&&a(H,{children:["The worker ",a("a",{href:be("clients",e.stuck_worker),children:e.stuck_worker})," does not acknowled\
ge a job."]}),a("div",{class:"row",children:[a(pe,{needs:"may_see_payloads",disabled:e.waiting===0,run:r("peek"),children:"Peek at the oldest jobs"}),a(pe,{confirm:`Drop ${i} of ${e.name} permanently?`,
run:r(),children:"Purge"})]}),e.dead_letters>0&&a("div",{class:"row",children:[a(pe,{needs:"may_see_payloads",run:r("show"),children:"Show dead letters"}),a(pe,{run:r("retry"),children:"Retry them"}),
a(pe,{confirm:`Drop ${Ee(e.dead_letters,"dead letter")} permanently?`,run:r("discard"),children:"Discard them"})]}),s&&o.length>0&&a(z,{children:[a(te,{columns:["Topic","Payload","Age","#Deliveries","\
Last failure"],rows:o.map(l=>[l.topic,a(Vt,{...yt(l,w_)}),l.age_ms===null?void 0:Ae(l.age_ms),K(l.deliveries),l.reason]),empty:""}),a(H,{children:["These are the oldest ",o.length," of ",K(s.count),"."]})]}),
a(at,{missing:s?.missing})]})}var v_={name:"name",label:"Name of the sink"},ya={name:"value",label:"Field to send instead of the row",hint:"payload"},ud={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},ai={name:"us\
ername",label:"User"},ci=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],pd=[{name:"token_file",label:"Token: a file on each node"},
{name:"token_env",label:"Token: or a variable"}],ui=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: \
key file"}],Qr=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{
name:"batch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"\
30"}],fd={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...ci],more:[{name:"update_on",label:"Update the row \
with the same",type:"list",hint:"room"},ai,...ui,...Qr]},pi={postgres:fd,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Databas\
e or bucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...pd],
more:[{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},ai,...ci,
...ui,...Qr]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the clie\
nt identifier"},ya,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},ai,...ci,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"t\
ls",label:"TLS",type:"flag"},...ui,...Qr,ud]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","l\
ines","row"]},...pd],more:[{name:"method",label:"Method",choices:["POST","PUT"]},ya,{name:"header_file",label:"File with secret headers"},ai,...ci,...ui,...Qr,ud]},republish:{title:"Another topic",main:[
{name:"republish",label:"New topic",hint:"rooms/${room}"}],more:[ya,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"\
Keep the properties",type:"flag"},...Qr]}};function xa({kind:e}){let t=pi[e]??fd;return{...t,main:[v_,...t.main]}}function Yr(e){return{from:e,kind:Object.keys(pi).find(t=>e?.[t]!==void 0)??"postgres",
typed:{}}}function fi({from:e,typed:t},s){let n=e?.[s]??"";return t[s]!==void 0||typeof n!="object"?t[s]??String(n):Array.isArray(n)?n.join(", "):Object.entries(n).map(([r,o])=>`${r}: ${typeof o=="str\
ing"?o:JSON.stringify(o)}`).join(`
`)}function va(e){let t={name:"",...e.from},{main:s,more:n}=xa(e);for(let r of[...s,...n]){let o=e.typed[r.name]?.trim();o?t[r.name]=S_(r,o):o===""&&delete t[r.name]}return t}function S_({type:e},t){let s=n=>t.
split(n).flatMap(r=>r.trim()||[]);switch(e){case"list":return s(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(s(`
`).map(n=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(n)?.slice(1,3).map(r=>r??"")??[]));default:return t}}var Zr=4;function di(e,t){let s=e.length>0?JSON.stringify(e):null,n=hn(()=>new Map,[s]),[,r]=W(0),o=p=>{let f=!n.has(p.topic)&&n.size>=Zr,g=[...n.values()].findLast(m=>!m.isLive);f&&!(p.isLive&&g&&n.delete(
g.topic))||(p.isLive||!t||!n.get(p.topic)?.isLive)&&n.set(p.topic,p)},i=wt(s,5e3,async()=>{for(let p of e){let f=Ye("retained/messages",{filter:p,limit:Zr,payload:Kn});for(let g of(await re("GET",f)).
messages)o({topic:g.topic,qos:g.qos,payload:yt(g,Kn),isLive:!1})}}),l=e.length>1?"#":e[0],c=nr(t&&l?{topic:l,payload:Kn}:null,p=>{for(let{event:f,topic:g="",client:m,qos:_,...y}of p)f==="published"&&e.
some(b=>Ms(b,g))&&o({topic:g,client:m,qos:_,payload:yt(y,Kn),isLive:!0});r(f=>f+1)});return{samples:[...n.values()].sort((p,f)=>p.topic.localeCompare(f.topic)),error:i.error?.message??c}}function dd(e){let[t,s]=W(Bn(fe().overview).length===1),[n,r]=W([]),o=Ot(e),{samples:i,error:l}=di(n,t),c=Wt(i);c.current=i;let u=wt(JSON.stringify([o,i.length]),1500,async()=>{let g=c.current,m=g.filter(
v=>!v.payload.isCut),_=m.map(({topic:v,payload:C,client:T,qos:E})=>({topic:v,payload:C.text,client:T,qos:E})),{mistake:y,filters:b,results:x}=await re("POST","rules/test",{sql:o,messages:_});return y||
r(b.length>0?b:["#"]),{mistake:y,pairs:y?[]:g.map(v=>[v,x[m.indexOf(v)]])}}),p=u.data?.pairs.map(([g,m])=>[a(z,{children:[a("b",{children:g.topic})," ",!g.isLive&&a("small",{children:"retained"}),a("b\
r",{}),a(Vt,{...g.payload})]}),a(T_,{sample:g,result:m})]),f=u.data?.mistake;return[f,a("div",{class:"page",children:[a(te,{columns:["Message","Its rows"],rows:p??[],empty:f?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===Zr&&a(H,{children:["The preview follows ",Zr," topics. Narrow the FROM for others."]}),a(le,{text:u.error?.message??l}),!t&&a("div",{class:"row",children:a(
pe,{run:async()=>s(!0),children:"Listen to all sites"})})]})]}function T_({sample:{payload:e},result:t}){if(!t)return a(H,{children:["Not tried: the console gets only the first ",K(Kn)," bytes of its ",
Sn(e.size),". A saved rule gets all."]});let{rows:s,row_count:n,failure:r}=t,o=i=>Object.entries(i).map(([l,c])=>a("div",{children:a(Vt,{text:`${l}: ${JSON.stringify(c)}`})},l));return a(z,{children:[
r&&a("span",{class:"problem",children:r}),!r&&n===0&&a(ke,{tone:"plain",children:"no row"}),s?.map(i=>a("div",{class:"result",children:o(i)})),s&&n>s.length&&a(H,{children:["and ",Ee(n-s.length,"more \
row")]}),e.text.includes("\uFFFD")&&a(H,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var eo=e=>({list:"sink",from:e.from,to:va(e)});function to(e){let t=va(e);return!!(t.name&&t[e.kind])}function hi({draft:e,set:t}){let{main:s,more:n}=xa(e),r=({name:i,label:l,type:c,choices:u,hint:p})=>{
let f={label:l,name:`${e.from?"saved":"new"}-sink-${i}`,value:fi(e,i),set:m=>t({...e,typed:{...e.typed,[i]:m}})},g=c==="flag"?["true","false"]:u;return g?a(Pn,{...f,options:["",...g].map(m=>[m,m||"def\
ault"])},i):a(xe,{...f,hint:p,lines:c==="pairs"?2:void 0,isWide:i===e.kind},i)},o=async()=>{let{node:i,failure:l}=await re("POST","config/test-sink",eo(e));if(l)throw new Error(`From ${Ze(i)}: ${l}`);
return e.kind==="republish"?"All nodes accept it":`${Ze(i)} reaches it. No row was written.`};return a(z,{children:[a("div",{class:"form",children:[!e.from&&a(Pn,{label:"Target",value:e.kind,set:i=>t(
{...e,kind:i}),options:Object.entries(pi).map(([i,{title:l}])=>[i,l])}),s.filter(({name:i})=>i!=="name"||!e.from).map(r)]}),a("details",{children:[a("summary",{children:"More settings"}),a("div",{class:"\
form",children:n.map(r)}),a(H,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),a("div",{class:"row",children:a(pe,{disabled:!to(e),run:o,children:"\
Test the connection"},JSON.stringify(e))})]})}var P_=`SELECT clientid, topic, payload
FROM "#"`,M_=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function hd({draft:e,set:t,sinks:s,ownRules:n,saved:r}){let o=e??{from:null,name:"",sql:P_},{from:i,name:l,sql:c,to:u=s.length===1?s:[]}=o,p=o.sink??(s.length===0?Yr(null):void 0),
[f,g]=dd(c),m=p&&fi(p,"name").trim(),_=[...p?[eo(p)]:[],{list:"rule",from:i,to:{name:l.trim(),sql:c,to:m?[...new Set([...u,m])]:u}}],y=!l.trim()&&"The rule needs a name."||(p?!to(p)&&"The sink needs a\
 name and a target.":u.length===0&&"Choose a sink."),b=x=>t({...o,to:u.includes(x)?u.filter(v=>v!==x):[...u,x]});return a("div",{class:"columns halves",children:[a("div",{class:"page",children:[a(xe,{
label:"Statement",value:c,set:x=>t({...o,sql:x}),hint:M_,lines:6}),a(le,{text:f}),a(xe,{label:"Name of the rule",value:l,set:x=>t({...o,name:x})}),n.includes(l.trim())&&a(H,{children:"This node's file\
 has a rule of this name. The one that you save overrides it, on all nodes."}),a("fieldset",{children:[a("legend",{children:s.length>0?"Its sinks":"Its sink"}),s.length>0&&a("div",{class:"row checks",
children:[[...new Set([...s,...u])].map(x=>a("label",{class:"check",children:[a("input",{type:"checkbox",checked:u.includes(x),onChange:()=>b(x)})," ",x]},x)),a("button",{type:"button",onClick:()=>t({
...o,sink:p?void 0:Yr(null)}),children:p?"No new sink":"Add a sink"})]}),p&&a(hi,{draft:p,set:x=>t({...o,to:u,sink:x})}),m&&s.includes(m)&&a(H,{children:"There is a sink of this name already."})]}),a(
Wn,{to:"config/tables",body:{edits:_},disabled:!!(f||y),discard:e?()=>t(null):void 0,applied:()=>{t(null),r()}}),e&&y&&a(H,{children:y})]}),g]})}function md({sink:e,changed:t,children:s}){let[{letters:n,missing:r},o]=W({letters:[],missing:[]}),i=u=>async()=>{o(await re("POST",`sinks/${encodeURIComponent(e.name)}`,{action:u})),t()},l=e.kind?e.failing.
length>0?a(ke,{tone:"bad",children:"failing"}):a(ke,{tone:"good",children:"ok"}):a(ke,{tone:"warn",children:"not configured"}),c=({row:u,message:p})=>JSON.stringify(u??{topic:p?.topic,payload:p?.payload});
return a(Y,{title:`Sink ${e.name}`,aside:l,children:[a(Fn,{of:[["Target",e.kind],["Written",K(e.written)],...e.skipped?[["Skipped",K(e.skipped)]]:[],["Waiting",e.waiting>0?`${K(e.waiting)}, for ${Ae(e.
oldest_ms)}`:"0"],["Dead letters",K(e.dead_letters)]]}),e.last_error&&a(H,{children:["Last error, ",Lt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&a("div",{class:"row",children:[a(
pe,{needs:"may_see_payloads",run:i("show"),children:"Show dead letters"}),a(pe,{run:i("retry"),children:"Retry them"}),a(pe,{confirm:`Drop ${Ee(e.dead_letters,"dead letter")} permanently?`,run:i("disc\
ard"),children:"Discard them"})]}),n.length>0&&a(te,{columns:["Reason","Content"],rows:n.map(u=>[u.reason,a(Vt,{text:c(u)})]),empty:""}),n.length>0&&n.length<e.dead_letters&&a(H,{children:["These are \
the oldest ",n.length," of ",K(e.dead_letters),"."]}),a(at,{missing:r}),s]})}function gd(){let{rights:e}=fe(),t=_e("sinks?scope=cluster"),s=_e(e.may_inspect?"config/tables":null,5e3),[n,r]=Vn("rule"),[o,i]=Vn("sink"),l=()=>{t.refresh(),s.refresh()},{rules:c=[],sinks:u=[],own_rules:p=[]}=s.
data??{},f=p.filter(b=>c.every(x=>x.name!==b.name)),g=(b,x,v)=>a(pe,{confirm:`Delete the ${b} ${x.name} on all nodes? ${v}`,run:()=>re("POST","config/tables",{edits:[{list:b,from:x}],by:"the console"}).
finally(l),children:"Delete"}),m=(b,x)=>async()=>{n&&JSON.stringify(n)!==JSON.stringify({...n.from,from:n.from})&&!confirm("Discard the draft above?")||(r({...b,from:x}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},_=t.data?.rules.map(({name:b,to:x,matched:v,rows:C,failed:T})=>{let E=c.find(O=>O.name===b),P=E??f.find(O=>O.name===b);return[a("b",{children:b}),P?a("code",{class:"state\
ment",children:P.sql.trim()}):b.startsWith("sink:")?"The topics of its sink":void 0,x.join(", "),K(v),K(C),K(T),P&&a("span",{class:"row ends",children:[!E&&a("small",{children:"in this node's file"}),
a(pe,{run:m(P,E??null),children:"Change"}),E&&g("rule",E,"Rows that wait still reach its sinks.")]},b)]}),y=b=>{let x=u.find(C=>C.name===b);return s.data&&o?.from?.name===b?a(z,{children:[a(hi,{draft:o,
set:i}),a(Wn,{to:"config/tables",body:{edits:[eo(o)]},disabled:!to(o),discard:()=>i(null),applied:()=>{i(null),l()}})]}):x?a("div",{class:"row",children:[a(pe,{run:async()=>{(!(Object.keys(o?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${o?.from?.name}?`))&&i(Yr(x))},children:"Settings"}),g("sink",x,"Its rows wait until it is back.")]}):s.data&&a(H,{children:"It is not in the cluster\
's configuration."})};return a(z,{children:[a(Y,{title:n?.from&&e.may_change?`Change the rule ${n.from.name}`:"Write a rule",aside:n&&a("small",{children:"a draft, kept in this tab"}),children:a(Mt,{needs:"\
may_change",children:[a(le,{text:(t.error??s.error)?.message}),t.data&&a(hd,{draft:n,set:r,sinks:t.data.sinks.filter(b=>b.kind).map(b=>b.name),ownRules:f.map(b=>b.name),saved:l})]})}),a(Y,{title:"Rule\
s",children:[a(te,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:_??[],empty:"There is no rule yet."}),a(at,{missing:t.data?.missing})]}),a("div",{class:"columns",children:t.
data?.sinks.map(b=>a(md,{sink:b,changed:t.refresh,children:y(b.name)},b.name))})]})}var mi=200,bd={name:"",password:"",roles:"",limit:""},Sa=["client","user","address"];function _d(){return a(z,{children:[a(C_,{}),a("div",{class:"columns",children:[a(E_,{}),a(A_,{})]})]})}function C_(){
let[e,t]=W({client:"",username:"",address:"",topic:""}),s=Ot(e),{data:n,error:r}=_e(s.topic?Ye("access",s):null,5e3),o=(i,l)=>a(xe,{label:i,value:e[l],set:c=>t({...e,[l]:c})});return a(Y,{title:"May t\
his client do that?",aside:a("a",{href:be("config"),children:"Change the access rules"}),children:[a("div",{class:"row",children:[o("Topic or filter","topic"),o("Client identifier","client"),o("User",
"username"),o("Address","address")]}),a(le,{text:r?.message}),n?a("ul",{class:"verdicts",children:n.decisions.map(({action:i,allowed:l,reason:c,rule:u})=>a(cs,{tone:l?"good":"bad",text:`It may ${l?"":
"not "}${i}:`,children:[c," ",u&&a("code",{children:u})]},i))}):a(H,{children:"Type a topic to see what this node's access rules decide, and by which line."})]})}function E_(){let{data:e,refresh:t}=_e(
`users?limit=${mi}`,5e3),[s,n]=W(bd),r=(p,f)=>({label:p,value:s[f],set:g=>n({...s,[f]:g})}),o=async p=>{let{unknown_roles:f}=await re("PATCH","users",{users:[p]});return t(),f.length>0?`The access rul\
es have no role ${f.join(", ")}.`:void 0},[i,l]=W(!1),c=async()=>{if(!/^\d*$/.test(s.limit.trim()))throw new Error("The limit of connections is a whole number.");let p=s.roles.split(",").flatMap(g=>g.
trim()||[]),f=await o({name:s.name,password:s.password||void 0,roles:i||p.length>0?p:void 0,max_connections:i||s.limit?Number(s.limit):void 0});return n(bd),l(!1),f},u=({name:p,roles:f=[],disabled:g,max_connections:m})=>[
a(z,{children:[a("button",{type:"button",class:"link",onClick:()=>{n({name:p,password:"",roles:f.join(", "),limit:String(m??"")}),l(!0)},children:p})," ",g&&a(ke,{tone:"bad",children:"disabled"})]}),f.
join(", ")||void 0,m,a("span",{class:"row actions",children:[a(pe,{run:()=>o({name:p,disabled:!g}),children:g?"Enable":"Disable"}),a(pe,{confirm:`Remove ${p}?`,run:()=>re("DELETE",`users/${encodeURIComponent(
p)}`).then(t),children:"Remove"})]},p)];return a(Y,{title:"Users on all nodes",children:[a("div",{class:"row",children:[a(xe,{...r("Name","name")}),a(xe,{...r("Password","password"),type:"password"}),
a(xe,{...r("Roles","roles"),hint:"sensor, display"}),a(xe,{...r("Most connections","limit"),hint:"no limit"}),a(pe,{primary:!0,disabled:!s.name,run:c,children:i?"Save":"Add"})]}),a(te,{columns:["User",
"Roles","#Connections","#Action"],rows:e?.users.map(u)??[],empty:"None was added. Users of password files are not listed."}),e?.next&&a(H,{children:["These are the first ",mi,": ",a("code",{children:"\
rumormq users list"})," has all."]})]})}function A_(){let{data:e,refresh:t}=_e(`bans?limit=${mi}`,5e3),[s,n]=W(Sa[0]),[r,o]=W(""),i=async()=>{await re("POST","bans",{[s]:r}),o(""),t()},l=c=>{let u=Sa.
find(f=>c[f]!==null)??"client",p=c.until_ms?`for ${Ae(Math.max(0,c.until_ms-Date.now()))} more`:`since ${Lt(c.since_ms)}`;return[`${u} ${c[u]}`,[p,c.reason].filter(Boolean).join(": "),a(pe,{run:()=>re(
"DELETE",Ye("bans",{[u]:c[u]??""})).then(t),children:"Lift"},c[u])]};return a(Y,{title:"Bans",children:[a("div",{class:"row",children:[a("select",{"aria-label":"Kind of ban",value:s,onChange:c=>n(c.currentTarget.
value),children:Sa.map(c=>a("option",{children:c},c))}),a(xe,{label:"To be banned",value:r,set:o}),a(pe,{confirm:`Ban the ${s} ${r} on all nodes?`,disabled:!r,run:i,children:"Ban"})]}),a(te,{columns:[
"Banned","Time","#Action"],rows:e?.bans.map(l)??[],empty:"Nobody is banned."}),e?.next&&a(H,{children:["These are the first ",mi,": ",a("code",{children:"rumormq bans"})," has all."]})]})}var $_=20,Ta=4,gi=({by:e,operator:t})=>t.startsWith("(")?`${e} (name not verified, ${t.slice(1)}`:e;function kd(){let{data:e,error:t,refresh:s}=_e("config/revisions",5e3),[n,r]=W(""),o=_e(n?`config/re\
visions/${n}`:null,6e4),i=(l,c)=>[a(z,{children:[a("button",{type:"button",class:"link unbroken",onClick:()=>r(l.id),children:l.id})," ",l.id===e?.in_force&&a(ke,{tone:"good",children:"in force"})]}),
a("time",{children:nn(l.at_ms)}),gi(l),a(z,{children:[l.restores?`restores ${l.restores}: ${l.changes}`:l.changes,c<$_&&a(R_,{id:l.id},l.id)]})];return a(z,{children:[a(le,{text:(t??o.error)?.message}),
a(te,{columns:["Revision","Time","By","Changes"],rows:e?.revisions.map(i)??[],empty:"There is none yet."}),o.data&&a(z,{children:[a("h3",{children:["The changes of ",n]}),a(wa,{text:o.data.difference}),
a("h3",{children:n===e?.in_force?"Undo them":"Restore this revision"}),a(Wn,{to:"config/rollback",body:{revision:n===e?.in_force?void 0:n,base:e?.in_force},applied:()=>{r(""),s()}},n)]})]})}function R_({
id:e}){let{data:t}=_e(`config/revisions/${e}`,36e5),s=t?.difference.split(`
`).filter(n=>/^([-+])(?!\1\1)\s*\S/.test(n))??[];return a("code",{class:"difference",children:[s.slice(0,Ta).map(n=>a("span",{class:n.startsWith("+")?"added":"removed",children:Un(n,100)})),s.length>Ta&&
`and ${Ee(s.length-Ta,"more line")}`]})}var N_=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function wd(){let{overview:e}=fe(),t=o=>a("span",{class:"names",children:o.map(i=>a(Ne,{name:i},i))}),s=e.differences.flatMap(({setting:o,values:i})=>i.map(([l,c])=>[a("code",{children:o}),
l,t(c)])),n=e.nodes.flatMap(({name:o,report:i})=>Object.entries(i?.bridges??{}).map(([l,c])=>[l,a(ke,{tone:c?"good":"warn",children:c?"working":"disconnected or behind"}),a(Ne,{name:o})])),r=e.nodes.flatMap(
({name:o,report:i})=>i?.faults.map(l=>a(cs,{tone:"bad",text:`${o}:`,children:l}))??[]);return a(z,{children:[r.length>0&&a("ul",{class:"verdicts",children:r}),a("div",{class:"columns",children:[a(Y,{title:"\
Differences between nodes",children:a(te,{columns:["Setting","Value","Nodes"],rows:s,empty:"The nodes of each site agree."})}),a(Y,{title:"Bridges",children:a(te,{columns:["Bridge","State","Runs on"],
rows:n,empty:"No bridge runs."})})]}),a(Y,{title:"One configuration for all nodes",children:a(Mt,{needs:"may_inspect",children:a(L_,{})})}),a(Y,{title:"Revisions",children:a(Mt,{needs:"may_inspect",children:a(
kd,{})})})]})}function L_(){let{data:e,error:t,refresh:s}=_e("config",5e3),[n,r]=Vn("config"),{rights:o}=fe();if(!e)return a(le,{text:t?.message});if(!o.may_change)return e.revision?a(z,{children:[a(H,
{children:["Revision ",e.revision.id,", without its comments and without what may be secret."]}),a("pre",{class:"whole",children:e.revision.text})]}):a(H,{children:"Nothing has been applied yet."});let{
revision:i,lost:l,overridden:c}=e,{text:u,base:p}=n??{text:i?.text??"",base:i?.id??""};return a(z,{children:[a(H,{children:[i?`Revision ${i.id} by ${gi(i)}, ${Lt(i.at_ms)}.`:"Nothing has been applied \
yet."," ","It overrides the files of the nodes",c.length>0&&`, here ${c.join(", ")}`,"."]}),l.map(f=>a("details",{children:[a("summary",{children:["The change by ",gi(f),", ",Lt(f.at_ms),", has lost a\
gainst it"]}),a("pre",{children:f.text})]},f.id)),a(xe,{label:"Access rules, SQL rules, sinks, bridges and limits, in TOML",value:u,set:f=>r({text:f,base:p}),hint:N_,lines:18}),p!==(i?.id??"")&&a(le,{
text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),a(Wn,{to:"config",body:{text:u,base:p},discard:n?()=>r(null):void 0,applied:()=>{r(null),
s()}})]})}function Pa({operator:e,role:t,may_change:s}){return t?`${e} (${t})`:s?"Admin":"Guest: log in"}function yd({rights:e,error:t,hasEnded:s,changed:n}){let[r,o]=W({name:"",password:"",token:"",next:""}),[
i,l]=W({}),c=(m,_,y)=>a(xe,{label:m,type:_==="name"?void 0:"password",autocomplete:y,value:r[_],set:b=>o({...r,[_]:b})}),u=(m,_)=>y=>{y.preventDefault(),m().then(()=>{l({text:_}),o({name:"",password:"",
token:"",next:""}),n()},b=>l({problem:b.message}))},p=async(m,_)=>{await re("POST","login",{name:m,password:_}),In.set("")},f=async()=>{await re("POST","password",{password:r.next,current:e?.has_login?
r.password:void 0}),await p(e?.operator??"",r.next)},g=async()=>In.get()?In.set(""):re("DELETE","login");return a(z,{children:[a(Y,{title:e?.role?Pa(e):"Log in",children:[a(le,{text:s?"Your login has \
ended.":void 0}),a(H,{children:e?.may_change?"You may make changes.":e?.role?`You may ${e.may_publish?"publish, but make no other changes":"make no changes"}, and ${e.may_see_payloads?"see":"see no"} \
payloads.`:"Payloads, the configuration and changes need an operator or the admin token."}),!e?.role&&a("form",{class:"row",onSubmit:u(()=>p(r.name,r.password)),children:[c("Name","name","username"),c(
"Password","password","current-password"),a("button",{type:"submit",class:"primary",children:"Log in"})]}),(e?.has_login||e?.has_token)&&a("form",{class:"row",onSubmit:u(f,"You have the new password."),
children:[e.has_login&&c("Password","password","current-password"),c("New password","next","new-password"),a("button",{type:"submit",children:"Set the password"})]}),(e?.has_login||In.get())&&a("div",
{class:"row",children:a("button",{type:"button",onClick:u(g),children:In.get()?"Forget the token":"Log out"})}),i.text&&a("output",{children:i.text}),a(le,{text:i.problem})]}),a(Y,{title:"Token",children:[
a(H,{children:"An operator's API token, or a token of this node. It stays in this tab."}),a("form",{class:"row",onSubmit:u(async()=>In.set(r.token)),children:[c("Token","token"),a("button",{type:"subm\
it",children:"Use it"})]}),a(le,{text:In.get()&&(t?.message??(e?.role?void 0:e?.reason))})]})]})}var O_=["","change","publish","trace","export","login","refusal","unauthenticated"],I_={done:"good",failed:"warn",refused:"bad",unknown:"plain"};function xd(){return a(z,{children:[a(Y,{title:"Audit l\
og",children:a(Mt,{needs:"may_inspect",children:a(D_,{})})}),a(Y,{title:"Operators",children:a(Mt,{needs:"may_inspect",children:a(B_,{})})})]})}function D_(){let[e,t]=W({text:"",operator:"",node:"",kind:"",
cursor:""}),{data:s,error:n}=_e(Ye("audit",{...Ot(e),limit:50}),5e3),r=(i,l)=>({label:i,value:e[l],set:c=>t({...e,cursor:"",[l]:c})}),o=(i,l)=>a("button",{type:"button",onClick:()=>t({...e,cursor:l}),
children:i});return a(z,{children:[a("div",{class:"row",children:[a(xe,{...r("Search","text"),hint:"A client, a user, a sink, an address"}),a(xe,{...r("Operator","operator")}),a(xe,{...r("Node","node")}),
a(Pn,{...r("Kind","kind"),options:O_.map(i=>[i,i||"all"])})]}),a(le,{text:n?.message}),a(le,{text:s?.missing.length?`The latest entries of ${Dn(s.missing.map(({node:i})=>i))} may be missing.`:void 0}),
s&&a(te,{columns:["Time","Operator","Address","Node","Action","Subject","Result"],rows:s.entries.map(i=>[a("time",{children:nn(i.at_ms)}),i.operator,i.address,a(Ne,{name:i.node}),i.action,i.subject,a(
ke,{tone:I_[i.result],children:i.count>1?`${i.result} ${K(i.count)} times`:i.result})]),empty:"No entry."}),a("div",{class:"row",children:[e.cursor&&o("Latest entries",""),s?.next&&o("Older entries",s.
next)]})]})}function B_(){let{data:e,error:t,refresh:s}=_e("operators",5e3),[n,r]=W({name:"",role:"viewer",payloads:!1}),[o,i]=W(),l=async()=>{i(await re("POST","operators",n)),r({...n,name:""}),s()},
c=({name:u,role:p,payloads:f,password:g,added_ms:m})=>[u,f&&p!=="admin"?`${p} with payloads`:p,g?"set":"none",Lt(m),a(pe,{confirm:`Remove ${u}? Its API token and its logins end.`,run:()=>re("DELETE",`\
operators/${encodeURIComponent(u)}`).then(s),children:"Remove"},u)];return a(z,{children:[a("div",{class:"row",children:[a(xe,{label:"Name of a new operator",value:n.name,set:u=>r({...n,name:u})}),a(Pn,
{label:"Role",value:n.role,set:u=>r({...n,role:u}),options:["viewer","publisher","admin"].map(u=>[u,u])}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:n.payloads,onChange:()=>r(
{...n,payloads:!n.payloads})})," ","May see payloads"]}),a(pe,{primary:!0,disabled:!n.name,run:l,children:"Add"})]}),o&&a(H,{children:["Give ",o.name," this API token, with which it can set a password\
 here. It is shown only once:"," ",a("code",{children:o.token})]}),a(le,{text:t?.message}),a(te,{columns:["Operator","Role","Password","Added","#Action"],rows:e?.operators.map(c)??[],empty:"None was a\
dded."})]})}function _i({points:e,count:t,dragged:s}){return a(z,{children:[a("div",{class:"charts",children:Object.keys(e.at(-1)?.[1]??{}).map(n=>a(Ls,{title:n,times:e.map(([r])=>r),series:[{name:"",colour:"acce\
nt",values:e.map(([,r])=>r[n]??null)}],format:Lc,isMeasured:!0,dragged:s},n))}),t>6&&a(H,{children:["These are the first ",6," of its ",t," numbers."]})]})}function vd({typed:e,setTyped:t,topics:s,listens:n}){let[r,o]=W(""),[i,l]=W(!1),[c,u]=W("1"),p=Ot(e),f=s.get(p),g=async()=>{let{matched:_,acknowledged:y}=await re("POST","publish",{topic:e,payload:r,qos:Number(
c),retain:i});return y?_?"Published":"Published, but nobody subscribes":"Not acknowledged"},m=async()=>{await re("DELETE",Ye("retained",{topic:p})),s.delete(p)};return a(Y,{title:"One topic",aside:f?.
atMs&&a("small",{children:["last value ",Lt(f.atMs)]}),children:[a(xe,{label:"Topic",value:e,set:t,hint:"Choose one in the tree, or type it"}),p&&a(F_,{topic:p,known:f,listens:n},p),p&&a(z_,{topic:p},
`receivers of ${p}`),a(xe,{label:"Payload",value:r,set:o,lines:2}),a("div",{class:"row",children:[a(Pn,{label:"QoS",value:c,set:u,options:["0","1","2"].map(_=>[_,_])}),a(pe,{primary:!0,needs:"may_publ\
ish",disabled:!e,run:g,children:"Publish"}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:i,onChange:()=>l(!i)})," Retain"]}),f?.isRetained&&a(pe,{confirm:`Clear the retained m\
essage of ${p}?`,run:m,children:"Clear the retained message"})]})]})}function F_({topic:e,known:t,listens:s}){let{rights:n}=fe(),[r,o]=W(!1),[i]=W([]),l=n.may_see_payloads&&!/[+#]/.test(e)&&(r||!t),{samples:c,
error:u}=di(l?[e]:[],s&&r),p=c[0];Pt(()=>{p?.isLive&&So(i,p.payload,Date.now())},[p]);let f=p?.payload??t?.payload,g=i.length>1?i:t?.points??[],m=f?or(f).length:0;return a(z,{children:[f&&a("pre",{children:f.
isCut?`${f.text}\u2026`:Bc(f.text)}),f?.isCut&&a("div",{class:"row actions",children:[a(H,{children:["These are the first ",K(p?Kn:ct)," bytes of ",Sn(f.size),".",r&&!p&&" The next message comes whole\
."]}),!r&&!p&&a(pe,{needs:"may_see_payloads",run:async()=>o(!0),children:"Get more of it"})]}),a(le,{text:u}),g.length>1?a(_i,{points:g,count:m}):m>0&&t&&a(H,{children:"A plot begins with its next val\
ue."})]})}function z_({topic:e}){let{data:t,error:s}=_e(Ye("match",{topic:e})),n=_e(Ye("search",{text:e,limit:12}),1e4).data,r=t?.histories??[],o=i=>({filter:l,nodes:c})=>[a("code",{children:l}),a("sp\
an",{class:"names",children:[c.map(u=>a(Ne,{name:u},u)),i&&a(ke,{tone:"warn",children:"waits"})]})];return a(z,{children:[a("h3",{children:"A publish would reach"}),a(le,{text:s?.message}),t&&a(te,{columns:[
"Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0)),...(t.queues??[]).map(({name:i,filter:l})=>[a("code",{children:l}),a("a",{href:be("queues",i),children:["the queue ",i]})]),
...r.map(({name:i,filter:l})=>[a("code",{children:l}),`the history ${i}`]),...(t.rules??[]).map(({name:i,filter:l,to:c})=>[a("code",{children:l}),a("a",{href:be("rules"),children:["the rule ",i,", for\
 ",c.join(", ")]})])],empty:"Nobody: no subscription, queue, history or SQL rule matches it."}),a("p",{class:"names",children:[n?.clients.length?a("small",{children:"Clients:"}):null,n?.clients.map(({
client:i})=>a("a",{href:be("clients",i),children:i},i)),n?.more&&"and more"]})]})}var Ma=10,Ca=1e4,H_=864e5,W_=[["15","15 min"],["60","1 h"],["1440","24 h"],["10080","7 days"]];function Sd({topic:e,listens:t}){let s=_e(Ye("match",{topic:e}),1e4).data?.histories?.map(({name:f})=>f)??
[],[n,r]=W(""),[o,i]=Vn("span"),[l,c]=W(),[u,p]=[s.includes(n)?n:s[0],o??"15"];return u===void 0?null:a(Y,{title:"Recorded messages",aside:a("code",{children:e}),children:a(Mt,{needs:"may_see_payloads",
children:[a("div",{class:"form",children:[s.length>1&&a(Pn,{label:"History",value:u,set:r,options:s.map(f=>[f,f])}),a(Pn,{label:"Time span",value:p,set:f=>{i(f),c(void 0)},options:W_})]}),l&&a(H,{children:[
"From ",nn(l[0])," to ",nn(l[1]),".",a("button",{type:"button",class:"link",onClick:()=>c(void 0),children:"Show the whole span"})]}),a(J_,{spanMs:Number(p)*6e4,listens:t&&!l,history:u,topic:e,part:l,
setPart:c},`${u} ${p} ${l}`),a(H,{children:["A client reads them with"," ",a("code",{children:["$replay/",u,"/",p,"m/",e]})]})]})})}function J_({history:e,topic:t,spanMs:s,part:n,setPart:r,listens:o}){
let i=o?Math.min(s/180,6e4):H_,{data:l,error:c}=wt(String(o),i,()=>X_(e,t,n?.[0]??Date.now()-s,n?.[1])),u=hn(()=>l&&q_(l,r),[l]),p=(l?.messages??[]).slice(-Ma).map(f=>[a("time",{children:nn(f.at_us/1e3)}),
f.client?a("a",{href:be("clients",f.client),children:f.client}):null,a(Vt,{...yt(f,ct)},f.at_us)]);return a(z,{children:[a(le,{text:c?.message}),a(at,{missing:l?.missing}),l?.gaps.map(f=>a(le,{text:`R\
ecords ${f.lost?"are lost":f.possible?"may be lost":"were deleted"} until ${nn(f.until_us/1e3)}.`},f.until_us)),u,l?a(te,{columns:["Time","Client","Payload"],rows:p.reverse(),empty:"None was recorded \
in this time."}):!c&&a(H,{children:"Waiting for the answer\u2026"})]})}async function X_(e,t,s,n){let r=l=>re("GET",Ye(`histories/${encodeURIComponent(e)}/messages`,{topic:t,since_ms:s,until_ms:n,last:l,
payload:ct})),o=await r(Ma);return o.messages.some(l=>or(yt(l,ct)).length>0)&&o.messages.length===Ma?r(Ca):o}function q_({messages:e},t){let s=e.map(r=>({at:r.at_us/1e6,numbers:or(yt(r,ct))})).filter(
({numbers:r})=>r.length>0);if(s.length<2)return null;let n=s.map(({at:r,numbers:o})=>[r,Object.fromEntries(o.slice(0,6))]);return a(z,{children:[a(_i,{points:n,count:s.at(-1)?.numbers.length??0,dragged:(r,o)=>t(
[Math.floor(1e3*r),Math.ceil(1e3*o)])}),a(H,{children:"Drag across a plot to enlarge that time."}),e.length===Ca&&a(H,{children:["The plot has only the newest ",K(Ca)," messages, since"," ",nn((e[0]?.
at_us??0)/1e3),"."]})]})}var Td=100;function Ea({entries:e,prefix:t,chosen:s,isOpen:n}){let[r,o]=W(Td),i=[...Map.groupBy(e,([l])=>l.slice(t.length).split("/",1)[0]??"")];return i.sort(([l],[c])=>l<c?-1:1),a("ul",{class:"tree",
children:[i.slice(0,r).map(([l,c])=>a(G_,{level:l,entries:c,prefix:t,chosen:s,isOpen:n},l)),i.length>r&&a("li",{children:a("button",{type:"button",onClick:()=>o(r+Td),children:a("small",{children:["an\
d ",K(i.length-r)," more"]})})})]})}function G_({level:e,entries:t,prefix:s,chosen:n,isOpen:r}){let o=t.length===1&&t[0]?.[0]||s+e,[i,l]=W(),c=i??(r&&s.length<200||n.startsWith(`${o}/`)),u=t.find(([g])=>g===
o)?.[1],p=t.filter(([g])=>g!==o),f=a("b",{children:o.slice(s.length)||"(empty)"});return a("li",{children:[u&&a("a",{href:be("topics",o),"aria-current":o===n,children:[f,a("code",{class:u.count>0?"fre\
sh":void 0,children:Un(u.payload?.text??"",120)},u.count),u.isRetained?a("small",{children:"retained"}):u.isRecorded&&a("small",{children:"recorded"})]}),p.length>0&&a("button",{type:"button","aria-ex\
panded":c,onClick:()=>l(!c),children:[f,a("small",{children:Ee(p.length,"topic")})]}),p.length>0&&c&&a(Ea,{entries:p,prefix:`${o}/`,chosen:n,isOpen:r})]})}function Pd({topic:e}){let{overview:t,rights:s}=fe(),[n,r]=Vn("filter"),[o,i]=W(""),[l,c]=[Ot(n)||"#",Ot(o).trim()],[u,p]=W(e);yo(()=>p(e),[e]);let f=Ot(u),[g,m]=W(s.may_see_payloads&&Bn(t).length===1),
{topics:_,latest:y,gaps:b,missing:x,error:v}=To(l,g,c,!0),C=[..._].filter(([E])=>us(E,c)),T=y.filter(E=>us(E.topic??"",c)).map(E=>[a("time",{children:as(E.at_ms)}),a("a",{href:be("topics",E.topic),children:E.
topic}),a(Vt,{...yt(E,ct)},E.number)]);return a(z,{children:[a("div",{class:"columns",children:[a(Y,{title:"Topics",aside:a("small",{children:[Ee(C.length,"topic")," ",c?"found":"seen"]}),children:[a(
"div",{class:"row",children:[a(xe,{label:"Search",value:o,set:i,hint:"A part of a topic"}),a(xe,{label:"Filter",value:n??"#",set:r,hint:"#"}),a(pe,{needs:"may_see_payloads",run:async()=>m(!g),children:g?
"Pause":"Subscribe"})]}),a(le,{text:v}),b.length>0&&a(H,{children:[b.join(" ")," A search or a filter finds others."]}),a(at,{missing:x}),C.length===0&&a(H,{children:c?"No topic that is retained, reco\
rded or was seen has this text.":"Nothing is published or retained here yet."}),a("div",{class:"scrolls",children:a(Ea,{entries:C,prefix:"",chosen:e,isOpen:C.length<=60})}),l==="#"&&a(H,{children:["# \
leaves out the topics that begin with $.",a("button",{type:"button",class:"link",onClick:()=>r("$SYS/#"),children:"Show $SYS/#"})]})]}),a("div",{class:"page",children:[a(vd,{typed:u,setTyped:p,topics:_,
listens:g}),a(Y,{title:"Latest messages",children:a(Mt,{needs:"may_see_payloads",children:a(te,{columns:["Time","Topic","Payload"],rows:T,empty:g?"None has come yet.":"Subscribe to see them."})})})]})]}),
f&&a(Sd,{topic:f,listens:g},f)]})}var U_=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["queues","Queues","M4 7v10M8 7v\
10M12 7v10M15 12h6M18 9l3 3-3 3"],["edges","Edges","M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M\
17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"],["team","Team","M9 5a3 3 0 100 6 3 3 0 000-6M3 20a6 6 0 0112 0M16 5a3 3 0 010 6M18 15a6 6 0 013 5"]],Md={sinks:"rules",
config:"config",bridges:"config",edges:"edges",queues:"queues"},V_=5e3;function j_(){let[e,t]=zc(),s=Wt(void 0),n=Wt(null),r=Wt(!1),{data:o,error:i,refresh:l}=wt("overview",()=>r.current?6e5:1e3,async()=>{
let y=await re("GET","rights").catch(b=>{throw r.current=b.status===401||b.status===403,b});return r.current=!1,s.current=Hc(s.current,await re("GET","overview?wait_ms=100")),Ic(s.current.overview.nodes),
{...s.current,rights:y}}),c=Fc(V_,o),u=hn(()=>o&&{...o,isCurrent:!i&&!c},[o,i,c]),p=o?.rights,[f,g]=W(!1);Pt(()=>{p?.has_login&&g(!0)},[p]);let m=f&&(p?!p.has_login:i?.status===401);Pt(()=>{m&&g(!1),u&&
n.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),Pt(()=>{document.title=`${i||u?.overview.findings.length?"\u26A0 ":""}${u?.overview.cluster??""} \xB7 RumorMQ`},[u,i]);let _=e===
"token"||i?.status===401||m;return a(z,{children:[a("nav",{"aria-label":"Pages",children:[a("a",{class:"brand",href:"#/",children:["RumorMQ",u&&a("small",{children:["seen from ",Ze(u.overview.node)]})]}),
U_.map(([y,b,x])=>a("a",{href:be(y),"aria-current":y===(e==="nodes"?"":e)?"page":void 0,children:[a("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:a("path",{d:x})}),b]},y)),p&&a("a",{class:"\
rights",href:be("token"),children:Pa(p)})]}),a("main",{ref:n,tabIndex:-1,children:[a(Nr.Provider,{value:u??null,children:a(Q_,{error:i,isWhole:e===""})}),_&&a("div",{class:"page",children:a(yd,{rights:p,
error:i,hasEnded:m,changed:()=>{g(!1),l()}})}),!_&&u&&a(Nr.Provider,{value:u,children:a("div",{class:u.isCurrent?"page":"page stale",children:a(K_,{page:e,subject:t})})})]})]})}function K_({page:e,subject:t}){
switch(e){case"nodes":return a(Zp,{name:t},t);case"clients":return t?a(Qc,{id:t},t):a(Kc,{});case"topics":return a(Pd,{topic:t});case"rules":return a(gd,{});case"queues":return a(cd,{name:t});case"edg\
es":return a(nf,{});case"access":return a(_d,{});case"team":return a(xd,{});case"help":return a(id,{anchor:t});case"config":return a(wd,{});default:return a(Yp,{})}}function Q_({error:e,isWhole:t}){let{
overview:s,rights:n,isCurrent:r}=xo(Nr)??{},[o,i]=W([]),l=s?.findings.find(y=>y.help.endsWith("#a-loss-is-reported")),c=async()=>i((await re("DELETE","backlogs/losses?scope=cluster")).missing),[u,...p]=r?
s?.findings??[]:[],f=r&&!u&&s?.nodes.every(y=>y.report),g=u?.critical||e?.status===0?"bad":u?"warn":f?"good":"plain",m=e?.status===401?"Log in to see this cluster.":e?.message??(r?s?.summary:"Asking t\
he node\u2026"),_=y=>a(z,{children:[y.advice.split("`").map((b,x)=>x%2?a("code",{children:b}):b)," ",y.help&&a("a",{href:be("help",y.help.split("#")[1]),children:"Help"})," ",Md[y.subject]&&a("a",{href:be(
Md[y.subject]??""),children:"Look into it"}),y===l&&n?.may_change&&a(pe,{run:c,children:"Clear on all nodes"})]});return a("header",{class:`banner ${g} ${t?"":"small"}`,children:[a("h1",{"aria-live":"\
polite",children:m}),e?.status===0&&a("p",{children:"The data below is from before. Check the node, or open the console of another one."}),u&&t&&a("div",{children:_(u)}),o.length>0&&s&&t&&a("div",{role:"\
alert",children:[o.map(({node:y,reason:b})=>a("p",{children:`The loss report was not cleared on ${Ze(y)}: ${b}`},y)),a("button",{type:"button",onClick:()=>i([]),children:"Dismiss"})]}),p.length>0&&t&&
a("details",{children:[a("summary",{children:[p.length," more"]}),a("ul",{class:"verdicts",children:p.map(y=>a(cs,{tone:y.critical?"bad":"warn",text:y.text,children:_(y)}))})]})]})}_c(a(j_,{}),document.
getElementById("console")??document.body);
