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
function yt(t){return t instanceof Uint8Array||ArrayBuffer.isView(t)&&t.constructor.name==="Uint8Array"&&"BYTES_PER_ELEMENT"in t&&t.BYTES_PER_ELEMENT===
1}var dt=t=>t?`"${t}" `:"";function Zt(t,e=""){if(typeof t!="boolean")throw new TypeError(dt(e)+"expected boolean, got type="+typeof t);return t}
function _t(t,e=""){if(typeof t!="number")throw new TypeError(dt(e)+"expected number, got "+typeof t);if(!Number.isSafeInteger(t)||t<0)throw new RangeError(
dt(e)+"expected integer >= 0, got "+t);return t}function S(t,e,n=""){if(yt(t)&&(e===void 0||t.length===e))return t;e!==void 0&&_t(e,"length");
let r=yt(t),o=e!==void 0?` of length ${e}`:"",f=r?`length=${t.length}`:`type=${typeof t}`,s=dt(n)+"expected Uint8Array"+o+", got "+f;throw r?
new RangeError(s):new TypeError(s)}function xt(t){return new Uint32Array(t.buffer,t.byteOffset,Math.floor(t.byteLength/4))}var J=new Uint8Array(new Uint32Array([287454020]).buffer)[0]===68;function Pe(t){return t<<24&4278190080|t<<8&16711680|t>>>8&65280|t>>>24&255}function Ne(t){for(let e=0;e<t.length;e++)t[e]=Pe(t[e]);return t}var wt=J?t=>t:Ne;function tt(t,e){return!t.byteLength||!e.byteLength?!1:t.buffer===e.buffer&&t.byteOffset<e.byteOffset+e.byteLength&&e.byteOffset<t.byteOffset+
t.byteLength}function Qt(t,e){if(t=S(t),e=S(e),t.length!==e.length)return!1;let n=0;for(let r=0;r<t.length;r++)n|=t[r]^e[r];return n===0}function Ut(t,e,n=0){for(let r=n;r<t.length;r++)if(yt(t[r]))throw new TypeError(e?"AAD expected as a single argument":"AAD not supported")}function Ve(t){
if(!t)return!0;let e=new Error("cannot encrypt() twice with same key + nonce");throw Object.defineProperty(e,"code",{value:"ERR_CIPHER_ENCRY\
PT_TWICE"}),e}var Wt=(t,e)=>{function n(r,...o){if(S(r,void 0,"key"),t.nonceLength!==void 0){let l=o[0];S(l,t.varSizeNonce?void 0:t.nonceLength,
"nonce"),o[0]=ne(l)}let f=t.tagLength,s=t.nonceLength!==void 0?1:0;t.withAAD||Ut(o,!1,s),t.withAAD&&o[s]!==void 0&&S(o[s],void 0,"AAD");let i=e(
r,...o),c=(l,h)=>{if(h!==void 0){if(l!==2)throw new TypeError("cipher output not supported");S(h,void 0,"output")}},u=!1;return{encrypt(l,h){
return u=Ve(u),S(l,void 0,"data"),c(i.encrypt.length,h),i.encrypt(l,h)},decrypt(l,h){if(S(l,void 0,"data"),f&&l.length<f)throw new Error('"c\
iphertext" expected length >= tagLength='+f);return c(i.decrypt.length,h),i.decrypt(l,h)}}}return Object.assign(n,t),n};function te(t,e,n=!0){
if(_t(t,"expectedLength"),Zt(n,"onlyAligned"),e===void 0)return new Uint8Array(t);if(S(e,t,"output"),n&&!ee(e))throw new Error("invalid outp\
ut, must be aligned");return e}function ee(t){return t.byteOffset%4===0}function ne(t){S(t);let e=new Uint8Array(t.length);return e.set(t),e}function x(t,e){return t<<e|t>>>32-e}function Tt(t,e,n,r,o){let f=te(t,e,!1);if(e&&(tt(f,n)||tt(f,r)))throw new RangeError("output overlapping key or nonce is not supported");if(e&&
o&&tt(f,o))throw new RangeError("output overlapping AAD is not supported");return f}var re=4194304,v=1/4194304,$e=1/4294967296;function oe(t,e){let n=0;for(let f=0;f<5;f++){let s=t[e+f]+n;n=Math.floor(s*v),t[e+f]=s-n*re}let r=t[e+5]+n;n=Math.floor(r/1048576),t[e+5]=r-
n*1048576;let o=t[e]+n*5;n=Math.floor(o*v),t[e]=o-n*re;for(let f=1;f<5;f++){let s=t[e+f]+n;n=s>>>22,t[e+f]=s&4194303}r=t[e+5]+n,n=r>>>20,t[e+
5]=r&1048575,o=t[e]+n*5,n=o>>>22,t[e]=o&4194303,t[e+1]+=n}function Ke(t){let e=t[6],n=t[7],r=t[8],o=t[9],f=t[10],s=t[11],i=20*n,c=20*r,u=20*
o,a=20*f,l=20*s;t[12]=e*e+n*l+r*a+o*u+f*c+s*i,t[13]=e*n+n*e+r*l+o*a+f*u+s*c,t[14]=e*r+n*n+r*e+o*l+f*a+s*u,t[15]=e*o+n*r+r*n+o*e+f*l+s*a,t[16]=
e*f+n*o+r*r+o*n+f*e+s*l,t[17]=e*s+n*f+r*o+o*r+f*n+s*e,oe(t,12)}function Bt(t,e,n){let r=t[0],o=t[1],f=t[2],s=t[3],i=t[4],c=t[5],u=t[6],a=t[7],
l=t[8],h=t[9],y=t[10],_=t[11],w=t[12],E=t[13],p=t[14],d=t[15],$=t[16],m=t[17],F=20*a,b=20*l,B=20*h,U=20*y,O=20*_,N=20*E,k=20*p,H=20*d,I=20*$,
T=20*m;for(let g=0;g<n;g+=8){let V=e[g],D=e[g+1],R=e[g+2],M=e[g+3],C=e[g+4],P=e[g+5],L=e[g+6],Y=e[g+7];r+=V&4194303,o+=(V>>>22|D<<10)&4194303,
f+=(D>>>12|R<<20)&4194303,s+=R>>>2&4194303,i+=(R>>>24|M<<8)&4194303,c+=M>>>14|262144;let G=C&4194303,rt=(C>>>22|P<<10)&4194303,ot=(P>>>12|L<<
20)&4194303,st=L>>>2&4194303,ft=(L>>>24|Y<<8)&4194303,it=Y>>>14|262144,Dt=r*w+o*T+f*I+s*H+i*k+c*N+G*u+rt*O+ot*U+st*B+ft*b+it*F,$t=r*E+o*w+f*
T+s*I+i*H+c*k+G*a+rt*u+ot*O+st*U+ft*B+it*b,Kt=r*p+o*E+f*w+s*T+i*I+c*H+G*l+rt*a+ot*u+st*O+ft*U+it*B,St=r*d+o*p+f*E+s*w+i*T+c*I+G*h+rt*l+ot*a+
st*u+ft*O+it*U,vt=r*$+o*d+f*p+s*E+i*w+c*T+G*y+rt*h+ot*l+st*a+ft*u+it*O,Ft=r*m+o*$+f*d+s*p+i*E+c*w+G*_+rt*y+ot*h+st*l+ft*a+it*u,Ie=Dt*v|0,je=$t*
v|0,ke=Kt*v|0,Re=St*v|0,Me=vt*v|0,Ce=Ft*v|0,zt=(Dt&4194303)+Ce*20,Gt=($t&4194303)+Ie,qt=(Kt&4194303)+je,Xt=(St&4194303)+ke,Yt=(vt&4194303)+Re,
Jt=(Ft&4194303)+Me;r=(zt&4194303)+(Jt>>>22)*20,o=(Gt&4194303)+(zt>>>22),f=(qt&4194303)+(Gt>>>22),s=(Xt&4194303)+(qt>>>22),i=(Yt&4194303)+(Xt>>>
22),c=(Jt&4194303)+(Yt>>>22)}t[0]=r,t[1]=o,t[2]=f,t[3]=s,t[4]=i,t[5]=c}function bt(t,e,n,r,o,f=262144){let s=t[6],i=t[7],c=t[8],u=t[9],a=t[10],
l=t[11],h=20*i,y=20*c,_=20*u,w=20*a,E=20*l,p=t[0]+(e&4194303),d=t[1]+((e>>>22|n<<10)&4194303),$=t[2]+((n>>>12|r<<20)&4194303),m=t[3]+(r>>>2&
4194303),F=t[4]+((r>>>24|o<<8)&4194303),b=t[5]+(o>>>14|f),B=p*s+d*E+$*w+m*_+F*y+b*h,U=p*i+d*s+$*E+m*w+F*_+b*y,O=p*c+d*i+$*s+m*E+F*w+b*_,N=p*
u+d*c+$*i+m*s+F*E+b*w,k=p*a+d*u+$*c+m*i+F*s+b*E,H=p*l+d*a+$*u+m*c+F*i+b*s,I=B*v|0,T=U*v|0,g=O*v|0,V=N*v|0,D=k*v|0,R=H*v|0,M=(B&4194303)+R*20,
C=(U&4194303)+I,P=(O&4194303)+T,L=(N&4194303)+g,Y=(k&4194303)+V,G=(H&4194303)+D;t[0]=(M&4194303)+(G>>>22)*20,t[1]=(C&4194303)+(M>>>22),t[2]=
(P&4194303)+(C>>>22),t[3]=(L&4194303)+(P>>>22),t[4]=(Y&4194303)+(L>>>22),t[5]=(G&4194303)+(Y>>>22)}function Ht(t,e,n,r,o,f){e&=268435455,n&=
268435452,r&=268435452,o&=268435452,t.fill(0,0,6),t[6]=e&4194303,t[7]=(e>>>22|n<<10)&4194303,t[8]=(n>>>12|r<<20)&4194303,t[9]=r>>>2&4194303,
t[10]=(r>>>24|o<<8)&4194303,t[11]=o>>>14,f&&Ke(t)}function se(t,e,n,r){oe(t,0);let o=t[0],f=t[1],s=t[2],i=t[3],c=t[4],u=t[5],a=o+5,l=a>>>22;
a&=4194303;let h=f+l;l=h>>>22,h&=4194303;let y=s+l;l=y>>>22,y&=4194303;let _=i+l;l=_>>>22,_&=4194303;let w=c+l;l=w>>>22,w&=4194303;let E=u+l;
l=E>>>20,E&=1048575;let p=-l,d=~p;o=o&d|a&p,f=f&d|h&p,s=s&d|y&p,i=i&d|_&p,c=c&d|w&p,u=u&d|E&p;let $=0;for(let m=0;m<4;m++){$=(m===0?(o|f<<22)>>>
0:m===1?(f>>>10|s<<12)>>>0:m===2?(s>>>20|i<<2|c<<24)>>>0:(c>>>8|u<<14)>>>0)+e[m]+Math.floor($*$e);let b=$|0;n[r+m*4]=b,n[r+m*4+1]=b>>>8,n[r+
m*4+2]=b>>>16,n[r+m*4+3]=b>>>24}}function at(t,e,n,r,o,f=20){let s=t[0],i=t[1],c=t[2],u=t[3],a=e[0],l=e[1],h=e[2],y=e[3],_=e[4],w=e[5],E=e[6],p=e[7],d=o,$=n[0],m=n[1],F=n[2],
b=s,B=i,U=c,O=u,N=a,k=l,H=h,I=y,T=_,g=w,V=E,D=p,R=d,M=$,C=m,P=F;for(let Y=0;Y<f;Y+=2)b=b+N|0,R=x(R^b,16),T=T+R|0,N=x(N^T,12),b=b+N|0,R=x(R^b,
8),T=T+R|0,N=x(N^T,7),B=B+k|0,M=x(M^B,16),g=g+M|0,k=x(k^g,12),B=B+k|0,M=x(M^B,8),g=g+M|0,k=x(k^g,7),U=U+H|0,C=x(C^U,16),V=V+C|0,H=x(H^V,12),
U=U+H|0,C=x(C^U,8),V=V+C|0,H=x(H^V,7),O=O+I|0,P=x(P^O,16),D=D+P|0,I=x(I^D,12),O=O+I|0,P=x(P^O,8),D=D+P|0,I=x(I^D,7),b=b+k|0,P=x(P^b,16),V=V+
P|0,k=x(k^V,12),b=b+k|0,P=x(P^b,8),V=V+P|0,k=x(k^V,7),B=B+H|0,R=x(R^B,16),D=D+R|0,H=x(H^D,12),B=B+H|0,R=x(R^B,8),D=D+R|0,H=x(H^D,7),U=U+I|0,
M=x(M^U,16),T=T+M|0,I=x(I^T,12),U=U+I|0,M=x(M^U,8),T=T+M|0,I=x(I^T,7),O=O+N|0,C=x(C^O,16),g=g+C|0,N=x(N^g,12),O=O+N|0,C=x(C^O,8),g=g+C|0,N=x(
N^g,7);let L=0;r[L++]=s+b|0,r[L++]=i+B|0,r[L++]=c+U|0,r[L++]=u+O|0,r[L++]=a+N|0,r[L++]=l+k|0,r[L++]=h+H|0,r[L++]=y+I|0,r[L++]=_+T|0,r[L++]=w+
g|0,r[L++]=E+V|0,r[L++]=p+D|0,r[L++]=d+R|0,r[L++]=$+M|0,r[L++]=m+C|0,r[L++]=F+P|0}var q=Uint32Array.of(1634760805,857760878,2036477234,1797285236),K=new Uint32Array(8),z=new Uint32Array(3),Z=new Uint32Array(4),Se=Z.subarray(
1),Q=new Uint8Array(64),A=new Uint32Array(Q.buffer),ye=new Uint8Array(4096),fe=new Int32Array(ye.buffer),X=new Float64Array(18),et=new Uint32Array(
4),It=new Uint8Array(16);function j(t,e){return t[e]|t[e+1]<<8|t[e+2]<<16|t[e+3]<<24}var ve=4294967294*64;function ie(t){if(t>ve)throw new Error("arx: counter overfl\
ow")}function ce(t,e,n){t.length!==32&&S(t,32,"arx key");for(let r=0;r<8;r++)K[r]=j(t,r*4);if(n){if(e.length!==24)throw new Error("arx: exte\
nded nonce must be 24 bytes");for(let r=0;r<4;r++)Z[r]=j(e,r*4);at(q,K,Se,A,Z[0]),K[0]=A[0]-q[0]|0,K[1]=A[1]-q[1]|0,K[2]=A[2]-q[2]|0,K[3]=A[3]-
q[3]|0,K[4]=A[12]-Z[0]|0,K[5]=A[13]-Z[1]|0,K[6]=A[14]-Z[2]|0,K[7]=A[15]-Z[3]|0,z[0]=0,z[1]=j(e,16),z[2]=j(e,20)}else{if(e.length!==12)throw new Error(
"arx: nonce must be 12 or 16 bytes");z[0]=j(e,0),z[1]=j(e,4),z[2]=j(e,8)}}function ae(t,e){let n=t.length,r=n-n%64,o=1;if(r>0)if(J&&((t.byteOffset|
e.byteOffset)&3)===0){let s=xt(t),i=xt(e),c=r/4;for(let u=0;u<c;u+=16,o++){at(q,K,z,A,o);for(let a=0;a<16;a++)i[u+a]=s[u+a]^A[a]}}else for(let s=0;s<
r;s+=64,o++){at(q,K,z,A,o),J||wt(A);for(let i=0;i<64;i++)e[s+i]=t[s+i]^Q[i]}let f=n-r;if(f>0){at(q,K,z,A,o),J||wt(A);for(let s=0;s<f;s++)e[r+
s]=t[r+s]^Q[s]}}function le(t){let e=t.length,n=0;if(e>=128&&J){let f=e-e%32;if((t.byteOffset&3)===0)Bt(X,new Int32Array(t.buffer,t.byteOffset,
f/4),f/4),n=f;else{for(;n<f;){let s=Math.min(4096,f-n);ye.set(t.subarray(n,n+s)),Bt(X,fe,s>>>2),n+=s}fe.fill(0)}}let r=e-e%16;for(;n<r;n+=16)
bt(X,j(t,n),j(t,n+4),j(t,n+8),j(t,n+12));let o=e-r;if(o>0){A.fill(0,0,4);for(let f=0;f<o;f++)Q[f]=t[r+f];bt(X,j(Q,0),j(Q,4),j(Q,8),j(Q,12))}}
function ue(t,e,n,r,o){let f=e?e.length:0,s=J&&(t.length>=128||f>=128);if(o){for(let i=0;i<4;i++)et[i]=j(o,16+i*4)>>>0;Ht(X,j(o,0),j(o,4),j(
o,8),j(o,12),s)}else at(q,K,z,A,0),et[0]=A[4],et[1]=A[5],et[2]=A[6],et[3]=A[7],Ht(X,A[0]|0,A[1]|0,A[2]|0,A[3]|0,s);f>0&&le(e),t.length>0&&le(
t),bt(X,f|0,Math.floor(f/4294967296)|0,t.length|0,Math.floor(t.length/4294967296)|0),se(X,et,n,r)}function he(t){K.fill(0),z.fill(0),Z.fill(
0),A.fill(0),X.fill(0),et.fill(0),t&&It.fill(0)}function pe(t){return t===void 0?void 0:S(t,void 0,"AAD").subarray(0,t.length)}function Fe(t){
return(e,n,r,...o)=>(Ut(o,!0),{encrypt(f,s){let i=pe(r),c=f.length;ie(c);let u=Tt(c+16,s,e,n,i),a=u.subarray(0,c);try{ce(e,n,t);let l=f;return s&&
tt(f,a)&&f.byteOffset<a.byteOffset&&(a.set(f),l=a),ae(l,a),ue(a,i,u,c),u}finally{he(!1)}},decrypt(f,s){let i=pe(r),c=f.length-16;ie(c);let u=Tt(
c,s,e,n),a=f.subarray(0,c),l=f.subarray(c);try{if(ce(e,n,t),ue(a,i,It,0),!Qt(l,It))throw new Error("invalid tag");let h=a;return s&&tt(a,u)&&
a.byteOffset<u.byteOffset&&(u.set(a),h=u),ae(h,u),u}finally{he(!0)}}})}var de=Wt({blockSize:64,nonceLength:12,tagLength:16,withAAD:!0},Fe(!1));function xe(t){return t instanceof Uint8Array||ArrayBuffer.isView(t)&&t.constructor.name==="Uint8Array"&&"BYTES_PER_ELEMENT"in t&&t.BYTES_PER_ELEMENT===
1}var lt=t=>t?`"${t}" `:"";function W(t,e=""){if(typeof t!="number")throw new TypeError(lt(e)+"expected number, got "+typeof t);if(!Number.isSafeInteger(t)||t<0)throw new RangeError(
lt(e)+"expected integer >= 0, got "+t);return t}function gt(t,e="outputLen"){if(W(t,e),t>=2**29)throw new RangeError(lt(e)+"expected fewer t\
han 2^29 bytes");return t}function we(t,e=""){if(typeof t!="boolean")throw new TypeError(lt(e)+"expected boolean, got type="+typeof t);return t}
function ut(t,e,n=""){if(xe(t)&&(e===void 0||t.length===e))return t;e!==void 0&&W(e,"length");let r=xe(t),o=e!==void 0?` of length ${e}`:"",
f=r?`length=${t.length}`:`type=${typeof t}`,s=lt(n)+"expected Uint8Array"+o+", got "+f;throw r?new RangeError(s):new TypeError(s)}function be(t){if(typeof t!="function"||typeof t.create!="function")throw new TypeError("expected hash wrapped by utils.createHasher");if(Object.
prototype.hasOwnProperty.call(t,"tupleMode")&&t.tupleMode)throw new TypeError("expected a byte-stream hash");if(W(t.outputLen),W(t.blockLen),
t.outputLen<1||t.blockLen<1)throw new Error("hash blockLen / outputLen must be >= 1")}function nt(t,e=!0){if(e!==!0&&e!==!1)throw new TypeError('"checkFinished" expected boolean, got type='+typeof e);if(t.destroyed)throw new Error(
"hash was destroyed");if(e&&t.finished)throw new Error("digest() was already called")}function At(t,e){ut(t,void 0,"output");let n=e.outputLen;
if(!(t.length>=n))throw new RangeError('"output" expected length >= '+n)}function ht(...t){for(let e=0;e<t.length;e++)t[e].fill(0)}function jt(t){return new DataView(t.buffer,t.byteOffset,t.byteLength)}function ge(t,e){try{return gt(t.outputLen),t.update(e).digest()}catch(n){throw t.destroy(),n}}function Ae(t){let e;try{return e=new Uint8Array(
gt(t.outputLen)),t.digestInto(e),e}catch(n){throw e&&ht(e),t.destroy(),n}}function Ee(t,e,n,r=!1){let o=Uint8Array.prototype,f=Object.getPrototypeOf,
s=ArrayBuffer.isView,i=Object.prototype.hasOwnProperty,c=Object.getOwnPropertyDescriptor(f(o),Symbol.toStringTag).get;return Object.freeze(Object.
assign((a,l)=>r&&l!==void 0||!s(a)||f(a)!==o||c.call(a)!=="Uint8Array"||i.call(a,"length")||i.call(a,"buffer")||i.call(a,"byteOffset")||i.call(
a,"byteLength")||a.length>e?t(a,l):n(a,a.length),t))}function ze(t,e,n){let r=e(void 0);return t.outputLen=r.outputLen,t.blockLen=r.blockLen,
t.canXOF=r.canXOF,t.create=o=>e(o),n&&Object.assign(t,n),Object.freeze(t)}function me(t,e){return ze((r,o)=>{let f=t(o);try{return f.update(
r).digest()}catch(s){throw f.destroy(),s}},t,e)}var Le=t=>({oid:Uint8Array.from([6,9,96,134,72,1,101,3,4,2,t])});var Et=class{oHash;iHash;blockLen;outputLen;canXOF=!1;finished=!1;destroyed=!1;constructor(e,n){if(be(e),ut(n,void 0,"key"),this.iHash=e.create(),
typeof this.iHash.update!="function")throw new Error("expected Hash instance");this.blockLen=this.iHash.blockLen,this.outputLen=this.iHash.outputLen;
let r=this.blockLen,o=new Uint8Array(r),f,s;try{if(n.length>r){let i=e.create();try{f=new Uint8Array(gt(i.outputLen)),i.update(n).digestInto(
f)}finally{i.destroy()}}o.set(f??n);for(let i=0;i<o.length;i++)o[i]^=54;this.iHash.update(o),this.oHash=s=e.create();for(let i=0;i<o.length;i++)
o[i]^=106;s.update(o)}catch(i){throw this.iHash.destroy(),s?.destroy(),i}finally{ht(o),f&&ht(f)}}update(e){return nt(this),this.iHash.update(
e),this}digestInto(e){nt(this),At(e,this),this.finished=!0;let n=e.subarray(0,this.outputLen);this.iHash.digestInto(n),this.oHash.update(n),
this.oHash.digestInto(n),this.destroy()}digest(){return nt(this),Ae(this)}_cloneInto(e){let n=e;e||=Object.create(Object.getPrototypeOf(this),
{});let{oHash:r,iHash:o,finished:f,destroyed:s,blockLen:i,outputLen:c,canXOF:u}=this;return e=e,e.finished=f,e.destroyed=s,e.blockLen=i,e.outputLen=
c,e.canXOF=u,e.oHash=r._cloneInto(n?.oHash),e.iHash=o._cloneInto(n?.iHash),e}clone(){return this._cloneInto()}destroy(){this.destroyed=!0,this.
oHash.destroy(),this.iHash.destroy()}},Oe=(()=>{let t=((e,n,r)=>ge(new Et(e,n),r));return t.create=(e,n)=>new Et(e,n),t})();var Ge=t=>t/2**32|0,qe=t=>t>>>0;function _e(t,e,n,r){let o=Ge(n),f=qe(n);t.setUint32(e,r?f:o,r),t.setUint32(e+4,r?o:f,r)}var mt=class{blockLen;outputLen;canXOF=!1;padOffset;isLE;buffer;view;finished=!1;length=0;pos=0;destroyed=!1;constructor(e,n,r,o){W(e,"block\
Len"),W(n,"outputLen"),W(r,"padOffset"),we(o,"isLE"),this.blockLen=e,this.outputLen=n,this.padOffset=r,this.isLE=o,this.buffer=new Uint8Array(
e),this.view=jt(this.buffer)}update(e){nt(this),ut(e);let{view:n,buffer:r,blockLen:o}=this,f=e.length,s=!1;for(let i=0;i<f;){let c=Math.min(
o-this.pos,f-i);if(c===o){if(f-i<2*o&&e.byteLength-i>=o){r.set(f===o?e:e.subarray(i,i+o)),this.process(n,0),r.fill(0),i+=o,s=!0;continue}let u=jt(
e);for(;o<=f-i;i+=o)this.process(u,i);s=!0;continue}r.set(i===0&&c===f?e:e.subarray(i,i+c),this.pos),this.pos+=c,i+=c,this.pos===o&&(this.process(
n,0),this.pos=0,s=!0)}return this.length+=e.length,s&&this.roundClean(),this}digestInto(e){nt(this),At(e,this),this.finished=!0;let{buffer:n,
view:r,blockLen:o,isLE:f}=this,{pos:s}=this;n[s++]=128,n.fill(0,s),this.padOffset>o-s&&(this.process(r,0),n.fill(0)),_e(r,o-8,this.length*8,
f),this.process(r,0),this.roundClean();let i=this.outputLen,c=i/4,u=this.get();if(i%4||c>u.length)throw new Error("invalid outputLen");for(let a=0,
l=0;a<c;a++,l+=4){let h=u[a];f?(e[l]=h,e[l+1]=h>>>8,e[l+2]=h>>>16,e[l+3]=h>>>24):(e[l]=h>>>24,e[l+1]=h>>>16,e[l+2]=h>>>8,e[l+3]=h)}}digest(){
let{buffer:e,outputLen:n}=this;this.digestInto(e);let r=e.slice(0,n);return this.destroy(),r}_cloneIntoMeta(e){let{buffer:n,length:r,finished:o,
destroyed:f,pos:s}=this;return e.destroyed=f,e.finished=o,e.length=r,e.pos=s,s&&e.buffer.set(n),e}clone(){return this._cloneInto()}};function kt(t,e,n){
let r=0;for(let o=2,f=0;f<t.length;o++){let s=2;for(;o%s;)s++;if(s===o){let i=e(o)%1*4294967296|0;t[f++]=i,r=(r<<5)-r+i|0}}if(r!==n)throw new Error(
"invalid SHA2 constants");return t}var Rt=kt(new Uint32Array(8),Math.sqrt,-1516613119);var Ue=kt(new Int32Array(64),Math.cbrt,-366505483),Lt=new Int32Array(new ArrayBuffer(64)),Mt=!1;function Xe(t,e,n){t[e]=n>>>24,t[e+1]=n>>>16,
t[e+2]=n>>>8,t[e+3]=n}var Ye=new Int32Array(8);function Te(t,e){let n=t[0],r=t[1],o=t[2],f=t[3],s=t[4],i=t[5],c=t[6],u=t[7],a=0,l=0;for(let h=0;h<
64;h+=2){let y=h&15,_=e[y];if(h>=16){let p=e[y+1&15],d=e[y+14&15];_=(_+((p>>>7|p<<25)^(p>>>18|p<<14)^p>>>3)|0)+(e[y+9&15]+((d>>>17|d<<15)^(d>>>
19|d<<13)^d>>>10)|0)|0,e[y]=_}a=((u+Ue[h]|0)+_|0)+(c^s&(i^c))|0,a=a+((s>>>6|s<<26)^(s>>>11|s<<21)^(s>>>25|s<<7))|0,l=((n>>>2|n<<30)^(n>>>13|
n<<19)^(n>>>22|n<<10))+(n&r^o&(n^r))|0,u=c,c=i,i=s,s=f+a|0,f=o,o=r,r=n,n=a+l|0;let w=h+1&15,E=e[w];if(h>=16){let p=e[w+1&15],d=e[w+14&15];E=
(E+((p>>>7|p<<25)^(p>>>18|p<<14)^p>>>3)|0)+(e[w+9&15]+((d>>>17|d<<15)^(d>>>19|d<<13)^d>>>10)|0)|0,e[w]=E}a=((u+Ue[h+1]|0)+E|0)+(c^s&(i^c))|0,
a=a+((s>>>6|s<<26)^(s>>>11|s<<21)^(s>>>25|s<<7))|0,l=((n>>>2|n<<30)^(n>>>13|n<<19)^(n>>>22|n<<10))+(n&r^o&(n^r))|0,u=c,c=i,i=s,s=f+a|0,f=o,o=
r,r=n,n=a+l|0}t[0]=n+t[0]|0,t[1]=r+t[1]|0,t[2]=o+t[2]|0,t[3]=f+t[3]|0,t[4]=s+t[4]|0,t[5]=i+t[5]|0,t[6]=c+t[6]|0,t[7]=u+t[7]|0}function Je(t,e,n,r,o,f){
f.set(n);for(let i=0;;i+=64){let c=Math.min(64,Math.max(0,e-i)),u=0;for(;u+4<=c;u+=4){let y=i+u;o[u>>>2]=t[y]<<24|t[y+1]<<16|t[y+2]<<8|t[y+3]}
for(let y=u>>>2;y<16;y++)o[y]=0;let a=0,l=24;for(;u<c;u++,l-=8)a|=t[i+u]<<l;e>=i&&c<64&&(o[u>>>2]=a|128<<l);let h=e-i<56;if(h&&(o[15]=e*8),Te(
f,o),h)break}let s=new Uint8Array(r);for(let i=0;i<r;i+=4)Xe(s,i,f[i>>>2]);return s}function Ze(t,e,n,r){let o=!Mt,f=o?Lt:new Int32Array(16),
s=o?Ye:new Int32Array(8);o&&(Mt=!0);try{return Je(t,e,n,r,f,s)}finally{for(let i=0;i<16;i++)f[i]=0;for(let i=0;i<8;i++)s[i]=0;o&&(Mt=!1)}}function Qe(t,e){
let n=t.outputLen;return Ee(t,119,(r,o)=>Ze(r,o,e,n))}var Ct=class extends mt{S;constructor(e,n){super(64,e,8,!1);let r=new Int32Array(8);r.
set(n),this.S=r}get(){return this.S}_cloneInto(e){return(e||=new this.constructor).S.set(this.S),this._cloneIntoMeta(e)}process(e,n){for(let r=0;r<
16;r++,n+=4)Lt[r]=e.getInt32(n,!1);Te(this.S,Lt)}roundClean(){for(let e=0;e<16;e++)Lt[e]=0}destroy(){this.destroyed=!0,this.buffer.fill(0);for(let e=0;e<
8;e++)this.S[e]=0}},Pt=class extends Ct{constructor(){super(32,Rt)}};var Nt=Qe(me(()=>new Pt,Le(1)),Rt);crypto.subtle||Object.assign(crypto,{subtle:null});var He=(t,e,n,r)=>({verify:fn,multiplyAll:an,hashAt:(o,f,s)=>t.localHeapViewU8().set(e(t.
localHeapViewU8().subarray(o,o+f)),s),seal:(o,f,s,i)=>i.set(n(o.slice(),f.slice()).encrypt(s.slice())),open:(o,f,s,i)=>{try{i.set(n(o.slice(),
f.slice()).decrypt(s.slice()))}catch{return!1}return!0},openAt:(o,f,s,i,c,u,a,l,h)=>{let y=t.localHeapViewU8(),_=new Uint8Array(h+We),w=new Uint8Array(
s+2*Ot+1).fill(1);if(w.set(y.subarray(f,f+s)),!(Vt(y.subarray(i,i+Be),w.subarray(s,s+Ot))&&Vt(y.subarray(c,c+Be),w.subarray(s+Ot,-1))&&Vt(y.
subarray(u,u+a),_)))return!1;let p=n(r(y.subarray(o,o+Ot),w),tn);try{y.set(p.decrypt(_),l)}catch{return!1}return!0}}),Ot=32,Be=44,We=16,tn=new Uint8Array(
12),en="ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",nn=Int8Array.from({length:256},(t,e)=>en.indexOf(String.fromCharCode(
e))),rn=61;function Vt(t,e){if(t.length!==4*Math.ceil(e.length/3))return!1;let n=0,r=0,o=0;for(let f=0;f<e.length;n++){let s=nn[t[n]];if(s<0)
return!1;r=r<<6|s,o+=6,!(o<8)&&(o-=8,e[f++]=r>>o,r&=(1<<o)-1)}for(;n<t.length&&t[n]===rn;)n++;return r===0&&n===t.length}var pt=new Map,on=1024;
function sn(t){let e=t.join();if(pt.has(e))return pt.get(e);pt.size===on&&pt.clear();let n=crypto.subtle.importKey("raw",t,"Ed25519",!1,["ve\
rify"]);return pt.set(e,n),n}async function fn(t,e,n,r){try{let o=0;return(await Promise.all(Array.from(r,async(f,s)=>{let i=n.subarray(o,o+=
f),c=await sn(t.subarray(32*s,32*s+32));return await crypto.subtle.verify("Ed25519",c,e.subarray(64*s,64*s+64),i)?"1":"0"}))).join("")}catch{
return""}}var cn=[48,46,2,1,0,48,5,6,3,43,101,110,4,34,4,32],ct=32;async function an(t,e,n){try{let r=await crypto.subtle.importKey("pkcs8",
Uint8Array.from([...cn,...un(t)]),"X25519",!1,["deriveBits"]),o=new Uint8Array(e.length);return await Promise.all(Array.from({length:e.length/
ct},async(f,s)=>{o.set(await ln(r,e.subarray(ct*s,ct*(s+1))),ct*s)})),n.set(o),!0}catch{return!1}finally{n.dispose?.()}}async function ln(t,e){
let n=await crypto.subtle.importKey("raw",e,"X25519",!1,[]),r=new Uint8Array(await crypto.subtle.deriveBits({name:"X25519",public:n},t,8*ct));
if(r.length!==ct||r.every(o=>o===0))throw new RangeError("X25519 has no valid result");return r}var un=t=>[t[0]|1,...t.subarray(1)];var vn=t=>He(t,Nt,de,(e,n)=>Oe(Nt,e,n));export{de as chacha20poly1305,vn as cryptoCalls,Nt as sha256};
