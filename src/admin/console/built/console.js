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
var me,ai,_u,Tn,Pr,ko,ci,bo,ui,Nr,Cr,fi,Xs=Symbol.for("pv"),xo={},To=[],yu=/^m(i|n|o|s|text|space)$/,mi=Array.isArray,pi=To.slice,Wn=Object.assign;function Jn(e){e&&e.parentNode&&e.remove()}function wo(e,t,n,s,o){var r={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Xs,__v:o||++ai,__i:-1,__u:0};return!o&&me.vnode&&me.vnode(r),r}function j(e){return e.children}function vo(e,t){this.props=e,this.context=t,this.__g=0}function Vn(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Vn(e.__,e.__i+1)}function Ar(e){(8&e.__g||(e.__g|=8,Tn.push(e),ko++))&&Pr==me.debounceRendering||((Pr=me.debounceRendering)||queueMicrotask)(di)}function di(){
try{for(var e,t,n,s,o,r,l,a=1;Tn.length;)if(me.__k&&me.__k(),Tn.length>a&&Tn.sort(ci),e=Tn.shift(),a=Tn.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,r=[],l=[],(n=Wn({constructor:Xs},t)).__v=t.__v+1,
me.vnode&&me.vnode(n),Lr(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,r,s||Vn(t),32&t.__u,l),n.__v=t.__v,n.__.__k[n.__i]=n,yi(r,n,l),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(ko=Tn.length)&&(Pr||queueMicrotask)(di)}}function hi(e,t,n,s,o,r,l,a,u,m,p){var h,y,_,x,k,v,T,w=s.__k||To;for(mi(t)||(t=[t]),u=bu(n,t,w,u,
v=t.length),h=0;h<v;h++)(_=n.__k[h])!=null&&(y=~_.__i&&w[_.__i]||xo,_.__i=h,T=Lr(e,_,y,o,r,l,a,u,m,p),x=_.__e,(y.ref!=_.ref||8&y.__u)&&(y.ref&&Rr(y.ref,null,_,y),_.ref&&p.push(_.ref,_.__c||x,_)),k=k||
x,!(4&_.__u)||_.__v&&u&&u==y.__e&&typeof _.type=="function"?typeof _.type=="function"&&T!==void 0?u=T:x&&(u=x.nextSibling):u=gi(_,u,e,!y.__v),y.__&&(y.__=y.__e=null),_.__u&=-21);return n.__e=k,u}function bu(e,t,n,s,o){
var r,l,a,u,m,p,h,y,_,x=n.length,k=x,v=0,T=0,w=e.__k=Array(o);for(r=0;r<o;r++)(l=t[r])!=null&&typeof l!="boolean"&&typeof l!="function"?(typeof l!="object"||l.constructor===String?l=w[r]=wo(null,l):mi(
l)?l=w[r]=wo(j,{children:l}):l.constructor===Xs&&l.__b?l=w[r]=wo(l.type,l.props,l.key,l.ref,l.__v):w[r]=l,u=r+v,l.__=e,l.__b=e.__b+1,a=null,~(m=l.__i=wu(l,n,u,k))&&(k--,(a=n[m])&&(a.__u|=2)),a&&a.__v?
(l.__u|=16,m==u-1?v--:m==u+1?v++:m!=u&&(m>u?v--:v++,T=1)):(~m||(o>x?v--:o<x&&v++),typeof l.type!="function"&&(l.__u|=4))):w[r]=null;if(T){for(p=[],h=[],r=0;r<o;r++)if((l=w[r])&&16&l.__u){for(v=0,y=p.length;v<
y;)p[_=v+y>>1]<l.__i?v=_+1:y=_;p[v]=l.__i,h[r]=v+1}for(v=p.length;r--;)h[r]&&(h[r]==v?v--:w[r].__u|=4)}if(k)for(r=0;r<x;r++)!(a=n[r])||2&a.__u||(a.__e==s&&(s=Vn(a)),Dr(a,a));return s}function gi(e,t,n,s){
var o,r,l,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(r=0;r<o.length;r++)(l=o[r])&&(l.__=e,t=gi(l,t,n,!1));return t}for(t&&!t.parentNode&&(t=Vn(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function wu(e,t,n,s){var o,r=e.key,l=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&r==null||u&&r==a.key&&l==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o}return-1}function ii(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function yo(e,t,n,s,o){var r,l;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||ii(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||ii(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(l=Cr[t]||(Cr[t]=vu(t)),(e.__a||(e.__a={}))[t]=Nr,r=t!=(t=t.replace(ui,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,l,r):e.removeEventListener(t,l,r));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function vu(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[bo]==null)t[bo]=Nr++;else if(t[bo]<this.__a[e])return;return n(me.event?
me.event(t):t)}}}function Lr(e,t,n,s,o,r,l,a,u,m){var p,h,y,_,x,k,v,T,w,C,E,F,L,Y,U,te,z,N,G=t.type;if(t.constructor!==Xs)return null;128&n.__u&&(u=32&n.__u,p=n.__c.__z)&&(t.__u|=u,h=r=[],p.nodeType==
8?a=So(p,r):r.push(p),a=r[0]||a),(p=me.__b)&&p(t);e:if(typeof G=="function"){y=l.length;try{if(T=t.props,w=(p=G.prototype)&&p.render,C=(p=G.contextType)&&s[p.__c],E=p?C?C.props.value:p.__:s,(_=n.__c)?
(t.__c=_,2&_.__g&&(_.__g|=1)):(w?t.__c=_=new G(T,E):(t.__c=_=new vo(T,E),_.constructor=G,_.render=ku),C&&C.sub(_),_.state||(_.state={}),_.__n=s,_.__g|=8,_.__h=[],_.__k=[]),w&&(_.__s||(_.__s=_.state),G.
getDerivedStateFromProps&&(_.__s==_.state&&(_.__s=Wn({},_.__s)),Wn(_.__s,G.getDerivedStateFromProps(T,_.__s)))),x=_.props,k=_.state,_.__v=t,n.__c){if(T!==x&&w&&!G.getDerivedStateFromProps&&_.componentWillReceiveProps&&
_.componentWillReceiveProps(T,E),t.__v==n.__v&&!(8&_.__g)||!(4&_.__g)&&_.shouldComponentUpdate&&_.shouldComponentUpdate(T,_.__s,E)===!1){t.__v!=n.__v&&(_.props=T,_.state=_.__s,_.__g&=-9),t.__e=n.__e,t.
__k=n.__k,t.__k.some(function(D){D&&(D.__=t)}),To.push.apply(_.__h,_.__k),_.__k=[],_.__h.length&&l.push(_),a=Vn(n);break e}_.componentWillUpdate&&_.componentWillUpdate(T,_.__s,E),w&&_.componentDidUpdate&&
_.__h.push(function(){_.componentDidUpdate(x,k,v)})}else w&&!G.getDerivedStateFromProps&&_.componentWillMount&&_.componentWillMount(),w&&_.componentDidMount&&_.__h.push(_.componentDidMount);_.context=
E,_.props=T,_.__P=e,_.__g&=-5,F=me.__r,L=w?1:25;do _.__g&=-9,F&&F(t),p=_.render(_.props,_.state=_.__s,_.context);while(8&_.__g&&--L);w&&(To.push.apply(_.__h,_.__k),_.__k=[]),_.state=_.__s,_.getChildContext&&
(s=Wn({},s,_.getChildContext())),w&&n.__c&&_.getSnapshotBeforeUpdate&&(v=_.getSnapshotBeforeUpdate(x,k)),Y=p&&p.type===j&&p.key==null?p.props.children:p,T.__P&&(p=a,o=(e=T.__P).namespaceURI,u=r=null,n.
props&&n.props.__P!=e&&(n.__k.some(function(D){D&&Dr(D,D)}),n.__k=null),a=n.__k&&Vn(n,0)),a=hi(e,Y,t,n,s,o,r,l,a,u,m),T.__P&&(t.__e=null,a=p),t.__u&=-161,h&&h.some(Jn),_.__h.length&&l.push(_),1&_.__g&&
(_.__g&=-4)}catch(D){if(l.length=y,t.__v=null,u||r)if(D&&D.then){if(t.__u|=128|u,r){for(~(z=r.indexOf(a||void 0))||(z=r.length);(N=r[z-1])&&N.nodeType==8;)z--;for(;z<r.length;z++)if(N=r[z])if(r[z]=null,
U){if(N==te)break}else{if(N.nodeType!=8)break;N.data.startsWith("$s")&&(te=So(U=N))}}if(!U){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;U=a}(p=So(U=t.__c.__z||(t.__c.__z=U)))?(t.__e=U,a=p):t.
__e=a,a=a&&a.nextSibling}else r&&r.some(Jn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(q){q&&(q.__=t)}),D&&D.then||_i(t),(p=n.__c)&&p.__v!=t&&((t.__c=p).__v=t),me.__e(D,t,n)}}else a=
t.__e=Su(n.__e,t,n,s,o,r,l,u,m,e);return(p=me.diffed)&&p(t),a}function So(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.
data.startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function _i(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(_i))}function yi(e,t,n){for(var s=0;s<n.length;)Rr(n[s++],n[s++],n[s++]);me.__c&&me.__c(t,
e),e.some(function(o){try{e=o.__h,o.__h=[],e.some(function(r){r.call(o)})}catch(r){me.__e(r,o.__v)}})}function Su(e,t,n,s,o,r,l,a,u,m){var p,h,y,_,x,k,v,T,w=n.props||xo,C=t.props,E=t.type;if(E=="svg"?
o="http://www.w3.org/2000/svg":E=="math"?o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),r){for(p=0;p<r.length;p++)if((x=r[p])&&(E?x.localName==E:x.nodeType==3)){e=x,r[p]=
null;break}}if(!e){if(T=m.ownerDocument||document,!E)return T.createTextNode(C);e=T.createElementNS(o,E,C.is?C:m),a&&(me.__m&&me.__m(t,r),a=!1),r=null}if(E){if(m=E=="template"&&e.content||e,r=E=="text\
area"&&C.defaultValue!=null?null:r&&pi.call(m.childNodes),!a&&r)for(w={},p=0;p<e.attributes.length;p++)w[(x=e.attributes[p]).name]=x.value;for(p in w)x=w[p],p=="dangerouslySetInnerHTML"?y=x:p=="childr\
en"||p in C||p=="value"&&"defaultValue"in C||p=="checked"&&"defaultChecked"in C||yo(e,p,null,x,o);for(p in C)x=C[p],p=="children"?_=x:p=="dangerouslySetInnerHTML"?h=x:p=="value"?k=x:p=="checked"?v=x:a&&
typeof x!="function"||w[p]===x||yo(e,p,x,w[p],o);h?(a||y&&(h.__html==y.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(y&&(e.textContent=""),(E=="foreignObject"||o=="http://www.w3.or\
g/1998/Math/MathML"&&yu.test(E))&&(o="http://www.w3.org/1999/xhtml"),hi(m,_,t,n,s,o,r,l,r?r[0]:n.__k&&Vn(n,0),a,u),r&&r.some(Jn)),a&&E!="textarea"||(p="value",E=="progress"&&k==null?e.removeAttribute(
p):k==null||k===e[p]&&(E!="progress"||k)||yo(e,p,k,w[p],o),p="checked",v!=null&&v!=e[p]&&yo(e,p,v,w[p],o))}else w===C||a&&e.data==C||(e.data=C);return e}function Rr(e,t,n,s){try{typeof e=="function"?t?
t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){me.__e(o,n)}}function Dr(e,t,n){var s,o,r,l;if(me.unmount&&me.unmount(e),!(s=e.ref)||s.
current&&s.current!=e.__e||Rr(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){me.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(l=0;l<s.length;l++)s[l]&&Dr(s[l],t,typeof e.
type!="function"||n&&!e.props.__P);n||((s=e.__c)&&(s=s.__z)&&(o=So(s,r=[]))&&(s==e.__e&&r.some(Jn),Jn(o),Jn(s)),Jn(e.__e)),e.__e=e.__c=e.__=null}function ku(e,t,n){return this.constructor(e,n)}function bi(e,t){
var n,s,o,r;me.__&&me.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=wo(j,{children:[e]}),o=[],r=[],Lr(t,t.__k,s||xo,xo,t.namespaceURI,s?null:t.firstChild?pi.call(t.childNodes):
null,o,s?s.__e:t.firstChild,n,r),yi(o,t.__k,r),t.__k.props.children=null}function wi(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(r){this.props.value!=r.value&&
s.forEach(function(l){l.__g|=4,Ar(l)})},this.sub=function(r){s.add(r);var l=r.componentWillUnmount;r.componentWillUnmount=function(){s.delete(r),l&&l.call(r)}}),n.children}return t.__c="__cC"+fi++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}me={__e:function(e,t,n,s){for(var o,r,l;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((l=(r=o.constructor)&&r.getDerivedStateFromError)&&o.setState(r.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),l=1),l&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw ko=0,e}},ai=0,_u=function(e){return e!=null&&e.constructor===Xs},vo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Wn({},this.state)),typeof e=="function"&&(e=e(Wn({},n),this.props)),e&&(Wn(n,e),this.__v&&(t&&this.__k.push(t),Ar(this)))},vo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Ar(this))},vo.prototype.render=j,Tn=[],ko=0,ci=function(e,t){return e.__v.__b-t.__v.__b},bo=Symbol(),ui=/(PointerCapture)$|Capture$/i,Nr=0,Cr={},fi=0;var Pi,pt,vi,Or=Object.is,Eo=0,Ci=[],Mo=[],Ze=me,Si=Ze.__r,ki=Ze.diffed,xi=Ze.__c,Ti=Ze.unmount;function Gs(e){var t=Pi++;Ze.__h&&Ze.__h(pt,t,Eo||e),Eo=0;var n=pt.__H||(pt.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function J(e){return Eo=1,xu(Li,e)}function xu(e,t,n){var s,o=Gs(2);return o.t=e,o.__c||(o.__=[n?n(t):Li(void 0,t),function(r){var l=(o.__N||o.__)[0],a=o.t(l,r);Or(l,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=pt,pt.__f||(pt.__f=!0,pt.shouldComponentUpdate=(s=pt.shouldComponentUpdate,function(r,l,a){var u=this.__H;if(!u)return!0;var m=!1,p=this.props!=r;if(u.__.some(function(y){
y.__N&&(m=!0,Or(y.__[0],y.__N[0])||(p=!0))}),s){var h=s.call(this,r,l,a);return m?h||p:h}return!m||p}))),o.__}function dt(e,t){var n=Gs(3);!Ze.__s&&Fr(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,pt.__H.__h.push(
n))}function Po(e,t){var n=Gs(4);!Ze.__s&&Fr(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,pt.__h.push(n))}function wt(e){return Eo=5,Ks(function(){return{current:e}},[])}function Ks(e,t){var n=Gs(7);return Fr(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Ai(e){var t=pt.context[e.__c],n=Gs(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(pt)),t.props.value):e.__}function Ni(e){for(var t,n=[],s=function(){try{Us(t)}catch(o){e?Ze.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=Mo.shift();)s();Mo=n}function Tu(){var e;do for(Ni(1);e=Ci.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Us),t.__h.some($r),t.__h=[]}catch(n){t.__h=[],Ze.__e(n,e.__v)}}while(Mo.length)}Ze.__k=Ni,Ze.__r=function(e){Si&&Si(e);var t=e.__c,n=t.__H;n&&(pt==t?t.__h=[]:(n.
__h.some(Us),n.__h.some($r)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),pt=t,Pi=0},Ze.diffed=function(e){ki&&ki(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Mi(Ci.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),pt=null},Ze.__c=function(e,t){t.some(function(n){try{n.__h.some(Us),n.__h=n.__h.filter(function(s){return!s.__||$r(s)})}catch(s){n.__h=[function(){throw s}]}}),
xi&&xi(e,t)},Ze.unmount=function(e){Ti&&Ti(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,Mi(
Mo.push(o))}else Us(o)}catch(r){t=r}}),s.__H=void 0,t&&Ze.__e(t,s.__v))};var Ei=typeof requestAnimationFrame=="function";function Eu(e){var t=function(){clearTimeout(n),Ei&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Ei&&requestAnimationFrame(t)}function Mi(e){e!=1&&vi==Ze.requestAnimationFrame||((vi=Ze.requestAnimationFrame)||Eu)(Tu)}function Us(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function $r(e){e.__c=e.__()}function Fr(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!Or(n,e[s])})}function Li(e,t){return typeof t=="function"?t(e):t}var bs=class extends Error{constructor(n,s){super(s);this.status=n}status},ws={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function rt(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function Ri(e,t,n,s){let o={"Content-Type":"application/json"};ws.get()&&(o.Authorization=
`Bearer ${ws.get()}`);let r={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},l=await fetch(`api/v1/${t}`,r).catch(()=>{throw new bs(0,"The node does not answer.")});if(l.
ok)return l;let a=await l.json().catch(()=>{});throw a?.error?new bs(l.status,a.error):l.status>=502?new bs(0,"The node does not answer its proxy."):new bs(l.status,`A proxy refuses this with status ${l.
status}.`)}async function ie(e,t,n){return(await Ri(e,t,n)).json()}async function Di(e,t,n,s){let o=(await Ri("POST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),r="";for(let l=await o?.
read();l&&!l.done;l=await o?.read()){let a=(r+l.value).split(`

`);r=a.pop()??"";for(let u of a){let[,m,p]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];m&&p&&s(m,JSON.parse(p))}}}var Mu=new Intl.NumberFormat("en"),Pu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),Cu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),Ve=e=>e.
reduce((t,n)=>t+n,0),ee=e=>Mu.format(Math.round(e)),et=e=>Pu.format(e<10?Math.round(e*10)/10:Math.round(e)),Oi=e=>Cu.format(e),pn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:e,ze=(e,t)=>`${ee(e)} ${t}${e===
1?"":"s"}`,dn=e=>e<1e3?`${Math.round(e)} B`:`${et(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,zn=e=>new Date(e).toLocaleTimeString("en-GB"),Mt=e=>`${Be(Math.max(1e3,Date.now()-e))} ago`;function Be(e){
let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${et(s==="s"?Math.round(e/1e3):s==="ms"?e:Math.round(e/n))} ${s}`}function ht(e){let[t=e,n=e]=e.split(
"@");return t==="rumormq"?n:t}function vs(e){let t=e.slice(0,5).map(ht).join(", ");return e.length>5?`${t} and ${ze(e.length-5,"other")}`:t}function $i(e){try{let t=!/\d{16}/.test(e);return e.startsWith(
"{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var Ir=e=>new Promise(t=>setTimeout(t,e));function Pt(e,t,n){let[s,o]=J({}),[r,l]=J(0);return dt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
m=>({data:u.status?void 0:m.data,error:u}))),await Ir(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,r]),{...e===null?{}:s,refresh:()=>l(a=>a+1)}}function De(e,t=2e3){return Pt(e,t,()=>ie(
"GET",e??""))}function Ct(e){let[t,n]=J(e);return dt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function Xn(e){let t=`${location.pathname} ${e}`,[n,s]=J(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[n,r=>{s(r),sessionStorage.setItem(t,JSON.stringify(r))}]}function Ss(e,t){let[n,s]=J(""),[o,r]=J(0),[l,a]=J([]),u=wt(t);u.current=t,dt(()=>{if(s(""),r(0),a([]),!e)return;let p=new AbortController,
h=[],y=0,_=setInterval(()=>{h.length>0&&u.current(h.splice(0)),r(y)},250),x=(k,v)=>{if(k==="trace"&&s(""),(k==="trace"||k==="missing")&&a(v.missing??[]),k!=="event")return;let T=v;T.event==="lost"?y+=
Number(T.details?.events??1):h.length<5e3?h.push(T):y+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await Di("trace?scope=cluster",{...e,seconds:120},p.signal,x).catch(async k=>{p.signal.
aborted||s(k.message),await Ir(3e3)}),await Ir(200)})(),()=>{p.abort(),clearInterval(_)}},[JSON.stringify(e)]);let m=[o>0&&`The trace has left out ${ze(o,"event")} that came too fast.`,l.length>0&&`Th\
e trace has nothing from ${vs(l.map(({node:p})=>p))}.`];return n||m.filter(Boolean).join(" ")}function Fi(){let[e,t]=J(location.hash);Po(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var Fe=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function Co(){let e=wt(null),[t,n]=J(0);
return dt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var Br=wi(null);function we(){let e=Ai(Br);if(!e)throw new Error("a page is shown before the first answer");return e}var vt=e=>e.state==="dead"||e.state==="stopped",ks=e=>e.flatMap(t=>t.report??[]),rn=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function Ii(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:r}of t.nodes){let l=n.get(o);if(!r||l?.stats.incarnation!==
r.stats.incarnation)continue;let a=r.stats.uptime_seconds>l.stats.uptime_seconds?Au(l,r):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function Au(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=l=>Math.max(0,(l(t)??0)-(l(e)??1/0))/n,o=l=>s(a=>a.stats.peers.find(u=>u.node===l)?.sent_total),r=l=>s(a=>Ve(a.sites.filter(u=>u.name===l).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(l=>Ve(l.stats.received_total)),delivered:s(l=>Ve(l.stats.delivered_total)),sent:new Map(t.stats.peers.map(l=>[l.node,o(l.node)])),lines:new Map(t.sites.map(l=>[l.name,r(l.name)])),filling:s(
l=>l.budget_used)}}var Nu=Symbol.for("pv"),Lu=0;function i(e,t,n,s,o,r){t||(t={});var l,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?l=t[a]:u[a]=t[a];var m={type:e,props:u,key:n,ref:l,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Nu,
__v:--Lu,__i:-1,__u:0};return(o||r)&&(m.__source=o,m.__self=r),me.vnode&&me.vnode(m),m}function ne({title:e,aside:t,children:n}){return i("section",{class:"card",children:[i("header",{children:[i("h2",{children:e}),t]}),n]})}function tt({tone:e,children:t}){return i("span",{class:`badge\
 ${e}`,children:t})}function X({children:e}){return i("p",{class:"note",children:e})}function Ne({text:e}){return e?i("p",{class:"problem",role:"alert",children:e}):null}function En({tone:e,text:t,children:n}){
return i("li",{class:`verdict ${e}`,children:[i("strong",{children:t})," ",n]})}function Mn({large:e,of:t}){return i("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>i("div",{children:[i("dt",{
children:n}),i("dd",{children:s??"\u2013"})]},n))})}function _e({columns:e,rows:t,empty:n}){if(t.length===0)return i(X,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"n\
umber":void 0}));return i("table",{children:[i("thead",{children:i("tr",{children:s.map(({title:o,kind:r})=>i("th",{class:r,children:o},o))})}),i("tbody",{children:t.map(o=>i("tr",{children:s.map(({title:r,
kind:l},a)=>i("td",{class:l,"data-title":r,children:i("span",{children:o[a]??"\u2013"})},r))}))})]})}var Bi=e=>`field-${e.toLowerCase().replace(/\W+/g,"-")}`;function Le({label:e,name:t,value:n,set:s,
hint:o,type:r,lines:l,isWide:a}){let u=Bi(t??e),m={id:u,value:n,placeholder:o,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},p=h=>s(h.target.value);return i("div",{class:a||l?"field wide":"fie\
ld",children:[i("label",{for:u,children:e}),l?i("textarea",{...m,rows:l,onInput:p}):r?i("input",{...m,type:"password",onInput:p}):i("input",{...m,onInput:p})]})}function Hr({label:e,name:t,value:n,set:s,
options:o}){let r=Bi(t??e);return i("div",{class:"field",children:[i("label",{for:r,children:e}),i("select",{id:r,value:n,onInput:l=>s(l.currentTarget.value),children:[o.every(([l])=>l!==n)&&i("option",
{children:n}),o.map(([l,a])=>i("option",{value:l,children:a},l))]})]})}function pe({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:r}=we(),[l,a]=J({}),u=()=>{t&&!window.confirm(t)||(a({busy:!0}),
e().then(m=>a(typeof m=="string"?{said:m}:{}),m=>a({error:m.message})))};return i(j,{children:[i("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||l.busy||!r.may_change,onClick:u,children:o}),
l.busy&&i("output",{class:"late",children:"Waiting for the answer\u2026"}),l.said&&i("output",{children:l.said}),i(Ne,{text:l.error})]})}function hn({children:e}){return we().rights.may_change?e:i(X,{
children:[i("a",{href:Fe("token"),children:"Give the admin token"})," to see this."]})}function nt({name:e}){return i("a",{href:Fe("nodes",e),title:e,children:ht(e)})}function Bt({missing:e}){return e?.
length?i(X,{children:["No answer from ",vs(e.map(({node:t})=>t)),"."]}):null}var Ht=1e3,gn=65536,Hi=200;function Kt(e,t){let n=e.payload_size??0;return{text:e.payload??"",size:n,isCut:n>t}}function ln({text:e,size:t,isCut:n}){let[s,o]=J(!1),r=e.length>Hi;return i(j,{children:[
i("code",{children:s?e:pn(e,Hi)}),n&&t&&(s||!r)&&i("small",{children:[" \u2026 cut: the whole has ",dn(t)]}),r&&i("button",{type:"button",class:"link","aria-expanded":s,onClick:()=>o(!s),children:s?"l\
ess":t?`more of ${dn(t)}`:"more"})]})}var Jr=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),Ji=e=>Jr(e)[0]==="$SYS",Un=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function Gn(e,t){let[n,s]=[Jr(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),r=o<0?n:n.slice(0,o);return(o<0?s.length===r.length:s.length>=r.length)&&r.every((l,a)=>l==="+"||l===s[a])}function Wi(e,t){let n=o=>{
let r=o.split("/"),l=Jr(e).map((a,u)=>a==="#"?r.slice(u).join("/"):a==="+"?r[u]??"":a);return Ru(l.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).
sort((o,r)=>o.edits-r.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function Ru(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let r=0;r<
t.length;r++)o.push(Math.min((n[r]??0)+ +(e[s]!==t[r]),(n[r+1]??0)+1,(o[r]??0)+1));n=o}return n.at(-1)??0}function Wr({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(o,r,l)=>typeof o=="number"?Number.isFinite(o)?[[r,o]]:[]:typeof o!="objec\
t"||o===null||Array.isArray(o)||l===8?[]:Object.entries(o).flatMap(([a,u])=>s(u,`${r}.${a}`,l+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Ao(e,t,n){
let[s,o]=[Math.floor(n/1e3),Wr(t)],r=e.at(-1)?.[0]??0;o.length===0||s<r||(s===r&&e.pop(),e.push([s,Object.fromEntries(o.slice(0,6))])>60&&e.shift())}var Vi=3e3,No=1e3,Du="This node has no values below $SYS, because its sys_interval is 0.";function Lo(e,t,n=""){let{rights:s}=we(),o=Ks(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,r]=J(0),
l=k=>{let v=o.topics.get(k)??{count:0,isRetained:!1,points:[]};return o.topics.delete(k),o.topics.set(k,v).size>Vi&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),v},a=(k,v,T)=>Ao(
Object.assign(k,{payload:v,atMs:T}).points,v,T),u=e&&JSON.stringify([e,n]),m=Pt(u,3e4,async()=>{let k={filter:e??"",text:n,limit:No};if(!s.may_change){let{topics:C,total:E}=await ie("GET",rt("retained\
/topics",k));for(let F of C)l(F).isRetained=!0;return E}let v=rt("retained/messages",{...k,payload:Ht}),{messages:T,total:w}=await ie("GET",v);for(let C of T){let E=Object.assign(l(C.topic),{isRetained:!0});
(E.count===0||!t)&&a(E,Kt(C,Ht),Date.now()-(C.age_ms??0))}return w}),p=Pt(e&&Ji(e)?e:null,1e4,async()=>{let{values:k,missing:v}=await ie("GET","system-topics?scope=cluster");for(let[T,w]of Object.entries(
k))Gn(e??"",T)&&a(l(T),{text:w,size:w.length,isCut:!1},Date.now());return{missing:v,isOff:!("$SYS/broker/version"in k)}}),h=Pt(t?null:u,5e3,async()=>{let k=rt("top-topics",{scope:"cluster",seconds:2,limit:No}),
{topics:v,unlisted_max:T}=(await ie("GET",k)).by_messages;for(let{topic:w,count:C}of v)Gn(e??"",w)&&Un(w,n)&&(l(w).count+=C);return{isPartial:T>0}}),y=Ss(t&&e?{topic:e,payload:Ht}:null,k=>{let v=k.filter(
w=>w.event==="published");for(let w of v){let{topic:C="",retain:E,payload_size:F}=w;if(!o.topics.has(C)&&!Un(C,n))continue;let L=l(C);a(L,Kt(w,Ht),Date.now()),Object.assign(L,{count:L.count+1,isRetained:E?
F!==0:L.isRetained})}let T=v.filter(w=>Un(w.topic??"",n));o.latest=[...T.slice(-8).reverse(),...o.latest].slice(0,8),r(w=>w+1)}),_=m.data??0,x=[_>No&&`Of ${ee(_)} retained topics, these are the first ${ee(
No)}.`,o.hasForgotten&&`The page keeps the ${ee(Vi)} topics that it has seen last.`,h.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(k=>typeof k=="string");
return{...o,isCounted:h.data!==void 0,gaps:x,missing:p.data?.missing,error:(m.error??p.error)?.message??(p.data?.isOff?Du:y)}}var Ou=3e3;function zi(e,t,n,s,o){let{client:r,away:l,subscriptions:a,incidents:u}=e,m=u.find(E=>E.kind!=="denied"),p=m?`It was ${m.kind} ${Mt(m.at_ms)}: ${m.reason}.`:"";if(!r&&l)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${ht(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!r)return[{tone:"bad",text:"It has no session.",advice:p||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let h=[],y=(E,F,L)=>h.push({tone:E,text:F,advice:L}),_=ze(r.queued+r.inflight,"message");r.connected?e.oldest_ms>Ou&&y("wa\
rn","It is far behind.",`It has not acknowledged ${_}, the oldest for ${Be(e.oldest_ms)}. It reads too slowly, or hangs.`):y("warn","It is not connected.",`${p} Its session keeps ${_}.`);let x=u.find(
E=>E.kind==="denied"&&E.at_ms>=(r.connected_ms??0)-1e3&&!a.some(({filter:F})=>E.reason.startsWith(`${F}: `)));x?y("bad","The access rules have denied a subscription.",`${x.reason}.`):a.length===0&&y("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&y("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:E,
denied:F}of n?[]:a.filter(L=>L.denied).slice(0,3))y("bad",`The access rules deny it ${/[+#]/.test(E)?"all or a part of ":""}${E}.`,`The reason: ${F}.`);let k=t.nodes.filter(vt).map(E=>E.name);k.length>
0&&y("warn","Some publishers may be beyond a cut.",`Messages from ${vs(k)} come when the cluster is whole again.`);let v=n?[n]:s,T=a.length>0&&a.length===r.subscriptions,w=a.filter(({filter:E})=>v?.every(
F=>!Gn(E,F)));n&&T&&w.length===a.length&&y("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let C=n?[]:w.filter(E=>!E.denied&&!E.filter.startsWith("$SYS"));o&&C.length>0&&
y("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:E}of o?[]:C.slice(0,3)){let F=Wi(E,s??[]);r.queued+r.inflight===0&&(F||w.
length===a.length&&k.length===0)&&y("warn",`Its filter ${E} matches no topic in use.`,F?`The nearest one is ${F}. Letter case and each slash count.`:"Nothing that it matches is retained, or was publis\
hed while this page looked.")}return h.length===0&&!v&&y("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),h.length===0&&y("good","Nothing is in it\
s way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),h}var Vr=50,Xi="";function Ui(){let[e,t]=J(Xi);Xi=e;let n=Ct(e),{data:s,error:o}=De(rt("search",{text:n,limit:Vr}),5e3),r=u=>i("a",{href:Fe("clients",u),children:u}),l=s?.clients.map(u=>[r(u.client),i(zr,
{client:u}),u.username,u.address,i(nt,{name:u.node}),ee(u.subscriptions),ee(u.queued+u.inflight)]),a=s?.away.map(([u,m])=>[r(u),i(tt,{tone:"bad",children:"beyond a cut"}),void 0,void 0,i(nt,{name:m})]);
return i(ne,{title:"Clients",children:[i(Le,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),i(Ne,{text:o?.message}),s&&i(_e,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...a??[],...l??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||a?.length===Vr)&&i(X,{children:["These are the first ",Vr,". Type more t\
o find others."]}),n&&!s?.clients.some(u=>u.client===n)&&i(X,{children:["A client that is refused or gone has no session:"," ",i("a",{href:Fe("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),i(Bt,{missing:s?.missing})]})}function zr({client:e}){return i(tt,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var $u=2048,Xr=20,Ro=e=>`clients/${encodeURIComponent(e)}`;function Gi({id:e}){let{overview:t}=we(),[n,s]=J(""),o=Ct(n),{data:r,error:l,refresh:a}=De(rt(`${Ro(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:m,
gaps:p}=Lo(r?.subscriptions.length?"#":null,!1);if(!r)return i(ne,{title:e,children:i(Ne,{text:l?.message})});let{client:h}=r,y=(k,v,T)=>async()=>(await ie(k,v,T),a(),"Done"),_=r.subscriptions.map(k=>[
i("code",{children:k.filter}),k.qos,k.denied?i(tt,{tone:"bad",children:/[+#]/.test(k.filter)?"denied, or in part":"denied"}):i(tt,{tone:"good",children:"allowed"})]),x=r.incidents.map(k=>[i("time",{children:zn(
k.at_ms)}),i(j,{children:[i("b",{children:[k.kind,":"]})," ",k.reason]}),i(nt,{name:k.node})]);return i(j,{children:[i(ne,{title:e,aside:i("div",{class:"row actions",children:[h&&i(zr,{client:h}),i(pe,
{disabled:!h?.connected,run:y("DELETE",`${Ro(e)}?scope=cluster&session=keep`),children:"Disconnect"}),i(pe,{disabled:!h,confirm:`End the session of ${e}? Its messages are dropped.`,run:y("DELETE",`${Ro(
e)}?scope=cluster`),children:"End the session"}),i(pe,{confirm:`Ban ${e} on all nodes?`,run:y("POST","bans",{client:e}),children:"Ban"})]}),children:[h&&i(Fu,{client:h}),i("ul",{class:"verdicts",children:zi(
r,t,o,m?[...u.keys()]:void 0,p.length>0).map(({tone:k,text:v,advice:T})=>i(En,{tone:k,text:v,children:T},v))}),i("div",{class:"question",children:i(Le,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),i(Bt,{missing:r.missing})]}),i("div",{class:"columns",children:[i("div",{class:"page",children:[i(ne,{title:"Subscriptions",children:[i(_e,{columns:["F\
ilter","QoS","Access"],rows:_,empty:"None is known."}),h&&h.subscriptions>_.length&&i(X,{children:["These are the first ",_.length," of ",ee(h.subscriptions),"."]})]}),i(ne,{title:"Latest disconnects \
and refusals",children:i(_e,{columns:["Time","Reason","Node"],rows:x,empty:"None lately."})})]}),i(ne,{title:"Backlog",aside:h&&i("small",{children:[ee(h.inflight)," sent, ",ee(h.queued)," queued"]}),
children:i(hn,{children:r.away?i(X,{children:"Its node cannot be asked."}):i(Iu,{id:e,count:h?h.inflight+h.queued:0})})})]}),i(Bu,{id:e})]})}function Fu({client:e}){return i(Mn,{of:[["Node",i(nt,{name:e.
node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&Mt(e.connected_ms??
e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Be(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&i(nt,{name:e.copy})]]})}function Iu({id:e,count:t}){let s=(De(`${Ro(e)}\
/messages`,3e3).data?.messages??[]).map(o=>[i("a",{href:Fe("topics",o.topic),children:o.topic}),i(ln,{...Kt(o,$u)}),o.age_ms===null?void 0:Be(o.age_ms)]);return i(j,{children:[i(_e,{columns:["Topic","\
Payload","#Age"],rows:s,empty:"No message waits."}),s.length>0&&t>s.length&&i(X,{children:["These are the oldest ",s.length," of ",ee(t),"."]})]})}function Bu({id:e}){let[t,n]=J([]),[s,o]=J(!1),r=Ss(s||
!we().rights.may_change?null:{client:e,payload:Ht},u=>n(m=>[...u.filter(p=>p.event!=="found").reverse(),...m].slice(0,Xr))),l=u=>[u.topic,u.filters,u.reasons,u.details?.why].flat().filter(Boolean).join(
" "),a=t.map(u=>[i("time",{children:zn(u.at_ms)}),i("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),i(j,{children:[i("code",{children:l(u)})," ",u.payload&&i(ln,{...Kt(u,Ht)},u.number)]})]);
return i(ne,{title:"Live trace",aside:i(pe,{run:async()=>o(!s),children:s?"Go on":"Pause"}),children:i(hn,{children:[i(Ne,{text:r}),i(_e,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has h\
appened yet."}),a.length===Xr&&i(X,{children:["These are the latest ",Xr,": ",i("code",{children:"rumormq trace"})," prints all."]})]})})}var Hu="uplot",Ju="u-hz",Wu="u-vt",Vu="u-title",zu="u-wrap",Xu="u-under",Uu="u-over",Gu="u-axis",jn="u-off",Ku="u-select",qu="u-cursor-x",ju="u-cursor-y",Yu="u-cursor-pt",Qu="u-legend",Zu="u-live",ef="\
u-inline",tf="u-series",nf="u-marker",Ki="u-label",sf="u-value",js="width",Ys="height";var qi="bottom",xs="left",Ur="right",cl="#000",ji=cl+"0",Gr="mousemove",Yi="mousedown",Kr="mouseup",Qi="mouseenter",Zi="mouseleave",ea="dblclick",of="resize",rf="scroll",ta="change",Io="dppxchange",ul="\
--",Ns=typeof window<"u",Zr=Ns?document:null,Es=Ns?window:null,lf=Ns?navigator:null,de,Do;function el(){let e=devicePixelRatio;de!=e&&(de=e,Do&&nl(ta,Do,el),Do=matchMedia(`(min-resolution: ${de-.001}d\
ppx) and (max-resolution: ${de+.001}dppx)`),Yn(ta,Do,el),Es.dispatchEvent(new CustomEvent(Io)))}function At(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function tl(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Me(e,t,n){e.style[t]=n+"px"}function qt(e,t,n,s){let o=Zr.createElement(e);return t!=null&&At(o,t),n?.insertBefore(o,s),o}function Jt(e,t){return qt("div",e,t)}var na=new WeakMap;
function an(e,t,n,s,o){let r="translate("+t+"px,"+n+"px)",l=na.get(e);r!=l&&(e.style.transform=r,na.set(e,r),t<0||n<0||t>s||n>o?At(e,jn):tl(e,jn))}var sa=new WeakMap;function oa(e,t,n){let s=t+n,o=sa.
get(e);s!=o&&(sa.set(e,s),e.style.background=t,e.style.borderColor=n)}var ra=new WeakMap;function la(e,t,n,s){let o=t+""+n,r=ra.get(e);o!=r&&(ra.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var fl={passive:!0},af={...fl,capture:!0};function Yn(e,t,n,s){t.addEventListener(e,n,s?af:fl)}function nl(e,t,n,s){t.removeEventListener(e,n,
fl)}Ns&&el();function jt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let r=s<=2147483647;for(;s-n>1;)o=r?n+s>>1:Nt((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function Da(e){return(n,s,o)=>{let r=-1,l=-1;
for(let a=s;a<=o;a++)if(e(n[a])){r=a;break}for(let a=o;a>=s;a--)if(e(n[a])){l=a;break}return[r,l]}}var Oa=e=>e!=null,$a=e=>e!=null&&e>0,Jo=Da(Oa),cf=Da($a);function uf(e,t,n,s=0,o=!1){let r=o?cf:Jo,l=o?
$a:Oa;[t,n]=r(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let m=t;m<=n;m++){let p=e[m];l(p)&&(p<a?a=p:p>u&&(u=p))}return[a??ve,u??-ve]}function Wo(e,t,n,s){
let o=ca(e),r=ca(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let l=n==10?_n:Fa,a=o==1?Nt:Wt,u=r==1?Wt:Nt,m=a(l(Ue(e))),p=u(l(Ue(t))),h=Ms(n,m),y=Ms(n,p);return n==10&&(m<0&&(h=Se(h,-m)),p<0&&(y=Se(y,-p))),
s||n==2?(e=h*o,t=y*r):(e=Ja(e,h),t=Vo(t,y)),[e,t]}function ml(e,t,n,s){let o=Wo(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var pl=.1,ia={mode:3,pad:pl},Zs={pad:0,soft:null,mode:0},ff={min:Zs,max:Zs};
function Bo(e,t,n,s){return zo(n)?aa(e,t,n):(Zs.pad=n,Zs.soft=s?0:null,Zs.mode=s?3:0,aa(e,t,ff))}function ue(e,t){return e??t}function mf(e,t,n){for(t=ue(t,0),n=ue(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function aa(e,t,n){let s=n.min,o=n.max,r=ue(s.pad,0),l=ue(o.pad,0),a=ue(s.hard,-ve),u=ue(o.hard,ve),m=ue(s.soft,ve),p=ue(o.soft,-ve),h=ue(s.mode,0),y=ue(o.mode,0),_=t-e,x=_n(_),k=gt(Ue(e),
Ue(t)),v=_n(k),T=Ue(v-x);(_<1e-24||T>10)&&(_=0,(e==0||t==0)&&(_=1e-24,h==2&&m!=ve&&(r=0),y==2&&p!=-ve&&(l=0)));let w=_||k||1e3,C=_n(w),E=Ms(10,Nt(C)),F=w*(_==0?e==0?.1:1:r),L=Se(Ja(e-F,E/10),24),Y=e>=
m&&(h==1||h==3&&L<=m||h==2&&L>=m)?m:ve,U=gt(a,L<Y&&e>=Y?Y:Yt(Y,L)),te=w*(_==0?t==0?.1:1:l),z=Se(Vo(t+te,E/10),24),N=t<=p&&(y==1||y==3&&z>=p||y==2&&z<=p)?p:-ve,G=Yt(u,z>N&&t<=N?N:gt(N,z));return U==G&&
U==0&&(G=100),[U,G]}var pf=new Intl.NumberFormat(Ns?lf.language:"en-US"),dl=e=>pf.format(e),Lt=Math,Fo=Lt.PI,Ue=Lt.abs,Nt=Lt.floor,Xe=Lt.round,Wt=Lt.ceil,Yt=Lt.min,gt=Lt.max,Ms=Lt.pow,ca=Lt.sign,_n=Lt.
log10,Fa=Lt.log2,df=(e,t=1)=>Lt.sinh(e)*t,qr=(e,t=1)=>Lt.asinh(e/t),ve=1/0;function ua(e){return(_n((e^e>>31)-(e>>31))|0)+1}function sl(e,t,n){return Yt(gt(e,t),n)}function Ia(e){return typeof e=="fun\
ction"}function re(e){return Ia(e)?e:()=>e}var hf=()=>{},Ba=e=>e,Ha=(e,t)=>t,gf=e=>null,fa=e=>!0,ma=(e,t)=>e==t,_f=/\.\d*?(?=9{6,}|0{6,})/gm,Qn=e=>{if(Va(e)||Cn.has(e))return e;let t=`${e}`,n=t.match(
_f);if(n==null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,r]=t.split("e");return+`${Qn(o)}e${r}`}return Se(e,s)};function Kn(e,t){return Qn(Se(Qn(e/t))*t)}function Vo(e,t){return Qn(Wt(
Qn(e/t))*t)}function Ja(e,t){return Qn(Nt(Qn(e/t))*t)}function Se(e,t=0){if(Va(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Xe(s)/n}var Cn=new Map;function Wa(e){return((""+e).split(".")[1]||
"").length}function to(e,t,n,s){let o=[],r=s.map(Wa);for(let l=t;l<n;l++){let a=Ue(l),u=Se(Ms(e,l),a);for(let m=0;m<s.length;m++){let p=e==10?+`${s[m]}e${l}`:s[m]*u,h=(l>=0?0:a)+(l>=r[m]?0:r[m]),y=e==
10?p:Se(p,h);o.push(y),Cn.set(y,h)}}return o}var eo={},hl=[],Ps=[null,null],Pn=Array.isArray,Va=Number.isInteger,yf=e=>e===void 0;function pa(e){return typeof e=="string"}function zo(e){let t=!1;if(e!=
null){let n=e.constructor;t=n==null||n==Object}return t}function bf(e){return e!=null&&typeof e=="object"}var wf=Object.getPrototypeOf(Uint8Array),za="__proto__";function Cs(e,t=zo){let n;if(Pn(e)){let s=e.
find(o=>o!=null);if(Pn(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=Cs(e[o],t)}else n=e.slice()}else if(e instanceof wf)n=e.slice();else if(t(e)){n={};for(let s in e)s!=za&&(n[s]=Cs(e[s],
t))}else n=e;return n}function He(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=za&&(zo(e[o])?He(e[o],Cs(s[o])):e[o]=Cs(s[o]))}return e}var vf=0,Sf=1,kf=2;function xf(e,t,n){
for(let s=0,o,r=-1;s<t.length;s++){let l=t[s];if(l>r){for(o=l-1;o>=0&&e[o]==null;)e[o--]=null;for(o=l+1;o<n&&e[o]==null;)e[r=o++]=null}}}function Tf(e,t){if(Pf(e)){let l=e[0].slice();for(let a=1;a<e.length;a++)
l.push(...e[a].slice(1));return Cf(l[0])||(l=Mf(l)),l}let n=new Set;for(let l=0;l<e.length;l++){let u=e[l][0],m=u.length;for(let p=0;p<m;p++)n.add(u[p])}let s=[Array.from(n).sort((l,a)=>l-a)],o=s[0].length,
r=new Map;for(let l=0;l<o;l++)r.set(s[0][l],l);for(let l=0;l<e.length;l++){let a=e[l],u=a[0];for(let m=1;m<a.length;m++){let p=a[m],h=Array(o).fill(void 0),y=t?t[l][m]:Sf,_=[];for(let x=0;x<p.length;x++){
let k=p[x],v=r.get(u[x]);k===null?y!=vf&&(h[v]=k,y==kf&&_.push(v)):h[v]=k}xf(h,_,o),s.push(h)}}return s}var Ef=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Mf(e){let t=e[0],
n=t.length,s=Array(n);for(let r=0;r<s.length;r++)s[r]=r;s.sort((r,l)=>t[r]-t[l]);let o=[];for(let r=0;r<e.length;r++){let l=e[r],a=Array(n);for(let u=0;u<n;u++)a[u]=l[s[u]];o.push(a)}return o}function Pf(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let r=0;r<n;r++)if(o[r]!=t[r])return!1}}return!0}function Cf(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let r=gt(1,Nt((o-s+1)/t));for(let l=e[s],a=s+r;a<=o;a+=r){let u=e[a];if(u!=null){if(u<=l)return!1;l=u}}return!0}var Xa=[
"January","February","March","April","May","June","July","August","September","October","November","December"],Ua=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function Ga(e){
return e.slice(0,3)}var Af=Ua.map(Ga),Nf=Xa.map(Ga),Lf={MMMM:Xa,MMM:Nf,WWWW:Ua,WWW:Af};function qs(e){return(e<10?"0":"")+e}function Rf(e){return(e<10?"00":e<100?"0":"")+e}var Df={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>qs(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>qs(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>qs(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>qs(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>qs(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Rf(e.getMilliseconds())};function gl(e,t){t=t||Lf;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?Df[o[1]]:o[0]);return r=>{let l="";for(let a=0;a<n.length;a++)l+=typeof n[a]=="string"?n[a]:n[a](r,t);return l}}var Of=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function $f(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==Of?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var Ka=e=>e%1==0,Ho=[1,2,2.5,5],Ff=to(10,-32,0,Ho),qa=to(10,0,32,Ho),If=qa.filter(Ka),qn=Ff.concat(qa),_l=`
`,ja="{YYYY}",da=_l+ja,Ya="{M}/{D}",Qs=_l+Ya,Oo=Qs+"/{YY}",Qa="{aa}",Bf="{h}:{mm}",Ts=Bf+Qa,ha=_l+Ts,ga=":{ss}",ge=null;function Za(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,r=o*30,l=o*365,u=(e==1?to(10,0,3,
Ho).filter(Ka):to(10,-3,0,Ho)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,r,r*2,r*3,r*4,r*6,l,l*2,l*5,l*10,l*25,l*50,l*100]),
m=[[l,ja,ge,ge,ge,ge,ge,ge,1],[o*28,"{MMM}",da,ge,ge,ge,ge,ge,1],[o,Ya,da,ge,ge,ge,ge,ge,1],[s,"{h}"+Qa,Oo,ge,Qs,ge,ge,ge,1],[n,Ts,Oo,ge,Qs,ge,ge,ge,1],[t,ga,Oo+" "+Ts,ge,Qs+" "+Ts,ge,ha,ge,1],[e,ga+"\
.{fff}",Oo+" "+Ts,ge,Qs+" "+Ts,ge,ha,ge,1]];function p(h){return(y,_,x,k,v,T)=>{let w=[],C=v>=l,E=v>=r&&v<l,F=h(x),L=Se(F*e,3),Y=jr(F.getFullYear(),C?0:F.getMonth(),E||C?1:F.getDate()),U=Se(Y*e,3);if(E||
C){let te=E?v/r:0,z=C?v/l:0,N=L==U?L:Se(jr(Y.getFullYear()+z,Y.getMonth()+te,1)*e,3),G=new Date(Xe(N/e)),D=G.getFullYear(),q=G.getMonth();for(let V=0;N<=k;V++){let le=jr(D+z*V,q+te*V,1),W=le-h(Se(le*e,
3));N=Se((+le+W)*e,3),N<=k&&w.push(N)}}else{let te=v>=o?o:v,z=Nt(x)-Nt(L),N=U+z+Vo(L-U,te);w.push(N);let G=h(N),D=G.getHours()+G.getMinutes()/n+G.getSeconds()/s,q=v/s,V=y.axes[_]._space,le=T/V;for(;N=
Se(N+v,e==1?0:3),!(N>k);)if(q>1){let W=Nt(Se(D+q,6))%24,ae=h(N).getHours()-W;ae>1&&(ae=-1),N-=ae*s,D=(D+q)%24;let ye=w[w.length-1];Se((N-ye)/v,3)*le>=.7&&w.push(N)}else w.push(N)}return w}}return[u,m,
p]}var[Hf,Jf,Wf]=Za(1),[Vf,zf,Xf]=Za(.001);to(2,-53,53,[1]);function _a(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function ya(e,t){return(n,s,o,r,l)=>{let a=t.
find(x=>l>=x[0])||t[t.length-1],u,m,p,h,y,_;return s.map(x=>{let k=e(x),v=k.getFullYear(),T=k.getMonth(),w=k.getDate(),C=k.getHours(),E=k.getMinutes(),F=k.getSeconds(),L=v!=u&&a[2]||T!=m&&a[3]||w!=p&&
a[4]||C!=h&&a[5]||E!=y&&a[6]||F!=_&&a[7]||a[1];return u=v,m=T,p=w,h=C,y=E,_=F,L(k)})}}function Uf(e,t){let n=gl(t);return(s,o,r,l,a)=>o.map(u=>n(e(u)))}function jr(e,t,n){return new Date(e,t,n)}function ba(e,t){
return t(e)}var Gf="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function wa(e,t){return(n,s,o,r)=>r==null?ul:t(e(s))}function Kf(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,
t):null}function qf(e,t){return e.series[t].fill(e,t)}var jf={show:!0,live:!0,isolate:!1,mount:hf,markers:{show:!0,width:2,stroke:Kf,fill:qf,dash:"solid"},idx:null,idxs:null,values:[]};function Yf(e,t){
let n=e.cursor.points,s=Jt(),o=n.size(e,t);Me(s,js,o),Me(s,Ys,o);let r=o/-2;Me(s,"marginLeft",r),Me(s,"marginTop",r);let l=n.width(e,t,o);return l&&Me(s,"borderWidth",l),s}function Qf(e,t){let n=e.series[t].
points;return n._fill||n._stroke}function Zf(e,t){let n=e.series[t].points;return n._stroke||n._fill}function em(e,t){return e.series[t].points.size}var Yr=[0,0];function tm(e,t,n){return Yr[0]=t,Yr[1]=
n,Yr}function $o(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function Qr(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var nm={show:!0,x:!0,y:!0,lock:!1,move:tm,points:{one:!1,show:Yf,
size:em,width:0,stroke:Zf,fill:Qf},bind:{mousedown:$o,mouseup:$o,click:$o,dblclick:$o,mousemove:Qr,mouseleave:Qr,mouseenter:Qr},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),
t.stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},ec={show:!0,
stroke:"rgba(0,0,0,0.07)",width:2},yl=He({},ec,{filter:Ha}),tc=He({},yl,{size:10}),nc=He({},ec,{show:!1}),bl='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", s\
ans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',sc="bold "+bl,oc=1.5,va={show:!0,scale:"x",stroke:cl,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:sc,
side:2,grid:yl,ticks:tc,border:nc,font:bl,lineGap:oc,rotate:0},sm="Value",om="Time",Sa={show:!0,scale:"x",auto:!1,sorted:1,min:ve,max:-ve,idxs:[]};function rm(e,t,n,s,o){return t.map(r=>r==null?"":dl(
r))}function lm(e,t,n,s,o,r,l){let a=[],u=Cn.get(o)||0;n=l?n:Se(Vo(n,o),u);for(let m=n;m<=s;m=Se(m+o,u))a.push(Object.is(m,-0)?0:m);return a}function ol(e,t,n,s,o,r,l){let a=[],u=e.scales[e.axes[t].scale].
log,m=u==10?_n:Fa,p=Nt(m(n));o=Ms(u,p),u==10&&(o=qn[jt(o,qn)]);let h=n,y=o*u;u==10&&(y=qn[jt(y,qn)]);do a.push(h),h=h+o,u==10&&!Cn.has(h)&&(h=Se(h,Cn.get(o))),h>=y&&(o=h,y=o*u,u==10&&(y=qn[jt(y,qn)]));while(h<=
s);return a}function im(e,t,n,s,o,r,l){let u=e.scales[e.axes[t].scale].asinh,m=s>u?ol(e,t,gt(u,n),s,o):[u],p=s>=0&&n<=0?[0]:[];return(n<-u?ol(e,t,gt(u,-s),-n,o):[u]).reverse().map(y=>-y).concat(p,m)}var rc=/./,
am=/[12357]/,cm=/[125]/,ka=/1/,rl=(e,t,n,s)=>e.map((o,r)=>t==4&&o==0||r%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function um(e,t,n,s,o){let r=e.axes[n],l=r.scale,a=e.scales[l],u=e.valToPos,m=r.
_space,p=u(10,l),h=u(9,l)-p>=m?rc:u(7,l)-p>=m?am:u(5,l)-p>=m?cm:ka;if(h==ka){let y=Ue(u(1,l)-p);if(y<m)return rl(t.slice().reverse(),a.distr,h,Wt(m/y)).reverse()}return rl(t,a.distr,h,1)}function fm(e,t,n,s,o){
let r=e.axes[n],l=r.scale,a=r._space,u=e.valToPos,m=Ue(u(1,l)-u(2,l));return m<a?rl(t.slice().reverse(),3,rc,Wt(a/m)).reverse():t}function mm(e,t,n,s){return s==null?ul:t==null?"":dl(t)}var xa={show:!0,
scale:"y",stroke:cl,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:sc,side:3,grid:yl,ticks:tc,border:nc,font:bl,lineGap:oc,rotate:0};function pm(e,t){let n=3+(e||1)*2;return Se(n*t,
3)}function dm(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],r=e.valToPos(o[s[0]],n,!0),l=e.valToPos(o[s[1]],n,!0),a=Ue(l-r),u=e.series[t],m=a/(u.points.space*de);return s[1]-s[0]<=m}var Ta={scale:null,
auto:!0,sorted:0,min:ve,max:-ve},lc=(e,t,n,s,o)=>o,Ea={show:!0,auto:!0,sorted:0,gaps:lc,alpha:1,facets:[He({},Ta,{scale:"x"}),He({},Ta,{scale:"y"})]},Ma={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:lc,alpha:1,points:{show:dm,filter:null},values:null,min:ve,max:-ve,idxs:[],path:null,clip:null};function hm(e,t,n,s,o){return n/10}var ic={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},gm=He({},ic,{time:!1,ori:1}),Pa={};function ac(e,t){let n=Pa[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,r,l,a,u,m){for(let p=0;p<
n.plots.length;p++)n.plots[p]!=o&&n.plots[p].pub(s,o,r,l,a,u,m)}},e!=null&&(Pa[e]=n)),n}var As=1,ll=2;function Zn(e,t,n){let s=e.mode,o=e.series[t],r=s==2?e._data[t]:e._data,l=e.scales,a=e.bbox,u=r[0],
m=s==2?r[1]:r[t],p=s==2?l[o.facets[0].scale]:l[e.series[0].scale],h=s==2?l[o.facets[1].scale]:l[o.scale],y=a.left,_=a.top,x=a.width,k=a.height,v=e.valToPosH,T=e.valToPosV;return p.ori==0?n(o,u,m,p,h,v,
T,y,_,x,k,Uo,Ls,Ko,uc,mc):n(o,u,m,p,h,T,v,_,y,k,x,Go,Rs,Sl,fc,pc)}function wl(e,t){let n=0,s=0,o=ue(e.bands,hl);for(let r=0;r<o.length;r++){let l=o[r];l.series[0]==t?n=l.dir:l.series[1]==t&&(l.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function _m(e,t,n,s,o){let r=e.mode,l=e.series[t],a=r==2?l.facets[1].scale:l.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function yn(e,t,n,s,o,r){return Zn(e,t,(l,a,u,m,p,h,y,_,x,k,v)=>{let T=l.pxRound,w=m.dir*(m.ori==0?1:-1),C=m.ori==0?Ls:Rs,E,F;w==1?(E=n,F=s):(E=s,F=n);let L=T(h(a[E],m,k,_)),Y=T(y(u[E],p,v,x)),U=T(
h(a[F],m,k,_)),te=T(y(r==1?p.max:p.min,p,v,x)),z=new Path2D(o);return C(z,U,te),C(z,L,te),C(z,L,Y),z})}function Xo(e,t,n,s,o,r){let l=null;if(e.length>0){l=new Path2D;let a=t==0?Ko:Sl,u=n;for(let h=0;h<
e.length;h++){let y=e[h];if(y[1]>y[0]){let _=y[0]-u;_>0&&a(l,u,s,_,s+r),u=y[1]}}let m=n+o-u,p=10;m>0&&a(l,u,s-p/2,m,s+r+p)}return l}function ym(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function vl(e,t,n,s,o,r,l){let a=[],u=e.length;for(let m=o==1?n:s;m>=n&&m<=s;m+=o)if(t[m]===null){let h=m,y=m;if(o==1)for(;++m<=s&&t[m]===null;)y=m;else for(;--m>=n&&t[m]===null;)y=m;let _=r(e[h]),x=y==
h?_:r(e[y]),k=h-o;_=l<=0&&k>=0&&k<u?r(e[k]):_;let T=y+o;x=l>=0&&T>=0&&T<u?r(e[T]):x,x>=_&&a.push([_,x])}return a}function Ca(e){return e==0?Ba:e==1?Xe:t=>Kn(t,e)}function cc(e){let t=e==0?Uo:Go,n=e==0?
(o,r,l,a,u,m)=>{o.arcTo(r,l,a,u,m)}:(o,r,l,a,u,m)=>{o.arcTo(l,r,u,a,m)},s=e==0?(o,r,l,a,u)=>{o.rect(r,l,a,u)}:(o,r,l,a,u)=>{o.rect(l,r,u,a)};return(o,r,l,a,u,m=0,p=0)=>{m==0&&p==0?s(o,r,l,a,u):(m=Yt(m,
a/2,u/2),p=Yt(p,a/2,u/2),t(o,r+m,l),n(o,r+a,l,r+a,l+u,m),n(o,r+a,l+u,r,l+u,p),n(o,r,l+u,r,l,p),n(o,r,l,r+a,l,m),o.closePath())}}var Uo=(e,t,n)=>{e.moveTo(t,n)},Go=(e,t,n)=>{e.moveTo(n,t)},Ls=(e,t,n)=>{
e.lineTo(t,n)},Rs=(e,t,n)=>{e.lineTo(n,t)},Ko=cc(0),Sl=cc(1),uc=(e,t,n,s,o,r)=>{e.arc(t,n,s,o,r)},fc=(e,t,n,s,o,r)=>{e.arc(n,t,s,o,r)},mc=(e,t,n,s,o,r,l)=>{e.bezierCurveTo(t,n,s,o,r,l)},pc=(e,t,n,s,o,r,l)=>{
e.bezierCurveTo(n,t,o,s,l,r)};function dc(e){return(t,n,s,o,r)=>Zn(t,n,(l,a,u,m,p,h,y,_,x,k,v)=>{let{pxRound:T,points:w}=l,C,E;m.ori==0?(C=Uo,E=uc):(C=Go,E=fc);let F=Se(w.width*de,3),L=(w.size-w.width)/
2*de,Y=Se(L*2,3),U=new Path2D,te=new Path2D,{left:z,top:N,width:G,height:D}=t.bbox;Ko(te,z-Y,N-Y,G+Y*2,D+Y*2);let q=V=>{if(u[V]!=null){let le=T(h(a[V],m,k,_)),W=T(y(u[V],p,v,x));C(U,le+L,W),E(U,le,W,L,
0,Fo*2)}};if(r)r.forEach(q);else for(let V=s;V<=o;V++)q(V);return{stroke:F>0?U:null,fill:U,clip:te,flags:As|ll}})}function hc(e){return(t,n,s,o,r,l)=>{s!=o&&(r!=s&&l!=s&&e(t,n,s),r!=o&&l!=o&&e(t,n,o),
e(t,n,l))}}var bm=hc(Ls),wm=hc(Rs);function gc(e){let t=ue(e?.alignGaps,0);return(n,s,o,r)=>Zn(n,s,(l,a,u,m,p,h,y,_,x,k,v)=>{[o,r]=Jo(u,o,r);let T=l.pxRound,w=D=>T(h(D,m,k,_)),C=D=>T(y(D,p,v,x)),E,F;m.
ori==0?(E=Ls,F=bm):(E=Rs,F=wm);let L=m.dir*(m.ori==0?1:-1),Y={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:As},U=Y.stroke,te=!1;if(r-o>=k*4){let D=B=>n.posToVal(B,m.key,!0),q=null,V=null,
le,W,_t,Pe=w(a[L==1?o:r]),ae=w(a[o]),ye=w(a[r]),se=D(L==1?ae+1:ye-1);for(let B=L==1?o:r;B>=o&&B<=r;B+=L){let Je=a[B],Ce=(L==1?Je<se:Je>se)?Pe:w(Je),he=u[B];Ce==Pe?he!=null?(W=he,q==null?(E(U,Ce,C(W)),
le=q=V=W):W<q?q=W:W>V&&(V=W)):he===null&&(te=!0):(q!=null&&F(U,Pe,C(q),C(V),C(le),C(W)),he!=null?(W=he,E(U,Ce,C(W)),q=V=le=W):(q=V=null,he===null&&(te=!0)),Pe=Ce,se=D(Pe+L))}q!=null&&q!=V&&_t!=Pe&&F(U,
Pe,C(q),C(V),C(le),C(W))}else for(let D=L==1?o:r;D>=o&&D<=r;D+=L){let q=u[D];q===null?te=!0:q!=null&&E(U,w(a[D]),C(q))}let[N,G]=wl(n,s);if(l.fill!=null||N!=0){let D=Y.fill=new Path2D(U),q=l.fillTo(n,s,
l.min,l.max,N),V=C(q),le=w(a[o]),W=w(a[r]);L==-1&&([W,le]=[le,W]),E(D,W,V),E(D,le,V)}if(!l.spanGaps){let D=[];te&&D.push(...vl(a,u,o,r,L,w,t)),Y.gaps=D=l.gaps(n,s,o,r,D),Y.clip=Xo(D,m.ori,_,x,k,v)}return G!=
0&&(Y.band=G==2?[yn(n,s,o,r,U,-1),yn(n,s,o,r,U,1)]:yn(n,s,o,r,U,G)),Y})}function vm(e){let t=ue(e.align,1),n=ue(e.ascDesc,!1),s=ue(e.alignGaps,0),o=ue(e.extend,!1);return(r,l,a,u)=>Zn(r,l,(m,p,h,y,_,x,k,v,T,w,C)=>{
[a,u]=Jo(h,a,u);let E=m.pxRound,{left:F,width:L}=r.bbox,Y=ae=>E(x(ae,y,w,v)),U=ae=>E(k(ae,_,C,T)),te=y.ori==0?Ls:Rs,z={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:As},N=z.stroke,G=y.
dir*(y.ori==0?1:-1),D=U(h[G==1?a:u]),q=Y(p[G==1?a:u]),V=q,le=q;o&&t==-1&&(le=F,te(N,le,D)),te(N,q,D);for(let ae=G==1?a:u;ae>=a&&ae<=u;ae+=G){let ye=h[ae];if(ye==null)continue;let se=Y(p[ae]),B=U(ye);t==
1?te(N,se,D):te(N,V,B),te(N,se,B),D=B,V=se}let W=V;o&&t==1&&(W=F+L,te(N,W,D));let[_t,Pe]=wl(r,l);if(m.fill!=null||_t!=0){let ae=z.fill=new Path2D(N),ye=m.fillTo(r,l,m.min,m.max,_t),se=U(ye);te(ae,W,se),
te(ae,le,se)}if(!m.spanGaps){let ae=[];ae.push(...vl(p,h,a,u,G,Y,s));let ye=m.width*de/2,se=n||t==1?ye:-ye,B=n||t==-1?-ye:ye;ae.forEach(Je=>{Je[0]+=se,Je[1]+=B}),z.gaps=ae=m.gaps(r,l,a,u,ae),z.clip=Xo(
ae,y.ori,v,T,w,C)}return Pe!=0&&(z.band=Pe==2?[yn(r,l,a,u,N,-1),yn(r,l,a,u,N,1)]:yn(r,l,a,u,N,Pe)),z})}function Aa(e,t,n,s,o,r,l=ve){if(e.length>1){let a=null;for(let u=0,m=1/0;u<e.length;u++)if(t[u]!==
void 0){if(a!=null){let p=Ue(e[u]-e[a]);p<m&&(m=p,l=Ue(n(e[u],s,o,r)-n(e[a],s,o,r)))}a=u}}return l}function Sm(e){e=e||eo;let t=ue(e.size,[.6,ve,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:
typeof o=="number"?[o,0]:o;let r=re(o),l=1-t[0],a=ue(t[1],ve),u=ue(t[2],1),m=ue(e.disp,eo),p=ue(e.each,_=>{}),{fill:h,stroke:y}=m;return(_,x,k,v)=>Zn(_,x,(T,w,C,E,F,L,Y,U,te,z,N)=>{let G=T.pxRound,D=n,
q=s*de,V=a*de,le=u*de,W,_t;E.ori==0?[W,_t]=r(_,x):[_t,W]=r(_,x);let Pe=E.dir*(E.ori==0?1:-1),ae=E.ori==0?Ko:Sl,ye=E.ori==0?p:($,ke,We,ss,Rn,Zt,Dn)=>{p($,ke,We,Rn,ss,Dn,Zt)},se=ue(_.bands,hl).find($=>$.
series[0]==x),B=se!=null?se.dir:0,Je=T.fillTo(_,x,T.min,T.max,B),at=G(Y(Je,F,N,te)),Ce,he,Vt,St=z,Re=G(T.width*de),Qt=!1,un=null,Rt=null,bn=null,es=null;h!=null&&(Re==0||y!=null)&&(Qt=!0,un=h.values(_,
x,k,v),Rt=new Map,new Set(un).forEach($=>{$!=null&&Rt.set($,new Path2D)}),Re>0&&(bn=y.values(_,x,k,v),es=new Map,new Set(bn).forEach($=>{$!=null&&es.set($,new Path2D)})));let{x0:ts,size:Fs}=m;if(ts!=null&&
Fs!=null){D=1,w=ts.values(_,x,k,v),ts.unit==2&&(w=w.map(We=>_.posToVal(U+We*z,E.key,!0)));let $=Fs.values(_,x,k,v);Fs.unit==2?he=$[0]*z:he=L($[0],E,z,U)-L(0,E,z,U),St=Aa(w,C,L,E,z,U,St),Vt=St-he+q}else
St=Aa(w,C,L,E,z,U,St),Vt=St*l+q,he=St-Vt;Vt<1&&(Vt=0),Re>=he/2&&(Re=0),Vt<5&&(G=Ba);let io=Vt>0,Nn=St-Vt-(io?Re:0);he=G(sl(Nn,le,V)),Ce=(D==0?he/2:D==Pe?0:he)-D*Pe*((D==0?q/2:0)+(io?Re/2:0));let ct={stroke:null,
fill:null,clip:null,band:null,gaps:null,flags:0},ns=Qt?null:new Path2D,fn=null;if(se!=null)fn=_.data[se.series[1]];else{let{y0:$,y1:ke}=m;$!=null&&ke!=null&&(C=ke.values(_,x,k,v),fn=$.values(_,x,k,v))}
let Ln=W*he,Z=_t*he;for(let $=Pe==1?k:v;$>=k&&$<=v;$+=Pe){let ke=C[$];if(ke==null)continue;if(fn!=null){let yt=fn[$]??0;if(ke-yt==0)continue;at=Y(yt,F,N,te)}let We=E.distr!=2||m!=null?w[$]:$,ss=L(We,E,
z,U),Rn=Y(ue(ke,Je),F,N,te),Zt=G(ss-Ce),Dn=G(gt(Rn,at)),kt=G(Yt(Rn,at)),Dt=Dn-kt;if(ke!=null){let yt=ke<0?Z:Ln,zt=ke<0?Ln:Z;Qt?(Re>0&&bn[$]!=null&&ae(es.get(bn[$]),Zt,kt+Nt(Re/2),he,gt(0,Dt-Re),yt,zt),
un[$]!=null&&ae(Rt.get(un[$]),Zt,kt+Nt(Re/2),he,gt(0,Dt-Re),yt,zt)):ae(ns,Zt,kt+Nt(Re/2),he,gt(0,Dt-Re),yt,zt),ye(_,x,$,Zt-Re/2,kt,he+Re,Dt)}}return Re>0?ct.stroke=Qt?es:ns:Qt||(ct._fill=T.width==0?T.
_fill:T._stroke??T._fill,ct.width=0),ct.fill=Qt?Rt:ns,ct})}function km(e,t){let n=ue(t?.alignGaps,0);return(s,o,r,l)=>Zn(s,o,(a,u,m,p,h,y,_,x,k,v,T)=>{[r,l]=Jo(m,r,l);let w=a.pxRound,C=W=>w(y(W,p,v,x)),
E=W=>w(_(W,h,T,k)),F,L,Y;p.ori==0?(F=Uo,Y=Ls,L=mc):(F=Go,Y=Rs,L=pc);let U=p.dir*(p.ori==0?1:-1),te=C(u[U==1?r:l]),z=te,N=[],G=[];for(let W=U==1?r:l;W>=r&&W<=l;W+=U)if(m[W]!=null){let Pe=u[W],ae=C(Pe);
N.push(z=ae),G.push(E(m[W]))}let D={stroke:e(N,G,F,Y,L,w),fill:null,clip:null,band:null,gaps:null,flags:As},q=D.stroke,[V,le]=wl(s,o);if(a.fill!=null||V!=0){let W=D.fill=new Path2D(q),_t=a.fillTo(s,o,
a.min,a.max,V),Pe=E(_t);Y(W,z,Pe),Y(W,te,Pe)}if(!a.spanGaps){let W=[];W.push(...vl(u,m,r,l,U,C,n)),D.gaps=W=a.gaps(s,o,r,l,W),D.clip=Xo(W,p.ori,x,k,v,T)}return le!=0&&(D.band=le==2?[yn(s,o,r,l,q,-1),yn(
s,o,r,l,q,1)]:yn(s,o,r,l,q,le)),D})}function xm(e){return km(Tm,e)}function Tm(e,t,n,s,o,r){let l=e.length;if(l<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),l==2)s(a,e[1],t[1]);else{let u=Array(l),
m=Array(l-1),p=Array(l-1),h=Array(l-1);for(let y=0;y<l-1;y++)p[y]=t[y+1]-t[y],h[y]=e[y+1]-e[y],m[y]=p[y]/h[y];u[0]=m[0];for(let y=1;y<l-1;y++)m[y]===0||m[y-1]===0||m[y-1]>0!=m[y]>0?u[y]=0:(u[y]=3*(h[y-
1]+h[y])/((2*h[y]+h[y-1])/m[y-1]+(h[y]+2*h[y-1])/m[y]),isFinite(u[y])||(u[y]=0));u[l-1]=m[l-2];for(let y=0;y<l-1;y++)o(a,e[y]+h[y]/3,t[y]+u[y]*h[y]/3,e[y+1]-h[y]/3,t[y+1]-u[y+1]*h[y]/3,e[y+1],t[y+1])}
return a}var il=new Set;function Na(){for(let e of il)e.syncRect(!0)}Ns&&(Yn(of,Es,Na),Yn(rf,Es,Na,!0),Yn(Io,Es,()=>{lt.pxRatio=de}));var Em=gc(),Mm=dc();function La(e,t,n,s){return(s?[e[0],e[1]].concat(
e.slice(2)):[e[0]].concat(e.slice(1))).map((r,l)=>al(r,l,t,n))}function Pm(e,t){return e.map((n,s)=>s==0?{}:He({},t,n))}function al(e,t,n,s){return He({},t==0?n:s,e)}function _c(e,t,n){return t==null?
Ps:[t,n]}var Cm=_c;function Am(e,t,n){return t==null?Ps:Bo(t,n,pl,!0)}function yc(e,t,n,s){return t==null?Ps:Wo(t,n,e.scales[s].log,!1)}var Nm=yc;function bc(e,t,n,s){return t==null?Ps:ml(t,n,e.scales[s].
log,!1)}var Lm=bc;function Rm(e,t,n,s,o){let r=gt(ua(e),ua(t)),l=t-e,a=jt(o/s*l,n);do{let u=n[a],m=s*u/l;if(m>=o&&r+(u<5?Cn.get(u):0)<=17)return[u,m]}while(++a<n.length);return[0,0]}function Ra(e){let t,
n;return e=e.replace(/(\d+)px/,(s,o)=>(t=Xe((n=+o)*de))+"px"),[e,t,n]}function Dm(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=Se(t[2]*de,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function lt(e,t,n){
let s={mode:ue(e.mode,1)},o=s.mode;function r(c,f,d,g){let b=f.valToPct(c);return g+d*(f.dir==-1?1-b:b)}function l(c,f,d,g){let b=f.valToPct(c);return g+d*(f.dir==-1?b:1-b)}function a(c,f,d,g){return f.
ori==0?r(c,f,d,g):l(c,f,d,g)}s.valToPosH=r,s.valToPosV=l;let u=!1;s.status=0;let m=s.root=Jt(Hu);if(e.id!=null&&(m.id=e.id),At(m,e.class),e.title){let c=Jt(Vu,m);c.textContent=e.title}let p=qt("canvas"),
h=s.ctx=p.getContext("2d"),y=Jt(zu,m);Yn("click",y,c=>{c.target===x&&(xe!=ds||Ae!=hs)&&ot.click(s,c)},!0);let _=s.under=Jt(Xu,y);y.appendChild(p);let x=s.over=Jt(Uu,y);e=Cs(e);let k=+ue(e.pxAlign,1),v=Ca(
k);(e.plugins||[]).forEach(c=>{c.opts&&(e=c.opts(s,e)||e)});let T=e.ms||.001,w=s.series=o==1?La(e.series||[],Sa,Ma,!1):Pm(e.series||[null],Ea),C=s.axes=La(e.axes||[],va,xa,!0),E=s.scales={},F=s.bands=
e.bands||[];F.forEach(c=>{c.fill=re(c.fill||null),c.dir=ue(c.dir,-1)});let L=o==2?w[1].facets[0].scale:w[0].scale,Y={axes:nu,series:Yc},U=(e.drawOrder||["axes","series"]).map(c=>Y[c]);function te(c){let f=c.
distr==3?d=>_n(d>0?d:c.clamp(s,d,c.min,c.max,c.key)):c.distr==4?d=>qr(d,c.asinh):c.distr==100?d=>c.fwd(d):d=>d;return d=>{let g=f(d),{_min:b,_max:S}=c,M=S-b;return(g-b)/M}}function z(c){let f=E[c];if(f==
null){let d=(e.scales||eo)[c]||eo;if(d.from!=null){z(d.from);let g=He({},E[d.from],d,{key:c});g.valToPct=te(g),E[c]=g}else{f=E[c]=He({},c==L?ic:gm,d),f.key=c;let g=f.time,b=f.range,S=Pn(b);if((c!=L||o==
2&&!g)&&(S&&(b[0]==null||b[1]==null)&&(b={min:b[0]==null?ia:{mode:1,hard:b[0],soft:b[0]},max:b[1]==null?ia:{mode:1,hard:b[1],soft:b[1]}},S=!1),!S&&zo(b))){let M=b;b=(P,A,R)=>A==null?Ps:Bo(A,R,M)}f.range=
re(b||(g?Cm:c==L?f.distr==3?Nm:f.distr==4?Lm:_c:f.distr==3?yc:f.distr==4?bc:Am)),f.auto=re(S?!1:f.auto),f.clamp=re(f.clamp||hm),f._min=f._max=null,f.valToPct=te(f)}}}z("x"),z("y"),o==1&&w.forEach(c=>{
z(c.scale)}),C.forEach(c=>{z(c.scale)});for(let c in e.scales)z(c);let N=E[L],G=N.distr,D,q;N.ori==0?(At(m,Ju),D=r,q=l):(At(m,Wu),D=l,q=r);let V={};for(let c in E){let f=E[c];(f.min!=null||f.max!=null)&&
(V[c]={min:f.min,max:f.max},f.min=f.max=null)}let le=e.tzDate||(c=>new Date(Xe(c/T))),W=e.fmtDate||gl,_t=T==1?Wf(le):Xf(le),Pe=ya(le,_a(T==1?Jf:zf,W)),ae=wa(le,ba(Gf,W)),ye=[],se=s.legend=He({},jf,e.legend),
B=s.cursor=He({},nm,{drag:{y:o==2}},e.cursor),Je=se.show,at=B.show,Ce=se.markers;se.idxs=ye,Ce.width=re(Ce.width),Ce.dash=re(Ce.dash),Ce.stroke=re(Ce.stroke),Ce.fill=re(Ce.fill);let he,Vt,St,Re=[],Qt=[],
un,Rt=!1,bn={};if(se.live){let c=w[1]?w[1].values:null;Rt=c!=null,un=Rt?c(s,1,0):{_:0};for(let f in un)bn[f]=ul}if(Je)if(he=qt("table",Qu,m),St=qt("tbody",null,he),se.mount(s,he),Rt){Vt=qt("thead",null,
he,St);let c=qt("tr",null,Vt);qt("th",null,c);for(var es in un)qt("th",Ki,c).textContent=es}else At(he,ef),se.live&&At(he,Zu);let ts={show:!0},Fs={show:!1};function io(c,f){if(f==0&&(Rt||!se.live||o==
2))return Ps;let d=[],g=qt("tr",tf,St,St.childNodes[f]);At(g,c.class),c.show||At(g,jn);let b=qt("th",null,g);if(Ce.show){let P=Jt(nf,b);if(f>0){let A=Ce.width(s,f);A&&(P.style.border=A+"px "+Ce.dash(s,
f)+" "+Ce.stroke(s,f)),P.style.background=Ce.fill(s,f)}}let S=Jt(Ki,b);c.label instanceof HTMLElement?S.appendChild(c.label):S.textContent=c.label,f>0&&(Ce.show||(S.style.color=c.width>0?Ce.stroke(s,f):
Ce.fill(s,f)),ct("click",b,P=>{if(B._lock)return;$n(P);let A=w.indexOf(c);if((P.ctrlKey||P.metaKey)!=se.isolate){let R=w.some((O,I)=>I>0&&I!=A&&O.show);w.forEach((O,I)=>{I>0&&tn(I,R?I==A?ts:Fs:ts,!0,Ie.
setSeries)})}else tn(A,{show:!c.show},!0,Ie.setSeries)},!1),rs&&ct(Qi,b,P=>{B._lock||($n(P),tn(w.indexOf(c),_s,!0,Ie.setSeries))},!1));for(var M in un){let P=qt("td",sf,g);P.textContent="--",d.push(P)}
return[g,d]}let Nn=new Map;function ct(c,f,d,g=!0){let b=Nn.get(f)||{},S=B.bind[c](s,f,d,g);S&&(Yn(c,f,b[c]=S),Nn.set(f,b))}function ns(c,f,d){let g=Nn.get(f)||{};for(let b in g)(c==null||b==c)&&(nl(b,
f,g[b]),delete g[b]);c==null&&Nn.delete(f)}let fn=0,Ln=0,Z=0,$=0,ke=0,We=0,ss=ke,Rn=We,Zt=Z,Dn=$,kt=0,Dt=0,yt=0,zt=0;s.bbox={};let rr=!1,ao=!1,os=!1,On=!1,co=!1,Ot=!1;function lr(c,f,d){(d||c!=s.width||
f!=s.height)&&Nl(c,f),us(!1),os=!0,ao=!0,fs()}function Nl(c,f){s.width=fn=Z=c,s.height=Ln=$=f,ke=We=0,zc(),Xc();let d=s.bbox;kt=d.left=Kn(ke*de,.5),Dt=d.top=Kn(We*de,.5),yt=d.width=Kn(Z*de,.5),zt=d.height=
Kn($*de,.5)}let Jc=3;function Wc(){let c=!1,f=0;for(;!c;){f++;let d=eu(f),g=tu(f);c=f==Jc||d&&g,c||(Nl(s.width,s.height),ao=!0)}}function Vc({width:c,height:f}){lr(c,f)}s.setSize=Vc;function zc(){let c=!1,
f=!1,d=!1,g=!1;C.forEach((b,S)=>{if(b.show&&b._show){let{side:M,_size:P}=b,A=M%2,R=b.label!=null?b.labelSize:0,O=P+R;O>0&&(A?(Z-=O,M==3?(ke+=O,g=!0):d=!0):($-=O,M==0?(We+=O,c=!0):f=!0))}}),Fn[0]=c,Fn[1]=
d,Fn[2]=f,Fn[3]=g,Z-=wn[1]+wn[3],ke+=wn[3],$-=wn[2]+wn[0],We+=wn[0]}function Xc(){let c=ke+Z,f=We+$,d=ke,g=We;function b(S,M){switch(S){case 1:return c+=M,c-M;case 2:return f+=M,f-M;case 3:return d-=M,
d+M;case 0:return g-=M,g+M}}C.forEach((S,M)=>{if(S.show&&S._show){let P=S.side;S._pos=b(P,S._size),S.label!=null&&(S._lpos=b(P,S.labelSize))}})}if(B.dataIdx==null){let c=B.hover,f=c.skip=new Set(c.skip??
[]);f.add(void 0);let d=c.prox=re(c.prox),g=c.bias??=0;B.dataIdx=(b,S,M,P)=>{if(S==0)return M;let A=M,R=d(b,S,M,P)??ve,O=R>=0&&R<ve,I=N.ori==0?Z:$,Q=B.left,fe=t[0],ce=t[S];if(f.has(ce[M])){A=null;let oe=null,
K=null,H;if(g==0||g==-1)for(H=M;oe==null&&H-- >0;)f.has(ce[H])||(oe=H);if(g==0||g==1)for(H=M;K==null&&H++<ce.length;)f.has(ce[H])||(K=H);if(oe!=null||K!=null)if(O){let Ee=oe==null?-1/0:D(fe[oe],N,I,0),
Oe=K==null?1/0:D(fe[K],N,I,0),Qe=Q-Ee,be=Oe-Q;Qe<=be?Qe<=R&&(A=oe):be<=R&&(A=K)}else A=K==null?oe:oe==null?K:M-oe<=K-M?oe:K}else O&&Ue(Q-D(fe[M],N,I,0))>R&&(A=null);return A}}let $n=c=>{B.event=c};B.idxs=
ye,B._lock=!1;let it=B.points;it.show=re(it.show),it.size=re(it.size),it.stroke=re(it.stroke),it.width=re(it.width),it.fill=re(it.fill);let en=s.focus=He({},e.focus||{alpha:.3},B.focus),rs=en.prox>=0,
ls=rs&&it.one,$t=[],is=[],as=[];function Ll(c,f){let d=it.show(s,f);if(d instanceof HTMLElement)return At(d,Yu),At(d,c.class),an(d,-10,-10,Z,$),x.insertBefore(d,$t[f]),d}function Rl(c,f){if(o==1||f>0){
let d=o==1&&E[c.scale].time,g=c.value;c.value=d?pa(g)?wa(le,ba(g,W)):g||ae:g||mm,c.label=c.label||(d?om:sm)}if(ls||f>0){c.width=c.width==null?1:c.width,c.paths=c.paths||Em||gf,c.fillTo=re(c.fillTo||_m),
c.pxAlign=+ue(c.pxAlign,k),c.pxRound=Ca(c.pxAlign),c.stroke=re(c.stroke||null),c.fill=re(c.fill||null),c._stroke=c._fill=c._paths=c._focus=null;let d=pm(gt(1,c.width),1),g=c.points=He({},{size:d,width:gt(
1,d*.2),stroke:c.stroke,space:d*2,paths:Mm,_stroke:null,_fill:null},c.points);g.show=re(g.show),g.filter=re(g.filter),g.fill=re(g.fill),g.stroke=re(g.stroke),g.paths=re(g.paths),g.pxAlign=c.pxAlign}if(Je){
let d=io(c,f);Re.splice(f,0,d[0]),Qt.splice(f,0,d[1]),se.values.push(null)}if(at){ye.splice(f,0,null);let d=null;ls?f==0&&(d=Ll(c,f)):f>0&&(d=Ll(c,f)),$t.splice(f,0,d),is.splice(f,0,0),as.splice(f,0,0)}
Ye("addSeries",f)}function Uc(c,f){f=f??w.length,c=o==1?al(c,f,Sa,Ma):al(c,f,{},Ea),w.splice(f,0,c),Rl(w[f],f)}s.addSeries=Uc;function Gc(c){if(w.splice(c,1),Je){se.values.splice(c,1),Qt.splice(c,1);let f=Re.
splice(c,1)[0];ns(null,f.firstChild),f.remove()}at&&(ye.splice(c,1),$t.splice(c,1)[0].remove(),is.splice(c,1),as.splice(c,1)),Ye("delSeries",c)}s.delSeries=Gc;let Fn=[!1,!1,!1,!1];function Kc(c,f){if(c.
_show=c.show,c.show){let d=c.side%2,g=E[c.scale];g==null&&(c.scale=d?w[1].scale:L,g=E[c.scale]);let b=g.time;c.size=re(c.size),c.space=re(c.space),c.rotate=re(c.rotate),Pn(c.incrs)&&c.incrs.forEach(M=>{
!Cn.has(M)&&Cn.set(M,Wa(M))}),c.incrs=re(c.incrs||(g.distr==2?If:b?T==1?Hf:Vf:qn)),c.splits=re(c.splits||(b&&g.distr==1?_t:g.distr==3?ol:g.distr==4?im:lm)),c.stroke=re(c.stroke),c.grid.stroke=re(c.grid.
stroke),c.ticks.stroke=re(c.ticks.stroke),c.border.stroke=re(c.border.stroke);let S=c.values;c.values=Pn(S)&&!Pn(S[0])?re(S):b?Pn(S)?ya(le,_a(S,W)):pa(S)?Uf(le,S):S||Pe:S||rm,c.filter=re(c.filter||(g.
distr>=3&&g.log==10?um:g.distr==3&&g.log==2?fm:Ha)),c.font=Ra(c.font),c.labelFont=Ra(c.labelFont),c._size=c.size(s,null,f,0),c._space=c._rotate=c._incrs=c._found=c._splits=c._values=null,c._size>0&&(Fn[f]=
!0,c._el=Jt(Gu,y))}}function Is(c,f,d,g){let[b,S,M,P]=d,A=f%2,R=0;return A==0&&(P||S)&&(R=f==0&&!b||f==2&&!M?Xe(va.size/3):0),A==1&&(b||M)&&(R=f==1&&!S||f==3&&!P?Xe(xa.size/2):0),R}let Dl=s.padding=(e.
padding||[Is,Is,Is,Is]).map(c=>re(ue(c,Is))),wn=s._padding=Dl.map((c,f)=>c(s,f,Fn,0)),st,Ge=null,Ke=null,uo=o==1?w[0].idxs:null,Xt=null,Bs=!1;function Ol(c,f){if(t=c??[],s.data=s._data=t,o==2){st=0;for(let d=1;d<
w.length;d++)st+=t[d][0].length}else{t.length==0&&(s.data=s._data=t=[[]]),Xt=t[0],st=Xt.length;let d=t;if(G==2){d=t.slice();let g=d[0]=Array(st);for(let b=0;b<st;b++)g[b]=b}s._data=t=d}if(us(!0),Ye("s\
etData"),G==2&&(os=!0),f!==!1){let d=N;d.auto(s,Bs)?ir():Sn(L,d.min,d.max),On=On||B.left>=0,Ot=!0,fs()}}s.setData=Ol;function ir(){Bs=!0;let c,f;o==1&&(st>0?(Ge=uo[0]=0,Ke=uo[1]=st-1,c=t[0][Ge],f=t[0][Ke],
G==2?(c=Ge,f=Ke):c==f&&(G==3?[c,f]=Wo(c,c,N.log,!1):G==4?[c,f]=ml(c,c,N.log,!1):N.time?f=c+Xe(86400/T):[c,f]=Bo(c,f,pl,!0))):(Ge=uo[0]=c=null,Ke=uo[1]=f=null)),Sn(L,c,f)}let fo,cs,ar,cr,ur,fr,mr,pr,dr,
bt;function $l(c,f,d,g,b,S){c??=ji,d??=hl,g??="butt",b??=ji,S??="round",c!=fo&&(h.strokeStyle=fo=c),b!=cs&&(h.fillStyle=cs=b),f!=ar&&(h.lineWidth=ar=f),S!=ur&&(h.lineJoin=ur=S),g!=fr&&(h.lineCap=fr=g),
d!=cr&&h.setLineDash(cr=d)}function Fl(c,f,d,g){f!=cs&&(h.fillStyle=cs=f),c!=mr&&(h.font=mr=c),d!=pr&&(h.textAlign=pr=d),g!=dr&&(h.textBaseline=dr=g)}function hr(c,f,d,g,b=0){if(g.length>0&&c.auto(s,Bs)&&
(f==null||f.min==null)){let S=ue(Ge,0),M=ue(Ke,g.length-1),P=d.min==null?uf(g,S,M,b,c.distr==3):[d.min,d.max];c.min=Yt(c.min,d.min=P[0]),c.max=gt(c.max,d.max=P[1])}}let Il={min:null,max:null};function qc(){
for(let g in E){let b=E[g];V[g]==null&&(b.min==null||V[L]!=null&&b.auto(s,Bs))&&(V[g]=Il)}for(let g in E){let b=E[g];V[g]==null&&b.from!=null&&V[b.from]!=null&&(V[g]=Il)}V[L]!=null&&us(!0);let c={};for(let g in V){
let b=V[g];if(b!=null){let S=c[g]=Cs(E[g],bf);if(b.min!=null)He(S,b);else if(g!=L||o==2)if(st==0&&S.from==null){let M=S.range(s,null,null,g);S.min=M[0],S.max=M[1]}else S.min=ve,S.max=-ve}}if(st>0){w.forEach(
(g,b)=>{if(o==1){let S=g.scale,M=V[S];if(M==null)return;let P=c[S];if(b==0){let A=P.range(s,P.min,P.max,S);P.min=A[0],P.max=A[1],Ge=jt(P.min,t[0]),Ke=jt(P.max,t[0]),Ke-Ge>1&&(t[0][Ge]<P.min&&Ge++,t[0][Ke]>
P.max&&Ke--),g.min=Xt[Ge],g.max=Xt[Ke]}else g.show&&g.auto&&hr(P,M,g,t[b],g.sorted);g.idxs[0]=Ge,g.idxs[1]=Ke}else if(b>0&&g.show&&g.auto){let[S,M]=g.facets,P=S.scale,A=M.scale,[R,O]=t[b],I=c[P],Q=c[A];
I!=null&&hr(I,V[P],S,R,S.sorted),Q!=null&&hr(Q,V[A],M,O,M.sorted),g.min=M.min,g.max=M.max}});for(let g in c){let b=c[g],S=V[g];if(b.from==null&&(S==null||S.min==null)){let M=b.range(s,b.min==ve?null:b.
min,b.max==-ve?null:b.max,g);b.min=M[0],b.max=M[1]}}}for(let g in c){let b=c[g];if(b.from!=null){let S=c[b.from];if(S.min==null)b.min=b.max=null;else{let M=b.range(s,S.min,S.max,g);b.min=M[0],b.max=M[1]}}}
let f={},d=!1;for(let g in c){let b=c[g],S=E[g];if(S.min!=b.min||S.max!=b.max){S.min=b.min,S.max=b.max;let M=S.distr;S._min=M==3?_n(S.min):M==4?qr(S.min,S.asinh):M==100?S.fwd(S.min):S.min,S._max=M==3?
_n(S.max):M==4?qr(S.max,S.asinh):M==100?S.fwd(S.max):S.max,f[g]=d=!0}}if(d){w.forEach((g,b)=>{o==2?b>0&&f.y&&(g._paths=null):f[g.scale]&&(g._paths=null)});for(let g in f)os=!0,Ye("setScale",g);at&&B.left>=
0&&(On=Ot=!0)}for(let g in V)V[g]=null}function jc(c){let f=sl(Ge-1,0,st-1),d=sl(Ke+1,0,st-1);for(;c[f]==null&&f>0;)f--;for(;c[d]==null&&d<st-1;)d++;return[f,d]}function Yc(){if(st>0){let c=w.some(f=>f.
_focus)&&bt!=en.alpha;c&&(h.globalAlpha=bt=en.alpha),w.forEach((f,d)=>{if(d>0&&f.show&&(Bl(d,!1),Bl(d,!0),f._paths==null)){let g=bt;bt!=f.alpha&&(h.globalAlpha=bt=f.alpha);let b=o==2?[0,t[d][0].length-
1]:jc(t[d]);f._paths=f.paths(s,d,b[0],b[1]),bt!=g&&(h.globalAlpha=bt=g)}}),w.forEach((f,d)=>{if(d>0&&f.show){let g=bt;bt!=f.alpha&&(h.globalAlpha=bt=f.alpha),f._paths!=null&&Hl(d,!1);{let b=f._paths!=
null?f._paths.gaps:null,S=f.points.show(s,d,Ge,Ke,b),M=f.points.filter(s,d,S,b);(S||M)&&(f.points._paths=f.points.paths(s,d,Ge,Ke,M),Hl(d,!0))}bt!=g&&(h.globalAlpha=bt=g),Ye("drawSeries",d)}}),c&&(h.globalAlpha=
bt=1)}}function Bl(c,f){let d=f?w[c].points:w[c];d._stroke=d.stroke(s,c),d._fill=d.fill(s,c)}function Hl(c,f){let d=f?w[c].points:w[c],{stroke:g,fill:b,clip:S,flags:M,_stroke:P=d._stroke,_fill:A=d._fill,
_width:R=d.width}=d._paths;R=Se(R*de,3);let O=null,I=R%2/2;f&&A==null&&(A=R>0?"#fff":P);let Q=d.pxAlign==1&&I>0;if(Q&&h.translate(I,I),!f){let fe=kt-R/2,ce=Dt-R/2,oe=yt+R,K=zt+R;O=new Path2D,O.rect(fe,
ce,oe,K)}f?gr(P,R,d.dash,d.cap,A,g,b,M,S):Qc(c,P,R,d.dash,d.cap,A,g,b,M,O,S),Q&&h.translate(-I,-I)}function Qc(c,f,d,g,b,S,M,P,A,R,O){let I=!1;A!=0&&F.forEach((Q,fe)=>{if(Q.series[0]==c){let ce=w[Q.series[1]],
oe=t[Q.series[1]],K=(ce._paths||eo).band;Pn(K)&&(K=Q.dir==1?K[0]:K[1]);let H,Ee=null;ce.show&&K&&mf(oe,Ge,Ke)?(Ee=Q.fill(s,fe)||S,H=ce._paths.clip):K=null,gr(f,d,g,b,Ee,M,P,A,R,O,H,K),I=!0}}),I||gr(f,
d,g,b,S,M,P,A,R,O)}let Jl=As|ll;function gr(c,f,d,g,b,S,M,P,A,R,O,I){$l(c,f,d,g,b),(A||R||I)&&(h.save(),A&&h.clip(A),R&&h.clip(R)),I?(P&Jl)==Jl?(h.clip(I),O&&h.clip(O),po(b,M),mo(c,S,f)):P&ll?(po(b,M),
h.clip(I),mo(c,S,f)):P&As&&(h.save(),h.clip(I),O&&h.clip(O),po(b,M),h.restore(),mo(c,S,f)):(po(b,M),mo(c,S,f)),(A||R||I)&&h.restore()}function mo(c,f,d){d>0&&(f instanceof Map?f.forEach((g,b)=>{h.strokeStyle=
fo=b,h.stroke(g)}):f!=null&&c&&h.stroke(f))}function po(c,f){f instanceof Map?f.forEach((d,g)=>{h.fillStyle=cs=g,h.fill(d)}):f!=null&&c&&h.fill(f)}function Zc(c,f,d,g){let b=C[c],S;if(g<=0)S=[0,0];else{
let M=b._space=b.space(s,c,f,d,g),P=b._incrs=b.incrs(s,c,f,d,g,M);S=Rm(f,d,P,g,M)}return b._found=S}function _r(c,f,d,g,b,S,M,P,A,R){let O=M%2/2;k==1&&h.translate(O,O),$l(P,M,A,R,P),h.beginPath();let I,
Q,fe,ce,oe=b+(g==0||g==3?-S:S);d==0?(Q=b,ce=oe):(I=b,fe=oe);for(let K=0;K<c.length;K++)f[K]!=null&&(d==0?I=fe=c[K]:Q=ce=c[K],h.moveTo(I,Q),h.lineTo(fe,ce));h.stroke(),k==1&&h.translate(-O,-O)}function eu(c){
let f=!0;return C.forEach((d,g)=>{if(!d.show)return;let b=E[d.scale];if(b.min==null){d._show&&(f=!1,d._show=!1,us(!1));return}else d._show||(f=!1,d._show=!0,us(!1));let S=d.side,M=S%2,{min:P,max:A}=b,
[R,O]=Zc(g,P,A,M==0?Z:$);if(O==0)return;let I=b.distr==2,Q=d._splits=d.splits(s,g,P,A,R,O,I),fe=b.distr==2?Q.map(H=>Xt[H]):Q,ce=b.distr==2?Xt[Q[1]]-Xt[Q[0]]:R,oe=d._values=d.values(s,d.filter(s,fe,g,O,
ce),g,O,ce);d._rotate=S==2?d.rotate(s,oe,g,O):0;let K=d._size;d._size=Wt(d.size(s,oe,g,c)),K!=null&&d._size!=K&&(f=!1)}),f}function tu(c){let f=!0;return Dl.forEach((d,g)=>{let b=d(s,g,Fn,c);b!=wn[g]&&
(f=!1),wn[g]=b}),f}function nu(){for(let c=0;c<C.length;c++){let f=C[c];if(!f.show||!f._show)continue;let d=f.side,g=d%2,b,S,M=f.stroke(s,c),P=d==0||d==3?-1:1,[A,R]=f._found;if(f.label!=null){let ft=f.
labelGap*P,Et=Xe((f._lpos+ft)*de);Fl(f.labelFont[0],M,"center",d==2?"top":qi),h.save(),g==1?(b=S=0,h.translate(Et,Xe(Dt+zt/2)),h.rotate((d==3?-Fo:Fo)/2)):(b=Xe(kt+yt/2),S=Et);let Hn=Ia(f.label)?f.label(
s,c,A,R):f.label;h.fillText(Hn,b,S),h.restore()}if(R==0)continue;let O=E[f.scale],I=g==0?yt:zt,Q=g==0?kt:Dt,fe=f._splits,ce=O.distr==2?fe.map(ft=>Xt[ft]):fe,oe=O.distr==2?Xt[fe[1]]-Xt[fe[0]]:A,K=f.ticks,
H=f.border,Ee=K.show?K.size:0,Oe=Xe(Ee*de),Qe=Xe((f.alignTo==2?f._size-Ee-f.gap:f.gap)*de),be=f._rotate*-Fo/180,$e=v(f._pos*de),xt=(Oe+Qe)*P,ut=$e+xt;S=g==0?ut:0,b=g==1?ut:0;let Ft=f.font[0],Ut=f.align==
1?xs:f.align==2?Ur:be>0?xs:be<0?Ur:g==0?"center":d==3?Ur:xs,sn=be||g==1?"middle":d==2?"top":qi;Fl(Ft,M,Ut,sn);let Tt=f.font[1]*f.lineGap,It=fe.map(ft=>v(a(ft,O,I,Q))),Gt=f._values;for(let ft=0;ft<Gt.length;ft++){
let Et=Gt[ft];if(Et!=null){g==0?b=It[ft]:S=It[ft],Et=""+Et;let Hn=Et.indexOf(`
`)==-1?[Et]:Et.split(/\n/gm);for(let mt=0;mt<Hn.length;mt++){let li=Hn[mt];be?(h.save(),h.translate(b,S+mt*Tt),h.rotate(be),h.fillText(li,0,0),h.restore()):h.fillText(li,b,S+mt*Tt)}}}K.show&&_r(It,K.filter(
s,ce,c,R,oe),g,d,$e,Oe,Se(K.width*de,3),K.stroke(s,c),K.dash,K.cap);let on=f.grid;on.show&&_r(It,on.filter(s,ce,c,R,oe),g,g==0?2:1,g==0?Dt:kt,g==0?zt:yt,Se(on.width*de,3),on.stroke(s,c),on.dash,on.cap),
H.show&&_r([$e],[1],g==0?1:0,g==0?1:2,g==1?Dt:kt,g==1?zt:yt,Se(H.width*de,3),H.stroke(s,c),H.dash,H.cap)}Ye("drawAxes")}function us(c){w.forEach((f,d)=>{d>0&&(f._paths=null,c&&(o==1?(f.min=null,f.max=
null):f.facets.forEach(g=>{g.min=null,g.max=null})))})}let ho=!1,yr=!1,Hs=[];function su(){yr=!1;for(let c=0;c<Hs.length;c++)Ye(...Hs[c]);Hs.length=0}function fs(){ho||(Ef(Wl),ho=!0)}function ou(c,f=!1){
ho=!0,yr=f,c(s),Wl(),f&&Hs.length>0&&queueMicrotask(su)}s.batch=ou;function Wl(){if(rr&&(qc(),rr=!1),os&&(Wc(),os=!1),ao){if(Me(_,xs,ke),Me(_,"top",We),Me(_,js,Z),Me(_,Ys,$),Me(x,xs,ke),Me(x,"top",We),
Me(x,js,Z),Me(x,Ys,$),Me(y,js,fn),Me(y,Ys,Ln),p.width=Xe(fn*de),p.height=Xe(Ln*de),C.forEach(({_el:c,_show:f,_size:d,_pos:g,side:b})=>{if(c!=null)if(f){let S=b===3||b===0?d:0,M=b%2==1;Me(c,M?"left":"t\
op",g-S),Me(c,M?"width":"height",d),Me(c,M?"top":"left",M?We:ke),Me(c,M?"height":"width",M?$:Z),tl(c,jn)}else At(c,jn)}),fo=cs=ar=ur=fr=mr=pr=dr=cr=null,bt=1,Vs(!0),ke!=ss||We!=Rn||Z!=Zt||$!=Dn){us(!1);
let c=Z/Zt,f=$/Dn;if(at&&!On&&B.left>=0){B.left*=c,B.top*=f,ms&&an(ms,Xe(B.left),0,Z,$),ps&&an(ps,0,Xe(B.top),Z,$);for(let d=0;d<$t.length;d++){let g=$t[d];g!=null&&(is[d]*=c,as[d]*=f,an(g,Wt(is[d]),Wt(
as[d]),Z,$))}}if(Te.show&&!co&&Te.left>=0&&Te.width>0){Te.left*=c,Te.width*=c,Te.top*=f,Te.height*=f;for(let d in xr)Me(gs,d,Te[d])}ss=ke,Rn=We,Zt=Z,Dn=$}Ye("setSize"),ao=!1}fn>0&&Ln>0&&(h.clearRect(0,
0,p.width,p.height),Ye("drawClear"),U.forEach(c=>c()),Ye("draw")),Te.show&&co&&(go(Te),co=!1),at&&On&&(Bn(null,!0,!1),On=!1),se.show&&se.live&&Ot&&(Sr(),Ot=!1),u||(u=!0,s.status=1,Ye("ready")),Bs=!1,ho=
!1}s.redraw=(c,f)=>{os=f||!1,c!==!1?Sn(L,N.min,N.max):fs()};function br(c,f){let d=E[c];if(d.from==null){if(st==0){let g=d.range(s,f.min,f.max,c);f.min=g[0],f.max=g[1]}if(f.min>f.max){let g=f.min;f.min=
f.max,f.max=g}if(st>1&&f.min!=null&&f.max!=null&&f.max-f.min<1e-16)return;c==L&&d.distr==2&&st>0&&(f.min=jt(f.min,t[0]),f.max=jt(f.max,t[0]),f.min==f.max&&f.max++),V[c]=f,rr=!0,fs()}}s.setScale=br;let wr,
vr,ms,ps,Vl,zl,ds,hs,Xl,Ul,xe,Ae,vn=!1,ot=B.drag,qe=ot.x,je=ot.y;at&&(B.x&&(wr=Jt(qu,x)),B.y&&(vr=Jt(ju,x)),N.ori==0?(ms=wr,ps=vr):(ms=vr,ps=wr),xe=B.left,Ae=B.top);let Te=s.select=He({show:!0,over:!0,
left:0,width:0,top:0,height:0},e.select),gs=Te.show?Jt(Ku,Te.over?x:_):null;function go(c,f){if(Te.show){for(let d in c)Te[d]=c[d],d in xr&&Me(gs,d,c[d]);f!==!1&&Ye("setSelect")}}s.setSelect=go;function ru(c){
if(w[c].show)Je&&tl(Re[c],jn);else if(Je&&At(Re[c],jn),at){let d=ls?$t[0]:$t[c];d!=null&&an(d,-10,-10,Z,$)}}function Sn(c,f,d){br(c,{min:f,max:d})}function tn(c,f,d,g){f.focus!=null&&uu(c),f.show!=null&&
w.forEach((b,S)=>{S>0&&(c==S||c==null)&&(b.show=f.show,ru(S),o==2?(Sn(b.facets[0].scale,null,null),Sn(b.facets[1].scale,null,null)):Sn(b.scale,null,null),fs())}),d!==!1&&Ye("setSeries",c,f),g&&zs("set\
Series",s,c,f)}s.setSeries=tn;function lu(c,f){He(F[c],f)}function iu(c,f){c.fill=re(c.fill||null),c.dir=ue(c.dir,-1),f=f??F.length,F.splice(f,0,c)}function au(c){c==null?F.length=0:F.splice(c,1)}s.addBand=
iu,s.setBand=lu,s.delBand=au;function cu(c,f){w[c].alpha=f,at&&$t[c]!=null&&($t[c].style.opacity=f),Je&&Re[c]&&(Re[c].style.opacity=f)}let mn,kn,In,_s={focus:!0};function uu(c){if(c!=In){let f=c==null,
d=en.alpha!=1;w.forEach((g,b)=>{if(o==1||b>0){let S=f||b==0||b==c;g._focus=f?null:S,d&&cu(b,S?1:en.alpha)}}),In=c,d&&fs()}}Je&&rs&&ct(Zi,he,c=>{B._lock||($n(c),In!=null&&tn(null,_s,!0,Ie.setSeries))});
function nn(c,f,d){let g=E[f];d&&(c=c/de-(g.ori==1?We:ke));let b=Z;g.ori==1&&(b=$,c=b-c),g.dir==-1&&(c=b-c);let S=g._min,M=g._max,P=c/b,A=S+(M-S)*P,R=g.distr;return R==3?Ms(10,A):R==4?df(A,g.asinh):R==
100?g.bwd(A):A}function fu(c,f){let d=nn(c,L,f);return jt(d,t[0],Ge,Ke)}s.valToIdx=c=>jt(c,t[0]),s.posToIdx=fu,s.posToVal=nn,s.valToPos=(c,f,d)=>E[f].ori==0?r(c,E[f],d?yt:Z,d?kt:0):l(c,E[f],d?zt:$,d?Dt:
0),s.setCursor=(c,f,d)=>{xe=c.left,Ae=c.top,Bn(null,f,d)};function Gl(c,f){Me(gs,xs,Te.left=c),Me(gs,js,Te.width=f)}function Kl(c,f){Me(gs,"top",Te.top=c),Me(gs,Ys,Te.height=f)}let Js=N.ori==0?Gl:Kl,Ws=N.
ori==1?Gl:Kl;function mu(){if(Je&&se.live)for(let c=o==2?1:0;c<w.length;c++){if(c==0&&Rt)continue;let f=se.values[c],d=0;for(let g in f)Qt[c][d++].firstChild.nodeValue=f[g]}}function Sr(c,f){if(c!=null&&
(c.idxs?c.idxs.forEach((d,g)=>{ye[g]=d}):yf(c.idx)||ye.fill(c.idx),se.idx=ye[0]),Je&&se.live){for(let d=0;d<w.length;d++)(d>0||o==1&&!Rt)&&pu(d,ye[d]);mu()}Ot=!1,f!==!1&&Ye("setLegend")}s.setLegend=Sr;
function pu(c,f){let d=w[c],g=c==0&&G==2?Xt:t[c],b;Rt?b=d.values(s,c,f)??bn:(b=d.value(s,f==null?null:g[f],c,f),b=b==null?bn:{_:b}),se.values[c]=b}function Bn(c,f,d){Xl=xe,Ul=Ae,[xe,Ae]=B.move(s,xe,Ae),
B.left=xe,B.top=Ae,at&&(ms&&an(ms,Xe(xe),0,Z,$),ps&&an(ps,0,Xe(Ae),Z,$));let g,b=Ge>Ke;mn=ve,kn=null;let S=N.ori==0?Z:$,M=N.ori==1?Z:$;if(xe<0||st==0||b){g=B.idx=null;for(let P=0;P<w.length;P++){let A=$t[P];
A!=null&&an(A,-10,-10,Z,$)}rs&&tn(null,_s,!0,c==null&&Ie.setSeries),se.live&&(ye.fill(g),Ot=!0)}else{let P,A,R;o==1&&(P=N.ori==0?xe:Ae,A=nn(P,L),g=B.idx=jt(A,t[0],Ge,Ke),R=D(t[0][g],N,S,0));let O=-10,
I=-10,Q=0,fe=0,ce=!0,oe="",K="";for(let H=o==2?1:0;H<w.length;H++){let Ee=w[H],Oe=ye[H],Qe=Oe==null?null:o==1?t[H][Oe]:t[H][1][Oe],be=B.dataIdx(s,H,g,A),$e=be==null?null:o==1?t[H][be]:t[H][1][be];if(Ot=
Ot||$e!=Qe||be!=Oe,ye[H]=be,H>0&&Ee.show){let xt=be==null?-10:be==g?R:D(o==1?t[0][be]:t[H][0][be],N,S,0),ut=$e==null?-10:q($e,o==1?E[Ee.scale]:E[Ee.facets[1].scale],M,0);if(rs&&$e!=null){let Ft=N.ori==
1?xe:Ae,Ut=Ue(en.dist(s,H,be,ut,Ft));if(Ut<mn){let sn=en.bias;if(sn!=0){let Tt=nn(Ft,Ee.scale),It=$e>=0?1:-1,Gt=Tt>=0?1:-1;Gt==It&&(Gt==1?sn==1?$e>=Tt:$e<=Tt:sn==1?$e<=Tt:$e>=Tt)&&(mn=Ut,kn=H)}else mn=
Ut,kn=H}}if(Ot||ls){let Ft,Ut;N.ori==0?(Ft=xt,Ut=ut):(Ft=ut,Ut=xt);let sn,Tt,It,Gt,on,ft,Et=!0,Hn=it.bbox;if(Hn!=null){Et=!1;let mt=Hn(s,H);It=mt.left,Gt=mt.top,sn=mt.width,Tt=mt.height}else It=Ft,Gt=
Ut,sn=Tt=it.size(s,H);if(ft=it.fill(s,H),on=it.stroke(s,H),ls)H==kn&&mn<=en.prox&&(O=It,I=Gt,Q=sn,fe=Tt,ce=Et,oe=ft,K=on);else{let mt=$t[H];mt!=null&&(is[H]=It,as[H]=Gt,la(mt,sn,Tt,Et),oa(mt,ft,on),an(
mt,Wt(It),Wt(Gt),Z,$))}}}}if(ls){let H=en.prox,Ee=In==null?mn<=H:mn>H||kn!=In;if(Ot||Ee){let Oe=$t[0];Oe!=null&&(is[0]=O,as[0]=I,la(Oe,Q,fe,ce),oa(Oe,oe,K),an(Oe,Wt(O),Wt(I),Z,$))}}}if(Te.show&&vn)if(c!=
null){let[P,A]=Ie.scales,[R,O]=Ie.match,[I,Q]=c.cursor.sync.scales,fe=c.cursor.drag;if(qe=fe._x,je=fe._y,qe||je){let{left:ce,top:oe,width:K,height:H}=c.select,Ee=c.scales[I].ori,Oe=c.posToVal,Qe,be,$e,
xt,ut,Ft=P!=null&&R(P,I),Ut=A!=null&&O(A,Q);Ft&&qe?(Ee==0?(Qe=ce,be=K):(Qe=oe,be=H),$e=E[P],xt=D(Oe(Qe,I),$e,S,0),ut=D(Oe(Qe+be,I),$e,S,0),Js(Yt(xt,ut),Ue(ut-xt))):Js(0,S),Ut&&je?(Ee==1?(Qe=ce,be=K):(Qe=
oe,be=H),$e=E[A],xt=q(Oe(Qe,Q),$e,M,0),ut=q(Oe(Qe+be,Q),$e,M,0),Ws(Yt(xt,ut),Ue(ut-xt))):Ws(0,M)}else Tr()}else{let P=Ue(Xl-Vl),A=Ue(Ul-zl);if(N.ori==1){let Q=P;P=A,A=Q}qe=ot.x&&P>=ot.dist,je=ot.y&&A>=
ot.dist;let R=ot.uni;R!=null?qe&&je&&(qe=P>=R,je=A>=R,!qe&&!je&&(A>P?je=!0:qe=!0)):ot.x&&ot.y&&(qe||je)&&(qe=je=!0);let O,I;qe&&(N.ori==0?(O=ds,I=xe):(O=hs,I=Ae),Js(Yt(O,I),Ue(I-O)),je||Ws(0,M)),je&&(N.
ori==1?(O=ds,I=xe):(O=hs,I=Ae),Ws(Yt(O,I),Ue(I-O)),qe||Js(0,S)),!qe&&!je&&(Js(0,0),Ws(0,0))}if(ot._x=qe,ot._y=je,c==null){if(d){if(ri!=null){let[P,A]=Ie.scales;Ie.values[0]=P!=null?nn(N.ori==0?xe:Ae,P):
null,Ie.values[1]=A!=null?nn(N.ori==1?xe:Ae,A):null}zs(Gr,s,xe,Ae,Z,$,g)}if(rs){let P=d&&Ie.setSeries,A=en.prox;In==null?mn<=A&&tn(kn,_s,!0,P):mn>A?tn(null,_s,!0,P):kn!=In&&tn(kn,_s,!0,P)}}Ot&&(se.idx=
g,Sr()),f!==!1&&Ye("setCursor")}let xn=null;Object.defineProperty(s,"rect",{get(){return xn==null&&Vs(!1),xn}});function Vs(c=!1){c?xn=null:(xn=x.getBoundingClientRect(),Ye("syncRect",xn))}function ql(c,f,d,g,b,S,M){
B._lock||vn&&c!=null&&c.movementX==0&&c.movementY==0||(kr(c,f,d,g,b,S,M,!1,c!=null),c!=null?Bn(null,!0,!0):Bn(f,!0,!1))}function kr(c,f,d,g,b,S,M,P,A){if(xn==null&&Vs(!1),$n(c),c!=null)d=c.clientX-xn.
left,g=c.clientY-xn.top;else{if(d<0||g<0){xe=-10,Ae=-10;return}let[R,O]=Ie.scales,I=f.cursor.sync,[Q,fe]=I.values,[ce,oe]=I.scales,[K,H]=Ie.match,Ee=f.axes[0].side%2==1,Oe=N.ori==0?Z:$,Qe=N.ori==1?Z:$,
be=Ee?S:b,$e=Ee?b:S,xt=Ee?g:d,ut=Ee?d:g;if(ce!=null?d=K(R,ce)?a(Q,E[R],Oe,0):-10:d=Oe*(xt/be),oe!=null?g=H(O,oe)?a(fe,E[O],Qe,0):-10:g=Qe*(ut/$e),N.ori==1){let Ft=d;d=g,g=Ft}}A&&(f==null||f.cursor.event.
type==Gr)&&((d<=1||d>=Z-1)&&(d=Kn(d,Z)),(g<=1||g>=$-1)&&(g=Kn(g,$))),P?(Vl=d,zl=g,[ds,hs]=B.move(s,d,g)):(xe=d,Ae=g)}let xr={width:0,height:0,left:0,top:0};function Tr(){go(xr,!1)}let jl,Yl,Ql,Zl;function ei(c,f,d,g,b,S,M){
vn=!0,qe=je=ot._x=ot._y=!1,kr(c,f,d,g,b,S,M,!0,!1),c!=null&&(ct(Kr,Zr,ti,!1),zs(Yi,s,ds,hs,Z,$,null));let{left:P,top:A,width:R,height:O}=Te;jl=P,Yl=A,Ql=R,Zl=O}function ti(c,f,d,g,b,S,M){vn=ot._x=ot._y=
!1,kr(c,f,d,g,b,S,M,!1,!0);let{left:P,top:A,width:R,height:O}=Te,I=R>0||O>0,Q=jl!=P||Yl!=A||Ql!=R||Zl!=O;if(I&&Q&&go(Te),ot.setScale&&I&&Q){let fe=P,ce=R,oe=A,K=O;if(N.ori==1&&(fe=A,ce=O,oe=P,K=R),qe&&
Sn(L,nn(fe,L),nn(fe+ce,L)),je)for(let H in E){let Ee=E[H];H!=L&&Ee.from==null&&Ee.min!=ve&&Sn(H,nn(oe+K,H),nn(oe,H))}Tr()}else B.lock&&(B._lock=!B._lock,Bn(f,!0,c!=null));c!=null&&(ns(Kr,Zr),zs(Kr,s,xe,
Ae,Z,$,null))}function du(c,f,d,g,b,S,M){if(B._lock)return;$n(c);let P=vn;if(vn){let A=!0,R=!0,O=10,I,Q;N.ori==0?(I=qe,Q=je):(I=je,Q=qe),I&&Q&&(A=xe<=O||xe>=Z-O,R=Ae<=O||Ae>=$-O),I&&A&&(xe=xe<ds?0:Z),
Q&&R&&(Ae=Ae<hs?0:$),Bn(null,!0,!0),vn=!1}xe=-10,Ae=-10,ye.fill(null),Bn(null,!0,!0),P&&(vn=P)}function ni(c,f,d,g,b,S,M){B._lock||($n(c),ir(),Tr(),c!=null&&zs(ea,s,xe,Ae,Z,$,null))}function si(){C.forEach(
Dm),lr(s.width,s.height,!0)}Yn(Io,Es,si);let ys={};ys.mousedown=ei,ys.mousemove=ql,ys.mouseup=ti,ys.dblclick=ni,ys.setSeries=(c,f,d,g)=>{let b=Ie.match[2];d=b(s,f,d),d!=-1&&tn(d,g,!0,!1)},at&&(ct(Yi,x,
ei),ct(Gr,x,ql),ct(Qi,x,c=>{$n(c),Vs(!1)}),ct(Zi,x,du),ct(ea,x,ni),il.add(s),s.syncRect=Vs);let _o=s.hooks=e.hooks||{};function Ye(c,f,d){yr?Hs.push([c,f,d]):c in _o&&_o[c].forEach(g=>{g.call(null,s,f,
d)})}(e.plugins||[]).forEach(c=>{for(let f in c.hooks)_o[f]=(_o[f]||[]).concat(c.hooks[f])});let oi=(c,f,d)=>d,Ie=He({key:null,setSeries:!1,filters:{pub:fa,sub:fa},scales:[L,w[1]?w[1].scale:null],match:[
ma,ma,oi],values:[null,null]},B.sync);Ie.match.length==2&&Ie.match.push(oi),B.sync=Ie;let ri=Ie.key,Er=ac(ri);function zs(c,f,d,g,b,S,M){Ie.filters.pub(c,f,d,g,b,S,M)&&Er.pub(c,f,d,g,b,S,M)}Er.sub(s);
function hu(c,f,d,g,b,S,M){Ie.filters.sub(c,f,d,g,b,S,M)&&ys[c](null,f,d,g,b,S,M)}s.pub=hu;function gu(){Er.unsub(s),il.delete(s),Nn.clear(),nl(Io,Es,si),m.remove(),he?.remove(),Ye("destroy")}s.destroy=
gu;function Mr(){Ye("init",e,t),Ol(t||e.data,!1),V[L]?br(L,V[L]):ir(),co=Te.show&&(Te.width>0||Te.height>0),On=Ot=!0,lr(e.width,e.height)}return w.forEach(Rl),C.forEach(Kc),n?n instanceof HTMLElement?
(n.appendChild(m),Mr()):n(s,Mr):Mr(),s}lt.assign=He;lt.fmtNum=dl;lt.rangeNum=Bo;lt.rangeLog=Wo;lt.rangeAsinh=ml;lt.orient=Zn;lt.pxRatio=de;lt.join=Tf;lt.fmtDate=gl,lt.tzDate=$f;lt.sync=ac;{lt.addGap=ym,
lt.clipGaps=Xo;let e=lt.paths={points:dc};e.linear=gc,e.stepped=vm,e.bars=Sm,e.spline=xm}var Om=104,Ds=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function An({title:e,times:t,series:n,format:s,isMeasured:o}){let[r,l]=Co(),a=wt(void 0),[u,m]=J(null),p=[t,...n.
map(({values:_})=>_)];dt(()=>{if(!r.current||l===0)return;let _={stroke:()=>Ds("muted"),font:`11px ${Ds("font")}`,ticks:{show:!1}},x=v=>new Date(1e3*v).toLocaleTimeString("en-GB",{timeStyle:"short"}),
k=new lt({width:l,height:Om,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(v,T,w)=>[Math.min(T,w-60),w]},y:o?{}:{range:(v,T,w)=>[0,Math.max(4,w*1.15)]}},
axes:[{..._,size:22,space:60,incrs:[60,120,300,600,900,1800,3600],grid:{show:!1},values:(v,T)=>T.map(x)},{..._,size:o?52:40,space:o?20:28,grid:{stroke:()=>Ds("line"),width:1},values:(v,T)=>T.map(s)}],
series:[{},...n.map(({colour:v,isSparse:T},w)=>({stroke:({data:C})=>Ds(Array.from(C[w+1]??[]).some(Boolean)?v:"muted"),fill:()=>`color-mix(in srgb, ${Ds(v)} ${T||o?0:10}%, transparent)`,width:1.75,spanGaps:!0,
points:{show:T===!0,size:5,fill:()=>Ds(v)}}))],hooks:{setCursor:[({cursor:v})=>m(v.idx??null)]}},p,r.current);return a.current=k,()=>k.destroy()},[l]),dt(()=>a.current?.setData(p));let h=({values:_})=>{
let x=u===null?_.findLast(k=>k!==null):_[u];return x==null?"\u2013":s(x)},y=n.map(({name:_,values:x})=>`${_||e} at most ${s(x.some(k=>k!==null)?Math.max(...x.filter(k=>k!==null)):0)}`);return i("figur\
e",{class:"chart",children:[i("figcaption",{children:[i("h3",{children:e}),n.map(_=>i("span",{class:`key ${_.values.some(Boolean)?_.colour:"plain"}`,children:[i("b",{children:h(_)})," ",_.name]},_.name))]}),
i("div",{ref:r,role:"img","aria-label":y.join(", ")})]})}var qo=10,$m=3600,cn=new Map;async function Fm(){let e=()=>[...cn.values()].map(o=>o.at(-1)?.[0]??0),t=cn.size>0?Math.min(...e()):0,{nodes:n}=await ie("GET",`history?scope=cluster&after=${t}`);for(let[
o,r]of Object.entries(n)){let l=cn.get(o)?.filter(([a])=>a<(r[0]?.[0]??1/0))??[];cn.set(o,[...l,...r])}let s=Math.max(...e())-$m;for(let[o,r]of cn){let l=r.filter(([a])=>a>s);l.length>0?cn.set(o,l):cn.
delete(o)}return cn}function jo({node:e}){Pt("history",()=>1e3*qo-(Date.now()-500)%(1e3*qo),Fm);let t=e?cn.get(e)??[]:[...cn.values()].flat(),n=[...Map.groupBy(t,([l])=>l)].sort(([l],[a])=>l-a),s=n.map(
([l])=>l),o=(l,a=1)=>n.map(([,u])=>Ve(u.map(m=>m[l]))/a),r=n.map(([,l])=>Math.max(...l.map(a=>a[7]??0))/1e3||null);return i(ne,{title:"The last hour",children:s.length<2?i(X,{children:"The curves begi\
n within 20 seconds."}):i("div",{class:"charts",children:[i(An,{title:"Messages a second",times:s,format:et,series:[{name:"in",colour:"accent",values:o(1,qo)},{name:"out",colour:"second",values:o(2,qo)}]}),
i(An,{title:"Clients",times:s,format:et,series:[{name:"connected",colour:"accent",values:o(5)}]}),i(An,{title:"Backlogs",times:s,format:et,series:[{name:"waiting",colour:"second",values:o(6)}]}),i(An,
{title:"Propagation",times:s,format:Be,series:[{name:"for a route",colour:"accent",values:r,isSparse:!0}]}),i(An,{title:"Losses in 10 s",times:s,format:et,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}var Os=8,kl=62,Im=Math.PI*(3-Math.sqrt(5));function wc(e,t){let n=Hm(e),s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(0,1));
let r=new Map,l=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),m=u.map(_=>_.members.length<3?1:1.45),p=(t-s*(u.length-1))/m.reduce((_,x)=>_+x),h=Math.max(...u.map(({members:_})=>Bm(_.length))),y=0;
u.forEach((_,x)=>{let k={x:y,y:l,width:p*(m[x]??1),height:h};r.set(_.id,k);for(let[v,T]of _.members.entries())r.set(T.name,Jm(k,v,_.members.length));y+=k.width+s}),l+=h+s}return{islands:n,boxes:r,height:l-
s}}function vc(e,t){if(!(t>Os))return t>2&&4*Math.min(e,t-e)<t?"above":"below"}var Bm=e=>e<3?195:e>3&&e<=Os?390:330;function Hm(e){return rn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(a=>a.site===
n&&vt(a)===s);o.sort((a,u)=>a.name.localeCompare(u.name,"en",{numeric:!0}));let r=o.length===e.nodes.filter(a=>a.site===n).length,l=o.some(a=>a.name===e.node);return{id:s&&!r?`${n} away`:n,site:n,members:o,
isAway:s,isHome:l}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function Jm(e,t,n){let s=n<=Os,o=(e.height-kl)/2-(s?n>3?68:52:22),r=Math.min(e.width/2-(s?58:22),Math.
max(o,70)*(s?2.6:3.4)),l=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*Im,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),u=s?n>4?32:44:Math.min(26,Math.sqrt(r*o/n)*1.05),m=n===3?o*.22:n<3?-16:s?0:-6,p=e.y+
kl+(e.height-kl)/2+m+o*a*Math.sin(l);return{x:e.x+e.width/2+r*a*Math.cos(l),y:p,width:u,height:u}}function Sc({members:e,isAway:t},{overview:n}){let s=new Set(e.map(r=>r.name)),o=ks(n.nodes).map(r=>r.stats.peers.filter(l=>s.has(l.node)&&(t||l.oldest_seconds>2)));return{messages:Ve(o.map(r=>Math.max(
0,...r.map(l=>l.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(r=>r.oldest_seconds))}}function kc(e,t,n,s){let{overview:o,rates:r}=t,l=`${ze(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let _=o.nodes.map(({name:k,report:v})=>(1-(v?.budget_used??0))/(r.get(k)?.filling??0)),x=Math.min(..._);return[`${l}, for ${Be(n.oldestMs)}`,
x<7*86400?`There is room for ${Be(1e3*x)}`:"They go when it is back"]}if(n.messages>0)return[l,s>0?`Caught up in ${Be(1e3*n.messages/s)}`:"They are not getting fewer"];let a=Ve(e.members.map(_=>r.get(
_.name)?.received??0)),u=e.members.some(_=>r.has(_.name)),m=`${ze(Ve(ks(e.members).map(_=>_.stats.connections)),"client")} \xB7 ${u?et(a):"\u2026"} messages/s`,p=o.nodes.filter(_=>!vt(_)&&_.site===o.nodes.
find(x=>x.name===o.node)?.site),h=ks(p).flatMap(_=>_.sites).find(_=>_.name===e.site&&_.line)?.line,y=Ve(p.map(_=>r.get(_.name)?.lines.get(e.site)??0));return[m,h?`Line: ${Be(h.round_trip_ms)} \xB7 ${dn(
y)}/s`:""]}var Wm=24,Vm=700;function xc(){let[e,t]=Co();return i("div",{ref:e,class:"picture",children:t>0&&i(zm,{width:t})})}function zm({width:e}){let{overview:t,rates:n}=we(),s=wc(t,e-2),o=Xm(s.boxes),r=s.islands.
find(a=>a.isHome),l=(a,u)=>Ve(a.members.map(m=>Math.max(...u.members.map(p=>n.get(m.name)?.sent.get(p.name)??0))));return i("svg",{width:e,height:s.height+2,viewBox:`-1 -1 ${e} ${s.height+2}`,"aria-la\
bel":"The nodes and their links",children:[r&&s.islands.filter(a=>a!==r).map(a=>i(Gm,{from:o.get(r.id),to:o.get(a.id),isCut:a.isAway,there:l(r,a),back:l(a,r)},a.id)),s.islands.map(a=>i(Um,{island:a,box:o.
get(a.id)},a.id)),s.islands.map(a=>i(Km,{island:a,boxes:o},a.id)),s.islands.flatMap(({members:a})=>a.map((u,m)=>i(qm,{member:u,box:o.get(u.name),caption:vc(m,a.length)},u.name)))]})}function Xm(e){let t=wt(
e),[,n]=J(1);return dt(()=>{let[s,o]=[t.current,performance.now()],r=matchMedia("(prefers-reduced-motion: reduce)").matches?1:Vm,l=requestAnimationFrame(function a(u){let m=1-(1-Math.min(1,Math.max(0,
u-o)/r))**3,p=(h,y=h)=>{let _=x=>y[x]+(h[x]-y[x])*m;return{x:_("x"),y:_("y"),width:_("width"),height:_("height")}};t.current=new Map([...e].map(([h,y])=>[h,p(y,s.get(h))])),n(o+m),m<1&&(l=requestAnimationFrame(
a))});return()=>cancelAnimationFrame(l)},[JSON.stringify([...e])]),t.current}function Um({island:e,box:t}){let n=we(),s=Sc(e,n),o=wt({at:0,messages:0,pace:0}),r=(performance.now()-o.current.at)/1e3;if(r>
3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/r}),!t)return null;let[l,a]=kc(e,n,s,o.current.pace),u=e.members.every(y=>y.state==="stopped")?"Stopped":"C\
ut off",m=e.isAway?u:n.overview.nodes.some(vt)?"This side":"The cluster",p=rn(n.overview).length>1,h=`${p?e.site:m}${p&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${ze(e.members.length,"node")}`;return i(
"g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[i("rect",{width:t.width,height:t.height,rx:"11"}),i("text",{class:"title",x:"18",y:"28",children:h}),
i("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:l}),i("text",{x:"18",y:"64",children:a})]})}function Gm({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let r=(m,p)=>Math.
abs(m.y-p.y)<m.height/2?{x:m.x+(p.x>m.x?m.width:0),y:m.y+m.height/2}:{x:m.x+m.width/2,y:m.y+(p.y>m.y?m.height:0)},[l,a]=[r(e,t),r(t,e)],u=`translate(${(l.x+a.x)/2} ${(l.y+a.y)/2})`;return i("g",{class:n?
"line cut":"line",children:[i("line",{class:"wire",x1:l.x,y1:l.y,x2:a.x,y2:a.y}),n?i("g",{transform:u,children:[i("circle",{r:"13"}),i("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):i(j,{children:[i(xl,{from:l,
to:a,rate:s}),i(xl,{from:a,to:l,rate:o})]})]})}function Km({island:e,boxes:t}){let{rates:n}=we(),s=new Set(e.members.map(l=>l.name)),o=e.members.flatMap(({name:l,report:a})=>(a?.stats.peers??[]).filter(
u=>s.has(u.node)).map(u=>({name:l,peer:u,rate:n.get(l)?.sent.get(u.node)??0}))),r=()=>o.filter(({rate:l})=>l>0).sort((l,a)=>a.peer.sent_total-l.peer.sent_total).slice(0,Wm);return i("g",{class:s.size>
Os?"links many":"links",children:(s.size>Os?r():o).map(({name:l,peer:a,rate:u})=>{let[m,p]=[t.get(l),t.get(a.node)];return m&&p&&i("g",{children:[i("line",{class:`wire ${a.link}`,x1:m.x,y1:m.y,x2:p.x,
y2:p.y}),a.link==="direct"&&i(xl,{from:m,to:p,rate:u})]},`${l} ${a.node}`)})})}function xl({from:e,to:t,rate:n}){if(n<=0)return null;let s=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),[o,r]=[(e.y-t.y)*s,(t.x-e.
x)*s],l=n<3?60:n<100?30:n<3e3?15:7.5;return i("line",{class:"flow",x1:e.x+o,y1:e.y+r,x2:t.x+o,y2:t.y+r,"stroke-dasharray":`0 ${l}`})}function qm({member:e,box:t,caption:n}){let{overview:s,rates:o}=we(),
{name:r,report:l,state:a}=e,u=wt({hash:l?.stats.routes_hash,changes:l?.changes,rings:0,isSource:!1});if(l&&l.stats.routes_hash!==u.current.hash&&(u.current={hash:l.stats.routes_hash,changes:l.changes,
rings:u.current.rings+1,isSource:l.changes!==u.current.changes}),!t)return null;let m=t.width/2,p=n==="above"?-m-27:m+20,h=a!=="alive"||e.silent||l?.faults.length||l?.stats.peers.some(x=>x.state==="al\
ive"&&x.lag_ops>0),y=vt(e)?"bad":h?"warn":l?"good":"plain",_=l?`${ze(l.stats.connections,"client")} \xB7 ${o.has(r)?et(o.get(r)?.received??0):"\u2026"}/s`:a==="dead"?"no contact":a;return i("a",{href:Fe(
"nodes",r),class:`node ${y}`,"data-name":r,"data-state":a,children:[i("title",{children:`${r}: ${_}`})," ",i("g",{transform:`translate(${t.x} ${t.y})`,children:[u.current.rings>0&&i("circle",{class:u.
current.isSource?"ring":"ring later",r:m},u.current.rings),r===s.node&&i("circle",{class:"self",r:m+4}),i("circle",{class:"body",r:m}),n?i(j,{children:[i("circle",{class:"core",r:m*.36}),i("text",{class:"\
name",y:p,children:pn(ht(r),20)}),i("text",{y:p+15,children:_})]}):m>=9&&i("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(ht(r))?.[0]})]})]})}function Tc(){let{overview:e,rates:t}=we(),n=ks(e.nodes).map(l=>l.stats),s=e.nodes.filter(vt).length,o=[...t.values()],r=n.map(l=>l.queued+Ve(l.peers.map(a=>a.unacked)));return i(j,{children:[i(Mn,{large:!0,
of:[["Nodes reached",i("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",ee(Ve(n.map(l=>l.connections)))],["Received a second",et(Ve(o.map(l=>l.received)))],
["Delivered a second",et(Ve(o.map(l=>l.delivered)))],["Deliveries waiting",ee(Ve(r))]]}),i(xc,{}),i(jo,{}),i("div",{class:"columns",children:[i(jm,{}),i(Ym,{})]})]})}function Tl({member:e}){let t=vt(e)?
"bad":e.state==="alive"?"good":"warn";return i(tt,{tone:t,children:e.state==="dead"?"no contact":e.state})}function jm(){let{overview:e,rates:t}=we(),n=rn(e).length>1,s=(r,l)=>Number(vt(l))-Number(vt(
r))||r.name.localeCompare(l.name,"en",{numeric:!0}),o=r=>{let[l,a]=[r.report?.stats,t.get(r.name)];return[i(j,{children:[i(nt,{name:r.name})," ",n&&i("small",{children:r.site})]}),i(Tl,{member:r}),l&&
ee(l.connections),a&&et(a.received),a&&et(a.delivered),l&&ee(l.queued)]};return i(ne,{title:"Nodes",children:i(_e,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(
s).map(o),empty:""})})}function Ym(){let e=De("events").data?.events??[],[t,n]=J(!1),s=e.slice(t?0:-10).reverse().map(o=>[i("time",{children:zn(o.at_ms)}),i(j,{children:[o.node&&i("b",{children:ht(o.node)}),
" ",o.text]})]);return i(ne,{title:"Events",aside:e.length>10&&i("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:i(_e,{columns:[
"Time","Event"],rows:s,empty:"Nothing has happened yet."})})}function Ec({name:e}){let{overview:t,rates:n}=we(),s=De("cluster").data?.members.findLast(u=>u.name===e)?.sets??{},o=t.nodes.find(u=>u.name===e);if(!o)return i(ne,{title:e,children:i(X,{children:"The \
cluster has no such node."})});let{report:r}=o,l=(r?.stats.peers??[]).map(u=>[i(nt,{name:u.node}),u.via?i(j,{children:["through ",i(nt,{name:u.via})]}):u.link,u.rtt_ms===null?void 0:Be(u.rtt_ms),et(n.
get(e)?.sent.get(u.node)??0),ee(u.unacked)]),a=Object.entries(s).map(([u,{head:m,applied:p}])=>[u,p?.seq,m?.seq,i("code",{children:pn(p?.hash??"",16)})]);return i(j,{children:[i(ne,{title:e,aside:i(Tl,
{member:o}),children:r?i(Mn,{of:[["Site",o.site],["Version",r.stats.version],["Running for",Be(1e3*r.stats.uptime_seconds)],["Clients",ee(r.stats.connections)],["Sessions",ee(r.stats.sessions)],["Filt\
ers",ee(r.stats.filters)],["Budget for backlogs",`${Math.round(100*r.budget_used)} % used`],["Its copy is on",r.copy&&i(nt,{name:r.copy})],["Dropped in the last hour",Object.entries(r.dropped).map(([u,
m])=>`${ee(m)} ${u}`).join(", ")||"nothing"]]}):i(X,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),i(jo,{node:e}),i("div",{class:"columns",children:[i(ne,{title:"Its busiest and t\
roubled links",children:i(_e,{columns:["To","Link","#Round trip","#Sent/s","#Waiting"],rows:l,empty:"None is known."})}),i(ne,{title:"Its changes, as they are applied here",children:[i(_e,{columns:["S\
et","#Applied","#Newest","Hash"],rows:a,empty:"None is known."}),r&&i(X,{children:["Hash of all its routes: ",i("code",{children:pn(r.stats.routes_hash??"",16)})]})]})]})]})}function $s({to:e,body:t,disabled:n,discard:s,applied:o}){let[r,l]=J(),a=JSON.stringify(t),u=h=>async()=>{let y=await ie("POST",e,{...t,by:"the console",dry_run:h});l({text:a,answer:y,isApplied:!h}),h||
o()},m=r?.text===a&&!r.isApplied?r.answer:void 0,p=h=>({"+":"added","-":"removed"})[h.charAt(0)];return i(j,{children:[i("div",{class:"row",children:[i(pe,{primary:!m,disabled:n,run:u(!0),children:"Ch\
eck on all nodes"},a),i(pe,{primary:!!m,disabled:!m,run:u(!1),children:"Apply"},`apply ${a}`),s&&i("button",{type:"button",onClick:s,children:"Discard the draft"}),r?.isApplied&&!s&&i("output",{children:[
"Revision ",r.answer.revision," is in force"]})]}),m&&(m.difference?i("pre",{class:"difference",children:m.difference.trimEnd().split(`
`).map(h=>h.startsWith("@@")?"\u2026":h).map(h=>i("span",{class:p(h),children:h}))}):i(X,{children:"No line differs."})),i(Bt,{missing:r?.answer.missing})]})}var Qm={name:"name",label:"Name of the sink"},El={name:"value",label:"Field in place of the row",hint:"payload"},Mc={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},Yo={name:"username",
label:"User"},Qo=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],Pc=[{name:"token_file",label:"Token: a file on each node"},{name:"\
token_env",label:"Token: or a variable"}],Zo=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: key fil\
e"}],no=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{name:"b\
atch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"30"}],
Cc={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...Qo],more:[{name:"update_on",label:"Update the row with t\
he same",type:"list",hint:"room"},Yo,...Zo,...no]},er={postgres:Cc,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Database or b\
ucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...Pc],more:[
{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},Yo,...Qo,...Zo,
...no]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the client ide\
ntifier"},El,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},Yo,...Qo,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"tls",label:"\
TLS",type:"flag"},...Zo,...no,Mc]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","lines","row"]},
...Pc],more:[{name:"method",label:"Method",choices:["POST","PUT"]},El,{name:"header_file",label:"File with secret headers"},Yo,...Qo,...Zo,...no,Mc]},republish:{title:"Another topic",main:[{name:"repu\
blish",label:"New topic",hint:"rooms/${room}"}],more:[El,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"Keep the\
 properties",type:"flag"},...no]}};function Ml({kind:e}){let t=er[e]??Cc;return{...t,main:[Qm,...t.main]}}function so(e){return{from:e,kind:Object.keys(er).find(t=>e?.[t]!==void 0)??"postgres",typed:{}}}
function tr({from:e,typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([o,r])=>`${o}: ${typeof r=="string"?r:JSON.
stringify(r)}`).join(`
`)}function Pl(e){let t={name:"",...e.from},{main:n,more:s}=Ml(e);for(let o of[...n,...s]){let r=e.typed[o.name]?.trim();r?t[o.name]=Zm(o,r):r===""&&delete t[o.name]}return t}function Zm({type:e},t){let n=s=>t.
split(s).flatMap(o=>o.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(o=>o??"")??[]));default:return t}}var oo=4;function nr(e,t){let n=e.length>0?JSON.stringify(e):null,s=Ks(()=>new Map,[n]),[,o]=J(0),r=p=>{let h=!s.has(p.topic)&&s.size>=oo,y=[...s.values()].findLast(_=>!_.isLive);h&&!(p.isLive&&y&&s.delete(
y.topic))||(p.isLive||!t||!s.get(p.topic)?.isLive)&&s.set(p.topic,p)},l=Pt(n,5e3,async()=>{for(let p of e){let h=rt("retained/messages",{filter:p,limit:oo,payload:gn});for(let y of(await ie("GET",h)).
messages)r({topic:y.topic,qos:y.qos,payload:Kt(y,gn),isLive:!1})}}),a=e.length>1?"#":e[0],u=Ss(t&&a?{topic:a,payload:gn}:null,p=>{for(let{event:h,topic:y="",client:_,qos:x,...k}of p)h==="published"&&e.
some(v=>Gn(v,y))&&r({topic:y,client:_,qos:x,payload:Kt(k,gn),isLive:!0});o(h=>h+1)});return{samples:[...s.values()].sort((p,h)=>p.topic.localeCompare(h.topic)),error:l.error?.message??u}}function Ac(e){let[t,n]=J(rn(we().overview).length===1),[s,o]=J([]),r=Ct(e),{samples:l,error:a}=nr(s,t),u=wt(l);u.current=l;let m=Pt(JSON.stringify([r,l.length]),1500,async()=>{let y=u.current,_=y.filter(
w=>!w.payload.isCut),x=_.map(({topic:w,payload:C,client:E,qos:F})=>({topic:w,payload:C.text,client:E,qos:F})),{mistake:k,filters:v,results:T}=await ie("POST","rules/test",{sql:r,messages:x});return k||
o(v.length>0?v:["#"]),{mistake:k,pairs:k?[]:y.map(w=>[w,T[_.indexOf(w)]])}}),p=m.data?.pairs.map(([y,_])=>[i(j,{children:[i("b",{children:y.topic})," ",!y.isLive&&i("small",{children:"retained"}),i("b\
r",{}),i(ln,{...y.payload})]}),i(ep,{sample:y,result:_})]),h=m.data?.mistake;return[h,i("div",{class:"page",children:[i(_e,{columns:["Message","Its rows"],rows:p??[],empty:h?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===oo&&i(X,{children:["The preview follows ",oo," topics. Narrow the FROM for others."]}),i(Ne,{text:m.error?.message??a}),!t&&i("div",{class:"row",children:i(
pe,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function ep({sample:{payload:e},result:t}){if(!t)return i(X,{children:["Not tried: the console gets only the first ",ee(gn)," bytes of its\
 ",dn(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:o}=t,r=l=>Object.entries(l).map(([a,u])=>i("div",{children:i(ln,{text:`${a}: ${JSON.stringify(u)}`})},a));return i(j,{children:[
o&&i("span",{class:"problem",children:o}),!o&&s===0&&i(tt,{tone:"plain",children:"no row"}),n?.map(l=>i("div",{class:"result",children:r(l)})),n&&s>n.length&&i(X,{children:["and ",ze(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&i(X,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var ro=e=>({list:"sink",from:e.from,to:Pl(e)});function lo(e){let t=Pl(e);return!!(t.name&&t[e.kind])}function sr({draft:e,set:t}){let{main:n,more:s}=Ml(e),o=({name:l,label:a,type:u,choices:m,hint:p})=>{
let h={label:a,name:`${e.from?"saved":"new"}-sink-${l}`,value:tr(e,l),set:_=>t({...e,typed:{...e.typed,[l]:_}})},y=u==="flag"?["true","false"]:m;return y?i(Hr,{...h,options:["",...y].map(_=>[_,_||"def\
ault"])},l):i(Le,{...h,hint:p,lines:u==="pairs"?2:void 0,isWide:l===e.kind},l)},r=async()=>{let{node:l,failure:a}=await ie("POST","config/test-sink",ro(e));if(a)throw new Error(`From ${ht(l)}: ${a}`);
return e.kind==="republish"?"All nodes accept it":`${ht(l)} reaches it. No row was written.`};return i(j,{children:[i("div",{class:"form",children:[!e.from&&i(Hr,{label:"Target",value:e.kind,set:l=>t(
{...e,kind:l}),options:Object.entries(er).map(([l,{title:a}])=>[l,a])}),n.filter(({name:l})=>l!=="name"||!e.from).map(o)]}),i("details",{children:[i("summary",{children:"More settings"}),i("div",{class:"\
form",children:s.map(o)}),i(X,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),i("div",{class:"row",children:i(pe,{disabled:!lo(e),run:r,children:"\
Test the connection"},JSON.stringify(e))})]})}var tp=`SELECT clientid, topic, payload
FROM "#"`,np=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function Nc({draft:e,set:t,sinks:n,ownRules:s,saved:o}){let r=e??{from:null,name:"",sql:tp},{from:l,name:a,sql:u,to:m=n.length===1?n:[]}=r,p=r.sink??(n.length===0?so(null):void 0),
[h,y]=Ac(u),_=p&&tr(p,"name").trim(),x=[...p?[ro(p)]:[],{list:"rule",from:l,to:{name:a.trim(),sql:u,to:_?[...new Set([...m,_])]:m}}],k=!a.trim()&&"The rule needs a name."||(p?!lo(p)&&"The sink needs a\
 name and a target.":m.length===0&&"Choose a sink."),v=T=>t({...r,to:m.includes(T)?m.filter(w=>w!==T):[...m,T]});return i("div",{class:"columns halves",children:[i("div",{class:"page",children:[i(Le,{
label:"Statement",value:u,set:T=>t({...r,sql:T}),hint:np,lines:6}),i(Ne,{text:h}),i(Le,{label:"Name of the rule",value:a,set:T=>t({...r,name:T})}),s.includes(a.trim())&&i(X,{children:"This node's file\
 has a rule of this name. The one that you save beats it, on all nodes."}),i("fieldset",{children:[i("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&i("div",{class:"row checks",children:[
[...new Set([...n,...m])].map(T=>i("label",{class:"check",children:[i("input",{type:"checkbox",checked:m.includes(T),onChange:()=>v(T)})," ",T]},T)),i("button",{type:"button",onClick:()=>t({...r,sink:p?
void 0:so(null)}),children:p?"No new sink":"Add a sink"})]}),p&&i(sr,{draft:p,set:T=>t({...r,to:m,sink:T})}),_&&n.includes(_)&&i(X,{children:"There is a sink of this name already."})]}),i($s,{to:"conf\
ig/tables",body:{edits:x},disabled:!!(h||k),discard:e?()=>t(null):void 0,applied:()=>{t(null),o()}}),e&&k&&i(X,{children:k})]}),y]})}function Lc({sink:e,changed:t,children:n}){let[{letters:s,missing:o},r]=J({letters:[],missing:[]}),l=m=>async()=>{r(await ie("POST",`sinks/${encodeURIComponent(e.name)}`,{action:m})),t()},a=e.kind?e.failing.
length>0?i(tt,{tone:"bad",children:"failing"}):i(tt,{tone:"good",children:"ok"}):i(tt,{tone:"warn",children:"not configured"}),u=({row:m,message:p})=>JSON.stringify(m??{topic:p?.topic,payload:p?.payload});
return i(ne,{title:`Sink ${e.name}`,aside:a,children:[i(Mn,{of:[["Target",e.kind],["Written",ee(e.written)],...e.skipped?[["Skipped",ee(e.skipped)]]:[],["Waiting",e.waiting>0?`${ee(e.waiting)}, for ${Be(
e.oldest_ms)}`:"0"],["Dead letters",ee(e.dead_letters)]]}),e.last_error&&i(X,{children:["Last error, ",Mt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&i("div",{class:"row",children:[
i(pe,{run:l("show"),children:"Show dead letters"}),i(pe,{run:l("retry"),children:"Retry them"}),i(pe,{confirm:`Drop ${ze(e.dead_letters,"dead letter")} for good?`,run:l("discard"),children:"Discard th\
em"})]}),s.length>0&&i(_e,{columns:["Reason","Content"],rows:s.map(m=>[m.reason,i(ln,{text:u(m)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&i(X,{children:["These are the oldest ",s.length," of\
 ",ee(e.dead_letters),"."]}),i(Bt,{missing:o}),n]})}function Rc(){let{rights:e}=we(),t=De("sinks?scope=cluster"),n=De(e.may_change?"config/tables":null,5e3),[s,o]=Xn("rule"),[r,l]=Xn("sink"),a=()=>{t.refresh(),n.refresh()},{rules:u=[],sinks:m=[],own_rules:p=[]}=n.
data??{},h=p.filter(v=>u.every(T=>T.name!==v.name)),y=(v,T,w)=>i(pe,{confirm:`Delete the ${v} ${T.name} on all nodes? ${w}`,run:()=>ie("POST","config/tables",{edits:[{list:v,from:T}],by:"the console"}).
finally(a),children:"Delete"}),_=(v,T)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(o({...v,from:T}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},x=t.data?.rules.map(({name:v,to:T,matched:w,rows:C,failed:E})=>{let F=u.find(Y=>Y.name===v),L=F??h.find(Y=>Y.name===v);return[i("b",{children:v}),L?i("code",{class:"state\
ment",children:L.sql.trim()}):v.startsWith("sink:")?"The topics of its sink":void 0,T.join(", "),ee(w),ee(C),ee(E),L&&i("span",{class:"row ends",children:[!F&&i("small",{children:"in this node's file"}),
i(pe,{run:_(L,F??null),children:"Change"}),F&&y("rule",F,"Rows that wait still reach its sinks.")]},v)]}),k=v=>{let T=m.find(C=>C.name===v);return n.data&&r?.from?.name===v?i(j,{children:[i(sr,{draft:r,
set:l}),i($s,{to:"config/tables",body:{edits:[ro(r)]},disabled:!lo(r),discard:()=>l(null),applied:()=>{l(null),a()}})]}):T?i("div",{class:"row",children:[i(pe,{run:async()=>{(!(Object.keys(r?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${r?.from?.name}?`))&&l(so(T))},children:"Settings"}),y("sink",T,"Its rows wait until it is back.")]}):n.data&&i(X,{children:"It is not in the cluster\
's configuration."})};return i(j,{children:[i(ne,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&i("small",{children:"a draft, kept in this tab"}),children:i(hn,{
children:[i(Ne,{text:(t.error??n.error)?.message}),t.data&&i(Nc,{draft:s,set:o,sinks:t.data.sinks.filter(v=>v.kind).map(v=>v.name),ownRules:h.map(v=>v.name),saved:a})]})}),i(ne,{title:"Rules",children:[
i(_e,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:x??[],empty:"There is no rule yet."}),i(Bt,{missing:t.data?.missing})]}),i("div",{class:"columns",children:t.data?.sinks.
map(v=>i(Lc,{sink:v,changed:t.refresh,children:k(v.name)},v.name))})]})}var or=200,Cl=["client","user","address"];function Dc(){return i(j,{children:[i(sp,{}),i("div",{class:"columns",children:[i(op,{}),i(rp,{})]})]})}function sp(){let[e,t]=J({client:"",username:"",address:"",
topic:""}),n=Ct(e),{data:s,error:o}=De(n.topic?rt("access",n):null,5e3),r=(l,a)=>i(Le,{label:l,value:e[a],set:u=>t({...e,[a]:u})});return i(ne,{title:"May this client do that?",aside:i("a",{href:Fe("c\
onfig"),children:"Change the rules"}),children:[i("div",{class:"row",children:[r("Topic or filter","topic"),r("Client identifier","client"),r("User","username"),r("Address","address")]}),i(Ne,{text:o?.
message}),s?i("ul",{class:"verdicts",children:s.decisions.map(({action:l,allowed:a,reason:u,rule:m})=>i(En,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${l}:`,children:[u," ",m&&i("code",{children:m})]},
l))}):i(X,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function op(){let{data:e,refresh:t}=De(`users?limit=${or}`,5e3),[n,s]=J(""),[o,r]=J(""),l=async()=>{await ie(
"POST","users",{name:n,password:o}),s(""),r(""),t()},a=u=>i(pe,{confirm:`Remove ${u}?`,run:()=>ie("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return i(ne,{title:"Users on \
all nodes",children:[i("div",{class:"row",children:[i(Le,{label:"Name",value:n,set:s}),i(Le,{label:"Password",type:"password",value:o,set:r}),i(pe,{primary:!0,disabled:!n||!o,run:l,children:"Add"})]}),
i(_e,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&i(X,{children:["These are the first ",or,": ",i(
"code",{children:"rumormq users list"})," has all."]})]})}function rp(){let{data:e,refresh:t}=De(`bans?limit=${or}`,5e3),[n,s]=J(Cl[0]),[o,r]=J(""),l=async()=>{await ie("POST","bans",{[n]:o}),r(""),t()},
a=u=>{let m=Cl.find(h=>u[h]!==null)??"client",p=u.until_ms?`for ${Be(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Mt(u.since_ms)}`;return[`${m} ${u[m]}`,[p,u.reason].filter(Boolean).join(": "),i(
pe,{run:()=>ie("DELETE",rt("bans",{[m]:u[m]??""})).then(t),children:"Lift"},u[m])]};return i(ne,{title:"Bans",children:[i("div",{class:"row",children:[i("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Cl.map(u=>i("option",{children:u},u))}),i(Le,{label:"To be banned",value:o,set:r}),i(pe,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:l,children:"Ban"})]}),
i(_e,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&i(X,{children:["These are the first ",or,": ",i("code",{children:"rumormq bans"})," has all."]})]})}var lp=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function Oc(){let{overview:e}=we(),t=r=>i("span",{class:"names",children:r.map(l=>i(nt,{name:l},l))}),n=e.differences.flatMap(({setting:r,values:l})=>l.map(([a,u])=>[i("code",{children:r}),
a,t(u)])),s=e.nodes.flatMap(({name:r,report:l})=>Object.entries(l?.bridges??{}).map(([a,u])=>[a,i(tt,{tone:u?"good":"warn",children:u?"working":"away or behind"}),i(nt,{name:r})])),o=e.nodes.flatMap(({
name:r,report:l})=>l?.faults.map(a=>i(En,{tone:"bad",text:`${r}:`,children:a}))??[]);return i(j,{children:[o.length>0&&i("ul",{class:"verdicts",children:o}),i("div",{class:"columns",children:[i(ne,{title:"\
Differences between nodes",children:i(_e,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),i(ne,{title:"Bridges",children:i(_e,{columns:["Bridge","State","Runs on"],
rows:s,empty:"No bridge runs."})})]}),i(ne,{title:"One configuration for all nodes",children:i(hn,{children:i(ip,{})})})]})}function ip(){let{data:e,error:t,refresh:n}=De("config",5e3),[s,o]=Xn("confi\
g");if(!e)return i(Ne,{text:t?.message});let{revision:r,lost:l,overridden:a}=e,{text:u,base:m}=s??{text:r?.text??"",base:r?.id??""};return i(j,{children:[i(X,{children:[r?`Revision ${r.id} by ${r.by},\
 ${Mt(r.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),l.map(p=>i("details",{children:[i("summary",{children:["The change b\
y ",p.by,", ",Mt(p.at_ms),", has lost against it"]}),i("pre",{children:p.text})]},p.id)),i(Le,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:p=>o({text:p,base:m}),hint:lp,
lines:18}),m!==(r?.id??"")&&i(Ne,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),i($s,{to:"config",body:{text:u,base:m},discard:s?()=>o(
null):void 0,applied:()=>{o(null),n()}})]})}function Fc({chosen:e,topics:t,listens:n}){let[s,o]=J(e),[r,l]=J(""),[a,u]=J(!1);Po(()=>o(e),[e]);let m=Ct(s),p=t.get(m),h=async()=>{let{matched:_,acknowledged:x}=await ie("POST","publish",{topic:s,payload:r,
qos:1,retain:a});return x?_?"Published":"Published, but nobody subscribes":"Not acknowledged"},y=async()=>{await ie("DELETE",rt("retained",{topic:m})),t.delete(m)};return i(ne,{title:"One topic",aside:p?.
atMs&&i("small",{children:["last value ",Mt(p.atMs)]}),children:[i(Le,{label:"Topic",value:s,set:o,hint:"Choose one in the tree, or type it"}),m&&i(ap,{topic:m,known:p,listens:n},m),m&&i(cp,{topic:m}),
i(Le,{label:"Payload",value:r,set:l,lines:2}),i("div",{class:"row",children:[i(pe,{primary:!0,disabled:!s,run:h,children:"Publish"}),i("label",{class:"check",children:[i("input",{type:"checkbox",checked:a,
onChange:()=>u(!a)})," Retain"]}),p?.isRetained&&i(pe,{confirm:`Clear the retained message of ${m}?`,run:y,children:"Clear the retained message"})]})]})}function ap({topic:e,known:t,listens:n}){let{rights:s}=we(),
[o,r]=J(!1),[l]=J([]),a=s.may_change&&!/[+#]/.test(e)&&(o||!t),{samples:u,error:m}=nr(a?[e]:[],n&&o),p=u[0];dt(()=>{p?.isLive&&Ao(l,p.payload,Date.now())},[p]);let h=p?.payload??t?.payload,y=l.length>
1?l:t?.points??[],_=Object.keys(y.at(-1)?.[1]??{}),x=h?Wr(h).length:0;return i(j,{children:[h&&i("pre",{children:h.isCut?`${h.text}\u2026`:$i(h.text)}),h?.isCut&&i("div",{class:"row actions",children:[
i(X,{children:["These are the first ",ee(p?gn:Ht)," bytes of ",dn(h.size),".",o&&!p&&" The next message comes whole."]}),!o&&!p&&i(pe,{run:async()=>r(!0),children:"Get more of it"})]}),i(Ne,{text:m}),
y.length>1?i("div",{class:"charts",children:_.map(k=>i(An,{title:k,times:y.map(([v])=>v),series:[{name:"",colour:"accent",values:y.map(([,v])=>v[k]??null)}],format:Oi,isMeasured:!0},k))}):x>0&&t&&i(X,
{children:"A plot begins with its next value."}),y.length>1&&x>6&&i(X,{children:["These are the first ",6," of its ",x," numbers."]})]})}function cp({topic:e}){let{data:t,error:n}=De(rt("match",{topic:e})),
s=De(rt("search",{text:e,limit:12}),1e4).data,o=r=>({filter:l,nodes:a})=>[i("code",{children:l}),i("span",{class:"names",children:[a.map(u=>i(nt,{name:u},u)),r&&i(tt,{tone:"warn",children:"waits"})]})];
return i(j,{children:[i("h3",{children:"A publish would reach"}),i(Ne,{text:n?.message}),t&&i(_e,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: \
no filter matches it."}),i("p",{class:"names",children:[s?.clients.length?i("small",{children:"Clients:"}):null,s?.clients.map(({client:r})=>i("a",{href:Fe("clients",r),children:r},r)),s?.more&&"and m\
ore"]})]})}var Ic=100;function Al({entries:e,prefix:t,chosen:n,isOpen:s}){let[o,r]=J(Ic),l=[...Map.groupBy(e,([a])=>a.slice(t.length).split("/",1)[0]??"")];return l.sort(([a],[u])=>a<u?-1:1),i("ul",{class:"tree",
children:[l.slice(0,o).map(([a,u])=>i(up,{level:a,entries:u,prefix:t,chosen:n,isOpen:s},a)),l.length>o&&i("li",{children:i("button",{type:"button",onClick:()=>r(o+Ic),children:i("small",{children:["an\
d ",ee(l.length-o)," more"]})})})]})}function up({level:e,entries:t,prefix:n,chosen:s,isOpen:o}){let r=t.length===1&&t[0]?.[0]||n+e,[l,a]=J(),u=l??(o&&n.length<200||s.startsWith(`${r}/`)),m=t.find(([y])=>y===
r)?.[1],p=t.filter(([y])=>y!==r),h=i("b",{children:r.slice(n.length)||"(empty)"});return i("li",{children:[m&&i("a",{href:Fe("topics",r),"aria-current":r===s,children:[h,i("code",{class:m.count>0?"fre\
sh":void 0,children:pn(m.payload?.text??"",120)},m.count),m.isRetained&&i("small",{children:"retained"})]}),p.length>0&&i("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[h,i("sma\
ll",{children:ze(p.length,"topic")})]}),p.length>0&&u&&i(Al,{entries:p,prefix:`${r}/`,chosen:s,isOpen:o})]})}function Bc({topic:e}){let{overview:t,rights:n}=we(),[s,o]=Xn("filter"),[r,l]=J(""),[a,u]=[Ct(s)||"#",Ct(r).trim()],[m,p]=J(n.may_change&&rn(t).length===1),{topics:h,latest:y,gaps:_,missing:x,error:k}=Lo(
a,m,u),v=[...h].filter(([w])=>Un(w,u)),T=y.filter(w=>Un(w.topic??"",u)).map(w=>[i("time",{children:zn(w.at_ms)}),i("a",{href:Fe("topics",w.topic),children:w.topic}),i(ln,{...Kt(w,Ht)},w.number)]);return i(
"div",{class:"columns",children:[i(ne,{title:"Topics",aside:i("small",{children:[ze(v.length,"topic")," ",u?"found":"seen"]}),children:[i("div",{class:"row",children:[i(Le,{label:"Search",value:r,set:l,
hint:"A part of a topic"}),i(Le,{label:"Filter",value:s??"#",set:o,hint:"#"}),i(pe,{run:async()=>p(!m),children:m?"Pause":"Subscribe"})]}),i(Ne,{text:k}),_.length>0&&i(X,{children:[_.join(" ")," A sea\
rch or a filter finds others."]}),i(Bt,{missing:x}),v.length===0&&i(X,{children:u?"No topic that is retained or was seen has this text.":"Nothing is published or retained here yet."}),i(Al,{entries:v,
prefix:"",chosen:e,isOpen:v.length<=60}),a==="#"&&i(X,{children:["# leaves out the topics that begin with $.",i("button",{type:"button",class:"link",onClick:()=>o("$SYS/#"),children:"Show $SYS/#"})]})]}),
i("div",{class:"page",children:[i(Fc,{chosen:e,topics:h,listens:m}),i(ne,{title:"Latest messages",children:i(hn,{children:i(_e,{columns:["Time","Topic","Payload"],rows:T,empty:m?"None has come yet.":"\
Subscribe to see them."})})})]})]})}var fp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["access","Access","M6 11h12v9H6\
zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"]],Hc={sinks:"rules",config:"config",bridges:"config"};function mp(){
let[e,t]=Fi(),n=wt(void 0),s=wt(null),{data:o,error:r,refresh:l}=Pt("overview",1e3,async()=>(n.current=Ii(n.current,await ie("GET","overview?wait_ms=100")),n.current)),a=De(o?"rights":null,3e4);dt(()=>{
o&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),dt(()=>{document.title=`${r||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,r]);let u=e===
"token"||r?.status===401;return i(j,{children:[i("nav",{"aria-label":"Pages",children:[i("a",{class:"brand",href:"#/",children:["RumorMQ",o&&i("small",{children:["seen from ",ht(o.overview.node)]})]}),
fp.map(([m,p,h])=>i("a",{href:Fe(m),"aria-current":m===(e==="nodes"?"":e)?"page":void 0,children:[i("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:i("path",{d:h})}),p]},m)),a.data&&i("a",{class:"\
rights",href:Fe("token"),children:a.data.may_change?"Admin":"Guest: give a token"})]}),i("main",{ref:s,tabIndex:-1,children:[i(dp,{overview:o?.overview,error:r,isWhole:e===""}),u&&i(hp,{rights:a.data,
error:r,changed:()=>{l(),a.refresh()}}),!u&&o&&a.data&&i(Br.Provider,{value:{...o,rights:a.data},children:i("div",{class:r?"page stale":"page",children:i(pp,{page:e,subject:t})})})]})]})}function pp({
page:e,subject:t}){switch(e){case"nodes":return i(Ec,{name:t},t);case"clients":return t?i(Gi,{id:t},t):i(Ui,{});case"topics":return i(Bc,{topic:t});case"rules":return i(Rc,{});case"access":return i(Dc,
{});case"config":return i(Oc,{});default:return i(Tc,{})}}function dp({overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],r=!t&&!s&&e?.nodes.every(m=>m.report),l=s?.critical||t?.status===
0?"bad":s?"warn":r?"good":"plain",a=t?.status===401?"This cluster asks for a token.":t?.message??e?.summary??"Asking the node\u2026",u=m=>i(j,{children:[m.advice.split("`").map((p,h)=>h%2?i("code",{children:p}):
p)," ",Hc[m.subject]&&i("a",{href:Fe(Hc[m.subject]??""),children:"Look into it"})]});return i("header",{class:`banner ${l} ${n?"":"small"}`,children:[i("h1",{"aria-live":"polite",children:a}),t?.status===
0&&i("p",{children:"The data below is from before. Check the node, or open the console of another one."}),s&&n&&i("p",{children:u(s)}),o.length>0&&n&&i("details",{children:[i("summary",{children:[o.length,
" more"]}),i("ul",{class:"verdicts",children:o.map(m=>i(En,{tone:m.critical?"bad":"warn",text:m.text,children:u(m)}))})]})]})}function hp({rights:e,error:t,changed:n}){let[s,o]=J(""),r=l=>{ws.set(l),o(
""),n()};return i(ne,{title:"Token",children:[i(X,{children:[e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ","A token stays in this tab\
."]}),i("form",{class:"row",onSubmit:l=>{l.preventDefault(),r(s)},children:[i(Le,{label:"Token",type:"password",value:s,set:o}),i("button",{type:"submit",class:"primary",children:"Use it"}),ws.get()&&
i("button",{type:"button",onClick:()=>r(""),children:"Forget it"})]}),i(Ne,{text:ws.get()&&(t?.message??e?.reason)})]})}bi(i(mp,{}),document.getElementById("console")??document.body);
