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
var Ee,qa,wd,ls,Ol,uo,Xa,lo,Ua,Bl,Il,Ga,Cr=Symbol.for("pv"),po={},fo=[],xd=/^m(i|n|o|s|text|space)$/,Va=Array.isArray,ja=fo.slice,xs=Object.assign;function ws(e){e&&e.parentNode&&e.remove()}function io(e,t,s,n,r){var o={type:e,props:t,key:s,ref:n,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Cr,__v:r||++qa,__i:-1,__u:0};return!r&&Ee.vnode&&Ee.vnode(o),o}function J(e){return e.children}function ao(e,t){this.props=e,this.context=t,this.__g=0}function Ss(e,t){if(t!=null){for(var s;t<e.__k.length;t++)if((s=e.__k[t])&&s.__e)return s.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&Ss(e.__,e.__i+1)}function Dl(e){(8&e.__g||(e.__g|=8,ls.push(e),uo++))&&Ol==Ee.debounceRendering||((Ol=Ee.debounceRendering)||queueMicrotask)(Ka)}function Ka(){
try{for(var e,t,s,n,r,o,l,i=1;ls.length;)if(Ee.__k&&Ee.__k(),ls.length>i&&ls.sort(Xa),e=ls.shift(),i=ls.length,e&&8&e.__g&&(r=e.__P)&&(n=(t=e.__v).__e,o=[],l=[],(s=xs({constructor:Cr},t)).__v=t.__v+1,
Ee.vnode&&Ee.vnode(s),Fl(r,s,t,e.__n,r.namespaceURI,32&t.__u?[n]:null,o,n||Ss(t),32&t.__u,l),s.__v=t.__v,s.__.__k[s.__i]=s,ec(o,s,l),t.__=t.__e=null,s.__e!=n))for(;(s=s.__)&&s.__c&&!s.props.__P;)s.__e=
null,s.__k.some(function(c){return c&&(s.__e=c.__e)})}finally{(uo=ls.length)&&(Ol||queueMicrotask)(Ka)}}function Qa(e,t,s,n,r,o,l,i,c,u,p){var f,m,g,k,x,b,w,S=n.__k||fo;for(Va(t)||(t=[t]),c=Sd(s,t,S,c,
b=t.length),f=0;f<b;f++)(g=s.__k[f])!=null&&(m=~g.__i&&S[g.__i]||po,g.__i=f,w=Fl(e,g,m,r,o,l,i,c,u,p),k=g.__e,(m.ref!=g.ref||8&m.__u)&&(m.ref&&zl(m.ref,null,g,m),g.ref&&p.push(g.ref,g.__c||k,g)),x=x||
k,!(4&g.__u)||g.__v&&c&&c==m.__e&&typeof g.type=="function"?typeof g.type=="function"&&w!==void 0?c=w:k&&(c=k.nextSibling):c=Ya(g,c,e,!m.__v),m.__&&(m.__=m.__e=null),g.__u&=-21);return s.__e=x,c}function Sd(e,t,s,n,r){
var o,l,i,c,u,p,f,m,g,k=s.length,x=k,b=0,w=0,S=e.__k=Array(r);for(o=0;o<r;o++)(l=t[o])!=null&&typeof l!="boolean"&&typeof l!="function"?(typeof l!="object"||l.constructor===String?l=S[o]=io(null,l):Va(
l)?l=S[o]=io(J,{children:l}):l.constructor===Cr&&l.__b?l=S[o]=io(l.type,l.props,l.key,l.ref,l.__v):S[o]=l,c=o+b,l.__=e,l.__b=e.__b+1,i=null,~(u=l.__i=vd(l,s,c,x))&&(x--,(i=s[u])&&(i.__u|=2)),i&&i.__v?
(l.__u|=16,u==c-1?b--:u==c+1?b++:u!=c&&(u>c?b--:b++,w=1)):(~u||(r>k?b--:r<k&&b++),typeof l.type!="function"&&(l.__u|=4))):S[o]=null;if(w){for(p=[],f=[],o=0;o<r;o++)if((l=S[o])&&16&l.__u){for(b=0,m=p.length;b<
m;)p[g=b+m>>1]<l.__i?b=g+1:m=g;p[b]=l.__i,f[o]=b+1}for(b=p.length;o--;)f[o]&&(f[o]==b?b--:S[o].__u|=4)}if(x)for(o=0;o<k;o++)!(i=s[o])||2&i.__u||(i.__e==n&&(n=Ss(i)),Hl(i,i));return n}function Ya(e,t,s,n){
var r,o,l,i,c;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(o=0;o<r.length;o++)(l=r[o])&&(l.__=e,t=Ya(l,t,s,!1));return t}for(t&&!t.parentNode&&(t=Ss(e))&&!t.parentNode&&(t=null),
i=e.__e,c=t;c&&c.nodeType==8;)c=c.nextSibling;for(i!=c&&(!n&&s.moveBefore&&i.parentNode?s.moveBefore(i,t):s.insertBefore(i,t||null)),t=i;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function vd(e,t,s,n){var r,o=e.key,l=e.type,i=t[s],c=i&&!(2&i.__u);if(i===null&&o==null||c&&o==i.key&&l==i.type)return s;if(n>(c?1:0)){for(r=s-1;r>=0;r--)if((i=t[r])&&!(2&i.__u)&&o==i.key&&l==i.type)return r;
for(r=s+1;r<t.length;r++)if((i=t[r])&&!(2&i.__u)&&o==i.key&&l==i.type)return r}return-1}function Wa(e,t,s){s==null&&(s=""),t[0]=="-"?e.setProperty(t,s):e[t]=s}function oo(e,t,s,n,r){var o,l;if(t=="sty\
le")if(typeof s=="string")e.style.cssText=s;else{if(typeof n=="string"&&(e.style.cssText=n=""),n)for(t in n)s&&t in s||Wa(e.style,t);if(s)for(t in s)n&&s[t]===n[t]||Wa(e.style,t,s[t])}else if(t[0]=="o"&&
t[1]=="n")typeof s!="function"&&(s=null),(e.__e||(e.__e={}))[t]=s,s&&typeof n=="function"||(l=Il[t]||(Il[t]=Td(t)),(e.__a||(e.__a={}))[t]=Bl,o=t!=(t=t.replace(Ua,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
s?e.addEventListener(t,l,o):e.removeEventListener(t,l,o));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=s??"")}catch{}if(typeof s=="function")return;s==null||s===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&s==1?"":s)}}function Td(e){return function(t){var s=this.__e;if(s){if(s=s[e],t[lo]==null)t[lo]=Bl++;else if(t[lo]<this.__a[e])return;return s(Ee.event?
Ee.event(t):t)}}}function Fl(e,t,s,n,r,o,l,i,c,u){var p,f,m,g,k,x,b,w,S,E,T,A,P,O,F,D,N,M,V=t.type;if(t.constructor!==Cr)return null;128&s.__u&&(c=32&s.__u,p=s.__c.__z)&&(t.__u|=c,f=o=[],p.nodeType==8?
i=co(p,o):o.push(p),i=o[0]||i),(p=Ee.__b)&&p(t);e:if(typeof V=="function"){m=l.length;try{if(w=t.props,S=(p=V.prototype)&&p.render,E=(p=V.contextType)&&n[p.__c],T=p?E?E.props.value:p.__:n,(g=s.__c)?(t.
__c=g,2&g.__g&&(g.__g|=1)):(S?t.__c=g=new V(w,T):(t.__c=g=new ao(w,T),g.constructor=V,g.render=Cd),E&&E.sub(g),g.state||(g.state={}),g.__n=n,g.__g|=8,g.__h=[],g.__k=[]),S&&(g.__s||(g.__s=g.state),V.getDerivedStateFromProps&&
(g.__s==g.state&&(g.__s=xs({},g.__s)),xs(g.__s,V.getDerivedStateFromProps(w,g.__s)))),k=g.props,x=g.state,g.__v=t,s.__c){if(w!==k&&S&&!V.getDerivedStateFromProps&&g.componentWillReceiveProps&&g.componentWillReceiveProps(
w,T),t.__v==s.__v&&!(8&g.__g)||!(4&g.__g)&&g.shouldComponentUpdate&&g.shouldComponentUpdate(w,g.__s,T)===!1){t.__v!=s.__v&&(g.props=w,g.state=g.__s,g.__g&=-9),t.__e=s.__e,t.__k=s.__k,t.__k.some(function($){
$&&($.__=t)}),fo.push.apply(g.__h,g.__k),g.__k=[],g.__h.length&&l.push(g),i=Ss(s);break e}g.componentWillUpdate&&g.componentWillUpdate(w,g.__s,T),S&&g.componentDidUpdate&&g.__h.push(function(){g.componentDidUpdate(
k,x,b)})}else S&&!V.getDerivedStateFromProps&&g.componentWillMount&&g.componentWillMount(),S&&g.componentDidMount&&g.__h.push(g.componentDidMount);g.context=T,g.props=w,g.__P=e,g.__g&=-5,A=Ee.__r,P=S?
1:25;do g.__g&=-9,A&&A(t),p=g.render(g.props,g.state=g.__s,g.context);while(8&g.__g&&--P);S&&(fo.push.apply(g.__h,g.__k),g.__k=[]),g.state=g.__s,g.getChildContext&&(n=xs({},n,g.getChildContext())),S&&
s.__c&&g.getSnapshotBeforeUpdate&&(b=g.getSnapshotBeforeUpdate(k,x)),O=p&&p.type===J&&p.key==null?p.props.children:p,w.__P&&(p=i,r=(e=w.__P).namespaceURI,c=o=null,s.props&&s.props.__P!=e&&(s.__k.some(
function($){$&&Hl($,$)}),s.__k=null),i=s.__k&&Ss(s,0)),i=Qa(e,O,t,s,n,r,o,l,i,c,u),w.__P&&(t.__e=null,i=p),t.__u&=-161,f&&f.some(ws),g.__h.length&&l.push(g),1&g.__g&&(g.__g&=-4)}catch($){if(l.length=m,
t.__v=null,c||o)if($&&$.then){if(t.__u|=128|c,o){for(~(N=o.indexOf(i||void 0))||(N=o.length);(M=o[N-1])&&M.nodeType==8;)N--;for(;N<o.length;N++)if(M=o[N])if(o[N]=null,F){if(M==D)break}else{if(M.nodeType!=
8)break;M.data.startsWith("$s")&&(D=co(F=M))}}if(!F){for(;i&&i.nodeType==8&&i.nextSibling;)i=i.nextSibling;F=i}(p=co(F=t.__c.__z||(t.__c.__z=F)))?(t.__e=F,i=p):t.__e=i,i=i&&i.nextSibling}else o&&o.some(
ws);else t.__e=s.__e;t.__k||(t.__k=s.__k||[]),t.__k.some(function(z){z&&(z.__=t)}),$&&$.then||Za(t),(p=s.__c)&&p.__v!=t&&((t.__c=p).__v=t),Ee.__e($,t,s)}}else i=t.__e=Pd(s.__e,t,s,n,r,o,l,c,u,e);return(p=
Ee.diffed)&&p(t),i}function co(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var s=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))s++;else if(e.data.startsWith("/$s")&&!--s)return e}
t&&t.push(e)}}function Za(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Za))}function ec(e,t,s){for(var n=0;n<s.length;)zl(s[n++],s[n++],s[n++]);Ee.__c&&Ee.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=
[],e.some(function(o){o.call(r)})}catch(o){Ee.__e(o,r.__v)}})}function Pd(e,t,s,n,r,o,l,i,c,u){var p,f,m,g,k,x,b,w,S=s.props||po,E=t.props,T=t.type;if(T=="svg"?r="http://www.w3.org/2000/svg":T=="math"?
r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),o){for(p=0;p<o.length;p++)if((k=o[p])&&(T?k.localName==T:k.nodeType==3)){e=k,o[p]=null;break}}if(!e){if(w=u.ownerDocument||
document,!T)return w.createTextNode(E);e=w.createElementNS(r,T,E.is?E:u),i&&(Ee.__m&&Ee.__m(t,o),i=!1),o=null}if(T){if(u=T=="template"&&e.content||e,o=T=="textarea"&&E.defaultValue!=null?null:o&&ja.call(
u.childNodes),!i&&o)for(S={},p=0;p<e.attributes.length;p++)S[(k=e.attributes[p]).name]=k.value;for(p in S)k=S[p],p=="dangerouslySetInnerHTML"?m=k:p=="children"||p in E||p=="value"&&"defaultValue"in E||
p=="checked"&&"defaultChecked"in E||oo(e,p,null,k,r);for(p in E)k=E[p],p=="children"?g=k:p=="dangerouslySetInnerHTML"?f=k:p=="value"?x=k:p=="checked"?b=k:i&&typeof k!="function"||S[p]===k||oo(e,p,k,S[p],
r);f?(i||m&&(f.__html==m.__html||f.__html==e.innerHTML)||(e.innerHTML=f.__html),t.__k=[]):(m&&(e.textContent=""),(T=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&xd.test(T))&&(r="http://w\
ww.w3.org/1999/xhtml"),Qa(u,g,t,s,n,r,o,l,o?o[0]:s.__k&&Ss(s,0),i,c),o&&o.some(ws)),i&&T!="textarea"||(p="value",T=="progress"&&x==null?e.removeAttribute(p):x==null||x===e[p]&&(T!="progress"||x)||oo(e,
p,x,S[p],r),p="checked",b!=null&&b!=e[p]&&oo(e,p,b,S[p],r))}else S===E||i&&e.data==E||(e.data=E);return e}function zl(e,t,s,n){try{typeof e=="function"?t?t.__x=e(t)||1:n&&(n=n.__c||n.__e)&&(t=n.__x)&&
(n.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){Ee.__e(r,s)}}function Hl(e,t,s){var n,r,o,l;if(Ee.unmount&&Ee.unmount(e),!(n=e.ref)||n.current&&n.current!=e.__e||zl(n,null,t,e),n=e.
__c){if(n.componentWillUnmount)try{n.componentWillUnmount()}catch(i){Ee.__e(i,t)}n.__P=n.__n=null}if(n=e.__k)for(l=0;l<n.length;l++)n[l]&&Hl(n[l],t,typeof e.type!="function"||s&&!e.props.__P);s||((n=e.
__c)&&(n=n.__z)&&(r=co(n,o=[]))&&(n==e.__e&&o.some(ws),ws(r),ws(n)),ws(e.__e)),e.__e=e.__c=e.__=null}function Cd(e,t,s){return this.constructor(e,s)}function tc(e,t){var s,n,r,o;Ee.__&&Ee.__(e,t),t.nodeType==
9&&(t=t.documentElement),n=(s=e&&32&e.__u)?null:t.__k,t.__k=io(J,{children:[e]}),r=[],o=[],Fl(t,t.__k,n||po,po,t.namespaceURI,n?null:t.firstChild?ja.call(t.childNodes):null,r,n?n.__e:t.firstChild,s,o),
ec(r,t.__k,o),t.__k.props.children=null}function nc(e){function t(s){var n,r;return this.getChildContext||(n=new Set,(r={})[t.__c]=this,this.getChildContext=function(){return r},this.shouldComponentUpdate=function(o){this.props.value!=o.value&&
n.forEach(function(l){l.__g|=4,Dl(l)})},this.sub=function(o){n.add(o);var l=o.componentWillUnmount;o.componentWillUnmount=function(){n.delete(o),l&&l.call(o)}}),s.children}return t.__c="__cC"+Ga++,t.__=
e,t.Provider=(t.Consumer=function(s,n){return s.children(n)}).contextType=t,t}Ee={__e:function(e,t,s,n){for(var r,o,l;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((l=(o=r.constructor)&&o.getDerivedStateFromError)&&r.setState(o.getDerivedStateFromError(e)),r.componentDidCatch&&
(r.componentDidCatch(e,n||{}),l=1),l&&8&r.__g)return void(r.__g|=2)}catch(i){e=i}}throw uo=0,e}},qa=0,wd=function(e){return e!=null&&e.constructor===Cr},ao.prototype.setState=function(e,t){var s=this.
__s;s&&s!=this.state||(s=this.__s=xs({},this.state)),typeof e=="function"&&(e=e(xs({},s),this.props)),e&&(xs(s,e),this.__v&&(t&&this.__k.push(t),Dl(this)))},ao.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),Dl(this))},ao.prototype.render=J,ls=[],uo=0,Xa=function(e,t){return e.__v.__b-t.__v.__b},lo=Symbol(),Ua=/(PointerCapture)$|Capture$/i,Bl=0,Il={},Ga=0;var uc,Jt,sc,Jl=Object.is,ho=0,pc=[],mo=[],_t=Ee,rc=_t.__r,oc=_t.diffed,lc=_t.__c,ic=_t.unmount;function Ar(e){var t=uc++;_t.__h&&_t.__h(Jt,t,ho||e),ho=0;var s=Jt.__H||(Jt.__H={__:[],__h:[]});return s.
__[t]||(s.__[t]={})}function H(e){return ho=1,Ed(dc,e)}function Ed(e,t,s){var n,r=Ar(2);return r.t=e,r.__c||(r.__=[s?s(t):dc(void 0,t),function(o){var l=(r.__N||r.__)[0],i=r.t(l,o);Jl(l,i)||(r.__N=[i,
r.__[1]],r.__c.setState({}))}],r.__c=Jt,Jt.__f||(Jt.__f=!0,Jt.shouldComponentUpdate=(n=Jt.shouldComponentUpdate,function(o,l,i){var c=this.__H;if(!c)return!0;var u=!1,p=this.props!=o;if(c.__.some(function(m){
m.__N&&(u=!0,Jl(m.__[0],m.__N[0])||(p=!0))}),n){var f=n.call(this,o,l,i);return u?f||p:f}return!u||p}))),r.__}function Lt(e,t){var s=Ar(3);!_t.__s&&ql(s.__H,t)&&(s.__P=!0,s.__=e,s.u=t,Jt.__H.__h.push(
s))}function go(e,t){var s=Ar(4);!_t.__s&&ql(s.__H,t)&&(s.__P=!1,s.__=e,s.u=t,Jt.__h.push(s))}function Wt(e){return ho=5,On(function(){return{current:e}},[])}function On(e,t){var s=Ar(7);return ql(s.__H,t)&&(s.__=e(),s.__H=t),s.__}function bo(e){var t=Jt.context[e.__c],s=Ar(9);return s.c=e,t?(s.__==null&&(s.__=!0,t.sub(Jt)),t.props.value):e.__}function fc(e){for(var t,s=[],n=function(){try{Er(t)}catch(r){e?_t.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},s.push(t))}};t=mo.shift();)n();mo=s}function Ad(){var e;do for(fc(1);e=pc.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Er),t.__h.some(Wl),t.__h=[]}catch(s){t.__h=[],_t.__e(s,e.__v)}}while(mo.length)}_t.__k=fc,_t.__r=function(e){rc&&rc(e);var t=e.__c,s=t.__H;s&&(Jt==t?t.__h=[]:(s.
__h.some(Er),s.__h.some(Wl)),s.__h=[],s.__.some(function(n){n.__N&&(n.__=n.__N),n.u=n.__N=void 0})),Jt=t,uc=0},_t.diffed=function(e){oc&&oc(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&cc(pc.push(t)),t.
__H.__.some(function(s){s.u&&(s.__H=s.u)})),Jt=null},_t.__c=function(e,t){t.some(function(s){try{s.__h.some(Er),s.__h=s.__h.filter(function(n){return!n.__||Wl(n)})}catch(n){s.__h=[function(){throw n}]}}),
lc&&lc(e,t)},_t.unmount=function(e){ic&&ic(e);var t,s,n=e.__c;n&&n.__H&&(n.__H.__.some(function(r){try{if(r.__P&&r.__c){if(s===void 0){for(s=e.__;s&&(!s.__c||!s.__c.__P);)s=s.__;s=s&&s.__c}r.__P=s,cc(
mo.push(r))}else Er(r)}catch(o){t=o}}),n.__H=void 0,t&&_t.__e(t,n.__v))};var ac=typeof requestAnimationFrame=="function";function Md(e){var t=function(){clearTimeout(s),ac&&cancelAnimationFrame(n),setTimeout(
e)},s=setTimeout(t,35),n=ac&&requestAnimationFrame(t)}function cc(e){e!=1&&sc==_t.requestAnimationFrame||((sc=_t.requestAnimationFrame)||Md)(Ad)}function Er(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function Wl(e){e.__c=e.__()}function ql(e,t){return!e||e.length!=t.length||t.some(function(s,n){return!Jl(s,e[n])})}function dc(e,t){return typeof t=="function"?t(e):t}var Zs=class extends Error{constructor(s,n){super(n);this.status=s}status},In={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function Qe(e,t){let s=Object.
entries(t).filter(([,n])=>n!==void 0&&n!=="");return`${e}?${new URLSearchParams(s.map(([n,r])=>[n,String(r)]))}`}async function Xl(e,t,s,n){let r={"Content-Type":"application/json"};In.get()&&(r.Authorization=
`Bearer ${In.get()}`);let o={method:e,headers:r,body:JSON.stringify(s),signal:n??AbortSignal.timeout(3e4)},l=await fetch(`api/v1/${t}`,o).catch(()=>{throw new Zs(0,"The node does not answer.")});if(l.
ok)return l;let i=await l.json().catch(()=>{});throw i?.error?new Zs(l.status,i.error):l.status>=502?new Zs(0,"The node does not answer its proxy."):new Zs(l.status,`A proxy refuses this with status ${l.
status}.`)}async function se(e,t,s){return(await Xl(e,t,s)).json()}var hc=async e=>(await Xl("GET",e)).text();async function mc(e,t,s,n){let r=(await Xl("POST",e,t,s)).body?.pipeThrough(new TextDecoderStream).
getReader(),o="";for(let l=await r?.read();l&&!l.done;l=await r?.read()){let i=(o+l.value).split(`

`);o=i.pop()??"";for(let c of i){let[,u,p]=/^event: (\w+)\ndata: (.*)$/s.exec(c)??[];u&&p&&n(u,JSON.parse(p))}}}var Rd=new Intl.NumberFormat("en"),$d=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),Ld=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),Ye=e=>e.
reduce((t,s)=>t+s,0),Q=e=>Rd.format(Math.round(e)),kt=e=>$d.format(e<10?Math.round(e*10)/10:Math.round(e)),vs=e=>`${Math.round(100*e)} %`,gc=e=>Ld.format(e),Sn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:
e,Ue=(e,t)=>`${Q(e)} ${t}${e===1?"":"s"}`,vn=e=>e<1e3?`${Math.round(e)} B`:`${kt(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,Ts=e=>new Date(e).toLocaleTimeString("en-GB"),dn=e=>new Date(e).toLocaleString(
"sv-SE"),Nt=e=>`${Re(Math.max(1e3,Date.now()-e))} ago`;function Re(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"min"],[500,"s"]],[s,n]=t.find(([r])=>e>=2*r)??[1,"ms"];return`${kt(n==="s"?Math.round(e/1e3):
n==="ms"?e:Math.round(e/s))} ${n}`}var bc=new Map;function _c(e){bc=new Map(e.map(({name:t,address:s})=>[t,s]))}function Ul(e){let[t=e,s=e]=e.split("@");return/^n[0-9a-f]{8}$/.test(t)?[s,bc.get(e)??t]:
[t==="rumormq"?s:t]}function Ot(e){let[t,s]=Ul(e);return s?`${t} (${s})`:t}function Dn(e){let t=e.slice(0,5).map(Ot).join(", ");return e.length>5?`${t} and ${Ue(e.length-5,"other")}`:t}function kc(e){
try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,2):e}catch{return e}}var Gl=e=>new Promise(t=>setTimeout(t,e));function yt(e,t,s){let[n,r]=H({}),[o,l]=H(0);return Lt(()=>{let i=e!==null;return(async()=>{for(;i;)document.hidden||await s().then(c=>i&&r({data:c}),c=>i&&r(
u=>({data:c.status?void 0:u.data,error:c}))),await Gl(document.hidden?500:typeof t=="number"?t:t())})(),()=>{i=!1}},[e,o]),{...e===null?{}:n,refresh:()=>l(i=>i+1)}}function ge(e,t=2e3){return yt(e,t,()=>se(
"GET",e??""))}function It(e){let[t,s]=H(e);return Lt(()=>{let n=setTimeout(()=>s(e),250);return()=>clearTimeout(n)},[e]),t}function Gn(e){let t=`${location.pathname} ${e}`,[s,n]=H(()=>JSON.parse(sessionStorage.
getItem(t)??"null"));return[s,o=>{n(o),sessionStorage.setItem(t,JSON.stringify(o))}]}function er(e,t){let[s,n]=H(""),[r,o]=H(0),[l,i]=H([]),c=Wt(t);c.current=t,Lt(()=>{if(n(""),o(0),i([]),!e)return;let p=new AbortController,
f=[],m=0,g=setInterval(()=>{f.length>0&&c.current(f.splice(0)),o(m)},250),k=(x,b)=>{if(x==="trace"&&n(""),(x==="trace"||x==="missing")&&i(b.missing??[]),x!=="event")return;let w=b;w.event==="lost"?m+=
Number(w.details?.events??1):f.length<5e3?f.push(w):m+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await mc("trace?scope=cluster",{...e,seconds:120},p.signal,k).catch(async x=>{p.signal.
aborted||n(x.message),await Gl(3e3)}),await Gl(200)})(),()=>{p.abort(),clearInterval(g)}},[JSON.stringify(e)]);let u=[r>0&&`The trace has left out ${Ue(r,"event")} that came too fast.`,l.length>0&&`Th\
e trace has nothing from ${Dn(l.map(({node:p})=>p))}.`];return s||u.filter(Boolean).join(" ")}function yc(){let[e,t]=H(location.hash);go(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[
,s="",n=""]=/^#\/([a-z]*)\/?(.*)$/s.exec(e)??[];try{return[s,decodeURIComponent(n)]}catch{return[s,n]}}var ke=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function _o(){let e=Wt(null),[t,s]=H(0);
return Lt(()=>{let n=new ResizeObserver(([r])=>s(Math.floor(r?.contentRect.width??0)));return e.current&&n.observe(e.current),()=>n.disconnect()},[]),[e,t]}var Mr=nc(null);function xe(){let e=bo(Mr);if(!e)throw new Error("a page is shown before the first answer");return e}var jt=e=>e.state==="dead"||e.state==="stopped",Vn=e=>e.flatMap(t=>t.report??[]);function Rr(e){
let t=Ye(e.map(r=>r.stats.queued)),s=Ye(e.flatMap(r=>r.stats.peers.map(o=>o.unacked))),n=Ye(e.map(r=>r.waiting_rows));return{clients:t,nodes:s,sinks:n,total:t+s+n}}var Bn=e=>[...new Set(e.nodes.map(t=>t.
site))].sort();function wc(e,t){let s=new Map(e?.overview.nodes.map(r=>[r.name,r.report])),n=new Map;for(let{name:r,report:o}of t.nodes){let l=s.get(r);if(!o||l?.stats.incarnation!==o.stats.incarnation)
continue;let i=o.stats.uptime_seconds>l.stats.uptime_seconds?Nd(l,o):e?.rates.get(r);i&&n.set(r,i)}return{overview:t,rates:n}}function Nd(e,t){let s=t.stats.uptime_seconds-e.stats.uptime_seconds,n=l=>Math.
max(0,(l(t)??0)-(l(e)??1/0))/s,r=l=>n(i=>i.stats.peers.find(c=>c.node===l)?.sent_total),o=l=>n(i=>Ye(i.sites.filter(c=>c.name===l).map(c=>c.sent_bytes+c.received_bytes)));return{received:n(l=>Ye(l.stats.
received_total)),delivered:n(l=>Ye(l.stats.delivered_total)),sent:new Map(t.stats.peers.map(l=>[l.node,r(l.node)])),lines:new Map(t.sites.map(l=>[l.name,o(l.name)])),processors:n(l=>l.processor_seconds??
void 0),filling:n(l=>l.budget_used)}}var Od=Symbol.for("pv"),Id=0;function a(e,t,s,n,r,o){t||(t={});var l,i,c=t;if("ref"in c&&typeof e!="function")for(i in c={},t)i=="ref"?l=t[i]:c[i]=t[i];var u={type:e,props:c,key:s,ref:l,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Od,
__v:--Id,__i:-1,__u:0};return(r||o)&&(u.__source=r,u.__self=o),Ee.vnode&&Ee.vnode(u),u}function ee({title:e,aside:t,children:s}){return a("section",{class:"card",children:[a("header",{children:[a("h2",{children:e}),t]}),s]})}function ve({tone:e,children:t}){return a("span",{class:`badge\
 ${e}`,children:t})}function X({children:e}){return a("p",{class:"note",children:e})}function ie({text:e}){return e?a("p",{class:"problem",role:"alert",children:e}):null}function is({tone:e,text:t,children:s}){
return a("li",{class:`verdict ${e}`,children:[a("strong",{children:t})," ",s]})}function Fn({large:e,of:t}){return a("dl",{class:e?"figures":"facts",children:t.map(([s,n])=>a("div",{children:[a("dt",{
children:s}),a("dd",{children:n??"\u2013"})]},s))})}function ce({columns:e,rows:t,empty:s}){if(t.length===0)return a(X,{children:s});let n=e.map(r=>({title:r.replace(/^#/,""),kind:r.startsWith("#")?"n\
umber":void 0}));return a("table",{children:[a("thead",{children:a("tr",{children:n.map(({title:r,kind:o})=>a("th",{class:o,children:r},r))})}),a("tbody",{children:t.map(r=>a("tr",{children:n.map(({title:o,
kind:l},i)=>a("td",{class:l,"data-title":o,children:a("span",{class:Dd(r[i])?"words":void 0,children:r[i]??"\u2013"})},o))}))})]})}var Dd=e=>typeof e=="string"&&!/\S{23}/.test(e),xc=e=>`field-${e.toLowerCase().
replace(/\W+/g,"-")}`;function ye({label:e,name:t,value:s,set:n,hint:r,type:o,autocomplete:l,lines:i,isWide:c}){let u=xc(t??e),p={id:u,value:s,placeholder:r,spellcheck:!1,autocapitalize:"off",autocomplete:l??
"off"},f=m=>n(m.target.value);return a("div",{class:c||i?"field wide":"field",children:[a("label",{for:u,children:e}),i?a("textarea",{...p,rows:i,onInput:f}):o?a("input",{...p,type:"password",onInput:f}):
a("input",{...p,onInput:f})]})}function Tn({label:e,name:t,value:s,set:n,options:r}){let o=xc(t??e);return a("div",{class:"field",children:[a("label",{for:o,children:e}),a("select",{id:o,value:s,onInput:l=>n(
l.currentTarget.value),children:[r.every(([l])=>l!==s)&&a("option",{children:s}),r.map(([l,i])=>a("option",{value:l,children:i},l))]})]})}function pe({run:e,confirm:t,needs:s="may_change",primary:n,disabled:r,
children:o}){let{rights:l}=xe(),[i,c]=H({}),u=()=>{t&&!window.confirm(t)||(c({busy:!0}),e().then(p=>c(typeof p=="string"?{said:p}:{}),p=>c({error:p.message})))};return a(J,{children:[a("button",{type:"\
button",class:n?"primary":t&&"danger",disabled:r||i.busy||!l[s],onClick:u,children:o}),i.busy&&a("output",{class:"late",children:"Waiting for the answer\u2026"}),i.said&&a("output",{children:i.said}),
a(ie,{text:i.error})]})}function Pt({needs:e,children:t}){let{rights:s}=xe();return s[e]?t:s.role?a(X,{children:e==="may_see_payloads"?"You may see no payloads.":"Only an admin sees this."}):a(X,{children:[
a("a",{href:ke("token"),children:"Log in"})," to see this."]})}function st({name:e}){return a("a",{class:"unbroken",href:ke("nodes",e),title:e,children:Ot(e)})}function it({missing:e}){return e?.length?
a(X,{children:["No answer from ",Dn(e.map(({node:t})=>t)),"."]}):null}var at=1e3,jn=65536,Sc=200;function wt(e,t){let s=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:s,isCut:s>t}}function Kt({text:e,size:t,isCut:s}){let[n,r]=H(!1),o=e.
length>Sc;return a(J,{children:[a("code",{children:n?e:Sn(e,Sc)}),s&&t&&(n||!o)&&a("small",{children:[" \u2026 truncated: the whole payload has ",vn(t)]}),o&&a("button",{type:"button",class:"link","ar\
ia-expanded":n,onClick:()=>r(!n),children:n?"less":t?`more of ${vn(t)}`:"more"})]})}var Vl=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),vc=e=>Vl(e)[0]==="$SYS",as=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function Ps(e,t){let[s,n]=[Vl(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(s[0]??""))return!1;let r=s.indexOf("#"),o=r<0?s:s.slice(0,r);return(r<0?n.length===o.length:n.length>=o.length)&&o.every((l,i)=>l==="+"||l===n[i])}function Tc(e,t){let s=r=>{
let o=r.split("/"),l=Vl(e).map((i,c)=>i==="#"?o.slice(c).join("/"):i==="+"?o[c]??"":i);return Bd(l.join("/").toLowerCase().slice(0,100),r.toLowerCase().slice(0,100))},[n]=t.map(r=>({topic:r,edits:s(r)})).
sort((r,o)=>r.edits-o.edits);return n&&n.edits<=Math.max(2,e.length/2)?n.topic:void 0}function Bd(e,t){let s=Array.from({length:t.length+1},(n,r)=>r);for(let n=0;n<e.length;n++){let r=[n+1];for(let o=0;o<
t.length;o++)r.push(Math.min((s[o]??0)+ +(e[n]!==t[o]),(s[o+1]??0)+1,(r[o]??0)+1));s=r}return s.at(-1)??0}function tr({text:e,isCut:t}){if(t)return[];let[,s]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],n=(r,o,l)=>typeof r=="number"?Number.isFinite(r)?[[o,r]]:[]:typeof r!="objec\
t"||r===null||Array.isArray(r)||l===8?[]:Object.entries(r).flatMap(([i,c])=>n(c,`${o}.${i}`,l+1));try{return n(s?Number(s):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function ko(e,t,s){
let[n,r]=[Math.floor(s/1e3),tr(t)],o=e.at(-1)?.[0]??0;r.length===0||n<o||(n===o&&e.pop(),e.push([n,Object.fromEntries(r.slice(0,6))])>60&&e.shift())}var Pc=3e3,$r=1e3,Fd="This node has no values below $SYS, because its sys_interval is 0.";function yo(e,t,s="",n=!1){let{rights:r}=xe(),o=On(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,l]=H(
0),i=w=>{let S=o.topics.get(w)??{count:0,isRetained:!1,points:[]};return o.topics.delete(w),o.topics.set(w,S).size>Pc&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),S},c=(w,S,E)=>ko(
Object.assign(w,{payload:S,atMs:E}).points,S,E),u=e&&JSON.stringify([e,s]),p=yt(u,3e4,async()=>{let w={filter:e??"",text:s,limit:$r};if(!r.may_see_payloads){let{topics:A,total:P}=await se("GET",Qe("re\
tained/topics",w));for(let O of A)i(O).isRetained=!0;return P}let S=Qe("retained/messages",{...w,payload:at}),{messages:E,total:T}=await se("GET",S);for(let A of E){let P=Object.assign(i(A.topic),{isRetained:!0});
(P.count===0||!t)&&c(P,wt(A,at),Date.now()-(A.age_ms??0))}return T}),f=yt(n&&r.may_see_payloads?u:null,6e5,async()=>{let{histories:w}=await se("GET","histories"),S={topic:e??"",each_topic:"true",limit:$r,
payload:at},E=!1;for(let{name:T}of w.filter(A=>A.declared)){let{messages:A,next:P}=await se("GET",Qe(`histories/${encodeURIComponent(T)}/messages`,S));E||=P!==null;for(let O of A.filter(F=>as(F.topic,
s))){let F=Object.assign(i(O.topic),{isRecorded:!0});F.payload||c(F,wt(O,at),O.at_us/1e3)}}return{isPartial:E}}),m=yt(e&&vc(e)?e:null,1e4,async()=>{let{values:w,missing:S}=await se("GET","system-topic\
s?scope=cluster");for(let[E,T]of Object.entries(w))Ps(e??"",E)&&c(i(E),{text:T,size:T.length,isCut:!1},Date.now());return{missing:S,isOff:!("$SYS/broker/version"in w)}}),g=yt(t?null:u,5e3,async()=>{let w=Qe(
"top-topics",{scope:"cluster",seconds:2,limit:$r}),{topics:S,unlisted_max:E}=(await se("GET",w)).by_messages;for(let{topic:T,count:A}of S)Ps(e??"",T)&&as(T,s)&&(i(T).count+=A);return{isPartial:E>0}}),
k=er(t&&e?{topic:e,payload:at}:null,w=>{let S=w.filter(T=>T.event==="published");for(let T of S){let{topic:A="",retain:P,payload_size:O}=T;if(!o.topics.has(A)&&!as(A,s))continue;let F=i(A);c(F,wt(T,at),
Date.now()),Object.assign(F,{count:F.count+1,isRetained:P?O!==0:F.isRetained})}let E=S.filter(T=>as(T.topic??"",s));o.latest=[...E.slice(-8).reverse(),...o.latest].slice(0,8),l(T=>T+1)}),x=p.data??0,b=[
x>$r&&`Of ${Q(x)} retained topics, these are the first ${Q($r)}.`,o.hasForgotten&&`The page keeps the ${Q(Pc)} topics that it has seen last.`,f.data?.isPartial&&"Of the recorded topics, these are only\
 those with the newest records.",g.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(w=>typeof w=="string");return{...o,isCounted:g.data!==void 0,gaps:b,missing:m.
data?.missing,error:(p.error??m.error??f.error)?.message??(m.data?.isOff?Fd:k)}}var zd=3e3,Cc=/^\$(jobs|replay|history|stream)\//;function Ec(e,t,s,n,r){let{client:o,away:l,subscriptions:i,incidents:c}=e,u=c.find(T=>T.kind!=="denied"),p=u?`It was ${u.kind} ${Nt(u.at_ms)}: ${u.reason}\
.`:"";if(!o&&l)return[{tone:"bad",text:"Its node is unreachable.",advice:`Its session is on ${Ot(l)}, which cannot be reached from here. Messages with QoS 1 and 2 wait for it.`}];if(!o)return[{tone:"b\
ad",text:"It has no session.",advice:p||"No node that answers has seen it lately: check its identifier and its network."}];let f=[],m=(T,A,P)=>f.push({tone:T,text:A,advice:P}),g=Ue(o.queued+o.inflight,
"message");o.connected?e.oldest_ms>zd&&m("warn","It is far behind.",`It has not acknowledged ${g}, the oldest for ${Re(e.oldest_ms)}. It reads too slowly, or hangs.`):m("warn","It is not connected.",`${p}\
 Its session keeps ${g}.`);let k=c.find(T=>T.kind==="denied"&&T.at_ms>=(o.connected_ms??0)-1e3&&!i.some(({filter:A})=>T.reason.startsWith(`${A}: `)));k?m("bad",Cc.test(k.reason)?"A subscription was re\
fused.":"The access rules have denied a subscription.",`${k.reason}.`):i.length===0&&m("warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&
m("bad",`The access rules deny it ${s}.`,`The reason: ${e.topic_denied}.`);for(let{filter:T,denied:A}of s?[]:i.filter(P=>P.denied).slice(0,3))m("bad",`The access rules deny it ${/[+#]/.test(T)?"all or\
 a part of ":""}${T}.`,`The reason: ${A}.`);for(let{filter:T,doubt:A}of i.filter(P=>P.doubt).slice(0,3))m("warn",`Its filter ${T} may be a mistake.`,`The reason: ${A?.replaceAll("`","")}.`);for(let T of e.
denied_publishes.slice(0,3))m("bad",`The sender ${T.client} may not publish to ${T.topic}.`,`It has last tried ${Nt(T.at_ms)}, and ${T.reason}.`);let x=t.nodes.filter(jt).map(T=>T.name);x.length>0&&m(
"warn","Some publishers may be on unreachable nodes.",`Messages from ${Dn(x)} arrive when the partition ends.`);let b=s?[s]:n,w=i.length>0&&i.length===o.subscriptions,S=i.filter(({filter:T,doubt:A})=>!A&&
!Cc.test(T)&&b?.every(P=>!Ps(T,P)));s&&w&&S.length===i.length&&m("bad",`None of its filters matches ${s}.`,"Letter case and each slash count.");let E=s?[]:S.filter(T=>!T.denied&&!T.filter.startsWith("\
$SYS"));r&&E.length>0&&m("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:T}of r?[]:E.slice(0,3)){let A=Tc(T,n??[]);o.queued+
o.inflight===0&&(A||S.length===i.length&&x.length===0)&&m("warn",`Its filter ${T} matches no topic in use.`,A?`The nearest one is ${A}. Letter case and each slash count.`:"Nothing that it matches is r\
etained, or was published while this page looked.")}return f.length===0&&!b&&m("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),f.length===0&&m("g\
ood","Nothing is in its way.",`It is connected, keeps up, and may read ${s||"what its filters match"}. No such publish was denied in the last ten minutes.`),f}var jl=50,Ac="";function Mc(){let[e,t]=H(Ac);Ac=e;let s=It(e),{data:n,error:r}=ge(Qe("search",{text:s,limit:jl}),5e3),o=c=>a("a",{href:ke("clients",c),children:c}),l=n?.clients.map(c=>[o(c.client),a(Kl,
{client:c}),c.username,c.address,a(st,{name:c.node}),Q(c.subscriptions),Q(c.queued+c.inflight)]),i=n?.away.map(([c,u])=>[o(c),a(ve,{tone:"bad",children:"node unreachable"}),void 0,void 0,a(st,{name:u})]);
return a(ee,{title:"Clients",children:[a(ye,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),a(ie,{text:r?.message}),n&&a(ce,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...i??[],...l??[]],empty:s?"No session matches.":"No client has a session."}),(n?.more||i?.length===jl)&&a(X,{children:["These are the first ",jl,". Type more t\
o find others."]}),s&&!n?.clients.some(c=>c.client===s)&&a(X,{children:["A client that is refused or gone has no session:"," ",a("a",{href:ke("clients",s),children:["see what is known of \u201C",s,"\u201D"]}),
"."]}),a(it,{missing:n?.missing})]})}function Kl({client:e}){return a(ve,{tone:e.connected?"good":"plain",children:e.connected?"connected":"offline"})}var Hd=2048,Ql=20,wo=e=>`clients/${encodeURIComponent(e)}`;function Rc({id:e}){let{overview:t}=xe(),[s,n]=H(""),r=It(s),{data:o,error:l,refresh:i}=ge(Qe(`${wo(e)}/diagnosis`,{topic:r})),{topics:c,isCounted:u,
gaps:p}=yo(o?.subscriptions.length?"#":null,!1);if(!o)return a(ee,{title:e,children:a(ie,{text:l?.message})});let{client:f}=o,m=(x,b,w)=>async()=>(await se(x,b,w),i(),"Done"),g=o.subscriptions.map(x=>[
a("code",{children:x.filter}),x.qos,x.denied?a(ve,{tone:"bad",children:/[+#]/.test(x.filter)?"denied, or in part":"denied"}):a(ve,{tone:"good",children:"allowed"})]),k=o.incidents.map(x=>[a("time",{children:Ts(
x.at_ms)}),a(J,{children:[a("b",{children:[x.kind,":"]})," ",x.reason]}),a(st,{name:x.node})]);return a(J,{children:[a(ee,{title:e,aside:a("div",{class:"row actions",children:[f&&a(Kl,{client:f}),a(pe,
{disabled:!f?.connected,run:m("DELETE",`${wo(e)}?scope=cluster&session=keep`),children:"Disconnect"}),a(pe,{disabled:!f,confirm:`End the session of ${e}? Its messages are dropped.`,run:m("DELETE",`${wo(
e)}?scope=cluster`),children:"End the session"}),a(pe,{confirm:`Ban ${e} on all nodes?`,run:m("POST","bans",{client:e}),children:"Ban"})]}),children:[f&&a(Jd,{client:f}),a("ul",{class:"verdicts",children:Ec(
o,t,r,u?[...c.keys()]:void 0,p.length>0).map(({tone:x,text:b,advice:w})=>a(is,{tone:x,text:b,children:w},b))}),a("div",{class:"question",children:a(ye,{label:"Should it get this topic?",value:s,set:n,
hint:"Type the topic that it is waiting for"})}),a(it,{missing:o.missing})]}),a("div",{class:"columns",children:[a("div",{class:"page",children:[a(ee,{title:"Subscriptions",children:[a(ce,{columns:["F\
ilter","QoS","Access"],rows:g,empty:"None is known."}),f&&f.subscriptions>g.length&&a(X,{children:["These are the first ",g.length," of ",Q(f.subscriptions),"."]})]}),a(ee,{title:"Latest disconnects a\
nd refusals",children:a(ce,{columns:["Time","Reason","Node"],rows:k,empty:"None lately."})})]}),a(ee,{title:"Backlog",aside:f&&a("small",{children:[Q(f.inflight)," sent, ",Q(f.queued)," queued"]}),children:a(
Pt,{needs:"may_see_payloads",children:o.away?a(X,{children:"Its node cannot be asked."}):a(Wd,{id:e,count:f?f.inflight+f.queued:0})})})]}),a(qd,{id:e})]})}function Jd({client:e}){return a(Fn,{of:[["No\
de",a(st,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&
Nt(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Re(1e3*e.session_expiry_secs):"while connected"],["Replica on",e.copy&&a(st,{name:e.copy})]]})}function Wd({id:e,count:t}){
let n=(ge(`${wo(e)}/messages`,3e3).data?.messages??[]).map(r=>[a("a",{href:ke("topics",r.topic),children:r.topic}),a(Kt,{...wt(r,Hd)}),r.age_ms===null?void 0:Re(r.age_ms)]);return a(J,{children:[a(ce,
{columns:["Topic","Payload","#Age"],rows:n,empty:"No message waits."}),n.length>0&&t>n.length&&a(X,{children:["These are the oldest ",n.length," of ",Q(t),"."]})]})}function qd({id:e}){let[t,s]=H([]),
[n,r]=H(!1),o=er(n||!xe().rights.may_see_payloads?null:{client:e,payload:at},c=>s(u=>[...c.filter(p=>p.event!=="found").reverse(),...u].slice(0,Ql))),l=c=>[c.topic,c.filters,c.reasons,c.details?.why].
flat().filter(Boolean).join(" "),i=t.map(c=>[a("time",{children:Ts(c.at_ms)}),a("b",{class:"word",children:[c.event.replace("_"," ")," ",c.packet]}),a(J,{children:[a("code",{children:l(c)})," ",c.payload&&
a(Kt,{...wt(c,at)},c.number)]})]);return a(ee,{title:"Live trace",aside:a(pe,{needs:"may_see_payloads",run:async()=>r(!n),children:n?"Go on":"Pause"}),children:a(Pt,{needs:"may_see_payloads",children:[
a(ie,{text:o}),a(ce,{columns:["Time","Event","Details"],rows:i,empty:"Nothing has happened yet."}),i.length===Ql&&a(X,{children:["These are the latest ",Ql,": ",a("code",{children:"rumormq trace"})," \
prints all."]})]})})}var Xd="uplot",Ud="u-hz",Gd="u-vt",Vd="u-title",jd="u-wrap",Kd="u-under",Qd="u-over",Yd="u-axis",As="u-off",Zd="u-select",eh="u-cursor-x",th="u-cursor-y",nh="u-cursor-pt",sh="u-legend",rh="u-live",oh="\
u-inline",lh="u-series",ih="u-marker",$c="u-label",ah="u-value",Nr="width",Or="height";var Lc="bottom",nr="left",Yl="right",mi="#000",Nc=mi+"0",Zl="mousemove",Oc="mousedown",ei="mouseup",Ic="mouseenter",Dc="mouseleave",Bc="dblclick",ch="resize",uh="scroll",Fc="change",Po="dppxchange",gi="\
--",cr=typeof window<"u",oi=cr?document:null,rr=cr?window:null,ph=cr?navigator:null,Ae,xo;function li(){let e=devicePixelRatio;Ae!=e&&(Ae=e,xo&&ai(Fc,xo,li),xo=matchMedia(`(min-resolution: ${Ae-.001}d\
ppx) and (max-resolution: ${Ae+.001}dppx)`),Ms(Fc,xo,li),rr.dispatchEvent(new CustomEvent(Po)))}function sn(e,t){if(t!=null){let s=e.classList;!s.contains(t)&&s.add(t)}}function ii(e,t){let s=e.classList;
s.contains(t)&&s.remove(t)}function Ge(e,t,s){e.style[t]=s+"px"}function Pn(e,t,s,n){let r=oi.createElement(e);return t!=null&&sn(r,t),s?.insertBefore(r,n),r}function hn(e,t){return Pn("div",e,t)}var zc=new WeakMap;
function zn(e,t,s,n,r){let o="translate("+t+"px,"+s+"px)",l=zc.get(e);o!=l&&(e.style.transform=o,zc.set(e,o),t<0||s<0||t>n||s>r?sn(e,As):ii(e,As))}var Hc=new WeakMap;function Jc(e,t,s){let n=t+s,r=Hc.
get(e);n!=r&&(Hc.set(e,n),e.style.background=t,e.style.borderColor=s)}var Wc=new WeakMap;function qc(e,t,s,n){let r=t+""+s,o=Wc.get(e);r!=o&&(Wc.set(e,r),e.style.height=s+"px",e.style.width=t+"px",e.style.
marginLeft=n?-t/2+"px":0,e.style.marginTop=n?-s/2+"px":0)}var bi={passive:!0},fh={...bi,capture:!0};function Ms(e,t,s,n){t.addEventListener(e,s,n?fh:bi)}function ai(e,t,s,n){t.removeEventListener(e,s,
bi)}cr&&li();function Cn(e,t,s,n){let r;s=s||0,n=n||t.length-1;let o=n<=2147483647;for(;n-s>1;)r=o?s+n>>1:rn((s+n)/2),t[r]<e?s=r:n=r;return e-t[s]<=t[n]-e?s:n}function _u(e){return(s,n,r)=>{let o=-1,l=-1;
for(let i=n;i<=r;i++)if(e(s[i])){o=i;break}for(let i=r;i>=n;i--)if(e(s[i])){l=i;break}return[o,l]}}var ku=e=>e!=null,yu=e=>e!=null&&e>0,Ao=_u(ku),dh=_u(yu);function hh(e,t,s,n=0,r=!1){let o=r?dh:Ao,l=r?
yu:ku;[t,s]=o(e,t,s);let i=e[t],c=e[t];if(t>-1)if(n==1)i=e[t],c=e[s];else if(n==-1)i=e[s],c=e[t];else for(let u=t;u<=s;u++){let p=e[u];l(p)&&(p<i?i=p:p>c&&(c=p))}return[i??De,c??-De]}function Mo(e,t,s,n){
let r=Gc(e),o=Gc(t);e==t&&(r==-1?(e*=s,t/=s):(e/=s,t*=s));let l=s==10?Kn:wu,i=r==1?rn:mn,c=o==1?mn:rn,u=i(l(ut(e))),p=c(l(ut(t))),f=or(s,u),m=or(s,p);return s==10&&(u<0&&(f=Be(f,-u)),p<0&&(m=Be(m,-p))),
n||s==2?(e=f*r,t=m*o):(e=Tu(e,f),t=Ro(t,m)),[e,t]}function _i(e,t,s,n){let r=Mo(e,t,s,n);return e==0&&(r[0]=0),t==0&&(r[1]=0),r}var ki=.1,Xc={mode:3,pad:ki},Dr={pad:0,soft:null,mode:0},mh={min:Dr,max:Dr};
function Co(e,t,s,n){return $o(s)?Uc(e,t,s):(Dr.pad=s,Dr.soft=n?0:null,Dr.mode=n?3:0,Uc(e,t,mh))}function Te(e,t){return e??t}function gh(e,t,s){for(t=Te(t,0),s=Te(s,e.length-1);t<=s;){if(e[t]!=null)return!0;
t++}return!1}function Uc(e,t,s){let n=s.min,r=s.max,o=Te(n.pad,0),l=Te(r.pad,0),i=Te(n.hard,-De),c=Te(r.hard,De),u=Te(n.soft,De),p=Te(r.soft,-De),f=Te(n.mode,0),m=Te(r.mode,0),g=t-e,k=Kn(g),x=qt(ut(e),
ut(t)),b=Kn(x),w=ut(b-k);(g<1e-24||w>10)&&(g=0,(e==0||t==0)&&(g=1e-24,f==2&&u!=De&&(o=0),m==2&&p!=-De&&(l=0)));let S=g||x||1e3,E=Kn(S),T=or(10,rn(E)),A=S*(g==0?e==0?.1:1:o),P=Be(Tu(e-A,T/10),24),O=e>=
u&&(f==1||f==3&&P<=u||f==2&&P>=u)?u:De,F=qt(i,P<O&&e>=O?O:En(O,P)),D=S*(g==0?t==0?.1:1:l),N=Be(Ro(t+D,T/10),24),M=t<=p&&(m==1||m==3&&N>=p||m==2&&N<=p)?p:-De,V=En(c,N>M&&t<=M?M:qt(M,N));return F==V&&F==
0&&(V=100),[F,V]}var bh=new Intl.NumberFormat(cr?ph.language:"en-US"),yi=e=>bh.format(e),on=Math,To=on.PI,ut=on.abs,rn=on.floor,ct=on.round,mn=on.ceil,En=on.min,qt=on.max,or=on.pow,Gc=on.sign,Kn=on.log10,
wu=on.log2,_h=(e,t=1)=>on.sinh(e)*t,ti=(e,t=1)=>on.asinh(e/t),De=1/0;function Vc(e){return(Kn((e^e>>31)-(e>>31))|0)+1}function ci(e,t,s){return En(qt(e,t),s)}function xu(e){return typeof e=="function"}
function be(e){return xu(e)?e:()=>e}var kh=()=>{},Su=e=>e,vu=(e,t)=>t,yh=e=>null,jc=e=>!0,Kc=(e,t)=>e==t,wh=/\.\d*?(?=9{6,}|0{6,})/gm,Rs=e=>{if(Cu(e)||us.has(e))return e;let t=`${e}`,s=t.match(wh);if(s==
null)return e;let n=s[0].length-1;if(t.indexOf("e-")!=-1){let[r,o]=t.split("e");return+`${Rs(r)}e${o}`}return Be(e,n)};function Cs(e,t){return Rs(Be(Rs(e/t))*t)}function Ro(e,t){return Rs(mn(Rs(e/t))*
t)}function Tu(e,t){return Rs(rn(Rs(e/t))*t)}function Be(e,t=0){if(Cu(e))return e;let s=10**t,n=e*s*(1+Number.EPSILON);return ct(n)/s}var us=new Map;function Pu(e){return((""+e).split(".")[1]||"").length}
function Fr(e,t,s,n){let r=[],o=n.map(Pu);for(let l=t;l<s;l++){let i=ut(l),c=Be(or(e,l),i);for(let u=0;u<n.length;u++){let p=e==10?+`${n[u]}e${l}`:n[u]*c,f=(l>=0?0:i)+(l>=o[u]?0:o[u]),m=e==10?p:Be(p,f);
r.push(m),us.set(m,f)}}return r}var Br={},wi=[],lr=[null,null],cs=Array.isArray,Cu=Number.isInteger,xh=e=>e===void 0;function Qc(e){return typeof e=="string"}function $o(e){let t=!1;if(e!=null){let s=e.
constructor;t=s==null||s==Object}return t}function Sh(e){return e!=null&&typeof e=="object"}var vh=Object.getPrototypeOf(Uint8Array),Eu="__proto__";function ir(e,t=$o){let s;if(cs(e)){let n=e.find(r=>r!=
null);if(cs(n)||t(n)){s=Array(e.length);for(let r=0;r<e.length;r++)s[r]=ir(e[r],t)}else s=e.slice()}else if(e instanceof vh)s=e.slice();else if(t(e)){s={};for(let n in e)n!=Eu&&(s[n]=ir(e[n],t))}else s=
e;return s}function lt(e){let t=arguments;for(let s=1;s<t.length;s++){let n=t[s];for(let r in n)r!=Eu&&($o(e[r])?lt(e[r],ir(n[r])):e[r]=ir(n[r]))}return e}var Th=0,Ph=1,Ch=2;function Eh(e,t,s){for(let n=0,
r,o=-1;n<t.length;n++){let l=t[n];if(l>o){for(r=l-1;r>=0&&e[r]==null;)e[r--]=null;for(r=l+1;r<s&&e[r]==null;)e[o=r++]=null}}}function Ah(e,t){if($h(e)){let l=e[0].slice();for(let i=1;i<e.length;i++)l.
push(...e[i].slice(1));return Lh(l[0])||(l=Rh(l)),l}let s=new Set;for(let l=0;l<e.length;l++){let c=e[l][0],u=c.length;for(let p=0;p<u;p++)s.add(c[p])}let n=[Array.from(s).sort((l,i)=>l-i)],r=n[0].length,
o=new Map;for(let l=0;l<r;l++)o.set(n[0][l],l);for(let l=0;l<e.length;l++){let i=e[l],c=i[0];for(let u=1;u<i.length;u++){let p=i[u],f=Array(r).fill(void 0),m=t?t[l][u]:Ph,g=[];for(let k=0;k<p.length;k++){
let x=p[k],b=o.get(c[k]);x===null?m!=Th&&(f[b]=x,m==Ch&&g.push(b)):f[b]=x}Eh(f,g,r),n.push(f)}}return n}var Mh=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function Rh(e){let t=e[0],
s=t.length,n=Array(s);for(let o=0;o<n.length;o++)n[o]=o;n.sort((o,l)=>t[o]-t[l]);let r=[];for(let o=0;o<e.length;o++){let l=e[o],i=Array(s);for(let c=0;c<s;c++)i[c]=l[n[c]];r.push(i)}return r}function $h(e){
let t=e[0][0],s=t.length;for(let n=1;n<e.length;n++){let r=e[n][0];if(r.length!=s)return!1;if(r!=t){for(let o=0;o<s;o++)if(r[o]!=t[o])return!1}}return!0}function Lh(e,t=100){let s=e.length;if(s<=1)return!0;
let n=0,r=s-1;for(;n<=r&&e[n]==null;)n++;for(;r>=n&&e[r]==null;)r--;if(r<=n)return!0;let o=qt(1,rn((r-n+1)/t));for(let l=e[n],i=n+o;i<=r;i+=o){let c=e[i];if(c!=null){if(c<=l)return!1;l=c}}return!0}var Au=[
"January","February","March","April","May","June","July","August","September","October","November","December"],Mu=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function Ru(e){
return e.slice(0,3)}var Nh=Mu.map(Ru),Oh=Au.map(Ru),Ih={MMMM:Au,MMM:Oh,WWWW:Mu,WWW:Nh};function Lr(e){return(e<10?"0":"")+e}function Dh(e){return(e<10?"00":e<100?"0":"")+e}var Bh={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Lr(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Lr(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Lr(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Lr(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Lr(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>Dh(e.getMilliseconds())};function xi(e,t){t=t||Ih;let s=[],n=/\{([a-z]+)\}|[^{]+/gi,
r;for(;r=n.exec(e);)s.push(r[0][0]=="{"?Bh[r[1]]:r[0]);return o=>{let l="";for(let i=0;i<s.length;i++)l+=typeof s[i]=="string"?s[i]:s[i](o,t);return l}}var Fh=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function zh(e,t){let s;return t=="UTC"||t=="Etc/UTC"?s=new Date(+e+e.getTimezoneOffset()*6e4):t==Fh?s=e:(s=new Date(e.toLocaleString("en-US",{timeZone:t})),s.setMilliseconds(e.getMilliseconds())),
s}var $u=e=>e%1==0,Eo=[1,2,2.5,5],Hh=Fr(10,-32,0,Eo),Lu=Fr(10,0,32,Eo),Jh=Lu.filter($u),Es=Hh.concat(Lu),Si=`
`,Nu="{YYYY}",Yc=Si+Nu,Ou="{M}/{D}",Ir=Si+Ou,So=Ir+"/{YY}",Iu="{aa}",Wh="{h}:{mm}",sr=Wh+Iu,Zc=Si+sr,eu=":{ss}",Me=null;function Du(e){let t=e*1e3,s=t*60,n=s*60,r=n*24,o=r*30,l=r*365,c=(e==1?Fr(10,0,3,
Eo).filter($u):Fr(10,-3,0,Eo)).concat([t,t*5,t*10,t*15,t*30,s,s*5,s*10,s*15,s*30,n,n*2,n*3,n*4,n*6,n*8,n*12,r,r*2,r*3,r*4,r*5,r*6,r*7,r*8,r*9,r*10,r*15,o,o*2,o*3,o*4,o*6,l,l*2,l*5,l*10,l*25,l*50,l*100]),
u=[[l,Nu,Me,Me,Me,Me,Me,Me,1],[r*28,"{MMM}",Yc,Me,Me,Me,Me,Me,1],[r,Ou,Yc,Me,Me,Me,Me,Me,1],[n,"{h}"+Iu,So,Me,Ir,Me,Me,Me,1],[s,sr,So,Me,Ir,Me,Me,Me,1],[t,eu,So+" "+sr,Me,Ir+" "+sr,Me,Zc,Me,1],[e,eu+"\
.{fff}",So+" "+sr,Me,Ir+" "+sr,Me,Zc,Me,1]];function p(f){return(m,g,k,x,b,w)=>{let S=[],E=b>=l,T=b>=o&&b<l,A=f(k),P=Be(A*e,3),O=ni(A.getFullYear(),E?0:A.getMonth(),T||E?1:A.getDate()),F=Be(O*e,3);if(T||
E){let D=T?b/o:0,N=E?b/l:0,M=P==F?P:Be(ni(O.getFullYear()+N,O.getMonth()+D,1)*e,3),V=new Date(ct(M/e)),$=V.getFullYear(),z=V.getMonth();for(let U=0;M<=x;U++){let re=ni($+N*U,z+D*U,1),B=re-f(Be(re*e,3));
M=Be((+re+B)*e,3),M<=x&&S.push(M)}}else{let D=b>=r?r:b,N=rn(k)-rn(P),M=F+N+Ro(P-F,D);S.push(M);let V=f(M),$=V.getHours()+V.getMinutes()/s+V.getSeconds()/n,z=b/n,U=m.axes[g]._space,re=w/U;for(;M=Be(M+b,
e==1?0:3),!(M>x);)if(z>1){let B=rn(Be($+z,6))%24,he=f(M).getHours()-B;he>1&&(he=-1),M-=he*n,$=($+z)%24;let ue=S[S.length-1];Be((M-ue)/b,3)*re>=.7&&S.push(M)}else S.push(M)}return S}}return[c,u,p]}var[
qh,Xh,Uh]=Du(1),[Gh,Vh,jh]=Du(.001);Fr(2,-53,53,[1]);function tu(e,t){return e.map(s=>s.map((n,r)=>r==0||r==8||n==null?n:t(r==1||s[8]==0?n:s[1]+n)))}function nu(e,t){return(s,n,r,o,l)=>{let i=t.find(k=>l>=
k[0])||t[t.length-1],c,u,p,f,m,g;return n.map(k=>{let x=e(k),b=x.getFullYear(),w=x.getMonth(),S=x.getDate(),E=x.getHours(),T=x.getMinutes(),A=x.getSeconds(),P=b!=c&&i[2]||w!=u&&i[3]||S!=p&&i[4]||E!=f&&
i[5]||T!=m&&i[6]||A!=g&&i[7]||i[1];return c=b,u=w,p=S,f=E,m=T,g=A,P(x)})}}function Kh(e,t){let s=xi(t);return(n,r,o,l,i)=>r.map(c=>s(e(c)))}function ni(e,t,s){return new Date(e,t,s)}function su(e,t){return t(
e)}var Qh="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function ru(e,t){return(s,n,r,o)=>o==null?gi:t(e(n))}function Yh(e,t){let s=e.series[t];return s.width?s.stroke(e,t):s.points.width?s.points.stroke(e,t):null}
function Zh(e,t){return e.series[t].fill(e,t)}var em={show:!0,live:!0,isolate:!1,mount:kh,markers:{show:!0,width:2,stroke:Yh,fill:Zh,dash:"solid"},idx:null,idxs:null,values:[]};function tm(e,t){let s=e.
cursor.points,n=hn(),r=s.size(e,t);Ge(n,Nr,r),Ge(n,Or,r);let o=r/-2;Ge(n,"marginLeft",o),Ge(n,"marginTop",o);let l=s.width(e,t,r);return l&&Ge(n,"borderWidth",l),n}function nm(e,t){let s=e.series[t].points;
return s._fill||s._stroke}function sm(e,t){let s=e.series[t].points;return s._stroke||s._fill}function rm(e,t){return e.series[t].points.size}var si=[0,0];function om(e,t,s){return si[0]=t,si[1]=s,si}
function vo(e,t,s,n=!0){return r=>{r.button==0&&(!n||r.target==t)&&s(r)}}function ri(e,t,s,n=!0){return r=>{(!n||r.target==t)&&s(r)}}var lm={show:!0,x:!0,y:!0,lock:!1,move:om,points:{one:!1,show:tm,size:rm,
width:0,stroke:sm,fill:nm},bind:{mousedown:vo,mouseup:vo,click:vo,dblclick:vo,mousemove:ri,mouseleave:ri,mouseenter:ri},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),t.
stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,s,n,r)=>n-r,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},Bu={show:!0,stroke:"\
rgba(0,0,0,0.07)",width:2},vi=lt({},Bu,{filter:vu}),Fu=lt({},vi,{size:10}),zu=lt({},Bu,{show:!1}),Ti='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-seri\
f, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',Hu="bold "+Ti,Ju=1.5,ou={show:!0,scale:"x",stroke:mi,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:Hu,
side:2,grid:vi,ticks:Fu,border:zu,font:Ti,lineGap:Ju,rotate:0},im="Value",am="Time",lu={show:!0,scale:"x",auto:!1,sorted:1,min:De,max:-De,idxs:[]};function cm(e,t,s,n,r){return t.map(o=>o==null?"":yi(
o))}function um(e,t,s,n,r,o,l){let i=[],c=us.get(r)||0;s=l?s:Be(Ro(s,r),c);for(let u=s;u<=n;u=Be(u+r,c))i.push(Object.is(u,-0)?0:u);return i}function ui(e,t,s,n,r,o,l){let i=[],c=e.scales[e.axes[t].scale].
log,u=c==10?Kn:wu,p=rn(u(s));r=or(c,p),c==10&&(r=Es[Cn(r,Es)]);let f=s,m=r*c;c==10&&(m=Es[Cn(m,Es)]);do i.push(f),f=f+r,c==10&&!us.has(f)&&(f=Be(f,us.get(r))),f>=m&&(r=f,m=r*c,c==10&&(m=Es[Cn(m,Es)]));while(f<=
n);return i}function pm(e,t,s,n,r,o,l){let c=e.scales[e.axes[t].scale].asinh,u=n>c?ui(e,t,qt(c,s),n,r):[c],p=n>=0&&s<=0?[0]:[];return(s<-c?ui(e,t,qt(c,-n),-s,r):[c]).reverse().map(m=>-m).concat(p,u)}var Wu=/./,
fm=/[12357]/,dm=/[125]/,iu=/1/,pi=(e,t,s,n)=>e.map((r,o)=>t==4&&r==0||o%n==0&&s.test(r.toExponential()[r<0?1:0])?r:null);function hm(e,t,s,n,r){let o=e.axes[s],l=o.scale,i=e.scales[l],c=e.valToPos,u=o.
_space,p=c(10,l),f=c(9,l)-p>=u?Wu:c(7,l)-p>=u?fm:c(5,l)-p>=u?dm:iu;if(f==iu){let m=ut(c(1,l)-p);if(m<u)return pi(t.slice().reverse(),i.distr,f,mn(u/m)).reverse()}return pi(t,i.distr,f,1)}function mm(e,t,s,n,r){
let o=e.axes[s],l=o.scale,i=o._space,c=e.valToPos,u=ut(c(1,l)-c(2,l));return u<i?pi(t.slice().reverse(),3,Wu,mn(i/u)).reverse():t}function gm(e,t,s,n){return n==null?gi:t==null?"":yi(t)}var au={show:!0,
scale:"y",stroke:mi,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:Hu,side:3,grid:vi,ticks:Fu,border:zu,font:Ti,lineGap:Ju,rotate:0};function bm(e,t){let s=3+(e||1)*2;return Be(s*t,
3)}function _m(e,t){let{scale:s,idxs:n}=e.series[0],r=e._data[0],o=e.valToPos(r[n[0]],s,!0),l=e.valToPos(r[n[1]],s,!0),i=ut(l-o),c=e.series[t],u=i/(c.points.space*Ae);return n[1]-n[0]<=u}var cu={scale:null,
auto:!0,sorted:0,min:De,max:-De},qu=(e,t,s,n,r)=>r,uu={show:!0,auto:!0,sorted:0,gaps:qu,alpha:1,facets:[lt({},cu,{scale:"x"}),lt({},cu,{scale:"y"})]},pu={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:qu,alpha:1,points:{show:_m,filter:null},values:null,min:De,max:-De,idxs:[],path:null,clip:null};function km(e,t,s,n,r){return s/10}var Xu={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},ym=lt({},Xu,{time:!1,ori:1}),fu={};function Uu(e,t){let s=fu[e];return s||(s={key:e,plots:[],sub(n){s.plots.push(n)},unsub(n){s.plots=s.plots.filter(r=>r!=n)},pub(n,r,o,l,i,c,u){for(let p=0;p<
s.plots.length;p++)s.plots[p]!=r&&s.plots[p].pub(n,r,o,l,i,c,u)}},e!=null&&(fu[e]=s)),s}var ar=1,fi=2;function $s(e,t,s){let n=e.mode,r=e.series[t],o=n==2?e._data[t]:e._data,l=e.scales,i=e.bbox,c=o[0],
u=n==2?o[1]:o[t],p=n==2?l[r.facets[0].scale]:l[e.series[0].scale],f=n==2?l[r.facets[1].scale]:l[r.scale],m=i.left,g=i.top,k=i.width,x=i.height,b=e.valToPosH,w=e.valToPosV;return p.ori==0?s(r,c,u,p,f,b,
w,m,g,k,x,No,ur,Io,Vu,Ku):s(r,c,u,p,f,w,b,g,m,x,k,Oo,pr,Ei,ju,Qu)}function Pi(e,t){let s=0,n=0,r=Te(e.bands,wi);for(let o=0;o<r.length;o++){let l=r[o];l.series[0]==t?s=l.dir:l.series[1]==t&&(l.dir==1?
n|=1:n|=2)}return[s,n==1?-1:n==2?1:n==3?2:0]}function wm(e,t,s,n,r){let o=e.mode,l=e.series[t],i=o==2?l.facets[1].scale:l.scale,c=e.scales[i];return r==-1?c.min:r==1?c.max:c.distr==3?c.dir==1?c.min:c.
max:0}function Qn(e,t,s,n,r,o){return $s(e,t,(l,i,c,u,p,f,m,g,k,x,b)=>{let w=l.pxRound,S=u.dir*(u.ori==0?1:-1),E=u.ori==0?ur:pr,T,A;S==1?(T=s,A=n):(T=n,A=s);let P=w(f(i[T],u,x,g)),O=w(m(c[T],p,b,k)),F=w(
f(i[A],u,x,g)),D=w(m(o==1?p.max:p.min,p,b,k)),N=new Path2D(r);return E(N,F,D),E(N,P,D),E(N,P,O),N})}function Lo(e,t,s,n,r,o){let l=null;if(e.length>0){l=new Path2D;let i=t==0?Io:Ei,c=s;for(let f=0;f<e.
length;f++){let m=e[f];if(m[1]>m[0]){let g=m[0]-c;g>0&&i(l,c,n,g,n+o),c=m[1]}}let u=s+r-c,p=10;u>0&&i(l,c,n-p/2,u,n+o+p)}return l}function xm(e,t,s){let n=e[e.length-1];n&&n[0]==t?n[1]=s:e.push([t,s])}
function Ci(e,t,s,n,r,o,l){let i=[],c=e.length;for(let u=r==1?s:n;u>=s&&u<=n;u+=r)if(t[u]===null){let f=u,m=u;if(r==1)for(;++u<=n&&t[u]===null;)m=u;else for(;--u>=s&&t[u]===null;)m=u;let g=o(e[f]),k=m==
f?g:o(e[m]),x=f-r;g=l<=0&&x>=0&&x<c?o(e[x]):g;let w=m+r;k=l>=0&&w>=0&&w<c?o(e[w]):k,k>=g&&i.push([g,k])}return i}function du(e){return e==0?Su:e==1?ct:t=>Cs(t,e)}function Gu(e){let t=e==0?No:Oo,s=e==0?
(r,o,l,i,c,u)=>{r.arcTo(o,l,i,c,u)}:(r,o,l,i,c,u)=>{r.arcTo(l,o,c,i,u)},n=e==0?(r,o,l,i,c)=>{r.rect(o,l,i,c)}:(r,o,l,i,c)=>{r.rect(l,o,c,i)};return(r,o,l,i,c,u=0,p=0)=>{u==0&&p==0?n(r,o,l,i,c):(u=En(u,
i/2,c/2),p=En(p,i/2,c/2),t(r,o+u,l),s(r,o+i,l,o+i,l+c,u),s(r,o+i,l+c,o,l+c,p),s(r,o,l+c,o,l,p),s(r,o,l,o+i,l,u),r.closePath())}}var No=(e,t,s)=>{e.moveTo(t,s)},Oo=(e,t,s)=>{e.moveTo(s,t)},ur=(e,t,s)=>{
e.lineTo(t,s)},pr=(e,t,s)=>{e.lineTo(s,t)},Io=Gu(0),Ei=Gu(1),Vu=(e,t,s,n,r,o)=>{e.arc(t,s,n,r,o)},ju=(e,t,s,n,r,o)=>{e.arc(s,t,n,r,o)},Ku=(e,t,s,n,r,o,l)=>{e.bezierCurveTo(t,s,n,r,o,l)},Qu=(e,t,s,n,r,o,l)=>{
e.bezierCurveTo(s,t,r,n,l,o)};function Yu(e){return(t,s,n,r,o)=>$s(t,s,(l,i,c,u,p,f,m,g,k,x,b)=>{let{pxRound:w,points:S}=l,E,T;u.ori==0?(E=No,T=Vu):(E=Oo,T=ju);let A=Be(S.width*Ae,3),P=(S.size-S.width)/
2*Ae,O=Be(P*2,3),F=new Path2D,D=new Path2D,{left:N,top:M,width:V,height:$}=t.bbox;Io(D,N-O,M-O,V+O*2,$+O*2);let z=U=>{if(c[U]!=null){let re=w(f(i[U],u,x,g)),B=w(m(c[U],p,b,k));E(F,re+P,B),T(F,re,B,P,0,
To*2)}};if(o)o.forEach(z);else for(let U=n;U<=r;U++)z(U);return{stroke:A>0?F:null,fill:F,clip:D,flags:ar|fi}})}function Zu(e){return(t,s,n,r,o,l)=>{n!=r&&(o!=n&&l!=n&&e(t,s,n),o!=r&&l!=r&&e(t,s,r),e(t,
s,l))}}var Sm=Zu(ur),vm=Zu(pr);function ep(e){let t=Te(e?.alignGaps,0);return(s,n,r,o)=>$s(s,n,(l,i,c,u,p,f,m,g,k,x,b)=>{[r,o]=Ao(c,r,o);let w=l.pxRound,S=$=>w(f($,u,x,g)),E=$=>w(m($,p,b,k)),T,A;u.ori==
0?(T=ur,A=Sm):(T=pr,A=vm);let P=u.dir*(u.ori==0?1:-1),O={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ar},F=O.stroke,D=!1;if(o-r>=x*4){let $=K=>s.posToVal(K,u.key,!0),z=null,U=null,
re,B,Je,oe=S(i[P==1?r:o]),he=S(i[r]),ue=S(i[o]),fe=$(P==1?he+1:ue-1);for(let K=P==1?r:o;K>=r&&K<=o;K+=P){let ze=i[K],Ie=(P==1?ze<fe:ze>fe)?oe:S(ze),we=c[K];Ie==oe?we!=null?(B=we,z==null?(T(F,Ie,E(B)),
re=z=U=B):B<z?z=B:B>U&&(U=B)):we===null&&(D=!0):(z!=null&&A(F,oe,E(z),E(U),E(re),E(B)),we!=null?(B=we,T(F,Ie,E(B)),z=U=re=B):(z=U=null,we===null&&(D=!0)),oe=Ie,fe=$(oe+P))}z!=null&&z!=U&&Je!=oe&&A(F,oe,
E(z),E(U),E(re),E(B))}else for(let $=P==1?r:o;$>=r&&$<=o;$+=P){let z=c[$];z===null?D=!0:z!=null&&T(F,S(i[$]),E(z))}let[M,V]=Pi(s,n);if(l.fill!=null||M!=0){let $=O.fill=new Path2D(F),z=l.fillTo(s,n,l.min,
l.max,M),U=E(z),re=S(i[r]),B=S(i[o]);P==-1&&([B,re]=[re,B]),T($,B,U),T($,re,U)}if(!l.spanGaps){let $=[];D&&$.push(...Ci(i,c,r,o,P,S,t)),O.gaps=$=l.gaps(s,n,r,o,$),O.clip=Lo($,u.ori,g,k,x,b)}return V!=
0&&(O.band=V==2?[Qn(s,n,r,o,F,-1),Qn(s,n,r,o,F,1)]:Qn(s,n,r,o,F,V)),O})}function Tm(e){let t=Te(e.align,1),s=Te(e.ascDesc,!1),n=Te(e.alignGaps,0),r=Te(e.extend,!1);return(o,l,i,c)=>$s(o,l,(u,p,f,m,g,k,x,b,w,S,E)=>{
[i,c]=Ao(f,i,c);let T=u.pxRound,{left:A,width:P}=o.bbox,O=he=>T(k(he,m,S,b)),F=he=>T(x(he,g,E,w)),D=m.ori==0?ur:pr,N={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:ar},M=N.stroke,V=m.
dir*(m.ori==0?1:-1),$=F(f[V==1?i:c]),z=O(p[V==1?i:c]),U=z,re=z;r&&t==-1&&(re=A,D(M,re,$)),D(M,z,$);for(let he=V==1?i:c;he>=i&&he<=c;he+=V){let ue=f[he];if(ue==null)continue;let fe=O(p[he]),K=F(ue);t==
1?D(M,fe,$):D(M,U,K),D(M,fe,K),$=K,U=fe}let B=U;r&&t==1&&(B=A+P,D(M,B,$));let[Je,oe]=Pi(o,l);if(u.fill!=null||Je!=0){let he=N.fill=new Path2D(M),ue=u.fillTo(o,l,u.min,u.max,Je),fe=F(ue);D(he,B,fe),D(he,
re,fe)}if(!u.spanGaps){let he=[];he.push(...Ci(p,f,i,c,V,O,n));let ue=u.width*Ae/2,fe=s||t==1?ue:-ue,K=s||t==-1?-ue:ue;he.forEach(ze=>{ze[0]+=fe,ze[1]+=K}),N.gaps=he=u.gaps(o,l,i,c,he),N.clip=Lo(he,m.
ori,b,w,S,E)}return oe!=0&&(N.band=oe==2?[Qn(o,l,i,c,M,-1),Qn(o,l,i,c,M,1)]:Qn(o,l,i,c,M,oe)),N})}function hu(e,t,s,n,r,o,l=De){if(e.length>1){let i=null;for(let c=0,u=1/0;c<e.length;c++)if(t[c]!==void 0){
if(i!=null){let p=ut(e[c]-e[i]);p<u&&(u=p,l=ut(s(e[c],n,r,o)-s(e[i],n,r,o)))}i=c}}return l}function Pm(e){e=e||Br;let t=Te(e.size,[.6,De,1]),s=e.align||0,n=e.gap||0,r=e.radius;r=r==null?[0,0]:typeof r==
"number"?[r,0]:r;let o=be(r),l=1-t[0],i=Te(t[1],De),c=Te(t[2],1),u=Te(e.disp,Br),p=Te(e.each,g=>{}),{fill:f,stroke:m}=u;return(g,k,x,b)=>$s(g,k,(w,S,E,T,A,P,O,F,D,N,M)=>{let V=w.pxRound,$=s,z=n*Ae,U=i*
Ae,re=c*Ae,B,Je;T.ori==0?[B,Je]=o(g,k):[Je,B]=o(g,k);let oe=T.dir*(T.ori==0?1:-1),he=T.ori==0?Io:Ei,ue=T.ori==0?p:(W,de,Pe,Ke,Le,At,Ze)=>{p(W,de,Pe,Le,Ke,Ze,At)},fe=Te(g.bands,wi).find(W=>W.series[0]==
k),K=fe!=null?fe.dir:0,ze=w.fillTo(g,k,w.min,w.max,K),pt=V(O(ze,A,M,D)),Ie,we,Yt,rt=N,te=V(w.width*Ae),xt=!1,je=null,Bt=null,bn=null,_n=null;f!=null&&(te==0||m!=null)&&(xt=!0,je=f.values(g,k,x,b),Bt=new Map,
new Set(je).forEach(W=>{W!=null&&Bt.set(W,new Path2D)}),te>0&&(bn=m.values(g,k,x,b),_n=new Map,new Set(bn).forEach(W=>{W!=null&&_n.set(W,new Path2D)})));let{x0:kn,size:Wn}=u;if(kn!=null&&Wn!=null){$=1,
S=kn.values(g,k,x,b),kn.unit==2&&(S=S.map(Pe=>g.posToVal(F+Pe*N,T.key,!0)));let W=Wn.values(g,k,x,b);Wn.unit==2?we=W[0]*N:we=P(W[0],T,N,F)-P(0,T,N,F),rt=hu(S,E,P,T,N,F,rt),Yt=rt-we+z}else rt=hu(S,E,P,
T,N,F,rt),Yt=rt*l+z,we=rt-Yt;Yt<1&&(Yt=0),te>=we/2&&(te=0),Yt<5&&(V=Su);let an=Yt>0,Ut=rt-Yt-(an?te:0);we=V(ci(Ut,re,U)),Ie=($==0?we/2:$==oe?0:we)-$*oe*(($==0?z/2:0)+(an?te/2:0));let $e={stroke:null,fill:null,
clip:null,band:null,gaps:null,flags:0},Gt=xt?null:new Path2D,Zt=null;if(fe!=null)Zt=g.data[fe.series[1]];else{let{y0:W,y1:de}=u;W!=null&&de!=null&&(E=de.values(g,k,x,b),Zt=W.values(g,k,x,b))}let qn=B*
we,le=Je*we;for(let W=oe==1?x:b;W>=x&&W<=b;W+=oe){let de=E[W];if(de==null)continue;if(Zt!=null){let St=Zt[W]??0;if(de-St==0)continue;pt=O(St,A,M,D)}let Pe=T.distr!=2||u!=null?S[W]:W,Ke=P(Pe,T,N,F),Le=O(
Te(de,ze),A,M,D),At=V(Ke-Ie),Ze=V(qt(Le,pt)),Ne=V(En(Le,pt)),et=Ze-Ne;if(de!=null){let St=de<0?le:qn,Mt=de<0?qn:le;xt?(te>0&&bn[W]!=null&&he(_n.get(bn[W]),At,Ne+rn(te/2),we,qt(0,et-te),St,Mt),je[W]!=null&&
he(Bt.get(je[W]),At,Ne+rn(te/2),we,qt(0,et-te),St,Mt)):he(Gt,At,Ne+rn(te/2),we,qt(0,et-te),St,Mt),ue(g,k,W,At-te/2,Ne,we+te,et)}}return te>0?$e.stroke=xt?_n:Gt:xt||($e._fill=w.width==0?w._fill:w._stroke??
w._fill,$e.width=0),$e.fill=xt?Bt:Gt,$e})}function Cm(e,t){let s=Te(t?.alignGaps,0);return(n,r,o,l)=>$s(n,r,(i,c,u,p,f,m,g,k,x,b,w)=>{[o,l]=Ao(u,o,l);let S=i.pxRound,E=B=>S(m(B,p,b,k)),T=B=>S(g(B,f,w,
x)),A,P,O;p.ori==0?(A=No,O=ur,P=Ku):(A=Oo,O=pr,P=Qu);let F=p.dir*(p.ori==0?1:-1),D=E(c[F==1?o:l]),N=D,M=[],V=[];for(let B=F==1?o:l;B>=o&&B<=l;B+=F)if(u[B]!=null){let oe=c[B],he=E(oe);M.push(N=he),V.push(
T(u[B]))}let $={stroke:e(M,V,A,O,P,S),fill:null,clip:null,band:null,gaps:null,flags:ar},z=$.stroke,[U,re]=Pi(n,r);if(i.fill!=null||U!=0){let B=$.fill=new Path2D(z),Je=i.fillTo(n,r,i.min,i.max,U),oe=T(
Je);O(B,N,oe),O(B,D,oe)}if(!i.spanGaps){let B=[];B.push(...Ci(c,u,o,l,F,E,s)),$.gaps=B=i.gaps(n,r,o,l,B),$.clip=Lo(B,p.ori,k,x,b,w)}return re!=0&&($.band=re==2?[Qn(n,r,o,l,z,-1),Qn(n,r,o,l,z,1)]:Qn(n,
r,o,l,z,re)),$})}function Em(e){return Cm(Am,e)}function Am(e,t,s,n,r,o){let l=e.length;if(l<2)return null;let i=new Path2D;if(s(i,e[0],t[0]),l==2)n(i,e[1],t[1]);else{let c=Array(l),u=Array(l-1),p=Array(
l-1),f=Array(l-1);for(let m=0;m<l-1;m++)p[m]=t[m+1]-t[m],f[m]=e[m+1]-e[m],u[m]=p[m]/f[m];c[0]=u[0];for(let m=1;m<l-1;m++)u[m]===0||u[m-1]===0||u[m-1]>0!=u[m]>0?c[m]=0:(c[m]=3*(f[m-1]+f[m])/((2*f[m]+f[m-
1])/u[m-1]+(f[m]+2*f[m-1])/u[m]),isFinite(c[m])||(c[m]=0));c[l-1]=u[l-2];for(let m=0;m<l-1;m++)r(i,e[m]+f[m]/3,t[m]+c[m]*f[m]/3,e[m+1]-f[m]/3,t[m+1]-c[m+1]*f[m]/3,e[m+1],t[m+1])}return i}var di=new Set;
function mu(){for(let e of di)e.syncRect(!0)}cr&&(Ms(ch,rr,mu),Ms(uh,rr,mu,!0),Ms(Po,rr,()=>{Ct.pxRatio=Ae}));var Mm=ep(),Rm=Yu();function gu(e,t,s,n){return(n?[e[0],e[1]].concat(e.slice(2)):[e[0]].concat(
e.slice(1))).map((o,l)=>hi(o,l,t,s))}function $m(e,t){return e.map((s,n)=>n==0?{}:lt({},t,s))}function hi(e,t,s,n){return lt({},t==0?s:n,e)}function tp(e,t,s){return t==null?lr:[t,s]}var Lm=tp;function Nm(e,t,s){
return t==null?lr:Co(t,s,ki,!0)}function np(e,t,s,n){return t==null?lr:Mo(t,s,e.scales[n].log,!1)}var Om=np;function sp(e,t,s,n){return t==null?lr:_i(t,s,e.scales[n].log,!1)}var Im=sp;function Dm(e,t,s,n,r){
let o=qt(Vc(e),Vc(t)),l=t-e,i=Cn(r/n*l,s);do{let c=s[i],u=n*c/l;if(u>=r&&o+(c<5?us.get(c):0)<=17)return[c,u]}while(++i<s.length);return[0,0]}function bu(e){let t,s;return e=e.replace(/(\d+)px/,(n,r)=>(t=
ct((s=+r)*Ae))+"px"),[e,t,s]}function Bm(e){e.show&&[e.font,e.labelFont].forEach(t=>{let s=Be(t[2]*Ae,1);t[0]=t[0].replace(/[0-9.]+px/,s+"px"),t[1]=s})}function Ct(e,t,s){let n={mode:Te(e.mode,1)},r=n.
mode;function o(d,h,_,y){let v=h.valToPct(d);return y+_*(h.dir==-1?1-v:v)}function l(d,h,_,y){let v=h.valToPct(d);return y+_*(h.dir==-1?v:1-v)}function i(d,h,_,y){return h.ori==0?o(d,h,_,y):l(d,h,_,y)}
n.valToPosH=o,n.valToPosV=l;let c=!1;n.status=0;let u=n.root=hn(Xd);if(e.id!=null&&(u.id=e.id),sn(u,e.class),e.title){let d=hn(Vd,u);d.textContent=e.title}let p=Pn("canvas"),f=n.ctx=p.getContext("2d"),
m=hn(jd,u);Ms("click",m,d=>{d.target===k&&(We!=Vs||Ve!=js)&&Tt.click(n,d)},!0);let g=n.under=hn(Kd,m);m.appendChild(p);let k=n.over=hn(Qd,m);e=ir(e);let x=+Te(e.pxAlign,1),b=du(x);(e.plugins||[]).forEach(
d=>{d.opts&&(e=d.opts(n,e)||e)});let w=e.ms||.001,S=n.series=r==1?gu(e.series||[],lu,pu,!1):$m(e.series||[null],uu),E=n.axes=gu(e.axes||[],ou,au,!0),T=n.scales={},A=n.bands=e.bands||[];A.forEach(d=>{d.
fill=be(d.fill||null),d.dir=Te(d.dir,-1)});let P=r==2?S[1].facets[0].scale:S[0].scale,O={axes:ld,series:td},F=(e.drawOrder||["axes","series"]).map(d=>O[d]);function D(d){let h=d.distr==3?_=>Kn(_>0?_:d.
clamp(n,_,d.min,d.max,d.key)):d.distr==4?_=>ti(_,d.asinh):d.distr==100?_=>d.fwd(_):_=>_;return _=>{let y=h(_),{_min:v,_max:C}=d,R=C-v;return(y-v)/R}}function N(d){let h=T[d];if(h==null){let _=(e.scales||
Br)[d]||Br;if(_.from!=null){N(_.from);let y=lt({},T[_.from],_,{key:d});y.valToPct=D(y),T[d]=y}else{h=T[d]=lt({},d==P?Xu:ym,_),h.key=d;let y=h.time,v=h.range,C=cs(v);if((d!=P||r==2&&!y)&&(C&&(v[0]==null||
v[1]==null)&&(v={min:v[0]==null?Xc:{mode:1,hard:v[0],soft:v[0]},max:v[1]==null?Xc:{mode:1,hard:v[1],soft:v[1]}},C=!1),!C&&$o(v))){let R=v;v=(L,I,q)=>I==null?lr:Co(I,q,R)}h.range=be(v||(y?Lm:d==P?h.distr==
3?Om:h.distr==4?Im:tp:h.distr==3?np:h.distr==4?sp:Nm)),h.auto=be(C?!1:h.auto),h.clamp=be(h.clamp||km),h._min=h._max=null,h.valToPct=D(h)}}}N("x"),N("y"),r==1&&S.forEach(d=>{N(d.scale)}),E.forEach(d=>{
N(d.scale)});for(let d in e.scales)N(d);let M=T[P],V=M.distr,$,z;M.ori==0?(sn(u,Ud),$=o,z=l):(sn(u,Gd),$=l,z=o);let U={};for(let d in T){let h=T[d];(h.min!=null||h.max!=null)&&(U[d]={min:h.min,max:h.max},
h.min=h.max=null)}let re=e.tzDate||(d=>new Date(ct(d/w))),B=e.fmtDate||xi,Je=w==1?Uh(re):jh(re),oe=nu(re,tu(w==1?Xh:Vh,B)),he=ru(re,su(Qh,B)),ue=[],fe=n.legend=lt({},em,e.legend),K=n.cursor=lt({},lm,{
drag:{y:r==2}},e.cursor),ze=fe.show,pt=K.show,Ie=fe.markers;fe.idxs=ue,Ie.width=be(Ie.width),Ie.dash=be(Ie.dash),Ie.stroke=be(Ie.stroke),Ie.fill=be(Ie.fill);let we,Yt,rt,te=[],xt=[],je,Bt=!1,bn={};if(fe.
live){let d=S[1]?S[1].values:null;Bt=d!=null,je=Bt?d(n,1,0):{_:0};for(let h in je)bn[h]=gi}if(ze)if(we=Pn("table",sh,u),rt=Pn("tbody",null,we),fe.mount(n,we),Bt){Yt=Pn("thead",null,we,rt);let d=Pn("tr",
null,Yt);Pn("th",null,d);for(var _n in je)Pn("th",$c,d).textContent=_n}else sn(we,oh),fe.live&&sn(we,rh);let kn={show:!0},Wn={show:!1};function an(d,h){if(h==0&&(Bt||!fe.live||r==2))return lr;let _=[],
y=Pn("tr",lh,rt,rt.childNodes[h]);sn(y,d.class),d.show||sn(y,As);let v=Pn("th",null,y);if(Ie.show){let L=hn(ih,v);if(h>0){let I=Ie.width(n,h);I&&(L.style.border=I+"px "+Ie.dash(n,h)+" "+Ie.stroke(n,h)),
L.style.background=Ie.fill(n,h)}}let C=hn($c,v);d.label instanceof HTMLElement?C.appendChild(d.label):C.textContent=d.label,h>0&&(Ie.show||(C.style.color=d.width>0?Ie.stroke(n,h):Ie.fill(n,h)),$e("cli\
ck",v,L=>{if(K._lock)return;gs(L);let I=S.indexOf(d);if((L.ctrlKey||L.metaKey)!=fe.isolate){let q=S.some((G,j)=>j>0&&j!=I&&G.show);S.forEach((G,j)=>{j>0&&Rn(j,q?j==I?kn:Wn:kn,!0,ot.setSeries)})}else Rn(
I,{show:!d.show},!0,ot.setSeries)},!1),Fs&&$e(Ic,v,L=>{K._lock||(gs(L),Rn(S.indexOf(d),Qs,!0,ot.setSeries))},!1));for(var R in je){let L=Pn("td",ah,y);L.textContent="--",_.push(L)}return[y,_]}let Ut=new Map;
function $e(d,h,_,y=!0){let v=Ut.get(h)||{},C=K.bind[d](n,h,_,y);C&&(Ms(d,h,v[d]=C),Ut.set(h,v))}function Gt(d,h,_){let y=Ut.get(h)||{};for(let v in y)(d==null||v==d)&&(ai(v,h,y[v]),delete y[v]);d==null&&
Ut.delete(h)}let Zt=0,qn=0,le=0,W=0,de=0,Pe=0,Ke=de,Le=Pe,At=le,Ze=W,Ne=0,et=0,St=0,Mt=0;n.bbox={};let Xn=!1,Rt=!1,Bs=!1,ms=!1,Qr=!1,cn=!1;function dl(d,h,_){(_||d!=n.width||h!=n.height)&&da(d,h),qs(!1),
Bs=!0,Rt=!0,Xs()}function da(d,h){n.width=Zt=le=d,n.height=qn=W=h,de=Pe=0,Vf(),jf();let _=n.bbox;Ne=_.left=Cs(de*Ae,.5),et=_.top=Cs(Pe*Ae,.5),St=_.width=Cs(le*Ae,.5),Mt=_.height=Cs(W*Ae,.5)}let Xf=3;function Uf(){
let d=!1,h=0;for(;!d;){h++;let _=rd(h),y=od(h);d=h==Xf||_&&y,d||(da(n.width,n.height),Rt=!0)}}function Gf({width:d,height:h}){dl(d,h)}n.setSize=Gf;function Vf(){let d=!1,h=!1,_=!1,y=!1;E.forEach((v,C)=>{
if(v.show&&v._show){let{side:R,_size:L}=v,I=R%2,q=v.label!=null?v.labelSize:0,G=L+q;G>0&&(I?(le-=G,R==3?(de+=G,y=!0):_=!0):(W-=G,R==0?(Pe+=G,d=!0):h=!0))}}),bs[0]=d,bs[1]=_,bs[2]=h,bs[3]=y,le-=ts[1]+ts[3],
de+=ts[3],W-=ts[2]+ts[0],Pe+=ts[0]}function jf(){let d=de+le,h=Pe+W,_=de,y=Pe;function v(C,R){switch(C){case 1:return d+=R,d-R;case 2:return h+=R,h-R;case 3:return _-=R,_+R;case 0:return y-=R,y+R}}E.forEach(
(C,R)=>{if(C.show&&C._show){let L=C.side;C._pos=v(L,C._size),C.label!=null&&(C._lpos=v(L,C.labelSize))}})}if(K.dataIdx==null){let d=K.hover,h=d.skip=new Set(d.skip??[]);h.add(void 0);let _=d.prox=be(d.
prox),y=d.bias??=0;K.dataIdx=(v,C,R,L)=>{if(C==0)return R;let I=R,q=_(v,C,R,L)??De,G=q>=0&&q<De,j=M.ori==0?le:W,ae=K.left,Ce=t[0],Se=t[C];if(h.has(Se[R])){I=null;let me=null,ne=null,Z;if(y==0||y==-1)for(Z=
R;me==null&&Z-- >0;)h.has(Se[Z])||(me=Z);if(y==0||y==1)for(Z=R;ne==null&&Z++<Se.length;)h.has(Se[Z])||(ne=Z);if(me!=null||ne!=null)if(G){let Xe=me==null?-1/0:$(Ce[me],M,j,0),tt=ne==null?1/0:$(Ce[ne],M,
j,0),bt=ae-Xe,Oe=tt-ae;bt<=Oe?bt<=q&&(I=me):Oe<=q&&(I=ne)}else I=ne==null?me:me==null?ne:R-me<=ne-R?me:ne}else G&&ut(ae-$(Ce[R],M,j,0))>q&&(I=null);return I}}let gs=d=>{K.event=d};K.idxs=ue,K._lock=!1;
let $t=K.points;$t.show=be($t.show),$t.size=be($t.size),$t.stroke=be($t.stroke),$t.width=be($t.width),$t.fill=be($t.fill);let Mn=n.focus=lt({},e.focus||{alpha:.3},K.focus),Fs=Mn.prox>=0,zs=Fs&&$t.one,
un=[],Hs=[],Js=[];function ha(d,h){let _=$t.show(n,h);if(_ instanceof HTMLElement)return sn(_,nh),sn(_,d.class),zn(_,-10,-10,le,W),k.insertBefore(_,un[h]),_}function ma(d,h){if(r==1||h>0){let _=r==1&&
T[d.scale].time,y=d.value;d.value=_?Qc(y)?ru(re,su(y,B)):y||he:y||gm,d.label=d.label||(_?am:im)}if(zs||h>0){d.width=d.width==null?1:d.width,d.paths=d.paths||Mm||yh,d.fillTo=be(d.fillTo||wm),d.pxAlign=
+Te(d.pxAlign,x),d.pxRound=du(d.pxAlign),d.stroke=be(d.stroke||null),d.fill=be(d.fill||null),d._stroke=d._fill=d._paths=d._focus=null;let _=bm(qt(1,d.width),1),y=d.points=lt({},{size:_,width:qt(1,_*.2),
stroke:d.stroke,space:_*2,paths:Rm,_stroke:null,_fill:null},d.points);y.show=be(y.show),y.filter=be(y.filter),y.fill=be(y.fill),y.stroke=be(y.stroke),y.paths=be(y.paths),y.pxAlign=d.pxAlign}if(ze){let _=an(
d,h);te.splice(h,0,_[0]),xt.splice(h,0,_[1]),fe.values.push(null)}if(pt){ue.splice(h,0,null);let _=null;zs?h==0&&(_=ha(d,h)):h>0&&(_=ha(d,h)),un.splice(h,0,_),Hs.splice(h,0,0),Js.splice(h,0,0)}gt("add\
Series",h)}function Kf(d,h){h=h??S.length,d=r==1?hi(d,h,lu,pu):hi(d,h,{},uu),S.splice(h,0,d),ma(S[h],h)}n.addSeries=Kf;function Qf(d){if(S.splice(d,1),ze){fe.values.splice(d,1),xt.splice(d,1);let h=te.
splice(d,1)[0];Gt(null,h.firstChild),h.remove()}pt&&(ue.splice(d,1),un.splice(d,1)[0].remove(),Hs.splice(d,1),Js.splice(d,1)),gt("delSeries",d)}n.delSeries=Qf;let bs=[!1,!1,!1,!1];function Yf(d,h){if(d.
_show=d.show,d.show){let _=d.side%2,y=T[d.scale];y==null&&(d.scale=_?S[1].scale:P,y=T[d.scale]);let v=y.time;d.size=be(d.size),d.space=be(d.space),d.rotate=be(d.rotate),cs(d.incrs)&&d.incrs.forEach(R=>{
!us.has(R)&&us.set(R,Pu(R))}),d.incrs=be(d.incrs||(y.distr==2?Jh:v?w==1?qh:Gh:Es)),d.splits=be(d.splits||(v&&y.distr==1?Je:y.distr==3?ui:y.distr==4?pm:um)),d.stroke=be(d.stroke),d.grid.stroke=be(d.grid.
stroke),d.ticks.stroke=be(d.ticks.stroke),d.border.stroke=be(d.border.stroke);let C=d.values;d.values=cs(C)&&!cs(C[0])?be(C):v?cs(C)?nu(re,tu(C,B)):Qc(C)?Kh(re,C):C||oe:C||cm,d.filter=be(d.filter||(y.
distr>=3&&y.log==10?hm:y.distr==3&&y.log==2?mm:vu)),d.font=bu(d.font),d.labelFont=bu(d.labelFont),d._size=d.size(n,null,h,0),d._space=d._rotate=d._incrs=d._found=d._splits=d._values=null,d._size>0&&(bs[h]=
!0,d._el=hn(Yd,m))}}function yr(d,h,_,y){let[v,C,R,L]=_,I=h%2,q=0;return I==0&&(L||C)&&(q=h==0&&!v||h==2&&!R?ct(ou.size/3):0),I==1&&(v||R)&&(q=h==1&&!C||h==3&&!L?ct(au.size/2):0),q}let ga=n.padding=(e.
padding||[yr,yr,yr,yr]).map(d=>be(Te(d,yr))),ts=n._padding=ga.map((d,h)=>d(n,h,bs,0)),vt,ft=null,dt=null,Yr=r==1?S[0].idxs:null,yn=null,wr=!1;function ba(d,h){if(t=d??[],n.data=n._data=t,r==2){vt=0;for(let _=1;_<
S.length;_++)vt+=t[_][0].length}else{t.length==0&&(n.data=n._data=t=[[]]),yn=t[0],vt=yn.length;let _=t;if(V==2){_=t.slice();let y=_[0]=Array(vt);for(let v=0;v<vt;v++)y[v]=v}n._data=t=_}if(qs(!0),gt("s\
etData"),V==2&&(Bs=!0),h!==!1){let _=M;_.auto(n,wr)?hl():ss(P,_.min,_.max),ms=ms||K.left>=0,cn=!0,Xs()}}n.setData=ba;function hl(){wr=!0;let d,h;r==1&&(vt>0?(ft=Yr[0]=0,dt=Yr[1]=vt-1,d=t[0][ft],h=t[0][dt],
V==2?(d=ft,h=dt):d==h&&(V==3?[d,h]=Mo(d,d,M.log,!1):V==4?[d,h]=_i(d,d,M.log,!1):M.time?h=d+ct(86400/w):[d,h]=Co(d,h,ki,!0))):(ft=Yr[0]=d=null,dt=Yr[1]=h=null)),ss(P,d,h)}let Zr,Ws,ml,gl,bl,_l,kl,yl,wl,
Vt;function _a(d,h,_,y,v,C){d??=Nc,_??=wi,y??="butt",v??=Nc,C??="round",d!=Zr&&(f.strokeStyle=Zr=d),v!=Ws&&(f.fillStyle=Ws=v),h!=ml&&(f.lineWidth=ml=h),C!=bl&&(f.lineJoin=bl=C),y!=_l&&(f.lineCap=_l=y),
_!=gl&&f.setLineDash(gl=_)}function ka(d,h,_,y){h!=Ws&&(f.fillStyle=Ws=h),d!=kl&&(f.font=kl=d),_!=yl&&(f.textAlign=yl=_),y!=wl&&(f.textBaseline=wl=y)}function xl(d,h,_,y,v=0){if(y.length>0&&d.auto(n,wr)&&
(h==null||h.min==null)){let C=Te(ft,0),R=Te(dt,y.length-1),L=_.min==null?hh(y,C,R,v,d.distr==3):[_.min,_.max];d.min=En(d.min,_.min=L[0]),d.max=qt(d.max,_.max=L[1])}}let ya={min:null,max:null};function Zf(){
for(let y in T){let v=T[y];U[y]==null&&(v.min==null||U[P]!=null&&v.auto(n,wr))&&(U[y]=ya)}for(let y in T){let v=T[y];U[y]==null&&v.from!=null&&U[v.from]!=null&&(U[y]=ya)}U[P]!=null&&qs(!0);let d={};for(let y in U){
let v=U[y];if(v!=null){let C=d[y]=ir(T[y],Sh);if(v.min!=null)lt(C,v);else if(y!=P||r==2)if(vt==0&&C.from==null){let R=C.range(n,null,null,y);C.min=R[0],C.max=R[1]}else C.min=De,C.max=-De}}if(vt>0){S.forEach(
(y,v)=>{if(r==1){let C=y.scale,R=U[C];if(R==null)return;let L=d[C];if(v==0){let I=L.range(n,L.min,L.max,C);L.min=I[0],L.max=I[1],ft=Cn(L.min,t[0]),dt=Cn(L.max,t[0]),dt-ft>1&&(t[0][ft]<L.min&&ft++,t[0][dt]>
L.max&&dt--),y.min=yn[ft],y.max=yn[dt]}else y.show&&y.auto&&xl(L,R,y,t[v],y.sorted);y.idxs[0]=ft,y.idxs[1]=dt}else if(v>0&&y.show&&y.auto){let[C,R]=y.facets,L=C.scale,I=R.scale,[q,G]=t[v],j=d[L],ae=d[I];
j!=null&&xl(j,U[L],C,q,C.sorted),ae!=null&&xl(ae,U[I],R,G,R.sorted),y.min=R.min,y.max=R.max}});for(let y in d){let v=d[y],C=U[y];if(v.from==null&&(C==null||C.min==null)){let R=v.range(n,v.min==De?null:
v.min,v.max==-De?null:v.max,y);v.min=R[0],v.max=R[1]}}}for(let y in d){let v=d[y];if(v.from!=null){let C=d[v.from];if(C.min==null)v.min=v.max=null;else{let R=v.range(n,C.min,C.max,y);v.min=R[0],v.max=
R[1]}}}let h={},_=!1;for(let y in d){let v=d[y],C=T[y];if(C.min!=v.min||C.max!=v.max){C.min=v.min,C.max=v.max;let R=C.distr;C._min=R==3?Kn(C.min):R==4?ti(C.min,C.asinh):R==100?C.fwd(C.min):C.min,C._max=
R==3?Kn(C.max):R==4?ti(C.max,C.asinh):R==100?C.fwd(C.max):C.max,h[y]=_=!0}}if(_){S.forEach((y,v)=>{r==2?v>0&&h.y&&(y._paths=null):h[y.scale]&&(y._paths=null)});for(let y in h)Bs=!0,gt("setScale",y);pt&&
K.left>=0&&(ms=cn=!0)}for(let y in U)U[y]=null}function ed(d){let h=ci(ft-1,0,vt-1),_=ci(dt+1,0,vt-1);for(;d[h]==null&&h>0;)h--;for(;d[_]==null&&_<vt-1;)_++;return[h,_]}function td(){if(vt>0){let d=S.
some(h=>h._focus)&&Vt!=Mn.alpha;d&&(f.globalAlpha=Vt=Mn.alpha),S.forEach((h,_)=>{if(_>0&&h.show&&(wa(_,!1),wa(_,!0),h._paths==null)){let y=Vt;Vt!=h.alpha&&(f.globalAlpha=Vt=h.alpha);let v=r==2?[0,t[_][0].
length-1]:ed(t[_]);h._paths=h.paths(n,_,v[0],v[1]),Vt!=y&&(f.globalAlpha=Vt=y)}}),S.forEach((h,_)=>{if(_>0&&h.show){let y=Vt;Vt!=h.alpha&&(f.globalAlpha=Vt=h.alpha),h._paths!=null&&xa(_,!1);{let v=h._paths!=
null?h._paths.gaps:null,C=h.points.show(n,_,ft,dt,v),R=h.points.filter(n,_,C,v);(C||R)&&(h.points._paths=h.points.paths(n,_,ft,dt,R),xa(_,!0))}Vt!=y&&(f.globalAlpha=Vt=y),gt("drawSeries",_)}}),d&&(f.globalAlpha=
Vt=1)}}function wa(d,h){let _=h?S[d].points:S[d];_._stroke=_.stroke(n,d),_._fill=_.fill(n,d)}function xa(d,h){let _=h?S[d].points:S[d],{stroke:y,fill:v,clip:C,flags:R,_stroke:L=_._stroke,_fill:I=_._fill,
_width:q=_.width}=_._paths;q=Be(q*Ae,3);let G=null,j=q%2/2;h&&I==null&&(I=q>0?"#fff":L);let ae=_.pxAlign==1&&j>0;if(ae&&f.translate(j,j),!h){let Ce=Ne-q/2,Se=et-q/2,me=St+q,ne=Mt+q;G=new Path2D,G.rect(
Ce,Se,me,ne)}h?Sl(L,q,_.dash,_.cap,I,y,v,R,C):nd(d,L,q,_.dash,_.cap,I,y,v,R,G,C),ae&&f.translate(-j,-j)}function nd(d,h,_,y,v,C,R,L,I,q,G){let j=!1;I!=0&&A.forEach((ae,Ce)=>{if(ae.series[0]==d){let Se=S[ae.
series[1]],me=t[ae.series[1]],ne=(Se._paths||Br).band;cs(ne)&&(ne=ae.dir==1?ne[0]:ne[1]);let Z,Xe=null;Se.show&&ne&&gh(me,ft,dt)?(Xe=ae.fill(n,Ce)||C,Z=Se._paths.clip):ne=null,Sl(h,_,y,v,Xe,R,L,I,q,G,
Z,ne),j=!0}}),j||Sl(h,_,y,v,C,R,L,I,q,G)}let Sa=ar|fi;function Sl(d,h,_,y,v,C,R,L,I,q,G,j){_a(d,h,_,y,v),(I||q||j)&&(f.save(),I&&f.clip(I),q&&f.clip(q)),j?(L&Sa)==Sa?(f.clip(j),G&&f.clip(G),to(v,R),eo(
d,C,h)):L&fi?(to(v,R),f.clip(j),eo(d,C,h)):L&ar&&(f.save(),f.clip(j),G&&f.clip(G),to(v,R),f.restore(),eo(d,C,h)):(to(v,R),eo(d,C,h)),(I||q||j)&&f.restore()}function eo(d,h,_){_>0&&(h instanceof Map?h.
forEach((y,v)=>{f.strokeStyle=Zr=v,f.stroke(y)}):h!=null&&d&&f.stroke(h))}function to(d,h){h instanceof Map?h.forEach((_,y)=>{f.fillStyle=Ws=y,f.fill(_)}):h!=null&&d&&f.fill(h)}function sd(d,h,_,y){let v=E[d],
C;if(y<=0)C=[0,0];else{let R=v._space=v.space(n,d,h,_,y),L=v._incrs=v.incrs(n,d,h,_,y,R);C=Dm(h,_,L,y,R)}return v._found=C}function vl(d,h,_,y,v,C,R,L,I,q){let G=R%2/2;x==1&&f.translate(G,G),_a(L,R,I,
q,L),f.beginPath();let j,ae,Ce,Se,me=v+(y==0||y==3?-C:C);_==0?(ae=v,Se=me):(j=v,Ce=me);for(let ne=0;ne<d.length;ne++)h[ne]!=null&&(_==0?j=Ce=d[ne]:ae=Se=d[ne],f.moveTo(j,ae),f.lineTo(Ce,Se));f.stroke(),
x==1&&f.translate(-G,-G)}function rd(d){let h=!0;return E.forEach((_,y)=>{if(!_.show)return;let v=T[_.scale];if(v.min==null){_._show&&(h=!1,_._show=!1,qs(!1));return}else _._show||(h=!1,_._show=!0,qs(
!1));let C=_.side,R=C%2,{min:L,max:I}=v,[q,G]=sd(y,L,I,R==0?le:W);if(G==0)return;let j=v.distr==2,ae=_._splits=_.splits(n,y,L,I,q,G,j),Ce=v.distr==2?ae.map(Z=>yn[Z]):ae,Se=v.distr==2?yn[ae[1]]-yn[ae[0]]:
q,me=_._values=_.values(n,_.filter(n,Ce,y,G,Se),y,G,Se);_._rotate=C==2?_.rotate(n,me,y,G):0;let ne=_._size;_._size=mn(_.size(n,me,y,d)),ne!=null&&_._size!=ne&&(h=!1)}),h}function od(d){let h=!0;return ga.
forEach((_,y)=>{let v=_(n,y,bs,d);v!=ts[y]&&(h=!1),ts[y]=v}),h}function ld(){for(let d=0;d<E.length;d++){let h=E[d];if(!h.show||!h._show)continue;let _=h.side,y=_%2,v,C,R=h.stroke(n,d),L=_==0||_==3?-1:
1,[I,q]=h._found;if(h.label!=null){let zt=h.labelGap*L,nn=ct((h._lpos+zt)*Ae);ka(h.labelFont[0],R,"center",_==2?"top":Lc),f.save(),y==1?(v=C=0,f.translate(nn,ct(et+Mt/2)),f.rotate((_==3?-To:To)/2)):(v=
ct(Ne+St/2),C=nn);let ys=xu(h.label)?h.label(n,d,I,q):h.label;f.fillText(ys,v,C),f.restore()}if(q==0)continue;let G=T[h.scale],j=y==0?St:Mt,ae=y==0?Ne:et,Ce=h._splits,Se=G.distr==2?Ce.map(zt=>yn[zt]):
Ce,me=G.distr==2?yn[Ce[1]]-yn[Ce[0]]:I,ne=h.ticks,Z=h.border,Xe=ne.show?ne.size:0,tt=ct(Xe*Ae),bt=ct((h.alignTo==2?h._size-Xe-h.gap:h.gap)*Ae),Oe=h._rotate*-To/180,nt=b(h._pos*Ae),en=(tt+bt)*L,Ft=nt+en;
C=y==0?Ft:0,v=y==1?Ft:0;let pn=h.font[0],wn=h.align==1?nr:h.align==2?Yl:Oe>0?nr:Oe<0?Yl:y==0?"center":_==3?Yl:nr,Ln=Oe||y==1?"middle":_==2?"top":Lc;ka(pn,R,wn,Ln);let tn=h.font[1]*h.lineGap,fn=Ce.map(
zt=>b(i(zt,G,j,ae))),xn=h._values;for(let zt=0;zt<xn.length;zt++){let nn=xn[zt];if(nn!=null){y==0?v=fn[zt]:C=fn[zt],nn=""+nn;let ys=nn.indexOf(`
`)==-1?[nn]:nn.split(/\n/gm);for(let Ht=0;Ht<ys.length;Ht++){let Ja=ys[Ht];Oe?(f.save(),f.translate(v,C+Ht*tn),f.rotate(Oe),f.fillText(Ja,0,0),f.restore()):f.fillText(Ja,v,C+Ht*tn)}}}ne.show&&vl(fn,ne.
filter(n,Se,d,q,me),y,_,nt,tt,Be(ne.width*Ae,3),ne.stroke(n,d),ne.dash,ne.cap);let Nn=h.grid;Nn.show&&vl(fn,Nn.filter(n,Se,d,q,me),y,y==0?2:1,y==0?et:Ne,y==0?Mt:St,Be(Nn.width*Ae,3),Nn.stroke(n,d),Nn.
dash,Nn.cap),Z.show&&vl([nt],[1],y==0?1:0,y==0?1:2,y==1?et:Ne,y==1?Mt:St,Be(Z.width*Ae,3),Z.stroke(n,d),Z.dash,Z.cap)}gt("drawAxes")}function qs(d){S.forEach((h,_)=>{_>0&&(h._paths=null,d&&(r==1?(h.min=
null,h.max=null):h.facets.forEach(y=>{y.min=null,y.max=null})))})}let no=!1,Tl=!1,xr=[];function id(){Tl=!1;for(let d=0;d<xr.length;d++)gt(...xr[d]);xr.length=0}function Xs(){no||(Mh(va),no=!0)}function ad(d,h=!1){
no=!0,Tl=h,d(n),va(),h&&xr.length>0&&queueMicrotask(id)}n.batch=ad;function va(){if(Xn&&(Zf(),Xn=!1),Bs&&(Uf(),Bs=!1),Rt){if(Ge(g,nr,de),Ge(g,"top",Pe),Ge(g,Nr,le),Ge(g,Or,W),Ge(k,nr,de),Ge(k,"top",Pe),
Ge(k,Nr,le),Ge(k,Or,W),Ge(m,Nr,Zt),Ge(m,Or,qn),p.width=ct(Zt*Ae),p.height=ct(qn*Ae),E.forEach(({_el:d,_show:h,_size:_,_pos:y,side:v})=>{if(d!=null)if(h){let C=v===3||v===0?_:0,R=v%2==1;Ge(d,R?"left":"\
top",y-C),Ge(d,R?"width":"height",_),Ge(d,R?"top":"left",R?Pe:de),Ge(d,R?"height":"width",R?W:le),ii(d,As)}else sn(d,As)}),Zr=Ws=ml=bl=_l=kl=yl=wl=gl=null,Vt=1,Tr(!0),de!=Ke||Pe!=Le||le!=At||W!=Ze){qs(
!1);let d=le/At,h=W/Ze;if(pt&&!ms&&K.left>=0){K.left*=d,K.top*=h,Us&&zn(Us,ct(K.left),0,le,W),Gs&&zn(Gs,0,ct(K.top),le,W);for(let _=0;_<un.length;_++){let y=un[_];y!=null&&(Hs[_]*=d,Js[_]*=h,zn(y,mn(Hs[_]),
mn(Js[_]),le,W))}}if(qe.show&&!Qr&&qe.left>=0&&qe.width>0){qe.left*=d,qe.width*=d,qe.top*=h,qe.height*=h;for(let _ in Rl)Ge(Ks,_,qe[_])}Ke=de,Le=Pe,At=le,Ze=W}gt("setSize"),Rt=!1}Zt>0&&qn>0&&(f.clearRect(
0,0,p.width,p.height),gt("drawClear"),F.forEach(d=>d()),gt("draw")),qe.show&&Qr&&(so(qe),Qr=!1),pt&&ms&&(ks(null,!0,!1),ms=!1),fe.show&&fe.live&&cn&&(Al(),cn=!1),c||(c=!0,n.status=1,gt("ready")),wr=!1,
no=!1}n.redraw=(d,h)=>{Bs=h||!1,d!==!1?ss(P,M.min,M.max):Xs()};function Pl(d,h){let _=T[d];if(_.from==null){if(vt==0){let y=_.range(n,h.min,h.max,d);h.min=y[0],h.max=y[1]}if(h.min>h.max){let y=h.min;h.
min=h.max,h.max=y}if(vt>1&&h.min!=null&&h.max!=null&&h.max-h.min<1e-16)return;d==P&&_.distr==2&&vt>0&&(h.min=Cn(h.min,t[0]),h.max=Cn(h.max,t[0]),h.min==h.max&&h.max++),U[d]=h,Xn=!0,Xs()}}n.setScale=Pl;
let Cl,El,Us,Gs,Ta,Pa,Vs,js,Ca,Ea,We,Ve,ns=!1,Tt=K.drag,ht=Tt.x,mt=Tt.y;pt&&(K.x&&(Cl=hn(eh,k)),K.y&&(El=hn(th,k)),M.ori==0?(Us=Cl,Gs=El):(Us=El,Gs=Cl),We=K.left,Ve=K.top);let qe=n.select=lt({show:!0,
over:!0,left:0,width:0,top:0,height:0},e.select),Ks=qe.show?hn(Zd,qe.over?k:g):null;function so(d,h){if(qe.show){for(let _ in d)qe[_]=d[_],_ in Rl&&Ge(Ks,_,d[_]);h!==!1&&gt("setSelect")}}n.setSelect=so;
function cd(d){if(S[d].show)ze&&ii(te[d],As);else if(ze&&sn(te[d],As),pt){let _=zs?un[0]:un[d];_!=null&&zn(_,-10,-10,le,W)}}function ss(d,h,_){Pl(d,{min:h,max:_})}function Rn(d,h,_,y){h.focus!=null&&hd(
d),h.show!=null&&S.forEach((v,C)=>{C>0&&(d==C||d==null)&&(v.show=h.show,cd(C),r==2?(ss(v.facets[0].scale,null,null),ss(v.facets[1].scale,null,null)):ss(v.scale,null,null),Xs())}),_!==!1&&gt("setSeries",
d,h),y&&Pr("setSeries",n,d,h)}n.setSeries=Rn;function ud(d,h){lt(A[d],h)}function pd(d,h){d.fill=be(d.fill||null),d.dir=Te(d.dir,-1),h=h??A.length,A.splice(h,0,d)}function fd(d){d==null?A.length=0:A.splice(
d,1)}n.addBand=pd,n.setBand=ud,n.delBand=fd;function dd(d,h){S[d].alpha=h,pt&&un[d]!=null&&(un[d].style.opacity=h),ze&&te[d]&&(te[d].style.opacity=h)}let Un,rs,_s,Qs={focus:!0};function hd(d){if(d!=_s){
let h=d==null,_=Mn.alpha!=1;S.forEach((y,v)=>{if(r==1||v>0){let C=h||v==0||v==d;y._focus=h?null:C,_&&dd(v,C?1:Mn.alpha)}}),_s=d,_&&Xs()}}ze&&Fs&&$e(Dc,we,d=>{K._lock||(gs(d),_s!=null&&Rn(null,Qs,!0,ot.
setSeries))});function $n(d,h,_){let y=T[h];_&&(d=d/Ae-(y.ori==1?Pe:de));let v=le;y.ori==1&&(v=W,d=v-d),y.dir==-1&&(d=v-d);let C=y._min,R=y._max,L=d/v,I=C+(R-C)*L,q=y.distr;return q==3?or(10,I):q==4?_h(
I,y.asinh):q==100?y.bwd(I):I}function md(d,h){let _=$n(d,P,h);return Cn(_,t[0],ft,dt)}n.valToIdx=d=>Cn(d,t[0]),n.posToIdx=md,n.posToVal=$n,n.valToPos=(d,h,_)=>T[h].ori==0?o(d,T[h],_?St:le,_?Ne:0):l(d,
T[h],_?Mt:W,_?et:0),n.setCursor=(d,h,_)=>{We=d.left,Ve=d.top,ks(null,h,_)};function Aa(d,h){Ge(Ks,nr,qe.left=d),Ge(Ks,Nr,qe.width=h)}function Ma(d,h){Ge(Ks,"top",qe.top=d),Ge(Ks,Or,qe.height=h)}let Sr=M.
ori==0?Aa:Ma,vr=M.ori==1?Aa:Ma;function gd(){if(ze&&fe.live)for(let d=r==2?1:0;d<S.length;d++){if(d==0&&Bt)continue;let h=fe.values[d],_=0;for(let y in h)xt[d][_++].firstChild.nodeValue=h[y]}}function Al(d,h){
if(d!=null&&(d.idxs?d.idxs.forEach((_,y)=>{ue[y]=_}):xh(d.idx)||ue.fill(d.idx),fe.idx=ue[0]),ze&&fe.live){for(let _=0;_<S.length;_++)(_>0||r==1&&!Bt)&&bd(_,ue[_]);gd()}cn=!1,h!==!1&&gt("setLegend")}n.
setLegend=Al;function bd(d,h){let _=S[d],y=d==0&&V==2?yn:t[d],v;Bt?v=_.values(n,d,h)??bn:(v=_.value(n,h==null?null:y[h],d,h),v=v==null?bn:{_:v}),fe.values[d]=v}function ks(d,h,_){Ca=We,Ea=Ve,[We,Ve]=K.
move(n,We,Ve),K.left=We,K.top=Ve,pt&&(Us&&zn(Us,ct(We),0,le,W),Gs&&zn(Gs,0,ct(Ve),le,W));let y,v=ft>dt;Un=De,rs=null;let C=M.ori==0?le:W,R=M.ori==1?le:W;if(We<0||vt==0||v){y=K.idx=null;for(let L=0;L<S.
length;L++){let I=un[L];I!=null&&zn(I,-10,-10,le,W)}Fs&&Rn(null,Qs,!0,d==null&&ot.setSeries),fe.live&&(ue.fill(y),cn=!0)}else{let L,I,q;r==1&&(L=M.ori==0?We:Ve,I=$n(L,P),y=K.idx=Cn(I,t[0],ft,dt),q=$(t[0][y],
M,C,0));let G=-10,j=-10,ae=0,Ce=0,Se=!0,me="",ne="";for(let Z=r==2?1:0;Z<S.length;Z++){let Xe=S[Z],tt=ue[Z],bt=tt==null?null:r==1?t[Z][tt]:t[Z][1][tt],Oe=K.dataIdx(n,Z,y,I),nt=Oe==null?null:r==1?t[Z][Oe]:
t[Z][1][Oe];if(cn=cn||nt!=bt||Oe!=tt,ue[Z]=Oe,Z>0&&Xe.show){let en=Oe==null?-10:Oe==y?q:$(r==1?t[0][Oe]:t[Z][0][Oe],M,C,0),Ft=nt==null?-10:z(nt,r==1?T[Xe.scale]:T[Xe.facets[1].scale],R,0);if(Fs&&nt!=null){
let pn=M.ori==1?We:Ve,wn=ut(Mn.dist(n,Z,Oe,Ft,pn));if(wn<Un){let Ln=Mn.bias;if(Ln!=0){let tn=$n(pn,Xe.scale),fn=nt>=0?1:-1,xn=tn>=0?1:-1;xn==fn&&(xn==1?Ln==1?nt>=tn:nt<=tn:Ln==1?nt<=tn:nt>=tn)&&(Un=wn,
rs=Z)}else Un=wn,rs=Z}}if(cn||zs){let pn,wn;M.ori==0?(pn=en,wn=Ft):(pn=Ft,wn=en);let Ln,tn,fn,xn,Nn,zt,nn=!0,ys=$t.bbox;if(ys!=null){nn=!1;let Ht=ys(n,Z);fn=Ht.left,xn=Ht.top,Ln=Ht.width,tn=Ht.height}else
fn=pn,xn=wn,Ln=tn=$t.size(n,Z);if(zt=$t.fill(n,Z),Nn=$t.stroke(n,Z),zs)Z==rs&&Un<=Mn.prox&&(G=fn,j=xn,ae=Ln,Ce=tn,Se=nn,me=zt,ne=Nn);else{let Ht=un[Z];Ht!=null&&(Hs[Z]=fn,Js[Z]=xn,qc(Ht,Ln,tn,nn),Jc(Ht,
zt,Nn),zn(Ht,mn(fn),mn(xn),le,W))}}}}if(zs){let Z=Mn.prox,Xe=_s==null?Un<=Z:Un>Z||rs!=_s;if(cn||Xe){let tt=un[0];tt!=null&&(Hs[0]=G,Js[0]=j,qc(tt,ae,Ce,Se),Jc(tt,me,ne),zn(tt,mn(G),mn(j),le,W))}}}if(qe.
show&&ns)if(d!=null){let[L,I]=ot.scales,[q,G]=ot.match,[j,ae]=d.cursor.sync.scales,Ce=d.cursor.drag;if(ht=Ce._x,mt=Ce._y,ht||mt){let{left:Se,top:me,width:ne,height:Z}=d.select,Xe=d.scales[j].ori,tt=d.
posToVal,bt,Oe,nt,en,Ft,pn=L!=null&&q(L,j),wn=I!=null&&G(I,ae);pn&&ht?(Xe==0?(bt=Se,Oe=ne):(bt=me,Oe=Z),nt=T[L],en=$(tt(bt,j),nt,C,0),Ft=$(tt(bt+Oe,j),nt,C,0),Sr(En(en,Ft),ut(Ft-en))):Sr(0,C),wn&&mt?(Xe==
1?(bt=Se,Oe=ne):(bt=me,Oe=Z),nt=T[I],en=z(tt(bt,ae),nt,R,0),Ft=z(tt(bt+Oe,ae),nt,R,0),vr(En(en,Ft),ut(Ft-en))):vr(0,R)}else $l()}else{let L=ut(Ca-Ta),I=ut(Ea-Pa);if(M.ori==1){let ae=L;L=I,I=ae}ht=Tt.x&&
L>=Tt.dist,mt=Tt.y&&I>=Tt.dist;let q=Tt.uni;q!=null?ht&&mt&&(ht=L>=q,mt=I>=q,!ht&&!mt&&(I>L?mt=!0:ht=!0)):Tt.x&&Tt.y&&(ht||mt)&&(ht=mt=!0);let G,j;ht&&(M.ori==0?(G=Vs,j=We):(G=js,j=Ve),Sr(En(G,j),ut(j-
G)),mt||vr(0,R)),mt&&(M.ori==1?(G=Vs,j=We):(G=js,j=Ve),vr(En(G,j),ut(j-G)),ht||Sr(0,C)),!ht&&!mt&&(Sr(0,0),vr(0,0))}if(Tt._x=ht,Tt._y=mt,d==null){if(_){if(Ha!=null){let[L,I]=ot.scales;ot.values[0]=L!=
null?$n(M.ori==0?We:Ve,L):null,ot.values[1]=I!=null?$n(M.ori==1?We:Ve,I):null}Pr(Zl,n,We,Ve,le,W,y)}if(Fs){let L=_&&ot.setSeries,I=Mn.prox;_s==null?Un<=I&&Rn(rs,Qs,!0,L):Un>I?Rn(null,Qs,!0,L):rs!=_s&&
Rn(rs,Qs,!0,L)}}cn&&(fe.idx=y,Al()),h!==!1&&gt("setCursor")}let os=null;Object.defineProperty(n,"rect",{get(){return os==null&&Tr(!1),os}});function Tr(d=!1){d?os=null:(os=k.getBoundingClientRect(),gt(
"syncRect",os))}function Ra(d,h,_,y,v,C,R){K._lock||ns&&d!=null&&d.movementX==0&&d.movementY==0||(Ml(d,h,_,y,v,C,R,!1,d!=null),d!=null?ks(null,!0,!0):ks(h,!0,!1))}function Ml(d,h,_,y,v,C,R,L,I){if(os==
null&&Tr(!1),gs(d),d!=null)_=d.clientX-os.left,y=d.clientY-os.top;else{if(_<0||y<0){We=-10,Ve=-10;return}let[q,G]=ot.scales,j=h.cursor.sync,[ae,Ce]=j.values,[Se,me]=j.scales,[ne,Z]=ot.match,Xe=h.axes[0].
side%2==1,tt=M.ori==0?le:W,bt=M.ori==1?le:W,Oe=Xe?C:v,nt=Xe?v:C,en=Xe?y:_,Ft=Xe?_:y;if(Se!=null?_=ne(q,Se)?i(ae,T[q],tt,0):-10:_=tt*(en/Oe),me!=null?y=Z(G,me)?i(Ce,T[G],bt,0):-10:y=bt*(Ft/nt),M.ori==1){
let pn=_;_=y,y=pn}}I&&(h==null||h.cursor.event.type==Zl)&&((_<=1||_>=le-1)&&(_=Cs(_,le)),(y<=1||y>=W-1)&&(y=Cs(y,W))),L?(Ta=_,Pa=y,[Vs,js]=K.move(n,_,y)):(We=_,Ve=y)}let Rl={width:0,height:0,left:0,top:0};
function $l(){so(Rl,!1)}let $a,La,Na,Oa;function Ia(d,h,_,y,v,C,R){ns=!0,ht=mt=Tt._x=Tt._y=!1,Ml(d,h,_,y,v,C,R,!0,!1),d!=null&&($e(ei,oi,Da,!1),Pr(Oc,n,Vs,js,le,W,null));let{left:L,top:I,width:q,height:G}=qe;
$a=L,La=I,Na=q,Oa=G}function Da(d,h,_,y,v,C,R){ns=Tt._x=Tt._y=!1,Ml(d,h,_,y,v,C,R,!1,!0);let{left:L,top:I,width:q,height:G}=qe,j=q>0||G>0,ae=$a!=L||La!=I||Na!=q||Oa!=G;if(j&&ae&&so(qe),Tt.setScale&&j&&
ae){let Ce=L,Se=q,me=I,ne=G;if(M.ori==1&&(Ce=I,Se=G,me=L,ne=q),ht&&ss(P,$n(Ce,P),$n(Ce+Se,P)),mt)for(let Z in T){let Xe=T[Z];Z!=P&&Xe.from==null&&Xe.min!=De&&ss(Z,$n(me+ne,Z),$n(me,Z))}$l()}else K.lock&&
(K._lock=!K._lock,ks(h,!0,d!=null));d!=null&&(Gt(ei,oi),Pr(ei,n,We,Ve,le,W,null))}function _d(d,h,_,y,v,C,R){if(K._lock)return;gs(d);let L=ns;if(ns){let I=!0,q=!0,G=10,j,ae;M.ori==0?(j=ht,ae=mt):(j=mt,
ae=ht),j&&ae&&(I=We<=G||We>=le-G,q=Ve<=G||Ve>=W-G),j&&I&&(We=We<Vs?0:le),ae&&q&&(Ve=Ve<js?0:W),ks(null,!0,!0),ns=!1}We=-10,Ve=-10,ue.fill(null),ks(null,!0,!0),L&&(ns=L)}function Ba(d,h,_,y,v,C,R){K._lock||
(gs(d),hl(),$l(),d!=null&&Pr(Bc,n,We,Ve,le,W,null))}function Fa(){E.forEach(Bm),dl(n.width,n.height,!0)}Ms(Po,rr,Fa);let Ys={};Ys.mousedown=Ia,Ys.mousemove=Ra,Ys.mouseup=Da,Ys.dblclick=Ba,Ys.setSeries=
(d,h,_,y)=>{let v=ot.match[2];_=v(n,h,_),_!=-1&&Rn(_,y,!0,!1)},pt&&($e(Oc,k,Ia),$e(Zl,k,Ra),$e(Ic,k,d=>{gs(d),Tr(!1)}),$e(Dc,k,_d),$e(Bc,k,Ba),di.add(n),n.syncRect=Tr);let ro=n.hooks=e.hooks||{};function gt(d,h,_){
Tl?xr.push([d,h,_]):d in ro&&ro[d].forEach(y=>{y.call(null,n,h,_)})}(e.plugins||[]).forEach(d=>{for(let h in d.hooks)ro[h]=(ro[h]||[]).concat(d.hooks[h])});let za=(d,h,_)=>_,ot=lt({key:null,setSeries:!1,
filters:{pub:jc,sub:jc},scales:[P,S[1]?S[1].scale:null],match:[Kc,Kc,za],values:[null,null]},K.sync);ot.match.length==2&&ot.match.push(za),K.sync=ot;let Ha=ot.key,Ll=Uu(Ha);function Pr(d,h,_,y,v,C,R){
ot.filters.pub(d,h,_,y,v,C,R)&&Ll.pub(d,h,_,y,v,C,R)}Ll.sub(n);function kd(d,h,_,y,v,C,R){ot.filters.sub(d,h,_,y,v,C,R)&&Ys[d](null,h,_,y,v,C,R)}n.pub=kd;function yd(){Ll.unsub(n),di.delete(n),Ut.clear(),
ai(Po,rr,Fa),u.remove(),we?.remove(),gt("destroy")}n.destroy=yd;function Nl(){gt("init",e,t),ba(t||e.data,!1),U[P]?Pl(P,U[P]):hl(),Qr=qe.show&&(qe.width>0||qe.height>0),ms=cn=!0,dl(e.width,e.height)}return S.
forEach(ma),E.forEach(Yf),s?s instanceof HTMLElement?(s.appendChild(u),Nl()):s(n,Nl):Nl(),n}Ct.assign=lt;Ct.fmtNum=yi;Ct.rangeNum=Co;Ct.rangeLog=Mo;Ct.rangeAsinh=_i;Ct.orient=$s;Ct.pxRatio=Ae;Ct.join=
Ah;Ct.fmtDate=xi,Ct.tzDate=zh;Ct.sync=Uu;{Ct.addGap=xm,Ct.clipGaps=Lo;let e=Ct.paths={points:Yu};e.linear=ep,e.stepped=Tm,e.bars=Pm,e.spline=Em}var Fm=[1,2,5,10,15,30],zm=[1,2,5,10,15,30,60,120,180,360,720,1440,2880,4320,10080],fr=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function Hm(e){let t=new Date(1e3*e),s=t.
toLocaleTimeString("en-GB",{timeStyle:e%60?"medium":"short"});return s==="00:00"?t.toLocaleDateString("en-GB",{day:"numeric",month:"short"}):s}function ps({title:e,times:t,series:s,format:n,isMeasured:r,
dragged:o}){let[l,i]=_o(),c=Wt(void 0),[u,p]=H(null),f=[t,...s.map(({values:k})=>k)];Lt(()=>{if(!l.current||i===0)return;let k={stroke:()=>fr("muted"),font:`11px ${fr("font")}`,ticks:{show:!1}},x=new Ct(
{width:i,height:l.current.clientHeight,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!!o,setScale:!1,dist:5},points:o?{}:{show:!1}},scales:{x:{range:(b,w,S)=>[Math.min(w,S-(o?2:60)),S]},y:r?
{}:{range:(b,w,S)=>[0,Math.max(4,S*1.15)]}},axes:[{...k,size:22,space:60,incrs:[...o?Fm:[],...zm.map(b=>60*b)],grid:{show:!1},values:(b,w)=>w.map(Hm)},{...k,size:r?52:40,space:r?20:28,grid:{stroke:()=>fr(
"line"),width:1},values:(b,w)=>w.map(n)}],series:[{},...s.map(({colour:b,isSparse:w},S)=>({stroke:({data:E})=>fr(Array.from(E[S+1]??[]).some(Boolean)?b:"muted"),fill:()=>`color-mix(in srgb, ${fr(b)} ${w||
r?0:10}%, transparent)`,width:1.75,spanGaps:!0,points:{show:w===!0,size:5,fill:()=>fr(b)}}))],hooks:{setCursor:[({cursor:b})=>p(b.idx??null)],setSelect:[({select:{left:b,width:w}})=>w>0&&o?.(x.posToVal(
b,"x"),x.posToVal(b+w,"x"))]}},f,l.current);return c.current=x,()=>x.destroy()},[i]),Lt(()=>c.current?.setData(f),[t,s]);let m=({values:k})=>{let x=u===null?k.findLast(b=>b!==null):k[u];return x==null?
"\u2013":n(x)},g=s.map(({name:k,values:x})=>`${k||e} at most ${n(x.some(b=>b!==null)?Math.max(...x.filter(b=>b!==null)):0)}`);return a("figure",{class:o?"chart large":"chart",children:[a("figcaption",
{children:[a("h3",{children:e}),s.map(k=>a("span",{class:`key ${k.values.some(Boolean)?k.colour:"plain"}`,children:[a("b",{children:m(k)})," ",k.name]},k.name)),o&&a("time",{children:dn(1e3*(t.at(u??-1)??
0))})]}),a("div",{ref:l,role:"img","aria-label":g.join(", ")})]})}var zr=10,Jm=3600,Hn=new Map;async function Wm(){let e=()=>[...Hn.values()].map(r=>r.at(-1)?.[0]??0),t=Hn.size>0?Math.min(...e()):0,{nodes:s}=await se("GET",`history?scope=cluster&after=${t}`);for(let[
r,o]of Object.entries(s)){let l=Hn.get(r)?.filter(([i])=>i<(o[0]?.[0]??1/0))??[];Hn.set(r,[...l,...o])}let n=Math.max(...e())-Jm;for(let[r,o]of Hn){let l=o.filter(([i])=>i>n);l.length>0?Hn.set(r,l):Hn.
delete(r)}return Hn}function Do({node:e}){yt("history",()=>1e3*zr-(Date.now()-500)%(1e3*zr),Wm);let t=e?Hn.get(e)??[]:[...Hn.values()].flat(),s=[...Map.groupBy(t,([i])=>i)].sort(([i],[c])=>i-c),n=s.map(
([i])=>i),r=(i,c=1)=>s.map(([,u])=>Ye(u.map(p=>p[i]))/c),o=Rr(Vn(xe().overview.nodes.filter(({name:i})=>!e||i===e))).total,l=s.map(([,i])=>Math.max(...i.map(c=>c[7]??0))/1e3||null);return a(ee,{title:"\
The last hour",children:n.length<2?a(X,{children:"The curves begin within 20 seconds."}):a("div",{class:"charts",children:[a(ps,{title:"Messages a second",times:n,format:kt,series:[{name:"in",colour:"\
accent",values:r(1,zr)},{name:"out",colour:"second",values:r(2,zr)}]}),a(ps,{title:"Clients",times:n,format:kt,series:[{name:"connected",colour:"accent",values:r(5)}]}),a(ps,{title:"Backlogs",times:[...n,
(n.at(-1)??0)+zr/2],format:kt,series:[{name:"waiting",colour:"second",values:[...r(6),o]}]}),a(ps,{title:"Propagation",times:n,format:Re,series:[{name:"for a route",colour:"accent",values:l,isSparse:!0}]}),
a(ps,{title:"Losses in 10 s",times:n,format:kt,series:[{name:"dropped",colour:"warn",values:r(3)},{name:"lost",colour:"bad",values:r(4)}]})]})})}var Ls=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,dr=e=>e.loss+Number(e.silent);function rp(e){let t=new Set(e.map(n=>n.name)),s=new Map;for(let n of e.flatMap(({report:r})=>r?.links??[])){let r=Ls(n.from,n.to),
o=s.get(r);t.has(n.to)&&(!o||dr(n)>dr(o))&&s.set(r,n)}return[...s.values()]}function op(e){let t=e.length,s=e.flat().length;if(t<4||s===0||s>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let n=e.map((l,i)=>qm(i,e));if(e.every(l=>l.length<=2)&&n[0]?.every(Number.isFinite)){let l=e.
findIndex(c=>c.length===1),i=[];for(let c=Math.max(l,0);c!==void 0;)i.push(c),c=e[c]?.find(u=>!i.includes(u));return{kind:l<0?"ring":"chain",order:i}}let r=Math.max(...n.flat().filter(Number.isFinite)),
o=Xm(n.map(l=>l.map(i=>Math.min(i,r+1))));return{kind:"free",points:Um(o,e)}}function qm(e,t){let s=new Map([[e,0]]);for(let[n,r]of s)for(let o of t[n]??[])s.has(o)||s.set(o,r+1);return t.map((n,r)=>s.
get(r)??1/0)}function Xm(e){let t=l=>e[l.indexOf(Math.max(...l))]??[],s=t(e[0]??[]),n=t(s),r=t(s.map((l,i)=>Math.min(l,n[i]??0)+(l+(n[i]??0))/4)),o=e.map((l,i)=>({x:(s[i]??0)+Math.cos(i)/9,y:(r[i]??0)+
Math.sin(i)/9}));for(let l=0;l<150;l++)o.forEach((i,c)=>{let[u,p,f]=[0,0,0];o.forEach((m,g)=>{let k=e[c]?.[g];if(!k)return;let x=k/(Math.hypot(i.x-m.x,i.y-m.y)||1);u+=(m.x+(i.x-m.x)*x)/k**2,p+=(m.y+(i.
y-m.y)*x)/k**2,f+=1/k**2}),[i.x,i.y]=[u/f,p/f]});return o}function Um(e,t){let[s,n]=[0,0];e.forEach((p,f)=>{for(let m of(t[f]??[]).flatMap(g=>e[g]??[])){let g=4*Math.atan2(m.y-p.y,m.x-p.x);[s,n]=[s+Math.
sin(g),n+Math.cos(g)]}});let r=p=>{let f=e.map(({x:k,y:x})=>k*Math.cos(p)+x*Math.sin(p)),[m,g]=[Math.min(...f),Math.max(...f)-Math.min(...f)];return{span:g,shares:f.map(k=>g>.5?(k-m)/g:.5)}},o=Math.atan2(
s,n)/4,[l,i]=[r(o),r(o+Math.PI/2)],[c,u]=l.span*1.05>i.span?[l,i]:[i,l];return c.shares.map((p,f)=>({x:p,y:u.shares[f]??0}))}var fs=8,Hr=64,hr=62,Gm=Math.PI*(3-Math.sqrt(5));function lp(e,t){let s=[...e],n=t<600?44:84,r=Math.max(1,Math.min(s.length===4?2:3,s.length,Math.floor((t+n)/(260+n))));r===3&&s.splice(1,0,...s.splice(
0,1));let o=new Map,l=0;for(let i=0;i<s.length;i+=r){let c=s.slice(i,i+r),u=c.map(g=>g.members.length<3?1:1.45),p=(t-n*(c.length-1))/u.reduce((g,k)=>g+k),f=Math.max(...c.map((g,k)=>Vm(g,p*(u[k]??1)))),
m=0;c.forEach((g,k)=>{let x={x:m,y:l,width:p*(u[k]??1),height:f};o.set(g.id,x);let b=Km(x,g);for(let[w,{name:S}]of g.members.entries())o.set(S,b[w]??x);m+=x.width+n}),l+=f+n}return{islands:s,boxes:o,height:l-
n}}function ip(e,{members:{length:t},shape:s}){if(!(t>fs))return s.kind==="chain"?"below":s.kind==="free"?(s.points[e]?.y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function ap(e,t){
let s=Math.max(2,Math.floor(t/(e>fs?100:135)));return Math.ceil(e/Math.ceil(e/s))}function Vm({members:{length:e},shape:t,edges:s},n){return t.kind==="chain"?hr+30+Math.ceil(e/ap(e,n))*(e>fs?70:115):e>
fs?e<=Hr&&s.length>0?460:330:e<3?195:e>3?390:330}function cp(e){return Bn(e).flatMap(s=>[!1,!0].map(n=>{let r=e.nodes.filter(f=>f.site===s&&jt(f)===n);r.sort((f,m)=>f.name.localeCompare(m.name,"en",{numeric:!0}));
let o=r.length===e.nodes.filter(f=>f.site===s).length,l=r.some(f=>f.name===e.node),i=rp(r),c=r.length>Hr?{kind:"dense"}:op(jm(r,i)),u="order"in c?c.order.flatMap(f=>r[f]??[]):r;return{id:n&&!o?`${s} a\
way`:s,site:s,members:u,edges:i,shape:c,isAway:n,isHome:l}})).filter(s=>s.members.length>0).sort((s,n)=>Number(n.isHome)-Number(s.isHome))}function jm(e,t){let s=new Map(e.map(({name:n},r)=>[n,r]));return e.
map(({name:n})=>t.flatMap(({from:r,to:o})=>r===n?s.get(o)??[]:o===n?s.get(r)??[]:[]).sort((r,o)=>r-o))}function Km(e,{members:t,shape:s,edges:n}){let r=t.length,o=r<=fs,[l,i,c]=o?[68,s.kind==="chain"?
42:68,68]:[36,36,34],[u,p]=[e.width-2*l,e.height-hr-i-c],f;if(s.kind==="free")f=s.points;else if(s.kind==="chain"){let x=ap(r,e.width),b=Math.ceil(r/x)-1;f=t.map((w,S)=>{let[E,T]=[Math.floor(S/x),S%x/
(x-1)];return{x:E%2?1-T:T,y:b?E/b:.5}})}else if(!o&&r<=Hr&&n.length>0)f=Qm(r,u/p);else return t.map((x,b)=>Ym(e,b,r));let m=f.map(({x,y:b})=>({x:e.x+l+x*u,y:e.y+hr+i+b*p})),g=m.flatMap((x,b)=>m.slice(
0,b).map(({x:w,y:S})=>Math.hypot(x.x-w,x.y-S))),k=Math.max(10,Math.min(o?32:26,.8*Math.min(...g)));return m.map(x=>({...x,width:k,height:k}))}function Qm(e,t){let s=Array.from({length:2e3},(o,l)=>Math.
PI*l/1e3),n=0,r=s.map(o=>(n+=Math.hypot(t*Math.cos(o),Math.sin(o)),n));return Array.from({length:e},(o,l)=>{let i=s[r.findIndex(c=>c>=n*l/e)]??0;return{x:(1+Math.sin(i))/2,y:(1-Math.cos(i))/2}})}function Ym(e,t,s){
let n=s<=fs,r=(e.height-hr)/2-(n?s>3?68:52:22),o=Math.min(e.width/2-(n?58:22),Math.max(r,70)*(n?2.6:3.4)),l=n?(s===2?Math.PI:-Math.PI/2)+2*Math.PI*t/s:t*Gm,i=s===1?0:n?s===2?.75:1:Math.sqrt((t+.5)/s),
c=n?s>4?32:44:Math.min(26,Math.sqrt(o*r/s)*1.05),u=s===3?r*.22:s<3?-16:n?0:-6,p=e.y+hr+(e.height-hr)/2+u+r*i*Math.sin(l);return{x:e.x+e.width/2+o*i*Math.cos(l),y:p,width:c,height:c}}var Zm=24,eg=40,tg=6;function up({island:e,boxes:t}){let s=e.members.length,n=s>fs&&e.shape.kind==="dense",r=ng(e,xe()).slice(0,n?Zm:void 0),o=e.edges.filter(p=>dr(p)>=.01).sort((p,f)=>dr(f)-dr(p)).slice(
0,eg),l=o.slice(0,s>4&&e.shape.kind==="dense"?tg:void 0),i=new Set(r.map(({from:p,to:f})=>Ls(p,f))),c=e.edges.filter(p=>!l.includes(p)&&(s<=Hr||o.includes(p)||i.has(Ls(p.from,p.to)))),u=(p,f)=>a(sg,{edge:p,
from:t.get(p.from),to:t.get(p.to),isLabelled:f},Ls(p.from,p.to));return a("g",{class:n?"links many":"links",children:[c.map(p=>u(p,!1)),r.map(({from:p,to:f,rate:m})=>a(Bo,{from:t.get(p),to:t.get(f),rate:m},
`${p} ${f}`)),l.map(p=>u(p,!0))]})}function ng({members:e,edges:t},{rates:s}){let n=new Set(t.map(({from:o,to:l})=>Ls(o,l))),r=new Map;for(let{name:o,report:l}of e)for(let i of l?.stats.peers??[]){let c=s.
get(o)?.sent.get(i.node)??0,u=l?.paths.find(f=>f.to===i.node)?.through??(i.via?[i.via]:[]),p=o;for(let f of c>0?[...u,i.node]:[]){let m=r.get(`${p} ${f}`)??{rate:0,total:0};n.has(Ls(p,f))&&r.set(`${p}\
 ${f}`,{from:p,to:f,rate:m.rate+c,total:m.total+i.sent_total}),p=f}}return[...r.values()].sort((o,l)=>l.total-o.total)}function sg({edge:e,from:t,to:s,isLabelled:n}){if(!t||!s)return null;let r=e.silent?
"silent":e.loss>=.01?"lossy":"",o=Math.hypot(s.x-t.x,s.y-t.y)||1,l=o<75?21/o:0,i=e.silent?"no answer":`${vs(e.loss)} loss`;return a("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${r} ${n?"wors\
t":""}`,children:[a("title",{children:`${Ot(e.from)} to ${Ot(e.to)}: ${e.transport.toUpperCase()}, ${Re(e.rtt_ms)}, ${i}`}),a("line",{class:"wire",x1:t.x,y1:t.y,x2:s.x,y2:s.y}),n&&a("text",{x:(t.x+s.x)/
2-Math.abs(s.y-t.y)*l,y:(t.y+s.y)/2+4+(s.x-t.x)*Math.sign(s.y-t.y||1)*l,children:e.silent?"silent":vs(e.loss)})]})}function Bo({from:e,to:t,rate:s}){if(!e||!t||s<=0)return null;let n=4/(Math.hypot(t.x-
e.x,t.y-e.y)||1),[r,o]=[(e.y-t.y)*n,(t.x-e.x)*n],l=s<3?60:s<100?30:s<3e3?15:7.5;return a("line",{class:"flow",x1:e.x+r,y1:e.y+o,x2:t.x+r,y2:t.y+o,"stroke-dasharray":`0 ${l}`})}function pp({edges:e}){if(e.
length===0)return null;let t=e.reduce((n,r)=>Math.max(n,r.loss),0),s=[["tcp","TCP",n=>n.transport!=="quic"],["quic","QUIC",n=>n.transport==="quic"],["lossy",`with loss, up to ${vs(t)}`,n=>n.loss>=.01],
["silent","without answers",n=>n.silent]];return a("p",{class:"link-legend",children:[Ue(e.length,"link"),":",s.map(([n,r,o])=>e.some(o)&&a("span",{class:n,children:`${Q(e.filter(o).length)} ${r}`},n))]})}function fp({members:e,isAway:t},{overview:s}){let n=new Set(e.map(o=>o.name)),r=Vn(s.nodes).map(o=>o.stats.peers.filter(l=>n.has(l.node)&&(t||l.oldest_seconds>2)));return{messages:Ye(r.flat().map(o=>o.
unacked)),oldestMs:1e3*Math.max(0,...r.flat().map(o=>o.oldest_seconds))}}function dp(e,t,s,n){let{overview:r,rates:o}=t,l=`${Ue(s.messages,"message")} ${s.messages===1?"waits":"wait"}`;if(e.isAway){if(s.
messages===0)return["No message waits",""];let g=r.nodes.map(({name:x,report:b})=>(1-(b?.budget_used??0))/(o.get(x)?.filling??0)),k=Math.min(...g);return[`${l}, for ${Re(s.oldestMs)}`,k<7*86400?`There\
 is room for ${Re(1e3*k)}`:"They go when it is back"]}if(s.messages>0)return[l,n>0?`Caught up in ${Re(1e3*s.messages/n)}`:"The backlog is not shrinking"];let i=Ye(e.members.map(g=>o.get(g.name)?.received??
0)),c=e.members.some(g=>o.has(g.name)),u=`${Ue(Ye(Vn(e.members).map(g=>g.stats.connections)),"client")} \xB7 ${c?kt(i):"\u2026"} messages/s`,p=r.nodes.filter(g=>!jt(g)&&g.site===r.nodes.find(k=>k.name===
r.node)?.site),f=Vn(p).flatMap(g=>g.sites).find(g=>g.name===e.site&&g.line)?.line,m=Ye(p.map(g=>o.get(g.name)?.lines.get(e.site)??0));return[u,f?`WAN link: ${Re(f.round_trip_ms)} \xB7 ${vn(m)}/s`:""]}var rg=700;function hp(){let[e,t]=_o(),{overview:s}=xe(),n=On(()=>cp(s),[s]);return a("div",{ref:e,class:"picture",children:[t>0&&a(og,{islands:n,width:t}),a(pp,{edges:n.flatMap(r=>r.edges)})]})}function og({
islands:e,width:t}){let{rates:s}=xe(),n=On(()=>lp(e,t-2),[e,t]),r=lg(n.boxes),o=n.islands.find(i=>i.isHome),l=(i,c)=>Ye(i.members.map(u=>Math.max(...c.members.map(p=>s.get(u.name)?.sent.get(p.name)??0))));
return a("svg",{width:t,height:n.height+2,viewBox:`-1 -1 ${t} ${n.height+2}`,"aria-label":"The nodes and their links",children:[o&&n.islands.filter(i=>i!==o).map(i=>a(ag,{from:r.get(o.id),to:r.get(i.id),
isCut:i.isAway,there:l(o,i),back:l(i,o)},i.id)),n.islands.map(i=>a(ig,{island:i,box:r.get(i.id)},i.id)),n.islands.map(i=>a(up,{island:i,boxes:r},i.id)),n.islands.flatMap(i=>i.members.map((c,u)=>a(cg,{
member:c,box:r.get(c.name),caption:ip(u,i)},c.name)))]})}function lg(e){let t=Wt(e),[,s]=H(1);return Lt(()=>{let[n,r]=[t.current,performance.now()],o=matchMedia("(prefers-reduced-motion: reduce)").matches?
1:rg,l=requestAnimationFrame(function i(c){let u=1-(1-Math.min(1,Math.max(0,c-r)/o))**3,p=(f,m=f)=>{let g=k=>m[k]+(f[k]-m[k])*u;return{x:g("x"),y:g("y"),width:g("width"),height:g("height")}};t.current=
new Map([...e].map(([f,m])=>[f,p(m,n.get(f))])),s(r+u),u<1&&(l=requestAnimationFrame(i))});return()=>cancelAnimationFrame(l)},[JSON.stringify([...e])]),t.current}function ig({island:e,box:t}){let s=xe(),
n=fp(e,s),r=Wt({at:0,messages:0,pace:0}),o=(performance.now()-r.current.at)/1e3;if(o>3&&(r.current={at:performance.now(),messages:n.messages,pace:(r.current.messages-n.messages)/o}),!t)return null;let[
l,i]=dp(e,s,n,r.current.pace),c=e.members.every(m=>m.state==="stopped")?"Stopped":"Unreachable",u=e.isAway?c:s.overview.nodes.some(jt)?"This side":"The cluster",p=Bn(s.overview).length>1,f=`${p?e.site:
u}${p&&e.isAway?`, ${c.toLowerCase()}`:""} \xB7 ${Ue(e.members.length,"node")}`;return a("g",{class:`island ${e.isAway?"away":n.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[
a("rect",{width:t.width,height:t.height,rx:"11"}),a("text",{class:"title",x:"18",y:"28",children:f}),a("text",{class:n.messages>0?"lead":void 0,x:"18",y:"47",children:l}),a("text",{x:"18",y:"64",children:i})]})}
function ag({from:e,to:t,isCut:s,there:n,back:r}){if(!e||!t)return null;let o=(u,p)=>Math.abs(u.y-p.y)<u.height/2?{x:u.x+(p.x>u.x?u.width:0),y:u.y+u.height/2}:{x:u.x+u.width/2,y:u.y+(p.y>u.y?u.height:
0)},[l,i]=[o(e,t),o(t,e)],c=`translate(${(l.x+i.x)/2} ${(l.y+i.y)/2})`;return a("g",{class:s?"line cut":"line",children:[a("line",{class:"wire",x1:l.x,y1:l.y,x2:i.x,y2:i.y}),s?a("g",{transform:c,children:[
a("circle",{r:"13"}),a("path",{d:"M-5-5l10 10M5-5l-10 10"})]}):a(J,{children:[a(Bo,{from:l,to:i,rate:n}),a(Bo,{from:i,to:l,rate:r})]})]})}function cg({member:e,box:t,caption:s}){let{overview:n,rates:r}=xe(),
{name:o,report:l,state:i}=e,c=Wt({hash:l?.stats.routes_hash,changes:l?.changes,rings:0,isSource:!1});if(l&&l.stats.routes_hash!==c.current.hash&&(c.current={hash:l.stats.routes_hash,changes:l.changes,
rings:c.current.rings+1,isSource:l.changes!==c.current.changes}),!t)return null;let u=t.width/2,[p,f]=Ul(o),m=s==="above"?-u-27:u+20,g=i!=="alive"||e.silent||l?.faults.length||l?.stats.peers.some(w=>w.
state==="alive"&&w.lag_ops>0),k=n.nodes.some(w=>w.report?.without_path.includes(o)),x=jt(e)||k?"bad":g?"warn":l?"good":"plain",b=l?`${Ue(l.stats.connections,"client")} \xB7 ${r.has(o)?kt(r.get(o)?.received??
0):"\u2026"}/s`:i==="dead"?"no contact":i;return a("a",{href:ke("nodes",o),class:`node ${x}`,"data-name":o,"data-state":i,children:[a("title",{children:`${o}${e.address?` (${e.address})`:""}: ${b}`}),
" ",a("g",{transform:`translate(${t.x} ${t.y})`,children:[c.current.rings>0&&a("circle",{class:c.current.isSource?"ring":"ring later",r:u},c.current.rings),o===n.node&&a("circle",{class:"self",r:u+4}),
a("circle",{class:"body",r:u}),s?a(J,{children:[a("circle",{class:"core",r:u*.36}),a("text",{class:"name",y:m,children:Sn(p,20)}),a("text",{y:m+15,children:f?.replace(/:\d+$/,"").replace(/^.{2,}(.{14})$/,
"\u2026$1")??b})]}):u>=9&&a("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(p)?.[0]??f?.match(/\.(\d+):/)?.[1]??p.slice(0,2)})]})]})}function mp(){let{overview:e,rates:t}=xe(),s=Vn(e.nodes).map(i=>i.stats),n=e.nodes.filter(jt).length,r=[...t.values()],o=Rr(Vn(e.nodes)),l=["nodes","clients","sinks"].filter(i=>o[i]>0);return a(J,{children:[
a(Fn,{large:!0,of:[["Nodes reached",a("span",{class:n>0?"problem":void 0,children:`${e.nodes.length-n} of ${e.nodes.length}`})],["Clients",Q(Ye(s.map(i=>i.connections)))],["Received a second",kt(Ye(r.
map(i=>i.received)))],["Delivered a second",kt(Ye(r.map(i=>i.delivered)))],[l.length===1?`Waiting for ${l[0]}`:"Waiting",a(J,{children:[Q(o.total)," ",l.length>1&&a("small",{children:l.map(i=>`${Q(o[i])}\
 for ${i}`).join(", ")})]})]]}),a(hp,{}),a(Do,{}),a("div",{class:"columns",children:[a(ug,{}),a(pg,{})]})]})}function Mi({member:e}){let t=jt(e)?"bad":e.state==="alive"?"good":"warn";return a(ve,{tone:t,
children:e.state==="dead"?"no contact":e.state})}function ug(){let{overview:e,rates:t}=xe(),s=Bn(e).length>1,n=(o,l)=>Number(jt(l))-Number(jt(o))||o.name.localeCompare(l.name,"en",{numeric:!0}),r=o=>{
let[l,i]=[o.report?.stats,t.get(o.name)];return[a(J,{children:[a(st,{name:o.name})," ",s&&a("small",{children:o.site})]}),a(Mi,{member:o}),l&&Q(l.connections),i&&kt(i.received),i&&kt(i.delivered),o.report?
Q(Rr([o.report]).total):void 0]};return a(ee,{title:"Nodes",children:a(ce,{columns:["Node","State","#Clients","#In/s","#Out/s","#Waiting"],rows:e.nodes.toSorted(n).map(r),empty:""})})}function pg(){let e=ge(
"events").data?.events??[],[t,s]=H(!1),n=e.slice(t?0:-10).reverse().map(r=>[a("time",{children:Ts(r.at_ms)}),a(J,{children:[r.node&&a("b",{children:Ot(r.node)})," ",r.text]})]);return a(ee,{title:"Eve\
nts",aside:e.length>10&&a("button",{type:"button",class:"link",onClick:()=>s(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:a(ce,{columns:["Time","Event"],rows:n,empty:"Nothing \
has happened yet."})})}function gp({name:e}){let{overview:t,rates:s}=xe(),n=ge("cluster").data?.members.findLast(p=>p.name===e)?.sets??{},r=t.nodes.find(p=>p.name===e);if(!r)return a(ee,{title:e,children:a(X,{children:"The \
cluster has no such node."})});let[{report:o},l]=[r,s.get(e)],i=(o?.links??[]).map(p=>[a(st,{name:p.to}),p.transport.toUpperCase(),Re(p.rtt_ms),p.silent?"no answer":vs(p.loss)]),c=(o?.stats.peers??[]).
map(p=>{let f=o?.paths.find(k=>k.to===p.node),[m,g]=[f?.through??(p.via?[p.via]:[]),f?.rtt_ms??p.rtt_ms];return[a(st,{name:p.node}),m.length>0?`through ${Dn(m)}`:p.link,g===null?void 0:Re(g),kt(s.get(
e)?.sent.get(p.node)??0),Q(p.unacked)]}),u=Object.entries(n).map(([p,{head:f,applied:m}])=>[p,m?.seq,f?.seq,a("code",{children:Sn(m?.hash??"",16)})]);return a(J,{children:[a(ee,{title:r.address?`${e} \
(${r.address})`:e,aside:a(Mi,{member:r}),children:o?a(Fn,{of:[["Site",r.site],["Version",o.stats.version],["Running for",Re(1e3*o.stats.uptime_seconds)],["Processor",o.processor_seconds===null||!l?void 0:
`${vs(l.processors)} of one`],["Memory",o.memory_bytes===null?void 0:vn(o.memory_bytes)],["Clients",Q(o.stats.connections)],["Sessions",Q(o.stats.sessions)],["Filters",Q(o.stats.filters)],["Budget for\
 backlogs",`${Math.round(100*o.budget_used)} % used`],["Its replica is on",o.copy&&a(st,{name:o.copy})],["Dropped in the last hour",Object.entries(o.dropped).map(([p,f])=>`${Q(f)} ${p}`).join(", ")||"\
nothing"]]}):a(X,{children:["It has not answered",r.silent&&`: ${r.silent}`,"."]})}),a(Do,{node:e}),a("div",{class:"columns",children:[a(ee,{title:"Its listeners",children:a(ce,{columns:["Listener","A\
ddress"],rows:o?.listeners??[],empty:"None is known."})}),a(ee,{title:"Its links",children:a(ce,{columns:["To","Transport","#Round trip","#Loss"],rows:i,empty:"None is known."})}),a(ee,{title:"Its bus\
iest and troubled paths",children:a(ce,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:c,empty:"None is known."})}),a(ee,{title:"Its changes, as they are applied here",children:[a(ce,{columns:[
"Set","#Applied","#Newest","Hash"],rows:u,empty:"None is known."}),o&&a(X,{children:["Hash of all its routes: ",a("code",{children:Sn(o.stats.routes_hash??"",16)})]})]})]})]})}var Ri=50,fg={away:1,connected:2,new:3},bp={away:"offline",connected:"connected",new:"new"},_p=e=>e.waiting_down+(e.waiting_up??0);function dg(e,t){let s=r=>r.fault?0:fg[r.state],n=e.state==="away"?(e.
since_ms??0)-(t.since_ms??0):_p(t)-_p(e);return s(e)-s(t)||n}function kp(){let[e,t]=H(""),{data:s,error:n}=ge("edges",5e3),r=s?.edges??[],o=u=>Q(r.filter(p=>p.state===u).length),l=new Map;for(let{version:u}of r)
u&&l.set(u,(l.get(u)??0)+1);let i=[...l].sort((u,p)=>p[1]-u[1]).slice(0,4),c=r.filter(u=>[u.name,u.grant,u.state,bp[u.state],u.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(dg);return a(
ee,{title:"Edges",children:[a(ie,{text:n?.message}),r.length>0&&a(J,{children:[a(Fn,{large:!0,of:[["Connected",o("connected")],["Offline",o("away")],["Not enrolled",o("new")],["Waiting on edges",Q(Ye(
r.map(u=>u.waiting_up??0)))],["Waiting for edges",Q(Ye(r.map(u=>u.waiting_down)))]]}),a(X,{children:["Versions: ",i.map(([u,p])=>`${u} on ${Q(p)}`).join(", ")||"none known","."]}),a(ye,{label:"Search",
value:e,set:t,hint:"A name, a grant, a state or a version"})]}),s&&a(ce,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:c.slice(0,Ri).map(u=>[a("a",{href:ke(
"clients",`$edge/${u.name}`),children:u.name}),a(ve,{tone:u.fault?"bad":u.state==="connected"?"good":u.state==="away"?"warn":"plain",children:u.fault??bp[u.state]}),u.since_ms===null?void 0:Re(Math.max(
1e3,Date.now()-u.since_ms)),u.grant,u.version,u.node&&a(st,{name:u.node}),u.waiting_up===null?void 0:Q(u.waiting_up),Q(u.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumor\
mq edges add makes an enrolment token for a new edge."}),c.length>Ri&&a(X,{children:["These are the ",Ri," most urgent of ",Q(c.length),". Search to find others."]}),a(it,{missing:s?.missing})]})}function Hi(){return{async:!1,breaks:!1,extensions:null,gfm:!0,hooks:null,pedantic:!1,renderer:null,silent:!1,tokenizer:null,walkTokens:null}}var Zn=Hi();function Xp(e){Zn=e}var gr={exec:()=>null};function Ns(e){
let t=[];return s=>{let n=Math.max(0,Math.min(3,s-1)),r=t[n];return r||(r=e(n),t[n]=r),r}}var Up=/(^|[^\[])\^/g;function Y(e,t=""){let s=typeof e=="string"?e:e.source,n={replace:(r,o)=>{let l=typeof o==
"string"?o:o.source;return l=l.replace(Up,"$1"),s=s.replace(r,l),n},getRegex:()=>new RegExp(s,t)};return n}var Ii=((e="")=>{try{return!!new RegExp("(?<=1)(?<!1)"+e)}catch{return!1}})(),Gp=/(?!-[ \t])(?:\|[ \t]*)?:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*(?:\|[ \t]*)?/,
Vp=Y(/^ *([^\n ][^\n]*)\n {0,3}(delimiter)/).replace("delimiter",Gp).getRegex(),$i=/\[[\t\fxX\p{Z}]\]/u,jp={codeRemoveIndent:/^(?: {0,3}\t| {1,4})/gm,codeTrailingBlankLine:/\n[ \t]+$/,listInterruptsParagraph:/^ {0,3}(?:[*+-]|0{0,8}1[.)])[ \t]+[^ \t\n]/,
indentCodeCompensation:/^( {1,3})(?:`{3}|~{3})/,beginningSpace:/^[ \t]{1,3}/,endingHash:/#$/,startingSpaceChar:/^ /,endingSpaceChar:/ $/,endingSpaceTabChar:/[ \t]$/,nonSpaceChar:/[^ ]/,newLineCharGlobal:/\n/g,
tabCharGlobal:/\t/g,leadingSpaceTab:/^[ \t]+/,leadingSpaceTabGlobal:/^[ \t]+/gm,multipleSpaceGlobal:/\s+/g,multipleSpaceTabGlobal:/[ \t\r\n]+/g,blankLine:/^[ \t]*$/,doubleBlankLine:/\n[ \t]*\n[ \t]*$/,
textIndentedContinuation:/^(?:\n(?: {4}| {0,3}\t)[ \t]*[^ \t\n][^\n]*)+/,blockquoteStart:/^ {0,3}>/,blockquoteSetextReplace:/\n {0,3}((?:=+|-+)[ \t]*)(?=\n|$)/g,blockquoteSetextReplace2:/^ {0,3}>[ \t]?/gm,
blockquoteMarkerWhitespace:/^( {0,3}>)(\t[ \t]*)/gm,blockquoteFenceOpen:/^ {0,3}(`{3,}(?=[^`]*$)|~{3,})/,blockquoteFenceClose:/^ {0,3}(`{3,}|~{3,})[ \t]*$/,blockquoteListItemStart:/^ {0,3}(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)/,
nestedBlockMarker:/^ {0,3}(?:(?:[*+-]|\d{1,9}[.)])(?: |$)|> ?)/,onlyMarkers:/^[-*+>\d.) \t]*[-*+>.)][ \t]*$/,listSetextUnderline:/^ {0,3}(?:=+|-+)[ \t]*$/,setextContinuationIndent:/\n[ \t]+/g,listReplaceNesting:/^ {1,4}(?=( {4})*[^ ])/g,
listIsTask:Y(/^marker[ \t]+\S/,"u").replace("marker",$i).getRegex(),listReplaceTask:Y(/^marker[ \t]+/,"u").replace("marker",$i).getRegex(),listTaskCheckbox:$i,anyLine:/\n.*\n/,hrefBrackets:/^<([^\n]*)>$/,
tableHeader:Y(/^header(?:\n|$)/).replace("header",Vp).getRegex(),tableDelimiter:/[:|]/,tableDelimiterRow:Y(/^(?=[- \t]*[:|])[ \t]*delimiter$/).replace("delimiter",Gp).getRegex(),tableContent:/[^ \t\r\n]/,
tableRowBlankLine:/\n[ \t]*$/,tableAlignChars:/^\||\|[ \t]*$/g,tableAlignRight:/^[ \t]*-+:[ \t]*$/,tableAlignCenter:/^[ \t]*:-+:[ \t]*$/,tableAlignLeft:/^[ \t]*:-+[ \t]*$/,startATag:/^<a /i,endATag:/^<\/a>/i,
startPreScriptTag:/^<(pre|code|kbd|script)(\s|>)/i,endPreScriptTag:/^<\/(pre|code|kbd|script)(\s|>)/i,startAngleBracket:/^</,endAngleBracket:/>$/,pedanticHrefTitle:/^([^'"]*[^\s])\s+(['"])(.*)\2/,unicodeAlphaNumeric:/[\p{L}\p{N}\p{M}\p{Cf}]/u,
backtickRunOrEscape:/`+|\\([\p{P}\p{S}])/gu,numericCharacterReference:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));/,numericCharacterReferenceOrAmpersand:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,
escapeTest:/[&<>"']/,escapeReplace:/[&<>"']/g,escapeTestNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/,escapeReplaceNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,caret:Up,
percentDecode:/%25/g,unchangedUrl:/^[\w\-.!~*'();/?:@&=+$,#%]*$/,findPipe:/\|/g,splitPipe:/ \|/,slashPipe:/\\\|/g,carriageReturn:/\r\n|\r/g,spaceLine:/^ +$/gm,notSpaceStart:/^\S*/,endingNewline:/\n$/,
listItemRegex:e=>new RegExp(`^( {0,3}${e})((?:[	 ][^\\n]*)?(?:\\n|$))`),nextBulletRegex:Ns(e=>new RegExp(`^ {0,${e}}(?:[*+-]|\\d{1,9}[.)])((?:[ 	][^\\n]*)?(?:\\n|$))`)),hrRegex:Ns(e=>new RegExp(`^ {0,${e}\
}((?:-[ 	]*){3,}|(?:_[ 	]*){3,}|(?:\\*[ 	]*){3,})(?:\\n+|$)`)),fencesBeginRegex:Ns(e=>new RegExp(`^ {0,${e}}(?:\`{3,}(?=[^\`\\n]*(?:\\n|$))|~~~)`)),headingBeginRegex:Ns(e=>new RegExp(`^ {0,${e}}#{1,6}\
(?:[ \\t\\n]|$)`)),pedanticHeadingBeginRegex:Ns(e=>new RegExp(`^ {0,${e}}#`)),htmlBeginRegex:Ns(e=>new RegExp(`^ {0,${e}}(?:</?(?:${Ji})(?:[ \\t]+|\\n|$|/?>)|<(?:(?:script|pre|style|textarea)(?:[\\s>]|$)\
|!--)|<\\?|<![A-Za-z]|<!\\[CDATA\\[)`,"i")),blockquoteBeginRegex:Ns(e=>new RegExp(`^ {0,${e}}>`)),nestedContainerMarkers:/^(?: {0,3}(?:(?:[*+-]|\d{1,9}[.)])[ \t]+|>[ \t]?))+/,nestedListMarkerSpace:/^([*+-]|\d{1,9}[.)])[ \t]+/,
listTextInterrupt:/^(?:[><]|#{1,6}(?:[ \t]|$)|```|~~~|(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)|(?:=+|-+)[ \t]*$|(?:[-*_][ \t]*){3,}$)|\|/,orderedListText:/^ {0,3}\d{1,9}[.)][ \t]+[^ \t\n]/},hg=/^(?:[ \t]*(?:\n|$))+/,
mg=/^((?: {4}| {0,3}\t)[^\n]+(?:\n(?:[ \t]*(?:\n|$))*)?)+/,gg=/^ {0,3}(`{3,}(?=[^`\n]*(?:\n|$))|~{3,})([^\n]*)(?:\n|$)(?:|([\s\S]*?)(?:\n|$))(?: {0,3}(?:(?=`)\1`*|(?=~)\1~*)[ \t]*(?=\n|$)|$)/,Zo=/^ {0,3}((?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/,
bg=/^ {0,3}(#{1,6})(?=[ \t\n]|$)([^\n]*)(?:\n+|$)/,hs=/ {0,3}#{1,6}(?:[ \t\n]|$)/,Kp=/ {0,3}(?:[*+-]|\d{1,9}[.)])/,Ji="address|article|aside|base|basefont|blockquote|body|caption|center|col|colgroup|d\
d|details|dialog|dir|div|dl|dt|fieldset|figcaption|figure|footer|form|frame|frameset|h[1-6]|head|header|hr|html|iframe|legend|li|link|main|menu|menuitem|meta|nav|noframes|ol|optgroup|option|p|param|se\
arch|section|summary|table|tbody|td|tfoot|th|thead|title|tr|track|ul",Wi=Y(" {0,3}(?:</?(?:tag)(?:[ \\t]+|\\n|/?>)|<(?:(?:script|pre|style|textarea)(?:[\\s>]|$)|!--)|<\\?|<![A-Za-z]|<!\\[CDATA\\[)").replace(
"tag",Ji).getRegex(),Qp=/^(?!bull |blockCode|fences|blockquote|heading|html)((?:lineChar|\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html))+?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,br=(e,t,s=jp.
listInterruptsParagraph)=>Y(e).replace(/listInterrupt/g,s).replace(/bull/g,Kp).replace(/blockCode/g,/(?: {4}| {0,3}\t)/).replace(/fences/g,/ {0,3}(?:`{3,}(?=[^`\n]*(?:\n|$))|~{3,})/).replace(/blockquote/g,
/ {0,3}>/).replace(/heading/g,t).replace(/hr/g,/ {0,3}(?:(?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/).replace(/html/g,Wi).getRegex(),_g=br(Y(Qp).replace("lineChar",/[^\n]/).getRegex(),
hs),kg=/^(?!listInterrupt|fences|blockquote|heading|html)((?:[^\n]|\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html))+?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,yg=/^(?:bull |blockCode)/,wg=/^(?:[ \t]*(?:\n|$)|listInterrupt|fences|blockquote|heading|hr|html)/,
xg=/\n(?:[ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html)/,_e={...jp,lheadingStartBlocker:br(yg,hs),lheadingLineInterrupt:br(wg,hs),lheadingContInterrupt:br(xg,hs)},Yp=/^([^\n]+(?:\n(?!hr|heading|lheading|blockquote|fences|list|html|table|[ \t]+\n)[^\n]+)*)/,
Sg=/^[^\n]+/,qi=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\\n]|\n(?![ \t]*\n))+/,vg=Y(/^ {0,3}\[(label)\]:[ \t]*(?:\n[ \t]*)?([^<\x00-\x20\x7f][^\x00-\x20\x7f]*|<(?:\\.|[^\n<>\\])*>)(?:(?:[ \t]+(?:\n[ \t]*)?|[ \t]*\n[ \t]*)(title))?[ \t]*(?:\n+|$)/).
replace("label",qi).replace("title",/(?:"(?:\\[^\n]|\\(?=\n)|[^"\\\n]|\n(?![ \t]*\n))*"|'(?:\\[^\n]|\\(?=\n)|[^'\\\n]|\n(?![ \t]*\n))*'|\((?:\\[^\n]|\\(?=\n)|[^()\\\n]|\n(?![ \t]*\n))*\))/).getRegex(),
Tg=Y(/^(bull)([ \t][^\n]*?)?(?:\n|$)/).replace(/bull/g,Kp).getRegex(),Xi=/<!--(?:-?>|[\s\S]*?(?:-->|$))/,Zp=/[ \t]+[a-zA-Z:_][\w.:-]*(?:[ \t]*=[ \t]*"[^"\n]*"|[ \t]*=[ \t]*'[^'\n]*'|[ \t]*=[ \t]*[^\s"'=<>`]+)?/,
Pg=Y("^ {0,3}(?:<(script|pre|style|textarea)(?:[\\s>]|$)[\\s\\S]*?(?:</(?:script|pre|style|textarea)>[^\\n]*\\n*|$)|comment[^\\n]*(\\n+|$)|<(?=\\?)[\\s\\S]*?(?:\\?>[^\\n]*\\n*|$)|<![A-Z][\\s\\S]*?(?:>[^\\n]*\\n*|$)|<!\
\\[CDATA\\[[\\s\\S]*?(?:\\]\\]>[^\\n]*\\n*|$)|</?(tag)(?:[ \\t]+|\\n|/?>|$)[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|<(?!(?:script|pre|style|textarea)(?![a-z0-9-]))([a-z][a-z0-9-]*)(?:attribute)*?[ \\t]*/?>(?=[ \\t]*(?:\\n|$))\
[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|</[a-z][a-z0-9-]*[ \\t]*>(?=[ \\t]*(?:\\n|$))[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$))","i").replace("comment",Xi).replace("tag",Ji).replace("attribute",Zp).getRegex(),el=(e,t=hs,s=!1)=>Y(
Yp).replace("hr",Zo).replace("heading",t).replace("|lheading","").replace(s?"table":"|table",s?_e.tableHeader:"").replace("blockquote"," {0,3}>").replace("fences"," {0,3}(?:`{3,}(?=[^`\\n]*(?:\\n|$))|~~\
~)[^\\n]*(?:\\n|$)").replace("list",e).replace("html",Wi).getRegex(),ef=el(_e.listInterruptsParagraph),tf=el(_e.listInterruptsParagraph,hs,!0);function Cg(e){return e===tf?ef:e}var Ui=/ {0,3}(?:[*+-]|\d{1,9}[.)])(?:[ \t]|\n|$)/,
Eg=el(Ui),yp=/ {0,3}> ?(?:(?!blank)(paragraph)|[^\n]*)(?:\n|$)/,nf=e=>Y(/^(first)(?:next)*/).replace("first",Y(yp).replace("blank",/[ \t]*(?:\n|$)| {4}/).getRegex()).replace("next",Y(yp).replace("blan\
k",/[ \t]*(?:\n|$)/).getRegex()).replace(/paragraph/g,e).getRegex(),Ag=nf(Eg),Gi={blockquote:Ag,code:mg,def:vg,fences:gg,heading:bg,hr:Zo,html:Pg,lheading:_g,lheadingAfterDef:br(kg,hs),list:Tg,newline:hg,
paragraph:ef,table:gr,text:Sg},Mg=Y(/ {0,3}<(?:(?!(?:script|pre|style|textarea)(?![a-z0-9-]))[a-z][a-z0-9-]*(?:attribute)*?[ \t]*\/?|\/[a-z][a-z0-9-]*[ \t]*)>[ \t]*(?:\n|$)/,"i").replace("attribute",Zp).
getRegex(),Rg=Y(/^header(?:\n((?:(?![ \t]*\n|hr|heading|blockquote|code|fences|list|html|tagLine)[^\n]*(?:\n|$))*)\n*|$)/,"i").replace("header",Vp).replace("hr",Zo).replace("heading",hs).replace("bloc\
kquote"," {0,3}>").replace("code","(?: {4}| {0,3}	)[^\\n]").replace("fences"," {0,3}(?:`{3,}(?=[^`\\n]*(?:\\n|$))|~~~)[^\\n]*(?:\\n|$)").replace("list",Ui).replace("html",Wi).replace("tagLine",Mg).getRegex(),
$g={...Gi,table:Rg,paragraph:tf},sf=/ {0,3}#{1,6}(?:\s|$)/,Lg=br(Y(Qp).replace("lineChar",/./).getRegex(),sf,/bull /),Ng={...Gi,blockquote:nf(el(Ui,sf)),html:Y(`^ *(?:comment(?: *\\n|\\s*$)|<(tag)[\\s\\S]\
+?</\\1>(?: *\\n{2,}|\\s*$)|<tag(?:"[^"]*"|'[^']*'|\\s[^'"/>\\s]*)*?/?>(?: *\\n{2,}|\\s*$))`).replace("comment",Xi).replace(/tag/g,"(?!(?:a|em|strong|small|s|cite|q|dfn|abbr|data|time|code|var|samp|kb\
d|sub|sup|i|b|u|mark|ruby|rt|rp|bdi|bdo|span|br|wbr|ins|del|img)\\b)\\w+(?!:|[^\\w\\s@]*@)\\b").getRegex(),def:/^ *\[([^\]]+)\]: *<?([^\s>]+)>?(?: +(["(][^\n]+[")]))? *(?:\n+|$)/,heading:/^(#{1,6})(.*)(?:\n+|$)/,
fences:gr,lheading:/^(.+?)\n {0,3}(=+|-+) *(?:\n+|$)/,paragraph:Y(Yp).replace("hr",Zo).replace("heading",` *#{1,6} *[^
]`).replace("|table","").replace("blockquote"," {0,3}>").replace("|fences","").replace("|list","").replace("|html","").replace("lheading",Lg).getRegex()},Og=/^\\([!"#$%&'()*+,\-./:;<=>?@\[\]\\^_`{|}~])/,
Ig=/^(`+)([^`]|[^`][\s\S]*?[^`])\1(?!`)/,rf=/^( {2,}|\\)\n(?![ \t\n]*$)[ \t]*/,Dg=/^(`+|[^`])(?:(?= {2,}\n)|[\s\S]*?(?:(?=[\\<!\[`*_]|\b_|$)|[^ ](?= {2,}\n)))/,es=/[\p{P}\p{S}]/u,_r=/[\s\p{P}\p{S}]/u,
kr=/[^\s\p{P}\p{S}]/u,Bg=Y(/^((?![*_])punctSpace)/,"u").replace(/punctSpace/g,_r).getRegex(),Fg=/[\p{Pi}\p{Ps}"']/u,of=/(?!~)[\p{P}\p{S}]/u,zg=/(?!~)[\s\p{P}\p{S}]/u,Hg=/(?:[^\s\p{P}\p{S}]|~)/u,Jg=Y(/link|precode-code|html/,
"g").replace("link",/\[(?:[^\[\]`]|(?<a>`+)[^`]+\k<a>(?!`))*?\]\((?:\\[\s\S]|[^\\\(\)]|\((?:\\[\s\S]|[^\\\(\)])*\))*\)/).replace("precode-",Ii?"(?<!`)()":"(^^|[^`])").replace("code",/(?<b>`+)[^`]+\k<b>(?!`)/).
replace("html",/<(?! )(?:[^<>]*?>|(?=[^<>]*<))/).getRegex(),lf=/^(?:\*+(?:((?!\*)punct)|([^\s*]))?)|^_+(?:((?!_)punct)|([^\s_]))?/,Wg=Y(lf,"u").replace(/punct/g,es).getRegex(),qg=Y(lf,"u").replace(/punct/g,
of).getRegex(),Xg=/^(?:\*+(?:((?!\*)(?!openQuote)punct)|([^\s*]))?)|^_+(?:((?!_)(?!openQuote)punct)|([^\s_]))?/,Ug=Y(Xg,"u").replace(/openQuote/g,Fg).replace(/punct/g,es).getRegex(),af="^[^_*]*?__[^_*\
]*?\\*[^_*]*?(?=__)|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)punctSpace(\\*+)(?=notPunctSpace)|[\\s](\\*+)(?!\\*)(?=punct)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|not\
PunctSpace(\\*+)(?=notPunctSpace)",Gg=Y(af,"gu").replace(/notPunctSpace/g,kr).replace(/punctSpace/g,_r).replace(/punct/g,es).getRegex(),Vg=Y(af,"gu").replace(/\(\?=\[\\s\]\|\$\)/g,"(?=~*(?:[\\s]|$))").
replace(/\(\?=punctSpace\|\$\)/g,"(?=~*(?:punctSpace|$))").replace(/\(\?=notPunctSpace\)/g,`(?=~*${kr.source})`).replace(/\(\?=punct\)/g,"(?=~*punct)").replace(/notPunctSpace/g,Hg).replace(/punctSpace/g,
zg).replace(/punct/g,of).getRegex(),jg="^[^_*]*?__[^_*]*?\\*[^_*]*?(?=__)|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)[\\s](\\*+)(?=notPunctSpace)|[\\s](\\*+)(?!\
\\*)(?=punct)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|(?:(?!\\*)punct|notPunctSpace)(\\*+)(?!\\*)(?=notPunctSpace)",Kg=Y(jg,"gu").replace(/notPunctSpace/g,kr).replace(/punctSpace/g,_r).replace(/punct/g,es).
getRegex(),Qg=Y("^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|notPunctSpace(_+)(?!_)(?=punctSpace|$)|(?!_)punctSpace(_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punc\
t(_+)(?!_)(?=punct)","gu").replace(/notPunctSpace/g,kr).replace(/punctSpace/g,_r).replace(/punct/g,es).getRegex(),Yg="^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|notPunc\
tSpace(_+)(?!_)(?=punctSpace|$)|(?!_)[\\s](_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punct(_+)(?!_)(?=punct)|(?:(?!_)punct|notPunctSpace)(_+)(?!_)(?=notPunctSpace)",Zg=Y(Yg,"gu").replace(/notPunctSpace/g,
kr).replace(/punctSpace/g,_r).replace(/punct/g,es).getRegex(),e0=Y(/^~~?(?:((?!~)punct)|[^\s~])/,"u").replace(/punct/g,es).getRegex(),t0="^[^~]+(?=[^~])|(?!~)punct(~~?)(?=[\\s]|$)|notPunctSpace(~~?)(?!\
~)(?=punctSpace|$)|(?!~)punctSpace(~~?)(?=notPunctSpace)|[\\s](~~?)(?!~)(?=punct)|(?!~)punct(~~?)(?!~)(?=punct)|notPunctSpace(~~?)(?=notPunctSpace)",n0=Y(t0,"gu").replace(/notPunctSpace/g,kr).replace(
/punctSpace/g,_r).replace(/punct/g,es).getRegex(),s0=/\\([!"#$%&'()*+,\-./:;<=>?@\[\]\\^_`{|}~])/g,r0=Y(/(`+)(?:[^`]|[^`][\s\S]*?[^`])\1(?!`)|`+|\\(punct)/,"gu").replace(/punct/g,es).getRegex(),o0=Y(/^<(scheme:[^ \x00-\x1f<>]*|email)>/).
replace("scheme",/[a-zA-Z][a-zA-Z0-9+.-]{1,31}/).replace("email",/[a-zA-Z0-9.!#$%&'*+/=?^_`{|}~-]+(@)[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)+(?![-_])/).
getRegex(),l0=Y(Xi).replace("(?:-->|$)","-->").getRegex(),i0=Y("^comment|^</[a-zA-Z][a-zA-Z0-9-]*\\s*>|^<[a-zA-Z][a-zA-Z0-9-]*(?:attribute)*?\\s*/?>|^<\\?[\\s\\S]*?\\?>|^<![a-zA-Z][\\s\\S]*?>|^<!\\[CDATA\\[[\\s\\\
S]*?\\]\\]>").replace("comment",l0).replace("attribute",/\s+[a-zA-Z:_][\w.:-]*(?:\s*=\s*"[^"]*"|\s*=\s*'[^']*'|\s*=\s*[^\s"'=<>`]+)?/).getRegex(),cf=/\[(?:\\[\s\S]|[^\[\]\\])*\]/,Go=Y(/(?:\[(?:brackets|\\[\s\S]|[^\[\]\\])*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\])|[^\[\]\\`])*?/).
replace("brackets",cf).getRegex(),tl=/\\[^ \t\n\x00-\x1f]|\\(?=[ \t\n])|[^ \t\n\x00-\x1f\\()]/,a0=Y(/\((?:char)*\)/).replace("char",tl).getRegex(),c0=Y(/\((?:char|p1)*\)/).replace("char",tl).replace("\
p1",a0).getRegex(),u0=Y(/\((?:char|p2)*\)/).replace("char",tl).replace("p2",c0).getRegex(),p0=Y(/(?!<)(?:char|p3)+/).replace("char",tl).replace("p3",u0).getRegex(),f0=Y(/^!?\[(label)\]\([ \t\n]*(href)(?:(?:[ \t]+(?:\n[ \t]*)?|\n[ \t]*)(title))?[ \t\n]*\)/).
replace("label",Go).replace("href",Y(/<(?:\\.|[^\n<>\\])*>|bareHref|(?=\))/).replace("bareHref",p0).getRegex()).replace("title",/"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|\((?:\\[\s\S]|[^()\\])*\)/).
getRegex(),d0=Y(/^!?\[(label)\]\[(ref)\]/).replace("label",Go).replace("ref",qi).getRegex(),h0=Y(/^!?\[(ref)\](?:\[\])?/).replace("ref",qi).getRegex(),wp=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\]){1,999}/,m0=Y(
/(?:[^\[\]\\`]*(?:\[(?:brackets|\\[\s\S]|[^\[\]\\])*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\]))){0,999}?[^\[\]\\`]*?/).replace("brackets",cf).getRegex(),g0=Y("reflink|nolink(?!\\()","g").replace("refl\
ink",Y(/^!?\[(label)\]\[(ref)\]/).replace("label",m0).replace("ref",wp).getRegex()).replace("nolink",Y(/^!?\[(ref)\](?:\[\])?/).replace("ref",wp).getRegex()).getRegex(),Vi=/[hH][tT][tT][pP][sS]?|[fF][tT][pP]/,
b0=/(?:[\w-]|\\[-_])/,_0=/\\?\.(?=[a-zA-Z0-9])/,ji=Y(/(?:char+dot)+char*[a-zA-Z0-9](?!char|dot)/).replace(/char/g,b0).replace(/dot/g,_0).getRegex(),k0=Y(/(?:[A-Za-z0-9._+-]|\\[._+-])+(@)domain/).replace(
"domain",ji).getRegex(),y0=Y(/(?:mailto:email|xmpp:email(?:\/[A-Za-z0-9@.]+)?)/).replace(/email/g,/(?:[A-Za-z0-9._+-]|\\[._+-])+@domain/).replace(/domain/g,ji).getRegex(),Ki={anyPunctuation:s0,anyPunctuationOutsideCode:r0,
autolink:o0,blockSkip:Jg,br:rf,code:Ig,del:gr,delLDelim:gr,delRDelim:gr,emStrongLDelim:Wg,emStrongRDelimAst:Gg,emStrongRDelimUnd:Qg,escape:Og,link:f0,nolink:h0,punctuation:Bg,reflink:d0,reflinkSearch:g0,
tag:i0,text:Dg,url:gr},w0={...Ki,emStrongLDelim:Ug,emStrongRDelimAst:Kg,emStrongRDelimUnd:Zg,link:Y(/^!?\[(label)\]\((.*?)\)/).replace("label",Go).getRegex(),reflink:Y(/^!?\[(label)\]\s*\[([^\]]*)\]/).
replace("label",Go).getRegex()},x0=/(?:[\w-]+\.){0,10}?[a-zA-Z0-9-]*_(?:[\w-]*\.[\w-]+|[\w-]+|(?=[^\s<]))(?!\.?[\w-])/;function uf(e){return Y(/^(?:emailHead[^a-zA-Z0-9](?=emailProtocol)|(`+|~+|[^`~])(?:(?=[`~])|(?= {2,}\n)|emailAhead[\s\S]*?(?:(?=[\\<!\[`*~_]|\b_|protocolStart(?:protocol):\/\/|wwwStart|$)|[^ ](?= {2,}\n)|[^a-zA-Z0-9](?=emailProtocol)emailTail)))/).
replace("emailHead",e?/[A-Za-z0-9.+-]+(?=@)|/:"").replace("emailAhead",e?/(?=[a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-]+@)|/:"").replace("emailTail",e?/|[^a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-](?=[a-zA-Z0-9.!#$%&'*+\/=?_`{\|}~-]+@)/:
"").replace("protocolStart",Ii?"(?<![a-zA-Z])":"").replace("protocol",Vi).replace(/emailProtocol/g,/(?:mailto|xmpp):/).replace("wwwStart",Ii?"(?<![^\\s*_~(])www\\.":"www\\.").getRegex()}function pf(e){
return Y(e).replace(/\{2,\}/g,"*").getRegex()}var qr={...Ki,emStrongRDelimAst:Vg,emStrongLDelim:qg,delLDelim:e0,delRDelim:n0,url:Y(/^emailProtocol|^((?:protocol):\/\/|www\.)(?!invalidDomain)(?:[a-zA-Z0-9\-]+\.?)+[^\s<]*|^email/).
replace("invalidDomain",x0).replace("emailProtocol",y0).replace("protocol",Vi).replace("email",k0).getRegex(),del:/^(~~?)(?=[^\s~])((?:\\[\s\S]|[^\\])*?(?:\\[\s\S]|[^\s~\\]))\1(?=[^~]|$)/,text:uf(!0)},
ff={...qr,br:Y(rf).replace("{2,}","*").getRegex(),text:pf(qr.text)},Di={bare:Y(/(^|[^A-Za-z0-9._+\\-]|\\(?![._+-]))(?:[A-Za-z0-9._+-]|\\[._+-])+(?=@domain)/,"g").replace("domain",ji).getRegex(),urlStart:Y(
/^(?:(?:protocol):\/\/|www\.[a-zA-Z0-9-]|(?:mailto|xmpp):)/).replace("protocol",Vi).getRegex(),text:uf(!1)},S0={...Di,text:pf(Di.text)};function v0(e){if(e.url===qr.url){if(e.text===qr.text)return Di;
if(e.text===ff.text)return S0}}var Is={normal:Gi,gfm:$g,pedantic:Ng},Qt={normal:Ki,gfm:qr,breaks:ff,pedantic:w0},T0={"&":"&amp;","<":"&lt;",">":"&gt;",'"':"&quot;","'":"&#39;"},xp=e=>T0[e];function Xt(e,t){
if(t){if(_e.escapeTest.test(e))return e.replace(_e.escapeReplace,xp)}else if(_e.escapeTestNoEncode.test(e))return e.replace(_e.escapeReplaceNoEncode,xp);return e}function P0(e){return _e.numericCharacterReference.
test(e)?e.replace(_e.numericCharacterReferenceOrAmpersand,(t,s,n)=>{if(s===void 0&&n===void 0)return"&amp;";let r=s===void 0?Number.parseInt(n,16):Number.parseInt(s,10);return r===0||r>1114111||r>=55296&&
r<=57343?"\uFFFD":r===38?"&amp;":String.fromCodePoint(r)}):e}function Sp(e){if(_e.unchangedUrl.test(e))return e;try{e=encodeURI(e).replace(_e.percentDecode,"%")}catch{return null}return e}function C0(e){
let t=[],s=0;for(let n=e.indexOf("|");n!==-1;n=e.indexOf("|",n+1)){let r=n;for(;r>s&&e[r-1]==="\\";)r--;(n-r)%2||(t.push(e.slice(s,n)),s=n+1)}return t.push(e.slice(s)),t}function Bi(e,t){let s=e.includes(
"\\|"),n=s?C0(e):e.split("|");if(_e.tableContent.test(n[0])||n.shift(),n.length>0&&!_e.tableContent.test(n[n.length-1])&&n.pop(),t)for(n.length>t&&(n.length=t);n.length<t;)n.push("");for(let r=0;r<n.length;r++){
let o=n[r],l=o.search(_e.tableContent);if(l===-1){n[r]="";continue}let i=o.length;for(;!_e.tableContent.test(o[i-1]);)i--;let c=o.slice(l,i);n[r]=s?c.replace(_e.slashPipe,"|"):c}return n}function An(e,t){
let s=e.length;for(;s>0&&e[s-1]===t;)s--;return e.slice(0,s)}function mr(e){let t=e.length;for(;t>0;){let s=e.charCodeAt(t-1);if(s!==32&&s!==9&&s!==10)break;t--}return e.slice(0,t)}function vp(e){let t=e.
length;for(;t>0;){let n=e.charCodeAt(t-1);if(n!==32&&n!==9&&n!==10)break;t--}let s=e.indexOf(`
`,t);return s===-1?e:t===0?"":e.indexOf(`
`,s+1)===-1?e:e.slice(0,s)}function Vo(e,t=!1){let s=t?_e.multipleSpaceGlobal:_e.multipleSpaceTabGlobal,n=e.trim().replace(s," ").toLowerCase();return n.includes("\u0131")?n.split("\u0131").map(r=>r.toUpperCase().
toLowerCase()).join("\u0131"):n.toUpperCase().toLowerCase()}function Tp(e,t){if(e.indexOf(t[0])===-1&&e.indexOf(t[1])===-1)return-1;let s=0;for(let n=0;n<e.length;n++)if(e[n]==="\\")n++;else if(e[n]===
t[0])s++;else if(e[n]===t[1]&&(s--,s<0))return n;return s>0?-2:-1}var E0=`?!.,:*_'"~`;function A0(e){return e>=48&&e<=57||e>=65&&e<=90||e>=97&&e<=122}function Pp(e,t,s,n){let r=0;for(let o=0;o<t;o++)e[o]===
s?r--:e[o]===n&&r++;return r}function M0(e){let t=e.length,s,n;for(;t>0;){let r=e[t-1];if(r===")"){if(s??=Pp(e,t,"(",")"),s<=0)break;s--,t--}else if(r==="]"){if(n??=Pp(e,t,"[","]"),n<=0)break;n--,t--}else if(r===
";"){let o=t-2;for(;o>=0&&A0(e.charCodeAt(o));)o--;t=o>=0&&o<t-2&&e[o]==="&"?o:t-1}else if(E0.includes(r))t--;else break}return t}var Yn=new WeakMap,Qi=0;function Yi(e){let t={"*":-1,_:-1},s=-1,n=e.length;
for(let r=0;r<n;r++){let o=e[r];if(o!=="*"&&o!=="_"&&o!=="~")continue;let l=r===0?`
`:e[r-1],i=r+1;for(;i<n&&e[i]===o;)i++;l!==" "&&l!=="	"&&l!==`
`&&l!=="\r"&&l!=="\f"&&(o==="~"?s=r:t[o]=r),r=i-1}return{maskedSrc:e,lastPossibleEmStrongCloserIndex:t,lastPossibleDelCloserIndex:s}}function Cp(e){let t={"*":[],_:[]},s={"*":[],_:[]},n=e.length;for(let o=0;o<
n;o++){let l=e[o];if(l!=="*"&&l!=="_")continue;let i=o===0?`
`:e[o-1],c=o+1;for(;c<n&&e[c]===l;)c++;i!==" "&&i!=="	"&&i!==`
`&&i!=="\r"&&i!=="\f"&&(t[l].push(o),s[l].push(c-o)),o=c-1}let r={"*":[],_:[]};for(let o of["*","_"]){let l=s[o],i=new Array(l.length),c=0;for(let u=l.length-1;u>=0;u--)c+=l[u],i[u]=c;r[o]=i}return{closerRunStarts:t,
closerCharSuffix:r}}function R0(e,t,s,n){let r=t===void 0?{}:Yi(t);s&&(r.tag=s),n&&(r.code=n,Qi++);let o=Yn.get(e);o?o.push(r):Yn.set(e,[r])}function $0(e){let t=Yn.get(e);t&&(t.pop()?.code&&Qi--,t.length===
0&&Yn.delete(e))}function df(e,t,s){let n=Yn.get(e)?.at(-1);return n?.maskedSrc===t?n.lastPossibleEmStrongCloserIndex[s]:Yi(t).lastPossibleEmStrongCloserIndex[s]}function L0(e,t,s,n){let r=Yn.get(e)?.
at(-1),o;r&&r.maskedSrc===t?(r.closerRunIndex||(r.closerRunIndex=Cp(t)),o=r.closerRunIndex):o=Cp(t);let l=o.closerRunStarts[s],i=0,c=l.length;for(;i<c;){let u=i+c>>>1;l[u]<n?i=u+1:c=u}return i<l.length?
o.closerCharSuffix[s][i]:0}function hf(e,t){let s=Yn.get(e)?.at(-1);return s?.maskedSrc===t?s.lastPossibleDelCloserIndex:Yi(t).lastPossibleDelCloserIndex}function mf(e,t){let s=Yn.get(e)?.at(-1)?.tag;
return s&&s.currentSrc===t?s:void 0}function Zi(e,t){let s=e.lastGt??=e.src.lastIndexOf(">");if(s<=t)return!1;let n=e.src,r=n.charCodeAt(t+1);return r===63?(e.lastPiEnd??=n.lastIndexOf("?>"))>=t+2:r===
33?n.charCodeAt(t+2)===45&&n.charCodeAt(t+3)===45?(e.lastCommentEnd??=n.lastIndexOf("-->"))>=t+2:n.startsWith("<![CDATA[",t)?(e.lastCdataEnd??=n.lastIndexOf("]]>"))>=t+9:s>=t+3:!0}function N0(e,t){if(Qi===
0)return;let s=Yn.get(e)?.at(-1)?.code;return s&&s.currentSrc===t?s:void 0}function ea(e,t){let s=t;for(;e.charCodeAt(s)===96;)s++;return s-t}function gf(e,t,s){for(;(t=e.indexOf("`",t))!==-1;){let n=ea(
e,t);if(n===s)return t;t+=n}return-1}function jo(e,t=0){let s=t,n="";for(let r of e)if(r==="	"){let o=4-s%4;n+=" ".repeat(o),s+=o}else n+=r,s++;return n}function bf(e,t,s){let n=s.blockquoteFenceClose.
exec(e)?.[1];return n&&n[0]===t[0]&&n.length>=t.length}function O0(e,t){let s=0,n=0;for(;e[n]===" "||e[n]==="	";){let r=e[n]==="	"?4-s%4:1;if(s+r>t)return s<t?" ".repeat(s+r-t)+e.slice(n+1):e.slice(n);
s+=r,n++}return e.slice(n)}function I0(e){let t="",s=0;for(let n=0;n<e.length;n++){let r=e[n],o="",l=0,i=0,c=0,u=0,p=0;for(;p<r.length&&c<u+4;p++)if(r[p]===" "||r[p]==="	")c+=r[p]===" "?1:4-c%4;else if(r[p]===
">"&&(!t||l<s))o+=" ".repeat(c-o.length)+">",c++,l++,i=p+1,u=c+ +(r[i]===" "||r[i]==="	");else break;l!==s&&(t="");let f=l?o+" ".repeat(c-o.length)+r.slice(p):r,m=f.slice(u);if(t){if(!bf(m,t,_e)){r[i]===
"	"&&o.length%4!==3&&(o+=" ".repeat(4-o.length%4),i++),e[n]=o+r.slice(i);continue}t=""}else{if(_e.blockquoteListItemStart.test(m))break;t=_e.blockquoteFenceOpen.exec(m)?.[1]??"",s=l}e[n]=f}}var ta=Qt.
normal.tag,_f=Qt.normal.autolink,kf=Qt.normal.code,Ep=Qt.normal.anyPunctuationOutsideCode;function yf(e,t,s,n){if(s===kf){let o=ea(e,t);if(!n.has(o)){let l=gf(e,t+o,o);if(l!==-1)return l+o-1;n.add(o)}
return t+o-1}let r=s.exec(e.slice(t));return r?t+r[0].length-1:t}function D0(e,t){if(!e.includes("\\")||!e.includes("\\[")&&!e.includes("\\]"))return e;let s="",n=0,r;for(let o=0;o<e.length;o++){if(e[o]===
"\\"&&e[o+1]!==void 0){(e[o+1]==="["||e[o+1]==="]")&&(s+=e.slice(n,o)+e[o+1],n=o+2),o++;continue}e[o]==="`"&&(o=yf(e,o,t.inline.code,r??=new Set))}return n===0?e:s+e.slice(n)}function Ap(e,t,s,n,r){let o=t.
href,l=t.title||null,i=D0(e[1],r),c=e[0].charAt(0)==="!",u=n.state.inLink,p=n.state.linkEmitted,f=n.state.inRawBlock;n.state.inLink=!0,n.state.linkEmitted=!1;let m,g=!1,k=!1;try{m=n.inlineTokens(e[1]),
g=n.state.linkEmitted,k=!0}finally{n.state.linkEmitted=p,n.state.inLink=u,(c||!k)&&(n.state.inRawBlock=f)}if(!c){if(g){n.state.inRawBlock=f;return}n.state.linkEmitted=!0}return{type:c?"image":"link",raw:s,
href:o,title:l,text:i,tokens:m}}function B0(e,t,s,n){let r=s.other.indentCodeCompensation.exec(e);if(r===null)return t;let o=r[1].length;return t.split(`
`).map(l=>{let i=s.other.beginningSpace.exec(l);if(i===null)return l;let[c]=i,u=c.indexOf("	");if(u!==-1&&u<o){if(n)return" ".repeat(4-o)+l.slice(u+1);if(e[o]==="~")return l}return l.slice(Math.min(c.
length,o))}).join(`
`)}function Fo(e,t,s){return e.includes("	")?e.replace(s.leadingSpaceTab,n=>jo(n,t)):e}function zo(e){let t=e.indexOf(`
`);return t<0?e:e.slice(0,t)}function Ho(e,t,s){let n=t.listTextInterrupt.exec(e);return!n||s&&n[0]==="|"}function Mp(e,t,{other:s}){if(e==="?")return e;if(e)return bf(t,e,s)?"":e;let n=0;for(;n<3&&t[n]===
" ";)n++;return t[n]==="<"||t[n]===">"||s.blockquoteListItemStart.test(t)?"?":t[n]!=="`"&&t[n]!=="~"?"":s.blockquoteFenceOpen.exec(t)?.[1]??""}function F0(e,t,s,n,r){let o=s.split(`
`),l=0,i=0;for(let c of e){if(!t.startsWith(c.raw,l))return;let u=i,p=c.raw.split(`
`);if(l+=c.raw.length,i+=p.length-1,c.type!=="code"||c.codeBlockStyle==="indented")continue;let f=p.at(-1)?p:p.slice(0,-1),m=r.blockquoteFenceOpen.exec(f[0])?.[1],g=r.blockquoteFenceClose.exec(f.at(-1))?.[1];
if(!m)continue;let k=r.indentCodeCompensation.exec(c.raw)?.[1].length??0,x=o.slice(u+1,u+f.length-(g?.[0]===m[0]&&g.length>=m.length?1:0));if(!x.some(w=>w.includes("	")))continue;let b=x.map(w=>O0(w,n+
k)).join(`
`);c.text=!b||b.endsWith(`
`)?b+`
`:b}}function Rp(e,t,s){let n=e,r=0,o=e.startsWith(" >")?1:0,l=!0,i;for(;!t.test(n)&&(i=s.other.nestedBlockMarker.exec(n));){let u=e.length-n.length+i[0].search(s.other.nonSpaceChar);l&&(r+=u-o,o=u),l=
e[u]!==">",n=n.slice(i[0].length),l||(o=e.length-n.length)}let c=e.search(s.other.nonSpaceChar);return c>1&&e[c]===">"?[n,-1]:[n,l?r+e.length-n.length+n.search(s.other.nonSpaceChar)-o:r]}function $p(e,t){
return t.orderedListText.test(e)&&!t.listInterruptsParagraph.test(e)}function z0(e,t,s){let n="",r;for(;r=s.other.nestedListMarkerSpace.exec(e);){let o=jo(r[0],t);if(n+=o,t+=o.length,e=e.slice(r[0].length),
o.length-r[1].length>4)break}return n+e}function Lp(e,t,s,n,r){if(!t.includes("<"))return!1;let o=n.inline.tag===ta,l=n.inline.autolink===_f,i=o||l?mf(r,e)??{src:e,currentSrc:e}:void 0,c=i?i.src.length-
e.length:0,u=i?i.lastGt??=i.src.lastIndexOf(">"):0;if(o&&l&&u<=c+s)return!1;let p;for(let f=0;f<t.length;f++){if(t[f]==="\\"){f++;continue}if(t[f]==="`"){f=yf(t,f,n.inline.code,p??=new Set);continue}if(t[f]!==
"<")continue;let m=c+s+f;if(o&&l&&u<=m)return!1;let g=e.slice(s+f),k=(!o||Zi(i,m)?n.inline.tag.exec(g):null)||(!l||u>m?n.inline.autolink.exec(g):null);if(k){if(k[0].length>t.length-f)return!0;f+=k[0].
length-1}}return!1}function Ko(e){if(!e)return!1;let t=e.length-1;for(;t>=0&&e[t].type==="space";){if(e[t].raw.includes(`
`))return!1;t--}let s=e[t];return!s||s.raw.endsWith(`
`)?!1:s.type==="paragraph"||s.type==="text"||s.type==="def"?!0:s.type==="list"?Ko(s.items.at(-1)?.tokens):s.type==="blockquote"?Ko(s.tokens):!1}var Np=new WeakMap;function Op(e,t){if(e.ahead&&(e.ahead.
left-=t)<0)throw new Error}function H0(e,t,s,n){let{state:r,inlineQueue:o,tokens:l}=e,{links:i}=l;s.left-=t.length,s.depth++,e.state={...r,top:!1,lineColumn:n,ahead:s},e.inlineQueue=[],l.links=Object.
create(null);try{return Ko(e.blockTokens(t,[]))}catch{return!0}finally{e.state=r,e.inlineQueue=o,l.links=i,s.depth--}}function Ip(e,t){return e.includes("	")&&e.split(`
`).some(s=>t.tableDelimiterRow.test(s.trimStart().replace(t.nestedContainerMarkers,"")))}function Jo(e,t){return t?.lineColumn?.(e.length-e.indexOf(`
`)-1)===-1}function Wo(e,t){if(!e||!t.other.tableDelimiter.test(e[2]))return;let s=Bi(e[1]),n=Bi(e[2]);if(s.length===n.length)return[s,n]}var J0=new Set(["code","heading","hr","html","table"]),Dt=class wf{options;rules;lexer;constructor(t){
this.options=t||Zn}space(t){let s=this.rules.block.newline.exec(t);if(s&&s[0].length>0)return{type:"space",raw:s[0]}}code(t){let s=this.lexer?.state.lastToken?.type;if(!this.options.pedantic&&(s==="de\
f"||this.options.gfm&&(s==="paragraph"||s==="text")))return;let n=this.rules.block.code.exec(t);if(n){let r=this.options.pedantic?n[0]:vp(n[0]).replace(this.rules.other.codeTrailingBlankLine,""),o=r.replace(
this.rules.other.codeRemoveIndent,"");return{type:"code",raw:r,codeBlockStyle:"indented",text:o}}}fences(t){let s=this.rules.block.fences.exec(t);if(s){let n=s[0],r=B0(n,s[3]||"",this.rules,this.lexer.
state.top&&!this.lexer.state.inBlockquote);s[3]!==void 0&&(r===""||r.endsWith(`
`))&&(r+=`
`);let o=s[2];if(o){let l=0,i=o.length;for(;l<i&&(o[l]===" "||o[l]==="	");)l++;for(;i>l&&(o[i-1]===" "||o[i-1]==="	");)i--;o=o.slice(l,i).replace(this.rules.inline.anyPunctuation,"$1")}return{type:"co\
de",raw:n,lang:o,text:r}}}heading(t){let s=this.rules.block.heading.exec(t);if(s){let n;if(this.options.pedantic)n=s[2].trim(),this.rules.other.endingHash.test(n)&&(n=An(n,"#").trim());else{if(n=mr(s[2]),
this.rules.other.endingHash.test(n)){let r=An(n,"#");(!r||this.rules.other.endingSpaceTabChar.test(r))&&(n=mr(r))}n=n.replace(this.rules.other.leadingSpaceTab,"")}return{type:"heading",raw:An(s[0],`
`),depth:s[1].length,text:n,tokens:this.lexer.inline(n)}}}hr(t){let s=this.rules.block.hr.exec(t);if(s)return{type:"hr",raw:An(s[0],`
`)}}blockquote(t){let s=this.rules.block.blockquote.exec(t);if(s){let n=An(s[0],`
`).split(`
`),r=n.length,o=[],l=[],{pedantic:i,gfm:c}=this.options,u=c&&!i,{state:p}=this.lexer,{other:f}=this.rules,{top:m,lineColumn:g,inBlockquote:k,lastToken:x}=p,b=s[0].includes("	"),w=g&&b?new Map:void 0,S=0,
E=0,T=0,A,P="";Op(p,s[0].length),p.inBlockquote=!0,p.lineColumn=w&&(O=>w.get(S-1-O)??0);try{for(;E<r;){let O=A?r:E;for(;O<r&&!f.blockquoteStart.test(n[O])&&!(O>E&&u&&f.tableDelimiterRow.test(n[O]));)O++;
for(;O<r&&f.blockquoteStart.test(n[O]);)O++;let F=n.slice(E,O);b&&!A&&m&&!k&&I0(F);let D=T;for(let $=0;$<F.length;$++){let z=F[$];if(z[0]===">"||f.blockquoteStart.test(z)){let U=z.indexOf(">")+1;z=z.slice(
U);let re=z[0]===" "||z[0]==="	";if(b){let B=(g?.(t.length-D)??0)+U;z[0]==="	"&&A?.type!=="blockquote"&&(z=Fo(z,B,f)),w?.set(S,B+Number(re))}re&&(z=z.slice(1))}else!A&&$&&f.listSetextUnderline.test(z)?
z="    "+z.trimStart():A?.type==="list"&&u&&f.tableDelimiterRow.test(z)&&(z=z.trimStart());D+=n[E+$].length+1,S+=z.length+1,F[$]=z}let N=F.join(`
`);if(A){let $=A.raw+P,z=$+`
`+N;p.lastToken=l.at(-1),p.top=m;let U=this[A.type](z);l.push(U);let re=U.raw.slice($.length).split(`
`).length-1;if(A.type==="blockquote"){z.slice(U.raw.length)===`
`&&(re=F.length);let B=o.pop();o.push(B.slice(0,Math.max(0,B.length-P.length-A.text.length))+U.text)}for(let B=0;B<re;B++){let Je=n[E++];T+=Je.length+1,A.type==="list"&&o.push(f.blockquoteStart.test(Je)?
F[B]:Je)}if(A=void 0,E===r||!f.blockquoteStart.test(n[E]))break;continue}if(E=O,T=D,o.push(N),p.top=!0,p.lastToken=x,this.lexer.blockTokens(N,l,!0),O===r)break;let M=l.length-1;if(P="",!i)for(;l[M]?.type===
"space";)P=l[M--].raw+P;let V=l[M]?.type;if(J0.has(V)||V==="list"&&!i&&!Ko(l[M].items.at(-1)?.tokens))break;(V==="blockquote"||V==="list")&&(A=l[M],l.length=M)}}finally{p.lineColumn=g,p.top=m,p.inBlockquote=
k,p.lastToken=x}return{type:"blockquote",raw:t.slice(0,T-1),tokens:l,text:o.join(`
`)}}}list(t){let{block:s,other:n}=this.rules,r=s.list.exec(t);if(r){let{state:o,inlineQueue:l}=this.lexer,{pedantic:i,gfm:c}=this.options,u=c&&!i,p=o.lastToken?.type;if(!i&&(p==="text"||p==="def")&&!n.
listInterruptsParagraph.test(t))return;let f=t,m=r[1].trim(),g=m.length>1,k={type:"list",raw:"",ordered:g,start:g?+m.slice(0,-1):"",loose:!1,items:[]},x=n.listItemRegex(g?"\\d{1,9}\\"+m.slice(-1):i?"[\
*+-]":"\\"+m),{lineColumn:b,top:w,ahead:S}=o,E=[],T=!1,A=!this.options.pedantic&&this.fences===wf.prototype.fences&&!this.options.extensions?.block?.length,P=[];for(;t&&(r=x.exec(t))&&!s.hr.test(t);){
let D="",N,M=0,V=!1,$=b?.(t.length)??0,z=t;t=t.slice(r[0].length);let U=zo(r[2]),re=r[1].length,B=i?jo(U,re):Fo(U,$+re,n),Je=n.blankLine.test(B),oe=Je?zo(t):"",he=Je?1:B.search(n.nonSpaceChar);he>4&&(he=
1);let ue=i?2:re+he;if(i?D=B.replace(n.leadingSpaceTab,""):Je||(B=B.slice(he),o.top&&!o.inBlockquote&&B.includes("	")&&(B=z0(B,ue,this.rules)),D=B),Je&&n.blankLine.test(oe))do t=t.slice(oe.length+1),oe=
zo(t);while(t&&n.blankLine.test(oe));else if(t){let K=n.nextBulletRegex(ue),ze=n.hrRegex(ue),pt=n.fencesBeginRegex(ue),Ie=(i?n.pedanticHeadingBeginRegex:n.headingBeginRegex)(ue),we=n.htmlBeginRegex(ue),
Yt=n.blockquoteBeginRegex(ue),rt=!1,te=i?-2:-1,xt=0,je=0,Bt=!1,bn=!0,_n=0,kn="";for(;t;){let Wn=zo(t);if(oe=i?Wn.replace(n.listReplaceNesting,"  "):Wn,K.test(oe)||Yt.test(oe)||pt.test(oe)||Ie.test(oe)||
we.test(oe)||ze.test(oe))break;let an=i?oe:Fo(oe,0,n),Ut=an.search(n.nonSpaceChar);if(Ut>=ue||n.blankLine.test(oe))D+=`
`+an.slice(ue),rt=!1;else{if(Je)break;let $e=u&&n.tableDelimiterRow.test(oe);if(!i&&!rt){let de=!1,Pe="";for(let Ke of D.slice(_n).split(`
`)){if(kn=Mp(kn,Ke,this.rules),te===-2)continue;let Le=Ke.search(n.nonSpaceChar),At=(te===-1||je<0)&&!bn;if(bn=Le<0,_n+=Ke.length+1,Pe&&(Le<0||Le>=te)){Pe=Mp(Pe,Ke.slice(te),this.rules);continue}if(Pe=
"",$e&&Le<0&&te>0&&!xt){de=!0;continue}if(de&&Le>=te+4)continue;if(de=!1,Le<0){te=-1;continue}let Ze=Ke.slice(Le);if($e&&(je=-1),te>=0){let Rt=je>=0?je:te;if(Le>=Rt+4||Ho(Ze,n,$e)||$e&&n.blockquoteListItemStart.
test(Ze)&&!n.listInterruptsParagraph.test(Ze)||Le>=te&&je===te&&$p(Ze,n)||Bt&&Le>=Rt&&Ze[0]===">"&&$p(Ze.replace(n.blockquoteSetextReplace2,""),n))continue}te=-1;let Ne=$e?jo(Ke,$+ue):Ke,[et,St]=Ne.includes(
"	")?[Ne,Le]:Rp(Ne,ze,this.rules),Mt=et.search(n.nonSpaceChar);if(Mt<0)continue;let Xn=et.slice(Mt);if(Mt<4&&Ho(Xn,n,$e)){te=Ne.length-Xn.length;let Rt=Ne.indexOf(">");$e&&Rt>=0&&Rt<te&&(te=Rt),xt=et===
Ne?te+4:0,je=St,Bt=Rt===St&&Ne.lastIndexOf(">",te)===Rt,(At&&Ze[0]!==">"&&!n.listInterruptsParagraph.test(Ze)||s.def.test(Xn)||$e&&(Ne.includes("|")||Ne.includes(">")))&&(je=-1)}else if($e&&et!==Ne&&!n.
blockquoteStart.test(Ne)){if(Xn[0]==="<"){let Rt=et+D.slice(_n-1);s.html.exec(Rt)?.[0]===Rt&&(Pe="?")}else Pe=n.blockquoteFenceOpen.exec(et)?.[1]??"";te=Ne.length-et.length,xt=0,de=!0}else Mt<4&&"`~<".
includes(Xn[0])&&(te=-2)}if(Pe||kn&&kn!=="?")break;if(n.onlyMarkers.test(B)&&(S?S.depth<2:W0(this))){let Ke=mr(D),Le=2*D.length+100,At=S?0:Np.get(l)??2e4,Ze=S??{left:Le+At-M,depth:0};if(Ke.length<=Ze.
left){let Ne=H0(this.lexer,Ke,Ze,N||$e||u&&Ip(Ke,n)?et=>N?.has(Ke.length-et)?-1:$+ue:void 0);if(S||(M=Le-Math.max(Ze.left-At,0),Ze.left<At&&Np.set(l,Math.max(Ze.left,0))),!Ne){V=!!$e&&Ke.includes("	");
break}}}de&&(te=-1)}let Gt=B;if(!i&&!D.includes(`
`)&&!B.includes("	")&&([Gt]=Rp(B,ze,this.rules),n.blankLine.test(Gt)))break;let Zt=!rt&&Gt.replace(n.tabCharGlobal,"    ").search(n.nonSpaceChar)>=4;if(!rt){if(Zt&&te<0||pt.test(Gt)||Ie.test(Gt)||we.test(
Gt)||ze.test(Gt))break;if(!i){let de=B.replace(n.nestedContainerMarkers,"");if(s.fences.test(de)||s.heading.test(de)||s.hr.test(de))break}}let qn=!i&&n.listSetextUnderline.test(oe)&&(Zt||rt||!oe.includes(
"	")&&s.lheading.test(`${B}
${oe}`)),le=an.slice(Ut),W=qn?" ".repeat(Zt?xt:te>=0&&!xt?0:4)+oe.trimStart():oe;if($e)(N??=new Set).add(D.length+1),W=oe.trimStart();else if(te>=0&&!xt&&je>=0&&Ut>=4&&je+4<=Ut+ue)W=!c&&te>je&&Ho(le,n)?
le:" ".repeat(Math.max(je+4,te>je?Ut:0))+le;else{let de=!i&&!rt&&an.startsWith("    ")?s.list.exec(B):null;if(de?.[2]){let Pe=de[1].length,Ke=Fo(de[2],Pe,n),Le=Ke.search(n.nonSpaceChar);Le>0&&Le<=4&&!n.
nestedBlockMarker.test(Ke.slice(Le))&&Ut>=Pe+Le&&n.listInterruptsParagraph.test(an.slice(Pe+Le))&&(W=`    ${an}`)}Ho(le,n)||(je=-1)}D+=`
`+W,_n=D.length+1,rt=!0}Je=n.blankLine.test(oe),t=t.slice(Wn.length+1),B=an.slice(ue)}}let fe=z.slice(0,z.length-t.length);if(k.loose||(k.loose=T,T=n.doubleBlankLine.test(fe)),N||V||u&&Ip(D,n)){let K=k.
items.length;E[K]=ze=>N?.has(k.items[K].text.length-ze)?-1:$+ue}k.items.push({type:"list_item",raw:fe,task:!!c&&n.listIsTask.test(D),loose:!1,text:D,tokens:[]}),A&&P.push(ue)}let O=k.items.at(-1);if(O)
O.raw=mr(O.raw),O.text=mr(O.text);else return;if(k.raw=mr(f.slice(0,f.length-t.length)),S&&t)return k;let F=[];for(let D=S?k.items.length-1:0;D<k.items.length;D++){let N=k.items[D];o.top=!1,F.push(l.length),
o.lineColumn=E[D];try{Op(o,N.text.length),N.tokens=this.lexer.blockTokens(N.text,[])}finally{o.lineColumn=b,o.top=w}if(S)return k;if(A&&N.raw.includes("	")&&N.tokens.some(M=>M.type==="code")&&F0(N.tokens,
N.text,N.raw,P[D],n),!k.loose){for(let M of N.tokens)if(M.type==="space"&&n.anyLine.test(M.raw)){k.loose=!0;break}}}for(let D=0;D<k.items.length;D++){let N=k.items[D],M=N.tokens[0];if(N.task&&(M?.type===
"text"||M?.type==="paragraph")){N.text=N.text.replace(n.listReplaceTask,""),M.raw=M.raw.replace(n.listReplaceTask,""),M.text=M.text.replace(n.listReplaceTask,"");for(let $=F[D];$<l.length;$++)if(l[$].
tokens===M.tokens){l[$].src=l[$].src.replace(n.listReplaceTask,"");break}let V=n.listTaskCheckbox.exec(N.raw);if(V){let $={type:"checkbox",raw:V[0]+" ",checked:V[0][1]==="x"||V[0][1]==="X"};N.checked=
$.checked,k.loose?M.tokens?(M.raw=$.raw+M.raw,M.text=$.raw+M.text,M.tokens.unshift($)):N.tokens.unshift({type:"paragraph",raw:$.raw,text:$.raw,tokens:[$]}):N.tokens.unshift($)}}else N.task&&(N.task=!1);
if(k.loose){N.loose=!0;for(let V of N.tokens)V.type==="text"&&(V.type="paragraph")}}return k}}html(t){let s=this.rules.block.html.exec(t);if(s){let n=this.lexer.state.lastToken?.type;if(!this.options.
pedantic&&(n==="paragraph"||n==="text"||n==="def")&&!this.rules.other.htmlBeginRegex(4).test(t))return;let r=vp(s[0]),o=r===s[0]?r:r+`
`;return{type:"html",block:!0,raw:r,pre:s[1]==="pre"||s[1]==="script"||s[1]==="style",text:o}}}def(t){let s=this.rules.block.def.exec(t);if(s){if(!this.rules.other.startAngleBracket.test(s[2])&&Tp(s[2],
"()")!==-1)return;let n=Vo(s[1],this.options.pedantic),r=s[2]?s[2].replace(this.rules.other.hrefBrackets,"$1").replace(this.rules.inline.anyPunctuation,"$1"):"",o=s[3]?s[3].substring(1,s[3].length-1).
replace(this.rules.inline.anyPunctuation,"$1"):s[3];return{type:"def",tag:n,raw:An(s[0],`
`),href:r,title:o}}}table(t){let{block:s,other:n}=this.rules,r;if(this.options.gfm&&!this.options.pedantic){let f=t.includes(`
`)&&n.tableHeader.exec(t);if(!f)return;if(r=Wo(f,this.rules),!r||Jo(t,this.lexer?.state)){this.lexer&&(this.lexer.state.rejectedTable=f[0]);return}}let o=s.table.exec(t);if(!o||(r??=Wo(o,this.rules),!r))
return;let[l,i]=r,c=o[3]&&n.tableContent.test(o[3])?o[3].replace(n.tableRowBlankLine,"").split(`
`):[],u=i.map(f=>n.tableAlignRight.test(f)?"right":n.tableAlignCenter.test(f)?"center":n.tableAlignLeft.test(f)?"left":null),p=(f,m)=>f.map((g,k)=>({text:g,tokens:this.lexer.inline(g),header:m,align:u[k]}));
return{type:"table",raw:An(o[0],`
`),header:p(l,!0),align:u,rows:c.map(f=>p(Bi(f,l.length),!1))}}lheading(t){let{block:s,other:n}=this.rules,r=(!this.options.pedantic&&this.lexer?.state.lastToken?.type==="def"?s.lheadingAfterDef:s.lheading).
exec(t);if(r){if(this.options.gfm&&!this.options.pedantic&&n.tableDelimiter.test(r[1]))for(let l=0,i;(i=r[1].indexOf(`
`,l))>=0;l=i+1){let c=n.tableHeader.exec(r[1].slice(l));if(c&&!Jo(t.slice(l),this.lexer?.state)){if(Wo(c,this.rules)){this.lexer&&(this.lexer.state.lheadingTableStop=t.length-l);return}break}}let o=r[1].
trim();return!this.options.pedantic&&o.includes(`
`)&&(o=o.replace(n.setextContinuationIndent,`
`)),{type:"heading",raw:An(r[0],`
`),depth:r[2].charAt(0)==="="?1:2,text:o,tokens:this.lexer.inline(o)}}}paragraph(t){let{block:s,other:n}=this.rules,r=this.lexer.state.rejectedTable,o=(r&&t.startsWith(r)?Cg(s.paragraph):s.paragraph).
exec(t);if(o){let l=o[1].endsWith(`
`)?o[1].slice(0,-1):o[1],i=l.indexOf(`
`)===-1&&l.charCodeAt(0)>32?l:l.replace(n.leadingSpaceTabGlobal,"");return{type:"paragraph",raw:o[0],text:i,tokens:this.lexer.inline(i)}}}text(t){let{block:s,other:n}=this.rules,r=s.text.exec(t);if(r){
let o=this.lexer?.state,l=this.options.gfm&&!this.options.pedantic,i=n.textIndentedContinuation.exec(t.slice(r[0].length))?.[0]??"",c=r[0]+i;if(i&&l){let p=c.lastIndexOf(`
`),f=t.slice(p+1);Wo(n.tableHeader.exec(f),this.rules)&&!Jo(f,o)&&(c=c.slice(0,p))}let u=c;return l&&(i||Jo(t,o)||o?.lastToken?.type==="text"&&(o.inBlockquote||s.code.test(c)))?u=c.replace(n.leadingSpaceTabGlobal,
""):i&&(u=r[0]+i.replace(n.codeRemoveIndent,"")),{type:"text",raw:c,text:u,tokens:this.lexer.inline(u)}}}escape(t){if(t.charCodeAt(0)!==92)return;let s=this.rules.inline.escape.exec(t);if(s)return{type:"\
escape",raw:s[0],text:s[1]}}tag(t){if(t.charCodeAt(0)!==60)return;if(this.rules.inline.tag===ta){let n=mf(this,t);if(n&&!Zi(n,n.src.length-t.length))return}let s=this.rules.inline.tag.exec(t);if(s)return!this.
lexer.state.inLink&&this.rules.other.startATag.test(s[0])?this.lexer.state.inLink=!0:this.lexer.state.inLink&&this.rules.other.endATag.test(s[0])&&(this.lexer.state.inLink=!1),!this.lexer.state.inRawBlock&&
this.rules.other.startPreScriptTag.test(s[0])?this.lexer.state.inRawBlock=!0:this.lexer.state.inRawBlock&&this.rules.other.endPreScriptTag.test(s[0])&&(this.lexer.state.inRawBlock=!1),{type:"html",raw:s[0],
inLink:this.lexer.state.inLink,inRawBlock:this.lexer.state.inRawBlock,block:!1,text:s[0]}}link(t){if(this.lexer.state.linkParenPossible===!1)return;let s=t.charCodeAt(0);if(s!==91&&s!==33)return;let n=this.
rules.inline.link.exec(t);if(n){let r=n[0].charAt(0)==="!"?2:1;if(!this.options.pedantic&&Lp(t,n[1],r,this.rules,this))return;let o=n[2];if(!this.options.pedantic&&this.rules.other.startAngleBracket.test(
o)){if(!this.rules.other.endAngleBracket.test(o))return;let u=An(o.slice(0,-1),"\\");if((o.length-u.length)%2===0)return}else{let u=Tp(n[2],"()");if(u===-2)return;if(u>-1){let p=(n[0].charAt(0)==="!"?
5:4)+n[1].length+u;n[2]=n[2].substring(0,u),n[0]=n[0].substring(0,p).trim(),n[3]=""}}let l=An(n[0].slice(0,-1),"\\");if((n[0].length-l.length)%2===0)return;let i=n[2],c="";if(this.options.pedantic){let u=this.
rules.other.pedanticHrefTitle.exec(i);u&&(i=u[1],c=u[3])}else c=n[3]?n[3].slice(1,-1):"";return this.options.pedantic&&(i=i.trim()),this.rules.other.startAngleBracket.test(i)&&(this.options.pedantic&&
!this.rules.other.endAngleBracket.test(o.trim())?i=i.slice(1):i=i.slice(1,-1)),Ap(n,{href:i&&i.replace(this.rules.inline.anyPunctuation,"$1"),title:c&&c.replace(this.rules.inline.anyPunctuation,"$1")},
n[0],this.lexer,this.rules)}}reflink(t,s){let n=t.charCodeAt(0);if(n!==91&&n!==33)return;let r;if((r=this.rules.inline.reflink.exec(t))||(r=this.rules.inline.nolink.exec(t))){let o=r[0].charAt(0)==="!"?
2:1;if(!this.options.pedantic&&Lp(t,r[1],o,this.rules,this))return;let l=s[Vo(r[2]||r[1],this.options.pedantic)];if(!l){let i=r[0].charAt(0);return this.lexer.state.inRawBlock?{type:"text",raw:i,text:i,
escaped:!0}:{type:"text",raw:i,text:i}}return Ap(r,l,r[0],this.lexer,this.rules)}}emStrong(t,s,n=""){let r=t[0];if(r!=="*"&&r!=="_")return;let o=s.length-t.length,l=df(this,s,r);if(l<=o)return;let i=this.
rules.inline.emStrongLDelim.exec(t);if(!i||!i[1]&&!i[2]&&!i[3]&&!i[4])return;let c=n===r,u=o;for(;!this.options.pedantic&&u>0&&s[u-1]===r;)u--;let p=[...s.slice(Math.max(0,u-2),u)].at(-1)??"",f=p==="*"||
p==="_"||this.rules.inline.punctuation.test(p);u<o&&(n=p);let m=u<o?f:n==="*"||n==="_"||this.rules.inline.punctuation.test(n);if(i[4]&&this.rules.other.unicodeAlphaNumeric.test(n))return;let g=i[1]||i[3]||
"";if(!g||!n||m){let k=[...i[0]].length-1,x,b,w=k,S=0,E=0,T=0,A=0,P=r==="*"?"_":"*",O=o-u+k,F=!this.options.pedantic&&!!p.trim()&&(!!g||r==="*"&&!f),D=r==="*"?this.rules.inline.emStrongRDelimAst:this.
rules.inline.emStrongRDelimUnd,N=o+k;if(l<N)return;s=s.slice(-1*t.length+k);let M=l-N;for(D.lastIndex=0;(i=D.exec(s))!==null&&!(i.index>M);){if(x=i[1]||i[2]||i[3]||i[4]||i[5]||i[6],!x)continue;b=[...x].
length;let V=b>w-k,$=b<=E&&!!((T+b)%3||!(T%3||b%3));if($){for(;A<i.index&&s[A]!==P;)A++;$=A>=i.index}if(i[3]||i[4]){w+=b;continue}else if((i[5]||i[6]||F&&V)&&O%3&&!((O+b)%3)){if(c&&(i[5]||i[6]))break;
$?(S-=b,E-=b):(S+=b,!this.options.pedantic&&(i[5]||i[6])&&(E+=b,T=b));continue}if($&&w<=b){if(b!==E||D.lastIndex>M)break;E=0,S-=b,M=s.indexOf(r,D.lastIndex);continue}if(w-=b,V&&(E=0),w>0)continue;b=Math.
min(b,b+w+S);let z=[...i[0]][0].length,U=t.slice(0,k+i.index+z+b);if(Math.min(k,b)%2){let B=U.slice(1,-1);return{type:"em",raw:U,text:B,tokens:this.lexer.inlineTokens(B)}}let re=U.slice(2,-2);return{type:"\
strong",raw:U,text:re,tokens:this.lexer.inlineTokens(re)}}}}codespan(t){if(t.charCodeAt(0)!==96)return;let s=this.rules.inline.code===kf?N0(this,t):void 0,n=s?ea(t,0):0;if(s?.unclosed?.has(n))return;let r=this.
rules.inline.code.exec(t);if(!r){s&&(s.unclosed??=new Set).add(n);return}let o=r[2].replace(this.rules.other.newLineCharGlobal," "),l=this.rules.other.nonSpaceChar.test(o),i=this.rules.other.startingSpaceChar.
test(o)&&this.rules.other.endingSpaceChar.test(o);return l&&i&&(o=o.substring(1,o.length-1)),{type:"codespan",raw:r[0],text:o}}br(t){let s=t.charCodeAt(0);if(s!==32&&s!==92&&s!==10)return;let n=this.rules.
inline.br.exec(t);if(n)return{type:"br",raw:n[0]}}del(t,s,n=""){if(t.charCodeAt(0)!==126)return;let r=s.length-t.length,o=hf(this,s);if(o<=r)return;let l=this.rules.inline.delLDelim.exec(t);if(l&&(!l[1]||
!n||n==="*"||n==="_"||r>0&&s[r-1]==="_"||this.rules.inline.punctuation.test(n))){let i=[...l[0]].length-1,c,u,p=i,f=this.rules.inline.delRDelim,m=r+i;if(o<m)return;s=s.slice(-1*t.length+i);let g=o-m;for(f.
lastIndex=0;(l=f.exec(s))!==null&&!(l.index>g);){if(c=l[1]||l[2]||l[3]||l[4]||l[5]||l[6],!c||(u=[...c].length,u!==i))continue;if(l[3]||l[4]){p+=u;continue}if(p-=u,p>0)continue;u=Math.min(u,u+p);let k=[
...l[0]][0].length,x=t.slice(0,i+l.index+k+u),b=x.slice(i,-i);return{type:"del",raw:x,text:b,tokens:this.lexer.inlineTokens(b)}}}}autolink(t){if(t.charCodeAt(0)!==60)return;let s=this.rules.inline.autolink.
exec(t);if(s){let n,r;return s[2]==="@"?(n=s[1],r="mailto:"+n):(n=s[1],r=n),{type:"link",raw:s[0],text:n,href:r,autolink:!0,tokens:[{type:"text",raw:n,text:n}]}}}url(t){let s;if(s=this.rules.inline.url.
exec(t)){let n=s[2]==="@",r=n?s[0]:s[0].slice(0,M0(s[0])),o=!s[1]&&r.includes("\\")?r.replace(this.rules.inline.anyPunctuation,"$1"):r,l=o;return n?l="mailto:"+o:s[1]==="www."&&(l="http://"+o),{type:"\
link",raw:r,text:o,href:l,autolink:!0,tokens:[{type:"text",raw:o,text:o}]}}}inlineText(t){return xf(t,this.rules.inline.text,this.lexer.state.inRawBlock)}},{prototype:ln}=Dt,Fi={space:ln.space,code:ln.
code,fences:ln.fences,heading:ln.heading,hr:ln.hr,blockquote:ln.blockquote,list:ln.list,html:ln.html,def:ln.def,table:ln.table,lheading:ln.lheading,paragraph:ln.paragraph,text:ln.text},Qo={};function W0(e){
let{lexer:t}=e,s=t.options?.extensions;if(t.tokenizer!==e||s?.block?.length||s?.startBlock?.length||t.blockTokens!==Qo.blockTokens||t.inline!==Qo.inline)return!1;for(let n in Fi){let r=n;if(e[r]!==Fi[r])
return!1}return!0}function xf(e,t,s){let n=t.exec(e);if(n)return{type:"text",raw:n[0],text:s?n[0]:P0(n[0]),escaped:s}}var Dp=9,Bp=10,Jr=32,Fp=33,q0=35,Wr=42,X0=43,zp=45,U0=48,G0=57,qo=60,V0=62,j0=70,K0=72,
Xo=91,Hp=92,Li=95,Jp=96,Q0=102,Y0=104,Z0=109,eb=119,tb=120,Uo=126,nb={...Is.normal},sb={...Is.gfm},rb={...Is.pedantic},ob={...Qt.normal},lb={...Qt.gfm},ib={...Qt.breaks},ab={...Qt.pedantic},cb=Qt.normal.
blockSkip,He={...Fi,emStrong:Dt.prototype.emStrong,del:Dt.prototype.del,escape:Dt.prototype.escape,tag:Dt.prototype.tag,link:Dt.prototype.link,reflink:Dt.prototype.reflink,codespan:Dt.prototype.codespan,
br:Dt.prototype.br,autolink:Dt.prototype.autolink,url:Dt.prototype.url,inlineText:Dt.prototype.inlineText};function ub(e){if(!e)return!1;for(let t in e)if(Object.hasOwn(e,t))return!0;return!1}function pb(e){
let{backtickRunOrEscape:t}=_e,s=new Set,n="",r=0,o;for(t.lastIndex=0;o=t.exec(e);){let l=o.index,i=o[0].length;if(o[1])n+=e.slice(r,l)+"+".repeat(i),r=l+i;else if(!s.has(i)){let c=gf(e,l+i,i);c===-1?s.
add(i):(n+=e.slice(r,l+i)+e.slice(l+i,c).replaceAll("`","+"),r=c,t.lastIndex=c+i)}}return n+e.slice(r)}var Ni=new WeakSet;function Wp(e,t,s){let n=s||Zn,r=n.tokenizer;if(t&&e.includes("\r")&&(e=e.replace(
_e.carriageReturn,`
`)),!r&&!n.extensions&&!n.hooks?.emStrongMask){let u=new Et(s);return t?u.inlineTokens(e):u.lex(e)}let o=r?.lexer,l=r?.options,i=r?.rules,c=new Et(s);Ni.add(c);try{return t?c.inlineTokens(e):c.lex(e)}finally{
Ni.delete(c),r&&o&&l&&i&&Ni.has(o)&&(r.lexer=o,r.options=l,r.rules=i)}}var Et=class{tokens;options;state;inlineQueue;tokenizer;#e;#t=!1;constructor(e){this.tokens=[],this.tokens.links=Object.create(null),
this.options=e||Zn,this.options.tokenizer=this.options.tokenizer||new Dt,this.tokenizer=this.options.tokenizer,this.tokenizer.options=this.options,this.tokenizer.lexer=this,this.inlineQueue=[],this.state=
{inLink:!1,inRawBlock:!1,linkEmitted:!1,linkParenPossible:!0,top:!0,inBlockquote:!1};let t={other:_e,block:Is.normal,inline:Qt.normal};this.options.pedantic?(t.block=Is.pedantic,t.inline=Qt.pedantic):
this.options.gfm&&(t.block=Is.gfm,this.options.breaks?t.inline=Qt.breaks:t.inline=Qt.gfm),this.tokenizer.rules=t}#n(e,t){let s=e===this.#e?this.#t:e.raw.endsWith(`
`);e.raw+=(s?"":`
`)+t,this.#e=e,this.#t=t.length>0?t.endsWith(`
`):!0}static get rules(){return{block:Is,inline:Qt}}static lex(e,t){return Wp(e,!1,t)}static lexInline(e,t){return Wp(e,!0,t)}lex(e){e.includes("\r")&&(e=e.replace(_e.carriageReturn,`
`)),this.blockTokens(e,this.tokens);for(let t=0;t<this.inlineQueue.length;t++){let s=this.inlineQueue[t];this.state.inRawBlock=!1,this.state.inLink=!1,this.inlineTokens(s.src,s.tokens)}return this.inlineQueue=
[],this.tokens}blockTokens(e,t=[],s=!1){let n=this.tokenizer;n.lexer=this;let r=this.state.lastToken,o=this.state.top,l=this.options.pedantic;l&&(e=e.replace(_e.tabCharGlobal,"    ").replace(_e.spaceLine,
""));let i=!1,c=0,u=1/0,p,f=this.options.gfm&&!l,m=f&&n.paragraph===He.paragraph,g=n.rules.block,k=l?rb:this.options.gfm?sb:nb,x=g.newline===k.newline&&g.code===k.code&&g.fences===k.fences&&g.heading===
k.heading&&g.hr===k.hr&&g.blockquote===k.blockquote&&g.list===k.list&&g.html===k.html&&g.def===k.def&&g.table===k.table&&g.lheading===k.lheading&&g.lheadingAfterDef===k.lheadingAfterDef&&g.text===k.text&&
n.space===He.space&&n.code===He.code&&n.fences===He.fences&&n.heading===He.heading&&n.hr===He.hr&&n.blockquote===He.blockquote&&n.list===He.list&&n.html===He.html&&n.def===He.def&&n.table===He.table&&
n.lheading===He.lheading;for(;e;){if(e.length<u)u=e.length;else{this.#s(e.charCodeAt(0));break}this.state.lastToken=t.at(-1);let b;if(this.options.extensions?.block?.some(P=>(b=P.call({lexer:this},e,t))?
(e=e.substring(b.raw.length),t.push(b),i=!1,!0):!1))continue;let w=0,S=0,E=0;if(x)if(S=e.charCodeAt(0),S===Jr){for(w=1;w<4&&e.charCodeAt(w)===Jr;)w++;E=w<4?e.charCodeAt(w):Jr}else E=S;if((!x||S===Bp||
S===Jr||S===Dp)&&(b=n.space(e))){e=e.substring(b.raw.length);let P=t.at(-1);b.raw.length===1&&P!==void 0?(P.raw+=b.raw,P===this.#e&&(this.#t=b.raw===`
`)):(t.push(b),i=!1);continue}if((!x||w===4||E===Dp)&&(b=n.code(e))){e=e.substring(b.raw.length);let P=t.at(-1);P?.type==="paragraph"||P?.type==="text"?(this.#n(P,b.raw),P.text+=`
`+An(b.text,`
`).replace(_e.leadingSpaceTabGlobal,""),this.inlineQueue.at(-1).src=P.text,i&&b.raw.includes(`
`)&&_e.lheadingContInterrupt.test(b.raw)&&(i=!1)):(t.push(b),i=!1);continue}if((!x||!l&&w<4&&(E===Jp||E===Uo))&&(b=n.fences(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||w<4&&E===q0)&&
(b=n.heading(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||w<4&&(E===zp||E===Li||E===Wr))&&(b=n.hr(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||w<4&&E===V0)&&(b=
n.blockquote(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||w<4&&(E===Wr||E===X0||E===zp||E>=U0&&E<=G0))&&(b=n.list(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||(l?
w===4||E===qo:w<4&&E===qo))&&(b=n.html(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if((!x||(l?w===4||E===Xo:w<4&&E===Xo))&&(b=n.def(e))){e=e.substring(b.raw.length);let P=t.at(-1);P?.type===
"paragraph"||P?.type==="text"?(this.#n(P,b.raw),P.text+=`
`+b.raw.replace(_e.leadingSpaceTabGlobal,""),this.inlineQueue.at(-1).src=P.text,i&&b.raw.includes(`
`)&&_e.lheadingContInterrupt.test(b.raw)&&(i=!1)):(this.tokens.links[b.tag]||(this.tokens.links[b.tag]={href:b.href,title:b.title}),t.push(b),i=!1);continue}let T;if((!x||f&&(T=e.indexOf(`
`)!==-1))&&(b=n.table(e))){e=e.substring(b.raw.length),t.push(b),i=!1;continue}if(i&&e.length<c&&(i=!1,c=0),!i&&(!x||(T??e.indexOf(`
`)!==-1))){if(b=n.lheading(e)){e=e.substring(b.raw.length),t.push(b),c=0;continue}this.state.lheadingTableStop?(c=this.state.lheadingTableStop,this.state.lheadingTableStop=void 0):c=0}let A=e;if(this.
options.extensions?.startBlock){let P=1/0,O=e.slice(1),F;this.options.extensions.startBlock.forEach(D=>{F=D.call({lexer:this},O),typeof F=="number"&&F>=0&&(P=Math.min(P,F))}),P<1/0&&P>=0&&(A=e.substring(
0,P+1))}if(this.state.top&&(b=n.paragraph(A))){let P=t.at(-1);(s||P===p&&m)&&P?.type==="paragraph"?(this.#n(P,b.raw),P.text+=`
`+b.text,this.inlineQueue.pop(),this.inlineQueue.at(-1).src=P.text,p=P):(t.push(b),p=b),s=A.length!==e.length,e=e.substring(b.raw.length),i=!1;continue}if(b=n.text(e)){e=e.substring(b.raw.length),e.indexOf(
`
`,1)!==-1&&!l&&x&&n.text===He.text&&(i?_e.lheadingLineInterrupt.test(b.raw)&&(i=!1):!_e.lheadingStartBlocker.test(b.raw)&&!_e.lheadingLineInterrupt.test(b.raw)&&(i=!0));let P=t.at(-1);P?.type==="text"?
(this.#n(P,b.raw),P.text+=`
`+b.text,this.inlineQueue.pop(),this.inlineQueue.at(-1).src=P.text):t.push(b);continue}if(e){this.#s(e.charCodeAt(0));break}}return this.state.top=o,this.state.rejectedTable=void 0,this.state.lastToken=
r,t}inline(e,t=[]){return this.inlineQueue.push({src:e,tokens:t}),t}#o(e){if(!e.includes("["))return!1;let t=this.tokenizer.rules.inline.link;for(let s of e.matchAll(this.tokenizer.rules.inline.blockSkip))
if(t.test(s[0])&&e.charAt(s.index-1)!=="!")return!0;for(let s of e.matchAll(this.tokenizer.rules.inline.reflinkSearch)){let n=s[0],r=n.lastIndexOf("[");if(!(n.charAt(0)==="!"||!Object.hasOwn(this.tokens.
links,Vo(n.slice(r+1,-1),this.options.pedantic)))&&!(r>1&&this.#o(n.slice(1,r-1))))return!0}return!1}inlineTokens(e,t=[]){this.tokenizer.lexer=this;let s=this.state.linkParenPossible;this.state.linkParenPossible=
e.includes(")");try{return this.#i(e,t)}finally{this.state.linkParenPossible=s}}#i(e,t){let s=e.includes("*")||e.includes("_")||e.includes("~"),n=e.indexOf("<"),r=n!==-1&&e.indexOf("<",n+1)!==-1?{src:e,
currentSrc:e}:void 0,o=e.includes("\\`")?{currentSrc:e}:void 0,l=this.tokenizer,i=l.emStrong===He.emStrong&&l.del===He.del,c=i&&l.escape===He.escape&&l.tag===He.tag&&l.link===He.link&&l.reflink===He.reflink&&
l.codespan===He.codespan&&l.br===He.br&&l.autolink===He.autolink,u=l.rules.inline,p=this.options.pedantic?ab:this.options.gfm?this.options.breaks?ib:lb:ob,f=c&&u.escape===p.escape&&u.tag===p.tag&&u.link===
p.link&&u.reflink===p.reflink&&u.nolink===p.nolink&&u.emStrongLDelim===p.emStrongLDelim&&u.code===p.code&&u.br===p.br&&u.delLDelim===p.delLDelim&&u.autolink===p.autolink,m=s||this.options.hooks?.emStrongMask||
!i||u.emStrongLDelim!==p.emStrongLDelim||u.delLDelim!==p.delLDelim?this.#c(e,o!==void 0,r):e;if(!s&&!r&&!o)return this.#l(e,m,t,!1,f);let g=s&&f&&!this.options.extensions?.inline?.length&&l.url===He.url&&
l.inlineText===He.inlineText;R0(l,s?m:void 0,r,o);try{return this.#l(e,m,t,g,f,r,o)}finally{$0(l)}}#r(e,t){let s=e.at(-1);s?.type==="text"&&!!s.escaped===this.state.inRawBlock?(s.raw+=t,s.text+=t):e.push(
{type:"text",raw:t,text:t,escaped:this.state.inRawBlock})}#l(e,t,s,n,r,o,l){let i=this.tokenizer,c=i.url===He.url&&i.inlineText===He.inlineText&&v0(i.rules.inline),u=e.length,p=c&&e.includes("@")?e.matchAll(
c.bare):void 0,f=p?.next().value,m=!1,g="",k=1/0,x=-1;for(;e;){if(o&&(o.currentSrc=e),l&&(l.currentSrc=e),e.length<k)k=e.length;else{this.#s(e.charCodeAt(0));break}m||(g=""),m=!1;let b;if(this.options.
extensions?.inline?.some(A=>(b=A.call({lexer:this},e,s))?(e=e.substring(b.raw.length),s.push(b),!0):!1))continue;let w=e.charCodeAt(0);if((!r||w===Hp)&&(b=i.escape(e))){e=e.substring(b.raw.length),s.push(
b);continue}if((!r||w===qo)&&(b=i.tag(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||w===Xo||w===Fp)&&(b=i.link(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||w===Xo||w===Fp)&&
(b=i.reflink(e,this.tokens.links))){e=e.substring(b.raw.length);let A=s.at(-1);b.type==="text"&&A?.type==="text"&&!!A.escaped==!!b.escaped?(A.raw+=b.raw,A.text+=b.text):s.push(b);continue}if(n&&(w===Wr||
w===Li)){let A=w===Wr?"*":"_",P=t.length-e.length,O=df(i,t,A);if(O<=P||P>=x){let F=!1;if(A==="_"&&p&&!this.state.inLink){for(;f&&f.index+f[0].length<=P;)f=p.next().value;F=!!f&&f.index+f[1].length<=P}
if(!F){let D=1;for(;D<e.length&&e.charCodeAt(D)===w;)D++;if(O<=P){this.#r(s,e.substring(0,D)),e=e.substring(D),g=A,m=!0;continue}if(x=P+D,D>2){let N=L0(i,t,A,P+D),M=D-N;if(M>0){this.#r(s,e.slice(0,M)),
e=e.slice(M),A!=="_"&&(g=A),m=!0;continue}}}}}else if(n&&w===Uo){let A=t.length-e.length;if(hf(i,t)<=A){let P=1;for(;P<e.length&&e.charCodeAt(P)===Uo;)P++;this.#r(s,e.substring(0,P)),e=e.substring(P),
g="~",m=!0;continue}}if((!r||w===Wr||w===Li)&&(b=i.emStrong(e,t,g))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||w===Jp)&&(b=i.codespan(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||
w===Jr||w===Hp||w===Bp)&&(b=i.br(e))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||w===Uo)&&(b=i.del(e,t,g))){e=e.substring(b.raw.length),s.push(b);continue}if((!r||w===qo)&&(b=i.autolink(e))){
e=e.substring(b.raw.length),s.push(b);continue}let S=1/0,E=1/0;if(p&&!this.state.inLink){let A=u-e.length;for(;f&&f.index+f[0].length<=A;)f=p.next().value;f&&(S=f.index+f[1].length-A,E=f.index+f[0].length-
A)}if(!this.state.inLink&&(!c||S<=0||(w===Y0||w===K0||w===Q0||w===j0||w===eb||w===Z0||w===tb)&&c.urlStart.test(e))&&(b=i.url(e))){e=e.substring(b.raw.length),s.push(b);continue}let T=e;if(this.options.
extensions?.startInline){let A=1/0,P=e.slice(1),O;this.options.extensions.startInline.forEach(F=>{O=F.call({lexer:this},P),typeof O=="number"&&O>=0&&(A=Math.min(A,O))}),A<1/0&&A>=0&&(T=e.substring(0,A+
1))}if(S>0&&E<T.length&&(T=T.slice(0,S)),b=c?xf(T,c.text,this.state.inRawBlock):i.inlineText(T),b){if(e=e.substring(b.raw.length),b.raw.slice(-1)!=="_"){let P=b.raw,O=P.charCodeAt(P.length-1);g=O>=56320&&
O<=57343&&P.length>=2&&P.charCodeAt(P.length-2)>=55296&&P.charCodeAt(P.length-2)<=56319?P.slice(-2):P.slice(-1)}m=!0;let A=s.at(-1);A?.type==="text"&&!!A.escaped==!!b.escaped?(A.raw+=b.raw,A.text+=b.text):
s.push(b);continue}if(e){this.#s(e.charCodeAt(0));break}}return s}#a(e,t,s){let{blockSkip:n,tag:r,autolink:o}=this.tokenizer.rules.inline,l=r===ta,i=o===_f,c=s&&e!==t,u="",p=0,f;for(n.lastIndex=0;f=n.
exec(e);){let m=f.index+(f[2]?f[2].length:0),g=f.index+f[0].length,k=f.groups?.b;if(k&&t[g-k.length-1]==="`"){n.lastIndex=m+k.length;continue}if(e.charAt(m)==="<"){let x=!l||!s||Zi(s,m),b=!i||!s||f[0]!==
"<"||c&&(s.lastGt??=t.lastIndexOf(">"))>m;if(!x&&!b){n.lastIndex=m+1;continue}let w=t.slice(m),S=x&&r.exec(w)||b&&o.exec(w);if(!S){n.lastIndex=m+1;continue}g=m+S[0].length,n.lastIndex=g}u+=e.slice(p,m)+
"["+"a".repeat(g-m-2)+"]",p=g}return u+e.slice(p)}#c(e,t,s){let n=e;if(ub(this.tokens.links)&&e.includes("[")){let l=this.tokenizer.rules.inline.reflinkSearch,i=c=>{let u="",p=0,f,m=l.lastIndex;for(l.
lastIndex=0;f=l.exec(c);){let g=f[0],k=f.index+(g.charAt(0)==="!"?1:0),x=0;for(;c[k-x-1]==="\\";)x++;if(x%2===1){l.lastIndex=k+1;continue}let b=g.lastIndexOf("[");if(!Object.hasOwn(this.tokens.links,Vo(
g.slice(b+1,-1),this.options.pedantic)))continue;let w="["+"a".repeat(g.length-2)+"]";if(b>1&&g.charAt(0)!=="!"){let S=g.slice(1,b-1),E=l.lastIndex;l.lastIndex=0;let T=this.#o(S);l.lastIndex=E,T&&(w="\
["+i(S)+"]["+"a".repeat(g.length-b-2)+"]",l.lastIndex=E)}u+=c.slice(p,f.index)+w,p=f.index+g.length}return l.lastIndex=m,u+c.slice(p)};n=i(n)}let r=this.tokenizer.rules.inline,{anyPunctuationOutsideCode:o}=r;
return t&&o===Ep?n=pb(n):(o!==Ep||n.includes("\\")||n.includes("`"))&&(n=n.replace(o,(l,i,c)=>c?"+".repeat(l.length):i?i+l.slice(i.length,-i.length).replaceAll("`","+")+i:l)),(r.blockSkip!==cb||n.includes(
"[")||n.includes("`")||n.includes("<"))&&(n=this.#a(n,e,s)),n=this.options.hooks?.emStrongMask?.call({lexer:this},n)??n,n}#s(e){let t="Infinite loop on byte: "+e;if(this.options.silent)console.error(t);else
throw new Error(t)}};Qo.blockTokens=Et.prototype.blockTokens;Qo.inline=Et.prototype.inline;function zi(e,t=!1){let s;for(let n=0;n<e.length;n++){let r=e[n],o=r;if(r.type==="codespan"||r.type==="escape"||
t&&r.type==="text"){let l=Xt(r.text,!0);l!==r.text&&(o={...r,text:l})}else if(r.type==="link"&&r.autolink){let l=Xt(r.text,!0),i=r.tokens,c=i&&(i.length===1&&i[0].type==="text"&&i[0].text===r.text?l!==
r.text?[{...i[0],text:l}]:i:zi(i,!0));(l!==r.text||c!==i)&&(o=c!==i?{...r,text:l,tokens:c}:{...r,text:l})}else if("tokens"in r&&r.tokens){let l=zi(r.tokens,t);l!==r.tokens&&(o={...r,tokens:l})}o!==r?(s||
(s=e.slice(0,n)),s.push(o)):s&&s.push(r)}return s||e}var Yo=class{options;parser;constructor(e){this.options=e||Zn}space(e){return""}code({text:e,lang:t,escaped:s}){let n=(t||"").trim().match(_e.notSpaceStart)?.[0],
r=e?e.replace(_e.endingNewline,"")+`
`:"";return n?'<pre><code class="language-'+Xt(n)+'">'+(s?r:Xt(r,!0))+`</code></pre>
`:"<pre><code>"+(s?r:Xt(r,!0))+`</code></pre>
`}blockquote({tokens:e}){return`<blockquote>
${this.parser.parse(e)}</blockquote>
`}html({text:e}){return e}def(e){return""}heading({tokens:e,depth:t}){return`<h${t}>${this.parser.parseInline(e)}</h${t}>
`}hr(e){return`<hr>
`}list(e){let t=e.ordered,s=e.start,n="";for(let l=0;l<e.items.length;l++){let i=e.items[l];n+=this.listitem(i)}let r=t?"ol":"ul",o=t&&s!==1?' start="'+s+'"':"";return"<"+r+o+`>
`+n+"</"+r+`>
`}listitem(e){return`<li>${this.parser.parse(e.tokens)}</li>
`}checkbox({checked:e}){return"<input "+(e?'checked="" ':"")+'disabled="" type="checkbox"> '}paragraph({tokens:e}){return`<p>${this.parser.parseInline(e)}</p>
`}table(e){let t="",s="";for(let r=0;r<e.header.length;r++)s+=this.tablecell(e.header[r]);t+=this.tablerow({text:s});let n="";for(let r=0;r<e.rows.length;r++){let o=e.rows[r];s="";for(let l=0;l<o.length;l++)
s+=this.tablecell(o[l]);n+=this.tablerow({text:s})}return n&&(n=`<tbody>${n}</tbody>`),`<table>
<thead>
`+t+`</thead>
`+n+`</table>
`}tablerow({text:e}){return`<tr>
${e}</tr>
`}tablecell(e){let t=this.parser.parseInline(e.tokens),s=e.header?"th":"td";return(e.align?`<${s} align="${e.align}">`:`<${s}>`)+t+`</${s}>
`}strong({tokens:e}){return`<strong>${this.parser.parseInline(e)}</strong>`}em({tokens:e}){return`<em>${this.parser.parseInline(e)}</em>`}codespan({text:e}){return`<code>${Xt(e,!0)}</code>`}br(e){return"\
<br>"}del({tokens:e}){return`<del>${this.parser.parseInline(e)}</del>`}link({href:e,title:t,text:s,tokens:n,autolink:r}){let o=r?Xt(s,!0):this.parser.parseInline(n),l=Sp(e);if(l===null)return o;e=Xt(l,
r);let i='<a href="'+e+'"';return t&&(i+=' title="'+Xt(t)+'"'),i+=">"+o+"</a>",i}image({href:e,title:t,text:s,tokens:n}){n&&(s=this.parser.parseInline(zi(n),this.parser.textRenderer));let r=Sp(e);if(r===
null)return Xt(s);e=r;let o=`<img src="${Xt(e)}" alt="${Xt(s)}"`;return t&&(o+=` title="${Xt(t)}"`),o+=">",o}text(e){return"tokens"in e&&e.tokens?this.parser.parseInline(e.tokens):"escaped"in e&&e.escaped?
e.text:Xt(e.text)}},na=class{parser;strong({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}em({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}codespan({text:e}){return e}del({
text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}html({text:e}){return e}text({text:e}){return e}link({text:e,tokens:t}){return t?this.parser.parseInline(t,this):e}image({text:e,tokens:t}){
return t?this.parser.parseInline(t,this):e}br(){return`
`}checkbox({raw:e}){return e}},Oi=new WeakSet;function qp(e,t,s){let n=(s||Zn).renderer,r=n?.parser,o=n?.options,l=new gn(s);if(!n)return t?l.parseInline(e):l.parse(e);Oi.add(l);try{return t?l.parseInline(
e):l.parse(e)}finally{Oi.delete(l),r&&o&&Oi.has(r)&&(n.parser=r,n.options=o)}}var gn=class{options;renderer;textRenderer;constructor(e){this.options=e||Zn,this.options.renderer=this.options.renderer||
new Yo,this.renderer=this.options.renderer,this.renderer.options=this.options,this.renderer.parser=this,this.textRenderer=new na,this.textRenderer.parser=this}static parse(e,t){return qp(e,!1,t)}static parseInline(e,t){
return qp(e,!0,t)}parse(e){this.renderer.parser=this;let t=this.options.extensions?.renderers,s="";for(let n=0;n<e.length;n++){let r=e[n];if(t&&Object.hasOwn(t,r.type)&&t[r.type]){let l=r,i=t[l.type].
call({parser:this},l);if(i!==!1||!["space","hr","heading","code","table","blockquote","list","checkbox","html","def","paragraph","text"].includes(l.type)){s+=i===!1?"":i??"";continue}}let o=r;switch(o.
type){case"space":{s+=this.renderer.space(o);break}case"hr":{s+=this.renderer.hr(o);break}case"heading":{s+=this.renderer.heading(o);break}case"code":{s+=this.renderer.code(o);break}case"table":{s+=this.
renderer.table(o);break}case"blockquote":{s+=this.renderer.blockquote(o);break}case"list":{s+=this.renderer.list(o);break}case"checkbox":{s+=this.renderer.checkbox(o);break}case"html":{s+=this.renderer.
html(o);break}case"def":{s+=this.renderer.def(o);break}case"paragraph":{s+=this.renderer.paragraph(o);break}case"text":{s+=this.renderer.text(o);break}default:{let l='Token with "'+o.type+'" type was \
not found.';if(this.options.silent)return console.error(l),"";throw new Error(l)}}}return s}parseInline(e,t=this.renderer){t.parser=this;let s=this.options.extensions?.renderers,n="";for(let r=0;r<e.length;r++){
let o=e[r];if(s&&Object.hasOwn(s,o.type)&&s[o.type]){let i=s[o.type].call({parser:this},o);if(i!==!1||!["escape","html","link","image","checkbox","strong","em","codespan","br","del","text"].includes(o.
type)){n+=i===!1?"":i??"";continue}}let l=o;switch(l.type){case"escape":{n+=t.text(l);break}case"html":{n+=t.html(l);break}case"link":{n+=t.link(l);break}case"image":{n+=t.image(l);break}case"checkbox":{
n+=t.checkbox(l);break}case"strong":{n+=t.strong(l);break}case"em":{n+=t.em(l);break}case"codespan":{n+=t.codespan(l);break}case"br":{n+=t.br(l);break}case"del":{n+=t.del(l);break}case"text":{n+=t.text(
l);break}default:{let i='Token with "'+l.type+'" type was not found.';if(this.options.silent)return console.error(i),"";throw new Error(i)}}}return n}},Os=class{options;block;constructor(e){this.options=
e||Zn}static passThroughHooks=new Set(["preprocess","postprocess","processAllTokens","emStrongMask"]);static passThroughHooksRespectAsync=new Set(["preprocess","postprocess","processAllTokens"]);preprocess(e){
return e}postprocess(e){return e}processAllTokens(e){return e}emStrongMask(e){return e}provideLexer(e=this.block){return e?Et.lex:Et.lexInline}provideParser(e=this.block){return e?gn.parse:gn.parseInline}},
fb=new Set(["options","parser"]),db=new Set(["options","rules","lexer"]),hb=new Set(["options","block"]);function ds(e,t){if(Array.isArray(t))for(let s=0;s<t.length;s++)e.push(t[s]);else e.push(t)}var mb=class{#e=0;defaults=Hi();options=this.
setOptions;parse=this.#t(!0);parseInline=this.#t(!1);Parser=gn;Renderer=Yo;TextRenderer=na;Lexer=Et;Tokenizer=Dt;Hooks=Os;constructor(...e){this.use(...e)}walkTokens(e,t){return this.walkTokensWithExtensions(
e,t,this.defaults.extensions)}walkTokensWithExtensions(e,t,s){let n=[];for(let r of e)switch(ds(n,t.call(this,r)),r.type){case"table":{let o=r;for(let l of o.header)ds(n,this.walkTokensWithExtensions(
l.tokens,t,s));for(let l of o.rows)for(let i of l)ds(n,this.walkTokensWithExtensions(i.tokens,t,s));break}case"list":{let o=r;ds(n,this.walkTokensWithExtensions(o.items,t,s));break}default:{let o=r,l=s?.
childTokens&&Object.hasOwn(s.childTokens,o.type)?s.childTokens[o.type]:void 0;l?l.forEach(i=>{if(o[i]){let c=o[i].flat(1/0);ds(n,this.walkTokensWithExtensions(c,t,s))}}):o.tokens&&ds(n,this.walkTokensWithExtensions(
o.tokens,t,s))}}return n}use(...e){return e.forEach(t=>{let s={...t};if(s.async=this.defaults.async||s.async||!1,t.extensions){let n=this.defaults.extensions||{renderers:Object.create(null),childTokens:Object.
create(null)};t.extensions.forEach(r=>{if(!r.name)throw new Error("extension name required");if("renderer"in r&&r.renderer){let o=r.renderer,l=n.renderers[r.name];l?n.renderers[r.name]=function(...i){
let c=o.apply(this,i);return c===!1&&(c=l.apply(this,i)),c}:n.renderers[r.name]=o}if("tokenizer"in r&&r.tokenizer){if(!r.level||r.level!=="block"&&r.level!=="inline")throw new Error("extension level m\
ust be 'block' or 'inline'");let o=n[r.level];o?o.unshift(r.tokenizer):n[r.level]=[r.tokenizer],r.start&&(r.level==="block"?n.startBlock?n.startBlock.push(r.start):n.startBlock=[r.start]:r.level==="in\
line"&&(n.startInline?n.startInline.push(r.start):n.startInline=[r.start]))}"childTokens"in r&&r.childTokens&&(n.childTokens[r.name]=r.childTokens)}),s.extensions=n}else"extensions"in s&&delete s.extensions;
if(t.renderer){let n=this.defaults.renderer||new Yo(this.defaults);for(let r in t.renderer){if(!(r in n)||r in Object.prototype)throw new Error(`renderer '${r}' does not exist`);if(fb.has(r))continue;
let o=r,l=t.renderer[o];if(l===void 0)continue;let i=n[o];n[o]=(...c)=>{let u=l.apply(n,c);return u===!1&&(u=i.apply(n,c)),u===!1?"":u??""}}s.renderer=n}else"renderer"in s&&delete s.renderer;if(t.tokenizer){
let n=this.defaults.tokenizer||new Dt(this.defaults);for(let r in t.tokenizer){if(!(r in n)||r in Object.prototype)throw new Error(`tokenizer '${r}' does not exist`);if(db.has(r))continue;let o=r,l=t.
tokenizer[o];if(l===void 0)continue;let i=n[o];n[o]=(...c)=>{let u=l.apply(n,c);return u===!1&&(u=i.apply(n,c)),u}}s.tokenizer=n}else"tokenizer"in s&&delete s.tokenizer;if(t.hooks){let n=this.defaults.
hooks||new Os;for(let r in t.hooks){if(!(r in n)||r in Object.prototype)throw new Error(`hook '${r}' does not exist`);if(hb.has(r))continue;let o=r,l=t.hooks[o];if(l===void 0)continue;let i=n[o];if(Os.
passThroughHooks.has(r)){let c=Os.passThroughHooksRespectAsync.has(r);n[o]=function(u){let p=(this&&typeof this=="object"?"options"in this&&this.options?this:"lexer"in this?this.lexer?.options?.hooks:
void 0:void 0)??n;if(c&&p.options.async)return(async()=>{let m=await l.call(p,u);return i.call(p,m)})();let f=l.call(p,u);return i.call(p,f)}}else n[o]=function(...c){let u=this&&typeof this=="object"&&
this.options?this:n;if(u.options.async)return(async()=>{let f=await l.apply(u,c);return f===!1&&(f=await i.apply(u,c)),f})();let p=l.apply(u,c);return p===!1&&(p=i.apply(u,c)),p}}s.hooks=n}else"hooks"in
s&&delete s.hooks;if(t.walkTokens){let n=this.defaults.walkTokens,r=t.walkTokens;s.walkTokens=function(o){let l=[];return ds(l,r.call(this,o)),n&&ds(l,n.call(this,o)),l}}else"walkTokens"in s&&delete s.
walkTokens;this.defaults={...this.defaults,...s}}),this}setOptions(e){return this.defaults={...this.defaults,...e},this}lexer(e,t){return Et.lex(e,t??this.defaults)}parser(e,t){return gn.parse(e,t??this.
defaults)}#t(e){return(t,s)=>{let n={...s},r={...this.defaults,...n},o=this.#n(!!r.silent,!!r.async);if(this.defaults.async===!0&&n.async===!1)return o(new Error("marked(): The async option was set to\
 true by an extension. Remove async: false from the parse options object to return a Promise."));if(typeof t>"u"||t===null)return o(new Error("marked(): input parameter is undefined or null"));if(typeof t!=
"string")return o(new Error("marked(): input parameter is of type "+Object.prototype.toString.call(t)+", string expected"));if(r.hooks&&((r.async||this.#e||r.hooks!==this.defaults.hooks)&&Object.getPrototypeOf(
r.hooks)===Os.prototype&&(r.hooks=Object.assign(Object.create(Os.prototype),r.hooks)),r.hooks.options=r,r.hooks.block=e),r.async)return(async()=>{let i=r.hooks?await r.hooks.preprocess(t):t,c=await(r.
hooks?await r.hooks.provideLexer(e):e?Et.lex:Et.lexInline)(i,r),u=r.hooks?await r.hooks.processAllTokens(c):c;r.walkTokens&&await Promise.all(this.walkTokensWithExtensions(u,r.walkTokens,r.extensions));
let p=await(r.hooks?await r.hooks.provideParser(e):e?gn.parse:gn.parseInline)(u,r);return r.hooks?await r.hooks.postprocess(p):p})().catch(o);let l=r.hooks;try{l&&(this.#e++,t=l.preprocess(t));let i=(r.
hooks?r.hooks.provideLexer(e):e?Et.lex:Et.lexInline)(t,r);r.hooks&&(i=r.hooks.processAllTokens(i)),r.walkTokens&&this.walkTokensWithExtensions(i,r.walkTokens,r.extensions);let c=(r.hooks?r.hooks.provideParser(
e):e?gn.parse:gn.parseInline)(i,r);return r.hooks&&(c=r.hooks.postprocess(c)),c}catch(i){return o(i)}finally{l&&this.#e--}}}#n(e,t){return s=>{let n=s instanceof Error?s:new Error(String(s)),r=n.message+
`
Please report this to https://github.com/markedjs/marked.`;if(e){let o="<p>An error occurred:</p><pre>"+Xt(r,!0)+"</pre>";return t?Promise.resolve(o):o}try{n.message=r}catch{}if(t)return Promise.reject(
n);throw n}}},Ds=new mb;function Fe(e,t){return Ds.parse(e,t)}function gb(e,t){return Ds.parseInline(e,t)}Fe.options=Fe.setOptions=function(e){return Ds.setOptions(e),Fe.defaults=Ds.defaults,Xp(Fe.defaults),
Fe};Fe.getDefaults=Hi;Fe.defaults=Zn;function bb(...e){return Ds.use(...e),Fe.defaults=Ds.defaults,Xp(Fe.defaults),Fe}Fe.use=bb;Fe.walkTokens=function(e,t){return Ds.walkTokens(e,t)};Fe.parseInline=gb;
Fe.Parser=gn;Fe.parser=gn.parse;Fe.Renderer=Yo;Fe.TextRenderer=na;Fe.Lexer=Et;Fe.lexer=Et.lex;Fe.Tokenizer=Dt;Fe.Hooks=Os;Fe.parse=Fe;var py=Fe.options,fy=Fe.setOptions,dy=Fe.walkTokens,hy=Fe.parseInline;var my=gn.parse,gy=Et.lex;function Sf({anchor:e}){let{data:t,error:s}=yt("guide",6e5,()=>hc("troubleshooting")),n=(t??"").split(/^##+ /m).slice(1).map(o=>{let l=o.slice(0,o.indexOf(`
`));return{title:l,text:o.slice(l.length),anchor:l.toLowerCase().replace(/[^\w -]/g,"").replaceAll(" ","-")}}),r=n.find(o=>o.anchor===e);return a(J,{children:[r&&a(ee,{title:r.title,children:Xr(Et.lex(
r.text))}),a(ee,{title:"Troubleshooting",children:[a(ie,{text:s?.message}),a("ul",{class:"index",children:n.map(o=>a("li",{children:a("a",{href:ke("help",o.anchor),children:o.title})},o.anchor))})]})]})}
var Xr=e=>e.map(_b);function _b(e){let t="tokens"in e&&e.tokens?Xr(e.tokens):"text"in e&&e.text;switch(e.type){case"paragraph":return a("p",{children:t});case"strong":return a("b",{children:t});case"e\
m":return a("i",{children:t});case"codespan":return a("code",{children:t});case"code":return a("pre",{children:t});case"list":return e.ordered?a("ol",{children:Xr(e.items)}):a("ul",{children:Xr(e.items)});case"\
list_item":return a("li",{children:t});case"table":return a(ce,{columns:e.header.map(s=>s.text),rows:e.rows.map(s=>s.map(n=>Xr(n.tokens))),empty:""});case"link":return e.href.startsWith("#")?a("a",{href:ke(
"help",e.href.slice(1)),children:t}):a(J,{children:[t," (",a("code",{children:new URL(e.href,"file:///docs/guides/").pathname.slice(1)}),")"]});default:return t}}function Jn({to:e,body:t,disabled:s,discard:n,applied:r}){let[o,l]=H(),i=JSON.stringify(t),c=p=>async()=>{let f=await se("POST",e,{...t,by:"the console",dry_run:p});l({text:i,answer:f,isApplied:!p}),p||
r()},u=o?.text===i&&!o.isApplied?o.answer:void 0;return a(J,{children:[a("div",{class:"row",children:[a(pe,{primary:!u,disabled:s,run:c(!0),children:"Check on all nodes"},i),a(pe,{primary:!!u,disabled:!u,
run:c(!1),children:"Apply"},`apply ${i}`),n&&a("button",{type:"button",onClick:n,children:"Discard the draft"}),o?.isApplied&&!n&&a("output",{children:["Revision ",o.answer.revision," is in force"]})]}),
a(ie,{text:u?.removes.length?`This removes ${u.removes.join(", ")}.`:void 0}),a(ie,{text:u?.deletes.length?`This deletes ${u.deletes.join("; ")}.`:void 0}),u&&a(sa,{text:u.difference}),a(it,{missing:o?.
answer.missing})]})}function sa({text:e}){let t=s=>({"+":"added","-":"removed"})[s.charAt(0)];return e?a("pre",{class:"difference",children:e.trimEnd().split(`
`).map(s=>s.startsWith("@@")?"\u2026":s).map(s=>a("span",{class:t(s),children:s}))}):a(X,{children:"No line differs."})}var vf=[["name","Name","billing"],["filter","Topic filter","shops/+/sales/#"],["prefetch","Prefetch","adapts to each worker"],["max_deliveries","Most deliveries","20"],["ack_wait","Time for a job","no\
 limit; such as 5m"],["max_age","Longest wait","7d"],["max_bytes","Most bytes on a node","half of the budget; such as 1GiB"]],kb=["prefetch","max_deliveries"];function Tf({applied:e}){let{data:t,error:s,
refresh:n}=ge("config",5e3),[r,o]=H({}),l=vf.flatMap(([u])=>{let p=r[u]?.trim();return p?[`${u} = ${kb.includes(u)&&/^\d+$/.test(p)?p:JSON.stringify(p)}`]:[]}),i=t?.revision?.text.trimEnd(),c=`${i?`${i}\


`:""}[[queue]]
${l.join(`
`)}
`;return a(J,{children:[a(ie,{text:s?.message}),a("div",{class:"form",children:vf.map(([u,p,f])=>a(ye,{label:p,hint:f,value:r[u]??"",set:m=>o(g=>({...g,[u]:m}))},u))}),a(X,{children:["Workers subscrib\
e to $jobs/",r.name||"NAME","/# with QoS 1. Change or remove a queue under Config."]}),a(Jn,{to:"config",body:{text:c,base:t?.revision?.id??""},disabled:!t||!r.name||!r.filter,applied:()=>{o({}),n(),e()}})]})}var yb=2048;function Pf({name:e}){let{data:t,error:s,refresh:n}=ge("queues"),r=t?.queues.find(o=>o.name===e||t.queues.length===1);return a(J,{children:[a(ee,{title:"Queues",children:[a(ie,{text:s?.message}),
t&&a(ce,{columns:["Queue","State","Filter","#Workers","#Waiting","Oldest","#In flight","#Dead letters"],rows:t.queues.map(o=>[a("a",{href:ke("queues",o.name),children:o.name}),a(wb,{queue:o}),o.filter,
Q(o.workers),Q(o.waiting),o.waiting>0?Re(o.oldest_ms):void 0,Q(o.in_flight),Q(o.dead_letters)]),empty:"No queue is declared."}),a(it,{missing:t?.missing})]}),r&&a(xb,{queue:r,changed:n},r.name),a(ee,{
title:"Declare a queue",children:a(Pt,{needs:"may_change",children:a(Tf,{applied:n})})})]})}function wb({queue:e}){return e.stuck_ms!==null?a(ve,{tone:"bad",children:["stuck for ",Re(e.stuck_ms)]}):e.
dead_letters>0?a(ve,{tone:"warn",children:"dead letters"}):e.declared?e.workers>0?a(ve,{tone:"good",children:"ok"}):a(ve,{tone:"plain",children:"no worker"}):a(ve,{tone:"warn",children:"no longer coll\
ects"})}function xb({queue:e,changed:t}){let[s,n]=H(),r=i=>async()=>{let c=`queues/${encodeURIComponent(e.name)}`;n(await(i?se("POST",c,{action:i}):se("DELETE",c))),t()},o=s?.jobs??[],l=e.declared?"al\
l jobs":"all jobs and dead letters";return a(ee,{title:`Queue ${e.name}`,children:[e.stuck_worker!==null&&a(X,{children:["The worker ",a("a",{href:ke("clients",e.stuck_worker),children:e.stuck_worker}),
" does not acknowledge a job."]}),a("div",{class:"row",children:[a(pe,{needs:"may_see_payloads",disabled:e.waiting===0,run:r("peek"),children:"Peek at the oldest jobs"}),a(pe,{confirm:`Drop ${l} of ${e.
name} permanently?`,run:r(),children:"Purge"})]}),e.dead_letters>0&&a("div",{class:"row",children:[a(pe,{needs:"may_see_payloads",run:r("show"),children:"Show dead letters"}),a(pe,{run:r("retry"),children:"\
Retry them"}),a(pe,{confirm:`Drop ${Ue(e.dead_letters,"dead letter")} permanently?`,run:r("discard"),children:"Discard them"})]}),s&&o.length>0&&a(J,{children:[a(ce,{columns:["Topic","Payload","Age","\
#Deliveries","Last failure"],rows:o.map(i=>[i.topic,a(Kt,{...wt(i,yb)}),i.age_ms===null?void 0:Re(i.age_ms),Q(i.deliveries),i.reason]),empty:""}),a(X,{children:["These are the oldest ",o.length," of ",
Q(s.count),"."]})]}),a(it,{missing:s?.missing})]})}var Sb={name:"name",label:"Name of the sink"},ra={name:"value",label:"Field to send instead of the row",hint:"payload"},Cf={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},nl={name:"us\
ername",label:"User"},sl=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],Ef=[{name:"token_file",label:"Token: a file on each node"},
{name:"token_env",label:"Token: or a variable"}],rl=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: \
key file"}],Ur=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{
name:"batch_rows",label:"Rows of a batch",type:"number",hint:"1000"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"\
30"}],Af={title:"PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...sl],more:[{name:"update_on",label:"Update the row \
with the same",type:"list",hint:"room"},nl,...rl,...Ur]},ol={postgres:Af,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Databas\
e or bucket",hint:"plant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...Ef],
more:[{name:"measurement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},nl,...sl,
...rl,...Ur]},kafka:{title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the clie\
nt identifier"},ra,{name:"compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},nl,...sl,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"t\
ls",label:"TLS",type:"flag"},...rl,...Ur,Cf]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","l\
ines","row"]},...Ef],more:[{name:"method",label:"Method",choices:["POST","PUT"]},ra,{name:"header_file",label:"File with secret headers"},nl,...sl,...rl,...Ur,Cf]},republish:{title:"Another topic",main:[
{name:"republish",label:"New topic",hint:"rooms/${room}"}],more:[ra,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"\
Keep the properties",type:"flag"},...Ur]}};function oa({kind:e}){let t=ol[e]??Af;return{...t,main:[Sb,...t.main]}}function Gr(e){return{from:e,kind:Object.keys(ol).find(t=>e?.[t]!==void 0)??"postgres",
typed:{}}}function ll({from:e,typed:t},s){let n=e?.[s]??"";return t[s]!==void 0||typeof n!="object"?t[s]??String(n):Array.isArray(n)?n.join(", "):Object.entries(n).map(([r,o])=>`${r}: ${typeof o=="str\
ing"?o:JSON.stringify(o)}`).join(`
`)}function la(e){let t={name:"",...e.from},{main:s,more:n}=oa(e);for(let r of[...s,...n]){let o=e.typed[r.name]?.trim();o?t[r.name]=vb(r,o):o===""&&delete t[r.name]}return t}function vb({type:e},t){let s=n=>t.
split(n).flatMap(r=>r.trim()||[]);switch(e){case"list":return s(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(s(`
`).map(n=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(n)?.slice(1,3).map(r=>r??"")??[]));default:return t}}var Vr=4;function il(e,t){let s=e.length>0?JSON.stringify(e):null,n=On(()=>new Map,[s]),[,r]=H(0),o=p=>{let f=!n.has(p.topic)&&n.size>=Vr,m=[...n.values()].findLast(g=>!g.isLive);f&&!(p.isLive&&m&&n.delete(
m.topic))||(p.isLive||!t||!n.get(p.topic)?.isLive)&&n.set(p.topic,p)},l=yt(s,5e3,async()=>{for(let p of e){let f=Qe("retained/messages",{filter:p,limit:Vr,payload:jn});for(let m of(await se("GET",f)).
messages)o({topic:m.topic,qos:m.qos,payload:wt(m,jn),isLive:!1})}}),i=e.length>1?"#":e[0],c=er(t&&i?{topic:i,payload:jn}:null,p=>{for(let{event:f,topic:m="",client:g,qos:k,...x}of p)f==="published"&&e.
some(b=>Ps(b,m))&&o({topic:m,client:g,qos:k,payload:wt(x,jn),isLive:!0});r(f=>f+1)});return{samples:[...n.values()].sort((p,f)=>p.topic.localeCompare(f.topic)),error:l.error?.message??c}}function Mf(e){let[t,s]=H(Bn(xe().overview).length===1),[n,r]=H([]),o=It(e),{samples:l,error:i}=il(n,t),c=Wt(l);c.current=l;let u=yt(JSON.stringify([o,l.length]),1500,async()=>{let m=c.current,g=m.filter(
S=>!S.payload.isCut),k=g.map(({topic:S,payload:E,client:T,qos:A})=>({topic:S,payload:E.text,client:T,qos:A})),{mistake:x,filters:b,results:w}=await se("POST","rules/test",{sql:o,messages:k});return x||
r(b.length>0?b:["#"]),{mistake:x,pairs:x?[]:m.map(S=>[S,w[g.indexOf(S)]])}}),p=u.data?.pairs.map(([m,g])=>[a(J,{children:[a("b",{children:m.topic})," ",!m.isLive&&a("small",{children:"retained"}),a("b\
r",{}),a(Kt,{...m.payload})]}),a(Tb,{sample:m,result:g})]),f=u.data?.mistake;return[f,a("div",{class:"page",children:[a(ce,{columns:["Message","Its rows"],rows:p??[],empty:f?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===Vr&&a(X,{children:["The preview follows ",Vr," topics. Narrow the FROM for others."]}),a(ie,{text:u.error?.message??i}),!t&&a("div",{class:"row",children:a(
pe,{run:async()=>s(!0),children:"Listen to all sites"})})]})]}function Tb({sample:{payload:e},result:t}){if(!t)return a(X,{children:["Not tried: the console gets only the first ",Q(jn)," bytes of its ",
vn(e.size),". A saved rule gets all."]});let{rows:s,row_count:n,failure:r}=t,o=l=>Object.entries(l).map(([i,c])=>a("div",{children:a(Kt,{text:`${i}: ${JSON.stringify(c)}`})},i));return a(J,{children:[
r&&a("span",{class:"problem",children:r}),!r&&n===0&&a(ve,{tone:"plain",children:"no row"}),s?.map(l=>a("div",{class:"result",children:o(l)})),s&&n>s.length&&a(X,{children:["and ",Ue(n-s.length,"more \
row")]}),e.text.includes("\uFFFD")&&a(X,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var jr=e=>({list:"sink",from:e.from,to:la(e)});function Kr(e){let t=la(e);return!!(t.name&&t[e.kind])}function al({draft:e,set:t}){let{main:s,more:n}=oa(e),r=({name:l,label:i,type:c,choices:u,hint:p})=>{
let f={label:i,name:`${e.from?"saved":"new"}-sink-${l}`,value:ll(e,l),set:g=>t({...e,typed:{...e.typed,[l]:g}})},m=c==="flag"?["true","false"]:u;return m?a(Tn,{...f,options:["",...m].map(g=>[g,g||"def\
ault"])},l):a(ye,{...f,hint:p,lines:c==="pairs"?2:void 0,isWide:l===e.kind},l)},o=async()=>{let{node:l,failure:i}=await se("POST","config/test-sink",jr(e));if(i)throw new Error(`From ${Ot(l)}: ${i}`);
return e.kind==="republish"?"All nodes accept it":`${Ot(l)} reaches it. No row was written.`};return a(J,{children:[a("div",{class:"form",children:[!e.from&&a(Tn,{label:"Target",value:e.kind,set:l=>t(
{...e,kind:l}),options:Object.entries(ol).map(([l,{title:i}])=>[l,i])}),s.filter(({name:l})=>l!=="name"||!e.from).map(r)]}),a("details",{children:[a("summary",{children:"More settings"}),a("div",{class:"\
form",children:n.map(r)}),a(X,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),a("div",{class:"row",children:a(pe,{disabled:!Kr(e),run:o,children:"\
Test the connection"},JSON.stringify(e))})]})}var Pb=`SELECT clientid, topic, payload
FROM "#"`,Cb=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function Rf({draft:e,set:t,sinks:s,ownRules:n,saved:r}){let o=e??{from:null,name:"",sql:Pb},{from:l,name:i,sql:c,to:u=s.length===1?s:[]}=o,p=o.sink??(s.length===0?Gr(null):void 0),
[f,m]=Mf(c),g=p&&ll(p,"name").trim(),k=[...p?[jr(p)]:[],{list:"rule",from:l,to:{name:i.trim(),sql:c,to:g?[...new Set([...u,g])]:u}}],x=!i.trim()&&"The rule needs a name."||(p?!Kr(p)&&"The sink needs a\
 name and a target.":u.length===0&&"Choose a sink."),b=w=>t({...o,to:u.includes(w)?u.filter(S=>S!==w):[...u,w]});return a("div",{class:"columns halves",children:[a("div",{class:"page",children:[a(ye,{
label:"Statement",value:c,set:w=>t({...o,sql:w}),hint:Cb,lines:6}),a(ie,{text:f}),a(ye,{label:"Name of the rule",value:i,set:w=>t({...o,name:w})}),n.includes(i.trim())&&a(X,{children:"This node's file\
 has a rule of this name. The one that you save overrides it, on all nodes."}),a("fieldset",{children:[a("legend",{children:s.length>0?"Its sinks":"Its sink"}),s.length>0&&a("div",{class:"row checks",
children:[[...new Set([...s,...u])].map(w=>a("label",{class:"check",children:[a("input",{type:"checkbox",checked:u.includes(w),onChange:()=>b(w)})," ",w]},w)),a("button",{type:"button",onClick:()=>t({
...o,sink:p?void 0:Gr(null)}),children:p?"No new sink":"Add a sink"})]}),p&&a(al,{draft:p,set:w=>t({...o,to:u,sink:w})}),g&&s.includes(g)&&a(X,{children:"There is a sink of this name already."})]}),a(
Jn,{to:"config/tables",body:{edits:k},disabled:!!(f||x),discard:e?()=>t(null):void 0,applied:()=>{t(null),r()}}),e&&x&&a(X,{children:x})]}),m]})}function $f({sink:e,changed:t,children:s}){let[{letters:n,missing:r},o]=H({letters:[],missing:[]}),l=u=>async()=>{o(await se("POST",`sinks/${encodeURIComponent(e.name)}`,{action:u})),t()},i=e.kind?e.failing.
length>0?a(ve,{tone:"bad",children:"failing"}):a(ve,{tone:"good",children:"ok"}):a(ve,{tone:"warn",children:"not configured"}),c=({row:u,message:p})=>JSON.stringify(u??{topic:p?.topic,payload:p?.payload});
return a(ee,{title:`Sink ${e.name}`,aside:i,children:[a(Fn,{of:[["Target",e.kind],["Written",Q(e.written)],...e.skipped?[["Skipped",Q(e.skipped)]]:[],["Waiting",e.waiting>0?`${Q(e.waiting)}, for ${Re(
e.oldest_ms)}`:"0"],["Dead letters",Q(e.dead_letters)]]}),e.last_error&&a(X,{children:["Last error, ",Nt(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&a("div",{class:"row",children:[
a(pe,{needs:"may_see_payloads",run:l("show"),children:"Show dead letters"}),a(pe,{run:l("retry"),children:"Retry them"}),a(pe,{confirm:`Drop ${Ue(e.dead_letters,"dead letter")} permanently?`,run:l("di\
scard"),children:"Discard them"})]}),n.length>0&&a(ce,{columns:["Reason","Content"],rows:n.map(u=>[u.reason,a(Kt,{text:c(u)})]),empty:""}),n.length>0&&n.length<e.dead_letters&&a(X,{children:["These ar\
e the oldest ",n.length," of ",Q(e.dead_letters),"."]}),a(it,{missing:r}),s]})}function Lf(){let{rights:e}=xe(),t=ge("sinks?scope=cluster"),s=ge(e.may_inspect?"config/tables":null,5e3),[n,r]=Gn("rule"),[o,l]=Gn("sink"),i=()=>{t.refresh(),s.refresh()},{rules:c=[],sinks:u=[],own_rules:p=[]}=s.
data??{},f=p.filter(b=>c.every(w=>w.name!==b.name)),m=(b,w,S)=>a(pe,{confirm:`Delete the ${b} ${w.name} on all nodes? ${S}`,run:()=>se("POST","config/tables",{edits:[{list:b,from:w}],by:"the console"}).
finally(i),children:"Delete"}),g=(b,w)=>async()=>{n&&JSON.stringify(n)!==JSON.stringify({...n.from,from:n.from})&&!confirm("Discard the draft above?")||(r({...b,from:w}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},k=t.data?.rules.map(({name:b,to:w,matched:S,rows:E,failed:T})=>{let A=c.find(O=>O.name===b),P=A??f.find(O=>O.name===b);return[a("b",{children:b}),P?a("code",{class:"state\
ment",children:P.sql.trim()}):b.startsWith("sink:")?"The topics of its sink":void 0,w.join(", "),Q(S),Q(E),Q(T),P&&a("span",{class:"row ends",children:[!A&&a("small",{children:"in this node's file"}),
a(pe,{run:g(P,A??null),children:"Change"}),A&&m("rule",A,"Rows that wait still reach its sinks.")]},b)]}),x=b=>{let w=u.find(E=>E.name===b);return s.data&&o?.from?.name===b?a(J,{children:[a(al,{draft:o,
set:l}),a(Jn,{to:"config/tables",body:{edits:[jr(o)]},disabled:!Kr(o),discard:()=>l(null),applied:()=>{l(null),i()}})]}):w?a("div",{class:"row",children:[a(pe,{run:async()=>{(!(Object.keys(o?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${o?.from?.name}?`))&&l(Gr(w))},children:"Settings"}),m("sink",w,"Its rows wait until it is back.")]}):s.data&&a(X,{children:"It is not in the cluster\
's configuration."})};return a(J,{children:[a(ee,{title:n?.from&&e.may_change?`Change the rule ${n.from.name}`:"Write a rule",aside:n&&a("small",{children:"a draft, kept in this tab"}),children:a(Pt,{
needs:"may_change",children:[a(ie,{text:(t.error??s.error)?.message}),t.data&&a(Rf,{draft:n,set:r,sinks:t.data.sinks.filter(b=>b.kind).map(b=>b.name),ownRules:f.map(b=>b.name),saved:i})]})}),a(ee,{title:"\
Rules",children:[a(ce,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:k??[],empty:"There is no rule yet."}),a(it,{missing:t.data?.missing})]}),a("div",{class:"columns",children:t.
data?.sinks.map(b=>a($f,{sink:b,changed:t.refresh,children:x(b.name)},b.name))})]})}var cl=200,Nf={name:"",password:"",roles:"",limit:""},ia=["client","user","address"];function Of(){return a(J,{children:[a(Eb,{}),a("div",{class:"columns",children:[a(Ab,{}),a(Mb,{})]})]})}function Eb(){
let[e,t]=H({client:"",username:"",address:"",topic:""}),s=It(e),{data:n,error:r}=ge(s.topic?Qe("access",s):null,5e3),o=(l,i)=>a(ye,{label:l,value:e[i],set:c=>t({...e,[i]:c})});return a(ee,{title:"May \
this client do that?",aside:a("a",{href:ke("config"),children:"Change the access rules"}),children:[a("div",{class:"row",children:[o("Topic or filter","topic"),o("Client identifier","client"),o("User",
"username"),o("Address","address")]}),a(ie,{text:r?.message}),n?a("ul",{class:"verdicts",children:n.decisions.map(({action:l,allowed:i,reason:c,rule:u})=>a(is,{tone:i?"good":"bad",text:`It may ${i?"":
"not "}${l}:`,children:[c," ",u&&a("code",{children:u})]},l))}):a(X,{children:"Type a topic to see what this node's access rules decide, and by which line."})]})}function Ab(){let{data:e,refresh:t}=ge(
`users?limit=${cl}`,5e3),[s,n]=H(Nf),r=(p,f)=>({label:p,value:s[f],set:m=>n({...s,[f]:m})}),o=async p=>{let{unknown_roles:f}=await se("PATCH","users",{users:[p]});return t(),f.length>0?`The access rul\
es have no role ${f.join(", ")}.`:void 0},[l,i]=H(!1),c=async()=>{if(!/^\d*$/.test(s.limit.trim()))throw new Error("The limit of connections is a whole number.");let p=s.roles.split(",").flatMap(m=>m.
trim()||[]),f=await o({name:s.name,password:s.password||void 0,roles:l||p.length>0?p:void 0,max_connections:l||s.limit?Number(s.limit):void 0});return n(Nf),i(!1),f},u=({name:p,roles:f=[],disabled:m,max_connections:g})=>[
a(J,{children:[a("button",{type:"button",class:"link",onClick:()=>{n({name:p,password:"",roles:f.join(", "),limit:String(g??"")}),i(!0)},children:p})," ",m&&a(ve,{tone:"bad",children:"disabled"})]}),f.
join(", ")||void 0,g,a("span",{class:"row actions",children:[a(pe,{run:()=>o({name:p,disabled:!m}),children:m?"Enable":"Disable"}),a(pe,{confirm:`Remove ${p}?`,run:()=>se("DELETE",`users/${encodeURIComponent(
p)}`).then(t),children:"Remove"})]},p)];return a(ee,{title:"Users on all nodes",children:[a("div",{class:"row",children:[a(ye,{...r("Name","name")}),a(ye,{...r("Password","password"),type:"password"}),
a(ye,{...r("Roles","roles"),hint:"sensor, display"}),a(ye,{...r("Most connections","limit"),hint:"no limit"}),a(pe,{primary:!0,disabled:!s.name,run:c,children:l?"Save":"Add"})]}),a(ce,{columns:["User",
"Roles","#Connections","#Action"],rows:e?.users.map(u)??[],empty:"None was added. Users of password files are not listed."}),e?.next&&a(X,{children:["These are the first ",cl,": ",a("code",{children:"\
rumormq users list"})," has all."]})]})}function Mb(){let{data:e,refresh:t}=ge(`bans?limit=${cl}`,5e3),[s,n]=H(ia[0]),[r,o]=H(""),l=async()=>{await se("POST","bans",{[s]:r}),o(""),t()},i=c=>{let u=ia.
find(f=>c[f]!==null)??"client",p=c.until_ms?`for ${Re(Math.max(0,c.until_ms-Date.now()))} more`:`since ${Nt(c.since_ms)}`;return[`${u} ${c[u]}`,[p,c.reason].filter(Boolean).join(": "),a(pe,{run:()=>se(
"DELETE",Qe("bans",{[u]:c[u]??""})).then(t),children:"Lift"},c[u])]};return a(ee,{title:"Bans",children:[a("div",{class:"row",children:[a("select",{"aria-label":"Kind of ban",value:s,onChange:c=>n(c.currentTarget.
value),children:ia.map(c=>a("option",{children:c},c))}),a(ye,{label:"To be banned",value:r,set:o}),a(pe,{confirm:`Ban the ${s} ${r} on all nodes?`,disabled:!r,run:l,children:"Ban"})]}),a(ce,{columns:[
"Banned","Time","#Action"],rows:e?.bans.map(i)??[],empty:"Nobody is banned."}),e?.next&&a(X,{children:["These are the first ",cl,": ",a("code",{children:"rumormq bans"})," has all."]})]})}var Rb=20,aa=4,ul=({by:e,operator:t})=>t.startsWith("(")?`${e} (name not verified, ${t.slice(1)}`:e;function If(){let{data:e,error:t,refresh:s}=ge("config/revisions",5e3),[n,r]=H(""),o=ge(n?`config/re\
visions/${n}`:null,6e4),l=(i,c)=>[a(J,{children:[a("button",{type:"button",class:"link unbroken",onClick:()=>r(i.id),children:i.id})," ",i.id===e?.in_force&&a(ve,{tone:"good",children:"in force"})]}),
a("time",{children:dn(i.at_ms)}),ul(i),a(J,{children:[i.restores?`restores ${i.restores}: ${i.changes}`:i.changes,c<Rb&&a($b,{id:i.id},i.id)]})];return a(J,{children:[a(ie,{text:(t??o.error)?.message}),
a(ce,{columns:["Revision","Time","By","Changes"],rows:e?.revisions.map(l)??[],empty:"There is none yet."}),o.data&&a(J,{children:[a("h3",{children:["The changes of ",n]}),a(sa,{text:o.data.difference}),
a("h3",{children:n===e?.in_force?"Undo them":"Restore this revision"}),a(Jn,{to:"config/rollback",body:{revision:n===e?.in_force?void 0:n,base:e?.in_force},applied:()=>{r(""),s()}},n)]})]})}function $b({
id:e}){let{data:t}=ge(`config/revisions/${e}`,36e5),s=t?.difference.split(`
`).filter(n=>/^([-+])(?!\1\1)\s*\S/.test(n))??[];return a("code",{class:"difference",children:[s.slice(0,aa).map(n=>a("span",{class:n.startsWith("+")?"added":"removed",children:Sn(n,100)})),s.length>aa&&
`and ${Ue(s.length-aa,"more line")}`]})}var Lb=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function Df(){let{overview:e}=xe(),t=o=>a("span",{class:"names",children:o.map(l=>a(st,{name:l},l))}),s=e.differences.flatMap(({setting:o,values:l})=>l.map(([i,c])=>[a("code",{children:o}),
i,t(c)])),n=e.nodes.flatMap(({name:o,report:l})=>Object.entries(l?.bridges??{}).map(([i,c])=>[i,a(ve,{tone:c?"good":"warn",children:c?"working":"disconnected or behind"}),a(st,{name:o})])),r=e.nodes.flatMap(
({name:o,report:l})=>l?.faults.map(i=>a(is,{tone:"bad",text:`${o}:`,children:i}))??[]);return a(J,{children:[r.length>0&&a("ul",{class:"verdicts",children:r}),a("div",{class:"columns",children:[a(ee,{
title:"Differences between nodes",children:a(ce,{columns:["Setting","Value","Nodes"],rows:s,empty:"The nodes of each site agree."})}),a(ee,{title:"Bridges",children:a(ce,{columns:["Bridge","State","Ru\
ns on"],rows:n,empty:"No bridge runs."})})]}),a(ee,{title:"One configuration for all nodes",children:a(Pt,{needs:"may_inspect",children:a(Nb,{})})}),a(ee,{title:"Revisions",children:a(Pt,{needs:"may_i\
nspect",children:a(If,{})})})]})}function Nb(){let{data:e,error:t,refresh:s}=ge("config",5e3),[n,r]=Gn("config"),{rights:o}=xe();if(!e)return a(ie,{text:t?.message});if(!o.may_change)return e.revision?
a(J,{children:[a(X,{children:["Revision ",e.revision.id,", without its comments and without what may be secret."]}),a("pre",{class:"whole",children:e.revision.text})]}):a(X,{children:"Nothing has been\
 applied yet."});let{revision:l,lost:i,overridden:c}=e,{text:u,base:p}=n??{text:l?.text??"",base:l?.id??""};return a(J,{children:[a(X,{children:[l?`Revision ${l.id} by ${ul(l)}, ${Nt(l.at_ms)}.`:"Noth\
ing has been applied yet."," ","It overrides the files of the nodes",c.length>0&&`, here ${c.join(", ")}`,"."]}),i.map(f=>a("details",{children:[a("summary",{children:["The change by ",ul(f),", ",Nt(f.
at_ms),", has lost against it"]}),a("pre",{children:f.text})]},f.id)),a(ye,{label:"Access rules, SQL rules, sinks, bridges and limits, in TOML",value:u,set:f=>r({text:f,base:p}),hint:Lb,lines:18}),p!==
(l?.id??"")&&a(ie,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),a(Jn,{to:"config",body:{text:u,base:p},discard:n?()=>r(null):void 0,
applied:()=>{r(null),s()}})]})}function ca({operator:e,role:t,may_change:s}){return t?`${e} (${t})`:s?"Admin":"Guest: log in"}function Bf({rights:e,error:t,hasEnded:s,changed:n}){let[r,o]=H({name:"",password:"",token:"",next:""}),[
l,i]=H({}),c=(g,k,x)=>a(ye,{label:g,type:k==="name"?void 0:"password",autocomplete:x,value:r[k],set:b=>o({...r,[k]:b})}),u=(g,k)=>x=>{x.preventDefault(),g().then(()=>{i({text:k}),o({name:"",password:"",
token:"",next:""}),n()},b=>i({problem:b.message}))},p=async(g,k)=>{await se("POST","login",{name:g,password:k}),In.set("")},f=async()=>{await se("POST","password",{password:r.next,current:e?.has_login?
r.password:void 0}),await p(e?.operator??"",r.next)},m=async()=>In.get()?In.set(""):se("DELETE","login");return a(J,{children:[a(ee,{title:e?.role?ca(e):"Log in",children:[a(ie,{text:s?"Your login has\
 ended.":void 0}),a(X,{children:e?.may_change?"You may make changes.":e?.role?`You may ${e.may_publish?"publish, but make no other changes":"make no changes"}, and ${e.may_see_payloads?"see":"see no"}\
 payloads.`:"Payloads, the configuration and changes need an operator or the admin token."}),!e?.role&&a("form",{class:"row",onSubmit:u(()=>p(r.name,r.password)),children:[c("Name","name","username"),
c("Password","password","current-password"),a("button",{type:"submit",class:"primary",children:"Log in"})]}),(e?.has_login||e?.has_token)&&a("form",{class:"row",onSubmit:u(f,"You have the new password\
."),children:[e.has_login&&c("Password","password","current-password"),c("New password","next","new-password"),a("button",{type:"submit",children:"Set the password"})]}),(e?.has_login||In.get())&&a("d\
iv",{class:"row",children:a("button",{type:"button",onClick:u(m),children:In.get()?"Forget the token":"Log out"})}),l.text&&a("output",{children:l.text}),a(ie,{text:l.problem})]}),a(ee,{title:"Token",
children:[a(X,{children:"An operator's API token, or a token of this node. It stays in this tab."}),a("form",{class:"row",onSubmit:u(async()=>In.set(r.token)),children:[c("Token","token"),a("button",{
type:"submit",children:"Use it"})]}),a(ie,{text:In.get()&&(t?.message??(e?.role?void 0:e?.reason))})]})]})}var Ob=["","change","publish","trace","export","login","refusal","unauthenticated"],Ib={done:"good",failed:"warn",refused:"bad",unknown:"plain"};function Ff(){return a(J,{children:[a(ee,{title:"Audit \
log",children:a(Pt,{needs:"may_inspect",children:a(Db,{})})}),a(ee,{title:"Operators",children:a(Pt,{needs:"may_inspect",children:a(Bb,{})})})]})}function Db(){let[e,t]=H({text:"",operator:"",node:"",
kind:"",cursor:""}),{data:s,error:n}=ge(Qe("audit",{...It(e),limit:50}),5e3),r=(l,i)=>({label:l,value:e[i],set:c=>t({...e,cursor:"",[i]:c})}),o=(l,i)=>a("button",{type:"button",onClick:()=>t({...e,cursor:i}),
children:l});return a(J,{children:[a("div",{class:"row",children:[a(ye,{...r("Search","text"),hint:"A client, a user, a sink, an address"}),a(ye,{...r("Operator","operator")}),a(ye,{...r("Node","node")}),
a(Tn,{...r("Kind","kind"),options:Ob.map(l=>[l,l||"all"])})]}),a(ie,{text:n?.message}),a(ie,{text:s?.missing.length?`The latest entries of ${Dn(s.missing.map(({node:l})=>l))} may be missing.`:void 0}),
s&&a(ce,{columns:["Time","Operator","Address","Node","Action","Subject","Result"],rows:s.entries.map(l=>[a("time",{children:dn(l.at_ms)}),l.operator,l.address,a(st,{name:l.node}),l.action,l.subject,a(
ve,{tone:Ib[l.result],children:l.count>1?`${l.result} ${Q(l.count)} times`:l.result})]),empty:"No entry."}),a("div",{class:"row",children:[e.cursor&&o("Latest entries",""),s?.next&&o("Older entries",s.
next)]})]})}function Bb(){let{data:e,error:t,refresh:s}=ge("operators",5e3),[n,r]=H({name:"",role:"viewer",payloads:!1}),[o,l]=H(),i=async()=>{l(await se("POST","operators",n)),r({...n,name:""}),s()},
c=({name:u,role:p,payloads:f,password:m,added_ms:g})=>[u,f&&p!=="admin"?`${p} with payloads`:p,m?"set":"none",Nt(g),a(pe,{confirm:`Remove ${u}? Its API token and its logins end.`,run:()=>se("DELETE",`\
operators/${encodeURIComponent(u)}`).then(s),children:"Remove"},u)];return a(J,{children:[a("div",{class:"row",children:[a(ye,{label:"Name of a new operator",value:n.name,set:u=>r({...n,name:u})}),a(Tn,
{label:"Role",value:n.role,set:u=>r({...n,role:u}),options:["viewer","publisher","admin"].map(u=>[u,u])}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:n.payloads,onChange:()=>r(
{...n,payloads:!n.payloads})})," ","May see payloads"]}),a(pe,{primary:!0,disabled:!n.name,run:i,children:"Add"})]}),o&&a(X,{children:["Give ",o.name," this API token, with which it can set a password\
 here. It is shown only once:"," ",a("code",{children:o.token})]}),a(ie,{text:t?.message}),a(ce,{columns:["Operator","Role","Password","Added","#Action"],rows:e?.operators.map(c)??[],empty:"None was a\
dded."})]})}function fl({points:e,count:t,dragged:s}){return a(J,{children:[a("div",{class:"charts",children:Object.keys(e.at(-1)?.[1]??{}).map(n=>a(ps,{title:n,times:e.map(([r])=>r),series:[{name:"",colour:"acce\
nt",values:e.map(([,r])=>r[n]??null)}],format:gc,isMeasured:!0,dragged:s},n))}),t>6&&a(X,{children:["These are the first ",6," of its ",t," numbers."]})]})}function zf({typed:e,setTyped:t,topics:s,listens:n}){let[r,o]=H(""),[l,i]=H(!1),[c,u]=H("1"),p=It(e),f=s.get(p),m=async()=>{let{matched:k,acknowledged:x}=await se("POST","publish",{topic:e,payload:r,qos:Number(
c),retain:l});return x?k?"Published":"Published, but nobody subscribes":"Not acknowledged"},g=async()=>{await se("DELETE",Qe("retained",{topic:p})),s.delete(p)};return a(ee,{title:"One topic",aside:f?.
atMs&&a("small",{children:["last value ",Nt(f.atMs)]}),children:[a(ye,{label:"Topic",value:e,set:t,hint:"Choose one in the tree, or type it"}),p&&a(Fb,{topic:p,known:f,listens:n},p),p&&a(zb,{topic:p},
`receivers of ${p}`),a(ye,{label:"Payload",value:r,set:o,lines:2}),a("div",{class:"row",children:[a(Tn,{label:"QoS",value:c,set:u,options:["0","1","2"].map(k=>[k,k])}),a(pe,{primary:!0,needs:"may_publ\
ish",disabled:!e,run:m,children:"Publish"}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:l,onChange:()=>i(!l)})," Retain"]}),f?.isRetained&&a(pe,{confirm:`Clear the retained m\
essage of ${p}?`,run:g,children:"Clear the retained message"})]})]})}function Fb({topic:e,known:t,listens:s}){let{rights:n}=xe(),[r,o]=H(!1),[l]=H([]),i=n.may_see_payloads&&!/[+#]/.test(e)&&(r||!t),{samples:c,
error:u}=il(i?[e]:[],s&&r),p=c[0];Lt(()=>{p?.isLive&&ko(l,p.payload,Date.now())},[p]);let f=p?.payload??t?.payload,m=l.length>1?l:t?.points??[],g=f?tr(f).length:0;return a(J,{children:[f&&a("pre",{children:f.
isCut?`${f.text}\u2026`:kc(f.text)}),f?.isCut&&a("div",{class:"row actions",children:[a(X,{children:["These are the first ",Q(p?jn:at)," bytes of ",vn(f.size),".",r&&!p&&" The next message comes whole\
."]}),!r&&!p&&a(pe,{needs:"may_see_payloads",run:async()=>o(!0),children:"Get more of it"})]}),a(ie,{text:u}),m.length>1?a(fl,{points:m,count:g}):g>0&&t&&a(X,{children:"A plot begins with its next val\
ue."})]})}function zb({topic:e}){let{data:t,error:s}=ge(Qe("match",{topic:e})),n=ge(Qe("search",{text:e,limit:12}),1e4).data,r=t?.histories??[],o=l=>({filter:i,nodes:c})=>[a("code",{children:i}),a("sp\
an",{class:"names",children:[c.map(u=>a(st,{name:u},u)),l&&a(ve,{tone:"warn",children:"waits"})]})];return a(J,{children:[a("h3",{children:"A publish would reach"}),a(ie,{text:s?.message}),t&&a(ce,{columns:[
"Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0)),...(t.queues??[]).map(({name:l,filter:i})=>[a("code",{children:i}),a("a",{href:ke("queues",l),children:["the queue ",l]})]),
...r.map(({name:l,filter:i})=>[a("code",{children:i}),`the history ${l}`]),...(t.rules??[]).map(({name:l,filter:i,to:c})=>[a("code",{children:i}),a("a",{href:ke("rules"),children:["the rule ",l,", for\
 ",c.join(", ")]})])],empty:"Nobody: no subscription, queue, history or SQL rule matches it."}),a("p",{class:"names",children:[n?.clients.length?a("small",{children:"Clients:"}):null,n?.clients.map(({
client:l})=>a("a",{href:ke("clients",l),children:l},l)),n?.more&&"and more"]})]})}var ua=10,pa=1e4,Hb=864e5,Jb=[["15","15 min"],["60","1 h"],["1440","24 h"],["10080","7 days"]];function Hf({topic:e,listens:t}){let s=ge(Qe("match",{topic:e}),1e4).data?.histories?.map(({name:f})=>f)??
[],[n,r]=H(""),[o,l]=Gn("span"),[i,c]=H(),[u,p]=[s.includes(n)?n:s[0],o??"15"];return u===void 0?null:a(ee,{title:"Recorded messages",aside:a("code",{children:e}),children:a(Pt,{needs:"may_see_payload\
s",children:[a("div",{class:"form",children:[s.length>1&&a(Tn,{label:"History",value:u,set:r,options:s.map(f=>[f,f])}),a(Tn,{label:"Time span",value:p,set:f=>{l(f),c(void 0)},options:Jb})]}),i&&a(X,{children:[
"From ",dn(i[0])," to ",dn(i[1]),".",a("button",{type:"button",class:"link",onClick:()=>c(void 0),children:"Show the whole span"})]}),a(Wb,{spanMs:Number(p)*6e4,listens:t&&!i,history:u,topic:e,part:i,
setPart:c},`${u} ${p} ${i}`),a(X,{children:["A client reads them with"," ",a("code",{children:["$replay/",u,"/",p,"m/",e]})]})]})})}function Wb({history:e,topic:t,spanMs:s,part:n,setPart:r,listens:o}){
let l=o?Math.min(s/180,6e4):Hb,{data:i,error:c}=yt(String(o),l,()=>qb(e,t,n?.[0]??Date.now()-s,n?.[1])),u=On(()=>i&&Xb(i,r),[i]),p=(i?.messages??[]).slice(-ua).map(f=>[a("time",{children:dn(f.at_us/1e3)}),
f.client?a("a",{href:ke("clients",f.client),children:f.client}):null,a(Kt,{...wt(f,at)},f.at_us)]);return a(J,{children:[a(ie,{text:c?.message}),a(it,{missing:i?.missing}),i?.gaps.map(f=>a(ie,{text:`R\
ecords ${f.lost?"are lost":f.possible?"may be lost":"were deleted"} until ${dn(f.until_us/1e3)}.`},f.until_us)),u,i?a(ce,{columns:["Time","Client","Payload"],rows:p.reverse(),empty:"None was recorded \
in this time."}):!c&&a(X,{children:"Waiting for the answer\u2026"})]})}async function qb(e,t,s,n){let r=i=>se("GET",Qe(`histories/${encodeURIComponent(e)}/messages`,{topic:t,since_ms:s,until_ms:n,last:i,
payload:at})),o=await r(ua);return o.messages.some(i=>tr(wt(i,at)).length>0)&&o.messages.length===ua?r(pa):o}function Xb({messages:e},t){let s=e.map(r=>({at:r.at_us/1e6,numbers:tr(wt(r,at))})).filter(
({numbers:r})=>r.length>0);if(s.length<2)return null;let n=s.map(({at:r,numbers:o})=>[r,Object.fromEntries(o.slice(0,6))]);return a(J,{children:[a(fl,{points:n,count:s.at(-1)?.numbers.length??0,dragged:(r,o)=>t(
[Math.floor(1e3*r),Math.ceil(1e3*o)])}),a(X,{children:"Drag across a plot to enlarge that time."}),e.length===pa&&a(X,{children:["The plot has only the newest ",Q(pa)," messages, since"," ",dn((e[0]?.
at_us??0)/1e3),"."]})]})}var Jf=100;function fa({entries:e,prefix:t,chosen:s,isOpen:n}){let[r,o]=H(Jf),l=[...Map.groupBy(e,([i])=>i.slice(t.length).split("/",1)[0]??"")];return l.sort(([i],[c])=>i<c?-1:1),a("ul",{class:"tree",
children:[l.slice(0,r).map(([i,c])=>a(Ub,{level:i,entries:c,prefix:t,chosen:s,isOpen:n},i)),l.length>r&&a("li",{children:a("button",{type:"button",onClick:()=>o(r+Jf),children:a("small",{children:["an\
d ",Q(l.length-r)," more"]})})})]})}function Ub({level:e,entries:t,prefix:s,chosen:n,isOpen:r}){let o=t.length===1&&t[0]?.[0]||s+e,[l,i]=H(),c=l??(r&&s.length<200||n.startsWith(`${o}/`)),u=t.find(([m])=>m===
o)?.[1],p=t.filter(([m])=>m!==o),f=a("b",{children:o.slice(s.length)||"(empty)"});return a("li",{children:[u&&a("a",{href:ke("topics",o),"aria-current":o===n,children:[f,a("code",{class:u.count>0?"fre\
sh":void 0,children:Sn(u.payload?.text??"",120)},u.count),u.isRetained?a("small",{children:"retained"}):u.isRecorded&&a("small",{children:"recorded"})]}),p.length>0&&a("button",{type:"button","aria-ex\
panded":c,onClick:()=>i(!c),children:[f,a("small",{children:Ue(p.length,"topic")})]}),p.length>0&&c&&a(fa,{entries:p,prefix:`${o}/`,chosen:n,isOpen:r})]})}function Wf({topic:e}){let{overview:t,rights:s}=xe(),[n,r]=Gn("filter"),[o,l]=H(""),[i,c]=[It(n)||"#",It(o).trim()],[u,p]=H(e);go(()=>p(e),[e]);let f=It(u),[m,g]=H(s.may_see_payloads&&Bn(t).length===1),
{topics:k,latest:x,gaps:b,missing:w,error:S}=yo(i,m,c,!0),E=[...k].filter(([A])=>as(A,c)),T=x.filter(A=>as(A.topic??"",c)).map(A=>[a("time",{children:Ts(A.at_ms)}),a("a",{href:ke("topics",A.topic),children:A.
topic}),a(Kt,{...wt(A,at)},A.number)]);return a(J,{children:[a("div",{class:"columns",children:[a(ee,{title:"Topics",aside:a("small",{children:[Ue(E.length,"topic")," ",c?"found":"seen"]}),children:[a(
"div",{class:"row",children:[a(ye,{label:"Search",value:o,set:l,hint:"A part of a topic"}),a(ye,{label:"Filter",value:n??"#",set:r,hint:"#"}),a(pe,{needs:"may_see_payloads",run:async()=>g(!m),children:m?
"Pause":"Subscribe"})]}),a(ie,{text:S}),b.length>0&&a(X,{children:[b.join(" ")," A search or a filter finds others."]}),a(it,{missing:w}),E.length===0&&a(X,{children:c?"No topic that is retained, reco\
rded or was seen has this text.":"Nothing is published or retained here yet."}),a("div",{class:"scrolls",children:a(fa,{entries:E,prefix:"",chosen:e,isOpen:E.length<=60})}),i==="#"&&a(X,{children:["# \
leaves out the topics that begin with $.",a("button",{type:"button",class:"link",onClick:()=>r("$SYS/#"),children:"Show $SYS/#"})]})]}),a("div",{class:"page",children:[a(zf,{typed:u,setTyped:p,topics:k,
listens:m}),a(ee,{title:"Latest messages",children:a(Pt,{needs:"may_see_payloads",children:a(ce,{columns:["Time","Topic","Payload"],rows:T,empty:m?"None has come yet.":"Subscribe to see them."})})})]})]}),
f&&a(Hf,{topic:f,listens:m},f)]})}var Gb=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["queues","Queues","M4 7v10M8 7v\
10M12 7v10M15 12h6M18 9l3 3-3 3"],["edges","Edges","M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M\
17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"],["team","Team","M9 5a3 3 0 100 6 3 3 0 000-6M3 20a6 6 0 0112 0M16 5a3 3 0 010 6M18 15a6 6 0 013 5"]],qf={sinks:"rules",
config:"config",bridges:"config",edges:"edges",queues:"queues"};function Vb(){let[e,t]=yc(),s=Wt(void 0),n=Wt(null),r=Wt(!1),{data:o,error:l,refresh:i}=yt("overview",()=>r.current?6e5:1e3,async()=>{let k=await se(
"GET","rights").catch(x=>{throw r.current=x.status===401||x.status===403,x});return r.current=!1,s.current=wc(s.current,await se("GET","overview?wait_ms=100")),_c(s.current.overview.nodes),{...s.current,
rights:k}}),[c,u]=[o,o?.rights],[p,f]=H(!1);Lt(()=>{u?.has_login&&f(!0)},[u]);let m=p&&(u?!u.has_login:l?.status===401);Lt(()=>{m&&f(!1),c&&n.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="\
topics"?"":t]),Lt(()=>{document.title=`${l||c?.overview.findings.length?"\u26A0 ":""}${c?.overview.cluster??""} \xB7 RumorMQ`},[c,l]);let g=e==="token"||l?.status===401||m;return a(J,{children:[a("nav",
{"aria-label":"Pages",children:[a("a",{class:"brand",href:"#/",children:["RumorMQ",c&&a("small",{children:["seen from ",Ot(c.overview.node)]})]}),Gb.map(([k,x,b])=>a("a",{href:ke(k),"aria-current":k===
(e==="nodes"?"":e)?"page":void 0,children:[a("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:a("path",{d:b})}),x]},k)),u&&a("a",{class:"rights",href:ke("token"),children:ca(u)})]}),a("main",{
ref:n,tabIndex:-1,children:[a(Mr.Provider,{value:c??null,children:a(Kb,{error:l,isWhole:e===""})}),g&&a("div",{class:"page",children:a(Bf,{rights:u,error:l,hasEnded:m,changed:()=>{f(!1),i()}})}),!g&&c&&
a(Mr.Provider,{value:c,children:a("div",{class:l?"page stale":"page",children:a(jb,{page:e,subject:t})})})]})]})}function jb({page:e,subject:t}){switch(e){case"nodes":return a(gp,{name:t},t);case"clie\
nts":return t?a(Rc,{id:t},t):a(Mc,{});case"topics":return a(Wf,{topic:t});case"rules":return a(Lf,{});case"queues":return a(Pf,{name:t});case"edges":return a(kp,{});case"access":return a(Of,{});case"t\
eam":return a(Ff,{});case"help":return a(Sf,{anchor:t});case"config":return a(Df,{});default:return a(mp,{})}}function Kb({error:e,isWhole:t}){let{overview:s,rights:n}=bo(Mr)??{},[r,o]=H([]),l=s?.findings.
find(k=>k.help.endsWith("#a-loss-is-reported")),i=async()=>o((await se("DELETE","backlogs/losses?scope=cluster")).missing),[c,...u]=e?[]:s?.findings??[],p=!e&&!c&&s?.nodes.every(k=>k.report),f=c?.critical||
e?.status===0?"bad":c?"warn":p?"good":"plain",m=e?.status===401?"Log in to see this cluster.":e?.message??s?.summary??"Asking the node\u2026",g=k=>a(J,{children:[k.advice.split("`").map((x,b)=>b%2?a("\
code",{children:x}):x)," ",k.help&&a("a",{href:ke("help",k.help.split("#")[1]),children:"Help"})," ",qf[k.subject]&&a("a",{href:ke(qf[k.subject]??""),children:"Look into it"}),k===l&&n?.may_change&&a(
pe,{run:i,children:"Clear on all nodes"})]});return a("header",{class:`banner ${f} ${t?"":"small"}`,children:[a("h1",{"aria-live":"polite",children:m}),e?.status===0&&a("p",{children:"The data below i\
s from before. Check the node, or open the console of another one."}),c&&t&&a("div",{children:g(c)}),r.length>0&&s&&t&&a("div",{role:"alert",children:[r.map(({node:k,reason:x})=>a("p",{children:`The l\
oss report was not cleared on ${Ot(k)}: ${x}`},k)),a("button",{type:"button",onClick:()=>o([]),children:"Dismiss"})]}),u.length>0&&t&&a("details",{children:[a("summary",{children:[u.length," more"]}),
a("ul",{class:"verdicts",children:u.map(k=>a(is,{tone:k.critical?"bad":"warn",text:k.text,children:g(k)}))})]})]})}tc(a(Vb,{}),document.getElementById("console")??document.body);
