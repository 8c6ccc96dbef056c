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
new RangeError(f):new TypeError(f)}function lt(t){return new Uint32Array(t.buffer,t.byteOffset,Math.floor(t.byteLength/4))}var J=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function Ee(t){return t<<24&4278190080|t<<8&16711680|t>>>8&65280|t>>>24&255}function me(t){for(let e=0;e<t.length;e++)t[e]=Ee(t[e]);return t}var ut=J?t=>t:me;function W(t,e){return!t.byteLength||!e.byteLength?!1:t.buffer===e.buffer&&t.byteOffset<e.byteOffset+e.byteLength&&e.byteOffset<t.byteOffset+
t.byteLength}function zt(t,e){if(t=F(t),e=F(e),t.length!==e.length)return!1;let r=0;for(let n=0;n<t.length;n++)r|=t[n]^e[n];return r===0}function wt(t,e,r=0){for(let n=r;n<t.length;n++)if(it(t[n]))throw new TypeError(e?"AAD expected as a single argument":"AAD not supported")}function Le(t){
if(!t)return!0;let e=new Error("cannot encrypt() twice with same key + nonce");throw Object.defineProperty(e,"code",{value:"ERR_CIPHER_ENCRY\
PT_TWICE"}),e}var Gt=(t,e)=>{function r(n,...o){if(F(n,void 0,"key"),t.nonceLength!==void 0){let a=o[0];F(a,t.varSizeNonce?void 0:t.nonceLength,
"nonce"),o[0]=vt(a)}let s=t.tagLength,f=t.nonceLength!==void 0?1:0;t.withAAD||wt(o,!1,f),t.withAAD&&o[f]!==void 0&&F(o[f],void 0,"AAD");let c=e(
n,...o),l=(a,h)=>{if(h!==void 0){if(a!==2)throw new TypeError("cipher output not supported");F(h,void 0,"output")}},u=!1;return{encrypt(a,h){
return u=Le(u),F(a,void 0,"data"),l(c.encrypt.length,h),c.encrypt(a,h)},decrypt(a,h){if(F(a,void 0,"data"),s&&a.length<s)throw new Error('"c\
iphertext" expected length >= tagLength='+s);return l(c.decrypt.length,h),c.decrypt(a,h)}}}return Object.assign(r,t),r};function Kt(t,e,r=!0){
if(xt(t,"expectedLength"),Ft(r,"onlyAligned"),e===void 0)return new Uint8Array(t);if(F(e,t,"output"),r&&!qt(e))throw new Error("invalid outp\
ut, must be aligned");return e}function qt(t){return t.byteOffset%4===0}function vt(t){F(t);let e=new Uint8Array(t.length);return e.set(t),e}function d(t,e){return t<<e|t>>>32-e}function bt(t,e,r,n,o){let s=Kt(t,e,!1);if(e&&(W(s,r)||W(s,n)))throw new RangeError("output overlapping key or nonce is not supported");if(e&&
o&&W(s,o))throw new RangeError("output overlapping AAD is not supported");return s}var Yt=4194304,z=1/4194304,Oe=1/4294967296;function Xt(t,e){let r=0;for(let s=0;s<5;s++){let f=t[e+s]+r;r=Math.floor(f*z),t[e+s]=f-r*Yt}let n=t[e+5]+r;r=Math.floor(n/1048576),t[e+5]=n-
r*1048576;let o=t[e]+r*5;r=Math.floor(o*z),t[e]=o-r*Yt;for(let s=1;s<5;s++){let f=t[e+s]+r;r=f>>>22,t[e+s]=f&4194303}n=t[e+5]+r,r=n>>>20,t[e+
5]=n&1048575,o=t[e]+r*5,r=o>>>22,t[e]=o&4194303,t[e+1]+=r}function Ue(t){let e=t[6],r=t[7],n=t[8],o=t[9],s=t[10],f=t[11],c=20*r,l=20*n,u=20*
o,i=20*s,a=20*f;t[12]=e*e+r*a+n*i+o*u+s*l+f*c,t[13]=e*r+r*e+n*a+o*i+s*u+f*l,t[14]=e*n+r*r+n*e+o*a+s*i+f*u,t[15]=e*o+r*n+n*r+o*e+s*a+f*i,t[16]=
e*s+r*o+n*n+o*r+s*e+f*a,t[17]=e*f+r*s+n*o+o*n+s*r+f*e,Xt(t,12)}function gt(t,e,r){let n=t[0],o=t[1],s=t[2],f=t[3],c=t[4],l=t[5],u=t[6],i=t[7],
a=t[8],h=t[9],x=t[10],C=t[11],A=t[12],E=t[13],p=t[14],y=t[15],D=t[16],m=t[17],G=20*i,w=20*a,T=20*h,O=20*x,_=20*C,N=20*E,R=20*p,B=20*y,I=20*D,
U=20*m;for(let b=0;b<r;b+=8){let V=e[b],$=e[b+1],H=e[b+2],M=e[b+3],k=e[b+4],P=e[b+5],L=e[b+6],X=e[b+7];n+=V&4194303,o+=(V>>>22|$<<10)&4194303,
s+=($>>>12|H<<20)&4194303,f+=H>>>2&4194303,c+=(H>>>24|M<<8)&4194303,l+=M>>>14|262144;let q=k&4194303,et=(k>>>22|P<<10)&4194303,nt=(P>>>12|L<<
20)&4194303,rt=L>>>2&4194303,ot=(L>>>24|X<<8)&4194303,ft=X>>>14|262144,jt=n*A+o*U+s*I+f*B+c*R+l*N+q*u+et*_+nt*O+rt*T+ot*w+ft*G,Rt=n*E+o*A+s*
U+f*I+c*B+l*R+q*i+et*u+nt*_+rt*O+ot*T+ft*w,Ht=n*p+o*E+s*A+f*U+c*I+l*B+q*a+et*i+nt*u+rt*_+ot*O+ft*T,Mt=n*y+o*p+s*E+f*A+c*U+l*I+q*h+et*a+nt*i+
rt*u+ot*_+ft*O,kt=n*D+o*y+s*p+f*E+c*A+l*U+q*x+et*h+nt*a+rt*i+ot*u+ft*_,Pt=n*m+o*D+s*y+f*p+c*E+l*A+q*C+et*x+nt*h+rt*a+ot*i+ft*u,de=jt*z|0,xe=Rt*
z|0,we=Ht*z|0,be=Mt*z|0,ge=kt*z|0,Ae=Pt*z|0,Ct=(jt&4194303)+Ae*20,Nt=(Rt&4194303)+de,Vt=(Ht&4194303)+xe,$t=(Mt&4194303)+we,Dt=(kt&4194303)+be,
St=(Pt&4194303)+ge;n=(Ct&4194303)+(St>>>22)*20,o=(Nt&4194303)+(Ct>>>22),s=(Vt&4194303)+(Nt>>>22),f=($t&4194303)+(Vt>>>22),c=(Dt&4194303)+($t>>>
22),l=(St&4194303)+(Dt>>>22)}t[0]=n,t[1]=o,t[2]=s,t[3]=f,t[4]=c,t[5]=l}function ht(t,e,r,n,o,s=262144){let f=t[6],c=t[7],l=t[8],u=t[9],i=t[10],
a=t[11],h=20*c,x=20*l,C=20*u,A=20*i,E=20*a,p=t[0]+(e&4194303),y=t[1]+((e>>>22|r<<10)&4194303),D=t[2]+((r>>>12|n<<20)&4194303),m=t[3]+(n>>>2&
4194303),G=t[4]+((n>>>24|o<<8)&4194303),w=t[5]+(o>>>14|s),T=p*f+y*E+D*A+m*C+G*x+w*h,O=p*c+y*f+D*E+m*A+G*C+w*x,_=p*l+y*c+D*f+m*E+G*A+w*C,N=p*
u+y*l+D*c+m*f+G*E+w*A,R=p*i+y*u+D*l+m*c+G*f+w*E,B=p*a+y*i+D*u+m*l+G*c+w*f,I=T*z|0,U=O*z|0,b=_*z|0,V=N*z|0,$=R*z|0,H=B*z|0,M=(T&4194303)+H*20,
k=(O&4194303)+I,P=(_&4194303)+U,L=(N&4194303)+b,X=(R&4194303)+V,q=(B&4194303)+$;t[0]=(M&4194303)+(q>>>22)*20,t[1]=(k&4194303)+(M>>>22),t[2]=
(P&4194303)+(k>>>22),t[3]=(L&4194303)+(P>>>22),t[4]=(X&4194303)+(L>>>22),t[5]=(q&4194303)+(X>>>22)}function At(t,e,r,n,o,s){e&=268435455,r&=
268435452,n&=268435452,o&=268435452,t.fill(0,0,6),t[6]=e&4194303,t[7]=(e>>>22|r<<10)&4194303,t[8]=(r>>>12|n<<20)&4194303,t[9]=n>>>2&4194303,
t[10]=(n>>>24|o<<8)&4194303,t[11]=o>>>14,s&&Ue(t)}function Jt(t,e,r,n){Xt(t,0);let o=t[0],s=t[1],f=t[2],c=t[3],l=t[4],u=t[5],i=o+5,a=i>>>22;
i&=4194303;let h=s+a;a=h>>>22,h&=4194303;let x=f+a;a=x>>>22,x&=4194303;let C=c+a;a=C>>>22,C&=4194303;let A=l+a;a=A>>>22,A&=4194303;let E=u+a;
a=E>>>20,E&=1048575;let p=-a,y=~p;o=o&y|i&p,s=s&y|h&p,f=f&y|x&p,c=c&y|C&p,l=l&y|A&p,u=u&y|E&p;let D=0;for(let m=0;m<4;m++){D=(m===0?(o|s<<22)>>>
0:m===1?(s>>>10|f<<12)>>>0:m===2?(f>>>20|c<<2|l<<24)>>>0:(l>>>8|u<<14)>>>0)+e[m]+Math.floor(D*Oe);let w=D|0;r[n+m*4]=w,r[n+m*4+1]=w>>>8,r[n+
m*4+2]=w>>>16,r[n+m*4+3]=w>>>24}}function st(t,e,r,n,o,s=20){let f=t[0],c=t[1],l=t[2],u=t[3],i=e[0],a=e[1],h=e[2],x=e[3],C=e[4],A=e[5],E=e[6],p=e[7],y=o,D=r[0],m=r[1],G=r[2],
w=f,T=c,O=l,_=u,N=i,R=a,B=h,I=x,U=C,b=A,V=E,$=p,H=y,M=D,k=m,P=G;for(let X=0;X<s;X+=2)w=w+N|0,H=d(H^w,16),U=U+H|0,N=d(N^U,12),w=w+N|0,H=d(H^w,
8),U=U+H|0,N=d(N^U,7),T=T+R|0,M=d(M^T,16),b=b+M|0,R=d(R^b,12),T=T+R|0,M=d(M^T,8),b=b+M|0,R=d(R^b,7),O=O+B|0,k=d(k^O,16),V=V+k|0,B=d(B^V,12),
O=O+B|0,k=d(k^O,8),V=V+k|0,B=d(B^V,7),_=_+I|0,P=d(P^_,16),$=$+P|0,I=d(I^$,12),_=_+I|0,P=d(P^_,8),$=$+P|0,I=d(I^$,7),w=w+R|0,P=d(P^w,16),V=V+
P|0,R=d(R^V,12),w=w+R|0,P=d(P^w,8),V=V+P|0,R=d(R^V,7),T=T+B|0,H=d(H^T,16),$=$+H|0,B=d(B^$,12),T=T+B|0,H=d(H^T,8),$=$+H|0,B=d(B^$,7),O=O+I|0,
M=d(M^O,16),U=U+M|0,I=d(I^U,12),O=O+I|0,M=d(M^O,8),U=U+M|0,I=d(I^U,7),_=_+N|0,k=d(k^_,16),b=b+k|0,N=d(N^b,12),_=_+N|0,k=d(k^_,8),b=b+k|0,N=d(
N^b,7);let L=0;n[L++]=f+w|0,n[L++]=c+T|0,n[L++]=l+O|0,n[L++]=u+_|0,n[L++]=i+N|0,n[L++]=a+R|0,n[L++]=h+B|0,n[L++]=x+I|0,n[L++]=C+U|0,n[L++]=A+
b|0,n[L++]=E+V|0,n[L++]=p+$|0,n[L++]=y+H|0,n[L++]=D+M|0,n[L++]=m+k|0,n[L++]=G+P|0}var v=Uint32Array.of(1634760805,857760878,2036477234,1797285236),S=new Uint32Array(8),K=new Uint32Array(3),Z=new Uint32Array(4),Te=Z.subarray(
1),Q=new Uint8Array(64),g=new Uint32Array(Q.buffer),fe=new Uint8Array(4096),Zt=new Int32Array(fe.buffer),Y=new Float64Array(18),tt=new Uint32Array(
4),Et=new Uint8Array(16);function j(t,e){return t[e]|t[e+1]<<8|t[e+2]<<16|t[e+3]<<24}var Be=4294967294*64;function Qt(t){if(t>Be)throw new Error("arx: counter overfl\
ow")}function Wt(t,e,r){t.length!==32&&F(t,32,"arx key");for(let n=0;n<8;n++)S[n]=j(t,n*4);if(r){if(e.length!==24)throw new Error("arx: exte\
nded nonce must be 24 bytes");for(let n=0;n<4;n++)Z[n]=j(e,n*4);st(v,S,Te,g,Z[0]),S[0]=g[0]-v[0]|0,S[1]=g[1]-v[1]|0,S[2]=g[2]-v[2]|0,S[3]=g[3]-
v[3]|0,S[4]=g[12]-Z[0]|0,S[5]=g[13]-Z[1]|0,S[6]=g[14]-Z[2]|0,S[7]=g[15]-Z[3]|0,K[0]=0,K[1]=j(e,16),K[2]=j(e,20)}else{if(e.length!==12)throw new Error(
"arx: nonce must be 12 or 16 bytes");K[0]=j(e,0),K[1]=j(e,4),K[2]=j(e,8)}}function te(t,e){let r=t.length,n=r-r%64,o=1;if(n>0)if(J&&((t.byteOffset|
e.byteOffset)&3)===0){let f=lt(t),c=lt(e),l=n/4;for(let u=0;u<l;u+=16,o++){st(v,S,K,g,o);for(let i=0;i<16;i++)c[u+i]=f[u+i]^g[i]}}else for(let f=0;f<
n;f+=64,o++){st(v,S,K,g,o),J||ut(g);for(let c=0;c<64;c++)e[f+c]=t[f+c]^Q[c]}let s=r-n;if(s>0){st(v,S,K,g,o),J||ut(g);for(let f=0;f<s;f++)e[n+
f]=t[n+f]^Q[f]}}function ee(t){let e=t.length,r=0;if(e>=128&&J){let s=e-e%32;if((t.byteOffset&3)===0)gt(Y,new Int32Array(t.buffer,t.byteOffset,
s/4),s/4),r=s;else{for(;r<s;){let f=Math.min(4096,s-r);fe.set(t.subarray(r,r+f)),gt(Y,Zt,f>>>2),r+=f}Zt.fill(0)}}let n=e-e%16;for(;r<n;r+=16)
ht(Y,j(t,r),j(t,r+4),j(t,r+8),j(t,r+12));let o=e-n;if(o>0){g.fill(0,0,4);for(let s=0;s<o;s++)Q[s]=t[n+s];ht(Y,j(Q,0),j(Q,4),j(Q,8),j(Q,12))}}
function ne(t,e,r,n,o){let s=e?e.length:0,f=J&&(t.length>=128||s>=128);if(o){for(let c=0;c<4;c++)tt[c]=j(o,16+c*4)>>>0;At(Y,j(o,0),j(o,4),j(
o,8),j(o,12),f)}else st(v,S,K,g,0),tt[0]=g[4],tt[1]=g[5],tt[2]=g[6],tt[3]=g[7],At(Y,g[0]|0,g[1]|0,g[2]|0,g[3]|0,f);s>0&&ee(e),t.length>0&&ee(
t),ht(Y,s|0,Math.floor(s/4294967296)|0,t.length|0,Math.floor(t.length/4294967296)|0),Jt(Y,tt,r,n)}function re(t){S.fill(0),K.fill(0),Z.fill(
0),g.fill(0),Y.fill(0),tt.fill(0),t&&Et.fill(0)}function oe(t){return t===void 0?void 0:F(t,void 0,"AAD").subarray(0,t.length)}function Ie(t){
return(e,r,n,...o)=>(wt(o,!0),{encrypt(s,f){let c=oe(n),l=s.length;Qt(l);let u=bt(l+16,f,e,r,c),i=u.subarray(0,l);try{Wt(e,r,t);let a=s;return f&&
W(s,i)&&s.byteOffset<i.byteOffset&&(i.set(s),a=i),te(a,i),ne(i,c,u,l),u}finally{re(!1)}},decrypt(s,f){let c=oe(n),l=s.length-16;Qt(l);let u=bt(
l,f,e,r),i=s.subarray(0,l),a=s.subarray(l);try{if(Wt(e,r,t),ne(i,c,Et,0),!zt(a,Et))throw new Error("invalid tag");let h=i;return f&&W(i,u)&&
i.byteOffset<u.byteOffset&&(u.set(i),h=u),te(h,u),u}finally{re(!0)}}})}var je=Gt({blockSize:64,nonceLength:12,tagLength:16,withAAD:!0},Ie(!1));var Re=t=>t/2**32|0,He=t=>t>>>0;function se(t,e,r,n){let o=Re(r),s=He(r);t.setUint32(e,n?s:o,n),t.setUint32(e+4,n?o:s,n)}function ce(t){return t instanceof Uint8Array||ArrayBuffer.isView(t)&&t.constructor.name==="Uint8Array"&&"BYTES_PER_ELEMENT"in t&&t.BYTES_PER_ELEMENT===
1}var pt=t=>t?`"${t}" `:"";function ct(t,e=""){if(typeof t!="number")throw new TypeError(pt(e)+"expected number, got "+typeof t);if(!Number.isSafeInteger(t)||t<0)throw new RangeError(
pt(e)+"expected integer >= 0, got "+t);return t}function ie(t,e=""){if(typeof t!="boolean")throw new TypeError(pt(e)+"expected boolean, got type="+typeof t);return t}function mt(t,e,r=""){
if(ce(t)&&(e===void 0||t.length===e))return t;e!==void 0&&ct(e,"length");let n=ce(t),o=e!==void 0?` of length ${e}`:"",s=n?`length=${t.length}`:
`type=${typeof t}`,f=pt(r)+"expected Uint8Array"+o+", got "+s;throw n?new RangeError(f):new TypeError(f)}function Lt(t,e=!0){if(e!==!0&&e!==!1)throw new TypeError('"checkFinished" expected boolean, got type='+typeof e);if(t.destroyed)throw new Error(
"hash was destroyed");if(e&&t.finished)throw new Error("digest() was already called")}function ae(t,e){mt(t,void 0,"output");let r=e.outputLen;
if(!(t.length>=r))throw new RangeError('"output" expected length >= '+r)}function _t(t){return new DataView(t.buffer,t.byteOffset,t.byteLength)}function le(t,e,r,n=!1){let o=Uint8Array.prototype,s=Object.getPrototypeOf,f=ArrayBuffer.isView,c=Object.prototype.hasOwnProperty,l=Object.getOwnPropertyDescriptor(
s(o),Symbol.toStringTag).get;return Object.freeze(Object.assign((i,a)=>n&&a!==void 0||!f(i)||s(i)!==o||l.call(i)!=="Uint8Array"||c.call(i,"l\
ength")||c.call(i,"buffer")||c.call(i,"byteOffset")||c.call(i,"byteLength")||i.length>e?t(i,a):r(i,i.length),t))}function Me(t,e,r){let n=e(
void 0);return t.outputLen=n.outputLen,t.blockLen=n.blockLen,t.canXOF=n.canXOF,t.create=o=>e(o),r&&Object.assign(t,r),Object.freeze(t)}function ue(t,e){
return Me((n,o)=>{let s=t(o);try{return s.update(n).digest()}catch(f){throw s.destroy(),f}},t,e)}var he=t=>({oid:Uint8Array.from([6,9,96,134,72,1,101,3,4,2,t])});var yt=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(e,r,n,o){ct(e,"bloc\
kLen"),ct(r,"outputLen"),ct(n,"padOffset"),ie(o,"isLE"),this.blockLen=e,this.outputLen=r,this.padOffset=n,this.isLE=o,this.buffer=new Uint8Array(
e),this.view=_t(this.buffer)}update(e){Lt(this),mt(e);let{view:r,buffer:n,blockLen:o}=this,s=e.length,f=!1;for(let c=0;c<s;){let l=Math.min(
o-this.pos,s-c);if(l===o){if(s-c<2*o&&e.byteLength-c>=o){n.set(s===o?e:e.subarray(c,c+o)),this.process(r,0),n.fill(0),c+=o,f=!0;continue}let u=_t(
e);for(;o<=s-c;c+=o)this.process(u,c);f=!0;continue}n.set(c===0&&l===s?e:e.subarray(c,c+l),this.pos),this.pos+=l,c+=l,this.pos===o&&(this.process(
r,0),this.pos=0,f=!0)}return this.length+=e.length,f&&this.roundClean(),this}digestInto(e){Lt(this),ae(e,this),this.finished=!0;let{buffer:r,
view:n,blockLen:o,isLE:s}=this,{pos:f}=this;r[f++]=128,r.fill(0,f),this.padOffset>o-f&&(this.process(n,0),r.fill(0)),se(n,o-8,this.length*8,
s),this.process(n,0),this.roundClean();let c=this.outputLen,l=c/4,u=this.get();if(c%4||l>u.length)throw new Error("invalid outputLen");for(let i=0,
a=0;i<l;i++,a+=4){let h=u[i];s?(e[a]=h,e[a+1]=h>>>8,e[a+2]=h>>>16,e[a+3]=h>>>24):(e[a]=h>>>24,e[a+1]=h>>>16,e[a+2]=h>>>8,e[a+3]=h)}}digest(){
let{buffer:e,outputLen:r}=this;this.digestInto(e);let n=e.slice(0,r);return this.destroy(),n}_cloneIntoMeta(e){let{buffer:r,length:n,finished:o,
destroyed:s,pos:f}=this;return e.destroyed=s,e.finished=o,e.length=n,e.pos=f,f&&e.buffer.set(r),e}clone(){return this._cloneInto()}};function Ot(t,e,r){
let n=0;for(let o=2,s=0;s<t.length;o++){let f=2;for(;o%f;)f++;if(f===o){let c=e(o)%1*4294967296|0;t[s++]=c,n=(n<<5)-n+c|0}}if(n!==r)throw new Error(
"invalid SHA2 constants");return t}var Ut=Ot(new Uint32Array(8),Math.sqrt,-1516613119);var pe=Ot(new Int32Array(64),Math.cbrt,-366505483),dt=new Int32Array(new ArrayBuffer(64)),Tt=!1;function ke(t,e,r){t[e]=r>>>24,t[e+1]=r>>>16,
t[e+2]=r>>>8,t[e+3]=r}var Pe=new Int32Array(8);function ye(t,e){let r=t[0],n=t[1],o=t[2],s=t[3],f=t[4],c=t[5],l=t[6],u=t[7],i=0,a=0;for(let h=0;h<
64;h+=2){let x=h&15,C=e[x];if(h>=16){let p=e[x+1&15],y=e[x+14&15];C=(C+((p>>>7|p<<25)^(p>>>18|p<<14)^p>>>3)|0)+(e[x+9&15]+((y>>>17|y<<15)^(y>>>
19|y<<13)^y>>>10)|0)|0,e[x]=C}i=((u+pe[h]|0)+C|0)+(l^f&(c^l))|0,i=i+((f>>>6|f<<26)^(f>>>11|f<<21)^(f>>>25|f<<7))|0,a=((r>>>2|r<<30)^(r>>>13|
r<<19)^(r>>>22|r<<10))+(r&n^o&(r^n))|0,u=l,l=c,c=f,f=s+i|0,s=o,o=n,n=r,r=i+a|0;let A=h+1&15,E=e[A];if(h>=16){let p=e[A+1&15],y=e[A+14&15];E=
(E+((p>>>7|p<<25)^(p>>>18|p<<14)^p>>>3)|0)+(e[A+9&15]+((y>>>17|y<<15)^(y>>>19|y<<13)^y>>>10)|0)|0,e[A]=E}i=((u+pe[h+1]|0)+E|0)+(l^f&(c^l))|0,
i=i+((f>>>6|f<<26)^(f>>>11|f<<21)^(f>>>25|f<<7))|0,a=((r>>>2|r<<30)^(r>>>13|r<<19)^(r>>>22|r<<10))+(r&n^o&(r^n))|0,u=l,l=c,c=f,f=s+i|0,s=o,o=
n,n=r,r=i+a|0}t[0]=r+t[0]|0,t[1]=n+t[1]|0,t[2]=o+t[2]|0,t[3]=s+t[3]|0,t[4]=f+t[4]|0,t[5]=c+t[5]|0,t[6]=l+t[6]|0,t[7]=u+t[7]|0}function Ce(t,e,r,n,o,s){
s.set(r);for(let c=0;;c+=64){let l=Math.min(64,Math.max(0,e-c)),u=0;for(;u+4<=l;u+=4){let x=c+u;o[u>>>2]=t[x]<<24|t[x+1]<<16|t[x+2]<<8|t[x+3]}
for(let x=u>>>2;x<16;x++)o[x]=0;let i=0,a=24;for(;u<l;u++,a-=8)i|=t[c+u]<<a;e>=c&&l<64&&(o[u>>>2]=i|128<<a);let h=e-c<56;if(h&&(o[15]=e*8),ye(
s,o),h)break}let f=new Uint8Array(n);for(let c=0;c<n;c+=4)ke(f,c,s[c>>>2]);return f}function Ne(t,e,r,n){let o=!Tt,s=o?dt:new Int32Array(16),
f=o?Pe:new Int32Array(8);o&&(Tt=!0);try{return Ce(t,e,r,n,s,f)}finally{for(let c=0;c<16;c++)s[c]=0;for(let c=0;c<8;c++)f[c]=0;o&&(Tt=!1)}}function Ve(t,e){
let r=t.outputLen;return le(t,119,(n,o)=>Ne(n,o,e,r))}var Bt=class extends yt{S;constructor(e,r){super(64,e,8,!1);let n=new Int32Array(8);n.
set(r),this.S=n}get(){return this.S}_cloneInto(e){return(e||=new this.constructor).S.set(this.S),this._cloneIntoMeta(e)}process(e,r){for(let n=0;n<
16;n++,r+=4)dt[n]=e.getInt32(r,!1);ye(this.S,dt)}roundClean(){for(let e=0;e<16;e++)dt[e]=0}destroy(){this.destroyed=!0,this.buffer.fill(0);for(let e=0;e<
8;e++)this.S[e]=0}},It=class extends Bt{constructor(){super(32,Ut)}};var $e=Ve(ue(()=>new It,he(1)),Ut);export{je as chacha20poly1305,$e as sha256};
