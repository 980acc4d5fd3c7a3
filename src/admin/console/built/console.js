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
var ce,Nr,Cc,yn,ll,oo,Lr,eo,Rr,al,rl,Dr,Ls=Symbol.for("pv"),lo={},ro=[],Ac=/^m(i|n|o|s|text|space)$/,$r=Array.isArray,Or=ro.slice,Dn=Object.assign;function Rn(e){e&&e.parentNode&&e.remove()}function to(e,t,n,s,o){var l={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Ls,__v:o||++Nr,__i:-1,__u:0};return!o&&ce.vnode&&ce.vnode(l),l}function ee(e){return e.children}function no(e,t){this.props=e,this.context=t,this.__g=0}function $n(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&$n(e.__,e.__i+1)}function il(e){(8&e.__g||(e.__g|=8,yn.push(e),oo++))&&ll==ce.debounceRendering||((ll=ce.debounceRendering)||queueMicrotask)(Fr)}function Fr(){
try{for(var e,t,n,s,o,l,r,a=1;yn.length;)if(ce.__k&&ce.__k(),yn.length>a&&yn.sort(Lr),e=yn.shift(),a=yn.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,l=[],r=[],(n=Dn({constructor:Ls},t)).__v=t.__v+1,
ce.vnode&&ce.vnode(n),cl(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,l,s||$n(t),32&t.__u,r),n.__v=t.__v,n.__.__k[n.__i]=n,Jr(l,n,r),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(oo=yn.length)&&(ll||queueMicrotask)(Fr)}}function Br(e,t,n,s,o,l,r,a,u,d,m){var g,_,y,S,k,P,M,b=s.__k||ro;for($r(t)||(t=[t]),u=Nc(n,t,b,u,
P=t.length),g=0;g<P;g++)(y=n.__k[g])!=null&&(_=~y.__i&&b[y.__i]||lo,y.__i=g,M=cl(e,y,_,o,l,r,a,u,d,m),S=y.__e,(_.ref!=y.ref||8&_.__u)&&(_.ref&&ul(_.ref,null,y,_),y.ref&&m.push(y.ref,y.__c||S,y)),k=k||
S,!(4&y.__u)||y.__v&&u&&u==_.__e&&typeof y.type=="function"?typeof y.type=="function"&&M!==void 0?u=M:S&&(u=S.nextSibling):u=Ir(y,u,e,!_.__v),_.__&&(_.__=_.__e=null),y.__u&=-21);return n.__e=k,u}function Nc(e,t,n,s,o){
var l,r,a,u,d,m,g,_,y,S=n.length,k=S,P=0,M=0,b=e.__k=Array(o);for(l=0;l<o;l++)(r=t[l])!=null&&typeof r!="boolean"&&typeof r!="function"?(typeof r!="object"||r.constructor===String?r=b[l]=to(null,r):$r(
r)?r=b[l]=to(ee,{children:r}):r.constructor===Ls&&r.__b?r=b[l]=to(r.type,r.props,r.key,r.ref,r.__v):b[l]=r,u=l+P,r.__=e,r.__b=e.__b+1,a=null,~(d=r.__i=Lc(r,n,u,k))&&(k--,(a=n[d])&&(a.__u|=2)),a&&a.__v?
(r.__u|=16,d==u-1?P--:d==u+1?P++:d!=u&&(d>u?P--:P++,M=1)):(~d||(o>S?P--:o<S&&P++),typeof r.type!="function"&&(r.__u|=4))):b[l]=null;if(M){for(m=[],g=[],l=0;l<o;l++)if((r=b[l])&&16&r.__u){for(P=0,_=m.length;P<
_;)m[y=P+_>>1]<r.__i?P=y+1:_=y;m[P]=r.__i,g[l]=P+1}for(P=m.length;l--;)g[l]&&(g[l]==P?P--:b[l].__u|=4)}if(k)for(l=0;l<S;l++)!(a=n[l])||2&a.__u||(a.__e==s&&(s=$n(a)),fl(a,a));return s}function Ir(e,t,n,s){
var o,l,r,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(l=0;l<o.length;l++)(r=o[l])&&(r.__=e,t=Ir(r,t,n,!1));return t}for(t&&!t.parentNode&&(t=$n(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function Lc(e,t,n,s){var o,l=e.key,r=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&l==null||u&&l==a.key&&r==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&l==a.key&&r==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&l==a.key&&r==a.type)return o}return-1}function Ar(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function Zs(e,t,n,s,o){var l,r;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||Ar(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Ar(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(r=rl[t]||(rl[t]=Rc(t)),(e.__a||(e.__a={}))[t]=al,l=t!=(t=t.replace(Rr,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,r,l):e.removeEventListener(t,r,l));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Rc(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[eo]==null)t[eo]=al++;else if(t[eo]<this.__a[e])return;return n(ce.event?
ce.event(t):t)}}}function cl(e,t,n,s,o,l,r,a,u,d){var m,g,_,y,S,k,P,M,b,C,T,j,O,K,V,Q,z,N,W=t.type;if(t.constructor!==Ls)return null;128&n.__u&&(u=32&n.__u,m=n.__c.__z)&&(t.__u|=u,g=l=[],m.nodeType==8?
a=so(m,l):l.push(m),a=l[0]||a),(m=ce.__b)&&m(t);e:if(typeof W=="function"){_=r.length;try{if(M=t.props,b=(m=W.prototype)&&m.render,C=(m=W.contextType)&&s[m.__c],T=m?C?C.props.value:m.__:s,(y=n.__c)?(t.
__c=y,2&y.__g&&(y.__g|=1)):(b?t.__c=y=new W(M,T):(t.__c=y=new no(M,T),y.constructor=W,y.render=$c),C&&C.sub(y),y.state||(y.state={}),y.__n=s,y.__g|=8,y.__h=[],y.__k=[]),b&&(y.__s||(y.__s=y.state),W.getDerivedStateFromProps&&
(y.__s==y.state&&(y.__s=Dn({},y.__s)),Dn(y.__s,W.getDerivedStateFromProps(M,y.__s)))),S=y.props,k=y.state,y.__v=t,n.__c){if(M!==S&&b&&!W.getDerivedStateFromProps&&y.componentWillReceiveProps&&y.componentWillReceiveProps(
M,T),t.__v==n.__v&&!(8&y.__g)||!(4&y.__g)&&y.shouldComponentUpdate&&y.shouldComponentUpdate(M,y.__s,T)===!1){t.__v!=n.__v&&(y.props=M,y.state=y.__s,y.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.some(function(R){
R&&(R.__=t)}),ro.push.apply(y.__h,y.__k),y.__k=[],y.__h.length&&r.push(y),a=$n(n);break e}y.componentWillUpdate&&y.componentWillUpdate(M,y.__s,T),b&&y.componentDidUpdate&&y.__h.push(function(){y.componentDidUpdate(
S,k,P)})}else b&&!W.getDerivedStateFromProps&&y.componentWillMount&&y.componentWillMount(),b&&y.componentDidMount&&y.__h.push(y.componentDidMount);y.context=T,y.props=M,y.__P=e,y.__g&=-5,j=ce.__r,O=b?
1:25;do y.__g&=-9,j&&j(t),m=y.render(y.props,y.state=y.__s,y.context);while(8&y.__g&&--O);b&&(ro.push.apply(y.__h,y.__k),y.__k=[]),y.state=y.__s,y.getChildContext&&(s=Dn({},s,y.getChildContext())),b&&
n.__c&&y.getSnapshotBeforeUpdate&&(P=y.getSnapshotBeforeUpdate(S,k)),K=m&&m.type===ee&&m.key==null?m.props.children:m,M.__P&&(m=a,o=(e=M.__P).namespaceURI,u=l=null,n.props&&n.props.__P!=e&&(n.__k.some(
function(R){R&&fl(R,R)}),n.__k=null),a=n.__k&&$n(n,0)),a=Br(e,K,t,n,s,o,l,r,a,u,d),M.__P&&(t.__e=null,a=m),t.__u&=-161,g&&g.some(Rn),y.__h.length&&r.push(y),1&y.__g&&(y.__g&=-4)}catch(R){if(r.length=_,
t.__v=null,u||l)if(R&&R.then){if(t.__u|=128|u,l){for(~(z=l.indexOf(a||void 0))||(z=l.length);(N=l[z-1])&&N.nodeType==8;)z--;for(;z<l.length;z++)if(N=l[z])if(l[z]=null,V){if(N==Q)break}else{if(N.nodeType!=
8)break;N.data.startsWith("$s")&&(Q=so(V=N))}}if(!V){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;V=a}(m=so(V=t.__c.__z||(t.__c.__z=V)))?(t.__e=V,a=m):t.__e=a,a=a&&a.nextSibling}else l&&l.some(
Rn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(X){X&&(X.__=t)}),R&&R.then||Hr(t),(m=n.__c)&&m.__v!=t&&((t.__c=m).__v=t),ce.__e(R,t,n)}}else a=t.__e=Dc(n.__e,t,n,s,o,l,r,u,d,e);return(m=
ce.diffed)&&m(t),a}function so(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith("/$s")&&!--n)return e}
t&&t.push(e)}}function Hr(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Hr))}function Jr(e,t,n){for(var s=0;s<n.length;)ul(n[s++],n[s++],n[s++]);ce.__c&&ce.__c(t,e),e.some(function(o){try{e=o.__h,o.__h=
[],e.some(function(l){l.call(o)})}catch(l){ce.__e(l,o.__v)}})}function Dc(e,t,n,s,o,l,r,a,u,d){var m,g,_,y,S,k,P,M,b=n.props||lo,C=t.props,T=t.type;if(T=="svg"?o="http://www.w3.org/2000/svg":T=="math"?
o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),l){for(m=0;m<l.length;m++)if((S=l[m])&&(T?S.localName==T:S.nodeType==3)){e=S,l[m]=null;break}}if(!e){if(M=d.ownerDocument||
document,!T)return M.createTextNode(C);e=M.createElementNS(o,T,C.is?C:d),a&&(ce.__m&&ce.__m(t,l),a=!1),l=null}if(T){if(d=T=="template"&&e.content||e,l=T=="textarea"&&C.defaultValue!=null?null:l&&Or.call(
d.childNodes),!a&&l)for(b={},m=0;m<e.attributes.length;m++)b[(S=e.attributes[m]).name]=S.value;for(m in b)S=b[m],m=="dangerouslySetInnerHTML"?_=S:m=="children"||m in C||m=="value"&&"defaultValue"in C||
m=="checked"&&"defaultChecked"in C||Zs(e,m,null,S,o);for(m in C)S=C[m],m=="children"?y=S:m=="dangerouslySetInnerHTML"?g=S:m=="value"?k=S:m=="checked"?P=S:a&&typeof S!="function"||b[m]===S||Zs(e,m,S,b[m],
o);g?(a||_&&(g.__html==_.__html||g.__html==e.innerHTML)||(e.innerHTML=g.__html),t.__k=[]):(_&&(e.textContent=""),(T=="foreignObject"||o=="http://www.w3.org/1998/Math/MathML"&&Ac.test(T))&&(o="http://w\
ww.w3.org/1999/xhtml"),Br(d,y,t,n,s,o,l,r,l?l[0]:n.__k&&$n(n,0),a,u),l&&l.some(Rn)),a&&T!="textarea"||(m="value",T=="progress"&&k==null?e.removeAttribute(m):k==null||k===e[m]&&(T!="progress"||k)||Zs(e,
m,k,b[m],o),m="checked",P!=null&&P!=e[m]&&Zs(e,m,P,b[m],o))}else b===C||a&&e.data==C||(e.data=C);return e}function ul(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){ce.__e(o,n)}}function fl(e,t,n){var s,o,l,r;if(ce.unmount&&ce.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||ul(s,null,t,e),s=e.
__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){ce.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(r=0;r<s.length;r++)s[r]&&fl(s[r],t,typeof e.type!="function"||n&&!e.props.__P);n||((s=e.
__c)&&(s=s.__z)&&(o=so(s,l=[]))&&(s==e.__e&&l.some(Rn),Rn(o),Rn(s)),Rn(e.__e)),e.__e=e.__c=e.__=null}function $c(e,t,n){return this.constructor(e,n)}function zr(e,t){var n,s,o,l;ce.__&&ce.__(e,t),t.nodeType==
9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=to(ee,{children:[e]}),o=[],l=[],cl(t,t.__k,s||lo,lo,t.namespaceURI,s?null:t.firstChild?Or.call(t.childNodes):null,o,s?s.__e:t.firstChild,n,l),
Jr(o,t.__k,l),t.__k.props.children=null}function Vr(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(l){this.props.value!=l.value&&
s.forEach(function(r){r.__g|=4,il(r)})},this.sub=function(l){s.add(l);var r=l.componentWillUnmount;l.componentWillUnmount=function(){s.delete(l),r&&r.call(l)}}),n.children}return t.__c="__cC"+Dr++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}ce={__e:function(e,t,n,s){for(var o,l,r;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((r=(l=o.constructor)&&l.getDerivedStateFromError)&&o.setState(l.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),r=1),r&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw oo=0,e}},Nr=0,Cc=function(e){return e!=null&&e.constructor===Ls},no.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Dn({},this.state)),typeof e=="function"&&(e=e(Dn({},n),this.props)),e&&(Dn(n,e),this.__v&&(t&&this.__k.push(t),il(this)))},no.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),il(this))},no.prototype.render=ee,yn=[],oo=0,Lr=function(e,t){return e.__v.__b-t.__v.__b},eo=Symbol(),Rr=/(PointerCapture)$|Capture$/i,al=0,rl={},Dr=0;var Yr,ft,Wr,dl=Object.is,io=0,Qr=[],ao=[],Ye=ce,Ur=Ye.__r,Gr=Ye.diffed,Xr=Ye.__c,qr=Ye.unmount;function Ds(e){var t=Yr++;Ye.__h&&Ye.__h(ft,t,io||e),io=0;var n=ft.__H||(ft.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function G(e){return io=1,Oc(ni,e)}function Oc(e,t,n){var s,o=Ds(2);return o.t=e,o.__c||(o.__=[n?n(t):ni(void 0,t),function(l){var r=(o.__N||o.__)[0],a=o.t(r,l);dl(r,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=ft,ft.__f||(ft.__f=!0,ft.shouldComponentUpdate=(s=ft.shouldComponentUpdate,function(l,r,a){var u=this.__H;if(!u)return!0;var d=!1,m=this.props!=l;if(u.__.some(function(_){
_.__N&&(d=!0,dl(_.__[0],_.__N[0])||(m=!0))}),s){var g=s.call(this,l,r,a);return d?g||m:g}return!d||m}))),o.__}function dt(e,t){var n=Ds(3);!Ye.__s&&ml(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,ft.__H.__h.push(
n))}function Zr(e,t){var n=Ds(4);!Ye.__s&&ml(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,ft.__h.push(n))}function pt(e){return io=5,Fc(function(){return{current:e}},[])}function Fc(e,t){var n=Ds(7);return ml(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function ei(e){var t=ft.context[e.__c],n=Ds(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(ft)),t.props.value):e.__}function ti(e){for(var t,n=[],s=function(){try{Rs(t)}catch(o){e?Ye.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=ao.shift();)s();ao=n}function Bc(){var e;do for(ti(1);e=Qr.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Rs),t.__h.some(pl),t.__h=[]}catch(n){t.__h=[],Ye.__e(n,e.__v)}}while(ao.length)}Ye.__k=ti,Ye.__r=function(e){Ur&&Ur(e);var t=e.__c,n=t.__H;n&&(ft==t?t.__h=[]:(n.
__h.some(Rs),n.__h.some(pl)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),ft=t,Yr=0},Ye.diffed=function(e){Gr&&Gr(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Kr(Qr.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),ft=null},Ye.__c=function(e,t){t.some(function(n){try{n.__h.some(Rs),n.__h=n.__h.filter(function(s){return!s.__||pl(s)})}catch(s){n.__h=[function(){throw s}]}}),
Xr&&Xr(e,t)},Ye.unmount=function(e){qr&&qr(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,Kr(
ao.push(o))}else Rs(o)}catch(l){t=l}}),s.__H=void 0,t&&Ye.__e(t,s.__v))};var jr=typeof requestAnimationFrame=="function";function Ic(e){var t=function(){clearTimeout(n),jr&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=jr&&requestAnimationFrame(t)}function Kr(e){e!=1&&Wr==Ye.requestAnimationFrame||((Wr=Ye.requestAnimationFrame)||Ic)(Bc)}function Rs(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function pl(e){e.__c=e.__()}function ml(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!dl(n,e[s])})}function ni(e,t){return typeof t=="function"?t(e):t}var co=class extends Error{constructor(n,s){super(s);this.status=n}status},as={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function yt(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function si(e,t,n,s){let o={"Content-Type":"application/json"};as.get()&&(o.Authorization=
`Bearer ${as.get()}`);let l={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},r=await fetch(`api/v1/${t}`,l).catch(()=>{throw new co(0,"The node does not answer.")});if(r.
ok)return r;let a=await r.json().catch(()=>({error:r.statusText}));throw new co(r.status,a.error)}async function ve(e,t,n){return(await si(e,t,n)).json()}async function oi(e,t,n,s){let o=(await si("PO\
ST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),l="";for(let r=await o?.read();r&&!r.done;r=await o?.read()){let a=(l+r.value).split(`

`);l=a.pop()??"";for(let u of a){let[,d,m]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];d&&m&&s(d,JSON.parse(m))}}}var Hc=new Intl.NumberFormat("en"),Jc=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),ze=e=>e.reduce((t,n)=>t+n,0),ke=e=>Hc.format(Math.round(e)),Qe=e=>Jc.format(e<10?Math.
round(e*10)/10:Math.round(e)),wt=(e,t)=>`${ke(e)} ${t}${e===1?"":"s"}`,uo=e=>e<1e3?`${Math.round(e)} B`:`${Qe(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,On=e=>new Date(e).toLocaleTimeString("\
en-GB"),Mt=e=>`${Be(Math.max(1e3,Date.now()-e))} ago`;function Be(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${Qe(s==="s"?Math.round(e/1e3):
s==="ms"?e:Math.round(e/n))} ${s}`}function Et(e){let[t=e,n=e]=e.split("@");return t==="rumormq"?n:t}function li(e){try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),
null,2):e}catch{return e}}var hl=e=>new Promise(t=>setTimeout(t,e));function tn(e,t,n){let[s,o]=G({}),[l,r]=G(0);return dt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
d=>({data:u.status?void 0:d.data,error:u}))),await hl(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,l]),{...e===null?{}:s,refresh:()=>r(a=>a+1)}}function Ce(e,t=2e3){return tn(e,t,()=>ve(
"GET",e??""))}function Wt(e){let[t,n]=G(e);return dt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function fo(e,t){let[n,s]=G("");return dt(()=>{if(s(""),!e)return;let o=new AbortController,
l=[],r=setInterval(()=>l.length>0&&t(l.splice(0)),250),a=(u,d)=>{u==="trace"&&s(""),u==="event"&&l.length<5e3&&l.push(d)};return(async()=>{for(;!o.signal.aborted;)document.hidden||await oi("trace?scop\
e=cluster",{...e,payload:1e3,seconds:120},o.signal,a).catch(async u=>{o.signal.aborted||s(u.message),await hl(3e3)}),await hl(200)})(),()=>{o.abort(),clearInterval(r)}},[JSON.stringify(e)]),n}function ri(){
let[e,t]=G(location.hash);Zr(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var $e=(e,t="")=>`\
#/${e}${t&&`/${encodeURIComponent(t)}`}`;function po(){let e=pt(null),[t,n]=G(0);return dt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),
()=>s.disconnect()},[]),[e,t]}var gl=Vr(null);function Ae(){let e=ei(gl);if(!e)throw new Error("a page is shown before the first answer");return e}var vt=e=>e.state==="dead"||e.state==="stopped",cs=e=>e.flatMap(t=>t.report??[]),nn=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function ii(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:l}of t.nodes){let r=n.get(o);if(!l||r?.stats.incarnation!==
l.stats.incarnation)continue;let a=l.stats.uptime_seconds>r.stats.uptime_seconds?zc(r,l):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function zc(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=r=>Math.max(0,(r(t)??0)-(r(e)??1/0))/n,o=r=>s(a=>a.stats.peers.find(u=>u.node===r)?.sent_total),l=r=>s(a=>ze(a.sites.filter(u=>u.name===r).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(r=>ze(r.stats.received_total)),delivered:s(r=>ze(r.stats.delivered_total)),sent:new Map(t.stats.peers.map(r=>[r.node,o(r.node)])),lines:new Map(t.sites.map(r=>[r.name,l(r.name)])),filling:s(
r=>r.budget_used)}}var Vc=Symbol.for("pv"),Wc=0;function c(e,t,n,s,o,l){t||(t={});var r,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?r=t[a]:u[a]=t[a];var d={type:e,props:u,key:n,ref:r,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Vc,
__v:--Wc,__i:-1,__u:0};return(o||l)&&(d.__source=o,d.__self=l),ce.vnode&&ce.vnode(d),d}function ne({title:e,aside:t,children:n}){return c("section",{class:"card",children:[c("header",{children:[c("h2",{children:e}),t]}),n]})}function Ze({tone:e,children:t}){return c("span",{class:`badge\
 ${e}`,children:t})}function de({children:e}){return c("p",{class:"note",children:e})}function st({text:e}){return e?c("p",{class:"problem",role:"alert",children:e}):null}function wn({tone:e,text:t,children:n}){
return c("li",{class:`verdict ${e}`,children:[c("strong",{children:t})," ",n]})}function vn({large:e,of:t}){return c("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>c("div",{children:[c("dt",{
children:n}),c("dd",{children:s??"\u2013"})]},n))})}function ge({columns:e,rows:t,empty:n}){if(t.length===0)return c(de,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"\
number":void 0}));return c("table",{children:[c("thead",{children:c("tr",{children:s.map(({title:o,kind:l})=>c("th",{class:l,children:o},o))})}),c("tbody",{children:t.map(o=>c("tr",{children:s.map(({title:l,
kind:r},a)=>c("td",{class:r,"data-title":l,children:c("span",{children:o[a]??"\u2013"})},l))}))})]})}function Oe({label:e,value:t,set:n,hint:s,type:o,lines:l}){let r=`field-${e.toLowerCase().replace(/\W+/g,
"-")}`,a={id:r,value:t,placeholder:s,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},u=d=>n(d.target.value);return c("div",{class:"field",children:[c("label",{for:r,children:e}),l?c("textarea",
{...a,rows:l,onInput:u}):o?c("input",{...a,type:"password",onInput:u}):c("input",{...a,onInput:u})]})}function Le({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:l}=Ae(),[r,a]=G({}),u=()=>{
t&&!window.confirm(t)||(a({busy:!0}),e().then(d=>a(typeof d=="string"?{said:d}:{}),d=>a({error:d.message})))};return c(ee,{children:[c("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||
r.busy||!l.may_change,onClick:u,children:o}),r.said&&c("output",{children:r.said}),c(st,{text:r.error})]})}function cn({children:e}){return Ae().rights.may_change?e:c(de,{children:[c("a",{href:$e("tok\
en"),children:"Give the admin token"})," to see this."]})}function et({name:e}){return c("a",{href:$e("nodes",e),title:e,children:Et(e)})}function us({missing:e}){if(!e?.length)return null;let t=e.slice(
0,5).map(({node:n})=>Et(n)).join(", ");return c(de,{children:["No answer from ",t,e.length>5&&` and ${e.length-5} others`,"."]})}var ai=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/");function mo(e,t){let[n,s]=[ai(e),t.split("/")];if(t.startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),l=o<0?
n:n.slice(0,o);return(o<0?s.length===l.length:s.length>=l.length)&&l.every((r,a)=>r==="+"||r===s[a])}function ci(e,t){let n=o=>{let l=o.split("/"),r=ai(e).map((a,u)=>a==="#"?l.slice(u).join("/"):a==="\
+"?l[u]??"":a);return Uc(r.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).sort((o,l)=>o.edits-l.edits);return s&&s.edits<=Math.max(2,e.length/
2)?s.topic:void 0}function Uc(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let l=0;l<t.length;l++)o.push(Math.min((n[l]??0)+ +(e[s]!==t[l]),(n[l+1]??
0)+1,(o[l]??0)+1));n=o}return n.at(-1)??0}var Gc=3e3;function fs(e,t){let{rights:n}=Ae(),s=pt({filter:e,topics:new Map,latest:[]});s.current.filter!==e&&(s.current={filter:e,topics:new Map,latest:[]});let o=s.current,[,l]=G(0),r=m=>{let g=o.topics.
get(m)??{count:0,isRetained:!1};return o.topics.set(m,g).size>Gc&&o.topics.delete(o.topics.keys().next().value??""),g},a=tn(e,3e4,async()=>{let m={filter:e??"",limit:1e3},g=n.may_change?(await ve("GET",
yt("retained/messages",m))).messages:(await ve("GET",yt("retained",m))).retained;for(let{topic:_="",payload:y,age_ms:S}of g){let k=Object.assign(r(_),{isRetained:!0});(k.count===0||!t)&&Object.assign(
k,{payload:y,atMs:typeof S=="number"?Date.now()-S:void 0})}}),u=tn(t?null:e,5e3,async()=>{let{by_messages:m}=await ve("GET","top-topics?scope=cluster&seconds=2&limit=1000");for(let{topic:g,count:_}of m.
topics)mo(e??"",g)&&(r(g).count+=_);return!0}),d=fo(t&&e?{topic:e}:null,m=>{let g=m.filter(_=>_.event==="published");for(let{topic:_="",payload:y="",retain:S}of g){let k=r(_);Object.assign(k,{payload:y,
atMs:Date.now(),count:k.count+1,isRetained:S?y!=="":k.isRetained})}o.latest=[...g.slice(-20).reverse(),...o.latest].slice(0,20),l(_=>_+1)});return{...o,isCounted:u.data===!0,error:a.error?.message??d}}var Xc=3e3;function ui(e,t,n,s){let{client:o,away:l,subscriptions:r,incidents:a}=e,u=a.find(b=>b.kind!=="denied"),d=u?`It was ${u.kind} ${Mt(u.at_ms)}: ${u.reason}.`:"";if(!o&&l)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${Et(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!o)return[{tone:"bad",text:"It has no session.",advice:d||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let m=[],g=(b,C,T)=>m.push({tone:b,text:C,advice:T}),_=wt(o.queued+o.inflight,"message");o.connected?e.oldest_ms>Xc&&g("wa\
rn","It is far behind.",`It has not acknowledged ${_}, the oldest for ${Be(e.oldest_ms)}. It reads too slowly, or hangs.`):g("warn","It is not connected.",`${d} Its session keeps ${_}.`);let y=a.find(
b=>b.kind==="denied"&&b.at_ms>=(o.connected_ms??0)-1e3&&!r.some(({filter:C})=>b.reason.startsWith(`${C}: `)));y?g("bad","The access rules have denied a subscription.",`${y.reason}.`):r.length===0&&g("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&g("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:b,
denied:C}of n?[]:r.filter(T=>T.denied).slice(0,3))g("bad",`The access rules deny it ${/[+#]/.test(b)?"all or a part of ":""}${b}.`,`The reason: ${C}.`);let S=t.nodes.filter(vt).map(b=>Et(b.name));S.length>
0&&g("warn","Some publishers may be beyond a cut.",`Messages from ${S.slice(0,5).join(", ")} come when the cluster is whole again.`);let k=n?[n]:s,P=r.length>0&&r.length===o.subscriptions,M=r.filter(({
filter:b})=>k?.every(C=>!mo(b,C)));n&&P&&M.length===r.length&&g("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");for(let{filter:b}of n?[]:M.filter(C=>!C.denied&&!C.filter.
startsWith("$SYS")).slice(0,3)){let C=ci(b,s??[]);o.queued+o.inflight===0&&(C||M.length===r.length)&&g("warn",`Its filter ${b} matches no topic in use.`,C?`The nearest one is ${C}. Letter case and eac\
h slash count.`:"Nothing that it matches is retained, or was published while this page looked.")}return m.length===0&&!k&&g("plain","It is connected and keeps up.","Its filters are being compared with\
 the topics in use\u2026"),m.length===0&&g("good","Nothing is in its way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),m}var fi=50,di="";function pi(){let[e,t]=G(di);di=e;let n=Wt(e),{data:s,error:o}=Ce(yt("search",{text:n,limit:fi}),5e3),l=u=>c("a",{href:$e("clients",u),children:u}),r=s?.clients.map(u=>[l(u.client),c(_l,
{client:u}),u.username,u.address,c(et,{name:u.node}),ke(u.subscriptions),ke(u.queued+u.inflight)]),a=s?.away.map(([u,d])=>[l(u),c(Ze,{tone:"bad",children:"beyond a cut"}),void 0,void 0,c(et,{name:d})]);
return c(ne,{title:"Clients",children:[c(Oe,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),c(st,{text:o?.message}),s&&c(ge,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...a??[],...r??[]],empty:n?"No session matches.":"No client has a session."}),s?.more&&c(de,{children:["These are the first ",fi,". Type more to find others."]}),
n&&!s?.clients.some(u=>u.client===n)&&c(de,{children:["A client that is refused or gone has no session:"," ",c("a",{href:$e("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),"."]}),c(
us,{missing:s?.missing})]})}function _l({client:e}){return c(Ze,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var ho=e=>`clients/${encodeURIComponent(e)}`;function mi({id:e}){let{overview:t}=Ae(),[n,s]=G(""),o=Wt(n),{data:l,error:r,refresh:a}=Ce(yt(`${ho(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:d}=fs(l?.
subscriptions.length?"#":null,!1);if(!l)return c(ne,{title:e,children:c(st,{text:r?.message})});let{client:m}=l,g=(S,k,P)=>async()=>(await ve(S,k,P),a(),"Done"),_=l.subscriptions.map(S=>[c("code",{children:S.
filter}),S.qos,S.denied?c(Ze,{tone:"bad",children:/[+#]/.test(S.filter)?"denied, or in part":"denied"}):c(Ze,{tone:"good",children:"allowed"})]),y=l.incidents.map(S=>[c("time",{children:On(S.at_ms)}),
c(ee,{children:[c("b",{children:[S.kind,":"]})," ",S.reason]}),c(et,{name:S.node})]);return c(ee,{children:[c(ne,{title:e,aside:c("div",{class:"row actions",children:[m&&c(_l,{client:m}),c(Le,{disabled:!m?.
connected,run:g("DELETE",`${ho(e)}?scope=cluster&session=keep`),children:"Disconnect"}),c(Le,{disabled:!m,confirm:`End the session of ${e}? Its messages are dropped.`,run:g("DELETE",`${ho(e)}?scope=cl\
uster`),children:"End the session"}),c(Le,{confirm:`Ban ${e} on all nodes?`,run:g("POST","bans",{client:e}),children:"Ban"})]}),children:[c("ul",{class:"verdicts",children:ui(l,t,o,d?[...u.keys()]:void 0).
map(({tone:S,text:k,advice:P})=>c(wn,{tone:S,text:k,children:P},k))}),c("div",{class:"question",children:[" ",c(Oe,{label:"Should it get this topic?",value:n,set:s,hint:"Type the topic that it is wait\
ing for"})]}),m&&c(qc,{client:m}),c(us,{missing:l.missing})]}),c("div",{class:"columns",children:[c("div",{class:"page",children:[c(ne,{title:"Subscriptions",children:c(ge,{columns:["Filter","QoS","Ac\
cess"],rows:_,empty:"None is known."})}),c(ne,{title:"Backlog",aside:m&&c("small",{children:[ke(m.inflight)," sent, ",ke(m.queued)," queued"]}),children:c(cn,{children:l.away?c(de,{children:"Its node \
cannot be asked."}):c(jc,{id:e})})})]}),c("div",{class:"page",children:[c(ne,{title:"Disconnects and refusals",children:c(ge,{columns:["Time","Reason","Node"],rows:y,empty:"None lately."})}),c(Kc,{id:e})]})]})]})}
function qc({client:e}){return c(vn,{of:[["Node",c(et,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Dis\
connected",(e.connected_ms??e.disconnected_ms)&&Mt(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Be(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&c(et,
{name:e.copy})]]})}function jc({id:e}){let n=(Ce(`${ho(e)}/messages`,3e3).data?.messages??[]).map(s=>[c("a",{href:$e("topics",s.topic),children:s.topic}),c("code",{title:uo(s.payload_size),children:s.
payload.slice(0,200)}),s.age_ms===null?void 0:Be(s.age_ms)]);return c(ge,{columns:["Topic","Payload","#Age"],rows:n,empty:"No message waits."})}function Kc({id:e}){let[t,n]=G([]),[s,o]=G(!1),l=fo(s||!Ae().
rights.may_change?null:{client:e},u=>n(d=>[...u.filter(m=>m.event!=="found").reverse(),...d].slice(0,20))),r=u=>[u.topic,u.payload?.slice(0,200),u.filters,u.reasons,u.details?.why].flat().filter(Boolean).
join(" "),a=t.map(u=>[c("time",{children:On(u.at_ms)}),c("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),c("code",{children:r(u)})]);return c(ne,{title:"Live trace",aside:c(Le,{run:async()=>o(
!s),children:s?"Go on":"Pause"}),children:c(cn,{children:[c(st,{text:l}),c(ge,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."})]})})}var Yc="uplot",Qc="u-hz",Zc="u-vt",eu="u-title",tu="u-wrap",nu="u-under",su="u-over",ou="u-axis",In="u-off",lu="u-select",ru="u-cursor-x",iu="u-cursor-y",au="u-cursor-pt",cu="u-legend",uu="u-live",fu="\
u-inline",du="u-series",pu="u-marker",hi="u-label",mu="u-value",Os="width",Fs="height";var gi="bottom",ds="left",yl="right",$l="#000",_i=$l+"0",wl="mousemove",yi="mousedown",vl="mouseup",wi="mouseenter",vi="mouseleave",bi="dblclick",hu="resize",gu="scroll",Si="change",vo="dppxchange",Ol="\
--",ws=typeof window<"u",Tl=ws?document:null,ms=ws?window:null,_u=ws?navigator:null,ue,go;function Ml(){let e=devicePixelRatio;ue!=e&&(ue=e,go&&Pl(Si,go,Ml),go=matchMedia(`(min-resolution: ${ue-.001}d\
ppx) and (max-resolution: ${ue+.001}dppx)`),Hn(Si,go,Ml),ms.dispatchEvent(new CustomEvent(vo)))}function Pt(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function El(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Te(e,t,n){e.style[t]=n+"px"}function Ut(e,t,n,s){let o=Tl.createElement(e);return t!=null&&Pt(o,t),n?.insertBefore(o,s),o}function Ft(e,t){return Ut("div",e,t)}var xi=new WeakMap;
function sn(e,t,n,s,o){let l="translate("+t+"px,"+n+"px)",r=xi.get(e);l!=r&&(e.style.transform=l,xi.set(e,l),t<0||n<0||t>s||n>o?Pt(e,In):El(e,In))}var ki=new WeakMap;function Ti(e,t,n){let s=t+n,o=ki.
get(e);s!=o&&(ki.set(e,s),e.style.background=t,e.style.borderColor=n)}var Mi=new WeakMap;function Ei(e,t,n,s){let o=t+""+n,l=Mi.get(e);o!=l&&(Mi.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var Fl={passive:!0},yu={...Fl,capture:!0};function Hn(e,t,n,s){t.addEventListener(e,n,s?yu:Fl)}function Pl(e,t,n,s){t.removeEventListener(e,n,
Fl)}ws&&Ml();function Gt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let l=s<=2147483647;for(;s-n>1;)o=l?n+s>>1:Ct((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function ta(e){return(n,s,o)=>{let l=-1,r=-1;
for(let a=s;a<=o;a++)if(e(n[a])){l=a;break}for(let a=o;a>=s;a--)if(e(n[a])){r=a;break}return[l,r]}}var na=e=>e!=null,sa=e=>e!=null&&e>0,xo=ta(na),wu=ta(sa);function vu(e,t,n,s=0,o=!1){let l=o?wu:xo,r=o?
sa:na;[t,n]=l(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let d=t;d<=n;d++){let m=e[d];r(m)&&(m<a?a=m:m>u&&(u=m))}return[a??_e,u??-_e]}function ko(e,t,n,s){
let o=Ai(e),l=Ai(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let r=n==10?un:oa,a=o==1?Ct:Bt,u=l==1?Bt:Ct,d=a(r(We(e))),m=u(r(We(t))),g=hs(n,d),_=hs(n,m);return n==10&&(d<0&&(g=ye(g,-d)),m<0&&(_=ye(_,-m))),
s||n==2?(e=g*o,t=_*l):(e=aa(e,g),t=To(t,_)),[e,t]}function Bl(e,t,n,s){let o=ko(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var Il=.1,Pi={mode:3,pad:Il},Is={pad:0,soft:null,mode:0},bu={min:Is,max:Is};
function bo(e,t,n,s){return Mo(n)?Ci(e,t,n):(Is.pad=n,Is.soft=s?0:null,Is.mode=s?3:0,Ci(e,t,bu))}function ie(e,t){return e??t}function Su(e,t,n){for(t=ie(t,0),n=ie(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function Ci(e,t,n){let s=n.min,o=n.max,l=ie(s.pad,0),r=ie(o.pad,0),a=ie(s.hard,-_e),u=ie(o.hard,_e),d=ie(s.soft,_e),m=ie(o.soft,-_e),g=ie(s.mode,0),_=ie(o.mode,0),y=t-e,S=un(y),k=mt(We(e),
We(t)),P=un(k),M=We(P-S);(y<1e-24||M>10)&&(y=0,(e==0||t==0)&&(y=1e-24,g==2&&d!=_e&&(l=0),_==2&&m!=-_e&&(r=0)));let b=y||k||1e3,C=un(b),T=hs(10,Ct(C)),j=b*(y==0?e==0?.1:1:l),O=ye(aa(e-j,T/10),24),K=e>=
d&&(g==1||g==3&&O<=d||g==2&&O>=d)?d:_e,V=mt(a,O<K&&e>=K?K:Xt(K,O)),Q=b*(y==0?t==0?.1:1:r),z=ye(To(t+Q,T/10),24),N=t<=m&&(_==1||_==3&&z>=m||_==2&&z<=m)?m:-_e,W=Xt(u,z>N&&t<=N?N:mt(N,z));return V==W&&V==
0&&(W=100),[V,W]}var xu=new Intl.NumberFormat(ws?_u.language:"en-US"),Hl=e=>xu.format(e),At=Math,wo=At.PI,We=At.abs,Ct=At.floor,Ve=At.round,Bt=At.ceil,Xt=At.min,mt=At.max,hs=At.pow,Ai=At.sign,un=At.log10,
oa=At.log2,ku=(e,t=1)=>At.sinh(e)*t,bl=(e,t=1)=>At.asinh(e/t),_e=1/0;function Ni(e){return(un((e^e>>31)-(e>>31))|0)+1}function Cl(e,t,n){return Xt(mt(e,t),n)}function la(e){return typeof e=="function"}
function se(e){return la(e)?e:()=>e}var Tu=()=>{},ra=e=>e,ia=(e,t)=>t,Mu=e=>null,Li=e=>!0,Ri=(e,t)=>e==t,Eu=/\.\d*?(?=9{6,}|0{6,})/gm,Jn=e=>{if(ua(e)||Sn.has(e))return e;let t=`${e}`,n=t.match(Eu);if(n==
null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,l]=t.split("e");return+`${Jn(o)}e${l}`}return ye(e,s)};function Fn(e,t){return Jn(ye(Jn(e/t))*t)}function To(e,t){return Jn(Bt(Jn(e/t))*
t)}function aa(e,t){return Jn(Ct(Jn(e/t))*t)}function ye(e,t=0){if(ua(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Ve(s)/n}var Sn=new Map;function ca(e){return((""+e).split(".")[1]||"").length}
function Js(e,t,n,s){let o=[],l=s.map(ca);for(let r=t;r<n;r++){let a=We(r),u=ye(hs(e,r),a);for(let d=0;d<s.length;d++){let m=e==10?+`${s[d]}e${r}`:s[d]*u,g=(r>=0?0:a)+(r>=l[d]?0:l[d]),_=e==10?m:ye(m,g);
o.push(_),Sn.set(_,g)}}return o}var Hs={},Jl=[],gs=[null,null],bn=Array.isArray,ua=Number.isInteger,Pu=e=>e===void 0;function Di(e){return typeof e=="string"}function Mo(e){let t=!1;if(e!=null){let n=e.
constructor;t=n==null||n==Object}return t}function Cu(e){return e!=null&&typeof e=="object"}var Au=Object.getPrototypeOf(Uint8Array),fa="__proto__";function _s(e,t=Mo){let n;if(bn(e)){let s=e.find(o=>o!=
null);if(bn(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=_s(e[o],t)}else n=e.slice()}else if(e instanceof Au)n=e.slice();else if(t(e)){n={};for(let s in e)s!=fa&&(n[s]=_s(e[s],t))}else n=
e;return n}function Ie(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=fa&&(Mo(e[o])?Ie(e[o],_s(s[o])):e[o]=_s(s[o]))}return e}var Nu=0,Lu=1,Ru=2;function Du(e,t,n){for(let s=0,
o,l=-1;s<t.length;s++){let r=t[s];if(r>l){for(o=r-1;o>=0&&e[o]==null;)e[o--]=null;for(o=r+1;o<n&&e[o]==null;)e[l=o++]=null}}}function $u(e,t){if(Bu(e)){let r=e[0].slice();for(let a=1;a<e.length;a++)r.
push(...e[a].slice(1));return Iu(r[0])||(r=Fu(r)),r}let n=new Set;for(let r=0;r<e.length;r++){let u=e[r][0],d=u.length;for(let m=0;m<d;m++)n.add(u[m])}let s=[Array.from(n).sort((r,a)=>r-a)],o=s[0].length,
l=new Map;for(let r=0;r<o;r++)l.set(s[0][r],r);for(let r=0;r<e.length;r++){let a=e[r],u=a[0];for(let d=1;d<a.length;d++){let m=a[d],g=Array(o).fill(void 0),_=t?t[r][d]:Lu,y=[];for(let S=0;S<m.length;S++){
let k=m[S],P=l.get(u[S]);k===null?_!=Nu&&(g[P]=k,_==Ru&&y.push(P)):g[P]=k}Du(g,y,o),s.push(g)}}return s}var Ou=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Fu(e){let t=e[0],
n=t.length,s=Array(n);for(let l=0;l<s.length;l++)s[l]=l;s.sort((l,r)=>t[l]-t[r]);let o=[];for(let l=0;l<e.length;l++){let r=e[l],a=Array(n);for(let u=0;u<n;u++)a[u]=r[s[u]];o.push(a)}return o}function Bu(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let l=0;l<n;l++)if(o[l]!=t[l])return!1}}return!0}function Iu(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let l=mt(1,Ct((o-s+1)/t));for(let r=e[s],a=s+l;a<=o;a+=l){let u=e[a];if(u!=null){if(u<=r)return!1;r=u}}return!0}var da=[
"January","February","March","April","May","June","July","August","September","October","November","December"],pa=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function ma(e){
return e.slice(0,3)}var Hu=pa.map(ma),Ju=da.map(ma),zu={MMMM:da,MMM:Ju,WWWW:pa,WWW:Hu};function $s(e){return(e<10?"0":"")+e}function Vu(e){return(e<10?"00":e<100?"0":"")+e}var Wu={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>$s(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>$s(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>$s(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>$s(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>$s(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Vu(e.getMilliseconds())};function zl(e,t){t=t||zu;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?Wu[o[1]]:o[0]);return l=>{let r="";for(let a=0;a<n.length;a++)r+=typeof n[a]=="string"?n[a]:n[a](l,t);return r}}var Uu=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Gu(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==Uu?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var ha=e=>e%1==0,So=[1,2,2.5,5],Xu=Js(10,-32,0,So),ga=Js(10,0,32,So),qu=ga.filter(ha),Bn=Xu.concat(ga),Vl=`
`,_a="{YYYY}",$i=Vl+_a,ya="{M}/{D}",Bs=Vl+ya,_o=Bs+"/{YY}",wa="{aa}",ju="{h}:{mm}",ps=ju+wa,Oi=Vl+ps,Fi=":{ss}",pe=null;function va(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,l=o*30,r=o*365,u=(e==1?Js(10,0,3,
So).filter(ha):Js(10,-3,0,So)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,l,l*2,l*3,l*4,l*6,r,r*2,r*5,r*10,r*25,r*50,r*100]),
d=[[r,_a,pe,pe,pe,pe,pe,pe,1],[o*28,"{MMM}",$i,pe,pe,pe,pe,pe,1],[o,ya,$i,pe,pe,pe,pe,pe,1],[s,"{h}"+wa,_o,pe,Bs,pe,pe,pe,1],[n,ps,_o,pe,Bs,pe,pe,pe,1],[t,Fi,_o+" "+ps,pe,Bs+" "+ps,pe,Oi,pe,1],[e,Fi+"\
.{fff}",_o+" "+ps,pe,Bs+" "+ps,pe,Oi,pe,1]];function m(g){return(_,y,S,k,P,M)=>{let b=[],C=P>=r,T=P>=l&&P<r,j=g(S),O=ye(j*e,3),K=Sl(j.getFullYear(),C?0:j.getMonth(),T||C?1:j.getDate()),V=ye(K*e,3);if(T||
C){let Q=T?P/l:0,z=C?P/r:0,N=O==V?O:ye(Sl(K.getFullYear()+z,K.getMonth()+Q,1)*e,3),W=new Date(Ve(N/e)),R=W.getFullYear(),X=W.getMonth();for(let J=0;N<=k;J++){let oe=Sl(R+z*J,X+Q*J,1),H=oe-g(ye(oe*e,3));
N=ye((+oe+H)*e,3),N<=k&&b.push(N)}}else{let Q=P>=o?o:P,z=Ct(S)-Ct(O),N=V+z+To(O-V,Q);b.push(N);let W=g(N),R=W.getHours()+W.getMinutes()/n+W.getSeconds()/s,X=P/s,J=_.axes[y]._space,oe=M/J;for(;N=ye(N+P,
e==1?0:3),!(N>k);)if(X>1){let H=Ct(ye(R+X,6))%24,le=g(N).getHours()-H;le>1&&(le=-1),N-=le*s,R=(R+X)%24;let me=b[b.length-1];ye((N-me)/P,3)*oe>=.7&&b.push(N)}else b.push(N)}return b}}return[u,d,m]}var[
Ku,Yu,Qu]=va(1),[Zu,ef,tf]=va(.001);Js(2,-53,53,[1]);function Bi(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function Ii(e,t){return(n,s,o,l,r)=>{let a=t.find(S=>r>=
S[0])||t[t.length-1],u,d,m,g,_,y;return s.map(S=>{let k=e(S),P=k.getFullYear(),M=k.getMonth(),b=k.getDate(),C=k.getHours(),T=k.getMinutes(),j=k.getSeconds(),O=P!=u&&a[2]||M!=d&&a[3]||b!=m&&a[4]||C!=g&&
a[5]||T!=_&&a[6]||j!=y&&a[7]||a[1];return u=P,d=M,m=b,g=C,_=T,y=j,O(k)})}}function nf(e,t){let n=zl(t);return(s,o,l,r,a)=>o.map(u=>n(e(u)))}function Sl(e,t,n){return new Date(e,t,n)}function Hi(e,t){return t(
e)}var sf="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Ji(e,t){return(n,s,o,l)=>l==null?Ol:t(e(s))}function of(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,t):null}
function lf(e,t){return e.series[t].fill(e,t)}var rf={show:!0,live:!0,isolate:!1,mount:Tu,markers:{show:!0,width:2,stroke:of,fill:lf,dash:"solid"},idx:null,idxs:null,values:[]};function af(e,t){let n=e.
cursor.points,s=Ft(),o=n.size(e,t);Te(s,Os,o),Te(s,Fs,o);let l=o/-2;Te(s,"marginLeft",l),Te(s,"marginTop",l);let r=n.width(e,t,o);return r&&Te(s,"borderWidth",r),s}function cf(e,t){let n=e.series[t].points;
return n._fill||n._stroke}function uf(e,t){let n=e.series[t].points;return n._stroke||n._fill}function ff(e,t){return e.series[t].points.size}var xl=[0,0];function df(e,t,n){return xl[0]=t,xl[1]=n,xl}
function yo(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function kl(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var pf={show:!0,x:!0,y:!0,lock:!1,move:df,points:{one:!1,show:af,size:ff,
width:0,stroke:uf,fill:cf},bind:{mousedown:yo,mouseup:yo,click:yo,dblclick:yo,mousemove:kl,mouseleave:kl,mouseenter:kl},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),t.
stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},ba={show:!0,stroke:"\
rgba(0,0,0,0.07)",width:2},Wl=Ie({},ba,{filter:ia}),Sa=Ie({},Wl,{size:10}),xa=Ie({},ba,{show:!1}),Ul='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-seri\
f, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',ka="bold "+Ul,Ta=1.5,zi={show:!0,scale:"x",stroke:$l,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:ka,
side:2,grid:Wl,ticks:Sa,border:xa,font:Ul,lineGap:Ta,rotate:0},mf="Value",hf="Time",Vi={show:!0,scale:"x",auto:!1,sorted:1,min:_e,max:-_e,idxs:[]};function gf(e,t,n,s,o){return t.map(l=>l==null?"":Hl(
l))}function _f(e,t,n,s,o,l,r){let a=[],u=Sn.get(o)||0;n=r?n:ye(To(n,o),u);for(let d=n;d<=s;d=ye(d+o,u))a.push(Object.is(d,-0)?0:d);return a}function Al(e,t,n,s,o,l,r){let a=[],u=e.scales[e.axes[t].scale].
log,d=u==10?un:oa,m=Ct(d(n));o=hs(u,m),u==10&&(o=Bn[Gt(o,Bn)]);let g=n,_=o*u;u==10&&(_=Bn[Gt(_,Bn)]);do a.push(g),g=g+o,u==10&&!Sn.has(g)&&(g=ye(g,Sn.get(o))),g>=_&&(o=g,_=o*u,u==10&&(_=Bn[Gt(_,Bn)]));while(g<=
s);return a}function yf(e,t,n,s,o,l,r){let u=e.scales[e.axes[t].scale].asinh,d=s>u?Al(e,t,mt(u,n),s,o):[u],m=s>=0&&n<=0?[0]:[];return(n<-u?Al(e,t,mt(u,-s),-n,o):[u]).reverse().map(_=>-_).concat(m,d)}var Ma=/./,
wf=/[12357]/,vf=/[125]/,Wi=/1/,Nl=(e,t,n,s)=>e.map((o,l)=>t==4&&o==0||l%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function bf(e,t,n,s,o){let l=e.axes[n],r=l.scale,a=e.scales[r],u=e.valToPos,d=l.
_space,m=u(10,r),g=u(9,r)-m>=d?Ma:u(7,r)-m>=d?wf:u(5,r)-m>=d?vf:Wi;if(g==Wi){let _=We(u(1,r)-m);if(_<d)return Nl(t.slice().reverse(),a.distr,g,Bt(d/_)).reverse()}return Nl(t,a.distr,g,1)}function Sf(e,t,n,s,o){
let l=e.axes[n],r=l.scale,a=l._space,u=e.valToPos,d=We(u(1,r)-u(2,r));return d<a?Nl(t.slice().reverse(),3,Ma,Bt(a/d)).reverse():t}function xf(e,t,n,s){return s==null?Ol:t==null?"":Hl(t)}var Ui={show:!0,
scale:"y",stroke:$l,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:ka,side:3,grid:Wl,ticks:Sa,border:xa,font:Ul,lineGap:Ta,rotate:0};function kf(e,t){let n=3+(e||1)*2;return ye(n*t,
3)}function Tf(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],l=e.valToPos(o[s[0]],n,!0),r=e.valToPos(o[s[1]],n,!0),a=We(r-l),u=e.series[t],d=a/(u.points.space*ue);return s[1]-s[0]<=d}var Gi={scale:null,
auto:!0,sorted:0,min:_e,max:-_e},Ea=(e,t,n,s,o)=>o,Xi={show:!0,auto:!0,sorted:0,gaps:Ea,alpha:1,facets:[Ie({},Gi,{scale:"x"}),Ie({},Gi,{scale:"y"})]},qi={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:Ea,alpha:1,points:{show:Tf,filter:null},values:null,min:_e,max:-_e,idxs:[],path:null,clip:null};function Mf(e,t,n,s,o){return n/10}var Pa={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},Ef=Ie({},Pa,{time:!1,ori:1}),ji={};function Ca(e,t){let n=ji[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,l,r,a,u,d){for(let m=0;m<
n.plots.length;m++)n.plots[m]!=o&&n.plots[m].pub(s,o,l,r,a,u,d)}},e!=null&&(ji[e]=n)),n}var ys=1,Ll=2;function zn(e,t,n){let s=e.mode,o=e.series[t],l=s==2?e._data[t]:e._data,r=e.scales,a=e.bbox,u=l[0],
d=s==2?l[1]:l[t],m=s==2?r[o.facets[0].scale]:r[e.series[0].scale],g=s==2?r[o.facets[1].scale]:r[o.scale],_=a.left,y=a.top,S=a.width,k=a.height,P=e.valToPosH,M=e.valToPosV;return m.ori==0?n(o,u,d,m,g,P,
M,_,y,S,k,Po,vs,Ao,Na,Ra):n(o,u,d,m,g,M,P,y,_,k,S,Co,bs,ql,La,Da)}function Gl(e,t){let n=0,s=0,o=ie(e.bands,Jl);for(let l=0;l<o.length;l++){let r=o[l];r.series[0]==t?n=r.dir:r.series[1]==t&&(r.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function Pf(e,t,n,s,o){let l=e.mode,r=e.series[t],a=l==2?r.facets[1].scale:r.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function fn(e,t,n,s,o,l){return zn(e,t,(r,a,u,d,m,g,_,y,S,k,P)=>{let M=r.pxRound,b=d.dir*(d.ori==0?1:-1),C=d.ori==0?vs:bs,T,j;b==1?(T=n,j=s):(T=s,j=n);let O=M(g(a[T],d,k,y)),K=M(_(u[T],m,P,S)),V=M(
g(a[j],d,k,y)),Q=M(_(l==1?m.max:m.min,m,P,S)),z=new Path2D(o);return C(z,V,Q),C(z,O,Q),C(z,O,K),z})}function Eo(e,t,n,s,o,l){let r=null;if(e.length>0){r=new Path2D;let a=t==0?Ao:ql,u=n;for(let g=0;g<e.
length;g++){let _=e[g];if(_[1]>_[0]){let y=_[0]-u;y>0&&a(r,u,s,y,s+l),u=_[1]}}let d=n+o-u,m=10;d>0&&a(r,u,s-m/2,d,s+l+m)}return r}function Cf(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function Xl(e,t,n,s,o,l,r){let a=[],u=e.length;for(let d=o==1?n:s;d>=n&&d<=s;d+=o)if(t[d]===null){let g=d,_=d;if(o==1)for(;++d<=s&&t[d]===null;)_=d;else for(;--d>=n&&t[d]===null;)_=d;let y=l(e[g]),S=_==
g?y:l(e[_]),k=g-o;y=r<=0&&k>=0&&k<u?l(e[k]):y;let M=_+o;S=r>=0&&M>=0&&M<u?l(e[M]):S,S>=y&&a.push([y,S])}return a}function Ki(e){return e==0?ra:e==1?Ve:t=>Fn(t,e)}function Aa(e){let t=e==0?Po:Co,n=e==0?
(o,l,r,a,u,d)=>{o.arcTo(l,r,a,u,d)}:(o,l,r,a,u,d)=>{o.arcTo(r,l,u,a,d)},s=e==0?(o,l,r,a,u)=>{o.rect(l,r,a,u)}:(o,l,r,a,u)=>{o.rect(r,l,u,a)};return(o,l,r,a,u,d=0,m=0)=>{d==0&&m==0?s(o,l,r,a,u):(d=Xt(d,
a/2,u/2),m=Xt(m,a/2,u/2),t(o,l+d,r),n(o,l+a,r,l+a,r+u,d),n(o,l+a,r+u,l,r+u,m),n(o,l,r+u,l,r,m),n(o,l,r,l+a,r,d),o.closePath())}}var Po=(e,t,n)=>{e.moveTo(t,n)},Co=(e,t,n)=>{e.moveTo(n,t)},vs=(e,t,n)=>{
e.lineTo(t,n)},bs=(e,t,n)=>{e.lineTo(n,t)},Ao=Aa(0),ql=Aa(1),Na=(e,t,n,s,o,l)=>{e.arc(t,n,s,o,l)},La=(e,t,n,s,o,l)=>{e.arc(n,t,s,o,l)},Ra=(e,t,n,s,o,l,r)=>{e.bezierCurveTo(t,n,s,o,l,r)},Da=(e,t,n,s,o,l,r)=>{
e.bezierCurveTo(n,t,o,s,r,l)};function $a(e){return(t,n,s,o,l)=>zn(t,n,(r,a,u,d,m,g,_,y,S,k,P)=>{let{pxRound:M,points:b}=r,C,T;d.ori==0?(C=Po,T=Na):(C=Co,T=La);let j=ye(b.width*ue,3),O=(b.size-b.width)/
2*ue,K=ye(O*2,3),V=new Path2D,Q=new Path2D,{left:z,top:N,width:W,height:R}=t.bbox;Ao(Q,z-K,N-K,W+K*2,R+K*2);let X=J=>{if(u[J]!=null){let oe=M(g(a[J],d,k,y)),H=M(_(u[J],m,P,S));C(V,oe+O,H),T(V,oe,H,O,0,
wo*2)}};if(l)l.forEach(X);else for(let J=s;J<=o;J++)X(J);return{stroke:j>0?V:null,fill:V,clip:Q,flags:ys|Ll}})}function Oa(e){return(t,n,s,o,l,r)=>{s!=o&&(l!=s&&r!=s&&e(t,n,s),l!=o&&r!=o&&e(t,n,o),e(t,
n,r))}}var Af=Oa(vs),Nf=Oa(bs);function Fa(e){let t=ie(e?.alignGaps,0);return(n,s,o,l)=>zn(n,s,(r,a,u,d,m,g,_,y,S,k,P)=>{[o,l]=xo(u,o,l);let M=r.pxRound,b=R=>M(g(R,d,k,y)),C=R=>M(_(R,m,P,S)),T,j;d.ori==
0?(T=vs,j=Af):(T=bs,j=Nf);let O=d.dir*(d.ori==0?1:-1),K={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ys},V=K.stroke,Q=!1;if(l-o>=k*4){let R=B=>n.posToVal(B,d.key,!0),X=null,J=null,
oe,H,ht,Me=b(a[O==1?o:l]),le=b(a[o]),me=b(a[l]),Z=R(O==1?le+1:me-1);for(let B=O==1?o:l;B>=o&&B<=l;B+=O){let He=a[B],Ee=(O==1?He<Z:He>Z)?Me:b(He),fe=u[B];Ee==Me?fe!=null?(H=fe,X==null?(T(V,Ee,C(H)),oe=
X=J=H):H<X?X=H:H>J&&(J=H)):fe===null&&(Q=!0):(X!=null&&j(V,Me,C(X),C(J),C(oe),C(H)),fe!=null?(H=fe,T(V,Ee,C(H)),X=J=oe=H):(X=J=null,fe===null&&(Q=!0)),Me=Ee,Z=R(Me+O))}X!=null&&X!=J&&ht!=Me&&j(V,Me,C(
X),C(J),C(oe),C(H))}else for(let R=O==1?o:l;R>=o&&R<=l;R+=O){let X=u[R];X===null?Q=!0:X!=null&&T(V,b(a[R]),C(X))}let[N,W]=Gl(n,s);if(r.fill!=null||N!=0){let R=K.fill=new Path2D(V),X=r.fillTo(n,s,r.min,
r.max,N),J=C(X),oe=b(a[o]),H=b(a[l]);O==-1&&([H,oe]=[oe,H]),T(R,H,J),T(R,oe,J)}if(!r.spanGaps){let R=[];Q&&R.push(...Xl(a,u,o,l,O,b,t)),K.gaps=R=r.gaps(n,s,o,l,R),K.clip=Eo(R,d.ori,y,S,k,P)}return W!=
0&&(K.band=W==2?[fn(n,s,o,l,V,-1),fn(n,s,o,l,V,1)]:fn(n,s,o,l,V,W)),K})}function Lf(e){let t=ie(e.align,1),n=ie(e.ascDesc,!1),s=ie(e.alignGaps,0),o=ie(e.extend,!1);return(l,r,a,u)=>zn(l,r,(d,m,g,_,y,S,k,P,M,b,C)=>{
[a,u]=xo(g,a,u);let T=d.pxRound,{left:j,width:O}=l.bbox,K=le=>T(S(le,_,b,P)),V=le=>T(k(le,y,C,M)),Q=_.ori==0?vs:bs,z={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ys},N=z.stroke,W=_.
dir*(_.ori==0?1:-1),R=V(g[W==1?a:u]),X=K(m[W==1?a:u]),J=X,oe=X;o&&t==-1&&(oe=j,Q(N,oe,R)),Q(N,X,R);for(let le=W==1?a:u;le>=a&&le<=u;le+=W){let me=g[le];if(me==null)continue;let Z=K(m[le]),B=V(me);t==1?
Q(N,Z,R):Q(N,J,B),Q(N,Z,B),R=B,J=Z}let H=J;o&&t==1&&(H=j+O,Q(N,H,R));let[ht,Me]=Gl(l,r);if(d.fill!=null||ht!=0){let le=z.fill=new Path2D(N),me=d.fillTo(l,r,d.min,d.max,ht),Z=V(me);Q(le,H,Z),Q(le,oe,Z)}
if(!d.spanGaps){let le=[];le.push(...Xl(m,g,a,u,W,K,s));let me=d.width*ue/2,Z=n||t==1?me:-me,B=n||t==-1?-me:me;le.forEach(He=>{He[0]+=Z,He[1]+=B}),z.gaps=le=d.gaps(l,r,a,u,le),z.clip=Eo(le,_.ori,P,M,b,
C)}return Me!=0&&(z.band=Me==2?[fn(l,r,a,u,N,-1),fn(l,r,a,u,N,1)]:fn(l,r,a,u,N,Me)),z})}function Yi(e,t,n,s,o,l,r=_e){if(e.length>1){let a=null;for(let u=0,d=1/0;u<e.length;u++)if(t[u]!==void 0){if(a!=
null){let m=We(e[u]-e[a]);m<d&&(d=m,r=We(n(e[u],s,o,l)-n(e[a],s,o,l)))}a=u}}return r}function Rf(e){e=e||Hs;let t=ie(e.size,[.6,_e,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:typeof o=="num\
ber"?[o,0]:o;let l=se(o),r=1-t[0],a=ie(t[1],_e),u=ie(t[2],1),d=ie(e.disp,Hs),m=ie(e.each,y=>{}),{fill:g,stroke:_}=d;return(y,S,k,P)=>zn(y,S,(M,b,C,T,j,O,K,V,Q,z,N)=>{let W=M.pxRound,R=n,X=s*ue,J=a*ue,
oe=u*ue,H,ht;T.ori==0?[H,ht]=l(y,S):[ht,H]=l(y,S);let Me=T.dir*(T.ori==0?1:-1),le=T.ori==0?Ao:ql,me=T.ori==0?m:($,we,Je,Gn,Tn,jt,Mn)=>{m($,we,Je,Tn,Gn,Mn,jt)},Z=ie(y.bands,Jl).find($=>$.series[0]==S),
B=Z!=null?Z.dir:0,He=M.fillTo(y,S,M.min,M.max,B),rt=W(K(He,j,N,Q)),Ee,fe,It,bt=z,Ne=W(M.width*ue),qt=!1,ln=null,Nt=null,dn=null,Vn=null;g!=null&&(Ne==0||_!=null)&&(qt=!0,ln=g.values(y,S,k,P),Nt=new Map,
new Set(ln).forEach($=>{$!=null&&Nt.set($,new Path2D)}),Ne>0&&(dn=_.values(y,S,k,P),Vn=new Map,new Set(dn).forEach($=>{$!=null&&Vn.set($,new Path2D)})));let{x0:Wn,size:ks}=d;if(Wn!=null&&ks!=null){R=1,
b=Wn.values(y,S,k,P),Wn.unit==2&&(b=b.map(Je=>y.posToVal(V+Je*z,T.key,!0)));let $=ks.values(y,S,k,P);ks.unit==2?fe=$[0]*z:fe=O($[0],T,z,V)-O(0,T,z,V),bt=Yi(b,C,O,T,z,V,bt),It=bt-fe+X}else bt=Yi(b,C,O,
T,z,V,bt),It=bt*r+X,fe=bt-It;It<1&&(It=0),Ne>=fe/2&&(Ne=0),It<5&&(W=ra);let Vs=It>0,xn=bt-It-(Vs?Ne:0);fe=W(Cl(xn,oe,J)),Ee=(R==0?fe/2:R==Me?0:fe)-R*Me*((R==0?X/2:0)+(Vs?Ne/2:0));let it={stroke:null,fill:null,
clip:null,band:null,gaps:null,flags:0},Un=qt?null:new Path2D,rn=null;if(Z!=null)rn=y.data[Z.series[1]];else{let{y0:$,y1:we}=d;$!=null&&we!=null&&(C=we.values(y,S,k,P),rn=$.values(y,S,k,P))}let kn=H*fe,
Y=ht*fe;for(let $=Me==1?k:P;$>=k&&$<=P;$+=Me){let we=C[$];if(we==null)continue;if(rn!=null){let gt=rn[$]??0;if(we-gt==0)continue;rt=K(gt,j,N,Q)}let Je=T.distr!=2||d!=null?b[$]:$,Gn=O(Je,T,z,V),Tn=K(ie(
we,He),j,N,Q),jt=W(Gn-Ee),Mn=W(mt(Tn,rt)),St=W(Xt(Tn,rt)),Lt=Mn-St;if(we!=null){let gt=we<0?Y:kn,Ht=we<0?kn:Y;qt?(Ne>0&&dn[$]!=null&&le(Vn.get(dn[$]),jt,St+Ct(Ne/2),fe,mt(0,Lt-Ne),gt,Ht),ln[$]!=null&&
le(Nt.get(ln[$]),jt,St+Ct(Ne/2),fe,mt(0,Lt-Ne),gt,Ht)):le(Un,jt,St+Ct(Ne/2),fe,mt(0,Lt-Ne),gt,Ht),me(y,S,$,jt-Ne/2,St,fe+Ne,Lt)}}return Ne>0?it.stroke=qt?Vn:Un:qt||(it._fill=M.width==0?M._fill:M._stroke??
M._fill,it.width=0),it.fill=qt?Nt:Un,it})}function Df(e,t){let n=ie(t?.alignGaps,0);return(s,o,l,r)=>zn(s,o,(a,u,d,m,g,_,y,S,k,P,M)=>{[l,r]=xo(d,l,r);let b=a.pxRound,C=H=>b(_(H,m,P,S)),T=H=>b(y(H,g,M,
k)),j,O,K;m.ori==0?(j=Po,K=vs,O=Ra):(j=Co,K=bs,O=Da);let V=m.dir*(m.ori==0?1:-1),Q=C(u[V==1?l:r]),z=Q,N=[],W=[];for(let H=V==1?l:r;H>=l&&H<=r;H+=V)if(d[H]!=null){let Me=u[H],le=C(Me);N.push(z=le),W.push(
T(d[H]))}let R={stroke:e(N,W,j,K,O,b),fill:null,clip:null,band:null,gaps:null,flags:ys},X=R.stroke,[J,oe]=Gl(s,o);if(a.fill!=null||J!=0){let H=R.fill=new Path2D(X),ht=a.fillTo(s,o,a.min,a.max,J),Me=T(
ht);K(H,z,Me),K(H,Q,Me)}if(!a.spanGaps){let H=[];H.push(...Xl(u,d,l,r,V,C,n)),R.gaps=H=a.gaps(s,o,l,r,H),R.clip=Eo(H,m.ori,S,k,P,M)}return oe!=0&&(R.band=oe==2?[fn(s,o,l,r,X,-1),fn(s,o,l,r,X,1)]:fn(s,
o,l,r,X,oe)),R})}function $f(e){return Df(Of,e)}function Of(e,t,n,s,o,l){let r=e.length;if(r<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),r==2)s(a,e[1],t[1]);else{let u=Array(r),d=Array(r-1),m=Array(
r-1),g=Array(r-1);for(let _=0;_<r-1;_++)m[_]=t[_+1]-t[_],g[_]=e[_+1]-e[_],d[_]=m[_]/g[_];u[0]=d[0];for(let _=1;_<r-1;_++)d[_]===0||d[_-1]===0||d[_-1]>0!=d[_]>0?u[_]=0:(u[_]=3*(g[_-1]+g[_])/((2*g[_]+g[_-
1])/d[_-1]+(g[_]+2*g[_-1])/d[_]),isFinite(u[_])||(u[_]=0));u[r-1]=d[r-2];for(let _=0;_<r-1;_++)o(a,e[_]+g[_]/3,t[_]+u[_]*g[_]/3,e[_+1]-g[_]/3,t[_+1]-u[_+1]*g[_]/3,e[_+1],t[_+1])}return a}var Rl=new Set;
function Qi(){for(let e of Rl)e.syncRect(!0)}ws&&(Hn(hu,ms,Qi),Hn(gu,ms,Qi,!0),Hn(vo,ms,()=>{ot.pxRatio=ue}));var Ff=Fa(),Bf=$a();function Zi(e,t,n,s){return(s?[e[0],e[1]].concat(e.slice(2)):[e[0]].concat(
e.slice(1))).map((l,r)=>Dl(l,r,t,n))}function If(e,t){return e.map((n,s)=>s==0?{}:Ie({},t,n))}function Dl(e,t,n,s){return Ie({},t==0?n:s,e)}function Ba(e,t,n){return t==null?gs:[t,n]}var Hf=Ba;function Jf(e,t,n){
return t==null?gs:bo(t,n,Il,!0)}function Ia(e,t,n,s){return t==null?gs:ko(t,n,e.scales[s].log,!1)}var zf=Ia;function Ha(e,t,n,s){return t==null?gs:Bl(t,n,e.scales[s].log,!1)}var Vf=Ha;function Wf(e,t,n,s,o){
let l=mt(Ni(e),Ni(t)),r=t-e,a=Gt(o/s*r,n);do{let u=n[a],d=s*u/r;if(d>=o&&l+(u<5?Sn.get(u):0)<=17)return[u,d]}while(++a<n.length);return[0,0]}function ea(e){let t,n;return e=e.replace(/(\d+)px/,(s,o)=>(t=
Ve((n=+o)*ue))+"px"),[e,t,n]}function Uf(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=ye(t[2]*ue,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function ot(e,t,n){let s={mode:ie(e.mode,1)},o=s.
mode;function l(i,f,p,h){let w=f.valToPct(i);return h+p*(f.dir==-1?1-w:w)}function r(i,f,p,h){let w=f.valToPct(i);return h+p*(f.dir==-1?w:1-w)}function a(i,f,p,h){return f.ori==0?l(i,f,p,h):r(i,f,p,h)}
s.valToPosH=l,s.valToPosV=r;let u=!1;s.status=0;let d=s.root=Ft(Yc);if(e.id!=null&&(d.id=e.id),Pt(d,e.class),e.title){let i=Ft(eu,d);i.textContent=e.title}let m=Ut("canvas"),g=s.ctx=m.getContext("2d"),
_=Ft(tu,d);Hn("click",_,i=>{i.target===S&&(be!=ss||Pe!=os)&&nt.click(s,i)},!0);let y=s.under=Ft(nu,_);_.appendChild(m);let S=s.over=Ft(su,_);e=_s(e);let k=+ie(e.pxAlign,1),P=Ki(k);(e.plugins||[]).forEach(
i=>{i.opts&&(e=i.opts(s,e)||e)});let M=e.ms||.001,b=s.series=o==1?Zi(e.series||[],Vi,qi,!1):If(e.series||[null],Xi),C=s.axes=Zi(e.axes||[],zi,Ui,!0),T=s.scales={},j=s.bands=e.bands||[];j.forEach(i=>{i.
fill=se(i.fill||null),i.dir=ie(i.dir,-1)});let O=o==2?b[1].facets[0].scale:b[0].scale,K={axes:mc,series:cc},V=(e.drawOrder||["axes","series"]).map(i=>K[i]);function Q(i){let f=i.distr==3?p=>un(p>0?p:i.
clamp(s,p,i.min,i.max,i.key)):i.distr==4?p=>bl(p,i.asinh):i.distr==100?p=>i.fwd(p):p=>p;return p=>{let h=f(p),{_min:w,_max:v}=i,x=v-w;return(h-w)/x}}function z(i){let f=T[i];if(f==null){let p=(e.scales||
Hs)[i]||Hs;if(p.from!=null){z(p.from);let h=Ie({},T[p.from],p,{key:i});h.valToPct=Q(h),T[i]=h}else{f=T[i]=Ie({},i==O?Pa:Ef,p),f.key=i;let h=f.time,w=f.range,v=bn(w);if((i!=O||o==2&&!h)&&(v&&(w[0]==null||
w[1]==null)&&(w={min:w[0]==null?Pi:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?Pi:{mode:1,hard:w[1],soft:w[1]}},v=!1),!v&&Mo(w))){let x=w;w=(E,A,L)=>A==null?gs:bo(A,L,x)}f.range=se(w||(h?Hf:i==O?f.distr==
3?zf:f.distr==4?Vf:Ba:f.distr==3?Ia:f.distr==4?Ha:Jf)),f.auto=se(v?!1:f.auto),f.clamp=se(f.clamp||Mf),f._min=f._max=null,f.valToPct=Q(f)}}}z("x"),z("y"),o==1&&b.forEach(i=>{z(i.scale)}),C.forEach(i=>{
z(i.scale)});for(let i in e.scales)z(i);let N=T[O],W=N.distr,R,X;N.ori==0?(Pt(d,Qc),R=l,X=r):(Pt(d,Zc),R=r,X=l);let J={};for(let i in T){let f=T[i];(f.min!=null||f.max!=null)&&(J[i]={min:f.min,max:f.max},
f.min=f.max=null)}let oe=e.tzDate||(i=>new Date(Ve(i/M))),H=e.fmtDate||zl,ht=M==1?Qu(oe):tf(oe),Me=Ii(oe,Bi(M==1?Yu:ef,H)),le=Ji(oe,Hi(sf,H)),me=[],Z=s.legend=Ie({},rf,e.legend),B=s.cursor=Ie({},pf,{drag:{
y:o==2}},e.cursor),He=Z.show,rt=B.show,Ee=Z.markers;Z.idxs=me,Ee.width=se(Ee.width),Ee.dash=se(Ee.dash),Ee.stroke=se(Ee.stroke),Ee.fill=se(Ee.fill);let fe,It,bt,Ne=[],qt=[],ln,Nt=!1,dn={};if(Z.live){let i=b[1]?
b[1].values:null;Nt=i!=null,ln=Nt?i(s,1,0):{_:0};for(let f in ln)dn[f]=Ol}if(He)if(fe=Ut("table",cu,d),bt=Ut("tbody",null,fe),Z.mount(s,fe),Nt){It=Ut("thead",null,fe,bt);let i=Ut("tr",null,It);Ut("th",
null,i);for(var Vn in ln)Ut("th",hi,i).textContent=Vn}else Pt(fe,fu),Z.live&&Pt(fe,uu);let Wn={show:!0},ks={show:!1};function Vs(i,f){if(f==0&&(Nt||!Z.live||o==2))return gs;let p=[],h=Ut("tr",du,bt,bt.
childNodes[f]);Pt(h,i.class),i.show||Pt(h,In);let w=Ut("th",null,h);if(Ee.show){let E=Ft(pu,w);if(f>0){let A=Ee.width(s,f);A&&(E.style.border=A+"px "+Ee.dash(s,f)+" "+Ee.stroke(s,f)),E.style.background=
Ee.fill(s,f)}}let v=Ft(hi,w);i.label instanceof HTMLElement?v.appendChild(i.label):v.textContent=i.label,f>0&&(Ee.show||(v.style.color=i.width>0?Ee.stroke(s,f):Ee.fill(s,f)),it("click",w,E=>{if(B._lock)
return;Pn(E);let A=b.indexOf(i);if((E.ctrlKey||E.metaKey)!=Z.isolate){let L=b.some((D,F)=>F>0&&F!=A&&D.show);b.forEach((D,F)=>{F>0&&Yt(F,L?F==A?Wn:ks:Wn,!0,Fe.setSeries)})}else Yt(A,{show:!i.show},!0,
Fe.setSeries)},!1),qn&&it(wi,w,E=>{B._lock||(Pn(E),Yt(b.indexOf(i),rs,!0,Fe.setSeries))},!1));for(var x in ln){let E=Ut("td",mu,h);E.textContent="--",p.push(E)}return[h,p]}let xn=new Map;function it(i,f,p,h=!0){
let w=xn.get(f)||{},v=B.bind[i](s,f,p,h);v&&(Hn(i,f,w[i]=v),xn.set(f,w))}function Un(i,f,p){let h=xn.get(f)||{};for(let w in h)(i==null||w==i)&&(Pl(w,f,h[w]),delete h[w]);i==null&&xn.delete(f)}let rn=0,
kn=0,Y=0,$=0,we=0,Je=0,Gn=we,Tn=Je,jt=Y,Mn=$,St=0,Lt=0,gt=0,Ht=0;s.bbox={};let Oo=!1,Ws=!1,Xn=!1,En=!1,Us=!1,Rt=!1;function Fo(i,f,p){(p||i!=s.width||f!=s.height)&&er(i,f),Zn(!1),Xn=!0,Ws=!0,es()}function er(i,f){
s.width=rn=Y=i,s.height=kn=$=f,we=Je=0,nc(),sc();let p=s.bbox;St=p.left=Fn(we*ue,.5),Lt=p.top=Fn(Je*ue,.5),gt=p.width=Fn(Y*ue,.5),Ht=p.height=Fn($*ue,.5)}let Za=3;function ec(){let i=!1,f=0;for(;!i;){
f++;let p=dc(f),h=pc(f);i=f==Za||p&&h,i||(er(s.width,s.height),Ws=!0)}}function tc({width:i,height:f}){Fo(i,f)}s.setSize=tc;function nc(){let i=!1,f=!1,p=!1,h=!1;C.forEach((w,v)=>{if(w.show&&w._show){
let{side:x,_size:E}=w,A=x%2,L=w.label!=null?w.labelSize:0,D=E+L;D>0&&(A?(Y-=D,x==3?(we+=D,h=!0):p=!0):($-=D,x==0?(Je+=D,i=!0):f=!0))}}),Cn[0]=i,Cn[1]=p,Cn[2]=f,Cn[3]=h,Y-=pn[1]+pn[3],we+=pn[3],$-=pn[2]+
pn[0],Je+=pn[0]}function sc(){let i=we+Y,f=Je+$,p=we,h=Je;function w(v,x){switch(v){case 1:return i+=x,i-x;case 2:return f+=x,f-x;case 3:return p-=x,p+x;case 0:return h-=x,h+x}}C.forEach((v,x)=>{if(v.
show&&v._show){let E=v.side;v._pos=w(E,v._size),v.label!=null&&(v._lpos=w(E,v.labelSize))}})}if(B.dataIdx==null){let i=B.hover,f=i.skip=new Set(i.skip??[]);f.add(void 0);let p=i.prox=se(i.prox),h=i.bias??=
0;B.dataIdx=(w,v,x,E)=>{if(v==0)return x;let A=x,L=p(w,v,x,E)??_e,D=L>=0&&L<_e,F=N.ori==0?Y:$,q=B.left,ae=t[0],re=t[v];if(f.has(re[x])){A=null;let te=null,U=null,I;if(h==0||h==-1)for(I=x;te==null&&I-- >
0;)f.has(re[I])||(te=I);if(h==0||h==1)for(I=x;U==null&&I++<re.length;)f.has(re[I])||(U=I);if(te!=null||U!=null)if(D){let xe=te==null?-1/0:R(ae[te],N,F,0),Re=U==null?1/0:R(ae[U],N,F,0),Ke=q-xe,he=Re-q;
Ke<=he?Ke<=L&&(A=te):he<=L&&(A=U)}else A=U==null?te:te==null?U:x-te<=U-x?te:U}else D&&We(q-R(ae[x],N,F,0))>L&&(A=null);return A}}let Pn=i=>{B.event=i};B.idxs=me,B._lock=!1;let lt=B.points;lt.show=se(lt.
show),lt.size=se(lt.size),lt.stroke=se(lt.stroke),lt.width=se(lt.width),lt.fill=se(lt.fill);let Kt=s.focus=Ie({},e.focus||{alpha:.3},B.focus),qn=Kt.prox>=0,jn=qn&&lt.one,Dt=[],Kn=[],Yn=[];function tr(i,f){
let p=lt.show(s,f);if(p instanceof HTMLElement)return Pt(p,au),Pt(p,i.class),sn(p,-10,-10,Y,$),S.insertBefore(p,Dt[f]),p}function nr(i,f){if(o==1||f>0){let p=o==1&&T[i.scale].time,h=i.value;i.value=p?
Di(h)?Ji(oe,Hi(h,H)):h||le:h||xf,i.label=i.label||(p?hf:mf)}if(jn||f>0){i.width=i.width==null?1:i.width,i.paths=i.paths||Ff||Mu,i.fillTo=se(i.fillTo||Pf),i.pxAlign=+ie(i.pxAlign,k),i.pxRound=Ki(i.pxAlign),
i.stroke=se(i.stroke||null),i.fill=se(i.fill||null),i._stroke=i._fill=i._paths=i._focus=null;let p=kf(mt(1,i.width),1),h=i.points=Ie({},{size:p,width:mt(1,p*.2),stroke:i.stroke,space:p*2,paths:Bf,_stroke:null,
_fill:null},i.points);h.show=se(h.show),h.filter=se(h.filter),h.fill=se(h.fill),h.stroke=se(h.stroke),h.paths=se(h.paths),h.pxAlign=i.pxAlign}if(He){let p=Vs(i,f);Ne.splice(f,0,p[0]),qt.splice(f,0,p[1]),
Z.values.push(null)}if(rt){me.splice(f,0,null);let p=null;jn?f==0&&(p=tr(i,f)):f>0&&(p=tr(i,f)),Dt.splice(f,0,p),Kn.splice(f,0,0),Yn.splice(f,0,0)}je("addSeries",f)}function oc(i,f){f=f??b.length,i=o==
1?Dl(i,f,Vi,qi):Dl(i,f,{},Xi),b.splice(f,0,i),nr(b[f],f)}s.addSeries=oc;function lc(i){if(b.splice(i,1),He){Z.values.splice(i,1),qt.splice(i,1);let f=Ne.splice(i,1)[0];Un(null,f.firstChild),f.remove()}
rt&&(me.splice(i,1),Dt.splice(i,1)[0].remove(),Kn.splice(i,1),Yn.splice(i,1)),je("delSeries",i)}s.delSeries=lc;let Cn=[!1,!1,!1,!1];function rc(i,f){if(i._show=i.show,i.show){let p=i.side%2,h=T[i.scale];
h==null&&(i.scale=p?b[1].scale:O,h=T[i.scale]);let w=h.time;i.size=se(i.size),i.space=se(i.space),i.rotate=se(i.rotate),bn(i.incrs)&&i.incrs.forEach(x=>{!Sn.has(x)&&Sn.set(x,ca(x))}),i.incrs=se(i.incrs||
(h.distr==2?qu:w?M==1?Ku:Zu:Bn)),i.splits=se(i.splits||(w&&h.distr==1?ht:h.distr==3?Al:h.distr==4?yf:_f)),i.stroke=se(i.stroke),i.grid.stroke=se(i.grid.stroke),i.ticks.stroke=se(i.ticks.stroke),i.border.
stroke=se(i.border.stroke);let v=i.values;i.values=bn(v)&&!bn(v[0])?se(v):w?bn(v)?Ii(oe,Bi(v,H)):Di(v)?nf(oe,v):v||Me:v||gf,i.filter=se(i.filter||(h.distr>=3&&h.log==10?bf:h.distr==3&&h.log==2?Sf:ia)),
i.font=ea(i.font),i.labelFont=ea(i.labelFont),i._size=i.size(s,null,f,0),i._space=i._rotate=i._incrs=i._found=i._splits=i._values=null,i._size>0&&(Cn[f]=!0,i._el=Ft(ou,_))}}function Ts(i,f,p,h){let[w,
v,x,E]=p,A=f%2,L=0;return A==0&&(E||v)&&(L=f==0&&!w||f==2&&!x?Ve(zi.size/3):0),A==1&&(w||x)&&(L=f==1&&!v||f==3&&!E?Ve(Ui.size/2):0),L}let sr=s.padding=(e.padding||[Ts,Ts,Ts,Ts]).map(i=>se(ie(i,Ts))),pn=s.
_padding=sr.map((i,f)=>i(s,f,Cn,0)),tt,Ue=null,Ge=null,Gs=o==1?b[0].idxs:null,Jt=null,Ms=!1;function or(i,f){if(t=i??[],s.data=s._data=t,o==2){tt=0;for(let p=1;p<b.length;p++)tt+=t[p][0].length}else{t.
length==0&&(s.data=s._data=t=[[]]),Jt=t[0],tt=Jt.length;let p=t;if(W==2){p=t.slice();let h=p[0]=Array(tt);for(let w=0;w<tt;w++)h[w]=w}s._data=t=p}if(Zn(!0),je("setData"),W==2&&(Xn=!0),f!==!1){let p=N;
p.auto(s,Ms)?Bo():hn(O,p.min,p.max),En=En||B.left>=0,Rt=!0,es()}}s.setData=or;function Bo(){Ms=!0;let i,f;o==1&&(tt>0?(Ue=Gs[0]=0,Ge=Gs[1]=tt-1,i=t[0][Ue],f=t[0][Ge],W==2?(i=Ue,f=Ge):i==f&&(W==3?[i,f]=
ko(i,i,N.log,!1):W==4?[i,f]=Bl(i,i,N.log,!1):N.time?f=i+Ve(86400/M):[i,f]=bo(i,f,Il,!0))):(Ue=Gs[0]=i=null,Ge=Gs[1]=f=null)),hn(O,i,f)}let Xs,Qn,Io,Ho,Jo,zo,Vo,Wo,Uo,_t;function lr(i,f,p,h,w,v){i??=_i,
p??=Jl,h??="butt",w??=_i,v??="round",i!=Xs&&(g.strokeStyle=Xs=i),w!=Qn&&(g.fillStyle=Qn=w),f!=Io&&(g.lineWidth=Io=f),v!=Jo&&(g.lineJoin=Jo=v),h!=zo&&(g.lineCap=zo=h),p!=Ho&&g.setLineDash(Ho=p)}function rr(i,f,p,h){
f!=Qn&&(g.fillStyle=Qn=f),i!=Vo&&(g.font=Vo=i),p!=Wo&&(g.textAlign=Wo=p),h!=Uo&&(g.textBaseline=Uo=h)}function Go(i,f,p,h,w=0){if(h.length>0&&i.auto(s,Ms)&&(f==null||f.min==null)){let v=ie(Ue,0),x=ie(
Ge,h.length-1),E=p.min==null?vu(h,v,x,w,i.distr==3):[p.min,p.max];i.min=Xt(i.min,p.min=E[0]),i.max=mt(i.max,p.max=E[1])}}let ir={min:null,max:null};function ic(){for(let h in T){let w=T[h];J[h]==null&&
(w.min==null||J[O]!=null&&w.auto(s,Ms))&&(J[h]=ir)}for(let h in T){let w=T[h];J[h]==null&&w.from!=null&&J[w.from]!=null&&(J[h]=ir)}J[O]!=null&&Zn(!0);let i={};for(let h in J){let w=J[h];if(w!=null){let v=i[h]=
_s(T[h],Cu);if(w.min!=null)Ie(v,w);else if(h!=O||o==2)if(tt==0&&v.from==null){let x=v.range(s,null,null,h);v.min=x[0],v.max=x[1]}else v.min=_e,v.max=-_e}}if(tt>0){b.forEach((h,w)=>{if(o==1){let v=h.scale,
x=J[v];if(x==null)return;let E=i[v];if(w==0){let A=E.range(s,E.min,E.max,v);E.min=A[0],E.max=A[1],Ue=Gt(E.min,t[0]),Ge=Gt(E.max,t[0]),Ge-Ue>1&&(t[0][Ue]<E.min&&Ue++,t[0][Ge]>E.max&&Ge--),h.min=Jt[Ue],
h.max=Jt[Ge]}else h.show&&h.auto&&Go(E,x,h,t[w],h.sorted);h.idxs[0]=Ue,h.idxs[1]=Ge}else if(w>0&&h.show&&h.auto){let[v,x]=h.facets,E=v.scale,A=x.scale,[L,D]=t[w],F=i[E],q=i[A];F!=null&&Go(F,J[E],v,L,v.
sorted),q!=null&&Go(q,J[A],x,D,x.sorted),h.min=x.min,h.max=x.max}});for(let h in i){let w=i[h],v=J[h];if(w.from==null&&(v==null||v.min==null)){let x=w.range(s,w.min==_e?null:w.min,w.max==-_e?null:w.max,
h);w.min=x[0],w.max=x[1]}}}for(let h in i){let w=i[h];if(w.from!=null){let v=i[w.from];if(v.min==null)w.min=w.max=null;else{let x=w.range(s,v.min,v.max,h);w.min=x[0],w.max=x[1]}}}let f={},p=!1;for(let h in i){
let w=i[h],v=T[h];if(v.min!=w.min||v.max!=w.max){v.min=w.min,v.max=w.max;let x=v.distr;v._min=x==3?un(v.min):x==4?bl(v.min,v.asinh):x==100?v.fwd(v.min):v.min,v._max=x==3?un(v.max):x==4?bl(v.max,v.asinh):
x==100?v.fwd(v.max):v.max,f[h]=p=!0}}if(p){b.forEach((h,w)=>{o==2?w>0&&f.y&&(h._paths=null):f[h.scale]&&(h._paths=null)});for(let h in f)Xn=!0,je("setScale",h);rt&&B.left>=0&&(En=Rt=!0)}for(let h in J)
J[h]=null}function ac(i){let f=Cl(Ue-1,0,tt-1),p=Cl(Ge+1,0,tt-1);for(;i[f]==null&&f>0;)f--;for(;i[p]==null&&p<tt-1;)p++;return[f,p]}function cc(){if(tt>0){let i=b.some(f=>f._focus)&&_t!=Kt.alpha;i&&(g.
globalAlpha=_t=Kt.alpha),b.forEach((f,p)=>{if(p>0&&f.show&&(ar(p,!1),ar(p,!0),f._paths==null)){let h=_t;_t!=f.alpha&&(g.globalAlpha=_t=f.alpha);let w=o==2?[0,t[p][0].length-1]:ac(t[p]);f._paths=f.paths(
s,p,w[0],w[1]),_t!=h&&(g.globalAlpha=_t=h)}}),b.forEach((f,p)=>{if(p>0&&f.show){let h=_t;_t!=f.alpha&&(g.globalAlpha=_t=f.alpha),f._paths!=null&&cr(p,!1);{let w=f._paths!=null?f._paths.gaps:null,v=f.points.
show(s,p,Ue,Ge,w),x=f.points.filter(s,p,v,w);(v||x)&&(f.points._paths=f.points.paths(s,p,Ue,Ge,x),cr(p,!0))}_t!=h&&(g.globalAlpha=_t=h),je("drawSeries",p)}}),i&&(g.globalAlpha=_t=1)}}function ar(i,f){
let p=f?b[i].points:b[i];p._stroke=p.stroke(s,i),p._fill=p.fill(s,i)}function cr(i,f){let p=f?b[i].points:b[i],{stroke:h,fill:w,clip:v,flags:x,_stroke:E=p._stroke,_fill:A=p._fill,_width:L=p.width}=p._paths;
L=ye(L*ue,3);let D=null,F=L%2/2;f&&A==null&&(A=L>0?"#fff":E);let q=p.pxAlign==1&&F>0;if(q&&g.translate(F,F),!f){let ae=St-L/2,re=Lt-L/2,te=gt+L,U=Ht+L;D=new Path2D,D.rect(ae,re,te,U)}f?Xo(E,L,p.dash,p.
cap,A,h,w,x,v):uc(i,E,L,p.dash,p.cap,A,h,w,x,D,v),q&&g.translate(-F,-F)}function uc(i,f,p,h,w,v,x,E,A,L,D){let F=!1;A!=0&&j.forEach((q,ae)=>{if(q.series[0]==i){let re=b[q.series[1]],te=t[q.series[1]],
U=(re._paths||Hs).band;bn(U)&&(U=q.dir==1?U[0]:U[1]);let I,xe=null;re.show&&U&&Su(te,Ue,Ge)?(xe=q.fill(s,ae)||v,I=re._paths.clip):U=null,Xo(f,p,h,w,xe,x,E,A,L,D,I,U),F=!0}}),F||Xo(f,p,h,w,v,x,E,A,L,D)}
let ur=ys|Ll;function Xo(i,f,p,h,w,v,x,E,A,L,D,F){lr(i,f,p,h,w),(A||L||F)&&(g.save(),A&&g.clip(A),L&&g.clip(L)),F?(E&ur)==ur?(g.clip(F),D&&g.clip(D),js(w,x),qs(i,v,f)):E&Ll?(js(w,x),g.clip(F),qs(i,v,f)):
E&ys&&(g.save(),g.clip(F),D&&g.clip(D),js(w,x),g.restore(),qs(i,v,f)):(js(w,x),qs(i,v,f)),(A||L||F)&&g.restore()}function qs(i,f,p){p>0&&(f instanceof Map?f.forEach((h,w)=>{g.strokeStyle=Xs=w,g.stroke(
h)}):f!=null&&i&&g.stroke(f))}function js(i,f){f instanceof Map?f.forEach((p,h)=>{g.fillStyle=Qn=h,g.fill(p)}):f!=null&&i&&g.fill(f)}function fc(i,f,p,h){let w=C[i],v;if(h<=0)v=[0,0];else{let x=w._space=
w.space(s,i,f,p,h),E=w._incrs=w.incrs(s,i,f,p,h,x);v=Wf(f,p,E,h,x)}return w._found=v}function qo(i,f,p,h,w,v,x,E,A,L){let D=x%2/2;k==1&&g.translate(D,D),lr(E,x,A,L,E),g.beginPath();let F,q,ae,re,te=w+
(h==0||h==3?-v:v);p==0?(q=w,re=te):(F=w,ae=te);for(let U=0;U<i.length;U++)f[U]!=null&&(p==0?F=ae=i[U]:q=re=i[U],g.moveTo(F,q),g.lineTo(ae,re));g.stroke(),k==1&&g.translate(-D,-D)}function dc(i){let f=!0;
return C.forEach((p,h)=>{if(!p.show)return;let w=T[p.scale];if(w.min==null){p._show&&(f=!1,p._show=!1,Zn(!1));return}else p._show||(f=!1,p._show=!0,Zn(!1));let v=p.side,x=v%2,{min:E,max:A}=w,[L,D]=fc(
h,E,A,x==0?Y:$);if(D==0)return;let F=w.distr==2,q=p._splits=p.splits(s,h,E,A,L,D,F),ae=w.distr==2?q.map(I=>Jt[I]):q,re=w.distr==2?Jt[q[1]]-Jt[q[0]]:L,te=p._values=p.values(s,p.filter(s,ae,h,D,re),h,D,
re);p._rotate=v==2?p.rotate(s,te,h,D):0;let U=p._size;p._size=Bt(p.size(s,te,h,i)),U!=null&&p._size!=U&&(f=!1)}),f}function pc(i){let f=!0;return sr.forEach((p,h)=>{let w=p(s,h,Cn,i);w!=pn[h]&&(f=!1),
pn[h]=w}),f}function mc(){for(let i=0;i<C.length;i++){let f=C[i];if(!f.show||!f._show)continue;let p=f.side,h=p%2,w,v,x=f.stroke(s,i),E=p==0||p==3?-1:1,[A,L]=f._found;if(f.label!=null){let ct=f.labelGap*
E,Tt=Ve((f._lpos+ct)*ue);rr(f.labelFont[0],x,"center",p==2?"top":gi),g.save(),h==1?(w=v=0,g.translate(Tt,Ve(Lt+Ht/2)),g.rotate((p==3?-wo:wo)/2)):(w=Ve(St+gt/2),v=Tt);let Ln=la(f.label)?f.label(s,i,A,L):
f.label;g.fillText(Ln,w,v),g.restore()}if(L==0)continue;let D=T[f.scale],F=h==0?gt:Ht,q=h==0?St:Lt,ae=f._splits,re=D.distr==2?ae.map(ct=>Jt[ct]):ae,te=D.distr==2?Jt[ae[1]]-Jt[ae[0]]:A,U=f.ticks,I=f.border,
xe=U.show?U.size:0,Re=Ve(xe*ue),Ke=Ve((f.alignTo==2?f._size-xe-f.gap:f.gap)*ue),he=f._rotate*-wo/180,De=P(f._pos*ue),xt=(Re+Ke)*E,at=De+xt;v=h==0?at:0,w=h==1?at:0;let $t=f.font[0],zt=f.align==1?ds:f.align==
2?yl:he>0?ds:he<0?yl:h==0?"center":p==3?yl:ds,Zt=he||h==1?"middle":p==2?"top":gi;rr($t,x,zt,Zt);let kt=f.font[1]*f.lineGap,Ot=ae.map(ct=>P(a(ct,D,F,q))),Vt=f._values;for(let ct=0;ct<Vt.length;ct++){let Tt=Vt[ct];
if(Tt!=null){h==0?w=Ot[ct]:v=Ot[ct],Tt=""+Tt;let Ln=Tt.indexOf(`
`)==-1?[Tt]:Tt.split(/\n/gm);for(let ut=0;ut<Ln.length;ut++){let Cr=Ln[ut];he?(g.save(),g.translate(w,v+ut*kt),g.rotate(he),g.fillText(Cr,0,0),g.restore()):g.fillText(Cr,w,v+ut*kt)}}}U.show&&qo(Ot,U.filter(
s,re,i,L,te),h,p,De,Re,ye(U.width*ue,3),U.stroke(s,i),U.dash,U.cap);let en=f.grid;en.show&&qo(Ot,en.filter(s,re,i,L,te),h,h==0?2:1,h==0?Lt:St,h==0?Ht:gt,ye(en.width*ue,3),en.stroke(s,i),en.dash,en.cap),
I.show&&qo([De],[1],h==0?1:0,h==0?1:2,h==1?Lt:St,h==1?Ht:gt,ye(I.width*ue,3),I.stroke(s,i),I.dash,I.cap)}je("drawAxes")}function Zn(i){b.forEach((f,p)=>{p>0&&(f._paths=null,i&&(o==1?(f.min=null,f.max=
null):f.facets.forEach(h=>{h.min=null,h.max=null})))})}let Ks=!1,jo=!1,Es=[];function hc(){jo=!1;for(let i=0;i<Es.length;i++)je(...Es[i]);Es.length=0}function es(){Ks||(Ou(fr),Ks=!0)}function gc(i,f=!1){
Ks=!0,jo=f,i(s),fr(),f&&Es.length>0&&queueMicrotask(hc)}s.batch=gc;function fr(){if(Oo&&(ic(),Oo=!1),Xn&&(ec(),Xn=!1),Ws){if(Te(y,ds,we),Te(y,"top",Je),Te(y,Os,Y),Te(y,Fs,$),Te(S,ds,we),Te(S,"top",Je),
Te(S,Os,Y),Te(S,Fs,$),Te(_,Os,rn),Te(_,Fs,kn),m.width=Ve(rn*ue),m.height=Ve(kn*ue),C.forEach(({_el:i,_show:f,_size:p,_pos:h,side:w})=>{if(i!=null)if(f){let v=w===3||w===0?p:0,x=w%2==1;Te(i,x?"left":"t\
op",h-v),Te(i,x?"width":"height",p),Te(i,x?"top":"left",x?Je:we),Te(i,x?"height":"width",x?$:Y),El(i,In)}else Pt(i,In)}),Xs=Qn=Io=Jo=zo=Vo=Wo=Uo=Ho=null,_t=1,As(!0),we!=Gn||Je!=Tn||Y!=jt||$!=Mn){Zn(!1);
let i=Y/jt,f=$/Mn;if(rt&&!En&&B.left>=0){B.left*=i,B.top*=f,ts&&sn(ts,Ve(B.left),0,Y,$),ns&&sn(ns,0,Ve(B.top),Y,$);for(let p=0;p<Dt.length;p++){let h=Dt[p];h!=null&&(Kn[p]*=i,Yn[p]*=f,sn(h,Bt(Kn[p]),Bt(
Yn[p]),Y,$))}}if(Se.show&&!Us&&Se.left>=0&&Se.width>0){Se.left*=i,Se.width*=i,Se.top*=f,Se.height*=f;for(let p in tl)Te(ls,p,Se[p])}Gn=we,Tn=Je,jt=Y,Mn=$}je("setSize"),Ws=!1}rn>0&&kn>0&&(g.clearRect(0,
0,m.width,m.height),je("drawClear"),V.forEach(i=>i()),je("draw")),Se.show&&Us&&(Ys(Se),Us=!1),rt&&En&&(Nn(null,!0,!1),En=!1),Z.show&&Z.live&&Rt&&(Zo(),Rt=!1),u||(u=!0,s.status=1,je("ready")),Ms=!1,Ks=
!1}s.redraw=(i,f)=>{Xn=f||!1,i!==!1?hn(O,N.min,N.max):es()};function Ko(i,f){let p=T[i];if(p.from==null){if(tt==0){let h=p.range(s,f.min,f.max,i);f.min=h[0],f.max=h[1]}if(f.min>f.max){let h=f.min;f.min=
f.max,f.max=h}if(tt>1&&f.min!=null&&f.max!=null&&f.max-f.min<1e-16)return;i==O&&p.distr==2&&tt>0&&(f.min=Gt(f.min,t[0]),f.max=Gt(f.max,t[0]),f.min==f.max&&f.max++),J[i]=f,Oo=!0,es()}}s.setScale=Ko;let Yo,
Qo,ts,ns,dr,pr,ss,os,mr,hr,be,Pe,mn=!1,nt=B.drag,Xe=nt.x,qe=nt.y;rt&&(B.x&&(Yo=Ft(ru,S)),B.y&&(Qo=Ft(iu,S)),N.ori==0?(ts=Yo,ns=Qo):(ts=Qo,ns=Yo),be=B.left,Pe=B.top);let Se=s.select=Ie({show:!0,over:!0,
left:0,width:0,top:0,height:0},e.select),ls=Se.show?Ft(lu,Se.over?S:y):null;function Ys(i,f){if(Se.show){for(let p in i)Se[p]=i[p],p in tl&&Te(ls,p,i[p]);f!==!1&&je("setSelect")}}s.setSelect=Ys;function _c(i){
if(b[i].show)He&&El(Ne[i],In);else if(He&&Pt(Ne[i],In),rt){let p=jn?Dt[0]:Dt[i];p!=null&&sn(p,-10,-10,Y,$)}}function hn(i,f,p){Ko(i,{min:f,max:p})}function Yt(i,f,p,h){f.focus!=null&&Sc(i),f.show!=null&&
b.forEach((w,v)=>{v>0&&(i==v||i==null)&&(w.show=f.show,_c(v),o==2?(hn(w.facets[0].scale,null,null),hn(w.facets[1].scale,null,null)):hn(w.scale,null,null),es())}),p!==!1&&je("setSeries",i,f),h&&Ns("set\
Series",s,i,f)}s.setSeries=Yt;function yc(i,f){Ie(j[i],f)}function wc(i,f){i.fill=se(i.fill||null),i.dir=ie(i.dir,-1),f=f??j.length,j.splice(f,0,i)}function vc(i){i==null?j.length=0:j.splice(i,1)}s.addBand=
wc,s.setBand=yc,s.delBand=vc;function bc(i,f){b[i].alpha=f,rt&&Dt[i]!=null&&(Dt[i].style.opacity=f),He&&Ne[i]&&(Ne[i].style.opacity=f)}let an,gn,An,rs={focus:!0};function Sc(i){if(i!=An){let f=i==null,
p=Kt.alpha!=1;b.forEach((h,w)=>{if(o==1||w>0){let v=f||w==0||w==i;h._focus=f?null:v,p&&bc(w,v?1:Kt.alpha)}}),An=i,p&&es()}}He&&qn&&it(vi,fe,i=>{B._lock||(Pn(i),An!=null&&Yt(null,rs,!0,Fe.setSeries))});
function Qt(i,f,p){let h=T[f];p&&(i=i/ue-(h.ori==1?Je:we));let w=Y;h.ori==1&&(w=$,i=w-i),h.dir==-1&&(i=w-i);let v=h._min,x=h._max,E=i/w,A=v+(x-v)*E,L=h.distr;return L==3?hs(10,A):L==4?ku(A,h.asinh):L==
100?h.bwd(A):A}function xc(i,f){let p=Qt(i,O,f);return Gt(p,t[0],Ue,Ge)}s.valToIdx=i=>Gt(i,t[0]),s.posToIdx=xc,s.posToVal=Qt,s.valToPos=(i,f,p)=>T[f].ori==0?l(i,T[f],p?gt:Y,p?St:0):r(i,T[f],p?Ht:$,p?Lt:
0),s.setCursor=(i,f,p)=>{be=i.left,Pe=i.top,Nn(null,f,p)};function gr(i,f){Te(ls,ds,Se.left=i),Te(ls,Os,Se.width=f)}function _r(i,f){Te(ls,"top",Se.top=i),Te(ls,Fs,Se.height=f)}let Ps=N.ori==0?gr:_r,Cs=N.
ori==1?gr:_r;function kc(){if(He&&Z.live)for(let i=o==2?1:0;i<b.length;i++){if(i==0&&Nt)continue;let f=Z.values[i],p=0;for(let h in f)qt[i][p++].firstChild.nodeValue=f[h]}}function Zo(i,f){if(i!=null&&
(i.idxs?i.idxs.forEach((p,h)=>{me[h]=p}):Pu(i.idx)||me.fill(i.idx),Z.idx=me[0]),He&&Z.live){for(let p=0;p<b.length;p++)(p>0||o==1&&!Nt)&&Tc(p,me[p]);kc()}Rt=!1,f!==!1&&je("setLegend")}s.setLegend=Zo;function Tc(i,f){
let p=b[i],h=i==0&&W==2?Jt:t[i],w;Nt?w=p.values(s,i,f)??dn:(w=p.value(s,f==null?null:h[f],i,f),w=w==null?dn:{_:w}),Z.values[i]=w}function Nn(i,f,p){mr=be,hr=Pe,[be,Pe]=B.move(s,be,Pe),B.left=be,B.top=
Pe,rt&&(ts&&sn(ts,Ve(be),0,Y,$),ns&&sn(ns,0,Ve(Pe),Y,$));let h,w=Ue>Ge;an=_e,gn=null;let v=N.ori==0?Y:$,x=N.ori==1?Y:$;if(be<0||tt==0||w){h=B.idx=null;for(let E=0;E<b.length;E++){let A=Dt[E];A!=null&&
sn(A,-10,-10,Y,$)}qn&&Yt(null,rs,!0,i==null&&Fe.setSeries),Z.live&&(me.fill(h),Rt=!0)}else{let E,A,L;o==1&&(E=N.ori==0?be:Pe,A=Qt(E,O),h=B.idx=Gt(A,t[0],Ue,Ge),L=R(t[0][h],N,v,0));let D=-10,F=-10,q=0,
ae=0,re=!0,te="",U="";for(let I=o==2?1:0;I<b.length;I++){let xe=b[I],Re=me[I],Ke=Re==null?null:o==1?t[I][Re]:t[I][1][Re],he=B.dataIdx(s,I,h,A),De=he==null?null:o==1?t[I][he]:t[I][1][he];if(Rt=Rt||De!=
Ke||he!=Re,me[I]=he,I>0&&xe.show){let xt=he==null?-10:he==h?L:R(o==1?t[0][he]:t[I][0][he],N,v,0),at=De==null?-10:X(De,o==1?T[xe.scale]:T[xe.facets[1].scale],x,0);if(qn&&De!=null){let $t=N.ori==1?be:Pe,
zt=We(Kt.dist(s,I,he,at,$t));if(zt<an){let Zt=Kt.bias;if(Zt!=0){let kt=Qt($t,xe.scale),Ot=De>=0?1:-1,Vt=kt>=0?1:-1;Vt==Ot&&(Vt==1?Zt==1?De>=kt:De<=kt:Zt==1?De<=kt:De>=kt)&&(an=zt,gn=I)}else an=zt,gn=I}}
if(Rt||jn){let $t,zt;N.ori==0?($t=xt,zt=at):($t=at,zt=xt);let Zt,kt,Ot,Vt,en,ct,Tt=!0,Ln=lt.bbox;if(Ln!=null){Tt=!1;let ut=Ln(s,I);Ot=ut.left,Vt=ut.top,Zt=ut.width,kt=ut.height}else Ot=$t,Vt=zt,Zt=kt=
lt.size(s,I);if(ct=lt.fill(s,I),en=lt.stroke(s,I),jn)I==gn&&an<=Kt.prox&&(D=Ot,F=Vt,q=Zt,ae=kt,re=Tt,te=ct,U=en);else{let ut=Dt[I];ut!=null&&(Kn[I]=Ot,Yn[I]=Vt,Ei(ut,Zt,kt,Tt),Ti(ut,ct,en),sn(ut,Bt(Ot),
Bt(Vt),Y,$))}}}}if(jn){let I=Kt.prox,xe=An==null?an<=I:an>I||gn!=An;if(Rt||xe){let Re=Dt[0];Re!=null&&(Kn[0]=D,Yn[0]=F,Ei(Re,q,ae,re),Ti(Re,te,U),sn(Re,Bt(D),Bt(F),Y,$))}}}if(Se.show&&mn)if(i!=null){let[
E,A]=Fe.scales,[L,D]=Fe.match,[F,q]=i.cursor.sync.scales,ae=i.cursor.drag;if(Xe=ae._x,qe=ae._y,Xe||qe){let{left:re,top:te,width:U,height:I}=i.select,xe=i.scales[F].ori,Re=i.posToVal,Ke,he,De,xt,at,$t=E!=
null&&L(E,F),zt=A!=null&&D(A,q);$t&&Xe?(xe==0?(Ke=re,he=U):(Ke=te,he=I),De=T[E],xt=R(Re(Ke,F),De,v,0),at=R(Re(Ke+he,F),De,v,0),Ps(Xt(xt,at),We(at-xt))):Ps(0,v),zt&&qe?(xe==1?(Ke=re,he=U):(Ke=te,he=I),
De=T[A],xt=X(Re(Ke,q),De,x,0),at=X(Re(Ke+he,q),De,x,0),Cs(Xt(xt,at),We(at-xt))):Cs(0,x)}else nl()}else{let E=We(mr-dr),A=We(hr-pr);if(N.ori==1){let q=E;E=A,A=q}Xe=nt.x&&E>=nt.dist,qe=nt.y&&A>=nt.dist;
let L=nt.uni;L!=null?Xe&&qe&&(Xe=E>=L,qe=A>=L,!Xe&&!qe&&(A>E?qe=!0:Xe=!0)):nt.x&&nt.y&&(Xe||qe)&&(Xe=qe=!0);let D,F;Xe&&(N.ori==0?(D=ss,F=be):(D=os,F=Pe),Ps(Xt(D,F),We(F-D)),qe||Cs(0,x)),qe&&(N.ori==1?
(D=ss,F=be):(D=os,F=Pe),Cs(Xt(D,F),We(F-D)),Xe||Ps(0,v)),!Xe&&!qe&&(Ps(0,0),Cs(0,0))}if(nt._x=Xe,nt._y=qe,i==null){if(p){if(Pr!=null){let[E,A]=Fe.scales;Fe.values[0]=E!=null?Qt(N.ori==0?be:Pe,E):null,
Fe.values[1]=A!=null?Qt(N.ori==1?be:Pe,A):null}Ns(wl,s,be,Pe,Y,$,h)}if(qn){let E=p&&Fe.setSeries,A=Kt.prox;An==null?an<=A&&Yt(gn,rs,!0,E):an>A?Yt(null,rs,!0,E):gn!=An&&Yt(gn,rs,!0,E)}}Rt&&(Z.idx=h,Zo()),
f!==!1&&je("setCursor")}let _n=null;Object.defineProperty(s,"rect",{get(){return _n==null&&As(!1),_n}});function As(i=!1){i?_n=null:(_n=S.getBoundingClientRect(),je("syncRect",_n))}function yr(i,f,p,h,w,v,x){
B._lock||mn&&i!=null&&i.movementX==0&&i.movementY==0||(el(i,f,p,h,w,v,x,!1,i!=null),i!=null?Nn(null,!0,!0):Nn(f,!0,!1))}function el(i,f,p,h,w,v,x,E,A){if(_n==null&&As(!1),Pn(i),i!=null)p=i.clientX-_n.
left,h=i.clientY-_n.top;else{if(p<0||h<0){be=-10,Pe=-10;return}let[L,D]=Fe.scales,F=f.cursor.sync,[q,ae]=F.values,[re,te]=F.scales,[U,I]=Fe.match,xe=f.axes[0].side%2==1,Re=N.ori==0?Y:$,Ke=N.ori==1?Y:$,
he=xe?v:w,De=xe?w:v,xt=xe?h:p,at=xe?p:h;if(re!=null?p=U(L,re)?a(q,T[L],Re,0):-10:p=Re*(xt/he),te!=null?h=I(D,te)?a(ae,T[D],Ke,0):-10:h=Ke*(at/De),N.ori==1){let $t=p;p=h,h=$t}}A&&(f==null||f.cursor.event.
type==wl)&&((p<=1||p>=Y-1)&&(p=Fn(p,Y)),(h<=1||h>=$-1)&&(h=Fn(h,$))),E?(dr=p,pr=h,[ss,os]=B.move(s,p,h)):(be=p,Pe=h)}let tl={width:0,height:0,left:0,top:0};function nl(){Ys(tl,!1)}let wr,vr,br,Sr;function xr(i,f,p,h,w,v,x){
mn=!0,Xe=qe=nt._x=nt._y=!1,el(i,f,p,h,w,v,x,!0,!1),i!=null&&(it(vl,Tl,kr,!1),Ns(yi,s,ss,os,Y,$,null));let{left:E,top:A,width:L,height:D}=Se;wr=E,vr=A,br=L,Sr=D}function kr(i,f,p,h,w,v,x){mn=nt._x=nt._y=
!1,el(i,f,p,h,w,v,x,!1,!0);let{left:E,top:A,width:L,height:D}=Se,F=L>0||D>0,q=wr!=E||vr!=A||br!=L||Sr!=D;if(F&&q&&Ys(Se),nt.setScale&&F&&q){let ae=E,re=L,te=A,U=D;if(N.ori==1&&(ae=A,re=D,te=E,U=L),Xe&&
hn(O,Qt(ae,O),Qt(ae+re,O)),qe)for(let I in T){let xe=T[I];I!=O&&xe.from==null&&xe.min!=_e&&hn(I,Qt(te+U,I),Qt(te,I))}nl()}else B.lock&&(B._lock=!B._lock,Nn(f,!0,i!=null));i!=null&&(Un(vl,Tl),Ns(vl,s,be,
Pe,Y,$,null))}function Mc(i,f,p,h,w,v,x){if(B._lock)return;Pn(i);let E=mn;if(mn){let A=!0,L=!0,D=10,F,q;N.ori==0?(F=Xe,q=qe):(F=qe,q=Xe),F&&q&&(A=be<=D||be>=Y-D,L=Pe<=D||Pe>=$-D),F&&A&&(be=be<ss?0:Y),
q&&L&&(Pe=Pe<os?0:$),Nn(null,!0,!0),mn=!1}be=-10,Pe=-10,me.fill(null),Nn(null,!0,!0),E&&(mn=E)}function Tr(i,f,p,h,w,v,x){B._lock||(Pn(i),Bo(),nl(),i!=null&&Ns(bi,s,be,Pe,Y,$,null))}function Mr(){C.forEach(
Uf),Fo(s.width,s.height,!0)}Hn(vo,ms,Mr);let is={};is.mousedown=xr,is.mousemove=yr,is.mouseup=kr,is.dblclick=Tr,is.setSeries=(i,f,p,h)=>{let w=Fe.match[2];p=w(s,f,p),p!=-1&&Yt(p,h,!0,!1)},rt&&(it(yi,S,
xr),it(wl,S,yr),it(wi,S,i=>{Pn(i),As(!1)}),it(vi,S,Mc),it(bi,S,Tr),Rl.add(s),s.syncRect=As);let Qs=s.hooks=e.hooks||{};function je(i,f,p){jo?Es.push([i,f,p]):i in Qs&&Qs[i].forEach(h=>{h.call(null,s,f,
p)})}(e.plugins||[]).forEach(i=>{for(let f in i.hooks)Qs[f]=(Qs[f]||[]).concat(i.hooks[f])});let Er=(i,f,p)=>p,Fe=Ie({key:null,setSeries:!1,filters:{pub:Li,sub:Li},scales:[O,b[1]?b[1].scale:null],match:[
Ri,Ri,Er],values:[null,null]},B.sync);Fe.match.length==2&&Fe.match.push(Er),B.sync=Fe;let Pr=Fe.key,sl=Ca(Pr);function Ns(i,f,p,h,w,v,x){Fe.filters.pub(i,f,p,h,w,v,x)&&sl.pub(i,f,p,h,w,v,x)}sl.sub(s);
function Ec(i,f,p,h,w,v,x){Fe.filters.sub(i,f,p,h,w,v,x)&&is[i](null,f,p,h,w,v,x)}s.pub=Ec;function Pc(){sl.unsub(s),Rl.delete(s),xn.clear(),Pl(vo,ms,Mr),d.remove(),fe?.remove(),je("destroy")}s.destroy=
Pc;function ol(){je("init",e,t),or(t||e.data,!1),J[O]?Ko(O,J[O]):Bo(),Us=Se.show&&(Se.width>0||Se.height>0),En=Rt=!0,Fo(e.width,e.height)}return b.forEach(nr),C.forEach(rc),n?n instanceof HTMLElement?
(n.appendChild(d),ol()):n(s,ol):ol(),s}ot.assign=Ie;ot.fmtNum=Hl;ot.rangeNum=bo;ot.rangeLog=ko;ot.rangeAsinh=Bl;ot.orient=zn;ot.pxRatio=ue;ot.join=$u;ot.fmtDate=zl,ot.tzDate=Gu;ot.sync=Ca;{ot.addGap=Cf,
ot.clipGaps=Eo;let e=ot.paths={points:$a};e.linear=Fa,e.stepped=Lf,e.bars=Rf,e.spline=$f}var Gf=104,Ss=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function xs({title:e,times:t,series:n,format:s}){let[o,l]=po(),r=pt(void 0),[a,u]=G(null),d=[t,...n.map(({values:_})=>_)];
dt(()=>{if(!o.current||l===0)return;let _={stroke:()=>Ss("muted"),font:`11px ${Ss("font")}`,ticks:{show:!1}},y=k=>new Date(1e3*k).toLocaleTimeString("en-GB",{timeStyle:"short"}),S=new ot({width:l,height:Gf,
legend:{show:!1},padding:[8,12,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(k,P,M)=>[Math.min(P,M-60),M]},y:{range:(k,P,M)=>[0,Math.max(4,M*1.15)]}},axes:[{..._,size:22,space:60,incrs:[
60,120,300,600,900,1800,3600],grid:{show:!1},values:(k,P)=>P.map(y)},{..._,size:40,space:28,grid:{stroke:()=>Ss("line"),width:1},values:(k,P)=>P.map(s)}],series:[{},...n.map(({colour:k,isSparse:P},M)=>({
stroke:({data:b})=>Ss(Array.from(b[M+1]??[]).some(Boolean)?k:"muted"),fill:()=>`color-mix(in srgb, ${Ss(k)} 10%, transparent)`,width:1.75,spanGaps:!0,points:{show:P===!0,size:5,fill:()=>Ss(k)}}))],hooks:{
setCursor:[({cursor:k})=>u(k.idx??null)]}},d,o.current);return r.current=S,()=>S.destroy()},[l]),dt(()=>r.current?.setData(d));let m=({values:_})=>{let y=a===null?_.findLast(S=>S!==null):_[a];return y==
null?"\u2013":s(y)},g=n.map(({name:_,values:y})=>`${_} at most ${s(Math.max(0,...y.map(Number)))}`);return c("figure",{class:"chart",children:[c("figcaption",{children:[c("h3",{children:e}),n.map(_=>c(
"span",{class:`key ${_.values.some(Boolean)?_.colour:"plain"}`,children:[c("b",{children:m(_)})," ",_.name]},_.name))]}),c("div",{ref:o,role:"img","aria-label":g.join(", ")})]})}var No=10,Xf=3600,on=new Map;async function qf(){let e=()=>[...on.values()].map(o=>o.at(-1)?.[0]??0),t=on.size>0?Math.min(...e()):0,{nodes:n}=await ve("GET",`history?scope=cluster&after=${t}`);for(let[
o,l]of Object.entries(n)){let r=on.get(o)?.filter(([a])=>a<(l[0]?.[0]??1/0))??[];on.set(o,[...r,...l])}let s=Math.max(...e())-Xf;for(let[o,l]of on){let r=l.filter(([a])=>a>s);r.length>0?on.set(o,r):on.
delete(o)}return on}function Lo({node:e}){tn("history",()=>1e3*No-(Date.now()-500)%(1e3*No),qf);let t=e?on.get(e)??[]:[...on.values()].flat(),n=[...Map.groupBy(t,([r])=>r)].sort(([r],[a])=>r-a),s=n.map(
([r])=>r),o=(r,a=1)=>n.map(([,u])=>ze(u.map(d=>d[r]))/a),l=n.map(([,r])=>Math.max(...r.map(a=>a[7]??0))/1e3||null);return c(ne,{title:"The last hour",children:s.length<2?c(de,{children:"The curves beg\
in within 20 seconds."}):c("div",{class:"charts",children:[c(xs,{title:"Messages a second",times:s,format:Qe,series:[{name:"in",colour:"accent",values:o(1,No)},{name:"out",colour:"second",values:o(2,No)}]}),
c(xs,{title:"Clients",times:s,format:Qe,series:[{name:"connected",colour:"accent",values:o(5)}]}),c(xs,{title:"Backlogs",times:s,format:Qe,series:[{name:"waiting",colour:"second",values:o(6)}]}),c(xs,
{title:"Propagation",times:s,format:Be,series:[{name:"for a route",colour:"accent",values:l,isSparse:!0}]}),c(xs,{title:"Losses in 10 s",times:s,format:Qe,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}var zs=8,Ro=62,jf=Math.PI*(3-Math.sqrt(5));function Ja(e,t){let n=Kf(e),s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(0,1));
let l=new Map,r=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),d=u.map(y=>y.members.length<3?1:1.45),m=(t-s*(u.length-1))/d.reduce((y,S)=>y+S),g=Math.max(...u.map(({members:y})=>y.length>=3?330:o===
1?190:270)),_=0;u.forEach((y,S)=>{let k={x:_,y:r,width:m*(d[S]??1),height:g};l.set(y.id,k);for(let[P,M]of y.members.entries())l.set(M.name,Yf(k,P,y.members.length));_+=k.width+s}),r+=g+s}return{islands:n,
boxes:l,height:r-s}}function Kf(e){return nn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(a=>a.site===n&&vt(a)===s);o.sort((a,u)=>a.name.localeCompare(u.name,"en",{numeric:!0}));let l=o.length===
e.nodes.filter(a=>a.site===n).length,r=o.some(a=>a.name===e.node);return{id:s&&!l?`${n} away`:n,site:n,members:o,isAway:s,isHome:r}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(
n.isHome))}function Yf(e,t,n){let s=n<=zs,o=(e.height-Ro)/2-(s?52:22),l=Math.min(e.width/2-(s?58:22),Math.max(o,70)*(s?2.6:3.4)),r=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*jf,a=n===1?0:s?n===2?.75:
1:Math.sqrt((t+.5)/n),u=s?n>4?32:44:Math.min(26,Math.sqrt(l*o/n)*1.05),d=n===3?o*.22-12:n<3&&e.height>200?-Ro/2:s?-18:-6,m=e.y+Ro+(e.height-Ro)/2+d+o*a*Math.sin(r);return{x:e.x+e.width/2+l*a*Math.cos(
r),y:m,width:u,height:u}}function za({members:e,isAway:t},{overview:n}){let s=new Set(e.map(l=>l.name)),o=cs(n.nodes).map(l=>l.stats.peers.filter(r=>s.has(r.node)&&(t||r.oldest_seconds>2)));return{messages:ze(o.map(l=>Math.max(
0,...l.map(r=>r.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(l=>l.oldest_seconds))}}function Va(e,t,n,s){let{overview:o,rates:l}=t,r=`${wt(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let _=o.nodes.map(({name:S,report:k})=>(1-(k?.budget_used??0))/(l.get(S)?.filling??0)),y=Math.min(..._);return[`${r}, for ${Be(n.oldestMs)}`,
y<7*86400?`There is room for ${Be(1e3*y)}`:"They go when it is back"]}if(n.messages>0)return[r,s>0?`Caught up in ${Be(1e3*n.messages/s)}`:"They are not getting fewer"];let a=ze(e.members.map(_=>l.get(
_.name)?.received??0)),u=`${wt(ze(cs(e.members).map(_=>_.stats.connections)),"client")} \xB7 ${Qe(a)} messages/s`,d=o.nodes.filter(_=>!vt(_)&&_.site===o.nodes.find(y=>y.name===o.node)?.site),m=cs(d).flatMap(
_=>_.sites).find(_=>_.name===e.site&&_.line)?.line,g=ze(d.map(_=>l.get(_.name)?.lines.get(e.site)??0));return[u,m?`Line: ${Be(m.round_trip_ms)} \xB7 ${uo(g)}/s`:""]}var Qf=24,Zf=700;function Wa(){let[e,t]=po();return c("div",{ref:e,class:"picture",children:t>0&&c(ed,{width:t})})}function ed({width:e}){let{overview:t,rates:n}=Ae(),s=Ja(t,e-2),o=td(s.boxes),l=s.islands.
find(a=>a.isHome),r=(a,u)=>ze(a.members.map(d=>Math.max(...u.members.map(m=>n.get(d.name)?.sent.get(m.name)??0))));return c("svg",{width:e,height:s.height+2,viewBox:`-1 -1 ${e} ${s.height+2}`,"aria-la\
bel":"The nodes and their links",children:[l&&s.islands.filter(a=>a!==l).map(a=>c(sd,{from:o.get(l.id),to:o.get(a.id),isCut:a.isAway,there:r(l,a),back:r(a,l)},a.id)),s.islands.map(a=>c(nd,{island:a,box:o.
get(a.id)},a.id)),s.islands.map(a=>c(od,{island:a,boxes:o},a.id)),s.islands.flatMap(({members:a})=>a.map(u=>c(ld,{member:u,box:o.get(u.name),isNamed:a.length<=zs},u.name)))]})}function td(e){let t=pt(
e),[,n]=G(1);return dt(()=>{let[s,o]=[t.current,performance.now()],l=matchMedia("(prefers-reduced-motion: reduce)").matches?1:Zf,r=requestAnimationFrame(function a(u){let d=1-(1-Math.min(1,Math.max(0,
u-o)/l))**3,m=(g,_=g)=>{let y=S=>_[S]+(g[S]-_[S])*d;return{x:y("x"),y:y("y"),width:y("width"),height:y("height")}};t.current=new Map([...e].map(([g,_])=>[g,m(_,s.get(g))])),n(o+d),d<1&&(r=requestAnimationFrame(
a))});return()=>cancelAnimationFrame(r)},[JSON.stringify([...e])]),t.current}function nd({island:e,box:t}){let n=Ae(),s=za(e,n),o=pt({at:0,messages:0,pace:0}),l=(performance.now()-o.current.at)/1e3;if(l>
3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/l}),!t)return null;let[r,a]=Va(e,n,s,o.current.pace),u=e.members.every(_=>_.state==="stopped")?"Stopped":"C\
ut off",d=e.isAway?u:n.overview.nodes.some(vt)?"This side":"The cluster",m=nn(n.overview).length>1,g=`${m?e.site:d}${m&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${wt(e.members.length,"node")}`;return c(
"g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[c("rect",{width:t.width,height:t.height,rx:"11"}),c("text",{class:"title",x:"18",y:"28",children:g}),
c("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:r}),c("text",{x:"18",y:"64",children:a})]})}function sd({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let l=(d,m)=>Math.
abs(d.y-m.y)<d.height/2?{x:d.x+(m.x>d.x?d.width:0),y:d.y+d.height/2}:{x:d.x+d.width/2,y:d.y+(m.y>d.y?d.height:0)},[r,a]=[l(e,t),l(t,e)],u=`translate(${(r.x+a.x)/2} ${(r.y+a.y)/2})`;return c("g",{class:n?
"line cut":"line",children:[c("line",{class:"wire",x1:r.x,y1:r.y,x2:a.x,y2:a.y}),n?c("g",{transform:u,children:[c("circle",{r:"13"}),c("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):c(ee,{children:[c(jl,{from:r,
to:a,rate:s}),c(jl,{from:a,to:r,rate:o})]})]})}function od({island:e,boxes:t}){let{rates:n}=Ae(),s=new Set(e.members.map(r=>r.name)),o=e.members.flatMap(({name:r,report:a})=>(a?.stats.peers??[]).filter(
u=>s.has(u.node)).map(u=>({name:r,peer:u,rate:n.get(r)?.sent.get(u.node)??0}))),l=()=>o.filter(({rate:r})=>r>0).sort((r,a)=>a.peer.sent_total-r.peer.sent_total).slice(0,Qf);return c("g",{class:s.size>
zs?"links many":"links",children:(s.size>zs?l():o).map(({name:r,peer:a,rate:u})=>{let[d,m]=[t.get(r),t.get(a.node)];return d&&m&&c("g",{children:[c("line",{class:`wire ${a.link}`,x1:d.x,y1:d.y,x2:m.x,
y2:m.y}),a.link==="direct"&&c(jl,{from:d,to:m,rate:u})]},`${r} ${a.node}`)})})}function jl({from:e,to:t,rate:n}){if(n<=0)return null;let s=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),[o,l]=[(e.y-t.y)*s,(t.x-e.
x)*s],r=n<3?60:n<100?30:n<3e3?15:7.5;return c("line",{class:"flow",x1:e.x+o,y1:e.y+l,x2:t.x+o,y2:t.y+l,"stroke-dasharray":`0 ${r}`})}function ld({member:e,box:t,isNamed:n}){let{overview:s,rates:o}=Ae(),
{name:l,report:r,state:a}=e,u=pt({hash:r?.stats.routes_hash,changes:r?.changes,rings:0,isSource:!1});if(r&&r.stats.routes_hash!==u.current.hash&&(u.current={hash:r.stats.routes_hash,changes:r.changes,
rings:u.current.rings+1,isSource:r.changes!==u.current.changes}),!t)return null;let d=t.width/2,m=a!=="alive"||e.silent||r?.faults.length||r?.stats.peers.some(y=>y.state==="alive"&&y.lag_ops>0),g=vt(e)?
"bad":m?"warn":r?"good":"plain",_=r?`${wt(r.stats.connections,"client")} \xB7 ${Qe(o.get(l)?.received??0)}/s`:a==="dead"?"no contact":a;return c("a",{href:$e("nodes",l),class:`node ${g}`,"data-name":l,
"data-state":a,children:[c("title",{children:`${l}: ${_}`})," ",c("g",{transform:`translate(${t.x} ${t.y})`,children:[u.current.rings>0&&c("circle",{class:u.current.isSource?"ring":"ring later",r:d},u.
current.rings),l===s.node&&c("circle",{class:"self",r:d+4}),c("circle",{class:"body",r:d}),n?c(ee,{children:[c("circle",{class:"core",r:d*.36}),c("text",{class:"name",y:d+20,children:Et(l).slice(0,20)}),
c("text",{y:d+35,children:_})]}):d>=9&&c("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(Et(l))?.[0]})]})]})}function Ua(){let{overview:e,rates:t}=Ae(),n=cs(e.nodes).map(l=>l.stats),s=[...t.values()],o=n.map(l=>l.queued+ze(l.peers.map(r=>r.unacked)));return c(ee,{children:[c(vn,{large:!0,of:[["Nodes reached",
`${e.nodes.filter(l=>!vt(l)).length} of ${e.nodes.length}`],["Clients",ke(ze(n.map(l=>l.connections)))],["Received a second",Qe(ze(s.map(l=>l.received)))],["Delivered a second",Qe(ze(s.map(l=>l.delivered)))],
["Messages waiting",ke(ze(o))]]}),c(Wa,{}),c(Lo,{}),c("div",{class:"columns",children:[c(rd,{}),c(id,{})]})]})}function Kl({member:e}){let t=vt(e)?"bad":e.state==="alive"?"good":"warn";return c(Ze,{tone:t,
children:e.state==="dead"?"no contact":e.state})}function rd(){let{overview:e,rates:t}=Ae(),n=nn(e).length>1,s=(l,r)=>Number(vt(r))-Number(vt(l))||l.name.localeCompare(r.name,"en",{numeric:!0}),o=l=>{
let[r,a]=[l.report?.stats,t.get(l.name)];return[c(ee,{children:[c(et,{name:l.name})," ",n&&c("small",{children:l.site})]}),c(Kl,{member:l}),r&&ke(r.connections),a&&Qe(a.received),a&&Qe(a.delivered),r&&
ke(r.queued)]};return c(ne,{title:"Nodes",children:c(ge,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(s).map(o),empty:""})})}function id(){let t=(Ce("events").data?.
events??[]).slice(-10).reverse().map(n=>[c("time",{children:On(n.at_ms)}),c(ee,{children:[n.node&&c("b",{children:Et(n.node)})," ",n.text]})]);return c(ne,{title:"Events",children:c(ge,{columns:["Time",
"Event"],rows:t,empty:"Nothing has happened yet."})})}function Ga({name:e}){let{overview:t,rates:n}=Ae(),s=Ce("cluster").data?.members.findLast(u=>u.name===e)?.sets??{},o=t.nodes.find(u=>u.name===e);if(!o)return c(ne,{title:e,children:c(de,{children:"The\
 cluster has no such node."})});let{report:l}=o,r=(l?.stats.peers??[]).map(u=>[c(et,{name:u.node}),u.via?c(ee,{children:["through ",c(et,{name:u.via})]}):u.link,u.rtt_ms===null?void 0:Be(u.rtt_ms),Qe(
n.get(e)?.sent.get(u.node)??0),ke(u.unacked)]),a=Object.entries(s).map(([u,{head:d,applied:m}])=>[u,m?.seq,d?.seq,c("code",{children:m?.hash.slice(0,16)})]);return c(ee,{children:[c(ne,{title:e,aside:c(
Kl,{member:o}),children:l?c(vn,{of:[["Site",o.site],["Version",l.stats.version],["Running for",Be(1e3*l.stats.uptime_seconds)],["Clients",ke(l.stats.connections)],["Sessions",ke(l.stats.sessions)],["F\
ilters",ke(l.stats.filters)],["Budget for backlogs",`${Math.round(100*l.budget_used)} % used`],["Its copy is on",l.copy&&c(et,{name:l.copy})],["Dropped in the last hour",Object.entries(l.dropped).map(
([u,d])=>`${ke(d)} ${u}`).join(", ")||"nothing"]]}):c(de,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),c(Lo,{node:e}),c("div",{class:"columns",children:[c(ne,{title:"Its busiest \
and troubled links",children:c(ge,{columns:["To","Link","#Round trip","#Sent/s","#Waiting"],rows:r,empty:"None is known."})}),c(ne,{title:"Its changes, as they are applied here",children:[c(ge,{columns:[
"Set","#Applied","#Newest","Hash"],rows:a,empty:"None is known."}),l&&c(de,{children:["Hash of all its routes: ",c("code",{children:l.stats.routes_hash?.slice(0,16)})]})]})]})]})}var Do=200,Yl=["client","user","address"];function Xa(){return c(ee,{children:[c(ad,{}),c("div",{class:"columns",children:[c(cd,{}),c(ud,{})]})]})}function ad(){let[e,t]=G({client:"",username:"",address:"",
topic:""}),n=Wt(e),{data:s,error:o}=Ce(n.topic?yt("access",n):null,5e3),l=(r,a)=>c(Oe,{label:r,value:e[a],set:u=>t({...e,[a]:u})});return c(ne,{title:"May this client do that?",aside:c("a",{href:$e("c\
onfig"),children:"Change the rules"}),children:[c("div",{class:"row",children:[l("Topic or filter","topic"),l("Client identifier","client"),l("User","username"),l("Address","address")]}),c(st,{text:o?.
message}),s?c("ul",{class:"verdicts",children:s.decisions.map(({action:r,allowed:a,reason:u,rule:d})=>c(wn,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${r}:`,children:[u," ",d&&c("code",{children:d})]},
r))}):c(de,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function cd(){let{data:e,refresh:t}=Ce(`users?limit=${Do}`,5e3),[n,s]=G(""),[o,l]=G(""),r=async()=>{await ve(
"POST","users",{name:n,password:o}),s(""),l(""),t()},a=u=>c(Le,{confirm:`Remove ${u}?`,run:()=>ve("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return c(ne,{title:"Users on \
all nodes",children:[c("div",{class:"row",children:[c(Oe,{label:"Name",value:n,set:s}),c(Oe,{label:"Password",type:"password",value:o,set:l}),c(Le,{primary:!0,disabled:!n||!o,run:r,children:"Add"})]}),
c(ge,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&c(de,{children:["These are the first ",Do,": ",c(
"code",{children:"rumormq users list"})," has all."]})]})}function ud(){let{data:e,refresh:t}=Ce(`bans?limit=${Do}`,5e3),[n,s]=G(Yl[0]),[o,l]=G(""),r=async()=>{await ve("POST","bans",{[n]:o}),l(""),t()},
a=u=>{let d=Yl.find(g=>u[g]!==null)??"client",m=u.until_ms?`for ${Be(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Mt(u.since_ms)}`;return[`${d} ${u[d]}`,[m,u.reason].filter(Boolean).join(": "),c(
Le,{run:()=>ve("DELETE",yt("bans",{[d]:u[d]??""})).then(t),children:"Lift"},u[d])]};return c(ne,{title:"Bans",children:[c("div",{class:"row",children:[c("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Yl.map(u=>c("option",{children:u},u))}),c(Oe,{label:"To be banned",value:o,set:l}),c(Le,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:r,children:"Ban"})]}),
c(ge,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&c(de,{children:["These are the first ",Do,": ",c("code",{children:"rumormq bans"})," has all."]})]})}function $o({text:e,base:t,disabled:n,applied:s}){let[o,l]=G(),r=d=>async()=>{let m=await ve("POST","config",{text:e,base:t,by:"the console",dry_run:d});l({text:e,answer:m,isApplied:!d}),d||s()},a=o?.
text===e&&!o.isApplied?o.answer:void 0,u=d=>({"+":"added","-":"removed"})[d.charAt(0)];return c(ee,{children:[c("div",{class:"row",children:[c(Le,{primary:!a,disabled:n,run:r(!0),children:"Check on al\
l nodes"},e),c(Le,{primary:!!a,disabled:!a,run:r(!1),children:"Apply"}),o?.isApplied&&c("output",{children:["Revision ",o.answer.revision," is in force"]})]}),a&&(a.difference?c("pre",{class:"differen\
ce",children:a.difference.trimEnd().split(`
`).map(d=>d.startsWith("@@")?"\u2026":d).map(d=>c("span",{class:u(d),children:d}))}):c(de,{children:"No line differs."})),c(us,{missing:o?.answer.missing})]})}var fd=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
pattern readwrite devices/%c/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["devices/#"]`;function qa(){let{overview:e}=Ae(),t=l=>c("span",{class:"names",children:l.map(r=>c(et,{name:r},r))}),n=e.differences.flatMap(({setting:l,values:r})=>r.map(([a,u])=>[c("code",{
children:l}),a,t(u)])),s=e.nodes.flatMap(({name:l,report:r})=>Object.entries(r?.bridges??{}).map(([a,u])=>[a,c(Ze,{tone:u?"good":"warn",children:u?"working":"away or behind"}),c(et,{name:l})])),o=e.nodes.
flatMap(({name:l,report:r})=>r?.faults.map(a=>c(wn,{tone:"bad",text:`${l}:`,children:a}))??[]);return c(ee,{children:[o.length>0&&c("ul",{class:"verdicts",children:o}),c("div",{class:"columns",children:[
c(ne,{title:"Differences between nodes",children:c(ge,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),c(ne,{title:"Bridges",children:c(ge,{columns:["Bridge","Stat\
e","Runs on"],rows:s,empty:"No bridge runs."})})]}),c(ne,{title:"One configuration for all nodes",children:c(cn,{children:c(dd,{})})})]})}function dd(){let{data:e,error:t,refresh:n}=Ce("config",5e3),[
s,o]=G();if(!e)return c(st,{text:t?.message});let{revision:l,lost:r,overridden:a}=e,{text:u,base:d}=s??{text:l?.text??"",base:l?.id??""};return c(ee,{children:[c(de,{children:[l?`Revision ${l.id} by ${l.
by}, ${Mt(l.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),r.map(m=>c("details",{children:[c("summary",{children:["The chan\
ge by ",m.by,", ",Mt(m.at_ms),", has lost against it"]}),c("pre",{children:m.text})]},m.id)),c(Oe,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:m=>o({text:m,base:d}),hint:fd,
lines:18}),c($o,{text:u,base:d,applied:()=>{o(void 0),n()}})]})}var pd=`SELECT clientid, topic, payload
FROM "#"`;function ja({sinks:e,saved:t}){let[n,s]=G(nn(Ae().overview).length===1),[o,l]=G(pd),[r,a]=G("#"),u=Wt(o),{latest:d,topics:m}=fs(r,n),g=[...m].filter(([,M])=>M.payload!==void 0).map(([M,{payload:b}])=>({
topic:M,payload:b})),_=d.map(({topic:M,payload:b,client:C,qos:T})=>({topic:M,payload:b,client:C,qos:T})),y=pt([]),S=new Map((_.length>0?_.toReversed():g).map(M=>[M.topic,M]));y.current=[...S.values()].
sort((M,b)=>(M.topic??"").localeCompare(b.topic??"")).slice(0,8);let{data:k}=tn(u,1500,async()=>{let M=y.current,b=await ve("POST","rules/test",{sql:u,messages:M});return b.mistake||a(b.filters.length===
1?b.filters[0]??"#":"#"),{...b,tried:M}}),P=k?.results.map(({rows:M,failure:b},C)=>[c(ee,{children:[c("b",{children:k.tried[C]?.topic}),c("br",{}),c("code",{children:k.tried[C]?.payload?.slice(0,200)})]}),
b?c("span",{class:"problem",children:b}):M?.length?M.map(T=>c("code",{class:"result",children:JSON.stringify(T,null,1).replace(/\n */g," ")})):c(Ze,{tone:"plain",children:"no row"})]);return c("div",{
class:"columns halves",children:[c("div",{class:"page",children:[c(Oe,{label:"Statement",value:o,set:l,lines:7}),c(st,{text:k?.mistake}),!n&&c("div",{class:"row",children:c(Le,{run:async()=>s(!0),children:"\
Listen to all sites"})}),c(md,{sql:o,sinks:e,disabled:!!k?.mistake,saved:t})]}),c(ge,{columns:["Live message","Its rows"],rows:P??[],empty:k?.mistake?"Its rows appear here.":"No message has come for i\
ts FROM yet."})]})}function md({sql:e,sinks:t,disabled:n,saved:s}){let{data:o,refresh:l}=Ce("config",5e3),[r,a]=G(""),[u,d]=G(),m=u??t[0]??"",g=e.includes("''")||e.endsWith("'")?JSON.stringify(e):`'''\

${e}'''`,_=`[[rule]]
name = ${JSON.stringify(r)}
sql = ${g}
to = ${JSON.stringify(m.split(/[\s,]+/).filter(Boolean))}
`,y=`${o?.revision?.text.trimEnd()??""}

${_}`.trimStart();return c(ee,{children:[c("div",{class:"row",children:[c(Oe,{label:"Name of the rule",value:r,set:a}),c(Oe,{label:"Its sinks",value:m,set:d})]}),t.length===0&&c(de,{children:"A rule n\
eeds a sink: add one under Config."}),c($o,{text:y,base:o?.revision?.id??"",disabled:n||!o||!r||!m,applied:()=>{a(""),l(),s()}})]})}function Ka(){let{data:e,refresh:t}=Ce("sinks?scope=cluster"),n=e?.rules.map(s=>[c("b",{children:s.name}),s.to.join(", "),ke(s.matched),ke(s.rows),ke(s.failed)]);return c(ee,{children:[c(ne,{title:"Wr\
ite a rule",children:c(cn,{children:c(ja,{sinks:e?.sinks.map(s=>s.name)??[],saved:t})})}),c("div",{class:"columns",children:[e?.sinks.map(s=>c(hd,{sink:s,changed:t},s.name)),c(ne,{title:"Rules",children:c(
ge,{columns:["Rule","To","#Matched","#Rows","#Failed"],rows:n??[],empty:"There is no rule yet."})})]})]})}function hd({sink:e,changed:t}){let[n,s]=G([]),o=a=>async()=>{s((await ve("POST",`sinks/${encodeURIComponent(
e.name)}`,{action:a})).letters),t()},l=e.kind?e.failing.length>0?c(Ze,{tone:"bad",children:"failing"}):c(Ze,{tone:"good",children:"ok"}):c(Ze,{tone:"warn",children:"not configured"}),r=({row:a,message:u})=>JSON.
stringify(a??{topic:u?.topic,payload:u?.payload}).slice(0,400);return c(ne,{title:`Sink ${e.name}`,aside:l,children:[c(vn,{of:[["Target",e.kind],["Written",ke(e.written)],["Waiting",e.waiting>0?`${ke(
e.waiting)}, for ${Be(e.oldest_ms)}`:"0"],["Dead letters",ke(e.dead_letters)]]}),e.last_error&&c(de,{children:["Last error, ",Mt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&c("div",
{class:"row",children:[c(Le,{run:o("show"),children:"Show dead letters"}),c(Le,{run:o("retry"),children:"Retry them"}),c(Le,{confirm:`Drop ${wt(e.dead_letters,"dead letter")} for good?`,run:o("discard"),
children:"Discard them"})]}),n.length>0&&c(ge,{columns:["Reason","Content"],rows:n.map(a=>[a.reason,c("code",{children:r(a)})]),empty:""})]})}var Ql=100;function Zl({entries:e,prefix:t,chosen:n,isOpen:s}){let o=[...Map.groupBy(e,([l])=>l.slice(t.length).split("/",1)[0]??"")];return o.sort(([l],[r])=>l<r?-1:1),c("ul",{class:"tree",children:[
o.slice(0,Ql).map(([l,r])=>c(gd,{level:l,entries:r,prefix:t,chosen:n,isOpen:s},l)),o.length>Ql&&c("li",{class:"note",children:["and ",o.length-Ql," more: narrow the filter"]})]})}function gd({level:e,
entries:t,prefix:n,chosen:s,isOpen:o}){let l=t.length===1&&t[0]?.[0]||n+e,[r,a]=G(),u=r??(o&&n.length<200||s.startsWith(`${l}/`)),d=t.find(([_])=>_===l)?.[1],m=t.filter(([_])=>_!==l),g=c("b",{children:l.
slice(n.length)||"(empty)"});return c("li",{children:[d&&c("a",{href:$e("topics",l),"aria-current":l===s,children:[g,c("code",{class:d.count>0?"fresh":void 0,children:d.payload?.slice(0,120)},d.count),
d.isRetained&&c("small",{children:"retained"})]}),m.length>0&&c("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[g,c("small",{children:wt(m.length,"topic")})]}),m.length>0&&u&&c(Zl,
{entries:m,prefix:`${l}/`,chosen:s,isOpen:o})]})}function Ya({topic:e}){let{overview:t,rights:n}=Ae(),[s,o]=G("#"),[l,r]=G(n.may_change&&nn(t).length===1),{topics:a,latest:u,error:d}=fs(Wt(s)||"#",l),m=u.slice(0,8).map(g=>[c("time",{children:On(g.at_ms)}),
c("a",{href:$e("topics",g.topic),children:g.topic}),c("code",{children:g.payload?.slice(0,200)})]);return c("div",{class:"columns",children:[c(ne,{title:"Topics",aside:c("small",{children:[wt(a.size,"\
topic")," seen"]}),children:[c("div",{class:"row",children:[c(Oe,{label:"Filter",value:s,set:o,hint:"#"}),c(Le,{run:async()=>r(!l),children:l?"Pause":"Subscribe"})]}),c(st,{text:d}),a.size===0&&c(de,{
children:"Nothing is published or retained here yet."}),c(Zl,{entries:[...a],prefix:"",chosen:e,isOpen:a.size<=60})]}),c("div",{class:"page",children:[c(_d,{chosen:e,topics:a}),c(ne,{title:"Latest mes\
sages",children:c(cn,{children:c(ge,{columns:["Time","Topic","Payload"],rows:m,empty:l?"None has come yet.":"Subscribe to see them."})})})]})]})}function _d({chosen:e,topics:t}){let[n,s]=G(e),[o,l]=G(
""),[r,a]=G(!1);dt(()=>s(e),[e]);let u=Wt(n),d=t.get(u),m=async()=>{let{matched:_,acknowledged:y}=await ve("POST","publish",{topic:n,payload:o,qos:1,retain:r});return y?_?"Published":"Published, but n\
obody subscribes":"Not acknowledged"},g=async()=>{await ve("DELETE",yt("retained",{topic:u})),t.delete(u)};return c(ne,{title:"One topic",aside:d?.atMs&&c("small",{children:["last value ",Mt(d.atMs)]}),
children:[c(Oe,{label:"Topic",value:n,set:s,hint:"Choose one in the tree, or type it"}),d?.payload!==void 0&&c("pre",{children:li(d.payload)}),u&&c(yd,{topic:u}),c(Oe,{label:"Payload",value:o,set:l,lines:2}),
c("div",{class:"row",children:[c(Le,{primary:!0,disabled:!n,run:m,children:"Publish"}),c("label",{class:"check",children:[c("input",{type:"checkbox",checked:r,onChange:()=>a(!r)})," Retain"]}),d?.isRetained&&
c(Le,{confirm:`Clear the retained message of ${u}?`,run:g,children:"Clear the retained message"})]})]})}function yd({topic:e}){let{data:t,error:n}=Ce(yt("match",{topic:e})),s=Ce(yt("search",{text:e,limit:12}),
1e4).data,o=l=>({filter:r,nodes:a})=>[c("code",{children:r}),c("span",{class:"names",children:[a.map(u=>c(et,{name:u},u)),l&&c(Ze,{tone:"warn",children:"waits"})]})];return c(ee,{children:[c("h3",{children:"\
A publish would reach"}),c(st,{text:n?.message}),t&&c(ge,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: no filter matches it."}),c("p",{class:"n\
ames",children:[s?.clients.length?c("small",{children:"Clients:"}):null,s?.clients.map(({client:l})=>c("a",{href:$e("clients",l),children:l},l)),s?.more&&"and more"]})]})}var wd=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["access","Access","M6 11h12v9H6\
zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"]],Qa={sinks:"rules",config:"config",bridges:"config"};function vd(){
let[e,t]=ri(),n=pt(void 0),s=pt(null),{data:o,error:l,refresh:r}=tn("overview",1e3,async()=>(n.current=ii(n.current,await ve("GET","overview?wait_ms=100")),n.current)),a=Ce(o?"rights":null,3e4);dt(()=>{
o&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),dt(()=>{document.title=`${l||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,l]);let u=e===
"token"||l?.status===401;return c(ee,{children:[c("nav",{"aria-label":"Pages",children:[c("a",{class:"brand",href:"#/",children:["RumorMQ",o&&c("small",{children:["seen from ",Et(o.overview.node)]})]}),
wd.map(([d,m,g])=>c("a",{href:$e(d),"aria-current":d===(e==="nodes"?"":e)?"page":void 0,children:[c("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:c("path",{d:g})}),m]},d)),a.data&&c("a",{class:"\
rights",href:$e("token"),children:a.data.may_change?"Admin":"Guest: give a token"})]}),c("main",{ref:s,tabIndex:-1,children:[c(Sd,{overview:o?.overview,error:l,isWhole:e===""}),u&&c(xd,{rights:a.data,
error:l,changed:()=>{r(),a.refresh()}}),!u&&o&&a.data&&c(gl.Provider,{value:{...o,rights:a.data},children:c("div",{class:l?"page stale":"page",children:c(bd,{page:e,subject:t})})})]})]})}function bd({
page:e,subject:t}){switch(e){case"nodes":return c(Ga,{name:t},t);case"clients":return t?c(mi,{id:t},t):c(pi,{});case"topics":return c(Ya,{topic:t});case"rules":return c(Ka,{});case"access":return c(Xa,
{});case"config":return c(qa,{});default:return c(Ua,{})}}function Sd({overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],l=!t&&!s&&e?.nodes.every(d=>d.report),r=s?.critical||t?.status===
0?"bad":s?"warn":l?"good":"plain",a=t?.status===401?"This cluster asks for a token.":t?.message??e?.summary??"Asking the node\u2026",u=d=>c(ee,{children:[d.advice.split("`").map((m,g)=>g%2?c("code",{children:m}):
m)," ",Qa[d.subject]&&c("a",{href:$e(Qa[d.subject]??""),children:"Look into it"})]});return c("header",{class:`banner ${r} ${n?"":"small"}`,children:[c("h1",{"aria-live":"polite",children:a}),t?.status===
0&&c("p",{children:"The data below is from before. Check the node, or open the console of another one."}),s&&n&&c("p",{children:u(s)}),o.length>0&&n&&c("details",{children:[c("summary",{children:[o.length,
" more"]}),c("ul",{class:"verdicts",children:o.map(d=>c(wn,{tone:d.critical?"bad":"warn",text:d.text,children:u(d)}))})]})]})}function xd({rights:e,error:t,changed:n}){let[s,o]=G(""),l=r=>{as.set(r),o(
""),n()};return c(ne,{title:"Token",children:[c(de,{children:[e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ","A token stays in this ta\
b."]}),c("form",{class:"row",onSubmit:r=>{r.preventDefault(),l(s)},children:[c(Oe,{label:"Token",type:"password",value:s,set:o}),c("button",{type:"submit",class:"primary",children:"Use it"}),as.get()&&
c("button",{type:"button",onClick:()=>l(""),children:"Forget it"})]}),c(st,{text:as.get()&&(t?.message??e?.reason)})]})}zr(c(vd,{}),document.getElementById("console")??document.body);
