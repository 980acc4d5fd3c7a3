/*! This script includes Preact and uPlot.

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
THE SOFTWARE. */
var we,Tl,Yu,$n,Xr,Ro,Ml,Ao,El,zr,Ur,Pl,Zs=Symbol.for("pv"),Oo={},Do=[],Qu=/^m(i|n|o|s|text|space)$/,Cl=Array.isArray,Al=Do.slice,jn=Object.assign;function qn(e){e&&e.parentNode&&e.remove()}function No(e,t,n,s,o){var i={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Zs,__v:o||++Tl,__i:-1,__u:0};return!o&&we.vnode&&we.vnode(i),i}function O(e){return e.children}function Lo(e,t){this.props=e,this.context=t,this.__g=0}function Yn(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Yn(e.__,e.__i+1)}function Vr(e){(8&e.__g||(e.__g|=8,$n.push(e),Ro++))&&Xr==we.debounceRendering||((Xr=we.debounceRendering)||queueMicrotask)(Nl)}function Nl(){
try{for(var e,t,n,s,o,i,l,a=1;$n.length;)if(we.__k&&we.__k(),$n.length>a&&$n.sort(Ml),e=$n.shift(),a=$n.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,i=[],l=[],(n=jn({constructor:Zs},t)).__v=t.__v+1,
we.vnode&&we.vnode(n),Gr(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,i,s||Yn(t),32&t.__u,l),n.__v=t.__v,n.__.__k[n.__i]=n,Ol(i,n,l),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(Ro=$n.length)&&(Xr||queueMicrotask)(Nl)}}function Ll(e,t,n,s,o,i,l,a,u,f,m){var p,_,h,v,b,S,T,k=s.__k||Do;for(Cl(t)||(t=[t]),u=Zu(n,t,k,u,
S=t.length),p=0;p<S;p++)(h=n.__k[p])!=null&&(_=~h.__i&&k[h.__i]||Oo,h.__i=p,T=Gr(e,h,_,o,i,l,a,u,f,m),v=h.__e,(_.ref!=h.ref||8&_.__u)&&(_.ref&&Kr(_.ref,null,h,_),h.ref&&m.push(h.ref,h.__c||v,h)),b=b||
v,!(4&h.__u)||h.__v&&u&&u==_.__e&&typeof h.type=="function"?typeof h.type=="function"&&T!==void 0?u=T:v&&(u=v.nextSibling):u=$l(h,u,e,!_.__v),_.__&&(_.__=_.__e=null),h.__u&=-21);return n.__e=b,u}function Zu(e,t,n,s,o){
var i,l,a,u,f,m,p,_,h,v=n.length,b=v,S=0,T=0,k=e.__k=Array(o);for(i=0;i<o;i++)(l=t[i])!=null&&typeof l!="boolean"&&typeof l!="function"?(typeof l!="object"||l.constructor===String?l=k[i]=No(null,l):Cl(
l)?l=k[i]=No(O,{children:l}):l.constructor===Zs&&l.__b?l=k[i]=No(l.type,l.props,l.key,l.ref,l.__v):k[i]=l,u=i+S,l.__=e,l.__b=e.__b+1,a=null,~(f=l.__i=ef(l,n,u,b))&&(b--,(a=n[f])&&(a.__u|=2)),a&&a.__v?
(l.__u|=16,f==u-1?S--:f==u+1?S++:f!=u&&(f>u?S--:S++,T=1)):(~f||(o>v?S--:o<v&&S++),typeof l.type!="function"&&(l.__u|=4))):k[i]=null;if(T){for(m=[],p=[],i=0;i<o;i++)if((l=k[i])&&16&l.__u){for(S=0,_=m.length;S<
_;)m[h=S+_>>1]<l.__i?S=h+1:_=h;m[S]=l.__i,p[i]=S+1}for(S=m.length;i--;)p[i]&&(p[i]==S?S--:k[i].__u|=4)}if(b)for(i=0;i<v;i++)!(a=n[i])||2&a.__u||(a.__e==s&&(s=Yn(a)),qr(a,a));return s}function $l(e,t,n,s){
var o,i,l,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(i=0;i<o.length;i++)(l=o[i])&&(l.__=e,t=$l(l,t,n,!1));return t}for(t&&!t.parentNode&&(t=Yn(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function ef(e,t,n,s){var o,i=e.key,l=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&i==null||u&&i==a.key&&l==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&i==a.key&&l==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&i==a.key&&l==a.type)return o}return-1}function xl(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function Co(e,t,n,s,o){var i,l;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||xl(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||xl(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(l=Ur[t]||(Ur[t]=tf(t)),(e.__a||(e.__a={}))[t]=zr,i=t!=(t=t.replace(El,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,l,i):e.removeEventListener(t,l,i));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function tf(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[Ao]==null)t[Ao]=zr++;else if(t[Ao]<this.__a[e])return;return n(we.event?
we.event(t):t)}}}function Gr(e,t,n,s,o,i,l,a,u,f){var m,p,_,h,v,b,S,T,k,C,M,J,L,ee,q,ie,G,N,j=t.type;if(t.constructor!==Zs)return null;128&n.__u&&(u=32&n.__u,m=n.__c.__z)&&(t.__u|=u,p=i=[],m.nodeType==
8?a=$o(m,i):i.push(m),a=i[0]||a),(m=we.__b)&&m(t);e:if(typeof j=="function"){_=l.length;try{if(T=t.props,k=(m=j.prototype)&&m.render,C=(m=j.contextType)&&s[m.__c],M=m?C?C.props.value:m.__:s,(h=n.__c)?
(t.__c=h,2&h.__g&&(h.__g|=1)):(k?t.__c=h=new j(T,M):(t.__c=h=new Lo(T,M),h.constructor=j,h.render=sf),C&&C.sub(h),h.state||(h.state={}),h.__n=s,h.__g|=8,h.__h=[],h.__k=[]),k&&(h.__s||(h.__s=h.state),j.
getDerivedStateFromProps&&(h.__s==h.state&&(h.__s=jn({},h.__s)),jn(h.__s,j.getDerivedStateFromProps(T,h.__s)))),v=h.props,b=h.state,h.__v=t,n.__c){if(T!==v&&k&&!j.getDerivedStateFromProps&&h.componentWillReceiveProps&&
h.componentWillReceiveProps(T,M),t.__v==n.__v&&!(8&h.__g)||!(4&h.__g)&&h.shouldComponentUpdate&&h.shouldComponentUpdate(T,h.__s,M)===!1){t.__v!=n.__v&&(h.props=T,h.state=h.__s,h.__g&=-9),t.__e=n.__e,t.
__k=n.__k,t.__k.some(function(D){D&&(D.__=t)}),Do.push.apply(h.__h,h.__k),h.__k=[],h.__h.length&&l.push(h),a=Yn(n);break e}h.componentWillUpdate&&h.componentWillUpdate(T,h.__s,M),k&&h.componentDidUpdate&&
h.__h.push(function(){h.componentDidUpdate(v,b,S)})}else k&&!j.getDerivedStateFromProps&&h.componentWillMount&&h.componentWillMount(),k&&h.componentDidMount&&h.__h.push(h.componentDidMount);h.context=
M,h.props=T,h.__P=e,h.__g&=-5,J=we.__r,L=k?1:25;do h.__g&=-9,J&&J(t),m=h.render(h.props,h.state=h.__s,h.context);while(8&h.__g&&--L);k&&(Do.push.apply(h.__h,h.__k),h.__k=[]),h.state=h.__s,h.getChildContext&&
(s=jn({},s,h.getChildContext())),k&&n.__c&&h.getSnapshotBeforeUpdate&&(S=h.getSnapshotBeforeUpdate(v,b)),ee=m&&m.type===O&&m.key==null?m.props.children:m,T.__P&&(m=a,o=(e=T.__P).namespaceURI,u=i=null,
n.props&&n.props.__P!=e&&(n.__k.some(function(D){D&&qr(D,D)}),n.__k=null),a=n.__k&&Yn(n,0)),a=Ll(e,ee,t,n,s,o,i,l,a,u,f),T.__P&&(t.__e=null,a=m),t.__u&=-161,p&&p.some(qn),h.__h.length&&l.push(h),1&h.__g&&
(h.__g&=-4)}catch(D){if(l.length=_,t.__v=null,u||i)if(D&&D.then){if(t.__u|=128|u,i){for(~(G=i.indexOf(a||void 0))||(G=i.length);(N=i[G-1])&&N.nodeType==8;)G--;for(;G<i.length;G++)if(N=i[G])if(i[G]=null,
q){if(N==ie)break}else{if(N.nodeType!=8)break;N.data.startsWith("$s")&&(ie=$o(q=N))}}if(!q){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;q=a}(m=$o(q=t.__c.__z||(t.__c.__z=q)))?(t.__e=q,a=m):t.
__e=a,a=a&&a.nextSibling}else i&&i.some(qn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(Q){Q&&(Q.__=t)}),D&&D.then||Rl(t),(m=n.__c)&&m.__v!=t&&((t.__c=m).__v=t),we.__e(D,t,n)}}else a=
t.__e=nf(n.__e,t,n,s,o,i,l,u,f,e);return(m=we.diffed)&&m(t),a}function $o(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.
data.startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function Rl(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Rl))}function Ol(e,t,n){for(var s=0;s<n.length;)Kr(n[s++],n[s++],n[s++]);we.__c&&we.__c(t,
e),e.some(function(o){try{e=o.__h,o.__h=[],e.some(function(i){i.call(o)})}catch(i){we.__e(i,o.__v)}})}function nf(e,t,n,s,o,i,l,a,u,f){var m,p,_,h,v,b,S,T,k=n.props||Oo,C=t.props,M=t.type;if(M=="svg"?
o="http://www.w3.org/2000/svg":M=="math"?o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),i){for(m=0;m<i.length;m++)if((v=i[m])&&(M?v.localName==M:v.nodeType==3)){e=v,i[m]=
null;break}}if(!e){if(T=f.ownerDocument||document,!M)return T.createTextNode(C);e=T.createElementNS(o,M,C.is?C:f),a&&(we.__m&&we.__m(t,i),a=!1),i=null}if(M){if(f=M=="template"&&e.content||e,i=M=="text\
area"&&C.defaultValue!=null?null:i&&Al.call(f.childNodes),!a&&i)for(k={},m=0;m<e.attributes.length;m++)k[(v=e.attributes[m]).name]=v.value;for(m in k)v=k[m],m=="dangerouslySetInnerHTML"?_=v:m=="childr\
en"||m in C||m=="value"&&"defaultValue"in C||m=="checked"&&"defaultChecked"in C||Co(e,m,null,v,o);for(m in C)v=C[m],m=="children"?h=v:m=="dangerouslySetInnerHTML"?p=v:m=="value"?b=v:m=="checked"?S=v:a&&
typeof v!="function"||k[m]===v||Co(e,m,v,k[m],o);p?(a||_&&(p.__html==_.__html||p.__html==e.innerHTML)||(e.innerHTML=p.__html),t.__k=[]):(_&&(e.textContent=""),(M=="foreignObject"||o=="http://www.w3.or\
g/1998/Math/MathML"&&Qu.test(M))&&(o="http://www.w3.org/1999/xhtml"),Ll(f,h,t,n,s,o,i,l,i?i[0]:n.__k&&Yn(n,0),a,u),i&&i.some(qn)),a&&M!="textarea"||(m="value",M=="progress"&&b==null?e.removeAttribute(
m):b==null||b===e[m]&&(M!="progress"||b)||Co(e,m,b,k[m],o),m="checked",S!=null&&S!=e[m]&&Co(e,m,S,k[m],o))}else k===C||a&&e.data==C||(e.data=C);return e}function Kr(e,t,n,s){try{typeof e=="function"?t?
t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){we.__e(o,n)}}function qr(e,t,n){var s,o,i,l;if(we.unmount&&we.unmount(e),!(s=e.ref)||s.
current&&s.current!=e.__e||Kr(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){we.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(l=0;l<s.length;l++)s[l]&&qr(s[l],t,typeof e.
type!="function"||n&&!e.props.__P);n||((s=e.__c)&&(s=s.__z)&&(o=$o(s,i=[]))&&(s==e.__e&&i.some(qn),qn(o),qn(s)),qn(e.__e)),e.__e=e.__c=e.__=null}function sf(e,t,n){return this.constructor(e,n)}function Dl(e,t){
var n,s,o,i;we.__&&we.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=No(O,{children:[e]}),o=[],i=[],Gr(t,t.__k,s||Oo,Oo,t.namespaceURI,s?null:t.firstChild?Al.call(t.childNodes):
null,o,s?s.__e:t.firstChild,n,i),Ol(o,t.__k,i),t.__k.props.children=null}function Il(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&
s.forEach(function(l){l.__g|=4,Vr(l)})},this.sub=function(i){s.add(i);var l=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),l&&l.call(i)}}),n.children}return t.__c="__cC"+Pl++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}we={__e:function(e,t,n,s){for(var o,i,l;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((l=(i=o.constructor)&&i.getDerivedStateFromError)&&o.setState(i.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),l=1),l&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw Ro=0,e}},Tl=0,Yu=function(e){return e!=null&&e.constructor===Zs},Lo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=jn({},this.state)),typeof e=="function"&&(e=e(jn({},n),this.props)),e&&(jn(n,e),this.__v&&(t&&this.__k.push(t),Vr(this)))},Lo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Vr(this))},Lo.prototype.render=O,$n=[],Ro=0,Ml=function(e,t){return e.__v.__b-t.__v.__b},Ao=Symbol(),El=/(PointerCapture)$|Capture$/i,zr=0,Ur={},Pl=0;var Vl,bt,Fl,jr=Object.is,Io=0,zl=[],Fo=[],st=we,Bl=st.__r,Jl=st.diffed,Hl=st.__c,Wl=st.unmount;function to(e){var t=Vl++;st.__h&&st.__h(bt,t,Io||e),Io=0;var n=bt.__H||(bt.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function $(e){return Io=1,of(Kl,e)}function of(e,t,n){var s,o=to(2);return o.t=e,o.__c||(o.__=[n?n(t):Kl(void 0,t),function(i){var l=(o.__N||o.__)[0],a=o.t(l,i);jr(l,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=bt,bt.__f||(bt.__f=!0,bt.shouldComponentUpdate=(s=bt.shouldComponentUpdate,function(i,l,a){var u=this.__H;if(!u)return!0;var f=!1,m=this.props!=i;if(u.__.some(function(_){
_.__N&&(f=!0,jr(_.__[0],_.__N[0])||(m=!0))}),s){var p=s.call(this,i,l,a);return f?p||m:p}return!f||m}))),o.__}function mt(e,t){var n=to(3);!st.__s&&Qr(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,bt.__H.__h.push(
n))}function Bo(e,t){var n=to(4);!st.__s&&Qr(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,bt.__h.push(n))}function vt(e){return Io=5,un(function(){return{current:e}},[])}function un(e,t){var n=to(7);return Qr(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Jo(e){var t=bt.context[e.__c],n=to(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(bt)),t.props.value):e.__}function Gl(e){for(var t,n=[],s=function(){try{eo(t)}catch(o){e?st.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=Fo.shift();)s();Fo=n}function rf(){var e;do for(Gl(1);e=zl.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(eo),t.__h.some(Yr),t.__h=[]}catch(n){t.__h=[],st.__e(n,e.__v)}}while(Fo.length)}st.__k=Gl,st.__r=function(e){Bl&&Bl(e);var t=e.__c,n=t.__H;n&&(bt==t?t.__h=[]:(n.
__h.some(eo),n.__h.some(Yr)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),bt=t,Vl=0},st.diffed=function(e){Jl&&Jl(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Ul(zl.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),bt=null},st.__c=function(e,t){t.some(function(n){try{n.__h.some(eo),n.__h=n.__h.filter(function(s){return!s.__||Yr(s)})}catch(s){n.__h=[function(){throw s}]}}),
Hl&&Hl(e,t)},st.unmount=function(e){Wl&&Wl(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,Ul(
Fo.push(o))}else eo(o)}catch(i){t=i}}),s.__H=void 0,t&&st.__e(t,s.__v))};var Xl=typeof requestAnimationFrame=="function";function lf(e){var t=function(){clearTimeout(n),Xl&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Xl&&requestAnimationFrame(t)}function Ul(e){e!=1&&Fl==st.requestAnimationFrame||((Fl=st.requestAnimationFrame)||lf)(rf)}function eo(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function Yr(e){e.__c=e.__()}function Qr(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!jr(n,e[s])})}function Kl(e,t){return typeof t=="function"?t(e):t}var Cs=class extends Error{constructor(n,s){super(s);this.status=n}status},fn={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function Xe(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function ql(e,t,n,s){let o={"Content-Type":"application/json"};fn.get()&&(o.Authorization=
`Bearer ${fn.get()}`);let i={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},l=await fetch(`api/v1/${t}`,i).catch(()=>{throw new Cs(0,"The node does not answer.")});if(l.
ok)return l;let a=await l.json().catch(()=>{});throw a?.error?new Cs(l.status,a.error):l.status>=502?new Cs(0,"The node does not answer its proxy."):new Cs(l.status,`A proxy refuses this with status ${l.
status}.`)}async function Z(e,t,n){return(await ql(e,t,n)).json()}async function jl(e,t,n,s){let o=(await ql("POST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),i="";for(let l=await o?.
read();l&&!l.done;l=await o?.read()){let a=(i+l.value).split(`

`);i=a.pop()??"";for(let u of a){let[,f,m]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];f&&m&&s(f,JSON.parse(m))}}}var af=new Intl.NumberFormat("en"),cf=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),uf=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),Fe=e=>e.
reduce((t,n)=>t+n,0),W=e=>af.format(Math.round(e)),ot=e=>cf.format(e<10?Math.round(e*10)/10:Math.round(e)),Qn=e=>`${Math.round(100*e)} %`,Yl=e=>uf.format(e),vn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:
e,Be=(e,t)=>`${W(e)} ${t}${e===1?"":"s"}`,Yt=e=>e<1e3?`${Math.round(e)} B`:`${ot(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,Zn=e=>new Date(e).toLocaleTimeString("en-GB"),es=e=>new Date(e).toLocaleString(
"sv-SE"),dt=e=>`${xe(Math.max(1e3,Date.now()-e))} ago`;function xe(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${ot(s==="s"?Math.round(e/1e3):
s==="ms"?e:Math.round(e/n))} ${s}`}var Ql=new Map;function Zl(e){Ql=new Map(e.map(({name:t,address:n})=>[t,n]))}function Zr(e){let[t=e,n=e]=e.split("@");return/^n[0-9a-f]{8}$/.test(t)?[n,Ql.get(e)??t]:
[t==="rumormq"?n:t]}function pt(e){let[t,n]=Zr(e);return n?`${t} (${n})`:t}function mn(e){let t=e.slice(0,5).map(pt).join(", ");return e.length>5?`${t} and ${Be(e.length-5,"other")}`:t}function ea(e){
try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var ei=e=>new Promise(t=>setTimeout(t,e));function St(e,t,n){let[s,o]=$({}),[i,l]=$(0);return mt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
f=>({data:u.status?void 0:f.data,error:u}))),await ei(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,i]),{...e===null?{}:s,refresh:()=>l(a=>a+1)}}function me(e,t=2e3){return St(e,t,()=>Z(
"GET",e??""))}function kt(e){let[t,n]=$(e);return mt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function Sn(e){let t=`${location.pathname} ${e}`,[n,s]=$(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[n,i=>{s(i),sessionStorage.setItem(t,JSON.stringify(i))}]}function As(e,t){let[n,s]=$(""),[o,i]=$(0),[l,a]=$([]),u=vt(t);u.current=t,mt(()=>{if(s(""),i(0),a([]),!e)return;let m=new AbortController,
p=[],_=0,h=setInterval(()=>{p.length>0&&u.current(p.splice(0)),i(_)},250),v=(b,S)=>{if(b==="trace"&&s(""),(b==="trace"||b==="missing")&&a(S.missing??[]),b!=="event")return;let T=S;T.event==="lost"?_+=
Number(T.details?.events??1):p.length<5e3?p.push(T):_+=1};return(async()=>{for(;!m.signal.aborted;)document.hidden||await jl("trace?scope=cluster",{...e,seconds:120},m.signal,v).catch(async b=>{m.signal.
aborted||s(b.message),await ei(3e3)}),await ei(200)})(),()=>{m.abort(),clearInterval(h)}},[JSON.stringify(e)]);let f=[o>0&&`The trace has left out ${Be(o,"event")} that came too fast.`,l.length>0&&`Th\
e trace has nothing from ${mn(l.map(({node:m})=>m))}.`];return n||f.filter(Boolean).join(" ")}function ta(){let[e,t]=$(location.hash);Bo(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var be=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function Ho(){let e=vt(null),[t,n]=$(0);
return mt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var no=Il(null);function de(){let e=Jo(no);if(!e)throw new Error("a page is shown before the first answer");return e}var Pt=e=>e.state==="dead"||e.state==="stopped",kn=e=>e.flatMap(t=>t.report??[]);function so(e){
let t=Fe(e.map(o=>o.stats.queued)),n=Fe(e.flatMap(o=>o.stats.peers.map(i=>i.unacked))),s=Fe(e.map(o=>o.waiting_rows));return{clients:t,nodes:n,sinks:s,total:t+n+s}}var dn=e=>[...new Set(e.nodes.map(t=>t.
site))].sort();function na(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:i}of t.nodes){let l=n.get(o);if(!i||l?.stats.incarnation!==i.stats.incarnation)
continue;let a=i.stats.uptime_seconds>l.stats.uptime_seconds?ff(l,i):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function ff(e,t){let n=t.stats.uptime_seconds-e.stats.uptime_seconds,s=l=>Math.
max(0,(l(t)??0)-(l(e)??1/0))/n,o=l=>s(a=>a.stats.peers.find(u=>u.node===l)?.sent_total),i=l=>s(a=>Fe(a.sites.filter(u=>u.name===l).map(u=>u.sent_bytes+u.received_bytes)));return{received:s(l=>Fe(l.stats.
received_total)),delivered:s(l=>Fe(l.stats.delivered_total)),sent:new Map(t.stats.peers.map(l=>[l.node,o(l.node)])),lines:new Map(t.sites.map(l=>[l.name,i(l.name)])),processors:s(l=>l.processor_seconds??
void 0),filling:s(l=>l.budget_used)}}var mf=Symbol.for("pv"),df=0;function r(e,t,n,s,o,i){t||(t={});var l,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?l=t[a]:u[a]=t[a];var f={type:e,props:u,key:n,ref:l,__k:null,__:null,__b:0,__e:null,__c:null,constructor:mf,
__v:--df,__i:-1,__u:0};return(o||i)&&(f.__source=o,f.__self=i),we.vnode&&we.vnode(f),f}function K({title:e,aside:t,children:n}){return r("section",{class:"card",children:[r("header",{children:[r("h2",{children:e}),t]}),n]})}function ge({tone:e,children:t}){return r("span",{class:`badge ${e}`,
children:t})}function F({children:e}){return r("p",{class:"note",children:e})}function ne({text:e}){return e?r("p",{class:"problem",role:"alert",children:e}):null}function Rn({tone:e,text:t,children:n}){
return r("li",{class:`verdict ${e}`,children:[r("strong",{children:t})," ",n]})}function pn({large:e,of:t}){return r("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>r("div",{children:[r("dt",{
children:n}),r("dd",{children:s??"\u2013"})]},n))})}function se({columns:e,rows:t,empty:n}){if(t.length===0)return r(F,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"n\
umber":void 0}));return r("table",{children:[r("thead",{children:r("tr",{children:s.map(({title:o,kind:i})=>r("th",{class:i,children:o},o))})}),r("tbody",{children:t.map(o=>r("tr",{children:s.map(({title:i,
kind:l},a)=>r("td",{class:l,"data-title":i,children:r("span",{children:o[a]??"\u2013"})},i))}))})]})}var sa=e=>`field-${e.toLowerCase().replace(/\W+/g,"-")}`;function fe({label:e,name:t,value:n,set:s,
hint:o,type:i,autocomplete:l,lines:a,isWide:u}){let f=sa(t??e),m={id:f,value:n,placeholder:o,spellcheck:!1,autocapitalize:"off",autocomplete:l??"off"},p=_=>s(_.target.value);return r("div",{class:u||a?
"field wide":"field",children:[r("label",{for:f,children:e}),a?r("textarea",{...m,rows:a,onInput:p}):i?r("input",{...m,type:"password",onInput:p}):r("input",{...m,onInput:p})]})}function Qt({label:e,name:t,
value:n,set:s,options:o}){let i=sa(t??e);return r("div",{class:"field",children:[r("label",{for:i,children:e}),r("select",{id:i,value:n,onInput:l=>s(l.currentTarget.value),children:[o.every(([l])=>l!==
n)&&r("option",{children:n}),o.map(([l,a])=>r("option",{value:l,children:a},l))]})]})}function oe({run:e,confirm:t,needs:n="may_change",primary:s,disabled:o,children:i}){let{rights:l}=de(),[a,u]=$({}),
f=()=>{t&&!window.confirm(t)||(u({busy:!0}),e().then(m=>u(typeof m=="string"?{said:m}:{}),m=>u({error:m.message})))};return r(O,{children:[r("button",{type:"button",class:s?"primary":t&&"danger",disabled:o||
a.busy||!l[n],onClick:f,children:i}),a.busy&&r("output",{class:"late",children:"Waiting for the answer\u2026"}),a.said&&r("output",{children:a.said}),r(ne,{text:a.error})]})}function lt({needs:e,children:t}){
let{rights:n}=de();return n[e]?t:n.role?r(F,{children:e==="may_see_payloads"?"You may see no payloads.":"Only an admin sees this."}):r(F,{children:[r("a",{href:be("token"),children:"Log in"})," to see\
 this."]})}function We({name:e}){return r("a",{href:be("nodes",e),title:e,children:pt(e)})}function Ke({missing:e}){return e?.length?r(F,{children:["No answer from ",mn(e.map(({node:t})=>t)),"."]}):null}var at=1e3,xn=65536,oa=200;function ct(e,t){let n=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:n,isCut:n>t}}function Ct({text:e,size:t,isCut:n}){let[s,o]=$(!1),i=e.
length>oa;return r(O,{children:[r("code",{children:s?e:vn(e,oa)}),n&&t&&(s||!i)&&r("small",{children:[" \u2026 truncated: the whole payload has ",Yt(t)]}),i&&r("button",{type:"button",class:"link","ar\
ia-expanded":s,onClick:()=>o(!s),children:s?"less":t?`more of ${Yt(t)}`:"more"})]})}var ti=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),ra=e=>ti(e)[0]==="$SYS",ts=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function ns(e,t){let[n,s]=[ti(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),i=o<0?n:n.slice(0,o);return(o<0?s.length===i.length:s.length>=i.length)&&i.every((l,a)=>l==="+"||l===s[a])}function ia(e,t){let n=o=>{
let i=o.split("/"),l=ti(e).map((a,u)=>a==="#"?i.slice(u).join("/"):a==="+"?i[u]??"":a);return pf(l.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).
sort((o,i)=>o.edits-i.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function pf(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let i=0;i<
t.length;i++)o.push(Math.min((n[i]??0)+ +(e[s]!==t[i]),(n[i+1]??0)+1,(o[i]??0)+1));n=o}return n.at(-1)??0}function Ns({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(o,i,l)=>typeof o=="number"?Number.isFinite(o)?[[i,o]]:[]:typeof o!="objec\
t"||o===null||Array.isArray(o)||l===8?[]:Object.entries(o).flatMap(([a,u])=>s(u,`${i}.${a}`,l+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Wo(e,t,n){
let[s,o]=[Math.floor(n/1e3),Ns(t)],i=e.at(-1)?.[0]??0;o.length===0||s<i||(s===i&&e.pop(),e.push([s,Object.fromEntries(o.slice(0,6))])>60&&e.shift())}var la=3e3,Xo=1e3,hf="This node has no values below $SYS, because its sys_interval is 0.";function Uo(e,t,n=""){let{rights:s}=de(),o=un(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,i]=$(0),
l=b=>{let S=o.topics.get(b)??{count:0,isRetained:!1,points:[]};return o.topics.delete(b),o.topics.set(b,S).size>la&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),S},a=(b,S,T)=>Wo(
Object.assign(b,{payload:S,atMs:T}).points,S,T),u=e&&JSON.stringify([e,n]),f=St(u,3e4,async()=>{let b={filter:e??"",text:n,limit:Xo};if(!s.may_see_payloads){let{topics:C,total:M}=await Z("GET",Xe("ret\
ained/topics",b));for(let J of C)l(J).isRetained=!0;return M}let S=Xe("retained/messages",{...b,payload:at}),{messages:T,total:k}=await Z("GET",S);for(let C of T){let M=Object.assign(l(C.topic),{isRetained:!0});
(M.count===0||!t)&&a(M,ct(C,at),Date.now()-(C.age_ms??0))}return k}),m=St(e&&ra(e)?e:null,1e4,async()=>{let{values:b,missing:S}=await Z("GET","system-topics?scope=cluster");for(let[T,k]of Object.entries(
b))ns(e??"",T)&&a(l(T),{text:k,size:k.length,isCut:!1},Date.now());return{missing:S,isOff:!("$SYS/broker/version"in b)}}),p=St(t?null:u,5e3,async()=>{let b=Xe("top-topics",{scope:"cluster",seconds:2,limit:Xo}),
{topics:S,unlisted_max:T}=(await Z("GET",b)).by_messages;for(let{topic:k,count:C}of S)ns(e??"",k)&&ts(k,n)&&(l(k).count+=C);return{isPartial:T>0}}),_=As(t&&e?{topic:e,payload:at}:null,b=>{let S=b.filter(
k=>k.event==="published");for(let k of S){let{topic:C="",retain:M,payload_size:J}=k;if(!o.topics.has(C)&&!ts(C,n))continue;let L=l(C);a(L,ct(k,at),Date.now()),Object.assign(L,{count:L.count+1,isRetained:M?
J!==0:L.isRetained})}let T=S.filter(k=>ts(k.topic??"",n));o.latest=[...T.slice(-8).reverse(),...o.latest].slice(0,8),i(k=>k+1)}),h=f.data??0,v=[h>Xo&&`Of ${W(h)} retained topics, these are the first ${W(
Xo)}.`,o.hasForgotten&&`The page keeps the ${W(la)} topics that it has seen last.`,p.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(b=>typeof b=="string");
return{...o,isCounted:p.data!==void 0,gaps:v,missing:m.data?.missing,error:(f.error??m.error)?.message??(m.data?.isOff?hf:_)}}var gf=3e3;function aa(e,t,n,s,o){let{client:i,away:l,subscriptions:a,incidents:u}=e,f=u.find(M=>M.kind!=="denied"),m=f?`It was ${f.kind} ${dt(f.at_ms)}: ${f.reason}.`:"";if(!i&&l)return[{tone:"bad",text:"\
Its node is unreachable.",advice:`Its session is on ${pt(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!i)return[{tone:"bad",text:"It has no session.",advice:m||
"No node that answers has seen it lately: check its identifier and its network."}];let p=[],_=(M,J,L)=>p.push({tone:M,text:J,advice:L}),h=Be(i.queued+i.inflight,"message");i.connected?e.oldest_ms>gf&&
_("warn","It is far behind.",`It has not acknowledged ${h}, the oldest for ${xe(e.oldest_ms)}. It reads too slowly, or hangs.`):_("warn","It is not connected.",`${m} Its session keeps ${h}.`);let v=u.
find(M=>M.kind==="denied"&&M.at_ms>=(i.connected_ms??0)-1e3&&!a.some(({filter:J})=>M.reason.startsWith(`${J}: `)));v?_("bad","The access rules have denied a subscription.",`${v.reason}.`):a.length===0&&
_("warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&_("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{
filter:M,denied:J}of n?[]:a.filter(L=>L.denied).slice(0,3))_("bad",`The access rules deny it ${/[+#]/.test(M)?"all or a part of ":""}${M}.`,`The reason: ${J}.`);for(let M of e.denied_publishes.slice(0,
3))_("bad",`The sender ${M.client} may not publish to ${M.topic}.`,`It has last tried ${dt(M.at_ms)}, and ${M.reason}.`);let b=t.nodes.filter(Pt).map(M=>M.name);b.length>0&&_("warn","Some publishers m\
ay be on unreachable nodes.",`Messages from ${mn(b)} arrive when the partition ends.`);let S=n?[n]:s,T=a.length>0&&a.length===i.subscriptions,k=a.filter(({filter:M})=>S?.every(J=>!ns(M,J)));n&&T&&k.length===
a.length&&_("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let C=n?[]:k.filter(M=>!M.denied&&!M.filter.startsWith("$SYS"));o&&C.length>0&&_("plain","There are too many \
topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:M}of o?[]:C.slice(0,3)){let J=ia(M,s??[]);i.queued+i.inflight===0&&(J||k.length===a.length&&b.length===
0)&&_("warn",`Its filter ${M} matches no topic in use.`,J?`The nearest one is ${J}. Letter case and each slash count.`:"Nothing that it matches is retained, or was published while this page looked.")}
return p.length===0&&!S&&_("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),p.length===0&&_("good","Nothing is in its way.",`It is connected, keep\
s up, and may read ${n||"what its filters match"}. No such publish was denied in the last ten minutes.`),p}var ni=50,ca="";function ua(){let[e,t]=$(ca);ca=e;let n=kt(e),{data:s,error:o}=me(Xe("search",{text:n,limit:ni}),5e3),i=u=>r("a",{href:be("clients",u),children:u}),l=s?.clients.map(u=>[i(u.client),r(si,
{client:u}),u.username,u.address,r(We,{name:u.node}),W(u.subscriptions),W(u.queued+u.inflight)]),a=s?.away.map(([u,f])=>[i(u),r(ge,{tone:"bad",children:"node unreachable"}),void 0,void 0,r(We,{name:f})]);
return r(K,{title:"Clients",children:[r(fe,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),r(ne,{text:o?.message}),s&&r(se,{columns:["Client","State","User","Addres\
s","Node","#Filters","#Waiting"],rows:[...a??[],...l??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||a?.length===ni)&&r(F,{children:["These are the first ",ni,". Type more to\
 find others."]}),n&&!s?.clients.some(u=>u.client===n)&&r(F,{children:["A client that is refused or gone has no session:"," ",r("a",{href:be("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),r(Ke,{missing:s?.missing})]})}function si({client:e}){return r(ge,{tone:e.connected?"good":"plain",children:e.connected?"connected":"offline"})}var _f=2048,oi=20,Vo=e=>`clients/${encodeURIComponent(e)}`;function fa({id:e}){let{overview:t}=de(),[n,s]=$(""),o=kt(n),{data:i,error:l,refresh:a}=me(Xe(`${Vo(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:f,
gaps:m}=Uo(i?.subscriptions.length?"#":null,!1);if(!i)return r(K,{title:e,children:r(ne,{text:l?.message})});let{client:p}=i,_=(b,S,T)=>async()=>(await Z(b,S,T),a(),"Done"),h=i.subscriptions.map(b=>[r(
"code",{children:b.filter}),b.qos,b.denied?r(ge,{tone:"bad",children:/[+#]/.test(b.filter)?"denied, or in part":"denied"}):r(ge,{tone:"good",children:"allowed"})]),v=i.incidents.map(b=>[r("time",{children:Zn(
b.at_ms)}),r(O,{children:[r("b",{children:[b.kind,":"]})," ",b.reason]}),r(We,{name:b.node})]);return r(O,{children:[r(K,{title:e,aside:r("div",{class:"row actions",children:[p&&r(si,{client:p}),r(oe,
{disabled:!p?.connected,run:_("DELETE",`${Vo(e)}?scope=cluster&session=keep`),children:"Disconnect"}),r(oe,{disabled:!p,confirm:`End the session of ${e}? Its messages are dropped.`,run:_("DELETE",`${Vo(
e)}?scope=cluster`),children:"End the session"}),r(oe,{confirm:`Ban ${e} on all nodes?`,run:_("POST","bans",{client:e}),children:"Ban"})]}),children:[p&&r(yf,{client:p}),r("ul",{class:"verdicts",children:aa(
i,t,o,f?[...u.keys()]:void 0,m.length>0).map(({tone:b,text:S,advice:T})=>r(Rn,{tone:b,text:S,children:T},S))}),r("div",{class:"question",children:r(fe,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),r(Ke,{missing:i.missing})]}),r("div",{class:"columns",children:[r("div",{class:"page",children:[r(K,{title:"Subscriptions",children:[r(se,{columns:["Fi\
lter","QoS","Access"],rows:h,empty:"None is known."}),p&&p.subscriptions>h.length&&r(F,{children:["These are the first ",h.length," of ",W(p.subscriptions),"."]})]}),r(K,{title:"Latest disconnects and\
 refusals",children:r(se,{columns:["Time","Reason","Node"],rows:v,empty:"None lately."})})]}),r(K,{title:"Backlog",aside:p&&r("small",{children:[W(p.inflight)," sent, ",W(p.queued)," queued"]}),children:r(
lt,{needs:"may_see_payloads",children:i.away?r(F,{children:"Its node cannot be asked."}):r(wf,{id:e,count:p?p.inflight+p.queued:0})})})]}),r(bf,{id:e})]})}function yf({client:e}){return r(pn,{of:[["No\
de",r(We,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&
dt(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?xe(1e3*e.session_expiry_secs):"while connected"],["Replica on",e.copy&&r(We,{name:e.copy})]]})}function wf({id:e,count:t}){
let s=(me(`${Vo(e)}/messages`,3e3).data?.messages??[]).map(o=>[r("a",{href:be("topics",o.topic),children:o.topic}),r(Ct,{...ct(o,_f)}),o.age_ms===null?void 0:xe(o.age_ms)]);return r(O,{children:[r(se,
{columns:["Topic","Payload","#Age"],rows:s,empty:"No message waits."}),s.length>0&&t>s.length&&r(F,{children:["These are the oldest ",s.length," of ",W(t),"."]})]})}function bf({id:e}){let[t,n]=$([]),
[s,o]=$(!1),i=As(s||!de().rights.may_see_payloads?null:{client:e,payload:at},u=>n(f=>[...u.filter(m=>m.event!=="found").reverse(),...f].slice(0,oi))),l=u=>[u.topic,u.filters,u.reasons,u.details?.why].
flat().filter(Boolean).join(" "),a=t.map(u=>[r("time",{children:Zn(u.at_ms)}),r("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),r(O,{children:[r("code",{children:l(u)})," ",u.payload&&
r(Ct,{...ct(u,at)},u.number)]})]);return r(K,{title:"Live trace",aside:r(oe,{needs:"may_see_payloads",run:async()=>o(!s),children:s?"Go on":"Pause"}),children:r(lt,{needs:"may_see_payloads",children:[
r(ne,{text:i}),r(se,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."}),a.length===oi&&r(F,{children:["These are the latest ",oi,": ",r("code",{children:"rumormq trace"})," \
prints all."]})]})})}var vf="uplot",Sf="u-hz",kf="u-vt",xf="u-title",Tf="u-wrap",Mf="u-under",Ef="u-over",Pf="u-axis",rs="u-off",Cf="u-select",Af="u-cursor-x",Nf="u-cursor-y",Lf="u-cursor-pt",$f="u-legend",Rf="u-live",Of="\
u-inline",Df="u-series",If="u-marker",ma="u-label",Ff="u-value",ro="width",io="height";var da="bottom",Ls="left",ri="right",Si="#000",pa=Si+"0",ii="mousemove",ha="mousedown",li="mouseup",ga="mouseenter",_a="mouseleave",ya="dblclick",Bf="resize",Jf="scroll",wa="change",jo="dppxchange",ki="\
--",Bs=typeof window<"u",mi=Bs?document:null,Rs=Bs?window:null,Hf=Bs?navigator:null,ve,zo;function di(){let e=devicePixelRatio;ve!=e&&(ve=e,zo&&hi(wa,zo,di),zo=matchMedia(`(min-resolution: ${ve-.001}d\
ppx) and (max-resolution: ${ve+.001}dppx)`),is(wa,zo,di),Rs.dispatchEvent(new CustomEvent(jo)))}function Ot(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function pi(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function $e(e,t,n){e.style[t]=n+"px"}function Zt(e,t,n,s){let o=mi.createElement(e);return t!=null&&Ot(o,t),n?.insertBefore(o,s),o}function Ut(e,t){return Zt("div",e,t)}var ba=new WeakMap;
function hn(e,t,n,s,o){let i="translate("+t+"px,"+n+"px)",l=ba.get(e);i!=l&&(e.style.transform=i,ba.set(e,i),t<0||n<0||t>s||n>o?Ot(e,rs):pi(e,rs))}var va=new WeakMap;function Sa(e,t,n){let s=t+n,o=va.
get(e);s!=o&&(va.set(e,s),e.style.background=t,e.style.borderColor=n)}var ka=new WeakMap;function xa(e,t,n,s){let o=t+""+n,i=ka.get(e);o!=i&&(ka.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var xi={passive:!0},Wf={...xi,capture:!0};function is(e,t,n,s){t.addEventListener(e,n,s?Wf:xi)}function hi(e,t,n,s){t.removeEventListener(e,n,
xi)}Bs&&di();function en(e,t,n,s){let o;n=n||0,s=s||t.length-1;let i=s<=2147483647;for(;s-n>1;)o=i?n+s>>1:Dt((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function Qa(e){return(n,s,o)=>{let i=-1,l=-1;
for(let a=s;a<=o;a++)if(e(n[a])){i=a;break}for(let a=o;a>=s;a--)if(e(n[a])){l=a;break}return[i,l]}}var Za=e=>e!=null,ec=e=>e!=null&&e>0,Zo=Qa(Za),Xf=Qa(ec);function Uf(e,t,n,s=0,o=!1){let i=o?Xf:Zo,l=o?
ec:Za;[t,n]=i(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let f=t;f<=n;f++){let m=e[f];l(m)&&(m<a?a=m:m>u&&(u=m))}return[a??Ee,u??-Ee]}function er(e,t,n,s){
let o=Ea(e),i=Ea(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let l=n==10?Tn:tc,a=o==1?Dt:Vt,u=i==1?Vt:Dt,f=a(l(je(e))),m=u(l(je(t))),p=Os(n,f),_=Os(n,m);return n==10&&(f<0&&(p=Pe(p,-f)),m<0&&(_=Pe(_,-m))),
s||n==2?(e=p*o,t=_*i):(e=rc(e,p),t=tr(t,_)),[e,t]}function Ti(e,t,n,s){let o=er(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var Mi=.1,Ta={mode:3,pad:Mi},ao={pad:0,soft:null,mode:0},Vf={min:ao,max:ao};
function Yo(e,t,n,s){return nr(n)?Ma(e,t,n):(ao.pad=n,ao.soft=s?0:null,ao.mode=s?3:0,Ma(e,t,Vf))}function _e(e,t){return e??t}function zf(e,t,n){for(t=_e(t,0),n=_e(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function Ma(e,t,n){let s=n.min,o=n.max,i=_e(s.pad,0),l=_e(o.pad,0),a=_e(s.hard,-Ee),u=_e(o.hard,Ee),f=_e(s.soft,Ee),m=_e(o.soft,-Ee),p=_e(s.mode,0),_=_e(o.mode,0),h=t-e,v=Tn(h),b=xt(je(e),
je(t)),S=Tn(b),T=je(S-v);(h<1e-24||T>10)&&(h=0,(e==0||t==0)&&(h=1e-24,p==2&&f!=Ee&&(i=0),_==2&&m!=-Ee&&(l=0)));let k=h||b||1e3,C=Tn(k),M=Os(10,Dt(C)),J=k*(h==0?e==0?.1:1:i),L=Pe(rc(e-J,M/10),24),ee=e>=
f&&(p==1||p==3&&L<=f||p==2&&L>=f)?f:Ee,q=xt(a,L<ee&&e>=ee?ee:tn(ee,L)),ie=k*(h==0?t==0?.1:1:l),G=Pe(tr(t+ie,M/10),24),N=t<=m&&(_==1||_==3&&G>=m||_==2&&G<=m)?m:-Ee,j=tn(u,G>N&&t<=N?N:xt(N,G));return q==
j&&q==0&&(j=100),[q,j]}var Gf=new Intl.NumberFormat(Bs?Hf.language:"en-US"),Ei=e=>Gf.format(e),It=Math,qo=It.PI,je=It.abs,Dt=It.floor,qe=It.round,Vt=It.ceil,tn=It.min,xt=It.max,Os=It.pow,Ea=It.sign,Tn=It.
log10,tc=It.log2,Kf=(e,t=1)=>It.sinh(e)*t,ai=(e,t=1)=>It.asinh(e/t),Ee=1/0;function Pa(e){return(Tn((e^e>>31)-(e>>31))|0)+1}function gi(e,t,n){return tn(xt(e,t),n)}function nc(e){return typeof e=="fun\
ction"}function ce(e){return nc(e)?e:()=>e}var qf=()=>{},sc=e=>e,oc=(e,t)=>t,jf=e=>null,Ca=e=>!0,Aa=(e,t)=>e==t,Yf=/\.\d*?(?=9{6,}|0{6,})/gm,ls=e=>{if(lc(e)||Dn.has(e))return e;let t=`${e}`,n=t.match(
Yf);if(n==null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,i]=t.split("e");return+`${ls(o)}e${i}`}return Pe(e,s)};function ss(e,t){return ls(Pe(ls(e/t))*t)}function tr(e,t){return ls(Vt(
ls(e/t))*t)}function rc(e,t){return ls(Dt(ls(e/t))*t)}function Pe(e,t=0){if(lc(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return qe(s)/n}var Dn=new Map;function ic(e){return((""+e).split(".")[1]||
"").length}function uo(e,t,n,s){let o=[],i=s.map(ic);for(let l=t;l<n;l++){let a=je(l),u=Pe(Os(e,l),a);for(let f=0;f<s.length;f++){let m=e==10?+`${s[f]}e${l}`:s[f]*u,p=(l>=0?0:a)+(l>=i[f]?0:i[f]),_=e==
10?m:Pe(m,p);o.push(_),Dn.set(_,p)}}return o}var co={},Pi=[],Ds=[null,null],On=Array.isArray,lc=Number.isInteger,Qf=e=>e===void 0;function Na(e){return typeof e=="string"}function nr(e){let t=!1;if(e!=
null){let n=e.constructor;t=n==null||n==Object}return t}function Zf(e){return e!=null&&typeof e=="object"}var em=Object.getPrototypeOf(Uint8Array),ac="__proto__";function Is(e,t=nr){let n;if(On(e)){let s=e.
find(o=>o!=null);if(On(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=Is(e[o],t)}else n=e.slice()}else if(e instanceof em)n=e.slice();else if(t(e)){n={};for(let s in e)s!=ac&&(n[s]=Is(e[s],
t))}else n=e;return n}function Ve(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=ac&&(nr(e[o])?Ve(e[o],Is(s[o])):e[o]=Is(s[o]))}return e}var tm=0,nm=1,sm=2;function om(e,t,n){
for(let s=0,o,i=-1;s<t.length;s++){let l=t[s];if(l>i){for(o=l-1;o>=0&&e[o]==null;)e[o--]=null;for(o=l+1;o<n&&e[o]==null;)e[i=o++]=null}}}function rm(e,t){if(am(e)){let l=e[0].slice();for(let a=1;a<e.length;a++)
l.push(...e[a].slice(1));return cm(l[0])||(l=lm(l)),l}let n=new Set;for(let l=0;l<e.length;l++){let u=e[l][0],f=u.length;for(let m=0;m<f;m++)n.add(u[m])}let s=[Array.from(n).sort((l,a)=>l-a)],o=s[0].length,
i=new Map;for(let l=0;l<o;l++)i.set(s[0][l],l);for(let l=0;l<e.length;l++){let a=e[l],u=a[0];for(let f=1;f<a.length;f++){let m=a[f],p=Array(o).fill(void 0),_=t?t[l][f]:nm,h=[];for(let v=0;v<m.length;v++){
let b=m[v],S=i.get(u[v]);b===null?_!=tm&&(p[S]=b,_==sm&&h.push(S)):p[S]=b}om(p,h,o),s.push(p)}}return s}var im=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function lm(e){let t=e[0],
n=t.length,s=Array(n);for(let i=0;i<s.length;i++)s[i]=i;s.sort((i,l)=>t[i]-t[l]);let o=[];for(let i=0;i<e.length;i++){let l=e[i],a=Array(n);for(let u=0;u<n;u++)a[u]=l[s[u]];o.push(a)}return o}function am(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let i=0;i<n;i++)if(o[i]!=t[i])return!1}}return!0}function cm(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let i=xt(1,Dt((o-s+1)/t));for(let l=e[s],a=s+i;a<=o;a+=i){let u=e[a];if(u!=null){if(u<=l)return!1;l=u}}return!0}var cc=[
"January","February","March","April","May","June","July","August","September","October","November","December"],uc=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function fc(e){
return e.slice(0,3)}var um=uc.map(fc),fm=cc.map(fc),mm={MMMM:cc,MMM:fm,WWWW:uc,WWW:um};function oo(e){return(e<10?"0":"")+e}function dm(e){return(e<10?"00":e<100?"0":"")+e}var pm={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>oo(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>oo(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>oo(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>oo(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>oo(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>dm(e.getMilliseconds())};function Ci(e,t){t=t||mm;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?pm[o[1]]:o[0]);return i=>{let l="";for(let a=0;a<n.length;a++)l+=typeof n[a]=="string"?n[a]:n[a](i,t);return l}}var hm=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function gm(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==hm?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var mc=e=>e%1==0,Qo=[1,2,2.5,5],_m=uo(10,-32,0,Qo),dc=uo(10,0,32,Qo),ym=dc.filter(mc),os=_m.concat(dc),Ai=`
`,pc="{YYYY}",La=Ai+pc,hc="{M}/{D}",lo=Ai+hc,Go=lo+"/{YY}",gc="{aa}",wm="{h}:{mm}",$s=wm+gc,$a=Ai+$s,Ra=":{ss}",ke=null;function _c(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,i=o*30,l=o*365,u=(e==1?uo(10,0,3,
Qo).filter(mc):uo(10,-3,0,Qo)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,i,i*2,i*3,i*4,i*6,l,l*2,l*5,l*10,l*25,l*50,l*100]),
f=[[l,pc,ke,ke,ke,ke,ke,ke,1],[o*28,"{MMM}",La,ke,ke,ke,ke,ke,1],[o,hc,La,ke,ke,ke,ke,ke,1],[s,"{h}"+gc,Go,ke,lo,ke,ke,ke,1],[n,$s,Go,ke,lo,ke,ke,ke,1],[t,Ra,Go+" "+$s,ke,lo+" "+$s,ke,$a,ke,1],[e,Ra+"\
.{fff}",Go+" "+$s,ke,lo+" "+$s,ke,$a,ke,1]];function m(p){return(_,h,v,b,S,T)=>{let k=[],C=S>=l,M=S>=i&&S<l,J=p(v),L=Pe(J*e,3),ee=ci(J.getFullYear(),C?0:J.getMonth(),M||C?1:J.getDate()),q=Pe(ee*e,3);if(M||
C){let ie=M?S/i:0,G=C?S/l:0,N=L==q?L:Pe(ci(ee.getFullYear()+G,ee.getMonth()+ie,1)*e,3),j=new Date(qe(N/e)),D=j.getFullYear(),Q=j.getMonth();for(let z=0;N<=b;z++){let ue=ci(D+G*z,Q+ie*z,1),V=ue-p(Pe(ue*
e,3));N=Pe((+ue+V)*e,3),N<=b&&k.push(N)}}else{let ie=S>=o?o:S,G=Dt(v)-Dt(L),N=q+G+tr(L-q,ie);k.push(N);let j=p(N),D=j.getHours()+j.getMinutes()/n+j.getSeconds()/s,Q=S/s,z=_.axes[h]._space,ue=T/z;for(;N=
Pe(N+S,e==1?0:3),!(N>b);)if(Q>1){let V=Dt(Pe(D+Q,6))%24,pe=p(N).getHours()-V;pe>1&&(pe=-1),N-=pe*s,D=(D+Q)%24;let Te=k[k.length-1];Pe((N-Te)/S,3)*ue>=.7&&k.push(N)}else k.push(N)}return k}}return[u,f,
m]}var[bm,vm,Sm]=_c(1),[km,xm,Tm]=_c(.001);uo(2,-53,53,[1]);function Oa(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function Da(e,t){return(n,s,o,i,l)=>{let a=t.
find(v=>l>=v[0])||t[t.length-1],u,f,m,p,_,h;return s.map(v=>{let b=e(v),S=b.getFullYear(),T=b.getMonth(),k=b.getDate(),C=b.getHours(),M=b.getMinutes(),J=b.getSeconds(),L=S!=u&&a[2]||T!=f&&a[3]||k!=m&&
a[4]||C!=p&&a[5]||M!=_&&a[6]||J!=h&&a[7]||a[1];return u=S,f=T,m=k,p=C,_=M,h=J,L(b)})}}function Mm(e,t){let n=Ci(t);return(s,o,i,l,a)=>o.map(u=>n(e(u)))}function ci(e,t,n){return new Date(e,t,n)}function Ia(e,t){
return t(e)}var Em="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Fa(e,t){return(n,s,o,i)=>i==null?ki:t(e(s))}function Pm(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,
t):null}function Cm(e,t){return e.series[t].fill(e,t)}var Am={show:!0,live:!0,isolate:!1,mount:qf,markers:{show:!0,width:2,stroke:Pm,fill:Cm,dash:"solid"},idx:null,idxs:null,values:[]};function Nm(e,t){
let n=e.cursor.points,s=Ut(),o=n.size(e,t);$e(s,ro,o),$e(s,io,o);let i=o/-2;$e(s,"marginLeft",i),$e(s,"marginTop",i);let l=n.width(e,t,o);return l&&$e(s,"borderWidth",l),s}function Lm(e,t){let n=e.series[t].
points;return n._fill||n._stroke}function $m(e,t){let n=e.series[t].points;return n._stroke||n._fill}function Rm(e,t){return e.series[t].points.size}var ui=[0,0];function Om(e,t,n){return ui[0]=t,ui[1]=
n,ui}function Ko(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function fi(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var Dm={show:!0,x:!0,y:!0,lock:!1,move:Om,points:{one:!1,show:Nm,
size:Rm,width:0,stroke:$m,fill:Lm},bind:{mousedown:Ko,mouseup:Ko,click:Ko,dblclick:Ko,mousemove:fi,mouseleave:fi,mouseenter:fi},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),
t.stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},yc={show:!0,
stroke:"rgba(0,0,0,0.07)",width:2},Ni=Ve({},yc,{filter:oc}),wc=Ve({},Ni,{size:10}),bc=Ve({},yc,{show:!1}),Li='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", s\
ans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',vc="bold "+Li,Sc=1.5,Ba={show:!0,scale:"x",stroke:Si,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:vc,
side:2,grid:Ni,ticks:wc,border:bc,font:Li,lineGap:Sc,rotate:0},Im="Value",Fm="Time",Ja={show:!0,scale:"x",auto:!1,sorted:1,min:Ee,max:-Ee,idxs:[]};function Bm(e,t,n,s,o){return t.map(i=>i==null?"":Ei(
i))}function Jm(e,t,n,s,o,i,l){let a=[],u=Dn.get(o)||0;n=l?n:Pe(tr(n,o),u);for(let f=n;f<=s;f=Pe(f+o,u))a.push(Object.is(f,-0)?0:f);return a}function _i(e,t,n,s,o,i,l){let a=[],u=e.scales[e.axes[t].scale].
log,f=u==10?Tn:tc,m=Dt(f(n));o=Os(u,m),u==10&&(o=os[en(o,os)]);let p=n,_=o*u;u==10&&(_=os[en(_,os)]);do a.push(p),p=p+o,u==10&&!Dn.has(p)&&(p=Pe(p,Dn.get(o))),p>=_&&(o=p,_=o*u,u==10&&(_=os[en(_,os)]));while(p<=
s);return a}function Hm(e,t,n,s,o,i,l){let u=e.scales[e.axes[t].scale].asinh,f=s>u?_i(e,t,xt(u,n),s,o):[u],m=s>=0&&n<=0?[0]:[];return(n<-u?_i(e,t,xt(u,-s),-n,o):[u]).reverse().map(_=>-_).concat(m,f)}var kc=/./,
Wm=/[12357]/,Xm=/[125]/,Ha=/1/,yi=(e,t,n,s)=>e.map((o,i)=>t==4&&o==0||i%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function Um(e,t,n,s,o){let i=e.axes[n],l=i.scale,a=e.scales[l],u=e.valToPos,f=i.
_space,m=u(10,l),p=u(9,l)-m>=f?kc:u(7,l)-m>=f?Wm:u(5,l)-m>=f?Xm:Ha;if(p==Ha){let _=je(u(1,l)-m);if(_<f)return yi(t.slice().reverse(),a.distr,p,Vt(f/_)).reverse()}return yi(t,a.distr,p,1)}function Vm(e,t,n,s,o){
let i=e.axes[n],l=i.scale,a=i._space,u=e.valToPos,f=je(u(1,l)-u(2,l));return f<a?yi(t.slice().reverse(),3,kc,Vt(a/f)).reverse():t}function zm(e,t,n,s){return s==null?ki:t==null?"":Ei(t)}var Wa={show:!0,
scale:"y",stroke:Si,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:vc,side:3,grid:Ni,ticks:wc,border:bc,font:Li,lineGap:Sc,rotate:0};function Gm(e,t){let n=3+(e||1)*2;return Pe(n*t,
3)}function Km(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],i=e.valToPos(o[s[0]],n,!0),l=e.valToPos(o[s[1]],n,!0),a=je(l-i),u=e.series[t],f=a/(u.points.space*ve);return s[1]-s[0]<=f}var Xa={scale:null,
auto:!0,sorted:0,min:Ee,max:-Ee},xc=(e,t,n,s,o)=>o,Ua={show:!0,auto:!0,sorted:0,gaps:xc,alpha:1,facets:[Ve({},Xa,{scale:"x"}),Ve({},Xa,{scale:"y"})]},Va={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:xc,alpha:1,points:{show:Km,filter:null},values:null,min:Ee,max:-Ee,idxs:[],path:null,clip:null};function qm(e,t,n,s,o){return n/10}var Tc={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},jm=Ve({},Tc,{time:!1,ori:1}),za={};function Mc(e,t){let n=za[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,i,l,a,u,f){for(let m=0;m<
n.plots.length;m++)n.plots[m]!=o&&n.plots[m].pub(s,o,i,l,a,u,f)}},e!=null&&(za[e]=n)),n}var Fs=1,wi=2;function as(e,t,n){let s=e.mode,o=e.series[t],i=s==2?e._data[t]:e._data,l=e.scales,a=e.bbox,u=i[0],
f=s==2?i[1]:i[t],m=s==2?l[o.facets[0].scale]:l[e.series[0].scale],p=s==2?l[o.facets[1].scale]:l[o.scale],_=a.left,h=a.top,v=a.width,b=a.height,S=e.valToPosH,T=e.valToPosV;return m.ori==0?n(o,u,f,m,p,S,
T,_,h,v,b,or,Js,ir,Pc,Ac):n(o,u,f,m,p,T,S,h,_,b,v,rr,Hs,Oi,Cc,Nc)}function $i(e,t){let n=0,s=0,o=_e(e.bands,Pi);for(let i=0;i<o.length;i++){let l=o[i];l.series[0]==t?n=l.dir:l.series[1]==t&&(l.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function Ym(e,t,n,s,o){let i=e.mode,l=e.series[t],a=i==2?l.facets[1].scale:l.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function Mn(e,t,n,s,o,i){return as(e,t,(l,a,u,f,m,p,_,h,v,b,S)=>{let T=l.pxRound,k=f.dir*(f.ori==0?1:-1),C=f.ori==0?Js:Hs,M,J;k==1?(M=n,J=s):(M=s,J=n);let L=T(p(a[M],f,b,h)),ee=T(_(u[M],m,S,v)),
q=T(p(a[J],f,b,h)),ie=T(_(i==1?m.max:m.min,m,S,v)),G=new Path2D(o);return C(G,q,ie),C(G,L,ie),C(G,L,ee),G})}function sr(e,t,n,s,o,i){let l=null;if(e.length>0){l=new Path2D;let a=t==0?ir:Oi,u=n;for(let p=0;p<
e.length;p++){let _=e[p];if(_[1]>_[0]){let h=_[0]-u;h>0&&a(l,u,s,h,s+i),u=_[1]}}let f=n+o-u,m=10;f>0&&a(l,u,s-m/2,f,s+i+m)}return l}function Qm(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function Ri(e,t,n,s,o,i,l){let a=[],u=e.length;for(let f=o==1?n:s;f>=n&&f<=s;f+=o)if(t[f]===null){let p=f,_=f;if(o==1)for(;++f<=s&&t[f]===null;)_=f;else for(;--f>=n&&t[f]===null;)_=f;let h=i(e[p]),v=_==
p?h:i(e[_]),b=p-o;h=l<=0&&b>=0&&b<u?i(e[b]):h;let T=_+o;v=l>=0&&T>=0&&T<u?i(e[T]):v,v>=h&&a.push([h,v])}return a}function Ga(e){return e==0?sc:e==1?qe:t=>ss(t,e)}function Ec(e){let t=e==0?or:rr,n=e==0?
(o,i,l,a,u,f)=>{o.arcTo(i,l,a,u,f)}:(o,i,l,a,u,f)=>{o.arcTo(l,i,u,a,f)},s=e==0?(o,i,l,a,u)=>{o.rect(i,l,a,u)}:(o,i,l,a,u)=>{o.rect(l,i,u,a)};return(o,i,l,a,u,f=0,m=0)=>{f==0&&m==0?s(o,i,l,a,u):(f=tn(f,
a/2,u/2),m=tn(m,a/2,u/2),t(o,i+f,l),n(o,i+a,l,i+a,l+u,f),n(o,i+a,l+u,i,l+u,m),n(o,i,l+u,i,l,m),n(o,i,l,i+a,l,f),o.closePath())}}var or=(e,t,n)=>{e.moveTo(t,n)},rr=(e,t,n)=>{e.moveTo(n,t)},Js=(e,t,n)=>{
e.lineTo(t,n)},Hs=(e,t,n)=>{e.lineTo(n,t)},ir=Ec(0),Oi=Ec(1),Pc=(e,t,n,s,o,i)=>{e.arc(t,n,s,o,i)},Cc=(e,t,n,s,o,i)=>{e.arc(n,t,s,o,i)},Ac=(e,t,n,s,o,i,l)=>{e.bezierCurveTo(t,n,s,o,i,l)},Nc=(e,t,n,s,o,i,l)=>{
e.bezierCurveTo(n,t,o,s,l,i)};function Lc(e){return(t,n,s,o,i)=>as(t,n,(l,a,u,f,m,p,_,h,v,b,S)=>{let{pxRound:T,points:k}=l,C,M;f.ori==0?(C=or,M=Pc):(C=rr,M=Cc);let J=Pe(k.width*ve,3),L=(k.size-k.width)/
2*ve,ee=Pe(L*2,3),q=new Path2D,ie=new Path2D,{left:G,top:N,width:j,height:D}=t.bbox;ir(ie,G-ee,N-ee,j+ee*2,D+ee*2);let Q=z=>{if(u[z]!=null){let ue=T(p(a[z],f,b,h)),V=T(_(u[z],m,S,v));C(q,ue+L,V),M(q,ue,
V,L,0,qo*2)}};if(i)i.forEach(Q);else for(let z=s;z<=o;z++)Q(z);return{stroke:J>0?q:null,fill:q,clip:ie,flags:Fs|wi}})}function $c(e){return(t,n,s,o,i,l)=>{s!=o&&(i!=s&&l!=s&&e(t,n,s),i!=o&&l!=o&&e(t,n,
o),e(t,n,l))}}var Zm=$c(Js),ed=$c(Hs);function Rc(e){let t=_e(e?.alignGaps,0);return(n,s,o,i)=>as(n,s,(l,a,u,f,m,p,_,h,v,b,S)=>{[o,i]=Zo(u,o,i);let T=l.pxRound,k=D=>T(p(D,f,b,h)),C=D=>T(_(D,m,S,v)),M,
J;f.ori==0?(M=Js,J=Zm):(M=Hs,J=ed);let L=f.dir*(f.ori==0?1:-1),ee={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:Fs},q=ee.stroke,ie=!1;if(i-o>=b*4){let D=X=>n.posToVal(X,f.key,!0),Q=null,
z=null,ue,V,Tt,Re=k(a[L==1?o:i]),pe=k(a[o]),Te=k(a[i]),le=D(L==1?pe+1:Te-1);for(let X=L==1?o:i;X>=o&&X<=i;X+=L){let ze=a[X],Oe=(L==1?ze<le:ze>le)?Re:k(ze),Se=u[X];Oe==Re?Se!=null?(V=Se,Q==null?(M(q,Oe,
C(V)),ue=Q=z=V):V<Q?Q=V:V>z&&(z=V)):Se===null&&(ie=!0):(Q!=null&&J(q,Re,C(Q),C(z),C(ue),C(V)),Se!=null?(V=Se,M(q,Oe,C(V)),Q=z=ue=V):(Q=z=null,Se===null&&(ie=!0)),Re=Oe,le=D(Re+L))}Q!=null&&Q!=z&&Tt!=Re&&
J(q,Re,C(Q),C(z),C(ue),C(V))}else for(let D=L==1?o:i;D>=o&&D<=i;D+=L){let Q=u[D];Q===null?ie=!0:Q!=null&&M(q,k(a[D]),C(Q))}let[N,j]=$i(n,s);if(l.fill!=null||N!=0){let D=ee.fill=new Path2D(q),Q=l.fillTo(
n,s,l.min,l.max,N),z=C(Q),ue=k(a[o]),V=k(a[i]);L==-1&&([V,ue]=[ue,V]),M(D,V,z),M(D,ue,z)}if(!l.spanGaps){let D=[];ie&&D.push(...Ri(a,u,o,i,L,k,t)),ee.gaps=D=l.gaps(n,s,o,i,D),ee.clip=sr(D,f.ori,h,v,b,
S)}return j!=0&&(ee.band=j==2?[Mn(n,s,o,i,q,-1),Mn(n,s,o,i,q,1)]:Mn(n,s,o,i,q,j)),ee})}function td(e){let t=_e(e.align,1),n=_e(e.ascDesc,!1),s=_e(e.alignGaps,0),o=_e(e.extend,!1);return(i,l,a,u)=>as(i,
l,(f,m,p,_,h,v,b,S,T,k,C)=>{[a,u]=Zo(p,a,u);let M=f.pxRound,{left:J,width:L}=i.bbox,ee=pe=>M(v(pe,_,k,S)),q=pe=>M(b(pe,h,C,T)),ie=_.ori==0?Js:Hs,G={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,
flags:Fs},N=G.stroke,j=_.dir*(_.ori==0?1:-1),D=q(p[j==1?a:u]),Q=ee(m[j==1?a:u]),z=Q,ue=Q;o&&t==-1&&(ue=J,ie(N,ue,D)),ie(N,Q,D);for(let pe=j==1?a:u;pe>=a&&pe<=u;pe+=j){let Te=p[pe];if(Te==null)continue;
let le=ee(m[pe]),X=q(Te);t==1?ie(N,le,D):ie(N,z,X),ie(N,le,X),D=X,z=le}let V=z;o&&t==1&&(V=J+L,ie(N,V,D));let[Tt,Re]=$i(i,l);if(f.fill!=null||Tt!=0){let pe=G.fill=new Path2D(N),Te=f.fillTo(i,l,f.min,f.
max,Tt),le=q(Te);ie(pe,V,le),ie(pe,ue,le)}if(!f.spanGaps){let pe=[];pe.push(...Ri(m,p,a,u,j,ee,s));let Te=f.width*ve/2,le=n||t==1?Te:-Te,X=n||t==-1?-Te:Te;pe.forEach(ze=>{ze[0]+=le,ze[1]+=X}),G.gaps=pe=
f.gaps(i,l,a,u,pe),G.clip=sr(pe,_.ori,S,T,k,C)}return Re!=0&&(G.band=Re==2?[Mn(i,l,a,u,N,-1),Mn(i,l,a,u,N,1)]:Mn(i,l,a,u,N,Re)),G})}function Ka(e,t,n,s,o,i,l=Ee){if(e.length>1){let a=null;for(let u=0,
f=1/0;u<e.length;u++)if(t[u]!==void 0){if(a!=null){let m=je(e[u]-e[a]);m<f&&(f=m,l=je(n(e[u],s,o,i)-n(e[a],s,o,i)))}a=u}}return l}function nd(e){e=e||co;let t=_e(e.size,[.6,Ee,1]),n=e.align||0,s=e.gap||
0,o=e.radius;o=o==null?[0,0]:typeof o=="number"?[o,0]:o;let i=ce(o),l=1-t[0],a=_e(t[1],Ee),u=_e(t[2],1),f=_e(e.disp,co),m=_e(e.each,h=>{}),{fill:p,stroke:_}=f;return(h,v,b,S)=>as(h,v,(T,k,C,M,J,L,ee,q,ie,G,N)=>{
let j=T.pxRound,D=n,Q=s*ve,z=a*ve,ue=u*ve,V,Tt;M.ori==0?[V,Tt]=i(h,v):[Tt,V]=i(h,v);let Re=M.dir*(M.ori==0?1:-1),pe=M.ori==0?ir:Oi,Te=M.ori==0?m:(B,Ce,Ge,ds,Hn,sn,Wn)=>{m(B,Ce,Ge,Hn,ds,Wn,sn)},le=_e(h.
bands,Pi).find(B=>B.series[0]==v),X=le!=null?le.dir:0,ze=T.fillTo(h,v,T.min,T.max,X),ht=j(ee(ze,J,N,ie)),Oe,Se,zt,At=G,Ie=j(T.width*ve),nn=!1,yn=null,Ft=null,En=null,us=null;p!=null&&(Ie==0||_!=null)&&
(nn=!0,yn=p.values(h,v,b,S),Ft=new Map,new Set(yn).forEach(B=>{B!=null&&Ft.set(B,new Path2D)}),Ie>0&&(En=_.values(h,v,b,S),us=new Map,new Set(En).forEach(B=>{B!=null&&us.set(B,new Path2D)})));let{x0:fs,
size:Vs}=f;if(fs!=null&&Vs!=null){D=1,k=fs.values(h,v,b,S),fs.unit==2&&(k=k.map(Ge=>h.posToVal(q+Ge*G,M.key,!0)));let B=Vs.values(h,v,b,S);Vs.unit==2?Se=B[0]*G:Se=L(B[0],M,G,q)-L(0,M,G,q),At=Ka(k,C,L,
M,G,q,At),zt=At-Se+Q}else At=Ka(k,C,L,M,G,q,At),zt=At*l+Q,Se=At-zt;zt<1&&(zt=0),Ie>=Se/2&&(Ie=0),zt<5&&(j=sc);let wo=zt>0,Bn=At-zt-(wo?Ie:0);Se=j(gi(Bn,ue,z)),Oe=(D==0?Se/2:D==Re?0:Se)-D*Re*((D==0?Q/2:
0)+(wo?Ie/2:0));let gt={stroke:null,fill:null,clip:null,band:null,gaps:null,flags:0},ms=nn?null:new Path2D,wn=null;if(le!=null)wn=h.data[le.series[1]];else{let{y0:B,y1:Ce}=f;B!=null&&Ce!=null&&(C=Ce.values(
h,v,b,S),wn=B.values(h,v,b,S))}let Jn=V*Se,re=Tt*Se;for(let B=Re==1?b:S;B>=b&&B<=S;B+=Re){let Ce=C[B];if(Ce==null)continue;if(wn!=null){let Mt=wn[B]??0;if(Ce-Mt==0)continue;ht=ee(Mt,J,N,ie)}let Ge=M.distr!=
2||f!=null?k[B]:B,ds=L(Ge,M,G,q),Hn=ee(_e(Ce,ze),J,N,ie),sn=j(ds-Oe),Wn=j(xt(Hn,ht)),Nt=j(tn(Hn,ht)),Bt=Wn-Nt;if(Ce!=null){let Mt=Ce<0?re:Jn,Gt=Ce<0?Jn:re;nn?(Ie>0&&En[B]!=null&&pe(us.get(En[B]),sn,Nt+
Dt(Ie/2),Se,xt(0,Bt-Ie),Mt,Gt),yn[B]!=null&&pe(Ft.get(yn[B]),sn,Nt+Dt(Ie/2),Se,xt(0,Bt-Ie),Mt,Gt)):pe(ms,sn,Nt+Dt(Ie/2),Se,xt(0,Bt-Ie),Mt,Gt),Te(h,v,B,sn-Ie/2,Nt,Se+Ie,Bt)}}return Ie>0?gt.stroke=nn?us:
ms:nn||(gt._fill=T.width==0?T._fill:T._stroke??T._fill,gt.width=0),gt.fill=nn?Ft:ms,gt})}function sd(e,t){let n=_e(t?.alignGaps,0);return(s,o,i,l)=>as(s,o,(a,u,f,m,p,_,h,v,b,S,T)=>{[i,l]=Zo(f,i,l);let k=a.
pxRound,C=V=>k(_(V,m,S,v)),M=V=>k(h(V,p,T,b)),J,L,ee;m.ori==0?(J=or,ee=Js,L=Ac):(J=rr,ee=Hs,L=Nc);let q=m.dir*(m.ori==0?1:-1),ie=C(u[q==1?i:l]),G=ie,N=[],j=[];for(let V=q==1?i:l;V>=i&&V<=l;V+=q)if(f[V]!=
null){let Re=u[V],pe=C(Re);N.push(G=pe),j.push(M(f[V]))}let D={stroke:e(N,j,J,ee,L,k),fill:null,clip:null,band:null,gaps:null,flags:Fs},Q=D.stroke,[z,ue]=$i(s,o);if(a.fill!=null||z!=0){let V=D.fill=new Path2D(
Q),Tt=a.fillTo(s,o,a.min,a.max,z),Re=M(Tt);ee(V,G,Re),ee(V,ie,Re)}if(!a.spanGaps){let V=[];V.push(...Ri(u,f,i,l,q,C,n)),D.gaps=V=a.gaps(s,o,i,l,V),D.clip=sr(V,m.ori,v,b,S,T)}return ue!=0&&(D.band=ue==
2?[Mn(s,o,i,l,Q,-1),Mn(s,o,i,l,Q,1)]:Mn(s,o,i,l,Q,ue)),D})}function od(e){return sd(rd,e)}function rd(e,t,n,s,o,i){let l=e.length;if(l<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),l==2)s(a,e[1],t[1]);else{
let u=Array(l),f=Array(l-1),m=Array(l-1),p=Array(l-1);for(let _=0;_<l-1;_++)m[_]=t[_+1]-t[_],p[_]=e[_+1]-e[_],f[_]=m[_]/p[_];u[0]=f[0];for(let _=1;_<l-1;_++)f[_]===0||f[_-1]===0||f[_-1]>0!=f[_]>0?u[_]=
0:(u[_]=3*(p[_-1]+p[_])/((2*p[_]+p[_-1])/f[_-1]+(p[_]+2*p[_-1])/f[_]),isFinite(u[_])||(u[_]=0));u[l-1]=f[l-2];for(let _=0;_<l-1;_++)o(a,e[_]+p[_]/3,t[_]+u[_]*p[_]/3,e[_+1]-p[_]/3,t[_+1]-u[_+1]*p[_]/3,
e[_+1],t[_+1])}return a}var bi=new Set;function qa(){for(let e of bi)e.syncRect(!0)}Bs&&(is(Bf,Rs,qa),is(Jf,Rs,qa,!0),is(jo,Rs,()=>{ut.pxRatio=ve}));var id=Rc(),ld=Lc();function ja(e,t,n,s){return(s?[
e[0],e[1]].concat(e.slice(2)):[e[0]].concat(e.slice(1))).map((i,l)=>vi(i,l,t,n))}function ad(e,t){return e.map((n,s)=>s==0?{}:Ve({},t,n))}function vi(e,t,n,s){return Ve({},t==0?n:s,e)}function Oc(e,t,n){
return t==null?Ds:[t,n]}var cd=Oc;function ud(e,t,n){return t==null?Ds:Yo(t,n,Mi,!0)}function Dc(e,t,n,s){return t==null?Ds:er(t,n,e.scales[s].log,!1)}var fd=Dc;function Ic(e,t,n,s){return t==null?Ds:
Ti(t,n,e.scales[s].log,!1)}var md=Ic;function dd(e,t,n,s,o){let i=xt(Pa(e),Pa(t)),l=t-e,a=en(o/s*l,n);do{let u=n[a],f=s*u/l;if(f>=o&&i+(u<5?Dn.get(u):0)<=17)return[u,f]}while(++a<n.length);return[0,0]}
function Ya(e){let t,n;return e=e.replace(/(\d+)px/,(s,o)=>(t=qe((n=+o)*ve))+"px"),[e,t,n]}function pd(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=Pe(t[2]*ve,1);t[0]=t[0].replace(/[0-9.]+px/,n+"\
px"),t[1]=n})}function ut(e,t,n){let s={mode:_e(e.mode,1)},o=s.mode;function i(c,d,g,y){let w=d.valToPct(c);return y+g*(d.dir==-1?1-w:w)}function l(c,d,g,y){let w=d.valToPct(c);return y+g*(d.dir==-1?w:
1-w)}function a(c,d,g,y){return d.ori==0?i(c,d,g,y):l(c,d,g,y)}s.valToPosH=i,s.valToPosV=l;let u=!1;s.status=0;let f=s.root=Ut(vf);if(e.id!=null&&(f.id=e.id),Ot(f,e.class),e.title){let c=Ut(xf,f);c.textContent=
e.title}let m=Zt("canvas"),p=s.ctx=m.getContext("2d"),_=Ut(Tf,f);is("click",_,c=>{c.target===v&&(Ae!=xs||De!=Ts)&&it.click(s,c)},!0);let h=s.under=Ut(Mf,_);_.appendChild(m);let v=s.over=Ut(Ef,_);e=Is(
e);let b=+_e(e.pxAlign,1),S=Ga(b);(e.plugins||[]).forEach(c=>{c.opts&&(e=c.opts(s,e)||e)});let T=e.ms||.001,k=s.series=o==1?ja(e.series||[],Ja,Va,!1):ad(e.series||[null],Ua),C=s.axes=ja(e.axes||[],Ba,
Wa,!0),M=s.scales={},J=s.bands=e.bands||[];J.forEach(c=>{c.fill=ce(c.fill||null),c.dir=_e(c.dir,-1)});let L=o==2?k[1].facets[0].scale:k[0].scale,ee={axes:Du,series:Nu},q=(e.drawOrder||["axes","series"]).
map(c=>ee[c]);function ie(c){let d=c.distr==3?g=>Tn(g>0?g:c.clamp(s,g,c.min,c.max,c.key)):c.distr==4?g=>ai(g,c.asinh):c.distr==100?g=>c.fwd(g):g=>g;return g=>{let y=d(g),{_min:w,_max:x}=c,E=x-w;return(y-
w)/E}}function G(c){let d=M[c];if(d==null){let g=(e.scales||co)[c]||co;if(g.from!=null){G(g.from);let y=Ve({},M[g.from],g,{key:c});y.valToPct=ie(y),M[c]=y}else{d=M[c]=Ve({},c==L?Tc:jm,g),d.key=c;let y=d.
time,w=d.range,x=On(w);if((c!=L||o==2&&!y)&&(x&&(w[0]==null||w[1]==null)&&(w={min:w[0]==null?Ta:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?Ta:{mode:1,hard:w[1],soft:w[1]}},x=!1),!x&&nr(w))){let E=w;w=
(P,A,R)=>A==null?Ds:Yo(A,R,E)}d.range=ce(w||(y?cd:c==L?d.distr==3?fd:d.distr==4?md:Oc:d.distr==3?Dc:d.distr==4?Ic:ud)),d.auto=ce(x?!1:d.auto),d.clamp=ce(d.clamp||qm),d._min=d._max=null,d.valToPct=ie(d)}}}
G("x"),G("y"),o==1&&k.forEach(c=>{G(c.scale)}),C.forEach(c=>{G(c.scale)});for(let c in e.scales)G(c);let N=M[L],j=N.distr,D,Q;N.ori==0?(Ot(f,Sf),D=i,Q=l):(Ot(f,kf),D=l,Q=i);let z={};for(let c in M){let d=M[c];
(d.min!=null||d.max!=null)&&(z[c]={min:d.min,max:d.max},d.min=d.max=null)}let ue=e.tzDate||(c=>new Date(qe(c/T))),V=e.fmtDate||Ci,Tt=T==1?Sm(ue):Tm(ue),Re=Da(ue,Oa(T==1?vm:xm,V)),pe=Fa(ue,Ia(Em,V)),Te=[],
le=s.legend=Ve({},Am,e.legend),X=s.cursor=Ve({},Dm,{drag:{y:o==2}},e.cursor),ze=le.show,ht=X.show,Oe=le.markers;le.idxs=Te,Oe.width=ce(Oe.width),Oe.dash=ce(Oe.dash),Oe.stroke=ce(Oe.stroke),Oe.fill=ce(
Oe.fill);let Se,zt,At,Ie=[],nn=[],yn,Ft=!1,En={};if(le.live){let c=k[1]?k[1].values:null;Ft=c!=null,yn=Ft?c(s,1,0):{_:0};for(let d in yn)En[d]=ki}if(ze)if(Se=Zt("table",$f,f),At=Zt("tbody",null,Se),le.
mount(s,Se),Ft){zt=Zt("thead",null,Se,At);let c=Zt("tr",null,zt);Zt("th",null,c);for(var us in yn)Zt("th",ma,c).textContent=us}else Ot(Se,Of),le.live&&Ot(Se,Rf);let fs={show:!0},Vs={show:!1};function wo(c,d){
if(d==0&&(Ft||!le.live||o==2))return Ds;let g=[],y=Zt("tr",Df,At,At.childNodes[d]);Ot(y,c.class),c.show||Ot(y,rs);let w=Zt("th",null,y);if(Oe.show){let P=Ut(If,w);if(d>0){let A=Oe.width(s,d);A&&(P.style.
border=A+"px "+Oe.dash(s,d)+" "+Oe.stroke(s,d)),P.style.background=Oe.fill(s,d)}}let x=Ut(ma,w);c.label instanceof HTMLElement?x.appendChild(c.label):x.textContent=c.label,d>0&&(Oe.show||(x.style.color=
c.width>0?Oe.stroke(s,d):Oe.fill(s,d)),gt("click",w,P=>{if(X._lock)return;Un(P);let A=k.indexOf(c);if((P.ctrlKey||P.metaKey)!=le.isolate){let R=k.some((I,H)=>H>0&&H!=A&&I.show);k.forEach((I,H)=>{H>0&&
rn(H,R?H==A?fs:Vs:fs,!0,Ue.setSeries)})}else rn(A,{show:!c.show},!0,Ue.setSeries)},!1),hs&&gt(ga,w,P=>{X._lock||(Un(P),rn(k.indexOf(c),Es,!0,Ue.setSeries))},!1));for(var E in yn){let P=Zt("td",Ff,y);P.
textContent="--",g.push(P)}return[y,g]}let Bn=new Map;function gt(c,d,g,y=!0){let w=Bn.get(d)||{},x=X.bind[c](s,d,g,y);x&&(is(c,d,w[c]=x),Bn.set(d,w))}function ms(c,d,g){let y=Bn.get(d)||{};for(let w in y)
(c==null||w==c)&&(hi(w,d,y[w]),delete y[w]);c==null&&Bn.delete(d)}let wn=0,Jn=0,re=0,B=0,Ce=0,Ge=0,ds=Ce,Hn=Ge,sn=re,Wn=B,Nt=0,Bt=0,Mt=0,Gt=0;s.bbox={};let br=!1,bo=!1,ps=!1,Xn=!1,vo=!1,Jt=!1;function vr(c,d,g){
(g||c!=s.width||d!=s.height)&&Ki(c,d),bs(!1),ps=!0,bo=!0,vs()}function Ki(c,d){s.width=wn=re=c,s.height=Jn=B=d,Ce=Ge=0,xu(),Tu();let g=s.bbox;Nt=g.left=ss(Ce*ve,.5),Bt=g.top=ss(Ge*ve,.5),Mt=g.width=ss(
re*ve,.5),Gt=g.height=ss(B*ve,.5)}let vu=3;function Su(){let c=!1,d=0;for(;!c;){d++;let g=Ru(d),y=Ou(d);c=d==vu||g&&y,c||(Ki(s.width,s.height),bo=!0)}}function ku({width:c,height:d}){vr(c,d)}s.setSize=
ku;function xu(){let c=!1,d=!1,g=!1,y=!1;C.forEach((w,x)=>{if(w.show&&w._show){let{side:E,_size:P}=w,A=E%2,R=w.label!=null?w.labelSize:0,I=P+R;I>0&&(A?(re-=I,E==3?(Ce+=I,y=!0):g=!0):(B-=I,E==0?(Ge+=I,
c=!0):d=!0))}}),Vn[0]=c,Vn[1]=g,Vn[2]=d,Vn[3]=y,re-=Pn[1]+Pn[3],Ce+=Pn[3],B-=Pn[2]+Pn[0],Ge+=Pn[0]}function Tu(){let c=Ce+re,d=Ge+B,g=Ce,y=Ge;function w(x,E){switch(x){case 1:return c+=E,c-E;case 2:return d+=
E,d-E;case 3:return g-=E,g+E;case 0:return y-=E,y+E}}C.forEach((x,E)=>{if(x.show&&x._show){let P=x.side;x._pos=w(P,x._size),x.label!=null&&(x._lpos=w(P,x.labelSize))}})}if(X.dataIdx==null){let c=X.hover,
d=c.skip=new Set(c.skip??[]);d.add(void 0);let g=c.prox=ce(c.prox),y=c.bias??=0;X.dataIdx=(w,x,E,P)=>{if(x==0)return E;let A=E,R=g(w,x,E,P)??Ee,I=R>=0&&R<Ee,H=N.ori==0?re:B,te=X.left,ye=t[0],he=t[x];if(d.
has(he[E])){A=null;let ae=null,Y=null,U;if(y==0||y==-1)for(U=E;ae==null&&U-- >0;)d.has(he[U])||(ae=U);if(y==0||y==1)for(U=E;Y==null&&U++<he.length;)d.has(he[U])||(Y=U);if(ae!=null||Y!=null)if(I){let Le=ae==
null?-1/0:D(ye[ae],N,H,0),Je=Y==null?1/0:D(ye[Y],N,H,0),nt=te-Le,Me=Je-te;nt<=Me?nt<=R&&(A=ae):Me<=R&&(A=Y)}else A=Y==null?ae:ae==null?Y:E-ae<=Y-E?ae:Y}else I&&je(te-D(ye[E],N,H,0))>R&&(A=null);return A}}
let Un=c=>{X.event=c};X.idxs=Te,X._lock=!1;let ft=X.points;ft.show=ce(ft.show),ft.size=ce(ft.size),ft.stroke=ce(ft.stroke),ft.width=ce(ft.width),ft.fill=ce(ft.fill);let on=s.focus=Ve({},e.focus||{alpha:.3},
X.focus),hs=on.prox>=0,gs=hs&&ft.one,Ht=[],_s=[],ys=[];function qi(c,d){let g=ft.show(s,d);if(g instanceof HTMLElement)return Ot(g,Lf),Ot(g,c.class),hn(g,-10,-10,re,B),v.insertBefore(g,Ht[d]),g}function ji(c,d){
if(o==1||d>0){let g=o==1&&M[c.scale].time,y=c.value;c.value=g?Na(y)?Fa(ue,Ia(y,V)):y||pe:y||zm,c.label=c.label||(g?Fm:Im)}if(gs||d>0){c.width=c.width==null?1:c.width,c.paths=c.paths||id||jf,c.fillTo=ce(
c.fillTo||Ym),c.pxAlign=+_e(c.pxAlign,b),c.pxRound=Ga(c.pxAlign),c.stroke=ce(c.stroke||null),c.fill=ce(c.fill||null),c._stroke=c._fill=c._paths=c._focus=null;let g=Gm(xt(1,c.width),1),y=c.points=Ve({},
{size:g,width:xt(1,g*.2),stroke:c.stroke,space:g*2,paths:ld,_stroke:null,_fill:null},c.points);y.show=ce(y.show),y.filter=ce(y.filter),y.fill=ce(y.fill),y.stroke=ce(y.stroke),y.paths=ce(y.paths),y.pxAlign=
c.pxAlign}if(ze){let g=wo(c,d);Ie.splice(d,0,g[0]),nn.splice(d,0,g[1]),le.values.push(null)}if(ht){Te.splice(d,0,null);let g=null;gs?d==0&&(g=qi(c,d)):d>0&&(g=qi(c,d)),Ht.splice(d,0,g),_s.splice(d,0,0),
ys.splice(d,0,0)}tt("addSeries",d)}function Mu(c,d){d=d??k.length,c=o==1?vi(c,d,Ja,Va):vi(c,d,{},Ua),k.splice(d,0,c),ji(k[d],d)}s.addSeries=Mu;function Eu(c){if(k.splice(c,1),ze){le.values.splice(c,1),
nn.splice(c,1);let d=Ie.splice(c,1)[0];ms(null,d.firstChild),d.remove()}ht&&(Te.splice(c,1),Ht.splice(c,1)[0].remove(),_s.splice(c,1),ys.splice(c,1)),tt("delSeries",c)}s.delSeries=Eu;let Vn=[!1,!1,!1,
!1];function Pu(c,d){if(c._show=c.show,c.show){let g=c.side%2,y=M[c.scale];y==null&&(c.scale=g?k[1].scale:L,y=M[c.scale]);let w=y.time;c.size=ce(c.size),c.space=ce(c.space),c.rotate=ce(c.rotate),On(c.
incrs)&&c.incrs.forEach(E=>{!Dn.has(E)&&Dn.set(E,ic(E))}),c.incrs=ce(c.incrs||(y.distr==2?ym:w?T==1?bm:km:os)),c.splits=ce(c.splits||(w&&y.distr==1?Tt:y.distr==3?_i:y.distr==4?Hm:Jm)),c.stroke=ce(c.stroke),
c.grid.stroke=ce(c.grid.stroke),c.ticks.stroke=ce(c.ticks.stroke),c.border.stroke=ce(c.border.stroke);let x=c.values;c.values=On(x)&&!On(x[0])?ce(x):w?On(x)?Da(ue,Oa(x,V)):Na(x)?Mm(ue,x):x||Re:x||Bm,c.
filter=ce(c.filter||(y.distr>=3&&y.log==10?Um:y.distr==3&&y.log==2?Vm:oc)),c.font=Ya(c.font),c.labelFont=Ya(c.labelFont),c._size=c.size(s,null,d,0),c._space=c._rotate=c._incrs=c._found=c._splits=c._values=
null,c._size>0&&(Vn[d]=!0,c._el=Ut(Pf,_))}}function zs(c,d,g,y){let[w,x,E,P]=g,A=d%2,R=0;return A==0&&(P||x)&&(R=d==0&&!w||d==2&&!E?qe(Ba.size/3):0),A==1&&(w||E)&&(R=d==1&&!x||d==3&&!P?qe(Wa.size/2):0),
R}let Yi=s.padding=(e.padding||[zs,zs,zs,zs]).map(c=>ce(_e(c,zs))),Pn=s._padding=Yi.map((c,d)=>c(s,d,Vn,0)),rt,Ye=null,Qe=null,So=o==1?k[0].idxs:null,Kt=null,Gs=!1;function Qi(c,d){if(t=c??[],s.data=s.
_data=t,o==2){rt=0;for(let g=1;g<k.length;g++)rt+=t[g][0].length}else{t.length==0&&(s.data=s._data=t=[[]]),Kt=t[0],rt=Kt.length;let g=t;if(j==2){g=t.slice();let y=g[0]=Array(rt);for(let w=0;w<rt;w++)y[w]=
w}s._data=t=g}if(bs(!0),tt("setData"),j==2&&(ps=!0),d!==!1){let g=N;g.auto(s,Gs)?Sr():An(L,g.min,g.max),Xn=Xn||X.left>=0,Jt=!0,vs()}}s.setData=Qi;function Sr(){Gs=!0;let c,d;o==1&&(rt>0?(Ye=So[0]=0,Qe=
So[1]=rt-1,c=t[0][Ye],d=t[0][Qe],j==2?(c=Ye,d=Qe):c==d&&(j==3?[c,d]=er(c,c,N.log,!1):j==4?[c,d]=Ti(c,c,N.log,!1):N.time?d=c+qe(86400/T):[c,d]=Yo(c,d,Mi,!0))):(Ye=So[0]=c=null,Qe=So[1]=d=null)),An(L,c,
d)}let ko,ws,kr,xr,Tr,Mr,Er,Pr,Cr,Et;function Zi(c,d,g,y,w,x){c??=pa,g??=Pi,y??="butt",w??=pa,x??="round",c!=ko&&(p.strokeStyle=ko=c),w!=ws&&(p.fillStyle=ws=w),d!=kr&&(p.lineWidth=kr=d),x!=Tr&&(p.lineJoin=
Tr=x),y!=Mr&&(p.lineCap=Mr=y),g!=xr&&p.setLineDash(xr=g)}function el(c,d,g,y){d!=ws&&(p.fillStyle=ws=d),c!=Er&&(p.font=Er=c),g!=Pr&&(p.textAlign=Pr=g),y!=Cr&&(p.textBaseline=Cr=y)}function Ar(c,d,g,y,w=0){
if(y.length>0&&c.auto(s,Gs)&&(d==null||d.min==null)){let x=_e(Ye,0),E=_e(Qe,y.length-1),P=g.min==null?Uf(y,x,E,w,c.distr==3):[g.min,g.max];c.min=tn(c.min,g.min=P[0]),c.max=xt(c.max,g.max=P[1])}}let tl={
min:null,max:null};function Cu(){for(let y in M){let w=M[y];z[y]==null&&(w.min==null||z[L]!=null&&w.auto(s,Gs))&&(z[y]=tl)}for(let y in M){let w=M[y];z[y]==null&&w.from!=null&&z[w.from]!=null&&(z[y]=tl)}
z[L]!=null&&bs(!0);let c={};for(let y in z){let w=z[y];if(w!=null){let x=c[y]=Is(M[y],Zf);if(w.min!=null)Ve(x,w);else if(y!=L||o==2)if(rt==0&&x.from==null){let E=x.range(s,null,null,y);x.min=E[0],x.max=
E[1]}else x.min=Ee,x.max=-Ee}}if(rt>0){k.forEach((y,w)=>{if(o==1){let x=y.scale,E=z[x];if(E==null)return;let P=c[x];if(w==0){let A=P.range(s,P.min,P.max,x);P.min=A[0],P.max=A[1],Ye=en(P.min,t[0]),Qe=en(
P.max,t[0]),Qe-Ye>1&&(t[0][Ye]<P.min&&Ye++,t[0][Qe]>P.max&&Qe--),y.min=Kt[Ye],y.max=Kt[Qe]}else y.show&&y.auto&&Ar(P,E,y,t[w],y.sorted);y.idxs[0]=Ye,y.idxs[1]=Qe}else if(w>0&&y.show&&y.auto){let[x,E]=y.
facets,P=x.scale,A=E.scale,[R,I]=t[w],H=c[P],te=c[A];H!=null&&Ar(H,z[P],x,R,x.sorted),te!=null&&Ar(te,z[A],E,I,E.sorted),y.min=E.min,y.max=E.max}});for(let y in c){let w=c[y],x=z[y];if(w.from==null&&(x==
null||x.min==null)){let E=w.range(s,w.min==Ee?null:w.min,w.max==-Ee?null:w.max,y);w.min=E[0],w.max=E[1]}}}for(let y in c){let w=c[y];if(w.from!=null){let x=c[w.from];if(x.min==null)w.min=w.max=null;else{
let E=w.range(s,x.min,x.max,y);w.min=E[0],w.max=E[1]}}}let d={},g=!1;for(let y in c){let w=c[y],x=M[y];if(x.min!=w.min||x.max!=w.max){x.min=w.min,x.max=w.max;let E=x.distr;x._min=E==3?Tn(x.min):E==4?ai(
x.min,x.asinh):E==100?x.fwd(x.min):x.min,x._max=E==3?Tn(x.max):E==4?ai(x.max,x.asinh):E==100?x.fwd(x.max):x.max,d[y]=g=!0}}if(g){k.forEach((y,w)=>{o==2?w>0&&d.y&&(y._paths=null):d[y.scale]&&(y._paths=
null)});for(let y in d)ps=!0,tt("setScale",y);ht&&X.left>=0&&(Xn=Jt=!0)}for(let y in z)z[y]=null}function Au(c){let d=gi(Ye-1,0,rt-1),g=gi(Qe+1,0,rt-1);for(;c[d]==null&&d>0;)d--;for(;c[g]==null&&g<rt-
1;)g++;return[d,g]}function Nu(){if(rt>0){let c=k.some(d=>d._focus)&&Et!=on.alpha;c&&(p.globalAlpha=Et=on.alpha),k.forEach((d,g)=>{if(g>0&&d.show&&(nl(g,!1),nl(g,!0),d._paths==null)){let y=Et;Et!=d.alpha&&
(p.globalAlpha=Et=d.alpha);let w=o==2?[0,t[g][0].length-1]:Au(t[g]);d._paths=d.paths(s,g,w[0],w[1]),Et!=y&&(p.globalAlpha=Et=y)}}),k.forEach((d,g)=>{if(g>0&&d.show){let y=Et;Et!=d.alpha&&(p.globalAlpha=
Et=d.alpha),d._paths!=null&&sl(g,!1);{let w=d._paths!=null?d._paths.gaps:null,x=d.points.show(s,g,Ye,Qe,w),E=d.points.filter(s,g,x,w);(x||E)&&(d.points._paths=d.points.paths(s,g,Ye,Qe,E),sl(g,!0))}Et!=
y&&(p.globalAlpha=Et=y),tt("drawSeries",g)}}),c&&(p.globalAlpha=Et=1)}}function nl(c,d){let g=d?k[c].points:k[c];g._stroke=g.stroke(s,c),g._fill=g.fill(s,c)}function sl(c,d){let g=d?k[c].points:k[c],{
stroke:y,fill:w,clip:x,flags:E,_stroke:P=g._stroke,_fill:A=g._fill,_width:R=g.width}=g._paths;R=Pe(R*ve,3);let I=null,H=R%2/2;d&&A==null&&(A=R>0?"#fff":P);let te=g.pxAlign==1&&H>0;if(te&&p.translate(H,
H),!d){let ye=Nt-R/2,he=Bt-R/2,ae=Mt+R,Y=Gt+R;I=new Path2D,I.rect(ye,he,ae,Y)}d?Nr(P,R,g.dash,g.cap,A,y,w,E,x):Lu(c,P,R,g.dash,g.cap,A,y,w,E,I,x),te&&p.translate(-H,-H)}function Lu(c,d,g,y,w,x,E,P,A,R,I){
let H=!1;A!=0&&J.forEach((te,ye)=>{if(te.series[0]==c){let he=k[te.series[1]],ae=t[te.series[1]],Y=(he._paths||co).band;On(Y)&&(Y=te.dir==1?Y[0]:Y[1]);let U,Le=null;he.show&&Y&&zf(ae,Ye,Qe)?(Le=te.fill(
s,ye)||x,U=he._paths.clip):Y=null,Nr(d,g,y,w,Le,E,P,A,R,I,U,Y),H=!0}}),H||Nr(d,g,y,w,x,E,P,A,R,I)}let ol=Fs|wi;function Nr(c,d,g,y,w,x,E,P,A,R,I,H){Zi(c,d,g,y,w),(A||R||H)&&(p.save(),A&&p.clip(A),R&&p.
clip(R)),H?(P&ol)==ol?(p.clip(H),I&&p.clip(I),To(w,E),xo(c,x,d)):P&wi?(To(w,E),p.clip(H),xo(c,x,d)):P&Fs&&(p.save(),p.clip(H),I&&p.clip(I),To(w,E),p.restore(),xo(c,x,d)):(To(w,E),xo(c,x,d)),(A||R||H)&&
p.restore()}function xo(c,d,g){g>0&&(d instanceof Map?d.forEach((y,w)=>{p.strokeStyle=ko=w,p.stroke(y)}):d!=null&&c&&p.stroke(d))}function To(c,d){d instanceof Map?d.forEach((g,y)=>{p.fillStyle=ws=y,p.
fill(g)}):d!=null&&c&&p.fill(d)}function $u(c,d,g,y){let w=C[c],x;if(y<=0)x=[0,0];else{let E=w._space=w.space(s,c,d,g,y),P=w._incrs=w.incrs(s,c,d,g,y,E);x=dd(d,g,P,y,E)}return w._found=x}function Lr(c,d,g,y,w,x,E,P,A,R){
let I=E%2/2;b==1&&p.translate(I,I),Zi(P,E,A,R,P),p.beginPath();let H,te,ye,he,ae=w+(y==0||y==3?-x:x);g==0?(te=w,he=ae):(H=w,ye=ae);for(let Y=0;Y<c.length;Y++)d[Y]!=null&&(g==0?H=ye=c[Y]:te=he=c[Y],p.moveTo(
H,te),p.lineTo(ye,he));p.stroke(),b==1&&p.translate(-I,-I)}function Ru(c){let d=!0;return C.forEach((g,y)=>{if(!g.show)return;let w=M[g.scale];if(w.min==null){g._show&&(d=!1,g._show=!1,bs(!1));return}else
g._show||(d=!1,g._show=!0,bs(!1));let x=g.side,E=x%2,{min:P,max:A}=w,[R,I]=$u(y,P,A,E==0?re:B);if(I==0)return;let H=w.distr==2,te=g._splits=g.splits(s,y,P,A,R,I,H),ye=w.distr==2?te.map(U=>Kt[U]):te,he=w.
distr==2?Kt[te[1]]-Kt[te[0]]:R,ae=g._values=g.values(s,g.filter(s,ye,y,I,he),y,I,he);g._rotate=x==2?g.rotate(s,ae,y,I):0;let Y=g._size;g._size=Vt(g.size(s,ae,y,c)),Y!=null&&g._size!=Y&&(d=!1)}),d}function Ou(c){
let d=!0;return Yi.forEach((g,y)=>{let w=g(s,y,Vn,c);w!=Pn[y]&&(d=!1),Pn[y]=w}),d}function Du(){for(let c=0;c<C.length;c++){let d=C[c];if(!d.show||!d._show)continue;let g=d.side,y=g%2,w,x,E=d.stroke(s,
c),P=g==0||g==3?-1:1,[A,R]=d._found;if(d.label!=null){let yt=d.labelGap*P,Rt=qe((d._lpos+yt)*ve);el(d.labelFont[0],E,"center",g==2?"top":da),p.save(),y==1?(w=x=0,p.translate(Rt,qe(Bt+Gt/2)),p.rotate((g==
3?-qo:qo)/2)):(w=qe(Nt+Mt/2),x=Rt);let Kn=nc(d.label)?d.label(s,c,A,R):d.label;p.fillText(Kn,w,x),p.restore()}if(R==0)continue;let I=M[d.scale],H=y==0?Mt:Gt,te=y==0?Nt:Bt,ye=d._splits,he=I.distr==2?ye.
map(yt=>Kt[yt]):ye,ae=I.distr==2?Kt[ye[1]]-Kt[ye[0]]:A,Y=d.ticks,U=d.border,Le=Y.show?Y.size:0,Je=qe(Le*ve),nt=qe((d.alignTo==2?d._size-Le-d.gap:d.gap)*ve),Me=d._rotate*-qo/180,He=S(d._pos*ve),Lt=(Je+
nt)*P,_t=He+Lt;x=y==0?_t:0,w=y==1?_t:0;let Wt=d.font[0],qt=d.align==1?Ls:d.align==2?ri:Me>0?Ls:Me<0?ri:y==0?"center":g==3?ri:Ls,an=Me||y==1?"middle":g==2?"top":da;el(Wt,E,qt,an);let $t=d.font[1]*d.lineGap,
Xt=ye.map(yt=>S(a(yt,I,H,te))),jt=d._values;for(let yt=0;yt<jt.length;yt++){let Rt=jt[yt];if(Rt!=null){y==0?w=Xt[yt]:x=Xt[yt],Rt=""+Rt;let Kn=Rt.indexOf(`
`)==-1?[Rt]:Rt.split(/\n/gm);for(let wt=0;wt<Kn.length;wt++){let kl=Kn[wt];Me?(p.save(),p.translate(w,x+wt*$t),p.rotate(Me),p.fillText(kl,0,0),p.restore()):p.fillText(kl,w,x+wt*$t)}}}Y.show&&Lr(Xt,Y.filter(
s,he,c,R,ae),y,g,He,Je,Pe(Y.width*ve,3),Y.stroke(s,c),Y.dash,Y.cap);let cn=d.grid;cn.show&&Lr(Xt,cn.filter(s,he,c,R,ae),y,y==0?2:1,y==0?Bt:Nt,y==0?Gt:Mt,Pe(cn.width*ve,3),cn.stroke(s,c),cn.dash,cn.cap),
U.show&&Lr([He],[1],y==0?1:0,y==0?1:2,y==1?Bt:Nt,y==1?Gt:Mt,Pe(U.width*ve,3),U.stroke(s,c),U.dash,U.cap)}tt("drawAxes")}function bs(c){k.forEach((d,g)=>{g>0&&(d._paths=null,c&&(o==1?(d.min=null,d.max=
null):d.facets.forEach(y=>{y.min=null,y.max=null})))})}let Mo=!1,$r=!1,Ks=[];function Iu(){$r=!1;for(let c=0;c<Ks.length;c++)tt(...Ks[c]);Ks.length=0}function vs(){Mo||(im(rl),Mo=!0)}function Fu(c,d=!1){
Mo=!0,$r=d,c(s),rl(),d&&Ks.length>0&&queueMicrotask(Iu)}s.batch=Fu;function rl(){if(br&&(Cu(),br=!1),ps&&(Su(),ps=!1),bo){if($e(h,Ls,Ce),$e(h,"top",Ge),$e(h,ro,re),$e(h,io,B),$e(v,Ls,Ce),$e(v,"top",Ge),
$e(v,ro,re),$e(v,io,B),$e(_,ro,wn),$e(_,io,Jn),m.width=qe(wn*ve),m.height=qe(Jn*ve),C.forEach(({_el:c,_show:d,_size:g,_pos:y,side:w})=>{if(c!=null)if(d){let x=w===3||w===0?g:0,E=w%2==1;$e(c,E?"left":"\
top",y-x),$e(c,E?"width":"height",g),$e(c,E?"top":"left",E?Ge:Ce),$e(c,E?"height":"width",E?B:re),pi(c,rs)}else Ot(c,rs)}),ko=ws=kr=Tr=Mr=Er=Pr=Cr=xr=null,Et=1,Ys(!0),Ce!=ds||Ge!=Hn||re!=sn||B!=Wn){bs(
!1);let c=re/sn,d=B/Wn;if(ht&&!Xn&&X.left>=0){X.left*=c,X.top*=d,Ss&&hn(Ss,qe(X.left),0,re,B),ks&&hn(ks,0,qe(X.top),re,B);for(let g=0;g<Ht.length;g++){let y=Ht[g];y!=null&&(_s[g]*=c,ys[g]*=d,hn(y,Vt(_s[g]),
Vt(ys[g]),re,B))}}if(Ne.show&&!vo&&Ne.left>=0&&Ne.width>0){Ne.left*=c,Ne.width*=c,Ne.top*=d,Ne.height*=d;for(let g in Br)$e(Ms,g,Ne[g])}ds=Ce,Hn=Ge,sn=re,Wn=B}tt("setSize"),bo=!1}wn>0&&Jn>0&&(p.clearRect(
0,0,m.width,m.height),tt("drawClear"),q.forEach(c=>c()),tt("draw")),Ne.show&&vo&&(Eo(Ne),vo=!1),ht&&Xn&&(Gn(null,!0,!1),Xn=!1),le.show&&le.live&&Jt&&(Ir(),Jt=!1),u||(u=!0,s.status=1,tt("ready")),Gs=!1,
Mo=!1}s.redraw=(c,d)=>{ps=d||!1,c!==!1?An(L,N.min,N.max):vs()};function Rr(c,d){let g=M[c];if(g.from==null){if(rt==0){let y=g.range(s,d.min,d.max,c);d.min=y[0],d.max=y[1]}if(d.min>d.max){let y=d.min;d.
min=d.max,d.max=y}if(rt>1&&d.min!=null&&d.max!=null&&d.max-d.min<1e-16)return;c==L&&g.distr==2&&rt>0&&(d.min=en(d.min,t[0]),d.max=en(d.max,t[0]),d.min==d.max&&d.max++),z[c]=d,br=!0,vs()}}s.setScale=Rr;
let Or,Dr,Ss,ks,il,ll,xs,Ts,al,cl,Ae,De,Cn=!1,it=X.drag,Ze=it.x,et=it.y;ht&&(X.x&&(Or=Ut(Af,v)),X.y&&(Dr=Ut(Nf,v)),N.ori==0?(Ss=Or,ks=Dr):(Ss=Dr,ks=Or),Ae=X.left,De=X.top);let Ne=s.select=Ve({show:!0,
over:!0,left:0,width:0,top:0,height:0},e.select),Ms=Ne.show?Ut(Cf,Ne.over?v:h):null;function Eo(c,d){if(Ne.show){for(let g in c)Ne[g]=c[g],g in Br&&$e(Ms,g,c[g]);d!==!1&&tt("setSelect")}}s.setSelect=Eo;
function Bu(c){if(k[c].show)ze&&pi(Ie[c],rs);else if(ze&&Ot(Ie[c],rs),ht){let g=gs?Ht[0]:Ht[c];g!=null&&hn(g,-10,-10,re,B)}}function An(c,d,g){Rr(c,{min:d,max:g})}function rn(c,d,g,y){d.focus!=null&&Uu(
c),d.show!=null&&k.forEach((w,x)=>{x>0&&(c==x||c==null)&&(w.show=d.show,Bu(x),o==2?(An(w.facets[0].scale,null,null),An(w.facets[1].scale,null,null)):An(w.scale,null,null),vs())}),g!==!1&&tt("setSeries",
c,d),y&&Qs("setSeries",s,c,d)}s.setSeries=rn;function Ju(c,d){Ve(J[c],d)}function Hu(c,d){c.fill=ce(c.fill||null),c.dir=_e(c.dir,-1),d=d??J.length,J.splice(d,0,c)}function Wu(c){c==null?J.length=0:J.splice(
c,1)}s.addBand=Hu,s.setBand=Ju,s.delBand=Wu;function Xu(c,d){k[c].alpha=d,ht&&Ht[c]!=null&&(Ht[c].style.opacity=d),ze&&Ie[c]&&(Ie[c].style.opacity=d)}let bn,Nn,zn,Es={focus:!0};function Uu(c){if(c!=zn){
let d=c==null,g=on.alpha!=1;k.forEach((y,w)=>{if(o==1||w>0){let x=d||w==0||w==c;y._focus=d?null:x,g&&Xu(w,x?1:on.alpha)}}),zn=c,g&&vs()}}ze&&hs&&gt(_a,Se,c=>{X._lock||(Un(c),zn!=null&&rn(null,Es,!0,Ue.
setSeries))});function ln(c,d,g){let y=M[d];g&&(c=c/ve-(y.ori==1?Ge:Ce));let w=re;y.ori==1&&(w=B,c=w-c),y.dir==-1&&(c=w-c);let x=y._min,E=y._max,P=c/w,A=x+(E-x)*P,R=y.distr;return R==3?Os(10,A):R==4?Kf(
A,y.asinh):R==100?y.bwd(A):A}function Vu(c,d){let g=ln(c,L,d);return en(g,t[0],Ye,Qe)}s.valToIdx=c=>en(c,t[0]),s.posToIdx=Vu,s.posToVal=ln,s.valToPos=(c,d,g)=>M[d].ori==0?i(c,M[d],g?Mt:re,g?Nt:0):l(c,
M[d],g?Gt:B,g?Bt:0),s.setCursor=(c,d,g)=>{Ae=c.left,De=c.top,Gn(null,d,g)};function ul(c,d){$e(Ms,Ls,Ne.left=c),$e(Ms,ro,Ne.width=d)}function fl(c,d){$e(Ms,"top",Ne.top=c),$e(Ms,io,Ne.height=d)}let qs=N.
ori==0?ul:fl,js=N.ori==1?ul:fl;function zu(){if(ze&&le.live)for(let c=o==2?1:0;c<k.length;c++){if(c==0&&Ft)continue;let d=le.values[c],g=0;for(let y in d)nn[c][g++].firstChild.nodeValue=d[y]}}function Ir(c,d){
if(c!=null&&(c.idxs?c.idxs.forEach((g,y)=>{Te[y]=g}):Qf(c.idx)||Te.fill(c.idx),le.idx=Te[0]),ze&&le.live){for(let g=0;g<k.length;g++)(g>0||o==1&&!Ft)&&Gu(g,Te[g]);zu()}Jt=!1,d!==!1&&tt("setLegend")}s.
setLegend=Ir;function Gu(c,d){let g=k[c],y=c==0&&j==2?Kt:t[c],w;Ft?w=g.values(s,c,d)??En:(w=g.value(s,d==null?null:y[d],c,d),w=w==null?En:{_:w}),le.values[c]=w}function Gn(c,d,g){al=Ae,cl=De,[Ae,De]=X.
move(s,Ae,De),X.left=Ae,X.top=De,ht&&(Ss&&hn(Ss,qe(Ae),0,re,B),ks&&hn(ks,0,qe(De),re,B));let y,w=Ye>Qe;bn=Ee,Nn=null;let x=N.ori==0?re:B,E=N.ori==1?re:B;if(Ae<0||rt==0||w){y=X.idx=null;for(let P=0;P<k.
length;P++){let A=Ht[P];A!=null&&hn(A,-10,-10,re,B)}hs&&rn(null,Es,!0,c==null&&Ue.setSeries),le.live&&(Te.fill(y),Jt=!0)}else{let P,A,R;o==1&&(P=N.ori==0?Ae:De,A=ln(P,L),y=X.idx=en(A,t[0],Ye,Qe),R=D(t[0][y],
N,x,0));let I=-10,H=-10,te=0,ye=0,he=!0,ae="",Y="";for(let U=o==2?1:0;U<k.length;U++){let Le=k[U],Je=Te[U],nt=Je==null?null:o==1?t[U][Je]:t[U][1][Je],Me=X.dataIdx(s,U,y,A),He=Me==null?null:o==1?t[U][Me]:
t[U][1][Me];if(Jt=Jt||He!=nt||Me!=Je,Te[U]=Me,U>0&&Le.show){let Lt=Me==null?-10:Me==y?R:D(o==1?t[0][Me]:t[U][0][Me],N,x,0),_t=He==null?-10:Q(He,o==1?M[Le.scale]:M[Le.facets[1].scale],E,0);if(hs&&He!=null){
let Wt=N.ori==1?Ae:De,qt=je(on.dist(s,U,Me,_t,Wt));if(qt<bn){let an=on.bias;if(an!=0){let $t=ln(Wt,Le.scale),Xt=He>=0?1:-1,jt=$t>=0?1:-1;jt==Xt&&(jt==1?an==1?He>=$t:He<=$t:an==1?He<=$t:He>=$t)&&(bn=qt,
Nn=U)}else bn=qt,Nn=U}}if(Jt||gs){let Wt,qt;N.ori==0?(Wt=Lt,qt=_t):(Wt=_t,qt=Lt);let an,$t,Xt,jt,cn,yt,Rt=!0,Kn=ft.bbox;if(Kn!=null){Rt=!1;let wt=Kn(s,U);Xt=wt.left,jt=wt.top,an=wt.width,$t=wt.height}else
Xt=Wt,jt=qt,an=$t=ft.size(s,U);if(yt=ft.fill(s,U),cn=ft.stroke(s,U),gs)U==Nn&&bn<=on.prox&&(I=Xt,H=jt,te=an,ye=$t,he=Rt,ae=yt,Y=cn);else{let wt=Ht[U];wt!=null&&(_s[U]=Xt,ys[U]=jt,xa(wt,an,$t,Rt),Sa(wt,
yt,cn),hn(wt,Vt(Xt),Vt(jt),re,B))}}}}if(gs){let U=on.prox,Le=zn==null?bn<=U:bn>U||Nn!=zn;if(Jt||Le){let Je=Ht[0];Je!=null&&(_s[0]=I,ys[0]=H,xa(Je,te,ye,he),Sa(Je,ae,Y),hn(Je,Vt(I),Vt(H),re,B))}}}if(Ne.
show&&Cn)if(c!=null){let[P,A]=Ue.scales,[R,I]=Ue.match,[H,te]=c.cursor.sync.scales,ye=c.cursor.drag;if(Ze=ye._x,et=ye._y,Ze||et){let{left:he,top:ae,width:Y,height:U}=c.select,Le=c.scales[H].ori,Je=c.posToVal,
nt,Me,He,Lt,_t,Wt=P!=null&&R(P,H),qt=A!=null&&I(A,te);Wt&&Ze?(Le==0?(nt=he,Me=Y):(nt=ae,Me=U),He=M[P],Lt=D(Je(nt,H),He,x,0),_t=D(Je(nt+Me,H),He,x,0),qs(tn(Lt,_t),je(_t-Lt))):qs(0,x),qt&&et?(Le==1?(nt=
he,Me=Y):(nt=ae,Me=U),He=M[A],Lt=Q(Je(nt,te),He,E,0),_t=Q(Je(nt+Me,te),He,E,0),js(tn(Lt,_t),je(_t-Lt))):js(0,E)}else Jr()}else{let P=je(al-il),A=je(cl-ll);if(N.ori==1){let te=P;P=A,A=te}Ze=it.x&&P>=it.
dist,et=it.y&&A>=it.dist;let R=it.uni;R!=null?Ze&&et&&(Ze=P>=R,et=A>=R,!Ze&&!et&&(A>P?et=!0:Ze=!0)):it.x&&it.y&&(Ze||et)&&(Ze=et=!0);let I,H;Ze&&(N.ori==0?(I=xs,H=Ae):(I=Ts,H=De),qs(tn(I,H),je(H-I)),et||
js(0,E)),et&&(N.ori==1?(I=xs,H=Ae):(I=Ts,H=De),js(tn(I,H),je(H-I)),Ze||qs(0,x)),!Ze&&!et&&(qs(0,0),js(0,0))}if(it._x=Ze,it._y=et,c==null){if(g){if(Sl!=null){let[P,A]=Ue.scales;Ue.values[0]=P!=null?ln(
N.ori==0?Ae:De,P):null,Ue.values[1]=A!=null?ln(N.ori==1?Ae:De,A):null}Qs(ii,s,Ae,De,re,B,y)}if(hs){let P=g&&Ue.setSeries,A=on.prox;zn==null?bn<=A&&rn(Nn,Es,!0,P):bn>A?rn(null,Es,!0,P):Nn!=zn&&rn(Nn,Es,
!0,P)}}Jt&&(le.idx=y,Ir()),d!==!1&&tt("setCursor")}let Ln=null;Object.defineProperty(s,"rect",{get(){return Ln==null&&Ys(!1),Ln}});function Ys(c=!1){c?Ln=null:(Ln=v.getBoundingClientRect(),tt("syncRec\
t",Ln))}function ml(c,d,g,y,w,x,E){X._lock||Cn&&c!=null&&c.movementX==0&&c.movementY==0||(Fr(c,d,g,y,w,x,E,!1,c!=null),c!=null?Gn(null,!0,!0):Gn(d,!0,!1))}function Fr(c,d,g,y,w,x,E,P,A){if(Ln==null&&Ys(
!1),Un(c),c!=null)g=c.clientX-Ln.left,y=c.clientY-Ln.top;else{if(g<0||y<0){Ae=-10,De=-10;return}let[R,I]=Ue.scales,H=d.cursor.sync,[te,ye]=H.values,[he,ae]=H.scales,[Y,U]=Ue.match,Le=d.axes[0].side%2==
1,Je=N.ori==0?re:B,nt=N.ori==1?re:B,Me=Le?x:w,He=Le?w:x,Lt=Le?y:g,_t=Le?g:y;if(he!=null?g=Y(R,he)?a(te,M[R],Je,0):-10:g=Je*(Lt/Me),ae!=null?y=U(I,ae)?a(ye,M[I],nt,0):-10:y=nt*(_t/He),N.ori==1){let Wt=g;
g=y,y=Wt}}A&&(d==null||d.cursor.event.type==ii)&&((g<=1||g>=re-1)&&(g=ss(g,re)),(y<=1||y>=B-1)&&(y=ss(y,B))),P?(il=g,ll=y,[xs,Ts]=X.move(s,g,y)):(Ae=g,De=y)}let Br={width:0,height:0,left:0,top:0};function Jr(){
Eo(Br,!1)}let dl,pl,hl,gl;function _l(c,d,g,y,w,x,E){Cn=!0,Ze=et=it._x=it._y=!1,Fr(c,d,g,y,w,x,E,!0,!1),c!=null&&(gt(li,mi,yl,!1),Qs(ha,s,xs,Ts,re,B,null));let{left:P,top:A,width:R,height:I}=Ne;dl=P,pl=
A,hl=R,gl=I}function yl(c,d,g,y,w,x,E){Cn=it._x=it._y=!1,Fr(c,d,g,y,w,x,E,!1,!0);let{left:P,top:A,width:R,height:I}=Ne,H=R>0||I>0,te=dl!=P||pl!=A||hl!=R||gl!=I;if(H&&te&&Eo(Ne),it.setScale&&H&&te){let ye=P,
he=R,ae=A,Y=I;if(N.ori==1&&(ye=A,he=I,ae=P,Y=R),Ze&&An(L,ln(ye,L),ln(ye+he,L)),et)for(let U in M){let Le=M[U];U!=L&&Le.from==null&&Le.min!=Ee&&An(U,ln(ae+Y,U),ln(ae,U))}Jr()}else X.lock&&(X._lock=!X._lock,
Gn(d,!0,c!=null));c!=null&&(ms(li,mi),Qs(li,s,Ae,De,re,B,null))}function Ku(c,d,g,y,w,x,E){if(X._lock)return;Un(c);let P=Cn;if(Cn){let A=!0,R=!0,I=10,H,te;N.ori==0?(H=Ze,te=et):(H=et,te=Ze),H&&te&&(A=
Ae<=I||Ae>=re-I,R=De<=I||De>=B-I),H&&A&&(Ae=Ae<xs?0:re),te&&R&&(De=De<Ts?0:B),Gn(null,!0,!0),Cn=!1}Ae=-10,De=-10,Te.fill(null),Gn(null,!0,!0),P&&(Cn=P)}function wl(c,d,g,y,w,x,E){X._lock||(Un(c),Sr(),
Jr(),c!=null&&Qs(ya,s,Ae,De,re,B,null))}function bl(){C.forEach(pd),vr(s.width,s.height,!0)}is(jo,Rs,bl);let Ps={};Ps.mousedown=_l,Ps.mousemove=ml,Ps.mouseup=yl,Ps.dblclick=wl,Ps.setSeries=(c,d,g,y)=>{
let w=Ue.match[2];g=w(s,d,g),g!=-1&&rn(g,y,!0,!1)},ht&&(gt(ha,v,_l),gt(ii,v,ml),gt(ga,v,c=>{Un(c),Ys(!1)}),gt(_a,v,Ku),gt(ya,v,wl),bi.add(s),s.syncRect=Ys);let Po=s.hooks=e.hooks||{};function tt(c,d,g){
$r?Ks.push([c,d,g]):c in Po&&Po[c].forEach(y=>{y.call(null,s,d,g)})}(e.plugins||[]).forEach(c=>{for(let d in c.hooks)Po[d]=(Po[d]||[]).concat(c.hooks[d])});let vl=(c,d,g)=>g,Ue=Ve({key:null,setSeries:!1,
filters:{pub:Ca,sub:Ca},scales:[L,k[1]?k[1].scale:null],match:[Aa,Aa,vl],values:[null,null]},X.sync);Ue.match.length==2&&Ue.match.push(vl),X.sync=Ue;let Sl=Ue.key,Hr=Mc(Sl);function Qs(c,d,g,y,w,x,E){
Ue.filters.pub(c,d,g,y,w,x,E)&&Hr.pub(c,d,g,y,w,x,E)}Hr.sub(s);function qu(c,d,g,y,w,x,E){Ue.filters.sub(c,d,g,y,w,x,E)&&Ps[c](null,d,g,y,w,x,E)}s.pub=qu;function ju(){Hr.unsub(s),bi.delete(s),Bn.clear(),
hi(jo,Rs,bl),f.remove(),Se?.remove(),tt("destroy")}s.destroy=ju;function Wr(){tt("init",e,t),Qi(t||e.data,!1),z[L]?Rr(L,z[L]):Sr(),vo=Ne.show&&(Ne.width>0||Ne.height>0),Xn=Jt=!0,vr(e.width,e.height)}return k.
forEach(ji),C.forEach(Pu),n?n instanceof HTMLElement?(n.appendChild(f),Wr()):n(s,Wr):Wr(),s}ut.assign=Ve;ut.fmtNum=Ei;ut.rangeNum=Yo;ut.rangeLog=er;ut.rangeAsinh=Ti;ut.orient=as;ut.pxRatio=ve;ut.join=
rm;ut.fmtDate=Ci,ut.tzDate=gm;ut.sync=Mc;{ut.addGap=Qm,ut.clipGaps=sr;let e=ut.paths={points:Lc};e.linear=Rc,e.stepped=td,e.bars=nd,e.spline=od}var hd=104,gd=[1,2,5,10,15,30,60,120,180,360,720,1440,2880,4320,10080],Ws=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function _d(e){let t=new Date(1e3*e),n=t.toLocaleTimeString(
"en-GB",{timeStyle:"short"});return n==="00:00"?t.toLocaleDateString("en-GB",{day:"numeric",month:"short"}):n}function In({title:e,times:t,series:n,format:s,isMeasured:o}){let[i,l]=Ho(),a=vt(void 0),[
u,f]=$(null),m=[t,...n.map(({values:h})=>h)];mt(()=>{if(!i.current||l===0)return;let h={stroke:()=>Ws("muted"),font:`11px ${Ws("font")}`,ticks:{show:!1}},v=new ut({width:l,height:hd,legend:{show:!1},padding:[
14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(b,S,T)=>[Math.min(S,T-60),T]},y:o?{}:{range:(b,S,T)=>[0,Math.max(4,T*1.15)]}},axes:[{...h,size:22,space:60,incrs:gd.map(b=>60*b),
grid:{show:!1},values:(b,S)=>S.map(_d)},{...h,size:o?52:40,space:o?20:28,grid:{stroke:()=>Ws("line"),width:1},values:(b,S)=>S.map(s)}],series:[{},...n.map(({colour:b,isSparse:S},T)=>({stroke:({data:k})=>Ws(
Array.from(k[T+1]??[]).some(Boolean)?b:"muted"),fill:()=>`color-mix(in srgb, ${Ws(b)} ${S||o?0:10}%, transparent)`,width:1.75,spanGaps:!0,points:{show:S===!0,size:5,fill:()=>Ws(b)}}))],hooks:{setCursor:[
({cursor:b})=>f(b.idx??null)]}},m,i.current);return a.current=v,()=>v.destroy()},[l]),mt(()=>a.current?.setData(m));let p=({values:h})=>{let v=u===null?h.findLast(b=>b!==null):h[u];return v==null?"\u2013":
s(v)},_=n.map(({name:h,values:v})=>`${h||e} at most ${s(v.some(b=>b!==null)?Math.max(...v.filter(b=>b!==null)):0)}`);return r("figure",{class:"chart",children:[r("figcaption",{children:[r("h3",{children:e}),
n.map(h=>r("span",{class:`key ${h.values.some(Boolean)?h.colour:"plain"}`,children:[r("b",{children:p(h)})," ",h.name]},h.name))]}),r("div",{ref:i,role:"img","aria-label":_.join(", ")})]})}var fo=10,yd=3600,gn=new Map;async function wd(){let e=()=>[...gn.values()].map(o=>o.at(-1)?.[0]??0),t=gn.size>0?Math.min(...e()):0,{nodes:n}=await Z("GET",`history?scope=cluster&after=${t}`);for(let[
o,i]of Object.entries(n)){let l=gn.get(o)?.filter(([a])=>a<(i[0]?.[0]??1/0))??[];gn.set(o,[...l,...i])}let s=Math.max(...e())-yd;for(let[o,i]of gn){let l=i.filter(([a])=>a>s);l.length>0?gn.set(o,l):gn.
delete(o)}return gn}function lr({node:e}){St("history",()=>1e3*fo-(Date.now()-500)%(1e3*fo),wd);let t=e?gn.get(e)??[]:[...gn.values()].flat(),n=[...Map.groupBy(t,([a])=>a)].sort(([a],[u])=>a-u),s=n.map(
([a])=>a),o=(a,u=1)=>n.map(([,f])=>Fe(f.map(m=>m[a]))/u),i=so(kn(de().overview.nodes.filter(({name:a})=>!e||a===e))).total,l=n.map(([,a])=>Math.max(...a.map(u=>u[7]??0))/1e3||null);return r(K,{title:"\
The last hour",children:s.length<2?r(F,{children:"The curves begin within 20 seconds."}):r("div",{class:"charts",children:[r(In,{title:"Messages a second",times:s,format:ot,series:[{name:"in",colour:"\
accent",values:o(1,fo)},{name:"out",colour:"second",values:o(2,fo)}]}),r(In,{title:"Clients",times:s,format:ot,series:[{name:"connected",colour:"accent",values:o(5)}]}),r(In,{title:"Backlogs",times:[...s,
(s.at(-1)??0)+fo/2],format:ot,series:[{name:"waiting",colour:"second",values:[...o(6),i]}]}),r(In,{title:"Propagation",times:s,format:xe,series:[{name:"for a route",colour:"accent",values:l,isSparse:!0}]}),
r(In,{title:"Losses in 10 s",times:s,format:ot,series:[{name:"dropped",colour:"warn",values:o(3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}var cs=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,Xs=e=>e.loss+Number(e.silent);function Fc(e){let t=new Set(e.map(s=>s.name)),n=new Map;for(let s of e.flatMap(({report:o})=>o?.links??[])){let o=cs(s.from,s.to),
i=n.get(o);t.has(s.to)&&(!i||Xs(s)>Xs(i))&&n.set(o,s)}return[...n.values()]}function Bc(e){let t=e.length,n=e.flat().length;if(t<4||n===0||n>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let s=e.map((l,a)=>bd(a,e));if(e.every(l=>l.length<=2)&&s[0]?.every(Number.isFinite)){let l=e.
findIndex(u=>u.length===1),a=[];for(let u=Math.max(l,0);u!==void 0;)a.push(u),u=e[u]?.find(f=>!a.includes(f));return{kind:l<0?"ring":"chain",order:a}}let o=Math.max(...s.flat().filter(Number.isFinite)),
i=vd(s.map(l=>l.map(a=>Math.min(a,o+1))));return{kind:"free",points:Sd(i,e)}}function bd(e,t){let n=new Map([[e,0]]);for(let[s,o]of n)for(let i of t[s]??[])n.has(i)||n.set(i,o+1);return t.map((s,o)=>n.
get(o)??1/0)}function vd(e){let t=l=>e[l.indexOf(Math.max(...l))]??[],n=t(e[0]??[]),s=t(n),o=t(n.map((l,a)=>Math.min(l,s[a]??0)+(l+(s[a]??0))/4)),i=e.map((l,a)=>({x:(n[a]??0)+Math.cos(a)/9,y:(o[a]??0)+
Math.sin(a)/9}));for(let l=0;l<150;l++)i.forEach((a,u)=>{let[f,m,p]=[0,0,0];i.forEach((_,h)=>{let v=e[u]?.[h];if(!v)return;let b=v/(Math.hypot(a.x-_.x,a.y-_.y)||1);f+=(_.x+(a.x-_.x)*b)/v**2,m+=(_.y+(a.
y-_.y)*b)/v**2,p+=1/v**2}),[a.x,a.y]=[f/p,m/p]});return i}function Sd(e,t){let[n,s]=[0,0];e.forEach((m,p)=>{for(let _ of(t[p]??[]).flatMap(h=>e[h]??[])){let h=4*Math.atan2(_.y-m.y,_.x-m.x);[n,s]=[n+Math.
sin(h),s+Math.cos(h)]}});let o=m=>{let p=e.map(({x:v,y:b})=>v*Math.cos(m)+b*Math.sin(m)),[_,h]=[Math.min(...p),Math.max(...p)-Math.min(...p)];return{span:h,shares:p.map(v=>h>.5?(v-_)/h:.5)}},i=Math.atan2(
n,s)/4,[l,a]=[o(i),o(i+Math.PI/2)],[u,f]=l.span*1.05>a.span?[l,a]:[a,l];return u.shares.map((m,p)=>({x:m,y:f.shares[p]??0}))}var Fn=8,mo=64,Us=62,kd=Math.PI*(3-Math.sqrt(5));function Jc(e,t){let n=[...e],s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(
0,1));let i=new Map,l=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),f=u.map(h=>h.members.length<3?1:1.45),m=(t-s*(u.length-1))/f.reduce((h,v)=>h+v),p=Math.max(...u.map((h,v)=>xd(h,m*(f[v]??1)))),
_=0;u.forEach((h,v)=>{let b={x:_,y:l,width:m*(f[v]??1),height:p};i.set(h.id,b);let S=Md(b,h);for(let[T,{name:k}]of h.members.entries())i.set(k,S[T]??b);_+=b.width+s}),l+=p+s}return{islands:n,boxes:i,height:l-
s}}function Hc(e,{members:{length:t},shape:n}){if(!(t>Fn))return n.kind==="chain"?"below":n.kind==="free"?(n.points[e]?.y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function Wc(e,t){
let n=Math.max(2,Math.floor(t/(e>Fn?100:135)));return Math.ceil(e/Math.ceil(e/n))}function xd({members:{length:e},shape:t,edges:n},s){return t.kind==="chain"?Us+30+Math.ceil(e/Wc(e,s))*(e>Fn?70:115):e>
Fn?e<=mo&&n.length>0?460:330:e<3?195:e>3?390:330}function Xc(e){return dn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(p=>p.site===n&&Pt(p)===s);o.sort((p,_)=>p.name.localeCompare(_.name,"en",{numeric:!0}));
let i=o.length===e.nodes.filter(p=>p.site===n).length,l=o.some(p=>p.name===e.node),a=Fc(o),u=o.length>mo?{kind:"dense"}:Bc(Td(o,a)),f="order"in u?u.order.flatMap(p=>o[p]??[]):o;return{id:s&&!i?`${n} a\
way`:n,site:n,members:f,edges:a,shape:u,isAway:s,isHome:l}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function Td(e,t){let n=new Map(e.map(({name:s},o)=>[s,o]));return e.
map(({name:s})=>t.flatMap(({from:o,to:i})=>o===s?n.get(i)??[]:i===s?n.get(o)??[]:[]).sort((o,i)=>o-i))}function Md(e,{members:t,shape:n,edges:s}){let o=t.length,i=o<=Fn,[l,a,u]=i?[68,n.kind==="chain"?
42:68,68]:[36,36,34],[f,m]=[e.width-2*l,e.height-Us-a-u],p;if(n.kind==="free")p=n.points;else if(n.kind==="chain"){let b=Wc(o,e.width),S=Math.ceil(o/b)-1;p=t.map((T,k)=>{let[C,M]=[Math.floor(k/b),k%b/
(b-1)];return{x:C%2?1-M:M,y:S?C/S:.5}})}else if(!i&&o<=mo&&s.length>0)p=Ed(o,f/m);else return t.map((b,S)=>Pd(e,S,o));let _=p.map(({x:b,y:S})=>({x:e.x+l+b*f,y:e.y+Us+a+S*m})),h=_.flatMap((b,S)=>_.slice(
0,S).map(({x:T,y:k})=>Math.hypot(b.x-T,b.y-k))),v=Math.max(10,Math.min(i?32:26,.8*Math.min(...h)));return _.map(b=>({...b,width:v,height:v}))}function Ed(e,t){let n=Array.from({length:2e3},(i,l)=>Math.
PI*l/1e3),s=0,o=n.map(i=>(s+=Math.hypot(t*Math.cos(i),Math.sin(i)),s));return Array.from({length:e},(i,l)=>{let a=n[o.findIndex(u=>u>=s*l/e)]??0;return{x:(1+Math.sin(a))/2,y:(1-Math.cos(a))/2}})}function Pd(e,t,n){
let s=n<=Fn,o=(e.height-Us)/2-(s?n>3?68:52:22),i=Math.min(e.width/2-(s?58:22),Math.max(o,70)*(s?2.6:3.4)),l=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*kd,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),
u=s?n>4?32:44:Math.min(26,Math.sqrt(i*o/n)*1.05),f=n===3?o*.22:n<3?-16:s?0:-6,m=e.y+Us+(e.height-Us)/2+f+o*a*Math.sin(l);return{x:e.x+e.width/2+i*a*Math.cos(l),y:m,width:u,height:u}}var Cd=24,Ad=40,Nd=6;function Uc({island:e,boxes:t}){let n=e.members.length,s=n>Fn&&e.shape.kind==="dense",o=Ld(e,de()).slice(0,s?Cd:void 0),i=e.edges.filter(m=>Xs(m)>=.01).sort((m,p)=>Xs(p)-Xs(m)).slice(
0,Ad),l=i.slice(0,n>4&&e.shape.kind==="dense"?Nd:void 0),a=new Set(o.map(({from:m,to:p})=>cs(m,p))),u=e.edges.filter(m=>!l.includes(m)&&(n<=mo||i.includes(m)||a.has(cs(m.from,m.to)))),f=(m,p)=>r($d,{edge:m,
from:t.get(m.from),to:t.get(m.to),isLabelled:p},cs(m.from,m.to));return r("g",{class:s?"links many":"links",children:[u.map(m=>f(m,!1)),o.map(({from:m,to:p,rate:_})=>r(ar,{from:t.get(m),to:t.get(p),rate:_},
`${m} ${p}`)),l.map(m=>f(m,!0))]})}function Ld({members:e,edges:t},{rates:n}){let s=new Set(t.map(({from:i,to:l})=>cs(i,l))),o=new Map;for(let{name:i,report:l}of e)for(let a of l?.stats.peers??[]){let u=n.
get(i)?.sent.get(a.node)??0,f=l?.paths.find(p=>p.to===a.node)?.through??(a.via?[a.via]:[]),m=i;for(let p of u>0?[...f,a.node]:[]){let _=o.get(`${m} ${p}`)??{rate:0,total:0};s.has(cs(m,p))&&o.set(`${m}\
 ${p}`,{from:m,to:p,rate:_.rate+u,total:_.total+a.sent_total}),m=p}}return[...o.values()].sort((i,l)=>l.total-i.total)}function $d({edge:e,from:t,to:n,isLabelled:s}){if(!t||!n)return null;let o=e.silent?
"silent":e.loss>=.01?"lossy":"",i=Math.hypot(n.x-t.x,n.y-t.y)||1,l=i<75?21/i:0,a=e.silent?"no answer":`${Qn(e.loss)} loss`;return r("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${o} ${s?"wors\
t":""}`,children:[r("title",{children:`${pt(e.from)} to ${pt(e.to)}: ${e.transport.toUpperCase()}, ${xe(e.rtt_ms)}, ${a}`}),r("line",{class:"wire",x1:t.x,y1:t.y,x2:n.x,y2:n.y}),s&&r("text",{x:(t.x+n.x)/
2-Math.abs(n.y-t.y)*l,y:(t.y+n.y)/2+4+(n.x-t.x)*Math.sign(n.y-t.y||1)*l,children:e.silent?"silent":Qn(e.loss)})]})}function ar({from:e,to:t,rate:n}){if(!e||!t||n<=0)return null;let s=4/(Math.hypot(t.x-
e.x,t.y-e.y)||1),[o,i]=[(e.y-t.y)*s,(t.x-e.x)*s],l=n<3?60:n<100?30:n<3e3?15:7.5;return r("line",{class:"flow",x1:e.x+o,y1:e.y+i,x2:t.x+o,y2:t.y+i,"stroke-dasharray":`0 ${l}`})}function Vc({edges:e}){if(e.
length===0)return null;let t=e.reduce((s,o)=>Math.max(s,o.loss),0),n=[["tcp","TCP",s=>s.transport!=="quic"],["quic","QUIC",s=>s.transport==="quic"],["lossy",`with loss, up to ${Qn(t)}`,s=>s.loss>=.01],
["silent","without answers",s=>s.silent]];return r("p",{class:"link-legend",children:[Be(e.length,"link"),":",n.map(([s,o,i])=>e.some(i)&&r("span",{class:s,children:`${W(e.filter(i).length)} ${o}`},s))]})}function zc({members:e,isAway:t},{overview:n}){let s=new Set(e.map(i=>i.name)),o=kn(n.nodes).map(i=>i.stats.peers.filter(l=>s.has(l.node)&&(t||l.oldest_seconds>2)));return{messages:Fe(o.flat().map(i=>i.
unacked)),oldestMs:1e3*Math.max(0,...o.flat().map(i=>i.oldest_seconds))}}function Gc(e,t,n,s){let{overview:o,rates:i}=t,l=`${Be(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;if(e.isAway){if(n.
messages===0)return["No message waits",""];let h=o.nodes.map(({name:b,report:S})=>(1-(S?.budget_used??0))/(i.get(b)?.filling??0)),v=Math.min(...h);return[`${l}, for ${xe(n.oldestMs)}`,v<7*86400?`There\
 is room for ${xe(1e3*v)}`:"They go when it is back"]}if(n.messages>0)return[l,s>0?`Caught up in ${xe(1e3*n.messages/s)}`:"The backlog is not shrinking"];let a=Fe(e.members.map(h=>i.get(h.name)?.received??
0)),u=e.members.some(h=>i.has(h.name)),f=`${Be(Fe(kn(e.members).map(h=>h.stats.connections)),"client")} \xB7 ${u?ot(a):"\u2026"} messages/s`,m=o.nodes.filter(h=>!Pt(h)&&h.site===o.nodes.find(v=>v.name===
o.node)?.site),p=kn(m).flatMap(h=>h.sites).find(h=>h.name===e.site&&h.line)?.line,_=Fe(m.map(h=>i.get(h.name)?.lines.get(e.site)??0));return[f,p?`WAN link: ${xe(p.round_trip_ms)} \xB7 ${Yt(_)}/s`:""]}var Rd=700;function Kc(){let[e,t]=Ho(),{overview:n}=de(),s=un(()=>Xc(n),[n]);return r("div",{ref:e,class:"picture",children:[t>0&&r(Od,{islands:s,width:t}),r(Vc,{edges:s.flatMap(o=>o.edges)})]})}function Od({
islands:e,width:t}){let{rates:n}=de(),s=un(()=>Jc(e,t-2),[e,t]),o=Dd(s.boxes),i=s.islands.find(a=>a.isHome),l=(a,u)=>Fe(a.members.map(f=>Math.max(...u.members.map(m=>n.get(f.name)?.sent.get(m.name)??0))));
return r("svg",{width:t,height:s.height+2,viewBox:`-1 -1 ${t} ${s.height+2}`,"aria-label":"The nodes and their links",children:[i&&s.islands.filter(a=>a!==i).map(a=>r(Fd,{from:o.get(i.id),to:o.get(a.id),
isCut:a.isAway,there:l(i,a),back:l(a,i)},a.id)),s.islands.map(a=>r(Id,{island:a,box:o.get(a.id)},a.id)),s.islands.map(a=>r(Uc,{island:a,boxes:o},a.id)),s.islands.flatMap(a=>a.members.map((u,f)=>r(Bd,{
member:u,box:o.get(u.name),caption:Hc(f,a)},u.name)))]})}function Dd(e){let t=vt(e),[,n]=$(1);return mt(()=>{let[s,o]=[t.current,performance.now()],i=matchMedia("(prefers-reduced-motion: reduce)").matches?
1:Rd,l=requestAnimationFrame(function a(u){let f=1-(1-Math.min(1,Math.max(0,u-o)/i))**3,m=(p,_=p)=>{let h=v=>_[v]+(p[v]-_[v])*f;return{x:h("x"),y:h("y"),width:h("width"),height:h("height")}};t.current=
new Map([...e].map(([p,_])=>[p,m(_,s.get(p))])),n(o+f),f<1&&(l=requestAnimationFrame(a))});return()=>cancelAnimationFrame(l)},[JSON.stringify([...e])]),t.current}function Id({island:e,box:t}){let n=de(),
s=zc(e,n),o=vt({at:0,messages:0,pace:0}),i=(performance.now()-o.current.at)/1e3;if(i>3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/i}),!t)return null;let[
l,a]=Gc(e,n,s,o.current.pace),u=e.members.every(_=>_.state==="stopped")?"Stopped":"Unreachable",f=e.isAway?u:n.overview.nodes.some(Pt)?"This side":"The cluster",m=dn(n.overview).length>1,p=`${m?e.site:
f}${m&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${Be(e.members.length,"node")}`;return r("g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[
r("rect",{width:t.width,height:t.height,rx:"11"}),r("text",{class:"title",x:"18",y:"28",children:p}),r("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:l}),r("text",{x:"18",y:"64",children:a})]})}
function Fd({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let i=(f,m)=>Math.abs(f.y-m.y)<f.height/2?{x:f.x+(m.x>f.x?f.width:0),y:f.y+f.height/2}:{x:f.x+f.width/2,y:f.y+(m.y>f.y?f.height:
0)},[l,a]=[i(e,t),i(t,e)],u=`translate(${(l.x+a.x)/2} ${(l.y+a.y)/2})`;return r("g",{class:n?"line cut":"line",children:[r("line",{class:"wire",x1:l.x,y1:l.y,x2:a.x,y2:a.y}),n?r("g",{transform:u,children:[
r("circle",{r:"13"}),r("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):r(O,{children:[r(ar,{from:l,to:a,rate:s}),r(ar,{from:a,to:l,rate:o})]})]})}function Bd({member:e,box:t,caption:n}){let{overview:s,rates:o}=de(),
{name:i,report:l,state:a}=e,u=vt({hash:l?.stats.routes_hash,changes:l?.changes,rings:0,isSource:!1});if(l&&l.stats.routes_hash!==u.current.hash&&(u.current={hash:l.stats.routes_hash,changes:l.changes,
rings:u.current.rings+1,isSource:l.changes!==u.current.changes}),!t)return null;let f=t.width/2,[m,p]=Zr(i),_=n==="above"?-f-27:f+20,h=a!=="alive"||e.silent||l?.faults.length||l?.stats.peers.some(T=>T.
state==="alive"&&T.lag_ops>0),v=s.nodes.some(T=>T.report?.without_path.includes(i)),b=Pt(e)||v?"bad":h?"warn":l?"good":"plain",S=l?`${Be(l.stats.connections,"client")} \xB7 ${o.has(i)?ot(o.get(i)?.received??
0):"\u2026"}/s`:a==="dead"?"no contact":a;return r("a",{href:be("nodes",i),class:`node ${b}`,"data-name":i,"data-state":a,children:[r("title",{children:`${i}${e.address?` (${e.address})`:""}: ${S}`}),
" ",r("g",{transform:`translate(${t.x} ${t.y})`,children:[u.current.rings>0&&r("circle",{class:u.current.isSource?"ring":"ring later",r:f},u.current.rings),i===s.node&&r("circle",{class:"self",r:f+4}),
r("circle",{class:"body",r:f}),n?r(O,{children:[r("circle",{class:"core",r:f*.36}),r("text",{class:"name",y:_,children:vn(m,20)}),r("text",{y:_+15,children:p?.replace(/:\d+$/,"").replace(/^.{2,}(.{14})$/,
"\u2026$1")??S})]}):f>=9&&r("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(m)?.[0]??p?.match(/\.(\d+):/)?.[1]??m.slice(0,2)})]})]})}function qc(){let{overview:e,rates:t}=de(),n=kn(e.nodes).map(a=>a.stats),s=e.nodes.filter(Pt).length,o=[...t.values()],i=so(kn(e.nodes)),l=["nodes","clients","sinks"].filter(a=>i[a]>0);return r(O,{children:[
r(pn,{large:!0,of:[["Nodes reached",r("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",W(Fe(n.map(a=>a.connections)))],["Received a second",ot(Fe(o.
map(a=>a.received)))],["Delivered a second",ot(Fe(o.map(a=>a.delivered)))],[l.length===1?`Waiting for ${l[0]}`:"Waiting",r(O,{children:[W(i.total)," ",l.length>1&&r("small",{children:l.map(a=>`${W(i[a])}\
 for ${a}`).join(", ")})]})]]}),r(Kc,{}),r(lr,{}),r("div",{class:"columns",children:[r(Jd,{}),r(Hd,{})]})]})}function Ii({member:e}){let t=Pt(e)?"bad":e.state==="alive"?"good":"warn";return r(ge,{tone:t,
children:e.state==="dead"?"no contact":e.state})}function Jd(){let{overview:e,rates:t}=de(),n=dn(e).length>1,s=(i,l)=>Number(Pt(l))-Number(Pt(i))||i.name.localeCompare(l.name,"en",{numeric:!0}),o=i=>{
let[l,a]=[i.report?.stats,t.get(i.name)];return[r(O,{children:[r(We,{name:i.name})," ",n&&r("small",{children:i.site})]}),r(Ii,{member:i}),l&&W(l.connections),a&&ot(a.received),a&&ot(a.delivered),i.report?
W(so([i.report]).total):void 0]};return r(K,{title:"Nodes",children:r(se,{columns:["Node","State","#Clients","#In/s","#Out/s","#Waiting"],rows:e.nodes.toSorted(s).map(o),empty:""})})}function Hd(){let e=me(
"events").data?.events??[],[t,n]=$(!1),s=e.slice(t?0:-10).reverse().map(o=>[r("time",{children:Zn(o.at_ms)}),r(O,{children:[o.node&&r("b",{children:pt(o.node)})," ",o.text]})]);return r(K,{title:"Even\
ts",aside:e.length>10&&r("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:r(se,{columns:["Time","Event"],rows:s,empty:"Nothing h\
as happened yet."})})}function jc({name:e}){let{overview:t,rates:n}=de(),s=me("cluster").data?.members.findLast(m=>m.name===e)?.sets??{},o=t.nodes.find(m=>m.name===e);if(!o)return r(K,{title:e,children:r(F,{children:"The c\
luster has no such node."})});let[{report:i},l]=[o,n.get(e)],a=(i?.links??[]).map(m=>[r(We,{name:m.to}),m.transport.toUpperCase(),xe(m.rtt_ms),m.silent?"no answer":Qn(m.loss)]),u=(i?.stats.peers??[]).
map(m=>{let p=i?.paths.find(v=>v.to===m.node),[_,h]=[p?.through??(m.via?[m.via]:[]),p?.rtt_ms??m.rtt_ms];return[r(We,{name:m.node}),_.length>0?`through ${mn(_)}`:m.link,h===null?void 0:xe(h),ot(n.get(
e)?.sent.get(m.node)??0),W(m.unacked)]}),f=Object.entries(s).map(([m,{head:p,applied:_}])=>[m,_?.seq,p?.seq,r("code",{children:vn(_?.hash??"",16)})]);return r(O,{children:[r(K,{title:o.address?`${e} (${o.
address})`:e,aside:r(Ii,{member:o}),children:i?r(pn,{of:[["Site",o.site],["Version",i.stats.version],["Running for",xe(1e3*i.stats.uptime_seconds)],["Processor",i.processor_seconds===null||!l?void 0:`${Qn(
l.processors)} of one`],["Memory",i.memory_bytes===null?void 0:Yt(i.memory_bytes)],["Clients",W(i.stats.connections)],["Sessions",W(i.stats.sessions)],["Filters",W(i.stats.filters)],["Budget for backl\
ogs",`${Math.round(100*i.budget_used)} % used`],["Its replica is on",i.copy&&r(We,{name:i.copy})],["Dropped in the last hour",Object.entries(i.dropped).map(([m,p])=>`${W(p)} ${m}`).join(", ")||"nothin\
g"]]}):r(F,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),r(lr,{node:e}),r("div",{class:"columns",children:[r(K,{title:"Its listeners",children:r(se,{columns:["Listener","Address"],
rows:i?.listeners??[],empty:"None is known."})}),r(K,{title:"Its links",children:r(se,{columns:["To","Transport","#Round trip","#Loss"],rows:a,empty:"None is known."})}),r(K,{title:"Its busiest and tr\
oubled paths",children:r(se,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:u,empty:"None is known."})}),r(K,{title:"Its changes, as they are applied here",children:[r(se,{columns:["Set",
"#Applied","#Newest","Hash"],rows:f,empty:"None is known."}),i&&r(F,{children:["Hash of all its routes: ",r("code",{children:vn(i.stats.routes_hash??"",16)})]})]})]})]})}var Fi=50,Wd={away:1,connected:2,new:3},Yc={away:"offline",connected:"connected",new:"new"},Qc=e=>e.waiting_down+(e.waiting_up??0);function Xd(e,t){let n=o=>o.fault?0:Wd[o.state],s=e.state==="away"?(e.
since_ms??0)-(t.since_ms??0):Qc(t)-Qc(e);return n(e)-n(t)||s}function Zc(){let[e,t]=$(""),{data:n,error:s}=me("edges",5e3),o=n?.edges??[],i=f=>W(o.filter(m=>m.state===f).length),l=new Map;for(let{version:f}of o)
f&&l.set(f,(l.get(f)??0)+1);let a=[...l].sort((f,m)=>m[1]-f[1]).slice(0,4),u=o.filter(f=>[f.name,f.grant,f.state,Yc[f.state],f.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(Xd);return r(
K,{title:"Edges",children:[r(ne,{text:s?.message}),o.length>0&&r(O,{children:[r(pn,{large:!0,of:[["Connected",i("connected")],["Offline",i("away")],["Not enrolled",i("new")],["Waiting on edges",W(Fe(o.
map(f=>f.waiting_up??0)))],["Waiting for edges",W(Fe(o.map(f=>f.waiting_down)))]]}),r(F,{children:["Versions: ",a.map(([f,m])=>`${f} on ${W(m)}`).join(", ")||"none known","."]}),r(fe,{label:"Search",value:e,
set:t,hint:"A name, a grant, a state or a version"})]}),n&&r(se,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:u.slice(0,Fi).map(f=>[r("a",{href:be("clients",
`$edge/${f.name}`),children:f.name}),r(ge,{tone:f.fault?"bad":f.state==="connected"?"good":f.state==="away"?"warn":"plain",children:f.fault??Yc[f.state]}),f.since_ms===null?void 0:xe(Math.max(1e3,Date.
now()-f.since_ms)),f.grant,f.version,f.node&&r(We,{name:f.node}),f.waiting_up===null?void 0:W(f.waiting_up),W(f.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumormq edges \
add makes an enrolment token for a new edge."}),u.length>Fi&&r(F,{children:["These are the ",Fi," most urgent of ",W(u.length),". Search to find others."]}),r(Ke,{missing:n?.missing})]})}function _n({to:e,body:t,disabled:n,discard:s,applied:o}){let[i,l]=$(),a=JSON.stringify(t),u=m=>async()=>{let p=await Z("POST",e,{...t,by:"the console",dry_run:m});l({text:a,answer:p,isApplied:!m}),m||
o()},f=i?.text===a&&!i.isApplied?i.answer:void 0;return r(O,{children:[r("div",{class:"row",children:[r(oe,{primary:!f,disabled:n,run:u(!0),children:"Check on all nodes"},a),r(oe,{primary:!!f,disabled:!f,
run:u(!1),children:"Apply"},`apply ${a}`),s&&r("button",{type:"button",onClick:s,children:"Discard the draft"}),i?.isApplied&&!s&&r("output",{children:["Revision ",i.answer.revision," is in force"]})]}),
r(ne,{text:f?.removes.length?`This removes ${f.removes.join(", ")}.`:void 0}),r(ne,{text:f?.deletes.length?`This deletes ${f.deletes.join("; ")}.`:void 0}),f&&r(Bi,{text:f.difference}),r(Ke,{missing:i?.
answer.missing})]})}function Bi({text:e}){let t=n=>({"+":"added","-":"removed"})[n.charAt(0)];return e?r("pre",{class:"difference",children:e.trimEnd().split(`
`).map(n=>n.startsWith("@@")?"\u2026":n).map(n=>r("span",{class:t(n),children:n}))}):r(F,{children:"No line differs."})}var eu=[["name","Name","billing"],["filter","Topic filter","shops/+/sales/#"],["prefetch","Prefetch","adapts to each worker"],["max_deliveries","Most deliveries","20"],["ack_wait","Time for a job","no\
 limit; such as 5m"],["max_age","Longest wait","7d"],["max_bytes","Most bytes on a node","half of the budget; such as 1GiB"]],Ud=["prefetch","max_deliveries"];function tu({applied:e}){let{data:t,error:n,
refresh:s}=me("config",5e3),[o,i]=$({}),l=eu.flatMap(([f])=>{let m=o[f]?.trim();return m?[`${f} = ${Ud.includes(f)&&/^\d+$/.test(m)?m:JSON.stringify(m)}`]:[]}),a=t?.revision?.text.trimEnd(),u=`${a?`${a}\


`:""}[[queue]]
${l.join(`
`)}
`;return r(O,{children:[r(ne,{text:n?.message}),r("div",{class:"form",children:eu.map(([f,m,p])=>r(fe,{label:m,hint:p,value:o[f]??"",set:_=>i(h=>({...h,[f]:_}))},f))}),r(F,{children:["Workers subscrib\
e to $queue/",o.name||"NAME"," with QoS 1. Change or remove a queue under Config."]}),r(_n,{to:"config",body:{text:u,base:t?.revision?.id??""},disabled:!t||!o.name||!o.filter,applied:()=>{i({}),s(),e()}})]})}var Vd=2048;function nu({name:e}){let{data:t,error:n,refresh:s}=me("queues"),o=t?.queues.find(i=>i.name===e||t.queues.length===1);return r(O,{children:[r(K,{title:"Queues",children:[r(ne,{text:n?.message}),
t&&r(se,{columns:["Queue","State","Filter","#Workers","#Waiting","Oldest","#In flight","#Dead letters"],rows:t.queues.map(i=>[r("a",{href:be("queues",i.name),children:i.name}),r(zd,{queue:i}),i.filter,
W(i.workers),W(i.waiting),i.waiting>0?xe(i.oldest_ms):void 0,W(i.in_flight),W(i.dead_letters)]),empty:"No queue is declared."}),r(Ke,{missing:t?.missing})]}),o&&r(Gd,{queue:o,changed:s},o.name),r(K,{title:"\
Declare a queue",children:r(lt,{needs:"may_change",children:r(tu,{applied:s})})})]})}function zd({queue:e}){return e.stuck_ms!==null?r(ge,{tone:"bad",children:["stuck for ",xe(e.stuck_ms)]}):e.dead_letters>
0?r(ge,{tone:"warn",children:"dead letters"}):e.declared?e.workers>0?r(ge,{tone:"good",children:"ok"}):r(ge,{tone:"plain",children:"no worker"}):r(ge,{tone:"warn",children:"no longer collects"})}function Gd({
queue:e,changed:t}){let[n,s]=$(),o=a=>async()=>{let u=`queues/${encodeURIComponent(e.name)}`;s(await(a?Z("POST",u,{action:a}):Z("DELETE",u))),t()},i=n?.jobs??[],l=e.declared?"all jobs":"all jobs and d\
ead letters";return r(K,{title:`Queue ${e.name}`,children:[e.stuck_worker!==null&&r(F,{children:["The worker ",r("a",{href:be("clients",e.stuck_worker),children:e.stuck_worker})," does not acknowledge\
 a job."]}),r("div",{class:"row",children:[r(oe,{needs:"may_see_payloads",disabled:e.waiting===0,run:o("peek"),children:"Peek at the oldest jobs"}),r(oe,{confirm:`Drop ${l} of ${e.name} permanently?`,
run:o(),children:"Purge"})]}),e.dead_letters>0&&r("div",{class:"row",children:[r(oe,{needs:"may_see_payloads",run:o("show"),children:"Show dead letters"}),r(oe,{run:o("retry"),children:"Retry them"}),
r(oe,{confirm:`Drop ${Be(e.dead_letters,"dead letter")} permanently?`,run:o("discard"),children:"Discard them"})]}),n&&i.length>0&&r(O,{children:[r(se,{columns:["Topic","Payload","Age","#Deliveries","\
Last failure"],rows:i.map(a=>[a.topic,r(Ct,{...ct(a,Vd)}),a.age_ms===null?void 0:xe(a.age_ms),W(a.deliveries),a.reason]),empty:""}),r(F,{children:["These are the oldest ",i.length," of ",W(n.count),"."]})]}),
r(Ke,{missing:n?.missing})]})}var Kd={name:"name",label:"Name of the sink"},Ji={name:"value",label:"Field to send instead of the row",hint:"payload"},su={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},cr={name:"us\
ername",label:"User"},ur=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],ou=[{name:"token_file",label:"Token: a file on each node"},
{name:"token_env",label:"Token: or a variable"}],fr=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: \
key file"}],po=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{
name:"batch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"\
30"}],ru={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...ur],more:[{name:"update_on",label:"Update the row \
with the same",type:"list",hint:"room"},cr,...fr,...po]},mr={postgres:ru,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Databas\
e or bucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...ou],
more:[{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},cr,...ur,
...fr,...po]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the clie\
nt identifier"},Ji,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},cr,...ur,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"t\
ls",label:"TLS",type:"flag"},...fr,...po,su]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","l\
ines","row"]},...ou],more:[{name:"method",label:"Method",choices:["POST","PUT"]},Ji,{name:"header_file",label:"File with secret headers"},cr,...ur,...fr,...po,su]},republish:{title:"Another topic",main:[
{name:"republish",label:"New topic",hint:"rooms/${room}"}],more:[Ji,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"\
Keep the properties",type:"flag"},...po]}};function Hi({kind:e}){let t=mr[e]??ru;return{...t,main:[Kd,...t.main]}}function ho(e){return{from:e,kind:Object.keys(mr).find(t=>e?.[t]!==void 0)??"postgres",
typed:{}}}function dr({from:e,typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([o,i])=>`${o}: ${typeof i=="str\
ing"?i:JSON.stringify(i)}`).join(`
`)}function Wi(e){let t={name:"",...e.from},{main:n,more:s}=Hi(e);for(let o of[...n,...s]){let i=e.typed[o.name]?.trim();i?t[o.name]=qd(o,i):i===""&&delete t[o.name]}return t}function qd({type:e},t){let n=s=>t.
split(s).flatMap(o=>o.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(o=>o??"")??[]));default:return t}}var go=4;function pr(e,t){let n=e.length>0?JSON.stringify(e):null,s=un(()=>new Map,[n]),[,o]=$(0),i=m=>{let p=!s.has(m.topic)&&s.size>=go,_=[...s.values()].findLast(h=>!h.isLive);p&&!(m.isLive&&_&&s.delete(
_.topic))||(m.isLive||!t||!s.get(m.topic)?.isLive)&&s.set(m.topic,m)},l=St(n,5e3,async()=>{for(let m of e){let p=Xe("retained/messages",{filter:m,limit:go,payload:xn});for(let _ of(await Z("GET",p)).messages)
i({topic:_.topic,qos:_.qos,payload:ct(_,xn),isLive:!1})}}),a=e.length>1?"#":e[0],u=As(t&&a?{topic:a,payload:xn}:null,m=>{for(let{event:p,topic:_="",client:h,qos:v,...b}of m)p==="published"&&e.some(S=>ns(
S,_))&&i({topic:_,client:h,qos:v,payload:ct(b,xn),isLive:!0});o(p=>p+1)});return{samples:[...s.values()].sort((m,p)=>m.topic.localeCompare(p.topic)),error:l.error?.message??u}}function iu(e){let[t,n]=$(dn(de().overview).length===1),[s,o]=$([]),i=kt(e),{samples:l,error:a}=pr(s,t),u=vt(l);u.current=l;let f=St(JSON.stringify([i,l.length]),1500,async()=>{let _=u.current,h=_.filter(
k=>!k.payload.isCut),v=h.map(({topic:k,payload:C,client:M,qos:J})=>({topic:k,payload:C.text,client:M,qos:J})),{mistake:b,filters:S,results:T}=await Z("POST","rules/test",{sql:i,messages:v});return b||
o(S.length>0?S:["#"]),{mistake:b,pairs:b?[]:_.map(k=>[k,T[h.indexOf(k)]])}}),m=f.data?.pairs.map(([_,h])=>[r(O,{children:[r("b",{children:_.topic})," ",!_.isLive&&r("small",{children:"retained"}),r("b\
r",{}),r(Ct,{..._.payload})]}),r(jd,{sample:_,result:h})]),p=f.data?.mistake;return[p,r("div",{class:"page",children:[r(se,{columns:["Message","Its rows"],rows:m??[],empty:p?"Its rows appear here.":"N\
o message has come for its FROM yet."}),m?.length===go&&r(F,{children:["The preview follows ",go," topics. Narrow the FROM for others."]}),r(ne,{text:f.error?.message??a}),!t&&r("div",{class:"row",children:r(
oe,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function jd({sample:{payload:e},result:t}){if(!t)return r(F,{children:["Not tried: the console gets only the first ",W(xn)," bytes of its ",
Yt(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:o}=t,i=l=>Object.entries(l).map(([a,u])=>r("div",{children:r(Ct,{text:`${a}: ${JSON.stringify(u)}`})},a));return r(O,{children:[
o&&r("span",{class:"problem",children:o}),!o&&s===0&&r(ge,{tone:"plain",children:"no row"}),n?.map(l=>r("div",{class:"result",children:i(l)})),n&&s>n.length&&r(F,{children:["and ",Be(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&r(F,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var _o=e=>({list:"sink",from:e.from,to:Wi(e)});function yo(e){let t=Wi(e);return!!(t.name&&t[e.kind])}function hr({draft:e,set:t}){let{main:n,more:s}=Hi(e),o=({name:l,label:a,type:u,choices:f,hint:m})=>{
let p={label:a,name:`${e.from?"saved":"new"}-sink-${l}`,value:dr(e,l),set:h=>t({...e,typed:{...e.typed,[l]:h}})},_=u==="flag"?["true","false"]:f;return _?r(Qt,{...p,options:["",..._].map(h=>[h,h||"def\
ault"])},l):r(fe,{...p,hint:m,lines:u==="pairs"?2:void 0,isWide:l===e.kind},l)},i=async()=>{let{node:l,failure:a}=await Z("POST","config/test-sink",_o(e));if(a)throw new Error(`From ${pt(l)}: ${a}`);return e.
kind==="republish"?"All nodes accept it":`${pt(l)} reaches it. No row was written.`};return r(O,{children:[r("div",{class:"form",children:[!e.from&&r(Qt,{label:"Target",value:e.kind,set:l=>t({...e,kind:l}),
options:Object.entries(mr).map(([l,{title:a}])=>[l,a])}),n.filter(({name:l})=>l!=="name"||!e.from).map(o)]}),r("details",{children:[r("summary",{children:"More settings"}),r("div",{class:"form",children:s.
map(o)}),r(F,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),r("div",{class:"row",children:r(oe,{disabled:!yo(e),run:i,children:"Test the connec\
tion"},JSON.stringify(e))})]})}var Yd=`SELECT clientid, topic, payload
FROM "#"`,Qd=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function lu({draft:e,set:t,sinks:n,ownRules:s,saved:o}){let i=e??{from:null,name:"",sql:Yd},{from:l,name:a,sql:u,to:f=n.length===1?n:[]}=i,m=i.sink??(n.length===0?ho(null):void 0),
[p,_]=iu(u),h=m&&dr(m,"name").trim(),v=[...m?[_o(m)]:[],{list:"rule",from:l,to:{name:a.trim(),sql:u,to:h?[...new Set([...f,h])]:f}}],b=!a.trim()&&"The rule needs a name."||(m?!yo(m)&&"The sink needs a\
 name and a target.":f.length===0&&"Choose a sink."),S=T=>t({...i,to:f.includes(T)?f.filter(k=>k!==T):[...f,T]});return r("div",{class:"columns halves",children:[r("div",{class:"page",children:[r(fe,{
label:"Statement",value:u,set:T=>t({...i,sql:T}),hint:Qd,lines:6}),r(ne,{text:p}),r(fe,{label:"Name of the rule",value:a,set:T=>t({...i,name:T})}),s.includes(a.trim())&&r(F,{children:"This node's file\
 has a rule of this name. The one that you save overrides it, on all nodes."}),r("fieldset",{children:[r("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&r("div",{class:"row checks",
children:[[...new Set([...n,...f])].map(T=>r("label",{class:"check",children:[r("input",{type:"checkbox",checked:f.includes(T),onChange:()=>S(T)})," ",T]},T)),r("button",{type:"button",onClick:()=>t({
...i,sink:m?void 0:ho(null)}),children:m?"No new sink":"Add a sink"})]}),m&&r(hr,{draft:m,set:T=>t({...i,to:f,sink:T})}),h&&n.includes(h)&&r(F,{children:"There is a sink of this name already."})]}),r(
_n,{to:"config/tables",body:{edits:v},disabled:!!(p||b),discard:e?()=>t(null):void 0,applied:()=>{t(null),o()}}),e&&b&&r(F,{children:b})]}),_]})}function au({sink:e,changed:t,children:n}){let[{letters:s,missing:o},i]=$({letters:[],missing:[]}),l=f=>async()=>{i(await Z("POST",`sinks/${encodeURIComponent(e.name)}`,{action:f})),t()},a=e.kind?e.failing.
length>0?r(ge,{tone:"bad",children:"failing"}):r(ge,{tone:"good",children:"ok"}):r(ge,{tone:"warn",children:"not configured"}),u=({row:f,message:m})=>JSON.stringify(f??{topic:m?.topic,payload:m?.payload});
return r(K,{title:`Sink ${e.name}`,aside:a,children:[r(pn,{of:[["Target",e.kind],["Written",W(e.written)],...e.skipped?[["Skipped",W(e.skipped)]]:[],["Waiting",e.waiting>0?`${W(e.waiting)}, for ${xe(e.
oldest_ms)}`:"0"],["Dead letters",W(e.dead_letters)]]}),e.last_error&&r(F,{children:["Last error, ",dt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&r("div",{class:"row",children:[r(
oe,{needs:"may_see_payloads",run:l("show"),children:"Show dead letters"}),r(oe,{run:l("retry"),children:"Retry them"}),r(oe,{confirm:`Drop ${Be(e.dead_letters,"dead letter")} permanently?`,run:l("disc\
ard"),children:"Discard them"})]}),s.length>0&&r(se,{columns:["Reason","Content"],rows:s.map(f=>[f.reason,r(Ct,{text:u(f)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&r(F,{children:["These are \
the oldest ",s.length," of ",W(e.dead_letters),"."]}),r(Ke,{missing:o}),n]})}function cu(){let{rights:e}=de(),t=me("sinks?scope=cluster"),n=me(e.may_inspect?"config/tables":null,5e3),[s,o]=Sn("rule"),[i,l]=Sn("sink"),a=()=>{t.refresh(),n.refresh()},{rules:u=[],sinks:f=[],own_rules:m=[]}=n.
data??{},p=m.filter(S=>u.every(T=>T.name!==S.name)),_=(S,T,k)=>r(oe,{confirm:`Delete the ${S} ${T.name} on all nodes? ${k}`,run:()=>Z("POST","config/tables",{edits:[{list:S,from:T}],by:"the console"}).
finally(a),children:"Delete"}),h=(S,T)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(o({...S,from:T}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},v=t.data?.rules.map(({name:S,to:T,matched:k,rows:C,failed:M})=>{let J=u.find(ee=>ee.name===S),L=J??p.find(ee=>ee.name===S);return[r("b",{children:S}),L?r("code",{class:"s\
tatement",children:L.sql.trim()}):S.startsWith("sink:")?"The topics of its sink":void 0,T.join(", "),W(k),W(C),W(M),L&&r("span",{class:"row ends",children:[!J&&r("small",{children:"in this node's file"}),
r(oe,{run:h(L,J??null),children:"Change"}),J&&_("rule",J,"Rows that wait still reach its sinks.")]},S)]}),b=S=>{let T=f.find(C=>C.name===S);return n.data&&i?.from?.name===S?r(O,{children:[r(hr,{draft:i,
set:l}),r(_n,{to:"config/tables",body:{edits:[_o(i)]},disabled:!yo(i),discard:()=>l(null),applied:()=>{l(null),a()}})]}):T?r("div",{class:"row",children:[r(oe,{run:async()=>{(!(Object.keys(i?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${i?.from?.name}?`))&&l(ho(T))},children:"Settings"}),_("sink",T,"Its rows wait until it is back.")]}):n.data&&r(F,{children:"It is not in the cluster\
's configuration."})};return r(O,{children:[r(K,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&r("small",{children:"a draft, kept in this tab"}),children:r(lt,{needs:"\
may_change",children:[r(ne,{text:(t.error??n.error)?.message}),t.data&&r(lu,{draft:s,set:o,sinks:t.data.sinks.filter(S=>S.kind).map(S=>S.name),ownRules:p.map(S=>S.name),saved:a})]})}),r(K,{title:"Rule\
s",children:[r(se,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:v??[],empty:"There is no rule yet."}),r(Ke,{missing:t.data?.missing})]}),r("div",{class:"columns",children:t.
data?.sinks.map(S=>r(au,{sink:S,changed:t.refresh,children:b(S.name)},S.name))})]})}var gr=200,uu={name:"",password:"",roles:"",limit:""},Xi=["client","user","address"];function fu(){return r(O,{children:[r(Zd,{}),r("div",{class:"columns",children:[r(ep,{}),r(tp,{})]})]})}function Zd(){
let[e,t]=$({client:"",username:"",address:"",topic:""}),n=kt(e),{data:s,error:o}=me(n.topic?Xe("access",n):null,5e3),i=(l,a)=>r(fe,{label:l,value:e[a],set:u=>t({...e,[a]:u})});return r(K,{title:"May t\
his client do that?",aside:r("a",{href:be("config"),children:"Change the access rules"}),children:[r("div",{class:"row",children:[i("Topic or filter","topic"),i("Client identifier","client"),i("User",
"username"),i("Address","address")]}),r(ne,{text:o?.message}),s?r("ul",{class:"verdicts",children:s.decisions.map(({action:l,allowed:a,reason:u,rule:f})=>r(Rn,{tone:a?"good":"bad",text:`It may ${a?"":
"not "}${l}:`,children:[u," ",f&&r("code",{children:f})]},l))}):r(F,{children:"Type a topic to see what this node's access rules decide, and by which line."})]})}function ep(){let{data:e,refresh:t}=me(
`users?limit=${gr}`,5e3),[n,s]=$(uu),o=(m,p)=>({label:m,value:n[p],set:_=>s({...n,[p]:_})}),i=async m=>{let{unknown_roles:p}=await Z("PATCH","users",{users:[m]});return t(),p.length>0?`The access rule\
s have no role ${p.join(", ")}.`:void 0},[l,a]=$(!1),u=async()=>{if(!/^\d*$/.test(n.limit.trim()))throw new Error("The limit of connections is a whole number.");let m=n.roles.split(",").flatMap(_=>_.trim()||
[]),p=await i({name:n.name,password:n.password||void 0,roles:l||m.length>0?m:void 0,max_connections:l||n.limit?Number(n.limit):void 0});return s(uu),a(!1),p},f=({name:m,roles:p=[],disabled:_,max_connections:h})=>[
r(O,{children:[r("button",{type:"button",class:"link",onClick:()=>{s({name:m,password:"",roles:p.join(", "),limit:String(h??"")}),a(!0)},children:m})," ",_&&r(ge,{tone:"bad",children:"disabled"})]}),p.
join(", ")||void 0,h,r("span",{class:"row actions",children:[r(oe,{run:()=>i({name:m,disabled:!_}),children:_?"Enable":"Disable"}),r(oe,{confirm:`Remove ${m}?`,run:()=>Z("DELETE",`users/${encodeURIComponent(
m)}`).then(t),children:"Remove"})]},m)];return r(K,{title:"Users on all nodes",children:[r("div",{class:"row",children:[r(fe,{...o("Name","name")}),r(fe,{...o("Password","password"),type:"password"}),
r(fe,{...o("Roles","roles"),hint:"sensor, display"}),r(fe,{...o("Most connections","limit"),hint:"no limit"}),r(oe,{primary:!0,disabled:!n.name,run:u,children:l?"Save":"Add"})]}),r(se,{columns:["User",
"Roles","#Connections","#Action"],rows:e?.users.map(f)??[],empty:"None was added. Users of password files are not listed."}),e?.next&&r(F,{children:["These are the first ",gr,": ",r("code",{children:"\
rumormq users list"})," has all."]})]})}function tp(){let{data:e,refresh:t}=me(`bans?limit=${gr}`,5e3),[n,s]=$(Xi[0]),[o,i]=$(""),l=async()=>{await Z("POST","bans",{[n]:o}),i(""),t()},a=u=>{let f=Xi.find(
p=>u[p]!==null)??"client",m=u.until_ms?`for ${xe(Math.max(0,u.until_ms-Date.now()))} more`:`since ${dt(u.since_ms)}`;return[`${f} ${u[f]}`,[m,u.reason].filter(Boolean).join(": "),r(oe,{run:()=>Z("DELE\
TE",Xe("bans",{[f]:u[f]??""})).then(t),children:"Lift"},u[f])]};return r(K,{title:"Bans",children:[r("div",{class:"row",children:[r("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(u.currentTarget.
value),children:Xi.map(u=>r("option",{children:u},u))}),r(fe,{label:"To be banned",value:o,set:i}),r(oe,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:l,children:"Ban"})]}),r(se,{columns:[
"Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&r(F,{children:["These are the first ",gr,": ",r("code",{children:"rumormq bans"})," has all."]})]})}var _r=({by:e,operator:t})=>t.startsWith("(")?`${e} (name not verified, ${t.slice(1)}`:e;function mu(){let{data:e,error:t,refresh:n}=me("config/revisions",5e3),[s,o]=$(""),i=me(s?`config/revisions/${s}`:
null,6e4),l=a=>[r(O,{children:[r("button",{type:"button",class:"link",onClick:()=>o(a.id),children:a.id})," ",a.id===e?.in_force&&r(ge,{tone:"good",children:"in force"})]}),r("time",{children:es(a.at_ms)}),
_r(a),a.restores?`restores ${a.restores}: ${a.changes}`:a.changes];return r(O,{children:[r(ne,{text:(t??i.error)?.message}),r(se,{columns:["Revision","Time","By","Changes"],rows:e?.revisions.map(l)??[],
empty:"There is none yet."}),i.data&&r(O,{children:[r("h3",{children:["The changes of ",s]}),r(Bi,{text:i.data.difference}),r("h3",{children:s===e?.in_force?"Undo them":"Restore this revision"}),r(_n,
{to:"config/rollback",body:{revision:s===e?.in_force?void 0:s,base:e?.in_force},applied:()=>{o(""),n()}},s)]})]})}var np=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function du(){let{overview:e}=de(),t=i=>r("span",{class:"names",children:i.map(l=>r(We,{name:l},l))}),n=e.differences.flatMap(({setting:i,values:l})=>l.map(([a,u])=>[r("code",{children:i}),
a,t(u)])),s=e.nodes.flatMap(({name:i,report:l})=>Object.entries(l?.bridges??{}).map(([a,u])=>[a,r(ge,{tone:u?"good":"warn",children:u?"working":"disconnected or behind"}),r(We,{name:i})])),o=e.nodes.flatMap(
({name:i,report:l})=>l?.faults.map(a=>r(Rn,{tone:"bad",text:`${i}:`,children:a}))??[]);return r(O,{children:[o.length>0&&r("ul",{class:"verdicts",children:o}),r("div",{class:"columns",children:[r(K,{title:"\
Differences between nodes",children:r(se,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),r(K,{title:"Bridges",children:r(se,{columns:["Bridge","State","Runs on"],
rows:s,empty:"No bridge runs."})})]}),r(K,{title:"One configuration for all nodes",children:r(lt,{needs:"may_inspect",children:r(sp,{})})}),r(K,{title:"Revisions",children:r(lt,{needs:"may_inspect",children:r(
mu,{})})})]})}function sp(){let{data:e,error:t,refresh:n}=me("config",5e3),[s,o]=Sn("config"),{rights:i}=de();if(!e)return r(ne,{text:t?.message});if(!i.may_change)return e.revision?r(O,{children:[r(F,
{children:["Revision ",e.revision.id,", without its comments and without what may be secret."]}),r("pre",{class:"whole",children:e.revision.text})]}):r(F,{children:"Nothing has been applied yet."});let{
revision:l,lost:a,overridden:u}=e,{text:f,base:m}=s??{text:l?.text??"",base:l?.id??""};return r(O,{children:[r(F,{children:[l?`Revision ${l.id} by ${_r(l)}, ${dt(l.at_ms)}.`:"Nothing has been applied \
yet."," ","It overrides the files of the nodes",u.length>0&&`, here ${u.join(", ")}`,"."]}),a.map(p=>r("details",{children:[r("summary",{children:["The change by ",_r(p),", ",dt(p.at_ms),", has lost a\
gainst it"]}),r("pre",{children:p.text})]},p.id)),r(fe,{label:"Access rules, SQL rules, sinks, bridges and limits, in TOML",value:f,set:p=>o({text:p,base:m}),hint:np,lines:18}),m!==(l?.id??"")&&r(ne,{
text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),r(_n,{to:"config",body:{text:f,base:m},discard:s?()=>o(null):void 0,applied:()=>{o(null),
n()}})]})}function Ui({operator:e,role:t,may_change:n}){return t?`${e} (${t})`:n?"Admin":"Guest: log in"}function pu({rights:e,error:t,hasEnded:n,changed:s}){let[o,i]=$({name:"",password:"",token:"",next:""}),[
l,a]=$({}),u=(h,v,b)=>r(fe,{label:h,type:v==="name"?void 0:"password",autocomplete:b,value:o[v],set:S=>i({...o,[v]:S})}),f=(h,v)=>b=>{b.preventDefault(),h().then(()=>{a({text:v}),i({name:"",password:"",
token:"",next:""}),s()},S=>a({problem:S.message}))},m=async(h,v)=>{await Z("POST","login",{name:h,password:v}),fn.set("")},p=async()=>{await Z("POST","password",{password:o.next,current:e?.has_login?o.
password:void 0}),await m(e?.operator??"",o.next)},_=async()=>fn.get()?fn.set(""):Z("DELETE","login");return r(O,{children:[r(K,{title:e?.role?Ui(e):"Log in",children:[r(ne,{text:n?"Your login has end\
ed.":void 0}),r(F,{children:e?.may_change?"You may make changes.":e?.role?`You may ${e.may_publish?"publish, but make no other changes":"make no changes"}, and ${e.may_see_payloads?"see":"see no"} pay\
loads.`:"Payloads, the configuration and changes need an operator or the admin token."}),!e?.role&&r("form",{class:"row",onSubmit:f(()=>m(o.name,o.password)),children:[u("Name","name","username"),u("P\
assword","password","current-password"),r("button",{type:"submit",class:"primary",children:"Log in"})]}),(e?.has_login||e?.has_token)&&r("form",{class:"row",onSubmit:f(p,"You have the new password."),
children:[e.has_login&&u("Password","password","current-password"),u("New password","next","new-password"),r("button",{type:"submit",children:"Set the password"})]}),(e?.has_login||fn.get())&&r("div",
{class:"row",children:r("button",{type:"button",onClick:f(_),children:fn.get()?"Forget the token":"Log out"})}),l.text&&r("output",{children:l.text}),r(ne,{text:l.problem})]}),r(K,{title:"Token",children:[
r(F,{children:"An operator's API token, or a token of this node. It stays in this tab."}),r("form",{class:"row",onSubmit:f(async()=>fn.set(o.token)),children:[u("Token","token"),r("button",{type:"subm\
it",children:"Use it"})]}),r(ne,{text:fn.get()&&(t?.message??(e?.role?void 0:e?.reason))})]})]})}var op=["","change","publish","trace","export","login","refusal","unauthenticated"],rp={done:"good",failed:"warn",refused:"bad",unknown:"plain"};function hu(){return r(O,{children:[r(K,{title:"Audit l\
og",children:r(lt,{needs:"may_inspect",children:r(ip,{})})}),r(K,{title:"Operators",children:r(lt,{needs:"may_inspect",children:r(lp,{})})})]})}function ip(){let[e,t]=$({text:"",operator:"",node:"",kind:"",
cursor:""}),{data:n,error:s}=me(Xe("audit",{...kt(e),limit:50}),5e3),o=(l,a)=>({label:l,value:e[a],set:u=>t({...e,cursor:"",[a]:u})}),i=(l,a)=>r("button",{type:"button",onClick:()=>t({...e,cursor:a}),
children:l});return r(O,{children:[r("div",{class:"row",children:[r(fe,{...o("Search","text"),hint:"A client, a user, a sink, an address"}),r(fe,{...o("Operator","operator")}),r(fe,{...o("Node","node")}),
r(Qt,{...o("Kind","kind"),options:op.map(l=>[l,l||"all"])})]}),r(ne,{text:s?.message}),r(ne,{text:n?.missing.length?`The latest entries of ${mn(n.missing.map(({node:l})=>l))} may be missing.`:void 0}),
n&&r(se,{columns:["Time","Operator","Address","Node","Action","Subject","Result"],rows:n.entries.map(l=>[r("time",{children:es(l.at_ms)}),l.operator,l.address,r(We,{name:l.node}),l.action,l.subject,r(
ge,{tone:rp[l.result],children:l.count>1?`${l.result} ${W(l.count)} times`:l.result})]),empty:"No entry."}),r("div",{class:"row",children:[e.cursor&&i("Latest entries",""),n?.next&&i("Older entries",n.
next)]})]})}function lp(){let{data:e,error:t,refresh:n}=me("operators",5e3),[s,o]=$({name:"",role:"viewer",payloads:!1}),[i,l]=$(),a=async()=>{l(await Z("POST","operators",s)),o({...s,name:""}),n()},u=({
name:f,role:m,payloads:p,password:_,added_ms:h})=>[f,p&&m!=="admin"?`${m} with payloads`:m,_?"set":"none",dt(h),r(oe,{confirm:`Remove ${f}? Its API token and its logins end.`,run:()=>Z("DELETE",`opera\
tors/${encodeURIComponent(f)}`).then(n),children:"Remove"},f)];return r(O,{children:[r("div",{class:"row",children:[r(fe,{label:"Name of a new operator",value:s.name,set:f=>o({...s,name:f})}),r(Qt,{label:"\
Role",value:s.role,set:f=>o({...s,role:f}),options:["viewer","publisher","admin"].map(f=>[f,f])}),r("label",{class:"check",children:[r("input",{type:"checkbox",checked:s.payloads,onChange:()=>o({...s,
payloads:!s.payloads})})," ","May see payloads"]}),r(oe,{primary:!0,disabled:!s.name,run:a,children:"Add"})]}),i&&r(F,{children:["Give ",i.name," this API token, with which it can set a password here.\
 It is shown only once:"," ",r("code",{children:i.token})]}),r(ne,{text:t?.message}),r(se,{columns:["Operator","Role","Password","Added","#Action"],rows:e?.operators.map(u)??[],empty:"None was added."})]})}function wr({points:e,count:t}){return r(O,{children:[r("div",{class:"charts",children:Object.keys(e.at(-1)?.[1]??{}).map(n=>r(In,{title:n,times:e.map(([s])=>s),series:[{name:"",colour:"accent",values:e.
map(([,s])=>s[n]??null)}],format:Yl,isMeasured:!0},n))}),t>6&&r(F,{children:["These are the first ",6," of its ",t," numbers."]})]})}var Vi=10,zi=1e4,ap=864e5,cp=[["15","15 min"],["60","1 h"],["1440","24 h"],["10080","7 days"]];function gu({topic:e,histories:t,listens:n}){let[s,o]=$(""),[i,l]=Sn("span"),[a="",u]=[t.includes(s)?s:t[0],
i??"15"];return r(O,{children:[r("h3",{children:"Recorded messages"}),r(lt,{needs:"may_see_payloads",children:[r("div",{class:"row",children:[t.length>1&&r(Qt,{label:"History",value:a,set:o,options:t.
map(f=>[f,f])}),r(Qt,{label:"Time span",value:u,set:l,options:cp})]}),r(up,{spanMs:Number(u)*6e4,history:a,topic:e,listens:n},`${a} ${u}`)]})]})}function up({history:e,topic:t,spanMs:n,listens:s}){let o=s?
Math.min(n/180,6e4):ap,{data:i,error:l}=St(String(s),o,()=>fp(e,t,Date.now()-n)),a=un(()=>i&&mp(i),[i]),u=(i?.messages??[]).slice(-Vi).map(f=>[r("time",{children:es(f.at_us/1e3)}),f.client?r("a",{href:be(
"clients",f.client),children:f.client}):null,r(Ct,{...ct(f,at)},f.at_us)]);return r(O,{children:[r(ne,{text:l?.message}),r(Ke,{missing:i?.missing}),a,i?r(se,{columns:["Time","Client","Payload"],rows:u.
reverse(),empty:"None was recorded in this time."}):!l&&r(F,{children:"Waiting for the answer\u2026"})]})}async function fp(e,t,n){let s=l=>Z("GET",Xe(`histories/${encodeURIComponent(e)}/messages`,{topic:t,
since_ms:n,last:l,payload:at})),o=await s(Vi);return o.messages.some(l=>Ns(ct(l,at)).length>0)&&o.messages.length===Vi?s(zi):o}function mp({messages:e}){let t=e.map(s=>({at:s.at_us/1e6,numbers:Ns(ct(s,
at))})).filter(({numbers:s})=>s.length>0);if(t.length<2)return null;let n=t.map(({at:s,numbers:o})=>[s,Object.fromEntries(o.slice(0,6))]);return r(O,{children:[r(wr,{points:n,count:t.at(-1)?.numbers.length??
0}),e.length===zi&&r(F,{children:["The plot has only the newest ",W(zi)," messages, since"," ",es((e[0]?.at_us??0)/1e3),"."]})]})}function _u({chosen:e,topics:t,listens:n}){let[s,o]=$(e),[i,l]=$(""),[a,u]=$(!1),[f,m]=$("1");Bo(()=>o(e),[e]);let p=kt(s),_=t.get(p),h=async()=>{let{matched:b,acknowledged:S}=await Z("POST","publish",
{topic:s,payload:i,qos:Number(f),retain:a});return S?b?"Published":"Published, but nobody subscribes":"Not acknowledged"},v=async()=>{await Z("DELETE",Xe("retained",{topic:p})),t.delete(p)};return r(K,
{title:"One topic",aside:_?.atMs&&r("small",{children:["last value ",dt(_.atMs)]}),children:[r(fe,{label:"Topic",value:s,set:o,hint:"Choose one in the tree, or type it"}),p&&r(dp,{topic:p,known:_,listens:n},
p),p&&r(pp,{topic:p,listens:n},`receivers of ${p}`),r(fe,{label:"Payload",value:i,set:l,lines:2}),r("div",{class:"row",children:[r(Qt,{label:"QoS",value:f,set:m,options:["0","1","2"].map(b=>[b,b])}),r(
oe,{primary:!0,needs:"may_publish",disabled:!s,run:h,children:"Publish"}),r("label",{class:"check",children:[r("input",{type:"checkbox",checked:a,onChange:()=>u(!a)})," Retain"]}),_?.isRetained&&r(oe,
{confirm:`Clear the retained message of ${p}?`,run:v,children:"Clear the retained message"})]})]})}function dp({topic:e,known:t,listens:n}){let{rights:s}=de(),[o,i]=$(!1),[l]=$([]),a=s.may_see_payloads&&
!/[+#]/.test(e)&&(o||!t),{samples:u,error:f}=pr(a?[e]:[],n&&o),m=u[0];mt(()=>{m?.isLive&&Wo(l,m.payload,Date.now())},[m]);let p=m?.payload??t?.payload,_=l.length>1?l:t?.points??[],h=p?Ns(p).length:0;return r(
O,{children:[p&&r("pre",{children:p.isCut?`${p.text}\u2026`:ea(p.text)}),p?.isCut&&r("div",{class:"row actions",children:[r(F,{children:["These are the first ",W(m?xn:at)," bytes of ",Yt(p.size),".",o&&
!m&&" The next message comes whole."]}),!o&&!m&&r(oe,{needs:"may_see_payloads",run:async()=>i(!0),children:"Get more of it"})]}),r(ne,{text:f}),_.length>1?r(wr,{points:_,count:h}):h>0&&t&&r(F,{children:"\
A plot begins with its next value."})]})}function pp({topic:e,listens:t}){let{data:n,error:s}=me(Xe("match",{topic:e})),o=me(Xe("search",{text:e,limit:12}),1e4).data,i=n?.histories??[],l=a=>({filter:u,
nodes:f})=>[r("code",{children:u}),r("span",{class:"names",children:[f.map(m=>r(We,{name:m},m)),a&&r(ge,{tone:"warn",children:"waits"})]})];return r(O,{children:[i.length>0&&r(gu,{topic:e,histories:i.
map(({name:a})=>a),listens:t}),r("h3",{children:"A publish would reach"}),r(ne,{text:s?.message}),n&&r(se,{columns:["Filter","Through"],rows:[...n.matches.map(l(!1)),...(n.away??[]).map(l(!0)),...(n.queues??
[]).map(({name:a,filter:u})=>[r("code",{children:u}),r("a",{href:be("queues",a),children:["the queue ",a]})]),...i.map(({name:a,filter:u})=>[r("code",{children:u}),`the history ${a}`]),...(n.rules??[]).
map(({name:a,filter:u,to:f})=>[r("code",{children:u}),r("a",{href:be("rules"),children:["the rule ",a,", for ",f.join(", ")]})])],empty:"Nobody: no subscription, queue, history or SQL rule matches it."}),
r("p",{class:"names",children:[o?.clients.length?r("small",{children:"Clients:"}):null,o?.clients.map(({client:a})=>r("a",{href:be("clients",a),children:a},a)),o?.more&&"and more"]})]})}var yu=100;function Gi({entries:e,prefix:t,chosen:n,isOpen:s}){let[o,i]=$(yu),l=[...Map.groupBy(e,([a])=>a.slice(t.length).split("/",1)[0]??"")];return l.sort(([a],[u])=>a<u?-1:1),r("ul",{class:"tree",
children:[l.slice(0,o).map(([a,u])=>r(hp,{level:a,entries:u,prefix:t,chosen:n,isOpen:s},a)),l.length>o&&r("li",{children:r("button",{type:"button",onClick:()=>i(o+yu),children:r("small",{children:["an\
d ",W(l.length-o)," more"]})})})]})}function hp({level:e,entries:t,prefix:n,chosen:s,isOpen:o}){let i=t.length===1&&t[0]?.[0]||n+e,[l,a]=$(),u=l??(o&&n.length<200||s.startsWith(`${i}/`)),f=t.find(([_])=>_===
i)?.[1],m=t.filter(([_])=>_!==i),p=r("b",{children:i.slice(n.length)||"(empty)"});return r("li",{children:[f&&r("a",{href:be("topics",i),"aria-current":i===s,children:[p,r("code",{class:f.count>0?"fre\
sh":void 0,children:vn(f.payload?.text??"",120)},f.count),f.isRetained&&r("small",{children:"retained"})]}),m.length>0&&r("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[p,r("sma\
ll",{children:Be(m.length,"topic")})]}),m.length>0&&u&&r(Gi,{entries:m,prefix:`${i}/`,chosen:s,isOpen:o})]})}function wu({topic:e}){let{overview:t,rights:n}=de(),[s,o]=Sn("filter"),[i,l]=$(""),[a,u]=[kt(s)||"#",kt(i).trim()],[f,m]=$(n.may_see_payloads&&dn(t).length===1),{topics:p,latest:_,gaps:h,missing:v,error:b}=Uo(
a,f,u),S=[...p].filter(([k])=>ts(k,u)),T=_.filter(k=>ts(k.topic??"",u)).map(k=>[r("time",{children:Zn(k.at_ms)}),r("a",{href:be("topics",k.topic),children:k.topic}),r(Ct,{...ct(k,at)},k.number)]);return r(
"div",{class:"columns",children:[r(K,{title:"Topics",aside:r("small",{children:[Be(S.length,"topic")," ",u?"found":"seen"]}),children:[r("div",{class:"row",children:[r(fe,{label:"Search",value:i,set:l,
hint:"A part of a topic"}),r(fe,{label:"Filter",value:s??"#",set:o,hint:"#"}),r(oe,{needs:"may_see_payloads",run:async()=>m(!f),children:f?"Pause":"Subscribe"})]}),r(ne,{text:b}),h.length>0&&r(F,{children:[
h.join(" ")," A search or a filter finds others."]}),r(Ke,{missing:v}),S.length===0&&r(F,{children:u?"No topic that is retained or was seen has this text.":"Nothing is published or retained here yet."}),
r(Gi,{entries:S,prefix:"",chosen:e,isOpen:S.length<=60}),a==="#"&&r(F,{children:["# leaves out the topics that begin with $.",r("button",{type:"button",class:"link",onClick:()=>o("$SYS/#"),children:"S\
how $SYS/#"})]})]}),r("div",{class:"page",children:[r(_u,{chosen:e,topics:p,listens:f}),r(K,{title:"Latest messages",children:r(lt,{needs:"may_see_payloads",children:r(se,{columns:["Time","Topic","Pay\
load"],rows:T,empty:f?"None has come yet.":"Subscribe to see them."})})})]})]})}var gp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["queues","Queues","M4 7v10M8 7v\
10M12 7v10M15 12h6M18 9l3 3-3 3"],["edges","Edges","M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M\
17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"],["team","Team","M9 5a3 3 0 100 6 3 3 0 000-6M3 20a6 6 0 0112 0M16 5a3 3 0 010 6M18 15a6 6 0 013 5"]],bu={sinks:"rules",
config:"config",bridges:"config",edges:"edges",queues:"queues"};function _p(){let[e,t]=ta(),n=vt(void 0),s=vt(null),o=vt(!1),{data:i,error:l,refresh:a}=St("overview",()=>o.current?6e5:1e3,async()=>{let v=await Z(
"GET","rights").catch(b=>{throw o.current=b.status===401||b.status===403,b});return o.current=!1,n.current=na(n.current,await Z("GET","overview?wait_ms=100")),Zl(n.current.overview.nodes),{...n.current,
rights:v}}),[u,f]=[i,i?.rights],[m,p]=$(!1);mt(()=>{f?.has_login&&p(!0)},[f]);let _=m&&(f?!f.has_login:l?.status===401);mt(()=>{_&&p(!1),u&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="\
topics"?"":t]),mt(()=>{document.title=`${l||u?.overview.findings.length?"\u26A0 ":""}${u?.overview.cluster??""} \xB7 RumorMQ`},[u,l]);let h=e==="token"||l?.status===401||_;return r(O,{children:[r("nav",
{"aria-label":"Pages",children:[r("a",{class:"brand",href:"#/",children:["RumorMQ",u&&r("small",{children:["seen from ",pt(u.overview.node)]})]}),gp.map(([v,b,S])=>r("a",{href:be(v),"aria-current":v===
(e==="nodes"?"":e)?"page":void 0,children:[r("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:r("path",{d:S})}),b]},v)),f&&r("a",{class:"rights",href:be("token"),children:Ui(f)})]}),r("main",{
ref:s,tabIndex:-1,children:[r(no.Provider,{value:u??null,children:r(wp,{error:l,isWhole:e===""})}),h&&r("div",{class:"page",children:r(pu,{rights:f,error:l,hasEnded:_,changed:()=>{p(!1),a()}})}),!h&&u&&
r(no.Provider,{value:u,children:r("div",{class:l?"page stale":"page",children:r(yp,{page:e,subject:t})})})]})]})}function yp({page:e,subject:t}){switch(e){case"nodes":return r(jc,{name:t},t);case"clie\
nts":return t?r(fa,{id:t},t):r(ua,{});case"topics":return r(wu,{topic:t});case"rules":return r(cu,{});case"queues":return r(nu,{name:t});case"edges":return r(Zc,{});case"access":return r(fu,{});case"t\
eam":return r(hu,{});case"config":return r(du,{});default:return r(qc,{})}}function wp({error:e,isWhole:t}){let{overview:n,rights:s}=Jo(no)??{},[o,i]=$([]),l=n?.findings.find(v=>v.help.endsWith("#a-lo\
ss-is-reported")),a=async()=>i((await Z("DELETE","backlogs/losses?scope=cluster")).missing),[u,...f]=e?[]:n?.findings??[],m=!e&&!u&&n?.nodes.every(v=>v.report),p=u?.critical||e?.status===0?"bad":u?"wa\
rn":m?"good":"plain",_=e?.status===401?"Log in to see this cluster.":e?.message??n?.summary??"Asking the node\u2026",h=v=>r(O,{children:[v.advice.split("`").map((b,S)=>S%2?r("code",{children:b}):b)," ",
v.help&&`See ${v.help} in the manual. `,bu[v.subject]&&r("a",{href:be(bu[v.subject]??""),children:"Look into it"}),v===l&&s?.may_change&&r(oe,{run:a,children:"Clear on all nodes"})]});return r("header",
{class:`banner ${p} ${t?"":"small"}`,children:[r("h1",{"aria-live":"polite",children:_}),e?.status===0&&r("p",{children:"The data below is from before. Check the node, or open the console of another o\
ne."}),u&&t&&r("div",{children:h(u)}),o.length>0&&n&&t&&r("div",{role:"alert",children:[o.map(({node:v,reason:b})=>r("p",{children:`The loss report was not cleared on ${pt(v)}: ${b}`},v)),r("button",{
type:"button",onClick:()=>i([]),children:"Dismiss"})]}),f.length>0&&t&&r("details",{children:[r("summary",{children:[f.length," more"]}),r("ul",{class:"verdicts",children:f.map(v=>r(Rn,{tone:v.critical?
"bad":"warn",text:v.text,children:h(v)}))})]})]})}Dl(r(_p,{}),document.getElementById("console")??document.body);
