<linker>
  <!-- We always pass BouncyCastle a random generator. Its default generator would keep all of its hash functions in the download. -->
  <assembly fullname="BouncyCastle.Cryptography">
    <type fullname="Org.BouncyCastle.Crypto.CryptoServicesRegistrar">
      <method signature="Org.BouncyCastle.Security.SecureRandom GetSecureRandom()" body="remove" />
    </type>
  </assembly>
</linker>
