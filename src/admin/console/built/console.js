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
var Me,Mc,tm,rs,el,vo,Ec,wo,$c,sl,tl,Rc,Mr=Symbol.for("pv"),To={},Co=[],nm=/^m(i|n|o|s|text|space)$/,Lc=Array.isArray,Nc=Co.slice,ys=Object.assign;function ws(e){e&&e.parentNode&&e.remove()}function yo(e,t,n,s,r){var o={type:e,props:t,key:n,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:Mr,__v:r||++Mc,__i:-1,__u:0};return!r&&Me.vnode&&Me.vnode(o),o}function H(e){return e.children}function xo(e,t){this.props=e,this.context=t,this.__g=0}function xs(e,t){if(t!=null){for(var n;t<e.__k.length;t++)if((n=e.__k[t])&&n.__e)return n.__e;if(typeof e.type!=
"function"||e.props.__P)return null}return e.__&&xs(e.__,e.__i+1)}function nl(e){(8&e.__g||(e.__g|=8,rs.push(e),vo++))&&el==Me.debounceRendering||((el=Me.debounceRendering)||queueMicrotask)(Oc)}function Oc(){
try{for(var e,t,n,s,r,o,i,l=1;rs.length;)if(Me.__k&&Me.__k(),rs.length>l&&rs.sort(Ec),e=rs.shift(),l=rs.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,o=[],i=[],(n=ys({constructor:Mr},t)).__v=t.__v+1,
Me.vnode&&Me.vnode(n),rl(r,n,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,o,s||xs(t),32&t.__u,i),n.__v=t.__v,n.__.__k[n.__i]=n,Fc(o,n,i),t.__=t.__e=null,n.__e!=s))for(;(n=n.__)&&n.__c&&!n.props.__P;)n.__e=
null,n.__k.some(function(c){return c&&(n.__e=c.__e)})}finally{(vo=rs.length)&&(el||queueMicrotask)(Oc)}}function Ic(e,t,n,s,r,o,i,l,c,u,p){var f,h,m,b,_,x,v,w=s.__k||Co;for(Lc(t)||(t=[t]),c=sm(n,t,w,c,
x=t.length),f=0;f<x;f++)(m=n.__k[f])!=null&&(h=~m.__i&&w[m.__i]||To,m.__i=f,v=rl(e,m,h,r,o,i,l,c,u,p),b=m.__e,(h.ref!=m.ref||8&h.__u)&&(h.ref&&ol(h.ref,null,m,h),m.ref&&p.push(m.ref,m.__c||b,m)),_=_||
b,!(4&m.__u)||m.__v&&c&&c==h.__e&&typeof m.type=="function"?typeof m.type=="function"&&v!==void 0?c=v:b&&(c=b.nextSibling):c=Dc(m,c,e,!h.__v),h.__&&(h.__=h.__e=null),m.__u&=-21);return n.__e=_,c}function sm(e,t,n,s,r){
var o,i,l,c,u,p,f,h,m,b=n.length,_=b,x=0,v=0,w=e.__k=Array(r);for(o=0;o<r;o++)(i=t[o])!=null&&typeof i!="boolean"&&typeof i!="function"?(typeof i!="object"||i.constructor===String?i=w[o]=yo(null,i):Lc(
i)?i=w[o]=yo(H,{children:i}):i.constructor===Mr&&i.__b?i=w[o]=yo(i.type,i.props,i.key,i.ref,i.__v):w[o]=i,c=o+x,i.__=e,i.__b=e.__b+1,l=null,~(u=i.__i=rm(i,n,c,_))&&(_--,(l=n[u])&&(l.__u|=2)),l&&l.__v?
(i.__u|=16,u==c-1?x--:u==c+1?x++:u!=c&&(u>c?x--:x++,v=1)):(~u||(r>b?x--:r<b&&x++),typeof i.type!="function"&&(i.__u|=4))):w[o]=null;if(v){for(p=[],f=[],o=0;o<r;o++)if((i=w[o])&&16&i.__u){for(x=0,h=p.length;x<
h;)p[m=x+h>>1]<i.__i?x=m+1:h=m;p[x]=i.__i,f[o]=x+1}for(x=p.length;o--;)f[o]&&(f[o]==x?x--:w[o].__u|=4)}if(_)for(o=0;o<b;o++)!(l=n[o])||2&l.__u||(l.__e==s&&(s=xs(l)),il(l,l));return s}function Dc(e,t,n,s){
var r,o,i,l,c;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(o=0;o<r.length;o++)(i=r[o])&&(i.__=e,t=Dc(i,t,n,!1));return t}for(t&&!t.parentNode&&(t=xs(e))&&!t.parentNode&&(t=null),
l=e.__e,c=t;c&&c.nodeType==8;)c=c.nextSibling;for(l!=c&&(!s&&n.moveBefore&&l.parentNode?n.moveBefore(l,t):n.insertBefore(l,t||null)),t=l;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s");)
;return t}function rm(e,t,n,s){var r,o=e.key,i=e.type,l=t[n],c=l&&!(2&l.__u);if(l===null&&o==null||c&&o==l.key&&i==l.type)return n;if(s>(c?1:0)){for(r=n-1;r>=0;r--)if((l=t[r])&&!(2&l.__u)&&o==l.key&&i==l.type)return r;
for(r=n+1;r<t.length;r++)if((l=t[r])&&!(2&l.__u)&&o==l.key&&i==l.type)return r}return-1}function Ac(e,t,n){n==null&&(n=""),t[0]=="-"?e.setProperty(t,n):e[t]=n}function ko(e,t,n,s,r){var o,i;if(t=="sty\
le")if(typeof n=="string")e.style.cssText=n;else{if(typeof s=="string"&&(e.style.cssText=s=""),s)for(t in s)n&&t in n||Ac(e.style,t);if(n)for(t in n)s&&n[t]===s[t]||Ac(e.style,t,n[t])}else if(t[0]=="o"&&
t[1]=="n")typeof n!="function"&&(n=null),(e.__e||(e.__e={}))[t]=n,n&&typeof s=="function"||(i=tl[t]||(tl[t]=om(t)),(e.__a||(e.__a={}))[t]=sl,o=t!=(t=t.replace($c,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),
n?e.addEventListener(t,i,o):e.removeEventListener(t,i,o));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&t!="height"&&t!="href"&&t!="l\
ist"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="popover"&&t in e)try{return void(e[t]=n??"")}catch{}if(typeof n=="function")return;n==null||n===!1&&t[4]!="-"?
e.removeAttribute(t):e.setAttribute(t,t=="popover"&&n==1?"":n)}}function om(e){return function(t){var n=this.__e;if(n){if(n=n[e],t[wo]==null)t[wo]=sl++;else if(t[wo]<this.__a[e])return;return n(Me.event?
Me.event(t):t)}}}function rl(e,t,n,s,r,o,i,l,c,u){var p,f,h,m,b,_,x,v,w,S,T,M,A,O,L,N,I,E,z=t.type;if(t.constructor!==Mr)return null;128&n.__u&&(c=32&n.__u,p=n.__c.__z)&&(t.__u|=c,f=o=[],p.nodeType==8?
l=So(p,o):o.push(p),l=o[0]||l),(p=Me.__b)&&p(t);e:if(typeof z=="function"){h=i.length;try{if(v=t.props,w=(p=z.prototype)&&p.render,S=(p=z.contextType)&&s[p.__c],T=p?S?S.props.value:p.__:s,(m=n.__c)?(t.
__c=m,2&m.__g&&(m.__g|=1)):(w?t.__c=m=new z(v,T):(t.__c=m=new xo(v,T),m.constructor=z,m.render=lm),S&&S.sub(m),m.state||(m.state={}),m.__n=s,m.__g|=8,m.__h=[],m.__k=[]),w&&(m.__s||(m.__s=m.state),z.getDerivedStateFromProps&&
(m.__s==m.state&&(m.__s=ys({},m.__s)),ys(m.__s,z.getDerivedStateFromProps(v,m.__s)))),b=m.props,_=m.state,m.__v=t,n.__c){if(v!==b&&w&&!z.getDerivedStateFromProps&&m.componentWillReceiveProps&&m.componentWillReceiveProps(
v,T),t.__v==n.__v&&!(8&m.__g)||!(4&m.__g)&&m.shouldComponentUpdate&&m.shouldComponentUpdate(v,m.__s,T)===!1){t.__v!=n.__v&&(m.props=v,m.state=m.__s,m.__g&=-9),t.__e=n.__e,t.__k=n.__k,t.__k.some(function(R){
R&&(R.__=t)}),Co.push.apply(m.__h,m.__k),m.__k=[],m.__h.length&&i.push(m),l=xs(n);break e}m.componentWillUpdate&&m.componentWillUpdate(v,m.__s,T),w&&m.componentDidUpdate&&m.__h.push(function(){m.componentDidUpdate(
b,_,x)})}else w&&!z.getDerivedStateFromProps&&m.componentWillMount&&m.componentWillMount(),w&&m.componentDidMount&&m.__h.push(m.componentDidMount);m.context=T,m.props=v,m.__P=e,m.__g&=-5,M=Me.__r,A=w?
1:25;do m.__g&=-9,M&&M(t),p=m.render(m.props,m.state=m.__s,m.context);while(8&m.__g&&--A);w&&(Co.push.apply(m.__h,m.__k),m.__k=[]),m.state=m.__s,m.getChildContext&&(s=ys({},s,m.getChildContext())),w&&
n.__c&&m.getSnapshotBeforeUpdate&&(x=m.getSnapshotBeforeUpdate(b,_)),O=p&&p.type===H&&p.key==null?p.props.children:p,v.__P&&(p=l,r=(e=v.__P).namespaceURI,c=o=null,n.props&&n.props.__P!=e&&(n.__k.some(
function(R){R&&il(R,R)}),n.__k=null),l=n.__k&&xs(n,0)),l=Ic(e,O,t,n,s,r,o,i,l,c,u),v.__P&&(t.__e=null,l=p),t.__u&=-161,f&&f.some(ws),m.__h.length&&i.push(m),1&m.__g&&(m.__g&=-4)}catch(R){if(i.length=h,
t.__v=null,c||o)if(R&&R.then){if(t.__u|=128|c,o){for(~(I=o.indexOf(l||void 0))||(I=o.length);(E=o[I-1])&&E.nodeType==8;)I--;for(;I<o.length;I++)if(E=o[I])if(o[I]=null,L){if(E==N)break}else{if(E.nodeType!=
8)break;E.data.startsWith("$s")&&(N=So(L=E))}}if(!L){for(;l&&l.nodeType==8&&l.nextSibling;)l=l.nextSibling;L=l}(p=So(L=t.__c.__z||(t.__c.__z=L)))?(t.__e=L,l=p):t.__e=l,l=l&&l.nextSibling}else o&&o.some(
ws);else t.__e=n.__e;t.__k||(t.__k=n.__k||[]),t.__k.some(function(D){D&&(D.__=t)}),R&&R.then||Bc(t),(p=n.__c)&&p.__v!=t&&((t.__c=p).__v=t),Me.__e(R,t,n)}}else l=t.__e=im(n.__e,t,n,s,r,o,i,c,u,e);return(p=
Me.diffed)&&p(t),l}function So(e,t){if(e&&e.nodeType==8&&e.data.startsWith("$s"))for(var n=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))n++;else if(e.data.startsWith("/$s")&&!--n)return e}
t&&t.push(e)}}function Bc(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Bc))}function Fc(e,t,n){for(var s=0;s<n.length;)ol(n[s++],n[s++],n[s++]);Me.__c&&Me.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=
[],e.some(function(o){o.call(r)})}catch(o){Me.__e(o,r.__v)}})}function im(e,t,n,s,r,o,i,l,c,u){var p,f,h,m,b,_,x,v,w=n.props||To,S=t.props,T=t.type;if(T=="svg"?r="http://www.w3.org/2000/svg":T=="math"?
r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.org/1999/xhtml"),o){for(p=0;p<o.length;p++)if((b=o[p])&&(T?b.localName==T:b.nodeType==3)){e=b,o[p]=null;break}}if(!e){if(v=u.ownerDocument||
document,!T)return v.createTextNode(S);e=v.createElementNS(r,T,S.is?S:u),l&&(Me.__m&&Me.__m(t,o),l=!1),o=null}if(T){if(u=T=="template"&&e.content||e,o=T=="textarea"&&S.defaultValue!=null?null:o&&Nc.call(
u.childNodes),!l&&o)for(w={},p=0;p<e.attributes.length;p++)w[(b=e.attributes[p]).name]=b.value;for(p in w)b=w[p],p=="dangerouslySetInnerHTML"?h=b:p=="children"||p in S||p=="value"&&"defaultValue"in S||
p=="checked"&&"defaultChecked"in S||ko(e,p,null,b,r);for(p in S)b=S[p],p=="children"?m=b:p=="dangerouslySetInnerHTML"?f=b:p=="value"?_=b:p=="checked"?x=b:l&&typeof b!="function"||w[p]===b||ko(e,p,b,w[p],
r);f?(l||h&&(f.__html==h.__html||f.__html==e.innerHTML)||(e.innerHTML=f.__html),t.__k=[]):(h&&(e.textContent=""),(T=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&nm.test(T))&&(r="http://w\
ww.w3.org/1999/xhtml"),Ic(u,m,t,n,s,r,o,i,o?o[0]:n.__k&&xs(n,0),l,c),o&&o.some(ws)),l&&T!="textarea"||(p="value",T=="progress"&&_==null?e.removeAttribute(p):_==null||_===e[p]&&(T!="progress"||_)||ko(e,
p,_,w[p],r),p="checked",x!=null&&x!=e[p]&&ko(e,p,x,w[p],r))}else w===S||l&&e.data==S||(e.data=S);return e}function ol(e,t,n,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){Me.__e(r,n)}}function il(e,t,n){var s,r,o,i;if(Me.unmount&&Me.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||ol(s,null,t,e),s=e.
__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(l){Me.__e(l,t)}s.__P=s.__n=null}if(s=e.__k)for(i=0;i<s.length;i++)s[i]&&il(s[i],t,typeof e.type!="function"||n&&!e.props.__P);n||((s=e.
__c)&&(s=s.__z)&&(r=So(s,o=[]))&&(s==e.__e&&o.some(ws),ws(r),ws(s)),ws(e.__e)),e.__e=e.__c=e.__=null}function lm(e,t,n){return this.constructor(e,n)}function zc(e,t){var n,s,r,o;Me.__&&Me.__(e,t),t.nodeType==
9&&(t=t.documentElement),s=(n=e&&32&e.__u)?null:t.__k,t.__k=yo(H,{children:[e]}),r=[],o=[],rl(t,t.__k,s||To,To,t.namespaceURI,s?null:t.firstChild?Nc.call(t.childNodes):null,r,s?s.__e:t.firstChild,n,o),
Fc(r,t.__k,o),t.__k.props.children=null}function Wc(e){function t(n){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){return r},this.shouldComponentUpdate=function(o){this.props.value!=o.value&&
s.forEach(function(i){i.__g|=4,nl(i)})},this.sub=function(o){s.add(o);var i=o.componentWillUnmount;o.componentWillUnmount=function(){s.delete(o),i&&i.call(o)}}),n.children}return t.__c="__cC"+Rc++,t.__=
e,t.Provider=(t.Consumer=function(n,s){return n.children(s)}).contextType=t,t}Me={__e:function(e,t,n,s){for(var r,o,i;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((i=(o=r.constructor)&&o.getDerivedStateFromError)&&r.setState(o.getDerivedStateFromError(e)),r.componentDidCatch&&
(r.componentDidCatch(e,s||{}),i=1),i&&8&r.__g)return void(r.__g|=2)}catch(l){e=l}}throw vo=0,e}},Mc=0,tm=function(e){return e!=null&&e.constructor===Mr},xo.prototype.setState=function(e,t){var n=this.
__s;n&&n!=this.state||(n=this.__s=ys({},this.state)),typeof e=="function"&&(e=e(ys({},n),this.props)),e&&(ys(n,e),this.__v&&(t&&this.__k.push(t),nl(this)))},xo.prototype.forceUpdate=function(e){this.__v&&
(this.__g|=4,e&&this.__h.push(e),nl(this))},xo.prototype.render=H,rs=[],vo=0,Ec=function(e,t){return e.__v.__b-t.__v.__b},wo=Symbol(),$c=/(PointerCapture)$|Capture$/i,sl=0,tl={},Rc=0;var Vc,Wt,Hc,ll=Object.is,Po=0,Kc=[],Ao=[],kt=Me,Jc=kt.__r,Xc=kt.diffed,qc=kt.__c,Uc=kt.unmount;function $r(e){var t=Vc++;kt.__h&&kt.__h(Wt,t,Po||e),Po=0;var n=Wt.__H||(Wt.__H={__:[],__h:[]});return n.
__[t]||(n.__[t]={})}function q(e){return Po=1,am(Yc,e)}function am(e,t,n){var s,r=$r(2);return r.t=e,r.__c||(r.__=[n?n(t):Yc(void 0,t),function(o){var i=(r.__N||r.__)[0],l=r.t(i,o);ll(i,l)||(r.__N=[l,
r.__[1]],r.__c.setState({}))}],r.__c=Wt,Wt.__f||(Wt.__f=!0,Wt.shouldComponentUpdate=(s=Wt.shouldComponentUpdate,function(o,i,l){var c=this.__H;if(!c)return!0;var u=!1,p=this.props!=o;if(c.__.some(function(h){
h.__N&&(u=!0,ll(h.__[0],h.__N[0])||(p=!0))}),s){var f=s.call(this,o,i,l);return u?f||p:f}return!u||p}))),r.__}function Tt(e,t){var n=$r(3);!kt.__s&&cl(n.__H,t)&&(n.__P=!0,n.__=e,n.u=t,Wt.__H.__h.push(
n))}function Mo(e,t){var n=$r(4);!kt.__s&&cl(n.__H,t)&&(n.__P=!1,n.__=e,n.u=t,Wt.__h.push(n))}function Ht(e){return Po=5,fn(function(){return{current:e}},[])}function fn(e,t){var n=$r(7);return cl(n.__H,t)&&(n.__=e(),n.__H=t),n.__}function Eo(e){var t=Wt.context[e.__c],n=$r(9);return n.c=e,t?(n.__==null&&(n.__=!0,t.sub(Wt)),t.props.value):e.__}function Qc(e){for(var t,n=[],s=function(){try{Er(t)}catch(r){e?kt.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},n.push(t))}};t=Ao.shift();)s();Ao=n}function cm(){var e;do for(Qc(1);e=Kc.shift();){
var t=e.__H;if(e.__P&&t)try{t.__h.some(Er),t.__h.some(al),t.__h=[]}catch(n){t.__h=[],kt.__e(n,e.__v)}}while(Ao.length)}kt.__k=Qc,kt.__r=function(e){Jc&&Jc(e);var t=e.__c,n=t.__H;n&&(Wt==t?t.__h=[]:(n.
__h.some(Er),n.__h.some(al)),n.__h=[],n.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=void 0})),Wt=t,Vc=0},kt.diffed=function(e){Xc&&Xc(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&jc(Kc.push(t)),t.
__H.__.some(function(n){n.u&&(n.__H=n.u)})),Wt=null},kt.__c=function(e,t){t.some(function(n){try{n.__h.some(Er),n.__h=n.__h.filter(function(s){return!s.__||al(s)})}catch(s){n.__h=[function(){throw s}]}}),
qc&&qc(e,t)},kt.unmount=function(e){Uc&&Uc(e);var t,n,s=e.__c;s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(n===void 0){for(n=e.__;n&&(!n.__c||!n.__c.__P);)n=n.__;n=n&&n.__c}r.__P=n,jc(
Ao.push(r))}else Er(r)}catch(o){t=o}}),s.__H=void 0,t&&kt.__e(t,s.__v))};var Gc=typeof requestAnimationFrame=="function";function um(e){var t=function(){clearTimeout(n),Gc&&cancelAnimationFrame(s),setTimeout(
e)},n=setTimeout(t,35),s=Gc&&requestAnimationFrame(t)}function jc(e){e!=1&&Hc==kt.requestAnimationFrame||((Hc=kt.requestAnimationFrame)||um)(cm)}function Er(e){var t=e.__c;typeof t=="function"&&(e.__c=
void 0,t())}function al(e){e.__c=e.__()}function cl(e,t){return!e||e.length!=t.length||t.some(function(n,s){return!ll(n,e[s])})}function Yc(e,t){return typeof t=="function"?t(e):t}var tr=class extends Error{constructor(n,s){super(s);this.status=n}status},In={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e.trim())};function Ke(e,t){let n=Object.
entries(t).filter(([,s])=>s!==void 0&&s!=="");return`${e}?${new URLSearchParams(n.map(([s,r])=>[s,String(r)]))}`}async function ul(e,t,n,s){let r={"Content-Type":"application/json"};In.get()&&(r.Authorization=
`Bearer ${In.get()}`);let o={method:e,headers:r,body:JSON.stringify(n),signal:s??AbortSignal.timeout(3e4)},i=await fetch(`api/v1/${t}`,o).catch(()=>{throw new tr(0,"The console's node is unreachable.")});
if(i.ok)return i;let l=await i.json().catch(()=>{});throw l?.error?new tr(i.status,l.error):i.status>=502?new tr(0,"The console's node is unreachable from its proxy."):new tr(i.status,`A proxy refuses\
 this with status ${i.status}.`)}async function ie(e,t,n){return(await ul(e,t,n)).json()}var Zc=async e=>(await ul("GET",e)).text();async function eu(e,t,n,s){let r=(await ul("POST",e,t,n)).body?.pipeThrough(
new TextDecoderStream).getReader(),o="";for(let i=await r?.read();i&&!i.done;i=await r?.read()){let l=(o+i.value).split(`

`);o=l.pop()??"";for(let c of l){let[,u,p]=/^event: (\w+)\ndata: (.*)$/s.exec(c)??[];u&&p&&s(u,JSON.parse(p))}}}var pm=new Intl.NumberFormat("en"),fm=new Intl.NumberFormat("en",{notation:"compact",maximumSignificantDigits:3}),dm=new Intl.NumberFormat("en",{notation:"compact",maximumFractionDigits:0}),hm=new Intl.
NumberFormat("en",{notation:"compact",maximumSignificantDigits:5}),tt=e=>e.reduce((t,n)=>t+n,0),Y=e=>pm.format(Math.round(e)),Zt=e=>fm.format(e<10?Math.round(e*10)/10:Math.round(e)),nr=e=>e===void 0?void 0:
Zt(e),tu=e=>dm.format(e),Ss=e=>`${Math.round(100*e)} %`,nu=e=>hm.format(e),qn=(e,t)=>e.length>t?`${e.slice(0,t)}\u2026`:e,$o=(e,t)=>e.length>t?`${e.slice(0,Math.floor((t-1)/2))}\u2026${e.slice(-Math.ceil(
(t-1)/2))}`:e,Ce=(e,t)=>`${Y(e)} ${t}${e===1?"":"s"}`,yn=e=>e<1e3?`${Math.round(e)} B`:`${Zt(e).replace(/[A-Z]/,t=>` ${{K:"k",B:"G"}[t]??t}`)}B`,os=e=>new Date(e).toLocaleTimeString("en-GB"),en=e=>new Date(
e).toLocaleString("sv-SE"),pl=e=>new Date(e).toDateString()===new Date().toDateString()?os(e):en(e),$t=e=>`${Ee(Math.max(1e3,Date.now()-e))} ago`;function Ee(e){let t=[[864e5,"days"],[36e5,"h"],[6e4,"\
min"],[500,"s"]],[n,s]=t.find(([r])=>e>=2*r)??[1,"ms"];return`${Zt(s==="s"?Math.round(e/1e3):s==="ms"?e:Math.round(e/n))} ${s}`}var fl=e=>e>=1&&e<600?`${Zt(e)} s`:Ee(1e3*e),mm=/^n[0-9a-f]{8}$/,su=new Map;
function ru(e){su=Map.groupBy(e,({name:t})=>ou(t))}function ou(e){let[t=e,n=e]=e.split("@");return mm.test(t)||t==="rumormq"?n:t}function dl(e){let t=ou(e),n=su.get(t)??[];if(n.every(i=>i.name===e))return[
t];let[s=e,r=e]=e.split("@");if(t===s)return[t,r];let o=n.find(i=>i.name===e)?.address;return[t,o&&n.filter(i=>i.address===o).length===1?o:s]}function Qe(e){let[t,n]=dl(e);return n?`${t} (${n})`:t}function Dn(e){
let t=e.slice(0,5).map(Qe).join(", ");return e.length>5?`${t} and ${Ce(e.length-5,"other")}`:t}function iu(e){try{let t=!/\d{16}/.test(e);return e.startsWith("{")&&t?JSON.stringify(JSON.parse(e),null,
2):e}catch{return e}}var hl=e=>new Promise(t=>setTimeout(t,e));function wt(e,t,n){let[s,r]=q({}),[o,i]=q(0);return Tt(()=>{let l=e!==null;return(async()=>{for(;l;)document.hidden||await n().then(c=>l&&r({data:c}),c=>l&&r(
u=>({data:c.status?void 0:u.data,error:c}))),await hl(document.hidden?500:typeof t=="number"?t:t())})(),()=>{l=!1}},[e,o]),{...e===null?{}:s,refresh:()=>i(l=>l+1)}}function we(e,t=2e3){return wt(e,t,()=>ie(
"GET",e??""))}function Rt(e){let[t,n]=q(e);return Tt(()=>{let s=setTimeout(()=>n(e),250);return()=>clearTimeout(s)},[e]),t}function lu(e,t){let[n,s]=q();return Tt(()=>{let r=setTimeout(()=>s({value:t}),
e);return()=>clearTimeout(r)},[t]),n!==void 0&&n.value===t}function Un(e){let t=`${location.pathname} ${e}`,[n,s]=q(()=>JSON.parse(sessionStorage.getItem(t)??"null"));return[n,o=>{s(o),sessionStorage.
setItem(t,JSON.stringify(o))}]}function sr(e,t){let[n,s]=q(""),[r,o]=q(0),[i,l]=q([]),c=Ht(t);c.current=t,Tt(()=>{if(s(""),o(0),l([]),!e)return;let p=new AbortController,f=[],h=0,m=setInterval(()=>{f.
length>0&&c.current(f.splice(0)),o(h)},250),b=(_,x)=>{if(_==="trace"&&s(""),(_==="trace"||_==="missing")&&l(x.missing??[]),_!=="event")return;let v=x;v.event==="lost"?h+=Number(v.details?.events??1):f.
length<5e3?f.push(v):h+=1};return(async()=>{for(;!p.signal.aborted;)document.hidden||await eu("trace?scope=cluster",{...e,seconds:120},p.signal,b).catch(async _=>{p.signal.aborted||s(_.message),await hl(
3e3)}),await hl(200)})(),()=>{p.abort(),clearInterval(m)}},[JSON.stringify(e)]);let u=[r>0&&`The trace has left out ${Ce(r,"event")} that came too fast.`,i.length>0&&`The trace has nothing from ${Dn(i.
map(({node:p})=>p))}.`];return n||u.filter(Boolean).join(" ")}function au(){let[e,t]=q(location.hash);Mo(()=>addEventListener("hashchange",()=>t(location.hash)),[]);let[,n="",s=""]=/^#\/([a-z]*)\/?(.*)$/s.
exec(e)??[];try{return[n,decodeURIComponent(s)]}catch{return[n,s]}}var _e=(e,t="")=>`#/${e}${t&&`/${encodeURIComponent(t)}`}`;function rr(){let e=Ht(null),[t,n]=q(0);return Tt(()=>{let s=new ResizeObserver(
([r])=>n(Math.floor(r?.contentRect.width??0)));return e.current&&s.observe(e.current),()=>s.disconnect()},[]),[e,t]}var Rr=Wc(null);function he(){let e=Eo(Rr);if(!e)throw new Error("a page is shown before the first answer");return e}var xn=e=>e.state==="dead"||e.state==="stopped";function tn({name:e,state:t},{node:n,
nodes:s}){let r=s.find(o=>o.name===n)?.report?.convergence;return t==="dead"||r?.unreachable.includes(e)?"unreachable":t}var gm=new Intl.Collator("en",{numeric:!0}),or=(e,t)=>gm.compare(Qe(e.name),Qe(
t.name));function Lr(e,{rates:t},n){let s=e.filter(o=>o.report),r=s.flatMap(({name:o})=>t.get(o)??[]);return r.length>0&&r.length===s.length?tt(r.map(n)):void 0}var Gn=e=>e.flatMap(t=>t.report??[]);function Nr(e){
let t=tt(e.map(r=>r.stats.queued)),n=tt(e.flatMap(r=>r.stats.peers.map(o=>o.unacked))),s=tt(e.map(r=>r.waiting_rows));return{clients:t,nodes:n,sinks:s,total:t+n+s}}var Bn=e=>[...new Set(e.nodes.map(t=>t.
site))].sort();function cu(e,t){let n=new Map(e?.overview.nodes.map(r=>[r.name,r.report])),s=new Map;for(let{name:r,report:o}of t.nodes){let i=n.get(r);if(!o||i?.stats.incarnation!==o.stats.incarnation)
continue;let l=o.stats.uptime_seconds>i.stats.uptime_seconds?bm(i,o):e?.rates.get(r);l&&s.set(r,l)}return{overview:t,rates:s}}function bm(e,t){let n=t.stats.uptime_seconds-e.stats.uptime_seconds,s=i=>Math.
max(0,(i(t)??0)-(i(e)??1/0))/n,r=i=>s(l=>l.stats.peers.find(c=>c.node===i)?.sent_total),o=i=>s(l=>tt(l.sites.filter(c=>c.name===i).map(c=>c.sent_bytes+c.received_bytes)));return{received:s(i=>tt(i.stats.
received_total)),delivered:s(i=>tt(i.stats.delivered_total)),sent:new Map(t.stats.peers.filter(i=>e.stats.peers.some(l=>l.node===i.node)).map(i=>[i.node,r(i.node)])),lines:new Map(t.sites.map(i=>[i.name,
o(i.name)])),processors:s(i=>i.processor_seconds??void 0),filling:s(i=>i.budget_used),newChanges:t.changes-e.changes}}var _m=Symbol.for("pv"),km=0;function a(e,t,n,s,r,o){t||(t={});var i,l,c=t;if("ref"in c&&typeof e!="function")for(l in c={},t)l=="ref"?i=t[l]:c[l]=t[l];var u={type:e,props:c,key:n,ref:i,__k:null,__:null,__b:0,__e:null,__c:null,constructor:_m,
__v:--km,__i:-1,__u:0};return(r||o)&&(u.__source=r,u.__self=o),Me.vnode&&Me.vnode(u),u}function ee({title:e,aside:t,children:n}){return a("section",{class:"card",children:[a("header",{children:[a("h2",{children:e}),t]}),n]})}function ye({tone:e,children:t}){return a("span",{class:`badge\
 ${e}`,children:t})}function J({children:e}){return a("p",{class:"note",children:e})}function le({text:e}){return e?a("p",{class:"problem",role:"alert",children:e}):null}function is({tone:e,text:t,children:n}){
return a("li",{class:`verdict ${e}`,children:[a("strong",{children:t})," ",n]})}function Fn({large:e,of:t}){return a("dl",{class:e?"figures":"facts",children:t.map(([n,s])=>a("div",{children:[a("dt",{
children:n}),a("dd",{children:s??"\u2013"})]},n))})}function re({columns:e,rows:t,empty:n}){if(t.length===0)return a(J,{children:n});let s=e.map(r=>({title:r.replace(/^#/,""),kind:r.startsWith("#")?"n\
umber":void 0}));return a("table",{children:[a("thead",{children:a("tr",{children:s.map(({title:r,kind:o})=>a("th",{class:o,children:r},r))})}),a("tbody",{children:t.map(r=>a("tr",{children:s.map(({title:o,
kind:i},l)=>a("td",{class:i,"data-title":o,children:a("span",{class:wm(r[l])?"words":void 0,children:r[l]??"\u2013"})},o))}))})]})}var wm=e=>typeof e=="string"&&!/\S{23}/.test(e),uu=e=>`field-${e.toLowerCase().
replace(/\W+/g,"-")}`;function Se({label:e,name:t,value:n,set:s,hint:r,type:o,autocomplete:i,lines:l,isWide:c}){let u=uu(t??e),p={id:u,value:n,placeholder:r,spellcheck:!1,autocapitalize:"off",autocomplete:i??
"off"},f=h=>s(h.target.value);return a("div",{class:c||l?"field wide":"field",children:[a("label",{for:u,children:e}),l?a("textarea",{...p,rows:l,onInput:f}):o?a("input",{...p,type:"password",onInput:f}):
a("input",{...p,onInput:f})]})}function Sn({label:e,name:t,value:n,set:s,options:r}){let o=uu(t??e);return a("div",{class:"field",children:[a("label",{for:o,children:e}),a("select",{id:o,value:n,onInput:i=>s(
i.currentTarget.value),children:[r.every(([i])=>i!==n)&&a("option",{children:n}),r.map(([i,l])=>a("option",{value:i,children:l},i))]})]})}function de({run:e,confirm:t,needs:n="may_change",primary:s,disabled:r,
children:o}){let{rights:i}=he(),[l,c]=q({}),u=()=>{t&&!window.confirm(t)||(c({busy:!0}),e().then(p=>c(typeof p=="string"?{said:p}:{}),p=>c({error:p.message})))};return a(H,{children:[a("button",{type:"\
button",class:s?"primary":t&&"danger",disabled:r||l.busy||!i[n],onClick:u,children:o}),l.busy&&a("output",{class:"late",children:"Waiting for the answer\u2026"}),l.said&&a("output",{children:l.said}),
a(le,{text:l.error})]})}function Ct({needs:e,children:t}){let{rights:n}=he();return n[e]?t:n.role?a(J,{children:e==="may_see_payloads"?"You may see no payloads.":"Only an admin sees this."}):a(J,{children:[
a("a",{href:_e("token"),children:"Log in"})," to see this."]})}function Ne({name:e}){return a("a",{class:"unbroken",href:_e("nodes",e),title:e,children:Qe(e)})}function ct({missing:e}){let{overview:t}=he();
if(!e?.length)return null;let n=Map.groupBy(e.map(({node:s})=>s),s=>{let r=t.nodes.find(({name:i})=>i===s),o=r&&tn(r,t);return o==="unreachable"||o==="stopped"?` (${o})`:""});return a(J,{children:["No\
 data from ",[...n].map(([s,r])=>Dn(r)+s).join("; "),"."]})}var ut=1e3,jn=65536,pu=200;function yt(e,t){let n=e.payload_size??0;return{text:e.sparkplug??e.details?.sparkplug??e.payload??"",size:n,isCut:n>t}}function jt({text:e,size:t,isCut:n}){let[s,r]=q(!1),o=e.
length>pu;return a(H,{children:[a("code",{children:s?e:qn(e,pu)}),n&&t&&(s||!o)&&a("small",{children:[" \u2026 truncated: the whole payload has ",yn(t)]}),o&&a("button",{type:"button",class:"link","ar\
ia-expanded":s,onClick:()=>r(!s),children:s?"less":t?`more of ${yn(t)}`:"more"})]})}var ml=e=>e.replace(/^\$(share\/[^/]+|queue|exclusive)\//,"").split("/"),fu=e=>ml(e)[0]==="$SYS",ls=(e,t)=>e.toLowerCase().includes(t.toLowerCase());function vs(e,t){let[n,s]=[ml(e),t.split("/")];if(t.
startsWith("$")&&/^[+#]/.test(n[0]??""))return!1;let r=n.indexOf("#"),o=r<0?n:n.slice(0,r);return(r<0?s.length===o.length:s.length>=o.length)&&o.every((i,l)=>i==="+"||i===s[l])}function du(e,t){let n=r=>{
let o=r.split("/"),i=ml(e).map((l,c)=>l==="#"?o.slice(c).join("/"):l==="+"?o[c]??"":l);return ym(i.join("/").toLowerCase().slice(0,100),r.toLowerCase().slice(0,100))},[s]=t.map(r=>({topic:r,edits:n(r)})).
sort((r,o)=>r.edits-o.edits);return s&&s.edits<=Math.max(2,e.length/2)?s.topic:void 0}function ym(e,t){let n=Array.from({length:t.length+1},(s,r)=>r);for(let s=0;s<e.length;s++){let r=[s+1];for(let o=0;o<
t.length;o++)r.push(Math.min((n[o]??0)+ +(e[s]!==t[o]),(n[o+1]??0)+1,(r[o]??0)+1));n=r}return n.at(-1)??0}function ir({text:e,isCut:t}){if(t)return[];let[,n]=/^\s*([-+]?\d+(?:\.\d+)?(?:e[-+]?\d+)?)(?: [^\d\s]+)?\s*$/i.exec(e)??[],s=(r,o,i)=>typeof r=="number"?Number.isFinite(r)?[[o,r]]:[]:typeof r!="objec\
t"||r===null||Array.isArray(r)||i===8?[]:Object.entries(r).flatMap(([l,c])=>s(c,`${o}.${l}`,i+1));try{return s(n?Number(n):e.includes("{")&&JSON.parse(e),"payload",0)}catch{return[]}}function Ro(e,t,n){
let[s,r]=[Math.floor(n/1e3),ir(t)],o=e.at(-1)?.[0]??0;r.length===0||s<o||(s===o&&e.pop(),e.push([s,Object.fromEntries(r.slice(0,6))])>60&&e.shift())}var hu=3e3,Or=1e3,xm="This node has no values below $SYS, because its sys_interval is 0.";function Lo(e,t,n="",s=!1){let{rights:r}=he(),o=fn(()=>({topics:new Map,latest:[],hasForgotten:!1}),[e]),[,i]=q(
0),l=v=>{let w=o.topics.get(v)??{count:0,isRetained:!1,points:[]};return o.topics.delete(v),o.topics.set(v,w).size>hu&&(o.hasForgotten=o.topics.delete(o.topics.keys().next().value??"")),w},c=(v,w,S)=>Ro(
Object.assign(v,{payload:w,atMs:S}).points,w,S),u=e&&JSON.stringify([e,n]),p=wt(u,3e4,async()=>{let v={filter:e??"",text:n,limit:Or};if(!r.may_see_payloads){let{topics:M,total:A}=await ie("GET",Ke("re\
tained/topics",v));for(let O of M)l(O).isRetained=!0;return A}let w=Ke("retained/messages",{...v,payload:ut}),{messages:S,total:T}=await ie("GET",w);for(let M of S){let A=Object.assign(l(M.topic),{isRetained:!0});
(A.count===0||!t)&&c(A,yt(M,ut),Date.now()-(M.age_ms??0))}return T}),f=wt(s&&r.may_see_payloads?u:null,6e5,async()=>{let{histories:v}=await ie("GET","histories"),w={topic:e??"",each_topic:"true",limit:Or,
payload:ut},S=!1;for(let{name:T}of v.filter(M=>M.declared)){let{messages:M,next:A}=await ie("GET",Ke(`histories/${encodeURIComponent(T)}/messages`,w));S||=A!==null;for(let O of M.filter(L=>ls(L.topic,
n))){let L=Object.assign(l(O.topic),{isRecorded:!0});L.payload||c(L,yt(O,ut),O.at_us/1e3)}}return{isPartial:S}}),h=wt(e&&fu(e)?e:null,1e4,async()=>{let{values:v,missing:w}=await ie("GET","system-topic\
s?scope=cluster");for(let[S,T]of Object.entries(v))vs(e??"",S)&&c(l(S),{text:T,size:T.length,isCut:!1},Date.now());return{missing:w,isOff:!("$SYS/broker/version"in v)}}),m=wt(t?null:u,5e3,async()=>{let v=Ke(
"top-topics",{scope:"cluster",seconds:2,limit:Or}),{topics:w,unlisted_max:S}=(await ie("GET",v)).by_messages;for(let{topic:T,count:M}of w)vs(e??"",T)&&ls(T,n)&&(l(T).count+=M);return{isPartial:S>0}}),
b=sr(t&&e?{topic:e,payload:ut}:null,v=>{let w=v.filter(T=>T.event==="published");for(let T of w){let{topic:M="",retain:A,payload_size:O}=T;if(!o.topics.has(M)&&!ls(M,n))continue;let L=l(M);c(L,yt(T,ut),
Date.now()),Object.assign(L,{count:L.count+1,isRetained:A?O!==0:L.isRetained})}let S=w.filter(T=>ls(T.topic??"",n));o.latest=[...S.slice(-8).reverse(),...o.latest].slice(0,8),i(T=>T+1)}),_=p.data??0,x=[
_>Or&&`Of ${Y(_)} retained topics, these are the first ${Y(Or)}.`,o.hasForgotten&&`The page keeps the ${Y(hu)} topics that it has seen last.`,f.data?.isPartial&&"Of the recorded topics, these are only\
 those with the newest records.",m.data?.isPartial&&"Of the topics that are not retained, these are only the busiest."].filter(v=>typeof v=="string");return{...o,isCounted:m.data!==void 0,gaps:x,missing:h.
data?.missing,error:(p.error??h.error??f.error)?.message??(h.data?.isOff?xm:b)}}var Sm=3e3,mu=/^\$(jobs|replay|history|stream)\//;function gu(e,t,n,s,r){let{client:o,away:i,subscriptions:l,incidents:c}=e,u=c.find(T=>T.kind!=="denied"),p=u?`It was ${u.kind} ${$t(u.at_ms)}: ${u.reason}\
.`:"";if(!o&&i)return[{tone:"bad",text:"Its node is unreachable.",advice:`Its session is on ${Qe(i)}, which is unreachable from here. Messages with QoS 1 and 2 wait for it.`}];if(!o)return[{tone:"bad",
text:"It has no session.",advice:p||"No node that answers has seen it lately: check its identifier and its network."}];let f=[],h=(T,M,A)=>f.push({tone:T,text:M,advice:A}),m=Ce(o.queued+o.inflight,"me\
ssage");o.connected?e.oldest_ms>Sm&&h("warn","It is far behind.",`It has not acknowledged ${m}, the oldest for ${Ee(e.oldest_ms)}. It reads too slowly, or hangs.`):h("warn","It is not connected.",`${p}\
 Its session keeps ${m}.`);let b=c.find(T=>T.kind==="denied"&&T.at_ms>=(o.connected_ms??0)-1e3&&!l.some(({filter:M})=>T.reason.startsWith(`${M}: `)));b?h("bad",mu.test(b.reason)?"A subscription was re\
fused.":"The access rules have denied a subscription.",`${b.reason}.`):l.length===0&&h("warn","It has no subscription.","It has to subscribe, and to do so again after each clean start."),e.topic_denied&&
h("bad",`The access rules deny it ${n}.`,`The reason: ${e.topic_denied}.`);for(let{filter:T,denied:M}of n?[]:l.filter(A=>A.denied).slice(0,3))h("bad",`The access rules deny it ${/[+#]/.test(T)?"all or\
 a part of ":""}${T}.`,`The reason: ${M}.`);for(let{filter:T,doubt:M}of l.filter(A=>A.doubt).slice(0,3))h("warn",`Its filter ${T} may be a mistake.`,`The reason: ${M?.replaceAll("`","")}.`);for(let T of e.
denied_publishes.slice(0,3))h("bad",`The sender ${T.client} may not publish to ${T.topic}.`,`It has last tried ${$t(T.at_ms)}, and ${T.reason}.`);let _=t.nodes.filter(xn).map(T=>T.name);_.length>0&&h(
"warn","Some publishers may be on unreachable nodes.",`Messages from ${Dn(_)} arrive when the partition ends.`);let x=n?[n]:s,v=l.length>0&&l.length===o.subscriptions,w=l.filter(({filter:T,doubt:M})=>!M&&
!mu.test(T)&&x?.every(A=>!vs(T,A)));n&&v&&w.length===l.length&&h("bad",`None of its filters matches ${n}.`,"Letter case and each slash count.");let S=n?[]:w.filter(T=>!T.denied&&!T.filter.startsWith("\
$SYS"));r&&S.length>0&&h("plain","There are too many topics to compare its filters with all.","Type the topic that it is waiting for.");for(let{filter:T}of r?[]:S.slice(0,3)){let M=du(T,s??[]);o.queued+
o.inflight===0&&(M||w.length===l.length&&_.length===0)&&h("warn",`Its filter ${T} matches no topic in use.`,M?`The nearest one is ${M}. Letter case and each slash count.`:"Nothing that it matches is r\
etained, or was published while this page looked.")}return f.length===0&&!x&&h("plain","It is connected and keeps up.","Its filters are being compared with the topics in use\u2026"),f.length===0&&h("g\
ood","Nothing is in its way.",`It is connected, keeps up, and may read ${n||"what its filters match"}. No such publish was denied in the last ten minutes.`),f}var gl=50,bu="";function _u(){let[e,t]=q(bu);bu=e;let n=Rt(e),{data:s,error:r}=we(Ke("search",{text:n,limit:gl}),5e3),o=c=>a("a",{href:_e("clients",c),children:c}),i=s?.clients.map(c=>[o(c.client),a(bl,
{client:c}),c.username,c.address,a(Ne,{name:c.node}),Y(c.subscriptions),Y(c.queued+c.inflight)]),l=s?.away.map(([c,u])=>[o(c),a(ye,{tone:"bad",children:"node unreachable"}),void 0,void 0,a(Ne,{name:u})]);
return a(ee,{title:"Clients",children:[a(Se,{label:"Search",value:e,set:t,hint:"An identifier, a user, an address or a topic"}),a(le,{text:r?.message}),s&&a(re,{columns:["Client","State","User","Addre\
ss","Node","#Filters","#Waiting"],rows:[...l??[],...i??[]],empty:n?"No session matches.":"No client has a session."}),(s?.more||l?.length===gl)&&a(J,{children:["These are the first ",gl,". Type more t\
o find others."]}),n&&!s?.clients.some(c=>c.client===n)&&a(J,{children:["A client that is refused or gone has no session:"," ",a("a",{href:_e("clients",n),children:["see what is known of \u201C",n,"\u201D"]}),
"."]}),a(ct,{missing:s?.missing})]})}function bl({client:e}){return a(ye,{tone:e.connected?"good":"plain",children:e.connected?"connected":"offline"})}var vm=2048,_l=20,No=e=>`clients/${encodeURIComponent(e)}`;function ku({id:e}){let{overview:t}=he(),[n,s]=q(""),r=Rt(n),{data:o,error:i,refresh:l}=we(Ke(`${No(e)}/diagnosis`,{topic:r})),{topics:c,isCounted:u,
gaps:p}=Lo(o?.subscriptions.length?"#":null,!1);if(!o)return a(ee,{title:e,children:a(le,{text:i?.message})});let{client:f}=o,h=(_,x,v)=>async()=>(await ie(_,x,v),l(),"Done"),m=o.subscriptions.map(_=>[
a("code",{children:_.filter}),_.qos,_.denied?a(ye,{tone:"bad",children:/[+#]/.test(_.filter)?"denied, or in part":"denied"}):a(ye,{tone:"good",children:"allowed"})]),b=o.incidents.map(_=>[a("time",{children:os(
_.at_ms)}),a(H,{children:[a("b",{children:[_.kind,":"]})," ",_.reason]}),a(Ne,{name:_.node})]);return a(H,{children:[a(ee,{title:e,aside:a("div",{class:"row actions",children:[f&&a(bl,{client:f}),a(de,
{disabled:!f?.connected,run:h("DELETE",`${No(e)}?scope=cluster&session=keep`),children:"Disconnect"}),a(de,{disabled:!f,confirm:`End the session of ${e}? Its messages are dropped.`,run:h("DELETE",`${No(
e)}?scope=cluster`),children:"End the session"}),a(de,{confirm:`Ban ${e} on all nodes?`,run:h("POST","bans",{client:e}),children:"Ban"})]}),children:[f&&a(Tm,{client:f}),a("ul",{class:"verdicts",children:gu(
o,t,r,u?[...c.keys()]:void 0,p.length>0).map(({tone:_,text:x,advice:v})=>a(is,{tone:_,text:x,children:v},x))}),a("div",{class:"question",children:a(Se,{label:"Should it get this topic?",value:n,set:s,
hint:"Type the topic that it is waiting for"})}),a(ct,{missing:o.missing})]}),a("div",{class:"columns",children:[a("div",{class:"page",children:[a(ee,{title:"Subscriptions",children:[a(re,{columns:["F\
ilter","QoS","Access"],rows:m,empty:"None is known."}),f&&f.subscriptions>m.length&&a(J,{children:["These are the first ",m.length," of ",Y(f.subscriptions),"."]})]}),a(ee,{title:"Latest disconnects a\
nd refusals",children:a(re,{columns:["Time","Reason","Node"],rows:b,empty:"None lately."})})]}),a(ee,{title:"Backlog",aside:f&&a("small",{children:[Y(f.inflight)," sent, ",Y(f.queued)," queued"]}),children:a(
Ct,{needs:"may_see_payloads",children:o.away?a(J,{children:"Its node cannot be asked."}):a(Cm,{id:e,count:f?f.inflight+f.queued:0})})})]}),a(Pm,{id:e})]})}function Tm({client:e}){return a(Fn,{of:[["No\
de",a(Ne,{name:e.node})],["User",e.username??"anonymous"],["Address",e.address],["Protocol",e.protocol&&`MQTT ${e.protocol}`],[e.connected?"Connected":"Disconnected",(e.connected_ms??e.disconnected_ms)&&
$t(e.connected_ms??e.disconnected_ms??0)],["Session lasts",e.session_expiry_secs?Ee(1e3*e.session_expiry_secs):"while connected"],["Replica on",e.copy&&a(Ne,{name:e.copy})]]})}function Cm({id:e,count:t}){
let s=(we(`${No(e)}/messages`,3e3).data?.messages??[]).map(r=>[a("a",{href:_e("topics",r.topic),children:r.topic}),a(jt,{...yt(r,vm)}),r.age_ms===null?void 0:Ee(r.age_ms)]);return a(H,{children:[a(re,
{columns:["Topic","Payload","#Age"],rows:s,empty:"No message waits."}),s.length>0&&t>s.length&&a(J,{children:["These are the oldest ",s.length," of ",Y(t),"."]})]})}function Pm({id:e}){let[t,n]=q([]),
[s,r]=q(!1),o=sr(s||!he().rights.may_see_payloads?null:{client:e,payload:ut},c=>n(u=>[...c.filter(p=>p.event!=="found").reverse(),...u].slice(0,_l))),i=c=>[c.topic,c.filters,c.reasons,c.details?.why].
flat().filter(Boolean).join(" "),l=t.map(c=>[a("time",{children:os(c.at_ms)}),a("b",{class:"word",children:[c.event.replace("_"," ")," ",c.packet]}),a(H,{children:[a("code",{children:i(c)})," ",c.payload&&
a(jt,{...yt(c,ut)},c.number)]})]);return a(ee,{title:"Live trace",aside:a(de,{needs:"may_see_payloads",run:async()=>r(!s),children:s?"Go on":"Pause"}),children:a(Ct,{needs:"may_see_payloads",children:[
a(le,{text:o}),a(re,{columns:["Time","Event","Details"],rows:l,empty:"Nothing has happened yet."}),l.length===_l&&a(J,{children:["These are the latest ",_l,": ",a("code",{children:"rumormq trace"})," \
prints all."]})]})})}var Am="uplot",Mm="u-hz",Em="u-vt",$m="u-title",Rm="u-wrap",Lm="u-under",Nm="u-over",Om="u-axis",Ps="u-off",Im="u-select",Dm="u-cursor-x",Bm="u-cursor-y",Fm="u-cursor-pt",zm="u-legend",Wm="u-live",Hm="\
u-inline",Jm="u-series",Xm="u-marker",wu="u-label",qm="u-value",Dr="width",Br="height";var yu="bottom",lr="left",kl="right",Il="#000",xu=Il+"0",wl="mousemove",Su="mousedown",yl="mouseup",vu="mouseenter",Tu="mouseleave",Cu="dblclick",Um="resize",Gm="scroll",Pu="change",Fo="dppxchange",Dl="\
--",hr=typeof window<"u",Cl=hr?document:null,cr=hr?window:null,jm=hr?navigator:null,$e,Oo;function Pl(){let e=devicePixelRatio;$e!=e&&($e=e,Oo&&Ml(Pu,Oo,Pl),Oo=matchMedia(`(min-resolution: ${$e-.001}d\
ppx) and (max-resolution: ${$e+.001}dppx)`),As(Pu,Oo,Pl),cr.dispatchEvent(new CustomEvent(Fo)))}function nn(e,t){if(t!=null){let n=e.classList;!n.contains(t)&&n.add(t)}}function Al(e,t){let n=e.classList;
n.contains(t)&&n.remove(t)}function je(e,t,n){e.style[t]=n+"px"}function vn(e,t,n,s){let r=Cl.createElement(e);return t!=null&&nn(r,t),n?.insertBefore(r,s),r}function dn(e,t){return vn("div",e,t)}var Au=new WeakMap;
function zn(e,t,n,s,r){let o="translate("+t+"px,"+n+"px)",i=Au.get(e);o!=i&&(e.style.transform=o,Au.set(e,o),t<0||n<0||t>s||n>r?nn(e,Ps):Al(e,Ps))}var Mu=new WeakMap;function Eu(e,t,n){let s=t+n,r=Mu.
get(e);s!=r&&(Mu.set(e,s),e.style.background=t,e.style.borderColor=n)}var $u=new WeakMap;function Ru(e,t,n,s){let r=t+""+n,o=$u.get(e);r!=o&&($u.set(e,r),e.style.height=n+"px",e.style.width=t+"px",e.style.
marginLeft=s?-t/2+"px":0,e.style.marginTop=s?-n/2+"px":0)}var Bl={passive:!0},Vm={...Bl,capture:!0};function As(e,t,n,s){t.addEventListener(e,n,s?Vm:Bl)}function Ml(e,t,n,s){t.removeEventListener(e,n,
Bl)}hr&&Pl();function Tn(e,t,n,s){let r;n=n||0,s=s||t.length-1;let o=s<=2147483647;for(;s-n>1;)r=o?n+s>>1:sn((n+s)/2),t[r]<e?n=r:s=r;return e-t[n]<=t[s]-e?n:s}function ip(e){return(n,s,r)=>{let o=-1,i=-1;
for(let l=s;l<=r;l++)if(e(n[l])){o=l;break}for(let l=r;l>=s;l--)if(e(n[l])){i=l;break}return[o,i]}}var lp=e=>e!=null,ap=e=>e!=null&&e>0,Ho=ip(lp),Km=ip(ap);function Qm(e,t,n,s=0,r=!1){let o=r?Km:Ho,i=r?
ap:lp;[t,n]=o(e,t,n);let l=e[t],c=e[t];if(t>-1)if(s==1)l=e[t],c=e[n];else if(s==-1)l=e[n],c=e[t];else for(let u=t;u<=n;u++){let p=e[u];i(p)&&(p<l?l=p:p>c&&(c=p))}return[l??De,c??-De]}function Jo(e,t,n,s){
let r=Ou(e),o=Ou(t);e==t&&(r==-1?(e*=n,t/=n):(e/=n,t*=n));let i=n==10?Vn:cp,l=r==1?sn:hn,c=o==1?hn:sn,u=l(i(ft(e))),p=c(i(ft(t))),f=ur(n,u),h=ur(n,p);return n==10&&(u<0&&(f=Be(f,-u)),p<0&&(h=Be(h,-p))),
s||n==2?(e=f*r,t=h*o):(e=dp(e,f),t=Xo(t,h)),[e,t]}function Fl(e,t,n,s){let r=Jo(e,t,n,s);return e==0&&(r[0]=0),t==0&&(r[1]=0),r}var zl=.1,Lu={mode:3,pad:zl},zr={pad:0,soft:null,mode:0},Ym={min:zr,max:zr};
function zo(e,t,n,s){return qo(n)?Nu(e,t,n):(zr.pad=n,zr.soft=s?0:null,zr.mode=s?3:0,Nu(e,t,Ym))}function Pe(e,t){return e??t}function Zm(e,t,n){for(t=Pe(t,0),n=Pe(n,e.length-1);t<=n;){if(e[t]!=null)return!0;
t++}return!1}function Nu(e,t,n){let s=n.min,r=n.max,o=Pe(s.pad,0),i=Pe(r.pad,0),l=Pe(s.hard,-De),c=Pe(r.hard,De),u=Pe(s.soft,De),p=Pe(r.soft,-De),f=Pe(s.mode,0),h=Pe(r.mode,0),m=t-e,b=Vn(m),_=Jt(ft(e),
ft(t)),x=Vn(_),v=ft(x-b);(m<1e-24||v>10)&&(m=0,(e==0||t==0)&&(m=1e-24,f==2&&u!=De&&(o=0),h==2&&p!=-De&&(i=0)));let w=m||_||1e3,S=Vn(w),T=ur(10,sn(S)),M=w*(m==0?e==0?.1:1:o),A=Be(dp(e-M,T/10),24),O=e>=
u&&(f==1||f==3&&A<=u||f==2&&A>=u)?u:De,L=Jt(l,A<O&&e>=O?O:Cn(O,A)),N=w*(m==0?t==0?.1:1:i),I=Be(Xo(t+N,T/10),24),E=t<=p&&(h==1||h==3&&I>=p||h==2&&I<=p)?p:-De,z=Cn(c,I>E&&t<=E?E:Jt(E,I));return L==z&&L==
0&&(z=100),[L,z]}var eg=new Intl.NumberFormat(hr?jm.language:"en-US"),Wl=e=>eg.format(e),rn=Math,Bo=rn.PI,ft=rn.abs,sn=rn.floor,pt=rn.round,hn=rn.ceil,Cn=rn.min,Jt=rn.max,ur=rn.pow,Ou=rn.sign,Vn=rn.log10,
cp=rn.log2,tg=(e,t=1)=>rn.sinh(e)*t,xl=(e,t=1)=>rn.asinh(e/t),De=1/0;function Iu(e){return(Vn((e^e>>31)-(e>>31))|0)+1}function El(e,t,n){return Cn(Jt(e,t),n)}function up(e){return typeof e=="function"}
function xe(e){return up(e)?e:()=>e}var ng=()=>{},pp=e=>e,fp=(e,t)=>t,sg=e=>null,Du=e=>!0,Bu=(e,t)=>e==t,rg=/\.\d*?(?=9{6,}|0{6,})/gm,Ms=e=>{if(mp(e)||cs.has(e))return e;let t=`${e}`,n=t.match(rg);if(n==
null)return e;let s=n[0].length-1;if(t.indexOf("e-")!=-1){let[r,o]=t.split("e");return+`${Ms(r)}e${o}`}return Be(e,s)};function Ts(e,t){return Ms(Be(Ms(e/t))*t)}function Xo(e,t){return Ms(hn(Ms(e/t))*
t)}function dp(e,t){return Ms(sn(Ms(e/t))*t)}function Be(e,t=0){if(mp(e))return e;let n=10**t,s=e*n*(1+Number.EPSILON);return pt(s)/n}var cs=new Map;function hp(e){return((""+e).split(".")[1]||"").length}
function Hr(e,t,n,s){let r=[],o=s.map(hp);for(let i=t;i<n;i++){let l=ft(i),c=Be(ur(e,i),l);for(let u=0;u<s.length;u++){let p=e==10?+`${s[u]}e${i}`:s[u]*c,f=(i>=0?0:l)+(i>=o[u]?0:o[u]),h=e==10?p:Be(p,f);
r.push(h),cs.set(h,f)}}return r}var Wr={},Hl=[],pr=[null,null],as=Array.isArray,mp=Number.isInteger,og=e=>e===void 0;function Fu(e){return typeof e=="string"}function qo(e){let t=!1;if(e!=null){let n=e.
constructor;t=n==null||n==Object}return t}function ig(e){return e!=null&&typeof e=="object"}var lg=Object.getPrototypeOf(Uint8Array),gp="__proto__";function fr(e,t=qo){let n;if(as(e)){let s=e.find(r=>r!=
null);if(as(s)||t(s)){n=Array(e.length);for(let r=0;r<e.length;r++)n[r]=fr(e[r],t)}else n=e.slice()}else if(e instanceof lg)n=e.slice();else if(t(e)){n={};for(let s in e)s!=gp&&(n[s]=fr(e[s],t))}else n=
e;return n}function at(e){let t=arguments;for(let n=1;n<t.length;n++){let s=t[n];for(let r in s)r!=gp&&(qo(e[r])?at(e[r],fr(s[r])):e[r]=fr(s[r]))}return e}var ag=0,cg=1,ug=2;function pg(e,t,n){for(let s=0,
r,o=-1;s<t.length;s++){let i=t[s];if(i>o){for(r=i-1;r>=0&&e[r]==null;)e[r--]=null;for(r=i+1;r<n&&e[r]==null;)e[o=r++]=null}}}function fg(e,t){if(mg(e)){let i=e[0].slice();for(let l=1;l<e.length;l++)i.
push(...e[l].slice(1));return gg(i[0])||(i=hg(i)),i}let n=new Set;for(let i=0;i<e.length;i++){let c=e[i][0],u=c.length;for(let p=0;p<u;p++)n.add(c[p])}let s=[Array.from(n).sort((i,l)=>i-l)],r=s[0].length,
o=new Map;for(let i=0;i<r;i++)o.set(s[0][i],i);for(let i=0;i<e.length;i++){let l=e[i],c=l[0];for(let u=1;u<l.length;u++){let p=l[u],f=Array(r).fill(void 0),h=t?t[i][u]:cg,m=[];for(let b=0;b<p.length;b++){
let _=p[b],x=o.get(c[b]);_===null?h!=ag&&(f[x]=_,h==ug&&m.push(x)):f[x]=_}pg(f,m,r),s.push(f)}}return s}var dg=typeof queueMicrotask>"u"?e=>Promise.resolve().then(e):queueMicrotask;function hg(e){let t=e[0],
n=t.length,s=Array(n);for(let o=0;o<s.length;o++)s[o]=o;s.sort((o,i)=>t[o]-t[i]);let r=[];for(let o=0;o<e.length;o++){let i=e[o],l=Array(n);for(let c=0;c<n;c++)l[c]=i[s[c]];r.push(l)}return r}function mg(e){
let t=e[0][0],n=t.length;for(let s=1;s<e.length;s++){let r=e[s][0];if(r.length!=n)return!1;if(r!=t){for(let o=0;o<n;o++)if(r[o]!=t[o])return!1}}return!0}function gg(e,t=100){let n=e.length;if(n<=1)return!0;
let s=0,r=n-1;for(;s<=r&&e[s]==null;)s++;for(;r>=s&&e[r]==null;)r--;if(r<=s)return!0;let o=Jt(1,sn((r-s+1)/t));for(let i=e[s],l=s+o;l<=r;l+=o){let c=e[l];if(c!=null){if(c<=i)return!1;i=c}}return!0}var bp=[
"January","February","March","April","May","June","July","August","September","October","November","December"],_p=["Sunday","Monday","Tuesday","Wednesday","Thursday","Friday","Saturday"];function kp(e){
return e.slice(0,3)}var bg=_p.map(kp),_g=bp.map(kp),kg={MMMM:bp,MMM:_g,WWWW:_p,WWW:bg};function Ir(e){return(e<10?"0":"")+e}function wg(e){return(e<10?"00":e<100?"0":"")+e}var yg={YYYY:e=>e.getFullYear(),
YY:e=>(e.getFullYear()+"").slice(2),MMMM:(e,t)=>t.MMMM[e.getMonth()],MMM:(e,t)=>t.MMM[e.getMonth()],MM:e=>Ir(e.getMonth()+1),M:e=>e.getMonth()+1,DD:e=>Ir(e.getDate()),D:e=>e.getDate(),WWWW:(e,t)=>t.WWWW[e.
getDay()],WWW:(e,t)=>t.WWW[e.getDay()],HH:e=>Ir(e.getHours()),H:e=>e.getHours(),h:e=>{let t=e.getHours();return t==0?12:t>12?t-12:t},AA:e=>e.getHours()>=12?"PM":"AM",aa:e=>e.getHours()>=12?"pm":"am",a:e=>e.
getHours()>=12?"p":"a",mm:e=>Ir(e.getMinutes()),m:e=>e.getMinutes(),ss:e=>Ir(e.getSeconds()),s:e=>e.getSeconds(),fff:e=>wg(e.getMilliseconds())};function Jl(e,t){t=t||kg;let n=[],s=/\{([a-z]+)\}|[^{]+/gi,
r;for(;r=s.exec(e);)n.push(r[0][0]=="{"?yg[r[1]]:r[0]);return o=>{let i="";for(let l=0;l<n.length;l++)i+=typeof n[l]=="string"?n[l]:n[l](o,t);return i}}var xg=new Intl.DateTimeFormat().resolvedOptions().
timeZone;function Sg(e,t){let n;return t=="UTC"||t=="Etc/UTC"?n=new Date(+e+e.getTimezoneOffset()*6e4):t==xg?n=e:(n=new Date(e.toLocaleString("en-US",{timeZone:t})),n.setMilliseconds(e.getMilliseconds())),
n}var wp=e=>e%1==0,Wo=[1,2,2.5,5],vg=Hr(10,-32,0,Wo),yp=Hr(10,0,32,Wo),Tg=yp.filter(wp),Cs=vg.concat(yp),Xl=`
`,xp="{YYYY}",zu=Xl+xp,Sp="{M}/{D}",Fr=Xl+Sp,Io=Fr+"/{YY}",vp="{aa}",Cg="{h}:{mm}",ar=Cg+vp,Wu=Xl+ar,Hu=":{ss}",Le=null;function Tp(e){let t=e*1e3,n=t*60,s=n*60,r=s*24,o=r*30,i=r*365,c=(e==1?Hr(10,0,3,
Wo).filter(wp):Hr(10,-3,0,Wo)).concat([t,t*5,t*10,t*15,t*30,n,n*5,n*10,n*15,n*30,s,s*2,s*3,s*4,s*6,s*8,s*12,r,r*2,r*3,r*4,r*5,r*6,r*7,r*8,r*9,r*10,r*15,o,o*2,o*3,o*4,o*6,i,i*2,i*5,i*10,i*25,i*50,i*100]),
u=[[i,xp,Le,Le,Le,Le,Le,Le,1],[r*28,"{MMM}",zu,Le,Le,Le,Le,Le,1],[r,Sp,zu,Le,Le,Le,Le,Le,1],[s,"{h}"+vp,Io,Le,Fr,Le,Le,Le,1],[n,ar,Io,Le,Fr,Le,Le,Le,1],[t,Hu,Io+" "+ar,Le,Fr+" "+ar,Le,Wu,Le,1],[e,Hu+"\
.{fff}",Io+" "+ar,Le,Fr+" "+ar,Le,Wu,Le,1]];function p(f){return(h,m,b,_,x,v)=>{let w=[],S=x>=i,T=x>=o&&x<i,M=f(b),A=Be(M*e,3),O=Sl(M.getFullYear(),S?0:M.getMonth(),T||S?1:M.getDate()),L=Be(O*e,3);if(T||
S){let N=T?x/o:0,I=S?x/i:0,E=A==L?A:Be(Sl(O.getFullYear()+I,O.getMonth()+N,1)*e,3),z=new Date(pt(E/e)),R=z.getFullYear(),D=z.getMonth();for(let B=0;E<=_;B++){let Z=Sl(R+I*B,D+N*B,1),G=Z-f(Be(Z*e,3));E=
Be((+Z+G)*e,3),E<=_&&w.push(E)}}else{let N=x>=r?r:x,I=sn(b)-sn(A),E=L+I+Xo(A-L,N);w.push(E);let z=f(E),R=z.getHours()+z.getMinutes()/n+z.getSeconds()/s,D=x/s,B=h.axes[m]._space,Z=v/B;for(;E=Be(E+x,e==
1?0:3),!(E>_);)if(D>1){let G=sn(Be(R+D,6))%24,se=f(E).getHours()-G;se>1&&(se=-1),E-=se*s,R=(R+D)%24;let ge=w[w.length-1];Be((E-ge)/x,3)*Z>=.7&&w.push(E)}else w.push(E)}return w}}return[c,u,p]}var[Pg,Ag,
Mg]=Tp(1),[Eg,$g,Rg]=Tp(.001);Hr(2,-53,53,[1]);function Ju(e,t){return e.map(n=>n.map((s,r)=>r==0||r==8||s==null?s:t(r==1||n[8]==0?s:n[1]+s)))}function Xu(e,t){return(n,s,r,o,i)=>{let l=t.find(b=>i>=b[0])||
t[t.length-1],c,u,p,f,h,m;return s.map(b=>{let _=e(b),x=_.getFullYear(),v=_.getMonth(),w=_.getDate(),S=_.getHours(),T=_.getMinutes(),M=_.getSeconds(),A=x!=c&&l[2]||v!=u&&l[3]||w!=p&&l[4]||S!=f&&l[5]||
T!=h&&l[6]||M!=m&&l[7]||l[1];return c=x,u=v,p=w,f=S,h=T,m=M,A(_)})}}function Lg(e,t){let n=Jl(t);return(s,r,o,i,l)=>r.map(c=>n(e(c)))}function Sl(e,t,n){return new Date(e,t,n)}function qu(e,t){return t(
e)}var Ng="{YYYY}-{MM}-{DD} {h}:{mm}{aa}";function Uu(e,t){return(n,s,r,o)=>o==null?Dl:t(e(s))}function Og(e,t){let n=e.series[t];return n.width?n.stroke(e,t):n.points.width?n.points.stroke(e,t):null}
function Ig(e,t){return e.series[t].fill(e,t)}var Dg={show:!0,live:!0,isolate:!1,mount:ng,markers:{show:!0,width:2,stroke:Og,fill:Ig,dash:"solid"},idx:null,idxs:null,values:[]};function Bg(e,t){let n=e.
cursor.points,s=dn(),r=n.size(e,t);je(s,Dr,r),je(s,Br,r);let o=r/-2;je(s,"marginLeft",o),je(s,"marginTop",o);let i=n.width(e,t,r);return i&&je(s,"borderWidth",i),s}function Fg(e,t){let n=e.series[t].points;
return n._fill||n._stroke}function zg(e,t){let n=e.series[t].points;return n._stroke||n._fill}function Wg(e,t){return e.series[t].points.size}var vl=[0,0];function Hg(e,t,n){return vl[0]=t,vl[1]=n,vl}
function Do(e,t,n,s=!0){return r=>{r.button==0&&(!s||r.target==t)&&n(r)}}function Tl(e,t,n,s=!0){return r=>{(!s||r.target==t)&&n(r)}}var Jg={show:!0,x:!0,y:!0,lock:!1,move:Hg,points:{one:!1,show:Bg,size:Wg,
width:0,stroke:zg,fill:Fg},bind:{mousedown:Do,mouseup:Do,click:Do,dblclick:Do,mousemove:Tl,mouseleave:Tl,mouseenter:Tl},drag:{setScale:!0,x:!0,y:!1,dist:0,uni:null,click:(e,t)=>{t.stopPropagation(),t.
stopImmediatePropagation()},_x:!1,_y:!1},focus:{dist:(e,t,n,s,r)=>s-r,prox:-1,bias:0},hover:{skip:[void 0],prox:null,bias:0},left:-10,top:-10,idx:null,dataIdx:null,idxs:null,event:null},Cp={show:!0,stroke:"\
rgba(0,0,0,0.07)",width:2},ql=at({},Cp,{filter:fp}),Pp=at({},ql,{size:10}),Ap=at({},Cp,{show:!1}),Ul='12px system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", Arial, "Noto Sans", sans-seri\
f, "Apple Color Emoji", "Segoe UI Emoji", "Segoe UI Symbol", "Noto Color Emoji"',Mp="bold "+Ul,Ep=1.5,Gu={show:!0,scale:"x",stroke:Il,space:50,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:Mp,
side:2,grid:ql,ticks:Pp,border:Ap,font:Ul,lineGap:Ep,rotate:0},Xg="Value",qg="Time",ju={show:!0,scale:"x",auto:!1,sorted:1,min:De,max:-De,idxs:[]};function Ug(e,t,n,s,r){return t.map(o=>o==null?"":Wl(
o))}function Gg(e,t,n,s,r,o,i){let l=[],c=cs.get(r)||0;n=i?n:Be(Xo(n,r),c);for(let u=n;u<=s;u=Be(u+r,c))l.push(Object.is(u,-0)?0:u);return l}function $l(e,t,n,s,r,o,i){let l=[],c=e.scales[e.axes[t].scale].
log,u=c==10?Vn:cp,p=sn(u(n));r=ur(c,p),c==10&&(r=Cs[Tn(r,Cs)]);let f=n,h=r*c;c==10&&(h=Cs[Tn(h,Cs)]);do l.push(f),f=f+r,c==10&&!cs.has(f)&&(f=Be(f,cs.get(r))),f>=h&&(r=f,h=r*c,c==10&&(h=Cs[Tn(h,Cs)]));while(f<=
s);return l}function jg(e,t,n,s,r,o,i){let c=e.scales[e.axes[t].scale].asinh,u=s>c?$l(e,t,Jt(c,n),s,r):[c],p=s>=0&&n<=0?[0]:[];return(n<-c?$l(e,t,Jt(c,-s),-n,r):[c]).reverse().map(h=>-h).concat(p,u)}var $p=/./,
Vg=/[12357]/,Kg=/[125]/,Vu=/1/,Rl=(e,t,n,s)=>e.map((r,o)=>t==4&&r==0||o%s==0&&n.test(r.toExponential()[r<0?1:0])?r:null);function Qg(e,t,n,s,r){let o=e.axes[n],i=o.scale,l=e.scales[i],c=e.valToPos,u=o.
_space,p=c(10,i),f=c(9,i)-p>=u?$p:c(7,i)-p>=u?Vg:c(5,i)-p>=u?Kg:Vu;if(f==Vu){let h=ft(c(1,i)-p);if(h<u)return Rl(t.slice().reverse(),l.distr,f,hn(u/h)).reverse()}return Rl(t,l.distr,f,1)}function Yg(e,t,n,s,r){
let o=e.axes[n],i=o.scale,l=o._space,c=e.valToPos,u=ft(c(1,i)-c(2,i));return u<l?Rl(t.slice().reverse(),3,$p,hn(l/u)).reverse():t}function Zg(e,t,n,s){return s==null?Dl:t==null?"":Wl(t)}var Ku={show:!0,
scale:"y",stroke:Il,space:30,gap:5,alignTo:1,size:50,labelGap:0,labelSize:30,labelFont:Mp,side:3,grid:ql,ticks:Pp,border:Ap,font:Ul,lineGap:Ep,rotate:0};function e0(e,t){let n=3+(e||1)*2;return Be(n*t,
3)}function t0(e,t){let{scale:n,idxs:s}=e.series[0],r=e._data[0],o=e.valToPos(r[s[0]],n,!0),i=e.valToPos(r[s[1]],n,!0),l=ft(i-o),c=e.series[t],u=l/(c.points.space*$e);return s[1]-s[0]<=u}var Qu={scale:null,
auto:!0,sorted:0,min:De,max:-De},Rp=(e,t,n,s,r)=>r,Yu={show:!0,auto:!0,sorted:0,gaps:Rp,alpha:1,facets:[at({},Qu,{scale:"x"}),at({},Qu,{scale:"y"})]},Zu={scale:"y",auto:!0,sorted:0,show:!0,spanGaps:!1,
gaps:Rp,alpha:1,points:{show:t0,filter:null},values:null,min:De,max:-De,idxs:[],path:null,clip:null};function n0(e,t,n,s,r){return n/10}var Lp={time:!0,auto:!0,distr:1,log:10,asinh:1,min:null,max:null,
dir:1,ori:0},s0=at({},Lp,{time:!1,ori:1}),ep={};function Np(e,t){let n=ep[e];return n||(n={key:e,plots:[],sub(s){n.plots.push(s)},unsub(s){n.plots=n.plots.filter(r=>r!=s)},pub(s,r,o,i,l,c,u){for(let p=0;p<
n.plots.length;p++)n.plots[p]!=r&&n.plots[p].pub(s,r,o,i,l,c,u)}},e!=null&&(ep[e]=n)),n}var dr=1,Ll=2;function Es(e,t,n){let s=e.mode,r=e.series[t],o=s==2?e._data[t]:e._data,i=e.scales,l=e.bbox,c=o[0],
u=s==2?o[1]:o[t],p=s==2?i[r.facets[0].scale]:i[e.series[0].scale],f=s==2?i[r.facets[1].scale]:i[r.scale],h=l.left,m=l.top,b=l.width,_=l.height,x=e.valToPosH,v=e.valToPosV;return p.ori==0?n(r,c,u,p,f,x,
v,h,m,b,_,Go,mr,Vo,Ip,Bp):n(r,c,u,p,f,v,x,m,h,_,b,jo,gr,Vl,Dp,Fp)}function Gl(e,t){let n=0,s=0,r=Pe(e.bands,Hl);for(let o=0;o<r.length;o++){let i=r[o];i.series[0]==t?n=i.dir:i.series[1]==t&&(i.dir==1?
s|=1:s|=2)}return[n,s==1?-1:s==2?1:s==3?2:0]}function r0(e,t,n,s,r){let o=e.mode,i=e.series[t],l=o==2?i.facets[1].scale:i.scale,c=e.scales[l];return r==-1?c.min:r==1?c.max:c.distr==3?c.dir==1?c.min:c.
max:0}function Kn(e,t,n,s,r,o){return Es(e,t,(i,l,c,u,p,f,h,m,b,_,x)=>{let v=i.pxRound,w=u.dir*(u.ori==0?1:-1),S=u.ori==0?mr:gr,T,M;w==1?(T=n,M=s):(T=s,M=n);let A=v(f(l[T],u,_,m)),O=v(h(c[T],p,x,b)),L=v(
f(l[M],u,_,m)),N=v(h(o==1?p.max:p.min,p,x,b)),I=new Path2D(r);return S(I,L,N),S(I,A,N),S(I,A,O),I})}function Uo(e,t,n,s,r,o){let i=null;if(e.length>0){i=new Path2D;let l=t==0?Vo:Vl,c=n;for(let f=0;f<e.
length;f++){let h=e[f];if(h[1]>h[0]){let m=h[0]-c;m>0&&l(i,c,s,m,s+o),c=h[1]}}let u=n+r-c,p=10;u>0&&l(i,c,s-p/2,u,s+o+p)}return i}function o0(e,t,n){let s=e[e.length-1];s&&s[0]==t?s[1]=n:e.push([t,n])}
function jl(e,t,n,s,r,o,i){let l=[],c=e.length;for(let u=r==1?n:s;u>=n&&u<=s;u+=r)if(t[u]===null){let f=u,h=u;if(r==1)for(;++u<=s&&t[u]===null;)h=u;else for(;--u>=n&&t[u]===null;)h=u;let m=o(e[f]),b=h==
f?m:o(e[h]),_=f-r;m=i<=0&&_>=0&&_<c?o(e[_]):m;let v=h+r;b=i>=0&&v>=0&&v<c?o(e[v]):b,b>=m&&l.push([m,b])}return l}function tp(e){return e==0?pp:e==1?pt:t=>Ts(t,e)}function Op(e){let t=e==0?Go:jo,n=e==0?
(r,o,i,l,c,u)=>{r.arcTo(o,i,l,c,u)}:(r,o,i,l,c,u)=>{r.arcTo(i,o,c,l,u)},s=e==0?(r,o,i,l,c)=>{r.rect(o,i,l,c)}:(r,o,i,l,c)=>{r.rect(i,o,c,l)};return(r,o,i,l,c,u=0,p=0)=>{u==0&&p==0?s(r,o,i,l,c):(u=Cn(u,
l/2,c/2),p=Cn(p,l/2,c/2),t(r,o+u,i),n(r,o+l,i,o+l,i+c,u),n(r,o+l,i+c,o,i+c,p),n(r,o,i+c,o,i,p),n(r,o,i,o+l,i,u),r.closePath())}}var Go=(e,t,n)=>{e.moveTo(t,n)},jo=(e,t,n)=>{e.moveTo(n,t)},mr=(e,t,n)=>{
e.lineTo(t,n)},gr=(e,t,n)=>{e.lineTo(n,t)},Vo=Op(0),Vl=Op(1),Ip=(e,t,n,s,r,o)=>{e.arc(t,n,s,r,o)},Dp=(e,t,n,s,r,o)=>{e.arc(n,t,s,r,o)},Bp=(e,t,n,s,r,o,i)=>{e.bezierCurveTo(t,n,s,r,o,i)},Fp=(e,t,n,s,r,o,i)=>{
e.bezierCurveTo(n,t,r,s,i,o)};function zp(e){return(t,n,s,r,o)=>Es(t,n,(i,l,c,u,p,f,h,m,b,_,x)=>{let{pxRound:v,points:w}=i,S,T;u.ori==0?(S=Go,T=Ip):(S=jo,T=Dp);let M=Be(w.width*$e,3),A=(w.size-w.width)/
2*$e,O=Be(A*2,3),L=new Path2D,N=new Path2D,{left:I,top:E,width:z,height:R}=t.bbox;Vo(N,I-O,E-O,z+O*2,R+O*2);let D=B=>{if(c[B]!=null){let Z=v(f(l[B],u,_,m)),G=v(h(c[B],p,x,b));S(L,Z+A,G),T(L,Z,G,A,0,Bo*
2)}};if(o)o.forEach(D);else for(let B=s;B<=r;B++)D(B);return{stroke:M>0?L:null,fill:L,clip:N,flags:dr|Ll}})}function Wp(e){return(t,n,s,r,o,i)=>{s!=r&&(o!=s&&i!=s&&e(t,n,s),o!=r&&i!=r&&e(t,n,r),e(t,n,
i))}}var i0=Wp(mr),l0=Wp(gr);function Hp(e){let t=Pe(e?.alignGaps,0);return(n,s,r,o)=>Es(n,s,(i,l,c,u,p,f,h,m,b,_,x)=>{[r,o]=Ho(c,r,o);let v=i.pxRound,w=R=>v(f(R,u,_,m)),S=R=>v(h(R,p,x,b)),T,M;u.ori==
0?(T=mr,M=i0):(T=gr,M=l0);let A=u.dir*(u.ori==0?1:-1),O={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:dr},L=O.stroke,N=!1;if(o-r>=_*4){let R=X=>n.posToVal(X,u.key,!0),D=null,B=null,
Z,G,ke,ne=w(l[A==1?r:o]),se=w(l[r]),ge=w(l[o]),ae=R(A==1?se+1:ge-1);for(let X=A==1?r:o;X>=r&&X<=o;X+=A){let Re=l[X],ve=(A==1?Re<ae:Re>ae)?ne:w(Re),ce=c[X];ve==ne?ce!=null?(G=ce,D==null?(T(L,ve,S(G)),Z=
D=B=G):G<D?D=G:G>B&&(B=G)):ce===null&&(N=!0):(D!=null&&M(L,ne,S(D),S(B),S(Z),S(G)),ce!=null?(G=ce,T(L,ve,S(G)),D=B=Z=G):(D=B=null,ce===null&&(N=!0)),ne=ve,ae=R(ne+A))}D!=null&&D!=B&&ke!=ne&&M(L,ne,S(D),
S(B),S(Z),S(G))}else for(let R=A==1?r:o;R>=r&&R<=o;R+=A){let D=c[R];D===null?N=!0:D!=null&&T(L,w(l[R]),S(D))}let[E,z]=Gl(n,s);if(i.fill!=null||E!=0){let R=O.fill=new Path2D(L),D=i.fillTo(n,s,i.min,i.max,
E),B=S(D),Z=w(l[r]),G=w(l[o]);A==-1&&([G,Z]=[Z,G]),T(R,G,B),T(R,Z,B)}if(!i.spanGaps){let R=[];N&&R.push(...jl(l,c,r,o,A,w,t)),O.gaps=R=i.gaps(n,s,r,o,R),O.clip=Uo(R,u.ori,m,b,_,x)}return z!=0&&(O.band=
z==2?[Kn(n,s,r,o,L,-1),Kn(n,s,r,o,L,1)]:Kn(n,s,r,o,L,z)),O})}function a0(e){let t=Pe(e.align,1),n=Pe(e.ascDesc,!1),s=Pe(e.alignGaps,0),r=Pe(e.extend,!1);return(o,i,l,c)=>Es(o,i,(u,p,f,h,m,b,_,x,v,w,S)=>{
[l,c]=Ho(f,l,c);let T=u.pxRound,{left:M,width:A}=o.bbox,O=se=>T(b(se,h,w,x)),L=se=>T(_(se,m,S,v)),N=h.ori==0?mr:gr,I={stroke:new Path2D,fill:null,clip:null,band:null,gaps:null,flags:dr},E=I.stroke,z=h.
dir*(h.ori==0?1:-1),R=L(f[z==1?l:c]),D=O(p[z==1?l:c]),B=D,Z=D;r&&t==-1&&(Z=M,N(E,Z,R)),N(E,D,R);for(let se=z==1?l:c;se>=l&&se<=c;se+=z){let ge=f[se];if(ge==null)continue;let ae=O(p[se]),X=L(ge);t==1?N(
E,ae,R):N(E,B,X),N(E,ae,X),R=X,B=ae}let G=B;r&&t==1&&(G=M+A,N(E,G,R));let[ke,ne]=Gl(o,i);if(u.fill!=null||ke!=0){let se=I.fill=new Path2D(E),ge=u.fillTo(o,i,u.min,u.max,ke),ae=L(ge);N(se,G,ae),N(se,Z,
ae)}if(!u.spanGaps){let se=[];se.push(...jl(p,f,l,c,z,O,s));let ge=u.width*$e/2,ae=n||t==1?ge:-ge,X=n||t==-1?-ge:ge;se.forEach(Re=>{Re[0]+=ae,Re[1]+=X}),I.gaps=se=u.gaps(o,i,l,c,se),I.clip=Uo(se,h.ori,
x,v,w,S)}return ne!=0&&(I.band=ne==2?[Kn(o,i,l,c,E,-1),Kn(o,i,l,c,E,1)]:Kn(o,i,l,c,E,ne)),I})}function np(e,t,n,s,r,o,i=De){if(e.length>1){let l=null;for(let c=0,u=1/0;c<e.length;c++)if(t[c]!==void 0){
if(l!=null){let p=ft(e[c]-e[l]);p<u&&(u=p,i=ft(n(e[c],s,r,o)-n(e[l],s,r,o)))}l=c}}return i}function c0(e){e=e||Wr;let t=Pe(e.size,[.6,De,1]),n=e.align||0,s=e.gap||0,r=e.radius;r=r==null?[0,0]:typeof r==
"number"?[r,0]:r;let o=xe(r),i=1-t[0],l=Pe(t[1],De),c=Pe(t[2],1),u=Pe(e.disp,Wr),p=Pe(e.each,m=>{}),{fill:f,stroke:h}=u;return(m,b,_,x)=>Es(m,b,(v,w,S,T,M,A,O,L,N,I,E)=>{let z=v.pxRound,R=n,D=s*$e,B=l*
$e,Z=c*$e,G,ke;T.ori==0?[G,ke]=o(m,b):[ke,G]=o(m,b);let ne=T.dir*(T.ori==0?1:-1),se=T.ori==0?Vo:Vl,ge=T.ori==0?p:(j,me,Ye,Jn,Mn,En,ds)=>{p(j,me,Ye,Mn,Jn,ds,En)},ae=Pe(m.bands,Hl).find(j=>j.series[0]==
b),X=ae!=null?ae.dir:0,Re=v.fillTo(m,b,v.min,v.max,X),ze=z(O(Re,M,E,N)),ve,ce,nt,xt=I,Je=z(v.width*$e),Nt=!1,qt=null,We=null,rt=null,Ot=null;f!=null&&(Je==0||h!=null)&&(Nt=!0,qt=f.values(m,b,_,x),We=new Map,
new Set(qt).forEach(j=>{j!=null&&We.set(j,new Path2D)}),Je>0&&(rt=h.values(m,b,_,x),Ot=new Map,new Set(rt).forEach(j=>{j!=null&&Ot.set(j,new Path2D)})));let{x0:Xe,size:It}=u;if(Xe!=null&&It!=null){R=1,
w=Xe.values(m,b,_,x),Xe.unit==2&&(w=w.map(Ye=>m.posToVal(L+Ye*I,T.key,!0)));let j=It.values(m,b,_,x);It.unit==2?ce=j[0]*I:ce=A(j[0],T,I,L)-A(0,T,I,L),xt=np(w,S,A,T,I,L,xt),nt=xt-ce+D}else xt=np(w,S,A,
T,I,L,xt),nt=xt*i+D,ce=xt-nt;nt<1&&(nt=0),Je>=ce/2&&(Je=0),nt<5&&(z=pp);let ot=nt>0,Dt=xt-nt-(ot?Je:0);ce=z(El(Dt,Z,B)),ve=(R==0?ce/2:R==ne?0:ce)-R*ne*((R==0?D/2:0)+(ot?Je/2:0));let He={stroke:null,fill:null,
clip:null,band:null,gaps:null,flags:0},st=Nt?null:new Path2D,it=null;if(ae!=null)it=m.data[ae.series[1]];else{let{y0:j,y1:me}=u;j!=null&&me!=null&&(S=me.values(m,b,_,x),it=j.values(m,b,_,x))}let An=G*
ce,ue=ke*ce;for(let j=ne==1?_:x;j>=_&&j<=x;j+=ne){let me=S[j];if(me==null)continue;if(it!=null){let Ut=it[j]??0;if(me-Ut==0)continue;ze=O(Ut,M,E,N)}let Ye=T.distr!=2||u!=null?w[j]:j,Jn=A(Ye,T,I,L),Mn=O(
Pe(me,Re),M,E,N),En=z(Jn-ve),ds=z(Jt(Mn,ze)),Vt=z(Cn(Mn,ze)),ln=ds-Vt;if(me!=null){let Ut=me<0?ue:An,bn=me<0?An:ue;Nt?(Je>0&&rt[j]!=null&&se(Ot.get(rt[j]),En,Vt+sn(Je/2),ce,Jt(0,ln-Je),Ut,bn),qt[j]!=null&&
se(We.get(qt[j]),En,Vt+sn(Je/2),ce,Jt(0,ln-Je),Ut,bn)):se(st,En,Vt+sn(Je/2),ce,Jt(0,ln-Je),Ut,bn),ge(m,b,j,En-Je/2,Vt,ce+Je,ln)}}return Je>0?He.stroke=Nt?Ot:st:Nt||(He._fill=v.width==0?v._fill:v._stroke??
v._fill,He.width=0),He.fill=Nt?We:st,He})}function u0(e,t){let n=Pe(t?.alignGaps,0);return(s,r,o,i)=>Es(s,r,(l,c,u,p,f,h,m,b,_,x,v)=>{[o,i]=Ho(u,o,i);let w=l.pxRound,S=G=>w(h(G,p,x,b)),T=G=>w(m(G,f,v,
_)),M,A,O;p.ori==0?(M=Go,O=mr,A=Bp):(M=jo,O=gr,A=Fp);let L=p.dir*(p.ori==0?1:-1),N=S(c[L==1?o:i]),I=N,E=[],z=[];for(let G=L==1?o:i;G>=o&&G<=i;G+=L)if(u[G]!=null){let ne=c[G],se=S(ne);E.push(I=se),z.push(
T(u[G]))}let R={stroke:e(E,z,M,O,A,w),fill:null,clip:null,band:null,gaps:null,flags:dr},D=R.stroke,[B,Z]=Gl(s,r);if(l.fill!=null||B!=0){let G=R.fill=new Path2D(D),ke=l.fillTo(s,r,l.min,l.max,B),ne=T(ke);
O(G,I,ne),O(G,N,ne)}if(!l.spanGaps){let G=[];G.push(...jl(c,u,o,i,L,S,n)),R.gaps=G=l.gaps(s,r,o,i,G),R.clip=Uo(G,p.ori,b,_,x,v)}return Z!=0&&(R.band=Z==2?[Kn(s,r,o,i,D,-1),Kn(s,r,o,i,D,1)]:Kn(s,r,o,i,
D,Z)),R})}function p0(e){return u0(f0,e)}function f0(e,t,n,s,r,o){let i=e.length;if(i<2)return null;let l=new Path2D;if(n(l,e[0],t[0]),i==2)s(l,e[1],t[1]);else{let c=Array(i),u=Array(i-1),p=Array(i-1),
f=Array(i-1);for(let h=0;h<i-1;h++)p[h]=t[h+1]-t[h],f[h]=e[h+1]-e[h],u[h]=p[h]/f[h];c[0]=u[0];for(let h=1;h<i-1;h++)u[h]===0||u[h-1]===0||u[h-1]>0!=u[h]>0?c[h]=0:(c[h]=3*(f[h-1]+f[h])/((2*f[h]+f[h-1])/
u[h-1]+(f[h]+2*f[h-1])/u[h]),isFinite(c[h])||(c[h]=0));c[i-1]=u[i-2];for(let h=0;h<i-1;h++)r(l,e[h]+f[h]/3,t[h]+c[h]*f[h]/3,e[h+1]-f[h]/3,t[h+1]-c[h+1]*f[h]/3,e[h+1],t[h+1])}return l}var Nl=new Set;function sp(){
for(let e of Nl)e.syncRect(!0)}hr&&(As(Um,cr,sp),As(Gm,cr,sp,!0),As(Fo,cr,()=>{Pt.pxRatio=$e}));var d0=Hp(),h0=zp();function rp(e,t,n,s){return(s?[e[0],e[1]].concat(e.slice(2)):[e[0]].concat(e.slice(1))).
map((o,i)=>Ol(o,i,t,n))}function m0(e,t){return e.map((n,s)=>s==0?{}:at({},t,n))}function Ol(e,t,n,s){return at({},t==0?n:s,e)}function Jp(e,t,n){return t==null?pr:[t,n]}var g0=Jp;function b0(e,t,n){return t==
null?pr:zo(t,n,zl,!0)}function Xp(e,t,n,s){return t==null?pr:Jo(t,n,e.scales[s].log,!1)}var _0=Xp;function qp(e,t,n,s){return t==null?pr:Fl(t,n,e.scales[s].log,!1)}var k0=qp;function w0(e,t,n,s,r){let o=Jt(
Iu(e),Iu(t)),i=t-e,l=Tn(r/s*i,n);do{let c=n[l],u=s*c/i;if(u>=r&&o+(c<5?cs.get(c):0)<=17)return[c,u]}while(++l<n.length);return[0,0]}function op(e){let t,n;return e=e.replace(/(\d+)px/,(s,r)=>(t=pt((n=
+r)*$e))+"px"),[e,t,n]}function y0(e){e.show&&[e.font,e.labelFont].forEach(t=>{let n=Be(t[2]*$e,1);t[0]=t[0].replace(/[0-9.]+px/,n+"px"),t[1]=n})}function Pt(e,t,n){let s={mode:Pe(e.mode,1)},r=s.mode;
function o(d,g,k,y){let C=g.valToPct(d);return y+k*(g.dir==-1?1-C:C)}function i(d,g,k,y){let C=g.valToPct(d);return y+k*(g.dir==-1?C:1-C)}function l(d,g,k,y){return g.ori==0?o(d,g,k,y):i(d,g,k,y)}s.valToPosH=
o,s.valToPosV=i;let c=!1;s.status=0;let u=s.root=dn(Am);if(e.id!=null&&(u.id=e.id),nn(u,e.class),e.title){let d=dn($m,u);d.textContent=e.title}let p=vn("canvas"),f=s.ctx=p.getContext("2d"),h=dn(Rm,u);
As("click",h,d=>{d.target===b&&(qe!=Ks||Ve!=Qs)&&vt.click(s,d)},!0);let m=s.under=dn(Lm,h);h.appendChild(p);let b=s.over=dn(Nm,h);e=fr(e);let _=+Pe(e.pxAlign,1),x=tp(_);(e.plugins||[]).forEach(d=>{d.opts&&
(e=d.opts(s,e)||e)});let v=e.ms||.001,w=s.series=r==1?rp(e.series||[],ju,Zu,!1):m0(e.series||[null],Yu),S=s.axes=rp(e.axes||[],Gu,Ku,!0),T=s.scales={},M=s.bands=e.bands||[];M.forEach(d=>{d.fill=xe(d.fill||
null),d.dir=Pe(d.dir,-1)});let A=r==2?w[1].facets[0].scale:w[0].scale,O={axes:zh,series:Oh},L=(e.drawOrder||["axes","series"]).map(d=>O[d]);function N(d){let g=d.distr==3?k=>Vn(k>0?k:d.clamp(s,k,d.min,
d.max,d.key)):d.distr==4?k=>xl(k,d.asinh):d.distr==100?k=>d.fwd(k):k=>k;return k=>{let y=g(k),{_min:C,_max:P}=d,$=P-C;return(y-C)/$}}function I(d){let g=T[d];if(g==null){let k=(e.scales||Wr)[d]||Wr;if(k.
from!=null){I(k.from);let y=at({},T[k.from],k,{key:d});y.valToPct=N(y),T[d]=y}else{g=T[d]=at({},d==A?Lp:s0,k),g.key=d;let y=g.time,C=g.range,P=as(C);if((d!=A||r==2&&!y)&&(P&&(C[0]==null||C[1]==null)&&
(C={min:C[0]==null?Lu:{mode:1,hard:C[0],soft:C[0]},max:C[1]==null?Lu:{mode:1,hard:C[1],soft:C[1]}},P=!1),!P&&qo(C))){let $=C;C=(F,W,V)=>W==null?pr:zo(W,V,$)}g.range=xe(C||(y?g0:d==A?g.distr==3?_0:g.distr==
4?k0:Jp:g.distr==3?Xp:g.distr==4?qp:b0)),g.auto=xe(P?!1:g.auto),g.clamp=xe(g.clamp||n0),g._min=g._max=null,g.valToPct=N(g)}}}I("x"),I("y"),r==1&&w.forEach(d=>{I(d.scale)}),S.forEach(d=>{I(d.scale)});for(let d in e.
scales)I(d);let E=T[A],z=E.distr,R,D;E.ori==0?(nn(u,Mm),R=o,D=i):(nn(u,Em),R=i,D=o);let B={};for(let d in T){let g=T[d];(g.min!=null||g.max!=null)&&(B[d]={min:g.min,max:g.max},g.min=g.max=null)}let Z=e.
tzDate||(d=>new Date(pt(d/v))),G=e.fmtDate||Jl,ke=v==1?Mg(Z):Rg(Z),ne=Xu(Z,Ju(v==1?Ag:$g,G)),se=Uu(Z,qu(Ng,G)),ge=[],ae=s.legend=at({},Dg,e.legend),X=s.cursor=at({},Jg,{drag:{y:r==2}},e.cursor),Re=ae.
show,ze=X.show,ve=ae.markers;ae.idxs=ge,ve.width=xe(ve.width),ve.dash=xe(ve.dash),ve.stroke=xe(ve.stroke),ve.fill=xe(ve.fill);let ce,nt,xt,Je=[],Nt=[],qt,We=!1,rt={};if(ae.live){let d=w[1]?w[1].values:
null;We=d!=null,qt=We?d(s,1,0):{_:0};for(let g in qt)rt[g]=Dl}if(Re)if(ce=vn("table",zm,u),xt=vn("tbody",null,ce),ae.mount(s,ce),We){nt=vn("thead",null,ce,xt);let d=vn("tr",null,nt);vn("th",null,d);for(var Ot in qt)
vn("th",wu,d).textContent=Ot}else nn(ce,Hm),ae.live&&nn(ce,Wm);let Xe={show:!0},It={show:!1};function ot(d,g){if(g==0&&(We||!ae.live||r==2))return pr;let k=[],y=vn("tr",Jm,xt,xt.childNodes[g]);nn(y,d.
class),d.show||nn(y,Ps);let C=vn("th",null,y);if(ve.show){let F=dn(Xm,C);if(g>0){let W=ve.width(s,g);W&&(F.style.border=W+"px "+ve.dash(s,g)+" "+ve.stroke(s,g)),F.style.background=ve.fill(s,g)}}let P=dn(
wu,C);d.label instanceof HTMLElement?P.appendChild(d.label):P.textContent=d.label,g>0&&(ve.show||(P.style.color=d.width>0?ve.stroke(s,g):ve.fill(s,g)),He("click",C,F=>{if(X._lock)return;ms(F);let W=w.
indexOf(d);if((F.ctrlKey||F.metaKey)!=ae.isolate){let V=w.some((K,Q)=>Q>0&&Q!=W&&K.show);w.forEach((K,Q)=>{Q>0&&Rn(Q,V?Q==W?Xe:It:Xe,!0,lt.setSeries)})}else Rn(W,{show:!d.show},!0,lt.setSeries)},!1),Ws&&
He(vu,C,F=>{X._lock||(ms(F),Rn(w.indexOf(d),Zs,!0,lt.setSeries))},!1));for(var $ in qt){let F=vn("td",qm,y);F.textContent="--",k.push(F)}return[y,k]}let Dt=new Map;function He(d,g,k,y=!0){let C=Dt.get(
g)||{},P=X.bind[d](s,g,k,y);P&&(As(d,g,C[d]=P),Dt.set(g,C))}function st(d,g,k){let y=Dt.get(g)||{};for(let C in y)(d==null||C==d)&&(Ml(C,g,y[C]),delete y[C]);d==null&&Dt.delete(g)}let it=0,An=0,ue=0,j=0,
me=0,Ye=0,Jn=me,Mn=Ye,En=ue,ds=j,Vt=0,ln=0,Ut=0,bn=0;s.bbox={};let $i=!1,co=!1,zs=!1,hs=!1,uo=!1,an=!1;function Ri(d,g,k){(k||d!=s.width||g!=s.height)&&Ya(d,g),Us(!1),zs=!0,co=!0,Gs()}function Ya(d,g){
s.width=it=ue=d,s.height=An=j=g,me=Ye=0,Ah(),Mh();let k=s.bbox;Vt=k.left=Ts(me*$e,.5),ln=k.top=Ts(Ye*$e,.5),Ut=k.width=Ts(ue*$e,.5),bn=k.height=Ts(j*$e,.5)}let Th=3;function Ch(){let d=!1,g=0;for(;!d;){
g++;let k=Bh(g),y=Fh(g);d=g==Th||k&&y,d||(Ya(s.width,s.height),co=!0)}}function Ph({width:d,height:g}){Ri(d,g)}s.setSize=Ph;function Ah(){let d=!1,g=!1,k=!1,y=!1;S.forEach((C,P)=>{if(C.show&&C._show){
let{side:$,_size:F}=C,W=$%2,V=C.label!=null?C.labelSize:0,K=F+V;K>0&&(W?(ue-=K,$==3?(me+=K,y=!0):k=!0):(j-=K,$==0?(Ye+=K,d=!0):g=!0))}}),gs[0]=d,gs[1]=k,gs[2]=g,gs[3]=y,ue-=Zn[1]+Zn[3],me+=Zn[3],j-=Zn[2]+
Zn[0],Ye+=Zn[0]}function Mh(){let d=me+ue,g=Ye+j,k=me,y=Ye;function C(P,$){switch(P){case 1:return d+=$,d-$;case 2:return g+=$,g-$;case 3:return k-=$,k+$;case 0:return y-=$,y+$}}S.forEach((P,$)=>{if(P.
show&&P._show){let F=P.side;P._pos=C(F,P._size),P.label!=null&&(P._lpos=C(F,P.labelSize))}})}if(X.dataIdx==null){let d=X.hover,g=d.skip=new Set(d.skip??[]);g.add(void 0);let k=d.prox=xe(d.prox),y=d.bias??=
0;X.dataIdx=(C,P,$,F)=>{if(P==0)return $;let W=$,V=k(C,P,$,F)??De,K=V>=0&&V<De,Q=E.ori==0?ue:j,fe=X.left,Ae=t[0],Te=t[P];if(g.has(Te[$])){W=null;let be=null,oe=null,te;if(y==0||y==-1)for(te=$;be==null&&
te-- >0;)g.has(Te[te])||(be=te);if(y==0||y==1)for(te=$;oe==null&&te++<Te.length;)g.has(Te[te])||(oe=te);if(be!=null||oe!=null)if(K){let Ge=be==null?-1/0:R(Ae[be],E,Q,0),Ze=oe==null?1/0:R(Ae[oe],E,Q,0),
_t=fe-Ge,Oe=Ze-fe;_t<=Oe?_t<=V&&(W=be):Oe<=V&&(W=oe)}else W=oe==null?be:be==null?oe:$-be<=oe-$?be:oe}else K&&ft(fe-R(Ae[$],E,Q,0))>V&&(W=null);return W}}let ms=d=>{X.event=d};X.idxs=ge,X._lock=!1;let Et=X.
points;Et.show=xe(Et.show),Et.size=xe(Et.size),Et.stroke=xe(Et.stroke),Et.width=xe(Et.width),Et.fill=xe(Et.fill);let $n=s.focus=at({},e.focus||{alpha:.3},X.focus),Ws=$n.prox>=0,Hs=Ws&&Et.one,cn=[],Js=[],
Xs=[];function Za(d,g){let k=Et.show(s,g);if(k instanceof HTMLElement)return nn(k,Fm),nn(k,d.class),zn(k,-10,-10,ue,j),b.insertBefore(k,cn[g]),k}function ec(d,g){if(r==1||g>0){let k=r==1&&T[d.scale].time,
y=d.value;d.value=k?Fu(y)?Uu(Z,qu(y,G)):y||se:y||Zg,d.label=d.label||(k?qg:Xg)}if(Hs||g>0){d.width=d.width==null?1:d.width,d.paths=d.paths||d0||sg,d.fillTo=xe(d.fillTo||r0),d.pxAlign=+Pe(d.pxAlign,_),
d.pxRound=tp(d.pxAlign),d.stroke=xe(d.stroke||null),d.fill=xe(d.fill||null),d._stroke=d._fill=d._paths=d._focus=null;let k=e0(Jt(1,d.width),1),y=d.points=at({},{size:k,width:Jt(1,k*.2),stroke:d.stroke,
space:k*2,paths:h0,_stroke:null,_fill:null},d.points);y.show=xe(y.show),y.filter=xe(y.filter),y.fill=xe(y.fill),y.stroke=xe(y.stroke),y.paths=xe(y.paths),y.pxAlign=d.pxAlign}if(Re){let k=ot(d,g);Je.splice(
g,0,k[0]),Nt.splice(g,0,k[1]),ae.values.push(null)}if(ze){ge.splice(g,0,null);let k=null;Hs?g==0&&(k=Za(d,g)):g>0&&(k=Za(d,g)),cn.splice(g,0,k),Js.splice(g,0,0),Xs.splice(g,0,0)}bt("addSeries",g)}function Eh(d,g){
g=g??w.length,d=r==1?Ol(d,g,ju,Zu):Ol(d,g,{},Yu),w.splice(g,0,d),ec(w[g],g)}s.addSeries=Eh;function $h(d){if(w.splice(d,1),Re){ae.values.splice(d,1),Nt.splice(d,1);let g=Je.splice(d,1)[0];st(null,g.firstChild),
g.remove()}ze&&(ge.splice(d,1),cn.splice(d,1)[0].remove(),Js.splice(d,1),Xs.splice(d,1)),bt("delSeries",d)}s.delSeries=$h;let gs=[!1,!1,!1,!1];function Rh(d,g){if(d._show=d.show,d.show){let k=d.side%2,
y=T[d.scale];y==null&&(d.scale=k?w[1].scale:A,y=T[d.scale]);let C=y.time;d.size=xe(d.size),d.space=xe(d.space),d.rotate=xe(d.rotate),as(d.incrs)&&d.incrs.forEach($=>{!cs.has($)&&cs.set($,hp($))}),d.incrs=
xe(d.incrs||(y.distr==2?Tg:C?v==1?Pg:Eg:Cs)),d.splits=xe(d.splits||(C&&y.distr==1?ke:y.distr==3?$l:y.distr==4?jg:Gg)),d.stroke=xe(d.stroke),d.grid.stroke=xe(d.grid.stroke),d.ticks.stroke=xe(d.ticks.stroke),
d.border.stroke=xe(d.border.stroke);let P=d.values;d.values=as(P)&&!as(P[0])?xe(P):C?as(P)?Xu(Z,Ju(P,G)):Fu(P)?Lg(Z,P):P||ne:P||Ug,d.filter=xe(d.filter||(y.distr>=3&&y.log==10?Qg:y.distr==3&&y.log==2?
Yg:fp)),d.font=op(d.font),d.labelFont=op(d.labelFont),d._size=d.size(s,null,g,0),d._space=d._rotate=d._incrs=d._found=d._splits=d._values=null,d._size>0&&(gs[g]=!0,d._el=dn(Om,h))}}function xr(d,g,k,y){
let[C,P,$,F]=k,W=g%2,V=0;return W==0&&(F||P)&&(V=g==0&&!C||g==2&&!$?pt(Gu.size/3):0),W==1&&(C||$)&&(V=g==1&&!P||g==3&&!F?pt(Ku.size/2):0),V}let tc=s.padding=(e.padding||[xr,xr,xr,xr]).map(d=>xe(Pe(d,xr))),
Zn=s._padding=tc.map((d,g)=>d(s,g,gs,0)),St,dt=null,ht=null,po=r==1?w[0].idxs:null,_n=null,Sr=!1;function nc(d,g){if(t=d??[],s.data=s._data=t,r==2){St=0;for(let k=1;k<w.length;k++)St+=t[k][0].length}else{
t.length==0&&(s.data=s._data=t=[[]]),_n=t[0],St=_n.length;let k=t;if(z==2){k=t.slice();let y=k[0]=Array(St);for(let C=0;C<St;C++)y[C]=C}s._data=t=k}if(Us(!0),bt("setData"),z==2&&(zs=!0),g!==!1){let k=E;
k.auto(s,Sr)?Li():ts(A,k.min,k.max),hs=hs||X.left>=0,an=!0,Gs()}}s.setData=nc;function Li(){Sr=!0;let d,g;r==1&&(St>0?(dt=po[0]=0,ht=po[1]=St-1,d=t[0][dt],g=t[0][ht],z==2?(d=dt,g=ht):d==g&&(z==3?[d,g]=
Jo(d,d,E.log,!1):z==4?[d,g]=Fl(d,d,E.log,!1):E.time?g=d+pt(86400/v):[d,g]=zo(d,g,zl,!0))):(dt=po[0]=d=null,ht=po[1]=g=null)),ts(A,d,g)}let fo,qs,Ni,Oi,Ii,Di,Bi,Fi,zi,Gt;function sc(d,g,k,y,C,P){d??=xu,
k??=Hl,y??="butt",C??=xu,P??="round",d!=fo&&(f.strokeStyle=fo=d),C!=qs&&(f.fillStyle=qs=C),g!=Ni&&(f.lineWidth=Ni=g),P!=Ii&&(f.lineJoin=Ii=P),y!=Di&&(f.lineCap=Di=y),k!=Oi&&f.setLineDash(Oi=k)}function rc(d,g,k,y){
g!=qs&&(f.fillStyle=qs=g),d!=Bi&&(f.font=Bi=d),k!=Fi&&(f.textAlign=Fi=k),y!=zi&&(f.textBaseline=zi=y)}function Wi(d,g,k,y,C=0){if(y.length>0&&d.auto(s,Sr)&&(g==null||g.min==null)){let P=Pe(dt,0),$=Pe(
ht,y.length-1),F=k.min==null?Qm(y,P,$,C,d.distr==3):[k.min,k.max];d.min=Cn(d.min,k.min=F[0]),d.max=Jt(d.max,k.max=F[1])}}let oc={min:null,max:null};function Lh(){for(let y in T){let C=T[y];B[y]==null&&
(C.min==null||B[A]!=null&&C.auto(s,Sr))&&(B[y]=oc)}for(let y in T){let C=T[y];B[y]==null&&C.from!=null&&B[C.from]!=null&&(B[y]=oc)}B[A]!=null&&Us(!0);let d={};for(let y in B){let C=B[y];if(C!=null){let P=d[y]=
fr(T[y],ig);if(C.min!=null)at(P,C);else if(y!=A||r==2)if(St==0&&P.from==null){let $=P.range(s,null,null,y);P.min=$[0],P.max=$[1]}else P.min=De,P.max=-De}}if(St>0){w.forEach((y,C)=>{if(r==1){let P=y.scale,
$=B[P];if($==null)return;let F=d[P];if(C==0){let W=F.range(s,F.min,F.max,P);F.min=W[0],F.max=W[1],dt=Tn(F.min,t[0]),ht=Tn(F.max,t[0]),ht-dt>1&&(t[0][dt]<F.min&&dt++,t[0][ht]>F.max&&ht--),y.min=_n[dt],
y.max=_n[ht]}else y.show&&y.auto&&Wi(F,$,y,t[C],y.sorted);y.idxs[0]=dt,y.idxs[1]=ht}else if(C>0&&y.show&&y.auto){let[P,$]=y.facets,F=P.scale,W=$.scale,[V,K]=t[C],Q=d[F],fe=d[W];Q!=null&&Wi(Q,B[F],P,V,
P.sorted),fe!=null&&Wi(fe,B[W],$,K,$.sorted),y.min=$.min,y.max=$.max}});for(let y in d){let C=d[y],P=B[y];if(C.from==null&&(P==null||P.min==null)){let $=C.range(s,C.min==De?null:C.min,C.max==-De?null:
C.max,y);C.min=$[0],C.max=$[1]}}}for(let y in d){let C=d[y];if(C.from!=null){let P=d[C.from];if(P.min==null)C.min=C.max=null;else{let $=C.range(s,P.min,P.max,y);C.min=$[0],C.max=$[1]}}}let g={},k=!1;for(let y in d){
let C=d[y],P=T[y];if(P.min!=C.min||P.max!=C.max){P.min=C.min,P.max=C.max;let $=P.distr;P._min=$==3?Vn(P.min):$==4?xl(P.min,P.asinh):$==100?P.fwd(P.min):P.min,P._max=$==3?Vn(P.max):$==4?xl(P.max,P.asinh):
$==100?P.fwd(P.max):P.max,g[y]=k=!0}}if(k){w.forEach((y,C)=>{r==2?C>0&&g.y&&(y._paths=null):g[y.scale]&&(y._paths=null)});for(let y in g)zs=!0,bt("setScale",y);ze&&X.left>=0&&(hs=an=!0)}for(let y in B)
B[y]=null}function Nh(d){let g=El(dt-1,0,St-1),k=El(ht+1,0,St-1);for(;d[g]==null&&g>0;)g--;for(;d[k]==null&&k<St-1;)k++;return[g,k]}function Oh(){if(St>0){let d=w.some(g=>g._focus)&&Gt!=$n.alpha;d&&(f.
globalAlpha=Gt=$n.alpha),w.forEach((g,k)=>{if(k>0&&g.show&&(ic(k,!1),ic(k,!0),g._paths==null)){let y=Gt;Gt!=g.alpha&&(f.globalAlpha=Gt=g.alpha);let C=r==2?[0,t[k][0].length-1]:Nh(t[k]);g._paths=g.paths(
s,k,C[0],C[1]),Gt!=y&&(f.globalAlpha=Gt=y)}}),w.forEach((g,k)=>{if(k>0&&g.show){let y=Gt;Gt!=g.alpha&&(f.globalAlpha=Gt=g.alpha),g._paths!=null&&lc(k,!1);{let C=g._paths!=null?g._paths.gaps:null,P=g.points.
show(s,k,dt,ht,C),$=g.points.filter(s,k,P,C);(P||$)&&(g.points._paths=g.points.paths(s,k,dt,ht,$),lc(k,!0))}Gt!=y&&(f.globalAlpha=Gt=y),bt("drawSeries",k)}}),d&&(f.globalAlpha=Gt=1)}}function ic(d,g){
let k=g?w[d].points:w[d];k._stroke=k.stroke(s,d),k._fill=k.fill(s,d)}function lc(d,g){let k=g?w[d].points:w[d],{stroke:y,fill:C,clip:P,flags:$,_stroke:F=k._stroke,_fill:W=k._fill,_width:V=k.width}=k._paths;
V=Be(V*$e,3);let K=null,Q=V%2/2;g&&W==null&&(W=V>0?"#fff":F);let fe=k.pxAlign==1&&Q>0;if(fe&&f.translate(Q,Q),!g){let Ae=Vt-V/2,Te=ln-V/2,be=Ut+V,oe=bn+V;K=new Path2D,K.rect(Ae,Te,be,oe)}g?Hi(F,V,k.dash,
k.cap,W,y,C,$,P):Ih(d,F,V,k.dash,k.cap,W,y,C,$,K,P),fe&&f.translate(-Q,-Q)}function Ih(d,g,k,y,C,P,$,F,W,V,K){let Q=!1;W!=0&&M.forEach((fe,Ae)=>{if(fe.series[0]==d){let Te=w[fe.series[1]],be=t[fe.series[1]],
oe=(Te._paths||Wr).band;as(oe)&&(oe=fe.dir==1?oe[0]:oe[1]);let te,Ge=null;Te.show&&oe&&Zm(be,dt,ht)?(Ge=fe.fill(s,Ae)||P,te=Te._paths.clip):oe=null,Hi(g,k,y,C,Ge,$,F,W,V,K,te,oe),Q=!0}}),Q||Hi(g,k,y,C,
P,$,F,W,V,K)}let ac=dr|Ll;function Hi(d,g,k,y,C,P,$,F,W,V,K,Q){sc(d,g,k,y,C),(W||V||Q)&&(f.save(),W&&f.clip(W),V&&f.clip(V)),Q?(F&ac)==ac?(f.clip(Q),K&&f.clip(K),mo(C,$),ho(d,P,g)):F&Ll?(mo(C,$),f.clip(
Q),ho(d,P,g)):F&dr&&(f.save(),f.clip(Q),K&&f.clip(K),mo(C,$),f.restore(),ho(d,P,g)):(mo(C,$),ho(d,P,g)),(W||V||Q)&&f.restore()}function ho(d,g,k){k>0&&(g instanceof Map?g.forEach((y,C)=>{f.strokeStyle=
fo=C,f.stroke(y)}):g!=null&&d&&f.stroke(g))}function mo(d,g){g instanceof Map?g.forEach((k,y)=>{f.fillStyle=qs=y,f.fill(k)}):g!=null&&d&&f.fill(g)}function Dh(d,g,k,y){let C=S[d],P;if(y<=0)P=[0,0];else{
let $=C._space=C.space(s,d,g,k,y),F=C._incrs=C.incrs(s,d,g,k,y,$);P=w0(g,k,F,y,$)}return C._found=P}function Ji(d,g,k,y,C,P,$,F,W,V){let K=$%2/2;_==1&&f.translate(K,K),sc(F,$,W,V,F),f.beginPath();let Q,
fe,Ae,Te,be=C+(y==0||y==3?-P:P);k==0?(fe=C,Te=be):(Q=C,Ae=be);for(let oe=0;oe<d.length;oe++)g[oe]!=null&&(k==0?Q=Ae=d[oe]:fe=Te=d[oe],f.moveTo(Q,fe),f.lineTo(Ae,Te));f.stroke(),_==1&&f.translate(-K,-K)}
function Bh(d){let g=!0;return S.forEach((k,y)=>{if(!k.show)return;let C=T[k.scale];if(C.min==null){k._show&&(g=!1,k._show=!1,Us(!1));return}else k._show||(g=!1,k._show=!0,Us(!1));let P=k.side,$=P%2,{
min:F,max:W}=C,[V,K]=Dh(y,F,W,$==0?ue:j);if(K==0)return;let Q=C.distr==2,fe=k._splits=k.splits(s,y,F,W,V,K,Q),Ae=C.distr==2?fe.map(te=>_n[te]):fe,Te=C.distr==2?_n[fe[1]]-_n[fe[0]]:V,be=k._values=k.values(
s,k.filter(s,Ae,y,K,Te),y,K,Te);k._rotate=P==2?k.rotate(s,be,y,K):0;let oe=k._size;k._size=hn(k.size(s,be,y,d)),oe!=null&&k._size!=oe&&(g=!1)}),g}function Fh(d){let g=!0;return tc.forEach((k,y)=>{let C=k(
s,y,gs,d);C!=Zn[y]&&(g=!1),Zn[y]=C}),g}function zh(){for(let d=0;d<S.length;d++){let g=S[d];if(!g.show||!g._show)continue;let k=g.side,y=k%2,C,P,$=g.stroke(s,d),F=k==0||k==3?-1:1,[W,V]=g._found;if(g.label!=
null){let Ft=g.labelGap*F,Yt=pt((g._lpos+Ft)*$e);rc(g.labelFont[0],$,"center",k==2?"top":yu),f.save(),y==1?(C=P=0,f.translate(Yt,pt(ln+bn/2)),f.rotate((k==3?-Bo:Bo)/2)):(C=pt(Vt+Ut/2),P=Yt);let ks=up(
g.label)?g.label(s,d,W,V):g.label;f.fillText(ks,C,P),f.restore()}if(V==0)continue;let K=T[g.scale],Q=y==0?Ut:bn,fe=y==0?Vt:ln,Ae=g._splits,Te=K.distr==2?Ae.map(Ft=>_n[Ft]):Ae,be=K.distr==2?_n[Ae[1]]-_n[Ae[0]]:
W,oe=g.ticks,te=g.border,Ge=oe.show?oe.size:0,Ze=pt(Ge*$e),_t=pt((g.alignTo==2?g._size-Ge-g.gap:g.gap)*$e),Oe=g._rotate*-Bo/180,et=x(g._pos*$e),Kt=(Ze+_t)*F,Bt=et+Kt;P=y==0?Bt:0,C=y==1?Bt:0;let un=g.font[0],
kn=g.align==1?lr:g.align==2?kl:Oe>0?lr:Oe<0?kl:y==0?"center":k==3?kl:lr,Nn=Oe||y==1?"middle":k==2?"top":yu;rc(un,$,kn,Nn);let Qt=g.font[1]*g.lineGap,pn=Ae.map(Ft=>x(l(Ft,K,Q,fe))),wn=g._values;for(let Ft=0;Ft<
wn.length;Ft++){let Yt=wn[Ft];if(Yt!=null){y==0?C=pn[Ft]:P=pn[Ft],Yt=""+Yt;let ks=Yt.indexOf(`
`)==-1?[Yt]:Yt.split(/\n/gm);for(let zt=0;zt<ks.length;zt++){let Pc=ks[zt];Oe?(f.save(),f.translate(C,P+zt*Qt),f.rotate(Oe),f.fillText(Pc,0,0),f.restore()):f.fillText(Pc,C,P+zt*Qt)}}}oe.show&&Ji(pn,oe.
filter(s,Te,d,V,be),y,k,et,Ze,Be(oe.width*$e,3),oe.stroke(s,d),oe.dash,oe.cap);let On=g.grid;On.show&&Ji(pn,On.filter(s,Te,d,V,be),y,y==0?2:1,y==0?ln:Vt,y==0?bn:Ut,Be(On.width*$e,3),On.stroke(s,d),On.
dash,On.cap),te.show&&Ji([et],[1],y==0?1:0,y==0?1:2,y==1?ln:Vt,y==1?bn:Ut,Be(te.width*$e,3),te.stroke(s,d),te.dash,te.cap)}bt("drawAxes")}function Us(d){w.forEach((g,k)=>{k>0&&(g._paths=null,d&&(r==1?
(g.min=null,g.max=null):g.facets.forEach(y=>{y.min=null,y.max=null})))})}let go=!1,Xi=!1,vr=[];function Wh(){Xi=!1;for(let d=0;d<vr.length;d++)bt(...vr[d]);vr.length=0}function Gs(){go||(dg(cc),go=!0)}
function Hh(d,g=!1){go=!0,Xi=g,d(s),cc(),g&&vr.length>0&&queueMicrotask(Wh)}s.batch=Hh;function cc(){if($i&&(Lh(),$i=!1),zs&&(Ch(),zs=!1),co){if(je(m,lr,me),je(m,"top",Ye),je(m,Dr,ue),je(m,Br,j),je(b,
lr,me),je(b,"top",Ye),je(b,Dr,ue),je(b,Br,j),je(h,Dr,it),je(h,Br,An),p.width=pt(it*$e),p.height=pt(An*$e),S.forEach(({_el:d,_show:g,_size:k,_pos:y,side:C})=>{if(d!=null)if(g){let P=C===3||C===0?k:0,$=C%
2==1;je(d,$?"left":"top",y-P),je(d,$?"width":"height",k),je(d,$?"top":"left",$?Ye:me),je(d,$?"height":"width",$?j:ue),Al(d,Ps)}else nn(d,Ps)}),fo=qs=Ni=Ii=Di=Bi=Fi=zi=Oi=null,Gt=1,Pr(!0),me!=Jn||Ye!=Mn||
ue!=En||j!=ds){Us(!1);let d=ue/En,g=j/ds;if(ze&&!hs&&X.left>=0){X.left*=d,X.top*=g,js&&zn(js,pt(X.left),0,ue,j),Vs&&zn(Vs,0,pt(X.top),ue,j);for(let k=0;k<cn.length;k++){let y=cn[k];y!=null&&(Js[k]*=d,
Xs[k]*=g,zn(y,hn(Js[k]),hn(Xs[k]),ue,j))}}if(Ue.show&&!uo&&Ue.left>=0&&Ue.width>0){Ue.left*=d,Ue.width*=d,Ue.top*=g,Ue.height*=g;for(let k in Ki)je(Ys,k,Ue[k])}Jn=me,Mn=Ye,En=ue,ds=j}bt("setSize"),co=
!1}it>0&&An>0&&(f.clearRect(0,0,p.width,p.height),bt("drawClear"),L.forEach(d=>d()),bt("draw")),Ue.show&&uo&&(bo(Ue),uo=!1),ze&&hs&&(_s(null,!0,!1),hs=!1),ae.show&&ae.live&&an&&(ji(),an=!1),c||(c=!0,s.
status=1,bt("ready")),Sr=!1,go=!1}s.redraw=(d,g)=>{zs=g||!1,d!==!1?ts(A,E.min,E.max):Gs()};function qi(d,g){let k=T[d];if(k.from==null){if(St==0){let y=k.range(s,g.min,g.max,d);g.min=y[0],g.max=y[1]}if(g.
min>g.max){let y=g.min;g.min=g.max,g.max=y}if(St>1&&g.min!=null&&g.max!=null&&g.max-g.min<1e-16)return;d==A&&k.distr==2&&St>0&&(g.min=Tn(g.min,t[0]),g.max=Tn(g.max,t[0]),g.min==g.max&&g.max++),B[d]=g,
$i=!0,Gs()}}s.setScale=qi;let Ui,Gi,js,Vs,uc,pc,Ks,Qs,fc,dc,qe,Ve,es=!1,vt=X.drag,mt=vt.x,gt=vt.y;ze&&(X.x&&(Ui=dn(Dm,b)),X.y&&(Gi=dn(Bm,b)),E.ori==0?(js=Ui,Vs=Gi):(js=Gi,Vs=Ui),qe=X.left,Ve=X.top);let Ue=s.
select=at({show:!0,over:!0,left:0,width:0,top:0,height:0},e.select),Ys=Ue.show?dn(Im,Ue.over?b:m):null;function bo(d,g){if(Ue.show){for(let k in d)Ue[k]=d[k],k in Ki&&je(Ys,k,d[k]);g!==!1&&bt("setSele\
ct")}}s.setSelect=bo;function Jh(d){if(w[d].show)Re&&Al(Je[d],Ps);else if(Re&&nn(Je[d],Ps),ze){let k=Hs?cn[0]:cn[d];k!=null&&zn(k,-10,-10,ue,j)}}function ts(d,g,k){qi(d,{min:g,max:k})}function Rn(d,g,k,y){
g.focus!=null&&jh(d),g.show!=null&&w.forEach((C,P)=>{P>0&&(d==P||d==null)&&(C.show=g.show,Jh(P),r==2?(ts(C.facets[0].scale,null,null),ts(C.facets[1].scale,null,null)):ts(C.scale,null,null),Gs())}),k!==
!1&&bt("setSeries",d,g),y&&Ar("setSeries",s,d,g)}s.setSeries=Rn;function Xh(d,g){at(M[d],g)}function qh(d,g){d.fill=xe(d.fill||null),d.dir=Pe(d.dir,-1),g=g??M.length,M.splice(g,0,d)}function Uh(d){d==
null?M.length=0:M.splice(d,1)}s.addBand=qh,s.setBand=Xh,s.delBand=Uh;function Gh(d,g){w[d].alpha=g,ze&&cn[d]!=null&&(cn[d].style.opacity=g),Re&&Je[d]&&(Je[d].style.opacity=g)}let Xn,ns,bs,Zs={focus:!0};
function jh(d){if(d!=bs){let g=d==null,k=$n.alpha!=1;w.forEach((y,C)=>{if(r==1||C>0){let P=g||C==0||C==d;y._focus=g?null:P,k&&Gh(C,P?1:$n.alpha)}}),bs=d,k&&Gs()}}Re&&Ws&&He(Tu,ce,d=>{X._lock||(ms(d),bs!=
null&&Rn(null,Zs,!0,lt.setSeries))});function Ln(d,g,k){let y=T[g];k&&(d=d/$e-(y.ori==1?Ye:me));let C=ue;y.ori==1&&(C=j,d=C-d),y.dir==-1&&(d=C-d);let P=y._min,$=y._max,F=d/C,W=P+($-P)*F,V=y.distr;return V==
3?ur(10,W):V==4?tg(W,y.asinh):V==100?y.bwd(W):W}function Vh(d,g){let k=Ln(d,A,g);return Tn(k,t[0],dt,ht)}s.valToIdx=d=>Tn(d,t[0]),s.posToIdx=Vh,s.posToVal=Ln,s.valToPos=(d,g,k)=>T[g].ori==0?o(d,T[g],k?
Ut:ue,k?Vt:0):i(d,T[g],k?bn:j,k?ln:0),s.setCursor=(d,g,k)=>{qe=d.left,Ve=d.top,_s(null,g,k)};function hc(d,g){je(Ys,lr,Ue.left=d),je(Ys,Dr,Ue.width=g)}function mc(d,g){je(Ys,"top",Ue.top=d),je(Ys,Br,Ue.
height=g)}let Tr=E.ori==0?hc:mc,Cr=E.ori==1?hc:mc;function Kh(){if(Re&&ae.live)for(let d=r==2?1:0;d<w.length;d++){if(d==0&&We)continue;let g=ae.values[d],k=0;for(let y in g)Nt[d][k++].firstChild.nodeValue=
g[y]}}function ji(d,g){if(d!=null&&(d.idxs?d.idxs.forEach((k,y)=>{ge[y]=k}):og(d.idx)||ge.fill(d.idx),ae.idx=ge[0]),Re&&ae.live){for(let k=0;k<w.length;k++)(k>0||r==1&&!We)&&Qh(k,ge[k]);Kh()}an=!1,g!==
!1&&bt("setLegend")}s.setLegend=ji;function Qh(d,g){let k=w[d],y=d==0&&z==2?_n:t[d],C;We?C=k.values(s,d,g)??rt:(C=k.value(s,g==null?null:y[g],d,g),C=C==null?rt:{_:C}),ae.values[d]=C}function _s(d,g,k){
fc=qe,dc=Ve,[qe,Ve]=X.move(s,qe,Ve),X.left=qe,X.top=Ve,ze&&(js&&zn(js,pt(qe),0,ue,j),Vs&&zn(Vs,0,pt(Ve),ue,j));let y,C=dt>ht;Xn=De,ns=null;let P=E.ori==0?ue:j,$=E.ori==1?ue:j;if(qe<0||St==0||C){y=X.idx=
null;for(let F=0;F<w.length;F++){let W=cn[F];W!=null&&zn(W,-10,-10,ue,j)}Ws&&Rn(null,Zs,!0,d==null&&lt.setSeries),ae.live&&(ge.fill(y),an=!0)}else{let F,W,V;r==1&&(F=E.ori==0?qe:Ve,W=Ln(F,A),y=X.idx=Tn(
W,t[0],dt,ht),V=R(t[0][y],E,P,0));let K=-10,Q=-10,fe=0,Ae=0,Te=!0,be="",oe="";for(let te=r==2?1:0;te<w.length;te++){let Ge=w[te],Ze=ge[te],_t=Ze==null?null:r==1?t[te][Ze]:t[te][1][Ze],Oe=X.dataIdx(s,te,
y,W),et=Oe==null?null:r==1?t[te][Oe]:t[te][1][Oe];if(an=an||et!=_t||Oe!=Ze,ge[te]=Oe,te>0&&Ge.show){let Kt=Oe==null?-10:Oe==y?V:R(r==1?t[0][Oe]:t[te][0][Oe],E,P,0),Bt=et==null?-10:D(et,r==1?T[Ge.scale]:
T[Ge.facets[1].scale],$,0);if(Ws&&et!=null){let un=E.ori==1?qe:Ve,kn=ft($n.dist(s,te,Oe,Bt,un));if(kn<Xn){let Nn=$n.bias;if(Nn!=0){let Qt=Ln(un,Ge.scale),pn=et>=0?1:-1,wn=Qt>=0?1:-1;wn==pn&&(wn==1?Nn==
1?et>=Qt:et<=Qt:Nn==1?et<=Qt:et>=Qt)&&(Xn=kn,ns=te)}else Xn=kn,ns=te}}if(an||Hs){let un,kn;E.ori==0?(un=Kt,kn=Bt):(un=Bt,kn=Kt);let Nn,Qt,pn,wn,On,Ft,Yt=!0,ks=Et.bbox;if(ks!=null){Yt=!1;let zt=ks(s,te);
pn=zt.left,wn=zt.top,Nn=zt.width,Qt=zt.height}else pn=un,wn=kn,Nn=Qt=Et.size(s,te);if(Ft=Et.fill(s,te),On=Et.stroke(s,te),Hs)te==ns&&Xn<=$n.prox&&(K=pn,Q=wn,fe=Nn,Ae=Qt,Te=Yt,be=Ft,oe=On);else{let zt=cn[te];
zt!=null&&(Js[te]=pn,Xs[te]=wn,Ru(zt,Nn,Qt,Yt),Eu(zt,Ft,On),zn(zt,hn(pn),hn(wn),ue,j))}}}}if(Hs){let te=$n.prox,Ge=bs==null?Xn<=te:Xn>te||ns!=bs;if(an||Ge){let Ze=cn[0];Ze!=null&&(Js[0]=K,Xs[0]=Q,Ru(Ze,
fe,Ae,Te),Eu(Ze,be,oe),zn(Ze,hn(K),hn(Q),ue,j))}}}if(Ue.show&&es)if(d!=null){let[F,W]=lt.scales,[V,K]=lt.match,[Q,fe]=d.cursor.sync.scales,Ae=d.cursor.drag;if(mt=Ae._x,gt=Ae._y,mt||gt){let{left:Te,top:be,
width:oe,height:te}=d.select,Ge=d.scales[Q].ori,Ze=d.posToVal,_t,Oe,et,Kt,Bt,un=F!=null&&V(F,Q),kn=W!=null&&K(W,fe);un&&mt?(Ge==0?(_t=Te,Oe=oe):(_t=be,Oe=te),et=T[F],Kt=R(Ze(_t,Q),et,P,0),Bt=R(Ze(_t+Oe,
Q),et,P,0),Tr(Cn(Kt,Bt),ft(Bt-Kt))):Tr(0,P),kn&&gt?(Ge==1?(_t=Te,Oe=oe):(_t=be,Oe=te),et=T[W],Kt=D(Ze(_t,fe),et,$,0),Bt=D(Ze(_t+Oe,fe),et,$,0),Cr(Cn(Kt,Bt),ft(Bt-Kt))):Cr(0,$)}else Qi()}else{let F=ft(
fc-uc),W=ft(dc-pc);if(E.ori==1){let fe=F;F=W,W=fe}mt=vt.x&&F>=vt.dist,gt=vt.y&&W>=vt.dist;let V=vt.uni;V!=null?mt&&gt&&(mt=F>=V,gt=W>=V,!mt&&!gt&&(W>F?gt=!0:mt=!0)):vt.x&&vt.y&&(mt||gt)&&(mt=gt=!0);let K,
Q;mt&&(E.ori==0?(K=Ks,Q=qe):(K=Qs,Q=Ve),Tr(Cn(K,Q),ft(Q-K)),gt||Cr(0,$)),gt&&(E.ori==1?(K=Ks,Q=qe):(K=Qs,Q=Ve),Cr(Cn(K,Q),ft(Q-K)),mt||Tr(0,P)),!mt&&!gt&&(Tr(0,0),Cr(0,0))}if(vt._x=mt,vt._y=gt,d==null){
if(k){if(Cc!=null){let[F,W]=lt.scales;lt.values[0]=F!=null?Ln(E.ori==0?qe:Ve,F):null,lt.values[1]=W!=null?Ln(E.ori==1?qe:Ve,W):null}Ar(wl,s,qe,Ve,ue,j,y)}if(Ws){let F=k&&lt.setSeries,W=$n.prox;bs==null?
Xn<=W&&Rn(ns,Zs,!0,F):Xn>W?Rn(null,Zs,!0,F):ns!=bs&&Rn(ns,Zs,!0,F)}}an&&(ae.idx=y,ji()),g!==!1&&bt("setCursor")}let ss=null;Object.defineProperty(s,"rect",{get(){return ss==null&&Pr(!1),ss}});function Pr(d=!1){
d?ss=null:(ss=b.getBoundingClientRect(),bt("syncRect",ss))}function gc(d,g,k,y,C,P,$){X._lock||es&&d!=null&&d.movementX==0&&d.movementY==0||(Vi(d,g,k,y,C,P,$,!1,d!=null),d!=null?_s(null,!0,!0):_s(g,!0,
!1))}function Vi(d,g,k,y,C,P,$,F,W){if(ss==null&&Pr(!1),ms(d),d!=null)k=d.clientX-ss.left,y=d.clientY-ss.top;else{if(k<0||y<0){qe=-10,Ve=-10;return}let[V,K]=lt.scales,Q=g.cursor.sync,[fe,Ae]=Q.values,
[Te,be]=Q.scales,[oe,te]=lt.match,Ge=g.axes[0].side%2==1,Ze=E.ori==0?ue:j,_t=E.ori==1?ue:j,Oe=Ge?P:C,et=Ge?C:P,Kt=Ge?y:k,Bt=Ge?k:y;if(Te!=null?k=oe(V,Te)?l(fe,T[V],Ze,0):-10:k=Ze*(Kt/Oe),be!=null?y=te(
K,be)?l(Ae,T[K],_t,0):-10:y=_t*(Bt/et),E.ori==1){let un=k;k=y,y=un}}W&&(g==null||g.cursor.event.type==wl)&&((k<=1||k>=ue-1)&&(k=Ts(k,ue)),(y<=1||y>=j-1)&&(y=Ts(y,j))),F?(uc=k,pc=y,[Ks,Qs]=X.move(s,k,y)):
(qe=k,Ve=y)}let Ki={width:0,height:0,left:0,top:0};function Qi(){bo(Ki,!1)}let bc,_c,kc,wc;function yc(d,g,k,y,C,P,$){es=!0,mt=gt=vt._x=vt._y=!1,Vi(d,g,k,y,C,P,$,!0,!1),d!=null&&(He(yl,Cl,xc,!1),Ar(Su,
s,Ks,Qs,ue,j,null));let{left:F,top:W,width:V,height:K}=Ue;bc=F,_c=W,kc=V,wc=K}function xc(d,g,k,y,C,P,$){es=vt._x=vt._y=!1,Vi(d,g,k,y,C,P,$,!1,!0);let{left:F,top:W,width:V,height:K}=Ue,Q=V>0||K>0,fe=bc!=
F||_c!=W||kc!=V||wc!=K;if(Q&&fe&&bo(Ue),vt.setScale&&Q&&fe){let Ae=F,Te=V,be=W,oe=K;if(E.ori==1&&(Ae=W,Te=K,be=F,oe=V),mt&&ts(A,Ln(Ae,A),Ln(Ae+Te,A)),gt)for(let te in T){let Ge=T[te];te!=A&&Ge.from==null&&
Ge.min!=De&&ts(te,Ln(be+oe,te),Ln(be,te))}Qi()}else X.lock&&(X._lock=!X._lock,_s(g,!0,d!=null));d!=null&&(st(yl,Cl),Ar(yl,s,qe,Ve,ue,j,null))}function Yh(d,g,k,y,C,P,$){if(X._lock)return;ms(d);let F=es;
if(es){let W=!0,V=!0,K=10,Q,fe;E.ori==0?(Q=mt,fe=gt):(Q=gt,fe=mt),Q&&fe&&(W=qe<=K||qe>=ue-K,V=Ve<=K||Ve>=j-K),Q&&W&&(qe=qe<Ks?0:ue),fe&&V&&(Ve=Ve<Qs?0:j),_s(null,!0,!0),es=!1}qe=-10,Ve=-10,ge.fill(null),
_s(null,!0,!0),F&&(es=F)}function Sc(d,g,k,y,C,P,$){X._lock||(ms(d),Li(),Qi(),d!=null&&Ar(Cu,s,qe,Ve,ue,j,null))}function vc(){S.forEach(y0),Ri(s.width,s.height,!0)}As(Fo,cr,vc);let er={};er.mousedown=
yc,er.mousemove=gc,er.mouseup=xc,er.dblclick=Sc,er.setSeries=(d,g,k,y)=>{let C=lt.match[2];k=C(s,g,k),k!=-1&&Rn(k,y,!0,!1)},ze&&(He(Su,b,yc),He(wl,b,gc),He(vu,b,d=>{ms(d),Pr(!1)}),He(Tu,b,Yh),He(Cu,b,
Sc),Nl.add(s),s.syncRect=Pr);let _o=s.hooks=e.hooks||{};function bt(d,g,k){Xi?vr.push([d,g,k]):d in _o&&_o[d].forEach(y=>{y.call(null,s,g,k)})}(e.plugins||[]).forEach(d=>{for(let g in d.hooks)_o[g]=(_o[g]||
[]).concat(d.hooks[g])});let Tc=(d,g,k)=>k,lt=at({key:null,setSeries:!1,filters:{pub:Du,sub:Du},scales:[A,w[1]?w[1].scale:null],match:[Bu,Bu,Tc],values:[null,null]},X.sync);lt.match.length==2&&lt.match.
push(Tc),X.sync=lt;let Cc=lt.key,Yi=Np(Cc);function Ar(d,g,k,y,C,P,$){lt.filters.pub(d,g,k,y,C,P,$)&&Yi.pub(d,g,k,y,C,P,$)}Yi.sub(s);function Zh(d,g,k,y,C,P,$){lt.filters.sub(d,g,k,y,C,P,$)&&er[d](null,
g,k,y,C,P,$)}s.pub=Zh;function em(){Yi.unsub(s),Nl.delete(s),Dt.clear(),Ml(Fo,cr,vc),u.remove(),ce?.remove(),bt("destroy")}s.destroy=em;function Zi(){bt("init",e,t),nc(t||e.data,!1),B[A]?qi(A,B[A]):Li(),
uo=Ue.show&&(Ue.width>0||Ue.height>0),hs=an=!0,Ri(e.width,e.height)}return w.forEach(ec),S.forEach(Rh),n?n instanceof HTMLElement?(n.appendChild(u),Zi()):n(s,Zi):Zi(),s}Pt.assign=at;Pt.fmtNum=Wl;Pt.rangeNum=
zo;Pt.rangeLog=Jo;Pt.rangeAsinh=Fl;Pt.orient=Es;Pt.pxRatio=$e;Pt.join=fg;Pt.fmtDate=Jl,Pt.tzDate=Sg;Pt.sync=Np;{Pt.addGap=o0,Pt.clipGaps=Uo;let e=Pt.paths={points:zp};e.linear=Hp,e.stepped=a0,e.bars=c0,
e.spline=p0}var x0=[1,2,5,10,15,30],S0=[1,2,5,10,15,30,60,120,180,360,720,1440,2880,4320,10080],Jr=e=>getComputedStyle(document.documentElement).getPropertyValue(`--${e}`);function v0(e){let t=new Date(1e3*e),n=t.
toLocaleTimeString("en-GB",{timeStyle:e%60?"medium":"short"});return n==="00:00"?t.toLocaleDateString("en-GB",{day:"numeric",month:"short"}):n}function $s({title:e,times:t,series:n,format:s,isMeasured:r,
dragged:o}){let[i,l]=rr(),c=Ht(void 0),[u,p]=q(null),f=[t,...n.map(({values:b})=>b)];Tt(()=>{if(!i.current||l===0)return;let b={stroke:()=>Jr("muted"),font:`11px ${Jr("font")}`,ticks:{show:!1}},_=new Pt(
{width:l,height:i.current.clientHeight,legend:{show:!1},padding:[14,18,0,0],cursor:{y:!1,drag:{x:!!o,setScale:!1,dist:5},points:o?{}:{show:!1}},scales:{x:{range:(x,v,w)=>[Math.min(v,w-(o?2:60)),w]},y:r?
{}:{range:(x,v,w)=>[0,Math.max(4,w*1.15)]}},axes:[{...b,size:22,space:60,incrs:[...o?x0:[],...S0.map(x=>60*x)],grid:{show:!1},values:(x,v)=>v.map(v0)},{...b,size:r?52:40,space:r?20:28,grid:{stroke:()=>Jr(
"line"),width:1},values:(x,v)=>v.map(s)}],series:[{},...n.map(({colour:x},v)=>({stroke:({data:w})=>Jr(Array.from(w[v+1]??[]).some(Boolean)?x:"muted"),fill:()=>`color-mix(in srgb, ${Jr(x)} ${r?0:10}%, \
transparent)`,width:1.75,spanGaps:!0,points:{show:!1}}))],hooks:{setCursor:[({cursor:x})=>p(x.idx??null)],setSelect:[({select:{left:x,width:v}})=>v>0&&o?.(_.posToVal(x,"x"),_.posToVal(x+v,"x"))]}},f,i.
current);return c.current=_,()=>_.destroy()},[l]),Tt(()=>c.current?.setData(f),[t,n]);let h=({values:b})=>{let _=u===null?b.findLast(x=>x!==null):b[u];return _==null?"\u2013":s(_)},m=n.map(({name:b,values:_})=>`${b||
e} at most ${s(_.some(x=>x!==null)?Math.max(..._.filter(x=>x!==null)):0)}`);return a("figure",{class:o?"chart large":"chart",children:[a("figcaption",{children:[a("h3",{children:e}),n.map(b=>a("span",
{class:`key ${b.values.some(Boolean)?b.colour:"plain"}`,children:[a("b",{children:h(b)})," ",b.name]},b.name)),o&&a("time",{children:en(1e3*(t.at(u??-1)??0))})]}),a("div",{ref:i,role:"img","aria-label":m.
join(", ")})]})}var Xr=10,T0=3600,Wn=new Map;async function C0(){let e=()=>[...Wn.values()].map(r=>r.at(-1)?.[0]??0),t=Wn.size>0?Math.min(...e()):0,{nodes:n}=await ie("GET",`history?scope=cluster&after=${t}`);for(let[
r,o]of Object.entries(n)){let i=Wn.get(r)?.filter(([l])=>l<(o[0]?.[0]??1/0))??[];Wn.set(r,[...i,...o])}let s=Math.max(...e())-T0;for(let[r,o]of Wn){let i=o.filter(([l])=>l>s);i.length>0?Wn.set(r,i):Wn.
delete(r)}return Wn}function Ko({node:e}){wt("history",()=>1e3*Xr-(Date.now()-500)%(1e3*Xr),C0);let t=e?Wn.get(e)??[]:[...Wn.values()].flat(),n=[...Map.groupBy(t,([i])=>i)].sort(([i],[l])=>i-l),s=n.map(
([i])=>i),r=(i,l=1)=>n.map(([,c])=>tt(c.map(u=>u[i]))/l),o=Nr(Gn(he().overview.nodes.filter(({name:i})=>!e||i===e))).total;return a(ee,{title:"The last hour",children:s.length<2?a(J,{children:"The cur\
ves begin within 20 seconds."}):a("div",{class:"charts",children:[a($s,{title:"Messages a second",times:s,format:Zt,series:[{name:"in",colour:"accent",values:r(1,Xr)},{name:"out",colour:"second",values:r(
2,Xr)}]}),a($s,{title:"Clients",times:s,format:Zt,series:[{name:"connected",colour:"accent",values:r(5)}]}),a($s,{title:"Backlogs",times:[...s,(s.at(-1)??0)+Xr/2],format:Zt,series:[{name:"waiting",colour:"\
second",values:[...r(6),o]}]}),a($s,{title:"Losses in 10 s",times:s,format:Zt,series:[{name:"dropped",colour:"warn",values:r(3)},{name:"lost",colour:"bad",values:r(4)}]})]})})}var Up={converged:"good","catching up":"warn",partitioned:"bad"},Kl=12,Ql=6;function Gp(){let{overview:e,isCurrent:t}=he(),{state:n}=e.convergence;return a("span",{class:`cluster-state ${t?Up[n]:"plai\
n"}`,children:t?n:"unknown"})}var jp=({seconds:e})=>Ee(Math.max(1e3,1e3*e));function Vp(){let{overview:e,isCurrent:t}=he(),{convergence:n}=e,s=n.recent.map(({cause:r,ended_ms:o,seconds:i,partitioned_seconds:l})=>[
a("time",{children:pl(o)}),r==="heal"?`the heal of a partition of ${fl(l)}`:`a ${r}`,fl(i)]);return a(ee,{title:"Convergence",aside:t&&a("span",{children:[a(ye,{tone:Up[n.state],children:n.state})," ",
a("small",{children:["since ",pl(n.since_ms)]})]}),children:[t?a(P0,{...n}):a(J,{children:"The state is unknown until the node answers."}),a("div",{class:"recent",children:[s.length>0&&a("h3",{children:"\
Recent convergences"}),a(re,{columns:["Ended","After","#Took"],rows:s,empty:"No recent convergences."})]})]})}function P0({state:e,unreachable:t,stopped:n,unanswered:s,lags:r}){let o=r.slice(0,Ql).map(
({node:i,origin:l,table:c,changes:u,seconds:p})=>[a(Ne,{name:i}),a(H,{children:["lacks ",Ce(u,"change")," of ",a(Ne,{name:l})]}),`in ${c}`,Ee(1e3*p)]);return a(H,{children:[e==="converged"&&a("p",{children:[
"No change is overdue",s.length>0?" on the nodes that have reported":" on any node","."]}),a(Yl,{title:"Unreachable",nodes:t}),a(Yl,{title:"Stopped",nodes:n}),a(Yl,{title:"No report",nodes:s}),o.length>
0&&a("div",{class:"lags",children:[a(re,{columns:["Node","Lag","Table","#For"],rows:o,empty:""}),r.length>Ql&&a(J,{children:`These are the ${Ql} oldest lags.`})]})]})}function Yl({title:e,nodes:t}){return t.
length===0?null:a("p",{class:"names",children:[a("b",{children:[e,":"]})," ",t.slice(0,Kl).map(n=>a(Ne,{name:n},n)),t.length>Kl&&`and ${Ce(t.length-Kl,"other")}`]})}function Zl(e,t,{overview:n,rates:s}){let r=(u,p=0)=>({node:e,origin:t,kind:u,changes:p}),o=s.get(t.name)?.newChanges??0;if(e===t)return o>0?r("new",o):r("self");let i=n.convergence.lags.filter(u=>u.node===
e.name&&u.origin===t.name),l=Math.max(t.report?.unconfirmed_changes[e.name]??0,e.report?.stats.peers.find(u=>u.node===t.name)?.lag_ops??0,tt(i.map(u=>u.changes))),c=[tn(e,n),tn(t,n)];return c.includes(
"stopped")?r("stopped"):c.includes("unreachable")||Kp(e,t)||Kp(t,e)?r("unreachable",l):i.length>0?r("overdue",l):l>0?r("transit",l):e.site!==t.site||!t.report?r(e.report?"unconfirmed":"unknown"):o>0?r(
"new",o):r("confirmed")}var Kp=(e,t)=>e.report?.convergence.unreachable.includes(t.name)??!1;function Qp(e){let{nodes:t,convergence:n}=e.overview,s=new Map(t.map(i=>[i.name,i])),r=[...n.lags.map(({node:i,
origin:l})=>[i,l]),...t.flatMap(({name:i,report:l})=>(l?.convergence.unreachable??[]).map(c=>[c,i]))],o=new Map;for(let i of r){let[l,c]=i.map(u=>s.get(u));l&&c&&o.set(i.join(" "),Zl(l,c,e))}return[...o.
values()].filter(({node:i,kind:l,changes:c})=>l==="overdue"||l==="unreachable"&&(c>0||tn(i,e.overview)!==l)).sort((i,l)=>l.changes-i.changes)}var Zp=32,ef=12,A0=96,M0=26,E0=90,ea=10,Yp={self:["\xB7"],confirmed:["\u2713","has all"],new:["","has new routes","+1"],unconfirmed:["\u25CB","lacks none that it knows of"],transit:["","in transit","1"],
overdue:["!","overdue","1"],unreachable:["\xD7","unreachable"],stopped:["\u2013","stopped"],unknown:["?","no report"]},tf=e=>e>ef&&e<=Zp;function nf(){let{overview:e,isCurrent:t}=he(),[n,s]=rr(),r=e.nodes.
length,o=(s-A0)/r,i=()=>t?r<2?a(J,{children:"A single node has no peers to send its changes to."}):r<=Zp&&o>=M0?a($0,{cellWidth:o}):a(L0,{}):a(J,{children:"The spread of changes is unknown until the n\
ode answers."});return a(ee,{title:"Gossip",children:a("div",{ref:n,class:"gossip",children:s>0&&i()})})}function $0({cellWidth:e}){let t=he(),n=t.overview.nodes.toSorted((l,c)=>l.site.localeCompare(c.
site)||or(l,c)),s=n.map(l=>({node:l,pairs:n.map(c=>Zl(l,c,t))})),r=new Set(["confirmed","new","transit",...s.flatMap(({pairs:l})=>l.map(c=>c.kind))]),o=l=>$o(Qe(l).replace(/ \((.*)\)$/," $1"),13),i=n.
length>ef;return a(H,{children:[a("table",{class:`matrix ${e<E0?"turned":""} ${i?"dense":""}`,children:[a("caption",{class:"note",children:"How many changes of the column's node the row's node lacks."}),
a("thead",{children:a("tr",{children:[a("td",{}),n.map(({name:l})=>a("th",{scope:"col",title:l,children:a("span",{children:o(l)})},l))]})}),a("tbody",{children:s.map(({node:{name:l},pairs:c})=>a("tr",
{children:[a("th",{scope:"row",children:a("a",{href:_e("nodes",l),title:l,children:o(l)})}),c.map(u=>a("td",{class:`pair ${u.kind}`,title:R0(u),children:u.changes>0?`${u.kind==="new"?"+":""}${tu(u.changes)}`:
Yp[u.kind][0]},u.origin.name))]},l))})]}),a("p",{class:"pair-legend",children:Object.entries(Yp).map(([l,[c,u,p]])=>u&&r.has(l)&&a("span",{children:[a("span",{class:`pair ${l}`,children:p??c})," ",u]},
l))})]})}function R0(e){let[t,n]=[Qe(e.node.name),Qe(e.origin.name)],s=Ce(e.changes,"change");switch(e.kind){case"self":return;case"new":return e.node===e.origin?`${n} has just made ${s} of routes`:`${t}\
 has all changes of ${n}, which has just made ${s} of routes`;case"confirmed":return`${t} has all changes of ${n}`;case"unconfirmed":return`${t} has all changes of ${n} that it knows of`;case"transit":
return`${t} lacks ${s} of ${n}, in transit`;case"overdue":return`${t} lacks ${s} of ${n}, overdue`;case"unreachable":return e.changes>0?`${t} has not confirmed ${s} of ${n}: unreachable`:`${t} and ${n}\
: unreachable`;case"stopped":return`${e.node.state==="stopped"?t:n} is stopped`;case"unknown":return`No report from ${t}`}}function L0(){let e=Qp(he()),t=e.slice(0,ea).map(({node:n,origin:s,kind:r,changes:o})=>[
a(Ne,{name:n.name}),a(H,{children:[o>0?`lacks ${Ce(o,"change")}`:"gets no changes"," of ",a(Ne,{name:s.name})]}),a(ye,{tone:r==="overdue"?"warn":"bad",children:r})]);return a(H,{children:[a(re,{columns:[
"Node","Lag","Reason"],rows:t,empty:"No node is known to be behind another one."}),e.length>ea&&a(J,{children:`These are the worst ${ea} of ${Y(e.length)} pairs.`})]})}var N0=6,sf=33,O0=170,I0=60,of=3,D0=[.5,.42,.58,.34,.66,.26,.74],B0={name:"600 13.5px",detail:"12.5px",link:"600 11px"},ta=document.createElement("canvas").getContext("2d"),rf;function lf(e,t){return ta?
(rf??=getComputedStyle(document.body).fontFamily,ta.font=`${B0[t]} ${rf}`,ta.measureText(e.replace(/\d/g,"0")).width):9*e.length}function sa(e,t,n){let s=e.at(-1)??"",r=Array.from({length:Math.max(0,s.
length-3)},(o,i)=>$o(s,s.length-1-i));return[...e,...r].find(o=>lf(o,t)<=n)??""}function Qo(e,{side:t,width:n}){let s=e.height/2+N0+sf/2;return{x:e.x,y:e.y+(t==="above"?-s:s),width:n,height:sf}}function af(e,t,n){
let s=[...n],r=(o,i)=>{let l=Qo(o,{side:i,width:0}),c=t.flatMap((p,f)=>{if(p===o)return[];let h=Math.abs(p.x-o.x);return[na(l,p)?2*h-p.width:1/0,na(l,Qo(p,{side:s[f]??"below",width:0}))?h:1/0]}),u=2*Math.
min(o.x-e.x,e.x+e.width-o.x);return Math.max(0,Math.min(O0,u,...c)-2*of)};return t.forEach((o,i)=>{let l=s[i]??"below",c=l==="above"?"below":"above";r(o,l)<Math.min(I0,r(o,c))&&(s[i]=c)}),t.map((o,i)=>({
side:s[i]??"below",width:r(o,s[i]??"below")}))}function cf(e,t,n,s){let[r,o]=[n.x-t.x,n.y-t.y],i=Math.hypot(r,o)||1,l={width:lf(e,"link")+2*of,height:14},c=[21,-21].map(u=>({x:t.x+r/2-o*u/i,y:t.y+o/2+
r*u/i}));return[...D0.map(u=>({x:t.x+r*u,y:t.y+o*u})),...c].map(u=>({...u,...l})).find(u=>!s.some(p=>F0(u,p)))}var na=(e,t)=>2*Math.abs(e.y-t.y)<e.height+t.height,F0=(e,t)=>na(e,t)&&2*Math.abs(e.x-t.x)<
e.width+t.width;var us=(e,t)=>e<t?`${e} ${t}`:`${t} ${e}`,br=e=>e.loss+Number(e.silent);function uf(e){let t=new Set(e.map(s=>s.name)),n=new Map;for(let s of e.flatMap(({report:r})=>r?.links??[])){let r=us(s.from,s.to),
o=n.get(r);t.has(s.to)&&(!o||br(s)>br(o))&&n.set(r,s)}return[...n.values()]}function pf(e){let t=e.length,n=e.flat().length;if(t<4||n===0||n>t*Math.min(8,.6*(t-1))+2)return{kind:"dense"};let s=e.map((i,l)=>z0(l,e));if(e.every(i=>i.length<=2)&&s[0]?.every(Number.isFinite)){let i=e.
findIndex(c=>c.length===1),l=[];for(let c=Math.max(i,0);c!==void 0;)l.push(c),c=e[c]?.find(u=>!l.includes(u));return{kind:i<0?"ring":"chain",order:l}}let r=Math.max(...s.flat().filter(Number.isFinite)),
o=W0(s.map(i=>i.map(l=>Math.min(l,r+1))));return{kind:"free",points:H0(o,e)}}function z0(e,t){let n=new Map([[e,0]]);for(let[s,r]of n)for(let o of t[s]??[])n.has(o)||n.set(o,r+1);return t.map((s,r)=>n.
get(r)??1/0)}function W0(e){let t=i=>e[i.indexOf(Math.max(...i))]??[],n=t(e[0]??[]),s=t(n),r=t(n.map((i,l)=>Math.min(i,s[l]??0)+(i+(s[l]??0))/4)),o=e.map((i,l)=>({x:(n[l]??0)+Math.cos(l)/9,y:(r[l]??0)+
Math.sin(l)/9}));for(let i=0;i<150;i++)o.forEach((l,c)=>{let[u,p,f]=[0,0,0];o.forEach((h,m)=>{let b=e[c]?.[m];if(!b)return;let _=b/(Math.hypot(l.x-h.x,l.y-h.y)||1);u+=(h.x+(l.x-h.x)*_)/b**2,p+=(h.y+(l.
y-h.y)*_)/b**2,f+=1/b**2}),[l.x,l.y]=[u/f,p/f]});return o}function H0(e,t){let[n,s]=[0,0];e.forEach((p,f)=>{for(let h of(t[f]??[]).flatMap(m=>e[m]??[])){let m=4*Math.atan2(h.y-p.y,h.x-p.x);[n,s]=[n+Math.
sin(m),s+Math.cos(m)]}});let r=p=>{let f=e.map(({x:b,y:_})=>b*Math.cos(p)+_*Math.sin(p)),[h,m]=[Math.min(...f),Math.max(...f)-Math.min(...f)];return{span:m,shares:f.map(b=>m>.5?(b-h)/m:.5)}},o=Math.atan2(
n,s)/4,[i,l]=[r(o),r(o+Math.PI/2)],[c,u]=i.span*1.05>l.span?[i,l]:[l,i];return c.shares.map((p,f)=>({x:p,y:u.shares[f]??0}))}var ps=8,qr=64,_r=62,J0=Math.PI*(3-Math.sqrt(5));function ff(e,t){let n=[...e],s=t<600?44:84,r=Math.max(1,Math.min(n.length===4?2:3,n.length,Math.floor((t+s)/(260+s))));r===3&&n.splice(1,0,...n.splice(
0,1));let o=new Map,i=new Map,l=0;for(let c=0;c<n.length;c+=r){let u=n.slice(c,c+r),p=u.map(b=>b.members.length<3?1:1.45),f=(t-s*(u.length-1))/p.reduce((b,_)=>b+_),h=Math.max(...u.map((b,_)=>q0(b,f*(p[_]??
1)))),m=0;u.forEach((b,_)=>{let x={x:m,y:l,width:f*(p[_]??1),height:h};o.set(b.id,x);let v=G0(x,b),w=v.length>ps?[]:v,S=af(x,w,w.map((T,M)=>X0(M,b)));for(let[T,{name:M}]of b.members.entries())o.set(M,
v[T]??x),S[T]&&i.set(M,S[T]);m+=x.width+s}),l+=h+s}return{islands:n,boxes:o,captions:i,height:l-s}}function X0(e,{members:{length:t},shape:n}){return n.kind==="chain"?"below":n.kind==="free"?(n.points[e]?.
y??1)<.35?"above":"below":t>2&&4*Math.min(e,t-e)<t?"above":"below"}function df(e,t){let n=Math.max(2,Math.floor(t/(e>ps?100:135)));return Math.ceil(e/Math.ceil(e/n))}function q0({members:{length:e},shape:t,
edges:n},s){return t.kind==="chain"?_r+30+Math.ceil(e/df(e,s))*(e>ps?70:115):e>ps?e<=qr&&n.length>0?460:330:e<3?195:e===3?330:e<7?390:440}function hf(e){return Bn(e).flatMap(n=>[!1,!0].map(s=>{let r=e.
nodes.filter(f=>f.site===n&&xn(f)===s);r.sort(or);let o=r.length===e.nodes.filter(f=>f.site===n).length,i=r.some(f=>f.name===e.node),l=uf(r),c=r.length>qr?{kind:"dense"}:pf(U0(r,l)),u="order"in c?c.order.
flatMap(f=>r[f]??[]):r;return{id:s&&!o?`${n} away`:n,site:n,members:u,edges:l,shape:c,isAway:s,isHome:i}})).filter(n=>n.members.length>0).sort((n,s)=>Number(s.isHome)-Number(n.isHome))}function U0(e,t){
let n=new Map(e.map(({name:s},r)=>[s,r]));return e.map(({name:s})=>t.flatMap(({from:r,to:o})=>r===s?n.get(o)??[]:o===s?n.get(r)??[]:[]).sort((r,o)=>r-o))}function G0(e,{members:t,shape:n,edges:s}){let r=t.
length,o=r<=ps,[i,l,c]=o?[e.width<600?68:88,n.kind==="chain"?42:68,68]:[36,36,34],[u,p]=[e.width-2*i,e.height-_r-l-c],f;if(n.kind==="free")f=n.points;else if(n.kind==="chain"){let _=df(r,e.width),x=Math.
ceil(r/_)-1;f=t.map((v,w)=>{let[S,T]=[Math.floor(w/_),w%_/(_-1)];return{x:S%2?1-T:T,y:x?S/x:.5}})}else if(!o&&r<=qr&&s.length>0)f=j0(r,u/p);else return t.map((_,x)=>V0(e,x,r));let h=f.map(({x:_,y:x})=>({
x:e.x+i+_*u,y:e.y+_r+l+x*p})),m=h.flatMap((_,x)=>h.slice(0,x).map(({x:v,y:w})=>Math.hypot(_.x-v,_.y-w))),b=Math.max(10,Math.min(o?32:26,.8*Math.min(...m)));return h.map(_=>({..._,width:b,height:b}))}function j0(e,t){
let n=Array.from({length:2e3},(o,i)=>Math.PI*i/1e3),s=0,r=n.map(o=>(s+=Math.hypot(t*Math.cos(o),Math.sin(o)),s));return Array.from({length:e},(o,i)=>{let l=n[r.findIndex(c=>c>=s*i/e)]??0;return{x:(1+Math.
sin(l))/2,y:(1-Math.cos(l))/2}})}function V0(e,t,n){let s=n<=ps,r=(e.height-_r)/2-(s?n>3?68:52:22),o=Math.min(e.width/2-(s?58:22),Math.max(r,70)*(s?2.6:3.4)),i=s?(n===2?Math.PI:-Math.PI/2)+2*Math.PI*t/
n:t*J0,l=n===1?0:s?n===2?.75:1:Math.sqrt((t+.5)/n),c=s?n>4?32:44:Math.min(26,Math.sqrt(o*r/n)*1.05),u=n===3?r*.22:n<3?-16:s?0:-6,p=e.y+_r+(e.height-_r)/2+u+r*l*Math.sin(i);return{x:e.x+e.width/2+o*l*Math.
cos(i),y:p,width:c,height:c}}var K0=24,Q0=40,Y0=6;function gf({island:e,boxes:t,captions:n}){let s=e.members.length,r=s>ps&&e.shape.kind==="dense",o=Z0(e,he()).slice(0,r?K0:void 0),i=e.edges.filter(m=>br(m)>=.01).sort((m,b)=>br(b)-
br(m)).slice(0,Q0),l=i.slice(0,s>4&&e.shape.kind==="dense"?Y0:void 0),c=new Set(o.map(({from:m,to:b})=>us(m,b))),u=e.edges.filter(m=>!l.includes(m)&&(s<=qr||i.includes(m)||c.has(us(m.from,m.to)))),p=e.
members.flatMap(({name:m})=>{let[b,_]=[t.get(m),n.get(m)];return b?_?[b,Qo(b,_)]:[b]:[]}),f=l.flatMap(m=>{let[b,_]=[t.get(m.from),t.get(m.to)],x=b&&_&&cf(mf(m),b,_,p);return x&&p.push(x),x?{edge:m,box:x}:
[]}),h=(m,b)=>a(eb,{edge:m,from:t.get(m.from),to:t.get(m.to),isWorst:b},us(m.from,m.to));return a("g",{class:r?"links many":"links",children:[u.map(m=>h(m,!1)),o.map(({from:m,to:b,rate:_})=>a(Yo,{from:t.
get(m),to:t.get(b),rate:_},`${m} ${b}`)),l.map(m=>h(m,!0)),f.map(({edge:m,box:b})=>a("text",{class:"link-label",x:b.x,y:b.y+4,children:mf(m)},us(m.from,m.to)))]})}var mf=e=>e.silent?"interrupted":Ss(e.
loss);function Z0({members:e,edges:t},{rates:n}){let s=new Set(t.map(({from:o,to:i})=>us(o,i))),r=new Map;for(let{name:o,report:i}of e)for(let l of i?.stats.peers??[]){let c=n.get(o)?.sent.get(l.node)??
0,u=i?.paths.find(f=>f.to===l.node)?.through??(l.via?[l.via]:[]),p=o;for(let f of c>0?[...u,l.node]:[]){let h=r.get(`${p} ${f}`)??{rate:0,total:0};s.has(us(p,f))&&r.set(`${p} ${f}`,{from:p,to:f,rate:h.
rate+c,total:h.total+l.sent_total}),p=f}}return[...r.values()].sort((o,i)=>i.total-o.total)}function eb({edge:e,from:t,to:n,isWorst:s}){if(!t||!n)return null;let r=e.silent?"silent":e.loss>=.01?"lossy":
"",o=e.silent?"interrupted":`${Ss(e.loss)} loss`;return a("g",{class:`edge ${e.transport==="quic"?"quic":"tcp"} ${r} ${s?"worst":""}`,children:[a("title",{children:`${Qe(e.from)} to ${Qe(e.to)}: ${e.transport.
toUpperCase()}, ${Ee(e.rtt_ms)}, ${o}`}),a("line",{class:"wire",x1:t.x,y1:t.y,x2:n.x,y2:n.y})]})}function Yo({from:e,to:t,rate:n}){if(!e||!t||n<=0)return null;let s=4/(Math.hypot(t.x-e.x,t.y-e.y)||1),
[r,o]=[(e.y-t.y)*s,(t.x-e.x)*s],i=n<3?60:n<100?30:n<3e3?15:7.5;return a("line",{class:"flow",x1:e.x+r,y1:e.y+o,x2:t.x+r,y2:t.y+o,"stroke-dasharray":`0 ${i}`})}function bf({edges:e}){if(e.length===0)return null;
let t=e.reduce((s,r)=>Math.max(s,r.loss),0),n=[["tcp","TCP",s=>s.transport!=="quic"],["quic","QUIC",s=>s.transport==="quic"],["lossy",`with loss, up to ${Ss(t)}`,s=>s.loss>=.01],["silent","interrupted",
s=>s.silent]];return a("p",{class:"link-legend",children:[Ce(e.length,"link"),":",n.map(([s,r,o])=>e.some(o)&&a("span",{class:s,children:`${Y(e.filter(o).length)} ${r}`},s))]})}function _f({members:e,isAway:t},{overview:n}){let s=new Set(e.map(o=>o.name)),r=Gn(n.nodes).map(o=>o.stats.peers.filter(i=>s.has(i.node)&&(t||i.oldest_seconds>2)));return{messages:tt(r.flat().map(o=>o.
unacked)),oldestMs:1e3*Math.max(0,...r.flat().map(o=>o.oldest_seconds))}}function kf(e,t,n,s){let{overview:r,rates:o}=t,i=`${Ce(n.messages,"message")} ${n.messages===1?"waits":"wait"}`;if(e.isAway){if(n.
messages===0)return["No message waits",""];let b=r.nodes.map(({name:x,report:v})=>(1-(v?.budget_used??0))/(o.get(x)?.filling??0)),_=Math.min(...b);return[`${i}, for ${Ee(n.oldestMs)}`,_<7*86400?`There\
 is room for ${Ee(1e3*_)}`:"They go when it is back"]}if(n.messages>0)return[i,s>0?`Caught up in ${Ee(1e3*n.messages/s)}`:"The backlog is not shrinking"];let l=Lr(e.members,t,b=>b.received),c=Ce(tt(Gn(
e.members).map(b=>b.stats.connections)),"client"),u=l===void 0?c:`${c} \xB7 ${Zt(l)} messages/s`,p=r.nodes.filter(b=>!xn(b)&&b.site===r.nodes.find(_=>_.name===r.node)?.site),f=Gn(p).flatMap(b=>b.sites).
find(b=>b.name===e.site&&b.line)?.line,h=Lr(p,t,b=>b.lines.get(e.site)??0),m=h===void 0?"":` \xB7 ${yn(h)}/s`;return[u,f?`WAN link: ${Ee(f.round_trip_ms)}${m}`:""]}var tb=700;function wf(){let[e,t]=rr(),{overview:n}=he(),s=fn(()=>hf(n),[n]);return a("div",{ref:e,class:"picture",children:[t>0&&a(nb,{islands:s,width:t}),a(bf,{edges:s.flatMap(r=>r.edges)})]})}function nb({
islands:e,width:t}){let{rates:n}=he(),s=fn(()=>ff(e,t-2),[e,t]),r=sb(s.boxes),o=s.islands.find(l=>l.isHome),i=(l,c)=>tt(l.members.map(u=>Math.max(...c.members.map(p=>n.get(u.name)?.sent.get(p.name)??0))));
return a("svg",{width:t,height:s.height+2,viewBox:`-1 -1 ${t} ${s.height+2}`,"aria-label":"The nodes and their links",children:[o&&s.islands.filter(l=>l!==o).map(l=>a(ob,{from:r.get(o.id),to:r.get(l.id),
isCut:l.isAway,isStopped:oa(l),there:i(o,l),back:i(l,o)},l.id)),s.islands.map(l=>a(rb,{island:l,box:r.get(l.id)},l.id)),s.islands.map(l=>a(gf,{island:l,boxes:r,captions:s.captions},l.id)),s.islands.flatMap(
l=>l.members.map(c=>a(ib,{member:c,box:r.get(c.name),caption:s.captions.get(c.name)},c.name)))]})}var oa=({members:e})=>e.every(t=>t.state==="stopped");function sb(e){let t=Ht(e),[,n]=q(1);return Tt(()=>{
let[s,r]=[t.current,performance.now()],o=matchMedia("(prefers-reduced-motion: reduce)").matches?1:tb,i=requestAnimationFrame(function l(c){let u=1-(1-Math.min(1,Math.max(0,c-r)/o))**3,p=(f,h=f)=>{let m=b=>h[b]+
(f[b]-h[b])*u;return{x:m("x"),y:m("y"),width:m("width"),height:m("height")}};t.current=new Map([...e].map(([f,h])=>[f,p(h,s.get(f))])),n(r+u),u<1&&(i=requestAnimationFrame(l))});return()=>cancelAnimationFrame(
i)},[JSON.stringify([...e])]),t.current}function rb({island:e,box:t}){let n=he(),s=_f(e,n),r=Ht({at:0,messages:0,pace:0}),o=(performance.now()-r.current.at)/1e3;if(o>3&&(r.current={at:performance.now(),
messages:s.messages,pace:(r.current.messages-s.messages)/o}),!t)return null;let[i,l]=kf(e,n,s,r.current.pace),u=e.members.some(m=>m.state==="stopped")?oa(e)?"Stopped":"Unreachable or stopped":"Unreach\
able",p=e.isAway?u:n.overview.nodes.some(xn)?"This side":"The cluster",f=Bn(n.overview).length>1,h=`${f?e.site:p}${f&&e.isAway?`, ${u.toLowerCase()}`:""} \xB7 ${Ce(e.members.length,"node")}`;return a(
"g",{class:`island ${e.isAway?`away ${oa(e)?"warn":"bad"}`:s.messages>0?"behind":""}`,transform:`translate(${t.x} ${t.y})`,children:[a("rect",{width:t.width,height:t.height,rx:"11"}),a("text",{class:"\
title",x:"18",y:"28",children:h}),a("text",{class:s.messages>0?"lead":void 0,x:"18",y:"47",children:i}),a("text",{x:"18",y:"64",children:l})]})}function ob({from:e,to:t,isCut:n,isStopped:s,there:r,back:o}){
if(!e||!t)return null;let i=(p,f)=>Math.abs(p.y-f.y)<p.height/2?{x:p.x+(f.x>p.x?p.width:0),y:p.y+p.height/2}:{x:p.x+p.width/2,y:p.y+(f.y>p.y?p.height:0)},[l,c]=[i(e,t),i(t,e)],u=`translate(${(l.x+c.x)/
2} ${(l.y+c.y)/2})`;return a("g",{class:n?`line cut ${s?"warn":"bad"}`:"line",children:[a("line",{class:"wire",x1:l.x,y1:l.y,x2:c.x,y2:c.y}),n?a("g",{transform:u,children:[a("circle",{r:"13"}),a("path",
{d:"M-5-5l10 10M5-5l-10 10"})]}):a(H,{children:[a(Yo,{from:l,to:c,rate:r}),a(Yo,{from:c,to:l,rate:o})]})]})}function ib({member:e,box:t,caption:n}){let{overview:s,rates:r}=he(),{name:o,report:i}=e,l=tn(
e,s),c=Ht({hash:i?.stats.routes_hash,rings:0});if(i&&i.stats.routes_hash!==c.current.hash&&(c.current={hash:i.stats.routes_hash,rings:c.current.rings+ +!!c.current.hash}),!t)return null;let u=t.width/
2,[p,f]=dl(o),h=n?.side==="above"?-u-26:u+20,m=l!=="alive"||e.silent||i?.faults.length||s.convergence.lags.some(T=>T.node===o),b=s.nodes.some(T=>T.report?.without_path.includes(o)),_=l==="unreachable"||
b?"bad":m?"warn":i?"good":"plain",x=i&&l!=="unreachable"?Ce(i.stats.connections,"client"):void 0,v=r.get(o)?.received,w=x&&v!==void 0?`${x} \xB7 ${Zt(v)}/s`:x??l,S=f?[f,f.replace(/:\d+$/,"")]:[w,x??l];
return a("a",{href:_e("nodes",o),class:`node ${_}`,"data-name":o,"data-state":e.state,children:[a("title",{children:`${o}${e.address?` (${e.address})`:""}: ${w}`})," ",a("g",{transform:`translate(${t.
x} ${t.y})`,children:[c.current.rings>0&&a("circle",{class:"ring",r:u},c.current.rings),o===s.node&&a("circle",{class:"self",r:u+4}),a("circle",{class:"body",r:u}),n?a(H,{children:[a("circle",{class:"\
core",r:u*.36}),a("text",{class:"name",y:h,children:sa([p],"name",n.width)}),a("text",{y:h+15,children:sa(S,"detail",n.width)})]}):u>=9&&a("text",{class:"number",y:"3.500",children:/\d{1,3}$/.exec(p)?.[0]??
f?.match(/\.(\d+):/)?.[1]??p.slice(0,2)})]})]})}function yf(){let e=he(),{overview:t}=e,n=Gn(t.nodes).map(c=>c.stats),s=t.nodes.map(c=>t.convergence.unreachable.includes(c.name)?"unreachable":tn(c,t)),r=s.filter(c=>c!=="unreachable"&&c!=="stopped").
length,o=c=>nr(Lr(t.nodes,e,u=>u[c])),i=Nr(Gn(t.nodes)),l=["nodes","clients","sinks"].filter(c=>i[c]>0);return a(H,{children:[a(Fn,{large:!0,of:[[e.isCurrent?`State, for ${jp(t.convergence)}`:"State",
a(Gp,{})],["Nodes reachable",a("span",{class:s.includes("unreachable")?"problem":void 0,children:`${r} of ${s.length}`})],["Clients",n.length>0?Y(tt(n.map(c=>c.connections))):void 0],["Received a seco\
nd",o("received")],["Delivered a second",o("delivered")],[l.length===1?`Waiting for ${l[0]}`:"Waiting",a(H,{children:[Y(i.total)," ",l.length>1&&a("small",{children:l.map(c=>`${Y(i[c])} for ${c}`).join(
", ")})]})]]}),a(wf,{}),a("div",{class:tf(s.length)?"columns stacked":"columns",children:[a(Vp,{}),a(nf,{})]}),a(Ko,{}),a("div",{class:"columns",children:[a(lb,{}),a(ab,{})]})]})}function ia({member:e}){
let t=tn(e,he().overview);return a(ye,{tone:t==="unreachable"?"bad":t==="alive"?"good":"warn",children:t})}function lb(){let{overview:e,rates:t}=he(),n=Bn(e).length>1,s=(o,i)=>Number(xn(i))-Number(xn(
o))||or(o,i),r=o=>{let[i,l]=[o.report?.stats,t.get(o.name)];return[a(H,{children:[a(Ne,{name:o.name})," ",n&&a("small",{children:o.site})]}),a(ia,{member:o}),i&&Y(i.connections),nr(l?.received),nr(l?.
delivered),o.report?Y(Nr([o.report]).total):void 0]};return a(ee,{title:"Nodes",children:a(re,{columns:["Node","State","#Clients","#In/s","#Out/s","#Waiting"],rows:e.nodes.toSorted(s).map(r),empty:""})})}
function ab(){let e=we("events").data?.events??[],[t,n]=q(!1),s=e.slice(t?0:-10).reverse().map(r=>[a("time",{children:os(r.at_ms)}),a(H,{children:[r.node&&a("b",{children:Qe(r.node)})," ",r.text]})]);
return a(ee,{title:"Events",aside:e.length>10&&a("button",{type:"button",class:"link",onClick:()=>n(!t),children:t?"Show the latest 10":`Show all ${e.length}`}),children:a(re,{columns:["Time","Event"],
rows:s,empty:"Nothing has happened yet."})})}function xf({name:e}){let{overview:t,rates:n}=he(),s=we("cluster").data?.members.findLast(f=>f.name===e)?.sets??{},r=t.nodes.find(f=>f.name===e);if(!r)return a(ee,{title:e,children:a(J,{children:"The \
cluster has no such node."})});let[{report:o},i]=[r,n.get(e)],l=tn(r,t),c=(o?.links??[]).map(f=>[a(Ne,{name:f.to}),f.transport.toUpperCase(),Ee(f.rtt_ms),f.silent?"interrupted":Ss(f.loss)]),u=(o?.stats.
peers??[]).map(f=>{let h=o?.paths.find(_=>_.to===f.node),[m,b]=[h?.through??(f.via?[f.via]:[]),h?.rtt_ms??f.rtt_ms];return[a(Ne,{name:f.node}),m.length>0?`through ${Dn(m)}`:f.link,b===null?void 0:Ee(b),
nr(i?.sent.get(f.node)),Y(f.unacked)]}),p=Object.entries(s).map(([f,{head:h,applied:m}])=>[f,m?.seq,h?.seq,a("code",{children:qn(m?.hash??"",16)})]);return a(H,{children:[a(ee,{title:r.address?`${e} (${r.
address})`:e,aside:a(ia,{member:r}),children:o?a(Fn,{of:[["Site",r.site],["Version",o.stats.version],["Running for",Ee(1e3*o.stats.uptime_seconds)],["Processor",o.processor_seconds===null||!i?void 0:`${Ss(
i.processors)} of one`],["Memory",o.memory_bytes===null?void 0:yn(o.memory_bytes)],["Clients",Y(o.stats.connections)],["Sessions",Y(o.stats.sessions)],["Filters",Y(o.stats.filters)],["Budget for backl\
ogs",`${Math.round(100*o.budget_used)} % used`],["Its replica is on",o.copy&&a(Ne,{name:o.copy})],["Dropped in the last hour",Object.entries(o.dropped).map(([f,h])=>`${Y(h)} ${f}`).join(", ")||"nothin\
g"]]}):a(J,{children:l==="unreachable"||l==="stopped"?`It is ${l}.`:`No report${r.silent?`: ${r.silent}`:""}.`})}),a(Ko,{node:e}),a("div",{class:"columns",children:[a(ee,{title:"Its listeners",children:a(
re,{columns:["Listener","Address"],rows:o?.listeners??[],empty:"None is known."})}),a(ee,{title:"Its links",children:a(re,{columns:["To","Transport","#Round trip","#Loss"],rows:c,empty:"None is known."})}),
a(ee,{title:"Its busiest and troubled paths",children:a(re,{columns:["To","Path","#Round trip","#Sent/s","#Waiting"],rows:u,empty:"None is known."})}),a(ee,{title:"Its changes, as they are applied her\
e",children:[a(re,{columns:["Set","#Applied","#Newest","Hash"],rows:p,empty:"None is known."}),o&&a(J,{children:["Hash of all its routes: ",a("code",{children:qn(o.stats.routes_hash??"",16)})]})]})]})]})}var la=50,cb={away:1,connected:2,new:3},Sf={away:"offline",connected:"connected",new:"new"},vf=e=>e.waiting_down+(e.waiting_up??0);function ub(e,t){let n=r=>r.fault?0:cb[r.state],s=e.state==="away"?(e.
since_ms??0)-(t.since_ms??0):vf(t)-vf(e);return n(e)-n(t)||s}function Tf(){let[e,t]=q(""),{data:n,error:s}=we("edges",5e3),r=n?.edges??[],o=u=>Y(r.filter(p=>p.state===u).length),i=new Map;for(let{version:u}of r)
u&&i.set(u,(i.get(u)??0)+1);let l=[...i].sort((u,p)=>p[1]-u[1]).slice(0,4),c=r.filter(u=>[u.name,u.grant,u.state,Sf[u.state],u.version].join(" ").toLowerCase().includes(e.toLowerCase())).sort(ub);return a(
ee,{title:"Edges",children:[a(le,{text:s?.message}),r.length>0&&a(H,{children:[a(Fn,{large:!0,of:[["Connected",o("connected")],["Offline",o("away")],["Not enrolled",o("new")],["Waiting on edges",Y(tt(
r.map(u=>u.waiting_up??0)))],["Waiting for edges",Y(tt(r.map(u=>u.waiting_down)))]]}),a(J,{children:["Versions: ",l.map(([u,p])=>`${u} on ${Y(p)}`).join(", ")||"none known","."]}),a(Se,{label:"Search",
value:e,set:t,hint:"A name, a grant, a state or a version"})]}),n&&a(re,{columns:["Edge","State","For","Grant","Version","Node","#Waits there","#Waits here"],rows:c.slice(0,la).map(u=>[a("a",{href:_e(
"clients",`$edge/${u.name}`),children:u.name}),a(ye,{tone:u.fault?"bad":u.state==="connected"?"good":u.state==="away"?"warn":"plain",children:u.fault??Sf[u.state]}),u.since_ms===null?void 0:Ee(Math.max(
1e3,Date.now()-u.since_ms)),u.grant,u.version,u.node&&a(Ne,{name:u.node}),u.waiting_up===null?void 0:Y(u.waiting_up),Y(u.waiting_down)]),empty:e?"No edge matches.":"There is no edge. The command rumor\
mq edges add makes an enrolment token for a new edge."}),c.length>la&&a(J,{children:["These are the ",la," most urgent of ",Y(c.length),". Search to find others."]}),a(ct,{missing:n?.missing})]})}function Ta(){return{async:!1,breaks:!1,extensions:null,gfm:!0,hooks:null,pedantic:!1,renderer:null,silent:!1,tokenizer:null,walkTokens:null}}var fs=Ta();function rd(e){fs=e}function od(e){let t=e||fs;
return Object.isExtensible(t)?t:{...t}}var kr={exec:()=>null};function Rs(e){let t=[];return n=>{let s=Math.max(0,Math.min(3,n-1)),r=t[s];return r||(r=e(s),t[s]=r),r}}var id=/(^|[^\[])\^/g;function U(e,t=""){
let n=typeof e=="string"?e:e.source,s={replace:(r,o)=>{let i=typeof o=="string"?o:o.source;return i=i.replace(id,"$1"),n=n.replace(r,i),s},getRegex:()=>new RegExp(n,t)};return s}var ma=((e="")=>{try{return!!new RegExp(
"(?<=1)(?<!1)"+e)}catch{return!1}})(),ld=/(?!-[ \t])(?:\|[ \t]*)?:?-+:?[ \t]*(?:\|[ \t]*:?-+:?[ \t]*)*(?:\|[ \t]*)?/,ad=U(/^ *([^\n ][^\n]*)\n {0,3}(delimiter)/).replace("delimiter",ld).getRegex(),aa=/\[[\t\fxX\p{Z}]\]/u,
di=/[hH][tT][tT][pP][sS]?|[fF][tT][pP]/,cd=/(?:[\w-]+\.){0,10}?[a-zA-Z0-9-]*_(?:[\w-]*\.[\w-]+|[\w-]+|(?=[^\s<]))(?!\.?[\w-])/,oi="address|article|aside|base|basefont|blockquote|body|caption|center|co\
l|colgroup|dd|details|dialog|dir|div|dl|dt|fieldset|figcaption|figure|footer|form|frame|frameset|h[1-6]|head|header|hr|html|iframe|legend|li|link|main|menu|menuitem|nav|noframes|ol|optgroup|option|p|p\
aram|search|section|summary|table|tbody|td|tfoot|th|thead|title|tr|track|ul",Is="script|pre|style|textarea",ud=/\((?:\\[\s\S]|[^\\\(\)]+(?![^\\\(\)])|\((?:\\[\s\S]|[^\\\(\)]+(?![^\\\(\)]))*\))*\)/,pd=/<(?! )(?:[^<>]*?>|(?=[^<>]*<))/,
fd={codeRemoveIndent:/^(?: {0,3}\t| {1,4})/gm,codeTrailingBlankLine:/\n[ \t]+$/,listInterruptsParagraph:/^ {0,3}(?:[*+-]|0{0,8}1[.)])[ \t]+[^ \t\n]/,tabIndentedLine:/\n *\t/,indentCodeCompensation:/^( {1,3})(?:`{3}|~{3})/,
beginningSpace:/^[ \t]{1,3}/,endingHash:/#$/,startingSpaceChar:/^ /,endingSpaceChar:/ $/,endingSpaceTabChar:/[ \t]$/,nonSpaceChar:/[^ ]/,newLineCharGlobal:/\n/g,tabCharGlobal:/\t/g,leadingSpaceTab:/^[ \t]+/,
leadingSpaceTabGlobal:/^[ \t]+/gm,multipleSpaceGlobal:/\s+/g,multipleSpaceTabGlobal:/[ \t\r\n]+/g,blankLine:/^[ \t]*$/,doubleBlankLine:/\n[ \t]*\n[ \t]*$/,textIndentedContinuation:/^(?:\n(?: {4}| {0,3}\t)[ \t]*[^ \t\n][^\n]*)+/,
blockquoteStart:/^ {0,3}>/,blockquoteSetextReplace:/\n {0,3}((?:=+|-+)[ \t]*)(?=\n|$)/g,blockquoteSetextReplace2:/^ {0,3}>[ \t]?/gm,blockquoteMarkerWhitespace:/^( {0,3}>)(\t[ \t]*)/gm,blockquoteFenceOpen:/^ {0,3}(`{3,}(?=[^`]*$)|~{3,})/,
blockquoteFenceClose:/^ {0,3}(`{3,}|~{3,})[ \t]*$/,blockquoteListItemStart:/^ {0,3}(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)/,nestedBlockMarker:/^ {0,3}(?:(?:[*+-]|\d{1,9}[.)])(?: |$)|> ?)/,onlyMarkers:/^[-*+>\d.) \t]*[-*+>.)][ \t]*$/,
listSetextUnderline:/^ {0,3}(?:=+|-+)[ \t]*$/,setextContinuationIndent:/\n[ \t]+/g,listReplaceNesting:/^ {1,4}(?=( {4})*[^ ])/g,listIsTask:U(/^marker[ \t]+[^ \t\n]/,"u").replace("marker",aa).getRegex(),
listReplaceTask:U(/^marker[ \t]+/,"u").replace("marker",aa).getRegex(),listTaskCheckbox:aa,anyLine:/\n.*\n/,hrefBrackets:/^<([^\n]*)>$/,tableHeader:U(/^header(?:\n|$)/).replace("header",ad).getRegex(),
tableDelimiter:/[:|]/,tableDelimiterRow:U(/^(?=[- \t]*[:|])[ \t]*delimiter$/).replace("delimiter",ld).getRegex(),tableContent:/[^ \t\r\n]/,tableRowBlankLine:/\n[ \t]*$/,tableAlignChars:/^\||\|[ \t]*$/g,
tableAlignRight:/^[ \t]*-+:[ \t]*$/,tableAlignCenter:/^[ \t]*:-+:[ \t]*$/,tableAlignLeft:/^[ \t]*:-+[ \t]*$/,startATag:/^<a[ \t\n\f]/i,endATag:/^<\/a[ \t\n\f]*>/i,startPreScriptTag:/^<(pre|code|kbd|script)(\s|>)/i,
endPreScriptTag:/^<\/(pre|code|kbd|script)(\s|>)/i,startAngleBracket:/^</,endAngleBracket:/>$/,bracketOrBacktick:/[`[\]]/,pedanticHrefTitle:/^([^'"]*[^\s])\s+(['"])(.*)\2/,unicodeAlphaNumeric:/[\p{L}\p{N}\p{M}\p{Cf}]/u,
backtickRunOrEscape:/`+|\\([\p{P}\p{S}])/gu,codeSpanBoundary:U(/\\[\p{P}\p{S}]|`+|html|\[|\](?:destination)?/u,"gu").replace("html",pd).replace("destination",ud).getRegex(),numericCharacterReference:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));/,
numericCharacterReferenceOrAmpersand:/&#(?:(\d{1,7})|[Xx]([A-Fa-f0-9]{1,6}));|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,escapeTest:/[&<>"']/,escapeReplace:/[&<>"']/g,escapeTestNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/,
escapeReplaceNoEncode:/[<>"']|&(?!(#\d{1,7}|#[Xx][a-fA-F0-9]{1,6}|\w+);)/g,caret:id,percentDecode:/%25/g,unchangedUrl:/^[\w\-.!~*'();/?:@&=+$,#%]*$/,percentDecodeHex:/%25(?=[0-9a-fA-F]{2})/g,findPipe:/\|/g,
splitPipe:/ \|/,slashPipe:/\\\|/g,carriageReturn:/\r\n|\r/g,spaceLine:/^ +$/gm,notSpaceStart:/^\S*/,endingNewline:/\n$/,listItemRegex:e=>new RegExp(`^( {0,3}${e})((?:[	 ][^\\n]*)?(?:\\n|$))`),nextBulletRegex:Rs(
e=>new RegExp(`^ {0,${e}}(?:[*+-]|\\d{1,9}[.)])((?:[ 	][^\\n]*)?(?:\\n|$))`)),hrRegex:Rs(e=>new RegExp(`^ {0,${e}}((?:-[ 	]*){3,}|(?:_[ 	]*){3,}|(?:\\*[ 	]*){3,})(?:\\n+|$)`)),fencesBeginRegex:Rs(e=>new RegExp(
`^ {0,${e}}(?:\`{3,}(?=[^\`\\n]*(?:\\n|$))|~~~)`)),headingBeginRegex:Rs(e=>new RegExp(`^ {0,${e}}#{1,6}(?:[ \\t\\n]|$)`)),pedanticHeadingBeginRegex:Rs(e=>new RegExp(`^ {0,${e}}#`)),htmlBeginRegex:Rs(e=>U(
/^ {0,indent}(?:<\/?(?:tag)(?:[ \t]+|\n|$|\/?>)|<(?:(?:rawTag)(?:[\s>]|$)|!--)|<\?|<![A-Za-z]|<!\[CDATA\[)/,"i").replace("indent",String(e)).replace("tag",oi).replace("rawTag",Is).getRegex()),blockquoteBeginRegex:Rs(
e=>new RegExp(`^ {0,${e}}>`)),nestedContainerMarkers:/^(?: {0,3}(?:(?:[*+-]|\d{1,9}[.)])[ \t]+|>[ \t]?))+/,listHtmlBlockStart:U(/^ {0,3}(?:(<(?:rawTag)(?:[\s>]|$))|(<!--)|(<\?)|(<![A-Za-z])|(<!\[CDATA\[))/,
"i").replace("rawTag",Is).getRegex(),listHtmlBlockEnds:[U(/<\/(?:rawTag)>/,"i").replace("rawTag",Is).getRegex(),/-->/,/\?>/,/>/,/\]\]>/],nestedListMarkerSpace:/^([*+-]|\d{1,9}[.)])[ \t]+/,listTextInterrupt:/^(?:[><]|#{1,6}(?:[ \t]|$)|```|~~~|(?:[*+-]|\d{1,9}[.)])(?:[ \t]|$)|(?:=+|-+)[ \t]*$|(?:[-*_][ \t]*){3,}$)|\|/,
urlStart:U(/(?:protocol):\/\/|www\./,"g").replace("protocol",di).getRegex(),urlDomain:U(/(?!invalidDomain)[a-zA-Z0-9\-]/,"y").replace("invalidDomain",cd).getRegex(),notBeforeProtocol:/[a-zA-Z]/,notBeforeWww:/[^\s*_~(]/,
urlEnd:/[\s<]|$/g,urlEndOrDelimiter:/([\s<]|$)|[*~]|_(?![a-zA-Z0-9])|[^a-zA-Z0-9]_/g,urlDelimiters:/[*_~]/g,orderedListText:/^ {0,3}\d{1,9}[.)][ \t]+[^ \t\n]/},pb=/^(?:[ \t]*(?:\n|$))+/,fb=/^((?: {4}| {0,3}\t)[^\n]+(?:\n(?:[ \t]*(?:\n|$))*)?)+/,
db=/^ {0,3}(`{3,}(?=[^`\n]*(?:\n|$))|~{3,})([^\n]*)(?:\n|$)(?:|([\s\S]*?)(?:\n|$))(?: {0,3}(?:(?=`)\1`*|(?=~)\1~*)[ \t]*(?=\n|$)|$)/,hi=/^ {0,3}((?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/,
hb=/^ {0,3}(#{1,6})(?=[ \t\n]|$)([^\n]*)(?:\n+|$)/,Yn=/ {0,3}#{1,6}(?:[ \t\n]|$)/,Ca=/ {0,3}(?:[*+-]|\d{1,9}[.)])/,dd=/ {0,3}(?:`{3,}(?=[^`\n]*(?:\n|$))|~~~)[^\n]*(?:\n|$)/,Cf=e=>e.replace(/[a-z]/g,t=>`\
[${t}${t.toUpperCase()}]`),hd=e=>U(" {0,3}(?:</?(?:tag)(?:[ \\t]+|\\n|/?>tagAtEnd)|<(?:(?:rawText)(?:[\\s>]|$)|!--)|<\\?|<![A-Za-z]|<!\\[CDATA\\[)").replace("tagAtEnd",e?"":"|$").replace("tag",e?oi+"|\
meta":Cf(oi)).replace("rawText",e?Is:Cf(Is)).getRegex(),Pa=hd(!1),md=hd(!0),gd=/^(?!bull |blockCode|fences|blockquote|heading|html)(lineChar+(?:\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html)lineChar+)*?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,
Os=(e,t,n=fd.listInterruptsParagraph,s=Pa)=>U(e).replace(/listInterrupt/g,n).replace(/bull/g,Ca).replace(/blockCode/g,/(?: {4}| {0,3}\t)/).replace(/fences/g,/ {0,3}(?:`{3,}(?=[^`\n]*(?:\n|$))|~{3,})/).
replace(/blockquote/g,/ {0,3}>/).replace(/heading/g,t).replace(/hr/g,/ {0,3}(?:(?:-[\t ]*){3,}|(?:_[ \t]*){3,}|(?:\*[ \t]*){3,})(?:\n+|$)/).replace(/html/g,s).getRegex(),mb=Os(U(gd).replace(/lineChar/g,
/[^\n]/).getRegex(),Yn),gb=/^(?!listInterrupt|fences|blockquote|heading|html)([^\n]+(?:\n(?![ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html)[^\n]+)*?)\n {0,3}(=+|-+)[ \t]*(?:\n+|$)/,bb=/^(?:bull |blockCode)/,
_b=/^(?:[ \t]*(?:\n|$)|listInterrupt|fences|blockquote|heading|hr|html)/,kb=/\n(?:[ \t]*\n|listInterrupt|fences|blockquote|heading|hr|html)/,wb=/\n(?:listInterrupt|fences|blockquote|heading|hr|html| {0,3}(?:=+|-+)[ \t]*(?:\n|$))/,
pe={emailLocalChar:/[A-Za-z0-9._+-]/,emailLocalRun:/^(?:[A-Za-z0-9._+-]|\\[._+-])+/,startsWithEmailEscape:/^\\[._+-]/,...fd,lheadingStartBlocker:Os(bb,Yn),lheadingLineInterrupt:Os(_b,Yn),lheadingContInterrupt:Os(
kb,Yn),defInterrupt:Os(wb,Yn)},bd=/^([^\n]+(?:\n(?!hr|heading|lheading|blockquote|fences|list|html|table|[ \t]+(?:\n|$))[^\n]+)*)/,yb=/^[^\n]+/,Aa=/(?![ \t\n]*\])(?:\\[\s\S]|[^\[\]\\\n]+(?![^\[\]\\\n])|\n(?![ \t]*\n))+/,
xb=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\\n]+(?![^\[\]\\\n])|\n(?![ \t]*\n))+/,Sb=U(/^ {0,3}\[(label)\]:[ \t]*(?:\n[ \t]*)?([^<\x00-\x20\x7f][^\x00-\x20\x7f]*|<(?:\\.|[^\n<>\\]+(?![^\n<>\\]))*>)(?:(?:[ \t]+(?:\n[ \t]*)?|[ \t]*\n[ \t]*)(title))?[ \t]*(?:\n+|$)/).
replace("label",Aa).replace("title",U(/(?:"(?:esc|[^"\\\n]|nl)*"|'(?:esc|[^'\\\n]|nl)*'|\((?:esc|[^()\\\n]|nl)*\))/).replace(/esc/g,/\\[^\n]|\\(?=\n)/).replace(/nl/g,/\n(?![ \t]*\n)/).getRegex()).getRegex(),
vb=U(/^(bull)([ \t][^\n]*?)?(?:\n|$)/).replace(/bull/g,Ca).getRegex(),Ma=/<!--(?:-?>|[\s\S]*?(?:-->|$))/,_d=/[ \t]+[a-zA-Z:_][\w.:-]*(?:[ \t]*=[ \t]*"[^"\n]*"|[ \t]*=[ \t]*'[^'\n]*'|[ \t]*=[ \t]*[^ \t-\r"'=<>`]+)?/,
Tb=U("^ {0,3}(?:<(rawTag)(?:[\\s>]|$)[\\s\\S]*?(?:</(?:rawTag)>[^\\n]*\\n*|$)|comment[^\\n]*(\\n+|$)|<(?=\\?)[\\s\\S]*?(?:\\?>[^\\n]*\\n*|$)|<![A-Z][\\s\\S]*?(?:>[^\\n]*\\n*|$)|<!\\[CDATA\\[[\\s\\S]*?(?:\\]\\]>[^\\n]*\\n*|$)|\
</?(tag)(?:[ \\t]+|(?=\\n)|/?>|$)[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|<(?!(?:rawTag)(?![a-z0-9-]))([a-z][a-z0-9-]*)(?:attribute)*?[ \\t]*/?>(?=[ \\t]*(?:\\n|$))[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$)|</[a-z][a-z0-9-]*[ \\t]*>\
(?=[ \\t]*(?:\\n|$))[\\s\\S]*?(?:(?:\\n[ 	]*)+\\n|$))","i").replace("comment",Ma).replace("tag",oi).replace(/rawTag/g,Is).replace("attribute",_d).getRegex(),mi=(e,t=Yn,n=!1,s=Pa)=>U(bd).replace("hr",hi).
replace("heading",t).replace("|lheading","").replace(n?"table":"|table",n?pe.tableHeader:"").replace("blockquote"," {0,3}>").replace("fences",dd).replace("list",e).replace("html",s).getRegex(),kd=mi(pe.
listInterruptsParagraph),wd=mi(pe.listInterruptsParagraph,Yn,!0);function Pf(e){return e===wd?kd:e}var Ea=U(/bull(?:[ \t]|\n|$)/).replace("bull",Ca).getRegex(),Cb=mi(Ea),Af=/ {0,3}> ?(?:(?!blank)(paragraph)|[^\n]*)(?:\n|$)/,
yd=e=>U(/^(first)(?:next)*/).replace("first",U(Af).replace("blank",/[ \t]*(?:\n|$)| {4}/).getRegex()).replace("next",U(Af).replace("blank",/[ \t]*(?:\n|$)/).getRegex()).replace(/paragraph/g,e).getRegex(),
Pb=yd(Cb),$a={blockquote:Pb,code:fb,def:Sb,fences:db,heading:hb,hr:hi,html:Tb,lheading:mb,lheadingAfterDef:Os(gb,Yn),list:vb,newline:pb,paragraph:kd,table:kr,text:yb},Ab=U(/ {0,3}<(?:(?!(?:rawTag)(?![a-z0-9-]))[a-z][a-z0-9-]*(?:attribute)*?[ \t]*\/?|\/[a-z][a-z0-9-]*[ \t]*)>[ \t]*(?:\n|$)/,
"i").replace("rawTag",Is).replace("attribute",_d).getRegex(),Mb=U(/^header(?:\n((?:(?![ \t]*(?:\n|\|[ \t]*(?:\n|$))|hr|heading|blockquote|code|fences|list|html|tagLine)[^\n]*(?:\n|$))*)\n*|$)/,"i").replace(
"header",ad).replace("hr",hi).replace("heading",Yn).replace("blockquote"," {0,3}>").replace("code","(?: {4}| {0,3}	)[^\\n]").replace("fences",dd).replace("list",Ea).replace("html",Pa).replace("tagLine",
Ab).getRegex(),Eb={...$a,table:Mb,paragraph:wd},xd=/ {0,3}#{1,6}(?:\s|$)/,$b=Os(U(gd).replace(/lineChar/g,/./).getRegex(),xd,/bull /,md),Rb={...$a,blockquote:yd(mi(Ea,xd,!1,md)),html:U(`^ *(?:comment(\
?: *\\n|\\s*$)|<(tag)[\\s\\S]+?</\\1>(?: *\\n{2,}|\\s*$)|<tag(?:"[^"]*"|'[^']*'|\\s[^'"/>\\s]*)*?/?>(?: *\\n{2,}|\\s*$))`).replace("comment",Ma).replace(/tag/g,"(?!(?:a|em|strong|small|s|cite|q|dfn|ab\
br|data|time|code|var|samp|kbd|sub|sup|i|b|u|mark|ruby|rt|rp|bdi|bdo|span|br|wbr|ins|del|img)\\b)\\w+(?!:|[^\\w\\s@]*@)\\b").getRegex(),def:/^ *\[([^\]]+)\]: *<?([^\s>]+)>?(?: +(["(][^\n]+[")]))? *(?:\n+|$)/,
heading:/^(#{1,6})(.*)(?:\n+|$)/,fences:kr,lheading:/^(.+?)\n {0,3}(=+|-+) *(?:\n+|$)/,paragraph:U(bd).replace("hr",hi).replace("heading",` *#{1,6} *[^
]`).replace("|table","").replace("blockquote"," {0,3}>").replace("|fences","").replace("|list","").replace("|html","").replace("lheading",$b).getRegex()},Sd=/^\\([!"#$%&'()*+,\-./:;<=>?@\[\]\\^_`{|}~])/,
Lb=/^(`+)([^`]|[^`][\s\S]*?[^`])\1(?!`)/,vd=/^( {2,}|\\)\n(?![ \t\n]*$)[ \t]*/,Nb=/^(`+|[^`])(?:(?= {2,}\n)|[\s\S]*?(?:(?=[\\<!\[`*_]|\b_|$)|[^ ](?= {2,}\n)))/,no=/[\p{P}\p{S}]/u,Td=/[\s\p{P}\p{S}]/u,
Cd=/[^\s\p{P}\p{S}]/u,Ob=U(/^((?![*_])punctSpace)/,"u").replace(/punctSpace/g,Td).getRegex(),Ib=/[\p{Pi}\p{Ps}"']/u,Pd=/(?!~)[\p{P}\p{S}]/u,Db=/(?!~)[\s\p{P}\p{S}]/u,Bb=/(?:[^\s\p{P}\p{S}]|~)/u,Fb=U(/link|precode-code|html/,
"g").replace("link",/\[(?:[^\[\]`]+(?![^\[\]`])|(?<a>`+)[^`]+\k<a>(?!`))*?\]destination/).replace("destination",ud).replace("precode-",ma?"(?<!`)()":"(^^|[^`])").replace("code",/(?<b>`+)[^`]+\k<b>(?!`)/).
replace("html",pd).getRegex(),Ad=/^(?:\*+(?:((?!\*)punct)|([^\s*]))?)|^_+(?:((?!_)punct)|([^\s_]))?/,zb=U(Ad,"u").replace(/punct/g,no).getRegex(),Wb=U(Ad,"u").replace(/punct/g,Pd).getRegex(),Hb=/^(?:\*+(?:((?!\*)(?!openQuote)punct)|([^\s*]))?)|^_+(?:((?!_)(?!openQuote)punct)|([^\s_]))?/,
Jb=U(Hb,"u").replace(/openQuote/g,Ib).replace(/punct/g,no).getRegex(),Md="^[^_*]*?__[^_*]*?\\*[^_*]*?(?=__)|^(?=[^_*]*_[^_*]*\\*)(?:[^_*]*(?![_*])punctSpace)?_(?!\\s)(?:(?:[^_*]*(?![_*])punctSpace)?\\*+(?\
=notPunctSpace))+[^_*]*[^\\s_*](?=_(?:(?!_)punctSpace|$))|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)punctSpace(\\*+)(?=notPunctSpace)|[\\s](\\*+)(?!\\*)(?=punc\
t)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|notPunctSpace(\\*+)(?=notPunctSpace)",yr=(e,t=Cd,n=Td,s=no)=>e.replace(/notPunctSpace/g,t).replace(/punctSpace/g,n).replace(/punct/g,s).getRegex(),Xb=yr(U(Md,"gu")),
qb=yr(U(Md,"gu").replace(/\(\?=\[\\s\]\|\$\)/g,"(?=~*(?:[\\s]|$))").replace(/\(\?=punctSpace\|\$\)/g,"(?=~*(?:punctSpace|$))").replace(/\(\?=notPunctSpace\)/g,"(?=~*baseNotPunct)").replace(/\(\?=punct\)/g,
"(?=~*punct)").replace(/baseNotPunct/g,Cd),Bb,Db,Pd),Ub="^[^_*]*?__[^_*]*?\\*[^_*]*?(?=__)|[^*]+(?=[^*])|(?!\\*)punct(\\*+)(?=[\\s]|$)|notPunctSpace(\\*+)(?!\\*)(?=punctSpace|$)|(?!\\*)[\\s](\\*+)(?=notPunctSp\
ace)|[\\s](\\*+)(?!\\*)(?=punct)|(?!\\*)punct(\\*+)(?!\\*)(?=punct)|(?:(?!\\*)punct|notPunctSpace)(\\*+)(?!\\*)(?=notPunctSpace)",Gb=yr(U(Ub,"gu")),jb=yr(U("^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|^(?=[^_\
*]*\\*[^_*]*_)(?:[^_*]*(?![_*])punctSpace)?\\*(?!\\s)(?:(?:[^_*]*(?![_*])punctSpace)?_+(?=notPunctSpace))+[^_*]*[^\\s_*](?=\\*(?:(?!\\*)punctSpace|$))|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|notPunctSpace(_+\
)(?!_)(?=punctSpace|$)|(?!_)punctSpace(_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punct(_+)(?!_)(?=punct)","gu")),Vb="^[^_*]*?\\*\\*[^_*]*?_[^_*]*?(?=\\*\\*)|[^_]+(?=[^_])|(?!_)punct(_+)(?=[\\s]|$)|\
notPunctSpace(_+)(?!_)(?=punctSpace|$)|(?!_)[\\s](_+)(?=notPunctSpace)|[\\s](_+)(?!_)(?=punct)|(?!_)punct(_+)(?!_)(?=punct)|(?:(?!_)punct|notPunctSpace)(_+)(?!_)(?=notPunctSpace)",Kb=yr(U(Vb,"gu")),Qb=U(
/^~~?(?:((?!~)punct)|[^\s~])/,"u").replace(/punct/g,no).getRegex(),Yb="^[^~]+(?=[^~])|(?!~)punct(~~?)(?=[\\s]|$)|notPunctSpace(~~?)(?!~)(?=punctSpace|$)|(?!~)punctSpace(~~?)(?=notPunctSpace)|[\\s](~~?)(\
?!~)(?=punct)|(?!~)punct(~~?)(?!~)(?=punct)|notPunctSpace(~~?)(?=notPunctSpace)",Zb=yr(U(Yb,"gu")),e_=U(Sd,"g").replace("^","").getRegex(),t_=U(/(`+)(?:[^`]|[^`][\s\S]*?[^`])\1(?!`)|`+|\\(punct)/,"gu").
replace(/punct/g,no).getRegex();function Ed(e=!1){return U(/^<(scheme:[^ \x00-\x1f<>]*|email)>/).replace("scheme",/[a-zA-Z][a-zA-Z0-9+.-]{1,31}/).replace("email",/[a-zA-Z0-9.!#$%&'*+/=?^_`{|}~-]+(@)label(?:\.label)repeat(?![-_])/).
replace(/label/g,/[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?/).replace("repeat",e?"+":"*").getRegex()}var n_=U(Ma).replace("(?:-->|$)","-->").getRegex(),s_=U("^comment|^</[a-zA-Z][a-zA-Z0-9-]*\\s*>|\
^<[a-zA-Z][a-zA-Z0-9-]*(?:attribute)*?\\s*/?>|^<\\?[\\s\\S]*?\\?>|^<![a-zA-Z][\\s\\S]*?>|^<!\\[CDATA\\[[\\s\\S]*?\\]\\]>").replace("comment",n_).replace("attribute",/\s+[a-zA-Z:_][\w.:-]*(?:\s*=\s*"[^"]*"|\s*=\s*'[^']*'|\s*=\s*[^\s"'=<>`]+)?/).
getRegex(),$d=U(/\[(?:brackets|\\[\s\S]|[^\[\]\\]+(?![^\[\]\\]))*\]/).replace("brackets",/\[(?:\\[\s\S]|[^\[\]\\]+(?![^\[\]\\]))*\]/).getRegex(),ga=U(/(?:\[(?:brackets|\\[\s\S]|[^\[\]\\]+(?![^\[\]\\]))*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\])|[^\[\]\\`]+(?![^\[\]\\`]))*?/).
replace("brackets",$d).getRegex(),r_=/(?:[^`\[\]\\<]+(?![^`\[\]\\<])|<(?![a-zA-Z\/!?])|\\[\s\S]|`[^`\[\]]+`(?!`)|``(?!`)[^`\[\]]*(?:`[^`\[\]]+)*``(?!`))*/,Rd=U(/(?:code|(?!code\][^`\[])label)/).replace(
/code/g,r_).replace("label",ga).getRegex(),gi=/\\[^ \t\n\x00-\x1f]|\\(?=[ \t\n])|[^ \t\n\x00-\x1f\\()]+(?![^ \t\n\x00-\x1f\\()])/,o_=U(/\((?:char)*\)/).replace("char",gi).getRegex(),i_=U(/\((?:char|p1)*\)/).
replace("char",gi).replace("p1",o_).getRegex(),l_=U(/\((?:char|p2)*\)/).replace("char",gi).replace("p2",i_).getRegex(),a_=U(/(?!<)(?:char|p3)+/).replace("char",gi).replace("p3",l_).getRegex(),Ld=U(/^\]\([ \t\n]*(href)(?:(?:[ \t]+(?:\n[ \t]*)?|\n[ \t]*)(title))?[ \t\n]*\)/).
replace("href",U(/<(?:\\.|[^\n<>\\]+(?![^\n<>\\]))*>|bareHref|(?=\))/).replace("bareHref",a_).getRegex()).replace("title",/"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|\((?:\\[\s\S]|[^()\\])*\)/).getRegex(),
Nd=U(/^\]\[(ref)\]/).replace("ref",Aa).getRegex(),c_=U(/^!?\[(label)tail/).replace("label",Rd).replace("tail",Ld).getRegex(),u_=U(/^!?\[(label)tail/).replace("label",Rd).replace("tail",Nd).getRegex(),
p_=U(/^!?\[(ref)\](?:\[\])?/).replace("ref",Aa).getRegex(),Mf=/(?![ \t\n]*\])(?:\\[\s\S]|[^\[\]\\]){1,999}/,Ef=/(?!\s*\])(?:\\[\s\S]|[^\[\]\\]){1,999}/,Od=U(/(?:[^\[\]\\`]*(?:\[(?:brackets|\\[\s\S]|[^\[\]\\]+(?![^\[\]\\]))*\]|\\[\s\S]|`+(?!`)[^`]*?`+(?!`)|``+(?=\]))){0,999}?[^\[\]\\`]*?/).
replace("brackets",$d).getRegex(),f_=U("reflink|nolink(?!\\()","g").replace("reflink",U(/^!?\[(label)\]\[(ref)\]/).replace("label",Od).replace("ref",Mf).getRegex()).replace("nolink",U(/^!?\[(ref)\](?:\[\])?/).
replace("ref",Mf).getRegex()).getRegex(),d_=/(?:[\w-]|\\[-_])/,h_=/\\?\.(?=[a-zA-Z0-9])/,Ra=U(/(?:char+dot)+char*[a-zA-Z](?!char|dot)/).replace(/char/g,d_).replace(/dot/g,h_).getRegex(),m_=U(/(?:[A-Za-z0-9._+-]|\\[._+-])+(@)domain/).
replace("domain",Ra).getRegex(),g_=U(/(?:mailto:email|xmpp:email(?:\/[A-Za-z0-9@.]+)?)/).replace(/email/g,/(?:[A-Za-z0-9._+-]|\\[._+-])+@domain/).replace(/domain/g,Ra).getRegex(),La={anyPunctuation:e_,
anyPunctuationOutsideCode:t_,autolink:Ed(),blockSkip:Fb,br:vd,code:Lb,del:kr,delLDelim:kr,delRDelim:kr,emStrongLDelim:zb,emStrongRDelimAst:Xb,emStrongRDelimUnd:jb,escape:Sd,link:c_,nolink:p_,punctuation:Ob,
reflink:u_,reflinkSearch:f_,tag:s_,text:Nb,url:kr},b_={...La,autolink:Ed(!0),emStrongLDelim:Jb,emStrongRDelimAst:Gb,emStrongRDelimUnd:Kb,link:U(/^!?\[(label)\]\((.*?)\)/).replace("label",ga).getRegex(),
reflink:U(/^!?\[(label)\]\s*\[([^\]]*)\]/).replace("label",ga).getRegex(),nolink:U(/^!?\[(ref)\](?:\[\])?/).replace("ref",xb).getRegex(),reflinkSearch:U("reflink|nolink(?!\\()","g").replace("reflink",
U(/^!?\[(label)\]\[(ref)\]/).replace("label",Od).replace("ref",Ef).getRegex()).replace("nolink",U(/^!?\[(ref)\](?:\[\])?/).replace("ref",Ef).getRegex()).getRegex()},Id=/(?:mailto|xmpp):/,Dd=/(?:[a-zA-Z0-9\-]|[^\x00-\x7F\s\p{P}])/u;
function Bd(e){return U(/^(?:emailHead[^a-zA-Z0-9](?=emailProtocol)|(`+|~+|[^`~])(?:(?=[`~])|(?= {2,}\n)|emailAhead[\s\S]*?stopAhead(?:(?=[\\<!\[`*~_]|\b_|protocolStart(?:protocol):\/\/|wwwStart|$)|[^ ](?= {2,}\n)|[^a-zA-Z0-9](?=emailProtocol)emailTail)))/).
replace("emailHead",e?/[A-Za-z0-9.+-]+(?=@)|/:"").replace("emailAhead",e?/(?=[emailChars]+@)|/:"").replace("emailTail",e?/|[^emailChars](?=[emailChars]+@)/:"").replace(/emailChars/g,"a-zA-Z0-9.!#$%&'*\
+\\/=?_`{\\|}~-").replace("stopAhead",e?"":/(?=[\\<!\[`*~_]|(?:protocol):\/\/|www\.|[^ ] {2,}\n|[^a-zA-Z0-9]emailProtocol|$)/).replace("protocolStart",ma?"(?<![a-zA-Z])":"").replace(/protocol/g,di).replace(
/emailProtocol/g,Id).replace("wwwStart",ma?"(?<![^\\s*_~(])www\\.":"www\\.").getRegex()}function Fd(e){return U(e).replace(/\{2,\}/g,"*").getRegex()}var Zr={...La,emStrongRDelimAst:qb,emStrongLDelim:Wb,
delLDelim:Qb,delRDelim:Zb,url:U(/^emailProtocol|^((?:protocol):\/\/|www\.)(?!invalidDomain)(?:domainChar+\.?)+[^\s<]*|^email/,"u").replace("domainChar",Dd).replace("invalidDomain",cd).replace("emailPr\
otocol",g_).replace("protocol",di).replace("email",m_).getRegex(),del:/^(~~?)(?=[^\s~])((?:\\[\s\S]|[^\\])*?(?:\\[\s\S]|[^\s~\\]))\1(?=[^~]|$)/,text:Bd(!0)},zd={...Zr,br:U(vd).replace("{2,}","*").getRegex(),
text:Fd(Zr.text)},si={bare:U(/(^|[^A-Za-z0-9._+\\-]|\\(?![._+-]))(?:[A-Za-z0-9._+-]|\\[._+-])+(?=@domain)/,"g").replace("domain",Ra).getRegex(),urlStart:U(/^(?:(?:protocol):\/\/|www\.domainChar|emailProtocol)/,
"u").replace("domainChar",Dd).replace("protocol",di).replace("emailProtocol",Id).getRegex(),text:Bd(!1),plainText:/^(?:`+|~+|[^`~])[^\\<!\[`*~_]*/,textStop:/ {2}\n|:\/\/|www\.|(?:mailto|xmpp):/},__={...si,
text:Fd(si.text),textStop:U(si.textStop).replace(" {2}","").getRegex()};function k_(e){if(e.url===Zr.url){if(e.text===Zr.text)return si;if(e.text===zd.text)return __}}var Pn={normal:$a,gfm:Eb,pedantic:Rb},
Mt={normal:La,gfm:Zr,breaks:zd,pedantic:b_},w_={"&":"&amp;","<":"&lt;",">":"&gt;",'"':"&quot;","'":"&#39;"},$f=e=>w_[e];function Xt(e,t){if(t){if(pe.escapeTest.test(e))return e.replace(pe.escapeReplace,
$f)}else if(pe.escapeTestNoEncode.test(e))return e.replace(pe.escapeReplaceNoEncode,$f);return e}var y_="\u20AC\x81\u201A\u0192\u201E\u2026\u2020\u2021\u02C6\u2030\u0160\u2039\u0152\x8D\u017D\x8F\x90\u2018\u2019\u201C\u201D\u2022\u2013\u2014\u02DC\u2122\u0161\u203A\u0153\x9D\u017E\u0178";
function Wd(e,t){if(e===void 0&&t===void 0)return"&";let n=e===void 0?Number.parseInt(t,16):Number.parseInt(e,10);return n===0||n>1114111||n>=55296&&n<=57343?"\uFFFD":n>=128&&n<=159?y_.charAt(n-128):String.
fromCodePoint(n)}function x_(e){return pe.numericCharacterReference.test(e)?e.replace(pe.numericCharacterReferenceOrAmpersand,(t,n,s)=>{let r=Wd(n,s);return r==="&"?"&amp;":r}):e}function Rf(e,t=!1){if((!t||
!e.includes("%"))&&pe.unchangedUrl.test(e))return e;try{let n=e.includes("%");e=encodeURI(e),n&&(e=e.replace(t?pe.percentDecodeHex:pe.percentDecode,"%"))}catch{return null}return e}function S_(e){let t=[],
n=0;for(let s=e.indexOf("|");s!==-1;s=e.indexOf("|",s+1)){let r=s;for(;r>n&&e[r-1]==="\\";)r--;(s-r)%2||(t.push(e.slice(n,s)),n=s+1)}return t.push(e.slice(n)),t}function ba(e,t){let n=e.includes("\\|"),
s=n?S_(e):e.split("|");if(pe.tableContent.test(s[0])||s.shift(),s.length>0&&!pe.tableContent.test(s[s.length-1])&&s.pop(),t)for(s.length>t&&(s.length=t);s.length<t;)s.push("");for(let r=0;r<s.length;r++){
let o=s[r],i=o.search(pe.tableContent);if(i===-1){s[r]="";continue}let l=o.length;for(;l>i+1&&!pe.tableContent.test(o[l-1]);){let u=o[l-1];do l--;while(o[l-1]===u)}let c=o.slice(i,l);s[r]=n?c.replace(
pe.slashPipe,"|"):c}return s}function mn(e,t){let n=e.length;for(;n>0&&e[n-1]===t;)n--;return e.slice(0,n)}function Qn(e){let t=e.length;for(;t>0;){let n=e.charCodeAt(t-1);if(n!==32&&n!==9&&n!==10)break;
t--}return e.slice(0,t)}function Lf(e){let t=e.length;for(;t>0;){let s=e.charCodeAt(t-1);if(s!==32&&s!==9&&s!==10)break;t--}let n=e.indexOf(`
`,t);return n===-1?e:t===0?"":e.indexOf(`
`,n+1)===-1?e:e.slice(0,n)}function ii(e,t=!1){let n;if(t)n=e.trim().replace(pe.multipleSpaceGlobal," ");else{let r=e.replace(pe.multipleSpaceTabGlobal," "),o=r.startsWith(" ")?1:0,i=r.endsWith(" ")?r.
length-1:r.length;n=o||i<r.length?r.slice(o,i):r}let s=n.toLowerCase();return s.includes("\u0131")?s.split("\u0131").map(r=>r.toUpperCase().toLowerCase()).join("\u0131"):s.toUpperCase().toLowerCase()}
function _a(e,t){if(e.indexOf(t[0])===-1&&e.indexOf(t[1])===-1)return-1;let n=0;for(let s=0;s<e.length;s++)if(e[s]==="\\")s++;else if(e[s]===t[0])n++;else if(e[s]===t[1]&&(n--,n<0))return s;return n>0?
-2:-1}var v_=`?!.,:*_'"~`;function T_(e){return e>=65&&e<=90||e>=97&&e<=122}function Nf(e,t,n,s){let r=0;for(let o=0;o<t;o++)e[o]===n?r--:e[o]===s&&r++;return r}function Hd(e){let t=e.length,n,s;for(;t>
0;){let r=e[t-1];if(r===")"){if(n??=Nf(e,t,"(",")"),n<=0)break;n--,t--}else if(r==="]"){if(s??=Nf(e,t,"[","]"),s<=0)break;s--,t--}else if(r===";"){let o=t-2;for(;o>=0&&T_(e.charCodeAt(o));)o--;t=o>=0&&
o<t-2&&e[o]==="&"?o:t-1}else if(v_.includes(r))t--;else break}return t}var Ds=new WeakMap,Na=0;function Oa(e,t){let n={"*":-1,_:-1},s=-1,r=e.length;for(let o=0;o<r;o++){let i=e[o];if(i!=="*"&&i!=="_"&&
i!=="~")continue;let l=o+1;for(;l<r&&e[l]===i;)l++;if(o>0){let c=e[o-1];c!==" "&&c!=="	"&&c!==`
`&&c!=="\r"&&c!=="\f"&&(i==="~"?s=o:(n[i]=o,t&&(t.closerRunStarts[i].push(o),t.closerCharSuffix[i].push(l-o))))}o=l-1}return{maskedSrc:e,lastPossibleEmStrongCloserIndex:n,lastPossibleDelCloserIndex:s}}
function Of(e){let t={closerRunStarts:{"*":[],_:[]},closerCharSuffix:{"*":[],_:[]}};Oa(e,t);for(let n of["*","_"]){let s=t.closerCharSuffix[n];for(let r=s.length-2;r>=0;r--)s[r]+=s[r+1]}return t}function C_(e,t,n,s){
let r=t===void 0?{}:Oa(t);n&&(r.tag=n),s&&(r.code=s,Na++);let o=Ds.get(e);o?o.push(r):Ds.set(e,[r])}function P_(e){let t=Ds.get(e);t&&(t.pop()?.code&&Na--,t.length===0&&Ds.delete(e))}function Jd(e,t){
let n=Ds.get(e)?.at(-1);return n?.maskedSrc===t?n:void 0}function Xd(e,t){return Jd(e,t)??Oa(t)}function qd(e,t,n){return Xd(e,t).lastPossibleEmStrongCloserIndex[n]}function A_(e,t,n,s){let r=Jd(e,t),
o=r?r.closerRunIndex??=Of(t):Of(t),i=o.closerRunStarts[n],l=0,c=i.length;for(;l<c;){let u=l+c>>>1;i[u]<s?l=u+1:c=u}return l<i.length?o.closerCharSuffix[n][l]:0}function Ud(e,t){return Xd(e,t).lastPossibleDelCloserIndex}
function Gd(e,t){let n=Ds.get(e)?.at(-1)?.tag;return n&&n.currentSrc===t?n:void 0}function bi(e,t){let n=e.lastGt??=e.src.lastIndexOf(">");if(n<=t)return!1;let s=e.src,r=s.charCodeAt(t+1);return r===63?
(e.lastPiEnd??=s.lastIndexOf("?>"))>=t+2:r===33?s.charCodeAt(t+2)===45&&s.charCodeAt(t+3)===45?(e.lastCommentEnd??=s.lastIndexOf("-->"))>=t+2:s.startsWith("<![CDATA[",t)?(e.lastCdataEnd??=s.lastIndexOf(
"]]>"))>=t+9:n>=t+3:!0}function M_(e,t){if(Na===0)return;let n=Ds.get(e)?.at(-1)?.code;return n&&n.currentSrc===t?n:void 0}function Ia(e,t){let n=t;for(;e.charCodeAt(n)===96;)n++;return n-t}function Da(e,t,n){
for(;(t=e.indexOf("`",t))!==-1;){let s=Ia(e,t);if(s===n)return t;t+=s}return-1}function Bs(e,t=0){let n=t,s="";for(let r of e)if(r==="	"){let o=4-n%4;s+=" ".repeat(o),n+=o}else s+=r,n++;return s}function Ba(e,t,n){
let s=n.blockquoteFenceClose.exec(e)?.[1];return s&&s[0]===t[0]&&s.length>=t.length}function ka(e,t){let n=0,s=0;for(;e[s]===" "||e[s]==="	";){let r=e[s]==="	"?4-n%4:1;if(n+r>t)return n<t?" ".repeat(n+
r-t)+e.slice(s+1):e.slice(s);n+=r,s++}return e.slice(s)}function E_(e){let t="",n=0;for(let s=0;s<e.length;s++){let r=e[s],o="",i=0,l=0,c=0,u=0,p=0;for(;p<r.length&&c<u+4;p++)if(r[p]===" "||r[p]==="	")
c+=r[p]===" "?1:4-c%4;else if(r[p]===">"&&(!t||i<n))o+=" ".repeat(c-o.length)+">",c++,i++,l=p+1,u=c+ +(r[l]===" "||r[l]==="	");else break;i!==n&&(t="");let f=i?o+" ".repeat(c-o.length)+r.slice(p):r,h=f.
slice(u);if(t){if(!Ba(h,t,pe)){r[l]==="	"&&o.length%4!==3&&(o+=" ".repeat(4-o.length%4),l++),e[s]=o+r.slice(l);continue}t=""}else{if(pe.blockquoteListItemStart.test(h))break;t=pe.blockquoteFenceOpen.exec(
h)?.[1]??"",n=i}e[s]=f}}var $_=33,R_=63,L_=Pn.normal.fences,N_=Pn.normal.lheading,O_=Pn.normal.lheadingAfterDef,I_=Pn.gfm.paragraph,D_=pe.listIsTask,jd=9,Ur=10,wr=32,wa=33,B_=45,If=60,F_=61,li=91,Df=92,
z_=96,W_=126,_i=Mt.normal.tag,Fa=Mt.normal.autolink,za=Mt.normal.code,Bf=Mt.normal.anyPunctuationOutsideCode,H_=Mt.normal.anyPunctuation,J_=Mt.normal.link,X_=Mt.normal.reflink,Ff=10;function Wa(e,t,n,s,r,o,i,l){
return!l&&r&&(!o||!i||e.charCodeAt(1)===$_||e.charCodeAt(1)===R_)?n.exec(e)||(s?t.exec(e):null):(s?t.exec(e):null)||(r?n.exec(e):null)}function Vd(e,t,n,s){if(n===za){let o=Ia(e,t);if(!s.has(o)){let i=Da(
e,t+o,o);if(i!==-1)return i+o-1;s.add(o)}return t+o-1}let r=n.exec(e.slice(t));return r?t+r[0].length-1:t}function q_(e,t){if(!e.includes("\\")||!e.includes("\\[")&&!e.includes("\\]"))return e;let n="",
s=0,r;for(let o=0;o<e.length;o++){if(e[o]==="\\"&&e[o+1]!==void 0){(e[o+1]==="["||e[o+1]==="]")&&(n+=e.slice(s,o)+e[o+1],s=o+2),o++;continue}e[o]==="`"&&(o=Vd(e,o,t.inline.code,r??=new Set))}return s===
0?e:n+e.slice(s)}function zf(e,t,n){let{anyPunctuation:s}=t.inline,r=s===H_&&!e.includes("\\")?e:e.replace(s,"$1");if(n||!r.includes("&"))return r;let o=r!==e;return!o&&!t.other.numericCharacterReference.
test(r)?r:U_(e,t,o)}function U_(e,t,n){let{anyPunctuation:s}=t.inline,{numericCharacterReferenceOrAmpersand:r,escapeTestNoEncode:o}=t.other,i=[],l="";function c(h){if(h.includes("&")){let m=h.split("&");
l+=m[0];for(let b=1;b<m.length;b++)i.push(l),l=m[b]}else l+=h}function u(h){let m=0;r.lastIndex=0;let b;for(;(b=r.exec(h))&&b[0]&&(l+=h.slice(m,b.index),c(Wd(b[1],b[2])),m=b.index+b[0].length,!!r.global);)
;l+=h.slice(m)}let p=0;if(n){s.lastIndex=0;let h;for(;(h=s.exec(e))&&h[0]&&(u(e.slice(p,h.index)),c(h.length>1?h[1]??"":"$1"),p=h.index+h[0].length,!!s.global););}if(u(e.slice(p)),!i.length)return l;i.
push(l);let f=i[0];for(let h=1;h<i.length;h++){let m=i[h],b=m.indexOf(";");f+=(b>0&&!o.test("&"+m.slice(0,b+1))?"&amp;":"&")+m}return f}function Wf(e,t,n,s,r){let o=t.href,i=t.title||null,l=q_(e[1],r),
c=e[0].charAt(0)==="!",u=s.state.inLink,p=s.state.linkEmitted,f=s.state.inRawBlock;s.state.inLink=!0,s.state.linkEmitted=!1;let h,m=!1,b=!1;try{h=s.inlineTokens(e[1]),m=s.state.linkEmitted,b=!0}finally{
s.state.linkEmitted=p,s.state.inLink=u,(c||!b)&&(s.state.inRawBlock=f)}if(c)m&&!s.options.pedantic&&(s.state.linkEmitted=!0);else{if(m){s.state.inRawBlock=f;return}s.state.linkEmitted=!0}return{type:c?
"image":"link",raw:n,href:o,title:i,text:l,tokens:h}}var Kd=pe.beginningSpace,{exec:G_,source:j_,flags:V_}=Kd;function K_(e,t,n,s){let r=n.other.indentCodeCompensation.exec(e);if(r===null)return t;let o=r[1].
length,{beginningSpace:i}=n.other;if(o<=3&&!t.includes("	")&&i===Kd&&i.exec===G_&&i.source===j_&&i.flags===V_){let l="",c=0,u=0;do{let p=u;for(;p<u+o&&t[p]===" ";)p++;p>u&&(l+=t.slice(c,u),c=p),u=t.indexOf(
`
`,p)+1}while(u);return l+t.slice(c)}return t.split(`
`).map(l=>{let c=n.other.beginningSpace.exec(l);if(c===null)return l;let[u]=c,p=u.indexOf("	");if(p!==-1&&p<o){if(s)return" ".repeat(4-o)+l.slice(p+1);if(e[o]==="~")return l}return l.slice(Math.min(u.
length,o))}).join(`
`)}function eo(e,t,n){return e.includes("	")?e.replace(n.leadingSpaceTab,s=>Bs(s,t)):e}function Kr(e){let t=e.indexOf(`
`);return t<0?e:e.slice(0,t)}function Zo(e,t,n){let s=t.listTextInterrupt.exec(e);return!s||n&&s[0]==="|"}function Q_(e,t,n){if(e.unsure)return;if(e.fence){Ba(t,e.fence,n.other)&&(e.fence="");return}let s=n.
other.blankLine.test(t);if(e.html){(e.html===n.other.blankLine?s:e.html.test(t))&&(e.html=null);return}if(s){e.paragraph=!1;return}let r=t.search(n.other.nonSpaceChar);if(r>=4)return;let o=t[r];if((o===
"-"||o==="_"||o==="*")&&n.block.hr.test(t)||e.paragraph&&n.other.listSetextUnderline.test(t)){e.paragraph=!1;return}if(o===">"||(e.paragraph?n.other.listInterruptsParagraph:n.other.blockquoteListItemStart).
test(t)){e.unsure=!0;return}let i=!1;if(o==="<"){let l=n.other.listHtmlBlockStart.exec(t);if(l){let c=n.other.listHtmlBlockEnds[l.slice(1).findIndex(Boolean)];e.html=c.test(t)?null:c,i=!0}else(n.other.
htmlBeginRegex(4).test(t)||!e.paragraph&&n.block.html.test(t))&&(e.html=n.other.blankLine,i=!0)}else(o==="`"||o==="~")&&(e.fence=n.other.blockquoteFenceOpen.exec(t)?.[1]??"");e.paragraph=!i&&!e.fence&&
!(o==="#"&&n.block.heading.test(t))}function Y_(e,t,{other:n}){if(e==="?")return e;if(e)return Ba(t,e,n)?"":e;let s=0;for(;s<3&&t[s]===" ";)s++;return t[s]==="<"||t[s]===">"||n.blockquoteListItemStart.
test(t)?"?":t[s]!=="`"&&t[s]!=="~"?"":n.blockquoteFenceOpen.exec(t)?.[1]??""}function ya(e){let t=0;for(let n=e.indexOf(`
`);n>=0;n=e.indexOf(`
`,n+1))t++;return t}function Qd(e,t,n,s,r){for(let o=0;o<e.length;o++){let i=e[o],l=n;if(o<e.length-1&&(n+=ya(i.raw)),s&&i.type==="list"){let S=i.items,T=l;for(let M=0;M<S.length;M++)Qd(S[M].tokens,t,
T,s,r),M<S.length-1&&(T+=ya(S[M].raw));continue}if(i.type!=="code"||i.codeBlockStyle==="indented")continue;let c=i.raw.split(`
`),u=c.at(-1)?c:c.slice(0,-1),p=u[0].trimStart(),f=r.blockquoteFenceOpen.exec(u[0])?.[1],h=u.length>1?r.blockquoteFenceClose.exec(u.at(-1))?.[1]:void 0;if(!f||!t[l]?.endsWith(p))continue;let m=h?.[0]===
f[0]&&h.length>=f.length,b=l+(m?u.length-1:c.length);if(b>t.length)continue;let _=t.slice(l+1,b);if(!_.some(S=>S.includes("	")))continue;let x=Bs(t[l].slice(0,-p.length)).length,v=x-(u[0].length-p.length);
if(v<0||!_.every((S,T)=>{let M=c[T+1],A=eo(S,0,r),O=A.search(r.nonSpaceChar),L=O>=0&&O<v&&A===M?A:A.slice(v);return L===M||T===c.length-2&&M&&Qn(L)===M}))continue;let w=_.map(S=>ka(S,x)).join(`
`);i.text=!w||w.endsWith(`
`)?w+`
`:w}}function xa(e,t,n,s){for(let r=0;r<e.length;r++){let o=e[r];if(o.type==="list")xa(o.items,t,n,s);else if(o.type==="list_item")xa(o.tokens,t,n,s);else if(o.type==="code"&&o.codeBlockStyle==="inden\
ted"){let i=o.text.split(`
`);for(let l=0;l<i.length;l++){let c=t[n+l],u=i[l];if(u[0]!==" "||!c)continue;let p=c.indexOf("	");if(p<0)continue;let f=u.replace(s.leadingSpaceTab,"");if(!c.endsWith(f))continue;let h=c.length-f.length;
if(p>=h)continue;let m=c.slice(0,h),b=Qn(m);if(b){if(l||!s.onlyMarkers.test(b))continue;let _=Bs(b).length,x=ka(" ".repeat(_)+m.slice(b.length),_+5);x.includes("	")&&(i[l]=x+f)}else{let _=Bs(m).length-
(u.length-f.length);_>=4&&(i[l]=ka(c,_))}}o.text=i.join(`
`)}if(r===e.length-1)break;n+=ya(o.raw)}}function Hf(e,t,n){let s=e,r=0,o=e.startsWith(" >")?1:0,i=!0,l;for(;!t.test(s)&&(l=n.other.nestedBlockMarker.exec(s));){let u=e.length-s.length+l[0].search(n.other.
nonSpaceChar);i&&(r+=u-o,o=u),i=e[u]!==">",s=s.slice(l[0].length),i||(o=e.length-s.length)}let c=e.search(n.other.nonSpaceChar);return c>1&&e[c]===">"?[s,-1]:[s,i?r+e.length-s.length+s.search(n.other.
nonSpaceChar)-o:r]}function Jf(e,t){return t.orderedListText.test(e)&&!t.listInterruptsParagraph.test(e)}function Z_(e,t,n){let s="",r;for(;r=n.other.nestedListMarkerSpace.exec(e);){let o=Bs(r[0],t);if(s+=
o,t+=o.length,e=e.slice(r[0].length),o.length-r[1].length>4)break}return s+e}function Xf(e,t){return!!((e+t)%3||!(e%3||t%3))}function qf(e,t,n,s,r){let o=e.charCodeAt(0)===wa?2:1;if(e.charCodeAt(o-1)!==
li)return null;let i=[],l=0,c=0;for(let u=o;u<e.length;u++)switch(e[u]){case"\\":if(e[u+1]==="`")return null;u++;break;case"`":{let p=u;for(;e[u+1]==="`";)u++;let f=u+1-p,h=i.length-1;for(;h>=0&&i[h].
length!==f;)h--;if(h>=0)c=i[h].depth,i.length=h;else if(i.push({start:p,length:f,depth:c})>Ff)return null;break}case"[":if(++l>Ff)return null;c++;break;case"]":{if(--c>=0)break;if(e[u+1]!==n)return null;
let p=e.slice(o,u),f=p.includes("`")?t.exec(e.slice(u)):null;return!f||i.some(h=>za.test(e.slice(h.start)))||Sa(e,p,o,s,r,!0)?null:[e.slice(0,u)+f[0],p,...f.slice(1)]}}return null}function Sa(e,t,n,s,r,o=!1){
if(!t.includes("<"))return!1;let i=s.inline.tag===_i,l=s.inline.autolink===Fa,c=i||l?Gd(r,e)??{src:e,currentSrc:e}:void 0,u=c?c.src.length-e.length:0,p=c?c.lastGt??=c.src.lastIndexOf(">"):0;if(i&&l&&p<=
u+n)return!1;let f;for(let h=0;h<t.length;h++){if(t[h]==="\\"){h++;continue}if(t[h]==="`"){h=Vd(t,h,s.inline.code,f??=new Set);continue}if(t[h]!=="<")continue;let m=u+n+h;if(i&&l&&p<=m)return!1;let b=Wa(
e.slice(n+h),s.inline.tag,s.inline.autolink,!i||bi(c,m),!l||p>m,i,l);if(b){if(b[0].length>t.length-h||o&&s.other.bracketOrBacktick.test(b[0]))return!0;h+=b[0].length-1}}return!1}function ai(e){if(!e)return!1;
let t=e.length-1;for(;t>=0&&e[t].type==="space";){if(e[t].raw.includes(`
`))return!1;t--}let n=e[t];return!n||n.raw.endsWith(`
`)?!1:n.type==="paragraph"||n.type==="text"||n.type==="def"?!0:n.type==="list"?ai(n.items.at(-1)?.tokens):n.type==="blockquote"?ai(n.tokens):!1}var Uf=new WeakMap;function Gf(e,t){if(e.ahead&&(e.ahead.
left-=t)<0)throw new Error}function ek(e,t,n,s){let{state:r,inlineQueue:o,tokens:i}=e,{links:l}=i;n.left-=t.length,n.depth++,e.state={...r,top:!1,lineColumn:s,ahead:n},e.inlineQueue=[],i.links=Object.
create(null);try{return ai(e.blockTokens(t,[]))}catch{return!0}finally{e.state=r,e.inlineQueue=o,i.links=l,n.depth--}}function Yd(e,t){return e.includes("	")&&e.split(`
`).some(n=>t.tableDelimiterRow.test(n.trimStart().replace(t.nestedContainerMarkers,"")))}function ri(e,t){return(t?.lineColumn?.(e.length-e.indexOf(`
`)-1)??0)<0}function Qr(e,t){if(!e||!t.other.tableDelimiter.test(e[2]))return;let n=ba(e[1]),s=ba(e[2]);if(n.length===s.length)return[n,s]}function jf(e,t,n,s,r){if(!s.gfm||s.pedantic||!n.other.tableDelimiter.
test(e))return-1;for(let o=0,i;(i=e.indexOf(`
`,o))>=0;o=i+1){let l=n.other.tableHeader.exec(e.slice(o));if(l&&!ri(t.slice(o),r))return Qr(l,n)?o:-1}return-1}function tk(e,t,n){for(;n!==-1&&n<t;){let s=n+1,r=s+3;for(;s<r&&e.charCodeAt(s)===wr;)s++;
let o=e.charCodeAt(s);if(o===F_||o===B_)return!0;if(s>=t)return!1;n=e.indexOf(`
`,s)}return!1}var nk=new Set(["code","heading","hr","html","table"]);function sk(e,t,n,s,r,o,i,l,c,u){let{rules:p,lexer:f,options:h}=u,{block:m,other:b}=p,{inlineQueue:_}=f,{pedantic:x,gfm:v}=h,w=v&&!x,
S=b.nextBulletRegex(r),T=b.hrRegex(r),M=b.fencesBeginRegex(r),A=(x?b.pedanticHeadingBeginRegex:b.headingBeginRegex)(r),O=b.htmlBeginRegex(r),L=b.blockquoteBeginRegex(r),N,I,E=0,z=!1,R=!1,D=x?-2:-1,B=0,
Z=0,G=!1,ke=!0,ne=0,se={fence:"",html:null,paragraph:!1,unsure:!1},ge=0;for(;e;){let ae=Kr(e),X=x?ae.replace(b.listReplaceNesting,"  "):ae,Re=!x&&c?.(e.length)===-2;if(!Re&&(S.test(X)||L.test(X)||M.test(
X)||A.test(X)||O.test(X)||T.test(X)))break;let ze=x?X:eo(X,0,b),ve=ze.search(b.nonSpaceChar);if(!Re&&ve>=r||b.blankLine.test(X))s+=`
`+ze.slice(r),R=!1;else{if(n)break;let ce=w&&b.tableDelimiterRow.test(X);if(!x&&!R){for(let Xe of s.slice(ge).split(`
`))Q_(se,Xe,p);if(se.fence||se.html&&(l||va(u)))break;let We=!1,rt="",Ot=s.slice(ne).split(`
`);for(let Xe=0;Xe<Ot.length;Xe++){let It=Ot[Xe];if(D===-2)continue;let ot=It.search(b.nonSpaceChar),Dt=(D===-1||Z<0)&&!ke;if(ke=ot<0,ne+=It.length+1,rt&&(ot<0||ot>=D)){rt=Y_(rt,It.slice(D),p);continue}
if(rt="",ce&&ot<0&&D>0&&!B){We=!0;continue}if(We&&ot>=D+4)continue;if(We=!1,ot<0){D=-1;continue}let He=It.slice(ot);if(ce&&(Z=-1),D>=0){let me=Z>=0?Z:D;if(ot>=me+4||Zo(He,b,ce)||ce&&b.blockquoteListItemStart.
test(He)&&!b.listInterruptsParagraph.test(He)||ot>=D&&Z===D&&Jf(He,b)||G&&ot>=me&&He[0]===">"&&Jf(He.replace(b.blockquoteSetextReplace2,""),b))continue}D=-1;let st=ce?Bs(It,o+r):It,[it,An]=st.includes(
"	")?[st,ot]:Hf(st,T,p),ue=it.search(b.nonSpaceChar);if(ue<0)continue;let j=it.slice(ue);if(ue<4&&Zo(j,b,ce)){D=st.length-j.length;let me=st.indexOf(">");ce&&me>=0&&me<D&&(D=me),B=it===st?D+4:0,Z=An,G=
me===An&&st.lastIndexOf(">",D)===me,(Dt&&He[0]!==">"&&!b.listInterruptsParagraph.test(He)||m.def.test(j)||ce&&(st.includes("|")||st.includes(">")))&&(Z=-1)}else if(ce&&it!==st&&!b.blockquoteStart.test(
st)){if(D=st.length-it.length,j[0]==="<"){let me=Xe+1,Ye=ne-1;for(;me<Ot.length;){let Mn=Ot[me].search(b.nonSpaceChar);if(Mn>=0&&Mn<D)break;Ye+=Ot[me].length+1,me++}let Jn=it+s.slice(ne-1,Ye);m.html.exec(
Jn)?.[0]===Jn&&(rt="?")}else rt=b.blockquoteFenceOpen.exec(it)?.[1]??"";B=0,We=!0}else ue<4&&"`~<".includes(j[0])&&(D=-2)}if(rt)break;if(b.onlyMarkers.test(t)&&(l?l.depth<2:va(u))){let Xe=Qn(s),It=2*s.
length+100,ot=l?0:Uf.get(_)??2e4,Dt=l??{left:It+ot-E,depth:0};if(Xe.length<=Dt.left){let He=ek(f,Xe,Dt,N||I||ce||w&&Yd(Xe,b)?st=>{let it=Xe.length-st;return I?.has(it)?-2:N?.has(it)?-1:i}:void 0);if(l||
(E=It-Math.max(Dt.left-ot,0),Dt.left<ot&&Uf.set(_,Math.max(Dt.left,0))),!He){z=!!ce&&Xe.includes("	");break}}}We&&(D=-1)}let nt=t;if(!x&&!s.includes(`
`)&&!t.includes("	")&&([nt]=Hf(t,T,p),b.blankLine.test(nt)))break;let xt=!R&&nt.replace(b.tabCharGlobal,"    ").search(b.nonSpaceChar)>=4;if(!R){if(xt&&D<0||M.test(nt)||A.test(nt)||O.test(nt)||T.test(
nt)||nt!==t&&m.html.test(nt))break;if(!x){let We=t.replace(b.nestedContainerMarkers,"");if(m.fences.test(We)||m.heading.test(We)||m.hr.test(We))break}}let Je=!x&&b.listSetextUnderline.test(X)&&(Re||xt||
R||!X.includes("	")&&m.lheading.test(`${t}
${X}`)),Nt=ze.slice(ve),qt=Je?" ".repeat(xt?B:D>=0&&!B?0:4)+X.trimStart():X;if(ce)Re||(N??=new Set).add(s.length+1),qt=X.trimStart();else if(!Re&&D>=0&&!B&&Z>=0&&ve>=4&&Z+4<=ve+r)qt=!v&&D>Z&&Zo(Nt,b)?
Nt:" ".repeat(Math.max(Z+4,D>Z?ve:0))+Nt;else{if(!Re){let We=!x&&!R&&ze.startsWith("    ")?m.list.exec(t):null;if(We?.[2]){let rt=We[1].length,Ot=eo(We[2],rt,b),Xe=Ot.search(b.nonSpaceChar);Xe>0&&Xe<=
4&&!b.nestedBlockMarker.test(Ot.slice(Xe))&&ve>=rt+Xe&&b.listInterruptsParagraph.test(ze.slice(rt+Xe))&&(qt=`    ${ze}`)}}Zo(Nt,b)||(Z=-1)}Re&&(I??=new Set).add(s.length+1),s+=`
`+qt,ne=s.length+1,ge=ne,se.paragraph=!0,R=!0}n=b.blankLine.test(X),e=e.slice(ae.length+1),t=ze.slice(r)}return{src:e,itemContents:s,lazyRows:N,endedByRow:z,quoteLazyRows:I}}function rk(e,t,n,s,r){let{
other:o}=s,{inlineQueue:i}=n,l=o.listIsTask===D_;for(let c=0;c<e.items.length;c++){let u=e.items[c],p=0;if(!r)for(;p<u.tokens.length&&(u.tokens[p].type==="space"||u.tokens[p].type==="def");)p++;let f=u.
tokens[p];if(!f||f.type!=="text"&&f.type!=="paragraph"||l&&f.text.charCodeAt(0)!==li||!o.listIsTask.test(f.text))continue;let h=o.listTaskCheckbox.exec(f.text);if(!h)continue;u.task=!0;let m=0;for(let w=0;w<
p;w++)m+=u.tokens[w].raw.length;let b=f.raw.charCodeAt(0),_=b===wr||b===jd?o.leadingSpaceTab.exec(f.raw)[0].length:0,x=m+_;u.text=x?u.text.slice(0,x)+u.text.slice(x).replace(o.listReplaceTask,""):u.text.
replace(o.listReplaceTask,""),f.raw=(_?f.raw.slice(_):f.raw).replace(o.listReplaceTask,""),f.text=f.text.replace(o.listReplaceTask,"");for(let w=t[c];w<i.length;w++)if(i[w].tokens===f.tokens){i[w].src=
i[w].src.replace(o.listReplaceTask,"");break}let v={type:"checkbox",raw:h[0]+" ",checked:h[0][1]==="x"||h[0][1]==="X"};u.checked=v.checked,e.loose?f.tokens?(f.raw=v.raw+f.raw,f.text=v.raw+f.text,f.tokens.
unshift(v)):u.tokens.splice(p,0,{type:"paragraph",raw:v.raw,text:v.raw,tokens:[v]}):u.tokens.splice(p,0,v)}}var Lt=class{options;rules;lexer;constructor(e){this.options=e||fs}space(e){let t=this.rules.
block.newline.exec(e);if(!(!t||t[0].length===0))return{type:"space",raw:t[0]}}code(e){let t=this.lexer?.state.lastToken?.type;if(!this.options.pedantic&&(t==="def"||this.options.gfm&&(t==="paragraph"||
t==="text")))return;let n=this.rules.block.code.exec(e);if(!n)return;let s=this.options.pedantic?n[0]:Lf(n[0]).replace(this.rules.other.codeTrailingBlankLine,""),r=s.replace(this.rules.other.codeRemoveIndent,
"");return{type:"code",raw:s,codeBlockStyle:"indented",text:r}}fences(e){let t=this.rules.block.fences.exec(e);if(!t)return;let n=t[0],s=this.lexer.state.top&&!this.lexer.state.inBlockquote,r=K_(n,t[3]||
"",this.rules,s);t[3]!==void 0&&(r===""||r.endsWith(`
`))&&(r+=`
`),!s&&this.rules.block.fences===L_&&n.length===e.length&&n.endsWith(`
`)&&(r+=r&&!r.endsWith(`
`)?`

`:`
`);let o=t[2];if(o){let i=0,l=o.length;for(;i<l&&(o[i]===" "||o[i]==="	");)i++;for(;l>i&&(o[l-1]===" "||o[l-1]==="	");)l--;o=o.slice(i,l).replace(this.rules.inline.anyPunctuation,"$1")}return{type:"co\
de",raw:n,lang:o,text:r}}heading(e){let t=this.rules.block.heading.exec(e);if(!t)return;let n;if(this.options.pedantic)n=t[2].trim(),this.rules.other.endingHash.test(n)&&(n=mn(n,"#").trim());else{if(n=
Qn(t[2]),this.rules.other.endingHash.test(n)){let s=mn(n,"#");(!s||this.rules.other.endingSpaceTabChar.test(s))&&(n=Qn(s))}n=n.replace(this.rules.other.leadingSpaceTab,"")}return{type:"heading",raw:mn(
t[0],`
`),depth:t[1].length,text:n,tokens:this.lexer.inline(n)}}hr(e){let t=this.rules.block.hr.exec(e);if(t)return{type:"hr",raw:mn(t[0],`
`)}}blockquote(e){let t=this.rules.block.blockquote.exec(e);if(!t)return;let n=mn(t[0],`
`).split(`
`),s=n.length,r=[],o=[],{pedantic:i,gfm:l}=this.options,c=l&&!i,{state:u}=this.lexer,{other:p}=this.rules,{top:f,lineColumn:h,inBlockquote:m,lastToken:b}=u,_=t[0].includes("	"),x=_&&(h?h(e.length)>0:f&&
!m)?new Map:void 0,v=0,w=0,S=0,T,M="";Gf(u,t[0].length),u.inBlockquote=!0,u.lineColumn=x&&(A=>x.get(v-1-A)??0);try{for(;w<s;){let A=T?s:w;for(;A<s&&!p.blockquoteStart.test(n[A])&&!(A>w&&c&&p.tableDelimiterRow.
test(n[A]));)A++;for(;A<s&&p.blockquoteStart.test(n[A]);)A++;let O=n.slice(w,A);_&&!T&&f&&!m&&E_(O);let L=S,N,I=T?.type==="list"&&!i?T.raw.length+M.length+1:-1;for(let D=0;D<O.length;D++){let B=O[D];if(B[0]===
">"||p.blockquoteStart.test(B)){let Z=B.indexOf(">")+1;B=B.slice(Z);let G=B[0]===" "||B[0]==="	";if(_){let ke=h?.(e.length-L)??0,ne=(ke<0?0:ke)+Z;B[0]==="	"&&T?.type!=="blockquote"&&(B=eo(B,ne,p)),x?.
set(v,ne+Number(G))}G&&(B=B.slice(1))}else I>=0&&(N??=new Set).add(I),!T&&D&&p.listSetextUnderline.test(B)?B="    "+B.trimStart():T?.type==="list"&&c&&p.tableDelimiterRow.test(B)&&(B=B.trimStart());I>=
0&&(I+=B.length+1),L+=n[w+D].length+1,v+=B.length+1,O[D]=B}let E=O.join(`
`);if(T){let D=T.raw+M,B=D+`
`+E,Z=u.lineColumn;if(u.lastToken=o.at(-1),u.top=f,N){let ne=B.length;u.lineColumn=se=>N.has(ne-se)?-2:Z?.(se)??0}let G;try{G=this[T.type](B)}finally{u.lineColumn=Z}o.push(G);let ke=G.raw.slice(D.length).
split(`
`).length-1;if(T.type==="blockquote"){B.slice(G.raw.length)===`
`&&(ke=O.length);let ne=r.pop();r.push(ne.slice(0,Math.max(0,ne.length-M.length-T.text.length))+G.text)}for(let ne=0;ne<ke;ne++){let se=n[w++];S+=se.length+1,T.type==="list"&&r.push(p.blockquoteStart.
test(se)?O[ne]:se)}if(T=void 0,w===s||!p.blockquoteStart.test(n[w]))break;continue}if(w=A,S=L,r.push(E),u.top=!0,u.lastToken=b,this.lexer.blockTokens(E,o,!0),A===s)break;let z=o.length-1;if(M="",!i)for(;o[z]?.
type==="space";)M=o[z--].raw+M;let R=o[z]?.type;if(nk.has(R)||R==="list"&&!i&&!ai(o[z].items.at(-1)?.tokens))break;(R==="blockquote"||R==="list")&&(T=o[z],o.length=z)}}finally{u.lineColumn=h,u.top=f,u.
inBlockquote=m,u.lastToken=b}return{type:"blockquote",raw:e.slice(0,S-1),tokens:o,text:r.join(`
`)}}list(e){let{block:t,other:n}=this.rules,s=t.list.exec(e);if(!s)return;let{state:r,inlineQueue:o}=this.lexer,{pedantic:i,gfm:l}=this.options,c=l&&!i,u=r.lastToken?.type;if(!i&&(u==="paragraph"||u===
"text"||u==="def")&&!n.listInterruptsParagraph.test(e))return;let p=e,f=s[1].trim(),h=f.length>1,m={type:"list",raw:"",ordered:h,start:h?+f.slice(0,-1):"",loose:!1,items:[]},b=n.listItemRegex(h?"\\d{1,\
9}\\"+f.slice(-1):i?"[*+-]":"\\"+f),{lineColumn:_,top:x,ahead:v}=r,w=[],S=!1,T=!this.options.pedantic&&this.fences===to.fences&&!this.options.extensions?.block?.length,M=this.list===to.list;for(;e&&(s=
b.exec(e))&&!t.hr.test(e);){let N="",I,E,z=!1,R=_?.(e.length),D=R&&R>0?R:0,B=e;e=e.slice(s[0].length);let Z=Kr(s[2]),G=s[1].length,ke=i?Bs(Z,G):eo(Z,D+G,n),ne=n.blankLine.test(ke),se=ne?Kr(e):"",ge=ne?
1:ke.search(n.nonSpaceChar);ge>4&&(ge=1);let ae=i?2:G+ge,X=R===0?0:D+ae;if(i?N=ke.replace(n.leadingSpaceTab,""):ne||(ke=ke.slice(ge),r.top&&!r.inBlockquote&&ke.includes("	")&&(ke=Z_(ke,ae,this.rules)),
N=ke),ne&&n.blankLine.test(se))do e=e.slice(se.length+1),se=Kr(e);while(e&&n.blankLine.test(se));else e&&({src:e,itemContents:N,lazyRows:I,endedByRow:z,quoteLazyRows:E}=sk(e,ke,ne,N,ae,D,X,v,_,this));
let Re=B.slice(0,B.length-e.length);if(m.loose||(m.loose=S,S=n.doubleBlankLine.test(Re)),I||E||z||c&&Yd(N,n)){let ze=m.items.length;w[ze]=ve=>{let ce=m.items[ze].text.length-ve;return E?.has(ce)?-2:I?.
has(ce)?-1:X}}m.items.push({type:"list_item",raw:Re,task:!1,loose:!1,text:N,tokens:[]})}let A=m.items.at(-1);if(!A)return;if(A.raw=Qn(A.raw),A.text=Qn(A.text),m.raw=Qn(p.slice(0,p.length-e.length)),v&&
e)return m;let O=[],L;for(let N=v?m.items.length-1:0;N<m.items.length;N++){let I=m.items[N];r.top=!1,O.push(o.length),r.lineColumn=w[N];try{Gf(r,I.text.length),I.tokens=this.lexer.blockTokens(I.text,[])}finally{
r.lineColumn=_,r.top=x}if(v)return m;if(T&&I.raw.includes("	")&&I.tokens.some(E=>E.type==="code"&&E.codeBlockStyle!=="indented"||M&&E.type==="list")&&n.tabIndentedLine.test(I.raw)&&Qd(I.tokens,I.raw.split(
`
`),0,M,n),T&&x&&!r.inBlockquote&&(I.raw.includes(" 	")||I.raw.includes("		"))&&I.tokens.some(E=>E.type==="list"||E.type==="code"&&E.codeBlockStyle==="indented")&&(L??=va(this))&&xa(I.tokens,I.raw.split(
`
`),0,n),!m.loose){for(let E of I.tokens)if(E.type==="space"&&n.anyLine.test(E.raw)){m.loose=!0;break}}}if(l&&rk(m,O,this.lexer,this.rules,i),m.loose)for(let N of m.items){N.loose=!0;for(let I of N.tokens)
I.type==="text"&&(I.type="paragraph")}return m}html(e){let t=this.rules.block.html.exec(e);if(!t)return;let n=this.lexer.state.lastToken?.type;if(!this.options.pedantic&&(n==="paragraph"||n==="text"||
n==="def")&&!this.rules.other.htmlBeginRegex(4).test(e))return;let s=Lf(t[0]),r=s===t[0]?s:s+`
`;return{type:"html",block:!0,raw:s,pre:t[1]==="pre"||t[1]==="script"||t[1]==="style",text:r}}def(e){let t=this.lexer?.state.lastToken?.type;if(!this.options.pedantic&&this.options.gfm&&(t==="paragrap\
h"||t==="text"))return;let n=!this.options.pedantic&&this.lexer?.state.lastToken?.type==="def"?this.rules.other.leadingSpaceTab.exec(e)?.[0]??"":"";e=e.slice(n.length);let s=this.rules.block.def.exec(
e),r=s?mn(s[0],`
`):"";if(!this.options.pedantic&&r.includes(`
`)){let c=r.search(this.rules.other.defInterrupt),u=c<0?r:r.slice(0,c),p=jf(u,e,this.rules,this.options,this.lexer?.state),f=p<0?u.length:p;f<r.length&&(s=this.rules.block.def.exec(e.slice(0,f)),r=s?mn(
s[0],`
`):"")}if(!s||!this.rules.other.startAngleBracket.test(s[2])&&_a(s[2],"()")!==-1)return;let o=ii(s[1],this.options.pedantic),i=s[2]?s[2].replace(this.rules.other.hrefBrackets,"$1").replace(this.rules.
inline.anyPunctuation,"$1"):"",l=s[3];return l&&(l=l.slice(1,-1),!this.options.pedantic&&l.includes(`
`)&&(l=l.replace(this.rules.other.setextContinuationIndent,`
`)),l=zf(l,this.rules,this.options.pedantic)),{type:"def",tag:o,raw:n+r,href:i,title:l}}table(e){let{block:t,other:n}=this.rules,s;if(this.options.gfm&&!this.options.pedantic){let p=e.includes(`
`)&&n.tableHeader.exec(e);if(!p)return;if(s=Qr(p,this.rules),!s||ri(e,this.lexer?.state)){this.lexer&&(this.lexer.state.rejectedTable=p[0]);return}}let r=t.table.exec(e);if(!r||(s??=Qr(r,this.rules),!s))
return;let[o,i]=s,l=r[3]&&n.tableContent.test(r[3])?r[3].replace(n.tableRowBlankLine,"").split(`
`):[],c=i.map(p=>n.tableAlignRight.test(p)?"right":n.tableAlignCenter.test(p)?"center":n.tableAlignLeft.test(p)?"left":null),u=(p,f)=>p.map((h,m)=>({text:h,tokens:this.lexer.inline(h),header:f,align:c[m]}));
return{type:"table",raw:mn(r[0],`
`),header:u(o,!0),align:c,rows:l.map(p=>u(ba(p,o.length),!1))}}lheading(e){let{block:t,other:n}=this.rules,{pedantic:s}=this.options,r=this.options.gfm&&!s,o=this.lexer?.state,i=!s&&o?.lastToken?.type===
"def",l=i?t.lheadingAfterDef:t.lheading,c=e.length,u=e,p=0;if(r&&l===(i?O_:N_)&&t.paragraph===I_&&e.charCodeAt(0)!==Ur){let b=e.indexOf(`
`);if(b===-1||b+1===c||e.charCodeAt(b+1)===Ur)return;let _=e.indexOf(`
`,b+1),x=0;if(_===-1||_+1===c||e.charCodeAt(_+1)===Ur)x=b+1;else{if(!i&&n.lheadingStartBlocker.test(e))return;let v=o?.rejectedTable,w=v&&e.startsWith(v)?Pf(t.paragraph):t.paragraph,S=0;for(;S<c;){let T=w.
exec(S?e.slice(S):e);if(!T)break;let M=S+T[0].length,A=M+1;if(A>=c||e.charCodeAt(A)===Ur){x=M;break}let O=e.slice(A);if(n.lheadingLineInterrupt.test(O)){x=A;break}let L=n.tableHeader.exec(O);if(!L||n.
listSetextUnderline.test(Kr(O)))break;if(!ri(O,o)){Qr(L,this.rules)&&(p=c-A,x=M);break}S=A}}if(x&&!tk(e,x,b)){p&&o&&(o.lheadingTableStop=p);return}p&&(u=e.slice(0,x))}let f=l.exec(u);if(!f){p&&o&&(o.lheadingTableStop=
p);return}let h=jf(f[1],e,this.rules,this.options,o);if(h>=0){o&&(o.lheadingTableStop=c-h);return}let m=s?f[1].trim():Qn(f[1]).replace(n.leadingSpaceTab,"");return!s&&m.includes(`
`)&&(m=m.replace(n.setextContinuationIndent,`
`)),{type:"heading",raw:mn(f[0],`
`),depth:f[2].charAt(0)==="="?1:2,text:m,tokens:this.lexer.inline(m)}}paragraph(e){let{block:t,other:n}=this.rules,s=this.lexer.state.rejectedTable,r=(s&&e.startsWith(s)?Pf(t.paragraph):t.paragraph).exec(
e);if(!r)return;let o=r[1].endsWith(`
`)?r[1].slice(0,-1):r[1],i=o.indexOf(`
`)===-1&&o.charCodeAt(0)>wr?o:o.replace(n.leadingSpaceTabGlobal,"");return{type:"paragraph",raw:r[0],text:i,tokens:this.lexer.inline(i)}}text(e){let{block:t,other:n}=this.rules,s=t.text.exec(e);if(!s)
return;let r=this.lexer?.state,o=this.options.gfm&&!this.options.pedantic,i=n.textIndentedContinuation.exec(e.slice(s[0].length))?.[0]??"",l=s[0]+i;if(i&&o){let u=l.lastIndexOf(`
`),p=e.slice(u+1);Qr(n.tableHeader.exec(p),this.rules)&&!ri(p,r)&&(l=l.slice(0,u))}let c=l;if(this.options.pedantic)i&&(c=s[0]+i.replace(n.codeRemoveIndent,""));else{let u=l.charCodeAt(0);(u===wr||u===
jd)&&(c=l.replace(n.leadingSpaceTab,"")),l.length>s[0].length&&(c=c.replace(n.setextContinuationIndent,`
`))}return{type:"text",raw:l,text:c,tokens:this.lexer.inline(c)}}escape(e){if(e.charCodeAt(0)!==Df)return;let t=this.rules.inline.escape.exec(e);if(t)return{type:"escape",raw:t[0],text:t[1]}}tag(e){if(e.
charCodeAt(0)!==If)return;if(this.rules.inline.tag===_i){let n=Gd(this,e);if(n&&!bi(n,n.src.length-e.length))return}let t=this.rules.inline.tag.exec(e);if(t)return!this.lexer.state.inLink&&this.rules.
other.startATag.test(t[0])?this.lexer.state.inLink=!0:this.lexer.state.inLink&&this.rules.other.endATag.test(t[0])&&(this.lexer.state.inLink=!1),!this.lexer.state.inRawBlock&&this.rules.other.startPreScriptTag.
test(t[0])?this.lexer.state.inRawBlock=!0:this.lexer.state.inRawBlock&&this.rules.other.endPreScriptTag.test(t[0])&&(this.lexer.state.inRawBlock=!1),{type:"html",raw:t[0],inLink:this.lexer.state.inLink,
inRawBlock:this.lexer.state.inRawBlock,block:!1,text:t[0]}}link(e){if(this.lexer.state.linkParenPossible===!1)return;let t=e.charCodeAt(0);if(t!==li&&t!==wa)return;let n=this.rules.inline.link.exec(e);
if(!n&&this.rules.inline.link===J_&&(n=qf(e,Ld,"(",this.rules,this)),!n)return;let s=n[0].charAt(0)==="!"?2:1;if(!this.options.pedantic&&Sa(e,n[1],s,this.rules,this))return;let r=n[2];if(!this.options.
pedantic&&this.rules.other.startAngleBracket.test(r)){if(!this.rules.other.endAngleBracket.test(r))return;let c=mn(r.slice(0,-1),"\\");if((r.length-c.length)%2===0)return}else{let c=_a(n[2],"()");if(c===
-2)return;if(c>-1){let u=(n[0].charAt(0)==="!"?5:4)+n[1].length+c;n[2]=n[2].slice(0,c),n[0]=n[0].slice(0,u).trim(),n[3]=""}}let o=mn(n[0].slice(0,-1),"\\");if((n[0].length-o.length)%2===0)return;let i=n[2],
l="";if(this.options.pedantic){let c=this.rules.other.pedanticHrefTitle.exec(i);c&&(i=c[1],l=c[3])}else l=n[3]?n[3].slice(1,-1):"";return this.options.pedantic&&(i=i.trim()),this.rules.other.startAngleBracket.
test(i)&&(this.options.pedantic&&!this.rules.other.endAngleBracket.test(r.trim())?i=i.slice(1):i=i.slice(1,-1)),Wf(n,{href:i&&i.replace(this.rules.inline.anyPunctuation,"$1"),title:l&&zf(l,this.rules,
this.options.pedantic)},n[0],this.lexer,this.rules)}reflink(e,t){let n=e.charCodeAt(0);if(n!==li&&n!==wa)return;let s=this.rules.inline.reflink.exec(e);if(s||(s=this.rules.inline.nolink.exec(e),(!s||e[s[0].
length]==="[")&&this.rules.inline.reflink===X_&&(s=qf(e,Nd,"[",this.rules,this)||s)),!s)return;let r=s[0].charAt(0)==="!"?2:1;if(!this.options.pedantic&&Sa(e,s[1],r,this.rules,this))return;let o=t[ii(
s[2]||s[1],this.options.pedantic)];if(!o){let i=s[0].charAt(0);return this.lexer.state.inRawBlock?{type:"text",raw:i,text:i,escaped:!0}:{type:"text",raw:i,text:i}}return Wf(s,o,s[0],this.lexer,this.rules)}emStrong(e,t,n=""){
let s=e[0];if(s!=="*"&&s!=="_")return;let r=t.length-e.length,o=qd(this,t,s);if(o<=r)return;let i=this.rules.inline.emStrongLDelim.exec(e);if(!i||!i[1]&&!i[2]&&!i[3]&&!i[4])return;let l=n===s,c=r;for(;!this.
options.pedantic&&c>0&&t[c-1]===s;)c--;let u=[...t.slice(Math.max(0,c-2),c)].at(-1)??"",p=u==="*"||u==="_"||this.rules.inline.punctuation.test(u);(c<r||s==="*"&&u==="_"&&!this.options.pedantic)&&(n=u);
let f=c<r?p:n==="*"||n==="_"||this.rules.inline.punctuation.test(n);if(i[4]&&this.rules.other.unicodeAlphaNumeric.test(n))return;let h=i[1]||i[3]||"";if(h&&n&&!f)return;let m=[...i[0]].length-1,b,_,x=m,
v=0,w=0,S=0,T=0,M=0,A=!1,O=!1,L=s==="*"?"_":"*",N=r-c+m,I=!this.options.pedantic&&!!u.trim()&&(!!h||s==="*"&&!p),E=s==="*"?this.rules.inline.emStrongRDelimAst:this.rules.inline.emStrongRDelimUnd,z=r+m;
if(o<z)return;t=t.slice(-1*e.length+m);let R=o-z;for(E.lastIndex=0;(i=E.exec(t))!==null&&!(i.index>R);){if(b=i[1]||i[2]||i[3]||i[4]||i[5]||i[6],!b)continue;_=[...b].length;let D=_>x-m,B=_<=w&&Xf(S,_),
Z=!D&&!l&&!w&&!O&&M>0&&!this.options.pedantic&&!!(i[5]||i[6])&&Xf(M,_);if(B||Z){for(;T<i.index&&t[T]!==L;)T++;T<i.index&&(B&&=A,Z=!1)}if(i[3]||i[4]){x+=_,M=_;continue}else if((!Z&&(i[5]||i[6])||I&&D)&&
N%3&&!((N+_)%3)){if(l&&(i[5]||i[6]))break;B?(v-=_,w-=_):(v+=_,!this.options.pedantic&&(i[5]||i[6])&&(w+=_,S=_));continue}let G=A&&D;if(B&&(G||x<=_)){if(G){v-=_,w-=_,A=!1;continue}if(_!==w||E.lastIndex>
R)break;w=0,v-=_,R=t.indexOf(s,E.lastIndex);continue}if(x-=_,Z&&(A=!0),B&&(O=!0),M=0,D&&(w=0),x>0)continue;_=Math.min(_,_+x+v);let ke=[...i[0]][0].length,ne=e.slice(0,m+i.index+ke+_);if(Math.min(m,_)%
2){let ge=ne.slice(1,-1);return{type:"em",raw:ne,text:ge,tokens:this.lexer.inlineTokens(ge)}}let se=ne.slice(2,-2);return{type:"strong",raw:ne,text:se,tokens:this.lexer.inlineTokens(se)}}}codespan(e){
if(e.charCodeAt(0)!==z_)return;let t=this.rules.inline.code===za?M_(this,e):void 0,n=t?Ia(e,0):0;if(t?.unclosed?.has(n))return;let s=this.rules.inline.code.exec(e);if(!s){t&&(t.unclosed??=new Set).add(
n);return}let r=s[2].replace(this.rules.other.newLineCharGlobal," "),o=this.rules.other.nonSpaceChar.test(r),i=this.rules.other.startingSpaceChar.test(r)&&this.rules.other.endingSpaceChar.test(r);return o&&
i&&(r=r.slice(1,-1)),{type:"codespan",raw:s[0],text:r}}br(e){let t=e.charCodeAt(0);if(t!==wr&&t!==Df&&t!==Ur)return;let n=this.rules.inline.br.exec(e);if(n)return{type:"br",raw:n[0]}}del(e,t,n=""){if(e.
charCodeAt(0)!==W_)return;let s=t.length-e.length,r=Ud(this,t);if(r<=s)return;let o=this.rules.inline.delLDelim.exec(e);if(!o||o[1]&&n&&n!=="*"&&n!=="_"&&!(s>0&&t[s-1]==="_")&&!this.rules.inline.punctuation.
test(n))return;let i=[...o[0]].length-1,l,c,u=i,p=this.rules.inline.delRDelim,f=s+i;if(r<f)return;t=t.slice(-1*e.length+i);let h=r-f;for(p.lastIndex=0;(o=p.exec(t))!==null&&!(o.index>h);){if(l=o[1]||o[2]||
o[3]||o[4]||o[5]||o[6],!l||(c=[...l].length,c!==i))continue;if(o[3]||o[4]){u+=c;continue}if(u-=c,u>0)continue;c=Math.min(c,c+u);let m=[...o[0]][0].length,b=e.slice(0,i+o.index+m+c),_=b.slice(i,-i);return{
type:"del",raw:b,text:_,tokens:this.lexer.inlineTokens(_)}}}autolink(e){if(e.charCodeAt(0)!==If)return;let t=this.rules.inline.autolink.exec(e);if(!t)return;let n=t[1],s=t[2]==="@"?`mailto:${n}`:n;return{
type:"link",raw:t[0],text:n,href:s,autolink:!0,tokens:[{type:"text",raw:n,text:n}]}}url(e){let t=this.rules.inline.url.exec(e);if(!t)return;let n=t[2]==="@",s=n?t[0]:t[0].slice(0,Hd(t[0])),r=!t[1]&&s.
includes("\\")?s.replace(this.rules.inline.anyPunctuation,"$1"):s,o=r;return n?o=`mailto:${r}`:t[1]==="www."&&(o=`http://${r}`),{type:"link",raw:s,text:r,href:o,autolink:!0,tokens:[{type:"text",raw:r,
text:r}]}}inlineText(e){return Zd(e,this.rules.inline.text,this.lexer.state.inRawBlock,!this.options.pedantic)}},{prototype:on}=Lt,to={space:on.space,code:on.code,fences:on.fences,heading:on.heading,hr:on.
hr,blockquote:on.blockquote,list:on.list,html:on.html,def:on.def,table:on.table,lheading:on.lheading,paragraph:on.paragraph,text:on.text},ci={};function va(e){let{lexer:t}=e,n=t.options?.extensions;if(t.
tokenizer!==e||n?.block?.length||n?.startBlock?.length||t.blockTokens!==ci.blockTokens||t.inline!==ci.inline)return!1;for(let s in to){let r=s;if(e[r]!==to[r])return!1}return!0}function ok(e){let t=e.
indexOf(` 
`);if(t===-1)return e;let n="",s=0;for(;t!==-1;)(t===0||e.charCodeAt(t-1)!==wr)&&(n+=e.slice(s,t),s=t+1),t=e.indexOf(` 
`,t+2);return s===0?e:n+e.slice(s)}function Zd(e,t,n,s=!1){let r=t.exec(e);if(!r)return;let o=s?ok(r[0]):r[0];return{type:"text",raw:r[0],text:n?o:x_(o),escaped:n}}var ca=9,Vf=10,Gr=32,ua=33,ik=35,Ls=42,
lk=43,Kf=45,ak=48,ck=57,jr=60,uk=62,pk=63,fk=70,dk=72,ei=91,pa=92,Vr=95,Qf=96,hk=102,mk=104,gk=109,bk=119,_k=120,ti=126,kk={...Pn.normal},wk={...Pn.gfm},yk={...Pn.pedantic},eh={...Mt.normal},Yf={...Mt.
gfm},xk={...Mt.breaks},ui={...Mt.pedantic},Sk=Mt.normal.blockSkip,Ie={...to,emStrong:Lt.prototype.emStrong,del:Lt.prototype.del,escape:Lt.prototype.escape,tag:Lt.prototype.tag,link:Lt.prototype.link,reflink:Lt.
prototype.reflink,codespan:Lt.prototype.codespan,br:Lt.prototype.br,autolink:Lt.prototype.autolink,url:Lt.prototype.url,inlineText:Lt.prototype.inlineText};function vk(e){if(!e)return!1;for(let t in e)
if(Object.hasOwn(e,t))return!0;return!1}function Tk(e){let{backtickRunOrEscape:t}=pe,n=new Set,s="",r=0,o;for(t.lastIndex=0;o=t.exec(e);){let i=o.index,l=o[0].length;if(o[1])s+=e.slice(r,i)+"+".repeat(
l),r=i+l;else if(!n.has(l)){let c=Da(e,i+l,l);c===-1?n.add(l):(s+=e.slice(r,i+l)+e.slice(i+l,c).replaceAll("`","+"),r=c,t.lastIndex=c+l)}}return s+e.slice(r)}function Yr(e,t){let n=t;for(;e[n-1]==="\\";)
n--;return(t-n)%2!==0}function th(e,t,n,s,r,o,i){if(Yr(e,t))return-1;let l=s===_i,c=r===Fa||r===ui.autolink,u=!l||bi(o,t),p=!c||n!=="<";if(!u&&!p)return-1;let f=Wa(e.slice(t),s,r,u,p,l,c,i);return f&&
f[0]?t+f[0].length:-1}function Ck(e,t,n,s,r){let{codeSpanBoundary:o}=pe,i,l=new Set,c=0,u="",p=0,f;for(o.lastIndex=0;f=o.exec(e);){let h=f.index,m=f[0].length,b=f[0].charAt(0);if(b==="<"){let _=th(e,h,
f[0],n,s,i??={src:e,currentSrc:e},r);o.lastIndex=_===-1?h+1:_}else if(b==="[")c++;else if(b==="]"){let _=c>0&&m>1&&t.exec("[a"+f[0]);o.lastIndex=h+(_&&_[0].length>2?_[0].length-2:1),c>0&&c--}else if(f[0]===
"\\`")u+=e.slice(p,h)+"\\+",p=h+m;else if(b==="`"){let _=l.has(m)?-1:Da(e,h+m,m);_===-1?(l.add(m),u+=e.slice(p,h)+"+".repeat(m),p=h+m):(u+=e.slice(p,h+m)+e.slice(h+m,_).replaceAll("`","+"),p=_,o.lastIndex=
_+m)}}return u+e.slice(p)}function ni(e,t){return t+(e.codePointAt(t)>65535?2:1)}function nh(e){return e===eh.reflinkSearch||e===ui.reflinkSearch}function Zf(e,t){if(nh(t))return[e[1]??"",e[2]??e[3]];
let n=e[0],s=n.charAt(0)==="!"?2:1;if(n.endsWith("][]"))return["",n.slice(s,-3)];let r=n.lastIndexOf("[")+1;return[n.slice(s,Math.max(s,r-2)),n.slice(r,-1)]}var fa=new WeakSet;function ed(e,t,n){let s=n||
fs,r=s.tokenizer;if(t&&e.includes("\r")&&(e=e.replace(pe.carriageReturn,`
`)),!r&&!s.extensions&&!s.hooks?.emStrongMask){let u=new At(n);return t?u.inlineTokens(e):u.lex(e)}let o=r?.lexer,i=r?.options,l=r?.rules,c=new At(n);fa.add(c);try{return t?c.inlineTokens(e):c.lex(e)}finally{
fa.delete(c),r&&o&&i&&l&&fa.has(o)&&(r.lexer=o,r.options=i,r.rules=l)}}var At=class{tokens;options;state;inlineQueue;tokenizer;#e;#t;#n=!1;#s=0;constructor(e){this.tokens=[],this.tokens.links=Object.create(
null),this.options=od(e),this.options.tokenizer=this.options.tokenizer||new Lt,this.tokenizer=this.options.tokenizer,this.tokenizer.options=this.options,this.tokenizer.lexer=this,this.inlineQueue=[],this.
state={inLink:!1,inRawBlock:!1,linkEmitted:!1,linkParenPossible:!0,top:!0,inBlockquote:!1};let t={other:pe,block:Pn.normal,inline:Mt.normal};this.options.pedantic?(t.block=Pn.pedantic,t.inline=Mt.pedantic):
this.options.gfm&&(t.block=Pn.gfm,this.options.breaks?t.inline=Mt.breaks:t.inline=Mt.gfm),this.#e=t,this.tokenizer.rules=t}#i(){let e=this.tokenizer;return e.lexer!==this&&(e.lexer=this,e.options=this.
options,e.rules=this.#e),e}static get rules(){return{block:Pn,inline:Mt}}static lex(e,t){return ed(e,!1,t)}static lexInline(e,t){return ed(e,!0,t)}lex(e){e.includes("\r")&&(e=e.replace(pe.carriageReturn,
`
`));let t=this.#s;this.#s=this.inlineQueue.length===0?this.tokens.length:0;try{this.blockTokens(e,this.tokens)}finally{this.#s=t}for(let n=0;n<this.inlineQueue.length;n++){let s=this.inlineQueue[n];this.
state.inRawBlock=!1,this.state.inLink=!1,this.inlineTokens(s.src,s.tokens)}return this.inlineQueue=[],this.tokens}blockTokens(e,t=[],n=!1){let s=this.#i(),r=this.state.lastToken,o=this.state.top,i=t===
this.tokens?this.#s:0,l=this.options.pedantic;l&&(e=e.replace(pe.tabCharGlobal,"    ").replace(pe.spaceLine,""));let c=!1,u=0,p=1/0,f,h=-1,m=!1,b=this.options.gfm&&!l,_=b&&s.paragraph===Ie.paragraph,x=s.
rules.block,v=l?yk:this.options.gfm?wk:kk,w=x.newline===v.newline&&x.code===v.code&&x.fences===v.fences&&x.heading===v.heading&&x.hr===v.hr&&x.blockquote===v.blockquote&&x.list===v.list&&x.html===v.html&&
x.def===v.def&&x.table===v.table&&x.lheading===v.lheading&&x.lheadingAfterDef===v.lheadingAfterDef&&x.text===v.text&&s.space===Ie.space&&s.code===Ie.code&&s.fences===Ie.fences&&s.heading===Ie.heading&&
s.hr===Ie.hr&&s.blockquote===Ie.blockquote&&s.list===Ie.list&&s.html===Ie.html&&s.def===Ie.def&&s.table===Ie.table&&s.lheading===Ie.lheading;for(;e;){if(this.state.top=o,e.length<p)p=e.length;else{this.#o(
e.charCodeAt(0));break}this.state.lastToken=t.length>i?t.at(-1):void 0;let S;if(this.options.extensions?.block&&(S=this.#a(this.options.extensions.block,e,t))){e=e.substring(S.raw.length),t.push(S),c=
!1;continue}let T=e.length===h,M=T&&m,A=!w&&!M,O=0,L=0,N=0;if(w&&!M)if(L=e.charCodeAt(0),L===Gr){for(O=1;O<4&&e.charCodeAt(O)===Gr;)O++;N=O<4?e.charCodeAt(O):Gr}else N=L;if((A||L===Vf||L===Gr||L===ca)&&
(S=s.space(e))){e=e.substring(S.raw.length);let z=t.length>i?t.at(-1):void 0;S.raw.length===1&&z!==void 0?(z.raw+=S.raw,z===this.#t&&(this.#n=S.raw===`
`)):(t.push(S),c=!1);continue}if((A||O===4||N===ca)&&(S=s.code(e))){e=e.substring(S.raw.length);let z=t.length>i?t.at(-1):void 0;z?.type==="paragraph"||z?.type==="text"?(this.#r(z,S.raw,mn(S.text,`
`).replace(pe.leadingSpaceTabGlobal,""),!1,T),c&&S.raw.includes(`
`)&&pe.lheadingContInterrupt.test(S.raw)&&(c=!1)):(t.push(S),c=!1);continue}if((A||!l&&O<4&&(N===Qf||N===ti))&&(S=s.fences(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||O<4&&N===ik)&&
(S=s.heading(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||O<4&&(N===Kf||N===Vr||N===Ls))&&(S=s.hr(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||O<4&&N===uk)&&(S=s.
blockquote(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||O<4&&(N===Ls||N===lk||N===Kf||N>=ak&&N<=ck))&&(S=s.list(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||(l?O===
4||N===jr:O<4&&N===jr))&&(S=s.html(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if((A||(l?O===4||N===ei:O<4&&N===ei||(O===4||N===ca)&&this.state.lastToken?.type==="def"))&&(S=s.def(e))){e=
e.substring(S.raw.length);let z=t.length>i?t.at(-1):void 0;z?.type==="paragraph"||z?.type==="text"?(this.#r(z,S.raw,S.raw.replace(pe.leadingSpaceTabGlobal,""),!1,T),c&&S.raw.includes(`
`)&&pe.lheadingContInterrupt.test(S.raw)&&(c=!1)):(this.tokens.links[S.tag]||(this.tokens.links[S.tag]={href:S.href,title:S.title}),t.push(S),c=!1);continue}let I;if(!M&&(!w||b&&(I=e.indexOf(`
`)!==-1))&&(S=s.table(e))){e=e.substring(S.raw.length),t.push(S),c=!1;continue}if(c&&e.length<u&&(c=!1,u=0),!M&&!c&&(!w||(I??e.indexOf(`
`)!==-1))){if(S=s.lheading(e)){e=e.substring(S.raw.length),t.push(S),u=0;continue}this.state.lheadingTableStop?(u=this.state.lheadingTableStop,this.state.lheadingTableStop=void 0):u=0}let E=this.options.
extensions?.startBlock?this.#c(e,this.options.extensions.startBlock):e;if(this.state.top&&(S=s.paragraph(E))){let z=t.length>i?t.at(-1):void 0;if((n||z===f&&_)&&z?.type==="paragraph"){let R=S.text;if(M){
let D=pe.leadingSpaceTab.exec(S.raw)?.[0]??"",B=pe.leadingSpaceTab.exec(R)?.[0].length??0;R=D.substring(0,D.length-B)+R}this.#r(z,S.raw,R,!0,T),f=z}else t.push(S),f=S;if(n=E.length!==e.length,e=e.substring(
S.raw.length),h=-1,n&&S.raw.length===E.length&&!S.raw.endsWith(`
`)&&!x.newline.test(e)){h=e.length;let R=S.raw.lastIndexOf(`
`)+1;m=S.raw.substring(R).replace(pe.leadingSpaceTab,"")!==""||R===0&&M}c=!1;continue}if(S=s.text(e)){e=e.substring(S.raw.length),e.indexOf(`
`,1)!==-1&&!l&&w&&s.text===Ie.text&&(c?pe.lheadingLineInterrupt.test(S.raw)&&(c=!1):!pe.lheadingStartBlocker.test(S.raw)&&!pe.lheadingLineInterrupt.test(S.raw)&&(c=!0));let z=t.length>i?t.at(-1):void 0;
z?.type==="text"?this.#r(z,S.raw,S.text,!0):t.push(S);continue}if(e){this.#o(e.charCodeAt(0));break}}return this.state.top=o,this.state.rejectedTable=void 0,this.state.lastToken=r,t}inline(e,t=[]){return this.
inlineQueue.push({src:e,tokens:t}),t}#u(e){if(!e.includes("["))return!1;let{link:t,blockSkip:n,tag:s,autolink:r,reflinkSearch:o}=this.tokenizer.rules.inline,i=e.includes("``")?Ck(e,t,s,r,this.options.
pedantic):e,l,c="",u=0,p;n.lastIndex=0;do{if(p=n.exec(i),!p)break;n.global||(n.lastIndex=p.index+p[0].length);let h=p.index+(p[2]?p[2].length:0);if(e.charAt(h)==="<"){let b=th(e,h,p[0],s,r,l??={src:e,
currentSrc:e},this.options.pedantic);if(b===-1){n.lastIndex=h+1;continue}n.lastIndex=b}else if(e.charAt(h)==="["){if(!t.test(p[0])){n.lastIndex=h+1;continue}if(e.charAt(h-1)!=="!"||Yr(e,h-1))return n.
lastIndex=0,!0}else Yr(e,h)&&(n.lastIndex=h);if(n.lastIndex<=h){n.lastIndex=ni(e,h);continue}let m=e.slice(h,n.lastIndex);(m.includes("[")||m.includes("]"))&&(c+=e.slice(u,h)+" [] ",u=n.lastIndex)}while(n.
global);if(n.lastIndex=0,u&&(e=c+e.slice(u),_a(e,"[]")!==-1))return!0;let f=!1;for(o.lastIndex=0;!f&&(p=o.exec(e))&&(p[0].length<2||Yr(e,p.index)||!Object.hasOwn(this.tokens.links,ii(Zf(p,o)[1],this.options.
pedantic))?o.lastIndex=ni(e,p.index):f=p[0].charAt(0)!=="!",!!o.global););return o.lastIndex=0,f}inlineTokens(e,t=[]){this.#i();let n=this.state.linkParenPossible;this.state.linkParenPossible=e.includes(
")");try{return this.#p(e,t)}finally{this.state.linkParenPossible=n}}#p(e,t){let n=e.includes("*")||e.includes("_")||e.includes("~"),s=e.indexOf("<"),r=s!==-1&&e.indexOf("<",s+1)!==-1?{src:e,currentSrc:e}:
void 0,o=e.includes("\\`")?{currentSrc:e}:void 0,i=this.tokenizer,l=i.emStrong===Ie.emStrong&&i.del===Ie.del,c=l&&i.escape===Ie.escape&&i.tag===Ie.tag&&i.link===Ie.link&&i.reflink===Ie.reflink&&i.codespan===
Ie.codespan&&i.br===Ie.br&&i.autolink===Ie.autolink,u=i.rules.inline,p=this.options.pedantic?ui:this.options.gfm?this.options.breaks?xk:Yf:eh,f=c&&u.escape===p.escape&&u.tag===p.tag&&u.link===p.link&&
u.reflink===p.reflink&&u.nolink===p.nolink&&u.emStrongLDelim===p.emStrongLDelim&&u.code===p.code&&u.br===p.br&&u.delLDelim===p.delLDelim&&u.autolink===p.autolink,h=n||this.options.hooks?.emStrongMask||
!l||u.emStrongLDelim!==p.emStrongLDelim||u.delLDelim!==p.delLDelim?this.#h(e,o!==void 0,r):e;if(!n&&!r&&!o)return this.#l(e,h,t,!1,f);let m=n&&f&&!this.options.extensions?.inline?.length&&i.url===Ie.url&&
i.inlineText===Ie.inlineText;C_(i,n?h:void 0,r,o);try{return this.#l(e,h,t,m,f,r,o)}finally{P_(i)}}#l(e,t,n,s,r,o,i){let l=this.tokenizer,c=l.url===Ie.url&&l.inlineText===Ie.inlineText&&k_(l.rules.inline),
u=e.length,p=c&&e.includes("@")?e.matchAll(c.bare):void 0,f=p?.next().value,h=c&&(c.textStop.test(e)?c.text:c.plainText),m=!1,b="",_=1/0,x=-1,v=0;for(;e;){if(o&&(o.currentSrc=e),i&&(i.currentSrc=e),e.
length<_)_=e.length;else{this.#o(e.charCodeAt(0));break}m||(b=""),m=!1;let w;if(this.options.extensions?.inline&&(w=this.#a(this.options.extensions.inline,e,n))){e=e.substring(w.raw.length),n.push(w);
continue}let S=e.charCodeAt(0);if(S===pa&&this.options.gfm&&!this.options.pedantic&&!this.state.inLink&&(!c||f)&&l.escape===Ie.escape&&pe.startsWithEmailEscape.test(e)){let L=u-e.length,N;if(c){for(;f&&
f.index+f[0].length<=L;)f=p.next().value;N=!!f&&f.index+f[1].length<=L}else{let I=n.at(-1);N=L>=v&&!((I?.type==="text"||I?.type==="escape")&&pe.emailLocalChar.test(I.raw.slice(-1)))}if(N){if(w=l.url(e)){
e=e.slice(w.raw.length),n.push(w);continue}v=L+e.match(pe.emailLocalRun)[0].length}}if((!r||S===pa)&&(w=l.escape(e))){e=e.substring(w.raw.length),n.push(w);continue}let T=!this.options.pedantic&&S===jr&&
(!r||e.charCodeAt(1)===ua||e.charCodeAt(1)===pk);if(T&&(w=l.autolink(e))){e=e.slice(w.raw.length),n.push(w);continue}if((!r||S===jr)&&(w=l.tag(e))){e=e.substring(w.raw.length),n.push(w);continue}if((!r||
S===ei||S===ua)&&(w=l.link(e))){e=e.substring(w.raw.length),n.push(w);continue}if((!r||S===ei||S===ua)&&(w=l.reflink(e,this.tokens.links))){e=e.substring(w.raw.length);let L=n.at(-1);w.type==="text"&&
L?.type==="text"&&!!L.escaped==!!w.escaped?(L.raw+=w.raw,L.text+=w.text):n.push(w);continue}if(s&&(S===Ls||S===Vr||S===ti)){let L=t.length-e.length,N=S===ti,I=N?Ud(l,t):qd(l,t,S===Ls?"*":"_"),E=0;if(I<=
L||!N&&L>=x){let z=!1;if(S===Vr&&p&&!this.state.inLink){for(;f&&f.index+f[0].length<=L;)f=p.next().value;z=!!f&&f.index+f[1].length<=L}if(!z){let R=1;for(;R<e.length&&e.charCodeAt(R)===S;)R++;if(I<=L)
E=R;else if(x=L+R,R>2){let D=A_(l,t,S===Ls?"*":"_",L+R);R>D&&(E=R-D)}}}if(E>0){let z=e.slice(0,E),R=n.at(-1);R?.type==="text"&&!!R.escaped===this.state.inRawBlock?(R.raw+=z,R.text+=z):n.push({type:"te\
xt",raw:z,text:z,escaped:this.state.inRawBlock}),e=e.slice(E),(I<=L||S!==Vr)&&(b=N?"~":S===Ls?"*":"_"),m=!0;continue}}if((!r||S===Ls||S===Vr)&&(w=l.emStrong(e,t,b))){e=e.substring(w.raw.length),n.push(
w);continue}if((!r||S===Qf)&&(w=l.codespan(e))){e=e.substring(w.raw.length),n.push(w);continue}if((!r||S===Gr||S===pa||S===Vf)&&(w=l.br(e))){e=e.substring(w.raw.length),n.push(w);continue}if((!r||S===
ti)&&(w=l.del(e,t,b))){e=e.substring(w.raw.length),n.push(w);continue}if(!T&&(!r||S===jr)&&(w=l.autolink(e))){e=e.substring(w.raw.length),n.push(w);continue}let M=1/0,A=1/0;if(p&&!this.state.inLink){let L=u-
e.length;for(;f&&f.index+f[0].length<=L;)f=p.next().value;f&&(M=f.index+f[1].length-L,A=f.index+f[0].length-L)}if(!this.state.inLink&&(!c||M<=0||(S===mk||S===dk||S===hk||S===fk||S===bk||S===gk||S===_k)&&
c.urlStart.test(e))&&(w=l.url(e))){e=e.substring(w.raw.length),n.push(w);continue}let O=this.options.extensions?.startInline?this.#c(e,this.options.extensions.startInline):e;if(M>0&&A<O.length&&(O=O.slice(
0,M)),w=h?Zd(O,h,this.state.inRawBlock,!this.options.pedantic):l.inlineText(O),w){if(e=e.substring(w.raw.length),w.raw.slice(-1)!=="_"){let N=w.raw,I=N.charCodeAt(N.length-1);b=I>=56320&&I<=57343&&N.length>=
2&&N.charCodeAt(N.length-2)>=55296&&N.charCodeAt(N.length-2)<=56319?N.slice(-2):N.slice(-1)}m=!0;let L=n.at(-1);L?.type==="text"&&!!L.escaped==!!w.escaped?(L.raw+=w.raw,L.text+=w.text):n.push(w);continue}
if(e){this.#o(e.charCodeAt(0));break}}return n}#f(e,t,n){let{blockSkip:s,tag:r,autolink:o}=this.tokenizer.rules.inline,i=r===_i,l=o===Fa||o===ui.autolink,c=!!(n&&e!==t),u="",p=0,f;s.lastIndex=0;do{if(f=
s.exec(e),!f)break;let h=f.index+(f[2]?f[2].length:0),m=f.index+f[0].length,b=f.groups?.b;if(b&&t[m-b.length-1]==="`"){s.lastIndex=h+b.length;continue}if(e.charAt(h)==="<"){let _=!i||!n||bi(n,h),x=!l||
!n||f[0]!=="<"||c&&(n.lastGt??=t.lastIndexOf(">"))>h;if(!_&&!x){s.lastIndex=h+1;continue}let v=Wa(t.slice(h),r,o,_,x,i,l,this.options.pedantic);if(!v){s.lastIndex=h+1;continue}m=h+v[0].length,s.lastIndex=
m}if(m-h<2){s.lastIndex=ni(e,h);continue}u+=e.slice(p,h)+"["+"a".repeat(m-h-2)+"]",p=m}while(s.global);return s.lastIndex=0,u+e.slice(p)}#d(e,t){let{urlStart:n,urlDomain:s,notBeforeProtocol:r,notBeforeWww:o,
urlEnd:i,urlEndOrDelimiter:l,urlDelimiters:c}=this.tokenizer.rules.other,{url:u}=this.tokenizer.rules.inline,p="",f=0,h,m=-1,b;for(n.lastIndex=0;b=n.exec(e);){let _=b.index,x=b[0]==="www."?o:r;if(_>0&&
x.test(t[_-1])||((!h||h.index<_)&&(l.lastIndex=_,h=l.exec(e)),h[1]!==void 0)||(m<_&&(i.lastIndex=_,m=i.exec(t).index),h.index>=m))continue;let v;if(u===Yf.url){if(s.lastIndex=n.lastIndex,!s.test(t))continue;
v=t.slice(_,m)}else{let S=u.exec(t.slice(_,m));if(!S?.[0]||S[2]==="@")continue;v=S[0]}let w=_+Hd(v);p+=e.slice(f,_)+e.slice(_,w).replace(c,"a"),f=w,n.lastIndex=Math.max(n.lastIndex,_+v.length)}return p+
e.slice(f)}#h(e,t,n){let s=e;if(e.includes("[")&&vk(this.tokens.links)){let i=this.tokenizer.rules.inline.reflinkSearch,l=c=>{let u="",p=0,f;for(i.lastIndex=0;f=i.exec(c);){let h=f.index,m=h+f[0].length;
if(f[0].length<2||Yr(c,h))i.lastIndex=ni(c,h);else{let[b,_]=Zf(f,i),x=Object.hasOwn(this.tokens.links,ii(_,this.options.pedantic)),v=f[0].charAt(0)==="!";if(x&&(v||!this.#u(b)))u+=c.slice(p,h)+"["+"a".
repeat(f[0].length-2)+"]",p=m;else if(b){let w=h+(v?2:1);u+=c.slice(p,w)+(b.includes("[")&&(!nh(i)||b.includes("]"))?l(b):b),p=w+b.length,m=p+1}i.lastIndex=m}if(!i.global)break}return i.lastIndex=0,u+
c.slice(p)};s=l(e)}let r=this.tokenizer.rules.inline,{anyPunctuationOutsideCode:o}=r;return t&&o===Bf?s=Tk(s):(o!==Bf||s.includes("\\")||s.includes("`"))&&(s=s.replace(o,(i,l,c)=>c?"+".repeat(i.length):
l?l+i.slice(l.length,-l.length).replaceAll("`","+")+l:i)),(r.blockSkip!==Sk||s.includes("[")||s.includes("`")||s.includes("<"))&&(s=this.#f(s,e,n)),this.options.gfm&&!this.options.pedantic&&!this.state.
inLink&&this.tokenizer.url===Ie.url&&(s.includes("://")||s.includes("www."))&&(s=this.#d(s,e)),s=this.options.hooks?.emStrongMask?.(s)??s,s}#a(e,t,n){for(let s=0;s<e.length;s++){let r=e[s].call({lexer:this},
t,n);if(r)return r}}#r(e,t,n,s=!1,r=!1){let o=e===this.#t?this.#n:e.raw.endsWith(`
`);e.raw+=(o||r?"":`
`)+t,this.#t=e,this.#n=t.length>0?t.endsWith(`
`):o||!r,e.text+=(r?"":`
`)+n,s&&this.inlineQueue.pop(),this.inlineQueue.at(-1).src=e.text}#c(e,t){let n=1/0,s=e.slice(1);for(let r=0;r<t.length;r++){let o=t[r].call({lexer:this},s);typeof o=="number"&&o>=0&&(n=Math.min(n,o))}
return n<1/0?e.slice(0,n+1):e}#o(e){let t="Infinite loop on byte: "+e;if(this.options.silent)console.error(t);else throw new Error(t)}};ci.blockTokens=At.prototype.blockTokens;ci.inline=At.prototype.inline;
var ki=class{parser;strong({text:e,tokens:t}){return t&&this.parser?this.parser.parseInline(t,this):e}em({text:e,tokens:t}){return t&&this.parser?this.parser.parseInline(t,this):e}codespan({text:e}){return e}del({
text:e,tokens:t}){return t&&this.parser?this.parser.parseInline(t,this):e}html({text:e}){return e}text({text:e}){return e}link({text:e,tokens:t}){return t&&this.parser?this.parser.parseInline(t,this):
e}image({text:e,tokens:t}){return t&&this.parser?this.parser.parseInline(t,this):e}br(){return`
`}checkbox({raw:e}){return e}},Pk=ki.prototype.text;function pi(e,t,n=!1){let s;for(let r=0;r<e.length;r++){let o=e[r],i=o,l=o.type==="codespan"||o.type==="escape"||n&&o.type==="text";if(l||t&&o.type===
"text"&&o.text.includes("&")){let c=Xt(o.text,l);c!==o.text&&(i={...o,text:c})}else if(o.type==="link"&&o.autolink){let c=Xt(o.text,!0),u=o.tokens,p=u&&(u.length===1&&u[0].type==="text"&&u[0].text===o.
text?c!==o.text?[{...u[0],text:c}]:u:pi(u,t,!0));(c!==o.text||p!==u)&&(i=p!==u?{...o,text:c,tokens:p}:{...o,text:c})}else if("tokens"in o&&o.tokens){let c=pi(o.tokens,t,n);c!==o.tokens&&(i={...o,tokens:c})}
i!==o?(s||(s=e.slice(0,r)),s.push(i)):s&&s.push(o)}return s||e}var fi=class{options;parser;constructor(e){this.options=e||fs}space(e){return""}code({text:e,lang:t,escaped:n}){let s=(t||"").trim().match(
pe.notSpaceStart)?.[0],r=e?`${e.replace(pe.endingNewline,"")}
`:"",o=n?r:Xt(r,!0);return s?`<pre><code class="language-${Xt(s)}">${o}</code></pre>
`:`<pre><code>${o}</code></pre>
`}blockquote({tokens:e}){return`<blockquote>
${this.parser.parse(e)}</blockquote>
`}html({text:e}){return e}def(e){return""}heading({tokens:e,depth:t}){return`<h${t}>${this.parser.parseInline(e)}</h${t}>
`}hr(e){return`<hr>
`}list({ordered:e,start:t,items:n}){let s="";for(let i=0;i<n.length;i++)s+=this.listitem(n[i]);let r=e?"ol":"ul",o=e&&t!==1?` start="${t}"`:"";return`<${r}${o}>
${s}</${r}>
`}listitem({tokens:e}){return`<li>${this.parser.parse(e)}</li>
`}checkbox({checked:e}){return`<input ${e?'checked="" ':""}disabled="" type="checkbox"> `}paragraph({tokens:e}){return`<p>${this.parser.parseInline(e)}</p>
`}table({header:e,rows:t}){let n="";for(let o=0;o<e.length;o++)n+=this.tablecell(e[o]);let s=this.tablerow({text:n}),r="";for(let o=0;o<t.length;o++){let i=t[o];n="";for(let l=0;l<i.length;l++)n+=this.
tablecell(i[l]);r+=this.tablerow({text:n})}return r&&(r=`<tbody>${r}</tbody>`),`<table>
<thead>
${s}</thead>
${r}</table>
`}tablerow({text:e}){return`<tr>
${e}</tr>
`}tablecell({tokens:e,header:t,align:n}){let s=this.parser.parseInline(e),r=t?"th":"td";return`${n?`<${r} align="${n}">`:`<${r}>`}${s}</${r}>
`}strong({tokens:e}){return`<strong>${this.parser.parseInline(e)}</strong>`}em({tokens:e}){return`<em>${this.parser.parseInline(e)}</em>`}codespan({text:e}){return`<code>${Xt(e,!0)}</code>`}br(e){return"\
<br>"}del({tokens:e}){return`<del>${this.parser.parseInline(e)}</del>`}link({href:e,title:t,text:n,tokens:s,autolink:r}){let o=r?Xt(n,!0):this.parser.parseInline(s),i=Rf(e,!this.options.gfm&&!this.options.
pedantic);if(i===null)return o;let l=Xt(i,r),c=t?` title="${Xt(t)}"`:"";return`<a href="${l}"${c}>${o}</a>`}image({href:e,title:t,text:n,tokens:s}){if(s){let{textRenderer:i}=this.parser,l=!this.options.
pedantic&&i.text===Pk,c=this.parser.options.extensions?.renderers;if(l&&c&&Object.hasOwn(c,"text")&&c.text){let u=Object.create(i);u.text=p=>p.type==="text"&&p.text.includes("&")?Xt(p.text):i.text(p),
n=this.parser.parseInline(pi(s,!1),u)}else n=this.parser.parseInline(pi(s,l),i)}let r=Rf(e,!this.options.gfm&&!this.options.pedantic);if(r===null)return Xt(n);let o=t?` title="${Xt(t)}"`:"";return`<im\
g src="${Xt(r)}" alt="${Xt(n)}"${o}>`}text(e){return"tokens"in e&&e.tokens?this.parser.parseInline(e.tokens):"escaped"in e&&e.escaped?e.text:Xt(e.text)}},da=new WeakSet,Ak=new Set(["space","hr","headi\
ng","code","table","blockquote","list","checkbox","html","def","paragraph","text"]),Mk=new Set(["escape","html","link","image","checkbox","strong","em","codespan","br","del","text"]);function td(e,t,n){
let s=(n||fs).renderer,r=s?.parser,o=s?.options,i=new gn(n);if(!s)return t?i.parseInline(e):i.parse(e);da.add(i);try{return t?i.parseInline(e):i.parse(e)}finally{da.delete(i),r&&o&&da.has(r)&&(s.parser=
r,s.options=o)}}function nd(e,t){let n='Token with "'+e+'" type was not found.';if(t)return console.error(n),"";throw new Error(n)}var gn=class{options;renderer;textRenderer;constructor(e){this.options=
od(e),this.options.renderer=this.options.renderer||new fi,this.renderer=this.options.renderer,this.renderer.options=this.options,this.renderer.parser=this,this.textRenderer=new ki,this.textRenderer.parser=
this}static parse(e,t){return td(e,!1,t)}static parseInline(e,t){return td(e,!0,t)}parse(e){this.renderer.parser!==this&&(this.renderer.options=this.options),this.renderer.parser=this;let t=this.options.
extensions?.renderers,n="";for(let s=0;s<e.length;s++){let r=e[s];if(t&&Object.hasOwn(t,r.type)&&t[r.type]){let i=r,l=t[i.type].call({parser:this},i);if(l!==!1||!Ak.has(i.type)){n+=l===!1?"":l??"";continue}}
let o=r;switch(o.type){case"space":{n+=this.renderer.space(o);break}case"hr":{n+=this.renderer.hr(o);break}case"heading":{n+=this.renderer.heading(o);break}case"code":{n+=this.renderer.code(o);break}case"\
table":{n+=this.renderer.table(o);break}case"blockquote":{n+=this.renderer.blockquote(o);break}case"list":{n+=this.renderer.list(o);break}case"checkbox":{n+=this.renderer.checkbox(o);break}case"html":{
n+=this.renderer.html(o);break}case"def":{n+=this.renderer.def(o);break}case"paragraph":{n+=this.renderer.paragraph(o);break}case"text":{n+=this.renderer.text(o);break}default:return nd(o.type,this.options.
silent)}}return n}parseInline(e,t=this.renderer){t===this.renderer&&t.parser!==this&&(t.options=this.options),t.parser=this;let n=this.options.extensions?.renderers,s="";for(let r=0;r<e.length;r++){let o=e[r];
if(n&&Object.hasOwn(n,o.type)&&n[o.type]){let l=o,c=n[l.type].call({parser:this},l);if(c!==!1||!Mk.has(l.type)){s+=c===!1?"":c??"";continue}}let i=o;switch(i.type){case"escape":{s+=t.text(i);break}case"\
html":{s+=t.html(i);break}case"link":{s+=t.link(i);break}case"image":{s+=t.image(i);break}case"checkbox":{s+=t.checkbox(i);break}case"strong":{s+=t.strong(i);break}case"em":{s+=t.em(i);break}case"code\
span":{s+=t.codespan(i);break}case"br":{s+=t.br(i);break}case"del":{s+=t.del(i);break}case"text":{s+=t.text(i);break}default:return nd(i.type,this.options.silent)}}return s}},Ns=class{options;block;constructor(e){
this.options=e||fs}static passThroughHooks=new Set(["preprocess","postprocess","processAllTokens","emStrongMask"]);static passThroughHooksRespectAsync=new Set(["preprocess","postprocess","processAllTo\
kens"]);preprocess(e){return e}postprocess(e){return e}processAllTokens(e){return e}emStrongMask(e){return e}provideLexer(e=this.block){return e?At.lex:At.lexInline}provideParser(e=this.block){return e?
gn.parse:gn.parseInline}},Ek=new Set(["options","parser"]),$k=new Set(["options","rules","lexer"]),Rk=new Set(["options","block"]);function ha(e,t){if(Array.isArray(t))for(let n=0;n<t.length;n++)e.push(
t[n]);else e.push(t)}function sd(e){return!e||typeof e!="object"?Object.create(null):Object.getPrototypeOf(e)===null?e:Object.defineProperties(Object.create(null),Object.getOwnPropertyDescriptors(e))}
var Lk=class{#e=0;defaults=Ta();options=this.setOptions;parse=this.#t(!0);parseInline=this.#t(!1);Parser=gn;Renderer=fi;TextRenderer=ki;Lexer=At;Tokenizer=Lt;Hooks=Ns;constructor(...e){this.use(...e)}walkTokens(e,t){
return this.walkTokensWithExtensions(e,t,this.defaults.extensions)}walkTokensWithExtensions(e,t,n,s=[]){for(let r of e)switch(ha(s,t.call(this,r)),r.type){case"table":{let o=r;for(let i of o.header)this.
walkTokensWithExtensions(i.tokens,t,n,s);for(let i of o.rows)for(let l of i)this.walkTokensWithExtensions(l.tokens,t,n,s);break}case"list":{let o=r;this.walkTokensWithExtensions(o.items,t,n,s);break}default:{
let o=r,i=n?.childTokens&&Object.hasOwn(n.childTokens,o.type)?n.childTokens[o.type]:void 0;i?i.forEach(l=>{if(o[l]){let c=o[l].flat(1/0);this.walkTokensWithExtensions(c,t,n,s)}}):o.tokens&&this.walkTokensWithExtensions(
o.tokens,t,n,s)}}return s}use(...e){return e.forEach(t=>{let n={...t};if(n.async=this.defaults.async||n.async||!1,n.breaks===void 0&&delete n.breaks,n.gfm===void 0&&delete n.gfm,n.pedantic===void 0&&delete n.
pedantic,n.silent===void 0&&delete n.silent,t.extensions){let s=this.defaults.extensions?{...this.defaults.extensions}:{renderers:Object.create(null),childTokens:Object.create(null)};this.defaults.extensions&&
(s.renderers=sd(s.renderers),s.childTokens=sd(s.childTokens)),t.extensions.forEach(r=>{if(!r.name)throw new Error("extension name required");if("renderer"in r&&r.renderer){let o=r.renderer,i=Object.hasOwn(
s.renderers,r.name)?s.renderers[r.name]:void 0;i?s.renderers[r.name]=function(...l){let c=o.apply(this,l);return c===!1&&(c=i.apply(this,l)),c}:s.renderers[r.name]=o}if("tokenizer"in r&&r.tokenizer){if(!r.
level||r.level!=="block"&&r.level!=="inline")throw new Error("extension level must be 'block' or 'inline'");let o=s[r.level];o?o.unshift(r.tokenizer):s[r.level]=[r.tokenizer],r.start&&(r.level==="bloc\
k"?s.startBlock?s.startBlock.push(r.start):s.startBlock=[r.start]:r.level==="inline"&&(s.startInline?s.startInline.push(r.start):s.startInline=[r.start]))}"childTokens"in r&&r.childTokens&&(s.childTokens[r.
name]=r.childTokens)}),n.extensions=s}else"extensions"in n&&delete n.extensions;if(t.renderer){let s=this.defaults.renderer||new fi(this.defaults);for(let r in t.renderer){if(!(r in s)||r in Object.prototype)
throw new Error(`renderer '${r}' does not exist`);if(Ek.has(r))continue;let o=r,i=t.renderer[o];if(i===void 0)continue;let l=s[o];s[o]=(...c)=>{let u=i.apply(s,c);return u===!1&&(u=l.apply(s,c)),u===!1?
"":u??""}}n.renderer=s}else"renderer"in n&&delete n.renderer;if(t.tokenizer){let s=this.defaults.tokenizer||new Lt(this.defaults);for(let r in t.tokenizer){if(!(r in s)||r in Object.prototype)throw new Error(
`tokenizer '${r}' does not exist`);if($k.has(r))continue;let o=r,i=t.tokenizer[o];if(i===void 0)continue;let l=s[o];s[o]=(...c)=>{let u=i.apply(s,c);return u===!1&&(u=l.apply(s,c)),u}}n.tokenizer=s}else
"tokenizer"in n&&delete n.tokenizer;if(t.hooks){let s=this.defaults.hooks||new Ns;for(let r in t.hooks){if(!(r in s)||r in Object.prototype)throw new Error(`hook '${r}' does not exist`);if(Rk.has(r))continue;
let o=r,i=t.hooks[o];if(i===void 0)continue;let l=s[o];if(Ns.passThroughHooks.has(r)){let c=Ns.passThroughHooksRespectAsync.has(r);s[o]=function(u){let p=this&&typeof this=="object"&&this.options?this:
s;if(c&&p.options.async)return(async()=>{let h=await i.call(p,u);return l.call(p,h)})();let f=i.call(p,u);return l.call(p,f)}}else s[o]=function(...c){let u=this&&typeof this=="object"&&this.options?this:
s;if(u.options.async)return(async()=>{let f=await i.apply(u,c);return f===!1&&(f=await l.apply(u,c)),f})();let p=i.apply(u,c);return p===!1&&(p=l.apply(u,c)),p}}n.hooks=s}else"hooks"in n&&delete n.hooks;
if(t.walkTokens){let s=this.defaults.walkTokens,r=t.walkTokens;n.walkTokens=function(o){let i=[];return ha(i,r.call(this,o)),s&&ha(i,s.call(this,o)),i}}else"walkTokens"in n&&delete n.walkTokens;this.defaults=
{...this.defaults,...n}}),this}setOptions(e){return this.defaults={...this.defaults,...e},this}lexer(e,t){return At.lex(e,t??this.defaults)}parser(e,t){return gn.parse(e,t??this.defaults)}#t(e){return(t,n)=>{
let s={...n},r={...this.defaults,...s};r.async??=this.defaults.async;let o=this.#n(!!r.silent,!!r.async);if(this.defaults.async===!0&&s.async===!1)return o(new Error("marked(): The async option was se\
t to true by an extension. Remove async: false from the parse options object to return a Promise."));if(typeof t>"u"||t===null)return o(new Error("marked(): input parameter is undefined or null"));if(typeof t!=
"string")return o(new Error("marked(): input parameter is of type "+Object.prototype.toString.call(t)+", string expected"));if(r.hooks&&((r.async||this.#e||r.hooks!==this.defaults.hooks)&&Object.getPrototypeOf(
r.hooks)===Ns.prototype&&(r.hooks=Object.assign(Object.create(Ns.prototype),r.hooks)),r.hooks.options=r,r.hooks.block=e),r.async)return(async()=>{let l=r.hooks?await r.hooks.preprocess(t):t,c=await(r.
hooks?await r.hooks.provideLexer(e):e?At.lex:At.lexInline)(l,r),u=r.hooks?await r.hooks.processAllTokens(c):c;r.walkTokens&&await Promise.all(this.walkTokensWithExtensions(u,r.walkTokens,r.extensions));
let p=await(r.hooks?await r.hooks.provideParser(e):e?gn.parse:gn.parseInline)(u,r);return r.hooks?await r.hooks.postprocess(p):p})().catch(o);let i=r.hooks;try{i&&(this.#e++,t=i.preprocess(t));let l=(r.
hooks?r.hooks.provideLexer(e):e?At.lex:At.lexInline)(t,r);r.hooks&&(l=r.hooks.processAllTokens(l)),r.walkTokens&&this.walkTokensWithExtensions(l,r.walkTokens,r.extensions);let c=(r.hooks?r.hooks.provideParser(
e):e?gn.parse:gn.parseInline)(l,r);return r.hooks&&(c=r.hooks.postprocess(c)),c}catch(l){return o(l)}finally{i&&this.#e--}}}#n(e,t){return n=>{let s=n instanceof Error?n:new Error(String(n)),r=`
Please report this to https://github.com/markedjs/marked.`,o=String(s.message),i=o.endsWith(r)?o:o+r;if(e){let l="<p>An error occurred:</p><pre>"+Xt(i,!0)+"</pre>";return t?Promise.resolve(l):l}try{s.
message=i}catch{}if(t)return Promise.reject(s);throw s}}},Fs=new Lk;function Fe(e,t){return Fs.parse(e,t)}function Nk(e,t){return Fs.parseInline(e,t)}Fe.options=Fe.setOptions=function(e){return Fs.setOptions(
e),Fe.defaults=Fs.defaults,rd(Fe.defaults),Fe};Fe.getDefaults=Ta;Fe.defaults=fs;function Ok(...e){return Fs.use(...e),Fe.defaults=Fs.defaults,rd(Fe.defaults),Fe}Fe.use=Ok;Fe.walkTokens=function(e,t){return Fs.
walkTokens(e,t)};Fe.parseInline=Nk;Fe.Parser=gn;Fe.parser=gn.parse;Fe.Renderer=fi;Fe.TextRenderer=ki;Fe.Lexer=At;Fe.lexer=At.lex;Fe.Tokenizer=Lt;Fe.Hooks=Ns;Fe.parse=Fe;var Y1=Fe.options,Z1=Fe.setOptions,
ex=Fe.walkTokens,tx=Fe.parseInline;var nx=gn.parse,sx=At.lex;function sh({anchor:e}){let{data:t,error:n}=wt("guide",6e5,()=>Zc("troubleshooting")),s=(t??"").split(/^##+ /m).slice(1).map(o=>{let i=o.slice(0,o.indexOf(`
`));return{title:i,text:o.slice(i.length),anchor:i.toLowerCase().replace(/[^\w -]/g,"").replaceAll(" ","-")}}),r=s.find(o=>o.anchor===e);return a(H,{children:[r&&a(ee,{title:r.title,children:so(At.lex(
r.text))}),a(ee,{title:"Troubleshooting",children:[a(le,{text:n?.message}),a("ul",{class:"index",children:s.map(o=>a("li",{children:a("a",{href:_e("help",o.anchor),children:o.title})},o.anchor))})]})]})}
var so=e=>e.map(Ik);function Ik(e){let t="tokens"in e&&e.tokens?so(e.tokens):"text"in e&&e.text;switch(e.type){case"paragraph":return a("p",{children:t});case"strong":return a("b",{children:t});case"e\
m":return a("i",{children:t});case"codespan":return a("code",{children:t});case"code":return a("pre",{children:t});case"list":return e.ordered?a("ol",{children:so(e.items)}):a("ul",{children:so(e.items)});case"\
list_item":return a("li",{children:t});case"table":return a(re,{columns:e.header.map(n=>n.text),rows:e.rows.map(n=>n.map(s=>so(s.tokens))),empty:""});case"link":return e.href.startsWith("#")?a("a",{href:_e(
"help",e.href.slice(1)),children:t}):a(H,{children:[t," (",a("code",{children:new URL(e.href,"file:///docs/guides/").pathname.slice(1)}),")"]});default:return t}}function Hn({to:e,body:t,disabled:n,discard:s,applied:r}){let[o,i]=q(),l=JSON.stringify(t),c=p=>async()=>{let f=await ie("POST",e,{...t,by:"the console",dry_run:p});i({text:l,answer:f,isApplied:!p}),p||
r()},u=o?.text===l&&!o.isApplied?o.answer:void 0;return a(H,{children:[a("div",{class:"row",children:[a(de,{primary:!u,disabled:n,run:c(!0),children:"Check on all nodes"},l),a(de,{primary:!!u,disabled:!u,
run:c(!1),children:"Apply"},`apply ${l}`),s&&a("button",{type:"button",onClick:s,children:"Discard the draft"}),o?.isApplied&&!s&&a("output",{children:["Revision ",o.answer.revision," is in force"]})]}),
a(le,{text:u?.removes.length?`This removes ${u.removes.join(", ")}.`:void 0}),a(le,{text:u?.deletes.length?`This deletes ${u.deletes.join("; ")}.`:void 0}),a(le,{text:u?.warnings.length?`Warning: ${u.
warnings.join("; ")}.`:void 0}),u&&a(Ha,{text:u.difference}),a(ct,{missing:o?.answer.missing})]})}function Ha({text:e}){let t=n=>({"+":"added","-":"removed"})[n.charAt(0)];return e?a("pre",{class:"dif\
ference",children:e.trimEnd().split(`
`).map(n=>n.startsWith("@@")?"\u2026":n).map(n=>a("span",{class:t(n),children:n}))}):a(J,{children:"No line differs."})}var rh=[["name","Name","billing"],["filter","Topic filter","shops/+/sales/#"],["prefetch","Prefetch","adapts to each worker"],["max_deliveries","Most deliveries","20"],["ack_wait","Time for a job","no\
 limit; such as 5m"],["max_age","Longest wait","7d"],["max_bytes","Most bytes on a node","half of the budget; such as 1GiB"]],Dk=["prefetch","max_deliveries"];function oh({applied:e}){let{data:t,error:n,
refresh:s}=we("config",5e3),[r,o]=q({}),i=rh.flatMap(([u])=>{let p=r[u]?.trim();return p?[`${u} = ${Dk.includes(u)&&/^\d+$/.test(p)?p:JSON.stringify(p)}`]:[]}),l=t?.revision?.text.trimEnd(),c=`${l?`${l}\


`:""}[[queue]]
${i.join(`
`)}
`;return a(H,{children:[a(le,{text:n?.message}),a("div",{class:"form",children:rh.map(([u,p,f])=>a(Se,{label:p,hint:f,value:r[u]??"",set:h=>o(m=>({...m,[u]:h}))},u))}),a(J,{children:["Workers subscrib\
e to $jobs/",r.name||"NAME","/# with QoS 1. Change or remove a queue under Config."]}),a(Hn,{to:"config",body:{text:c,base:t?.revision?.id??""},disabled:!t||!r.name||!r.filter,applied:()=>{o({}),s(),e()}})]})}var Bk=2048;function ih({name:e}){let{data:t,error:n,refresh:s}=we("queues"),r=t?.queues.find(o=>o.name===e||t.queues.length===1);return a(H,{children:[a(ee,{title:"Queues",children:[a(le,{text:n?.message}),
t&&a(re,{columns:["Queue","State","Filter","#Workers","#Waiting","Oldest","#In flight","#Dead letters"],rows:t.queues.map(o=>[a("a",{href:_e("queues",o.name),children:o.name}),a(Fk,{queue:o}),o.filter,
Y(o.workers),Y(o.waiting),o.waiting>0?Ee(o.oldest_ms):void 0,Y(o.in_flight),Y(o.dead_letters)]),empty:"No queue is declared."}),a(ct,{missing:t?.missing})]}),r&&a(zk,{queue:r,changed:s},r.name),a(ee,{
title:"Declare a queue",children:a(Ct,{needs:"may_change",children:a(oh,{applied:s})})})]})}function Fk({queue:e}){return e.stuck_ms!==null?a(ye,{tone:"bad",children:["stuck for ",Ee(e.stuck_ms)]}):e.
dead_letters>0?a(ye,{tone:"warn",children:"dead letters"}):e.declared?e.workers>0?a(ye,{tone:"good",children:"ok"}):a(ye,{tone:"plain",children:"no worker"}):a(ye,{tone:"warn",children:"no longer coll\
ects"})}function zk({queue:e,changed:t}){let[n,s]=q(),r=l=>async()=>{let c=`queues/${encodeURIComponent(e.name)}`;s(await(l?ie("POST",c,{action:l}):ie("DELETE",c))),t()},o=n?.jobs??[],i=e.declared?"al\
l jobs":"all jobs and dead letters";return a(ee,{title:`Queue ${e.name}`,children:[e.stuck_worker!==null&&a(J,{children:["The worker ",a("a",{href:_e("clients",e.stuck_worker),children:e.stuck_worker}),
" does not acknowledge a job."]}),a("div",{class:"row",children:[a(de,{needs:"may_see_payloads",disabled:e.waiting===0,run:r("peek"),children:"Peek at the oldest jobs"}),a(de,{confirm:`Drop ${i} of ${e.
name} permanently?`,run:r(),children:"Purge"})]}),e.dead_letters>0&&a("div",{class:"row",children:[a(de,{needs:"may_see_payloads",run:r("show"),children:"Show dead letters"}),a(de,{run:r("retry"),children:"\
Retry them"}),a(de,{confirm:`Drop ${Ce(e.dead_letters,"dead letter")} permanently?`,run:r("discard"),children:"Discard them"})]}),n&&o.length>0&&a(H,{children:[a(re,{columns:["Topic","Payload","Age","\
#Deliveries","Last failure"],rows:o.map(l=>[l.topic,a(jt,{...yt(l,Bk)}),l.age_ms===null?void 0:Ee(l.age_ms),Y(l.deliveries),l.reason]),empty:""}),a(J,{children:["These are the oldest ",o.length," of ",
Y(n.count),"."]})]}),a(ct,{missing:n?.missing})]})}var Wk={name:"name",label:"Name of the sink"},Ja={name:"value",label:"Field to send instead of the row",hint:"payload"},lh={name:"headers",label:"Headers",type:"pairs",hint:"Name: value"},wi={name:"us\
ername",label:"User"},yi=[{name:"password_file",label:"Password: a file on each node"},{name:"password_env",label:"Password: or a variable"}],ah=[{name:"token_file",label:"Token: a file on each node"},
{name:"token_env",label:"Token: or a variable"}],xi=[{name:"tls_ca_file",label:"TLS: file of authorities"},{name:"tls_certificate_file",label:"TLS: certificate file"},{name:"tls_key_file",label:"TLS: \
key file"}],ro=[{name:"topics",label:"Filters that need no rule",type:"list",hint:"farm/#"},{name:"site",label:"Site that reaches it",hint:"all"},{name:"dead_letters",label:"Topic for dead letters"},{
name:"batch_rows",label:"Rows of a batch",type:"number"},{name:"batch_wait_ms",label:"Wait for a batch, in ms",type:"number"},{name:"timeout_secs",label:"Timeout, in s",type:"number",hint:"30"}],ch={title:"\
PostgreSQL",main:[{name:"postgres",label:"Address",hint:"postgres://iot@localhost/plant"},{name:"table",label:"Table",hint:"air"},...yi],more:[{name:"update_on",label:"Update the row with the same",type:"\
list",hint:"room"},wi,...xi,...ro]},Si={postgres:ch,influxdb:{title:"InfluxDB",main:[{name:"influxdb",label:"Address",hint:"http://localhost:8086"},{name:"database",label:"Database or bucket",hint:"pl\
ant"},{name:"version",label:"Version",type:"number",choices:["1","2","3"]},{name:"org",label:"Organisation"},{name:"tags",label:"Fields that are tags",type:"list",hint:"room"},...ah],more:[{name:"meas\
urement",label:"Measurement",hint:"the sink's name"},{name:"integers",label:"Fields that are whole numbers",type:"list"},{name:"time",label:"Field with the time",hint:"time"},wi,...yi,...xi,...ro]},kafka:{
title:"Kafka",main:[{name:"kafka",label:"Brokers",type:"list",hint:"localhost:9092"},{name:"topic",label:"Topic in Kafka",hint:"air"}],more:[{name:"key",label:"Key",hint:"the client identifier"},Ja,{name:"\
compression",label:"Compression",choices:["lz4","none","gzip","snappy","zstd"]},wi,...yi,{name:"sasl",label:"SASL",choices:["SCRAM-SHA-512","SCRAM-SHA-256","PLAIN"]},{name:"tls",label:"TLS",type:"flag"},
...xi,...ro,lh]},http:{title:"HTTP or ClickHouse",main:[{name:"http",label:"Address",hint:"https://example.org/readings"},{name:"format",label:"Format",choices:["array","lines","row"]},...ah],more:[{name:"\
method",label:"Method",choices:["POST","PUT"]},Ja,{name:"header_file",label:"File with secret headers"},wi,...yi,...xi,...ro,lh]},republish:{title:"Another topic",main:[{name:"republish",label:"New to\
pic",hint:"rooms/${room}"}],more:[Ja,{name:"qos",label:"QoS",type:"number",choices:["0","1","2"]},{name:"retain",label:"Retain",type:"flag"},{name:"keep_properties",label:"Keep the properties",type:"f\
lag"},...ro]}};function Xa({kind:e}){let t=Si[e]??ch;return{...t,main:[Wk,...t.main]}}function oo(e){return{from:e,kind:Object.keys(Si).find(t=>e?.[t]!==void 0)??"postgres",typed:{}}}function vi({from:e,
typed:t},n){let s=e?.[n]??"";return t[n]!==void 0||typeof s!="object"?t[n]??String(s):Array.isArray(s)?s.join(", "):Object.entries(s).map(([r,o])=>`${r}: ${typeof o=="string"?o:JSON.stringify(o)}`).join(
`
`)}function qa(e){let t={name:"",...e.from},{main:n,more:s}=Xa(e);for(let r of[...n,...s]){let o=e.typed[r.name]?.trim();o?t[r.name]=Hk(r,o):o===""&&delete t[r.name]}return t}function Hk({type:e},t){let n=s=>t.
split(s).flatMap(r=>r.trim()||[]);switch(e){case"list":return n(",");case"number":return/^\d+$/.test(t)?Number(t):t;case"flag":return t==="true";case"pairs":return Object.fromEntries(n(`
`).map(s=>/^([^:]*?)\s*(?::\s*(.*))?$/.exec(s)?.slice(1,3).map(r=>r??"")??[]));default:return t}}var io=4;function Ti(e,t){let n=e.length>0?JSON.stringify(e):null,s=fn(()=>new Map,[n]),[,r]=q(0),o=p=>{let f=!s.has(p.topic)&&s.size>=io,h=[...s.values()].findLast(m=>!m.isLive);f&&!(p.isLive&&h&&s.delete(
h.topic))||(p.isLive||!t||!s.get(p.topic)?.isLive)&&s.set(p.topic,p)},i=wt(n,5e3,async()=>{for(let p of e){let f=Ke("retained/messages",{filter:p,limit:io,payload:jn});for(let h of(await ie("GET",f)).
messages)o({topic:h.topic,qos:h.qos,payload:yt(h,jn),isLive:!1})}}),l=e.length>1?"#":e[0],c=sr(t&&l?{topic:l,payload:jn}:null,p=>{for(let{event:f,topic:h="",client:m,qos:b,..._}of p)f==="published"&&e.
some(x=>vs(x,h))&&o({topic:h,client:m,qos:b,payload:yt(_,jn),isLive:!0});r(f=>f+1)});return{samples:[...s.values()].sort((p,f)=>p.topic.localeCompare(f.topic)),error:i.error?.message??c}}function uh(e){let[t,n]=q(Bn(he().overview).length===1),[s,r]=q([]),o=Rt(e),{samples:i,error:l}=Ti(s,t),c=Ht(i);c.current=i;let u=wt(JSON.stringify([o,i.length]),1500,async()=>{let h=c.current,m=h.filter(
w=>!w.payload.isCut),b=m.map(({topic:w,payload:S,client:T,qos:M})=>({topic:w,payload:S.text,client:T,qos:M})),{mistake:_,filters:x,results:v}=await ie("POST","rules/test",{sql:o,messages:b});return _||
r(x.length>0?x:["#"]),{mistake:_,pairs:_?[]:h.map(w=>[w,v[m.indexOf(w)]])}}),p=u.data?.pairs.map(([h,m])=>[a(H,{children:[a("b",{children:h.topic})," ",!h.isLive&&a("small",{children:"retained"}),a("b\
r",{}),a(jt,{...h.payload})]}),a(Jk,{sample:h,result:m})]),f=u.data?.mistake;return[f,a("div",{class:"page",children:[a(re,{columns:["Message","Its rows"],rows:p??[],empty:f?"Its rows appear here.":"N\
o message has come for its FROM yet."}),p?.length===io&&a(J,{children:["The preview follows ",io," topics. Narrow the FROM for others."]}),a(le,{text:u.error?.message??l}),!t&&a("div",{class:"row",children:a(
de,{run:async()=>n(!0),children:"Listen to all sites"})})]})]}function Jk({sample:{payload:e},result:t}){if(!t)return a(J,{children:["Not tried: the console gets only the first ",Y(jn)," bytes of its ",
yn(e.size),". A saved rule gets all."]});let{rows:n,row_count:s,failure:r}=t,o=i=>Object.entries(i).map(([l,c])=>a("div",{children:a(jt,{text:`${l}: ${JSON.stringify(c)}`})},l));return a(H,{children:[
r&&a("span",{class:"problem",children:r}),!r&&s===0&&a(ye,{tone:"plain",children:"no row"}),n?.map(i=>a("div",{class:"result",children:o(i)})),n&&s>n.length&&a(J,{children:["and ",Ce(s-n.length,"more \
row")]}),e.text.includes("\uFFFD")&&a(J,{children:"The preview has replaced bytes that are not UTF-8. A saved rule gets them as they are."})]})}var lo=e=>({list:"sink",from:e.from,to:qa(e)});function ao(e){let t=qa(e);return!!(t.name&&t[e.kind])}function Ci({draft:e,set:t}){let{main:n,more:s}=Xa(e),r=({name:i,label:l,type:c,choices:u,hint:p})=>{
let f={label:l,name:`${e.from?"saved":"new"}-sink-${i}`,value:vi(e,i),set:m=>t({...e,typed:{...e.typed,[i]:m}})},h=c==="flag"?["true","false"]:u;return h?a(Sn,{...f,options:["",...h].map(m=>[m,m||"def\
ault"])},i):a(Se,{...f,hint:p,lines:c==="pairs"?2:void 0,isWide:i===e.kind},i)},o=async()=>{let{node:i,failure:l}=await ie("POST","config/test-sink",lo(e));if(l)throw new Error(`From ${Qe(i)}: ${l}`);
return e.kind==="republish"?"All nodes accept it":`${Qe(i)} reaches it. No row was written.`};return a(H,{children:[a("div",{class:"form",children:[!e.from&&a(Sn,{label:"Target",value:e.kind,set:i=>t(
{...e,kind:i}),options:Object.entries(Si).map(([i,{title:l}])=>[i,l])}),n.filter(({name:i})=>i!=="name"||!e.from).map(r)]}),a("details",{children:[a("summary",{children:"More settings"}),a("div",{class:"\
form",children:s.map(r)}),a(J,{children:"A list has commas between its entries. Keys that are not here can be set under Config."})]}),a("div",{class:"row",children:a(de,{disabled:!ao(e),run:o,children:"\
Test the connection"},JSON.stringify(e))})]})}var Xk=`SELECT clientid, topic, payload
FROM "#"`,qk=`SELECT payload.t AS t, nth(2, tokens(topic, '/')) AS room
FROM "farm/+/air"
WHERE payload.t > 0`;function ph({draft:e,set:t,sinks:n,ownRules:s,saved:r}){let o=e??{from:null,name:"",sql:Xk},{from:i,name:l,sql:c,to:u=n.length===1?n:[]}=o,p=o.sink??(n.length===0?oo(null):void 0),
[f,h]=uh(c),m=p&&vi(p,"name").trim(),b=[...p?[lo(p)]:[],{list:"rule",from:i,to:{name:l.trim(),sql:c,to:m?[...new Set([...u,m])]:u}}],_=!l.trim()&&"The rule needs a name."||(p?!ao(p)&&"The sink needs a\
 name and a target.":u.length===0&&"Choose a sink."),x=v=>t({...o,to:u.includes(v)?u.filter(w=>w!==v):[...u,v]});return a("div",{class:"columns halves",children:[a("div",{class:"page",children:[a(Se,{
label:"Statement",value:c,set:v=>t({...o,sql:v}),hint:qk,lines:6}),a(le,{text:f}),a(Se,{label:"Name of the rule",value:l,set:v=>t({...o,name:v})}),s.includes(l.trim())&&a(J,{children:"This node's file\
 has a rule of this name. The one that you save overrides it, on all nodes."}),a("fieldset",{children:[a("legend",{children:n.length>0?"Its sinks":"Its sink"}),n.length>0&&a("div",{class:"row checks",
children:[[...new Set([...n,...u])].map(v=>a("label",{class:"check",children:[a("input",{type:"checkbox",checked:u.includes(v),onChange:()=>x(v)})," ",v]},v)),a("button",{type:"button",onClick:()=>t({
...o,sink:p?void 0:oo(null)}),children:p?"No new sink":"Add a sink"})]}),p&&a(Ci,{draft:p,set:v=>t({...o,to:u,sink:v})}),m&&n.includes(m)&&a(J,{children:"There is a sink of this name already."})]}),a(
Hn,{to:"config/tables",body:{edits:b},disabled:!!(f||_),discard:e?()=>t(null):void 0,applied:()=>{t(null),r()}}),e&&_&&a(J,{children:_})]}),h]})}function fh({sink:e,changed:t,children:n}){let[{letters:s,missing:r},o]=q({letters:[],missing:[]}),i=u=>async()=>{o(await ie("POST",`sinks/${encodeURIComponent(e.name)}`,{action:u})),t()},l=e.kind?e.failing.
length>0?a(ye,{tone:"bad",children:"failing"}):a(ye,{tone:"good",children:"ok"}):a(ye,{tone:"warn",children:"not configured"}),c=({row:u,message:p})=>JSON.stringify(u??{topic:p?.topic,payload:p?.payload});
return a(ee,{title:`Sink ${e.name}`,aside:l,children:[a(Fn,{of:[["Target",e.kind],["Written",Y(e.written)],...e.skipped?[["Skipped",Y(e.skipped)]]:[],["Waiting",e.waiting>0?`${Y(e.waiting)}, for ${Ee(
e.oldest_ms)}`:"0"],["Dead letters",Y(e.dead_letters)]]}),e.last_error&&a(J,{children:["Last error, ",$t(e.last_error.at_ms),": ",e.last_error.text]}),e.dead_letters>0&&a("div",{class:"row",children:[
a(de,{needs:"may_see_payloads",run:i("show"),children:"Show dead letters"}),a(de,{run:i("retry"),children:"Retry them"}),a(de,{confirm:`Drop ${Ce(e.dead_letters,"dead letter")} permanently?`,run:i("di\
scard"),children:"Discard them"})]}),!e.kind&&e.waiting>0&&a("div",{class:"row",children:a(de,{confirm:`Drop ${Ce(e.waiting,"waiting row")} permanently?`,run:i("discard_rows"),children:"Discard the wa\
iting rows"})}),s.length>0&&a(re,{columns:["Reason","Content"],rows:s.map(u=>[u.reason,a(jt,{text:c(u)})]),empty:""}),s.length>0&&s.length<e.dead_letters&&a(J,{children:["These are the oldest ",s.length,
" of ",Y(e.dead_letters),"."]}),a(ct,{missing:r}),n]})}function dh(){let{rights:e}=he(),t=we("sinks?scope=cluster"),n=we(e.may_inspect?"config/tables":null,5e3),[s,r]=Un("rule"),[o,i]=Un("sink"),l=()=>{t.refresh(),n.refresh()},{rules:c=[],sinks:u=[],own_rules:p=[]}=n.
data??{},f=p.filter(x=>c.every(v=>v.name!==x.name)),h=(x,v,w)=>a(de,{confirm:`Delete the ${x} ${v.name} on all nodes? ${w}`,run:()=>ie("POST","config/tables",{edits:[{list:x,from:v}],by:"the console"}).
finally(l),children:"Delete"}),m=(x,v)=>async()=>{s&&JSON.stringify(s)!==JSON.stringify({...s.from,from:s.from})&&!confirm("Discard the draft above?")||(r({...x,from:v}),scrollTo(0,0),document.getElementById(
"field-statement")?.focus())},b=t.data?.rules.map(({name:x,to:v,matched:w,rows:S,failed:T})=>{let M=c.find(O=>O.name===x),A=M??f.find(O=>O.name===x);return[a("b",{children:x}),A?a("code",{class:"state\
ment",children:A.sql.trim()}):x.startsWith("sink:")?"The topics of its sink":void 0,v.join(", "),Y(w),Y(S),Y(T),A&&a("span",{class:"row ends",children:[!M&&a("small",{children:"in this node's file"}),
a(de,{run:m(A,M??null),children:"Change"}),M&&h("rule",M,"Rows that wait still reach its sinks.")]},x)]}),_=x=>{let v=u.find(S=>S.name===x);return n.data&&o?.from?.name===x?a(H,{children:[a(Ci,{draft:o,
set:i}),a(Hn,{to:"config/tables",body:{edits:[lo(o)]},disabled:!ao(o),discard:()=>i(null),applied:()=>{i(null),l()}})]}):v?a("div",{class:"row",children:[a(de,{run:async()=>{(!(Object.keys(o?.typed??{}).
length>0)||confirm(`Discard the draft of the sink ${o?.from?.name}?`))&&i(oo(v))},children:"Settings"}),h("sink",v,"Its rows wait until it is back.")]}):n.data&&a(J,{children:"It is not in the cluster\
's configuration."})};return a(H,{children:[a(ee,{title:s?.from&&e.may_change?`Change the rule ${s.from.name}`:"Write a rule",aside:s&&a("small",{children:"a draft, kept in this tab"}),children:a(Ct,{
needs:"may_change",children:[a(le,{text:(t.error??n.error)?.message}),t.data&&a(ph,{draft:s,set:r,sinks:t.data.sinks.filter(x=>x.kind).map(x=>x.name),ownRules:f.map(x=>x.name),saved:l})]})}),a(ee,{title:"\
Rules",children:[a(re,{columns:["Rule","Statement","To","#Matched","#Rows","#Failed","#Action"],rows:b??[],empty:"There is no rule yet."}),a(ct,{missing:t.data?.missing})]}),a("div",{class:"columns",children:t.
data?.sinks.map(x=>a(fh,{sink:x,changed:t.refresh,children:_(x.name)},x.name))})]})}var Pi=200,hh={name:"",password:"",roles:"",limit:""},Ua=["client","user","address"];function mh(){return a(H,{children:[a(Uk,{}),a("div",{class:"columns",children:[a(Gk,{}),a(jk,{})]})]})}function Uk(){
let[e,t]=q({client:"",username:"",address:"",topic:""}),n=Rt(e),{data:s,error:r}=we(n.topic?Ke("access",n):null,5e3),o=(i,l)=>a(Se,{label:i,value:e[l],set:c=>t({...e,[l]:c})});return a(ee,{title:"May \
this client do that?",aside:a("a",{href:_e("config"),children:"Change the access rules"}),children:[a("div",{class:"row",children:[o("Topic or filter","topic"),o("Client identifier","client"),o("User",
"username"),o("Address","address")]}),a(le,{text:r?.message}),s?a("ul",{class:"verdicts",children:s.decisions.map(({action:i,allowed:l,reason:c,rule:u})=>a(is,{tone:l?"good":"bad",text:`It may ${l?"":
"not "}${i}:`,children:[c," ",u&&a("code",{children:u})]},i))}):a(J,{children:"Type a topic to see what this node's access rules decide, and by which line."})]})}function Gk(){let{data:e,refresh:t}=we(
`users?limit=${Pi}`,5e3),[n,s]=q(hh),r=(p,f)=>({label:p,value:n[f],set:h=>s({...n,[f]:h})}),o=async p=>{let{unknown_roles:f}=await ie("PATCH","users",{users:[p]});return t(),f.length>0?`The access rul\
es have no role ${f.join(", ")}.`:void 0},[i,l]=q(!1),c=async()=>{if(!/^\d*$/.test(n.limit.trim()))throw new Error("The limit of connections is a whole number.");let p=n.roles.split(",").flatMap(h=>h.
trim()||[]),f=await o({name:n.name,password:n.password||void 0,roles:i||p.length>0?p:void 0,max_connections:i||n.limit?Number(n.limit):void 0});return s(hh),l(!1),f},u=({name:p,roles:f=[],disabled:h,max_connections:m})=>[
a(H,{children:[a("button",{type:"button",class:"link",onClick:()=>{s({name:p,password:"",roles:f.join(", "),limit:String(m??"")}),l(!0)},children:p})," ",h&&a(ye,{tone:"bad",children:"disabled"})]}),f.
join(", ")||void 0,m,a("span",{class:"row actions",children:[a(de,{run:()=>o({name:p,disabled:!h}),children:h?"Enable":"Disable"}),a(de,{confirm:`Remove ${p}?`,run:()=>ie("DELETE",`users/${encodeURIComponent(
p)}`).then(t),children:"Remove"})]},p)];return a(ee,{title:"Users on all nodes",children:[a("div",{class:"row",children:[a(Se,{...r("Name","name")}),a(Se,{...r("Password","password"),type:"password"}),
a(Se,{...r("Roles","roles"),hint:"sensor, display"}),a(Se,{...r("Most connections","limit"),hint:"no limit"}),a(de,{primary:!0,disabled:!n.name,run:c,children:i?"Save":"Add"})]}),a(re,{columns:["User",
"Roles","#Connections","#Action"],rows:e?.users.map(u)??[],empty:"None was added. Users of password files are not listed."}),e?.next&&a(J,{children:["These are the first ",Pi,": ",a("code",{children:"\
rumormq users list"})," has all."]})]})}function jk(){let{data:e,refresh:t}=we(`bans?limit=${Pi}`,5e3),[n,s]=q(Ua[0]),[r,o]=q(""),i=async()=>{await ie("POST","bans",{[n]:r}),o(""),t()},l=c=>{let u=Ua.
find(f=>c[f]!==null)??"client",p=c.until_ms?`for ${Ee(Math.max(0,c.until_ms-Date.now()))} more`:`since ${$t(c.since_ms)}`;return[`${u} ${c[u]}`,[p,c.reason].filter(Boolean).join(": "),a(de,{run:()=>ie(
"DELETE",Ke("bans",{[u]:c[u]??""})).then(t),children:"Lift"},c[u])]};return a(ee,{title:"Bans",children:[a("div",{class:"row",children:[a("select",{"aria-label":"Kind of ban",value:n,onChange:c=>s(c.currentTarget.
value),children:Ua.map(c=>a("option",{children:c},c))}),a(Se,{label:"To be banned",value:r,set:o}),a(de,{confirm:`Ban the ${n} ${r} on all nodes?`,disabled:!r,run:i,children:"Ban"})]}),a(re,{columns:[
"Banned","Time","#Action"],rows:e?.bans.map(l)??[],empty:"Nobody is banned."}),e?.next&&a(J,{children:["These are the first ",Pi,": ",a("code",{children:"rumormq bans"})," has all."]})]})}var Vk=20,Ga=4,Ai=({by:e,operator:t})=>t.startsWith("(")?`${e} (name not verified, ${t.slice(1)}`:e;function gh(){let{data:e,error:t,refresh:n}=we("config/revisions",5e3),[s,r]=q(""),o=we(s?`config/re\
visions/${s}`:null,6e4),i=(l,c)=>[a(H,{children:[a("button",{type:"button",class:"link unbroken",onClick:()=>r(l.id),children:l.id})," ",l.id===e?.in_force&&a(ye,{tone:"good",children:"in force"})]}),
a("time",{children:en(l.at_ms)}),Ai(l),a(H,{children:[l.restores?`restores ${l.restores}: ${l.changes}`:l.changes,c<Vk&&a(Kk,{id:l.id},l.id)]})];return a(H,{children:[a(le,{text:(t??o.error)?.message}),
a(re,{columns:["Revision","Time","By","Changes"],rows:e?.revisions.map(i)??[],empty:"There is none yet."}),o.data&&a(H,{children:[a("h3",{children:["The changes of ",s]}),a(Ha,{text:o.data.difference}),
a("h3",{children:s===e?.in_force?"Undo them":"Restore this revision"}),a(Hn,{to:"config/rollback",body:{revision:s===e?.in_force?void 0:s,base:e?.in_force},applied:()=>{r(""),n()}},s)]})]})}function Kk({
id:e}){let{data:t}=we(`config/revisions/${e}`,36e5),n=t?.difference.split(`
`).filter(s=>/^([-+])(?!\1\1)\s*\S/.test(s))??[];return a("code",{class:"difference",children:[n.slice(0,Ga).map(s=>a("span",{class:s.startsWith("+")?"added":"removed",children:qn(s,100)})),n.length>Ga&&
`and ${Ce(n.length-Ga,"more line")}`]})}var Qk=`[limits]
max_packet_size = "1MiB"

[access]
acl = '''
topic readwrite farm/#
'''

[[sink]]
name = "archive"
http = "https://example.org/readings"
topics = ["farm/#"]`;function bh(){let{overview:e}=he(),t=o=>a("span",{class:"names",children:o.map(i=>a(Ne,{name:i},i))}),n=e.differences.flatMap(({setting:o,values:i})=>i.map(([l,c])=>[a("code",{children:o}),
l,t(c)])),s=e.nodes.flatMap(({name:o,report:i})=>Object.entries(i?.bridges??{}).map(([l,c])=>[l,a(ye,{tone:c?"good":"warn",children:c?"working":"disconnected or behind"}),a(Ne,{name:o})])),r=e.nodes.flatMap(
({name:o,report:i})=>i?.faults.map(l=>a(is,{tone:"bad",text:`${o}:`,children:l}))??[]);return a(H,{children:[r.length>0&&a("ul",{class:"verdicts",children:r}),a("div",{class:"columns",children:[a(ee,{
title:"Differences between nodes",children:a(re,{columns:["Setting","Value","Nodes"],rows:n,empty:"The nodes of each site agree."})}),a(ee,{title:"Bridges",children:a(re,{columns:["Bridge","State","Ru\
ns on"],rows:s,empty:"No bridge runs."})})]}),a(ee,{title:"One configuration for all nodes",children:a(Ct,{needs:"may_inspect",children:a(Yk,{})})}),a(ee,{title:"Revisions",children:a(Ct,{needs:"may_i\
nspect",children:a(gh,{})})})]})}function Yk(){let{data:e,error:t,refresh:n}=we("config",5e3),[s,r]=Un("config"),{rights:o}=he();if(!e)return a(le,{text:t?.message});if(!o.may_change)return e.revision?
a(H,{children:[a(J,{children:["Revision ",e.revision.id,", without its comments and without what may be secret."]}),a("pre",{class:"whole",children:e.revision.text})]}):a(J,{children:"Nothing has been\
 applied yet."});let{revision:i,lost:l,overridden:c}=e,{text:u,base:p}=s??{text:i?.text??"",base:i?.id??""};return a(H,{children:[a(J,{children:[i?`Revision ${i.id} by ${Ai(i)}, ${$t(i.at_ms)}.`:"Noth\
ing has been applied yet."," ","It overrides the files of the nodes",c.length>0&&`, here ${c.join(", ")}`,"."]}),l.map(f=>a("details",{children:[a("summary",{children:["The change by ",Ai(f),", ",$t(f.
at_ms),", has lost against it"]}),a("pre",{children:f.text})]},f.id)),a(Se,{label:"Access rules, SQL rules, sinks, bridges and limits, in TOML",value:u,set:f=>r({text:f,base:p}),hint:Qk,lines:18}),p!==
(i?.id??"")&&a(le,{text:"The configuration has been changed since this draft was begun: discard the draft, and repeat your change."}),a(Hn,{to:"config",body:{text:u,base:p},discard:s?()=>r(null):void 0,
applied:()=>{r(null),n()}})]})}function ja({operator:e,role:t,may_change:n}){return t?`${e} (${t})`:n?"Admin":"Guest: log in"}function _h({rights:e,error:t,hasEnded:n,changed:s}){let[r,o]=q({name:"",password:"",token:"",next:""}),[
i,l]=q({}),c=(m,b,_)=>a(Se,{label:m,type:b==="name"?void 0:"password",autocomplete:_,value:r[b],set:x=>o({...r,[b]:x})}),u=(m,b)=>_=>{_.preventDefault(),m().then(()=>{l({text:b}),o({name:"",password:"",
token:"",next:""}),s()},x=>l({problem:x.message}))},p=async(m,b)=>{await ie("POST","login",{name:m,password:b}),In.set("")},f=async()=>{await ie("POST","password",{password:r.next,current:e?.has_login?
r.password:void 0}),await p(e?.operator??"",r.next)},h=async()=>In.get()?In.set(""):ie("DELETE","login");return a(H,{children:[a(ee,{title:e?.role?ja(e):"Log in",children:[a(le,{text:n?"Your login has\
 ended.":void 0}),a(J,{children:e?.may_change?"You may make changes.":e?.role?`You may ${e.may_publish?"publish, but make no other changes":"make no changes"}, and ${e.may_see_payloads?"see":"see no"}\
 payloads.`:"Payloads, the configuration and changes need an operator or the admin token."}),!e?.role&&a("form",{class:"row",onSubmit:u(()=>p(r.name,r.password)),children:[c("Name","name","username"),
c("Password","password","current-password"),a("button",{type:"submit",class:"primary",children:"Log in"})]}),!e?.role&&a(J,{children:["To get a login, run ",a("code",{children:"rumormq operators add N\
AME --role admin --password"})," on the node's machine, as root or as the node's account."]}),(e?.has_login||e?.has_token)&&a("form",{class:"row",onSubmit:u(f,"You have the new password."),children:[e.
has_login&&c("Password","password","current-password"),c("New password","next","new-password"),a("button",{type:"submit",children:"Set the password"})]}),(e?.has_login||In.get())&&a("div",{class:"row",
children:a("button",{type:"button",onClick:u(h),children:In.get()?"Forget the token":"Log out"})}),i.text&&a("output",{children:i.text}),a(le,{text:i.problem})]}),a(ee,{title:"Token",children:[a(J,{children:"\
An operator's API token, or a token of this node. It stays in this tab."}),a("form",{class:"row",onSubmit:u(async()=>In.set(r.token)),children:[c("Token","token"),a("button",{type:"submit",children:"U\
se it"})]}),a(le,{text:In.get()&&(t?.message??(e?.role?void 0:e?.reason))})]})]})}var Zk=["","change","publish","trace","export","login","refusal","unauthenticated"],ew={done:"good",failed:"warn",refused:"bad",unknown:"plain"};function kh(){return a(H,{children:[a(ee,{title:"Audit \
log",children:a(Ct,{needs:"may_inspect",children:a(tw,{})})}),a(ee,{title:"Operators",children:a(Ct,{needs:"may_inspect",children:a(nw,{})})})]})}function tw(){let[e,t]=q({text:"",operator:"",node:"",
kind:"",cursor:""}),{data:n,error:s}=we(Ke("audit",{...Rt(e),limit:50}),5e3),r=(i,l)=>({label:i,value:e[l],set:c=>t({...e,cursor:"",[l]:c})}),o=(i,l)=>a("button",{type:"button",onClick:()=>t({...e,cursor:l}),
children:i});return a(H,{children:[a("div",{class:"row",children:[a(Se,{...r("Search","text"),hint:"A client, a user, a sink, an address"}),a(Se,{...r("Operator","operator")}),a(Se,{...r("Node","node")}),
a(Sn,{...r("Kind","kind"),options:Zk.map(i=>[i,i||"all"])})]}),a(le,{text:s?.message}),a(le,{text:n?.missing.length?`The latest entries of ${Dn(n.missing.map(({node:i})=>i))} may be missing.`:void 0}),
n&&a(re,{columns:["Time","Operator","Address","Node","Action","Subject","Result"],rows:n.entries.map(i=>[a("time",{children:en(i.at_ms)}),i.operator,i.address,a(Ne,{name:i.node}),i.action,i.subject,a(
ye,{tone:ew[i.result],children:i.count>1?`${i.result} ${Y(i.count)} times`:i.result})]),empty:"No entry."}),a("div",{class:"row",children:[e.cursor&&o("Latest entries",""),n?.next&&o("Older entries",n.
next)]})]})}function nw(){let{data:e,error:t,refresh:n}=we("operators",5e3),[s,r]=q({name:"",role:"viewer",payloads:!1}),[o,i]=q(),l=async()=>{i(await ie("POST","operators",s)),r({...s,name:""}),n()},
c=({name:u,role:p,payloads:f,password:h,added_ms:m})=>[u,f&&p!=="admin"?`${p} with payloads`:p,h?"set":"none",$t(m),a(de,{confirm:`Remove ${u}? Its API token and its logins end.`,run:()=>ie("DELETE",`\
operators/${encodeURIComponent(u)}`).then(n),children:"Remove"},u)];return a(H,{children:[a("div",{class:"row",children:[a(Se,{label:"Name of a new operator",value:s.name,set:u=>r({...s,name:u})}),a(Sn,
{label:"Role",value:s.role,set:u=>r({...s,role:u}),options:["viewer","publisher","admin"].map(u=>[u,u])}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:s.payloads,onChange:()=>r(
{...s,payloads:!s.payloads})})," ","May see payloads"]}),a(de,{primary:!0,disabled:!s.name,run:l,children:"Add"})]}),o&&a(J,{children:["Give ",o.name," this API token, with which it can set a password\
 here. It is shown only once:"," ",a("code",{children:o.token})]}),a(le,{text:t?.message}),a(re,{columns:["Operator","Role","Password","Added","#Action"],rows:e?.operators.map(c)??[],empty:"None was a\
dded."})]})}function Ei({points:e,count:t,dragged:n}){return a(H,{children:[a("div",{class:"charts",children:Object.keys(e.at(-1)?.[1]??{}).map(s=>a($s,{title:s,times:e.map(([r])=>r),series:[{name:"",colour:"acce\
nt",values:e.map(([,r])=>r[s]??null)}],format:nu,isMeasured:!0,dragged:n},s))}),t>6&&a(J,{children:["These are the first ",6," of its ",t," numbers."]})]})}function wh({typed:e,setTyped:t,topics:n,listens:s}){let[r,o]=q(""),[i,l]=q(!1),[c,u]=q("1"),p=Rt(e),f=n.get(p),h=async()=>{let{matched:b,acknowledged:_}=await ie("POST","publish",{topic:e,payload:r,qos:Number(
c),retain:i});return _?b?"Published":"Published, but nobody subscribes":"Not acknowledged"},m=async()=>{await ie("DELETE",Ke("retained",{topic:p})),n.delete(p)};return a(ee,{title:"One topic",aside:f?.
atMs&&a("small",{children:["last value ",$t(f.atMs)]}),children:[a(Se,{label:"Topic",value:e,set:t,hint:"Choose one in the tree, or type it"}),p&&a(sw,{topic:p,known:f,listens:s},p),p&&a(rw,{topic:p},
`receivers of ${p}`),a(Se,{label:"Payload",value:r,set:o,lines:2}),a("div",{class:"row",children:[a(Sn,{label:"QoS",value:c,set:u,options:["0","1","2"].map(b=>[b,b])}),a(de,{primary:!0,needs:"may_publ\
ish",disabled:!e,run:h,children:"Publish"}),a("label",{class:"check",children:[a("input",{type:"checkbox",checked:i,onChange:()=>l(!i)})," Retain"]}),f?.isRetained&&a(de,{confirm:`Clear the retained m\
essage of ${p}?`,run:m,children:"Clear the retained message"})]})]})}function sw({topic:e,known:t,listens:n}){let{rights:s}=he(),[r,o]=q(!1),[i]=q([]),l=s.may_see_payloads&&!/[+#]/.test(e)&&(r||!t),{samples:c,
error:u}=Ti(l?[e]:[],n&&r),p=c[0];Tt(()=>{p?.isLive&&Ro(i,p.payload,Date.now())},[p]);let f=p?.payload??t?.payload,h=i.length>1?i:t?.points??[],m=f?ir(f).length:0;return a(H,{children:[f&&a("pre",{children:f.
isCut?`${f.text}\u2026`:iu(f.text)}),f?.isCut&&a("div",{class:"row actions",children:[a(J,{children:["These are the first ",Y(p?jn:ut)," bytes of ",yn(f.size),".",r&&!p&&" The next message comes whole\
."]}),!r&&!p&&a(de,{needs:"may_see_payloads",run:async()=>o(!0),children:"Get more of it"})]}),a(le,{text:u}),h.length>1?a(Ei,{points:h,count:m}):m>0&&t&&a(J,{children:"A plot begins with its next val\
ue."})]})}function rw({topic:e}){let{data:t,error:n}=we(Ke("match",{topic:e})),s=we(Ke("search",{text:e,limit:12}),1e4).data,r=t?.histories??[],o=i=>({filter:l,nodes:c})=>[a("code",{children:l}),a("sp\
an",{class:"names",children:[c.map(u=>a(Ne,{name:u},u)),i&&a(ye,{tone:"warn",children:"waits"})]})];return a(H,{children:[a("h3",{children:"A publish would reach"}),a(le,{text:n?.message}),t&&a(re,{columns:[
"Filter","Through"],rows:[...t.matches.map(o(!1)),...(t.away??[]).map(o(!0)),...(t.queues??[]).map(({name:i,filter:l})=>[a("code",{children:l}),a("a",{href:_e("queues",i),children:["the queue ",i]})]),
...r.map(({name:i,filter:l})=>[a("code",{children:l}),`the history ${i}`]),...(t.rules??[]).map(({name:i,filter:l,to:c})=>[a("code",{children:l}),a("a",{href:_e("rules"),children:["the rule ",i,", for\
 ",c.join(", ")]})])],empty:"Nobody: no subscription, queue, history or SQL rule matches it."}),a("p",{class:"names",children:[s?.clients.length?a("small",{children:"Clients:"}):null,s?.clients.map(({
client:i})=>a("a",{href:_e("clients",i),children:i},i)),s?.more&&"and more"]})]})}var Va=10,Ka=1e4,ow=864e5,iw=[["15","15 min"],["60","1 h"],["1440","24 h"],["10080","7 days"]];function yh({topic:e,listens:t}){let n=we(Ke("match",{topic:e}),1e4).data?.histories?.map(({name:f})=>f)??
[],[s,r]=q(""),[o,i]=Un("span"),[l,c]=q(),[u,p]=[n.includes(s)?s:n[0],o??"15"];return u===void 0?null:a(ee,{title:"Recorded messages",aside:a("code",{children:e}),children:a(Ct,{needs:"may_see_payload\
s",children:[a("div",{class:"form",children:[n.length>1&&a(Sn,{label:"History",value:u,set:r,options:n.map(f=>[f,f])}),a(Sn,{label:"Time span",value:p,set:f=>{i(f),c(void 0)},options:iw})]}),l&&a(J,{children:[
"From ",en(l[0])," to ",en(l[1]),".",a("button",{type:"button",class:"link",onClick:()=>c(void 0),children:"Show the whole span"})]}),a(lw,{spanMs:Number(p)*6e4,listens:t&&!l,history:u,topic:e,part:l,
setPart:c},`${u} ${p} ${l}`),a(J,{children:["A client reads them with"," ",a("code",{children:["$replay/",u,"/",p,"m/",e]})]})]})})}function lw({history:e,topic:t,spanMs:n,part:s,setPart:r,listens:o}){
let i=o?Math.min(n/180,6e4):ow,{data:l,error:c}=wt(String(o),i,()=>aw(e,t,s?.[0]??Date.now()-n,s?.[1])),u=fn(()=>l&&cw(l,r),[l]),p=(l?.messages??[]).slice(-Va).map(f=>[a("time",{children:en(f.at_us/1e3)}),
f.client?a("a",{href:_e("clients",f.client),children:f.client}):null,a(jt,{...yt(f,ut)},f.at_us)]);return a(H,{children:[a(le,{text:c?.message}),a(ct,{missing:l?.missing}),l?.gaps.map(f=>a(le,{text:`R\
ecords ${f.lost?"are lost":f.possible?"may be lost":"were deleted"} until ${en(f.until_us/1e3)}.`},f.until_us)),u,l?a(re,{columns:["Time","Client","Payload"],rows:p.reverse(),empty:"None was recorded \
in this time."}):!c&&a(J,{children:"Waiting for the answer\u2026"})]})}async function aw(e,t,n,s){let r=l=>ie("GET",Ke(`histories/${encodeURIComponent(e)}/messages`,{topic:t,since_ms:n,until_ms:s,last:l,
payload:ut})),o=await r(Va);return o.messages.some(l=>ir(yt(l,ut)).length>0)&&o.messages.length===Va?r(Ka):o}function cw({messages:e},t){let n=e.map(r=>({at:r.at_us/1e6,numbers:ir(yt(r,ut))})).filter(
({numbers:r})=>r.length>0);if(n.length<2)return null;let s=n.map(({at:r,numbers:o})=>[r,Object.fromEntries(o.slice(0,6))]);return a(H,{children:[a(Ei,{points:s,count:n.at(-1)?.numbers.length??0,dragged:(r,o)=>t(
[Math.floor(1e3*r),Math.ceil(1e3*o)])}),a(J,{children:"Drag across a plot to enlarge that time."}),e.length===Ka&&a(J,{children:["The plot has only the newest ",Y(Ka)," messages, since"," ",en((e[0]?.
at_us??0)/1e3),"."]})]})}var xh=100;function Qa({entries:e,prefix:t,chosen:n,isOpen:s}){let[r,o]=q(xh),i=[...Map.groupBy(e,([l])=>l.slice(t.length).split("/",1)[0]??"")];return i.sort(([l],[c])=>l<c?-1:1),a("ul",{class:"tree",
children:[i.slice(0,r).map(([l,c])=>a(uw,{level:l,entries:c,prefix:t,chosen:n,isOpen:s},l)),i.length>r&&a("li",{children:a("button",{type:"button",onClick:()=>o(r+xh),children:a("small",{children:["an\
d ",Y(i.length-r)," more"]})})})]})}function uw({level:e,entries:t,prefix:n,chosen:s,isOpen:r}){let o=t.length===1&&t[0]?.[0]||n+e,[i,l]=q(),c=i??(r&&n.length<200||s.startsWith(`${o}/`)),u=t.find(([h])=>h===
o)?.[1],p=t.filter(([h])=>h!==o),f=a("b",{children:o.slice(n.length)||"(empty)"});return a("li",{children:[u&&a("a",{href:_e("topics",o),"aria-current":o===s,children:[f,a("code",{class:u.count>0?"fre\
sh":void 0,children:qn(u.payload?.text??"",120)},u.count),u.isRetained?a("small",{children:"retained"}):u.isRecorded&&a("small",{children:"recorded"})]}),p.length>0&&a("button",{type:"button","aria-ex\
panded":c,onClick:()=>l(!c),children:[f,a("small",{children:Ce(p.length,"topic")})]}),p.length>0&&c&&a(Qa,{entries:p,prefix:`${o}/`,chosen:s,isOpen:r})]})}function Sh({topic:e}){let{overview:t,rights:n}=he(),[s,r]=Un("filter"),[o,i]=q(""),[l,c]=[Rt(s)||"#",Rt(o).trim()],[u,p]=q(e);Mo(()=>p(e),[e]);let f=Rt(u),[h,m]=q(n.may_see_payloads&&Bn(t).length===1),
{topics:b,latest:_,gaps:x,missing:v,error:w}=Lo(l,h,c,!0),S=[...b].filter(([M])=>ls(M,c)),T=_.filter(M=>ls(M.topic??"",c)).map(M=>[a("time",{children:os(M.at_ms)}),a("a",{href:_e("topics",M.topic),children:M.
topic}),a(jt,{...yt(M,ut)},M.number)]);return a(H,{children:[a("div",{class:"columns",children:[a(ee,{title:"Topics",aside:a("small",{children:[Ce(S.length,"topic")," ",c?"found":"seen"]}),children:[a(
"div",{class:"row",children:[a(Se,{label:"Search",value:o,set:i,hint:"A part of a topic"}),a(Se,{label:"Filter",value:s??"#",set:r,hint:"#"}),a(de,{needs:"may_see_payloads",run:async()=>m(!h),children:h?
"Pause":"Subscribe"})]}),a(le,{text:w}),x.length>0&&a(J,{children:[x.join(" ")," A search or a filter finds others."]}),a(ct,{missing:v}),S.length===0&&a(J,{children:c?"No topic that is retained, reco\
rded or was seen has this text.":"Nothing is published or retained here yet."}),a("div",{class:"scrolls",children:a(Qa,{entries:S,prefix:"",chosen:e,isOpen:S.length<=60})}),l==="#"&&a(J,{children:["# \
leaves out the topics that begin with $.",a("button",{type:"button",class:"link",onClick:()=>r("$SYS/#"),children:"Show $SYS/#"})]})]}),a("div",{class:"page",children:[a(wh,{typed:u,setTyped:p,topics:b,
listens:h}),a(ee,{title:"Latest messages",children:a(Ct,{needs:"may_see_payloads",children:a(re,{columns:["Time","Topic","Payload"],rows:T,empty:h?"None has come yet.":"Subscribe to see them."})})})]})]}),
f&&a(yh,{topic:f,listens:h},f)]})}var pw=[["","Cluster","M12 3a3 3 0 100 6 3 3 0 000-6M5 15a3 3 0 100 6 3 3 0 000-6M19 15a3 3 0 100 6 3 3 0 000-6M10.500 8.700l-4 6.600M13.500 8.700l4 6.600M8 18h8"],["clients","Clients","M7 7h10v10H7zM\
10 3v4M14 3v4M10 17v4M14 17v4M3 10h4M3 14h4M17 10h4M17 14h4"],["topics","Topics","M4 5h10M7 5v14h4M7 12h4M14 12h6M14 19h6"],["rules","Rules","M4 5h16l-6 7v7l-4-2v-5z"],["queues","Queues","M4 7v10M8 7v\
10M12 7v10M15 12h6M18 9l3 3-3 3"],["edges","Edges","M9 3h6v5H9zM3 16h5v5H3zM16 16h5v5h-5zM12 8v4M5.500 16v-4h13v4"],["access","Access","M6 11h12v9H6zM9 11V7a3 3 0 016 0v4"],["config","Config","M4 7h9M\
17 7h3M4 17h3M11 17h9M15 5a2 2 0 100 4 2 2 0 000-4M9 15a2 2 0 100 4 2 2 0 000-4"],["team","Team","M9 5a3 3 0 100 6 3 3 0 000-6M3 20a6 6 0 0112 0M16 5a3 3 0 010 6M18 15a6 6 0 013 5"]],vh={sinks:"rules",
config:"config",bridges:"config",edges:"edges",queues:"queues"},fw=5e3;function dw(){let[e,t]=au(),n=Ht(void 0),s=Ht(null),r=Ht(!1),{data:o,error:i,refresh:l}=wt("overview",()=>r.current?6e5:1e3,async()=>{
let _=await ie("GET","rights").catch(x=>{throw r.current=x.status===401||x.status===403,x});return r.current=!1,n.current=cu(n.current,await ie("GET","overview?wait_ms=100")),ru(n.current.overview.nodes),
{...n.current,rights:_}}),c=lu(fw,o),u=fn(()=>o&&{...o,isCurrent:!i&&!c},[o,i,c]),p=o?.rights,[f,h]=q(!1);Tt(()=>{p?.has_login&&h(!0)},[p]);let m=f&&(p?!p.has_login:i?.status===401);Tt(()=>{m&&h(!1),u&&
s.current?.focus({preventScroll:!0}),scrollTo(0,0)},[e,e==="topics"?"":t]),Tt(()=>{document.title=`${i||u?.overview.findings.length?"\u26A0 ":""}${u?.overview.cluster??""} \xB7 RumorMQ`},[u,i]);let b=e===
"token"||i?.status===401||m;return a(H,{children:[a("nav",{"aria-label":"Pages",children:[a("a",{class:"brand",href:"#/",children:["RumorMQ",u&&a("small",{children:["seen from ",Qe(u.overview.node)]})]}),
pw.map(([_,x,v])=>a("a",{href:_e(_),"aria-current":_===(e==="nodes"?"":e)?"page":void 0,children:[a("svg",{viewBox:"0 0 24 24","aria-hidden":"true",children:a("path",{d:v})}),x]},_)),p&&a("a",{class:"\
rights",href:_e("token"),children:ja(p)})]}),a("main",{ref:s,tabIndex:-1,children:[a(Rr.Provider,{value:u??null,children:a(mw,{error:i,isWhole:e===""})}),b&&a("div",{class:"page",children:a(_h,{rights:p,
error:i,hasEnded:m,changed:()=>{h(!1),l()}})}),!b&&u&&a(Rr.Provider,{value:u,children:a("div",{class:u.isCurrent?"page":"page stale",children:a(hw,{page:e,subject:t})})})]})]})}function hw({page:e,subject:t}){
switch(e){case"nodes":return a(xf,{name:t},t);case"clients":return t?a(ku,{id:t},t):a(_u,{});case"topics":return a(Sh,{topic:t});case"rules":return a(dh,{});case"queues":return a(ih,{name:t});case"edg\
es":return a(Tf,{});case"access":return a(mh,{});case"team":return a(kh,{});case"help":return a(sh,{anchor:t});case"config":return a(bh,{});default:return a(yf,{})}}function mw({error:e,isWhole:t}){let{
overview:n,rights:s,isCurrent:r}=Eo(Rr)??{},[o,i]=q([]),l=n?.findings.find(_=>_.help.endsWith("#a-loss-is-reported")),c=async()=>i((await ie("DELETE","backlogs/losses?scope=cluster")).missing),[u,...p]=r?
n?.findings??[]:[],f=r&&!u&&n?.nodes.every(_=>_.report),h=u?.critical||e?.status===0?"bad":u?"warn":f?"good":"plain",m=e?.status===401?"Log in to see this cluster.":e?.message??(r?n?.summary:"Asking t\
he node\u2026"),b=_=>a(H,{children:[_.advice.split("`").map((x,v)=>v%2?a("code",{children:x}):x)," ",_.help&&a("a",{href:_e("help",_.help.split("#")[1]),children:"Help"})," ",vh[_.subject]&&a("a",{href:_e(
vh[_.subject]??""),children:"Look into it"}),_===l&&s?.may_change&&a(de,{run:c,children:"Clear on all nodes"})]});return a("header",{class:`banner ${h} ${t?"":"small"}`,children:[a("h1",{"aria-live":"\
polite",children:m}),e?.status===0&&a("p",{children:"The data below is from before. Check the node, or open the console of another one."}),u&&t&&a("div",{children:b(u)}),o.length>0&&n&&t&&a("div",{role:"\
alert",children:[o.map(({node:_,reason:x})=>a("p",{children:`The loss report was not cleared on ${Qe(_)}: ${x}`},_)),a("button",{type:"button",onClick:()=>i([]),children:"Dismiss"})]}),p.length>0&&t&&
a("details",{children:[a("summary",{children:[p.length," more"]}),a("ul",{class:"verdicts",children:p.map(_=>a(is,{tone:_.critical?"bad":"warn",text:_.text,children:b(_)}))})]})]})}zc(a(dw,{}),document.
getElementById("console")??document.body);
