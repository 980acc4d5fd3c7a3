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
var de,hl,Du,Mn,$r,Po,gl,xo,_l,Ir,Dr,yl,js=Symbol.for("pv"),Co={},Ao=[],Ou=/^m(i|n|o|s|text|space)$/,wl=Array.isArray,bl=Ao.slice,Un=Object.assign;function Xn(e){e&&e.parentNode&&e.remove()}function To(e,t,n,s,o){var r={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:js,__v:o||++hl,__i:-1,__u:0};return!o&&de.vnode&&de.vnode(r),r}function G(e){return e.children}function Mo(e,t){this.props=e,this.context=t,this.__g=0}function Gn(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Gn(e.__,e.__i+1)}function Or(e){(8&e.__g||(e.__g|=8,Mn.push(e),Po++))&&$r==de.debounceRendering||(($r=de.debounceRendering)||queueMicrotask)(vl)}function vl(){
try{for(var e,t,n,s,o,r,i,a=1;Mn.length;)if(de.__k&&de.__k(),Mn.length>a&&Mn.sort(gl),e=Mn.shift(),a=Mn.length,e&&8&e.__g&&(o=e.__P)&&(s=(t=e.__v).__e,r=[],i=[],(n=Un({constructor:js},t)).__v=t.__v+1,
de.vnode&&de.vnode(n),Fr(o,n,t,e.__n,o.namespaceURI,32&t.__u?[s]:null,r,s||Gn(t),32&t.__u,i),n.__v=t.__v,n.__.__k[n.__i]=n,Tl(r,n,i),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(u){return u&&(n.__e=u.__e)})}finally{(Po=Mn.length)&&($r||queueMicrotask)(vl)}}function Sl(e,t,n,s,o,r,i,a,u,f,p){var d,y,g,k,v,S,T,b=s.__k||Ao;for(wl(t)||(t=[t]),u=Iu(n,t,b,u,
S=t.length),d=0;d<S;d++)(g=n.__k[d])!=null&&(y=~g.__i&&b[g.__i]||Co,g.__i=d,T=Fr(e,g,y,o,r,i,a,u,f,p),k=g.__e,(y.ref!=g.ref||8&y.__u)&&(y.ref&&Br(y.ref,null,g,y),g.ref&&p.push(g.ref,g.__c||k,g)),v=v||
k,!(4&g.__u)||g.__v&&u&&u==y.__e&&typeof g.type=="function"?typeof g.type=="function"&&T!==void 0?u=T:k&&(u=k.nextSibling):u=kl(g,u,e,!y.__v),y.__&&(y.__=y.__e=null),g.__u&=-21);return n.__e=v,u}function Iu(e,t,n,s,o){
var r,i,a,u,f,p,d,y,g,k=n.length,v=k,S=0,T=0,b=e.__k=Array(o);for(r=0;r<o;r++)(i=t[r])!=null&&typeof i!="boolean"&&typeof i!="function"?(typeof i!="object"||i.constructor===String?i=b[r]=To(null,i):wl(
i)?i=b[r]=To(G,{children:i}):i.constructor===js&&i.__b?i=b[r]=To(i.type,i.props,i.key,i.ref,i.__v):b[r]=i,u=r+S,i.__=e,i.__b=e.__b+1,a=null,~(f=i.__i=Fu(i,n,u,v))&&(v--,(a=n[f])&&(a.__u|=2)),a&&a.__v?
(i.__u|=16,f==u-1?S--:f==u+1?S++:f!=u&&(f>u?S--:S++,T=1)):(~f||(o>k?S--:o<k&&S++),typeof i.type!="function"&&(i.__u|=4))):b[r]=null;if(T){for(p=[],d=[],r=0;r<o;r++)if((i=b[r])&&16&i.__u){for(S=0,y=p.length;S<
y;)p[g=S+y>>1]<i.__i?S=g+1:y=g;p[S]=i.__i,d[r]=S+1}for(S=p.length;r--;)d[r]&&(d[r]==S?S--:b[r].__u|=4)}if(v)for(r=0;r<k;r++)!(a=n[r])||2&a.__u||(a.__e==s&&(s=Gn(a)),Jr(a,a));return s}function kl(e,t,n,s){
var o,r,i,a,u;if(typeof e.type=="function"){if(e.props.__P)return t;if(o=e.__k)for(r=0;r<o.length;r++)(i=o[r])&&(i.__=e,t=kl(i,t,n,!1));return t}for(t&&!t.parentNode&&(t=Gn(e))&&!t.parentNode&&(t=null),
a=e.__e,u=t;u&&u.nodeType==8;)u=u.nextSibling;for(a!=u&&(!s&&n.moveBefore&&a.parentNode?n.moveBefore(a,t):n.insertBefore(a,t||null)),t=a;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function Fu(e,t,n,s){var o,r=e.key,i=e.type,a=t[n],u=a&&!(2&a.__u);if(a===null&&r==null||u&&r==a.key&&i==a.type)return n;if(s>(u?1:0)){for(o=n-1;o>=0;o--)if((a=t[o])&&!(2&a.__u)&&r==a.key&&i==a.type)return o;
for(o=n+1;o<t.length;o++)if((a=t[o])&&!(2&a.__u)&&r==a.key&&i==a.type)return o}return-1}function dl(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function ko(e,t,n,s,o){var r,i;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||dl(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||dl(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(i=Dr[t]||(Dr[t]=Bu(t)),(e.__a||(e.__a={}))[t]=Ir,r=t!=(t=t.replace(_l,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,i,r):e.removeEventListener(t,i,r));else{if(o=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function Bu(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[xo]==null)t[xo]=Ir++;else if(t[xo]<this.__a[e])return;return n(de.event?
de.event(t):t)}}}function Fr(e,t,n,s,o,r,i,a,u,f){var p,d,y,g,k,v,S,T,b,P,M,I,L,Z,K,ne,U,N,q=t.type;if(t.constructor!==js)return null;128&n.__u&&(u=32&n.__u,p=n.__c.__z)&&(t.__u|=u,d=r=[],p.nodeType==
8?a=Eo(p,r):r.push(p),a=r[0]||a),(p=de.__b)&&p(t);e:if(typeof q=="function"){y=i.length;try{if(T=t.props,b=(p=q.prototype)&&p.render,P=(p=q.contextType)&&s[p.__c],M=p?P?P.props.value:p.__:s,(g=n.__c)?
(t.__c=g,2&g.__g&&(g.__g|=1)):(b?t.__c=g=new q(T,M):(t.__c=g=new Mo(T,M),g.constructor=q,g.render=Hu),P&&P.sub(g),g.state||(g.state={}),g.__n=s,g.__g|=8,g.__h=[],g.__k=[]),b&&(g.__s||(g.__s=g.state),q.
getDerivedStateFromProps&&(g.__s==g.state&&(g.__s=Un({},g.__s)),Un(g.__s,q.getDerivedStateFromProps(T,g.__s)))),k=g.props,v=g.state,g.__v=t,n.__c){if(T!==k&&b&&!q.getDerivedStateFromProps&&g.componentWillReceiveProps&&
g.componentWillReceiveProps(T,M),t.__v==n.__v&&!(8&g.__g)||!(4&g.__g)&&g.shouldComponentUpdate&&g.shouldComponentUpdate(T,g.__s,M)===!1){t.__v!=n.__v&&(g.props=T,g.state=g.__s,g.__g&=-9),t.__e=n.__e,t.
__k=n.__k,t.__k.some(function($){$&&($.__=t)}),Ao.push.apply(g.__h,g.__k),g.__k=[],g.__h.length&&i.push(g),a=Gn(n);break e}g.componentWillUpdate&&g.componentWillUpdate(T,g.__s,M),b&&g.componentDidUpdate&&
g.__h.push(function(){g.componentDidUpdate(k,v,S)})}else b&&!q.getDerivedStateFromProps&&g.componentWillMount&&g.componentWillMount(),b&&g.componentDidMount&&g.__h.push(g.componentDidMount);g.context=
M,g.props=T,g.__P=e,g.__g&=-5,I=de.__r,L=b?1:25;do g.__g&=-9,I&&I(t),p=g.render(g.props,g.state=g.__s,g.context);while(8&g.__g&&--L);b&&(Ao.push.apply(g.__h,g.__k),g.__k=[]),g.state=g.__s,g.getChildContext&&
(s=Un({},s,g.getChildContext())),b&&n.__c&&g.getSnapshotBeforeUpdate&&(S=g.getSnapshotBeforeUpdate(k,v)),Z=p&&p.type===G&&p.key==null?p.props.children:p,T.__P&&(p=a,o=(e=T.__P).namespaceURI,u=r=null,n.
props&&n.props.__P!=e&&(n.__k.some(function($){$&&Jr($,$)}),n.__k=null),a=n.__k&&Gn(n,0)),a=Sl(e,Z,t,n,s,o,r,i,a,u,f),T.__P&&(t.__e=null,a=p),t.__u&=-161,d&&d.some(Xn),g.__h.length&&i.push(g),1&g.__g&&
(g.__g&=-4)}catch($){if(i.length=y,t.__v=null,u||r)if($&&$.then){if(t.__u|=128|u,r){for(~(U=r.indexOf(a||void 0))||(U=r.length);(N=r[U-1])&&N.nodeType==8;)U--;for(;U<r.length;U++)if(N=r[U])if(r[U]=null,
K){if(N==ne)break}else{if(N.nodeType!=8)break;N.data.startsWith("$s")&&(ne=Eo(K=N))}}if(!K){for(;a&&a.nodeType==8&&a.nextSibling;)a=a.nextSibling;K=a}(p=Eo(K=t.__c.__z||(t.__c.__z=K)))?(t.__e=K,a=p):t.
__e=a,a=a&&a.nextSibling}else r&&r.some(Xn);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(Y){Y&&(Y.__=t)}),$&&$.then||xl(t),(p=n.__c)&&p.__v!=t&&((t.__c=p).__v=t),de.__e($,t,n)}}else a=
t.__e=Ju(n.__e,t,n,s,o,r,i,u,f,e);return(p=de.diffed)&&p(t),a}function Eo(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.
data.startsWith("/$s")&&!--n)return e}t&&t.push(e)}}function xl(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(xl))}function Tl(e,t,n){for(var s=0;s<n.length;)Br(n[s++],n[s++],n[s++]);de.__c&&de.__c(t,
e),e.some(function(o){try{e=o.__h,o.__h=[],e.some(function(r){r.call(o)})}catch(r){de.__e(r,o.__v)}})}function Ju(e,t,n,s,o,r,i,a,u,f){var p,d,y,g,k,v,S,T,b=n.props||Co,P=t.props,M=t.type;if(M=="svg"?
o="http://www.w3.org/2000/svg":M=="math"?o="http://www.w3.org/1998/Math/MathML":o||(o="http://www.w3.org/1999/xhtml"),r){for(p=0;p<r.length;p++)if((k=r[p])&&(M?k.localName==M:k.nodeType==3)){e=k,r[p]=
null;break}}if(!e){if(T=f.ownerDocument||document,!M)return T.createTextNode(P);e=T.createElementNS(o,M,P.is?P:f),a&&(de.__m&&de.__m(t,r),a=!1),r=null}if(M){if(f=M=="template"&&e.content||e,r=M=="text\
area"&&P.defaultValue!=null?null:r&&bl.call(f.childNodes),!a&&r)for(b={},p=0;p<e.attributes.length;p++)b[(k=e.attributes[p]).name]=k.value;for(p in b)k=b[p],p=="dangerouslySetInnerHTML"?y=k:p=="childr\
en"||p in P||p=="value"&&"defaultValue"in P||p=="checked"&&"defaultChecked"in P||ko(e,p,null,k,o);for(p in P)k=P[p],p=="children"?g=k:p=="dangerouslySetInnerHTML"?d=k:p=="value"?v=k:p=="checked"?S=k:a&&
typeof k!="function"||b[p]===k||ko(e,p,k,b[p],o);d?(a||y&&(d.__html==y.__html||d.__html==e.innerHTML)||(e.innerHTML=d.__html),t.__k=[]):(y&&(e.textContent=""),(M=="foreignObject"||o=="http://www.w3.or\
g/1998/Math/MathML"&&Ou.test(M))&&(o="http://www.w3.org/1999/xhtml"),Sl(f,g,t,n,s,o,r,i,r?r[0]:n.__k&&Gn(n,0),a,u),r&&r.some(Xn)),a&&M!="textarea"||(p="value",M=="progress"&&v==null?e.removeAttribute(
p):v==null||v===e[p]&&(M!="progress"||v)||ko(e,p,v,b[p],o),p="checked",S!=null&&S!=e[p]&&ko(e,p,S,b[p],o))}else b===P||a&&e.data==P||(e.data=P);return e}function Br(e,t,n,s){try{typeof e=="function"?t?
t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(o){de.__e(o,n)}}function Jr(e,t,n){var s,o,r,i;if(de.unmount&&de.unmount(e),!(s=e.ref)||s.
current&&s.current!=e.__e||Br(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(a){de.__e(a,t)}s.__P=s.__n=null}if(s=e.__k)for(i=0;i<s.length;i++)s[i]&&Jr(s[i],t,typeof e.
type!="function"||n&&!e.props.__P);n||((s=e.__c)&&(s=s.__z)&&(o=Eo(s,r=[]))&&(s==e.__e&&r.some(Xn),Xn(o),Xn(s)),Xn(e.__e)),e.__e=e.__c=e.__=null}function Hu(e,t,n){return this.constructor(e,n)}function Ml(e,t){
var n,s,o,r;de.__&&de.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=To(G,{children:[e]}),o=[],r=[],Fr(t,t.__k,s||Co,Co,t.namespaceURI,s?null:t.firstChild?bl.call(t.childNodes):
null,o,s?s.__e:t.firstChild,n,r),Tl(o,t.__k,r),t.__k.props.children=null}function El(e){function t(n){var s,o;return this.getChildContext||(s=new Set,(o={})[t.__c]=this,this.getChildContext=function(){return o},this.shouldComponentUpdate=function(r){this.props.value!=r.value&&
s.forEach(function(i){i.__g|=4,Or(i)})},this.sub=function(r){s.add(r);var i=r.componentWillUnmount;r.componentWillUnmount=function(){s.delete(r),i&&i.call(r)}}),n.children}return t.__c="__cC"+yl++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}de={__e:function(e,t,n,s){for(var o,r,i;t=t.__;)if((o=t.__c)&&(t=o.__v)&&!(1&o.__g)){o.__g|=4;try{if((i=(r=o.constructor)&&r.getDerivedStateFromError)&&o.setState(r.getDerivedStateFromError(e)),o.componentDidCatch&&
(o.componentDidCatch(e,s||{}),i=1),i&&8&o.__g)return void(o.__g|=2)}catch(a){e=a}}throw Po=0,e}},hl=0,Du=function(e){return e!=null&&e.constructor===js},Mo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=Un({},this.state)),typeof e=="function"&&(e=e(Un({},n),this.props)),e&&(Un(n,e),this.__v&&(t&&this.__k.push(t),Or(this)))},Mo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Or(this))},Mo.prototype.render=G,Mn=[],Po=0,gl=function(e,t){return e.__v.__b-t.__v.__b},xo=Symbol(),_l=/(PointerCapture)$|Capture$/i,Ir=0,Dr={},yl=0;var Dl,ht,Pl,Hr=Object.is,No=0,Ol=[],Lo=[],nt=de,Cl=nt.__r,Al=nt.diffed,Nl=nt.__c,Ll=nt.unmount;function Qs(e){var t=Dl++;nt.__h&&nt.__h(ht,t,No||e),No=0;var n=ht.__H||(ht.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function B(e){return No=1,Wu(Bl,e)}function Wu(e,t,n){var s,o=Qs(2);return o.t=e,o.__c||(o.__=[n?n(t):Bl(void 0,t),function(r){var i=(o.__N||o.__)[0],a=o.t(i,r);Hr(i,a)||(o.__N=[a,
o.__[1]],o.__c.setState({}))}],o.__c=ht,ht.__f||(ht.__f=!0,ht.shouldComponentUpdate=(s=ht.shouldComponentUpdate,function(r,i,a){var u=this.__H;if(!u)return!0;var f=!1,p=this.props!=r;if(u.__.some(function(y){
y.__N&&(f=!0,Hr(y.__[0],y.__N[0])||(p=!0))}),s){var d=s.call(this,r,i,a);return f?d||p:d}return!f||p}))),o.__}function gt(e,t){var n=Qs(3);!nt.__s&&Vr(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,ht.__H.__h.push(
n))}function Ro(e,t){var n=Qs(4);!nt.__s&&Vr(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,ht.__h.push(n))}function vt(e){return No=5,En(function(){return{current:e}},[])}function En(e,t){var n=Qs(7);return Vr(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Il(e){var t=ht.context[e.__c],n=Qs(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(ht)),t.props.value):e.__}function Fl(e){for(var t,n=[],s=function(){try{Ys(t)}catch(o){e?nt.__e(o,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw o},n.push(t))}};t=Lo.shift();)s();Lo=n}function Vu(){var e;do for(Fl(1);e=Ol.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Ys),t.__h.some(Wr),t.__h=[]}catch(n){t.__h=[],nt.__e(n,e.__v)}}while(Lo.length)}nt.__k=Fl,nt.__r=function(e){Cl&&Cl(e);var t=e.__c,n=t.__H;n&&(ht==t?t.__h=[]:(n.
__h.some(Ys),n.__h.some(Wr)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),ht=t,Dl=0},nt.diffed=function(e){Al&&Al(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&$l(Ol.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),ht=null},nt.__c=function(e,t){t.some(function(n){try{n.__h.some(Ys),n.__h=n.__h.filter(function(s){return!s.__||Wr(s)})}catch(s){n.__h=[function(){throw s}]}}),
Nl&&Nl(e,t)},nt.unmount=function(e){Ll&&Ll(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(o){try{if(o.__P&&o.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}o.__P=n,$l(
Lo.push(o))}else Ys(o)}catch(r){t=r}}),s.__H=void 0,t&&nt.__e(t,s.__v))};var Rl=typeof requestAnimationFrame=="function";function zu(e){var t=function(){clearTimeout(n),Rl&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Rl&&requestAnimationFrame(t)}function $l(e){e!=1&&Pl==nt.requestAnimationFrame||((Pl=nt.requestAnimationFrame)||zu)(Vu)}function Ys(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function Wr(e){e.__c=e.__()}function Vr(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!Hr(n,e[s])})}function Bl(e,t){return typeof t=="function"?t(e):t}var xs=class extends Error{constructor(n,s){super(s);this.status=n}status},Ts={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function it(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,o])=>[s,String(o)]))}`}async function Jl(e,t,n,s){let o={"Content-Type":"application/json"};Ts.get()&&(o.Authorization=
`Bearer ${Ts.get()}`);let r={method:e,headers:o,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},i=await fetch(`api/v1/${t}`,r).catch(()=>{throw new xs(0,"The node does not answer.")});if(i.
ok)return i;let a=await i.json().catch(()=>{});throw a?.error?new xs(i.status,a.error):i.status>=502?new xs(0,"The node does not answer its proxy."):new xs(i.status,`A proxy refuses this with status ${i.
status}.`)}async function ie(e,t,n){return(await Jl(e,t,n)).json()}async function Hl(e,t,n,s){let o=(await Jl("POST",e,t,n)).body?.pipeThrough(new TextDecoderStream).getReader(),r="";for(let i=await o?.
read();i&&!i.done;i=await o?.read()){let a=(r+i.value).split(`

