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
var pe,hi,Lu,Mn,$r,Po,gi,xo,_i,Ir,Dr,yi,js=Symbol.for("pv"),Co={},Ao=[],Ru=/^m(i|n|o|s|text|space)$/,wi=Array.isArray,bi=Ao.slice,Xn=Object.assign;function zn(e){e&&e.parentNode&&e.remove()}function To(e,t,n,s,o){var r={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:js,__v:o||++hi,__i:-1,__u:0};return!o&&pe.vnode&&pe.vnode(r),r}function Y(e){return e.children}function Mo(e,t){this.props=e,this.context=t,this.__g=0}function Un(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Un(e.__,e.__i+1)}function Or(e){(8&e.__g||(e.__g|=8,Mn.push(e),Po++))&&$r==pe.debounceRendering||(($r=pe.debounceRendering)||queueMicrotask)(vi)}function vi(){
try{for(var e,t,n,s,o,r,l,a=1;Mn.length;)if(pe.__k&&pe.__k(),Mn.length>a&&Mn.sort(gi),e=Mn.shift(),a=Mn.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,r=[],l=[],(n=Xn({constructor:js},t)).__v=t.__v+1,
pe.vnode&&pe.vnode(n),Fr(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,r,s||Un(t),32&t.__u,l),n.__v=t.__v,n.__.__k[n.__i]=n,Ti(r,n,l),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(Po=Mn.length)&&($r||queueMicrotask)(vi)}}function Si(e,t,n,s,o,r,l,a,u,f,p){var d,y,g,k,v,S,T,b=s.__k||Ao;for(wi(t)||(t=[t]),u=$u(n,t,b,u,
S=t.length),d=0;d<S;d++)(g=n.__k[d])!=null&&(y=~g.__i&&b[g.__i]||Co,g.__i=d,T=Fr(e,g,y,o,r,l,a,u,f,p),k=g.__e,(y.ref!=g.ref||8&y.__u)&&(y.ref&&Br(y.ref,null,g,y),g.ref&&p.push(g.ref,g.__c||k,g)),v=v||
k,!(4&g.__u)||g.__v&&u&&u==y.__e&&typeof g.type=="function"?typeof g.type=="function"&&T!==void 0?u=T:k&&(u=k.nextSibling):u=ki(g,u,e,!y.__v),y.__&&(y.__=y.__e=null),g.__u&=-21);return n.__e=v,u}function $u(e,t,n,s,o){
var r,l,a,u,f,p,d,y,g,k=n.length,v=k,S=0,T=0,b=e.__k=Array(o);for(r=0;r<o;r++)(l=t[r])!=null&&typeof l!="boolean"&&typeof l!="function"?(typeof l!="object"||l.constructor===String?l=b[r]=To(null,l):wi(
l)?l=b[r]=To(Y,{children:l}):l.constructor===js&&l.__b?l=b[r]=To(l.type,l.props,l.key,l.ref,l.__v):b[r]=l,u=r+S,l.__=e,l.__b=e.__b+1,a=null,~(f=l.__i=Du(l,n,u,v))&&(v--,(a=n[f])&&(a.__u|=2)),a&&a.__v?
(l.__u|=16,f==u-1?S--:f==u+1?S++:f!=u&&(f>u?S--:S++,T=1)):(~f||(o>k?S--:o<k&&S++),typeof l.type!="function"&&(l.__u|=4))):b[r]=null;if(T){for(p=[],d=[],r=0;r<o;r++)if((l=b[r])&&16&l.__u){for(S=0,y=p.length;S<
y;)p[g=S+y>>1]<l.__i?S=g+1:y=g;p[S]=l.__i,d[r]=S+1}for(S=p.length;r--;)d[r]&&(d[r]==S?S--:b[r].__u|=4)}if(v)for(r=0;r<k;r++)!(a=n[r])||2&a.__u||(a.__e==s&&(s=Un(a)),Hr(a,a));return s}function ki(e,t,n,s){
var o,r,l,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(r=0;r<o.length;r++)(l=o[r])&&(l.__=e,t=ki(l,t,n,!1));return t}for(t&&!t.parentNode&&(t=Un(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function Du(e,t,n,s){var o,r=e.key,l=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&r==null||u&&r==a.key&&l==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&r==a.key&&l==a.type)return o}return-1}function di(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function ko(e,t,n,s,o){var r,l;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||di(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||di(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(l=Dr[t]||(Dr[t]=Ou(t)),(e.__a||(e.__a={}))[t]=Ir,r=t!=(t=t.replace(_i,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,l,r):e.removeEventListener(t,l,r));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Ou(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[xo]==null)t[xo]=Ir++;else if(t[xo]<this.__a[e])return;return n(pe.event?
pe.event(t):t)}}}function Fr(e,t,n,s,o,r,l,a,u,f){var p,d,y,g,k,v,S,T,b,P,M,I,L,Q,G,ne,X,N,K=t.type;if(t.constructor!==js)return null;128&n.__u&&(u=32&n.__u,p=n.__c.__z)&&(t.__u|=u,d=r=[],p.nodeType==
8?a=Eo(p,r):r.push(p),a=r[0]||a),(p=pe.__b)&&p(t);e:if(typeof K=="function"){y=l.length;try{if(T=t.props,b=(p=K.prototype)&&p.render,P=(p=K.contextType)&&s[p.__c],M=p?P?P.props.value:p.__:s,(g=n.__c)?
(t.__c=g,2&g.__g&&(g.__g|=1)):(b?t.__c=g=new K(T,M):(t.__c=g=new Mo(T,M),g.constructor=K,g.render=Fu),P&&P.sub(g),g.state||(g.state={}),g.__n=s,g.__g|=8,g.__h=[],g.__k=[]),b&&(g.__s||(g.__s=g.state),K.
getDerivedStateFromProps&&(g.__s==g.state&&(g.__s=Xn({},g.__s)),Xn(g.__s,K.getDerivedStateFromProps(T,g.__s)))),k=g.props,v=g.state,g.__v=t,n.__c){if(T!==k&&b&&!K.getDerivedStateFromProps&&g.componentWillReceiveProps&&
g.componentWillReceiveProps(T,M),t.__v==n.__v&&!(8&g.__g)||!(4&g.__g)&&g.shouldComponentUpdate&&g.shouldComponentUpdate(T,g.__s,M)===!1){t.__v!=n.__v&&(g.props=T,g.state=g.__s,g.__g&=-9),t.__e=n.__e,t.
__k=n.__k,t.__k.some(function($){$&&($.__=t)}),Ao.push.apply(g.__h,g.__k),g.__k=[],g.__h.length&&l.push(g),a=Un(n);break e}g.componentWillUpdate&&g.componentWillUpdate(T,g.__s,M),b&&g.componentDidUpdate&&
g.__h.push(function(){g.componentDidUpdate(k,v,S)})}else b&&!K.getDerivedStateFromProps&&g.componentWillMount&&g.componentWillMount(),b&&g.componentDidMount&&g.__h.push(g.componentDidMount);g.context=
M,g.props=T,g.__P=e,g.__g&=-5,I=pe.__r,L=b?1:25;do g.__g&=-9,I&&I(t),p=g.render(g.props,g.state=g.__s,g.context);while(8&g.__g&&--L);b&&(Ao.push.apply(g.__h,g.__k),g.__k=[]),g.state=g.__s,g.getChildContext&&
(s=Xn({},s,g.getChildContext())),b&&n.__c&&g.getSnapshotBeforeUpdate&&(S=g.getSnapshotBeforeUpdate(k,v)),Q=p&&p.type===Y&&p.key==null?p.props.children:p,T.__P&&(p=a,o=(e=T.__P).namespaceURI,u=r=null,n.
props&&n.props.__P!=e&&(n.__k.some(function($){$&&Hr($,$)}),n.__k=null),a=n.__k&&Un(n,0)),a=Si(e,Q,t,n,s,o,r,l,a,u,f),T.__P&&(t.__e=null,a=p),t.__u&=-161,d&&d.some(zn),g.__h.length&&l.push(g),1&g.__g&&
(g.__g&=-4)}catch($){if(l.length=y,t.__v=null,u||r)if($&&$.then){if(t.__u|=128|u,r){for(~(X=r.indexOf(a||void 0))||(X=r.length);(N=r[X-1])&&N.nodeType==8;)X--;for(;X<r.length;X++)if(N=r[X])if(r[X]=null,
G){if(N==ne)break}else{if(N.nodeType!=8)break;N.data.startsWith("$s")&&(ne=Eo(G=N))}}if(!G){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;G=a}(p=Eo(G=t.__c.__z||(t.__c.__z=G)))?(t.__e=G,a=p):t.
__e=a,a=a&&a.nextSibling}else r&&r.some(zn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(j){j&&(j.__=t)}),$&&$.then||xi(t),(p=n.__c)&&p.__v!=t&&((t.__c=p).__v=t),pe.__e($,t,n)}}else a=
t.__e=Iu(n.__e,t,n,s,o,r,l,u,f,e);return(p=pe.diffed)&&p(t),a}function Eo(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.
data.startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function xi(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(xi))}function Ti(e,t,n){for(var s=0;s<n.length;)Br(n[s++],n[s++],n[s++]);pe.__c&&pe.__c(t,
e),e.some(function(o){try{e=o.__h,o.__h=[],e.some(function(r){r.call(o)})}catch(r){pe.__e(r,o.__v)}})}function Iu(e,t,n,s,o,r,l,a,u,f){var p,d,y,g,k,v,S,T,b=n.props||Co,P=t.props,M=t.type;if(M=="svg"?
o="http://www.w3.org/2000/svg":M=="math"?o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),r){for(p=0;p<r.length;p++)if((k=r[p])&&(M?k.localName==M:k.nodeType==3)){e=k,r[p]=
null;break}}if(!e){if(T=f.ownerDocument||document,!M)return T.createTextNode(P);e=T.createElementNS(o,M,P.is?P:f),a&&(pe.__m&&pe.__m(t,r),a=!1),r=null}if(M){if(f=M=="template"&&e.content||e,r=M=="text\
area"&&P.defaultValue!=null?null:r&&bi.call(f.childNodes),!a&&r)for(b={},p=0;p<e.attributes.length;p++)b[(k=e.attributes[p]).name]=k.value;for(p in b)k=b[p],p=="dangerouslySetInnerHTML"?y=k:p=="childr\
en"||p in P||p=="value"&&"defaultValue"in P||p=="checked"&&"defaultChecked"in P||ko(e,p,null,k,o);for(p in P)k=P[p],p=="children"?g=k:p=="dangerouslySetInnerHTML"?d=k:p=="value"?v=k:p=="checked"?S=k:a&&
typeof k!="function"||b[p]===k||ko(e,p,k,b[p],o);d?(a||y&&(d.__html==y.__html||d.__html==e.innerHTML)||(e.innerHTML=d.__html),t.__k=[]):(y&&(e.textContent=""),(M=="foreignObject"||o=="http://www.w3.or\
g/1998/Math/MathML"&&Ru.test(M))&&(o="http://www.w3.org/1999/xhtml"),Si(f,g,t,n,s,o,r,l,r?r[0]:n.__k&&Un(n,0),a,u),r&&r.some(zn)),a&&M!="textarea"||(p="value",M=="progress"&&v==null?e.removeAttribute(
p):v==null||v===e[p]&&(M!="progress"||v)||ko(e,p,v,b[p],o),p="checked",S!=null&&S!=e[p]&&ko(e,p,S,b[p],o))}else b===P||a&&e.data==P||(e.data=P);return e}function Br(e,t,n,s){try{typeof e=="function"?t?
t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){pe.__e(o,n)}}function Hr(e,t,n){var s,o,r,l;if(pe.unmount&&pe.unmount(e),!(s=e.ref)||s.
current&&s.current!=e.__e||Br(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){pe.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(l=0;l<s.length;l++)s[l]&&Hr(s[l],t,typeof e.
type!="function"||n&&!e.props.__P);n||((s=e.__c)&&(s=s.__z)&&(o=Eo(s,r=[]))&&(s==e.__e&&r.some(zn),zn(o),zn(s)),zn(e.__e)),e.__e=e.__c=e.__=null}function Fu(e,t,n){return this.constructor(e,n)}function Mi(e,t){
var n,s,o,r;pe.__&&pe.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=To(Y,{children:[e]}),o=[],r=[],Fr(t,t.__k,s||Co,Co,t.namespaceURI,s?null:t.firstChild?bi.call(t.childNodes):
null,o,s?s.__e:t.firstChild,n,r),Ti(o,t.__k,r),t.__k.props.children=null}function Ei(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(r){this.props.value!=r.value&&
s.forEach(function(l){l.__g|=4,Or(l)})},this.sub=function(r){s.add(r);var l=r.componentWillUnmount;r.componentWillUnmount=function(){s.delete(r),l&&l.call(r)}}),n.children}return t.__c="__cC"+yi++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}pe={__e:function(e,t,n,s){for(var o,r,l;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((l=(r=o.constructor)&&r.getDerivedStateFromError)&&o.setState(r.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),l=1),l&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw Po=0,e}},hi=0,Lu=function(e){return e!=null&&e.constructor===js},Mo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Xn({},this.state)),typeof e=="function"&&(e=e(Xn({},n),this.props)),e&&(Xn(n,e),this.__v&&(t&&this.__k.push(t),Or(this)))},Mo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Or(this))},Mo.prototype.render=Y,Mn=[],Po=0,gi=function(e,t){return e.__v.__b-t.__v.__b},xo=Symbol(),_i=/(PointerCapture)$|Capture$/i,Ir=0,Dr={},yi=0;var Di,dt,Pi,Jr=Object.is,No=0,Oi=[],Lo=[],nt=pe,Ci=nt.__r,Ai=nt.diffed,Ni=nt.__c,Li=nt.unmount;function Qs(e){var t=Di++;nt.__h&&nt.__h(dt,t,No||e),No=0;var n=dt.__H||(dt.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function B(e){return No=1,Bu(Bi,e)}function Bu(e,t,n){var s,o=Qs(2);return o.t=e,o.__c||(o.__=[n?n(t):Bi(void 0,t),function(r){var l=(o.__N||o.__)[0],a=o.t(l,r);Jr(l,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=dt,dt.__f||(dt.__f=!0,dt.shouldComponentUpdate=(s=dt.shouldComponentUpdate,function(r,l,a){var u=this.__H;if(!u)return!0;var f=!1,p=this.props!=r;if(u.__.some(function(y){
y.__N&&(f=!0,Jr(y.__[0],y.__N[0])||(p=!0))}),s){var d=s.call(this,r,l,a);return f?d||p:d}return!f||p}))),o.__}function ht(e,t){var n=Qs(3);!nt.__s&&Vr(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,dt.__H.__h.push(
n))}function Ro(e,t){var n=Qs(4);!nt.__s&&Vr(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,dt.__h.push(n))}function vt(e){return No=5,En(function(){return{current:e}},[])}function En(e,t){var n=Qs(7);return Vr(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Ii(e){var t=dt.context[e.__c],n=Qs(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(dt)),t.props.value):e.__}function Fi(e){for(var t,n=[],s=function(){try{Ys(t)}catch(o){e?nt.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=Lo.shift();)s();Lo=n}function Hu(){var e;do for(Fi(1);e=Oi.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Ys),t.__h.some(Wr),t.__h=[]}catch(n){t.__h=[],nt.__e(n,e.__v)}}while(Lo.length)}nt.__k=Fi,nt.__r=function(e){Ci&&Ci(e);var t=e.__c,n=t.__H;n&&(dt==t?t.__h=[]:(n.
__h.some(Ys),n.__h.some(Wr)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),dt=t,Di=0},nt.diffed=function(e){Ai&&Ai(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&$i(Oi.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),dt=null},nt.__c=function(e,t){t.some(function(n){try{n.__h.some(Ys),n.__h=n.__h.filter(function(s){return!s.__||Wr(s)})}catch(s){n.__h=[function(){throw s}]}}),
Ni&&Ni(e,t)},nt.unmount=function(e){Li&&Li(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,$i(
Lo.push(o))}else Ys(o)}catch(r){t=r}}),s.__H=void 0,t&&nt.__e(t,s.__v))};var Ri=typeof requestAnimationFrame=="function";function Ju(e){var t=function(){clearTimeout(n),Ri&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Ri&&requestAnimationFrame(t)}function $i(e){e!=1&&Pi==nt.requestAnimationFrame||((Pi=nt.requestAnimationFrame)||Ju)(Hu)}function Ys(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function Wr(e){e.__c=e.__()}function Vr(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!Jr(n,e[s])})}function Bi(e,t){return typeof t=="function"?t(e):t}var ks=class extends Error{constructor(n,s){super(s);this.status=n}status},xs={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function lt(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function Hi(e,t,n,s){let o={"Content-Type":"application/json"};xs.get()&&(o.Authorization=
`Bearer ${xs.get()}`);let r={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},l=await fetch(`api/v1/${t}`,r).catch(()=>{throw new ks(0,"The node does not answer.")});if(l.
ok)return l;let a=await l.json().catch(()=>{});throw a?.error?new ks(l.status,a.error):l.status>=502?new ks(0,"The node does not answer its proxy."):new ks(l.status,`A proxy refuses this with status ${l.
status}.`)}async function ie(e,t,n){return(await Hi(e,t,n)).json()}async function Ji(e,t,n,s){let o=(await Hi("POST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),r="";for(let l=await o?.
read();l&&!l.done;l=await o?.read()){let a=(r+l.value).split(`

`);r=a.pop()??"";for(let u of a){let[,f,p]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];f&&p&&s(f,JSON.parse(p))}}}var Wu=new Intl.NumberFormat("en"),Vu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),zu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),Be=e=>e.
reduce((t,n)=>t+n,0),U=e=>Wu.format(Math.round(e)),st=e=>Vu.format(e<10?Math.round(e*10)/10:Math.round(e)),Ts=e=>`${Math.round(100*e)} %`,Wi=e=>zu.format(e),dn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:
e,He=(e,t)=>`${U(e)} ${t}${e===1?"":"s"}`,hn=e=>e<1e3?`${Math.round(e)} B`:`${st(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,Gn=e=>new Date(e).toLocaleTimeString("en-GB"),Pt=e=>`${Te(Math.max(
1e3,Date.now()-e))} ago`;function Te(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${st(s==="s"?Math.round(e/1e3):s==="ms"?e:Math.round(e/n))}\
 ${s}`}function Ge(e){let[t=e,n=e]=e.split("@");return t==="rumormq"?n:t}function Pn(e){let t=e.slice(0,5).map(Ge).join(", ");return e.length>5?`${t} and ${He(e.length-5,"other")}`:t}function Vi(e){try{
let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var zr=e=>new Promise(t=>setTimeout(t,e));function Ct(e,t,n){let[s,o]=B({}),[r,l]=B(0);return ht(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
f=>({data:u.status?void 0:f.data,error:u}))),await zr(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,r]),{...e===null?{}:s,refresh:()=>l(a=>a+1)}}function Me(e,t=2e3){return Ct(e,t,()=>ie(
"GET",e??""))}function At(e){let[t,n]=B(e);return ht(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function Kn(e){let t=`${location.pathname} ${e}`,[n,s]=B(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[n,r=>{s(r),sessionStorage.setItem(t,JSON.stringify(r))}]}function Ms(e,t){let[n,s]=B(""),[o,r]=B(0),[l,a]=B([]),u=vt(t);u.current=t,ht(()=>{if(s(""),r(0),a([]),!e)return;let p=new AbortController,
d=[],y=0,g=setInterval(()=>{d.length>0&&u.current(d.splice(0)),r(y)},250),k=(v,S)=>{if(v==="trace"&&s(""),(v==="trace"||v==="missing")&&a(S.missing??[]),v!=="event")return;let T=S;T.event==="lost"?y+=
Number(T.details?.events??1):d.length<5e3?d.push(T):y+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await Ji("trace?scope=cluster",{...e,seconds:120},p.signal,k).catch(async v=>{p.signal.
aborted||s(v.message),await zr(3e3)}),await zr(200)})(),()=>{p.abort(),clearInterval(g)}},[JSON.stringify(e)]);let f=[o>0&&`The trace has left out ${He(o,"event")} that came too fast.`,l.length>0&&`Th\
e trace has nothing from ${Pn(l.map(({node:p})=>p))}.`];return n||f.filter(Boolean).join(" ")}function zi(){let[e,t]=B(location.hash);Ro(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var De=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function $o(){let e=vt(null),[t,n]=B(0);
return ht(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var Xr=Ei(null);function _e(){let e=Ii(Xr);if(!e)throw new Error("a page is shown before the first answer");return e}var St=e=>e.state==="dead"||e.state==="stopped",Es=e=>e.flatMap(t=>t.report??[]),rn=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function Xi(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:r}of t.nodes){let l=n.get(o);if(!r||l?.stats.incarnation!==
r.stats.incarnation)continue;let a=r.stats.uptime_seconds>l.stats.uptime_seconds?Xu(l,r):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function Xu(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=l=>Math.max(0,(l(t)??0)-(l(e)??1/0))/n,o=l=>s(a=>a.stats.peers.find(u=>u.node===l)?.sent_total),r=l=>s(a=>Be(a.sites.filter(u=>u.name===l).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(l=>Be(l.stats.received_total)),delivered:s(l=>Be(l.stats.delivered_total)),sent:new Map(t.stats.peers.map(l=>[l.node,o(l.node)])),lines:new Map(t.sites.map(l=>[l.name,r(l.name)])),filling:s(
l=>l.budget_used)}}var Uu=Symbol.for("pv"),Gu=0;function i(e,t,n,s,o,r){t||(t={});var l,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?l=t[a]:u[a]=t[a];var f={type:e,props:u,key:n,ref:l,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Uu,
__v:--Gu,__i:-1,__u:0};return(o||r)&&(f.__source=o,f.__self=r),pe.vnode&&pe.vnode(f),f}function ee({title:e,aside:t,children:n}){return i("section",{class:"card",children:[i("header",{children:[i("h2",{children:e}),t]}),n]})}function Je({tone:e,children:t}){return i("span",{class:`badge\
 ${e}`,children:t})}function z({children:e}){return i("p",{class:"note",children:e})}function ve({text:e}){return e?i("p",{class:"problem",role:"alert",children:e}):null}function Cn({tone:e,text:t,children:n}){
return i("li",{class:`verdict ${e}`,children:[i("strong",{children:t})," ",n]})}function ln({large:e,of:t}){return i("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>i("div",{children:[i("dt",{
children:n}),i("dd",{children:s??"\u2013"})]},n))})}function ae({columns:e,rows:t,empty:n}){if(t.length===0)return i(z,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"n\
umber":void 0}));return i("table",{children:[i("thead",{children:i("tr",{children:s.map(({title:o,kind:r})=>i("th",{class:r,children:o},o))})}),i("tbody",{children:t.map(o=>i("tr",{children:s.map(({title:r,
kind:l},a)=>i("td",{class:l,"data-title":r,children:i("span",{children:o[a]??"\u2013"})},r))}))})]})}var Ui=e=>`field-${e.toLowerCase().replace(/\W+/g,"-")}`;function Ee({label:e,name:t,value:n,set:s,
hint:o,type:r,lines:l,isWide:a}){let u=Ui(t??e),f={id:u,value:n,placeholder:o,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},p=d=>s(d.target.value);return i("div",{class:a||l?"field wide":"fie\
ld",children:[i("label",{for:u,children:e}),l?i("textarea",{...f,rows:l,onInput:p}):r?i("input",{...f,type:"password",onInput:p}):i("input",{...f,onInput:p})]})}function Ur({label:e,name:t,value:n,set:s,
options:o}){let r=Ui(t??e);return i("div",{class:"field",children:[i("label",{for:r,children:e}),i("select",{id:r,value:n,onInput:l=>s(l.currentTarget.value),children:[o.every(([l])=>l!==n)&&i("option",
{children:n}),o.map(([l,a])=>i("option",{value:l,children:a},l))]})]})}function de({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:r}=_e(),[l,a]=B({}),u=()=>{t&&!window.confirm(t)||(a({busy:!0}),
e().then(f=>a(typeof f=="string"?{said:f}:{}),f=>a({error:f.message})))};return i(Y,{children:[i("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||l.busy||!r.may_change,onClick:u,children:o}),
l.busy&&i("output",{class:"late",children:"Waiting for the answer\u2026"}),l.said&&i("output",{children:l.said}),i(ve,{text:l.error})]})}function gn({children:e}){return _e().rights.may_change?e:i(z,{
children:[i("a",{href:De("token"),children:"Give the admin token"})," to see this."]})}function Ve({name:e}){return i("a",{href:De("nodes",e),title:e,children:Ge(e)})}function gt({missing:e}){return e?.
length?i(z,{children:["No answer from ",Pn(e.map(({node:t})=>t)),"."]}):null}var Ht=1e3,_n=65536,Gi=200;function Kt(e,t){let n=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:n,isCut:n>t}}function an({text:e,size:t,isCut:n}){let[s,o]=B(!1),r=e.
length>Gi;return i(Y,{children:[i("code",{children:s?e:dn(e,Gi)}),n&&t&&(s||!r)&&i("small",{children:[" \u2026 cut: the whole has ",hn(t)]}),r&&i("button",{type:"button",class:"link","aria-expanded":s,
onClick:()=>o(!s),children:s?"less":t?`more of ${hn(t)}`:"more"})]})}var Gr=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),Ki=e=>Gr(e)[0]==="$SYS",qn=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function jn(e,t){let[n,s]=[Gr(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),r=o<0?n:n.slice(0,o);return(o<0?s.length===r.length:s.length>=r.length)&&r.every((l,a)=>l==="+"||l===s[a])}function qi(e,t){let n=o=>{
let r=o.split("/"),l=Gr(e).map((a,u)=>a==="#"?r.slice(u).join("/"):a==="+"?r[u]??"":a);return Ku(l.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).
sort((o,r)=>o.edits-r.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function Ku(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let r=0;r<
t.length;r++)o.push(Math.min((n[r]??0)+ +(e[s]!==t[r]),(n[r+1]??0)+1,(o[r]??0)+1));n=o}return n.at(-1)??0}function Kr({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(o,r,l)=>typeof o=="number"?Number.isFinite(o)?[[r,o]]:[]:typeof o!="objec\
t"||o===null||Array.isArray(o)||l===8?[]:Object.entries(o).flatMap(([a,u])=>s(u,`${r}.${a}`,l+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Do(e,t,n){
let[s,o]=[Math.floor(n/1e3),Kr(t)],r=e.at(-1)?.[0]??0;o.length===0||s<r||(s===r&&e.pop(),e.push([s,Object.fromEntries(o.slice(0,6))])>60&&e.shift())}var ji=3e3,Oo=1e3,qu="This node has no values below $SYS, because its sys_interval is 0.";function Io(e,t,n=""){let{rights:s}=_e(),o=En(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,r]=B(0),
l=v=>{let S=o.topics.get(v)??{count:0,isRetained:!1,points:[]};return o.topics.delete(v),o.topics.set(v,S).size>ji&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),S},a=(v,S,T)=>Do(
Object.assign(v,{payload:S,atMs:T}).points,S,T),u=e&&JSON.stringify([e,n]),f=Ct(u,3e4,async()=>{let v={filter:e??"",text:n,limit:Oo};if(!s.may_change){let{topics:P,total:M}=await ie("GET",lt("retained\
/topics",v));for(let I of P)l(I).isRetained=!0;return M}let S=lt("retained/messages",{...v,payload:Ht}),{messages:T,total:b}=await ie("GET",S);for(let P of T){let M=Object.assign(l(P.topic),{isRetained:!0});
(M.count===0||!t)&&a(M,Kt(P,Ht),Date.now()-(P.age_ms??0))}return b}),p=Ct(e&&Ki(e)?e:null,1e4,async()=>{let{values:v,missing:S}=await ie("GET","system-topics?scope=cluster");for(let[T,b]of Object.entries(
v))jn(e??"",T)&&a(l(T),{text:b,size:b.length,isCut:!1},Date.now());return{missing:S,isOff:!("$SYS/broker/version"in v)}}),d=Ct(t?null:u,5e3,async()=>{let v=lt("top-topics",{scope:"cluster",seconds:2,limit:Oo}),
{topics:S,unlisted_max:T}=(await ie("GET",v)).by_messages;for(let{topic:b,count:P}of S)jn(e??"",b)&&qn(b,n)&&(l(b).count+=P);return{isPartial:T>0}}),y=Ms(t&&e?{topic:e,payload:Ht}:null,v=>{let S=v.filter(
b=>b.event==="published");for(let b of S){let{topic:P="",retain:M,payload_size:I}=b;if(!o.topics.has(P)&&!qn(P,n))continue;let L=l(P);a(L,Kt(b,Ht),Date.now()),Object.assign(L,{count:L.count+1,isRetained:M?
I!==0:L.isRetained})}let T=S.filter(b=>qn(b.topic??"",n));o.latest=[...T.slice(-8).reverse(),...o.latest].slice(0,8),r(b=>b+1)}),g=f.data??0,k=[g>Oo&&`Of ${U(g)} retained topics, these are the first ${U(
Oo)}.`,o.hasForgotten&&`The page keeps the ${U(ji)} topics that it has seen last.`,d.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(v=>typeof v=="string");
return{...o,isCounted:d.data!==void 0,gaps:k,missing:p.data?.missing,error:(f.error??p.error)?.message??(p.data?.isOff?qu:y)}}var ju=3e3;function Yi(e,t,n,s,o){let{client:r,away:l,subscriptions:a,incidents:u}=e,f=u.find(M=>M.kind!=="denied"),p=f?`It was ${f.kind} ${Pt(f.at_ms)}: ${f.reason}.`:"";if(!r&&l)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${Ge(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!r)return[{tone:"bad",text:"It has no session.",advice:p||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let d=[],y=(M,I,L)=>d.push({tone:M,text:I,advice:L}),g=He(r.queued+r.inflight,"message");r.connected?e.oldest_ms>ju&&y("wa\
rn","It is far behind.",`It has not acknowledged ${g}, the oldest for ${Te(e.oldest_ms)}. It reads too slowly, or hangs.`):y("warn","It is not connected.",`${p} Its session keeps ${g}.`);let k=u.find(
M=>M.kind==="denied"&&M.at_ms>=(r.connected_ms??0)-1e3&&!a.some(({filter:I})=>M.reason.startsWith(`${I}: `)));k?y("bad","The access rules have denied a subscription.",`${k.reason}.`):a.length===0&&y("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&y("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:M,
denied:I}of n?[]:a.filter(L=>L.denied).slice(0,3))y("bad",`The access rules deny it ${/[+#]/.test(M)?"all or a part of ":""}${M}.`,`The reason: ${I}.`);let v=t.nodes.filter(St).map(M=>M.name);v.length>
0&&y("warn","Some publishers may be beyond a cut.",`Messages from ${Pn(v)} come when the cluster is whole again.`);let S=n?[n]:s,T=a.length>0&&a.length===r.subscriptions,b=a.filter(({filter:M})=>S?.every(
I=>!jn(M,I)));n&&T&&b.length===a.length&&y("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let P=n?[]:b.filter(M=>!M.denied&&!M.filter.startsWith("$SYS"));o&&P.length>0&&
y("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:M}of o?[]:P.slice(0,3)){let I=qi(M,s??[]);r.queued+r.inflight===0&&(I||b.
length===a.length&&v.length===0)&&y("warn",`Its filter ${M} matches no topic in use.`,I?`The nearest one is ${I}. Letter case and each slash count.`:"Nothing that it matches is retained, or was publis\
hed while this page looked.")}return d.length===0&&!S&&y("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),d.length===0&&y("good","Nothing is in it\
s way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),d}var qr=50,Qi="";function Zi(){let[e,t]=B(Qi);Qi=e;let n=At(e),{data:s,error:o}=Me(lt("search",{text:n,limit:qr}),5e3),r=u=>i("a",{href:De("clients",u),children:u}),l=s?.clients.map(u=>[r(u.client),i(jr,
{client:u}),u.username,u.address,i(Ve,{name:u.node}),U(u.subscriptions),U(u.queued+u.inflight)]),a=s?.away.map(([u,f])=>[r(u),i(Je,{tone:"bad",children:"beyond a cut"}),void 0,void 0,i(Ve,{name:f})]);
return i(ee,{title:"Clients",children:[i(Ee,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),i(ve,{text:o?.message}),s&&i(ae,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...a??[],...l??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||a?.length===qr)&&i(z,{children:["These are the first ",qr,". Type more t\
o find others."]}),n&&!s?.clients.some(u=>u.client===n)&&i(z,{children:["A client that is refused or gone has no session:"," ",i("a",{href:De("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),i(gt,{missing:s?.missing})]})}function jr({client:e}){return i(Je,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var Yu=2048,Yr=20,Fo=e=>`clients/${encodeURIComponent(e)}`;function ea({id:e}){let{overview:t}=_e(),[n,s]=B(""),o=At(n),{data:r,error:l,refresh:a}=Me(lt(`${Fo(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:f,
gaps:p}=Io(r?.subscriptions.length?"#":null,!1);if(!r)return i(ee,{title:e,children:i(ve,{text:l?.message})});let{client:d}=r,y=(v,S,T)=>async()=>(await ie(v,S,T),a(),"Done"),g=r.subscriptions.map(v=>[
i("code",{children:v.filter}),v.qos,v.denied?i(Je,{tone:"bad",children:/[+#]/.test(v.filter)?"denied, or in part":"denied"}):i(Je,{tone:"good",children:"allowed"})]),k=r.incidents.map(v=>[i("time",{children:Gn(
v.at_ms)}),i(Y,{children:[i("b",{children:[v.kind,":"]})," ",v.reason]}),i(Ve,{name:v.node})]);return i(Y,{children:[i(ee,{title:e,aside:i("div",{class:"row actions",children:[d&&i(jr,{client:d}),i(de,
{disabled:!d?.connected,run:y("DELETE",`${Fo(e)}?scope=cluster&session=keep`),children:"Disconnect"}),i(de,{disabled:!d,confirm:`End the session of ${e}? Its messages are dropped.`,run:y("DELETE",`${Fo(
e)}?scope=cluster`),children:"End the session"}),i(de,{confirm:`Ban ${e} on all nodes?`,run:y("POST","bans",{client:e}),children:"Ban"})]}),children:[d&&i(Qu,{client:d}),i("ul",{class:"verdicts",children:Yi(
r,t,o,f?[...u.keys()]:void 0,p.length>0).map(({tone:v,text:S,advice:T})=>i(Cn,{tone:v,text:S,children:T},S))}),i("div",{class:"question",children:i(Ee,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),i(gt,{missing:r.missing})]}),i("div",{class:"columns",children:[i("div",{class:"page",children:[i(ee,{title:"Subscriptions",children:[i(ae,{columns:["F\
ilter","QoS","Access"],rows:g,empty:"None is known."}),d&&d.subscriptions>g.length&&i(z,{children:["These are the first ",g.length," of ",U(d.subscriptions),"."]})]}),i(ee,{title:"Latest disconnects a\
nd refusals",children:i(ae,{columns:["Time","Reason","Node"],rows:k,empty:"None lately."})})]}),i(ee,{title:"Backlog",aside:d&&i("small",{children:[U(d.inflight)," sent, ",U(d.queued)," queued"]}),children:i(
gn,{children:r.away?i(z,{children:"Its node cannot be asked."}):i(Zu,{id:e,count:d?d.inflight+d.queued:0})})})]}),i(ef,{id:e})]})}function Qu({client:e}){return i(ln,{of:[["Node",i(Ve,{name:e.node})],
["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&Pt(e.connected_ms??e.disconnected_ms??
0)],["Session lasts",e.session_expiry_secs?Te(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&i(Ve,{name:e.copy})]]})}function Zu({id:e,count:t}){let s=(Me(`${Fo(e)}/messages`,3e3).data?.
messages??[]).map(o=>[i("a",{href:De("topics",o.topic),children:o.topic}),i(an,{...Kt(o,Yu)}),o.age_ms===null?void 0:Te(o.age_ms)]);return i(Y,{children:[i(ae,{columns:["Topic","Payload","#Age"],rows:s,
empty:"No message waits."}),s.length>0&&t>s.length&&i(z,{children:["These are the oldest ",s.length," of ",U(t),"."]})]})}function ef({id:e}){let[t,n]=B([]),[s,o]=B(!1),r=Ms(s||!_e().rights.may_change?
null:{client:e,payload:Ht},u=>n(f=>[...u.filter(p=>p.event!=="found").reverse(),...f].slice(0,Yr))),l=u=>[u.topic,u.filters,u.reasons,u.details?.why].flat().filter(Boolean).join(" "),a=t.map(u=>[i("ti\
me",{children:Gn(u.at_ms)}),i("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),i(Y,{children:[i("code",{children:l(u)})," ",u.payload&&i(an,{...Kt(u,Ht)},u.number)]})]);return i(ee,
{title:"Live trace",aside:i(de,{run:async()=>o(!s),children:s?"Go on":"Pause"}),children:i(gn,{children:[i(ve,{text:r}),i(ae,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."}),
a.length===Yr&&i(z,{children:["These are the latest ",Yr,": ",i("code",{children:"rumormq trace"})," prints all."]})]})})}var Yn=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,Qr=(e,t)=>t?.links??(t?.stats.peers??[]).filter(n=>n.link==="direct").map(n=>({from:e,to:n.node,transport:"tcp",rtt_ms:n.rtt_ms??0,loss:0,silent:!1})),Ps=e=>e.
loss+Number(e.silent);function ta(e){let t=new Set(e.map(s=>s.name)),n=new Map;for(let s of e.flatMap(({name:o,report:r})=>Qr(o,r))){let o=Yn(s.from,s.to),r=n.get(o);t.has(s.to)&&(!r||Ps(s)>Ps(r))&&n.
set(o,s)}return[...n.values()]}var tf="uplot",nf="u-hz",sf="u-vt",of="u-title",rf="u-wrap",lf="u-under",af="u-over",cf="u-axis",es="u-off",uf="u-select",ff="u-cursor-x",mf="u-cursor-y",pf="u-cursor-pt",df="u-legend",hf="u-live",gf="\
u-inline",_f="u-series",yf="u-marker",na="u-label",wf="u-value",eo="width",to="height";var sa="bottom",Cs="left",Zr="right",gl="#000",oa=gl+"0",el="mousemove",ra="mousedown",tl="mouseup",la="mouseenter",ia="mouseleave",aa="dblclick",bf="resize",vf="scroll",ca="change",Vo="dppxchange",_l="\
--",Os=typeof window<"u",ll=Os?document:null,Ns=Os?window:null,Sf=Os?navigator:null,he,Bo;function il(){let e=devicePixelRatio;he!=e&&(he=e,Bo&&cl(ca,Bo,il),Bo=matchMedia(`(min-resolution: ${he-.001}d\
ppx) and (max-resolution: ${he+.001}dppx)`),ts(ca,Bo,il),Ns.dispatchEvent(new CustomEvent(Vo)))}function Nt(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function al(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Ne(e,t,n){e.style[t]=n+"px"}function qt(e,t,n,s){let o=ll.createElement(e);return t!=null&&Nt(o,t),n?.insertBefore(o,s),o}function Jt(e,t){return qt("div",e,t)}var ua=new WeakMap;
function cn(e,t,n,s,o){let r="translate("+t+"px,"+n+"px)",l=ua.get(e);r!=l&&(e.style.transform=r,ua.set(e,r),t<0||n<0||t>s||n>o?Nt(e,es):al(e,es))}var fa=new WeakMap;function ma(e,t,n){let s=t+n,o=fa.
get(e);s!=o&&(fa.set(e,s),e.style.background=t,e.style.borderColor=n)}var pa=new WeakMap;function da(e,t,n,s){let o=t+""+n,r=pa.get(e);o!=r&&(pa.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var yl={passive:!0},kf={...yl,capture:!0};function ts(e,t,n,s){t.addEventListener(e,n,s?kf:yl)}function cl(e,t,n,s){t.removeEventListener(e,n,
yl)}Os&&il();function jt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let r=s<=2147483647;for(;s-n>1;)o=r?n+s>>1:Lt((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function Wa(e){return(n,s,o)=>{let r=-1,l=-1;
for(let a=s;a<=o;a++)if(e(n[a])){r=a;break}for(let a=o;a>=s;a--)if(e(n[a])){l=a;break}return[r,l]}}var Va=e=>e!=null,za=e=>e!=null&&e>0,Uo=Wa(Va),xf=Wa(za);function Tf(e,t,n,s=0,o=!1){let r=o?xf:Uo,l=o?
za:Va;[t,n]=r(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let f=t;f<=n;f++){let p=e[f];l(p)&&(p<a?a=p:p>u&&(u=p))}return[a??Se,u??-Se]}function Go(e,t,n,s){
let o=_a(e),r=_a(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let l=n==10?yn:Xa,a=o==1?Lt:Wt,u=r==1?Wt:Lt,f=a(l(qe(e))),p=u(l(qe(t))),d=Ls(n,f),y=Ls(n,p);return n==10&&(f<0&&(d=ke(d,-f)),p<0&&(y=ke(y,-p))),
s||n==2?(e=d*o,t=y*r):(e=qa(e,d),t=Ko(t,y)),[e,t]}function wl(e,t,n,s){let o=Go(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var bl=.1,ha={mode:3,pad:bl},so={pad:0,soft:null,mode:0},Mf={min:so,max:so};
function zo(e,t,n,s){return qo(n)?ga(e,t,n):(so.pad=n,so.soft=s?0:null,so.mode=s?3:0,ga(e,t,Mf))}function fe(e,t){return e??t}function Ef(e,t,n){for(t=fe(t,0),n=fe(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function ga(e,t,n){let s=n.min,o=n.max,r=fe(s.pad,0),l=fe(o.pad,0),a=fe(s.hard,-Se),u=fe(o.hard,Se),f=fe(s.soft,Se),p=fe(o.soft,-Se),d=fe(s.mode,0),y=fe(o.mode,0),g=t-e,k=yn(g),v=_t(qe(e),
qe(t)),S=yn(v),T=qe(S-k);(g<1e-24||T>10)&&(g=0,(e==0||t==0)&&(g=1e-24,d==2&&f!=Se&&(r=0),y==2&&p!=-Se&&(l=0)));let b=g||v||1e3,P=yn(b),M=Ls(10,Lt(P)),I=b*(g==0?e==0?.1:1:r),L=ke(qa(e-I,M/10),24),Q=e>=
f&&(d==1||d==3&&L<=f||d==2&&L>=f)?f:Se,G=_t(a,L<Q&&e>=Q?Q:Yt(Q,L)),ne=b*(g==0?t==0?.1:1:l),X=ke(Ko(t+ne,M/10),24),N=t<=p&&(y==1||y==3&&X>=p||y==2&&X<=p)?p:-Se,K=Yt(u,X>N&&t<=N?N:_t(N,X));return G==K&&
G==0&&(K=100),[G,K]}var Pf=new Intl.NumberFormat(Os?Sf.language:"en-US"),vl=e=>Pf.format(e),Rt=Math,Wo=Rt.PI,qe=Rt.abs,Lt=Rt.floor,Ke=Rt.round,Wt=Rt.ceil,Yt=Rt.min,_t=Rt.max,Ls=Rt.pow,_a=Rt.sign,yn=Rt.
log10,Xa=Rt.log2,Cf=(e,t=1)=>Rt.sinh(e)*t,nl=(e,t=1)=>Rt.asinh(e/t),Se=1/0;function ya(e){return(yn((e^e>>31)-(e>>31))|0)+1}function ul(e,t,n){return Yt(_t(e,t),n)}function Ua(e){return typeof e=="fun\
ction"}function re(e){return Ua(e)?e:()=>e}var Af=()=>{},Ga=e=>e,Ka=(e,t)=>t,Nf=e=>null,wa=e=>!0,ba=(e,t)=>e==t,Lf=/\.\d*?(?=9{6,}|0{6,})/gm,ns=e=>{if(Ya(e)||Nn.has(e))return e;let t=`${e}`,n=t.match(
Lf);if(n==null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,r]=t.split("e");return+`${ns(o)}e${r}`}return ke(e,s)};function Qn(e,t){return ns(ke(ns(e/t))*t)}function Ko(e,t){return ns(Wt(
ns(e/t))*t)}function qa(e,t){return ns(Lt(ns(e/t))*t)}function ke(e,t=0){if(Ya(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Ke(s)/n}var Nn=new Map;function ja(e){return((""+e).split(".")[1]||
"").length}function ro(e,t,n,s){let o=[],r=s.map(ja);for(let l=t;l<n;l++){let a=qe(l),u=ke(Ls(e,l),a);for(let f=0;f<s.length;f++){let p=e==10?+`${s[f]}e${l}`:s[f]*u,d=(l>=0?0:a)+(l>=r[f]?0:r[f]),y=e==
10?p:ke(p,d);o.push(y),Nn.set(y,d)}}return o}var oo={},Sl=[],Rs=[null,null],An=Array.isArray,Ya=Number.isInteger,Rf=e=>e===void 0;function va(e){return typeof e=="string"}function qo(e){let t=!1;if(e!=
null){let n=e.constructor;t=n==null||n==Object}return t}function $f(e){return e!=null&&typeof e=="object"}var Df=Object.getPrototypeOf(Uint8Array),Qa="__proto__";function $s(e,t=qo){let n;if(An(e)){let s=e.
find(o=>o!=null);if(An(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=$s(e[o],t)}else n=e.slice()}else if(e instanceof Df)n=e.slice();else if(t(e)){n={};for(let s in e)s!=Qa&&(n[s]=$s(e[s],
t))}else n=e;return n}function ze(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=Qa&&(qo(e[o])?ze(e[o],$s(s[o])):e[o]=$s(s[o]))}return e}var Of=0,If=1,Ff=2;function Bf(e,t,n){
for(let s=0,o,r=-1;s<t.length;s++){let l=t[s];if(l>r){for(o=l-1;o>=0&&e[o]==null;)e[o--]=null;for(o=l+1;o<n&&e[o]==null;)e[r=o++]=null}}}function Hf(e,t){if(Vf(e)){let l=e[0].slice();for(let a=1;a<e.length;a++)
l.push(...e[a].slice(1));return zf(l[0])||(l=Wf(l)),l}let n=new Set;for(let l=0;l<e.length;l++){let u=e[l][0],f=u.length;for(let p=0;p<f;p++)n.add(u[p])}let s=[Array.from(n).sort((l,a)=>l-a)],o=s[0].length,
r=new Map;for(let l=0;l<o;l++)r.set(s[0][l],l);for(let l=0;l<e.length;l++){let a=e[l],u=a[0];for(let f=1;f<a.length;f++){let p=a[f],d=Array(o).fill(void 0),y=t?t[l][f]:If,g=[];for(let k=0;k<p.length;k++){
let v=p[k],S=r.get(u[k]);v===null?y!=Of&&(d[S]=v,y==Ff&&g.push(S)):d[S]=v}Bf(d,g,o),s.push(d)}}return s}var Jf=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Wf(e){let t=e[0],
n=t.length,s=Array(n);for(let r=0;r<s.length;r++)s[r]=r;s.sort((r,l)=>t[r]-t[l]);let o=[];for(let r=0;r<e.length;r++){let l=e[r],a=Array(n);for(let u=0;u<n;u++)a[u]=l[s[u]];o.push(a)}return o}function Vf(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let r=0;r<n;r++)if(o[r]!=t[r])return!1}}return!0}function zf(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let r=_t(1,Lt((o-s+1)/t));for(let l=e[s],a=s+r;a<=o;a+=r){let u=e[a];if(u!=null){if(u<=l)return!1;l=u}}return!0}var Za=[
"January","February","March","April","May","June","July","August","September","October","November","December"],ec=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function tc(e){
return e.slice(0,3)}var Xf=ec.map(tc),Uf=Za.map(tc),Gf={MMMM:Za,MMM:Uf,WWWW:ec,WWW:Xf};function Zs(e){return(e<10?"0":"")+e}function Kf(e){return(e<10?"00":e<100?"0":"")+e}var qf={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Zs(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Zs(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Zs(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Zs(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Zs(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Kf(e.getMilliseconds())};function kl(e,t){t=t||Gf;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?qf[o[1]]:o[0]);return r=>{let l="";for(let a=0;a<n.length;a++)l+=typeof n[a]=="string"?n[a]:n[a](r,t);return l}}var jf=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Yf(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==jf?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var nc=e=>e%1==0,Xo=[1,2,2.5,5],Qf=ro(10,-32,0,Xo),sc=ro(10,0,32,Xo),Zf=sc.filter(nc),Zn=Qf.concat(sc),xl=`
`,oc="{YYYY}",Sa=xl+oc,rc="{M}/{D}",no=xl+rc,Ho=no+"/{YY}",lc="{aa}",em="{h}:{mm}",As=em+lc,ka=xl+As,xa=":{ss}",ye=null;function ic(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,r=o*30,l=o*365,u=(e==1?ro(10,0,3,
Xo).filter(nc):ro(10,-3,0,Xo)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,r,r*2,r*3,r*4,r*6,l,l*2,l*5,l*10,l*25,l*50,l*100]),
f=[[l,oc,ye,ye,ye,ye,ye,ye,1],[o*28,"{MMM}",Sa,ye,ye,ye,ye,ye,1],[o,rc,Sa,ye,ye,ye,ye,ye,1],[s,"{h}"+lc,Ho,ye,no,ye,ye,ye,1],[n,As,Ho,ye,no,ye,ye,ye,1],[t,xa,Ho+" "+As,ye,no+" "+As,ye,ka,ye,1],[e,xa+"\
.{fff}",Ho+" "+As,ye,no+" "+As,ye,ka,ye,1]];function p(d){return(y,g,k,v,S,T)=>{let b=[],P=S>=l,M=S>=r&&S<l,I=d(k),L=ke(I*e,3),Q=sl(I.getFullYear(),P?0:I.getMonth(),M||P?1:I.getDate()),G=ke(Q*e,3);if(M||
P){let ne=M?S/r:0,X=P?S/l:0,N=L==G?L:ke(sl(Q.getFullYear()+X,Q.getMonth()+ne,1)*e,3),K=new Date(Ke(N/e)),$=K.getFullYear(),j=K.getMonth();for(let V=0;N<=v;V++){let le=sl($+X*V,j+ne*V,1),W=le-d(ke(le*e,
3));N=ke((+le+W)*e,3),N<=v&&b.push(N)}}else{let ne=S>=o?o:S,X=Lt(k)-Lt(L),N=G+X+Ko(L-G,ne);b.push(N);let K=d(N),$=K.getHours()+K.getMinutes()/n+K.getSeconds()/s,j=S/s,V=y.axes[g]._space,le=T/V;for(;N=
ke(N+S,e==1?0:3),!(N>v);)if(j>1){let W=Lt(ke($+j,6))%24,ce=d(N).getHours()-W;ce>1&&(ce=-1),N-=ce*s,$=($+j)%24;let we=b[b.length-1];ke((N-we)/S,3)*le>=.7&&b.push(N)}else b.push(N)}return b}}return[u,f,
p]}var[tm,nm,sm]=ic(1),[om,rm,lm]=ic(.001);ro(2,-53,53,[1]);function Ta(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function Ma(e,t){return(n,s,o,r,l)=>{let a=t.
find(k=>l>=k[0])||t[t.length-1],u,f,p,d,y,g;return s.map(k=>{let v=e(k),S=v.getFullYear(),T=v.getMonth(),b=v.getDate(),P=v.getHours(),M=v.getMinutes(),I=v.getSeconds(),L=S!=u&&a[2]||T!=f&&a[3]||b!=p&&
a[4]||P!=d&&a[5]||M!=y&&a[6]||I!=g&&a[7]||a[1];return u=S,f=T,p=b,d=P,y=M,g=I,L(v)})}}function im(e,t){let n=kl(t);return(s,o,r,l,a)=>o.map(u=>n(e(u)))}function sl(e,t,n){return new Date(e,t,n)}function Ea(e,t){
return t(e)}var am="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Pa(e,t){return(n,s,o,r)=>r==null?_l:t(e(s))}function cm(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,
t):null}function um(e,t){return e.series[t].fill(e,t)}var fm={show:!0,live:!0,isolate:!1,mount:Af,markers:{show:!0,width:2,stroke:cm,fill:um,dash:"solid"},idx:null,idxs:null,values:[]};function mm(e,t){
let n=e.cursor.points,s=Jt(),o=n.size(e,t);Ne(s,eo,o),Ne(s,to,o);let r=o/-2;Ne(s,"marginLeft",r),Ne(s,"marginTop",r);let l=n.width(e,t,o);return l&&Ne(s,"borderWidth",l),s}function pm(e,t){let n=e.series[t].
points;return n._fill||n._stroke}function dm(e,t){let n=e.series[t].points;return n._stroke||n._fill}function hm(e,t){return e.series[t].points.size}var ol=[0,0];function gm(e,t,n){return ol[0]=t,ol[1]=
n,ol}function Jo(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function rl(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var _m={show:!0,x:!0,y:!0,lock:!1,move:gm,points:{one:!1,show:mm,
size:hm,width:0,stroke:dm,fill:pm},bind:{mousedown:Jo,mouseup:Jo,click:Jo,dblclick:Jo,mousemove:rl,mouseleave:rl,mouseenter:rl},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),
t.stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},ac={show:!0,
stroke:"rgba(0,0,0,0.07)",width:2},Tl=ze({},ac,{filter:Ka}),cc=ze({},Tl,{size:10}),uc=ze({},ac,{show:!1}),Ml='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", s\
ans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',fc="bold "+Ml,mc=1.5,Ca={show:!0,scale:"x",stroke:gl,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:fc,
side:2,grid:Tl,ticks:cc,border:uc,font:Ml,lineGap:mc,rotate:0},ym="Value",wm="Time",Aa={show:!0,scale:"x",auto:!1,sorted:1,min:Se,max:-Se,idxs:[]};function bm(e,t,n,s,o){return t.map(r=>r==null?"":vl(
r))}function vm(e,t,n,s,o,r,l){let a=[],u=Nn.get(o)||0;n=l?n:ke(Ko(n,o),u);for(let f=n;f<=s;f=ke(f+o,u))a.push(Object.is(f,-0)?0:f);return a}function fl(e,t,n,s,o,r,l){let a=[],u=e.scales[e.axes[t].scale].
log,f=u==10?yn:Xa,p=Lt(f(n));o=Ls(u,p),u==10&&(o=Zn[jt(o,Zn)]);let d=n,y=o*u;u==10&&(y=Zn[jt(y,Zn)]);do a.push(d),d=d+o,u==10&&!Nn.has(d)&&(d=ke(d,Nn.get(o))),d>=y&&(o=d,y=o*u,u==10&&(y=Zn[jt(y,Zn)]));while(d<=
s);return a}function Sm(e,t,n,s,o,r,l){let u=e.scales[e.axes[t].scale].asinh,f=s>u?fl(e,t,_t(u,n),s,o):[u],p=s>=0&&n<=0?[0]:[];return(n<-u?fl(e,t,_t(u,-s),-n,o):[u]).reverse().map(y=>-y).concat(p,f)}var pc=/./,
km=/[12357]/,xm=/[125]/,Na=/1/,ml=(e,t,n,s)=>e.map((o,r)=>t==4&&o==0||r%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function Tm(e,t,n,s,o){let r=e.axes[n],l=r.scale,a=e.scales[l],u=e.valToPos,f=r.
_space,p=u(10,l),d=u(9,l)-p>=f?pc:u(7,l)-p>=f?km:u(5,l)-p>=f?xm:Na;if(d==Na){let y=qe(u(1,l)-p);if(y<f)return ml(t.slice().reverse(),a.distr,d,Wt(f/y)).reverse()}return ml(t,a.distr,d,1)}function Mm(e,t,n,s,o){
let r=e.axes[n],l=r.scale,a=r._space,u=e.valToPos,f=qe(u(1,l)-u(2,l));return f<a?ml(t.slice().reverse(),3,pc,Wt(a/f)).reverse():t}function Em(e,t,n,s){return s==null?_l:t==null?"":vl(t)}var La={show:!0,
scale:"y",stroke:gl,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:fc,side:3,grid:Tl,ticks:cc,border:uc,font:Ml,lineGap:mc,rotate:0};function Pm(e,t){let n=3+(e||1)*2;return ke(n*t,
3)}function Cm(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],r=e.valToPos(o[s[0]],n,!0),l=e.valToPos(o[s[1]],n,!0),a=qe(l-r),u=e.series[t],f=a/(u.points.space*he);return s[1]-s[0]<=f}var Ra={scale:null,
auto:!0,sorted:0,min:Se,max:-Se},dc=(e,t,n,s,o)=>o,$a={show:!0,auto:!0,sorted:0,gaps:dc,alpha:1,facets:[ze({},Ra,{scale:"x"}),ze({},Ra,{scale:"y"})]},Da={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:dc,alpha:1,points:{show:Cm,filter:null},values:null,min:Se,max:-Se,idxs:[],path:null,clip:null};function Am(e,t,n,s,o){return n/10}var hc={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},Nm=ze({},hc,{time:!1,ori:1}),Oa={};function gc(e,t){let n=Oa[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,r,l,a,u,f){for(let p=0;p<
n.plots.length;p++)n.plots[p]!=o&&n.plots[p].pub(s,o,r,l,a,u,f)}},e!=null&&(Oa[e]=n)),n}var Ds=1,pl=2;function ss(e,t,n){let s=e.mode,o=e.series[t],r=s==2?e._data[t]:e._data,l=e.scales,a=e.bbox,u=r[0],
f=s==2?r[1]:r[t],p=s==2?l[o.facets[0].scale]:l[e.series[0].scale],d=s==2?l[o.facets[1].scale]:l[o.scale],y=a.left,g=a.top,k=a.width,v=a.height,S=e.valToPosH,T=e.valToPosV;return p.ori==0?n(o,u,f,p,d,S,
T,y,g,k,v,Yo,Is,Zo,yc,bc):n(o,u,f,p,d,T,S,g,y,v,k,Qo,Fs,Cl,wc,vc)}function El(e,t){let n=0,s=0,o=fe(e.bands,Sl);for(let r=0;r<o.length;r++){let l=o[r];l.series[0]==t?n=l.dir:l.series[1]==t&&(l.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function Lm(e,t,n,s,o){let r=e.mode,l=e.series[t],a=r==2?l.facets[1].scale:l.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function wn(e,t,n,s,o,r){return ss(e,t,(l,a,u,f,p,d,y,g,k,v,S)=>{let T=l.pxRound,b=f.dir*(f.ori==0?1:-1),P=f.ori==0?Is:Fs,M,I;b==1?(M=n,I=s):(M=s,I=n);let L=T(d(a[M],f,v,g)),Q=T(y(u[M],p,S,k)),G=T(
d(a[I],f,v,g)),ne=T(y(r==1?p.max:p.min,p,S,k)),X=new Path2D(o);return P(X,G,ne),P(X,L,ne),P(X,L,Q),X})}function jo(e,t,n,s,o,r){let l=null;if(e.length>0){l=new Path2D;let a=t==0?Zo:Cl,u=n;for(let d=0;d<
e.length;d++){let y=e[d];if(y[1]>y[0]){let g=y[0]-u;g>0&&a(l,u,s,g,s+r),u=y[1]}}let f=n+o-u,p=10;f>0&&a(l,u,s-p/2,f,s+r+p)}return l}function Rm(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function Pl(e,t,n,s,o,r,l){let a=[],u=e.length;for(let f=o==1?n:s;f>=n&&f<=s;f+=o)if(t[f]===null){let d=f,y=f;if(o==1)for(;++f<=s&&t[f]===null;)y=f;else for(;--f>=n&&t[f]===null;)y=f;let g=r(e[d]),k=y==
d?g:r(e[y]),v=d-o;g=l<=0&&v>=0&&v<u?r(e[v]):g;let T=y+o;k=l>=0&&T>=0&&T<u?r(e[T]):k,k>=g&&a.push([g,k])}return a}function Ia(e){return e==0?Ga:e==1?Ke:t=>Qn(t,e)}function _c(e){let t=e==0?Yo:Qo,n=e==0?
(o,r,l,a,u,f)=>{o.arcTo(r,l,a,u,f)}:(o,r,l,a,u,f)=>{o.arcTo(l,r,u,a,f)},s=e==0?(o,r,l,a,u)=>{o.rect(r,l,a,u)}:(o,r,l,a,u)=>{o.rect(l,r,u,a)};return(o,r,l,a,u,f=0,p=0)=>{f==0&&p==0?s(o,r,l,a,u):(f=Yt(f,
a/2,u/2),p=Yt(p,a/2,u/2),t(o,r+f,l),n(o,r+a,l,r+a,l+u,f),n(o,r+a,l+u,r,l+u,p),n(o,r,l+u,r,l,p),n(o,r,l,r+a,l,f),o.closePath())}}var Yo=(e,t,n)=>{e.moveTo(t,n)},Qo=(e,t,n)=>{e.moveTo(n,t)},Is=(e,t,n)=>{
e.lineTo(t,n)},Fs=(e,t,n)=>{e.lineTo(n,t)},Zo=_c(0),Cl=_c(1),yc=(e,t,n,s,o,r)=>{e.arc(t,n,s,o,r)},wc=(e,t,n,s,o,r)=>{e.arc(n,t,s,o,r)},bc=(e,t,n,s,o,r,l)=>{e.bezierCurveTo(t,n,s,o,r,l)},vc=(e,t,n,s,o,r,l)=>{
e.bezierCurveTo(n,t,o,s,l,r)};function Sc(e){return(t,n,s,o,r)=>ss(t,n,(l,a,u,f,p,d,y,g,k,v,S)=>{let{pxRound:T,points:b}=l,P,M;f.ori==0?(P=Yo,M=yc):(P=Qo,M=wc);let I=ke(b.width*he,3),L=(b.size-b.width)/
2*he,Q=ke(L*2,3),G=new Path2D,ne=new Path2D,{left:X,top:N,width:K,height:$}=t.bbox;Zo(ne,X-Q,N-Q,K+Q*2,$+Q*2);let j=V=>{if(u[V]!=null){let le=T(d(a[V],f,v,g)),W=T(y(u[V],p,S,k));P(G,le+L,W),M(G,le,W,L,
0,Wo*2)}};if(r)r.forEach(j);else for(let V=s;V<=o;V++)j(V);return{stroke:I>0?G:null,fill:G,clip:ne,flags:Ds|pl}})}function kc(e){return(t,n,s,o,r,l)=>{s!=o&&(r!=s&&l!=s&&e(t,n,s),r!=o&&l!=o&&e(t,n,o),
e(t,n,l))}}var $m=kc(Is),Dm=kc(Fs);function xc(e){let t=fe(e?.alignGaps,0);return(n,s,o,r)=>ss(n,s,(l,a,u,f,p,d,y,g,k,v,S)=>{[o,r]=Uo(u,o,r);let T=l.pxRound,b=$=>T(d($,f,v,g)),P=$=>T(y($,p,S,k)),M,I;f.
ori==0?(M=Is,I=$m):(M=Fs,I=Dm);let L=f.dir*(f.ori==0?1:-1),Q={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:Ds},G=Q.stroke,ne=!1;if(r-o>=v*4){let $=H=>n.posToVal(H,f.key,!0),j=null,V=null,
le,W,yt,Le=b(a[L==1?o:r]),ce=b(a[o]),we=b(a[r]),se=$(L==1?ce+1:we-1);for(let H=L==1?o:r;H>=o&&H<=r;H+=L){let Xe=a[H],Re=(L==1?Xe<se:Xe>se)?Le:b(Xe),ge=u[H];Re==Le?ge!=null?(W=ge,j==null?(M(G,Re,P(W)),
le=j=V=W):W<j?j=W:W>V&&(V=W)):ge===null&&(ne=!0):(j!=null&&I(G,Le,P(j),P(V),P(le),P(W)),ge!=null?(W=ge,M(G,Re,P(W)),j=V=le=W):(j=V=null,ge===null&&(ne=!0)),Le=Re,se=$(Le+L))}j!=null&&j!=V&&yt!=Le&&I(G,
Le,P(j),P(V),P(le),P(W))}else for(let $=L==1?o:r;$>=o&&$<=r;$+=L){let j=u[$];j===null?ne=!0:j!=null&&M(G,b(a[$]),P(j))}let[N,K]=El(n,s);if(l.fill!=null||N!=0){let $=Q.fill=new Path2D(G),j=l.fillTo(n,s,
l.min,l.max,N),V=P(j),le=b(a[o]),W=b(a[r]);L==-1&&([W,le]=[le,W]),M($,W,V),M($,le,V)}if(!l.spanGaps){let $=[];ne&&$.push(...Pl(a,u,o,r,L,b,t)),Q.gaps=$=l.gaps(n,s,o,r,$),Q.clip=jo($,f.ori,g,k,v,S)}return K!=
0&&(Q.band=K==2?[wn(n,s,o,r,G,-1),wn(n,s,o,r,G,1)]:wn(n,s,o,r,G,K)),Q})}function Om(e){let t=fe(e.align,1),n=fe(e.ascDesc,!1),s=fe(e.alignGaps,0),o=fe(e.extend,!1);return(r,l,a,u)=>ss(r,l,(f,p,d,y,g,k,v,S,T,b,P)=>{
[a,u]=Uo(d,a,u);let M=f.pxRound,{left:I,width:L}=r.bbox,Q=ce=>M(k(ce,y,b,S)),G=ce=>M(v(ce,g,P,T)),ne=y.ori==0?Is:Fs,X={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:Ds},N=X.stroke,K=y.
dir*(y.ori==0?1:-1),$=G(d[K==1?a:u]),j=Q(p[K==1?a:u]),V=j,le=j;o&&t==-1&&(le=I,ne(N,le,$)),ne(N,j,$);for(let ce=K==1?a:u;ce>=a&&ce<=u;ce+=K){let we=d[ce];if(we==null)continue;let se=Q(p[ce]),H=G(we);t==
1?ne(N,se,$):ne(N,V,H),ne(N,se,H),$=H,V=se}let W=V;o&&t==1&&(W=I+L,ne(N,W,$));let[yt,Le]=El(r,l);if(f.fill!=null||yt!=0){let ce=X.fill=new Path2D(N),we=f.fillTo(r,l,f.min,f.max,yt),se=G(we);ne(ce,W,se),
ne(ce,le,se)}if(!f.spanGaps){let ce=[];ce.push(...Pl(p,d,a,u,K,Q,s));let we=f.width*he/2,se=n||t==1?we:-we,H=n||t==-1?-we:we;ce.forEach(Xe=>{Xe[0]+=se,Xe[1]+=H}),X.gaps=ce=f.gaps(r,l,a,u,ce),X.clip=jo(
ce,y.ori,S,T,b,P)}return Le!=0&&(X.band=Le==2?[wn(r,l,a,u,N,-1),wn(r,l,a,u,N,1)]:wn(r,l,a,u,N,Le)),X})}function Fa(e,t,n,s,o,r,l=Se){if(e.length>1){let a=null;for(let u=0,f=1/0;u<e.length;u++)if(t[u]!==
void 0){if(a!=null){let p=qe(e[u]-e[a]);p<f&&(f=p,l=qe(n(e[u],s,o,r)-n(e[a],s,o,r)))}a=u}}return l}function Im(e){e=e||oo;let t=fe(e.size,[.6,Se,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:
typeof o=="number"?[o,0]:o;let r=re(o),l=1-t[0],a=fe(t[1],Se),u=fe(t[2],1),f=fe(e.disp,oo),p=fe(e.each,g=>{}),{fill:d,stroke:y}=f;return(g,k,v,S)=>ss(g,k,(T,b,P,M,I,L,Q,G,ne,X,N)=>{let K=T.pxRound,$=n,
j=s*he,V=a*he,le=u*he,W,yt;M.ori==0?[W,yt]=r(g,k):[yt,W]=r(g,k);let Le=M.dir*(M.ori==0?1:-1),ce=M.ori==0?Zo:Cl,we=M.ori==0?p:(O,xe,Ue,is,On,Zt,In)=>{p(O,xe,Ue,On,is,In,Zt)},se=fe(g.bands,Sl).find(O=>O.
series[0]==k),H=se!=null?se.dir:0,Xe=T.fillTo(g,k,T.min,T.max,H),ct=K(Q(Xe,I,N,ne)),Re,ge,Vt,kt=X,Oe=K(T.width*he),Qt=!1,fn=null,$t=null,bn=null,os=null;d!=null&&(Oe==0||y!=null)&&(Qt=!0,fn=d.values(g,
k,v,S),$t=new Map,new Set(fn).forEach(O=>{O!=null&&$t.set(O,new Path2D)}),Oe>0&&(bn=y.values(g,k,v,S),os=new Map,new Set(bn).forEach(O=>{O!=null&&os.set(O,new Path2D)})));let{x0:rs,size:Ws}=f;if(rs!=null&&
Ws!=null){$=1,b=rs.values(g,k,v,S),rs.unit==2&&(b=b.map(Ue=>g.posToVal(G+Ue*X,M.key,!0)));let O=Ws.values(g,k,v,S);Ws.unit==2?ge=O[0]*X:ge=L(O[0],M,X,G)-L(0,M,X,G),kt=Fa(b,P,L,M,X,G,kt),Vt=kt-ge+j}else
kt=Fa(b,P,L,M,X,G,kt),Vt=kt*l+j,ge=kt-Vt;Vt<1&&(Vt=0),Oe>=ge/2&&(Oe=0),Vt<5&&(K=Ga);let mo=Vt>0,$n=kt-Vt-(mo?Oe:0);ge=K(ul($n,le,V)),Re=($==0?ge/2:$==Le?0:ge)-$*Le*(($==0?j/2:0)+(mo?Oe/2:0));let ut={stroke:null,
fill:null,clip:null,band:null,gaps:null,flags:0},ls=Qt?null:new Path2D,mn=null;if(se!=null)mn=g.data[se.series[1]];else{let{y0:O,y1:xe}=f;O!=null&&xe!=null&&(P=xe.values(g,k,v,S),mn=O.values(g,k,v,S))}
let Dn=W*ge,te=yt*ge;for(let O=Le==1?v:S;O>=v&&O<=S;O+=Le){let xe=P[O];if(xe==null)continue;if(mn!=null){let wt=mn[O]??0;if(xe-wt==0)continue;ct=Q(wt,I,N,ne)}let Ue=M.distr!=2||f!=null?b[O]:O,is=L(Ue,
M,X,G),On=Q(fe(xe,Xe),I,N,ne),Zt=K(is-Re),In=K(_t(On,ct)),xt=K(Yt(On,ct)),Dt=In-xt;if(xe!=null){let wt=xe<0?te:Dn,zt=xe<0?Dn:te;Qt?(Oe>0&&bn[O]!=null&&ce(os.get(bn[O]),Zt,xt+Lt(Oe/2),ge,_t(0,Dt-Oe),wt,
zt),fn[O]!=null&&ce($t.get(fn[O]),Zt,xt+Lt(Oe/2),ge,_t(0,Dt-Oe),wt,zt)):ce(ls,Zt,xt+Lt(Oe/2),ge,_t(0,Dt-Oe),wt,zt),we(g,k,O,Zt-Oe/2,xt,ge+Oe,Dt)}}return Oe>0?ut.stroke=Qt?os:ls:Qt||(ut._fill=T.width==
0?T._fill:T._stroke??T._fill,ut.width=0),ut.fill=Qt?$t:ls,ut})}function Fm(e,t){let n=fe(t?.alignGaps,0);return(s,o,r,l)=>ss(s,o,(a,u,f,p,d,y,g,k,v,S,T)=>{[r,l]=Uo(f,r,l);let b=a.pxRound,P=W=>b(y(W,p,
S,k)),M=W=>b(g(W,d,T,v)),I,L,Q;p.ori==0?(I=Yo,Q=Is,L=bc):(I=Qo,Q=Fs,L=vc);let G=p.dir*(p.ori==0?1:-1),ne=P(u[G==1?r:l]),X=ne,N=[],K=[];for(let W=G==1?r:l;W>=r&&W<=l;W+=G)if(f[W]!=null){let Le=u[W],ce=P(
Le);N.push(X=ce),K.push(M(f[W]))}let $={stroke:e(N,K,I,Q,L,b),fill:null,clip:null,band:null,gaps:null,flags:Ds},j=$.stroke,[V,le]=El(s,o);if(a.fill!=null||V!=0){let W=$.fill=new Path2D(j),yt=a.fillTo(
s,o,a.min,a.max,V),Le=M(yt);Q(W,X,Le),Q(W,ne,Le)}if(!a.spanGaps){let W=[];W.push(...Pl(u,f,r,l,G,P,n)),$.gaps=W=a.gaps(s,o,r,l,W),$.clip=jo(W,p.ori,k,v,S,T)}return le!=0&&($.band=le==2?[wn(s,o,r,l,j,-1),
wn(s,o,r,l,j,1)]:wn(s,o,r,l,j,le)),$})}function Bm(e){return Fm(Hm,e)}function Hm(e,t,n,s,o,r){let l=e.length;if(l<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),l==2)s(a,e[1],t[1]);else{let u=Array(
l),f=Array(l-1),p=Array(l-1),d=Array(l-1);for(let y=0;y<l-1;y++)p[y]=t[y+1]-t[y],d[y]=e[y+1]-e[y],f[y]=p[y]/d[y];u[0]=f[0];for(let y=1;y<l-1;y++)f[y]===0||f[y-1]===0||f[y-1]>0!=f[y]>0?u[y]=0:(u[y]=3*(d[y-
1]+d[y])/((2*d[y]+d[y-1])/f[y-1]+(d[y]+2*d[y-1])/f[y]),isFinite(u[y])||(u[y]=0));u[l-1]=f[l-2];for(let y=0;y<l-1;y++)o(a,e[y]+d[y]/3,t[y]+u[y]*d[y]/3,e[y+1]-d[y]/3,t[y+1]-u[y+1]*d[y]/3,e[y+1],t[y+1])}
return a}var dl=new Set;function Ba(){for(let e of dl)e.syncRect(!0)}Os&&(ts(bf,Ns,Ba),ts(vf,Ns,Ba,!0),ts(Vo,Ns,()=>{it.pxRatio=he}));var Jm=xc(),Wm=Sc();function Ha(e,t,n,s){return(s?[e[0],e[1]].concat(
e.slice(2)):[e[0]].concat(e.slice(1))).map((r,l)=>hl(r,l,t,n))}function Vm(e,t){return e.map((n,s)=>s==0?{}:ze({},t,n))}function hl(e,t,n,s){return ze({},t==0?n:s,e)}function Tc(e,t,n){return t==null?
Rs:[t,n]}var zm=Tc;function Xm(e,t,n){return t==null?Rs:zo(t,n,bl,!0)}function Mc(e,t,n,s){return t==null?Rs:Go(t,n,e.scales[s].log,!1)}var Um=Mc;function Ec(e,t,n,s){return t==null?Rs:wl(t,n,e.scales[s].
log,!1)}var Gm=Ec;function Km(e,t,n,s,o){let r=_t(ya(e),ya(t)),l=t-e,a=jt(o/s*l,n);do{let u=n[a],f=s*u/l;if(f>=o&&r+(u<5?Nn.get(u):0)<=17)return[u,f]}while(++a<n.length);return[0,0]}function Ja(e){let t,
n;return e=e.replace(/(\d+)px/,(s,o)=>(t=Ke((n=+o)*he))+"px"),[e,t,n]}function qm(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=ke(t[2]*he,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function it(e,t,n){
let s={mode:fe(e.mode,1)},o=s.mode;function r(c,m,h,_){let w=m.valToPct(c);return _+h*(m.dir==-1?1-w:w)}function l(c,m,h,_){let w=m.valToPct(c);return _+h*(m.dir==-1?w:1-w)}function a(c,m,h,_){return m.
ori==0?r(c,m,h,_):l(c,m,h,_)}s.valToPosH=r,s.valToPosV=l;let u=!1;s.status=0;let f=s.root=Jt(tf);if(e.id!=null&&(f.id=e.id),Nt(f,e.class),e.title){let c=Jt(of,f);c.textContent=e.title}let p=qt("canvas"),
d=s.ctx=p.getContext("2d"),y=Jt(rf,f);ts("click",y,c=>{c.target===k&&(Pe!=ys||$e!=ws)&&rt.click(s,c)},!0);let g=s.under=Jt(lf,y);y.appendChild(p);let k=s.over=Jt(af,y);e=$s(e);let v=+fe(e.pxAlign,1),S=Ia(
v);(e.plugins||[]).forEach(c=>{c.opts&&(e=c.opts(s,e)||e)});let T=e.ms||.001,b=s.series=o==1?Ha(e.series||[],Aa,Da,!1):Vm(e.series||[null],$a),P=s.axes=Ha(e.axes||[],Ca,La,!0),M=s.scales={},I=s.bands=
e.bands||[];I.forEach(c=>{c.fill=re(c.fill||null),c.dir=fe(c.dir,-1)});let L=o==2?b[1].facets[0].scale:b[0].scale,Q={axes:_u,series:mu},G=(e.drawOrder||["axes","series"]).map(c=>Q[c]);function ne(c){let m=c.
distr==3?h=>yn(h>0?h:c.clamp(s,h,c.min,c.max,c.key)):c.distr==4?h=>nl(h,c.asinh):c.distr==100?h=>c.fwd(h):h=>h;return h=>{let _=m(h),{_min:w,_max:x}=c,E=x-w;return(_-w)/E}}function X(c){let m=M[c];if(m==
null){let h=(e.scales||oo)[c]||oo;if(h.from!=null){X(h.from);let _=ze({},M[h.from],h,{key:c});_.valToPct=ne(_),M[c]=_}else{m=M[c]=ze({},c==L?hc:Nm,h),m.key=c;let _=m.time,w=m.range,x=An(w);if((c!=L||o==
2&&!_)&&(x&&(w[0]==null||w[1]==null)&&(w={min:w[0]==null?ha:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?ha:{mode:1,hard:w[1],soft:w[1]}},x=!1),!x&&qo(w))){let E=w;w=(C,A,R)=>A==null?Rs:zo(A,R,E)}m.range=
re(w||(_?zm:c==L?m.distr==3?Um:m.distr==4?Gm:Tc:m.distr==3?Mc:m.distr==4?Ec:Xm)),m.auto=re(x?!1:m.auto),m.clamp=re(m.clamp||Am),m._min=m._max=null,m.valToPct=ne(m)}}}X("x"),X("y"),o==1&&b.forEach(c=>{
X(c.scale)}),P.forEach(c=>{X(c.scale)});for(let c in e.scales)X(c);let N=M[L],K=N.distr,$,j;N.ori==0?(Nt(f,nf),$=r,j=l):(Nt(f,sf),$=l,j=r);let V={};for(let c in M){let m=M[c];(m.min!=null||m.max!=null)&&
(V[c]={min:m.min,max:m.max},m.min=m.max=null)}let le=e.tzDate||(c=>new Date(Ke(c/T))),W=e.fmtDate||kl,yt=T==1?sm(le):lm(le),Le=Ma(le,Ta(T==1?nm:rm,W)),ce=Pa(le,Ea(am,W)),we=[],se=s.legend=ze({},fm,e.legend),
H=s.cursor=ze({},_m,{drag:{y:o==2}},e.cursor),Xe=se.show,ct=H.show,Re=se.markers;se.idxs=we,Re.width=re(Re.width),Re.dash=re(Re.dash),Re.stroke=re(Re.stroke),Re.fill=re(Re.fill);let ge,Vt,kt,Oe=[],Qt=[],
fn,$t=!1,bn={};if(se.live){let c=b[1]?b[1].values:null;$t=c!=null,fn=$t?c(s,1,0):{_:0};for(let m in fn)bn[m]=_l}if(Xe)if(ge=qt("table",df,f),kt=qt("tbody",null,ge),se.mount(s,ge),$t){Vt=qt("thead",null,
ge,kt);let c=qt("tr",null,Vt);qt("th",null,c);for(var os in fn)qt("th",na,c).textContent=os}else Nt(ge,gf),se.live&&Nt(ge,hf);let rs={show:!0},Ws={show:!1};function mo(c,m){if(m==0&&($t||!se.live||o==
2))return Rs;let h=[],_=qt("tr",_f,kt,kt.childNodes[m]);Nt(_,c.class),c.show||Nt(_,es);let w=qt("th",null,_);if(Re.show){let C=Jt(yf,w);if(m>0){let A=Re.width(s,m);A&&(C.style.border=A+"px "+Re.dash(s,
m)+" "+Re.stroke(s,m)),C.style.background=Re.fill(s,m)}}let x=Jt(na,w);c.label instanceof HTMLElement?x.appendChild(c.label):x.textContent=c.label,m>0&&(Re.show||(x.style.color=c.width>0?Re.stroke(s,m):
Re.fill(s,m)),ut("click",w,C=>{if(H._lock)return;Bn(C);let A=b.indexOf(c);if((C.ctrlKey||C.metaKey)!=se.isolate){let R=b.some((D,F)=>F>0&&F!=A&&D.show);b.forEach((D,F)=>{F>0&&tn(F,R?F==A?rs:Ws:rs,!0,We.
setSeries)})}else tn(A,{show:!c.show},!0,We.setSeries)},!1),cs&&ut(la,w,C=>{H._lock||(Bn(C),tn(b.indexOf(c),vs,!0,We.setSeries))},!1));for(var E in fn){let C=qt("td",wf,_);C.textContent="--",h.push(C)}
return[_,h]}let $n=new Map;function ut(c,m,h,_=!0){let w=$n.get(m)||{},x=H.bind[c](s,m,h,_);x&&(ts(c,m,w[c]=x),$n.set(m,w))}function ls(c,m,h){let _=$n.get(m)||{};for(let w in _)(c==null||w==c)&&(cl(w,
m,_[w]),delete _[w]);c==null&&$n.delete(m)}let mn=0,Dn=0,te=0,O=0,xe=0,Ue=0,is=xe,On=Ue,Zt=te,In=O,xt=0,Dt=0,wt=0,zt=0;s.bbox={};let fr=!1,po=!1,as=!1,Fn=!1,ho=!1,Ot=!1;function mr(c,m,h){(h||c!=s.width||
m!=s.height)&&Fl(c,m),ds(!1),as=!0,po=!0,hs()}function Fl(c,m){s.width=mn=te=c,s.height=Dn=O=m,xe=Ue=0,ru(),lu();let h=s.bbox;xt=h.left=Qn(xe*he,.5),Dt=h.top=Qn(Ue*he,.5),wt=h.width=Qn(te*he,.5),zt=h.
height=Qn(O*he,.5)}let nu=3;function su(){let c=!1,m=0;for(;!c;){m++;let h=hu(m),_=gu(m);c=m==nu||h&&_,c||(Fl(s.width,s.height),po=!0)}}function ou({width:c,height:m}){mr(c,m)}s.setSize=ou;function ru(){
let c=!1,m=!1,h=!1,_=!1;P.forEach((w,x)=>{if(w.show&&w._show){let{side:E,_size:C}=w,A=E%2,R=w.label!=null?w.labelSize:0,D=C+R;D>0&&(A?(te-=D,E==3?(xe+=D,_=!0):h=!0):(O-=D,E==0?(Ue+=D,c=!0):m=!0))}}),Hn[0]=
c,Hn[1]=h,Hn[2]=m,Hn[3]=_,te-=vn[1]+vn[3],xe+=vn[3],O-=vn[2]+vn[0],Ue+=vn[0]}function lu(){let c=xe+te,m=Ue+O,h=xe,_=Ue;function w(x,E){switch(x){case 1:return c+=E,c-E;case 2:return m+=E,m-E;case 3:return h-=
E,h+E;case 0:return _-=E,_+E}}P.forEach((x,E)=>{if(x.show&&x._show){let C=x.side;x._pos=w(C,x._size),x.label!=null&&(x._lpos=w(C,x.labelSize))}})}if(H.dataIdx==null){let c=H.hover,m=c.skip=new Set(c.skip??
[]);m.add(void 0);let h=c.prox=re(c.prox),_=c.bias??=0;H.dataIdx=(w,x,E,C)=>{if(x==0)return E;let A=E,R=h(w,x,E,C)??Se,D=R>=0&&R<Se,F=N.ori==0?te:O,Z=H.left,me=t[0],ue=t[x];if(m.has(ue[E])){A=null;let oe=null,
q=null,J;if(_==0||_==-1)for(J=E;oe==null&&J-- >0;)m.has(ue[J])||(oe=J);if(_==0||_==1)for(J=E;q==null&&J++<ue.length;)m.has(ue[J])||(q=J);if(oe!=null||q!=null)if(D){let Ae=oe==null?-1/0:$(me[oe],N,F,0),
Ie=q==null?1/0:$(me[q],N,F,0),tt=Z-Ae,be=Ie-Z;tt<=be?tt<=R&&(A=oe):be<=R&&(A=q)}else A=q==null?oe:oe==null?q:E-oe<=q-E?oe:q}else D&&qe(Z-$(me[E],N,F,0))>R&&(A=null);return A}}let Bn=c=>{H.event=c};H.idxs=
we,H._lock=!1;let at=H.points;at.show=re(at.show),at.size=re(at.size),at.stroke=re(at.stroke),at.width=re(at.width),at.fill=re(at.fill);let en=s.focus=ze({},e.focus||{alpha:.3},H.focus),cs=en.prox>=0,
us=cs&&at.one,It=[],fs=[],ms=[];function Bl(c,m){let h=at.show(s,m);if(h instanceof HTMLElement)return Nt(h,pf),Nt(h,c.class),cn(h,-10,-10,te,O),k.insertBefore(h,It[m]),h}function Hl(c,m){if(o==1||m>0){
let h=o==1&&M[c.scale].time,_=c.value;c.value=h?va(_)?Pa(le,Ea(_,W)):_||ce:_||Em,c.label=c.label||(h?wm:ym)}if(us||m>0){c.width=c.width==null?1:c.width,c.paths=c.paths||Jm||Nf,c.fillTo=re(c.fillTo||Lm),
c.pxAlign=+fe(c.pxAlign,v),c.pxRound=Ia(c.pxAlign),c.stroke=re(c.stroke||null),c.fill=re(c.fill||null),c._stroke=c._fill=c._paths=c._focus=null;let h=Pm(_t(1,c.width),1),_=c.points=ze({},{size:h,width:_t(
1,h*.2),stroke:c.stroke,space:h*2,paths:Wm,_stroke:null,_fill:null},c.points);_.show=re(_.show),_.filter=re(_.filter),_.fill=re(_.fill),_.stroke=re(_.stroke),_.paths=re(_.paths),_.pxAlign=c.pxAlign}if(Xe){
let h=mo(c,m);Oe.splice(m,0,h[0]),Qt.splice(m,0,h[1]),se.values.push(null)}if(ct){we.splice(m,0,null);let h=null;us?m==0&&(h=Bl(c,m)):m>0&&(h=Bl(c,m)),It.splice(m,0,h),fs.splice(m,0,0),ms.splice(m,0,0)}
et("addSeries",m)}function iu(c,m){m=m??b.length,c=o==1?hl(c,m,Aa,Da):hl(c,m,{},$a),b.splice(m,0,c),Hl(b[m],m)}s.addSeries=iu;function au(c){if(b.splice(c,1),Xe){se.values.splice(c,1),Qt.splice(c,1);let m=Oe.
splice(c,1)[0];ls(null,m.firstChild),m.remove()}ct&&(we.splice(c,1),It.splice(c,1)[0].remove(),fs.splice(c,1),ms.splice(c,1)),et("delSeries",c)}s.delSeries=au;let Hn=[!1,!1,!1,!1];function cu(c,m){if(c.
_show=c.show,c.show){let h=c.side%2,_=M[c.scale];_==null&&(c.scale=h?b[1].scale:L,_=M[c.scale]);let w=_.time;c.size=re(c.size),c.space=re(c.space),c.rotate=re(c.rotate),An(c.incrs)&&c.incrs.forEach(E=>{
!Nn.has(E)&&Nn.set(E,ja(E))}),c.incrs=re(c.incrs||(_.distr==2?Zf:w?T==1?tm:om:Zn)),c.splits=re(c.splits||(w&&_.distr==1?yt:_.distr==3?fl:_.distr==4?Sm:vm)),c.stroke=re(c.stroke),c.grid.stroke=re(c.grid.
stroke),c.ticks.stroke=re(c.ticks.stroke),c.border.stroke=re(c.border.stroke);let x=c.values;c.values=An(x)&&!An(x[0])?re(x):w?An(x)?Ma(le,Ta(x,W)):va(x)?im(le,x):x||Le:x||bm,c.filter=re(c.filter||(_.
distr>=3&&_.log==10?Tm:_.distr==3&&_.log==2?Mm:Ka)),c.font=Ja(c.font),c.labelFont=Ja(c.labelFont),c._size=c.size(s,null,m,0),c._space=c._rotate=c._incrs=c._found=c._splits=c._values=null,c._size>0&&(Hn[m]=
!0,c._el=Jt(cf,y))}}function Vs(c,m,h,_){let[w,x,E,C]=h,A=m%2,R=0;return A==0&&(C||x)&&(R=m==0&&!w||m==2&&!E?Ke(Ca.size/3):0),A==1&&(w||E)&&(R=m==1&&!x||m==3&&!C?Ke(La.size/2):0),R}let Jl=s.padding=(e.
padding||[Vs,Vs,Vs,Vs]).map(c=>re(fe(c,Vs))),vn=s._padding=Jl.map((c,m)=>c(s,m,Hn,0)),ot,je=null,Ye=null,go=o==1?b[0].idxs:null,Xt=null,zs=!1;function Wl(c,m){if(t=c??[],s.data=s._data=t,o==2){ot=0;for(let h=1;h<
b.length;h++)ot+=t[h][0].length}else{t.length==0&&(s.data=s._data=t=[[]]),Xt=t[0],ot=Xt.length;let h=t;if(K==2){h=t.slice();let _=h[0]=Array(ot);for(let w=0;w<ot;w++)_[w]=w}s._data=t=h}if(ds(!0),et("s\
etData"),K==2&&(as=!0),m!==!1){let h=N;h.auto(s,zs)?pr():kn(L,h.min,h.max),Fn=Fn||H.left>=0,Ot=!0,hs()}}s.setData=Wl;function pr(){zs=!0;let c,m;o==1&&(ot>0?(je=go[0]=0,Ye=go[1]=ot-1,c=t[0][je],m=t[0][Ye],
K==2?(c=je,m=Ye):c==m&&(K==3?[c,m]=Go(c,c,N.log,!1):K==4?[c,m]=wl(c,c,N.log,!1):N.time?m=c+Ke(86400/T):[c,m]=zo(c,m,bl,!0))):(je=go[0]=c=null,Ye=go[1]=m=null)),kn(L,c,m)}let _o,ps,dr,hr,gr,_r,yr,wr,br,
bt;function Vl(c,m,h,_,w,x){c??=oa,h??=Sl,_??="butt",w??=oa,x??="round",c!=_o&&(d.strokeStyle=_o=c),w!=ps&&(d.fillStyle=ps=w),m!=dr&&(d.lineWidth=dr=m),x!=gr&&(d.lineJoin=gr=x),_!=_r&&(d.lineCap=_r=_),
h!=hr&&d.setLineDash(hr=h)}function zl(c,m,h,_){m!=ps&&(d.fillStyle=ps=m),c!=yr&&(d.font=yr=c),h!=wr&&(d.textAlign=wr=h),_!=br&&(d.textBaseline=br=_)}function vr(c,m,h,_,w=0){if(_.length>0&&c.auto(s,zs)&&
(m==null||m.min==null)){let x=fe(je,0),E=fe(Ye,_.length-1),C=h.min==null?Tf(_,x,E,w,c.distr==3):[h.min,h.max];c.min=Yt(c.min,h.min=C[0]),c.max=_t(c.max,h.max=C[1])}}let Xl={min:null,max:null};function uu(){
for(let _ in M){let w=M[_];V[_]==null&&(w.min==null||V[L]!=null&&w.auto(s,zs))&&(V[_]=Xl)}for(let _ in M){let w=M[_];V[_]==null&&w.from!=null&&V[w.from]!=null&&(V[_]=Xl)}V[L]!=null&&ds(!0);let c={};for(let _ in V){
let w=V[_];if(w!=null){let x=c[_]=$s(M[_],$f);if(w.min!=null)ze(x,w);else if(_!=L||o==2)if(ot==0&&x.from==null){let E=x.range(s,null,null,_);x.min=E[0],x.max=E[1]}else x.min=Se,x.max=-Se}}if(ot>0){b.forEach(
(_,w)=>{if(o==1){let x=_.scale,E=V[x];if(E==null)return;let C=c[x];if(w==0){let A=C.range(s,C.min,C.max,x);C.min=A[0],C.max=A[1],je=jt(C.min,t[0]),Ye=jt(C.max,t[0]),Ye-je>1&&(t[0][je]<C.min&&je++,t[0][Ye]>
C.max&&Ye--),_.min=Xt[je],_.max=Xt[Ye]}else _.show&&_.auto&&vr(C,E,_,t[w],_.sorted);_.idxs[0]=je,_.idxs[1]=Ye}else if(w>0&&_.show&&_.auto){let[x,E]=_.facets,C=x.scale,A=E.scale,[R,D]=t[w],F=c[C],Z=c[A];
F!=null&&vr(F,V[C],x,R,x.sorted),Z!=null&&vr(Z,V[A],E,D,E.sorted),_.min=E.min,_.max=E.max}});for(let _ in c){let w=c[_],x=V[_];if(w.from==null&&(x==null||x.min==null)){let E=w.range(s,w.min==Se?null:w.
min,w.max==-Se?null:w.max,_);w.min=E[0],w.max=E[1]}}}for(let _ in c){let w=c[_];if(w.from!=null){let x=c[w.from];if(x.min==null)w.min=w.max=null;else{let E=w.range(s,x.min,x.max,_);w.min=E[0],w.max=E[1]}}}
let m={},h=!1;for(let _ in c){let w=c[_],x=M[_];if(x.min!=w.min||x.max!=w.max){x.min=w.min,x.max=w.max;let E=x.distr;x._min=E==3?yn(x.min):E==4?nl(x.min,x.asinh):E==100?x.fwd(x.min):x.min,x._max=E==3?
yn(x.max):E==4?nl(x.max,x.asinh):E==100?x.fwd(x.max):x.max,m[_]=h=!0}}if(h){b.forEach((_,w)=>{o==2?w>0&&m.y&&(_._paths=null):m[_.scale]&&(_._paths=null)});for(let _ in m)as=!0,et("setScale",_);ct&&H.left>=
0&&(Fn=Ot=!0)}for(let _ in V)V[_]=null}function fu(c){let m=ul(je-1,0,ot-1),h=ul(Ye+1,0,ot-1);for(;c[m]==null&&m>0;)m--;for(;c[h]==null&&h<ot-1;)h++;return[m,h]}function mu(){if(ot>0){let c=b.some(m=>m.
_focus)&&bt!=en.alpha;c&&(d.globalAlpha=bt=en.alpha),b.forEach((m,h)=>{if(h>0&&m.show&&(Ul(h,!1),Ul(h,!0),m._paths==null)){let _=bt;bt!=m.alpha&&(d.globalAlpha=bt=m.alpha);let w=o==2?[0,t[h][0].length-
1]:fu(t[h]);m._paths=m.paths(s,h,w[0],w[1]),bt!=_&&(d.globalAlpha=bt=_)}}),b.forEach((m,h)=>{if(h>0&&m.show){let _=bt;bt!=m.alpha&&(d.globalAlpha=bt=m.alpha),m._paths!=null&&Gl(h,!1);{let w=m._paths!=
null?m._paths.gaps:null,x=m.points.show(s,h,je,Ye,w),E=m.points.filter(s,h,x,w);(x||E)&&(m.points._paths=m.points.paths(s,h,je,Ye,E),Gl(h,!0))}bt!=_&&(d.globalAlpha=bt=_),et("drawSeries",h)}}),c&&(d.globalAlpha=
bt=1)}}function Ul(c,m){let h=m?b[c].points:b[c];h._stroke=h.stroke(s,c),h._fill=h.fill(s,c)}function Gl(c,m){let h=m?b[c].points:b[c],{stroke:_,fill:w,clip:x,flags:E,_stroke:C=h._stroke,_fill:A=h._fill,
_width:R=h.width}=h._paths;R=ke(R*he,3);let D=null,F=R%2/2;m&&A==null&&(A=R>0?"#fff":C);let Z=h.pxAlign==1&&F>0;if(Z&&d.translate(F,F),!m){let me=xt-R/2,ue=Dt-R/2,oe=wt+R,q=zt+R;D=new Path2D,D.rect(me,
ue,oe,q)}m?Sr(C,R,h.dash,h.cap,A,_,w,E,x):pu(c,C,R,h.dash,h.cap,A,_,w,E,D,x),Z&&d.translate(-F,-F)}function pu(c,m,h,_,w,x,E,C,A,R,D){let F=!1;A!=0&&I.forEach((Z,me)=>{if(Z.series[0]==c){let ue=b[Z.series[1]],
oe=t[Z.series[1]],q=(ue._paths||oo).band;An(q)&&(q=Z.dir==1?q[0]:q[1]);let J,Ae=null;ue.show&&q&&Ef(oe,je,Ye)?(Ae=Z.fill(s,me)||x,J=ue._paths.clip):q=null,Sr(m,h,_,w,Ae,E,C,A,R,D,J,q),F=!0}}),F||Sr(m,
h,_,w,x,E,C,A,R,D)}let Kl=Ds|pl;function Sr(c,m,h,_,w,x,E,C,A,R,D,F){Vl(c,m,h,_,w),(A||R||F)&&(d.save(),A&&d.clip(A),R&&d.clip(R)),F?(C&Kl)==Kl?(d.clip(F),D&&d.clip(D),wo(w,E),yo(c,x,m)):C&pl?(wo(w,E),
d.clip(F),yo(c,x,m)):C&Ds&&(d.save(),d.clip(F),D&&d.clip(D),wo(w,E),d.restore(),yo(c,x,m)):(wo(w,E),yo(c,x,m)),(A||R||F)&&d.restore()}function yo(c,m,h){h>0&&(m instanceof Map?m.forEach((_,w)=>{d.strokeStyle=
_o=w,d.stroke(_)}):m!=null&&c&&d.stroke(m))}function wo(c,m){m instanceof Map?m.forEach((h,_)=>{d.fillStyle=ps=_,d.fill(h)}):m!=null&&c&&d.fill(m)}function du(c,m,h,_){let w=P[c],x;if(_<=0)x=[0,0];else{
let E=w._space=w.space(s,c,m,h,_),C=w._incrs=w.incrs(s,c,m,h,_,E);x=Km(m,h,C,_,E)}return w._found=x}function kr(c,m,h,_,w,x,E,C,A,R){let D=E%2/2;v==1&&d.translate(D,D),Vl(C,E,A,R,C),d.beginPath();let F,
Z,me,ue,oe=w+(_==0||_==3?-x:x);h==0?(Z=w,ue=oe):(F=w,me=oe);for(let q=0;q<c.length;q++)m[q]!=null&&(h==0?F=me=c[q]:Z=ue=c[q],d.moveTo(F,Z),d.lineTo(me,ue));d.stroke(),v==1&&d.translate(-D,-D)}function hu(c){
let m=!0;return P.forEach((h,_)=>{if(!h.show)return;let w=M[h.scale];if(w.min==null){h._show&&(m=!1,h._show=!1,ds(!1));return}else h._show||(m=!1,h._show=!0,ds(!1));let x=h.side,E=x%2,{min:C,max:A}=w,
[R,D]=du(_,C,A,E==0?te:O);if(D==0)return;let F=w.distr==2,Z=h._splits=h.splits(s,_,C,A,R,D,F),me=w.distr==2?Z.map(J=>Xt[J]):Z,ue=w.distr==2?Xt[Z[1]]-Xt[Z[0]]:R,oe=h._values=h.values(s,h.filter(s,me,_,
D,ue),_,D,ue);h._rotate=x==2?h.rotate(s,oe,_,D):0;let q=h._size;h._size=Wt(h.size(s,oe,_,c)),q!=null&&h._size!=q&&(m=!1)}),m}function gu(c){let m=!0;return Jl.forEach((h,_)=>{let w=h(s,_,Hn,c);w!=vn[_]&&
(m=!1),vn[_]=w}),m}function _u(){for(let c=0;c<P.length;c++){let m=P[c];if(!m.show||!m._show)continue;let h=m.side,_=h%2,w,x,E=m.stroke(s,c),C=h==0||h==3?-1:1,[A,R]=m._found;if(m.label!=null){let mt=m.
labelGap*C,Et=Ke((m._lpos+mt)*he);zl(m.labelFont[0],E,"center",h==2?"top":sa),d.save(),_==1?(w=x=0,d.translate(Et,Ke(Dt+zt/2)),d.rotate((h==3?-Wo:Wo)/2)):(w=Ke(xt+wt/2),x=Et);let Vn=Ua(m.label)?m.label(
s,c,A,R):m.label;d.fillText(Vn,w,x),d.restore()}if(R==0)continue;let D=M[m.scale],F=_==0?wt:zt,Z=_==0?xt:Dt,me=m._splits,ue=D.distr==2?me.map(mt=>Xt[mt]):me,oe=D.distr==2?Xt[me[1]]-Xt[me[0]]:A,q=m.ticks,
J=m.border,Ae=q.show?q.size:0,Ie=Ke(Ae*he),tt=Ke((m.alignTo==2?m._size-Ae-m.gap:m.gap)*he),be=m._rotate*-Wo/180,Fe=S(m._pos*he),Tt=(Ie+tt)*C,ft=Fe+Tt;x=_==0?ft:0,w=_==1?ft:0;let Ft=m.font[0],Ut=m.align==
1?Cs:m.align==2?Zr:be>0?Cs:be<0?Zr:_==0?"center":h==3?Zr:Cs,sn=be||_==1?"middle":h==2?"top":sa;zl(Ft,E,Ut,sn);let Mt=m.font[1]*m.lineGap,Bt=me.map(mt=>S(a(mt,D,F,Z))),Gt=m._values;for(let mt=0;mt<Gt.length;mt++){
let Et=Gt[mt];if(Et!=null){_==0?w=Bt[mt]:x=Bt[mt],Et=""+Et;let Vn=Et.indexOf(`
`)==-1?[Et]:Et.split(/\n/gm);for(let pt=0;pt<Vn.length;pt++){let pi=Vn[pt];be?(d.save(),d.translate(w,x+pt*Mt),d.rotate(be),d.fillText(pi,0,0),d.restore()):d.fillText(pi,w,x+pt*Mt)}}}q.show&&kr(Bt,q.filter(
s,ue,c,R,oe),_,h,Fe,Ie,ke(q.width*he,3),q.stroke(s,c),q.dash,q.cap);let on=m.grid;on.show&&kr(Bt,on.filter(s,ue,c,R,oe),_,_==0?2:1,_==0?Dt:xt,_==0?zt:wt,ke(on.width*he,3),on.stroke(s,c),on.dash,on.cap),
J.show&&kr([Fe],[1],_==0?1:0,_==0?1:2,_==1?Dt:xt,_==1?zt:wt,ke(J.width*he,3),J.stroke(s,c),J.dash,J.cap)}et("drawAxes")}function ds(c){b.forEach((m,h)=>{h>0&&(m._paths=null,c&&(o==1?(m.min=null,m.max=
null):m.facets.forEach(_=>{_.min=null,_.max=null})))})}let bo=!1,xr=!1,Xs=[];function yu(){xr=!1;for(let c=0;c<Xs.length;c++)et(...Xs[c]);Xs.length=0}function hs(){bo||(Jf(ql),bo=!0)}function wu(c,m=!1){
bo=!0,xr=m,c(s),ql(),m&&Xs.length>0&&queueMicrotask(yu)}s.batch=wu;function ql(){if(fr&&(uu(),fr=!1),as&&(su(),as=!1),po){if(Ne(g,Cs,xe),Ne(g,"top",Ue),Ne(g,eo,te),Ne(g,to,O),Ne(k,Cs,xe),Ne(k,"top",Ue),
Ne(k,eo,te),Ne(k,to,O),Ne(y,eo,mn),Ne(y,to,Dn),p.width=Ke(mn*he),p.height=Ke(Dn*he),P.forEach(({_el:c,_show:m,_size:h,_pos:_,side:w})=>{if(c!=null)if(m){let x=w===3||w===0?h:0,E=w%2==1;Ne(c,E?"left":"\
top",_-x),Ne(c,E?"width":"height",h),Ne(c,E?"top":"left",E?Ue:xe),Ne(c,E?"height":"width",E?O:te),al(c,es)}else Nt(c,es)}),_o=ps=dr=gr=_r=yr=wr=br=hr=null,bt=1,Ks(!0),xe!=is||Ue!=On||te!=Zt||O!=In){ds(
!1);let c=te/Zt,m=O/In;if(ct&&!Fn&&H.left>=0){H.left*=c,H.top*=m,gs&&cn(gs,Ke(H.left),0,te,O),_s&&cn(_s,0,Ke(H.top),te,O);for(let h=0;h<It.length;h++){let _=It[h];_!=null&&(fs[h]*=c,ms[h]*=m,cn(_,Wt(fs[h]),
Wt(ms[h]),te,O))}}if(Ce.show&&!ho&&Ce.left>=0&&Ce.width>0){Ce.left*=c,Ce.width*=c,Ce.top*=m,Ce.height*=m;for(let h in Ar)Ne(bs,h,Ce[h])}is=xe,On=Ue,Zt=te,In=O}et("setSize"),po=!1}mn>0&&Dn>0&&(d.clearRect(
0,0,p.width,p.height),et("drawClear"),G.forEach(c=>c()),et("draw")),Ce.show&&ho&&(vo(Ce),ho=!1),ct&&Fn&&(Wn(null,!0,!1),Fn=!1),se.show&&se.live&&Ot&&(Pr(),Ot=!1),u||(u=!0,s.status=1,et("ready")),zs=!1,
bo=!1}s.redraw=(c,m)=>{as=m||!1,c!==!1?kn(L,N.min,N.max):hs()};function Tr(c,m){let h=M[c];if(h.from==null){if(ot==0){let _=h.range(s,m.min,m.max,c);m.min=_[0],m.max=_[1]}if(m.min>m.max){let _=m.min;m.
min=m.max,m.max=_}if(ot>1&&m.min!=null&&m.max!=null&&m.max-m.min<1e-16)return;c==L&&h.distr==2&&ot>0&&(m.min=jt(m.min,t[0]),m.max=jt(m.max,t[0]),m.min==m.max&&m.max++),V[c]=m,fr=!0,hs()}}s.setScale=Tr;
let Mr,Er,gs,_s,jl,Yl,ys,ws,Ql,Zl,Pe,$e,Sn=!1,rt=H.drag,Qe=rt.x,Ze=rt.y;ct&&(H.x&&(Mr=Jt(ff,k)),H.y&&(Er=Jt(mf,k)),N.ori==0?(gs=Mr,_s=Er):(gs=Er,_s=Mr),Pe=H.left,$e=H.top);let Ce=s.select=ze({show:!0,
over:!0,left:0,width:0,top:0,height:0},e.select),bs=Ce.show?Jt(uf,Ce.over?k:g):null;function vo(c,m){if(Ce.show){for(let h in c)Ce[h]=c[h],h in Ar&&Ne(bs,h,c[h]);m!==!1&&et("setSelect")}}s.setSelect=vo;
function bu(c){if(b[c].show)Xe&&al(Oe[c],es);else if(Xe&&Nt(Oe[c],es),ct){let h=us?It[0]:It[c];h!=null&&cn(h,-10,-10,te,O)}}function kn(c,m,h){Tr(c,{min:m,max:h})}function tn(c,m,h,_){m.focus!=null&&Tu(
c),m.show!=null&&b.forEach((w,x)=>{x>0&&(c==x||c==null)&&(w.show=m.show,bu(x),o==2?(kn(w.facets[0].scale,null,null),kn(w.facets[1].scale,null,null)):kn(w.scale,null,null),hs())}),h!==!1&&et("setSeries",
c,m),_&&qs("setSeries",s,c,m)}s.setSeries=tn;function vu(c,m){ze(I[c],m)}function Su(c,m){c.fill=re(c.fill||null),c.dir=fe(c.dir,-1),m=m??I.length,I.splice(m,0,c)}function ku(c){c==null?I.length=0:I.splice(
c,1)}s.addBand=Su,s.setBand=vu,s.delBand=ku;function xu(c,m){b[c].alpha=m,ct&&It[c]!=null&&(It[c].style.opacity=m),Xe&&Oe[c]&&(Oe[c].style.opacity=m)}let pn,xn,Jn,vs={focus:!0};function Tu(c){if(c!=Jn){
let m=c==null,h=en.alpha!=1;b.forEach((_,w)=>{if(o==1||w>0){let x=m||w==0||w==c;_._focus=m?null:x,h&&xu(w,x?1:en.alpha)}}),Jn=c,h&&hs()}}Xe&&cs&&ut(ia,ge,c=>{H._lock||(Bn(c),Jn!=null&&tn(null,vs,!0,We.
setSeries))});function nn(c,m,h){let _=M[m];h&&(c=c/he-(_.ori==1?Ue:xe));let w=te;_.ori==1&&(w=O,c=w-c),_.dir==-1&&(c=w-c);let x=_._min,E=_._max,C=c/w,A=x+(E-x)*C,R=_.distr;return R==3?Ls(10,A):R==4?Cf(
A,_.asinh):R==100?_.bwd(A):A}function Mu(c,m){let h=nn(c,L,m);return jt(h,t[0],je,Ye)}s.valToIdx=c=>jt(c,t[0]),s.posToIdx=Mu,s.posToVal=nn,s.valToPos=(c,m,h)=>M[m].ori==0?r(c,M[m],h?wt:te,h?xt:0):l(c,
M[m],h?zt:O,h?Dt:0),s.setCursor=(c,m,h)=>{Pe=c.left,$e=c.top,Wn(null,m,h)};function ei(c,m){Ne(bs,Cs,Ce.left=c),Ne(bs,eo,Ce.width=m)}function ti(c,m){Ne(bs,"top",Ce.top=c),Ne(bs,to,Ce.height=m)}let Us=N.
ori==0?ei:ti,Gs=N.ori==1?ei:ti;function Eu(){if(Xe&&se.live)for(let c=o==2?1:0;c<b.length;c++){if(c==0&&$t)continue;let m=se.values[c],h=0;for(let _ in m)Qt[c][h++].firstChild.nodeValue=m[_]}}function Pr(c,m){
if(c!=null&&(c.idxs?c.idxs.forEach((h,_)=>{we[_]=h}):Rf(c.idx)||we.fill(c.idx),se.idx=we[0]),Xe&&se.live){for(let h=0;h<b.length;h++)(h>0||o==1&&!$t)&&Pu(h,we[h]);Eu()}Ot=!1,m!==!1&&et("setLegend")}s.
setLegend=Pr;function Pu(c,m){let h=b[c],_=c==0&&K==2?Xt:t[c],w;$t?w=h.values(s,c,m)??bn:(w=h.value(s,m==null?null:_[m],c,m),w=w==null?bn:{_:w}),se.values[c]=w}function Wn(c,m,h){Ql=Pe,Zl=$e,[Pe,$e]=H.
move(s,Pe,$e),H.left=Pe,H.top=$e,ct&&(gs&&cn(gs,Ke(Pe),0,te,O),_s&&cn(_s,0,Ke($e),te,O));let _,w=je>Ye;pn=Se,xn=null;let x=N.ori==0?te:O,E=N.ori==1?te:O;if(Pe<0||ot==0||w){_=H.idx=null;for(let C=0;C<b.
length;C++){let A=It[C];A!=null&&cn(A,-10,-10,te,O)}cs&&tn(null,vs,!0,c==null&&We.setSeries),se.live&&(we.fill(_),Ot=!0)}else{let C,A,R;o==1&&(C=N.ori==0?Pe:$e,A=nn(C,L),_=H.idx=jt(A,t[0],je,Ye),R=$(t[0][_],
N,x,0));let D=-10,F=-10,Z=0,me=0,ue=!0,oe="",q="";for(let J=o==2?1:0;J<b.length;J++){let Ae=b[J],Ie=we[J],tt=Ie==null?null:o==1?t[J][Ie]:t[J][1][Ie],be=H.dataIdx(s,J,_,A),Fe=be==null?null:o==1?t[J][be]:
t[J][1][be];if(Ot=Ot||Fe!=tt||be!=Ie,we[J]=be,J>0&&Ae.show){let Tt=be==null?-10:be==_?R:$(o==1?t[0][be]:t[J][0][be],N,x,0),ft=Fe==null?-10:j(Fe,o==1?M[Ae.scale]:M[Ae.facets[1].scale],E,0);if(cs&&Fe!=null){
let Ft=N.ori==1?Pe:$e,Ut=qe(en.dist(s,J,be,ft,Ft));if(Ut<pn){let sn=en.bias;if(sn!=0){let Mt=nn(Ft,Ae.scale),Bt=Fe>=0?1:-1,Gt=Mt>=0?1:-1;Gt==Bt&&(Gt==1?sn==1?Fe>=Mt:Fe<=Mt:sn==1?Fe<=Mt:Fe>=Mt)&&(pn=Ut,
xn=J)}else pn=Ut,xn=J}}if(Ot||us){let Ft,Ut;N.ori==0?(Ft=Tt,Ut=ft):(Ft=ft,Ut=Tt);let sn,Mt,Bt,Gt,on,mt,Et=!0,Vn=at.bbox;if(Vn!=null){Et=!1;let pt=Vn(s,J);Bt=pt.left,Gt=pt.top,sn=pt.width,Mt=pt.height}else
Bt=Ft,Gt=Ut,sn=Mt=at.size(s,J);if(mt=at.fill(s,J),on=at.stroke(s,J),us)J==xn&&pn<=en.prox&&(D=Bt,F=Gt,Z=sn,me=Mt,ue=Et,oe=mt,q=on);else{let pt=It[J];pt!=null&&(fs[J]=Bt,ms[J]=Gt,da(pt,sn,Mt,Et),ma(pt,
mt,on),cn(pt,Wt(Bt),Wt(Gt),te,O))}}}}if(us){let J=en.prox,Ae=Jn==null?pn<=J:pn>J||xn!=Jn;if(Ot||Ae){let Ie=It[0];Ie!=null&&(fs[0]=D,ms[0]=F,da(Ie,Z,me,ue),ma(Ie,oe,q),cn(Ie,Wt(D),Wt(F),te,O))}}}if(Ce.
show&&Sn)if(c!=null){let[C,A]=We.scales,[R,D]=We.match,[F,Z]=c.cursor.sync.scales,me=c.cursor.drag;if(Qe=me._x,Ze=me._y,Qe||Ze){let{left:ue,top:oe,width:q,height:J}=c.select,Ae=c.scales[F].ori,Ie=c.posToVal,
tt,be,Fe,Tt,ft,Ft=C!=null&&R(C,F),Ut=A!=null&&D(A,Z);Ft&&Qe?(Ae==0?(tt=ue,be=q):(tt=oe,be=J),Fe=M[C],Tt=$(Ie(tt,F),Fe,x,0),ft=$(Ie(tt+be,F),Fe,x,0),Us(Yt(Tt,ft),qe(ft-Tt))):Us(0,x),Ut&&Ze?(Ae==1?(tt=ue,
be=q):(tt=oe,be=J),Fe=M[A],Tt=j(Ie(tt,Z),Fe,E,0),ft=j(Ie(tt+be,Z),Fe,E,0),Gs(Yt(Tt,ft),qe(ft-Tt))):Gs(0,E)}else Nr()}else{let C=qe(Ql-jl),A=qe(Zl-Yl);if(N.ori==1){let Z=C;C=A,A=Z}Qe=rt.x&&C>=rt.dist,Ze=
rt.y&&A>=rt.dist;let R=rt.uni;R!=null?Qe&&Ze&&(Qe=C>=R,Ze=A>=R,!Qe&&!Ze&&(A>C?Ze=!0:Qe=!0)):rt.x&&rt.y&&(Qe||Ze)&&(Qe=Ze=!0);let D,F;Qe&&(N.ori==0?(D=ys,F=Pe):(D=ws,F=$e),Us(Yt(D,F),qe(F-D)),Ze||Gs(0,
E)),Ze&&(N.ori==1?(D=ys,F=Pe):(D=ws,F=$e),Gs(Yt(D,F),qe(F-D)),Qe||Us(0,x)),!Qe&&!Ze&&(Us(0,0),Gs(0,0))}if(rt._x=Qe,rt._y=Ze,c==null){if(h){if(mi!=null){let[C,A]=We.scales;We.values[0]=C!=null?nn(N.ori==
0?Pe:$e,C):null,We.values[1]=A!=null?nn(N.ori==1?Pe:$e,A):null}qs(el,s,Pe,$e,te,O,_)}if(cs){let C=h&&We.setSeries,A=en.prox;Jn==null?pn<=A&&tn(xn,vs,!0,C):pn>A?tn(null,vs,!0,C):xn!=Jn&&tn(xn,vs,!0,C)}}
Ot&&(se.idx=_,Pr()),m!==!1&&et("setCursor")}let Tn=null;Object.defineProperty(s,"rect",{get(){return Tn==null&&Ks(!1),Tn}});function Ks(c=!1){c?Tn=null:(Tn=k.getBoundingClientRect(),et("syncRect",Tn))}
function ni(c,m,h,_,w,x,E){H._lock||Sn&&c!=null&&c.movementX==0&&c.movementY==0||(Cr(c,m,h,_,w,x,E,!1,c!=null),c!=null?Wn(null,!0,!0):Wn(m,!0,!1))}function Cr(c,m,h,_,w,x,E,C,A){if(Tn==null&&Ks(!1),Bn(
c),c!=null)h=c.clientX-Tn.left,_=c.clientY-Tn.top;else{if(h<0||_<0){Pe=-10,$e=-10;return}let[R,D]=We.scales,F=m.cursor.sync,[Z,me]=F.values,[ue,oe]=F.scales,[q,J]=We.match,Ae=m.axes[0].side%2==1,Ie=N.
ori==0?te:O,tt=N.ori==1?te:O,be=Ae?x:w,Fe=Ae?w:x,Tt=Ae?_:h,ft=Ae?h:_;if(ue!=null?h=q(R,ue)?a(Z,M[R],Ie,0):-10:h=Ie*(Tt/be),oe!=null?_=J(D,oe)?a(me,M[D],tt,0):-10:_=tt*(ft/Fe),N.ori==1){let Ft=h;h=_,_=
Ft}}A&&(m==null||m.cursor.event.type==el)&&((h<=1||h>=te-1)&&(h=Qn(h,te)),(_<=1||_>=O-1)&&(_=Qn(_,O))),C?(jl=h,Yl=_,[ys,ws]=H.move(s,h,_)):(Pe=h,$e=_)}let Ar={width:0,height:0,left:0,top:0};function Nr(){
vo(Ar,!1)}let si,oi,ri,li;function ii(c,m,h,_,w,x,E){Sn=!0,Qe=Ze=rt._x=rt._y=!1,Cr(c,m,h,_,w,x,E,!0,!1),c!=null&&(ut(tl,ll,ai,!1),qs(ra,s,ys,ws,te,O,null));let{left:C,top:A,width:R,height:D}=Ce;si=C,oi=
A,ri=R,li=D}function ai(c,m,h,_,w,x,E){Sn=rt._x=rt._y=!1,Cr(c,m,h,_,w,x,E,!1,!0);let{left:C,top:A,width:R,height:D}=Ce,F=R>0||D>0,Z=si!=C||oi!=A||ri!=R||li!=D;if(F&&Z&&vo(Ce),rt.setScale&&F&&Z){let me=C,
ue=R,oe=A,q=D;if(N.ori==1&&(me=A,ue=D,oe=C,q=R),Qe&&kn(L,nn(me,L),nn(me+ue,L)),Ze)for(let J in M){let Ae=M[J];J!=L&&Ae.from==null&&Ae.min!=Se&&kn(J,nn(oe+q,J),nn(oe,J))}Nr()}else H.lock&&(H._lock=!H._lock,
Wn(m,!0,c!=null));c!=null&&(ls(tl,ll),qs(tl,s,Pe,$e,te,O,null))}function Cu(c,m,h,_,w,x,E){if(H._lock)return;Bn(c);let C=Sn;if(Sn){let A=!0,R=!0,D=10,F,Z;N.ori==0?(F=Qe,Z=Ze):(F=Ze,Z=Qe),F&&Z&&(A=Pe<=
D||Pe>=te-D,R=$e<=D||$e>=O-D),F&&A&&(Pe=Pe<ys?0:te),Z&&R&&($e=$e<ws?0:O),Wn(null,!0,!0),Sn=!1}Pe=-10,$e=-10,we.fill(null),Wn(null,!0,!0),C&&(Sn=C)}function ci(c,m,h,_,w,x,E){H._lock||(Bn(c),pr(),Nr(),
c!=null&&qs(aa,s,Pe,$e,te,O,null))}function ui(){P.forEach(qm),mr(s.width,s.height,!0)}ts(Vo,Ns,ui);let Ss={};Ss.mousedown=ii,Ss.mousemove=ni,Ss.mouseup=ai,Ss.dblclick=ci,Ss.setSeries=(c,m,h,_)=>{let w=We.
match[2];h=w(s,m,h),h!=-1&&tn(h,_,!0,!1)},ct&&(ut(ra,k,ii),ut(el,k,ni),ut(la,k,c=>{Bn(c),Ks(!1)}),ut(ia,k,Cu),ut(aa,k,ci),dl.add(s),s.syncRect=Ks);let So=s.hooks=e.hooks||{};function et(c,m,h){xr?Xs.push(
[c,m,h]):c in So&&So[c].forEach(_=>{_.call(null,s,m,h)})}(e.plugins||[]).forEach(c=>{for(let m in c.hooks)So[m]=(So[m]||[]).concat(c.hooks[m])});let fi=(c,m,h)=>h,We=ze({key:null,setSeries:!1,filters:{
pub:wa,sub:wa},scales:[L,b[1]?b[1].scale:null],match:[ba,ba,fi],values:[null,null]},H.sync);We.match.length==2&&We.match.push(fi),H.sync=We;let mi=We.key,Lr=gc(mi);function qs(c,m,h,_,w,x,E){We.filters.
pub(c,m,h,_,w,x,E)&&Lr.pub(c,m,h,_,w,x,E)}Lr.sub(s);function Au(c,m,h,_,w,x,E){We.filters.sub(c,m,h,_,w,x,E)&&Ss[c](null,m,h,_,w,x,E)}s.pub=Au;function Nu(){Lr.unsub(s),dl.delete(s),$n.clear(),cl(Vo,Ns,
ui),f.remove(),ge?.remove(),et("destroy")}s.destroy=Nu;function Rr(){et("init",e,t),Wl(t||e.data,!1),V[L]?Tr(L,V[L]):pr(),ho=Ce.show&&(Ce.width>0||Ce.height>0),Fn=Ot=!0,mr(e.width,e.height)}return b.forEach(
Hl),P.forEach(cu),n?n instanceof HTMLElement?(n.appendChild(f),Rr()):n(s,Rr):Rr(),s}it.assign=ze;it.fmtNum=vl;it.rangeNum=zo;it.rangeLog=Go;it.rangeAsinh=wl;it.orient=ss;it.pxRatio=he;it.join=Hf;it.fmtDate=
kl,it.tzDate=Yf;it.sync=gc;{it.addGap=Rm,it.clipGaps=jo;let e=it.paths={points:Sc};e.linear=xc,e.stepped=Om,e.bars=Im,e.spline=Bm}var jm=104,Bs=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function Ln({title:e,times:t,series:n,format:s,isMeasured:o}){let[r,l]=$o(),a=vt(void 0),[u,f]=B(null),p=[t,...n.
map(({values:g})=>g)];ht(()=>{if(!r.current||l===0)return;let g={stroke:()=>Bs("muted"),font:`11px ${Bs("font")}`,ticks:{show:!1}},k=S=>new Date(1e3*S).toLocaleTimeString("en-GB",{timeStyle:"short"}),
v=new it({width:l,height:jm,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(S,T,b)=>[Math.min(T,b-60),b]},y:o?{}:{range:(S,T,b)=>[0,Math.max(4,b*1.15)]}},
axes:[{...g,size:22,space:60,incrs:[60,120,300,600,900,1800,3600],grid:{show:!1},values:(S,T)=>T.map(k)},{...g,size:o?52:40,space:o?20:28,grid:{stroke:()=>Bs("line"),width:1},values:(S,T)=>T.map(s)}],
series:[{},...n.map(({colour:S,isSparse:T},b)=>({stroke:({data:P})=>Bs(Array.from(P[b+1]??[]).some(Boolean)?S:"muted"),fill:()=>`color-mix(in srgb, ${Bs(S)} ${T||o?0:10}%, transparent)`,width:1.75,spanGaps:!0,
points:{show:T===!0,size:5,fill:()=>Bs(S)}}))],hooks:{setCursor:[({cursor:S})=>f(S.idx??null)]}},p,r.current);return a.current=v,()=>v.destroy()},[l]),ht(()=>a.current?.setData(p));let d=({values:g})=>{
let k=u===null?g.findLast(v=>v!==null):g[u];return k==null?"\u2013":s(k)},y=n.map(({name:g,values:k})=>`${g||e} at most ${s(k.some(v=>v!==null)?Math.max(...k.filter(v=>v!==null)):0)}`);return i("figur\
e",{class:"chart",children:[i("figcaption",{children:[i("h3",{children:e}),n.map(g=>i("span",{class:`key ${g.values.some(Boolean)?g.colour:"plain"}`,children:[i("b",{children:d(g)})," ",g.name]},g.name))]}),
i("div",{ref:r,role:"img","aria-label":y.join(", ")})]})}var er=10,Ym=3600,un=new Map;async function Qm(){let e=()=>[...un.values()].map(o=>o.at(-1)?.[0]??0),t=un.size>0?Math.min(...e()):0,{nodes:n}=await ie("GET",`history?scope=cluster&after=${t}`);for(let[
o,r]of Object.entries(n)){let l=un.get(o)?.filter(([a])=>a<(r[0]?.[0]??1/0))??[];un.set(o,[...l,...r])}let s=Math.max(...e())-Ym;for(let[o,r]of un){let l=r.filter(([a])=>a>s);l.length>0?un.set(o,l):un.
delete(o)}return un}function tr({node:e}){Ct("history",()=>1e3*er-(Date.now()-500)%(1e3*er),Qm);let t=e?un.get(e)??[]:[...un.values()].flat(),n=[...Map.groupBy(t,([l])=>l)].sort(([l],[a])=>l-a),s=n.map(
([l])=>l),o=(l,a=1)=>n.map(([,u])=>Be(u.map(f=>f[l]))/a),r=n.map(([,l])=>Math.max(...l.map(a=>a[7]??0))/1e3||null);return i(ee,{title:"The last hour",children:s.length<2?i(z,{children:"The curves begi\
n within 20 seconds."}):i("div",{class:"charts",children:[i(Ln,{title:"Messages a second",times:s,format:st,series:[{name:"in",colour:"accent",values:o(1,er)},{name:"out",colour:"second",values:o(2,er)}]}),
i(Ln,{title:"Clients",times:s,format:st,series:[{name:"connected",colour:"accent",values:o(5)}]}),i(Ln,{title:"Backlogs",times:s,format:st,series:[{name:"waiting",colour:"second",values:o(6)}]}),i(Ln,
{title:"Propagation",times:s,format:Te,series:[{name:"for a route",colour:"accent",values:r,isSparse:!0}]}),i(Ln,{title:"Losses in 10 s",times:s,format:st,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}function Pc(e){let t=e.length,n=e.flat().length;if(t<4||n===0||n>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let s=e.map((l,a)=>Zm(a,e));if(e.every(l=>l.length<=2)&&s[0]?.every(Number.isFinite)){let l=e.
findIndex(u=>u.length===1),a=[];for(let u=Math.max(l,0);u!==void 0;)a.push(u),u=e[u]?.find(f=>!a.includes(f));return{kind:l<0?"ring":"chain",order:a}}let o=Math.max(...s.flat().filter(Number.isFinite)),
r=ep(s.map(l=>l.map(a=>Math.min(a,o+1))));return{kind:"free",points:tp(r,e)}}function Zm(e,t){let n=new Map([[e,0]]);for(let[s,o]of n)for(let r of t[s]??[])n.has(r)||n.set(r,o+1);return t.map((s,o)=>n.
get(o)??1/0)}function ep(e){let t=l=>e[l.indexOf(Math.max(...l))]??[],n=t(e[0]??[]),s=t(n),o=t(n.map((l,a)=>Math.min(l,s[a]??0)+(l+(s[a]??0))/4)),r=e.map((l,a)=>({x:(n[a]??0)+Math.cos(a)/9,y:(o[a]??0)+
Math.sin(a)/9}));for(let l=0;l<150;l++)r.forEach((a,u)=>{let[f,p,d]=[0,0,0];r.forEach((y,g)=>{let k=e[u]?.[g];if(!k)return;let v=k/(Math.hypot(a.x-y.x,a.y-y.y)||1);f+=(y.x+(a.x-y.x)*v)/k**2,p+=(y.y+(a.
y-y.y)*v)/k**2,d+=1/k**2}),[a.x,a.y]=[f/d,p/d]});return r}function tp(e,t){let[n,s]=[0,0];e.forEach((p,d)=>{for(let y of(t[d]??[]).flatMap(g=>e[g]??[])){let g=4*Math.atan2(y.y-p.y,y.x-p.x);[n,s]=[n+Math.
sin(g),s+Math.cos(g)]}});let o=p=>{let d=e.map(({x:k,y:v})=>k*Math.cos(p)+v*Math.sin(p)),[y,g]=[Math.min(...d),Math.max(...d)-Math.min(...d)];return{span:g,shares:d.map(k=>g>.5?(k-y)/g:.5)}},r=Math.atan2(
n,s)/4,[l,a]=[o(r),o(r+Math.PI/2)],[u,f]=l.span*1.05>a.span?[l,a]:[a,l];return u.shares.map((p,d)=>({x:p,y:f.shares[d]??0}))}var Rn=8,lo=64,Hs=62,np=Math.PI*(3-Math.sqrt(5));function Cc(e,t){let n=[...e],s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(
0,1));let r=new Map,l=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),f=u.map(g=>g.members.length<3?1:1.45),p=(t-s*(u.length-1))/f.reduce((g,k)=>g+k),d=Math.max(...u.map((g,k)=>sp(g,p*(f[k]??1)))),
y=0;u.forEach((g,k)=>{let v={x:y,y:l,width:p*(f[k]??1),height:d};r.set(g.id,v);let S=rp(v,g);for(let[T,{name:b}]of g.members.entries())r.set(b,S[T]??v);y+=v.width+s}),l+=d+s}return{islands:n,boxes:r,height:l-
s}}function Ac(e,{members:{length:t},shape:n}){if(!(t>Rn))return n.kind==="chain"?"below":n.kind==="free"?(n.points[e]?.y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function Nc(e,t){
let n=Math.max(2,Math.floor(t/(e>Rn?100:135)));return Math.ceil(e/Math.ceil(e/n))}function sp({members:{length:e},shape:t,edges:n},s){return t.kind==="chain"?Hs+30+Math.ceil(e/Nc(e,s))*(e>Rn?70:115):e>
Rn?e<=lo&&n.length>0?460:330:e<3?195:e>3?390:330}function Lc(e){return rn(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(d=>d.site===n&&St(d)===s);o.sort((d,y)=>d.name.localeCompare(y.name,"en",{numeric:!0}));
let r=o.length===e.nodes.filter(d=>d.site===n).length,l=o.some(d=>d.name===e.node),a=ta(o),u=o.length>lo?{kind:"dense"}:Pc(op(o,a)),f="order"in u?u.order.flatMap(d=>o[d]??[]):o;return{id:s&&!r?`${n} a\
way`:n,site:n,members:f,edges:a,shape:u,isAway:s,isHome:l}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function op(e,t){let n=new Map(e.map(({name:s},o)=>[s,o]));return e.
map(({name:s})=>t.flatMap(({from:o,to:r})=>o===s?n.get(r)??[]:r===s?n.get(o)??[]:[]).sort((o,r)=>o-r))}function rp(e,{members:t,shape:n,edges:s}){let o=t.length,r=o<=Rn,[l,a,u]=r?[68,n.kind==="chain"?
42:68,68]:[36,36,34],[f,p]=[e.width-2*l,e.height-Hs-a-u],d;if(n.kind==="free")d=n.points;else if(n.kind==="chain"){let v=Nc(o,e.width),S=Math.ceil(o/v)-1;d=t.map((T,b)=>{let[P,M]=[Math.floor(b/v),b%v/
(v-1)];return{x:P%2?1-M:M,y:S?P/S:.5}})}else if(!r&&o<=lo&&s.length>0)d=lp(o,f/p);else return t.map((v,S)=>ip(e,S,o));let y=d.map(({x:v,y:S})=>({x:e.x+l+v*f,y:e.y+Hs+a+S*p})),g=y.flatMap((v,S)=>y.slice(
0,S).map(({x:T,y:b})=>Math.hypot(v.x-T,v.y-b))),k=Math.max(10,Math.min(r?32:26,.8*Math.min(...g)));return y.map(v=>({...v,width:k,height:k}))}function lp(e,t){let n=Array.from({length:2e3},(r,l)=>Math.
PI*l/1e3),s=0,o=n.map(r=>(s+=Math.hypot(t*Math.cos(r),Math.sin(r)),s));return Array.from({length:e},(r,l)=>{let a=n[o.findIndex(u=>u>=s*l/e)]??0;return{x:(1+Math.sin(a))/2,y:(1-Math.cos(a))/2}})}function ip(e,t,n){
let s=n<=Rn,o=(e.height-Hs)/2-(s?n>3?68:52:22),r=Math.min(e.width/2-(s?58:22),Math.max(o,70)*(s?2.6:3.4)),l=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*np,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),
u=s?n>4?32:44:Math.min(26,Math.sqrt(r*o/n)*1.05),f=n===3?o*.22:n<3?-16:s?0:-6,p=e.y+Hs+(e.height-Hs)/2+f+o*a*Math.sin(l);return{x:e.x+e.width/2+r*a*Math.cos(l),y:p,width:u,height:u}}var ap=24,cp=40,up=6;function Rc({island:e,boxes:t}){let n=e.members.length,s=n>Rn&&e.shape.kind==="dense",o=fp(e,_e()).slice(0,s?ap:void 0),r=e.edges.filter(p=>Ps(p)>=.01).sort((p,d)=>Ps(d)-Ps(p)).slice(
0,cp),l=r.slice(0,n>4&&e.shape.kind==="dense"?up:void 0),a=new Set(o.map(({from:p,to:d})=>Yn(p,d))),u=e.edges.filter(p=>!l.includes(p)&&(n<=lo||r.includes(p)||a.has(Yn(p.from,p.to)))),f=(p,d)=>i(mp,{edge:p,
from:t.get(p.from),to:t.get(p.to),isLabelled:d},Yn(p.from,p.to));return i("g",{class:s?"links many":"links",children:[u.map(p=>f(p,!1)),o.map(({from:p,to:d,rate:y})=>i(nr,{from:t.get(p),to:t.get(d),rate:y},
`${p} ${d}`)),l.map(p=>f(p,!0))]})}function fp({members:e,edges:t},{rates:n}){let s=new Set(t.map(({from:r,to:l})=>Yn(r,l))),o=new Map;for(let{name:r,report:l}of e)for(let a of l?.stats.peers??[]){let u=n.
get(r)?.sent.get(a.node)??0,f=l?.paths.find(d=>d.to===a.node)?.through??(a.via?[a.via]:[]),p=r;for(let d of u>0?[...f,a.node]:[]){let y=o.get(`${p} ${d}`)??{rate:0,total:0};s.has(Yn(p,d))&&o.set(`${p}\
 ${d}`,{from:p,to:d,rate:y.rate+u,total:y.total+a.sent_total}),p=d}}return[...o.values()].sort((r,l)=>l.total-r.total)}function mp({edge:e,from:t,to:n,isLabelled:s}){if(!t||!n)return null;let o=e.silent?
"silent":e.loss>=.01?"lossy":"",r=Math.hypot(n.x-t.x,n.y-t.y)||1,l=r<75?21/r:0,a=e.silent?"no answer":`${Ts(e.loss)} loss`;return i("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${o} ${s?"wors\
t":""}`,children:[i("title",{children:`${Ge(e.from)} to ${Ge(e.to)}: ${e.transport.toUpperCase()}, ${Te(e.rtt_ms)}, ${a}`}),i("line",{class:"wire",x1:t.x,y1:t.y,x2:n.x,y2:n.y}),s&&i("text",{x:(t.x+n.x)/
2-Math.abs(n.y-t.y)*l,y:(t.y+n.y)/2+4+(n.x-t.x)*Math.sign(n.y-t.y||1)*l,children:e.silent?"silent":Ts(e.loss)})]})}function nr({from:e,to:t,rate:n}){if(!e||!t||n<=0)return null;let s=4/(Math.hypot(t.x-
e.x,t.y-e.y)||1),[o,r]=[(e.y-t.y)*s,(t.x-e.x)*s],l=n<3?60:n<100?30:n<3e3?15:7.5;return i("line",{class:"flow",x1:e.x+o,y1:e.y+r,x2:t.x+o,y2:t.y+r,"stroke-dasharray":`0 ${l}`})}function $c({edges:e}){if(e.
length===0)return null;let t=e.reduce((s,o)=>Math.max(s,o.loss),0),n=[["tcp","TCP",s=>s.transport!=="quic"],["quic","QUIC",s=>s.transport==="quic"],["lossy",`with loss, up to ${Ts(t)}`,s=>s.loss>=.01],
["silent","without answers",s=>s.silent]];return i("p",{class:"link-legend",children:[He(e.length,"link"),":",n.map(([s,o,r])=>e.some(r)&&i("span",{class:s,children:`${U(e.filter(r).length)} ${o}`},s))]})}function Dc({members:e,isAway:t},{overview:n}){let s=new Set(e.map(r=>r.name)),o=Es(n.nodes).map(r=>r.stats.peers.filter(l=>s.has(l.node)&&(t||l.oldest_seconds>2)));return{messages:Be(o.map(r=>Math.max(
0,...r.map(l=>l.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(r=>r.oldest_seconds))}}function Oc(e,t,n,s){let{overview:o,rates:r}=t,l=`${He(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let g=o.nodes.map(({name:v,report:S})=>(1-(S?.budget_used??0))/(r.get(v)?.filling??0)),k=Math.min(...g);return[`${l}, for ${Te(n.oldestMs)}`,
k<7*86400?`There is room for ${Te(1e3*k)}`:"They go when it is back"]}if(n.messages>0)return[l,s>0?`Caught up in ${Te(1e3*n.messages/s)}`:"They are not getting fewer"];let a=Be(e.members.map(g=>r.get(
g.name)?.received??0)),u=e.members.some(g=>r.has(g.name)),f=`${He(Be(Es(e.members).map(g=>g.stats.connections)),"client")} \xB7 ${u?st(a):"\u2026"} messages/s`,p=o.nodes.filter(g=>!St(g)&&g.site===o.nodes.
find(k=>k.name===o.node)?.site),d=Es(p).flatMap(g=>g.sites).find(g=>g.name===e.site&&g.line)?.line,y=Be(p.map(g=>r.get(g.name)?.lines.get(e.site)??0));return[f,d?`Line: ${Te(d.round_trip_ms)} \xB7 ${hn(
y)}/s`:""]}var pp=700;function Ic(){let[e,t]=$o(),{overview:n}=_e(),s=En(()=>Lc(n),[n]);return i("div",{ref:e,class:"picture",children:[t>0&&i(dp,{islands:s,width:t}),i($c,{edges:s.flatMap(o=>o.edges)})]})}function dp({
islands:e,width:t}){let{rates:n}=_e(),s=En(()=>Cc(e,t-2),[e,t]),o=hp(s.boxes),r=s.islands.find(a=>a.isHome),l=(a,u)=>Be(a.members.map(f=>Math.max(...u.members.map(p=>n.get(f.name)?.sent.get(p.name)??0))));
return i("svg",{width:t,height:s.height+2,viewBox:`-1 -1 ${t} ${s.height+2}`,"aria-label":"The nodes and their links",children:[r&&s.islands.filter(a=>a!==r).map(a=>i(_p,{from:o.get(r.id),to:o.get(a.id),
isCut:a.isAway,there:l(r,a),back:l(a,r)},a.id)),s.islands.map(a=>i(gp,{island:a,box:o.get(a.id)},a.id)),s.islands.map(a=>i(Rc,{island:a,boxes:o},a.id)),s.islands.flatMap(a=>a.members.map((u,f)=>i(yp,{
member:u,box:o.get(u.name),caption:Ac(f,a)},u.name)))]})}function hp(e){let t=vt(e),[,n]=B(1);return ht(()=>{let[s,o]=[t.current,performance.now()],r=matchMedia("(prefers-reduced-motion: reduce)").matches?
1:pp,l=requestAnimationFrame(function a(u){let f=1-(1-Math.min(1,Math.max(0,u-o)/r))**3,p=(d,y=d)=>{let g=k=>y[k]+(d[k]-y[k])*f;return{x:g("x"),y:g("y"),width:g("width"),height:g("height")}};t.current=
new Map([...e].map(([d,y])=>[d,p(y,s.get(d))])),n(o+f),f<1&&(l=requestAnimationFrame(a))});return()=>cancelAnimationFrame(l)},[JSON.stringify([...e])]),t.current}function gp({island:e,box:t}){let n=_e(),
s=Dc(e,n),o=vt({at:0,messages:0,pace:0}),r=(performance.now()-o.current.at)/1e3;if(r>3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/r}),!t)return null;let[
l,a]=Oc(e,n,s,o.current.pace),u=e.members.every(y=>y.state==="stopped")?"Stopped":"Cut off",f=e.isAway?u:n.overview.nodes.some(St)?"This side":"The cluster",p=rn(n.overview).length>1,d=`${p?e.site:f}${p&&
e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${He(e.members.length,"node")}`;return i("g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[i("rect",
{width:t.width,height:t.height,rx:"11"}),i("text",{class:"title",x:"18",y:"28",children:d}),i("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:l}),i("text",{x:"18",y:"64",children:a})]})}
function _p({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let r=(f,p)=>Math.abs(f.y-p.y)<f.height/2?{x:f.x+(p.x>f.x?f.width:0),y:f.y+f.height/2}:{x:f.x+f.width/2,y:f.y+(p.y>f.y?f.height:
0)},[l,a]=[r(e,t),r(t,e)],u=`translate(${(l.x+a.x)/2} ${(l.y+a.y)/2})`;return i("g",{class:n?"line cut":"line",children:[i("line",{class:"wire",x1:l.x,y1:l.y,x2:a.x,y2:a.y}),n?i("g",{transform:u,children:[
i("circle",{r:"13"}),i("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):i(Y,{children:[i(nr,{from:l,to:a,rate:s}),i(nr,{from:a,to:l,rate:o})]})]})}function yp({member:e,box:t,caption:n}){let{overview:s,rates:o}=_e(),
{name:r,report:l,state:a}=e,u=vt({hash:l?.stats.routes_hash,changes:l?.changes,rings:0,isSource:!1});if(l&&l.stats.routes_hash!==u.current.hash&&(u.current={hash:l.stats.routes_hash,changes:l.changes,
rings:u.current.rings+1,isSource:l.changes!==u.current.changes}),!t)return null;let f=t.width/2,p=n==="above"?-f-27:f+20,d=a!=="alive"||e.silent||l?.faults.length||l?.stats.peers.some(v=>v.state==="al\
ive"&&v.lag_ops>0),y=s.nodes.some(v=>v.report?.without_path.includes(r)),g=St(e)||y?"bad":d?"warn":l?"good":"plain",k=l?`${He(l.stats.connections,"client")} \xB7 ${o.has(r)?st(o.get(r)?.received??0):"\
\u2026"}/s`:a==="dead"?"no contact":a;return i("a",{href:De("nodes",r),class:`node ${g}`,"data-name":r,"data-state":a,children:[i("title",{children:`${r}: ${k}`})," ",i("g",{transform:`translate(${t.x}\
 ${t.y})`,children:[u.current.rings>0&&i("circle",{class:u.current.isSource?"ring":"ring later",r:f},u.current.rings),r===s.node&&i("circle",{class:"self",r:f+4}),i("circle",{class:"body",r:f}),n?i(Y,
{children:[i("circle",{class:"core",r:f*.36}),i("text",{class:"name",y:p,children:dn(Ge(r),20)}),i("text",{y:p+15,children:k})]}):f>=9&&i("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(Ge(r))?.[0]??
Ge(r).slice(0,2)})]})]})}function Fc(){let{overview:e,rates:t}=_e(),n=Es(e.nodes).map(l=>l.stats),s=e.nodes.filter(St).length,o=[...t.values()],r=n.map(l=>l.queued+Be(l.peers.map(a=>a.unacked)));return i(Y,{children:[i(ln,{large:!0,
of:[["Nodes reached",i("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",U(Be(n.map(l=>l.connections)))],["Received a second",st(Be(o.map(l=>l.received)))],
["Delivered a second",st(Be(o.map(l=>l.delivered)))],["Deliveries waiting",U(Be(r))]]}),i(Ic,{}),i(tr,{}),i("div",{class:"columns",children:[i(wp,{}),i(bp,{})]})]})}function Nl({member:e}){let t=St(e)?
"bad":e.state==="alive"?"good":"warn";return i(Je,{tone:t,children:e.state==="dead"?"no contact":e.state})}function wp(){let{overview:e,rates:t}=_e(),n=rn(e).length>1,s=(r,l)=>Number(St(l))-Number(St(
r))||r.name.localeCompare(l.name,"en",{numeric:!0}),o=r=>{let[l,a]=[r.report?.stats,t.get(r.name)];return[i(Y,{children:[i(Ve,{name:r.name})," ",n&&i("small",{children:r.site})]}),i(Nl,{member:r}),l&&
U(l.connections),a&&st(a.received),a&&st(a.delivered),l&&U(l.queued)]};return i(ee,{title:"Nodes",children:i(ae,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(s).
map(o),empty:""})})}function bp(){let e=Me("events").data?.events??[],[t,n]=B(!1),s=e.slice(t?0:-10).reverse().map(o=>[i("time",{children:Gn(o.at_ms)}),i(Y,{children:[o.node&&i("b",{children:Ge(o.node)}),
" ",o.text]})]);return i(ee,{title:"Events",aside:e.length>10&&i("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:i(ae,{columns:[
"Time","Event"],rows:s,empty:"Nothing has happened yet."})})}function Bc({name:e}){let{overview:t,rates:n}=_e(),s=Me("cluster").data?.members.findLast(f=>f.name===e)?.sets??{},o=t.nodes.find(f=>f.name===e);if(!o)return i(ee,{title:e,children:i(z,{children:"The \
cluster has no such node."})});let{report:r}=o,l=Qr(e,r).map(f=>[i(Ve,{name:f.to}),f.transport.toUpperCase(),Te(f.rtt_ms),f.silent?"no answer":Ts(f.loss)]),a=(r?.stats.peers??[]).map(f=>{let p=r?.paths.
find(g=>g.to===f.node),[d,y]=[p?.through??(f.via?[f.via]:[]),p?.rtt_ms??f.rtt_ms];return[i(Ve,{name:f.node}),d.length>0?`through ${Pn(d)}`:f.link,y===null?void 0:Te(y),st(n.get(e)?.sent.get(f.node)??0),
U(f.unacked)]}),u=Object.entries(s).map(([f,{head:p,applied:d}])=>[f,d?.seq,p?.seq,i("code",{children:dn(d?.hash??"",16)})]);return i(Y,{children:[i(ee,{title:e,aside:i(Nl,{member:o}),children:r?i(ln,
{of:[["Site",o.site],["Version",r.stats.version],["Running for",Te(1e3*r.stats.uptime_seconds)],["Clients",U(r.stats.connections)],["Sessions",U(r.stats.sessions)],["Filters",U(r.stats.filters)],["Bud\
get for backlogs",`${Math.round(100*r.budget_used)} % used`],["Its copy is on",r.copy&&i(Ve,{name:r.copy})],["Dropped in the last hour",Object.entries(r.dropped).map(([f,p])=>`${U(p)} ${f}`).join(", ")||
"nothing"]]}):i(z,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),i(tr,{node:e}),i("div",{class:"columns",children:[i(ee,{title:"Its links",children:i(ae,{columns:["To","Transport",
"#Round trip","#Loss"],rows:l,empty:"None is known."})}),i(ee,{title:"Its busiest and troubled paths",children:i(ae,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:a,empty:"None is know\
n."})}),i(ee,{title:"Its changes, as they are applied here",children:[i(ae,{columns:["Set","#Applied","#Newest","Hash"],rows:u,empty:"None is known."}),r&&i(z,{children:["Hash of all its routes: ",i("\
code",{children:dn(r.stats.routes_hash??"",16)})]})]})]})]})}var Ll=50,vp={away:1,connected:2,new:3},Hc=e=>e.waiting_down+(e.waiting_up??0);function Sp(e,t){let n=o=>o.fault?0:vp[o.state],s=e.state==="away"?(e.since_ms??0)-(t.since_ms??0):Hc(t)-Hc(e);return n(e)-
n(t)||s}function Jc(){return i(Y,{children:[i(kp,{}),i(xp,{})]})}function kp(){let[e,t]=B(""),{data:n,error:s}=Me("edges",5e3),o=n?.edges??[],r=f=>U(o.filter(p=>p.state===f).length),l=new Map;for(let{
version:f}of o)f&&l.set(f,(l.get(f)??0)+1);let a=[...l].sort((f,p)=>p[1]-f[1]).slice(0,4),u=o.filter(f=>[f.name,f.grant,f.state,f.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(Sp);return i(
ee,{title:"Edges",children:[i(ve,{text:s?.message}),o.length>0&&i(Y,{children:[i(ln,{large:!0,of:[["Connected",r("connected")],["Away",r("away")],["Not enrolled",r("new")],["Waiting on edges",U(Be(o.map(
f=>f.waiting_up??0)))],["Waiting for edges",U(Be(o.map(f=>f.waiting_down)))]]}),i(z,{children:["Versions: ",a.map(([f,p])=>`${f} on ${U(p)}`).join(", ")||"none known","."]}),i(Ee,{label:"Search",value:e,
set:t,hint:"A name, a grant, a state or a version"})]}),n&&i(ae,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:u.slice(0,Ll).map(f=>[i("a",{href:De("clients",
`$edge/${f.name}`),children:f.name}),i(Je,{tone:f.fault?"bad":f.state==="connected"?"good":f.state==="away"?"warn":"plain",children:f.fault??f.state}),f.since_ms===null?void 0:Te(Math.max(1e3,Date.now()-
f.since_ms)),f.grant,f.version,f.node&&i(Ve,{name:f.node}),f.waiting_up===null?void 0:U(f.waiting_up),U(f.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumormq edges add ma\
kes the token for one."}),u.length>Ll&&i(z,{children:["These are the ",Ll," most urgent of ",U(u.length),". Search to find others."]}),i(gt,{missing:n?.missing})]})}function xp(){let{data:e,error:t}=Me(
"queues",5e3);return i(ee,{title:"Queues",children:[i(ve,{text:t?.message}),e&&i(ae,{columns:["Queue","Filter","#Workers","#Waiting","Oldest"],rows:e.queues.map(n=>[n.name,n.declared?n.filter:i(Je,{tone:"\
warn",children:"no longer collects"}),U(n.workers),U(n.waiting),n.waiting>0?Te(n.oldest_ms):void 0]),empty:"No queue is declared."}),i(gt,{missing:e?.missing})]})}function Js({to:e,body:t,disabled:n,discard:s,applied:o}){let[r,l]=B(),a=JSON.stringify(t),u=d=>async()=>{let y=await ie("POST",e,{...t,by:"the console",dry_run:d});l({text:a,answer:y,isApplied:!d}),d||
o()},f=r?.text===a&&!r.isApplied?r.answer:void 0,p=d=>({"+":"added","-":"removed"})[d.charAt(0)];return i(Y,{children:[i("div",{class:"row",children:[i(de,{primary:!f,disabled:n,run:u(!0),children:"Ch\
eck on all nodes"},a),i(de,{primary:!!f,disabled:!f,run:u(!1),children:"Apply"},`apply ${a}`),s&&i("button",{type:"button",onClick:s,children:"Discard the draft"}),r?.isApplied&&!s&&i("output",{children:[
"Revision ",r.answer.revision," is in force"]})]}),f&&(f.difference?i("pre",{class:"difference",children:f.difference.trimEnd().split(`
`).map(d=>d.startsWith("@@")?"\u2026":d).map(d=>i("span",{class:p(d),children:d}))}):i(z,{children:"No line differs."})),i(gt,{missing:r?.answer.missing})]})}var Tp={name:"name",label:"Name of the sink"},Rl={name:"value",label:"Field in place of the row",hint:"payload"},Wc={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},sr={name:"username",
label:"User"},or=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],Vc=[{name:"token_file",label:"Token: a file on each node"},{name:"\
token_env",label:"Token: or a variable"}],rr=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: key fil\
e"}],io=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{name:"b\
atch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"30"}],
zc={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...or],more:[{name:"update_on",label:"Update the row with t\
he same",type:"list",hint:"room"},sr,...rr,...io]},lr={postgres:zc,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Database or b\
ucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...Vc],more:[
{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},sr,...or,...rr,
...io]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the client ide\
ntifier"},Rl,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},sr,...or,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"tls",label:"\
TLS",type:"flag"},...rr,...io,Wc]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","lines","row"]},
...Vc],more:[{name:"method",label:"Method",choices:["POST","PUT"]},Rl,{name:"header_file",label:"File with secret headers"},sr,...or,...rr,...io,Wc]},republish:{title:"Another topic",main:[{name:"repu\
blish",label:"New topic",hint:"rooms/${room}"}],more:[Rl,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"Keep the\
 properties",type:"flag"},...io]}};function $l({kind:e}){let t=lr[e]??zc;return{...t,main:[Tp,...t.main]}}function ao(e){return{from:e,kind:Object.keys(lr).find(t=>e?.[t]!==void 0)??"postgres",typed:{}}}
function ir({from:e,typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([o,r])=>`${o}: ${typeof r=="string"?r:JSON.
stringify(r)}`).join(`
`)}function Dl(e){let t={name:"",...e.from},{main:n,more:s}=$l(e);for(let o of[...n,...s]){let r=e.typed[o.name]?.trim();r?t[o.name]=Mp(o,r):r===""&&delete t[o.name]}return t}function Mp({type:e},t){let n=s=>t.
split(s).flatMap(o=>o.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(o=>o??"")??[]));default:return t}}var co=4;function ar(e,t){let n=e.length>0?JSON.stringify(e):null,s=En(()=>new Map,[n]),[,o]=B(0),r=p=>{let d=!s.has(p.topic)&&s.size>=co,y=[...s.values()].findLast(g=>!g.isLive);d&&!(p.isLive&&y&&s.delete(
y.topic))||(p.isLive||!t||!s.get(p.topic)?.isLive)&&s.set(p.topic,p)},l=Ct(n,5e3,async()=>{for(let p of e){let d=lt("retained/messages",{filter:p,limit:co,payload:_n});for(let y of(await ie("GET",d)).
messages)r({topic:y.topic,qos:y.qos,payload:Kt(y,_n),isLive:!1})}}),a=e.length>1?"#":e[0],u=Ms(t&&a?{topic:a,payload:_n}:null,p=>{for(let{event:d,topic:y="",client:g,qos:k,...v}of p)d==="published"&&e.
some(S=>jn(S,y))&&r({topic:y,client:g,qos:k,payload:Kt(v,_n),isLive:!0});o(d=>d+1)});return{samples:[...s.values()].sort((p,d)=>p.topic.localeCompare(d.topic)),error:l.error?.message??u}}function Xc(e){let[t,n]=B(rn(_e().overview).length===1),[s,o]=B([]),r=At(e),{samples:l,error:a}=ar(s,t),u=vt(l);u.current=l;let f=Ct(JSON.stringify([r,l.length]),1500,async()=>{let y=u.current,g=y.filter(
b=>!b.payload.isCut),k=g.map(({topic:b,payload:P,client:M,qos:I})=>({topic:b,payload:P.text,client:M,qos:I})),{mistake:v,filters:S,results:T}=await ie("POST","rules/test",{sql:r,messages:k});return v||
o(S.length>0?S:["#"]),{mistake:v,pairs:v?[]:y.map(b=>[b,T[g.indexOf(b)]])}}),p=f.data?.pairs.map(([y,g])=>[i(Y,{children:[i("b",{children:y.topic})," ",!y.isLive&&i("small",{children:"retained"}),i("b\
r",{}),i(an,{...y.payload})]}),i(Ep,{sample:y,result:g})]),d=f.data?.mistake;return[d,i("div",{class:"page",children:[i(ae,{columns:["Message","Its rows"],rows:p??[],empty:d?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===co&&i(z,{children:["The preview follows ",co," topics. Narrow the FROM for others."]}),i(ve,{text:f.error?.message??a}),!t&&i("div",{class:"row",children:i(
de,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function Ep({sample:{payload:e},result:t}){if(!t)return i(z,{children:["Not tried: the console gets only the first ",U(_n)," bytes of its ",
hn(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:o}=t,r=l=>Object.entries(l).map(([a,u])=>i("div",{children:i(an,{text:`${a}: ${JSON.stringify(u)}`})},a));return i(Y,{children:[
o&&i("span",{class:"problem",children:o}),!o&&s===0&&i(Je,{tone:"plain",children:"no row"}),n?.map(l=>i("div",{class:"result",children:r(l)})),n&&s>n.length&&i(z,{children:["and ",He(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&i(z,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var uo=e=>({list:"sink",from:e.from,to:Dl(e)});function fo(e){let t=Dl(e);return!!(t.name&&t[e.kind])}function cr({draft:e,set:t}){let{main:n,more:s}=$l(e),o=({name:l,label:a,type:u,choices:f,hint:p})=>{
let d={label:a,name:`${e.from?"saved":"new"}-sink-${l}`,value:ir(e,l),set:g=>t({...e,typed:{...e.typed,[l]:g}})},y=u==="flag"?["true","false"]:f;return y?i(Ur,{...d,options:["",...y].map(g=>[g,g||"def\
ault"])},l):i(Ee,{...d,hint:p,lines:u==="pairs"?2:void 0,isWide:l===e.kind},l)},r=async()=>{let{node:l,failure:a}=await ie("POST","config/test-sink",uo(e));if(a)throw new Error(`From ${Ge(l)}: ${a}`);
return e.kind==="republish"?"All nodes accept it":`${Ge(l)} reaches it. No row was written.`};return i(Y,{children:[i("div",{class:"form",children:[!e.from&&i(Ur,{label:"Target",value:e.kind,set:l=>t(
{...e,kind:l}),options:Object.entries(lr).map(([l,{title:a}])=>[l,a])}),n.filter(({name:l})=>l!=="name"||!e.from).map(o)]}),i("details",{children:[i("summary",{children:"More settings"}),i("div",{class:"\
form",children:s.map(o)}),i(z,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),i("div",{class:"row",children:i(de,{disabled:!fo(e),run:r,children:"\
Test the connection"},JSON.stringify(e))})]})}var Pp=`SELECT clientid, topic, payload
FROM "#"`,Cp=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function Uc({draft:e,set:t,sinks:n,ownRules:s,saved:o}){let r=e??{from:null,name:"",sql:Pp},{from:l,name:a,sql:u,to:f=n.length===1?n:[]}=r,p=r.sink??(n.length===0?ao(null):void 0),
[d,y]=Xc(u),g=p&&ir(p,"name").trim(),k=[...p?[uo(p)]:[],{list:"rule",from:l,to:{name:a.trim(),sql:u,to:g?[...new Set([...f,g])]:f}}],v=!a.trim()&&"The rule needs a name."||(p?!fo(p)&&"The sink needs a\
 name and a target.":f.length===0&&"Choose a sink."),S=T=>t({...r,to:f.includes(T)?f.filter(b=>b!==T):[...f,T]});return i("div",{class:"columns halves",children:[i("div",{class:"page",children:[i(Ee,{
label:"Statement",value:u,set:T=>t({...r,sql:T}),hint:Cp,lines:6}),i(ve,{text:d}),i(Ee,{label:"Name of the rule",value:a,set:T=>t({...r,name:T})}),s.includes(a.trim())&&i(z,{children:"This node's file\
 has a rule of this name. The one that you save beats it, on all nodes."}),i("fieldset",{children:[i("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&i("div",{class:"row checks",children:[
[...new Set([...n,...f])].map(T=>i("label",{class:"check",children:[i("input",{type:"checkbox",checked:f.includes(T),onChange:()=>S(T)})," ",T]},T)),i("button",{type:"button",onClick:()=>t({...r,sink:p?
void 0:ao(null)}),children:p?"No new sink":"Add a sink"})]}),p&&i(cr,{draft:p,set:T=>t({...r,to:f,sink:T})}),g&&n.includes(g)&&i(z,{children:"There is a sink of this name already."})]}),i(Js,{to:"conf\
ig/tables",body:{edits:k},disabled:!!(d||v),discard:e?()=>t(null):void 0,applied:()=>{t(null),o()}}),e&&v&&i(z,{children:v})]}),y]})}function Gc({sink:e,changed:t,children:n}){let[{letters:s,missing:o},r]=B({letters:[],missing:[]}),l=f=>async()=>{r(await ie("POST",`sinks/${encodeURIComponent(e.name)}`,{action:f})),t()},a=e.kind?e.failing.
length>0?i(Je,{tone:"bad",children:"failing"}):i(Je,{tone:"good",children:"ok"}):i(Je,{tone:"warn",children:"not configured"}),u=({row:f,message:p})=>JSON.stringify(f??{topic:p?.topic,payload:p?.payload});
return i(ee,{title:`Sink ${e.name}`,aside:a,children:[i(ln,{of:[["Target",e.kind],["Written",U(e.written)],...e.skipped?[["Skipped",U(e.skipped)]]:[],["Waiting",e.waiting>0?`${U(e.waiting)}, for ${Te(
e.oldest_ms)}`:"0"],["Dead letters",U(e.dead_letters)]]}),e.last_error&&i(z,{children:["Last error, ",Pt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&i("div",{class:"row",children:[
i(de,{run:l("show"),children:"Show dead letters"}),i(de,{run:l("retry"),children:"Retry them"}),i(de,{confirm:`Drop ${He(e.dead_letters,"dead letter")} for good?`,run:l("discard"),children:"Discard th\
em"})]}),s.length>0&&i(ae,{columns:["Reason","Content"],rows:s.map(f=>[f.reason,i(an,{text:u(f)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&i(z,{children:["These are the oldest ",s.length," of\
 ",U(e.dead_letters),"."]}),i(gt,{missing:o}),n]})}function Kc(){let{rights:e}=_e(),t=Me("sinks?scope=cluster"),n=Me(e.may_change?"config/tables":null,5e3),[s,o]=Kn("rule"),[r,l]=Kn("sink"),a=()=>{t.refresh(),n.refresh()},{rules:u=[],sinks:f=[],own_rules:p=[]}=n.
data??{},d=p.filter(S=>u.every(T=>T.name!==S.name)),y=(S,T,b)=>i(de,{confirm:`Delete the ${S} ${T.name} on all nodes? ${b}`,run:()=>ie("POST","config/tables",{edits:[{list:S,from:T}],by:"the console"}).
finally(a),children:"Delete"}),g=(S,T)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(o({...S,from:T}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},k=t.data?.rules.map(({name:S,to:T,matched:b,rows:P,failed:M})=>{let I=u.find(Q=>Q.name===S),L=I??d.find(Q=>Q.name===S);return[i("b",{children:S}),L?i("code",{class:"state\
ment",children:L.sql.trim()}):S.startsWith("sink:")?"The topics of its sink":void 0,T.join(", "),U(b),U(P),U(M),L&&i("span",{class:"row ends",children:[!I&&i("small",{children:"in this node's file"}),
i(de,{run:g(L,I??null),children:"Change"}),I&&y("rule",I,"Rows that wait still reach its sinks.")]},S)]}),v=S=>{let T=f.find(P=>P.name===S);return n.data&&r?.from?.name===S?i(Y,{children:[i(cr,{draft:r,
set:l}),i(Js,{to:"config/tables",body:{edits:[uo(r)]},disabled:!fo(r),discard:()=>l(null),applied:()=>{l(null),a()}})]}):T?i("div",{class:"row",children:[i(de,{run:async()=>{(!(Object.keys(r?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${r?.from?.name}?`))&&l(ao(T))},children:"Settings"}),y("sink",T,"Its rows wait until it is back.")]}):n.data&&i(z,{children:"It is not in the cluster\
's configuration."})};return i(Y,{children:[i(ee,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&i("small",{children:"a draft, kept in this tab"}),children:i(gn,{
children:[i(ve,{text:(t.error??n.error)?.message}),t.data&&i(Uc,{draft:s,set:o,sinks:t.data.sinks.filter(S=>S.kind).map(S=>S.name),ownRules:d.map(S=>S.name),saved:a})]})}),i(ee,{title:"Rules",children:[
i(ae,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:k??[],empty:"There is no rule yet."}),i(gt,{missing:t.data?.missing})]}),i("div",{class:"columns",children:t.data?.sinks.
map(S=>i(Gc,{sink:S,changed:t.refresh,children:v(S.name)},S.name))})]})}var ur=200,Ol=["client","user","address"];function qc(){return i(Y,{children:[i(Ap,{}),i("div",{class:"columns",children:[i(Np,{}),i(Lp,{})]})]})}function Ap(){let[e,t]=B({client:"",username:"",address:"",
topic:""}),n=At(e),{data:s,error:o}=Me(n.topic?lt("access",n):null,5e3),r=(l,a)=>i(Ee,{label:l,value:e[a],set:u=>t({...e,[a]:u})});return i(ee,{title:"May this client do that?",aside:i("a",{href:De("c\
onfig"),children:"Change the rules"}),children:[i("div",{class:"row",children:[r("Topic or filter","topic"),r("Client identifier","client"),r("User","username"),r("Address","address")]}),i(ve,{text:o?.
message}),s?i("ul",{class:"verdicts",children:s.decisions.map(({action:l,allowed:a,reason:u,rule:f})=>i(Cn,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${l}:`,children:[u," ",f&&i("code",{children:f})]},
l))}):i(z,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function Np(){let{data:e,refresh:t}=Me(`users?limit=${ur}`,5e3),[n,s]=B(""),[o,r]=B(""),l=async()=>{await ie(
"POST","users",{name:n,password:o}),s(""),r(""),t()},a=u=>i(de,{confirm:`Remove ${u}?`,run:()=>ie("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return i(ee,{title:"Users on \
all nodes",children:[i("div",{class:"row",children:[i(Ee,{label:"Name",value:n,set:s}),i(Ee,{label:"Password",type:"password",value:o,set:r}),i(de,{primary:!0,disabled:!n||!o,run:l,children:"Add"})]}),
i(ae,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&i(z,{children:["These are the first ",ur,": ",i(
"code",{children:"rumormq users list"})," has all."]})]})}function Lp(){let{data:e,refresh:t}=Me(`bans?limit=${ur}`,5e3),[n,s]=B(Ol[0]),[o,r]=B(""),l=async()=>{await ie("POST","bans",{[n]:o}),r(""),t()},
a=u=>{let f=Ol.find(d=>u[d]!==null)??"client",p=u.until_ms?`for ${Te(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Pt(u.since_ms)}`;return[`${f} ${u[f]}`,[p,u.reason].filter(Boolean).join(": "),i(
de,{run:()=>ie("DELETE",lt("bans",{[f]:u[f]??""})).then(t),children:"Lift"},u[f])]};return i(ee,{title:"Bans",children:[i("div",{class:"row",children:[i("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Ol.map(u=>i("option",{children:u},u))}),i(Ee,{label:"To be banned",value:o,set:r}),i(de,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:l,children:"Ban"})]}),
i(ae,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&i(z,{children:["These are the first ",ur,": ",i("code",{children:"rumormq bans"})," has all."]})]})}var Rp=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function jc(){let{overview:e}=_e(),t=r=>i("span",{class:"names",children:r.map(l=>i(Ve,{name:l},l))}),n=e.differences.flatMap(({setting:r,values:l})=>l.map(([a,u])=>[i("code",{children:r}),
a,t(u)])),s=e.nodes.flatMap(({name:r,report:l})=>Object.entries(l?.bridges??{}).map(([a,u])=>[a,i(Je,{tone:u?"good":"warn",children:u?"working":"away or behind"}),i(Ve,{name:r})])),o=e.nodes.flatMap(({
name:r,report:l})=>l?.faults.map(a=>i(Cn,{tone:"bad",text:`${r}:`,children:a}))??[]);return i(Y,{children:[o.length>0&&i("ul",{class:"verdicts",children:o}),i("div",{class:"columns",children:[i(ee,{title:"\
Differences between nodes",children:i(ae,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),i(ee,{title:"Bridges",children:i(ae,{columns:["Bridge","State","Runs on"],
rows:s,empty:"No bridge runs."})})]}),i(ee,{title:"One configuration for all nodes",children:i(gn,{children:i($p,{})})})]})}function $p(){let{data:e,error:t,refresh:n}=Me("config",5e3),[s,o]=Kn("confi\
g");if(!e)return i(ve,{text:t?.message});let{revision:r,lost:l,overridden:a}=e,{text:u,base:f}=s??{text:r?.text??"",base:r?.id??""};return i(Y,{children:[i(z,{children:[r?`Revision ${r.id} by ${r.by},\
 ${Pt(r.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),l.map(p=>i("details",{children:[i("summary",{children:["The change b\
y ",p.by,", ",Pt(p.at_ms),", has lost against it"]}),i("pre",{children:p.text})]},p.id)),i(Ee,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:p=>o({text:p,base:f}),hint:Rp,
lines:18}),f!==(r?.id??"")&&i(ve,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),i(Js,{to:"config",body:{text:u,base:f},discard:s?()=>o(
null):void 0,applied:()=>{o(null),n()}})]})}function Qc({chosen:e,topics:t,listens:n}){let[s,o]=B(e),[r,l]=B(""),[a,u]=B(!1);Ro(()=>o(e),[e]);let f=At(s),p=t.get(f),d=async()=>{let{matched:g,acknowledged:k}=await ie("POST","publish",{topic:s,payload:r,
qos:1,retain:a});return k?g?"Published":"Published, but nobody subscribes":"Not acknowledged"},y=async()=>{await ie("DELETE",lt("retained",{topic:f})),t.delete(f)};return i(ee,{title:"One topic",aside:p?.
atMs&&i("small",{children:["last value ",Pt(p.atMs)]}),children:[i(Ee,{label:"Topic",value:s,set:o,hint:"Choose one in the tree, or type it"}),f&&i(Dp,{topic:f,known:p,listens:n},f),f&&i(Op,{topic:f}),
i(Ee,{label:"Payload",value:r,set:l,lines:2}),i("div",{class:"row",children:[i(de,{primary:!0,disabled:!s,run:d,children:"Publish"}),i("label",{class:"check",children:[i("input",{type:"checkbox",checked:a,
onChange:()=>u(!a)})," Retain"]}),p?.isRetained&&i(de,{confirm:`Clear the retained message of ${f}?`,run:y,children:"Clear the retained message"})]})]})}function Dp({topic:e,known:t,listens:n}){let{rights:s}=_e(),
[o,r]=B(!1),[l]=B([]),a=s.may_change&&!/[+#]/.test(e)&&(o||!t),{samples:u,error:f}=ar(a?[e]:[],n&&o),p=u[0];ht(()=>{p?.isLive&&Do(l,p.payload,Date.now())},[p]);let d=p?.payload??t?.payload,y=l.length>
1?l:t?.points??[],g=Object.keys(y.at(-1)?.[1]??{}),k=d?Kr(d).length:0;return i(Y,{children:[d&&i("pre",{children:d.isCut?`${d.text}\u2026`:Vi(d.text)}),d?.isCut&&i("div",{class:"row actions",children:[
i(z,{children:["These are the first ",U(p?_n:Ht)," bytes of ",hn(d.size),".",o&&!p&&" The next message comes whole."]}),!o&&!p&&i(de,{run:async()=>r(!0),children:"Get more of it"})]}),i(ve,{text:f}),y.
length>1?i("div",{class:"charts",children:g.map(v=>i(Ln,{title:v,times:y.map(([S])=>S),series:[{name:"",colour:"accent",values:y.map(([,S])=>S[v]??null)}],format:Wi,isMeasured:!0},v))}):k>0&&t&&i(z,{children:"\
A plot begins with its next value."}),y.length>1&&k>6&&i(z,{children:["These are the first ",6," of its ",k," numbers."]})]})}function Op({topic:e}){let{data:t,error:n}=Me(lt("match",{topic:e})),s=Me(
lt("search",{text:e,limit:12}),1e4).data,o=r=>({filter:l,nodes:a})=>[i("code",{children:l}),i("span",{class:"names",children:[a.map(u=>i(Ve,{name:u},u)),r&&i(Je,{tone:"warn",children:"waits"})]})];return i(
Y,{children:[i("h3",{children:"A publish would reach"}),i(ve,{text:n?.message}),t&&i(ae,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: no filter\
 matches it."}),i("p",{class:"names",children:[s?.clients.length?i("small",{children:"Clients:"}):null,s?.clients.map(({client:r})=>i("a",{href:De("clients",r),children:r},r)),s?.more&&"and more"]})]})}var Zc=100;function Il({entries:e,prefix:t,chosen:n,isOpen:s}){let[o,r]=B(Zc),l=[...Map.groupBy(e,([a])=>a.slice(t.length).split("/",1)[0]??"")];return l.sort(([a],[u])=>a<u?-1:1),i("ul",{class:"tree",
children:[l.slice(0,o).map(([a,u])=>i(Ip,{level:a,entries:u,prefix:t,chosen:n,isOpen:s},a)),l.length>o&&i("li",{children:i("button",{type:"button",onClick:()=>r(o+Zc),children:i("small",{children:["an\
d ",U(l.length-o)," more"]})})})]})}function Ip({level:e,entries:t,prefix:n,chosen:s,isOpen:o}){let r=t.length===1&&t[0]?.[0]||n+e,[l,a]=B(),u=l??(o&&n.length<200||s.startsWith(`${r}/`)),f=t.find(([y])=>y===
r)?.[1],p=t.filter(([y])=>y!==r),d=i("b",{children:r.slice(n.length)||"(empty)"});return i("li",{children:[f&&i("a",{href:De("topics",r),"aria-current":r===s,children:[d,i("code",{class:f.count>0?"fre\
sh":void 0,children:dn(f.payload?.text??"",120)},f.count),f.isRetained&&i("small",{children:"retained"})]}),p.length>0&&i("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[d,i("sma\
ll",{children:He(p.length,"topic")})]}),p.length>0&&u&&i(Il,{entries:p,prefix:`${r}/`,chosen:s,isOpen:o})]})}function eu({topic:e}){let{overview:t,rights:n}=_e(),[s,o]=Kn("filter"),[r,l]=B(""),[a,u]=[At(s)||"#",At(r).trim()],[f,p]=B(n.may_change&&rn(t).length===1),{topics:d,latest:y,gaps:g,missing:k,error:v}=Io(
a,f,u),S=[...d].filter(([b])=>qn(b,u)),T=y.filter(b=>qn(b.topic??"",u)).map(b=>[i("time",{children:Gn(b.at_ms)}),i("a",{href:De("topics",b.topic),children:b.topic}),i(an,{...Kt(b,Ht)},b.number)]);return i(
"div",{class:"columns",children:[i(ee,{title:"Topics",aside:i("small",{children:[He(S.length,"topic")," ",u?"found":"seen"]}),children:[i("div",{class:"row",children:[i(Ee,{label:"Search",value:r,set:l,
hint:"A part of a topic"}),i(Ee,{label:"Filter",value:s??"#",set:o,hint:"#"}),i(de,{run:async()=>p(!f),children:f?"Pause":"Subscribe"})]}),i(ve,{text:v}),g.length>0&&i(z,{children:[g.join(" ")," A sea\
rch or a filter finds others."]}),i(gt,{missing:k}),S.length===0&&i(z,{children:u?"No topic that is retained or was seen has this text.":"Nothing is published or retained here yet."}),i(Il,{entries:S,
prefix:"",chosen:e,isOpen:S.length<=60}),a==="#"&&i(z,{children:["# leaves out the topics that begin with $.",i("button",{type:"button",class:"link",onClick:()=>o("$SYS/#"),children:"Show $SYS/#"})]})]}),
i("div",{class:"page",children:[i(Qc,{chosen:e,topics:d,listens:f}),i(ee,{title:"Latest messages",children:i(gn,{children:i(ae,{columns:["Time","Topic","Payload"],rows:T,empty:f?"None has come yet.":"\
Subscribe to see them."})})})]})]})}var Fp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["edges","Edges","M9 3h6v5H9zM3 \
16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 \
4 2 2 0 000-4"]],tu={sinks:"rules",config:"config",bridges:"config",edges:"edges"};function Bp(){let[e,t]=zi(),n=vt(void 0),s=vt(null),{data:o,error:r,refresh:l}=Ct("overview",1e3,async()=>(n.current=
Xi(n.current,await ie("GET","overview?wait_ms=100")),n.current)),a=Me(o?"rights":null,3e4);ht(()=>{o&&s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),ht(()=>{document.title=
`${r||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,r]);let u=e==="token"||r?.status===401;return i(Y,{children:[i("nav",{"aria-label":"Pages",children:[i("a",{
class:"brand",href:"#/",children:["RumorMQ",o&&i("small",{children:["seen from ",Ge(o.overview.node)]})]}),Fp.map(([f,p,d])=>i("a",{href:De(f),"aria-current":f===(e==="nodes"?"":e)?"page":void 0,children:[
i("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:i("path",{d})}),p]},f)),a.data&&i("a",{class:"rights",href:De("token"),children:a.data.may_change?"Admin":"Guest: give a token"})]}),i("main",
{ref:s,tabIndex:-1,children:[i(Jp,{overview:o?.overview,error:r,isWhole:e===""}),u&&i(Wp,{rights:a.data,error:r,changed:()=>{l(),a.refresh()}}),!u&&o&&a.data&&i(Xr.Provider,{value:{...o,rights:a.data},
children:i("div",{class:r?"page stale":"page",children:i(Hp,{page:e,subject:t})})})]})]})}function Hp({page:e,subject:t}){switch(e){case"nodes":return i(Bc,{name:t},t);case"clients":return t?i(ea,{id:t},
t):i(Zi,{});case"topics":return i(eu,{topic:t});case"rules":return i(Kc,{});case"edges":return i(Jc,{});case"access":return i(qc,{});case"config":return i(jc,{});default:return i(Fc,{})}}function Jp({
overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],r=!t&&!s&&e?.nodes.every(f=>f.report),l=s?.critical||t?.status===0?"bad":s?"warn":r?"good":"plain",a=t?.status===401?"This cluster asks \
for a token.":t?.message??e?.summary??"Asking the node\u2026",u=f=>i(Y,{children:[f.advice.split("`").map((p,d)=>d%2?i("code",{children:p}):p)," ",tu[f.subject]&&i("a",{href:De(tu[f.subject]??""),children:"\
Look into it"})]});return i("header",{class:`banner ${l} ${n?"":"small"}`,children:[i("h1",{"aria-live":"polite",children:a}),t?.status===0&&i("p",{children:"The data below is from before. Check the n\
ode, or open the console of another one."}),s&&n&&i("p",{children:u(s)}),o.length>0&&n&&i("details",{children:[i("summary",{children:[o.length," more"]}),i("ul",{class:"verdicts",children:o.map(f=>i(Cn,
{tone:f.critical?"bad":"warn",text:f.text,children:u(f)}))})]})]})}function Wp({rights:e,error:t,changed:n}){let[s,o]=B(""),r=l=>{xs.set(l),o(""),n()};return i(ee,{title:"Token",children:[i(z,{children:[
e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ","A token stays in this tab."]}),i("form",{class:"row",onSubmit:l=>{l.preventDefault(),r(
s)},children:[i(Ee,{label:"Token",type:"password",value:s,set:o}),i("button",{type:"submit",class:"primary",children:"Use it"}),xs.get()&&i("button",{type:"button",onClick:()=>r(""),children:"Forget i\
t"})]}),i(ve,{text:xs.get()&&(t?.message??e?.reason)})]})}Mi(i(Bp,{}),document.getElementById("console")??document.body);
