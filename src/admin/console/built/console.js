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
var ce,Lr,Ac,yn,ol,oo,Nr,eo,Rr,il,ll,Dr,Rs=Symbol.for("pv"),lo={},ro=[],Lc=/^m(i|n|o|s|text|space)$/,$r=Array.isArray,Or=ro.slice,Dn=Object.assign;function Rn(e){e&&e.parentNode&&e.remove()}function to(e,t,n,s,o){var l={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Rs,__v:o||++Lr,__i:-1,__u:0};return!o&&ce.vnode&&ce.vnode(l),l}function ee(e){return e.children}function no(e,t){this.props=e,this.context=t,this.__g=0}function $n(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&$n(e.__,e.__i+1)}function rl(e){(8&e.__g||(e.__g|=8,yn.push(e),oo++))&&ol==ce.debounceRendering||((ol=ce.debounceRendering)||queueMicrotask)(Fr)}function Fr(){
try{for(var e,t,n,s,o,l,r,a=1;yn.length;)if(ce.__k&&ce.__k(),yn.length>a&&yn.sort(Nr),e=yn.shift(),a=yn.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,l=[],r=[],(n=Dn({constructor:Rs},t)).__v=t.__v+1,
ce.vnode&&ce.vnode(n),al(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,l,s||$n(t),32&t.__u,r),n.__v=t.__v,n.__.__k[n.__i]=n,Jr(l,n,r),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(oo=yn.length)&&(ol||queueMicrotask)(Fr)}}function Br(e,t,n,s,o,l,r,a,u,p,d){var _,y,g,S,k,E,M,b=s.__k||ro;for($r(t)||(t=[t]),u=Nc(n,t,b,u,
E=t.length),_=0;_<E;_++)(g=n.__k[_])!=null&&(y=~g.__i&&b[g.__i]||lo,g.__i=_,M=al(e,g,y,o,l,r,a,u,p,d),S=g.__e,(y.ref!=g.ref||8&y.__u)&&(y.ref&&cl(y.ref,null,g,y),g.ref&&d.push(g.ref,g.__c||S,g)),k=k||
S,!(4&g.__u)||g.__v&&u&&u==y.__e&&typeof g.type=="function"?typeof g.type=="function"&&M!==void 0?u=M:S&&(u=S.nextSibling):u=Ir(g,u,e,!y.__v),y.__&&(y.__=y.__e=null),g.__u&=-21);return n.__e=k,u}function Nc(e,t,n,s,o){
var l,r,a,u,p,d,_,y,g,S=n.length,k=S,E=0,M=0,b=e.__k=Array(o);for(l=0;l<o;l++)(r=t[l])!=null&&typeof r!="boolean"&&typeof r!="function"?(typeof r!="object"||r.constructor===String?r=b[l]=to(null,r):$r(
r)?r=b[l]=to(ee,{children:r}):r.constructor===Rs&&r.__b?r=b[l]=to(r.type,r.props,r.key,r.ref,r.__v):b[l]=r,u=l+E,r.__=e,r.__b=e.__b+1,a=null,~(p=r.__i=Rc(r,n,u,k))&&(k--,(a=n[p])&&(a.__u|=2)),a&&a.__v?
(r.__u|=16,p==u-1?E--:p==u+1?E++:p!=u&&(p>u?E--:E++,M=1)):(~p||(o>S?E--:o<S&&E++),typeof r.type!="function"&&(r.__u|=4))):b[l]=null;if(M){for(d=[],_=[],l=0;l<o;l++)if((r=b[l])&&16&r.__u){for(E=0,y=d.length;E<
y;)d[g=E+y>>1]<r.__i?E=g+1:y=g;d[E]=r.__i,_[l]=E+1}for(E=d.length;l--;)_[l]&&(_[l]==E?E--:b[l].__u|=4)}if(k)for(l=0;l<S;l++)!(a=n[l])||2&a.__u||(a.__e==s&&(s=$n(a)),ul(a,a));return s}function Ir(e,t,n,s){
var o,l,r,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(l=0;l<o.length;l++)(r=o[l])&&(r.__=e,t=Ir(r,t,n,!1));return t}for(t&&!t.parentNode&&(t=$n(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function Rc(e,t,n,s){var o,l=e.key,r=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&l==null||u&&l==a.key&&r==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&l==a.key&&r==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&l==a.key&&r==a.type)return o}return-1}function Ar(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function Zs(e,t,n,s,o){var l,r;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||Ar(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Ar(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(r=ll[t]||(ll[t]=Dc(t)),(e.__a||(e.__a={}))[t]=il,l=t!=(t=t.replace(Rr,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,r,l):e.removeEventListener(t,r,l));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Dc(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[eo]==null)t[eo]=il++;else if(t[eo]<this.__a[e])return;return n(ce.event?
ce.event(t):t)}}}function al(e,t,n,s,o,l,r,a,u,p){var d,_,y,g,S,k,E,M,b,C,T,j,O,K,V,Q,z,L,W=t.type;if(t.constructor!==Rs)return null;128&n.__u&&(u=32&n.__u,d=n.__c.__z)&&(t.__u|=u,_=l=[],d.nodeType==8?
a=so(d,l):l.push(d),a=l[0]||a),(d=ce.__b)&&d(t);e:if(typeof W=="function"){y=r.length;try{if(M=t.props,b=(d=W.prototype)&&d.render,C=(d=W.contextType)&&s[d.__c],T=d?C?C.props.value:d.__:s,(g=n.__c)?(t.
__c=g,2&g.__g&&(g.__g|=1)):(b?t.__c=g=new W(M,T):(t.__c=g=new no(M,T),g.constructor=W,g.render=Oc),C&&C.sub(g),g.state||(g.state={}),g.__n=s,g.__g|=8,g.__h=[],g.__k=[]),b&&(g.__s||(g.__s=g.state),W.getDerivedStateFromProps&&
(g.__s==g.state&&(g.__s=Dn({},g.__s)),Dn(g.__s,W.getDerivedStateFromProps(M,g.__s)))),S=g.props,k=g.state,g.__v=t,n.__c){if(M!==S&&b&&!W.getDerivedStateFromProps&&g.componentWillReceiveProps&&g.componentWillReceiveProps(
M,T),t.__v==n.__v&&!(8&g.__g)||!(4&g.__g)&&g.shouldComponentUpdate&&g.shouldComponentUpdate(M,g.__s,T)===!1){t.__v!=n.__v&&(g.props=M,g.state=g.__s,g.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.some(function(R){
R&&(R.__=t)}),ro.push.apply(g.__h,g.__k),g.__k=[],g.__h.length&&r.push(g),a=$n(n);break e}g.componentWillUpdate&&g.componentWillUpdate(M,g.__s,T),b&&g.componentDidUpdate&&g.__h.push(function(){g.componentDidUpdate(
S,k,E)})}else b&&!W.getDerivedStateFromProps&&g.componentWillMount&&g.componentWillMount(),b&&g.componentDidMount&&g.__h.push(g.componentDidMount);g.context=T,g.props=M,g.__P=e,g.__g&=-5,j=ce.__r,O=b?
1:25;do g.__g&=-9,j&&j(t),d=g.render(g.props,g.state=g.__s,g.context);while(8&g.__g&&--O);b&&(ro.push.apply(g.__h,g.__k),g.__k=[]),g.state=g.__s,g.getChildContext&&(s=Dn({},s,g.getChildContext())),b&&
n.__c&&g.getSnapshotBeforeUpdate&&(E=g.getSnapshotBeforeUpdate(S,k)),K=d&&d.type===ee&&d.key==null?d.props.children:d,M.__P&&(d=a,o=(e=M.__P).namespaceURI,u=l=null,n.props&&n.props.__P!=e&&(n.__k.some(
function(R){R&&ul(R,R)}),n.__k=null),a=n.__k&&$n(n,0)),a=Br(e,K,t,n,s,o,l,r,a,u,p),M.__P&&(t.__e=null,a=d),t.__u&=-161,_&&_.some(Rn),g.__h.length&&r.push(g),1&g.__g&&(g.__g&=-4)}catch(R){if(r.length=y,
t.__v=null,u||l)if(R&&R.then){if(t.__u|=128|u,l){for(~(z=l.indexOf(a||void 0))||(z=l.length);(L=l[z-1])&&L.nodeType==8;)z--;for(;z<l.length;z++)if(L=l[z])if(l[z]=null,V){if(L==Q)break}else{if(L.nodeType!=
8)break;L.data.startsWith("$s")&&(Q=so(V=L))}}if(!V){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;V=a}(d=so(V=t.__c.__z||(t.__c.__z=V)))?(t.__e=V,a=d):t.__e=a,a=a&&a.nextSibling}else l&&l.some(
Rn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(X){X&&(X.__=t)}),R&&R.then||Hr(t),(d=n.__c)&&d.__v!=t&&((t.__c=d).__v=t),ce.__e(R,t,n)}}else a=t.__e=$c(n.__e,t,n,s,o,l,r,u,p,e);return(d=
ce.diffed)&&d(t),a}function so(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith("/$s")&&!--n)return e}
t&&t.push(e)}}function Hr(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Hr))}function Jr(e,t,n){for(var s=0;s<n.length;)cl(n[s++],n[s++],n[s++]);ce.__c&&ce.__c(t,e),e.some(function(o){try{e=o.__h,o.__h=
[],e.some(function(l){l.call(o)})}catch(l){ce.__e(l,o.__v)}})}function $c(e,t,n,s,o,l,r,a,u,p){var d,_,y,g,S,k,E,M,b=n.props||lo,C=t.props,T=t.type;if(T=="svg"?o="http://www.w3.org/2000/svg":T=="math"?
o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),l){for(d=0;d<l.length;d++)if((S=l[d])&&(T?S.localName==T:S.nodeType==3)){e=S,l[d]=null;break}}if(!e){if(M=p.ownerDocument||
document,!T)return M.createTextNode(C);e=M.createElementNS(o,T,C.is?C:p),a&&(ce.__m&&ce.__m(t,l),a=!1),l=null}if(T){if(p=T=="template"&&e.content||e,l=T=="textarea"&&C.defaultValue!=null?null:l&&Or.call(
p.childNodes),!a&&l)for(b={},d=0;d<e.attributes.length;d++)b[(S=e.attributes[d]).name]=S.value;for(d in b)S=b[d],d=="dangerouslySetInnerHTML"?y=S:d=="children"||d in C||d=="value"&&"defaultValue"in C||
d=="checked"&&"defaultChecked"in C||Zs(e,d,null,S,o);for(d in C)S=C[d],d=="children"?g=S:d=="dangerouslySetInnerHTML"?_=S:d=="value"?k=S:d=="checked"?E=S:a&&typeof S!="function"||b[d]===S||Zs(e,d,S,b[d],
o);_?(a||y&&(_.__html==y.__html||_.__html==e.innerHTML)||(e.innerHTML=_.__html),t.__k=[]):(y&&(e.textContent=""),(T=="foreignObject"||o=="http://www.w3.org/1998/Math/MathML"&&Lc.test(T))&&(o="http://w\
ww.w3.org/1999/xhtml"),Br(p,g,t,n,s,o,l,r,l?l[0]:n.__k&&$n(n,0),a,u),l&&l.some(Rn)),a&&T!="textarea"||(d="value",T=="progress"&&k==null?e.removeAttribute(d):k==null||k===e[d]&&(T!="progress"||k)||Zs(e,
d,k,b[d],o),d="checked",E!=null&&E!=e[d]&&Zs(e,d,E,b[d],o))}else b===C||a&&e.data==C||(e.data=C);return e}function cl(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){ce.__e(o,n)}}function ul(e,t,n){var s,o,l,r;if(ce.unmount&&ce.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||cl(s,null,t,e),s=e.
__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){ce.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(r=0;r<s.length;r++)s[r]&&ul(s[r],t,typeof e.type!="function"||n&&!e.props.__P);n||((s=e.
__c)&&(s=s.__z)&&(o=so(s,l=[]))&&(s==e.__e&&l.some(Rn),Rn(o),Rn(s)),Rn(e.__e)),e.__e=e.__c=e.__=null}function Oc(e,t,n){return this.constructor(e,n)}function zr(e,t){var n,s,o,l;ce.__&&ce.__(e,t),t.nodeType==
9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=to(ee,{children:[e]}),o=[],l=[],al(t,t.__k,s||lo,lo,t.namespaceURI,s?null:t.firstChild?Or.call(t.childNodes):null,o,s?s.__e:t.firstChild,n,l),
Jr(o,t.__k,l),t.__k.props.children=null}function Vr(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(l){this.props.value!=l.value&&
s.forEach(function(r){r.__g|=4,rl(r)})},this.sub=function(l){s.add(l);var r=l.componentWillUnmount;l.componentWillUnmount=function(){s.delete(l),r&&r.call(l)}}),n.children}return t.__c="__cC"+Dr++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}ce={__e:function(e,t,n,s){for(var o,l,r;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((r=(l=o.constructor)&&l.getDerivedStateFromError)&&o.setState(l.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),r=1),r&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw oo=0,e}},Lr=0,Ac=function(e){return e!=null&&e.constructor===Rs},no.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Dn({},this.state)),typeof e=="function"&&(e=e(Dn({},n),this.props)),e&&(Dn(n,e),this.__v&&(t&&this.__k.push(t),rl(this)))},no.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),rl(this))},no.prototype.render=ee,yn=[],oo=0,Nr=function(e,t){return e.__v.__b-t.__v.__b},eo=Symbol(),Rr=/(PointerCapture)$|Capture$/i,il=0,ll={},Dr=0;var Yr,ft,Wr,fl=Object.is,io=0,Qr=[],ao=[],Ye=ce,Ur=Ye.__r,Gr=Ye.diffed,Xr=Ye.__c,qr=Ye.unmount;function $s(e){var t=Yr++;Ye.__h&&Ye.__h(ft,t,io||e),io=0;var n=ft.__H||(ft.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function G(e){return io=1,Fc(ni,e)}function Fc(e,t,n){var s,o=$s(2);return o.t=e,o.__c||(o.__=[n?n(t):ni(void 0,t),function(l){var r=(o.__N||o.__)[0],a=o.t(r,l);fl(r,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=ft,ft.__f||(ft.__f=!0,ft.shouldComponentUpdate=(s=ft.shouldComponentUpdate,function(l,r,a){var u=this.__H;if(!u)return!0;var p=!1,d=this.props!=l;if(u.__.some(function(y){
y.__N&&(p=!0,fl(y.__[0],y.__N[0])||(d=!0))}),s){var _=s.call(this,l,r,a);return p?_||d:_}return!p||d}))),o.__}function pt(e,t){var n=$s(3);!Ye.__s&&ml(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,ft.__H.__h.push(
n))}function Zr(e,t){var n=$s(4);!Ye.__s&&ml(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,ft.__h.push(n))}function mt(e){return io=5,Bc(function(){return{current:e}},[])}function Bc(e,t){var n=$s(7);return ml(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function ei(e){var t=ft.context[e.__c],n=$s(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(ft)),t.props.value):e.__}function ti(e){for(var t,n=[],s=function(){try{Ds(t)}catch(o){e?Ye.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=ao.shift();)s();ao=n}function Ic(){var e;do for(ti(1);e=Qr.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Ds),t.__h.some(pl),t.__h=[]}catch(n){t.__h=[],Ye.__e(n,e.__v)}}while(ao.length)}Ye.__k=ti,Ye.__r=function(e){Ur&&Ur(e);var t=e.__c,n=t.__H;n&&(ft==t?t.__h=[]:(n.
__h.some(Ds),n.__h.some(pl)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),ft=t,Yr=0},Ye.diffed=function(e){Gr&&Gr(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Kr(Qr.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),ft=null},Ye.__c=function(e,t){t.some(function(n){try{n.__h.some(Ds),n.__h=n.__h.filter(function(s){return!s.__||pl(s)})}catch(s){n.__h=[function(){throw s}]}}),
Xr&&Xr(e,t)},Ye.unmount=function(e){qr&&qr(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,Kr(
ao.push(o))}else Ds(o)}catch(l){t=l}}),s.__H=void 0,t&&Ye.__e(t,s.__v))};var jr=typeof requestAnimationFrame=="function";function Hc(e){var t=function(){clearTimeout(n),jr&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=jr&&requestAnimationFrame(t)}function Kr(e){e!=1&&Wr==Ye.requestAnimationFrame||((Wr=Ye.requestAnimationFrame)||Hc)(Ic)}function Ds(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function pl(e){e.__c=e.__()}function ml(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!fl(n,e[s])})}function ni(e,t){return typeof t=="function"?t(e):t}var co=class extends Error{constructor(n,s){super(s);this.status=n}status},as={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function yt(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function si(e,t,n,s){let o={"Content-Type":"application/json"};as.get()&&(o.Authorization=
`Bearer ${as.get()}`);let l={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},r=await fetch(`api/v1/${t}`,l).catch(()=>{throw new co(0,"The node does not answer.")});if(r.
ok)return r;let a=await r.json().catch(()=>({error:r.statusText}));throw new co(r.status,a.error)}async function ve(e,t,n){return(await si(e,t,n)).json()}async function oi(e,t,n,s){let o=(await si("PO\
ST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),l="";for(let r=await o?.read();r&&!r.done;r=await o?.read()){let a=(l+r.value).split(`

`);l=a.pop()??"";for(let u of a){let[,p,d]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];p&&d&&s(p,JSON.parse(d))}}}var Jc=new Intl.NumberFormat("en"),zc=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),ze=e=>e.reduce((t,n)=>t+n,0),ke=e=>Jc.format(Math.round(e)),Qe=e=>zc.format(e<10?Math.
round(e*10)/10:Math.round(e)),wt=(e,t)=>`${ke(e)} ${t}${e===1?"":"s"}`,uo=e=>e<1e3?`${Math.round(e)} B`:`${Qe(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,On=e=>new Date(e).toLocaleTimeString("\
en-GB"),Mt=e=>`${Be(Math.max(1e3,Date.now()-e))} ago`;function Be(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${Qe(s==="s"?Math.round(e/1e3):
s==="ms"?e:Math.round(e/n))} ${s}`}function Et(e){let[t=e,n=e]=e.split("@");return t==="rumormq"?n:t}function li(e){try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),
null,2):e}catch{return e}}var dl=e=>new Promise(t=>setTimeout(t,e));function tn(e,t,n){let[s,o]=G({}),[l,r]=G(0);return pt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
p=>({data:u.status?void 0:p.data,error:u}))),await dl(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,l]),{...e===null?{}:s,refresh:()=>r(a=>a+1)}}function Ce(e,t=2e3){return tn(e,t,()=>ve(
"GET",e??""))}function Wt(e){let[t,n]=G(e);return pt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function fo(e,t){let[n,s]=G("");return pt(()=>{if(s(""),!e)return;let o=new AbortController,
l=[],r=setInterval(()=>l.length>0&&t(l.splice(0)),250),a=(u,p)=>{u==="trace"&&s(""),u==="event"&&l.length<5e3&&l.push(p)};return(async()=>{for(;!o.signal.aborted;)document.hidden||await oi("trace?scop\
e=cluster",{...e,payload:1e3,seconds:120},o.signal,a).catch(async u=>{o.signal.aborted||s(u.message),await dl(3e3)}),await dl(200)})(),()=>{o.abort(),clearInterval(r)}},[JSON.stringify(e)]),n}function ri(){
let[e,t]=G(location.hash);Zr(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var $e=(e,t="")=>`\
#/${e}${t&&`/${encodeURIComponent(t)}`}`;function po(){let e=mt(null),[t,n]=G(0);return pt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),
()=>s.disconnect()},[]),[e,t]}var hl=Vr(null);function Ae(){let e=ei(hl);if(!e)throw new Error("a page is shown before the first answer");return e}var vt=e=>e.state==="dead"||e.state==="stopped",cs=e=>e.flatMap(t=>t.report??[]),nn=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function ii(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:l}of t.nodes){let r=n.get(o);if(!l||r?.stats.incarnation!==
l.stats.incarnation)continue;let a=l.stats.uptime_seconds>r.stats.uptime_seconds?Vc(r,l):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function Vc(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=r=>Math.max(0,(r(t)??0)-(r(e)??1/0))/n,o=r=>s(a=>a.stats.peers.find(u=>u.node===r)?.sent_total),l=r=>s(a=>ze(a.sites.filter(u=>u.name===r).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(r=>ze(r.stats.received_total)),delivered:s(r=>ze(r.stats.delivered_total)),sent:new Map(t.stats.peers.map(r=>[r.node,o(r.node)])),lines:new Map(t.sites.map(r=>[r.name,l(r.name)])),filling:s(
r=>r.budget_used)}}var Wc=Symbol.for("pv"),Uc=0;function c(e,t,n,s,o,l){t||(t={});var r,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?r=t[a]:u[a]=t[a];var p={type:e,props:u,key:n,ref:r,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Wc,
__v:--Uc,__i:-1,__u:0};return(o||l)&&(p.__source=o,p.__self=l),ce.vnode&&ce.vnode(p),p}function ne({title:e,aside:t,children:n}){return c("section",{class:"card",children:[c("header",{children:[c("h2",{children:e}),t]}),n]})}function Ze({tone:e,children:t}){return c("span",{class:`badge\
 ${e}`,children:t})}function pe({children:e}){return c("p",{class:"note",children:e})}function st({text:e}){return e?c("p",{class:"problem",role:"alert",children:e}):null}function wn({tone:e,text:t,children:n}){
return c("li",{class:`verdict ${e}`,children:[c("strong",{children:t})," ",n]})}function vn({large:e,of:t}){return c("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>c("div",{children:[c("dt",{
children:n}),c("dd",{children:s??"\u2013"})]},n))})}function ge({columns:e,rows:t,empty:n}){if(t.length===0)return c(pe,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"\
number":void 0}));return c("table",{children:[c("thead",{children:c("tr",{children:s.map(({title:o,kind:l})=>c("th",{class:l,children:o},o))})}),c("tbody",{children:t.map(o=>c("tr",{children:s.map(({title:l,
kind:r},a)=>c("td",{class:r,"data-title":l,children:c("span",{children:o[a]??"\u2013"})},l))}))})]})}function Oe({label:e,value:t,set:n,hint:s,type:o,lines:l}){let r=`field-${e.toLowerCase().replace(/\W+/g,
"-")}`,a={id:r,value:t,placeholder:s,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},u=p=>n(p.target.value);return c("div",{class:"field",children:[c("label",{for:r,children:e}),l?c("textarea",
{...a,rows:l,onInput:u}):o?c("input",{...a,type:"password",onInput:u}):c("input",{...a,onInput:u})]})}function Ne({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:l}=Ae(),[r,a]=G({}),u=()=>{
t&&!window.confirm(t)||(a({busy:!0}),e().then(p=>a(typeof p=="string"?{said:p}:{}),p=>a({error:p.message})))};return c(ee,{children:[c("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||
r.busy||!l.may_change,onClick:u,children:o}),r.said&&c("output",{children:r.said}),c(st,{text:r.error})]})}function cn({children:e}){return Ae().rights.may_change?e:c(pe,{children:[c("a",{href:$e("tok\
en"),children:"Give the admin token"})," to see this."]})}function et({name:e}){return c("a",{href:$e("nodes",e),title:e,children:Et(e)})}function us({missing:e}){if(!e?.length)return null;let t=e.slice(
0,5).map(({node:n})=>Et(n)).join(", ");return c(pe,{children:["No answer from ",t,e.length>5&&` and ${e.length-5} others`,"."]})}var ai=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/");function mo(e,t){let[n,s]=[ai(e),t.split("/")];if(t.startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),l=o<0?
n:n.slice(0,o);return(o<0?s.length===l.length:s.length>=l.length)&&l.every((r,a)=>r==="+"||r===s[a])}function ci(e,t){let n=o=>{let l=o.split("/"),r=ai(e).map((a,u)=>a==="#"?l.slice(u).join("/"):a==="\
+"?l[u]??"":a);return Gc(r.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).sort((o,l)=>o.edits-l.edits);return s&&s.edits<=Math.max(2,e.length/
2)?s.topic:void 0}function Gc(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let l=0;l<t.length;l++)o.push(Math.min((n[l]??0)+ +(e[s]!==t[l]),(n[l+1]??
0)+1,(o[l]??0)+1));n=o}return n.at(-1)??0}var Xc=3e3;function fs(e,t){let{rights:n}=Ae(),s=mt({filter:e,topics:new Map,latest:[]});s.current.filter!==e&&(s.current={filter:e,topics:new Map,latest:[]});let o=s.current,[,l]=G(0),r=d=>{let _=o.topics.
get(d)??{count:0,isRetained:!1};return o.topics.set(d,_).size>Xc&&o.topics.delete(o.topics.keys().next().value??""),_},a=tn(e,3e4,async()=>{let d={filter:e??"",limit:1e3},_=n.may_change?(await ve("GET",
yt("retained/messages",d))).messages:(await ve("GET",yt("retained",d))).retained;for(let{topic:y="",payload:g,age_ms:S}of _){let k=Object.assign(r(y),{isRetained:!0});(k.count===0||!t)&&Object.assign(
k,{payload:g,atMs:typeof S=="number"?Date.now()-S:void 0})}}),u=tn(t?null:e,5e3,async()=>{let{by_messages:d}=await ve("GET","top-topics?scope=cluster&seconds=2&limit=1000");for(let{topic:_,count:y}of d.
topics)mo(e??"",_)&&(r(_).count+=y);return!0}),p=fo(t&&e?{topic:e}:null,d=>{let _=d.filter(y=>y.event==="published");for(let{topic:y="",payload:g="",retain:S}of _){let k=r(y);Object.assign(k,{payload:g,
atMs:Date.now(),count:k.count+1,isRetained:S?g!=="":k.isRetained})}o.latest=[..._.slice(-20).reverse(),...o.latest].slice(0,20),l(y=>y+1)});return{...o,isCounted:u.data===!0,error:a.error?.message??p}}var qc=3e3;function ui(e,t,n,s){let{client:o,away:l,subscriptions:r,incidents:a}=e,u=a.find(b=>b.kind!=="denied"),p=u?`It was ${u.kind} ${Mt(u.at_ms)}: ${u.reason}.`:"";if(!o&&l)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${Et(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!o)return[{tone:"bad",text:"It has no session.",advice:p||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let d=[],_=(b,C,T)=>d.push({tone:b,text:C,advice:T}),y=wt(o.queued+o.inflight,"message");o.connected?e.oldest_ms>qc&&_("wa\
rn","It is far behind.",`It has not acknowledged ${y}, the oldest for ${Be(e.oldest_ms)}. It reads too slowly, or hangs.`):_("warn","It is not connected.",`${p} Its session keeps ${y}.`);let g=a.find(
b=>b.kind==="denied"&&b.at_ms>=(o.connected_ms??0)-1e3&&!r.some(({filter:C})=>b.reason.startsWith(`${C}: `)));g?_("bad","The access rules have denied a subscription.",`${g.reason}.`):r.length===0&&_("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&_("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:b,
denied:C}of n?[]:r.filter(T=>T.denied).slice(0,3))_("bad",`The access rules deny it ${/[+#]/.test(b)?"all or a part of ":""}${b}.`,`The reason: ${C}.`);let S=t.nodes.filter(vt).map(b=>Et(b.name));S.length>
0&&_("warn","Some publishers may be beyond a cut.",`Messages from ${S.slice(0,5).join(", ")} come when the cluster is whole again.`);let k=n?[n]:s,E=r.length>0&&r.length===o.subscriptions,M=r.filter(({
filter:b})=>k?.every(C=>!mo(b,C)));n&&E&&M.length===r.length&&_("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");for(let{filter:b}of n?[]:M.filter(C=>!C.denied&&!C.filter.
startsWith("$SYS")).slice(0,3)){let C=ci(b,s??[]);o.queued+o.inflight===0&&(C||M.length===r.length&&S.length===0)&&_("warn",`Its filter ${b} matches no topic in use.`,C?`The nearest one is ${C}. Lette\
r case and each slash count.`:"Nothing that it matches is retained, or was published while this page looked.")}return d.length===0&&!k&&_("plain","It is connected and keeps up.","Its filters are being\
 compared with the topics in use\u2026"),d.length===0&&_("good","Nothing is in its way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),d}var fi=50,pi="";function mi(){let[e,t]=G(pi);pi=e;let n=Wt(e),{data:s,error:o}=Ce(yt("search",{text:n,limit:fi}),5e3),l=u=>c("a",{href:$e("clients",u),children:u}),r=s?.clients.map(u=>[l(u.client),c(gl,
{client:u}),u.username,u.address,c(et,{name:u.node}),ke(u.subscriptions),ke(u.queued+u.inflight)]),a=s?.away.map(([u,p])=>[l(u),c(Ze,{tone:"bad",children:"beyond a cut"}),void 0,void 0,c(et,{name:p})]);
return c(ne,{title:"Clients",children:[c(Oe,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),c(st,{text:o?.message}),s&&c(ge,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...a??[],...r??[]],empty:n?"No session matches.":"No client has a session."}),s?.more&&c(pe,{children:["These are the first ",fi,". Type more to find others."]}),
n&&!s?.clients.some(u=>u.client===n)&&c(pe,{children:["A client that is refused or gone has no session:"," ",c("a",{href:$e("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),"."]}),c(
us,{missing:s?.missing})]})}function gl({client:e}){return c(Ze,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var ho=e=>`clients/${encodeURIComponent(e)}`;function di({id:e}){let{overview:t}=Ae(),[n,s]=G(""),o=Wt(n),{data:l,error:r,refresh:a}=Ce(yt(`${ho(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:p}=fs(l?.
subscriptions.length?"#":null,!1);if(!l)return c(ne,{title:e,children:c(st,{text:r?.message})});let{client:d}=l,_=(S,k,E)=>async()=>(await ve(S,k,E),a(),"Done"),y=l.subscriptions.map(S=>[c("code",{children:S.
filter}),S.qos,S.denied?c(Ze,{tone:"bad",children:/[+#]/.test(S.filter)?"denied, or in part":"denied"}):c(Ze,{tone:"good",children:"allowed"})]),g=l.incidents.map(S=>[c("time",{children:On(S.at_ms)}),
c(ee,{children:[c("b",{children:[S.kind,":"]})," ",S.reason]}),c(et,{name:S.node})]);return c(ee,{children:[c(ne,{title:e,aside:c("div",{class:"row actions",children:[d&&c(gl,{client:d}),c(Ne,{disabled:!d?.
connected,run:_("DELETE",`${ho(e)}?scope=cluster&session=keep`),children:"Disconnect"}),c(Ne,{disabled:!d,confirm:`End the session of ${e}? Its messages are dropped.`,run:_("DELETE",`${ho(e)}?scope=cl\
uster`),children:"End the session"}),c(Ne,{confirm:`Ban ${e} on all nodes?`,run:_("POST","bans",{client:e}),children:"Ban"})]}),children:[d&&c(jc,{client:d}),c("ul",{class:"verdicts",children:ui(l,t,o,
p?[...u.keys()]:void 0).map(({tone:S,text:k,advice:E})=>c(wn,{tone:S,text:k,children:E},k))}),c("div",{class:"question",children:c(Oe,{label:"Should it get this topic?",value:n,set:s,hint:"Type the to\
pic that it is waiting for"})}),c(us,{missing:l.missing})]}),c("div",{class:"columns",children:[c("div",{class:"page",children:[c(ne,{title:"Subscriptions",children:c(ge,{columns:["Filter","QoS","Acce\
ss"],rows:y,empty:"None is known."})}),c(ne,{title:"Disconnects and refusals",children:c(ge,{columns:["Time","Reason","Node"],rows:g,empty:"None lately."})})]}),c(ne,{title:"Backlog",aside:d&&c("small",
{children:[ke(d.inflight)," sent, ",ke(d.queued)," queued"]}),children:c(cn,{children:l.away?c(pe,{children:"Its node cannot be asked."}):c(Kc,{id:e})})})]}),c(Yc,{id:e})]})}function jc({client:e}){return c(
vn,{of:[["Node",c(et,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&
Mt(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Be(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&c(et,{name:e.copy})]]})}function Kc({id:e}){let n=(Ce(
`${ho(e)}/messages`,3e3).data?.messages??[]).map(s=>[c("a",{href:$e("topics",s.topic),children:s.topic}),c("code",{title:uo(s.payload_size),children:s.payload.slice(0,200)}),s.age_ms===null?void 0:Be(
s.age_ms)]);return c(ge,{columns:["Topic","Payload","#Age"],rows:n,empty:"No message waits."})}function Yc({id:e}){let[t,n]=G([]),[s,o]=G(!1),l=fo(s||!Ae().rights.may_change?null:{client:e},u=>n(p=>[...u.
filter(d=>d.event!=="found").reverse(),...p].slice(0,20))),r=u=>[u.topic,u.payload?.slice(0,200),u.filters,u.reasons,u.details?.why].flat().filter(Boolean).join(" "),a=t.map(u=>[c("time",{children:On(
u.at_ms)}),c("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),c("code",{children:r(u)})]);return c(ne,{title:"Live trace",aside:c(Ne,{run:async()=>o(!s),children:s?"Go on":"Pause"}),
children:c(cn,{children:[c(st,{text:l}),c(ge,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."})]})})}var Qc="uplot",Zc="u-hz",eu="u-vt",tu="u-title",nu="u-wrap",su="u-under",ou="u-over",lu="u-axis",In="u-off",ru="u-select",iu="u-cursor-x",au="u-cursor-y",cu="u-cursor-pt",uu="u-legend",fu="u-live",pu="\
u-inline",mu="u-series",du="u-marker",hi="u-label",hu="u-value",Fs="width",Bs="height";var gi="bottom",ps="left",_l="right",Dl="#000",_i=Dl+"0",yl="mousemove",yi="mousedown",wl="mouseup",wi="mouseenter",vi="mouseleave",bi="dblclick",gu="resize",_u="scroll",Si="change",vo="dppxchange",$l="\
--",ws=typeof window<"u",kl=ws?document:null,ds=ws?window:null,yu=ws?navigator:null,ue,go;function Tl(){let e=devicePixelRatio;ue!=e&&(ue=e,go&&El(Si,go,Tl),go=matchMedia(`(min-resolution: ${ue-.001}d\
ppx) and (max-resolution: ${ue+.001}dppx)`),Hn(Si,go,Tl),ds.dispatchEvent(new CustomEvent(vo)))}function Pt(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function Ml(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Te(e,t,n){e.style[t]=n+"px"}function Ut(e,t,n,s){let o=kl.createElement(e);return t!=null&&Pt(o,t),n?.insertBefore(o,s),o}function Ft(e,t){return Ut("div",e,t)}var xi=new WeakMap;
function sn(e,t,n,s,o){let l="translate("+t+"px,"+n+"px)",r=xi.get(e);l!=r&&(e.style.transform=l,xi.set(e,l),t<0||n<0||t>s||n>o?Pt(e,In):Ml(e,In))}var ki=new WeakMap;function Ti(e,t,n){let s=t+n,o=ki.
get(e);s!=o&&(ki.set(e,s),e.style.background=t,e.style.borderColor=n)}var Mi=new WeakMap;function Ei(e,t,n,s){let o=t+""+n,l=Mi.get(e);o!=l&&(Mi.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var Ol={passive:!0},wu={...Ol,capture:!0};function Hn(e,t,n,s){t.addEventListener(e,n,s?wu:Ol)}function El(e,t,n,s){t.removeEventListener(e,n,
Ol)}ws&&Tl();function Gt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let l=s<=2147483647;for(;s-n>1;)o=l?n+s>>1:Ct((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function ta(e){return(n,s,o)=>{let l=-1,r=-1;
for(let a=s;a<=o;a++)if(e(n[a])){l=a;break}for(let a=o;a>=s;a--)if(e(n[a])){r=a;break}return[l,r]}}var na=e=>e!=null,sa=e=>e!=null&&e>0,xo=ta(na),vu=ta(sa);function bu(e,t,n,s=0,o=!1){let l=o?vu:xo,r=o?
sa:na;[t,n]=l(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let p=t;p<=n;p++){let d=e[p];r(d)&&(d<a?a=d:d>u&&(u=d))}return[a??_e,u??-_e]}function ko(e,t,n,s){
let o=Ai(e),l=Ai(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let r=n==10?un:oa,a=o==1?Ct:Bt,u=l==1?Bt:Ct,p=a(r(We(e))),d=u(r(We(t))),_=hs(n,p),y=hs(n,d);return n==10&&(p<0&&(_=ye(_,-p)),d<0&&(y=ye(y,-d))),
s||n==2?(e=_*o,t=y*l):(e=aa(e,_),t=To(t,y)),[e,t]}function Fl(e,t,n,s){let o=ko(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var Bl=.1,Pi={mode:3,pad:Bl},Hs={pad:0,soft:null,mode:0},Su={min:Hs,max:Hs};
function bo(e,t,n,s){return Mo(n)?Ci(e,t,n):(Hs.pad=n,Hs.soft=s?0:null,Hs.mode=s?3:0,Ci(e,t,Su))}function ie(e,t){return e??t}function xu(e,t,n){for(t=ie(t,0),n=ie(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function Ci(e,t,n){let s=n.min,o=n.max,l=ie(s.pad,0),r=ie(o.pad,0),a=ie(s.hard,-_e),u=ie(o.hard,_e),p=ie(s.soft,_e),d=ie(o.soft,-_e),_=ie(s.mode,0),y=ie(o.mode,0),g=t-e,S=un(g),k=dt(We(e),
We(t)),E=un(k),M=We(E-S);(g<1e-24||M>10)&&(g=0,(e==0||t==0)&&(g=1e-24,_==2&&p!=_e&&(l=0),y==2&&d!=-_e&&(r=0)));let b=g||k||1e3,C=un(b),T=hs(10,Ct(C)),j=b*(g==0?e==0?.1:1:l),O=ye(aa(e-j,T/10),24),K=e>=
p&&(_==1||_==3&&O<=p||_==2&&O>=p)?p:_e,V=dt(a,O<K&&e>=K?K:Xt(K,O)),Q=b*(g==0?t==0?.1:1:r),z=ye(To(t+Q,T/10),24),L=t<=d&&(y==1||y==3&&z>=d||y==2&&z<=d)?d:-_e,W=Xt(u,z>L&&t<=L?L:dt(L,z));return V==W&&V==
0&&(W=100),[V,W]}var ku=new Intl.NumberFormat(ws?yu.language:"en-US"),Il=e=>ku.format(e),At=Math,wo=At.PI,We=At.abs,Ct=At.floor,Ve=At.round,Bt=At.ceil,Xt=At.min,dt=At.max,hs=At.pow,Ai=At.sign,un=At.log10,
oa=At.log2,Tu=(e,t=1)=>At.sinh(e)*t,vl=(e,t=1)=>At.asinh(e/t),_e=1/0;function Li(e){return(un((e^e>>31)-(e>>31))|0)+1}function Pl(e,t,n){return Xt(dt(e,t),n)}function la(e){return typeof e=="function"}
function se(e){return la(e)?e:()=>e}var Mu=()=>{},ra=e=>e,ia=(e,t)=>t,Eu=e=>null,Ni=e=>!0,Ri=(e,t)=>e==t,Pu=/\.\d*?(?=9{6,}|0{6,})/gm,Jn=e=>{if(ua(e)||Sn.has(e))return e;let t=`${e}`,n=t.match(Pu);if(n==
null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,l]=t.split("e");return+`${Jn(o)}e${l}`}return ye(e,s)};function Fn(e,t){return Jn(ye(Jn(e/t))*t)}function To(e,t){return Jn(Bt(Jn(e/t))*
t)}function aa(e,t){return Jn(Ct(Jn(e/t))*t)}function ye(e,t=0){if(ua(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Ve(s)/n}var Sn=new Map;function ca(e){return((""+e).split(".")[1]||"").length}
function zs(e,t,n,s){let o=[],l=s.map(ca);for(let r=t;r<n;r++){let a=We(r),u=ye(hs(e,r),a);for(let p=0;p<s.length;p++){let d=e==10?+`${s[p]}e${r}`:s[p]*u,_=(r>=0?0:a)+(r>=l[p]?0:l[p]),y=e==10?d:ye(d,_);
o.push(y),Sn.set(y,_)}}return o}var Js={},Hl=[],gs=[null,null],bn=Array.isArray,ua=Number.isInteger,Cu=e=>e===void 0;function Di(e){return typeof e=="string"}function Mo(e){let t=!1;if(e!=null){let n=e.
constructor;t=n==null||n==Object}return t}function Au(e){return e!=null&&typeof e=="object"}var Lu=Object.getPrototypeOf(Uint8Array),fa="__proto__";function _s(e,t=Mo){let n;if(bn(e)){let s=e.find(o=>o!=
null);if(bn(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=_s(e[o],t)}else n=e.slice()}else if(e instanceof Lu)n=e.slice();else if(t(e)){n={};for(let s in e)s!=fa&&(n[s]=_s(e[s],t))}else n=
e;return n}function Ie(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=fa&&(Mo(e[o])?Ie(e[o],_s(s[o])):e[o]=_s(s[o]))}return e}var Nu=0,Ru=1,Du=2;function $u(e,t,n){for(let s=0,
o,l=-1;s<t.length;s++){let r=t[s];if(r>l){for(o=r-1;o>=0&&e[o]==null;)e[o--]=null;for(o=r+1;o<n&&e[o]==null;)e[l=o++]=null}}}function Ou(e,t){if(Iu(e)){let r=e[0].slice();for(let a=1;a<e.length;a++)r.
push(...e[a].slice(1));return Hu(r[0])||(r=Bu(r)),r}let n=new Set;for(let r=0;r<e.length;r++){let u=e[r][0],p=u.length;for(let d=0;d<p;d++)n.add(u[d])}let s=[Array.from(n).sort((r,a)=>r-a)],o=s[0].length,
l=new Map;for(let r=0;r<o;r++)l.set(s[0][r],r);for(let r=0;r<e.length;r++){let a=e[r],u=a[0];for(let p=1;p<a.length;p++){let d=a[p],_=Array(o).fill(void 0),y=t?t[r][p]:Ru,g=[];for(let S=0;S<d.length;S++){
let k=d[S],E=l.get(u[S]);k===null?y!=Nu&&(_[E]=k,y==Du&&g.push(E)):_[E]=k}$u(_,g,o),s.push(_)}}return s}var Fu=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Bu(e){let t=e[0],
n=t.length,s=Array(n);for(let l=0;l<s.length;l++)s[l]=l;s.sort((l,r)=>t[l]-t[r]);let o=[];for(let l=0;l<e.length;l++){let r=e[l],a=Array(n);for(let u=0;u<n;u++)a[u]=r[s[u]];o.push(a)}return o}function Iu(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let l=0;l<n;l++)if(o[l]!=t[l])return!1}}return!0}function Hu(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let l=dt(1,Ct((o-s+1)/t));for(let r=e[s],a=s+l;a<=o;a+=l){let u=e[a];if(u!=null){if(u<=r)return!1;r=u}}return!0}var pa=[
"January","February","March","April","May","June","July","August","September","October","November","December"],ma=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function da(e){
return e.slice(0,3)}var Ju=ma.map(da),zu=pa.map(da),Vu={MMMM:pa,MMM:zu,WWWW:ma,WWW:Ju};function Os(e){return(e<10?"0":"")+e}function Wu(e){return(e<10?"00":e<100?"0":"")+e}var Uu={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Os(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Os(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Os(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Os(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Os(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Wu(e.getMilliseconds())};function Jl(e,t){t=t||Vu;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?Uu[o[1]]:o[0]);return l=>{let r="";for(let a=0;a<n.length;a++)r+=typeof n[a]=="string"?n[a]:n[a](l,t);return r}}var Gu=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Xu(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==Gu?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var ha=e=>e%1==0,So=[1,2,2.5,5],qu=zs(10,-32,0,So),ga=zs(10,0,32,So),ju=ga.filter(ha),Bn=qu.concat(ga),zl=`
`,_a="{YYYY}",$i=zl+_a,ya="{M}/{D}",Is=zl+ya,_o=Is+"/{YY}",wa="{aa}",Ku="{h}:{mm}",ms=Ku+wa,Oi=zl+ms,Fi=":{ss}",me=null;function va(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,l=o*30,r=o*365,u=(e==1?zs(10,0,3,
So).filter(ha):zs(10,-3,0,So)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,l,l*2,l*3,l*4,l*6,r,r*2,r*5,r*10,r*25,r*50,r*100]),
p=[[r,_a,me,me,me,me,me,me,1],[o*28,"{MMM}",$i,me,me,me,me,me,1],[o,ya,$i,me,me,me,me,me,1],[s,"{h}"+wa,_o,me,Is,me,me,me,1],[n,ms,_o,me,Is,me,me,me,1],[t,Fi,_o+" "+ms,me,Is+" "+ms,me,Oi,me,1],[e,Fi+"\
.{fff}",_o+" "+ms,me,Is+" "+ms,me,Oi,me,1]];function d(_){return(y,g,S,k,E,M)=>{let b=[],C=E>=r,T=E>=l&&E<r,j=_(S),O=ye(j*e,3),K=bl(j.getFullYear(),C?0:j.getMonth(),T||C?1:j.getDate()),V=ye(K*e,3);if(T||
C){let Q=T?E/l:0,z=C?E/r:0,L=O==V?O:ye(bl(K.getFullYear()+z,K.getMonth()+Q,1)*e,3),W=new Date(Ve(L/e)),R=W.getFullYear(),X=W.getMonth();for(let J=0;L<=k;J++){let oe=bl(R+z*J,X+Q*J,1),H=oe-_(ye(oe*e,3));
L=ye((+oe+H)*e,3),L<=k&&b.push(L)}}else{let Q=E>=o?o:E,z=Ct(S)-Ct(O),L=V+z+To(O-V,Q);b.push(L);let W=_(L),R=W.getHours()+W.getMinutes()/n+W.getSeconds()/s,X=E/s,J=y.axes[g]._space,oe=M/J;for(;L=ye(L+E,
e==1?0:3),!(L>k);)if(X>1){let H=Ct(ye(R+X,6))%24,le=_(L).getHours()-H;le>1&&(le=-1),L-=le*s,R=(R+X)%24;let de=b[b.length-1];ye((L-de)/E,3)*oe>=.7&&b.push(L)}else b.push(L)}return b}}return[u,p,d]}var[
Yu,Qu,Zu]=va(1),[ef,tf,nf]=va(.001);zs(2,-53,53,[1]);function Bi(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function Ii(e,t){return(n,s,o,l,r)=>{let a=t.find(S=>r>=
S[0])||t[t.length-1],u,p,d,_,y,g;return s.map(S=>{let k=e(S),E=k.getFullYear(),M=k.getMonth(),b=k.getDate(),C=k.getHours(),T=k.getMinutes(),j=k.getSeconds(),O=E!=u&&a[2]||M!=p&&a[3]||b!=d&&a[4]||C!=_&&
a[5]||T!=y&&a[6]||j!=g&&a[7]||a[1];return u=E,p=M,d=b,_=C,y=T,g=j,O(k)})}}function sf(e,t){let n=Jl(t);return(s,o,l,r,a)=>o.map(u=>n(e(u)))}function bl(e,t,n){return new Date(e,t,n)}function Hi(e,t){return t(
e)}var of="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Ji(e,t){return(n,s,o,l)=>l==null?$l:t(e(s))}function lf(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,t):null}
function rf(e,t){return e.series[t].fill(e,t)}var af={show:!0,live:!0,isolate:!1,mount:Mu,markers:{show:!0,width:2,stroke:lf,fill:rf,dash:"solid"},idx:null,idxs:null,values:[]};function cf(e,t){let n=e.
cursor.points,s=Ft(),o=n.size(e,t);Te(s,Fs,o),Te(s,Bs,o);let l=o/-2;Te(s,"marginLeft",l),Te(s,"marginTop",l);let r=n.width(e,t,o);return r&&Te(s,"borderWidth",r),s}function uf(e,t){let n=e.series[t].points;
return n._fill||n._stroke}function ff(e,t){let n=e.series[t].points;return n._stroke||n._fill}function pf(e,t){return e.series[t].points.size}var Sl=[0,0];function mf(e,t,n){return Sl[0]=t,Sl[1]=n,Sl}
function yo(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function xl(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var df={show:!0,x:!0,y:!0,lock:!1,move:mf,points:{one:!1,show:cf,size:pf,
width:0,stroke:ff,fill:uf},bind:{mousedown:yo,mouseup:yo,click:yo,dblclick:yo,mousemove:xl,mouseleave:xl,mouseenter:xl},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),t.
stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},ba={show:!0,stroke:"\
rgba(0,0,0,0.07)",width:2},Vl=Ie({},ba,{filter:ia}),Sa=Ie({},Vl,{size:10}),xa=Ie({},ba,{show:!1}),Wl='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-seri\
f, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',ka="bold "+Wl,Ta=1.5,zi={show:!0,scale:"x",stroke:Dl,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:ka,
side:2,grid:Vl,ticks:Sa,border:xa,font:Wl,lineGap:Ta,rotate:0},hf="Value",gf="Time",Vi={show:!0,scale:"x",auto:!1,sorted:1,min:_e,max:-_e,idxs:[]};function _f(e,t,n,s,o){return t.map(l=>l==null?"":Il(
l))}function yf(e,t,n,s,o,l,r){let a=[],u=Sn.get(o)||0;n=r?n:ye(To(n,o),u);for(let p=n;p<=s;p=ye(p+o,u))a.push(Object.is(p,-0)?0:p);return a}function Cl(e,t,n,s,o,l,r){let a=[],u=e.scales[e.axes[t].scale].
log,p=u==10?un:oa,d=Ct(p(n));o=hs(u,d),u==10&&(o=Bn[Gt(o,Bn)]);let _=n,y=o*u;u==10&&(y=Bn[Gt(y,Bn)]);do a.push(_),_=_+o,u==10&&!Sn.has(_)&&(_=ye(_,Sn.get(o))),_>=y&&(o=_,y=o*u,u==10&&(y=Bn[Gt(y,Bn)]));while(_<=
s);return a}function wf(e,t,n,s,o,l,r){let u=e.scales[e.axes[t].scale].asinh,p=s>u?Cl(e,t,dt(u,n),s,o):[u],d=s>=0&&n<=0?[0]:[];return(n<-u?Cl(e,t,dt(u,-s),-n,o):[u]).reverse().map(y=>-y).concat(d,p)}var Ma=/./,
vf=/[12357]/,bf=/[125]/,Wi=/1/,Al=(e,t,n,s)=>e.map((o,l)=>t==4&&o==0||l%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function Sf(e,t,n,s,o){let l=e.axes[n],r=l.scale,a=e.scales[r],u=e.valToPos,p=l.
_space,d=u(10,r),_=u(9,r)-d>=p?Ma:u(7,r)-d>=p?vf:u(5,r)-d>=p?bf:Wi;if(_==Wi){let y=We(u(1,r)-d);if(y<p)return Al(t.slice().reverse(),a.distr,_,Bt(p/y)).reverse()}return Al(t,a.distr,_,1)}function xf(e,t,n,s,o){
let l=e.axes[n],r=l.scale,a=l._space,u=e.valToPos,p=We(u(1,r)-u(2,r));return p<a?Al(t.slice().reverse(),3,Ma,Bt(a/p)).reverse():t}function kf(e,t,n,s){return s==null?$l:t==null?"":Il(t)}var Ui={show:!0,
scale:"y",stroke:Dl,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:ka,side:3,grid:Vl,ticks:Sa,border:xa,font:Wl,lineGap:Ta,rotate:0};function Tf(e,t){let n=3+(e||1)*2;return ye(n*t,
3)}function Mf(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],l=e.valToPos(o[s[0]],n,!0),r=e.valToPos(o[s[1]],n,!0),a=We(r-l),u=e.series[t],p=a/(u.points.space*ue);return s[1]-s[0]<=p}var Gi={scale:null,
auto:!0,sorted:0,min:_e,max:-_e},Ea=(e,t,n,s,o)=>o,Xi={show:!0,auto:!0,sorted:0,gaps:Ea,alpha:1,facets:[Ie({},Gi,{scale:"x"}),Ie({},Gi,{scale:"y"})]},qi={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:Ea,alpha:1,points:{show:Mf,filter:null},values:null,min:_e,max:-_e,idxs:[],path:null,clip:null};function Ef(e,t,n,s,o){return n/10}var Pa={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},Pf=Ie({},Pa,{time:!1,ori:1}),ji={};function Ca(e,t){let n=ji[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,l,r,a,u,p){for(let d=0;d<
n.plots.length;d++)n.plots[d]!=o&&n.plots[d].pub(s,o,l,r,a,u,p)}},e!=null&&(ji[e]=n)),n}var ys=1,Ll=2;function zn(e,t,n){let s=e.mode,o=e.series[t],l=s==2?e._data[t]:e._data,r=e.scales,a=e.bbox,u=l[0],
p=s==2?l[1]:l[t],d=s==2?r[o.facets[0].scale]:r[e.series[0].scale],_=s==2?r[o.facets[1].scale]:r[o.scale],y=a.left,g=a.top,S=a.width,k=a.height,E=e.valToPosH,M=e.valToPosV;return d.ori==0?n(o,u,p,d,_,E,
M,y,g,S,k,Po,vs,Ao,La,Ra):n(o,u,p,d,_,M,E,g,y,k,S,Co,bs,Xl,Na,Da)}function Ul(e,t){let n=0,s=0,o=ie(e.bands,Hl);for(let l=0;l<o.length;l++){let r=o[l];r.series[0]==t?n=r.dir:r.series[1]==t&&(r.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function Cf(e,t,n,s,o){let l=e.mode,r=e.series[t],a=l==2?r.facets[1].scale:r.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function fn(e,t,n,s,o,l){return zn(e,t,(r,a,u,p,d,_,y,g,S,k,E)=>{let M=r.pxRound,b=p.dir*(p.ori==0?1:-1),C=p.ori==0?vs:bs,T,j;b==1?(T=n,j=s):(T=s,j=n);let O=M(_(a[T],p,k,g)),K=M(y(u[T],d,E,S)),V=M(
_(a[j],p,k,g)),Q=M(y(l==1?d.max:d.min,d,E,S)),z=new Path2D(o);return C(z,V,Q),C(z,O,Q),C(z,O,K),z})}function Eo(e,t,n,s,o,l){let r=null;if(e.length>0){r=new Path2D;let a=t==0?Ao:Xl,u=n;for(let _=0;_<e.
length;_++){let y=e[_];if(y[1]>y[0]){let g=y[0]-u;g>0&&a(r,u,s,g,s+l),u=y[1]}}let p=n+o-u,d=10;p>0&&a(r,u,s-d/2,p,s+l+d)}return r}function Af(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function Gl(e,t,n,s,o,l,r){let a=[],u=e.length;for(let p=o==1?n:s;p>=n&&p<=s;p+=o)if(t[p]===null){let _=p,y=p;if(o==1)for(;++p<=s&&t[p]===null;)y=p;else for(;--p>=n&&t[p]===null;)y=p;let g=l(e[_]),S=y==
_?g:l(e[y]),k=_-o;g=r<=0&&k>=0&&k<u?l(e[k]):g;let M=y+o;S=r>=0&&M>=0&&M<u?l(e[M]):S,S>=g&&a.push([g,S])}return a}function Ki(e){return e==0?ra:e==1?Ve:t=>Fn(t,e)}function Aa(e){let t=e==0?Po:Co,n=e==0?
(o,l,r,a,u,p)=>{o.arcTo(l,r,a,u,p)}:(o,l,r,a,u,p)=>{o.arcTo(r,l,u,a,p)},s=e==0?(o,l,r,a,u)=>{o.rect(l,r,a,u)}:(o,l,r,a,u)=>{o.rect(r,l,u,a)};return(o,l,r,a,u,p=0,d=0)=>{p==0&&d==0?s(o,l,r,a,u):(p=Xt(p,
a/2,u/2),d=Xt(d,a/2,u/2),t(o,l+p,r),n(o,l+a,r,l+a,r+u,p),n(o,l+a,r+u,l,r+u,d),n(o,l,r+u,l,r,d),n(o,l,r,l+a,r,p),o.closePath())}}var Po=(e,t,n)=>{e.moveTo(t,n)},Co=(e,t,n)=>{e.moveTo(n,t)},vs=(e,t,n)=>{
e.lineTo(t,n)},bs=(e,t,n)=>{e.lineTo(n,t)},Ao=Aa(0),Xl=Aa(1),La=(e,t,n,s,o,l)=>{e.arc(t,n,s,o,l)},Na=(e,t,n,s,o,l)=>{e.arc(n,t,s,o,l)},Ra=(e,t,n,s,o,l,r)=>{e.bezierCurveTo(t,n,s,o,l,r)},Da=(e,t,n,s,o,l,r)=>{
e.bezierCurveTo(n,t,o,s,r,l)};function $a(e){return(t,n,s,o,l)=>zn(t,n,(r,a,u,p,d,_,y,g,S,k,E)=>{let{pxRound:M,points:b}=r,C,T;p.ori==0?(C=Po,T=La):(C=Co,T=Na);let j=ye(b.width*ue,3),O=(b.size-b.width)/
2*ue,K=ye(O*2,3),V=new Path2D,Q=new Path2D,{left:z,top:L,width:W,height:R}=t.bbox;Ao(Q,z-K,L-K,W+K*2,R+K*2);let X=J=>{if(u[J]!=null){let oe=M(_(a[J],p,k,g)),H=M(y(u[J],d,E,S));C(V,oe+O,H),T(V,oe,H,O,0,
wo*2)}};if(l)l.forEach(X);else for(let J=s;J<=o;J++)X(J);return{stroke:j>0?V:null,fill:V,clip:Q,flags:ys|Ll}})}function Oa(e){return(t,n,s,o,l,r)=>{s!=o&&(l!=s&&r!=s&&e(t,n,s),l!=o&&r!=o&&e(t,n,o),e(t,
n,r))}}var Lf=Oa(vs),Nf=Oa(bs);function Fa(e){let t=ie(e?.alignGaps,0);return(n,s,o,l)=>zn(n,s,(r,a,u,p,d,_,y,g,S,k,E)=>{[o,l]=xo(u,o,l);let M=r.pxRound,b=R=>M(_(R,p,k,g)),C=R=>M(y(R,d,E,S)),T,j;p.ori==
0?(T=vs,j=Lf):(T=bs,j=Nf);let O=p.dir*(p.ori==0?1:-1),K={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ys},V=K.stroke,Q=!1;if(l-o>=k*4){let R=B=>n.posToVal(B,p.key,!0),X=null,J=null,
oe,H,ht,Me=b(a[O==1?o:l]),le=b(a[o]),de=b(a[l]),Z=R(O==1?le+1:de-1);for(let B=O==1?o:l;B>=o&&B<=l;B+=O){let He=a[B],Ee=(O==1?He<Z:He>Z)?Me:b(He),fe=u[B];Ee==Me?fe!=null?(H=fe,X==null?(T(V,Ee,C(H)),oe=
X=J=H):H<X?X=H:H>J&&(J=H)):fe===null&&(Q=!0):(X!=null&&j(V,Me,C(X),C(J),C(oe),C(H)),fe!=null?(H=fe,T(V,Ee,C(H)),X=J=oe=H):(X=J=null,fe===null&&(Q=!0)),Me=Ee,Z=R(Me+O))}X!=null&&X!=J&&ht!=Me&&j(V,Me,C(
X),C(J),C(oe),C(H))}else for(let R=O==1?o:l;R>=o&&R<=l;R+=O){let X=u[R];X===null?Q=!0:X!=null&&T(V,b(a[R]),C(X))}let[L,W]=Ul(n,s);if(r.fill!=null||L!=0){let R=K.fill=new Path2D(V),X=r.fillTo(n,s,r.min,
r.max,L),J=C(X),oe=b(a[o]),H=b(a[l]);O==-1&&([H,oe]=[oe,H]),T(R,H,J),T(R,oe,J)}if(!r.spanGaps){let R=[];Q&&R.push(...Gl(a,u,o,l,O,b,t)),K.gaps=R=r.gaps(n,s,o,l,R),K.clip=Eo(R,p.ori,g,S,k,E)}return W!=
0&&(K.band=W==2?[fn(n,s,o,l,V,-1),fn(n,s,o,l,V,1)]:fn(n,s,o,l,V,W)),K})}function Rf(e){let t=ie(e.align,1),n=ie(e.ascDesc,!1),s=ie(e.alignGaps,0),o=ie(e.extend,!1);return(l,r,a,u)=>zn(l,r,(p,d,_,y,g,S,k,E,M,b,C)=>{
[a,u]=xo(_,a,u);let T=p.pxRound,{left:j,width:O}=l.bbox,K=le=>T(S(le,y,b,E)),V=le=>T(k(le,g,C,M)),Q=y.ori==0?vs:bs,z={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ys},L=z.stroke,W=y.
dir*(y.ori==0?1:-1),R=V(_[W==1?a:u]),X=K(d[W==1?a:u]),J=X,oe=X;o&&t==-1&&(oe=j,Q(L,oe,R)),Q(L,X,R);for(let le=W==1?a:u;le>=a&&le<=u;le+=W){let de=_[le];if(de==null)continue;let Z=K(d[le]),B=V(de);t==1?
Q(L,Z,R):Q(L,J,B),Q(L,Z,B),R=B,J=Z}let H=J;o&&t==1&&(H=j+O,Q(L,H,R));let[ht,Me]=Ul(l,r);if(p.fill!=null||ht!=0){let le=z.fill=new Path2D(L),de=p.fillTo(l,r,p.min,p.max,ht),Z=V(de);Q(le,H,Z),Q(le,oe,Z)}
if(!p.spanGaps){let le=[];le.push(...Gl(d,_,a,u,W,K,s));let de=p.width*ue/2,Z=n||t==1?de:-de,B=n||t==-1?-de:de;le.forEach(He=>{He[0]+=Z,He[1]+=B}),z.gaps=le=p.gaps(l,r,a,u,le),z.clip=Eo(le,y.ori,E,M,b,
C)}return Me!=0&&(z.band=Me==2?[fn(l,r,a,u,L,-1),fn(l,r,a,u,L,1)]:fn(l,r,a,u,L,Me)),z})}function Yi(e,t,n,s,o,l,r=_e){if(e.length>1){let a=null;for(let u=0,p=1/0;u<e.length;u++)if(t[u]!==void 0){if(a!=
null){let d=We(e[u]-e[a]);d<p&&(p=d,r=We(n(e[u],s,o,l)-n(e[a],s,o,l)))}a=u}}return r}function Df(e){e=e||Js;let t=ie(e.size,[.6,_e,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:typeof o=="num\
ber"?[o,0]:o;let l=se(o),r=1-t[0],a=ie(t[1],_e),u=ie(t[2],1),p=ie(e.disp,Js),d=ie(e.each,g=>{}),{fill:_,stroke:y}=p;return(g,S,k,E)=>zn(g,S,(M,b,C,T,j,O,K,V,Q,z,L)=>{let W=M.pxRound,R=n,X=s*ue,J=a*ue,
oe=u*ue,H,ht;T.ori==0?[H,ht]=l(g,S):[ht,H]=l(g,S);let Me=T.dir*(T.ori==0?1:-1),le=T.ori==0?Ao:Xl,de=T.ori==0?d:($,we,Je,Gn,Tn,jt,Mn)=>{d($,we,Je,Tn,Gn,Mn,jt)},Z=ie(g.bands,Hl).find($=>$.series[0]==S),
B=Z!=null?Z.dir:0,He=M.fillTo(g,S,M.min,M.max,B),rt=W(K(He,j,L,Q)),Ee,fe,It,bt=z,Le=W(M.width*ue),qt=!1,ln=null,Lt=null,pn=null,Vn=null;_!=null&&(Le==0||y!=null)&&(qt=!0,ln=_.values(g,S,k,E),Lt=new Map,
new Set(ln).forEach($=>{$!=null&&Lt.set($,new Path2D)}),Le>0&&(pn=y.values(g,S,k,E),Vn=new Map,new Set(pn).forEach($=>{$!=null&&Vn.set($,new Path2D)})));let{x0:Wn,size:Ts}=p;if(Wn!=null&&Ts!=null){R=1,
b=Wn.values(g,S,k,E),Wn.unit==2&&(b=b.map(Je=>g.posToVal(V+Je*z,T.key,!0)));let $=Ts.values(g,S,k,E);Ts.unit==2?fe=$[0]*z:fe=O($[0],T,z,V)-O(0,T,z,V),bt=Yi(b,C,O,T,z,V,bt),It=bt-fe+X}else bt=Yi(b,C,O,
T,z,V,bt),It=bt*r+X,fe=bt-It;It<1&&(It=0),Le>=fe/2&&(Le=0),It<5&&(W=ra);let Vs=It>0,xn=bt-It-(Vs?Le:0);fe=W(Pl(xn,oe,J)),Ee=(R==0?fe/2:R==Me?0:fe)-R*Me*((R==0?X/2:0)+(Vs?Le/2:0));let it={stroke:null,fill:null,
clip:null,band:null,gaps:null,flags:0},Un=qt?null:new Path2D,rn=null;if(Z!=null)rn=g.data[Z.series[1]];else{let{y0:$,y1:we}=p;$!=null&&we!=null&&(C=we.values(g,S,k,E),rn=$.values(g,S,k,E))}let kn=H*fe,
Y=ht*fe;for(let $=Me==1?k:E;$>=k&&$<=E;$+=Me){let we=C[$];if(we==null)continue;if(rn!=null){let gt=rn[$]??0;if(we-gt==0)continue;rt=K(gt,j,L,Q)}let Je=T.distr!=2||p!=null?b[$]:$,Gn=O(Je,T,z,V),Tn=K(ie(
we,He),j,L,Q),jt=W(Gn-Ee),Mn=W(dt(Tn,rt)),St=W(Xt(Tn,rt)),Nt=Mn-St;if(we!=null){let gt=we<0?Y:kn,Ht=we<0?kn:Y;qt?(Le>0&&pn[$]!=null&&le(Vn.get(pn[$]),jt,St+Ct(Le/2),fe,dt(0,Nt-Le),gt,Ht),ln[$]!=null&&
le(Lt.get(ln[$]),jt,St+Ct(Le/2),fe,dt(0,Nt-Le),gt,Ht)):le(Un,jt,St+Ct(Le/2),fe,dt(0,Nt-Le),gt,Ht),de(g,S,$,jt-Le/2,St,fe+Le,Nt)}}return Le>0?it.stroke=qt?Vn:Un:qt||(it._fill=M.width==0?M._fill:M._stroke??
M._fill,it.width=0),it.fill=qt?Lt:Un,it})}function $f(e,t){let n=ie(t?.alignGaps,0);return(s,o,l,r)=>zn(s,o,(a,u,p,d,_,y,g,S,k,E,M)=>{[l,r]=xo(p,l,r);let b=a.pxRound,C=H=>b(y(H,d,E,S)),T=H=>b(g(H,_,M,
k)),j,O,K;d.ori==0?(j=Po,K=vs,O=Ra):(j=Co,K=bs,O=Da);let V=d.dir*(d.ori==0?1:-1),Q=C(u[V==1?l:r]),z=Q,L=[],W=[];for(let H=V==1?l:r;H>=l&&H<=r;H+=V)if(p[H]!=null){let Me=u[H],le=C(Me);L.push(z=le),W.push(
T(p[H]))}let R={stroke:e(L,W,j,K,O,b),fill:null,clip:null,band:null,gaps:null,flags:ys},X=R.stroke,[J,oe]=Ul(s,o);if(a.fill!=null||J!=0){let H=R.fill=new Path2D(X),ht=a.fillTo(s,o,a.min,a.max,J),Me=T(
ht);K(H,z,Me),K(H,Q,Me)}if(!a.spanGaps){let H=[];H.push(...Gl(u,p,l,r,V,C,n)),R.gaps=H=a.gaps(s,o,l,r,H),R.clip=Eo(H,d.ori,S,k,E,M)}return oe!=0&&(R.band=oe==2?[fn(s,o,l,r,X,-1),fn(s,o,l,r,X,1)]:fn(s,
o,l,r,X,oe)),R})}function Of(e){return $f(Ff,e)}function Ff(e,t,n,s,o,l){let r=e.length;if(r<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),r==2)s(a,e[1],t[1]);else{let u=Array(r),p=Array(r-1),d=Array(
r-1),_=Array(r-1);for(let y=0;y<r-1;y++)d[y]=t[y+1]-t[y],_[y]=e[y+1]-e[y],p[y]=d[y]/_[y];u[0]=p[0];for(let y=1;y<r-1;y++)p[y]===0||p[y-1]===0||p[y-1]>0!=p[y]>0?u[y]=0:(u[y]=3*(_[y-1]+_[y])/((2*_[y]+_[y-
1])/p[y-1]+(_[y]+2*_[y-1])/p[y]),isFinite(u[y])||(u[y]=0));u[r-1]=p[r-2];for(let y=0;y<r-1;y++)o(a,e[y]+_[y]/3,t[y]+u[y]*_[y]/3,e[y+1]-_[y]/3,t[y+1]-u[y+1]*_[y]/3,e[y+1],t[y+1])}return a}var Nl=new Set;
function Qi(){for(let e of Nl)e.syncRect(!0)}ws&&(Hn(gu,ds,Qi),Hn(_u,ds,Qi,!0),Hn(vo,ds,()=>{ot.pxRatio=ue}));var Bf=Fa(),If=$a();function Zi(e,t,n,s){return(s?[e[0],e[1]].concat(e.slice(2)):[e[0]].concat(
e.slice(1))).map((l,r)=>Rl(l,r,t,n))}function Hf(e,t){return e.map((n,s)=>s==0?{}:Ie({},t,n))}function Rl(e,t,n,s){return Ie({},t==0?n:s,e)}function Ba(e,t,n){return t==null?gs:[t,n]}var Jf=Ba;function zf(e,t,n){
return t==null?gs:bo(t,n,Bl,!0)}function Ia(e,t,n,s){return t==null?gs:ko(t,n,e.scales[s].log,!1)}var Vf=Ia;function Ha(e,t,n,s){return t==null?gs:Fl(t,n,e.scales[s].log,!1)}var Wf=Ha;function Uf(e,t,n,s,o){
let l=dt(Li(e),Li(t)),r=t-e,a=Gt(o/s*r,n);do{let u=n[a],p=s*u/r;if(p>=o&&l+(u<5?Sn.get(u):0)<=17)return[u,p]}while(++a<n.length);return[0,0]}function ea(e){let t,n;return e=e.replace(/(\d+)px/,(s,o)=>(t=
Ve((n=+o)*ue))+"px"),[e,t,n]}function Gf(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=ye(t[2]*ue,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function ot(e,t,n){let s={mode:ie(e.mode,1)},o=s.
mode;function l(i,f,m,h){let w=f.valToPct(i);return h+m*(f.dir==-1?1-w:w)}function r(i,f,m,h){let w=f.valToPct(i);return h+m*(f.dir==-1?w:1-w)}function a(i,f,m,h){return f.ori==0?l(i,f,m,h):r(i,f,m,h)}
s.valToPosH=l,s.valToPosV=r;let u=!1;s.status=0;let p=s.root=Ft(Qc);if(e.id!=null&&(p.id=e.id),Pt(p,e.class),e.title){let i=Ft(tu,p);i.textContent=e.title}let d=Ut("canvas"),_=s.ctx=d.getContext("2d"),
y=Ft(nu,p);Hn("click",y,i=>{i.target===S&&(be!=ss||Pe!=os)&&nt.click(s,i)},!0);let g=s.under=Ft(su,y);y.appendChild(d);let S=s.over=Ft(ou,y);e=_s(e);let k=+ie(e.pxAlign,1),E=Ki(k);(e.plugins||[]).forEach(
i=>{i.opts&&(e=i.opts(s,e)||e)});let M=e.ms||.001,b=s.series=o==1?Zi(e.series||[],Vi,qi,!1):Hf(e.series||[null],Xi),C=s.axes=Zi(e.axes||[],zi,Ui,!0),T=s.scales={},j=s.bands=e.bands||[];j.forEach(i=>{i.
fill=se(i.fill||null),i.dir=ie(i.dir,-1)});let O=o==2?b[1].facets[0].scale:b[0].scale,K={axes:hc,series:uc},V=(e.drawOrder||["axes","series"]).map(i=>K[i]);function Q(i){let f=i.distr==3?m=>un(m>0?m:i.
clamp(s,m,i.min,i.max,i.key)):i.distr==4?m=>vl(m,i.asinh):i.distr==100?m=>i.fwd(m):m=>m;return m=>{let h=f(m),{_min:w,_max:v}=i,x=v-w;return(h-w)/x}}function z(i){let f=T[i];if(f==null){let m=(e.scales||
Js)[i]||Js;if(m.from!=null){z(m.from);let h=Ie({},T[m.from],m,{key:i});h.valToPct=Q(h),T[i]=h}else{f=T[i]=Ie({},i==O?Pa:Pf,m),f.key=i;let h=f.time,w=f.range,v=bn(w);if((i!=O||o==2&&!h)&&(v&&(w[0]==null||
w[1]==null)&&(w={min:w[0]==null?Pi:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?Pi:{mode:1,hard:w[1],soft:w[1]}},v=!1),!v&&Mo(w))){let x=w;w=(P,A,N)=>A==null?gs:bo(A,N,x)}f.range=se(w||(h?Jf:i==O?f.distr==
3?Vf:f.distr==4?Wf:Ba:f.distr==3?Ia:f.distr==4?Ha:zf)),f.auto=se(v?!1:f.auto),f.clamp=se(f.clamp||Ef),f._min=f._max=null,f.valToPct=Q(f)}}}z("x"),z("y"),o==1&&b.forEach(i=>{z(i.scale)}),C.forEach(i=>{
z(i.scale)});for(let i in e.scales)z(i);let L=T[O],W=L.distr,R,X;L.ori==0?(Pt(p,Zc),R=l,X=r):(Pt(p,eu),R=r,X=l);let J={};for(let i in T){let f=T[i];(f.min!=null||f.max!=null)&&(J[i]={min:f.min,max:f.max},
f.min=f.max=null)}let oe=e.tzDate||(i=>new Date(Ve(i/M))),H=e.fmtDate||Jl,ht=M==1?Zu(oe):nf(oe),Me=Ii(oe,Bi(M==1?Qu:tf,H)),le=Ji(oe,Hi(of,H)),de=[],Z=s.legend=Ie({},af,e.legend),B=s.cursor=Ie({},df,{drag:{
y:o==2}},e.cursor),He=Z.show,rt=B.show,Ee=Z.markers;Z.idxs=de,Ee.width=se(Ee.width),Ee.dash=se(Ee.dash),Ee.stroke=se(Ee.stroke),Ee.fill=se(Ee.fill);let fe,It,bt,Le=[],qt=[],ln,Lt=!1,pn={};if(Z.live){let i=b[1]?
b[1].values:null;Lt=i!=null,ln=Lt?i(s,1,0):{_:0};for(let f in ln)pn[f]=$l}if(He)if(fe=Ut("table",uu,p),bt=Ut("tbody",null,fe),Z.mount(s,fe),Lt){It=Ut("thead",null,fe,bt);let i=Ut("tr",null,It);Ut("th",
null,i);for(var Vn in ln)Ut("th",hi,i).textContent=Vn}else Pt(fe,pu),Z.live&&Pt(fe,fu);let Wn={show:!0},Ts={show:!1};function Vs(i,f){if(f==0&&(Lt||!Z.live||o==2))return gs;let m=[],h=Ut("tr",mu,bt,bt.
childNodes[f]);Pt(h,i.class),i.show||Pt(h,In);let w=Ut("th",null,h);if(Ee.show){let P=Ft(du,w);if(f>0){let A=Ee.width(s,f);A&&(P.style.border=A+"px "+Ee.dash(s,f)+" "+Ee.stroke(s,f)),P.style.background=
Ee.fill(s,f)}}let v=Ft(hi,w);i.label instanceof HTMLElement?v.appendChild(i.label):v.textContent=i.label,f>0&&(Ee.show||(v.style.color=i.width>0?Ee.stroke(s,f):Ee.fill(s,f)),it("click",w,P=>{if(B._lock)
return;Pn(P);let A=b.indexOf(i);if((P.ctrlKey||P.metaKey)!=Z.isolate){let N=b.some((D,F)=>F>0&&F!=A&&D.show);b.forEach((D,F)=>{F>0&&Yt(F,N?F==A?Wn:Ts:Wn,!0,Fe.setSeries)})}else Yt(A,{show:!i.show},!0,
Fe.setSeries)},!1),qn&&it(wi,w,P=>{B._lock||(Pn(P),Yt(b.indexOf(i),rs,!0,Fe.setSeries))},!1));for(var x in ln){let P=Ut("td",hu,h);P.textContent="--",m.push(P)}return[h,m]}let xn=new Map;function it(i,f,m,h=!0){
let w=xn.get(f)||{},v=B.bind[i](s,f,m,h);v&&(Hn(i,f,w[i]=v),xn.set(f,w))}function Un(i,f,m){let h=xn.get(f)||{};for(let w in h)(i==null||w==i)&&(El(w,f,h[w]),delete h[w]);i==null&&xn.delete(f)}let rn=0,
kn=0,Y=0,$=0,we=0,Je=0,Gn=we,Tn=Je,jt=Y,Mn=$,St=0,Nt=0,gt=0,Ht=0;s.bbox={};let $o=!1,Ws=!1,Xn=!1,En=!1,Us=!1,Rt=!1;function Oo(i,f,m){(m||i!=s.width||f!=s.height)&&er(i,f),Zn(!1),Xn=!0,Ws=!0,es()}function er(i,f){
s.width=rn=Y=i,s.height=kn=$=f,we=Je=0,sc(),oc();let m=s.bbox;St=m.left=Fn(we*ue,.5),Nt=m.top=Fn(Je*ue,.5),gt=m.width=Fn(Y*ue,.5),Ht=m.height=Fn($*ue,.5)}let ec=3;function tc(){let i=!1,f=0;for(;!i;){
f++;let m=mc(f),h=dc(f);i=f==ec||m&&h,i||(er(s.width,s.height),Ws=!0)}}function nc({width:i,height:f}){Oo(i,f)}s.setSize=nc;function sc(){let i=!1,f=!1,m=!1,h=!1;C.forEach((w,v)=>{if(w.show&&w._show){
let{side:x,_size:P}=w,A=x%2,N=w.label!=null?w.labelSize:0,D=P+N;D>0&&(A?(Y-=D,x==3?(we+=D,h=!0):m=!0):($-=D,x==0?(Je+=D,i=!0):f=!0))}}),Cn[0]=i,Cn[1]=m,Cn[2]=f,Cn[3]=h,Y-=mn[1]+mn[3],we+=mn[3],$-=mn[2]+
mn[0],Je+=mn[0]}function oc(){let i=we+Y,f=Je+$,m=we,h=Je;function w(v,x){switch(v){case 1:return i+=x,i-x;case 2:return f+=x,f-x;case 3:return m-=x,m+x;case 0:return h-=x,h+x}}C.forEach((v,x)=>{if(v.
show&&v._show){let P=v.side;v._pos=w(P,v._size),v.label!=null&&(v._lpos=w(P,v.labelSize))}})}if(B.dataIdx==null){let i=B.hover,f=i.skip=new Set(i.skip??[]);f.add(void 0);let m=i.prox=se(i.prox),h=i.bias??=
0;B.dataIdx=(w,v,x,P)=>{if(v==0)return x;let A=x,N=m(w,v,x,P)??_e,D=N>=0&&N<_e,F=L.ori==0?Y:$,q=B.left,ae=t[0],re=t[v];if(f.has(re[x])){A=null;let te=null,U=null,I;if(h==0||h==-1)for(I=x;te==null&&I-- >
0;)f.has(re[I])||(te=I);if(h==0||h==1)for(I=x;U==null&&I++<re.length;)f.has(re[I])||(U=I);if(te!=null||U!=null)if(D){let xe=te==null?-1/0:R(ae[te],L,F,0),Re=U==null?1/0:R(ae[U],L,F,0),Ke=q-xe,he=Re-q;
Ke<=he?Ke<=N&&(A=te):he<=N&&(A=U)}else A=U==null?te:te==null?U:x-te<=U-x?te:U}else D&&We(q-R(ae[x],L,F,0))>N&&(A=null);return A}}let Pn=i=>{B.event=i};B.idxs=de,B._lock=!1;let lt=B.points;lt.show=se(lt.
show),lt.size=se(lt.size),lt.stroke=se(lt.stroke),lt.width=se(lt.width),lt.fill=se(lt.fill);let Kt=s.focus=Ie({},e.focus||{alpha:.3},B.focus),qn=Kt.prox>=0,jn=qn&&lt.one,Dt=[],Kn=[],Yn=[];function tr(i,f){
let m=lt.show(s,f);if(m instanceof HTMLElement)return Pt(m,cu),Pt(m,i.class),sn(m,-10,-10,Y,$),S.insertBefore(m,Dt[f]),m}function nr(i,f){if(o==1||f>0){let m=o==1&&T[i.scale].time,h=i.value;i.value=m?
Di(h)?Ji(oe,Hi(h,H)):h||le:h||kf,i.label=i.label||(m?gf:hf)}if(jn||f>0){i.width=i.width==null?1:i.width,i.paths=i.paths||Bf||Eu,i.fillTo=se(i.fillTo||Cf),i.pxAlign=+ie(i.pxAlign,k),i.pxRound=Ki(i.pxAlign),
i.stroke=se(i.stroke||null),i.fill=se(i.fill||null),i._stroke=i._fill=i._paths=i._focus=null;let m=Tf(dt(1,i.width),1),h=i.points=Ie({},{size:m,width:dt(1,m*.2),stroke:i.stroke,space:m*2,paths:If,_stroke:null,
_fill:null},i.points);h.show=se(h.show),h.filter=se(h.filter),h.fill=se(h.fill),h.stroke=se(h.stroke),h.paths=se(h.paths),h.pxAlign=i.pxAlign}if(He){let m=Vs(i,f);Le.splice(f,0,m[0]),qt.splice(f,0,m[1]),
Z.values.push(null)}if(rt){de.splice(f,0,null);let m=null;jn?f==0&&(m=tr(i,f)):f>0&&(m=tr(i,f)),Dt.splice(f,0,m),Kn.splice(f,0,0),Yn.splice(f,0,0)}je("addSeries",f)}function lc(i,f){f=f??b.length,i=o==
1?Rl(i,f,Vi,qi):Rl(i,f,{},Xi),b.splice(f,0,i),nr(b[f],f)}s.addSeries=lc;function rc(i){if(b.splice(i,1),He){Z.values.splice(i,1),qt.splice(i,1);let f=Le.splice(i,1)[0];Un(null,f.firstChild),f.remove()}
rt&&(de.splice(i,1),Dt.splice(i,1)[0].remove(),Kn.splice(i,1),Yn.splice(i,1)),je("delSeries",i)}s.delSeries=rc;let Cn=[!1,!1,!1,!1];function ic(i,f){if(i._show=i.show,i.show){let m=i.side%2,h=T[i.scale];
h==null&&(i.scale=m?b[1].scale:O,h=T[i.scale]);let w=h.time;i.size=se(i.size),i.space=se(i.space),i.rotate=se(i.rotate),bn(i.incrs)&&i.incrs.forEach(x=>{!Sn.has(x)&&Sn.set(x,ca(x))}),i.incrs=se(i.incrs||
(h.distr==2?ju:w?M==1?Yu:ef:Bn)),i.splits=se(i.splits||(w&&h.distr==1?ht:h.distr==3?Cl:h.distr==4?wf:yf)),i.stroke=se(i.stroke),i.grid.stroke=se(i.grid.stroke),i.ticks.stroke=se(i.ticks.stroke),i.border.
stroke=se(i.border.stroke);let v=i.values;i.values=bn(v)&&!bn(v[0])?se(v):w?bn(v)?Ii(oe,Bi(v,H)):Di(v)?sf(oe,v):v||Me:v||_f,i.filter=se(i.filter||(h.distr>=3&&h.log==10?Sf:h.distr==3&&h.log==2?xf:ia)),
i.font=ea(i.font),i.labelFont=ea(i.labelFont),i._size=i.size(s,null,f,0),i._space=i._rotate=i._incrs=i._found=i._splits=i._values=null,i._size>0&&(Cn[f]=!0,i._el=Ft(lu,y))}}function Ms(i,f,m,h){let[w,
v,x,P]=m,A=f%2,N=0;return A==0&&(P||v)&&(N=f==0&&!w||f==2&&!x?Ve(zi.size/3):0),A==1&&(w||x)&&(N=f==1&&!v||f==3&&!P?Ve(Ui.size/2):0),N}let sr=s.padding=(e.padding||[Ms,Ms,Ms,Ms]).map(i=>se(ie(i,Ms))),mn=s.
_padding=sr.map((i,f)=>i(s,f,Cn,0)),tt,Ue=null,Ge=null,Gs=o==1?b[0].idxs:null,Jt=null,Es=!1;function or(i,f){if(t=i??[],s.data=s._data=t,o==2){tt=0;for(let m=1;m<b.length;m++)tt+=t[m][0].length}else{t.
length==0&&(s.data=s._data=t=[[]]),Jt=t[0],tt=Jt.length;let m=t;if(W==2){m=t.slice();let h=m[0]=Array(tt);for(let w=0;w<tt;w++)h[w]=w}s._data=t=m}if(Zn(!0),je("setData"),W==2&&(Xn=!0),f!==!1){let m=L;
m.auto(s,Es)?Fo():hn(O,m.min,m.max),En=En||B.left>=0,Rt=!0,es()}}s.setData=or;function Fo(){Es=!0;let i,f;o==1&&(tt>0?(Ue=Gs[0]=0,Ge=Gs[1]=tt-1,i=t[0][Ue],f=t[0][Ge],W==2?(i=Ue,f=Ge):i==f&&(W==3?[i,f]=
ko(i,i,L.log,!1):W==4?[i,f]=Fl(i,i,L.log,!1):L.time?f=i+Ve(86400/M):[i,f]=bo(i,f,Bl,!0))):(Ue=Gs[0]=i=null,Ge=Gs[1]=f=null)),hn(O,i,f)}let Xs,Qn,Bo,Io,Ho,Jo,zo,Vo,Wo,_t;function lr(i,f,m,h,w,v){i??=_i,
m??=Hl,h??="butt",w??=_i,v??="round",i!=Xs&&(_.strokeStyle=Xs=i),w!=Qn&&(_.fillStyle=Qn=w),f!=Bo&&(_.lineWidth=Bo=f),v!=Ho&&(_.lineJoin=Ho=v),h!=Jo&&(_.lineCap=Jo=h),m!=Io&&_.setLineDash(Io=m)}function rr(i,f,m,h){
f!=Qn&&(_.fillStyle=Qn=f),i!=zo&&(_.font=zo=i),m!=Vo&&(_.textAlign=Vo=m),h!=Wo&&(_.textBaseline=Wo=h)}function Uo(i,f,m,h,w=0){if(h.length>0&&i.auto(s,Es)&&(f==null||f.min==null)){let v=ie(Ue,0),x=ie(
Ge,h.length-1),P=m.min==null?bu(h,v,x,w,i.distr==3):[m.min,m.max];i.min=Xt(i.min,m.min=P[0]),i.max=dt(i.max,m.max=P[1])}}let ir={min:null,max:null};function ac(){for(let h in T){let w=T[h];J[h]==null&&
(w.min==null||J[O]!=null&&w.auto(s,Es))&&(J[h]=ir)}for(let h in T){let w=T[h];J[h]==null&&w.from!=null&&J[w.from]!=null&&(J[h]=ir)}J[O]!=null&&Zn(!0);let i={};for(let h in J){let w=J[h];if(w!=null){let v=i[h]=
_s(T[h],Au);if(w.min!=null)Ie(v,w);else if(h!=O||o==2)if(tt==0&&v.from==null){let x=v.range(s,null,null,h);v.min=x[0],v.max=x[1]}else v.min=_e,v.max=-_e}}if(tt>0){b.forEach((h,w)=>{if(o==1){let v=h.scale,
x=J[v];if(x==null)return;let P=i[v];if(w==0){let A=P.range(s,P.min,P.max,v);P.min=A[0],P.max=A[1],Ue=Gt(P.min,t[0]),Ge=Gt(P.max,t[0]),Ge-Ue>1&&(t[0][Ue]<P.min&&Ue++,t[0][Ge]>P.max&&Ge--),h.min=Jt[Ue],
h.max=Jt[Ge]}else h.show&&h.auto&&Uo(P,x,h,t[w],h.sorted);h.idxs[0]=Ue,h.idxs[1]=Ge}else if(w>0&&h.show&&h.auto){let[v,x]=h.facets,P=v.scale,A=x.scale,[N,D]=t[w],F=i[P],q=i[A];F!=null&&Uo(F,J[P],v,N,v.
sorted),q!=null&&Uo(q,J[A],x,D,x.sorted),h.min=x.min,h.max=x.max}});for(let h in i){let w=i[h],v=J[h];if(w.from==null&&(v==null||v.min==null)){let x=w.range(s,w.min==_e?null:w.min,w.max==-_e?null:w.max,
h);w.min=x[0],w.max=x[1]}}}for(let h in i){let w=i[h];if(w.from!=null){let v=i[w.from];if(v.min==null)w.min=w.max=null;else{let x=w.range(s,v.min,v.max,h);w.min=x[0],w.max=x[1]}}}let f={},m=!1;for(let h in i){
let w=i[h],v=T[h];if(v.min!=w.min||v.max!=w.max){v.min=w.min,v.max=w.max;let x=v.distr;v._min=x==3?un(v.min):x==4?vl(v.min,v.asinh):x==100?v.fwd(v.min):v.min,v._max=x==3?un(v.max):x==4?vl(v.max,v.asinh):
x==100?v.fwd(v.max):v.max,f[h]=m=!0}}if(m){b.forEach((h,w)=>{o==2?w>0&&f.y&&(h._paths=null):f[h.scale]&&(h._paths=null)});for(let h in f)Xn=!0,je("setScale",h);rt&&B.left>=0&&(En=Rt=!0)}for(let h in J)
J[h]=null}function cc(i){let f=Pl(Ue-1,0,tt-1),m=Pl(Ge+1,0,tt-1);for(;i[f]==null&&f>0;)f--;for(;i[m]==null&&m<tt-1;)m++;return[f,m]}function uc(){if(tt>0){let i=b.some(f=>f._focus)&&_t!=Kt.alpha;i&&(_.
globalAlpha=_t=Kt.alpha),b.forEach((f,m)=>{if(m>0&&f.show&&(ar(m,!1),ar(m,!0),f._paths==null)){let h=_t;_t!=f.alpha&&(_.globalAlpha=_t=f.alpha);let w=o==2?[0,t[m][0].length-1]:cc(t[m]);f._paths=f.paths(
s,m,w[0],w[1]),_t!=h&&(_.globalAlpha=_t=h)}}),b.forEach((f,m)=>{if(m>0&&f.show){let h=_t;_t!=f.alpha&&(_.globalAlpha=_t=f.alpha),f._paths!=null&&cr(m,!1);{let w=f._paths!=null?f._paths.gaps:null,v=f.points.
show(s,m,Ue,Ge,w),x=f.points.filter(s,m,v,w);(v||x)&&(f.points._paths=f.points.paths(s,m,Ue,Ge,x),cr(m,!0))}_t!=h&&(_.globalAlpha=_t=h),je("drawSeries",m)}}),i&&(_.globalAlpha=_t=1)}}function ar(i,f){
let m=f?b[i].points:b[i];m._stroke=m.stroke(s,i),m._fill=m.fill(s,i)}function cr(i,f){let m=f?b[i].points:b[i],{stroke:h,fill:w,clip:v,flags:x,_stroke:P=m._stroke,_fill:A=m._fill,_width:N=m.width}=m._paths;
N=ye(N*ue,3);let D=null,F=N%2/2;f&&A==null&&(A=N>0?"#fff":P);let q=m.pxAlign==1&&F>0;if(q&&_.translate(F,F),!f){let ae=St-N/2,re=Nt-N/2,te=gt+N,U=Ht+N;D=new Path2D,D.rect(ae,re,te,U)}f?Go(P,N,m.dash,m.
cap,A,h,w,x,v):fc(i,P,N,m.dash,m.cap,A,h,w,x,D,v),q&&_.translate(-F,-F)}function fc(i,f,m,h,w,v,x,P,A,N,D){let F=!1;A!=0&&j.forEach((q,ae)=>{if(q.series[0]==i){let re=b[q.series[1]],te=t[q.series[1]],
U=(re._paths||Js).band;bn(U)&&(U=q.dir==1?U[0]:U[1]);let I,xe=null;re.show&&U&&xu(te,Ue,Ge)?(xe=q.fill(s,ae)||v,I=re._paths.clip):U=null,Go(f,m,h,w,xe,x,P,A,N,D,I,U),F=!0}}),F||Go(f,m,h,w,v,x,P,A,N,D)}
let ur=ys|Ll;function Go(i,f,m,h,w,v,x,P,A,N,D,F){lr(i,f,m,h,w),(A||N||F)&&(_.save(),A&&_.clip(A),N&&_.clip(N)),F?(P&ur)==ur?(_.clip(F),D&&_.clip(D),js(w,x),qs(i,v,f)):P&Ll?(js(w,x),_.clip(F),qs(i,v,f)):
P&ys&&(_.save(),_.clip(F),D&&_.clip(D),js(w,x),_.restore(),qs(i,v,f)):(js(w,x),qs(i,v,f)),(A||N||F)&&_.restore()}function qs(i,f,m){m>0&&(f instanceof Map?f.forEach((h,w)=>{_.strokeStyle=Xs=w,_.stroke(
h)}):f!=null&&i&&_.stroke(f))}function js(i,f){f instanceof Map?f.forEach((m,h)=>{_.fillStyle=Qn=h,_.fill(m)}):f!=null&&i&&_.fill(f)}function pc(i,f,m,h){let w=C[i],v;if(h<=0)v=[0,0];else{let x=w._space=
w.space(s,i,f,m,h),P=w._incrs=w.incrs(s,i,f,m,h,x);v=Uf(f,m,P,h,x)}return w._found=v}function Xo(i,f,m,h,w,v,x,P,A,N){let D=x%2/2;k==1&&_.translate(D,D),lr(P,x,A,N,P),_.beginPath();let F,q,ae,re,te=w+
(h==0||h==3?-v:v);m==0?(q=w,re=te):(F=w,ae=te);for(let U=0;U<i.length;U++)f[U]!=null&&(m==0?F=ae=i[U]:q=re=i[U],_.moveTo(F,q),_.lineTo(ae,re));_.stroke(),k==1&&_.translate(-D,-D)}function mc(i){let f=!0;
return C.forEach((m,h)=>{if(!m.show)return;let w=T[m.scale];if(w.min==null){m._show&&(f=!1,m._show=!1,Zn(!1));return}else m._show||(f=!1,m._show=!0,Zn(!1));let v=m.side,x=v%2,{min:P,max:A}=w,[N,D]=pc(
h,P,A,x==0?Y:$);if(D==0)return;let F=w.distr==2,q=m._splits=m.splits(s,h,P,A,N,D,F),ae=w.distr==2?q.map(I=>Jt[I]):q,re=w.distr==2?Jt[q[1]]-Jt[q[0]]:N,te=m._values=m.values(s,m.filter(s,ae,h,D,re),h,D,
re);m._rotate=v==2?m.rotate(s,te,h,D):0;let U=m._size;m._size=Bt(m.size(s,te,h,i)),U!=null&&m._size!=U&&(f=!1)}),f}function dc(i){let f=!0;return sr.forEach((m,h)=>{let w=m(s,h,Cn,i);w!=mn[h]&&(f=!1),
mn[h]=w}),f}function hc(){for(let i=0;i<C.length;i++){let f=C[i];if(!f.show||!f._show)continue;let m=f.side,h=m%2,w,v,x=f.stroke(s,i),P=m==0||m==3?-1:1,[A,N]=f._found;if(f.label!=null){let ct=f.labelGap*
P,Tt=Ve((f._lpos+ct)*ue);rr(f.labelFont[0],x,"center",m==2?"top":gi),_.save(),h==1?(w=v=0,_.translate(Tt,Ve(Nt+Ht/2)),_.rotate((m==3?-wo:wo)/2)):(w=Ve(St+gt/2),v=Tt);let Nn=la(f.label)?f.label(s,i,A,N):
f.label;_.fillText(Nn,w,v),_.restore()}if(N==0)continue;let D=T[f.scale],F=h==0?gt:Ht,q=h==0?St:Nt,ae=f._splits,re=D.distr==2?ae.map(ct=>Jt[ct]):ae,te=D.distr==2?Jt[ae[1]]-Jt[ae[0]]:A,U=f.ticks,I=f.border,
xe=U.show?U.size:0,Re=Ve(xe*ue),Ke=Ve((f.alignTo==2?f._size-xe-f.gap:f.gap)*ue),he=f._rotate*-wo/180,De=E(f._pos*ue),xt=(Re+Ke)*P,at=De+xt;v=h==0?at:0,w=h==1?at:0;let $t=f.font[0],zt=f.align==1?ps:f.align==
2?_l:he>0?ps:he<0?_l:h==0?"center":m==3?_l:ps,Zt=he||h==1?"middle":m==2?"top":gi;rr($t,x,zt,Zt);let kt=f.font[1]*f.lineGap,Ot=ae.map(ct=>E(a(ct,D,F,q))),Vt=f._values;for(let ct=0;ct<Vt.length;ct++){let Tt=Vt[ct];
if(Tt!=null){h==0?w=Ot[ct]:v=Ot[ct],Tt=""+Tt;let Nn=Tt.indexOf(`
`)==-1?[Tt]:Tt.split(/\n/gm);for(let ut=0;ut<Nn.length;ut++){let Cr=Nn[ut];he?(_.save(),_.translate(w,v+ut*kt),_.rotate(he),_.fillText(Cr,0,0),_.restore()):_.fillText(Cr,w,v+ut*kt)}}}U.show&&Xo(Ot,U.filter(
s,re,i,N,te),h,m,De,Re,ye(U.width*ue,3),U.stroke(s,i),U.dash,U.cap);let en=f.grid;en.show&&Xo(Ot,en.filter(s,re,i,N,te),h,h==0?2:1,h==0?Nt:St,h==0?Ht:gt,ye(en.width*ue,3),en.stroke(s,i),en.dash,en.cap),
I.show&&Xo([De],[1],h==0?1:0,h==0?1:2,h==1?Nt:St,h==1?Ht:gt,ye(I.width*ue,3),I.stroke(s,i),I.dash,I.cap)}je("drawAxes")}function Zn(i){b.forEach((f,m)=>{m>0&&(f._paths=null,i&&(o==1?(f.min=null,f.max=
null):f.facets.forEach(h=>{h.min=null,h.max=null})))})}let Ks=!1,qo=!1,Ps=[];function gc(){qo=!1;for(let i=0;i<Ps.length;i++)je(...Ps[i]);Ps.length=0}function es(){Ks||(Fu(fr),Ks=!0)}function _c(i,f=!1){
Ks=!0,qo=f,i(s),fr(),f&&Ps.length>0&&queueMicrotask(gc)}s.batch=_c;function fr(){if($o&&(ac(),$o=!1),Xn&&(tc(),Xn=!1),Ws){if(Te(g,ps,we),Te(g,"top",Je),Te(g,Fs,Y),Te(g,Bs,$),Te(S,ps,we),Te(S,"top",Je),
Te(S,Fs,Y),Te(S,Bs,$),Te(y,Fs,rn),Te(y,Bs,kn),d.width=Ve(rn*ue),d.height=Ve(kn*ue),C.forEach(({_el:i,_show:f,_size:m,_pos:h,side:w})=>{if(i!=null)if(f){let v=w===3||w===0?m:0,x=w%2==1;Te(i,x?"left":"t\
op",h-v),Te(i,x?"width":"height",m),Te(i,x?"top":"left",x?Je:we),Te(i,x?"height":"width",x?$:Y),Ml(i,In)}else Pt(i,In)}),Xs=Qn=Bo=Ho=Jo=zo=Vo=Wo=Io=null,_t=1,Ls(!0),we!=Gn||Je!=Tn||Y!=jt||$!=Mn){Zn(!1);
let i=Y/jt,f=$/Mn;if(rt&&!En&&B.left>=0){B.left*=i,B.top*=f,ts&&sn(ts,Ve(B.left),0,Y,$),ns&&sn(ns,0,Ve(B.top),Y,$);for(let m=0;m<Dt.length;m++){let h=Dt[m];h!=null&&(Kn[m]*=i,Yn[m]*=f,sn(h,Bt(Kn[m]),Bt(
Yn[m]),Y,$))}}if(Se.show&&!Us&&Se.left>=0&&Se.width>0){Se.left*=i,Se.width*=i,Se.top*=f,Se.height*=f;for(let m in el)Te(ls,m,Se[m])}Gn=we,Tn=Je,jt=Y,Mn=$}je("setSize"),Ws=!1}rn>0&&kn>0&&(_.clearRect(0,
0,d.width,d.height),je("drawClear"),V.forEach(i=>i()),je("draw")),Se.show&&Us&&(Ys(Se),Us=!1),rt&&En&&(Ln(null,!0,!1),En=!1),Z.show&&Z.live&&Rt&&(Qo(),Rt=!1),u||(u=!0,s.status=1,je("ready")),Es=!1,Ks=
!1}s.redraw=(i,f)=>{Xn=f||!1,i!==!1?hn(O,L.min,L.max):es()};function jo(i,f){let m=T[i];if(m.from==null){if(tt==0){let h=m.range(s,f.min,f.max,i);f.min=h[0],f.max=h[1]}if(f.min>f.max){let h=f.min;f.min=
f.max,f.max=h}if(tt>1&&f.min!=null&&f.max!=null&&f.max-f.min<1e-16)return;i==O&&m.distr==2&&tt>0&&(f.min=Gt(f.min,t[0]),f.max=Gt(f.max,t[0]),f.min==f.max&&f.max++),J[i]=f,$o=!0,es()}}s.setScale=jo;let Ko,
Yo,ts,ns,pr,mr,ss,os,dr,hr,be,Pe,dn=!1,nt=B.drag,Xe=nt.x,qe=nt.y;rt&&(B.x&&(Ko=Ft(iu,S)),B.y&&(Yo=Ft(au,S)),L.ori==0?(ts=Ko,ns=Yo):(ts=Yo,ns=Ko),be=B.left,Pe=B.top);let Se=s.select=Ie({show:!0,over:!0,
left:0,width:0,top:0,height:0},e.select),ls=Se.show?Ft(ru,Se.over?S:g):null;function Ys(i,f){if(Se.show){for(let m in i)Se[m]=i[m],m in el&&Te(ls,m,i[m]);f!==!1&&je("setSelect")}}s.setSelect=Ys;function yc(i){
if(b[i].show)He&&Ml(Le[i],In);else if(He&&Pt(Le[i],In),rt){let m=jn?Dt[0]:Dt[i];m!=null&&sn(m,-10,-10,Y,$)}}function hn(i,f,m){jo(i,{min:f,max:m})}function Yt(i,f,m,h){f.focus!=null&&xc(i),f.show!=null&&
b.forEach((w,v)=>{v>0&&(i==v||i==null)&&(w.show=f.show,yc(v),o==2?(hn(w.facets[0].scale,null,null),hn(w.facets[1].scale,null,null)):hn(w.scale,null,null),es())}),m!==!1&&je("setSeries",i,f),h&&Ns("set\
Series",s,i,f)}s.setSeries=Yt;function wc(i,f){Ie(j[i],f)}function vc(i,f){i.fill=se(i.fill||null),i.dir=ie(i.dir,-1),f=f??j.length,j.splice(f,0,i)}function bc(i){i==null?j.length=0:j.splice(i,1)}s.addBand=
vc,s.setBand=wc,s.delBand=bc;function Sc(i,f){b[i].alpha=f,rt&&Dt[i]!=null&&(Dt[i].style.opacity=f),He&&Le[i]&&(Le[i].style.opacity=f)}let an,gn,An,rs={focus:!0};function xc(i){if(i!=An){let f=i==null,
m=Kt.alpha!=1;b.forEach((h,w)=>{if(o==1||w>0){let v=f||w==0||w==i;h._focus=f?null:v,m&&Sc(w,v?1:Kt.alpha)}}),An=i,m&&es()}}He&&qn&&it(vi,fe,i=>{B._lock||(Pn(i),An!=null&&Yt(null,rs,!0,Fe.setSeries))});
function Qt(i,f,m){let h=T[f];m&&(i=i/ue-(h.ori==1?Je:we));let w=Y;h.ori==1&&(w=$,i=w-i),h.dir==-1&&(i=w-i);let v=h._min,x=h._max,P=i/w,A=v+(x-v)*P,N=h.distr;return N==3?hs(10,A):N==4?Tu(A,h.asinh):N==
100?h.bwd(A):A}function kc(i,f){let m=Qt(i,O,f);return Gt(m,t[0],Ue,Ge)}s.valToIdx=i=>Gt(i,t[0]),s.posToIdx=kc,s.posToVal=Qt,s.valToPos=(i,f,m)=>T[f].ori==0?l(i,T[f],m?gt:Y,m?St:0):r(i,T[f],m?Ht:$,m?Nt:
0),s.setCursor=(i,f,m)=>{be=i.left,Pe=i.top,Ln(null,f,m)};function gr(i,f){Te(ls,ps,Se.left=i),Te(ls,Fs,Se.width=f)}function _r(i,f){Te(ls,"top",Se.top=i),Te(ls,Bs,Se.height=f)}let Cs=L.ori==0?gr:_r,As=L.
ori==1?gr:_r;function Tc(){if(He&&Z.live)for(let i=o==2?1:0;i<b.length;i++){if(i==0&&Lt)continue;let f=Z.values[i],m=0;for(let h in f)qt[i][m++].firstChild.nodeValue=f[h]}}function Qo(i,f){if(i!=null&&
(i.idxs?i.idxs.forEach((m,h)=>{de[h]=m}):Cu(i.idx)||de.fill(i.idx),Z.idx=de[0]),He&&Z.live){for(let m=0;m<b.length;m++)(m>0||o==1&&!Lt)&&Mc(m,de[m]);Tc()}Rt=!1,f!==!1&&je("setLegend")}s.setLegend=Qo;function Mc(i,f){
let m=b[i],h=i==0&&W==2?Jt:t[i],w;Lt?w=m.values(s,i,f)??pn:(w=m.value(s,f==null?null:h[f],i,f),w=w==null?pn:{_:w}),Z.values[i]=w}function Ln(i,f,m){dr=be,hr=Pe,[be,Pe]=B.move(s,be,Pe),B.left=be,B.top=
Pe,rt&&(ts&&sn(ts,Ve(be),0,Y,$),ns&&sn(ns,0,Ve(Pe),Y,$));let h,w=Ue>Ge;an=_e,gn=null;let v=L.ori==0?Y:$,x=L.ori==1?Y:$;if(be<0||tt==0||w){h=B.idx=null;for(let P=0;P<b.length;P++){let A=Dt[P];A!=null&&
sn(A,-10,-10,Y,$)}qn&&Yt(null,rs,!0,i==null&&Fe.setSeries),Z.live&&(de.fill(h),Rt=!0)}else{let P,A,N;o==1&&(P=L.ori==0?be:Pe,A=Qt(P,O),h=B.idx=Gt(A,t[0],Ue,Ge),N=R(t[0][h],L,v,0));let D=-10,F=-10,q=0,
ae=0,re=!0,te="",U="";for(let I=o==2?1:0;I<b.length;I++){let xe=b[I],Re=de[I],Ke=Re==null?null:o==1?t[I][Re]:t[I][1][Re],he=B.dataIdx(s,I,h,A),De=he==null?null:o==1?t[I][he]:t[I][1][he];if(Rt=Rt||De!=
Ke||he!=Re,de[I]=he,I>0&&xe.show){let xt=he==null?-10:he==h?N:R(o==1?t[0][he]:t[I][0][he],L,v,0),at=De==null?-10:X(De,o==1?T[xe.scale]:T[xe.facets[1].scale],x,0);if(qn&&De!=null){let $t=L.ori==1?be:Pe,
zt=We(Kt.dist(s,I,he,at,$t));if(zt<an){let Zt=Kt.bias;if(Zt!=0){let kt=Qt($t,xe.scale),Ot=De>=0?1:-1,Vt=kt>=0?1:-1;Vt==Ot&&(Vt==1?Zt==1?De>=kt:De<=kt:Zt==1?De<=kt:De>=kt)&&(an=zt,gn=I)}else an=zt,gn=I}}
if(Rt||jn){let $t,zt;L.ori==0?($t=xt,zt=at):($t=at,zt=xt);let Zt,kt,Ot,Vt,en,ct,Tt=!0,Nn=lt.bbox;if(Nn!=null){Tt=!1;let ut=Nn(s,I);Ot=ut.left,Vt=ut.top,Zt=ut.width,kt=ut.height}else Ot=$t,Vt=zt,Zt=kt=
lt.size(s,I);if(ct=lt.fill(s,I),en=lt.stroke(s,I),jn)I==gn&&an<=Kt.prox&&(D=Ot,F=Vt,q=Zt,ae=kt,re=Tt,te=ct,U=en);else{let ut=Dt[I];ut!=null&&(Kn[I]=Ot,Yn[I]=Vt,Ei(ut,Zt,kt,Tt),Ti(ut,ct,en),sn(ut,Bt(Ot),
Bt(Vt),Y,$))}}}}if(jn){let I=Kt.prox,xe=An==null?an<=I:an>I||gn!=An;if(Rt||xe){let Re=Dt[0];Re!=null&&(Kn[0]=D,Yn[0]=F,Ei(Re,q,ae,re),Ti(Re,te,U),sn(Re,Bt(D),Bt(F),Y,$))}}}if(Se.show&&dn)if(i!=null){let[
P,A]=Fe.scales,[N,D]=Fe.match,[F,q]=i.cursor.sync.scales,ae=i.cursor.drag;if(Xe=ae._x,qe=ae._y,Xe||qe){let{left:re,top:te,width:U,height:I}=i.select,xe=i.scales[F].ori,Re=i.posToVal,Ke,he,De,xt,at,$t=P!=
null&&N(P,F),zt=A!=null&&D(A,q);$t&&Xe?(xe==0?(Ke=re,he=U):(Ke=te,he=I),De=T[P],xt=R(Re(Ke,F),De,v,0),at=R(Re(Ke+he,F),De,v,0),Cs(Xt(xt,at),We(at-xt))):Cs(0,v),zt&&qe?(xe==1?(Ke=re,he=U):(Ke=te,he=I),
De=T[A],xt=X(Re(Ke,q),De,x,0),at=X(Re(Ke+he,q),De,x,0),As(Xt(xt,at),We(at-xt))):As(0,x)}else tl()}else{let P=We(dr-pr),A=We(hr-mr);if(L.ori==1){let q=P;P=A,A=q}Xe=nt.x&&P>=nt.dist,qe=nt.y&&A>=nt.dist;
let N=nt.uni;N!=null?Xe&&qe&&(Xe=P>=N,qe=A>=N,!Xe&&!qe&&(A>P?qe=!0:Xe=!0)):nt.x&&nt.y&&(Xe||qe)&&(Xe=qe=!0);let D,F;Xe&&(L.ori==0?(D=ss,F=be):(D=os,F=Pe),Cs(Xt(D,F),We(F-D)),qe||As(0,x)),qe&&(L.ori==1?
(D=ss,F=be):(D=os,F=Pe),As(Xt(D,F),We(F-D)),Xe||Cs(0,v)),!Xe&&!qe&&(Cs(0,0),As(0,0))}if(nt._x=Xe,nt._y=qe,i==null){if(m){if(Pr!=null){let[P,A]=Fe.scales;Fe.values[0]=P!=null?Qt(L.ori==0?be:Pe,P):null,
Fe.values[1]=A!=null?Qt(L.ori==1?be:Pe,A):null}Ns(yl,s,be,Pe,Y,$,h)}if(qn){let P=m&&Fe.setSeries,A=Kt.prox;An==null?an<=A&&Yt(gn,rs,!0,P):an>A?Yt(null,rs,!0,P):gn!=An&&Yt(gn,rs,!0,P)}}Rt&&(Z.idx=h,Qo()),
f!==!1&&je("setCursor")}let _n=null;Object.defineProperty(s,"rect",{get(){return _n==null&&Ls(!1),_n}});function Ls(i=!1){i?_n=null:(_n=S.getBoundingClientRect(),je("syncRect",_n))}function yr(i,f,m,h,w,v,x){
B._lock||dn&&i!=null&&i.movementX==0&&i.movementY==0||(Zo(i,f,m,h,w,v,x,!1,i!=null),i!=null?Ln(null,!0,!0):Ln(f,!0,!1))}function Zo(i,f,m,h,w,v,x,P,A){if(_n==null&&Ls(!1),Pn(i),i!=null)m=i.clientX-_n.
left,h=i.clientY-_n.top;else{if(m<0||h<0){be=-10,Pe=-10;return}let[N,D]=Fe.scales,F=f.cursor.sync,[q,ae]=F.values,[re,te]=F.scales,[U,I]=Fe.match,xe=f.axes[0].side%2==1,Re=L.ori==0?Y:$,Ke=L.ori==1?Y:$,
he=xe?v:w,De=xe?w:v,xt=xe?h:m,at=xe?m:h;if(re!=null?m=U(N,re)?a(q,T[N],Re,0):-10:m=Re*(xt/he),te!=null?h=I(D,te)?a(ae,T[D],Ke,0):-10:h=Ke*(at/De),L.ori==1){let $t=m;m=h,h=$t}}A&&(f==null||f.cursor.event.
type==yl)&&((m<=1||m>=Y-1)&&(m=Fn(m,Y)),(h<=1||h>=$-1)&&(h=Fn(h,$))),P?(pr=m,mr=h,[ss,os]=B.move(s,m,h)):(be=m,Pe=h)}let el={width:0,height:0,left:0,top:0};function tl(){Ys(el,!1)}let wr,vr,br,Sr;function xr(i,f,m,h,w,v,x){
dn=!0,Xe=qe=nt._x=nt._y=!1,Zo(i,f,m,h,w,v,x,!0,!1),i!=null&&(it(wl,kl,kr,!1),Ns(yi,s,ss,os,Y,$,null));let{left:P,top:A,width:N,height:D}=Se;wr=P,vr=A,br=N,Sr=D}function kr(i,f,m,h,w,v,x){dn=nt._x=nt._y=
!1,Zo(i,f,m,h,w,v,x,!1,!0);let{left:P,top:A,width:N,height:D}=Se,F=N>0||D>0,q=wr!=P||vr!=A||br!=N||Sr!=D;if(F&&q&&Ys(Se),nt.setScale&&F&&q){let ae=P,re=N,te=A,U=D;if(L.ori==1&&(ae=A,re=D,te=P,U=N),Xe&&
hn(O,Qt(ae,O),Qt(ae+re,O)),qe)for(let I in T){let xe=T[I];I!=O&&xe.from==null&&xe.min!=_e&&hn(I,Qt(te+U,I),Qt(te,I))}tl()}else B.lock&&(B._lock=!B._lock,Ln(f,!0,i!=null));i!=null&&(Un(wl,kl),Ns(wl,s,be,
Pe,Y,$,null))}function Ec(i,f,m,h,w,v,x){if(B._lock)return;Pn(i);let P=dn;if(dn){let A=!0,N=!0,D=10,F,q;L.ori==0?(F=Xe,q=qe):(F=qe,q=Xe),F&&q&&(A=be<=D||be>=Y-D,N=Pe<=D||Pe>=$-D),F&&A&&(be=be<ss?0:Y),
q&&N&&(Pe=Pe<os?0:$),Ln(null,!0,!0),dn=!1}be=-10,Pe=-10,de.fill(null),Ln(null,!0,!0),P&&(dn=P)}function Tr(i,f,m,h,w,v,x){B._lock||(Pn(i),Fo(),tl(),i!=null&&Ns(bi,s,be,Pe,Y,$,null))}function Mr(){C.forEach(
Gf),Oo(s.width,s.height,!0)}Hn(vo,ds,Mr);let is={};is.mousedown=xr,is.mousemove=yr,is.mouseup=kr,is.dblclick=Tr,is.setSeries=(i,f,m,h)=>{let w=Fe.match[2];m=w(s,f,m),m!=-1&&Yt(m,h,!0,!1)},rt&&(it(yi,S,
xr),it(yl,S,yr),it(wi,S,i=>{Pn(i),Ls(!1)}),it(vi,S,Ec),it(bi,S,Tr),Nl.add(s),s.syncRect=Ls);let Qs=s.hooks=e.hooks||{};function je(i,f,m){qo?Ps.push([i,f,m]):i in Qs&&Qs[i].forEach(h=>{h.call(null,s,f,
m)})}(e.plugins||[]).forEach(i=>{for(let f in i.hooks)Qs[f]=(Qs[f]||[]).concat(i.hooks[f])});let Er=(i,f,m)=>m,Fe=Ie({key:null,setSeries:!1,filters:{pub:Ni,sub:Ni},scales:[O,b[1]?b[1].scale:null],match:[
Ri,Ri,Er],values:[null,null]},B.sync);Fe.match.length==2&&Fe.match.push(Er),B.sync=Fe;let Pr=Fe.key,nl=Ca(Pr);function Ns(i,f,m,h,w,v,x){Fe.filters.pub(i,f,m,h,w,v,x)&&nl.pub(i,f,m,h,w,v,x)}nl.sub(s);
function Pc(i,f,m,h,w,v,x){Fe.filters.sub(i,f,m,h,w,v,x)&&is[i](null,f,m,h,w,v,x)}s.pub=Pc;function Cc(){nl.unsub(s),Nl.delete(s),xn.clear(),El(vo,ds,Mr),p.remove(),fe?.remove(),je("destroy")}s.destroy=
Cc;function sl(){je("init",e,t),or(t||e.data,!1),J[O]?jo(O,J[O]):Fo(),Us=Se.show&&(Se.width>0||Se.height>0),En=Rt=!0,Oo(e.width,e.height)}return b.forEach(nr),C.forEach(ic),n?n instanceof HTMLElement?
(n.appendChild(p),sl()):n(s,sl):sl(),s}ot.assign=Ie;ot.fmtNum=Il;ot.rangeNum=bo;ot.rangeLog=ko;ot.rangeAsinh=Fl;ot.orient=zn;ot.pxRatio=ue;ot.join=Ou;ot.fmtDate=Jl,ot.tzDate=Xu;ot.sync=Ca;{ot.addGap=Af,
ot.clipGaps=Eo;let e=ot.paths={points:$a};e.linear=Fa,e.stepped=Rf,e.bars=Df,e.spline=Of}var Xf=104,Ss=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function xs({title:e,times:t,series:n,format:s}){let[o,l]=po(),r=mt(void 0),[a,u]=G(null),p=[t,...n.map(({values:y})=>y)];
pt(()=>{if(!o.current||l===0)return;let y={stroke:()=>Ss("muted"),font:`11px ${Ss("font")}`,ticks:{show:!1}},g=k=>new Date(1e3*k).toLocaleTimeString("en-GB",{timeStyle:"short"}),S=new ot({width:l,height:Xf,
legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(k,E,M)=>[Math.min(E,M-60),M]},y:{range:(k,E,M)=>[0,Math.max(4,M*1.15)]}},axes:[{...y,size:22,space:60,
incrs:[60,120,300,600,900,1800,3600],grid:{show:!1},values:(k,E)=>E.map(g)},{...y,size:40,space:28,grid:{stroke:()=>Ss("line"),width:1},values:(k,E)=>E.map(s)}],series:[{},...n.map(({colour:k,isSparse:E},M)=>({
stroke:({data:b})=>Ss(Array.from(b[M+1]??[]).some(Boolean)?k:"muted"),fill:()=>`color-mix(in srgb, ${Ss(k)} ${E?0:10}%, transparent)`,width:1.75,spanGaps:!0,points:{show:E===!0,size:5,fill:()=>Ss(k)}}))],
hooks:{setCursor:[({cursor:k})=>u(k.idx??null)]}},p,o.current);return r.current=S,()=>S.destroy()},[l]),pt(()=>r.current?.setData(p));let d=({values:y})=>{let g=a===null?y.findLast(S=>S!==null):y[a];return g==
null?"\u2013":s(g)},_=n.map(({name:y,values:g})=>`${y} at most ${s(Math.max(0,...g.map(Number)))}`);return c("figure",{class:"chart",children:[c("figcaption",{children:[c("h3",{children:e}),n.map(y=>c(
"span",{class:`key ${y.values.some(Boolean)?y.colour:"plain"}`,children:[c("b",{children:d(y)})," ",y.name]},y.name))]}),c("div",{ref:o,role:"img","aria-label":_.join(", ")})]})}var Lo=10,qf=3600,on=new Map;async function jf(){let e=()=>[...on.values()].map(o=>o.at(-1)?.[0]??0),t=on.size>0?Math.min(...e()):0,{nodes:n}=await ve("GET",`history?scope=cluster&after=${t}`);for(let[
o,l]of Object.entries(n)){let r=on.get(o)?.filter(([a])=>a<(l[0]?.[0]??1/0))??[];on.set(o,[...r,...l])}let s=Math.max(...e())-qf;for(let[o,l]of on){let r=l.filter(([a])=>a>s);r.length>0?on.set(o,r):on.
delete(o)}return on}function No({node:e}){tn("history",()=>1e3*Lo-(Date.now()-500)%(1e3*Lo),jf);let t=e?on.get(e)??[]:[...on.values()].flat(),n=[...Map.groupBy(t,([r])=>r)].sort(([r],[a])=>r-a),s=n.map(
([r])=>r),o=(r,a=1)=>n.map(([,u])=>ze(u.map(p=>p[r]))/a),l=n.map(([,r])=>Math.max(...r.map(a=>a[7]??0))/1e3||null);return c(ne,{title:"The last hour",children:s.length<2?c(pe,{children:"The curves beg\
in within 20 seconds."}):c("div",{class:"charts",children:[c(xs,{title:"Messages a second",times:s,format:Qe,series:[{name:"in",colour:"accent",values:o(1,Lo)},{name:"out",colour:"second",values:o(2,Lo)}]}),
c(xs,{title:"Clients",times:s,format:Qe,series:[{name:"connected",colour:"accent",values:o(5)}]}),c(xs,{title:"Backlogs",times:s,format:Qe,series:[{name:"waiting",colour:"second",values:o(6)}]}),c(xs,
{title:"Propagation",times:s,format:Be,series:[{name:"for a route",colour:"accent",values:l,isSparse:!0}]}),c(xs,{title:"Losses in 10 s",times:s,format:Qe,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}var ks=8,ql=62,Kf=Math.PI*(3-Math.sqrt(5));function Ja(e,t){let n=Qf(e),s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(0,1));
let l=new Map,r=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),p=u.map(g=>g.members.length<3?1:1.45),d=(t-s*(u.length-1))/p.reduce((g,S)=>g+S),_=Math.max(...u.map(({members:g})=>Yf(g.length))),y=0;
u.forEach((g,S)=>{let k={x:y,y:r,width:d*(p[S]??1),height:_};l.set(g.id,k);for(let[E,M]of g.members.entries())l.set(M.name,Zf(k,E,g.members.length));y+=k.width+s}),r+=_+s}return{islands:n,boxes:l,height:r-
s}}function za(e,t){if(!(t>ks))return t>2&&4*Math.min(e,t-e)<t?"above":"below"}var Yf=e=>e<3?195:e>3&&e<=ks?390:330;function Qf(e){return nn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(a=>a.site===
n&&vt(a)===s);o.sort((a,u)=>a.name.localeCompare(u.name,"en",{numeric:!0}));let l=o.length===e.nodes.filter(a=>a.site===n).length,r=o.some(a=>a.name===e.node);return{id:s&&!l?`${n} away`:n,site:n,members:o,
isAway:s,isHome:r}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function Zf(e,t,n){let s=n<=ks,o=(e.height-ql)/2-(s?n>3?68:52:22),l=Math.min(e.width/2-(s?58:22),Math.
max(o,70)*(s?2.6:3.4)),r=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*Kf,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),u=s?n>4?32:44:Math.min(26,Math.sqrt(l*o/n)*1.05),p=n===3?o*.22:n<3?-16:s?0:-6,d=e.y+
ql+(e.height-ql)/2+p+o*a*Math.sin(r);return{x:e.x+e.width/2+l*a*Math.cos(r),y:d,width:u,height:u}}function Va({members:e,isAway:t},{overview:n}){let s=new Set(e.map(l=>l.name)),o=cs(n.nodes).map(l=>l.stats.peers.filter(r=>s.has(r.node)&&(t||r.oldest_seconds>2)));return{messages:ze(o.map(l=>Math.max(
0,...l.map(r=>r.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(l=>l.oldest_seconds))}}function Wa(e,t,n,s){let{overview:o,rates:l}=t,r=`${wt(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let g=o.nodes.map(({name:k,report:E})=>(1-(E?.budget_used??0))/(l.get(k)?.filling??0)),S=Math.min(...g);return[`${r}, for ${Be(n.oldestMs)}`,
S<7*86400?`There is room for ${Be(1e3*S)}`:"They go when it is back"]}if(n.messages>0)return[r,s>0?`Caught up in ${Be(1e3*n.messages/s)}`:"They are not getting fewer"];let a=ze(e.members.map(g=>l.get(
g.name)?.received??0)),u=e.members.some(g=>l.has(g.name)),p=`${wt(ze(cs(e.members).map(g=>g.stats.connections)),"client")} \xB7 ${u?Qe(a):"\u2026"} messages/s`,d=o.nodes.filter(g=>!vt(g)&&g.site===o.nodes.
find(S=>S.name===o.node)?.site),_=cs(d).flatMap(g=>g.sites).find(g=>g.name===e.site&&g.line)?.line,y=ze(d.map(g=>l.get(g.name)?.lines.get(e.site)??0));return[p,_?`Line: ${Be(_.round_trip_ms)} \xB7 ${uo(
y)}/s`:""]}var ep=24,tp=700;function Ua(){let[e,t]=po();return c("div",{ref:e,class:"picture",children:t>0&&c(np,{width:t})})}function np({width:e}){let{overview:t,rates:n}=Ae(),s=Ja(t,e-2),o=sp(s.boxes),l=s.islands.
find(a=>a.isHome),r=(a,u)=>ze(a.members.map(p=>Math.max(...u.members.map(d=>n.get(p.name)?.sent.get(d.name)??0))));return c("svg",{width:e,height:s.height+2,viewBox:`-1 -1 ${e} ${s.height+2}`,"aria-la\
bel":"The nodes and their links",children:[l&&s.islands.filter(a=>a!==l).map(a=>c(lp,{from:o.get(l.id),to:o.get(a.id),isCut:a.isAway,there:r(l,a),back:r(a,l)},a.id)),s.islands.map(a=>c(op,{island:a,box:o.
get(a.id)},a.id)),s.islands.map(a=>c(rp,{island:a,boxes:o},a.id)),s.islands.flatMap(({members:a})=>a.map((u,p)=>c(ip,{member:u,box:o.get(u.name),caption:za(p,a.length)},u.name)))]})}function sp(e){let t=mt(
e),[,n]=G(1);return pt(()=>{let[s,o]=[t.current,performance.now()],l=matchMedia("(prefers-reduced-motion: reduce)").matches?1:tp,r=requestAnimationFrame(function a(u){let p=1-(1-Math.min(1,Math.max(0,
u-o)/l))**3,d=(_,y=_)=>{let g=S=>y[S]+(_[S]-y[S])*p;return{x:g("x"),y:g("y"),width:g("width"),height:g("height")}};t.current=new Map([...e].map(([_,y])=>[_,d(y,s.get(_))])),n(o+p),p<1&&(r=requestAnimationFrame(
a))});return()=>cancelAnimationFrame(r)},[JSON.stringify([...e])]),t.current}function op({island:e,box:t}){let n=Ae(),s=Va(e,n),o=mt({at:0,messages:0,pace:0}),l=(performance.now()-o.current.at)/1e3;if(l>
3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/l}),!t)return null;let[r,a]=Wa(e,n,s,o.current.pace),u=e.members.every(y=>y.state==="stopped")?"Stopped":"C\
ut off",p=e.isAway?u:n.overview.nodes.some(vt)?"This side":"The cluster",d=nn(n.overview).length>1,_=`${d?e.site:p}${d&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${wt(e.members.length,"node")}`;return c(
"g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[c("rect",{width:t.width,height:t.height,rx:"11"}),c("text",{class:"title",x:"18",y:"28",children:_}),
c("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:r}),c("text",{x:"18",y:"64",children:a})]})}function lp({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let l=(p,d)=>Math.
abs(p.y-d.y)<p.height/2?{x:p.x+(d.x>p.x?p.width:0),y:p.y+p.height/2}:{x:p.x+p.width/2,y:p.y+(d.y>p.y?p.height:0)},[r,a]=[l(e,t),l(t,e)],u=`translate(${(r.x+a.x)/2} ${(r.y+a.y)/2})`;return c("g",{class:n?
"line cut":"line",children:[c("line",{class:"wire",x1:r.x,y1:r.y,x2:a.x,y2:a.y}),n?c("g",{transform:u,children:[c("circle",{r:"13"}),c("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):c(ee,{children:[c(jl,{from:r,
to:a,rate:s}),c(jl,{from:a,to:r,rate:o})]})]})}function rp({island:e,boxes:t}){let{rates:n}=Ae(),s=new Set(e.members.map(r=>r.name)),o=e.members.flatMap(({name:r,report:a})=>(a?.stats.peers??[]).filter(
u=>s.has(u.node)).map(u=>({name:r,peer:u,rate:n.get(r)?.sent.get(u.node)??0}))),l=()=>o.filter(({rate:r})=>r>0).sort((r,a)=>a.peer.sent_total-r.peer.sent_total).slice(0,ep);return c("g",{class:s.size>
ks?"links many":"links",children:(s.size>ks?l():o).map(({name:r,peer:a,rate:u})=>{let[p,d]=[t.get(r),t.get(a.node)];return p&&d&&c("g",{children:[c("line",{class:`wire ${a.link}`,x1:p.x,y1:p.y,x2:d.x,
y2:d.y}),a.link==="direct"&&c(jl,{from:p,to:d,rate:u})]},`${r} ${a.node}`)})})}function jl({from:e,to:t,rate:n}){if(n<=0)return null;let s=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),[o,l]=[(e.y-t.y)*s,(t.x-e.
x)*s],r=n<3?60:n<100?30:n<3e3?15:7.5;return c("line",{class:"flow",x1:e.x+o,y1:e.y+l,x2:t.x+o,y2:t.y+l,"stroke-dasharray":`0 ${r}`})}function ip({member:e,box:t,caption:n}){let{overview:s,rates:o}=Ae(),
{name:l,report:r,state:a}=e,u=mt({hash:r?.stats.routes_hash,changes:r?.changes,rings:0,isSource:!1});if(r&&r.stats.routes_hash!==u.current.hash&&(u.current={hash:r.stats.routes_hash,changes:r.changes,
rings:u.current.rings+1,isSource:r.changes!==u.current.changes}),!t)return null;let p=t.width/2,d=n==="above"?-p-27:p+20,_=a!=="alive"||e.silent||r?.faults.length||r?.stats.peers.some(S=>S.state==="al\
ive"&&S.lag_ops>0),y=vt(e)?"bad":_?"warn":r?"good":"plain",g=r?`${wt(r.stats.connections,"client")} \xB7 ${o.has(l)?Qe(o.get(l)?.received??0):"\u2026"}/s`:a==="dead"?"no contact":a;return c("a",{href:$e(
"nodes",l),class:`node ${y}`,"data-name":l,"data-state":a,children:[c("title",{children:`${l}: ${g}`})," ",c("g",{transform:`translate(${t.x} ${t.y})`,children:[u.current.rings>0&&c("circle",{class:u.
current.isSource?"ring":"ring later",r:p},u.current.rings),l===s.node&&c("circle",{class:"self",r:p+4}),c("circle",{class:"body",r:p}),n?c(ee,{children:[c("circle",{class:"core",r:p*.36}),c("text",{class:"\
name",y:d,children:Et(l).slice(0,20)}),c("text",{y:d+15,children:g})]}):p>=9&&c("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(Et(l))?.[0]})]})]})}function Ga(){let{overview:e,rates:t}=Ae(),n=cs(e.nodes).map(r=>r.stats),s=e.nodes.filter(vt).length,o=[...t.values()],l=n.map(r=>r.queued+ze(r.peers.map(a=>a.unacked)));return c(ee,{children:[c(vn,{large:!0,
of:[["Nodes reached",c("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",ke(ze(n.map(r=>r.connections)))],["Received a second",Qe(ze(o.map(r=>r.received)))],
["Delivered a second",Qe(ze(o.map(r=>r.delivered)))],["Deliveries waiting",ke(ze(l))]]}),c(Ua,{}),c(No,{}),c("div",{class:"columns",children:[c(ap,{}),c(cp,{})]})]})}function Kl({member:e}){let t=vt(e)?
"bad":e.state==="alive"?"good":"warn";return c(Ze,{tone:t,children:e.state==="dead"?"no contact":e.state})}function ap(){let{overview:e,rates:t}=Ae(),n=nn(e).length>1,s=(l,r)=>Number(vt(r))-Number(vt(
l))||l.name.localeCompare(r.name,"en",{numeric:!0}),o=l=>{let[r,a]=[l.report?.stats,t.get(l.name)];return[c(ee,{children:[c(et,{name:l.name})," ",n&&c("small",{children:l.site})]}),c(Kl,{member:l}),r&&
ke(r.connections),a&&Qe(a.received),a&&Qe(a.delivered),r&&ke(r.queued)]};return c(ne,{title:"Nodes",children:c(ge,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(
s).map(o),empty:""})})}function cp(){let t=(Ce("events").data?.events??[]).slice(-10).reverse().map(n=>[c("time",{children:On(n.at_ms)}),c(ee,{children:[n.node&&c("b",{children:Et(n.node)})," ",n.text]})]);
return c(ne,{title:"Events",children:c(ge,{columns:["Time","Event"],rows:t,empty:"Nothing has happened yet."})})}function Xa({name:e}){let{overview:t,rates:n}=Ae(),s=Ce("cluster").data?.members.findLast(u=>u.name===e)?.sets??{},o=t.nodes.find(u=>u.name===e);if(!o)return c(ne,{title:e,children:c(pe,{children:"The\
 cluster has no such node."})});let{report:l}=o,r=(l?.stats.peers??[]).map(u=>[c(et,{name:u.node}),u.via?c(ee,{children:["through ",c(et,{name:u.via})]}):u.link,u.rtt_ms===null?void 0:Be(u.rtt_ms),Qe(
n.get(e)?.sent.get(u.node)??0),ke(u.unacked)]),a=Object.entries(s).map(([u,{head:p,applied:d}])=>[u,d?.seq,p?.seq,c("code",{children:d?.hash.slice(0,16)})]);return c(ee,{children:[c(ne,{title:e,aside:c(
Kl,{member:o}),children:l?c(vn,{of:[["Site",o.site],["Version",l.stats.version],["Running for",Be(1e3*l.stats.uptime_seconds)],["Clients",ke(l.stats.connections)],["Sessions",ke(l.stats.sessions)],["F\
ilters",ke(l.stats.filters)],["Budget for backlogs",`${Math.round(100*l.budget_used)} % used`],["Its copy is on",l.copy&&c(et,{name:l.copy})],["Dropped in the last hour",Object.entries(l.dropped).map(
([u,p])=>`${ke(p)} ${u}`).join(", ")||"nothing"]]}):c(pe,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),c(No,{node:e}),c("div",{class:"columns",children:[c(ne,{title:"Its busiest \
and troubled links",children:c(ge,{columns:["To","Link","#Round trip","#Sent/s","#Waiting"],rows:r,empty:"None is known."})}),c(ne,{title:"Its changes, as they are applied here",children:[c(ge,{columns:[
"Set","#Applied","#Newest","Hash"],rows:a,empty:"None is known."}),l&&c(pe,{children:["Hash of all its routes: ",c("code",{children:l.stats.routes_hash?.slice(0,16)})]})]})]})]})}var Ro=200,Yl=["client","user","address"];function qa(){return c(ee,{children:[c(up,{}),c("div",{class:"columns",children:[c(fp,{}),c(pp,{})]})]})}function up(){let[e,t]=G({client:"",username:"",address:"",
topic:""}),n=Wt(e),{data:s,error:o}=Ce(n.topic?yt("access",n):null,5e3),l=(r,a)=>c(Oe,{label:r,value:e[a],set:u=>t({...e,[a]:u})});return c(ne,{title:"May this client do that?",aside:c("a",{href:$e("c\
onfig"),children:"Change the rules"}),children:[c("div",{class:"row",children:[l("Topic or filter","topic"),l("Client identifier","client"),l("User","username"),l("Address","address")]}),c(st,{text:o?.
message}),s?c("ul",{class:"verdicts",children:s.decisions.map(({action:r,allowed:a,reason:u,rule:p})=>c(wn,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${r}:`,children:[u," ",p&&c("code",{children:p})]},
r))}):c(pe,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function fp(){let{data:e,refresh:t}=Ce(`users?limit=${Ro}`,5e3),[n,s]=G(""),[o,l]=G(""),r=async()=>{await ve(
"POST","users",{name:n,password:o}),s(""),l(""),t()},a=u=>c(Ne,{confirm:`Remove ${u}?`,run:()=>ve("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return c(ne,{title:"Users on \
all nodes",children:[c("div",{class:"row",children:[c(Oe,{label:"Name",value:n,set:s}),c(Oe,{label:"Password",type:"password",value:o,set:l}),c(Ne,{primary:!0,disabled:!n||!o,run:r,children:"Add"})]}),
c(ge,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&c(pe,{children:["These are the first ",Ro,": ",c(
"code",{children:"rumormq users list"})," has all."]})]})}function pp(){let{data:e,refresh:t}=Ce(`bans?limit=${Ro}`,5e3),[n,s]=G(Yl[0]),[o,l]=G(""),r=async()=>{await ve("POST","bans",{[n]:o}),l(""),t()},
a=u=>{let p=Yl.find(_=>u[_]!==null)??"client",d=u.until_ms?`for ${Be(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Mt(u.since_ms)}`;return[`${p} ${u[p]}`,[d,u.reason].filter(Boolean).join(": "),c(
Ne,{run:()=>ve("DELETE",yt("bans",{[p]:u[p]??""})).then(t),children:"Lift"},u[p])]};return c(ne,{title:"Bans",children:[c("div",{class:"row",children:[c("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Yl.map(u=>c("option",{children:u},u))}),c(Oe,{label:"To be banned",value:o,set:l}),c(Ne,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:r,children:"Ban"})]}),
c(ge,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&c(pe,{children:["These are the first ",Ro,": ",c("code",{children:"rumormq bans"})," has all."]})]})}function Do({text:e,base:t,disabled:n,applied:s}){let[o,l]=G(),r=p=>async()=>{let d=await ve("POST","config",{text:e,base:t,by:"the console",dry_run:p});l({text:e,answer:d,isApplied:!p}),p||s()},a=o?.
text===e&&!o.isApplied?o.answer:void 0,u=p=>({"+":"added","-":"removed"})[p.charAt(0)];return c(ee,{children:[c("div",{class:"row",children:[c(Ne,{primary:!a,disabled:n,run:r(!0),children:"Check on al\
l nodes"},e),c(Ne,{primary:!!a,disabled:!a,run:r(!1),children:"Apply"}),o?.isApplied&&c("output",{children:["Revision ",o.answer.revision," is in force"]})]}),a&&(a.difference?c("pre",{class:"differen\
ce",children:a.difference.trimEnd().split(`
`).map(p=>p.startsWith("@@")?"\u2026":p).map(p=>c("span",{class:u(p),children:p}))}):c(pe,{children:"No line differs."})),c(us,{missing:o?.answer.missing})]})}var mp=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
pattern readwrite devices/%c/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["devices/#"]`;function ja(){let{overview:e}=Ae(),t=l=>c("span",{class:"names",children:l.map(r=>c(et,{name:r},r))}),n=e.differences.flatMap(({setting:l,values:r})=>r.map(([a,u])=>[c("code",{
children:l}),a,t(u)])),s=e.nodes.flatMap(({name:l,report:r})=>Object.entries(r?.bridges??{}).map(([a,u])=>[a,c(Ze,{tone:u?"good":"warn",children:u?"working":"away or behind"}),c(et,{name:l})])),o=e.nodes.
flatMap(({name:l,report:r})=>r?.faults.map(a=>c(wn,{tone:"bad",text:`${l}:`,children:a}))??[]);return c(ee,{children:[o.length>0&&c("ul",{class:"verdicts",children:o}),c("div",{class:"columns",children:[
c(ne,{title:"Differences between nodes",children:c(ge,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),c(ne,{title:"Bridges",children:c(ge,{columns:["Bridge","Stat\
e","Runs on"],rows:s,empty:"No bridge runs."})})]}),c(ne,{title:"One configuration for all nodes",children:c(cn,{children:c(dp,{})})})]})}function dp(){let{data:e,error:t,refresh:n}=Ce("config",5e3),[
s,o]=G();if(!e)return c(st,{text:t?.message});let{revision:l,lost:r,overridden:a}=e,{text:u,base:p}=s??{text:l?.text??"",base:l?.id??""};return c(ee,{children:[c(pe,{children:[l?`Revision ${l.id} by ${l.
by}, ${Mt(l.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),r.map(d=>c("details",{children:[c("summary",{children:["The chan\
ge by ",d.by,", ",Mt(d.at_ms),", has lost against it"]}),c("pre",{children:d.text})]},d.id)),c(Oe,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:d=>o({text:d,base:p}),hint:mp,
lines:18}),c(Do,{text:u,base:p,applied:()=>{o(void 0),n()}})]})}var hp=`SELECT clientid, topic, payload
FROM "#"`,gp=e=>Object.entries(e).map(([t,n])=>`${t}: ${JSON.stringify(n)}`).join(`
`);function Ka({sinks:e,saved:t}){let[n,s]=G(nn(Ae().overview).length===1),[o,l]=G(hp),[r,a]=G("#"),u=Wt(o),{latest:p,topics:d}=fs(r,n),_=[...d].filter(([,M])=>M.payload!==void 0).map(([M,{payload:b}])=>({
topic:M,payload:b})),y=p.map(({topic:M,payload:b,client:C,qos:T})=>({topic:M,payload:b,client:C,qos:T})),g=mt([]),S=new Map((y.length>0?y.toReversed():_).map(M=>[M.topic,M]));g.current=[...S.values()].
sort((M,b)=>(M.topic??"").localeCompare(b.topic??"")).slice(0,4);let{data:k}=tn(u,1500,async()=>{let M=g.current,b=await ve("POST","rules/test",{sql:u,messages:M});return b.mistake||a(b.filters.length===
1?b.filters[0]??"#":"#"),{...b,tried:M}}),E=k?.results.map(({rows:M,failure:b},C)=>[c(ee,{children:[c("b",{children:k.tried[C]?.topic}),c("br",{}),c("code",{children:k.tried[C]?.payload?.slice(0,200)})]}),
b?c("span",{class:"problem",children:b}):M?.length?M.map(T=>c("code",{class:"result",children:gp(T)})):c(Ze,{tone:"plain",children:"no row"})]);return c("div",{class:"columns halves",children:[c("div",
{class:"page",children:[c(Oe,{label:"Statement",value:o,set:l,lines:7}),c(st,{text:k?.mistake}),!n&&c("div",{class:"row",children:c(Ne,{run:async()=>s(!0),children:"Listen to all sites"})}),c(_p,{sql:o,
sinks:e,disabled:!!k?.mistake,saved:t})]}),c(ge,{columns:[y.length>0?"Live message":"Retained message","Its rows"],rows:E??[],empty:k?.mistake?"Its rows appear here.":"No message has come for its FROM\
 yet."})]})}function _p({sql:e,sinks:t,disabled:n,saved:s}){let{data:o,refresh:l}=Ce("config",5e3),[r,a]=G(""),[u,p]=G(),d=u??t[0]??"",_=e.includes("''")||e.endsWith("'")?JSON.stringify(e):`'''
${e}'''`,y=`[[rule]]
name = ${JSON.stringify(r)}
sql = ${_}
to = ${JSON.stringify(d.split(/[\s,]+/).filter(Boolean))}
`,g=`${o?.revision?.text.trimEnd()??""}

${y}`.trimStart();return c(ee,{children:[c("div",{class:"row",children:[c(Oe,{label:"Name of the rule",value:r,set:a}),c(Oe,{label:"Its sinks",value:d,set:p})]}),t.length===0&&c(pe,{children:"A rule n\
eeds a sink: add one under Config."}),c(Do,{text:g,base:o?.revision?.id??"",disabled:n||!o||!r||!d,applied:()=>{a(""),l(),s()}})]})}function Ya(){let{data:e,refresh:t}=Ce("sinks?scope=cluster"),n=e?.rules.map(s=>[c("b",{children:s.name}),s.to.join(", "),ke(s.matched),ke(s.rows),ke(s.failed)]);return c(ee,{children:[c(ne,{title:"Wr\
ite a rule",children:c(cn,{children:c(Ka,{sinks:e?.sinks.map(s=>s.name)??[],saved:t})})}),c("div",{class:"columns",children:[e?.sinks.map(s=>c(yp,{sink:s,changed:t},s.name)),c(ne,{title:"Rules",children:c(
ge,{columns:["Rule","To","#Matched","#Rows","#Failed"],rows:n??[],empty:"There is no rule yet."})})]})]})}function yp({sink:e,changed:t}){let[n,s]=G([]),o=a=>async()=>{s((await ve("POST",`sinks/${encodeURIComponent(
e.name)}`,{action:a})).letters),t()},l=e.kind?e.failing.length>0?c(Ze,{tone:"bad",children:"failing"}):c(Ze,{tone:"good",children:"ok"}):c(Ze,{tone:"warn",children:"not configured"}),r=({row:a,message:u})=>JSON.
stringify(a??{topic:u?.topic,payload:u?.payload}).slice(0,400);return c(ne,{title:`Sink ${e.name}`,aside:l,children:[c(vn,{of:[["Target",e.kind],["Written",ke(e.written)],["Waiting",e.waiting>0?`${ke(
e.waiting)}, for ${Be(e.oldest_ms)}`:"0"],["Dead letters",ke(e.dead_letters)]]}),e.last_error&&c(pe,{children:["Last error, ",Mt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&c("div",
{class:"row",children:[c(Ne,{run:o("show"),children:"Show dead letters"}),c(Ne,{run:o("retry"),children:"Retry them"}),c(Ne,{confirm:`Drop ${wt(e.dead_letters,"dead letter")} for good?`,run:o("discard"),
children:"Discard them"})]}),n.length>0&&c(ge,{columns:["Reason","Content"],rows:n.map(a=>[a.reason,c("code",{children:r(a)})]),empty:""})]})}var Ql=100;function Zl({entries:e,prefix:t,chosen:n,isOpen:s}){let o=[...Map.groupBy(e,([l])=>l.slice(t.length).split("/",1)[0]??"")];return o.sort(([l],[r])=>l<r?-1:1),c("ul",{class:"tree",children:[
o.slice(0,Ql).map(([l,r])=>c(wp,{level:l,entries:r,prefix:t,chosen:n,isOpen:s},l)),o.length>Ql&&c("li",{class:"note",children:["and ",o.length-Ql," more: narrow the filter"]})]})}function wp({level:e,
entries:t,prefix:n,chosen:s,isOpen:o}){let l=t.length===1&&t[0]?.[0]||n+e,[r,a]=G(),u=r??(o&&n.length<200||s.startsWith(`${l}/`)),p=t.find(([y])=>y===l)?.[1],d=t.filter(([y])=>y!==l),_=c("b",{children:l.
slice(n.length)||"(empty)"});return c("li",{children:[p&&c("a",{href:$e("topics",l),"aria-current":l===s,children:[_,c("code",{class:p.count>0?"fresh":void 0,children:p.payload?.slice(0,120)},p.count),
p.isRetained&&c("small",{children:"retained"})]}),d.length>0&&c("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[_,c("small",{children:wt(d.length,"topic")})]}),d.length>0&&u&&c(Zl,
{entries:d,prefix:`${l}/`,chosen:s,isOpen:o})]})}function Qa({topic:e}){let{overview:t,rights:n}=Ae(),[s,o]=G("#"),[l,r]=G(n.may_change&&nn(t).length===1),{topics:a,latest:u,error:p}=fs(Wt(s)||"#",l),d=u.slice(0,8).map(_=>[c("time",{children:On(_.at_ms)}),
c("a",{href:$e("topics",_.topic),children:_.topic}),c("code",{children:_.payload?.slice(0,200)})]);return c("div",{class:"columns",children:[c(ne,{title:"Topics",aside:c("small",{children:[wt(a.size,"\
topic")," seen"]}),children:[c("div",{class:"row",children:[c(Oe,{label:"Filter",value:s,set:o,hint:"#"}),c(Ne,{run:async()=>r(!l),children:l?"Pause":"Subscribe"})]}),c(st,{text:p}),a.size===0&&c(pe,{
children:"Nothing is published or retained here yet."}),c(Zl,{entries:[...a],prefix:"",chosen:e,isOpen:a.size<=60})]}),c("div",{class:"page",children:[c(vp,{chosen:e,topics:a}),c(ne,{title:"Latest mes\
sages",children:c(cn,{children:c(ge,{columns:["Time","Topic","Payload"],rows:d,empty:l?"None has come yet.":"Subscribe to see them."})})})]})]})}function vp({chosen:e,topics:t}){let[n,s]=G(e),[o,l]=G(
""),[r,a]=G(!1);pt(()=>s(e),[e]);let u=Wt(n),p=t.get(u),d=async()=>{let{matched:y,acknowledged:g}=await ve("POST","publish",{topic:n,payload:o,qos:1,retain:r});return g?y?"Published":"Published, but n\
obody subscribes":"Not acknowledged"},_=async()=>{await ve("DELETE",yt("retained",{topic:u})),t.delete(u)};return c(ne,{title:"One topic",aside:p?.atMs&&c("small",{children:["last value ",Mt(p.atMs)]}),
children:[c(Oe,{label:"Topic",value:n,set:s,hint:"Choose one in the tree, or type it"}),p?.payload!==void 0&&c("pre",{children:li(p.payload)}),u&&c(bp,{topic:u}),c(Oe,{label:"Payload",value:o,set:l,lines:2}),
c("div",{class:"row",children:[c(Ne,{primary:!0,disabled:!n,run:d,children:"Publish"}),c("label",{class:"check",children:[c("input",{type:"checkbox",checked:r,onChange:()=>a(!r)})," Retain"]}),p?.isRetained&&
c(Ne,{confirm:`Clear the retained message of ${u}?`,run:_,children:"Clear the retained message"})]})]})}function bp({topic:e}){let{data:t,error:n}=Ce(yt("match",{topic:e})),s=Ce(yt("search",{text:e,limit:12}),
1e4).data,o=l=>({filter:r,nodes:a})=>[c("code",{children:r}),c("span",{class:"names",children:[a.map(u=>c(et,{name:u},u)),l&&c(Ze,{tone:"warn",children:"waits"})]})];return c(ee,{children:[c("h3",{children:"\
A publish would reach"}),c(st,{text:n?.message}),t&&c(ge,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: no filter matches it."}),c("p",{class:"n\
ames",children:[s?.clients.length?c("small",{children:"Clients:"}):null,s?.clients.map(({client:l})=>c("a",{href:$e("clients",l),children:l},l)),s?.more&&"and more"]})]})}var Sp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["access","Access","M6 11h12v9H6\
zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"]],Za={sinks:"rules",config:"config",bridges:"config"};function xp(){
let[e,t]=ri(),n=mt(void 0),s=mt(null),{data:o,error:l,refresh:r}=tn("overview",1e3,async()=>(n.current=ii(n.current,await ve("GET","overview?wait_ms=100")),n.current)),a=Ce(o?"rights":null,3e4);pt(()=>{
o&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),pt(()=>{document.title=`${l||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,l]);let u=e===
"token"||l?.status===401;return c(ee,{children:[c("nav",{"aria-label":"Pages",children:[c("a",{class:"brand",href:"#/",children:["RumorMQ",o&&c("small",{children:["seen from ",Et(o.overview.node)]})]}),
Sp.map(([p,d,_])=>c("a",{href:$e(p),"aria-current":p===(e==="nodes"?"":e)?"page":void 0,children:[c("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:c("path",{d:_})}),d]},p)),a.data&&c("a",{class:"\
rights",href:$e("token"),children:a.data.may_change?"Admin":"Guest: give a token"})]}),c("main",{ref:s,tabIndex:-1,children:[c(Tp,{overview:o?.overview,error:l,isWhole:e===""}),u&&c(Mp,{rights:a.data,
error:l,changed:()=>{r(),a.refresh()}}),!u&&o&&a.data&&c(hl.Provider,{value:{...o,rights:a.data},children:c("div",{class:l?"page stale":"page",children:c(kp,{page:e,subject:t})})})]})]})}function kp({
page:e,subject:t}){switch(e){case"nodes":return c(Xa,{name:t},t);case"clients":return t?c(di,{id:t},t):c(mi,{});case"topics":return c(Qa,{topic:t});case"rules":return c(Ya,{});case"access":return c(qa,
{});case"config":return c(ja,{});default:return c(Ga,{})}}function Tp({overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],l=!t&&!s&&e?.nodes.every(p=>p.report),r=s?.critical||t?.status===
0?"bad":s?"warn":l?"good":"plain",a=t?.status===401?"This cluster asks for a token.":t?.message??e?.summary??"Asking the node\u2026",u=p=>c(ee,{children:[p.advice.split("`").map((d,_)=>_%2?c("code",{children:d}):
d)," ",Za[p.subject]&&c("a",{href:$e(Za[p.subject]??""),children:"Look into it"})]});return c("header",{class:`banner ${r} ${n?"":"small"}`,children:[c("h1",{"aria-live":"polite",children:a}),t?.status===
0&&c("p",{children:"The data below is from before. Check the node, or open the console of another one."}),s&&n&&c("p",{children:u(s)}),o.length>0&&n&&c("details",{children:[c("summary",{children:[o.length,
" more"]}),c("ul",{class:"verdicts",children:o.map(p=>c(wn,{tone:p.critical?"bad":"warn",text:p.text,children:u(p)}))})]})]})}function Mp({rights:e,error:t,changed:n}){let[s,o]=G(""),l=r=>{as.set(r),o(
""),n()};return c(ne,{title:"Token",children:[c(pe,{children:[e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ","A token stays in this ta\
b."]}),c("form",{class:"row",onSubmit:r=>{r.preventDefault(),l(s)},children:[c(Oe,{label:"Token",type:"password",value:s,set:o}),c("button",{type:"submit",class:"primary",children:"Use it"}),as.get()&&
c("button",{type:"button",onClick:()=>l(""),children:"Forget it"})]}),c(st,{text:as.get()&&(t?.message??e?.reason)})]})}zr(c(xp,{}),document.getElementById("console")??document.body);