`);r=a.pop()??"";for(let u of a){let[,f,p]=/^event: (\w+)\ndata: (.*)$/s.exec(u)??[];f&&p&&s(f,JSON.parse(p))}}}var Xu=new Intl.NumberFormat("en"),Uu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),Gu=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),He=e=>e.
reduce((t,n)=>t+n,0),V=e=>Xu.format(Math.round(e)),st=e=>Uu.format(e<10?Math.round(e*10)/10:Math.round(e)),Ms=e=>`${Math.round(100*e)} %`,Wl=e=>Gu.format(e),hn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:
e,Fe=(e,t)=>`${V(e)} ${t}${e===1?"":"s"}`,gn=e=>e<1e3?`${Math.round(e)} B`:`${st(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,Kn=e=>new Date(e).toLocaleTimeString("en-GB"),Pt=e=>`${be(Math.max(
1e3,Date.now()-e))} ago`;function be(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[n,s]=t.find(([o])=>e>=2*o)??[1,"ms"];return`${st(s==="s"?Math.round(e/1e3):s==="ms"?e:Math.round(e/n))}\
 ${s}`}function Ge(e){let[t=e,n=e]=e.split("@");return t==="rumormq"?n:t}function Pn(e){let t=e.slice(0,5).map(Ge).join(", ");return e.length>5?`${t} and ${Fe(e.length-5,"other")}`:t}function Vl(e){try{
let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var zr=e=>new Promise(t=>setTimeout(t,e));function Ct(e,t,n){let[s,o]=B({}),[r,i]=B(0);return gt(()=>{let a=e!==null;return(async()=>{for(;a;)document.hidden||await n().then(u=>a&&o({data:u}),u=>a&&o(
f=>({data:u.status?void 0:f.data,error:u}))),await zr(document.hidden?500:typeof t=="number"?t:t())})(),()=>{a=!1}},[e,r]),{...e===null?{}:s,refresh:()=>i(a=>a+1)}}function ve(e,t=2e3){return Ct(e,t,()=>ie(
"GET",e??""))}function At(e){let[t,n]=B(e);return gt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function qn(e){let t=`${location.pathname} ${e}`,[n,s]=B(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[n,r=>{s(r),sessionStorage.setItem(t,JSON.stringify(r))}]}function Es(e,t){let[n,s]=B(""),[o,r]=B(0),[i,a]=B([]),u=vt(t);u.current=t,gt(()=>{if(s(""),r(0),a([]),!e)return;let p=new AbortController,
d=[],y=0,g=setInterval(()=>{d.length>0&&u.current(d.splice(0)),r(y)},250),k=(v,S)=>{if(v==="trace"&&s(""),(v==="trace"||v==="missing")&&a(S.missing??[]),v!=="event")return;let T=S;T.event==="lost"?y+=
Number(T.details?.events??1):d.length<5e3?d.push(T):y+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await Hl("trace?scope=cluster",{...e,seconds:120},p.signal,k).catch(async v=>{p.signal.
aborted||s(v.message),await zr(3e3)}),await zr(200)})(),()=>{p.abort(),clearInterval(g)}},[JSON.stringify(e)]);let f=[o>0&&`The trace has left out ${Fe(o,"event")} that came too fast.`,i.length>0&&`Th\
e trace has nothing from ${Pn(i.map(({node:p})=>p))}.`];return n||f.filter(Boolean).join(" ")}function zl(){let[e,t]=B(location.hash);Ro(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var Te=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function $o(){let e=vt(null),[t,n]=B(0);
return gt(()=>{let s=new ResizeObserver(([o])=>n(Math.floor(o?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var Xr=El(null);function _e(){let e=Il(Xr);if(!e)throw new Error("a page is shown before the first answer");return e}var St=e=>e.state==="dead"||e.state==="stopped",Ps=e=>e.flatMap(t=>t.report??[]),an=e=>[
...new Set(e.nodes.map(t=>t.site))].sort();function Xl(e,t){let n=new Map(e?.overview.nodes.map(o=>[o.name,o.report])),s=new Map;for(let{name:o,report:r}of t.nodes){let i=n.get(o);if(!r||i?.stats.incarnation!==
r.stats.incarnation)continue;let a=r.stats.uptime_seconds>i.stats.uptime_seconds?Ku(i,r):e?.rates.get(o);a&&s.set(o,a)}return{overview:t,rates:s}}function Ku(e,t){let n=t.stats.uptime_seconds-e.stats.
uptime_seconds,s=i=>Math.max(0,(i(t)??0)-(i(e)??1/0))/n,o=i=>s(a=>a.stats.peers.find(u=>u.node===i)?.sent_total),r=i=>s(a=>He(a.sites.filter(u=>u.name===i).map(u=>u.sent_bytes+u.received_bytes)));return{
received:s(i=>He(i.stats.received_total)),delivered:s(i=>He(i.stats.delivered_total)),sent:new Map(t.stats.peers.map(i=>[i.node,o(i.node)])),lines:new Map(t.sites.map(i=>[i.name,r(i.name)])),filling:s(
i=>i.budget_used)}}var qu=Symbol.for("pv"),ju=0;function l(e,t,n,s,o,r){t||(t={});var i,a,u=t;if("ref"in u&&typeof e!="function")for(a in u={},t)a=="ref"?i=t[a]:u[a]=t[a];var f={type:e,props:u,key:n,ref:i,__k:null,__:null,__b:0,__e:null,__c:null,constructor:qu,
__v:--ju,__i:-1,__u:0};return(o||r)&&(f.__source=o,f.__self=r),de.vnode&&de.vnode(f),f}function Q({title:e,aside:t,children:n}){return l("section",{class:"card",children:[l("header",{children:[l("h2",{children:e}),t]}),n]})}function Ce({tone:e,children:t}){return l("span",{class:`badge ${e}`,
children:t})}function J({children:e}){return l("p",{class:"note",children:e})}function ye({text:e}){return e?l("p",{class:"problem",role:"alert",children:e}):null}function Cn({tone:e,text:t,children:n}){
return l("li",{class:`verdict ${e}`,children:[l("strong",{children:t})," ",n]})}function cn({large:e,of:t}){return l("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>l("div",{children:[l("dt",{
children:n}),l("dd",{children:s??"\u2013"})]},n))})}function ce({columns:e,rows:t,empty:n}){if(t.length===0)return l(J,{children:n});let s=e.map(o=>({title:o.replace(/^#/,""),kind:o.startsWith("#")?"n\
umber":void 0}));return l("table",{children:[l("thead",{children:l("tr",{children:s.map(({title:o,kind:r})=>l("th",{class:r,children:o},o))})}),l("tbody",{children:t.map(o=>l("tr",{children:s.map(({title:r,
kind:i},a)=>l("td",{class:i,"data-title":r,children:l("span",{children:o[a]??"\u2013"})},r))}))})]})}var Ul=e=>`field-${e.toLowerCase().replace(/\W+/g,"-")}`;function xe({label:e,name:t,value:n,set:s,
hint:o,type:r,lines:i,isWide:a}){let u=Ul(t??e),f={id:u,value:n,placeholder:o,spellcheck:!1,autocapitalize:"off",autocomplete:"off"},p=d=>s(d.target.value);return l("div",{class:a||i?"field wide":"fie\
ld",children:[l("label",{for:u,children:e}),i?l("textarea",{...f,rows:i,onInput:p}):r?l("input",{...f,type:"password",onInput:p}):l("input",{...f,onInput:p})]})}function Ur({label:e,name:t,value:n,set:s,
options:o}){let r=Ul(t??e);return l("div",{class:"field",children:[l("label",{for:r,children:e}),l("select",{id:r,value:n,onInput:i=>s(i.currentTarget.value),children:[o.every(([i])=>i!==n)&&l("option",
{children:n}),o.map(([i,a])=>l("option",{value:i,children:a},i))]})]})}function re({run:e,confirm:t,primary:n,disabled:s,children:o}){let{rights:r}=_e(),[i,a]=B({}),u=()=>{t&&!window.confirm(t)||(a({busy:!0}),
e().then(f=>a(typeof f=="string"?{said:f}:{}),f=>a({error:f.message})))};return l(G,{children:[l("button",{type:"button",class:n?"primary":t&&"danger",disabled:s||i.busy||!r.may_change,onClick:u,children:o}),
i.busy&&l("output",{class:"late",children:"Waiting for the answer\u2026"}),i.said&&l("output",{children:i.said}),l(ye,{text:i.error})]})}function jt({children:e}){return _e().rights.may_change?e:l(J,{
children:[l("a",{href:Te("token"),children:"Give the admin token"})," to see this."]})}function Ve({name:e}){return l("a",{href:Te("nodes",e),title:e,children:Ge(e)})}function lt({missing:e}){return e?.
length?l(J,{children:["No answer from ",Pn(e.map(({node:t})=>t)),"."]}):null}var Ht=1e3,_n=65536,Gl=200;function Nt(e,t){let n=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:n,isCut:n>t}}function Wt({text:e,size:t,isCut:n}){let[s,o]=B(!1),r=e.
length>Gl;return l(G,{children:[l("code",{children:s?e:hn(e,Gl)}),n&&t&&(s||!r)&&l("small",{children:[" \u2026 cut: the whole has ",gn(t)]}),r&&l("button",{type:"button",class:"link","aria-expanded":s,
onClick:()=>o(!s),children:s?"less":t?`more of ${gn(t)}`:"more"})]})}var Gr=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),Kl=e=>Gr(e)[0]==="$SYS",jn=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function Yn(e,t){let[n,s]=[Gr(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let o=n.indexOf("#"),r=o<0?n:n.slice(0,o);return(o<0?s.length===r.length:s.length>=r.length)&&r.every((i,a)=>i==="+"||i===s[a])}function ql(e,t){let n=o=>{
let r=o.split("/"),i=Gr(e).map((a,u)=>a==="#"?r.slice(u).join("/"):a==="+"?r[u]??"":a);return Yu(i.join("/").toLowerCase().slice(0,100),o.toLowerCase().slice(0,100))},[s]=t.map(o=>({topic:o,edits:n(o)})).
sort((o,r)=>o.edits-r.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function Yu(e,t){let n=Array.from({length:t.length+1},(s,o)=>o);for(let s=0;s<e.length;s++){let o=[s+1];for(let r=0;r<
t.length;r++)o.push(Math.min((n[r]??0)+ +(e[s]!==t[r]),(n[r+1]??0)+1,(o[r]??0)+1));n=o}return n.at(-1)??0}function Kr({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(o,r,i)=>typeof o=="number"?Number.isFinite(o)?[[r,o]]:[]:typeof o!="objec\
t"||o===null||Array.isArray(o)||i===8?[]:Object.entries(o).flatMap(([a,u])=>s(u,`${r}.${a}`,i+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Do(e,t,n){
let[s,o]=[Math.floor(n/1e3),Kr(t)],r=e.at(-1)?.[0]??0;o.length===0||s<r||(s===r&&e.pop(),e.push([s,Object.fromEntries(o.slice(0,6))])>60&&e.shift())}var jl=3e3,Oo=1e3,Qu="This node has no values below $SYS, because its sys_interval is 0.";function Io(e,t,n=""){let{rights:s}=_e(),o=En(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,r]=B(0),
i=v=>{let S=o.topics.get(v)??{count:0,isRetained:!1,points:[]};return o.topics.delete(v),o.topics.set(v,S).size>jl&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),S},a=(v,S,T)=>Do(
Object.assign(v,{payload:S,atMs:T}).points,S,T),u=e&&JSON.stringify([e,n]),f=Ct(u,3e4,async()=>{let v={filter:e??"",text:n,limit:Oo};if(!s.may_change){let{topics:P,total:M}=await ie("GET",it("retained\
/topics",v));for(let I of P)i(I).isRetained=!0;return M}let S=it("retained/messages",{...v,payload:Ht}),{messages:T,total:b}=await ie("GET",S);for(let P of T){let M=Object.assign(i(P.topic),{isRetained:!0});
(M.count===0||!t)&&a(M,Nt(P,Ht),Date.now()-(P.age_ms??0))}return b}),p=Ct(e&&Kl(e)?e:null,1e4,async()=>{let{values:v,missing:S}=await ie("GET","system-topics?scope=cluster");for(let[T,b]of Object.entries(
v))Yn(e??"",T)&&a(i(T),{text:b,size:b.length,isCut:!1},Date.now());return{missing:S,isOff:!("$SYS/broker/version"in v)}}),d=Ct(t?null:u,5e3,async()=>{let v=it("top-topics",{scope:"cluster",seconds:2,limit:Oo}),
{topics:S,unlisted_max:T}=(await ie("GET",v)).by_messages;for(let{topic:b,count:P}of S)Yn(e??"",b)&&jn(b,n)&&(i(b).count+=P);return{isPartial:T>0}}),y=Es(t&&e?{topic:e,payload:Ht}:null,v=>{let S=v.filter(
b=>b.event==="published");for(let b of S){let{topic:P="",retain:M,payload_size:I}=b;if(!o.topics.has(P)&&!jn(P,n))continue;let L=i(P);a(L,Nt(b,Ht),Date.now()),Object.assign(L,{count:L.count+1,isRetained:M?
I!==0:L.isRetained})}let T=S.filter(b=>jn(b.topic??"",n));o.latest=[...T.slice(-8).reverse(),...o.latest].slice(0,8),r(b=>b+1)}),g=f.data??0,k=[g>Oo&&`Of ${V(g)} retained topics, these are the first ${V(
Oo)}.`,o.hasForgotten&&`The page keeps the ${V(jl)} topics that it has seen last.`,d.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(v=>typeof v=="string");
return{...o,isCounted:d.data!==void 0,gaps:k,missing:p.data?.missing,error:(f.error??p.error)?.message??(p.data?.isOff?Qu:y)}}var Zu=3e3;function Yl(e,t,n,s,o){let{client:r,away:i,subscriptions:a,incidents:u}=e,f=u.find(M=>M.kind!=="denied"),p=f?`It was ${f.kind} ${Pt(f.at_ms)}: ${f.reason}.`:"";if(!r&&i)return[{tone:"bad",text:"\
It is beyond a cut.",advice:`Its session is on ${Ge(i)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!r)return[{tone:"bad",text:"It has no session.",advice:p||"No n\
ode that answers has seen it lately: check its identifier and its network."}];let d=[],y=(M,I,L)=>d.push({tone:M,text:I,advice:L}),g=Fe(r.queued+r.inflight,"message");r.connected?e.oldest_ms>Zu&&y("wa\
rn","It is far behind.",`It has not acknowledged ${g}, the oldest for ${be(e.oldest_ms)}. It reads too slowly, or hangs.`):y("warn","It is not connected.",`${p} Its session keeps ${g}.`);let k=u.find(
M=>M.kind==="denied"&&M.at_ms>=(r.connected_ms??0)-1e3&&!a.some(({filter:I})=>M.reason.startsWith(`${I}: `)));k?y("bad","The access rules have denied a subscription.",`${k.reason}.`):a.length===0&&y("\
warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&y("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:M,
denied:I}of n?[]:a.filter(L=>L.denied).slice(0,3))y("bad",`The access rules deny it ${/[+#]/.test(M)?"all or a part of ":""}${M}.`,`The reason: ${I}.`);let v=t.nodes.filter(St).map(M=>M.name);v.length>
0&&y("warn","Some publishers may be beyond a cut.",`Messages from ${Pn(v)} come when the cluster is whole again.`);let S=n?[n]:s,T=a.length>0&&a.length===r.subscriptions,b=a.filter(({filter:M})=>S?.every(
I=>!Yn(M,I)));n&&T&&b.length===a.length&&y("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let P=n?[]:b.filter(M=>!M.denied&&!M.filter.startsWith("$SYS"));o&&P.length>0&&
y("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:M}of o?[]:P.slice(0,3)){let I=ql(M,s??[]);r.queued+r.inflight===0&&(I||b.
length===a.length&&v.length===0)&&y("warn",`Its filter ${M} matches no topic in use.`,I?`The nearest one is ${I}. Letter case and each slash count.`:"Nothing that it matches is retained, or was publis\
hed while this page looked.")}return d.length===0&&!S&&y("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),d.length===0&&y("good","Nothing is in it\
s way.",`It is connected, keeps up, and may read ${n||"what its filters match"}.`),d}var qr=50,Ql="";function Zl(){let[e,t]=B(Ql);Ql=e;let n=At(e),{data:s,error:o}=ve(it("search",{text:n,limit:qr}),5e3),r=u=>l("a",{href:Te("clients",u),children:u}),i=s?.clients.map(u=>[r(u.client),l(jr,
{client:u}),u.username,u.address,l(Ve,{name:u.node}),V(u.subscriptions),V(u.queued+u.inflight)]),a=s?.away.map(([u,f])=>[r(u),l(Ce,{tone:"bad",children:"beyond a cut"}),void 0,void 0,l(Ve,{name:f})]);
return l(Q,{title:"Clients",children:[l(xe,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),l(ye,{text:o?.message}),s&&l(ce,{columns:["Client","State","User","Addres\
s","Node","#Filters","#Waiting"],rows:[...a??[],...i??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||a?.length===qr)&&l(J,{children:["These are the first ",qr,". Type more to\
 find others."]}),n&&!s?.clients.some(u=>u.client===n)&&l(J,{children:["A client that is refused or gone has no session:"," ",l("a",{href:Te("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),l(lt,{missing:s?.missing})]})}function jr({client:e}){return l(Ce,{tone:e.connected?"good":"plain",children:e.connected?"connected":"away"})}var ef=2048,Yr=20,Fo=e=>`clients/${encodeURIComponent(e)}`;function ea({id:e}){let{overview:t}=_e(),[n,s]=B(""),o=At(n),{data:r,error:i,refresh:a}=ve(it(`${Fo(e)}/diagnosis`,{topic:o})),{topics:u,isCounted:f,
gaps:p}=Io(r?.subscriptions.length?"#":null,!1);if(!r)return l(Q,{title:e,children:l(ye,{text:i?.message})});let{client:d}=r,y=(v,S,T)=>async()=>(await ie(v,S,T),a(),"Done"),g=r.subscriptions.map(v=>[
l("code",{children:v.filter}),v.qos,v.denied?l(Ce,{tone:"bad",children:/[+#]/.test(v.filter)?"denied, or in part":"denied"}):l(Ce,{tone:"good",children:"allowed"})]),k=r.incidents.map(v=>[l("time",{children:Kn(
v.at_ms)}),l(G,{children:[l("b",{children:[v.kind,":"]})," ",v.reason]}),l(Ve,{name:v.node})]);return l(G,{children:[l(Q,{title:e,aside:l("div",{class:"row actions",children:[d&&l(jr,{client:d}),l(re,
{disabled:!d?.connected,run:y("DELETE",`${Fo(e)}?scope=cluster&session=keep`),children:"Disconnect"}),l(re,{disabled:!d,confirm:`End the session of ${e}? Its messages are dropped.`,run:y("DELETE",`${Fo(
e)}?scope=cluster`),children:"End the session"}),l(re,{confirm:`Ban ${e} on all nodes?`,run:y("POST","bans",{client:e}),children:"Ban"})]}),children:[d&&l(tf,{client:d}),l("ul",{class:"verdicts",children:Yl(
r,t,o,f?[...u.keys()]:void 0,p.length>0).map(({tone:v,text:S,advice:T})=>l(Cn,{tone:v,text:S,children:T},S))}),l("div",{class:"question",children:l(xe,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),l(lt,{missing:r.missing})]}),l("div",{class:"columns",children:[l("div",{class:"page",children:[l(Q,{title:"Subscriptions",children:[l(ce,{columns:["Fi\
lter","QoS","Access"],rows:g,empty:"None is known."}),d&&d.subscriptions>g.length&&l(J,{children:["These are the first ",g.length," of ",V(d.subscriptions),"."]})]}),l(Q,{title:"Latest disconnects and\
 refusals",children:l(ce,{columns:["Time","Reason","Node"],rows:k,empty:"None lately."})})]}),l(Q,{title:"Backlog",aside:d&&l("small",{children:[V(d.inflight)," sent, ",V(d.queued)," queued"]}),children:l(
jt,{children:r.away?l(J,{children:"Its node cannot be asked."}):l(nf,{id:e,count:d?d.inflight+d.queued:0})})})]}),l(sf,{id:e})]})}function tf({client:e}){return l(cn,{of:[["Node",l(Ve,{name:e.node})],
["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&Pt(e.connected_ms??e.disconnected_ms??
0)],["Session lasts",e.session_expiry_secs?be(1e3*e.session_expiry_secs):"while connected"],["Copy on",e.copy&&l(Ve,{name:e.copy})]]})}function nf({id:e,count:t}){let s=(ve(`${Fo(e)}/messages`,3e3).data?.
messages??[]).map(o=>[l("a",{href:Te("topics",o.topic),children:o.topic}),l(Wt,{...Nt(o,ef)}),o.age_ms===null?void 0:be(o.age_ms)]);return l(G,{children:[l(ce,{columns:["Topic","Payload","#Age"],rows:s,
empty:"No message waits."}),s.length>0&&t>s.length&&l(J,{children:["These are the oldest ",s.length," of ",V(t),"."]})]})}function sf({id:e}){let[t,n]=B([]),[s,o]=B(!1),r=Es(s||!_e().rights.may_change?
null:{client:e,payload:Ht},u=>n(f=>[...u.filter(p=>p.event!=="found").reverse(),...f].slice(0,Yr))),i=u=>[u.topic,u.filters,u.reasons,u.details?.why].flat().filter(Boolean).join(" "),a=t.map(u=>[l("ti\
me",{children:Kn(u.at_ms)}),l("b",{class:"word",children:[u.event.replace("_"," ")," ",u.packet]}),l(G,{children:[l("code",{children:i(u)})," ",u.payload&&l(Wt,{...Nt(u,Ht)},u.number)]})]);return l(Q,
{title:"Live trace",aside:l(re,{run:async()=>o(!s),children:s?"Go on":"Pause"}),children:l(jt,{children:[l(ye,{text:r}),l(ce,{columns:["Time","Event","Details"],rows:a,empty:"Nothing has happened yet."}),
a.length===Yr&&l(J,{children:["These are the latest ",Yr,": ",l("code",{children:"rumormq trace"})," prints all."]})]})})}var Qn=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,Qr=(e,t)=>t?.links??(t?.stats.peers??[]).filter(n=>n.link==="direct").map(n=>({from:e,to:n.node,transport:"tcp",rtt_ms:n.rtt_ms??0,loss:0,silent:!1})),Cs=e=>e.
loss+Number(e.silent);function ta(e){let t=new Set(e.map(s=>s.name)),n=new Map;for(let s of e.flatMap(({name:o,report:r})=>Qr(o,r))){let o=Qn(s.from,s.to),r=n.get(o);t.has(s.to)&&(!r||Cs(s)>Cs(r))&&n.
set(o,s)}return[...n.values()]}var of="uplot",rf="u-hz",lf="u-vt",af="u-title",cf="u-wrap",uf="u-under",ff="u-over",mf="u-axis",ts="u-off",pf="u-select",df="u-cursor-x",hf="u-cursor-y",gf="u-cursor-pt",_f="u-legend",yf="u-live",wf="\
u-inline",bf="u-series",vf="u-marker",na="u-label",Sf="u-value",eo="width",to="height";var sa="bottom",As="left",Zr="right",gi="#000",oa=gi+"0",ei="mousemove",ra="mousedown",ti="mouseup",ia="mouseenter",la="mouseleave",aa="dblclick",kf="resize",xf="scroll",ca="change",Vo="dppxchange",_i="\
--",Is=typeof window<"u",ii=Is?document:null,Ls=Is?window:null,Tf=Is?navigator:null,he,Bo;function li(){let e=devicePixelRatio;he!=e&&(he=e,Bo&&ci(ca,Bo,li),Bo=matchMedia(`(min-resolution: ${he-.001}d\
ppx) and (max-resolution: ${he+.001}dppx)`),ns(ca,Bo,li),Ls.dispatchEvent(new CustomEvent(Vo)))}function Lt(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function ai(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function Re(e,t,n){e.style[t]=n+"px"}function Yt(e,t,n,s){let o=ii.createElement(e);return t!=null&&Lt(o,t),n?.insertBefore(o,s),o}function Vt(e,t){return Yt("div",e,t)}var ua=new WeakMap;
function un(e,t,n,s,o){let r="translate("+t+"px,"+n+"px)",i=ua.get(e);r!=i&&(e.style.transform=r,ua.set(e,r),t<0||n<0||t>s||n>o?Lt(e,ts):ai(e,ts))}var fa=new WeakMap;function ma(e,t,n){let s=t+n,o=fa.
get(e);s!=o&&(fa.set(e,s),e.style.background=t,e.style.borderColor=n)}var pa=new WeakMap;function da(e,t,n,s){let o=t+""+n,r=pa.get(e);o!=r&&(pa.set(e,o),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var yi={passive:!0},Mf={...yi,capture:!0};function ns(e,t,n,s){t.addEventListener(e,n,s?Mf:yi)}function ci(e,t,n,s){t.removeEventListener(e,n,
yi)}Is&&li();function Qt(e,t,n,s){let o;n=n||0,s=s||t.length-1;let r=s<=2147483647;for(;s-n>1;)o=r?n+s>>1:Rt((n+s)/2),t[o]<e?n=o:s=o;return e-t[n]<=t[s]-e?n:s}function Wa(e){return(n,s,o)=>{let r=-1,i=-1;
for(let a=s;a<=o;a++)if(e(n[a])){r=a;break}for(let a=o;a>=s;a--)if(e(n[a])){i=a;break}return[r,i]}}var Va=e=>e!=null,za=e=>e!=null&&e>0,Uo=Wa(Va),Ef=Wa(za);function Pf(e,t,n,s=0,o=!1){let r=o?Ef:Uo,i=o?
za:Va;[t,n]=r(e,t,n);let a=e[t],u=e[t];if(t>-1)if(s==1)a=e[t],u=e[n];else if(s==-1)a=e[n],u=e[t];else for(let f=t;f<=n;f++){let p=e[f];i(p)&&(p<a?a=p:p>u&&(u=p))}return[a??Me,u??-Me]}function Go(e,t,n,s){
let o=_a(e),r=_a(t);e==t&&(o==-1?(e*=n,t/=n):(e/=n,t*=n));let i=n==10?yn:Xa,a=o==1?Rt:zt,u=r==1?zt:Rt,f=a(i(qe(e))),p=u(i(qe(t))),d=Rs(n,f),y=Rs(n,p);return n==10&&(f<0&&(d=Ee(d,-f)),p<0&&(y=Ee(y,-p))),
s||n==2?(e=d*o,t=y*r):(e=qa(e,d),t=Ko(t,y)),[e,t]}function wi(e,t,n,s){let o=Go(e,t,n,s);return e==0&&(o[0]=0),t==0&&(o[1]=0),o}var bi=.1,ha={mode:3,pad:bi},so={pad:0,soft:null,mode:0},Cf={min:so,max:so};
function zo(e,t,n,s){return qo(n)?ga(e,t,n):(so.pad=n,so.soft=s?0:null,so.mode=s?3:0,ga(e,t,Cf))}function me(e,t){return e??t}function Af(e,t,n){for(t=me(t,0),n=me(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function ga(e,t,n){let s=n.min,o=n.max,r=me(s.pad,0),i=me(o.pad,0),a=me(s.hard,-Me),u=me(o.hard,Me),f=me(s.soft,Me),p=me(o.soft,-Me),d=me(s.mode,0),y=me(o.mode,0),g=t-e,k=yn(g),v=_t(qe(e),
qe(t)),S=yn(v),T=qe(S-k);(g<1e-24||T>10)&&(g=0,(e==0||t==0)&&(g=1e-24,d==2&&f!=Me&&(r=0),y==2&&p!=-Me&&(i=0)));let b=g||v||1e3,P=yn(b),M=Rs(10,Rt(P)),I=b*(g==0?e==0?.1:1:r),L=Ee(qa(e-I,M/10),24),Z=e>=
f&&(d==1||d==3&&L<=f||d==2&&L>=f)?f:Me,K=_t(a,L<Z&&e>=Z?Z:Zt(Z,L)),ne=b*(g==0?t==0?.1:1:i),U=Ee(Ko(t+ne,M/10),24),N=t<=p&&(y==1||y==3&&U>=p||y==2&&U<=p)?p:-Me,q=Zt(u,U>N&&t<=N?N:_t(N,U));return K==q&&
K==0&&(q=100),[K,q]}var Nf=new Intl.NumberFormat(Is?Tf.language:"en-US"),vi=e=>Nf.format(e),$t=Math,Wo=$t.PI,qe=$t.abs,Rt=$t.floor,Ke=$t.round,zt=$t.ceil,Zt=$t.min,_t=$t.max,Rs=$t.pow,_a=$t.sign,yn=$t.
log10,Xa=$t.log2,Lf=(e,t=1)=>$t.sinh(e)*t,ni=(e,t=1)=>$t.asinh(e/t),Me=1/0;function ya(e){return(yn((e^e>>31)-(e>>31))|0)+1}function ui(e,t,n){return Zt(_t(e,t),n)}function Ua(e){return typeof e=="fun\
ction"}function le(e){return Ua(e)?e:()=>e}var Rf=()=>{},Ga=e=>e,Ka=(e,t)=>t,$f=e=>null,wa=e=>!0,ba=(e,t)=>e==t,Df=/\.\d*?(?=9{6,}|0{6,})/gm,ss=e=>{if(Ya(e)||Nn.has(e))return e;let t=`${e}`,n=t.match(
Df);if(n==null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[o,r]=t.split("e");return+`${ss(o)}e${r}`}return Ee(e,s)};function Zn(e,t){return ss(Ee(ss(e/t))*t)}function Ko(e,t){return ss(zt(
ss(e/t))*t)}function qa(e,t){return ss(Rt(ss(e/t))*t)}function Ee(e,t=0){if(Ya(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return Ke(s)/n}var Nn=new Map;function ja(e){return((""+e).split(".")[1]||
"").length}function ro(e,t,n,s){let o=[],r=s.map(ja);for(let i=t;i<n;i++){let a=qe(i),u=Ee(Rs(e,i),a);for(let f=0;f<s.length;f++){let p=e==10?+`${s[f]}e${i}`:s[f]*u,d=(i>=0?0:a)+(i>=r[f]?0:r[f]),y=e==
10?p:Ee(p,d);o.push(y),Nn.set(y,d)}}return o}var oo={},Si=[],$s=[null,null],An=Array.isArray,Ya=Number.isInteger,Of=e=>e===void 0;function va(e){return typeof e=="string"}function qo(e){let t=!1;if(e!=
null){let n=e.constructor;t=n==null||n==Object}return t}function If(e){return e!=null&&typeof e=="object"}var Ff=Object.getPrototypeOf(Uint8Array),Qa="__proto__";function Ds(e,t=qo){let n;if(An(e)){let s=e.
find(o=>o!=null);if(An(s)||t(s)){n=Array(e.length);for(let o=0;o<e.length;o++)n[o]=Ds(e[o],t)}else n=e.slice()}else if(e instanceof Ff)n=e.slice();else if(t(e)){n={};for(let s in e)s!=Qa&&(n[s]=Ds(e[s],
t))}else n=e;return n}function ze(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let o in s)o!=Qa&&(qo(e[o])?ze(e[o],Ds(s[o])):e[o]=Ds(s[o]))}return e}var Bf=0,Jf=1,Hf=2;function Wf(e,t,n){
for(let s=0,o,r=-1;s<t.length;s++){let i=t[s];if(i>r){for(o=i-1;o>=0&&e[o]==null;)e[o--]=null;for(o=i+1;o<n&&e[o]==null;)e[r=o++]=null}}}function Vf(e,t){if(Uf(e)){let i=e[0].slice();for(let a=1;a<e.length;a++)
i.push(...e[a].slice(1));return Gf(i[0])||(i=Xf(i)),i}let n=new Set;for(let i=0;i<e.length;i++){let u=e[i][0],f=u.length;for(let p=0;p<f;p++)n.add(u[p])}let s=[Array.from(n).sort((i,a)=>i-a)],o=s[0].length,
r=new Map;for(let i=0;i<o;i++)r.set(s[0][i],i);for(let i=0;i<e.length;i++){let a=e[i],u=a[0];for(let f=1;f<a.length;f++){let p=a[f],d=Array(o).fill(void 0),y=t?t[i][f]:Jf,g=[];for(let k=0;k<p.length;k++){
let v=p[k],S=r.get(u[k]);v===null?y!=Bf&&(d[S]=v,y==Hf&&g.push(S)):d[S]=v}Wf(d,g,o),s.push(d)}}return s}var zf=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Xf(e){let t=e[0],
n=t.length,s=Array(n);for(let r=0;r<s.length;r++)s[r]=r;s.sort((r,i)=>t[r]-t[i]);let o=[];for(let r=0;r<e.length;r++){let i=e[r],a=Array(n);for(let u=0;u<n;u++)a[u]=i[s[u]];o.push(a)}return o}function Uf(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let o=e[s][0];if(o.length!=n)return!1;if(o!=t){for(let r=0;r<n;r++)if(o[r]!=t[r])return!1}}return!0}function Gf(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,o=n-1;for(;s<=o&&e[s]==null;)s++;for(;o>=s&&e[o]==null;)o--;if(o<=s)return!0;let r=_t(1,Rt((o-s+1)/t));for(let i=e[s],a=s+r;a<=o;a+=r){let u=e[a];if(u!=null){if(u<=i)return!1;i=u}}return!0}var Za=[
"January","February","March","April","May","June","July","August","September","October","November","December"],ec=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function tc(e){
return e.slice(0,3)}var Kf=ec.map(tc),qf=Za.map(tc),jf={MMMM:Za,MMM:qf,WWWW:ec,WWW:Kf};function Zs(e){return(e<10?"0":"")+e}function Yf(e){return(e<10?"00":e<100?"0":"")+e}var Qf={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Zs(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Zs(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Zs(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Zs(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Zs(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Yf(e.getMilliseconds())};function ki(e,t){t=t||jf;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
o;for(;o=s.exec(e);)n.push(o[0][0]=="{"?Qf[o[1]]:o[0]);return r=>{let i="";for(let a=0;a<n.length;a++)i+=typeof n[a]=="string"?n[a]:n[a](r,t);return i}}var Zf=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function em(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==Zf?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var nc=e=>e%1==0,Xo=[1,2,2.5,5],tm=ro(10,-32,0,Xo),sc=ro(10,0,32,Xo),nm=sc.filter(nc),es=tm.concat(sc),xi=`
`,oc="{YYYY}",Sa=xi+oc,rc="{M}/{D}",no=xi+rc,Jo=no+"/{YY}",ic="{aa}",sm="{h}:{mm}",Ns=sm+ic,ka=xi+Ns,xa=":{ss}",we=null;function lc(e){let t=e*1e3,n=t*60,s=n*60,o=s*24,r=o*30,i=o*365,u=(e==1?ro(10,0,3,
Xo).filter(nc):ro(10,-3,0,Xo)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,o,o*2,o*3,o*4,o*5,o*6,o*7,o*8,o*9,o*10,o*15,r,r*2,r*3,r*4,r*6,i,i*2,i*5,i*10,i*25,i*50,i*100]),
f=[[i,oc,we,we,we,we,we,we,1],[o*28,"{MMM}",Sa,we,we,we,we,we,1],[o,rc,Sa,we,we,we,we,we,1],[s,"{h}"+ic,Jo,we,no,we,we,we,1],[n,Ns,Jo,we,no,we,we,we,1],[t,xa,Jo+" "+Ns,we,no+" "+Ns,we,ka,we,1],[e,xa+"\
.{fff}",Jo+" "+Ns,we,no+" "+Ns,we,ka,we,1]];function p(d){return(y,g,k,v,S,T)=>{let b=[],P=S>=i,M=S>=r&&S<i,I=d(k),L=Ee(I*e,3),Z=si(I.getFullYear(),P?0:I.getMonth(),M||P?1:I.getDate()),K=Ee(Z*e,3);if(M||
P){let ne=M?S/r:0,U=P?S/i:0,N=L==K?L:Ee(si(Z.getFullYear()+U,Z.getMonth()+ne,1)*e,3),q=new Date(Ke(N/e)),$=q.getFullYear(),Y=q.getMonth();for(let X=0;N<=v;X++){let ae=si($+U*X,Y+ne*X,1),z=ae-d(Ee(ae*e,
3));N=Ee((+ae+z)*e,3),N<=v&&b.push(N)}}else{let ne=S>=o?o:S,U=Rt(k)-Rt(L),N=K+U+Ko(L-K,ne);b.push(N);let q=d(N),$=q.getHours()+q.getMinutes()/n+q.getSeconds()/s,Y=S/s,X=y.axes[g]._space,ae=T/X;for(;N=
Ee(N+S,e==1?0:3),!(N>v);)if(Y>1){let z=Rt(Ee($+Y,6))%24,ue=d(N).getHours()-z;ue>1&&(ue=-1),N-=ue*s,$=($+Y)%24;let Se=b[b.length-1];Ee((N-Se)/S,3)*ae>=.7&&b.push(N)}else b.push(N)}return b}}return[u,f,
p]}var[om,rm,im]=lc(1),[lm,am,cm]=lc(.001);ro(2,-53,53,[1]);function Ta(e,t){return e.map(n=>n.map((s,o)=>o==0||o==8||s==null?s:t(o==1||n[8]==0?s:n[1]+s)))}function Ma(e,t){return(n,s,o,r,i)=>{let a=t.
find(k=>i>=k[0])||t[t.length-1],u,f,p,d,y,g;return s.map(k=>{let v=e(k),S=v.getFullYear(),T=v.getMonth(),b=v.getDate(),P=v.getHours(),M=v.getMinutes(),I=v.getSeconds(),L=S!=u&&a[2]||T!=f&&a[3]||b!=p&&
a[4]||P!=d&&a[5]||M!=y&&a[6]||I!=g&&a[7]||a[1];return u=S,f=T,p=b,d=P,y=M,g=I,L(v)})}}function um(e,t){let n=ki(t);return(s,o,r,i,a)=>o.map(u=>n(e(u)))}function si(e,t,n){return new Date(e,t,n)}function Ea(e,t){
return t(e)}var fm="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Pa(e,t){return(n,s,o,r)=>r==null?_i:t(e(s))}function mm(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,
t):null}function pm(e,t){return e.series[t].fill(e,t)}var dm={show:!0,live:!0,isolate:!1,mount:Rf,markers:{show:!0,width:2,stroke:mm,fill:pm,dash:"solid"},idx:null,idxs:null,values:[]};function hm(e,t){
let n=e.cursor.points,s=Vt(),o=n.size(e,t);Re(s,eo,o),Re(s,to,o);let r=o/-2;Re(s,"marginLeft",r),Re(s,"marginTop",r);let i=n.width(e,t,o);return i&&Re(s,"borderWidth",i),s}function gm(e,t){let n=e.series[t].
points;return n._fill||n._stroke}function _m(e,t){let n=e.series[t].points;return n._stroke||n._fill}function ym(e,t){return e.series[t].points.size}var oi=[0,0];function wm(e,t,n){return oi[0]=t,oi[1]=
n,oi}function Ho(e,t,n,s=!0){return o=>{o.button==0&&(!s||o.target==t)&&n(o)}}function ri(e,t,n,s=!0){return o=>{(!s||o.target==t)&&n(o)}}var bm={show:!0,x:!0,y:!0,lock:!1,move:wm,points:{one:!1,show:hm,
size:ym,width:0,stroke:_m,fill:gm},bind:{mousedown:Ho,mouseup:Ho,click:Ho,dblclick:Ho,mousemove:ri,mouseleave:ri,mouseenter:ri},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),
t.stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,o)=>s-o,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},ac={show:!0,
stroke:"rgba(0,0,0,0.07)",width:2},Ti=ze({},ac,{filter:Ka}),cc=ze({},Ti,{size:10}),uc=ze({},ac,{show:!1}),Mi='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", s\
ans-serif, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',fc="bold "+Mi,mc=1.5,Ca={show:!0,scale:"x",stroke:gi,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:fc,
side:2,grid:Ti,ticks:cc,border:uc,font:Mi,lineGap:mc,rotate:0},vm="Value",Sm="Time",Aa={show:!0,scale:"x",auto:!1,sorted:1,min:Me,max:-Me,idxs:[]};function km(e,t,n,s,o){return t.map(r=>r==null?"":vi(
r))}function xm(e,t,n,s,o,r,i){let a=[],u=Nn.get(o)||0;n=i?n:Ee(Ko(n,o),u);for(let f=n;f<=s;f=Ee(f+o,u))a.push(Object.is(f,-0)?0:f);return a}function fi(e,t,n,s,o,r,i){let a=[],u=e.scales[e.axes[t].scale].
log,f=u==10?yn:Xa,p=Rt(f(n));o=Rs(u,p),u==10&&(o=es[Qt(o,es)]);let d=n,y=o*u;u==10&&(y=es[Qt(y,es)]);do a.push(d),d=d+o,u==10&&!Nn.has(d)&&(d=Ee(d,Nn.get(o))),d>=y&&(o=d,y=o*u,u==10&&(y=es[Qt(y,es)]));while(d<=
s);return a}function Tm(e,t,n,s,o,r,i){let u=e.scales[e.axes[t].scale].asinh,f=s>u?fi(e,t,_t(u,n),s,o):[u],p=s>=0&&n<=0?[0]:[];return(n<-u?fi(e,t,_t(u,-s),-n,o):[u]).reverse().map(y=>-y).concat(p,f)}var pc=/./,
Mm=/[12357]/,Em=/[125]/,Na=/1/,mi=(e,t,n,s)=>e.map((o,r)=>t==4&&o==0||r%s==0&&n.test(o.toExponential()[o<0?1:0])?o:null);function Pm(e,t,n,s,o){let r=e.axes[n],i=r.scale,a=e.scales[i],u=e.valToPos,f=r.
_space,p=u(10,i),d=u(9,i)-p>=f?pc:u(7,i)-p>=f?Mm:u(5,i)-p>=f?Em:Na;if(d==Na){let y=qe(u(1,i)-p);if(y<f)return mi(t.slice().reverse(),a.distr,d,zt(f/y)).reverse()}return mi(t,a.distr,d,1)}function Cm(e,t,n,s,o){
let r=e.axes[n],i=r.scale,a=r._space,u=e.valToPos,f=qe(u(1,i)-u(2,i));return f<a?mi(t.slice().reverse(),3,pc,zt(a/f)).reverse():t}function Am(e,t,n,s){return s==null?_i:t==null?"":vi(t)}var La={show:!0,
scale:"y",stroke:gi,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:fc,side:3,grid:Ti,ticks:cc,border:uc,font:Mi,lineGap:mc,rotate:0};function Nm(e,t){let n=3+(e||1)*2;return Ee(n*t,
3)}function Lm(e,t){let{scale:n,idxs:s}=e.series[0],o=e._data[0],r=e.valToPos(o[s[0]],n,!0),i=e.valToPos(o[s[1]],n,!0),a=qe(i-r),u=e.series[t],f=a/(u.points.space*he);return s[1]-s[0]<=f}var Ra={scale:null,
auto:!0,sorted:0,min:Me,max:-Me},dc=(e,t,n,s,o)=>o,$a={show:!0,auto:!0,sorted:0,gaps:dc,alpha:1,facets:[ze({},Ra,{scale:"x"}),ze({},Ra,{scale:"y"})]},Da={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:dc,alpha:1,points:{show:Lm,filter:null},values:null,min:Me,max:-Me,idxs:[],path:null,clip:null};function Rm(e,t,n,s,o){return n/10}var hc={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},$m=ze({},hc,{time:!1,ori:1}),Oa={};function gc(e,t){let n=Oa[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(o=>o!=s)},pub(s,o,r,i,a,u,f){for(let p=0;p<
n.plots.length;p++)n.plots[p]!=o&&n.plots[p].pub(s,o,r,i,a,u,f)}},e!=null&&(Oa[e]=n)),n}var Os=1,pi=2;function os(e,t,n){let s=e.mode,o=e.series[t],r=s==2?e._data[t]:e._data,i=e.scales,a=e.bbox,u=r[0],
f=s==2?r[1]:r[t],p=s==2?i[o.facets[0].scale]:i[e.series[0].scale],d=s==2?i[o.facets[1].scale]:i[o.scale],y=a.left,g=a.top,k=a.width,v=a.height,S=e.valToPosH,T=e.valToPosV;return p.ori==0?n(o,u,f,p,d,S,
T,y,g,k,v,Yo,Fs,Zo,yc,bc):n(o,u,f,p,d,T,S,g,y,v,k,Qo,Bs,Ci,wc,vc)}function Ei(e,t){let n=0,s=0,o=me(e.bands,Si);for(let r=0;r<o.length;r++){let i=o[r];i.series[0]==t?n=i.dir:i.series[1]==t&&(i.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function Dm(e,t,n,s,o){let r=e.mode,i=e.series[t],a=r==2?i.facets[1].scale:i.scale,u=e.scales[a];return o==-1?u.min:o==1?u.max:u.distr==3?u.dir==1?u.min:u.
max:0}function wn(e,t,n,s,o,r){return os(e,t,(i,a,u,f,p,d,y,g,k,v,S)=>{let T=i.pxRound,b=f.dir*(f.ori==0?1:-1),P=f.ori==0?Fs:Bs,M,I;b==1?(M=n,I=s):(M=s,I=n);let L=T(d(a[M],f,v,g)),Z=T(y(u[M],p,S,k)),K=T(
d(a[I],f,v,g)),ne=T(y(r==1?p.max:p.min,p,S,k)),U=new Path2D(o);return P(U,K,ne),P(U,L,ne),P(U,L,Z),U})}function jo(e,t,n,s,o,r){let i=null;if(e.length>0){i=new Path2D;let a=t==0?Zo:Ci,u=n;for(let d=0;d<
e.length;d++){let y=e[d];if(y[1]>y[0]){let g=y[0]-u;g>0&&a(i,u,s,g,s+r),u=y[1]}}let f=n+o-u,p=10;f>0&&a(i,u,s-p/2,f,s+r+p)}return i}function Om(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function Pi(e,t,n,s,o,r,i){let a=[],u=e.length;for(let f=o==1?n:s;f>=n&&f<=s;f+=o)if(t[f]===null){let d=f,y=f;if(o==1)for(;++f<=s&&t[f]===null;)y=f;else for(;--f>=n&&t[f]===null;)y=f;let g=r(e[d]),k=y==
d?g:r(e[y]),v=d-o;g=i<=0&&v>=0&&v<u?r(e[v]):g;let T=y+o;k=i>=0&&T>=0&&T<u?r(e[T]):k,k>=g&&a.push([g,k])}return a}function Ia(e){return e==0?Ga:e==1?Ke:t=>Zn(t,e)}function _c(e){let t=e==0?Yo:Qo,n=e==0?
(o,r,i,a,u,f)=>{o.arcTo(r,i,a,u,f)}:(o,r,i,a,u,f)=>{o.arcTo(i,r,u,a,f)},s=e==0?(o,r,i,a,u)=>{o.rect(r,i,a,u)}:(o,r,i,a,u)=>{o.rect(i,r,u,a)};return(o,r,i,a,u,f=0,p=0)=>{f==0&&p==0?s(o,r,i,a,u):(f=Zt(f,
a/2,u/2),p=Zt(p,a/2,u/2),t(o,r+f,i),n(o,r+a,i,r+a,i+u,f),n(o,r+a,i+u,r,i+u,p),n(o,r,i+u,r,i,p),n(o,r,i,r+a,i,f),o.closePath())}}var Yo=(e,t,n)=>{e.moveTo(t,n)},Qo=(e,t,n)=>{e.moveTo(n,t)},Fs=(e,t,n)=>{
e.lineTo(t,n)},Bs=(e,t,n)=>{e.lineTo(n,t)},Zo=_c(0),Ci=_c(1),yc=(e,t,n,s,o,r)=>{e.arc(t,n,s,o,r)},wc=(e,t,n,s,o,r)=>{e.arc(n,t,s,o,r)},bc=(e,t,n,s,o,r,i)=>{e.bezierCurveTo(t,n,s,o,r,i)},vc=(e,t,n,s,o,r,i)=>{
e.bezierCurveTo(n,t,o,s,i,r)};function Sc(e){return(t,n,s,o,r)=>os(t,n,(i,a,u,f,p,d,y,g,k,v,S)=>{let{pxRound:T,points:b}=i,P,M;f.ori==0?(P=Yo,M=yc):(P=Qo,M=wc);let I=Ee(b.width*he,3),L=(b.size-b.width)/
2*he,Z=Ee(L*2,3),K=new Path2D,ne=new Path2D,{left:U,top:N,width:q,height:$}=t.bbox;Zo(ne,U-Z,N-Z,q+Z*2,$+Z*2);let Y=X=>{if(u[X]!=null){let ae=T(d(a[X],f,v,g)),z=T(y(u[X],p,S,k));P(K,ae+L,z),M(K,ae,z,L,
0,Wo*2)}};if(r)r.forEach(Y);else for(let X=s;X<=o;X++)Y(X);return{stroke:I>0?K:null,fill:K,clip:ne,flags:Os|pi}})}function kc(e){return(t,n,s,o,r,i)=>{s!=o&&(r!=s&&i!=s&&e(t,n,s),r!=o&&i!=o&&e(t,n,o),
e(t,n,i))}}var Im=kc(Fs),Fm=kc(Bs);function xc(e){let t=me(e?.alignGaps,0);return(n,s,o,r)=>os(n,s,(i,a,u,f,p,d,y,g,k,v,S)=>{[o,r]=Uo(u,o,r);let T=i.pxRound,b=$=>T(d($,f,v,g)),P=$=>T(y($,p,S,k)),M,I;f.
ori==0?(M=Fs,I=Im):(M=Bs,I=Fm);let L=f.dir*(f.ori==0?1:-1),Z={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:Os},K=Z.stroke,ne=!1;if(r-o>=v*4){let $=H=>n.posToVal(H,f.key,!0),Y=null,X=null,
ae,z,yt,$e=b(a[L==1?o:r]),ue=b(a[o]),Se=b(a[r]),se=$(L==1?ue+1:Se-1);for(let H=L==1?o:r;H>=o&&H<=r;H+=L){let Xe=a[H],De=(L==1?Xe<se:Xe>se)?$e:b(Xe),ge=u[H];De==$e?ge!=null?(z=ge,Y==null?(M(K,De,P(z)),
ae=Y=X=z):z<Y?Y=z:z>X&&(X=z)):ge===null&&(ne=!0):(Y!=null&&I(K,$e,P(Y),P(X),P(ae),P(z)),ge!=null?(z=ge,M(K,De,P(z)),Y=X=ae=z):(Y=X=null,ge===null&&(ne=!0)),$e=De,se=$($e+L))}Y!=null&&Y!=X&&yt!=$e&&I(K,
$e,P(Y),P(X),P(ae),P(z))}else for(let $=L==1?o:r;$>=o&&$<=r;$+=L){let Y=u[$];Y===null?ne=!0:Y!=null&&M(K,b(a[$]),P(Y))}let[N,q]=Ei(n,s);if(i.fill!=null||N!=0){let $=Z.fill=new Path2D(K),Y=i.fillTo(n,s,
i.min,i.max,N),X=P(Y),ae=b(a[o]),z=b(a[r]);L==-1&&([z,ae]=[ae,z]),M($,z,X),M($,ae,X)}if(!i.spanGaps){let $=[];ne&&$.push(...Pi(a,u,o,r,L,b,t)),Z.gaps=$=i.gaps(n,s,o,r,$),Z.clip=jo($,f.ori,g,k,v,S)}return q!=
0&&(Z.band=q==2?[wn(n,s,o,r,K,-1),wn(n,s,o,r,K,1)]:wn(n,s,o,r,K,q)),Z})}function Bm(e){let t=me(e.align,1),n=me(e.ascDesc,!1),s=me(e.alignGaps,0),o=me(e.extend,!1);return(r,i,a,u)=>os(r,i,(f,p,d,y,g,k,v,S,T,b,P)=>{
[a,u]=Uo(d,a,u);let M=f.pxRound,{left:I,width:L}=r.bbox,Z=ue=>M(k(ue,y,b,S)),K=ue=>M(v(ue,g,P,T)),ne=y.ori==0?Fs:Bs,U={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:Os},N=U.stroke,q=y.
dir*(y.ori==0?1:-1),$=K(d[q==1?a:u]),Y=Z(p[q==1?a:u]),X=Y,ae=Y;o&&t==-1&&(ae=I,ne(N,ae,$)),ne(N,Y,$);for(let ue=q==1?a:u;ue>=a&&ue<=u;ue+=q){let Se=d[ue];if(Se==null)continue;let se=Z(p[ue]),H=K(Se);t==
1?ne(N,se,$):ne(N,X,H),ne(N,se,H),$=H,X=se}let z=X;o&&t==1&&(z=I+L,ne(N,z,$));let[yt,$e]=Ei(r,i);if(f.fill!=null||yt!=0){let ue=U.fill=new Path2D(N),Se=f.fillTo(r,i,f.min,f.max,yt),se=K(Se);ne(ue,z,se),
ne(ue,ae,se)}if(!f.spanGaps){let ue=[];ue.push(...Pi(p,d,a,u,q,Z,s));let Se=f.width*he/2,se=n||t==1?Se:-Se,H=n||t==-1?-Se:Se;ue.forEach(Xe=>{Xe[0]+=se,Xe[1]+=H}),U.gaps=ue=f.gaps(r,i,a,u,ue),U.clip=jo(
ue,y.ori,S,T,b,P)}return $e!=0&&(U.band=$e==2?[wn(r,i,a,u,N,-1),wn(r,i,a,u,N,1)]:wn(r,i,a,u,N,$e)),U})}function Fa(e,t,n,s,o,r,i=Me){if(e.length>1){let a=null;for(let u=0,f=1/0;u<e.length;u++)if(t[u]!==
void 0){if(a!=null){let p=qe(e[u]-e[a]);p<f&&(f=p,i=qe(n(e[u],s,o,r)-n(e[a],s,o,r)))}a=u}}return i}function Jm(e){e=e||oo;let t=me(e.size,[.6,Me,1]),n=e.align||0,s=e.gap||0,o=e.radius;o=o==null?[0,0]:
typeof o=="number"?[o,0]:o;let r=le(o),i=1-t[0],a=me(t[1],Me),u=me(t[2],1),f=me(e.disp,oo),p=me(e.each,g=>{}),{fill:d,stroke:y}=f;return(g,k,v,S)=>os(g,k,(T,b,P,M,I,L,Z,K,ne,U,N)=>{let q=T.pxRound,$=n,
Y=s*he,X=a*he,ae=u*he,z,yt;M.ori==0?[z,yt]=r(g,k):[yt,z]=r(g,k);let $e=M.dir*(M.ori==0?1:-1),ue=M.ori==0?Zo:Ci,Se=M.ori==0?p:(O,Pe,Ue,as,In,tn,Fn)=>{p(O,Pe,Ue,In,as,Fn,tn)},se=me(g.bands,Si).find(O=>O.
series[0]==k),H=se!=null?se.dir:0,Xe=T.fillTo(g,k,T.min,T.max,H),ut=q(Z(Xe,I,N,ne)),De,ge,Xt,kt=U,Ie=q(T.width*he),en=!1,mn=null,Dt=null,bn=null,rs=null;d!=null&&(Ie==0||y!=null)&&(en=!0,mn=d.values(g,
k,v,S),Dt=new Map,new Set(mn).forEach(O=>{O!=null&&Dt.set(O,new Path2D)}),Ie>0&&(bn=y.values(g,k,v,S),rs=new Map,new Set(bn).forEach(O=>{O!=null&&rs.set(O,new Path2D)})));let{x0:is,size:Ws}=f;if(is!=null&&
Ws!=null){$=1,b=is.values(g,k,v,S),is.unit==2&&(b=b.map(Ue=>g.posToVal(K+Ue*U,M.key,!0)));let O=Ws.values(g,k,v,S);Ws.unit==2?ge=O[0]*U:ge=L(O[0],M,U,K)-L(0,M,U,K),kt=Fa(b,P,L,M,U,K,kt),Xt=kt-ge+Y}else
kt=Fa(b,P,L,M,U,K,kt),Xt=kt*i+Y,ge=kt-Xt;Xt<1&&(Xt=0),Ie>=ge/2&&(Ie=0),Xt<5&&(q=Ga);let mo=Xt>0,Dn=kt-Xt-(mo?Ie:0);ge=q(ui(Dn,ae,X)),De=($==0?ge/2:$==$e?0:ge)-$*$e*(($==0?Y/2:0)+(mo?Ie/2:0));let ft={stroke:null,
fill:null,clip:null,band:null,gaps:null,flags:0},ls=en?null:new Path2D,pn=null;if(se!=null)pn=g.data[se.series[1]];else{let{y0:O,y1:Pe}=f;O!=null&&Pe!=null&&(P=Pe.values(g,k,v,S),pn=O.values(g,k,v,S))}
let On=z*ge,te=yt*ge;for(let O=$e==1?v:S;O>=v&&O<=S;O+=$e){let Pe=P[O];if(Pe==null)continue;if(pn!=null){let wt=pn[O]??0;if(Pe-wt==0)continue;ut=Z(wt,I,N,ne)}let Ue=M.distr!=2||f!=null?b[O]:O,as=L(Ue,
M,U,K),In=Z(me(Pe,Xe),I,N,ne),tn=q(as-De),Fn=q(_t(In,ut)),xt=q(Zt(In,ut)),Ot=Fn-xt;if(Pe!=null){let wt=Pe<0?te:On,Ut=Pe<0?On:te;en?(Ie>0&&bn[O]!=null&&ue(rs.get(bn[O]),tn,xt+Rt(Ie/2),ge,_t(0,Ot-Ie),wt,
Ut),mn[O]!=null&&ue(Dt.get(mn[O]),tn,xt+Rt(Ie/2),ge,_t(0,Ot-Ie),wt,Ut)):ue(ls,tn,xt+Rt(Ie/2),ge,_t(0,Ot-Ie),wt,Ut),Se(g,k,O,tn-Ie/2,xt,ge+Ie,Ot)}}return Ie>0?ft.stroke=en?rs:ls:en||(ft._fill=T.width==
0?T._fill:T._stroke??T._fill,ft.width=0),ft.fill=en?Dt:ls,ft})}function Hm(e,t){let n=me(t?.alignGaps,0);return(s,o,r,i)=>os(s,o,(a,u,f,p,d,y,g,k,v,S,T)=>{[r,i]=Uo(f,r,i);let b=a.pxRound,P=z=>b(y(z,p,
S,k)),M=z=>b(g(z,d,T,v)),I,L,Z;p.ori==0?(I=Yo,Z=Fs,L=bc):(I=Qo,Z=Bs,L=vc);let K=p.dir*(p.ori==0?1:-1),ne=P(u[K==1?r:i]),U=ne,N=[],q=[];for(let z=K==1?r:i;z>=r&&z<=i;z+=K)if(f[z]!=null){let $e=u[z],ue=P(
$e);N.push(U=ue),q.push(M(f[z]))}let $={stroke:e(N,q,I,Z,L,b),fill:null,clip:null,band:null,gaps:null,flags:Os},Y=$.stroke,[X,ae]=Ei(s,o);if(a.fill!=null||X!=0){let z=$.fill=new Path2D(Y),yt=a.fillTo(
s,o,a.min,a.max,X),$e=M(yt);Z(z,U,$e),Z(z,ne,$e)}if(!a.spanGaps){let z=[];z.push(...Pi(u,f,r,i,K,P,n)),$.gaps=z=a.gaps(s,o,r,i,z),$.clip=jo(z,p.ori,k,v,S,T)}return ae!=0&&($.band=ae==2?[wn(s,o,r,i,Y,-1),
wn(s,o,r,i,Y,1)]:wn(s,o,r,i,Y,ae)),$})}function Wm(e){return Hm(Vm,e)}function Vm(e,t,n,s,o,r){let i=e.length;if(i<2)return null;let a=new Path2D;if(n(a,e[0],t[0]),i==2)s(a,e[1],t[1]);else{let u=Array(
i),f=Array(i-1),p=Array(i-1),d=Array(i-1);for(let y=0;y<i-1;y++)p[y]=t[y+1]-t[y],d[y]=e[y+1]-e[y],f[y]=p[y]/d[y];u[0]=f[0];for(let y=1;y<i-1;y++)f[y]===0||f[y-1]===0||f[y-1]>0!=f[y]>0?u[y]=0:(u[y]=3*(d[y-
1]+d[y])/((2*d[y]+d[y-1])/f[y-1]+(d[y]+2*d[y-1])/f[y]),isFinite(u[y])||(u[y]=0));u[i-1]=f[i-2];for(let y=0;y<i-1;y++)o(a,e[y]+d[y]/3,t[y]+u[y]*d[y]/3,e[y+1]-d[y]/3,t[y+1]-u[y+1]*d[y]/3,e[y+1],t[y+1])}
return a}var di=new Set;function Ba(){for(let e of di)e.syncRect(!0)}Is&&(ns(kf,Ls,Ba),ns(xf,Ls,Ba,!0),ns(Vo,Ls,()=>{at.pxRatio=he}));var zm=xc(),Xm=Sc();function Ja(e,t,n,s){return(s?[e[0],e[1]].concat(
e.slice(2)):[e[0]].concat(e.slice(1))).map((r,i)=>hi(r,i,t,n))}function Um(e,t){return e.map((n,s)=>s==0?{}:ze({},t,n))}function hi(e,t,n,s){return ze({},t==0?n:s,e)}function Tc(e,t,n){return t==null?
$s:[t,n]}var Gm=Tc;function Km(e,t,n){return t==null?$s:zo(t,n,bi,!0)}function Mc(e,t,n,s){return t==null?$s:Go(t,n,e.scales[s].log,!1)}var qm=Mc;function Ec(e,t,n,s){return t==null?$s:wi(t,n,e.scales[s].
log,!1)}var jm=Ec;function Ym(e,t,n,s,o){let r=_t(ya(e),ya(t)),i=t-e,a=Qt(o/s*i,n);do{let u=n[a],f=s*u/i;if(f>=o&&r+(u<5?Nn.get(u):0)<=17)return[u,f]}while(++a<n.length);return[0,0]}function Ha(e){let t,
n;return e=e.replace(/(\d+)px/,(s,o)=>(t=Ke((n=+o)*he))+"px"),[e,t,n]}function Qm(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=Ee(t[2]*he,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function at(e,t,n){
let s={mode:me(e.mode,1)},o=s.mode;function r(c,m,h,_){let w=m.valToPct(c);return _+h*(m.dir==-1?1-w:w)}function i(c,m,h,_){let w=m.valToPct(c);return _+h*(m.dir==-1?w:1-w)}function a(c,m,h,_){return m.
ori==0?r(c,m,h,_):i(c,m,h,_)}s.valToPosH=r,s.valToPosV=i;let u=!1;s.status=0;let f=s.root=Vt(of);if(e.id!=null&&(f.id=e.id),Lt(f,e.class),e.title){let c=Vt(af,f);c.textContent=e.title}let p=Yt("canvas"),
d=s.ctx=p.getContext("2d"),y=Vt(cf,f);ns("click",y,c=>{c.target===k&&(Ae!=ws||Oe!=bs)&&rt.click(s,c)},!0);let g=s.under=Vt(uf,y);y.appendChild(p);let k=s.over=Vt(ff,y);e=Ds(e);let v=+me(e.pxAlign,1),S=Ia(
v);(e.plugins||[]).forEach(c=>{c.opts&&(e=c.opts(s,e)||e)});let T=e.ms||.001,b=s.series=o==1?Ja(e.series||[],Aa,Da,!1):Um(e.series||[null],$a),P=s.axes=Ja(e.axes||[],Ca,La,!0),M=s.scales={},I=s.bands=
e.bands||[];I.forEach(c=>{c.fill=le(c.fill||null),c.dir=me(c.dir,-1)});let L=o==2?b[1].facets[0].scale:b[0].scale,Z={axes:bu,series:hu},K=(e.drawOrder||["axes","series"]).map(c=>Z[c]);function ne(c){let m=c.
distr==3?h=>yn(h>0?h:c.clamp(s,h,c.min,c.max,c.key)):c.distr==4?h=>ni(h,c.asinh):c.distr==100?h=>c.fwd(h):h=>h;return h=>{let _=m(h),{_min:w,_max:x}=c,E=x-w;return(_-w)/E}}function U(c){let m=M[c];if(m==
null){let h=(e.scales||oo)[c]||oo;if(h.from!=null){U(h.from);let _=ze({},M[h.from],h,{key:c});_.valToPct=ne(_),M[c]=_}else{m=M[c]=ze({},c==L?hc:$m,h),m.key=c;let _=m.time,w=m.range,x=An(w);if((c!=L||o==
2&&!_)&&(x&&(w[0]==null||w[1]==null)&&(w={min:w[0]==null?ha:{mode:1,hard:w[0],soft:w[0]},max:w[1]==null?ha:{mode:1,hard:w[1],soft:w[1]}},x=!1),!x&&qo(w))){let E=w;w=(C,A,R)=>A==null?$s:zo(A,R,E)}m.range=
le(w||(_?Gm:c==L?m.distr==3?qm:m.distr==4?jm:Tc:m.distr==3?Mc:m.distr==4?Ec:Km)),m.auto=le(x?!1:m.auto),m.clamp=le(m.clamp||Rm),m._min=m._max=null,m.valToPct=ne(m)}}}U("x"),U("y"),o==1&&b.forEach(c=>{
U(c.scale)}),P.forEach(c=>{U(c.scale)});for(let c in e.scales)U(c);let N=M[L],q=N.distr,$,Y;N.ori==0?(Lt(f,rf),$=r,Y=i):(Lt(f,lf),$=i,Y=r);let X={};for(let c in M){let m=M[c];(m.min!=null||m.max!=null)&&
(X[c]={min:m.min,max:m.max},m.min=m.max=null)}let ae=e.tzDate||(c=>new Date(Ke(c/T))),z=e.fmtDate||ki,yt=T==1?im(ae):cm(ae),$e=Ma(ae,Ta(T==1?rm:am,z)),ue=Pa(ae,Ea(fm,z)),Se=[],se=s.legend=ze({},dm,e.legend),
H=s.cursor=ze({},bm,{drag:{y:o==2}},e.cursor),Xe=se.show,ut=H.show,De=se.markers;se.idxs=Se,De.width=le(De.width),De.dash=le(De.dash),De.stroke=le(De.stroke),De.fill=le(De.fill);let ge,Xt,kt,Ie=[],en=[],
mn,Dt=!1,bn={};if(se.live){let c=b[1]?b[1].values:null;Dt=c!=null,mn=Dt?c(s,1,0):{_:0};for(let m in mn)bn[m]=_i}if(Xe)if(ge=Yt("table",_f,f),kt=Yt("tbody",null,ge),se.mount(s,ge),Dt){Xt=Yt("thead",null,
ge,kt);let c=Yt("tr",null,Xt);Yt("th",null,c);for(var rs in mn)Yt("th",na,c).textContent=rs}else Lt(ge,wf),se.live&&Lt(ge,yf);let is={show:!0},Ws={show:!1};function mo(c,m){if(m==0&&(Dt||!se.live||o==
2))return $s;let h=[],_=Yt("tr",bf,kt,kt.childNodes[m]);Lt(_,c.class),c.show||Lt(_,ts);let w=Yt("th",null,_);if(De.show){let C=Vt(vf,w);if(m>0){let A=De.width(s,m);A&&(C.style.border=A+"px "+De.dash(s,
m)+" "+De.stroke(s,m)),C.style.background=De.fill(s,m)}}let x=Vt(na,w);c.label instanceof HTMLElement?x.appendChild(c.label):x.textContent=c.label,m>0&&(De.show||(x.style.color=c.width>0?De.stroke(s,m):
De.fill(s,m)),ft("click",w,C=>{if(H._lock)return;Jn(C);let A=b.indexOf(c);if((C.ctrlKey||C.metaKey)!=se.isolate){let R=b.some((D,F)=>F>0&&F!=A&&D.show);b.forEach((D,F)=>{F>0&&sn(F,R?F==A?is:Ws:is,!0,We.
setSeries)})}else sn(A,{show:!c.show},!0,We.setSeries)},!1),us&&ft(ia,w,C=>{H._lock||(Jn(C),sn(b.indexOf(c),Ss,!0,We.setSeries))},!1));for(var E in mn){let C=Yt("td",Sf,_);C.textContent="--",h.push(C)}
return[_,h]}let Dn=new Map;function ft(c,m,h,_=!0){let w=Dn.get(m)||{},x=H.bind[c](s,m,h,_);x&&(ns(c,m,w[c]=x),Dn.set(m,w))}function ls(c,m,h){let _=Dn.get(m)||{};for(let w in _)(c==null||w==c)&&(ci(w,
m,_[w]),delete _[w]);c==null&&Dn.delete(m)}let pn=0,On=0,te=0,O=0,Pe=0,Ue=0,as=Pe,In=Ue,tn=te,Fn=O,xt=0,Ot=0,wt=0,Ut=0;s.bbox={};let fr=!1,po=!1,cs=!1,Bn=!1,ho=!1,It=!1;function mr(c,m,h){(h||c!=s.width||
m!=s.height)&&Fi(c,m),hs(!1),cs=!0,po=!0,gs()}function Fi(c,m){s.width=pn=te=c,s.height=On=O=m,Pe=Ue=0,au(),cu();let h=s.bbox;xt=h.left=Zn(Pe*he,.5),Ot=h.top=Zn(Ue*he,.5),wt=h.width=Zn(te*he,.5),Ut=h.
height=Zn(O*he,.5)}let ru=3;function iu(){let c=!1,m=0;for(;!c;){m++;let h=yu(m),_=wu(m);c=m==ru||h&&_,c||(Fi(s.width,s.height),po=!0)}}function lu({width:c,height:m}){mr(c,m)}s.setSize=lu;function au(){
let c=!1,m=!1,h=!1,_=!1;P.forEach((w,x)=>{if(w.show&&w._show){let{side:E,_size:C}=w,A=E%2,R=w.label!=null?w.labelSize:0,D=C+R;D>0&&(A?(te-=D,E==3?(Pe+=D,_=!0):h=!0):(O-=D,E==0?(Ue+=D,c=!0):m=!0))}}),Hn[0]=
c,Hn[1]=h,Hn[2]=m,Hn[3]=_,te-=vn[1]+vn[3],Pe+=vn[3],O-=vn[2]+vn[0],Ue+=vn[0]}function cu(){let c=Pe+te,m=Ue+O,h=Pe,_=Ue;function w(x,E){switch(x){case 1:return c+=E,c-E;case 2:return m+=E,m-E;case 3:return h-=
E,h+E;case 0:return _-=E,_+E}}P.forEach((x,E)=>{if(x.show&&x._show){let C=x.side;x._pos=w(C,x._size),x.label!=null&&(x._lpos=w(C,x.labelSize))}})}if(H.dataIdx==null){let c=H.hover,m=c.skip=new Set(c.skip??
[]);m.add(void 0);let h=c.prox=le(c.prox),_=c.bias??=0;H.dataIdx=(w,x,E,C)=>{if(x==0)return E;let A=E,R=h(w,x,E,C)??Me,D=R>=0&&R<Me,F=N.ori==0?te:O,ee=H.left,pe=t[0],fe=t[x];if(m.has(fe[E])){A=null;let oe=null,
j=null,W;if(_==0||_==-1)for(W=E;oe==null&&W-- >0;)m.has(fe[W])||(oe=W);if(_==0||_==1)for(W=E;j==null&&W++<fe.length;)m.has(fe[W])||(j=W);if(oe!=null||j!=null)if(D){let Le=oe==null?-1/0:$(pe[oe],N,F,0),
Be=j==null?1/0:$(pe[j],N,F,0),tt=ee-Le,ke=Be-ee;tt<=ke?tt<=R&&(A=oe):ke<=R&&(A=j)}else A=j==null?oe:oe==null?j:E-oe<=j-E?oe:j}else D&&qe(ee-$(pe[E],N,F,0))>R&&(A=null);return A}}let Jn=c=>{H.event=c};
H.idxs=Se,H._lock=!1;let ct=H.points;ct.show=le(ct.show),ct.size=le(ct.size),ct.stroke=le(ct.stroke),ct.width=le(ct.width),ct.fill=le(ct.fill);let nn=s.focus=ze({},e.focus||{alpha:.3},H.focus),us=nn.prox>=
0,fs=us&&ct.one,Ft=[],ms=[],ps=[];function Bi(c,m){let h=ct.show(s,m);if(h instanceof HTMLElement)return Lt(h,gf),Lt(h,c.class),un(h,-10,-10,te,O),k.insertBefore(h,Ft[m]),h}function Ji(c,m){if(o==1||m>
0){let h=o==1&&M[c.scale].time,_=c.value;c.value=h?va(_)?Pa(ae,Ea(_,z)):_||ue:_||Am,c.label=c.label||(h?Sm:vm)}if(fs||m>0){c.width=c.width==null?1:c.width,c.paths=c.paths||zm||$f,c.fillTo=le(c.fillTo||
Dm),c.pxAlign=+me(c.pxAlign,v),c.pxRound=Ia(c.pxAlign),c.stroke=le(c.stroke||null),c.fill=le(c.fill||null),c._stroke=c._fill=c._paths=c._focus=null;let h=Nm(_t(1,c.width),1),_=c.points=ze({},{size:h,width:_t(
1,h*.2),stroke:c.stroke,space:h*2,paths:Xm,_stroke:null,_fill:null},c.points);_.show=le(_.show),_.filter=le(_.filter),_.fill=le(_.fill),_.stroke=le(_.stroke),_.paths=le(_.paths),_.pxAlign=c.pxAlign}if(Xe){
let h=mo(c,m);Ie.splice(m,0,h[0]),en.splice(m,0,h[1]),se.values.push(null)}if(ut){Se.splice(m,0,null);let h=null;fs?m==0&&(h=Bi(c,m)):m>0&&(h=Bi(c,m)),Ft.splice(m,0,h),ms.splice(m,0,0),ps.splice(m,0,0)}
et("addSeries",m)}function uu(c,m){m=m??b.length,c=o==1?hi(c,m,Aa,Da):hi(c,m,{},$a),b.splice(m,0,c),Ji(b[m],m)}s.addSeries=uu;function fu(c){if(b.splice(c,1),Xe){se.values.splice(c,1),en.splice(c,1);let m=Ie.
splice(c,1)[0];ls(null,m.firstChild),m.remove()}ut&&(Se.splice(c,1),Ft.splice(c,1)[0].remove(),ms.splice(c,1),ps.splice(c,1)),et("delSeries",c)}s.delSeries=fu;let Hn=[!1,!1,!1,!1];function mu(c,m){if(c.
_show=c.show,c.show){let h=c.side%2,_=M[c.scale];_==null&&(c.scale=h?b[1].scale:L,_=M[c.scale]);let w=_.time;c.size=le(c.size),c.space=le(c.space),c.rotate=le(c.rotate),An(c.incrs)&&c.incrs.forEach(E=>{
!Nn.has(E)&&Nn.set(E,ja(E))}),c.incrs=le(c.incrs||(_.distr==2?nm:w?T==1?om:lm:es)),c.splits=le(c.splits||(w&&_.distr==1?yt:_.distr==3?fi:_.distr==4?Tm:xm)),c.stroke=le(c.stroke),c.grid.stroke=le(c.grid.
stroke),c.ticks.stroke=le(c.ticks.stroke),c.border.stroke=le(c.border.stroke);let x=c.values;c.values=An(x)&&!An(x[0])?le(x):w?An(x)?Ma(ae,Ta(x,z)):va(x)?um(ae,x):x||$e:x||km,c.filter=le(c.filter||(_.
distr>=3&&_.log==10?Pm:_.distr==3&&_.log==2?Cm:Ka)),c.font=Ha(c.font),c.labelFont=Ha(c.labelFont),c._size=c.size(s,null,m,0),c._space=c._rotate=c._incrs=c._found=c._splits=c._values=null,c._size>0&&(Hn[m]=
!0,c._el=Vt(mf,y))}}function Vs(c,m,h,_){let[w,x,E,C]=h,A=m%2,R=0;return A==0&&(C||x)&&(R=m==0&&!w||m==2&&!E?Ke(Ca.size/3):0),A==1&&(w||E)&&(R=m==1&&!x||m==3&&!C?Ke(La.size/2):0),R}let Hi=s.padding=(e.
padding||[Vs,Vs,Vs,Vs]).map(c=>le(me(c,Vs))),vn=s._padding=Hi.map((c,m)=>c(s,m,Hn,0)),ot,je=null,Ye=null,go=o==1?b[0].idxs:null,Gt=null,zs=!1;function Wi(c,m){if(t=c??[],s.data=s._data=t,o==2){ot=0;for(let h=1;h<
b.length;h++)ot+=t[h][0].length}else{t.length==0&&(s.data=s._data=t=[[]]),Gt=t[0],ot=Gt.length;let h=t;if(q==2){h=t.slice();let _=h[0]=Array(ot);for(let w=0;w<ot;w++)_[w]=w}s._data=t=h}if(hs(!0),et("s\
etData"),q==2&&(cs=!0),m!==!1){let h=N;h.auto(s,zs)?pr():kn(L,h.min,h.max),Bn=Bn||H.left>=0,It=!0,gs()}}s.setData=Wi;function pr(){zs=!0;let c,m;o==1&&(ot>0?(je=go[0]=0,Ye=go[1]=ot-1,c=t[0][je],m=t[0][Ye],
q==2?(c=je,m=Ye):c==m&&(q==3?[c,m]=Go(c,c,N.log,!1):q==4?[c,m]=wi(c,c,N.log,!1):N.time?m=c+Ke(86400/T):[c,m]=zo(c,m,bi,!0))):(je=go[0]=c=null,Ye=go[1]=m=null)),kn(L,c,m)}let _o,ds,dr,hr,gr,_r,yr,wr,br,
bt;function Vi(c,m,h,_,w,x){c??=oa,h??=Si,_??="butt",w??=oa,x??="round",c!=_o&&(d.strokeStyle=_o=c),w!=ds&&(d.fillStyle=ds=w),m!=dr&&(d.lineWidth=dr=m),x!=gr&&(d.lineJoin=gr=x),_!=_r&&(d.lineCap=_r=_),
h!=hr&&d.setLineDash(hr=h)}function zi(c,m,h,_){m!=ds&&(d.fillStyle=ds=m),c!=yr&&(d.font=yr=c),h!=wr&&(d.textAlign=wr=h),_!=br&&(d.textBaseline=br=_)}function vr(c,m,h,_,w=0){if(_.length>0&&c.auto(s,zs)&&
(m==null||m.min==null)){let x=me(je,0),E=me(Ye,_.length-1),C=h.min==null?Pf(_,x,E,w,c.distr==3):[h.min,h.max];c.min=Zt(c.min,h.min=C[0]),c.max=_t(c.max,h.max=C[1])}}let Xi={min:null,max:null};function pu(){
for(let _ in M){let w=M[_];X[_]==null&&(w.min==null||X[L]!=null&&w.auto(s,zs))&&(X[_]=Xi)}for(let _ in M){let w=M[_];X[_]==null&&w.from!=null&&X[w.from]!=null&&(X[_]=Xi)}X[L]!=null&&hs(!0);let c={};for(let _ in X){
let w=X[_];if(w!=null){let x=c[_]=Ds(M[_],If);if(w.min!=null)ze(x,w);else if(_!=L||o==2)if(ot==0&&x.from==null){let E=x.range(s,null,null,_);x.min=E[0],x.max=E[1]}else x.min=Me,x.max=-Me}}if(ot>0){b.forEach(
(_,w)=>{if(o==1){let x=_.scale,E=X[x];if(E==null)return;let C=c[x];if(w==0){let A=C.range(s,C.min,C.max,x);C.min=A[0],C.max=A[1],je=Qt(C.min,t[0]),Ye=Qt(C.max,t[0]),Ye-je>1&&(t[0][je]<C.min&&je++,t[0][Ye]>
C.max&&Ye--),_.min=Gt[je],_.max=Gt[Ye]}else _.show&&_.auto&&vr(C,E,_,t[w],_.sorted);_.idxs[0]=je,_.idxs[1]=Ye}else if(w>0&&_.show&&_.auto){let[x,E]=_.facets,C=x.scale,A=E.scale,[R,D]=t[w],F=c[C],ee=c[A];
F!=null&&vr(F,X[C],x,R,x.sorted),ee!=null&&vr(ee,X[A],E,D,E.sorted),_.min=E.min,_.max=E.max}});for(let _ in c){let w=c[_],x=X[_];if(w.from==null&&(x==null||x.min==null)){let E=w.range(s,w.min==Me?null:
w.min,w.max==-Me?null:w.max,_);w.min=E[0],w.max=E[1]}}}for(let _ in c){let w=c[_];if(w.from!=null){let x=c[w.from];if(x.min==null)w.min=w.max=null;else{let E=w.range(s,x.min,x.max,_);w.min=E[0],w.max=
E[1]}}}let m={},h=!1;for(let _ in c){let w=c[_],x=M[_];if(x.min!=w.min||x.max!=w.max){x.min=w.min,x.max=w.max;let E=x.distr;x._min=E==3?yn(x.min):E==4?ni(x.min,x.asinh):E==100?x.fwd(x.min):x.min,x._max=
E==3?yn(x.max):E==4?ni(x.max,x.asinh):E==100?x.fwd(x.max):x.max,m[_]=h=!0}}if(h){b.forEach((_,w)=>{o==2?w>0&&m.y&&(_._paths=null):m[_.scale]&&(_._paths=null)});for(let _ in m)cs=!0,et("setScale",_);ut&&
H.left>=0&&(Bn=It=!0)}for(let _ in X)X[_]=null}function du(c){let m=ui(je-1,0,ot-1),h=ui(Ye+1,0,ot-1);for(;c[m]==null&&m>0;)m--;for(;c[h]==null&&h<ot-1;)h++;return[m,h]}function hu(){if(ot>0){let c=b.
some(m=>m._focus)&&bt!=nn.alpha;c&&(d.globalAlpha=bt=nn.alpha),b.forEach((m,h)=>{if(h>0&&m.show&&(Ui(h,!1),Ui(h,!0),m._paths==null)){let _=bt;bt!=m.alpha&&(d.globalAlpha=bt=m.alpha);let w=o==2?[0,t[h][0].
length-1]:du(t[h]);m._paths=m.paths(s,h,w[0],w[1]),bt!=_&&(d.globalAlpha=bt=_)}}),b.forEach((m,h)=>{if(h>0&&m.show){let _=bt;bt!=m.alpha&&(d.globalAlpha=bt=m.alpha),m._paths!=null&&Gi(h,!1);{let w=m._paths!=
null?m._paths.gaps:null,x=m.points.show(s,h,je,Ye,w),E=m.points.filter(s,h,x,w);(x||E)&&(m.points._paths=m.points.paths(s,h,je,Ye,E),Gi(h,!0))}bt!=_&&(d.globalAlpha=bt=_),et("drawSeries",h)}}),c&&(d.globalAlpha=
bt=1)}}function Ui(c,m){let h=m?b[c].points:b[c];h._stroke=h.stroke(s,c),h._fill=h.fill(s,c)}function Gi(c,m){let h=m?b[c].points:b[c],{stroke:_,fill:w,clip:x,flags:E,_stroke:C=h._stroke,_fill:A=h._fill,
_width:R=h.width}=h._paths;R=Ee(R*he,3);let D=null,F=R%2/2;m&&A==null&&(A=R>0?"#fff":C);let ee=h.pxAlign==1&&F>0;if(ee&&d.translate(F,F),!m){let pe=xt-R/2,fe=Ot-R/2,oe=wt+R,j=Ut+R;D=new Path2D,D.rect(
pe,fe,oe,j)}m?Sr(C,R,h.dash,h.cap,A,_,w,E,x):gu(c,C,R,h.dash,h.cap,A,_,w,E,D,x),ee&&d.translate(-F,-F)}function gu(c,m,h,_,w,x,E,C,A,R,D){let F=!1;A!=0&&I.forEach((ee,pe)=>{if(ee.series[0]==c){let fe=b[ee.
series[1]],oe=t[ee.series[1]],j=(fe._paths||oo).band;An(j)&&(j=ee.dir==1?j[0]:j[1]);let W,Le=null;fe.show&&j&&Af(oe,je,Ye)?(Le=ee.fill(s,pe)||x,W=fe._paths.clip):j=null,Sr(m,h,_,w,Le,E,C,A,R,D,W,j),F=
!0}}),F||Sr(m,h,_,w,x,E,C,A,R,D)}let Ki=Os|pi;function Sr(c,m,h,_,w,x,E,C,A,R,D,F){Vi(c,m,h,_,w),(A||R||F)&&(d.save(),A&&d.clip(A),R&&d.clip(R)),F?(C&Ki)==Ki?(d.clip(F),D&&d.clip(D),wo(w,E),yo(c,x,m)):
C&pi?(wo(w,E),d.clip(F),yo(c,x,m)):C&Os&&(d.save(),d.clip(F),D&&d.clip(D),wo(w,E),d.restore(),yo(c,x,m)):(wo(w,E),yo(c,x,m)),(A||R||F)&&d.restore()}function yo(c,m,h){h>0&&(m instanceof Map?m.forEach(
(_,w)=>{d.strokeStyle=_o=w,d.stroke(_)}):m!=null&&c&&d.stroke(m))}function wo(c,m){m instanceof Map?m.forEach((h,_)=>{d.fillStyle=ds=_,d.fill(h)}):m!=null&&c&&d.fill(m)}function _u(c,m,h,_){let w=P[c],
x;if(_<=0)x=[0,0];else{let E=w._space=w.space(s,c,m,h,_),C=w._incrs=w.incrs(s,c,m,h,_,E);x=Ym(m,h,C,_,E)}return w._found=x}function kr(c,m,h,_,w,x,E,C,A,R){let D=E%2/2;v==1&&d.translate(D,D),Vi(C,E,A,
R,C),d.beginPath();let F,ee,pe,fe,oe=w+(_==0||_==3?-x:x);h==0?(ee=w,fe=oe):(F=w,pe=oe);for(let j=0;j<c.length;j++)m[j]!=null&&(h==0?F=pe=c[j]:ee=fe=c[j],d.moveTo(F,ee),d.lineTo(pe,fe));d.stroke(),v==1&&
d.translate(-D,-D)}function yu(c){let m=!0;return P.forEach((h,_)=>{if(!h.show)return;let w=M[h.scale];if(w.min==null){h._show&&(m=!1,h._show=!1,hs(!1));return}else h._show||(m=!1,h._show=!0,hs(!1));let x=h.
side,E=x%2,{min:C,max:A}=w,[R,D]=_u(_,C,A,E==0?te:O);if(D==0)return;let F=w.distr==2,ee=h._splits=h.splits(s,_,C,A,R,D,F),pe=w.distr==2?ee.map(W=>Gt[W]):ee,fe=w.distr==2?Gt[ee[1]]-Gt[ee[0]]:R,oe=h._values=
h.values(s,h.filter(s,pe,_,D,fe),_,D,fe);h._rotate=x==2?h.rotate(s,oe,_,D):0;let j=h._size;h._size=zt(h.size(s,oe,_,c)),j!=null&&h._size!=j&&(m=!1)}),m}function wu(c){let m=!0;return Hi.forEach((h,_)=>{
let w=h(s,_,Hn,c);w!=vn[_]&&(m=!1),vn[_]=w}),m}function bu(){for(let c=0;c<P.length;c++){let m=P[c];if(!m.show||!m._show)continue;let h=m.side,_=h%2,w,x,E=m.stroke(s,c),C=h==0||h==3?-1:1,[A,R]=m._found;
if(m.label!=null){let pt=m.labelGap*C,Et=Ke((m._lpos+pt)*he);zi(m.labelFont[0],E,"center",h==2?"top":sa),d.save(),_==1?(w=x=0,d.translate(Et,Ke(Ot+Ut/2)),d.rotate((h==3?-Wo:Wo)/2)):(w=Ke(xt+wt/2),x=Et);
let zn=Ua(m.label)?m.label(s,c,A,R):m.label;d.fillText(zn,w,x),d.restore()}if(R==0)continue;let D=M[m.scale],F=_==0?wt:Ut,ee=_==0?xt:Ot,pe=m._splits,fe=D.distr==2?pe.map(pt=>Gt[pt]):pe,oe=D.distr==2?Gt[pe[1]]-
Gt[pe[0]]:A,j=m.ticks,W=m.border,Le=j.show?j.size:0,Be=Ke(Le*he),tt=Ke((m.alignTo==2?m._size-Le-m.gap:m.gap)*he),ke=m._rotate*-Wo/180,Je=S(m._pos*he),Tt=(Be+tt)*C,mt=Je+Tt;x=_==0?mt:0,w=_==1?mt:0;let Bt=m.
font[0],Kt=m.align==1?As:m.align==2?Zr:ke>0?As:ke<0?Zr:_==0?"center":h==3?Zr:As,rn=ke||_==1?"middle":h==2?"top":sa;zi(Bt,E,Kt,rn);let Mt=m.font[1]*m.lineGap,Jt=pe.map(pt=>S(a(pt,D,F,ee))),qt=m._values;
for(let pt=0;pt<qt.length;pt++){let Et=qt[pt];if(Et!=null){_==0?w=Jt[pt]:x=Jt[pt],Et=""+Et;let zn=Et.indexOf(`
`)==-1?[Et]:Et.split(/\n/gm);for(let dt=0;dt<zn.length;dt++){let pl=zn[dt];ke?(d.save(),d.translate(w,x+dt*Mt),d.rotate(ke),d.fillText(pl,0,0),d.restore()):d.fillText(pl,w,x+dt*Mt)}}}j.show&&kr(Jt,j.filter(
s,fe,c,R,oe),_,h,Je,Be,Ee(j.width*he,3),j.stroke(s,c),j.dash,j.cap);let ln=m.grid;ln.show&&kr(Jt,ln.filter(s,fe,c,R,oe),_,_==0?2:1,_==0?Ot:xt,_==0?Ut:wt,Ee(ln.width*he,3),ln.stroke(s,c),ln.dash,ln.cap),
W.show&&kr([Je],[1],_==0?1:0,_==0?1:2,_==1?Ot:xt,_==1?Ut:wt,Ee(W.width*he,3),W.stroke(s,c),W.dash,W.cap)}et("drawAxes")}function hs(c){b.forEach((m,h)=>{h>0&&(m._paths=null,c&&(o==1?(m.min=null,m.max=
null):m.facets.forEach(_=>{_.min=null,_.max=null})))})}let bo=!1,xr=!1,Xs=[];function vu(){xr=!1;for(let c=0;c<Xs.length;c++)et(...Xs[c]);Xs.length=0}function gs(){bo||(zf(qi),bo=!0)}function Su(c,m=!1){
bo=!0,xr=m,c(s),qi(),m&&Xs.length>0&&queueMicrotask(vu)}s.batch=Su;function qi(){if(fr&&(pu(),fr=!1),cs&&(iu(),cs=!1),po){if(Re(g,As,Pe),Re(g,"top",Ue),Re(g,eo,te),Re(g,to,O),Re(k,As,Pe),Re(k,"top",Ue),
Re(k,eo,te),Re(k,to,O),Re(y,eo,pn),Re(y,to,On),p.width=Ke(pn*he),p.height=Ke(On*he),P.forEach(({_el:c,_show:m,_size:h,_pos:_,side:w})=>{if(c!=null)if(m){let x=w===3||w===0?h:0,E=w%2==1;Re(c,E?"left":"\
top",_-x),Re(c,E?"width":"height",h),Re(c,E?"top":"left",E?Ue:Pe),Re(c,E?"height":"width",E?O:te),ai(c,ts)}else Lt(c,ts)}),_o=ds=dr=gr=_r=yr=wr=br=hr=null,bt=1,Ks(!0),Pe!=as||Ue!=In||te!=tn||O!=Fn){hs(
!1);let c=te/tn,m=O/Fn;if(ut&&!Bn&&H.left>=0){H.left*=c,H.top*=m,_s&&un(_s,Ke(H.left),0,te,O),ys&&un(ys,0,Ke(H.top),te,O);for(let h=0;h<Ft.length;h++){let _=Ft[h];_!=null&&(ms[h]*=c,ps[h]*=m,un(_,zt(ms[h]),
zt(ps[h]),te,O))}}if(Ne.show&&!ho&&Ne.left>=0&&Ne.width>0){Ne.left*=c,Ne.width*=c,Ne.top*=m,Ne.height*=m;for(let h in Ar)Re(vs,h,Ne[h])}as=Pe,In=Ue,tn=te,Fn=O}et("setSize"),po=!1}pn>0&&On>0&&(d.clearRect(
0,0,p.width,p.height),et("drawClear"),K.forEach(c=>c()),et("draw")),Ne.show&&ho&&(vo(Ne),ho=!1),ut&&Bn&&(Vn(null,!0,!1),Bn=!1),se.show&&se.live&&It&&(Pr(),It=!1),u||(u=!0,s.status=1,et("ready")),zs=!1,
bo=!1}s.redraw=(c,m)=>{cs=m||!1,c!==!1?kn(L,N.min,N.max):gs()};function Tr(c,m){let h=M[c];if(h.from==null){if(ot==0){let _=h.range(s,m.min,m.max,c);m.min=_[0],m.max=_[1]}if(m.min>m.max){let _=m.min;m.
min=m.max,m.max=_}if(ot>1&&m.min!=null&&m.max!=null&&m.max-m.min<1e-16)return;c==L&&h.distr==2&&ot>0&&(m.min=Qt(m.min,t[0]),m.max=Qt(m.max,t[0]),m.min==m.max&&m.max++),X[c]=m,fr=!0,gs()}}s.setScale=Tr;
let Mr,Er,_s,ys,ji,Yi,ws,bs,Qi,Zi,Ae,Oe,Sn=!1,rt=H.drag,Qe=rt.x,Ze=rt.y;ut&&(H.x&&(Mr=Vt(df,k)),H.y&&(Er=Vt(hf,k)),N.ori==0?(_s=Mr,ys=Er):(_s=Er,ys=Mr),Ae=H.left,Oe=H.top);let Ne=s.select=ze({show:!0,
over:!0,left:0,width:0,top:0,height:0},e.select),vs=Ne.show?Vt(pf,Ne.over?k:g):null;function vo(c,m){if(Ne.show){for(let h in c)Ne[h]=c[h],h in Ar&&Re(vs,h,c[h]);m!==!1&&et("setSelect")}}s.setSelect=vo;
function ku(c){if(b[c].show)Xe&&ai(Ie[c],ts);else if(Xe&&Lt(Ie[c],ts),ut){let h=fs?Ft[0]:Ft[c];h!=null&&un(h,-10,-10,te,O)}}function kn(c,m,h){Tr(c,{min:m,max:h})}function sn(c,m,h,_){m.focus!=null&&Pu(
c),m.show!=null&&b.forEach((w,x)=>{x>0&&(c==x||c==null)&&(w.show=m.show,ku(x),o==2?(kn(w.facets[0].scale,null,null),kn(w.facets[1].scale,null,null)):kn(w.scale,null,null),gs())}),h!==!1&&et("setSeries",
c,m),_&&qs("setSeries",s,c,m)}s.setSeries=sn;function xu(c,m){ze(I[c],m)}function Tu(c,m){c.fill=le(c.fill||null),c.dir=me(c.dir,-1),m=m??I.length,I.splice(m,0,c)}function Mu(c){c==null?I.length=0:I.splice(
c,1)}s.addBand=Tu,s.setBand=xu,s.delBand=Mu;function Eu(c,m){b[c].alpha=m,ut&&Ft[c]!=null&&(Ft[c].style.opacity=m),Xe&&Ie[c]&&(Ie[c].style.opacity=m)}let dn,xn,Wn,Ss={focus:!0};function Pu(c){if(c!=Wn){
let m=c==null,h=nn.alpha!=1;b.forEach((_,w)=>{if(o==1||w>0){let x=m||w==0||w==c;_._focus=m?null:x,h&&Eu(w,x?1:nn.alpha)}}),Wn=c,h&&gs()}}Xe&&us&&ft(la,ge,c=>{H._lock||(Jn(c),Wn!=null&&sn(null,Ss,!0,We.
setSeries))});function on(c,m,h){let _=M[m];h&&(c=c/he-(_.ori==1?Ue:Pe));let w=te;_.ori==1&&(w=O,c=w-c),_.dir==-1&&(c=w-c);let x=_._min,E=_._max,C=c/w,A=x+(E-x)*C,R=_.distr;return R==3?Rs(10,A):R==4?Lf(
A,_.asinh):R==100?_.bwd(A):A}function Cu(c,m){let h=on(c,L,m);return Qt(h,t[0],je,Ye)}s.valToIdx=c=>Qt(c,t[0]),s.posToIdx=Cu,s.posToVal=on,s.valToPos=(c,m,h)=>M[m].ori==0?r(c,M[m],h?wt:te,h?xt:0):i(c,
M[m],h?Ut:O,h?Ot:0),s.setCursor=(c,m,h)=>{Ae=c.left,Oe=c.top,Vn(null,m,h)};function el(c,m){Re(vs,As,Ne.left=c),Re(vs,eo,Ne.width=m)}function tl(c,m){Re(vs,"top",Ne.top=c),Re(vs,to,Ne.height=m)}let Us=N.
ori==0?el:tl,Gs=N.ori==1?el:tl;function Au(){if(Xe&&se.live)for(let c=o==2?1:0;c<b.length;c++){if(c==0&&Dt)continue;let m=se.values[c],h=0;for(let _ in m)en[c][h++].firstChild.nodeValue=m[_]}}function Pr(c,m){
if(c!=null&&(c.idxs?c.idxs.forEach((h,_)=>{Se[_]=h}):Of(c.idx)||Se.fill(c.idx),se.idx=Se[0]),Xe&&se.live){for(let h=0;h<b.length;h++)(h>0||o==1&&!Dt)&&Nu(h,Se[h]);Au()}It=!1,m!==!1&&et("setLegend")}s.
setLegend=Pr;function Nu(c,m){let h=b[c],_=c==0&&q==2?Gt:t[c],w;Dt?w=h.values(s,c,m)??bn:(w=h.value(s,m==null?null:_[m],c,m),w=w==null?bn:{_:w}),se.values[c]=w}function Vn(c,m,h){Qi=Ae,Zi=Oe,[Ae,Oe]=H.
move(s,Ae,Oe),H.left=Ae,H.top=Oe,ut&&(_s&&un(_s,Ke(Ae),0,te,O),ys&&un(ys,0,Ke(Oe),te,O));let _,w=je>Ye;dn=Me,xn=null;let x=N.ori==0?te:O,E=N.ori==1?te:O;if(Ae<0||ot==0||w){_=H.idx=null;for(let C=0;C<b.
length;C++){let A=Ft[C];A!=null&&un(A,-10,-10,te,O)}us&&sn(null,Ss,!0,c==null&&We.setSeries),se.live&&(Se.fill(_),It=!0)}else{let C,A,R;o==1&&(C=N.ori==0?Ae:Oe,A=on(C,L),_=H.idx=Qt(A,t[0],je,Ye),R=$(t[0][_],
N,x,0));let D=-10,F=-10,ee=0,pe=0,fe=!0,oe="",j="";for(let W=o==2?1:0;W<b.length;W++){let Le=b[W],Be=Se[W],tt=Be==null?null:o==1?t[W][Be]:t[W][1][Be],ke=H.dataIdx(s,W,_,A),Je=ke==null?null:o==1?t[W][ke]:
t[W][1][ke];if(It=It||Je!=tt||ke!=Be,Se[W]=ke,W>0&&Le.show){let Tt=ke==null?-10:ke==_?R:$(o==1?t[0][ke]:t[W][0][ke],N,x,0),mt=Je==null?-10:Y(Je,o==1?M[Le.scale]:M[Le.facets[1].scale],E,0);if(us&&Je!=null){
let Bt=N.ori==1?Ae:Oe,Kt=qe(nn.dist(s,W,ke,mt,Bt));if(Kt<dn){let rn=nn.bias;if(rn!=0){let Mt=on(Bt,Le.scale),Jt=Je>=0?1:-1,qt=Mt>=0?1:-1;qt==Jt&&(qt==1?rn==1?Je>=Mt:Je<=Mt:rn==1?Je<=Mt:Je>=Mt)&&(dn=Kt,
xn=W)}else dn=Kt,xn=W}}if(It||fs){let Bt,Kt;N.ori==0?(Bt=Tt,Kt=mt):(Bt=mt,Kt=Tt);let rn,Mt,Jt,qt,ln,pt,Et=!0,zn=ct.bbox;if(zn!=null){Et=!1;let dt=zn(s,W);Jt=dt.left,qt=dt.top,rn=dt.width,Mt=dt.height}else
Jt=Bt,qt=Kt,rn=Mt=ct.size(s,W);if(pt=ct.fill(s,W),ln=ct.stroke(s,W),fs)W==xn&&dn<=nn.prox&&(D=Jt,F=qt,ee=rn,pe=Mt,fe=Et,oe=pt,j=ln);else{let dt=Ft[W];dt!=null&&(ms[W]=Jt,ps[W]=qt,da(dt,rn,Mt,Et),ma(dt,
pt,ln),un(dt,zt(Jt),zt(qt),te,O))}}}}if(fs){let W=nn.prox,Le=Wn==null?dn<=W:dn>W||xn!=Wn;if(It||Le){let Be=Ft[0];Be!=null&&(ms[0]=D,ps[0]=F,da(Be,ee,pe,fe),ma(Be,oe,j),un(Be,zt(D),zt(F),te,O))}}}if(Ne.
show&&Sn)if(c!=null){let[C,A]=We.scales,[R,D]=We.match,[F,ee]=c.cursor.sync.scales,pe=c.cursor.drag;if(Qe=pe._x,Ze=pe._y,Qe||Ze){let{left:fe,top:oe,width:j,height:W}=c.select,Le=c.scales[F].ori,Be=c.posToVal,
tt,ke,Je,Tt,mt,Bt=C!=null&&R(C,F),Kt=A!=null&&D(A,ee);Bt&&Qe?(Le==0?(tt=fe,ke=j):(tt=oe,ke=W),Je=M[C],Tt=$(Be(tt,F),Je,x,0),mt=$(Be(tt+ke,F),Je,x,0),Us(Zt(Tt,mt),qe(mt-Tt))):Us(0,x),Kt&&Ze?(Le==1?(tt=
fe,ke=j):(tt=oe,ke=W),Je=M[A],Tt=Y(Be(tt,ee),Je,E,0),mt=Y(Be(tt+ke,ee),Je,E,0),Gs(Zt(Tt,mt),qe(mt-Tt))):Gs(0,E)}else Nr()}else{let C=qe(Qi-ji),A=qe(Zi-Yi);if(N.ori==1){let ee=C;C=A,A=ee}Qe=rt.x&&C>=rt.
dist,Ze=rt.y&&A>=rt.dist;let R=rt.uni;R!=null?Qe&&Ze&&(Qe=C>=R,Ze=A>=R,!Qe&&!Ze&&(A>C?Ze=!0:Qe=!0)):rt.x&&rt.y&&(Qe||Ze)&&(Qe=Ze=!0);let D,F;Qe&&(N.ori==0?(D=ws,F=Ae):(D=bs,F=Oe),Us(Zt(D,F),qe(F-D)),Ze||
Gs(0,E)),Ze&&(N.ori==1?(D=ws,F=Ae):(D=bs,F=Oe),Gs(Zt(D,F),qe(F-D)),Qe||Us(0,x)),!Qe&&!Ze&&(Us(0,0),Gs(0,0))}if(rt._x=Qe,rt._y=Ze,c==null){if(h){if(ml!=null){let[C,A]=We.scales;We.values[0]=C!=null?on(
N.ori==0?Ae:Oe,C):null,We.values[1]=A!=null?on(N.ori==1?Ae:Oe,A):null}qs(ei,s,Ae,Oe,te,O,_)}if(us){let C=h&&We.setSeries,A=nn.prox;Wn==null?dn<=A&&sn(xn,Ss,!0,C):dn>A?sn(null,Ss,!0,C):xn!=Wn&&sn(xn,Ss,
!0,C)}}It&&(se.idx=_,Pr()),m!==!1&&et("setCursor")}let Tn=null;Object.defineProperty(s,"rect",{get(){return Tn==null&&Ks(!1),Tn}});function Ks(c=!1){c?Tn=null:(Tn=k.getBoundingClientRect(),et("syncRec\
t",Tn))}function nl(c,m,h,_,w,x,E){H._lock||Sn&&c!=null&&c.movementX==0&&c.movementY==0||(Cr(c,m,h,_,w,x,E,!1,c!=null),c!=null?Vn(null,!0,!0):Vn(m,!0,!1))}function Cr(c,m,h,_,w,x,E,C,A){if(Tn==null&&Ks(
!1),Jn(c),c!=null)h=c.clientX-Tn.left,_=c.clientY-Tn.top;else{if(h<0||_<0){Ae=-10,Oe=-10;return}let[R,D]=We.scales,F=m.cursor.sync,[ee,pe]=F.values,[fe,oe]=F.scales,[j,W]=We.match,Le=m.axes[0].side%2==
1,Be=N.ori==0?te:O,tt=N.ori==1?te:O,ke=Le?x:w,Je=Le?w:x,Tt=Le?_:h,mt=Le?h:_;if(fe!=null?h=j(R,fe)?a(ee,M[R],Be,0):-10:h=Be*(Tt/ke),oe!=null?_=W(D,oe)?a(pe,M[D],tt,0):-10:_=tt*(mt/Je),N.ori==1){let Bt=h;
h=_,_=Bt}}A&&(m==null||m.cursor.event.type==ei)&&((h<=1||h>=te-1)&&(h=Zn(h,te)),(_<=1||_>=O-1)&&(_=Zn(_,O))),C?(ji=h,Yi=_,[ws,bs]=H.move(s,h,_)):(Ae=h,Oe=_)}let Ar={width:0,height:0,left:0,top:0};function Nr(){
vo(Ar,!1)}let sl,ol,rl,il;function ll(c,m,h,_,w,x,E){Sn=!0,Qe=Ze=rt._x=rt._y=!1,Cr(c,m,h,_,w,x,E,!0,!1),c!=null&&(ft(ti,ii,al,!1),qs(ra,s,ws,bs,te,O,null));let{left:C,top:A,width:R,height:D}=Ne;sl=C,ol=
A,rl=R,il=D}function al(c,m,h,_,w,x,E){Sn=rt._x=rt._y=!1,Cr(c,m,h,_,w,x,E,!1,!0);let{left:C,top:A,width:R,height:D}=Ne,F=R>0||D>0,ee=sl!=C||ol!=A||rl!=R||il!=D;if(F&&ee&&vo(Ne),rt.setScale&&F&&ee){let pe=C,
fe=R,oe=A,j=D;if(N.ori==1&&(pe=A,fe=D,oe=C,j=R),Qe&&kn(L,on(pe,L),on(pe+fe,L)),Ze)for(let W in M){let Le=M[W];W!=L&&Le.from==null&&Le.min!=Me&&kn(W,on(oe+j,W),on(oe,W))}Nr()}else H.lock&&(H._lock=!H._lock,
Vn(m,!0,c!=null));c!=null&&(ls(ti,ii),qs(ti,s,Ae,Oe,te,O,null))}function Lu(c,m,h,_,w,x,E){if(H._lock)return;Jn(c);let C=Sn;if(Sn){let A=!0,R=!0,D=10,F,ee;N.ori==0?(F=Qe,ee=Ze):(F=Ze,ee=Qe),F&&ee&&(A=
Ae<=D||Ae>=te-D,R=Oe<=D||Oe>=O-D),F&&A&&(Ae=Ae<ws?0:te),ee&&R&&(Oe=Oe<bs?0:O),Vn(null,!0,!0),Sn=!1}Ae=-10,Oe=-10,Se.fill(null),Vn(null,!0,!0),C&&(Sn=C)}function cl(c,m,h,_,w,x,E){H._lock||(Jn(c),pr(),
Nr(),c!=null&&qs(aa,s,Ae,Oe,te,O,null))}function ul(){P.forEach(Qm),mr(s.width,s.height,!0)}ns(Vo,Ls,ul);let ks={};ks.mousedown=ll,ks.mousemove=nl,ks.mouseup=al,ks.dblclick=cl,ks.setSeries=(c,m,h,_)=>{
let w=We.match[2];h=w(s,m,h),h!=-1&&sn(h,_,!0,!1)},ut&&(ft(ra,k,ll),ft(ei,k,nl),ft(ia,k,c=>{Jn(c),Ks(!1)}),ft(la,k,Lu),ft(aa,k,cl),di.add(s),s.syncRect=Ks);let So=s.hooks=e.hooks||{};function et(c,m,h){
xr?Xs.push([c,m,h]):c in So&&So[c].forEach(_=>{_.call(null,s,m,h)})}(e.plugins||[]).forEach(c=>{for(let m in c.hooks)So[m]=(So[m]||[]).concat(c.hooks[m])});let fl=(c,m,h)=>h,We=ze({key:null,setSeries:!1,
filters:{pub:wa,sub:wa},scales:[L,b[1]?b[1].scale:null],match:[ba,ba,fl],values:[null,null]},H.sync);We.match.length==2&&We.match.push(fl),H.sync=We;let ml=We.key,Lr=gc(ml);function qs(c,m,h,_,w,x,E){
We.filters.pub(c,m,h,_,w,x,E)&&Lr.pub(c,m,h,_,w,x,E)}Lr.sub(s);function Ru(c,m,h,_,w,x,E){We.filters.sub(c,m,h,_,w,x,E)&&ks[c](null,m,h,_,w,x,E)}s.pub=Ru;function $u(){Lr.unsub(s),di.delete(s),Dn.clear(),
ci(Vo,Ls,ul),f.remove(),ge?.remove(),et("destroy")}s.destroy=$u;function Rr(){et("init",e,t),Wi(t||e.data,!1),X[L]?Tr(L,X[L]):pr(),ho=Ne.show&&(Ne.width>0||Ne.height>0),Bn=It=!0,mr(e.width,e.height)}return b.
forEach(Ji),P.forEach(mu),n?n instanceof HTMLElement?(n.appendChild(f),Rr()):n(s,Rr):Rr(),s}at.assign=ze;at.fmtNum=vi;at.rangeNum=zo;at.rangeLog=Go;at.rangeAsinh=wi;at.orient=os;at.pxRatio=he;at.join=
Vf;at.fmtDate=ki,at.tzDate=em;at.sync=gc;{at.addGap=Om,at.clipGaps=jo;let e=at.paths={points:Sc};e.linear=xc,e.stepped=Bm,e.bars=Jm,e.spline=Wm}var Zm=104,Js=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function Ln({title:e,times:t,series:n,format:s,isMeasured:o}){let[r,i]=$o(),a=vt(void 0),[u,f]=B(null),p=[t,...n.
map(({values:g})=>g)];gt(()=>{if(!r.current||i===0)return;let g={stroke:()=>Js("muted"),font:`11px ${Js("font")}`,ticks:{show:!1}},k=S=>new Date(1e3*S).toLocaleTimeString("en-GB",{timeStyle:"short"}),
v=new at({width:i,height:Zm,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!1},points:{show:!1}},scales:{x:{range:(S,T,b)=>[Math.min(T,b-60),b]},y:o?{}:{range:(S,T,b)=>[0,Math.max(4,b*1.15)]}},
axes:[{...g,size:22,space:60,incrs:[60,120,300,600,900,1800,3600],grid:{show:!1},values:(S,T)=>T.map(k)},{...g,size:o?52:40,space:o?20:28,grid:{stroke:()=>Js("line"),width:1},values:(S,T)=>T.map(s)}],
series:[{},...n.map(({colour:S,isSparse:T},b)=>({stroke:({data:P})=>Js(Array.from(P[b+1]??[]).some(Boolean)?S:"muted"),fill:()=>`color-mix(in srgb, ${Js(S)} ${T||o?0:10}%, transparent)`,width:1.75,spanGaps:!0,
points:{show:T===!0,size:5,fill:()=>Js(S)}}))],hooks:{setCursor:[({cursor:S})=>f(S.idx??null)]}},p,r.current);return a.current=v,()=>v.destroy()},[i]),gt(()=>a.current?.setData(p));let d=({values:g})=>{
let k=u===null?g.findLast(v=>v!==null):g[u];return k==null?"\u2013":s(k)},y=n.map(({name:g,values:k})=>`${g||e} at most ${s(k.some(v=>v!==null)?Math.max(...k.filter(v=>v!==null)):0)}`);return l("figur\
e",{class:"chart",children:[l("figcaption",{children:[l("h3",{children:e}),n.map(g=>l("span",{class:`key ${g.values.some(Boolean)?g.colour:"plain"}`,children:[l("b",{children:d(g)})," ",g.name]},g.name))]}),
l("div",{ref:r,role:"img","aria-label":y.join(", ")})]})}var er=10,ep=3600,fn=new Map;async function tp(){let e=()=>[...fn.values()].map(o=>o.at(-1)?.[0]??0),t=fn.size>0?Math.min(...e()):0,{nodes:n}=await ie("GET",`history?scope=cluster&after=${t}`);for(let[
o,r]of Object.entries(n)){let i=fn.get(o)?.filter(([a])=>a<(r[0]?.[0]??1/0))??[];fn.set(o,[...i,...r])}let s=Math.max(...e())-ep;for(let[o,r]of fn){let i=r.filter(([a])=>a>s);i.length>0?fn.set(o,i):fn.
delete(o)}return fn}function tr({node:e}){Ct("history",()=>1e3*er-(Date.now()-500)%(1e3*er),tp);let t=e?fn.get(e)??[]:[...fn.values()].flat(),n=[...Map.groupBy(t,([i])=>i)].sort(([i],[a])=>i-a),s=n.map(
([i])=>i),o=(i,a=1)=>n.map(([,u])=>He(u.map(f=>f[i]))/a),r=n.map(([,i])=>Math.max(...i.map(a=>a[7]??0))/1e3||null);return l(Q,{title:"The last hour",children:s.length<2?l(J,{children:"The curves begin\
 within 20 seconds."}):l("div",{class:"charts",children:[l(Ln,{title:"Messages a second",times:s,format:st,series:[{name:"in",colour:"accent",values:o(1,er)},{name:"out",colour:"second",values:o(2,er)}]}),
l(Ln,{title:"Clients",times:s,format:st,series:[{name:"connected",colour:"accent",values:o(5)}]}),l(Ln,{title:"Backlogs",times:s,format:st,series:[{name:"waiting",colour:"second",values:o(6)}]}),l(Ln,
{title:"Propagation",times:s,format:be,series:[{name:"for a route",colour:"accent",values:r,isSparse:!0}]}),l(Ln,{title:"Losses in 10 s",times:s,format:st,series:[{name:"dropped",colour:"warn",values:o(
3)},{name:"lost",colour:"bad",values:o(4)}]})]})})}function Pc(e){let t=e.length,n=e.flat().length;if(t<4||n===0||n>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let s=e.map((i,a)=>np(a,e));if(e.every(i=>i.length<=2)&&s[0]?.every(Number.isFinite)){let i=e.
findIndex(u=>u.length===1),a=[];for(let u=Math.max(i,0);u!==void 0;)a.push(u),u=e[u]?.find(f=>!a.includes(f));return{kind:i<0?"ring":"chain",order:a}}let o=Math.max(...s.flat().filter(Number.isFinite)),
r=sp(s.map(i=>i.map(a=>Math.min(a,o+1))));return{kind:"free",points:op(r,e)}}function np(e,t){let n=new Map([[e,0]]);for(let[s,o]of n)for(let r of t[s]??[])n.has(r)||n.set(r,o+1);return t.map((s,o)=>n.
get(o)??1/0)}function sp(e){let t=i=>e[i.indexOf(Math.max(...i))]??[],n=t(e[0]??[]),s=t(n),o=t(n.map((i,a)=>Math.min(i,s[a]??0)+(i+(s[a]??0))/4)),r=e.map((i,a)=>({x:(n[a]??0)+Math.cos(a)/9,y:(o[a]??0)+
Math.sin(a)/9}));for(let i=0;i<150;i++)r.forEach((a,u)=>{let[f,p,d]=[0,0,0];r.forEach((y,g)=>{let k=e[u]?.[g];if(!k)return;let v=k/(Math.hypot(a.x-y.x,a.y-y.y)||1);f+=(y.x+(a.x-y.x)*v)/k**2,p+=(y.y+(a.
y-y.y)*v)/k**2,d+=1/k**2}),[a.x,a.y]=[f/d,p/d]});return r}function op(e,t){let[n,s]=[0,0];e.forEach((p,d)=>{for(let y of(t[d]??[]).flatMap(g=>e[g]??[])){let g=4*Math.atan2(y.y-p.y,y.x-p.x);[n,s]=[n+Math.
sin(g),s+Math.cos(g)]}});let o=p=>{let d=e.map(({x:k,y:v})=>k*Math.cos(p)+v*Math.sin(p)),[y,g]=[Math.min(...d),Math.max(...d)-Math.min(...d)];return{span:g,shares:d.map(k=>g>.5?(k-y)/g:.5)}},r=Math.atan2(
n,s)/4,[i,a]=[o(r),o(r+Math.PI/2)],[u,f]=i.span*1.05>a.span?[i,a]:[a,i];return u.shares.map((p,d)=>({x:p,y:f.shares[d]??0}))}var Rn=8,io=64,Hs=62,rp=Math.PI*(3-Math.sqrt(5));function Cc(e,t){let n=[...e],s=t<600?44:84,o=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));o===3&&n.splice(1,0,...n.splice(
0,1));let r=new Map,i=0;for(let a=0;a<n.length;a+=o){let u=n.slice(a,a+o),f=u.map(g=>g.members.length<3?1:1.45),p=(t-s*(u.length-1))/f.reduce((g,k)=>g+k),d=Math.max(...u.map((g,k)=>ip(g,p*(f[k]??1)))),
y=0;u.forEach((g,k)=>{let v={x:y,y:i,width:p*(f[k]??1),height:d};r.set(g.id,v);let S=ap(v,g);for(let[T,{name:b}]of g.members.entries())r.set(b,S[T]??v);y+=v.width+s}),i+=d+s}return{islands:n,boxes:r,height:i-
s}}function Ac(e,{members:{length:t},shape:n}){if(!(t>Rn))return n.kind==="chain"?"below":n.kind==="free"?(n.points[e]?.y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function Nc(e,t){
let n=Math.max(2,Math.floor(t/(e>Rn?100:135)));return Math.ceil(e/Math.ceil(e/n))}function ip({members:{length:e},shape:t,edges:n},s){return t.kind==="chain"?Hs+30+Math.ceil(e/Nc(e,s))*(e>Rn?70:115):e>
Rn?e<=io&&n.length>0?460:330:e<3?195:e>3?390:330}function Lc(e){return an(e).flatMap(n=>[!1,!0].map(s=>{let o=e.nodes.filter(d=>d.site===n&&St(d)===s);o.sort((d,y)=>d.name.localeCompare(y.name,"en",{numeric:!0}));
let r=o.length===e.nodes.filter(d=>d.site===n).length,i=o.some(d=>d.name===e.node),a=ta(o),u=o.length>io?{kind:"dense"}:Pc(lp(o,a)),f="order"in u?u.order.flatMap(d=>o[d]??[]):o;return{id:s&&!r?`${n} a\
way`:n,site:n,members:f,edges:a,shape:u,isAway:s,isHome:i}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function lp(e,t){let n=new Map(e.map(({name:s},o)=>[s,o]));return e.
map(({name:s})=>t.flatMap(({from:o,to:r})=>o===s?n.get(r)??[]:r===s?n.get(o)??[]:[]).sort((o,r)=>o-r))}function ap(e,{members:t,shape:n,edges:s}){let o=t.length,r=o<=Rn,[i,a,u]=r?[68,n.kind==="chain"?
42:68,68]:[36,36,34],[f,p]=[e.width-2*i,e.height-Hs-a-u],d;if(n.kind==="free")d=n.points;else if(n.kind==="chain"){let v=Nc(o,e.width),S=Math.ceil(o/v)-1;d=t.map((T,b)=>{let[P,M]=[Math.floor(b/v),b%v/
(v-1)];return{x:P%2?1-M:M,y:S?P/S:.5}})}else if(!r&&o<=io&&s.length>0)d=cp(o,f/p);else return t.map((v,S)=>up(e,S,o));let y=d.map(({x:v,y:S})=>({x:e.x+i+v*f,y:e.y+Hs+a+S*p})),g=y.flatMap((v,S)=>y.slice(
0,S).map(({x:T,y:b})=>Math.hypot(v.x-T,v.y-b))),k=Math.max(10,Math.min(r?32:26,.8*Math.min(...g)));return y.map(v=>({...v,width:k,height:k}))}function cp(e,t){let n=Array.from({length:2e3},(r,i)=>Math.
PI*i/1e3),s=0,o=n.map(r=>(s+=Math.hypot(t*Math.cos(r),Math.sin(r)),s));return Array.from({length:e},(r,i)=>{let a=n[o.findIndex(u=>u>=s*i/e)]??0;return{x:(1+Math.sin(a))/2,y:(1-Math.cos(a))/2}})}function up(e,t,n){
let s=n<=Rn,o=(e.height-Hs)/2-(s?n>3?68:52:22),r=Math.min(e.width/2-(s?58:22),Math.max(o,70)*(s?2.6:3.4)),i=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/n:t*rp,a=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),
u=s?n>4?32:44:Math.min(26,Math.sqrt(r*o/n)*1.05),f=n===3?o*.22:n<3?-16:s?0:-6,p=e.y+Hs+(e.height-Hs)/2+f+o*a*Math.sin(i);return{x:e.x+e.width/2+r*a*Math.cos(i),y:p,width:u,height:u}}var fp=24,mp=40,pp=6;function Rc({island:e,boxes:t}){let n=e.members.length,s=n>Rn&&e.shape.kind==="dense",o=dp(e,_e()).slice(0,s?fp:void 0),r=e.edges.filter(p=>Cs(p)>=.01).sort((p,d)=>Cs(d)-Cs(p)).slice(
0,mp),i=r.slice(0,n>4&&e.shape.kind==="dense"?pp:void 0),a=new Set(o.map(({from:p,to:d})=>Qn(p,d))),u=e.edges.filter(p=>!i.includes(p)&&(n<=io||r.includes(p)||a.has(Qn(p.from,p.to)))),f=(p,d)=>l(hp,{edge:p,
from:t.get(p.from),to:t.get(p.to),isLabelled:d},Qn(p.from,p.to));return l("g",{class:s?"links many":"links",children:[u.map(p=>f(p,!1)),o.map(({from:p,to:d,rate:y})=>l(nr,{from:t.get(p),to:t.get(d),rate:y},
`${p} ${d}`)),i.map(p=>f(p,!0))]})}function dp({members:e,edges:t},{rates:n}){let s=new Set(t.map(({from:r,to:i})=>Qn(r,i))),o=new Map;for(let{name:r,report:i}of e)for(let a of i?.stats.peers??[]){let u=n.
get(r)?.sent.get(a.node)??0,f=i?.paths.find(d=>d.to===a.node)?.through??(a.via?[a.via]:[]),p=r;for(let d of u>0?[...f,a.node]:[]){let y=o.get(`${p} ${d}`)??{rate:0,total:0};s.has(Qn(p,d))&&o.set(`${p}\
 ${d}`,{from:p,to:d,rate:y.rate+u,total:y.total+a.sent_total}),p=d}}return[...o.values()].sort((r,i)=>i.total-r.total)}function hp({edge:e,from:t,to:n,isLabelled:s}){if(!t||!n)return null;let o=e.silent?
"silent":e.loss>=.01?"lossy":"",r=Math.hypot(n.x-t.x,n.y-t.y)||1,i=r<75?21/r:0,a=e.silent?"no answer":`${Ms(e.loss)} loss`;return l("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${o} ${s?"wors\
t":""}`,children:[l("title",{children:`${Ge(e.from)} to ${Ge(e.to)}: ${e.transport.toUpperCase()}, ${be(e.rtt_ms)}, ${a}`}),l("line",{class:"wire",x1:t.x,y1:t.y,x2:n.x,y2:n.y}),s&&l("text",{x:(t.x+n.x)/
2-Math.abs(n.y-t.y)*i,y:(t.y+n.y)/2+4+(n.x-t.x)*Math.sign(n.y-t.y||1)*i,children:e.silent?"silent":Ms(e.loss)})]})}function nr({from:e,to:t,rate:n}){if(!e||!t||n<=0)return null;let s=4/(Math.hypot(t.x-
e.x,t.y-e.y)||1),[o,r]=[(e.y-t.y)*s,(t.x-e.x)*s],i=n<3?60:n<100?30:n<3e3?15:7.5;return l("line",{class:"flow",x1:e.x+o,y1:e.y+r,x2:t.x+o,y2:t.y+r,"stroke-dasharray":`0 ${i}`})}function $c({edges:e}){if(e.
length===0)return null;let t=e.reduce((s,o)=>Math.max(s,o.loss),0),n=[["tcp","TCP",s=>s.transport!=="quic"],["quic","QUIC",s=>s.transport==="quic"],["lossy",`with loss, up to ${Ms(t)}`,s=>s.loss>=.01],
["silent","without answers",s=>s.silent]];return l("p",{class:"link-legend",children:[Fe(e.length,"link"),":",n.map(([s,o,r])=>e.some(r)&&l("span",{class:s,children:`${V(e.filter(r).length)} ${o}`},s))]})}function Dc({members:e,isAway:t},{overview:n}){let s=new Set(e.map(r=>r.name)),o=Ps(n.nodes).map(r=>r.stats.peers.filter(i=>s.has(i.node)&&(t||i.oldest_seconds>2)));return{messages:He(o.map(r=>Math.max(
0,...r.map(i=>i.unacked)))),oldestMs:1e3*Math.max(0,...o.flat().map(r=>r.oldest_seconds))}}function Oc(e,t,n,s){let{overview:o,rates:r}=t,i=`${Fe(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;
if(e.isAway){if(n.messages===0)return["No message waits",""];let g=o.nodes.map(({name:v,report:S})=>(1-(S?.budget_used??0))/(r.get(v)?.filling??0)),k=Math.min(...g);return[`${i}, for ${be(n.oldestMs)}`,
k<7*86400?`There is room for ${be(1e3*k)}`:"They go when it is back"]}if(n.messages>0)return[i,s>0?`Caught up in ${be(1e3*n.messages/s)}`:"They are not getting fewer"];let a=He(e.members.map(g=>r.get(
g.name)?.received??0)),u=e.members.some(g=>r.has(g.name)),f=`${Fe(He(Ps(e.members).map(g=>g.stats.connections)),"client")} \xB7 ${u?st(a):"\u2026"} messages/s`,p=o.nodes.filter(g=>!St(g)&&g.site===o.nodes.
find(k=>k.name===o.node)?.site),d=Ps(p).flatMap(g=>g.sites).find(g=>g.name===e.site&&g.line)?.line,y=He(p.map(g=>r.get(g.name)?.lines.get(e.site)??0));return[f,d?`Line: ${be(d.round_trip_ms)} \xB7 ${gn(
y)}/s`:""]}var gp=700;function Ic(){let[e,t]=$o(),{overview:n}=_e(),s=En(()=>Lc(n),[n]);return l("div",{ref:e,class:"picture",children:[t>0&&l(_p,{islands:s,width:t}),l($c,{edges:s.flatMap(o=>o.edges)})]})}function _p({
islands:e,width:t}){let{rates:n}=_e(),s=En(()=>Cc(e,t-2),[e,t]),o=yp(s.boxes),r=s.islands.find(a=>a.isHome),i=(a,u)=>He(a.members.map(f=>Math.max(...u.members.map(p=>n.get(f.name)?.sent.get(p.name)??0))));
return l("svg",{width:t,height:s.height+2,viewBox:`-1 -1 ${t} ${s.height+2}`,"aria-label":"The nodes and their links",children:[r&&s.islands.filter(a=>a!==r).map(a=>l(bp,{from:o.get(r.id),to:o.get(a.id),
isCut:a.isAway,there:i(r,a),back:i(a,r)},a.id)),s.islands.map(a=>l(wp,{island:a,box:o.get(a.id)},a.id)),s.islands.map(a=>l(Rc,{island:a,boxes:o},a.id)),s.islands.flatMap(a=>a.members.map((u,f)=>l(vp,{
member:u,box:o.get(u.name),caption:Ac(f,a)},u.name)))]})}function yp(e){let t=vt(e),[,n]=B(1);return gt(()=>{let[s,o]=[t.current,performance.now()],r=matchMedia("(prefers-reduced-motion: reduce)").matches?
1:gp,i=requestAnimationFrame(function a(u){let f=1-(1-Math.min(1,Math.max(0,u-o)/r))**3,p=(d,y=d)=>{let g=k=>y[k]+(d[k]-y[k])*f;return{x:g("x"),y:g("y"),width:g("width"),height:g("height")}};t.current=
new Map([...e].map(([d,y])=>[d,p(y,s.get(d))])),n(o+f),f<1&&(i=requestAnimationFrame(a))});return()=>cancelAnimationFrame(i)},[JSON.stringify([...e])]),t.current}function wp({island:e,box:t}){let n=_e(),
s=Dc(e,n),o=vt({at:0,messages:0,pace:0}),r=(performance.now()-o.current.at)/1e3;if(r>3&&(o.current={at:performance.now(),messages:s.messages,pace:(o.current.messages-s.messages)/r}),!t)return null;let[
i,a]=Oc(e,n,s,o.current.pace),u=e.members.every(y=>y.state==="stopped")?"Stopped":"Cut off",f=e.isAway?u:n.overview.nodes.some(St)?"This side":"The cluster",p=an(n.overview).length>1,d=`${p?e.site:f}${p&&
e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${Fe(e.members.length,"node")}`;return l("g",{class:`island ${e.isAway?"away":s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[l("rect",
{width:t.width,height:t.height,rx:"11"}),l("text",{class:"title",x:"18",y:"28",children:d}),l("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:i}),l("text",{x:"18",y:"64",children:a})]})}
function bp({from:e,to:t,isCut:n,there:s,back:o}){if(!e||!t)return null;let r=(f,p)=>Math.abs(f.y-p.y)<f.height/2?{x:f.x+(p.x>f.x?f.width:0),y:f.y+f.height/2}:{x:f.x+f.width/2,y:f.y+(p.y>f.y?f.height:
0)},[i,a]=[r(e,t),r(t,e)],u=`translate(${(i.x+a.x)/2} ${(i.y+a.y)/2})`;return l("g",{class:n?"line cut":"line",children:[l("line",{class:"wire",x1:i.x,y1:i.y,x2:a.x,y2:a.y}),n?l("g",{transform:u,children:[
l("circle",{r:"13"}),l("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):l(G,{children:[l(nr,{from:i,to:a,rate:s}),l(nr,{from:a,to:i,rate:o})]})]})}function vp({member:e,box:t,caption:n}){let{overview:s,rates:o}=_e(),
{name:r,report:i,state:a}=e,u=vt({hash:i?.stats.routes_hash,changes:i?.changes,rings:0,isSource:!1});if(i&&i.stats.routes_hash!==u.current.hash&&(u.current={hash:i.stats.routes_hash,changes:i.changes,
rings:u.current.rings+1,isSource:i.changes!==u.current.changes}),!t)return null;let f=t.width/2,p=n==="above"?-f-27:f+20,d=a!=="alive"||e.silent||i?.faults.length||i?.stats.peers.some(v=>v.state==="al\
ive"&&v.lag_ops>0),y=s.nodes.some(v=>v.report?.without_path.includes(r)),g=St(e)||y?"bad":d?"warn":i?"good":"plain",k=i?`${Fe(i.stats.connections,"client")} \xB7 ${o.has(r)?st(o.get(r)?.received??0):"\
\u2026"}/s`:a==="dead"?"no contact":a;return l("a",{href:Te("nodes",r),class:`node ${g}`,"data-name":r,"data-state":a,children:[l("title",{children:`${r}: ${k}`})," ",l("g",{transform:`translate(${t.x}\
 ${t.y})`,children:[u.current.rings>0&&l("circle",{class:u.current.isSource?"ring":"ring later",r:f},u.current.rings),r===s.node&&l("circle",{class:"self",r:f+4}),l("circle",{class:"body",r:f}),n?l(G,
{children:[l("circle",{class:"core",r:f*.36}),l("text",{class:"name",y:p,children:hn(Ge(r),20)}),l("text",{y:p+15,children:k})]}):f>=9&&l("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(Ge(r))?.[0]??
Ge(r).slice(0,2)})]})]})}function Fc(){let{overview:e,rates:t}=_e(),n=Ps(e.nodes).map(i=>i.stats),s=e.nodes.filter(St).length,o=[...t.values()],r=n.map(i=>i.queued+He(i.peers.map(a=>a.unacked)));return l(G,{children:[l(cn,{large:!0,
of:[["Nodes reached",l("span",{class:s>0?"problem":void 0,children:`${e.nodes.length-s} of ${e.nodes.length}`})],["Clients",V(He(n.map(i=>i.connections)))],["Received a second",st(He(o.map(i=>i.received)))],
["Delivered a second",st(He(o.map(i=>i.delivered)))],["Deliveries waiting",V(He(r))]]}),l(Ic,{}),l(tr,{}),l("div",{class:"columns",children:[l(Sp,{}),l(kp,{})]})]})}function Ni({member:e}){let t=St(e)?
"bad":e.state==="alive"?"good":"warn";return l(Ce,{tone:t,children:e.state==="dead"?"no contact":e.state})}function Sp(){let{overview:e,rates:t}=_e(),n=an(e).length>1,s=(r,i)=>Number(St(i))-Number(St(
r))||r.name.localeCompare(i.name,"en",{numeric:!0}),o=r=>{let[i,a]=[r.report?.stats,t.get(r.name)];return[l(G,{children:[l(Ve,{name:r.name})," ",n&&l("small",{children:r.site})]}),l(Ni,{member:r}),i&&
V(i.connections),a&&st(a.received),a&&st(a.delivered),i&&V(i.queued)]};return l(Q,{title:"Nodes",children:l(ce,{columns:["Node","State","#Clients","#In/s","#Out/s","#Queued"],rows:e.nodes.toSorted(s).
map(o),empty:""})})}function kp(){let e=ve("events").data?.events??[],[t,n]=B(!1),s=e.slice(t?0:-10).reverse().map(o=>[l("time",{children:Kn(o.at_ms)}),l(G,{children:[o.node&&l("b",{children:Ge(o.node)}),
" ",o.text]})]);return l(Q,{title:"Events",aside:e.length>10&&l("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:l(ce,{columns:[
"Time","Event"],rows:s,empty:"Nothing has happened yet."})})}function Bc({name:e}){let{overview:t,rates:n}=_e(),s=ve("cluster").data?.members.findLast(f=>f.name===e)?.sets??{},o=t.nodes.find(f=>f.name===e);if(!o)return l(Q,{title:e,children:l(J,{children:"The c\
luster has no such node."})});let{report:r}=o,i=Qr(e,r).map(f=>[l(Ve,{name:f.to}),f.transport.toUpperCase(),be(f.rtt_ms),f.silent?"no answer":Ms(f.loss)]),a=(r?.stats.peers??[]).map(f=>{let p=r?.paths.
find(g=>g.to===f.node),[d,y]=[p?.through??(f.via?[f.via]:[]),p?.rtt_ms??f.rtt_ms];return[l(Ve,{name:f.node}),d.length>0?`through ${Pn(d)}`:f.link,y===null?void 0:be(y),st(n.get(e)?.sent.get(f.node)??0),
V(f.unacked)]}),u=Object.entries(s).map(([f,{head:p,applied:d}])=>[f,d?.seq,p?.seq,l("code",{children:hn(d?.hash??"",16)})]);return l(G,{children:[l(Q,{title:e,aside:l(Ni,{member:o}),children:r?l(cn,{
of:[["Site",o.site],["Version",r.stats.version],["Running for",be(1e3*r.stats.uptime_seconds)],["Clients",V(r.stats.connections)],["Sessions",V(r.stats.sessions)],["Filters",V(r.stats.filters)],["Budg\
et for backlogs",`${Math.round(100*r.budget_used)} % used`],["Its copy is on",r.copy&&l(Ve,{name:r.copy})],["Dropped in the last hour",Object.entries(r.dropped).map(([f,p])=>`${V(p)} ${f}`).join(", ")||
"nothing"]]}):l(J,{children:["It has not answered",o.silent&&`: ${o.silent}`,"."]})}),l(tr,{node:e}),l("div",{class:"columns",children:[l(Q,{title:"Its links",children:l(ce,{columns:["To","Transport",
"#Round trip","#Loss"],rows:i,empty:"None is known."})}),l(Q,{title:"Its busiest and troubled paths",children:l(ce,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:a,empty:"None is known\
."})}),l(Q,{title:"Its changes, as they are applied here",children:[l(ce,{columns:["Set","#Applied","#Newest","Hash"],rows:u,empty:"None is known."}),r&&l(J,{children:["Hash of all its routes: ",l("co\
de",{children:hn(r.stats.routes_hash??"",16)})]})]})]})]})}var Li=50,xp={away:1,connected:2,new:3},Jc=e=>e.waiting_down+(e.waiting_up??0);function Tp(e,t){let n=o=>o.fault?0:xp[o.state],s=e.state==="away"?(e.since_ms??0)-(t.since_ms??0):Jc(t)-Jc(e);return n(e)-
n(t)||s}function Hc(){let[e,t]=B(""),{data:n,error:s}=ve("edges",5e3),o=n?.edges??[],r=f=>V(o.filter(p=>p.state===f).length),i=new Map;for(let{version:f}of o)f&&i.set(f,(i.get(f)??0)+1);let a=[...i].sort(
(f,p)=>p[1]-f[1]).slice(0,4),u=o.filter(f=>[f.name,f.grant,f.state,f.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(Tp);return l(Q,{title:"Edges",children:[l(ye,{text:s?.message}),o.
length>0&&l(G,{children:[l(cn,{large:!0,of:[["Connected",r("connected")],["Away",r("away")],["Not enrolled",r("new")],["Waiting on edges",V(He(o.map(f=>f.waiting_up??0)))],["Waiting for edges",V(He(o.
map(f=>f.waiting_down)))]]}),l(J,{children:["Versions: ",a.map(([f,p])=>`${f} on ${V(p)}`).join(", ")||"none known","."]}),l(xe,{label:"Search",value:e,set:t,hint:"A name, a grant, a state or a versio\
n"})]}),n&&l(ce,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:u.slice(0,Li).map(f=>[l("a",{href:Te("clients",`$edge/${f.name}`),children:f.name}),l(Ce,{tone:f.
fault?"bad":f.state==="connected"?"good":f.state==="away"?"warn":"plain",children:f.fault??f.state}),f.since_ms===null?void 0:be(Math.max(1e3,Date.now()-f.since_ms)),f.grant,f.version,f.node&&l(Ve,{name:f.
node}),f.waiting_up===null?void 0:V(f.waiting_up),V(f.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumormq edges add makes the token for one."}),u.length>Li&&l(J,{children:[
"These are the ",Li," most urgent of ",V(u.length),". Search to find others."]}),l(lt,{missing:n?.missing})]})}function $n({to:e,body:t,disabled:n,discard:s,applied:o}){let[r,i]=B(),a=JSON.stringify(t),u=d=>async()=>{let y=await ie("POST",e,{...t,by:"the console",dry_run:d});i({text:a,answer:y,isApplied:!d}),d||
o()},f=r?.text===a&&!r.isApplied?r.answer:void 0,p=d=>({"+":"added","-":"removed"})[d.charAt(0)];return l(G,{children:[l("div",{class:"row",children:[l(re,{primary:!f,disabled:n,run:u(!0),children:"Ch\
eck on all nodes"},a),l(re,{primary:!!f,disabled:!f,run:u(!1),children:"Apply"},`apply ${a}`),s&&l("button",{type:"button",onClick:s,children:"Discard the draft"}),r?.isApplied&&!s&&l("output",{children:[
"Revision ",r.answer.revision," is in force"]})]}),f&&(f.difference?l("pre",{class:"difference",children:f.difference.trimEnd().split(`
`).map(d=>d.startsWith("@@")?"\u2026":d).map(d=>l("span",{class:p(d),children:d}))}):l(J,{children:"No line differs."})),l(lt,{missing:r?.answer.missing})]})}var Wc=[["name","Name","billing"],["filter","Topic filter","shops/+/sales/#"],["prefetch","Prefetch","adapts to each worker"],["max_deliveries","Most deliveries","20"],["ack_wait","Time for a job","no\
 limit; such as 5m"],["max_age","Longest wait","7d"],["max_bytes","Most bytes on a node","half of the budget; such as 1GiB"]],Mp=["prefetch","max_deliveries"];function Vc({applied:e}){let{data:t,error:n,
refresh:s}=ve("config",5e3),[o,r]=B({}),i=Wc.flatMap(([f])=>{let p=o[f]?.trim();return p?[`${f} = ${Mp.includes(f)&&/^\d+$/.test(p)?p:JSON.stringify(p)}`]:[]}),a=t?.revision?.text.trimEnd(),u=`${a?`${a}\


`:""}[[queue]]
${i.join(`
`)}
`;return l(G,{children:[l(ye,{text:n?.message}),l("div",{class:"form",children:Wc.map(([f,p,d])=>l(xe,{label:p,hint:d,value:o[f]??"",set:y=>r(g=>({...g,[f]:y}))},f))}),l(J,{children:["Workers subscrib\
e to $queue/",o.name||"NAME"," with QoS 1. Change or remove a queue under Config."]}),l($n,{to:"config",body:{text:u,base:t?.revision?.id??""},disabled:!t||!o.name||!o.filter,applied:()=>{r({}),s(),e()}})]})}var Ep=2048;function zc({name:e}){let{data:t,error:n,refresh:s}=ve("queues"),o=t?.queues.find(r=>r.name===e||t.queues.length===1);return l(G,{children:[l(Q,{title:"Queues",children:[l(ye,{text:n?.message}),
t&&l(ce,{columns:["Queue","State","Filter","#Workers","#Waiting","Oldest","#In flight","#Dead letters"],rows:t.queues.map(r=>[l("a",{href:Te("queues",r.name),children:r.name}),l(Pp,{queue:r}),r.filter,
V(r.workers),V(r.waiting),r.waiting>0?be(r.oldest_ms):void 0,V(r.in_flight),V(r.dead_letters)]),empty:"No queue is declared."}),l(lt,{missing:t?.missing})]}),o&&l(Cp,{queue:o,changed:s},o.name),l(Q,{title:"\
Declare a queue",children:l(jt,{children:l(Vc,{applied:s})})})]})}function Pp({queue:e}){return e.stuck_ms!==null?l(Ce,{tone:"bad",children:["stuck for ",be(e.stuck_ms)]}):e.dead_letters>0?l(Ce,{tone:"\
warn",children:"dead letters"}):e.declared?e.workers>0?l(Ce,{tone:"good",children:"ok"}):l(Ce,{tone:"plain",children:"no worker"}):l(Ce,{tone:"warn",children:"no longer collects"})}function Cp({queue:e,
changed:t}){let[n,s]=B(),o=a=>async()=>{let u=`queues/${encodeURIComponent(e.name)}`;s(await(a?ie("POST",u,{action:a}):ie("DELETE",u))),t()},r=n?.jobs??[],i=e.declared?"all jobs":"all jobs and dead le\
tters";return l(Q,{title:`Queue ${e.name}`,children:[e.stuck_worker!==null&&l(J,{children:["The worker ",l("a",{href:Te("clients",e.stuck_worker),children:e.stuck_worker})," does not acknowledge a job\
."]}),l("div",{class:"row",children:[l(re,{disabled:e.waiting===0,run:o("peek"),children:"Peek at the oldest jobs"}),l(re,{confirm:`Drop ${i} of ${e.name} for good?`,run:o(),children:"Purge"})]}),e.dead_letters>
0&&l("div",{class:"row",children:[l(re,{run:o("show"),children:"Show dead letters"}),l(re,{run:o("retry"),children:"Retry them"}),l(re,{confirm:`Drop ${Fe(e.dead_letters,"dead letter")} for good?`,run:o(
"discard"),children:"Discard them"})]}),n&&r.length>0&&l(G,{children:[l(ce,{columns:["Topic","Payload","Age","#Deliveries","Last failure"],rows:r.map(a=>[a.topic,l(Wt,{...Nt(a,Ep)}),a.age_ms===null?void 0:
be(a.age_ms),V(a.deliveries),a.reason]),empty:""}),l(J,{children:["These are the oldest ",r.length," of ",V(n.count),"."]})]}),l(lt,{missing:n?.missing})]})}var Ap={name:"name",label:"Name of the sink"},Ri={name:"value",label:"Field in place of the row",hint:"payload"},Xc={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},sr={name:"username",
label:"User"},or=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],Uc=[{name:"token_file",label:"Token: a file on each node"},{name:"\
token_env",label:"Token: or a variable"}],rr=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: key fil\
e"}],lo=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{name:"b\
atch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"30"}],
Gc={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...or],more:[{name:"update_on",label:"Update the row with t\
he same",type:"list",hint:"room"},sr,...rr,...lo]},ir={postgres:Gc,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Database or b\
ucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...Uc],more:[
{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},sr,...or,...rr,
...lo]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the client ide\
ntifier"},Ri,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},sr,...or,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"tls",label:"\
TLS",type:"flag"},...rr,...lo,Xc]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","lines","row"]},
...Uc],more:[{name:"method",label:"Method",choices:["POST","PUT"]},Ri,{name:"header_file",label:"File with secret headers"},sr,...or,...rr,...lo,Xc]},republish:{title:"Another topic",main:[{name:"repu\
blish",label:"New topic",hint:"rooms/${room}"}],more:[Ri,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"Keep the\
 properties",type:"flag"},...lo]}};function $i({kind:e}){let t=ir[e]??Gc;return{...t,main:[Ap,...t.main]}}function ao(e){return{from:e,kind:Object.keys(ir).find(t=>e?.[t]!==void 0)??"postgres",typed:{}}}
function lr({from:e,typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([o,r])=>`${o}: ${typeof r=="string"?r:JSON.
stringify(r)}`).join(`
`)}function Di(e){let t={name:"",...e.from},{main:n,more:s}=$i(e);for(let o of[...n,...s]){let r=e.typed[o.name]?.trim();r?t[o.name]=Np(o,r):r===""&&delete t[o.name]}return t}function Np({type:e},t){let n=s=>t.
split(s).flatMap(o=>o.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(o=>o??"")??[]));default:return t}}var co=4;function ar(e,t){let n=e.length>0?JSON.stringify(e):null,s=En(()=>new Map,[n]),[,o]=B(0),r=p=>{let d=!s.has(p.topic)&&s.size>=co,y=[...s.values()].findLast(g=>!g.isLive);d&&!(p.isLive&&y&&s.delete(
y.topic))||(p.isLive||!t||!s.get(p.topic)?.isLive)&&s.set(p.topic,p)},i=Ct(n,5e3,async()=>{for(let p of e){let d=it("retained/messages",{filter:p,limit:co,payload:_n});for(let y of(await ie("GET",d)).
messages)r({topic:y.topic,qos:y.qos,payload:Nt(y,_n),isLive:!1})}}),a=e.length>1?"#":e[0],u=Es(t&&a?{topic:a,payload:_n}:null,p=>{for(let{event:d,topic:y="",client:g,qos:k,...v}of p)d==="published"&&e.
some(S=>Yn(S,y))&&r({topic:y,client:g,qos:k,payload:Nt(v,_n),isLive:!0});o(d=>d+1)});return{samples:[...s.values()].sort((p,d)=>p.topic.localeCompare(d.topic)),error:i.error?.message??u}}function Kc(e){let[t,n]=B(an(_e().overview).length===1),[s,o]=B([]),r=At(e),{samples:i,error:a}=ar(s,t),u=vt(i);u.current=i;let f=Ct(JSON.stringify([r,i.length]),1500,async()=>{let y=u.current,g=y.filter(
b=>!b.payload.isCut),k=g.map(({topic:b,payload:P,client:M,qos:I})=>({topic:b,payload:P.text,client:M,qos:I})),{mistake:v,filters:S,results:T}=await ie("POST","rules/test",{sql:r,messages:k});return v||
o(S.length>0?S:["#"]),{mistake:v,pairs:v?[]:y.map(b=>[b,T[g.indexOf(b)]])}}),p=f.data?.pairs.map(([y,g])=>[l(G,{children:[l("b",{children:y.topic})," ",!y.isLive&&l("small",{children:"retained"}),l("b\
r",{}),l(Wt,{...y.payload})]}),l(Lp,{sample:y,result:g})]),d=f.data?.mistake;return[d,l("div",{class:"page",children:[l(ce,{columns:["Message","Its rows"],rows:p??[],empty:d?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===co&&l(J,{children:["The preview follows ",co," topics. Narrow the FROM for others."]}),l(ye,{text:f.error?.message??a}),!t&&l("div",{class:"row",children:l(
re,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function Lp({sample:{payload:e},result:t}){if(!t)return l(J,{children:["Not tried: the console gets only the first ",V(_n)," bytes of its ",
gn(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:o}=t,r=i=>Object.entries(i).map(([a,u])=>l("div",{children:l(Wt,{text:`${a}: ${JSON.stringify(u)}`})},a));return l(G,{children:[
o&&l("span",{class:"problem",children:o}),!o&&s===0&&l(Ce,{tone:"plain",children:"no row"}),n?.map(i=>l("div",{class:"result",children:r(i)})),n&&s>n.length&&l(J,{children:["and ",Fe(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&l(J,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var uo=e=>({list:"sink",from:e.from,to:Di(e)});function fo(e){let t=Di(e);return!!(t.name&&t[e.kind])}function cr({draft:e,set:t}){let{main:n,more:s}=$i(e),o=({name:i,label:a,type:u,choices:f,hint:p})=>{
let d={label:a,name:`${e.from?"saved":"new"}-sink-${i}`,value:lr(e,i),set:g=>t({...e,typed:{...e.typed,[i]:g}})},y=u==="flag"?["true","false"]:f;return y?l(Ur,{...d,options:["",...y].map(g=>[g,g||"def\
ault"])},i):l(xe,{...d,hint:p,lines:u==="pairs"?2:void 0,isWide:i===e.kind},i)},r=async()=>{let{node:i,failure:a}=await ie("POST","config/test-sink",uo(e));if(a)throw new Error(`From ${Ge(i)}: ${a}`);
return e.kind==="republish"?"All nodes accept it":`${Ge(i)} reaches it. No row was written.`};return l(G,{children:[l("div",{class:"form",children:[!e.from&&l(Ur,{label:"Target",value:e.kind,set:i=>t(
{...e,kind:i}),options:Object.entries(ir).map(([i,{title:a}])=>[i,a])}),n.filter(({name:i})=>i!=="name"||!e.from).map(o)]}),l("details",{children:[l("summary",{children:"More settings"}),l("div",{class:"\
form",children:s.map(o)}),l(J,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),l("div",{class:"row",children:l(re,{disabled:!fo(e),run:r,children:"\
Test the connection"},JSON.stringify(e))})]})}var Rp=`SELECT clientid, topic, payload
FROM "#"`,$p=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function qc({draft:e,set:t,sinks:n,ownRules:s,saved:o}){let r=e??{from:null,name:"",sql:Rp},{from:i,name:a,sql:u,to:f=n.length===1?n:[]}=r,p=r.sink??(n.length===0?ao(null):void 0),
[d,y]=Kc(u),g=p&&lr(p,"name").trim(),k=[...p?[uo(p)]:[],{list:"rule",from:i,to:{name:a.trim(),sql:u,to:g?[...new Set([...f,g])]:f}}],v=!a.trim()&&"The rule needs a name."||(p?!fo(p)&&"The sink needs a\
 name and a target.":f.length===0&&"Choose a sink."),S=T=>t({...r,to:f.includes(T)?f.filter(b=>b!==T):[...f,T]});return l("div",{class:"columns halves",children:[l("div",{class:"page",children:[l(xe,{
label:"Statement",value:u,set:T=>t({...r,sql:T}),hint:$p,lines:6}),l(ye,{text:d}),l(xe,{label:"Name of the rule",value:a,set:T=>t({...r,name:T})}),s.includes(a.trim())&&l(J,{children:"This node's file\
 has a rule of this name. The one that you save beats it, on all nodes."}),l("fieldset",{children:[l("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&l("div",{class:"row checks",children:[
[...new Set([...n,...f])].map(T=>l("label",{class:"check",children:[l("input",{type:"checkbox",checked:f.includes(T),onChange:()=>S(T)})," ",T]},T)),l("button",{type:"button",onClick:()=>t({...r,sink:p?
void 0:ao(null)}),children:p?"No new sink":"Add a sink"})]}),p&&l(cr,{draft:p,set:T=>t({...r,to:f,sink:T})}),g&&n.includes(g)&&l(J,{children:"There is a sink of this name already."})]}),l($n,{to:"conf\
ig/tables",body:{edits:k},disabled:!!(d||v),discard:e?()=>t(null):void 0,applied:()=>{t(null),o()}}),e&&v&&l(J,{children:v})]}),y]})}function jc({sink:e,changed:t,children:n}){let[{letters:s,missing:o},r]=B({letters:[],missing:[]}),i=f=>async()=>{r(await ie("POST",`sinks/${encodeURIComponent(e.name)}`,{action:f})),t()},a=e.kind?e.failing.
length>0?l(Ce,{tone:"bad",children:"failing"}):l(Ce,{tone:"good",children:"ok"}):l(Ce,{tone:"warn",children:"not configured"}),u=({row:f,message:p})=>JSON.stringify(f??{topic:p?.topic,payload:p?.payload});
return l(Q,{title:`Sink ${e.name}`,aside:a,children:[l(cn,{of:[["Target",e.kind],["Written",V(e.written)],...e.skipped?[["Skipped",V(e.skipped)]]:[],["Waiting",e.waiting>0?`${V(e.waiting)}, for ${be(e.
oldest_ms)}`:"0"],["Dead letters",V(e.dead_letters)]]}),e.last_error&&l(J,{children:["Last error, ",Pt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&l("div",{class:"row",children:[l(
re,{run:i("show"),children:"Show dead letters"}),l(re,{run:i("retry"),children:"Retry them"}),l(re,{confirm:`Drop ${Fe(e.dead_letters,"dead letter")} for good?`,run:i("discard"),children:"Discard them"})]}),
s.length>0&&l(ce,{columns:["Reason","Content"],rows:s.map(f=>[f.reason,l(Wt,{text:u(f)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&l(J,{children:["These are the oldest ",s.length," of ",V(e.dead_letters),
"."]}),l(lt,{missing:o}),n]})}function Yc(){let{rights:e}=_e(),t=ve("sinks?scope=cluster"),n=ve(e.may_change?"config/tables":null,5e3),[s,o]=qn("rule"),[r,i]=qn("sink"),a=()=>{t.refresh(),n.refresh()},{rules:u=[],sinks:f=[],own_rules:p=[]}=n.
data??{},d=p.filter(S=>u.every(T=>T.name!==S.name)),y=(S,T,b)=>l(re,{confirm:`Delete the ${S} ${T.name} on all nodes? ${b}`,run:()=>ie("POST","config/tables",{edits:[{list:S,from:T}],by:"the console"}).
finally(a),children:"Delete"}),g=(S,T)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(o({...S,from:T}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},k=t.data?.rules.map(({name:S,to:T,matched:b,rows:P,failed:M})=>{let I=u.find(Z=>Z.name===S),L=I??d.find(Z=>Z.name===S);return[l("b",{children:S}),L?l("code",{class:"state\
ment",children:L.sql.trim()}):S.startsWith("sink:")?"The topics of its sink":void 0,T.join(", "),V(b),V(P),V(M),L&&l("span",{class:"row ends",children:[!I&&l("small",{children:"in this node's file"}),
l(re,{run:g(L,I??null),children:"Change"}),I&&y("rule",I,"Rows that wait still reach its sinks.")]},S)]}),v=S=>{let T=f.find(P=>P.name===S);return n.data&&r?.from?.name===S?l(G,{children:[l(cr,{draft:r,
set:i}),l($n,{to:"config/tables",body:{edits:[uo(r)]},disabled:!fo(r),discard:()=>i(null),applied:()=>{i(null),a()}})]}):T?l("div",{class:"row",children:[l(re,{run:async()=>{(!(Object.keys(r?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${r?.from?.name}?`))&&i(ao(T))},children:"Settings"}),y("sink",T,"Its rows wait until it is back.")]}):n.data&&l(J,{children:"It is not in the cluster\
's configuration."})};return l(G,{children:[l(Q,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&l("small",{children:"a draft, kept in this tab"}),children:l(jt,{children:[
l(ye,{text:(t.error??n.error)?.message}),t.data&&l(qc,{draft:s,set:o,sinks:t.data.sinks.filter(S=>S.kind).map(S=>S.name),ownRules:d.map(S=>S.name),saved:a})]})}),l(Q,{title:"Rules",children:[l(ce,{columns:[
"Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:k??[],empty:"There is no rule yet."}),l(lt,{missing:t.data?.missing})]}),l("div",{class:"columns",children:t.data?.sinks.map(S=>l(jc,
{sink:S,changed:t.refresh,children:v(S.name)},S.name))})]})}var ur=200,Oi=["client","user","address"];function Qc(){return l(G,{children:[l(Dp,{}),l("div",{class:"columns",children:[l(Op,{}),l(Ip,{})]})]})}function Dp(){let[e,t]=B({client:"",username:"",address:"",
topic:""}),n=At(e),{data:s,error:o}=ve(n.topic?it("access",n):null,5e3),r=(i,a)=>l(xe,{label:i,value:e[a],set:u=>t({...e,[a]:u})});return l(Q,{title:"May this client do that?",aside:l("a",{href:Te("co\
nfig"),children:"Change the rules"}),children:[l("div",{class:"row",children:[r("Topic or filter","topic"),r("Client identifier","client"),r("User","username"),r("Address","address")]}),l(ye,{text:o?.
message}),s?l("ul",{class:"verdicts",children:s.decisions.map(({action:i,allowed:a,reason:u,rule:f})=>l(Cn,{tone:a?"good":"bad",text:`It may ${a?"":"not "}${i}:`,children:[u," ",f&&l("code",{children:f})]},
i))}):l(J,{children:"Type a topic to see what this node's rules decide, and by which line."})]})}function Op(){let{data:e,refresh:t}=ve(`users?limit=${ur}`,5e3),[n,s]=B(""),[o,r]=B(""),i=async()=>{await ie(
"POST","users",{name:n,password:o}),s(""),r(""),t()},a=u=>l(re,{confirm:`Remove ${u}?`,run:()=>ie("DELETE",`users/${encodeURIComponent(u)}`).then(t),children:"Remove"},u);return l(Q,{title:"Users on a\
ll nodes",children:[l("div",{class:"row",children:[l(xe,{label:"Name",value:n,set:s}),l(xe,{label:"Password",type:"password",value:o,set:r}),l(re,{primary:!0,disabled:!n||!o,run:i,children:"Add"})]}),
l(ce,{columns:["User","#Action"],rows:e?.users.map(({name:u})=>[u,a(u)])??[],empty:"None was added. Users of password files are not listed."}),e?.next&&l(J,{children:["These are the first ",ur,": ",l(
"code",{children:"rumormq users list"})," has all."]})]})}function Ip(){let{data:e,refresh:t}=ve(`bans?limit=${ur}`,5e3),[n,s]=B(Oi[0]),[o,r]=B(""),i=async()=>{await ie("POST","bans",{[n]:o}),r(""),t()},
a=u=>{let f=Oi.find(d=>u[d]!==null)??"client",p=u.until_ms?`for ${be(Math.max(0,u.until_ms-Date.now()))} more`:`since ${Pt(u.since_ms)}`;return[`${f} ${u[f]}`,[p,u.reason].filter(Boolean).join(": "),l(
re,{run:()=>ie("DELETE",it("bans",{[f]:u[f]??""})).then(t),children:"Lift"},u[f])]};return l(Q,{title:"Bans",children:[l("div",{class:"row",children:[l("select",{"aria-label":"Kind of ban",value:n,onChange:u=>s(
u.currentTarget.value),children:Oi.map(u=>l("option",{children:u},u))}),l(xe,{label:"To be banned",value:o,set:r}),l(re,{confirm:`Ban the ${n} ${o} on all nodes?`,disabled:!o,run:i,children:"Ban"})]}),
l(ce,{columns:["Banned","Time","#Action"],rows:e?.bans.map(a)??[],empty:"Nobody is banned."}),e?.next&&l(J,{children:["These are the first ",ur,": ",l("code",{children:"rumormq bans"})," has all."]})]})}var Fp=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function Zc(){let{overview:e}=_e(),t=r=>l("span",{class:"names",children:r.map(i=>l(Ve,{name:i},i))}),n=e.differences.flatMap(({setting:r,values:i})=>i.map(([a,u])=>[l("code",{children:r}),
a,t(u)])),s=e.nodes.flatMap(({name:r,report:i})=>Object.entries(i?.bridges??{}).map(([a,u])=>[a,l(Ce,{tone:u?"good":"warn",children:u?"working":"away or behind"}),l(Ve,{name:r})])),o=e.nodes.flatMap(({
name:r,report:i})=>i?.faults.map(a=>l(Cn,{tone:"bad",text:`${r}:`,children:a}))??[]);return l(G,{children:[o.length>0&&l("ul",{class:"verdicts",children:o}),l("div",{class:"columns",children:[l(Q,{title:"\
Differences between nodes",children:l(ce,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),l(Q,{title:"Bridges",children:l(ce,{columns:["Bridge","State","Runs on"],
rows:s,empty:"No bridge runs."})})]}),l(Q,{title:"One configuration for all nodes",children:l(jt,{children:l(Bp,{})})})]})}function Bp(){let{data:e,error:t,refresh:n}=ve("config",5e3),[s,o]=qn("config");
if(!e)return l(ye,{text:t?.message});let{revision:r,lost:i,overridden:a}=e,{text:u,base:f}=s??{text:r?.text??"",base:r?.id??""};return l(G,{children:[l(J,{children:[r?`Revision ${r.id} by ${r.by}, ${Pt(
r.at_ms)}.`:"Nothing has been applied yet."," ","It beats the files of the nodes",a.length>0&&`, here ${a.join(", ")}`,"."]}),i.map(p=>l("details",{children:[l("summary",{children:["The change by ",p.
by,", ",Pt(p.at_ms),", has lost against it"]}),l("pre",{children:p.text})]},p.id)),l(xe,{label:"Access rules, rules, sinks, bridges and limits, in TOML",value:u,set:p=>o({text:p,base:f}),hint:Fp,lines:18}),
f!==(r?.id??"")&&l(ye,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),l($n,{to:"config",body:{text:u,base:f},discard:s?()=>o(null):void 0,
applied:()=>{o(null),n()}})]})}function tu({chosen:e,topics:t,listens:n}){let[s,o]=B(e),[r,i]=B(""),[a,u]=B(!1);Ro(()=>o(e),[e]);let f=At(s),p=t.get(f),d=async()=>{let{matched:g,acknowledged:k}=await ie("POST","publish",{topic:s,payload:r,
qos:1,retain:a});return k?g?"Published":"Published, but nobody subscribes":"Not acknowledged"},y=async()=>{await ie("DELETE",it("retained",{topic:f})),t.delete(f)};return l(Q,{title:"One topic",aside:p?.
atMs&&l("small",{children:["last value ",Pt(p.atMs)]}),children:[l(xe,{label:"Topic",value:s,set:o,hint:"Choose one in the tree, or type it"}),f&&l(Jp,{topic:f,known:p,listens:n},f),f&&l(Hp,{topic:f}),
l(xe,{label:"Payload",value:r,set:i,lines:2}),l("div",{class:"row",children:[l(re,{primary:!0,disabled:!s,run:d,children:"Publish"}),l("label",{class:"check",children:[l("input",{type:"checkbox",checked:a,
onChange:()=>u(!a)})," Retain"]}),p?.isRetained&&l(re,{confirm:`Clear the retained message of ${f}?`,run:y,children:"Clear the retained message"})]})]})}function Jp({topic:e,known:t,listens:n}){let{rights:s}=_e(),
[o,r]=B(!1),[i]=B([]),a=s.may_change&&!/[+#]/.test(e)&&(o||!t),{samples:u,error:f}=ar(a?[e]:[],n&&o),p=u[0];gt(()=>{p?.isLive&&Do(i,p.payload,Date.now())},[p]);let d=p?.payload??t?.payload,y=i.length>
1?i:t?.points??[],g=Object.keys(y.at(-1)?.[1]??{}),k=d?Kr(d).length:0;return l(G,{children:[d&&l("pre",{children:d.isCut?`${d.text}\u2026`:Vl(d.text)}),d?.isCut&&l("div",{class:"row actions",children:[
l(J,{children:["These are the first ",V(p?_n:Ht)," bytes of ",gn(d.size),".",o&&!p&&" The next message comes whole."]}),!o&&!p&&l(re,{run:async()=>r(!0),children:"Get more of it"})]}),l(ye,{text:f}),y.
length>1?l("div",{class:"charts",children:g.map(v=>l(Ln,{title:v,times:y.map(([S])=>S),series:[{name:"",colour:"accent",values:y.map(([,S])=>S[v]??null)}],format:Wl,isMeasured:!0},v))}):k>0&&t&&l(J,{children:"\
A plot begins with its next value."}),y.length>1&&k>6&&l(J,{children:["These are the first ",6," of its ",k," numbers."]})]})}function Hp({topic:e}){let{data:t,error:n}=ve(it("match",{topic:e})),s=ve(
it("search",{text:e,limit:12}),1e4).data,o=r=>({filter:i,nodes:a})=>[l("code",{children:i}),l("span",{class:"names",children:[a.map(u=>l(Ve,{name:u},u)),r&&l(Ce,{tone:"warn",children:"waits"})]})];return l(
G,{children:[l("h3",{children:"A publish would reach"}),l(ye,{text:n?.message}),t&&l(ce,{columns:["Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0))],empty:"Nobody: no filter\
 matches it."}),l("p",{class:"names",children:[s?.clients.length?l("small",{children:"Clients:"}):null,s?.clients.map(({client:r})=>l("a",{href:Te("clients",r),children:r},r)),s?.more&&"and more"]})]})}var nu=100;function Ii({entries:e,prefix:t,chosen:n,isOpen:s}){let[o,r]=B(nu),i=[...Map.groupBy(e,([a])=>a.slice(t.length).split("/",1)[0]??"")];return i.sort(([a],[u])=>a<u?-1:1),l("ul",{class:"tree",
children:[i.slice(0,o).map(([a,u])=>l(Wp,{level:a,entries:u,prefix:t,chosen:n,isOpen:s},a)),i.length>o&&l("li",{children:l("button",{type:"button",onClick:()=>r(o+nu),children:l("small",{children:["an\
d ",V(i.length-o)," more"]})})})]})}function Wp({level:e,entries:t,prefix:n,chosen:s,isOpen:o}){let r=t.length===1&&t[0]?.[0]||n+e,[i,a]=B(),u=i??(o&&n.length<200||s.startsWith(`${r}/`)),f=t.find(([y])=>y===
r)?.[1],p=t.filter(([y])=>y!==r),d=l("b",{children:r.slice(n.length)||"(empty)"});return l("li",{children:[f&&l("a",{href:Te("topics",r),"aria-current":r===s,children:[d,l("code",{class:f.count>0?"fre\
sh":void 0,children:hn(f.payload?.text??"",120)},f.count),f.isRetained&&l("small",{children:"retained"})]}),p.length>0&&l("button",{type:"button","aria-expanded":u,onClick:()=>a(!u),children:[d,l("sma\
ll",{children:Fe(p.length,"topic")})]}),p.length>0&&u&&l(Ii,{entries:p,prefix:`${r}/`,chosen:s,isOpen:o})]})}function su({topic:e}){let{overview:t,rights:n}=_e(),[s,o]=qn("filter"),[r,i]=B(""),[a,u]=[At(s)||"#",At(r).trim()],[f,p]=B(n.may_change&&an(t).length===1),{topics:d,latest:y,gaps:g,missing:k,error:v}=Io(
a,f,u),S=[...d].filter(([b])=>jn(b,u)),T=y.filter(b=>jn(b.topic??"",u)).map(b=>[l("time",{children:Kn(b.at_ms)}),l("a",{href:Te("topics",b.topic),children:b.topic}),l(Wt,{...Nt(b,Ht)},b.number)]);return l(
"div",{class:"columns",children:[l(Q,{title:"Topics",aside:l("small",{children:[Fe(S.length,"topic")," ",u?"found":"seen"]}),children:[l("div",{class:"row",children:[l(xe,{label:"Search",value:r,set:i,
hint:"A part of a topic"}),l(xe,{label:"Filter",value:s??"#",set:o,hint:"#"}),l(re,{run:async()=>p(!f),children:f?"Pause":"Subscribe"})]}),l(ye,{text:v}),g.length>0&&l(J,{children:[g.join(" ")," A sea\
rch or a filter finds others."]}),l(lt,{missing:k}),S.length===0&&l(J,{children:u?"No topic that is retained or was seen has this text.":"Nothing is published or retained here yet."}),l(Ii,{entries:S,
prefix:"",chosen:e,isOpen:S.length<=60}),a==="#"&&l(J,{children:["# leaves out the topics that begin with $.",l("button",{type:"button",class:"link",onClick:()=>o("$SYS/#"),children:"Show $SYS/#"})]})]}),
l("div",{class:"page",children:[l(tu,{chosen:e,topics:d,listens:f}),l(Q,{title:"Latest messages",children:l(jt,{children:l(ce,{columns:["Time","Topic","Payload"],rows:T,empty:f?"None has come yet.":"S\
ubscribe to see them."})})})]})]})}var Vp=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["queues","Queues","M4 7v10M8 7v\
10M12 7v10M15 12h6M18 9l3 3-3 3"],["edges","Edges","M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M\
17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"]],ou={sinks:"rules",config:"config",bridges:"config",edges:"edges",queues:"queues"};function zp(){let[e,t]=zl(),n=vt(void 0),
s=vt(null),{data:o,error:r,refresh:i}=Ct("overview",1e3,async()=>(n.current=Xl(n.current,await ie("GET","overview?wait_ms=100")),n.current)),a=ve(o?"rights":null,3e4);gt(()=>{o&&s.current?.focus({preventScroll:!0}),
scrollTo(0,0)},[e,e==="topics"?"":t]),gt(()=>{document.title=`${r||o?.overview.findings.length?"\u26A0 ":""}${o?.overview.cluster??""} \xB7 RumorMQ`},[o,r]);let u=e==="token"||r?.status===401;return l(
G,{children:[l("nav",{"aria-label":"Pages",children:[l("a",{class:"brand",href:"#/",children:["RumorMQ",o&&l("small",{children:["seen from ",Ge(o.overview.node)]})]}),Vp.map(([f,p,d])=>l("a",{href:Te(
f),"aria-current":f===(e==="nodes"?"":e)?"page":void 0,children:[l("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:l("path",{d})}),p]},f)),a.data&&l("a",{class:"rights",href:Te("token"),children:a.
data.may_change?"Admin":"Guest: give a token"})]}),l("main",{ref:s,tabIndex:-1,children:[l(Up,{overview:o?.overview,error:r,isWhole:e===""}),u&&l(Gp,{rights:a.data,error:r,changed:()=>{i(),a.refresh()}}),
!u&&o&&a.data&&l(Xr.Provider,{value:{...o,rights:a.data},children:l("div",{class:r?"page stale":"page",children:l(Xp,{page:e,subject:t})})})]})]})}function Xp({page:e,subject:t}){switch(e){case"nodes":
return l(Bc,{name:t},t);case"clients":return t?l(ea,{id:t},t):l(Zl,{});case"topics":return l(su,{topic:t});case"rules":return l(Yc,{});case"queues":return l(zc,{name:t});case"edges":return l(Hc,{});case"\
access":return l(Qc,{});case"config":return l(Zc,{});default:return l(Fc,{})}}function Up({overview:e,error:t,isWhole:n}){let[s,...o]=t?[]:e?.findings??[],r=!t&&!s&&e?.nodes.every(f=>f.report),i=s?.critical||
t?.status===0?"bad":s?"warn":r?"good":"plain",a=t?.status===401?"This cluster asks for a token.":t?.message??e?.summary??"Asking the node\u2026",u=f=>l(G,{children:[f.advice.split("`").map((p,d)=>d%2?
l("code",{children:p}):p)," ",ou[f.subject]&&l("a",{href:Te(ou[f.subject]??""),children:"Look into it"})]});return l("header",{class:`banner ${i} ${n?"":"small"}`,children:[l("h1",{"aria-live":"polite",
children:a}),t?.status===0&&l("p",{children:"The data below is from before. Check the node, or open the console of another one."}),s&&n&&l("p",{children:u(s)}),o.length>0&&n&&l("details",{children:[l(
"summary",{children:[o.length," more"]}),l("ul",{class:"verdicts",children:o.map(f=>l(Cn,{tone:f.critical?"bad":"warn",text:f.text,children:u(f)}))})]})]})}function Gp({rights:e,error:t,changed:n}){let[
s,o]=B(""),r=i=>{Ts.set(i),o(""),n()};return l(Q,{title:"Token",children:[l(J,{children:[e?.may_change?"You may make changes.":"A guest sees the cluster. Payloads and changes need the admin token."," ",
"A token stays in this tab."]}),l("form",{class:"row",onSubmit:i=>{i.preventDefault(),r(s)},children:[l(xe,{label:"Token",type:"password",value:s,set:o}),l("button",{type:"submit",class:"primary",children:"\
Use it"}),Ts.get()&&l("button",{type:"button",onClick:()=>r(""),children:"Forget it"})]}),l(ye,{text:Ts.get()&&(t?.message??e?.reason)})]})}Ml(l(zp,{}),document.getElementById("console")??document.body);
