/*! Made by src/Tab/npm/noble.mjs: do not edit.

@noble/ciphers 2.5.0

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)
Copyright (c) 2016 Thomas Pornin <pornin@bolet.org>

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.

@noble/hashes 2.5.1

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/
function it(t){return t instanceof Uint8Array||ArrayBuffer.isView(t)&&t.constructor.name==="Uint8Array"&&"BYTES_PER_ELEMENT"in t&&t.BYTES_PER_ELEMENT===
1}var at=t=>t?`"${t}" `:"";function Ft(t,e=""){if(typeof t!="boolean")throw new TypeError(at(e)+"expected boolean, got type="+typeof t);return t}
function xt(t,e=""){if(typeof t!="number")throw new TypeError(at(e)+"expected number, got "+typeof t);if(!Number.isSafeInteger(t)||t<0)throw new RangeError(
at(e)+"expected integer >= 0, got "+t);return t}function F(t,e,r=""){if(it(t)&&(e===void 0||t.length===e))return t;e!==void 0&&xt(e,"length");
let n=it(t),o=e!==void 0?` of length ${e}`:"",s=n?`length=${t.length}`:`type=${typeof t}`,f=at(r)+"expected Uint8Array"+o+", got "+s;throw n?
new RangeError(f):new TypeError(f)}function lt(t){return new Uint32Array(t.buffer,t.byteOffset,Math.floor(t.byteLength/4))}var J=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function _e(t){return t<<24&4278190080|t<<8&16711680|t>>>8&65280|t>>>24&255}function Oe(t){for(let e=0;e<t.length;e++)t[e]=_e(t[e]);return t}var ut=J?t=>t:Oe;function W(t,e){return!t.byteLength||!e.byteLength?!1:t.buffer===e.buffer&&t.byteOffset<e.byteOffset+e.byteLength&&e.byteOffset<t.byteOffset+
t.byteLength}function Kt(t,e){if(t=F(t),e=F(e),t.length!==e.length)return!1;let r=0;for(let n=0;n<t.length;n++)r|=t[n]^e[n];return r===0}function wt(t,e,r=0){for(let n=r;n<t.length;n++)if(it(t[n]))throw new TypeError(e?"AAD expected as a single argument":"AAD not supported")}function Ue(t){
if(!t)return!0;let e=new Error("cannot encrypt() twice with same key + nonce");throw Object.defineProperty(e,"code",{value:"ERR_CIPHER_ENCRY\
PT_TWICE"}),e}var vt=(t,e)=>{function r(n,...o){if(F(n,void 0,"key"),t.nonceLength!==void 0){let l=o[0];F(l,t.varSizeNonce?void 0:t.nonceLength,
"nonce"),o[0]=qt(l)}let s=t.tagLength,f=t.nonceLength!==void 0?1:0;t.withAAD||wt(o,!1,f),t.withAAD&&o[f]!==void 0&&F(o[f],void 0,"AAD");let c=e(
n,...o),i=(l,p)=>{if(p!==void 0){if(l!==2)throw new TypeError("cipher output not supported");F(p,void 0,"output")}},u=!1;return{encrypt(l,p){
return u=Ue(u),F(l,void 0,"data"),i(c.encrypt.length,p),c.encrypt(l,p)},decrypt(l,p){if(F(l,void 0,"data"),s&&l.length<s)throw new Error('"c\
iphertext" expected length >= tagLength='+s);return i(c.decrypt.length,p),c.decrypt(l,p)}}}return Object.assign(r,t),r};function zt(t,e,r=!0){
if(xt(t,"expectedLength"),Ft(r,"onlyAligned"),e===void 0)return new Uint8Array(t);if(F(e,t,"output"),r&&!Gt(e))throw new Error("invalid outp\
ut, must be aligned");return e}function Gt(t){return t.byteOffset%4===0}function qt(t){F(t);let e=new Uint8Array(t.length);return e.set(t),e}function d(t,e){return t<<e|t>>>32-e}function bt(t,e,r,n,o){let s=zt(t,e,!1);if(e&&(W(s,r)||W(s,n)))throw new RangeError("output overlapping key or nonce is not supported");if(e&&
o&&W(s,o))throw new RangeError("output overlapping AAD is not supported");return s}var Yt=4194304,K=1/4194304,Be=1/4294967296;function Xt(t,e){let r=0;for(let s=0;s<5;s++){let f=t[e+s]+r;r=Math.floor(f*K),t[e+s]=f-r*Yt}let n=t[e+5]+r;r=Math.floor(n/1048576),t[e+5]=n-
r*1048576;let o=t[e]+r*5;r=Math.floor(o*K),t[e]=o-r*Yt;for(let s=1;s<5;s++){let f=t[e+s]+r;r=f>>>22,t[e+s]=f&4194303}n=t[e+5]+r,r=n>>>20,t[e+
5]=n&1048575,o=t[e]+r*5,r=o>>>22,t[e]=o&4194303,t[e+1]+=r}function je(t){let e=t[6],r=t[7],n=t[8],o=t[9],s=t[10],f=t[11],c=20*r,i=20*n,u=20*
o,a=20*s,l=20*f;t[12]=e*e+r*l+n*a+o*u+s*i+f*c,t[13]=e*r+r*e+n*l+o*a+s*u+f*i,t[14]=e*n+r*r+n*e+o*l+s*a+f*u,t[15]=e*o+r*n+n*r+o*e+s*l+f*a,t[16]=
e*s+r*o+n*n+o*r+s*e+f*l,t[17]=e*f+r*s+n*o+o*n+s*r+f*e,Xt(t,12)}function gt(t,e,r){let n=t[0],o=t[1],s=t[2],f=t[3],c=t[4],i=t[5],u=t[6],a=t[7],
l=t[8],p=t[9],x=t[10],P=t[11],A=t[12],E=t[13],h=t[14],y=t[15],D=t[16],m=t[17],v=20*a,w=20*l,T=20*p,O=20*x,_=20*P,N=20*E,R=20*h,B=20*y,j=20*D,
U=20*m;for(let b=0;b<r;b+=8){let V=e[b],$=e[b+1],H=e[b+2],M=e[b+3],k=e[b+4],C=e[b+5],L=e[b+6],X=e[b+7];n+=V&4194303,o+=(V>>>22|$<<10)&4194303,
s+=($>>>12|H<<20)&4194303,f+=H>>>2&4194303,c+=(H>>>24|M<<8)&4194303,i+=M>>>14|262144;let G=k&4194303,et=(k>>>22|C<<10)&4194303,nt=(C>>>12|L<<
20)&4194303,rt=L>>>2&4194303,ot=(L>>>24|X<<8)&4194303,ft=X>>>14|262144,It=n*A+o*U+s*j+f*B+c*R+i*N+G*u+et*_+nt*O+rt*T+ot*w+ft*v,Rt=n*E+o*A+s*
U+f*j+c*B+i*R+G*a+et*u+nt*_+rt*O+ot*T+ft*w,Ht=n*h+o*E+s*A+f*U+c*j+i*B+G*l+et*a+nt*u+rt*_+ot*O+ft*T,Mt=n*y+o*h+s*E+f*A+c*U+i*j+G*p+et*l+nt*a+
rt*u+ot*_+ft*O,kt=n*D+o*y+s*h+f*E+c*A+i*U+G*x+et*p+nt*l+rt*a+ot*u+ft*_,Ct=n*m+o*D+s*y+f*h+c*E+i*A+G*P+et*x+nt*p+rt*l+ot*a+ft*u,be=It*K|0,ge=Rt*
K|0,Ae=Ht*K|0,Ee=Mt*K|0,me=kt*K|0,Le=Ct*K|0,Pt=(It&4194303)+Le*20,Nt=(Rt&4194303)+be,Vt=(Ht&4194303)+ge,$t=(Mt&4194303)+Ae,Dt=(kt&4194303)+Ee,
St=(Ct&4194303)+me;n=(Pt&4194303)+(St>>>22)*20,o=(Nt&4194303)+(Pt>>>22),s=(Vt&4194303)+(Nt>>>22),f=($t&4194303)+(Vt>>>22),c=(Dt&4194303)+($t>>>
22),i=(St&4194303)+(Dt>>>22)}t[0]=n,t[1]=o,t[2]=s,t[3]=f,t[4]=c,t[5]=i}function pt(t,e,r,n,o,s=262144){let f=t[6],c=t[7],i=t[8],u=t[9],a=t[10],
l=t[11],p=20*c,x=20*i,P=20*u,A=20*a,E=20*l,h=t[0]+(e&4194303),y=t[1]+((e>>>22|r<<10)&4194303),D=t[2]+((r>>>12|n<<20)&4194303),m=t[3]+(n>>>2&
4194303),v=t[4]+((n>>>24|o<<8)&4194303),w=t[5]+(o>>>14|s),T=h*f+y*E+D*A+m*P+v*x+w*p,O=h*c+y*f+D*E+m*A+v*P+w*x,_=h*i+y*c+D*f+m*E+v*A+w*P,N=h*
u+y*i+D*c+m*f+v*E+w*A,R=h*a+y*u+D*i+m*c+v*f+w*E,B=h*l+y*a+D*u+m*i+v*c+w*f,j=T*K|0,U=O*K|0,b=_*K|0,V=N*K|0,$=R*K|0,H=B*K|0,M=(T&4194303)+H*20,
k=(O&4194303)+j,C=(_&4194303)+U,L=(N&4194303)+b,X=(R&4194303)+V,G=(B&4194303)+$;t[0]=(M&4194303)+(G>>>22)*20,t[1]=(k&4194303)+(M>>>22),t[2]=
(C&4194303)+(k>>>22),t[3]=(L&4194303)+(C>>>22),t[4]=(X&4194303)+(L>>>22),t[5]=(G&4194303)+(X>>>22)}function At(t,e,r,n,o,s){e&=268435455,r&=
268435452,n&=268435452,o&=268435452,t.fill(0,0,6),t[6]=e&4194303,t[7]=(e>>>22|r<<10)&4194303,t[8]=(r>>>12|n<<20)&4194303,t[9]=n>>>2&4194303,
t[10]=(n>>>24|o<<8)&4194303,t[11]=o>>>14,s&&je(t)}function Jt(t,e,r,n){Xt(t,0);let o=t[0],s=t[1],f=t[2],c=t[3],i=t[4],u=t[5],a=o+5,l=a>>>22;
a&=4194303;let p=s+l;l=p>>>22,p&=4194303;let x=f+l;l=x>>>22,x&=4194303;let P=c+l;l=P>>>22,P&=4194303;let A=i+l;l=A>>>22,A&=4194303;let E=u+l;
l=E>>>20,E&=1048575;let h=-l,y=~h;o=o&y|a&h,s=s&y|p&h,f=f&y|x&h,c=c&y|P&h,i=i&y|A&h,u=u&y|E&h;let D=0;for(let m=0;m<4;m++){D=(m===0?(o|s<<22)>>>
0:m===1?(s>>>10|f<<12)>>>0:m===2?(f>>>20|c<<2|i<<24)>>>0:(i>>>8|u<<14)>>>0)+e[m]+Math.floor(D*Be);let w=D|0;r[n+m*4]=w,r[n+m*4+1]=w>>>8,r[n+
m*4+2]=w>>>16,r[n+m*4+3]=w>>>24}}function st(t,e,r,n,o,s=20){let f=t[0],c=t[1],i=t[2],u=t[3],a=e[0],l=e[1],p=e[2],x=e[3],P=e[4],A=e[5],E=e[6],h=e[7],y=o,D=r[0],m=r[1],v=r[2],
w=f,T=c,O=i,_=u,N=a,R=l,B=p,j=x,U=P,b=A,V=E,$=h,H=y,M=D,k=m,C=v;for(let X=0;X<s;X+=2)w=w+N|0,H=d(H^w,16),U=U+H|0,N=d(N^U,12),w=w+N|0,H=d(H^w,
8),U=U+H|0,N=d(N^U,7),T=T+R|0,M=d(M^T,16),b=b+M|0,R=d(R^b,12),T=T+R|0,M=d(M^T,8),b=b+M|0,R=d(R^b,7),O=O+B|0,k=d(k^O,16),V=V+k|0,B=d(B^V,12),
O=O+B|0,k=d(k^O,8),V=V+k|0,B=d(B^V,7),_=_+j|0,C=d(C^_,16),$=$+C|0,j=d(j^$,12),_=_+j|0,C=d(C^_,8),$=$+C|0,j=d(j^$,7),w=w+R|0,C=d(C^w,16),V=V+
C|0,R=d(R^V,12),w=w+R|0,C=d(C^w,8),V=V+C|0,R=d(R^V,7),T=T+B|0,H=d(H^T,16),$=$+H|0,B=d(B^$,12),T=T+B|0,H=d(H^T,8),$=$+H|0,B=d(B^$,7),O=O+j|0,
M=d(M^O,16),U=U+M|0,j=d(j^U,12),O=O+j|0,M=d(M^O,8),U=U+M|0,j=d(j^U,7),_=_+N|0,k=d(k^_,16),b=b+k|0,N=d(N^b,12),_=_+N|0,k=d(k^_,8),b=b+k|0,N=d(
N^b,7);let L=0;n[L++]=f+w|0,n[L++]=c+T|0,n[L++]=i+O|0,n[L++]=u+_|0,n[L++]=a+N|0,n[L++]=l+R|0,n[L++]=p+B|0,n[L++]=x+j|0,n[L++]=P+U|0,n[L++]=A+
b|0,n[L++]=E+V|0,n[L++]=h+$|0,n[L++]=y+H|0,n[L++]=D+M|0,n[L++]=m+k|0,n[L++]=v+C|0}var q=Uint32Array.of(1634760805,857760878,2036477234,1797285236),S=new Uint32Array(8),z=new Uint32Array(3),Z=new Uint32Array(4),Ie=Z.subarray(
1),Q=new Uint8Array(64),g=new Uint32Array(Q.buffer),fe=new Uint8Array(4096),Zt=new Int32Array(fe.buffer),Y=new Float64Array(18),tt=new Uint32Array(
4),Et=new Uint8Array(16);function I(t,e){return t[e]|t[e+1]<<8|t[e+2]<<16|t[e+3]<<24}var Re=4294967294*64;function Qt(t){if(t>Re)throw new Error("arx: counter overfl\
ow")}function Wt(t,e,r){t.length!==32&&F(t,32,"arx key");for(let n=0;n<8;n++)S[n]=I(t,n*4);if(r){if(e.length!==24)throw new Error("arx: exte\
nded nonce must be 24 bytes");for(let n=0;n<4;n++)Z[n]=I(e,n*4);st(q,S,Ie,g,Z[0]),S[0]=g[0]-q[0]|0,S[1]=g[1]-q[1]|0,S[2]=g[2]-q[2]|0,S[3]=g[3]-
q[3]|0,S[4]=g[12]-Z[0]|0,S[5]=g[13]-Z[1]|0,S[6]=g[14]-Z[2]|0,S[7]=g[15]-Z[3]|0,z[0]=0,z[1]=I(e,16),z[2]=I(e,20)}else{if(e.length!==12)throw new Error(
"arx: nonce must be 12 or 16 bytes");z[0]=I(e,0),z[1]=I(e,4),z[2]=I(e,8)}}function te(t,e){let r=t.length,n=r-r%64,o=1;if(n>0)if(J&&((t.byteOffset|
e.byteOffset)&3)===0){let f=lt(t),c=lt(e),i=n/4;for(let u=0;u<i;u+=16,o++){st(q,S,z,g,o);for(let a=0;a<16;a++)c[u+a]=f[u+a]^g[a]}}else for(let f=0;f<
n;f+=64,o++){st(q,S,z,g,o),J||ut(g);for(let c=0;c<64;c++)e[f+c]=t[f+c]^Q[c]}let s=r-n;if(s>0){st(q,S,z,g,o),J||ut(g);for(let f=0;f<s;f++)e[n+
f]=t[n+f]^Q[f]}}function ee(t){let e=t.length,r=0;if(e>=128&&J){let s=e-e%32;if((t.byteOffset&3)===0)gt(Y,new Int32Array(t.buffer,t.byteOffset,
s/4),s/4),r=s;else{for(;r<s;){let f=Math.min(4096,s-r);fe.set(t.subarray(r,r+f)),gt(Y,Zt,f>>>2),r+=f}Zt.fill(0)}}let n=e-e%16;for(;r<n;r+=16)
pt(Y,I(t,r),I(t,r+4),I(t,r+8),I(t,r+12));let o=e-n;if(o>0){g.fill(0,0,4);for(let s=0;s<o;s++)Q[s]=t[n+s];pt(Y,I(Q,0),I(Q,4),I(Q,8),I(Q,12))}}
function ne(t,e,r,n,o){let s=e?e.length:0,f=J&&(t.length>=128||s>=128);if(o){for(let c=0;c<4;c++)tt[c]=I(o,16+c*4)>>>0;At(Y,I(o,0),I(o,4),I(
o,8),I(o,12),f)}else st(q,S,z,g,0),tt[0]=g[4],tt[1]=g[5],tt[2]=g[6],tt[3]=g[7],At(Y,g[0]|0,g[1]|0,g[2]|0,g[3]|0,f);s>0&&ee(e),t.length>0&&ee(
t),pt(Y,s|0,Math.floor(s/4294967296)|0,t.length|0,Math.floor(t.length/4294967296)|0),Jt(Y,tt,r,n)}function re(t){S.fill(0),z.fill(0),Z.fill(
0),g.fill(0),Y.fill(0),tt.fill(0),t&&Et.fill(0)}function oe(t){return t===void 0?void 0:F(t,void 0,"AAD").subarray(0,t.length)}function He(t){
return(e,r,n,...o)=>(wt(o,!0),{encrypt(s,f){let c=oe(n),i=s.length;Qt(i);let u=bt(i+16,f,e,r,c),a=u.subarray(0,i);try{Wt(e,r,t);let l=s;return f&&
W(s,a)&&s.byteOffset<a.byteOffset&&(a.set(s),l=a),te(l,a),ne(a,c,u,i),u}finally{re(!1)}},decrypt(s,f){let c=oe(n),i=s.length-16;Qt(i);let u=bt(
i,f,e,r),a=s.subarray(0,i),l=s.subarray(i);try{if(Wt(e,r,t),ne(a,c,Et,0),!Kt(l,Et))throw new Error("invalid tag");let p=a;return f&&W(a,u)&&
a.byteOffset<u.byteOffset&&(u.set(a),p=u),te(p,u),u}finally{re(!0)}}})}var se=vt({blockSize:64,nonceLength:12,tagLength:16,withAAD:!0},He(!1));var Me=t=>t/2**32|0,ke=t=>t>>>0;function ce(t,e,r,n){let o=Me(r),s=ke(r);t.setUint32(e,n?s:o,n),t.setUint32(e+4,n?o:s,n)}function ie(t){return t instanceof Uint8Array||ArrayBuffer.isView(t)&&t.constructor.name==="Uint8Array"&&"BYTES_PER_ELEMENT"in t&&t.BYTES_PER_ELEMENT===
1}var ht=t=>t?`"${t}" `:"";function ct(t,e=""){if(typeof t!="number")throw new TypeError(ht(e)+"expected number, got "+typeof t);if(!Number.isSafeInteger(t)||t<0)throw new RangeError(
ht(e)+"expected integer >= 0, got "+t);return t}function ae(t,e=""){if(typeof t!="boolean")throw new TypeError(ht(e)+"expected boolean, got type="+typeof t);return t}function mt(t,e,r=""){
if(ie(t)&&(e===void 0||t.length===e))return t;e!==void 0&&ct(e,"length");let n=ie(t),o=e!==void 0?` of length ${e}`:"",s=n?`length=${t.length}`:
`type=${typeof t}`,f=ht(r)+"expected Uint8Array"+o+", got "+s;throw n?new RangeError(f):new TypeError(f)}function Lt(t,e=!0){if(e!==!0&&e!==!1)throw new TypeError('"checkFinished" expected boolean, got type='+typeof e);if(t.destroyed)throw new Error(
"hash was destroyed");if(e&&t.finished)throw new Error("digest() was already called")}function le(t,e){mt(t,void 0,"output");let r=e.outputLen;
if(!(t.length>=r))throw new RangeError('"output" expected length >= '+r)}function _t(t){return new DataView(t.buffer,t.byteOffset,t.byteLength)}function ue(t,e,r,n=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,f=ArrayBuffer.isView,c=Object.prototype.hasOwnProperty,i=Object.getOwnPropertyDescriptor(
s(o),Symbol.toStringTag).get;return Object.freeze(Object.assign((a,l)=>n&&l!==void 0||!f(a)||s(a)!==o||i.call(a)!=="Uint8Array"||c.call(a,"l\
ength")||c.call(a,"buffer")||c.call(a,"byteOffset")||c.call(a,"byteLength")||a.length>e?t(a,l):r(a,a.length),t))}function Ce(t,e,r){let n=e(
void 0);return t.outputLen=n.outputLen,t.blockLen=n.blockLen,t.canXOF=n.canXOF,t.create=o=>e(o),r&&Object.assign(t,r),Object.freeze(t)}function pe(t,e){
return Ce((n,o)=>{let s=t(o);try{return s.update(n).digest()}catch(f){throw s.destroy(),f}},t,e)}var he=t=>({oid:Uint8Array.from([6,9,96,134,72,1,101,3,4,2,t])});var yt=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(e,r,n,o){ct(e,"bloc\
kLen"),ct(r,"outputLen"),ct(n,"padOffset"),ae(o,"isLE"),this.blockLen=e,this.outputLen=r,this.padOffset=n,this.isLE=o,this.buffer=new Uint8Array(
e),this.view=_t(this.buffer)}update(e){Lt(this),mt(e);let{view:r,buffer:n,blockLen:o}=this,s=e.length,f=!1;for(let c=0;c<s;){let i=Math.min(
o-this.pos,s-c);if(i===o){if(s-c<2*o&&e.byteLength-c>=o){n.set(s===o?e:e.subarray(c,c+o)),this.process(r,0),n.fill(0),c+=o,f=!0;continue}let u=_t(
e);for(;o<=s-c;c+=o)this.process(u,c);f=!0;continue}n.set(c===0&&i===s?e:e.subarray(c,c+i),this.pos),this.pos+=i,c+=i,this.pos===o&&(this.process(
r,0),this.pos=0,f=!0)}return this.length+=e.length,f&&this.roundClean(),this}digestInto(e){Lt(this),le(e,this),this.finished=!0;let{buffer:r,
view:n,blockLen:o,isLE:s}=this,{pos:f}=this;r[f++]=128,r.fill(0,f),this.padOffset>o-f&&(this.process(n,0),r.fill(0)),ce(n,o-8,this.length*8,
s),this.process(n,0),this.roundClean();let c=this.outputLen,i=c/4,u=this.get();if(c%4||i>u.length)throw new Error("invalid outputLen");for(let a=0,
l=0;a<i;a++,l+=4){let p=u[a];s?(e[l]=p,e[l+1]=p>>>8,e[l+2]=p>>>16,e[l+3]=p>>>24):(e[l]=p>>>24,e[l+1]=p>>>16,e[l+2]=p>>>8,e[l+3]=p)}}digest(){
let{buffer:e,outputLen:r}=this;this.digestInto(e);let n=e.slice(0,r);return this.destroy(),n}_cloneIntoMeta(e){let{buffer:r,length:n,finished:o,
destroyed:s,pos:f}=this;return e.destroyed=s,e.finished=o,e.length=n,e.pos=f,f&&e.buffer.set(r),e}clone(){return this._cloneInto()}};function Ot(t,e,r){
let n=0;for(let o=2,s=0;s<t.length;o++){let f=2;for(;o%f;)f++;if(f===o){let c=e(o)%1*4294967296|0;t[s++]=c,n=(n<<5)-n+c|0}}if(n!==r)throw new Error(
"invalid SHA2 constants");return t}var Ut=Ot(new Uint32Array(8),Math.sqrt,-1516613119);var ye=Ot(new Int32Array(64),Math.cbrt,-366505483),dt=new Int32Array(new ArrayBuffer(64)),Tt=!1;function Pe(t,e,r){t[e]=r>>>24,t[e+1]=r>>>16,
t[e+2]=r>>>8,t[e+3]=r}var Ne=new Int32Array(8);function de(t,e){let r=t[0],n=t[1],o=t[2],s=t[3],f=t[4],c=t[5],i=t[6],u=t[7],a=0,l=0;for(let p=0;p<
64;p+=2){let x=p&15,P=e[x];if(p>=16){let h=e[x+1&15],y=e[x+14&15];P=(P+((h>>>7|h<<25)^(h>>>18|h<<14)^h>>>3)|0)+(e[x+9&15]+((y>>>17|y<<15)^(y>>>
19|y<<13)^y>>>10)|0)|0,e[x]=P}a=((u+ye[p]|0)+P|0)+(i^f&(c^i))|0,a=a+((f>>>6|f<<26)^(f>>>11|f<<21)^(f>>>25|f<<7))|0,l=((r>>>2|r<<30)^(r>>>13|
r<<19)^(r>>>22|r<<10))+(r&n^o&(r^n))|0,u=i,i=c,c=f,f=s+a|0,s=o,o=n,n=r,r=a+l|0;let A=p+1&15,E=e[A];if(p>=16){let h=e[A+1&15],y=e[A+14&15];E=
(E+((h>>>7|h<<25)^(h>>>18|h<<14)^h>>>3)|0)+(e[A+9&15]+((y>>>17|y<<15)^(y>>>19|y<<13)^y>>>10)|0)|0,e[A]=E}a=((u+ye[p+1]|0)+E|0)+(i^f&(c^i))|0,
a=a+((f>>>6|f<<26)^(f>>>11|f<<21)^(f>>>25|f<<7))|0,l=((r>>>2|r<<30)^(r>>>13|r<<19)^(r>>>22|r<<10))+(r&n^o&(r^n))|0,u=i,i=c,c=f,f=s+a|0,s=o,o=
n,n=r,r=a+l|0}t[0]=r+t[0]|0,t[1]=n+t[1]|0,t[2]=o+t[2]|0,t[3]=s+t[3]|0,t[4]=f+t[4]|0,t[5]=c+t[5]|0,t[6]=i+t[6]|0,t[7]=u+t[7]|0}function Ve(t,e,r,n,o,s){
s.set(r);for(let c=0;;c+=64){let i=Math.min(64,Math.max(0,e-c)),u=0;for(;u+4<=i;u+=4){let x=c+u;o[u>>>2]=t[x]<<24|t[x+1]<<16|t[x+2]<<8|t[x+3]}
for(let x=u>>>2;x<16;x++)o[x]=0;let a=0,l=24;for(;u<i;u++,l-=8)a|=t[c+u]<<l;e>=c&&i<64&&(o[u>>>2]=a|128<<l);let p=e-c<56;if(p&&(o[15]=e*8),de(
s,o),p)break}let f=new Uint8Array(n);for(let c=0;c<n;c+=4)Pe(f,c,s[c>>>2]);return f}function $e(t,e,r,n){let o=!Tt,s=o?dt:new Int32Array(16),
f=o?Ne:new Int32Array(8);o&&(Tt=!0);try{return Ve(t,e,r,n,s,f)}finally{for(let c=0;c<16;c++)s[c]=0;for(let c=0;c<8;c++)f[c]=0;o&&(Tt=!1)}}function De(t,e){
let r=t.outputLen;return ue(t,119,(n,o)=>$e(n,o,e,r))}var Bt=class extends yt{S;constructor(e,r){super(64,e,8,!1);let n=new Int32Array(8);n.
set(r),this.S=n}get(){return this.S}_cloneInto(e){return(e||=new this.constructor).S.set(this.S),this._cloneIntoMeta(e)}process(e,r){for(let n=0;n<
16;n++,r+=4)dt[n]=e.getInt32(r,!1);de(this.S,dt)}roundClean(){for(let e=0;e<16;e++)dt[e]=0}destroy(){this.destroyed=!0,this.buffer.fill(0);for(let e=0;e<
8;e++)this.S[e]=0}},jt=class extends Bt{constructor(){super(32,Ut)}};var xe=De(pe(()=>new jt,he(1)),Ut);var we=(t,e,r)=>({verify:Se,hashAt:(n,o,s)=>t.localHeapViewU8().set(e(t.localHeapViewU8().subarray(n,n+o)),s),seal:(n,o,s,f)=>f.set(r(n.slice(),
o.slice()).encrypt(s.slice())),open:(n,o,s,f)=>{try{f.set(r(n.slice(),o.slice()).decrypt(s.slice()))}catch{return!1}return!0}});async function Se(t,e,r,n){
let o=new Map,s=f=>{let c=t.subarray(32*f,32*f+32),i=c.join();return o.has(i)||o.set(i,crypto.subtle.importKey("raw",c,"Ed25519",!1,["verify"])),
o.get(i)};try{let f=0;return(await Promise.all(Array.from(n,async(c,i)=>{let u=r.subarray(f,f+=c);return await crypto.subtle.verify("Ed25519",
await s(i),e.subarray(64*i,64*i+64),u)?"1":"0"}))).join("")}catch{return""}}var bn=t=>we(t,xe,se);export{se as chacha20poly1305,bn as cryptoCalls,xe as sha256};
