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
var pe,ci,bu,En,Pr,ko,ui,wo,fi,Nr,Cr,mi,Xs=Symbol.for("pv"),xo={},To=[],vu=/^m(i|n|o|s|text|space)$/,pi=Array.isArray,di=To.slice,Wn=Object.assign;function Jn(e){e&&e.parentNode&&e.remove()}function bo(e,t,n,s,o){var r={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Xs,__v:o||++ci,__i:-1,__u:0};return!o&&pe.vnode&&pe.vnode(r),r}function j(e){return e.children}function vo(e,t){this.props=e,this.context=t,this.__g=0}function Vn(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Vn(e.__,e.__i+1)}function Ar(e){(8&e.__g||(e.__g|=8,En.push(e),ko++))&&Pr==pe.debounceRendering||((Pr=pe.debounceRendering)||queueMicrotask)(hi)}function hi(){
try{for(var e,t,n,s,o,r,l,a=1;En.length;)if(pe.__k&&pe.__k(),En.length>a&&En.sort(ui),e=En.shift(),a=En.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,r=[],l=[],(n=Wn({constructor:Xs},t)).__v=t.__v+1,
pe.vnode&&pe.vnode(n),Lr(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,r,s||Vn(t),32&t.__u,l),n.__v=t.__v,n.__.__k[n.__i]=n,wi(r,n,l),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(ko=En.length)&&(Pr||queueMicrotask)(hi)}}function gi(e,t,n,s,o,r,l,a,u,f,p){var h,y,_,x,k,v,T,b=s.__k||To;for(pi(t)||(t=[t]),u=Su(n,t,b,u,
v=t.length),h=0;h<v;h++)(_=n.__k[h])!=null&&(y=~_.__i&&b[_.__i]||xo,_.__i=h,T=Lr(e,_,y,o,r,l,a,u,f,p),x=_.__e,(y.ref!=_.ref||8&y.__u)&&(y.ref&&Rr(y.ref,null,_,y),_.ref&&p.push(_.ref,_.__c||x,_)),k=k||
x,!(4&_.__u)||_.__v&&u&&u==y.__e&&typeof _.type=="function"?typeof _.type=="function"&&T!==void 0?u=T:x&&(u=x.nextSibling):u=_i(_,u,e,!y.__v),y.__&&(y.__=y.__e=null),_.__u&=-21);return n.__e=k,u}function Su(e,t,n,s,o){
var r,l,a,u,f,p,h,y,_,x=n.length,k=x,v=0,T=0,b=e.__k=Array(o);for(r=0;r<o;r++)(l=t[r])!=null&&typeof l!="boolean"&&typeof l!="function"?(typeof l!="object"||l.constructor===String?l=b[r]=bo(null,l):pi(
l)?l=b[r]=bo(j,{children:l}):l.constructor===Xs&&l.__b?l=b[r]=bo(l.type,l.props,l.key,l.ref,l.__v):b[r]=l,u=r+v,l.__=e,l.__b=e.__b+1,a=null,~(f=l.__i=ku(l,n,u,k))&&(k--,(a=n[f])&&(a.__u|=2)),a&&a.__v?
(l.__u|=16,f==u-1?v--:f==u+1?v++:f!=u&&(f>u?v--:v++,T=1)):(~f||(o>x?v--:o<x&&v++),typeof l.type!="function"&&(l.__u|=4))):b[r]=null;if(T){for(p=[],h=[],r=0;r<o;r++)if((l=b[r])&&16&l.__u){for(v=0,y=p.length;v<
y;)p[_=v+y>>1]<l.__i?v=_+1:y=_;p[v]=l.__i,h[r]=v+1}for(v=p.length;r--;)h[r]&&(h[r]==v?v--:b[r].__u|=4)}if(k)for(r=0;r<x;r++)!(a=n[r])||2&a.__u||(a.__e==s&&(s=Vn(a)),Dr(a,a));return s}function _i(e,t,n,s){
var o,r,l,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(r=0;r<o.length;r++)(l=o[r])&&(l.__=e,t=_i(l,t,n,!1));return t}for(t&&!t.parentNode&&(t=Vn(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function ku(e,t,n,s){var o,r=e.key,l=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&r==null||u&&r==a.key&&l==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o}return-1}function ai(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function yo(e,t,n,s,o){var r,l;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||ai(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||ai(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(l=Cr[t]||(Cr[t]=xu(t)),(e.__a||(e.__a={}))[t]=Nr,r=t!=(t=t.replace(fi,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,l,r):e.removeEventListener(t,l,r));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function xu(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[wo]==null)t[wo]=Nr++;else if(t[wo]<this.__a[e])return;return n(pe.event?
pe.event(t):t)}}}function Lr(e,t,n,s,o,r,l,a,u,f){var p,h,y,_,x,k,v,T,b,C,E,F,L,Q,U,ne,X,N,G=t.type;if(t.constructor!==Xs)return null;128&n.__u&&(u=32&n.__u,p=n.__c.__z)&&(t.__u|=u,h=r=[],p.nodeType==
8?a=So(p,r):r.push(p),a=r[0]||a),(p=pe.__b)&&p(t);e:if(typeof G=="function"){y=l.length;try{if(T=t.props,b=(p=G.prototype)&&p.render,C=(p=G.contextType)&&s[p.__c],E=p?C?C.props.value:p.__:s,(_=n.__c)?
(t.__c=_,2&_.__g&&(_.__g|=1)):(b?t.__c=_=new G(T,E):(t.__c=_=new vo(T,E),_.constructor=G,_.render=Eu),C&&C.sub(_),_.state||(_.state={}),_.__n=s,_.__g|=8,_.__h=[],_.__k=[]),b&&(_.__s||(_.__s=_.state),G.
getDerivedStateFromProps&&(_.__s==_.state&&(_.__s=Wn({},_.__s)),Wn(_.__s,G.getDerivedStateFromProps(T,_.__s)))),x=_.props,k=_.state,_.__v=t,n.__c){if(T!==x&&b&&!G.getDerivedStateFromProps&&_.componentWillReceiveProps&&
_.componentWillReceiveProps(T,E),t.__v==n.__v&&!(8&_.__g)||!(4&_.__g)&&_.shouldComponentUpdate&&_.shouldComponentUpdate(T,_.__s,E)===!1){t.__v!=n.__v&&(_.props=T,_.state=_.__s,_.__g&=-9),t.__e=n.__e,t.
__k=n.__k,t.__k.some(function(D){D&&(D.__=t)}),To.push.apply(_.__h,_.__k),_.__k=[],_.__h.length&&l.push(_),a=Vn(n);break e}_.componentWillUpdate&&_.componentWillUpdate(T,_.__s,E),b&&_.componentDidUpdate&&
_.__h.push(function(){_.componentDidUpdate(x,k,v)})}else b&&!G.getDerivedStateFromProps&&_.componentWillMount&&_.componentWillMount(),b&&_.componentDidMount&&_.__h.push(_.componentDidMount);_.context=
E,_.props=T,_.__P=e,_.__g&=-5,F=pe.__r,L=b?1:25;do _.__g&=-9,F&&F(t),p=_.render(_.props,_.state=_.__s,_.context);while(8&_.__g&&--L);b&&(To.push.apply(_.__h,_.__k),_.__k=[]),_.state=_.__s,_.getChildContext&&
(s=Wn({},s,_.getChildContext())),b&&n.__c&&_.getSnapshotBeforeUpdate&&(v=_.getSnapshotBeforeUpdate(x,k)),Q=p&&p.type===j&&p.key==null?p.props.children:p,T.__P&&(p=a,o=(e=T.__P).namespaceURI,u=r=null,n.
props&&n.props.__P!=e&&(n.__k.some(function(D){D&&Dr(D,D)}),n.__k=null),a=n.__k&&Vn(n,0)),a=gi(e,Q,t,n,s,o,r,l,a,u,f),T.__P&&(t.__e=null,a=p),t.__u&=-161,h&&h.some(Jn),_.__h.length&&l.push(_),1&_.__g&&
(_.__g&=-4)}catch(D){if(l.length=y,t.__v=null,u||r)if(D&&D.then){if(t.__u|=128|u,r){for(~(X=r.indexOf(a||void 0))||(X=r.length);(N=r[X-1])&&N.nodeType==8;)X--;for(;X<r.length;X++)if(N=r[X])if(r[X]=null,
U){if(N==ne)break}else{if(N.nodeType!=8)break;N.data.startsWith("$s")&&(ne=So(U=N))}}if(!U){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;U=a}(p=So(U=t.__c.__z||(t.__c.__z=U)))?(t.__e=U,a=p):t.
__e=a,a=a&&a.nextSibling}else r&&r.some(Jn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(Y){Y&&(Y.__=t)}),D&&D.then||yi(t),(p=n.__c)&&p.__v!=t&&((t.__c=p).__v=t),pe.__e(D,t,n)}}else a=
t.__e=Tu(n.__e,t,n,s,o,r,l,u,f,e);return(p=pe.diffed)&&p(t),a}function So(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.
data.startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function yi(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(yi))}function wi(e,t,n){for(var s=0;s<n.length;)Rr(n[s++],n[s++],n[s++]);pe.__c&&pe.__c(t,
e),e.some(function(o){try{e=o.__h,o.__h=[],e.some(function(r){r.call(o)})}catch(r){pe.__e(r,o.__v)}})}function Tu(e,t,n,s,o,r,l,a,u,f){var p,h,y,_,x,k,v,T,b=n.props||xo,C=t.props,E=t.type;if(E=="svg"?
o="http://www.w3.org/2000/svg":E=="math"?o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),r){for(p=0;p<r.length;p++)if((x=r[p])&&(E?x.localName==E:x.nodeType==3)){e=x,r[p]=
null;break}}if(!e){if(T=f.ownerDocument||document,!E)return T.createTextNode(C);e=T.createElementNS(o,E,C.is?C:f),a&&(pe.__m&&pe.__m(t,r),a=!1),r=null}if(E){if(f=E=="template"&&e.content||e,r=E=="text\
area"&&C.defaultValue!=null?null:r&&di.call(f.childNodes),!a&&r)for(b={},p=0;p<e.attributes.length;p++)b[(x=e.attributes[p]).name]=x.value;for(p in b)x=b[p],p=="dangerouslySetInnerHTML"?y=x:p=="childr\
en"||p in C||p=="value"&&"defaultValue"in C||p=="checked"&&"defaultChecked"in C||yo(e,p,null,x,o);for(p in C)x=C[p],p=="children"?_=x:p=="dangerouslySetInnerHTML"?h=x:p=="value"?k=x:p=="checked"?v=x:a&&
typeof x!="function"||b[p]===x||yo(e,p,x,b[p],o);h?(a||y&&(h.__html==y.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(y&&(e.textContent=""),(E=="foreignObject"||o=="http://www.w3.or\
g/1998/Math/MathML"&&vu.test(E))&&(o="http://www.w3.org/1999/xhtml"),gi(f,_,t,n,s,o,r,l,r?r[0]:n.__k&&Vn(n,0),a,u),r&&r.some(Jn)),a&&E!="textarea"||(p="value",E=="progress"&&k==null?e.removeAttribute(
p):k==null||k===e[p]&&(E!="progress"||k)||yo(e,p,k,b[p],o),p="checked",v!=null&&v!=e[p]&&yo(e,p,v,b[p],o))}else b===C||a&&e.data==C||(e.data=C);return e}function Rr(e,t,n,s){try{typeof e=="function"?t?
t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){pe.__e(o,n)}}function Dr(e,t,n){var s,o,r,l;if(pe.unmount&&pe.unmount(e),!(s=e.ref)||s.
current&&s.current!=e.__e||Rr(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){pe.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(l=0;l<s.length;l++)s[l]&&Dr(s[l],t,typeof e.
type!="function"||n&&!e.props.__P);n||((s=e.__c)&&(s=s.__z)&&(o=So(s,r=[]))&&(s==e.__e&&r.some(Jn),Jn(o),Jn(s)),Jn(e.__e)),e.__e=e.__c=e.__=null}function Eu(e,t,n){return this.constructor(e,n)}function bi(e,t){
var n,s,o,r;pe.__&&pe.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=bo(j,{children:[e]}),o=[],r=[],Lr(t,t.__k,s||xo,xo,t.namespaceURI,s?null:t.firstChild?di.call(t.childNodes):
null,o,s?s.__e:t.firstChild,n,r),wi(o,t.__k,r),t.__k.props.children=null}function vi(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(r){this.props.value!=r.value&&
s.forEach(function(l){l.__g|=4,Ar(l)})},this.sub=function(r){s.add(r);var l=r.componentWillUnmount;r.componentWillUnmount=function(){s.delete(r),l&&l.call(r)}}),n.children}return t.__c="__cC"+mi++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}pe={__e:function(e,t,n,s){for(var o,r,l;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((l=(r=o.constructor)&&r.getDerivedStateFromError)&&o.setState(r.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),l=1),l&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw ko=0,e}},ci=0,bu=function(e){return e!=null&&e.constructor===Xs},vo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Wn({},this.state)),typeof e=="function"&&(e=e(Wn({},n),this.props)),e&&(Wn(n,e),this.__v&&(t&&this.__k.push(t),Ar(this)))},vo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Ar(this))},vo.prototype.render=j,En=[],ko=0,ui=function(e,t){return e.__v.__b-t.__v.__b},wo=Symbol(),fi=/(PointerCapture)$|Capture$/i,Nr=0,Cr={},mi=0;var Ci,pt,Si,Or=Object.is,Eo=0,Ai=[],Mo=[],tt=pe,ki=tt.__r,xi=tt.diffed,Ti=tt.__c,Ei=tt.unmount;function Gs(e){var t=Ci++;tt.__h&&tt.__h(pt,t,Eo||e),Eo=0;var n=pt.__H||(pt.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function B(e){return Eo=1,Mu(Ri,e)}function Mu(e,t,n){var s,o=Gs(2);return o.t=e,o.__c||(o.__=[n?n(t):Ri(void 0,t),function(r){var l=(o.__N||o.__)[0],a=o.t(l,r);Or(l,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=pt,pt.__f||(pt.__f=!0,pt.shouldComponentUpdate=(s=pt.shouldComponentUpdate,function(r,l,a){var u=this.__H;if(!u)return!0;var f=!1,p=this.props!=r;if(u.__.some(function(y){
y.__N&&(f=!0,Or(y.__[0],y.__N[0])||(p=!0))}),s){var h=s.call(this,r,l,a);return f?h||p:h}return!f||p}))),o.__}function dt(e,t){var n=Gs(3);!tt.__s&&Fr(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,pt.__H.__h.push(
n))}function Po(e,t){var n=Gs(4);!tt.__s&&Fr(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,pt.__h.push(n))}function vt(e){return Eo=5,Ks(function(){return{current:e}},[])}function Ks(e,t){var n=Gs(7);return Fr(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Ni(e){var t=pt.context[e.__c],n=Gs(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(pt)),t.props.value):e.__}function Li(e){for(var t,n=[],s=function(){try{Us(t)}catch(o){e?tt.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=Mo.shift();)s();Mo=n}function Pu(){var e;do for(Li(1);e=Ai.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Us),t.__h.some($r),t.__h=[]}catch(n){t.__h=[],tt.__e(n,e.__v)}}while(Mo.length)}tt.__k=Li,tt.__r=function(e){ki&&ki(e);var t=e.__c,n=t.__H;n&&(pt==t?t.__h=[]:(n.
__h.some(Us),n.__h.some($r)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),pt=t,Ci=0},tt.diffed=function(e){xi&&xi(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Pi(Ai.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),pt=null},tt.__c=function(e,t){t.some(function(n){try{n.__h.some(Us),n.__h=n.__h.filter(function(s){return!s.__||$r(s)})}catch(s){n.__h=[function(){throw s}]}}),
Ti&&Ti(e,t)},tt.unmount=function(e){Ei&&Ei(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,Pi(
Mo.push(o))}else Us(o)}catch(r){t=r}}),s.__H=void 0,t&&tt.__e(t,s.__v))};var Mi=typeof requestAnimationFrame=="function";function Cu(e){var t=function(){clearTimeout(n),Mi&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Mi&&requestAnimationFrame(t)}function Pi(e){e!=1&&Si==tt.requestAnimationFrame||((Si=tt.requestAnimationFrame)||Cu)(Pu)}function Us(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function $r(e){e.__c=e.__()}function Fr(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!Or(n,e[s])})}function Ri(e,t){return typeof t=="function"?t(e):t}var ws=class extends Error{constructor(n,s){super(s);this.status=n}status},bs={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function rt(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function Di(e,t,n,s){let o={"Content-Type":"application/json"};bs.get()&&(o.Authorization=
`Bearer ${bs.get()}`);let r={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},l=await fetch(`api/v1/${t}`,r).catch(()=>{throw new ws(0,"The node does not answer.")});if(l.
ok)return l;let a=await l.json().catch(()=>{});throw a?.error?new ws(l.status,a.error):l.status>=502?new ws(0,"The node does not answer its proxy."):new ws(l.status,`A proxy refuses this with status ${l.
status}.`)}async function ie(e,t,n){return(await Di(e,t,n)).json()}async function Oi(e,t,n,s){let o=(await Di("POST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),r="";for(let l=await o?.
read();l&&!l.done;l=await o?.read()){let a=(r+l.value).split(`

`);r=a.pop()??"";for(let u of a){let[,f,p]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];f&&p&&s(f,JSON.parse(p))}}}var Au=new Intl.NumberFormat("en"),Nu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),Lu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),Be=e=>e.
reduce((t,n)=>t+n,0),K=e=>Au.format(Math.round(e)),nt=e=>Nu.format(e<10?Math.round(e*10)/10:Math.round(e)),$i=e=>Lu.format(e),dn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:e,Ue=(e,t)=>`${K(e)} ${t}${e===
1?"":"s"}`,hn=e=>e<1e3?`${Math.round(e)} B`:`${nt(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,zn=e=>new Date(e).toLocaleTimeString("en-GB"),Pt=e=>`${$e(Math.max(1e3,Date.now()-e))} ago`;function $e(e){
let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${nt(s==="s"?Math.round(e/1e3):s==="ms"?e:Math.round(e/n))} ${s}`}function ht(e){let[t=e,n=e]=e.split(
"@");return t==="rumormq"?n:t}function vs(e){let t=e.slice(0,5).map(ht).join(", ");return e.length>5?`${t} and ${Ue(e.length-5,"other")}`:t}function Fi(e){try{let t=!/\d{16}/.test(e);return e.startsWith(
"{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var Ir=e=>new Promise(t=>setTimeout(t,e));function Ct(e,t,n){let[s,o]=B({}),[r,l]=B(0);return dt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
f=>({data:u.status?void 0:f.data,error:u}))),await Ir(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,r]),{...e===null?{}:s,refresh:()=>l(a=>a+1)}}function Te(e,t=2e3){return Ct(e,t,()=>ie(
"GET",e??""))}function At(e){let[t,n]=B(e);return dt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function Xn(e){let t=`${location.pathname} ${e}`,[n,s]=B(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[n,r=>{s(r),sessionStorage.setItem(t,JSON.stringify(r))}]}function Ss(e,t){let[n,s]=B(""),[o,r]=B(0),[l,a]=B([]),u=vt(t);u.current=t,dt(()=>{if(s(""),r(0),a([]),!e)return;let p=new AbortController,
h=[],y=0,_=setInterval(()=>{h.length>0&&u.current(h.splice(0)),r(y)},250),x=(k,v)=>{if(k==="trace"&&s(""),(k==="trace"||k==="missing")&&a(v.missing??[]),k!=="event")return;let T=v;T.event==="lost"?y+=
Number(T.details?.events??1):h.length<5e3?h.push(T):y+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await Oi("trace?scope=cluster",{...e,seconds:120},p.signal,x).catch(async k=>{p.signal.
aborted||s(k.message),await Ir(3e3)}),await Ir(200)})(),()=>{p.abort(),clearInterval(_)}},[JSON.stringify(e)]);let f=[o>0&&`The trace has left out ${Ue(o,"event")} that came too fast.`,l.length>0&&`Th\
e trace has nothing from ${vs(l.map(({node:p})=>p))}.`];return n||f.filter(Boolean).join(" ")}function Ii(){let[e,t]=B(location.hash);Po(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var De=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function Co(){let e=vt(null),[t,n]=B(0);
return dt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var Br=vi(null);function be(){let e=Ni(Br);if(!e)throw new Error("a page is shown before the first answer");return e}var St=e=>e.state==="dead"||e.state==="stopped",ks=e=>e.flatMap(t=>t.report??[]),rn=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function Bi(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:r}of t.nodes){let l=n.get(o);if(!r||l?.stats.incarnation!==
r.stats.incarnation)continue;let a=r.stats.uptime_seconds>l.stats.uptime_seconds?Ru(l,r):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function Ru(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=l=>Math.max(0,(l(t)??0)-(l(e)??1/0))/n,o=l=>s(a=>a.stats.peers.find(u=>u.node===l)?.sent_total),r=l=>s(a=>Be(a.sites.filter(u=>u.name===l).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(l=>Be(l.stats.received_total)),delivered:s(l=>Be(l.stats.delivered_total)),sent:new Map(t.stats.peers.map(l=>[l.node,o(l.node)])),lines:new Map(t.sites.map(l=>[l.name,r(l.name)])),filling:s(
l=>l.budget_used)}}var Du=Symbol.for("pv"),Ou=0;function i(e,t,n,s,o,r){t||(t={});var l,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?l=t[a]:u[a]=t[a];var f={type:e,props:u,key:n,ref:l,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Du,
__v:--Ou,__i:-1,__u:0};return(o||r)&&(f.__source=o,f.__self=r),pe.vnode&&pe.vnode(f),f}function ee({title:e,aside:t,children:n}){return i("section",{class:"card",children:[i("header",{children:[i("h2",{children:e}),t]}),n]})}function He({tone:e,children:t}){return i("span",{class:`badge\
 ${e}`,children:t})}function z({children:e}){return i("p",{class:"note",children:e})}function ve({text:e}){return e?i("p",{class:"problem",role:"alert",children:e}):null}function Mn({tone:e,text:t,children:n}){
return i("li",{class:`verdict ${e}`,children:[i("strong",{children:t})," ",n]})}function ln({large:e,of:t}){return i("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>i("div",{children:[i("dt",{
children:n}),i("dd",{children:s??"\u2013"})]},n))})}function ue({columns:e,rows:t,empty:n}){if(t.length===0)return i(z,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"n\
umber":void 0}));return i("table",{children:[i("thead",{children:i("tr",{children:s.map(({title:o,kind:r})=>i("th",{class:r,children:o},o))})}),i("tbody",{children:t.map(o=>i("tr",{children:s.map(({title:r,
kind:l},a)=>i("td",{class:l,"data-title":r,children:i("span",{children:o[a]??"\u2013"})},r))}))})]})}var Hi=e=>`field-${e.toLowerCase().replace(/\W+/g,"-")}`;function Ee({label:e,name:t,value:n,set:s,
hint:o,type:r,lines:l,isWide:a}){let u=Hi(t??e),f={id:u,value:n,placeholder:o,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},p=h=>s(h.target.value);return i("div",{class:a||l?"field wide":"fie\
ld",children:[i("label",{for:u,children:e}),l?i("textarea",{...f,rows:l,onInput:p}):r?i("input",{...f,type:"password",onInput:p}):i("input",{...f,onInput:p})]})}function Hr({label:e,name:t,value:n,set:s,
options:o}){let r=Hi(t??e);return i("div",{class:"field",children:[i("label",{for:r,children:e}),i("select",{id:r,value:n,onInput:l=>s(l.currentTarget.value),children:[o.every(([l])=>l!==n)&&i("option",
{children:n}),o.map(([l,a])=>i("option",{value:l,children:a},l))]})]})}function de({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:r}=be(),[l,a]=B({}),u=()=>{t&&!window.confirm(t)||(a({busy:!0}),
e().then(f=>a(typeof f=="string"?{said:f}:{}),f=>a({error:f.message})))};return i(j,{children:[i("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||l.busy||!r.may_change,onClick:u,children:o}),
l.busy&&i("output",{class:"late",children:"Waiting for the answer\u2026"}),l.said&&i("output",{children:l.said}),i(ve,{text:l.error})]})}function gn({children:e}){return be().rights.may_change?e:i(z,{
children:[i("a",{href:De("token"),children:"Give the admin token"})," to see this."]})}function We({name:e}){return i("a",{href:De("nodes",e),title:e,children:ht(e)})}function gt({missing:e}){return e?.
length?i(z,{children:["No answer from ",vs(e.map(({node:t})=>t)),"."]}):null}var Ht=1e3,_n=65536,Ji=200;function Kt(e,t){let n=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:n,isCut:n>t}}function an({text:e,size:t,isCut:n}){let[s,o]=B(!1),r=e.
length>Ji;return i(j,{children:[i("code",{children:s?e:dn(e,Ji)}),n&&t&&(s||!r)&&i("small",{children:[" \u2026 cut: the whole has ",hn(t)]}),r&&i("button",{type:"button",class:"link","aria-expanded":s,
onClick:()=>o(!s),children:s?"less":t?`more of ${hn(t)}`:"more"})]})}var Jr=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),Wi=e=>Jr(e)[0]==="$SYS",Un=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function Gn(e,t){let[n,s]=[Jr(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),r=o<0?n:n.slice(0,o);return(o<0?s.length===r.length:s.length>=r.length)&&r.every((l,a)=>l==="+"||l===s[a])}function Vi(e,t){let n=o=>{
let r=o.split("/"),l=Jr(e).map((a,u)=>a==="#"?r.slice(u).join("/"):a==="+"?r[u]??"":a);return $u(l.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).
sort((o,r)=>o.edits-r.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function $u(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let r=0;r<
t.length;r++)o.push(Math.min((n[r]??0)+ +(e[s]!==t[r]),(n[r+1]??0)+1,(o[r]??0)+1));n=o}return n.at(-1)??0}function Wr({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(o,r,l)=>typeof o=="number"?Number.isFinite(o)?[[r,o]]:[]:typeof o!="objec\
t"||o===null||Array.isArray(o)||l===8?[]:Object.entries(o).flatMap(([a,u])=>s(u,`${r}.${a}`,l+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Ao(e,t,n){
let[s,o]=[Math.floor(n/1e3),Wr(t)],r=e.at(-1)?.[0]??0;o.length===0||s<r||(s===r&&e.pop(),e.push([s,Object.fromEntries(o.slice(0,6))])>60&&e.shift())}var zi=3e3,No=1e3,Fu="This node has no values below $SYS, because its sys_interval is 0.";function Lo(e,t,n=""){let{rights:s}=be(),o=Ks(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,r]=B(0),
l=k=>{let v=o.topics.get(k)??{count:0,isRetained:!1,points:[]};return o.topics.delete(k),o.topics.set(k,v).size>zi&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),v},a=(k,v,T)=>Ao(
Object.assign(k,{payload:v,atMs:T}).points,v,T),u=e&&JSON.stringify([e,n]),f=Ct(u,3e4,async()=>{let k={filter:e??"",text:n,limit:No};if(!s.may_change){let{topics:C,total:E}=await ie("GET",rt("retained\
/topics",k));for(let F of C)l(F).isRetained=!0;return E}let v=rt("retained/messages",{...k,payload:Ht}),{messages:T,total:b}=await ie("GET",v);for(let C of T){let E=Object.assign(l(C.topic),{isRetained:!0});
(E.count===0||!t)&&a(E,Kt(C,Ht),Date.now()-(C.age_ms??0))}return b}),p=Ct(e&&Wi(e)?e:null,1e4,async()=>{let{values:k,missing:v}=await ie("GET","system-topics?scope=cluster");for(let[T,b]of Object.entries(
k))Gn(e??"",T)&&a(l(T),{text:b,size:b.length,isCut:!1},Date.now());return{missing:v,isOff:!("$SYS/broker/version"in k)}}),h=Ct(t?null:u,5e3,async()=>{let k=rt("top-topics",{scope:"cluster",seconds:2,limit:No}),
{topics:v,unlisted_max:T}=(await ie("GET",k)).by_messages;for(let{topic:b,count:C}of v)Gn(e??"",b)&&Un(b,n)&&(l(b).count+=C);return{isPartial:T>0}}),y=Ss(t&&e?{topic:e,payload:Ht}:null,k=>{let v=k.filter(
b=>b.event==="published");for(let b of v){let{topic:C="",retain:E,payload_size:F}=b;if(!o.topics.has(C)&&!Un(C,n))continue;let L=l(C);a(L,Kt(b,Ht),Date.now()),Object.assign(L,{count:L.count+1,isRetained:E?
F!==0:L.isRetained})}let T=v.filter(b=>Un(b.topic??"",n));o.latest=[...T.slice(-8).reverse(),...o.latest].slice(0,8),r(b=>b+1)}),_=f.data??0,x=[_>No&&`Of ${K(_)} retained topics, these are the first ${K(
No)}.`,o.hasForgotten&&`The page keeps the ${K(zi)} topics that it has seen last.`,h.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(k=>typeof k=="string");
return{...o,isCounted:h.data!==void 0,gaps:x,missing:p.data?.missing,error:(f.error??p.error)?.message??(p.data?.isOff?Fu:y)}}var Iu=3e3;function Xi(e,t,n,s,o){let{client:r,away:l,subscriptions:a,incidents:u}=e,f=u.find(E=>E.kind!=="denied"),p=f?`It was ${f.kind} ${Pt(f.at_ms)}: ${f.reason}.`:"";if(!r&&l)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${ht(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!r)return[{tone:"bad",text:"It has no session.",advice:p||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let h=[],y=(E,F,L)=>h.push({tone:E,text:F,advice:L}),_=Ue(r.queued+r.inflight,"message");r.connected?e.oldest_ms>Iu&&y("wa\
rn","It is far behind.",`It has not acknowledged ${_}, the oldest for ${$e(e.oldest_ms)}. It reads too slowly, or hangs.`):y("warn","It is not connected.",`${p} Its session keeps ${_}.`);let x=u.find(
E=>E.kind==="denied"&&E.at_ms>=(r.connected_ms??0)-1e3&&!a.some(({filter:F})=>E.reason.startsWith(`${F}: `)));x?y("bad","The access rules have denied a subscription.",`${x.reason}.`):a.length===0&&y("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&y("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:E,
denied:F}of n?[]:a.filter(L=>L.denied).slice(0,3))y("bad",`The access rules deny it ${/[+#]/.test(E)?"all or a part of ":""}${E}.`,`The reason: ${F}.`);let k=t.nodes.filter(St).map(E=>E.name);k.length>
0&&y("warn","Some publishers may be beyond a cut.",`Messages from ${vs(k)} come when the cluster is whole again.`);let v=n?[n]:s,T=a.length>0&&a.length===r.subscriptions,b=a.filter(({filter:E})=>v?.every(
F=>!Gn(E,F)));n&&T&&b.length===a.length&&y("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let C=n?[]:b.filter(E=>!E.denied&&!E.filter.startsWith("$SYS"));o&&C.length>0&&
y("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:E}of o?[]:C.slice(0,3)){let F=Vi(E,s??[]);r.queued+r.inflight===0&&(F||b.
length===a.length&&k.length===0)&&y("warn",`Its filter ${E} matches no topic in use.`,F?`The nearest one is ${F}. Letter case and each slash count.`:"Nothing that it matches is retained, or was publis\
hed while this page looked.")}return h.length===0&&!v&&y("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),h.length===0&&y("good","Nothing is in it\
s way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),h}var Vr=50,Ui="";function Gi(){let[e,t]=B(Ui);Ui=e;let n=At(e),{data:s,error:o}=Te(rt("search",{text:n,limit:Vr}),5e3),r=u=>i("a",{href:De("clients",u),children:u}),l=s?.clients.map(u=>[r(u.client),i(zr,
{client:u}),u.username,u.address,i(We,{name:u.node}),K(u.subscriptions),K(u.queued+u.inflight)]),a=s?.away.map(([u,f])=>[r(u),i(He,{tone:"bad",children:"beyond a cut"}),void 0,void 0,i(We,{name:f})]);
return i(ee,{title:"Clients",children:[i(Ee,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),i(ve,{text:o?.message}),s&&i(ue,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...a??[],...l??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||a?.length===Vr)&&i(z,{children:["These are the first ",Vr,". Type more t\
o find others."]}),n&&!s?.clients.some(u=>u.client===n)&&i(z,{children:["A client that is refused or gone has no session:"," ",i("a",{href:De("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),i(gt,{missing:s?.missing})]})}function zr({client:e}){return i(He,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var Bu=2048,Xr=20,Ro=e=>`clients/${encodeURIComponent(e)}`;function Ki({id:e}){let{overview:t}=be(),[n,s]=B(""),o=At(n),{data:r,error:l,refresh:a}=Te(rt(`${Ro(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:f,
gaps:p}=Lo(r?.subscriptions.length?"#":null,!1);if(!r)return i(ee,{title:e,children:i(ve,{text:l?.message})});let{client:h}=r,y=(k,v,T)=>async()=>(await ie(k,v,T),a(),"Done"),_=r.subscriptions.map(k=>[
i("code",{children:k.filter}),k.qos,k.denied?i(He,{tone:"bad",children:/[+#]/.test(k.filter)?"denied, or in part":"denied"}):i(He,{tone:"good",children:"allowed"})]),x=r.incidents.map(k=>[i("time",{children:zn(
k.at_ms)}),i(j,{children:[i("b",{children:[k.kind,":"]})," ",k.reason]}),i(We,{name:k.node})]);return i(j,{children:[i(ee,{title:e,aside:i("div",{class:"row actions",children:[h&&i(zr,{client:h}),i(de,
{disabled:!h?.connected,run:y("DELETE",`${Ro(e)}?scope=cluster&session=keep`),children:"Disconnect"}),i(de,{disabled:!h,confirm:`End the session of ${e}? Its messages are dropped.`,run:y("DELETE",`${Ro(
e)}?scope=cluster`),children:"End the session"}),i(de,{confirm:`Ban ${e} on all nodes?`,run:y("POST","bans",{client:e}),children:"Ban"})]}),children:[h&&i(Hu,{client:h}),i("ul",{class:"verdicts",children:Xi(
r,t,o,f?[...u.keys()]:void 0,p.length>0).map(({tone:k,text:v,advice:T})=>i(Mn,{tone:k,text:v,children:T},v))}),i("div",{class:"question",children:i(Ee,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),i(gt,{missing:r.missing})]}),i("div",{class:"columns",children:[i("div",{class:"page",children:[i(ee,{title:"Subscriptions",children:[i(ue,{columns:["F\
ilter","QoS","Access"],rows:_,empty:"None is known."}),h&&h.subscriptions>_.length&&i(z,{children:["These are the first ",_.length," of ",K(h.subscriptions),"."]})]}),i(ee,{title:"Latest disconnects a\
nd refusals",children:i(ue,{columns:["Time","Reason","Node"],rows:x,empty:"None lately."})})]}),i(ee,{title:"Backlog",aside:h&&i("small",{children:[K(h.inflight)," sent, ",K(h.queued)," queued"]}),children:i(
gn,{children:r.away?i(z,{children:"Its node cannot be asked."}):i(Ju,{id:e,count:h?h.inflight+h.queued:0})})})]}),i(Wu,{id:e})]})}function Hu({client:e}){return i(ln,{of:[["Node",i(We,{name:e.node})],
["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&Pt(e.connected_ms??e.disconnected_ms??
0)],["Session lasts",e.session_expiry_secs?$e(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&i(We,{name:e.copy})]]})}function Ju({id:e,count:t}){let s=(Te(`${Ro(e)}/messages`,3e3).data?.
messages??[]).map(o=>[i("a",{href:De("topics",o.topic),children:o.topic}),i(an,{...Kt(o,Bu)}),o.age_ms===null?void 0:$e(o.age_ms)]);return i(j,{children:[i(ue,{columns:["Topic","Payload","#Age"],rows:s,
empty:"No message waits."}),s.length>0&&t>s.length&&i(z,{children:["These are the oldest ",s.length," of ",K(t),"."]})]})}function Wu({id:e}){let[t,n]=B([]),[s,o]=B(!1),r=Ss(s||!be().rights.may_change?
null:{client:e,payload:Ht},u=>n(f=>[...u.filter(p=>p.event!=="found").reverse(),...f].slice(0,Xr))),l=u=>[u.topic,u.filters,u.reasons,u.details?.why].flat().filter(Boolean).join(" "),a=t.map(u=>[i("ti\
me",{children:zn(u.at_ms)}),i("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),i(j,{children:[i("code",{children:l(u)})," ",u.payload&&i(an,{...Kt(u,Ht)},u.number)]})]);return i(ee,
{title:"Live trace",aside:i(de,{run:async()=>o(!s),children:s?"Go on":"Pause"}),children:i(gn,{children:[i(ve,{text:r}),i(ue,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."}),
a.length===Xr&&i(z,{children:["These are the latest ",Xr,": ",i("code",{children:"rumormq trace"})," prints all."]})]})})}var Vu="uplot",zu="u-hz",Xu="u-vt",Uu="u-title",Gu="u-wrap",Ku="u-under",qu="u-over",ju="u-axis",jn="u-off",Yu="u-select",Qu="u-cursor-x",Zu="u-cursor-y",ef="u-cursor-pt",tf="u-legend",nf="u-live",sf="\
u-inline",of="u-series",rf="u-marker",qi="u-label",lf="u-value",js="width",Ys="height";var ji="bottom",xs="left",Ur="right",cl="#000",Yi=cl+"0",Gr="mousemove",Qi="mousedown",Kr="mouseup",Zi="mouseenter",ea="mouseleave",ta="dblclick",af="resize",cf="scroll",na="change",Io="dppxchange",ul="\
--",Ns=typeof window<"u",Zr=Ns?document:null,Es=Ns?window:null,uf=Ns?navigator:null,he,Do;function el(){let e=devicePixelRatio;he!=e&&(he=e,Do&&nl(na,Do,el),Do=matchMedia(`(min-resolution: ${he-.001}d\
ppx) and (max-resolution: ${he+.001}dppx)`),Yn(na,Do,el),Es.dispatchEvent(new CustomEvent(Io)))}function Nt(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function tl(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Ae(e,t,n){e.style[t]=n+"px"}function qt(e,t,n,s){let o=Zr.createElement(e);return t!=null&&Nt(o,t),n?.insertBefore(o,s),o}function Jt(e,t){return qt("div",e,t)}var sa=new WeakMap;
function cn(e,t,n,s,o){let r="translate("+t+"px,"+n+"px)",l=sa.get(e);r!=l&&(e.style.transform=r,sa.set(e,r),t<0||n<0||t>s||n>o?Nt(e,jn):tl(e,jn))}var oa=new WeakMap;function ra(e,t,n){let s=t+n,o=oa.
get(e);s!=o&&(oa.set(e,s),e.style.background=t,e.style.borderColor=n)}var la=new WeakMap;function ia(e,t,n,s){let o=t+""+n,r=la.get(e);o!=r&&(la.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var fl={passive:!0},ff={...fl,capture:!0};function Yn(e,t,n,s){t.addEventListener(e,n,s?ff:fl)}function nl(e,t,n,s){t.removeEventListener(e,n,
fl)}Ns&&el();function jt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let r=s<=2147483647;for(;s-n>1;)o=r?n+s>>1:Lt((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function Oa(e){return(n,s,o)=>{let r=-1,l=-1;
for(let a=s;a<=o;a++)if(e(n[a])){r=a;break}for(let a=o;a>=s;a--)if(e(n[a])){l=a;break}return[r,l]}}var $a=e=>e!=null,Fa=e=>e!=null&&e>0,Jo=Oa($a),mf=Oa(Fa);function pf(e,t,n,s=0,o=!1){let r=o?mf:Jo,l=o?
Fa:$a;[t,n]=r(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let f=t;f<=n;f++){let p=e[f];l(p)&&(p<a?a=p:p>u&&(u=p))}return[a??Se,u??-Se]}function Wo(e,t,n,s){
let o=ua(e),r=ua(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let l=n==10?yn:Ia,a=o==1?Lt:Wt,u=r==1?Wt:Lt,f=a(l(Ke(e))),p=u(l(Ke(t))),h=Ms(n,f),y=Ms(n,p);return n==10&&(f<0&&(h=ke(h,-f)),p<0&&(y=ke(y,-p))),
s||n==2?(e=h*o,t=y*r):(e=Wa(e,h),t=Vo(t,y)),[e,t]}function ml(e,t,n,s){let o=Wo(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var pl=.1,aa={mode:3,pad:pl},Zs={pad:0,soft:null,mode:0},df={min:Zs,max:Zs};
function Bo(e,t,n,s){return zo(n)?ca(e,t,n):(Zs.pad=n,Zs.soft=s?0:null,Zs.mode=s?3:0,ca(e,t,df))}function fe(e,t){return e??t}function hf(e,t,n){for(t=fe(t,0),n=fe(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function ca(e,t,n){let s=n.min,o=n.max,r=fe(s.pad,0),l=fe(o.pad,0),a=fe(s.hard,-Se),u=fe(o.hard,Se),f=fe(s.soft,Se),p=fe(o.soft,-Se),h=fe(s.mode,0),y=fe(o.mode,0),_=t-e,x=yn(_),k=_t(Ke(e),
Ke(t)),v=yn(k),T=Ke(v-x);(_<1e-24||T>10)&&(_=0,(e==0||t==0)&&(_=1e-24,h==2&&f!=Se&&(r=0),y==2&&p!=-Se&&(l=0)));let b=_||k||1e3,C=yn(b),E=Ms(10,Lt(C)),F=b*(_==0?e==0?.1:1:r),L=ke(Wa(e-F,E/10),24),Q=e>=
f&&(h==1||h==3&&L<=f||h==2&&L>=f)?f:Se,U=_t(a,L<Q&&e>=Q?Q:Yt(Q,L)),ne=b*(_==0?t==0?.1:1:l),X=ke(Vo(t+ne,E/10),24),N=t<=p&&(y==1||y==3&&X>=p||y==2&&X<=p)?p:-Se,G=Yt(u,X>N&&t<=N?N:_t(N,X));return U==G&&
U==0&&(G=100),[U,G]}var gf=new Intl.NumberFormat(Ns?uf.language:"en-US"),dl=e=>gf.format(e),Rt=Math,Fo=Rt.PI,Ke=Rt.abs,Lt=Rt.floor,Ge=Rt.round,Wt=Rt.ceil,Yt=Rt.min,_t=Rt.max,Ms=Rt.pow,ua=Rt.sign,yn=Rt.
log10,Ia=Rt.log2,_f=(e,t=1)=>Rt.sinh(e)*t,qr=(e,t=1)=>Rt.asinh(e/t),Se=1/0;function fa(e){return(yn((e^e>>31)-(e>>31))|0)+1}function sl(e,t,n){return Yt(_t(e,t),n)}function Ba(e){return typeof e=="fun\
ction"}function re(e){return Ba(e)?e:()=>e}var yf=()=>{},Ha=e=>e,Ja=(e,t)=>t,wf=e=>null,ma=e=>!0,pa=(e,t)=>e==t,bf=/\.\d*?(?=9{6,}|0{6,})/gm,Qn=e=>{if(za(e)||Cn.has(e))return e;let t=`${e}`,n=t.match(
bf);if(n==null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,r]=t.split("e");return+`${Qn(o)}e${r}`}return ke(e,s)};function Kn(e,t){return Qn(ke(Qn(e/t))*t)}function Vo(e,t){return Qn(Wt(
Qn(e/t))*t)}function Wa(e,t){return Qn(Lt(Qn(e/t))*t)}function ke(e,t=0){if(za(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Ge(s)/n}var Cn=new Map;function Va(e){return((""+e).split(".")[1]||
"").length}function to(e,t,n,s){let o=[],r=s.map(Va);for(let l=t;l<n;l++){let a=Ke(l),u=ke(Ms(e,l),a);for(let f=0;f<s.length;f++){let p=e==10?+`${s[f]}e${l}`:s[f]*u,h=(l>=0?0:a)+(l>=r[f]?0:r[f]),y=e==
10?p:ke(p,h);o.push(y),Cn.set(y,h)}}return o}var eo={},hl=[],Ps=[null,null],Pn=Array.isArray,za=Number.isInteger,vf=e=>e===void 0;function da(e){return typeof e=="string"}function zo(e){let t=!1;if(e!=
null){let n=e.constructor;t=n==null||n==Object}return t}function Sf(e){return e!=null&&typeof e=="object"}var kf=Object.getPrototypeOf(Uint8Array),Xa="__proto__";function Cs(e,t=zo){let n;if(Pn(e)){let s=e.
find(o=>o!=null);if(Pn(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=Cs(e[o],t)}else n=e.slice()}else if(e instanceof kf)n=e.slice();else if(t(e)){n={};for(let s in e)s!=Xa&&(n[s]=Cs(e[s],
t))}else n=e;return n}function Ve(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=Xa&&(zo(e[o])?Ve(e[o],Cs(s[o])):e[o]=Cs(s[o]))}return e}var xf=0,Tf=1,Ef=2;function Mf(e,t,n){
for(let s=0,o,r=-1;s<t.length;s++){let l=t[s];if(l>r){for(o=l-1;o>=0&&e[o]==null;)e[o--]=null;for(o=l+1;o<n&&e[o]==null;)e[r=o++]=null}}}function Pf(e,t){if(Nf(e)){let l=e[0].slice();for(let a=1;a<e.length;a++)
l.push(...e[a].slice(1));return Lf(l[0])||(l=Af(l)),l}let n=new Set;for(let l=0;l<e.length;l++){let u=e[l][0],f=u.length;for(let p=0;p<f;p++)n.add(u[p])}let s=[Array.from(n).sort((l,a)=>l-a)],o=s[0].length,
r=new Map;for(let l=0;l<o;l++)r.set(s[0][l],l);for(let l=0;l<e.length;l++){let a=e[l],u=a[0];for(let f=1;f<a.length;f++){let p=a[f],h=Array(o).fill(void 0),y=t?t[l][f]:Tf,_=[];for(let x=0;x<p.length;x++){
let k=p[x],v=r.get(u[x]);k===null?y!=xf&&(h[v]=k,y==Ef&&_.push(v)):h[v]=k}Mf(h,_,o),s.push(h)}}return s}var Cf=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Af(e){let t=e[0],
n=t.length,s=Array(n);for(let r=0;r<s.length;r++)s[r]=r;s.sort((r,l)=>t[r]-t[l]);let o=[];for(let r=0;r<e.length;r++){let l=e[r],a=Array(n);for(let u=0;u<n;u++)a[u]=l[s[u]];o.push(a)}return o}function Nf(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let r=0;r<n;r++)if(o[r]!=t[r])return!1}}return!0}function Lf(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let r=_t(1,Lt((o-s+1)/t));for(let l=e[s],a=s+r;a<=o;a+=r){let u=e[a];if(u!=null){if(u<=l)return!1;l=u}}return!0}var Ua=[
"January","February","March","April","May","June","July","August","September","October","November","December"],Ga=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function Ka(e){
return e.slice(0,3)}var Rf=Ga.map(Ka),Df=Ua.map(Ka),Of={MMMM:Ua,MMM:Df,WWWW:Ga,WWW:Rf};function qs(e){return(e<10?"0":"")+e}function $f(e){return(e<10?"00":e<100?"0":"")+e}var Ff={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>qs(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>qs(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>qs(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>qs(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>qs(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>$f(e.getMilliseconds())};function gl(e,t){t=t||Of;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?Ff[o[1]]:o[0]);return r=>{let l="";for(let a=0;a<n.length;a++)l+=typeof n[a]=="string"?n[a]:n[a](r,t);return l}}var If=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Bf(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==If?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var qa=e=>e%1==0,Ho=[1,2,2.5,5],Hf=to(10,-32,0,Ho),ja=to(10,0,32,Ho),Jf=ja.filter(qa),qn=Hf.concat(ja),_l=`
`,Ya="{YYYY}",ha=_l+Ya,Qa="{M}/{D}",Qs=_l+Qa,Oo=Qs+"/{YY}",Za="{aa}",Wf="{h}:{mm}",Ts=Wf+Za,ga=_l+Ts,_a=":{ss}",_e=null;function ec(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,r=o*30,l=o*365,u=(e==1?to(10,0,3,
Ho).filter(qa):to(10,-3,0,Ho)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,r,r*2,r*3,r*4,r*6,l,l*2,l*5,l*10,l*25,l*50,l*100]),
f=[[l,Ya,_e,_e,_e,_e,_e,_e,1],[o*28,"{MMM}",ha,_e,_e,_e,_e,_e,1],[o,Qa,ha,_e,_e,_e,_e,_e,1],[s,"{h}"+Za,Oo,_e,Qs,_e,_e,_e,1],[n,Ts,Oo,_e,Qs,_e,_e,_e,1],[t,_a,Oo+" "+Ts,_e,Qs+" "+Ts,_e,ga,_e,1],[e,_a+"\
.{fff}",Oo+" "+Ts,_e,Qs+" "+Ts,_e,ga,_e,1]];function p(h){return(y,_,x,k,v,T)=>{let b=[],C=v>=l,E=v>=r&&v<l,F=h(x),L=ke(F*e,3),Q=jr(F.getFullYear(),C?0:F.getMonth(),E||C?1:F.getDate()),U=ke(Q*e,3);if(E||
C){let ne=E?v/r:0,X=C?v/l:0,N=L==U?L:ke(jr(Q.getFullYear()+X,Q.getMonth()+ne,1)*e,3),G=new Date(Ge(N/e)),D=G.getFullYear(),Y=G.getMonth();for(let V=0;N<=k;V++){let le=jr(D+X*V,Y+ne*V,1),W=le-h(ke(le*e,
3));N=ke((+le+W)*e,3),N<=k&&b.push(N)}}else{let ne=v>=o?o:v,X=Lt(x)-Lt(L),N=U+X+Vo(L-U,ne);b.push(N);let G=h(N),D=G.getHours()+G.getMinutes()/n+G.getSeconds()/s,Y=v/s,V=y.axes[_]._space,le=T/V;for(;N=
ke(N+v,e==1?0:3),!(N>k);)if(Y>1){let W=Lt(ke(D+Y,6))%24,ae=h(N).getHours()-W;ae>1&&(ae=-1),N-=ae*s,D=(D+Y)%24;let ye=b[b.length-1];ke((N-ye)/v,3)*le>=.7&&b.push(N)}else b.push(N)}return b}}return[u,f,
p]}var[Vf,zf,Xf]=ec(1),[Uf,Gf,Kf]=ec(.001);to(2,-53,53,[1]);function ya(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function wa(e,t){return(n,s,o,r,l)=>{let a=t.
find(x=>l>=x[0])||t[t.length-1],u,f,p,h,y,_;return s.map(x=>{let k=e(x),v=k.getFullYear(),T=k.getMonth(),b=k.getDate(),C=k.getHours(),E=k.getMinutes(),F=k.getSeconds(),L=v!=u&&a[2]||T!=f&&a[3]||b!=p&&
a[4]||C!=h&&a[5]||E!=y&&a[6]||F!=_&&a[7]||a[1];return u=v,f=T,p=b,h=C,y=E,_=F,L(k)})}}function qf(e,t){let n=gl(t);return(s,o,r,l,a)=>o.map(u=>n(e(u)))}function jr(e,t,n){return new Date(e,t,n)}function ba(e,t){
return t(e)}var jf="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function va(e,t){return(n,s,o,r)=>r==null?ul:t(e(s))}function Yf(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,
t):null}function Qf(e,t){return e.series[t].fill(e,t)}var Zf={show:!0,live:!0,isolate:!1,mount:yf,markers:{show:!0,width:2,stroke:Yf,fill:Qf,dash:"solid"},idx:null,idxs:null,values:[]};function em(e,t){
let n=e.cursor.points,s=Jt(),o=n.size(e,t);Ae(s,js,o),Ae(s,Ys,o);let r=o/-2;Ae(s,"marginLeft",r),Ae(s,"marginTop",r);let l=n.width(e,t,o);return l&&Ae(s,"borderWidth",l),s}function tm(e,t){let n=e.series[t].
points;return n._fill||n._stroke}function nm(e,t){let n=e.series[t].points;return n._stroke||n._fill}function sm(e,t){return e.series[t].points.size}var Yr=[0,0];function om(e,t,n){return Yr[0]=t,Yr[1]=
n,Yr}function $o(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function Qr(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var rm={show:!0,x:!0,y:!0,lock:!1,move:om,points:{one:!1,show:em,
size:sm,width:0,stroke:nm,fill:tm},bind:{mousedown:$o,mouseup:$o,click:$o,dblclick:$o,mousemove:Qr,mouseleave:Qr,mouseenter:Qr},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),
t.stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},tc={show:!0,
stroke:"rgba(0,0,0,0.07)",width:2},yl=Ve({},tc,{filter:Ja}),nc=Ve({},yl,{size:10}),sc=Ve({},tc,{show:!1}),wl='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", s\
ans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',oc="bold "+wl,rc=1.5,Sa={show:!0,scale:"x",stroke:cl,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:oc,
side:2,grid:yl,ticks:nc,border:sc,font:wl,lineGap:rc,rotate:0},lm="Value",im="Time",ka={show:!0,scale:"x",auto:!1,sorted:1,min:Se,max:-Se,idxs:[]};function am(e,t,n,s,o){return t.map(r=>r==null?"":dl(
r))}function cm(e,t,n,s,o,r,l){let a=[],u=Cn.get(o)||0;n=l?n:ke(Vo(n,o),u);for(let f=n;f<=s;f=ke(f+o,u))a.push(Object.is(f,-0)?0:f);return a}function ol(e,t,n,s,o,r,l){let a=[],u=e.scales[e.axes[t].scale].
log,f=u==10?yn:Ia,p=Lt(f(n));o=Ms(u,p),u==10&&(o=qn[jt(o,qn)]);let h=n,y=o*u;u==10&&(y=qn[jt(y,qn)]);do a.push(h),h=h+o,u==10&&!Cn.has(h)&&(h=ke(h,Cn.get(o))),h>=y&&(o=h,y=o*u,u==10&&(y=qn[jt(y,qn)]));while(h<=
s);return a}function um(e,t,n,s,o,r,l){let u=e.scales[e.axes[t].scale].asinh,f=s>u?ol(e,t,_t(u,n),s,o):[u],p=s>=0&&n<=0?[0]:[];return(n<-u?ol(e,t,_t(u,-s),-n,o):[u]).reverse().map(y=>-y).concat(p,f)}var lc=/./,
fm=/[12357]/,mm=/[125]/,xa=/1/,rl=(e,t,n,s)=>e.map((o,r)=>t==4&&o==0||r%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function pm(e,t,n,s,o){let r=e.axes[n],l=r.scale,a=e.scales[l],u=e.valToPos,f=r.
_space,p=u(10,l),h=u(9,l)-p>=f?lc:u(7,l)-p>=f?fm:u(5,l)-p>=f?mm:xa;if(h==xa){let y=Ke(u(1,l)-p);if(y<f)return rl(t.slice().reverse(),a.distr,h,Wt(f/y)).reverse()}return rl(t,a.distr,h,1)}function dm(e,t,n,s,o){
let r=e.axes[n],l=r.scale,a=r._space,u=e.valToPos,f=Ke(u(1,l)-u(2,l));return f<a?rl(t.slice().reverse(),3,lc,Wt(a/f)).reverse():t}function hm(e,t,n,s){return s==null?ul:t==null?"":dl(t)}var Ta={show:!0,
scale:"y",stroke:cl,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:oc,side:3,grid:yl,ticks:nc,border:sc,font:wl,lineGap:rc,rotate:0};function gm(e,t){let n=3+(e||1)*2;return ke(n*t,
3)}function _m(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],r=e.valToPos(o[s[0]],n,!0),l=e.valToPos(o[s[1]],n,!0),a=Ke(l-r),u=e.series[t],f=a/(u.points.space*he);return s[1]-s[0]<=f}var Ea={scale:null,
auto:!0,sorted:0,min:Se,max:-Se},ic=(e,t,n,s,o)=>o,Ma={show:!0,auto:!0,sorted:0,gaps:ic,alpha:1,facets:[Ve({},Ea,{scale:"x"}),Ve({},Ea,{scale:"y"})]},Pa={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:ic,alpha:1,points:{show:_m,filter:null},values:null,min:Se,max:-Se,idxs:[],path:null,clip:null};function ym(e,t,n,s,o){return n/10}var ac={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},wm=Ve({},ac,{time:!1,ori:1}),Ca={};function cc(e,t){let n=Ca[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,r,l,a,u,f){for(let p=0;p<
n.plots.length;p++)n.plots[p]!=o&&n.plots[p].pub(s,o,r,l,a,u,f)}},e!=null&&(Ca[e]=n)),n}var As=1,ll=2;function Zn(e,t,n){let s=e.mode,o=e.series[t],r=s==2?e._data[t]:e._data,l=e.scales,a=e.bbox,u=r[0],
f=s==2?r[1]:r[t],p=s==2?l[o.facets[0].scale]:l[e.series[0].scale],h=s==2?l[o.facets[1].scale]:l[o.scale],y=a.left,_=a.top,x=a.width,k=a.height,v=e.valToPosH,T=e.valToPosV;return p.ori==0?n(o,u,f,p,h,v,
T,y,_,x,k,Uo,Ls,Ko,fc,pc):n(o,u,f,p,h,T,v,_,y,k,x,Go,Rs,Sl,mc,dc)}function bl(e,t){let n=0,s=0,o=fe(e.bands,hl);for(let r=0;r<o.length;r++){let l=o[r];l.series[0]==t?n=l.dir:l.series[1]==t&&(l.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function bm(e,t,n,s,o){let r=e.mode,l=e.series[t],a=r==2?l.facets[1].scale:l.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function wn(e,t,n,s,o,r){return Zn(e,t,(l,a,u,f,p,h,y,_,x,k,v)=>{let T=l.pxRound,b=f.dir*(f.ori==0?1:-1),C=f.ori==0?Ls:Rs,E,F;b==1?(E=n,F=s):(E=s,F=n);let L=T(h(a[E],f,k,_)),Q=T(y(u[E],p,v,x)),U=T(
h(a[F],f,k,_)),ne=T(y(r==1?p.max:p.min,p,v,x)),X=new Path2D(o);return C(X,U,ne),C(X,L,ne),C(X,L,Q),X})}function Xo(e,t,n,s,o,r){let l=null;if(e.length>0){l=new Path2D;let a=t==0?Ko:Sl,u=n;for(let h=0;h<
e.length;h++){let y=e[h];if(y[1]>y[0]){let _=y[0]-u;_>0&&a(l,u,s,_,s+r),u=y[1]}}let f=n+o-u,p=10;f>0&&a(l,u,s-p/2,f,s+r+p)}return l}function vm(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function vl(e,t,n,s,o,r,l){let a=[],u=e.length;for(let f=o==1?n:s;f>=n&&f<=s;f+=o)if(t[f]===null){let h=f,y=f;if(o==1)for(;++f<=s&&t[f]===null;)y=f;else for(;--f>=n&&t[f]===null;)y=f;let _=r(e[h]),x=y==
h?_:r(e[y]),k=h-o;_=l<=0&&k>=0&&k<u?r(e[k]):_;let T=y+o;x=l>=0&&T>=0&&T<u?r(e[T]):x,x>=_&&a.push([_,x])}return a}function Aa(e){return e==0?Ha:e==1?Ge:t=>Kn(t,e)}function uc(e){let t=e==0?Uo:Go,n=e==0?
(o,r,l,a,u,f)=>{o.arcTo(r,l,a,u,f)}:(o,r,l,a,u,f)=>{o.arcTo(l,r,u,a,f)},s=e==0?(o,r,l,a,u)=>{o.rect(r,l,a,u)}:(o,r,l,a,u)=>{o.rect(l,r,u,a)};return(o,r,l,a,u,f=0,p=0)=>{f==0&&p==0?s(o,r,l,a,u):(f=Yt(f,
a/2,u/2),p=Yt(p,a/2,u/2),t(o,r+f,l),n(o,r+a,l,r+a,l+u,f),n(o,r+a,l+u,r,l+u,p),n(o,r,l+u,r,l,p),n(o,r,l,r+a,l,f),o.closePath())}}var Uo=(e,t,n)=>{e.moveTo(t,n)},Go=(e,t,n)=>{e.moveTo(n,t)},Ls=(e,t,n)=>{
e.lineTo(t,n)},Rs=(e,t,n)=>{e.lineTo(n,t)},Ko=uc(0),Sl=uc(1),fc=(e,t,n,s,o,r)=>{e.arc(t,n,s,o,r)},mc=(e,t,n,s,o,r)=>{e.arc(n,t,s,o,r)},pc=(e,t,n,s,o,r,l)=>{e.bezierCurveTo(t,n,s,o,r,l)},dc=(e,t,n,s,o,r,l)=>{
e.bezierCurveTo(n,t,o,s,l,r)};function hc(e){return(t,n,s,o,r)=>Zn(t,n,(l,a,u,f,p,h,y,_,x,k,v)=>{let{pxRound:T,points:b}=l,C,E;f.ori==0?(C=Uo,E=fc):(C=Go,E=mc);let F=ke(b.width*he,3),L=(b.size-b.width)/
2*he,Q=ke(L*2,3),U=new Path2D,ne=new Path2D,{left:X,top:N,width:G,height:D}=t.bbox;Ko(ne,X-Q,N-Q,G+Q*2,D+Q*2);let Y=V=>{if(u[V]!=null){let le=T(h(a[V],f,k,_)),W=T(y(u[V],p,v,x));C(U,le+L,W),E(U,le,W,L,
0,Fo*2)}};if(r)r.forEach(Y);else for(let V=s;V<=o;V++)Y(V);return{stroke:F>0?U:null,fill:U,clip:ne,flags:As|ll}})}function gc(e){return(t,n,s,o,r,l)=>{s!=o&&(r!=s&&l!=s&&e(t,n,s),r!=o&&l!=o&&e(t,n,o),
e(t,n,l))}}var Sm=gc(Ls),km=gc(Rs);function _c(e){let t=fe(e?.alignGaps,0);return(n,s,o,r)=>Zn(n,s,(l,a,u,f,p,h,y,_,x,k,v)=>{[o,r]=Jo(u,o,r);let T=l.pxRound,b=D=>T(h(D,f,k,_)),C=D=>T(y(D,p,v,x)),E,F;f.
ori==0?(E=Ls,F=Sm):(E=Rs,F=km);let L=f.dir*(f.ori==0?1:-1),Q={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:As},U=Q.stroke,ne=!1;if(r-o>=k*4){let D=H=>n.posToVal(H,f.key,!0),Y=null,V=null,
le,W,yt,Ne=b(a[L==1?o:r]),ae=b(a[o]),ye=b(a[r]),se=D(L==1?ae+1:ye-1);for(let H=L==1?o:r;H>=o&&H<=r;H+=L){let ze=a[H],Le=(L==1?ze<se:ze>se)?Ne:b(ze),ge=u[H];Le==Ne?ge!=null?(W=ge,Y==null?(E(U,Le,C(W)),
le=Y=V=W):W<Y?Y=W:W>V&&(V=W)):ge===null&&(ne=!0):(Y!=null&&F(U,Ne,C(Y),C(V),C(le),C(W)),ge!=null?(W=ge,E(U,Le,C(W)),Y=V=le=W):(Y=V=null,ge===null&&(ne=!0)),Ne=Le,se=D(Ne+L))}Y!=null&&Y!=V&&yt!=Ne&&F(U,
Ne,C(Y),C(V),C(le),C(W))}else for(let D=L==1?o:r;D>=o&&D<=r;D+=L){let Y=u[D];Y===null?ne=!0:Y!=null&&E(U,b(a[D]),C(Y))}let[N,G]=bl(n,s);if(l.fill!=null||N!=0){let D=Q.fill=new Path2D(U),Y=l.fillTo(n,s,
l.min,l.max,N),V=C(Y),le=b(a[o]),W=b(a[r]);L==-1&&([W,le]=[le,W]),E(D,W,V),E(D,le,V)}if(!l.spanGaps){let D=[];ne&&D.push(...vl(a,u,o,r,L,b,t)),Q.gaps=D=l.gaps(n,s,o,r,D),Q.clip=Xo(D,f.ori,_,x,k,v)}return G!=
0&&(Q.band=G==2?[wn(n,s,o,r,U,-1),wn(n,s,o,r,U,1)]:wn(n,s,o,r,U,G)),Q})}function xm(e){let t=fe(e.align,1),n=fe(e.ascDesc,!1),s=fe(e.alignGaps,0),o=fe(e.extend,!1);return(r,l,a,u)=>Zn(r,l,(f,p,h,y,_,x,k,v,T,b,C)=>{
[a,u]=Jo(h,a,u);let E=f.pxRound,{left:F,width:L}=r.bbox,Q=ae=>E(x(ae,y,b,v)),U=ae=>E(k(ae,_,C,T)),ne=y.ori==0?Ls:Rs,X={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:As},N=X.stroke,G=y.
dir*(y.ori==0?1:-1),D=U(h[G==1?a:u]),Y=Q(p[G==1?a:u]),V=Y,le=Y;o&&t==-1&&(le=F,ne(N,le,D)),ne(N,Y,D);for(let ae=G==1?a:u;ae>=a&&ae<=u;ae+=G){let ye=h[ae];if(ye==null)continue;let se=Q(p[ae]),H=U(ye);t==
1?ne(N,se,D):ne(N,V,H),ne(N,se,H),D=H,V=se}let W=V;o&&t==1&&(W=F+L,ne(N,W,D));let[yt,Ne]=bl(r,l);if(f.fill!=null||yt!=0){let ae=X.fill=new Path2D(N),ye=f.fillTo(r,l,f.min,f.max,yt),se=U(ye);ne(ae,W,se),
ne(ae,le,se)}if(!f.spanGaps){let ae=[];ae.push(...vl(p,h,a,u,G,Q,s));let ye=f.width*he/2,se=n||t==1?ye:-ye,H=n||t==-1?-ye:ye;ae.forEach(ze=>{ze[0]+=se,ze[1]+=H}),X.gaps=ae=f.gaps(r,l,a,u,ae),X.clip=Xo(
ae,y.ori,v,T,b,C)}return Ne!=0&&(X.band=Ne==2?[wn(r,l,a,u,N,-1),wn(r,l,a,u,N,1)]:wn(r,l,a,u,N,Ne)),X})}function Na(e,t,n,s,o,r,l=Se){if(e.length>1){let a=null;for(let u=0,f=1/0;u<e.length;u++)if(t[u]!==
void 0){if(a!=null){let p=Ke(e[u]-e[a]);p<f&&(f=p,l=Ke(n(e[u],s,o,r)-n(e[a],s,o,r)))}a=u}}return l}function Tm(e){e=e||eo;let t=fe(e.size,[.6,Se,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:
typeof o=="number"?[o,0]:o;let r=re(o),l=1-t[0],a=fe(t[1],Se),u=fe(t[2],1),f=fe(e.disp,eo),p=fe(e.each,_=>{}),{fill:h,stroke:y}=f;return(_,x,k,v)=>Zn(_,x,(T,b,C,E,F,L,Q,U,ne,X,N)=>{let G=T.pxRound,D=n,
Y=s*he,V=a*he,le=u*he,W,yt;E.ori==0?[W,yt]=r(_,x):[yt,W]=r(_,x);let Ne=E.dir*(E.ori==0?1:-1),ae=E.ori==0?Ko:Sl,ye=E.ori==0?p:($,xe,Xe,ss,Rn,Zt,Dn)=>{p($,xe,Xe,Rn,ss,Dn,Zt)},se=fe(_.bands,hl).find($=>$.
series[0]==x),H=se!=null?se.dir:0,ze=T.fillTo(_,x,T.min,T.max,H),at=G(Q(ze,F,N,ne)),Le,ge,Vt,kt=X,Oe=G(T.width*he),Qt=!1,fn=null,Dt=null,bn=null,es=null;h!=null&&(Oe==0||y!=null)&&(Qt=!0,fn=h.values(_,
x,k,v),Dt=new Map,new Set(fn).forEach($=>{$!=null&&Dt.set($,new Path2D)}),Oe>0&&(bn=y.values(_,x,k,v),es=new Map,new Set(bn).forEach($=>{$!=null&&es.set($,new Path2D)})));let{x0:ts,size:Fs}=f;if(ts!=null&&
Fs!=null){D=1,b=ts.values(_,x,k,v),ts.unit==2&&(b=b.map(Xe=>_.posToVal(U+Xe*X,E.key,!0)));let $=Fs.values(_,x,k,v);Fs.unit==2?ge=$[0]*X:ge=L($[0],E,X,U)-L(0,E,X,U),kt=Na(b,C,L,E,X,U,kt),Vt=kt-ge+Y}else
kt=Na(b,C,L,E,X,U,kt),Vt=kt*l+Y,ge=kt-Vt;Vt<1&&(Vt=0),Oe>=ge/2&&(Oe=0),Vt<5&&(G=Ha);let io=Vt>0,Nn=kt-Vt-(io?Oe:0);ge=G(sl(Nn,le,V)),Le=(D==0?ge/2:D==Ne?0:ge)-D*Ne*((D==0?Y/2:0)+(io?Oe/2:0));let ct={stroke:null,
fill:null,clip:null,band:null,gaps:null,flags:0},ns=Qt?null:new Path2D,mn=null;if(se!=null)mn=_.data[se.series[1]];else{let{y0:$,y1:xe}=f;$!=null&&xe!=null&&(C=xe.values(_,x,k,v),mn=$.values(_,x,k,v))}
let Ln=W*ge,te=yt*ge;for(let $=Ne==1?k:v;$>=k&&$<=v;$+=Ne){let xe=C[$];if(xe==null)continue;if(mn!=null){let wt=mn[$]??0;if(xe-wt==0)continue;at=Q(wt,F,N,ne)}let Xe=E.distr!=2||f!=null?b[$]:$,ss=L(Xe,
E,X,U),Rn=Q(fe(xe,ze),F,N,ne),Zt=G(ss-Le),Dn=G(_t(Rn,at)),xt=G(Yt(Rn,at)),Ot=Dn-xt;if(xe!=null){let wt=xe<0?te:Ln,zt=xe<0?Ln:te;Qt?(Oe>0&&bn[$]!=null&&ae(es.get(bn[$]),Zt,xt+Lt(Oe/2),ge,_t(0,Ot-Oe),wt,
zt),fn[$]!=null&&ae(Dt.get(fn[$]),Zt,xt+Lt(Oe/2),ge,_t(0,Ot-Oe),wt,zt)):ae(ns,Zt,xt+Lt(Oe/2),ge,_t(0,Ot-Oe),wt,zt),ye(_,x,$,Zt-Oe/2,xt,ge+Oe,Ot)}}return Oe>0?ct.stroke=Qt?es:ns:Qt||(ct._fill=T.width==
0?T._fill:T._stroke??T._fill,ct.width=0),ct.fill=Qt?Dt:ns,ct})}function Em(e,t){let n=fe(t?.alignGaps,0);return(s,o,r,l)=>Zn(s,o,(a,u,f,p,h,y,_,x,k,v,T)=>{[r,l]=Jo(f,r,l);let b=a.pxRound,C=W=>b(y(W,p,
v,x)),E=W=>b(_(W,h,T,k)),F,L,Q;p.ori==0?(F=Uo,Q=Ls,L=pc):(F=Go,Q=Rs,L=dc);let U=p.dir*(p.ori==0?1:-1),ne=C(u[U==1?r:l]),X=ne,N=[],G=[];for(let W=U==1?r:l;W>=r&&W<=l;W+=U)if(f[W]!=null){let Ne=u[W],ae=C(
Ne);N.push(X=ae),G.push(E(f[W]))}let D={stroke:e(N,G,F,Q,L,b),fill:null,clip:null,band:null,gaps:null,flags:As},Y=D.stroke,[V,le]=bl(s,o);if(a.fill!=null||V!=0){let W=D.fill=new Path2D(Y),yt=a.fillTo(
s,o,a.min,a.max,V),Ne=E(yt);Q(W,X,Ne),Q(W,ne,Ne)}if(!a.spanGaps){let W=[];W.push(...vl(u,f,r,l,U,C,n)),D.gaps=W=a.gaps(s,o,r,l,W),D.clip=Xo(W,p.ori,x,k,v,T)}return le!=0&&(D.band=le==2?[wn(s,o,r,l,Y,-1),
wn(s,o,r,l,Y,1)]:wn(s,o,r,l,Y,le)),D})}function Mm(e){return Em(Pm,e)}function Pm(e,t,n,s,o,r){let l=e.length;if(l<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),l==2)s(a,e[1],t[1]);else{let u=Array(
l),f=Array(l-1),p=Array(l-1),h=Array(l-1);for(let y=0;y<l-1;y++)p[y]=t[y+1]-t[y],h[y]=e[y+1]-e[y],f[y]=p[y]/h[y];u[0]=f[0];for(let y=1;y<l-1;y++)f[y]===0||f[y-1]===0||f[y-1]>0!=f[y]>0?u[y]=0:(u[y]=3*(h[y-
1]+h[y])/((2*h[y]+h[y-1])/f[y-1]+(h[y]+2*h[y-1])/f[y]),isFinite(u[y])||(u[y]=0));u[l-1]=f[l-2];for(let y=0;y<l-1;y++)o(a,e[y]+h[y]/3,t[y]+u[y]*h[y]/3,e[y+1]-h[y]/3,t[y+1]-u[y+1]*h[y]/3,e[y+1],t[y+1])}
return a}var il=new Set;function La(){for(let e of il)e.syncRect(!0)}Ns&&(Yn(af,Es,La),Yn(cf,Es,La,!0),Yn(Io,Es,()=>{lt.pxRatio=he}));var Cm=_c(),Am=hc();function Ra(e,t,n,s){return(s?[e[0],e[1]].concat(
e.slice(2)):[e[0]].concat(e.slice(1))).map((r,l)=>al(r,l,t,n))}function Nm(e,t){return e.map((n,s)=>s==0?{}:Ve({},t,n))}function al(e,t,n,s){return Ve({},t==0?n:s,e)}function yc(e,t,n){return t==null?
Ps:[t,n]}var Lm=yc;function Rm(e,t,n){return t==null?Ps:Bo(t,n,pl,!0)}function wc(e,t,n,s){return t==null?Ps:Wo(t,n,e.scales[s].log,!1)}var Dm=wc;function bc(e,t,n,s){return t==null?Ps:ml(t,n,e.scales[s].
log,!1)}var Om=bc;function $m(e,t,n,s,o){let r=_t(fa(e),fa(t)),l=t-e,a=jt(o/s*l,n);do{let u=n[a],f=s*u/l;if(f>=o&&r+(u<5?Cn.get(u):0)<=17)return[u,f]}while(++a<n.length);return[0,0]}function Da(e){let t,
n;return e=e.replace(/(\d+)px/,(s,o)=>(t=Ge((n=+o)*he))+"px"),[e,t,n]}function Fm(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=ke(t[2]*he,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function lt(e,t,n){
let s={mode:fe(e.mode,1)},o=s.mode;function r(c,m,d,g){let w=m.valToPct(c);return g+d*(m.dir==-1?1-w:w)}function l(c,m,d,g){let w=m.valToPct(c);return g+d*(m.dir==-1?w:1-w)}function a(c,m,d,g){return m.
ori==0?r(c,m,d,g):l(c,m,d,g)}s.valToPosH=r,s.valToPosV=l;let u=!1;s.status=0;let f=s.root=Jt(Vu);if(e.id!=null&&(f.id=e.id),Nt(f,e.class),e.title){let c=Jt(Uu,f);c.textContent=e.title}let p=qt("canvas"),
h=s.ctx=p.getContext("2d"),y=Jt(Gu,f);Yn("click",y,c=>{c.target===x&&(Me!=ds||Re!=hs)&&ot.click(s,c)},!0);let _=s.under=Jt(Ku,y);y.appendChild(p);let x=s.over=Jt(qu,y);e=Cs(e);let k=+fe(e.pxAlign,1),v=Aa(
k);(e.plugins||[]).forEach(c=>{c.opts&&(e=c.opts(s,e)||e)});let T=e.ms||.001,b=s.series=o==1?Ra(e.series||[],ka,Pa,!1):Nm(e.series||[null],Ma),C=s.axes=Ra(e.axes||[],Sa,Ta,!0),E=s.scales={},F=s.bands=
e.bands||[];F.forEach(c=>{c.fill=re(c.fill||null),c.dir=fe(c.dir,-1)});let L=o==2?b[1].facets[0].scale:b[0].scale,Q={axes:ru,series:eu},U=(e.drawOrder||["axes","series"]).map(c=>Q[c]);function ne(c){let m=c.
distr==3?d=>yn(d>0?d:c.clamp(s,d,c.min,c.max,c.key)):c.distr==4?d=>qr(d,c.asinh):c.distr==100?d=>c.fwd(d):d=>d;return d=>{let g=m(d),{_min:w,_max:S}=c,M=S-w;return(g-w)/M}}function X(c){let m=E[c];if(m==
null){let d=(e.scales||eo)[c]||eo;if(d.from!=null){X(d.from);let g=Ve({},E[d.from],d,{key:c});g.valToPct=ne(g),E[c]=g}else{m=E[c]=Ve({},c==L?ac:wm,d),m.key=c;let g=m.time,w=m.range,S=Pn(w);if((c!=L||o==
2&&!g)&&(S&&(w[0]==null||w[1]==null)&&(w={min:w[0]==null?aa:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?aa:{mode:1,hard:w[1],soft:w[1]}},S=!1),!S&&zo(w))){let M=w;w=(P,A,R)=>A==null?Ps:Bo(A,R,M)}m.range=
re(w||(g?Lm:c==L?m.distr==3?Dm:m.distr==4?Om:yc:m.distr==3?wc:m.distr==4?bc:Rm)),m.auto=re(S?!1:m.auto),m.clamp=re(m.clamp||ym),m._min=m._max=null,m.valToPct=ne(m)}}}X("x"),X("y"),o==1&&b.forEach(c=>{
X(c.scale)}),C.forEach(c=>{X(c.scale)});for(let c in e.scales)X(c);let N=E[L],G=N.distr,D,Y;N.ori==0?(Nt(f,zu),D=r,Y=l):(Nt(f,Xu),D=l,Y=r);let V={};for(let c in E){let m=E[c];(m.min!=null||m.max!=null)&&
(V[c]={min:m.min,max:m.max},m.min=m.max=null)}let le=e.tzDate||(c=>new Date(Ge(c/T))),W=e.fmtDate||gl,yt=T==1?Xf(le):Kf(le),Ne=wa(le,ya(T==1?zf:Gf,W)),ae=va(le,ba(jf,W)),ye=[],se=s.legend=Ve({},Zf,e.legend),
H=s.cursor=Ve({},rm,{drag:{y:o==2}},e.cursor),ze=se.show,at=H.show,Le=se.markers;se.idxs=ye,Le.width=re(Le.width),Le.dash=re(Le.dash),Le.stroke=re(Le.stroke),Le.fill=re(Le.fill);let ge,Vt,kt,Oe=[],Qt=[],
fn,Dt=!1,bn={};if(se.live){let c=b[1]?b[1].values:null;Dt=c!=null,fn=Dt?c(s,1,0):{_:0};for(let m in fn)bn[m]=ul}if(ze)if(ge=qt("table",tf,f),kt=qt("tbody",null,ge),se.mount(s,ge),Dt){Vt=qt("thead",null,
ge,kt);let c=qt("tr",null,Vt);qt("th",null,c);for(var es in fn)qt("th",qi,c).textContent=es}else Nt(ge,sf),se.live&&Nt(ge,nf);let ts={show:!0},Fs={show:!1};function io(c,m){if(m==0&&(Dt||!se.live||o==
2))return Ps;let d=[],g=qt("tr",of,kt,kt.childNodes[m]);Nt(g,c.class),c.show||Nt(g,jn);let w=qt("th",null,g);if(Le.show){let P=Jt(rf,w);if(m>0){let A=Le.width(s,m);A&&(P.style.border=A+"px "+Le.dash(s,
m)+" "+Le.stroke(s,m)),P.style.background=Le.fill(s,m)}}let S=Jt(qi,w);c.label instanceof HTMLElement?S.appendChild(c.label):S.textContent=c.label,m>0&&(Le.show||(S.style.color=c.width>0?Le.stroke(s,m):
Le.fill(s,m)),ct("click",w,P=>{if(H._lock)return;$n(P);let A=b.indexOf(c);if((P.ctrlKey||P.metaKey)!=se.isolate){let R=b.some((O,I)=>I>0&&I!=A&&O.show);b.forEach((O,I)=>{I>0&&tn(I,R?I==A?ts:Fs:ts,!0,Je.
setSeries)})}else tn(A,{show:!c.show},!0,Je.setSeries)},!1),rs&&ct(Zi,w,P=>{H._lock||($n(P),tn(b.indexOf(c),_s,!0,Je.setSeries))},!1));for(var M in fn){let P=qt("td",lf,g);P.textContent="--",d.push(P)}
return[g,d]}let Nn=new Map;function ct(c,m,d,g=!0){let w=Nn.get(m)||{},S=H.bind[c](s,m,d,g);S&&(Yn(c,m,w[c]=S),Nn.set(m,w))}function ns(c,m,d){let g=Nn.get(m)||{};for(let w in g)(c==null||w==c)&&(nl(w,
m,g[w]),delete g[w]);c==null&&Nn.delete(m)}let mn=0,Ln=0,te=0,$=0,xe=0,Xe=0,ss=xe,Rn=Xe,Zt=te,Dn=$,xt=0,Ot=0,wt=0,zt=0;s.bbox={};let rr=!1,ao=!1,os=!1,On=!1,co=!1,$t=!1;function lr(c,m,d){(d||c!=s.width||
m!=s.height)&&Ll(c,m),us(!1),os=!0,ao=!0,fs()}function Ll(c,m){s.width=mn=te=c,s.height=Ln=$=m,xe=Xe=0,Gc(),Kc();let d=s.bbox;xt=d.left=Kn(xe*he,.5),Ot=d.top=Kn(Xe*he,.5),wt=d.width=Kn(te*he,.5),zt=d.
height=Kn($*he,.5)}let zc=3;function Xc(){let c=!1,m=0;for(;!c;){m++;let d=su(m),g=ou(m);c=m==zc||d&&g,c||(Ll(s.width,s.height),ao=!0)}}function Uc({width:c,height:m}){lr(c,m)}s.setSize=Uc;function Gc(){
let c=!1,m=!1,d=!1,g=!1;C.forEach((w,S)=>{if(w.show&&w._show){let{side:M,_size:P}=w,A=M%2,R=w.label!=null?w.labelSize:0,O=P+R;O>0&&(A?(te-=O,M==3?(xe+=O,g=!0):d=!0):($-=O,M==0?(Xe+=O,c=!0):m=!0))}}),Fn[0]=
c,Fn[1]=d,Fn[2]=m,Fn[3]=g,te-=vn[1]+vn[3],xe+=vn[3],$-=vn[2]+vn[0],Xe+=vn[0]}function Kc(){let c=xe+te,m=Xe+$,d=xe,g=Xe;function w(S,M){switch(S){case 1:return c+=M,c-M;case 2:return m+=M,m-M;case 3:return d-=
M,d+M;case 0:return g-=M,g+M}}C.forEach((S,M)=>{if(S.show&&S._show){let P=S.side;S._pos=w(P,S._size),S.label!=null&&(S._lpos=w(P,S.labelSize))}})}if(H.dataIdx==null){let c=H.hover,m=c.skip=new Set(c.skip??
[]);m.add(void 0);let d=c.prox=re(c.prox),g=c.bias??=0;H.dataIdx=(w,S,M,P)=>{if(S==0)return M;let A=M,R=d(w,S,M,P)??Se,O=R>=0&&R<Se,I=N.ori==0?te:$,Z=H.left,me=t[0],ce=t[S];if(m.has(ce[M])){A=null;let oe=null,
q=null,J;if(g==0||g==-1)for(J=M;oe==null&&J-- >0;)m.has(ce[J])||(oe=J);if(g==0||g==1)for(J=M;q==null&&J++<ce.length;)m.has(ce[J])||(q=J);if(oe!=null||q!=null)if(O){let Ce=oe==null?-1/0:D(me[oe],N,I,0),
Fe=q==null?1/0:D(me[q],N,I,0),et=Z-Ce,we=Fe-Z;et<=we?et<=R&&(A=oe):we<=R&&(A=q)}else A=q==null?oe:oe==null?q:M-oe<=q-M?oe:q}else O&&Ke(Z-D(me[M],N,I,0))>R&&(A=null);return A}}let $n=c=>{H.event=c};H.idxs=
ye,H._lock=!1;let it=H.points;it.show=re(it.show),it.size=re(it.size),it.stroke=re(it.stroke),it.width=re(it.width),it.fill=re(it.fill);let en=s.focus=Ve({},e.focus||{alpha:.3},H.focus),rs=en.prox>=0,
ls=rs&&it.one,Ft=[],is=[],as=[];function Rl(c,m){let d=it.show(s,m);if(d instanceof HTMLElement)return Nt(d,ef),Nt(d,c.class),cn(d,-10,-10,te,$),x.insertBefore(d,Ft[m]),d}function Dl(c,m){if(o==1||m>0){
let d=o==1&&E[c.scale].time,g=c.value;c.value=d?da(g)?va(le,ba(g,W)):g||ae:g||hm,c.label=c.label||(d?im:lm)}if(ls||m>0){c.width=c.width==null?1:c.width,c.paths=c.paths||Cm||wf,c.fillTo=re(c.fillTo||bm),
c.pxAlign=+fe(c.pxAlign,k),c.pxRound=Aa(c.pxAlign),c.stroke=re(c.stroke||null),c.fill=re(c.fill||null),c._stroke=c._fill=c._paths=c._focus=null;let d=gm(_t(1,c.width),1),g=c.points=Ve({},{size:d,width:_t(
1,d*.2),stroke:c.stroke,space:d*2,paths:Am,_stroke:null,_fill:null},c.points);g.show=re(g.show),g.filter=re(g.filter),g.fill=re(g.fill),g.stroke=re(g.stroke),g.paths=re(g.paths),g.pxAlign=c.pxAlign}if(ze){
let d=io(c,m);Oe.splice(m,0,d[0]),Qt.splice(m,0,d[1]),se.values.push(null)}if(at){ye.splice(m,0,null);let d=null;ls?m==0&&(d=Rl(c,m)):m>0&&(d=Rl(c,m)),Ft.splice(m,0,d),is.splice(m,0,0),as.splice(m,0,0)}
Ze("addSeries",m)}function qc(c,m){m=m??b.length,c=o==1?al(c,m,ka,Pa):al(c,m,{},Ma),b.splice(m,0,c),Dl(b[m],m)}s.addSeries=qc;function jc(c){if(b.splice(c,1),ze){se.values.splice(c,1),Qt.splice(c,1);let m=Oe.
splice(c,1)[0];ns(null,m.firstChild),m.remove()}at&&(ye.splice(c,1),Ft.splice(c,1)[0].remove(),is.splice(c,1),as.splice(c,1)),Ze("delSeries",c)}s.delSeries=jc;let Fn=[!1,!1,!1,!1];function Yc(c,m){if(c.
_show=c.show,c.show){let d=c.side%2,g=E[c.scale];g==null&&(c.scale=d?b[1].scale:L,g=E[c.scale]);let w=g.time;c.size=re(c.size),c.space=re(c.space),c.rotate=re(c.rotate),Pn(c.incrs)&&c.incrs.forEach(M=>{
!Cn.has(M)&&Cn.set(M,Va(M))}),c.incrs=re(c.incrs||(g.distr==2?Jf:w?T==1?Vf:Uf:qn)),c.splits=re(c.splits||(w&&g.distr==1?yt:g.distr==3?ol:g.distr==4?um:cm)),c.stroke=re(c.stroke),c.grid.stroke=re(c.grid.
stroke),c.ticks.stroke=re(c.ticks.stroke),c.border.stroke=re(c.border.stroke);let S=c.values;c.values=Pn(S)&&!Pn(S[0])?re(S):w?Pn(S)?wa(le,ya(S,W)):da(S)?qf(le,S):S||Ne:S||am,c.filter=re(c.filter||(g.
distr>=3&&g.log==10?pm:g.distr==3&&g.log==2?dm:Ja)),c.font=Da(c.font),c.labelFont=Da(c.labelFont),c._size=c.size(s,null,m,0),c._space=c._rotate=c._incrs=c._found=c._splits=c._values=null,c._size>0&&(Fn[m]=
!0,c._el=Jt(ju,y))}}function Is(c,m,d,g){let[w,S,M,P]=d,A=m%2,R=0;return A==0&&(P||S)&&(R=m==0&&!w||m==2&&!M?Ge(Sa.size/3):0),A==1&&(w||M)&&(R=m==1&&!S||m==3&&!P?Ge(Ta.size/2):0),R}let Ol=s.padding=(e.
padding||[Is,Is,Is,Is]).map(c=>re(fe(c,Is))),vn=s._padding=Ol.map((c,m)=>c(s,m,Fn,0)),st,qe=null,je=null,uo=o==1?b[0].idxs:null,Xt=null,Bs=!1;function $l(c,m){if(t=c??[],s.data=s._data=t,o==2){st=0;for(let d=1;d<
b.length;d++)st+=t[d][0].length}else{t.length==0&&(s.data=s._data=t=[[]]),Xt=t[0],st=Xt.length;let d=t;if(G==2){d=t.slice();let g=d[0]=Array(st);for(let w=0;w<st;w++)g[w]=w}s._data=t=d}if(us(!0),Ze("s\
etData"),G==2&&(os=!0),m!==!1){let d=N;d.auto(s,Bs)?ir():kn(L,d.min,d.max),On=On||H.left>=0,$t=!0,fs()}}s.setData=$l;function ir(){Bs=!0;let c,m;o==1&&(st>0?(qe=uo[0]=0,je=uo[1]=st-1,c=t[0][qe],m=t[0][je],
G==2?(c=qe,m=je):c==m&&(G==3?[c,m]=Wo(c,c,N.log,!1):G==4?[c,m]=ml(c,c,N.log,!1):N.time?m=c+Ge(86400/T):[c,m]=Bo(c,m,pl,!0))):(qe=uo[0]=c=null,je=uo[1]=m=null)),kn(L,c,m)}let fo,cs,ar,cr,ur,fr,mr,pr,dr,
bt;function Fl(c,m,d,g,w,S){c??=Yi,d??=hl,g??="butt",w??=Yi,S??="round",c!=fo&&(h.strokeStyle=fo=c),w!=cs&&(h.fillStyle=cs=w),m!=ar&&(h.lineWidth=ar=m),S!=ur&&(h.lineJoin=ur=S),g!=fr&&(h.lineCap=fr=g),
d!=cr&&h.setLineDash(cr=d)}function Il(c,m,d,g){m!=cs&&(h.fillStyle=cs=m),c!=mr&&(h.font=mr=c),d!=pr&&(h.textAlign=pr=d),g!=dr&&(h.textBaseline=dr=g)}function hr(c,m,d,g,w=0){if(g.length>0&&c.auto(s,Bs)&&
(m==null||m.min==null)){let S=fe(qe,0),M=fe(je,g.length-1),P=d.min==null?pf(g,S,M,w,c.distr==3):[d.min,d.max];c.min=Yt(c.min,d.min=P[0]),c.max=_t(c.max,d.max=P[1])}}let Bl={min:null,max:null};function Qc(){
for(let g in E){let w=E[g];V[g]==null&&(w.min==null||V[L]!=null&&w.auto(s,Bs))&&(V[g]=Bl)}for(let g in E){let w=E[g];V[g]==null&&w.from!=null&&V[w.from]!=null&&(V[g]=Bl)}V[L]!=null&&us(!0);let c={};for(let g in V){
let w=V[g];if(w!=null){let S=c[g]=Cs(E[g],Sf);if(w.min!=null)Ve(S,w);else if(g!=L||o==2)if(st==0&&S.from==null){let M=S.range(s,null,null,g);S.min=M[0],S.max=M[1]}else S.min=Se,S.max=-Se}}if(st>0){b.forEach(
(g,w)=>{if(o==1){let S=g.scale,M=V[S];if(M==null)return;let P=c[S];if(w==0){let A=P.range(s,P.min,P.max,S);P.min=A[0],P.max=A[1],qe=jt(P.min,t[0]),je=jt(P.max,t[0]),je-qe>1&&(t[0][qe]<P.min&&qe++,t[0][je]>
P.max&&je--),g.min=Xt[qe],g.max=Xt[je]}else g.show&&g.auto&&hr(P,M,g,t[w],g.sorted);g.idxs[0]=qe,g.idxs[1]=je}else if(w>0&&g.show&&g.auto){let[S,M]=g.facets,P=S.scale,A=M.scale,[R,O]=t[w],I=c[P],Z=c[A];
I!=null&&hr(I,V[P],S,R,S.sorted),Z!=null&&hr(Z,V[A],M,O,M.sorted),g.min=M.min,g.max=M.max}});for(let g in c){let w=c[g],S=V[g];if(w.from==null&&(S==null||S.min==null)){let M=w.range(s,w.min==Se?null:w.
min,w.max==-Se?null:w.max,g);w.min=M[0],w.max=M[1]}}}for(let g in c){let w=c[g];if(w.from!=null){let S=c[w.from];if(S.min==null)w.min=w.max=null;else{let M=w.range(s,S.min,S.max,g);w.min=M[0],w.max=M[1]}}}
let m={},d=!1;for(let g in c){let w=c[g],S=E[g];if(S.min!=w.min||S.max!=w.max){S.min=w.min,S.max=w.max;let M=S.distr;S._min=M==3?yn(S.min):M==4?qr(S.min,S.asinh):M==100?S.fwd(S.min):S.min,S._max=M==3?
yn(S.max):M==4?qr(S.max,S.asinh):M==100?S.fwd(S.max):S.max,m[g]=d=!0}}if(d){b.forEach((g,w)=>{o==2?w>0&&m.y&&(g._paths=null):m[g.scale]&&(g._paths=null)});for(let g in m)os=!0,Ze("setScale",g);at&&H.left>=
0&&(On=$t=!0)}for(let g in V)V[g]=null}function Zc(c){let m=sl(qe-1,0,st-1),d=sl(je+1,0,st-1);for(;c[m]==null&&m>0;)m--;for(;c[d]==null&&d<st-1;)d++;return[m,d]}function eu(){if(st>0){let c=b.some(m=>m.
_focus)&&bt!=en.alpha;c&&(h.globalAlpha=bt=en.alpha),b.forEach((m,d)=>{if(d>0&&m.show&&(Hl(d,!1),Hl(d,!0),m._paths==null)){let g=bt;bt!=m.alpha&&(h.globalAlpha=bt=m.alpha);let w=o==2?[0,t[d][0].length-
1]:Zc(t[d]);m._paths=m.paths(s,d,w[0],w[1]),bt!=g&&(h.globalAlpha=bt=g)}}),b.forEach((m,d)=>{if(d>0&&m.show){let g=bt;bt!=m.alpha&&(h.globalAlpha=bt=m.alpha),m._paths!=null&&Jl(d,!1);{let w=m._paths!=
null?m._paths.gaps:null,S=m.points.show(s,d,qe,je,w),M=m.points.filter(s,d,S,w);(S||M)&&(m.points._paths=m.points.paths(s,d,qe,je,M),Jl(d,!0))}bt!=g&&(h.globalAlpha=bt=g),Ze("drawSeries",d)}}),c&&(h.globalAlpha=
bt=1)}}function Hl(c,m){let d=m?b[c].points:b[c];d._stroke=d.stroke(s,c),d._fill=d.fill(s,c)}function Jl(c,m){let d=m?b[c].points:b[c],{stroke:g,fill:w,clip:S,flags:M,_stroke:P=d._stroke,_fill:A=d._fill,
_width:R=d.width}=d._paths;R=ke(R*he,3);let O=null,I=R%2/2;m&&A==null&&(A=R>0?"#fff":P);let Z=d.pxAlign==1&&I>0;if(Z&&h.translate(I,I),!m){let me=xt-R/2,ce=Ot-R/2,oe=wt+R,q=zt+R;O=new Path2D,O.rect(me,
ce,oe,q)}m?gr(P,R,d.dash,d.cap,A,g,w,M,S):tu(c,P,R,d.dash,d.cap,A,g,w,M,O,S),Z&&h.translate(-I,-I)}function tu(c,m,d,g,w,S,M,P,A,R,O){let I=!1;A!=0&&F.forEach((Z,me)=>{if(Z.series[0]==c){let ce=b[Z.series[1]],
oe=t[Z.series[1]],q=(ce._paths||eo).band;Pn(q)&&(q=Z.dir==1?q[0]:q[1]);let J,Ce=null;ce.show&&q&&hf(oe,qe,je)?(Ce=Z.fill(s,me)||S,J=ce._paths.clip):q=null,gr(m,d,g,w,Ce,M,P,A,R,O,J,q),I=!0}}),I||gr(m,
d,g,w,S,M,P,A,R,O)}let Wl=As|ll;function gr(c,m,d,g,w,S,M,P,A,R,O,I){Fl(c,m,d,g,w),(A||R||I)&&(h.save(),A&&h.clip(A),R&&h.clip(R)),I?(P&Wl)==Wl?(h.clip(I),O&&h.clip(O),po(w,M),mo(c,S,m)):P&ll?(po(w,M),
h.clip(I),mo(c,S,m)):P&As&&(h.save(),h.clip(I),O&&h.clip(O),po(w,M),h.restore(),mo(c,S,m)):(po(w,M),mo(c,S,m)),(A||R||I)&&h.restore()}function mo(c,m,d){d>0&&(m instanceof Map?m.forEach((g,w)=>{h.strokeStyle=
fo=w,h.stroke(g)}):m!=null&&c&&h.stroke(m))}function po(c,m){m instanceof Map?m.forEach((d,g)=>{h.fillStyle=cs=g,h.fill(d)}):m!=null&&c&&h.fill(m)}function nu(c,m,d,g){let w=C[c],S;if(g<=0)S=[0,0];else{
let M=w._space=w.space(s,c,m,d,g),P=w._incrs=w.incrs(s,c,m,d,g,M);S=$m(m,d,P,g,M)}return w._found=S}function _r(c,m,d,g,w,S,M,P,A,R){let O=M%2/2;k==1&&h.translate(O,O),Fl(P,M,A,R,P),h.beginPath();let I,
Z,me,ce,oe=w+(g==0||g==3?-S:S);d==0?(Z=w,ce=oe):(I=w,me=oe);for(let q=0;q<c.length;q++)m[q]!=null&&(d==0?I=me=c[q]:Z=ce=c[q],h.moveTo(I,Z),h.lineTo(me,ce));h.stroke(),k==1&&h.translate(-O,-O)}function su(c){
let m=!0;return C.forEach((d,g)=>{if(!d.show)return;let w=E[d.scale];if(w.min==null){d._show&&(m=!1,d._show=!1,us(!1));return}else d._show||(m=!1,d._show=!0,us(!1));let S=d.side,M=S%2,{min:P,max:A}=w,
[R,O]=nu(g,P,A,M==0?te:$);if(O==0)return;let I=w.distr==2,Z=d._splits=d.splits(s,g,P,A,R,O,I),me=w.distr==2?Z.map(J=>Xt[J]):Z,ce=w.distr==2?Xt[Z[1]]-Xt[Z[0]]:R,oe=d._values=d.values(s,d.filter(s,me,g,
O,ce),g,O,ce);d._rotate=S==2?d.rotate(s,oe,g,O):0;let q=d._size;d._size=Wt(d.size(s,oe,g,c)),q!=null&&d._size!=q&&(m=!1)}),m}function ou(c){let m=!0;return Ol.forEach((d,g)=>{let w=d(s,g,Fn,c);w!=vn[g]&&
(m=!1),vn[g]=w}),m}function ru(){for(let c=0;c<C.length;c++){let m=C[c];if(!m.show||!m._show)continue;let d=m.side,g=d%2,w,S,M=m.stroke(s,c),P=d==0||d==3?-1:1,[A,R]=m._found;if(m.label!=null){let ft=m.
labelGap*P,Mt=Ge((m._lpos+ft)*he);Il(m.labelFont[0],M,"center",d==2?"top":ji),h.save(),g==1?(w=S=0,h.translate(Mt,Ge(Ot+zt/2)),h.rotate((d==3?-Fo:Fo)/2)):(w=Ge(xt+wt/2),S=Mt);let Hn=Ba(m.label)?m.label(
s,c,A,R):m.label;h.fillText(Hn,w,S),h.restore()}if(R==0)continue;let O=E[m.scale],I=g==0?wt:zt,Z=g==0?xt:Ot,me=m._splits,ce=O.distr==2?me.map(ft=>Xt[ft]):me,oe=O.distr==2?Xt[me[1]]-Xt[me[0]]:A,q=m.ticks,
J=m.border,Ce=q.show?q.size:0,Fe=Ge(Ce*he),et=Ge((m.alignTo==2?m._size-Ce-m.gap:m.gap)*he),we=m._rotate*-Fo/180,Ie=v(m._pos*he),Tt=(Fe+et)*P,ut=Ie+Tt;S=g==0?ut:0,w=g==1?ut:0;let It=m.font[0],Ut=m.align==
1?xs:m.align==2?Ur:we>0?xs:we<0?Ur:g==0?"center":d==3?Ur:xs,sn=we||g==1?"middle":d==2?"top":ji;Il(It,M,Ut,sn);let Et=m.font[1]*m.lineGap,Bt=me.map(ft=>v(a(ft,O,I,Z))),Gt=m._values;for(let ft=0;ft<Gt.length;ft++){
let Mt=Gt[ft];if(Mt!=null){g==0?w=Bt[ft]:S=Bt[ft],Mt=""+Mt;let Hn=Mt.indexOf(`
`)==-1?[Mt]:Mt.split(/\n/gm);for(let mt=0;mt<Hn.length;mt++){let ii=Hn[mt];we?(h.save(),h.translate(w,S+mt*Et),h.rotate(we),h.fillText(ii,0,0),h.restore()):h.fillText(ii,w,S+mt*Et)}}}q.show&&_r(Bt,q.filter(
s,ce,c,R,oe),g,d,Ie,Fe,ke(q.width*he,3),q.stroke(s,c),q.dash,q.cap);let on=m.grid;on.show&&_r(Bt,on.filter(s,ce,c,R,oe),g,g==0?2:1,g==0?Ot:xt,g==0?zt:wt,ke(on.width*he,3),on.stroke(s,c),on.dash,on.cap),
J.show&&_r([Ie],[1],g==0?1:0,g==0?1:2,g==1?Ot:xt,g==1?zt:wt,ke(J.width*he,3),J.stroke(s,c),J.dash,J.cap)}Ze("drawAxes")}function us(c){b.forEach((m,d)=>{d>0&&(m._paths=null,c&&(o==1?(m.min=null,m.max=
null):m.facets.forEach(g=>{g.min=null,g.max=null})))})}let ho=!1,yr=!1,Hs=[];function lu(){yr=!1;for(let c=0;c<Hs.length;c++)Ze(...Hs[c]);Hs.length=0}function fs(){ho||(Cf(Vl),ho=!0)}function iu(c,m=!1){
ho=!0,yr=m,c(s),Vl(),m&&Hs.length>0&&queueMicrotask(lu)}s.batch=iu;function Vl(){if(rr&&(Qc(),rr=!1),os&&(Xc(),os=!1),ao){if(Ae(_,xs,xe),Ae(_,"top",Xe),Ae(_,js,te),Ae(_,Ys,$),Ae(x,xs,xe),Ae(x,"top",Xe),
Ae(x,js,te),Ae(x,Ys,$),Ae(y,js,mn),Ae(y,Ys,Ln),p.width=Ge(mn*he),p.height=Ge(Ln*he),C.forEach(({_el:c,_show:m,_size:d,_pos:g,side:w})=>{if(c!=null)if(m){let S=w===3||w===0?d:0,M=w%2==1;Ae(c,M?"left":"\
top",g-S),Ae(c,M?"width":"height",d),Ae(c,M?"top":"left",M?Xe:xe),Ae(c,M?"height":"width",M?$:te),tl(c,jn)}else Nt(c,jn)}),fo=cs=ar=ur=fr=mr=pr=dr=cr=null,bt=1,Vs(!0),xe!=ss||Xe!=Rn||te!=Zt||$!=Dn){us(
!1);let c=te/Zt,m=$/Dn;if(at&&!On&&H.left>=0){H.left*=c,H.top*=m,ms&&cn(ms,Ge(H.left),0,te,$),ps&&cn(ps,0,Ge(H.top),te,$);for(let d=0;d<Ft.length;d++){let g=Ft[d];g!=null&&(is[d]*=c,as[d]*=m,cn(g,Wt(is[d]),
Wt(as[d]),te,$))}}if(Pe.show&&!co&&Pe.left>=0&&Pe.width>0){Pe.left*=c,Pe.width*=c,Pe.top*=m,Pe.height*=m;for(let d in xr)Ae(gs,d,Pe[d])}ss=xe,Rn=Xe,Zt=te,Dn=$}Ze("setSize"),ao=!1}mn>0&&Ln>0&&(h.clearRect(
0,0,p.width,p.height),Ze("drawClear"),U.forEach(c=>c()),Ze("draw")),Pe.show&&co&&(go(Pe),co=!1),at&&On&&(Bn(null,!0,!1),On=!1),se.show&&se.live&&$t&&(Sr(),$t=!1),u||(u=!0,s.status=1,Ze("ready")),Bs=!1,
ho=!1}s.redraw=(c,m)=>{os=m||!1,c!==!1?kn(L,N.min,N.max):fs()};function wr(c,m){let d=E[c];if(d.from==null){if(st==0){let g=d.range(s,m.min,m.max,c);m.min=g[0],m.max=g[1]}if(m.min>m.max){let g=m.min;m.
min=m.max,m.max=g}if(st>1&&m.min!=null&&m.max!=null&&m.max-m.min<1e-16)return;c==L&&d.distr==2&&st>0&&(m.min=jt(m.min,t[0]),m.max=jt(m.max,t[0]),m.min==m.max&&m.max++),V[c]=m,rr=!0,fs()}}s.setScale=wr;
let br,vr,ms,ps,zl,Xl,ds,hs,Ul,Gl,Me,Re,Sn=!1,ot=H.drag,Ye=ot.x,Qe=ot.y;at&&(H.x&&(br=Jt(Qu,x)),H.y&&(vr=Jt(Zu,x)),N.ori==0?(ms=br,ps=vr):(ms=vr,ps=br),Me=H.left,Re=H.top);let Pe=s.select=Ve({show:!0,
over:!0,left:0,width:0,top:0,height:0},e.select),gs=Pe.show?Jt(Yu,Pe.over?x:_):null;function go(c,m){if(Pe.show){for(let d in c)Pe[d]=c[d],d in xr&&Ae(gs,d,c[d]);m!==!1&&Ze("setSelect")}}s.setSelect=go;
function au(c){if(b[c].show)ze&&tl(Oe[c],jn);else if(ze&&Nt(Oe[c],jn),at){let d=ls?Ft[0]:Ft[c];d!=null&&cn(d,-10,-10,te,$)}}function kn(c,m,d){wr(c,{min:m,max:d})}function tn(c,m,d,g){m.focus!=null&&pu(
c),m.show!=null&&b.forEach((w,S)=>{S>0&&(c==S||c==null)&&(w.show=m.show,au(S),o==2?(kn(w.facets[0].scale,null,null),kn(w.facets[1].scale,null,null)):kn(w.scale,null,null),fs())}),d!==!1&&Ze("setSeries",
c,m),g&&zs("setSeries",s,c,m)}s.setSeries=tn;function cu(c,m){Ve(F[c],m)}function uu(c,m){c.fill=re(c.fill||null),c.dir=fe(c.dir,-1),m=m??F.length,F.splice(m,0,c)}function fu(c){c==null?F.length=0:F.splice(
c,1)}s.addBand=uu,s.setBand=cu,s.delBand=fu;function mu(c,m){b[c].alpha=m,at&&Ft[c]!=null&&(Ft[c].style.opacity=m),ze&&Oe[c]&&(Oe[c].style.opacity=m)}let pn,xn,In,_s={focus:!0};function pu(c){if(c!=In){
let m=c==null,d=en.alpha!=1;b.forEach((g,w)=>{if(o==1||w>0){let S=m||w==0||w==c;g._focus=m?null:S,d&&mu(w,S?1:en.alpha)}}),In=c,d&&fs()}}ze&&rs&&ct(ea,ge,c=>{H._lock||($n(c),In!=null&&tn(null,_s,!0,Je.
setSeries))});function nn(c,m,d){let g=E[m];d&&(c=c/he-(g.ori==1?Xe:xe));let w=te;g.ori==1&&(w=$,c=w-c),g.dir==-1&&(c=w-c);let S=g._min,M=g._max,P=c/w,A=S+(M-S)*P,R=g.distr;return R==3?Ms(10,A):R==4?_f(
A,g.asinh):R==100?g.bwd(A):A}function du(c,m){let d=nn(c,L,m);return jt(d,t[0],qe,je)}s.valToIdx=c=>jt(c,t[0]),s.posToIdx=du,s.posToVal=nn,s.valToPos=(c,m,d)=>E[m].ori==0?r(c,E[m],d?wt:te,d?xt:0):l(c,
E[m],d?zt:$,d?Ot:0),s.setCursor=(c,m,d)=>{Me=c.left,Re=c.top,Bn(null,m,d)};function Kl(c,m){Ae(gs,xs,Pe.left=c),Ae(gs,js,Pe.width=m)}function ql(c,m){Ae(gs,"top",Pe.top=c),Ae(gs,Ys,Pe.height=m)}let Js=N.
ori==0?Kl:ql,Ws=N.ori==1?Kl:ql;function hu(){if(ze&&se.live)for(let c=o==2?1:0;c<b.length;c++){if(c==0&&Dt)continue;let m=se.values[c],d=0;for(let g in m)Qt[c][d++].firstChild.nodeValue=m[g]}}function Sr(c,m){
if(c!=null&&(c.idxs?c.idxs.forEach((d,g)=>{ye[g]=d}):vf(c.idx)||ye.fill(c.idx),se.idx=ye[0]),ze&&se.live){for(let d=0;d<b.length;d++)(d>0||o==1&&!Dt)&&gu(d,ye[d]);hu()}$t=!1,m!==!1&&Ze("setLegend")}s.
setLegend=Sr;function gu(c,m){let d=b[c],g=c==0&&G==2?Xt:t[c],w;Dt?w=d.values(s,c,m)??bn:(w=d.value(s,m==null?null:g[m],c,m),w=w==null?bn:{_:w}),se.values[c]=w}function Bn(c,m,d){Ul=Me,Gl=Re,[Me,Re]=H.
move(s,Me,Re),H.left=Me,H.top=Re,at&&(ms&&cn(ms,Ge(Me),0,te,$),ps&&cn(ps,0,Ge(Re),te,$));let g,w=qe>je;pn=Se,xn=null;let S=N.ori==0?te:$,M=N.ori==1?te:$;if(Me<0||st==0||w){g=H.idx=null;for(let P=0;P<b.
length;P++){let A=Ft[P];A!=null&&cn(A,-10,-10,te,$)}rs&&tn(null,_s,!0,c==null&&Je.setSeries),se.live&&(ye.fill(g),$t=!0)}else{let P,A,R;o==1&&(P=N.ori==0?Me:Re,A=nn(P,L),g=H.idx=jt(A,t[0],qe,je),R=D(t[0][g],
N,S,0));let O=-10,I=-10,Z=0,me=0,ce=!0,oe="",q="";for(let J=o==2?1:0;J<b.length;J++){let Ce=b[J],Fe=ye[J],et=Fe==null?null:o==1?t[J][Fe]:t[J][1][Fe],we=H.dataIdx(s,J,g,A),Ie=we==null?null:o==1?t[J][we]:
t[J][1][we];if($t=$t||Ie!=et||we!=Fe,ye[J]=we,J>0&&Ce.show){let Tt=we==null?-10:we==g?R:D(o==1?t[0][we]:t[J][0][we],N,S,0),ut=Ie==null?-10:Y(Ie,o==1?E[Ce.scale]:E[Ce.facets[1].scale],M,0);if(rs&&Ie!=null){
let It=N.ori==1?Me:Re,Ut=Ke(en.dist(s,J,we,ut,It));if(Ut<pn){let sn=en.bias;if(sn!=0){let Et=nn(It,Ce.scale),Bt=Ie>=0?1:-1,Gt=Et>=0?1:-1;Gt==Bt&&(Gt==1?sn==1?Ie>=Et:Ie<=Et:sn==1?Ie<=Et:Ie>=Et)&&(pn=Ut,
xn=J)}else pn=Ut,xn=J}}if($t||ls){let It,Ut;N.ori==0?(It=Tt,Ut=ut):(It=ut,Ut=Tt);let sn,Et,Bt,Gt,on,ft,Mt=!0,Hn=it.bbox;if(Hn!=null){Mt=!1;let mt=Hn(s,J);Bt=mt.left,Gt=mt.top,sn=mt.width,Et=mt.height}else
Bt=It,Gt=Ut,sn=Et=it.size(s,J);if(ft=it.fill(s,J),on=it.stroke(s,J),ls)J==xn&&pn<=en.prox&&(O=Bt,I=Gt,Z=sn,me=Et,ce=Mt,oe=ft,q=on);else{let mt=Ft[J];mt!=null&&(is[J]=Bt,as[J]=Gt,ia(mt,sn,Et,Mt),ra(mt,
ft,on),cn(mt,Wt(Bt),Wt(Gt),te,$))}}}}if(ls){let J=en.prox,Ce=In==null?pn<=J:pn>J||xn!=In;if($t||Ce){let Fe=Ft[0];Fe!=null&&(is[0]=O,as[0]=I,ia(Fe,Z,me,ce),ra(Fe,oe,q),cn(Fe,Wt(O),Wt(I),te,$))}}}if(Pe.
show&&Sn)if(c!=null){let[P,A]=Je.scales,[R,O]=Je.match,[I,Z]=c.cursor.sync.scales,me=c.cursor.drag;if(Ye=me._x,Qe=me._y,Ye||Qe){let{left:ce,top:oe,width:q,height:J}=c.select,Ce=c.scales[I].ori,Fe=c.posToVal,
et,we,Ie,Tt,ut,It=P!=null&&R(P,I),Ut=A!=null&&O(A,Z);It&&Ye?(Ce==0?(et=ce,we=q):(et=oe,we=J),Ie=E[P],Tt=D(Fe(et,I),Ie,S,0),ut=D(Fe(et+we,I),Ie,S,0),Js(Yt(Tt,ut),Ke(ut-Tt))):Js(0,S),Ut&&Qe?(Ce==1?(et=ce,
we=q):(et=oe,we=J),Ie=E[A],Tt=Y(Fe(et,Z),Ie,M,0),ut=Y(Fe(et+we,Z),Ie,M,0),Ws(Yt(Tt,ut),Ke(ut-Tt))):Ws(0,M)}else Tr()}else{let P=Ke(Ul-zl),A=Ke(Gl-Xl);if(N.ori==1){let Z=P;P=A,A=Z}Ye=ot.x&&P>=ot.dist,Qe=
ot.y&&A>=ot.dist;let R=ot.uni;R!=null?Ye&&Qe&&(Ye=P>=R,Qe=A>=R,!Ye&&!Qe&&(A>P?Qe=!0:Ye=!0)):ot.x&&ot.y&&(Ye||Qe)&&(Ye=Qe=!0);let O,I;Ye&&(N.ori==0?(O=ds,I=Me):(O=hs,I=Re),Js(Yt(O,I),Ke(I-O)),Qe||Ws(0,
M)),Qe&&(N.ori==1?(O=ds,I=Me):(O=hs,I=Re),Ws(Yt(O,I),Ke(I-O)),Ye||Js(0,S)),!Ye&&!Qe&&(Js(0,0),Ws(0,0))}if(ot._x=Ye,ot._y=Qe,c==null){if(d){if(li!=null){let[P,A]=Je.scales;Je.values[0]=P!=null?nn(N.ori==
0?Me:Re,P):null,Je.values[1]=A!=null?nn(N.ori==1?Me:Re,A):null}zs(Gr,s,Me,Re,te,$,g)}if(rs){let P=d&&Je.setSeries,A=en.prox;In==null?pn<=A&&tn(xn,_s,!0,P):pn>A?tn(null,_s,!0,P):xn!=In&&tn(xn,_s,!0,P)}}
$t&&(se.idx=g,Sr()),m!==!1&&Ze("setCursor")}let Tn=null;Object.defineProperty(s,"rect",{get(){return Tn==null&&Vs(!1),Tn}});function Vs(c=!1){c?Tn=null:(Tn=x.getBoundingClientRect(),Ze("syncRect",Tn))}
function jl(c,m,d,g,w,S,M){H._lock||Sn&&c!=null&&c.movementX==0&&c.movementY==0||(kr(c,m,d,g,w,S,M,!1,c!=null),c!=null?Bn(null,!0,!0):Bn(m,!0,!1))}function kr(c,m,d,g,w,S,M,P,A){if(Tn==null&&Vs(!1),$n(
c),c!=null)d=c.clientX-Tn.left,g=c.clientY-Tn.top;else{if(d<0||g<0){Me=-10,Re=-10;return}let[R,O]=Je.scales,I=m.cursor.sync,[Z,me]=I.values,[ce,oe]=I.scales,[q,J]=Je.match,Ce=m.axes[0].side%2==1,Fe=N.
ori==0?te:$,et=N.ori==1?te:$,we=Ce?S:w,Ie=Ce?w:S,Tt=Ce?g:d,ut=Ce?d:g;if(ce!=null?d=q(R,ce)?a(Z,E[R],Fe,0):-10:d=Fe*(Tt/we),oe!=null?g=J(O,oe)?a(me,E[O],et,0):-10:g=et*(ut/Ie),N.ori==1){let It=d;d=g,g=
It}}A&&(m==null||m.cursor.event.type==Gr)&&((d<=1||d>=te-1)&&(d=Kn(d,te)),(g<=1||g>=$-1)&&(g=Kn(g,$))),P?(zl=d,Xl=g,[ds,hs]=H.move(s,d,g)):(Me=d,Re=g)}let xr={width:0,height:0,left:0,top:0};function Tr(){
go(xr,!1)}let Yl,Ql,Zl,ei;function ti(c,m,d,g,w,S,M){Sn=!0,Ye=Qe=ot._x=ot._y=!1,kr(c,m,d,g,w,S,M,!0,!1),c!=null&&(ct(Kr,Zr,ni,!1),zs(Qi,s,ds,hs,te,$,null));let{left:P,top:A,width:R,height:O}=Pe;Yl=P,Ql=
A,Zl=R,ei=O}function ni(c,m,d,g,w,S,M){Sn=ot._x=ot._y=!1,kr(c,m,d,g,w,S,M,!1,!0);let{left:P,top:A,width:R,height:O}=Pe,I=R>0||O>0,Z=Yl!=P||Ql!=A||Zl!=R||ei!=O;if(I&&Z&&go(Pe),ot.setScale&&I&&Z){let me=P,
ce=R,oe=A,q=O;if(N.ori==1&&(me=A,ce=O,oe=P,q=R),Ye&&kn(L,nn(me,L),nn(me+ce,L)),Qe)for(let J in E){let Ce=E[J];J!=L&&Ce.from==null&&Ce.min!=Se&&kn(J,nn(oe+q,J),nn(oe,J))}Tr()}else H.lock&&(H._lock=!H._lock,
Bn(m,!0,c!=null));c!=null&&(ns(Kr,Zr),zs(Kr,s,Me,Re,te,$,null))}function _u(c,m,d,g,w,S,M){if(H._lock)return;$n(c);let P=Sn;if(Sn){let A=!0,R=!0,O=10,I,Z;N.ori==0?(I=Ye,Z=Qe):(I=Qe,Z=Ye),I&&Z&&(A=Me<=
O||Me>=te-O,R=Re<=O||Re>=$-O),I&&A&&(Me=Me<ds?0:te),Z&&R&&(Re=Re<hs?0:$),Bn(null,!0,!0),Sn=!1}Me=-10,Re=-10,ye.fill(null),Bn(null,!0,!0),P&&(Sn=P)}function si(c,m,d,g,w,S,M){H._lock||($n(c),ir(),Tr(),
c!=null&&zs(ta,s,Me,Re,te,$,null))}function oi(){C.forEach(Fm),lr(s.width,s.height,!0)}Yn(Io,Es,oi);let ys={};ys.mousedown=ti,ys.mousemove=jl,ys.mouseup=ni,ys.dblclick=si,ys.setSeries=(c,m,d,g)=>{let w=Je.
match[2];d=w(s,m,d),d!=-1&&tn(d,g,!0,!1)},at&&(ct(Qi,x,ti),ct(Gr,x,jl),ct(Zi,x,c=>{$n(c),Vs(!1)}),ct(ea,x,_u),ct(ta,x,si),il.add(s),s.syncRect=Vs);let _o=s.hooks=e.hooks||{};function Ze(c,m,d){yr?Hs.push(
[c,m,d]):c in _o&&_o[c].forEach(g=>{g.call(null,s,m,d)})}(e.plugins||[]).forEach(c=>{for(let m in c.hooks)_o[m]=(_o[m]||[]).concat(c.hooks[m])});let ri=(c,m,d)=>d,Je=Ve({key:null,setSeries:!1,filters:{
pub:ma,sub:ma},scales:[L,b[1]?b[1].scale:null],match:[pa,pa,ri],values:[null,null]},H.sync);Je.match.length==2&&Je.match.push(ri),H.sync=Je;let li=Je.key,Er=cc(li);function zs(c,m,d,g,w,S,M){Je.filters.
pub(c,m,d,g,w,S,M)&&Er.pub(c,m,d,g,w,S,M)}Er.sub(s);function yu(c,m,d,g,w,S,M){Je.filters.sub(c,m,d,g,w,S,M)&&ys[c](null,m,d,g,w,S,M)}s.pub=yu;function wu(){Er.unsub(s),il.delete(s),Nn.clear(),nl(Io,Es,
oi),f.remove(),ge?.remove(),Ze("destroy")}s.destroy=wu;function Mr(){Ze("init",e,t),$l(t||e.data,!1),V[L]?wr(L,V[L]):ir(),co=Pe.show&&(Pe.width>0||Pe.height>0),On=$t=!0,lr(e.width,e.height)}return b.forEach(
Dl),C.forEach(Yc),n?n instanceof HTMLElement?(n.appendChild(f),Mr()):n(s,Mr):Mr(),s}lt.assign=Ve;lt.fmtNum=dl;lt.rangeNum=Bo;lt.rangeLog=Wo;lt.rangeAsinh=ml;lt.orient=Zn;lt.pxRatio=he;lt.join=Pf;lt.fmtDate=
gl,lt.tzDate=Bf;lt.sync=cc;{lt.addGap=vm,lt.clipGaps=Xo;let e=lt.paths={points:hc};e.linear=_c,e.stepped=xm,e.bars=Tm,e.spline=Mm}var Im=104,Ds=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function An({title:e,times:t,series:n,format:s,isMeasured:o}){let[r,l]=Co(),a=vt(void 0),[u,f]=B(null),p=[t,...n.
map(({values:_})=>_)];dt(()=>{if(!r.current||l===0)return;let _={stroke:()=>Ds("muted"),font:`11px ${Ds("font")}`,ticks:{show:!1}},x=v=>new Date(1e3*v).toLocaleTimeString("en-GB",{timeStyle:"short"}),
k=new lt({width:l,height:Im,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(v,T,b)=>[Math.min(T,b-60),b]},y:o?{}:{range:(v,T,b)=>[0,Math.max(4,b*1.15)]}},
axes:[{..._,size:22,space:60,incrs:[60,120,300,600,900,1800,3600],grid:{show:!1},values:(v,T)=>T.map(x)},{..._,size:o?52:40,space:o?20:28,grid:{stroke:()=>Ds("line"),width:1},values:(v,T)=>T.map(s)}],
series:[{},...n.map(({colour:v,isSparse:T},b)=>({stroke:({data:C})=>Ds(Array.from(C[b+1]??[]).some(Boolean)?v:"muted"),fill:()=>`color-mix(in srgb, ${Ds(v)} ${T||o?0:10}%, transparent)`,width:1.75,spanGaps:!0,
points:{show:T===!0,size:5,fill:()=>Ds(v)}}))],hooks:{setCursor:[({cursor:v})=>f(v.idx??null)]}},p,r.current);return a.current=k,()=>k.destroy()},[l]),dt(()=>a.current?.setData(p));let h=({values:_})=>{
let x=u===null?_.findLast(k=>k!==null):_[u];return x==null?"\u2013":s(x)},y=n.map(({name:_,values:x})=>`${_||e} at most ${s(x.some(k=>k!==null)?Math.max(...x.filter(k=>k!==null)):0)}`);return i("figur\
e",{class:"chart",children:[i("figcaption",{children:[i("h3",{children:e}),n.map(_=>i("span",{class:`key ${_.values.some(Boolean)?_.colour:"plain"}`,children:[i("b",{children:h(_)})," ",_.name]},_.name))]}),
i("div",{ref:r,role:"img","aria-label":y.join(", ")})]})}var qo=10,Bm=3600,un=new Map;async function Hm(){let e=()=>[...un.values()].map(o=>o.at(-1)?.[0]??0),t=un.size>0?Math.min(...e()):0,{nodes:n}=await ie("GET",`history?scope=cluster&after=${t}`);for(let[
o,r]of Object.entries(n)){let l=un.get(o)?.filter(([a])=>a<(r[0]?.[0]??1/0))??[];un.set(o,[...l,...r])}let s=Math.max(...e())-Bm;for(let[o,r]of un){let l=r.filter(([a])=>a>s);l.length>0?un.set(o,l):un.
delete(o)}return un}function jo({node:e}){Ct("history",()=>1e3*qo-(Date.now()-500)%(1e3*qo),Hm);let t=e?un.get(e)??[]:[...un.values()].flat(),n=[...Map.groupBy(t,([l])=>l)].sort(([l],[a])=>l-a),s=n.map(
([l])=>l),o=(l,a=1)=>n.map(([,u])=>Be(u.map(f=>f[l]))/a),r=n.map(([,l])=>Math.max(...l.map(a=>a[7]??0))/1e3||null);return i(ee,{title:"The last hour",children:s.length<2?i(z,{children:"The curves begi\
n within 20 seconds."}):i("div",{class:"charts",children:[i(An,{title:"Messages a second",times:s,format:nt,series:[{name:"in",colour:"accent",values:o(1,qo)},{name:"out",colour:"second",values:o(2,qo)}]}),
i(An,{title:"Clients",times:s,format:nt,series:[{name:"connected",colour:"accent",values:o(5)}]}),i(An,{title:"Backlogs",times:s,format:nt,series:[{name:"waiting",colour:"second",values:o(6)}]}),i(An,
{title:"Propagation",times:s,format:$e,series:[{name:"for a route",colour:"accent",values:r,isSparse:!0}]}),i(An,{title:"Losses in 10 s",times:s,format:nt,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}var Os=8,kl=62,Jm=Math.PI*(3-Math.sqrt(5));function vc(e,t){let n=Vm(e),s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(0,1));
let r=new Map,l=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),f=u.map(_=>_.members.length<3?1:1.45),p=(t-s*(u.length-1))/f.reduce((_,x)=>_+x),h=Math.max(...u.map(({members:_})=>Wm(_.length))),y=0;
u.forEach((_,x)=>{let k={x:y,y:l,width:p*(f[x]??1),height:h};r.set(_.id,k);for(let[v,T]of _.members.entries())r.set(T.name,zm(k,v,_.members.length));y+=k.width+s}),l+=h+s}return{islands:n,boxes:r,height:l-
s}}function Sc(e,t){if(!(t>Os))return t>2&&4*Math.min(e,t-e)<t?"above":"below"}var Wm=e=>e<3?195:e>3&&e<=Os?390:330;function Vm(e){return rn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(a=>a.site===
n&&St(a)===s);o.sort((a,u)=>a.name.localeCompare(u.name,"en",{numeric:!0}));let r=o.length===e.nodes.filter(a=>a.site===n).length,l=o.some(a=>a.name===e.node);return{id:s&&!r?`${n} away`:n,site:n,members:o,
isAway:s,isHome:l}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function zm(e,t,n){let s=n<=Os,o=(e.height-kl)/2-(s?n>3?68:52:22),r=Math.min(e.width/2-(s?58:22),Math.
max(o,70)*(s?2.6:3.4)),l=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*Jm,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),u=s?n>4?32:44:Math.min(26,Math.sqrt(r*o/n)*1.05),f=n===3?o*.22:n<3?-16:s?0:-6,p=e.y+
kl+(e.height-kl)/2+f+o*a*Math.sin(l);return{x:e.x+e.width/2+r*a*Math.cos(l),y:p,width:u,height:u}}function kc({members:e,isAway:t},{overview:n}){let s=new Set(e.map(r=>r.name)),o=ks(n.nodes).map(r=>r.stats.peers.filter(l=>s.has(l.node)&&(t||l.oldest_seconds>2)));return{messages:Be(o.map(r=>Math.max(
0,...r.map(l=>l.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(r=>r.oldest_seconds))}}function xc(e,t,n,s){let{overview:o,rates:r}=t,l=`${Ue(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let _=o.nodes.map(({name:k,report:v})=>(1-(v?.budget_used??0))/(r.get(k)?.filling??0)),x=Math.min(..._);return[`${l}, for ${$e(n.oldestMs)}`,
x<7*86400?`There is room for ${$e(1e3*x)}`:"They go when it is back"]}if(n.messages>0)return[l,s>0?`Caught up in ${$e(1e3*n.messages/s)}`:"They are not getting fewer"];let a=Be(e.members.map(_=>r.get(
_.name)?.received??0)),u=e.members.some(_=>r.has(_.name)),f=`${Ue(Be(ks(e.members).map(_=>_.stats.connections)),"client")} \xB7 ${u?nt(a):"\u2026"} messages/s`,p=o.nodes.filter(_=>!St(_)&&_.site===o.nodes.
find(x=>x.name===o.node)?.site),h=ks(p).flatMap(_=>_.sites).find(_=>_.name===e.site&&_.line)?.line,y=Be(p.map(_=>r.get(_.name)?.lines.get(e.site)??0));return[f,h?`Line: ${$e(h.round_trip_ms)} \xB7 ${hn(
y)}/s`:""]}var Xm=24,Um=700;function Tc(){let[e,t]=Co();return i("div",{ref:e,class:"picture",children:t>0&&i(Gm,{width:t})})}function Gm({width:e}){let{overview:t,rates:n}=be(),s=vc(t,e-2),o=Km(s.boxes),r=s.islands.
find(a=>a.isHome),l=(a,u)=>Be(a.members.map(f=>Math.max(...u.members.map(p=>n.get(f.name)?.sent.get(p.name)??0))));return i("svg",{width:e,height:s.height+2,viewBox:`-1 -1 ${e} ${s.height+2}`,"aria-la\
bel":"The nodes and their links",children:[r&&s.islands.filter(a=>a!==r).map(a=>i(jm,{from:o.get(r.id),to:o.get(a.id),isCut:a.isAway,there:l(r,a),back:l(a,r)},a.id)),s.islands.map(a=>i(qm,{island:a,box:o.
get(a.id)},a.id)),s.islands.map(a=>i(Ym,{island:a,boxes:o},a.id)),s.islands.flatMap(({members:a})=>a.map((u,f)=>i(Qm,{member:u,box:o.get(u.name),caption:Sc(f,a.length)},u.name)))]})}function Km(e){let t=vt(
e),[,n]=B(1);return dt(()=>{let[s,o]=[t.current,performance.now()],r=matchMedia("(prefers-reduced-motion: reduce)").matches?1:Um,l=requestAnimationFrame(function a(u){let f=1-(1-Math.min(1,Math.max(0,
u-o)/r))**3,p=(h,y=h)=>{let _=x=>y[x]+(h[x]-y[x])*f;return{x:_("x"),y:_("y"),width:_("width"),height:_("height")}};t.current=new Map([...e].map(([h,y])=>[h,p(y,s.get(h))])),n(o+f),f<1&&(l=requestAnimationFrame(
a))});return()=>cancelAnimationFrame(l)},[JSON.stringify([...e])]),t.current}function qm({island:e,box:t}){let n=be(),s=kc(e,n),o=vt({at:0,messages:0,pace:0}),r=(performance.now()-o.current.at)/1e3;if(r>
3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/r}),!t)return null;let[l,a]=xc(e,n,s,o.current.pace),u=e.members.every(y=>y.state==="stopped")?"Stopped":"C\
ut off",f=e.isAway?u:n.overview.nodes.some(St)?"This side":"The cluster",p=rn(n.overview).length>1,h=`${p?e.site:f}${p&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${Ue(e.members.length,"node")}`;return i(
"g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[i("rect",{width:t.width,height:t.height,rx:"11"}),i("text",{class:"title",x:"18",y:"28",children:h}),
i("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:l}),i("text",{x:"18",y:"64",children:a})]})}function jm({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let r=(f,p)=>Math.
abs(f.y-p.y)<f.height/2?{x:f.x+(p.x>f.x?f.width:0),y:f.y+f.height/2}:{x:f.x+f.width/2,y:f.y+(p.y>f.y?f.height:0)},[l,a]=[r(e,t),r(t,e)],u=`translate(${(l.x+a.x)/2} ${(l.y+a.y)/2})`;return i("g",{class:n?
"line cut":"line",children:[i("line",{class:"wire",x1:l.x,y1:l.y,x2:a.x,y2:a.y}),n?i("g",{transform:u,children:[i("circle",{r:"13"}),i("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):i(j,{children:[i(xl,{from:l,
to:a,rate:s}),i(xl,{from:a,to:l,rate:o})]})]})}function Ym({island:e,boxes:t}){let{rates:n}=be(),s=new Set(e.members.map(l=>l.name)),o=e.members.flatMap(({name:l,report:a})=>(a?.stats.peers??[]).filter(
u=>s.has(u.node)).map(u=>({name:l,peer:u,rate:n.get(l)?.sent.get(u.node)??0}))),r=()=>o.filter(({rate:l})=>l>0).sort((l,a)=>a.peer.sent_total-l.peer.sent_total).slice(0,Xm);return i("g",{class:s.size>
Os?"links many":"links",children:(s.size>Os?r():o).map(({name:l,peer:a,rate:u})=>{let[f,p]=[t.get(l),t.get(a.node)];return f&&p&&i("g",{children:[i("line",{class:`wire ${a.link}`,x1:f.x,y1:f.y,x2:p.x,
y2:p.y}),a.link==="direct"&&i(xl,{from:f,to:p,rate:u})]},`${l} ${a.node}`)})})}function xl({from:e,to:t,rate:n}){if(n<=0)return null;let s=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),[o,r]=[(e.y-t.y)*s,(t.x-e.
x)*s],l=n<3?60:n<100?30:n<3e3?15:7.5;return i("line",{class:"flow",x1:e.x+o,y1:e.y+r,x2:t.x+o,y2:t.y+r,"stroke-dasharray":`0 ${l}`})}function Qm({member:e,box:t,caption:n}){let{overview:s,rates:o}=be(),
{name:r,report:l,state:a}=e,u=vt({hash:l?.stats.routes_hash,changes:l?.changes,rings:0,isSource:!1});if(l&&l.stats.routes_hash!==u.current.hash&&(u.current={hash:l.stats.routes_hash,changes:l.changes,
rings:u.current.rings+1,isSource:l.changes!==u.current.changes}),!t)return null;let f=t.width/2,p=n==="above"?-f-27:f+20,h=a!=="alive"||e.silent||l?.faults.length||l?.stats.peers.some(x=>x.state==="al\
ive"&&x.lag_ops>0),y=St(e)?"bad":h?"warn":l?"good":"plain",_=l?`${Ue(l.stats.connections,"client")} \xB7 ${o.has(r)?nt(o.get(r)?.received??0):"\u2026"}/s`:a==="dead"?"no contact":a;return i("a",{href:De(
"nodes",r),class:`node ${y}`,"data-name":r,"data-state":a,children:[i("title",{children:`${r}: ${_}`})," ",i("g",{transform:`translate(${t.x} ${t.y})`,children:[u.current.rings>0&&i("circle",{class:u.
current.isSource?"ring":"ring later",r:f},u.current.rings),r===s.node&&i("circle",{class:"self",r:f+4}),i("circle",{class:"body",r:f}),n?i(j,{children:[i("circle",{class:"core",r:f*.36}),i("text",{class:"\
name",y:p,children:dn(ht(r),20)}),i("text",{y:p+15,children:_})]}):f>=9&&i("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(ht(r))?.[0]})]})]})}function Ec(){let{overview:e,rates:t}=be(),n=ks(e.nodes).map(l=>l.stats),s=e.nodes.filter(St).length,o=[...t.values()],r=n.map(l=>l.queued+Be(l.peers.map(a=>a.unacked)));return i(j,{children:[i(ln,{large:!0,
of:[["Nodes reached",i("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",K(Be(n.map(l=>l.connections)))],["Received a second",nt(Be(o.map(l=>l.received)))],
["Delivered a second",nt(Be(o.map(l=>l.delivered)))],["Deliveries waiting",K(Be(r))]]}),i(Tc,{}),i(jo,{}),i("div",{class:"columns",children:[i(Zm,{}),i(ep,{})]})]})}function Tl({member:e}){let t=St(e)?
"bad":e.state==="alive"?"good":"warn";return i(He,{tone:t,children:e.state==="dead"?"no contact":e.state})}function Zm(){let{overview:e,rates:t}=be(),n=rn(e).length>1,s=(r,l)=>Number(St(l))-Number(St(
r))||r.name.localeCompare(l.name,"en",{numeric:!0}),o=r=>{let[l,a]=[r.report?.stats,t.get(r.name)];return[i(j,{children:[i(We,{name:r.name})," ",n&&i("small",{children:r.site})]}),i(Tl,{member:r}),l&&
K(l.connections),a&&nt(a.received),a&&nt(a.delivered),l&&K(l.queued)]};return i(ee,{title:"Nodes",children:i(ue,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(s).
map(o),empty:""})})}function ep(){let e=Te("events").data?.events??[],[t,n]=B(!1),s=e.slice(t?0:-10).reverse().map(o=>[i("time",{children:zn(o.at_ms)}),i(j,{children:[o.node&&i("b",{children:ht(o.node)}),
" ",o.text]})]);return i(ee,{title:"Events",aside:e.length>10&&i("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:i(ue,{columns:[
"Time","Event"],rows:s,empty:"Nothing has happened yet."})})}function Mc({name:e}){let{overview:t,rates:n}=be(),s=Te("cluster").data?.members.findLast(u=>u.name===e)?.sets??{},o=t.nodes.find(u=>u.name===e);if(!o)return i(ee,{title:e,children:i(z,{children:"The \
cluster has no such node."})});let{report:r}=o,l=(r?.stats.peers??[]).map(u=>[i(We,{name:u.node}),u.via?i(j,{children:["through ",i(We,{name:u.via})]}):u.link,u.rtt_ms===null?void 0:$e(u.rtt_ms),nt(n.
get(e)?.sent.get(u.node)??0),K(u.unacked)]),a=Object.entries(s).map(([u,{head:f,applied:p}])=>[u,p?.seq,f?.seq,i("code",{children:dn(p?.hash??"",16)})]);return i(j,{children:[i(ee,{title:e,aside:i(Tl,
{member:o}),children:r?i(ln,{of:[["Site",o.site],["Version",r.stats.version],["Running for",$e(1e3*r.stats.uptime_seconds)],["Clients",K(r.stats.connections)],["Sessions",K(r.stats.sessions)],["Filter\
s",K(r.stats.filters)],["Budget for backlogs",`${Math.round(100*r.budget_used)} % used`],["Its copy is on",r.copy&&i(We,{name:r.copy})],["Dropped in the last hour",Object.entries(r.dropped).map(([u,f])=>`${K(
f)} ${u}`).join(", ")||"nothing"]]}):i(z,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),i(jo,{node:e}),i("div",{class:"columns",children:[i(ee,{title:"Its busiest and troubled lin\
ks",children:i(ue,{columns:["To","Link","#Round trip","#Sent/s","#Waiting"],rows:l,empty:"None is known."})}),i(ee,{title:"Its changes, as they are applied here",children:[i(ue,{columns:["Set","#Appli\
ed","#Newest","Hash"],rows:a,empty:"None is known."}),r&&i(z,{children:["Hash of all its routes: ",i("code",{children:dn(r.stats.routes_hash??"",16)})]})]})]})]})}var El=50,tp={away:1,connected:2,new:3},Pc=e=>e.waiting_down+(e.waiting_up??0);function np(e,t){let n=o=>o.fault?0:tp[o.state],s=e.state==="away"?(e.since_ms??0)-(t.since_ms??0):Pc(t)-Pc(e);return n(e)-
n(t)||s}function Cc(){return i(j,{children:[i(sp,{}),i(op,{})]})}function sp(){let[e,t]=B(""),{data:n,error:s}=Te("edges",5e3),o=n?.edges??[],r=f=>K(o.filter(p=>p.state===f).length),l=new Map;for(let{
version:f}of o)f&&l.set(f,(l.get(f)??0)+1);let a=[...l].sort((f,p)=>p[1]-f[1]).slice(0,4),u=o.filter(f=>[f.name,f.grant,f.state,f.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(np);return i(
ee,{title:"Edges",children:[i(ve,{text:s?.message}),o.length>0&&i(j,{children:[i(ln,{large:!0,of:[["Connected",r("connected")],["Away",r("away")],["Not enrolled",r("new")],["Waiting on edges",K(Be(o.map(
f=>f.waiting_up??0)))],["Waiting for edges",K(Be(o.map(f=>f.waiting_down)))]]}),i(z,{children:["Versions: ",a.map(([f,p])=>`${f} on ${K(p)}`).join(", ")||"none known","."]}),i(Ee,{label:"Search",value:e,
set:t,hint:"A name, a grant, a state or a version"})]}),n&&i(ue,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:u.slice(0,El).map(f=>[i("a",{href:De("clients",
`$edge/${f.name}`),children:f.name}),i(He,{tone:f.fault?"bad":f.state==="connected"?"good":f.state==="away"?"warn":"plain",children:f.fault??f.state}),f.since_ms===null?void 0:$e(Math.max(1e3,Date.now()-
f.since_ms)),f.grant,f.version,f.node&&i(We,{name:f.node}),f.waiting_up===null?void 0:K(f.waiting_up),K(f.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumormq edges add ma\
kes the token for one."}),u.length>El&&i(z,{children:["These are the ",El," most urgent of ",K(u.length),". Search to find others."]}),i(gt,{missing:n?.missing})]})}function op(){let{data:e,error:t}=Te(
"queues",5e3);return i(ee,{title:"Queues",children:[i(ve,{text:t?.message}),e&&i(ue,{columns:["Queue","Filter","#Workers","#Waiting","Oldest"],rows:e.queues.map(n=>[n.name,n.declared?n.filter:i(He,{tone:"\
warn",children:"no longer collects"}),K(n.workers),K(n.waiting),n.waiting>0?$e(n.oldest_ms):void 0]),empty:"No queue is declared."}),i(gt,{missing:e?.missing})]})}function $s({to:e,body:t,disabled:n,discard:s,applied:o}){let[r,l]=B(),a=JSON.stringify(t),u=h=>async()=>{let y=await ie("POST",e,{...t,by:"the console",dry_run:h});l({text:a,answer:y,isApplied:!h}),h||
o()},f=r?.text===a&&!r.isApplied?r.answer:void 0,p=h=>({"+":"added","-":"removed"})[h.charAt(0)];return i(j,{children:[i("div",{class:"row",children:[i(de,{primary:!f,disabled:n,run:u(!0),children:"Ch\
eck on all nodes"},a),i(de,{primary:!!f,disabled:!f,run:u(!1),children:"Apply"},`apply ${a}`),s&&i("button",{type:"button",onClick:s,children:"Discard the draft"}),r?.isApplied&&!s&&i("output",{children:[
"Revision ",r.answer.revision," is in force"]})]}),f&&(f.difference?i("pre",{class:"difference",children:f.difference.trimEnd().split(`
`).map(h=>h.startsWith("@@")?"\u2026":h).map(h=>i("span",{class:p(h),children:h}))}):i(z,{children:"No line differs."})),i(gt,{missing:r?.answer.missing})]})}var rp={name:"name",label:"Name of the sink"},Ml={name:"value",label:"Field in place of the row",hint:"payload"},Ac={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},Yo={name:"username",
label:"User"},Qo=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],Nc=[{name:"token_file",label:"Token: a file on each node"},{name:"\
token_env",label:"Token: or a variable"}],Zo=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: key fil\
e"}],no=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{name:"b\
atch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"30"}],
Lc={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...Qo],more:[{name:"update_on",label:"Update the row with t\
he same",type:"list",hint:"room"},Yo,...Zo,...no]},er={postgres:Lc,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Database or b\
ucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...Nc],more:[
{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},Yo,...Qo,...Zo,
...no]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the client ide\
ntifier"},Ml,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},Yo,...Qo,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"tls",label:"\
TLS",type:"flag"},...Zo,...no,Ac]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","lines","row"]},
...Nc],more:[{name:"method",label:"Method",choices:["POST","PUT"]},Ml,{name:"header_file",label:"File with secret headers"},Yo,...Qo,...Zo,...no,Ac]},republish:{title:"Another topic",main:[{name:"repu\
blish",label:"New topic",hint:"rooms/${room}"}],more:[Ml,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"Keep the\
 properties",type:"flag"},...no]}};function Pl({kind:e}){let t=er[e]??Lc;return{...t,main:[rp,...t.main]}}function so(e){return{from:e,kind:Object.keys(er).find(t=>e?.[t]!==void 0)??"postgres",typed:{}}}
function tr({from:e,typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([o,r])=>`${o}: ${typeof r=="string"?r:JSON.
stringify(r)}`).join(`
`)}function Cl(e){let t={name:"",...e.from},{main:n,more:s}=Pl(e);for(let o of[...n,...s]){let r=e.typed[o.name]?.trim();r?t[o.name]=lp(o,r):r===""&&delete t[o.name]}return t}function lp({type:e},t){let n=s=>t.
split(s).flatMap(o=>o.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(o=>o??"")??[]));default:return t}}var oo=4;function nr(e,t){let n=e.length>0?JSON.stringify(e):null,s=Ks(()=>new Map,[n]),[,o]=B(0),r=p=>{let h=!s.has(p.topic)&&s.size>=oo,y=[...s.values()].findLast(_=>!_.isLive);h&&!(p.isLive&&y&&s.delete(
y.topic))||(p.isLive||!t||!s.get(p.topic)?.isLive)&&s.set(p.topic,p)},l=Ct(n,5e3,async()=>{for(let p of e){let h=rt("retained/messages",{filter:p,limit:oo,payload:_n});for(let y of(await ie("GET",h)).
messages)r({topic:y.topic,qos:y.qos,payload:Kt(y,_n),isLive:!1})}}),a=e.length>1?"#":e[0],u=Ss(t&&a?{topic:a,payload:_n}:null,p=>{for(let{event:h,topic:y="",client:_,qos:x,...k}of p)h==="published"&&e.
some(v=>Gn(v,y))&&r({topic:y,client:_,qos:x,payload:Kt(k,_n),isLive:!0});o(h=>h+1)});return{samples:[...s.values()].sort((p,h)=>p.topic.localeCompare(h.topic)),error:l.error?.message??u}}function Rc(e){let[t,n]=B(rn(be().overview).length===1),[s,o]=B([]),r=At(e),{samples:l,error:a}=nr(s,t),u=vt(l);u.current=l;let f=Ct(JSON.stringify([r,l.length]),1500,async()=>{let y=u.current,_=y.filter(
b=>!b.payload.isCut),x=_.map(({topic:b,payload:C,client:E,qos:F})=>({topic:b,payload:C.text,client:E,qos:F})),{mistake:k,filters:v,results:T}=await ie("POST","rules/test",{sql:r,messages:x});return k||
o(v.length>0?v:["#"]),{mistake:k,pairs:k?[]:y.map(b=>[b,T[_.indexOf(b)]])}}),p=f.data?.pairs.map(([y,_])=>[i(j,{children:[i("b",{children:y.topic})," ",!y.isLive&&i("small",{children:"retained"}),i("b\
r",{}),i(an,{...y.payload})]}),i(ip,{sample:y,result:_})]),h=f.data?.mistake;return[h,i("div",{class:"page",children:[i(ue,{columns:["Message","Its rows"],rows:p??[],empty:h?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===oo&&i(z,{children:["The preview follows ",oo," topics. Narrow the FROM for others."]}),i(ve,{text:f.error?.message??a}),!t&&i("div",{class:"row",children:i(
de,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function ip({sample:{payload:e},result:t}){if(!t)return i(z,{children:["Not tried: the console gets only the first ",K(_n)," bytes of its ",
hn(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:o}=t,r=l=>Object.entries(l).map(([a,u])=>i("div",{children:i(an,{text:`${a}: ${JSON.stringify(u)}`})},a));return i(j,{children:[
o&&i("span",{class:"problem",children:o}),!o&&s===0&&i(He,{tone:"plain",children:"no row"}),n?.map(l=>i("div",{class:"result",children:r(l)})),n&&s>n.length&&i(z,{children:["and ",Ue(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&i(z,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var ro=e=>({list:"sink",from:e.from,to:Cl(e)});function lo(e){let t=Cl(e);return!!(t.name&&t[e.kind])}function sr({draft:e,set:t}){let{main:n,more:s}=Pl(e),o=({name:l,label:a,type:u,choices:f,hint:p})=>{
let h={label:a,name:`${e.from?"saved":"new"}-sink-${l}`,value:tr(e,l),set:_=>t({...e,typed:{...e.typed,[l]:_}})},y=u==="flag"?["true","false"]:f;return y?i(Hr,{...h,options:["",...y].map(_=>[_,_||"def\
ault"])},l):i(Ee,{...h,hint:p,lines:u==="pairs"?2:void 0,isWide:l===e.kind},l)},r=async()=>{let{node:l,failure:a}=await ie("POST","config/test-sink",ro(e));if(a)throw new Error(`From ${ht(l)}: ${a}`);
return e.kind==="republish"?"All nodes accept it":`${ht(l)} reaches it. No row was written.`};return i(j,{children:[i("div",{class:"form",children:[!e.from&&i(Hr,{label:"Target",value:e.kind,set:l=>t(
{...e,kind:l}),options:Object.entries(er).map(([l,{title:a}])=>[l,a])}),n.filter(({name:l})=>l!=="name"||!e.from).map(o)]}),i("details",{children:[i("summary",{children:"More settings"}),i("div",{class:"\
form",children:s.map(o)}),i(z,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),i("div",{class:"row",children:i(de,{disabled:!lo(e),run:r,children:"\
Test the connection"},JSON.stringify(e))})]})}var ap=`SELECT clientid, topic, payload
FROM "#"`,cp=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function Dc({draft:e,set:t,sinks:n,ownRules:s,saved:o}){let r=e??{from:null,name:"",sql:ap},{from:l,name:a,sql:u,to:f=n.length===1?n:[]}=r,p=r.sink??(n.length===0?so(null):void 0),
[h,y]=Rc(u),_=p&&tr(p,"name").trim(),x=[...p?[ro(p)]:[],{list:"rule",from:l,to:{name:a.trim(),sql:u,to:_?[...new Set([...f,_])]:f}}],k=!a.trim()&&"The rule needs a name."||(p?!lo(p)&&"The sink needs a\
 name and a target.":f.length===0&&"Choose a sink."),v=T=>t({...r,to:f.includes(T)?f.filter(b=>b!==T):[...f,T]});return i("div",{class:"columns halves",children:[i("div",{class:"page",children:[i(Ee,{
label:"Statement",value:u,set:T=>t({...r,sql:T}),hint:cp,lines:6}),i(ve,{text:h}),i(Ee,{label:"Name of the rule",value:a,set:T=>t({...r,name:T})}),s.includes(a.trim())&&i(z,{children:"This node's file\
 has a rule of this name. The one that you save beats it, on all nodes."}),i("fieldset",{children:[i("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&i("div",{class:"row checks",children:[
[...new Set([...n,...f])].map(T=>i("label",{class:"check",children:[i("input",{type:"checkbox",checked:f.includes(T),onChange:()=>v(T)})," ",T]},T)),i("button",{type:"button",onClick:()=>t({...r,sink:p?
void 0:so(null)}),children:p?"No new sink":"Add a sink"})]}),p&&i(sr,{draft:p,set:T=>t({...r,to:f,sink:T})}),_&&n.includes(_)&&i(z,{children:"There is a sink of this name already."})]}),i($s,{to:"conf\
ig/tables",body:{edits:x},disabled:!!(h||k),discard:e?()=>t(null):void 0,applied:()=>{t(null),o()}}),e&&k&&i(z,{children:k})]}),y]})}function Oc({sink:e,changed:t,children:n}){let[{letters:s,missing:o},r]=B({letters:[],missing:[]}),l=f=>async()=>{r(await ie("POST",`sinks/${encodeURIComponent(e.name)}`,{action:f})),t()},a=e.kind?e.failing.
length>0?i(He,{tone:"bad",children:"failing"}):i(He,{tone:"good",children:"ok"}):i(He,{tone:"warn",children:"not configured"}),u=({row:f,message:p})=>JSON.stringify(f??{topic:p?.topic,payload:p?.payload});
return i(ee,{title:`Sink ${e.name}`,aside:a,children:[i(ln,{of:[["Target",e.kind],["Written",K(e.written)],...e.skipped?[["Skipped",K(e.skipped)]]:[],["Waiting",e.waiting>0?`${K(e.waiting)}, for ${$e(
e.oldest_ms)}`:"0"],["Dead letters",K(e.dead_letters)]]}),e.last_error&&i(z,{children:["Last error, ",Pt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&i("div",{class:"row",children:[
i(de,{run:l("show"),children:"Show dead letters"}),i(de,{run:l("retry"),children:"Retry them"}),i(de,{confirm:`Drop ${Ue(e.dead_letters,"dead letter")} for good?`,run:l("discard"),children:"Discard th\
em"})]}),s.length>0&&i(ue,{columns:["Reason","Content"],rows:s.map(f=>[f.reason,i(an,{text:u(f)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&i(z,{children:["These are the oldest ",s.length," of\
 ",K(e.dead_letters),"."]}),i(gt,{missing:o}),n]})}function $c(){let{rights:e}=be(),t=Te("sinks?scope=cluster"),n=Te(e.may_change?"config/tables":null,5e3),[s,o]=Xn("rule"),[r,l]=Xn("sink"),a=()=>{t.refresh(),n.refresh()},{rules:u=[],sinks:f=[],own_rules:p=[]}=n.
data??{},h=p.filter(v=>u.every(T=>T.name!==v.name)),y=(v,T,b)=>i(de,{confirm:`Delete the ${v} ${T.name} on all nodes? ${b}`,run:()=>ie("POST","config/tables",{edits:[{list:v,from:T}],by:"the console"}).
finally(a),children:"Delete"}),_=(v,T)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(o({...v,from:T}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},x=t.data?.rules.map(({name:v,to:T,matched:b,rows:C,failed:E})=>{let F=u.find(Q=>Q.name===v),L=F??h.find(Q=>Q.name===v);return[i("b",{children:v}),L?i("code",{class:"state\
ment",children:L.sql.trim()}):v.startsWith("sink:")?"The topics of its sink":void 0,T.join(", "),K(b),K(C),K(E),L&&i("span",{class:"row ends",children:[!F&&i("small",{children:"in this node's file"}),
i(de,{run:_(L,F??null),children:"Change"}),F&&y("rule",F,"Rows that wait still reach its sinks.")]},v)]}),k=v=>{let T=f.find(C=>C.name===v);return n.data&&r?.from?.name===v?i(j,{children:[i(sr,{draft:r,
set:l}),i($s,{to:"config/tables",body:{edits:[ro(r)]},disabled:!lo(r),discard:()=>l(null),applied:()=>{l(null),a()}})]}):T?i("div",{class:"row",children:[i(de,{run:async()=>{(!(Object.keys(r?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${r?.from?.name}?`))&&l(so(T))},children:"Settings"}),y("sink",T,"Its rows wait until it is back.")]}):n.data&&i(z,{children:"It is not in the cluster\
's configuration."})};return i(j,{children:[i(ee,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&i("small",{children:"a draft, kept in this tab"}),children:i(gn,{
children:[i(ve,{text:(t.error??n.error)?.message}),t.data&&i(Dc,{draft:s,set:o,sinks:t.data.sinks.filter(v=>v.kind).map(v=>v.name),ownRules:h.map(v=>v.name),saved:a})]})}),i(ee,{title:"Rules",children:[
i(ue,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:x??[],empty:"There is no rule yet."}),i(gt,{missing:t.data?.missing})]}),i("div",{class:"columns",children:t.data?.sinks.
map(v=>i(Oc,{sink:v,changed:t.refresh,children:k(v.name)},v.name))})]})}var or=200,Al=["client","user","address"];function Fc(){return i(j,{children:[i(up,{}),i("div",{class:"columns",children:[i(fp,{}),i(mp,{})]})]})}function up(){let[e,t]=B({client:"",username:"",address:"",
topic:""}),n=At(e),{data:s,error:o}=Te(n.topic?rt("access",n):null,5e3),r=(l,a)=>i(Ee,{label:l,value:e[a],set:u=>t({...e,[a]:u})});return i(ee,{title:"May this client do that?",aside:i("a",{href:De("c\
onfig"),children:"Change the rules"}),children:[i("div",{class:"row",children:[r("Topic or filter","topic"),r("Client identifier","client"),r("User","username"),r("Address","address")]}),i(ve,{text:o?.
message}),s?i("ul",{class:"verdicts",children:s.decisions.map(({action:l,allowed:a,reason:u,rule:f})=>i(Mn,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${l}:`,children:[u," ",f&&i("code",{children:f})]},
l))}):i(z,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function fp(){let{data:e,refresh:t}=Te(`users?limit=${or}`,5e3),[n,s]=B(""),[o,r]=B(""),l=async()=>{await ie(
"POST","users",{name:n,password:o}),s(""),r(""),t()},a=u=>i(de,{confirm:`Remove ${u}?`,run:()=>ie("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return i(ee,{title:"Users on \
all nodes",children:[i("div",{class:"row",children:[i(Ee,{label:"Name",value:n,set:s}),i(Ee,{label:"Password",type:"password",value:o,set:r}),i(de,{primary:!0,disabled:!n||!o,run:l,children:"Add"})]}),
i(ue,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&i(z,{children:["These are the first ",or,": ",i(
"code",{children:"rumormq users list"})," has all."]})]})}function mp(){let{data:e,refresh:t}=Te(`bans?limit=${or}`,5e3),[n,s]=B(Al[0]),[o,r]=B(""),l=async()=>{await ie("POST","bans",{[n]:o}),r(""),t()},
a=u=>{let f=Al.find(h=>u[h]!==null)??"client",p=u.until_ms?`for ${$e(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Pt(u.since_ms)}`;return[`${f} ${u[f]}`,[p,u.reason].filter(Boolean).join(": "),i(
de,{run:()=>ie("DELETE",rt("bans",{[f]:u[f]??""})).then(t),children:"Lift"},u[f])]};return i(ee,{title:"Bans",children:[i("div",{class:"row",children:[i("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Al.map(u=>i("option",{children:u},u))}),i(Ee,{label:"To be banned",value:o,set:r}),i(de,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:l,children:"Ban"})]}),
i(ue,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&i(z,{children:["These are the first ",or,": ",i("code",{children:"rumormq bans"})," has all."]})]})}var pp=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function Ic(){let{overview:e}=be(),t=r=>i("span",{class:"names",children:r.map(l=>i(We,{name:l},l))}),n=e.differences.flatMap(({setting:r,values:l})=>l.map(([a,u])=>[i("code",{children:r}),
a,t(u)])),s=e.nodes.flatMap(({name:r,report:l})=>Object.entries(l?.bridges??{}).map(([a,u])=>[a,i(He,{tone:u?"good":"warn",children:u?"working":"away or behind"}),i(We,{name:r})])),o=e.nodes.flatMap(({
name:r,report:l})=>l?.faults.map(a=>i(Mn,{tone:"bad",text:`${r}:`,children:a}))??[]);return i(j,{children:[o.length>0&&i("ul",{class:"verdicts",children:o}),i("div",{class:"columns",children:[i(ee,{title:"\
Differences between nodes",children:i(ue,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),i(ee,{title:"Bridges",children:i(ue,{columns:["Bridge","State","Runs on"],
rows:s,empty:"No bridge runs."})})]}),i(ee,{title:"One configuration for all nodes",children:i(gn,{children:i(dp,{})})})]})}function dp(){let{data:e,error:t,refresh:n}=Te("config",5e3),[s,o]=Xn("confi\
g");if(!e)return i(ve,{text:t?.message});let{revision:r,lost:l,overridden:a}=e,{text:u,base:f}=s??{text:r?.text??"",base:r?.id??""};return i(j,{children:[i(z,{children:[r?`Revision ${r.id} by ${r.by},\
 ${Pt(r.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),l.map(p=>i("details",{children:[i("summary",{children:["The change b\
y ",p.by,", ",Pt(p.at_ms),", has lost against it"]}),i("pre",{children:p.text})]},p.id)),i(Ee,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:p=>o({text:p,base:f}),hint:pp,
lines:18}),f!==(r?.id??"")&&i(ve,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),i($s,{to:"config",body:{text:u,base:f},discard:s?()=>o(
null):void 0,applied:()=>{o(null),n()}})]})}function Hc({chosen:e,topics:t,listens:n}){let[s,o]=B(e),[r,l]=B(""),[a,u]=B(!1);Po(()=>o(e),[e]);let f=At(s),p=t.get(f),h=async()=>{let{matched:_,acknowledged:x}=await ie("POST","publish",{topic:s,payload:r,
qos:1,retain:a});return x?_?"Published":"Published, but nobody subscribes":"Not acknowledged"},y=async()=>{await ie("DELETE",rt("retained",{topic:f})),t.delete(f)};return i(ee,{title:"One topic",aside:p?.
atMs&&i("small",{children:["last value ",Pt(p.atMs)]}),children:[i(Ee,{label:"Topic",value:s,set:o,hint:"Choose one in the tree, or type it"}),f&&i(hp,{topic:f,known:p,listens:n},f),f&&i(gp,{topic:f}),
i(Ee,{label:"Payload",value:r,set:l,lines:2}),i("div",{class:"row",children:[i(de,{primary:!0,disabled:!s,run:h,children:"Publish"}),i("label",{class:"check",children:[i("input",{type:"checkbox",checked:a,
onChange:()=>u(!a)})," Retain"]}),p?.isRetained&&i(de,{confirm:`Clear the retained message of ${f}?`,run:y,children:"Clear the retained message"})]})]})}function hp({topic:e,known:t,listens:n}){let{rights:s}=be(),
[o,r]=B(!1),[l]=B([]),a=s.may_change&&!/[+#]/.test(e)&&(o||!t),{samples:u,error:f}=nr(a?[e]:[],n&&o),p=u[0];dt(()=>{p?.isLive&&Ao(l,p.payload,Date.now())},[p]);let h=p?.payload??t?.payload,y=l.length>
1?l:t?.points??[],_=Object.keys(y.at(-1)?.[1]??{}),x=h?Wr(h).length:0;return i(j,{children:[h&&i("pre",{children:h.isCut?`${h.text}\u2026`:Fi(h.text)}),h?.isCut&&i("div",{class:"row actions",children:[
i(z,{children:["These are the first ",K(p?_n:Ht)," bytes of ",hn(h.size),".",o&&!p&&" The next message comes whole."]}),!o&&!p&&i(de,{run:async()=>r(!0),children:"Get more of it"})]}),i(ve,{text:f}),y.
length>1?i("div",{class:"charts",children:_.map(k=>i(An,{title:k,times:y.map(([v])=>v),series:[{name:"",colour:"accent",values:y.map(([,v])=>v[k]??null)}],format:$i,isMeasured:!0},k))}):x>0&&t&&i(z,{children:"\
A plot begins with its next value."}),y.length>1&&x>6&&i(z,{children:["These are the first ",6," of its ",x," numbers."]})]})}function gp({topic:e}){let{data:t,error:n}=Te(rt("match",{topic:e})),s=Te(
rt("search",{text:e,limit:12}),1e4).data,o=r=>({filter:l,nodes:a})=>[i("code",{children:l}),i("span",{class:"names",children:[a.map(u=>i(We,{name:u},u)),r&&i(He,{tone:"warn",children:"waits"})]})];return i(
j,{children:[i("h3",{children:"A publish would reach"}),i(ve,{text:n?.message}),t&&i(ue,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: no filter\
 matches it."}),i("p",{class:"names",children:[s?.clients.length?i("small",{children:"Clients:"}):null,s?.clients.map(({client:r})=>i("a",{href:De("clients",r),children:r},r)),s?.more&&"and more"]})]})}var Jc=100;function Nl({entries:e,prefix:t,chosen:n,isOpen:s}){let[o,r]=B(Jc),l=[...Map.groupBy(e,([a])=>a.slice(t.length).split("/",1)[0]??"")];return l.sort(([a],[u])=>a<u?-1:1),i("ul",{class:"tree",
children:[l.slice(0,o).map(([a,u])=>i(_p,{level:a,entries:u,prefix:t,chosen:n,isOpen:s},a)),l.length>o&&i("li",{children:i("button",{type:"button",onClick:()=>r(o+Jc),children:i("small",{children:["an\
d ",K(l.length-o)," more"]})})})]})}function _p({level:e,entries:t,prefix:n,chosen:s,isOpen:o}){let r=t.length===1&&t[0]?.[0]||n+e,[l,a]=B(),u=l??(o&&n.length<200||s.startsWith(`${r}/`)),f=t.find(([y])=>y===
r)?.[1],p=t.filter(([y])=>y!==r),h=i("b",{children:r.slice(n.length)||"(empty)"});return i("li",{children:[f&&i("a",{href:De("topics",r),"aria-current":r===s,children:[h,i("code",{class:f.count>0?"fre\
sh":void 0,children:dn(f.payload?.text??"",120)},f.count),f.isRetained&&i("small",{children:"retained"})]}),p.length>0&&i("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[h,i("sma\
ll",{children:Ue(p.length,"topic")})]}),p.length>0&&u&&i(Nl,{entries:p,prefix:`${r}/`,chosen:s,isOpen:o})]})}function Wc({topic:e}){let{overview:t,rights:n}=be(),[s,o]=Xn("filter"),[r,l]=B(""),[a,u]=[At(s)||"#",At(r).trim()],[f,p]=B(n.may_change&&rn(t).length===1),{topics:h,latest:y,gaps:_,missing:x,error:k}=Lo(
a,f,u),v=[...h].filter(([b])=>Un(b,u)),T=y.filter(b=>Un(b.topic??"",u)).map(b=>[i("time",{children:zn(b.at_ms)}),i("a",{href:De("topics",b.topic),children:b.topic}),i(an,{...Kt(b,Ht)},b.number)]);return i(
"div",{class:"columns",children:[i(ee,{title:"Topics",aside:i("small",{children:[Ue(v.length,"topic")," ",u?"found":"seen"]}),children:[i("div",{class:"row",children:[i(Ee,{label:"Search",value:r,set:l,
hint:"A part of a topic"}),i(Ee,{label:"Filter",value:s??"#",set:o,hint:"#"}),i(de,{run:async()=>p(!f),children:f?"Pause":"Subscribe"})]}),i(ve,{text:k}),_.length>0&&i(z,{children:[_.join(" ")," A sea\
rch or a filter finds others."]}),i(gt,{missing:x}),v.length===0&&i(z,{children:u?"No topic that is retained or was seen has this text.":"Nothing is published or retained here yet."}),i(Nl,{entries:v,
prefix:"",chosen:e,isOpen:v.length<=60}),a==="#"&&i(z,{children:["# leaves out the topics that begin with $.",i("button",{type:"button",class:"link",onClick:()=>o("$SYS/#"),children:"Show $SYS/#"})]})]}),
i("div",{class:"page",children:[i(Hc,{chosen:e,topics:h,listens:f}),i(ee,{title:"Latest messages",children:i(gn,{children:i(ue,{columns:["Time","Topic","Payload"],rows:T,empty:f?"None has come yet.":"\
Subscribe to see them."})})})]})]})}var yp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["edges","Edges","M9 3h6v5H9zM3 \
16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 \
4 2 2 0 000-4"]],Vc={sinks:"rules",config:"config",bridges:"config",edges:"edges"};function wp(){let[e,t]=Ii(),n=vt(void 0),s=vt(null),{data:o,error:r,refresh:l}=Ct("overview",1e3,async()=>(n.current=
Bi(n.current,await ie("GET","overview?wait_ms=100")),n.current)),a=Te(o?"rights":null,3e4);dt(()=>{o&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),dt(()=>{document.title=
`${r||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,r]);let u=e==="token"||r?.status===401;return i(j,{children:[i("nav",{"aria-label":"Pages",children:[i("a",{
class:"brand",href:"#/",children:["RumorMQ",o&&i("small",{children:["seen from ",ht(o.overview.node)]})]}),yp.map(([f,p,h])=>i("a",{href:De(f),"aria-current":f===(e==="nodes"?"":e)?"page":void 0,children:[
i("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:i("path",{d:h})}),p]},f)),a.data&&i("a",{class:"rights",href:De("token"),children:a.data.may_change?"Admin":"Guest: give a token"})]}),i("mai\
n",{ref:s,tabIndex:-1,children:[i(vp,{overview:o?.overview,error:r,isWhole:e===""}),u&&i(Sp,{rights:a.data,error:r,changed:()=>{l(),a.refresh()}}),!u&&o&&a.data&&i(Br.Provider,{value:{...o,rights:a.data},
children:i("div",{class:r?"page stale":"page",children:i(bp,{page:e,subject:t})})})]})]})}function bp({page:e,subject:t}){switch(e){case"nodes":return i(Mc,{name:t},t);case"clients":return t?i(Ki,{id:t},
t):i(Gi,{});case"topics":return i(Wc,{topic:t});case"rules":return i($c,{});case"edges":return i(Cc,{});case"access":return i(Fc,{});case"config":return i(Ic,{});default:return i(Ec,{})}}function vp({
overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],r=!t&&!s&&e?.nodes.every(f=>f.report),l=s?.critical||t?.status===0?"bad":s?"warn":r?"good":"plain",a=t?.status===401?"This cluster asks \
for a token.":t?.message??e?.summary??"Asking the node\u2026",u=f=>i(j,{children:[f.advice.split("`").map((p,h)=>h%2?i("code",{children:p}):p)," ",Vc[f.subject]&&i("a",{href:De(Vc[f.subject]??""),children:"\
Look into it"})]});return i("header",{class:`banner ${l} ${n?"":"small"}`,children:[i("h1",{"aria-live":"polite",children:a}),t?.status===0&&i("p",{children:"The data below is from before. Check the n\
ode, or open the console of another one."}),s&&n&&i("p",{children:u(s)}),o.length>0&&n&&i("details",{children:[i("summary",{children:[o.length," more"]}),i("ul",{class:"verdicts",children:o.map(f=>i(Mn,
{tone:f.critical?"bad":"warn",text:f.text,children:u(f)}))})]})]})}function Sp({rights:e,error:t,changed:n}){let[s,o]=B(""),r=l=>{bs.set(l),o(""),n()};return i(ee,{title:"Token",children:[i(z,{children:[
e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ","A token stays in this tab."]}),i("form",{class:"row",onSubmit:l=>{l.preventDefault(),r(
s)},children:[i(Ee,{label:"Token",type:"password",value:s,set:o}),i("button",{type:"submit",class:"primary",children:"Use it"}),bs.get()&&i("button",{type:"button",onClick:()=>r(""),children:"Forget i\
t"})]}),i(ve,{text:bs.get()&&(t?.message??e?.reason)})]})}bi(i(wp,{}),document.getElementById("console")??document.body);
